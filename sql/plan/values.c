/* values.c: conditions with what is known of their values. A plan for one run has constants in
 * the place of parameters. In any plan, the terms, and the arms of an OR or a CASE, that
 * constants decide are gone.
 *
 *   WHERE ($1 IS NULL OR guest = $1) AND ($2 IS NULL OR room = $2)   with 77 and NULL
 *   WHERE guest = 77
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/plan/access.h"
#include "sql/plan/path.h"
#include "sql/plan/premises.h"
#include "sql/plan/prune.h"
#include "sql/plan/rewrite.h"
#include "sql/types/array.h"

/* Of planning a statement and each of its operators, in rows of a sequential scan. */
#define STATEMENT_PLANNING_COST 500.0
#define OPERATOR_PLANNING_COST 100.0
#define PRUNABLE_COST 8.0 /* of the lock on a partition that is pruned at run time */
#define USUAL_LIMIT 20.0
#define KEPT_SHARE_MIN 0.5 /* of its outer rows, for a join that does not lengthen a page */

static const struct layout no_columns = {0};

/* $1 IS NULL, which turns an optional filter off. */
static bool
is_switch(const struct expr *expr)
{
    const struct expr *tested = expr->kind == EXPR_IS_NULL ? expr->args[0] : NULL;
    while (tested != NULL && tested->kind == EXPR_CAST) {
        tested = tested->args[0];
    }
    return tested != NULL && expr__is_client_param(tested);
}

static struct expr *
constant_like(struct planner *pl, const struct expr *expr, struct value value)
{
    struct expr *constant = arena_new(pl->cx->arena, struct expr);
    *constant = (struct expr){
        .kind = EXPR_CONST, .type = expr->type, .typmod = expr->typmod, .constant = value};
    if (!value.is_null && expr->type->physical == PHYSICAL_BYTES) {
        constant->constant.bytes = arena_copy(pl->cx->arena, value.bytes);
    }
    return constant;
}

static struct expr *
param_like(struct planner *pl, const struct expr *expr, unsigned param_no)
{
    struct expr *param = arena_new(pl->cx->arena, struct expr);
    *param = (struct expr){
        .kind = EXPR_PARAM, .type = expr->type, .typmod = expr->typmod, .param_no = param_no};
    return param;
}

static bool
is_equality(const struct func *func)
{
    const char *name = func_comparison_name(func);
    return name != NULL && strcmp(name, "=") == 0;
}

/* Computes an operation whose arguments have just become constants, where that is possible. */
static enum status
fold(struct planner *pl, struct expr **expr_io)
{
    struct expr *expr = *expr_io;
    if (expr->kind == EXPR_COALESCE) {
        while (expr->arg_count > 1 && expr->args[0]->kind == EXPR_CONST &&
               expr->args[0]->constant.is_null) {
            expr->args++;
            expr->arg_count--;
        }
        *expr_io =
            expr->arg_count == 1 || premises__see(pl, expr->args[0]) ? expr->args[0] : expr;
        return STATUS_OK;
    }
    if (expr->kind == EXPR_ANY_ARRAY && !expr->op.negated &&
        expr__is_client_param(expr->args[1]) && !is_equality(expr->op.func)) {
        /* Each element may get a scan: index_union.c. */
        *expr_io = expr__with_arg(pl->cx->arena, expr, expr, 1,
                                  premises__list_elements(pl, expr->args[1]));
        return STATUS_OK;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (!premises__see(pl, expr->args[i])) {
            return STATUS_OK;
        }
    }
    struct px *px = NULL;
    if ((expr->kind == EXPR_CAST || expr->kind == EXPR_ARRAY || expr->kind == EXPR_FUNC) &&
        !expr__is_volatile(expr)) {
        TRY(plan__scalar(pl, expr, &no_columns, &px));
    }
    if (px != NULL && px->kind == EXPR_CONST) {
        *expr_io = constant_like(pl, expr, px->constant);
    } else if (px != NULL && px->kind == EXPR_PARAM) { /* plan__fold_params() */
        *expr_io = param_like(pl, expr, px->no + 1);
    }
    return STATUS_OK;
}

/* The first operand of COALESCE may be a literal, which turns an optional filter on. */
static struct expr *
literal_choice(struct planner *pl, struct expr *coalesce)
{
    const struct expr *first = plan__as_constant(pl, coalesce->args[0]);
    return first != NULL && !first->constant.is_null && first->type == coalesce->type
               ? (struct expr *)first
               : coalesce;
}

