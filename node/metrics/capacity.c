/* capacity.c: see capacity.h; and its views.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/capacity.h"
#include "base/record_file.h"
#include "node/metrics/metrics_internal.h"
#include "node/views/views.h"

#include <math.h>

#define DAY_US (INT64_C(86400) * 1000000)
#define RECORDS_MAX (CAPACITY_DAYS_MAX + 2 * CLOCK_STEPS_MAX) /* each era begins a record */
#define SAVE_SECONDS 600.0
#define GIB (1024.0 * 1024.0 * 1024.0)

/* The order is that of the file. Sizes and limits are those of the day's last sample. */
enum figure {
    DATA_BYTES,
    INDEX_BYTES,
    LOG_BYTES,
    DISK_USED_BYTES,
    DISK_BYTES,
    PEAK_CONNECTIONS,
    MAX_CONNECTIONS,
    PEAK_MEMORY_BYTES,
    MEMORY_BYTES,
    TRANSACTIONS,
    SECONDS, /* for which the node ran */
    FIGURES
};

struct day {
    int32_t number; /* since 1970-01-01 */
    double figures[FIGURES];
    int64_t noted_us; /* the time of day of the last sample */
    uint64_t era;     /* clock_steps.h */
};

struct capacity {
    struct record_file file;
    struct mutex mu;              /* LEAF; guards all below */
    struct day days[RECORDS_MAX]; /* in the order in which they were made */
    unsigned count;
    double noted_uptime, noted_transactions; /* of the newest sample */
    double saved_uptime;                     /* of the newest sample in the file; 0: none */
    bool has_new_day;                        /* that the file lacks */
};

static struct day *
append(struct capacity *capacity, int32_t number, uint64_t era)
{
    if (capacity->count == RECORDS_MAX) {
        memmove(capacity->days, capacity->days + 1, --capacity->count * sizeof(struct day));
    }
    capacity->days[capacity->count] = (struct day){.number = number, .era = era};
    return &capacity->days[capacity->count++];
}

/* Only the last record ever changes, so no clock can overwrite a past day. */
static struct day *
record_of_now(struct capacity *capacity, const struct clock_steps *steps)
{
    int32_t number = (int32_t)(steps->now_us / DAY_US);
    struct day *day = capacity->count > 0 ? &capacity->days[capacity->count - 1] : NULL;
    if (day == NULL || day->number != number || day->era != steps->era) {
        day = append(capacity, number, steps->era);
        capacity->has_new_day = true;
    }
    day->noted_us = steps->now_us % DAY_US;
    return day;
}

void
capacity_note(struct measurements *measurements, const struct metrics *sample)
{
    struct capacity *capacity = measurements->capacity;
    if (!sql_engine_ready(measurements->services->engine) ||
        !log_waits_has_caught_up(measurements->services->log_waits)) {
        return; /* the sizes would be those of an older checkpoint */
    }
    const struct clock_steps steps = calendar_look(measurements->services->calendar);
    mutex_lock(&capacity->mu);
    if (sample->uptime_seconds > capacity->noted_uptime) { /* else a newer one came first */
        double *figures = record_of_now(capacity, &steps)->figures;
        figures[DATA_BYTES] = sample->data_bytes;
        figures[INDEX_BYTES] = sample->index_bytes;
        figures[LOG_BYTES] = sample->wal_size_bytes;
        figures[DISK_USED_BYTES] = sample->disk_used_bytes;
        figures[DISK_BYTES] = sample->disk_used_bytes + sample->disk_free_bytes;
        figures[PEAK_CONNECTIONS] = fmax(figures[PEAK_CONNECTIONS], sample->active_connections);
        figures[MAX_CONNECTIONS] = sample->max_connections;
        figures[PEAK_MEMORY_BYTES] =
            fmax(figures[PEAK_MEMORY_BYTES], sample->memory_usage_bytes);
        figures[MEMORY_BYTES] = sample->memory_limit_bytes;
        figures[TRANSACTIONS] += sample->transactions_total - capacity->noted_transactions;
        figures[SECONDS] += sample->uptime_seconds - capacity->noted_uptime;
        capacity->noted_transactions = sample->transactions_total;
        capacity->noted_uptime = sample->uptime_seconds;
    }
    mutex_unlock(&capacity->mu);
}

