/* zone.c: see zone.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/lock.h"
#include "sql/types/datetime.h"
#include "sql/types/zone_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define ZONES_MAX 4096u /* the tz data has 600 */
#define BUCKET_COUNT 64u
#define FILE_BYTES_MAX ((size_t)1 << 20)
#define DAY_S INT64_C(86400)
#define EPOCH_S (EPOCH_DAYS * DAY_S)
#define NO_BOUNDARY INT64_MAX

struct zones {
    struct vfs *vfs; /* NULL: there are only the written zones */
    const char *directory;
    struct zones *shared; /* has the zones of files; NULL: these have them */
    struct mutex mu;      /* rank LEAF; below it: the rest */
    struct arena arena;
    struct zone *buckets[BUCKET_COUNT];
    unsigned count;
};

/* ---- offsets ---- */
static int64_t
seconds_of(int64_t timestamp)
{
    int64_t seconds = timestamp / SECOND_US;
    return seconds - (timestamp % SECOND_US < 0) + EPOCH_S;
}

/* Seconds since 1970 of a local midnight. */
static int64_t
midnight(int64_t year, int month, int day)
{
    return (int64_t)date_from_calendar((int)year, month, day) * DAY_S + EPOCH_S;
}

/* The moment of a change in a year; `offset` is that of the clock before it. */
static int64_t
change_of(const struct zone_day *day, int year, int32_t offset)
{
    int64_t at;
    bool is_leap = days_in_month(year, 2) == 29;
    if (day->form == ZONE_DAY_OF_WEEK) {
        int64_t first = midnight(year, day->month, 1);
        int weekday = (int)((first / DAY_S % 7 + 7 + 4) % 7); /* 1970-01-01 was a Thursday */
        int no = 1 + (day->day - weekday + 7) % 7 + (day->week - 1) * 7;
        while (no > days_in_month(year, day->month)) { /* week 5 is the last one */
            no -= 7;
        }
        at = first + (no - 1) * DAY_S;
    } else if (day->form == ZONE_DAY_JULIAN) { /* 29 February is not counted */
        at = midnight(year, 1, 1) + (day->day - 1 + (is_leap && day->day >= 60)) * DAY_S;
    } else {
        at = midnight(year, 1, 1) + day->day * DAY_S;
    }
    return at + day->seconds - offset;
}

struct change {
    int64_t at;
    const struct zone_kind *before, *after;
};

/* The first change after `seconds` by the yearly rule, and the clocks around it. */
static struct change
next_by_rule(const struct zone_rule *rule, int64_t seconds)
{
    struct change next = {NO_BOUNDARY, &rule->standard, &rule->standard};
    if (!rule->has_daylight) {
        return next;
    }
    struct calendar at;
    timestamp_to_calendar((seconds - EPOCH_S) * SECOND_US, &at);
    for (int year = at.year - 1; year <= at.year + 1; year++) {
        const struct change changes[] = {{change_of(&rule->start, year, rule->standard.offset),
                                          &rule->standard, &rule->daylight},
                                         {change_of(&rule->end, year, rule->daylight.offset),
                                          &rule->daylight, &rule->standard}};
        for (unsigned i = 0; i < ARRAY_SIZE(changes); i++) {
            if (changes[i].at > seconds && changes[i].at < next.at) {
                next = changes[i];
            }
        }
    }
    return next;
}

