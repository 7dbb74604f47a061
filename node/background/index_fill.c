/* index_fill.c: the task that builds the indexes of large tables which the log has created.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"

/* Returns how long the task may sleep. */
static int64_t
fill_in_turn(struct services *services, struct turn *turn)
{
    struct diag diag = {0};
    enum status status = STATUS_OK;
    uint64_t position = store_applied_index(services->store);
    if (store_fill_wanted(services->store)) {
        if (!turn_try(turn)) {
            return TURN_POLL_NS;
        }
        status = store_fill_indexes(services->store,
                                    scheduler_waiter(services->scheduler, TASK_FILL), &diag);
    }
    turn_end(turn, position, status == STATUS_OK ? NULL : &diag);
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        log_warning(&services->log, "storage", "building an index is put off: %s",
                    diag.message);
    }
    return status == STATUS_OK && store_fill_wanted(services->store) ? 0 : JOB_SECOND_NS;
}

void
jobs_fill_run(struct jobs *jobs)
{
    struct turn turn = {.jobs = jobs, .kind = TURN_FILL};
    int64_t sleep_ns = 0;
    while (scheduler_sleep(jobs->services->scheduler, TASK_FILL, sleep_ns)) {
        sleep_ns = fill_in_turn(jobs->services, &turn);
    }
    turn_end(&turn, 0, NULL);
}
