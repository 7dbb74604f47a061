/* role_setting.h: settings that ALTER ROLE, ALTER DATABASE and ALTER SYSTEM store.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/parse/parse.h"
#include "sql/sql.h"

/* Checks the privileges and the value, and stores the setting for later logins. */
MUST_CHECK enum status roles_store_setting(struct sql_session *session,
                                           const struct ast_role_setting *ast);
