/* spaces.c: see spaces.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/spaces.h"
#include "base/codec.h"
#include "base/errors.h"
#include "base/hash.h"
#include "storage/page/slot_areas.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define TABLE_SIZE_MIN 8u

static void
make_table(struct space_part *part, uint32_t size)
{
    part->size = size;
    part->table = calloc(size, sizeof(*part->table));
    ASSERT(part->table != NULL);
}

void
spaces_init(struct spaces *spaces, struct slots *slots)
{
    memset(spaces, 0, sizeof(*spaces));
    spaces->slots = slots;
    spaces->parts = aligned_alloc(64, SPACE_PARTS * sizeof(*spaces->parts));
    ASSERT(spaces->parts != NULL);
    memset(spaces->parts, 0, SPACE_PARTS * sizeof(*spaces->parts));
    for (unsigned i = 0; i < SPACE_PARTS; i++) {
        mutex_init(&spaces->parts[i].mu, LOCK_RANK_SPACES);
        make_table(&spaces->parts[i], TABLE_SIZE_MIN);
    }
    placed_init(&spaces->placed, slots, 1);
    atomic_init(&spaces->next_id, 1);
    atomic_init(&spaces->next_temporary_id, SPACE_TEMPORARY);
}

void
spaces_deinit(struct spaces *spaces)
{
    for (unsigned i = 0; i < SPACE_PARTS; i++) {
        struct space_part *part = &spaces->parts[i];
        for (uint32_t k = 0; k < part->size; k++) {
            if (part->table[k] != NULL) {
                free(part->table[k]->places);
            }
            free(part->table[k]);
        }
        free(part->table);
        mutex_deinit(&part->mu);
    }
    free(spaces->parts);
    placed_deinit(&spaces->placed);
}

void
spaces_begin(struct spaces *spaces, uint64_t epoch, uint32_t next_id)
{
    atomic_store(&spaces->placed.epochs, epoch << 1);
    atomic_store(&spaces->next_id, next_id);
}

/* ---- the table ---- */

static struct space_part *
lock_part(struct spaces *spaces, uint32_t id)
{
    struct space_part *part = &spaces->parts[id % SPACE_PARTS];
    mutex_lock(&part->mu);
    return part;
}

/* Where the space is, or would be. */
static struct space **
place_of(const struct space_part *part, uint32_t id)
{
    for (uint32_t i = (uint32_t)hash_word(id);; i++) {
        struct space **at = &part->table[i & (part->size - 1)];
        if (*at == NULL || (*at)->id == id) {
            return at;
        }
    }
}

static void
rebuild(struct space_part *part, uint32_t size)
{
    struct space **old = part->table;
    uint32_t old_size = part->size;
    make_table(part, size);
    for (uint32_t i = 0; i < old_size; i++) {
        if (old[i] != NULL) {
            *place_of(part, old[i]->id) = old[i];
        }
    }
    free(old);
}

static struct space *
add(struct spaces *spaces, struct space_part *part, uint32_t id)
{
    if ((part->count + 1) * 2 > part->size) {
        rebuild(part, part->size * 2);
    }
    struct space *space = calloc(1, sizeof(*space));
    ASSERT(space != NULL);
    space->id = id;
    space->root.space = id;
    space->strays_from = PAGE_NO_NONE;
    space->created_epoch = placed_epoch(&spaces->placed);
    ASSERT(*place_of(part, id) == NULL);
    *place_of(part, id) = space;
    part->count++;
    return space;
}

static struct space *
find_live(const struct space_part *part, uint32_t id)
{
    struct space *space = *place_of(part, id);
    return space != NULL && space->dropped_epoch == 0 ? space : NULL;
}

/* After two billion temporary spaces the ids begin anew: the first ones are long gone. */
static uint32_t
next_temporary_id(struct spaces *spaces)
{
    for (;;) {
        uint32_t id = SPACE_TEMPORARY + atomic_fetch_add(&spaces->next_temporary_id, 1) %
                                            (SPACE_ID_MAX - SPACE_TEMPORARY);
        struct space_part *part = lock_part(spaces, id);
        bool taken = *place_of(part, id) != NULL;
        mutex_unlock(&part->mu);
        if (!taken) {
            return id;
        }
    }
}

