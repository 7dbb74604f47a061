/* replaced_rows.c: see replaced_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/replaced_rows.h"
#include "sql/catalog/cache/generation.h"
#include "sql/func/func_session.h"
#include "storage/txn/snapshot.h"

/* A statement locks only the partitions that it reads, but the next one must find the others as
 * of the same moment. */
enum status
catalog__is_relied_on(struct sql_context *cx, const struct table_def *table, bool *is_out)
{
    struct sql_context behind = catalog__behind(cx);
    *is_out = txn_relies_on_rows(cx->txn, table->id);
    while (!*is_out && table->parent.v != 0) {
        TRY(catalog_table_by_id(&behind, table->parent, &table));
        *is_out = txn_relies_on_rows(cx->txn, table->id);
    }
    return STATUS_OK;
}

enum status
catalog__loses_rows(struct sql_context *cx, const struct table_def *old, bool *loses_out)
{
    bool keeps;
    *loses_out = txn_has_left_rows(cx->txn, old->id);
    if (!txn_missed_truncation(cx->txn, old->id)) {
        return STATUS_OK;
    }
    TRY(catalog__is_relied_on(cx, old, &keeps));
    if (!keeps && txn_read_only(cx->txn)) { /* pg_dump locks after it has taken its snapshot */
        TRY(func_client_is_pg_dump(cx, &keeps));
    }
    *loses_out = !keeps;
    return STATUS_OK;
}
