/* nested.c: see nested.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/nested.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"

struct nested_sink {
    struct sql_sink sink;
    const struct nested_reader *reader;
    uint64_t row_count;
};

static void
take_columns(struct sql_sink *sink, const struct sql_column *columns, unsigned count)
{
    UNUSED(sink);
    UNUSED(columns);
    UNUSED(count);
}

static enum status
take_rows(struct sql_sink *sink, const struct batch *batch, struct diag *diag)
{
    UNUSED(diag);
    struct nested_sink *nested = CONTAINER_OF(sink, struct nested_sink, sink);
    nested->row_count += batch->row_count;
    return nested->reader == NULL ? STATUS_OK
                                  : nested->reader->rows(nested->reader->arg, batch);
}

enum status
nested__run_prepared(struct sql_session *session, struct sql_prepared *prepared,
                     const struct nested_statement *statement,
                     const struct nested_reader *reader, uint64_t *count_out)
{
    struct sql_context *cx = &session->cx;
    struct arena *outer_arena = cx->arena;
    struct nested_sink sink = {.sink = {.columns = take_columns, .rows = take_rows},
                               .reader = reader};
    struct arena arena;
    struct run run;
    *count_out = 0;
    arena_init(&arena);
    cx->arena = &arena;
    struct acting outer = cx->acting;
    cx->acting = statement->acting;
    cx->acting.is_definer = cx->acting.role == 0 ? outer.is_definer : cx->acting.is_definer;
    cx->acting.role = cx->acting.role != 0 ? cx->acting.role : outer.role;
    run_init(&run, session, prepared, &prepared->statements[0], &arena);
    run.cx.params = statement->params;
    run.cx.param_types = statement->param_types;
    run.cx.param_count = statement->param_count;
    enum status status = run__nested(session, &run, statement->newest, &sink.sink, count_out);
    run_close(&run);
    if (status == STATUS_OK && sink.row_count > 0) {
        *count_out = sink.row_count;
    }
    cx->arena = outer_arena;
    cx->acting = outer;
    arena_deinit(&arena);
    return status;
}

enum status
nested__run(struct sql_session *session, const struct nested_statement *statement,
            const struct nested_reader *reader, uint64_t *count_out)
{
    struct sql_prepared *prepared = NULL;
    *count_out = 0;
    TRY(prepared__parse(session, statement->text, (const uint32_t *)statement->param_types,
                        statement->param_count, &prepared, session->cx.diag));
    enum status status = nested__run_prepared(session, prepared, statement, reader, count_out);
    prepared_unref(prepared);
    return status;
}

enum status
nested__run_tree(struct sql_session *session, struct sql_prepared *owner,
                 const struct ast_statement *statement, const struct nested_statement *with,
                 uint64_t *count_out)
{
    static const struct nested_statement none = {0};
    with = with != NULL ? with : &none;
    uint32_t *oids = arena_array(session->cx.arena, uint32_t, with->param_count + 1);
    for (unsigned i = 0; i < with->param_count; i++) {
        oids[i] = with->param_types[i]->oid;
    }
    struct sql_prepared *prepared =
        prepared__within(session, owner, statement, oids, with->param_count);
    prepared->first_literals = owner->first_literals;
    if (with->named_as != NULL) {
        prepared->statements[0].params.routine = with->named_as->routine;
        prepared->statements[0].params.variables = with->named_as->variables;
        prepared->statements[0].params.trigger = with->named_as->trigger;
    }
    enum status status = nested__run_prepared(session, prepared, with, NULL, count_out);
    prepared_unref(prepared);
    return status;
}
