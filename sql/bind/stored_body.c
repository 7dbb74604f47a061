/* stored_body.c: see stored_body.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored_body.h"
#include "sql/bind/bind.h"
#include "sql/bind/show.h"
#include "sql/parse/parse.h"

static enum status
append_stored(struct sql_context *cx, const struct ast_create_function *ast,
              const struct user_function *routine, struct buf *needs, struct buf *text)
{
    struct sql_context stored = sql_context_of_stored_text(cx);
    for (unsigned i = 0; i < ast->statement_count; i++) {
        struct bind_params params = bind_params_of_routine(routine, cx->arena);
        params.is_only_shown = true;
        struct body_statement statement = {.routine = routine, .ast = &ast->statements[i]};
        TRY(bind_locked_query(cx, statement.ast, &params, &statement.query));
        bind_warn_of_hidden_column(cx, &params);
        statement.notes = params.notes;
        TRY(body_statement_show(&stored, &statement, EXPR_TEXT_STORED, needs, text));
        buf_append_text(text, ";");
    }
    return STATUS_OK;
}

enum status
stored_body_make(struct sql_context *cx, const struct ast_create_function *ast,
                 struct user_function *routine, struct buf *needs)
{
    struct buf text = BUF_EMPTY;
    enum status status = append_stored(cx, ast, routine, needs, &text);
    routine->body = arena_strndup(cx->arena, text.data, text.size);
    routine->body_form = ast->is_return ? BODY_RETURN : BODY_ATOMIC;
    buf_deinit(&text);
    return status;
}

enum status
stored_body_show(struct sql_context *cx, const struct user_function *routine, struct buf *out)
{
    const bool is_atomic = routine->body_form == BODY_ATOMIC;
    struct parsed_script script;
    TRY(parse_script(routine->body, cx->arena, &script, cx->diag));
    buf_append_text(out, is_atomic ? "BEGIN ATOMIC\n" : "");
    for (unsigned i = 0; i < script.count; i++) {
        struct bind_params params = bind_params_of_routine(routine, cx->arena);
        params.is_only_shown = true;
        struct body_statement statement = {.routine = routine, .ast = script.statements[i]};
        TRY(bind_query(cx, statement.ast, &params, &statement.query));
        statement.notes = params.notes;
        TRY(body_statement_show(cx, &statement, is_atomic ? EXPR_TEXT_PLAIN : EXPR_TEXT_LINE,
                                NULL, out));
        buf_append_text(out, is_atomic ? ";\n" : "");
    }
    buf_append_text(out, is_atomic ? "END" : "");
    return STATUS_OK;
}
