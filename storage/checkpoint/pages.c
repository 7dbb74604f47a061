/* pages.c: opening, closing and observing; see storage/page/pages.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/env.h"
#include "base/errors.h"
#include "base/fault.h"
#include "base/log.h"
#include "storage/checkpoint/checkpoint_internal.h"
#include "storage/page/pages_need.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define POOL_PAGES_MIN 8u
#define PLACED_ENOUGH (512u << 10) /* about 20 MiB of places: 2 GiB of 4 KiB pages */
/* Pages changed since the newest root lie on disk twice until the next one: */
#define TWICE_SHARE_MAX 8u                   /* an eighth of them at most, */
#define TWICE_BYTES_MIN ((uint64_t)32 << 20) /* but not for so little */

static enum status
check_options(const struct pages_options *options, struct diag *diag)
{
    uint32_t size = options->page_size;
    if (size < PAGE_SIZE_MIN || size > PAGE_SIZE_MAX || (size & (size - 1)) != 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "page size %u is not a power of 2 from %u to %u", size, PAGE_SIZE_MIN,
                         PAGE_SIZE_MAX);
    }
    if (options->pool_pages < POOL_PAGES_MIN) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "a buffer pool of %u pages is too small, the least is %u",
                         options->pool_pages, POOL_PAGES_MIN);
    }
    return STATUS_OK;
}

/* Makes the directory and its name durable. */
static enum status
make_dir(const struct pages_options *options, struct diag *diag)
{
    TRY(vfs_make_dir(options->env->vfs, options->dir, diag));
    char *parent = strdup(options->dir);
    ASSERT(parent != NULL);
    size_t length = strlen(parent);
    while (length > 1 && parent[length - 1] == '/') {
        parent[--length] = 0;
    }
    char *slash = strrchr(parent, '/');
    if (slash != NULL) {
        slash[slash == parent ? 1 : 0] = 0;
    }
    enum status status = vfs_sync_dir(options->env->vfs, slash == NULL ? "." : parent, diag);
    free(parent);
    return status;
}

static struct pages *
new_pages(const struct pages_options *options)
{
    struct pages *pages = aligned_alloc(64, (sizeof(*pages) + 63) / 64 * 64);
    ASSERT(pages != NULL);
    memset(pages, 0, sizeof(*pages));
    pages->env = options->env;
    pages->options = *options;
    pages->options.dir = NULL;
    pages->dir = strdup(options->dir);
    ASSERT(pages->dir != NULL);
    pages->page_size = options->page_size;
    pages->aside_max = MAX(options->pool_pages / 4, 1u);
    slots_init(&pages->slots, options->env, pages->dir, options->page_size);
    volume_init_for_data(pages_data_volume(pages), options->log_segment_bytes);
    pages->read_slots = &pages->slots;
    spaces_init(&pages->spaces, &pages->slots);
    owners_init(&pages->owners, &pages->slots);
    pages->directory.root.space = SPACE_DIRECTORY;
    pages->meta.root.space = SPACE_META;
    pages->bitmap.root.space = SPACE_SLOTS;
    pages->owners.pins_ignored = fault_fires(options->env->faults, FAULT_CANARY_PINS_IGNORED);
    gate__init(&pages->gate);
    mutex_init(&pages->run_mu, LOCK_RANK_CHECKPOINT);
    cond_init(&pages->run_over);
    for (unsigned i = 0; i < APPEND_PARTS; i++) {
        mutex_init(&pages->append_mu[i], LOCK_RANK_APPEND);
    }
    mutex_init(&pages->aside_mu, LOCK_RANK_LEAF);
    return pages;
}

static enum status
read_spaces(struct pages *pages, struct diag *diag)
{
    const struct buf *bytes = &pages->directory.bytes;
    if (bytes->size % DIRECTORY_ENTRY_BYTES != 0) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the directory of spaces has an odd length");
    }
    for (size_t at = 0; at < bytes->size; at += DIRECTORY_ENTRY_BYTES) {
        struct map_root root = directory_get(bytes->data + at);
        if (!spaces_load(&pages->spaces, &root)) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "the directory of spaces names %u twice or out of range",
                             root.space);
        }
    }
    return STATUS_OK;
}

