/* bind_in.c: a single value IN a list of values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/tree_walk.h"

static enum status
in_as_comparisons(struct binder *b, struct expr **args, unsigned count,
                  const struct ast_expr *ast, struct expr **expr_out)
{
    bool negated = ast->op.negated;
    struct expr *all = bind__new(b, negated ? EXPR_AND : EXPR_OR, TYPE_BOOL, ast->position);
    TRY(bind__repeat(b, args[0], count - 2));
    all->arg_count = count - 1;
    all->args = arena_array(b->arena, struct expr *, count - 1);
    for (unsigned i = 1; i < count; i++) {
        TRY(bind__operator(b, NULL, negated ? "<>" : "=", args[0], args[i], ast->position,
                           &all->args[i - 1]));
    }
    *expr_out = count == 2 ? all->args[0] : all;
    return STATUS_OK;
}

/* The "=" of an IN list. Where the search path does not lead to the operator of an extension's
 * type, the list gets the type of the operator that is found. */
static enum status
resolve_list_operator(struct binder *b, const struct ast_expr *ast, struct expr *const *args,
                      const struct type **common_io, struct func_match *match_out)
{
    struct expr common = {.type = *common_io}, *pair[] = {&common, &common};
    bool is_member = common.type->extras != NULL;
    TRY(bind__member_operator(b, NULL, ast->op.negated && !is_member ? "<>" : "=",
                              is_member ? pair : args, ast->position, match_out));
    if (is_member && match_out->func != NULL) {
        return STATUS_OK;
    }
    enum status status =
        operator_resolve("=", FUNC_TYPES(common.type, common.type), 2, match_out, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, ast->position, status);
    }
    *common_io = is_member ? match_out->arg_types[0] : common.type;
    return STATUS_OK;
}

/* args[0] IN (args[1] ..), compared in their common type if they have one. */
static enum status
in_common_type(struct binder *b, struct expr **args, unsigned count, const struct ast_expr *ast,
               struct expr **expr_out)
{
    const struct type **types = arena_array(b->arena, const struct type *, count);
    for (unsigned i = 0; i < count; i++) {
        types[i] = args[i]->type;
    }
    const struct type *common = TYPE_INVALID;
    bool is_plain =
        count > 2 && type_common(types, count, "IN types", &common, NULL) == STATUS_OK;
    /* A date may be beyond all timestamps: it can be compared with them, but not cast. */
    if (!is_plain || common == TYPE_UNKNOWN || (types[0] == TYPE_DATE && common != TYPE_DATE)) {
        return in_as_comparisons(b, args, count, ast, expr_out);
    }
    struct func_match match = {0};
    /* An integer or a numeric is compared with a float4 as float8, and is not rounded. The
     * list is rounded by explicit casts, because the text of a view keeps only those. */
    const struct type *left = type_without_domain(types[0]);
    bool widens = common == TYPE_FLOAT4 && left != common && left != TYPE_UNKNOWN;
    for (unsigned i = 1; widens && i < count; i++) {
        TRY(bind__coerce(b, args[i], common, -1, CAST_EXPLICIT, ast->position, &args[i]));
    }
    common = widens ? TYPE_FLOAT8 : common;
    TRY(resolve_list_operator(b, ast, args, &common, &match));
    for (unsigned i = 0; i < count; i++) {
        /* A literal is read as the common type, such as regclass, not as the operator's. */
        if (i > 0 && args[i]->type == TYPE_UNKNOWN && common->category != 'S') {
            TRY(bind__coerce(b, args[i], common, -1, CAST_IMPLICIT, ast->position, &args[i]));
        }
        TRY(bind__coerce(b, args[i], match.arg_types[i == 0 ? 0 : 1], -1, CAST_IMPLICIT,
                         ast->position, &args[i]));
    }
    TRY(bind__check_inner_comparison(b, match.func->name, args[0]));
    struct expr *expr =
        bind__new(b, EXPR_IN_LIST, TYPE_BOOL, bind__leftmost(ast->position, count, args));
    expr->op.func = match.func;
    expr->op.negated = ast->op.negated;
    expr->op.list_type = common;
    expr->arg_count = count;
    expr->args = args;
    *expr_out = expr;
    return STATUS_OK;
}

/* expr_visit_fn */
static void
find_own_column(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= expr->kind == EXPR_COLUMN && expr->column.level == depth;
}

static bool
reads_own_column(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, find_own_column, &found);
    return found;
}

/* Types of one family are equal in their common type exactly if their own "=" says so. */
static const struct type *
family_of(const struct type *type)
{
    type = type_without_domain(type);
    return type_is_integer(type) ? TYPE_NUMERIC : type == TYPE_VARCHAR ? TYPE_TEXT : type;
}

static bool
is_one_family(struct expr *const *args, unsigned count)
{
    const struct type *family = family_of(args[0]->type);
    const struct type *of_literal = family == TYPE_UNKNOWN ? TYPE_TEXT : family;
    bool is_one = true;
    for (unsigned i = 1; is_one && i < count; i++) {
        const struct type *own =
            args[i]->type == TYPE_UNKNOWN ? of_literal : family_of(args[i]->type);
        family = family == TYPE_UNKNOWN ? own : family;
        is_one = own == family;
    }
    return is_one;
}

/* As in PostgreSQL, a value that reads a column has a comparison of its own, and only the
 * others get a common type. */
static enum status
in_with_columns(struct binder *b, struct expr **args, unsigned count,
                const struct ast_expr *ast, struct expr **expr_out)
{
    struct expr **others = arena_array(b->arena, struct expr *, count);
    struct expr **columns = arena_array(b->arena, struct expr *, count);
    unsigned other_count = 1, column_count = 1;
    others[0] = columns[0] = args[0];
    for (unsigned i = 1; i < count; i++) {
        if (reads_own_column(args[i])) {
            columns[column_count++] = args[i];
        } else {
            others[other_count++] = args[i];
        }
    }
    if (column_count == 1 || other_count <= 2) {
        return column_count == 1 ? in_common_type(b, args, count, ast, expr_out)
                                 : in_as_comparisons(b, args, count, ast, expr_out);
    }
    struct expr *list = NULL, *comparisons = NULL;
    TRY(bind__repeat(b, args[0], 1));
    TRY(in_as_comparisons(b, columns, column_count, ast, &comparisons));
    TRY(in_common_type(b, others, other_count, ast, &list));
    *expr_out = bind__logic(b, ast->op.negated ? EXPR_AND : EXPR_OR, list, comparisons);
    return STATUS_OK;
}

/* A stored text has IN only where the list had a common type when the definition was made, and
 * an index may depend on that. A parameter without a type gets the common one, as in 0.6.0. */
enum status
bind__in_values(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct expr **expr_out)
{
    const unsigned count = ast->args.count;
    struct expr **args = arena_array(b->arena, struct expr *, count);
    for (unsigned i = 0; i < count; i++) {
        TRY(bind__expr(b, scope, ast->args.items[i], &args[i]));
    }
    const bool lacks_type = args[0]->type == TYPE_UNKNOWN && args[0]->kind != EXPR_CONST;
    return bind__is_stored_text(b) || lacks_type || is_one_family(args, count)
               ? in_common_type(b, args, count, ast, expr_out)
               : in_with_columns(b, args, count, ast, expr_out);
}
