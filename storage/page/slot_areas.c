/* slot_areas.c: see slot_areas.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/slot_areas.h"
#include "base/errors.h"
#include "base/folder_owner.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

static_assert(SLOT_AREAS_MAX <= 64, "a word has a bit for each area");
static_assert(SLOT_SEGMENTS_MAX <= UINT16_MAX, "a layout has a u16 for each file");

struct link_name {
    char text[32];
};

static struct link_name
link_name(uint32_t tablespace)
{
    struct link_name name;
    snprintf(name.text, sizeof(name.text), "%u" FOLDER_LINK_SUFFIX, tablespace);
    return name;
}

/* ---- looking up ---- */

unsigned
slots_find_area(const struct slots *slots, uint32_t tablespace)
{
    for (unsigned i = 1; tablespace != 0 && i < atomic_load(&slots->area_end); i++) {
        if (atomic_load(&slots->areas[i].tablespace) == tablespace) {
            return i;
        }
    }
    return 0;
}

unsigned
slots_home(const struct slots *slots, uint32_t tablespace)
{
    unsigned area_no = slots_find_area(slots, tablespace);
    return atomic_load(&slots->areas[area_no].is_retired) ? 0 : area_no;
}

const char *
slots_area_dir(const struct slots *slots, unsigned area_no)
{
    return area_no == 0 ? slots->dir : slots->areas[area_no].folder.text;
}

struct folder_path
slots_area_folder(struct slots *slots, unsigned area_no)
{
    struct folder_path folder;
    mutex_lock(&slots->open_mu);
    snprintf(folder.text, sizeof(folder.text), "%s", slots_area_dir(slots, area_no));
    mutex_unlock(&slots->open_mu);
    return folder;
}

struct slot_text
slots_describe(struct slots *slots, uint32_t slot)
{
    struct slot_text place;
    unsigned area_no = slots_area_of(slots, slot);
    struct folder_path folder = slots_area_folder(slots, area_no);
    snprintf(place.text, sizeof(place.text), "file %s%s" SLOT_FILE_FORMAT ", offset %llu",
             area_no == 0 ? "" : folder.text, area_no == 0 ? "" : "/",
             slot / slots->segment_slots, (unsigned long long)slots_offset_of(slots, slot));
    return place;
}

/* ---- adding ---- */

static enum status
find_unused_area(const struct slots *slots, unsigned *area_no_out, struct diag *diag)
{
    for (*area_no_out = 1; *area_no_out < SLOT_AREAS_MAX; ++*area_no_out) {
        if (atomic_load(&slots->areas[*area_no_out].tablespace) == 0) {
            return STATUS_OK;
        }
    }
    return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                     "this node has folders of %u tablespaces already", TABLESPACES_MAX);
}

static enum status
refuse_folder(const struct slots *slots, uint32_t tablespace, const struct folder_path *folder,
              const struct diag *cause, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FILE,
              "the folder \"%s\" of tablespace %u %s", folder->text, tablespace,
              cause->status == STATUS_NOT_FOUND  ? "is missing"
              : cause->status == STATUS_CONFLICT ? "is in use by another server"
                                                 : "cannot be used");
    if (cause->status == STATUS_NOT_FOUND) {
        diag_hint(
            diag,
            "Mount the volume at \"%s\" and start again. If the folder has moved, write "
            "its path into \"%s/%s\". If it is lost, resync this node or restore a backup.",
            folder_location(folder).text, slots->dir, link_name(tablespace).text);
    } else if (cause->status == STATUS_CONFLICT) {
        diag_hint(diag,
                  "A copy of a data directory needs a copy of this folder, too. Write the path "
                  "of that copy into \"%s/%s\".",
                  slots->dir, link_name(tablespace).text);
    } else {
        diag_detail(diag, "%s.", cause->message);
        diag_hint(diag, "The server's user must own it. Under systemd, ReadWritePaths of the "
                        "unit must include it.");
    }
    return STATUS_INVALID;
}

