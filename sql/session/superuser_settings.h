/* superuser_settings.h: for this folder. A router uses the functions of sql/sql_move.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "sql/sql.h"

/* The login has taken its stored settings. If none is a superuser's, none is to confirm. */
void superuser_settings_end_login(struct sql_session *session);
/* Takes a record of sql_share_superuser_settings(), behind its first byte. */
MUST_CHECK enum status superuser_settings_apply(struct sql_session *session,
                                                struct reader *record, struct diag *diag);
