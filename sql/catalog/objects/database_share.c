/* database_share.c: see database_share.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/database_share.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/facts.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/tid.h"

#include <math.h>

struct sharing {
    uint32_t database;
    bool has_common_rows;
};

/* An empty table counts to `postgres`. */
static enum status
share_of_rows(struct sql_context *cx, uint32_t table_id, struct sharing of, double *share_out)
{
    const struct table_def *table = catalog__builtin_by_id(cx->catalog->catalogs, table_id);
    struct table_scan *scan = NULL;
    struct row_view rows[64];
    uint64_t own = 0, all = 0;
    unsigned count = 0;
    bool exists;
    enum status status = STATUS_OK;
    *share_out = of.database == DATABASE_POSTGRES_OID;
    TRY(catalog__has_table(cx, table_id, &exists));
    if (!exists) {
        return STATUS_OK;
    }
    TRY(table_scan_open(cx->txn, table->id, &scan, cx->diag));
    table_scan_leave_uncounted(scan);
    do {
        status = table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, cx->diag);
        for (unsigned i = 0; status == STATUS_OK && i < count; i++, all++) {
            const uint32_t id = catalog_database_of_row(table, rows[i].tuple);
            own += id == DATABASE_ALL ? of.has_common_rows : id == of.database;
        }
        status = status == STATUS_OK ? txn_check(cx->txn, cx->diag) : status;
    } while (status == STATUS_OK && count > 0);
    table_scan_close(scan);
    *share_out = all > 0 ? (double)own / (double)all : *share_out;
    return status;
}

/* The pages of large objects are read only if several databases have some. */
static enum status
share_of_table(struct sql_context *cx, uint32_t table, struct sharing of, double *share_out)
{
    if (table == PG_LARGEOBJECT_OID) {
        TRY(share_of_rows(cx, LARGE_OBJECT_OID, of, share_out));
        if (*share_out == 0 || *share_out == 1) {
            return STATUS_OK;
        }
    }
    return share_of_rows(cx, table, of, share_out);
}

enum status
catalog_shares_of(struct sql_context *cx, uint32_t database, struct catalog_shares *shares_out)
{
    const struct sharing of = {database, .has_common_rows = database == DATABASE_POSTGRES_OID};
    TRY(share_of_table(cx, PG_CLASS_OID, of, &shares_out->definitions));
    return share_of_table(cx, PG_LARGEOBJECT_OID, of, &shares_out->large_objects);
}

static enum status
find_own_share(struct sql_context *cx, uint32_t table, struct buf *out)
{
    const struct sharing of = {cx->database_id, .has_common_rows = true};
    double share;
    TRY(share_of_table(cx, table, of, &share));
    buf_append(out, &share, sizeof(share));
    return STATUS_OK;
}

static uint64_t
whole_pages(uint64_t bytes, double share)
{
    return MIN(bytes, (uint64_t)ceil((double)bytes * share / TID_PAGE_BYTES) * TID_PAGE_BYTES);
}

enum status
catalog_keep_own_size(struct sql_context *cx, struct object_id table,
                      struct object_size *size_io)
{
    const char *fact;
    double share;
    if (cx->database_id == DATABASE_ALL || !catalog_table_has_databases(table)) {
        return STATUS_OK;
    }
    TRY(catalog__fact(cx, find_own_share, table.v, cx->arena, &fact));
    memcpy(&share, fact, sizeof(share));
    size_io->heap_bytes = whole_pages(size_io->heap_bytes, share);
    size_io->row_map_bytes = whole_pages(size_io->row_map_bytes, share);
    size_io->index_bytes = whole_pages(size_io->index_bytes, share);
    size_io->long_value_bytes = whole_pages(size_io->long_value_bytes, share);
    size_io->live_rows = (uint64_t)round((double)size_io->live_rows * share);
    size_io->dead_rows = (uint64_t)round((double)size_io->dead_rows * share);
    return STATUS_OK;
}
