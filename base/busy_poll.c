/* busy_poll.c: the rules of busy_poll.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/busy_poll.h"
#include "base/macros.h"

/* Polling goes on while one wait in three is short: the waits of a lane alternate between its
 * client, which answers at once, and the disk. */
#define CREDIT_FOR_SHORT_WAIT 2
#define CREDIT_MAX 8

/* A loop that serves many clients in each turn pays one wake-up for all of them already. */
#define LONG_TURN_NS 200000
#define CREDIT_AFTER_LONG_TURN (-16)

/* Several clients that commit are as fast as the log, and polls only cost them processor time.
 * Few of their turns show it, because a poll catches each client alone: one in a hundred is
 * enough. */
#define CREDIT_AFTER_SHARED_COMMIT (-256)

/* A poll that ends this much too late has given a time slice to another thread. A sleeping loop
 * would have preempted that thread when its event came. That happens now and then on any
 * machine; only overruns that follow each other closely show that no processor is free. */
#define OVERRUN_NS 1000000
#define PROBATION_POLLS 16
#define PAUSE_FACTOR 100
#define PAUSE_NS_MAX 10000000000 /* for a process that was stopped during a poll */

bool
busy_poll_pays(const struct busy_poll *poll, int64_t now_ns)
{
    return poll->credit > 0 && now_ns >= poll->paused_until_ns;
}

void
busy_poll_polled(struct busy_poll *poll, int64_t begin_ns, int64_t end_ns)
{
    int64_t polled_ns = end_ns - begin_ns;
    if (polled_ns <= poll->limit_ns + OVERRUN_NS) {
        poll->probation = MAX(poll->probation - 1, 0);
        return;
    }
    if (poll->probation > 0) {
        poll->paused_until_ns = end_ns + MIN(PAUSE_FACTOR * polled_ns, PAUSE_NS_MAX);
    }
    poll->probation = PROBATION_POLLS;
}

void
busy_poll_waited(struct busy_poll *poll, int64_t waited_ns)
{
    if (waited_ns < poll->limit_ns) {
        poll->credit = MIN(poll->credit + CREDIT_FOR_SHORT_WAIT, CREDIT_MAX);
    } else if (poll->credit > 0) {
        poll->credit--;
    }
}

void
busy_poll_worked(struct busy_poll *poll, int64_t worked_ns)
{
    if (worked_ns > LONG_TURN_NS) {
        poll->credit = MIN(poll->credit, CREDIT_AFTER_LONG_TURN);
    }
}

void
busy_poll_committed(struct busy_poll *poll, unsigned client_count)
{
    if (client_count > 1) {
        poll->credit = CREDIT_AFTER_SHARED_COMMIT;
    }
}
