/* explain.c: the tree that EXPLAIN shows: each operator with its WITH queries, inputs and
 * sub-queries.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/explain_internal.h"
#include "sql/plan/prune.h"

static const struct explain_group plans_group = {.name = "Plans", .is_list = true};

/* What stands below one operator. The list is opened by its first member. */
struct children {
    struct explainer *e;
    bool is_open;
    bool wants_init; /* sub-queries that run once come before the inputs, the others after */
};

struct child_plan {
    const struct plan_node *top;
    const char *relationship; /* NULL: the root */
    const char *name;         /* "SubPlan 1"; NULL: an input */
    bool is_hashed;           /* a "Hash" stands above it */
};

static void write_plan(struct explainer *e, const struct child_plan *plan);

static void
add_child(struct children *children, const struct child_plan *plan)
{
    if (!children->is_open) {
        children->is_open = true;
        explain_open(children->e->out, &plans_group);
    }
    write_plan(children->e, plan);
}

static void
name_params(struct explainer *e, const struct param_set *sets, unsigned count,
            struct explain_row row)
{
    row.qualified = true;
    for (unsigned i = 0; i < count; i++) {
        e->params[sets[i].param_no] = explain__scalar(e, sets[i].px, &row);
    }
}

static void
add_subplans(struct children *children, const struct px *px, const struct explain_row *row)
{
    struct explainer *e = children->e;
    if (px == NULL || !explain__proceed(e, 0)) {
        return;
    }
    for (unsigned i = 0; i < px->arg_count; i++) {
        add_subplans(children, px->args[i], row);
    }
    const struct subplan *subplan = px->subplan;
    bool is_init = subplan != NULL && subplan->is_constant && px->kind != EXPR_IN_SUBQUERY;
    if (subplan == NULL || is_init != children->wants_init || e->subplan_shown[subplan->no]) {
        return;
    }
    struct child_plan plan = {.top = subplan->root,
                              .relationship = is_init ? "InitPlan" : "SubPlan"};
    plan.name = is_init ? arena_printf(e->cx->arena, "InitPlan %u (returns $%u)",
                                       subplan->no + 1, subplan->no)
                        : arena_printf(e->cx->arena, "SubPlan %u", subplan->no + 1);
    e->subplan_shown[subplan->no] = true;
    name_params(e, subplan->sets, subplan->set_count, *row);
    add_child(children, &plan);
}

static void
add_subplans_of_list(struct children *children, struct px *const *list, unsigned count,
                     const struct explain_row *row)
{
    for (unsigned i = 0; i < count; i++) {
        add_subplans(children, list[i], row);
    }
}

static void
add_subplans_of_node(struct children *children, const struct plan_node *node)
{
    struct explain_row row = {.left = node->left, .right = node->right};
    switch (node->kind) {
    case PLAN_INDEX_SCAN:
    case PLAN_TID_SCAN:
        add_subplans_of_list(children, node->scan.bounds->equal, node->scan.bounds->equal_count,
                             &row);
        add_subplans_of_list(children, node->scan.bounds->low.values,
                             node->scan.bounds->low.count, &row);
        add_subplans_of_list(children, node->scan.bounds->high.values,
                             node->scan.bounds->high.count, &row);
        break;
    case PLAN_LOCK_ROWS:
        add_subplans_of_list(children, node->lock.targets,
                             node->column_count - node->left->column_count, &row);
        break;
    case PLAN_PROJECT:
        add_subplans_of_list(children, node->project.targets, node->column_count, &row);
        break;
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        add_subplans(children, node->join.on, &row);
        add_subplans_of_list(children, node->join.left_keys, node->join.key_count, &row);
        add_subplans_of_list(children, node->join.right_keys, node->join.key_count,
                             &(struct explain_row){.left = node->right});
        break;
    case PLAN_AGGREGATE:
        add_subplans_of_list(children, node->aggregate.groups, node->aggregate.group_count,
                             &row);
        for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
            const struct plan_aggregate *call = &node->aggregate.aggregates[i];
            add_subplans_of_list(children, call->args, call->arg_count, &row);
            add_subplans(children, call->filter, &row);
        }
        break;
    case PLAN_WINDOW:
        add_subplans_of_list(children, node->window->values, node->window->value_count, &row);
        break;
    case PLAN_LIMIT:
        add_subplans(children, node->limit.limit, &row);
        add_subplans(children, node->limit.offset, &row);
        break;
    case PLAN_INSERT:
    case PLAN_UPDATE:
    case PLAN_DELETE:
        add_subplans_of_list(children, node->modify.values, node->modify.value_count, &row);
        row.table = node->kind == PLAN_INSERT ? node->modify.table : NULL;
        add_subplans_of_list(children, node->modify.returning, node->column_count, &row);
        break;
    default:
        break;
    }
    add_subplans(children, node->filter, &(struct explain_row){.left = node});
}

/* WITH queries of the query that ends in `owner`, the older ones first. */
static void
add_with(struct children *children, const struct plan_with *with, const struct plan_node *owner)
{
    if (with == NULL || !explain__proceed(children->e, 0)) {
        return;
    }
    add_with(children, with->next, owner);
    if (with->owner == owner) {
        const char *name = arena_printf(children->e->cx->arena, "CTE %s", with->name);
        add_child(children, &(struct child_plan){
                                .top = with->root, .relationship = "InitPlan", .name = name});
    }
}

