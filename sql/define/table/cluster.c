/* cluster.c: CLUSTER writes the rows of a table anew, in the order of an index. They go through
 * the log like those of any rewrite, so all nodes get the same order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/stored_index.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/exec/rewrite.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"
#include "sql/settings/options.h"

struct clustering {
    struct sql_session *session;
    bool verbose;
    struct buf tables; /* struct object_id: those that a CLUSTER without a name has found */
};

static const struct index_def *
marked_index(const struct table_def *table)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].marks[MARK_CLUSTERED]) {
            return &table->indexes[i];
        }
    }
    return NULL;
}

static enum status
bind_keys(struct sql_context *cx, const struct table_def *table, const struct index_def *index,
          struct expr **keys_out)
{
    struct index_exprs computed = {0};
    TRY(index_is_plain(index) ? STATUS_OK : stored_bind_index(cx, table, index, &computed));
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        const unsigned no = index->storage.columns[i].column_no;
        if (no == COLUMN_COMPUTED) {
            ASSERT(computed.exprs != NULL);
            keys_out[i] = *computed.exprs++;
            continue;
        }
        keys_out[i] = arena_new(cx->arena, struct expr);
        *keys_out[i] = (struct expr){.kind = EXPR_COLUMN,
                                     .type = table->columns[no].type,
                                     .typmod = -1,
                                     .column.column_no = no};
    }
    return STATUS_OK;
}

/* The table is locked. The functions of the index run as its owner, as in PostgreSQL. */
static enum status
order_rows(const struct clustering *c, const struct table_def *table,
           const struct index_def *index)
{
    struct sql_context *cx = session_context(c->session);
    struct expr *keys[INDEX_COLUMNS_MAX];
    struct rewrite *rewrite = NULL;
    TRY(ddl__check_idle(c->session, table, "CLUSTER"));
    TRY(bind_keys(cx, table, index, keys));
    if (c->verbose) {
        session_notice(c->session, session_sink(c->session), "INFO", SQLSTATE_SUCCESS,
                       "clustering \"%s.%s\" using sequential scan and sort",
                       table->schema_name, table->name);
    }
    const struct acting before = cx->acting;
    cx->acting = (struct acting){.role = table->owner};
    enum status status = rewrite_begin(cx, table, false, &rewrite);
    if (status == STATUS_OK) {
        status = rewrite_rows_in_order(rewrite, &index->storage, keys);
    }
    rewrite_end(rewrite);
    cx->acting = before;
    TRY(status);
    const struct object_id id = table->id;
    TRY(ddl__mark_clustered(cx, table, index));
    return maintenance_count_rewritten(c->session, id, REWRITE_COUNTS_ITSELF);
}

static enum status
may_cluster(struct sql_context *cx, const struct table_def *table, bool *may_out)
{
    uint32_t rights = 0;
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_RELATION, table->id.v, 0},
                      &rights));
    *may_out = (rights & MAY_MAINTAIN) != 0;
    return STATUS_OK;
}

/* Locks the partitions below a locked table, except for those with rows that others own. A wait
 * may renew the definitions, so the walk goes by ids. */
static enum status
lock_own_partitions(struct sql_session *session, struct object_id parent)
{
    struct sql_context *cx = session_context(session);
    struct buf ids = BUF_EMPTY;
    TRY(thread_check_stack(cx->diag));
    enum status status = catalog_partitions_of(cx, parent, &ids);
    for (size_t at = 0; status == STATUS_OK && at < ids.size; at += sizeof(parent)) {
        const struct object_id id = {get_u32(ids.data + at)};
        const struct table_def *partition;
        bool may = false;
        status = catalog_table_by_id(cx, id, &partition);
        status = status == STATUS_OK ? may_cluster(cx, partition, &may) : status;
        if (status == STATUS_OK && (may || partition->partitioning != NULL)) {
            status = ddl__lock_alone(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE);
            status = status == STATUS_OK ? lock_own_partitions(session, id) : status;
        }
    }
    buf_deinit(&ids);
    return status;
}

