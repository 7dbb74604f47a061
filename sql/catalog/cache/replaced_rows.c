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

/* pg_dump locks after it has taken its snapshot. */
static enum status
is_dump(struct sql_context *cx, bool *is_out)
{
    *is_out = false;
    return txn_read_only(cx->txn) ? func_client_is_pg_dump(cx, is_out) : STATUS_OK;
}

enum status
catalog__keeps_name(struct sql_context *cx, struct object_id table, bool *keeps_out)
{
    *keeps_out = false;
    if (!catalog__keeps_names(cx) || txn_came_late(cx->txn, table)) {
        return STATUS_OK;
    }
    *keeps_out = txn_relies_on_rows(cx->txn, table);
    TRY(*keeps_out ? STATUS_OK : is_dump(cx, keeps_out));
    if (!*keeps_out) {
        txn_note_late(cx->txn, table);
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
    TRY(keeps ? STATUS_OK : is_dump(cx, &keeps));
    *loses_out = !keeps;
    return STATUS_OK;
}
