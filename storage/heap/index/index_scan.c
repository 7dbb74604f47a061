/* index_scan.c: rows by key. An entry only says that some version of its row had this key: the
 * version that the snapshot sees is found through the row map and its key compared (rule 8).
 * A caller that needs only keys is spared that for entries which were confirmed before.
 * The tuples are copied into the scan, which holds no page between calls.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/working_set.h"
#include "storage/btree/btree_probe.h"
#include "storage/btree/key.h"
#include "storage/btree/key_cursor.h"
#include "storage/btree/key_decode.h"
#include "storage/btree/key_match.h"
#include "storage/heap/index/confirmed_entries.h"
#include "storage/heap/index/dead_entries.h"
#include "storage/heap/index/key_widths.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/index/next_keys.h"
#include "storage/heap/index/row_sieve.h"
#include "storage/heap/index/stored_keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/row_cache.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/heap/wide_row.h"
#include "storage/store_shared.h"
#include "storage/txn/snapshot.h"
#include "storage/txn/usage.h"

#include <assert.h>
#include <stdlib.h>

/* Where the visible version of a row with a long chain lies: its other entries need not walk.
 */
#define REMEMBERED 64

struct remembered {
    struct row_id row; /* 0: nothing */
    struct version_at at;
};

/* Dead entries of one leaf are removed together. Fewer than the minimum cost less to pass. */
#define DEAD_MIN 8U
#define DEAD_MAX 64U

/* Fewer scattered rows, or those of a table that the processor's cache holds, gain nothing from
 * being fetched together. */
#define TOGETHER_ROWS_MIN 3U
#define TOGETHER_BYTES_MIN ((uint64_t)4 << 20)
#define NEIGHBOUR_IDS 16U

#define KEPT_BYTES_MAX 4096U /* of a stopped scan's buffers: enough for a look-up by key */

struct index_scan {
    struct txn *txn;                  /* NULL: it is stopped */
    struct generation *index, *table; /* pinned */
    struct heap heap;
    struct btree tree;
    struct key_cursor cursor;
    unsigned next_entry;
    struct walk walk;  /* of the last row; it has pages only within index_scan_next() */
    struct buf tuples; /* what the rows lent point into */
    struct buf key;    /* of the version at hand */
    struct key_source key_source;
    struct remembered *remembered; /* NULL until a long chain was met */
    struct snapshot remembered_for;
    struct scan_usage usage;
    struct page_counts all_pages; /* of the index and of the table */
    uint64_t layout;              /* serial_layout(); 0: what it reads is not noted */
    struct buf from, to;          /* with a layout: the bounds that the cursor began with */
    struct csn horizon;           /* 0 until an entry led to no row */
    bool leaf_is_dead;            /* so are all entries that were read of the leaf in hand */
    bool spares_heap;             /* and then: */
    struct confirmer confirmer;
    struct key_decoder decoder;
    uint64_t *fetch_count;
    const struct row_sieve *sieve;            /* or NULL */
    struct btree_probe probes[NEXT_KEYS_MAX]; /* of the keys that are expected */
    unsigned probe_count, next_probe;
    struct space_id probed; /* the tree that they have descended */
    unsigned dead_count;
    uint16_t dead[DEAD_MAX]; /* numbers of the cursor's entries that look dead for everybody */
};

/* A tree that was rebuilt or dropped since the snapshot does not get the transaction's entries.
 * The new tree is of no use either, for it lacks the keys of old versions. An index that has
 * moved to another tablespace has kept its tree. */
static bool
was_replaced(struct txn *txn, const struct generation *seen)
{
    if (txn_isolation(txn) == ISOLATION_READ_COMMITTED ||
        store_catalog_csn(txn_store(txn)) <= txn_snapshot_csn(txn).v) {
        return false;
    }
    const struct table_view *view = objects_table_write(txn, seen->id);
    return view == NULL || view->table->body != seen->body ||
           generation_index_state(view->table) != generation_index_state(seen);
}