/* ---- the file ---- */

static void
encode(const struct day *day, struct buf *out)
{
    size_t start = file_record_begin(out);
    buf_u32(out, (uint32_t)day->number);
    for (unsigned i = 0; i < FIGURES; i++) {
        uint64_t bits;
        memcpy(&bits, &day->figures[i], sizeof(bits));
        buf_u64(out, bits);
    }
    buf_u64(out, (uint64_t)day->noted_us);
    buf_u64(out, day->era);
    file_record_end(out, start);
}

enum status
capacity_save(struct measurements *measurements, bool is_last, struct diag *diag)
{
    struct capacity *capacity = measurements->capacity;
    struct buf records = BUF_EMPTY;
    mutex_lock(&capacity->mu);
    double unsaved_seconds = capacity->noted_uptime - capacity->saved_uptime;
    if (unsaved_seconds > 0 &&
        (is_last || capacity->has_new_day || unsaved_seconds >= SAVE_SECONDS)) {
        for (unsigned i = 0; i < capacity->count; i++) {
            encode(&capacity->days[i], &records);
        }
        capacity->saved_uptime = capacity->noted_uptime;
        capacity->has_new_day = false;
    }
    mutex_unlock(&capacity->mu);
    enum status status = records.size == 0
                             ? STATUS_OK
                             : record_file_write(&capacity->file, buf_slice(&records), diag);
    buf_deinit(&records);
    return status;
}

void
capacity_open(struct measurements *measurements)
{
    struct capacity *capacity = arena_new(&measurements->services->arena, struct capacity);
    struct buf records = BUF_EMPTY;
    struct reader fields;
    capacity->file = (struct record_file){&measurements->services->env,
                                          measurements->services->settings.paths_data_dir,
                                          "capacity", "RDBCAPA1"};
    mutex_init(&capacity->mu, LOCK_RANK_LEAF);
    record_file_read(&capacity->file, &records);
    for (struct reader in = reader_make(buf_slice(&records)); file_record_next(&in, &fields);) {
        struct day *day = append(capacity, (int32_t)read_u32(&fields), 0);
        for (unsigned i = 0; i < FIGURES; i++) {
            uint64_t bits = read_u64(&fields);
            memcpy(&day->figures[i], &bits, sizeof(bits));
        }
        day->noted_us = (int64_t)(read_u64(&fields) % DAY_US);
        day->era = read_u64(&fields);
    }
    buf_deinit(&records);
    measurements->capacity = capacity;
}

void
capacity_close(struct measurements *measurements)
{
    if (measurements->capacity != NULL) {
        mutex_deinit(&measurements->capacity->mu);
    }
}

/* ---- views ---- */

static void
put_day(struct view_writer *out, const struct day *day)
{
    const double *figures = day->figures;
    view_put(out, (struct value){.i32 = day->number - (int32_t)(EPOCH_2000_US / DAY_US)});
    view_put_float(out, figures[DATA_BYTES] / GIB);
    view_put_float(out, figures[INDEX_BYTES] / GIB);
    view_put_float(out, figures[LOG_BYTES] / GIB);
    view_put_int(out, llround(figures[PEAK_CONNECTIONS]));
    view_put_float(out, figures[TRANSACTIONS] / figures[SECONDS]);
    view_put_int(out, llround(figures[MAX_CONNECTIONS]));
    view_put_float(out, figures[DISK_USED_BYTES] / GIB);
    view_put_float(out, figures[DISK_BYTES] / GIB);
    view_put_float(out, figures[PEAK_MEMORY_BYTES] / GIB);
    view_put_float(out, figures[MEMORY_BYTES] / GIB);
}

