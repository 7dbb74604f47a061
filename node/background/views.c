/* views.c: v$maintenance_jobs, of all nodes; and PostgreSQL's progress views, of this node.
 *
 * Reply of a node, for each part of a job: varints: id, status, share in 1/1000, start, end |
 * operation, target, node and message, each with a zero byte.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"
#include "node/background/jobs_internal.h"
#include "node/rpc/peer_calls.h"
#include "sql/catalog/objects/database.h"
#include "sql/monitor.h"

/* ---- v$maintenance_jobs ---- */

static void
encode_job(struct job *job, struct buf *out)
{
    UNUSED(job__own_share(job));
    for (unsigned i = 0; i < job->part_count; i++) {
        const struct job_part *part = &job->parts[i];
        buf_varint(out, job->id);
        buf_varint(out, part->status);
        buf_varint(out, (uint64_t)(part->share * 1000));
        buf_varint(out, (uint64_t)part->started_us);
        buf_varint(out, (uint64_t)part->ended_us);
        buf_printf(out, "%s%c%s%c%s%c%s%c", job->operation, 0, job->target, 0, part->node, 0,
                   part->message, 0);
    }
}

void
jobs_answer_list(struct jobs *jobs, struct peer_caller caller, struct slice body)
{
    UNUSED(body);
    struct buf reply = BUF_EMPTY;
    mutex_lock(&jobs->mu);
    LIST_EACH(it, &jobs->all)
    {
        struct job *job = LIST_ITEM(it, struct job, link);
        if (job->origin != JOB_OF_OTHER) {
            encode_job(job, &reply);
        }
    }
    mutex_unlock(&jobs->mu);
    peer_reply(jobs->services, caller, buf_slice(&reply));
    buf_deinit(&reply);
}

/* False: the reply has no more parts. */
static bool
put_part(struct view_writer *out, struct reader *in)
{
    static const char *const statuses[] = {"queued", "running", "completed", "failed",
                                           "cancelled"};
    uint64_t id = read_varint(in), status = read_varint(in), share = read_varint(in);
    uint64_t started_us = read_varint(in), ended_us = read_varint(in);
    const char *operation = read_cstring(in), *target = read_cstring(in);
    const char *jobs = read_cstring(in), *message = read_cstring(in);
    if (in->failed || status >= ARRAY_SIZE(statuses)) {
        return false;
    }
    view_put_count(out, id);
    view_put_text(out, operation);
    view_put_text(out, target[0] == '\0' ? NULL : target);
    view_put_text(out, jobs);
    view_put_text(out, statuses[status]);
    view_put_float(out, (double)share / 10);
    view_put_time(out, (int64_t)started_us);
    view_put_time(out, (int64_t)ended_us);
    view_put_text(out, message[0] == '\0' ? NULL : message);
    return true;
}

