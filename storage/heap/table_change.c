/* table_change.c: UPDATE, DELETE and row locks (walk A, docs/rules.md).
 *
 * Each try walks to the newest version that is not undone, pins its page, enters the gate and
 * latches the page. There row_access.h decides whether the version may be claimed (xmax = ours)
 * or locked, or else what must happen before the next try.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/index/key_losses.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/place.h"
#include "storage/heap/row_access.h"
#include "storage/heap/row_map.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/heap/wide_row.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/snapshot.h"
#include "storage/txn/txn_id.h"
#include "storage/txn/usage.h"

struct change {
    enum access_kind kind;
    struct txn *txn;
    struct row_access access;
    const struct table_view *view;
    struct heap heap;
    struct warm warm;
    struct walk walk; /* at the version to change; its page stays pinned */
    struct slice tuple;
    struct xid xid;
    uint64_t keys_changed; /* by index; the last bit stands for all from 63 on */
    struct version_at old_at, new_at;
    struct slice old_tuple; /* stays where it is while we hold the page */
    bool claimed, placed, swung;
    struct page *map_page, *target; /* pinned */
};

/* ---- the change itself, under the latch ---- */
static void
mark_old(struct change *change, uint8_t *data, struct version *old)
{
    old->xmax = change->xid.v;
    old->cmax = txn_command_id(change->txn);
    old->flags &= (uint8_t) ~(VERSION_XMAX_IS_CSN | VERSION_DELETED | VERSION_MOVED);
    if (change->kind == ACCESS_DELETE) {
        old->flags |= change->access.moves ? VERSION_DELETED | VERSION_MOVED : VERSION_DELETED;
    }
    /* As in PostgreSQL, an update behind FOR UPDATE counts as a change of the key. */
    old->lock_mode = (uint8_t)MAX(change->access.mode, change->access.lock.held);
    heap_page_write_header(data, change->old_at.line, old);
    if (change->kind == ACCESS_DELETE || change->keys_changed != 0) {
        key_losses_note(&change->heap, old->row);
    }
    change->claimed = true;
    atomic_fetch_add_explicit(&change->heap.body->dead_rows, 1, memory_order_relaxed);
}

/* Release 0.6.0 would take a revision for a part of the row id. */
static uint8_t
new_revision(const struct change *change)
{
    return txn_writer(change->txn) == 0
               ? 0
               : (uint8_t)(change->walk.version.revision % ROW_REVISION_MAX + 1);
}

