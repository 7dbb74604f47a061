/* placed.c: see placed.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/placed.h"
#include "base/hash.h"

#include <stdlib.h>
#include <string.h>

#define TABLE_SIZE_MIN 16u

void
placed_init(struct placed *placed, struct slots *slots, uint64_t epoch)
{
    *placed = (struct placed){.slots = slots, .epochs = epoch << 1};
    placed->parts = aligned_alloc(64, PLACED_PARTS * sizeof(*placed->parts));
    ASSERT(placed->parts != NULL);
    memset(placed->parts, 0, PLACED_PARTS * sizeof(*placed->parts));
    for (unsigned i = 0; i < PLACED_PARTS; i++) {
        mutex_init(&placed->parts[i].mu, LOCK_RANK_PLACED);
    }
}

void
placed_deinit(struct placed *placed)
{
    for (unsigned i = 0; placed->parts != NULL && i < PLACED_PARTS; i++) {
        free(placed->parts[i].tables[0].entries);
        free(placed->parts[i].tables[1].entries);
        mutex_deinit(&placed->parts[i].mu);
    }
    free(placed->parts);
    placed->parts = NULL;
}

/* ---- epochs ---- */

static uint64_t
epoch_of(uint64_t epochs)
{
    return epochs >> 1;
}

static bool
in_flight(uint64_t epochs)
{
    return (epochs & 1) != 0;
}

uint64_t
placed_epoch(const struct placed *placed)
{
    return epoch_of(atomic_load(&placed->epochs));
}

bool
placed_for_cut(const struct placed *placed, uint64_t epoch)
{
    uint64_t epochs = atomic_load(&placed->epochs);
    return in_flight(epochs) && epoch < epoch_of(epochs);
}

/* The epoch whose table an image of `epoch` goes to: the cut's, or the current one. Under the
 * part's lock: an image that was on its way while a checkpoint was refused, and while its table
 * was folded, must not go to the table that it would have gone to before. */
static uint64_t
home_epoch(const struct placed *placed, uint64_t epoch)
{
    uint64_t epochs = atomic_load(&placed->epochs);
    bool cut = in_flight(epochs) && epoch < epoch_of(epochs);
    return epoch_of(epochs) - (cut ? 1 : 0);
}

/* ---- tables ---- */

static uint64_t
hash_of(uint32_t space, uint32_t no)
{
    return hash_word((uint64_t)space << 32 | no);
}

static struct placed_part *
part_of(const struct placed *placed, uint32_t space, uint32_t no)
{
    return &placed->parts[hash_of(space, no) >> 56];
}

/* The entry of the page, or the empty one where it belongs; NULL: the table has no entries. */
static struct placed_page *
look_up(const struct placed_table *table, uint32_t space, uint32_t no)
{
    if (table->size == 0) {
        return NULL;
    }
    for (uint32_t i = (uint32_t)hash_of(space, no);; i++) {
        struct placed_page *entry = &table->entries[i & (table->size - 1)];
        if (entry->space == 0 || (entry->space == space && entry->no == no)) {
            return entry;
        }
    }
}

static void
grow(struct placed_table *table)
{
    struct placed_table old = *table;
    table->size = MAX(old.size * 2, TABLE_SIZE_MIN);
    table->entries = calloc(table->size, sizeof(*table->entries));
    ASSERT(table->entries != NULL);
    for (uint32_t i = 0; i < old.size; i++) {
        if (old.entries[i].space != 0) {
            *look_up(table, old.entries[i].space, old.entries[i].no) = old.entries[i];
        }
    }
    free(old.entries);
}

/* The page's entry, made if need be. */
static struct placed_page *
reach(struct placed *placed, struct placed_table *table, uint32_t space, uint32_t no)
{
    if (table->count + 1 > table->size / 4 * 3) {
        grow(table);
    }
    struct placed_page *entry = look_up(table, space, no);
    if (entry->space == 0) {
        *entry = (struct placed_page){.space = space, .no = no};
        table->count++;
        atomic_fetch_add_explicit(&placed->count, 1, memory_order_relaxed);
    }
    return entry;
}

static void
empty(struct placed *placed, struct placed_table *table)
{
    atomic_fetch_sub_explicit(&placed->count, table->count, memory_order_relaxed);
    free(table->entries);
    *table = (struct placed_table){0};
}

/* ---- pages ---- */

bool
placed_find(struct placed *placed, uint32_t space, uint32_t no, struct page_ref *ref_out)
{
    struct placed_part *part = part_of(placed, space, no);
    *ref_out = (struct page_ref){0};
    mutex_lock(&part->mu);
    uint64_t epoch = placed_epoch(placed);
    const struct placed_page *entry = look_up(&part->tables[epoch & 1], space, no);
    if (entry == NULL || entry->space == 0) {
        entry = look_up(&part->tables[(epoch + 1) & 1], space, no);
    }
    bool found = entry != NULL && entry->space != 0;
    if (found) {
        *ref_out = entry->ref;
    }
    mutex_unlock(&part->mu);
    return found;
}

uint32_t
placed_take_back(struct placed *placed, uint32_t space, uint32_t no, uint64_t epoch)
{
    struct placed_part *part = part_of(placed, space, no);
    uint32_t slot = SLOT_NONE;
    mutex_lock(&part->mu);
    struct placed_page *entry =
        look_up(&part->tables[home_epoch(placed, epoch) & 1], space, no);
    if (entry != NULL && entry->space != 0) {
        slot = entry->ref.slot == SLOT_ZEROS ? SLOT_NONE : entry->ref.slot;
        entry->ref = (struct page_ref){0};
    }
    mutex_unlock(&part->mu);
    return slot;
}

