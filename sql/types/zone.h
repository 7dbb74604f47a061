/* zone.h: time zones: the offset from UTC that clocks on the wall have at a moment.
 *
 * Promises: names, rules and transitions are those of the system's tz data
 *           (/usr/share/zoneinfo), as for PostgreSQL on Debian; POSIX forms such as "EST5EDT"
 *           and "<+02>-02" work without it. A local time that a change of the clocks leaves
 *           out, or has twice, means what it means in PostgreSQL.
 * Owns:     zones, until zones_close(): a zone never changes and never goes.
 * Thread:   any.
 * Fails:    STATUS_NOT_FOUND without a message when there is no such zone; 22023 for one that
 *           counts leap seconds; 54000 when a session asks for too many zones of its own
 *           making.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/vfs.h"

#define ZONE_NAME_MAX 64u /* with the zero at its end */
#define ZONE_OFFSET_MAX (168 * 3600)

struct zone;
struct zones;

struct zone_moment {
    int offset_seconds; /* east of Greenwich */
    bool is_daylight;
    const char *abbreviation; /* "CEST"; borrowed from the zone */
};

struct zones *zones_open(struct vfs *vfs, const char *directory);
/* For one session: it keeps the zones that are made up by POSIX forms, and asks `shared`, which
 * must outlive it, for those of the tz data. */
struct zones *zones_open_own(struct zones *shared);
void zones_close(struct zones *zones); /* NULL is fine */
/* By name without case; `zones` NULL: there is only UTC. */
MUST_CHECK enum status zones_find(struct zones *zones, const char *name,
                                  const struct zone **zone_out, struct diag *diag);
/* Visits each zone of the tz data that zones_find() accepts. */
typedef void zone_visit(void *arg, const struct zone *zone);
void zones_each(struct zones *zones, zone_visit *visit, void *arg);
/* Appends the name and the rules of a zone (docs/format/key_program.md). */
void zone_write(const struct zone *zone, struct buf *out);
/* Has the zones that were written one behind another, and UTC. It knows no tz data and no POSIX
 * forms, and its zones have no abbreviations. NULL: the bytes are damaged. */
struct zones *zones_open_written(struct slice written);
/* Does `zones` have each of the written zones, with the same rules? */
bool zones_agree(struct zones *zones, struct slice written);
/* The name of a zone of a fixed offset: "<+02>-02", which zones_find() knows. */
void zone_name_of_offset(int offset_seconds, char out[ZONE_NAME_MAX]);
/* As it is written in the tz data: "Europe/Berlin". */
const char *zone_name(const struct zone *zone);
/* Is its offset 0 at all times? NULL is UTC. */
bool zone_is_utc(const struct zone *zone);

/* Timestamps count microseconds since 2000-01-01; infinite ones stay as they are. `zone` NULL:
 * UTC. */
struct zone_moment zone_at(const struct zone *zone, int64_t timestamp);
int64_t zone_to_local(const struct zone *zone, int64_t timestamp);
int64_t zone_from_local(const struct zone *zone, int64_t local);
/* The offsets that zone_from_local() uses for local times around a finite moment. They differ
 * only within a few days of a change of the clocks. */
struct zone_offsets {
    int least_seconds, greatest_seconds;
};
struct zone_offsets zone_offsets_near(const struct zone *zone, int64_t timestamp);

bool zone_is_fixed(const struct zone *zone); /* it has had one offset only */

/* What a text means by a zone: the zone's time, moved by an offset (wall_clock.c). */
struct wall_clock {
    const struct zone *zone;
    int64_t offset_us; /* east */
    bool is_standard;  /* the zone's summer time does not count: MSK */
};
/* By an abbreviation such as "PST", without case; false: it is none. */
bool wall_clock_find(struct zones *zones, const char *abbreviation, struct wall_clock *out);
const char *
wall_clock_abbreviation(size_t no); /* in lower case, sorted; NULL behind the last */
/* Does the abbreviation, whose clock this is, stand for summer time at that moment? */
bool wall_clock_is_daylight(const char *abbreviation, const struct wall_clock *clock,
                            int64_t timestamp);
/* Microseconds east at a finite moment, or when the clock shows `local`. */
int64_t wall_clock_offset(const struct wall_clock *clock, int64_t timestamp);
int64_t wall_clock_offset_showing(const struct wall_clock *clock, int64_t local);
