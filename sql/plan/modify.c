/* modify.c: INSERT, UPDATE and DELETE as the topmost operator over the rows they change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/partition/partition.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

enum status
plan__row_slots(struct planner *pl, unsigned range_no, const struct layout *layout,
                struct row_slots *slots_out)
{
    const struct range *range = &pl->query->ranges[range_no];
    int row = layout__find(layout, range_no, COLUMN_NO_ROW_ID);
    int tuple = layout__find(layout, range_no, COLUMN_NO_TUPLE);
    if ((row < 0 || tuple < 0) && range->kind != RANGE_SUBQUERY) {
        return diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "rows of \"%s\" are not at hand", range->alias);
    }
    slots_out->table = range->table;
    slots_out->row_slot = (unsigned)row;
    slots_out->tuple_slot = (unsigned)tuple;
    slots_out->partition_slot = (unsigned)layout__find(layout, range_no, COLUMN_NO_PARTITION);
    slots_out->ctid_slot = layout__find(layout, range_no, COLUMN_NO_CTID);
    slots_out->xmin_slot = layout__find(layout, range_no, COLUMN_NO_XMIN);
    slots_out->columns =
        arena_alloc(pl->cx->arena, MAX(layout->count, 1U) * sizeof(*slots_out->columns));
    slots_out->column_count = 0;
    for (unsigned i = 0; i < layout->count; i++) {
        const struct slot_ref *slot = &layout->slots[i];
        if (slot->range_no == range_no && slot->column_no < COLUMN_NO_ROW_ID) {
            unsigned at = slots_out->column_count++;
            slots_out->columns[at].slot = i;
            slots_out->columns[at].column_no = slot->column_no;
        }
    }
    return STATUS_OK;
}

static enum status
plan_returning(struct planner *pl, const struct layout *layout, struct plan_node *node)
{
    const struct query *query = pl->query;
    plan__set_types(pl, node, query->returning_count);
    node->modify.returning =
        arena_array(pl->cx->arena, struct px *, MAX(query->returning_count, 1U));
    for (unsigned i = 0; i < query->returning_count; i++) {
        const struct expr *expr = query->returning[i].expr;
        node->types[i] = expr->type;
        TRY(plan__scalar(pl, expr, layout, &node->modify.returning[i]));
    }
    return STATUS_OK;
}

static enum status
plan_checks(struct planner *pl, struct plan_node *node)
{
    const struct query *query = pl->query;
    struct layout row = {0};
    if (query->check_count > 0) {
        row = plan__row_layout(pl, query->table);
    }
    node->modify.check_count = query->check_count;
    node->modify.checks =
        arena_array(pl->cx->arena, struct plan_check, MAX(query->check_count, 1U));
    for (unsigned i = 0; i < query->check_count; i++) {
        node->modify.checks[i].constraint = query->checks[i].constraint;
        node->modify.checks[i].column_no = query->checks[i].column_no;
        TRY(plan__scalar(pl, query->checks[i].condition, &row,
                         &node->modify.checks[i].condition));
    }
    return STATUS_OK;
}

/* FOR UPDATE if a key is assigned, whatever its new value will be. */
static enum row_lock_mode
lock_for(const struct table_def *table, const struct assignment *assignments, unsigned count)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_definition *index = &table->indexes[i].storage;
        for (unsigned c = 0; index_is_key(index) && c < index->column_count; c++) {
            for (unsigned a = 0; a < count; a++) {
                if (assignments[a].column_no == index->columns[c].column_no) {
                    return ROW_LOCK_UPDATE;
                }
            }
        }
    }
    return ROW_LOCK_NO_KEY_UPDATE;
}

/* A parameter under any casts, as in `$1::bigint`. */
static bool
is_given_value(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST) {
        expr = expr->args[0];
    }
    return expr->kind == EXPR_PARAM;
}

struct predicate_inputs {
    struct arena *arena;
    struct buf exprs; /* const struct expr * */
};

/* expr_replace_fn */
static struct expr *
number_input(void *arg, const struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct predicate_inputs *inputs = arg;
    if (!is_given_value(expr)) {
        return NULL;
    }
    buf_append(&inputs->exprs, (const void *)&expr, sizeof(const struct expr *));
    struct expr *input = arena_new(inputs->arena, struct expr);
    *input = (struct expr){.kind = EXPR_PARAM, .type = expr->type, .typmod = expr->typmod};
    input->param_no = (unsigned)(inputs->exprs.size / sizeof(const struct expr *));
    return input;
}

