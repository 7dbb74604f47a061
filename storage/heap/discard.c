/* discard.c: see discard.h, and table_discard_columns() in table.h.
 *
 * The bytes of EFFECT_DISCARD: 2 x u64 change of the table's hash | the new definition.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/discard.h"
#include "base/errors.h"
#include "base/progress.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/version.h"
#include "storage/heap/wide_row.h"

#include <stdlib.h>

#define HASH_BYTES 16

static void
put_hash(uint8_t *at, struct hash128 hash)
{
    put_u64(at, hash.low);
    put_u64(at + 8, hash.high);
}

static struct hash128
get_hash(const uint8_t *at)
{
    return (struct hash128){.low = get_u64(at), .high = get_u64(at + 8)};
}

/* ---- rows ---- */

bool
tuple_without_discarded(const struct table_definition *definition, struct slice tuple,
                        struct buf *out)
{
    if (tuple_is_stand_in(tuple)) {
        return false; /* see wide_rows_clear_columns() */
    }
    struct column_value values[TUPLE_COLUMNS_MAX];
    unsigned count = tuple_column_count(tuple);
    bool shrinks = false;
    tuple_decode(tuple, definition->kinds, count, values);
    for (unsigned i = 0; i < count; i++) {
        if (definition->is_discarded[i] && !values[i].is_null &&
            values[i].form != COLUMN_LONG) {
            values[i] = (struct column_value){.is_null = true};
            shrinks = true;
        }
    }
    if (shrinks) {
        buf_clear(out);
        tuple_encode_whole(out, definition->kinds, values, count);
    }
    return shrinks;
}

/* The ids of table and row enter through the seed: each pair of them gives another one. */
struct hash128
row_hash(const struct table_definition *definition, struct object_id table, struct row_id row,
         struct slice tuple)
{
    uint64_t seed = hash_word(hash_word(table.v) + row.v);
    struct buf rest = BUF_EMPTY;
    if (LIKELY(!definition->has_discarded) ||
        !tuple_without_discarded(definition, tuple, &rest)) {
        return hash128(tuple, seed);
    }
    struct hash128 hash = hash128(buf_slice(&rest), seed);
    buf_deinit(&rest);
    return hash;
}

/* ---- pieces ---- */

static struct hash128
hash_as_piece(struct object_id table, struct row_id piece, struct slice bytes)
{
    return hash128(bytes, hash_word(hash_word(~(uint64_t)table.v) + piece.v));
}

/* A stub is known by its checksum, because the log and repairs carry only a piece's bytes. A
 * value that was made to look like a stub gets another term, but the same one on all nodes. */
struct hash128
piece_hash(struct object_id table, struct row_id piece, struct slice bytes)
{
    if (bytes.size == PIECE_STUB_BYTES &&
        hash128_equal(hash_as_piece(table, piece, slice_make(bytes.data, HASH_BYTES)),
                      get_hash(bytes.data + HASH_BYTES))) {
        return get_hash(bytes.data);
    }
    return hash_as_piece(table, piece, bytes);
}

void
piece_make_stub(struct object_id table, struct row_id piece, struct slice bytes,
                uint8_t stub_out[PIECE_STUB_BYTES])
{
    put_hash(stub_out, piece_hash(table, piece, bytes));
    put_hash(stub_out + HASH_BYTES,
             hash_as_piece(table, piece, slice_make(stub_out, HASH_BYTES)));
}

struct hash128
heap_row_hash(const struct heap *heap, struct row_id row, struct slice tuple)
{
    return heap->definition == NULL ? piece_hash(heap->table, row, tuple)
                                    : row_hash(heap->definition, heap->table, row, tuple);
}

/* ---- the change of a table's hash ---- */

struct summing {
    const struct heap *heap;
    const struct table_definition *to;
    struct txn *txn; /* NULL at apply */
    struct row_view *rows;
    struct hash128 change;
};

static bool
is_committed_row(void *store, const struct version *version)
{
    return version_lives_at(store, version, (struct csn){UINT64_MAX});
}

static enum status
sum_page(struct summing *s, struct page_no no, struct diag *diag)
{
    const struct heap *heap = s->heap;
    struct page *page = NULL;
    TRY(s->txn == NULL ? STATUS_OK : txn_check(s->txn, diag));
    TRY(page_pin(heap->pages, heap->space, no, PIN_SCAN, &page, diag));
    unsigned count =
        heap_collect(heap, page, (struct version_test){is_committed_row, heap->store}, s->rows);
    for (const struct row_view *at = s->rows; at < s->rows + count; at++) {
        s->change = hash128_add(s->change, row_hash(s->to, heap->table, at->row, at->tuple));
        s->change = hash128_subtract(s->change, heap_row_hash(heap, at->row, at->tuple));
    }
    page_unpin(page);
    return STATUS_OK;
}

