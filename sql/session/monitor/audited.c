/* audited.c: see audited.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/audited.h"
#include "sql/catalog/access/roles.h"
#include "sql/parse/parse_limits.h"
#include "sql/session/session_state.h"
#include "sql/types/byte_text.h"

#include <inttypes.h>
#include <stdio.h>

/* Inside a SECURITY DEFINER routine it is the routine's owner. */
static const char *
acting_role(struct sql_session *session)
{
    if (session->cx.acting.role != 0) {
        struct diag unused = {0};
        struct sql_context quiet = session->cx;
        struct role owner;
        quiet.diag = &unused;
        return catalog_role_by_id(&quiet, quiet.acting.role, &owner) == STATUS_OK &&
                       owner.id != 0
                   ? owner.name
                   : arena_printf(quiet.arena, "%u", quiet.acting.role);
    }
    const char *role = sql_setting(session, "role");
    return strcmp(role, "none") != 0 ? role : sql_setting(session, "session_authorization");
}

static void
report(struct sql_session *session, struct audited_statement statement)
{
    const char *role =
        byte_text_to_shared(session->cx.encoding, acting_role(session), session->cx.arena);
    statement.role = strcmp(role, session->user) != 0 ? role : NULL;
    statement.user = session->user;
    statement.session_no = session->session_no;
    session->cx.host->audit(session->cx.host_arg, &statement);
}

static bool
is_audited(const struct sql_session *session, const struct ast_statement *ast)
{
    if (ast->kind == AST_TRANSACTION) {
        return session->transaction.is_audited;
    }
    if (ast->kind == AST_SET) {
        return ast->set.name != NULL && settings_role_id(ast->set.name) != SETTING_COUNT;
    }
    return (statement_kind(ast->kind)->flags & STATEMENT_WRITES) != 0 &&
           ast->kind != AST_ANALYZE;
}

static void
append_value(const struct ast_set *set, struct buf *text)
{
    for (unsigned i = 0; i < set->value_count; i++) {
        buf_append_text(text, i == 0 ? " -- " : ", ");
        buf_append_text(text, set->values[i].text);
    }
}

void
audited_statement(struct sql_session *session, const struct sql_prepared *prepared,
                  const struct ast_statement *ast, const struct sql_result *result)
{
    if (session->cx.host->audit == NULL || !is_audited(session, ast)) {
        return;
    }
    bool failed = result->state == SQL_FAILED;
    struct buf text = BUF_EMPTY;
    const char *script = prepared->owner != NULL ? prepared->owner->text : prepared->text;
    parse_redact(slice_make(script + ast->text_offset, ast->text_size), SIZE_MAX, &text);
    if (!failed && ast->kind == AST_ALTER_SYSTEM && ast->set.kind == AST_SET_VALUE &&
        strcasestr(ast->set.name, "_command") == NULL) { /* a command may contain a token */
        append_value(&ast->set, &text);
    }
    buf_u8(&text, 0);
    report(session, (struct audited_statement){
                        .tag = ast->kind == AST_TRANSACTION ? "transaction" : ast->tag,
                        .status = failed ? result->diag.sqlstate : "ok",
                        .text = (const char *)text.data});
    buf_deinit(&text);
    session->transaction.is_audited |= !failed;
    session->transaction.audited_count += !failed;
}

void
audited_block_undone(struct sql_session *session, uint64_t count_before)
{
    char text[64];
    if (session->transaction.audited_count > count_before) {
        snprintf(text, sizeof(text), "%" PRIu64 " undone by an exception",
                 session->transaction.audited_count - count_before);
        report(session,
               (struct audited_statement){.tag = "transaction", .status = "ok", .text = text});
        session->transaction.audited_count = count_before;
    }
}

void
audited_call(struct sql_context *cx, const char *function, enum status status,
             const char *detail)
{
    if (cx->host != NULL && cx->host->audit != NULL) {
        report(cx->session, (struct audited_statement){
                                .tag = function,
                                .status = status == STATUS_OK ? "ok" : cx->diag->sqlstate,
                                .text = detail});
    }
}

void
audited_transaction_end(struct sql_session *session, const char *status)
{
    if (session->transaction.is_audited) {
        report(session, (struct audited_statement){.tag = "transaction", .status = status});
        session->transaction.is_audited = false;
    }
}
