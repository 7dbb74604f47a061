/* regex_words.h: the letters and digits that each match of a regular expression has.
 *
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

/* Appends a pattern of ILIKE that each text with a match fulfils, whether the expression
 * ignores case or not. It leaves out groups, and is "%" for an expression with alternatives. */
void regex_as_like(struct slice regex, struct buf *out);
