/* pace.c: volatile calls below a LIMIT get their rows one at a time, so that they run for no
 * row after the last one that is wanted: WHERE pg_try_advisory_lock(id) LIMIT 1 takes one lock.
 * The same holds in EXISTS, in cursors and in portals with a row limit, and for the calls of
 * routines, which may fail for a later row.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/user_function.h"
#include "sql/plan/planner.h"
#include "sql/plan/prune.h"

#define STATEMENT_TIMESTAMP_OID 2648

struct pacing {
    struct planner *pl;
    bool copies; /* the operators belong to another plan and must stay as they are */
    bool reaches_changes;
    bool has_changed;
};

static bool
has_volatile(struct px *const *exprs, unsigned count)
{
    bool found = false;
    for (unsigned i = 0; i < count; i++) {
        found |= exprs[i] != NULL && exprs[i]->is_volatile;
    }
    return found;
}

static bool
needs_pacing(struct px *const *exprs, unsigned count)
{
    bool found = false;
    for (unsigned i = 0; i < count; i++) {
        found |= exprs[i] != NULL && px_needs_pacing(exprs[i]);
    }
    return found;
}

bool
plan__locks_rows(const struct plan_node *node)
{
    return node != NULL && (node->kind == PLAN_LOCK_ROWS || plan__locks_rows(node->left) ||
                            plan__locks_rows(node->right));
}

static bool runs_volatile(const struct plan_node *node);

/* Does the operator make volatile calls for its left input's rows, apart from its filter? */
static bool
computes_volatile(const struct plan_node *node)
{
    bool found = false;
    switch (node->kind) {
    case PLAN_PROJECT:
        return has_volatile(node->project.targets, node->column_count);
    case PLAN_FUNCTION_SCAN:
    case PLAN_PROJECT_SET:
        for (unsigned i = 0; i < node->sets.call_count; i++) {
            found |= node->sets.calls[i].is_volatile;
        }
        return found;
    case PLAN_VALUES_SCAN:
        for (unsigned i = 0; i < node->values.row_count; i++) {
            found |= has_volatile(node->values.rows[i], node->column_count);
        }
        return found;
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        return has_volatile(&node->join.on, 1) ||
               has_volatile(node->join.left_keys, node->join.key_count) ||
               (node->join.depends &&
                (runs_volatile(node->right) || plan__locks_rows(node->right)));
    default:
        return false;
    }
}

static bool
runs_volatile(const struct plan_node *node)
{
    return node != NULL && (has_volatile(&node->filter, 1) || computes_volatile(node) ||
                            (node->kind == PLAN_WITH_SCAN && node->with.query->is_ordered) ||
                            runs_volatile(node->left) || runs_volatile(node->right));
}

static bool runs_routine(const struct plan_node *node);

/* As computes_volatile(), for the calls of routines. */
static bool
computes_routine(const struct plan_node *node)
{
    bool found = false;
    switch (node->kind) {
    case PLAN_PROJECT:
        return needs_pacing(node->project.targets, node->column_count);
    case PLAN_FUNCTION_SCAN:
    case PLAN_PROJECT_SET:
        for (unsigned i = 0; i < node->sets.call_count; i++) {
            const struct plan_set_call *call = &node->sets.calls[i];
            found |= call->function == &user_function_rows || needs_pacing(&call->scalar, 1) ||
                     needs_pacing(call->args, call->arg_count);
        }
        return found;
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        for (unsigned i = 0; i < node->join.set_count; i++) {
            found |= node->join.sets[i].px->runs_routine;
        }
        return found || needs_pacing(&node->join.on, 1) ||
               needs_pacing(node->join.left_keys, node->join.key_count) ||
               (node->join.depends && runs_routine(node->right));
    default:
        return false;
    }
}

/* Does it call a routine for its keys, in an aggregate, or for the arguments of one? */
static bool
aggregates_by_routine(const struct plan_node *node)
{
    bool found = false;
    if (node->kind == PLAN_AGGREGATE) {
        found = needs_pacing(node->aggregate.groups, node->aggregate.group_count);
        for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
            const struct plan_aggregate *one = &node->aggregate.aggregates[i];
            found |= aggregate_runs_routine(one->aggregate) || needs_pacing(&one->filter, 1) ||
                     needs_pacing(one->args, one->arg_count);
        }
    } else if (node->kind == PLAN_WINDOW) {
        found = needs_pacing(node->window->values, node->window->value_count);
        for (unsigned i = 0; i < node->window->call_count; i++) {
            found |= aggregate_runs_routine(node->window->calls[i].aggregate);
        }
    }
    return found;
}

static bool
runs_routine(const struct plan_node *node)
{
    return node != NULL && (needs_pacing(&node->filter, 1) || computes_routine(node) ||
                            aggregates_by_routine(node) || runs_routine(node->left) ||
                            runs_routine(node->right));
}

bool
plan_runs_routine(const struct plan *plan)
{
    return runs_routine(plan->root);
}