struct space_id
spaces_create(struct spaces *spaces, bool temporary)
{
    struct space_id id = {.v = temporary ? next_temporary_id(spaces)
                                         : atomic_fetch_add(&spaces->next_id, 1)};
    ASSERT(id.v < SPACE_ID_MAX && space_is_temporary(id.v) == temporary);
    struct space_part *part = lock_part(spaces, id.v);
    (void)add(spaces, part, id.v);
    mutex_unlock(&part->mu);
    if (!temporary) {
        atomic_store(&spaces->changed, true);
    }
    return id;
}

bool
spaces_load(struct spaces *spaces, const struct map_root *root)
{
    struct space_part *part = lock_part(spaces, root->space);
    bool good = root->space != 0 && root->space < atomic_load(&spaces->next_id) &&
                *place_of(part, root->space) == NULL;
    if (good) {
        struct space *space = add(spaces, part, root->space);
        space->root = *root;
        space->page_count = space->cut_page_count = root->page_count;
    }
    mutex_unlock(&part->mu);
    return good;
}

/* ---- counts ---- */

/* After each change of a count: the newest one is there, or none of this space. */
static void
remember_count(struct spaces *spaces, const struct space_part *part, uint32_t id,
               uint32_t page_count)
{
    ASSERT(mutex_held((struct mutex *)(uintptr_t)&part->mu));
    atomic_store_explicit(&spaces->counts[id % SPACE_COUNTS], (uint64_t)id << 32 | page_count,
                          memory_order_release);
}

/* SPACE_COUNTS is a multiple of SPACE_PARTS: spaces that share a count share a part. */
static_assert(SPACE_COUNTS % SPACE_PARTS == 0, "one lock guards each count");

/* ---- places of temporary spaces; under the part's mutex ---- */

/* Of page `no`; SLOT_NONE: it was never written. */
static struct page_ref
temporary_place(const struct space *space, uint32_t no)
{
    return no < space->place_capacity ? space->places[no] : (struct page_ref){0};
}

static void
put_temporary(struct space *space, uint32_t no, struct page_ref ref)
{
    if (no >= space->place_capacity) {
        uint32_t capacity = MAX(no + 1, space->place_capacity * 2);
        space->places = realloc(space->places, capacity * sizeof(*space->places));
        ASSERT(space->places != NULL);
        memset(space->places + space->place_capacity, 0,
               (capacity - space->place_capacity) * sizeof(*space->places));
        space->place_capacity = capacity;
    }
    space->places[no] = ref;
}

/* What is on its way to disk is not there: who writes it finds the page gone, and frees it. */
static void
free_temporary(struct spaces *spaces, struct space *space, uint32_t from)
{
    for (uint32_t no = from; no < space->place_capacity; no++) {
        if (slot_is_stored(space->places[no].slot)) {
            slots_free(spaces->slots, space->places[no].slot);
        }
        space->places[no] = (struct page_ref){0};
    }
}

bool
spaces_each_temporary(struct spaces *spaces,
                      bool (*see)(void *arg, const struct placed_page *page), void *arg)
{
    bool goes_on = true;
    for (unsigned p = 0; p < SPACE_PARTS && goes_on; p++) {
        struct space_part *part = lock_part(spaces, p);
        for (uint32_t i = 0; i < part->size; i++) {
            const struct space *space = part->table[i];
            for (uint32_t no = 0; space != NULL && goes_on && no < space->place_capacity;
                 no++) {
                struct placed_page page = {space->id, no, space->places[no]};
                goes_on = !slot_is_stored(page.ref.slot) || see(arg, &page);
            }
        }
        mutex_unlock(&part->mu);
    }
    return goes_on;
}

