/* long_value_write.c: see long_value.h. Pieces are rows that are never updated: inserted with
 * the row version that refers to them, ended with the last one that does. They are in the log
 * before that row, so that no entry and no buffer grows with a value.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/long_value.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/walk.h"
#include "storage/heap/wide_row.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define PIECES_BETWEEN_CHECKS 256U

struct value_writer {
    struct txn *txn;
    struct heap heap; /* of pieces */
    struct warm warm;
    struct page *target; /* pinned */
    struct row_id next;
    uint64_t stored;
    bool packs;
    size_t filled; /* of the piece in hand */
    uint8_t piece[PIECE_BYTES];
};

static enum status
place_piece(struct value_writer *writer, struct version *version, struct page *map_page,
            struct diag *diag)
{
    struct xid xid;
    struct version_at at;
    struct heap *heap = &writer->heap;
    gate_enter(heap->pages);
    enum status status = txn_row_xid(writer->txn, heap->table, &xid, diag);
    if (status == STATUS_OK) {
        version->xmin = xid.v;
        status = place_version(heap, &writer->warm, version, &writer->target, &at, diag);
    }
    if (status == STATUS_OK) {
        row_map_set(heap, map_page, version->row, at);
        txn_log_piece(writer->txn, heap->table, heap->body, version->row, version->tuple);
    }
    gate_leave(heap->pages);
    return status;
}

static enum status
check_now_and_then(struct txn *txn, uint64_t number, struct diag *diag)
{
    if (number % PIECES_BETWEEN_CHECKS == 0) {
        TRY(txn_check(txn, diag));
    }
    return txn_ship_if_large(txn, diag);
}

static enum status
put_piece(struct value_writer *writer, struct diag *diag)
{
    struct page *map_page = NULL;
    struct version version = {.row = {writer->next.v++},
                              .cmin = txn_command_id(writer->txn),
                              .prev = VERSION_AT_NONE,
                              .tuple = slice_make(writer->piece, writer->filled)};
    TRY(store_check_growth_of(writer->txn, writer->heap.table, diag));
    TRY(check_now_and_then(writer->txn, version.row.v, diag));
    TRY(row_map_pin(&writer->heap, version.row, &writer->warm, &map_page, diag));
    enum status status = place_piece(writer, &version, map_page, diag);
    while (status == STATUS_AGAIN) {
        status = warm_fetch(&writer->warm, writer->heap.pages, diag);
        if (status == STATUS_OK) {
            status = place_piece(writer, &version, map_page, diag);
        }
    }
    page_unpin(map_page);
    writer->stored += writer->filled;
    writer->filled = 0;
    return status;
}

static enum status
put_bytes(struct value_writer *writer, struct slice bytes, struct diag *diag)
{
    while (bytes.size > 0) {
        size_t part = MIN(bytes.size, PIECE_BYTES - writer->filled);
        memcpy(writer->piece + writer->filled, bytes.data, part);
        writer->filled += part;
        bytes = slice_make(bytes.data + part, bytes.size - part);
        if (writer->filled == PIECE_BYTES) {
            TRY(put_piece(writer, diag));
        }
    }
    return STATUS_OK;
}

static enum status
put_block(struct value_writer *writer, struct slice stored, bool plain, struct diag *diag)
{
    uint8_t head[BLOCK_HEAD_BYTES];
    put_u32(head, (uint32_t)stored.size | (plain ? BLOCK_PLAIN : 0));
    TRY(put_bytes(writer, slice_make(head, sizeof(head)), diag));
    return put_bytes(writer, stored, diag);
}

static enum status
put_value(struct value_writer *writer, const struct column_value *value, struct diag *diag)
{
    if (value->form == COLUMN_PACKED) {
        struct reader in = reader_make(value->bytes);
        (void)read_varint(&in);
        return put_block(writer, slice_make(in.next, reader_left(&in)), false, diag);
    }
    struct slice left = value->bytes;
    uint8_t *packed = malloc(pack_bound(MIN(left.size, PACK_BLOCK_BYTES)) + 1);
    ASSERT(packed != NULL);
    enum status status = STATUS_OK;
    while (status == STATUS_OK && left.size > 0) {
        struct slice block = slice_make(left.data, MIN(left.size, PACK_BLOCK_BYTES));
        size_t size = writer->packs ? pack(block, packed) : 0;
        status =
            put_block(writer, size == 0 ? block : slice_make(packed, size), size == 0, diag);
        left = slice_make(left.data + block.size, left.size - block.size);
    }
    free(packed);
    return status;
}

