/* restore.c: one transaction turns the present into the state of a snapshot.
 *
 * The objects of both stores are paired by id. A table stays if its definition and the hash of
 * its rows are the same. Any other is dropped, and created again with the snapshot's rows. All
 * of that is ordinary redo, so other nodes, the log archive and backups need nothing special.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/progress.h"
#include "storage/snapshot/snapshot_internal.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/sequences.h"

#include <stdlib.h>

/* One object, then and now. Both generations live as long as their transactions' snapshots. */
struct pair {
    struct object_id id, table;
    enum object_kind kind;
    struct generation *then, *now; /* one may be NULL */
    struct hash128 hash;           /* of a table's rows then */
    bool differs;
};

struct restore {
    struct txn *txn, *past;
    struct pair *pairs; /* sorted by table: a table, then its indexes */
    size_t count, capacity;
    struct restore_counts *counts;
};

/* ---- pairing ---- */

struct collecting {
    struct restore *restore;
    struct txn *txn;
};

/* Temporary objects, and the sequence of object ids, have ids above all others. */
static void
add_if_seen(void *arg, struct generation *g)
{
    const struct collecting *collecting = arg;
    struct restore *r = collecting->restore;
    struct txn *txn = collecting->txn;
    if (g->kind == OBJECT_SNAPSHOT || g->id.v >= TEMPORARY_OBJECT_ID ||
        objects_find(txn_store(txn), txn, (struct xid){0}, VIEW_READ, g->id) != g) {
        return;
    }
    if (r->count == r->capacity) {
        r->capacity = r->capacity * 2 + 64;
        r->pairs = realloc(r->pairs, r->capacity * sizeof(*r->pairs));
        ASSERT(r->pairs != NULL);
    }
    r->pairs[r->count++] = (struct pair){.id = g->id,
                                         .table = g->table,
                                         .kind = g->kind,
                                         .then = txn == r->past ? g : NULL,
                                         .now = txn == r->past ? NULL : g};
}

static void
collect(struct restore *r, struct txn *txn)
{
    mutex_lock(&txn_store(txn)->objects.mu);
    objects_foreach(txn_store(txn), add_if_seen, &(struct collecting){r, txn});
    mutex_unlock(&txn_store(txn)->objects.mu);
}

static int
by_table(const void *a, const void *b)
{
    const struct pair *x = a, *y = b;
    return x->table.v != y->table.v ? (x->table.v > y->table.v ? 1 : -1)
           : x->kind != y->kind     ? (x->kind > y->kind ? 1 : -1)
                                    : (x->id.v > y->id.v) - (x->id.v < y->id.v);
}

static void
make_pairs(struct restore *r)
{
    collect(r, r->past);
    collect(r, r->txn);
    if (r->count == 0) {
        return;
    }
    qsort(r->pairs, r->count, sizeof(*r->pairs), by_table);
    size_t kept = 1;
    for (size_t i = 1; i < r->count; i++) {
        struct pair *last = &r->pairs[kept - 1];
        const struct pair *next = &r->pairs[i];
        if (by_table(last, next) != 0) {
            r->pairs[kept++] = *next;
        } else if (next->then != NULL) {
            last->then = next->then;
        } else {
            last->now = next->now;
        }
    }
    r->count = kept;
}

/* ---- progress ---- */

/* The phase reads the pages of all tables, or of those that differ. */
static void
begin_phase(const struct restore *r, enum progress_phase phase, bool of_all)
{
    uint64_t page_count = 0;
    for (const struct pair *pair = r->pairs; pair < r->pairs + r->count; pair++) {
        if (pair->kind == OBJECT_TABLE && pair->then != NULL && (of_all || pair->differs)) {
            page_count += restore__count_pages(r->past, pair->then);
        }
    }
    progress_begin(txn_waiter(r->txn), phase, page_count);
}

/* ---- comparing ---- */

/* The hashes that the pinned root stores are those of its checkpoint, a little later. */
static enum status
verify_rows(struct restore *r, struct hash128 expected, struct diag *diag)
{
    struct hash128 sum = {0};
    for (struct pair *pair = r->pairs; pair < r->pairs + r->count; pair++) {
        if (pair->kind == OBJECT_TABLE && pair->then != NULL) {
            TRY(restore__hash_rows(r->past, pair->then, &pair->hash, diag));
            sum = hash128_add(sum, pair->hash);
        }
    }
    if (hash128_equal(sum, expected)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_DATA_CORRUPTED,
              "the rows of the snapshot on this node do not add up to its state hash");
    diag_hint(diag, "Nothing was changed. Make another node that has the snapshot the primary, "
                    "or restore a backup.");
    return STATUS_INVALID;
}

static bool
has_rows_of_then(struct store *store, const struct pair *table)
{
    mutex_lock(&store->state_mu);
    bool same = hash128_equal(body_hash(table->now->body), table->hash);
    mutex_unlock(&store->state_mu);
    return same;
}

