/* members.c: views of the cluster: the same rows on every node, NULL where this one cannot
 * know.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/members.h"
#include "base/release.h"
#include "base/tls.h"
#include "node/views/troubles.h"
#include "node/views/views.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* What can be said of a member's health and lag from here. */
struct view_of_member {
    const struct member_state *state;
    unsigned troubles; /* of member_troubles() */
    bool primary, heard, lag_known;
    double lag_seconds; /* for how long it has not applied what was agreed */
    int64_t
        lag_bytes; /* of the log that it lacks; -1: it has not told since this node started */
};

static struct view_of_member
look_at(struct services *services, const struct cluster_state *cluster, unsigned member_no)
{
    const struct member_state *state = &cluster->members[member_no];
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    struct view_of_member view = {.state = state,
                                  .troubles = member_troubles(services, cluster, member_no)};
    view.primary = cluster->leader_id != 0 && state->member.id == cluster->leader_id;
    view.heard = member_is_reached(state, now_ns);
    view.lag_seconds = (double)member_behind_ns(cluster, state, now_ns) / 1e9;
    view.lag_known = state->due_ns != 0;
    if (!view.lag_known && !view.heard && state->member.id != 0) {
        /* It was away already when this node started, for example. This is a lower bound. */
        int64_t heard_ns = MAX(state->heard_ns, state->absent_ns);
        view.lag_seconds =
            MIN(view.lag_seconds, (double)(now_ns - MAX(services->started_ns, heard_ns)) / 1e9);
        view.lag_known = true;
    }
    view.lag_bytes = -1;
    return view;
}

/* As look_at(), with lag_bytes, which needs the log's lock. */
static struct view_of_member
measure(struct services *services, const struct cluster_state *cluster, unsigned member_no)
{
    struct view_of_member view = look_at(services, cluster, member_no);
    if (view.state->log_index != 0) {
        view.lag_bytes =
            (int64_t)cluster_log_bytes_after(services->cluster, view.state->log_index);
    }
    return view;
}

struct worst_lag
worst_lag(struct services *services, const struct cluster_state *cluster)
{
    struct worst_lag worst = {0};
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    for (unsigned i = 0; i < cluster->member_count; i++) {
        struct view_of_member view = measure(services, cluster, i);
        if (view.primary) {
            continue;
        }
        worst.seconds = MAX(worst.seconds, view.lag_known ? view.lag_seconds : 0);
        worst.bytes = MAX(worst.bytes, (double)view.lag_bytes);
        if (view.heard) { /* one that has never caught up lags at least since it came */
            int64_t since_ns = MAX(services->started_ns, view.state->connected_ns);
            worst.reached_seconds =
                MAX(worst.reached_seconds,
                    MIN(view.lag_seconds, (double)(now_ns - since_ns) / 1e9));
        }
    }
    return worst;
}

const char *
health_name(enum health health)
{
    static const char *const names[] = {"healthy", "degraded", "unhealthy"};
    return names[health];
}

static enum health
health(const struct view_of_member *view, const struct cluster_state *cluster)
{
    if (!view->heard || troubles_have(view->troubles, IS_UNHEALTHY) ||
        (view->state->self && cluster->damaged)) {
        return HEALTH_UNHEALTHY;
    }
    bool hampered = troubles_hampering(view->troubles) != 0;
    return hampered || cluster->leader_id == 0 ? HEALTH_DEGRADED : HEALTH_HEALTHY;
}

enum health
member_health_of(struct services *services, const struct cluster_state *cluster,
                 unsigned member_no)
{
    struct view_of_member view = look_at(services, cluster, member_no);
    return health(&view, cluster);
}

enum health
own_health(struct services *services)
{
    struct cluster_state cluster;
    cluster_state(services->cluster, &cluster);
    for (unsigned i = 0; i < cluster.member_count; i++) {
        if (cluster.members[i].self) {
            return member_health_of(services, &cluster, i);
        }
    }
    return HEALTH_DEGRADED; /* no member yet */
}

static int
by_name(const void *a, const void *b)
{
    const struct member_state *left = a, *right = b;
    return strcmp(left->member.name, right->member.name);
}