bool
index_usable(struct txn *txn, struct object_id index)
{
    const struct generation *found = objects_index_read(txn, index);
    bool may_write = !txn_read_only(txn) || txn_has_writes(txn);
    return found != NULL && generation_index_state(found) == INDEX_COMPLETE &&
           !index_is_outdated(found->index_def) && !(may_write && was_replaced(txn, found)) &&
           !objects_filled_later(txn, found);
}

const struct index_definition *
index_stored_definition(struct txn *txn, struct object_id index)
{
    const struct generation *found = objects_index_read(txn, index);
    return found != NULL ? found->index_def : NULL;
}

const struct index_definition *
index_scan_definition(const struct index_scan *scan)
{
    return scan->index->index_def;
}

struct slice
index_program_bytes(struct txn *txn, struct object_id index)
{
    const struct generation *found = objects_index_read(txn, index);
    return found != NULL ? found->index_def->program : (struct slice){0};
}

void
index_lend_program(struct txn *txn, struct object_id index, struct index_definition *definition)
{
    const struct generation *found = objects_index_read(txn, index);
    ASSERT(found != NULL);
    definition->program = found->index_def->program;
    definition->read_count = found->index_def->read_count;
    memcpy(definition->reads, found->index_def->reads, sizeof(definition->reads));
}

enum status
index_pin_usable(struct txn *txn, struct object_id index, struct generation **index_out,
                 struct diag *diag)
{
    struct generation *found = objects_index_read(txn, index);
    /* The plan may be older than the drop or the rebuild. */
    if (found == NULL ? txn_looks_at_newest(txn)
                      : was_replaced(txn, found) &&
                            table_lock_held(txn, found->table, TABLE_LOCK_ROW_EXCLUSIVE)) {
        (void)diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                        "could not serialize access due to a concurrent drop of an index");
        return STATUS_CONFLICT;
    }
    if (found == NULL || generation_index_state(found) != INDEX_COMPLETE) {
        (void)diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                        "index %u does not exist for this snapshot", index.v);
        return STATUS_NOT_FOUND;
    }
    generation_pin(found);
    *index_out = found;
    return STATUS_OK;
}

static void
start(struct index_scan *scan, const struct index_range *range)
{
    struct btree_bound low = {.key = range->low, .inclusive = range->low_inclusive};
    struct btree_bound high = {.key = range->high, .inclusive = range->high_inclusive};
    scan->tree = btree_of(scan->heap.store, scan->index); /* a rebuild may have replaced it */
    key_cursor_start(&scan->cursor, &scan->tree, low, high, range->backward);
    confirmer_forget(&scan->confirmer);
    scan->next_entry = scan->dead_count = 0;
    if (scan->layout != 0) {
        buf_clear(&scan->from);
        buf_append(&scan->from, scan->cursor.pieces.from.data, scan->cursor.pieces.from.size);
        buf_clear(&scan->to);
        buf_append(&scan->to, scan->cursor.pieces.to.data, scan->cursor.pieces.to.size);
    }
}

/* A REPEATABLE READ transaction may have made an index over a column that others have added
 * since its snapshot. */
static struct generation *
with_newest_columns(struct txn *txn, struct generation *seen)
{
    if (txn_isolation(txn) != ISOLATION_REPEATABLE_READ) {
        return seen;
    }
    const struct table_view *newest = objects_table_write(txn, seen->id);
    return newest != NULL && newest->table->body == seen->body ? newest->table : seen;
}

enum status
index_scan_open(struct txn *txn, struct object_id index, const struct index_range *range,
                struct index_scan **scan_out, struct diag *diag)
{
    *scan_out = NULL;
    return index_scan_reopen(txn, index, range, scan_out, diag);
}

enum status
index_scan_reopen(struct txn *txn, struct object_id index, const struct index_range *range,
                  struct index_scan **scan_io, struct diag *diag)
{
    struct generation *found = NULL;
    TRY(index_pin_usable(txn, index, &found, diag));
    const struct table_view *view = objects_table_read(txn, found->table);
    if (view == NULL) {
        generation_unpin(found);
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "the table of index %u does not exist for this snapshot", index.v);
    }
    struct index_scan *scan = *scan_io != NULL ? *scan_io : calloc(1, sizeof(*scan));
    ASSERT(scan != NULL && scan->txn == NULL);
    scan->txn = txn;
    scan->index = found;
    scan->layout = serial_is_watched(txn) ? serial_layout(view) : 0;
    scan->table = with_newest_columns(txn, view->table);
    generation_pin(scan->table);
    scan->heap = heap_of(txn_store(txn), scan->table);
    walk_init(&scan->walk, &scan->heap, (struct row_id){0}, NULL);
    scan->usage = usage_begin_scan(txn);
    scan->probe_count = scan->next_probe = 0;
    start(scan, range);
    *scan_io = scan;
    return STATUS_OK;
}

