/* vacuum_full.c: see vacuum_full.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/maintenance/vacuum_full.h"
#include "sql/define/define.h"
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