/* The most that the value may take. Numbers that are not used stay free for ever. */
static uint64_t
pieces_max(size_t size)
{
    size_t blocks = (size + PACK_BLOCK_BYTES - 1) / PACK_BLOCK_BYTES;
    return (size + blocks * BLOCK_HEAD_BYTES + PIECE_BYTES - 1) / PIECE_BYTES;
}

static size_t
put_varint(uint8_t *at, uint64_t v)
{
    size_t size = 0;
    for (; v > 0x7f; v >>= 7) {
        at[size++] = (uint8_t)(v | 0x80);
    }
    at[size++] = (uint8_t)v;
    return size;
}

enum status
heap_value_write(struct txn *txn, const struct heap *table, struct column_value *value,
                 bool packs, uint8_t *reference, struct diag *diag)
{
    size_t size = column_value_size(value);
    if (size > TUPLE_VALUE_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "a value of %zu bytes is too long: %zu are the most", size,
                         TUPLE_VALUE_MAX);
    }
    struct value_writer writer = {.txn = txn, .packs = packs};
    struct body *body = body_make_pieces(table->store, table->body);
    bool there = heap_of_pieces(table, &writer.heap);
    ASSERT(there);
    struct row_id first = {atomic_fetch_add(&body->next_row, pieces_max(size))};
    writer.next = first;
    enum status status = put_value(&writer, value, diag);
    if (status == STATUS_OK && writer.filled > 0) {
        status = put_piece(&writer, diag);
    }
    page_unpin(writer.target);
    warm_release(&writer.warm);
    size_t used = put_varint(reference, size);
    used += put_varint(reference + used, writer.stored);
    used += put_varint(reference + used, first.v);
    *value = (struct column_value){.form = COLUMN_LONG, .bytes = slice_make(reference, used)};
    return status;
}

/* ---- the end ---- */

/* Nobody else does this: the transaction has claimed the row. */
static enum status
end_piece(struct txn *txn, const struct heap *heap, struct row_id row, struct hash128 *hash,
          struct diag *diag)
{
    struct walk walk;
    struct xid xid;
    bool there = false;
    walk_init(&walk, heap, row, NULL);
    enum status status = walk_newest(&walk, &there, diag);
    if (status == STATUS_OK && !there) {
        status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "a long value of table %u lacks piece %llu", heap->table.v,
                           (unsigned long long)row.v);
    }
    if (status == STATUS_OK) {
        gate_enter(heap->pages);
        status = txn_row_xid(txn, heap->table, &xid, diag);
        if (status == STATUS_OK) {
            struct version ended = {.xmax = xid.v, .cmax = txn_command_id(txn)};
            piece_mark_ended(heap, &walk, &ended);
            *hash = hash128_add(*hash, piece_hash(heap->table, row, walk.version.tuple));
        }
        gate_leave(heap->pages);
    }
    walk_end(&walk);
    return status;
}

void
piece_mark_ended(const struct heap *heap, const struct walk *walk, const struct version *ended)
{
    struct version version;
    struct page *page = walk->page;
    page_latch_exclusive(page);
    page_dirty(page);
    bool there = heap_page_read(page_data(page), heap->page_size, walk->at.line, &version);
    ASSERT(there && version.row.v == walk->row.v);
    version.xmax = ended->xmax;
    version.cmax = ended->cmax;
    version.flags &= (uint8_t)~VERSION_XMAX_IS_CSN;
    version.flags |= VERSION_DELETED;
    version.lock_mode = ROW_LOCK_UPDATE;
    heap_page_write_header(page_data(page), walk->at.line, &version);
    page_unlatch(page);
    atomic_fetch_add_explicit(&heap->body->dead_rows, 1, memory_order_relaxed);
}

