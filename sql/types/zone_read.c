/* zone_read.c: time zones from the files of the tz data, and from POSIX texts.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/zone_internal.h"

#include <string.h>

/* ---- POSIX texts ---- */
/* "CET" or "<+02>". As in PostgreSQL it may have any length, also none. */
static bool
read_abbreviation(const char **at, struct arena *arena, const char **out)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_/.";
    const bool is_quoted = **at == '<';
    const char *begin = *at + is_quoted;
    const size_t size = is_quoted ? strcspn(begin, ">") : strspn(begin, plain);
    if (is_quoted && begin[size] == 0) {
        return false;
    }
    *at = begin + size + is_quoted;
    *out = arena_strndup(arena, begin, size);
    return true;
}

static bool
read_count(const char **at, int max, int *out)
{
    *out = 0;
    const char *begin = *at;
    for (; **at >= '0' && **at <= '9'; (*at)++) {
        *out = *out * 10 + (**at - '0');
        if (*out > max) {
            return false;
        }
    }
    return *at > begin;
}

/* [+-]hh[:mm[:ss]] */
static bool
read_clock(const char **at, int32_t *seconds_out)
{
    int sign = **at == '-' ? -1 : 1, parts[3] = {0};
    *at += **at == '-' || **at == '+';
    if (!read_count(at, 167, &parts[0])) {
        return false;
    }
    for (unsigned i = 1; i < 3 && **at == ':'; i++) {
        (*at)++;
        if (!read_count(at, 59, &parts[i])) {
            return false;
        }
    }
    *seconds_out = sign * (parts[0] * 3600 + parts[1] * 60 + parts[2]);
    return true;
}

/* ,M3.5.0/2 or ,J60 or ,59 */
static bool
read_day(const char **at, struct zone_day *out)
{
    if (*(*at)++ != ',') {
        return false;
    }
    *out = (struct zone_day){.seconds = 2 * 3600};
    bool good;
    if (**at == 'M') {
        (*at)++;
        good = read_count(at, 12, &out->month) && out->month > 0 && *(*at)++ == '.' &&
               read_count(at, 5, &out->week) && out->week > 0 && *(*at)++ == '.' &&
               read_count(at, 6, &out->day);
    } else {
        out->form = **at == 'J' ? ZONE_DAY_JULIAN : ZONE_DAY_OF_YEAR;
        *at += **at == 'J';
        good =
            read_count(at, 365, &out->day) && (out->form == ZONE_DAY_OF_YEAR || out->day > 0);
    }
    if (good && **at == '/') {
        (*at)++;
        good = read_clock(at, &out->seconds);
    }
    return good;
}

bool
zone__read_rule(const char *text, struct arena *arena, struct zone_rule *out)
{
    static const char usual[] = ",M3.2.0,M11.1.0"; /* what PostgreSQL takes without a rule */
    const char *at = text;
    *out = (struct zone_rule){0};
    if (!read_abbreviation(&at, arena, &out->standard.abbreviation) ||
        !read_clock(&at, &out->standard.offset)) {
        return false;
    }
    out->standard.offset = -out->standard.offset; /* POSIX counts to the west */
    if (*at == 0) {
        return true;
    }
    out->has_daylight = out->daylight.is_daylight = true;
    if (!read_abbreviation(&at, arena, &out->daylight.abbreviation) ||
        out->daylight.abbreviation[0] == 0) {
        return false;
    }
    out->daylight.offset = out->standard.offset + 3600;
    if (*at != ',' && *at != 0) {
        if (!read_clock(&at, &out->daylight.offset)) {
            return false;
        }
        out->daylight.offset = -out->daylight.offset;
    }
    at = *at == 0 ? usual : at;
    return read_day(&at, &out->start) && read_day(&at, &out->end) && *at == 0;
}

/* ---- files ---- */
#define HEADER_BYTES 44u

struct counts { /* of a block, in the order of its header */
    uint32_t utc_marks, standard_marks, leaps, transitions, kinds, letters;
};

