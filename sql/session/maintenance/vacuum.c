/* vacuum.c: ANALYZE and VACUUM. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/database_share.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/indexed_tables.h"
#include "sql/define/define.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/maintenance/sampling.h"
#include "sql/session/maintenance/vacuum_full.h"
#include "sql/session/notice.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"
#include "sql/types/tid.h"
#include "storage/page/pages_versions.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#define BATCHED_TABLE_BYTES (256U << 10)
#define BATCHED_TABLES_MAX 32U

/* ---- tables ---- */
/* A table to be looked at, and which of its columns. */
struct task {
    struct object_id table;
    bool *columns;     /* by column, free_tasks(); NULL: all */
    bool is_parent;    /* it is partitioned, and has no rows to vacuum */
    bool is_unchanged; /* it is large, and has the rows that were last counted */
};

struct analyzing {
    struct sql_session *session;
    bool verbose, skips_locked;
    struct maintenance *maintenance;
    bool commits; /* after each large table and each batch of small ones, to free their locks */
    /* Set while the transaction has the locks of other tables. It must not wait then, which
     * could close a cycle. In place of a wait, the work on the table ends and sets this. */
    bool *must_wait_out;
};

static uint64_t
pages_of(struct object_size size)
{
    return (size.heap_bytes + size.index_bytes + TID_PAGE_BYTES - 1) / TID_PAGE_BYTES;
}

static void
report(const struct analyzing *a, const struct table_def *table,
       const struct sample_counts *counts)
{
    const struct object_size size = table_size(a->session->cx.txn, table->id);
    const uint64_t pages = pages_of(size);
    session_notice(a->session, a->session->sink, "INFO", SQLSTATE_SUCCESS,
                   "\"%s\": scanned %" PRIu64 " of %" PRIu64 " pages, containing %" PRIu64
                   " live rows and %" PRIu64 " dead rows; %" PRIu64 " rows in sample, %" PRIu64
                   " estimated total rows",
                   table->name, pages, pages, counts->rows, size.dead_rows, counts->sampled,
                   counts->rows);
}

static void
warn_of_skip(struct sql_session *session, const char *verb, const char *table_name)
{
    session_notice(session, session->sink, "WARNING", SQLSTATE_LOCK_NOT_AVAILABLE,
                   "skipping %s of \"%s\" --- lock not available", verb, table_name);
}

/* With `skips_locked`, a table that another transaction has locked gets a warning. */
static enum status
lock_or_skip(struct sql_session *session, struct object_id id, bool skips_locked,
             const char *verb, bool *is_locked_out)
{
    struct sql_context *cx = &session->cx;
    const struct table_def *table;
    enum status status = table_lock(cx->txn, id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE,
                                    skips_locked ? LOCK_NOWAIT : LOCK_WAIT, cx->diag);
    *is_locked_out = status == STATUS_OK;
    if (*is_locked_out || !skips_locked ||
        strcmp(cx->diag->sqlstate, SQLSTATE_LOCK_NOT_AVAILABLE) != 0) {
        return status;
    }
    diag_clear(cx->diag);
    TRY(session_refresh_latest(session, cx->diag)); /* a new transaction has no catalog yet */
    TRY(catalog_find_table_by_id(cx, id, &table));
    if (table != NULL) {
        warn_of_skip(session, verb, table->name);
    }
    return STATUS_OK;
}

enum count_cause { COUNT_ANYWAY, COUNT_OF_VACUUM, COUNT_OF_REBUILD };

struct counted {
    const struct table_def *table;
    uint64_t rows;
    struct object_id only;      /* the one index that is counted; 0: all */
    const double *index_shares; /* sampling.h; NULL: partial indexes keep their counts */
    enum count_cause cause;
    bool resets_table; /* the table itself counts as never analyzed */
};

static int32_t
relpages_of(struct object_size size)
{
    return (int32_t)MIN(pages_of(size), (uint64_t)INT32_MAX);
}

/* Returns STATUS_OK in place of the error that a lock was not available. */
static enum status
pass_over_lock(struct sql_context *cx, enum status status)
{
    if (status == STATUS_OK || strcmp(cx->diag->sqlstate, SQLSTATE_LOCK_NOT_AVAILABLE) != 0) {
        return status;
    }
    diag_clear(cx->diag);
    return STATUS_OK;
}

/* A GRANT holds the table's row of pg_class without a lock on the table. */
static enum status
try_set_counts(struct sql_session *session, const struct counted *c, bool waits,
               bool *is_set_out)
{
    struct sql_context *cx = &session->cx;
    int64_t own_ns = session->settings.lock_timeout_ns;
    struct object_size size = table_size(cx->txn, c->table->id);
    TRY(catalog_keep_own_size(cx, c->table->id, &size));
    int32_t pages = c->table->partitioning != NULL ? -1 : relpages_of(size);
    txn_set_lock_timeout(cx->txn, waits ? own_ns : 1);
    enum status status = c->resets_table
                             ? catalog_set_counts(cx, c->table->id, -1, 0)
                             : catalog_set_counts(cx, c->table->id, (double)c->rows, pages);
    txn_set_lock_timeout(cx->txn, own_ns);
    *is_set_out = status == STATUS_OK;
    return waits ? status : pass_over_lock(cx, status);
}

