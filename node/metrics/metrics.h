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

struct node;

struct metrics {
    int64_t time_us; /* wall clock */
#define METRIC(name, kind, unit, help, reader) double name;
#include "node/metrics/metrics.def"
#undef METRIC
    uint64_t latency_counts[LATENCY_BUCKETS]; /* of requests, by latency_bounds_us */
    double latency_sum_seconds;
};
void metrics_read(struct node *node, struct metrics *metrics_out);

/* ---- the table ---- */
struct metric {
    const char *name, *unit, *help;
    enum { METRIC_COUNTER, METRIC_GAUGE } kind;
    size_t offset; /* in struct metrics */
};
const struct metric *metrics_table(unsigned *count_out);
double metric_value(const struct metric *metric, const struct metrics *metrics);
const char *metric_kind_name(const struct metric *metric); /* "counter" or "gauge" */

/* ---- what a node keeps for them: samples.c ---- */
struct measurements {
    bool is_of_process; /* the node is no simulated one */
    _Atomic(uint64_t) failed_logins, refused_connections, elections_won;
    _Atomic(uint64_t) checkpoints_timed, checkpoints_requested;
    struct capacity *capacity;    /* capacity.h */
    struct login_history *logins; /* login_history.h */
    struct mutex mu;              /* LEAF */
    struct metrics *samples;      /* guarded by mu: a ring of SAMPLES_MAX */
    uint64_t sample_count;        /* guarded by mu: ever taken */
};
void measurements_init(struct measurements *measurements, bool is_of_process);
void measurements_deinit(struct measurements *measurements);

/* The duty of upkeep that takes samples and saves the histories, until the node stops. */
void samples_run(void *node);
/* Copies the samples into `arena`, oldest first. */
struct metrics *samples_copy(struct measurements *measurements, struct arena *arena,
                             unsigned *count_out);
/* The sample that rates are measured against: the newest that is half an interval old. All
 * zero if there is none, which stands for the node's start. */
void samples_baseline(struct measurements *measurements, double uptime_seconds,
                      struct metrics *sample_out);
