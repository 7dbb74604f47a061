/* regex_pcre2.h: regular expressions with the results of release 0.6.0, which used PCRE2. Its
 * groups follow Perl's rules, and its classes are PCRE2's. Only key programs of that release
 * run this, until their indexes are rebuilt, and partition keys until finalize (key_basis.h).
 * The functions are those of regex.h.
 * Thread: a call's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "sql/func/func.h"
#include "sql/regex/pattern.h"

#define OWN_MATCHER_SINCE RELEASE_NUMBER(0, 6, 1)

struct pcre2_regex;

/* `pattern` must live as long as the arena. */
MUST_CHECK enum status regex_pcre2__compile(struct func_call *call, struct arena *arena,
                                            struct slice pattern,
                                            const struct regex_options *options,
                                            struct pcre2_regex **regex_out);
MUST_CHECK enum status regex_pcre2__exists(struct func_call *call, struct pcre2_regex *regex,
                                           struct slice text, bool *found);
MUST_CHECK enum status regex_pcre2__search(struct func_call *call, struct pcre2_regex *regex,
                                           struct slice text, size_t from, bool with_groups,
                                           bool *found);
unsigned regex_pcre2__group_count(const struct pcre2_regex *regex);
bool regex_pcre2__group(const struct pcre2_regex *regex, unsigned group,
                        struct match_place *out);
