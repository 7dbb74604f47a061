/* bind_func.c: calls: functions, set functions, CURRENT_TIMESTAMP and its like; and
 * the name that a result column gets from its expression.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/base_type.h"
#include "sql/types/postgres_names.h"

const char *
bind__clause_name(enum clause clause)
{
    static const char *const names[CLAUSE_COUNT] = {
        [CLAUSE_TARGETS] = "SELECT",
        [CLAUSE_WHERE] = "WHERE",
        [CLAUSE_ON] = "JOIN conditions",
        [CLAUSE_FROM] = "functions in FROM",
        [CLAUSE_GROUP_BY] = "GROUP BY",
        [CLAUSE_HAVING] = "HAVING",
        [CLAUSE_ORDER_BY] = "ORDER BY",
        [CLAUSE_LIMIT] = "LIMIT",
        [CLAUSE_OFFSET] = "OFFSET",
        [CLAUSE_VALUES] = "VALUES",
        [CLAUSE_SET] = "UPDATE",
        [CLAUSE_RETURNING] = "RETURNING",
        [CLAUSE_DEFAULT] = "DEFAULT expressions",
        [CLAUSE_TABLE_EXPR] = "index expressions",
        [CLAUSE_PARTITION_KEY] = "partition key expressions",
        [CLAUSE_PARTITION_BOUND] = "partition bound",
        [CLAUSE_INDEX_WHERE] = "index predicates",
        [CLAUSE_CHECK] = "check constraints",
        [CLAUSE_GENERATED] = "column generation expressions",
        [CLAUSE_TRANSFORM] = "transform expressions",
        [CLAUSE_AGGREGATE] = "aggregate functions",
        [CLAUSE_WINDOW] = "window definitions",
        [CLAUSE_WINDOW_CALL] = "window function calls",
        [CLAUSE_FRAME] = "window frames",
        [CLAUSE_FILTER] = "FILTER",
        [CLAUSE_COPY_WHERE] = "COPY FROM WHERE conditions",
        [CLAUSE_MERGE_WHEN] = "MERGE WHEN conditions",
        [CLAUSE_CALL] = "CALL arguments",
        [CLAUSE_EXECUTE] = "EXECUTE parameters",
    };
    return names[clause];
}

/* Built-in functions are in pg_catalog, but for one that information_schema's views are made
 * with and that clients call. */
static enum status
check_schema(struct binder *b, struct scope *scope, const struct ast_expr *ast)
{
    const char *schema = ast->op.schema;
    bool is_other = strcmp(ast->op.name, "_pg_expandarray") == 0;
    if (schema == NULL ? !is_other
                       : strcmp(schema, is_other ? "information_schema" : "pg_catalog") == 0) {
        return STATUS_OK;
    }
    const struct type *constructed;
    TRY(bind__constructed_type(b, ast, &constructed));
    if (constructed != NULL) {
        return STATUS_OK;
    }
    uint32_t schema_id = SCHEMA_PG_CATALOG;
    TRY(schema == NULL ? STATUS_OK : catalog_schema_id(b->cx, schema, &schema_id));
    bool is_shown;
    TRY(catalog_shows_built_in(b->cx, schema_id, ast->op.name, &is_shown));
    if (is_shown) {
        return STATUS_OK;
    }
    enum status status;
    if (!is_other && postgres_has(POSTGRES_FUNCTION, schema, ast->op.name)) {
        status = postgres_refuse("function", ast->op.name, b->cx->diag);
    } else if (ast->args.count == 1 &&
               postgres_has(POSTGRES_TYPE, schema, ast->op.name + (ast->op.name[0] == '_'))) {
        status = postgres_refuse("type", ast->op.name, b->cx->diag); /* the call is a cast */
    } else if (schema_id != 0) {
        return bind__no_such_function(b, scope, ast);
    } else {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_SCHEMA_NAME,
                           "schema \"%s\" does not exist", schema);
    }
    return bind__fail_at(b, ast->position, status);
}

enum status
bind__args(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct expr **args)
{
    for (unsigned i = 0; i < ast->args.count; i++) {
        TRY(bind__expr(b, scope, ast->args.items[i], &args[i]));
    }
    return STATUS_OK;
}

static bool
is_cast_name(const struct ast_expr *ast, const struct type *type)
{
    return type != NULL && !type_is_shell(type) && !type_is_row(type) &&
           strcmp(type->name, ast->op.name) == 0;
}

