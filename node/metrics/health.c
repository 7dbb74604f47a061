/* health.c: see health.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/health.h"
#include "node/background/jobs.h"
#include "node/crash/crashed_statements.h"
#include "node/integrity/integrity.h"
#include "node/metrics/metrics_internal.h"
#include "node/views/troubles.h"
#include "storage/snapshot/named_snapshot.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#define DISK_PERCENT_MAX 80
#define CONNECTIONS_PERCENT_MAX 90
#define MEMORY_PERCENT_MAX 90
#define LAG_SECONDS_MAX 30
#define BACKUP_HOURS_MAX 25 /* a daily backup may take an hour longer than the one before */
#define CERTIFICATE_DAYS_MIN 30
#define SNAPSHOT_PERCENT_MAX 25 /* of the size of tables and indexes */
#define SNAPSHOT_MIB_MIN 16
#define MIB (1024.0 * 1024.0)

struct examination {
    struct measurements *measurements;
    struct metrics m;
    struct health_check *check;
};

PRINTF_LIKE(3, 4)
static void
say(struct examination *e, enum health health, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    e->check->health = health;
    vsnprintf(e->check->message, sizeof(e->check->message), format, args);
    va_end(args);
}

static enum health
degraded_if(bool condition)
{
    return condition ? HEALTH_DEGRADED : HEALTH_HEALTHY;
}

static void
check_database(struct examination *e)
{
    if (e->m.cluster_has_primary == 0) {
        say(e, HEALTH_UNHEALTHY, "There is no primary, so no write succeeds.");
    } else if (!sql_engine_ready(e->measurements->services->engine) ||
               !log_waits_has_caught_up(e->measurements->services->log_waits)) {
        say(e, HEALTH_DEGRADED, "The node is starting up.");
    } else if (crashed_statements_count(e->measurements->of.crashed_statements) > 0) {
        say(e, HEALTH_DEGRADED, "A statement has crashed a node; see v$refused_statements.");
    } else {
        say(e, HEALTH_HEALTHY, "Node %s serves as %s; it started at %.19sZ.",
            e->measurements->services->settings.instance_name,
            e->m.is_primary != 0 ? "the primary" : "a standby",
            wall_time_text(e->measurements->services->started_us).text);
    }
}

/* Snapshots share pages with each other, so the largest one counts. */
static void
check_sizes(struct examination *e)
{
    struct buf list = BUF_EMPTY;
    struct held_snapshot held;
    double mib = (e->m.data_bytes + e->m.index_bytes) / MIB, held_mib = 0;
    named_snapshots_held(e->measurements->services->store, &list);
    for (size_t at = 0; at < list.size; at += sizeof(held)) {
        memcpy(&held, list.data + at, sizeof(held));
        held_mib = fmax(held_mib, (double)held.bytes / MIB);
    }
    if (list.size == 0) {
        say(e, HEALTH_HEALTHY, "Tables and indexes take %.1f MiB, and no damage is known.",
            mib);
    } else {
        say(e, degraded_if(held_mib > fmax(mib * SNAPSHOT_PERCENT_MAX / 100, SNAPSHOT_MIB_MIN)),
            "Tables and indexes take %.1f MiB, and a snapshot holds %.1f MiB more; drop those "
            "of v$snapshots that are not needed.",
            mib, held_mib);
    }
    buf_deinit(&list);
}

static void
check_storage(struct examination *e)
{
    if (store_damaged(e->measurements->services->store) ||
        repair_is_pending(e->measurements->of.integrity)) {
        say(e, HEALTH_UNHEALTHY, "The node has found damaged data; read its log.");
    } else if (e->m.state_hash_alarms > 0) {
        say(e, HEALTH_UNHEALTHY, "State hashes of members differ; see v$cluster_nodes.alarm.");
    } else if (e->m.members_with_bad_pages > 0) {
        say(e, HEALTH_DEGRADED, "Bad pages are left unrepaired; see v$scrub_status.");
    } else if (e->m.checkpoint_failing != 0) {
        say(e, HEALTH_UNHEALTHY, "The newest checkpoint failed; read the node's log.");
    } else if (jobs_index_trouble(e->measurements->of.jobs, e->check->message,
                                  sizeof(e->check->message))) {
        e->check->health = HEALTH_DEGRADED;
    } else {
        check_sizes(e);
    }
}

static void
check_wal(struct examination *e)
{
    if (e->m.archive_failures > 0) {
        say(e, HEALTH_DEGRADED, "The archive command has failed %.0f times, so the log grows.",
            e->m.archive_failures);
    } else {
        say(e, HEALTH_HEALTHY, "The log takes %.1f MiB and is applied up to position %.0f.",
            e->m.wal_size_bytes / MIB, e->m.applied_position);
    }
}