void
index_scan_spare_heap(struct index_scan *scan, unsigned key_count, uint64_t *fetch_count_io)
{
    scan->spares_heap = scan->cursor.pieces.copies_notes = true;
    scan->fetch_count = fetch_count_io;
    key_decoder_start(&scan->decoder, scan->index->index_def, scan->heap.definition, key_count);
}

void
index_scan_use_widths(struct index_scan *scan, const int32_t *widths)
{
    key_decoder_use_widths(&scan->decoder, widths);
}

/* SERIALIZABLE finds concurrent writers by visiting the rows of the range that it notes. */
void
index_scan_use_sieve(struct index_scan *scan, const struct row_sieve *sieve)
{
    scan->sieve = scan->layout == 0 ? sieve : NULL;
}

static bool
is_sifted_out(const struct index_scan *scan, struct row_id row)
{
    return UNLIKELY(scan->sieve != NULL) && !row_sieve_may_have(scan->sieve, row);
}

bool
index_scan_is_drained(const struct index_scan *scan)
{
    return scan->next_entry == scan->cursor.count && key_cursor_is_done(&scan->cursor);
}

bool
index_scan_is_of_large_table(const struct index_scan *scan)
{
    return (uint64_t)space_page_count(scan->heap.pages, scan->heap.space) *
               scan->heap.page_size >=
           TOGETHER_BYTES_MIN;
}

/* For each key so far, rounded up. An EXISTS may stop at the first of many. */
static uint64_t
usual_rows_read(const struct index_scan *scan)
{
    return scan->usage.read / MAX(scan->usage.scans, 1) + 1;
}

enum status
index_scan_expect_keys(struct index_scan *scan, const struct slice *keys, unsigned count,
                       bool *are_scattered_out, struct diag *diag)
{
    static_assert(NEXT_KEYS_MAX <= PROBES_MAX &&
                      NEXT_KEYS_MAX * PROBE_ROWS_MAX <= ROW_CACHE_MAX,
                  "the keys and their rows are fetched in one call");
    ASSERT(count <= NEXT_KEYS_MAX);
    const struct btree tree = btree_of(scan->heap.store, scan->index);
    struct btree_probe *probes = scan->probes;
    *are_scattered_out = false;
    scan->probe_count = scan->next_probe = 0;
    for (unsigned i = 0; i < count; i++) {
        probes[i].key = keys[i];
    }
    const struct page_counts before = pages_counts_of_thread();
    TRY(btree_probe_all(&tree, probes, count, diag));
    page_counts_add_since(&scan->usage.pages, before);
    page_counts_add_since(&scan->all_pages, before);
    scan->probe_count = count;
    scan->probed = tree.space;
    struct row_id rows[NEXT_KEYS_MAX * PROBE_ROWS_MAX];
    unsigned row_count = 0, leaf_count = 0, place_count = 0;
    const uint64_t wanted = scan->spares_heap ? 0 : usual_rows_read(scan);
    for (unsigned i = 0; i < count; i++) {
        leaf_count += i == 0 || !btree_link_equal(probes[i].leaf, probes[i - 1].leaf);
        for (unsigned r = 0; r < MIN(probes[i].row_count, wanted); r++) {
            const struct row_id row = probes[i].rows[r];
            place_count += row_count == 0 || row.v - rows[row_count - 1].v > NEIGHBOUR_IDS;
            rows[row_count++] = row;
        }
    }
    row_cache_fetch(&scan->heap, rows, row_count);
    *are_scattered_out = MAX(leaf_count, place_count) >= TOGETHER_ROWS_MIN;
    return STATUS_OK;
}