void
spaces_drop(struct spaces *spaces, uint32_t id)
{
    struct space_part *part = lock_part(spaces, id);
    struct space *space = find_live(part, id);
    ASSERT(space != NULL);
    remember_count(spaces, part, id, 0);
    if (space_is_temporary(id)) {
        free_temporary(spaces, space, 0);
        *place_of(part, id) = NULL;
        part->count--;
        rebuild(part, part->size); /* a hole would cut chains of collisions */
        mutex_unlock(&part->mu);
        free(space->places);
        free(space);
        return;
    }
    space->dropped_epoch = placed_epoch(&spaces->placed);
    mutex_unlock(&part->mu);
    atomic_store(&spaces->changed, true);
}

uint32_t
spaces_page_count(struct spaces *spaces, uint32_t id)
{
    uint64_t known = atomic_load_explicit(&spaces->counts[id % SPACE_COUNTS],
                                          memory_order_acquire); /* of remember_count() */
    if (LIKELY(known >> 32 == id)) {
        return (uint32_t)known;
    }
    struct space_part *part = lock_part(spaces, id);
    const struct space *space = find_live(part, id);
    uint32_t count = space == NULL ? 0 : space->page_count;
    remember_count(spaces, part, id, count);
    mutex_unlock(&part->mu);
    return count;
}

uint32_t
spaces_stored_count(struct spaces *spaces, uint32_t id)
{
    struct space_part *part = lock_part(spaces, id);
    const struct space *space = find_live(part, id);
    uint32_t count = space == NULL ? 0 : space->page_count;
    uint32_t zeros = space == NULL ? 0 : space->root.zeros_count;
    mutex_unlock(&part->mu);
    return count - MIN(count, zeros);
}

static enum status
no_such_page(uint32_t id, uint32_t no, struct diag *diag)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_DATA_CORRUPTED,
                     "page %u of space %u does not exist", no, id);
}

enum status
spaces_next_page(struct spaces *spaces, uint32_t id, uint32_t *no_out, struct diag *diag)
{
    struct space_part *part = lock_part(spaces, id);
    const struct space *space = find_live(part, id);
    *no_out = space == NULL ? PAGE_NO_NONE : space->page_count;
    mutex_unlock(&part->mu);
    return *no_out != PAGE_NO_NONE ? STATUS_OK : no_such_page(id, PAGE_NO_NONE, diag);
}

void
spaces_append(struct spaces *spaces, uint32_t id, uint32_t no)
{
    struct space_part *part = lock_part(spaces, id);
    struct space *space = find_live(part, id);
    ASSERT(space != NULL && space->page_count == no);
    space->page_count++;
    remember_count(spaces, part, id, space->page_count);
    atomic_fetch_add(&spaces->resize_count, 1);
    mutex_unlock(&part->mu);
    if (!space_is_temporary(id)) {
        atomic_store(&spaces->changed, true);
    }
}

void
spaces_truncate(struct spaces *spaces, uint32_t id, uint32_t page_count)
{
    struct space_part *part = lock_part(spaces, id);
    struct space *space = find_live(part, id);
    ASSERT(space != NULL && page_count <= space->page_count);
    space->page_count = page_count;
    remember_count(spaces, part, id, page_count);
    atomic_fetch_add(&spaces->resize_count, 1);
    if (space_is_temporary(id)) {
        free_temporary(spaces, space, page_count);
    }
    mutex_unlock(&part->mu);
    if (!space_is_temporary(id)) {
        atomic_store(&spaces->changed, true);
    }
}

/* ---- tablespaces ---- */

/* Under the part's mutex; NULL is fine. */
static void
suspect(struct spaces *spaces, struct space *space, uint32_t no)
{
    if (space != NULL && no < space->page_count) {
        space->strays_from = MIN(space->strays_from, no);
        atomic_store(&spaces->has_strays, true);
    }
}

void
spaces_set_tablespace(struct spaces *spaces, uint32_t id, uint32_t tablespace)
{
    struct space_part *part = lock_part(spaces, id);
    struct space *space = find_live(part, id);
    if (space != NULL && space->tablespace != tablespace) {
        space->tablespace = tablespace;
        suspect(spaces, space, 0);
    }
    mutex_unlock(&part->mu);
}

uint32_t
spaces_tablespace(struct spaces *spaces, uint32_t id)
{
    struct space_part *part = lock_part(spaces, id);
    const struct space *space = find_live(part, id);
    uint32_t tablespace = space == NULL ? TABLESPACE_DEFAULT : space->tablespace;
    mutex_unlock(&part->mu);
    return tablespace;
}

