/* ctid_blocks.c: see ctid_blocks.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/ctid_blocks.h"
#include "sql/types/tid.h"
#include "storage/heap/row_ids.h"

enum status
catalog_ctid_blocks(struct sql_context *cx, struct object_id table, uint64_t *count_out)
{
    struct row_id last = {0};
    *count_out = 0;
    if (table.v < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    const enum status status = table_find_row_id(
        cx->txn, table, (struct row_span){1, UINT64_MAX}, SPAN_LAST, &last, cx->diag);
    if (status == STATUS_NOT_FOUND) {
        diag_clear(cx->diag);
        return STATUS_OK;
    }
    *count_out = (last.v + TID_ROWS_PER_BLOCK - 1) / TID_ROWS_PER_BLOCK;
    return status;
}
