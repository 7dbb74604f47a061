/* cursor.c: DECLARE, FETCH, MOVE and CLOSE; cursors at the end of their transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/views/views.h"
#include "sql/cursor/cursor_internal.h"
#include "sql/session/monitor/crash_scope.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"
#include "sql/session/trace.h"

#include <stdio.h>

/* Of a cursor for which neither SCROLL nor NO SCROLL was said. */
#define KEPT_BYTES_MAX ((size_t)4 << 20)

bool
cursor_is_held(const struct cursor *cursor)
{
    return cursor->is_held;
}

bool
cursor_is_at_end(const struct cursor *cursor)
{
    return cursor->is_behind;
}

const struct sql_column *
cursor_columns(const struct cursor *cursor, unsigned *count_out)
{
    *count_out = cursor->column_count;
    return cursor->columns;
}

static void
attach(struct portal *portal, struct cursor *cursor)
{
    cursor->text = portal->run.prepared->text;
    const struct postponed *postponed = cursor->postponed;
    cursor->columns = postponed != NULL ? postponed->columns : portal->run.unit->columns;
    cursor->column_count =
        postponed != NULL ? postponed->column_count : portal->run.unit->column_count;
    portal->cursor = cursor;
}

void
cursor_delete(struct cursor *cursor)
{
    if (cursor != NULL) {
        cursor_rows__deinit(&cursor->rows);
    }
}

/* ---- DECLARE ---- */
static enum status
refuse_lock(struct diag *diag, enum row_lock_mode mode, const char *kind, const char *rule)
{
    static const char *const names[] = {[ROW_LOCK_KEY_SHARE] = "FOR KEY SHARE",
                                        [ROW_LOCK_SHARE] = "FOR SHARE",
                                        [ROW_LOCK_NO_KEY_UPDATE] = "FOR NO KEY UPDATE",
                                        [ROW_LOCK_UPDATE] = "FOR UPDATE"};
    bool is_invalid = strcmp(rule, "Insensitive") == 0; /* PostgreSQL's distinction */
    diag_fail(diag, STATUS_UNSUPPORTED,
              is_invalid ? SQLSTATE_INVALID_CURSOR_DEFINITION : SQLSTATE_FEATURE_NOT_SUPPORTED,
              "DECLARE %s ... %s is not %s", kind, names[mode],
              is_invalid ? "valid" : "supported");
    diag_detail(diag, "%s cursors must be READ ONLY.", rule);
    return STATUS_UNSUPPORTED;
}

static enum status
check_query(const struct ast_declare *declare, const struct query *query, struct diag *diag)
{
    for (unsigned i = 0; i < query->with_count; i++) {
        if (query->with[i]->changes) {
            return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "DECLARE CURSOR must not contain data-modifying statements in "
                             "WITH");
        }
    }
    if (query->lock.mode == 0) {
        return STATUS_OK;
    }
    if (declare->with_hold) {
        return refuse_lock(diag, query->lock.mode, "CURSOR WITH HOLD", "Holdable");
    }
    if (declare->scroll == AST_CHOICE_YES) {
        return refuse_lock(diag, query->lock.mode, "SCROLL CURSOR", "Scrollable");
    }
    if (declare->insensitive) {
        return refuse_lock(diag, query->lock.mode, "INSENSITIVE CURSOR", "Insensitive");
    }
    return STATUS_OK;
}

static void
make_cursor(struct sql_session *session, struct portal *portal,
            const struct ast_declare *declare, struct postponed *postponed)
{
    const struct query *query = portal->run.unit != NULL ? portal->run.unit->query : NULL;
    const bool may_scroll = query != NULL && query->table == NULL && query->lock.mode == 0;
    struct cursor *cursor = arena_new(&portal->arena, struct cursor);
    bool is_said = declare->scroll == AST_CHOICE_YES;
    *cursor = (struct cursor){
        .scrolls = is_said || (declare->scroll == AST_CHOICE_DEFAULT && may_scroll),
        .postponed = postponed,
        .is_due = postponed != NULL,
        .has_scroll = is_said,
        .with_hold = declare->with_hold,
        .is_binary = declare->binary,
    };
    cursor->rows = (struct cursor_rows){
        .run = &portal->run,
        .keeps = cursor->scrolls,
        .stops_at_limit = is_said,
        .limit_bytes =
            is_said ? session_settings(session)->statement_memory_bytes : KEPT_BYTES_MAX,
    };
    attach(portal, cursor);
    portal->created_us = session_context(session)->statement_start_us;
}

