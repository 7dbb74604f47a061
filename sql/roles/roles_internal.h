/* roles_internal.h: what the statements about roles share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/roles.h"
#include "sql/session/session_internal.h"

/* Serializes changes of roles until the transaction ends. */
MUST_CHECK enum status roles__lock(struct sql_session *session);
/* `name` NULL: the session's role. 42704 if there is no such role. */
MUST_CHECK enum status roles__find(struct sql_session *session, const char *name,
                                   struct role *role_out);
MUST_CHECK enum status roles__change_members(struct sql_session *session,
                                             const struct ast_grant_role *change,
                                             struct sql_sink *sink);
/* Applies the options that are attributes to `role`, without storing it. */
MUST_CHECK enum status roles__read_attributes(struct sql_session *session,
                                              const struct ast_role *ast, struct sql_sink *sink,
                                              struct role *role);
/* NULL: the statement does not have that option. */
const struct ast_role_option *roles__option(const struct ast_role *ast, const char *name);
