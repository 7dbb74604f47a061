/* tablespaces.c: see storage/page/tablespaces.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/tablespaces.h"
#include "base/errors.h"
#include "base/log.h"
#include "base/progress.h"
#include "storage/checkpoint/checkpoint_internal.h"

/* ---- spaces ---- */

void
space_set_tablespace(struct pages *pages, struct space_id space, uint32_t tablespace)
{
    spaces_set_tablespace(&pages->spaces, space.v, tablespace);
}

struct space_id
space_create_beside(struct pages *pages, struct space_id other)
{
    struct space_id space =
        space_is_temporary(other.v) ? space_create_temporary(pages) : space_create(pages);
    space_set_tablespace(pages, space, spaces_tablespace(&pages->spaces, other.v));
    return space;
}

/* ---- folders ---- */

void
pages_set_tablespaces(struct pages *pages, struct tablespace_wish *list, unsigned count)
{
    struct slots *slots = &pages->slots;
    uint64_t listed = 0; /* bit = area */
    bool changed = false;
    for (unsigned i = 0; i < count; i++) {
        bool is_new = slots_find_area(slots, list[i].id) == 0;
        diag_clear(&list[i].failure);
        if (slots_add_area(slots, list[i].id, list[i].location.text, &list[i].failure) ==
            STATUS_OK) {
            listed |= 1ull << slots_find_area(slots, list[i].id);
            changed |= is_new;
        }
    }
    for (unsigned i = 1; i < atomic_load(&slots->area_end); i++) {
        bool retires = (listed >> i & 1) == 0;
        changed |= atomic_exchange(&slots->areas[i].is_retired, retires) != retires;
    }
    if (changed) {
        spaces_suspect_all(&pages->spaces);
    }
}

enum status
pages_remove_retired(struct pages *pages, struct diag *diag)
{
    struct slots *slots = &pages->slots;
    enum status status = pages__refuse_damaged(pages, diag);
    for (unsigned i = 1; i < atomic_load(&slots->area_end) && status == STATUS_OK; i++) {
        if (atomic_load(&slots->areas[i].tablespace) != 0 &&
            atomic_load(&slots->areas[i].is_retired)) {
            pages__begin_run(pages);
            status = slots_remove_area(slots, i, diag);
            pages__end_run(pages);
        }
    }
    return status;
}

/* ---- room ---- */

static uint64_t
free_bytes(struct pages *pages, unsigned area_no)
{
    struct folder_path folder = slots_area_folder(&pages->slots, area_no);
    return vfs_free_bytes(pages->slots.vfs, area_no == 0 ? pages->dir : folder.text);
}

static struct tablespace_info
describe_area(struct pages *pages, unsigned area_no)
{
    struct slots *slots = &pages->slots;
    const struct slot_area *area = &slots->areas[area_no];
    struct tablespace_info info = {.id = atomic_load(&area->tablespace),
                                   .folder = slots_area_folder(slots, area_no),
                                   .free_bytes = free_bytes(pages, area_no),
                                   .is_full = slots_area_is_full(slots, area_no),
                                   .is_retired = atomic_load(&area->is_retired)};
    mutex_lock(&slots->mu);
    info.used_bytes = area->used_count * pages->page_size;
    mutex_unlock(&slots->mu);
    return info;
}

unsigned
pages_tablespaces(struct pages *pages, struct tablespace_info list[TABLESPACES_MAX + 1])
{
    unsigned count = 0;
    for (unsigned i = 0; i < atomic_load(&pages->slots.area_end); i++) {
        if (i == 0 || atomic_load(&pages->slots.areas[i].tablespace) != 0) {
            list[count++] = describe_area(pages, i);
        }
    }
    return count;
}

bool
pages_tablespace(struct pages *pages, uint32_t tablespace, struct tablespace_info *info_out)
{
    *info_out = describe_area(pages, slots_find_area(&pages->slots, tablespace));
    return info_out->id == tablespace;
}

bool
pages_tablespace_is_retired(struct pages *pages, uint32_t tablespace)
{
    return slots_home(&pages->slots, tablespace) != slots_find_area(&pages->slots, tablespace);
}

