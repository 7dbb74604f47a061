/* bind_transition.c: the transition tables of a trigger, as its function names them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/objects/trigger.h"

#define ROWS_GUESSED 1000 /* at least, because the plan also serves later calls with more */

/* TRANSITION_SIDES: neither has the name. */
static enum transition_side
side_named(const struct trigger_def *trigger, const char *name)
{
    enum transition_side side = TRANSITION_OLD;
    while (side < TRANSITION_SIDES && (trigger->transitions[side] == NULL ||
                                       strcmp(trigger->transitions[side], name) != 0)) {
        side++;
    }
    return side;
}

bool
bind__names_transition(const struct binder *b, const struct ast_relation *relation)
{
    return b->params != NULL && b->params->trigger != NULL && relation->schema == NULL &&
           relation->snapshot == NULL &&
           side_named(b->params->trigger->trigger, relation->name) != TRANSITION_SIDES;
}

/* table_def.view_rows. The rows come from sql/exec/transition_scan.c instead. */
static enum status
no_rows(const struct table_def *table, struct sql_context *cx, struct value **values_out,
        unsigned *row_count_out)
{
    UNUSED(table);
    UNUSED(cx);
    *values_out = NULL;
    *row_count_out = 0;
    return STATUS_OK;
}

enum status
bind__transition_table(struct binder *b, const struct ast_relation *relation,
                       const struct table_def **table_out)
{
    const struct trigger_call *call = b->params->trigger;
    enum transition_side side = side_named(call->trigger, relation->name);
    const struct table_def *changed;
    ASSERT(side < TRANSITION_SIDES);
    TRY(catalog_table_by_id(b->cx, call->table->id, &changed));
    struct table_def *table = arena_new(b->arena, struct table_def);
    *table = (struct table_def){
        .name = relation->name,
        .kind = RELATION_VIEW,
        .column_count = changed->column_count,
        .columns = arena_array(b->arena, struct column_def, changed->column_count + 1),
        .storage = changed->storage,
        .row_count = (double)MAX(call->transitions[side].count, ROWS_GUESSED),
        .view_rows = no_rows,
        .is_transition = true,
        .transition_side = (uint8_t)side};
    for (unsigned i = 0; i < table->column_count; i++) {
        table->columns[i] = changed->columns[i];
        table->columns[i].not_null = false;
        table->columns[i].stats = NULL;
    }
    *table_out = table;
    return STATUS_OK;
}