/* No map of a space is read: they are when their pages are wanted. */
static enum status
read_root(struct pages *pages, struct diag *diag)
{
    const struct root_record *record = &pages->record;
    struct buf bitmap = BUF_EMPTY;
    spaces_begin(&pages->spaces, record->epoch + 1, record->next_space_id);
    TRY(blob__read(pages, SPACE_DIRECTORY, record->directory_bytes, record->directory,
                   &pages->directory.bytes, &pages->directory.root, diag));
    TRY(blob__read(pages, SPACE_META, record->meta_bytes, record->meta, &pages->meta.bytes,
                   &pages->meta.root, diag));
    enum status status = blob__read(pages, SPACE_SLOTS, record->bitmap_bytes, record->bitmap,
                                    &bitmap, &pages->bitmap.root, diag);
    if (status == STATUS_OK) {
        status = owners_load(&pages->owners, &bitmap, diag);
    }
    buf_deinit(&bitmap);
    TRY(status);
    TRY(read_spaces(pages, diag));
    return pins__open(pages, diag);
}

static enum status
open_root(struct pages *pages, struct root_info *root_out, struct diag *diag)
{
    TRY(root_open(&pages->root, pages->slots.vfs, pages->dir, pages->page_size, &pages->record,
                  &root_out->found, diag));
    versions__open(pages);
    if (!root_out->found) {
        return STATUS_OK;
    }
    TRY(cipher_check_key_id(pages->env->cipher, pages->record.key_id, "the checkpoint", diag));
    enum status status = read_root(pages, diag);
    if (status != STATUS_OK) {
        diag_while(diag, "reading the checkpoint of applied index %llu",
                   (unsigned long long)pages->record.applied_index);
        return status;
    }
    buf_append(&pages->root_meta, pages->meta.bytes.data, pages->meta.bytes.size);
    root_out->applied_index = pages->record.applied_index;
    root_out->applied_term = pages->record.applied_term;
    root_out->meta = buf_slice(&pages->root_meta);
    return STATUS_OK;
}

/* STATUS_AGAIN: a pin was given up, and what was read of it must be forgotten. */
static enum status
try_open(const struct pages_options *options, struct pages **pages_out,
         struct root_info *root_out, struct diag *diag)
{
    *pages_out = NULL;
    *root_out = (struct root_info){0};
    TRY(check_options(options, diag));
    TRY(make_dir(options, diag));
    struct pages *pages = new_pages(options);
    enum status status =
        pool_init(&pages->pool, pages, options->pool_pages, options->page_size, diag);
    if (status == STATUS_OK) {
        status = slots_find_files(&pages->slots, diag);
    }
    if (status == STATUS_OK) {
        status = open_root(pages, root_out, diag);
    }
    if (status != STATUS_OK) {
        pages_close(pages);
        *root_out = (struct root_info){0};
        return status;
    }
    atomic_store(&pages->epoch, placed_epoch(&pages->spaces.placed));
    if (slots_have_areas(&pages->slots)) { /* a move may have been interrupted */
        spaces_suspect_all(&pages->spaces);
    }
    *pages_out = pages;
    return STATUS_OK;
}

enum status
pages_open(const struct pages_options *options, struct pages **pages_out,
           struct root_info *root_out, struct diag *diag)
{
    enum status status;
    while ((status = try_open(options, pages_out, root_out, diag)) == STATUS_AGAIN) {
        if (diag != NULL) {
            diag_clear(diag);
        }
    }
    return status;
}

static void
describe_pinned(void *arg, struct space_id space, char *text, size_t size)
{
    UNUSED(arg);
    UNUSED(space);
    snprintf(text, size, "as a snapshot has it");
}

static enum status
read_pinned_root(struct pages *pages, struct pages *origin, uint64_t pin_id, struct diag *diag)
{
    TRY(pins__record(origin, pin_id, &pages->record, diag));
    TRY(pins__read_strings(pages, &pages->directory.bytes, &pages->root_meta, diag));
    versions__open(pages);
    spaces_begin(&pages->spaces, pages->record.epoch + 1, pages->record.next_space_id);
    return read_spaces(pages, diag);
}

enum status
pages_open_pinned(struct pages *origin, uint64_t id, uint32_t pool_pages,
                  struct pages **pages_out, struct root_info *root_out, struct diag *diag)
{
    struct pages_options options = {.env = origin->env,
                                    .dir = origin->dir,
                                    .page_size = origin->page_size,
                                    .pool_pages = pool_pages,
                                    .describe = describe_pinned};
    struct pages *pages = new_pages(&options);
    pages->read_slots = &origin->slots;
    *pages_out = NULL;
    enum status status = pool_init(&pages->pool, pages, pool_pages, pages->page_size, diag);
    if (status == STATUS_OK) {
        status = read_pinned_root(pages, origin, id, diag);
    }
    if (status != STATUS_OK) {
        pages_close(pages);
        return status;
    }
    *root_out = (struct root_info){.found = true,
                                   .applied_index = pages->record.applied_index,
                                   .applied_term = pages->record.applied_term,
                                   .meta = buf_slice(&pages->root_meta)};
    *pages_out = pages;
    return STATUS_OK;
}

