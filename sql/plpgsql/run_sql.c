/* run_sql.c: expressions and SQL statements. Both run as queries whose parameters are the
 * variables of the frame.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/collate.h"
#include "sql/bind/inline_calls.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/plpgsql/frame.h"
#include "sql/plpgsql/plpgsql.h"
#include "sql/session/session.h"
#include "sql/types/record.h"
#include "sql/types/utf8.h"

#define FETCH_FIRST 10U /* rows that a FOR loop reads ahead, as in PostgreSQL */
#define FETCH_NEXT 50U

static void
own_bytes(struct pl_frame *f, const struct type *type, struct value *value_io)
{
    if (!value_io->is_null && type->physical == PHYSICAL_BYTES) {
        value_io->bytes = arena_copy(&f->scratch, value_io->bytes);
    }
}

/* A statement may copy one large variable many times. */
static enum status
check_room(struct pl_frame *f, size_t held_bytes)
{
    return f->cx->memory_limit_bytes != 0 && held_bytes > f->cx->memory_limit_bytes
               ? sql_out_of_memory(f->cx)
               : waiter_report_work(f->cx->diag);
}

/* A plan lasts as long as the records that it uses keep their fields. */
static void
describe_variables(struct pl_frame *f, struct pl_sql *sql)
{
    struct compiled *compiled = &sql->prepared->statements[0];
    struct bind_variables *variables = &sql->variables;
    unsigned count = f->program->variable_count;
    if (variables->used == NULL) {
        struct arena *arena = &sql->prepared->arena;
        variables->used = arena_array(arena, bool, count);
        variables->used_whole = arena_array(arena, bool, count);
        variables->shapes = arena_array(arena, const struct row_shape *, count);
        variables->collations = arena_array(arena, uint32_t, count);
        variables->relations = arena_array(arena, uint32_t, count + 1);
        variables->system_nos = f->program->system_nos;
        for (const struct pl_variable *one = f->program->variables; one != NULL;
             one = one->next) {
            variables->collations[one->no] = one->declared.collation;
            variables->relations[one->no] = one->relation;
        }
        compiled->params =
            (struct bind_params){.count = count,
                                 .capacity = count,
                                 .types = arena_array(arena, const struct type *, count),
                                 .is_closed = true,
                                 .is_ascii = f->call->routine->is_ascii,
                                 .variables = variables};
    }
    for (unsigned i = 0; i < count; i++) {
        if (variables->used[i] && (compiled->params.types[i] != f->types[i] ||
                                   variables->shapes[i] != f->shapes[i])) {
            plan_unit_unref(compiled->unit);
            compiled->unit = NULL;
        }
        compiled->params.types[i] = f->types[i];
        variables->shapes[i] = f->shapes[i];
    }
}

/* Variables may change while rows are taken, so the query gets their present values. */
static const struct value *
copy_variables(struct pl_frame *f, const struct pl_sql *sql)
{
    struct value *params = arena_array(&f->scratch, struct value, f->program->variable_count);
    for (unsigned i = 0; i < f->program->variable_count; i++) {
        bool may_use = sql->prepared->statements[0].unit == NULL || sql->variables.used[i];
        if (may_use) {
            pl__flatten(f, i);
        }
        params[i] = may_use ? f->values[i] : (struct value){.is_null = true};
        own_bytes(f, f->types[i], &params[i]);
    }
    return params;
}

/* A variable that the plan would misread, because ALTER has changed the type of a field. */
static bool
find_retyped(const struct pl_frame *f, const struct pl_sql *sql, unsigned *no_out)
{
    const struct type *const *planned = sql->prepared->statements[0].params.types;
    for (unsigned i = 0; i < f->program->variable_count; i++) {
        if (planned[i] != f->types[i] && planned[i]->oid == f->types[i]->oid &&
            type_has_retyped_field(f->types[i], planned[i])) {
            *no_out = i;
            return true;
        }
    }
    return false;
}

/* For a statement whose plan is not known. Those that cannot be converted stay as they are: the
 * statement may not use them. */
static enum status
renew_variables(struct pl_frame *f)
{
    pl__flatten_all(f);
    for (unsigned no = 0; no < f->program->variable_count; no++) {
        enum status status = pl__renew_variable(f, no);
        if (status == STATUS_INVALID) {
            diag_clear(f->cx->diag);
        } else {
            TRY(status);
        }
    }
    return STATUS_OK;
}

