/* tls_carrier.h: a process that keeps TLS connections open when the server is replaced.
 *
 * OpenSSL cannot pass the state of a connection to another program. So a fork of the old server
 * keeps it, and copies the plain bytes to and from a socket pair that the new server inherits.
 *
 * Promises: bytes and the end of each direction pass unchanged. Revoked certificates are still
 *           heeded. The process ends with its last connection, or seconds after the server.
 * Thread:   the one that closes the node, when no other one works for it any more.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/net.h"
#include "base/tls.h"

struct tls_carrier {
    struct list pipes;
};

void tls_carrier_init(struct tls_carrier *carrier);
/* Takes `secure`, to which `unsent` is written first. Returns the server's end of the socket
 * pair, or -1. With `marks_refusal`, a failure of TLS arrives there as a stray byte, by which a
 * router knows that its primary has crashed. */
int tls_carrier_add(struct tls_carrier *carrier, struct stream *secure, struct slice unsent,
                    bool marks_refusal);
/* Starts the process if there is anything to carry. That process closes the `foreign_fds`, an
 * array of int. The caller must not use the streams again, nor close them. False: errno says
 * why there is no such process. */
bool tls_carrier_start(struct tls_carrier *carrier, struct tls *tls, struct slice foreign_fds);
