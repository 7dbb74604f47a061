/* shares.c: the counts of nodes as bytes, for other nodes and for the disk.
 *
 *   question:  resets, own origin, then origin and time of each share that the node has
 *   answer:    resets, then shares: origin, time, count, tallies; the sender's is first
 *   resets:    time of the book's; then 0, database and time for each of a single database
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/hash.h"
#include "sql/accounting/accounting_internal.h"

/* Any value that is read is a valid timestamp. */
static int64_t
read_time(struct reader *in)
{
    return (int64_t)(read_u64(in) & (UINT64_MAX >> 8));
}

/* ---- resets ---- */

/* Under mu. No origin is 0, so that shows where the resets end. */
static void
encode_resets(const struct shared_book *book, struct buf *out)
{
    buf_u64(out, (uint64_t)book->reset_us);
    for (unsigned i = 0; i < book->reset_count; i++) {
        buf_u64(out, 0);
        buf_u32(out, book->resets[i].database);
        buf_u64(out, (uint64_t)book->resets[i].reset_us);
    }
}

static bool
read_reset(struct reader *in, struct database_reset *reset_out)
{
    struct reader ahead = *in;
    const uint64_t origin = read_u64(&ahead);
    reset_out->database = read_u32(&ahead);
    reset_out->reset_us = read_time(&ahead);
    if (ahead.failed || origin != 0 || reset_out->database == 0) {
        return false;
    }
    *in = ahead;
    return true;
}

static bool
has_reset(const struct shared_book *book, struct database_reset reset)
{
    for (unsigned i = 0; i < book->reset_count; i++) {
        if (book->resets[i].database == reset.database) {
            return book->resets[i].reset_us == reset.reset_us;
        }
    }
    return false;
}

/* Under mu. False: the sender has missed a reset that the book has had. */
static bool
follow_resets(struct shared_book *book, struct reader *in)
{
    const int64_t reset_us = read_time(in);
    struct reader again = *in;
    struct database_reset reset;
    unsigned common = 0;
    accounting__follow_reset(book, reset_us);
    while (read_reset(in, &reset)) {
        accounting__follow_database_reset(book, reset);
    }
    while (read_reset(&again, &reset)) {
        common += has_reset(book, reset);
    }
    return reset_us == book->reset_us && common == book->reset_count;
}

/* ---- writing ---- */

/* Ids of temporary objects mean nothing on another node, or after a restart. */
static bool
is_lasting(enum book book, const struct tally *tally)
{
    return (book != BOOK_RELATIONS && book != BOOK_FUNCTIONS) || tally->key > UINT32_MAX ||
           !object_is_temporary((struct object_id){(uint32_t)tally->key});
}

/* Returns a hash of the tallies. */
static uint64_t
encode_share(enum book book, const struct share *share, struct buf *out)
{
    uint32_t count = 0;
    buf_u64(out, share->origin);
    buf_u64(out, (uint64_t)share->taken_us);
    size_t start = out->size;
    buf_u32(out, 0);
    for (unsigned i = 0; i < share->set.count; i++) {
        if (is_lasting(book, &share->set.items[i])) {
            tally_encode(&share->set.items[i], out);
            count++;
        }
    }
    put_u32(out->data + start, count);
    return hash64(slice_make(out->data + start, out->size - start), share->origin);
}

static bool
is_known_to(struct reader known, const struct share *share)
{
    while (reader_left(&known) > 0 && !known.failed) {
        uint64_t origin = read_u64(&known);
        int64_t taken_us = read_time(&known);
        if (origin == share->origin) {
            return taken_us >= share->taken_us;
        }
    }
    return false;
}

/* Under mu. Leaves out the share of `to_origin`, and those that `known` lists. */
static uint64_t
encode_book(struct accounting *accounting, enum book book, uint64_t to_origin,
            struct reader known, struct buf *out)
{
    struct shared_book *shared = &accounting->books[book];
    struct share own = {.origin = accounting->origin,
                        .taken_us = clock_wall_us(accounting->clock),
                        .set = {.layout = shared->own.layout, .clock = accounting->clock}};
    const size_t start = out->size;
    encode_resets(shared, out);
    uint64_t hash = hash64(slice_make(out->data + start, out->size - start), 0);
    tally_book_read(&shared->own, 0, &own.set);
    hash += encode_share(book, &own, out);
    tally_set_clear(&own.set);
    for (unsigned i = 0; i < shared->share_count; i++) {
        const struct share *share = &shared->shares[i];
        if (share->origin != to_origin && !is_known_to(known, share)) {
            hash += encode_share(book, share, out);
        }
    }
    return hash;
}

