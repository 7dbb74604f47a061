/* resource_views.c: views of the node's measurements (node/metrics).
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/health.h"
#include "node/metrics/metrics_internal.h"
#include "node/views/views.h"

#include <math.h>

#define MIB (1024.0 * 1024.0)

/* For a column of type int8; NAN is NULL. */
static void
put_whole(struct view_writer *out, double value)
{
    view_put(out,
             (struct value){.is_null = isnan(value), .i64 = isnan(value) ? 0 : llround(value)});
}

static enum status
metrics_rows(void *measurements, struct view_writer *out)
{
    struct metrics m;
    unsigned count = 0;
    const struct metric *table = metrics_table(&count);
    metrics_read(measurements, &m);
    for (unsigned i = 0; i < count; i++) {
        view_put_text(out, table[i].name);
        view_put_float(out, metric_value(&table[i], &m));
        view_put_text(out, table[i].unit);
        view_put_text(out, metric_kind_name(&table[i]));
        view_put_text(out, table[i].help);
    }
    return STATUS_OK;
}

/* Each measurement of this node, as Prometheus gets it. */
const struct view_definition metrics_view = {
    .columns = "name text, value float8, unit text, kind text, help text",
    .rows = metrics_rows,
};

static enum status
history_rows(void *arg, struct view_writer *out)
{
    struct measurements *measurements = arg;
    unsigned count = 0;
    const struct metrics *samples = samples_copy(measurements, out->cx->arena, &count);
    for (const struct metrics *m = samples; m < samples + count; m++) {
        view_put_time(out, m->time_us);
        view_put_float(out, m->transactions_per_second);
        view_put_float(out, m->statements_per_second);
        view_put_float(out, m->latency_p50_seconds * 1000);
        view_put_float(out, m->latency_p99_seconds * 1000);
        put_whole(out, m->active_connections);
        put_whole(out, m->active_sessions);
        put_whole(out, m->blocked_sessions);
        view_put_float(out, m->cpu_usage_percent);
        put_whole(out, m->memory_usage_bytes);
        view_put_float(out, m->replication_lag_seconds);
    }
    return STATUS_OK;
}

/* The last hour of this node, a row every ten seconds. A restart empties it. */
const struct view_definition performance_history_view = {
    .columns = "sample_time timestamptz, transactions_per_second float8, statements_per_second "
               "float8, latency_p50_ms float8, latency_p99_ms float8, connections int8, "
               "active_sessions int8, blocked_sessions int8, cpu_usage_percent float8, "
               "memory_usage_bytes int8, replication_lag_seconds float8",
    .rows = history_rows,
};

static void
put_check(struct view_writer *out, const struct health_check *check, int64_t time_us)
{
    view_put_text(out, check->component);
    view_put_text(out, health_name(check->health));
    view_put_text(out, check->message);
    view_put_time(out, time_us);
}

static enum status
health_rows(void *arg, struct view_writer *out)
{
    static const struct health_check modes[] = {
        {"maintenance_mode", HEALTH_HEALTHY, "The mode is normal."},
        {"maintenance_mode", HEALTH_DEGRADED,
         "The mode is read_only; end it with ALTER SYSTEM SET maintenance_mode = 'normal'."}};
    struct measurements *measurements = arg;
    struct health_check checks[HEALTH_CHECKS];
    int64_t now_us = clock_wall_us(measurements->services->env.clock);
    health_check_all(measurements, checks);
    for (unsigned i = 0; i < HEALTH_CHECKS; i++) {
        put_check(out, &checks[i], now_us);
    }
    const char *mode = sql_setting(out->cx->session, "maintenance_mode");
    put_check(out, &modes[strcmp(mode, "normal") != 0], now_us);
    return STATUS_OK;
}

/* Whether each component of this node is healthy, degraded or unhealthy, and why. */
const struct view_definition database_health_view = {
    .columns = "component text, status text, message text, last_check_time timestamptz",
    .rows = health_rows,
};

static enum status
resource_rows(void *measurements, struct view_writer *out)
{
    struct metrics m;
    metrics_read(measurements, &m);
    const struct {
        const char *name, *unit, *key;
        double used, limit;
    } resources[] = {
        {"cpu", "processors", NULL, m.cpu_usage_percent * m.cpus / 100, m.cpus},
        {"memory", "MiB", NULL, m.memory_usage_bytes / MIB, m.memory_limit_bytes / MIB},
        {"buffer_pool", "pages", "[storage] buffer_pool_pages", m.buffer_pool_used_pages,
         m.buffer_pool_pages},
        {"client_memory", "MiB", "[server] client_memory_mb", m.client_memory_bytes / MIB,
         m.client_memory_limit_bytes / MIB},
        {"connections", "connections", "[server] max_connections", m.active_connections,
         m.max_connections},
        {"disk", "MiB", NULL, m.disk_used_bytes / MIB,
         (m.disk_used_bytes + m.disk_free_bytes) / MIB}};
    for (size_t i = 0; i < ARRAY_SIZE(resources); i++) {
        view_put_text(out, resources[i].name);
        view_put_float(out, round(resources[i].used * 100) / 100);
        view_put_float(out, round(resources[i].limit * 100) / 100);
        view_put_text(out, resources[i].unit);
        view_put_float(out, round(resources[i].used / resources[i].limit * 10000) / 100);
        view_put_text(out, resources[i].key);
    }
    return STATUS_OK;
}

/* Each resource of this node: its use, its limit, and the key that sets the limit. */
const struct view_definition resource_usage_view = {
    .columns = "resource_type text, current_value float8, limit_value float8, unit text, "
               "usage_percent float8, setting text",
    .rows = resource_rows,
};

static enum status
pool_rows(void *measurements, struct view_writer *out)
{
    struct metrics m;
    metrics_read(measurements, &m);
    view_put_text(out, "default");
    view_put_float(out, m.cache_hit_ratio);
    put_whole(out, m.buffer_pool_reads_total);
    put_whole(out, m.buffer_pool_writes_total);
    put_whole(out, m.buffer_pool_evictions_total);
    put_whole(out, m.buffer_pool_hits_total);
    put_whole(out, m.buffer_pool_pages);
    put_whole(out, m.buffer_pool_used_pages);
    put_whole(out, m.buffer_pool_dirty_pages);
    put_whole(out, m.buffer_pool_pages - m.buffer_pool_used_pages);
    view_put_float(out, m.buffer_pool_pages * m.page_size_bytes / MIB);
    return STATUS_OK;
}

/* The node's one buffer pool, counted since the start. The ratio is from 0 to 1. */
const struct view_definition buffer_pool_stats_view = {
    .columns = "pool_name text, buffer_hit_ratio float8, page_reads int8, page_writes int8, "
               "evictions int8, page_hits int8, total_pages int8, used_pages int8, "
               "dirty_pages int8, free_pages int8, size_mb float8",
    .rows = pool_rows,
};
