/* vacuum_full.c: see vacuum_full.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/vacuum_full.h"
#include "sql/exec/rewrite.h"

/* ---- values of dropped columns: only the log can remove them from the state ---- */

static bool
has_dropped_value(const struct table_def *table, struct slice tuple,
                  struct column_value *values)
{
    bool has = false;
    tuple_decode(tuple, table->storage.kinds, table->column_count, values);
    for (unsigned i = 0; i < table->column_count; i++) {
        has |= table->columns[i].dropped && !values[i].is_null && values[i].bytes.data != NULL;
    }
    return has;
}

static enum status
find_dropped_value(struct sql_context *cx, const struct table_def *table, bool *found_out)
{
    bool goes_on = false;
    for (unsigned i = 0; i < table->column_count; i++) {
        goes_on |= table->columns[i].dropped;
    }
    struct column_value *values =
        arena_array(cx->arena, struct column_value, table->column_count + 1);
    struct table_scan *scan = NULL;
    enum status status =
        goes_on ? table_scan_open(cx->txn, table->id, &scan, cx->diag) : STATUS_OK;
    *found_out = false;
    while (status == STATUS_OK && goes_on && !*found_out) {
        struct row_view row;
        unsigned count = 0;
        status = table_scan_next(scan, &row, 1, &count, cx->diag);
        goes_on = status == STATUS_OK && count > 0;
        if (goes_on) {
            *found_out = has_dropped_value(table, row.tuple, values);
            status = txn_check(cx->txn, cx->diag);
        }
    }
    table_scan_close(scan);
    return status;
}

/* Writes the live rows into a new generation of the table, as one transaction of the log. */
static enum status
rewrite_table(struct maintenance *m, struct object_id id)
{
    struct sql_context *cx = &m->session->cx;
    const struct table_def *table;
    struct rewrite *rewrite = NULL;
    TRY(ddl__lock_alone(m->session, id, TABLE_LOCK_ACCESS_EXCLUSIVE)); /* for REPEATABLE READ */
    TRY(catalog_table_by_id(cx, id, &table));
    if (m->verbose) {
        session__notice(m->session, m->session->sink, "INFO", SQLSTATE_SUCCESS,
                        "\"%s\": writing all rows anew, without the values of dropped columns",
                        table->name);
    }
    enum status status = rewrite_begin(cx, table, &rewrite);
    if (status == STATUS_OK) {
        status = rewrite_rows(rewrite, table,
                              arena_array(cx->arena, struct expr *, table->column_count + 1));
    }
    rewrite_end(rewrite);
    return status;
}

/* ---- the lock ---- */

static enum status
release_table(struct maintenance *m)
{
    bool held = m->holds_lock;
    m->holds_lock = false;
    return held ? maintenance_commit(m) : STATUS_OK;
}

/* maintenance.prepare */
static enum status
lock_for(struct maintenance *m, struct work work)
{
    struct sql_session *session = m->session;
    const struct table_def *table;
    bool rewrites = false;
    TRY(release_table(m));
    if (work.kind != WORK_COMPACT) {
        return STATUS_OK;
    }
    TRY(ddl__lock_object(session, work.table.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
    m->holds_lock = true;
    TRY(maintenance_table(&session->cx, work.table, &table));
    TRY(table == NULL ? STATUS_OK : find_dropped_value(&session->cx, table, &rewrites));
    if (rewrites) {
        TRY(rewrite_table(m, work.table));
        return release_table(m);
    }
    session__forget_snapshot(session); /* it would hold dead rows back */
    return STATUS_OK;
}

/* Catalogs get a plain vacuum only, because every session scans them without a lock. */
enum status
vacuum_full_add(struct maintenance *m, struct object_id id)
{
    const struct table_def *table;
    if (id.v < CATALOG_OBJECT_ID_END) {
        maintenance_add(m, (struct work){.kind = WORK_VACUUM, .table = id});
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(&m->session->cx, id, &table));
    m->prepare = lock_for;
    maintenance_add(m, (struct work){.kind = WORK_COMPACT, .table = id});
    maintenance_add_indexes(m, WORK_REBUILD_INDEX, table);
    return STATUS_OK;
}
