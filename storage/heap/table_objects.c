/* table_objects.c: CREATE, TRUNCATE, ALTER and DROP of tables and indexes by a transaction: the
 * object directory notes it under the transaction's xid, the log is told, and an index is
 * filled.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/index/index_build.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/index/stored_keys.h"
#include "storage/heap/own_size.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/version.h"
#include "storage/page/pages_versions.h"
#include "storage/page/tablespaces.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"
#include "storage/txn/snapshot.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

/* Inside the gate; leaves it when the writer is refused. */
static enum status
enter_writing(struct txn *txn, struct xid *xid_out, struct diag *diag)
{
    struct pages *pages = txn_store(txn)->pages;
    gate_enter(pages);
    enum status status = txn_write_xid(txn, xid_out, diag);
    if (status != STATUS_OK) {
        gate_leave(pages);
    }
    return status;
}

enum status
table_create(struct txn *txn, struct object_id table, const struct table_definition *definition,
             struct diag *diag)
{
    struct store *store = txn_store(txn);
    struct buf bytes = BUF_EMPTY;
    struct xid xid;
    TRY(enter_writing(txn, &xid, diag));
    table_definition_encode(&bytes, definition);
    struct generation *generation = NULL;
    enum status status =
        objects_create_table(store, txn, xid, table, buf_slice(&bytes), &generation, diag);
    if (status == STATUS_OK) {
        struct effect effect = {.kind = EFFECT_NEW_GENERATION,
                                .object = table,
                                .reason = GENERATION_CREATE,
                                .bytes = buf_slice(&bytes)};
        txn_log_effect(txn, &effect);
    }
    gate_leave(store->pages);
    buf_deinit(&bytes);
    return status;
}

static enum status
replace(struct txn *txn, struct object_id table, enum generation_reason reason,
        struct diag *diag)
{
    struct store *store = txn_store(txn);
    struct xid xid;
    TRY(serial_is_watched(txn) ? serial_write_table(txn, table, diag) : STATUS_OK);
    TRY(enter_writing(txn, &xid, diag));
    enum status status =
        objects_replace_table(store, txn, xid, table, reason == GENERATION_TRUNCATE, diag);
    if (status == STATUS_OK) {
        struct effect effect = {
            .kind = EFFECT_NEW_GENERATION, .object = table, .reason = reason};
        txn_log_effect(txn, &effect);
    }
    gate_leave(store->pages);
    return status;
}

enum status
table_truncate(struct txn *txn, struct object_id table, struct diag *diag)
{
    return replace(txn, table, GENERATION_TRUNCATE, diag);
}

enum status
table_renew(struct txn *txn, struct object_id table, struct diag *diag)
{
    return replace(txn, table, GENERATION_REWRITE, diag);
}

/* A snapshot from before the body keeps the body's first generation from being collected. */
void
table_freeze_first_rows(struct txn *txn, struct object_id table)
{
    struct store *store = txn_store(txn);
    mutex_lock(&store->objects.mu);
    const struct generation *newest =
        objects_find(store, txn, (struct xid){0}, VIEW_WRITE, table);
    const struct generation *first = newest;
    for (const struct generation *g = newest; g != NULL; g = g->older) {
        first = g->body == newest->body ? g : first;
    }
    if (first != NULL && first->body->follows_truncation &&
        first->created_csn.v > txn_snapshot_csn(txn).v) {
        atomic_store(&first->body->frozen_csn, first->created_csn.v);
    }
    mutex_unlock(&store->objects.mu);
}

void
table_freeze_own_rows(struct txn *txn, struct object_id table)
{
    const struct generation *newest = objects_table_write(txn, table)->table;
    ASSERT(txn_is_mine(txn, newest->created_by));
    newest->body->frozen_by = newest->created_by;
    newest->body->frozen_command = txn_newest_snapshot(txn).command;
}

