/* rights.h: the rights that a session keeps after a REVOKE: its login, its roles and its
 * settings that need a superuser.
 *
 * Promises: such a right is confirmed only by a node that has seen every REVOKE. Until then no
 *           primary runs a statement under it without checking it. A router's session on the
 *           primary has no other rights, so a router may rely on what that session accepts.
 * Owns:     nothing; what is unconfirmed is part of the session.
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/settings/settings.h"
#include "sql/sql.h"

struct role;
struct role_setting;

/* The present snapshot has allowed a right. For a router's session this asks the voters if it
 * may miss a REVOKE, and fails with STATUS_NOT_LEADER. Other sessions go on. */
MUST_CHECK enum status rights_vouch(struct sql_context *cx);
/* Is a right that this node allows now unconfirmed? Never in a router's session. */
bool rights_are_in_doubt(struct sql_session *session);
/* As catalog_check_login(), for an earlier login as that role, whatever its name is by now. A
 * dropped one will do if the login `is_admitted`: it has only the rights of PUBLIC. */
MUST_CHECK enum status rights_check_login_again(struct sql_session *session, uint32_t role_id,
                                                bool is_admitted, struct role *role_out);
/* Before a statement. On a primary, 28000 or 42501: an unconfirmed right has been revoked. */
MUST_CHECK enum status rights_check_unconfirmed(struct sql_session *session, struct diag *diag);

/* ---- identity.c ---- */
/* 42501: `user` may not take the role on by SET ROLE or SET SESSION AUTHORIZATION. */
MUST_CHECK enum status session__require_assumable(struct sql_context *cx, enum setting_id id,
                                                  uint32_t user, const struct role *role);
/* What is stored for the session's login. A later list wins. */
#define STORED_LISTS 4
MUST_CHECK enum status session__stored_settings(struct sql_session *session,
                                                struct role_setting *lists_out[STORED_LISTS]);
