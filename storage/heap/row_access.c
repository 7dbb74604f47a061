/* row_access.c: see row_access.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/row_access.h"

#include "base/errors.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/txn/snapshot.h"

void
row_access_begin(struct row_access *access, const struct heap *heap)
{
    access->heap = heap;
    access->awaited_rank = 0;
    access->lock =
        (struct row_request){.txn = access->txn,
                             .only_locks = access->kind == ACCESS_LOCK,
                             .has_waited = access->is_exact, /* in the search for its key */
                             .table = heap->table,
                             .row = access->read.row};
}

static bool
is_read_committed(const struct row_access *access)
{
    return txn_isolation(access->txn) == ISOLATION_READ_COMMITTED;
}

static bool
wrote(const struct row_access *access, const struct version *version)
{
    return (version->flags & VERSION_XMIN_IS_CSN) == 0 &&
           txn_is_mine(access->txn, (struct xid){version->xmin});
}

static enum xid_state
xmin_state(const struct row_access *access, const struct version *version, struct csn *csn_out)
{
    return version_writer_state(access->heap->store, version->xmin,
                                (version->flags & VERSION_XMIN_IS_CSN) != 0, csn_out);
}

/* A version that nobody has ended counts as one whose end was aborted. */
static enum xid_state
xmax_state(const struct row_access *access, const struct version *version, struct csn *csn_out)
{
    return version->xmax == 0
               ? XID_ABORTED
               : version_writer_state(access->heap->store, version->xmax,
                                      (version->flags & VERSION_XMAX_IS_CSN) != 0, csn_out);
}

/* Does the change that ended `version` conflict with the access? */
static bool
end_conflicts(const struct row_access *access, const struct version *version)
{
    return access->mode != ROW_LOCK_KEY_SHARE || version->lock_mode != ROW_LOCK_NO_KEY_UPDATE;
}

/* ---- what has happened since the caller read the row ---- */

bool
row_access_has_read(const struct row_access *access, const struct version *version)
{
    struct csn csn;
    return wrote(access, version) ||
           (xmin_state(access, version, &csn) == XID_COMMITTED &&
            csn.v <= MAX(access->read.csn.v, txn_snapshot_csn(access->txn).v));
}

static void
note_update(struct row_access *access, const struct version *version)
{
    struct csn csn;
    if ((version->flags & VERSION_DELETED) != 0 || !end_conflicts(access, version)) {
        return;
    }
    enum xid_state state = xmax_state(access, version, &csn);
    access->is_superseded |= state == XID_COMMITTED;
    access->writer.v = state == XID_RUNNING ? version->xmax : access->writer.v;
}

enum status
row_access_walk_back(struct row_access *access, struct walk *walk_out, bool *there_out,
                     struct diag *diag)
{
    walk_init(walk_out, access->heap, access->read.row, NULL);
    do {
        TRY(walk_newest(walk_out, there_out, diag));
        if (*there_out) {
            note_update(access, &walk_out->version);
        }
    } while (*there_out && !row_access_has_read(access, &walk_out->version));
    struct csn csn;
    access->is_superseded |= !*there_out;
    access->is_behind_update = *there_out && !end_conflicts(access, &walk_out->version) &&
                               xmax_state(access, &walk_out->version, &csn) != XID_ABORTED;
    return STATUS_OK;
}

/* The newest version alone decides, with two exceptions. KEY SHARE must know whether any update
 * has changed a key, and REPEATABLE READ does not wait for a row that it can no longer get. */
enum status
row_access_prepare(struct row_access *access, const struct version *newest, struct diag *diag)
{
    access->writer.v = 0;
    access->is_superseded = access->is_behind_update = false;
    if ((access->mode != ROW_LOCK_KEY_SHARE && is_read_committed(access)) ||
        row_access_has_read(access, newest)) {
        return STATUS_OK;
    }
    struct walk walk;
    bool there = false;
    enum status status = row_access_walk_back(access, &walk, &there, diag);
    walk_end(&walk);
    return status;
}

/* ---- the verdict, under the latch ---- */

/* For a row that the transaction itself has changed, in `command`. */
static enum verdict
judge_own(const struct row_access *access, uint32_t command)
{
    return command > txn_command_id(access->txn) &&
                   (access->kind != ACCESS_LOCK || access->read.precedes_change)
               ? VERDICT_OVERTAKEN
               : VERDICT_DONE_BEFORE;
}

static bool
passes_updates(const struct row_access *access)
{
    return access->mode == ROW_LOCK_KEY_SHARE && !access->is_superseded;
}

