/* pins.c: pinned roots: the list of them, on disk, too; reading them; what changed. See
 * storage/page/pins.h.
 *
 * A pin that lasts is in the file before anybody hears of it, and out of the file before a slot
 * that it needed is free. Opening walks the pinned roots from the newest to the oldest and
 * passes over whatever a newer root has, too: what is left is what only that pin needs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/codec.h"
#include "base/crc.h"
#include "base/env.h"
#include "base/errors.h"
#include "base/log.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdio.h>
#include <stdlib.h>

#define PINS_NAME "pins"
#define PINS_MAGIC "RDBPINS1"
#define PINS_MAGIC_BYTES 8u
#define PINS_VERSION 1u
#define PINS_HEAD_BYTES 20u
#define PIN_HEAD_BYTES 64u
#define PIN_BYTES (PIN_HEAD_BYTES + ROOT_RECORD_BYTES)

/* ---- the file ---- */

static void
encode_pin(const struct root_pin *pin, struct buf *out)
{
    uint8_t *at = buf_extend(out, PIN_BYTES);
    put_u32(at, 0);
    put_u64(at + 8, pin->info.id);
    put_u64(at + 16, (uint64_t)pin->info.created_us);
    memcpy(at + 24, pin->info.name, PIN_NAME_BYTES);
    put_u32(at + 4, crc32c(0, at + 8, PIN_HEAD_BYTES - 8));
    root_record_encode(&pin->record, at + PIN_HEAD_BYTES);
}

/* Those that last, but for `without`. */
static enum status
write_pins(struct pages *pages, uint64_t without, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    memcpy(buf_extend(&bytes, PINS_HEAD_BYTES), PINS_MAGIC, PINS_MAGIC_BYTES);
    mutex_lock(&pages->owners.mu);
    for (unsigned i = 0; i < pages->owners.pin_count; i++) {
        const struct root_pin *pin = &pages->owners.pins[i];
        if (pin->info.lasts && pin->info.id != without) {
            encode_pin(pin, &bytes);
        }
    }
    mutex_unlock(&pages->owners.mu);
    put_u16(bytes.data + 8, PINS_VERSION);
    put_u16(bytes.data + 10, PINS_VERSION); /* min_reader */
    put_u32(bytes.data + 12, (uint32_t)(bytes.size / PIN_BYTES));
    put_u32(bytes.data + 16, crc32c(0, bytes.data, 16));
    enum status status =
        vfs_write_file(pages->slots.vfs, pages->dir, PINS_NAME, bytes.data, bytes.size, diag);
    buf_deinit(&bytes);
    return pages__note(pages, status, diag);
}

static enum status
check_head(struct slice file, struct diag *diag)
{
    bool sound = file.size >= PINS_HEAD_BYTES &&
                 memcmp(file.data, PINS_MAGIC, PINS_MAGIC_BYTES) == 0 &&
                 get_u32(file.data + 16) == crc32c(0, file.data, 16);
    if (sound && get_u16(file.data + 10) > PINS_VERSION) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "the list of pinned roots needs a reader of format %u; this version "
                         "reads format %u",
                         get_u16(file.data + 10), PINS_VERSION);
    }
    if (!sound || file.size != PINS_HEAD_BYTES + (size_t)get_u32(file.data + 12) * PIN_BYTES) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the list of pinned roots has a wrong header or size");
    }
    return STATUS_OK;
}

static void
add_pin(struct pages *pages, struct pin_info *info, const struct root_record *record)
{
    info->epoch = record->epoch;
    info->applied_index = record->applied_index;
    info->applied_term = record->applied_term;
    owners_pin(&pages->owners, info, record);
}

static enum status
decode_pin(struct pages *pages, const uint8_t *at, struct diag *diag)
{
    struct pin_info info = {
        .id = get_u64(at + 8), .created_us = (int64_t)get_u64(at + 16), .lasts = true};
    struct root_record record;
    memcpy(info.name, at + 24, PIN_NAME_BYTES - 1);
    if (get_u32(at + 4) != crc32c(0, at + 8, PIN_HEAD_BYTES - 8)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the list of pinned roots fails its check");
    }
    TRY(root_record_decode(at + PIN_HEAD_BYTES, &record, diag));
    if (record.page_size != pages->page_size || record.epoch > pages->record.epoch) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "a pinned root is none of these pages");
    }
    add_pin(pages, &info, &record);
    return STATUS_OK;
}

static enum status
read_file(struct pages *pages, struct buf *bytes_out, struct diag *diag)
{
    char path[4096];
    struct vfs_file *file = NULL;
    uint64_t size = 0;
    snprintf(path, sizeof(path), "%s/" PINS_NAME, pages->dir);
    TRY(vfs_open(pages->slots.vfs, path, VFS_READ | VFS_RELOAD, &file, diag));
    enum status status = vfs_size(file, &size, diag);
    if (status == STATUS_OK && size > 0) {
        status = vfs_read(file, 0, buf_extend(bytes_out, size), size, diag);
    }
    vfs_close(file);
    return status;
}

