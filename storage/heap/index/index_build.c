/* index_build.c: scan, sort, build bottom up. Keys that the memory does not hold are sorted in
 * a file (key_sorter.h).
 *
 * With idle cores, each thread scans some pages into a sorter of its own, and the tree grows
 * from the merged sorters. After a failure one thread begins anew, so the error is that of the
 * first row which has one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/index_build.h"
#include "base/env.h"
#include "base/errors.h"
#include "base/log.h"
#include "base/progress.h"
#include "storage/btree/key.h"
#include "storage/btree/key_merge.h"
#include "storage/btree/key_pieces.h"
#include "storage/btree/terms.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/long_value.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/store_workers.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SORT_BYTES_MAX ((size_t)96 << 20)
#define MERGE_BATCH 1024U /* entries, between two looks at who waits */
#define STEP_PAGES 64U
#define ROUND_STEPS 32U /* between two looks for idle cores, and at who waits */
#define FILL_WORKERS 2U /* of a build without a transaction */

struct building {
    const struct index_build *build;
    struct btree tree;
    struct key_sorter keys;
    struct buf key;         /* of the row at hand */
    struct term_set terms;  /* the same, in an inverted index */
    struct row_view *rows;  /* of the page in hand */
    bool misses_rows;       /* that the builder's snapshot sees */
    struct page_no page;    /* in hand */
    uint64_t added, merged; /* entries that went to the sorter, and from there to the tree */
    struct key_merge merge; /* of the finished sorters: this one's, and those of its workers */
    size_t longest_key;     /* in them */
    struct waiter *watched; /* takes the reports of progress; may be NULL */
};

static struct waiter *
waiter_of(const struct index_build *build)
{
    return build->txn != NULL ? txn_waiter(build->txn) : build->waiter;
}

/* Is somebody still waiting for the index? A fill does not read the table in vain each second
 * while the disk is nearly full. */
static enum status
check_wanted(const struct index_build *build, struct diag *diag)
{
    if (build->txn != NULL) {
        return txn_check(build->txn, diag);
    }
    if (build->waiter != NULL && waiter_check(build->waiter)) {
        return waiter_report_cancel(build->waiter, diag);
    }
    if (!build->beside_writers) {
        return STATUS_OK;
    }
    struct store *store = build->heap->store;
    if (objects_is_dropped(store, build->index)) {
        return STATUS_NOT_FOUND;
    }
    return store__check_growth(store, diag);
}

/* A growing tree must leave room for the checkpoint that frees its pages again. Apply and
 * repair cannot do without their index. The thread of the checkpoints may be the one that
 * builds the index of a catalog, so that build does not wait. */
static enum status
keep_room(const struct index_build *build, struct diag *diag)
{
    struct store *store = build->heap->store;
    if (build->txn == NULL && !build->beside_writers && build->takes == NULL) {
        return STATUS_OK;
    }
    TRY(store__check_growth(store, diag));
    return build->heap->table.v < CATALOG_OBJECT_ID_END
               ? STATUS_OK
               : store_await_room(store, waiter_of(build), diag);
}

/* The rows of one page may have more terms than the memory holds. */
static enum status
add_terms(struct building *in, struct row_id row, struct slice tuple, struct diag *diag)
{
    bool may_fail = in->build->skips_failing_keys;
    struct diag ignored;
    diag_clear(&ignored);
    enum status status =
        terms_from_tuple(&in->terms, in->build->index->index_def, in->build->heap->definition,
                         tuple, may_fail ? &ignored : diag);
    if (status != STATUS_OK) {
        return may_fail ? STATUS_OK : status;
    }
    in->added += in->terms.count;
    for (size_t i = 0; i < in->terms.count; i++) {
        struct btree_entry entry = {.key = term_set_key(&in->terms, i), .row = row};
        key_sorter_add(&in->keys, entry, false);
    }
    TRY(waiter_progress(tuple.size, diag));
    return key_sorter_make_room(&in->keys, diag);
}

