/* long_names.h: the names of a text that the grammar cuts. libpg_query gives no notice of them.
 * Thread:   pure function.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"

struct long_name {
    const char *name;
    int kept_bytes;
    const struct long_name *next;
};

/* In the order of the text, which has been parsed; NULL: there is none. */
const struct long_name *parse_long_names(struct slice text, struct arena *arena);
