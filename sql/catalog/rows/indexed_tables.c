/* indexed_tables.c: see indexed_tables.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/indexed_tables.h"

struct indexed_table *
indexed_table_find(const struct sql_context *cx, struct object_id id)
{
    const struct buf *list = cx->indexed;
    for (size_t i = list == NULL ? 0 : list->size / sizeof(struct indexed_table); i > 0; i--) {
        struct indexed_table *one = (struct indexed_table *)(void *)list->data + (i - 1);
        if (one->id.v == id.v) {
            return one;
        }
    }
    return NULL;
}

struct indexed_table *
indexed_table_add(const struct sql_context *cx, struct object_id id)
{
    if (indexed_table_find(cx, id) == NULL) {
        const struct indexed_table added = {.id = id};
        buf_append(cx->indexed, &added, sizeof(added));
    }
    return indexed_table_find(cx, id);
}

void
indexed_table_forget_counts(const struct sql_context *cx, struct object_id id)
{
    struct indexed_table *one = indexed_table_find(cx, id);
    if (one != NULL) {
        one->has_counts = false;
    }
}
