/* long_value_read.c: see long_value.h. A long value is a row of blocks (docs/format/heap.md),
 * and these are cut into pieces. Pieces are found by their numbers, through a row map.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/long_value.h"
#include "storage/heap/walk.h"

#include <stdlib.h>

#define BLOCKS_BETWEEN_CHECKS 64U

struct value_reader {
    const struct txn *txn;
    struct object_id table;
    struct heap heap; /* of pieces */
    size_t size, at;  /* of the value, and how much of it was given */
    uint64_t stored;  /* bytes in pieces not yet in hand */
    struct row_id next;
    struct walk walk;  /* at the piece in hand, pinned */
    struct slice rest; /* of it */
    uint8_t *packed;   /* a block */
};

bool
heap_of_pieces(const struct heap *table, struct heap *pieces_out)
{
    struct body *pieces = body_pieces(table->body);
    *pieces_out = *table;
    if (pieces == NULL) {
        return false;
    }
    heap_set_body(pieces_out, pieces);
    pieces_out->definition = NULL;
    return true;
}

struct long_value
long_value_of(const struct column_value *value)
{
    ASSERT(value->form == COLUMN_LONG);
    struct reader in = reader_make(value->bytes);
    struct long_value parts = {.size = (size_t)read_varint(&in)};
    parts.stored = read_varint(&in);
    parts.first.v = read_varint(&in);
    return parts;
}

uint64_t
long_value_pieces(const struct long_value *value)
{
    return (value->stored + PIECE_BYTES - 1) / PIECE_BYTES;
}

size_t
column_value_size(const struct column_value *value)
{
    struct reader in = reader_make(value->bytes);
    return value->form == COLUMN_PLAIN ? value->bytes.size : (size_t)read_varint(&in);
}

/* ---- pieces ---- */

/* Who reads a row that it should see no more (a newer term ended its transaction) may miss its
 * values: that is no damage. */
static enum status
broken(const struct value_reader *reader, const char *why, struct diag *diag)
{
    if (reader->txn != NULL) {
        TRY(txn_check((struct txn *)reader->txn, diag));
    }
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "a long value of table %u is damaged: piece %llu %s", reader->table.v,
                     (unsigned long long)reader->next.v, why);
}

/* The piece that belongs to a row which the snapshot sees is seen by it, too. Of a newer row
 * (locked, and read again) it is the newest. */
static enum status
find_piece(struct value_reader *reader, bool *there_out, struct diag *diag)
{
    *there_out = false;
    walk_end(&reader->walk);
    walk_init(&reader->walk, &reader->heap, reader->next, NULL);
    if (reader->txn != NULL) {
        TRY(walk_visible(&reader->walk, reader->txn, there_out, diag));
    }
    if (!*there_out) {
        walk_end(&reader->walk);
        walk_init(&reader->walk, &reader->heap, reader->next, NULL);
        TRY(walk_newest(&reader->walk, there_out, diag));
    }
    return STATUS_OK;
}

static enum status
next_piece(struct value_reader *reader, struct diag *diag)
{
    bool there;
    size_t size = MIN(reader->stored, PIECE_BYTES);
    TRY(find_piece(reader, &there, diag));
    if (!there && reader->txn == NULL) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_DATA_CORRUPTED,
                         "a long value of table %u lacks piece %llu", reader->table.v,
                         (unsigned long long)reader->next.v);
    }
    if (!there || size == 0 || reader->walk.version.tuple.size != size) {
        return broken(reader, there ? "has another size" : "is missing", diag);
    }
    reader->rest = reader->walk.version.tuple;
    reader->stored -= size;
    reader->next.v++;
    return STATUS_OK;
}

static enum status
read_stored(struct value_reader *reader, uint8_t *to, size_t size, struct diag *diag)
{
    while (size > 0) {
        if (reader->rest.size == 0) {
            TRY(next_piece(reader, diag));
        }
        size_t part = MIN(size, reader->rest.size);
        memcpy(to, reader->rest.data, part);
        reader->rest.data += part;
        reader->rest.size -= part;
        to += part;
        size -= part;
    }
    return STATUS_OK;
}

