/* checkpoint.c: pages_checkpoint().
 *
 *   gate closed: cut() and a new epoch        <- an instant
 *   images of the old epoch -> their slots    <- writers go on; evictions help
 *   maps, directory, meta, bitmap -> slots    <- merged with where those images went
 *   sync slots
 *   log durable through the applied index     <- rule 10
 *   root, sync; void the old root, sync
 *   slots that only the old root needed: free
 *
 * Until the root is written any refusal (full disk, log not durable, cancel) folds the epoch
 * back into the current one, and the next checkpoint does it all. From the root on, and for any
 * failure of the disk, there is no way back: damage.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/env.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/progress.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>

#define PUNCHES_MAX 4096u     /* extents given back after one checkpoint: 1 GiB */
#define CANDIDATES_MAX 65536u /* frames sorted at a time, to write neighbours together */

struct cut {
    uint64_t applied_index, applied_term, epoch;
    uint32_t next_space_id;
    struct pages_versions versions;
    struct buf meta, directory;
    struct map_root directory_root, meta_root, bitmap_root; /* of the root that is being made */
    int64_t gate_closed_ns, sync_ns;
    bool changed; /* since the newest root */
};

static void
swap_bytes(struct buf *a, struct buf *b)
{
    struct buf other = *a;
    *a = *b;
    *b = other;
}

static int64_t
now_ns(const struct pages *pages)
{
    return clock_monotonic_ns(pages->env->clock);
}

bool
pages_have_changed(struct pages *pages)
{
    return atomic_load(&pages->spaces.changed) || atomic_load(&pages->pool.dirty_count) != 0;
}

static bool
anything_new(struct pages *pages, const struct cut *cut)
{
    return pages_have_changed(pages) || pages->record.sequence == 0 ||
           cut->applied_index != pages->record.applied_index ||
           cut->applied_term != pages->record.applied_term ||
           cut->versions.cluster != pages->record.cluster_version ||
           cut->versions.reader != pages->record.reader_version ||
           !slice_equal(buf_slice(&cut->meta), buf_slice(&pages->meta.bytes));
}

static void
take_cut(struct pages *pages, checkpoint_cut_fn fill, void *arg, struct cut *cut)
{
    gate_close(pages);
    int64_t closed_at = now_ns(pages);
    fill(arg, &cut->applied_index, &cut->applied_term, &cut->meta);
    cut->versions = versions__cut(pages);
    cut->changed = anything_new(pages, cut);
    if (cut->changed) {
        spaces_cut(&pages->spaces);
        cut->epoch = placed_epoch(&pages->spaces.placed) - 1;
        cut->next_space_id = atomic_load(&pages->spaces.next_id);
        atomic_store(&pages->cut_epoch, cut->epoch);
        atomic_store(&pages->epoch, cut->epoch + 1);
    }
    cut->gate_closed_ns = now_ns(pages) - closed_at;
    gate_open(pages);
}

/* ---- pages ---- */

struct candidate {
    uint64_t key;
    struct page *page;
};

static int
by_key(const void *a, const void *b)
{
    uint64_t x = ((const struct candidate *)a)->key, y = ((const struct candidate *)b)->key;
    return (x > y) - (x < y);
}

/* Frames from `*next` on with an image that is not on disk: of the cut, or newer. */
static size_t
find_candidates(struct pages *pages, uint32_t *next, struct candidate *list)
{
    size_t count = 0;
    for (; *next < pages->pool.frame_count && count < CANDIDATES_MAX; ++*next) {
        struct page *page = &pages->pool.frames[*next];
        uint64_t key = atomic_load(&page->key);
        if ((atomic_load(&page->state) & (FRAME_DIRTY | FRAME_BUSY)) != 0 &&
            (key == KEY_NONE || !space_is_temporary((uint32_t)(key >> 32)))) {
            list[count++] = (struct candidate){.key = key, .page = page};
        }
    }
    qsort(list, count, sizeof(*list), by_key);
    return count;
}

/* Adds to *done_io. Whoever watches the progress may slow the writing down, or cancel it. */
static enum status
write_candidates(struct pages *pages, uint64_t epoch, const struct candidate *list,
                 size_t count, uint64_t *done_io, struct diag *diag)
{
    struct page *batch[WRITE_BATCH_MAX];
    struct waiter *waiter = progress_waiter();
    unsigned most = MAX(MIN(WRITE_BATCH_MAX, pages->pool.frame_count / 4), 1u); /* pinned */
    for (size_t i = 0; i < count;) {
        unsigned batched = 0;
        for (; i < count && batched < most; i++) {
            /* a frame that was taken meanwhile was clean: all of its page is on disk */
            if (list[i].key != KEY_NONE && pool_try_pin(list[i].page, list[i].key)) {
                batch[batched++] = list[i].page;
            }
        }
        TRY(pages__write_out(pages, batch, batched, epoch, true, diag));
        *done_io += batched;
        progress_reach(waiter, *done_io);
        if (waiter != NULL && waiter->progress != NULL && waiter_cancelled(waiter)) {
            return waiter_report_cancel(waiter, diag);
        }
    }
    return STATUS_OK;
}