static void
take_params(struct portal *portal, const struct value *params, const struct type *const *types,
            unsigned count)
{
    portal->param_count = count;
    portal->params = arena_array(&portal->arena, struct value, count + 1);
    portal->param_types = arena_array(&portal->arena, const struct type *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        portal->param_types[i] = types[i];
        portal->params[i] = params[i];
        if (!params[i].is_null && types[i]->physical == PHYSICAL_BYTES) {
            portal->params[i].bytes = arena_copy(&portal->arena, params[i].bytes);
        }
    }
    portal->run.cx.params = portal->params;
    portal->run.cx.param_types = portal->param_types;
    portal->run.cx.param_count = count;
}

/* `run` has the planned query and its parameters. */
static enum status
open_cursor(struct sql_session *session, const struct ast_declare *declare,
            const struct run *run, struct sql_result *result)
{
    TRY(check_query(declare, run->compiled->unit->query, &result->diag));
    if (portal_find(session, declare->name) != NULL) {
        return diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_CURSOR,
                         "cursor \"%s\" already exists", declare->name);
    }
    struct portal *portal = portal_new(session, declare->name);
    run_init(&portal->run, session, run->prepared, run->compiled, &portal->arena);
    portal->run.keeps_snapshot = run->keeps_snapshot;
    portal->routine = routine_ref_running(session);
    take_params(portal, run->cx.params, run->cx.param_types, run->cx.param_count);
    portal->is_active = true;
    enum status status = run_open(session, &portal->run, result);
    portal->is_active = false;
    if (status == STATUS_OK) {
        make_cursor(session, portal, declare, NULL);
        status = portal_take_bytes(session, portal, &result->diag);
    }
    if (status != STATUS_OK) {
        portal_close(session, portal);
    }
    return status;
}

enum status
statement_declare(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    const struct ast_declare *declare = &run->compiled->ast->declare;
    if (!declare->with_hold && !session_in_block(session)) {
        return diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                         "DECLARE CURSOR can only be used in transaction blocks");
    }
    if (declare->name[0] == '\0') {
        return diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_INVALID_CURSOR_NAME,
                         "invalid cursor name: must not be empty");
    }
    if (declare->with_hold) { /* it runs at COMMIT */
        TRY(session_require_unrestricted(session, "create a cursor WITH HOLD"));
    }
    TRY(prepared_compile(session, run->prepared, run->compiled, &result->diag));
    UNUSED(sink);
    return open_cursor(session, declare, run, result);
}

/* ---- FETCH, MOVE, CLOSE ---- */
enum status
cursor_find(struct sql_session *session, const char *name, struct portal **portal_out,
            struct diag *diag)
{
    *portal_out = portal_find(session, name);
    if (*portal_out != NULL) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_CURSOR_NAME,
                     "cursor \"%s\" does not exist", name);
}

static enum status
refuse_to_run(const struct portal *portal, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                     "portal \"%s\" cannot be run", portal->named.name);
}

/* A portal of the protocol becomes a NO SCROLL cursor that stands on the last row sent. */
static enum status
make_cursor_of_portal(struct sql_session *session, struct portal *portal,
                      struct sql_result *result)
{
    struct run *run = &portal->run;
    if (!portal_runs_in_steps(portal)) {
        return diag_fail(
            &result->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "FETCH or MOVE in a portal that is not a plain SELECT is not supported");
    }
    run->cx.diag = &result->diag;
    if (run->failed || portal_is_active(session, portal)) {
        return refuse_to_run(portal, &result->diag);
    }
    enum status status = run->started ? STATUS_OK : run_open(session, run, result);
    if (status != STATUS_OK) {
        run_stop(run);
        run->finished = run->failed = true;
        return status;
    }
    run->is_bound = false;
    TRY(run->finished ? STATUS_OK : run_pace(run));
    uint64_t position = run->earlier_row_count + run->row_count;
    struct cursor *cursor = arena_new(&portal->arena, struct cursor);
    *cursor = (struct cursor){.position = position, .is_behind = run->finished};
    cursor->rows =
        (struct cursor_rows){.run = run, .read_count = position, .ended = run->finished};
    if (run->batch != NULL) {
        cursor->rows.lent = run->batch;
        cursor->rows.lent_first_no = position - run->first_row + 1;
        cursor->rows.read_count += run->batch->row_count - run->first_row;
    }
    attach(portal, cursor);
    return STATUS_OK;
}