void
spaces_suspect(struct spaces *spaces, uint32_t id, uint32_t no)
{
    struct space_part *part = lock_part(spaces, id);
    suspect(spaces, find_live(part, id), no);
    mutex_unlock(&part->mu);
}

void
spaces_suspect_all(struct spaces *spaces)
{
    for (unsigned p = 0; p < SPACE_PARTS; p++) {
        struct space_part *part = lock_part(spaces, p);
        for (uint32_t i = 0; i < part->size; i++) {
            suspect(spaces, part->table[i], 0);
        }
        mutex_unlock(&part->mu);
    }
}

void
spaces_list_suspects(struct spaces *spaces, struct buf *ids_out)
{
    if (!atomic_exchange(&spaces->has_strays, false)) {
        return;
    }
    for (unsigned p = 0; p < SPACE_PARTS; p++) {
        struct space_part *part = lock_part(spaces, p);
        for (uint32_t i = 0; i < part->size; i++) {
            if (part->table[i] != NULL && part->table[i]->strays_from != PAGE_NO_NONE) {
                buf_u32(ids_out, part->table[i]->id);
            }
        }
        mutex_unlock(&part->mu);
    }
}

uint64_t
spaces_count_suspects(struct spaces *spaces)
{
    uint64_t count = 0;
    for (unsigned p = 0; p < SPACE_PARTS; p++) {
        struct space_part *part = lock_part(spaces, p);
        for (uint32_t i = 0; i < part->size; i++) {
            const struct space *space = part->table[i];
            if (space != NULL && space->strays_from < space->page_count) {
                count += space->page_count - space->strays_from;
            }
        }
        mutex_unlock(&part->mu);
    }
    return count;
}

uint32_t
spaces_take_suspects(struct spaces *spaces, uint32_t id, uint32_t most, uint32_t *first_out)
{
    uint32_t count = 0;
    struct space_part *part = lock_part(spaces, id);
    struct space *space = find_live(part, id);
    *first_out = space == NULL ? PAGE_NO_NONE : space->strays_from;
    if (space != NULL) {
        count = MIN(most, space->page_count - MIN(*first_out, space->page_count));
        space->strays_from = count > 0 ? *first_out + count : PAGE_NO_NONE;
    }
    mutex_unlock(&part->mu);
    return count;
}

static bool
is_stray(struct spaces *spaces, const struct space *space, uint32_t slot)
{
    return slots_area_of(spaces->slots, slot) != slots_home(spaces->slots, space->tablespace);
}

/* After the page's place is known to others: a move that began during the write has either seen
 * that place, or hears of the page now. */
static void
note_if_stray(struct spaces *spaces, uint32_t id, uint32_t no, uint32_t slot)
{
    if (!slots_have_areas(spaces->slots) || !slot_is_stored(slot)) {
        return;
    }
    struct space_part *part = lock_part(spaces, id);
    struct space *space = find_live(part, id);
    if (space != NULL && is_stray(spaces, space, slot)) {
        suspect(spaces, space, no);
    }
    mutex_unlock(&part->mu);
}

/* ---- places ---- */

/* `held` is a slot that no root needs and that has an older image of the page, or SLOT_NONE. */
static enum status
choose_slot(struct spaces *spaces, struct space *space, uint32_t held, bool zeros,
            uint32_t *slot_out, struct diag *diag)
{
    if (slot_is_stored(held) && !zeros && !is_stray(spaces, space, held)) {
        *slot_out = held;
        return STATUS_OK;
    }
    if (slot_is_stored(held)) {
        slots_free(spaces->slots, held);
    }
    if (zeros) {
        *slot_out = SLOT_ZEROS;
        return STATUS_OK;
    }
    return slots_take_in(spaces->slots, space->tablespace, &space->extent, slot_out, diag);
}

/* First the places since the newest root, then the map: when a checkpoint ends, its maps are
 * there before the places go. */
