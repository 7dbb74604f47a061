/* implied.c: see implied.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/func/func.h"
#include "sql/types/array.h"

/* ---- x op constant ---- */
struct comparison {
    const struct expr *value;
    const struct expr *constant;
    char sign; /* '<', '>', '=' or '!' */
    bool inclusive;
};

static bool
is_constant(const struct expr *expr)
{
    const struct value *value = expr_constant(expr);
    return value != NULL && !value->is_null;
}

static bool
read_comparison(const struct expr *expr, struct comparison *out)
{
    bool is_negated = expr->kind == EXPR_NOT;
    expr = is_negated ? expr->args[0] : expr;
    const char *name = expr->kind == EXPR_FUNC && expr->arg_count == 2
                           ? func_comparison_name(expr->op.func)
                           : NULL;
    if (name == NULL || is_constant(expr->args[0]) == is_constant(expr->args[1])) {
        return false;
    }
    bool flipped = is_constant(expr->args[0]);
    *out = (struct comparison){.value = expr->args[flipped ? 1 : 0],
                               .constant = expr->args[flipped ? 0 : 1],
                               .sign = strcmp(name, "<>") == 0 ? '!' : name[0],
                               .inclusive = name[0] != '=' && name[1] == '='};
    if (out->sign == '<' || out->sign == '>') {
        out->sign = (out->sign == '<') != (flipped != is_negated) ? '<' : '>';
        out->inclusive = out->inclusive != is_negated;
    } else if (is_negated) {
        out->sign = out->sign == '=' ? '!' : '=';
    }
    return true;
}

/* Both constants as values of one type. */
static bool
compare_constants(const struct expr *a, const struct expr *b, int *order_out)
{
    if (type_is_integer(a->type) && type_is_integer(b->type)) {
        int64_t x = value_integer(a->type, expr_constant(a));
        int64_t y = value_integer(b->type, expr_constant(b));
        *order_out = (x > y) - (x < y);
        return true;
    }
    *order_out =
        a->type == b->type ? value_compare(a->type, expr_constant(a), expr_constant(b)) : 0;
    return a->type == b->type;
}

/* x `given` c says x `wanted` d, where `order` is that of c and d. */
static bool
range_covers(const struct comparison *wanted, const struct comparison *given, int order)
{
    switch (wanted->sign) {
    case '=':
        return given->sign == '=' && order == 0;
    case '<':
    case '>': {
        int inside = wanted->sign == '<' ? -1 : 1;
        bool edge = wanted->inclusive || (given->sign == wanted->sign && !given->inclusive);
        return (given->sign == '=' || given->sign == wanted->sign) &&
               (order == inside || (order == 0 && edge));
    }
    default:
        return (given->sign == '=' && order != 0) || (given->sign == '!' && order == 0) ||
               (given->sign == '<' && (order < 0 || (order == 0 && !given->inclusive))) ||
               (given->sign == '>' && (order > 0 || (order == 0 && !given->inclusive)));
    }
}

static bool
comparison_implied(const struct expr *wanted, const struct expr *given)
{
    struct comparison w, g;
    int order;
    return read_comparison(wanted, &w) && read_comparison(given, &g) &&
           expr_same_values(w.value, g.value) &&
           compare_constants(g.constant, w.constant, &order) && range_covers(&w, &g, order);
}

/* The x of `x`, `NOT x`, `x = true` or `x <> true`, and the value that it must have. */
static const struct expr *
read_truth(const struct expr *expr, bool *value_out)
{
    struct comparison c;
    if (read_comparison(expr, &c) && c.constant->type == TYPE_BOOL &&
        (c.sign == '=' || c.sign == '!')) {
        *value_out = (expr_constant(c.constant)->b != 0) == (c.sign == '=');
        return c.value;
    }
    *value_out = expr->kind != EXPR_NOT;
    return *value_out ? expr : expr->args[0];
}

static bool
is_same_condition(const struct expr *a, const struct expr *b)
{
    bool of_a, of_b;
    a = read_truth(a, &of_a);
    b = read_truth(b, &of_b);
    if ((a->kind == EXPR_IS_NULL && b->kind == EXPR_IS_NOT_NULL) ||
        (a->kind == EXPR_IS_NOT_NULL && b->kind == EXPR_IS_NULL)) {
        /* A row with some NULL fields is neither. */
        return !type_is_row(a->args[0]->type) && expr_same_values(a->args[0], b->args[0]) &&
               of_a != of_b;
    }
    return expr_same_values(a, b) && of_a == of_b;
}

