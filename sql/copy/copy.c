/* copy.c: columns of COPY, and COPY TO STDOUT.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/copy/copy_internal.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/acl_rows.h"

#include <stdio.h>

enum status
copy__columns(struct sql_context *cx, const struct table_def *table,
              const struct ast_name_list *names, unsigned **numbers_out, unsigned *count_out)
{
    unsigned *numbers = arena_array(cx->arena, unsigned, table->column_count + names->count);
    unsigned count = 0;
    *numbers_out = numbers;
    for (unsigned i = 0; names->count == 0 && i < table->column_count; i++) {
        if (!table->columns[i].dropped && !table->columns[i].generated) {
            numbers[count++] = i;
        }
    }
    for (unsigned i = 0; i < names->count; i++) {
        const char *name = names->items[i].name;
        unsigned no = 0;
        while (no < table->column_count &&
               (table->columns[no].dropped || strcmp(table->columns[no].name, name) != 0)) {
            no++;
        }
        if (no == table->column_count) {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                             "column \"%s\" of relation \"%s\" does not exist", name,
                             table->name);
        }
        if (table->columns[no].generated) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                      "column \"%s\" is a generated column", name);
            diag_detail(cx->diag, "Generated columns cannot be used in COPY.");
            return STATUS_INVALID;
        }
        for (unsigned k = 0; k < count; k++) {
            if (numbers[k] == no) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                                 "column \"%s\" specified more than once", name);
            }
        }
        numbers[count++] = no;
    }
    *count_out = count;
    return STATUS_OK;
}

enum status
copy__check_forced(struct sql_context *cx, const struct table_def *table,
                   const unsigned *numbers, unsigned count, const struct copy_columns *forced,
                   const char *option)
{
    unsigned *named, named_count;
    if (forced->names.count == 0) {
        return STATUS_OK;
    }
    TRY(copy__columns(cx, table, &forced->names, &named, &named_count));
    for (unsigned i = 0; i < named_count; i++) {
        unsigned at = 0;
        while (at < count && numbers[at] != named[i]) {
            at++;
        }
        if (at == count) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                             "%s column \"%s\" not referenced by COPY", option,
                             table->columns[named[i]].name);
        }
    }
    return STATUS_OK;
}

/* ---- COPY TO ---- */
struct copy_out {
    struct sql_context *cx;
    struct copy_options options;
    struct sql_sink *sink;
    bool *quotes; /* by column: FORCE_QUOTE */
    struct buf field, line;
    struct copy_report progress;
};

static void
append_escaped(struct buf *out, const uint8_t *data, size_t size, char delimiter)
{
    static const char letters[] = {
        ['\b'] = 'b', ['\f'] = 'f', ['\n'] = 'n', ['\r'] = 'r', ['\t'] = 't', ['\v'] = 'v'};
    size_t from = 0;
    for (size_t i = 0; i < size; i++) {
        uint8_t c = data[i];
        char letter = c < sizeof(letters) ? letters[c] : 0;
        if (letter == 0 && c != '\\' && c != (uint8_t)delimiter) {
            continue;
        }
        buf_append(out, data + from, i - from);
        from = i + 1;
        buf_u8(out, '\\');
        buf_u8(out, letter != 0 ? (uint8_t)letter : c);
    }
    buf_append(out, data + from, size - from);
}

static void
append_field(struct copy_out *copy, struct slice text, bool quote, bool is_only)
{
    if (copy->options.format == COPY_CSV) {
        copy_csv__append(&copy->line, text, &copy->options, quote, is_only);
    } else {
        append_escaped(&copy->line, text.data, text.size, copy->options.delimiter);
    }
}

static enum status
append_row(struct copy_out *copy, const struct batch *batch, unsigned row)
{
    struct sql_context *cx = copy->cx;
    struct buf *line = &copy->line, *field = &copy->field;
    if (copy->options.format == COPY_BINARY) {
        return copy_binary__row(cx, copy->options.map, batch, row, field, line);
    }
    for (unsigned i = 0; i < batch->column_count; i++) {
        const struct vector *vector = &batch->columns[i];
        if (i > 0) {
            buf_u8(line, (uint8_t)copy->options.delimiter);
        }
        if (vector_is_null(vector, row)) {
            buf_append(line, copy->options.null_text.data, copy->options.null_text.size);
            continue;
        }
        struct value value;
        vector_get(vector, row, &value);
        buf_clear(field);
        TRY(value_show(cx, vector->type, &value, field));
        TRY(value_make_room(line, 0, field->size, cx->diag));
        append_field(copy, buf_slice(field), copy->quotes[i], batch->column_count == 1);
    }
    buf_u8(line, '\n');
    return STATUS_OK;
}

static enum status
send_line(struct copy_out *copy)
{
    struct slice line = buf_slice(&copy->line);
    if (copy->options.map != NULL && copy->options.format != COPY_BINARY) {
        buf_clear(&copy->field);
        TRY(encoding_from_utf8(copy->options.map, line, &copy->field, copy->cx->diag));
        line = buf_slice(&copy->field);
    }
    enum status status = copy->sink->copy_out(copy->sink, line);
    copy->progress.bytes += line.size;
    buf_clear(&copy->line);
    return run_sink_status(copy->cx, status);
}