/* Other keys may share the full pieces: like keys with a NULL, they conflict with none. */
static enum status
add_pieces(struct building *in, struct row_id row, enum key_form form, struct diag *diag)
{
    struct key_pieces pieces;
    for (key_pieces_first(&pieces, buf_slice(&in->key), in->tree.page_size);
         pieces.piece.data != NULL; key_pieces_next(&pieces)) {
        struct btree_entry entry = {.key = pieces.piece, .row = row};
        key_sorter_add(&in->keys, entry, form == KEY_HAS_NULL || !key_pieces_at_last(&pieces));
        in->added++;
    }
    return key_is_long(buf_slice(&in->key), in->tree.page_size)
               ? key_sorter_make_room(&in->keys, diag)
               : STATUS_OK;
}

static enum status
add_key(struct building *in, struct row_id row, struct slice tuple, struct diag *diag)
{
    if (index_is_inverted(in->build->index->index_def)) {
        return add_terms(in, row, tuple, diag);
    }
    const struct index_definition *definition = in->build->index->index_def;
    const struct heap *heap = in->build->heap;
    enum key_form form;
    if (in->build->skips_failing_keys) {
        form = key_of_version(&in->key, definition, heap->definition, tuple);
        if (key_check_size(heap->pages, buf_slice(&in->key), NULL) != STATUS_OK) {
            return STATUS_OK;
        }
    } else {
        TRY(key_from_tuple(&in->key, definition, heap->definition, tuple, &form, diag));
        TRY(key_check_size(heap->pages, buf_slice(&in->key), diag));
    }
    return form == KEY_ABSENT ? STATUS_OK : add_pieces(in, row, form, diag);
}

/* ---- from sorted keys to the tree ---- */

enum status
index_build_duplicate(const struct index_build *build, struct row_id row, struct diag *diag)
{
    build->result->conflicting = build->index->id;
    build->result->conflicting_row = row;
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_UNIQUE_VIOLATION,
                     "could not create unique index %u: a key is there twice",
                     build->index->id.v);
}

/* `from` is `in` itself or one of its workers, and its sorter is finished. */
static enum status
take_keys(struct building *in, struct building *from, struct diag *diag)
{
    in->longest_key = MAX(in->longest_key, from->keys.longest_key);
    in->added += from == in ? 0 : from->added;
    return key_merge_add(&in->merge, &from->keys, diag);
}

static enum status
sort_keys(struct building *in, struct diag *diag)
{
    progress_begin(in->watched, PHASE_LOADING, in->added);
    TRY(key_sorter_finish(&in->keys, diag));
    return take_keys(in, in, diag);
}

static enum status
each_entry(struct building *in, index_entry_fn each, void *arg, struct diag *diag)
{
    for (;; in->merged++) {
        struct btree_entry entry;
        bool has_null;
        if (in->merged % MERGE_BATCH == 0) {
            progress_reach(in->watched, in->merged);
            TRY(check_wanted(in->build, diag));
            /* The empty indexes of a TRUNCATE are built on a full disk, too. */
            TRY(in->merged > 0 ? keep_room(in->build, diag) : STATUS_OK);
        }
        enum status status = key_merge_next(&in->merge, &entry, &has_null, diag);
        if (status == STATUS_NOT_FOUND) {
            return STATUS_OK;
        }
        TRY(status);
        TRY(each(arg, entry, has_null, diag));
    }
}

/* The tree is nobody's yet: it grows from its leaves. */
struct growing {
    const struct index_build *build;
    struct btree_build *tree;
    bool is_unique;
    /* The entry before the one in hand, kept where a key may come twice. No key is empty. */
    struct buf last_key;
    struct row_id last_row;
};

static enum status
grow(void *arg, struct btree_entry entry, bool has_null, struct diag *diag)
{
    struct growing *up = arg;
    if (up->is_unique || up->build->takes != NULL) {
        bool repeats = slice_equal(buf_slice(&up->last_key), entry.key);
        if (repeats && up->last_row.v == entry.row.v) {
            return STATUS_OK; /* two versions of one row */
        }
        if (repeats && up->is_unique && !has_null) {
            return index_build_duplicate(up->build, entry.row, diag);
        }
        buf_clear(&up->last_key);
        buf_append(&up->last_key, entry.key.data, entry.key.size);
        up->last_row = entry.row;
    }
    return btree_build_add(up->tree, entry, diag);
}

