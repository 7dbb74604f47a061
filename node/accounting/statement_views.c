/* statement_views.c: v$query_profile has all that is counted of statements; the other views of
 * statements are queries over it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/keeper_internal.h"
#include "node/accounting/listing.h"
#include "sql/accounting/counters.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/database.h"

#include <math.h>

#define NS_PER_MS 1e6
/* Maintenance is slow by nature, and would hide the queries that can be tuned. */
#define IS_QUERY "query_text !~* '^\\s*(vacuum|analy[sz]e|reindex|cluster|checkpoint)\\M'"

/* Short executions count with the share that CPU time had in those that were sampled. */
static double
cpu_ms(const uint64_t *counts)
{
    double short_ns = (double)counts[STATEMENT_TOTAL_NS] - (double)counts[STATEMENT_LONG_NS];
    double sampled_ns = (double)counts[STATEMENT_SAMPLED_NS];
    double share = sampled_ns == 0 ? 1 : (double)counts[STATEMENT_SAMPLED_CPU_NS] / sampled_ns;
    return counts[STATEMENT_LACKS_CPU] > 0
               ? NAN
               : (fmax(short_ns, 0) * share + (double)counts[STATEMENT_LONG_CPU_NS]) /
                     NS_PER_MS;
}

static void
put_times(struct view_writer *out, const uint64_t *counts)
{
    double calls = (double)counts[STATEMENT_CALLS],
           total_ns = (double)counts[STATEMENT_TOTAL_NS];
    double mean_ns = total_ns / calls;
    double variance = tally_real(counts[STATEMENT_SQUARES]) / calls - mean_ns * mean_ns;
    uint64_t min_ns = counts[STATEMENT_MIN_NS]; /* 0: no portal was read to its end */
    view_put_float(out, total_ns / NS_PER_MS);
    view_put_float(out, mean_ns / NS_PER_MS);
    view_put_float(out, (min_ns != 0 ? (double)min_ns : mean_ns) / NS_PER_MS);
    view_put_float(out, (double)counts[STATEMENT_MAX_NS] / NS_PER_MS);
    view_put_float(out, calls > 1 && variance > 0 ? sqrt(variance) / NS_PER_MS : 0);
    view_put_float(out, cpu_ms(counts));
}

static enum status
put_statement(struct view_writer *out, const struct tally *statement, bool reads_all)
{
    const uint64_t *counts = statement->values;
    uint32_t role_id = (uint32_t)counts[STATEMENT_ROLE];
    bool is_shown = reads_all || role_id == sql_role(out->cx);
    struct role role;
    struct database database;
    uint32_t database_id = (uint32_t)counts[STATEMENT_DATABASE];
    database_id = database_id != 0 ? database_id : DATABASE_POSTGRES_OID;
    TRY(catalog_role_by_id(out->cx, role_id, &role));
    TRY(catalog_database_by_id(out->cx, database_id, &database));
    view_put(out, (struct value){.is_null = !is_shown,
                                 .i64 = (int64_t)counts[STATEMENT_FINGERPRINT]});
    /* PostgreSQL converts these texts for LATIN1, and leaves their bytes for SQL_ASCII. */
    view_put_text_from(
        out, out->cx->encoding == DATABASE_LATIN1 ? DATABASE_LATIN1 : database.encoding,
        is_shown ? statement->label : "<insufficient privilege>");
    view_put_int(out, role_id);
    view_put_text(out, role.id != 0 ? role.name : NULL);
    view_put_count(out, counts[STATEMENT_CALLS]);
    put_times(out, counts);
    view_put_count(out, counts[STATEMENT_ROWS]);
    view_put_count(out, counts[STATEMENT_PAGES_HIT]);
    view_put_count(out, counts[STATEMENT_PAGES_READ]);
    view_put_count(out, counts[STATEMENT_SLOW_CALLS]);
    view_put_counted_time(out, counts[STATEMENT_LAST_US]);
    view_put_text(out, is_shown ? statement->detail : NULL);
    view_put_int(out, database_id);
    view_put_text(out, database.name);
    return STATUS_OK;
}

