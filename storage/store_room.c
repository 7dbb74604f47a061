/* store_room.c: see store_room.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_room.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/thread.h"
#include "storage/page/pages_need.h"
#include "storage/store_shared.h"

#define ROOM_BYTES_MIN ((uint64_t)2 << 20) /* counts as none, but lets a small DELETE pass */
/* A free slot that counts as allocated may be a hole, after a restart or a failed write. */
#define IDLE_BYTES_MAX (2 * ROOM_BYTES_MIN)
#define WAIT_NEED 2
#define POLL_NS ((int64_t)5 * 1000 * 1000)

struct volume *
store_volume(struct store *store)
{
    return pages_data_volume(store->pages);
}

enum status
store__check_growth(struct store *store, struct diag *diag)
{
    if (LIKELY(!volume_refuses_growth(store_volume(store)))) {
        return STATUS_OK;
    }
    enum status status =
        diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL, "the disk is nearly full");
    diag_hint(diag, "Free disk space, or DELETE, TRUNCATE or DROP what is not needed; reads go "
                    "on.");
    return status;
}

void
store_set_room(struct store *store, uint64_t free_bytes)
{
    uint64_t idle_bytes = pages_idle_bytes(store->pages);
    uint64_t room = MIN(free_bytes, UINT64_MAX / 2) + MIN(idle_bytes, IDLE_BYTES_MAX);
    atomic_store(&store->room_bytes, MAX(room, ROOM_BYTES_MIN));
}

/* Written pages have left the room already, so half of it is needed when
 * written + dirty = (room + written) / 2. */
double
store_room_need(struct store *store)
{
    uint64_t room = atomic_load(&store->room_bytes);
    if (room == 0) {
        return 0;
    }
    struct pages_backlog backlog = pages_backlog(store->pages);
    return WAIT_NEED * (double)(backlog.written_bytes + 2 * backlog.dirty_bytes) / (double)room;
}

/* Once checkpoints fail, a wait would not end. */
static bool
must_wait(struct store *store)
{
    return UNLIKELY(store_room_need(store) >= WAIT_NEED) &&
           !atomic_load(&store->checkpoint_failed);
}

static enum status
refuse(struct diag *diag)
{
    enum status status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                                   "the disk has no room for more changed pages");
    diag_hint(diag, "Free disk space, drop snapshots, or TRUNCATE or DROP what is not needed.");
    return status;
}

enum status
store_check_room(struct store *store, struct diag *diag)
{
    return atomic_load(&store->room_bytes) == ROOM_BYTES_MIN ? refuse(diag) : STATUS_OK;
}

enum status
store_await_room(struct store *store, struct waiter *waiter, struct diag *diag)
{
    while (waiter != NULL && UNLIKELY(store_room_need(store) >= WAIT_NEED)) {
        TRY(atomic_load(&store->checkpoint_failed) ? refuse(diag)
                                                   : store_check_room(store, diag));
        waiter_arm(waiter);
        enum status status =
            waiter_wait(waiter, clock_monotonic_ns(store->env->clock) + POLL_NS);
        if (status != STATUS_OK && status != STATUS_TIMEOUT) {
            return status == STATUS_CANCELLED ? waiter_report_cancel(waiter, diag)
                                              : refuse(diag);
        }
    }
    return STATUS_OK;
}

void
store_pause_for_room(struct store *store, int64_t *patience_ns_io)
{
    while (must_wait(store) && *patience_ns_io > 0) {
        thread_sleep_us(POLL_NS / 1000);
        *patience_ns_io -= POLL_NS;
    }
}

enum status
store_check_growth_of(struct txn *txn, struct object_id table, struct diag *diag)
{
    if (table.v < CATALOG_OBJECT_ID_END) { /* the thread of the checkpoints writes them, too */
        return txn_may_use_reserve(txn) ? STATUS_OK : store__check_growth(txn_store(txn), diag);
    }
    TRY(store__check_growth(txn_store(txn), diag));
    return store_await_room(txn_store(txn), txn_waiter(txn), diag);
}