static struct version
new_version(const struct change *change)
{
    return (struct version){
        .xmin = change->xid.v,
        .writer = txn_writer(change->txn),
        .row = change->walk.row,
        .revision = new_revision(change),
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
    if (change->kind == ACCESS_DELETE) {
        txn_log_delete(change->txn, change->heap.table, change->walk.row, old);
    } else {
        txn_log_update(change->txn, change->heap.table, change->walk.row, new_revision(change),
                       old, change->tuple);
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
    if (change->kind == ACCESS_UPDATE) {
        place_beside(change, page); /* may compact the page */
    }
    read_old(change, old);
    change->old_tuple = old->tuple;
}

/* One look at the version under its latch, inside the gate; claims it if it may. */
static enum status
try_claim(struct change *change, struct diag *diag)
{
    struct page *page = change->walk.page;
    struct version now;
    const struct version *seen = &change->walk.version;
    enum status status = STATUS_OK;
    change->access.verdict = VERDICT_RESTART;
    page_latch_exclusive(page);
    bool same =
        heap_page_read(page_data(page), change->heap.page_size, change->walk.at.line, &now) &&
        now.row.v == seen->row.v && now.cmin == seen->cmin &&
        now.tuple.data == seen->tuple.data;
    if (same) {
        status = row_access_judge(&change->access, &now, diag);
    }
    if (status == STATUS_OK && change->access.verdict == VERDICT_OURS &&
        !change->access.only_locks) {
        change->old_at = change->walk.at;
        claim(change, &now);
    }
    page_unlatch(page);
    return status;
}

/* What remains inside the gate after the claim: another page, the row map. */
static enum status
link_new(struct change *change, struct diag *diag)
{
    if (change->kind != ACCESS_UPDATE) {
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
        status = txn_row_xid(change->txn, change->heap.table, &change->xid, diag);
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

/* ---- one try ---- */
/* A stand-in has no copies for an index that is younger than it, as after a dump was loaded.
 * Its key must not count as changed for that, or the update would hold up foreign keys. */
static bool
keeps_key(const struct change *change, const struct index_definition *index, struct slice old)
{
    bool keeps = keys_equal(&change->heap, index, old, change->tuple);
    if (!keeps && UNLIKELY(tuple_is_stand_in(old))) {
        struct buf whole = BUF_EMPTY;
        keeps = wide_row_read(&change->heap, NULL, old, &whole, NULL) == STATUS_OK &&
                keys_equal(&change->heap, index, buf_slice(&whole), change->tuple);
        buf_deinit(&whole);
    }
    return keeps;
}

static void
find_changed_keys(struct change *change)
{
    change->keys_changed = 0;
    change->access.mode = ROW_LOCK_NO_KEY_UPDATE;
    for (unsigned i = 0; i < change->view->index_count; i++) {
        const struct index_definition *definition = change->view->indexes[i]->index_def;
        if (!keeps_key(change, definition, change->walk.version.tuple)) {
            change->keys_changed |= UINT64_C(1) << MIN(i, 63U);
            if (index_is_key(definition)) {
                change->access.mode = ROW_LOCK_UPDATE;
            }
        }
    }
}

/* An update changes a key if it differs from the version that the caller has read. A newer
 * version cannot tell: its writer may have set another key, or the same new key as this update.
 * A mode that is too weak only gives the update too early a place in the row's queue. So an
 * update that has its turn is spared the walk back through all versions of a busy row. */
static enum status
choose_update_mode(struct change *change, struct diag *diag)
{
    find_changed_keys(change);
    if (LIKELY(row_access_has_read(&change->access, &change->walk.version)) ||
        (change->access.mode != ROW_LOCK_UPDATE && change->access.lock.has_turn)) {
        return STATUS_OK;
    }
    struct walk read;
    bool there = false, keeps_keys = true;
    enum status status = row_access_walk_back(&change->access, &read, &there, diag);
    for (unsigned i = 0; there && keeps_keys && i < change->view->index_count; i++) {
        const struct index_definition *definition = change->view->indexes[i]->index_def;
        keeps_keys =
            !index_is_key(definition) || keeps_key(change, definition, read.version.tuple);
    }
    walk_end(&read);
    if (there) {
        change->access.mode = keeps_keys ? ROW_LOCK_NO_KEY_UPDATE : ROW_LOCK_UPDATE;
    }
    return status;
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
    if (change->kind == ACCESS_UPDATE) {
        TRY(choose_update_mode(change, diag));
        if (change->map_page == NULL) {
            TRY(row_map_pin(&change->heap, change->walk.row, &change->warm, &change->map_page,
                            diag));
        }
    }
    return row_access_prepare(&change->access, &change->walk.version, diag);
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
    enum status status = txn_row_xid(change->txn, change->heap.table, &change->xid, diag);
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
    if (status != STATUS_OK && change->kind == ACCESS_UPDATE) {
        undo_update(change);
    }
    return status;
}

/* The version was not claimed. *done_out false: the next try follows. */
static enum status
answer(struct change *change, struct buf *newest_out, struct change_result *result,
       bool *done_out, struct diag *diag)
{
    struct row_access *access = &change->access;
    if (access->verdict == VERDICT_CHANGED ||
        (access->verdict == VERDICT_OURS && access->is_exact)) {
        buf_clear(newest_out);
        TRY(row_append_whole(&change->heap, change->txn, change->walk.version.tuple, newest_out,
                             diag));
    }
    walk_end(&change->walk);
    warm_release(&change->warm);
    return row_access_conclude(access, result, done_out, diag);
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
    result->old_revision = change->walk.version.revision;
    result->old_writer = change->walk.version.writer;
    gate_enter(change->heap.pages);
    enum status status = change->access.only_locks
                             ? txn_claim_term(change->txn, diag)
                             : txn_row_xid(change->txn, change->heap.table, &change->xid, diag);
    if (status == STATUS_OK) {
        status = try_claim(change, diag);
    }
    if (change->claimed) {
        status = link_new(change, diag);
        if (status == STATUS_OK && change->keys_changed == 0) {
            log_change(change);
        }
    }
    gate_leave(change->heap.pages);
    if (change->claimed) {
        *done_out = true;
        result->revision = new_revision(change);
        return complete(change, status, result, diag);
    }
    return status == STATUS_OK ? answer(change, newest_out, result, done_out, diag) : status;
}

bool
txn_sees_replaced_rows(struct txn *txn, struct object_id table)
{
    const struct table_view *view = objects_table_read(txn, table);
    const struct body *seen = view == NULL ? NULL : view->table->body;
    view = objects_table_write(txn, table);
    return seen != NULL && (view == NULL || view->table->body != seen);
}

enum status
table_check_current(struct txn *txn, struct object_id table, struct diag *diag)
{
    return txn_isolation(txn) != ISOLATION_READ_COMMITTED && txn_sees_replaced_rows(txn, table)
               ? row_access_conflict(diag, "update")
               : STATUS_OK;
}

static void
count_usage(const struct change *change, struct object_id table)
{
    bool updates = change->kind == ACCESS_UPDATE;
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

/* While the old version is pinned. */
static enum status
note_serial(const struct change *change, enum status status, struct change_result *result,
            struct diag *diag)
{
    const struct row_versions row = {change->old_tuple, change->tuple,
                                     change->access.lock.newest};
    return change->claimed && serial_is_watched(change->txn)
               ? serial_write_row(change->txn, change->view, row, status, result, diag)
               : status;
}

/* change->access has its txn, kind, read and what the kind needs. */
static enum status
run(struct change *change, struct object_id table, struct buf *newest_out,
    struct change_result *result, struct diag *diag)
{
    struct row_id row = change->access.read.row;
    change->txn = change->access.txn;
    change->kind = change->access.kind;
    *result = (struct change_result){.outcome = ROW_DONE, .row = row};
    TRY(table_check_current(change->txn, table, diag));
    change->view = change->kind == ACCESS_LOCK ? objects_table_read(change->txn, table)
                                               : objects_table_write(change->txn, table);
    if (change->view == NULL) {
        return no_such_table(table, diag);
    }
    change->heap = heap_of(txn_store(change->txn), change->view->table);
    walk_init(&change->walk, &change->heap, row, NULL);
    row_access_begin(&change->access, &change->heap);
    enum status status = STATUS_OK;
    if (change->kind == ACCESS_UPDATE && !change->access.only_locks) {
        status = place_check_size(&change->heap, change->tuple, diag);
    }
    bool done = false;
    while (status == STATUS_OK && !done) {
        status = try_once(change, newest_out, result, &done, diag);
    }
    row_lock_end(&change->access.lock);
    status = note_serial(change, status, result, diag);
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

/* Of a locked row. Taking the lock has voided any earlier view. */
static enum status
update_shrunk(struct change *change, struct object_id table, struct buf *newest_out,
              struct change_result *result, struct diag *diag)
{
    struct txn *txn = change->access.txn;
    const struct table_view *view = objects_table_write(txn, table);
    if (view == NULL) {
        return no_such_table(table, diag);
    }
    struct buf old = BUF_EMPTY, small = BUF_EMPTY;
    struct heap heap = heap_of(txn_store(txn), view->table);
    enum status status = copy_newest(txn, view, change->access.read.row, &old, diag);
    if (status == STATUS_OK) {
        status = row_shrink(txn, view, change->tuple, buf_slice(&old), &small, diag);
    }
    if (status == STATUS_OK) {
        change->tuple = buf_slice(&small);
        status = run(change, table, newest_out, result, diag);
        bool goes_on = status == STATUS_OK && result->outcome != ROW_DONE;
        if (goes_on || result->conflicting.v != 0) { /* the values were written in vain */
            STATUS_IGNORED(
                heap_values_end(txn, &heap, buf_slice(&small), buf_slice(&old), NULL));
        }
    }
    buf_deinit(&old);
    buf_deinit(&small);
    return status;
}

/* What is written before the row is ours would be written in vain, and anew: so it is locked
 * first. Once it is changed our xid is the lock. */
static enum status
update_long(struct change *change, struct object_id table, struct buf *newest_out,
            struct change_result *result, struct diag *diag)
{
    struct change locking = *change;
    locking.access.only_locks = true;
    TRY(run(&locking, table, newest_out, result, diag));
    if (result->outcome != ROW_DONE) {
        return STATUS_OK;
    }
    enum status status = update_shrunk(change, table, newest_out, result, diag);
    row_lock_undo(&locking.access.lock);
    return status;
}

enum status
table_update(struct txn *txn, struct object_id table, struct row_version read,
             struct slice tuple, struct buf *newest_out, struct change_result *result_out,
             struct diag *diag)
{
    TRY(table__check_growth(txn, table, diag));
    TRY(txn_ship_if_large(txn, diag));
    struct change change = {.access = {.txn = txn, .kind = ACCESS_UPDATE, .read = read},
                            .tuple = tuple};
    if (UNLIKELY(!row_is_small(tuple))) {
        const struct table_view *view = objects_table_write(txn, table);
        if (view != NULL && row_can_shrink(txn, view, tuple)) {
            return update_long(&change, table, newest_out, result_out, diag);
        }
    }
    return run(&change, table, newest_out, result_out, diag);
}

enum status
table_delete(struct txn *txn, struct object_id table, struct row_version read,
             struct buf *newest_out, struct change_result *result_out, struct diag *diag)
{
    if (table.v >= CATALOG_OBJECT_ID_END) { /* DROP and TRUNCATE must go on */
        TRY(store_await_room(txn_store(txn), txn_waiter(txn), diag));
    }
    TRY(txn_ship_if_large(txn, diag));
    struct change change = {
        .access = {.txn = txn, .kind = ACCESS_DELETE, .read = read, .mode = ROW_LOCK_UPDATE}};
    return run(&change, table, newest_out, result_out, diag);
}

enum status
table_move_out(struct txn *txn, struct object_id table, struct row_version read,
               struct buf *newest_out, struct change_result *result_out, struct diag *diag)
{
    TRY(txn_ship_if_large(txn, diag));
    struct change change = {.access = {.txn = txn,
                                       .kind = ACCESS_DELETE,
                                       .read = read,
                                       .mode = ROW_LOCK_UPDATE,
                                       .moves = true}};
    return run(&change, table, newest_out, result_out, diag);
}

static enum status
lock(struct change *change, struct object_id table, struct buf *newest_out,
     struct change_result *result, struct diag *diag)
{
    struct txn *txn = change->access.txn;
    /* Also in READ COMMITTED: table_insert_or_find() gives ids of the newest rows, and a
     * statement may have locked the table after it took its snapshot. */
    if (store_catalog_csn(txn_store(txn)) > txn_snapshot_csn(txn).v &&
        txn_sees_replaced_rows(txn, table)) {
        return row_access_conflict(diag, "update");
    }
    change->access.kind = ACCESS_LOCK;
    change->access.only_locks = true;
    return run(change, table, newest_out, result, diag);
}

enum status
table_lock_row(struct txn *txn, struct object_id table, struct row_version read,
               enum row_lock_mode mode, enum lock_wait wait, struct buf *newest_out,
               struct change_result *result_out, struct diag *diag)
{
    struct change change = {.access = {.txn = txn, .read = read, .mode = mode, .wait = wait}};
    return lock(&change, table, newest_out, result_out, diag);
}

enum status
table_lock_version(struct txn *txn, struct object_id table, struct row_version read,
                   enum row_lock_mode mode, struct buf *tuple_out,
                   struct change_result *result_out, struct diag *diag)
{
    struct change change = {
        .access = {.txn = txn, .read = read, .mode = mode, .is_exact = true}};
    return lock(&change, table, tuple_out, result_out, diag);
}