enum status
pl__describe_static(struct pl_frame *f, struct pl_sql *sql)
{
    TRY(renew_variables(f));
    describe_variables(f, sql);
    return STATUS_OK;
}

/* The plan of a query tells which variables need to be converted, and opening it has no effect.
 * A utility statement has run by then. */
enum status
pl__open_static(struct pl_frame *f, struct pl_sql *sql, bool copies,
                struct routine_query *query)
{
    struct compiled *compiled = &sql->prepared->statements[0];
    bool is_query = statement_is_query(compiled->ast);
    TRY(is_query ? STATUS_OK : renew_variables(f));
    for (;;) {
        unsigned no = 0;
        describe_variables(f, sql);
        enum status status = routine_query__open(query, f->call, sql->prepared, compiled,
                                                 copies ? copy_variables(f, sql) : f->values);
        if (status == STATUS_OK && !(is_query && find_retyped(f, sql, &no))) {
            query->run.cx.variables = copies ? NULL : &f->searched;
            return STATUS_OK;
        }
        routine_query__close(query);
        TRY(status);
        TRY(pl__convert_variable(f, no, compiled->params.types[no]));
    }
}

/* As in PostgreSQL, an error with a position gets no line for its statement. */
enum status
pl__name_statement(struct pl_frame *f, enum status status, const char *noun, const char *text)
{
    if (status != STATUS_OK && !routine__quote_query(f->cx->diag, text)) {
        routine__add_context(f->cx->diag, "%s \"%s\"", noun, text);
    }
    return status;
}

/* For an error while rows are read. PostgreSQL names the query of a loop only for what fails
 * while it is planned, with the values of the variables. */
static enum status
name_running(struct pl_frame *f, const struct pl_rows *rows, const struct routine_query *query,
             enum status status, const char *text)
{
    const enum pl_kind kind = rows->statement->kind;
    return status == STATUS_OK ||
                   ((kind == PL_FOR_QUERY || kind == PL_FOR_EXECUTE) &&
                    f->cx->diag->position == 0 &&
                    execution_failed_constancy(query->run.execution) == CONSTANCY_NONE)
               ? status
               : pl__name_statement(f, status, "SQL statement", text);
}

/* ---- expressions ---- */

static struct row_shape *
new_shape(struct pl_frame *f, unsigned count)
{
    struct row_shape *shape = arena_new(&f->scratch, struct row_shape);
    shape->count = count;
    shape->fields = arena_array(&f->scratch, struct type_field, count + 1);
    return shape;
}

/* typed_value.collated of the record that an expression gives. */
static const struct row_shape *
collations_of_record(struct pl_frame *f, const struct query *query)
{
    const struct expr *record = query->target_count > 0 ? query->targets[0].expr : NULL;
    if (record != NULL && record->kind == EXPR_PARAM) {
        return f->shapes[record->param_no - 1];
    }
    if (record == NULL || !expr_makes_row(record)) {
        return NULL;
    }
    struct row_shape *shape = new_shape(f, record->arg_count - 1);
    for (unsigned i = 0; i < shape->count; i++) {
        shape->fields[i].collation = expr_collation(record->args[i + 1]);
    }
    return shape;
}

/* Is the row of the plan the operands of a change in place, and not a value? */
static bool
gives_operands(const struct pl_sql *sql, const struct plan_unit *unit)
{
    const struct expr *call;
    return sql->variables.assigned_param != 0 &&
           query_variable_change(unit->query, &call) != CHANGE_NONE;
}

/* `row` has copies, because a value may be that of the variable which is assigned. */
static enum status
take_result(struct pl_frame *f, const struct pl_sql *sql, const struct plan_unit *unit,
            const struct value *row, struct typed_value *value_out)
{
    if (gives_operands(sql, unit)) {
        return pl__change_in_place(f, f->running->targets->variable, unit->query, row,
                                   value_out);
    }
    value_out->type = unit->columns[0].type;
    value_out->value = row[0];
    if (value_out->type == TYPE_RECORD) {
        value_out->collated = collations_of_record(f, unit->query);
    }
    const unsigned assigned = sql->variables.assigned_param;
    return assigned != 0 && f->expanded[assigned - 1] != NULL
               ? pl__take_proposal(f, f->running->targets->variable, unit->query, value_out)
               : STATUS_OK;
}

