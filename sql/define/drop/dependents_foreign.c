/* dependents_foreign.c: what needs a foreign-data wrapper or a server; see dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/foreign.h"
#include "sql/define/drop/dependents.h"
#include "sql/session/session.h"

static enum status
add_table(struct dependents *d, struct object_id id, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const struct table_def *table;
    if (dependents__has_relation(d, id)) {
        return STATUS_OK;
    }
    TRY(d->cascade ? ddl_lock_object(d->session, id.v, TABLE_LOCK_ACCESS_EXCLUSIVE)
                   : STATUS_OK);
    TRY(catalog_find_table_by_id(cx, id, &table));
    if (table == NULL) {
        return STATUS_OK; /* it was dropped during the wait */
    }
    const char *text = arena_printf(cx->arena, "foreign table %s", dependents__name(cx, table));
    dependents__push(
        d, &(struct dependent){.text = text, .needs = needs, .table = id, .is_relation = true});
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}

enum status
dependents__add_foreign_children(struct dependents *d, uint32_t parent, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct foreign_object *child;
    TRY(catalog_foreign_children(cx, parent, &child));
    for (; child != NULL; child = child->next) {
        const struct securable object = {.ref = {child->kind, child->id, 0}};
        struct dependent one = {.needs = needs, .foreign = child->id};
        bool is_listed = false;
        for (unsigned i = 0; i < d->count; i++) {
            is_listed |= d->items[i].foreign == child->id;
        }
        if (child->kind == ACL_RELATION) {
            TRY(add_table(d, (struct object_id){child->id}, needs));
        } else if (!is_listed) {
            TRY(securable_describe(cx, &object, &one.text));
            dependents__push(d, &one);
            TRY(dependents__add_foreign_children(d, child->id, one.text));
        }
    }
    return STATUS_OK;
}
