/* login.h: what node asks about a role before it opens a session for a client.
 *
 * Promises: answers come from the catalogs as this node has applied them, on replicas too.
 * Does not: check passwords or count connections. The caller authenticates the client, and
 *           then calls sql_session_open() with the role's name. Another role may have got that
 *           name meanwhile, which sql_login_role() shows.
 * Thread:   any that may block; waits go through `waiter`.
 * Fails:    57P03 before sql_engine_ready(). An unknown role or database is no failure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/roles/md5_password.h"
#include "sql/roles/verifier.h"
#include "sql/sql.h"

struct sql_login {
    bool role_exists, can_login, is_superuser;
    bool password_expired;            /* VALID UNTIL has passed */
    char verifier[VERIFIER_TEXT_MAX]; /* SCRAM or MD5; "": the role has no password */
    uint32_t role_id;
    int32_t role_connection_limit; /* -1: none */
    bool database_exists;
    int32_t database_connection_limit; /* -1: none */
};

MUST_CHECK enum status sql_login_find(struct sql_engine *engine, struct waiter *waiter,
                                      const char *role, const char *database,
                                      struct sql_login *login_out, struct diag *diag);
/* Fails as the opening of a session would: 28000, 3D000, 55000, or 42501 without CONNECT. */
MUST_CHECK enum status sql_login_check(struct sql_engine *engine, struct waiter *waiter,
                                       const char *role, const char *database,
                                       struct diag *diag);
/* Is `role` the same as `group`, or a direct or indirect member of it? As in pg_hba.conf, being
 * a superuser does not count. */
MUST_CHECK enum status sql_login_is_member(struct sql_engine *engine, struct waiter *waiter,
                                           const char *role, const char *group,
                                           bool *is_member_out, struct diag *diag);
