/* metrics.c: the readers of metrics.def. SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/metrics.h"
#include "base/process.h"
#include "base/tls.h"
#include "cluster/log/wal_counts.h"
#include "node/auth/login.h"
#include "node/background/checkpointer.h"
#include "node/backup/archiver.h"
#include "node/backup/records.h"
#include "node/client/frontend.h"
#include "node/metrics/metrics_internal.h"
#include "node/operate/history.h"
#include "node/views/members.h"
#include "node/views/troubles.h"
#include "storage/buffer/pages_work.h"
#include "storage/page/tablespaces.h"

#include <math.h>
#include <stddef.h>

/* What the parts of the node say; each is asked once for all rows. */
struct sources {
    double uptime_seconds;
    struct sql_totals sql;
    struct pages_stats pages;
    struct pages_work work;
    struct wal_counts log;
    struct store_sizes sizes;
    struct process_usage process;
    struct vfs_space disk;
    bool knows_disk;
    struct cluster_state cluster;
    struct worst_lag lag;
    struct frontend_usage clients;
    struct login_counts logins;
    struct checkpointer_counts checkpoints;
    struct write_pauses pauses;
};

static void
ask_sources(struct measurements *measurements, struct sources *s)
{
    s->uptime_seconds = (double)(clock_monotonic_ns(measurements->services->env.clock) -
                                 measurements->services->started_ns) /
                        1e9;
    sql_totals(measurements->services->engine, &s->sql);
    s->work = pages_work(store_pages(measurements->services->store));
    store_stats(measurements->services->store, &s->pages);
    s->log = cluster_log_counts(measurements->services->cluster);
    s->sizes = store_sizes(measurements->services->store);
    s->process = process_usage();
    s->knows_disk = disk_space(measurements->services->disk, &s->disk);
    cluster_state(measurements->services->cluster, &s->cluster);
    s->lag = worst_lag(measurements->services, &s->cluster);
    s->clients = frontend_usage(measurements->of.frontend);
    s->logins = logins_counts(measurements->of.logins);
    s->checkpoints = checkpointer_counts(measurements->of.checkpointer);
    s->pauses = history_pauses(measurements->of.history);
}

/* NAN for the time 0. */
static double
age_seconds(const struct metrics *m, int64_t wall_us)
{
    return wall_us == 0 ? NAN : (double)(m->time_us - wall_us) / 1e6;
}

/* Of the requests between two samples; NAN without any. Requests are taken to be spread evenly
 * within a bucket, as Prometheus does. */
static double
latency_quantile(const struct metrics *m, const struct metrics *before, double quantile)
{
    double counts[LATENCY_BUCKETS], total = 0, lower_us = 0;
    for (unsigned i = 0; i < LATENCY_BUCKETS; i++) {
        counts[i] = (double)(m->latency_counts[i] - before->latency_counts[i]);
        total += counts[i];
    }
    if (total == 0) {
        return NAN;
    }
    double rank = quantile * total;
    for (unsigned i = 0; i < LATENCY_BUCKETS - 1; i++) {
        double upper_us = (double)latency_bounds_us[i];
        if (rank <= counts[i]) {
            return (lower_us + (upper_us - lower_us) * rank / counts[i]) / 1e6;
        }
        rank -= counts[i];
        lower_us = upper_us;
    }
    return lower_us / 1e6;
}

static unsigned
count_unhealthy(struct services *services, const struct cluster_state *cluster)
{
    unsigned count = 0;
    for (unsigned i = 0; i < cluster->member_count; i++) {
        count += member_health_of(services, cluster, i) == HEALTH_UNHEALTHY;
    }
    return count;
}

static unsigned
count_troubles(struct services *services, const struct cluster_state *cluster)
{
    unsigned count = 0;
    for (struct trouble_walk walk = {0}; troubles_next(services, cluster, &walk);) {
        count++;
    }
    return count;
}

static unsigned
own_troubles(const struct cluster_state *cluster)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (cluster->members[i].self) {
            return cluster->members[i].trouble;
        }
    }
    return 0;
}

static unsigned
count_log_alarms(const struct cluster_state *cluster)
{
    unsigned count = 0;
    for (unsigned i = 0; i < cluster->member_count; i++) {
        const struct member_state *member = &cluster->members[i];
        count += (member->trouble & TROUBLE_SHORT_LOG) != 0 || member->dropped_commits ||
                 member->has_last_copy;
    }
    return count;
}

static unsigned
count_troubled(const struct cluster_state *cluster, unsigned trouble)
{
    unsigned count = 0;
    for (unsigned i = 0; i < cluster->member_count; i++) {
        count += (cluster->members[i].trouble & trouble) != 0;
    }
    return count;
}

static void
run_readers(struct measurements *measurements, const struct sources *s,
            const struct metrics *before, struct metrics *m)
{
    struct services *services = measurements->services;
    double interval_seconds = fmax(s->uptime_seconds - before->uptime_seconds, 1e-3);
#define PER_SECOND(counter) ((m->counter - before->counter) / interval_seconds)
#define OF_PROCESS(value) (services->is_simulated ? NAN : (double)(value))
#define METRIC(name, kind, unit, help, reader) m->name = (double)(reader);
#include "node/metrics/metrics.def"
#undef METRIC
#undef OF_PROCESS
#undef PER_SECOND
}

void
metrics_read(struct measurements *measurements, struct metrics *metrics_out)
{
    struct sources sources;
    struct metrics before;
    int64_t uptime_ns = clock_monotonic_ns(measurements->services->env.clock) -
                        measurements->services->started_ns;
    /* The baseline comes first, so that none of its counters is above the sources'. */
    samples_baseline(measurements, (double)uptime_ns / 1e9, &before);
    ask_sources(measurements, &sources);
    metrics_out->time_us = clock_wall_us(measurements->services->env.clock);
    memcpy(metrics_out->latency_counts, &sources.sql.counters[COUNTER_LATENCY],
           sizeof(metrics_out->latency_counts));
    metrics_out->latency_sum_seconds = (double)sources.sql.counters[COUNTER_LATENCY_US] / 1e6;
    run_readers(measurements, &sources, &before, metrics_out);
}

const struct metric *
metrics_table(unsigned *count_out)
{
    static const struct metric table[] = {
#define METRIC(name, kind, unit, help, reader)                                                 \
    {#name, (unit), (help), METRIC_##kind, offsetof(struct metrics, name)},
#include "node/metrics/metrics.def"
#undef METRIC
    };
    *count_out = ARRAY_SIZE(table);
    return table;
}

double
metric_value(const struct metric *metric, const struct metrics *metrics)
{
    double value;
    memcpy(&value, (const char *)metrics + metric->offset, sizeof(value));
    return value;
}

const char *
metric_kind_name(const struct metric *metric)
{
    return metric->kind == METRIC_COUNTER ? "counter" : "gauge";
}
