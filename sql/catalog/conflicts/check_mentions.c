/* check_mentions.c: see check_mentions.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/check_mentions.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"

#include <stdlib.h>

static bool
contains(const struct value *stored, const char *text)
{
    return !stored->is_null &&
           memmem(stored->bytes.data, stored->bytes.size, text, strlen(text)) != NULL;
}

/* The table that a row of the catalog belongs to, if it has the text; else 0. */
static uint32_t
mentioning_table(uint32_t catalog, const struct value *row, const char *text)
{
    if (catalog == PARTITION_KEY_OID) {
        return contains(&row[COL_RUSTYDB_PARTITION_KEY_PARTEXPRS], text)
                   ? row[COL_RUSTYDB_PARTITION_KEY_PARTRELID].u32
                   : 0;
    }
    if (catalog == PG_INDEX_OID) {
        return contains(&row[COL_PG_INDEX_INDEXPRS], text) ||
                       contains(&row[COL_PG_INDEX_INDPRED], text)
                   ? row[COL_PG_INDEX_INDRELID].u32
                   : 0;
    }
    return contains(&row[COL_PG_CONSTRAINT_CONBIN], text) &&
                   row[COL_PG_CONSTRAINT_CONTYPID].u32 == 0
               ? row[COL_PG_CONSTRAINT_CONRELID].u32
               : 0;
}

static enum status
each_mention(struct sql_context *cx, uint32_t catalog, const char *text, catalog_each_fn each,
             void *arg)
{
    struct catalog_scan scan;
    struct buf ids = BUF_EMPTY;
    enum status status;
    bool found;
    TRY(catalog__scan_all(cx, catalog, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct object_id id = {mentioning_table(catalog, scan.values, text)};
        if (id.v != 0) {
            buf_append(&ids, &id, sizeof(id));
        }
    }
    catalog__scan_close(&scan);
    size_t count = ids.size / sizeof(struct object_id);
    if (count > 1) {
        qsort(ids.data, count, sizeof(struct object_id), catalog__compare_ids);
    }
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        if (i == 0 || catalog__id_at(&ids, i).v != catalog__id_at(&ids, i - 1).v) {
            const struct table_def *table;
            status = catalog_table_by_id(cx, catalog__id_at(&ids, i), &table);
            status = status == STATUS_OK ? each(arg, cx, table) : status;
        }
    }
    buf_deinit(&ids);
    return status;
}

enum status
check_mentions_each(struct sql_context *cx, const char *text, catalog_each_fn each, void *arg)
{
    return each_mention(cx, PG_CONSTRAINT_OID, text, each, arg);
}

enum status
index_mentions_each(struct sql_context *cx, const char *text, catalog_each_fn each, void *arg)
{
    return each_mention(cx, PG_INDEX_OID, text, each, arg);
}

enum status
partition_key_mentions_each(struct sql_context *cx, const char *text, catalog_each_fn each,
                            void *arg)
{
    bool exists;
    TRY(catalog__has_table(cx, PARTITION_KEY_OID, &exists));
    return exists ? each_mention(cx, PARTITION_KEY_OID, text, each, arg) : STATUS_OK;
}
