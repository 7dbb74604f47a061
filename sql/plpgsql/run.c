/* run.c: a call from its arguments to its result; lists of statements, blocks and branches.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/plpgsql/frame.h"

#define STARTING "during statement block local variable initialization"

enum status
pl__locate(struct pl_frame *f, enum status status, int line, const char *where)
{
    if (status == STATUS_OK || f->has_context) {
        return status;
    }
    f->has_context = true;
    const char *signature = f->program->signature;
    if (line > 0) {
        routine__add_context(f->cx->diag, "PL/pgSQL function %s line %d %s", signature, line,
                             where);
    } else {
        routine__add_context(f->cx->diag, "PL/pgSQL function %s%s%s", signature,
                             where[0] != '\0' ? " " : "", where);
    }
    return status;
}

static const struct {
    const char *where;
    pl_run_fn *run;
} kinds[] = {
#define PL_STATEMENT(kind, name, run) [PL_##kind] = {"at " name, pl__run_##run},
#include "sql/plpgsql/statements.def"
#undef PL_STATEMENT
};

void
pl__warn(struct pl_frame *f)
{
    struct sql_session *session = f->call->session;
    if (f->running != NULL) {
        routine__add_context(f->cx->diag, "PL/pgSQL function %s line %d %s",
                             f->program->signature, f->running->line,
                             kinds[f->running->kind].where);
    }
    session_send_notice(session, session_sink(session), "WARNING", f->cx->diag);
    diag_clear(f->cx->diag);
}

/* As in PostgreSQL, an expression is named if it is a query, or has recursed into itself. */
static const char *
asked_text(const struct pl_frame *f)
{
    const struct pl_sql *expression = f->asked.expression;
    for (const struct routine_call *call = f->call->outer; expression != NULL && call != NULL;
         call = call->outer) {
        if (call->frame != NULL && call->frame->asked.expression == expression) {
            return expression->text;
        }
    }
    return expression != NULL && pl__is_query(expression) ? expression->text : f->asked.text;
}

static void
append_place(const struct pl_frame *f, struct buf *out)
{
    const char *asked = asked_text(f);
    if (asked != NULL) {
        buf_printf(out, "%s \"%s\"\n", f->asked.noun, asked);
    }
    buf_printf(out, "PL/pgSQL function %s", f->program->signature);
    if (f->casts_result) {
        buf_append_text(out, " " PL_CASTING_RESULT);
    } else if (f->starting != NULL) {
        buf_printf(out, " line %d " STARTING, f->starting->line);
    } else if (f->running != NULL) {
        buf_printf(out, " line %d %s", f->running->line, kinds[f->running->kind].where);
    }
}

enum status
pl__call_stack(struct pl_frame *f, const char **text_out)
{
    *text_out = "";
    const size_t limit_bytes = f->cx->memory_limit_bytes;
    struct buf text = BUF_EMPTY;
    for (const struct routine_call *call = f->call; call != NULL; call = call->outer) {
        if (call->frame != NULL) {
            append_place(call->frame, &text);
            buf_u8(&text, '\n');
        }
        routine_append_context(call, &text);
        if (limit_bytes != 0 && text.size > limit_bytes / 4) {
            buf_deinit(&text);
            return sql_out_of_memory(f->cx);
        }
    }
    *text_out = arena_strndup(&f->scratch, text.data, text.size - 1);
    buf_deinit(&text);
    return STATUS_OK;
}

/* Does the statement do nothing but evaluate, assign and run other statements? */
static bool
only_computes(const struct pl_statement *s)
{
    return s != NULL &&
           (s->kind == PL_ASSIGN || s->kind == PL_IF || s->kind == PL_CASE ||
            s->kind == PL_LOOP || s->kind == PL_WHILE || s->kind == PL_FOR_INTEGERS ||
            s->kind == PL_EXIT || s->kind == PL_CONTINUE);
}

enum status
pl__run_list(struct pl_frame *f, const struct pl_statement *list)
{
    const struct pl_statement *outer = f->running;
    const struct pl_asked asked = f->asked;
    const struct arena_mark mark = arena_mark(&f->scratch);
    enum status status = STATUS_OK;
    if (!only_computes(outer)) {
        pl__end_stretch(f);
    }
    for (const struct pl_statement *s = list;
         status == STATUS_OK && s != NULL && f->leaving == NULL; s = s->next) {
        f->asked = (struct pl_asked){0};
        f->running = s;
        status = s == list ? thread_check_stack(f->cx->diag) : STATUS_OK;
        status = status == STATUS_OK ? kinds[s->kind].run(f, s) : status;
        if (!only_computes(s)) {
            pl__end_stretch(f);
        }
        arena_rewind(&f->scratch, mark);
        status = pl__locate(f, status, s->line, kinds[s->kind].where);
    }
    f->asked = asked;
    f->running = outer;
    return status;
}

