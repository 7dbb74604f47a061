/* certificate.h: the node's certificate: loading, renewal, expiry and revocation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tls.h"
#include "node/config/settings.h"

struct certificate;
struct services;

/* For the watch over its expiry. */
struct certificate *certificate_new(struct services *services);

/* Gives NULL if TLS is not enabled. The result borrows the texts of the settings. */
MUST_CHECK enum status certificate_open(const struct settings *settings, struct tls **tls_out,
                                        struct diag *diag);
/* Is that moment, in seconds since 1970, 30 days away at most? */
bool certificate_expires_soon(const struct services *services, int64_t expiry_s);
/* True: the client has shown a certificate that expires soon. */
bool certificate_warns_user(const struct services *services, struct stream *stream,
                            const char *user, struct diag *warning_out);
/* Why other members would refuse the node's certificate now; NULL: they would not. */
const char *certificate_objection(const struct services *services);
/* For an error of a node that reaches no primary. If its own certificate has expired or is
 * revoked, detail and hint of `diag` say so, unless they are set already. */
void certificate_explain_objection(const struct services *services, struct diag *diag);
