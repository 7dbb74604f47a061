/* store_open.c: opening, checkpointing and closing a store. See store.h, walks C and E,
 * docs/format/store_meta.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/vfs.h"
#include "storage/page/pins.h"
#include "storage/page/spaces.h"
#include "storage/snapshot/snapshots.h"
#include "storage/store_apply.h"
#include "storage/store_parts.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/sequences.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define META_VERSION 6
#define META_VERSION_OLDEST 5 /* still written where no part has a copy */
#define PINNED_POOL_PAGES 1024u

/* ---- meta: what a root says besides pages ---- */

/* Gate closed: nothing moves. */
static void
save_meta(struct store *store, struct buf *out)
{
    uint8_t version = store->part_copies.count > 0 ? META_VERSION : META_VERSION_OLDEST;
    buf_u8(out, version);
    buf_u8(out, version); /* min_reader */
    buf_u64(out, store->hash.low);
    buf_u64(out, store->hash.high);
    buf_u64(out, (uint64_t)atomic_load(&store->applied_commit_time_us));
    xids_save(&store->xids, out);
    objects_save(store, out);
    gtids_save(&store->gtids_image, &store->gtids, out);
    parts_save(&store->parts, out);
    if (version > META_VERSION_OLDEST) {
        part_copies_save(&store->part_copies, out);
    }
}

static struct parts_span
parts_without_copy(const struct store *store)
{
    return parts_after(&store->parts, part_copies_last(&store->part_copies));
}

static enum status
load_meta(struct store *store, struct slice meta, struct diag *diag)
{
    struct reader in = reader_make(meta);
    uint8_t version = read_u8(&in);
    uint8_t min_reader = read_u8(&in);
    if (version < META_VERSION_OLDEST) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "checkpoint has meta format %u, this binary reads %d and later",
                         version, META_VERSION_OLDEST);
    }
    if (min_reader > META_VERSION) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "checkpoint needs a reader of meta format %u, this binary reads %d",
                         min_reader, META_VERSION);
    }
    store->hash.low = read_u64(&in);
    store->hash.high = read_u64(&in);
    atomic_store(&store->applied_commit_time_us, (int64_t)read_u64(&in));
    TRY(xids_load(&store->xids, store->pages, &in, diag));
    TRY(objects_load(store, &in, diag));
    TRY(gtids_load(&store->gtids, &in, diag));
    TRY(parts_load(&store->parts, &in, diag));
    if (version > META_VERSION_OLDEST) {
        TRY(part_copies_load(&store->part_copies, &in, diag));
    }
    bool good = version > META_VERSION ? !in.failed : reader_done(&in); /* more may follow */
    return good ? STATUS_OK
                : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                            "checkpoint: bytes behind the end of its meta data");
}

enum status
store_pinned_state(struct store *store, uint64_t pin_id, struct hash128 *hash_out,
                   int64_t *commit_time_us_out, struct diag *diag)
{
    struct pin_view *view = NULL;
    TRY(pin_view_open(store->pages, pin_id, &view, diag));
    struct reader in = reader_make(pin_view_meta(view));
    (void)read_u16(&in); /* version and min_reader: save_meta() of this process wrote them */
    hash_out->low = read_u64(&in);
    hash_out->high = read_u64(&in);
    *commit_time_us_out = (int64_t)read_u64(&in);
    pin_view_close(view);
    return STATUS_OK;
}

/* ---- open and close ---- */

static void
on_damage(void *arg, const struct diag *diag)
{
    struct store *store = arg;
    if (store->options.on_damage != NULL) {
        store->options.on_damage(store->options.damage_arg, diag);
    }
}

struct owner_search {
    struct space_id space;
    const struct generation *owner;
    const struct body *body; /* the owner's, or that of its long values */
};

static void
match_owner(void *arg, struct generation *g)
{
    struct owner_search *search = arg;
    const struct body *bodies[] = {g->body, body_pieces(g->body)};
    for (unsigned i = 0; object_kind_has_pages(g->kind) && i < ARRAY_SIZE(bodies); i++) {
        const struct body *body = bodies[i];
        if (body != NULL &&
            (body->heap.v == search->space.v ||
             (g->kind == OBJECT_TABLE &&
              (body->row_map.v == search->space.v || body->free_map.v == search->space.v)))) {
            search->owner = g;
            search->body = body;
        }
    }
}

static bool
holds_xids(const struct store *store, struct space_id space)
{
    return store->xids.has_space && store->xids.space.v == space.v;
}

enum space_use
store_space_use(struct store *store, struct space_id space)
{
    struct owner_search search = {.space = space};
    mutex_lock(&store->objects.mu);
    objects_foreach(store, match_owner, &search);
    enum space_use use = SPACE_UNUSED;
    if (search.owner != NULL) {
        bool is_heap = search.owner->kind == OBJECT_TABLE && search.body->heap.v == space.v;
        use = is_heap ? SPACE_OF_ROWS : SPACE_DERIVED;
    } else if (holds_xids(store, space) || space_is_hidden(space.v) ||
               part_copies_use(store, space)) {
        use = SPACE_OF_STORE;
    }
    mutex_unlock(&store->objects.mu);
    return use;
}

