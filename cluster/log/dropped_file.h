/* dropped_file.h: files that keep the entries which a member has dropped from its log.
 *
 * Promises: entries are encrypted as the log's are. Of each kind of file, the newest
 *           DROPPED_FILES_MAX stay.
 * Does not: read them back. They are evidence for an operator.
 * Thread:   any, one at a time for a directory.
 * See:      docs/format/log.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/log/wal.h"

#define DROPPED_FILES_MAX 8U

/* Of a file "KIND.NUMBER" in `dir`. A newer file has a higher number. */
struct dropped_name {
    const char *dir, *kind;
    uint64_t number;
};

/* Returns name.number, or a higher one if a file of that kind has reached it. A clock that was
 * set back must not make a new file the first to be removed. */
uint64_t dropped_file_next_number(struct env *env, struct dropped_name name);
/* Keeps the first entries, up to WAL_CACHE_BYTES_DEFAULT of them. */
MUST_CHECK enum status dropped_file_write(struct env *env, struct dropped_name name,
                                          struct wal_item *const *items, size_t count,
                                          struct diag *diag);
MUST_CHECK enum status dropped_file_write_text(struct env *env, struct dropped_name name,
                                               struct slice text, struct diag *diag);
/* These two do nothing where the file is missing, or where the disk refuses. */
void dropped_file_remove(struct env *env, struct dropped_name name);
void dropped_file_rename(struct env *env, struct dropped_name name, const char *new_kind);
bool dropped_file_exists(struct env *env, const char *dir, const char *kind);
