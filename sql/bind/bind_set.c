/* bind_set.c: functions that give rows, in FROM and in the select list.
 *
 *   SELECT a, unnest(b) FROM t      each row of t once for each element of b
 *   ROWS FROM (f(x), g(y))          their rows side by side, as many as the longer one has
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/types/postgres_names.h"
#include <stdlib.h>

/* ---- calls ---- */

/* Functions that give rows are called for whole rows of a query, and so not everywhere. */
static enum status
check_place(struct binder *b, const struct scope *scope, const struct ast_expr *ast)
{
    enum clause clause = scope == NULL ? CLAUSE_DEFAULT : scope->clause;
    bool in_call = clause == CLAUSE_AGGREGATE || clause == CLAUSE_WINDOW_CALL;
    if (in_call) {
        enum status status = bind__fail_at(
            b, ast->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "%s function calls cannot contain set-returning function calls",
                      clause == CLAUSE_AGGREGATE ? "aggregate" : "window"));
        diag_hint(b->cx->diag, SET_FUNCTION_HINT);
        return status;
    }
    if (scope != NULL && scope->query != NULL &&
        (clause == CLAUSE_TARGETS || clause == CLAUSE_FROM || clause == CLAUSE_GROUP_BY ||
         clause == CLAUSE_ORDER_BY || clause == CLAUSE_WINDOW ||
         (clause == CLAUSE_VALUES && scope->query->kind == QUERY_SELECT))) { /* of one row */
        return STATUS_OK;
    }
    return bind__fail_at(
        b, ast->position,
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "set-returning functions are not allowed in %s",
                  bind__clause_name(clause == CLAUSE_FRAME ? CLAUSE_WINDOW : clause)));
}

/* A function with one row of several columns is computed by a sub-query, which may stand where
 * no set-returning function may. */
static enum status
bind_as_subquery(struct binder *b, struct scope *scope, const struct ast_expr *call,
                 struct expr **expr_out)
{
    struct parsed_script script;
    TRY(parse_script("SELECT (SELECT pg_row FROM f() pg_row)", b->arena, &script, b->cx->diag));
    struct ast_expr *subquery = script.statements[0]->select.targets.items[0].expr;
    subquery->position = call->position;
    *subquery->op.subquery->from.items[0]->function.calls.items[0] = *call;
    return bind__expr(b, scope, subquery, expr_out);
}

enum status
bind__set_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               const struct func_match *match, struct expr **args, struct expr **expr_out)
{
    const struct set_func *set_func = match->set_func;
    if (set_func->is_scalar && scope != NULL && scope->clause != CLAUSE_FROM &&
        !b->stored_query) {
        return bind_as_subquery(b, scope, ast, expr_out);
    }
    TRY(check_place(b, scope, ast));
    struct expr *call = bind__new(b, EXPR_SET_CALL, match->result, ast->position);
    call->op.set_func = set_func;
    call->arg_count = ast->args.count;
    call->args = args;
    *expr_out = call;
    scope->set_call_count++;
    scope->set_call_position = ast->position;
    if (scope->clause == CLAUSE_FROM) {
        return STATUS_OK;
    }
    scope->query->has_set_calls = true;
    if (set_func->column_count < 2) {
        return STATUS_OK;
    }
    const char *names[SET_FUNC_COLUMNS_MAX];
    struct expr *columns[SET_FUNC_COLUMNS_MAX];
    for (unsigned i = 0; i < set_func->column_count; i++) {
        names[i] = set_func->columns[i].name;
        columns[i] = set_call_column(b->arena, call, i);
    }
    return bind__make_row(b, true, names, set_func->column_count, columns, ast->position,
                          expr_out);
}

/* CASE and COALESCE do not evaluate all they hold, and rows are made for all of a query. */
enum status
bind__refuse_set_calls(struct binder *b, const struct scope *scope, unsigned before,
                       const char *what)
{
    if (scope == NULL || scope->set_call_count == before) {
        return STATUS_OK;
    }
    enum status status =
        bind__fail_at(b, scope->set_call_position,
                      diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                "set-returning functions are not allowed in %s", what));
    diag_hint(b->cx->diag, SET_FUNCTION_HINT);
    return status;
}