/* ---- walks ---- */

struct claim {
    struct pages *pages;
    unsigned pin;
};

/* Below a map page that a newer root has, too, everything is that root's. */
static bool
claim_slot(void *arg, const struct walk_item *item)
{
    const struct claim *claim = arg;
    return owners_pin_needs(&claim->pages->owners, claim->pin, item->ref) &&
           item->identity.kind == PAGE_KIND_MAP;
}

/* A bad map page hides which slots the pin needs. That costs the pin, not the node. */
static enum status
claim_slots(struct pages *pages, unsigned no, struct diag *diag)
{
    const struct root_pin *pin = &pages->owners.pins[no];
    struct claim claim = {.pages = pages, .pin = no};
    enum status status = walk__root(pages, &pin->record, false, claim_slot, &claim, diag);
    if (status != STATUS_CORRUPT) {
        return status;
    }
    log_warning(pages->env->log, "storage",
                "the pinned checkpoint \"%s\" has a bad page and is released: %s",
                pin->info.name, diag->message);
    TRY(write_pins(pages, pin->info.id, diag));
    return STATUS_AGAIN;
}

enum status
pins__open(struct pages *pages, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    struct diag quiet = {0};
    enum status status = read_file(pages, &bytes, &quiet);
    if (status == STATUS_NOT_FOUND) {
        return STATUS_OK;
    }
    if (status == STATUS_OK) {
        status = check_head(buf_slice(&bytes), &quiet);
    }
    for (size_t at = PINS_HEAD_BYTES; status == STATUS_OK && at < bytes.size; at += PIN_BYTES) {
        status = decode_pin(pages, bytes.data + at, &quiet);
    }
    for (unsigned i = pages->owners.pin_count; status == STATUS_OK && i-- > 0;) {
        status = claim_slots(pages, i, &quiet);
    }
    buf_deinit(&bytes);
    if (status != STATUS_OK) {
        status = diag_fail(diag, status, quiet.sqlstate, "%s", quiet.message);
        diag_while(diag, "reading the pinned roots");
    }
    if (status == STATUS_CORRUPT) {
        diag_hint(diag,
                  "Remove \"%s/" PINS_NAME
                  "\" and start again. The node keeps its data, and loses "
                  "only the old pages of snapshots and recovery points.",
                  pages->dir);
    }
    return status;
}

/* ---- pinning ---- */

static uint64_t
next_id(struct pages *pages, int64_t now_us)
{
    uint64_t id = MAX((uint64_t)now_us, pages->newest_pin_id + 1);
    for (unsigned i = 0; i < pages->owners.pin_count; i++) {
        id = MAX(id, pages->owners.pins[i].info.id + 1);
    }
    pages->newest_pin_id = id;
    return id;
}

static enum status
pin_newest(struct pages *pages, const char *name, bool lasts, struct pin_info *info,
           struct diag *diag)
{
    TRY(pages__refuse_damaged(pages, diag));
    if (pages->record.sequence == 0) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "there is no checkpoint yet");
    }
    *info = (struct pin_info){.created_us = clock_wall_us(pages->env->clock), .lasts = lasts};
    info->id = next_id(pages, info->created_us);
    snprintf(info->name, sizeof(info->name), "%s", name);
    add_pin(pages, info, &pages->record);
    enum status status = lasts ? write_pins(pages, 0, diag) : STATUS_OK;
    if (status != STATUS_OK) {
        (void)owners_unpin(&pages->owners, info->id);
    }
    return status;
}

enum status
pages_pin(struct pages *pages, const char *name, bool lasts, struct pin_info *info_out,
          struct diag *diag)
{
    *info_out = (struct pin_info){0};
    pages__begin_run(pages);
    enum status status = pin_newest(pages, name, lasts, info_out, diag);
    pages__end_run(pages);
    return status;
}

/* False: there is none. */
static bool
find_pin(struct pages *pages, uint64_t id, struct root_pin *pin_out)
{
    bool found = false;
    mutex_lock(&pages->owners.mu);
    for (unsigned i = 0; i < pages->owners.pin_count && !found; i++) {
        *pin_out = pages->owners.pins[i];
        found = pin_out->info.id == id;
    }
    mutex_unlock(&pages->owners.mu);
    return found;
}

static enum status
no_such_pin(uint64_t id, struct diag *diag)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "no root is pinned as %llu", (unsigned long long)id);
}

enum status
pins__record(struct pages *pages, uint64_t id, struct root_record *record_out,
             struct diag *diag)
{
    struct root_pin pin;
    if (!find_pin(pages, id, &pin)) {
        return no_such_pin(id, diag);
    }
    *record_out = pin.record;
    return STATUS_OK;
}