enum join_side
plan__waiting_side(const struct plan_node *join)
{
    bool left_locks = plan__locks_rows(join->left);
    if (left_locks == plan__locks_rows(join->right) || join->join.depends ||
        runs_volatile(left_locks ? join->right : join->left)) {
        return JOIN_SIDE_NONE;
    }
    if (left_locks) {
        return join->join.kind == JOIN_INNER ? JOIN_SIDE_LEFT : JOIN_SIDE_NONE;
    }
    return plan_node_gives_all_right(join) ? JOIN_SIDE_NONE : JOIN_SIDE_RIGHT;
}

/* Does it give rows before it has read all of its left input? */
static bool
streams(const struct plan_node *node)
{
    switch (node->kind) {
    case PLAN_FILTER:
    case PLAN_PROJECT:
    case PLAN_PROJECT_SET:
    case PLAN_FUNCTION_SCAN:
    case PLAN_LOCK_ROWS:
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
    case PLAN_SET_OPERATION:
    case PLAN_LIMIT:
        return true;
    case PLAN_WINDOW:
        return node->window->is_sorted;
    default:
        return false;
    }
}

static bool
gives_single_rows(const struct plan_node *node)
{
    return node->kind == PLAN_RESULT ||
           (node->kind == PLAN_FILTER && (node->filter == NULL || node->filters_at_fetch));
}

static struct plan_node *
one_by_one(struct pacing *pacing, struct plan_node *input)
{
    if (input == NULL || gives_single_rows(input)) {
        return input;
    }
    pacing->has_changed = true;
    return plan__filter_above(pacing->pl, input, NULL);
}

static bool
is_fetched(const struct pacing *pacing)
{
    return pacing->copies || (pacing->pl->query != NULL && pacing->pl->query->is_cursor);
}

/* Does it use the fields or labels of a type, which ALTER TYPE may change? */
static bool
reads_type(const struct px *px)
{
    bool reads = px_selects_attribute(px);
    if (px->kind == EXPR_CAST
            ? px->cast.method == CAST_TEXT
            : px->kind == EXPR_FUNC && px->func->volatility != VOLATILITY_IMMUTABLE) {
        reads = type_can_be_altered(px->type);
        for (unsigned i = 0; i < px->arg_count; i++) {
            reads |= type_can_be_altered(px->args[i]->type);
        }
    }
    return reads;
}

static bool
depends_on_types(const struct px *px)
{
    bool depends = reads_type(px);
    for (unsigned i = 0; !depends && i < px->arg_count; i++) {
        depends = px->args[i] != NULL && depends_on_types(px->args[i]);
    }
    return depends;
}

/* Each fetch tests its rows with the newest types. */
static bool
waits_for_its_row(const struct pacing *pacing, const struct px *condition)
{
    return condition != NULL &&
           (px_needs_pacing(condition) || (is_fetched(pacing) && depends_on_types(condition)));
}

static void
pace_filter(struct pacing *pacing, struct plan_node *filter)
{
    if (px_needs_pacing(filter->filter) || filter->filters_once) {
        filter->left = one_by_one(pacing, filter->left);
    } else {
        pacing->has_changed = filter->filters_at_fetch = true;
    }
}

/* A condition of *link that needs pacing moves to an operator above it that gets single rows.
 * Its terms before the first such one stay, and keep their batches. */
static void
lift_condition(struct pacing *pacing, struct plan_node **link, struct px **condition)
{
    if (!waits_for_its_row(pacing, *condition) || gives_single_rows(*link)) {
        return;
    }
    struct px *lifted = *condition;
    *condition = NULL;
    if (lifted->kind == EXPR_AND) {
        unsigned first = 0;
        while (first + 1 < lifted->arg_count &&
               !waits_for_its_row(pacing, lifted->args[first])) {
            first++;
        }
        *condition = plan__all_of(pacing->pl, lifted->args, first);
        lifted = plan__all_of(pacing->pl, lifted->args + first, lifted->arg_count - first);
    }
    *link = plan__filter_above(pacing->pl, *link, lifted);
    pace_filter(pacing, *link);
}

static void *
own(const struct pacing *pacing, const void *part, size_t size)
{
    return pacing->copies ? memcpy(arena_alloc(pacing->pl->cx->arena, size), part, size)
                          : (void *)part;
}

static void pace(struct pacing *pacing, struct plan_node **link);

static void
pace_with(struct pacing *pacing, struct plan_node *scan)
{
    struct plan_with *with = (struct plan_with *)scan->with.query;
    if (pacing->copies) {
        for (with = pacing->pl->plan->with; with->no != scan->with.query->no;) {
            with = with->next;
        }
        scan->with.query = with;
    }
    if (with->changes && !pacing->reaches_changes) {
        return;
    }
    if (with->changes && !with->is_paced) {
        with->is_paced = with->root->modify.is_paced = true;
        plan__pace_rows(pacing->pl, &with->root->left);
    } else if (!with->is_paced) {
        with->is_paced = true;
        pace(pacing, &with->root);
    }
}