/* Makes `later` stand for both. */
static void
merge_days(const struct day *earlier, struct day *later)
{
    const double *from = earlier->figures;
    double *into = later->figures;
    into[PEAK_CONNECTIONS] = fmax(into[PEAK_CONNECTIONS], from[PEAK_CONNECTIONS]);
    into[PEAK_MEMORY_BYTES] = fmax(into[PEAK_MEMORY_BYTES], from[PEAK_MEMORY_BYTES]);
    into[TRANSACTIONS] += from[TRANSACTIONS];
    into[SECONDS] += from[SECONDS];
}

/* Adds a later record to days that are sorted. It continues the last day, but if it has the
 * date of an earlier one, it comes from a wrong clock. */
static void
add_record(struct day *days, unsigned *count_io, struct day record)
{
    unsigned at = *count_io;
    while (at > 0 && days[at - 1].number > record.number) {
        at--;
    }
    if (at == 0 || days[at - 1].number != record.number) {
        memmove(days + at + 1, days + at, ((*count_io)++ - at) * sizeof(*days));
        days[at] = record;
    } else if (at == *count_io) {
        merge_days(&days[at - 1], &record);
        days[at - 1] = record;
    }
}

/* Gives the days up to this moment, the oldest first. */
static struct day *
read_days(struct measurements *measurements, struct arena *arena, unsigned *count_out)
{
    struct capacity *capacity = measurements->capacity;
    struct day *days = arena_array(arena, struct day, RECORDS_MAX);
    unsigned count = 0;
    struct metrics now;
    metrics_read(measurements, &now);
    capacity_note(measurements, &now);
    const struct clock_steps steps = calendar_look(measurements->services->calendar);
    mutex_lock(&capacity->mu);
    for (unsigned i = 0; i < capacity->count; i++) {
        struct day day = capacity->days[i];
        int64_t time_us = clock_steps_date(&steps, day.number * DAY_US + day.noted_us, day.era);
        day.number = (int32_t)(time_us / DAY_US);
        if (day.number <= steps.now_us / DAY_US) {
            add_record(days, &count, day);
        }
    }
    mutex_unlock(&capacity->mu);
    *count_out = MIN(count, CAPACITY_DAYS_MAX);
    return days + (count - *count_out);
}

static enum status
day_rows(void *measurements, struct view_writer *out)
{
    unsigned count = 0;
    const struct day *days = read_days(measurements, out->cx->arena, &count);
    for (unsigned i = 0; i < count; i++) {
        put_day(out, &days[i]);
    }
    return STATUS_OK;
}

static double
weeks_ago(const struct day *day, int64_t today)
{
    return floor((double)(today - day->number) / 7);
}

static enum status
week_rows(void *arg, struct view_writer *out)
{
    struct measurements *measurements = arg;
    unsigned count = 0;
    struct day *days = read_days(measurements, out->cx->arena, &count);
    int64_t today = calendar_look(measurements->services->calendar).now_us / DAY_US;
    for (unsigned i = 0; i < count; i++) {
        if (i > 0 && i + 1 < count &&
            weeks_ago(&days[i], today) == weeks_ago(&days[i + 1], today)) {
            merge_days(&days[i], &days[i + 1]);
        } else {
            put_day(out, &days[i]);
        }
    }
    return STATUS_OK;
}

#define CAPACITY_COLUMNS                                                                       \
    "metric_date date, total_data_size_gb float8, total_index_size_gb float8, "                \
    "total_log_size_gb float8, total_connections int8, avg_transactions_per_second "           \
    "float8, max_connections int8, disk_used_gb float8, disk_size_gb float8, "                 \
    "peak_memory_gb float8, memory_size_gb float8"

/* A row for each of the last 400 days (UTC) on which this node ran, today included. Sizes are
 * those at the end of the day, in GiB; data is tables without their indexes.
 * `total_connections` is the highest number that a sample saw. */
const struct view_definition capacity_days_view = {
    .columns = CAPACITY_COLUMNS,
    .rows = day_rows,
};

/* `v$capacity_days` by weeks, the last of which ends today. Date and sizes are those of the
 * week's last known day. The oldest day has a row of its own, from which growth is counted. */
const struct view_definition capacity_metrics_view = {
    .columns = CAPACITY_COLUMNS,
    .rows = week_rows,
};