static enum status
send_header(struct copy_out *copy, const struct query *query, unsigned count)
{
    unsigned sent = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        if (query->targets[i].junk) {
            continue;
        }
        if (sent++ > 0) {
            buf_u8(&copy->line, (uint8_t)copy->options.delimiter);
        }
        append_field(copy, slice_from_text(query->targets[i].name), false, count == 1);
    }
    buf_u8(&copy->line, '\n');
    return send_line(copy);
}

/* The columns of FORCE_QUOTE, by their names in the result. */
static enum status
mark_quoted(struct copy_out *copy, const struct query *query, unsigned count)
{
    const struct copy_columns *forced = &copy->options.force_quote;
    copy->quotes = arena_array(copy->cx->arena, bool, count + 1);
    for (unsigned i = 0; forced->all && i < count; i++) {
        copy->quotes[i] = true;
    }
    for (unsigned k = 0; k < forced->names.count; k++) {
        bool found = false;
        for (unsigned i = 0, column = 0; i < query->target_count; i++) {
            const struct target *target = &query->targets[i];
            if (!target->junk && strcmp(target->name, forced->names.items[k].name) == 0) {
                copy->quotes[column] = found = true;
            }
            column += !target->junk;
        }
        if (!found) {
            return diag_fail(copy->cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                             "column \"%s\" does not exist", forced->names.items[k].name);
        }
    }
    return STATUS_OK;
}

/* COPY t (a, b) TO is COPY (SELECT a, b FROM t) TO. */
static enum status
table_query(struct sql_session *session, const struct ast_copy *statement,
            struct copy_out *copy, const struct ast_statement **query_out)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_get_table_or_former(cx, statement->table.schema, statement->table.name,
                                    &table));
    TRY(table_lock(cx->txn, table->id, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, cx->diag));
    if (session_definitions_moved(session)) {
        TRY(session_snapshot(session, cx->diag));
        TRY(catalog_get_table_or_former(cx, statement->table.schema, statement->table.name,
                                        &table));
    }
    TRY(relation_refuse_composite(table, cx->diag));
    if (table->kind != RELATION_TABLE) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "cannot copy from %s \"%s\"", relation_words_of(table->kind)->name,
                  table->name);
        if (table->kind != RELATION_SEQUENCE) {
            diag_hint(cx->diag, "Try the COPY (SELECT ...) TO variant.");
        }
        return STATUS_INVALID;
    }
    if (table->partitioning != NULL) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "cannot copy from partitioned table \"%s\"", table->name);
        diag_hint(cx->diag, "Try the COPY (SELECT ...) TO variant.");
        return STATUS_INVALID;
    }
    unsigned *numbers, count;
    TRY(copy__columns(cx, table, &statement->columns, &numbers, &count));
    TRY(copy__check_forced(cx, table, numbers, count, &copy->options.force_quote,
                           "FORCE_QUOTE"));
    copy->progress.table = table->id.v;
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "SELECT ");
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(&text, i == 0 ? "" : ", ");
        catalog_quote_identifier(table->columns[numbers[i]].name, &text);
    }
    buf_append_text(&text, " FROM ONLY ");
    catalog_quote_identifier(table->schema_name, &text);
    buf_append_text(&text, ".");
    catalog_quote_identifier(table->name, &text);
    buf_u8(&text, 0);
    struct parsed_script script = {0};
    const char *query = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(parse_script(query, cx->arena, &script, cx->diag));
    *query_out = script.statements[0];
    return STATUS_OK;
}

static enum status
send_batch(struct copy_out *copy, const struct batch *batch, struct arena *arena)
{
    struct activity *activity = session_activity(copy->cx->session);
    TRY(copy->options.format == COPY_BINARY ? acl_rows_make_texts(copy->cx, arena, &batch)
                                            : STATUS_OK);
    for (unsigned row = 0; row < batch->row_count; row++) {
        TRY(append_row(copy, batch, row));
        TRY(send_line(copy));
        copy->progress.rows++;
        activity_note_copy(activity, &copy->progress);
    }
    return STATUS_OK;
}

static enum status
send_batches(struct copy_out *copy, struct execution *execution)
{
    struct activity *activity = session_activity(copy->cx->session);
    activity_note_copy(activity, &copy->progress);
    for (;;) {
        struct batch *batch = NULL;
        TRY(execution_next(execution, &batch));
        if (batch == NULL) {
            return STATUS_OK;
        }
        struct arena arena;
        arena_init(&arena);
        const enum status status = send_batch(copy, batch, &arena);
        arena_deinit(&arena);
        TRY(status);
    }
}