/* The position counts in the parsed text, which has another beginning than the shown one. */
static void
quote_expression(const struct pl_sql *sql, struct diag *diag)
{
    const struct slice parsed = slice_from_text(sql->prepared->text);
    const struct slice shown = slice_from_text(sql->text);
    const size_t rest_size = parsed.size - utf8_offset(parsed, (size_t)diag->position - 1);
    const size_t offset = shown.size - MIN(rest_size, shown.size);
    diag->position = (int)utf8_length(slice_make(shown.data, offset)) + 1;
    routine__quote_query(diag, sql->text);
}

/* As in PostgreSQL, an error names the expression if that is a query of its own, or if
 * constants alone have made it fail. `execution` may be NULL. */
static enum status
name_expression(struct pl_frame *f, const struct pl_sql *sql, const struct execution *execution,
                enum status status)
{
    if (status != STATUS_OK && f->cx->diag->position > 0) {
        quote_expression(sql, f->cx->diag);
        return status;
    }
    return status != STATUS_OK && (pl__is_query(sql) ||
                                   execution_failed_constancy(execution) == CONSTANCY_FULL)
               ? pl__name_statement(f, status, sql->noun, sql->text)
               : status;
}

/* For a result that is no single value. */
static enum status
name_result(struct pl_frame *f, const struct pl_sql *sql, enum status status)
{
    routine__add_context(f->cx->diag, "query: %s", sql->text);
    return status;
}

static enum status
read_first_row(struct pl_frame *f, struct routine_query *query, struct value *row_out)
{
    struct batch *batch;
    TRY(routine_query__next(query, &batch));
    if (batch == NULL) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < query->column_count; i++) {
        vector_get(&batch->columns[i], 0, &row_out[i]);
        own_bytes(f, query->columns[i].type, &row_out[i]);
    }
    return routine_query__next(query, &batch);
}

/* As in PostgreSQL, an expression that is a query of its own sets ROW_COUNT, but not FOUND. */
static enum status
read_result(struct pl_frame *f, const struct pl_sql *sql, struct routine_query *query,
            struct typed_value *value_out)
{
    struct value row[PL_OPERANDS_MAX] = {{.is_null = true}};
    if (query->column_count != 1 && !gives_operands(sql, query->run.unit)) {
        return name_result(
            f, sql,
            pl__error(f, "syntax_error", "query returned %u columns", query->column_count));
    }
    const enum status status = read_first_row(f, query, row);
    TRY(name_expression(f, sql, query->run.execution, status));
    if (!query_is_simple(query->run.unit->query)) {
        f->row_count = query->row_count;
    }
    if (query->row_count > 1) {
        return name_result(
            f, sql, pl__error(f, "cardinality_violation", "query returned more than one row"));
    }
    return name_expression(f, sql, NULL, take_result(f, sql, query->run.unit, row, value_out));
}

static enum status
evaluate_by_query(struct pl_frame *f, struct pl_sql *sql, struct typed_value *value_out)
{
    struct routine_query query;
    sql->variables.is_expression = true;
    TRY(name_expression(f, sql, NULL, pl__open_static(f, sql, false, &query)));
    enum status status = read_result(f, sql, &query, value_out);
    routine_query__close(&query);
    pl__end_stretch(f);
    return status;
}

static bool
is_direct(struct pl_frame *f, struct pl_sql *sql)
{
    const struct compiled *compiled = &sql->prepared->statements[0];
    if (sql->direct_in == f->program->stretch_no) {
        return true;
    }
    describe_variables(f, sql);
    if (!routine_query__is_direct(f->call, compiled)) {
        return false;
    }
    sql->gives_value = !gives_operands(sql, compiled->unit);
    if (sql->gives_value && compiled->unit->column_count != 1) {
        return false;
    }
    plpgsql_ready_variables(f, compiled, f->values);
    sql->direct_in = f->program->stretch_no;
    return true;
}

static enum status
evaluate_directly(struct pl_frame *f, struct pl_sql *sql, struct typed_value *value_out)
{
    const struct compiled *compiled = &sql->prepared->statements[0];
    const struct plan_unit *unit = compiled->unit;
    const struct type *type = unit->columns[0].type;
    if (sql->gives_value && type->physical != PHYSICAL_BYTES) { /* it borrows nothing */
        value_out->type = type;
        return routine_query__compute(f->call, compiled, f->values, &f->searched, &f->scratch,
                                      &value_out->value);
    }
    struct value row[PL_OPERANDS_MAX];
    TRY(routine_query__compute(f->call, compiled, f->values, &f->searched, &f->scratch, row));
    for (unsigned i = 0; i < unit->column_count; i++) {
        own_bytes(f, unit->columns[i].type, &row[i]);
    }
    return take_result(f, sql, unit, row, value_out);
}