static enum status
initialize(struct pl_frame *f, const struct pl_variable *variable)
{
    struct typed_value value = {TYPE_TEXT, {.is_null = true}, NULL};
    if (variable->bound != NULL) {
        value = (struct typed_value){
            TYPE_REFCURSOR, {.bytes = slice_from_text(variable->declared.name)}, NULL};
    }
    TRY(variable->initial != NULL ? pl__evaluate(f, variable->initial, &value) : STATUS_OK);
    return pl__assign(f, variable, variable->initial, value);
}

enum status
pl__run_block(struct pl_frame *f, const struct pl_statement *s)
{
    const struct pl_variable *variable = s->block.variables;
    for (unsigned i = 0; i < s->block.variable_count; i++, variable = variable->next) {
        f->starting = variable;
        enum status status = initialize(f, variable);
        f->starting = NULL;
        TRY(pl__locate(f, status, variable->line, STARTING));
    }
    TRY(s->block.handlers != NULL ? pl__run_guarded(f, s) : pl__run_list(f, s->body));
    if (f->leaving != NULL && f->leaving->kind == PL_EXIT && f->leaving->left == s) {
        f->leaving = NULL;
    }
    return STATUS_OK;
}

enum status
pl__run_branches(struct pl_frame *f, const struct pl_statement *s)
{
    for (const struct pl_branch *branch = s->branches; branch != NULL; branch = branch->next) {
        bool holds = true;
        TRY(branch->condition != NULL ? pl__test(f, branch->condition, &holds) : STATUS_OK);
        if (holds) {
            return pl__run_list(f, branch->body);
        }
    }
    if (s->kind == PL_IF) {
        return STATUS_OK;
    }
    pl__error(f, "case_not_found", "case not found");
    diag_hint(f->cx->diag, "CASE statement is missing ELSE part.");
    return STATUS_INVALID;
}

enum status
pl__run_case(struct pl_frame *f, const struct pl_statement *s)
{
    TRY(s->sql != NULL ? pl__run_assign(f, s) : STATUS_OK);
    return pl__run_branches(f, s);
}

enum status
pl__run_commit(struct pl_frame *f, const struct pl_statement *s)
{
    return routine_end_transaction(f->call, s->kind == PL_COMMIT, s->chains);
}

static enum status
run_program(struct pl_frame *f)
{
    static const struct pl_statement last_return = {.kind = PL_RETURN};
    const struct user_function *function = f->call->routine->function;
    const struct pl_variable *variable = f->program->variables;
    const struct value *argument = f->call->args;
    if (function->returns_set && function->func.result == TYPE_RECORD &&
        function->output_count < 2 && function->column_count == 0) {
        return pl__error(f, "feature_not_supported",
                         "materialize mode required, but it is not allowed in this context");
    }
    for (unsigned i = 0; i < function->parameter_count; i++, variable = variable->next) {
        if (parameter_is_input(function->parameters[i].mode)) {
            TRY(pl__set(f, variable,
                        (struct typed_value){variable->declared.type, *argument++, NULL}));
        }
    }
    TRY(f->call->trigger != NULL ? pl__set_trigger_variables(f) : STATUS_OK);
    if (function->func.result == TYPE_EVENT_TRIGGER) {
        pl__set_event_variables(f);
    }
    TRY(pl__run_list(f, f->program->block));
    if (f->leaving != NULL) {
        return STATUS_OK;
    }
    return function->returns_set || function->output_count > 0 || pl__returns_nothing(function)
               ? pl__run_return(f, &last_return)
               : pl__error(f, "function_executed_no_return_statement",
                           "control reached end of %s without RETURN",
                           f->call->trigger != NULL ? "trigger procedure" : "function");
}

enum status
plpgsql_run(struct routine_call *call)
{
    struct pl_frame frame = {
        .call = call, .cx = session_context(call->session), .program = call->routine->program};
    arena_init(&frame.scratch);
    pl__open_variables(&frame);
    call->frame = &frame;
    enum status status = pl__locate(&frame, run_program(&frame), 0, "");
    call->frame = NULL;
    pl__close_variables(&frame);
    arena_deinit(&frame.scratch);
    return status;
}
