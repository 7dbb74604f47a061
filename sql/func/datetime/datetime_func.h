/* datetime_func.h: time zones and interval arithmetic for other built-in functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"

struct func_call;
struct interval;
struct zone;

struct wall_clock; /* sql/types/zone.h */

/* The session's time zone; NULL: UTC. */
const struct zone *func__zone(const struct func_call *call);
/* By name or abbreviation; 22023 if there is none. */
MUST_CHECK enum status func__find_clock(struct func_call *call, struct slice text,
                                        struct wall_clock *clock_out);
/* timestamptz + interval. */
MUST_CHECK enum status func__add_in_zone(struct func_call *call, int64_t timestamp,
                                         const struct interval *interval, int64_t *out);
MUST_CHECK enum status func__interval_divide(struct func_call *call, const struct interval *x,
                                             double divisor, struct interval *out);