static enum status
plan_predicate(struct planner *pl, const struct conflict_clause *clause,
               struct plan_conflict *conflict)
{
    struct arena *arena = pl->cx->arena;
    struct predicate_inputs inputs = {arena, BUF_EMPTY};
    const struct tree_copy copy = {arena, number_input, &inputs};
    const struct layout row = plan__row_layout(pl, pl->query->table);
    conflict->predicate = expr_lower_nots(arena, expr_copy(&copy, clause->predicate, 0));
    conflict->conditions = clause->conditions;
    conflict->input_count = (unsigned)(inputs.exprs.size / sizeof(const struct expr *));
    conflict->inputs = arena_array(arena, struct px *, conflict->input_count + 1);
    const struct expr *const *exprs = (const struct expr *const *)inputs.exprs.data;
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < conflict->input_count; i++) {
        status = plan__scalar(pl, exprs[i], &row, &conflict->inputs[i]);
    }
    buf_deinit(&inputs.exprs);
    return status;
}

static enum status
plan_conflict(struct planner *pl, struct plan_node *node)
{
    const struct query *query = pl->query;
    const struct conflict_clause *clause = query->conflict;
    if (clause == NULL) {
        return STATUS_OK;
    }
    struct plan_conflict *conflict = arena_new(pl->cx->arena, struct plan_conflict);
    node->modify.conflict = conflict;
    conflict->arbiter_count = clause->arbiter_count;
    conflict->arbiters = clause->arbiters;
    conflict->updates = clause->updates;
    TRY(clause->predicate == NULL ? STATUS_OK : plan_predicate(pl, clause, conflict));
    if (!clause->updates) {
        return STATUS_OK;
    }
    node->modify.row_lock =
        lock_for(query->table, clause->assignments, clause->assignment_count);
    struct layout both = plan__row_layout(pl, query->table);
    layout__add_table(pl, &both, 1, query->table);
    unsigned count = conflict->value_count = clause->assignment_count;
    conflict->column_nos = arena_array(pl->cx->arena, unsigned, MAX(count, 1U));
    conflict->values = arena_array(pl->cx->arena, struct px *, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        conflict->column_nos[i] = clause->assignments[i].column_no;
        TRY(plan__scalar(pl, clause->assignments[i].expr, &both, &conflict->values[i]));
    }
    return clause->where == NULL ? STATUS_OK
                                 : plan__scalar(pl, clause->where, &both, &conflict->where);
}

/* In one row of VALUES, defaults stand beside its set-returning calls as if they were written
 * there, so a serial column gets the same gaps (set_calls.c). */
static const struct query *
with_defaults_in_source(struct arena *arena, const struct query *query)
{
    if (!query->has_values_row || !query->source->has_set_calls || query->defaults == NULL) {
        return query;
    }
    const unsigned column_count = query->table->column_count;
    const unsigned capacity = query->insert_column_count + column_count;
    struct query *insert = arena_new(arena, struct query),
                 *source = arena_new(arena, struct query);
    *insert = *query;
    *source = *query->source;
    insert->source = source;
    insert->defaults = NULL;
    insert->insert_columns = arena_array(arena, unsigned, capacity);
    source->targets = arena_array(arena, struct target, capacity);
    for (unsigned i = 0; i < query->insert_column_count; i++) {
        insert->insert_columns[i] = query->insert_columns[i];
        source->targets[i] = query->source->targets[i];
    }
    for (unsigned i = 0; i < column_count; i++) {
        if (query->defaults[i] != NULL) {
            source->targets[insert->insert_column_count] = (struct target){
                .name = query->table->columns[i].name, .expr = query->defaults[i]};
            insert->insert_columns[insert->insert_column_count++] = i;
        }
    }
    source->target_count = insert->insert_column_count;
    return insert;
}

/* Values of all columns over the source's row; RETURNING over the new row. */
static enum status
plan_insert(struct planner *pl, struct plan_node *node)
{
    static const struct layout none = {0};
    const struct query *query = with_defaults_in_source(pl->cx->arena, pl->query);
    const struct table_def *table = query->table;
    struct planner child = {0};
    if (query->source != NULL) {
        TRY(plan__child(pl, query->source, true, &child, &node->left));
    } else { /* DEFAULT VALUES */
        node->left = plan__node(pl, PLAN_RESULT);
        node->left->rows = 1;
        plan__set_types(pl, node->left, 0);
    }
    node->rows = node->left->rows;
    node->cost = node->left->cost + node->rows;
    node->modify.value_count = table->column_count;
    node->modify.values = arena_array(pl->cx->arena, struct px *, MAX(table->column_count, 1U));
    for (unsigned i = 0; i < query->insert_column_count; i++) {
        unsigned column_no = query->insert_columns[i];
        ASSERT(i < node->left->column_count);
        node->modify.values[column_no] = plan__slot(pl, i, node->left->types[i], -1);
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        if (query->defaults != NULL && query->defaults[i] != NULL) {
            TRY(plan__scalar(pl, query->defaults[i], &none, &node->modify.values[i]));
        }
    }
    node->modify.by_row = px__needs_order(node->modify.values, table->column_count);
    TRY(plan_conflict(pl, node));
    struct layout row = plan__row_layout(pl, table);
    node->modify.system_columns = pl->system_columns[0];
    for (unsigned no = COLUMN_NO_PARTITION; pl->system_columns[0] != 0 && column_is_system(no);
         no++) {
        layout__add(pl, &row, (struct slot_ref){.column_no = no});
    }
    return plan_returning(pl, &row, node);
}

