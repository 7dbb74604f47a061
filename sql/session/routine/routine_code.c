/* routine_code.c: the queries and the rows of an extension's function that returns a set; see
 * struct extension_call.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/value_text.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"
#include "sql/types/record.h"

struct code_call {
    struct extension_call outer;
    struct routine_call *call;
    struct arena arena, row_arena; /* the second is that of the row being given */
    struct type_field only_column;
};

static enum status
read_row(struct sql_context *cx, const struct batch *batch, unsigned row, struct arena *arena,
         struct extension_reader *reader)
{
    const char **texts = arena_array(arena, const char *, reader->column_count + 1);
    for (unsigned i = 0; i < reader->column_count; i++) {
        struct value value;
        struct buf text = BUF_EMPTY;
        vector_get(&batch->columns[i], row, &value);
        const enum status status =
            value.is_null ? STATUS_OK : value_show(cx, reader->columns[i].type, &value, &text);
        texts[i] = value.is_null ? NULL : arena_strndup(arena, text.data, text.size);
        buf_deinit(&text);
        TRY(status);
    }
    return reader->take_row(reader, texts);
}

static enum status
read_rows(struct code_call *c, struct routine_query *query, struct extension_reader *reader)
{
    struct type_field *columns =
        arena_array(&query->arena, struct type_field, query->column_count + 1);
    for (unsigned i = 0; i < query->column_count; i++) {
        columns[i] = (struct type_field){.type = query->columns[i].type,
                                         .typmod = query->columns[i].typmod};
    }
    reader->columns = columns;
    reader->column_count = query->column_count;
    struct batch *batch;
    struct arena arena;
    enum status status;
    arena_init(&arena);
    do {
        status = routine_query__next(query, &batch);
        for (unsigned row = 0; status == STATUS_OK && batch != NULL && row < batch->row_count;
             row++) {
            arena_reset(&arena);
            status = read_row(c->outer.cx, batch, row, &arena, reader);
        }
        const size_t limit_bytes = c->outer.cx->memory_limit_bytes;
        if (status == STATUS_OK && limit_bytes != 0 && c->arena.used_bytes > limit_bytes) {
            status = sql_out_of_memory(c->outer.cx);
        }
    } while (status == STATUS_OK && batch != NULL);
    arena_deinit(&arena);
    return status;
}

static enum status
run_query(struct extension_call *outer, const char *text, struct extension_reader *reader)
{
    struct code_call *c = CONTAINER_OF(outer, struct code_call, outer);
    struct sql_prepared *prepared = NULL;
    enum status status =
        prepared_read(c->call->session, text, NULL, 0, &prepared, outer->cx->diag);
    for (unsigned i = 0; status == STATUS_OK && i < prepared->count; i++) {
        struct routine_query query;
        status = routine_query__open(&query, c->call, prepared, &prepared->statements[i], NULL);
        if (status == STATUS_OK) {
            status = i + 1 == prepared->count ? read_rows(c, &query, reader)
                                              : routine_query__finish(&query);
        }
        routine_query__close(&query);
    }
    if (prepared != NULL) {
        prepared_unref(prepared);
    }
    if (status != STATUS_OK) {
        routine__quote_query(outer->cx->diag, text);
    }
    return status;
}

static enum status
read_value(struct code_call *c, const struct type_field *column, const char *text,
           struct value *value_out)
{
    *value_out = (struct value){.is_null = text == NULL};
    if (text == NULL) {
        return STATUS_OK;
    }
    const struct value_source source = {column->type, column->typmod, slice_from_text(text)};
    return value_read(c->outer.cx, &source, &c->row_arena, value_out, c->outer.cx->diag);
}

static enum status
give_row(struct extension_call *outer, const char *const *texts)
{
    struct code_call *c = CONTAINER_OF(outer, struct code_call, outer);
    struct value row = {0};
    TRY(txn_check(outer->cx->txn, outer->cx->diag));
    arena_reset(&c->row_arena);
    if (outer->columns == &c->only_column) {
        TRY(read_value(c, &c->only_column, texts[0], &row));
        return routine__give(c->call, &row);
    }
    struct record_builder builder;
    enum status status = STATUS_OK;
    record_begin(&builder, c->call->routine->function->func.result);
    for (unsigned i = 0; status == STATUS_OK && i < outer->column_count; i++) {
        const struct type_field *column = &outer->columns[i];
        struct record_field field = {.name = slice_from_text(column->name),
                                     .type = column->type,
                                     .typmod = column->typmod};
        status = read_value(c, column, texts[i], &field.value);
        if (status == STATUS_OK) {
            record_add(&builder, &field);
        }
    }
    TRY(record_finish(&builder, status, &c->row_arena, &row.bytes, outer->cx->diag));
    return routine__give(c->call, &row);
}

static enum status
find_columns(struct code_call *c)
{
    const struct user_function *function = c->call->routine->function;
    const struct user_function *callee = c->call->callee;
    const struct type *result = function->func.result;
    struct extension_call *outer = &c->outer;
    if (result == TYPE_RECORD && function->output_count > 0) {
        outer->columns = function->outputs;
        outer->column_count = function->output_count;
        return STATUS_OK;
    }
    if (result == TYPE_RECORD && (callee == NULL || callee->column_count == 0)) {
        return diag_fail(
            outer->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "function returning record called in context that cannot accept type record");
    }
    c->only_column = (struct type_field){.type = result, .typmod = -1};
    outer->columns = result == TYPE_RECORD       ? callee->columns
                     : type_is_composite(result) ? result->fields
                                                 : &c->only_column;
    outer->column_count = result == TYPE_RECORD       ? callee->column_count
                          : type_is_composite(result) ? result->field_count
                                                      : 1;
    for (unsigned i = 0; i < outer->column_count; i++) {
        const struct type *type = type_named(outer->columns[i].type);
        if (type_without_domain(type) != type) {
            return diag_fail(outer->cx->diag, STATUS_UNSUPPORTED,
                             SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "a domain in the result of %s() is not supported",
                             c->call->routine->function->func.name);
        }
    }
    return STATUS_OK;
}

enum status
routine_code__run(struct routine_call *call)
{
    struct code_call c = {.outer = {.arena = &c.arena,
                                    .cx = &call->session->cx,
                                    .args = call->args,
                                    .arg_count = call->routine->function->func.arg_count,
                                    .query = run_query,
                                    .give_row = give_row},
                          .call = call};
    TRY(find_columns(&c));
    arena_init(&c.arena);
    arena_init(&c.row_arena);
    const enum status status = call->routine->code->rows(&c.outer);
    arena_deinit(&c.row_arena);
    arena_deinit(&c.arena);
    return status;
}