static uint64_t
big_endian(const uint8_t *at, unsigned size)
{
    uint64_t value = 0;
    for (unsigned i = 0; i < size; i++) {
        value = value << 8 | at[i];
    }
    return value;
}

/* A header, and the size of the block behind it, whose times have `time_bytes`. */
static bool
read_header(const uint8_t *data, size_t size, unsigned time_bytes, struct counts *counts,
            size_t *block_out)
{
    if (size < HEADER_BYTES || memcmp(data, "TZif", 4) != 0) {
        return false;
    }
    uint32_t numbers[6];
    for (unsigned i = 0; i < 6; i++) {
        numbers[i] = (uint32_t)big_endian(data + 20 + 4 * (size_t)i, 4);
        if (numbers[i] > 65536) {
            return false;
        }
    }
    *counts =
        (struct counts){numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5]};
    *block_out = counts->transitions * (time_bytes + 1U) + counts->kinds * 6U +
                 counts->letters + counts->leaps * (time_bytes + 4U) + counts->standard_marks +
                 counts->utc_marks;
    return *block_out <= size - HEADER_BYTES;
}

static bool
read_block(const uint8_t *at, const struct counts *counts, struct arena *arena,
           struct zone *zone)
{
    int64_t *transitions = arena_array(arena, int64_t, counts->transitions + 1U);
    uint8_t *kinds_after = arena_array(arena, uint8_t, counts->transitions + 1U);
    struct zone_kind *kinds = arena_array(arena, struct zone_kind, counts->kinds + 1U);
    for (uint32_t i = 0; i < counts->transitions; i++, at += 8) {
        transitions[i] = (int64_t)big_endian(at, 8);
        if (i > 0 && transitions[i] <= transitions[i - 1]) {
            return false;
        }
    }
    for (uint32_t i = 0; i < counts->transitions; i++) {
        kinds_after[i] = *at++;
        if (kinds_after[i] >= counts->kinds) {
            return false;
        }
    }
    const uint8_t *letters = at + counts->kinds * 6U;
    for (uint32_t i = 0; i < counts->kinds; i++, at += 6) {
        if (at[5] >= counts->letters) {
            return false;
        }
        const char *name = (const char *)letters + at[5];
        kinds[i] = (struct zone_kind){
            .offset = (int32_t)big_endian(at, 4),
            .is_daylight = at[4] != 0,
            .abbreviation = arena_strndup(arena, name, strnlen(name, counts->letters - at[5]))};
        if (kinds[i].offset > ZONE_OFFSET_MAX || kinds[i].offset < -ZONE_OFFSET_MAX) {
            return false;
        }
    }
    zone->transition_count = counts->transitions;
    zone->kind_count = counts->kinds;
    zone->transitions = transitions;
    zone->kinds_after = kinds_after;
    zone->kinds = kinds;
    return counts->kinds > 0;
}

enum status
zone__read_file(const uint8_t *data, size_t size, struct arena *arena, struct zone *zone)
{
    struct counts counts;
    size_t block = 0;
    /* The first block has times of 32 bits, for old programs. */
    if (!read_header(data, size, 4, &counts, &block) || data[4] < '2') {
        return STATUS_CORRUPT;
    }
    data += HEADER_BYTES + block;
    size -= HEADER_BYTES + block;
    if (!read_header(data, size, 8, &counts, &block)) {
        return STATUS_CORRUPT;
    }
    if (counts.leaps > 0) {
        return STATUS_INVALID;
    }
    if (!read_block(data + HEADER_BYTES, &counts, arena, zone)) {
        return STATUS_CORRUPT;
    }
    data += HEADER_BYTES + block;
    size -= HEADER_BYTES + block;
    const uint8_t *end = size > 1 && data[0] == '\n' ? memchr(data + 1, '\n', size - 1) : NULL;
    if (end == NULL) {
        return STATUS_CORRUPT;
    }
    const char *rule = arena_strndup(arena, data + 1, (size_t)(end - data) - 1);
    zone->has_rule = rule[0] != 0;
    return rule[0] == 0 || zone__read_rule(rule, arena, &zone->rule) ? STATUS_OK
                                                                     : STATUS_CORRUPT;
}
