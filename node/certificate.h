/* certificate.h: the node's certificate as [tls] configures it: loading, renewal, expiry.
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
/* True: the client has shown a certificate of `user` that expires within 30 days. */
bool certificate_warns_user(const struct node *node, struct stream *stream, const char *user,
                            struct diag *warning_out);
/* Upkeep thread: warns daily during the last 30 days of the certificate, and afterwards. */
void certificate_watch(struct node *node);
