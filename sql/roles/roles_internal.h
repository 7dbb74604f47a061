/* roles_internal.h: what the statements about roles share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/policy.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/rows/change.h"
#include "sql/define/define.h"
#include "sql/session/statements.h"

/* Serializes changes of roles until the transaction ends. */
MUST_CHECK enum status roles__lock(struct sql_session *session);
/* Waits until roles__lock() would not have to. */
MUST_CHECK enum status roles__await_lock(struct sql_context *cx);

MUST_CHECK enum status roles__change_members(struct sql_session *session,
                                             const struct ast_grant_role *change,
                                             struct sql_sink *sink);
/* Applies the options that are attributes to `role`, without storing it. */
MUST_CHECK enum status roles__read_attributes(struct sql_session *session,
                                              const struct ast_role *ast, struct sql_sink *sink,
                                              struct role *role);
/* NULL: the statement does not have that option. */
const struct ast_role_option *roles__option(const struct ast_role *ast, const char *name);
/* Resolves the names. `takes_public`: PUBLIC is ROLE_PUBLIC and no error. */
MUST_CHECK enum status roles__find_all(struct sql_context *cx, const struct ast_role_list *list,
                                       bool takes_public, struct role_set *set_out);

/* ---- acl_change.c ---- */
struct acl_change {
    struct role_set grantees;
    uint32_t grantor, privileges;
    bool revokes, grant_option, cascade;
};
/* Changes object->acl in memory. 2BP01: others have privileges by a grant option that goes.
 * 0LP01: grant options would form a cycle, or go to PUBLIC. */
MUST_CHECK enum status roles__change_acl(struct sql_context *cx,
                                         const struct acl_change *change,
                                         struct securable *object);
/* Sets change->grantor to the role that lets the current one grant the most of
 * change->privileges, and reduces these to what it can grant. */
MUST_CHECK enum status roles__choose_grantor(struct sql_context *cx,
                                             const struct securable *object,
                                             struct acl_change *change);

/* ---- grant.c ---- */
/* Reads the grantees, and the privileges that name no columns. All must be among `valid`. */
MUST_CHECK enum status roles__read_change(struct sql_context *cx, const struct ast_grant *ast,
                                          uint32_t valid, struct acl_change *change_out);

/* ---- owned.c ---- */
/* What names a role in one database. */
struct role_use {
    struct database database;
    struct securable_list objects; /* databases and tablespaces count to the session's */
    struct policy_def *policies;
};
struct role_uses {
    unsigned count;
    struct role_use *items;
};
/* Keeps others from naming the role in an object, and lists its uses in all databases. `mode`
 * is ROLE_LOCK_DROP or ROLE_LOCK_RENAME. */
MUST_CHECK enum status roles__lock_uses(struct sql_session *session, uint32_t role,
                                        enum table_lock_mode mode, struct role_uses *uses_out);
/* 2BP01 if an object names the role. */
MUST_CHECK enum status roles__check_unused(struct sql_session *session,
                                           const struct role *role);

/* ---- policy.c ---- */
/* Removes the role from all policies, and drops those that named no other. */
MUST_CHECK enum status roles__leave_policies(struct sql_context *cx, uint32_t role);

/* ---- role.c ---- */
/* 42939 for the name of a predefined role. `name` may be NULL. */
MUST_CHECK enum status roles__check_alterable(struct sql_context *cx, const char *name);
