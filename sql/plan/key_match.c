/* key_match.c: what one condition says about the columns of a B-tree index.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"
#include "sql/types/cross_type.h"

#define RANGE_OF_ROW 0.005 /* between two bounds that the outer row of a loop gives */

/* Equality and order of the two types are those of the index's keys. */
static bool
types_fit(const struct type *column, const struct type *value)
{
    return cross_type_common(column, value) != NULL ||
           (type_compares_bytes(column) && type_compares_bytes(value) &&
            column->acts_as == value->acts_as);
}

static bool
is_known_before(const struct scan_request *request, const struct expr *value)
{
    return (expr__mask(value) & ~request->outer_mask) == 0 &&
           (!expr__is_volatile(value) ||
            inlined_volatility(request->pl->cx, value) != VOLATILITY_VOLATILE);
}

static bool
is_key(const struct scan_request *request, const struct expr *expr, const struct index_key *key)
{
    return plan__find_key(expr, request->range_no, key) != NULL;
}

/* As func_operator_name(). The built-in ~<~ and its kin order texts as "<" does. */
static const char *
comparison_of(const struct func *func)
{
    static const char *const of_patterns[][2] = {
        {"~<~", "<"}, {"~<=~", "<="}, {"~>=~", ">="}, {"~>~", ">"}};
    const char *sign = func_operator_sign(func);
    for (size_t i = 0; sign != NULL && sign[0] == '~' && i < ARRAY_SIZE(of_patterns); i++) {
        if (func->origin == NULL && strcmp(sign, of_patterns[i][0]) == 0) {
            return of_patterns[i][1];
        }
    }
    return func_operator_name(func);
}

/* "key sign value" */
struct key_comparison {
    char sign; /* '=', '<' or '>'; 0: the condition is none */
    bool inclusive;
    const struct expr *value;
};

static struct key_comparison
read_comparison(const struct scan_request *request, const struct expr *expr,
                const struct index_key *key)
{
    bool is_binary = expr->kind == EXPR_FUNC && expr->arg_count == 2;
    const char *name = is_binary ? comparison_of(expr->op.func) : NULL;
    for (unsigned i = 0; name != NULL && i < 2; i++) {
        const struct expr *value = expr->args[1 - i];
        if (is_key(request, expr->args[i], key) && types_fit(key->type, value->type) &&
            is_known_before(request, value)) {
            struct key_comparison found = {name[0], name[0] == '=' || name[1] == '=', value};
            if (i == 1 && name[0] != '=') {
                found.sign = name[0] == '<' ? '>' : '<';
            }
            return found;
        }
    }
    return (struct key_comparison){0};
}

bool
key_match__equal(const struct scan_request *request, const struct expr *expr,
                 const struct index_key *key, const struct expr **value_out)
{
    struct key_comparison comparison = read_comparison(request, expr, key);
    *value_out = comparison.value;
    if (comparison.sign != 0) {
        return comparison.sign == '=' &&
               !cross_type_is_ambiguous(key->type, comparison.value->type);
    }
    if (expr->kind == EXPR_IS_NULL) {
        return is_key(request, expr->args[0], key);
    }
    return key->type == TYPE_BOOL && is_key(request, expr__truth_test(expr, value_out), key);
}

bool
key_match__list(const struct scan_request *request, const struct expr *expr,
                const struct index_key *key)
{
    bool is_list = expr->kind == EXPR_IN_LIST || expr->kind == EXPR_ANY_ARRAY;
    if (!is_list || expr->op.negated || !is_key(request, expr->args[0], key)) {
        return false;
    }
    const char *name = func_operator_name(expr->op.func);
    bool fits = name != NULL && strcmp(name, "=") == 0;
    for (unsigned i = 1; fits && i < expr->arg_count; i++) {
        const struct type *type = expr->args[i]->type;
        type = expr->kind == EXPR_ANY_ARRAY ? type->element_type : type;
        fits = types_fit(key->type, type) && !cross_type_is_ambiguous(key->type, type) &&
               is_known_before(request, expr->args[i]);
    }
    return fits;
}

const struct expr *
key_match__as_list(const struct scan_request *request, const struct expr *expr,
                   const struct index_key *key)
{
    if (expr->kind != EXPR_OR) {
        return key_match__list(request, expr, key) ? expr : NULL;
    }
    const struct expr *first = expr->args[0];
    if (read_comparison(request, first, key).sign != '=') {
        return NULL;
    }
    struct arena *arena = request->pl->cx->arena;
    struct expr *list = arena_new(arena, struct expr);
    *list = *first;
    list->kind = EXPR_IN_LIST;
    list->arg_count = expr->arg_count + 1;
    list->args = arena_array(arena, struct expr *, list->arg_count);
    list->args[0] = first->args[!is_key(request, first->args[0], key)];
    for (unsigned i = 0; i < expr->arg_count; i++) {
        const struct key_comparison arm = read_comparison(request, expr->args[i], key);
        list->args[i + 1] = (struct expr *)arm.value;
        if (arm.sign != '=' || arm.value->type != list->args[1]->type) {
            return NULL;
        }
    }
    return key_match__list(request, list, key) ? list : NULL;
}

