/* routing.c: what a text is to the router of another node: where it has to run, what it does to
 * transactions, and what of it belongs to the session.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/crash_scope.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/session/transaction_modes.h"
#include "sql/sql_move.h"
#include "sql/sql_text.h"
#include "storage/txn/serial/serial.h"

#include <stdio.h>

static bool
needs_primary(struct sql_session *session, struct sql_prepared *prepared)
{
    if (prepared->needs_primary) {
        return true;
    }
    for (unsigned i = 0; i < prepared->count; i++) {
        const struct plan_unit *unit = prepared->statements[i].unit;
        if (prepared->statements[i].ast->kind == AST_UNLISTEN && sql_listens(session)) {
            return true; /* it would be lost if its transaction moved there later */
        }
        if (unit != NULL && !unit->query->reads_only &&
            statement__config_set(prepared->statements[i].ast) == NULL) {
            return true;
        }
    }
    struct crash_context scope;
    crash_scope_of_text(session, slice_from_text(prepared->text), &scope);
    bool calls_writer = prepared__calls_writer(session, prepared);
    crash_context_leave(&scope);
    return calls_writer;
}

/* Does default_transaction_isolation make a statement read in a SERIALIZABLE transaction? */
static bool
is_serializable_by_default(const struct sql_session *session,
                           const struct sql_prepared *prepared)
{
    for (unsigned i = 0; session->settings.serializable && i < prepared->count; i++) {
        const struct ast_statement *ast = prepared->statements[i].ast;
        if (ast->kind == AST_TRANSACTION && ast_opens_block(&ast->transaction)) {
            if (ast->transaction.modes.isolation == AST_ISOLATION_DEFAULT) {
                return true;
            }
        } else if ((statement_kind(ast->kind)->flags & STATEMENT_SNAPSHOT) != 0 &&
                   statement__config_set(ast) == NULL) {
            return true;
        }
    }
    return false;
}

bool
sql_session_keeps(struct sql_session *session)
{
    return portal__held_count(session) > 0 ||
           (temporary_used(&session->cx) && !session->temporary.was_unused);
}

uint64_t
sql_role_changes(const struct sql_session *session)
{
    return session->settings.role_changes;
}

uint64_t
sql_lasting_changes(const struct sql_session *session)
{
    return session->settings.lasting_changes;
}

void
sql_role_statements(const struct sql_session *session, char text_out[SQL_ROLE_TEXT_MAX])
{
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "SET SESSION AUTHORIZATION ");
    catalog_quote_identifier(settings_get(&session->settings, "session_authorization"), &text);
    buf_append_text(&text, "; SET ROLE ");
    catalog_quote_identifier(settings_get(&session->settings, "role"), &text);
    snprintf(text_out, SQL_ROLE_TEXT_MAX, "%.*s", (int)text.size, (const char *)text.data);
    buf_deinit(&text);
}

bool
sql_name_needs_primary(struct sql_session *session, const char *name)
{
    const struct named_prepared *named = prepared__find(session, name);
    return named == NULL || named->prepared->count == 0 ||
           prepared__is_invalid(named->prepared) || needs_primary(session, named->prepared) ||
           is_serializable_by_default(session, named->prepared) ||
           named->prepared->statements[0].ast->kind == AST_EXECUTE;
}

/* NULL: the text does not parse. Running it reports the error. */
static const struct sql_prepared *
parsed(struct sql_text *text)
{
    struct diag ignored;
    diag_clear(&ignored);
    return prepared__of_text(text, &ignored) == STATUS_OK ? text->parsed : NULL;
}

bool
sql_text_needs_primary(struct sql_text *text)
{
    struct sql_session *session = text->session;
    const struct sql_prepared *prepared = parsed(text);
    if (prepared == NULL) {
        return false; /* the error is the same anywhere */
    }
    bool needs =
        is_serializable_by_default(session, prepared) || needs_primary(session, text->parsed);
    for (unsigned i = 0; i < prepared->count; i++) {
        const struct ast_statement *ast = prepared->statements[i].ast;
        needs |= ast->kind == AST_EXECUTE && sql_name_needs_primary(session, ast->execute.name);
    }
    return needs;
}

bool
sql_text_stays_here(struct sql_text *text)
{
    const struct sql_prepared *prepared = parsed(text);
    return text->session->settings.read_only &&
           text->session->settings.reads == SETTINGS_READS_LOCAL && prepared != NULL &&
           prepared->count == 1 && statement__suits_local_reader(prepared->statements[0].ast) &&
           !is_serializable_by_default(text->session, prepared);
}

