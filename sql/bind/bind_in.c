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
resolve_list_operator(struct binder *b, const struct ast_expr *ast,
                      const struct type **common_io, struct func_match *match_out)
{
    struct expr common = {.type = *common_io}, *pair[] = {&common, &common};
    bool is_member = common.type->extras != NULL;
    TRY(is_member ? bind__member_operator(b, NULL, "=", pair, ast->position, match_out)
                  : STATUS_OK);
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

/* Returns TYPE_INVALID if there is none, or if the list has one value. */
static const struct type *
common_type_of(struct binder *b, struct expr *const *args, unsigned count)
{
    const struct type **types = arena_array(b->arena, const struct type *, count);
    for (unsigned i = 0; i < count; i++) {
        types[i] = args[i]->type;
    }
    const struct type *common = TYPE_INVALID;
    bool is_plain =
        count > 2 && type_common(types, count, "IN types", &common, NULL) == STATUS_OK;
    return is_plain && common != TYPE_UNKNOWN ? common : TYPE_INVALID;
}

/* A date may be beyond all timestamps: it can be compared with them, but not cast. */
static bool
is_date_among_timestamps(const struct expr *left, const struct type *common)
{
    return left->type == TYPE_DATE && common != TYPE_DATE && common != TYPE_INVALID;
}

/* args[0] IN (args[1] ..), compared in their common type if they have one. */
static enum status
in_common_type(struct binder *b, struct expr **args, unsigned count, const struct ast_expr *ast,
               struct expr **expr_out)
{
    const struct type *common = common_type_of(b, args, count);
    if (common == TYPE_INVALID || is_date_among_timestamps(args[0], common)) {
        return in_as_comparisons(b, args, count, ast, expr_out);
    }
    struct func_match match = {0};
    /* An integer or a numeric is compared with a float4 as float8, and is not rounded. The
     * list is rounded by explicit casts, because the text of a view keeps only those. */
    const struct type *left = type_without_domain(args[0]->type);
    bool widens = common == TYPE_FLOAT4 && left != common && left != TYPE_UNKNOWN;
    for (unsigned i = 1; widens && i < count; i++) {
        TRY(bind__coerce(b, args[i], common, -1, CAST_EXPLICIT, ast->position, &args[i]));
    }
    common = widens ? TYPE_FLOAT8 : common;
    TRY(resolve_list_operator(b, ast, &common, &match));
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

static struct expr *
copy_of(struct binder *b, const struct expr *expr)
{
    struct expr *copy = arena_new(b->arena, struct expr);
    *copy = *expr;
    return copy;
}

/* Both parts begin with args[0]. As in PostgreSQL, a value that reads a column has a comparison
 * of its own. The others are a list with a common type, if they are at least two. */
struct in_parts {
    struct expr **listed, **compared;
    unsigned listed_count, compared_count;
};

static struct in_parts
split_values(struct binder *b, struct expr *const *args, unsigned count)
{
    struct in_parts parts = {arena_array(b->arena, struct expr *, count),
                             arena_array(b->arena, struct expr *, count), 1, 1};
    parts.listed[0] = parts.compared[0] = args[0];
    for (unsigned i = 1; i < count; i++) {
        if (reads_own_column(args[i])) {
            parts.compared[parts.compared_count++] = args[i];
        } else {
            parts.listed[parts.listed_count++] = args[i];
        }
    }
    if (parts.listed_count <= 2) {
        memcpy(parts.compared, args, count * sizeof(*args));
        parts.compared_count = count;
        parts.listed_count = 1;
    }
    return parts;
}

/* As in PostgreSQL's array, a value without a type gets the common one, not the operator's. */
static enum status
in_listed(struct binder *b, const struct in_parts *parts, const struct ast_expr *ast,
          struct expr **expr_out)
{
    struct expr **args = parts->listed;
    const struct type *common = common_type_of(b, args, parts->listed_count);
    const bool types_literals = is_date_among_timestamps(args[0], common);
    for (unsigned i = 1; common != TYPE_INVALID && i < parts->listed_count; i++) {
        if (bind__is_open_param(b, args[i]) && args[0]->type->base == NULL) {
            bind__note_domain(b, args[i]->param_no, args[0]->type); /* an array of one */
        }
        if (args[i]->type == TYPE_UNKNOWN && (types_literals || args[i]->kind == EXPR_PARAM)) {
            TRY(bind__coerce(b, args[i], common, -1, CAST_IMPLICIT, ast->position, &args[i]));
        }
    }
    return in_common_type(b, args, parts->listed_count, ast, expr_out);
}

static enum status
in_two_parts(struct binder *b, struct expr *const *args, unsigned count,
             const struct ast_expr *ast, struct expr **expr_out)
{
    const struct in_parts parts = split_values(b, args, count);
    if (parts.listed_count == 1) {
        return in_as_comparisons(b, parts.compared, count, ast, expr_out);
    }
    if (parts.compared_count == 1) {
        return in_listed(b, &parts, ast, expr_out);
    }
    struct expr *list = NULL, *comparisons = NULL;
    TRY(bind__repeat(b, args[0], 1));
    TRY(in_listed(b, &parts, ast, &list));
    TRY(in_as_comparisons(b, parts.compared, parts.compared_count, ast, &comparisons));
    *expr_out = bind__logic(b, ast->op.negated ? EXPR_AND : EXPR_OR, list, comparisons);
    return STATUS_OK;
}

/* Gives the parameters PostgreSQL's types, and leaves `args` as they are. There the list types
 * args[0] for all comparisons. Without one, each of them must deduce the same type. */
static enum status
deduce_params(const struct binder *b, struct expr *const *args, unsigned count,
              const struct ast_expr *ast)
{
    struct binder trial = *b;
    struct expr **copies = arena_array(b->arena, struct expr *, count), *ignored;
    for (unsigned i = 0; i < count; i++) {
        copies[i] = copy_of(&trial, args[i]);
    }
    const struct in_parts parts = split_values(&trial, copies, count);
    TRY(parts.listed_count == 1 ? STATUS_OK : in_listed(&trial, &parts, ast, &ignored));
    for (unsigned i = 1; i < parts.compared_count; i++) {
        TRY(bind__operator(&trial, NULL, ast->op.negated ? "<>" : "=",
                           copy_of(&trial, copies[0]), parts.compared[i], ast->position,
                           &ignored));
    }
    return STATUS_OK;
}

static bool
is_about_types_or_values(const struct diag *diag)
{
    return diag != NULL &&
           (strncmp(diag->sqlstate, "42", 2) == 0 || strncmp(diag->sqlstate, "22", 2) == 0);
}

/* Returns TYPE_INVALID if release 0.6.0 had no one type for all parameters of the list. */
static const struct type *
param_type_of_0_6_0(struct binder *b, struct expr *const *args, unsigned count)
{
    const struct type *common = common_type_of(b, args, count);
    return is_date_among_timestamps(args[0], common) ? TYPE_DATE
           : common == TYPE_VARCHAR                  ? TYPE_TEXT
                                                     : common;
}

/* A parameter keeps the type of release 0.6.0 if the statement is invalid with PostgreSQL's.
 * Otherwise that type is noted for the values that suit only it. */
static enum status
type_params(struct binder *b, struct expr **args, unsigned count, const struct ast_expr *ast)
{
    struct expr ***open = arena_array(b->arena, struct expr **, count);
    unsigned open_count = 0;
    for (unsigned i = 0; i < count; i++) {
        if (bind__is_open_param(b, args[i])) {
            open[open_count++] = &args[i];
        }
    }
    const struct type *former =
        open_count == 0 ? TYPE_INVALID : param_type_of_0_6_0(b, args, count);
    if (former == TYPE_INVALID) {
        return STATUS_OK;
    }
    const enum status status =
        b->reading == READING_AS_0_6_0 ? STATUS_OK : deduce_params(b, args, count, ast);
    if (status != STATUS_OK) {
        TRY(is_about_types_or_values(b->cx->diag) ? STATUS_OK : status);
        diag_clear(b->cx->diag);
    }
    for (unsigned i = 0; i < open_count; i++) {
        const unsigned no = (*open[i])->param_no;
        const struct type **type = &b->params->types[no - 1];
        *type = status == STATUS_OK && b->reading != READING_AS_0_6_0 ? *type : former;
        if (*type != former) {
            bind__note_former_type(b, no, former);
        }
        TRY(bind__coerce(b, *open[i], *type, -1, CAST_IMPLICIT, ast->position, open[i]));
    }
    return STATUS_OK;
}

/* What PostgreSQL refuses may be valid in the common type, as it was in release 0.6.0. */
static enum status
in_as_postgres(struct binder *b, struct expr **args, unsigned count, const struct ast_expr *ast,
               struct expr **expr_out)
{
    /* PostgreSQL has no array of arrays, so each comparison types a literal by itself. */
    const struct type *common = common_type_of(b, args, count);
    if (args[0]->type == TYPE_UNKNOWN && args[0]->kind != EXPR_PARAM &&
        common != TYPE_INVALID && type_is_array(common)) {
        return in_as_comparisons(b, args, count, ast, expr_out);
    }
    TRY(type_params(b, args, count, ast));
    if (is_one_family(args, count)) {
        return in_common_type(b, args, count, ast, expr_out);
    }
    const enum status status = in_two_parts(b, args, count, ast, expr_out);
    if (status == STATUS_OK || !is_about_types_or_values(b->cx->diag)) {
        return status;
    }
    struct diag *first = arena_new(b->arena, struct diag);
    *first = *b->cx->diag;
    diag_clear(b->cx->diag);
    if (in_common_type(b, args, count, ast, expr_out) == STATUS_OK) {
        return STATUS_OK;
    }
    *b->cx->diag = *first;
    return status;
}

/* ---- operators of users ---- */

/* An operator that is missing is left to the rules above, which accept more. */
static enum status
note_user_operator(struct binder *b, const struct comparison *how, struct expr *left,
                   struct expr *right, bool *found_io)
{
    const struct user_function *own = NULL;
    const enum status status = bind__comparing_operator(b, how, left, right, &own);
    if (status != STATUS_OK) {
        TRY(is_about_types_or_values(b->cx->diag) ? STATUS_OK : status);
        diag_clear(b->cx->diag);
    }
    *found_io |= own != NULL;
    return STATUS_OK;
}

/* x = ANY (ARRAY[..]), or x <> ALL (ARRAY[..]). */
static enum status
in_array(struct binder *b, const struct comparison *how, const struct in_parts *parts,
         const struct type *common, bool negated, struct expr **expr_out)
{
    const struct ast_expr ast = {.kind = negated ? AST_ALL_ARRAY : AST_ANY_ARRAY,
                                 .position = how->position,
                                 .op.name = how->name};
    struct expr *array = bind__new(b, EXPR_ARRAY, common->array_type, how->position);
    array->arg_count = parts->listed_count - 1;
    array->args = parts->listed + 1;
    for (unsigned i = 0; i < array->arg_count; i++) {
        TRY(bind__coerce(b, array->args[i], common, -1, CAST_IMPLICIT, how->position,
                         &array->args[i]));
    }
    TRY(bind__merge_collations(b, array));
    TRY(bind__any_of_array(b, how->scope, &ast, parts->listed[0], array, expr_out));
    return bind__merge_collations(b, *expr_out);
}

/* Only PostgreSQL's rules count here, because they decide which operators are called and how
 * often args[0] is computed. *expr_out NULL: they find no operator of a user. */
static enum status
in_by_user_operators(struct binder *b, const struct comparison *how, struct expr **args,
                     unsigned count, bool negated, struct expr **expr_out)
{
    struct in_parts parts = split_values(b, args, count);
    const struct type *common = common_type_of(b, parts.listed, parts.listed_count);
    const bool has_array =
        common != TYPE_INVALID && common != TYPE_RECORD && common->array_type != TYPE_INVALID;
    bool found = false;
    if (has_array) {
        TRY(note_user_operator(b, how, args[0], &(struct expr){.type = common}, &found));
    } else {
        parts.compared = args;
        parts.compared_count = count;
    }
    for (unsigned i = 1; !found && i < parts.compared_count; i++) {
        TRY(note_user_operator(b, how, args[0], parts.compared[i], &found));
    }
    if (!found) {
        return STATUS_OK;
    }
    struct logic_list all = {.kind = negated ? EXPR_AND : EXPR_OR};
    struct expr *one = NULL;
    TRY(bind__repeat(b, args[0], parts.compared_count + has_array - 2));
    TRY(has_array ? in_array(b, how, &parts, common, negated, &one) : STATUS_OK);
    logic_list_add(&all, b->arena, one);
    for (unsigned i = 1; i < parts.compared_count; i++) {
        TRY(bind__compare(b, how, args[0], parts.compared[i], &one));
        logic_list_add(&all, b->arena, one);
    }
    *expr_out = all.expr;
    return STATUS_OK;
}

/* A stored text has IN only where the list had a common type when the definition was made, and
 * an index may depend on that. */
enum status
bind__in_values(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct expr **expr_out)
{
    const unsigned count = ast->args.count;
    struct expr **args = arena_array(b->arena, struct expr *, count);
    for (unsigned i = 0; i < count; i++) {
        TRY(bind__expr(b, scope, ast->args.items[i], &args[i]));
    }
    const struct comparison how = {scope, NULL, ast->op.negated ? "<>" : "=", ast->position,
                                   "IN"};
    const struct function_search search = {.name = how.name, .of_operators = true};
    struct user_function *of_users = NULL;
    *expr_out = NULL;
    TRY(b->no_positions ? STATUS_OK : user_functions_find(b->cx, &search, &of_users));
    TRY(of_users != NULL ? in_by_user_operators(b, &how, args, count, ast->op.negated, expr_out)
                         : STATUS_OK);
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    return bind__is_stored_text(b) || b->seeks_0_6_0_index
               ? in_common_type(b, args, count, ast, expr_out)
               : in_as_postgres(b, args, count, ast, expr_out);
}
