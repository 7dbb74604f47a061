/* tally_book.h: tallies that many threads count in at once, without a lock or a shared cache
 * line.
 *
 *   writer (one for each session): a few slots --when a slot is needed for another key--+
 *   writer                                                                              v
 *   tally_book_read()  =  the slots of all writers  +  the book's own set of tallies
 *
 * Promises: counting in a key that has a slot is a few plain loads and stores. Only getting a
 *           slot takes the book's lock. A reader sees what was counted before it began; it may
 *           see one counter of a slot a step ahead of another. What is counted at the moment of
 *           a removal may be lost.
 * Thread:   a writer belongs to one thread at a time; a book to any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/lock.h"
#include "base/tally.h"

#include <stdatomic.h>

struct tally_book {
    const struct tally_layout *layout;
    struct mutex mu;
    struct tally_set set; /* guarded by mu, as all below */
    struct list writers;
    uint64_t drop_count; /* times that a limit of the layout made it drop tallies */
};

/* Only its writer counts. The key changes under the book's lock; 0 marks a free slot.
 * All accesses are relaxed, because that lock orders the changes of keys. */
struct tally_slot {
    _Atomic(uint64_t) key;
    _Atomic(uint64_t) values[TALLY_COUNTERS_MAX];
};

struct tally_writer {
    struct tally_slot *slots;
    uint64_t mask;
    unsigned next_victim;
    uint32_t owner; /* whose keys it counts in: noted in their tallies */
    struct tally_book *book;
    struct list link; /* in book->writers */
};

void tally_book_init(struct tally_book *book, const struct tally_layout *layout,
                     struct clock *clock);       /* as in a set */
void tally_book_deinit(struct tally_book *book); /* it has no writers any more */
void tally_book_merge(struct tally_book *book, const struct tally *tally);
/* Merges all tallies into `sum_io`; or only that of `key`, unless it is 0. */
void tally_book_read(struct tally_book *book, uint64_t key, struct tally_set *sum_io);
/* Removes the tallies for which `goes` (NULL: all) is true; it is called under the book's lock.
 * Their counters are merged into the tally `heir` + 2^32 * their owner, unless `heir` is 0. */
void tally_book_remove(struct tally_book *book, bool (*goes)(void *arg, const struct tally *),
                       void *arg, uint64_t heir);
uint64_t tally_book_drop_count(struct tally_book *book);

void tally_writer_init(struct tally_writer *writer, struct tally_book *book);
void tally_writer_deinit(struct tally_writer *writer); /* the book keeps what it counted */

/* A slot lasts until its writer's next call of tally_open() or tally_slot(). */
struct tally_slot *tally__find_further(struct tally_writer *writer, uint64_t key);
/* NULL: the key has no slot. */
static inline struct tally_slot *
tally_find(struct tally_writer *writer, uint64_t key)
{
    struct tally_slot *slot = &writer->slots[key & writer->mask];
    return LIKELY(atomic_load_explicit(&slot->key, memory_order_relaxed) == key)
               ? slot
               : tally__find_further(writer, key);
}
/* Gives a slot to a key that has none. `first` says what the key stands for: its label, and
 * counters that never change. */
struct tally_slot *tally_open(struct tally_writer *writer, const struct tally *first);
struct tally_slot *tally__open_plain(struct tally_writer *writer, uint64_t key);
/* For keys that need no description. */
static inline struct tally_slot *
tally_slot(struct tally_writer *writer, uint64_t key)
{
    struct tally_slot *slot = tally_find(writer, key);
    return LIKELY(slot != NULL) ? slot : tally__open_plain(writer, key);
}

static inline uint64_t
tally_get(const struct tally_slot *slot, unsigned counter)
{
    return atomic_load_explicit(&slot->values[counter], memory_order_relaxed);
}

static inline void
tally_put(struct tally_slot *slot, unsigned counter, uint64_t value)
{
    atomic_store_explicit(&slot->values[counter], value, memory_order_relaxed);
}

static inline void
tally_add(struct tally_slot *slot, unsigned counter, uint64_t amount)
{
    tally_put(slot, counter, tally_get(slot, counter) + amount);
}
