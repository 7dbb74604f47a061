/* zone_internal.h: what the files of time zones share. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/codec.h"
#include "sql/types/zone.h"

struct zone_kind { /* a clock of the zone */
    int32_t offset;
    bool is_daylight;
    const char *abbreviation;
};

/* When the clocks change each year. */
struct zone_day {
    enum { ZONE_DAY_OF_WEEK, ZONE_DAY_JULIAN, ZONE_DAY_OF_YEAR } form;
    int month, week, day; /* Mm.w.d; else only `day` */
    int32_t seconds;      /* of that day, by the clock before the change */
};

struct zone_rule {
    bool has_daylight;
    struct zone_kind standard, daylight;
    struct zone_day start, end; /* of daylight saving time */
};

struct zone {
    struct zone *next;
    const char *name;
    unsigned transition_count, kind_count;
    const int64_t *transitions; /* seconds since 1970 */
    const uint8_t *kinds_after; /* of each transition, an index of `kinds` */
    const struct zone_kind
        *kinds; /* the first one is that of the time before all transitions */
    bool has_rule;
    struct zone_rule rule; /* after the last transition */
};

/* "CET-1CEST,M3.5.0,M10.5.0/3": false when it is no such text. Abbreviations go to the arena.
 * */
bool zone__read_rule(const char *text, struct arena *arena, struct zone_rule *rule_out);
/* A file of the tz data (RFC 8536). STATUS_CORRUPT: it is none. STATUS_INVALID: it counts leap
 * seconds. */
MUST_CHECK enum status zone__read_file(const uint8_t *data, size_t size, struct arena *arena,
                                       struct zone *zone_out);
/* The next zone that zone_write() has written; false when the bytes are none. */
bool zone__read_written(struct reader *in, struct arena *arena, struct zone *zone_out);
