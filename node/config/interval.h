/* interval.h: lengths of time in the configuration, such as "1 day" or "1h 30min".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define INTERVAL_HINT                                                                          \
    "Write whole seconds, minutes, hours, days or weeks, as in \"1 day\"; a year at most."

/* Does this key of settings.def take such a text? */
bool interval_is_key(const char *name);
/* A number without a unit counts seconds. False: the text is no interval. */
bool interval_read(const char *text, int64_t *seconds_out);