/* As in PostgreSQL, an index that is empty after a rebuild counts as never analyzed, and a
 * VACUUM leaves it so. */
static enum status
set_counts_of_index(struct sql_context *cx, struct object_id id, double rows,
                    enum count_cause cause)
{
    double rows_before;
    int32_t pages;
    TRY(catalog_get_counts(cx, id, &rows_before, &pages));
    if (rows == 0 &&
        (cause == COUNT_OF_REBUILD || (cause == COUNT_OF_VACUUM && rows_before < 0))) {
        return catalog_set_index_counts(cx, id, -1, 0);
    }
    return catalog_set_index_counts(cx, id, rows, MAX(relpages_of(table_size(cx->txn, id)), 1));
}

/* An index whose row of pg_class another transaction holds keeps its counts. */
static enum status
set_index_counts(struct sql_session *session, const struct counted *c)
{
    struct sql_context *cx = &session->cx;
    enum status status = STATUS_OK;
    if (c->table->partitioning != NULL || c->table->id.v < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    txn_set_lock_timeout(cx->txn, 1);
    for (unsigned i = 0; status == STATUS_OK && i < c->table->index_count; i++) {
        const struct index_def *index = &c->table->indexes[i];
        bool is_known = index->condition == NULL || c->index_shares != NULL;
        if (is_known && (c->only.v == 0 || c->only.v == index->id.v)) {
            double share = index->condition != NULL ? c->index_shares[i] : 1;
            status = pass_over_lock(
                cx,
                set_counts_of_index(cx, index->id, round(share * (double)c->rows), c->cause));
        }
    }
    txn_set_lock_timeout(cx->txn, session->settings.lock_timeout_ns);
    return status;
}

bool
maintenance_defer_facts(struct sql_session *session, struct object_id table)
{
    struct txn *txn = session->cx.txn;
    if (object_is_temporary(table) ||
        pages_versions(store_pages(session->cx.store)).cluster < RELHASINDEX_SHOWN_SINCE ||
        !table_lock_held(txn, table, TABLE_LOCK_SHARE) ||
        table_lock_held(txn, table, TABLE_LOCK_ACCESS_EXCLUSIVE) ||
        table_is_new_in(txn, table)) {
        return false;
    }
    (void)indexed_table_add(&session->cx, table);
    return true;
}

static bool
has_news(const struct table_def *table, uint64_t rows)
{
    return table->partitioning == NULL && (rows > 0 || table->row_count >= 0) &&
           (float)rows != (float)table->row_count;
}

/* The table or the statement may have been undone since. */
static enum status
write_facts_of(struct sql_context *cx, struct indexed_table indexed)
{
    const struct table_def *table = NULL;
    bool is_busy;
    TRY(table_lock_held(cx->txn, indexed.id, TABLE_LOCK_SHARE)
            ? catalog_find_table_by_id(cx, indexed.id, &table)
            : STATUS_OK);
    if (table == NULL || table->index_count == 0) {
        return STATUS_OK;
    }
    TRY(catalog_lock_class_row(cx, indexed.id, LOCK_SKIP_LOCKED, &is_busy));
    if (is_busy) {
        return STATUS_OK;
    }
    TRY(catalog_note_has_index(cx, indexed.id));
    return indexed.has_counts ? catalog_set_counts(cx, indexed.id, indexed.rows, indexed.pages)
                              : STATUS_OK;
}

enum status
maintenance_write_facts(struct sql_session *session)
{
    const struct buf *list = &session->transaction.indexed;
    TRY(session_refresh_latest(session, session->cx.diag));
    for (size_t at = 0; at < list->size; at += sizeof(struct indexed_table)) {
        struct indexed_table indexed;
        memcpy(&indexed, list->data + at, sizeof(indexed));
        TRY(write_facts_of(&session->cx, indexed));
    }
    return STATUS_OK;
}

static enum status
count_built(struct sql_session *session, const struct table_def *table, struct object_id index,
            enum count_cause cause)
{
    struct counted c = {.rows = table_size(session->cx.txn, table->id).live_rows,
                        .only = index,
                        .cause = cause};
    bool is_set;
    indexed_table_forget_counts(&session->cx, table->id);
    if (table->partitioning != NULL || table->id.v < CATALOG_OBJECT_ID_END ||
        (c.rows == 0 && table->row_count < 0 && cause != COUNT_OF_REBUILD)) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(&session->cx, table->id, &c.table));
    TRY(statistics_index_shares(&session->cx, c.table, index, &c.index_shares));
    TRY(set_index_counts(session, &c));
    if (!has_news(c.table, c.rows)) {
        return STATUS_OK;
    }
    if (!maintenance_defer_facts(session, table->id)) {
        return try_set_counts(session, &c, false, &is_set);
    }
    *indexed_table_add(&session->cx, table->id) =
        (struct indexed_table){.id = table->id,
                               .has_counts = true,
                               .rows = (double)c.rows,
                               .pages = relpages_of(table_size(session->cx.txn, table->id))};
    return STATUS_OK;
}

