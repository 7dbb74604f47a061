/* gtids.c: see gtids.h. A term has one primary and its entries come in a row, so that blocks
 * are in the order of terms, and one pair (term, number) says what was forgotten. Commits name
 * the newest blocks nearly always: both adding and asking walk from there.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/gtids.h"

#include "base/errors.h"
#include "base/sparse.h"

#include <assert.h>
#include <stdlib.h>

static_assert(sizeof(struct gtid_block) + sizeof(uint64_t[GTID_BLOCK_WORDS]) <=
                  (9U << 20) / GTID_BLOCKS_MAX,
              "gtids.h promises a bound");

void
gtids_init(struct gtids *gtids)
{
    memset(gtids, 0, sizeof(*gtids));
    gtids->blocks = sparse_new(GTID_BLOCKS_MAX * sizeof(*gtids->blocks));
    gtids->bits = sparse_new(GTID_BLOCKS_MAX * sizeof(*gtids->bits));
}

void
gtids_deinit(struct gtids *gtids)
{
    sparse_delete(gtids->blocks, GTID_BLOCKS_MAX * sizeof(*gtids->blocks));
    sparse_delete(gtids->bits, GTID_BLOCKS_MAX * sizeof(*gtids->bits));
    gtids->blocks = NULL;
    gtids->bits = NULL;
}

static struct gtid_block *
block_at(const struct gtids *gtids, uint64_t position)
{
    return &gtids->blocks[position % GTID_BLOCKS_MAX];
}

static uint64_t *
bits_of(const struct gtids *gtids, const struct gtid_block *block)
{
    return gtids->bits[block - gtids->blocks];
}

static void
forget_oldest(struct gtids *gtids)
{
    const struct gtid_block *block = block_at(gtids, gtids->first);
    uint64_t last = block->first + GTID_BLOCK_NUMBERS - 1;
    ASSERT(gtids->count > 0);
    if (block->term > gtids->forgotten.term) {
        gtids->forgotten.term = block->term;
        gtids->forgotten.number = last;
    } else if (block->term == gtids->forgotten.term) {
        gtids->forgotten.number = MAX(gtids->forgotten.number, last);
    }
    gtids->first++;
    gtids->count--;
}

/* A new block at the new end, all of its bits 0. */
static struct gtid_block *
append(struct gtids *gtids, const struct gtid_block *like)
{
    if (gtids->count == GTID_BLOCKS_MAX) {
        forget_oldest(gtids);
    }
    struct gtid_block *block = block_at(gtids, gtids->first + gtids->count++);
    *block = *like;
    memset(bits_of(gtids, block), 0, sizeof(*gtids->bits));
    return block;
}

static struct gtid_block
block_for(struct gtid gtid)
{
    return (struct gtid_block){.origin = gtid.origin,
                               .incarnation = gtid.incarnation,
                               .term = gtid.term,
                               .first = gtid.number - gtid.number % GTID_BLOCK_NUMBERS};
}

static bool
same_maker(const struct gtid_block *a, const struct gtid_block *b)
{
    return a->term == b->term && a->origin == b->origin && a->incarnation == b->incarnation;
}

static struct gtid_block *
find(const struct gtids *gtids, const struct gtid_block *like)
{
    for (uint64_t i = gtids->count; i-- > 0;) {
        struct gtid_block *block = block_at(gtids, gtids->first + i);
        if (block->first == like->first && same_maker(block, like)) {
            return block;
        }
    }
    return NULL;
}

/* One that ran very long may name a block that was forgotten: it begins a new one, in which it
 * is committed, and the others are as unknown as before. */
void
gtids_add(struct gtids *gtids, struct gtid gtid)
{
    struct gtid_block like = block_for(gtid);
    struct gtid_block *block = find(gtids, &like);
    if (block == NULL) {
        block = append(gtids, &like);
    }
    uint64_t bit = gtid.number - like.first;
    bits_of(gtids, block)[bit / 64] |= UINT64_C(1) << bit % 64;
    block->changed = ++gtids->changes;
    gtids->last_number = MAX(gtids->last_number, gtid.number);
}

