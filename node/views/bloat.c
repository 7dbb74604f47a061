/* bloat.c: v$table_bloat and v$index_bloat. SPDX-License-Identifier: Apache-2.0 */
#include "storage/vacuum/bloat.h"
#include "node/views/views.h"

#include <math.h>

#define BLOAT_COLUMNS                                                                          \
    "size_bytes int8, bloat_bytes int8, bloat_percent float8, fill_percent float8"

static enum status
put_bloat(struct view_writer *out, struct object_id object)
{
    struct bloat bloat;
    TRY(txn_check(out->cx->txn, out->cx->diag));
    TRY(object_bloat(out->cx->store, object, &bloat, out->cx->diag));
    view_put_count(out, bloat.bytes);
    if (isnan(bloat.share)) {
        view_put_null(out);
    } else {
        view_put_int(out, llround(bloat.share * (double)bloat.bytes));
    }
    view_put_float(out, round(1000 * bloat.share) / 10);
    view_put_float(out, round(1000 * bloat.fill) / 10);
    return STATUS_OK;
}

static enum status
put_table(void *out, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    if (!relation_stores_rows(table)) {
        return STATUS_OK;
    }
    view_put_text(out, table->schema_name);
    view_put_text(out, table->name);
    return put_bloat(out, table->id);
}

static enum status
table_rows(void *services, struct view_writer *out)
{
    UNUSED(services);
    return catalog_each_table(out->cx, put_table, out);
}

/* What VACUUM FULL would return of each table on this node: [more](statistics.md#bloat). */
const struct view_definition table_bloat_view = {
    .columns = "schema_name text, table_name text, " BLOAT_COLUMNS,
    .rows = table_rows,
};

static enum status
put_indexes(void *out, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    for (unsigned i = 0; relation_stores_rows(table) && i < table->index_count; i++) {
        view_put_text(out, table->schema_name);
        view_put_text(out, table->name);
        view_put_text(out, table->indexes[i].name);
        TRY(put_bloat(out, table->indexes[i].id));
    }
    return STATUS_OK;
}

static enum status
index_rows(void *services, struct view_writer *out)
{
    UNUSED(services);
    return catalog_each_table(out->cx, put_indexes, out);
}

/* What REINDEX would return of each index on this node: [more](statistics.md#bloat). */
const struct view_definition index_bloat_view = {
    .columns = "schema_name text, table_name text, index_name text, " BLOAT_COLUMNS,
    .rows = index_rows,
};