static void
describe_space(void *arg, struct space_id space, char *text, size_t size)
{
    struct store *store = arg;
    struct owner_search search = {.space = space};
    mutex_lock(&store->objects.mu);
    objects_foreach(store, match_owner, &search);
    const struct generation *owner = search.owner;
    if (owner == NULL) {
        snprintf(text, size, "%s",
                 holds_xids(store, space)        ? "transactions' outcomes"
                 : part_copies_use(store, space) ? "part of an open transaction"
                                                 : "of no object");
    } else if (owner->kind == OBJECT_INDEX) {
        snprintf(text, size, "index %u of table %u", owner->id.v, owner->table.v);
    } else {
        snprintf(text, size, "%s of %stable %u",
                 search.body->heap.v == space.v      ? "heap"
                 : search.body->row_map.v == space.v ? "row map"
                                                     : "map of free space",
                 search.body == owner->body ? "" : "long values of ", owner->id.v);
    }
    mutex_unlock(&store->objects.mu);
}

static struct store *
store_new(const struct store_options *options)
{
    struct store *store = calloc(1, sizeof(*store));
    ASSERT(store != NULL);
    store->env = options->env;
    store->options = *options;
    store->options.dir = NULL; /* borrowed for the call only */
    xids_init(&store->xids);
    objects_init(store);
    txns_init(store);
    locks_init(store);
    snapshots_init(store);
    gtids_init(&store->gtids);
    store->vacuum_percent = VACUUM_PERCENT_AT_FIRST;
    store->xids_kept_max = XIDS_KEPT_MAX;
    store->index_pages_at_once = INDEX_PAGES_AT_ONCE;
    mutex_init(&store->state_mu, LOCK_RANK_LEAF);
    mutex_init(&store->sequences_mu, LOCK_RANK_SEQUENCES);
    store__apply_init(store);
    return store;
}

void
store_close(struct store *store)
{
    if (store == NULL) {
        return;
    }
    snapshots_deinit(store);
    txns_deinit(store);
    objects_deinit(store);
    locks_deinit(store);
    gtids_deinit(&store->gtids);
    gtids_image_deinit(&store->gtids_image);
    parts_deinit(&store->parts);
    part_copies_deinit(&store->part_copies);
    store__apply_deinit(store);
    mutex_deinit(&store->state_mu);
    mutex_deinit(&store->sequences_mu);
    xids_deinit(&store->xids);
    if (store->pages != NULL) {
        pages_close(store->pages);
    }
    free(store);
}

/* The data directory's own name must outlive a power loss, too. */
static enum status
make_data_dir(const struct store_options *options, struct diag *diag)
{
    char parent[STORE_PATH_BYTES];
    TRY(vfs_make_dir(options->env->vfs, options->dir, diag));
    snprintf(parent, sizeof(parent), "%s", options->dir);
    char *slash = strrchr(parent, '/');
    if (slash == NULL) {
        snprintf(parent, sizeof(parent), ".");
    } else {
        slash[slash == parent ? 1 : 0] = '\0';
    }
    return vfs_sync_dir(options->env->vfs, parent, diag);
}

enum status
store_open(const struct store_options *options, struct store **store_out, struct diag *diag)
{
    *store_out = NULL;
    char dir[STORE_PATH_BYTES];
    int length = snprintf(dir, sizeof(dir), "%s/pages", options->dir);
    if (length < 0 || (size_t)length >= sizeof(dir)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "data directory's name is too long");
    }
    TRY(make_data_dir(options, diag));
    struct store *store = store_new(options);
    struct pages_options pages_options = {.env = options->env,
                                          .dir = dir,
                                          .page_size = options->page_size,
                                          .pool_pages = options->pool_pages,
                                          .log_segment_bytes = options->log_segment_bytes,
                                          .on_damage = on_damage,
                                          .describe = describe_space,
                                          .arg = store};
    struct root_info root;
    enum status status = temp_files_init(&store->temp_files, options->env, options->dir, diag);
    if (status == STATUS_OK) {
        status = pages_open(&pages_options, &store->pages, &root, diag);
    }
    if (status != STATUS_OK) {
        store->pages = NULL;
        goto fail;
    }
    store->temp_files.volume = store_volume(store);
    if (root.found) {
        status = load_meta(store, root.meta, diag);
        store->applied_index = root.applied_index;
        store->applied_term = store->newest_term = root.applied_term;
        pages_root_forget(store->pages);
        if (status != STATUS_OK) {
            diag_while(diag, "reading the newest checkpoint");
            goto fail;
        }
    } else {
        sequences_create_builtin(store);
    }
    snapshots_open(store);
    atomic_store(&store->common_catalog_csn, store->applied_index);
    atomic_store(&store->catalog_csn, store->applied_index);
    atomic_store(&store->visible_csn, store->applied_index);
    atomic_store(&store->checkpoint_index, store->applied_index);
    atomic_store(&store->checkpoint_needs, parts_without_copy(store).oldest);
    *store_out = store;
    return STATUS_OK;
