/* foreign.h: what other statements need of define/foreign.c.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/foreign.h"
#include "sql/define/define.h"

/* One transaction at a time changes wrappers, servers and mappings. Afterwards the snapshot
 * shows all earlier changes; 40001 under REPEATABLE READ if it may not. */
MUST_CHECK enum status foreign__lock(struct sql_session *session);
/* OWNER TO of a wrapper or a server. `role` is as in ast_role.h. */
MUST_CHECK enum status foreign__change_owner(struct sql_context *cx, uint32_t id,
                                             const char *role);