static enum status
build_up(struct building *in, struct diag *diag)
{
    const struct index_definition *definition = in->build->index->index_def;
    struct growing up = {.build = in->build,
                         .tree = btree_build_new(&in->tree, in->longest_key),
                         .is_unique = in->build->txn != NULL &&
                                      (definition->unique || definition->deferrable)};
    enum status status = each_entry(in, grow, &up, diag);
    if (status == STATUS_OK) {
        status = btree_build_finish(up.tree, diag);
    }
    btree_build_delete(up.tree);
    buf_deinit(&up.last_key);
    return status;
}

enum status
index_join(void *arg, struct btree_entry entry, bool has_null, struct diag *diag)
{
    struct index_joining *joining = arg;
    UNUSED(has_null);
    return btree_insert(&joining->tree, entry, &(struct btree_hooks){.warm = &joining->warm},
                        diag);
}

static enum status
make_tree(struct building *in, struct diag *diag)
{
    if (!in->build->beside_writers) {
        return build_up(in, diag);
    }
    struct index_joining joining = {.tree = in->tree}; /* writers know the tree already */
    enum status status = each_entry(in, index_join, &joining, diag);
    warm_release(&joining.warm);
    return status;
}

/* ---- from rows to keys ---- */

/* Beside writers: all that a snapshot may see which sees the index. What was superseded before
 * the index was there must stay out: place_prune() would leave its entry behind. So must the
 * versions of running writers: these insert their own entries, or fail on a key that would make
 * the index invalid here. */
static bool
belongs(const struct index_build *build, const struct version *version)
{
    struct store *store = build->heap->store;
    return build->beside_writers ? version_outlives(store, version, build->index->created_csn)
                                 : version_live(store, version, build->own, build->own_arg);
}

/* Under REPEATABLE READ the snapshot may show versions that others have superseded. The index
 * would not have their keys, and this transaction would look for them in vain. */
static bool
admit(void *arg, const struct version *version)
{
    struct building *in = arg;
    if (in->build->takes != NULL) {
        return in->build->takes(in->build->takes_arg, in->page, version);
    }
    if (belongs(in->build, version)) {
        return true;
    }
    in->misses_rows |= in->build->txn != NULL && version_visible(in->build->txn, version);
    return false;
}

static enum status
add_row(struct building *in, struct row_view view, struct diag *diag)
{
    if (tuple_is_plain(view.tuple)) {
        return add_key(in, view.row, view.tuple, diag);
    }
    struct key_source source = {0};
    enum status status = key_source_plain(&source, in->build->heap, in->build->index->index_def,
                                          &view.tuple, diag);
    if (status == STATUS_OK) {
        status = add_key(in, view.row, view.tuple, diag);
    }
    key_source_deinit(&source);
    return status;
}

static enum status
add_page(struct building *in, struct page *page, struct diag *diag)
{
    unsigned count =
        heap_collect(in->build->heap, page, (struct version_test){admit, in}, in->rows);
    if (in->misses_rows) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                         "could not serialize access due to concurrent update");
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(add_row(in, in->rows[i], diag));
        TRY(waiter_progress(1, diag)); /* an expression may have taken long */
    }
    return STATUS_OK;
}

static enum status
read_page(struct building *in, struct page_no no, struct diag *diag)
{
    const struct heap *heap = in->build->heap;
    struct page *page = NULL;
    TRY(page_pin(heap->pages, heap->space, no, PIN_SCAN, &page, diag));
    in->page = no;
    enum status status = add_page(in, page, diag);
    page_unpin(page);
    TRY(status);
    return key_sorter_make_room(&in->keys, diag);
}

