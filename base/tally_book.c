/* tally_book.c: see tally_book.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/tally_book.h"

#include <assert.h>
#include <stdlib.h>

#define PROBES 4U /* slots in a row where a key may lie */
#define CACHE_LINE_BYTES 64U
#define DROPPED_SHARE 10U /* a full book drops a tenth of its tallies at once */

static_assert(sizeof(struct tally_slot) % CACHE_LINE_BYTES == 0, "writers share no cache line");

static uint64_t
key_of(const struct tally_slot *slot)
{
    return atomic_load_explicit(&slot->key, memory_order_relaxed);
}

static void
merge_slot(struct tally_set *set, const struct tally_slot *slot)
{
    struct tally tally = {.key = key_of(slot)};
    if (tally.key != 0) {
        for (unsigned i = 0; i < TALLY_COUNTERS_MAX; i++) {
            tally.values[i] = tally_get(slot, i);
        }
        tally_set_merge(set, &tally);
    }
}

/* ---- under the book's lock ---- */

static void
read_locked(struct tally_book *book, uint64_t key, struct tally_set *sum)
{
    tally_set_reserve(sum, key == 0 ? book->set.count : 0);
    for (unsigned i = 0; key == 0 && i < book->set.count; i++) {
        tally_set_merge(sum, &book->set.items[i]);
    }
    const struct tally *only = tally_set_get(&book->set, key);
    if (only->key != 0) {
        tally_set_merge(sum, only);
    }
    LIST_EACH(it, &book->writers)
    {
        struct tally_writer *writer = LIST_ITEM(it, struct tally_writer, link);
        const struct tally_slot *slot = key == 0 ? NULL : tally_find(writer, key);
        if (slot != NULL) {
            merge_slot(sum, slot);
        }
        for (size_t i = 0; key == 0 && i <= writer->mask; i++) {
            merge_slot(sum, &writer->slots[i]);
        }
    }
}

/* Every key that has a slot is in the book's set: so the slots of removed keys are freed. */
static void
free_orphaned_slots(struct tally_book *book)
{
    LIST_EACH(it, &book->writers)
    {
        struct tally_writer *writer = LIST_ITEM(it, struct tally_writer, link);
        for (size_t i = 0; i <= writer->mask; i++) {
            uint64_t key = key_of(&writer->slots[i]);
            if (key != 0 && tally_set_get(&book->set, key)->key == 0) {
                atomic_store_explicit(&writer->slots[i].key, 0, memory_order_relaxed);
            }
        }
    }
}

struct removal {
    const struct tally_set *totals; /* the book's set with all slots */
    bool (*goes)(void *arg, const struct tally *total);
    void *arg;
    uint64_t heir;
};

static void
remove_locked(struct tally_book *book, const struct removal *removal)
{
    struct tally_set kept = {.layout = book->layout, .clock = book->set.clock};
    for (unsigned i = 0; removal->goes != NULL && i < book->set.count; i++) {
        struct tally total = *tally_set_get(removal->totals, book->set.items[i].key);
        if (!removal->goes(removal->arg, &total)) {
            tally_set_merge(&kept, &book->set.items[i]);
        } else if (removal->heir != 0) {
            const unsigned no = book->layout->owner_no;
            total.key = removal->heir + (no != 0 ? total.values[no] << 32 : 0);
            tally_set_merge(&kept, &total);
        }
    }
    tally_set_clear(&book->set);
    book->set = kept;
    free_orphaned_slots(book);
}

static int
compare_words(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}

struct cutoff {
    const struct tally_layout *layout;
    uint64_t worth;
    unsigned ties_left; /* of the tallies with just that worth, so many go */
};

static bool
is_below_cutoff(void *arg, const struct tally *total)
{
    struct cutoff *cutoff = arg;
    uint64_t worth = cutoff->layout->worth(total);
    if (worth == cutoff->worth && cutoff->ties_left > 0) {
        cutoff->ties_left--;
        return true;
    }
    return worth < cutoff->worth;
}

static void
drop_least_worth(struct tally_book *book)
{
    struct tally_set totals = {.layout = book->layout, .clock = book->set.clock};
    read_locked(book, 0, &totals);
    uint64_t *worths = malloc(totals.count * sizeof(worths[0]));
    ASSERT(worths != NULL);
    for (unsigned i = 0; i < totals.count; i++) {
        worths[i] = totals.layout->worth(&totals.items[i]);
    }
    qsort(worths, totals.count, sizeof(worths[0]), compare_words);
    unsigned last = totals.count / DROPPED_SHARE;
    struct cutoff cutoff = {.layout = totals.layout, .worth = worths[last]};
    for (unsigned i = 0; i <= last; i++) {
        cutoff.ties_left += worths[i] == cutoff.worth;
    }
    remove_locked(
        book, &(struct removal){.totals = &totals, .goes = is_below_cutoff, .arg = &cutoff});
    book->drop_count++;
    free(worths);
    tally_set_clear(&totals);
}

