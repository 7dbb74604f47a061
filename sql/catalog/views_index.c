/* views_index.c: the rows of pg_am, pg_opclass and pg_opfamily.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/catalog_internal.h"
#include "sql/catalog/views.h"

static void
add_method(struct view_rows *rows, const struct access_method *method, char type)
{
    struct value *v = view_rows_add(rows);
    v[0] = value_oid(method->oid);
    v[1] = value_text(method->name);
    v[2] = value_oid(method->handler);
    v[3] = value_char(type);
}

enum status
view_access_methods(const struct table_def *table, struct sql_context *cx,
                    struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    add_method(&rows, &(struct access_method){2, "heap", 3}, 't');
    for (unsigned i = 0; i < METHOD_COUNT; i++) {
        add_method(&rows, &index_methods[i], 'i');
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

/* Classes and families begin with the same columns. */
static struct value *
add_named(struct view_rows *rows, uint32_t oid, const char *name, enum index_method method)
{
    struct value *v = view_rows_add(rows);
    v[0] = value_oid(oid);
    v[1] = value_oid(index_methods[method].oid);
    v[2] = value_text(name);
    v[3] = value_oid(SCHEMA_PG_CATALOG);
    v[4] = value_oid(OWNER_OID);
    return v;
}

enum status
view_operator_classes(const struct table_def *table, struct sql_context *cx,
                      struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    unsigned count;
    const struct operator_class *classes = operator_class_table(&count);
    for (unsigned i = 0; i < count; i++) {
        const struct operator_class *class = &classes[i];
        struct value *v = add_named(&rows, class->oid, class->name, class->method);
        v[5] = value_oid(class->family);
        v[6] = value_oid(class->input->oid);
        v[7] = value_bool(class->is_default);
        v[8] = value_oid(class->key_type == NULL ? 0 : class->key_type->oid);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_operator_families(const struct table_def *table, struct sql_context *cx,
                       struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    unsigned count;
    const struct operator_class *classes = operator_class_table(&count);
    for (unsigned i = 0; i < count; i++) {
        unsigned first = 0;
        while (classes[first].family != classes[i].family) {
            first++;
        }
        if (first == i) {
            (void)add_named(&rows, classes[i].family, classes[i].family_name,
                            classes[i].method);
        }
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