/* text(x), int4(x): a type's name called like a function is a cast. */
static enum status
try_cast_call(struct binder *b, const struct ast_expr *ast, struct expr *arg,
              struct expr **expr_out)
{
    const struct type *info = NULL;
    for (unsigned i = 0; i < arg->type->field_count; i++) { /* name(row) is (row).name */
        if (strcmp(arg->type->fields[i].name, ast->op.name) == 0) {
            *expr_out = bind__composite_field(b, arg, i);
            return STATUS_OK;
        }
    }
    TRY(catalog_find_permanent_type(b->cx, NULL, ast->op.name, &info));
    if (info == NULL && postgres_has(POSTGRES_TYPE, ast->op.schema, ast->op.name)) {
        return bind__fail_at(b, ast->position,
                             postgres_refuse("type", ast->op.name, b->cx->diag));
    }
    if (!is_cast_name(ast, info) || type_is_row(arg->type)) {
        return STATUS_OK;
    }
    return bind__try_coerce(b, arg, info, -1, CAST_EXPLICIT, expr_out);
}

/* As in PostgreSQL's catalog, where `name` converts by a function. */
static bool
is_cast_without_function(const struct type *from, const struct type *to)
{
    const enum cast_method method = cast_find(from, to, CAST_EXPLICIT).method;
    return (method == CAST_RELABEL && (from != TYPE_NAME || to == TYPE_NAME)) ||
           (method == CAST_TEXT && (from->category == 'S' || to->category == 'S'));
}

/* The type that a call of one argument names. NULL: there is none. */
static enum status
find_called_type(struct binder *b, const struct ast_expr *ast, const struct type **type_out)
{
    *type_out = NULL;
    if (ast->args.count != 1 || ast->args.items[0]->kind == AST_NAMED || ast->op.of_procedure) {
        return STATUS_OK;
    }
    TRY(catalog_find_permanent_type(b->cx, ast->op.schema, ast->op.name, type_out));
    *type_out = is_cast_name(ast, *type_out) ? *type_out : NULL;
    return STATUS_OK;
}

/* As find_called_type(), if PostgreSQL takes the call for a cast of `arg`. */
static enum status
find_cast_type(struct binder *b, const struct ast_expr *ast, const struct expr *arg,
               const struct type **type_out)
{
    const struct type *from = type_without_domain(arg->type);
    struct user_function *casts;
    TRY(find_called_type(b, ast, type_out));
    if (*type_out == NULL) {
        return STATUS_OK;
    }
    const struct type *to = type_without_domain(*type_out);
    TRY(user_casts_list(b->cx, &casts));
    if (from == TYPE_UNKNOWN ? arg->kind != EXPR_CONST && to->category != 'S'
                             : type_is_row(from) || user_cast_among(casts, from, to) != NULL ||
                                   !is_cast_without_function(from, to)) {
        *type_out = NULL;
    }
    return STATUS_OK;
}

enum status
bind__cast_before_call(struct binder *b, const struct ast_expr *ast, struct expr *arg,
                       struct expr **cast_out)
{
    const struct type *type;
    *cast_out = NULL;
    if (b->no_positions || b->reading == READING_AS_0_6_0 ||
        (arg->type == TYPE_UNKNOWN && arg->kind != EXPR_CONST)) {
        return STATUS_OK;
    }
    TRY(find_cast_type(b, ast, arg, &type));
    if (type == NULL) {
        return STATUS_OK;
    }
    if (arg->kind == EXPR_CONST) {
        arg->is_written = false; /* its value decides: see free_literals.h */
        if (bind__refuses_constant(b, arg, type)) {
            return STATUS_OK;
        }
    }
    b->reading = READING_AS_POSTGRES; /* release 0.6.0 called the function */
    return bind__try_coerce(b, arg, type, -1, CAST_EXPLICIT, cast_out);
}

enum status
bind__cast_for_call(struct binder *b, const struct ast_expr *ast, struct expr *arg,
                    struct expr **cast_out)
{
    const struct type *type;
    *cast_out = NULL;
    TRY(find_cast_type(b, ast, arg, &type));
    return type == NULL ? STATUS_OK
                        : bind__try_coerce(b, arg, type, -1, CAST_EXPLICIT, cast_out);
}