static enum verdict
judge_end(struct row_access *access, const struct version *version)
{
    struct csn csn;
    switch (xmax_state(access, version, &csn)) {
    case XID_ABORTED:
        return VERDICT_OURS;
    case XID_RUNNING:
        if (txn_is_mine(access->txn, (struct xid){version->xmax})) {
            return judge_own(access, version->cmax);
        }
        access->writer.v = version->xmax;
        if (!passes_updates(access) || end_conflicts(access, version)) {
            return VERDICT_WAIT;
        }
        access->lock.has_writer = true;
        return VERDICT_OURS;
    case XID_COMMITTED:
        break;
    }
    if ((version->flags & VERSION_DELETED) == 0) {
        return VERDICT_RESTART;
    }
    return csn.v <= txn_snapshot_csn(access->txn).v ? VERDICT_GONE
           : (version->flags & VERSION_MOVED) != 0  ? VERDICT_MOVED
                                                    : VERDICT_DELETED;
}

/* A change goes by the transaction's own snapshot, also while it looks through a newer one. */
static uint64_t
read_up_to(const struct row_access *access)
{
    const struct txn *txn = access->txn;
    return access->kind != ACCESS_LOCK && txn_own_csn(txn).v != 0
               ? txn_own_csn(txn).v
               : MAX(access->read.csn.v, txn_snapshot_csn(txn).v);
}

static enum verdict
judge_versions(struct row_access *access, const struct version *newest)
{
    if (access->lock.is_writer) {
        return txn_sees(access->txn, (struct xid){newest->xmin}, newest->cmin)
                   ? judge_end(access, newest)
                   : judge_own(access, newest->cmin);
    }
    if (access->is_superseded && !is_read_committed(access)) {
        return VERDICT_CHANGED;
    }
    struct csn csn = {0};
    enum xid_state state = xmin_state(access, newest, &csn);
    if (state == XID_ABORTED) {
        return VERDICT_RESTART;
    }
    if (state == XID_COMMITTED) {
        access->lock.newest = csn;
        access->newest_writer = newest->writer;
        access->newest_revision = newest->revision;
    }
    if (passes_updates(access)) {
        access->lock.has_writer = state == XID_RUNNING;
        return access->writer.v != 0 ? VERDICT_WAIT : judge_end(access, newest);
    }
    if (state == XID_RUNNING) {
        access->writer.v = newest->xmin;
        return VERDICT_WAIT;
    }
    enum verdict verdict = judge_end(access, newest);
    return verdict == VERDICT_OURS && csn.v > read_up_to(access) ? VERDICT_CHANGED : verdict;
}

enum status
row_access_judge(struct row_access *access, const struct version *newest, struct diag *diag)
{
    struct row_request *lock = &access->lock;
    bool was_on_trial = lock->added != 0;
    lock->mode = access->mode;
    lock->is_writer = wrote(access, newest);
    lock->has_writer = false;
    access->verdict = judge_versions(access, newest);
    bool follows =
        access->verdict == VERDICT_CHANGED && is_read_committed(access) && !access->is_exact;
    if (access->verdict != VERDICT_OURS && !follows) {
        return STATUS_OK;
    }
    if (follows && access->read.lock_if_changed != 0) {
        lock->mode = access->read.lock_if_changed;
    }
    enum status status = row_lock_try(lock, follows || access->only_locks, diag);
    if (status == STATUS_CONFLICT) {
        access->verdict = VERDICT_LOCKED;
        return STATUS_OK;
    }
    /* A running writer may delete another version of the row, which this latch does not cover,
     * just before our KEY SHARE is in place. So that lock is on trial until a second walk has
     * confirmed it: that walk meets every claim that has not seen the lock. */
    if (lock->has_writer && lock->added != 0 && !was_on_trial) {
        access->verdict = VERDICT_RESTART;
    }
    return status;
}

/* ---- waiting and outcomes, outside the gate ---- */

enum status
row_access_conflict(struct diag *diag, const char *what)
{
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not serialize access due to concurrent %s", what);
}

static enum status
report_overtaken(const struct row_access *access, struct diag *diag)
{
    diag_fail(
        diag, STATUS_INVALID, "27000",
        "tuple to be %s was already modified by an operation triggered by the current command",
        access->kind == ACCESS_DELETE && !access->moves ? "deleted" : "updated");
    diag_hint(diag, "Consider using an AFTER trigger instead of a BEFORE trigger to propagate "
                    "changes to other rows.");
    return STATUS_INVALID;
}

/* A locker carries its place from version to version, until it meets a conflicting update that
 * was committed during its wait. It meets that update and the holders of the same version in
 * the order of their ranks. */
static enum status
find_lockers_requeue(struct row_access *access, struct diag *diag)
{
    struct walk walk;
    bool found = false;
    walk_init(&walk, access->heap, access->read.row, NULL);
    enum status status = walk_newest(&walk, &found, diag);
    if (status == STATUS_OK && found) {
        status = walk_newest(&walk, &found, diag);
    }
    found = found && end_conflicts(access, &walk.version) &&
            version_begins_after(access->heap->store, &walk.version, access->lock.queued_at);
    walk_end(&walk);
    access->lock.lockers_requeue =
        found && !row_lock_has_holder_before(&access->lock, access->awaited_rank);
    return status;
}