bool
pl__is_query(const struct pl_sql *expression)
{
    const struct compiled *compiled = &expression->prepared->statements[0];
    const struct plan_unit *unit = compiled->unit;
    return (compiled->ast->kind == AST_SELECT && compiled->ast->select.from.count > 0) ||
           (unit != NULL && !unit->is_direct && unit->query != NULL &&
            !query_is_simple(unit->query));
}

enum status
pl__evaluate(struct pl_frame *f, struct pl_sql *sql, struct typed_value *value_out)
{
    *value_out = (struct typed_value){TYPE_TEXT, {.is_null = true}, NULL};
    TRY(check_room(f, f->scratch.used_bytes));
    if (is_direct(f, sql)) { /* it calls no routine, which could ask for the context */
        const enum status status = evaluate_directly(f, sql, value_out);
        return LIKELY(status == STATUS_OK)
                   ? STATUS_OK
                   : name_expression(f, sql, sql->prepared->statements[0].unit->idle, status);
    }
    f->asked = (struct pl_asked){sql->noun, NULL, sql};
    enum status status = evaluate_by_query(f, sql, value_out);
    f->asked = (struct pl_asked){0};
    return status;
}

enum status
pl__evaluate_as(struct pl_frame *f, struct pl_sql *sql, const struct type *type,
                struct value *value_out)
{
    struct typed_value value;
    *value_out = (struct value){.is_null = true};
    TRY(pl__evaluate(f, sql, &value));
    TRY(pl__cast(f, &value, &(struct type_field){.type = type, .typmod = -1}));
    *value_out = value.value;
    return STATUS_OK;
}

enum status
pl__test(struct pl_frame *f, struct pl_sql *sql, bool *holds_out)
{
    struct arena_mark mark = arena_mark(&f->scratch);
    struct value value;
    enum status status = pl__evaluate_as(f, sql, TYPE_BOOL, &value);
    arena_rewind(&f->scratch, mark);
    *holds_out = !value.is_null && value.b;
    return status;
}

enum status
pl__evaluate_text(struct pl_frame *f, struct pl_sql *sql, const char **text_out)
{
    struct typed_value value;
    struct buf text = BUF_EMPTY;
    *text_out = NULL;
    TRY(pl__evaluate(f, sql, &value));
    if (value.value.is_null) {
        return STATUS_OK;
    }
    struct sql_context cx = *f->cx;
    cx.arena = &f->scratch;
    enum status status = value_show(&cx, value.type, &value.value, &text);
    *text_out = arena_strndup(&f->scratch, text.data, text.size);
    buf_deinit(&text);
    return status;
}

/* ---- statements ---- */

/* As in PostgreSQL, PG_CONTEXT does not repeat the query of a loop. */
static void
ask(struct pl_frame *f, const struct pl_statement *s, const char *text)
{
    bool is_loop = s->kind == PL_FOR_QUERY || s->kind == PL_FOR_EXECUTE;
    f->asked = (struct pl_asked){"SQL statement", is_loop ? NULL : text, NULL};
}

const struct row_shape *
pl__collations_of_rows(struct pl_frame *f, const struct pl_statement *s,
                       const struct plan_unit *unit)
{
    if (s->targets == NULL || !s->targets->variable->is_dynamic || unit == NULL) {
        return NULL;
    }
    struct row_shape *shape = new_shape(f, unit->column_count);
    for (unsigned i = 0; i < shape->count; i++) {
        shape->fields[i].collation = query_column_collation(unit->query, i);
    }
    return shape;
}

static struct pl_columns
columns_of(const struct routine_query *query)
{
    return (struct pl_columns){query->columns, query->column_count};
}

enum status
pl__make_row(struct pl_frame *f, struct pl_columns columns, const struct batch *batch,
             unsigned row, struct typed_value *row_out)
{
    struct record_builder builder;
    enum status status = STATUS_OK;
    record_begin(&builder, TYPE_RECORD);
    for (unsigned i = 0; status == STATUS_OK && i < columns.count; i++) {
        struct record_field field = {.name = slice_from_text(columns.items[i].name),
                                     .type = columns.items[i].type,
                                     .typmod = columns.items[i].typmod,
                                     .value.is_null = true};
        if (batch != NULL) {
            vector_get(&batch->columns[i], row, &field.value);
        }
        record_add(&builder, &field);
        status = check_room(f, builder.bytes.size);
    }
    *row_out = (struct typed_value){.type = TYPE_RECORD};
    return record_finish(&builder, status, &f->scratch, &row_out->value.bytes, f->cx->diag);
}