enum status
spaces_find(struct spaces *spaces, uint32_t id, uint32_t no, struct page_ref *ref_out,
            struct map_root *map_out, struct diag *diag)
{
    bool temporary = space_is_temporary(id);
    bool placed = temporary || placed_find(&spaces->placed, id, no, ref_out);
    struct space_part *part = lock_part(spaces, id);
    const struct space *space = *place_of(part, id);
    bool there = space != NULL && no < space->page_count;
    if (temporary) {
        *ref_out = there ? temporary_place(space, no) : (struct page_ref){0};
    }
    *map_out = there ? space->root : (struct map_root){0};
    mutex_unlock(&part->mu);
    there = there && (placed ? ref_out->slot != SLOT_NONE : no < map_out->page_count);
    return there ? STATUS_OK : no_such_page(id, no, diag);
}

/* The page is not part of what `epoch` will leave behind. */
static bool
page_gone(const struct space *space, uint32_t no, uint64_t epoch, bool cut)
{
    return space == NULL || (space->dropped_epoch != 0 && space->dropped_epoch <= epoch) ||
           no >= (cut ? space->cut_page_count : space->page_count);
}

/* spaces_place() of a temporary space: its epochs do not matter, for no root has it. */
static enum status
place_temporary(struct spaces *spaces, struct space *space, uint32_t no, bool zeros,
                uint32_t *slot_out, struct diag *diag)
{
    if (space == NULL || no >= space->page_count) {
        return STATUS_OK;
    }
    uint32_t slot = temporary_place(space, no).slot;
    put_temporary(space, no, (struct page_ref){0});
    return choose_slot(spaces, space, slot, zeros, slot_out, diag);
}

/* spaces_placed() of a temporary space: it may be gone, or shorter, since the write began. */
static void
placed_temporary(struct spaces *spaces, uint32_t id, uint32_t no, struct page_ref ref,
                 bool written)
{
    struct space_part *part = lock_part(spaces, id);
    struct space *space = *place_of(part, id);
    if (written && space != NULL && no < space->page_count) {
        put_temporary(space, no, ref);
    } else if (slot_is_stored(ref.slot)) {
        slots_free(spaces->slots, ref.slot);
    }
    mutex_unlock(&part->mu);
}

enum status
spaces_place(struct spaces *spaces, uint32_t id, uint32_t no, uint64_t epoch, bool zeros,
             uint32_t *slot_out, struct diag *diag)
{
    *slot_out = SLOT_NONE;
    atomic_fetch_add(&spaces->begun_count, 1);
    struct space_part *part = lock_part(spaces, id);
    bool cut = placed_for_cut(&spaces->placed, epoch);
    struct space *space = *place_of(part, id);
    enum status status = STATUS_OK;
    if (space_is_temporary(id)) {
        status = place_temporary(spaces, space, no, zeros, slot_out, diag);
    } else if (!page_gone(space, no, placed_epoch(&spaces->placed) - (cut ? 1 : 0), cut)) {
        uint32_t held = placed_take_back(&spaces->placed, id, no, epoch);
        status = choose_slot(spaces, space, held, zeros, slot_out, diag);
    }
    mutex_unlock(&part->mu);
    atomic_fetch_add(&spaces->ended_count, *slot_out == SLOT_NONE ? 1 : 0);
    return status;
}

void
spaces_placed(struct spaces *spaces, uint32_t id, uint32_t no, uint64_t epoch,
              struct page_ref ref, bool written)
{
    if (space_is_temporary(id)) {
        placed_temporary(spaces, id, no, ref, written);
    } else if (written) { /* perhaps truncated meanwhile: the next checkpoint sees that */
        placed_put(&spaces->placed, id, no, epoch, ref);
        if (!placed_for_cut(&spaces->placed, epoch)) {
            atomic_store(&spaces->changed, true);
        }
    } else {
        slots_free(spaces->slots, ref.slot);
    }
    if (written) {
        note_if_stray(spaces, id, no, ref.slot);
    }
    atomic_fetch_add(&spaces->ended_count, 1);
}

/* ---- checkpoints ---- */

