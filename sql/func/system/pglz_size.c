/* pglz_size.c: see postgres_form.h. Only the size is computed.
 *
 * The output is a series of items, with one byte of flags for each eight. An item is a byte of
 * the input, or two or three bytes that refer to earlier input. The size depends on which
 * matches are found, so the search has PostgreSQL's hash and bounds.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/func/system/postgres_form.h"

#define INPUT_MIN 32U
#define WINDOW_BYTES 4096U
#define MATCH_MIN 3U
#define SHORT_MATCH_MAX 17U
#define MATCH_MAX 273U
#define GOOD_MATCH 128U      /* ends a search; a tenth less with each further candidate */
#define FIRST_MATCH_BY 1024U /* bytes of output */

/* Chains of the positions that have one hash, the newest first. They count from 1. */
struct history {
    struct slice input;
    unsigned mask;
    uint32_t *newest, *before;
};

static unsigned
hash_at(const struct history *history, size_t at)
{
    const bool has_four = history->input.size - at >= 4;
    unsigned hash = 0;
    for (size_t i = 0; i < (has_four ? 4U : 1U); i++) {
        const unsigned byte = history->input.data[at + i];
        hash = hash << 2 ^ (byte < 0x80 ? byte : byte - 0x100); /* as a signed char */
    }
    return hash & history->mask;
}

static size_t
longest_match(const struct history *history, size_t at)
{
    const uint8_t *data = history->input.data;
    const size_t limit = MIN(history->input.size - at, MATCH_MAX);
    size_t best = 0, steps = 1;
    uint32_t next = history->newest[hash_at(history, at)];
    for (size_t good = GOOD_MATCH; next != 0 && at - (next - 1) < WINDOW_BYTES - 1;
         good -= good / 10) {
        size_t length = 0;
        while (length < limit && data[next - 1 + length] == data[at + length]) {
            length++;
        }
        steps += length + 1;
        best = MAX(best, length);
        next = best >= good ? 0 : history->before[next % WINDOW_BYTES];
    }
    return waiter_work(steps) ? history->input.size - at : best;
}

size_t
pglz_size(struct arena *arena, struct slice bytes)
{
    if (bytes.size < INPUT_MIN) {
        return 0;
    }
    const struct arena_mark mark = arena_mark(arena);
    unsigned chain_count = 512;
    while (chain_count < 2 * WINDOW_BYTES && bytes.size >= chain_count / 4) {
        chain_count *= 2;
    }
    const struct history history = {bytes, chain_count - 1,
                                    arena_array(arena, uint32_t, chain_count),
                                    arena_array(arena, uint32_t, WINDOW_BYTES)};
    const size_t too_much = bytes.size * 3 / 4;
    size_t size = 0, at = 0;
    bool has_match = false;
    for (size_t item_no = 0;
         at < bytes.size && size < too_much && (has_match || size < FIRST_MATCH_BY);
         item_no++) {
        const size_t length = longest_match(&history, at);
        has_match |= length >= MATCH_MIN;
        size += item_no % 8 == 0;
        size += length < MATCH_MIN ? 1U : length <= SHORT_MATCH_MAX ? 2U : 3U;
        for (const size_t end = at + (length < MATCH_MIN ? 1 : length); at < end; at++) {
            uint32_t *newest = &history.newest[hash_at(&history, at)];
            history.before[(at + 1) % WINDOW_BYTES] = *newest;
            *newest = (uint32_t)(at + 1);
        }
    }
    arena_rewind(arena, mark);
    return at == bytes.size && size < too_much ? size : 0;
}