static enum status
profile_rows(void *keeper, struct view_writer *out)
{
    struct sql_context *cx = out->cx;
    struct tally_set statements;
    bool reads_all = false;
    enum status status = STATUS_OK;
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_READ_ALL_STATS_OID,
                         &reads_all));
    TRY(keeper_read(keeper, BOOK_STATEMENTS, cx, &statements));
    for (unsigned i = 0; status == STATUS_OK && i < statements.count; i++) {
        if (statements.items[i].values[STATEMENT_CALLS] > 0) {
            status = put_statement(out, &statements.items[i], reads_all);
        }
    }
    tally_set_clear(&statements);
    return status;
}

/* Where the time of statements goes: [more](statistics.md). */
const struct view_definition query_profile_view = {
    .columns =
        "query_id int8, query_text text, user_id oid, username text, calls int8, "
        "total_time float8, mean_time float8, min_time float8, max_time float8, "
        "stddev_time float8, cpu_time float8, rows int8, pages_hit int8, pages_read int8, "
        "slow_calls int8, last_execution timestamptz, plan text, database_id oid, "
        "database_name text",
    .rows = profile_rows,
};

/* `v$query_profile` without maintenance statements, with the names of the maintenance guide. */
const struct view_definition guide_statements_view = {
    .columns =
        "query_id int8, query_text text, calls int8, total_time float8, mean_time float8, "
        "max_time float8, stddev_time float8, min_time float8, rows int8, username text",
    .query =
        "SELECT query_id, query_text, calls, total_time, mean_time, max_time, stddev_time, "
        "min_time, rows, username FROM v$query_profile WHERE " IS_QUERY,
};

/* The statements that have been slow, with their plans: [more](statistics.md). */
const struct view_definition slow_queries_view = {
    .columns =
        "query_id int8, query_text text, avg_execution_time_ms float8, "
        "execution_count int8, total_cpu_time_ms float8, last_execution timestamptz, "
        "max_execution_time_ms float8, slow_execution_count int8, username text, plan text",
    .query =
        "SELECT query_id, query_text, mean_time, calls, cpu_time, last_execution, max_time, "
        "slow_calls, username, plan FROM v$query_profile WHERE slow_calls > 0 AND " IS_QUERY,
};

/* PostgreSQL's columns. NULL is what is not measured; zero is what RustyDB does not have: local
 * buffers and a JIT. Planning is part of the execution time. */
const struct view_definition stat_statements_view = {
    .columns =
        "userid oid, dbid oid, toplevel bool, queryid int8, query text, plans int8, "
        "total_plan_time float8, min_plan_time float8, max_plan_time float8, "
        "mean_plan_time float8, stddev_plan_time float8, calls int8, total_exec_time float8, "
        "min_exec_time float8, max_exec_time float8, mean_exec_time float8, "
        "stddev_exec_time float8, rows int8, shared_blks_hit int8, shared_blks_read int8, "
        "shared_blks_dirtied int8, shared_blks_written int8, local_blks_hit int8, "
        "local_blks_read int8, local_blks_dirtied int8, local_blks_written int8, "
        "temp_blks_read int8, temp_blks_written int8, blk_read_time float8, "
        "blk_write_time float8, temp_blk_read_time float8, temp_blk_write_time float8, "
        "wal_records int8, wal_fpi int8, wal_bytes numeric, jit_functions int8, "
        "jit_generation_time float8, jit_inlining_count int8, jit_inlining_time float8, "
        "jit_optimization_count int8, jit_optimization_time float8, jit_emission_count int8, "
        "jit_emission_time float8",
    .query =
        "SELECT user_id, database_id, true, query_id, query_text, 0, 0, 0, 0, 0, 0, calls, "
        "total_time, min_time, max_time, mean_time, stddev_time, rows, pages_hit, pages_read, "
        "NULL, NULL, 0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, "
        "0, 0, 0, 0, 0, 0, 0, 0 "
        "FROM v$query_profile",
};

static enum status
info_rows(void *arg, struct view_writer *out)
{
    struct keeper *keeper = arg;
    struct accounting *accounting = sql_engine_accounting(keeper->services->engine);
    view_put_count(out, tally_book_drop_count(accounting_book(accounting, BOOK_STATEMENTS)));
    view_put_time(out, accounting_reset_us(accounting, BOOK_STATEMENTS));
    return STATUS_OK;
}

const struct view_definition stat_statements_info_view = {
    .columns = "dealloc int8, stats_reset timestamptz",
    .rows = info_rows,
};