/* The first transition after `seconds`; transition_count: none. */
static unsigned
find_transition(const struct zone *zone, int64_t seconds)
{
    unsigned low = 0, high = zone->transition_count;
    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        if (zone->transitions[middle] > seconds) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

static struct change
next_change(const struct zone *zone, int64_t seconds)
{
    unsigned next = find_transition(zone, seconds);
    if (next == zone->transition_count && zone->has_rule) {
        return next_by_rule(&zone->rule, seconds);
    }
    const struct zone_kind *before =
        next == 0 ? &zone->kinds[0] : &zone->kinds[zone->kinds_after[next - 1]];
    return next == zone->transition_count
               ? (struct change){NO_BOUNDARY, before, before}
               : (struct change){zone->transitions[next], before,
                                 &zone->kinds[zone->kinds_after[next]]};
}

struct zone_moment
zone_at(const struct zone *zone, int64_t timestamp)
{
    if (zone == NULL) {
        return (struct zone_moment){.abbreviation = "UTC"};
    }
    const struct zone_kind *kind = next_change(zone, seconds_of(timestamp)).before;
    return (struct zone_moment){kind->offset, kind->is_daylight, kind->abbreviation};
}

int64_t
zone_to_local(const struct zone *zone, int64_t timestamp)
{
    return zone == NULL || !timestamp_is_finite(timestamp)
               ? timestamp
               : timestamp + zone_at(zone, timestamp).offset_seconds * SECOND_US;
}

int64_t
zone_from_local(const struct zone *zone, int64_t local)
{
    if (zone == NULL || !timestamp_is_finite(local)) {
        return local;
    }
    /* As PostgreSQL: the change that comes next to the day before decides. Where the local
     * time is left out (clocks go forward), the clock before the change is taken; where it
     * comes twice, the one after it. */
    int64_t seconds = seconds_of(local);
    struct change change = next_change(zone, seconds - DAY_S);
    int64_t by_before = seconds - change.before->offset;
    int64_t by_after = seconds - change.after->offset;
    bool is_before = by_before < change.at && by_after < change.at;
    bool is_after = by_before > change.at && by_after >= change.at;
    if (!is_before && !is_after) {
        is_before = by_before > by_after;
    }
    return local - (is_before ? change.before : change.after)->offset * SECOND_US;
}

/* With offsets up to `offset_max`, only local times that near to the moment can mean it, and
 * zone_from_local() looks from these a day back and one offset ahead. */
static struct zone_offsets
offsets_in_reach(const struct zone *zone, int64_t seconds, int64_t offset_max)
{
    int64_t reach = 2 * offset_max + DAY_S;
    int64_t end = MIN(seconds + reach, seconds_of(TIMESTAMP_END) + (int64_t)ZONE_OFFSET_MAX);
    struct change change = next_change(zone, seconds - reach);
    struct zone_offsets found = {change.before->offset, change.before->offset};
    for (; change.at <= end; change = next_change(zone, change.at)) {
        found.least_seconds = MIN(found.least_seconds, change.after->offset);
        found.greatest_seconds = MAX(found.greatest_seconds, change.after->offset);
    }
    return found;
}

struct zone_offsets
zone_offsets_near(const struct zone *zone, int64_t timestamp)
{
    if (zone == NULL) {
        return (struct zone_offsets){0};
    }
    int64_t seconds = seconds_of(timestamp);
    struct zone_offsets wide =
        offsets_in_reach(zone, seconds, (int64_t)ZONE_OFFSET_MAX + DAY_S);
    return offsets_in_reach(zone, seconds, MAX(-wide.least_seconds, wide.greatest_seconds));
}

/* ---- names ---- */
const char *
zone_name(const struct zone *zone)
{
    return zone == NULL ? "UTC" : zone->name;
}

void
zone_name_of_offset(int offset_seconds, char out[ZONE_NAME_MAX])
{
    int size = abs(offset_seconds);
    char text[16];
    int used = snprintf(text, sizeof(text), "%02d", size / 3600 % 1000);
    if (size % 3600 != 0) {
        used += snprintf(text + used, sizeof(text) - (size_t)used, ":%02d", size / 60 % 60);
    }
    if (size % 60 != 0) {
        snprintf(text + used, sizeof(text) - (size_t)used, ":%02d", size % 60);
    }
    bool is_west = offset_seconds < 0;
    snprintf(out, ZONE_NAME_MAX, "<%c%s>%c%s", is_west ? '-' : '+', text, is_west ? '+' : '-',
             text);
}

struct spelling { /* of a part of a path, without case */
    const char *wanted;
    char found[ZONE_NAME_MAX];
};

/* vfs_name_fn */
static void
match_name(void *arg, const char *name)
{
    struct spelling *spelling = arg;
    if (strcasecmp(name, spelling->wanted) == 0) {
        snprintf(spelling->found, sizeof(spelling->found), "%s", name);
    }
}

/* The path below the directory as it is spelled there. */
static bool
find_path(const struct zones *zones, const char *name, char out[ZONE_NAME_MAX])
{
    char path[512], part[ZONE_NAME_MAX];
    size_t used = 0;
    struct diag ignored = {0};
    for (const char *at = name; *at != 0;) {
        size_t size = strcspn(at, "/");
        snprintf(part, sizeof(part), "%.*s", (int)size, at);
        struct spelling spelling = {.wanted = part};
        snprintf(path, sizeof(path), "%s/%.*s", zones->directory, (int)used, out);
        if (size == 0 || part[0] == '.' ||
            vfs_list(zones->vfs, path, match_name, &spelling, &ignored) != STATUS_OK ||
            spelling.found[0] == 0) {
            return false;
        }
        at += size;
        used += (size_t)snprintf(out + used, ZONE_NAME_MAX - used, "%s%s", spelling.found,
                                 *at == '/' ? "/" : "");
        at += *at == '/';
    }
    return used > 0 && out[used - 1] != '/';
}

static enum status
load_file(const struct zones *zones, const char *name, struct arena *arena, struct zone *zone)
{
    char path[512];
    struct diag ignored = {0};
    struct vfs_file *file = NULL;
    uint64_t size = 0;
    snprintf(path, sizeof(path), "%s/%s", zones->directory, name);
    if (vfs_open(zones->vfs, path, VFS_READ, &file, &ignored) != STATUS_OK) {
        return STATUS_NOT_FOUND;
    }
    enum status status = vfs_size(file, &size, &ignored);
    uint8_t *data = status == STATUS_OK && size <= FILE_BYTES_MAX ? malloc(size + 1) : NULL;
    if (data == NULL || vfs_read(file, 0, data, size, &ignored) != STATUS_OK) {
        status = STATUS_NOT_FOUND;
    } else {
        status = zone__read_file(data, size, arena, zone);
    }
    free(data);
    vfs_close(file);
    return status;
}

/* Fills a zone that lies in the arena of `zones`. */
typedef enum status (*load_fn)(struct zones *zones, const char *name, struct zone *zone,
                               struct diag *diag);

static enum status
load_by_file(struct zones *zones, const char *name, struct zone *zone, struct diag *diag)
{
    char found[ZONE_NAME_MAX] = "";
    enum status status = find_path(zones, name, found)
                             ? load_file(zones, found, &zones->arena, zone)
                             : STATUS_NOT_FOUND;
    if (status == STATUS_INVALID) {
        diag_fail(diag, status, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "time zone \"%s\" appears to use leap seconds", name);
        diag_detail(diag, "PostgreSQL does not support leap seconds.");
        return status;
    }
    zone->name = arena_strdup(&zones->arena, found);
    return status == STATUS_OK ? status : STATUS_NOT_FOUND;
}

static enum status
load_by_rule(struct zones *zones, const char *name, struct zone *zone, struct diag *diag)
{
    UNUSED(diag);
    char *upper = arena_strdup(&zones->arena, name);
    for (char *at = upper; *at != 0; at++) {
        *at = *at >= 'a' && *at <= 'z' ? (char)(*at - 32) : *at;
    }
    zone->name = upper;
    zone->has_rule = zone__read_rule(upper, &zones->arena, &zone->rule);
    return zone->has_rule ? STATUS_OK : STATUS_NOT_FOUND;
}

/* The same for names that differ in case. */
static unsigned
bucket_of(const char *name)
{
    unsigned hash = 0;
    for (; *name != 0; name++) {
        hash = hash * 31 + ((uint8_t)*name | 0x20U);
    }
    return hash % BUCKET_COUNT;
}

static struct zone *
find_loaded(const struct zones *zones, const char *name)
{
    struct zone *zone = zones->buckets[bucket_of(name)];
    while (zone != NULL && strcasecmp(zone->name, name) != 0) {
        zone = zone->next;
    }
    return zone;
}

static void
add_loaded(struct zones *zones, struct zone *zone)
{
    zone->next = zones->buckets[bucket_of(zone->name)];
    zones->buckets[bucket_of(zone->name)] = zone;
    zones->count++;
}

static enum status
find_or_load(struct zones *zones, const char *name, load_fn load, const struct zone **zone_out,
             struct diag *diag)
{
    mutex_lock(&zones->mu);
    struct zone *zone = find_loaded(zones, name);
    enum status status = STATUS_OK;
    if (zone == NULL && zones->count == ZONES_MAX) {
        status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                           "too many time zones are in use");
    } else if (zone == NULL) {
        struct arena_mark mark = arena_mark(&zones->arena);
        zone = arena_new(&zones->arena, struct zone);
        status = load(zones, name, zone, diag);
        if (status != STATUS_OK) {
            arena_rewind(&zones->arena, mark);
        } else {
            add_loaded(zones, zone);
        }
    }
    mutex_unlock(&zones->mu);
    *zone_out = status == STATUS_OK ? zone : NULL;
    return status;
}

