/* metrics_port.h: the port that Prometheus scrapes: plain HTTP without a login, one path.
 *
 * Promises: it answers also while the node has no primary. A port that is taken is logged and
 *           does not keep the node from starting: other exporters use 9100, too.
 * Thread:   whoever opens and closes the node. Requests are served on a thread of its own.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct node;
struct MHD_Daemon;

/* NULL: [metrics] asks for no port, or it cannot be had. */
struct MHD_Daemon *metrics_port_open(struct node *node);
void metrics_port_close(struct MHD_Daemon *daemon); /* NULL is fine */