enum status
pages_unpin(struct pages *pages, uint64_t id, struct diag *diag)
{
    struct root_pin pin;
    pages__begin_run(pages);
    enum status status = pages__refuse_damaged(pages, diag);
    if (status == STATUS_OK && !find_pin(pages, id, &pin)) {
        status = no_such_pin(id, diag);
    }
    if (status == STATUS_OK && pin.info.lasts) {
        last_room__release(&pages->room_for_pins);
        status = write_pins(pages, id, diag);
    }
    if (status == STATUS_OK) {
        ASSERT(owners_unpin(&pages->owners, id));
    }
    pages__end_run(pages);
    return status;
}

/* The epoch goes on rising, so that no page of the abandoned roots passes for a new one. */
enum status
pages_rewind(struct pages *pages, uint64_t id, struct diag *diag)
{
    struct root_record record;
    TRY(pins__record(pages, id, &record, diag));
    for (unsigned i = pages->owners.pin_count; i-- > 0;) {
        const struct pin_info *pin = &pages->owners.pins[i].info;
        TRY(pin->epoch > record.epoch ? pages_unpin(pages, pin->id, diag) : STATUS_OK);
    }
    record.sequence = pages->record.sequence + 1;
    record.epoch = pages->record.epoch + 1;
    TRY(root_write(&pages->root, &record, diag));
    return root_void(&pages->root, pages->record.sequence, diag);
}

unsigned
pages_pins(struct pages *pages, struct pin_info *list, unsigned most)
{
    mutex_lock(&pages->owners.mu);
    unsigned count = pages->owners.pin_count;
    for (unsigned i = 0; i < MIN(count, most); i++) {
        list[i] = pages->owners.pins[i].info;
        list[i].slot_count = pages->owners.pins[i].dead.count;
    }
    mutex_unlock(&pages->owners.mu);
    return count;
}

/* ---- reading ---- */

struct pin_view {
    struct pages *pages;
    struct root_record record;
    struct buf directory, meta;
    struct map_page { /* the one read last, of each level */
        struct page_identity identity;
        uint8_t *image;
    } levels[MAP_LEVELS_MAX];
};

/* A map page of a byte string, or a page of it. */
static bool
of_a_blob(void *arg, const struct walk_item *item)
{
    UNUSED(arg);
    return space_is_hidden(item->identity.space);
}

static enum status
read_blobs(struct pin_view *view, struct diag *diag)
{
    struct pages *pages = view->pages;
    struct root_walk walk;
    struct walk_item item;
    unsigned count = 0;
    uint64_t body = pages->page_size - PAGE_HEADER_BYTES;
    struct staging *staging = pages__borrow_staging(pages);
    root_walk_init(&walk, &view->record);
    (void)buf_extend(&view->meta, view->record.meta_bytes);
    enum status status = STATUS_OK;
    while ((status = root_walk_next(&walk, &item, 1, &count, diag)) == STATUS_OK && count > 0 &&
           of_a_blob(NULL, &item)) { /* they come first */
        status = walk__read(pages, &item, staging->data, diag);
        if (status == STATUS_OK) {
            status = root_walk_enter(&walk, &item, staging->data, diag);
        }
        if (status != STATUS_OK) {
            break;
        }
        if (item.identity.space == SPACE_META && item.identity.kind == PAGE_KIND_BLOB) {
            uint64_t at = item.identity.number * body;
            memcpy(view->meta.data + at, staging->data + PAGE_HEADER_BYTES,
                   MIN(body, view->record.meta_bytes - at));
        }
    }
    view->directory = walk.directory;
    walk.directory = BUF_EMPTY;
    root_walk_deinit(&walk);
    pages__return_staging(pages, staging);
    return status;
}

enum status
pin_view_open(struct pages *pages, uint64_t id, struct pin_view **view_out, struct diag *diag)
{
    struct root_pin pin;
    *view_out = NULL;
    if (!find_pin(pages, id, &pin)) {
        return no_such_pin(id, diag);
    }
    struct pin_view *view = calloc(1, sizeof(*view));
    ASSERT(view != NULL);
    view->pages = pages;
    view->record = pin.record;
    enum status status = pages__note_read(pages, read_blobs(view, diag), diag);
    if (status != STATUS_OK) {
        pin_view_close(view);
        return status;
    }
    *view_out = view;
    return STATUS_OK;
}

void
pin_view_close(struct pin_view *view)
{
    if (view == NULL) {
        return;
    }
    for (unsigned level = 0; level < MAP_LEVELS_MAX; level++) {
        free(view->levels[level].image);
    }
    buf_deinit(&view->directory);
    buf_deinit(&view->meta);
    free(view);
}

