/* views_index.c: the rows of pg_am, pg_opclass and pg_opfamily.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"

static void
add_method(struct view_rows *rows, const struct index_method *method, char type)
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
    add_method(
        &rows,
        &(struct index_method){.oid = HEAP_METHOD_OID, .name = HEAP_METHOD_NAME, .handler = 3},
        't');
    const struct index_method **one;
    TRY(index_method_list(cx, &one));
    for (; *one != NULL; one++) {
        add_method(&rows, *one, 'i');
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

/* Classes and families begin with the same columns. */
static struct value *
add_named(struct view_rows *rows, uint32_t oid, const char *name,
          const struct index_method *method)
{
    struct value *v = view_rows_add(rows);
    v[COL_PG_OPCLASS_OID] = value_oid(oid);
    v[COL_PG_OPCLASS_OPCMETHOD] = value_oid(method->oid);
    v[COL_PG_OPCLASS_OPCNAME] = value_text(name);
    v[COL_PG_OPCLASS_OPCNAMESPACE] = value_oid(SCHEMA_PG_CATALOG);
    v[COL_PG_OPCLASS_OPCOWNER] = value_oid(OWNER_OID);
    return v;
}

static struct value *
add_class(struct view_rows *rows, const struct operator_class *class)
{
    struct value *v = add_named(rows, class->oid, class->name, class->method);
    v[COL_PG_OPCLASS_OPCFAMILY] = value_oid(class->family);
    v[COL_PG_OPCLASS_OPCINTYPE] = value_oid(class->input->oid);
    v[COL_PG_OPCLASS_OPCDEFAULT] = value_bool(class->is_default);
    v[COL_PG_OPCLASS_OPCKEYTYPE] = value_oid(type_oid(class->key_type));
    return v;
}

/* Each class of an extension has a family of its own. */
static enum status
add_members(struct sql_context *cx, struct view_rows *rows, bool as_families)
{
    struct installed_extension *one;
    TRY(catalog_extensions(cx, &one));
    for (; one != NULL; one = one->next) {
        const struct operator_class *class;
        unsigned count;
        TRY(operator_classes_of(cx, one, &class, &count));
        for (; count > 0; count--, class ++) {
            struct value *v =
                as_families ? add_named(rows, class->family, class->family_name, class->method)
                            : add_class(rows, class);
            v[COL_PG_OPCLASS_OPCNAMESPACE] = value_oid(one->schema);
        }
    }
    return STATUS_OK;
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
        (void)add_class(&rows, &classes[i]);
    }
    TRY(add_members(cx, &rows, false));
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
    TRY(add_members(cx, &rows, true));
    return view_rows_give(&rows, values_out, row_count_out);
}
