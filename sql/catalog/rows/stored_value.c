/* stored_value.c: see stored_value.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/stored_value.h"

enum status
stored_value_load(struct sql_context *cx, struct object_id table, struct column_value *value,
                  struct arena *arena)
{
    if (value->form == COLUMN_PLAIN) {
        return STATUS_OK;
    }
    size_t size = column_value_size(value);
    bool fits =
        cx->memory_limit_bytes == 0 || arena->used_bytes + size <= cx->memory_limit_bytes;
    uint8_t *bytes = fits ? arena_try_alloc(arena, size + 1) : NULL;
    if (bytes == NULL) {
        return sql_out_of_memory(cx);
    }
    TRY(table_read_value(cx->txn, table, value, bytes, size, cx->diag));
    *value = (struct column_value){.bytes = slice_make(bytes, size)};
    return STATUS_OK;
}

enum status
stored_values_load(struct sql_context *cx, struct object_id table, struct column_value *values,
                   unsigned count, struct arena *arena)
{
    for (unsigned i = 0; i < count; i++) {
        if (UNLIKELY(values[i].form != COLUMN_PLAIN)) {
            TRY(stored_value_load(cx, table, &values[i], arena));
        }
    }
    return STATUS_OK;
}
