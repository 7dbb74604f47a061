/* notice.h: messages to the client that are not errors.
 *
 * Promises: a notice is sent only if client_min_messages allows its severity. INFO is always
 *           sent. With a NULL sink the notice is dropped.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

struct notice {
    const char *severity, *sqlstate;
    const char *detail; /* NULL: none */
};

/* Returns the sink of the running statement, borrowed until that statement ends; or NULL. */
struct sql_sink *session_sink(const struct sql_session *session);

void session_notice(struct sql_session *session, struct sql_sink *sink, const char *severity,
                    const char *sqlstate, const char *format, ...) PRINTF_LIKE(5, 6);
void session_notice_detail(struct sql_session *session, struct sql_sink *sink,
                           const struct notice *notice, const char *format, ...)
    PRINTF_LIKE(4, 5);
/* Sends a complete message. The severity may also be DEBUG, LOG or INFO. */
void session_send_notice(struct sql_session *session, struct sql_sink *sink,
                         const char *severity, const struct diag *diag);