bool
sql_text_only_reads(struct sql_text *text)
{
    const struct sql_prepared *prepared = parsed(text);
    if (prepared == NULL) {
        return false;
    }
    bool reads = !needs_primary(text->session, text->parsed);
    for (unsigned i = 0; i < prepared->count; i++) {
        const struct ast_statement *ast = prepared->statements[i].ast;
        reads = reads && run__reads_for_client(ast) && ast->kind != AST_EXECUTE &&
                ast->kind != AST_EXPLAIN;
    }
    return reads;
}

bool
sql_text_only_unlocks(struct sql_text *text)
{
    return sql_text_only_reads(text) && text->parsed->count == 1 &&
           statement__only_unlocks(text->parsed->statements[0].ast);
}

static unsigned
says(const struct ast_statement *ast)
{
    if (ast->kind != AST_TRANSACTION) {
        return SQL_SAYS_OTHER;
    }
    unsigned chain = ast->transaction.chain ? SQL_SAYS_OTHER : 0;
    switch (ast->transaction.kind) {
    case AST_TXN_BEGIN:
    case AST_TXN_START:
        return SQL_SAYS_BEGIN;
    case AST_TXN_COMMIT:
        return SQL_SAYS_COMMIT | chain;
    case AST_TXN_ROLLBACK:
        return SQL_SAYS_ROLLBACK | chain;
    default:
        return SQL_SAYS_OTHER;
    }
}

static unsigned
all_say(const struct sql_prepared *prepared)
{
    unsigned said = 0;
    for (unsigned i = 0; i < prepared->count; i++) {
        said |= says(prepared->statements[i].ast);
    }
    return said;
}

unsigned
sql_text_says(struct sql_text *text)
{
    const struct sql_prepared *prepared = parsed(text);
    return prepared == NULL ? SQL_SAYS_OTHER : all_say(prepared);
}

uint8_t
sql_text_isolation(struct sql_text *text)
{
    const struct sql_prepared *prepared = parsed(text);
    uint8_t modes = 0;
    for (unsigned i = 0; prepared != NULL && i < prepared->count; i++) {
        modes |= transaction_modes_level_in(prepared->statements[i].ast);
    }
    return modes;
}

unsigned
sql_script_says(const struct sql_script *script)
{
    unsigned said = all_say(script->prepared);
    for (unsigned i = 0; i < script->prepared->count; i++) {
        const struct ast_statement *ast = script->prepared->statements[i].ast;
        if (prepared__executed_utility(script->session, ast) != NULL) {
            said |= SQL_SAYS_COMMIT; /* it may be one */
        }
    }
    return said;
}

/* What a statement makes of the session, in `part`. */
static void
tell_own(const struct ast_statement *ast, struct sql_part *part)
{
    const char *name = "";
    switch (ast->kind) {
    case AST_SET:
        if (ast->set.local || ast->set.kind == AST_SET_TRANSACTION ||
            ast->set.kind == AST_SET_SNAPSHOT) {
            return;
        }
        part->own = SQL_OWN_SETTING;
        part->undoes = ast->set.kind == AST_SET_RESET || ast->set.kind == AST_SET_RESET_ALL ||
                       ast->set.kind == AST_SET_DEFAULT;
        if (ast->set.kind == AST_SET_SESSION_CHARACTERISTICS) {
            part->name = part->text; /* its modes are settings of their own */
            return;
        }
        name = ast->set.kind == AST_SET_RESET_ALL ? "" : ast->set.name;
        break;
    case AST_PREPARE:
        part->own = SQL_OWN_PREPARED;
        name = ast->prepare.name;
        break;
    case AST_DEALLOCATE:
        part->own = SQL_OWN_PREPARED;
        part->undoes = true;
        name = ast->deallocate.name == NULL ? "" : ast->deallocate.name;
        break;
    case AST_DISCARD:
        part->own = ast->discard.target == AST_DISCARD_PLANS       ? SQL_OWN_PLANS
                    : ast->discard.target == AST_DISCARD_SEQUENCES ? SQL_OWN_SEQUENCES
                                                                   : SQL_OWN_ALL;
        part->undoes = true;
        if (ast->discard.target != AST_DISCARD_ALL && part->own == SQL_OWN_ALL) {
            part->own = SQL_OWN_SETTING; /* of no name that there is */
            part->name = part->text;
            return;
        }
        break;
    case AST_SELECT:
        name = statement__config_set(ast);
        if (name == NULL) {
            return;
        }
        part->own = SQL_OWN_SETTING;
        break;
    default:
        return;
    }
    if (part->own == SQL_OWN_SETTING && settings_role_id(name) != SETTING_COUNT) {
        part->own = SQL_OWN_ROLE;
        name = settings_role_id(name) == SETTING_ROLE ? "role" : ""; /* "" replaces both */
    }
    part->name = slice_from_text(name);
}

