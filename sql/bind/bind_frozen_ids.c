/* bind_frozen_ids.c: the type of relfrozenxid, datfrozenxid, relminmxid and datminmxid.
 *
 * The catalog stores them as oid, and release 0.6.0 showed them so. After finalize they are
 * xid, as in PostgreSQL. That type has no order and few casts, so a query that does not bind
 * with it is bound once more with oid (bind_reading.c).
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
    if ((!is_class && table->id.v != CLASS_DATABASE) || b->reading == READING_AS_0_6_0 ||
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
    b->reading = READING_AS_POSTGRES;
    return shown;
}
