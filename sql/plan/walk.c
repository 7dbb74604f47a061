/* walk.c: questions about expressions: what they read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define LISTED_ARMS_MAX 16U /* a longer IN stays a list */

static void
visit_mask(void *arg, struct expr *expr, unsigned depth)
{
    uint64_t *mask = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        *mask |= UINT64_C(1) << expr->column.range_no;
    }
}

uint64_t
expr__mask(const struct expr *expr)
{
    uint64_t mask = 0;
    expr_walk(expr, 0, visit_mask, &mask);
    return mask;
}

uint64_t
expr__outer_mask(const struct expr *expr)
{
    uint64_t mask = 0;
    expr_walk(expr, 1, visit_mask, &mask);
    return mask;
}

uint64_t
query__mask(const struct query *query)
{
    uint64_t mask = 0;
    query_walk(query, 1, visit_mask, &mask);
    return mask;
}

static bool
converts_tid(const struct expr *expr)
{
    return expr->kind == EXPR_CAST && expr->args[0]->type == TYPE_TID;
}

/* A tid that is only shown or compared as text names a row, and not a position. */
static void
visit_tid_conversion(void *arg, struct expr *expr, unsigned depth)
{
    bool *found = arg;
    UNUSED(depth);
    *found |= expr->kind == EXPR_CAST && expr->type == TYPE_TID;
    if (expr->kind == EXPR_CAST || (expr->kind == EXPR_FUNC && expr->type != TYPE_BOOL)) {
        *found |= expr->arg_count > 0 && converts_tid(expr->args[0]);
    }
}

bool
query__computes_with_tids(const struct query *query)
{
    bool found = false;
    query_walk(query, 0, visit_tid_conversion, &found);
    return found;
}

static void
visit_set_call(void *arg, struct expr *expr, unsigned depth)
{
    bool *found = arg;
    *found = *found || (expr->kind == EXPR_SET_CALL && depth == 0);
}

bool
expr__has_set_call(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, visit_set_call, &found);
    return found;
}

static bool
has_sign(const struct expr *expr, const char *sign)
{
    const char *name = expr->kind == EXPR_FUNC ? func_operator_name(expr->op.func) : NULL;
    return name != NULL && strcmp(name, sign) == 0;
}

bool
expr__is_row_order(const struct expr *expr)
{
    if (expr->kind != EXPR_CASE || expr->arg_count != 3) {
        return false;
    }
    const struct expr *equal = expr->args[0], *differs = expr->args[2];
    return has_sign(equal, "=") && (has_sign(differs, "<") || has_sign(differs, ">")) &&
           expr_equal(equal->args[0], differs->args[0]) &&
           expr_equal(equal->args[1], differs->args[1]);
}

const struct expr *
expr__truth_test(const struct expr *expr, const struct expr **constant_out)
{
    static const struct expr truths[] = {
        {.kind = EXPR_CONST, .type = TYPE_BOOL, .typmod = -1, .constant = {.b = true}},
        {.kind = EXPR_CONST, .type = TYPE_BOOL, .typmod = -1, .constant = {.b = false}}};
    bool wants_false = expr->kind == EXPR_NOT || expr->kind == EXPR_IS_FALSE;
    *constant_out = &truths[wants_false];
    return wants_false || expr->kind == EXPR_IS_TRUE ? expr->args[0] : expr;
}

/* Is it "column = value", with the "=" and the column of `first`? */
static bool
names_value_of(const struct expr *first, const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->arg_count == 2 &&
           func_is_same(expr->op.func, first->op.func) && expr->args[0]->kind == EXPR_COLUMN &&
           expr->args[0]->column.level == 0 && expr_equal(first->args[0], expr->args[0]) &&
           first->args[1]->type == expr->args[1]->type && expr__mask(expr->args[1]) == 0;
}

