/* farewell.h: connections that the node ends with a last word to the client.
 *
 * Promises: what was written reaches a client that reads, also when the client has sent what
 *           nobody reads any more: closing such a socket at once makes TCP reset the
 *           connection, and the client finds the reset in place of the word (53300, 57P01 ..).
 *           So the node ends its own direction, drops what still comes, and closes when the
 *           client has closed, or after FAREWELL_MS.
 * Does not: send what the stream did not take at once: that client does not read.
 * Thread:   the lane's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"

#define FAREWELL_MS 2000
#define FAREWELLS_MAX 256U /* of a node; descriptors.c leaves room for them */

struct lane;

/* Takes stream. */
void farewell(struct lane *lane, struct stream *stream);
/* The lane has its loop, and nobody drives it. Closes those that are left. */
void farewells_close(struct lane *lane);
