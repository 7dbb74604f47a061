/* redo.c: what a transaction says to the log: effects, in order, and its share of the state
 * hash. Of temporary tables neither has anything: only rows are counted.
 *
 * Redo grows in txn->redo up to REDO_CHUNK_BYTES; a full chunk is set aside and shipped as a
 * TXN_PART entry before the next change (walk H); the rest rides in the commit record. Each
 * chunk is self-contained: it starts at savepoint 0, so that apply may read it alone.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/commit.h"
#include "storage/txn/txn_id.h"
#include "storage/txn/txn_internal.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/writers.h"

#include <stdlib.h>

#define REDO_KEPT_BYTES ((size_t)64 << 10) /* a larger buffer is freed with its transaction */
#define EFFECT_HEAD_MAX 32u                /* kind, object, row, size */

void
txn_add_delta(struct txn *txn, struct body *body, struct hash128 hash, int64_t rows)
{
    body_add_pending(body, rows);
    for (size_t i = txn->delta_count; i-- > 0 && txn->deltas[i].depth == txn->depth;) {
        if (txn->deltas[i].body == body) {
            txn->deltas[i].hash = hash128_add(txn->deltas[i].hash, hash);
            txn->deltas[i].rows += rows;
            return;
        }
    }
    if (txn->delta_count == txn->delta_capacity) {
        txn->delta_capacity = txn->delta_capacity * 2 + 8;
        txn->deltas = realloc(txn->deltas, txn->delta_capacity * sizeof(*txn->deltas));
        ASSERT(txn->deltas != NULL);
    }
    txn->deltas[txn->delta_count++] =
        (struct txn_delta){.body = body, .hash = hash, .rows = rows, .depth = txn->depth};
}

int64_t
txn_added_rows(const struct txn *txn, const struct body *body)
{
    int64_t rows = 0;
    for (size_t i = 0; i < txn->delta_count; i++) {
        rows += txn->deltas[i].body == body ? txn->deltas[i].rows : 0;
    }
    return rows;
}

void
txn__drop_deltas(struct txn *txn, unsigned depth)
{
    while (txn->delta_count > 0 && txn->deltas[txn->delta_count - 1].depth >= depth) {
        const struct txn_delta *delta = &txn->deltas[--txn->delta_count];
        body_settle_pending(delta->body, delta->rows, false);
    }
}

static void
close_chunk(struct txn *txn)
{
    if (txn->chunk_count == txn->chunk_capacity) {
        txn->chunk_capacity = txn->chunk_capacity * 2 + 4;
        txn->chunks = realloc(txn->chunks, txn->chunk_capacity * sizeof(*txn->chunks));
        ASSERT(txn->chunks != NULL);
    }
    txn->chunks[txn->chunk_count++] = txn->redo;
    txn->closed_count++;
    txn->redo = BUF_EMPTY;
    txn->redo_number = 0;
    txn->redo_writer = 0;
}

/* Makes room for an effect of `size` bytes and says whose it is. */
static struct buf *
redo_for(struct txn *txn, size_t size)
{
    ASSERT(size < REDO_CHUNK_BYTES);
    if (UNLIKELY(txn->redo.size + size + 2 * EFFECT_HEAD_MAX > REDO_CHUNK_BYTES)) {
        close_chunk(txn);
    }
    uint64_t number = txn->levels[txn->depth].number;
    if (UNLIKELY(number != txn->redo_number)) {
        effect_encode(&txn->redo, &(struct effect){.kind = EFFECT_SAVEPOINT, .number = number});
        txn->redo_number = number;
    }
    const uint32_t writer = txn_writer(txn);
    if (writer != txn->redo_writer) {
        effect_encode(&txn->redo, &(struct effect){.kind = EFFECT_WRITER, .number = writer});
        txn->redo_writer = writer;
    }
    return &txn->redo;
}

struct redo_mark
redo_mark(const struct txn *txn)
{
    return (struct redo_mark){txn->closed_count, txn->redo.size, txn->redo_number,
                              txn->redo_writer};
}

bool
redo_take_back(struct txn *txn, const struct txn_level *level)
{
    const struct redo_mark start = level->start;
    if (start.closed_count != txn->closed_count) {
        if (txn_writer(txn) != 0) { /* else a follower may be of release 0.6.0 */
            effect_encode(redo_for(txn, EFFECT_HEAD_MAX),
                          &(struct effect){.kind = EFFECT_ROLLBACK, .number = level->number});
        }
        return false;
    }
    const bool had_effects = txn->redo.size > 0;
    txn->redo.size = start.size;
    txn->redo_number = start.number;
    txn->redo_writer = start.writer;
    if (had_effects && txn->redo.size == 0) { /* its commit is logged, as others have met it */
        effect_encode(&txn->redo, &(struct effect){.kind = EFFECT_SAVEPOINT});
    }
    return true;
}