/* For a call in a user's schema that has no function of that name. */
static enum status
try_cast_in_schema(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                   struct expr **cast_out)
{
    const struct type *type = NULL;
    struct expr *arg;
    *cast_out = NULL;
    if (ast->op.schema != NULL && strcmp(ast->op.schema, "pg_catalog") != 0 &&
        !b->no_positions && ast->op.over == NULL) {
        TRY(find_called_type(b, ast, &type));
    }
    if (type == NULL || type_owner(type) != type) { /* a multirange has a constructor */
        return STATUS_OK;
    }
    TRY(bind__args(b, scope, ast, &arg));
    return bind__cast_for_call(b, ast, arg, cast_out);
}

static bool
takes_any(const struct func_match *match, unsigned no)
{
    const struct func *func = match->func;
    const struct aggregate *aggregate = match->aggregate;
    if (func != NULL) {
        return func->args[MIN(no, func->arg_count - 1U)] == TYPE_ANY;
    }
    return aggregate != NULL && aggregate->kind == AGGREGATE_PLAIN &&
           no < aggregate->arg_count && aggregate->args[no] == TYPE_ANY;
}

static enum status
coerce_argument(struct binder *b, const struct func_match *match, unsigned no, int position,
                struct expr **arg_io)
{
    const struct expr *given = *arg_io;
    const bool is_bare = takes_any(match, no) && match->func != NULL &&
                         given->type == TYPE_UNKNOWN && given->kind == EXPR_CONST &&
                         !given->constant.is_null;
    TRY(bind__coerce(b, *arg_io, match->arg_types[no], -1, CAST_IMPLICIT, position, arg_io));
    TRY(bind__resolve_unknown(b, arg_io));
    if (is_bare) {
        (*arg_io)->is_bare_literal = true;
    }
    return STATUS_OK;
}

enum status
bind__resolve_call(struct binder *b, const struct ast_expr *ast, struct expr **args,
                   unsigned count, struct func_match *match_out, struct expr **cast_out)
{
    const struct type *types[FUNC_ARGS_MAX] = {TYPE_INVALID};
    if (count > FUNC_ARGS_MAX) {
        return bind__fail_at(
            b, ast->position,
            diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "calls with more than %d arguments are not supported", FUNC_ARGS_MAX));
    }
    for (unsigned i = 0; i < count; i++) {
        types[i] = args[i]->type;
    }
    *cast_out = NULL;
    memset(match_out, 0, sizeof(*match_out));
    const struct func_choices choices = {.name = ast->op.name, .with_builtins = true};
    enum status status = bind__choose(b, choices, args, count, match_out, NULL);
    /* int8(x) must not reach int8(double precision) by a detour that loses digits. */
    if (count == 1 && (status != STATUS_OK || match_out->arg_types[0] != types[0]) &&
        ast->op.over == NULL && type_by_name(ast->op.name) != NULL) {
        TRY(try_cast_call(b, ast, args[0], cast_out));
        if (*cast_out != NULL) {
            return STATUS_OK;
        }
    }
    if (status != STATUS_OK && !func_is_aggregate(ast->op.name)) {
        TRY(bind__constructor(b, ast, args, count, cast_out));
        if (*cast_out == NULL && count == 1) {
            TRY(try_cast_call(b, ast, args[0], cast_out));
        }
        if (*cast_out != NULL) {
            return STATUS_OK;
        }
    }
    if (status != STATUS_OK) {
        TRY(catalog_refuse_unbuilt_function(b->cx, ast->op.schema, ast->op.name));
        status =
            bind__choose(b, choices, args, count, match_out, b->cx->diag); /* for its error */
    }
    if (status == STATUS_OK && match_out->func != NULL && match_out->func->oid == 0) {
        status = func_is_missing(ast->op.name, types, count, b->cx->diag);
    }
    if (status != STATUS_OK) {
        func_error_add_schema(ast->op.schema, b->cx->diag);
        return bind__fail_at(b, ast->position, status);
    }
    if (match_out->kind == FUNC_KIND_WINDOW && ast->op.over == NULL) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WINDOWING_ERROR,
                                       "window function %s requires an OVER clause",
                                       ast->op.name));
    }
    bool asks_type = strcmp(ast->op.name, "pg_typeof") == 0 || /* a literal has none yet */
                     strcmp(ast->op.name, "pg_column_size") == 0;
    for (unsigned i = 0; i < count; i++) {
        if (asks_type && (args[i]->type == TYPE_UNKNOWN ||
                          type_without_domain(args[i]->type) != args[i]->type)) {
            continue;
        }
        if (takes_any(match_out, i) && !ast->op.distinct) {
            args[i] = bind__any_argument(b, args[i]);
        }
        TRY(coerce_argument(b, match_out, i, ast->position, &args[i]));
    }
    return bind__cast_to_own_text(b, match_out->func, args, count);
}