static void
pace_partitions(struct pacing *pacing, struct plan_node *node)
{
    struct plan_append *append = own(pacing, node->scan.append, sizeof(*append));
    node->scan.append = append;
    if (append->count > 0) {
        append->scans = own(pacing, append->scans, append->count * sizeof(struct plan_node *));
    }
    for (unsigned i = 0; i < append->count; i++) {
        pace(pacing, &append->scans[i]);
    }
}

static void
pace_window(struct pacing *pacing, struct plan_node *node)
{
    struct plan_window *window = own(pacing, node->window, sizeof(*window));
    node->window = window;
    pacing->has_changed = window->is_paced = true;
}

static void
pace_pairs(struct pacing *pacing, struct plan_node *join)
{
    pacing->has_changed = join->join.is_paced = true;
    if (join->join.depends && needs_pacing(&join->join.on, 1)) {
        join->right = one_by_one(pacing, join->right);
    }
}

static bool
depends_on_fetch(struct px *const *exprs, unsigned count)
{
    bool found = false;
    for (unsigned i = 0; !found && i < count; i++) {
        const struct px *px = exprs[i];
        found = px != NULL &&
                ((px->kind == EXPR_FUNC && px->func->oid == STATEMENT_TIMESTAMP_OID) ||
                 reads_type(px) || depends_on_fetch(px->args, px->arg_count));
    }
    return found;
}

/* Each fetch from a cursor or portal has a statement_timestamp() of its own, and the newest
 * types. Rows that were sorted have the first one's. */
static bool
shows_state_of_fetch(const struct pacing *pacing, const struct plan_node *node)
{
    return is_fetched(pacing) && node->kind == PLAN_PROJECT && node->left != NULL &&
           node->left->kind != PLAN_SORT &&
           depends_on_fetch(node->project.targets, node->column_count);
}

static void
pace_operator(struct pacing *pacing, struct plan_node **link)
{
    struct plan_node *node = *link;
    bool is_join = node->kind == PLAN_NEST_LOOP || node->kind == PLAN_HASH_JOIN;
    if (is_join && node->join.kind == JOIN_INNER) {
        lift_condition(pacing, link, &node->join.on);
    }
    if (node->kind == PLAN_FILTER && waits_for_its_row(pacing, node->filter)) {
        pace_filter(pacing, node);
    } else {
        lift_condition(pacing, link, &node->filter);
    }
    if (node->kind == PLAN_VALUES_SCAN) {
        node->values.is_paced = true;
        pacing->has_changed |= computes_volatile(node);
    } else if (computes_volatile(node) || computes_routine(node) ||
               shows_state_of_fetch(pacing, node)) {
        node->left = one_by_one(pacing, node->left);
        if (is_join) {
            pace_pairs(pacing, node);
        } else if (node->kind == PLAN_PROJECT_SET) {
            pacing->has_changed = node->sets.is_paced = true;
        }
    }
    if (node->kind == PLAN_SET_OPERATION) {
        pace(pacing, &node->right);
    } else if (node->kind == PLAN_WITH_SCAN) {
        pace_with(pacing, node);
    } else if (node->kind == PLAN_APPEND) {
        pace_partitions(pacing, node);
    } else if (node->kind == PLAN_WINDOW && streams(node)) {
        pace_window(pacing, node);
    }
}

static void
pace(struct pacing *pacing, struct plan_node **link)
{
    while (*link != NULL) {
        struct plan_node *node = own(pacing, *link, sizeof(*node));
        *link = node;
        pace_operator(pacing, link);
        if (!streams(node)) {
            return;
        }
        link = &node->left;
    }
}

void
plan__pace(struct planner *pl, struct plan_node **link)
{
    pace(&(struct pacing){.pl = pl}, link);
}

void
plan__pace_calls(struct planner *pl, struct plan_node **link)
{
    pace(&(struct pacing){.pl = pl, .reaches_changes = true}, link);
}

void
plan__pace_rows(struct planner *pl, struct plan_node **link)
{
    plan__pace_calls(pl, link);
    *link = one_by_one(&(struct pacing){.pl = pl}, *link);
}

const struct plan *
plan_paced(struct sql_context *cx, const struct plan *plan)
{
    struct planner pl = {.cx = cx};
    struct pacing pacing = {.pl = &pl, .copies = true};
    pl.plan = own(&pacing, plan, sizeof(*plan));
    for (struct plan_with **link = &pl.plan->with; *link != NULL; link = &(*link)->next) {
        *link = own(&pacing, *link, sizeof(**link));
    }
    pace(&pacing, &pl.plan->root);
    return pacing.has_changed ? pl.plan : plan;
}

void
plan__pace_volatile(struct planner *pl, struct plan_node *limit)
{
    struct plan_node **link = &limit->left;
    /* These learn the limit, unless ties may follow: exec__set_bound() */
    while ((*link)->kind == PLAN_PROJECT && limit->limit.tie_count == 0) {
        link = &(*link)->left;
    }
    plan__pace(pl, link);
}