/* The tablespace has a link. */
static enum status
open_area(struct slots *slots, uint32_t tablespace, unsigned *area_no_out, struct diag *diag)
{
    struct folder_path folder;
    struct diag cause = {0};
    TRY(find_unused_area(slots, area_no_out, diag));
    struct slot_area *area = &slots->areas[*area_no_out];
    TRY(folder_link_read(slots->vfs, slots->dir, link_name(tablespace).text, &folder, diag));
    if (folder_lock(slots->vfs, &folder, &area->lock, &cause) != STATUS_OK) {
        return refuse_folder(slots, tablespace, &folder, &cause, diag);
    }
    enum status status =
        folder_claim(area->lock, slots->dir, link_name(tablespace).text, &folder, diag);
    if (status != STATUS_OK) {
        vfs_close(area->lock);
        area->lock = NULL;
        return status;
    }
    mutex_lock(&slots->open_mu);
    area->folder = folder;
    mutex_unlock(&slots->open_mu);
    atomic_store(&area->is_retired, false);
    atomic_store(&slots->area_end, MAX(atomic_load(&slots->area_end), *area_no_out + 1));
    atomic_store(&area->tablespace, tablespace);
    return STATUS_OK;
}

enum status
slots_add_area(struct slots *slots, uint32_t tablespace, const char *location,
               struct diag *diag)
{
    struct folder_path folder;
    struct link_name name = link_name(tablespace);
    unsigned area_no = slots_find_area(slots, tablespace);
    if (area_no != 0) {
        return STATUS_OK;
    }
    TRY(find_unused_area(slots, &area_no, diag));
    if (folder_link_read(slots->vfs, slots->dir, name.text, &folder, NULL) == STATUS_OK) {
        TRY(folder_link_remove(slots->vfs, slots->dir, name.text, diag)); /* of a failed try */
    }
    TRY(folder_link_create(slots->env, slots->dir, name.text, location, &folder, diag));
    return open_area(slots, tablespace, &area_no, diag);
}

/* False: another area has the file. */
static bool
assign(struct slots *slots, uint32_t segment_no, unsigned area_no)
{
    struct slot_segment *segment = &slots->segments[segment_no];
    mutex_lock(&slots->mu);
    if (!segment->is_assigned) {
        segment->is_assigned = true;
        atomic_store(&segment->area_no, (unsigned char)area_no);
    }
    mutex_unlock(&slots->mu);
    return atomic_load(&segment->area_no) == area_no;
}

/* ---- opening ---- */

struct listing {
    struct slots *slots;
    unsigned area_no;
    enum status status;
    struct diag *diag;
};

static enum status
note_slot_file(struct slots *slots, unsigned area_no, uint32_t segment_no, const char *name,
               struct diag *diag)
{
    char path[PATH_MAX];
    struct vfs_file *file = NULL;
    uint64_t size = 0;
    snprintf(path, sizeof(path), "%s/%s", slots_area_dir(slots, area_no), name);
    if (!assign(slots, segment_no, area_no)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_DUPLICATE_FILE,
                  "\"%s\" has the same name as a file in \"%s\"", path,
                  slots_area_dir(slots, atomic_load(&slots->segments[segment_no].area_no)));
        diag_hint(diag, "Move away the one that was copied there.");
        return STATUS_INVALID;
    }
    TRY(vfs_open(slots->vfs, path, VFS_READ, &file, diag));
    enum status status = vfs_size(file, &size, diag);
    vfs_close(file);
    slots_note_file(slots, segment_no, size);
    return status;
}

static void
see_slot_file(void *arg, const char *name)
{
    struct listing *listing = arg;
    char own[32];
    unsigned no = (unsigned)strtoul(name + strcspn(name, "0123456789"), NULL, 10);
    snprintf(own, sizeof(own), SLOT_FILE_FORMAT, no);
    if (listing->status == STATUS_OK && no < SLOT_SEGMENTS_MAX && strcmp(name, own) == 0) {
        listing->status =
            note_slot_file(listing->slots, listing->area_no, no, name, listing->diag);
    }
}

static void
see_link(void *arg, const char *name)
{
    struct listing *listing = arg;
    uint32_t tablespace = (uint32_t)strtoul(name, NULL, 10);
    if (listing->status == STATUS_OK && tablespace != 0 &&
        strcmp(name, link_name(tablespace).text) == 0) {
        listing->status =
            open_area(listing->slots, tablespace, &listing->area_no, listing->diag);
    }
}

/* A process that was killed may have made or removed names without a sync. They decide which
 * area gets a file, so they are made durable first. */
enum status
slots_find_files(struct slots *slots, struct diag *diag)
{
    struct listing listing = {.slots = slots, .diag = diag};
    folder_links_tidy(slots->vfs, slots->dir);
    TRY(vfs_list(slots->vfs, slots->dir, see_link, &listing, diag));
    for (unsigned i = 0; i < atomic_load(&slots->area_end) && listing.status == STATUS_OK;
         i++) {
        listing.area_no = i;
        if (slots_have_areas(slots)) {
            TRY(vfs_sync_dir(slots->vfs, slots_area_dir(slots, i), diag));
        }
        TRY(vfs_list(slots->vfs, slots_area_dir(slots, i), see_slot_file, &listing, diag));
    }
    return listing.status;
}

