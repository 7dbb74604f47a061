/* crash_loop.h: a node that crashes again and again tells so (TROUBLE_CRASHES).
 *
 * The file run/crashes exists while the node runs, so a start that finds it follows a crash. It
 * has the number of crashes since the node last stopped in order or ran for a minute. No wall
 * clock is involved. A file that cannot be read or written only costs the warning.
 * Thread: the one that opens and stops the node; crash_loop_watch() runs in between.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct crash_loop;
struct services;

struct crash_loop *crash_loop_new(struct services *services);
/* After the cluster is opened. */
void crash_loop_open(struct crash_loop *loop);
/* The node has stopped in order. */
void crash_loop_close(struct crash_loop *loop);