bool
gtids_committed(const struct gtids *gtids, struct gtid gtid)
{
    struct gtid_block like = block_for(gtid);
    const struct gtid_block *block = find(gtids, &like);
    uint64_t bit = gtid.number - like.first;
    return block != NULL && (bits_of(gtids, block)[bit / 64] >> bit % 64 & 1) != 0;
}

bool
gtids_has_number(const struct gtids *gtids, uint64_t number)
{
    const uint64_t bit = number % GTID_BLOCK_NUMBERS;
    for (uint64_t i = gtids->count; i-- > 0;) {
        const struct gtid_block *block = block_at(gtids, gtids->first + i);
        if (block->first == number - bit &&
            (bits_of(gtids, block)[bit / 64] >> bit % 64 & 1) != 0) {
            return true;
        }
    }
    return false;
}

bool
gtids_forgot(const struct gtids *gtids, struct gtid gtid)
{
    return gtid.term < gtids->forgotten.term ||
           (gtid.term == gtids->forgotten.term && gtid.number <= gtids->forgotten.number);
}

/* ---- bits as runs ---- */

/* The first bit from `from` on that is not `set`, or the end. */
static unsigned
run_end(const uint64_t *bits, unsigned from, bool set)
{
    unsigned word = from / 64;
    uint64_t others = (set ? ~bits[word] : bits[word]) >> from % 64 << from % 64;
    while (others == 0 && ++word < GTID_BLOCK_WORDS) {
        others = set ? ~bits[word] : bits[word];
    }
    return others == 0 ? GTID_BLOCK_NUMBERS : word * 64 + (unsigned)__builtin_ctzll(others);
}

/* Lengths of runs, committed ones first. False, and nothing written: the bits are shorter. */
static bool
save_runs(struct buf *out, const uint64_t *bits)
{
    size_t before = out->size;
    bool set = true;
    for (unsigned at = 0; at < GTID_BLOCK_NUMBERS; set = !set) {
        unsigned end = run_end(bits, at, set);
        buf_varint(out, end - at);
        at = end;
        if (out->size - before > sizeof(uint64_t[GTID_BLOCK_WORDS])) {
            out->size = before;
            return false;
        }
    }
    return true;
}

static void
load_runs(struct reader *in, uint64_t *bits)
{
    bool set = true;
    for (uint64_t at = 0; at < GTID_BLOCK_NUMBERS && !in->failed; set = !set) {
        uint64_t length = read_varint(in);
        bool fits = length <= GTID_BLOCK_NUMBERS - at && (length > 0 || (at == 0 && set));
        if (!fits) {
            in->failed = true;
            return;
        }
        for (uint64_t end = at + length; at < end; at++) {
            bits[at / 64] |= (uint64_t)set << at % 64;
        }
    }
}

/* ---- to and from a checkpoint ---- */

void
gtids_image_deinit(struct gtids_image *image)
{
    buf_deinit(&image->bytes);
}

/* Neighbours differ little: flags say what a block shares with the one before. */
enum { SAME_MAKER = 1, NEXT_NUMBERS = 2, PLAIN_BITS = 4 };

static void
save_block(struct buf *out, const struct gtid_block *last, const struct gtid_block *block,
           const uint64_t *bits)
{
    bool same = same_maker(last, block);
    bool next = block->first == last->first + GTID_BLOCK_NUMBERS;
    size_t flags_at = out->size;
    buf_u8(out, (uint8_t)((same ? SAME_MAKER : 0) | (next ? NEXT_NUMBERS : 0)));
    if (!same) {
        buf_varint(out, block->origin);
        buf_varint(out, block->incarnation);
        buf_varint(out, block->term);
    }
    if (!next) {
        buf_varint(out, block->first / GTID_BLOCK_NUMBERS);
    }
    if (!save_runs(out, bits)) {
        out->data[flags_at] |= PLAIN_BITS;
        for (unsigned i = 0; i < GTID_BLOCK_WORDS; i++) {
            buf_u64(out, bits[i]);
        }
    }
}

