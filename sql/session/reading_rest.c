/* reading_rest.c: a unit that cannot run anew, but has only reads left.
 *
 * A switchover waits for a unit that commits and goes on without a record for its replay, or
 * has changed its session's advisory locks, because a later write would be refused for good. It
 * need not wait if nothing that is left of the unit needs the primary. The statements are bound
 * to find that out, because a view or an operator may hide a write.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/objects/functions.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/transaction_modes.h"
#include "sql/sql_move.h"

void
sql_note_place(struct sql_session *session, struct sql_place place)
{
    session->place = place;
}

bool
session__is_tied_to_commit(const struct sql_session *session, const struct run *run)
{
    return run->prepared->commits_midway && !session->place.has_rests;
}

void
sql_end_unit(struct sql_session *session)
{
    atomic_store_explicit(&session->advisory.unit_has_changed, false, memory_order_relaxed);
    session->unit_has_used_held = false;
}

bool
sql_reads_to_end(const struct sql_session *session)
{
    return atomic_load(&session->reads_to_end);
}

static bool
is_plain_read(const struct ast_statement *ast)
{
    return statement_planned_query(ast) != NULL && !statement__needs_primary(ast);
}

/* expr_visit_fn */
static void
note_possible_write(void *may_write_io, struct expr *expr, unsigned depth)
{
    bool *may_write = may_write_io;
    UNUSED(depth);
    if (expr->kind == EXPR_FUNC && func_needs_primary(expr->op.func)) {
        *may_write = true;
    } else if ((expr->kind == EXPR_FUNC || expr->kind == EXPR_SET_CALL) &&
               expr->op.user_call != NULL) {
        *may_write |= expr->op.user_call->function->func.volatility == VOLATILITY_VOLATILE;
    } else if (expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW) {
        *may_write |= expr->op.aggregate != NULL && aggregate_is_of_user(expr->op.aggregate);
    }
}

/* Of a plain read. If it cannot be bound now, it may be by the time that it runs. */
static bool
may_write(struct sql_session *session, const struct compiled *compiled)
{
    struct arena arena;
    struct diag ignored;
    struct query *query = NULL;
    struct sql_context cx = session->cx;
    struct bind_params params = compiled->params;
    arena_init(&arena);
    arena.budget_bytes = session->settings.statement_memory_bytes;
    diag_clear(&ignored);
    cx.arena = &arena;
    cx.diag = &ignored;
    params.types = arena_array(&arena, const struct type *, params.capacity + 1);
    for (unsigned i = 0; i < params.count; i++) {
        params.types[i] = compiled->params.types[i];
    }
    bool may =
        bind_query(&cx, statement_planned_query(compiled->ast), &params, &query) != STATUS_OK ||
        !query->reads_only;
    if (!may) {
        query_walk(query, 0, note_possible_write, &may);
    }
    arena_deinit(&arena);
    return may;
}

/* Only the primary can begin a SERIALIZABLE transaction. A block of a session with advisory
 * locks outlasts only one change of the primary. */
static bool
suits_replica(const struct sql_session *session, const struct ast_statement *ast)
{
    if (ast->kind != AST_TRANSACTION) {
        return ast->kind == AST_SHOW || (is_plain_read(ast) && !session->settings.serializable);
    }
    return !ast->transaction.chain &&
           !(ast_opens_block(&ast->transaction) && sql_lock_stamp(session) != 0) &&
           (transaction_modes_level_in(ast) & MODE_SERIALIZABLE) == 0;
}

/* The statements are bound last, when no statement before them can change a definition. */
static bool
script_only_reads_on(struct sql_session *session, struct sql_script *script)
{
    const struct compiled *statements = script->prepared->statements;
    const unsigned count = script->prepared->count;
    if (script->rest_stage == REST_UNSEEN) {
        script->rest_stage = REST_SEEN;
        script->reads_from_no = count;
        while (script->reads_from_no > 0 &&
               suits_replica(session, statements[script->reads_from_no - 1].ast)) {
            script->reads_from_no--;
        }
    }
    if (script->rest_stage == REST_SEEN && script->next_no >= script->reads_from_no) {
        script->rest_stage = REST_JUDGED;
        for (script->reads_from_no = count; script->reads_from_no > script->next_no;
             script->reads_from_no--) {
            const struct compiled *compiled = &statements[script->reads_from_no - 1];
            if (is_plain_read(compiled->ast) && may_write(session, compiled)) {
                break;
            }
        }
    }
    return script->next_no >= script->reads_from_no;
}

bool
session__is_in_reading_rest(const struct sql_session *session)
{
    const struct sql_script *script = &session->script;
    return script->open && script->rest_stage == REST_JUDGED &&
           script->next_no > script->reads_from_no;
}

void
session__judge_rest(struct sql_session *session, const struct run *run)
{
    const struct ast_statement *ast = run->compiled->ast;
    if (LIKELY(
            !session->place.follows_commit && !session__is_tied_to_commit(session, run) &&
            !atomic_load_explicit(&session->advisory.unit_has_changed, memory_order_relaxed))) {
        return;
    }
    if (session->reader == run && session->place.is_unit_whole && is_plain_read(ast) &&
        session__reader_outlasts_primary(session) &&
        (!run->is_of_script || script_only_reads_on(session, &session->script)) &&
        !may_write(session, run->compiled)) {
        atomic_store(&session->reads_to_end, true);
    }
}
