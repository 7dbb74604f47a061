/* index_keys.c: the keys in a row of pg_index. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"

void
catalog__fill_index_keys(struct arena *arena, const struct index_def *index,
                         struct value *values)
{
    const char *keys = "", *options = "";
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        const struct index_column *column = &index->storage.columns[i];
        const char *gap = i == 0 ? "" : " ";
        const int no = (uint16_t)(column->column_no + 1U); /* computed: 0 */
        const bool has_text = index_key_has_text(index, i);
        const int option = column->descending * INDEX_OPTION_DESCENDING +
                           column->nulls_first * INDEX_OPTION_NULLS_FIRST +
                           (has_text ? no : 0) * INDEX_OPTION_ATTRIBUTE;
        keys = arena_printf(arena, "%s%s%d", keys, gap, has_text ? 0 : no);
        options = arena_printf(arena, "%s%s%d", options, gap, option);
    }
    for (unsigned i = 0; i < index->include_count; i++) {
        keys = arena_printf(arena, "%s %u", keys, index->includes[i] + 1U);
    }
    values[COL_PG_INDEX_INDKEY] = value_array(arena, TYPE_INT2VECTOR, keys);
    values[COL_PG_INDEX_INDOPTION] = value_array(arena, TYPE_INT2VECTOR, options);
}

struct key_row {
    struct arena *arena;
    struct index_def index;
};

static void
edit_key(struct value *values, const void *arg)
{
    const struct key_row *row = arg;
    catalog__fill_index_keys(row->arena, &row->index, values);
    values[COL_PG_INDEX_INDEXPRS].is_null = true;
}

enum status
catalog_drop_key_casts(struct sql_context *cx, const struct index_def *index)
{
    ASSERT(!index_computes_keys(index));
    if (index->cast_keys == 0) {
        return STATUS_OK;
    }
    const struct value key = value_oid(index->id.v);
    struct key_row row = {cx->arena, *index};
    row.index.cast_keys = 0;
    TRY(catalog__edit_row(cx, INDEX_ID_INDEX, &key, 1, edit_key, &row));
    return catalog__finish_change(cx);
}
