/* rule.c: CREATE, ALTER and DROP RULE, and ALTER TABLE .. ENABLE RULE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/relation_kinds.h"
#include "sql/bind/stored_rule.h"
#include "sql/catalog/access/access.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/table/table.h"
#include "sql/define/table/table_part.h"
#include "sql/session/statements.h"

#define RULES_SINCE RELEASE_NUMBER(0, 6, 1)

static enum status
lock_table(struct sql_session *session, const struct ast_rule *ast,
           const struct table_def **table_out)
{
    return ddl__lock_for_part(session, &ast->table, RIGHT_OWNER, TABLE_LOCK_ACCESS_EXCLUSIVE,
                              table_out);
}

static bool
is_rule_of_view(const struct table_def *table, const char *name)
{
    return table->view_query != NULL && strcmp(name, VIEW_RULE_NAME) == 0;
}

static enum status
check_place(struct sql_context *cx, const struct table_def *table, const char *name)
{
    if (table->kind == RELATION_MATERIALIZED) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "rules on materialized views are not supported");
    }
    if (table->kind != RELATION_TABLE && table->kind != RELATION_VIEW) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "relation \"%s\" cannot have rules", table->name);
        return relation_refuse_kind(cx, table->kind);
    }
    return strcmp(name, VIEW_RULE_NAME) != 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "non-view rule for \"%s\" must not be named \"%s\"", table->name,
                           name);
}

static enum status
check_needs(struct sql_context *cx, const struct rule_def *rule, const struct buf *needs)
{
    const struct column_need *all = (const void *)needs->data;
    for (size_t i = 0; i < needs->size / sizeof(*all); i++) {
        if (object_is_temporary(all[i].relation) && !object_is_temporary(rule->table)) {
            return diag_fail(
                cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "a rule of a permanent relation that names a temporary one is not supported");
        }
    }
    return STATUS_OK;
}

/* If definitions have changed while it locked what the rule names, it begins anew. */
static enum status
create_rule(struct sql_session *session, const struct ast_rule *ast, struct buf *needs,
            unsigned attempt)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(lock_table(session, ast, &table));
    TRY(check_place(cx, table, ast->name));
    const struct rule_def *old = rule_by_name(table, ast->name);
    struct rule_def rule = {.table = table->id, .name = ast->name, .enabled = 'O'};
    rule = old != NULL ? *old : rule;
    rule.event = (enum rule_event)ast->event;
    rule.is_instead = ast->is_instead;
    TRY(stored_rule_make(cx, table, ast, &rule, needs));
    TRY(old != NULL && !ast->or_replace ? rule_refuse_name(cx, ast->name, table) : STATUS_OK);
    TRY(check_needs(cx, &rule, needs));
    if (attempt == RESTARTS_MAX || !session_definitions_moved(session)) {
        return catalog_put_rule(cx, &rule, needs);
    }
    TRY(session_snapshot(session, cx->diag));
    buf_clear(needs);
    return create_rule(session, ast, needs, attempt + 1);
}

enum status
statement_create_rule(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    TRY(catalog_require_release(session_context(session), RULES_SINCE, "CREATE RULE"));
    struct buf needs = BUF_EMPTY;
    const enum status status = create_rule(session, &run->compiled->ast->rule, &needs, 0);
    buf_deinit(&needs);
    return status;
}

enum status
statement_alter_rule(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    struct sql_context *cx = session_context(session);
    const struct ast_rule *ast = &run->compiled->ast->rule;
    const struct table_def *table;
    TRY(lock_table(session, ast, &table));
    if (is_rule_of_view(table, ast->name)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "renaming an ON SELECT rule is not allowed");
    }
    TRY(check_place(cx, table, ast->new_name));
    const struct rule_def *old = rule_by_name(table, ast->name);
    if (old == NULL || rule_by_name(table, ast->new_name) != NULL) {
        return rule_refuse_name(cx, old == NULL ? ast->name : ast->new_name, table);
    }
    struct rule_def rule = *old;
    rule.name = ast->new_name;
    return catalog_put_rule(cx, &rule, NULL);
}

static bool
has_rule(const struct table_def *table, const char *name)
{
    return rule_by_name(table, name) != NULL || is_rule_of_view(table, name);
}

enum status
statement_drop_rule(struct sql_session *session, struct run *run, struct sql_sink *sink,
                    struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    const struct ast_rule *ast = &run->compiled->ast->rule;
    const struct named_part part = {"rule", ast->name, &ast->table, has_rule};
    const struct table_def *table;
    bool is_skipped = false;
    TRY(ast->if_exists ? ddl__skip_missing_part(session, &part, sink, &is_skipped) : STATUS_OK);
    if (is_skipped) {
        return STATUS_OK;
    }
    TRY(lock_table(session, ast, &table));
    if (is_rule_of_view(table, ast->name)) {
        const char *view =
            arena_printf(cx->arena, "%s %s", relation_words_of(table->kind)->name,
                         dependents__name(cx, table));
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                  "cannot drop rule %s on %s because %s requires it", ast->name, view, view);
        diag_hint(cx->diag, "You can drop %s instead.", view);
        return STATUS_INVALID;
    }
    const struct rule_def *rule = rule_by_name(table, ast->name);
    if (rule != NULL) {
        return catalog_drop_rule(cx, rule->id);
    }
    return ast->if_exists ? statement_drop_rule(session, run, sink, result)
                          : rule_refuse_name(cx, ast->name, table);
}

enum status
ddl__switch_rule(struct sql_session *session, struct object_id id,
                 const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, id, &table));
    const struct rule_def *old = rule_by_name(table, command->name);
    if (old == NULL) {
        return rule_refuse_name(cx, command->name, table);
    }
    struct rule_def rule = *old;
    rule.enabled = (char)(command->kind == AST_ALTER_DISABLE_RULE ? 'D' : command->number);
    return catalog_put_rule(cx, &rule, NULL);
}