enum status
maintenance_count_indexed(struct sql_session *session, const struct table_def *table,
                          struct object_id index)
{
    return count_built(session, table, index, COUNT_ANYWAY);
}

enum status
maintenance_count_rebuilt(struct sql_session *session, const struct table_def *table,
                          struct object_id index)
{
    return count_built(session, table, index, COUNT_OF_REBUILD);
}

enum status
maintenance_count_rewritten(struct sql_session *session, struct object_id id,
                            enum rewrite_count count)
{
    struct sql_context *cx = &session->cx;
    struct counted c = {.cause = COUNT_OF_REBUILD};
    bool is_set;
    TRY(catalog_table_by_id(cx, id, &c.table));
    if (c.table->partitioning != NULL || !relation_stores_rows(c.table)) {
        return STATUS_OK;
    }
    c.rows = table_size(cx->txn, id).live_rows;
    c.resets_table =
        count == REWRITE_COUNTS_BY_INDEXES && (c.rows == 0 || c.table->index_count == 0);
    indexed_table_forget_counts(cx, id);
    TRY(statistics_index_shares(cx, c.table, c.only, &c.index_shares));
    TRY(set_index_counts(session, &c));
    return c.resets_table && c.table->row_count < 0
               ? STATUS_OK
               : try_set_counts(session, &c, false, &is_set);
}

/* The table, which is locked, and those below it. They may change until they are locked.
 * As in PostgreSQL, SKIP_LOCKED waits for them. The node's own ANALYZE gets an empty tree
 * instead, for it must not be part of a deadlock. */
static enum status
lock_tree(struct sql_session *session, struct object_id id, struct partition_tree *tree_out)
{
    struct sql_context *cx = &session->cx;
    for (;;) {
        const struct table_def *table;
        bool is_locked = true;
        TRY(catalog_table_by_id(cx, id, &table));
        TRY(table->child_count > 0 ? catalog_inheritance_tree(cx, table, tree_out)
                                   : catalog_staying_tree(cx, table, tree_out));
        for (unsigned i = 1; i < tree_out->count; i++) {
            const struct object_id below = tree_out->tables[i]->id;
            is_locked = is_locked && table_lock_held(cx->txn, below, TABLE_LOCK_ACCESS_SHARE);
            enum status status =
                table_lock(cx->txn, below, TABLE_LOCK_ACCESS_SHARE,
                           session->is_of_node ? LOCK_NOWAIT : LOCK_WAIT, cx->diag);
            if (status != STATUS_OK && session->is_of_node &&
                strcmp(cx->diag->sqlstate, SQLSTATE_LOCK_NOT_AVAILABLE) == 0) {
                diag_clear(cx->diag);
                tree_out->count = 0;
                return STATUS_OK;
            }
            TRY(status);
        }
        if (is_locked) {
            return STATUS_OK;
        }
        TRY(session_refresh_latest(session, cx->diag));
    }
}

static enum status
sample_tree(const struct analyzing *a, const struct partition_tree *tree, const bool *columns,
            struct counted *counted_out)
{
    struct sql_context *cx = &a->session->cx;
    const struct table_def *table = tree->tables[0];
    const bool is_parent = table->partitioning != NULL || tree->count > 1;
    struct sample_counts *counts = arena_array(cx->arena, struct sample_counts, tree->count);
    if (a->verbose) {
        session_notice(a->session, a->session->sink, "INFO", SQLSTATE_SUCCESS,
                       "analyzing \"%s.%s\"%s", table->schema_name, table->name,
                       is_parent ? " inheritance tree" : "");
    }
    const char *target = settings_get(&a->session->settings, "default_statistics_target");
    TRY(statistics_collect(cx, tree, columns, (unsigned)strtoul(target, NULL, 10), counts));
    *counted_out = (struct counted){.table = table, .index_shares = counts[0].index_shares};
    for (unsigned i = 0; i < tree->count; i++) {
        counted_out->rows += counts[i].rows;
        if (a->verbose && (!is_parent || counts[i].rows > 0)) {
            report(a, tree->tables[i], &counts[i]);
        }
    }
    return STATUS_OK;
}

