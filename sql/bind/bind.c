/* bind.c: the binder's doors. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"

#include "sql/bind/bind_internal.h"
#include "sql/catalog/rows/change.h"
#include "storage/txn/locks/locks.h"

/* Every parameter has a type by now, or the statement cannot tell it. */
static enum status
close_params(struct binder *b)
{
    if (b->params == NULL) {
        return STATUS_OK;
    }
    for (struct param_use *use = b->open_params; use != NULL; use = use->next) {
        const struct type *type = b->params->types[use->expr->param_no - 1];
        if (use->may_be_text && (type == TYPE_INVALID || type == TYPE_UNKNOWN)) {
            type = b->params->types[use->expr->param_no - 1] = TYPE_TEXT;
        }
        if (use->expr->type == TYPE_UNKNOWN && type != TYPE_INVALID) {
            use->expr->type = type; /* another use of it told */
        }
    }
    for (unsigned i = 0; i < b->params->count; i++) {
        const struct type *type = b->params->types[i];
        if (type == TYPE_INVALID || type == TYPE_UNKNOWN) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INDETERMINATE_DATATYPE,
                             "could not determine data type of parameter $%u", i + 1);
        }
    }
    return STATUS_OK;
}

enum status
bind__statement(struct binder *b, struct scope *parent, const struct ast_statement *statement,
                struct query **query_out)
{
    struct diag *diag = b->cx->diag;
    switch (statement->kind) {
    case AST_SELECT:
        TRY(bind__select(b, parent, NULL, &statement->select, false, query_out));
        break;
    case AST_INSERT:
        TRY(bind__insert(b, parent, &statement->insert, query_out));
        break;
    case AST_UPDATE:
        TRY(bind__update(b, parent, &statement->update, query_out));
        break;
    case AST_DELETE:
        TRY(bind__delete(b, parent, &statement->delete_from, query_out));
        break;
    case AST_MERGE:
        TRY(bind__merge(b, &statement->merge, query_out));
        break;
    case AST_UNSUPPORTED:
        if (diag != NULL && diag->status == STATUS_OK) {
            *diag = *statement->unsupported;
        }
        return STATUS_UNSUPPORTED;
    default:
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "this kind of statement is not a query");
    }
    return close_params(b);
}

/* bind_attempt_fn. After a failure the types of parameters are as open as before. */
static enum status
bind_whole(struct binder *b, const void *statement, struct query **query_out)
{
    if (b->params == NULL) {
        return bind__statement(b, NULL, statement, query_out);
    }
    const struct bind_params before = *b->params;
    const struct type **given = arena_array(b->arena, const struct type *, before.count + 1);
    for (unsigned i = 0; i < before.count; i++) {
        given[i] = before.types[i];
    }
    const struct binder start = *b;
    enum status status = bind__statement(b, NULL, statement, query_out);
    if (status == STATUS_OK && b->has_guessed_param) {
        *b = start;
        status = bind__statement(b, NULL, statement, query_out);
    }
    if (status == STATUS_OK && before.gives_result) {
        status = bind__cast_result(b, *query_out);
    }
    for (unsigned i = 0; status != STATUS_OK && i < b->params->count; i++) {
        b->params->types[i] = i < before.count ? given[i] : TYPE_INVALID;
        b->params->former = before.former;
        b->params->domains = before.domains;
    }
    return status;
}

/* What was not found may be what another transaction is just adding: the error stands once none
 * of them holds a table that was named. */
static enum status
wait_for_definitions(const struct binder *b, enum status status)
{
    for (const struct bound_table *table = b->tables; table != NULL; table = table->next) {
        struct diag diag = {0};
        enum status passed = table_lock_pass(b->cx->txn, table->id, &diag);
        if (passed != STATUS_OK) {
            *b->cx->diag = diag;
            return passed;
        }
    }
    return status;
}

struct bind_params
bind_params_of_routine(const struct user_function *routine, struct arena *arena)
{
    const unsigned count = routine->func.arg_count;
    const struct type **types = arena_array(arena, const struct type *, count + 1);
    memcpy(types, routine->func.args, count * sizeof(const struct type *));
    return (struct bind_params){.count = count,
                                .capacity = count,
                                .types = types,
                                .routine = routine,
                                .is_closed = true};
}