enum status
zones_find(struct zones *zones, const char *name, const struct zone **zone_out,
           struct diag *diag)
{
    *zone_out = NULL;
    if (strcasecmp(name, "UTC") == 0) {
        return STATUS_OK;
    }
    if (zones == NULL || strlen(name) >= ZONE_NAME_MAX) {
        return STATUS_NOT_FOUND;
    }
    mutex_lock(&zones->mu);
    *zone_out = find_loaded(zones, name);
    mutex_unlock(&zones->mu);
    if (*zone_out != NULL || zones->vfs == NULL) {
        return *zone_out != NULL ? STATUS_OK : STATUS_NOT_FOUND;
    }
    enum status status = find_or_load(zones->shared != NULL ? zones->shared : zones, name,
                                      load_by_file, zone_out, diag);
    return status == STATUS_NOT_FOUND ? find_or_load(zones, name, load_by_rule, zone_out, diag)
                                      : status;
}

struct zone_walk {
    struct zones *zones;
    zone_visit *visit;
    void *arg;
};

/* vfs_name_fn */
static void
collect_name(void *names, const char *name)
{
    if (name[0] != '.') {
        buf_append(names, name, strlen(name) + 1);
    }
}

/* `name` is a zone or a folder of zones. The bound on names also ends a cycle of links. */
static void
walk_zones(const struct zone_walk *walk, const char *name)
{
    char path[512];
    struct buf names = BUF_EMPTY;
    const struct zone *zone;
    snprintf(path, sizeof(path), "%s/%s", walk->zones->directory, name);
    if (vfs_list(walk->zones->vfs, path, collect_name, &names, NULL) != STATUS_OK &&
        find_or_load(walk->zones, name, load_by_file, &zone, &(struct diag){0}) == STATUS_OK) {
        walk->visit(walk->arg, zone);
    }
    for (size_t at = 0; at < names.size; at += strlen((char *)names.data + at) + 1) {
        int size = snprintf(path, sizeof(path), "%s%s%s", name, *name == 0 ? "" : "/",
                            (char *)names.data + at);
        if (size < (int)ZONE_NAME_MAX &&
            strcmp(path, "right") != 0) { /* those count leap seconds */
            walk_zones(walk, path);
        }
    }
    buf_deinit(&names);
}