static void
add_children(struct children *children, const struct plan_node *top)
{
    const struct plan_node *node = explain__shown_node(top);
    bool is_append = node->kind == PLAN_MERGE_APPEND ||
                     (node->kind == PLAN_SET_OPERATION && node->set.operation == SET_UNION_ALL);
    children->wants_init = true;
    for (const struct plan_node *at = top; at != node->left; at = at->left) {
        add_with(children, children->e->plan->with, at);
        add_subplans_of_node(children, at);
    }
    const struct plan_append *append =
        node->kind == PLAN_APPEND || node->kind == PLAN_ID_UNION ? node->scan.append : NULL;
    for (unsigned i = 0; append != NULL && i < append->count; i++) {
        const struct plan_node *scan =
            append->scans[append->backward ? append->count - 1 - i : i];
        add_child(children, &(struct child_plan){.top = scan, .relationship = "Member"});
    }
    if (node->left != NULL) {
        add_child(children,
                  &(struct child_plan){.top = node->left,
                                       .relationship = is_append ? "Member" : "Outer"});
    }
    if (node->right != NULL) {
        add_child(children, &(struct child_plan){.top = node->right,
                                                 .relationship = is_append ? "Member" : "Inner",
                                                 .is_hashed = node->kind == PLAN_HASH_JOIN});
    }
    children->wants_init = false;
    for (const struct plan_node *at = top; at != node->left; at = at->left) {
        add_subplans_of_node(children, at);
    }
}

/* The columns of an operator may show parameters that loops far below it set. */
static void
name_loop_params(struct explainer *e, const struct plan_node *node)
{
    if (node == NULL || !explain__proceed(e, 0)) {
        return;
    }
    name_loop_params(e, node->left);
    if (node->kind == PLAN_NEST_LOOP) {
        name_params(e, node->join.sets, node->join.set_count,
                    (struct explain_row){.left = node->left});
    }
    name_loop_params(e, node->right);
}

static void
write_plan(struct explainer *e, const struct child_plan *plan)
{
    const struct explain_group group = {.name = "Plan", .is_item = plan->relationship != NULL};
    struct children children = {.e = e};
    unsigned indent = e->out->indent;
    if (!explain__proceed(e, 0)) {
        return;
    }
    if (plan->relationship == NULL || plan->name != NULL) {
        name_loop_params(e, plan->top);
    }
    explain_open(e->out, &group);
    if (plan->is_hashed) {
        explain__hash_head(e, plan->top);
        explain__outputs(e, plan->top);
        add_child(&children, &(struct child_plan){.top = plan->top, .relationship = "Outer"});
    } else {
        explain__head(e, plan->top, plan->relationship, plan->name);
        explain__outputs(e, plan->top);
        explain__details(e, plan->top);
        add_children(&children, plan->top);
    }
    if (children.is_open) {
        explain_close(e->out, &plans_group);
    }
    explain_close(e->out, &group);
    e->out->indent = indent;
}

/* Rules have made these statements of one. */
static enum status
explain_steps(struct sql_context *cx, const struct plan *plan, struct explain_options options,
              struct explain_output *out)
{
    if (plan->steps->count == 0 && out->format == EXPLAIN_TEXT) {
        buf_append_text(&out->text, "Query rewrites to nothing\n");
    }
    for (unsigned i = 0; i < plan->steps->count; i++) {
        if (i > 0) {
            explain_next_query(out);
        }
        TRY(plan_explain(cx, plan->step_plans[i], &options, out));
        if (options.counts != NULL) {
            options.counts += plan->step_plans[i]->node_count;
        }
    }
    return STATUS_OK;
}

enum status
plan_explain(struct sql_context *cx, const struct plan *plan,
             const struct explain_options *options, struct explain_output *out)
{
    TRY(plan_check_allowed(plan, cx->diag));
    if (plan->steps != NULL) {
        return explain_steps(cx, plan, *options, out);
    }
    struct explainer e = {
        .cx = cx,
        .plan = plan,
        .options = options,
        .out = out,
        .params = arena_array(cx->arena, const char *, plan->param_count + 1),
        .subplan_shown = arena_array(cx->arena, bool, plan->subplan_count + 1),
    };
    write_plan(&e, &(struct child_plan){.top = plan->root});
    return e.status;
}

struct object_id
plan_locked_object(const struct plan *plan, unsigned no)
{
    return no < plan->lock_count ? plan->locks[no].table : (struct object_id){0};
}

bool
plan_locks(const struct plan *plan, struct object_id table)
{
    for (unsigned i = 0; i < plan->lock_count; i++) {
        if (plan->locks[i].table.v == table.v) {
            return true;
        }
    }
    return false;
}

bool
plan_writes(const struct plan *plan, struct object_id table)
{
    for (unsigned i = 0; i < plan->lock_count; i++) {
        if (plan->locks[i].table.v == table.v) {
            return plan->locks[i].mode >= TABLE_LOCK_ROW_EXCLUSIVE;
        }
    }
    return false;
}

bool
plan_claims_permanent(const struct plan *plan)
{
    return plan->claims_permanent;
}

bool
plan_scans_index(const struct plan *plan, struct object_id index)
{
    const struct scanned_index *at = plan->indexes;
    while (at != NULL && at->id.v != index.v) {
        at = at->next;
    }
    return at != NULL;
}

unsigned
plan_node_count(const struct plan *plan)
{
    return plan->node_count;
}
