/* drop.h: DROP of relations.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct ast_drop;
struct sql_session;
struct sql_sink;

MUST_CHECK enum status ddl__drop_relations(struct sql_session *session,
                                           const struct ast_drop *statement,
                                           struct sql_sink *sink);
