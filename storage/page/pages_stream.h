/* pages_stream.h: a pinned root as one stream of pages, for backups.
 *
 * Promises: each page of the stream was verified against its map. A stream since an epoch has
 *           the pages that the root of that epoch lacks. Streams that are imported one over the
 *           other, oldest first, give a directory with the last root; it gets that root only
 *           after all its pages were read back and verified.
 * Layout:   records of u32 slot and the decrypted page. If the node has tablespaces, records
 *           of slot 0 come first, with the layout of slot_areas.h.
 * Thread:   one at a time for each export or import; several may write records of one stream.
 * Fails:    an export answers STATUS_CORRUPT or STATUS_IO for a bad page, and latches no
 *           damage. An import answers STATUS_CORRUPT when the streams do not make up the root.
 * See:      docs/format/backup.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/folder_link.h"
#include "storage/page/pins.h"

static inline size_t
stream_record_bytes(uint32_t page_size)
{
    return sizeof(uint32_t) + page_size;
}

/* ---- out of a node; the pin stays longer than the export ---- */
struct pages_export;
/* `since_epoch` 0 gives all pages. */
MUST_CHECK enum status pages_export_open(struct pages *pages, uint64_t pin_id,
                                         uint64_t since_epoch, struct pages_export **export_out,
                                         struct diag *diag);
/* Appends up to `count_max` pages; fewer only at the end of the stream. The first call puts the
 * whole layout before them. */
MUST_CHECK enum status pages_export_read(struct pages_export *export, unsigned count_max,
                                         struct buf *out, struct diag *diag);
void pages_export_close(struct pages_export *export); /* takes export; NULL is fine */

/* ---- into an empty directory, under the cipher of `env` ---- */
struct pages_import;
/* `record` is that of pages_copy_record() for the last stream. Borrows env and dir. */
MUST_CHECK enum status pages_import_open(struct env *env, const char *dir, struct slice record,
                                         struct pages_import **import_out, struct diag *diag);
/* Gives each tablespace a new folder. `records` are the first ones of the last stream. Without
 * this call, all pages go to the directory itself. `relocate` may change a location. */
typedef void (*relocate_fn)(void *arg, struct folder_path *location_io);
MUST_CHECK enum status pages_import_layout(struct pages_import *import, struct slice records,
                                           relocate_fn relocate, void *arg, struct diag *diag);
MUST_CHECK enum status pages_import_write(struct pages_import *import, struct slice records,
                                          struct diag *diag);
/* Verifies the pages, then makes them and the root durable. */
MUST_CHECK enum status pages_import_finish(struct pages_import *import, struct diag *diag);
void pages_import_close(struct pages_import *import); /* takes import; NULL is fine */