/* A table with children gets statistics of its own rows, and others of the whole tree. */
static enum status
analyze_tree(const struct analyzing *a, const struct partition_tree *tree, const bool *columns)
{
    struct sql_context *cx = &a->session->cx;
    const struct table_def *table = tree->tables[0];
    struct partition_tree counted_tree = *tree;
    struct counted c, whole;
    counted_tree.count = table->partitioning != NULL ? tree->count : 1;
    enum status status = sample_tree(a, &counted_tree, columns, &c);
    if (status == STATUS_OK && counted_tree.count < tree->count) {
        status = sample_tree(a, tree, columns, &whole);
    }
    if (status != STATUS_OK) {
        TRY(a->session->is_of_node ? pass_over_lock(cx, status) : status);
        warn_of_skip(a->session, "analyze", table->name);
        return STATUS_OK;
    }
    bool is_set;
    TRY(try_set_counts(a->session, &c, !a->skips_locked && a->must_wait_out == NULL, &is_set));
    if (!is_set && a->must_wait_out != NULL) {
        *a->must_wait_out = true;
        return STATUS_OK;
    }
    accounting_note_analyze(cx->engine->accounting, cx->database_id, table->id,
                            a->session->is_of_node);
    TRY(set_index_counts(a->session, &c));
    if (!is_set) {
        warn_of_skip(a->session, "the row count", table->name);
    }
    return is_set ? catalog_note_no_children(cx, table) : STATUS_OK;
}

static enum status
analyze_table(const struct analyzing *a, const struct task *task)
{
    struct sql_context *cx = &a->session->cx;
    const struct table_def *table;
    struct partition_tree tree;
    bool is_locked;
    TRY(lock_or_skip(a->session, task->table, a->skips_locked, "analyze", &is_locked));
    if (!is_locked) {
        return STATUS_OK;
    }
    TRY(session_refresh_latest(a->session, cx->diag));
    TRY(catalog_find_table_by_id(cx, task->table, &table));
    if (table == NULL || table->id.v == NODE_SETTING_OID) {
        return STATUS_OK; /* dropped meanwhile, or its values are secret */
    }
    TRY(catalog_refuse_outdated(cx, table->id.v));
    if (table->partitioning != NULL && table->partitioning->count == 0 &&
        table->row_count < 0) {
        /* As in PostgreSQL, the count waits for the first partition. */
        return a->skips_locked ? STATUS_OK : catalog_note_no_children(cx, table);
    }
    TRY(lock_tree(a->session, task->table, &tree));
    return tree.count > 0 ? analyze_tree(a, &tree, task->columns) : STATUS_OK;
}

enum status
maintenance_is_allowed(struct sql_context *cx, const struct table_def *table, bool *may_out)
{
    uint32_t on_table, on_database;
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_RELATION, table->id.v, 0},
                      &on_table));
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_DATABASE, cx->database_id, 0},
                      &on_database));
    *may_out = (on_table & MAY_MAINTAIN) != 0 || (on_database & RIGHT_OWNER) != 0;
    return STATUS_OK;
}

/* A role that may not gets a warning. */
static enum status
may_maintain(struct sql_context *cx, const struct table_def *table, const char *verb,
             bool *may_out)
{
    TRY(maintenance_is_allowed(cx, table, may_out));
    if (!*may_out) {
        session_notice(cx->session, cx->session->sink, "WARNING", SQLSTATE_WARNING,
                       "skipping \"%s\" --- only %s or database owner can %s it", table->name,
                       table->id.v < CATALOG_OBJECT_ID_END ? "superuser" : "table", verb);
    }
    return STATUS_OK;
}

struct collecting {
    const char *verb;
    struct buf *tasks;
    const char *schema; /* NULL: any */
};

static enum status
collect_task(void *arg, struct sql_context *cx, const struct table_def *table)
{
    bool may = false;
    const struct collecting *collecting = arg;
    if (collecting->schema == NULL || strcmp(collecting->schema, table->schema_name) == 0) {
        TRY(may_maintain(cx, table, collecting->verb, &may));
    }
    if (may) {
        const struct task task = {.table = table->id, .is_parent = table->partitioning != NULL};
        buf_append(collecting->tasks, &task, sizeof(task));
    }
    return STATUS_OK;
}

static enum status
collect_schema(struct sql_context *cx, const char *schema, const char *verb, struct buf *tasks)
{
    struct collecting collecting = {.tasks = tasks, .verb = verb, .schema = schema};
    uint32_t id = 1;
    if (schema != NULL) {
        TRY(catalog_schema_id(cx, schema, &id));
    }
    return id != 0 ? catalog_each_stored_table(cx, collect_task, &collecting)
                   : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                               "schema \"%s\" does not exist", schema);
}

/* The table of that name; NULL, with PostgreSQL's warning, for another kind of relation. */
static enum status
find_table(struct sql_session *session, const struct ast_relation *relation, const char *verb,
           struct sql_sink *sink, const struct table_def **table_out)
{
    struct sql_context *cx = &session->cx;
    const struct index_def *index = NULL;
    TRY(catalog_find_table(cx, relation->schema, relation->name, table_out));
    if (*table_out == NULL) {
        TRY(catalog_find_index(cx, relation->schema, relation->name, table_out, &index));
    }
    if (*table_out == NULL) { /* for its error */
        return catalog_get_table(cx, relation->schema, relation->name, table_out);
    }
    if (relation_is_computed_catalog(*table_out)) { /* vacuumdb names it; it stores nothing */
        *table_out = NULL;
    } else if (index != NULL || (*table_out)->kind == RELATION_SEQUENCE ||
               (*table_out)->kind == RELATION_COMPOSITE ||
               (*table_out)->kind == RELATION_FOREIGN || (*table_out)->kind == RELATION_VIEW) {
        session_notice(session, sink, "WARNING", SQLSTATE_WARNING,
                       "skipping \"%s\" --- cannot %s non-tables or special system tables",
                       relation->name, verb);
        *table_out = NULL;
    }
    return STATUS_OK;
}

