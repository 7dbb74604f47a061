/* dependents_trigger.c: the triggers that depend on what is dropped.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show.h"
#include "sql/catalog/objects/event_trigger.h"
#include "sql/define/drop/dependents.h"
#include "sql/session/session.h"

enum status
dependents__trigger_name(struct sql_context *cx, const struct trigger_def *trigger,
                         const char **name_out)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, trigger->table, &table));
    *name_out = arena_printf(cx->arena, "trigger %s on %s %s", trigger->name,
                             table->kind == RELATION_VIEW ? "view" : "table",
                             dependents__name(cx, table));
    return STATUS_OK;
}

enum status
dependents__add_trigger(struct dependents *d, const struct trigger_def *trigger,
                        const char *needs)
{
    struct dependent one = {.needs = needs, .table = trigger->table, .trigger = trigger->id};
    if (trigger->parent.v != 0) {
        return STATUS_OK; /* its parent depends on the same, and takes it along */
    }
    for (unsigned i = 0; i < d->count; i++) {
        if (d->items[i].trigger.v == trigger->id.v) {
            return STATUS_OK;
        }
    }
    TRY(dependents__trigger_name(session_context(d->session), trigger, &one.text));
    dependents__add(d, &one);
    return STATUS_OK;
}

enum status
dependents__add_triggers_over(struct dependents *d, struct object_id relation,
                              unsigned attribute_no, const char *needs)
{
    struct trigger_def *trigger;
    TRY(catalog_triggers_over(session_context(d->session), relation, attribute_no, &trigger));
    for (; trigger != NULL; trigger = trigger->next) {
        bool goes_along = attribute_no == 0 &&
                          (trigger->table.v == relation.v || trigger->from.v == relation.v);
        TRY(goes_along ? STATUS_OK : dependents__add_trigger(d, trigger, needs));
    }
    return STATUS_OK;
}

enum status
dependents__add_triggers_naming(struct dependents *d, const struct table_def *table,
                                const char *const mentions[2], const char *needs)
{
    struct arena *arena = session_context(d->session)->arena;
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        const char *text = arena_printf(arena, STORED_FUNCTION_FORMAT " %s", one->function,
                                        one->condition != NULL ? one->condition : "");
        if (strstr(text, mentions[0]) != NULL || strstr(text, mentions[1]) != NULL) {
            TRY(dependents__add_trigger(d, one, needs));
        }
    }
    return STATUS_OK;
}

enum status
dependents__add_event_triggers(struct dependents *d, uint32_t function, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct event_trigger *one;
    TRY(catalog_event_triggers(cx, &one));
    for (; one != NULL; one = one->next) {
        bool is_listed = false;
        for (unsigned i = 0; one->function == function && i < d->count; i++) {
            is_listed |= d->items[i].event_trigger == one->id;
        }
        if (one->function == function && !is_listed) {
            const char *text = arena_printf(cx->arena, "event trigger %s", one->name);
            dependents__push(
                d, &(struct dependent){.text = text, .needs = needs, .event_trigger = one->id});
        }
    }
    return STATUS_OK;
}
