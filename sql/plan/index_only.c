/* index_only.c: which index scans need nothing of a row but its key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"

/* *key_count_io rises to the key columns that give the column. False: the keys lack it. */
static bool
take_column(const struct plan_node *node, unsigned column_no, unsigned *key_count_io)
{
    const unsigned count = column_no >= node->scan.table->column_count
                               ? 0
                               : index_keys_for_column(&node->scan.index->storage,
                                                       &node->scan.table->storage, column_no);
    *key_count_io = MAX(*key_count_io, count);
    return count > 0;
}

/* The rows of a catalog table are told apart by their database, which the plan does not read.
 */
bool
plan_node_is_index_only(const struct plan_node *node, unsigned *key_count_out)
{
    *key_count_out = 0;
    bool is =
        node->kind == PLAN_INDEX_SCAN && node->scan.may_skip_heap &&
        node->scan.table->id.v >= CATALOG_OBJECT_ID_END &&
        (!node->scan.bounds->skips ||
         take_column(node, node->scan.index->storage.columns[0].column_no, key_count_out));
    for (unsigned i = 0; is && i < node->column_count; i++) {
        is = take_column(node, node->scan.columns[i].column_no, key_count_out);
    }
    return is;
}

bool
index_only__covers(const struct scan_request *request, const struct index_keys *keys)
{
    const struct planner *pl = request->pl;
    const unsigned no = request->range_no;
    const struct range *range = &pl->query->ranges[no];
    const struct index_definition *index = &keys->index->storage;
    bool covers = !request->gives_ids && !access__disabled(pl).index_only_scan &&
                  !pl->needs_id[no] && !pl->needs_row[no] && pl->system_columns[no] == 0 &&
                  request->table->id.v >= CATALOG_OBJECT_ID_END;
    for (unsigned i = 0; covers && i < range->column_count; i++) {
        covers = !pl->used[no][i];
        for (unsigned k = 0; !covers && k < index->column_count; k++) {
            covers = keys->columns[k].column_no == i &&
                     index_keys_for_column(index, &request->table->storage, i) > 0;
        }
    }
    return covers;
}
