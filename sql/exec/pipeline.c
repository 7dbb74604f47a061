/* pipeline.c: see pipeline.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/pipeline.h"
#include "sql/func/user_function.h"

/* A scan of fewer rows ends before a worker is awake. The gather looks at the real size. */
#define SCAN_COST_MIN 2000.0
#define WEIGHT_MAX 64.0
#define FEED_ROWS_MIN 16.0    /* fewer are not worth dividing */
#define FEED_ROW_COST_MIN 8.0 /* of the work for one of them; an index look-up costs more */

static bool is_safe_plan(const struct plan_node *plan);

/* Texts of object names and of privileges need the catalog, and so do rows, whose fields may be
 * anything. */
static bool
is_safe_type(const struct type *type)
{
    type = type_without_domain(type);
    if (type->element_type != NULL) {
        return is_safe_type(type->element_type);
    }
    return !type_is_named(type) && type != TYPE_ACLITEM && type->category != 'C' &&
           type != TYPE_RECORD && (type->oid < CATALOG_OBJECT_ID_END || type->labels != NULL);
}

/* The text of a domain or an enum is checked against the catalog, and that of an empty tsquery
 * sends a notice. */
static bool
is_read_without_session(const struct type *type)
{
    return type->oid < CATALOG_OBJECT_ID_END && type_named(type) != TYPE_TSQUERY;
}

static bool
is_safe_function(const struct func *func)
{
    return func->origin == NULL &&
           (func->volatility == VOLATILITY_IMMUTABLE || (func->flags & FUNC_ANY_THREAD) != 0);
}

/* A call that makes JSON of a user's type looks for its cast, and may run that function. */
static bool
may_call_cast(const struct px *px, const struct type *type)
{
    type = type_without_domain(type);
    return type->element_type != NULL ? may_call_cast(px, type->element_type)
                                      : (px->type == TYPE_JSON || px->type == TYPE_JSONB) &&
                                            type_may_have_json_cast(type);
}

static bool
is_safe_call(const struct px *px)
{
    const struct func *func = px->kind == EXPR_CAST ? px->cast.func : px->func;
    if (px->kind != EXPR_CAST && func == NULL) {
        return true;
    }
    bool is_safe = px->user_function == NULL && px->domain == NULL && is_safe_type(px->type) &&
                   (func == NULL || is_safe_function(func));
    for (unsigned i = 0; is_safe && i < px->arg_count; i++) {
        is_safe = is_safe_type(px->args[i]->type) && !may_call_cast(px, px->args[i]->type);
    }
    const bool reads_text = px->kind == EXPR_CAST && px->cast.method == CAST_TEXT;
    return is_safe && (!reads_text || is_read_without_session(px->type));
}

static bool is_safe_scalar(const struct px *px);

static bool
are_safe(struct px *const *list, unsigned count)
{
    bool all = true;
    for (unsigned i = 0; all && i < count; i++) {
        all = is_safe_scalar(list[i]);
    }
    return all;
}

static bool
sets_are_safe(const struct param_set *sets, unsigned count)
{
    bool all = true;
    for (unsigned i = 0; all && i < count; i++) {
        all = is_safe_scalar(sets[i].px);
    }
    return all;
}

/* A clone never runs an uncorrelated sub-query, but borrows the answer. NULL is safe. */
static bool
is_safe_scalar(const struct px *px)
{
    if (px == NULL) {
        return true;
    }
    const struct subplan *subplan = px->subplan;
    return thread_check_stack(NULL) == STATUS_OK && !px->is_volatile && is_safe_call(px) &&
           are_safe(px->args, px->arg_count) &&
           (subplan == NULL || subplan->is_constant ||
            (sets_are_safe(subplan->sets, subplan->set_count) && is_safe_plan(subplan->root)));
}

static bool
are_safe_sides(const struct index_side *low, const struct index_side *high)
{
    return are_safe(low->values, low->count) && are_safe(high->values, high->count);
}

static bool
is_safe_scan(const struct plan_node *plan)
{
    const struct table_def *table = plan->scan.table;
    const struct index_bounds *bounds =
        plan->kind == PLAN_INDEX_SCAN ? plan->scan.bounds : NULL;
    bool is_safe = table->id.v >= CATALOG_OBJECT_ID_END && !object_is_temporary(table->id) &&
                   table->as_of == NULL;
    for (unsigned i = 0; is_safe && i < plan->column_count; i++) {
        is_safe = plan->scan.columns[i].column_no != COLUMN_NO_TUPLE; /* of a row to change */
    }
    for (unsigned i = 0; is_safe && bounds != NULL && i < bounds->arm_count; i++) {
        const struct index_arm *arm = &bounds->arms[i];
        is_safe = is_safe_scalar(arm->list) && are_safe_sides(&arm->low, &arm->high);
    }
    return is_safe && (bounds == NULL || (are_safe(bounds->equal, bounds->equal_count) &&
                                          are_safe_sides(&bounds->low, &bounds->high)));
}

static bool
is_safe_join(const struct plan_node *plan)
{
    return !plan->join.is_paced && !plan_node_merges(plan) && is_safe_scalar(plan->join.on) &&
           sets_are_safe(plan->join.sets, plan->join.set_count) &&
           are_safe(plan->join.left_keys, plan->join.key_count) &&
           are_safe(plan->join.right_keys, plan->join.key_count);
}