static int
assignment_of(const struct query *query, unsigned column_no)
{
    for (unsigned i = 0; i < query->assignment_count; i++) {
        if (query->assignments[i].column_no == column_no) {
            return (int)i;
        }
    }
    return -1;
}

static const enum plan_kind change_kinds[] = {[QUERY_INSERT] = PLAN_INSERT,
                                              [QUERY_UPDATE] = PLAN_UPDATE,
                                              [QUERY_DELETE] = PLAN_DELETE,
                                              [QUERY_MERGE] = PLAN_MERGE};

static uint8_t *
value_sources(const struct planner *pl, const struct assignment *assignments, unsigned count)
{
    const struct query *query = pl->query;
    uint8_t *sources = arena_array(pl->cx->arena, uint8_t, query->table->column_count + 1);
    for (unsigned i = 0; i < count; i++) {
        const struct expr *value = assignments[i].expr;
        const unsigned no = assignments[i].column_no;
        while (value->kind == EXPR_CAST && value->op.cast.method == CAST_RELABEL) {
            value = value->args[0];
        }
        sources[no] = SOURCE_EXPRESSION;
        if (value->kind != EXPR_COLUMN || value->column.level > 0) {
            continue;
        }
        if (value->column.range_no == 0 && value->column.column_no == no) {
            sources[no] = SOURCE_SAME_COLUMN;
        } else if (query->conflict == NULL &&
                   query->ranges[value->column.range_no].kind == RANGE_TABLE) {
            sources[no] = SOURCE_OTHER_COLUMN;
        }
    }
    return sources;
}

/* The values of an INSERT are by column, those of an UPDATE by assignment. */
static enum status
plan_assignments(struct planner *pl, const struct assignment *assignments, unsigned count,
                 const struct layout *layout, struct plan_node *node)
{
    bool by_column = node->kind == PLAN_INSERT;
    unsigned value_count = by_column ? node->modify.table->column_count : count;
    node->modify.row_lock = lock_for(node->modify.table, assignments, count);
    node->modify.sources = value_sources(pl, assignments, count);
    node->modify.value_count = value_count;
    node->modify.column_nos = arena_array(pl->cx->arena, unsigned, MAX(count, 1U));
    node->modify.values = arena_array(pl->cx->arena, struct px *, MAX(value_count, 1U));
    for (unsigned i = 0; i < count; i++) {
        unsigned column_no = node->modify.column_nos[i] = assignments[i].column_no;
        TRY(plan__scalar(pl, assignments[i].expr, layout,
                         &node->modify.values[by_column ? column_no : i]));
    }
    node->modify.by_row = px__needs_order(node->modify.values, value_count);
    return STATUS_OK;
}

static enum status
plan_actions(struct planner *pl, const struct layout *layout, struct plan_node *node)
{
    const struct query *query = pl->query;
    struct plan_action *actions =
        arena_array(pl->cx->arena, struct plan_action, query->action_count);
    for (unsigned i = 0; i < query->action_count; i++) {
        const struct merge_action *action = &query->actions[i];
        unsigned set_count = action->kind == QUERY_UPDATE ? action->assignment_count : 0;
        node->modify.row_lock =
            MAX(node->modify.row_lock, lock_for(query->table, action->assignments, set_count));
        actions[i].matched = action->matched;
        if (action->condition != NULL) {
            TRY(plan__scalar(pl, action->condition, layout, &actions[i].condition));
        }
        if (action->kind != QUERY_SELECT) {
            struct plan_node *change = actions[i].change =
                plan__node(pl, change_kinds[action->kind]);
            change->modify = node->modify; /* table, slots and checks */
            plan__set_types(pl, change, 0);
            TRY(plan_assignments(pl, action->assignments, action->assignment_count, layout,
                                 change));
        }
    }
    node->modify.action_count = query->action_count;
    node->modify.actions = actions;
    return STATUS_OK;
}

