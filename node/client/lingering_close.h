/* lingering_close.h: closes a connection so that the client still gets the last message.
 *
 * Closing a socket that has unread input makes TCP reset the connection, and the client then
 * finds the reset in place of the error (53300 or 57P01, for example). So the node shuts down
 * its own direction, discards further input, and closes when the client has closed, or after
 * LINGER_MS.
 *
 * Does not: send what the stream did not take at once, because that client does not read.
 * Thread:   the lane's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"

#define LINGER_MS 2000
#define LINGERING_MAX 256U /* of a node; descriptors.c leaves room for them */

struct lane;

/* Takes stream. */
void lingering_close(struct lane *lane, struct stream *stream);
/* The lane has its loop, and nobody drives it. Closes those that are left. */
void lingering_close_all(struct lane *lane);
