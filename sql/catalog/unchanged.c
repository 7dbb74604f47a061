/* unchanged.c: is a definition that a REPEATABLE READ transaction goes by still the newest?
 *
 * Such a transaction reads definitions with its one snapshot. What others changed since is kept
 * by the rows and indexes there are now, not by what the transaction knows: it would write
 * rows without a new column's NOT NULL or DEFAULT, or look for them in an index that is gone.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/catalog_internal.h"

static bool
has_index(const struct table_def *table, struct object_id id)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == id.v) {
            return true;
        }
    }
    return false;
}

static bool
same_indexes(const struct table_def *a, const struct table_def *b)
{
    bool same = a->index_count == b->index_count;
    for (unsigned i = 0; same && i < a->index_count; i++) {
        same = has_index(b, a->indexes[i].id);
    }
    return same;
}

static bool
same_text(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* Has `seen` all constraints that stand now? One that is gone does no harm. */
static bool
knows_constraints(const struct constraint_def *seen, unsigned seen_count,
                  const struct constraint_def *now, unsigned now_count)
{
    for (unsigned i = 0; i < now_count; i++) {
        unsigned k = 0;
        while (k < seen_count && seen[k].id.v != now[i].id.v) {
            k++;
        }
        if (k == seen_count) {
            return false;
        }
    }
    return true;
}

/* Storage does not enforce a deferrable key that the writer does not know. */
static bool
knows_deferrable_keys(const struct table_def *seen, const struct table_def *now)
{
    for (unsigned i = 0; i < now->index_count; i++) {
        if (now->indexes[i].storage.deferrable && !has_index(seen, now->indexes[i].id)) {
            return false;
        }
    }
    return true;
}

/* `seen` may be ahead by what the transaction itself did, when it changed definitions. */
static bool
stands(const struct table_def *seen, const struct table_def *now, bool own_changes)
{
    if (seen->column_count < now->column_count ||
        (!own_changes &&
         (seen->column_count != now->column_count || !same_indexes(seen, now)))) {
        return false;
    }
    if (!knows_deferrable_keys(seen, now) ||
        !knows_constraints(seen->constraints, seen->constraint_count, now->constraints,
                           now->constraint_count) ||
        !knows_constraints(seen->references, seen->reference_count, now->references,
                           now->reference_count)) {
        return false;
    }
    for (unsigned i = 0; i < now->column_count; i++) {
        const struct column_def *a = &seen->columns[i], *b = &now->columns[i];
        if ((b->not_null && !a->not_null) || a->dropped != b->dropped || a->type != b->type ||
            a->typmod != b->typmod || a->collation != b->collation ||
            !same_text(a->default_sql, b->default_sql)) {
            return false;
        }
    }
    return true;
}

/* Does each row still belong where `seen` puts it? A new partition takes rows only from the
 * default one. */
static bool
partitions_stand(const struct table_def *seen, const struct table_def *now)
{
    const struct partitioning *p = seen->partitioning;
    bool stand = seen->parent.v == now->parent.v && same_text(seen->bound, now->bound);
    for (unsigned i = 0; stand && p != NULL && i < p->count; i++) {
        stand = partition_no(now->partitioning, p->partitions[i].table) != PARTITION_NONE;
    }
    return stand && (p == NULL || p->default_no == PARTITION_NONE ||
                     p->count == now->partitioning->count);
}

/* Has `seen`, at each level, the partitions that there are now? Without a new one, the search
 * for the rows of a foreign key would miss some. The transaction may have attached more. */
static enum status
same_partitions(struct sql_context *cx, struct sql_context *now_cx,
                const struct table_def *seen, const struct table_def *now, bool *same_io)
{
    const struct partitioning *p = now->partitioning;
    if (p == NULL) {
        return STATUS_OK;
    }
    bool is_own = cx->catalog->has_changes &&
                  table_lock_held(cx->txn, seen->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE);
    *same_io &= is_own || p->count == seen->partitioning->count;
    TRY(thread_check_stack(cx->diag));
    for (unsigned i = 0; *same_io && i < p->count; i++) {
        struct object_id id = p->partitions[i].table;
        const struct table_def *seen_below, *now_below;
        if (partition_no(seen->partitioning, id) == PARTITION_NONE) {
            *same_io = false;
        } else if (p->partitions[i].is_partitioned) {
            TRY(catalog_table_by_id(cx, id, &seen_below));
            TRY(catalog_table_by_id(now_cx, id, &now_below));
            TRY(same_partitions(cx, now_cx, seen_below, now_below, same_io));
        }
    }
    return STATUS_OK;
}