static void
use_probe(struct index_scan *scan, struct slice key)
{
    for (unsigned i = scan->next_probe; i < scan->probe_count; i++) {
        if (scan->probed.v == scan->tree.space.v && slice_equal(scan->probes[i].key, key)) {
            btree_cursor_hint(&scan->cursor.pieces, &scan->probes[i]);
            scan->next_probe = i + 1;
            return;
        }
    }
}

enum status
index_scan_restart(struct index_scan *scan, const struct index_range *range, struct diag *diag)
{
    UNUSED(diag);
    scan->usage.scans++;
    scan->cursor.pieces.tries_last_leaf = true;
    start(scan, range);
    use_probe(scan, range->low);
    return STATUS_OK;
}

static void
remember(struct index_scan *scan, const struct walk *walk)
{
    if (scan->remembered == NULL) {
        scan->remembered = calloc(REMEMBERED, sizeof(scan->remembered[0]));
        ASSERT(scan->remembered != NULL);
    }
    scan->remembered[walk->row.v % REMEMBERED] =
        (struct remembered){.row = walk->row, .at = walk->at};
}

static void
forget(struct index_scan *scan)
{
    if (scan->remembered != NULL) {
        memset(scan->remembered, 0, REMEMBERED * sizeof(scan->remembered[0]));
    }
}

/* The place may have been swung or vacuumed since: it only counts if what lies there is seen.
 */
static enum status
try_remembered(struct index_scan *scan, struct walk *walk, bool *there_out, struct diag *diag)
{
    *there_out = false;
    if (LIKELY(scan->remembered == NULL)) {
        return STATUS_OK;
    }
    const struct remembered *known = &scan->remembered[walk->row.v % REMEMBERED];
    if (known->row.v != walk->row.v ||
        known->at.page.v >= space_page_count(scan->heap.pages, scan->heap.space)) {
        return STATUS_OK;
    }
    walk_end(walk);
    TRY(page_pin(scan->heap.pages, scan->heap.space, known->at.page, 0, &walk->page, diag));
    page_latch_shared(walk->page);
    *there_out = heap_page_read(page_data(walk->page), scan->heap.page_size, known->at.line,
                                &walk->version) &&
                 walk->version.row.v == walk->row.v &&
                 version_readable(scan->txn, scan->heap.body, &walk->version);
    page_unlatch(walk->page);
    if (!*there_out) {
        walk_end(walk);
    }
    return STATUS_OK;
}

static struct csn
horizon_of(struct index_scan *scan)
{
    if (scan->horizon.v == 0) {
        scan->horizon = store_horizon(scan->heap.store);
    }
    return scan->horizon;
}

/* The versions that a walk has not seen on its way. */
enum passed { PASSED_NONE, PASSED_DEAD, PASSED_LIVE }; /* LIVE: somebody may see one of them */

static enum status
find_visible(struct index_scan *scan, struct walk *walk, bool *there_out,
             enum passed *passed_out, struct diag *diag)
{
    struct store *store = scan->heap.store;
    *passed_out = PASSED_NONE;
    TRY(try_remembered(scan, walk, there_out, diag));
    if (*there_out) {
        return STATUS_OK;
    }
    unsigned steps = 1;
    TRY(walk_step(walk, there_out, diag));
    for (; *there_out && !version_readable(scan->txn, scan->heap.body, &walk->version);
         steps++) {
        const bool are_dead = *passed_out != PASSED_LIVE &&
                              (version_undone(store, &walk->version) ||
                               (walk->version.xmax != 0 && /* or it needs no horizon */
                                version_expired(store, &walk->version, horizon_of(scan))));
        *passed_out = are_dead ? PASSED_DEAD : PASSED_LIVE;
        TRY(walk_step(walk, there_out, diag));
    }
    if (*there_out && steps > 2) {
        remember(scan, walk);
    }
    return STATUS_OK;
}

/* The version that is seen has another key. Was it there before every snapshot? A row that has
 * had no other version keeps its entry, also if a function now computes another key for it. */
