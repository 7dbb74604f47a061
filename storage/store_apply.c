/* store_apply.c: the log drives the store. See store.h and rules 4, 6, 9.
 *
 * An entry is applied in two halves. First the work that may need pages: effects of
 * transactions that this node did not run itself, under one fresh apply xid for the entry (its
 * records see each other and become visible together); of large ones most was applied when
 * their parts came (store_early.c), and of a backlog all (store_ahead.c). Readers see none of
 * it. Then one step inside the gate moves everything at once: xids to their CSN, hashes, row
 * counts, gtid table, pending parts, sequence marks, applied index. After that the visible CSN
 * is published, then locks go, then the sessions hear of it.
 *
 * A failure in the first half aborts the apply xid: the entry may be applied again as if never
 * tried (a full disk), or the store is damaged (divergence).
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_apply.h"
#include "base/errors.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/thread.h"
#include "storage/page/pages_versions.h"
#include "storage/snapshot/snapshots.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/sequences.h"
#include "storage/txn/outcomes.h"

#include <inttypes.h>

#define PUBLISH_PAUSE_US 400000 /* of FAULT_PUBLISH_SLOW */

void
store__apply_init(struct store *store)
{
    store->apply = calloc(1, sizeof(*store->apply));
    ASSERT(store->apply != NULL);
    store->apply->into = &store->apply->entry;
    store->apply->spread = spread_new();
}

void
store__apply_deinit(struct store *store)
{
    struct apply_scratch *a = store->apply;
    for (size_t i = 0; i < a->early_count; i++) {
        foreign_free(&a->early[i].foreign); /* in progress: undone at the next start */
    }
    free(a->early);
    for (unsigned i = 0; i < AHEAD_ENTRIES_MAX; i++) {
        foreign_free(&a->ahead[i].foreign);
    }
    spread_delete(a->spread);
    foreign_free(&a->entry);
    buf_deinit(&a->old);
    buf_deinit(&a->part);
    buf_deinit(&a->messages);
    free(a->mine);
    free(a->records);
    free(a->rolled_back);
    free(a);
}

enum status
store_damage(struct store *store, enum status status, struct diag *diag)
{
    if (atomic_exchange(&store->damaged, true)) {
        return status;
    }
    struct diag unknown = {0};
    if (diag == NULL) {
        diag = &unknown;
        STATUS_IGNORED(
            diag_fail(diag, status, SQLSTATE_DATA_CORRUPTED, "the store is damaged"));
    }
    if (store->env->log != NULL) {
        log_error(store->env->log, "storage", "store damaged: %s", diag->message);
    }
    if (store->options.on_damage != NULL) {
        store->options.on_damage(store->options.damage_arg, diag);
    }
    return status;
}

/* ---- first half ---- */

/* One of ours that still waits for this (walk D): its versions are in place. */
static struct txn *
find_mine(struct store *store, struct gtid gtid)
{
    return store__is_own(store, gtid) ? txn_find_submitted(store, gtid.number) : NULL;
}

static enum status
prepare_txns(struct store *store, struct slice payload, struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    struct reader in = reader_make(payload);
    for (;;) {
        struct txn_record record;
        enum status status = txn_record_decode(&in, &record, diag);
        if (status == STATUS_NOT_FOUND) {
            return STATUS_OK;
        }
        TRY(status);
        GROW(a->records, a->record_count, a->record_capacity);
        a->records[a->record_count++] = record;
        a->commit_time_us = (int64_t)record.commit_time_us;
        struct txn *txn = find_mine(store, record.gtid);
        if (txn != NULL) {
            GROW(a->mine, a->mine_count, a->mine_capacity);
            a->mine[a->mine_count++] = txn;
            store__take_messages(a, txn_changes(txn).messages);
        } else if (!a->was_ahead) {
            TRY(store__apply_record(store, &record, diag));
        }
    }
}

