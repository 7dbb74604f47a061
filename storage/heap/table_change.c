/* table_change.c: UPDATE, DELETE and row locks (walk A, docs/rules.md).
 *
 * Each try walks to the newest version that is not undone, pins its page, enters the gate,
 * latches the page and judges the version:
 *
 *   unchanged since the snapshot ----------------> claim it: xmax = ours
 *   its writer or deleter still runs ------------> row_lock() for the place in the queue,
 *                                                  wait, retry
 *   committed above the snapshot: READ COMMITTED -> row_lock(), then ROW_CHANGED or ROW_GONE
 *                                 REPEATABLE READ -> 40001
 *   another one's row lock is in the way --------> row_lock(), retry
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/long_value.h"
#include "storage/store_room.h"
#include "storage/txn/txn_internal.h"

enum change_kind { CHANGE_UPDATE, CHANGE_DELETE, CHANGE_LOCK };

struct change {
    enum change_kind kind;
    struct txn *txn;
    const struct table_view *view;
    struct heap heap;
    struct warm warm;
    struct walk walk; /* at the version to change; its page stays pinned */
    struct slice tuple;
    struct xid xid;
    enum row_lock_mode mode;
    enum lock_wait wait;
    enum row_lock_mode row_locked; /* what row_lock() gave in this call; 0: nothing */
    bool locked_before;            /* READ COMMITTED: an earlier call answered ROW_CHANGED */
    bool moves;                    /* DELETE: the row goes on in another table */
    bool own;                      /* the transaction wrote the newest version */
    bool is_shrunk;                /* long values of the tuple were written for it */
    uint64_t keys_changed;         /* by index; the last bit stands for all from 63 on */
    struct version_at old_at, new_at;
    struct slice old_tuple; /* stays where it is while we hold the page */
    bool claimed, placed, swung;
    struct page *map_page, *target; /* pinned */
};

enum verdict {
    VERDICT_OURS,    /* go on */
    VERDICT_CHANGED, /* committed above the snapshot */
    VERDICT_GONE,
    VERDICT_OVERTAKEN, /* by a later command of this transaction */
    VERDICT_DELETED,   /* by a transaction above the snapshot */
    VERDICT_MOVED,     /* the same, into another table */
    VERDICT_WAIT,      /* for an xid */
    VERDICT_LOCKED,    /* a row lock is in the way */
    VERDICT_RESTART,   /* not the newest any more */
};

/* For a row that the transaction itself has changed, in `command`. */
static enum verdict
judge_own(const struct change *change, uint32_t command)
{
    return command > change->txn->command && change->kind != CHANGE_LOCK ? VERDICT_OVERTAKEN
                                                                         : VERDICT_GONE;
}

/* KEY SHARE and an update that changes no key get along. */
static bool
mode_conflicts(const struct change *change, unsigned held)
{
    return !(change->kind == CHANGE_LOCK && change->mode == ROW_LOCK_KEY_SHARE &&
             held == ROW_LOCK_NO_KEY_UPDATE);
}

static enum verdict
judge_xmax(const struct change *change, const struct version *version, struct xid *wait_out)
{
    bool is_csn = (version->flags & VERSION_XMAX_IS_CSN) != 0;
    struct csn csn;
    if (version->xmax == 0) {
        return VERDICT_OURS;
    }
    if (!is_csn && txn_is_mine(change->txn, (struct xid){version->xmax})) {
        return judge_own(change, version->cmax);
    }
    switch (version_writer_state(change->heap.store, version->xmax, is_csn, &csn)) {
    case XID_ABORTED:
        return VERDICT_OURS;
    case XID_RUNNING:
        *wait_out = (struct xid){version->xmax};
        return mode_conflicts(change, version->lock_mode) ? VERDICT_WAIT : VERDICT_OURS;
    case XID_COMMITTED:
        break;
    }
    if ((version->flags & VERSION_DELETED) == 0) {
        return VERDICT_RESTART;
    }
    return csn.v <= txn_snapshot_csn(change->txn).v ? VERDICT_GONE
           : (version->flags & VERSION_MOVED) != 0  ? VERDICT_MOVED
                                                    : VERDICT_DELETED;
}

/* A change goes by the transaction's own snapshot, also while it looks through a newer one. */
static uint64_t
seen_up_to(const struct change *change)
{
    const struct txn *txn = change->txn;
    return change->kind != CHANGE_LOCK && txn->own_csn != 0 ? txn->own_csn
                                                            : txn->snapshot.csn.v;
}