const char *
statement__executed_name(const struct ast_statement *ast)
{
    ast = ast->kind == AST_EXPLAIN ? ast->explain.statement : ast;
    ast = ast->kind == AST_CREATE_AS ? ast->create_as.query : ast;
    return ast->kind == AST_EXECUTE ? ast->execute.name : NULL;
}

static struct sql_part
part_of(const struct sql_prepared *prepared, const struct ast_statement *ast)
{
    struct sql_part part = {
        .text = slice_make(prepared->text + ast->text_offset, ast->text_size),
        .offset = ast->text_offset,
        .says = says(ast),
        .takes_snapshot = (statement_kind(ast->kind)->flags & STATEMENT_SNAPSHOT) != 0,
        .is_call = ast->kind == AST_CALL || ast->kind == AST_DO,
        .sets_isolation = ast->kind != AST_TRANSACTION && transaction_modes_level_in(ast) != 0,
        .executed = statement__executed_name(ast)};
    tell_own(ast, &part);
    if (ast->kind == AST_TRANSACTION && ast->transaction.kind >= AST_TXN_SAVEPOINT) {
        part.savepoint = ast->transaction.kind == AST_TXN_SAVEPOINT ? SQL_SAVEPOINT_SET
                         : ast->transaction.kind == AST_TXN_RELEASE ? SQL_SAVEPOINT_RELEASE
                                                                    : SQL_SAVEPOINT_ROLLBACK;
        part.name = slice_from_text(ast->transaction.savepoint);
    }
    return part;
}

void
sql_prepared_each_part(const struct sql_prepared *prepared, sql_part_fn each, void *arg)
{
    for (unsigned i = 0; i < prepared->count; i++) {
        struct sql_part part = part_of(prepared, prepared->statements[i].ast);
        each(arg, &part);
    }
}

void
sql_text_each_part(struct sql_text *text, sql_part_fn each, void *arg)
{
    const struct sql_prepared *prepared = parsed(text);
    if (prepared != NULL) {
        sql_prepared_each_part(prepared, each, arg);
    }
}

void
sql_script_each_part(const struct sql_script *script, sql_part_fn each, void *arg)
{
    sql_prepared_each_part(script->prepared, each, arg);
}

void
sql_script_some_parts(const struct sql_script *script, unsigned first_no, unsigned end_no,
                      sql_part_fn each, void *arg)
{
    for (unsigned i = first_no; i < end_no; i++) {
        struct sql_part part = part_of(script->prepared, script->prepared->statements[i].ast);
        each(arg, &part);
    }
}

const char *
sql_script_text(const struct sql_script *script)
{
    return script->prepared->text;
}

size_t
sql_script_rest_offset(const struct sql_script *script)
{
    unsigned left = script->prepared->count - script->next_no;
    if (left == 0) {
        return 0;
    }
    /* Such a DECLARE needs the implicit block of the whole text, and it computes no row. */
    const struct ast_statement *next = script->prepared->statements[script->next_no].ast;
    return left == 1 && next->kind == AST_DECLARE && !next->declare.with_hold
               ? 0
               : next->text_offset;
}

const char *
sql_block_begin_statement(struct sql_session *session)
{
    struct session_transaction *transaction = &session->transaction;
    if (transaction->block != BLOCK_OPEN || transaction->snapshot_taken ||
        transaction->savepoints != NULL) {
        return NULL;
    }
    const bool is_serializable = txn_is_serializable(transaction->txn);
    return arena_printf(&transaction->arena, "BEGIN ISOLATION LEVEL %s, READ %s%s%s",
                        is_serializable                 ? "SERIALIZABLE"
                        : transaction->repeatable_read  ? "REPEATABLE READ"
                        : transaction->says_uncommitted ? "READ UNCOMMITTED"
                                                        : "READ COMMITTED",
                        txn_read_only(transaction->txn) ? "ONLY" : "WRITE",
                        transaction->deferrable == AST_CHOICE_YES  ? ", DEFERRABLE"
                        : transaction->deferrable == AST_CHOICE_NO ? ", NOT DEFERRABLE"
                                                                   : "",
                        is_serializable || transaction->repeatable_read ? "; ROLLBACK AND CHAIN"
                                                                        : "");
}