/* The same of the domains of a table's columns, which are read as tables of one column. */
static enum status
domains_stand(struct sql_context *cx, struct sql_context *now_cx, const struct table_def *table,
              bool *stand_io)
{
    for (unsigned i = 0; *stand_io && i < table->column_count; i++) {
        for (const struct type *type = type_named(table->columns[i].type);
             *stand_io && type->base != NULL; type = type_named(type->base)) {
            const struct table_def *seen, *now;
            if (table_lock_held(cx->txn, (struct object_id){type->oid}, TABLE_LOCK_EXCLUSIVE)) {
                continue; /* this transaction has changed it, and nobody else since */
            }
            TRY(catalog_domain(cx, type, &seen));
            TRY(catalog_domain(now_cx, type, &now));
            *stand_io = stands(seen, now, false);
        }
    }
    return STATUS_OK;
}

/* Those that only ACCESS EXCLUSIVE may change. */
static bool
same_properties(const struct table_def *a, const struct table_def *b)
{
    return a->disabled_keys == b->disabled_keys && a->schema == b->schema &&
           same_text(a->name, b->name) && same_text(a->view_query, b->view_query) &&
           a->check_option == b->check_option;
}

static enum status
compare_with(struct sql_context *cx, struct sql_context *now_cx, const struct table_def *table,
             bool rules_only)
{
    bool own_changes = cx->catalog->has_changes;
    const struct table_def *now = NULL;
    enum status status = catalog_table_by_id(now_cx, table->id, &now);
    if (status == STATUS_NOT_FOUND) {
        diag_clear(now_cx->diag);
        return own_changes ? STATUS_OK /* its own table */
                           : diag_fail(now_cx->diag, status, SQLSTATE_UNDEFINED_TABLE,
                                       "relation \"%s\" does not exist", table->name);
    }
    TRY(status);
    bool all_stand =
        stands(table, now, own_changes || rules_only) &&
        (same_properties(table, now) ||
         (own_changes && table_lock_held(cx->txn, table->id, TABLE_LOCK_ACCESS_EXCLUSIVE))) &&
        (partitions_stand(table, now) ||
         (own_changes &&
          table_lock_held(cx->txn, table->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE)));
    TRY(rules_only ? STATUS_OK : same_partitions(cx, now_cx, table, now, &all_stand));
    TRY(domains_stand(cx, now_cx, now, &all_stand));
    if (!all_stand) {
        status = diag_fail(now_cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                           "could not serialize access due to a concurrent change of the "
                           "definition of \"%s\"",
                           table->name);
    }
    return status;
}

static bool
snapshot_has_newest(const struct sql_context *cx)
{
    return store_catalog_csn(cx->store) <= txn_snapshot_csn(cx->txn).v;
}

/* A context that sees what is committed now, until end_present(). The table in question is
 * locked, so what changed it is visible by now. */
static enum status
begin_present(struct sql_context *cx, struct sql_context *now_out)
{
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED,
                                  .read_only = true,
                                  .waiter = txn_waiter(cx->txn)};
    *now_out = *cx;
    TRY(txn_begin(cx->store, &options, &now_out->txn, cx->diag));
    txn_take_snapshot(now_out->txn);
    now_out->catalog = catalogs_private(cx->catalog->catalogs, NULL);
    return STATUS_OK;
}

static void
end_present(struct sql_context *now)
{
    catalog_unref(now->catalog);
    txn_end_read_only(now->txn);
}

static enum status
check_unchanged(struct sql_context *cx, const struct table_def *table, bool rules_only)
{
    struct sql_context now;
    if (snapshot_has_newest(cx)) {
        return STATUS_OK;
    }
    TRY(begin_present(cx, &now));
    enum status status = compare_with(cx, &now, table, rules_only);
    end_present(&now);
    return status;
}

/* A key that this transaction has added is not committed yet; its table is then locked so. A
 * derived key is added without such a lock, and stands while its declared key does. */
enum status
catalog_key_stands(struct sql_context *cx, const struct constraint_def *key, bool *stands_out)
{
    struct sql_context now;
    const struct table_def *table = NULL;
    *stands_out = snapshot_has_newest(cx) ||
                  (cx->catalog->has_changes &&
                   (table_lock_held(cx->txn, key->table, TABLE_LOCK_ACCESS_EXCLUSIVE) ||
                    table_lock_held(cx->txn, key->table, TABLE_LOCK_SHARE_ROW_EXCLUSIVE)));
    if (*stands_out) {
        return STATUS_OK;
    }
    TRY(begin_present(cx, &now));
    enum status status = catalog_table_by_id(&now, key->table, &table);
    if (status == STATUS_OK) {
        const struct constraint_def declared = {.id = constraint_declared_id(key)};
        *stands_out =
            knows_constraints(table->constraints, table->constraint_count, &declared, 1);
    } else if (status == STATUS_NOT_FOUND) { /* dropped: an own table would be locked */
        diag_clear(cx->diag);
        status = STATUS_OK;
    }
    end_present(&now);
    return status;
}

enum status
catalog_check_unchanged(struct sql_context *cx, const struct table_def *table)
{
    return check_unchanged(cx, table, false);
}

enum status
catalog_check_rules_unchanged(struct sql_context *cx, const struct table_def *table)
{
    return check_unchanged(cx, table, true);
}
