/* authorize.c: the privileges that a bound statement needs on its tables, views and columns.
 *
 * Each query is checked for the owner of the view that it comes from. The planner checks
 * functions, and sequences are checked when they are used.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/authorize.h"
#include "sql/bind/plan_needs.h"
#include "sql/bind/rules_internal.h"
#include "sql/bind/stored.h"

static uint32_t
role_of(const struct authorizer *a, const struct query *query)
{
    return query->view_owner != 0 ? query->view_owner : sql_role(a->cx);
}

/* A cursor that runs at its first fetch has the policies of the role that has opened it. */
static uint32_t
policy_role_of(const struct authorizer *a, const struct query *query)
{
    const uint32_t opener = a->cx->acting.opener;
    return query->view_owner == 0 && opener != 0 ? opener : role_of(a, query);
}

static struct relation_need
new_need(struct authorizer *a, const struct query *query, const struct table_def *table)
{
    return (struct relation_need){
        .table = table,
        .role = role_of(a, query),
        .is_of_view = query->view_owner != 0,
        .columns = arena_array(a->cx->arena, uint32_t, table->column_count + 1)};
}

static void
need_column(struct relation_need *need, unsigned no, uint32_t rights)
{
    if (no < need->table->column_count) {
        need->rights |= rights;
        need->columns[no] |= rights;
    }
}

/* expr_visit_fn */
static void
note_read(void *arg, struct expr *expr, unsigned depth)
{
    struct relation_need *need = arg;
    bool is_tableoid = expr->kind == EXPR_CASE && expr->op.is_tableoid;
    const struct expr *read = is_tableoid ? expr->args[0]->args[0] : expr;
    need->reads_whole_row |= expr_is_row_of(expr, need->table);
    if (read->kind == EXPR_COLUMN && read->column.level == depth &&
        read->column.range_no == need->range_no && !read->column.is_assigned) {
        need_column(need, read->column.column_no, RIGHT_SELECT);
        need->reads_system_column |= is_tableoid || column_is_system(read->column.column_no);
    }
}

static enum status
check_need(struct authorizer *a, const struct relation_need *need)
{
    bool is_met;
    TRY(bind__need_is_met(a->cx, need, &is_met));
    if (is_met) {
        bind__note_need(a->cx, need);
    } else if (a->refused.id == 0) {
        a->refused = (struct object_ref){ACL_RELATION, need->table->id.v, 0};
    }
    return STATUS_OK;
}

/* ---- the relation that is changed ---- */

/* Passes the columns that a change writes from a view to the relation below it. */
static struct relation_need
need_below(struct authorizer *a, const struct changed_view *view,
           const struct relation_need *above)
{
    struct relation_need below = new_need(a, view->query, view->query->ranges[0].table);
    query_walk(view->query, 0, note_read, &below);
    for (unsigned i = 0; i < view->def->column_count; i++) {
        const struct expr *target = view->query->targets[i].expr;
        if (target->kind == EXPR_COLUMN) {
            need_column(&below, target->column.column_no, above->columns[i]);
        }
    }
    below.rights = above->rights;
    return below;
}

/* `no` is a column of the table. Of a view, each column that stands for it is needed. */
static void
need_table_column(struct relation_need *need, const struct query *change, unsigned no,
                  uint32_t right)
{
    if (change->view == NULL) {
        need_column(need, no, right);
        return;
    }
    for (unsigned i = 0; i < need->table->column_count; i++) {
        const struct expr *column = change->view->columns[i];
        if (column->kind == EXPR_COLUMN && column->column.column_no == no) {
            need_column(need, i, right);
        }
    }
}

static void
need_action(struct relation_need *need, const struct query *change,
            const struct merge_action *action)
{
    uint32_t right = action->kind == QUERY_INSERT   ? RIGHT_INSERT
                     : action->kind == QUERY_UPDATE ? RIGHT_UPDATE
                     : action->kind == QUERY_DELETE ? RIGHT_DELETE
                     : action->kind == QUERY_SELECT ? RIGHT_SELECT
                                                    : 0;
    need->rights |= right;
    for (unsigned i = 0; i < action->assignment_count; i++) {
        const struct assignment *one = &action->assignments[i];
        if (!one->is_implied) {
            need_table_column(need, change, one->column_no, right);
        }
    }
}

struct key_need {
    struct relation_need *need;
    const struct query *change;
};

/* expr_visit_fn */
static void
note_key_column(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    const struct key_need *key = arg;
    if (expr->kind == EXPR_COLUMN) {
        need_table_column(key->need, key->change, expr->column.column_no, RIGHT_SELECT);
    }
}