void
accounting_ask(struct accounting *accounting, enum book book, struct buf *question_out)
{
    const struct shared_book *shared = &accounting->books[book];
    mutex_lock(&accounting->mu);
    encode_resets(shared, question_out);
    buf_u64(question_out, accounting->origin);
    for (unsigned i = 0; i < shared->share_count; i++) {
        buf_u64(question_out, shared->shares[i].origin);
        buf_u64(question_out, (uint64_t)shared->shares[i].taken_us);
    }
    mutex_unlock(&accounting->mu);
}

void
accounting_answer(struct accounting *accounting, enum book book, struct slice question,
                  struct buf *answer_out)
{
    struct reader in = reader_make(question);
    mutex_lock(&accounting->mu);
    (void)follow_resets(&accounting->books[book], &in);
    uint64_t origin = read_u64(&in);
    (void)encode_book(accounting, book, origin, in, answer_out);
    mutex_unlock(&accounting->mu);
}

uint64_t
accounting_save(struct accounting *accounting, enum book book, struct buf *out)
{
    mutex_lock(&accounting->mu);
    uint64_t hash = encode_book(accounting, book, 0, reader_make(slice_from_text("")), out);
    mutex_unlock(&accounting->mu);
    return hash;
}

/* ---- reading ---- */

/* The caller clears the set, also after a failure. */
static bool
decode_share(struct reader *in, struct share *share)
{
    struct tally tally;
    share->origin = read_u64(in);
    share->taken_us = read_time(in);
    for (uint32_t left = read_u32(in); left > 0; left--) {
        if (!tally_decode(in, &tally)) {
            return false;
        }
        tally_set_merge(&share->set, &tally);
    }
    return !in->failed;
}

/* The share of the same origin, a new one, or the oldest. */
static struct share *
place_for(struct shared_book *book, uint64_t origin)
{
    struct share *oldest = &book->shares[0];
    for (unsigned i = 0; i < book->share_count; i++) {
        if (book->shares[i].origin == origin) {
            return &book->shares[i];
        }
        oldest = book->shares[i].taken_us < oldest->taken_us ? &book->shares[i] : oldest;
    }
    if (book->share_count == SHARES_MAX) {
        return oldest;
    }
    book->shares[book->share_count] = (struct share){0};
    return &book->shares[book->share_count++];
}

/* Leaves in *share what the caller is to clear. A node's own word counts even if its clock was
 * set back. */
static void
keep_share(struct shared_book *book, struct share *share, bool is_first_hand)
{
    struct share *place = place_for(book, share->origin), replaced = *place;
    if (is_first_hand || share->taken_us >= place->taken_us) {
        *place = *share;
        *share = replaced;
    }
}

static void
take_book(struct accounting *accounting, enum book book, struct slice bytes, bool is_saved)
{
    struct shared_book *shared = &accounting->books[book];
    struct reader in = reader_make(bytes);
    mutex_lock(&accounting->mu);
    bool goes_on = follow_resets(shared, &in);
    for (unsigned no = 0; goes_on; no++) {
        struct share share = {.set.layout = shared->own.layout};
        goes_on = decode_share(&in, &share);
        if (goes_on && share.origin != accounting->origin) {
            keep_share(shared, &share, no == 0);
        } else if (goes_on && is_saved) {
            for (unsigned i = 0; i < share.set.count; i++) {
                tally_book_merge(&shared->own, &share.set.items[i]);
            }
        }
        tally_set_clear(&share.set);
    }
    mutex_unlock(&accounting->mu);
}

void
accounting_hear(struct accounting *accounting, enum book book, struct slice answer)
{
    take_book(accounting, book, answer, false);
}

void
accounting_load(struct accounting *accounting, enum book book, struct slice saved)
{
    if (saved.size > 0) {
        take_book(accounting, book, saved, true);
    }
}
