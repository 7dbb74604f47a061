/* new_rows.c: see new_rows.h.
 *
 *   tuples --> heap, a page at a time, and the row map with it
 *          --> each index: keys sorted, a leaf at a time (btree_insert_run)
 *          --> entries put off: one by one (key_insert)
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/new_rows.h"
#include "storage/btree/key.h"
#include "storage/btree/key_list.h"
#include "storage/btree/key_pieces.h"
#include "storage/btree/terms.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/index_build.h"
#include "storage/heap/index/key_claims.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/version.h"
#include "storage/txn/txn_id.h"

#include <stdlib.h>

#define STEP_ROWS 64U /* in one hold of the gate */

/* ---- heap and row map ---- */

struct placing {
    struct new_rows *rows;
    struct warm warm;
    struct page *map_page, *target; /* pinned */
};

static struct row_id
row_at(const struct new_rows *rows, unsigned i)
{
    return (struct row_id){rows->first.v + i};
}

static enum status
enter(const struct new_rows *rows, struct xid *xid_out, struct diag *diag)
{
    gate_enter(rows->heap->pages);
    *xid_out = rows->xid;
    enum status status = rows->txn == NULL
                             ? STATUS_OK
                             : txn_row_xid(rows->txn, rows->heap->table, xid_out, diag);
    if (status != STATUS_OK) {
        gate_leave(rows->heap->pages);
    }
    return status;
}

/* Those that follow the first one onto its page, as far as there is room at once. */
static unsigned
place_more(const struct placing *placing, struct version version, unsigned from, unsigned count,
           struct version_at *at)
{
    const struct heap *heap = placing->rows->heap;
    uint8_t *data = page_data(placing->target);
    unsigned done = 1;
    page_latch_exclusive(placing->target);
    page_dirty(placing->target);
    for (; done < count; done++) {
        version.row = row_at(placing->rows, from + done);
        version.tuple = placing->rows->tuples[from + done];
        if (heap_page_room(data, heap->page_size) < version.tuple.size) {
            break;
        }
        at[done] = (struct version_at){
            .page = at[0].page,
            .line = (uint16_t)heap_page_add(data, heap->page_size, &version)};
    }
    page_watch_note(heap->watch, at[0].page);
    page_unlatch(placing->target);
    return done;
}

static void
set_map(const struct placing *placing, unsigned from, unsigned count,
        const struct version_at *at)
{
    page_latch_exclusive(placing->map_page);
    page_dirty(placing->map_page);
    for (unsigned i = 0; i < count; i++) {
        row_map_put(placing->rows->heap, placing->map_page, row_at(placing->rows, from + i),
                    at[i]);
    }
    page_unlatch(placing->map_page);
}

/* Rows [from, from + count) have their entries on one page of the row map. */
static enum status
place_step(struct placing *placing, unsigned from, unsigned count, unsigned *done_out,
           struct diag *diag)
{
    const struct new_rows *rows = placing->rows;
    struct version_at at[STEP_ROWS];
    struct xid xid;
    TRY(enter(rows, &xid, diag));
    struct version version = {.xmin = xid.v,
                              .writer =
                                  rows->txn == NULL ? rows->writer : txn_writer(rows->txn),
                              .cmin = rows->txn == NULL ? 0 : txn_command_id(rows->txn),
                              .row = row_at(rows, from),
                              .prev = VERSION_AT_NONE,
                              .tuple = rows->tuples[from]};
    enum status status =
        place_version(rows->heap, &placing->warm, &version, &placing->target, &at[0], diag);
    if (status == STATUS_OK) {
        *done_out = count == 1 ? 1 : place_more(placing, version, from, count, at);
        set_map(placing, from, *done_out, at);
    }
    gate_leave(rows->heap->pages);
    return status;
}

static enum status
place_all(struct placing *placing, struct diag *diag)
{
    const struct new_rows *rows = placing->rows;
    uint64_t per_page = row_map_rows_per_page(rows->heap), map_end = 0;
    for (unsigned i = 0, done = 0; i < rows->count; i += done) {
        uint64_t slot = row_at(rows, i).v - 1;
        if (slot >= map_end) {
            page_unpin(placing->map_page);
            TRY(row_map_pin(rows->heap, row_at(rows, i), &placing->warm, &placing->map_page,
                            diag));
            map_end = (slot / per_page + 1) * per_page;
        }
        unsigned count = MIN(STEP_ROWS, MIN(rows->count - i, (unsigned)(map_end - slot)));
        enum status status = place_step(placing, i, count, &done, diag);
        if (status == STATUS_AGAIN) {
            status = warm_fetch(&placing->warm, rows->heap->pages, diag);
            done = 0;
        }
        TRY(status);
    }
    return STATUS_OK;
}

