/* busy_poll.h: decides whether an event loop polls for a moment before it sleeps.
 *
 * To wake a sleeping thread costs the waker and the sleeper more than a short statement does. A
 * loop whose events follow each other closely therefore polls for the next one first, and
 * yields the processor between two looks.
 *
 * Promises: a loop whose waits or turns are long does not poll, nor does one with several
 *           clients that commit. On a machine without a free processor, where a yield loses a
 *           whole time slice, polls take about 1 % of the time.
 * Does not: read a clock or poll; the caller does both and reports the times.
 * Thread:   the one that drives the loop.
 * See:      docs/adr/0046-lanes-poll-before-they-sleep.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* All zero is a loop that never polls. */
struct busy_poll {
    int64_t limit_ns;        /* the length of one poll; the owner sets it */
    int64_t paused_until_ns; /* a poll has lost the processor for long */
    int probation;           /* polls during which another overrun begins a pause */
    int credit;              /* rises with short waits and falls with long ones */
};

/* Whether the wait that begins now should begin with a poll. */
bool busy_poll_pays(const struct busy_poll *poll, int64_t now_ns);

/* Reports a poll, whether it found an event or not. */
void busy_poll_polled(struct busy_poll *poll, int64_t begin_ns, int64_t end_ns);

/* Reports the length of a whole wait: its poll, if it had one, and its sleep. */
void busy_poll_waited(struct busy_poll *poll, int64_t waited_ns);

/* Reports the time between two waits. */
void busy_poll_worked(struct busy_poll *poll, int64_t worked_ns);

/* Reports that a commit is answered, in a turn that serves `client_count` clients. */
void busy_poll_committed(struct busy_poll *poll, unsigned client_count);
