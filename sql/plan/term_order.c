/* term_order.c: the order in which the terms of a condition are tested.
 *
 * Terms that cannot fail come first, so the others see fewer rows. The others keep their
 * written order, unless one of them has effects. Then the order decides which rows are locked
 * or which calls are made, and it is PostgreSQL's: the cheapest term comes first. Beside a
 * volatile term without columns, that holds for those that cannot fail, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/func/user_function.h"
#include "sql/parse/parse.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#include <stdlib.h>

/* In calls of a built-in function. A sub-query costs more than any usual function. */
#define COST_OF_SUBQUERY 1e4
#define COST_OF_ORDERED_SUBQUERY 1e8
#define COST_OF_A_TIE 0.25
#define BODIES_READ_MAX 32 /* for one term: functions may call themselves */

struct term {
    struct px *px;
    double cost;
    unsigned written_no;
};

struct costing {
    struct sql_context *cx;
    bool sees_params; /* they stand for literals */
    unsigned bodies_read;
    double cost;
};

/* The body of an SQL function that PostgreSQL would put in the place of the call; else NULL. */
static const struct expr *
lone_expression(struct sql_context *cx, const struct user_function *function)
{
    struct parsed_script body;
    struct diag ignored;
    struct sql_context quiet = *cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    if (function->is_plpgsql || function->library != NULL || function->body == NULL ||
        function->returns_set || function->security_definer || function->setting_count > 0 ||
        parse_script(function->body, cx->arena, &body, &ignored) != STATUS_OK ||
        body.count != 1 || body.statements[0]->kind != AST_SELECT ||
        body.statements[0]->select.from.count > 0) {
        return NULL;
    }
    struct bind_params params = bind_params_of_routine(function, cx->arena);
    struct query *query = NULL;
    bool is_lone = bind_query(&quiet, body.statements[0], &params, &query) == STATUS_OK &&
                   query__is_flat(query) && query->range_count == 0 && query->where == NULL &&
                   query->target_count == 1 && !expr__has_query_inside(query->targets[0].expr);
    return is_lone ? query->targets[0].expr : NULL;
}

static void add_function(struct costing *costing, const struct user_function *function);

/* GREATEST and LEAST cost one call, however many operands they have. */
static bool
is_extreme(enum expr_kind kind)
{
    return kind == EXPR_GREATEST || kind == EXPR_LEAST;
}

/* expr_visit_fn */
static void
add_call(void *arg, struct expr *expr, unsigned depth)
{
    struct costing *costing = arg;
    UNUSED(depth);
    if (expr->kind == EXPR_FUNC && expr->op.user_call != NULL) {
        add_function(costing, expr->op.user_call->function);
    } else {
        costing->cost += expr->kind == EXPR_FUNC || is_extreme(expr->kind);
    }
}

static void
add_function(struct costing *costing, const struct user_function *function)
{
    const struct expr *body = costing->bodies_read++ < BODIES_READ_MAX
                                  ? lone_expression(costing->cx, function)
                                  : NULL;
    if (body != NULL) {
        expr_walk(body, 0, add_call, costing);
    } else {
        costing->cost += function->cost > 0 ? function->cost : USER_FUNCTION_COST;
    }
}

static void add_scalar(struct costing *costing, const struct px *px);

/* Several constants become an array, of which half is searched. The operand is computed for
 * that array and for each other member. */
static void
add_list(struct costing *costing, const struct px *list)
{
    unsigned constants = 0;
    for (unsigned i = 1; i < list->arg_count; i++) {
        const struct px *item = list->args[i];
        constants += item->kind == EXPR_CONST ||
                     (costing->sees_params && item->kind == EXPR_PARAM && !item->of_executor);
    }
    const unsigned in_array = constants > 1 ? constants : 0;
    const unsigned alone = list->arg_count - 1 - in_array;
    const double before = costing->cost;
    add_scalar(costing, list->args[0]);
    const double operand_cost = costing->cost - before;
    costing->cost = before + alone * (1 + operand_cost);
    costing->cost += in_array > 0 ? in_array / 2.0 + operand_cost : 0;
}

static void
add_scalar(struct costing *costing, const struct px *px)
{
    if (px->kind == EXPR_FUNC && px->user_function != NULL) {
        add_function(costing, px->user_function);
    } else if (px->kind == EXPR_IN_LIST) {
        add_list(costing, px);
    } else if (px->kind == EXPR_CAST) {
        costing->cost += px->cast.method != CAST_RELABEL;
    } else {
        costing->cost += (px->kind != EXPR_CONST && px->func != NULL) || is_extreme(px->kind);
    }
    if (px->subplan != NULL && !px->subplan->is_constant) {
        costing->cost += px->is_ordered ? COST_OF_ORDERED_SUBQUERY : COST_OF_SUBQUERY;
    }
    for (unsigned i = px->kind == EXPR_IN_LIST ? 1 : 0; i < px->arg_count; i++) {
        add_scalar(costing, px->args[i]);
    }
}

/* PostgreSQL takes these out of the condition, and adds them at its end. */
static bool
is_equality(const struct px *px)
{
    const char *name = px->kind == EXPR_FUNC ? func_operator_name(px->func) : NULL;
    return name != NULL && strcmp(name, "=") == 0 && !px->is_volatile;
}

static int
compare_terms(const void *left, const void *right)
{
    const struct term *a = left, *b = right;
    if (a->cost < b->cost || a->cost > b->cost) {
        return a->cost < b->cost ? -1 : 1;
    }
    return a->written_no < b->written_no ? -1 : 1;
}

void
plan__order_terms(struct planner *pl, struct px **terms, unsigned count)
{
    struct term *sorted = arena_array(pl->cx->arena, struct term, count);
    bool has_effects = false, has_bare_call = false;
    for (unsigned i = 0; i < count; i++) {
        has_effects |= terms[i]->is_volatile;
        has_bare_call |= terms[i]->is_volatile && terms[i]->slot_count == 0;
    }
    for (unsigned i = 0; i < count; i++) {
        const bool goes_first = terms[i]->is_safe && !has_bare_call;
        struct costing costing = {.cx = pl->cx,
                                  .sees_params = pl->plan->premises != NULL,
                                  .cost = goes_first ? -1 : 0};
        if (has_effects && !goes_first) {
            add_scalar(&costing, terms[i]);
            costing.cost += has_bare_call && is_equality(terms[i]) ? COST_OF_A_TIE : 0;
        }
        sorted[i] = (struct term){terms[i], costing.cost, i};
    }
    qsort(sorted, count, sizeof(*sorted), compare_terms);
    for (unsigned i = 0; i < count; i++) {
        terms[i] = sorted[i].px;
    }
}

/* Is it known before the statement reads a row? */
static bool
is_known_at_start(const struct px *px)
{
    bool is_known = px->is_safe && px->kind != EXPR_COLUMN && !px->of_executor;
    for (unsigned i = 0; is_known && i < px->arg_count; i++) {
        is_known = is_known_at_start(px->args[i]);
    }
    return is_known;
}

void
plan__order_operands(struct px *px)
{
    unsigned known = 0;
    bool is_logic = px->kind == EXPR_AND || px->kind == EXPR_OR;
    for (unsigned i = 0; is_logic && !px->is_safe && i < px->arg_count; i++) {
        struct px *operand = px->args[i];
        if (is_known_at_start(operand)) {
            memmove(&px->args[known + 1], &px->args[known], (i - known) * sizeof(*px->args));
            px->args[known++] = operand;
        }
    }
}