uint64_t
table_generation_no(struct txn *txn, struct object_id table)
{
    struct store *store = txn_store(txn);
    mutex_lock(&store->objects.mu);
    const struct generation *g = objects_find(store, txn, (struct xid){0}, VIEW_WRITE, table);
    uint64_t number = g == NULL              ? 0
                      : g->created_by.v == 0 ? XID_VALUE_COMMITTED(g->created_csn.v)
                                             : xids_get(&store->xids, g->created_by);
    if (g != NULL && number <= XID_VALUE_ABORTED) { /* it has no commit yet */
        number = hash_word(g->created_by.v);
    }
    mutex_unlock(&store->objects.mu);
    return number;
}

uint64_t
store_directory_version(struct store *store)
{
    return atomic_load_explicit(&store->objects.version, memory_order_acquire);
}

static enum status
alter(struct txn *txn, struct object_id object, struct slice definition, struct diag *diag)
{
    struct store *store = txn_store(txn);
    struct xid xid;
    TRY(enter_writing(txn, &xid, diag));
    enum status status = objects_alter(store, txn, xid, object, definition, diag);
    if (status == STATUS_OK) {
        struct effect effect = {.kind = EFFECT_NEW_GENERATION,
                                .object = object,
                                .reason = GENERATION_ALTER,
                                .bytes = definition};
        txn_log_effect(txn, &effect);
    }
    gate_leave(store->pages);
    return status;
}

enum status
table_alter(struct txn *txn, struct object_id table, const struct table_definition *definition,
            struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    struct table_definition whole = *definition;
    const struct table_view *view = objects_table_write(txn, table);
    if (view != NULL && view->table->kind == OBJECT_TABLE) {
        whole.has_discarded = view->table->table_def->has_discarded;
        memcpy(whole.is_discarded, view->table->table_def->is_discarded,
               sizeof(whole.is_discarded));
    }
    table_definition_encode(&bytes, &whole);
    enum status status = alter(txn, table, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
object_set_tablespace(struct txn *txn, struct object_id object, uint32_t tablespace,
                      struct diag *diag)
{
    const struct table_view *view = objects_table_write(txn, object);
    if (view == NULL || !object_kind_has_pages(view->table->kind)) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                         "could not serialize access due to a concurrent drop of object %u",
                         object.v);
    }
    if (view->table->kind == OBJECT_TABLE) {
        struct table_definition definition = *view->table->table_def;
        definition.tablespace = tablespace;
        return table_alter(txn, object, &definition, diag);
    }
    struct buf bytes = BUF_EMPTY;
    struct index_definition definition = *view->table->index_def;
    TRY(table_check_current(txn, definition.table, diag)); /* as index_create() */
    definition.tablespace = tablespace;
    index_definition_encode(&bytes, &definition);
    enum status status = alter(txn, object, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
table__check_growth(struct txn *txn, struct object_id table, struct diag *diag)
{
    struct store *store = txn_store(txn);
    TRY(store_check_growth_of(txn, table, diag));
    const struct table_view *view = UNLIKELY(pages_any_tablespace_full(store->pages))
                                        ? objects_table_write(txn, table)
                                        : NULL;
    for (unsigned i = 0; view != NULL && i <= view->index_count; i++) {
        const struct generation *g = i == 0 ? view->table : view->indexes[i - 1];
        TRY(pages_check_room(store->pages, generation_tablespace(g), diag));
    }
    return STATUS_OK;
}

enum status
object_drop(struct txn *txn, struct object_id object, struct diag *diag)
{
    struct store *store = txn_store(txn);
    struct xid xid;
    TRY(serial_is_watched(txn) ? serial_write_table(txn, object, diag) : STATUS_OK);
    TRY(enter_writing(txn, &xid, diag));
    enum status status = objects_drop(store, txn, xid, object, diag);
    if (status == STATUS_OK) {
        struct effect effect = {.kind = EFFECT_DROP, .object = object};
        txn_log_effect(txn, &effect);
    }
    gate_leave(store->pages);
    return status;
}

static bool
own_of_txn(const void *arg, struct xid xid)
{
    return txn_is_mine(arg, xid);
}

/* Notes the index and tells the log; the rows come after, outside the gate. */
static enum status
announce_index(struct txn *txn, const struct index_definition *definition,
               struct generation **index_out, struct diag *diag)
{
    struct store *store = txn_store(txn);
    struct buf bytes = BUF_EMPTY;
    struct xid xid;
    TRY(enter_writing(txn, &xid, diag));
    index_definition_encode(&bytes, definition);
    enum status status =
        objects_create_index(store, txn, xid, buf_slice(&bytes), index_out, diag);
    if (status == STATUS_OK) {
        struct effect effect = {.kind = EFFECT_BUILD_INDEX,
                                .object = definition->index,
                                .table = definition->table,
                                .bytes = buf_slice(&bytes)};
        txn_log_effect(txn, &effect);
    }
    gate_leave(store->pages);
    buf_deinit(&bytes);
    return status;
}

static enum status
create_index(struct txn *txn, const struct index_definition *definition, bool concurrently,
             struct change_result *result_out, struct diag *diag)
{
    *result_out = (struct change_result){.outcome = ROW_DONE};
    struct generation *index = NULL;
    TRY(announce_index(txn, definition, &index, diag));
    usage_note_new_index(txn, definition->index);
    const struct table_view *view = objects_table_write(txn, definition->table);
    if (view == NULL) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "table %u does not exist", definition->table.v);
    }
    struct heap heap = heap_of(txn_store(txn), view->table);
    struct index_build build = {.heap = &heap,
                                .index = index,
                                .own = own_of_txn,
                                .own_arg = txn,
                                .txn = txn,
                                .result = result_out};
    return concurrently ? index_build_concurrently(build, diag) : index_build_run(&build, diag);
}