/* ---- removing ---- */

static void
forget_area(struct slots *slots, unsigned area_no)
{
    struct slot_area *area = &slots->areas[area_no];
    uint32_t segment_extents = slots->segment_slots / SLOT_EXTENT;
    for (uint32_t no = 0; no < SLOT_SEGMENTS_MAX; no++) {
        struct slot_segment *segment = &slots->segments[no];
        if (atomic_load(&segment->area_no) != area_no) {
            continue;
        }
        slots__close_file(slots, no); /* its name is gone, so nobody opens it again */
        mutex_lock(&slots->mu);
        for (uint32_t i = 0; i < segment->extent_count; i++) {
            slots->touched[no * segment_extents + i] = 0;
        }
        segment->extent_count = 0;
        segment->is_assigned = false;
        atomic_store(&segment->area_no, 0);
        mutex_unlock(&slots->mu);
    }
    mutex_lock(&slots->mu);
    area->extent_count = area->free_extent_count = area->idle_count = 0;
    area->touched_count = 0;
    atomic_store(&area->tablespace, 0);
    mutex_unlock(&slots->mu);
    atomic_store(&area->names_dirty, false);
    volume_note(&area->volume, UINT64_MAX);
    atomic_fetch_and(&slots->low_areas, ~(1ull << area_no));
    atomic_fetch_and(&slots->failed_areas, ~(1ull << area_no));
}

/* The files are durably gone before another area can make files of their names. */
enum status
slots_remove_area(struct slots *slots, unsigned area_no, struct diag *diag)
{
    struct slot_area *area = &slots->areas[area_no];
    ASSERT(atomic_load(&area->is_retired));
    mutex_lock(&slots->mu);
    bool is_used = area->used_count > 0;
    mutex_unlock(&slots->mu);
    if (is_used) {
        return STATUS_OK;
    }
    vfs_close(area->lock);
    area->lock = NULL;
    TRY(folder_link_remove(slots->vfs, slots->dir,
                           link_name(atomic_load(&area->tablespace)).text, diag));
    forget_area(slots, area_no);
    return STATUS_OK;
}

/* ---- the layout ---- */

void
slots_write_layout(struct slots *slots, struct buf *out)
{
    struct buf segments = BUF_EMPTY;
    for (unsigned i = 1; i < atomic_load(&slots->area_end); i++) {
        uint32_t tablespace = atomic_load(&slots->areas[i].tablespace);
        if (tablespace == 0) {
            continue;
        }
        struct folder_path folder = slots_area_folder(slots, i);
        buf_clear(&segments);
        for (uint16_t no = 0; no < SLOT_SEGMENTS_MAX; no++) {
            if (atomic_load(&slots->segments[no].area_no) == i) {
                buf_u16(&segments, no);
            }
        }
        struct folder_path location = folder_location(&folder);
        buf_u32(out, tablespace);
        buf_bytes(out, slice_from_text(location.text));
        buf_bytes(out, buf_slice(&segments));
    }
    buf_deinit(&segments);
}

enum status
layout_read_area(struct reader *in, struct layout_area *area_out, struct diag *diag)
{
    *area_out = (struct layout_area){.tablespace = read_u32(in)};
    struct slice location = read_bytes(in);
    struct slice segments = area_out->segments = read_bytes(in);
    bool good = !in->failed && area_out->tablespace != 0 && location.size > 0 &&
                location.size < FOLDER_PATH_BYTES && segments.size % 2 == 0;
    for (size_t at = 0; good && at < segments.size; at += 2) {
        good = get_u16(segments.data + at) < SLOT_SEGMENTS_MAX;
    }
    if (!good) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the layout of tablespaces cannot be read");
    }
    memcpy(area_out->location.text, location.data, location.size);
    return STATUS_OK;
}

enum status
slots_adopt_area(struct slots *slots, const struct layout_area *area, struct diag *diag)
{
    TRY(slots_add_area(slots, area->tablespace, area->location.text, diag));
    unsigned area_no = slots_find_area(slots, area->tablespace);
    for (size_t at = 0; at < area->segments.size; at += 2) {
        (void)assign(slots, get_u16(area->segments.data + at), area_no);
    }
    return STATUS_OK;
}
