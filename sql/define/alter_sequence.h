/* alter_sequence.h: ALTER SEQUENCE, which ALTER TABLE uses for identity columns.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct ast_create_sequence;
struct sql_session;
struct table_def;

/* Applies the options of ALTER SEQUENCE. */
MUST_CHECK enum status ddl__change_sequence(struct sql_session *session,
                                            const struct ast_create_sequence *ast,
                                            const struct table_def *sequence);