uint64_t
pages_watch_tablespaces(struct pages *pages)
{
    struct slots *slots = &pages->slots;
    uint64_t least = UINT64_MAX;
    unsigned most_percent = 0;
    for (unsigned i = 1; i < atomic_load(&slots->area_end); i++) {
        uint32_t id = atomic_load(&slots->areas[i].tablespace);
        struct vfs_space space;
        uint64_t left = UINT64_MAX;
        if (id != 0 && vfs_space(slots->vfs, slots_area_folder(slots, i).text, &space)) {
            left = space.free_bytes;
            uint64_t percent = 100 * space.used_bytes / MAX(space.used_bytes + left, 1u);
            most_percent = MAX(most_percent, (unsigned)percent);
        }
        least = MIN(least, left);
        if (!volume_note(&slots->areas[i].volume, left)) {
            continue;
        }
        if (volume_refuses_growth(&slots->areas[i].volume)) {
            atomic_fetch_or(&slots->low_areas, 1ull << i);
            log_warning(
                pages->env->log, "storage",
                "tablespace %u in \"%s\" is full: growth of its tables is refused (53100)", id,
                slots_area_folder(slots, i).text);
        } else {
            atomic_fetch_and(&slots->low_areas, ~(1ull << i));
            log_info(pages->env->log, "storage", "tablespace %u has room again", id);
        }
    }
    atomic_store(&slots->fullest_area_percent, most_percent);
    return least;
}

unsigned
pages_fullest_tablespace_percent(struct pages *pages)
{
    return atomic_load(&pages->slots.fullest_area_percent);
}

bool
pages_any_tablespace_full(struct pages *pages)
{
    return slots_full_areas(&pages->slots) != 0;
}

static enum status
refuse_full(struct pages *pages, unsigned area_no, struct diag *diag)
{
    diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL, "the volume of \"%s\" is nearly full",
              slots_area_folder(&pages->slots, area_no).text);
    diag_hint(diag, "Free space on it; DELETE, TRUNCATE or DROP what is not needed; or move a "
                    "table with ALTER TABLE ... SET TABLESPACE. Reads go on.");
    return STATUS_LIMIT;
}

enum status
pages_check_room(struct pages *pages, uint32_t tablespace, struct diag *diag)
{
    unsigned area_no = slots_home(&pages->slots, tablespace);
    return slots_area_is_full(&pages->slots, area_no) ? refuse_full(pages, area_no, diag)
                                                      : STATUS_OK;
}

/* ---- moving ---- */

struct move {
    struct pages *pages;
    uint32_t looks_left;
    struct page_move *order;
};

/* A move stops before its tablespace counts as full, so that it never stops writers. */
static enum status
check_room_for_move(struct move *move, unsigned area_no, struct diag *diag)
{
    uint64_t wanted = volume_floor(&move->pages->slots.areas[area_no].volume, USE_MOVE);
    return slots_area_is_full(&move->pages->slots, area_no) ||
                   free_bytes(move->pages, area_no) < wanted
               ? refuse_full(move->pages, area_no, diag)
               : STATUS_OK;
}

/* Pins the page and marks it dirty if it lies outside `home`; else *page_out is NULL. A page
 * that is not found is only in memory, or was truncated or dropped meanwhile. */
static enum status
dirty_if_stray(struct pages *pages, uint32_t space, uint32_t no, unsigned home,
               struct page **page_out, struct diag *diag)
{
    struct page_ref ref;
    struct diag met;
    diag_clear(&met);
    *page_out = NULL;
    enum status status =
        pages__note_read(pages, pages__find(pages, space, no, &ref, &met), &met);
    if (status == STATUS_OK && slot_is_stored(ref.slot) &&
        slots_area_of(&pages->slots, ref.slot) != home) {
        status = page_pin(pages, (struct space_id){space}, (struct page_no){no}, PIN_SCAN,
                          page_out, &met);
    }
    if (*page_out != NULL) {
        gate_enter(pages);
        page_latch_exclusive(*page_out);
        page_dirty(*page_out);
        page_unlatch(*page_out);
        gate_leave(pages);
    }
    return status == STATUS_OK || status == STATUS_NOT_FOUND
               ? STATUS_OK
               : diag_fail(diag, status, met.sqlstate, "%s", met.message);
}