/* NULL: a function could be called so. */
static const char *
aggregate_syntax(const struct ast_expr *ast)
{
    return ast->op.within_group         ? "WITHIN GROUP"
           : ast->op.star               ? "(*)"
           : ast->op.distinct           ? "DISTINCT"
           : ast->op.filter != NULL     ? "FILTER"
           : ast->op.order_by.count > 0 ? "ORDER BY"
                                        : NULL;
}

static enum status
refuse_aggregate_syntax(struct binder *b, const struct ast_expr *ast)
{
    const char *what = aggregate_syntax(ast);
    if (what == NULL) {
        return STATUS_OK;
    }
    return bind__fail_at(b, ast->position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                                   "%s specified, but %s is not an aggregate function", what,
                                   ast->op.name));
}

/* ---- calls ---- */

void
bind__note_call(struct binder *b, const struct func *func)
{
    if ((func->flags & FUNC_WRITES) != 0) {
        b->effect_count++;
        b->effect = b->effect != NULL ? b->effect : arena_printf(b->arena, "%s()", func->name);
    }
}

static struct expr *
new_call(struct binder *b, const struct ast_expr *ast, const struct func_match *match,
         struct expr **args)
{
    struct expr *expr = bind__new(b, EXPR_FUNC, match->result,
                                  bind__leftmost(ast->position, ast->args.count, args));
    expr->op.func = match->func;
    expr->op.sql_syntax = ast->kind == AST_FUNC && ast->op.sql_syntax;
    expr->arg_count = ast->args.count;
    expr->args = args;
    bind__note_call(b, match->func);
    return expr;
}

/* JDBC passes OUT parameters as parameters of the type void. */
static bool
is_void_param(const struct binder *b, const struct ast_expr *arg)
{
    return arg->kind == AST_PARAM && b->params != NULL && b->params->variables == NULL &&
           arg->param_no - 1 < b->params->count &&
           b->params->types[arg->param_no - 1] == TYPE_VOID;
}

/* As in PostgreSQL, they are no arguments of the call. */
static const struct ast_expr *
without_void_params(struct binder *b, const struct ast_expr *ast)
{
    unsigned count = 0;
    for (unsigned i = 0; i < ast->args.count; i++) {
        count += !is_void_param(b, ast->args.items[i]);
    }
    if (count == ast->args.count || ast->op.within_group) {
        return ast;
    }
    struct ast_expr *call = arena_new(b->arena, struct ast_expr);
    *call = *ast;
    call->args =
        (struct ast_expr_list){.items = arena_array(b->arena, struct ast_expr *, count + 1)};
    for (unsigned i = 0; i < ast->args.count; i++) {
        if (!is_void_param(b, ast->args.items[i])) {
            call->args.items[call->args.count++] = ast->args.items[i];
        }
    }
    return call;
}

/* A function of a user may have the name of one. */
static bool
means_builtin_aggregate(const struct user_function *of_users, const struct ast_expr *ast)
{
    while (of_users != NULL && of_users->kind == ROUTINE_AGGREGATE) {
        of_users = of_users->next;
    }
    return func_is_aggregate(ast->op.name) &&
           (of_users == NULL || aggregate_takes(ast->op.name, ast->args.count));
}

/* `ast` and `args` have all arguments, in the order of the parameters. */
static enum status
bind_builtin(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct expr **args, struct written_args written, struct expr **expr_out)
{
    struct expr *first = ast->args.count > 0 ? args[0] : NULL;
    struct expr *cast = NULL; /* or any other call that is complete */
    struct func_match match;
    if (ast->op.variadic) {
        TRY(bind__variadic_call(b, ast, args, &cast));
    }
    if (cast == NULL) {
        TRY(bind__resolve_call(b, ast, args, ast->args.count, &match, &cast));
    }
    if (cast != NULL) {
        TRY(refuse_aggregate_syntax(b, ast));
        *expr_out = cast;
        return STATUS_OK;
    }
    TRY(refuse_aggregate_syntax(b, ast));
    if (match.kind == FUNC_KIND_SET) {
        TRY(bind__set_call(b, scope, ast, &match, args, expr_out));
        if ((*expr_out)->kind == EXPR_SET_CALL) {
            (*expr_out)->op.written = written;
        }
    } else {
        TRY(ast->args.count == 0 ? STATUS_OK
                                 : bind__check_inner_comparison(b, match.func->name, args[0]));
        struct expr *call = new_call(b, ast, &match, args);
        call->op.written = written;
        *expr_out = bind__acl_call(b, bind__name_row_type(b, scope, call));
    }
    bool reads_fields = first != NULL && strstr(ast->op.name, "_populate_record") != NULL;
    return reads_fields ? bind__check_filled_row(b, first, expr_out) : STATUS_OK;
}