static enum status
plan_over_found_rows(struct planner *pl, struct plan_node *node)
{
    const struct query *query = pl->query;
    struct rel rel;
    TRY(plan__from(pl, &rel));
    node->left = rel.node;
    node->rows = rel.node->rows;
    node->cost = rel.node->cost + rel.node->rows;
    TRY(plan__row_slots(pl, 0, &rel.layout, &node->modify.slots));
    TRY(query->table->kind == RELATION_VIEW
            ? STATUS_OK
            : plan__recheck(pl, &rel.layout, &node->modify.recheck));
    TRY(query->kind == QUERY_MERGE
            ? plan_actions(pl, &rel.layout, node)
            : plan_assignments(pl, query->assignments, query->assignment_count, &rel.layout,
                               node));
    node->modify.new_value_of_slot = arena_array(pl->cx->arena, int, MAX(rel.layout.count, 1U));
    for (unsigned i = 0; i < rel.layout.count; i++) {
        const struct slot_ref *slot = &rel.layout.slots[i];
        node->modify.new_value_of_slot[i] =
            slot->range_no == 0 ? assignment_of(query, slot->column_no) : -1;
    }
    return plan_returning(pl, &rel.layout, node);
}

/* Rows are routed by the bounds that the statement saw at its start, so all tables that have
 * bounds are locked before it. A partition that stores rows is locked when a row reaches it. */
static enum status
lock_target(struct planner *pl, const struct table_def *table, bool routes)
{
    const struct partitioning *p = routes ? table->partitioning : NULL;
    plan__lock_table(pl, table, TABLE_LOCK_ROW_EXCLUSIVE);
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        if (p->partitions[i].is_partitioned && partition_is_read(pl->cx, &p->partitions[i])) {
            TRY(plan__proceed(pl, 1));
            TRY(catalog_table_by_id(pl->cx, p->partitions[i].table, &table));
            TRY(lock_target(pl, table, true));
        }
    }
    return STATUS_OK;
}

static void
note_given(bool *is_given, const struct assignment *assignments, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        is_given[assignments[i].column_no] |= !assignments[i].is_implied;
    }
}

/* `by_updates`: what the statement inserts does not count. */
static bool *
given_columns(struct arena *arena, const struct query *query, bool by_updates)
{
    bool *is_given = arena_array(arena, bool, query->table->column_count + 1);
    for (unsigned i = 0; !by_updates && i < query->insert_column_count; i++) {
        is_given[query->insert_columns[i]] = true;
    }
    note_given(is_given, query->assignments, query->assignment_count);
    if (query->conflict != NULL) {
        note_given(is_given, query->conflict->assignments, query->conflict->assignment_count);
    }
    for (unsigned i = 0; i < query->action_count; i++) {
        const struct merge_action *action = &query->actions[i];
        if (!by_updates || action->kind == QUERY_UPDATE) {
            note_given(is_given, action->assignments, action->assignment_count);
        }
    }
    return is_given;
}

/* All changes do, but for a MERGE that has only DO NOTHING. */
static bool
may_write(const struct query *query)
{
    bool may = query->kind != QUERY_MERGE;
    for (unsigned i = 0; !may && i < query->action_count; i++) {
        may = query->actions[i].kind != QUERY_SELECT;
    }
    return may;
}

enum status
plan__modify(struct planner *pl, struct plan_node **node_out)
{
    const struct query *query = pl->query;
    if (!relation_stores_rows(query->table) && query->table->triggers == NULL) {
        return diag_fail(pl->cx->diag, STATUS_INVALID,
                         SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "cannot change \"%s\": it is not a table", query->table->name);
    }
    struct plan_node *node = plan__node(pl, change_kinds[query->kind]);
    node->modify.table = query->table;
    node->modify.is_given = given_columns(pl->cx->arena, query, false);
    node->modify.is_assigned = given_columns(pl->cx->arena, query, true);
    if (query->conflict != NULL) {
        node->modify.sources =
            value_sources(pl, query->conflict->assignments, query->conflict->assignment_count);
    }
    node->range = &query->ranges[0];
    *node_out = node;
    for (const struct changed_view *view = query->view; view != NULL; view = view->below) {
        plan__lock_table(pl, view->def, TABLE_LOCK_ROW_EXCLUSIVE);
    }
    pl->plan->claims_permanent |= !object_is_temporary(query->table->id) && may_write(query);
    TRY(lock_target(pl, query->table, query->kind != QUERY_DELETE));
    TRY(plan_checks(pl, node));
    TRY(query->kind == QUERY_INSERT ? plan_insert(pl, node) : plan_over_found_rows(pl, node));
    plan__order_sequences(pl, node);
    return STATUS_OK;
}