/* As in PostgreSQL, a cursor's query runs with the role and the search path of its reader. */
static void
enter(struct sql_session *session, struct portal *portal, struct sql_result *result)
{
    const struct sql_context *reader = session_context(session);
    struct run *run = &portal->run;
    run->cx.acting = reader->acting;
    run->cx.acting.opener = run->unit->acting.role;
    run->cx.search_path = reader->search_path;
    run->cx.refilled = reader->refilled;
    run->cx.trigger_depth = reader->trigger_depth;
    portal->is_active = true;
    run_enter(session, run, result);
}

static void
leave(struct sql_session *session, struct portal *portal)
{
    run_leave(session);
    portal->is_active = false;
}

/* Before the first row of a postponed statement. After an error the cursor cannot be run. */
static enum status
run_if_due(struct sql_session *session, struct portal *portal, struct diag *diag)
{
    struct cursor *cursor = portal->cursor;
    struct run *run = &portal->run;
    if (!cursor->is_due || run->failed) {
        return STATUS_OK;
    }
    struct crash_context scope;
    crash_scope_of_cursor(session, run, &scope);
    session_context(session)->diag = diag;
    cursor->is_due = false;
    portal->is_active = true;
    enum status status = crash_scope_admit(session, diag);
    status = status == STATUS_OK ? postponed_run(session, cursor->postponed, run) : status;
    portal->is_active = false;
    crash_context_leave(&scope);
    if (status != STATUS_OK) {
        run_stop(run);
        return status;
    }
    cursor->rows.ended = run->spool == NULL;
    attach(portal, cursor);
    return STATUS_OK;
}

/* No rollback takes this fetch back. So a replay reads from where the first run has read, and
 * leaves the cursor where its client knows it to be. */
static enum status
fetch_held(struct sql_session *session, struct portal *portal, const struct ast_fetch *fetch,
           struct sql_sink *sink, uint64_t *count_out)
{
    struct cursor *cursor = portal->cursor;
    const uint64_t own = cursor__place(cursor);
    uint64_t place = own;
    TRY(trace_fetch(session_context(session), portal->named.name, &place, portal->run.cx.diag));
    cursor__go_to(cursor, place);
    const enum status status =
        cursor__fetch(cursor, fetch->direction, fetch->count, sink, count_out);
    if (trace_is_replay(session_context(session))) {
        cursor__go_to(cursor, own);
    }
    return status;
}

/* An error ends the cursor, but for its name: it may have lost rows. */
static enum status
fetch(struct sql_session *session, struct portal *portal, const struct ast_fetch *fetch,
      struct sql_sink *sink, struct sql_result *result, uint64_t *count_out)
{
    struct run *run = &portal->run;
    struct cursor *cursor = portal->cursor;
    bool reads = run->execution != NULL;
    if ((!reads && run->spool == NULL && !cursor->rows.ended) || portal->is_active) {
        return refuse_to_run(portal, &result->diag);
    }
    run->cx.diag = &result->diag;
    const bool is_held = portal_note_use(session, portal);
    struct crash_context scope;
    enum status status = STATUS_OK;
    cursor->is_entered = reads;
    if (reads) {
        crash_scope_of_cursor(session, run, &scope);
        enter(session, portal, result);
        status = crash_scope_admit(session, &result->diag);
    }
    if (status == STATUS_OK) {
        status = is_held
                     ? fetch_held(session, portal, fetch, sink, count_out)
                     : cursor__fetch(cursor, fetch->direction, fetch->count, sink, count_out);
    }
    if (reads) {
        leave(session, portal);
        crash_context_leave(&scope);
    }
    if (status != STATUS_OK && !(is_held && trace_is_replay(session_context(session)))) {
        run_stop(run);
        cursor->rows.ended = false;
    }
    return status;
}

