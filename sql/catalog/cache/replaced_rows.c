/* replaced_rows.c: see replaced_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/replaced_rows.h"
#include "base/hash.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/func/func_session.h"
#include "storage/txn/snapshot.h"

/* A statement locks only the partitions that it reads, but the next one must find the others as
 * of the same moment. */
enum status
catalog__is_relied_on(struct sql_context *cx, const struct table_def *table, bool *is_out)
{
    struct sql_context behind = catalog__behind(cx);
    *is_out = txn_relies_on_rows(cx->txn, table->id);
    while (!*is_out && table->parent.v != 0) {
        TRY(catalog_table_by_id(&behind, table->parent, &table));
        *is_out = txn_relies_on_rows(cx->txn, table->id);
    }
    return STATUS_OK;
}

/* pg_dump locks after it has taken its snapshot. */
static enum status
is_dump(struct sql_context *cx, bool *is_out)
{
    *is_out = false;
    return txn_read_only(cx->txn) ? func_client_is_pg_dump(cx, is_out) : STATUS_OK;
}

enum status
catalog__keeps_name(struct sql_context *cx, struct object_id table, bool *keeps_out)
{
    struct late_table late = txn_lateness(cx->txn, table);
    *keeps_out = false;
    if (!catalog__keeps_names(cx) || late.has_new_name) {
        return STATUS_OK;
    }
    *keeps_out = txn_relies_on_rows(cx->txn, table);
    TRY(*keeps_out ? STATUS_OK : is_dump(cx, keeps_out));
    if (!*keeps_out) {
        late.has_new_name = true;
        txn_note_late(cx->txn, late);
    }
    return STATUS_OK;
}

/* Of the table's name, its partitions and its first `column_count` columns. */
static uint64_t
hash_shape(const struct table_def *table, unsigned column_count)
{
    uint64_t hash = hash64(slice_from_text(table->name), table->schema);
    for (unsigned i = 0; i < MIN(column_count, table->column_count); i++) {
        const struct column_def *column = &table->columns[i];
        hash = hash64(slice_from_text(column->name), hash) + column->type->oid;
        hash = hash_word(hash) + (uint32_t)column->typmod;
    }
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        hash = hash_word(hash) + table->partitioning->partitions[i].table.v;
    }
    return hash;
}

/* A lock counts for the partitions below its table, unless it came after the change. */
static enum status
was_locked_in_time(struct sql_context *cx, const struct table_def *old, bool *was_out)
{
    struct sql_context behind = catalog__behind(cx);
    *was_out = false;
    while (!txn_lateness(cx->txn, old->id).has_new_shape) {
        *was_out = txn_relies_on_rows(cx->txn, old->id);
        if (*was_out || old->parent.v == 0) {
            break;
        }
        TRY(catalog_table_by_id(&behind, old->parent, &old));
    }
    return STATUS_OK;
}

enum status
catalog__keeps_shape(struct sql_context *cx, const struct table_def *old,
                     const struct table_def *newest, bool *keeps_out)
{
    struct late_table late = txn_lateness(cx->txn, old->id);
    TRY(was_locked_in_time(cx, old, keeps_out));
    TRY(*keeps_out ? STATUS_OK : is_dump(cx, keeps_out));
    if (*keeps_out) {
        return STATUS_OK;
    }
    if (late.has_new_shape && txn_relies_on_rows(cx->txn, old->id)) {
        return newest != NULL && hash_shape(newest, late.column_count) == late.shape
                   ? STATUS_OK
                   : catalog__report_outdated(cx);
    }
    if (newest != NULL) {
        late.has_new_shape = true;
        late.column_count = newest->column_count;
        late.shape = hash_shape(newest, newest->column_count);
        txn_note_late(cx->txn, late);
    }
    return STATUS_OK;
}

enum status
catalog__loses_rows(struct sql_context *cx, const struct table_def *old, bool *loses_out)
{
    bool keeps;
    *loses_out = txn_has_left_rows(cx->txn, old->id);
    if (!txn_missed_truncation(cx->txn, old->id)) {
        return STATUS_OK;
    }
    TRY(catalog__is_relied_on(cx, old, &keeps));
    TRY(keeps ? STATUS_OK : is_dump(cx, &keeps));
    *loses_out = !keeps;
    return STATUS_OK;
}