enum status
bind_query(struct sql_context *cx, const struct ast_statement *statement,
           struct bind_params *params, struct query **query_out)
{
    struct binder b = {.cx = cx,
                       .arena = cx->arena,
                       .params = params,
                       .function = params != NULL ? params->routine : NULL,
                       .keeps_bare_casts = params != NULL && params->is_stored};
    struct sql_context stored;
    if (b.function != NULL && b.function->body_form != BODY_QUOTED) {
        stored = sql_context_of_stored_text(cx);
        b.cx = &stored;
        b.no_positions = b.stored_query = true;
    }
    struct query *query = NULL;
    bool gives_result = params != NULL && params->gives_result;
    TRY(gives_result ? bind__result_frame(&b, &statement) : STATUS_OK);
    enum status status = bind__either_reading(&b, bind_whole, statement, &query);
    *query_out = status == STATUS_OK ? query : NULL;
    return status == STATUS_OK || cx->txn == NULL ? status : wait_for_definitions(&b, status);
}

enum status
bind_locked_query(struct sql_context *cx, const struct ast_statement *statement,
                  struct bind_params *params, struct query **query_out)
{
    struct binder b = {.cx = cx,
                       .arena = cx->arena,
                       .params = params,
                       .function = params != NULL ? params->routine : NULL,
                       .keeps_bare_casts = params != NULL && params->is_stored};
    b.reading = params != NULL && params->reads_as_0_6_0 ? READING_AS_0_6_0 : b.reading;
    enum status status = b.reading == READING_AS_0_6_0
                             ? bind_whole(&b, statement, query_out)
                             : bind__either_reading(&b, bind_whole, statement, query_out);
    if (status != STATUS_OK) {
        return wait_for_definitions(&b, status);
    }
    return bind__lock_tables(&b);
}

enum status
bind__lock_tables(const struct binder *b)
{
    for (const struct bound_table *table = b->tables; table != NULL; table = table->next) {
        TRY(table_lock(b->cx->txn, table->id, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, b->cx->diag));
    }
    return STATUS_OK;
}

/* A scope in which the columns of one table are known. */
static enum status
open_row(struct binder *b, const struct table_def *table, enum clause clause,
         struct scope *scope_out)
{
    struct query *query = bind__new_query(b, QUERY_SELECT);
    const struct ast_relation relation = {.name = table->name};
    unsigned range_no;
    TRY(bind__table_range(b, query, &relation, table, &range_no));
    *scope_out = (struct scope){.query = query, .clause = clause, .is_over_row = true};
    scope_out->names = bind__range_names(b, query, range_no, table->schema_name);
    return STATUS_OK;
}

/* An expression that is to be stored. */
struct definition {
    const struct ast_expr *ast;
    const struct table_def *table; /* whose row it reads; or NULL */
    enum clause clause;
    struct expr **expr_out;
};

/* bind_attempt_fn, without a query. */
static enum status
attempt_definition(struct binder *b, const void *arg, struct query **query_out)
{
    UNUSED(query_out);
    const struct definition *d = arg;
    struct scope scope = {.clause = d->clause};
    TRY(d->table != NULL ? open_row(b, d->table, d->clause, &scope) : STATUS_OK);
    const char *condition = d->clause == CLAUSE_CHECK         ? "CHECK"
                            : d->clause == CLAUSE_INDEX_WHERE ? "WHERE"
                                                              : NULL;
    return condition != NULL ? bind__condition(b, &scope, d->ast, condition, d->expr_out)
                             : bind__expr(b, &scope, d->ast, d->expr_out);
}

static enum status
bind_definition(struct binder *b, struct definition definition)
{
    return bind__either_reading(b, attempt_definition, &definition, NULL);
}

enum status
bind_scalar(struct sql_context *cx, const struct ast_expr *ast, const struct type *type,
            const char *default_of, struct expr **expr_out)
{
    struct binder b = {
        .cx = cx, .arena = cx->arena, .keeps_bare_casts = true, .is_default = true};
    TRY(bind_definition(&b, (struct definition){ast, NULL, CLAUSE_DEFAULT, expr_out}));
    const struct column_def column = {.name = default_of, .type = type, .typmod = -1};
    return bind__assign(&b, *expr_out, &column, expr_out);
}