void
pages_root_forget(struct pages *pages)
{
    buf_deinit(&pages->root_meta);
}

void
pages_close(struct pages *pages)
{
    if (pages == NULL) {
        return;
    }
    pages__forget_asides(pages);
    for (struct staging *staging = pages->staging; staging != NULL;) {
        struct staging *next = staging->next;
        free(staging);
        staging = next;
    }
    survey__forget(pages);
    last_room__release(&pages->room_for_root);
    last_room__release(&pages->room_for_pins);
    root_close(&pages->root);
    pool_deinit(&pages->pool);
    owners_deinit(&pages->owners);
    spaces_deinit(&pages->spaces);
    slots_deinit(&pages->slots);
    gate__deinit(&pages->gate);
    cond_deinit(&pages->run_over);
    mutex_deinit(&pages->run_mu);
    for (unsigned i = 0; i < APPEND_PARTS; i++) {
        mutex_deinit(&pages->append_mu[i]);
    }
    mutex_deinit(&pages->aside_mu);
    buf_deinit(&pages->directory.bytes);
    buf_deinit(&pages->meta.bytes);
    buf_deinit(&pages->meta_spare);
    buf_deinit(&pages->root_meta);
    free(pages->dir);
    free(pages);
}

uint32_t
pages_page_size(const struct pages *pages)
{
    return pages->page_size;
}

bool
pages_damaged(const struct pages *pages)
{
    return atomic_load(&pages->damaged);
}

bool
pages_met_bad_page(const struct pages *pages)
{
    return atomic_load(&pages->met_bad_page);
}

void
pages_stats(struct pages *pages, struct pages_stats *stats_out)
{
    struct pool *pool = &pages->pool;
    memset(stats_out, 0, sizeof(*stats_out));
    for (unsigned i = 0; i < POOL_COUNTERS; i++) {
        stats_out->hits += atomic_load_explicit(&pool->counters[i].hits, memory_order_relaxed);
    }
    stats_out->reads = atomic_load(&pages->read_count);
    stats_out->writes = atomic_load(&pages->write_count);
    stats_out->evictions = atomic_load(&pool->eviction_count);
    stats_out->checkpoints = atomic_load(&pages->checkpoint_count);
    stats_out->pool_pages = pool->frame_count;
    stats_out->used_pages = atomic_load(&pool->used_count);
    stats_out->dirty_pages = atomic_load(&pool->dirty_count);
    stats_out->placed_count = atomic_load(&pages->spaces.placed.count);
    slots_counts(&pages->slots, &stats_out->slot_count, &stats_out->slot_free_count);
}

double
pages_checkpoint_need(struct pages *pages)
{
    if (atomic_load(&pages->slots.write_failed) || atomic_load(&pages->version_rose)) {
        return INFINITY;
    }
    uint64_t all = 0, free_count = 0, placed = atomic_load(&pages->spaces.placed.count);
    slots_counts(&pages->slots, &all, &free_count);
    uint64_t needed = all - free_count - MIN(placed, all - free_count);
    uint64_t twice_max = MAX(needed / TWICE_SHARE_MAX, TWICE_BYTES_MIN / pages->page_size);
    double need = (double)placed / (double)(MIN(twice_max, PLACED_ENOUGH) + 1);
    return slots_have_surplus(&pages->slots) ? MAX(need, 1) : need;
}

struct pages_backlog
pages_backlog(struct pages *pages)
{
    uint64_t dirty = atomic_load(&pages->pool.dirty_count);
    uint64_t temporary = atomic_load(&pages->pool.temporary_dirty_count);
    return (struct pages_backlog){
        .written_bytes = atomic_load(&pages->spaces.placed.count) * pages->page_size,
        .dirty_bytes = (dirty - MIN(dirty, temporary)) * pages->page_size};
}

uint64_t
pages_idle_bytes(struct pages *pages)
{
    return slots_idle_count(&pages->slots) * pages->page_size;
}

struct volume *
pages_data_volume(struct pages *pages)
{
    return &pages->slots.areas[0].volume;
}

bool
pages_want_checkpoint(struct pages *pages)
{
    return pages_checkpoint_need(pages) >= 1;
}