/* Returns the only key for which "key + 1 = value" can hold, or NULL. */
static const struct expr *
solve_for_key(const struct scan_request *request, const struct expr *expr,
              const struct index_key *key)
{
    for (unsigned i = 0; type_is_integer(key->type) && plan__is_hashable(expr) && i < 2; i++) {
        const struct expr *operand = expr__as_shifted(expr->args[i]).operand;
        if (operand != NULL && is_key(request, operand, key) &&
            is_known_before(request, expr->args[1 - i])) {
            return expr__solve(request->pl->cx->arena, expr, i);
        }
    }
    return NULL;
}

/* "=" and name LIKE 'abc%' bound the key on both sides. */
static struct key_comparison
read_side(const struct scan_request *request, const struct expr *expr,
          const struct index_key *key, char side)
{
    struct key_comparison comparison = read_comparison(request, expr, key);
    if (comparison.sign == side || comparison.sign == '=') {
        return comparison;
    }
    const struct expr *solved = solve_for_key(request, expr, key);
    if (solved != NULL) {
        return (struct key_comparison){'=', true, solved};
    }
    struct prefix_range range;
    bool is_prefix = expr->kind == EXPR_FUNC && expr->arg_count == 2 &&
                     type_is_text(key->type) && type_compares_bytes(key->type) &&
                     is_key(request, expr->args[0], key) &&
                     plan__prefix_range(request->pl, expr, &range);
    return is_prefix ? (struct key_comparison){side, side == '>',
                                               side == '>' ? range.low : range.high}
                     : (struct key_comparison){0};
}

bool
key_match__bound(const struct scan_request *request, const struct expr *expr,
                 const struct index_key *key)
{
    return read_side(request, expr, key, '>').sign != 0 ||
           read_side(request, expr, key, '<').sign != 0;
}

const struct expr *
key_match__low_bound(const struct scan_request *request, const struct expr *expr,
                     const struct index_key *key)
{
    return read_side(request, expr, key, '>').value;
}

/* A row comparison gives as many values as its fields follow the index in one direction: with
 * an index on (a, c), (a, b) > (1, 2) gives a >= 1. */
bool
key_match__side(const struct scan_request *request, const struct expr *expr,
                const struct index_keys *keys, unsigned first, char side, struct key_side *out)
{
    const struct index_definition *index = &keys->index->storage;
    out->count = 0;
    for (unsigned no = first; expr != NULL && no < index->column_count; no++) {
        bool is_row = expr__is_row_order(expr);
        struct key_comparison comparison =
            read_side(request, is_row ? expr->args[2] : expr, &keys->columns[no], side);
        if (comparison.sign == 0 ||
            index->columns[no].descending != index->columns[first].descending) {
            break;
        }
        out->values[out->count++] = comparison.value;
        out->inclusive = is_row || comparison.inclusive;
        expr = is_row ? expr->args[1] : NULL;
    }
    return out->count > 0;
}

double
key_match__range_share(const struct scan_request *request, const struct expr *low,
                       const struct expr *high)
{
    if (low == NULL || high == NULL || low == high) { /* LIKE and "=" are both */
        const struct expr *only = low != NULL ? low : high;
        return only != NULL ? plan__selectivity(request->pl, only) : 1;
    }
    return (expr__mask(low) & request->outer_mask) != 0 &&
                   (expr__mask(high) & request->outer_mask) != 0
               ? RANGE_OF_ROW
               : plan__share_between(request->pl, low, high);
}

enum status
key_match__side_scalars(const struct scan_request *request, const struct expr *expr,
                        const struct index_keys *keys, unsigned first, char side,
                        struct index_side *out)
{
    static const struct layout no_columns = {0};
    struct key_side found;
    if (!key_match__side(request, expr, keys, first, side, &found)) {
        return STATUS_OK;
    }
    out->count = found.count;
    out->inclusive = found.inclusive;
    out->values = arena_array(request->pl->cx->arena, struct px *, found.count);
    for (unsigned i = 0; i < found.count; i++) {
        TRY(plan__scalar(request->pl, found.values[i], &no_columns, &out->values[i]));
    }
    return STATUS_OK;
}

enum status
key_match__list_scalar(const struct scan_request *request, const struct expr *expr,
                       const struct index_key *key, struct px **px_out)
{
    /* the key itself is not looked at: give it a slot that nobody reads */
    expr = expr->kind == EXPR_OR ? key_match__as_list(request, expr, key) : expr;
    struct layout layout = {0};
    layout__add(
        request->pl, &layout,
        (struct slot_ref){.range_no = RANGE_NO_EXPR,
                          .expr = plan__find_key(expr->args[0], request->range_no, key)});
    return plan__scalar(request->pl, expr, &layout, px_out);
}
