/* pattern.h: PostgreSQL's regular expressions: advanced, extended, basic and literal ones.
 *
 * Promises: the match and its groups are those that PostgreSQL 15 takes in the locale C.UTF-8.
 *           No result depends on a system library. Without back references and lookarounds,
 *           finding a match takes time in proportion to the text.
 * Owns:     a pattern lies in the arena that it was compiled into. Searches add automata to it.
 * Thread:   one at a time for each pattern.
 * Fails:    2201B for a mistake in the pattern or one that is too complex; 0A000 for a named
 *           collating element; 54001; whatever ends the statement (base/wait.h).
 * See:      README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/slice.h"
#include "base/status.h"

enum regex_syntax { REGEX_ADVANCED, REGEX_EXTENDED, REGEX_BASIC };

/* regexp_replace() and its like take these as letters, patterns as (?letters). */
struct regex_options {
    enum regex_syntax syntax;
    bool caseless, literal;
    bool extended;             /* blanks and comments are skipped */
    bool dot_excludes_newline; /* . and [^..] do not match a newline */
    bool ascii_only;           /* other characters have no case and no class: COLLATE "C" */
    bool multiline;            /* ^ and $ match at newlines, too */
};
/* Changes the options by one letter. False: there is no such letter. */
bool pattern_option(struct regex_options *options, uint32_t letter);

struct pattern;
MUST_CHECK enum status pattern_compile(struct arena *arena, struct slice source,
                                       struct regex_options options,
                                       struct pattern **pattern_out, struct diag *diag);
unsigned pattern_group_count(const struct pattern *pattern);

/* How much a search finds out. Each costs more than the one before. */
enum match_detail { MATCH_EXISTS, MATCH_PLACE, MATCH_GROUPS };
/* The first match that begins at byte `from` or later. Constraints see the text before it. */
MUST_CHECK enum status pattern_search(struct pattern *pattern, struct slice text, size_t from,
                                      enum match_detail detail, bool *found_out,
                                      struct diag *diag);

struct match_place { /* of bytes */
    size_t begin, end;
};
/* Where a group of the last match lies; 0: all of the match. False: it has no part in it. */
bool pattern_group(const struct pattern *pattern, unsigned group, struct match_place *out);
