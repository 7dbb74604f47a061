/* dimensions.c: see dimensions.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/dimensions.h"
#include "base/release.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/rows.h"
#include "storage/page/pages_versions.h"

#define NO_BRACKETS (-1)
#define NO_BRACKETS_SINCE RELEASE_NUMBER(0, 6, 1) /* an earlier release would show the mark */

static bool
is_array(const struct type *type)
{
    return type != NULL && type_named(type) != type;
}

struct value
dimensions_to_store(const struct sql_context *cx, uint32_t relation,
                    const struct new_column *column)
{
    const bool is_marked = column->dimensions == 0 && is_array(column->type) &&
                           relation >= CATALOG_OBJECT_ID_END &&
                           pages_versions(store_pages(cx->store)).cluster >= NO_BRACKETS_SINCE;
    return value_i32(is_marked ? NO_BRACKETS : column->dimensions);
}

uint16_t
dimensions_from_stored(int32_t stored, const struct type *type)
{
    return (uint16_t)(stored == NO_BRACKETS ? 0 : stored == 0 ? is_array(type) : stored);
}

enum status
dimensions_of_column(struct sql_context *cx, const struct table_def *table, unsigned no,
                     uint16_t *dimensions_out)
{
    const struct value keys[] = {value_oid(table->id.v), value_i16((int)no + 1)};
    const struct type *type = table->columns[no].type;
    struct value *row = NULL;
    TRY(is_array(type) ? catalog__read_row(cx, ATTRIBUTE_INDEX, keys, 2, &row) : STATUS_OK);
    *dimensions_out =
        dimensions_from_stored(row != NULL ? row[COL_PG_ATTRIBUTE_ATTNDIMS].i32 : 0, type);
    return STATUS_OK;
}

enum status
dimensions_of_domain(struct sql_context *cx, const struct type *type, uint16_t *dimensions_out)
{
    const struct value key = value_oid(type->oid);
    struct value *row = NULL;
    TRY(is_array(type->base) ? catalog__read_row(cx, TYPE_OID_INDEX, &key, 1, &row)
                             : STATUS_OK);
    *dimensions_out = (uint16_t)(row == NULL || row[COL_RUSTYDB_TYPE_RNGSUBDIFF].is_null
                                     ? is_array(type->base)
                                     : row[COL_RUSTYDB_TYPE_RNGSUBDIFF].u32);
    return STATUS_OK;
}
