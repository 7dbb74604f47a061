/* prefix.c: name LIKE 'abc%' and name ^@ 'abc' as a range: all texts from 'abc' up to 'abd',
 * and not that itself. Keys are in the order of their bytes, so this holds for every text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

#define STARTS_WITH_OID 3696U

/* *is_literal_out: no character of it is special. */
static const struct expr *
pattern_of(const struct expr *expr, bool *is_literal_out)
{
    if (expr->kind != EXPR_FUNC || expr->arg_count != 2) {
        return NULL;
    }
    const char *sign = func_operator_sign(expr->op.func);
    *is_literal_out =
        expr->op.func->oid == STARTS_WITH_OID || (sign != NULL && strcmp(sign, "^@") == 0);
    if ((!*is_literal_out && (sign == NULL || strcmp(sign, "~~") != 0)) ||
        !type_is_text(expr->args[0]->type) || expr->args[0]->type == TYPE_BPCHAR ||
        expr->op.func->origin != NULL) {
        return NULL;
    }
    const struct expr *pattern = expr->args[1];
    return pattern->kind == EXPR_CONST && !pattern->constant.is_null ? pattern : NULL;
}

static struct expr *
text_constant(struct planner *pl, struct slice bytes)
{
    struct expr *expr = arena_new(pl->cx->arena, struct expr);
    *expr = (struct expr){.kind = EXPR_CONST, .type = TYPE_TEXT, .typmod = -1};
    expr->constant.bytes = bytes;
    return expr;
}

bool
plan__prefix_range(struct planner *pl, const struct expr *expr, struct prefix_range *out)
{
    bool is_literal = false;
    const struct expr *pattern = pattern_of(expr, &is_literal);
    if (pattern == NULL) {
        return false;
    }
    struct slice from = pattern->constant.bytes;
    uint8_t *low = arena_alloc(pl->cx->arena, from.size + 1);
    size_t size = 0;
    for (size_t i = 0;
         i < from.size && (is_literal || (from.data[i] != '%' && from.data[i] != '_')); i++) {
        i += !is_literal && from.data[i] == '\\' && i + 1 < from.size;
        low[size++] = from.data[i];
    }
    if (size == 0) {
        return false;
    }
    uint8_t *high = arena_alloc(pl->cx->arena, size);
    memcpy(high, low, size);
    high[size - 1]++; /* no byte of a text is 255 */
    *out = (struct prefix_range){.low = text_constant(pl, slice_make(low, size)),
                                 .high = text_constant(pl, slice_make(high, size))};
    return true;
}