static enum status
take_batch(struct pl_frame *f, struct pl_rows *rows, const struct routine_query *query,
           const struct batch *batch)
{
    for (unsigned i = 0; !rows->is_done && i < batch->row_count; i++) {
        struct arena_mark mark = arena_mark(&f->scratch);
        struct typed_value row;
        TRY(pl__make_row(f, columns_of(query), batch, i, &row));
        row.collated = rows->collated;
        TRY(rows->take(f, rows, row));
        rows->taken_count++;
        arena_rewind(&f->scratch, mark);
    }
    return STATUS_OK;
}

/* The rows that a FOR loop has read, and where the query stands. */
struct fetch {
    struct routine_query *query;
    struct batch *batch;
    unsigned next_row; /* of `batch` */
    bool has_ended;
    unsigned count;
    struct typed_value *rows;
};

static enum status
fetch_rows(struct pl_frame *f, struct fetch *fetch, unsigned wanted)
{
    const size_t limit_bytes = f->cx->memory_limit_bytes;
    fetch->rows = arena_array(&f->scratch, struct typed_value, wanted);
    for (fetch->count = 0; fetch->count < wanted; fetch->count++) {
        if (fetch->count > 0 && limit_bytes != 0 && f->scratch.used_bytes > limit_bytes / 4) {
            break; /* the body needs room, too */
        }
        if (fetch->batch == NULL || fetch->next_row == fetch->batch->row_count) {
            fetch->next_row = 0;
            TRY(routine_query__next(fetch->query, &fetch->batch));
        }
        if (fetch->batch == NULL) {
            fetch->has_ended = true;
            break;
        }
        TRY(pl__make_row(f, columns_of(fetch->query), fetch->batch, fetch->next_row++,
                         &fetch->rows[fetch->count]));
    }
    return STATUS_OK;
}

/* The locks and effects of a query are as far ahead of the loop as in PostgreSQL, which reads
 * single rows where a routine could commit. */
static enum status
take_fetches(struct pl_frame *f, struct pl_rows *rows, struct routine_query *query,
             const char *text)
{
    const bool reads_ahead = !f->call->may_commit;
    struct fetch fetch = {.query = query};
    while (!rows->is_done && !fetch.has_ended) {
        struct arena_mark mark = arena_mark(&f->scratch);
        unsigned wanted = rows->taken_count == 0 ? FETCH_FIRST : FETCH_NEXT;
        TRY(name_running(f, rows, query, fetch_rows(f, &fetch, reads_ahead ? wanted : 1),
                         text));
        for (unsigned i = 0; !rows->is_done && i < fetch.count; i++) {
            struct arena_mark round = arena_mark(&f->scratch);
            fetch.rows[i].collated = rows->collated;
            TRY(rows->take(f, rows, fetch.rows[i]));
            rows->taken_count++;
            arena_rewind(&f->scratch, round);
        }
        arena_rewind(&f->scratch, mark);
    }
    return STATUS_OK;
}

/* A query that only reads ends with the last row that is wanted, unless EXECUTE runs it. */
static enum status
take_rows(struct pl_frame *f, struct pl_rows *rows, struct routine_query *query,
          const char *text)
{
    rows->unit = query->run.unit;
    rows->has_result = query->has_result;
    rows->changes = /* EXPLAIN has the plan of a change, too */
        statement_is_query(query->run.compiled->ast) && routine_query__changes_rows(query);
    rows->taken_count = 0;
    rows->is_done = false;
    rows->collated = pl__collations_of_rows(f, rows->statement, query->run.unit);
    bool runs_to_end = rows->changes || rows->statement->kind == PL_EXECUTE;
    bool is_paced = false;
    if (rows->take != NULL &&
        (rows->statement->kind == PL_FOR_QUERY || rows->statement->kind == PL_FOR_EXECUTE)) {
        TRY(routine_query__begin_loop(query, &is_paced));
    }
    TRY(is_paced ? take_fetches(f, rows, query, text) : STATUS_OK);
    for (struct batch *batch; !is_paced && (!rows->is_done || runs_to_end);) {
        TRY(name_running(f, rows, query, routine_query__next(query, &batch), text));
        if (batch == NULL) {
            break;
        }
        TRY(rows->take == NULL ? STATUS_OK : take_batch(f, rows, query, batch));
    }
    rows->row_count = rows->is_done && !runs_to_end ? rows->taken_count : query->row_count;
    TRY(rows->take != NULL && rows->taken_count == 0
            ? pl__make_row(f, columns_of(query), NULL, 0, &rows->no_row)
            : STATUS_OK);
    rows->no_row.collated = rows->collated;
    return STATUS_OK;
}