/* a = 1 OR a = 2 is a IN (1, 2), for which there are indexes. */
static const struct expr *
or_as_list(struct planner *pl, const struct expr *expr)
{
    const struct expr *first = expr->args[0];
    bool fits = has_sign(first, "=");
    for (unsigned i = 0; fits && i < expr->arg_count; i++) {
        fits = names_value_of(first, expr->args[i]);
    }
    if (!fits) {
        return expr;
    }
    struct expr *list = arena_new(pl->cx->arena, struct expr);
    *list = *first;
    list->kind = EXPR_IN_LIST;
    list->arg_count = expr->arg_count + 1;
    list->args = arena_array(pl->cx->arena, struct expr *, list->arg_count);
    list->args[0] = first->args[0];
    for (unsigned i = 0; i < expr->arg_count; i++) {
        list->args[i + 1] = expr->args[i]->args[1];
    }
    return list;
}

const struct expr *
expr__list_as_or(struct arena *arena, const struct expr *list)
{
    struct expr *either = arena_new(arena, struct expr);
    *either = (struct expr){
        .kind = EXPR_OR, .type = TYPE_BOOL, .typmod = -1, .arg_count = list->arg_count - 1};
    either->args = arena_array(arena, struct expr *, either->arg_count);
    for (unsigned i = 0; i < either->arg_count; i++) {
        struct expr *equal = memcpy(arena_new(arena, struct expr), list, sizeof(*list));
        equal->kind = EXPR_FUNC;
        equal->op.list_type = NULL;
        equal->arg_count = 2;
        equal->args = arena_array(arena, struct expr *, 2);
        equal->args[0] = list->args[0];
        equal->args[1] = list->args[i + 1];
        either->args[i] = equal;
    }
    return either->arg_count > 1 ? either : either->args[0];
}

/* x IN (a, b) with columns of another table in its list. As an OR, it can use their indexes. */
static bool
lists_columns(const struct expr *expr)
{
    if (expr->kind != EXPR_IN_LIST || expr->op.negated ||
        expr->arg_count > LISTED_ARMS_MAX + 1) {
        return false;
    }
    const char *name = func_operator_name(expr->op.func);
    return (expr__mask(expr) & ~expr__mask(expr->args[0])) != 0 && name != NULL &&
           strcmp(name, "=") == 0 && !expr__is_costly(expr->args[0]) &&
           !expr__is_volatile(expr) && !expr__has_query_inside(expr);
}

/* A condition of an anti join on its left side alone has to wait for the join. */
uint64_t
conjunct__mask(const struct expr *expr, uint64_t inside)
{
    uint64_t mask = expr__mask(expr);
    return (mask & inside) == 0 ? mask | inside : mask;
}

/* AND of conditions becomes several. */
void
conjuncts__add_inside(struct planner *pl, struct conjuncts *list, const struct expr *expr,
                      uint64_t inside)
{
    if (expr == NULL) {
        return;
    }
    if (expr->kind == EXPR_AND) {
        for (unsigned i = 0; i < expr->arg_count; i++) {
            conjuncts__add_inside(pl, list, expr->args[i], inside);
        }
        return;
    }
    if (expr->kind == EXPR_OR) {
        expr = or_as_list(pl, expr);
    } else if (lists_columns(expr)) {
        expr = expr__list_as_or(pl->cx->arena, expr);
    }
    if (list->count == list->capacity) {
        list->capacity = MAX(8U, list->capacity * 2);
        struct conjunct *grown = arena_array(pl->cx->arena, struct conjunct, list->capacity);
        if (list->count > 0) {
            memcpy(grown, list->list, list->count * sizeof(*grown));
        }
        list->list = grown;
    }
    list->list[list->count++] =
        (struct conjunct){.expr = expr, .mask = conjunct__mask(expr, inside), .inside = inside};
}

void
conjuncts__add(struct planner *pl, struct conjuncts *list, const struct expr *expr)
{
    conjuncts__add_inside(pl, list, expr, 0);
}

void
conjuncts__add_again(struct planner *pl, struct conjuncts *list, const struct conjunct *cond)
{
    conjuncts__add(pl, list, cond->expr);
    list->list[list->count - 1].is_carried = cond->is_carried;
}