static enum status
place_rows(struct new_rows *rows, struct diag *diag)
{
    struct placing placing = {.rows = rows};
    enum status status = place_all(&placing, diag);
    page_unpin(placing.map_page);
    page_unpin(placing.target);
    warm_release(&placing.warm);
    return status;
}

/* ---- index entries ---- */

/* An entry that is put off. */
struct later {
    unsigned row, index; /* positions in new_rows.tuples and in the view */
};

struct entries {
    struct new_rows *rows;
    struct key_batch batch;
    struct key_list keys;
    struct warm warm;
    struct later *later;
    size_t later_count, later_capacity;
    unsigned index; /* in hand */
    bool met_key;   /* btree_insert() has met the entry's key */
};

static void
put_off(struct entries *entries, unsigned row)
{
    if (entries->later_count == entries->later_capacity) {
        entries->later_capacity = entries->later_capacity * 2 + 16;
        entries->later =
            realloc(entries->later, entries->later_capacity * sizeof(entries->later[0]));
        ASSERT(entries->later != NULL);
    }
    entries->later[entries->later_count++] = (struct later){row, entries->index};
}

static enum status
admit(void *arg, struct diag *diag)
{
    struct entries *entries = arg;
    struct xid xid;
    return entries->rows->txn == NULL
               ? STATUS_OK
               : txn_row_xid(entries->rows->txn, entries->rows->heap->table, &xid, diag);
}

static enum status
refuse_key(void *arg, struct row_id other, struct diag *diag)
{
    UNUSED(other);
    UNUSED(diag);
    ((struct entries *)arg)->met_key = true;
    return STATUS_CONFLICT;
}

static void
collect_keys(struct entries *entries, const struct generation *index)
{
    const struct new_rows *rows = entries->rows;
    struct buf key = BUF_EMPTY;
    enum status status = STATUS_OK;
    key_list_clear(&entries->keys);
    for (unsigned i = 0; i < rows->count; i++) {
        enum key_form form = KEY_ABSENT;
        struct diag ignored;
        diag_clear(&ignored);
        if (status ==
            STATUS_OK) { /* an expression may take long: none is computed after a failure */
            status = waiter_work(1)
                         ? STATUS_CANCELLED
                         : key_from_tuple(&key, index->index_def, rows->heap->definition,
                                          rows->tuples[i], &form, &ignored);
        }
        if (status != STATUS_OK || key_is_long(buf_slice(&key), rows->heap->page_size)) {
            put_off(entries, i); /* key_insert() cuts it, or says what is wrong with it */
            continue;
        }
        if (form == KEY_ABSENT) {
            continue;
        }
        struct btree_entry entry = {.key = buf_slice(&key), .row = row_at(rows, i)};
        key_list_add(&entries->keys, entry, form == KEY_HAS_NULL);
    }
    buf_deinit(&key);
    key_list_sort(&entries->keys);
}

/* Rows are put off after a failure, and once the list is long. */
static void
collect_terms(struct entries *entries, const struct generation *index)
{
    const struct new_rows *rows = entries->rows;
    struct term_set terms = {0};
    struct diag ignored;
    bool good = true;
    diag_clear(&ignored);
    key_list_clear(&entries->keys);
    for (unsigned i = 0; i < rows->count; i++) {
        good = good && entries->keys.count < TERMS_MAX && !waiter_work(1 + terms.count) &&
               terms_from_tuple(&terms, index->index_def, rows->heap->definition,
                                rows->tuples[i], &ignored) == STATUS_OK;
        if (good) {
            key_list_add_terms(&entries->keys, &terms, row_at(rows, i));
        } else {
            put_off(entries, i);
        }
    }
    term_set_deinit(&terms);
    key_list_sort(&entries->keys);
}

/* One that did not go with others: its leaf must be split, or its key is there. */
static enum status
insert_one(struct entries *entries, const struct btree *tree, size_t at, bool unique,
           struct diag *diag)
{
    bool has_null;
    struct btree_entry entry = key_list_entry(&entries->keys, at, &has_null);
    struct btree_hooks hooks = {.arg = entries,
                                .warm = &entries->warm,
                                .admit = admit,
                                .check = unique && !has_null ? refuse_key : NULL};
    unsigned row = (unsigned)(entry.row.v - entries->rows->first.v);
    entries->met_key = false;
    enum status status = btree_insert(tree, entry, &hooks, diag);
    if (entries->met_key) {
        put_off(entries, row);
        return STATUS_OK;
    }
    entries->rows->failed = row;
    return status;
}