/* Has one of the pages to be moved? Asking costs no write, which a full volume would refuse. */
static bool
has_stray(struct pages *pages, uint32_t space, uint32_t first, uint32_t count, unsigned home)
{
    for (uint32_t no = first; no < first + count; no++) {
        struct page_ref ref;
        enum status status = pages__find(pages, space, no, &ref, NULL);
        if (status == STATUS_OK
                ? slot_is_stored(ref.slot) && slots_area_of(&pages->slots, ref.slot) != home
                : status != STATUS_NOT_FOUND) {
            return true;
        }
    }
    return false;
}

/* The pages are written at once, so that the next look at the volume's free space counts
 * them. */
static enum status
move_batch(struct move *move, uint32_t space, uint32_t first, uint32_t count, struct diag *diag)
{
    struct pages *pages = move->pages;
    struct page *batch[WRITE_BATCH_MAX];
    unsigned batched = 0;
    unsigned home = slots_home(&pages->slots, spaces_tablespace(&pages->spaces, space));
    if (!has_stray(pages, space, first, count, home)) {
        return STATUS_OK;
    }
    TRY(check_room_for_move(move, home, diag));
    if (!move->order->may_write) {
        return STATUS_CONFLICT;
    }
    enum status status = STATUS_OK;
    for (uint32_t i = 0; i < count && status == STATUS_OK; i++) {
        status = dirty_if_stray(pages, space, first + i, home, &batch[batched], diag);
        batched += batch[batched] != NULL;
    }
    enum status written = pages__write_out(pages, batch, batched, UINT64_MAX, true, diag);
    move->order->moved_count += written == STATUS_OK ? batched : 0;
    return status != STATUS_OK ? status : written;
}

static enum status
move_space(struct move *move, uint32_t space, struct diag *diag)
{
    struct pages *pages = move->pages;
    uint32_t most = MAX(MIN(WRITE_BATCH_MAX, pages->pool.frame_count / 8), 1u); /* pinned */
    while (move->looks_left > 0) {
        uint32_t first = 0;
        uint32_t count =
            spaces_take_suspects(&pages->spaces, space, MIN(most, move->looks_left), &first);
        if (count == 0) {
            return STATUS_OK;
        }
        enum status status = move_batch(move, space, first, count, diag);
        if (status != STATUS_OK) {
            spaces_suspect(&pages->spaces, space, first);
            return status;
        }
        move->looks_left -= count;
        move->order->looked_count += count;
        progress_reach(move->order->waiter, move->order->looked_count);
    }
    atomic_store(&pages->spaces.has_strays, true);
    return STATUS_AGAIN;
}

enum status
pages_move_strays(struct pages *pages, struct page_move *order, struct diag *diag)
{
    TRY(pages__refuse_damaged(pages, diag));
    struct move move = {.pages = pages, .looks_left = order->look_count, .order = order};
    struct buf ids = BUF_EMPTY;
    struct diag refusal = {0};
    enum status status = STATUS_OK;
    bool goes_on = true; /* also after a refusal, for other tablespaces may have room */
    spaces_list_suspects(&pages->spaces, &ids);
    for (size_t at = 0; at < ids.size && goes_on; at += sizeof(uint32_t)) {
        status = move_space(&move, get_u32(ids.data + at), &refusal);
        goes_on = status != STATUS_AGAIN && status != STATUS_CONFLICT;
    }
    buf_deinit(&ids);
    if (!goes_on || refusal.status == STATUS_OK) {
        return status;
    }
    diag_fail(diag, refusal.status, refusal.sqlstate, "%s", refusal.message);
    diag_hint(diag, "%s", refusal.hint);
    return refusal.status;
}

uint64_t
pages_count_suspects(struct pages *pages)
{
    return spaces_count_suspects(&pages->spaces);
}
