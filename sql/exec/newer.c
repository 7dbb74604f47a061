/* newer.c: when another transaction changed a row first, READ COMMITTED asks its conditions
 * again of the newest version.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/partition.h"
#include "sql/catalog/stored_value.h"
#include "sql/exec/exec_internal.h"

enum status
row__newer(struct sql_context *cx, const struct batch *in, unsigned row,
           const struct row_slots *slots, struct slice newest, struct arena *arena,
           struct batch *out)
{
    const struct table_def *table = slots->table;
    uint16_t number = (uint16_t)row;
    const uint16_t *map = NULL;
    if (table->partitioning != NULL) {
        TRY(catalog_table_by_id(cx, row_slots__table(slots, in, row), &table));
        map = partition_column_map(slots->table, table, arena);
    }
    batch__gather(out, in, &number, 1, NULL, 0, arena);
    struct column_value *values =
        arena_array(arena, struct column_value, MAX(table->column_count, 1U));
    struct slice copy = arena_copy(arena, newest); /* the caller's buffer is used again */
    table_decode_row(&table->storage, copy, table->column_count, values);
    for (unsigned i = 0; i < slots->column_count; i++) {
        unsigned column_no = slots->columns[i].column_no;
        column_no = map == NULL ? column_no : map[column_no];
        const struct type *type = table->columns[column_no].type;
        struct value value = {.is_null = true};
        TRY(stored_value_load(cx, table->id, &values[column_no], arena));
        if (!values[column_no].is_null) {
            value_from_column(type, &values[column_no], &value);
        }
        vector_set_constant(&out->columns[slots->columns[i].slot], type, &value, arena);
    }
    vector_set_constant(&out->columns[slots->tuple_slot], TYPE_BYTEA,
                        &(struct value){.bytes = copy}, arena);
    return STATUS_OK;
}