/* Names as many troubles of members as fit behind the message. */
static void
add_troubles(struct examination *e)
{
    struct services *services = e->measurements->services;
    struct cluster_state cluster;
    cluster_state(services->cluster, &cluster);
    for (struct trouble_walk walk = {0}; troubles_next(services, &cluster, &walk);) {
        size_t size = strlen(e->check->message), room = sizeof(e->check->message) - size;
        if ((size_t)snprintf(e->check->message + size, room, " %s: %s.",
                             walk.member->member.name, troubles_name(walk.trouble)) >= room) {
            e->check->message[size] = '\0';
        }
    }
}

static void
check_replication(struct examination *e)
{
    if (e->m.lost_log_alarms > 0) {
        say(e, HEALTH_DEGRADED, "Commits may have been lost; see v$cluster_nodes.alarm.");
    } else if (e->m.cluster_unhealthy_members > 0) {
        say(e, HEALTH_DEGRADED, "Unhealthy members: %.0f of %.0f; see v$cluster_status.",
            e->m.cluster_unhealthy_members, e->m.cluster_members);
    } else if (e->m.cluster_troubles > 0) {
        say(e, HEALTH_DEGRADED, "Members have troubles; see v$cluster_troubles.");
    } else if (e->m.cluster_members <= 1) {
        say(e, HEALTH_HEALTHY, "The node has no standby.");
    } else {
        say(e, degraded_if(e->m.replication_lag_seconds > LAG_SECONDS_MAX),
            "The slowest standby is %.1f s behind.", e->m.replication_lag_seconds);
    }
    if (e->m.cluster_troubles > 0) {
        add_troubles(e);
    }
}

static void
check_backup(struct examination *e)
{
    double hours = e->m.last_backup_age_seconds / 3600;
    if (isnan(hours)) {
        say(e, HEALTH_DEGRADED, "No backup is known; take one with rusty-db-backup.");
    } else {
        say(e, degraded_if(hours > BACKUP_HOURS_MAX), "The newest backup is %.1f hours old.",
            hours);
    }
}

static void
check_disk(struct examination *e)
{
    if (e->m.disk_hangs != 0) {
        say(e, HEALTH_UNHEALTHY, "A read, write or sync hangs; check the node's volumes.");
        return;
    }
    bool is_full = e->m.disk_refuses_growth != 0;
    say(e, is_full ? HEALTH_UNHEALTHY : degraded_if(e->m.disk_usage_percent > DISK_PERCENT_MAX),
        "%.0f %% of the fullest volume are used, and %.0f MiB are free for the data.%s",
        e->m.disk_usage_percent, e->m.disk_free_bytes / MIB,
        is_full ? " New rows are refused; see v$tablespace_usage." : "");
}

static void
check_memory(struct examination *e)
{
    double clients_percent = 100 * e->m.client_memory_bytes / e->m.client_memory_limit_bytes;
    say(e, degraded_if(fmax(e->m.memory_usage_percent, clients_percent) > MEMORY_PERCENT_MAX),
        "The server uses %.0f of %.0f MiB, and sessions use %.0f %% of their share.",
        e->m.memory_usage_bytes / MIB, e->m.memory_limit_bytes / MIB, clients_percent);
}

static void
check_connections(struct examination *e)
{
    double percent = 100 * e->m.active_connections / e->m.max_connections;
    say(e, degraded_if(percent >= CONNECTIONS_PERCENT_MAX), "%.0f of %.0f are in use.",
        e->m.active_connections, e->m.max_connections);
}

static void
check_certificate(struct examination *e)
{
    double days = e->m.certificate_expiry_seconds / 86400;
    if (isnan(days)) {
        say(e, HEALTH_HEALTHY, "TLS is off.");
    } else if (days <= 0) {
        say(e, HEALTH_UNHEALTHY, "The certificate has expired; renew it and send SIGHUP.");
    } else {
        say(e, degraded_if(days < CERTIFICATE_DAYS_MIN),
            "The certificate expires in %.0f days.", floor(days));
    }
}

void
health_check_all(struct measurements *measurements,
                 struct health_check checks_out[HEALTH_CHECKS])
{
    static const struct {
        const char *component;
        void (*check)(struct examination *e);
    } checks[] = {{"database", check_database},
                  {"storage", check_storage},
                  {"wal", check_wal},
                  {"replication", check_replication},
                  {"backup", check_backup},
                  {"disk", check_disk},
                  {"memory", check_memory},
                  {"connections", check_connections},
                  {"certificate", check_certificate}};
    static_assert(ARRAY_SIZE(checks) == HEALTH_CHECKS, "each check has its place");
    struct examination e = {.measurements = measurements};
    metrics_read(measurements, &e.m);
    for (unsigned i = 0; i < HEALTH_CHECKS; i++) {
        e.check = &checks_out[i];
        e.check->component = checks[i].component;
        checks[i].check(&e);
    }
}
