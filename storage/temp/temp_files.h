/* temp_files.h: files for what does not fit into memory and need not outlive a statement.
 *
 * Promises: a file is gone from the disk once its last user let it go, or else after the next
 *           start. It only grows: what was appended stays where it is.
 * Does not: sync; nothing here is needed after a crash.
 * Owns:     the directory `data/temp`.  Borrows: vfs.
 * Thread:   a file: one; temp_files: any.
 * Fails:    STATUS_LIMIT of class 53, whatever the disk says: nothing is lost that is not
 *           elsewhere, and the caller may try again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/slice.h"
#include "base/vfs.h"
#include "base/volume.h"

#include <stdatomic.h>
#include <stdbool.h>

#define TEMP_DIR_BYTES 960

/* Of one node. */
struct temp_files {
    struct vfs *vfs;
    bool encrypted;
    const struct volume
        *volume; /* borrowed, or NULL; files do not grow while it refuses growth */
    char dir[TEMP_DIR_BYTES];
    _Atomic(uint64_t) made_count, written_bytes; /* since the start; the count names files */
};

/* What the files of one session hold now. */
struct temp_use {
    uint64_t bytes, limit_bytes; /* 0: none */
};

struct temp_file;

/* Makes the directory if need be, and empties it. */
MUST_CHECK enum status temp_files_init(struct temp_files *files, const struct env *env,
                                       const char *data_dir, struct diag *diag);

struct temp_listed {
    uint64_t no, bytes; /* the number is the file's name */
};
/* Appends a struct temp_listed for each file that there is now. */
MUST_CHECK enum status temp_files_list(const struct temp_files *files, struct buf *listed_out,
                                       struct diag *diag);

/* An empty file with one user. `use` is borrowed; NULL: it counts for nobody. */
MUST_CHECK enum status temp_file_open(struct temp_files *files, struct temp_use *use,
                                      struct temp_file **file_out, struct diag *diag);
struct temp_file *temp_file_ref(struct temp_file *file);
void temp_file_unref(struct temp_file *file); /* NULL is fine */
/* *at_out: where it lies; NULL is fine. */
MUST_CHECK enum status temp_file_append(struct temp_file *file, struct slice bytes,
                                        uint64_t *at_out, struct diag *diag);
MUST_CHECK enum status temp_file_read(struct temp_file *file, uint64_t at, void *data,
                                      size_t size, struct diag *diag);
uint64_t temp_file_bytes(const struct temp_file *file);
