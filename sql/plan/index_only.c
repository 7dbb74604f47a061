/* index_only.c: which index scans need nothing of a row but its key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/index_only.h"
#include "sql/catalog/objects/covering.h"
#include "sql/plan/access.h"
#include "sql/types/numeric.h"
#include "storage/heap/index/stored_keys.h"

#define TYPMOD_BASE 4
#define PADDED_MAX 1000 /* a longer char(n) is compressed in its row, so no scan confirms it */

int32_t
index_key_width(const struct table_def *table, const struct index_definition *index,
                unsigned no)
{
    const struct index_column *key = &index->columns[no];
    const int32_t typmod =
        key->column_no == COLUMN_COMPUTED ? -1 : table->columns[key->column_no].typmod;
    if (typmod >= TYPMOD_BASE && key->kind == COLUMN_NUMERIC) {
        return MAX(numeric_typmod_scale(typmod), 0);
    }
    return typmod >= TYPMOD_BASE && typmod <= TYPMOD_BASE + PADDED_MAX &&
                   key->kind == COLUMN_BPCHAR
               ? typmod - TYPMOD_BASE
               : -1;
}

/* As index_keys_for_column(), but 0 for a column that needs a width and has none. */
static unsigned
keys_for_column(const struct table_def *table, const struct index_definition *index,
                unsigned column_no)
{
    const unsigned count = index_keys_for_column(index, &table->storage, column_no);
    if (count == 0) {
        return 0;
    }
    const enum column_kind kind = index->columns[count - 1].kind;
    return (kind == COLUMN_NUMERIC || kind == COLUMN_BPCHAR) &&
                   index_key_width(table, index, count - 1) < 0
               ? 0
               : count;
}

/* *key_count_io rises to the key columns that give the column. False: the keys lack it. */
static bool
take_column(const struct index_definition *keys, const struct table_def *table,
            unsigned column_no, unsigned *key_count_io)
{
    const unsigned count =
        column_no >= table->column_count ? 0 : keys_for_column(table, keys, column_no);
    *key_count_io = MAX(*key_count_io, count);
    return count > 0;
}

bool
index_keys_serve_scan(const struct index_definition *keys, const struct plan_node *node,
                      unsigned *key_count_out)
{
    const struct table_def *table = node->scan.table;
    *key_count_out = 0;
    bool serve = !node->scan.bounds->skips ||
                 take_column(keys, table, keys->columns[0].column_no, key_count_out);
    for (unsigned i = 0; serve && i < node->column_count; i++) {
        serve = take_column(keys, table, node->scan.columns[i].column_no, key_count_out);
    }
    return serve;
}

static const struct index_definition *
stored_keys(const struct planner *pl, const struct index_def *index)
{
    const struct index_definition *stored =
        index->include_count > 0 && pl->cx->txn != NULL
            ? index_stored_definition(pl->cx->txn, index->id)
            : NULL;
    return stored != NULL ? stored : &index->storage;
}

/* The rows of a catalog table are told apart by their database, which the plan does not read.
 */
bool
plan_node_is_index_only(const struct plan_node *node, unsigned *key_count_out)
{
    *key_count_out = 0;
    if (node->kind != PLAN_INDEX_SCAN || !node->scan.may_skip_heap ||
        node->scan.table->id.v < CATALOG_OBJECT_ID_END) {
        return false;
    }
    const struct index_definition keys =
        covering_definition(node->scan.table, node->scan.index);
    return index_keys_serve_scan(&keys, node, key_count_out);
}

bool
index_only__covers(const struct scan_request *request, const struct index_keys *keys)
{
    const struct planner *pl = request->pl;
    const unsigned no = request->range_no;
    const struct range *range = &pl->query->ranges[no];
    const struct index_definition *index = stored_keys(pl, keys->index);
    bool covers = !request->gives_ids && !access__disabled(pl).index_only_scan &&
                  !pl->needs_id[no] && !pl->needs_row[no] && !pl->needs_tuple[no] &&
                  pl->system_columns[no] == 0 && request->table->id.v >= CATALOG_OBJECT_ID_END;
    for (unsigned i = 0; covers && i < range->column_count; i++) {
        covers = !pl->used[no][i];
        for (unsigned k = 0; !covers && k < index->column_count; k++) {
            covers =
                (k < keys->index->storage.column_count ? keys->columns[k].column_no
                                                       : index->columns[k].column_no) == i &&
                keys_for_column(request->table, index, i) > 0;
        }
    }
    return covers;
}

bool
index_only__is_allowed(const struct scan_request *request, const struct index_keys *keys)
{
    return !access__disabled(request->pl).index_only_scan &&
           (keys == NULL || keys->index->include_count == 0 ||
            stored_keys(request->pl, keys->index)->column_count >
                keys->index->storage.column_count ||
            index_only__covers(request, keys));
}
