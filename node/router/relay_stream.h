/* relay_stream.h: moves bytes between the link's stream and the router's `in` and `out`.
 *
 * Promises: a stream that fails breaks the link, and wakes the client's runner.
 * Thread:   the client's lane.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/router/relay_internal.h"

#define HEADER_BYTES 5U                 /* of a message: type and length */
#define IN_BYTES_MAX ((size_t)1 << 20)  /* of answers, not taken yet, but for one message */
#define OUT_BYTES_MAX ((size_t)1 << 20) /* of a COPY's data, not taken yet */

/* The argument of these is the relay. */
void relay__write(void *arg); /* `out` has more */
void relay__read(void *arg);  /* `in` has room again */
void relay__stream_ready(void *arg, struct stream *stream, unsigned ready);
