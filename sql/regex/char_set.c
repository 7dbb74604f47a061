/* char_set.c: sets of characters, and the columns into which they divide the alphabet.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/regex/pattern_internal.h"

#include <stdlib.h>

#define RECENT_COUNT 256U
#define WIDE_COLUMNS_SPARE 4U

static void
add_codes(struct set_builder *builder, uint32_t first, uint32_t last)
{
    for (; first <= last && first < ASCII_END; first++) {
        builder->set.ascii[first / 64] |= (uint64_t)1 << first % 64;
    }
    if (first <= last) {
        buf_append(&builder->ranges, &(struct code_range){first, last},
                   sizeof(struct code_range));
    }
}

/* As in PostgreSQL, a title-case letter stands for its two other cases and not for itself. */
void
char_set__add(struct set_builder *builder, uint32_t code)
{
    bool folds = builder->caseless && is_classified(code, builder->ascii_only);
    uint32_t lower = folds ? unicode_lower(code) : code;
    uint32_t upper = folds ? unicode_upper(code) : code;
    add_codes(builder, lower, lower);
    add_codes(builder, upper, upper);
}

static void
add_other_case(void *builder, uint32_t code)
{
    add_codes(builder, code, code);
}

void
char_set__add_range(struct set_builder *builder, uint32_t first, uint32_t last)
{
    add_codes(builder, first, last);
    if (builder->caseless) {
        unicode_each_other_case(first, builder->ascii_only ? MIN(last, ASCII_END - 1) : last,
                                add_other_case, builder);
    }
}

void
char_set__add_class(struct set_builder *builder, enum unicode_class class, bool is_other)
{
    if (builder->caseless && (class == UNICODE_LOWER || class == UNICODE_UPPER)) {
        class = UNICODE_ALPHA;
    }
    for (uint32_t code = 0; code < ASCII_END; code++) {
        if (unicode_is(class, code) != is_other) {
            add_codes(builder, code, code);
        }
    }
    if (builder->ascii_only && class != UNICODE_CNTRL) { /* that class is fixed */
        class = UNICODE_ASCII;
    }
    *(is_other ? &builder->set.other_classes : &builder->set.classes) |= 1U << class;
}

static int
compare_ranges(const void *a, const void *b)
{
    uint32_t x = ((const struct code_range *)a)->first,
             y = ((const struct code_range *)b)->first;
    return (x > y) - (x < y);
}

static void
keep_ranges(struct arena *arena, struct buf *list, struct char_set *set)
{
    struct code_range *all = (struct code_range *)(void *)list->data;
    size_t count = list->size / sizeof(*all), kept = 0;
    qsort(all, count, sizeof(*all), compare_ranges);
    for (size_t i = 1; i < count; i++) {
        if (all[i].first <= all[kept].last) {
            all[kept].last = MAX(all[kept].last, all[i].last);
        } else {
            all[++kept] = all[i];
        }
    }
    struct code_range *copy = arena_array(arena, struct code_range, kept + 1);
    memcpy(copy, all, (kept + 1) * sizeof(*all));
    set->ranges = copy;
    set->range_count = kept + 1;
}

const struct char_set *
char_set__finish(struct pattern *pattern, struct set_builder *builder, bool negated)
{
    struct char_set *set = arena_new(pattern->arena, struct char_set);
    *set = builder->set;
    if (builder->ranges.size > 0) {
        keep_ranges(pattern->arena, &builder->ranges, set);
    }
    set->negated = negated;
    set->ascii[0] ^= negated ? UINT64_MAX : 0;
    set->ascii[1] ^= negated ? UINT64_MAX : 0;
    set->next = pattern->sets;
    pattern->sets = set;
    builder->set = (struct char_set){0};
    buf_clear(&builder->ranges);
    return set;
}

static bool
lists_wide(const struct char_set *set, uint32_t code)
{
    size_t low = 0, high = set->range_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (set->ranges[middle].last < code) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low < set->range_count && set->ranges[low].first <= code) {
        return true;
    }
    for (unsigned class = 0; (set->classes | set->other_classes) >> class != 0; class ++) {
        bool as_member = (set->classes >> class & 1) != 0;
        bool as_other = (set->other_classes >> class & 1) != 0;
        if ((as_member || as_other) &&
            (unicode_is((enum unicode_class) class, code) ? as_member : as_other)) {
            return true;
        }
    }
    return false;
}