static enum status
run_statement(struct pl_frame *f, struct pl_rows *rows, struct sql_prepared *prepared,
              struct compiled *compiled, const struct value *params)
{
    struct routine_query query;
    ask(f, rows->statement, prepared->text);
    enum status status =
        pl__name_statement(f, routine_query__open(&query, f->call, prepared, compiled, params),
                           "SQL statement", prepared->text);
    if (status == STATUS_OK) {
        status = take_rows(f, rows, &query, prepared->text);
    }
    routine_query__close(&query);
    return status;
}

static enum status
run_static(struct pl_frame *f, struct pl_rows *rows)
{
    struct pl_sql *sql = rows->statement->sql;
    struct routine_query query;
    ask(f, rows->statement, sql->prepared->text);
    const bool assigns_early =
        rows->statement->targets != NULL && rows->statement->kind != PL_SQL;
    TRY(pl__name_statement(f, pl__open_static(f, sql, assigns_early, &query), "SQL statement",
                           sql->prepared->text));
    enum status status = take_rows(f, rows, &query, sql->prepared->text);
    routine_query__close(&query);
    return status;
}

static enum status
read_arguments(struct pl_frame *f, struct pl_sql *list, struct bind_params *params_out,
               struct value **values_out)
{
    unsigned count = 0;
    for (const struct pl_sql *one = list; one != NULL; one = one->next) {
        count++;
    }
    *values_out = arena_array(&f->scratch, struct value, count + 1);
    *params_out =
        (struct bind_params){.capacity = count,
                             .types = arena_array(&f->scratch, const struct type *, count + 1),
                             .is_closed = true};
    for (struct pl_sql *one = list; one != NULL; one = one->next) {
        struct typed_value value;
        TRY(pl__evaluate(f, one, &value));
        (*values_out)[params_out->count] = value.value;
        params_out->types[params_out->count++] = value.type;
    }
    return STATUS_OK;
}

enum status
pl__read_dynamic(struct pl_frame *f, struct pl_rows *rows, struct sql_prepared **prepared_out)
{
    const char *text;
    *prepared_out = NULL;
    TRY(pl__evaluate_text(f, rows->statement->sql, &text));
    if (text == NULL) {
        return pl__error(f, "null_value_not_allowed",
                         "query string argument of EXECUTE is null");
    }
    TRY(read_arguments(f, rows->statement->arguments, &rows->arguments,
                       &rows->argument_values));
    text = session_standard_text(f->call->session, text, &f->scratch);
    enum status status =
        prepared_read(f->call->session, text, NULL, 0, prepared_out, f->cx->diag);
    if (status != STATUS_OK) {
        routine__quote_query(f->cx->diag, text);
    }
    return status;
}

/* The text may hold several statements; the rows are those of the last. */
static enum status
run_dynamic(struct pl_frame *f, struct pl_rows *rows)
{
    struct sql_prepared *prepared;
    TRY(pl__read_dynamic(f, rows, &prepared));
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < prepared->count; i++) {
        struct pl_rows skipped = {.statement = rows->statement};
        prepared->statements[i].params = rows->arguments;
        status = run_statement(f, i + 1 == prepared->count ? rows : &skipped, prepared,
                               &prepared->statements[i], rows->argument_values);
    }
    prepared_unref(prepared);
    return status;
}

enum status
pl__each_row(struct pl_frame *f, struct pl_rows *rows)
{
    enum status status =
        rows->statement->is_dynamic ? run_dynamic(f, rows) : run_static(f, rows);
    f->asked = (struct pl_asked){0};
    return status;
}

/* pl_rows.take, of INTO. The variables change only if the whole statement succeeds. */
struct first_row {
    struct pl_rows rows;
    struct buf bytes;
};

static void
note_row_count(struct pl_frame *f, const struct pl_statement *s, uint64_t row_count)
{
    f->row_count = row_count;
    if (!s->is_dynamic && statement_is_query(s->sql->prepared->statements[0].ast)) {
        pl__set_found(f, row_count > 0);
    }
}

