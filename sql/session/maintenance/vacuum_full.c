/* vacuum_full.c: see vacuum_full.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/maintenance/vacuum_full.h"
#include "base/errors.h"
#include "sql/catalog/objects/main_fork.h"
#include "sql/define/define.h"
#include "sql/exec/rewrite.h"
#include "sql/session/notice.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "storage/snapshot/named_snapshot.h"

/* ---- dropped columns ---- */

static bool
has_dropped_column(const struct table_def *table)
{
    bool has = false;
    for (unsigned i = 0; i < table->column_count; i++) {
        has |= table->columns[i].dropped;
    }
    return has;
}

/* One small transaction of the log, after which each node erases the values in its turn. */
static enum status
discard_dropped_columns(struct maintenance *m, struct object_id id)
{
    struct sql_context *cx = &m->session->cx;
    const struct table_def *table;
    bool is_dropped[TUPLE_COLUMNS_MAX] = {0};
    TRY(catalog_find_table_by_id(cx, id, &table));
    for (unsigned i = 0; table != NULL && i < table->column_count; i++) {
        is_dropped[i] = table->columns[i].dropped;
    }
    return table == NULL ? STATUS_OK : table_discard_columns(cx->txn, id, is_dropped, cx->diag);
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
    struct sql_context *cx = &session->cx;
    TRY(release_table(m));
    if (work.kind != WORK_ERASE && work.kind != WORK_COMPACT) {
        return STATUS_OK;
    }
    if (named_snapshots_await_checkpoint(cx->store)) { /* until then they hold vacuum back */
        TRY(cx->host->checkpoint(cx->host_arg, session->waiter, cx->diag));
    }
    TRY(ddl_lock_object(session, work.table.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
    m->holds_lock = true;
    if (work.kind == WORK_ERASE) {
        TRY(discard_dropped_columns(m, work.table));
        TRY(release_table(m));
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
    if (has_dropped_column(table)) {
        maintenance_add(m, (struct work){.kind = WORK_ERASE, .table = id});
    }
    maintenance_add(m, (struct work){.kind = WORK_COMPACT, .table = id});
    maintenance_add_indexes(m, WORK_REBUILD_INDEX, table);
    return STATUS_OK;
}

/* ---- new row ids ---- */

/* The functions of the indexes run as the table's owner, as in PostgreSQL. */
static enum status
write_anew(struct sql_context *cx, const struct table_def *table)
{
    struct expr **unchanged = arena_array(cx->arena, struct expr *, table->column_count + 1);
    struct rewrite *rewrite = NULL;
    const struct acting before = cx->acting;
    cx->acting = (struct acting){.role = table->owner};
    enum status status = rewrite_begin(cx, table, false, &rewrite);
    status = status == STATUS_OK ? rewrite_rows(rewrite, table, unchanged) : status;
    rewrite_end(rewrite);
    cx->acting = before;
    return status;
}

/* VACUUM FULL must run on a full disk, and has freed what it could by now. */
static enum status
write_anew_if_room(struct sql_session *session, const struct table_def *table)
{
    struct sql_context *cx = &session->cx;
    const uint64_t savepoint = txn_savepoint(cx->txn);
    const enum status status = write_anew(cx, table);
    if (status != STATUS_OK && strcmp(cx->diag->sqlstate, SQLSTATE_DISK_FULL) != 0) {
        return status;
    }
    if (status != STATUS_OK) {
        txn_rollback_to(cx->txn, savepoint);
        diag_clear(cx->diag);
        session_notice(session, session->sink, "WARNING", SQLSTATE_DISK_FULL,
                       "table \"%s\" keeps its length, because the disk is nearly full",
                       table->name);
    }
    txn_release(cx->txn, savepoint);
    return STATUS_OK;
}

enum status
vacuum_full_renumber(struct maintenance *m, struct object_id id)
{
    struct sql_session *session = m->session;
    struct sql_context *cx = &session->cx;
    const struct table_def *table;
    if (id.v < CATALOG_OBJECT_ID_END || store_writer_term(cx->store) == 0 ||
        txn_read_only(cx->txn) || session->settings.in_maintenance) {
        return STATUS_OK;
    }
    TRY(session_refresh_latest(session, cx->diag));
    if (!main_fork_is_sparse(cx, id)) {
        return STATUS_OK;
    }
    TRY(ddl_lock_object(session, id.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_find_table_by_id(cx, id, &table));
    TRY(table == NULL ? STATUS_OK : write_anew_if_room(session, table));
    return maintenance_commit(m);
}