/* Holds each frame that has images not on disk once: afterwards none of them is of the cut
 * (pages_state.h, rule 3), and none of the cut can be set aside any more. */
static enum status
write_pages(struct pages *pages, uint64_t epoch, struct diag *diag)
{
    size_t most = MIN(pages->pool.frame_count, CANDIDATES_MAX);
    struct candidate *list = malloc(most * sizeof(*list));
    ASSERT(list != NULL);
    enum status status = STATUS_OK;
    uint64_t done = 0;
    progress_begin(progress_waiter(), PHASE_WRITING, atomic_load(&pages->pool.dirty_count));
    for (uint32_t next = 0; next < pages->pool.frame_count && status == STATUS_OK;) {
        size_t count = find_candidates(pages, &next, list);
        status = write_candidates(pages, epoch, list, count, &done, diag);
    }
    free(list);
    return status;
}

/* ---- maps ---- */

/* What was written in the epoch, by space and number, and how far it is merged. */
struct placed_run {
    struct placed_page *pages;
    size_t count, next;
};

/* Pages of `space` below `page_count`, as changes. The others, and those of spaces that are
 * gone, are not wanted. */
static size_t
take_changes(struct pages *pages, struct placed_run *run, uint32_t space, uint32_t page_count,
             struct map_change *changes)
{
    size_t count = 0;
    for (; run->next < run->count && run->pages[run->next].space <= space; run->next++) {
        const struct placed_page *page = &run->pages[run->next];
        if (page->space == space && page->no < page_count) {
            changes[count++] = (struct map_change){.no = page->no, .ref = page->ref};
        } else {
            owners_discard(&pages->owners, page->ref);
        }
    }
    return count;
}

static size_t
longest_run(const struct placed_run *run)
{
    size_t longest = 0;
    for (size_t i = 0, from = 0; i < run->count; i++) {
        from = run->pages[i].space == run->pages[from].space ? from : i;
        longest = MAX(longest, i - from + 1);
    }
    return longest;
}

static enum status
merge_spaces(struct pages *pages, struct cut *cut, struct placed_run *run,
             struct map_change *changes, struct diag *diag)
{
    size_t count = 0;
    struct space **list = spaces_list(&pages->spaces, &count);
    enum status status = STATUS_OK;
    for (size_t i = 0; i < count && status == STATUS_OK; i++) {
        struct space *space = list[i];
        bool dropped = spaces_dropped_by_cut(&pages->spaces, space);
        uint32_t page_count = dropped ? 0 : space->cut_page_count;
        size_t changed = take_changes(pages, run, space->id, page_count, changes);
        status = map__merge(pages, &space->root, page_count, changes, changed,
                            &space->map_extent, &space->next, diag);
        if (!dropped) {
            directory_put(&cut->directory, &space->next);
        }
    }
    (void)take_changes(pages, run, UINT32_MAX, 0, changes);
    free(list);
    return status;
}

static enum status
write_maps(struct pages *pages, struct cut *cut, struct diag *diag)
{
    struct placed_run run = {0};
    run.pages = placed_list(&pages->spaces.placed, &run.count);
    struct map_change *changes = malloc((longest_run(&run) + 1) * sizeof(*changes));
    ASSERT(changes != NULL);
    enum status status = merge_spaces(pages, cut, &run, changes, diag);
    free(changes);
    free(run.pages);
    return status;
}

/* ---- the root ---- */

static enum status
prepare_root(struct pages *pages, struct cut *cut, struct root_record *record,
             struct diag *diag)
{
    struct owners *owners = &pages->owners;
    owners_begin(owners);
    survey__retire_unclaimed(pages);
    TRY(write_pages(pages, cut->epoch, diag));
    TRY(write_maps(pages, cut, diag));
    *record = (struct root_record){
        .sequence = pages->record.sequence + 1,
        .epoch = cut->epoch,
        .applied_index = cut->applied_index,
        .applied_term = cut->applied_term,
        .page_size = pages->page_size,
        .next_space_id = cut->next_space_id,
        .key_id = cipher_key_id(pages->env->cipher),
        .cluster_version = cut->versions.cluster,
        .reader_version = cut->versions.reader,
        .directory_bytes = cut->directory.size,
        .meta_bytes = cut->meta.size,
    };
    TRY(blob__write(pages, &pages->directory, buf_slice(&cut->directory),
                    buf_slice(&pages->directory.bytes), &cut->directory_root, diag));
    TRY(blob__write(pages, &pages->meta, buf_slice(&cut->meta), buf_slice(&pages->meta.bytes),
                    &cut->meta_root, diag));
    record->bitmap_bytes = owners->next.size; /* no space's slot comes or goes any more */
    TRY(blob__write(pages, &pages->bitmap, buf_slice(&owners->next), buf_slice(&owners->newest),
                    &cut->bitmap_root, diag));
    record->directory = cut->directory_root.top;
    record->meta = cut->meta_root.top;
    record->bitmap = cut->bitmap_root.top;
    if (fault_fires(pages->env->faults, FAULT_CANARY_EARLY_ROOT)) {
        return STATUS_OK;
    }
    int64_t begun_ns = now_ns(pages);
    enum status status = slots_sync(&pages->slots, diag);
    cut->sync_ns = now_ns(pages) - begun_ns;
    return pages__note(pages, status, diag);
}

