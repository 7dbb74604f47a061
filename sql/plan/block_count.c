/* block_count.c: pg_relation_size() divided by the size of a block.
 *
 * That quotient is how programs find the end of a table's ctids, which can lie beyond its
 * stored bytes (sql/catalog/objects/ctid_blocks.h). So the call gets to see its divisor, and
 * covers the ctids if that is a block. Any other use of the call gives the stored bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define RELATION_SIZE_OID 2325U
#define FORK_SIZE_OID 2332U

static bool
is_operator(const struct expr *expr, const char *sign)
{
    const char *name = expr->kind == EXPR_FUNC && expr->arg_count == 2
                           ? func_operator_sign(expr->op.func)
                           : NULL;
    return name != NULL && strcmp(name, sign) == 0;
}

/* The dividend may be cast, and rounded up as in (size + 8191) / 8192. */
static bool
passes_size_on(const struct expr *expr)
{
    return expr->kind == EXPR_CAST || is_operator(expr, "+") || is_operator(expr, "-");
}

static bool
is_size_call(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC &&
           (expr->op.func->oid == RELATION_SIZE_OID || expr->op.func->oid == FORK_SIZE_OID);
}

/* A copy of the path from `expr` down to the call, which is wrapped. */
static struct expr *
wrap_call(struct arena *arena, const struct expr *expr, const struct expr *call,
          const struct expr *divisor)
{
    struct expr *copy = arena_new(arena, struct expr);
    *copy = *expr;
    if (expr != call) {
        copy->args = arena_array(arena, struct expr *, expr->arg_count);
        memcpy(copy->args, expr->args, expr->arg_count * sizeof(*copy->args));
        copy->args[0] = wrap_call(arena, expr->args[0], call, divisor);
        return copy;
    }
    copy->op.func = func_behind_syntax("size_to_divide");
    copy->arg_count = 3;
    copy->args = arena_array(arena, struct expr *, copy->arg_count);
    copy->args[0] = expr__duplicate(arena, call);
    copy->args[1] = expr__duplicate(arena, call->args[0]);
    copy->args[2] = expr__duplicate(arena, divisor);
    return copy;
}

const struct expr *
plan__count_blocks(struct planner *pl, const struct expr *expr, const struct layout *layout)
{
    if (!is_operator(expr, "/")) {
        return expr;
    }
    const struct expr *call = expr->args[0], *divisor = expr->args[1];
    while (passes_size_on(call) && layout__find_expr(layout, call) < 0) {
        call = call->args[0];
    }
    /* The relation and the divisor are computed twice. A grouped size has lost its relation. */
    return is_size_call(call) && layout__find_expr(layout, call) < 0 &&
                   !expr__is_volatile(call->args[0]) && !expr__is_volatile(divisor)
               ? wrap_call(pl->cx->arena, expr, call, divisor)
               : expr;
}