struct part_counts {
    unsigned all, own;
};

/* sql_part_fn */
static void
count_part(void *arg, const struct sql_part *part)
{
    struct part_counts *counts = arg;
    counts->all++;
    counts->own += part->own != SQL_OWN_NOT;
}

bool
sql_text_is_of_session(struct sql_text *text)
{
    struct part_counts counts = {0};
    sql_text_each_part(text, count_part, &counts);
    return counts.all > 0 && counts.own == counts.all;
}

/* ---- set_config() ---- */

static bool
has_name(const struct buf *names, const char *name)
{
    struct reader in = reader_make(buf_slice(names));
    while (reader_left(&in) > 0) {
        if (strcasecmp(read_cstring(&in), name) == 0) {
            return true;
        }
    }
    return false;
}

static void
add_name(struct buf *names, const char *name)
{
    if (!has_name(names, name)) {
        buf_append(names, name, strlen(name) + 1);
    }
}

bool
session__is_configured(const struct sql_session *session, const char *name)
{
    return has_name(&session->transaction.configured, name);
}

void
session__note_configured(struct sql_session *session, const char *name)
{
    add_name(&session->transaction.configured, name);
}

bool
sql_custom_setting_statement(const struct sql_session *session, size_t no, struct buf *out)
{
    const struct settings *settings = &session->settings;
    if (SETTING_COUNT + no >= settings->slot_count) {
        return false;
    }
    buf_append_text(out, "SELECT pg_catalog.set_config(");
    func_quote_literal(slice_from_text(settings->slots[SETTING_COUNT + no].name), out);
    buf_append(out, ", '', true)", sizeof(", '', true)"));
    return true;
}

bool
sql_block_configures(const struct sql_session *session)
{
    bool configures = session->transaction.configured.size > 0;
    for (size_t i = 0; !configures && i < session->settings.undo_count; i++) {
        const struct setting_undo *undo = &session->settings.undo[i];
        configures = !undo->is_local && (undo->slot == SETTING_ROLE ||
                                         undo->slot == SETTING_SESSION_AUTHORIZATION);
    }
    return configures;
}

bool
sql_has_configured(const struct sql_session *session)
{
    return session->transaction.has_configured;
}

static void
report_setting(struct sql_session *session, const char *name,
               void (*each)(void *arg, const char *text), void *arg)
{
    const char *value = sql_setting(session, name);
    struct buf text = BUF_EMPTY;
    if (value == NULL) {
        return;
    }
    buf_append_text(&text, "SELECT pg_catalog.set_config(");
    func_quote_literal(slice_from_text(name), &text);
    buf_append_text(&text, ", ");
    func_quote_literal(slice_from_text(value), &text);
    buf_append(&text, ", false)", sizeof(", false)"));
    each(arg, (const char *)text.data);
    buf_deinit(&text);
}

void
sql_report_configured(struct sql_session *session, void (*each)(void *arg, const char *text),
                      void *arg)
{
    struct session_transaction *transaction = &session->transaction;
    if (!transaction->has_configured) {
        buf_clear(&transaction->configured); /* no commit has kept them, so they are undone */
    }
    struct reader in = reader_make(buf_slice(&transaction->configured));
    const bool is_due =
        reader_left(&in) > 0 || transaction->reported_at != session->settings.change_count;
    while (reader_left(&in) > 0) {
        add_name(&transaction->reported, read_cstring(&in));
    }
    in = reader_make(buf_slice(&transaction->reported));
    while (is_due && each != NULL && reader_left(&in) > 0) {
        report_setting(session, read_cstring(&in), each, arg);
    }
    buf_clear(&transaction->configured);
    transaction->reported_at = session->settings.change_count;
    transaction->has_configured = session->advisory.unit_configures = false;
}

void
sql_each_configured(struct sql_session *session, void (*each)(void *arg, const char *text),
                    void *arg)
{
    sql_report_configured(session, each, arg);
    buf_clear(&session->transaction.reported);
}