/* Under the page's latch, of the newest version that is not undone. */
static enum verdict
judge(const struct change *change, const struct version *version, struct xid *wait_out)
{
    bool is_csn = (version->flags & VERSION_XMIN_IS_CSN) != 0;
    struct csn csn = {0};
    if (!is_csn && txn_is_mine(change->txn, (struct xid){version->xmin})) {
        if (!txn_sees(change->txn, (struct xid){version->xmin}, version->cmin)) {
            return judge_own(change, version->cmin);
        }
        return judge_xmax(change, version, wait_out);
    }
    switch (version_writer_state(change->heap.store, version->xmin, is_csn, &csn)) {
    case XID_ABORTED:
        return VERDICT_RESTART;
    case XID_RUNNING:
        *wait_out = (struct xid){version->xmin};
        return VERDICT_WAIT;
    case XID_COMMITTED:
        break;
    }
    enum verdict verdict = judge_xmax(change, version, wait_out);
    if (verdict == VERDICT_OURS && csn.v > seen_up_to(change)) {
        return VERDICT_CHANGED;
    }
    return verdict;
}

/* Then its xid is the row's lock, and others' row locks are their turn after us: locks.h. */
static bool
is_own(const struct change *change, const struct version *version)
{
    return ((version->flags & VERSION_XMIN_IS_CSN) == 0 &&
            txn_is_mine(change->txn, (struct xid){version->xmin})) ||
           ((version->flags & VERSION_XMAX_IS_CSN) == 0 &&
            txn_is_mine(change->txn, (struct xid){version->xmax}));
}

/* Is a row lock to be taken before the version may be? */
static bool
needs_row_lock(const struct change *change)
{
    return change->row_locked < change->mode &&
           (change->kind == CHANGE_LOCK ||
            row_lock_conflicts(change->txn, change->heap.table, change->walk.row, change->mode,
                               change->own));
}

/* ---- the change itself, under the latch ---- */
static void
mark_old(struct change *change, uint8_t *data, struct version *old)
{
    old->xmax = change->xid.v;
    old->cmax = txn_command_id(change->txn);
    old->flags &= (uint8_t) ~(VERSION_XMAX_IS_CSN | VERSION_DELETED | VERSION_MOVED);
    if (change->kind == CHANGE_DELETE) {
        old->flags |= change->moves ? VERSION_DELETED | VERSION_MOVED : VERSION_DELETED;
    }
    old->lock_mode = (uint8_t)change->mode;
    heap_page_write_header(data, change->old_at.line, old);
    change->claimed = true;
    atomic_fetch_add_explicit(&change->heap.body->dead_rows, 1, memory_order_relaxed);
}

static struct version
new_version(const struct change *change)
{
    return (struct version){
        .xmin = change->xid.v,
        .row = change->walk.row,
        .cmin = txn_command_id(change->txn),
        .prev = change->old_at,
        .flags = change->keys_changed == 0 ? VERSION_KEYS_SAME : 0,
        .tuple = change->tuple,
    };
}

/* The line that the row map names may be taken over when it is on this page and holds the
 * version superseded or an undone one. The map is asked again, under the page's latch: our walk
 * may have read it before another writer linked elsewhere and aborted, and what hangs on a line
 * that the map does not name is lost. It stays as it is while we hold the latch: who may change
 * it for a row that is alive has claimed the row (not while we look at it unclaimed), or is
 * vacuum, which takes this latch too. */
static bool
may_swing(const struct change *change, const uint8_t *data, struct version_at *head_out)
{
    struct version head;
    struct version_at at = row_map_get(&change->heap, change->map_page, change->walk.row);
    *head_out = at;
    if (at.page.v != change->old_at.page.v) {
        return false;
    }
    return at.line == change->old_at.line ||
           (heap_page_read(data, change->heap.page_size, at.line, &head) &&
            head.row.v == change->walk.row.v && version_undone(change->heap.store, &head));
}

/* The successor on the same page, if it has room: one page is dirtied, and when the line can be
 * swung the row map stays as it is. */