static enum status
member_rows(struct services *services, struct view_writer *out, bool standbys_only,
            void (*fill)(struct view_writer *out, const struct view_of_member *view,
                         const struct cluster_state *cluster))
{
    struct cluster_state *cluster = arena_new(out->cx->arena, struct cluster_state);
    cluster_state(services->cluster, cluster);
    qsort(cluster->members, cluster->member_count, sizeof(cluster->members[0]), by_name);
    for (unsigned i = 0; i < cluster->member_count; i++) {
        struct view_of_member view = measure(services, cluster, i);
        if (!standbys_only || !view.primary) {
            fill(out, &view, cluster);
        }
    }
    return STATUS_OK;
}

/* ---- v$cluster_nodes ---- */

static void
fill_cluster_node(struct view_writer *out, const struct view_of_member *view,
                  const struct cluster_state *cluster)
{
    char id[24];
    const struct member_state *state = view->state;
    snprintf(id, sizeof(id), "%" PRIu64, state->member.id);
    view_put_text(out, state->member.name);
    view_put_text(out, state->version[0] == '\0' ? NULL : state->version);
    view_put_text(out, health_name(health(view, cluster)));
    view_put_text(out, id);
    view_put_text(out, view->primary ? "primary" : "standby");
    view_put_time(out, state->last_heard_us);
    view_put_float(out, view->lag_known ? view->lag_seconds : NAN);
    view_put_text(out, state->member.voter                 ? "voter"
                       : member_is_invited(&state->member) ? "invited"
                                                           : "learner");
    view_put_int(out, state->member.sql_port);
    view_put_count(out, state->log_index);
    view_put_count(out, state->applied_index);
    view_put_int(out, state->member.api_port);
    view_put_text(out, state->member.host);
    view_put_text(out,
                  arena_printf(out->cx->arena, TLS_CLUSTER_ID_FORMAT, cluster->cluster_id));
    view_put_text(out, member_site(&state->member));
    view_put_int(out, state->member.peer_port);
    struct release_text version = release_text(state->cluster_version);
    view_put_text(out, state->cluster_version == 0 ? NULL : version.text);
    view_put(out,
             (struct value){.is_null = state->page_format == 0, .i64 = state->page_format});
    view_put_text(out, troubles_alarm(view->troubles));
}

static enum status
cluster_nodes_rows(void *services, struct view_writer *out)
{
    return member_rows(services, out, false, fill_cluster_node);
}

/* Each member, as this node sees it. `replication_lag_seconds` is the `lag_seconds` of
 * `v$replication_status`. */
const struct view_definition cluster_nodes_view = {
    .columns =
        "node_name text, version text, status text, node_id text, role text, last_heartbeat "
        "timestamptz, replication_lag_seconds float8, membership text, sql_port int8, "
        "log_position int8, applied_position int8, api_port int8, host text, cluster_id text, "
        "site text, peer_port int8, cluster_version text, page_format int8, alarm text",
    .rows = cluster_nodes_rows,
};

/* ---- v$replication_status, v$replication_lag ---- */

static void
put_lag_bytes(struct view_writer *out, const struct view_of_member *view)
{
    view_put(out, (struct value){.is_null = view->lag_bytes < 0, .i64 = view->lag_bytes});
}

static void
fill_replication_status(struct view_writer *out, const struct view_of_member *view,
                        const struct cluster_state *cluster)
{
    UNUSED(cluster);
    bool lags = (view->troubles & TROUBLE_LAG) != 0;
    view_put_text(out, view->state->member.name);
    view_put_float(out, view->lag_known ? view->lag_seconds : NAN);
    view_put_text(out, view->state->expelled ? "failed"
                       : !view->heard        ? "disconnected"
                       : lags                ? "lagging"
                                             : "streaming");
    put_lag_bytes(out, view);
    view_put_time(out, view->state->last_heard_us);
    view_put_time(out, view->state->applied_commit_time_us);
    /* What a forced recovery would lose if this node were the only one left. */
    view_put_float(out, view->lag_bytes < 0 ? NAN : (double)view->lag_bytes / (1 << 20));
}

static enum status
replication_status_rows(void *services, struct view_writer *out)
{
    return member_rows(services, out, true, fill_replication_status);
}

/* Each standby, as this node sees it. `lag_seconds` is for how long it has not applied what was
 * agreed, and `lag_bytes` is the log that it lacks. */
const struct view_definition replication_status_view = {
    .columns =
        "standby_name text, lag_seconds float8, status text, lag_bytes int8, last_receive_time "
        "timestamptz, last_replay_time timestamptz, estimated_data_loss_mb float8",
    .rows = replication_status_rows,
};

