/* to_date.h: a date or time that is read by a format.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

struct formatted_moment {
    bool has_date, has_time, has_zone; /* the format has such fields */
    int32_t date;
    int64_t time_us;
    int precision;    /* decimals of FF1 to FF6; -1: none */
    int zone_seconds; /* east */
};

/* By the rules of standard SQL: the text has to match the whole format exactly. */
MUST_CHECK enum status to_date__standard(struct func_call *call, struct slice text,
                                         struct slice format, struct formatted_moment *out);
/* Fails if no text can match the format. */
MUST_CHECK enum status to_date__check_format(struct func_call *call, struct slice format);