static void
place_beside(struct change *change, struct page *page)
{
    uint8_t *data = page_data(page);
    if (!place_make_room(&change->heap, page, change->tuple.size)) {
        return;
    }
    struct version version = new_version(change);
    struct version_at head;
    change->swung = may_swing(change, data, &head);
    if (change->swung) {
        bool over_old = head.line == change->old_at.line;
        unsigned moved =
            heap_page_swing(data, change->heap.page_size, head.line, &version, over_old);
        if (over_old) {
            change->old_at.line = (uint16_t)moved;
        }
        change->new_at = head;
    } else {
        change->new_at.page = page_number(page);
        change->new_at.line = (uint16_t)heap_page_add(data, change->heap.page_size, &version);
    }
    change->placed = true;
}

static void
log_change(struct change *change)
{
    struct slice old = change->old_tuple;
    if (change->kind == CHANGE_DELETE) {
        txn_log_delete(change->txn, change->heap.table, change->walk.row, old);
    } else {
        txn_log_update(change->txn, change->heap.table, change->walk.row, old, change->tuple);
    }
}

/* The version lies where the walk found it and nobody else may move its bytes: we hold a pin.
 */
static void
read_old(const struct change *change, struct version *old)
{
    bool there = heap_page_read(page_data(change->walk.page), change->heap.page_size,
                                change->old_at.line, old);
    ASSERT(there && old->row.v == change->walk.row.v);
}

static void
claim(struct change *change, struct version *old)
{
    struct page *page = change->walk.page;
    page_dirty(page);
    mark_old(change, page_data(page), old);
    page_watch_note(change->heap.watch, page_number(page));
    if (change->kind == CHANGE_UPDATE) {
        place_beside(change, page); /* may compact the page */
    }
    read_old(change, old);
    change->old_tuple = old->tuple;
}

/* The new row shares long values with a version that is no longer the newest: one statement
 * locked the row in its newest version and changes it by what it saw before. */
static bool
refers_elsewhere(const struct change *change, const struct version *now)
{
    return change->kind == CHANGE_UPDATE && !tuple_is_plain(change->tuple) &&
           !change->is_shrunk &&
           heap_values_are_foreign(&change->heap, change->tuple, now->tuple);
}

/* One look at the version under its latch, inside the gate; claims it if it may. */
static enum verdict
try_claim(struct change *change, struct xid *wait_out)
{
    struct page *page = change->walk.page;
    struct version now;
    const struct version *seen = &change->walk.version;
    enum verdict verdict = VERDICT_RESTART;
    page_latch_exclusive(page);
    bool same =
        heap_page_read(page_data(page), change->heap.page_size, change->walk.at.line, &now) &&
        now.row.v == seen->row.v && now.cmin == seen->cmin &&
        now.tuple.data == seen->tuple.data;
    if (same) {
        change->own = is_own(change, &now);
        verdict = judge(change, &now, wait_out);
        if (verdict == VERDICT_CHANGED && change->locked_before) {
            verdict = VERDICT_OURS; /* ROW_CHANGED was answered; nobody changed it since */
        }
    }
    if (verdict == VERDICT_OURS && UNLIKELY(refers_elsewhere(change, &now))) {
        verdict = VERDICT_CHANGED;
    }
    if (verdict == VERDICT_OURS && needs_row_lock(change)) {
        verdict = VERDICT_LOCKED;
    }
    if (verdict == VERDICT_OURS && change->kind != CHANGE_LOCK) {
        change->old_at = change->walk.at;
        claim(change, &now);
    }
    page_unlatch(page);
    return verdict;
}

/* What remains inside the gate after the claim: another page, the row map. */
static enum status
link_new(struct change *change, struct diag *diag)
{
    if (change->kind != CHANGE_UPDATE) {
        return STATUS_OK;
    }
    if (!change->placed) {
        struct version version = new_version(change);
        TRY(place_version(&change->heap, &change->warm, &version, &change->target,
                          &change->new_at, diag));
        change->placed = true;
    }
    if (!change->swung) {
        row_map_set(&change->heap, change->map_page, change->walk.row, change->new_at);
    }
    return STATUS_OK;
}

/* Enters the gate as often as it takes to link; logs at once when no index entry follows. */
static enum status
finish_link(struct change *change, enum status status, struct diag *diag)
{
    while (status == STATUS_AGAIN) {
        TRY(warm_fetch(&change->warm, change->heap.pages, diag));
        gate_enter(change->heap.pages);
        status = txn_write_xid(change->txn, &change->xid, diag);
        if (status == STATUS_OK) {
            status = link_new(change, diag);
        }
        if (status == STATUS_OK && change->keys_changed == 0) {
            log_change(change);
        }
        gate_leave(change->heap.pages);
    }
    return status;
}