static enum status
take_first(struct pl_frame *f, struct pl_rows *rows, struct typed_value row)
{
    const struct pl_statement *s = rows->statement;
    bool wants_one = s->is_strict ||
                     (!s->is_dynamic && (rows->changes || pl__checks(f, EXTRA_TOO_MANY_ROWS)));
    if (rows->taken_count > 0) {
        const enum status status = pl__report_row_count(f, rows);
        rows->is_done = true;
        note_row_count(f, s, 2);
        return status;
    }
    buf_append(&CONTAINER_OF(rows, struct first_row, rows)->bytes, row.value.bytes.data,
               row.value.bytes.size);
    rows->is_done = !wants_one;
    return STATUS_OK;
}

static enum status
store_first(struct pl_frame *f, const struct first_row *first)
{
    const struct pl_rows *rows = &first->rows;
    const struct pl_statement *s = rows->statement;
    if (!rows->has_result) {
        return pl__error(f, "syntax_error", "INTO used with a command that cannot return data");
    }
    if (rows->taken_count == 0 && s->is_strict) {
        return pl__report_row_count(f, rows);
    }
    const struct typed_value row = {
        TYPE_RECORD, {.bytes = buf_slice(&first->bytes)}, rows->collated};
    return pl__store_row(f, s->targets, rows->taken_count > 0 ? row : rows->no_row);
}

static enum status
refuse_rows(struct pl_frame *f, const struct pl_statement *s)
{
    pl__error(f, "syntax_error", "query has no destination for result data");
    if (s->sql->prepared->statements[0].ast->kind == AST_SELECT) {
        diag_hint(f->cx->diag,
                  "If you want to discard the results of a SELECT, use PERFORM instead.");
    }
    return STATUS_INVALID;
}

/* The check too_many_rows needs a second row, and may be switched between two runs. */
static void
adjust_limit(const struct pl_frame *f, const struct pl_statement *s)
{
    int32_t wanted = 1 + (s->is_strict || pl__checks(f, EXTRA_TOO_MANY_ROWS));
    if (s->sql->limit != NULL && s->sql->limit->integer != wanted) {
        struct compiled *compiled = &s->sql->prepared->statements[0];
        s->sql->limit->integer = wanted;
        plan_unit_unref(compiled->unit);
        compiled->unit = NULL;
    }
}

enum status
pl__run_sql(struct pl_frame *f, const struct pl_statement *s)
{
    adjust_limit(f, s);
    struct first_row first = {.rows = {s, s->targets != NULL ? take_first : NULL}};
    enum status status = pl__each_row(f, &first.rows);
    if (status == STATUS_OK) { /* INTO comes later: it may fail, or name FOUND */
        note_row_count(f, s, first.rows.row_count);
        status = s->targets != NULL ? store_first(f, &first) : STATUS_OK;
    }
    buf_deinit(&first.bytes);
    TRY(status);
    if (s->kind == PL_SQL && s->targets == NULL && first.rows.has_result) {
        return refuse_rows(f, s);
    }
    return STATUS_OK;
}

/* pl_rows.take, of CALL. */
static enum status
take_outputs(struct pl_frame *f, struct pl_rows *rows, struct typed_value row)
{
    struct record fields = record_open(TYPE_RECORD, row.value.bytes);
    struct record_field field;
    for (const struct variable_field *one = rows->unit->query->call_targets;
         one != NULL && record_next(&fields, &field); one = one->next) {
        const struct pl_target target = {.variable = pl__variable(f->program, one->no),
                                         .field = one->name};
        TRY(pl__check_assignable(f->cx->diag, target.variable));
        TRY(pl__store(f, &target, (struct typed_value){field.type, field.value, NULL}));
    }
    return STATUS_OK;
}

enum status
pl__run_call(struct pl_frame *f, const struct pl_statement *s)
{
    return pl__each_row(f, &(struct pl_rows){.statement = s, .take = take_outputs});
}

/* Can the variable take the value without a cast, a check or memory of its own? */
static bool
is_plain_copy(const struct pl_frame *f, const struct pl_target *target,
              const struct typed_value *value)
{
    const struct pl_variable *variable = target->variable;
    return target->field == NULL && value->type->physical != PHYSICAL_BYTES &&
           value->type == variable->declared.type && value->type == f->types[variable->no] &&
           variable->declared.typmod < 0 && !variable->is_dynamic && !value->value.is_null;
}