bool
gtids_image_add(struct gtids_image *image, const struct gtids *gtids, uint64_t count)
{
    uint64_t end = gtids->first + gtids->count;
    if (image->end < gtids->first || image->begin == image->end) { /* none of it is left */
        buf_clear(&image->bytes);
        image->begin = image->end = gtids->first;
        image->changes = gtids->changes;
        image->last = (struct gtid_block){0};
    }
    for (; image->end < end && count > 0; image->end++, count--) {
        const struct gtid_block *block = block_at(gtids, image->end);
        save_block(&image->bytes, &image->last, block, bits_of(gtids, block));
        image->last = *block;
    }
    return image->end == end;
}

/* What was forgotten since it was encoded is forgotten again by gtids_load(); what has changed
 * since is written once more behind the rest. */
void
gtids_save(struct gtids_image *image, const struct gtids *gtids, struct buf *out)
{
    bool whole = gtids_image_add(image, gtids, UINT64_MAX);
    ASSERT(whole);
    buf_varint(out, gtids->forgotten.term);
    buf_varint(out, gtids->forgotten.number);
    buf_varint(out, image->end - image->begin);
    buf_append(out, image->bytes.data, image->bytes.size);
    const struct gtid_block none = {0};
    for (uint64_t i = 0; i < gtids->count; i++) {
        const struct gtid_block *block = block_at(gtids, gtids->first + i);
        if (block->changed > image->changes) {
            buf_u8(out, 1);
            save_block(out, &none, block, bits_of(gtids, block));
        }
    }
    buf_u8(out, 0);
}

static void
load_block(struct reader *in, struct gtid_block *block, uint64_t *bits)
{
    uint8_t flags = read_u8(in);
    memset(bits, 0, sizeof(uint64_t[GTID_BLOCK_WORDS]));
    if ((flags & SAME_MAKER) == 0) {
        block->origin = read_varint(in);
        block->incarnation = read_varint(in);
        block->term = read_varint(in);
    }
    block->first = (flags & NEXT_NUMBERS) != 0 ? block->first + GTID_BLOCK_NUMBERS
                                               : read_varint(in) * GTID_BLOCK_NUMBERS;
    if ((flags & PLAIN_BITS) == 0) {
        load_runs(in, bits);
        return;
    }
    for (unsigned i = 0; i < GTID_BLOCK_WORDS; i++) {
        bits[i] = read_u64(in);
    }
}

static enum status
loaded(const struct reader *in, struct diag *diag)
{
    return in->failed ? diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                                  "checkpoint: unreadable table of transaction outcomes")
                      : STATUS_OK;
}

static void
find_last_number(struct gtids *gtids)
{
    for (uint64_t i = 0; i < gtids->count; i++) {
        const struct gtid_block *block = block_at(gtids, gtids->first + i);
        const uint64_t *bits = bits_of(gtids, block);
        for (uint64_t word = 0; word < GTID_BLOCK_WORDS; word++) {
            if (bits[word] != 0) {
                const uint64_t bit = word * 64 + 63 - (unsigned)__builtin_clzll(bits[word]);
                gtids->last_number = MAX(gtids->last_number, block->first + bit);
            }
        }
    }
}

enum status
gtids_load(struct gtids *gtids, struct reader *in, struct diag *diag)
{
    uint64_t bits[GTID_BLOCK_WORDS];
    uint64_t term = read_varint(in), number = read_varint(in), left = read_varint(in);
    for (struct gtid_block block = {0}; !in->failed && left > 0; left--) {
        load_block(in, &block, bits);
        memcpy(bits_of(gtids, append(gtids, &block)), bits, sizeof(bits));
    }
    while (!in->failed && read_u8(in) != 0) {
        struct gtid_block block = {0};
        load_block(in, &block, bits);
        const struct gtid_block *known = find(gtids, &block);
        in->failed = in->failed || known == NULL;
        if (known != NULL) {
            memcpy(bits_of(gtids, known), bits, sizeof(bits));
        }
    }
    gtids->forgotten.term = term;
    gtids->forgotten.number = number;
    find_last_number(gtids);
    return loaded(in, diag);
}