/* ---- undo of an update whose index entries failed ---- */
static void
clear_claim(struct change *change)
{
    struct version old;
    struct page *page = change->walk.page;
    page_latch_exclusive(page);
    read_old(change, &old);
    if (old.xmax == change->xid.v && (old.flags & VERSION_XMAX_IS_CSN) == 0) {
        page_dirty(page);
        old.xmax = 0;
        old.cmax = 0;
        old.flags &= (uint8_t)~VERSION_DELETED;
        heap_page_write_header(page_data(page), change->old_at.line, &old);
    }
    page_unlatch(page);
}

static void
undo_update(struct change *change)
{
    struct version version;
    bool beside = change->new_at.page.v == page_number(change->walk.page).v;
    struct page *page = beside ? change->walk.page : change->target;
    gate_enter(change->heap.pages);
    if (change->placed) {
        page_latch_exclusive(page);
        if (heap_page_read(page_data(page), change->heap.page_size, change->new_at.line,
                           &version) &&
            version.xmin == change->xid.v && version.row.v == change->walk.row.v) {
            page_dirty(page);
            version.flags |= VERSION_DEAD;
            heap_page_write_header(page_data(page), change->new_at.line, &version);
        }
        page_unlatch(page);
    }
    clear_claim(change); /* after it: until then others wait for us */
    gate_leave(change->heap.pages);
}

/* ---- waiting and answers, outside the gate ---- */
static enum status
serialization_failure(struct diag *diag, const char *what)
{
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not serialize access due to concurrent %s", what);
}

static enum status
take_row_lock(struct change *change, struct change_result *result, struct diag *diag)
{
    struct diag *to = change->wait == LOCK_WAIT ? diag : NULL;
    enum status status = (change->own ? row_lock_own : row_lock)(
        change->txn, change->heap.table, change->walk.row, change->mode, change->wait, to);
    change->row_locked = status == STATUS_OK ? change->mode : 0;
    if (status == STATUS_CONFLICT && change->wait != LOCK_WAIT) {
        result->outcome = ROW_BUSY;
        return STATUS_OK;
    }
    return status;
}

/* A writer is in the way. Who does not wait for it leaves no row lock behind. A KEY SHARE has
 * no turn to keep, and held while it waits it would keep that writer from the row. */
static enum status
wait_for_writer(struct change *change, struct xid writer, struct change_result *result,
                bool *done_out, struct diag *diag)
{
    bool waits = change->wait == LOCK_WAIT;
    if (waits && change->mode != ROW_LOCK_KEY_SHARE) {
        if (change->row_locked < change->mode) {
            TRY(take_row_lock(change, result, diag)); /* our place in the queue */
        }
    } else if (change->row_locked != 0) {
        row_unlock(change->txn, change->heap.table, change->walk.row, change->mode);
        change->row_locked = 0;
    }
    if (!waits) {
        result->outcome = ROW_BUSY;
        *done_out = true;
        return STATUS_OK;
    }
    return txn_wait_xid(change->txn, writer, diag);
}

static enum status
report_overtaken(const struct change *change, struct diag *diag)
{
    diag_fail(
        diag, STATUS_INVALID, "27000",
        "tuple to be %s was already modified by an operation triggered by the current command",
        change->kind == CHANGE_DELETE && !change->moves ? "deleted" : "updated");
    diag_hint(diag, "Consider using an AFTER trigger instead of a BEFORE trigger to propagate "
                    "changes to other rows.");
    return STATUS_INVALID;
}