enum status
bind_execute_argument(struct sql_context *cx, const struct ast_expr *ast,
                      struct expr **expr_out)
{
    return bind__expr(&(struct binder){.cx = cx, .arena = cx->arena},
                      &(struct scope){.clause = CLAUSE_EXECUTE}, ast, expr_out);
}

enum status
bind_execute_cast(struct sql_context *cx, struct expr *expr, unsigned no,
                  const struct type *type, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    TRY(bind__try_coerce(&b, expr, type, -1, CAST_ASSIGNMENT, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
              "parameter $%u of type %s cannot be coerced to the expected type %s", no + 1,
              bind__type_text(&b, expr->type), bind__type_text(&b, type));
    diag_hint(cx->diag, "You will need to rewrite or cast the expression.");
    return bind__fail_at(&b, expr->position, STATUS_INVALID);
}

/* Binds a key without what only bind__either_reading() allows, since release 0.6.0 must be able
 * to read it. That release's choice of overloads still gets its turn. */
static enum status
bind_key_of_0_6_0(struct binder *b, const struct definition *key)
{
    struct binder second = *b;
    const enum status status = attempt_definition(b, key, NULL);
    if (status == STATUS_OK || b->reading != READING_AS_POSTGRES) {
        return status;
    }
    const struct diag first = *b->cx->diag;
    diag_clear(b->cx->diag);
    second.reading = READING_AS_0_6_0;
    if (attempt_definition(&second, key, NULL) == STATUS_OK) {
        return STATUS_OK;
    }
    *b->cx->diag = first;
    return status;
}

/* The session's own context stays as it is, because routines may run with it meanwhile. */
enum status
bind__copied_expr(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                  struct expr **expr_out)
{
    struct sql_context *own = b->cx, copying = *own;
    copying.acting.is_copying = true;
    b->cx = &copying;
    const enum status status = bind__expr(b, scope, ast, expr_out);
    b->cx = own;
    return status;
}

enum status
bind__over_row(struct sql_context *cx, const struct ast_expr *ast,
               const struct table_def *table, enum clause clause, struct bound_key *key_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena}, keeping = b;
    const struct definition computed = {ast, table, clause, &key_out->computed};
    const struct definition written = {ast, table, clause, &key_out->written};
    keeping.keeps_bare_casts = true;
    if (!bind_keys_keep_casts(cx)) {
        TRY(bind_key_of_0_6_0(&b, &computed));
        return bind_key_of_0_6_0(&keeping, &written);
    }
    TRY(bind_definition(&b, computed));
    return bind_definition(&keeping, written);
}

enum status
bind_check(struct sql_context *cx, const struct ast_expr *ast, const struct table_def *table,
           struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .keeps_bare_casts = true};
    return bind_definition(&b, (struct definition){ast, table, CLAUSE_CHECK, expr_out});
}

struct generated_check {
    const struct table_def *table;
    const struct expr *wrong; /* a column that is generated, too */
};

static void
check_generated(void *arg, struct expr *expr, unsigned depth)
{
    struct generated_check *check = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth &&
        check->table->columns[expr->column.column_no].generated) {
        check->wrong = expr;
    }
}

enum status
bind_generated(struct sql_context *cx, const struct ast_expr *ast,
               const struct table_def *table, const struct column_def *column,
               struct expr **expr_out)
{
    struct binder b = {
        .cx = cx, .arena = cx->arena, .keeps_bare_casts = true, .is_default = true};
    struct generated_check check = {.table = table};
    TRY(bind_definition(&b, (struct definition){ast, table, CLAUSE_GENERATED, expr_out}));
    expr_walk(*expr_out, 0, check_generated, &check);
    if (check.wrong != NULL) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                  "cannot use generated column \"%s\" in column generation expression",
                  table->columns[check.wrong->column.column_no].name);
        diag_detail(cx->diag, "A generated column cannot reference another generated column.");
        diag_position(cx->diag, check.wrong->position);
        return STATUS_INVALID;
    }
    if (!expr_is_immutable(*expr_out)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "generation expression is not immutable");
    }
    return bind__assign(&b, *expr_out, column, expr_out);
}

