/* superuser_settings.h: the settings that only a superuser may change, in the two sessions of a
 * router's client. It is for this folder; a router uses the functions of sql/sql_move.h.
 *
 * Promises: both sessions have the same values, whichever role is in effect by then. A value
 *           whose right only a replica has checked is checked again on the primary.
 * Owns:     nothing; the values are part of the session.
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "sql/sql.h"

/* The login has taken its stored settings. If none is a superuser's, none is to confirm. */
void superuser_settings_end_login(struct sql_session *session);
/* One of them is about to be set on a replica. 42501: the routine that does so needs a right
 * that has been revoked. */
MUST_CHECK enum status superuser_settings_note_set(struct sql_context *cx);
/* 42501: a value in effect is not stored for the login, whose user cannot become a
 * superuser. */
MUST_CHECK enum status superuser_settings_check_own(struct sql_session *session);
/* Takes a record of sql_share_superuser_settings(), behind its first byte. */
MUST_CHECK enum status superuser_settings_apply(struct sql_session *session,
                                                struct reader *record, struct diag *diag);