/* *done_out: the call is over with result->outcome; else it starts anew. */
static enum status
answer(struct change *change, enum verdict verdict, struct xid wait_for, struct buf *newest_out,
       struct change_result *result, bool *done_out, struct diag *diag)
{
    bool read_committed = change->txn->isolation == ISOLATION_READ_COMMITTED;
    switch (verdict) {
    case VERDICT_OURS:
        *done_out = true;
        return STATUS_OK;
    case VERDICT_RESTART:
        return STATUS_OK;
    case VERDICT_GONE:
        result->outcome = ROW_GONE;
        *done_out = true;
        return STATUS_OK;
    case VERDICT_OVERTAKEN:
        return report_overtaken(change, diag);
    case VERDICT_MOVED:
        return read_committed ? diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                                          "tuple to be locked was already moved to another "
                                          "partition due to concurrent update")
                              : serialization_failure(diag, "update");
    case VERDICT_DELETED:
        result->outcome = ROW_GONE;
        *done_out = true;
        if (read_committed) {
            return STATUS_OK;
        }
        /* PostgreSQL has one text for whatever cannot be locked. */
        return serialization_failure(diag, change->kind == CHANGE_LOCK ? "update" : "delete");
    case VERDICT_CHANGED:
        if (!read_committed) {
            return serialization_failure(diag, "update");
        }
        if (change->row_locked >= change->mode) {
            result->outcome = ROW_CHANGED;
            buf_clear(newest_out);
            buf_append(newest_out, change->walk.version.tuple.data,
                       change->walk.version.tuple.size);
            *done_out = true;
            return STATUS_OK;
        }
        break;
    case VERDICT_WAIT:
    case VERDICT_LOCKED:
        break;
    }
    walk_end(&change->walk);
    warm_release(&change->warm);
    if (verdict == VERDICT_WAIT) {
        return wait_for_writer(change, wait_for, result, done_out, diag);
    }
    TRY(take_row_lock(change, result, diag));
    *done_out = result->outcome == ROW_BUSY;
    return STATUS_OK;
}

/* ---- one try ---- */
static void
find_changed_keys(struct change *change)
{
    change->keys_changed = 0;
    if (change->kind != CHANGE_UPDATE) {
        return;
    }
    change->mode = ROW_LOCK_NO_KEY_UPDATE;
    for (unsigned i = 0; i < change->view->index_count; i++) {
        const struct index_definition *definition = change->view->indexes[i]->index_def;
        if (!keys_equal(&change->heap, definition, change->walk.version.tuple, change->tuple)) {
            change->keys_changed |= UINT64_C(1) << MIN(i, 63U);
            if (definition->unique && definition->program.size == 0) { /* others are no keys */
                change->mode = ROW_LOCK_UPDATE;
            }
        }
    }
}

static bool
another_writes(const struct change *change, const struct version *version)
{
    struct csn csn;
    return (version->flags & VERSION_XMIN_IS_CSN) == 0 &&
           !txn_is_mine(change->txn, (struct xid){version->xmin}) &&
           xid_state_for_writer(change->heap.store, (struct xid){version->xmin}, &csn) ==
               XID_RUNNING;
}

/* KEY SHARE does not wait for updates that keep the keys: the version that the first of them
 * superseded is the one to lock. */
static enum status
look_behind(struct change *change, bool *there_out, struct diag *diag)
{
    struct version newer = change->walk.version;
    bool keys_kept = true;
    while (keys_kept && another_writes(change, &newer)) {
        TRY(walk_step(&change->walk, there_out, diag));
        keys_kept = *there_out && change->walk.version.xmax == newer.xmin &&
                    change->walk.version.lock_mode == ROW_LOCK_NO_KEY_UPDATE;
        newer = change->walk.version;
    }
    if (keys_kept) {
        return STATUS_OK;
    }
    walk_end(&change->walk);
    walk_init(&change->walk, &change->heap, change->walk.row, NULL);
    return walk_newest(&change->walk, there_out, diag);
}

static enum status
prepare(struct change *change, bool *there_out, struct diag *diag)
{
    walk_end(&change->walk);
    walk_init(&change->walk, &change->heap, change->walk.row, NULL);
    TRY(walk_newest(&change->walk, there_out, diag));
    if (!*there_out) {
        return STATUS_OK;
    }
    if (change->kind == CHANGE_LOCK && change->mode == ROW_LOCK_KEY_SHARE) {
        return look_behind(change, there_out, diag);
    }
    find_changed_keys(change);
    if (change->kind == CHANGE_UPDATE && change->map_page == NULL) {
        TRY(row_map_pin(&change->heap, change->walk.row, &change->warm, &change->map_page,
                        diag));
    }
    return STATUS_OK;
}

static enum status
insert_entries(struct change *change, struct change_result *result, struct diag *diag)
{
    const struct key_writer writer = {.heap = &change->heap,
                                      .txn = change->txn,
                                      .warm = &change->warm,
                                      .row = change->walk.row,
                                      .tuple = change->tuple,
                                      .is_update = true,
                                      .result = result};
    for (unsigned i = 0; i < change->view->index_count; i++) {
        if ((change->keys_changed >> MIN(i, 63U) & 1U) != 0) {
            TRY(key_insert(&writer, change->view->indexes[i], diag));
        }
    }
    return STATUS_OK;
}

