/* replaced_rows.c: see replaced_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/replaced_rows.h"
#include "base/hash.h"
#include "base/thread.h"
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

/* Of the table's name, and of its columns and partitions up to the last ones of `late`. */
static uint64_t
hash_shape(const struct table_def *table, const struct late_table *late)
{
    uint64_t hash = hash64(slice_from_text(table->name), table->schema);
    for (unsigned i = 0; i < MIN(late->column_count, table->column_count); i++) {
        const struct column_def *column = &table->columns[i];
        hash = hash64(slice_from_text(column->name), hash) + column->type->oid;
        hash = hash_word(hash) + (uint32_t)column->typmod;
    }
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        const uint32_t id = table->partitioning->partitions[i].table.v;
        hash = id <= late->last_partition ? hash_word(hash) + id : hash;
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
    if (late.has_new_shape && txn_relies_on_rows(cx->txn, old->id) &&
        (newest == NULL || hash_shape(newest, &late) != late.shape)) {
        return catalog__report_outdated(cx);
    }
    if (newest != NULL) {
        late.has_new_shape = true;
        late.column_count = newest->column_count;
        for (unsigned i = 0; newest->partitioning != NULL && i < newest->partitioning->count;
             i++) {
            late.last_partition =
                MAX(late.last_partition, newest->partitioning->partitions[i].table.v);
        }
        late.shape = hash_shape(newest, &late);
        txn_note_late(cx->txn, late);
    }
    return STATUS_OK;
}

enum direction { UPWARDS, DOWNWARDS };

static enum status find_kept(struct sql_context *behind, const struct table_def *table,
                             enum direction direction, bool *found_io);

static enum status
find_kept_from(struct sql_context *behind, struct object_id id, enum direction direction,
               bool *found_io)
{
    const struct table_def *table = NULL;
    *found_io |=
        txn_relies_on_rows(behind->txn, id) && !txn_lateness(behind->txn, id).has_new_shape;
    TRY(thread_check_stack(behind->diag));
    TRY(*found_io ? STATUS_OK : catalog_find_table_by_id(behind, id, &table));
    return table != NULL ? find_kept(behind, table, direction, found_io) : STATUS_OK;
}

static enum status
find_kept(struct sql_context *behind, const struct table_def *table, enum direction direction,
          bool *found_io)
{
    const bool is_up = direction == UPWARDS;
    const struct partitioning *below = is_up ? NULL : table->partitioning;
    TRY(is_up && table->parent.v != 0
            ? find_kept_from(behind, table->parent, direction, found_io)
            : STATUS_OK);
    for (unsigned i = 0; below != NULL && i < below->count; i++) {
        TRY(find_kept_from(behind, below->partitions[i].table, direction, found_io));
    }
    for (unsigned i = 0; i < (is_up ? table->parent_count : table->child_count); i++) {
        TRY(find_kept_from(behind, (is_up ? table->parents : table->children)[i], direction,
                           found_io));
    }
    return STATUS_OK;
}

enum status
catalog__check_relatives(struct sql_context *cx, const struct table_def *table)
{
    struct sql_context behind = catalog__behind(cx);
    bool has_kept = false;
    TRY(find_kept(&behind, table, UPWARDS, &has_kept));
    TRY(find_kept(&behind, table, DOWNWARDS, &has_kept));
    return has_kept ? catalog__report_outdated(cx) : STATUS_OK;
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