/* ---- in FROM ---- */

static void
note_set_call(void *arg, struct expr *expr, unsigned depth)
{
    const struct expr **found = arg;
    if (expr->kind == EXPR_SET_CALL && depth == 0) {
        *found = expr;
    }
}

/* Its rows are those of the range: no other call may be around it. */
static enum status
check_top_level(struct binder *b, const struct expr *call)
{
    const struct expr *inner = NULL;
    bool is_set = call->kind == EXPR_SET_CALL;
    for (unsigned i = 0; is_set && i < call->arg_count; i++) {
        expr_walk(call->args[i], 0, note_set_call, &inner);
    }
    if (!is_set) {
        expr_walk(call, 0, note_set_call, &inner);
    }
    if (inner == NULL) {
        return STATUS_OK;
    }
    return bind__fail_at(b, inner->position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                   "set-returning functions must appear at top level of FROM"));
}

struct from_calls {
    unsigned count;
    struct ast_expr **items;
    struct ast_field_list *definitions;
};

/* unnest(a, b) stands for unnest(a), unnest(b). */
static struct from_calls
split_unnest(struct binder *b, const struct ast_from *ast)
{
    const struct ast_expr_list *calls = &ast->function.calls;
    struct from_calls all = {0};
    unsigned count = 0;
    for (unsigned i = 0; i < calls->count; i++) {
        count += MAX(calls->items[i]->args.count, 1U);
    }
    all.items = arena_array(b->arena, struct ast_expr *, count);
    all.definitions = arena_array(b->arena, struct ast_field_list, count);
    for (unsigned i = 0; i < calls->count; i++) {
        struct ast_expr *call = calls->items[i];
        all.definitions[all.count] = ast->function.definitions[i];
        bool is_split = ast->function.definitions[i].count == 0 && call->kind == AST_FUNC &&
                        call->args.count > 1 && call->op.schema == NULL &&
                        strcmp(call->op.name, "unnest") == 0;
        for (unsigned a = 0; is_split && a < call->args.count; a++) {
            struct ast_expr *one = arena_new(b->arena, struct ast_expr);
            *one = *call;
            one->args = (struct ast_expr_list){1, &call->args.items[a]};
            all.items[all.count++] = one;
        }
        if (!is_split) {
            all.items[all.count++] = call;
        }
    }
    return all;
}

/* A column that has no name of its own is called as the range, or as its function. */
static void
add_columns(struct binder *b, struct range *range, const struct expr *call, const char *name)
{
    const struct set_func *set = call->kind == EXPR_SET_CALL ? call->op.set_func : NULL;
    unsigned count = set != NULL ? set->column_count : 0;
    const struct user_function *function = expr_function_with_outputs(call);
    if (function != NULL && function->outputs[0].name[0] != '\0') {
        name = function->outputs[0].name;
    }
    for (unsigned i = 0; i < MAX(count, 1U); i++) {
        range->columns[range->column_count++] = (struct range_column){
            .name = count > 0 ? set->columns[i].name : name,
            .type = count > 0 ? set_call_column(b->arena, call, i)->type : call->type,
            .typmod = -1,
        };
    }
}

/* A composite type that lives in the statement. */
static const struct type *
nameless_row(struct binder *b, const struct type_field *fields, unsigned count)
{
    const struct type_description of = {.oid = TYPE_RECORD->oid,
                                        .name = TYPE_RECORD->name,
                                        .sql_name = TYPE_RECORD->sql_name,
                                        .field_count = count,
                                        .fields = fields};
    struct type *types = arena_array(b->arena, struct type, 2);
    type_make_composite(&of, &types[0], &types[1]);
    return types;
}