static enum status
log_after_entries(struct change *change, struct diag *diag)
{
    gate_enter(change->heap.pages);
    enum status status = txn_write_xid(change->txn, &change->xid, diag);
    if (status == STATUS_OK) {
        log_change(change);
    }
    gate_leave(change->heap.pages);
    return status;
}

/* The version is claimed; the rest must follow or be undone. */
static enum status
complete(struct change *change, enum status status, struct change_result *result,
         struct diag *diag)
{
    status = finish_link(change, status, diag);
    if (status == STATUS_OK && change->keys_changed != 0) {
        status = insert_entries(change, result, diag);
        if (status == STATUS_OK) {
            status = log_after_entries(change, diag);
        }
    }
    if (status != STATUS_OK && change->kind == CHANGE_UPDATE) {
        undo_update(change);
    }
    return status;
}

static enum status
try_once(struct change *change, struct buf *newest_out, struct change_result *result,
         bool *done_out, struct diag *diag)
{
    bool there = false;
    TRY(prepare(change, &there, diag));
    if (!there) {
        result->outcome = ROW_GONE;
        *done_out = true;
        return STATUS_OK;
    }
    struct xid wait_for = {0};
    gate_enter(change->heap.pages);
    enum status status = STATUS_OK;
    if (change->kind != CHANGE_LOCK) {
        status = txn_write_xid(change->txn, &change->xid, diag);
    }
    if (status != STATUS_OK) {
        gate_leave(change->heap.pages);
        return status;
    }
    enum verdict verdict = try_claim(change, &wait_for);
    if (change->claimed) {
        status = link_new(change, diag);
        if (status == STATUS_OK && change->keys_changed == 0) {
            log_change(change);
        }
    }
    gate_leave(change->heap.pages);
    if (change->claimed) {
        *done_out = true;
        return complete(change, status, result, diag);
    }
    return answer(change, verdict, wait_for, newest_out, result, done_out, diag);
}

/* CHANGE_LOCK: first our place among the lockers, then the writers. */
static enum status
lock_first(struct change *change, struct change_result *result, bool *done_out,
           struct diag *diag)
{
    if (txn_has_writes(change->txn)) {
        bool there = false;
        TRY(walk_newest(&change->walk, &there, diag));
        change->own = there && is_own(change, &change->walk.version);
        walk_end(&change->walk);
    }
    TRY(take_row_lock(change, result, diag));
    *done_out = result->outcome == ROW_BUSY;
    return STATUS_OK;
}

/* The snapshot would read an index that does not get this transaction's entries, because it was
 * rebuilt or dropped. One that has moved to another tablespace has kept its tree. */
static bool
index_was_replaced(struct txn *txn, struct object_id table)
{
    if (store_catalog_csn(txn->store) <= txn->snapshot.csn.v) {
        return false;
    }
    for (unsigned i = 0;; i++) {
        const struct table_view *view = objects_table_read(txn, table); /* anew: see below */
        if (view == NULL || i >= view->index_count) {
            return false;
        }
        const struct generation *seen = view->indexes[i];
        view = objects_table_write(txn, seen->id); /* voids the view before */
        if (view == NULL || view->table->body != seen->body ||
            generation_index_state(view->table) != generation_index_state(seen)) {
            return true;
        }
    }
}

/* TRUNCATE or a rewrite: the ids of the snapshot's rows now stand for others. */
static bool
rows_were_replaced(struct txn *txn, struct object_id table)
{
    const struct table_view *view = objects_table_read(txn, table);
    const struct body *seen = view == NULL ? NULL : view->table->body;
    view = objects_table_write(txn, table);
    return seen != NULL && (view == NULL || view->table->body != seen);
}

enum status
table_check_current(struct txn *txn, struct object_id table, struct diag *diag)
{
    return txn->isolation != ISOLATION_READ_COMMITTED &&
                   (rows_were_replaced(txn, table) || index_was_replaced(txn, table))
               ? serialization_failure(diag, "update")
               : STATUS_OK;
}

