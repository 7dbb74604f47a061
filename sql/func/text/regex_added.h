/* regex_added.h: the regular expressions that this release runs and release 0.6.0 refuses.
 * Thread: pure functions.
 * See:    sql/bind/added.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "sql/func/func.h"

#define OWN_MATCHER_SINCE RELEASE_NUMBER(0, 6, 1)

/* Is the function's second argument a regular expression? */
bool regex_is_taken_by(const struct func *func);
/* The position of its flags among the arguments; `arg_count` if it has none. */
unsigned regex_flags_no(const struct func *func);
/* false also for a pattern that both releases refuse. */
bool regex_is_added(struct slice pattern, struct slice flags);
/* The same for the patterns behind like_regex in the text of a jsonpath. */
bool regex_is_added_in_path(struct slice path);
