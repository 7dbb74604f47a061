/* check_mentions.c: see check_mentions.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/check_mentions.h"
#include "sql/catalog/catalog_internal.h"

#include <stdlib.h>

enum status
check_mentions_each(struct sql_context *cx, const char *text, catalog_each_fn each, void *arg)
{
    struct catalog_scan scan;
    struct buf ids = BUF_EMPTY;
    enum status status;
    bool found;
    TRY(catalog__scan_all(cx, PG_CONSTRAINT_OID, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct value *condition = &scan.values[COL_PG_CONSTRAINT_CONBIN];
        if (!condition->is_null && scan.values[COL_PG_CONSTRAINT_CONTYPID].u32 == 0 &&
            memmem(condition->bytes.data, condition->bytes.size, text, strlen(text)) != NULL) {
            buf_append(&ids, &scan.values[COL_PG_CONSTRAINT_CONRELID].u32,
                       sizeof(struct object_id));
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