static void
note_array(struct planner *pl, const struct expr *param)
{
    struct array_param *noted = arena_new(pl->cx->arena, struct array_param);
    *noted = (struct array_param){param->param_no, param->type, pl->plan->arrays};
    pl->plan->arrays = noted;
}

/* Sub-queries get their values when they are planned. They also must stay the same nodes, by
 * which the recheck of a changed row finds their plans. The conditions of CASE x WHEN must keep
 * their form. */
static enum status
give_values(struct planner *pl, struct expr **expr_io)
{
    const struct expr *expr = *expr_io;
    if (expr__is_client_param(expr)) {
        pl->has_params = true;
        if (pl->plan->has_values && expr->param_no <= pl->cx->param_count) {
            *expr_io = constant_like(pl, expr, pl->cx->params[expr->param_no - 1]);
        } else if (pl->plan->premises != NULL) { /* a new node has what is above it folded */
            *expr_io = param_like(pl, expr, expr->param_no);
        }
        return STATUS_OK;
    }
    if (expr->arg_count == 0 || expr_has_query(expr) ||
        (expr->kind == EXPR_CASE && expr->op.has_operand)) {
        return STATUS_OK;
    }
    pl->has_switch |= is_switch(expr);
    if (expr->kind == EXPR_ANY_ARRAY && expr__is_client_param(expr->args[1])) {
        note_array(pl, expr->args[1]);
    }
    TRY(thread_check_stack(pl->cx->diag));
    for (unsigned i = 0; i < expr->arg_count; i++) {
        struct expr *arg = expr->args[i];
        TRY(give_values(pl, &arg));
        *expr_io = expr__with_arg(pl->cx->arena, expr, *expr_io, i, arg);
    }
    TRY(*expr_io != expr ? fold(pl, expr_io) : STATUS_OK);
    *expr_io = (*expr_io)->kind == EXPR_COALESCE ? literal_choice(pl, *expr_io) : *expr_io;
    return STATUS_OK;
}

/* ---- arms that constants decide ---- */

enum truth { TRUTH_OPEN, TRUTH_ALWAYS, TRUTH_NEVER }; /* NEVER: false or NULL */

static enum status
judge_term(struct planner *pl, const struct expr *term, enum truth *truth_out)
{
    struct px *px;
    *truth_out = TRUTH_OPEN;
    if (expr__mask(term) != 0 || expr__has_query_inside(term) || expr__is_volatile(term)) {
        return STATUS_OK;
    }
    TRY(plan__scalar(pl, term, &no_columns, &px));
    const bool negates = px->kind == EXPR_NOT;
    px = negates ? px->args[0] : px;
    if (px->kind == EXPR_CONST) {
        *truth_out =
            !px->constant.is_null && px->constant.b != negates ? TRUTH_ALWAYS : TRUTH_NEVER;
    } else if ((px->kind == EXPR_IS_NULL || px->kind == EXPR_IS_NOT_NULL) &&
               px->args[0]->kind == EXPR_CONST && !type_is_row(px->args[0]->type)) {
        const bool holds = px->args[0]->constant.is_null == (px->kind == EXPR_IS_NULL);
        *truth_out = holds != negates ? TRUTH_ALWAYS : TRUTH_NEVER;
    } else {
        const struct expr *known = plan__as_constant(pl, term);
        if (known != NULL) {
            *truth_out =
                !known->constant.is_null && known->constant.b ? TRUTH_ALWAYS : TRUTH_NEVER;
        }
    }
    return STATUS_OK;
}

/* Takes the decided operands out of an AND or OR. *expr_io stays if all of it is decided. */
static enum status
judge(struct planner *pl, struct expr **expr_io, enum truth *truth_out)
{
    const struct expr *expr = *expr_io;
    if (expr->kind != EXPR_AND && expr->kind != EXPR_OR) {
        return judge_term(pl, expr, truth_out);
    }
    const enum truth decisive = expr->kind == EXPR_OR ? TRUTH_ALWAYS : TRUTH_NEVER;
    struct logic_list open = {.kind = expr->kind};
    bool has_changed = false;
    TRY(thread_check_stack(pl->cx->diag));
    for (unsigned i = 0; i < expr->arg_count; i++) {
        struct expr *operand = expr->args[i];
        TRY(judge(pl, &operand, truth_out));
        if (*truth_out == decisive) {
            return STATUS_OK;
        }
        has_changed |= *truth_out != TRUTH_OPEN || operand != expr->args[i];
        logic_list_add(&open, pl->cx->arena, *truth_out == TRUTH_OPEN ? operand : NULL);
    }
    if (open.expr != NULL) {
        *expr_io = has_changed ? open.expr : *expr_io;
        *truth_out = TRUTH_OPEN;
    }
    return STATUS_OK;
}

