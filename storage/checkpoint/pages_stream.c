/* pages_stream.c: see storage/page/pages_stream.h.
 *
 * A page keeps its slot for as long as any root has it, and a map page is born no earlier than
 * the pages below it. So a walk that leaves out what was born up to an epoch finds exactly the
 * pages that must be written over the files of that epoch's root.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pages_stream.h"
#include "base/codec.h"
#include "base/errors.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>

/* ---- export ---- */

struct pages_export {
    struct pages *pages;
    uint64_t since_epoch;
    struct root_walk walk;
    bool has_begun;
};

enum status
pages_export_open(struct pages *pages, uint64_t pin_id, uint64_t since_epoch,
                  struct pages_export **export_out, struct diag *diag)
{
    struct root_record record;
    *export_out = NULL;
    TRY(pins__record(pages, pin_id, &record, diag));
    struct pages_export *export = calloc(1, sizeof(*export));
    ASSERT(export != NULL);
    export->pages = pages;
    export->since_epoch = since_epoch;
    root_walk_init(&export->walk, &record);
    *export_out = export;
    return STATUS_OK;
}

/* Each record has a u32 with the size of its piece, then the piece, then zeros. */
static void
export_layout(struct pages *pages, struct buf *out)
{
    struct buf layout = BUF_EMPTY;
    slots_write_layout(&pages->slots, &layout);
    for (size_t at = 0; at < layout.size;) {
        size_t size = MIN(layout.size - at, pages->page_size - sizeof(uint32_t));
        buf_u32(out, SLOT_NONE);
        uint8_t *image = memset(buf_extend(out, pages->page_size), 0, pages->page_size);
        put_u32(image, (uint32_t)size);
        memcpy(image + sizeof(uint32_t), layout.data + at, size);
        at += size;
    }
    buf_deinit(&layout);
}

enum status
pages_export_read(struct pages_export *export, unsigned count_max, struct buf *out,
                  struct diag *diag)
{
    struct pages *pages = export->pages;
    TRY(pages__refuse_damaged(pages, diag));
    if (!export->has_begun) {
        export->has_begun = true;
        export_layout(pages, out);
    }
    while (count_max > 0) {
        struct walk_item item;
        unsigned found = 0;
        TRY(root_walk_next(&export->walk, &item, 1, &found, diag));
        if (found == 0) {
            break;
        }
        if (item.ref.birth <= export->since_epoch && !walk_item_is_directory(&item)) {
            continue;
        }
        buf_u32(out, item.ref.slot);
        uint8_t *image = buf_extend(out, pages->page_size);
        TRY(walk__read(pages, &item, image, diag));
        TRY(root_walk_enter(&export->walk, &item, image, diag));
        count_max--;
    }
    return STATUS_OK;
}

void
pages_export_close(struct pages_export *export)
{
    if (export != NULL) {
        root_walk_deinit(&export->walk);
        free(export);
    }
}

/* ---- import ---- */

struct pages_import {
    struct env *env;
    struct root_record record;
    struct slots slots;
};

enum status
pages_import_open(struct env *env, const char *dir, struct slice record,
                  struct pages_import **import_out, struct diag *diag)
{
    struct root_record decoded;
    *import_out = NULL;
    TRY(copy__open_root(env, dir, record, &decoded, diag));
    struct pages_import *import = calloc(1, sizeof(*import));
    ASSERT(import != NULL);
    import->env = env;
    import->record = decoded;
    slots_init(&import->slots, env, dir, decoded.page_size);
    *import_out = import;
    return STATUS_OK;
}

/* The bytes of the layout's records at the start of `records`. */
static size_t
layout_records_size(const struct slots *slots, struct slice records)
{
    size_t at = 0, step = stream_record_bytes(slots->page_size);
    while (at + step <= records.size && get_u32(records.data + at) == SLOT_NONE) {
        at += step;
    }
    return at;
}

enum status
pages_import_layout(struct pages_import *import, struct slice records, relocate_fn relocate,
                    void *arg, struct diag *diag)
{
    struct slots *slots = &import->slots;
    struct buf layout = BUF_EMPTY;
    size_t end = layout_records_size(slots, records);
    for (size_t at = 0; at < end; at += stream_record_bytes(slots->page_size)) {
        const uint8_t *image = records.data + at + sizeof(uint32_t);
        buf_append(&layout, image + sizeof(uint32_t),
                   MIN(get_u32(image), slots->page_size - sizeof(uint32_t)));
    }
    enum status status = STATUS_OK;
    struct reader in = reader_make(buf_slice(&layout));
    while (status == STATUS_OK && reader_left(&in) > 0) {
        struct layout_area area;
        status = layout_read_area(&in, &area, diag);
        if (status == STATUS_OK) {
            relocate(arg, &area.location);
            status = slots_adopt_area(slots, &area, diag);
        }
    }
    buf_deinit(&layout);
    return status;
}

/* Pages in consecutive slots are one write. */
enum status
pages_import_write(struct pages_import *import, struct slice records, struct diag *diag)
{
    struct slots *slots = &import->slots;
    size_t step = stream_record_bytes(slots->page_size);
    struct iovec run[SLOT_RUN_MAX];
    for (size_t at = layout_records_size(slots, records); at < records.size;) {
        uint32_t first = records.size % step == 0 ? get_u32(records.data + at) : SLOT_NONE;
        if (first == SLOT_NONE || first / slots->segment_slots >= SLOT_SEGMENTS_MAX) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "a stream of pages has a record without a valid slot");
        }
        unsigned count = 0;
        do {
            run[count++] = (struct iovec){
                .iov_base = (void *)(uintptr_t)(records.data + at + sizeof(first)),
                .iov_len = slots->page_size};
            at += step;
        } while (at < records.size && count < SLOT_RUN_MAX &&
                 get_u32(records.data + at) == first + count &&
                 (first + count) % slots->segment_slots != 0);
        TRY(slots_write(slots, first, run, count, diag));
    }
    return STATUS_OK;
}

static enum status
verify_pages(struct pages_import *import, struct root_walk *walk, uint8_t *image,
             struct diag *diag)
{
    for (;;) {
        struct walk_item item;
        unsigned found = 0;
        TRY(root_walk_next(walk, &item, 1, &found, diag));
        if (found == 0) {
            return STATUS_OK;
        }
        TRY(slots_read(&import->slots, item.ref.slot, image, diag));
        TRY(page_verify(image, import->record.page_size, item.identity, item.ref.sum, diag));
        TRY(root_walk_enter(walk, &item, image, diag));
    }
}

enum status
pages_import_finish(struct pages_import *import, struct diag *diag)
{
    struct root_walk walk;
    uint8_t *image = malloc(import->record.page_size);
    ASSERT(image != NULL);
    root_walk_init(&walk, &import->record);
    enum status status = verify_pages(import, &walk, image, diag);
    root_walk_deinit(&walk);
    free(image);
    TRY(status);
    TRY(slots_sync(&import->slots, diag));
    return copy__write_root(import->env, import->slots.dir, &import->record, diag);
}

void
pages_import_close(struct pages_import *import)
{
    if (import != NULL) {
        slots_deinit(&import->slots);
        free(import);
    }
}
