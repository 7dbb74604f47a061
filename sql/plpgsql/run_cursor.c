/* run_cursor.c: OPEN, FETCH, MOVE, CLOSE and FOR over a cursor. A cursor variable holds the
 * name of a portal, which may outlive the call.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/cursor/cursor.h"
#include "sql/plpgsql/frame.h"
#include "sql/session/portal.h"

/* NULL: the variable is NULL. */
static const char *
name_in(struct pl_frame *f, const struct pl_variable *variable)
{
    const struct value *name = &f->values[variable->no];
    return name->is_null ? NULL
                         : arena_strndup(&f->scratch, name->bytes.data, name->bytes.size);
}

static enum status
require_name(struct pl_frame *f, const struct pl_variable *variable, const char **name_out)
{
    *name_out = name_in(f, variable);
    return *name_out != NULL
               ? STATUS_OK
               : pl__error(f, "null_value_not_allowed", "cursor variable \"%s\" is null",
                           variable->declared.name);
}

/* ---- OPEN ---- */

static bool
is_plain_select(const struct ast_statement *ast)
{
    bool is_plain = ast->kind == AST_SELECT;
    for (unsigned i = 0; is_plain && i < ast->select.with.count; i++) {
        is_plain = ast->select.with.items[i].statement == NULL;
    }
    return is_plain;
}

static enum status
refuse_statement(struct pl_frame *f, const struct ast_statement *ast)
{
    return pl__error(f, "invalid_cursor_definition", "cannot open %s query as cursor",
                     routine_command_name(ast));
}

/* A statement that is not marked is postponed to the first fetch. */
static enum status
mark_as_cursor(struct pl_frame *f, struct sql_prepared *prepared)
{
    if (prepared->count != 1) {
        return pl__error(f, "invalid_cursor_definition",
                         "cannot open multi-query plan as cursor");
    }
    const struct ast_statement *ast = prepared->statements[0].ast;
    prepared->statements[0].is_cursor = is_plain_select(ast) || ast->kind == AST_UNSUPPORTED;
    bool may_give_rows = statement_is_query(ast)
                             ? ast->kind == AST_SELECT || ast->returns_rows
                             : ast->kind == AST_SHOW || ast->kind == AST_EXPLAIN ||
                                   ast->kind == AST_FETCH || ast->kind == AST_EXECUTE ||
                                   ast->kind == AST_CALL || ast->kind == AST_UNSUPPORTED;
    return may_give_rows ? STATUS_OK : refuse_statement(f, ast);
}

static enum status
open_postponed(struct pl_frame *f, const struct ast_declare *declare,
               struct sql_prepared *prepared, const struct value *params)
{
    bool is_open;
    TRY(pl__name_statement(f,
                           cursor_open_postponed(f->call, declare, prepared, params, &is_open),
                           "SQL statement", prepared->text));
    return is_open ? STATUS_OK : refuse_statement(f, prepared->statements[0].ast);
}

static enum status
open_static(struct pl_frame *f, const struct pl_statement *s, const struct ast_declare *declare)
{
    const struct pl_bound_cursor *bound = s->cursor.variable->bound;
    const struct pl_variable *argument = bound != NULL ? bound->arguments : NULL;
    struct routine_query query;
    for (struct pl_sql *one = s->arguments; one != NULL && argument != NULL; one = one->next) {
        struct typed_value value;
        TRY(pl__evaluate(f, one, &value));
        TRY(pl__set(f, argument, value));
        argument = argument->next;
    }
    if (s->arguments != NULL) { /* PostgreSQL computes them by a SELECT INTO */
        f->row_count = 1;
        pl__set_found(f, true);
    }
    TRY(mark_as_cursor(f, s->sql->prepared));
    if (!s->sql->prepared->statements[0].is_cursor) {
        TRY(pl__describe_static(f, s->sql));
        return open_postponed(f, declare, s->sql->prepared, f->values);
    }
    TRY(pl__name_statement(f, pl__open_static(f, s->sql, true, &query), "SQL statement",
                           s->sql->text));
    enum status status = cursor_open(f->call->session, declare, &query.run);
    routine_query__close(&query);
    return status;
}

static enum status
open_dynamic(struct pl_frame *f, const struct pl_statement *s,
             const struct ast_declare *declare)
{
    struct pl_rows rows = {.statement = s};
    struct sql_prepared *prepared;
    TRY(pl__read_dynamic(f, &rows, &prepared));
    enum status status = mark_as_cursor(f, prepared);
    if (status == STATUS_OK && !prepared->statements[0].is_cursor) {
        prepared->statements[0].params = rows.arguments;
        status = open_postponed(f, declare, prepared, rows.argument_values);
    } else if (status == STATUS_OK) {
        struct routine_query query;
        prepared->statements[0].params = rows.arguments;
        status = routine_query__open(&query, f->call, prepared, &prepared->statements[0],
                                     rows.argument_values);
        status = status == STATUS_OK
                     ? cursor_open(f->call->session, declare, &query.run)
                     : pl__name_statement(f, status, "SQL statement", prepared->text);
        routine_query__close(&query);
    }
    prepared_unref(prepared);
    return status;
}

