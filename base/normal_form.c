/* normal_form.c: see normal_form.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/normal_form.h"
#include "base/unicode.h"

#include <stdlib.h>

struct mark {
    uint32_t code, combining_class;
};

struct decomposition {
    uint32_t code;
    uint16_t first_part;
    uint8_t part_count;
    bool is_compatibility;
};

struct composition {
    uint32_t first, second, composed;
};

#include "base/normal_form.def"

/* A Hangul syllable is computed from a leading consonant, a vowel and perhaps a final one. */
enum {
    SYLLABLE_FIRST = 0xac00,
    LEADING_FIRST = 0x1100,
    LEADING_COUNT = 19,
    VOWEL_FIRST = 0x1161,
    VOWEL_COUNT = 21,
    FINAL_NONE = 0x11a7,
    FINAL_COUNT = 28,
    SYLLABLE_COUNT = LEADING_COUNT * VOWEL_COUNT * FINAL_COUNT,
};

/* In the room, a character has its combining class in the highest byte. */
#define CLASS_SHIFT 24U
#define CODE_MASK 0xffffffU
#define PLAIN_END 0xa0U /* below it, no character decomposes or combines */

/* Every table begins its rows with a code point. */
static int
compare_code(const void *code, const void *row)
{
    const uint32_t a = *(const uint32_t *)code, b = *(const uint32_t *)row;
    return (a > b) - (a < b);
}

static int
compare_pair(const void *key, const void *row)
{
    const struct composition *a = key, *b = row;
    return a->first != b->first ? compare_code(&a->first, &b->first)
                                : compare_code(&a->second, &b->second);
}

static size_t
put(uint32_t code, uint32_t *room, size_t at)
{
    if (room != NULL) {
        const struct mark *mark = code < PLAIN_END ? NULL
                                                   : bsearch(&code, marks, ARRAY_SIZE(marks),
                                                             sizeof(*marks), compare_code);
        room[at] = mark == NULL ? code : code | mark->combining_class << CLASS_SHIFT;
    }
    return at + 1;
}

/* Returns the position behind the character's parts. With `room` NULL it only counts them. */
static size_t
decompose(uint32_t code, bool is_compatibility, uint32_t *room, size_t at)
{
    const uint32_t syllable = code - SYLLABLE_FIRST;
    if (syllable < SYLLABLE_COUNT) {
        at = put(LEADING_FIRST + syllable / (VOWEL_COUNT * FINAL_COUNT), room, at);
        at = put(VOWEL_FIRST + syllable / FINAL_COUNT % VOWEL_COUNT, room, at);
        return syllable % FINAL_COUNT == 0 ? at
                                           : put(FINAL_NONE + syllable % FINAL_COUNT, room, at);
    }
    const struct decomposition *found =
        code < PLAIN_END ? NULL
                         : bsearch(&code, decompositions, ARRAY_SIZE(decompositions),
                                   sizeof(*found), compare_code);
    if (found == NULL || (found->is_compatibility && !is_compatibility)) {
        return put(code, room, at);
    }
    for (unsigned i = 0; i < found->part_count; i++) {
        at = decompose(parts[found->first_part + i], is_compatibility, room, at);
    }
    return at;
}

static size_t
decompose_text(struct slice text, struct normal_form form, uint32_t *room)
{
    size_t count = 0;
    for (size_t at = 0; at < text.size; at += utf8_size(text.data[at])) {
        count = decompose(utf8_decode(text.data + at), form.is_compatibility, room, count);
    }
    return count;
}

size_t
normal_form_room(struct slice text, struct normal_form form)
{
    return 2 * decompose_text(text, form, NULL); /* the second half is for sorting */
}

/* A stable merge sort by combining class, so that a long row of marks costs little. */
static void
sort_marks(uint32_t *row, size_t count, uint32_t *spare)
{
    const size_t half = count / 2;
    if (half == 0) {
        return;
    }
    sort_marks(row, half, spare);
    sort_marks(row + half, count - half, spare);
    memcpy(spare, row, half * sizeof(*row));
    for (size_t left = 0, right = half, to = 0; left < half; to++) {
        const bool takes_right =
            right < count && row[right] >> CLASS_SHIFT < spare[left] >> CLASS_SHIFT;
        row[to] = takes_right ? row[right++] : spare[left++];
    }
}

/* 0: the two do not compose. */
static uint32_t
composite_of(uint32_t first, uint32_t second)
{
    if (first - LEADING_FIRST < LEADING_COUNT && second - VOWEL_FIRST < VOWEL_COUNT) {
        return SYLLABLE_FIRST +
               ((first - LEADING_FIRST) * VOWEL_COUNT + second - VOWEL_FIRST) * FINAL_COUNT;
    }
    if (first - SYLLABLE_FIRST < SYLLABLE_COUNT &&
        (first - SYLLABLE_FIRST) % FINAL_COUNT == 0 &&
        second - FINAL_NONE - 1 < FINAL_COUNT - 1) {
        return first + second - FINAL_NONE;
    }
    const struct composition *found =
        second < PLAIN_END ? NULL
                           : bsearch(&(struct composition){first, second, 0}, compositions,
                                     ARRAY_SIZE(compositions), sizeof(*found), compare_pair);
    return found == NULL ? 0 : found->composed;
}

/* A character joins the last one of class 0, unless one of its own class lies between them. */
static size_t
compose(uint32_t *room, size_t count)
{
    size_t kept = 0, starter = SIZE_MAX;
    for (size_t i = 0; i < count; i++) {
        const uint32_t own_class = room[i] >> CLASS_SHIFT;
        const bool reaches = starter != SIZE_MAX &&
                             (starter == kept - 1 || room[kept - 1] >> CLASS_SHIFT < own_class);
        const uint32_t composite =
            reaches ? composite_of(room[starter], room[i] & CODE_MASK) : 0;
        if (composite != 0) {
            room[starter] = composite;
        } else {
            starter = own_class == 0 ? kept : starter;
            room[kept++] = room[i];
        }
    }
    return kept;
}

struct slice
normal_form_of(struct slice text, struct normal_form form, uint32_t *room)
{
    size_t count = decompose_text(text, form, room), size = 0;
    for (size_t first = 0, end; first < count; first = end + 1) {
        for (end = first; end < count && room[end] >> CLASS_SHIFT != 0;) {
            end++;
        }
        sort_marks(room + first, end - first, room + count);
    }
    count = form.is_composed ? compose(room, count) : count;
    uint8_t *bytes = (uint8_t *)room; /* no character is longer than its place in the room */
    for (size_t i = 0; i < count; i++) {
        size += utf8_encode(room[i] & CODE_MASK, bytes + size);
    }
    return slice_make(bytes, size);
}
