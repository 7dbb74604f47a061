/* cross_type.h: values of two types that operators compare without a cast: integers of two
 * widths, real and double precision, name and text, date, timestamp and timestamptz.
 *
 * Promises: no conversion fails. Operators, hash keys and index bounds agree by using these.
 * Thread:   any. `zone` is the session's time zone; NULL: UTC.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/datetime.h"
#include "sql/types/type.h"
#include "sql/types/zone.h"

/* A date that no timestamp reaches lies after the last timestamp and before infinity. */
static inline int64_t
moment_of_date(int32_t date)
{
    return date == DATE_INFINITY         ? TIMESTAMP_INFINITY
           : date == DATE_MINUS_INFINITY ? TIMESTAMP_MINUS_INFINITY
           : date >= TIMESTAMP_END / DAY_US
               ? TIMESTAMP_END
               : (int64_t)((uint64_t)date * DAY_US); /* also of a NULL */
}

static inline int64_t
moment_of_local(const struct zone *zone, int64_t local)
{
    return local < TIMESTAMP_END ? zone_from_local(zone, local) : local;
}

/* The type in which values of the two are compared: int8 for all integers. NULL: none. */
const struct type *cross_type_common(const struct type *a, const struct type *b);
/* Can two values of `type` equal one of `other`? Where clocks skip from 02:00 to 03:00, the
 * timestamps 02:30 and 03:30 are the same timestamptz. */
bool cross_type_is_ambiguous(const struct type *type, const struct type *other);

/* Where a value lies among those of another type: all below `low` are less than the value, and
 * all above `high` are greater. These two are only for comparing: they may be out of range. */
struct value_place {
    struct value low, high;
    bool is_exact; /* both equal the value; always so in the common type */
};
/* `value` has the type `from` and is not NULL. */
struct value_place cross_type_place(const struct type *from, const struct value *value,
                                    const struct type *to, const struct zone *zone);