static bool
has_outlived_key(struct index_scan *scan, const struct version *seen, enum passed passed)
{
    return (passed == PASSED_DEAD || !version_at_none(seen->prev)) &&
           !version_begins_after(scan->heap.store, seen, horizon_of(scan));
}

static bool
may_confirm(const struct index_scan *scan)
{
    return scan->spares_heap && scan->cursor.depth == 0;
}

static enum status
compare_key(struct index_scan *scan, struct slice tuple, struct slice key, bool *is_equal_out,
            struct diag *diag)
{
    const struct index_definition *index = scan->index->index_def;
    *is_equal_out = key_surely_matches(index, scan->heap.definition, tuple, key);
    if (*is_equal_out) {
        return STATUS_OK;
    }
    const enum status status =
        key_source_plain(&scan->key_source, &scan->heap, index, &tuple, diag);
    *is_equal_out =
        status == STATUS_OK &&
        key_of_version(&scan->key, index, scan->heap.definition, tuple) != KEY_ABSENT &&
        slice_equal(buf_slice(&scan->key), key);
    key_source_forget(&scan->key_source);
    return status;
}

/* Appends the row's tuple if the version seen has the entry's key. */
static enum status
fetch_row(struct index_scan *scan, struct btree_entry entry, struct row_view *view_out,
          bool *taken_out, struct diag *diag)
{
    struct walk *walk = &scan->walk;
    bool there = false;
    enum passed passed;
    *taken_out = false;
    walk_move(walk, entry.row);
    enum status status = find_visible(scan, walk, &there, &passed, diag);
    bool is_dead = passed != PASSED_LIVE;
    if (status == STATUS_OK && there) {
        const struct slice tuple = walk->version.tuple;
        status = compare_key(scan, tuple, entry.key, taken_out, diag);
        if (*taken_out) {
            status = row_append_whole(&scan->heap, scan->txn, tuple, &scan->tuples, diag);
            view_out->writer = walk->version.writer;
            view_out->revision = walk->version.revision;
            scan->usage.fetched++;
            if (may_confirm(scan) && key_decoder_is_exact(&scan->decoder, entry.key, tuple)) {
                confirmer_add(&scan->confirmer, scan->next_entry - 1, &walk->version);
            }
        }
        is_dead = !*taken_out && has_outlived_key(scan, &walk->version, passed);
    }
    if (UNLIKELY(is_dead) && status == STATUS_OK && scan->cursor.depth == 0) {
        scan->dead[scan->dead_count++] = (uint16_t)(scan->next_entry - 1);
    } else {
        scan->leaf_is_dead = false;
    }
    return status;
}

static enum status
take_row(struct index_scan *scan, struct btree_entry entry, struct row_view *view_out,
         bool *taken_out, struct diag *diag)
{
    if (may_confirm(scan) && confirmer_holds(&scan->confirmer, scan->next_entry - 1)) {
        key_decode(&scan->decoder, entry.key, &scan->tuples);
        scan->leaf_is_dead = false;
        *view_out = (struct row_view){0};
        *taken_out = true;
        return STATUS_OK;
    }
    if (is_sifted_out(scan, entry.row)) {
        scan->leaf_is_dead = false;
        return STATUS_OK;
    }
    if (UNLIKELY(scan->fetch_count != NULL)) {
        ++*scan->fetch_count;
    }
    return fetch_row(scan, entry, view_out, taken_out, diag);
}

/* Sizes first, for the buffer moves as it grows; then the places. */
static void
place_rows(struct index_scan *scan, struct row_view *rows, unsigned count)
{
    const uint8_t *at = scan->tuples.data;
    for (unsigned i = 0; i < count; i++) {
        rows[i].tuple.data = at;
        at += rows[i].tuple.size;
    }
}

static void
remove_dead(struct index_scan *scan)
{
    struct key_list entries = {0};
    walk_end(&scan->walk);
    for (unsigned i = 0; i < scan->dead_count; i++) {
        key_list_add(&entries, key_cursor_entry(&scan->cursor, scan->dead[i]), false);
    }
    dead_entries_remove(&scan->heap, scan->table, scan->index, &entries);
    key_list_deinit(&entries);
    scan->dead_count = 0;
}