/* The next block, `want` bytes of it: fewer than all only of the last that is read. */
static enum status
read_block(struct value_reader *reader, uint8_t *to, size_t want, struct diag *diag)
{
    uint8_t head[BLOCK_HEAD_BYTES];
    size_t block = MIN(reader->size - reader->at, PACK_BLOCK_BYTES);
    TRY(read_stored(reader, head, sizeof(head), diag));
    size_t stored = get_u32(head) & ~BLOCK_PLAIN;
    reader->at += block;
    if ((get_u32(head) & BLOCK_PLAIN) != 0) {
        return stored == block ? read_stored(reader, to, want, diag)
                               : broken(reader, "begins no block", diag);
    }
    if (stored > pack_bound(block)) {
        return broken(reader, "begins no block", diag);
    }
    if (reader->packed == NULL) { /* no later block is larger */
        reader->packed = malloc(pack_bound(block));
        ASSERT(reader->packed != NULL);
    }
    TRY(read_stored(reader, reader->packed, stored, diag));
    return unpack(slice_make(reader->packed, stored), block, to, want)
               ? STATUS_OK
               : broken(reader, "ends a block that cannot be unpacked", diag);
}

static enum status
reader_start(struct value_reader *reader, const struct heap *table, const struct txn *txn,
             const struct column_value *value, struct diag *diag)
{
    struct long_value parts = long_value_of(value);
    *reader = (struct value_reader){.txn = txn,
                                    .table = table->table,
                                    .size = parts.size,
                                    .stored = parts.stored,
                                    .next = parts.first};
    bool there = heap_of_pieces(table, &reader->heap);
    walk_init(&reader->walk, &reader->heap, parts.first, NULL);
    return there ? STATUS_OK : broken(reader, "is missing", diag);
}

static void
reader_end(struct value_reader *reader)
{
    walk_end(&reader->walk);
    free(reader->packed);
}

/* ---- values ---- */

static enum status
read_packed(const struct heap *table, const struct column_value *value, uint8_t *to,
            size_t size, struct diag *diag)
{
    struct reader in = reader_make(value->bytes);
    size_t whole = (size_t)read_varint(&in);
    if (size <= whole && unpack(slice_make(in.next, reader_left(&in)), whole, to, size)) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "a value in a row of table %u cannot be unpacked", table->table.v);
}

enum status
heap_value_read(const struct heap *table, const struct txn *txn,
                const struct column_value *value, uint8_t *to, size_t size, struct diag *diag)
{
    if (value->form == COLUMN_PLAIN) {
        memcpy(to, value->bytes.data, size);
        return STATUS_OK;
    }
    if (value->form == COLUMN_PACKED) {
        return read_packed(table, value, to, size, diag);
    }
    struct value_reader reader;
    enum status status = reader_start(&reader, table, txn, value, diag);
    ASSERT(size <= reader.size);
    for (size_t at = 0; status == STATUS_OK && at < size; at += PACK_BLOCK_BYTES) {
        if (txn != NULL && at % (BLOCKS_BETWEEN_CHECKS * PACK_BLOCK_BYTES) == 0 && at > 0) {
            status = txn_check((struct txn *)txn, diag);
            if (status != STATUS_OK) {
                break;
            }
        }
        status = read_block(&reader, to + at, MIN(size - at, PACK_BLOCK_BYTES), diag);
    }
    reader_end(&reader);
    return status;
}

enum status
heap_value_equals(const struct heap *table, const struct txn *txn,
                  const struct column_value *value, struct slice bytes, bool *equal_out,
                  struct diag *diag)
{
    *equal_out = column_value_size(value) == bytes.size;
    if (!*equal_out) {
        return STATUS_OK;
    }
    struct value_reader reader;
    uint8_t *block = malloc(PACK_BLOCK_BYTES);
    ASSERT(block != NULL);
    enum status status = reader_start(&reader, table, txn, value, diag);
    for (size_t at = 0; status == STATUS_OK && *equal_out && at < bytes.size;
         at += PACK_BLOCK_BYTES) {
        size_t size = MIN(bytes.size - at, PACK_BLOCK_BYTES);
        status = read_block(&reader, block, size, diag);
        *equal_out = status == STATUS_OK && memcmp(block, bytes.data + at, size) == 0;
    }
    reader_end(&reader);
    free(block);
    return status;
}

enum status
table_read_value(struct txn *txn, struct object_id table, const struct column_value *value,
                 uint8_t *to, size_t size, struct diag *diag)
{
    const struct table_view *view = objects_table_read(txn, table);
    if (view == NULL) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "table %u does not exist for this snapshot", table.v);
    }
    struct heap heap = heap_of(txn_store(txn), view->table);
    return heap_value_read(&heap, txn, value, to, size, diag);
}