/* `stored`: the expressions or the condition of an index; may be NULL. */
static enum status
need_key_text(struct sql_context *cx, struct key_need key, const char *stored)
{
    struct expr **exprs = NULL;
    unsigned count = 0;
    TRY(stored == NULL ? STATUS_OK
                       : stored_bind_list(cx, stored, key.change->table, &exprs, &count));
    for (unsigned i = 0; i < count; i++) {
        expr_walk(exprs[i], 0, note_key_column, &key);
    }
    return STATUS_OK;
}

/* A conflict tells whether a key exists, so naming the key is reading it. */
static enum status
need_conflict(struct sql_context *cx, struct relation_need *need, const struct query *change)
{
    const struct conflict_clause *clause = change->conflict;
    for (unsigned i = 0; i < change->table->index_count; i++) {
        const struct index_def *index = &change->table->indexes[i];
        bool is_arbiter = false;
        for (unsigned k = 0; k < clause->arbiter_count; k++) {
            is_arbiter |= clause->arbiters[k].v == index->id.v;
        }
        for (unsigned k = 0; is_arbiter && k < index->storage.column_count; k++) {
            need->rights |= RIGHT_SELECT;
            need_table_column(need, change, index->storage.columns[k].column_no, RIGHT_SELECT);
        }
        if (is_arbiter) {
            TRY(need_key_text(cx, (struct key_need){need, change}, index->expressions));
            TRY(need_key_text(cx, (struct key_need){need, change}, index->condition));
        }
    }
    if (clause->updates) {
        need_action(need, change,
                    &(struct merge_action){.kind = QUERY_UPDATE,
                                           .assignment_count = clause->assignment_count,
                                           .assignments = clause->assignments});
    }
    return STATUS_OK;
}

/* Gives what is needed on the table below all views. */
static enum status
check_change(struct authorizer *a, const struct query *change, struct relation_need *need)
{
    *need = new_need(a, change, bind__named_relation(change));
    need_action(need, change,
                &(struct merge_action){.kind = change->kind,
                                       .assignment_count = change->assignment_count,
                                       .assignments = change->assignments});
    for (unsigned i = 0; i < change->action_count; i++) {
        need_action(need, change, &change->actions[i]);
    }
    for (unsigned i = 0; i < change->insert_column_count; i++) {
        need_table_column(need, change, change->insert_columns[i], RIGHT_INSERT);
    }
    if (change->conflict != NULL) {
        TRY(need_conflict(a->cx, need, change));
    }
    if (change->view == NULL) {
        query_walk(change, 0, note_read, need);
    }
    if (change->view == NULL && change->conflict != NULL) {
        need->range_no = 1; /* EXCLUDED */
        query_walk(change, 0, note_read, need);
    }
    for (unsigned i = 0; change->view != NULL && i < need->table->column_count; i++) {
        need_column(need, i, change->view->is_read[i] ? RIGHT_SELECT : 0);
    }
    for (const struct changed_view *view = change->view; view != NULL; view = view->below) {
        TRY(check_need(a, need));
        *need = need_below(a, view, need);
    }
    return change->table->kind == RELATION_MATERIALIZED ? STATUS_OK : check_need(a, need);
}

/* ---- the walk ---- */

static enum status authorize(struct authorizer *a, struct query *query, bool is_locked);

void
bind__authorize_child(void *arg, struct query *query)
{
    struct authorizer *a = arg;
    if (a->status == STATUS_OK) {
        a->status = authorize(a, query, false);
    }
}

/* query_visit_fn, for the query of a constraint as the server wrote it. The ranges that rules
 * add later get no exemption, even if they name the same tables. */
static void
mark_exempt(void *arg, struct query *query)
{
    struct authorizer *a = arg;
    const uint32_t *exempt = a->cx->acting.exempt;
    for (unsigned i = 0; i < query->range_count && a->status == STATUS_OK; i++) {
        struct range *range = &query->ranges[i];
        const struct table_def *table = range->table;
        range->is_exempt =
            table != NULL && (table->id.v == exempt[0] || table->id.v == exempt[1]);
        if (table != NULL && !range->is_exempt) { /* its text must still name the same tables */
            a->status = diag_fail(a->cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                                  "relation \"%s\" was concurrently replaced", table->name);
        }
    }
    if (a->status == STATUS_OK) {
        query_each_child(query, mark_exempt, a);
    }
}

