/* locked_names.c: see locked_names.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/locked_names.h"
#include "base/thread.h"
#include "sql/catalog/partition/partition.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

enum status
ddl_name_moved(struct sql_context *cx, const struct ast_relation *name, struct object_id locked,
               bool *moved_out)
{
    const struct table_def *table;
    const struct index_def *index = NULL;
    TRY(catalog_find_table(cx, name->schema, name->name, &table)); /* of any owner */
    TRY(table != NULL ? STATUS_OK
                      : catalog_find_index(cx, name->schema, name->name, &table, &index));
    *moved_out = table == NULL || table->id.v != locked.v;
    return thread_check_stack(cx->diag); /* callers start over by recursion */
}

enum status
ddl_bind_source(struct sql_session *session, const struct ast_statement *source,
                struct bind_params *params, struct query **query_out)
{
    struct sql_context *cx = session_context(session);
    for (unsigned attempt = 0;; attempt++) {
        enum status status = bind_locked_query(cx, source, params, query_out);
        if (status == STATUS_OK) {
            (*query_out)->may_lack_only = source->may_lack_only;
        }
        bool is_final =
            status != STATUS_OK && status != STATUS_INVALID && status != STATUS_NOT_FOUND;
        if (is_final || attempt == RESTARTS_MAX || !session_definitions_moved(session)) {
            return status;
        }
        diag_clear(cx->diag);
        TRY(session_snapshot(session, cx->diag));
    }
}

static enum status
lock_domains(struct sql_context *cx, struct object_id id)
{
    const struct table_def *table;
    struct object_id *domains = NULL;
    TRY(catalog_find_table_by_id(cx, id, &table));
    unsigned count = table == NULL ? 0 : catalog_domains_of(table, cx->arena, &domains);
    for (unsigned i = 0; i < count; i++) {
        TRY(table_lock(cx->txn, domains[i], TABLE_LOCK_ROW_SHARE, LOCK_WAIT, cx->diag));
    }
    return STATUS_OK;
}

enum status
ddl_lock_for_rows(struct sql_session *session, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table = NULL;
    TRY(thread_check_stack(cx->diag));
    TRY(lock_domains(cx, id));
    TRY(ddl_lock(session, id, TABLE_LOCK_ROW_EXCLUSIVE));
    TRY(catalog_find_table_by_id(cx, id, &table));
    if (table == NULL) {
        return STATUS_OK; /* the caller looks for the name again */
    }
    const struct partitioning *p = table->partitioning;
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        TRY(p->partitions[i].is_partitioned && !p->partitions[i].has_left
                ? ddl_lock_for_rows(session, p->partitions[i].table)
                : STATUS_OK);
    }
    return STATUS_OK;
}
