/* term_scan.c: see term_scan.h. The entries of a term are a stream of rising row ids. A group
 * is the union of some streams. The scan gives the intersection of its groups, and the rows
 * that have the overflow term.
 *
 * Writers do not disturb it: the entries of a visible version were made before the snapshot,
 * and vacuum leaves them while the snapshot lives.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/term_scan.h"
#include "base/arena.h"
#include "base/errors.h"
#include "base/memory.h"
#include "storage/heap/heap.h"
#include "storage/heap/index/dead_entries.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/serial_keys.h"
#include "storage/store_shared.h"
#include "storage/txn/usage.h"

#define REQUIRED_TERMS_MAX ((size_t)32) /* of one query; the others are left to the recheck */
#define STREAM_ROWS_MAX ((size_t)64)    /* read in one descent */
#define GROUP_ROWS_MAX ((size_t)2 * TERMS_MAX)
#define SEEK_STEPS 32U /* for waiter_progress() */

/* A look at a row costs a visit to the heap. So only every LOOK_EVERY-th row gets one, and the
 * LOOKS_AFTER_DEAD rows that follow a row with a dead entry. */
#define LOOK_EVERY 16U
#define LOOKS_AFTER_DEAD 4U
#define DEAD_MAX 64U /* entries that are removed together */

struct stream {
    struct slice key;
    uint64_t row; /* the current one; 0 before the first, BTREE_ROWS_END after the last */
    struct btree_rows read;
    unsigned next; /* in `read` */
};

struct group {
    struct group *next;
    struct stream **streams; /* a binary heap, the lowest row first */
    size_t count;
};

struct term_scan {
    struct arena arena;
    struct generation *index, *table; /* pinned */
    struct btree tree;
    struct group *groups, *overflow;
    struct term_set overflow_term;
    uint64_t last;               /* the row given last */
    struct table_scan *all_rows; /* used if there is no group */
    struct scan_usage usage;
    struct heap heap;
    struct csn horizon; /* 0 until the first look */
    unsigned looks_left, rows_unseen;
    struct term_set needed; /* by the row of the last look */
    struct key_list dead;
};

/* ---- opening ---- */

static struct group *
make_group(struct arena *arena, const struct term_set *terms, size_t first, size_t count)
{
    struct group *group = arena_new(arena, struct group);
    group->count = count;
    group->streams = arena_array(arena, struct stream *, count + 1);
    for (size_t i = 0; i < count; i++) {
        struct stream *stream = group->streams[i] = arena_new(arena, struct stream);
        stream->key = term_set_key(terms, first + i);
        stream->read.capacity = (unsigned)MIN(STREAM_ROWS_MAX, GROUP_ROWS_MAX / count);
        stream->read.items = arena_array(arena, struct row_id, stream->read.capacity);
    }
    return group;
}

static void
add_query(struct term_scan *scan, const struct term_query *query)
{
    size_t count = query->terms.count;
    size_t group_count = query->needs_all ? MIN(count, REQUIRED_TERMS_MAX) : 1;
    for (size_t i = 0; i < group_count; i++) {
        struct group *group =
            make_group(&scan->arena, &query->terms, i, query->needs_all ? 1 : count);
        group->next = scan->groups;
        scan->groups = group;
    }
}

static enum status
note_group(struct txn *txn, const struct generation *index, const struct group *group,
           struct diag *diag)
{
    const struct table_view *view = objects_table_read(txn, index->table);
    uint64_t layout = view == NULL ? 0 : serial_layout(view);
    for (size_t i = 0; i < group->count; i++) {
        struct slice key = group->streams[i]->key;
        const struct key_range range = {index->id, key, key, .includes_to = true};
        TRY(serial_read_range(txn, index->table, layout, &range, diag));
    }
    return STATUS_OK;
}

/* Every row that the scan could give has one of these terms. */
static enum status
note_terms(struct txn *txn, const struct term_scan *scan, struct diag *diag)
{
    for (const struct group *group = scan->groups; group != NULL; group = group->next) {
        TRY(note_group(txn, scan->index, group, diag));
    }
    return note_group(txn, scan->index, scan->overflow, diag);
}

enum status
term_scan_open(struct txn *txn, struct object_id index, const struct term_query *queries,
               unsigned query_count, struct term_scan **scan_out, struct diag *diag)
{
    struct generation *found = NULL;
    *scan_out = NULL;
    TRY(index_pin_usable(txn, index, &found, diag));
    const struct table_view *view = objects_table_read(txn, found->table);
    if (view == NULL) {
        generation_unpin(found);
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "the table of index %u does not exist for this snapshot", index.v);
    }
    struct term_scan *scan = memory_zalloc_anyway(sizeof(*scan));
    arena_init(&scan->arena);
    scan->index = found;
    scan->table = view->table;
    generation_pin(scan->table);
    scan->heap = heap_of(txn_store(txn), scan->table);
    scan->usage = usage_begin_scan(txn);
    scan->tree = btree_of(txn_store(txn), found);
    term_set_add(&scan->overflow_term, TERM_OVERFLOW);
    scan->overflow = make_group(&scan->arena, &scan->overflow_term, 0, 1);
    for (unsigned i = 0; i < query_count; i++) {
        add_query(scan, &queries[i]);
    }
    enum status status = scan->groups != NULL
                             ? STATUS_OK
                             : table_scan_open(txn, found->table, &scan->all_rows, diag);
    if (status == STATUS_OK && serial_is_watched(txn)) {
        status = note_terms(txn, scan, diag);
    }
    if (status != STATUS_OK) {
        term_scan_close(scan);
        return status;
    }
    *scan_out = scan;
    return STATUS_OK;
}