enum status
bind__function(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               struct expr **expr_out)
{
    const bool is_mark = ast->op.schema != NULL && strcmp(ast->op.schema, "$") == 0;
    if (is_mark && b->no_positions && strncmp(ast->op.name, "row_", 4) == 0) {
        return bind__stored_row(b, scope, ast, expr_out);
    }
    if (is_mark && b->stored_query && strcmp(ast->op.name, "using") == 0 &&
        ast->args.count == 1) {
        TRY(bind__expr(b, scope, ast->args.items[0], expr_out)); /* see show_join.c */
        if ((*expr_out)->kind == EXPR_COALESCE) {
            (*expr_out)->op.is_merged = (*expr_out)->arg_count == 2;
        }
        return STATUS_OK;
    }
    if (ast->op.of_procedure) {
        TRY(bind__procedure_call(b, scope, ast, expr_out));
        return refuse_aggregate_syntax(b, ast);
    }
    const struct ast_expr *written = ast = without_void_params(b, ast);
    struct user_function *of_users;
    struct expr *cast = NULL; /* or any other call that is complete */
    TRY(bind__user_functions(b, ast, &of_users));
    TRY(of_users == NULL ? try_cast_in_schema(b, scope, ast, &cast) : STATUS_OK);
    if (cast != NULL) {
        *expr_out = cast;
        return refuse_aggregate_syntax(b, ast);
    }
    const struct user_function *own = bind__user_aggregate(b, of_users, ast);
    const bool is_builtin_aggregate = means_builtin_aggregate(of_users, ast);
    const bool has_rival = aggregate_syntax(ast) == NULL &&
                           bind__has_rival(b, of_users, is_builtin_aggregate ? NULL : own, ast);
    const bool is_aggregate = (own != NULL || is_builtin_aggregate) && !has_rival;
    if (of_users == NULL || (own == NULL && (ast->op.over != NULL || is_aggregate))) {
        TRY(check_schema(b, scope, ast));
        TRY(bind__order_args(b, scope, ast, &ast));
    }
    if (ast->op.over != NULL) {
        return bind__window_call(b, scope, ast, expr_out);
    }
    if (is_aggregate) {
        return bind__aggregate(b, scope, ast, expr_out);
    }
    struct expr **args = arena_array(b->arena, struct expr *, ast->args.count);
    TRY(of_users != NULL ? bind__user_call(b, scope, ast, of_users, args, &cast)
                         : bind__args(b, scope, ast, args));
    TRY(of_users != NULL && cast == NULL ? bind__order_bound_args(b, scope, &ast, &args)
                                         : STATUS_OK);
    if (cast != NULL) {
        *expr_out = cast;
        return refuse_aggregate_syntax(b, ast);
    }
    return bind_builtin(b, scope, ast, args, bind__written_args(b, written), expr_out);
}

/* ---- CURRENT_TIMESTAMP and its like ---- */

static enum status
call_without_args(struct binder *b, const char *name, int position, struct expr **expr_out)
{
    static const struct type *const none[1] = {TYPE_INVALID};
    struct func_match match = {0};
    enum status status = func_resolve(name, none, 0, &match, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, position, status);
    }
    *expr_out = bind__new(b, EXPR_FUNC, match.result, position);
    (*expr_out)->op.func = match.func;
    return STATUS_OK;
}

/* "CURRENT_TIMESTAMP(3)" */
static const char *
value_function_words(struct binder *b, const struct ast_expr *ast)
{
    char *words = ast->op.precision >= 0
                      ? arena_printf(b->arena, "%s(%d)", ast->op.name, ast->op.precision)
                      : arena_strdup(b->arena, ast->op.name);
    for (char *at = words; *at != '\0'; at++) {
        *at = (char)(*at >= 'a' && *at <= 'z' ? *at - 'a' + 'A' : *at);
    }
    return words;
}

