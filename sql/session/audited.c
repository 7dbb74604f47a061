/* audited.c: see audited.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/audited.h"
#include "sql/parse/parse_limits.h"

static void
report(const struct sql_session *session, struct audited_statement statement)
{
    statement.user = session->user;
    statement.session_no = session->session_no;
    session->cx.host->audit(session->cx.host_arg, &statement);
}

static bool
is_audited(const struct sql_session *session, const struct ast_statement *ast)
{
    if (ast->kind == AST_TRANSACTION) {
        return session->is_audited;
    }
    if (ast->kind == AST_SET) {
        return ast->set.name != NULL && settings_role_id(ast->set.name) != SETTING_COUNT;
    }
    return (statement_kind(ast->kind)->flags & STATEMENT_WRITES) != 0 &&
           ast->kind != AST_ANALYZE;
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
    buf_u8(&text, 0);
    report(session, (struct audited_statement){
                        .tag = ast->kind == AST_TRANSACTION ? "transaction" : ast->tag,
                        .status = failed ? result->diag.sqlstate : "ok",
                        .text = (const char *)text.data});
    buf_deinit(&text);
    session->is_audited |= !failed;
}

void
audited_transaction_end(struct sql_session *session, const char *status)
{
    if (session->is_audited) {
        report(session, (struct audited_statement){.tag = "transaction", .status = status});
        session->is_audited = false;
    }
}