/* ---- x IS NOT NULL ---- */
bool
expr_is_null_with(const struct expr *expr, const struct expr *value)
{
    if (expr_same_values(expr, value)) {
        return true;
    }
    bool strict = (expr->kind == EXPR_FUNC && expr->op.func->strict) ||
                  expr->kind == EXPR_CAST || expr->kind == EXPR_NOT;
    for (unsigned i = 0; strict && i < expr->arg_count; i++) {
        if (expr_is_null_with(expr->args[i], value)) {
            return true;
        }
    }
    return expr->kind == EXPR_IN_LIST && expr_is_null_with(expr->args[0], value);
}

/* Is `condition` false or NULL whenever `value` is NULL? ANY of an empty array is false. */
static bool
rejects_null(const struct expr *condition, const struct expr *value)
{
    if (condition->kind == EXPR_IS_TRUE) {
        return rejects_null(condition->args[0], value);
    }
    bool is_any = condition->kind == EXPR_ANY_ARRAY && !condition->op.negated;
    return expr_is_null_with(is_any ? condition->args[0] : condition, value);
}

/* ---- x = ANY (array) ---- */
/* The comparisons that ANY stands for, one by one. */
struct elements {
    const struct expr *list; /* ARRAY[a, b], or NULL for the constant `array` */
    struct array array;
    unsigned next;
    struct expr element, *args[2], test;
};

/* pg_dump writes IN as ARRAY[a, b], and a restored index must serve the same statements. The
 * array may have a cast, which gives it the element type of the operator. */
static bool
open_elements(const struct expr *any, struct elements *out)
{
    if (any->kind != EXPR_ANY_ARRAY || any->op.negated) {
        return false;
    }
    const struct expr *array = any->args[1];
    *out = (struct elements){
        .element = {.kind = EXPR_CONST, .type = array->type->element_type, .typmod = -1},
        .args = {any->args[0], &out->element},
        .test = {.kind = EXPR_FUNC, .type = TYPE_BOOL, .typmod = -1, .arg_count = 2}};
    out->test.args = out->args;
    out->test.op.func = any->op.func;
    out->test.op.is_ascii = any->op.is_ascii;
    if (is_constant(array) && type_is_array(array->type)) {
        out->array = array_open(array->type, expr_constant(array)->bytes);
        return out->array.count > 0;
    }
    while (array->kind == EXPR_CAST && array->op.cast.method == CAST_RELABEL &&
           array->typmod < 0) {
        array = array->args[0];
    }
    out->list = array;
    return array->kind == EXPR_ARRAY && array->arg_count > 0 &&
           array->args[0]->type == array->type->element_type;
}

/* Sets `test`. An element that is no constant stands as NULL, from which nothing follows. */
static bool
next_element(struct elements *all)
{
    if (all->list == NULL) {
        return array_next(&all->array, &all->element.constant);
    }
    if (all->next == all->list->arg_count) {
        return false;
    }
    const struct value *value = expr_constant(all->list->args[all->next++]);
    all->element.constant = value != NULL ? *value : (struct value){.is_null = true};
    return true;
}

/* Does `given` imply the comparison with one of the elements? */
static bool
is_in_array(const struct expr *any, const struct expr *given)
{
    struct elements all;
    bool found = false;
    for (const bool has = open_elements(any, &all); has && !found && next_element(&all);) {
        found = is_constant(&all.element) && comparison_implied(&all.test, given);
    }
    return found;
}

/* ---- all ---- */
static bool implied_by_one(const struct expr *wanted, const struct expr *given);

/* Each value of IN would do, or one value of NOT IN does. */
static bool
implied_by_list(const struct expr *wanted, const struct expr *list)
{
    struct expr equal = {.kind = EXPR_FUNC, .type = TYPE_BOOL, .typmod = -1, .arg_count = 2};
    struct expr *operand = &equal;
    const struct expr unequal = {
        .kind = EXPR_NOT, .type = TYPE_BOOL, .typmod = -1, .arg_count = 1, .args = &operand};
    bool is_negated = list->op.negated;
    equal.op.func = list->op.func;
    for (unsigned i = 1; i < list->arg_count; i++) {
        struct expr *args[] = {list->args[0], list->args[i]};
        equal.args = args;
        if (implied_by_one(wanted, is_negated ? &unequal : &equal) == is_negated) {
            return is_negated;
        }
    }
    return !is_negated && list->arg_count > 1;
}

