/* certificate.h: the node's certificate: loading, renewal, expiry and revocation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tls.h"
#include "node/settings.h"

struct node;

/* Gives NULL if TLS is not enabled. The result borrows the texts of the settings. */
MUST_CHECK enum status certificate_open(const struct settings *settings, struct tls **tls_out,
                                        struct diag *diag);
/* Reads the files again and logs the outcome. */
MUST_CHECK enum status certificate_reload(struct node *node, struct diag *diag);
/* Is that moment, in seconds since 1970, 30 days away at most? */
bool certificate_expires_soon(const struct node *node, int64_t expiry_s);
/* True: the client has shown a certificate that expires soon. */
bool certificate_warns_user(const struct node *node, struct stream *stream, const char *user,
                            struct diag *warning_out);
/* Why other members would refuse the node's certificate now; NULL: they would not. */
const char *certificate_objection(const struct node *node);
/* For an error of a node that reaches no primary. If its own certificate has expired or is
 * revoked, detail and hint of `diag` say so, unless they are set already. */
void certificate_explain_isolation(const struct node *node, struct diag *diag);
/* Upkeep thread: warns daily during the last 30 days of the certificate, and afterwards. While
 * it is not valid, the node tells the other members so. */
void certificate_watch(struct node *node);
