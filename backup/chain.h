/* chain.h: a backup with the backups that it builds on, and the data that they make up.
 *
 * Promises: the bases are found by their ids in the folder of the backup, under any name.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/mapping.h"
#include "backup/tool.h"
#include "storage/store.h"

/* ---- the files of a folder ---- */
struct listed_file {
    const char *path;
    uint64_t size_bytes;
    struct backup_head head;
};
struct listing {
    struct listed_file *files; /* by name; free() it */
    size_t count;
    const char *left_out; /* the path of the last file with a warning; NULL: none */
};
/* Those whose names begin with `prefix`, but for unfinished ones.
 * A head that cannot be read gets a warning, unless the name only extends that of a readable
 * file, as NAME.sha256 does.
 * With a prefix, a file that this user may not open is an error. */
MUST_CHECK enum status listing_read(struct tool *tool, const char *dir, const char *prefix,
                                    struct listing *listing_out, struct diag *diag);
/* All files that can be read, without a word about the others. */
void listing_read_quietly(struct tool *tool, const char *dir, struct listing *listing_out);

/* ---- a chain ---- */
struct chain {
    struct backup_reader *files; /* the backup first, the full one last */
    size_t count;
    unsigned thread_count; /* that unpack the files; the caller may raise it from 1 */
};
/* Opens the files, and reads their heads. Close the chain in any case. */
MUST_CHECK enum status chain_open(struct tool *tool, const char *path, struct chain *chain_out,
                                  struct diag *diag);
void chain_close(struct chain *chain);
bool chain_is_encrypted(const struct chain *chain);
/* Keys are read as by tool_read_keys(), and only if a file needs them. */
MUST_CHECK enum status chain_unlock(struct tool *tool, struct chain *chain,
                                    const char *key_file, const char *home, struct diag *diag);
/* Refuses pages of a format that this release cannot read. chain_extract() does so, too. */
MUST_CHECK enum status chain_check_version(const struct chain *chain, struct diag *diag);
/* Makes `dir`/pages, under the cipher of `env`: verified and durable. Once for each chain.
 * With `mapping` NULL the pages of tablespaces go to `dir`, too. */
MUST_CHECK enum status chain_extract(struct chain *chain, struct env *env, const char *dir,
                                     struct mapping *mapping, struct diag *diag);

/* ---- the data, without a server ---- */
/* Completes `options`, of which the caller has set env, dir and page_size. */
MUST_CHECK enum status offline_store_open(struct store_options options,
                                          struct store **store_out, struct diag *diag);
/* Checks pages, tables and indexes, and that the rows give the hash `wanted`. */
MUST_CHECK enum status offline_store_verify(struct store *store, struct hash128 wanted,
                                            struct diag *diag);
/* Restores the chain into the folder `scratch`, verifies it, and removes the folder. Data of an
 * encrypted chain lies there under a key that is never stored. */
MUST_CHECK enum status chain_verify(struct tool *tool, struct chain *chain, const char *scratch,
                                    struct diag *diag);