void
spaces_cut(struct spaces *spaces)
{
    atomic_store(&spaces->changed, false);
    for (unsigned p = 0; p < SPACE_PARTS; p++) {
        struct space_part *part = &spaces->parts[p];
        mutex_lock(&part->mu); /* whoever writes a page looks at the counts */
        for (uint32_t i = 0; i < part->size; i++) {
            if (part->table[i] != NULL) {
                part->table[i]->cut_page_count = part->table[i]->page_count;
            }
        }
        mutex_unlock(&part->mu);
    }
    placed_cut(&spaces->placed);
}

static int
by_id(const void *a, const void *b)
{
    uint32_t x = (*(struct space *const *)a)->id, y = (*(struct space *const *)b)->id;
    return (x > y) - (x < y);
}

struct space **
spaces_list(struct spaces *spaces, size_t *count_out)
{
    uint64_t epoch = placed_epoch(&spaces->placed);
    struct space **list = NULL;
    size_t count = 0, capacity = 0;
    bool cut = placed_for_cut(&spaces->placed, epoch - 1);
    for (unsigned p = 0; p < SPACE_PARTS; p++) {
        struct space_part *part = &spaces->parts[p];
        mutex_lock(&part->mu);
        if (count + part->count + 1 > capacity) {
            capacity = (count + part->count + 1) * 2;
            struct space **grown = realloc(list, capacity * sizeof(*list));
            ASSERT(grown != NULL);
            list = grown;
        }
        for (uint32_t i = 0; i < part->size; i++) {
            if (part->table[i] != NULL && !space_is_temporary(part->table[i]->id) &&
                (!cut || part->table[i]->created_epoch < epoch)) {
                list[count++] = part->table[i];
            }
        }
        mutex_unlock(&part->mu);
    }
    qsort(list, count, sizeof(*list), by_id);
    *count_out = count;
    return list;
}

bool
spaces_dropped_by_cut(struct spaces *spaces, const struct space *space)
{
    struct space_part *part = lock_part(spaces, space->id);
    bool dropped =
        space->dropped_epoch != 0 && placed_for_cut(&spaces->placed, space->dropped_epoch);
    mutex_unlock(&part->mu);
    return dropped;
}

/* The maps of the new root count; spaces that it does not have go. */
static void
settle(struct spaces *spaces, struct space_part *part)
{
    bool dropped = false;
    for (uint32_t i = 0; i < part->size; i++) {
        struct space *space = part->table[i];
        if (space == NULL || space_is_temporary(space->id) ||
            !placed_for_cut(&spaces->placed, space->created_epoch)) {
            continue;
        }
        if (space->root.zeros_count != space->next.zeros_count) {
            atomic_fetch_add(&spaces->resize_count, 1);
        }
        space->root = space->next;
        if (space->dropped_epoch != 0 &&
            placed_for_cut(&spaces->placed, space->dropped_epoch)) {
            free(space);
            part->table[i] = NULL;
            part->count--;
            dropped = true;
        }
    }
    if (dropped) {
        rebuild(part, part->size); /* holes would cut chains of collisions */
    }
}

void
spaces_cut_done(struct spaces *spaces)
{
    for (unsigned p = 0; p < SPACE_PARTS; p++) {
        mutex_lock(&spaces->parts[p].mu);
        settle(spaces, &spaces->parts[p]);
        mutex_unlock(&spaces->parts[p].mu);
    }
    placed_done(&spaces->placed);
}

void
spaces_cut_failed(struct spaces *spaces)
{
    placed_failed(&spaces->placed);
    atomic_store(&spaces->changed, true);
}

bool
spaces_free_dropped(struct spaces *spaces)
{
    size_t count = 0, id_count = 0;
    struct space **list = spaces_list(spaces, &count);
    uint32_t *ids = malloc((count + 1) * sizeof(*ids));
    ASSERT(ids != NULL);
    for (size_t i = 0; i < count; i++) {
        struct space_part *part = lock_part(spaces, list[i]->id);
        if (list[i]->dropped_epoch != 0) {
            ids[id_count++] = list[i]->id;
        }
        mutex_unlock(&part->mu);
    }
    placed_free_spaces(&spaces->placed, ids, id_count);
    free(ids);
    free(list);
    return id_count > 0;
}