/* From here on every failure is damage: the disk may hold either root. */
static enum status
publish_root(struct pages *pages, struct cut *cut, const struct root_record *record,
             struct diag *diag)
{
    enum status status = root_write(&pages->root, record, diag);
    if (status == STATUS_OK && pages->record.sequence > 0) {
        status = root_void(&pages->root, pages->record.sequence, diag);
    }
    if (status != STATUS_OK) {
        diag_while(diag, "writing the root of a checkpoint");
        pages__note(pages, STATUS_IO, diag);
        return status;
    }
    pages->record = *record;
    swap_bytes(&pages->directory.bytes, &cut->directory);
    swap_bytes(&pages->meta.bytes, &cut->meta);
    pages->directory.root = cut->directory_root;
    pages->meta.root = cut->meta_root;
    pages->bitmap.root = cut->bitmap_root;
    atomic_store(&pages->cut_epoch, 0);
    spaces_cut_done(&pages->spaces);
    survey__forget(pages);
    owners_done(&pages->owners); /* behind it: nobody looks for a page in the older maps */
    atomic_fetch_add(&pages->checkpoint_count, 1);
    return STATUS_OK;
}

static void
fold_back(struct pages *pages)
{
    gate_close(pages);
    spaces_cut_failed(&pages->spaces);
    atomic_store(&pages->cut_epoch, 0);
    pages__forget_asides(pages);
    gate_open(pages);
    owners_failed(&pages->owners);
}

static enum status
punch_free(struct pages *pages, struct diag *diag)
{
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < PUNCHES_MAX && status == STATUS_OK; i++) {
        status = slots_give_back(&pages->slots, diag);
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : pages__note(pages, status, diag);
}

/* Only a checkpoint frees slots otherwise, so a disk that has no room for one would stay full,
 * also after the pages that filled it were dropped. */
static void
make_room(struct pages *pages)
{
    if (spaces_free_dropped(&pages->spaces)) {
        last_room__release(&pages->room_for_root);
    }
    STATUS_IGNORED(punch_free(pages, NULL)); /* damage is latched */
}

static enum status
run_checkpoint(struct pages *pages, struct cut *cut, checkpoint_log_fn log_durable, void *arg,
               struct diag *diag)
{
    struct root_record record;
    enum status status = prepare_root(pages, cut, &record, diag);
    if (status == STATUS_OK && log_durable != NULL &&
        !fault_fires(pages->env->faults, FAULT_CANARY_ROOT_AHEAD)) {
        status = log_durable(arg, cut->applied_index, diag);
    }
    if (status == STATUS_OK) {
        status = pages__refuse_damaged(pages, diag);
    }
    if (status != STATUS_OK) {
        if (!pages_damaged(pages)) {
            fold_back(pages);
            if (status == STATUS_LIMIT) {
                make_room(pages);
            }
        }
        return status;
    }
    return publish_root(pages, cut, &record, diag);
}

enum status
pages_checkpoint(struct pages *pages, checkpoint_cut_fn cut_fn, checkpoint_log_fn log_durable,
                 void *arg, struct checkpoint_result *result_out, struct diag *diag)
{
    struct cut cut = {0};
    int64_t begun_ns = now_ns(pages);
    *result_out = (struct checkpoint_result){0};
    pages__begin_run(pages);
    swap_bytes(&cut.meta, &pages->meta_spare); /* memory of an earlier cut: touched already */
    buf_clear(&cut.meta);
    enum status status = pages__refuse_damaged(pages, diag);
    if (status == STATUS_OK) {
        uint64_t written = atomic_load(&pages->write_count);
        last_room__keep(pages);
        placed_fold(&pages->spaces.placed);
        take_cut(pages, cut_fn, arg, &cut);
        if (cut.changed) {
            status = run_checkpoint(pages, &cut, log_durable, arg, diag);
        }
        if (status == STATUS_OK) { /* an earlier checkpoint may have left some */
            status = punch_free(pages, diag);
        }
        result_out->applied_index = cut.applied_index;
        result_out->page_count = atomic_load(&pages->write_count) - written;
        result_out->bytes_written = result_out->page_count * pages->page_size;
        result_out->gate_closed_ns = cut.gate_closed_ns;
        result_out->total_ns = now_ns(pages) - begun_ns;
        atomic_fetch_add(&pages->checkpoint_pages, result_out->page_count);
        atomic_fetch_add(&pages->checkpoint_write_ns, result_out->total_ns - cut.sync_ns);
        atomic_fetch_add(&pages->checkpoint_sync_ns, cut.sync_ns);
    }
    swap_bytes(&cut.meta, &pages->meta_spare);
    pages__end_run(pages);
    buf_deinit(&cut.directory);
    return status;
}