static enum status
end_value(struct txn *txn, const struct heap *heap, struct long_value value, struct diag *diag)
{
    struct hash128 hash = {0};
    struct xid xid;
    uint64_t count = long_value_pieces(&value);
    for (uint64_t i = 0; i < count; i++) {
        TRY(check_now_and_then(txn, i + 1, diag));
        if (heap->table.v >= CATALOG_OBJECT_ID_END) { /* as table_delete() */
            TRY(store_await_room(txn_store(txn), txn_waiter(txn), diag));
        }
        TRY(end_piece(txn, heap, (struct row_id){value.first.v + i}, &hash, diag));
    }
    gate_enter(heap->pages);
    enum status status = txn_row_xid(txn, heap->table, &xid, diag);
    if (status == STATUS_OK) {
        txn_log_pieces_end(txn, heap->table, heap->body, value.first, count, hash);
    }
    gate_leave(heap->pages);
    return status;
}

/* Columns of a tuple that may have long values. */
struct columns {
    unsigned count;
    struct column_value values[TUPLE_COLUMNS_MAX]; /* only the first ones are touched */
};

static void
read_columns(const struct heap *table, struct slice tuple, struct columns *columns)
{
    columns->count = 0;
    if (tuple.size > 0 && !tuple_is_plain(tuple)) {
        columns->count = tuple_column_count(tuple);
        tuple_decode(tuple, table->definition->kinds, columns->count, columns->values);
    }
}

/* The search begins at column `likely`, because a value mostly stays in its column. */
static bool
refers_to(const struct columns *columns, struct row_id first, unsigned likely)
{
    for (unsigned step = 0; step < columns->count; step++) {
        unsigned i = (likely + step) % columns->count;
        if (columns->values[i].form == COLUMN_LONG &&
            long_value_of(&columns->values[i]).first.v == first.v) {
            return true;
        }
    }
    return false;
}

/* Neither tuple is a stand-in. */
static enum status
end_columns(struct txn *txn, const struct heap *table, struct slice tuple, struct slice kept,
            struct diag *diag)
{
    struct columns columns, others;
    struct heap pieces;
    read_columns(table, tuple, &columns);
    read_columns(table, kept, &others);
    for (unsigned i = 0; i < columns.count; i++) {
        if (columns.values[i].form != COLUMN_LONG) {
            continue;
        }
        struct long_value value = long_value_of(&columns.values[i]);
        if (!refers_to(&others, value.first, i) && heap_of_pieces(table, &pieces)) {
            TRY(end_value(txn, &pieces, value, diag));
        }
    }
    return STATUS_OK;
}

enum status
heap_values_end(struct txn *txn, const struct heap *table, struct slice tuple,
                struct slice kept, struct diag *diag)
{
    struct buf space = BUF_EMPTY, kept_space = BUF_EMPTY;
    struct slice whole = tuple;
    struct heap pieces;
    enum status status = row_make_whole(table, txn, &whole, &space, diag);
    if (status == STATUS_OK && !tuple_is_plain(whole)) {
        status = row_make_whole(table, txn, &kept, &kept_space, diag);
        status = status == STATUS_OK ? end_columns(txn, table, whole, kept, diag) : status;
    }
    if (status == STATUS_OK && tuple_is_stand_in(tuple) && heap_of_pieces(table, &pieces)) {
        struct column_value reference = tuple_whole_reference(tuple);
        status = end_value(txn, &pieces, long_value_of(&reference), diag);
    }
    buf_deinit(&space);
    buf_deinit(&kept_space);
    return status;
}

bool
heap_values_are_foreign(const struct heap *table, struct slice tuple, struct slice old)
{
    struct columns columns, others;
    read_columns(table, tuple, &columns);
    read_columns(table, old, &others);
    for (unsigned i = 0; i < columns.count; i++) {
        if (columns.values[i].form == COLUMN_LONG &&
            !refers_to(&others, long_value_of(&columns.values[i]).first, i)) {
            return true;
        }
    }
    return false;
}
