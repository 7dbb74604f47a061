/* fit.c: whether a plan may run after the definitions of its tables have changed.
 *
 * A plan knows tables, columns and indexes by their numbers, so new names do not matter. It
 * reads the right values while the rows keep their layout. It writes right rows only while
 * the table asks nothing else of them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/plan_needs.h"
#include "sql/plan/planner.h"
#include "storage/heap/table.h"

static bool
has_same_fields(const struct table_def *old, const struct table_def *now)
{
    bool same = old->column_count == now->column_count;
    for (unsigned i = 0; same && i < old->column_count; i++) {
        same = strcmp(old->columns[i].name, now->columns[i].name) == 0;
    }
    return same;
}

/* In PostgreSQL, a whole row has the newest fields, also in a plan that is kept. */
static bool
reads_right(const struct table_def *old, const struct table_def *now,
            const struct plan_needs *needs)
{
    bool fits = old->as_of == NULL && old->column_count <= now->column_count &&
                old->is_unpopulated == now->is_unpopulated &&
                (!plan_needs_whole_row(needs, old->id) || has_same_fields(old, now));
    for (unsigned i = 0; fits && i < old->column_count; i++) {
        const struct column_def *a = &old->columns[i], *b = &now->columns[i];
        fits = b->dropped ? a->dropped || !plan_needs_column(needs, old->id, i)
                          : type_is_relabeled(a->type, b->type) && a->typmod == b->typmod &&
                                a->collation == b->collation &&
                                (column_is_never_null(b) || !column_is_never_null(a));
    }
    return fits;
}

static bool
are_same_constraints(const struct constraint_def *a, const struct constraint_def *b,
                     unsigned count)
{
    bool same = true;
    for (unsigned i = 0; same && i < count; i++) {
        same = a[i].id.v == b[i].id.v && a[i].deferrable == b[i].deferrable &&
               a[i].deferred == b[i].deferred;
    }
    return same;
}

/* Partitions, children and triggers are looked up while the plan runs, and are matched with its
 * table by the names of columns. */
static bool
stands_alone(const struct table_def *table)
{
    return table->kind == RELATION_TABLE && !table_has_tables_below(table) &&
           table->parent.v == 0 && table->triggers == NULL;
}

static bool
writes_right(const struct table_def *old, const struct table_def *now)
{
    bool fits =
        stands_alone(old) && stands_alone(now) && old->column_count == now->column_count &&
        old->index_count == now->index_count && old->disabled_keys == now->disabled_keys &&
        old->constraint_count == now->constraint_count &&
        old->reference_count == now->reference_count &&
        are_same_constraints(old->constraints, now->constraints, old->constraint_count) &&
        are_same_constraints(old->references, now->references, old->reference_count);
    for (unsigned i = 0; fits && i < old->column_count; i++) {
        const struct column_def *a = &old->columns[i], *b = &now->columns[i];
        fits = a->dropped == b->dropped && a->not_null == b->not_null &&
               a->generated == b->generated && a->identity == b->identity;
    }
    for (unsigned i = 0; fits && i < old->index_count; i++) {
        fits = old->indexes[i].id.v == now->indexes[i].id.v;
    }
    return fits;
}

enum status
plan_fits(struct sql_context *cx, const struct plan *plan, const struct plan_needs *needs,
          bool *fits_out)
{
    bool fits = plan->steps == NULL && plan->refusal == NULL;
    *fits_out = false;
    for (unsigned i = 0; fits && i < plan->lock_count; i++) {
        const struct plan_lock *lock = &plan->locks[i];
        const struct table_def *now = NULL;
        TRY(lock->def != NULL ? catalog_find_table_by_id(cx, lock->table, &now) : STATUS_OK);
        /* PostgreSQL reads a detached partition unless it prunes while the plan runs. */
        fits = now != NULL && (!plan->prunes_late || lock->def->parent.v == now->parent.v) &&
               reads_right(lock->def, now, needs) &&
               (lock->mode == TABLE_LOCK_ACCESS_SHARE || writes_right(lock->def, now));
    }
    for (const struct scanned_index *at = plan->indexes; fits && at != NULL; at = at->next) {
        fits = index_usable(cx->txn, at->id);
    }
    *fits_out = fits;
    return STATUS_OK;
}