/* A CASE becomes the result that constants choose, if they do. */
static enum status
choose_result(struct planner *pl, struct expr **expr_io)
{
    const struct expr *expr = *expr_io;
    if (expr->kind != EXPR_CASE || expr->op.orders_rows || expr__has_query_inside(expr) ||
        expr__is_volatile(expr)) {
        return STATUS_OK;
    }
    enum truth truth = TRUTH_NEVER;
    unsigned no = 0;
    while (truth == TRUTH_NEVER && no + 1 < expr->arg_count) {
        struct expr *when = expr->args[no];
        TRY(give_values(pl, &when));
        TRY(judge(pl, &when, &truth));
        no += truth == TRUTH_NEVER ? 2 : 1;
    }
    struct expr *result =
        no < expr->arg_count ? expr->args[no] : expr__null_like(pl->cx->arena, expr);
    *expr_io = truth != TRUTH_OPEN && result->type == expr->type ? result : *expr_io;
    return STATUS_OK;
}

/* Is it `(condition) = true`? A column or a call stays as it is, for an index may have it. */
static bool
equals_true(const struct expr *expr)
{
    if (expr->arg_count != 2 || expr->args[1]->type != TYPE_BOOL ||
        expr->args[1]->kind != EXPR_CONST || !plan__is_hashable(expr)) {
        return false;
    }
    const struct expr *tested = expr->args[0];
    return !expr->args[1]->constant.is_null && expr->args[1]->constant.b &&
           (tested->kind == EXPR_FUNC
                ? func_operator_name(tested->op.func) != NULL
                : tested->kind != EXPR_COLUMN && tested->kind != EXPR_CAST);
}

/* Uncovers the terms of a condition that stand in a CASE, or are compared with true, and the
 * value that a CASE gives to an operator. */
static enum status
uncover_terms(struct planner *pl, struct expr **expr_io)
{
    const struct expr *expr;
    do {
        expr = *expr_io;
        *expr_io = equals_true(expr) ? expr->args[0] : *expr_io;
        TRY(choose_result(pl, expr_io));
    } while (*expr_io != expr);
    for (unsigned i = 0;
         (expr->kind == EXPR_AND || expr->kind == EXPR_OR) && i < expr->arg_count; i++) {
        struct expr *arg = expr->args[i];
        TRY(thread_check_stack(pl->cx->diag));
        TRY(uncover_terms(pl, &arg));
        *expr_io = expr__with_arg(pl->cx->arena, expr, *expr_io, i, arg);
    }
    if (expr->kind == EXPR_FUNC && expr->arg_count == 2 &&
        func_operator_sign(expr->op.func) != NULL) {
        struct expr *value = expr->args[1];
        TRY(choose_result(pl, &value));
        *expr_io = expr__with_arg(pl->cx->arena, expr, *expr_io, 1, value);
    }
    return STATUS_OK;
}

/* *expr_io stays the same node if nothing is known. It becomes NULL if it is always true. */
static enum status
simplify(struct planner *pl, struct expr **expr_io)
{
    struct arena *arena = pl->cx->arena;
    if (*expr_io == NULL) {
        return STATUS_OK;
    }
    *expr_io = (struct expr *)plan__inline_calls(pl, *expr_io);
    TRY(give_values(pl, expr_io));
    TRY(uncover_terms(pl, expr_io));
    const struct expr *lowered = expr_lower_nots(arena, *expr_io);
    const struct expr *terms = expr__flatten(arena, lowered, EXPR_AND);
    struct logic_list rest = {.kind = EXPR_AND};
    bool has_changed = false;
    for (unsigned i = 0; i < terms->arg_count; i++) {
        struct expr *term = terms->args[i];
        enum truth truth = TRUTH_OPEN;
        TRY(judge(pl, &term, &truth));
        if (truth != TRUTH_OPEN) {
            term = truth == TRUTH_NEVER ? constant_like(pl, term, (struct value){.b = false})
                                        : NULL;
        }
        has_changed |= term != terms->args[i];
        logic_list_add(&rest, arena, term);
    }
    *expr_io = has_changed ? rest.expr : *expr_io;
    return STATUS_OK;
}

enum status
plan__condition(struct planner *pl, const struct expr *expr, const struct expr **expr_out)
{
    struct expr *simple = (struct expr *)expr;
    TRY(simplify(pl, &simple));
    *expr_out = expr__factor(pl, simple);
    return STATUS_OK;
}

/* ORDER BY CASE WHEN $1 = 'day' THEN day END lets the client choose the order. Groups and
 * windows are found again by their expressions, which therefore stay. */