struct slice
pin_view_meta(const struct pin_view *view)
{
    return buf_slice(&view->meta);
}

enum status
pins__read_strings(struct pages *pages, struct buf *directory_out, struct buf *meta_out,
                   struct diag *diag)
{
    struct pin_view view = {.pages = pages, .record = pages->record};
    enum status status = read_blobs(&view, diag);
    *directory_out = view.directory;
    *meta_out = view.meta;
    return status;
}

/* Entries of the directory are sorted by space. NULL: the root does not have it. */
static const uint8_t *
find_space(const struct pin_view *view, uint32_t space)
{
    size_t low = 0, high = view->directory.size / DIRECTORY_ENTRY_BYTES;
    while (low < high) {
        size_t middle = (low + high) / 2;
        const uint8_t *entry = view->directory.data + middle * DIRECTORY_ENTRY_BYTES;
        if (get_u32(entry) == space) {
            return entry;
        }
        low = get_u32(entry) < space ? middle + 1 : low;
        high = get_u32(entry) < space ? high : middle;
    }
    return NULL;
}

uint32_t
pin_view_page_count(const struct pin_view *view, struct space_id space)
{
    const uint8_t *entry = find_space(view, space.v);
    return entry == NULL ? 0 : get_u32(entry + 4);
}

static enum status
read_map_page(struct pin_view *view, struct page_identity identity, struct page_ref ref,
              struct diag *diag)
{
    struct map_page *at = &view->levels[identity.level];
    if (at->image != NULL && at->identity.space == identity.space &&
        at->identity.number == identity.number) {
        return STATUS_OK;
    }
    if (at->image == NULL) {
        at->image = malloc(view->pages->page_size);
        ASSERT(at->image != NULL);
    }
    at->identity.space = 0; /* until it is read */
    struct walk_item item = {.identity = identity, .ref = ref};
    TRY(walk__read(view->pages, &item, at->image, diag));
    at->identity = identity;
    return STATUS_OK;
}

static enum status
descend(struct pin_view *view, const struct map_root *map, uint32_t no, uint8_t *page,
        struct diag *diag)
{
    uint32_t page_size = view->pages->page_size, fanout = map_fanout(page_size);
    struct page_ref ref = map->top;
    for (unsigned level = map_levels(page_size, map->page_count); level-- > 0;) {
        struct page_identity identity = {.kind = PAGE_KIND_MAP,
                                         .level = (uint8_t)level,
                                         .space = map->space,
                                         .number = map_page_above(page_size, no, level)};
        TRY(read_map_page(view, identity, ref, diag));
        uint32_t below = level == 0 ? no : map_page_above(page_size, no, level - 1);
        ref = map_page_get(view->levels[level].image, below % fanout);
    }
    struct walk_item item = {
        .identity = {.kind = PAGE_KIND_DATA, .space = map->space, .number = no}, .ref = ref};
    return walk__read(view->pages, &item, page, diag);
}

enum status
pin_view_read(struct pin_view *view, struct space_id space, struct page_no no, uint8_t *page,
              struct diag *diag)
{
    const uint8_t *entry = find_space(view, space.v);
    if (entry == NULL || no.v >= get_u32(entry + 4)) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_DATA_CORRUPTED,
                         "the pinned root has no page %u of space %u", no.v, space.v);
    }
    struct map_root map = directory_get(entry);
    return pages__note_read(view->pages, descend(view, &map, no.v, page, diag), diag);
}

/* ---- what changed ---- */

struct changes {
    uint64_t since_epoch;
    changed_page_fn changed;
    void *arg;
    uint32_t space; /* told last */
};

static bool
tell_change(void *arg, const struct walk_item *item)
{
    struct changes *changes = arg;
    struct space_id space = {item->identity.space};
    if (of_a_blob(NULL, item)) {
        return false;
    }
    if (space.v != changes->space) {
        changes->changed(changes->arg, space, item->page_count, (struct page_no){PAGE_NO_NONE});
        changes->space = space.v;
    }
    if (item->ref.birth <= changes->since_epoch) {
        return false;
    }
    if (item->identity.kind == PAGE_KIND_DATA) {
        changes->changed(changes->arg, space, item->page_count,
                         (struct page_no){item->identity.number});
    }
    return item->identity.kind == PAGE_KIND_MAP;
}

enum status
pages_changes(struct pages *pages, uint64_t since_epoch, uint64_t id, changed_page_fn changed,
              void *arg, struct diag *diag)
{
    struct root_pin pin;
    struct changes changes = {.since_epoch = since_epoch, .changed = changed, .arg = arg};
    if (!find_pin(pages, id, &pin)) {
        return no_such_pin(id, diag);
    }
    return pages__note_read(
        pages, walk__root(pages, &pin.record, true, tell_change, &changes, diag), diag);
}