static enum status
note_confirmed(struct index_scan *scan, struct diag *diag)
{
    if (!scan->spares_heap) {
        return STATUS_OK;
    }
    struct page_counts before = pages_counts_of_thread();
    TRY(confirmer_flush(&scan->confirmer, diag));
    page_counts_add_since(&scan->usage.pages, before);
    return STATUS_OK;
}

static enum status
next_leaf(struct index_scan *scan, struct diag *diag)
{
    walk_end(&scan->walk);
    /* The last few entries of a leaf go as well, so that the leaf itself can go. */
    if (scan->dead_count >= DEAD_MIN ||
        (scan->dead_count > 0 && scan->leaf_is_dead && !key_cursor_is_done(&scan->cursor))) {
        remove_dead(scan);
    }
    TRY(note_confirmed(scan, diag));
    confirmer_forget(&scan->confirmer);
    struct page_counts before = pages_counts_of_thread();
    scan->next_entry = scan->dead_count = 0;
    scan->leaf_is_dead = true;
    TRY(key_cursor_next(&scan->cursor, diag));
    page_counts_add_since(&scan->usage.pages, before);
    return STATUS_OK;
}

/* A scan that stops early, as under LIMIT, has read only up to its last entry. */
static enum status
note_progress(struct index_scan *scan, struct diag *diag)
{
    struct key_cursor *cursor = &scan->cursor;
    bool backward = cursor->pieces.backward;
    struct key_range range = {.index = scan->index->id,
                              .from = buf_slice(&scan->from),
                              .to = buf_slice(&scan->to),
                              .includes_to = scan->to.size == 0};
    if (scan->next_entry > 0 &&
        (scan->next_entry < cursor->count || !key_cursor_is_done(cursor))) {
        struct slice last = key_cursor_entry(cursor, scan->next_entry - 1).key;
        range.from = backward ? last : range.from;
        range.to = backward ? range.to : last;
        range.includes_to |= !backward;
    }
    return serial_read_range(scan->txn, scan->table->id, scan->layout, &range, diag);
}

/* Prepares for up to `wanted` next entries of the leaf. Returns the entry behind them. */
static unsigned
fetch_together(struct index_scan *scan, unsigned wanted)
{
    const unsigned first = scan->next_entry;
    const unsigned end = MIN(scan->cursor.count, first + MIN(wanted, ROW_CACHE_MAX));
    if (may_confirm(scan)) {
        confirmer_prefetch(&scan->confirmer, first, end);
    }
    if (end - first < TOGETHER_ROWS_MIN || scan->cursor.depth != 0 || scan->spares_heap ||
        !index_scan_is_of_large_table(scan)) {
        return end;
    }
    struct row_id rows[ROW_CACHE_MAX];
    unsigned count = 0;
    for (unsigned i = first; i < end; i++) {
        rows[count] = key_cursor_entry(&scan->cursor, i).row;
        count += !is_sifted_out(scan, rows[count]) &&
                 (count == 0 || rows[count].v - rows[count - 1].v > NEIGHBOUR_IDS);
    }
    if (count >= TOGETHER_ROWS_MIN) {
        row_cache_fetch(&scan->heap, rows, count);
    }
    return end;
}

static enum status
take_rows(struct index_scan *scan, struct row_view *rows, unsigned capacity,
          unsigned *count_out, struct diag *diag)
{
    unsigned count = 0, prepared_end = 0;
    while (count < capacity && scan->tuples.size < WHOLE_ROWS_BYTES_MAX) {
        if (scan->next_entry == scan->cursor.count) {
            if (count > 0 && !key_cursor_is_done(&scan->cursor)) {
                break; /* a leaf at a time is enough */
            }
            TRY(next_leaf(scan, diag));
            if (scan->cursor.count == 0) {
                break;
            }
            prepared_end = 0;
        }
        if (scan->next_entry >= prepared_end) {
            prepared_end = fetch_together(scan, capacity - count);
        }
        struct btree_entry entry = key_cursor_entry(&scan->cursor, scan->next_entry++);
        size_t before = scan->tuples.size;
        bool taken = false;
        scan->usage.read++;
        TRY(take_row(scan, entry, &rows[count], &taken, diag));
        if (taken) {
            rows[count].row = entry.row;
            rows[count++].tuple.size = scan->tuples.size - before;
        } else if (scan->dead_count == DEAD_MAX) {
            remove_dead(scan);
        }
    }
    *count_out = count;
    return STATUS_OK;
}