enum status
bind_copy_condition(struct sql_context *cx, const struct ast_expr *ast,
                    const struct table_def *table, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    struct scope scope;
    struct generated_check check = {.table = table};
    TRY(open_row(&b, table, CLAUSE_COPY_WHERE, &scope));
    TRY(bind__condition(&b, &scope, ast, "WHERE", expr_out));
    expr_walk(*expr_out, 0, check_generated, &check);
    return check.wrong == NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                           "generated columns are not supported in COPY FROM WHERE conditions");
}

static enum status
no_conversion(struct binder *b, const struct column_def *column, bool has_using)
{
    struct diag *diag = b->cx->diag;
    const char *type = bind__type_text(b, column->type);
    if (has_using) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "result of USING clause for column \"%s\" cannot be cast automatically to "
                  "type %s",
                  column->name, type);
        diag_hint(diag, "You might need to add an explicit cast.");
        return STATUS_INVALID;
    }
    struct buf hint = BUF_EMPTY;
    catalog_quote_identifier(column->name, &hint);
    buf_append_text(&hint, "::");
    type_format(column->type, column->typmod, &hint);
    diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
              "column \"%s\" cannot be cast automatically to type %s", column->name, type);
    diag_hint(diag, "You might need to specify \"USING %.*s\".", (int)hint.size,
              (const char *)hint.data);
    buf_deinit(&hint);
    return STATUS_INVALID;
}

enum status
bind_conversion(struct sql_context *cx, const struct ast_expr *using_expr,
                const struct table_def *table, const struct column_def *column,
                struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    struct scope scope;
    TRY(open_row(&b, table, CLAUSE_TRANSFORM, &scope));
    struct expr *expr = bind__range_column(&b, scope.query, 0, column->attribute_no - 1U);
    if (using_expr != NULL) {
        TRY(bind__expr(&b, &scope, using_expr, &expr));
    }
    TRY(bind__try_coerce(&b, expr, column->type, column->typmod, CAST_ASSIGNMENT, expr_out));
    return *expr_out != NULL ? STATUS_OK : no_conversion(&b, column, using_expr != NULL);
}

enum status
bind_type_name(struct sql_context *cx, const struct ast_type_name *name,
               const struct type **type_out, int32_t *typmod_out)
{
    struct sql_context reading = *cx;
    reading.acting.is_copying = name->is_copied;
    struct binder b = {.cx = &reading, .arena = cx->arena};
    return bind__type_name(&b, name, type_out, typmod_out);
}

enum status
bind_variable_type_name(struct sql_context *cx, const struct ast_type_name *name,
                        const struct type **type_out, int32_t *typmod_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .has_second_reading = true};
    return bind__type_name(&b, name, type_out, typmod_out);
}

static bool
gives_rows_of_tables(const struct query *query)
{
    return query->kind == QUERY_SELECT && query->set_operation == SET_NONE &&
           !query->has_aggregates && query->group_count == 0 && query->having == NULL &&
           query->window_count == 0 && !query->distinct && !query->is_wrapper;
}

static void
add_hidden(struct arena *arena, struct query *query, unsigned range_no, unsigned column_no,
           const struct type *type)
{
    struct expr *column = arena_new(arena, struct expr);
    *column = (struct expr){.kind = EXPR_COLUMN, .type = type, .typmod = -1};
    column->column.range_no = range_no;
    column->column.column_no = column_no;
    query->targets[query->target_count++] =
        (struct target){.expr = column,
                        .name = "",
                        .hidden = true,
                        .table_id = query->ranges[range_no].table->id.v};
}

void
bind_as_cursor(struct sql_context *cx, struct query *query)
{
    query->is_cursor = true;
    if (!gives_rows_of_tables(query)) {
        return;
    }
    struct target *targets =
        arena_array(cx->arena, struct target, query->target_count + 2 * query->range_count + 1);
    if (query->target_count > 0) { /* SELECT FROM t has none */
        memcpy(targets, query->targets, query->target_count * sizeof(*targets));
    }
    query->targets = targets;
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        if (range->kind != RANGE_TABLE || range->table->view_rows != NULL ||
            range->table->as_of != NULL) { /* its row ids may be those of other rows now */
            continue;
        }
        add_hidden(cx->arena, query, i, COLUMN_NO_ROW_ID, TYPE_INT8);
        if (range_has_partitions(range)) {
            add_hidden(cx->arena, query, i, COLUMN_NO_PARTITION, TYPE_OID);
        }
    }
}