/* A variable that is NULL gets the name of the new portal. */
static enum status
open_portal(struct pl_frame *f, const struct pl_statement *s, const char **name_out)
{
    const struct pl_variable *variable = s->cursor.variable;
    const char *given = *name_out = name_in(f, variable);
    if (given != NULL && portal_find(f->call->session, given) != NULL) {
        return pl__error(f, "duplicate_cursor", "cursor \"%s\" already in use", given);
    }
    TRY(given == NULL ? pl__check_assignable(f->cx->diag, variable) : STATUS_OK);
    if (given == NULL || given[0] == '\0') { /* the empty name is the protocol's */
        *name_out = portal_unused_name(f->call->session, &f->scratch);
    }
    const struct ast_declare declare = {.name = *name_out, .scroll = s->cursor.scroll};
    TRY(s->is_dynamic ? open_dynamic(f, s, &declare) : open_static(f, s, &declare));
    const struct typed_value name = {
        TYPE_REFCURSOR, {.bytes = slice_from_text(*name_out)}, NULL};
    return given == NULL ? pl__set(f, variable, name) : STATUS_OK;
}

enum status
pl__run_open(struct pl_frame *f, const struct pl_statement *s)
{
    const char *name;
    return open_portal(f, s, &name);
}

/* ---- FETCH, MOVE, CLOSE ---- */

struct row_sink {
    struct sql_sink sink;
    struct pl_frame *frame;
    struct pl_columns columns;
    struct typed_value row;
};

static void
take_columns(struct sql_sink *sink, const struct sql_column *columns, unsigned count)
{
    CONTAINER_OF(sink, struct row_sink, sink)->columns = (struct pl_columns){columns, count};
}

static enum status
take_row(struct sql_sink *sink, const struct batch *batch, struct diag *diag)
{
    UNUSED(diag); /* it is the frame's */
    struct row_sink *taker = CONTAINER_OF(sink, struct row_sink, sink);
    return pl__make_row(taker->frame, taker->columns, batch, 0, &taker->row);
}

/* The targets of `s`, if it has any, get the row, or NULL in each column if there is none. */
static enum status
fetch_into(struct pl_frame *f, const struct pl_statement *s, const struct ast_fetch *fetch,
           uint64_t *count_out)
{
    struct row_sink taker = {.sink = {.columns = take_columns, .rows = take_row}, .frame = f};
    struct portal *portal;
    TRY(cursor_fetch(f->call->session, fetch, &taker.sink, count_out));
    if (s->targets == NULL) {
        return STATUS_OK;
    }
    TRY(*count_out == 0 ? pl__make_row(f, taker.columns, NULL, 0, &taker.row) : STATUS_OK);
    TRY(cursor_find(f->call->session, fetch->name, &portal, f->cx->diag));
    taker.row.collated = pl__collations_of_rows(f, s, portal->run.unit);
    return pl__store_row(f, s->targets, taker.row);
}

enum status
pl__run_fetch(struct pl_frame *f, const struct pl_statement *s)
{
    struct ast_fetch fetch = {.direction = s->cursor.direction,
                              .count = s->cursor.count,
                              .is_move = s->kind == PL_MOVE};
    uint64_t count;
    TRY(require_name(f, s->cursor.variable, &fetch.name));
    if (s->sql != NULL) {
        struct value position;
        TRY(pl__evaluate_as(f, s->sql, TYPE_INT4, &position));
        if (position.is_null) {
            return pl__error(f, "null_value_not_allowed",
                             "relative or absolute cursor position is null");
        }
        fetch.count = position.i32;
    }
    TRY(fetch_into(f, s, &fetch, &count));
    f->row_count = count;
    pl__set_found(f, count > 0);
    return STATUS_OK;
}

enum status
pl__run_close(struct pl_frame *f, const struct pl_statement *s)
{
    const char *name;
    TRY(require_name(f, s->cursor.variable, &name));
    return cursor_close(f->call->session, name, f->cx->diag);
}

/* ---- FOR ---- */

/* It reads one row at a time, so that WHERE CURRENT OF finds the row of the round. */
static enum status
run_rounds(struct pl_frame *f, const struct pl_statement *s, const char *name)
{
    const struct ast_fetch next = {.name = name, .direction = AST_FETCH_FORWARD, .count = 1};
    bool found = false;
    for (bool is_over = false; !is_over; found = true) {
        struct arena_mark mark = arena_mark(&f->scratch);
        uint64_t count;
        TRY(fetch_into(f, s, &next, &count));
        arena_rewind(&f->scratch, mark);
        if (count == 0) {
            break;
        }
        TRY(pl__run_round(f, s, &is_over));
    }
    pl__set_found(f, found);
    return STATUS_OK;
}

enum status
pl__run_for_cursor(struct pl_frame *f, const struct pl_statement *s)
{
    const bool was_null = f->values[s->cursor.variable->no].is_null;
    const char *name;
    struct portal *portal;
    TRY(open_portal(f, s, &name));
    TRY(cursor_find(f->call->session, name, &portal, f->cx->diag));
    portal->is_pinned = true;
    enum status status = run_rounds(f, s, name);
    portal->is_pinned = false;
    portal_close(f->call->session, portal);
    TRY(status);
    return was_null ? pl__set(f, s->cursor.variable,
                              (struct typed_value){TYPE_REFCURSOR, {.is_null = true}, NULL})
                    : STATUS_OK;
}