/* The composite type that a column definition list describes. */
static enum status
define_row(struct binder *b, const struct ast_field_list *list, const struct type **type_out)
{
    if (list->count > TUPLE_COLUMNS_MAX) {
        return diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "column definition lists can have at most %d entries",
                         TUPLE_COLUMNS_MAX);
    }
    struct type_field *fields = arena_array(b->arena, struct type_field, list->count);
    for (unsigned i = 0; i < list->count; i++) {
        fields[i].name = list->items[i].name;
        fields[i].attribute_no = (uint16_t)(i + 1);
        TRY(bind__type_name(b, &list->items[i].type, &fields[i].type, &fields[i].typmod));
        if (fields[i].type->column_kind == 0) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                             "column \"%s\" has pseudo-type %s", fields[i].name,
                             fields[i].type->sql_name);
        }
        TRY(bind_collation_of(b->cx, fields[i].type, &list->items[i].collation,
                              &fields[i].collation));
        for (unsigned k = 0; k < i; k++) {
            if (strcmp(fields[k].name, fields[i].name) == 0) {
                return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                                 "column name \"%s\" specified more than once", fields[i].name);
            }
        }
    }
    *type_out = nameless_row(b, fields, list->count);
    return STATUS_OK;
}

/* The type without the fields that it got after a view was made. */
static const struct type *
first_fields(struct binder *b, const struct type *type, unsigned count)
{
    if (count >= type->field_count) {
        return type;
    }
    struct type *shorter = arena_new(b->arena, struct type);
    *shorter = *type;
    shorter->field_count = count;
    return shorter;
}

/* The type with the fields that it had when a view was made, by pin_fields() of show_row.c. One
 * that was dropped since keeps its place, with the attribute number 0. */
static const struct type *
pinned_fields(struct binder *b, const struct type *type, const struct ast_field_list *pins)
{
    if (pins->count == 1) {
        return first_fields(b, type, (unsigned)strtoul(pins->items[0].name, NULL, 10));
    }
    struct type *pinned = arena_new(b->arena, struct type);
    struct type_field *fields = arena_array(b->arena, struct type_field, pins->count);
    *pinned = *type;
    pinned->fields = fields;
    pinned->field_count = pins->count - 1;
    for (unsigned i = 0, at = 0; i < pinned->field_count; i++) {
        bool stays = at < type->field_count && type->fields[at].attribute_no ==
                                                   strtoul(pins->items[i + 1].name, NULL, 10);
        fields[i] =
            stays ? type->fields[at++]
                  : (struct type_field){.name = "?dropped?", .type = TYPE_INT4, .typmod = -1};
    }
    return pinned;
}

unsigned
range_first_column(const struct range *range, unsigned call_no)
{
    unsigned first = 0;
    for (unsigned i = 0; i < call_no; i++) {
        const struct expr *call = range->calls[i];
        first += range->call_rows[i] != NULL   ? range->call_rows[i]->field_count
                 : call->kind == EXPR_SET_CALL ? MAX(call->op.set_func->column_count, 1U)
                                               : 1;
    }
    return first;
}

bool
range_field_is_dropped(const struct range *range, unsigned column_no)
{
    for (unsigned i = 0; range->kind == RANGE_FUNCTION && i < range->call_count; i++) {
        const struct type *row = range->call_rows[i];
        unsigned no = column_no - range_first_column(range, i);
        if (row != NULL && row->oid != TYPE_RECORD->oid && no < row->field_count) {
            return row->fields[no].attribute_no == 0;
        }
    }
    return false;
}

/* json_to_record() and json_populate_record(NULL::record, ..) make the row that they are asked
 * for. */
static bool
adapts_result(const struct expr *call)
{
    if (call->kind != EXPR_SET_CALL && (call->kind != EXPR_FUNC || call->op.func->oid == 0)) {
        return false;
    }
    const struct func *func =
        call->kind == EXPR_FUNC ? call->op.func : &call->op.set_func->func;
    return func->result == TYPE_RECORD ||
           (call->args[0]->kind == EXPR_CONST && call->args[0]->constant.is_null);
}

/* *row_out: the type whose fields are the columns of the call; NULL if it gives no rows as
 * values. */
