/* past.c: reading a named snapshot.
 *
 * The pinned root is opened as a second store, with a small buffer pool of its own, whose
 * visible CSN is the snapshot's position. Scans and catalogs read it like any store. Readers of
 * one snapshot share that store, and it is closed when it has been idle for a while.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/memory.h"
#include "storage/snapshot/snapshot_internal.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define IDLE_NS_MAX ((int64_t)30 * 1000 * 1000 * 1000)
#define OPEN_MAX 32U /* bounds the memory of their buffer pools */

/* Guarded by snapshots.mu of the present store. */
struct past {
    struct list link;
    struct store *present;
    struct object_id snapshot;
    struct store *store; /* NULL: no reader has opened it yet */
    unsigned reader_count;
    int64_t used_ns;
};

void
snapshots_init(struct store *store)
{
    mutex_init(&store->snapshots.mu, LOCK_RANK_SNAPSHOTS);
    list_init(&store->snapshots.pasts);
}

static void
close_all(struct list *pasts)
{
    LIST_EACH(it, pasts)
    {
        struct past *past = LIST_ITEM(it, struct past, link);
        ASSERT(past->reader_count == 0);
        list_remove(&past->link);
        store_close(past->store);
        free(past);
    }
}

void
snapshots_deinit(struct store *store)
{
    close_all(&store->snapshots.pasts);
    mutex_deinit(&store->snapshots.mu);
}

void
snapshots__close_unused(struct store *store)
{
    struct list unused;
    int64_t now_ns = clock_monotonic_ns(store->env->clock);
    list_init(&unused);
    mutex_lock(&store->snapshots.mu);
    LIST_EACH(it, &store->snapshots.pasts)
    {
        struct past *past = LIST_ITEM(it, struct past, link);
        if (past->reader_count == 0 && (now_ns - past->used_ns > IDLE_NS_MAX ||
                                        !named_snapshot_exists(store, past->snapshot))) {
            list_remove(&past->link);
            list_push_back(&unused, &past->link);
        }
    }
    mutex_unlock(&store->snapshots.mu);
    close_all(&unused);
}

static struct past *
find_past(struct store *store, struct object_id id)
{
    ASSERT(mutex_held(&store->snapshots.mu));
    LIST_EACH(it, &store->snapshots.pasts)
    {
        struct past *past = LIST_ITEM(it, struct past, link);
        if (past->snapshot.v == id.v) {
            return past;
        }
    }
    return NULL;
}

bool
snapshots__is_open(struct store *store, struct object_id id)
{
    mutex_lock(&store->snapshots.mu);
    bool is_open = find_past(store, id) != NULL;
    mutex_unlock(&store->snapshots.mu);
    return is_open;
}

/* Is there room for one more? To make room, the one that is idle longest moves to `unused`. */
static bool
make_room(struct store *store, struct list *unused)
{
    struct past *idlest = NULL;
    unsigned count = 0;
    LIST_EACH(it, &store->snapshots.pasts)
    {
        struct past *past = LIST_ITEM(it, struct past, link);
        count++;
        if (past->reader_count == 0 && (idlest == NULL || past->used_ns < idlest->used_ns)) {
            idlest = past;
        }
    }
    if (count == OPEN_MAX && idlest != NULL) {
        list_remove(&idlest->link);
        list_push_back(unused, &idlest->link);
        count--;
    }
    return count < OPEN_MAX;
}

/* NULL: too many are being read. *opened_out: its store, or NULL. */
static struct past *
acquire(struct store *store, struct object_id id, struct store **opened_out)
{
    struct list unused;
    list_init(&unused);
    mutex_lock(&store->snapshots.mu);
    struct past *past = find_past(store, id);
    if (past == NULL && make_room(store, &unused)) {
        past = calloc(1, sizeof(*past));
        ASSERT(past != NULL);
        *past = (struct past){.present = store, .snapshot = id};
        list_init(&past->link);
        list_push_back(&store->snapshots.pasts, &past->link);
    }
    if (past != NULL) {
        past->reader_count++;
        *opened_out = past->store;
    }
    mutex_unlock(&store->snapshots.mu);
    close_all(&unused);
    return past;
}

static void
release(struct past *past)
{
    struct store *store = past->present;
    int64_t now_ns = clock_monotonic_ns(store->env->clock);
    mutex_lock(&store->snapshots.mu);
    past->used_ns = now_ns;
    past->reader_count--;
    mutex_unlock(&store->snapshots.mu);
}

static enum status
refuse_lacking(const struct named_snapshot *snapshot, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "this node does not have the pages of snapshot \"%s\"", snapshot->name);
    diag_detail(diag, "Its data directory was copied, restored or damaged after the snapshot "
                      "was created.");
    diag_hint(diag, "v$snapshots names the nodes that have them. Make one of those the primary "
                    "with rusty-db-cluster switchover.");
    return STATUS_INVALID;
}

/* Two readers may open it at once: the store of the first stays. */
static enum status
open_store(struct past *past, const struct named_snapshot *snapshot, struct store **opened_out,
           struct diag *diag)
{
    struct store *present = past->present, *mine = NULL;
    uint64_t pin_id = snapshots__pin_id(present, snapshot->id);
    if (pin_id == 0) {
        return refuse_lacking(snapshot, diag);
    }
    TRY(waiter_before_io(diag));
    struct memory_account *account = memory_swap_account(NULL); /* the store is the node's */
    enum status status = store__open_pinned(present, pin_id, &mine, diag);
    if (status == STATUS_OK) {
        atomic_store(&mine->visible_csn, snapshot->position);
        mine->snapshots.self = past;
        mutex_lock(&present->snapshots.mu);
        past->store = past->store != NULL ? past->store : mine;
        *opened_out = past->store;
        mutex_unlock(&present->snapshots.mu);
        store_close(*opened_out == mine ? NULL : mine);
    }
    UNUSED(memory_swap_account(account));
    return status;
}

static enum status
begin_reader(struct past *past, struct store *opened, const struct named_snapshot *snapshot,
             struct waiter *waiter, struct txn **past_out, struct diag *diag)
{
    if (!named_snapshot_exists(past->present, snapshot->id)) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  snapshot->position == 0 ? "snapshot \"%s\" is not committed yet"
                                          : "snapshot \"%s\" was dropped",
                  snapshot->name);
        return STATUS_NOT_FOUND;
    }
    TRY(opened != NULL ? STATUS_OK : open_store(past, snapshot, &opened, diag));
    struct txn_options options = {
        .isolation = ISOLATION_REPEATABLE_READ, .read_only = true, .waiter = waiter};
    TRY(txn_begin(opened, &options, past_out, diag));
    txn_take_snapshot(*past_out);
    return STATUS_OK;
}

enum status
named_snapshot_begin(struct txn *present, const struct named_snapshot *snapshot,
                     struct txn **past_out, struct diag *diag)
{
    struct store *opened = NULL;
    struct past *past = acquire(txn_store(present), snapshot->id, &opened);
    *past_out = NULL;
    if (past == NULL) {
        diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                  "this node reads at most %u snapshots at a time", OPEN_MAX);
        diag_hint(diag,
                  "Name fewer snapshots in the statement, or close cursors that read them.");
        return STATUS_LIMIT;
    }
    enum status status =
        begin_reader(past, opened, snapshot, txn_waiter(present), past_out, diag);
    if (status != STATUS_OK) {
        release(past);
    }
    return status;
}

void
named_snapshot_end(struct txn *past)
{
    if (past != NULL) {
        struct past *shared = txn_store(past)->snapshots.self;
        txn_end_read_only(past);
        release(shared);
    }
}
