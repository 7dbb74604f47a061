/* crash_scope.c: see crash_scope.h and sql/crash_key.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/crash_scope.h"
#include "sql/crash_key.h"
#include "sql/parse/normalize.h"
#include "sql/parse/parse_limits.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"

#include <strings.h>

void
crash_scope_of_text(const struct sql_session *session, struct slice text,
                    struct crash_context *scope_out)
{
    *scope_out = (struct crash_context){
        .role = session->user, .statement = text, .is_of_client = !session->is_of_node};
    crash_context_enter(scope_out);
}

void
crash_scope_of_statement(const struct sql_session *session, const struct sql_prepared *prepared,
                         const struct compiled *compiled, struct crash_context *scope_out)
{
    crash_scope_of_text(session, prepared__statement_text(prepared, compiled), scope_out);
    scope_out->gives_way = compiled->ast->kind == AST_EXECUTE;
}

enum status
crash_scope_admit(const struct sql_session *session, struct diag *diag)
{
    const struct sql_options *options = &session->engine->options;
    struct crash_context *scope = crash_context_current();
    if (scope == NULL || scope->is_admitted || !scope->is_of_client ||
        options->host->check_statement == NULL) {
        return STATUS_OK;
    }
    TRY(options->host->check_statement(options->host_arg, scope->role, scope->statement, diag));
    scope->is_admitted = true;
    return STATUS_OK;
}

static bool
is_word(struct slice token, const char *word)
{
    return token.size == strlen(word) &&
           strncasecmp((const char *)token.data, word, token.size) == 0;
}

static bool
begins_control(struct slice first, struct slice rest)
{
    static const char *const words[] = {"abort",   "begin",    "commit",    "end",
                                        "release", "rollback", "savepoint", "start"};
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if (is_word(first, words[i])) {
            return true;
        }
    }
    return is_word(first, "set") && is_word(parse_next_token(&rest), "transaction");
}

/* Goes by the words, because it may be the parser that crashes. */
static bool
only_controls_transactions(struct slice text)
{
    bool is_first = true;
    for (struct slice token; (token = parse_next_token(&text)).size > 0;) {
        if (is_first && token.data[0] != ';' && !begins_control(token, text)) {
            return false;
        }
        is_first = token.data[0] == ';';
    }
    return true;
}

static bool
only_drives_cursor(struct slice statement)
{
    struct slice first = parse_next_token(&statement);
    return is_word(first, "fetch") || is_word(first, "move") ||
           begins_control(first, statement);
}

void
crash_scope_of_cursor(const struct sql_session *session, const struct run *run,
                      struct crash_context *scope_out)
{
    struct crash_context *outer = crash_context_current();
    bool is_replaced =
        outer != NULL && !outer->gives_way && only_drives_cursor(outer->statement);
    if (is_replaced) {
        outer->gives_way = true;
    }
    crash_scope_of_statement(session, run->prepared, run->compiled, scope_out);
    if (is_replaced) {
        outer->gives_way = false;
    }
}

/* Drivers make up a new name for each cursor and each prepared statement. Of a PREPARE, only
 * the statement behind AS remains. */
static struct slice
without_name(struct slice statement)
{
    struct slice rest = statement, first = parse_next_token(&rest);
    if (parse_next_token(&rest).size == 0) {
        return statement;
    }
    if (is_word(first, "declare")) {
        return rest;
    }
    for (struct slice token;
         is_word(first, "prepare") && (token = parse_next_token(&rest)).size > 0;) {
        if (is_word(token, "as")) {
            return rest;
        }
    }
    return statement;
}

uint64_t
sql_crash_fingerprint(struct slice statement)
{
    return only_controls_transactions(statement) ? 0
                                                 : normalize_shape(without_name(statement)) | 1;
}

void
sql_crash_text(struct slice statement, size_t size_max, struct buf *out)
{
    normalize_text(&(struct normalizing){.text = statement}, size_max, out);
}