/* What the target is declared with, less its domain. The type is NULL for a record. */
static struct type_field
plain_target_type(const struct pl_frame *f, const struct pl_target *target)
{
    const struct pl_variable *variable = target->variable;
    const struct type *row = type_without_domain(f->types[variable->no]);
    const struct type_field *found =
        target->field == NULL && !variable->is_dynamic ? &variable->declared : NULL;
    for (unsigned i = 0; target->field != NULL && i < row->field_count; i++) {
        found = strcmp(row->fields[i].name, target->field) == 0 ? &row->fields[i] : found;
    }
    return found == NULL
               ? (struct type_field){0}
               : (struct type_field){.type = type_without_domain(found->type),
                                     .typmod = type_base_typmod(found->type, found->typmod)};
}

/* Would PostgreSQL fail to convert this constant while it plans? `quiet` takes the error. */
static bool
fails_when_folded(struct sql_context *quiet, struct typed_value value,
                  const struct type_field *to)
{
    struct expr *cast;
    if (bind_variable_cast(quiet, value.type, &value.value, to, &cast) == STATUS_OK) {
        return expr_is_immutable(cast) && !expr_calls_user_function(cast) &&
               expr_evaluate(quiet, cast, &value.value) != STATUS_OK;
    }
    struct expr *operand = &(struct expr){.kind = EXPR_CONST, .type = value.type};
    struct expr by_text = {
        .kind = EXPR_CAST, .type = to->type, .arg_count = 1, .args = &operand};
    by_text.op.cast.method = CAST_TEXT;
    return expr_is_immutable(&by_text);
}

/* To the variable, or to one of its elements. */
static bool
assigns_constant(const struct query *query)
{
    const struct expr *call;
    const enum variable_change change = query_variable_change(query, &call);
    return change == CHANGE_NONE
               ? expr_is_immutable(query->targets[0].expr)
               : change == CHANGE_SETS_ELEMENT && expr_is_immutable(call->args[1]);
}

/* For an assignment that could not store its value. PostgreSQL reads a literal as the target's
 * type, and converts a constant while it plans; only constraints wait for the run. To tell
 * which step has failed, the first two are repeated. */
static enum status
name_conversion(struct pl_frame *f, const struct pl_statement *s, struct typed_value value,
                enum status status)
{
    const struct compiled *compiled = &s->sql->prepared->statements[0];
    const struct type_field to = plain_target_type(f, s->targets);
    if (status != STATUS_INVALID || compiled->unit == NULL || to.type == NULL ||
        !assigns_constant(compiled->unit->query)) {
        return status;
    }
    const struct ast_expr *written = compiled->ast->select.targets.items[0].expr;
    const struct type_field unbounded = {.type = to.type, .typmod = -1};
    struct sql_context quiet = *f->cx;
    struct expr *literal;
    quiet.arena = &f->scratch;
    quiet.diag = &(struct diag){0};
    if (written->kind == AST_STRING && !gives_operands(s->sql, compiled->unit) &&
        bind_variable_cast(&quiet, TYPE_UNKNOWN, &value.value, &unbounded, &literal) !=
            STATUS_OK) {
        f->cx->diag->position = written->position;
        return name_expression(f, s->sql, NULL, status);
    }
    return fails_when_folded(&quiet, value, &to)
               ? pl__name_statement(f, status, s->sql->noun, s->sql->text)
               : status;
}

enum status
pl__run_assign(struct pl_frame *f, const struct pl_statement *s)
{
    struct typed_value value;
    TRY(pl__evaluate(f, s->sql, &value));
    if (value.type == NULL) { /* it was changed in place */
        return STATUS_OK;
    }
    if (is_plain_copy(f, s->targets, &value)) {
        f->values[s->targets->variable->no] = value.value;
        return STATUS_OK;
    }
    if (!pl__is_query(s->sql)) {
        const enum status status = s->targets->field == NULL
                                       ? pl__assign(f, s->targets->variable, s->sql, value)
                                       : pl__store(f, s->targets, value);
        if (status != STATUS_OK) {
            return name_conversion(f, s, value, status);
        }
        pl__note_assignment(f, s);
        return STATUS_OK;
    }
    /* In PostgreSQL, the cast to the target's type is a part of the query. */
    f->asked = (struct pl_asked){s->sql->noun, s->sql->text, NULL};
    return pl__name_statement(f, pl__store(f, s->targets, value), s->sql->noun, s->sql->text);
}
