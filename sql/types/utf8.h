/* utf8.h: characters of UTF-8 texts.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/unicode.h"

/* Bytes of the first valid prefix: text.size if all is valid (no zero byte, no surrogate). */
size_t utf8_valid_prefix(struct slice text);
/* Replaces each byte of a C string that belongs to no valid character with "?". Returns it. */
char *utf8_mend(char *text);
/* Characters of a valid text. */
size_t utf8_length(struct slice text);
/* Byte offset of character `index` (from 0) or text.size when there are fewer. */
size_t utf8_offset(struct slice text, size_t index);
bool utf8_is_ascii(struct slice text);
