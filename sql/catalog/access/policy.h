/* policy.h: the stored policies of row level security. They are loaded with their table.
 *
 * Thread: the session's. 
 * See:    sql/roles/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/roles.h"

enum policy_command { /* pg_policy.polcmd */
                      POLICY_ALL = '*',
                      POLICY_SELECT = 'r',
                      POLICY_INSERT = 'a',
                      POLICY_UPDATE = 'w',
                      POLICY_DELETE = 'd',
};

enum policy_clause { POLICY_USING, POLICY_WITH_CHECK, POLICY_CLAUSE_COUNT };

struct policy_def {
    struct policy_def *next;
    struct object_id id, table;
    const char *name;
    enum policy_command command;
    bool is_permissive;
    struct role_set roles; /* ROLE_PUBLIC: all */
    /* Each is a stored query "SELECT FROM table WHERE condition" (sql/bind/stored.h), or
     * NULL. */
    const char *conditions[POLICY_CLAUSE_COUNT];
};

/* NULL: the table has none of that name. */
const struct policy_def *policy_by_name(const struct table_def *table, const char *name);
/* 42710 if the table has a policy of that name, else 42704. */
enum status policy_refuse_name(struct sql_context *cx, const char *name,
                               const struct table_def *table);
/* Do the table's policies restrict the role? */
MUST_CHECK enum status policies_apply(struct sql_context *cx, uint32_t role,
                                      const struct table_def *table, bool *apply_out);

/* Adds the policy (id 0) or replaces it. `needs`: struct column_need; NULL: they stay. */
MUST_CHECK enum status catalog_put_policy(struct sql_context *cx,
                                          const struct policy_def *policy,
                                          const struct buf *needs);
MUST_CHECK enum status catalog_drop_policy(struct sql_context *cx, struct object_id id);
MUST_CHECK enum status catalog_set_row_security(struct sql_context *cx, struct object_id table,
                                                bool enabled, bool forced);
/* Lists, in cx->arena, the policies that read the relation, or that column of it. */
MUST_CHECK enum status catalog_policies_over(struct sql_context *cx, struct object_id relation,
                                             unsigned attribute_no,
                                             struct policy_def **list_out);
/* The same of those that name the role. */
MUST_CHECK enum status catalog_policies_of_role(struct sql_context *cx, uint32_t role,
                                                struct policy_def **list_out);