/* Nobody writes the table meanwhile. */
static enum status
sum_change(struct summing *s, struct diag *diag)
{
    const struct heap *heap = s->heap;
    struct waiter *waiter = s->txn == NULL ? NULL : txn_waiter(s->txn);
    enum status status = STATUS_OK;
    s->rows = malloc(heap_page_rows_max(heap->page_size) * sizeof(*s->rows));
    ASSERT(s->rows != NULL);
    heap_memory_begin_scan(heap->memory);
    uint32_t page_count = space_page_count(heap->pages, heap->space);
    progress_begin(waiter, PHASE_DISCARDING, page_count);
    for (struct page_no no = {0}; no.v < page_count && status == STATUS_OK; no.v++) {
        status = sum_page(s, no, diag);
        progress_reach(waiter, no.v + 1);
    }
    heap_memory_end_scan(heap->memory);
    free(s->rows);
    return status;
}

/* ---- the effect ---- */

static struct slice
definition_of(const struct effect *effect)
{
    return slice_make(effect->bytes.data + HASH_BYTES, effect->bytes.size - HASH_BYTES);
}

static enum status
alter_and_log(struct txn *txn, const struct heap *heap, const struct effect *effect,
              struct diag *diag)
{
    struct xid xid;
    gate_enter(heap->pages);
    enum status status = txn_write_xid(txn, &xid, diag);
    if (status == STATUS_OK) {
        status = objects_alter(heap->store, txn, xid, heap->table, definition_of(effect), diag);
    }
    if (status == STATUS_OK) {
        txn_log_effect(txn, effect);
        txn_add_delta(txn, heap->body, get_hash(effect->bytes.data), 0);
    }
    gate_leave(heap->pages);
    return status;
}

enum status
table_discard_columns(struct txn *txn, struct object_id table, const bool *is_dropped,
                      struct diag *diag)
{
    TRY(table_check_current(txn, table, diag));
    const struct table_view *view = objects_table_write(txn, table);
    if (view == NULL) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                         "could not serialize access due to a concurrent drop of object %u",
                         table.v);
    }
    struct heap heap = heap_of(txn_store(txn), view->table);
    struct table_definition definition = *heap.definition;
    bool has_new = false;
    for (unsigned i = 0; i < definition.column_count; i++) {
        if (is_dropped[i] && !definition.is_discarded[i]) {
            has_new = definition.has_discarded = definition.is_discarded[i] = true;
        }
    }
    if (!has_new) {
        return STATUS_OK;
    }
    struct summing summing = {.heap = &heap, .to = &definition, .txn = txn};
    TRY(object_is_temporary(table) ? STATUS_OK : sum_change(&summing, diag));
    struct buf bytes = BUF_EMPTY;
    put_hash(buf_extend(&bytes, HASH_BYTES), summing.change);
    table_definition_encode(&bytes, &definition);
    struct effect effect = {
        .kind = EFFECT_DISCARD, .object = table, .bytes = buf_slice(&bytes)};
    enum status status = alter_and_log(txn, &heap, &effect, diag);
    buf_deinit(&bytes);
    TRY(status);
    heap = heap_of(txn_store(txn), objects_table_write(txn, table)->table);
    return wide_rows_clear_columns(txn, &heap, definition.is_discarded, diag);
}

/* The change in the log is that of all rows. A table under repair has the hash of the rows that
 * it has, so it sums its own change. */
enum status
discard_apply(const struct heap *heap, struct xid xid, const struct effect *effect,
              struct hash128 *change_out, struct diag *diag)
{
    struct table_definition definition;
    if (effect->bytes.size < HASH_BYTES) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the log discards columns of table %u without a hash", heap->table.v);
    }
    TRY(table_definition_decode(definition_of(effect), &definition, diag));
    struct summing summing = {.heap = heap, .to = &definition};
    TRY(heap->body->lacks_rows ? sum_change(&summing, diag) : STATUS_OK);
    *change_out = heap->body->lacks_rows ? summing.change : get_hash(effect->bytes.data);
    gate_enter(heap->pages);
    enum status status =
        objects_alter(heap->store, NULL, xid, heap->table, definition_of(effect), diag);
    gate_leave(heap->pages);
    return status;
}