void
zones_each(struct zones *zones, zone_visit *visit, void *arg)
{
    if (zones != NULL) {
        walk_zones(
            &(struct zone_walk){zones->shared != NULL ? zones->shared : zones, visit, arg}, "");
    }
}

struct zones *
zones_open(struct vfs *vfs, const char *directory)
{
    struct zones *zones = calloc(1, sizeof(*zones));
    ASSERT(zones != NULL);
    zones->vfs = vfs;
    zones->directory = directory;
    mutex_init(&zones->mu, LOCK_RANK_LEAF);
    arena_init(&zones->arena);
    return zones;
}

struct zones *
zones_open_own(struct zones *shared)
{
    struct zones *zones = zones_open(shared->vfs, shared->directory);
    zones->shared = shared;
    return zones;
}

struct zones *
zones_open_written(struct slice written)
{
    struct zones *zones = zones_open(NULL, NULL);
    for (struct reader in = reader_make(written); !reader_done(&in);) {
        struct zone *zone = arena_new(&zones->arena, struct zone);
        if (!zone__read_written(&in, &zones->arena, zone)) {
            zones_close(zones);
            return NULL;
        }
        add_loaded(zones, zone);
    }
    return zones;
}

void
zones_close(struct zones *zones)
{
    if (zones != NULL) {
        mutex_deinit(&zones->mu);
        arena_deinit(&zones->arena);
        free(zones);
    }
}

bool
zone_is_fixed(const struct zone *zone)
{
    return zone == NULL ||
           (zone->transition_count == 0 && !(zone->has_rule && zone->rule.has_daylight));
}

bool
zone_is_utc(const struct zone *zone)
{
    bool is_utc = zone == NULL || !zone->has_rule ||
                  (!zone->rule.has_daylight && zone->rule.standard.offset == 0);
    for (unsigned i = 0; zone != NULL && i < zone->kind_count; i++) {
        is_utc &= zone->kinds[i].offset == 0;
    }
    return is_utc;
}
