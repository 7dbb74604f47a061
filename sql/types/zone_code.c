/* zone_code.c: the rules of a zone as bytes (docs/format/key_program.md).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/zone_internal.h"

#include <stdio.h>

enum { RULE_NONE, RULE_STANDARD, RULE_DAYLIGHT };

#define KINDS_MAX 256U /* a transition names its kind in one byte */
#define TRANSITION_BYTES 9U

/* ---- writing ---- */
static void
write_day(const struct zone_day *day, struct buf *out)
{
    buf_u8(out, (uint8_t)day->form);
    buf_u8(out, (uint8_t)day->month);
    buf_u8(out, (uint8_t)day->week);
    buf_u16(out, (uint16_t)day->day);
    buf_u32(out, (uint32_t)day->seconds);
}

static void
write_rules(const struct zone *zone, struct buf *out)
{
    const struct zone_rule *rule = &zone->rule;
    unsigned kind_count = MIN(zone->kind_count, KINDS_MAX);
    buf_u16(out, (uint16_t)kind_count);
    for (unsigned i = 0; i < kind_count; i++) {
        buf_u32(out, (uint32_t)zone->kinds[i].offset);
        buf_u8(out, zone->kinds[i].is_daylight);
    }
    buf_u32(out, zone->transition_count);
    for (unsigned i = 0; i < zone->transition_count; i++) {
        buf_u64(out, (uint64_t)zone->transitions[i]);
        buf_u8(out, zone->kinds_after[i]);
    }
    buf_u8(out, !zone->has_rule      ? RULE_NONE
                : rule->has_daylight ? RULE_DAYLIGHT
                                     : RULE_STANDARD);
    if (zone->has_rule) {
        buf_u32(out, (uint32_t)rule->standard.offset);
    }
    if (zone->has_rule && rule->has_daylight) {
        buf_u32(out, (uint32_t)rule->daylight.offset);
        write_day(&rule->start, out);
        write_day(&rule->end, out);
    }
}

void
zone_write(const struct zone *zone, struct buf *out)
{
    struct buf rules = BUF_EMPTY;
    write_rules(zone, &rules);
    buf_bytes(out, slice_from_text(zone->name));
    buf_bytes(out, buf_slice(&rules));
    buf_deinit(&rules);
}

bool
zones_agree(struct zones *zones, struct slice written)
{
    struct buf here = BUF_EMPTY;
    bool agree = true;
    for (struct reader in = reader_make(written); agree && !reader_done(&in);) {
        struct slice name = read_bytes(&in), rules = read_bytes(&in);
        char text[ZONE_NAME_MAX];
        const struct zone *zone = NULL;
        agree = !in.failed && name.size < sizeof(text);
        if (agree) {
            snprintf(text, sizeof(text), "%.*s", (int)name.size, (const char *)name.data);
            agree =
                zones_find(zones, text, &zone, &(struct diag){0}) == STATUS_OK && zone != NULL;
        }
        if (agree) {
            buf_clear(&here);
            write_rules(zone, &here);
            agree = slice_equal(buf_slice(&here), rules);
        }
    }
    buf_deinit(&here);
    return agree;
}

/* ---- reading ---- */
/* A daylight offset that a POSIX form leaves out is an hour more than the standard one. */
static int32_t
read_seconds(struct reader *in)
{
    int32_t seconds = (int32_t)read_u32(in);
    in->failed |= seconds > ZONE_OFFSET_MAX + 3600 || seconds < -ZONE_OFFSET_MAX;
    return seconds;
}

static void
read_day(struct reader *in, struct zone_day *day)
{
    unsigned form = read_u8(in);
    day->form = form;
    day->month = read_u8(in);
    day->week = read_u8(in);
    day->day = read_u16(in);
    day->seconds = read_seconds(in);
    bool is_sound = form == ZONE_DAY_OF_WEEK
                        ? day->month >= 1 && day->month <= 12 && day->week >= 1 &&
                              day->week <= 5 && day->day <= 6
                        : form <= ZONE_DAY_OF_YEAR && day->day <= 365;
    in->failed |= !is_sound;
}

static void
read_rule(struct reader *in, struct zone *zone)
{
    struct zone_rule *rule = &zone->rule;
    unsigned form = read_u8(in);
    in->failed |= form > RULE_DAYLIGHT;
    zone->has_rule = form != RULE_NONE;
    rule->has_daylight = form == RULE_DAYLIGHT;
    if (zone->has_rule) {
        rule->standard = (struct zone_kind){read_seconds(in), false, ""};
    }
    if (rule->has_daylight) {
        rule->daylight = (struct zone_kind){read_seconds(in), true, ""};
        read_day(in, &rule->start);
        read_day(in, &rule->end);
    }
}

static bool
read_transitions(struct reader *in, struct arena *arena, struct zone *zone)
{
    uint32_t count = read_u32(in);
    if (count > reader_left(in) / TRANSITION_BYTES) {
        return false;
    }
    int64_t *transitions = arena_array(arena, int64_t, count + 1U);
    uint8_t *kinds_after = arena_array(arena, uint8_t, count + 1U);
    for (uint32_t i = 0; i < count; i++) {
        transitions[i] = (int64_t)read_u64(in);
        kinds_after[i] = read_u8(in);
        if (kinds_after[i] >= zone->kind_count ||
            (i > 0 && transitions[i] <= transitions[i - 1])) {
            return false;
        }
    }
    zone->transition_count = count;
    zone->transitions = transitions;
    zone->kinds_after = kinds_after;
    return true;
}

bool
zone__read_written(struct reader *in, struct arena *arena, struct zone *zone)
{
    struct slice name = read_bytes(in);
    struct reader rules = reader_make(read_bytes(in));
    *zone = (struct zone){.kind_count = read_u16(&rules)};
    if (in->failed || zone->kind_count > KINDS_MAX) {
        return false;
    }
    zone->name = arena_strndup(arena, name.data, name.size);
    struct zone_kind *kinds = arena_array(arena, struct zone_kind, zone->kind_count + 1U);
    zone->kinds = kinds;
    for (unsigned i = 0; i < zone->kind_count; i++) {
        kinds[i].offset = read_seconds(&rules);
        kinds[i].is_daylight = read_u8(&rules) != 0;
        kinds[i].abbreviation = "";
    }
    if (!read_transitions(&rules, arena, zone)) {
        return false;
    }
    read_rule(&rules, zone);
    return reader_done(&rules) && (zone->kind_count > 0 || zone->has_rule);
}