static void
fill_replication_lag(struct view_writer *out, const struct view_of_member *view,
                     const struct cluster_state *cluster)
{
    UNUSED(cluster);
    view_put_text(out, view->state->member.name);
    view_put_float(out, view->lag_known ? view->lag_seconds : NAN);
    put_lag_bytes(out, view);
    view_put_time(out, view->state->last_heard_us);
    view_put_time(out, view->state->applied_commit_time_us);
}

static enum status
replication_lag_rows(void *services, struct view_writer *out)
{
    return member_rows(services, out, true, fill_replication_lag);
}

/* A part of `v$replication_status`, with other names. */
const struct view_definition replication_lag_view = {
    .columns = "standby_name text, lag_seconds float8, lag_bytes int8, last_wal_receive_time "
               "timestamptz, last_wal_replay_time timestamptz",
    .rows = replication_lag_rows,
};

/* PostgreSQL's view: on the primary, a row for each connected standby. A position is the number
 * of a log entry, so the difference of two counts entries and not bytes. */
const struct view_definition pg_stat_replication_view = {
    .columns =
        "pid int4, usesysid oid, usename name, application_name text, client_addr inet, "
        "client_hostname text, client_port int4, backend_start timestamptz, backend_xmin "
        "xid, state text, sent_lsn pg_lsn, write_lsn pg_lsn, flush_lsn pg_lsn, "
        "replay_lsn pg_lsn, write_lag interval, flush_lag interval, replay_lag interval, "
        "sync_priority int4, sync_state text, reply_time timestamptz",
    .query =
        "SELECT NULL::int4, NULL::oid, NULL::name, node_name, CASE WHEN host ~ '^[0-9.]+$|:' "
        "THEN host::inet END, host, peer_port, NULL::timestamptz, NULL::xid, CASE r.status "
        "WHEN "
        "'streaming' THEN 'streaming' ELSE 'catchup' END, NULL::pg_lsn, '0/0'::pg_lsn + "
        "log_position::numeric, NULL::pg_lsn, '0/0'::pg_lsn + applied_position::numeric, "
        "NULL::interval, NULL::interval, lag_seconds * interval '1 s', (membership = "
        "'voter')::int4, CASE membership WHEN 'voter' THEN 'quorum' ELSE 'async' END, "
        "last_heartbeat FROM v$cluster_nodes JOIN v$replication_status r ON standby_name = "
        "node_name WHERE r.status <> 'disconnected' AND NOT pg_is_in_recovery()",
};

static void
put_lsn(struct view_writer *out, uint64_t index)
{
    view_put(out, (struct value){.i64 = (int64_t)(index ^ UNSIGNED_SIGN)});
}

static enum status
wal_receiver_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct cluster_state *cluster = arena_new(out->cx->arena, struct cluster_state);
    cluster_state(services->cluster, cluster);
    for (unsigned i = 0; i < cluster->member_count; i++) {
        struct view_of_member sender = look_at(services, cluster, i);
        if (sender.primary && sender.heard && !sender.state->self) {
            view_put_null(out);
            view_put_text(out, "streaming");
            view_put_nulls(out, 2);
            put_lsn(out, cluster->last_index);
            put_lsn(out, cluster->durable_index);
            view_put_nulls(out, 2);
            view_put_time(out, sender.state->last_heard_us);
            put_lsn(out, sender.state->log_index);
            view_put_nulls(out, 2);
            view_put_text(out, sender.state->member.host);
            view_put_int(out, sender.state->member.peer_port);
            view_put_null(out);
        }
    }
    return STATUS_OK;
}

/* PostgreSQL's view: on a standby that hears its primary, one row. Positions are those of
 * `pg_stat_replication`, and `latest_end_lsn` is the end of the primary's log.
 * `sender_port` is its peer port. */
const struct view_definition stat_wal_receiver_view = {
    .columns = "pid int4, status text, receive_start_lsn pg_lsn, receive_start_tli int4, "
               "written_lsn pg_lsn, flushed_lsn pg_lsn, received_tli int4, "
               "last_msg_send_time timestamptz, last_msg_receipt_time timestamptz, "
               "latest_end_lsn pg_lsn, latest_end_time timestamptz, slot_name text, "
               "sender_host text, sender_port int4, conninfo text",
    .rows = wal_receiver_rows,
};