bool
char_set__has(const struct char_set *set, uint32_t code)
{
    return code < ASCII_END ? (set->ascii[code / 64] >> code % 64 & 1) != 0
                            : lists_wide(set, code) != set->negated;
}

/* ---- the alphabet ---- */

/* Splits each of the disjoint `columns` that the set has only in part. */
static unsigned
refine(uint64_t columns[ASCII_END][2], unsigned count, const uint64_t set[2])
{
    for (unsigned i = 0, before = count; i < before; i++) {
        uint64_t inside[2] = {columns[i][0] & set[0], columns[i][1] & set[1]};
        if ((inside[0] | inside[1]) != 0 && memcmp(inside, columns[i], sizeof(inside)) != 0) {
            columns[i][0] ^= inside[0];
            columns[i][1] ^= inside[1];
            memcpy(columns[count++], inside, sizeof(inside));
        }
    }
    return count;
}

static bool
is_wide(const struct char_set *set)
{
    return set->range_count > 0 || (set->classes | set->other_classes) != 0;
}

static void
add_constraint_sets(struct pattern *pattern)
{
    struct set_builder builder = {.ascii_only = pattern->ascii_only};
    char_set__add_class(&builder, UNICODE_WORD, false);
    UNUSED(char_set__finish(pattern, &builder, false));
    char_set__add(&builder, '\n');
    UNUSED(char_set__finish(pattern, &builder, false));
    buf_deinit(&builder.ranges);
}

void
char_set__make_alphabet(struct pattern *pattern)
{
    struct alphabet *alphabet = &pattern->alphabet;
    uint64_t columns[ASCII_END][2] = {{UINT64_MAX, UINT64_MAX}};
    unsigned count = 1;
    if (pattern->has_constraints) {
        add_constraint_sets(pattern);
    }
    for (const struct char_set *set = pattern->sets; set != NULL; set = set->next) {
        count = refine(columns, count, set->ascii);
        alphabet->wide_set_count += is_wide(set);
    }
    for (unsigned i = 0; i < 2 * count; i++) {
        for (uint64_t bits = columns[i / 2][i % 2]; bits != 0; bits &= bits - 1) {
            alphabet->ascii[i % 2 * 64 + (unsigned)__builtin_ctzll(bits)] =
                (uint8_t)(1 + i / 2);
        }
    }
    alphabet->count = alphabet->first_wide = 1 + count;
    if (alphabet->wide_set_count <= WIDE_SETS_MAX) {
        alphabet->count += alphabet->wide_set_count + WIDE_COLUMNS_SPARE;
    }
}

static void
begin_wide_columns(struct pattern *pattern)
{
    struct alphabet *alphabet = &pattern->alphabet;
    unsigned count = 0;
    alphabet->recent = arena_array(pattern->arena, uint32_t, RECENT_COUNT);
    alphabet->signatures =
        arena_array(pattern->arena, uint64_t, alphabet->count - alphabet->first_wide);
    alphabet->wide_sets =
        arena_array(pattern->arena, const struct char_set *, alphabet->wide_set_count + 1);
    for (const struct char_set *set = pattern->sets; set != NULL; set = set->next) {
        if (is_wide(set)) {
            alphabet->wide_sets[count++] = set;
        }
    }
}

unsigned
char_set__wide_column(struct pattern *pattern, uint32_t code)
{
    struct alphabet *alphabet = &pattern->alphabet;
    if (alphabet->count == alphabet->first_wide) {
        return NO_COLUMN;
    }
    if (alphabet->recent == NULL) {
        begin_wide_columns(pattern);
    }
    uint32_t *recent = &alphabet->recent[code % RECENT_COUNT];
    if (*recent >> 8 == code) {
        return *recent & 0xff;
    }
    uint64_t signature = 0;
    for (unsigned i = 0; i < alphabet->wide_set_count; i++) {
        signature = signature << 1 | lists_wide(alphabet->wide_sets[i], code);
    }
    unsigned no = 0;
    while (no < alphabet->wide_used && alphabet->signatures[no] != signature) {
        no++;
    }
    unsigned column = alphabet->first_wide + no;
    if (column == alphabet->count) {
        column = NO_COLUMN;
    } else if (no == alphabet->wide_used) {
        alphabet->signatures[alphabet->wide_used++] = signature;
    }
    *recent = code << 8 | column;
    return column;
}