void
term_scan_close(struct term_scan *scan)
{
    if (scan != NULL) {
        usage_end_scan(&scan->usage, scan->index->id);
        table_scan_close(scan->all_rows);
        generation_unpin(scan->index);
        generation_unpin(scan->table);
        term_set_deinit(&scan->needed);
        key_list_deinit(&scan->dead);
        term_set_deinit(&scan->overflow_term);
        arena_deinit(&scan->arena);
        memory_free(scan);
    }
}

/* ---- seeking the first row at or above a target ---- */

static enum status
seek_stream(const struct btree *tree, struct stream *stream, uint64_t target, struct diag *diag)
{
    while (stream->row < target) {
        if (stream->next < stream->read.count) {
            stream->row = stream->read.items[stream->next++].v;
        } else if (stream->read.rest.v == BTREE_ROWS_END) {
            stream->row = BTREE_ROWS_END;
        } else {
            struct btree_entry from = {.key = stream->key,
                                       .row = {MAX(target, stream->read.rest.v)}};
            stream->next = 0;
            TRY(btree_read_rows(tree, from, &stream->read, diag));
        }
    }
    return waiter_progress(SEEK_STEPS, diag);
}

static void
sift_down(struct group *group)
{
    struct stream **streams = group->streams, *moved = streams[0];
    size_t at = 0;
    for (size_t child = 1; child < group->count; at = child, child = 2 * at + 1) {
        child += child + 1 < group->count && streams[child + 1]->row < streams[child]->row;
        if (moved->row <= streams[child]->row) {
            break;
        }
        streams[at] = streams[child];
    }
    streams[at] = moved;
}

/* *row is the target, and becomes the row found. */
static enum status
seek_group(const struct btree *tree, struct group *group, uint64_t *row, struct diag *diag)
{
    while (group->count > 0 && group->streams[0]->row < *row) {
        TRY(seek_stream(tree, group->streams[0], *row, diag));
        sift_down(group);
    }
    *row = group->count > 0 ? group->streams[0]->row : BTREE_ROWS_END;
    return STATUS_OK;
}

static enum status
seek_all_groups(struct term_scan *scan, uint64_t *row, struct diag *diag)
{
    for (uint64_t before = 0; before != *row;) {
        before = *row;
        for (struct group *group = scan->groups; group != NULL && *row != BTREE_ROWS_END;
             group = group->next) {
            TRY(seek_group(&scan->tree, group, row, diag));
        }
    }
    return STATUS_OK;
}

/* ---- dead entries ---- */

/* Of a union, only the entry at the top of the heap is noted. Later scans meet the others. */
static void
look_at_last(struct term_scan *scan)
{
    const struct row_id row = {scan->last};
    if (scan->horizon.v == 0) {
        scan->horizon = store_horizon(scan->heap.store);
    }
    scan->looks_left -= scan->looks_left > 0;
    if (!dead_entries_suspect(&scan->heap, scan->table, scan->index, row, scan->horizon,
                              &scan->needed)) {
        return;
    }
    for (const struct group *group = scan->groups; group != NULL; group = group->next) {
        const struct stream *top = group->count > 0 ? group->streams[0] : NULL;
        if (top != NULL && top->row == row.v &&
            !term_set_has(&scan->needed, get_be64(top->key.data))) {
            key_list_add(&scan->dead, (struct btree_entry){top->key, row}, false);
            scan->looks_left = LOOKS_AFTER_DEAD;
        }
    }
}

static void
tidy_up(struct term_scan *scan, bool has_ended)
{
    if (!has_ended && (scan->looks_left > 0 || ++scan->rows_unseen % LOOK_EVERY == 0)) {
        look_at_last(scan);
    }
    if (scan->dead.count > 0 &&
        (has_ended || scan->looks_left == 0 || scan->dead.count >= DEAD_MAX)) {
        dead_entries_remove(&scan->heap, scan->table, scan->index, &scan->dead);
        key_list_clear(&scan->dead);
    }
}

enum status
term_scan_next(struct term_scan *scan, struct row_id *row_out, struct diag *diag)
{
    row_out->v = 0;
    if (scan->all_rows != NULL) {
        struct row_view view;
        unsigned count = 0;
        TRY(table_scan_next(scan->all_rows, &view, 1, &count, diag));
        row_out->v = count > 0 ? view.row.v : 0;
        return STATUS_OK;
    }
    uint64_t matching = scan->last + 1, overflowing = scan->last + 1;
    struct page_counts before = pages_counts_of_thread();
    TRY(seek_all_groups(scan, &matching, diag));
    TRY(seek_group(&scan->tree, scan->overflow, &overflowing, diag));
    page_counts_add_since(&scan->usage.pages, before);
    if (MIN(matching, overflowing) != BTREE_ROWS_END) {
        scan->usage.read++;
        row_out->v = scan->last = MIN(matching, overflowing);
    }
    tidy_up(scan, row_out->v == 0);
    return STATUS_OK;
}