void
placed_put(struct placed *placed, uint32_t space, uint32_t no, uint64_t epoch,
           struct page_ref ref)
{
    struct placed_part *part = part_of(placed, space, no);
    mutex_lock(&part->mu);
    uint64_t home = home_epoch(placed, epoch);
    struct placed_page *entry = reach(placed, &part->tables[home & 1], space, no);
    uint32_t before = entry->ref.slot;
    ref.birth = (uint32_t)home;
    entry->ref = ref;
    mutex_unlock(&part->mu);
    if (slot_is_stored(before)) {
        slots_free(placed->slots, before);
    }
}

/* ---- checkpoints ---- */

static void
fold_part(struct placed *placed, struct placed_part *part, unsigned from, unsigned to)
{
    struct placed_table *older = &part->tables[from];
    for (uint32_t i = 0; i < older->size; i++) {
        const struct placed_page *entry = &older->entries[i];
        if (entry->space == 0 || entry->ref.slot == SLOT_NONE) {
            continue;
        }
        const struct placed_page *newer = look_up(&part->tables[to], entry->space, entry->no);
        if (newer != NULL && newer->space != 0) {
            if (entry->ref.slot != SLOT_ZEROS) {
                slots_free(placed->slots, entry->ref.slot);
            }
        } else {
            reach(placed, &part->tables[to], entry->space, entry->no)->ref = entry->ref;
        }
    }
    empty(placed, older);
}

void
placed_fold(struct placed *placed)
{
    unsigned to = placed_epoch(placed) & 1;
    ASSERT(!in_flight(atomic_load(&placed->epochs)));
    for (unsigned i = 0; i < PLACED_PARTS; i++) {
        struct placed_part *part = &placed->parts[i];
        mutex_lock(&part->mu);
        if (part->tables[1 - to].size > 0) {
            fold_part(placed, part, 1 - to, to);
        }
        mutex_unlock(&part->mu);
    }
}

void
placed_cut(struct placed *placed)
{
    uint64_t epochs = atomic_load(&placed->epochs);
    ASSERT(!in_flight(epochs));
    ASSERT(epoch_of(epochs) < UINT32_MAX); /* one each second: in more than a hundred years */
    atomic_store(&placed->epochs, (epoch_of(epochs) + 1) << 1 | 1);
}

static int
by_page(const void *a, const void *b)
{
    const struct placed_page *x = a, *y = b;
    uint64_t left = (uint64_t)x->space << 32 | x->no, right = (uint64_t)y->space << 32 | y->no;
    return (left > right) - (left < right);
}

struct placed_page *
placed_list(struct placed *placed, size_t *count_out)
{
    unsigned cut = (placed_epoch(placed) - 1) & 1;
    size_t total = 0;
    *count_out = 0;
    ASSERT(in_flight(atomic_load(&placed->epochs)));
    for (unsigned i = 0; i < PLACED_PARTS; i++) {
        total += placed->parts[i].tables[cut].count; /* nobody changes them any more */
    }
    struct placed_page *list = malloc((total + 1) * sizeof(*list));
    ASSERT(list != NULL);
    for (unsigned i = 0; i < PLACED_PARTS; i++) {
        const struct placed_table *table = &placed->parts[i].tables[cut];
        for (uint32_t k = 0; k < table->size; k++) {
            if (table->entries[k].space != 0 && table->entries[k].ref.slot != SLOT_NONE) {
                list[(*count_out)++] = table->entries[k];
            }
        }
    }
    qsort(list, *count_out, sizeof(*list), by_page);
    return list;
}

void
placed_done(struct placed *placed)
{
    uint64_t epoch = placed_epoch(placed);
    for (unsigned i = 0; i < PLACED_PARTS; i++) {
        mutex_lock(&placed->parts[i].mu);
        empty(placed, &placed->parts[i].tables[(epoch - 1) & 1]);
        mutex_unlock(&placed->parts[i].mu);
    }
    atomic_store(&placed->epochs, epoch << 1);
}

void
placed_failed(struct placed *placed)
{
    atomic_store(&placed->epochs, placed_epoch(placed) << 1);
}

static int
by_id(const void *a, const void *b)
{
    uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
    return (x > y) - (x < y);
}

void
placed_free_spaces(struct placed *placed, const uint32_t *ids, size_t id_count)
{
    ASSERT(!in_flight(atomic_load(&placed->epochs)));
    for (unsigned i = 0; i < PLACED_PARTS && id_count > 0; i++) {
        struct placed_part *part = &placed->parts[i];
        mutex_lock(&part->mu);
        for (unsigned t = 0; t < 2; t++) {
            for (uint32_t k = 0; k < part->tables[t].size; k++) {
                struct placed_page *entry = &part->tables[t].entries[k];
                if (slot_is_stored(entry->ref.slot) &&
                    bsearch(&entry->space, ids, id_count, sizeof(*ids), by_id) != NULL) {
                    slots_free(placed->slots, entry->ref.slot);
                    entry->ref = (struct page_ref){0};
                }
            }
        }
        mutex_unlock(&part->mu);
    }
}

bool
placed_each(struct placed *placed, bool (*see)(void *arg, const struct placed_page *page),
            void *arg)
{
    bool good = true;
    for (unsigned i = 0; i < PLACED_PARTS && good; i++) {
        struct placed_part *part = &placed->parts[i];
        mutex_lock(&part->mu);
        for (unsigned t = 0; t < 2; t++) {
            for (uint32_t k = 0; k < part->tables[t].size && good; k++) {
                const struct placed_page *entry = &part->tables[t].entries[k];
                good = entry->space == 0 || !slot_is_stored(entry->ref.slot) || see(arg, entry);
            }
        }
        mutex_unlock(&part->mu);
    }
    return good;
}
