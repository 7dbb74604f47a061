/* temporary_image.c: see temporary_image.h.
 *
 *   object:    u8 kind | u32 id | table or sequence
 *   table:     definition | tuples | an empty one | definitions of indexes | an empty one
 *   sequence:  start, increment, min, max, cache, last value (8 bytes each) | cycle | is called
 *
 * Definitions and tuples have a varint length before them. Tuples have all values in them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/temporary_image.h"
#include "base/arena.h"
#include "base/errors.h"
#include "storage/txn/locks/locks.h"
#include "storage/txn/objects/objects.h"
#include "storage/txn/txn.h"

struct image_work {
    struct store *store;
    struct txn *txn;
    struct diag *diag;
    struct arena arena, long_values;
    struct column_value *values; /* TUPLE_COLUMNS_MAX */
    struct buf tuple;
};

static enum status
work_begin(struct image_work *work, struct store *store, struct waiter *waiter,
           struct diag *diag)
{
    *work = (struct image_work){.store = store, .diag = diag};
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED, .waiter = waiter};
    TRY(txn_begin(store, &options, &work->txn, diag));
    txn_take_snapshot(work->txn);
    arena_init(&work->arena);
    arena_init(&work->long_values);
    work->values = arena_array(&work->arena, struct column_value, TUPLE_COLUMNS_MAX);
    return STATUS_OK;
}

static enum status
work_end(struct image_work *work, enum status status)
{
    arena_deinit(&work->arena);
    arena_deinit(&work->long_values);
    buf_deinit(&work->tuple);
    if (status == STATUS_OK && !txn_has_writes(work->txn)) {
        txn_end_read_only(work->txn);
        return STATUS_OK;
    }
    if (status == STATUS_OK) {
        status = txn_end_local(work->txn, (struct csn){0}, work->diag);
    }
    if (status != STATUS_OK) {
        txn_abort(work->txn);
    }
    return status;
}

/* ---- packing ---- */

static enum status
pack_row(struct image_work *work, const struct generation *table, struct slice tuple,
         size_t limit_bytes, struct buf *image)
{
    const struct table_definition *definition = table->table_def;
    size_t image_size = image->size + tuple.size;
    table_decode_row(definition, tuple, definition->column_count, work->values);
    arena_reset(&work->long_values);
    for (unsigned i = 0; i < definition->column_count && image_size <= limit_bytes; i++) {
        struct column_value *value = &work->values[i];
        if (definition->is_discarded[i]) {
            *value = (struct column_value){.is_null = true};
        }
        size_t size = value->form == COLUMN_PLAIN ? 0 : column_value_size(value);
        image_size += size;
        if (value->form != COLUMN_PLAIN && image_size <= limit_bytes) {
            uint8_t *bytes = arena_array(&work->long_values, uint8_t, size + 1);
            TRY(table_read_value(work->txn, table->id, value, bytes, size, work->diag));
            *value = (struct column_value){.bytes = slice_make(bytes, size)};
        }
    }
    if (image_size > limit_bytes) {
        return diag_fail(work->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "the temporary tables have more than %zu MiB", limit_bytes >> 20);
    }
    buf_clear(&work->tuple);
    tuple_encode_whole(&work->tuple, definition->kinds, work->values, definition->column_count);
    buf_bytes(image, buf_slice(&work->tuple));
    return STATUS_OK;
}

static enum status
pack_table(struct image_work *work, const struct generation *table, size_t limit_bytes,
           struct buf *image)
{
    struct table_scan *scan = NULL;
    struct row_view rows[64];
    unsigned count = 0;
    enum status status = STATUS_OK;
    buf_bytes(image, table->definition);
    TRY(table_scan_open(work->txn, table->id, &scan, work->diag));
    table_scan_leave_uncounted(scan);
    do {
        status = table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, work->diag);
        for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
            status = pack_row(work, table, rows[i].tuple, limit_bytes, image);
        }
    } while (status == STATUS_OK && count > 0);
    table_scan_close(scan);
    TRY(status);
    buf_varint(image, 0);
    const struct table_view *view = objects_table_read(work->txn, table->id);
    for (unsigned i = 0; i < view->index_count; i++) {
        buf_bytes(image, view->indexes[i]->definition);
    }
    buf_varint(image, 0);
    return STATUS_OK;
}

static enum status
pack_sequence(struct image_work *work, struct object_id id, struct buf *image)
{
    struct sequence_definition d;
    int64_t last_value = 0;
    bool is_called = false;
    TRY(sequence_describe(work->txn, id, &d, work->diag));
    TRY(sequence_read(work->txn, id, &last_value, &is_called, work->diag));
    const int64_t numbers[] = {d.start, d.increment, d.min, d.max, d.cache, last_value};
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        buf_be64(image, (uint64_t)numbers[i]);
    }
    buf_u8(image, d.cycle);
    buf_u8(image, is_called);
    return STATUS_OK;
}

