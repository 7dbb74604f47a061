/* view_keys.c: see view_keys.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/view_keys.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/columns.h"

#include <stdlib.h>

#define PG_DESCRIPTION_OID 2609U

const struct view_key *
view_keys(unsigned *count_out)
{
    static const struct view_key keys[] = {
        {PG_TYPE_OID, COL_PG_TYPE_OID, view_types_by_oid},
        {PG_TYPE_OID, COL_PG_TYPE_TYPNAME, view_types_by_name},
        {PG_TRIGGER_OID, COL_PG_TRIGGER_TGRELID, view_triggers_by_table},
        {PG_TRIGGER_OID, COL_PG_TRIGGER_TGISINTERNAL, view_triggers_of_users},
        {PG_DESCRIPTION_OID, COL_PG_DESCRIPTION_OBJOID, view_descriptions_by_object}};
    *count_out = ARRAY_SIZE(keys);
    return keys;
}

double
view_keys_row_count(struct store *store)
{
    struct object_size size;
    return object_size(store, (struct object_id){PG_CLASS_OID}, &size, NULL) == STATUS_OK
               ? (double)size.live_rows
               : 0;
}

static int
compare_oids(const void *a, const void *b)
{
    const uint32_t x = ((const struct value *)a)->u32, y = ((const struct value *)b)->u32;
    return (x > y) - (x < y);
}

static int
compare_booleans(const void *a, const void *b)
{
    return ((const struct value *)a)->b - ((const struct value *)b)->b;
}

static int
compare_names(const void *a, const void *b)
{
    return slice_compare(((const struct value *)a)->bytes, ((const struct value *)b)->bytes);
}

enum status
view_keys_look_up(struct sql_context *cx, const struct view_key *key, struct value *values,
                  size_t count, struct view_rows *rows_out)
{
    const struct table_def *view = catalog__builtin_by_id(cx->catalog->catalogs, key->view);
    const struct type *type = view->columns[key->column_no].type;
    int (*compare)(const void *, const void *) = type == TYPE_OID    ? compare_oids
                                                 : type == TYPE_BOOL ? compare_booleans
                                                                     : compare_names;
    /* As catalog_view_rows(), it shows the definitions of the snapshot. */
    struct sql_context reading = cx->catalog->ahead_csn.v != 0 ? catalog__behind(cx) : *cx;
    struct view_rows found;
    view_rows_init(rows_out, view, cx);
    view_rows_init(&found, view, cx);
    qsort(values, count, sizeof(*values), compare);
    for (size_t i = 0; i < count; i++) {
        if (i > 0 && compare(&values[i - 1], &values[i]) == 0) {
            continue;
        }
        found.count = 0;
        TRY(txn_check(cx->txn, cx->diag));
        TRY(key->add_rows(&reading, &values[i], &found));
        for (size_t no = 0; no < found.count; no++) {
            const struct value *row = &found.values[no * found.column_count];
            if (compare(&row[key->column_no], &values[i]) == 0) {
                memcpy(view_rows_add(rows_out), row, found.column_count * sizeof(*row));
            }
        }
    }
    return STATUS_OK;
}