static enum status
scan_page(struct building *in, struct page_no no, struct diag *diag)
{
    TRY(check_wanted(in->build, diag));
    return read_page(in, no, diag);
}

static enum status
scan_table(struct building *in, struct diag *diag)
{
    uint32_t page_count = space_page_count(in->build->heap->pages, in->build->heap->space);
    progress_begin(in->watched, PHASE_READING, page_count);
    for (uint32_t no = 0; no < page_count; no++) {
        TRY(scan_page(in, (struct page_no){no}, diag));
        progress_reach(in->watched, no + 1);
    }
    return STATUS_OK;
}

enum status
index_settle(struct store *store, struct generation *index, enum status status,
             const struct diag *local, struct diag *diag)
{
    bool passes = status == STATUS_LIMIT && strncmp(local->sqlstate, "53", 2) == 0;
    if (status == STATUS_OK || passes || status == STATUS_IO) {
        return status == STATUS_OK
                   ? status
                   : diag_fail(diag, status, local->sqlstate, "%s", local->message);
    }
    if (atomic_exchange(&index->index_state, INDEX_INVALID) != INDEX_INVALID) {
        atomic_fetch_add(&store->index_changes, 1);
        if (store->env->log != NULL) {
            log_warning(store->env->log, "storage", "index %" PRIu32 " is invalid here: %s",
                        index->id.v, local->message);
        }
    }
    return STATUS_OK;
}

static void
building_init(struct building *in, const struct index_build *build, unsigned thread_count)
{
    struct store *store = build->heap->store;
    *in = (struct building){.build = build, .tree = btree_of(store, build->index)};
    in->rows = malloc(heap_page_rows_max(build->heap->page_size) * sizeof(in->rows[0]));
    ASSERT(in->rows != NULL);
    key_sorter_init(&in->keys, &store->temp_files,
                    (store->sort_bytes == 0 ? SORT_BYTES_MAX : store->sort_bytes) /
                        thread_count);
}

static void
building_deinit(struct building *in)
{
    key_sorter_deinit(&in->keys);
    buf_deinit(&in->key);
    term_set_deinit(&in->terms);
    free(in->rows);
}

/* ---- on several threads ---- */

struct team {
    struct building *parts; /* by thread */
    struct core_steps steps;
    uint32_t first_page, page_count; /* of the round, and of the table */
    _Atomic(bool) has_failed;
};

/* A build that gives way to other work keeps to its own thread, and so does a small one. */
static struct build_workers
workers_of(const struct index_build *build)
{
    struct core_pool *pool = build->heap->store->core_pool;
    const struct waiter *waiter = waiter_of(build);
    struct build_workers workers = build->txn != NULL
                                       ? txn_build_workers(build->txn)
                                       : (struct build_workers){FILL_WORKERS, false};
    const bool is_paced =
        waiter != NULL && waiter->progress != NULL && waiter->progress->yield != NULL;
    const bool pays =
        pool != NULL && build->takes == NULL &&
        (workers.is_forced || (!is_paced &&
                               space_page_count(build->heap->pages, build->heap->space) >=
                                   STEP_PAGES * ROUND_STEPS &&
                               core_pool_has_idle_core(pool)));
    workers.count = pays ? MIN(workers.count, KEY_MERGE_MAX - 1) : 0;
    return workers;
}

static void
read_step(void *arg, size_t step_no, unsigned thread_no)
{
    struct team *team = arg;
    const uint64_t first = team->first_page + step_no * STEP_PAGES;
    struct diag ignored;
    diag_clear(&ignored);
    for (uint64_t no = first; no < MIN(first + STEP_PAGES, team->page_count); no++) {
        if (team->has_failed ||
            read_page(&team->parts[thread_no], (struct page_no){(uint32_t)no}, &ignored) !=
                STATUS_OK) {
            team->has_failed = true;
            return;
        }
    }
}

static void
sort_step(void *arg, size_t step_no, unsigned thread_no)
{
    UNUSED(thread_no);
    struct team *team = arg;
    struct diag ignored;
    diag_clear(&ignored);
    if (key_sorter_finish(&team->parts[step_no].keys, &ignored) != STATUS_OK) {
        team->has_failed = true;
    }
}

