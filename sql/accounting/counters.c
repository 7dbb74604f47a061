/* counters.c: see counters.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/accounting/counters.h"

#define DAY_US (UINT64_C(86400) * 1000 * 1000)

/* The least recently used statement goes first. A flood of statements that run once must not
 * push out the slow ones of the last week, nor those that run every day. */
static uint64_t
statement_worth(const struct tally *statement)
{
    const uint64_t *values = statement->values;
    uint64_t days = values[STATEMENT_SLOW_CALLS] > 0 ? 8 : values[STATEMENT_CALLS] > 1 ? 1 : 0;
    return values[STATEMENT_LAST_US] + days * DAY_US;
}

const struct tally_layout statement_layout = {
    .rules = {[STATEMENT_SQUARES] = TALLY_REAL_SUM,
              [STATEMENT_MIN_NS] = TALLY_MIN,
              [STATEMENT_MAX_NS] = TALLY_MAX,
              [STATEMENT_LAST_US] = TALLY_MAX | TALLY_TIME,
              [STATEMENT_FINGERPRINT] = TALLY_MAX,
              [STATEMENT_ROLE] = TALLY_MAX,
              [STATEMENT_DATABASE] = TALLY_MAX},
    .slot_count = 64,
    .count_max = 5000,
    .text_bytes_max = (size_t)2 << 20,
    .worth = statement_worth,
};

/* The tally of a dropped function stays until it is among the least recently used. */
static uint64_t
function_worth(const struct tally *function)
{
    return function->values[FUNCTION_LAST_US];
}

const struct tally_layout function_layout = {
    .rules = {[FUNCTION_LAST_US] = TALLY_MAX | TALLY_TIME, [FUNCTION_OWNER] = TALLY_MAX},
    .slot_count = 16,
    .owner_no = FUNCTION_OWNER,
    .count_max = 5000,
    .worth = function_worth,
};

/* The tally of a dropped database stays until it is among the least used. */
static uint64_t
database_worth(const struct tally *database)
{
    return database->values[DATABASE_COMMITS];
}

const struct tally_layout database_layout = {.rules = {[DATABASE_RESET_US] = TALLY_MAX},
                                             .slot_count = 1,
                                             .count_max = 20000,
                                             .worth = database_worth};
