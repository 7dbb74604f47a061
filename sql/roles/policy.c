/* policy.c: CREATE, ALTER and DROP POLICY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/roles/roles_internal.h"

static enum status
lock_table(struct sql_session *session, const struct ast_policy *ast,
           const struct table_def **table_out)
{
    for (uint32_t locked = 0;; locked = (*table_out)->id.v) {
        TRY(ddl_find_table(session, ast->table, "ALTER TABLE", table_out));
        if ((*table_out)->id.v == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock(session, (*table_out)->id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    }
}

static enum status
read_roles(struct sql_context *cx, const struct ast_role_list *names,
           struct role_set *roles_out)
{
    TRY(roles__find_all(cx, names, true, roles_out));
    if (roles_out->count > 1 && role_set_has(roles_out, ROLE_PUBLIC)) {
        session_notice(cx->session, session_sink(cx->session), "WARNING",
                       SQLSTATE_INVALID_PARAMETER_VALUE,
                       "ignoring specified roles other than PUBLIC");
        roles_out->count = 1;
        roles_out->ids[0] = ROLE_PUBLIC;
    }
    return STATUS_OK;
}

/* A condition that stays is bound again, too, to list what it needs. */
static enum status
store_conditions(struct sql_context *cx, const struct ast_policy *ast,
                 struct policy_def *policy, struct buf *needs)
{
    struct ast_from table = {.kind = AST_FROM_TABLE, .table = *ast->table}, *from = &table;
    for (unsigned i = 0; i < POLICY_CLAUSE_COUNT; i++) {
        struct query *query = NULL;
        const struct ast_statement select = {
            .kind = AST_SELECT, .select = {.from = {1, &from}, .where = ast->conditions[i]}};
        if (ast->conditions[i] != NULL) {
            TRY(bind_query(cx, &select,
                           &(struct bind_params){.is_closed = true, .is_stored = true},
                           &query));
            TRY(stored_prepare_row_condition(cx, query));
            query->may_lack_only = ast->may_lack_only;
            TRY(stored_make_query(cx, query, &policy->conditions[i], needs));
        } else if (policy->conditions[i] != NULL) {
            TRY(stored_remake_condition(cx, &policy->conditions[i], needs));
        }
    }
    struct column_need need;
    for (size_t at = 0; at < needs->size; at += sizeof(need)) {
        memcpy(&need, needs->data + at, sizeof(need));
        if (object_is_temporary(need.relation) && !object_is_temporary(policy->table)) {
            return diag_fail(
                cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "a policy of a permanent table that reads a temporary one is not supported");
        }
    }
    return STATUS_OK;
}

/* The binder refuses `tableoid` over the children that it knows of. */
static enum status
check_hidden_children(struct sql_context *cx, const struct policy_def *policy)
{
    const char *own = arena_printf(cx->arena, STORED_TABLEOID_FORMAT, policy->table.v);
    for (unsigned i = 0; i < POLICY_CLAUSE_COUNT; i++) {
        if (policy->conditions[i] != NULL && strstr(policy->conditions[i], own) != NULL &&
            references_has_hidden_child(cx, policy->table)) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "tableoid in a policy of a table with children is not supported");
        }
    }
    return STATUS_OK;
}

static enum status
put_policy(struct sql_context *cx, const struct ast_policy *ast, struct policy_def policy)
{
    if (ast->conditions[POLICY_WITH_CHECK] != NULL &&
        (policy.command == POLICY_SELECT || policy.command == POLICY_DELETE)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         policy.id.v == 0 ? "WITH CHECK cannot be applied to SELECT or DELETE"
                                          : "only USING expression allowed for SELECT, DELETE");
    }
    if (ast->conditions[POLICY_USING] != NULL && policy.command == POLICY_INSERT) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "only WITH CHECK expression allowed for INSERT");
    }
    TRY(ast->roles.count == 0 ? STATUS_OK : read_roles(cx, &ast->roles, &policy.roles));
    struct buf needs = BUF_EMPTY;
    enum status status = store_conditions(cx, ast, &policy, &needs);
    status = status == STATUS_OK ? check_hidden_children(cx, &policy) : status;
    status = status == STATUS_OK ? catalog_put_policy(cx, &policy, &needs) : status;
    cx->diag->position = 0; /* PostgreSQL shows no place here */
    buf_deinit(&needs);
    return status;
}

enum status
statement_create_policy(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    UNUSED(sink);
    UNUSED(result);
    const struct ast_policy *ast = &run->compiled->ast->policy;
    const struct table_def *table;
    TRY(lock_table(session, ast, &table));
    if (policy_by_name(table, ast->name) != NULL) {
        return policy_refuse_name(cx, ast->name, table);
    }
    return put_policy(cx, ast,
                      (struct policy_def){.table = table->id,
                                          .name = ast->name,
                                          .command = (enum policy_command)ast->command,
                                          .is_permissive = ast->is_permissive});
}

enum status
statement_alter_policy(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    UNUSED(sink);
    UNUSED(result);
    const struct ast_policy *ast = &run->compiled->ast->policy;
    const struct table_def *table;
    TRY(lock_table(session, ast, &table));
    if (ast->new_name != NULL && policy_by_name(table, ast->new_name) != NULL) {
        return policy_refuse_name(cx, ast->new_name, table);
    }
    const struct policy_def *old = policy_by_name(table, ast->name);
    if (old == NULL) {
        return policy_refuse_name(cx, ast->name, table);
    }
    struct policy_def policy = *old;
    policy.name = ast->new_name != NULL ? ast->new_name : ast->name;
    return put_policy(cx, ast, policy);
}

enum status
statement_drop_policy(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(result);
    const struct ast_policy *ast = &run->compiled->ast->policy;
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_find_table(cx, ast->table->schema, ast->table->name, &table));
    if (table == NULL && ast->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "relation \"%s\" does not exist, skipping", ast->table->name);
        return STATUS_OK;
    }
    TRY(lock_table(session, ast, &table));
    const struct policy_def *policy = policy_by_name(table, ast->name);
    if (policy == NULL && ast->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "policy \"%s\" for relation \"%s\" does not exist, skipping", ast->name,
                       table->name);
        return STATUS_OK;
    }
    return policy == NULL ? policy_refuse_name(cx, ast->name, table)
                          : catalog_drop_policy(cx, policy->id);
}

enum status
roles__leave_policies(struct sql_context *cx, uint32_t role)
{
    struct policy_def *policy;
    TRY(catalog_policies_of_role(cx, role, &policy));
    for (; policy != NULL; policy = policy->next) {
        /* ALTER POLICY and DROP TABLE wait for this lock, and look at the policy after that. */
        TRY(table_lock(cx->txn, policy->table, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, cx->diag));
        unsigned kept = 0;
        for (unsigned i = 0; i < policy->roles.count; i++) {
            if (policy->roles.ids[i] != role) {
                policy->roles.ids[kept++] = policy->roles.ids[i];
            }
        }
        policy->roles.count = kept;
        TRY(kept == 0 ? catalog_drop_policy(cx, policy->id)
                      : catalog_put_policy(cx, policy, NULL));
    }
    return STATUS_OK;
}
