/* store_rows.c: one effect on rows or on pieces of long values, and what it changes of its
 * table's hash and row count. See store_apply.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/fault.h"
#include "storage/heap/discard.h"
#include "storage/store_apply.h"
#include "storage/store_room.h"

static enum status
apply_row(struct row_work *work, const struct effect *effect, struct txn_delta *delta_out,
          struct diag *diag)
{
    struct store *store = work->applier.store;
    struct generation *table = work->applier.view->table;
    if (store->env->faults != NULL &&
        fault_fires(store->env->faults, FAULT_CANARY_APPLY_SKIPS)) {
        return STATUS_OK;
    }
    TRY(table_apply_row(&work->applier, effect, work->old, diag));
    struct hash128 change = {0};
    if (effect->kind != EFFECT_DELETE) {
        change = row_hash(table->table_def, effect->object, effect->row, effect->bytes);
    }
    struct slice old = buf_slice(work->old);
    if (old.size > 0) { /* no tuple is empty */
        change = hash128_subtract(change,
                                  row_hash(table->table_def, effect->object, effect->row, old));
    }
    if (table->body->is_catalog && effect->kind != EFFECT_DELETE) {
        store__note_catalog_row(store, table, effect->bytes, old);
        catalog_keys_add(work->catalog_keys, work->applier.view, effect->bytes);
    }
    if (table->body->is_catalog && effect->kind != EFFECT_INSERT) {
        catalog_keys_add(work->catalog_keys, work->applier.view, old);
    }
    *delta_out = (struct txn_delta){.body = table->body,
                                    .hash = change,
                                    .rows = (effect->kind != EFFECT_DELETE) - (old.size > 0)};
    return STATUS_OK;
}

static enum status
apply_piece(struct row_work *work, const struct effect *effect, struct txn_delta *delta_out,
            struct diag *diag)
{
    struct effect insert = *effect;
    insert.kind = EFFECT_INSERT;
    TRY(table_apply_piece(&work->applier, &insert, work->old, diag));
    *delta_out =
        (struct txn_delta){.body = body_pieces(work->applier.view->table->body),
                           .hash = piece_hash(effect->object, effect->row, effect->bytes),
                           .rows = 1};
    return STATUS_OK;
}

/* A long value that no row refers to any more. */
static enum status
apply_pieces_end(struct row_work *work, const struct effect *effect,
                 struct txn_delta *delta_out, struct diag *diag)
{
    for (uint64_t i = 0; i < effect->number; i++) {
        struct effect end = {
            .kind = EFFECT_DELETE, .object = effect->object, .row = {effect->row.v + i}};
        store_pause_for_room(work->applier.store, &work->patience_ns);
        TRY(table_apply_piece(&work->applier, &end, work->old, diag));
        delta_out->body = body_pieces(work->applier.view->table->body);
        if (work->old->size > 0) { /* else a table under repair lacks the piece */
            delta_out->hash = hash128_subtract(
                delta_out->hash, piece_hash(end.object, end.row, buf_slice(work->old)));
            delta_out->rows--;
        }
    }
    return STATUS_OK;
}

enum status
store__apply_to_rows(struct row_work *work, const struct effect *effect,
                     struct txn_delta *delta_out, struct diag *diag)
{
    *delta_out = (struct txn_delta){0};
    store_pause_for_room(work->applier.store, &work->patience_ns);
    switch (effect->kind) {
    case EFFECT_INSERT_ROWS:
        delta_out->body = work->applier.view->table->body;
        delta_out->rows = (int64_t)effect->number;
        if (delta_out->body->is_catalog) {
            catalog_keys_add(work->catalog_keys, work->applier.view, (struct slice){0});
        }
        return table_apply_rows(&work->applier, effect, &delta_out->hash, diag);
    case EFFECT_PIECE:
        return apply_piece(work, effect, delta_out, diag);
    case EFFECT_PIECES_END:
        return apply_pieces_end(work, effect, delta_out, diag);
    default:
        return apply_row(work, effect, delta_out, diag);
    }
}