enum status
index_scan_next(struct index_scan *scan, struct row_view *rows, unsigned capacity,
                unsigned *count_out, struct diag *diag)
{
    unsigned count = 0;
    *count_out = 0;
    buf_clear(&scan->tuples);
    struct snapshot snapshot = txn_snapshot(scan->txn);
    if (scan->remembered_for.csn.v != snapshot.csn.v ||
        scan->remembered_for.command != snapshot.command) {
        forget(scan);
        scan->remembered_for = snapshot;
    }
    if (scan->spares_heap) {
        confirmer_begin(&scan->confirmer, &scan->heap, &scan->cursor.pieces, snapshot.csn);
    }
    struct page_counts pages_before = pages_counts_of_thread();
    enum status status = take_rows(scan, rows, capacity, &count, diag);
    walk_end(&scan->walk);
    TRY(status);
    if (UNLIKELY(scan->dead_count >= DEAD_MIN)) {
        remove_dead(scan);
    }
    TRY(note_confirmed(scan, diag));
    TRY(scan->layout != 0 ? note_progress(scan, diag) : STATUS_OK);
    place_rows(scan, rows, count);
    page_counts_add_since(&scan->all_pages, pages_before);
    *count_out = count;
    return STATUS_OK;
}

enum status
index_scan_fill_sieve(struct index_scan *scan, struct row_sieve *sieve, struct diag *diag)
{
    do {
        TRY(txn_check(scan->txn, diag));
        TRY(next_leaf(scan, diag));
        for (; scan->next_entry < scan->cursor.count; scan->next_entry++) {
            row_sieve_add(sieve, key_cursor_entry(&scan->cursor, scan->next_entry).row);
        }
        scan->usage.read += scan->cursor.count;
    } while (scan->cursor.count > 0 && !row_sieve_is_full(sieve));
    return STATUS_OK;
}

static void
count_usage(const struct index_scan *scan)
{
    struct page_counts all = scan->all_pages, own = scan->usage.pages;
    usage_end_scan(&scan->usage, scan->index->id);
    usage_add_pages(&scan->usage, scan->table->id,
                    (struct page_counts){.hits = all.hits - MIN(all.hits, own.hits),
                                         .reads = all.reads - MIN(all.reads, own.reads)});
}

static void
free_buffers(struct index_scan *scan)
{
    key_cursor_deinit(&scan->cursor);
    buf_deinit(&scan->tuples);
    buf_deinit(&scan->key);
    buf_deinit(&scan->from);
    buf_deinit(&scan->to);
    buf_deinit(&scan->confirmer.found);
    key_decoder_deinit(&scan->decoder);
}

void
index_scan_add_working_set(const struct index_scan *scan, struct working_set *set)
{
    working_set_add(set, scan, offsetof(struct index_scan, confirmer));
}

void
index_scan_stop(struct index_scan *scan)
{
    if (scan == NULL || scan->txn == NULL) {
        return;
    }
    count_usage(scan);
    key_source_deinit(&scan->key_source);
    free(scan->remembered);
    generation_unpin(scan->index);
    generation_unpin(scan->table);
    if (key_cursor_bytes(&scan->cursor) + scan->tuples.capacity + scan->key.capacity >
        KEPT_BYTES_MAX) {
        free_buffers(scan);
    }
    scan->txn = NULL;
    scan->spares_heap = scan->cursor.pieces.copies_notes = false;
    scan->cursor.pieces.tries_last_leaf = false;
    scan->fetch_count = NULL;
    scan->sieve = NULL;
    scan->remembered = NULL;
    scan->horizon.v = 0;
    scan->remembered_for = (struct snapshot){0};
    scan->all_pages = (struct page_counts){0};
}

void
index_scan_close(struct index_scan *scan)
{
    if (scan != NULL) {
        index_scan_stop(scan);
        free_buffers(scan);
        free(scan);
    }
}
