/* whole_files.h: the small files of the data directory that a start needs, such as the vote and
 * the data key. The node replaces each one whole, so any other change of its content is
 * foreign.
 *
 * Does not: notice a change of a file that the node has not written, before the first check.
 * Thread:   any; whole_files_check() on one thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"

#include <stdbool.h>
#include <stdint.h>

struct whole_file {
    char name[48]; /* below the data directory */
    uint64_t hash;
};

struct whole_files {
    struct mutex mu; /* LEAF; guards all below */
    struct whole_file *list;
    unsigned count;
    uint64_t begun_count, ended_count; /* of the node's own changes */
    bool is_complete;                  /* the list has all files that were there */
};

void whole_files_init(struct whole_files *files);
void whole_files_deinit(struct whole_files *files);

/* Is this name below the data directory that of such a file? NULL is none. */
bool whole_files_cover(const char *name);
/* Returns a hash of the file's content, or 0 if the file cannot be read. */
uint64_t whole_file_hash(const char *path);
/* The node renames or removes such a file between these calls. Afterwards the file `name` has
 * that hash; with 0 the next check looks what is there. */
void whole_files_begin_change(struct whole_files *files);
void whole_files_end_change(struct whole_files *files, const char *name, uint64_t hash);

/* Returns what has become of the file `lost_out`, or NULL if all are as the node left them. */
const char *whole_files_check(struct whole_files *files, const char *data_dir,
                              struct whole_file *lost_out);
