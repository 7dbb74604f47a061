/* regex.h: a compiled regular expression, for the functions that look for its matches.
 * Thread: a call's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/text/regex_pcre2.h"
#include "sql/regex/pattern.h"

struct regex;

/* The pattern compiled, from the last call if it was the same. */
MUST_CHECK enum status regex__get(struct func_call *call, struct slice pattern,
                                  const struct regex_options *options, struct regex **out);
/* The letters of a flags argument; `global`: g is among them. */
MUST_CHECK enum status regex__flags(struct func_call *call, struct slice flags,
                                    struct regex_options *options, bool *global);
/* The match that PostgreSQL takes; with its groups if it has any that are wanted. */
MUST_CHECK enum status regex__search(struct func_call *call, struct regex *regex,
                                     struct slice text, size_t from, bool with_groups,
                                     bool *found);
unsigned regex__group_count(const struct regex *regex);
/* Where a group of the last match lies; 0: all of the match. false: it has no part in it. */
bool regex__group(const struct regex *regex, unsigned group, struct match_place *out);

MUST_CHECK enum status regex__bad_parameter(struct func_call *call, const char *parameter,
                                            int32_t value); /* 22023 */