/* An index goes with its table. */
static enum status
pack_object(struct image_work *work, struct object_id id, size_t limit_bytes, struct buf *image)
{
    struct generation *object = objects_pin(work->store, id);
    if (object == NULL) {
        return STATUS_OK;
    }
    enum status status = STATUS_OK;
    if (object->kind != OBJECT_INDEX) {
        buf_u8(image, (uint8_t)object->kind);
        buf_be32(image, id.v);
        status = object->kind == OBJECT_TABLE ? pack_table(work, object, limit_bytes, image)
                                              : pack_sequence(work, id, image);
    }
    generation_unpin(object);
    return status;
}

enum status
store_pack_temporary(struct store *store, struct waiter *waiter, struct slice ids,
                     size_t limit_bytes, struct buf *image, struct diag *diag)
{
    struct image_work work;
    TRY(work_begin(&work, store, waiter, diag));
    enum status status = STATUS_OK;
    for (size_t at = 0; status == STATUS_OK && at < ids.size; at += sizeof(struct object_id)) {
        struct object_id id;
        memcpy(&id, ids.data + at, sizeof(id));
        status = pack_object(&work, id, limit_bytes, image);
    }
    return work_end(&work, status);
}

/* ---- unpacking ---- */

/* A session whose link has broken may still be unpacking the same image. Its objects are not
 * visible yet, so the lock waits for its outcome. */
static enum status
take_id(struct image_work *work, struct object_id id, struct buf *ids_out)
{
    TRY(object_is_temporary(id)
            ? table_lock(work->txn, id, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, work->diag)
            : STATUS_OK);
    struct generation *other = object_is_temporary(id) ? objects_pin(work->store, id) : NULL;
    if (other != NULL) {
        generation_unpin(other);
    }
    if (other != NULL || !object_is_temporary(id)) {
        return diag_fail(work->diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
                         "the id %u of a temporary object is in use", id.v);
    }
    buf_append(ids_out, &id, sizeof(id));
    return STATUS_OK;
}

static enum status
unpack_table(struct image_work *work, struct object_id id, struct reader *image,
             struct buf *ids_out)
{
    struct table_definition *table = arena_new(&work->arena, struct table_definition);
    struct change_result result = {0};
    TRY(table_definition_decode(read_bytes(image), table, work->diag));
    TRY(table_create(work->txn, id, table, work->diag));
    for (struct slice tuple; (tuple = read_bytes(image)).size > 0;) {
        TRY(tuple_check(tuple, table->kinds, table->column_count, work->diag));
        table_decode_row(table, tuple, table->column_count, work->values);
        buf_clear(&work->tuple);
        tuple_encode(&work->tuple, table->kinds, work->values, table->column_count);
        TRY(table_insert(work->txn, id, buf_slice(&work->tuple), &result, work->diag));
    }
    txn_next_command(work->txn);
    for (struct slice bytes; (bytes = read_bytes(image)).size > 0;) {
        struct index_definition index;
        TRY(index_definition_decode(bytes, &index, work->diag));
        TRY(take_id(work, index.index, ids_out));
        TRY(index_create(work->txn, &index, &result, work->diag));
    }
    return STATUS_OK;
}

static enum status
unpack_sequence(struct image_work *work, struct object_id id, struct reader *image)
{
    struct sequence_definition d = {0};
    int64_t last_value = 0;
    int64_t *numbers[] = {&d.start, &d.increment, &d.min, &d.max, &d.cache, &last_value};
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        *numbers[i] = (int64_t)read_be64(image);
    }
    d.cycle = read_u8(image) != 0;
    const bool is_called = read_u8(image) != 0;
    if (image->failed) {
        return STATUS_OK; /* the caller reports it */
    }
    TRY(sequence_create(work->txn, id, &d, work->diag));
    return sequence_set(work->txn, id, last_value, is_called, work->diag);
}

static enum status
unpack_objects(struct image_work *work, struct reader *image, struct buf *ids_out)
{
    while (reader_left(image) > 0 && !image->failed) {
        const enum object_kind kind = read_u8(image);
        const struct object_id id = {read_be32(image)};
        const struct arena_mark mark = arena_mark(&work->arena);
        TRY(take_id(work, id, ids_out));
        TRY(kind == OBJECT_TABLE ? unpack_table(work, id, image, ids_out)
                                 : unpack_sequence(work, id, image));
        arena_rewind(&work->arena, mark);
    }
    return !image->failed ? STATUS_OK
                          : diag_fail(work->diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                                      "invalid image of temporary objects");
}

enum status
store_unpack_temporary(struct store *store, struct waiter *waiter, struct slice image,
                       struct buf *ids_out, struct diag *diag)
{
    struct image_work work;
    struct reader reader = reader_make(image);
    const size_t size_before = ids_out->size;
    TRY(work_begin(&work, store, waiter, diag));
    enum status status = work_end(&work, unpack_objects(&work, &reader, ids_out));
    if (status != STATUS_OK) {
        ids_out->size = size_before;
    }
    return status;
}
