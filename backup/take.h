/* take.h: reads a backup from a running node into a file.
 *
 * Promises: the file appears, or replaces one of its name, only when it is whole, durable and,
 *           if that was asked for, verified. The node's history learns how the backup ended.
 *           Only a full backup replaces a file that another backup builds on, and it warns.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/tool.h"

struct take_options {
    enum backup_type type;
    const char *output;
    const char *base;            /* a file; NULL: the node chooses */
    const char *key_file, *home; /* as for tool_read_keys() */
    const char *scratch;         /* NULL: the backup is not verified */
    bool compress, encrypt;
    unsigned thread_count, rate_mb; /* rate_mb 0: the node's */
};

MUST_CHECK enum status take_backup(struct tool *tool, const struct take_options *options,
                                   struct diag *diag);