static enum status
find_row(struct binder *b, const struct ast_field_list *list, struct expr **call_io,
         const struct type **row_out)
{
    struct expr *call = *call_io;
    const struct user_function *function = expr_function_with_outputs(call);
    bool has_outputs = function != NULL && function->output_count > 1;
    bool has_columns =
        has_outputs || (call->kind == EXPR_SET_CALL && call->op.set_func->column_count > 1);
    bool needs_list = call->type == TYPE_RECORD && !has_columns;
    *row_out = type_is_composite(call->type) ? call->type : NULL;
    if (*row_out != NULL && list->count > 0 && b->stored_query) {
        *row_out = pinned_fields(b, call->type, list);
        return STATUS_OK;
    }
    if (needs_list != (list->count > 0)) {
        return bind__fail_at(
            b, needs_list ? call->position : list->items[0].position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "a column definition list is %s",
                      needs_list    ? "required for functions returning \"record\""
                      : has_columns ? "redundant for a function with OUT parameters"
                      : *row_out != NULL
                          ? "redundant for a function returning a named composite type"
                          : "only allowed for functions returning \"record\""));
    }
    if (has_outputs) {
        *row_out = nameless_row(b, function->outputs, function->output_count);
    }
    if (!needs_list) {
        return STATUS_OK;
    }
    TRY(define_row(b, list, row_out));
    if ((call->kind == EXPR_FUNC || call->kind == EXPR_SET_CALL) &&
        call->op.user_call != NULL) {
        bind__expect_columns(b, call, *row_out);
        return STATUS_OK;
    }
    call->type = adapts_result(call) ? *row_out : call->type;
    return bind__check_fields(b, call_io);
}

static enum status
bind_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
          const struct ast_field_list *list, struct expr **call_out,
          const struct type **row_out)
{
    TRY(bind__expr(b, scope, ast, call_out));
    TRY(bind__resolve_unknown(b, call_out));
    TRY(check_top_level(b, *call_out));
    return find_row(b, list, call_out, row_out);
}

static enum status
bind_calls(struct binder *b, struct scope *scope, const struct from_calls *calls,
           struct range *range)
{
    size_t capacity = 1; /* WITH ORDINALITY */
    range->call_count = calls->count;
    range->calls = arena_array(b->arena, struct expr *, calls->count);
    range->call_rows = arena_array(b->arena, const struct type *, calls->count);
    for (unsigned i = 0; i < calls->count; i++) {
        TRY(bind_call(b, scope, calls->items[i], &calls->definitions[i], &range->calls[i],
                      &range->call_rows[i]));
        capacity += range->call_rows[i] != NULL ? range->call_rows[i]->field_count
                                                : SET_FUNC_COLUMNS_MAX;
    }
    if (capacity > SET_FUNC_COLUMNS_MAX * TUPLE_COLUMNS_MAX) {
        return diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "functions in FROM return too many columns");
    }
    range->columns = arena_array(b->arena, struct range_column, capacity);
    for (unsigned i = 0; i < calls->count; i++) {
        const struct type *row = range->call_rows[i];
        for (unsigned k = 0; row != NULL && k < row->field_count; k++) {
            const struct type_field *field = &row->fields[k];
            range->columns[range->column_count++] =
                (struct range_column){field->name, field->type, field->typmod};
        }
        if (row == NULL) {
            add_columns(b, range, range->calls[i],
                        calls->count == 1 ? range->alias : bind__column_name(calls->items[i]));
        }
    }
    return STATUS_OK;
}

enum status
bind__from_function(struct binder *b, struct scope *scope, const struct ast_from *ast,
                    unsigned *range_no_out)
{
    struct from_calls calls = split_unnest(b, ast);
    struct range range = {
        .kind = RANGE_FUNCTION,
        .lateral = true,
        .alias = ast->alias != NULL ? ast->alias : bind__column_name(calls.items[0]),
        .with_ordinality = ast->function.with_ordinality,
    };
    enum clause outer = scope->clause;
    scope->clause = CLAUSE_FROM;
    enum status status = bind_calls(b, scope, &calls, &range);
    scope->clause = outer;
    TRY(status);
    if (range.with_ordinality) {
        range.columns[range.column_count++] =
            (struct range_column){.name = "ordinality", .type = TYPE_INT8, .typmod = -1};
    }
    TRY(bind__alias_columns(b, &range, &ast->column_aliases));
    *range_no_out = bind__add_range(b, scope->query, &range);
    return STATUS_OK;
}