/* For a request that has its turn and meets a running writer, which has overtaken it. The
 * version before that writer's may have been committed during the wait. */
static enum status
report_change_to_queue(struct row_access *access, struct diag *diag)
{
    struct walk walk;
    struct csn csn = {0};
    bool found = false;
    enum status status;
    walk_init(&walk, access->heap, access->read.row, NULL);
    do {
        status = walk_newest(&walk, &found, diag);
    } while (status == STATUS_OK && found &&
             xmin_state(access, &walk.version, &csn) != XID_COMMITTED);
    walk_end(&walk);
    if (status == STATUS_OK && found && csn.v > access->lock.queued_at.v) {
        row_lock_wake_repeatable_readers(&access->lock);
    }
    return status;
}

/* PostgreSQL has a queue for each version. A waiter that finds a new version locked gives up
 * its turn, because those behind it may get along with that lock. Only a locker may carry its
 * turn over. If lockers cannot, an update need not yield to them, and tries once more. A holder
 * of the row stands in none of these queues, so it never keeps its turn while it waits for a
 * lock. */
static enum status
wait_for_row(struct row_access *access, struct diag *diag)
{
    struct row_request *lock = &access->lock;
    if (access->verdict == VERDICT_WAIT && lock->has_turn) {
        TRY(report_change_to_queue(access, diag));
    }
    bool loses_turn = access->verdict == VERDICT_LOCKED && lock->has_turn &&
                      (lock->held != 0 || row_lock_has_changed(lock));
    if (loses_turn && lock->held == 0 && !lock->lockers_requeue) {
        TRY(find_lockers_requeue(access, diag));
        if (!lock->only_locks && lock->lockers_requeue) {
            return STATUS_OK;
        }
        loses_turn = !lock->only_locks || lock->lockers_requeue;
    }
    if (loses_turn) {
        row_lock_end(lock);
    }
    if (access->verdict == VERDICT_LOCKED || !lock->has_turn) {
        lock->queued_at = txn_newest_snapshot(access->txn).csn;
        lock->lockers_requeue = false;
        TRY(row_lock_await_turn(lock, diag));
    }
    if (access->verdict != VERDICT_WAIT) {
        return STATUS_OK;
    }
    access->awaited_rank = txn_rank_of(access->heap->store, access->writer);
    return txn_wait_xid(access->txn, access->writer, diag);
}

static enum status
report_deleted(const struct row_access *access, struct diag *diag)
{
    bool is_moved = access->verdict == VERDICT_MOVED;
    if (!is_read_committed(access)) {
        /* PostgreSQL has one text for whatever cannot be locked. */
        return row_access_conflict(diag, is_moved || access->kind == ACCESS_LOCK ? "update"
                                                                                 : "delete");
    }
    return is_moved && !access->is_exact
               ? diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                           "tuple to be locked was already moved to another partition due to "
                           "concurrent update")
               : STATUS_OK;
}

enum status
row_access_conclude(struct row_access *access, struct change_result *result, bool *done_out,
                    struct diag *diag)
{
    enum verdict verdict = access->verdict;
    *done_out = verdict != VERDICT_RESTART;
    if (verdict == VERDICT_OURS || verdict == VERDICT_RESTART) {
        return STATUS_OK;
    }
    if (verdict == VERDICT_CHANGED) {
        result->outcome = ROW_CHANGED;
        result->csn = access->lock.newest;
        result->writer = access->newest_writer;
        result->revision = access->newest_revision;
        return is_read_committed(access) ? STATUS_OK : row_access_conflict(diag, "update");
    }
    row_lock_undo(&access->lock); /* a lock on trial */
    if (verdict == VERDICT_WAIT || verdict == VERDICT_LOCKED) {
        /* In PostgreSQL, neither NOWAIT, SKIP LOCKED nor the queue applies to the versions
         * behind an update that KEY SHARE has passed. */
        access->lock.skips_queue = access->is_behind_update && passes_updates(access);
        *done_out = access->wait != LOCK_WAIT && !access->lock.skips_queue;
        result->outcome = *done_out ? ROW_BUSY : ROW_DONE;
        return *done_out ? STATUS_OK : wait_for_row(access, diag);
    }
    result->outcome = verdict == VERDICT_DONE_BEFORE ? ROW_DONE_BEFORE : ROW_GONE;
    if (verdict == VERDICT_OVERTAKEN) {
        return report_overtaken(access, diag);
    }
    return verdict == VERDICT_DELETED || verdict == VERDICT_MOVED ? report_deleted(access, diag)
                                                                  : STATUS_OK;
}
