/* bodies.c: what generations of a storage object own: spaces, sums, marks. See objects.h.
 *
 * A table's long values lie in pieces in a heap of their own, which is a body behind the
 * table's: made when the first piece comes, on each node by itself, for a table without long
 * values differs in nothing from one that has an empty heap of pieces.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"
#include "storage/txn/objects/txn_objects.h"

#include <stdlib.h>

void
body_unref(struct body *body)
{
    ASSERT(body->reference_count > 0);
    if (--body->reference_count == 0) {
        struct body *pieces = body_pieces(body);
        if (pieces != NULL) {
            body_unref(pieces);
        }
        table_memory_delete(body->memory);
        sequence_state_delete(body->sequence);
        free(body);
    }
}

struct body *
body_new(enum object_kind kind)
{
    struct body *body = calloc(1, sizeof(*body));
    ASSERT(body != NULL);
    body->kind = kind;
    atomic_init(&body->next_row, 1);
    if (kind == OBJECT_TABLE) {
        body->memory = table_memory_new();
    }
    return body;
}

struct body *
body_create(struct store *store, enum object_kind kind, bool temporary)
{
    struct space_id (*make)(struct pages *) = temporary ? space_create_temporary : space_create;
    struct body *body = body_new(kind);
    body->is_temporary = temporary;
    body->first_xid = atomic_load(&store->xids.next);
    /* who ended before writes nothing here */
    atomic_store(&body->oldest_xid, xids_first_running(&store->xids).v);
    if (object_kind_has_pages(kind)) {
        body->heap = make(store->pages);
    }
    if (kind == OBJECT_TABLE) {
        body->row_map = make(store->pages);
        body->free_map = make(store->pages);
    }
    return body;
}

struct body *
body_make_pieces(struct store *store, struct body *body)
{
    struct body *pieces = body_pieces(body);
    if (LIKELY(pieces != NULL)) {
        return pieces;
    }
    gate_enter(store->pages);
    mutex_lock(&store->objects.mu);
    pieces = body_pieces(body);
    if (pieces == NULL) {
        pieces = body_create(store, OBJECT_TABLE, body->is_temporary);
        pieces->reference_count = 1;
        body_place(store, pieces, body->tablespace);
        atomic_store_explicit(&body->pieces, pieces, memory_order_release);
    }
    mutex_unlock(&store->objects.mu);
    gate_leave(store->pages);
    return pieces;
}

void
body_drop_spaces(struct store *store, struct body *body)
{
    if (object_kind_has_pages(body->kind)) {
        space_drop(store->pages, body->heap);
    }
    if (body->kind == OBJECT_TABLE) {
        space_drop(store->pages, body->row_map);
        space_drop(store->pages, body->free_map);
    }
    if (body_pieces(body) != NULL) {
        body_drop_spaces(store, body_pieces(body));
    }
}

void
body_raise_row_mark(struct body *body, struct row_id row)
{
    uint64_t next = atomic_load(&body->next_row);
    while (next <= row.v && !atomic_compare_exchange_weak(&body->next_row, &next, row.v + 1)) {
    }
}

void
body_settle_pending(struct body *body, int64_t rows, bool committed)
{
    body_add_pending(body, -rows);
    if (committed) {
        atomic_fetch_add(&body->live_rows, rows);
    } else { /* its inserts are dead now, and the rows that it deleted are not */
        atomic_fetch_add_explicit(&body->dead_rows, rows, memory_order_relaxed);
        atomic_fetch_add_explicit(&body->writer_count, 1, memory_order_relaxed);
    }
}

struct hash128
body_hash(const struct body *body)
{
    const struct body *pieces = body_pieces(body);
    return pieces == NULL ? body->hash : hash128_add(body->hash, pieces->hash);
}

struct hash128
body_take_hash(struct body *body)
{
    struct hash128 hash = body_hash(body);
    body->hash = (struct hash128){0};
    if (body_pieces(body) != NULL) {
        body_pieces(body)->hash = (struct hash128){0};
    }
    return hash;
}

void
body_save(const struct body *body, struct buf *out)
{
    buf_varint(out, body->heap.v);
    buf_varint(out, body->row_map.v);
    buf_varint(out, body->free_map.v);
    buf_varint(out, atomic_load(&body->next_row));
    buf_varint(out, (uint64_t)atomic_load(&body->live_rows));
    /* A start from this checkpoint aborts all that is running now (rule 10). */
    int64_t dead = atomic_load(&body->dead_rows) + atomic_load(&body->pending_rows);
    buf_varint(out, (uint64_t)MAX(dead, 0));
    buf_u64(out, body->hash.low);
    buf_u64(out, body->hash.high);
    if (body->kind == OBJECT_TABLE) {
        buf_varint(out, atomic_load(&body->oldest_xid));
        buf_varint(out, atomic_load(&body->changed_since));
    } else if (body->kind == OBJECT_SEQUENCE) {
        sequence_state_save(body->sequence, out);
    } else if (body->kind == OBJECT_SNAPSHOT) {
        buf_u64(out, body->snapshot.hash.low);
        buf_u64(out, body->snapshot.hash.high);
        buf_u8(out, body->snapshot.awaits_pin);
    }
}

struct body *
body_load(enum object_kind kind, struct slice definition, struct reader *in)
{
    struct body *body = body_new(kind);
    body->heap.v = (uint32_t)read_varint(in);
    body->row_map.v = (uint32_t)read_varint(in);
    body->free_map.v = (uint32_t)read_varint(in);
    atomic_store(&body->next_row, read_varint(in));
    atomic_store(&body->live_rows, (int64_t)read_varint(in));
    atomic_store(&body->dead_rows, (int64_t)read_varint(in));
    body->hash.low = read_u64(in);
    body->hash.high = read_u64(in);
    if (kind == OBJECT_TABLE) {
        atomic_store(&body->oldest_xid, read_varint(in));
        atomic_store(&body->changed_since, read_varint(in));
    } else if (kind == OBJECT_SEQUENCE) {
        body->sequence = sequence_state_load(definition, in);
        in->failed = in->failed || body->sequence == NULL;
    } else if (kind == OBJECT_SNAPSHOT) {
        body->snapshot.hash.low = read_u64(in);
        body->snapshot.hash.high = read_u64(in);
        body->snapshot.awaits_pin = read_u8(in) != 0;
    }
    return body;
}
