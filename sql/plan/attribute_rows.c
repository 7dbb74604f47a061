/* attribute_rows.c: does a scan of pg_attribute have to make the rows about system columns?
 * Most queries rule them out, and then read the stored rows alone.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/columns.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/plan/access.h"

static bool
is_constant(const struct expr *value)
{
    return value != NULL && value->kind == EXPR_CONST && !value->constant.is_null;
}

/* As "attnum > 0" does. */
static bool
bounds_number(const struct scan_request *request, const struct expr *condition)
{
    const struct index_key key = {.column_no = COL_PG_ATTRIBUTE_ATTNUM, .type = TYPE_INT2};
    const struct expr *low = key_match__low_bound(request, condition, &key);
    return is_constant(low) && ((low->type == TYPE_INT2 && low->constant.i16 >= 0) ||
                                (low->type == TYPE_INT4 && low->constant.i32 >= 0));
}

static bool
names_other_column(const struct scan_request *request, const struct expr *condition)
{
    const struct index_key key = {.column_no = COL_PG_ATTRIBUTE_ATTNAME, .type = TYPE_NAME};
    const struct expr *name = NULL;
    return key_match__equal(request, condition, &key, &name) && is_constant(name) &&
           system_attribute_number(RELATION_TABLE, name->constant.bytes) == 0;
}

bool
attribute_rows__has_system(const struct scan_request *request)
{
    bool has = relation_is_pg_attribute(request->table);
    for (unsigned i = 0; has && i < request->count; i++) {
        const struct expr *condition = request->conjuncts[i].expr;
        has = !bounds_number(request, condition) && !names_other_column(request, condition);
    }
    return has;
}

/* The scan looks each attrelid up in the index of pg_class, which lacks temporary relations. */
bool
attribute_rows__fit_index(const struct scan_request *request, unsigned equal_count)
{
    return !attribute_rows__has_system(request) ||
           (equal_count > 0 && !system_attributes_have_copy(request->pl->cx));
}