static enum status
insert_sorted(struct entries *entries, const struct generation *index, bool unique,
              struct diag *diag)
{
    struct btree tree = btree_of(entries->rows->heap->store, index);
    struct btree_hooks hooks = {.arg = entries, .warm = &entries->warm, .admit = admit};
    if (index_is_inverted(index->index_def)) {
        collect_terms(entries, index);
    } else {
        collect_keys(entries, index);
    }
    for (size_t at = 0; at < entries->keys.count;) {
        size_t done = 0;
        enum status status =
            btree_insert_run(&tree, &entries->keys, at, unique, &hooks, &done, diag);
        if (status == STATUS_AGAIN) {
            TRY(warm_fetch(&entries->warm, tree.pages, diag));
            continue;
        }
        TRY(status);
        if (done == 0) {
            TRY(insert_one(entries, &tree, at, unique, diag));
            done = 1;
        }
        at += done;
    }
    return STATUS_OK;
}

/* At apply an index that cannot be had here becomes invalid (rule 9). */
static enum status
settle(const struct new_rows *rows, struct generation *index, enum status status,
       struct diag *local, struct diag *diag)
{
    if (rows->txn != NULL) {
        if (status != STATUS_OK && diag != NULL) {
            *diag = *local;
        }
        return status;
    }
    return index_settle(rows->heap->store, index, status, local, diag);
}

static enum status
insert_index(struct entries *entries, struct generation *index, struct diag *diag)
{
    const struct new_rows *rows = entries->rows;
    bool unique = rows->txn != NULL && index->index_def->unique;
    enum index_state state = generation_index_state(index);
    if (state == INDEX_INVALID || (state == INDEX_BUILDING && unique)) {
        for (unsigned i = 0; i < rows->count; i++) {
            put_off(entries, i); /* key_insert() knows what such an index means */
        }
        return STATUS_OK;
    }
    struct diag local;
    diag_clear(&local);
    enum status status = insert_sorted(entries, index, unique, &local);
    return settle(rows, index, status, &local, diag);
}

static int
compare_later(const void *a, const void *b)
{
    const struct later *x = a, *y = b;
    return x->row != y->row ? (x->row < y->row ? -1 : 1)
                            : (x->index > y->index) - (x->index < y->index);
}

static enum status
insert_checked(struct entries *entries, struct later which, struct diag *diag)
{
    struct new_rows *rows = entries->rows;
    struct generation *index = rows->view->indexes[which.index];
    const struct key_writer writer = {.heap = rows->heap,
                                      .txn = rows->txn,
                                      .warm = &entries->warm,
                                      .row = row_at(rows, which.row),
                                      .tuple = rows->tuples[which.row],
                                      .result = rows->result};
    struct diag local;
    diag_clear(&local);
    rows->failed = which.row;
    enum status status = key_insert(&writer, index, &local);
    return settle(rows, index, status, &local, diag);
}

/* The rows before `end` have all their entries. Those that another check has passed over are
 * checked again, which key_insert() does also for an entry that is there. */
static enum status
claim_keys(struct entries *entries, unsigned end, struct diag *diag)
{
    const struct table_view *view = entries->rows->view;
    struct key_claims *claims = heap_memory_claims(entries->rows->heap);
    unsigned row;
    while ((row = key_batch_claim(claims, &entries->batch, end)) < end) {
        for (unsigned i = 0; i < view->index_count; i++) {
            if (view->indexes[i]->index_def->unique) {
                TRY(insert_checked(entries, (struct later){row, i}, diag));
            }
        }
    }
    return STATUS_OK;
}

static enum status
insert_later(struct entries *entries, struct diag *diag)
{
    if (entries->later_count > 1) {
        qsort(entries->later, entries->later_count, sizeof(entries->later[0]), compare_later);
    }
    for (size_t i = 0; i < entries->later_count; i++) {
        TRY(claim_keys(entries, entries->later[i].row, diag));
        TRY(insert_checked(entries, entries->later[i], diag));
    }
    return claim_keys(entries, entries->rows->count, diag);
}

enum status
new_rows_add_entries(struct new_rows *rows, struct diag *diag)
{
    struct entries entries = {.rows = rows,
                              .batch = {.first = rows->first, .count = rows->count}};
    enum status status = STATUS_OK;
    key_batch_begin(heap_memory_claims(rows->heap), &entries.batch);
    for (unsigned i = 0; status == STATUS_OK && i < rows->view->index_count; i++) {
        entries.index = i;
        status = insert_index(&entries, rows->view->indexes[i], diag);
    }
    if (status == STATUS_OK) {
        status = insert_later(&entries, diag);
    }
    key_batch_end(heap_memory_claims(rows->heap), &entries.batch);
    warm_release(&entries.warm);
    key_list_deinit(&entries.keys);
    free(entries.later);
    return status;
}

enum status
new_rows_insert(struct new_rows *rows, struct diag *diag)
{
    rows->failed = 0;
    TRY(place_rows(rows, diag));
    return new_rows_add_entries(rows, diag);
}
