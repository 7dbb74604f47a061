/* escape_strings.h: texts that are written for standard_conforming_strings = off.
 *
 * Promises: such a text is rewritten once, where it comes in. The result means the same under
 *           both values of the setting, so no cache, router or stored text has to know it.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"

struct arena;
struct buf;

struct escape_warner {
    void (*warn)(void *arg, const struct diag *warning); /* once for each changed literal */
    void *arg;
};

/* Appends `text` with an E before each ordinary literal that has a backslash. `warner` may be
 * NULL. */
void parse_mark_escape_strings(struct slice text, const struct escape_warner *warner,
                               struct buf *text_out);
/* The same without warnings. The result lies in `arena`. */
const char *parse_marked_text(const char *text, struct arena *arena);
/* Has one of its E'..' a \' ? */
bool parse_escapes_quote(struct slice text);
bool parse_has_unicode_string(struct slice text); /* U&'..' */