static enum status
fetch_by_name(struct sql_session *session, const struct ast_fetch *ast, struct sql_sink *sink,
              struct sql_result *result, uint64_t *count_out)
{
    struct portal *portal = NULL;
    *count_out = 0;
    TRY(cursor_find(session, ast->name, &portal, &result->diag));
    TRY(portal->cursor != NULL ? STATUS_OK : make_cursor_of_portal(session, portal, result));
    TRY(run_if_due(session, portal, &result->diag));
    if (!ast->is_move) {
        sink->binary = portal->cursor->is_binary && !run_replaces_execute(session);
        sink->columns(sink, portal->cursor->columns, portal->cursor->column_count);
    }
    enum status status =
        fetch(session, portal, ast, ast->is_move ? NULL : sink, result, count_out);
    sink->binary = false;
    return status;
}

enum status
statement_fetch(struct sql_session *session, struct run *run, struct sql_sink *sink,
                struct sql_result *result)
{
    const struct ast_fetch *ast = &run->compiled->ast->fetch;
    uint64_t count;
    enum status status = fetch_by_name(session, ast, sink, result, &count);
    snprintf(result->tag, sizeof(result->tag), "%s %llu", ast->is_move ? "MOVE" : "FETCH",
             (unsigned long long)count);
    return status;
}

enum status
cursor_send_next(struct sql_session *session, struct portal *portal, uint64_t row_limit,
                 struct sql_sink *sink, struct sql_result *result, uint64_t *count_out)
{
    const struct ast_fetch forward = {
        .direction = AST_FETCH_FORWARD,
        .count = row_limit == 0 ? INT64_MAX : (int64_t)row_limit,
    };
    TRY(run_if_due(session, portal, &result->diag));
    return fetch(session, portal, &forward, sink, result, count_out);
}

static enum status
check_unpinned(const struct portal *portal, struct diag *diag)
{
    return portal->is_pinned ? diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_CURSOR_STATE,
                                         "cannot drop pinned portal \"%s\"", portal->named.name)
                             : STATUS_OK;
}

enum status
cursor_close(struct sql_session *session, const char *name, struct diag *diag)
{
    struct portal *portal = NULL;
    TRY(cursor_find(session, name, &portal, diag));
    TRY(check_unpinned(portal, diag));
    if (portal_is_active(session, portal)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_CURSOR_STATE,
                         "cannot drop active portal \"%s\"", name);
    }
    portal_close_by_request(session, portal);
    return STATUS_OK;
}

enum status
statement_close(struct sql_session *session, struct run *run, struct sql_sink *sink,
                struct sql_result *result)
{
    UNUSED(sink);
    TRY(session_require_unrestricted(session, "execute CLOSE"));
    const char *name = run->compiled->ast->close.name;
    if (name != NULL) {
        return cursor_close(session, name, &result->diag);
    }
    for (struct portal *portal = NULL; (portal = portal_next(session, portal)) != NULL;) {
        TRY(check_unpinned(portal, &result->diag));
    }
    portal_close_others(session, run);
    return STATUS_OK;
}

/* ---- for PL/pgSQL ---- */
/* A run points the session at the diag of `result`. */
static enum status
pass_error(struct sql_session *session, enum status status, const struct sql_result *result,
           struct diag *diag)
{
    session_context(session)->diag = diag;
    if (status != STATUS_OK) {
        *diag = result->diag;
    }
    return status;
}

enum status
cursor_open(struct sql_session *session, const struct ast_declare *declare,
            const struct run *run)
{
    struct diag *diag = session_context(session)->diag;
    struct sql_result result;
    diag_clear(&result.diag);
    return pass_error(session, open_cursor(session, declare, run, &result), &result, diag);
}

enum status
cursor_open_postponed(struct routine_call *call, const struct ast_declare *declare,
                      struct sql_prepared *text, const struct value *params, bool *is_open_out)
{
    struct sql_session *session = call->session;
    const struct bind_params *described = &text->statements[0].params;
    struct postponed *postponed;
    struct portal *portal = portal_new(session, declare->name);
    portal->routine = routine_ref_running(session);
    portal->is_active = true;
    enum status status = postponed_open(call, text, &portal->arena, &portal->run, &postponed);
    portal->is_active = false;
    if (status == STATUS_OK && postponed != NULL) {
        take_params(portal, params, described->types, described->count);
        make_cursor(session, portal, declare, postponed);
        status = portal_take_bytes(session, portal, session_context(session)->diag);
    }
    *is_open_out = status == STATUS_OK && postponed != NULL;
    if (!*is_open_out) {
        portal_close(session, portal);
    }
    return status;
}