static void
log_row(struct txn *txn, enum effect_kind kind, struct object_id table, struct row_id row,
        struct slice tuple)
{
    struct effect effect = {.kind = kind, .object = table, .row = row, .bytes = tuple};
    effect_encode(redo_for(txn, tuple.size + EFFECT_HEAD_MAX), &effect);
}

static const struct generation *
written(struct txn *txn, struct object_id table)
{
    const struct table_view *view = objects_table_write(txn, table);
    ASSERT(view != NULL);
    return view->table;
}

static void
count_rows(struct txn *txn, struct body *body, int64_t rows)
{
    txn_add_delta(txn, body, (struct hash128){0}, rows);
}

/* Returns what a row that is written or removed adds to the state hash. */
static struct hash128
note_row(struct txn *txn, const struct generation *g, struct row_id row, struct slice tuple)
{
    if (g->body->is_catalog) {
        catalog_keys_add(&txn->catalog_keys, objects_table_write(txn, g->id), tuple);
    }
    return row_hash(g->table_def, g->id, row, tuple);
}

void
txn_log_insert(struct txn *txn, struct object_id table, struct row_id row, struct slice tuple)
{
    const struct generation *g = written(txn, table);
    if (object_is_temporary(table)) {
        count_rows(txn, g->body, 1);
        return;
    }
    log_row(txn, EFFECT_INSERT, table, row, tuple);
    txn_add_delta(txn, g->body, note_row(txn, g, row, tuple), 1);
}

void
txn_log_insert_rows(struct txn *txn, struct object_id table, struct row_id first,
                    const struct slice *tuples, unsigned count)
{
    const struct generation *g = written(txn, table);
    if (object_is_temporary(table)) {
        count_rows(txn, g->body, count);
        return;
    }
    struct hash128 change = {0};
    size_t size = EFFECT_HEAD_MAX;
    for (unsigned i = 0; i < count; i++) {
        struct row_id row = {first.v + i};
        change = hash128_add(change, note_row(txn, g, row, tuples[i]));
        size += tuples[i].size + 5;
    }
    effect_encode_rows(redo_for(txn, size), table, first, tuples, count);
    txn_add_delta(txn, g->body, change, count);
}

void
txn_log_update(struct txn *txn, struct object_id table, struct row_id row, uint8_t revision,
               struct slice old, struct slice tuple)
{
    const struct generation *g = written(txn, table);
    if (object_is_temporary(table)) {
        count_rows(txn, g->body, 0); /* for committed_xid_end */
        return;
    }
    const struct effect effect = {.kind = EFFECT_UPDATE,
                                  .object = table,
                                  .row = row,
                                  .revision = revision,
                                  .bytes = tuple};
    effect_encode(redo_for(txn, tuple.size + EFFECT_HEAD_MAX), &effect);
    struct hash128 change =
        hash128_subtract(note_row(txn, g, row, tuple), note_row(txn, g, row, old));
    txn_add_delta(txn, g->body, change, 0);
}

void
txn_log_delete(struct txn *txn, struct object_id table, struct row_id row, struct slice old)
{
    const struct generation *g = written(txn, table);
    if (object_is_temporary(table)) {
        count_rows(txn, g->body, -1);
        return;
    }
    log_row(txn, EFFECT_DELETE, table, row, slice_make(NULL, 0));
    struct hash128 change = hash128_subtract((struct hash128){0}, note_row(txn, g, row, old));
    txn_add_delta(txn, g->body, change, -1);
}

void
txn_log_piece(struct txn *txn, struct object_id table, struct body *pieces, struct row_id piece,
              struct slice bytes)
{
    if (object_is_temporary(table)) {
        count_rows(txn, pieces, 1);
        return;
    }
    log_row(txn, EFFECT_PIECE, table, piece, bytes);
    txn_add_delta(txn, pieces, piece_hash(table, piece, bytes), 1);
}

void
txn_log_pieces_end(struct txn *txn, struct object_id table, struct body *pieces,
                   struct row_id first, uint64_t count, struct hash128 hash)
{
    if (object_is_temporary(table)) {
        count_rows(txn, pieces, -(int64_t)count);
        return;
    }
    struct effect effect = {
        .kind = EFFECT_PIECES_END, .object = table, .row = first, .number = count};
    effect_encode(redo_for(txn, EFFECT_HEAD_MAX), &effect);
    txn_add_delta(txn, pieces, hash128_subtract((struct hash128){0}, hash), -(int64_t)count);
}

