/* connect_attempt.h: one attempt to log in through libpq, and why it failed.
 *
 * Promises: the cause follows from the SQLSTATE and the routine of the server's error and from
 *           how far the attempt came, and never from the words of a message. Each address and
 *           host has ATTEMPT_TIMEOUT_MS.
 * Thread:   any; it blocks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cli/connect.h"

#define ATTEMPT_TIMEOUT_MS 5000

enum attempt_cause {
    ATTEMPT_NO_SERVER, /* nothing answers in time, or not in PostgreSQL's protocol */
    ATTEMPT_UNKNOWN_HOST,
    ATTEMPT_REFUSED,
    ATTEMPT_TLS,
    ATTEMPT_PASSWORD,
    ATTEMPT_ROLE,
    ATTEMPT_CERTIFICATE,
    ATTEMPT_NOT_ADMITTED, /* the server does not say whether for the role or the certificate */
    ATTEMPT_DATABASE,
    ATTEMPT_FULL,
    ATTEMPT_CONNECTION_LIMIT, /* of the role or the database */
    ATTEMPT_NOT_READY,
    ATTEMPT_OUT_OF_SERVICE, /* the node names a better step than waiting */
    ATTEMPT_OTHER_ERROR
};

struct attempt_failure {
    enum attempt_cause cause;
    bool has_hint;      /* of the server, in the message */
    char message[4096]; /* as libpq words it by default */
};

/* `hosts` and `ports` may be lists, as for libpq. NULL: see *failure_out. */
PGconn *connect_attempt(const char *hosts, const char *ports,
                        const struct connect_options *options,
                        struct attempt_failure *failure_out);
