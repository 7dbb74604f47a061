/* tally.h: counters by key, which can be merged and written as bytes.
 *
 * Promises: merging goes counter by counter, by the counter's rule, and gives the same in any
 *           order. Zero means "nothing" under every rule. Bytes of a version with more or fewer
 *           counters can be read.
 * Owns:     a set owns its tallies and their texts. Pointers to tallies last until it changes.
 * Thread:   one at a time; tally_book.h shares a set between threads.
 * See:      docs/format/records.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"
#include "base/codec.h"
#include "base/hash.h"

#define TALLY_COUNTERS_MAX 23
#define TALLY_TEXT_BYTES_MAX 4096U

enum tally_rule {
    TALLY_SUM = 0,
    TALLY_MAX = 1,
    TALLY_MIN = 2,      /* of those that are not zero */
    TALLY_REAL_SUM = 3, /* of doubles: tally_real() */
    TALLY_LOCAL = 4,    /* added to a rule: the counter describes one node only */
    TALLY_TIME = 8,     /* added to TALLY_MAX: a time in the future gives way to any other */
};

struct tally {
    uint64_t key; /* never 0 */
    uint64_t values[TALLY_COUNTERS_MAX];
    const char *label;  /* the first one stays; may be NULL */
    const char *detail; /* the one with the highest `detail_rank` stays; may be NULL */
    uint64_t detail_rank;
};

/* What the tallies of one kind count. */
struct tally_layout {
    uint8_t rules[TALLY_COUNTERS_MAX]; /* enum tally_rule */
    int64_t time_origin_us;            /* from which a TALLY_TIME counts, since 1970 */
    unsigned slot_count;               /* of each writer (tally_book.h); a power of two */
    unsigned owner_no; /* the TALLY_MAX counter that has the writer's `owner`; 0: none */
    /* Beyond one of these limits a book drops the tallies that are worth least. Without
     * `worth` there are no limits. */
    unsigned count_max;
    size_t text_bytes_max;
    uint64_t (*worth)(const struct tally *tally);
};

struct tally_set {
    const struct tally_layout *layout;
    struct clock *clock; /* for TALLY_TIME; NULL: no time is in the future */
    struct tally *items;
    unsigned count, capacity;
    unsigned *places; /* hash table of 2 * capacity: index into items + 1; 0: free */
    size_t text_bytes;
};

/* A set begins as {.layout = ..}; after this it is empty again. */
void tally_set_clear(struct tally_set *set);
/* Makes room for `count` tallies in all. */
void tally_set_reserve(struct tally_set *set, unsigned count);
/* A tally of zeros if the key is not there. */
const struct tally *tally_set_get(const struct tally_set *set, uint64_t key);
/* Adds to a counter that is a TALLY_SUM. */
void tally_set_add(struct tally_set *set, uint64_t key, unsigned counter, uint64_t amount);
void tally_set_merge(struct tally_set *set, const struct tally *tally); /* copies its texts */
/* Merges a tally of another node: without the counters that are TALLY_LOCAL. */
void tally_set_merge_foreign(struct tally_set *set, const struct tally *tally);
/* Clears each TALLY_TIME in the future. That is for a copy which is shown: the clock may be the
 * wrong one. */
void tally_set_hide_future(struct tally_set *set);

void tally_encode(const struct tally *tally, struct buf *out);
/* The texts borrow the reader's bytes. False: the bytes are no tally. */
bool tally_decode(struct reader *in, struct tally *tally_out);

/* A key for a pair of numbers. */
static inline uint64_t
tally_key(uint64_t first, uint32_t second)
{
    return hash_word(first + second * UINT64_C(0x9e3779b97f4a7c15)) | UINT64_C(1) << 63;
}

static inline double
tally_real(uint64_t value)
{
    double real;
    memcpy(&real, &value, sizeof(real));
    return real;
}

static inline uint64_t
tally_of_real(double real)
{
    uint64_t value;
    memcpy(&value, &real, sizeof(value));
    return value;
}