void
txn_log_effect(struct txn *txn, const struct effect *effect)
{
    ASSERT(effect->kind != EFFECT_SAVEPOINT);
    if (object_is_temporary(effect->object)) {
        return;
    }
    effect_encode(redo_for(txn, effect->bytes.size + EFFECT_HEAD_MAX), effect);
}

enum status
txn_add_message(struct txn *txn, struct slice message, struct diag *diag)
{
    bool read_only = txn_read_only(txn);
    txn_set_read_only(txn, false);
    enum status status = txn_write_nothing(txn, diag);
    txn_set_read_only(txn, read_only);
    TRY(status);
    txn_log_effect(txn, &(struct effect){.kind = EFFECT_MESSAGE, .bytes = message});
    buf_bytes(&txn->messages, message);
    return txn_ship_if_large(txn, diag);
}

/* ---- shipping ---- */

static enum status
ship_chunk(struct txn *txn, struct slice effects, struct diag *diag)
{
    struct store *store = txn->store;
    if (store->propose == NULL) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "transaction is too large for this node without a log");
    }
    if (txn->ship_failed) {
        return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                         "an earlier part of this transaction may have been lost");
    }
    size_t before = txn->part_count;
    txn->shipped = true;
    txn->ship_failed = true; /* until it is known to be there, once */
    struct buf payload = BUF_EMPTY;
    txn_part_encode(&payload, txn->gtid, effects);
    enum status status = store->propose(store->propose_arg, ENTRY_TXN_PART, buf_slice(&payload),
                                        txn->waiter, diag);
    buf_deinit(&payload);
    if (status != STATUS_OK) {
        diag_while(diag, "sending a part of a large transaction to the log");
        return status;
    }
    struct mutex *mutex = writers_number_mutex(&store->txns, txn->gtid.number);
    mutex_lock(mutex);
    bool arrived = txn->part_count == before + 1; /* apply noted its index */
    mutex_unlock(mutex);
    txn->ship_failed = !arrived;
    return arrived ? STATUS_OK : txn__killed(diag);
}

static enum status
ship_chunks(struct txn *txn, struct diag *diag)
{
    enum status status = STATUS_OK;
    size_t shipped = 0;
    while (status == STATUS_OK && shipped < txn->chunk_count) {
        status = ship_chunk(txn, buf_slice(&txn->chunks[shipped]), diag);
        shipped += status == STATUS_OK;
    }
    for (size_t i = 0; i < shipped; i++) {
        buf_deinit(&txn->chunks[i]);
    }
    txn->chunk_count -= shipped;
    if (txn->chunk_count > 0) {
        memmove(txn->chunks, txn->chunks + shipped, txn->chunk_count * sizeof(*txn->chunks));
    }
    return status;
}

enum status
txn_ship_if_large(struct txn *txn, struct diag *diag)
{
    if (LIKELY(txn->chunk_count == 0)) {
        return STATUS_OK;
    }
    ASSERT(!gate_held(txn->store->pages));
    return ship_chunks(txn, diag);
}

/* The record takes what is in txn->redo; what its list of savepoints and parts would push over
 * an entry's size is shipped as well. */
enum status
txn__ship_all_but_tail(struct txn *txn, struct diag *diag)
{
    size_t head = txn->rolled_back.size + txn->savepoint_ranks.size +
                  (txn->part_count + txn->chunk_count) * 10 + 128;
    if (txn->redo.size + head > ENTRY_BYTES_MAX) {
        close_chunk(txn);
    }
    return ship_chunks(txn, diag);
}

void
redo_reset(struct txn *txn)
{
    while (txn->chunk_count > 0) {
        buf_deinit(&txn->chunks[--txn->chunk_count]);
    }
    if (txn->redo.capacity > REDO_KEPT_BYTES) {
        buf_deinit(&txn->redo);
    }
    buf_clear(&txn->redo);
    if (txn->rolled_back.capacity > REDO_KEPT_BYTES) {
        buf_deinit(&txn->rolled_back);
    }
    buf_clear(&txn->rolled_back);
    buf_deinit(&txn->messages);
    txn->redo_number = 0;
    txn->redo_writer = 0;
    txn->shipped = txn->ship_failed = false;
}

void
redo_free(struct txn *txn)
{
    redo_reset(txn);
    buf_deinit(&txn->redo);
    buf_deinit(&txn->rolled_back);
    buf_deinit(&txn->left_tables);
    buf_deinit(&txn->late_tables);
    free(txn->chunks);
}