enum status
cursor_fetch(struct sql_session *session, const struct ast_fetch *fetch, struct sql_sink *sink,
             uint64_t *count_out)
{
    struct diag *diag = session_context(session)->diag;
    struct saved_context saved;
    struct sql_result result;
    diag_clear(&result.diag);
    saved_context__save(session, &saved);
    enum status status = fetch_by_name(session, fetch, sink, &result, count_out);
    saved_context__restore(session, &saved);
    return pass_error(session, status, &result, diag);
}

/* ---- at COMMIT ---- */
static enum status
hold(struct sql_session *session, struct portal *portal, struct diag *diag)
{
    struct run *run = &portal->run;
    struct cursor *cursor = portal->cursor;
    struct sql_result result;
    diag_clear(&result.diag);
    enum status status = STATUS_OK;
    if (run->execution != NULL) {
        struct crash_context scope;
        crash_scope_of_cursor(session, run, &scope);
        scope.is_admitted = true; /* a commit is never refused */
        enter(session, portal, &result);
        const bool is_nested = routine_is_running(session);
        session_begin_step(session, run, is_nested);
        status =
            cursor_rows__keep_rest(&cursor->rows, cursor->scrolls ? 1 : cursor->position + 1);
        session_end_step(session, is_nested);
        leave(session, portal);
        crash_context_leave(&scope);
    }
    if (status != STATUS_OK) {
        *diag = result.diag;
    }
    cursor->is_held = status == STATUS_OK && cursor->rows.ended;
    run->cx.txn = NULL;
    return status;
}

struct portal *
cursors_next_to_hold(struct sql_session *session)
{
    for (struct portal *portal = NULL; (portal = portal_next(session, portal)) != NULL;) {
        const struct cursor *cursor = portal->cursor;
        if (cursor != NULL && cursor->with_hold && !cursor->is_held && !portal->awaits_commit) {
            return portal;
        }
    }
    return NULL;
}

/* A function in a cursor's query may open or close others. */
enum status
cursors_hold(struct sql_session *session, struct diag *diag)
{
    for (struct portal *portal; (portal = cursors_next_to_hold(session)) != NULL;) {
        TRY(hold(session, portal, diag));
        portal_hold(session, portal);
    }
    return STATUS_OK;
}

enum status
cursors_hold_pinned(struct sql_session *session, struct diag *diag)
{
    for (struct portal *portal = NULL; (portal = portal_next(session, portal)) != NULL;) {
        if (portal->is_pinned && portal->cursor->postponed != NULL) {
            return routine_refuse_loop_commit(diag);
        }
        if (portal->is_pinned && !portal->cursor->is_held &&
            (portal->run.execution != NULL || portal->cursor->rows.ended)) {
            TRY(hold(session, portal, diag));
            portal = NULL; /* as above */
        }
    }
    return STATUS_OK;
}

/* ---- WHERE CURRENT OF ---- */
/* The hidden columns that tell on which row of a table a cursor stands; -1: none. */
struct place_columns {
    int row_id;
    int tableoid; /* only a scan of partitions or children has it */
    bool is_twice;
};

static enum status
lies_below(struct sql_context *cx, const struct table_def *table, struct object_id ancestor,
           bool *does_out)
{
    TRY(catalog_inherits_from(cx, table, ancestor, does_out));
    while (!*does_out && table->parent.v != 0) {
        *does_out = table->parent.v == ancestor.v;
        TRY(catalog_table_by_id(cx, table->parent, &table));
    }
    return STATUS_OK;
}

static enum status
find_place_columns(struct sql_context *cx, const struct query *query,
                   const struct table_def *table, struct place_columns *place_out)
{
    int column = 0;
    *place_out = (struct place_columns){.row_id = -1, .tableoid = -1};
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct target *target = &query->targets[i];
        if (target->hidden && target->expr->type == TYPE_INT8) {
            const bool has_tableoid =
                i + 1 < query->target_count && target[1].expr->type == TYPE_OID;
            bool is_scanned = target->table_id == table->id.v;
            if (!is_scanned && has_tableoid) {
                TRY(lies_below(cx, table, (struct object_id){target->table_id}, &is_scanned));
            }
            if (is_scanned) {
                *place_out = (struct place_columns){column, has_tableoid ? column + 1 : -1,
                                                    place_out->row_id >= 0};
            }
        }
        column += !target->junk;
    }
    return STATUS_OK;
}

