/* metrics.h: the measurements of a node: their table, their values now and in the last hour.
 *
 * Promises: metrics_read() gives a value for each row of metrics.def; NAN if it is not known.
 *           It takes short locks and makes a few system calls, but waits for no disk or member.
 * Thread:   any but the cluster loop.
 * See:      README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "sql/monitor.h"

#include <stdatomic.h>

#define SAMPLE_INTERVAL_S 10
#define SAMPLES_MAX 360U /* an hour */

struct measurements;
struct services;

/* What the measurements and the health checks read. */
struct measured_modules {
    struct archiver *archiver;
    struct backup_records *backup_records;
    struct checkpointer *checkpointer;
    struct crashed_statements *crashed_statements;
    struct frontend *frontend;
    struct history *history;
    struct integrity *integrity;
    struct jobs *jobs;
    struct login_history *login_history;
    struct logins *logins;
};
struct measurements *measurements_new(struct services *services,
                                      const struct measured_modules *modules);
void measurements_delete(struct measurements *measurements);

struct metrics {
    int64_t time_us; /* wall clock */
#define METRIC(name, kind, unit, help, reader) double name;
#include "node/metrics/metrics.def"
#undef METRIC
    uint64_t latency_counts[LATENCY_BUCKETS]; /* of requests, by latency_bounds_us */
    double latency_sum_seconds;
};
void metrics_read(struct measurements *measurements, struct metrics *metrics_out);

/* ---- the table ---- */
struct metric {
    const char *name, *unit, *help;
    enum { METRIC_COUNTER, METRIC_GAUGE } kind;
    size_t offset; /* in struct metrics */
};
const struct metric *metrics_table(unsigned *count_out);
double metric_value(const struct metric *metric, const struct metrics *metrics);
const char *metric_kind_name(const struct metric *metric); /* "counter" or "gauge" */

/* ---- the last hour: samples.c ---- */
/* Copies the samples into `arena`, oldest first. */
struct metrics *samples_copy(struct measurements *measurements, struct arena *arena,
                             unsigned *count_out);
/* The sample that rates are measured against: the newest that is half an interval old. All
 * zero if there is none, which stands for the node's start. */
void samples_baseline(struct measurements *measurements, double uptime_seconds,
                      struct metrics *sample_out);
