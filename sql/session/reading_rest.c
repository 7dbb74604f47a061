/* reading_rest.c: a unit that cannot run anew, but has only reads left.
 *
 * A switchover waits for a unit that commits and goes on, or has changed its session's advisory
 * locks, because a later write would be refused for good. It need not wait if nothing that is
 * left of the unit needs the primary. That is judged as a replica's router judges it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/route/statement_route.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/transaction_modes.h"
#include "sql/sql_move.h"

void
sql_note_place(struct sql_session *session, bool follows_commit, bool is_unit_whole)
{
    session->follows_commit = follows_commit;
    session->is_unit_whole = is_unit_whole;
}

bool
sql_reads_to_end(const struct sql_session *session)
{
    return atomic_load(&session->reads_to_end);
}

/* The name in an EXECUTE does not tell what it runs. */
static bool
is_plain_read(const struct ast_statement *ast)
{
    return run__reads_for_client(ast) && statement__executed_name(ast) == NULL &&
           !statement__needs_primary(ast);
}

/* Only the primary can begin a SERIALIZABLE transaction. */
static bool
suits_replica(const struct sql_session *session, const struct ast_statement *ast)
{
    if (ast->kind != AST_TRANSACTION) {
        return ast->kind == AST_SHOW || (is_plain_read(ast) && !session->settings.serializable);
    }
    return !ast->transaction.chain &&
           (transaction_modes_level_in(ast) & MODE_SERIALIZABLE) == 0;
}

/* Each statement is looked at once. Calls are judged last, when no statement before them can
 * change a function any more. */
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
            const struct ast_statement *ast = statements[script->reads_from_no - 1].ast;
            if (ast->kind != AST_TRANSACTION && statement__may_write(session, ast)) {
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
            !session->follows_commit && !run->prepared->commits_midway &&
            !atomic_load_explicit(&session->advisory.unit_has_changed, memory_order_relaxed))) {
        return;
    }
    if (session->reader == run && session->is_unit_whole && is_plain_read(ast) &&
        session__reader_outlasts_primary(session) &&
        (!run->is_of_script || script_only_reads_on(session, &session->script)) &&
        !statement__may_write(session, ast)) {
        atomic_store(&session->reads_to_end, true);
    }
}