static bool
implied_by_array(const struct expr *wanted, const struct expr *any)
{
    struct elements all;
    bool is_implied = open_elements(any, &all);
    while (is_implied && next_element(&all)) {
        /* A NULL of a constant array lets no row pass. */
        is_implied =
            is_constant(&all.element) ? implied_by_one(wanted, &all.test) : all.list == NULL;
    }
    return is_implied;
}

static bool
is_in_list(const struct expr *list, const struct expr *given)
{
    struct comparison g;
    if (!read_comparison(given, &g) || g.sign != '=' ||
        !expr_same_values(g.value, list->args[0])) {
        return false;
    }
    for (unsigned i = 1; i < list->arg_count; i++) {
        int order;
        if (is_constant(list->args[i]) &&
            compare_constants(g.constant, list->args[i], &order) && order == 0) {
            return true;
        }
    }
    return false;
}

static bool
implied_by_one(const struct expr *wanted, const struct expr *given)
{
    if (is_same_condition(wanted, given) || comparison_implied(wanted, given)) {
        return true;
    }
    if (given->kind == EXPR_IN_LIST ? implied_by_list(wanted, given)
                                    : implied_by_array(wanted, given)) {
        return true;
    }
    switch (wanted->kind) {
    case EXPR_IS_NOT_NULL:
        return rejects_null(given, wanted->args[0]);
    case EXPR_IS_TRUE:
        return expr_same_values(wanted->args[0], given);
    case EXPR_ANY_ARRAY:
        return is_in_array(wanted, given);
    case EXPR_IN_LIST:
        return !wanted->op.negated && is_in_list(wanted, given);
    default:
        return given->kind == EXPR_IS_TRUE && expr_same_values(wanted, given->args[0]);
    }
}

static bool
implied_by_each(const struct expr *wanted, const struct expr *alternatives)
{
    bool is_implied = true;
    for (unsigned i = 0; is_implied && i < alternatives->arg_count; i++) {
        is_implied =
            expr_is_implied(wanted, (const struct expr *const *)&alternatives->args[i], 1);
    }
    return is_implied;
}

bool
expr_is_implied(const struct expr *wanted, const struct expr *const *given, unsigned count)
{
    if (wanted->kind == EXPR_AND || wanted->kind == EXPR_OR) {
        bool all = wanted->kind == EXPR_AND;
        for (unsigned i = 0; i < wanted->arg_count; i++) {
            if (expr_is_implied(wanted->args[i], given, count) != all) {
                return !all;
            }
        }
        if (all) {
            return true;
        }
    }
    for (unsigned i = 0; i < count; i++) {
        if (given[i]->kind == EXPR_OR && implied_by_each(wanted, given[i])) {
            return true;
        }
        if (given[i]->kind == EXPR_AND
                ? expr_is_implied(wanted, (const struct expr *const *)given[i]->args,
                                  given[i]->arg_count)
                : implied_by_one(wanted, given[i])) {
            return true;
        }
    }
    return false;
}

/* ---- NOT ---- */
static bool
is_logic(const struct expr *expr)
{
    return expr->kind == EXPR_AND || expr->kind == EXPR_OR || expr->kind == EXPR_NOT;
}

/* De Morgan's laws, which hold for NULL, too. */
static struct expr *
lower_nots(struct arena *arena, const struct expr *expr, bool negates)
{
    if (expr->kind == EXPR_NOT) {
        return lower_nots(arena, expr->args[0], !negates);
    }
    if (!is_logic(expr) && !negates) {
        return (struct expr *)expr;
    }
    struct expr *logic = arena_new(arena, struct expr);
    *logic = (struct expr){.kind = EXPR_NOT, .type = TYPE_BOOL, .typmod = -1, .arg_count = 1};
    if (is_logic(expr)) {
        logic->kind = (expr->kind == EXPR_AND) != negates ? EXPR_AND : EXPR_OR;
        logic->arg_count = expr->arg_count;
    }
    logic->args = arena_array(arena, struct expr *, logic->arg_count);
    for (unsigned i = 0; i < logic->arg_count; i++) {
        logic->args[i] =
            is_logic(expr) ? lower_nots(arena, expr->args[i], negates) : (struct expr *)expr;
    }
    return logic;
}

const struct expr *
expr_lower_nots(struct arena *arena, const struct expr *condition)
{
    return condition == NULL ? NULL : lower_nots(arena, condition, false);
}
