/* rest.h: a node's HTTP server; HTTPS if the node has TLS.
 * Thread: whoever opens, reloads and closes the node, one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct node;

/* Listens, and writes operator.json. Callers wait until rest_start(). A node does this before
 * it listens for SQL: a tool that has reached it by SQL then finds REST, too. */
MUST_CHECK enum status rest_open(struct node *node, struct diag *diag);
MUST_CHECK enum status rest_start(struct node *node, struct diag *diag);
/* Also after one of the two has failed. */
void rest_stop(struct node *node);
/* Reads the certificate again, for new connections. A failure changes nothing. */
MUST_CHECK enum status rest_reload(struct node *node, struct diag *diag);
