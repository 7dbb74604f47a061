/* dependents_child.c: the tables that inherit from a dropped one; see dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/inherit/inherit.h"
#include "sql/session/session.h"

/* Each child after its own children, the newest first: PostgreSQL's walk, which is shown
 * backwards. */
static enum status
walk_children(struct dependents *d, const struct table_def *parent)
{
    struct sql_context *cx = session_context(d->session);
    TRY(thread_check_stack(cx->diag));
    const char *needs = arena_printf(cx->arena, "table %s", dependents__name(cx, parent));
    for (unsigned i = parent->child_count; i-- > 0;) {
        const struct table_def *child;
        if (dependents__has_relation(d, parent->children[i])) {
            continue;
        }
        TRY(catalog_table_by_id(cx, parent->children[i], &child));
        TRY(walk_children(d, child));
        const char *text = arena_printf(cx->arena, "table %s", dependents__name(cx, child));
        dependents__push(
            d, &(struct dependent){
                   .text = text, .needs = needs, .table = child->id, .is_relation = true});
    }
    return STATUS_OK;
}

enum status
dependents__add_children(struct dependents *d, const struct table_def *table)
{
    struct sql_context *cx = session_context(d->session);
    struct partition_tree tree;
    const unsigned first = d->count;
    if (table->child_count == 0) {
        return STATUS_OK;
    }
    if (d->cascade) {
        TRY(inherit__lock_tree(d->session, table->id, TABLE_LOCK_ACCESS_EXCLUSIVE, &tree));
        table = tree.tables[0];
    }
    TRY(walk_children(d, table));
    const unsigned end = d->count;
    dependents__turn_around(d->items + first, end - first);
    for (unsigned i = first; i < end; i++) {
        TRY(catalog_table_by_id(cx, d->items[i].table, &table));
        TRY(dependents__add_relation(d, table));
        TRY(dependents__add_views(d, &table, 1));
    }
    return STATUS_OK;
}
