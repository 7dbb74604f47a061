/* views_index.c: the rows of pg_am, pg_opclass and pg_opfamily.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"

static void
add_method(struct view_rows *rows, const struct access_method *method, char type)
{
    struct value *v = view_rows_add(rows);
    v[COL_PG_AM_OID] = value_oid(method->oid);
    v[COL_PG_AM_AMNAME] = value_text(method->name);
    v[COL_PG_AM_AMHANDLER] = value_oid(method->handler);
    v[COL_PG_AM_AMTYPE] = value_char(type);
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
    v[COL_PG_OPCLASS_OID] = value_oid(oid);
    v[COL_PG_OPCLASS_OPCMETHOD] = value_oid(index_methods[method].oid);
    v[COL_PG_OPCLASS_OPCNAME] = value_text(name);
    v[COL_PG_OPCLASS_OPCNAMESPACE] = value_oid(SCHEMA_PG_CATALOG);
    v[COL_PG_OPCLASS_OPCOWNER] = value_oid(OWNER_OID);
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
        v[COL_PG_OPCLASS_OPCFAMILY] = value_oid(class->family);
        v[COL_PG_OPCLASS_OPCINTYPE] = value_oid(class->input->oid);
        v[COL_PG_OPCLASS_OPCDEFAULT] = value_bool(class->is_default);
        v[COL_PG_OPCLASS_OPCKEYTYPE] =
            value_oid(class->key_type == NULL ? 0 : class->key_type->oid);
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