bool
pipeline__may_aggregate(const struct plan_node *aggregate)
{
    bool may = aggregate->aggregate.set_count == 0 &&
               are_safe(aggregate->aggregate.groups, aggregate->aggregate.group_count);
    for (unsigned i = 0; may && i < aggregate->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *one = &aggregate->aggregate.aggregates[i];
        may = one->aggregate != NULL && one->aggregate->combine != NULL && !one->distinct &&
              one->order_count == 0 && are_safe(one->args, one->arg_count) &&
              is_safe_scalar(one->filter);
    }
    return may;
}

static bool
is_safe_sort(const struct plan_node *plan)
{
    bool all = true;
    for (unsigned i = 0; all && i < plan->sort.key_count; i++) {
        all = is_safe_scalar(plan->sort.keys[i].px);
    }
    return all;
}

/* Without its inputs. */
static bool
is_safe_operator(const struct plan_node *plan)
{
    if (!is_safe_scalar(plan->filter)) {
        return false;
    }
    switch (plan->kind) {
    case PLAN_RESULT:
    case PLAN_FILTER:
    case PLAN_DISTINCT:
        return true;
    case PLAN_SEQ_SCAN:
    case PLAN_INDEX_SCAN:
        return is_safe_scan(plan);
    case PLAN_PROJECT:
        return are_safe(plan->project.targets, plan->column_count);
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        return is_safe_join(plan);
    case PLAN_AGGREGATE:
        return pipeline__may_aggregate(plan);
    case PLAN_SORT:
        return is_safe_sort(plan);
    case PLAN_LIMIT:
        return is_safe_scalar(plan->limit.limit) && is_safe_scalar(plan->limit.offset);
    default:
        return false;
    }
}

/* A plan that a clone runs whole, for each of its rows. NULL is safe. */
static bool
is_safe_plan(const struct plan_node *plan)
{
    return plan == NULL || (thread_check_stack(NULL) == STATUS_OK && is_safe_operator(plan) &&
                            is_safe_plan(plan->left) && is_safe_plan(plan->right));
}

bool
pipeline__keeps_right(const struct plan_node *join)
{
    return join->kind == PLAN_HASH_JOIN || !join->join.depends;
}

/* Does it turn each batch of its left side into rows, whatever has come before? */
static bool
streams(const struct plan_node *plan)
{
    switch (plan->kind) {
    case PLAN_PROJECT:
        return true;
    case PLAN_FILTER:
        return plan->filter != NULL && !plan->filters_once && !plan->filters_at_fetch;
    case PLAN_NEST_LOOP:
        return !plan_node_gives_all_right(plan);
    case PLAN_HASH_JOIN:
        return true; /* right rows without a match come when the sharing has ended */
    default:
        return false;
    }
}

/* The cost of the operators from `top` down to `source`, without the rows that joins keep. */
static double
cost_above(const struct plan_node *top, const struct plan_node *source)
{
    double cost = top->cost - source->cost;
    for (; top != source; top = top->left) {
        cost -= top->right != NULL && pipeline__keeps_right(top) ? top->right->cost : 0;
    }
    return MAX(cost, 0);
}

static bool
is_safe_above(const struct plan_node *top, const struct plan_node *source)
{
    bool is = true;
    for (; is && top != source; top = top->left) {
        is = is_safe_operator(top) &&
             (top->right == NULL || pipeline__keeps_right(top) || is_safe_plan(top->right));
    }
    return is;
}

/* The lowest operator below `top` that gives enough rows to divide; NULL: none does. */
static const struct plan_node *
find_fed_source(const struct plan_node *top)
{
    const struct plan_node *source = NULL;
    for (; streams(top); top = top->left) {
        source = top->left->rows >= FEED_ROWS_MIN ? top->left : source;
    }
    return source;
}

bool
pipeline__find(const struct execution *ex, const struct plan_node *top,
               struct pipeline *pipeline_out)
{
    const struct parallel_limits *limits = ex->cx->parallel;
    const double cost_min = limits != NULL && limits->is_forced ? 0 : SCAN_COST_MIN;
    if (limits == NULL || top->cost < cost_min) {
        return false;
    }
    const struct plan_node *scan = top;
    while (streams(scan)) {
        scan = scan->left;
    }
    const double weight = 1 + cost_above(top, scan) / MAX(scan->cost, 1);
    const bool has_pages =
        scan->kind == PLAN_SEQ_SCAN && (scan->cost >= SCAN_COST_MIN || weight <= WEIGHT_MAX);
    if (has_pages) {
        *pipeline_out = (struct pipeline){.source = scan, .weight = MIN(weight, WEIGHT_MAX)};
        return scan->cost * weight >= cost_min && is_safe_operator(scan) &&
               is_safe_above(top, scan);
    }
    const struct plan_node *source = find_fed_source(top);
    *pipeline_out = (struct pipeline){.source = source, .is_fed = true};
    return source != NULL &&
           cost_above(top, source) >= MAX(cost_min, source->rows * FEED_ROW_COST_MIN) &&
           is_safe_above(top, source);
}