static enum status
jobs_rows(void *arg, struct view_writer *out)
{
    struct jobs *jobs = arg;
    struct cluster_state *state = arena_new(out->cx->arena, struct cluster_state);
    const struct peer_call call = {.kind = PEER_CALL_JOBS,
                                   .body = slice_from_text(""),
                                   .waiter = txn_waiter(out->cx->txn)};
    struct peer_replies replies;
    cluster_state(jobs->services->cluster, state);
    TRY(peer_call_all(jobs->services, state, &call, &replies, out->cx->diag));
    for (unsigned i = 0; i < state->member_count; i++) {
        struct reader in = reader_make(buf_slice(&replies.of[i].bytes));
        while (put_part(out, &in)) {
        }
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* The jobs of all nodes: [more](maintenance.md). Needs `pg_read_all_stats`. */
const struct view_definition maintenance_jobs_view = {
    .columns = "job_id int8, operation text, target text, node_name text, status text, "
               "progress_percent float8, start_time timestamptz, end_time timestamptz, "
               "message text",
    .rows = jobs_rows,
    .for_monitors = true,
};

/* ---- pg_stat_progress_*: what has no counterpart here is NULL ---- */

/* The work that a job has in hand. */
struct work_in_hand {
    uint64_t session_no, done, total;
    struct work work;
    enum progress_phase phase;
    bool is_of_vacuum_full, is_shown;
    struct database database;
};

/* As in PostgreSQL, only members of the session's role or of pg_read_all_stats see the work. */
static enum status
complete_hand(struct sql_context *cx, const struct buf *list, struct work_in_hand *hand)
{
    const struct session_report *sessions = (const void *)list->data;
    uint32_t role_id = 0, of_session = DATABASE_POSTGRES_OID, of_table;
    for (size_t i = 0; i < list->size / sizeof(*sessions); i++) {
        if (sessions[i].session_no == hand->session_no) {
            role_id = sessions[i].role_id;
            of_session = sessions[i].database_id;
        }
    }
    TRY(catalog_database_of_relation(cx, hand->work.table, &of_table));
    TRY(catalog_database_by_id(cx, of_table != DATABASE_ALL ? of_table : of_session,
                               &hand->database));
    return view_shows_role(cx, role_id, &hand->is_shown);
}

static enum status
each_work(struct jobs *jobs, struct view_writer *out,
          void (*put)(struct view_writer *out, const struct work_in_hand *hand))
{
    struct buf hands = BUF_EMPTY, sessions = BUF_EMPTY;
    enum status status = STATUS_OK;
    mutex_lock(&jobs->mu);
    LIST_EACH(it, &jobs->all)
    {
        const struct job *job = LIST_ITEM(it, struct job, link);
        struct work_in_hand hand = {job->session_no,
                                    atomic_load(&job->progress.done),
                                    atomic_load(&job->progress.total),
                                    job->work,
                                    (enum progress_phase)atomic_load(&job->progress.phase),
                                    job->is_vacuum_full,
                                    false,
                                    {0}};
        if (hand.work.table.v == 0) {
            hand.work.table.v = atomic_load(&job->progress.table_id);
        }
        buf_append(&hands, &hand, sizeof(hand));
    }
    mutex_unlock(&jobs->mu);
    sql_list_sessions(jobs->services->engine, &sessions);
    for (size_t at = 0; status == STATUS_OK && at < hands.size;
         at += sizeof(struct work_in_hand)) {
        struct work_in_hand *hand = (struct work_in_hand *)(hands.data + at);
        status = complete_hand(out->cx, &sessions, hand);
        if (status == STATUS_OK) {
            put(out, hand);
        }
    }
    buf_deinit(&sessions);
    buf_deinit(&hands);
    return status;
}

static void
put_unless_zero(struct view_writer *out, uint64_t value)
{
    if (value == 0) {
        view_put_null(out);
    } else {
        view_put_int(out, (int64_t)value);
    }
}

#define HEAD_COLUMNS "pid int4, datid oid, datname name, relid oid, "

/* False: the work is not shown, and the row is complete. */
static bool
put_head(struct view_writer *out, const struct work_in_hand *hand)
{
    view_put_progress_head(out, hand->session_no, hand->database.id, hand->database.name);
    if (hand->is_shown) {
        put_unless_zero(out, hand->work.table.v);
    } else {
        view_end_row(out);
    }
    return hand->is_shown;
}

/* Two columns, which count only in that phase. */
static void
put_counts(struct view_writer *out, const struct work_in_hand *hand, enum progress_phase phase)
{
    view_put_count(out, hand->phase == phase ? hand->total : 0);
    view_put_count(out, hand->phase == phase ? hand->done : 0);
}

static void
put_vacuum(struct view_writer *out, const struct work_in_hand *hand)
{
    enum work_kind kind = hand->work.kind;
    if ((kind == WORK_VACUUM || kind == WORK_COMPACT) && put_head(out, hand)) {
        bool moves_rows = hand->phase == PHASE_COMPACTING;
        view_put_text(out, hand->phase == PHASE_STARTING ? "initializing"
                           : moves_rows                  ? "vacuuming heap"
                                                         : "scanning heap");
        put_counts(out, hand, moves_rows ? PHASE_COMPACTING : PHASE_VACUUMING);
        view_put_nulls(out, 4);
    }
}

/* Only the node that runs the statement knows that an index is rebuilt for VACUUM FULL. */
static void
put_cluster(struct view_writer *out, const struct work_in_hand *hand)
{
    bool rebuilds = hand->is_of_vacuum_full && hand->work.kind == WORK_REBUILD_INDEX;
    bool scans = hand->phase == PHASE_VACUUMING || hand->phase == PHASE_DISCARDING;
    if ((!rebuilds && hand->work.kind != WORK_ERASE && hand->work.kind != WORK_COMPACT) ||
        !put_head(out, hand)) {
        return;
    }
    view_put_text(out, "VACUUM FULL");
    view_put_text(out, rebuilds                        ? "rebuilding index"
                       : hand->phase == PHASE_STARTING ? "initializing"
                       : scans                         ? "seq scanning heap"
                                                       : "writing new heap");
    view_put_int(out, 0); /* no index orders the rows */
    view_put_nulls(out, 2);
    if (scans || hand->phase == PHASE_ERASING || hand->phase == PHASE_COMPACTING) {
        put_counts(out, hand, hand->phase);
    }
    view_end_row(out);
}

static void
put_index(struct view_writer *out, const struct work_in_hand *hand)
{
    static const char *const phases[PHASE_COUNT] = {
        [PHASE_STARTING] = "initializing",
        [PHASE_READING] = "building index: scanning table",
        [PHASE_LOADING] = "building index: loading tuples in tree",
        [PHASE_CATCHING_UP] = "index validation: scanning table",
        [PHASE_WAITING] = "waiting for writers before validation"};
    enum work_kind kind = hand->work.kind;
    const char *command = kind == WORK_REBUILD_INDEX              ? "REINDEX CONCURRENTLY"
                          : kind == WORK_BUILD_INDEX_CONCURRENTLY ? "CREATE INDEX CONCURRENTLY"
                          : kind != WORK_BUILD_INDEX              ? NULL
                          : hand->work.index.v != 0               ? "REINDEX"
                                                                  : "CREATE INDEX";
    if (command != NULL && put_head(out, hand)) {
        view_put_int(out, hand->work.index.v);
        view_put_text(out, command);
        view_put_text(out, phases[hand->phase]);
        view_put_nulls(out, 3);
        put_counts(out, hand, PHASE_READING);
        put_counts(out, hand, PHASE_LOADING);
        view_put_nulls(out, 2);
    }
}

static void
put_analyze(struct view_writer *out, const struct work_in_hand *hand)
{
    if (hand->work.kind == WORK_ANALYZE && put_head(out, hand)) {
        view_put_text(out, hand->phase == PHASE_STARTING ? "initializing"
                           : hand->done < hand->total    ? "acquiring sample rows"
                                                         : "computing statistics");
        view_put_nulls(out, 7);
        put_counts(out, hand, PHASE_SAMPLING);
    }
}

static enum status
vacuum_rows(void *jobs, struct view_writer *out)
{
    return each_work(jobs, out, put_vacuum);
}

static enum status
cluster_rows(void *jobs, struct view_writer *out)
{
    return each_work(jobs, out, put_cluster);
}

static enum status
index_rows(void *jobs, struct view_writer *out)
{
    return each_work(jobs, out, put_index);
}

static enum status
analyze_rows(void *jobs, struct view_writer *out)
{
    return each_work(jobs, out, put_analyze);
}

const struct view_definition progress_vacuum_view = {
    .columns = HEAD_COLUMNS "phase text, heap_blks_total int8, heap_blks_scanned int8, "
                            "heap_blks_vacuumed int8, index_vacuum_count int8, "
                            "max_dead_tuples int8, num_dead_tuples int8",
    .rows = vacuum_rows,
};

const struct view_definition progress_cluster_view = {
    .columns = HEAD_COLUMNS "command text, phase text, cluster_index_relid oid, "
                            "heap_tuples_scanned int8, heap_tuples_written int8, "
                            "heap_blks_total int8, heap_blks_scanned int8, "
                            "index_rebuild_count int8",
    .rows = cluster_rows,
};

const struct view_definition progress_create_index_view = {
    .columns = HEAD_COLUMNS "index_relid oid, command text, phase text, lockers_total int8, "
                            "lockers_done int8, current_locker_pid int8, blocks_total int8, "
                            "blocks_done int8, tuples_total int8, tuples_done int8, "
                            "partitions_total int8, partitions_done int8",
    .rows = index_rows,
};

const struct view_definition progress_analyze_view = {
    .columns =
        HEAD_COLUMNS "phase text, sample_blks_total int8, sample_blks_scanned int8, "
                     "ext_stats_total int8, ext_stats_computed int8, "
                     "child_tables_total int8, child_tables_done int8, "
                     "current_child_table_relid oid, tuples_total int8, tuples_done int8",
    .rows = analyze_rows,
};
