/* procedure.h: procedures in SQL. CALL always runs on the primary, so a body may write.
 *
 * Promises: the statements of a body run in the caller's transaction, one after another. Each
 *           sees what the earlier ones did, and is planned at each call.
 * Thread:   the session's.
 * See:      ADR 0075.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/user_function.h"

struct sql_session;

/* Plans the body without running it. 0A000 for a statement that is no query. */
MUST_CHECK enum status procedure__check(struct sql_session *session,
                                        const struct user_function *procedure);