enum status
bind__value_function(struct binder *b, const struct ast_expr *ast, struct expr **expr_out)
{
    static const struct value_function {
        const char *name, *func;
        const struct type *type; /* cast to; TYPE_INVALID: as it is */
    } functions[] = {
        {"current_timestamp", "now", TYPE_TIMESTAMPTZ},
        {"localtimestamp", "now", TYPE_TIMESTAMP},
        {"current_date", "now", TYPE_DATE},
        {"current_time", "now", TYPE_TIMETZ},
        {"localtime", "now", TYPE_TIME},
        {"current_user", "current_user", TYPE_INVALID},
        {"current_role", "current_user", TYPE_INVALID},
        {"user", "current_user", TYPE_INVALID},
        {"session_user", "session_user", TYPE_INVALID},
        {"current_catalog", "current_database", TYPE_INVALID},
        {"current_schema", "current_schema", TYPE_INVALID},
    };
    for (size_t i = 0; i < ARRAY_SIZE(functions); i++) {
        if (strcmp(functions[i].name, ast->op.name) != 0) {
            continue;
        }
        TRY(call_without_args(b, functions[i].func, ast->position, expr_out));
        if (functions[i].type != TYPE_INVALID) {
            int32_t typmod = functions[i].type == TYPE_DATE ? -1 : MIN(ast->op.precision, 6);
            TRY(bind__coerce(b, *expr_out, functions[i].type, typmod, CAST_EXPLICIT,
                             ast->position, expr_out));
        }
        (*expr_out)->op.words = value_function_words(b, ast);
        return STATUS_OK;
    }
    return bind__fail_at(b, ast->position,
                         diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                   SQLSTATE_FEATURE_NOT_SUPPORTED, "%s is not supported",
                                   ast->op.name));
}

/* ---- names of result columns ---- */

/* Of forms that are called what they are; NULL: another one. */
static const char *
name_of_form(enum ast_expr_kind kind)
{
    static const char *const names[] = {
        [AST_NULLIF] = "nullif",        [AST_COALESCE] = "coalesce",
        [AST_GREATEST] = "greatest",    [AST_LEAST] = "least",
        [AST_EXISTS] = "exists",        [AST_ARRAY] = "array",
        [AST_ARRAY_SUBQUERY] = "array", [AST_ROW] = "row",
        [AST_GROUPING] = "grouping",
    };
    return (size_t)kind < ARRAY_SIZE(names) ? names[kind] : NULL;
}

/* Strength 2: a name; 1: only a guess (a cast's type, CASE); 0: none. */
static const char *
figure_name(const struct ast_expr *ast, unsigned *strength_out)
{
    *strength_out = 2;
    switch (ast->kind) {
    case AST_COLUMN:
        if (ast->column.star) {
            break;
        }
        return ast->column.names[ast->column.name_count - 1];
    case AST_FUNC:
    case AST_VALUE_FUNC:
        return ast->op.name;
    case AST_FIELD:
        if (ast->op.star) {
            break;
        }
        return ast->op.name;
    case AST_COLLATE:
    case AST_SUBSCRIPT:
    case AST_SLICE:
        return figure_name(ast->args.items[0], strength_out);
    case AST_CAST: {
        const char *name = figure_name(ast->args.items[0], strength_out);
        if (*strength_out <= 1) {
            *strength_out = 1;
            return ast->type.name;
        }
        return name;
    }
    case AST_CASE: {
        const char *name = NULL;
        *strength_out = 0;
        if (ast->case_of.has_else) {
            name = figure_name(ast->args.items[ast->args.count - 1], strength_out);
        }
        if (*strength_out <= 1) {
            *strength_out = 1;
            return "case";
        }
        return name;
    }
    case AST_SUBQUERY: {
        const struct ast_select *select = ast->op.subquery;
        while (select->set_operation != AST_SET_NONE) {
            select = select->left;
        }
        if (select->row_count > 0) {
            return "column1";
        }
        if (select->targets.count == 0) {
            break;
        }
        const struct ast_target *target = &select->targets.items[0];
        return target->name != NULL ? target->name : bind__column_name(target->expr);
    }
    default:
        if (name_of_form(ast->kind) != NULL) {
            return name_of_form(ast->kind);
        }
        break;
    }
    *strength_out = 0;
    return NULL;
}

const char *
bind__column_name(const struct ast_expr *ast)
{
    unsigned strength;
    const char *name = figure_name(ast, &strength);
    return name == NULL ? "?column?" : name;
}

const char *
bind_column_name(const struct ast_expr *ast)
{
    return bind__column_name(ast);
}