static enum status
choose_sort_keys(struct planner *pl, struct query *query)
{
    if (query->limit == NULL || query->has_aggregates || query->group_count > 0 ||
        query->window_count > 0) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < query->sort_count; i++) {
        const unsigned no = query->sort_keys[i].target_no;
        struct expr *key = query->targets[no].expr;
        TRY(choose_result(pl, &key));
        if (key == query->targets[no].expr) {
            continue;
        }
        if (query->targets == pl->query->targets) {
            const size_t size = query->target_count * sizeof(*query->targets);
            query->targets = memcpy(arena_alloc(pl->cx->arena, size), query->targets, size);
        }
        query->targets[no].expr = key;
    }
    return STATUS_OK;
}

/* WHERE is simplified before the rewrites, because it may then reduce outer joins. */
enum status
plan__give_values(struct planner *pl)
{
    struct query query = *pl->query;
    TRY(query.range_count > 0 && query.table == NULL ? simplify(pl, &query.where) : STATUS_OK);
    TRY(query.limit != NULL ? give_values(pl, &query.limit) : STATUS_OK);
    TRY(query.offset != NULL ? give_values(pl, &query.offset) : STATUS_OK);
    TRY(choose_sort_keys(pl, &query));
    if (query.targets != pl->query->targets || query.where != pl->query->where ||
        query.limit != pl->query->limit || query.offset != pl->query->offset) {
        pl->query = memcpy(arena_new(pl->cx->arena, struct query), &query, sizeof(query));
    }
    return STATUS_OK;
}

/* ---- is a plan for one run worth its planning? ---- */

/* The order of several conditions depends on their constants, and decides which one fails. */
static bool
finds_single_rows(const struct plan_node *node)
{
    if (node->filter != NULL && node->filter->kind == EXPR_AND) {
        return false;
    }
    return node->kind == PLAN_NEST_LOOP
               ? finds_single_rows(node->left) && finds_single_rows(node->right)
               : node->kind == PLAN_INDEX_SCAN && node->scan.bounds->is_single;
}

static bool
reads_client_param(const struct px *px)
{
    bool reads = px->kind == EXPR_PARAM && !px->of_executor;
    for (unsigned i = 0; !reads && i < px->arg_count; i++) {
        reads = px->args[i] != NULL && reads_client_param(px->args[i]);
    }
    return reads;
}

static bool
filters_by_param(const struct plan_node *node)
{
    bool does = node->filter != NULL && reads_client_param(node->filter);
    for (unsigned i = 0; !does && node->kind == PLAN_APPEND && i < node->scan.append->count;
         i++) {
        does = filters_by_param(node->scan.append->scans[i]);
    }
    return does || (node->left != NULL && filters_by_param(node->left)) ||
           (node->right != NULL && filters_by_param(node->right));
}

static bool
bounds_read_client_param(const struct index_bounds *bounds)
{
    bool reads = false;
    for (unsigned i = 0; i < bounds->equal_count; i++) {
        reads |= bounds->equal[i] != NULL && reads_client_param(bounds->equal[i]);
    }
    return reads;
}

/* Is the term the comparison with a parameter that has given this side of a range? */
static bool
repeats_side(const struct px *term, const struct index_side *side)
{
    const struct px *bound = side->count == 1 ? side->values[0] : NULL;
    if (bound == NULL || bound->kind != EXPR_PARAM || term->kind != EXPR_FUNC ||
        term->arg_count != 2) {
        return false;
    }
    const struct px *value = term->args[term->args[0]->kind == EXPR_COLUMN];
    return value->kind == EXPR_PARAM && value->no == bound->no &&
           value->of_executor == bound->of_executor;
}

/* Does it give each row that it finds in one stretch of an index? */
static bool
keeps_all_entries(const struct plan_node *node)
{
    if (node->kind != PLAN_INDEX_SCAN || !bounds_have_one_range(node->scan.bounds)) {
        return false;
    }
    const struct index_bounds *bounds = node->scan.bounds;
    const struct px *filter = node->filter;
    if (filter == NULL || filter->kind != EXPR_AND) {
        return filter == NULL || repeats_side(filter, &bounds->low) ||
               repeats_side(filter, &bounds->high);
    }
    const unsigned low_no = !repeats_side(filter->args[0], &bounds->low);
    return filter->arg_count == 2 && repeats_side(filter->args[low_no], &bounds->low) &&
           repeats_side(filter->args[1 - low_no], &bounds->high);
}

/* Do the rows that it reads become rows of the result, whatever the parameters are? A LIMIT
 * then bounds its work. An inner join must be expected to keep most of its outer rows. */
