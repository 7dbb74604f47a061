/* checkpoint_wait.c: statements and backups that wait for a checkpoint. See checkpointer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/background/checkpointer_internal.h"
#include "node/services/held_files.h"

/* On the stack of the thread that waits; guarded by the lists' mutex. */
struct request {
    struct list link;
    struct waiter *waiter;
    struct checkpoint_watch *watch; /* NULL: none */
    bool is_done;
    enum status status;
    struct diag diag;
};

bool
checkpoint_waits_begin(struct checkpoint_waits *waits)
{
    mutex_lock(&waits->mu);
    list_move_all(&waits->served, &waits->asking);
    bool is_wanted = !list_empty(&waits->served);
    mutex_unlock(&waits->mu);
    return is_wanted;
}

void
checkpoint_waits_end(struct checkpointer *checkpointer, enum status status,
                     const struct diag *diag)
{
    struct checkpoint_waits *waits = &checkpointer->waits;
    mutex_lock(&waits->mu);
    waiter_reset_cancel(scheduler_waiter(checkpointer->services->scheduler, TASK_CHECKPOINT));
    LIST_EACH(it, &waits->served)
    {
        struct request *request = LIST_ITEM(it, struct request, link);
        list_remove(&request->link);
        request->is_done = true;
        request->status = status;
        request->diag = *diag;
        waiter_wake(request->waiter);
    }
    mutex_unlock(&waits->mu);
}

/* STATUS_TIMEOUT: the watch says that the request leaves. */
static enum status
sleep_once(struct checkpointer *checkpointer, const struct request *request)
{
    const struct checkpoint_watch *watch = request->watch;
    if (watch == NULL) {
        return waiter_wait(request->waiter, WAIT_FOREVER);
    }
    enum status status =
        waiter_wait(request->waiter,
                    clock_monotonic_ns(checkpointer->services->env.clock) + watch->every_ns);
    return status == STATUS_TIMEOUT && !watch->leaves(watch->arg) ? STATUS_OK : status;
}

/* The request is in no list afterwards. */
static enum status
await(struct checkpointer *checkpointer, struct request *request)
{
    struct checkpoint_waits *waits = &checkpointer->waits;
    enum status status = STATUS_OK;
    mutex_lock(&waits->mu);
    while (status == STATUS_OK && !request->is_done) {
        mutex_unlock(&waits->mu);
        status = sleep_once(checkpointer, request);
        mutex_lock(&waits->mu);
    }
    bool was_wanted = !list_empty(&waits->served);
    list_remove(&request->link);
    if (was_wanted && list_empty(&waits->served)) {
        waiter_cancel(scheduler_waiter(checkpointer->services->scheduler, TASK_CHECKPOINT));
    }
    mutex_unlock(&waits->mu);
    return status;
}

enum status
checkpoint_wait(struct checkpointer *checkpointer, struct waiter *waiter, struct diag *diag)
{
    return checkpoint_wait_watching(checkpointer, waiter, NULL, diag);
}

enum status
checkpoint_wait_watching(struct checkpointer *checkpointer, struct waiter *waiter,
                         struct checkpoint_watch *watch, struct diag *diag)
{
    struct checkpoint_waits *waits = &checkpointer->waits;
    struct request request = {.waiter = waiter, .watch = watch};
    if (!scheduler_has_task(checkpointer->services->scheduler, TASK_CHECKPOINT)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the node is being repaired");
    }
    TRY(held_files_refuse_checkpoint(checkpointer->services, diag));
    TRY(waiter_leave_lane(waiter, diag));
    list_init(&request.link);
    waiter_arm(waiter);
    mutex_lock(&waits->mu);
    list_push_back(&waits->asking, &request.link);
    mutex_unlock(&waits->mu);
    scheduler_wake(checkpointer->services->scheduler, TASK_CHECKPOINT);
    enum status status = await(checkpointer, &request);
    if (watch != NULL) {
        watch->has_left = status == STATUS_TIMEOUT && !request.is_done;
    }
    if (status != STATUS_OK && status != STATUS_TIMEOUT) {
        return waiter_report_cancel(waiter, diag);
    }
    if (request.status != STATUS_OK) {
        *diag = request.diag;
    }
    return request.status;
}