static enum status
collect_columns(struct sql_context *cx, const struct table_def *table,
                const struct ast_name_list *columns, struct buf *tasks)
{
    struct task task = {.table = table->id, .is_parent = table->partitioning != NULL};
    if (columns->count > 0) {
        task.columns = calloc(table->column_count, sizeof(bool));
        ASSERT(task.columns != NULL);
    }
    buf_append(tasks, &task, sizeof(task)); /* from here on its columns are freed there */
    for (unsigned k = 0; k < columns->count; k++) {
        unsigned no = ddl_column_no(table, columns->items[k].name);
        if (no < table->column_count && task.columns[no]) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                             "column \"%s\" of relation \"%s\" appears more than once",
                             columns->items[k].name, table->name);
        }
        if (no < table->column_count) {
            task.columns[no] = true;
        } else {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                             "column \"%s\" of relation \"%s\" does not exist",
                             columns->items[k].name, table->name);
        }
    }
    return STATUS_OK;
}

/* A table and each of its partitions go by their own owners. */
static enum status
collect_tree(struct sql_context *cx, const struct table_def *table, const char *verb,
             const struct ast_name_list *columns, struct buf *tasks)
{
    struct partition_tree tree;
    TRY(catalog_partition_tree(cx, table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        bool may;
        TRY(may_maintain(cx, tree.tables[i], verb, &may));
        TRY(may ? collect_columns(cx, tree.tables[i], columns, tasks) : STATUS_OK);
    }
    return STATUS_OK;
}

/* The tables named, or all. */
static enum status
collect_tables(struct sql_session *session, const struct ast_vacuum *vacuum, const char *verb,
               struct sql_sink *sink, struct buf *tasks)
{
    struct sql_context *cx = &session->cx;
    if (vacuum->table_count == 0) {
        return collect_schema(cx, vacuum->schema, verb, tasks);
    }
    for (unsigned i = 0; i < vacuum->table_count; i++) {
        const struct ast_relation *relation = &vacuum->tables[i].table;
        const struct table_def *table;
        const struct ast_name_list *columns = &vacuum->tables[i].columns;
        TRY(find_table(session, relation, verb, sink, &table));
        TRY(table == NULL ? STATUS_OK : collect_tree(cx, table, verb, columns, tasks));
    }
    return STATUS_OK;
}

static unsigned
task_count(const struct buf *tasks)
{
    return (unsigned)(tasks->size / sizeof(struct task));
}

static struct task
task_at(const struct buf *tasks, unsigned no)
{
    struct task task;
    memcpy(&task, tasks->data + no * sizeof(task), sizeof(task));
    return task;
}

static void
free_tasks(struct buf *tasks)
{
    for (unsigned i = 0; i < task_count(tasks); i++) {
        free(task_at(tasks, i).columns);
    }
    buf_deinit(tasks);
}

/* VACUUM (SKIP_LOCKED): takes the tasks out whose tables cannot be locked at once. */
static enum status
drop_locked_tasks(struct sql_session *session, struct buf *tasks)
{
    for (unsigned i = 0; i < task_count(tasks);) {
        const struct task task = task_at(tasks, i);
        bool is_locked;
        TRY(lock_or_skip(session, task.table, true, "vacuum", &is_locked));
        if (is_locked) {
            i++;
        } else {
            uint8_t *at = tasks->data + i * sizeof(task);
            tasks->size -= sizeof(task);
            memmove(at, at + sizeof(task), tasks->size - i * sizeof(task));
            free(task.columns);
        }
    }
    return STATUS_OK;
}

/* A commit takes longer than the analysis of a small table, so such tables share one. */
static bool
may_share_commit(const struct analyzing *a, const struct task *task)
{
    return a->commits && !a->verbose && !a->skips_locked && !task->is_parent &&
           table_size(a->session->cx.txn, task->table).heap_bytes <= BATCHED_TABLE_BYTES;
}

/* Analyzes the table in the open transaction, if nothing has to be waited for. */
static enum status
join_batch(const struct analyzing *a, const struct task *task, bool *has_joined_out)
{
    struct sql_context *cx = &a->session->cx;
    const struct table_def *table = NULL;
    *has_joined_out = false;
    const enum status status = table_lock(
        cx->txn, task->table, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE, LOCK_NOWAIT, cx->diag);
    if (status != STATUS_OK) {
        return pass_over_lock(cx, status);
    }
    TRY(session_refresh_latest(a->session, cx->diag));
    TRY(catalog_find_table_by_id(cx, task->table, &table));
    if (table == NULL || table->child_count > 0) {
        return STATUS_OK;
    }
    bool must_wait = false;
    struct analyzing joining = *a;
    joining.must_wait_out = &must_wait;
    TRY(analyze_table(&joining, task));
    *has_joined_out = !must_wait;
    return STATUS_OK;
}

/* *batched_io counts the tables of users whose statistics are not committed yet. */
static enum status
analyze_next(const struct analyzing *a, const struct task *task, unsigned *batched_io)
{
    const bool is_small = may_share_commit(a, task);
    bool has_joined = false;
    TRY(*batched_io > 0 && is_small ? join_batch(a, task, &has_joined) : STATUS_OK);
    if (*batched_io > 0 && !has_joined) {
        TRY(maintenance_commit(a->maintenance));
        *batched_io = 0;
    }
    TRY(has_joined ? STATUS_OK : analyze_table(a, task));
    *batched_io += a->commits && task->table.v >= CATALOG_OBJECT_ID_END;
    if (*batched_io >= (is_small ? BATCHED_TABLES_MAX : 1)) {
        *batched_io = 0;
        return maintenance_commit(a->maintenance);
    }
    return STATUS_OK;
}

static enum status
analyze_tables(const struct analyzing *a, const struct buf *tasks)
{
    unsigned batched = 0;
    maintenance_begin_stage(a->maintenance, task_count(tasks));
    for (unsigned i = 0; i < task_count(tasks); i++) {
        const struct task task = task_at(tasks, i);
        maintenance_begin_work(a->maintenance,
                               (struct work){.kind = WORK_ANALYZE, .table = task.table});
        /* Statistics of a catalog table have one place, which `postgres` has. No plan uses
         * them. */
        bool is_kept = task.table.v >= CATALOG_OBJECT_ID_END ||
                       a->maintenance->session->cx.database_id == DATABASE_POSTGRES_OID;
        TRY(is_kept ? analyze_next(a, &task, &batched) : STATUS_OK);
    }
    return a->commits && task_count(tasks) > 0 ? maintenance_commit(a->maintenance) : STATUS_OK;
}

/* ---- options ---- */
/* Of VACUUM: which values ask for what is done anyway; others are refused. */
enum meaning {
    TAKEN,     /* true or false: the same is done */
    TRUE_ONLY, /* what is always done */
    FALSE_ONLY,
};

static enum status
check_parallel(struct sql_context *cx, const struct ast_option *option)
{
    char *end = NULL;
    long count = option->value == NULL ? -1 : strtol(option->value, &end, 10);
    if (option->value != NULL && *end == 0 && count >= 0 && count <= 1024) {
        return STATUS_OK; /* the most workers; none is used */
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
              option->value == NULL ? "parallel option requires a value between 0 and 1024"
                                    : "parallel workers for vacuum must be between 0 and 1024");
    diag_position(cx->diag, option->position);
    return STATUS_INVALID;
}

static enum status
check_meaning(struct sql_context *cx, const struct ast_option *option, enum meaning meaning,
              const char *statement)
{
    bool on = true;
    bool is_auto = strcmp(option->name, "index_cleanup") == 0 && option->value != NULL &&
                   strcasecmp(option->value, "auto") == 0;
    if (!is_auto) {
        TRY(option_bool(cx, option, &on));
    }
    bool fits = meaning == TAKEN || on == (meaning == TRUE_ONLY);
    return fits ? STATUS_OK : option_unsupported(cx, option, statement);
}

struct vacuum_options {
    bool analyze, full, verbose, skips_locked;
};

/* NULL: the option is none of these, or not one of this statement. */
static bool *
flag_of(struct vacuum_options *options, const char *name, bool is_vacuum)
{
    return strcmp(name, "verbose") == 0       ? &options->verbose
           : strcmp(name, "skip_locked") == 0 ? &options->skips_locked
           : !is_vacuum                       ? NULL
           : strcmp(name, "analyze") == 0     ? &options->analyze
           : strcmp(name, "full") == 0        ? &options->full
                                              : NULL;
}

static enum status
check_options(struct sql_context *cx, const struct ast_vacuum *vacuum, bool is_vacuum,
              struct vacuum_options *options_out)
{
    static const struct {
        const char *name;
        enum meaning meaning;
    } known[] = {
        {"freeze", TAKEN},                /* no version needs it later */
        {"disable_page_skipping", TAKEN}, /* no page is skipped */
        {"index_cleanup", TRUE_ONLY},     /* done as far as there are dead rows */
        {"process_toast", TAKEN},         /* there are no such tables */
        {"truncate", FALSE_ONLY},         /* free pages stay the table's */
    };
    const char *statement = is_vacuum ? "VACUUM" : "ANALYZE";
    *options_out = (struct vacuum_options){0};
    for (unsigned i = 0; i < vacuum->options.count; i++) {
        const struct ast_option *option = &vacuum->options.items[i];
        bool *flag = flag_of(options_out, option->name, is_vacuum);
        unsigned k = 0;
        while (k < ARRAY_SIZE(known) && strcmp(known[k].name, option->name) != 0) {
            k++;
        }
        if (is_vacuum && k < ARRAY_SIZE(known)) {
            TRY(check_meaning(cx, option, known[k].meaning, statement));
        } else if (flag != NULL) {
            TRY(option_bool(cx, option, flag));
        } else if (is_vacuum && strcmp(option->name, "parallel") == 0) {
            TRY(check_parallel(cx, option));
        } else {
            return option_unknown(cx, option, statement);
        }
    }
    if (options_out->full && options_out->skips_locked) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "VACUUM option \"skip_locked\" is not supported with FULL");
    }
    for (unsigned i = 0; is_vacuum && !options_out->analyze && i < vacuum->table_count; i++) {
        if (vacuum->tables[i].columns.count > 0) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "ANALYZE option must be specified when a column list is provided");
        }
    }
    return STATUS_OK;
}

