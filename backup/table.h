/* table.h: single tables or one database of a backup, as SQL.
 *
 * Promises: the backup is restored into a scratch folder and served by a node inside this
 *           process. That node's data is encrypted with a key that is never stored, and it
 *           admits only a certificate that is made for the occasion.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/restore.h"

struct table_options {
    struct text_list tables; /* as in dump.h; none: the whole database */
    const char *database;    /* NULL: postgres */
    const char *output;
    const char *user; /* a role of the backup that may read the table */
    const char *scratch;
};

/* `from` has no data_dir. Changes the environment of the process. */
MUST_CHECK enum status restore_table(struct tool *tool, struct restore_options from,
                                     const struct table_options *options,
                                     struct restore_result *result_out, struct diag *diag);