static enum status
check_marks(struct slice marks, struct diag *diag)
{
    struct reader in = reader_make(marks);
    struct sequence_mark mark;
    enum status status;
    do {
        status = sequence_mark_decode(&in, &mark, diag);
    } while (status == STATUS_OK);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static enum status
prepare(struct store *store, struct slice bytes, struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    struct entry_view view;
    struct slice effects;
    if (bytes.size == 0) {
        return STATUS_OK; /* the consensus core's own */
    }
    TRY(entry_decode(bytes, &view, diag));
    switch (view.kind) {
    case ENTRY_TXNS:
        return prepare_txns(store, view.payload, diag);
    case ENTRY_TXN_PART:
        a->has_part = true;
        TRY(txn_part_decode(view.payload, &a->part_of, &effects, diag));
        early_take_part(store, a->part_of, effects);
        return STATUS_OK;
    case ENTRY_TXN_ABORT:
        a->drops_part = true;
        TRY(txn_part_decode(view.payload, &a->dropped_part, &effects, diag));
        early_drop(store, a->dropped_part);
        return STATUS_OK;
    case ENTRY_SEQUENCE:
        a->sequence_marks = view.payload;
        return check_marks(view.payload, diag);
    case ENTRY_UPGRADE:
        return upgrade_entry_decode(view.payload, &a->cluster_version, diag);
    case ENTRY_MEMBERSHIP:
    case ENTRY_TERM_START:
        return STATUS_OK; /* the node's to act upon */
    }
    return STATUS_OK;
}

static void
reset(struct apply_scratch *a)
{
    a->entry.xid.v = 0;
    a->entry.delta_count = a->mine_count = a->record_count = 0;
    buf_clear(&a->messages);
    a->commit_time_us = 0;
    a->cluster_version = 0;
    a->sequence_marks = slice_make(NULL, 0);
    a->has_part = a->drops_part = a->new_term = a->was_ahead = false;
    ASSERT(a->entry.ddl.count == 0);
    a->into = &a->entry;
}

/* ---- rule 4: a newer term ---- */

static void
abort_older_terms(struct store *store, uint64_t term)
{
    mutex_lock(&store->state_mu);
    store->newest_term = term; /* store_admit_writers() looks at it under the mutex */
    if (atomic_load(&store->writer_term) < term) {
        atomic_store(&store->writer_term, 0);
    }
    mutex_unlock(&store->state_mu);
    txn_end_older_terms(store, term);
}

/* ---- second half: rule 6 ---- */

static void
commit_foreign(struct store *store, struct foreign *foreign, struct csn csn)
{
    if (foreign->xid.v != 0) {
        xids_set(&store->xids, foreign->xid, XID_VALUE_COMMITTED(csn.v));
    }
    for (size_t i = 0; i < foreign->delta_count; i++) {
        txn_commit_delta(store, &foreign->deltas[i]);
    }
    catalog_keys_commit(&foreign->catalog_keys, store, csn);
    if (foreign->ddl.count > 0) {
        store->hash = hash128_subtract(store->hash, ddl_commit(store, &foreign->ddl, csn));
    }
}

static void
commit_others(struct store *store, struct csn csn)
{
    struct apply_scratch *a = store->apply;
    commit_foreign(store, &a->entry, csn);
    for (size_t i = 0; i < a->early_count; i++) {
        if (a->early[i].commits) {
            commit_foreign(store, &a->early[i].foreign, csn);
        }
    }
}

static void
move_tables(struct store *store, uint64_t index, uint64_t term)
{
    struct apply_scratch *a = store->apply;
    if (a->new_term) {
        parts_drop_older_terms(&store->parts, term);
    }
    for (size_t i = 0; i < a->record_count; i++) {
        outcomes_note_commit(store, &a->records[i], (struct csn){index});
        if (store->parts.count > 0) {
            parts_drop(&store->parts, a->records[i].gtid);
        }
    }
    if (a->has_part && a->part_of.term >= term) {
        parts_add(&store->parts, a->part_of, index);
    }
    if (a->drops_part) {
        parts_drop(&store->parts, a->dropped_part);
    }
    store->applied_index = index;
    store->former_term = term != store->applied_term ? store->applied_term : store->former_term;
    store->applied_term = term;
    if (a->commit_time_us != 0) {
        atomic_store(&store->applied_commit_time_us, a->commit_time_us);
    }
}

static void
raise_sequences(struct store *store, struct slice marks)
{
    struct reader in = reader_make(marks);
    struct sequence_mark mark;
    while (sequence_mark_decode(&in, &mark, NULL) == STATUS_OK) {
        sequence_raise(store, &mark);
    }
}

/* What the entry changes besides rows of tables that users made. */
struct entry_scope {
    bool ddl, catalog; /* catalog: definitions that more than one session sees */
    bool snapshots;    /* named ones */
    bool foreign;      /* store_foreign_catalog_csn() */
    bool common;       /* store_common_catalog_csn() */
};

static bool
changes_definitions(const struct ddl_list *ddl)
{
    for (size_t i = 0; i < ddl->count; i++) {
        if (!object_is_temporary(ddl->items[i].generation->id)) {
            return true;
        }
    }
    return false;
}

static void
widen(struct store *store, struct entry_scope *scope, const struct ddl_list *ddl,
      const struct txn_delta *deltas, size_t delta_count)
{
    scope->ddl = scope->ddl || ddl->count > 0;
    for (size_t i = 0; i < ddl->count; i++) {
        scope->snapshots |= ddl->items[i].generation->kind == OBJECT_SNAPSHOT;
        scope->common |= ddl->items[i].generation->id.v < CATALOG_OBJECT_ID_END;
        scope->foreign |= ddl->items[i].generation->id.v < CATALOG_OBJECT_ID_END;
    }
    scope->catalog = scope->catalog || changes_definitions(ddl);
    for (size_t i = 0; i < delta_count; i++) {
        const struct body *body = deltas[i].body;
        scope->catalog |= body->is_catalog;
        scope->common |= body->is_catalog && store__is_common_catalog(store, body->table);
    }
}

static struct entry_scope
scope_of(struct store *store)
{
    const struct apply_scratch *a = store->apply;
    struct entry_scope scope = {.common = a->cluster_version != 0};
    widen(store, &scope, &a->entry.ddl, a->entry.deltas, a->entry.delta_count);
    for (size_t i = 0; i < a->early_count; i++) {
        const struct foreign *foreign = &a->early[i].foreign;
        if (a->early[i].commits) {
            widen(store, &scope, &foreign->ddl, foreign->deltas, foreign->delta_count);
        }
    }
    scope.foreign |= scope.catalog;
    for (size_t i = 0; i < a->mine_count; i++) {
        struct txn_changes changes = txn_changes(a->mine[i]);
        widen(store, &scope, changes.ddl, changes.deltas, changes.delta_count);
    }
    return scope;
}

/* For the analysis: the directory's mutex is taken only when there is something for it. */
static void
one_step(struct store *store, uint64_t index, uint64_t term) NO_THREAD_SAFETY_ANALYSIS
{
    struct apply_scratch *a = store->apply;
    struct entry_scope scope = scope_of(store);
    gate_enter(store->pages);
    raise_sequences(store, a->sequence_marks);
    pages_raise_cluster_version(store->pages, a->cluster_version);
    if (scope.ddl) {
        mutex_lock(&store->objects.mu);
    }
    mutex_lock(&store->state_mu);
    for (size_t i = 0; i < a->mine_count; i++) {
        txn_commit_changes(a->mine[i], (struct csn){index});
    }
    commit_others(store, (struct csn){index});
    move_tables(store, index, term);
    if (scope.snapshots) {
        snapshots_commit(store, (struct csn){index});
    }
    mutex_unlock(&store->state_mu);
    if (scope.ddl) {
        mutex_unlock(&store->objects.mu);
    }
    gate_leave(store->pages);
    if (scope.foreign) {
        atomic_store(&store->foreign_catalog_csn, index);
    }
    if (scope.common || scope.snapshots) {
        atomic_store(&store->common_catalog_csn, index);
    }
    if (scope.catalog) {
        /* first: who reads it after taking a snapshot that sees the change is told of it */
        atomic_store(&store->catalog_csn, index);
        if (fault_fires(store->env->faults, FAULT_PUBLISH_SLOW)) {
            thread_sleep_us(PUBLISH_PAUSE_US);
        }
    }
    /* pairs with the loads of txn_take_snapshot(), store_horizon(), xid_state_for_writer() */
    atomic_store(&store->visible_csn, index);
}

/* The proposer of a part learns its index before its proposal returns. */
static void
note_part(struct store *store, uint64_t index)
{
    struct gtid gtid = store->apply->part_of;
    if (store__is_own(store, gtid)) {
        txn_note_part(store, gtid.number, index);
    }
}

static void
tell_sessions(struct store *store, uint64_t index)
{
    struct apply_scratch *a = store->apply;
    if (UNLIKELY(a->messages.size > 0)) {
        if (store->receive != NULL) {
            store->receive(store->receive_arg, (struct csn){index}, buf_slice(&a->messages));
        }
        buf_deinit(&a->messages);
        atomic_store(&store->telling_csn, 0);
    }
    for (size_t i = 0; i < a->mine_count; i++) {
        txn_tell_committed(a->mine[i], (struct csn){index});
    }
}

enum status
store_apply(struct store *store, uint64_t index, uint64_t term, struct slice bytes,
            struct diag *diag)
{
    thread_assert(THREAD_APPLY);
    struct apply_scratch *a = store->apply;
    if (atomic_load(&store->damaged)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the store is damaged and applies nothing");
    }
    if (index <= store->applied_index) {
        return STATUS_OK; /* idempotent */
    }
    if (index != store->applied_index + 1 || term < store->applied_term) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "log entry %" PRIu64 " of term %" PRIu64 " cannot follow %" PRIu64
                         " of term %" PRIu64,
                         index, term, store->applied_index, store->applied_term);
    }
    reset(a);
    a->new_term = term > store->applied_term;
    ahead_take(store, bytes);
    if (a->new_term) {
        abort_older_terms(store, term);
        early_drop_older_terms(store, term);
    }
    enum status status = prepare(store, bytes, diag);
    if (status == STATUS_CORRUPT && !pages_damaged(store->pages) && early_give_up(store)) {
        /* Rows that a large transaction has here may have been given up by it where it ran: the
         * entry that says so comes behind those of others who took them over. */
        foreign_undo(store, &a->entry);
        reset(a);
        a->new_term = term > store->applied_term;
        if (diag != NULL) {
            diag_clear(diag);
        }
        status = prepare(store, bytes, diag);
    }
    if (status != STATUS_OK) {
        foreign_undo(store, &a->entry);
        early_give_up(store);
        diag_while(diag, "applying log entry %" PRIu64, index);
        return status == STATUS_CORRUPT || status == STATUS_IO
                   ? store_damage(store, status, diag)
                   : status;
    }
    if (a->has_part) {
        note_part(store, index);
    }
    if (UNLIKELY(a->messages.size > 0)) {
        atomic_store(&store->telling_csn, index); /* before the commit is visible */
    }
    one_step(store, index, term);
    early_forget_committed(store);
    tell_sessions(store, index);
    return STATUS_OK;
}