static bool
reads_only_results(const struct plan_node *node)
{
    if (node->kind != PLAN_NEST_LOOP) {
        return keeps_all_entries(node);
    }
    const struct plan_node *outer = node->left, *inner = node->right;
    if (node->filter != NULL || node->join.on != NULL || !keeps_all_entries(inner) ||
        inner->filter != NULL || inner->scan.bounds->equal_count == 0) {
        return false;
    }
    if (finds_single_rows(outer)) {
        return true;
    }
    return reads_only_results(outer) &&
           (node->join.kind == JOIN_LEFT ||
            (node->join.kind == JOIN_INNER && node->rows >= KEPT_SHARE_MIN * outer->rows &&
             !bounds_read_client_param(inner->scan.bounds)));
}

/* The rows that the first scan has, if it uses an index only for its order. */
static double
unbounded_rows(struct planner *pl, const struct plan_node *node)
{
    double rows = 0;
    for (unsigned i = 0; node->kind == PLAN_APPEND && i < node->scan.append->count; i++) {
        rows += unbounded_rows(pl, node->scan.append->scans[i]);
    }
    if (node->kind == PLAN_INDEX_SCAN) {
        const struct index_bounds *bounds = node->scan.bounds;
        return bounds->equal_count + bounds->low.count + bounds->high.count +
                           bounds->arm_count ==
                       0
                   ? access__table_rows(pl, node->scan.table)
                   : 0;
    }
    return rows + (node->left != NULL ? unbounded_rows(pl, node->left) : 0) +
           (node->kind == PLAN_MERGE_APPEND ? unbounded_rows(pl, node->right) : 0);
}

/* An optional filter may keep any share of the rows, and another parameter far fewer than
 * usual. So a LIMIT may not end the work early. */
void
plan__note_blind_cost(struct planner *pl, const struct rel *rel)
{
    const bool is_page =
        pl->rows_wanted > 0 && rel->ordered > 0 && plan__is_final_order(pl, rel->ordered);
    if (pl->has_params && !(is_page && reads_only_results(rel->node))) {
        struct planner usual = *pl;
        struct path path = path__of_rel(rel);
        path.start = rel->start;
        usual.rows_wanted = pl->rows_wanted < 0 ? USUAL_LIMIT : pl->rows_wanted;
        pl->plan->blind_cost += path__price(&usual, &path);
        const double unbounded =
            rel->ordered > 0 && filters_by_param(rel->node) ? unbounded_rows(pl, rel->node) : 0;
        const bool is_join = (rel->mask & (rel->mask - 1)) != 0;
        /* All of these rows may be read, and joined in vain. */
        pl->plan->blind_cost +=
            unbounded > 0 && is_join ? MAX(unbounded, rel->node->cost) : unbounded;
        for (unsigned i = 0; pl->has_switch && i < pl->query->range_count; i++) {
            pl->plan->blind_cost += pl->total_rows[i];
        }
    }
    pl->plan->guesses |= pl->has_params && !finds_single_rows(rel->node);
}

/* `growth`: by which the blind cost is known to be too low. */
static double
worth_of_values(const struct plan *plan, double growth)
{
    const double planning = STATEMENT_PLANNING_COST + plan->node_count * OPERATOR_PLANNING_COST;
    const double pruned_planning = planning - plan->prunable_count * OPERATOR_PLANNING_COST;
    return MAX(plan->blind_cost * growth / planning,
               plan->prunable_count * PRUNABLE_COST / pruned_planning);
}

/* The cost rests on a guess of the length of arrays, which the run knows. */
double
plan_worth_of_values(const struct plan *plan, const struct sql_context *cx)
{
    double longest = ARRAY_LENGTH_UNKNOWN;
    for (const struct array_param *one = plan->arrays; one != NULL; one = one->next) {
        if (one->param_no <= cx->param_count && !cx->params[one->param_no - 1].is_null) {
            longest =
                MAX(longest, array_open(one->type, cx->params[one->param_no - 1].bytes).count);
        }
    }
    return worth_of_values(plan, longest / ARRAY_LENGTH_UNKNOWN);
}

bool
plan_needs_values(const struct plan *plan)
{
    return plan->guesses || worth_of_values(plan, 1) >= 1;
}

bool
plans_are_alike(const struct plan *a, const struct plan *b)
{
    const struct scanned_index *of_a = a->indexes, *of_b = b->indexes;
    while (of_a != NULL && of_b != NULL && of_a->id.v == of_b->id.v) {
        of_a = of_a->next;
        of_b = of_b->next;
    }
    return a->node_count == b->node_count && of_a == NULL && of_b == NULL;
}