static void
mark_differences(struct restore *r)
{
    struct store *store = txn_store(r->txn);
    bool table_differs = false;
    for (struct pair *pair = r->pairs; pair < r->pairs + r->count; pair++) {
        if (pair->then == NULL || pair->now == NULL) {
            pair->differs = true;
        } else if (pair->kind == OBJECT_SEQUENCE) {
            pair->differs = !sequence_continues(store, pair->now, pair->then);
        } else {
            pair->differs =
                !slice_equal(pair->then->definition, pair->now->definition) ||
                (pair->kind == OBJECT_INDEX ? table_differs : !has_rows_of_then(store, pair));
        }
        table_differs = pair->kind == OBJECT_TABLE ? pair->differs : table_differs;
    }
}

/* ---- changing; each step is for a pair that differs ---- */

static bool
is_table_of_user(const struct pair *pair)
{
    return pair->kind == OBJECT_TABLE && pair->id.v >= CATALOG_OBJECT_ID_END;
}

/* An index may have gone with its table already. */
static enum status
drop_present(struct restore *r, const struct pair *pair, struct diag *diag)
{
    if (pair->now == NULL || objects_table_write(r->txn, pair->id) == NULL ||
        (pair->kind == OBJECT_SEQUENCE && pair->then != NULL)) {
        return STATUS_OK;
    }
    r->counts->tables_dropped += is_table_of_user(pair) && pair->then == NULL;
    return object_drop(r->txn, pair->id, diag);
}

static enum status
write_table_or_index(struct restore *r, const struct pair *pair, struct diag *diag)
{
    if (pair->then == NULL || pair->kind == OBJECT_SEQUENCE) {
        return STATUS_OK;
    }
    if (pair->kind == OBJECT_INDEX) {
        struct change_result result;
        struct waiter *waiter = txn_waiter(r->txn);
        struct progress *progress = waiter->progress;
        waiter->progress = NULL; /* the build would begin phases of its own */
        enum status status = index_create(r->txn, pair->then->index_def, &result, diag);
        waiter->progress = progress;
        return status;
    }
    uint64_t row_count = 0;
    TRY(table_create(r->txn, pair->id, pair->then->table_def, diag));
    TRY(restore__copy_rows(r->txn, r->past, pair->then, &row_count, diag));
    r->counts->tables_written += is_table_of_user(pair);
    r->counts->rows += is_table_of_user(pair) ? row_count : 0;
    return STATUS_OK;
}

static enum status
write_sequence(struct restore *r, const struct pair *pair, struct diag *diag)
{
    return pair->kind == OBJECT_SEQUENCE && pair->then != NULL
               ? sequence_restore(r->txn, pair->now, pair->then, diag)
               : STATUS_OK;
}

/* All locks come before the first change, so a wait that fails has written nothing. */
static enum status
lock_tables(struct restore *r, struct diag *diag)
{
    struct gentle_lock *locks = calloc(r->count + 1, sizeof(*locks));
    size_t count = 0;
    ASSERT(locks != NULL);
    for (const struct pair *pair = r->pairs; pair < r->pairs + r->count; pair++) {
        if (pair->differs && (count == 0 || locks[count - 1].table.v != pair->table.v)) {
            locks[count++] = (struct gentle_lock){pair->table, TABLE_LOCK_ACCESS_EXCLUSIVE};
        }
    }
    enum status status = tables_lock_together(r->txn, locks, count, diag);
    free(locks);
    return status;
}

/* All locks come first, so that a deadlock with a reader costs no work. Sequences come last,
 * because other nodes apply nothing early behind one (store_early.c). */
static enum status
change_all(struct restore *r, struct diag *diag)
{
    static enum status (*const steps[])(struct restore *, const struct pair *,
                                        struct diag *) = {drop_present, write_table_or_index,
                                                          write_sequence};
    TRY(lock_tables(r, diag));
    for (unsigned step = 0; step < ARRAY_SIZE(steps); step++) {
        for (const struct pair *pair = r->pairs; pair < r->pairs + r->count; pair++) {
            TRY(pair->differs ? steps[step](r, pair, diag) : STATUS_OK);
            TRY(txn_check(r->txn, diag));
        }
    }
    return STATUS_OK;
}

enum status
named_snapshot_restore(struct txn *txn, struct txn *past, struct hash128 hash,
                       struct restore_counts *counts_out, struct diag *diag)
{
    struct restore r = {.txn = txn, .past = past, .counts = counts_out};
    *counts_out = (struct restore_counts){0};
    make_pairs(&r);
    begin_phase(&r, PHASE_VERIFYING, true);
    enum status status = verify_rows(&r, hash, diag);
    if (status == STATUS_OK) {
        mark_differences(&r);
        begin_phase(&r, PHASE_RESTORING, false);
        status = change_all(&r, diag);
    }
    free(r.pairs);
    return status;
}
