/* tally.c: see tally.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/tally.h"

#include <stdlib.h>

#define CAPACITY_MIN 16U

/* ---- sets ---- */

/* Texts are plain malloc()'s: they outlive the client whose statement brought them. */
static void
replace_text(struct tally_set *set, const char **text_io, const char *text)
{
    set->text_bytes -= *text_io == NULL ? 0 : strlen(*text_io);
    free((char *)(uintptr_t)*text_io);
    *text_io = NULL;
    if (text != NULL) {
        *text_io = strndup(text, TALLY_TEXT_BYTES_MAX);
        ASSERT(*text_io != NULL);
        set->text_bytes += strlen(*text_io);
    }
}

void
tally_set_clear(struct tally_set *set)
{
    for (unsigned i = 0; i < set->count; i++) {
        replace_text(set, &set->items[i].label, NULL);
        replace_text(set, &set->items[i].detail, NULL);
    }
    free(set->items);
    free(set->places);
    *set = (struct tally_set){.layout = set->layout, .clock = set->clock};
}

/* The place that has the key, or the free one where it belongs. */
static unsigned *
find_place(const struct tally_set *set, uint64_t key)
{
    size_t mask = 2 * (size_t)set->capacity - 1, at = hash_word(key) & mask;
    while (set->places[at] != 0 && set->items[set->places[at] - 1].key != key) {
        at = (at + 1) & mask;
    }
    return &set->places[at];
}

void
tally_set_reserve(struct tally_set *set, unsigned count)
{
    if (count <= set->capacity) {
        return;
    }
    while (set->capacity < count) {
        set->capacity = MAX(2 * set->capacity, CAPACITY_MIN);
    }
    set->items = realloc(set->items, set->capacity * sizeof(set->items[0]));
    free(set->places);
    set->places = calloc(2 * (size_t)set->capacity, sizeof(set->places[0]));
    ASSERT(set->items != NULL && set->places != NULL);
    for (unsigned i = 0; i < set->count; i++) {
        *find_place(set, set->items[i].key) = i + 1;
    }
}

const struct tally *
tally_set_get(const struct tally_set *set, uint64_t key)
{
    static const struct tally nothing;
    unsigned place = set->count == 0 ? 0 : *find_place(set, key);
    return place == 0 ? &nothing : &set->items[place - 1];
}

static struct tally *
find_or_add(struct tally_set *set, uint64_t key)
{
    ASSERT(key != 0);
    tally_set_reserve(set, set->count + 1);
    unsigned *place = find_place(set, key);
    if (*place == 0) {
        set->items[set->count] = (struct tally){.key = key};
        *place = ++set->count;
    }
    return &set->items[*place - 1];
}

static int64_t
now_us(const struct tally_set *set)
{
    return clock_wall_us(set->clock) - set->layout->time_origin_us;
}

static uint64_t
merged(const struct tally_set *set, unsigned rule, uint64_t a, uint64_t b)
{
    if (a == 0 || b == 0) {
        return a | b;
    }
    if ((rule & TALLY_TIME) != 0 && set->clock != NULL) {
        return wall_time_replaces((int64_t)b, (int64_t)a, now_us(set)) ? b : a;
    }
    switch (rule & ~(unsigned)(TALLY_LOCAL | TALLY_TIME)) {
    case TALLY_MAX:
        return MAX(a, b);
    case TALLY_MIN:
        return MIN(a, b);
    case TALLY_REAL_SUM:
        return tally_of_real(tally_real(a) + tally_real(b));
    default:
        return a + b;
    }
}

void
tally_set_add(struct tally_set *set, uint64_t key, unsigned counter, uint64_t amount)
{
    find_or_add(set, key)->values[counter] += amount;
}

void
tally_set_merge(struct tally_set *set, const struct tally *tally)
{
    struct tally *own = find_or_add(set, tally->key);
    for (unsigned i = 0; i < TALLY_COUNTERS_MAX; i++) {
        own->values[i] = merged(set, set->layout->rules[i], own->values[i], tally->values[i]);
    }
    if (own->label == NULL) {
        replace_text(set, &own->label, tally->label);
    }
    if (tally->detail_rank > own->detail_rank) {
        own->detail_rank = tally->detail_rank;
        replace_text(set, &own->detail, tally->detail);
    }
}

void
tally_set_merge_foreign(struct tally_set *set, const struct tally *tally)
{
    struct tally shared = *tally;
    for (unsigned i = 0; i < TALLY_COUNTERS_MAX; i++) {
        if ((set->layout->rules[i] & TALLY_LOCAL) != 0) {
            shared.values[i] = 0;
        }
    }
    tally_set_merge(set, &shared);
}

void
tally_set_hide_future(struct tally_set *set)
{
    int64_t time_us = now_us(set);
    for (unsigned i = 0; i < TALLY_COUNTERS_MAX; i++) {
        for (unsigned k = 0; (set->layout->rules[i] & TALLY_TIME) != 0 && k < set->count; k++) {
            uint64_t *value = &set->items[k].values[i];
            *value = wall_time_is_future((int64_t)*value, time_us) ? 0 : *value;
        }
    }
}

/* ---- bytes ---- */

static void
encode_text(const char *text, struct buf *out)
{
    buf_append_text(out, text == NULL ? "" : text);
    buf_u8(out, 0);
}

void
tally_encode(const struct tally *tally, struct buf *out)
{
    unsigned count = TALLY_COUNTERS_MAX;
    while (count > 0 && tally->values[count - 1] == 0) {
        count--;
    }
    buf_varint(out, tally->key);
    buf_u8(out, (uint8_t)count);
    for (unsigned i = 0; i < count; i++) {
        buf_varint(out, tally->values[i]);
    }
    buf_varint(out, tally->detail_rank);
    encode_text(tally->label, out);
    encode_text(tally->detail, out);
}

static const char *
decode_text(struct reader *in)
{
    const char *text = read_cstring(in);
    return text == NULL || text[0] == '\0' ? NULL : text;
}

bool
tally_decode(struct reader *in, struct tally *tally_out)
{
    *tally_out = (struct tally){.key = read_varint(in)};
    unsigned count = read_u8(in);
    for (unsigned i = 0; i < count; i++) {
        uint64_t value = read_varint(in);
        if (i < TALLY_COUNTERS_MAX) {
            tally_out->values[i] = value;
        }
    }
    tally_out->detail_rank = read_varint(in);
    tally_out->label = decode_text(in);
    tally_out->detail = decode_text(in);
    return !in->failed && tally_out->key != 0;
}
