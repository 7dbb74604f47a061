/* regex_translate.h: PostgreSQL's advanced regular expressions in PCRE2's spelling.
 *
 * Promises: what the translation means in PCRE2 is what the pattern means in PostgreSQL, as to
 *           whether there is a match; which of several matches is taken, its caller sees to
 *           (`shortest`). What PCRE2 knows and PostgreSQL does not is refused as PostgreSQL
 *           does.
 * Owns:     the text, until regex_source_deinit().
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/regex/pattern.h"

struct regex_source {
    struct buf text;
    struct regex_options options; /* with those of the pattern */
    bool shortest; /* PostgreSQL takes the shortest match there, not the longest */
    bool has_backreference;
    const char *fault;       /* NULL: none; else PostgreSQL's word for the mistake (2201B) */
    const char *unsupported; /* NULL: nothing; else what is not built (0A000) */
    bool is_unbuilt;         /* sql/regex lacks that, too */
    unsigned count_max;      /* the largest number in a quantifier; 0: none has one */
};

/* fault and unsupported tell how it went. */
void regex_translate(struct slice pattern, struct regex_options options,
                     struct regex_source *out);
void regex_source_deinit(struct regex_source *source);