static bool
is_full_for(const struct tally_set *set, const struct tally *tally)
{
    const struct tally_layout *layout = set->layout;
    bool is_new = tally_set_get(set, tally->key)->key == 0;
    bool adds_text = is_new || tally->detail != NULL;
    return layout->worth != NULL && ((is_new && set->count >= layout->count_max) ||
                                     (adds_text && set->text_bytes > layout->text_bytes_max));
}

static void
merge_locked(struct tally_book *book, const struct tally *tally)
{
    while (is_full_for(&book->set, tally)) {
        drop_least_worth(book);
    }
    tally_set_merge(&book->set, tally);
}

/* ---- books ---- */

void
tally_book_init(struct tally_book *book, const struct tally_layout *layout, struct clock *clock)
{
    *book = (struct tally_book){.layout = layout, .set = {.layout = layout, .clock = clock}};
    mutex_init(&book->mu, LOCK_RANK_TALLY_BOOK);
    list_init(&book->writers);
}

void
tally_book_deinit(struct tally_book *book)
{
    ASSERT(list_empty(&book->writers));
    tally_set_clear(&book->set);
    mutex_deinit(&book->mu);
}

void
tally_book_merge(struct tally_book *book, const struct tally *tally)
{
    mutex_lock(&book->mu);
    merge_locked(book, tally);
    mutex_unlock(&book->mu);
}

void
tally_book_read(struct tally_book *book, uint64_t key, struct tally_set *sum_io)
{
    mutex_lock(&book->mu);
    read_locked(book, key, sum_io);
    mutex_unlock(&book->mu);
}

void
tally_book_remove(struct tally_book *book, bool (*goes)(void *arg, const struct tally *),
                  void *arg, uint64_t heir)
{
    mutex_lock(&book->mu);
    struct tally_set totals = {.layout = book->layout, .clock = book->set.clock};
    read_locked(book, 0, &totals);
    remove_locked(book, &(struct removal){&totals, goes, arg, heir});
    mutex_unlock(&book->mu);
    tally_set_clear(&totals);
}

uint64_t
tally_book_drop_count(struct tally_book *book)
{
    mutex_lock(&book->mu);
    uint64_t count = book->drop_count;
    mutex_unlock(&book->mu);
    return count;
}

/* ---- writers ---- */

void
tally_writer_init(struct tally_writer *writer, struct tally_book *book)
{
    unsigned count = book->layout->slot_count;
    *writer = (struct tally_writer){
        .slots = aligned_alloc(CACHE_LINE_BYTES, count * sizeof(writer->slots[0])),
        .mask = count - 1,
        .book = book};
    ASSERT(writer->slots != NULL);
    for (unsigned i = 0; i < count; i++) {
        atomic_init(&writer->slots[i].key, 0);
    }
    mutex_lock(&book->mu);
    list_push_back(&book->writers, &writer->link);
    mutex_unlock(&book->mu);
}

void
tally_writer_deinit(struct tally_writer *writer)
{
    mutex_lock(&writer->book->mu);
    for (size_t i = 0; i <= writer->mask; i++) {
        merge_slot(&writer->book->set, &writer->slots[i]);
    }
    list_remove(&writer->link);
    mutex_unlock(&writer->book->mu);
    free(writer->slots);
}

/* Among the slots where `key` may lie, the first that has `wanted`. */
static struct tally_slot *
probe(struct tally_writer *writer, uint64_t key, uint64_t wanted)
{
    for (unsigned i = 0; i < PROBES; i++) {
        struct tally_slot *slot = &writer->slots[(key + i) & writer->mask];
        if (key_of(slot) == wanted) {
            return slot;
        }
    }
    return NULL;
}

struct tally_slot *
tally__find_further(struct tally_writer *writer, uint64_t key)
{
    return probe(writer, key, key);
}

struct tally_slot *
tally_open(struct tally_writer *writer, const struct tally *first)
{
    struct tally_book *book = writer->book;
    struct tally owned = *first;
    if (book->layout->owner_no != 0) {
        owned.values[book->layout->owner_no] = writer->owner;
    }
    mutex_lock(&book->mu);
    merge_locked(book, &owned);
    struct tally_slot *slot = probe(writer, first->key, 0);
    if (slot == NULL) {
        slot = &writer->slots[(first->key + writer->next_victim++ % PROBES) & writer->mask];
        merge_slot(&book->set, slot);
    }
    for (unsigned i = 0; i < TALLY_COUNTERS_MAX; i++) {
        tally_put(slot, i, 0);
    }
    atomic_store_explicit(&slot->key, first->key, memory_order_relaxed);
    mutex_unlock(&book->mu);
    return slot;
}

struct tally_slot *
tally__open_plain(struct tally_writer *writer, uint64_t key)
{
    return tally_open(writer, &(struct tally){.key = key});
}