/* Partitions of other owners are left out, also if they have become the role's meanwhile. */
static enum status
order_tree(const struct clustering *c, const struct table_def *table,
           const struct index_def *index)
{
    struct sql_context *cx = session_context(c->session);
    const struct partitioning *p = table->partitioning;
    bool may = false;
    TRY(thread_check_stack(cx->diag));
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        const struct table_def *partition;
        TRY(catalog_table_by_id(cx, p->partitions[i].table, &partition));
        const struct index_def *attached = partition_index(partition, index->id);
        TRY(attached == NULL ? STATUS_OK : order_tree(c, partition, attached));
    }
    TRY(may_cluster(cx, table, &may));
    may &= table_lock_held(cx->txn, table->id, TABLE_LOCK_ACCESS_EXCLUSIVE);
    return p == NULL && may ? order_rows(c, table, index) : STATUS_OK;
}

static enum status
cluster_named(const struct clustering *c, const struct ast_cluster *ast)
{
    struct sql_context *cx = session_context(c->session);
    const struct table_def *table;
    struct object_id id = {0};
    for (bool moved = true; moved;) {
        TRY(ddl__get_maintained(cx, &ast->table, &table));
        if (table->id.v < CATALOG_OBJECT_ID_END) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "CLUSTER of a system catalog is not supported");
        }
        if (!relation_stores_rows(table)) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "\"%s\" is not a table or materialized view", table->name);
        }
        id = table->id;
        TRY(ddl__lock_alone(c->session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(ddl_name_moved(cx, &ast->table, id, &moved));
    }
    TRY(ddl__get_maintained(cx, &ast->table, &table));
    TRY(lock_own_partitions(c->session, id));
    TRY(catalog_table_by_id(cx, id, &table));
    const struct index_def *index = marked_index(table);
    TRY(ast->index == NULL ? STATUS_OK
                           : ddl__find_cluster_index(cx, table, ast->index, &index));
    if (index == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "there is no previously clustered index for table \"%s\"",
                         table->name);
    }
    TRY(table->partitioning == NULL ? STATUS_OK
                                    : session_forbid_block(c->session, "CLUSTER", cx->diag));
    return order_tree(c, table, index);
}

/* catalog_each_fn */
static enum status
collect_marked(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct clustering *c = arg;
    bool may = false;
    TRY(marked_index(table) == NULL ? STATUS_OK : may_cluster(cx, table, &may));
    if (may) {
        buf_append(&c->tables, &table->id, sizeof(table->id));
    }
    return STATUS_OK;
}

/* Each table in a transaction of its own, so that only one is locked at a time. */
static enum status
cluster_all(struct clustering *c, struct maintenance *m)
{
    struct sql_context *cx = session_context(c->session);
    TRY(session_forbid_block(c->session, "CLUSTER", cx->diag));
    TRY(catalog_each_table(cx, collect_marked, c));
    TRY(maintenance_begin(m, "CLUSTER", arena_printf(cx->arena, "database %s", cx->database),
                          1));
    for (size_t at = 0; at < c->tables.size; at += sizeof(struct object_id)) {
        struct object_id id;
        const struct table_def *table;
        memcpy(&id, c->tables.data + at, sizeof(id));
        TRY(ddl_lock_object(c->session, id.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(catalog_find_table_by_id(cx, id, &table));
        const struct index_def *index = table == NULL ? NULL : marked_index(table);
        TRY(index == NULL ? STATUS_OK : order_tree(c, table, index));
        TRY(maintenance_commit(m));
    }
    return STATUS_OK;
}

enum status
statement_cluster(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_cluster *ast = &run->compiled->ast->cluster;
    struct sql_context *cx = session_context(session);
    struct clustering c = {.session = session};
    for (unsigned i = 0; i < ast->options.count; i++) {
        const struct ast_option *option = &ast->options.items[i];
        TRY(strcmp(option->name, "verbose") == 0 ? option_bool(cx, option, &c.verbose)
                                                 : option_unknown(cx, option, "CLUSTER"));
    }
    if (ast->table.name != NULL) {
        return cluster_named(&c, ast);
    }
    struct maintenance m = {.session = session};
    const enum status status = cluster_all(&c, &m);
    buf_deinit(&c.tables);
    return maintenance_end(&m, status);
}