static void
count_usage(const struct change *change, struct object_id table)
{
    bool updates = change->kind == CHANGE_UPDATE;
    usage_add(change->txn, table, updates ? USAGE_UPDATED : USAGE_DELETED, 1);
    if (updates && change->keys_changed == 0) {
        usage_add(change->txn, table, USAGE_HOT_UPDATED, 1);
    }
}

static enum status
no_such_table(struct object_id table, struct diag *diag)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                     "table %u does not exist", table.v);
}

static enum status
run(struct change *change, struct object_id table, struct row_id row, struct buf *newest_out,
    struct change_result *result, struct diag *diag)
{
    *result = (struct change_result){.outcome = ROW_DONE, .row = row};
    TRY(table_check_current(change->txn, table, diag));
    change->view = change->kind == CHANGE_LOCK ? objects_table_read(change->txn, table)
                                               : objects_table_write(change->txn, table);
    if (change->view == NULL) {
        return no_such_table(table, diag);
    }
    change->heap = heap_of(txn_store(change->txn), change->view->table);
    walk_init(&change->walk, &change->heap, row, NULL);
    change->locked_before = change->kind != CHANGE_LOCK &&
                            change->txn->isolation == ISOLATION_READ_COMMITTED &&
                            row_lock_held(change->txn, table, row, ROW_LOCK_NO_KEY_UPDATE);
    enum status status = STATUS_OK;
    if (change->kind == CHANGE_UPDATE) {
        status = place_check_size(&change->heap, change->tuple, diag);
    }
    bool done = false;
    if (change->kind == CHANGE_LOCK) {
        status = lock_first(change, result, &done, diag);
    }
    while (status == STATUS_OK && !done) {
        status = try_once(change, newest_out, result, &done, diag);
    }
    struct buf ended = BUF_EMPTY;
    if (status == STATUS_OK && change->claimed &&
        UNLIKELY(!tuple_is_plain(change->old_tuple))) {
        buf_append(&ended, change->old_tuple.data, change->old_tuple.size);
    }
    walk_end(&change->walk);
    page_unpin(change->map_page);
    page_unpin(change->target);
    warm_release(&change->warm);
    if (status == STATUS_OK && change->claimed) {
        count_usage(change, table);
    }
    if (ended.size > 0) {
        status =
            heap_values_end(change->txn, &change->heap, buf_slice(&ended), change->tuple, diag);
        buf_deinit(&ended);
    }
    return status;
}

/* ---- rows with long values to write ---- */
/* The newest version, which nobody else can change: the row is locked. */
static enum status
copy_newest(struct txn *txn, const struct table_view *view, struct row_id row, struct buf *out,
            struct diag *diag)
{
    struct heap heap = heap_of(txn_store(txn), view->table);
    struct walk walk;
    bool there = false;
    walk_init(&walk, &heap, row, NULL);
    enum status status = walk_newest(&walk, &there, diag);
    buf_clear(out);
    if (status == STATUS_OK && there) {
        buf_append(out, walk.version.tuple.data, walk.version.tuple.size);
    }
    walk_end(&walk);
    return status;
}

/* The row is locked. `old`: the version to be superseded, for values that stay as they are. */
static enum status
read_superseded(struct change *change, struct row_id row, const struct table_view *view,
                struct buf *old, struct buf *newest_out, struct change_result *result,
                struct diag *diag)
{
    struct heap heap = heap_of(txn_store(change->txn), view->table);
    TRY(copy_newest(change->txn, view, row, old, diag));
    if (heap_values_are_foreign(&heap, change->tuple, buf_slice(old))) {
        result->outcome = ROW_CHANGED;
        buf_clear(newest_out);
        buf_append(newest_out, old->data, old->size);
    }
    return STATUS_OK;
}

/* Of a locked row. Taking the lock has voided any earlier view. */
static enum status
update_shrunk(struct change *change, struct object_id table, struct row_id row,
              struct buf *newest_out, struct change_result *result, struct diag *diag)
{
    const struct table_view *view = objects_table_write(change->txn, table);
    if (view == NULL) {
        return no_such_table(table, diag);
    }
    struct buf old = BUF_EMPTY, small = BUF_EMPTY;
    struct heap heap = heap_of(txn_store(change->txn), view->table);
    enum status status = read_superseded(change, row, view, &old, newest_out, result, diag);
    if (status == STATUS_OK && result->outcome == ROW_DONE) {
        status = row_shrink(change->txn, view, change->tuple, buf_slice(&old), &small, diag);
        if (status == STATUS_OK) {
            change->tuple = buf_slice(&small);
            change->is_shrunk = true;
            status = run(change, table, row, newest_out, result, diag);
            bool goes_on = status == STATUS_OK && result->outcome != ROW_DONE;
            if (goes_on || result->conflicting.v != 0) { /* the values were written in vain */
                STATUS_IGNORED(heap_values_end(change->txn, &heap, buf_slice(&small),
                                               buf_slice(&old), NULL));
            }
        }
    }
    buf_deinit(&old);
    buf_deinit(&small);
    return status;
}