static enum status
fail_state(struct diag *diag, const char *format, const char *name, const char *table)
{
    char text[DIAG_TEXT_MAX];
    snprintf(text, sizeof(text), "cursor \"%s\" %s", name, format);
    return table == NULL
               ? diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_CURSOR_STATE, "%s", text)
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_CURSOR_STATE,
                           "%s table \"%s\"", text, table);
}

enum status
cursor_row_of(struct sql_context *cx, const char *name, const struct table_def *table,
              struct row_id *row_out, bool *found_out)
{
    struct portal *portal = NULL;
    *found_out = false;
    *row_out = (struct row_id){0};
    TRY(cursor_find(cx->session, name, &portal, cx->diag));
    struct cursor *cursor = portal->cursor;
    if (cursor == NULL) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "WHERE CURRENT OF a portal of the protocol is not supported");
        diag_hint(cx->diag, "Open the cursor with DECLARE.");
        return STATUS_UNSUPPORTED;
    }
    if (cursor->postponed != NULL) {
        return fail_state(cx->diag, "is not a SELECT query", name, NULL);
    }
    if (cursor->is_held) {
        return fail_state(cx->diag, "is held from a previous transaction", name, NULL);
    }
    struct place_columns place;
    TRY(find_place_columns(cx, portal->run.unit->query, table, &place));
    if (place.is_twice) {
        return fail_state(cx->diag, "has multiple FOR UPDATE/SHARE references to", name,
                          table->name);
    }
    if (place.row_id < 0) {
        return fail_state(cx->diag, "is not a simply updatable scan of", name, table->name);
    }
    if (cursor->position == 0 || cursor->is_behind) {
        return fail_state(cx->diag, "is not positioned on a row", name, NULL);
    }
    const struct batch *batch;
    unsigned row;
    TRY(cursor_rows__find(&cursor->rows, cursor->position, &batch, &row));
    const struct vector *ids = &batch->columns[place.row_id];
    struct value value;
    *found_out = !vector_is_null(ids, row);
    if (*found_out && place.tableoid >= 0) {
        vector_get(&batch->columns[place.tableoid], row, &value);
        *found_out = value.u32 == table->id.v;
    }
    if (*found_out) {
        vector_get(ids, row, &value);
        row_out->v = (uint64_t)value.i64;
    }
    return STATUS_OK;
}

/* ---- pg_cursors ---- */
/* `cursor` is NULL for a portal of the protocol and for a FOR loop. */
static void
list_one(struct view_rows *rows, const char *name, const struct run *run,
         const struct cursor *cursor, int64_t created_us)
{
    struct value *v = view_rows_add(rows);
    v[COL_PG_CURSORS_NAME] =
        (struct value){.bytes = arena_copy(rows->arena, slice_from_text(name))};
    const char *text = cursor != NULL ? cursor->text : run->prepared->text;
    v[COL_PG_CURSORS_STATEMENT] =
        (struct value){.bytes = arena_copy(rows->arena, slice_from_text(text))};
    v[COL_PG_CURSORS_IS_HOLDABLE] = (struct value){.b = cursor != NULL && cursor->with_hold};
    v[COL_PG_CURSORS_IS_BINARY] = (struct value){.b = cursor != NULL && cursor->is_binary};
    v[COL_PG_CURSORS_IS_SCROLLABLE] = (struct value){.b = cursor != NULL && cursor->scrolls};
    v[COL_PG_CURSORS_CREATION_TIME] = (struct value){.i64 = created_us};
}

enum status
cursors_list(struct sql_context *cx, struct view_rows *rows)
{
    for (struct portal *portal = NULL; (portal = portal_next(cx->session, portal)) != NULL;) {
        if (!portal->is_superseded) {
            list_one(rows, portal->named.name, &portal->run, portal->cursor,
                     portal->created_us);
        }
    }
    for (const struct routine_query *loop = routine_query_innermost_loop(cx->session);
         loop != NULL; loop = loop->outer_listed) {
        list_one(rows, loop->portal_name, &loop->run, NULL, loop->created_us);
    }
    return STATUS_OK;
}