static enum status
send_all(struct copy_out *copy, const struct query *query, struct execution *execution)
{
    unsigned count = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        count += !query->targets[i].junk;
    }
    TRY(mark_quoted(copy, query, count));
    bool binary = copy->options.format == COPY_BINARY;
    copy->sink->binary = binary;
    copy->sink->copy_out_begin(copy->sink, count);
    copy->sink->binary = false;
    if (copy->options.header) {
        TRY(send_header(copy, query, count));
    }
    if (binary) { /* it goes with the first row, if there is one */
        copy_binary__header(&copy->line);
    }
    TRY(send_batches(copy, execution));
    if (binary) {
        copy_binary__trailer(&copy->line);
        TRY(send_line(copy));
    }
    copy->sink->copy_out_end(copy->sink);
    return STATUS_OK;
}

/* The functions that the query calls may change all other definitions. */
static struct held_tables
tables_of(const struct plan *plan, struct arena *arena)
{
    unsigned count = 0;
    while (plan_locked_object(plan, count).v != 0) {
        count++;
    }
    struct object_id *ids = arena_array(arena, struct object_id, count + 1);
    for (unsigned i = 0; i < count; i++) {
        ids[i] = plan_locked_object(plan, i);
    }
    return (struct held_tables){.ids = ids, .count = count, .take_rows = true};
}

/* Opening locks the tables: what changed while it waited is planned anew. */
static enum status
open_query(struct sql_session *session, const struct ast_statement *ast,
           const struct query **query_out, struct held_tables *held_out,
           struct execution **execution_out)
{
    struct sql_context *cx = session_context(session);
    for (unsigned attempt = 0;; attempt++) {
        struct query *query = NULL;
        struct plan *plan = NULL;
        TRY(run_plan_query(session, ast, &query, &plan));
        if (query->steps != NULL && query->steps->count != 1) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "COPY of a statement is not supported unless its rules make one "
                             "statement of it");
        }
        if (query->table != NULL && query->returning_count == 0) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "COPY query must have a RETURNING clause");
        }
        if (!query->reads_only) {
            const char *command = query->table != NULL ? ast->tag : query->effect;
            TRY(plan_claims_permanent(plan) ? session_forbid_read_only(session, command)
                                            : STATUS_OK);
            TRY(session_forbid_maintenance(session, command));
        }
        *query_out = query;
        *held_out = tables_of(plan, cx->arena);
        TRY(execution_open(cx, plan, execution_out));
        if (attempt == RESTARTS_MAX || !session_definitions_moved(session)) {
            return STATUS_OK;
        }
        execution_close(*execution_out);
        *execution_out = NULL;
        TRY(session_snapshot(session, cx->diag));
    }
}

static enum status
copy_to_client(struct sql_session *session, const struct ast_copy *statement,
               struct sql_sink *sink, uint64_t *row_count_out)
{
    struct sql_context *cx = session_context(session);
    *row_count_out = 0;
    struct copy_out copy = {.cx = cx, .sink = sink, .progress.direction = COPIES_OUT};
    const struct ast_statement *ast = statement->query;
    enum status options_status = copy__read_options(cx, statement, &copy.options);
    if (ast == NULL) { /* a table that is not there is reported before a wrong option */
        struct diag options_diag = *cx->diag;
        diag_clear(cx->diag);
        TRY(table_query(session, statement, &copy, &ast));
        *cx->diag = options_diag;
    }
    TRY(options_status);
    if (!statement_is_query(ast)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "COPY of this statement is not supported");
    }
    const struct query *query = NULL;
    struct execution *execution = NULL;
    struct held_tables held;
    TRY(open_query(session, ast, &query, &held, &execution));
    const struct query returned = {.target_count = query->returning_count,
                                   .targets = query->returning};
    enum status status = session_check_changed_tables(session, cx, query);
    if (status == STATUS_OK) {
        run_hold_tables(session, &held);
        status = send_all(&copy, query->table != NULL ? &returned : query, execution);
        run_release_tables(session, &held);
    }
    activity_note_copy(session_activity(session), &(struct copy_report){0});
    *row_count_out = copy.progress.rows;
    execution_close(execution);
    buf_deinit(&copy.field);
    buf_deinit(&copy.line);
    return status;
}

static enum status
check_read_only(struct sql_session *session, const struct ast_relation *name)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table = NULL;
    if (txn_read_only(cx->txn)) {
        TRY(catalog_find_table(cx, name->schema, name->name, &table));
    }
    return table != NULL && object_is_temporary(table->id)
               ? STATUS_OK
               : session_forbid_read_only(session, "COPY FROM");
}

enum status
statement_copy(struct sql_session *session, struct run *run, struct sql_sink *sink,
               struct sql_result *result)
{
    const struct ast_copy *copy = &run->compiled->ast->copy;
    if (copy->from) {
        TRY(check_read_only(session, &copy->table));
        TRY(session_forbid_maintenance(session, "COPY FROM"));
        TRY(copy__start_in(session, run, copy, sink));
        result->state = SQL_COPY_IN;
        return STATUS_OK;
    }
    uint64_t rows = 0;
    TRY(copy_to_client(session, copy, sink, &rows));
    TRY(foreign_keys_check(session, &result->diag));
    snprintf(result->tag, sizeof(result->tag), "COPY %llu", (unsigned long long)rows);
    return STATUS_OK;
}