/* What is written before the row is ours would be written in vain, and anew: so it is locked
 * first. Once it is changed our xid is the lock. */
static enum status
update_long(struct change *change, struct object_id table, struct row_id row,
            struct buf *newest_out, struct change_result *result, struct diag *diag)
{
    *result = (struct change_result){.outcome = ROW_DONE, .row = row};
    bool was_held = row_lock_held(change->txn, table, row, ROW_LOCK_NO_KEY_UPDATE);
    if (!was_held) {
        TRY(table_lock_row(change->txn, table, row, ROW_LOCK_NO_KEY_UPDATE, LOCK_WAIT,
                           newest_out, result, diag));
    }
    if (result->outcome != ROW_DONE) {
        return STATUS_OK;
    }
    enum status status = update_shrunk(change, table, row, newest_out, result, diag);
    if (!was_held && result->outcome != ROW_CHANGED) {
        row_unlock(change->txn, table, row, ROW_LOCK_NO_KEY_UPDATE);
    }
    return status;
}

enum status
table_update(struct txn *txn, struct object_id table, struct row_id row, struct slice tuple,
             struct buf *newest_out, struct change_result *result_out, struct diag *diag)
{
    TRY(table__check_growth(txn, table, diag));
    TRY(txn_ship_if_large(txn, diag));
    struct change change = {.kind = CHANGE_UPDATE,
                            .txn = txn,
                            .tuple = tuple,
                            .mode = ROW_LOCK_NO_KEY_UPDATE,
                            .wait = LOCK_WAIT};
    if (UNLIKELY(!row_is_small(tuple))) {
        const struct table_view *view = objects_table_write(txn, table);
        if (view != NULL && row_can_shrink(txn, view, tuple)) {
            return update_long(&change, table, row, newest_out, result_out, diag);
        }
    }
    return run(&change, table, row, newest_out, result_out, diag);
}

enum status
table_delete(struct txn *txn, struct object_id table, struct row_id row, struct buf *newest_out,
             struct change_result *result_out, struct diag *diag)
{
    if (table.v >= CATALOG_OBJECT_ID_END) { /* DROP and TRUNCATE must go on */
        TRY(store_await_room(txn->store, txn->waiter, diag));
    }
    TRY(txn_ship_if_large(txn, diag));
    struct change change = {
        .kind = CHANGE_DELETE, .txn = txn, .mode = ROW_LOCK_UPDATE, .wait = LOCK_WAIT};
    return run(&change, table, row, newest_out, result_out, diag);
}

enum status
table_move_out(struct txn *txn, struct object_id table, struct row_id row,
               struct buf *newest_out, struct change_result *result_out, struct diag *diag)
{
    TRY(txn_ship_if_large(txn, diag));
    struct change change = {.kind = CHANGE_DELETE,
                            .txn = txn,
                            .mode = ROW_LOCK_UPDATE,
                            .wait = LOCK_WAIT,
                            .moves = true};
    return run(&change, table, row, newest_out, result_out, diag);
}

enum status
table_lock_row(struct txn *txn, struct object_id table, struct row_id row,
               enum row_lock_mode mode, enum lock_wait wait, struct buf *newest_out,
               struct change_result *result_out, struct diag *diag)
{
    /* Also in READ COMMITTED: table_insert_or_find() gives ids of the newest rows, and a
     * statement may have locked the table after it took its snapshot. */
    if (store_catalog_csn(txn->store) > txn->snapshot.csn.v && rows_were_replaced(txn, table)) {
        return serialization_failure(diag, "update");
    }
    struct change change = {.kind = CHANGE_LOCK, .txn = txn, .mode = mode, .wait = wait};
    return run(&change, table, row, newest_out, result_out, diag);
}
