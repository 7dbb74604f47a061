/* notice.h: messages to the client that are not errors.
 *
 * Promises: a notice is sent only if client_min_messages allows its severity. INFO is always
 *           sent. With a NULL sink the notice is dropped. One that the client's encoding
 *           cannot hold is not sent, and fails its statement (session_check_notices()).
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"
#include "sql/types/encoding_map.h"

struct notice {
    const char *severity, *sqlstate;
    const char *detail; /* NULL: none */
};

/* The character for which a notice of the running statement was not sent. */
struct unsent_notice {
    uint8_t character[ENCODING_STORED_BYTES_MAX], size; /* 0: there is none */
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
/* Fails with 22P05, once, if a notice was not sent. */
MUST_CHECK enum status session_check_notices(struct sql_session *session, struct diag *diag);
/* Writes the message to the node's log if log_min_messages asks for its severity. */
void session_log_notice(struct sql_session *session, const char *severity,
                        const struct diag *diag);