/* ---- the statements ---- */

#define TARGET_NAMES_MAX 8U

static const char *
target_of(struct arena *arena, const struct ast_vacuum *vacuum)
{
    if (vacuum->table_count == 0) {
        return vacuum->schema == NULL ? "all tables"
                                      : arena_printf(arena, "schema %s", vacuum->schema);
    }
    const char *names = maintenance_name(arena, &vacuum->tables[0].table);
    for (unsigned i = 1; i < MIN(vacuum->table_count, TARGET_NAMES_MAX); i++) {
        names = arena_printf(arena, "%s, %s", names,
                             maintenance_name(arena, &vacuum->tables[i].table));
    }
    return vacuum->table_count > TARGET_NAMES_MAX ? arena_printf(arena, "%s, ...", names)
                                                  : names;
}

static enum status
announce_tables(struct sql_session *session, const struct buf *tasks)
{
    for (unsigned i = 0; i < task_count(tasks); i++) {
        const struct table_def *table;
        TRY(catalog_find_table_by_id(&session->cx, task_at(tasks, i).table, &table));
        if (table == NULL) {
            continue;
        }
        session_notice(session, session->sink, "INFO", SQLSTATE_SUCCESS,
                       "vacuuming \"%s.%s.%s\"", session->database, table->schema_name,
                       table->name);
    }
    return STATUS_OK;
}