enum status
index_create(struct txn *txn, const struct index_definition *definition,
             struct change_result *result_out, struct diag *diag)
{
    TRY(table_check_current(txn, definition->table, diag)); /* the snapshot will read it */
    return create_index(txn, definition, false, result_out, diag);
}

enum status
index_create_concurrently(struct txn *txn, const struct index_definition *definition,
                          struct change_result *result_out, struct diag *diag)
{
    ASSERT(!definition->deferrable);
    return create_index(txn, definition, true, result_out, diag);
}

/* What `keys` or `computation` would give stays as it is if that is NULL. */
static enum status
rebuild(struct txn *txn, struct object_id table, struct object_id index,
        const struct index_definition *keys, unsigned kept_count,
        const struct index_computation *computation, struct change_result *result_out,
        struct diag *diag)
{
    const struct table_view *view = objects_table_write(txn, table);
    for (unsigned i = 0; view != NULL && i < view->index_count; i++) {
        if (view->indexes[i]->id.v == index.v) {
            struct index_definition definition = *view->indexes[i]->index_def;
            if (keys != NULL) {
                definition.column_count = keys->column_count;
                memcpy(definition.columns + kept_count, keys->columns + kept_count,
                       (keys->column_count - kept_count) * sizeof(keys->columns[0]));
            }
            if (computation != NULL) {
                definition.program = computation->program;
                definition.read_count = computation->read_count;
                for (unsigned read = 0; read < computation->read_count; read++) {
                    definition.reads[read] = computation->reads[read];
                }
            }
            return index_create(txn, &definition, result_out, diag);
        }
    }
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not serialize access due to a concurrent drop of index %u",
                     index.v);
}

enum status
index_rebuild(struct txn *txn, struct object_id table, struct object_id index,
              const struct index_computation *computation, struct change_result *result_out,
              struct diag *diag)
{
    return rebuild(txn, table, index, NULL, 0, computation, result_out, diag);
}

enum status
index_rebuild_with_keys(struct txn *txn, const struct index_definition *keys,
                        unsigned kept_count, const struct index_computation *computation,
                        struct change_result *result_out, struct diag *diag)
{
    return rebuild(txn, keys->table, keys->index, keys, kept_count, computation, result_out,
                   diag);
}

