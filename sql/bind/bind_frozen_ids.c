/* bind_frozen_ids.c: the type of relfrozenxid, datfrozenxid, relminmxid and datminmxid.
 *
 * The catalog stores them as oid, and release 0.6.0 showed them so. After finalize they are
 * xid, as in PostgreSQL. That type has no order and few casts, so a query that does not bind
 * with it is bound once more with oid.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/bind_internal.h"
#include "sql/catalog/columns.h"
#include "sql/func/system/object_address.h"
#include "storage/page/pages_versions.h"

#define FROZEN_XIDS_SINCE RELEASE_NUMBER(0, 6, 1)

const struct table_def *
bind__with_frozen_xids(struct binder *b, const struct table_def *table)
{
    const bool is_class = table->id.v == CLASS_RELATION;
    if ((!is_class && table->id.v != CLASS_DATABASE) || b->frozen_ids == FROZEN_IDS_AS_OID ||
        b->cx->store == NULL ||
        pages_versions(store_pages(b->cx->store)).cluster < FROZEN_XIDS_SINCE) {
        return table;
    }
    struct table_def *shown = arena_new(b->arena, struct table_def);
    struct column_def *columns = arena_array(b->arena, struct column_def, table->column_count);
    memcpy(columns, table->columns, table->column_count * sizeof(*columns));
    columns[is_class ? COL_PG_CLASS_RELFROZENXID : COL_PG_DATABASE_DATFROZENXID].type =
        TYPE_XID;
    columns[is_class ? COL_PG_CLASS_RELMINMXID : COL_PG_DATABASE_DATMINMXID].type = TYPE_XID;
    *shown = *table;
    shown->columns = columns;
    b->frozen_ids = FROZEN_IDS_AS_XID;
    return shown;
}

/* Errors of class 42 are about names and types. */
static bool
may_be_about_types(const struct diag *diag)
{
    return diag != NULL &&
           (strncmp(diag->sqlstate, "42", 2) == 0 || diag->status == STATUS_UNSUPPORTED);
}

enum status
bind__either_frozen_ids(struct binder *b, bind_attempt_fn *attempt, const void *arg,
                        struct query **query_out)
{
    const struct binder before = *b;
    b->frozen_ids = FROZEN_IDS_NOT_MET;
    enum status status = attempt(b, arg, query_out);
    if (status != STATUS_OK && b->frozen_ids == FROZEN_IDS_AS_XID &&
        may_be_about_types(b->cx->diag)) {
        struct diag *first = arena_new(b->arena, struct diag);
        const struct binder failed = *b;
        *first = *b->cx->diag;
        diag_clear(b->cx->diag);
        *b = before;
        b->frozen_ids = FROZEN_IDS_AS_OID;
        if (attempt(b, arg, query_out) == STATUS_OK) {
            status = STATUS_OK;
        } else {
            *b = failed;
            *b->cx->diag = *first;
        }
    }
    b->frozen_ids = before.frozen_ids;
    return status;
}