/* Gives NULL for a table whose definition is being changed. It keeps its counts, because VACUUM
 * and REINDEX CONCURRENTLY wait for no lock. */
static enum status
lock_for_counts(struct sql_session *session, struct object_id id,
                const struct table_def **table_out)
{
    struct sql_context *cx = &session->cx;
    *table_out = NULL;
    if (id.v < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    enum status status =
        table_lock(cx->txn, id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE, LOCK_NOWAIT, cx->diag);
    if (status != STATUS_OK) {
        return pass_over_lock(cx, status);
    }
    txn_grant_reserve(cx->txn); /* VACUUM must run on a full disk */
    TRY(session_refresh_latest(session, cx->diag));
    return catalog_find_table_by_id(cx, id, table_out);
}

enum status
maintenance_count_replaced(struct sql_session *session, struct object_id id,
                           struct object_id index, bool is_concurrent)
{
    const struct table_def *table = NULL;
    TRY(store_writer_term(session->cx.store) != 0 ? lock_for_counts(session, id, &table)
                                                  : STATUS_OK);
    if (table == NULL || table->partitioning != NULL) {
        return STATUS_OK;
    }
    struct counted c = {.table = table,
                        .rows = table_size(session->cx.txn, id).live_rows,
                        .only = index,
                        .cause = is_concurrent ? COUNT_ANYWAY : COUNT_OF_REBUILD};
    TRY(statistics_index_shares(&session->cx, table, index, &c.index_shares));
    TRY(set_index_counts(session, &c));
    return has_news(table, c.rows) ? try_set_counts(session, &c, false, &(bool){false})
                                   : STATUS_OK;
}

/* A partial index is counted by a scan, which is left until the work is done. */
static enum status
count_vacuumed(struct sql_session *session, struct task *task, enum count_cause cause,
               bool is_done)
{
    struct sql_context *cx = &session->cx;
    struct counted c = {.cause = cause};
    TRY(task->is_parent || task->is_unchanged
            ? STATUS_OK
            : lock_for_counts(session, task->table, &c.table));
    if (c.table == NULL) {
        return STATUS_OK;
    }
    const struct object_size size = table_size(cx->txn, task->table);
    c.rows = size.live_rows;
    task->is_unchanged =
        c.rows > CONDITION_SAMPLE_ROWS && size.dead_rows == 0 && !has_news(c.table, c.rows);
    TRY(is_done ? statistics_index_shares(cx, c.table, c.only, &c.index_shares) : STATUS_OK);
    if (is_done && cause == COUNT_OF_VACUUM) {
        return c.index_shares != NULL ? set_index_counts(session, &c) : STATUS_OK;
    }
    TRY(try_set_counts(session, &c, false, &(bool){false}));
    return set_index_counts(session, &c);
}

/* The counts are committed before the work on each node, which no switchover waits for. VACUUM
 * FULL changes the pages, so it counts afterwards, if its node is still the primary. */
static enum status
count_tables(struct sql_session *session, struct buf *tasks, enum count_cause cause,
             bool is_done)
{
    for (unsigned i = 0; i < task_count(tasks); i++) {
        TRY(count_vacuumed(session, (struct task *)(void *)tasks->data + i, cause, is_done));
    }
    return STATUS_OK;
}

static enum status
vacuum_tables(struct maintenance *m, const struct ast_vacuum *vacuum, struct buf *tasks)
{
    static const char *const operations[2][2] = {{"VACUUM", "VACUUM ANALYZE"},
                                                 {"VACUUM FULL", "VACUUM FULL ANALYZE"}};
    struct sql_session *session = m->session;
    struct vacuum_options options;
    TRY(check_options(&session->cx, vacuum, true, &options));
    TRY(collect_tables(session, vacuum, "vacuum", session->sink, tasks));
    TRY(options.skips_locked ? drop_locked_tasks(session, tasks) : STATUS_OK);
    TRY(options.verbose ? announce_tables(session, tasks) : STATUS_OK);
    m->verbose = options.verbose;
    m->is_vacuum_full = options.full;
    TRY(maintenance_begin(m, operations[options.full][options.analyze],
                          target_of(session->cx.arena, vacuum), 1U + options.analyze));
    for (unsigned i = 0; i < task_count(tasks); i++) {
        struct object_id table = task_at(tasks, i).table;
        if (options.full) {
            TRY(vacuum_full_add(m, table));
        } else if (!task_at(tasks, i).is_parent) {
            maintenance_add(m, (struct work){.kind = WORK_VACUUM, .table = table});
        }
    }
    if (options.full && task_count(tasks) > 0) { /* it costs every node a checkpoint */
        maintenance_add(m, (struct work){.kind = WORK_RELEASE_SPACE});
    }
    TRY(options.analyze || options.full ? STATUS_OK
                                        : count_tables(session, tasks, COUNT_OF_VACUUM, false));
    TRY(maintenance_commit(m)); /* the statement's own snapshot would hold dead rows back */
    TRY(maintenance_on_each_node(m));
    const struct analyzing a = {session, options.verbose, options.skips_locked, m, true, NULL};
    if (options.analyze) {
        return analyze_tables(&a, tasks);
    }
    return store_writer_term(session->cx.store) != 0
               ? count_tables(session, tasks, options.full ? COUNT_OF_REBUILD : COUNT_OF_VACUUM,
                              true)
               : STATUS_OK;
}

enum status
statement_vacuum(struct sql_session *session, struct run *run, struct sql_sink *sink,
                 struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    TRY(session_forbid_block(session, "VACUUM", session->cx.diag));
    if (txn_has_writes(session->transaction.txn)) {
        return diag_fail(session->cx.diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                         "VACUUM cannot run inside a transaction block");
    }
    struct maintenance m = {.session = session};
    struct buf tasks = BUF_EMPTY;
    enum status status = vacuum_tables(&m, &run->compiled->ast->vacuum, &tasks);
    free_tasks(&tasks);
    return maintenance_end(&m, status);
}

/* Statistics of temporary tables reach no other node, and nobody waits for the node's own. */
static enum status
analyze_and_await(struct maintenance *m, const struct ast_vacuum *analyze, struct buf *tasks)
{
    struct sql_session *session = m->session;
    struct vacuum_options options;
    TRY(check_options(&session->cx, analyze, false, &options));
    TRY(collect_tables(session, analyze, "analyze", session->sink, tasks));
    const struct analyzing a = {
        session, options.verbose, options.skips_locked, m, maintenance_is_alone(session), NULL};
    const char *target = target_of(session->cx.arena, analyze);
    const struct work await = {.kind = WORK_AWAIT_STATISTICS};
    bool awaits = false;
    for (unsigned i = 0; i < task_count(tasks); i++) {
        awaits |= !object_is_temporary(task_at(tasks, i).table) && !session->is_of_node;
    }
    TRY(maintenance_begin(m, "ANALYZE", target, 1U + (awaits && a.commits)));
    if (awaits) {
        maintenance_follow_commit(session, "ANALYZE", target, await);
    }
    TRY(analyze_tables(&a, tasks));
    return maintenance_await_nodes(m);
}

enum status
statement_analyze(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    struct maintenance m = {.session = session};
    struct buf tasks = BUF_EMPTY;
    enum status status = analyze_and_await(&m, &run->compiled->ast->vacuum, &tasks);
    free_tasks(&tasks);
    return maintenance_end(&m, status);
}