fail:
    store_close(store);
    return status;
}

enum status
store__open_pinned(struct store *present, uint64_t pin_id, struct store **store_out,
                   struct diag *diag)
{
    struct store_options options = {.env = present->env,
                                    .page_size = present->options.page_size,
                                    .pool_pages = PINNED_POOL_PAGES};
    struct store *store = store_new(&options);
    struct root_info root;
    enum status status = pages_open_pinned(present->pages, pin_id, options.pool_pages,
                                           &store->pages, &root, diag);
    if (status == STATUS_OK) {
        status = load_meta(store, root.meta, diag);
        pages_root_forget(store->pages);
    }
    *store_out = status == STATUS_OK ? store : NULL;
    store_close(status == STATUS_OK ? NULL : store);
    return status;
}

/* ---- checkpoint: walk E ---- */

static void
cut(void *arg, uint64_t *applied_index_out, uint64_t *applied_term_out, struct buf *meta_out)
{
    struct store *store = arg;
    mutex_lock(&store->sequences_mu);
    save_meta(store, meta_out);
    mutex_unlock(&store->sequences_mu);
    *applied_index_out = store->cut_index = store->applied_index;
    *applied_term_out = store->applied_term;
    store->cut_needs = parts_without_copy(store).oldest;
}

/* Rule 10. */
static enum status
log_durable(void *arg, uint64_t index, struct diag *diag)
{
    struct store *store = arg;
    return store->options.log_durable == NULL
               ? STATUS_OK
               : store->options.log_durable(store->options.log_arg, index, diag);
}

#define OUTCOMES_AT_ONCE 64u /* blocks */

/* Nearly all of the table of outcomes, so that little of it is encoded while the gate is
 * closed; in pieces, so that apply does not wait for long either. */
static void
encode_outcomes(struct store *store)
{
    gtids_image_deinit(&store->gtids_image);
    store->gtids_image = GTIDS_IMAGE_INIT;
    for (bool all = false; !all;) {
        mutex_lock(&store->state_mu);
        all = gtids_image_add(&store->gtids_image, &store->gtids, OUTCOMES_AT_ONCE);
        mutex_unlock(&store->state_mu);
    }
}

static enum status
write_checkpoint(struct store *store, bool copies_parts, struct checkpoint_result *result_out,
                 struct diag *diag)
{
    if (atomic_load(&store->damaged)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the store is damaged: no checkpoint is taken of it");
    }
    objects_collect(store);
    store__forget_xids(store);
    part_copies_sweep(store);
    if (copies_parts) {
        part_copies_make(store);
    }
    TRY(xids_flush(&store->xids, store->pages, diag));
    encode_outcomes(store);
    TRY(pages_checkpoint(store->pages, cut, log_durable, store, result_out, diag));
    part_copies_note_root(store);
    atomic_store(&store->checkpoint_needs, store->cut_needs);
    atomic_store(&store->checkpoint_index, store->cut_index);
    return snapshots_pin(store, store->cut_index, diag);
}

enum status
store__checkpoint(struct store *store, struct checkpoint_result *result_out, struct diag *diag)
{
    return write_checkpoint(store, false, result_out, diag);
}

static enum status
checkpoint_alone(struct store *store, bool copies_parts, struct checkpoint_result *result_out,
                 struct diag *diag)
{
    *result_out = (struct checkpoint_result){0};
    TRY(store__refuse_under_repair(store, diag));
    if (atomic_exchange(&store->checkpoint_running, true)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE,
                         "a checkpoint is being taken already");
    }
    enum status status = write_checkpoint(store, copies_parts, result_out, diag);
    if (status != STATUS_CANCELLED) {
        atomic_store(&store->checkpoint_failed, status != STATUS_OK);
    }
    atomic_store(&store->checkpoint_running, false);
    return status;
}

enum status
store_checkpoint(struct store *store, struct checkpoint_result *result_out, struct diag *diag)
{
    return checkpoint_alone(store, false, result_out, diag);
}

enum status
store_checkpoint_with_parts(struct store *store, struct checkpoint_result *result_out,
                            struct diag *diag)
{
    return checkpoint_alone(store, true, result_out, diag);
}

struct logged_parts
store_logged_parts(struct store *store)
{
    mutex_lock(&store->state_mu);
    struct parts_span span = parts_without_copy(store);
    mutex_unlock(&store->state_mu);
    return (struct logged_parts){.oldest_index = span.oldest,
                                 .bytes_max = span.count * ENTRY_BYTES_MAX};
}

uint64_t
store_checkpoint_index(struct store *store)
{
    return atomic_load(&store->checkpoint_index);
}

struct pages *
store_pages(struct store *store)
{
    return store->pages;
}

uint64_t
store_checkpoint_needs(struct store *store)
{
    return atomic_load(&store->checkpoint_needs);
}

struct temp_files *
store_temp_files(struct store *store)
{
    return &store->temp_files;
}
