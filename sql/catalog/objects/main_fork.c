/* main_fork.c: see main_fork.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/main_fork.h"
#include "sql/types/tid.h"
#include "storage/heap/row_ids.h"
#include "storage/store.h"

static uint64_t
blocks_for(uint64_t row_count)
{
    return (row_count + TID_ROWS_PER_BLOCK - 1) / TID_ROWS_PER_BLOCK;
}

uint64_t
main_fork_blocks(const struct sql_context *cx, struct object_id table)
{
    return blocks_for(table_row_id_count(cx->txn, table));
}

uint64_t
main_fork_bytes(const struct sql_context *cx, struct object_id table)
{
    return main_fork_blocks(cx, table) *
           MAX(pages_page_size(store_pages(cx->store)), TID_PAGE_BYTES);
}

bool
main_fork_is_sparse(const struct sql_context *cx, struct object_id table)
{
    const struct object_size size = table_size(cx->txn, table);
    return main_fork_bytes(cx, table) > size.heap_bytes + size.row_map_bytes &&
           main_fork_blocks(cx, table) > blocks_for(size.live_rows);
}