static enum status
read_together(struct team *team, struct diag *diag)
{
    const struct index_build *build = team->parts[0].build;
    progress_begin(waiter_of(build), PHASE_READING, team->page_count);
    team->steps.run = read_step;
    while (team->first_page < team->page_count && !team->has_failed) {
        const uint32_t pages =
            MIN(team->page_count - team->first_page, STEP_PAGES * ROUND_STEPS);
        TRY(check_wanted(build, diag));
        team->steps.count = (pages - 1) / STEP_PAGES + 1;
        core_pool_run_steps(build->heap->store->core_pool, &team->steps);
        team->first_page += pages;
        progress_reach(waiter_of(build), team->first_page);
    }
    return STATUS_OK;
}

static enum status
make_tree_together(struct team *team, struct diag *diag)
{
    struct building *in = &team->parts[0];
    team->steps.run = sort_step;
    team->steps.count = team->steps.worker_count + 1;
    core_pool_run_steps(in->build->heap->store->core_pool, &team->steps);
    for (size_t i = 0; !team->has_failed && i < team->steps.count; i++) {
        TRY(take_keys(in, &team->parts[i], diag));
    }
    in->watched = waiter_of(in->build);
    progress_begin(in->watched, PHASE_LOADING, in->added);
    return team->has_failed ? STATUS_OK : make_tree(in, diag);
}

/* *is_done_out false: a step has failed, and the tree is as it was. */
static enum status
build_together(const struct index_build *build, struct build_workers workers, bool *is_done_out,
               struct diag *diag)
{
    struct team team = {
        .parts = calloc(workers.count + 1, sizeof(*team.parts)),
        .steps = {.arg = &team, .worker_count = workers.count, .is_forced = workers.is_forced},
        .page_count = space_page_count(build->heap->pages, build->heap->space)};
    ASSERT(team.parts != NULL);
    for (unsigned i = 0; i <= workers.count; i++) {
        building_init(&team.parts[i], build, workers.count + 1);
    }
    heap_memory_begin_scan(build->heap->memory);
    enum status status = read_together(&team, diag);
    heap_memory_end_scan(build->heap->memory);
    if (status == STATUS_OK && !team.has_failed) {
        status = make_tree_together(&team, diag);
    }
    for (unsigned i = 0; i <= workers.count; i++) {
        building_deinit(&team.parts[i]);
    }
    free(team.parts);
    *is_done_out = !team.has_failed;
    return status;
}

enum status
index_build_run(const struct index_build *build, struct diag *diag)
{
    const struct build_workers workers = workers_of(build);
    bool is_done = false;
    TRY(workers.count > 0 ? build_together(build, workers, &is_done, diag) : STATUS_OK);
    if (is_done) {
        return STATUS_OK;
    }
    struct building in;
    building_init(&in, build, 1);
    in.watched = waiter_of(build);
    heap_memory_begin_scan(build->heap->memory);
    enum status status = scan_table(&in, diag);
    heap_memory_end_scan(build->heap->memory);
    if (status == STATUS_OK) {
        status = sort_keys(&in, diag);
    }
    if (status == STATUS_OK) {
        status = make_tree(&in, diag);
    }
    building_deinit(&in);
    return status;
}

enum status
index_build_visit(const struct index_build *build, struct slice pages, index_entry_fn each,
                  void *arg, struct diag *diag)
{
    struct building in;
    enum status status = STATUS_OK;
    building_init(&in, build, 1);
    for (size_t at = 0; at < pages.size && status == STATUS_OK; at += sizeof(struct page_no)) {
        status = scan_page(&in, *(const struct page_no *)(pages.data + at), diag);
    }
    if (status == STATUS_OK) {
        status = sort_keys(&in, diag);
    }
    if (status == STATUS_OK) {
        status = each_entry(&in, each, arg, diag);
    }
    building_deinit(&in);
    return status;
}
