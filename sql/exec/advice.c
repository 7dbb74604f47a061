/* advice.c: see advice.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/advice.h"
#include "sql/host.h"
#include "sql/plan/access.h"

#include <assert.h>

#define ROWS_READ_MIN 1000U /* a shorter scan takes a few microseconds */
#define COLUMN_BITS 12U
#define COUNT_BITS 4U

static_assert(TUPLE_COLUMNS_MAX <= 1U << COLUMN_BITS, "a column number fits");
static_assert(2 * COUNT_BITS + WANTED_COLUMNS_MAX * COLUMN_BITS <= 64, "an index fits a word");

static uint64_t
worth(const struct tally *advice)
{
    return advice->values[ADVICE_LAST_US];
}

const struct tally_layout advice_layout = {
    .rules = {[ADVICE_TABLE] = TALLY_MAX,
              [ADVICE_COLUMNS] = TALLY_MAX,
              [ADVICE_LAST_US] = TALLY_MAX | TALLY_TIME,
              [ADVICE_OWNER] = TALLY_MAX},
    .time_origin_us = EPOCH_2000_US,
    .slot_count = 8,
    .owner_no = ADVICE_OWNER,
    .count_max = 1000,
    .worth = worth,
};

static uint64_t
pack(const struct wanted_index *wanted)
{
    uint64_t word = 0;
    for (unsigned i = wanted->count; i-- > 0;) {
        word = word << COLUMN_BITS | wanted->columns[i];
    }
    return (word << COUNT_BITS | wanted->equal_count) << COUNT_BITS | wanted->count;
}

static unsigned
take_bits(uint64_t *word_io, unsigned bits)
{
    unsigned taken = (unsigned)(*word_io & ((1U << bits) - 1));
    *word_io >>= bits;
    return taken;
}

struct wanted_index
advice_index(const struct tally *advice)
{
    uint64_t word = advice->values[ADVICE_COLUMNS];
    unsigned count = take_bits(&word, COUNT_BITS), equal_count = take_bits(&word, COUNT_BITS);
    struct wanted_index wanted = {.count = MIN(count, WANTED_COLUMNS_MAX)};
    wanted.equal_count = MIN(equal_count, wanted.count);
    for (unsigned i = 0; i < wanted.count; i++) {
        wanted.columns[i] = (uint16_t)take_bits(&word, COLUMN_BITS);
    }
    return wanted;
}

void
advice_end_scan(struct advised_scan *scan, struct object_id table,
                const struct wanted_index *wanted)
{
    if (scan->writer != NULL && scan->rows_read >= ROWS_READ_MIN) {
        uint64_t columns = pack(wanted), key = tally_key(columns, table.v);
        struct tally_slot *slot = tally_find(scan->writer, key);
        if (slot == NULL) {
            struct tally first = {
                .key = key, .values = {[ADVICE_TABLE] = table.v, [ADVICE_COLUMNS] = columns}};
            slot = tally_open(scan->writer, &first);
        }
        tally_add(slot, ADVICE_SCANS, 1);
        tally_add(slot, ADVICE_ROWS_READ, scan->rows_read);
        tally_add(slot, ADVICE_ROWS_KEPT, scan->rows_kept);
        tally_put(slot, ADVICE_LAST_US, (uint64_t)scan->start_us);
    }
    *scan = (struct advised_scan){0};
}

double
advice_saving(const struct tally *advice)
{
    const uint64_t *values = advice->values;
    double with_index = (double)values[ADVICE_SCANS] * LOOK_UP_COST +
                        (double)values[ADVICE_ROWS_KEPT] * FETCH_COST;
    return values[ADVICE_ROWS_READ] == 0 ? 0
                                         : 1 - with_index / (double)values[ADVICE_ROWS_READ];
}