bool
table_is_new_in(struct txn *txn, struct object_id table)
{
    const struct table_view *view = objects_table_write(txn, table);
    return view != NULL && view->table->created_by.v != 0 &&
           txn_is_innermost(txn, view->table->created_by);
}

static void
add_index_sizes(struct store *store, struct object_id table, struct object_size *size)
{
    unsigned count;
    struct generation **indexes = objects_pin_indexes(store, table, &count);
    for (unsigned i = 0; i < count; i++) {
        size->index_bytes += space_bytes(store->pages, body_tree(indexes[i]->body));
        generation_unpin(indexes[i]);
    }
    free((void *)indexes);
}

static void
count_rows(struct body *body, struct object_size *size_out)
{
    size_out->live_rows = (uint64_t)MAX(0, atomic_load(&body->live_rows));
    size_out->dead_rows = (uint64_t)MAX(0, atomic_load(&body->dead_rows));
}

struct object_size
table_committed_rows(struct store *store, struct object_id table)
{
    struct object_size size = {0};
    struct generation *generation = objects_pin(store, table);
    if (generation != NULL) {
        if (generation->kind == OBJECT_TABLE) {
            count_rows(generation->body, &size);
        }
        generation_unpin(generation);
    }
    return size;
}

static void
measure_table(struct store *store, struct body *body, struct object_size *size_out)
{
    size_out->heap_bytes = space_bytes(store->pages, body->heap);
    size_out->row_map_bytes = space_bytes(store->pages, body->row_map);
    const struct body *pieces = body_pieces(body);
    if (pieces != NULL) {
        size_out->long_value_bytes = space_bytes(store->pages, pieces->heap) +
                                     space_bytes(store->pages, pieces->row_map);
    }
    count_rows(body, size_out);
    size_out->pending_rows = atomic_load(&body->pending_rows);
}

struct object_size
table_size(struct txn *txn, struct object_id table)
{
    struct object_size size = {0};
    const struct table_view *view = objects_table_read(txn, table);
    if (view != NULL && view->table->kind == OBJECT_TABLE) {
        measure_table(txn_store(txn), view->table->body, &size);
        int64_t rows = (int64_t)size.live_rows + txn_added_rows(txn, view->table->body);
        size.live_rows = (uint64_t)MAX(0, rows);
    } else if (view != NULL && view->table->kind == OBJECT_INDEX) {
        size.index_bytes = space_bytes(txn_store(txn)->pages, body_tree(view->table->body));
    }
    return size;
}

enum status
object_size_for(struct txn *txn, struct object_id object, struct object_size *size_out,
                struct diag *diag)
{
    struct store *store = txn_store(txn);
    const struct table_view *view = objects_table_read(txn, object);
    bool is_own = view != NULL && view->table->created_by.v != 0;
    uint64_t index_bytes = 0;
    for (unsigned i = 0; view != NULL && i < view->index_count; i++) {
        is_own |= view->indexes[i]->created_by.v != 0;
        index_bytes += space_bytes(store->pages, body_tree(view->indexes[i]->body));
    }
    if (!is_own) {
        return object_size(store, object, size_out, diag);
    }
    *size_out = table_size(txn, object);
    size_out->index_bytes += index_bytes;
    return STATUS_OK;
}

enum status
object_size(struct store *store, struct object_id object, struct object_size *size_out,
            struct diag *diag)
{
    *size_out = (struct object_size){0};
    struct generation *generation = objects_pin(store, object);
    if (generation == NULL) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "object %u does not exist", object.v);
    }
    struct body *body = generation->body;
    if (generation->kind == OBJECT_INDEX) {
        size_out->index_bytes = space_bytes(store->pages, body_tree(body));
    } else if (generation->kind == OBJECT_TABLE) {
        measure_table(store, body, size_out);
        add_index_sizes(store, object, size_out);
    }
    generation_unpin(generation);
    return STATUS_OK;
}
