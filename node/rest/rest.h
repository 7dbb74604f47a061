/* rest.h: a node's HTTP server; HTTPS if the node has TLS.
 * Thread: whoever opens, reloads and closes the node, one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct node;

MUST_CHECK enum status rest_start(struct node *node, struct diag *diag);
void rest_stop(struct node *node);
/* Reads the certificate again, for new connections. A failure changes nothing. */
MUST_CHECK enum status rest_reload(struct node *node, struct diag *diag);