static enum status
authorize_range(struct authorizer *a, struct query *query, unsigned no, bool is_locked)
{
    const struct range *range = &query->ranges[no];
    struct relation_need need;
    bool is_changed = no == 0 && query->table != NULL;
    const struct query *change = is_changed ? query : no == 0 ? query->rows_of : NULL;
    if (range->is_exempt) {
        return STATUS_OK;
    }
    if (range->table == NULL || range->table->as_of != NULL || /* checked at its look-up */
        range->table->is_transition || /* REFRESH compares the old rows of its view: */
        (range->table->kind == RELATION_MATERIALIZED &&
         range->table->id.v == a->cx->refilled.v) ||
        (role_of(a, query) == BOOTSTRAP_ROLE && policy_role_of(a, query) == BOOTSTRAP_ROLE &&
         (change == NULL || change->view == NULL) && a->cx->needs == NULL)) {
        return STATUS_OK;
    }

    if (is_changed) {
        TRY(check_change(a, query, &need));
    } else if (change != NULL) { /* the privileges are those that the change needs */
        need.rights = RIGHT_SELECT | (change->kind == QUERY_UPDATE ? RIGHT_UPDATE : 0);
    } else {
        need = new_need(a, query, range->table);
        need.range_no = no;
        need.rights = RIGHT_SELECT | (is_locked ? RIGHT_UPDATE : 0);
        struct expr *sample = range->sample; /* the ctid that it reads needs no privilege */
        query->ranges[no].sample = NULL;
        query_walk(query, 0, note_read, &need);
        query->ranges[no].sample = sample;
        TRY(check_need(a, &need));
    }
    const struct query *naming = query; /* the table, maybe below views */
    for (const struct changed_view *view = change != NULL ? change->view : NULL; view != NULL;
         view = view->below) {
        naming = view->query;
    }
    TRY(bind__add_policies(a, query, no, policy_role_of(a, naming), need.rights));
    return waiter_progress(EXPR_STEPS, a->cx->diag);
}

/* `is_locked`: FOR UPDATE of an outer query reaches this one. */
static enum status
authorize(struct authorizer *a, struct query *query, bool is_locked)
{
    if (query->is_authorized) {
        return STATUS_OK; /* an expression can stand in several places */
    }
    query->is_authorized = true;
    TRY(thread_check_stack(a->cx->diag));
    TRY(bind__pick_group_rows(&a->binder, query));
    TRY(query->fired_by != NULL ? authorize(a, query->fired_by, false) : STATUS_OK);
    unsigned count =
        query->kind == QUERY_INSERT ? 1 : query->range_count; /* without EXCLUDED */
    for (unsigned i = 0; i < count; i++) {
        const struct range *range = &query->ranges[i];
        bool locks = is_locked || (query->lock.mode != 0 && !range->is_unlocked);
        TRY(authorize_range(a, query, i, locks));
        TRY(range->kind == RANGE_SUBQUERY ? authorize(a, range->subquery, locks) : STATUS_OK);
    }
    query_each_child(query, bind__authorize_child, a);
    for (unsigned i = 0; i < query->check_count; i++) {
        expr_each_query(query->checks[i].condition, bind__authorize_child, a);
    }
    return a->status;
}

const struct diag *
query_take_refusal(struct sql_context *cx)
{
    if (strcmp(cx->diag->sqlstate, SQLSTATE_INSUFFICIENT_PRIVILEGE) != 0) {
        return NULL;
    }
    struct diag *refusal = arena_new(cx->arena, struct diag);
    *refusal = *cx->diag;
    diag_clear(cx->diag);
    return refusal;
}

enum status
query_authorize(struct sql_context *cx, struct query *query)
{
    struct authorizer a = {.cx = cx, .binder = {.cx = cx, .arena = cx->arena}};
    if (cx->acting.exempt[0] != 0) {
        mark_exempt(&a, query);
        TRY(a.status);
    }
    TRY(rules__apply(cx, query));
    const struct rule_steps *steps = query->steps;
    enum status status = steps == NULL ? authorize(&a, query, false) : STATUS_OK;
    for (unsigned i = 0; steps != NULL && i < steps->count && status == STATUS_OK; i++) {
        status = authorize(&a, steps->queries[i], false);
    }
    query->is_authorized = true;
    if (status == STATUS_OK && a.refused.id != 0) {
        status = access_refuse(cx, a.refused, ALL_PRIVILEGES);
    }
    if (query->reads_only && a.binder.effect_count > 0) {
        query->reads_only = false;
        query->effect = a.binder.effect;
    }
    query->refusal = status == STATUS_OK ? NULL : query_take_refusal(cx);
    return query->refusal != NULL ? STATUS_OK : status;
}
