/* spelling.h: how far two names are apart, for finding the name that was meant.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* The edits that turn a into b (Levenshtein). Only the first 63 bytes of b count. */
unsigned spelling_distance(const char *a, const char *b);
