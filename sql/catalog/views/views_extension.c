/* views_extension.c: pg_extension, the lists of available extensions, and the rows of pg_depend
 * about extensions. They are no queries, because rustydb_extension is missing until finalize.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "sql/extensions/extension.h"
#include "sql/func/system/object_address.h"
#include "sql/types/array.h"

#define PG_AM_OID 2601U
#define PG_LANGUAGE_OID 2612U
#define PG_OPCLASS_OID 2616U
#define PG_OPFAMILY_OID 2753U

enum status
view_extensions(const struct table_def *table, struct sql_context *cx,
                struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    struct installed_extension *one;
    view_rows_init(&rows, table, cx);
    TRY(catalog_extensions(cx, &one));
    for (; one != NULL; one = one->next) {
        const struct extension *code = extension_by_name(one->name);
        struct securable object;
        TRY(securable_load(cx, (struct object_ref){ACL_EXTENSION, one->id, 0}, &object));
        struct value *v = view_rows_add(&rows);
        v[COL_PG_EXTENSION_OID] = value_oid(one->id);
        v[COL_PG_EXTENSION_EXTNAME] = value_text(one->name);
        v[COL_PG_EXTENSION_EXTOWNER] = value_oid(object.owner);
        v[COL_PG_EXTENSION_EXTNAMESPACE] = value_oid(one->schema);
        v[COL_PG_EXTENSION_EXTRELOCATABLE] = value_bool(code != NULL && code->fixed_id == 0);
        v[COL_PG_EXTENSION_EXTVERSION] = value_text(one->version);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_available_extensions(const struct table_def *table, struct sql_context *cx,
                          struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    const struct extension *one;
    view_rows_init(&rows, table, cx);
    for (unsigned no = 0; (one = extension_at(no)) != NULL; no++) {
        struct installed_extension *installed;
        TRY(catalog_extension_by_name(cx, one->name, &installed));
        struct value *v = view_rows_add(&rows);
        v[COL_PG_AVAILABLE_EXTENSIONS_NAME] = value_text(one->name);
        v[COL_PG_AVAILABLE_EXTENSIONS_DEFAULT_VERSION] = value_text(one->version);
        v[COL_PG_AVAILABLE_EXTENSIONS_INSTALLED_VERSION] =
            value_text(installed != NULL ? installed->version : NULL);
        v[COL_PG_AVAILABLE_EXTENSIONS_COMMENT] = value_text(one->comment);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

static void
add_version(struct sql_context *cx, struct view_rows *rows, const struct extension *one,
            const char *version, const struct installed_extension *installed)
{
    struct value *v = view_rows_add(rows);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_NAME] = value_text(one->name);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_VERSION] = value_text(version);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_INSTALLED] =
        value_bool(installed != NULL && strcmp(installed->version, version) == 0);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_SUPERUSER] = value_bool(true);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_TRUSTED] = value_bool(one->is_trusted);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_RELOCATABLE] = value_bool(one->fixed_id == 0);
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_SCHEMA] =
        value_text(one->fixed_id != 0 ? "pg_catalog" : NULL);
    if (one->required != NULL) {
        const struct value name = value_text(one->required);
        struct array_builder names;
        array_begin(&names, TYPE_NAME);
        array_add(&names, &name);
        v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_REQUIRES] =
            (struct value){.bytes = array_finish(&names, cx->arena)};
    }
    v[COL_PG_AVAILABLE_EXTENSION_VERSIONS_COMMENT] = value_text(one->comment);
}

enum status
view_extension_versions(const struct table_def *table, struct sql_context *cx,
                        struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    const struct extension *one;
    view_rows_init(&rows, table, cx);
    for (unsigned no = 0; (one = extension_at(no)) != NULL; no++) {
        struct installed_extension *installed;
        TRY(catalog_extension_by_name(cx, one->name, &installed));
        const char *version;
        for (unsigned k = 0; (version = extension_version_at(one, k)) != NULL; k++) {
            if (extension_version_is_built(one, version)) {
                add_version(cx, &rows, one, version, installed);
            }
        }
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

/* An object, and the catalog that lists it. */
struct address {
    uint32_t class_id, id;
};

static void
add_dependency(struct view_rows *rows, struct address object, char kind, struct address needed)
{
    struct value *v = view_rows_add(rows);
    v[COL_RUSTYDB_EXTENSION_DEPEND_CLASSID] = value_oid(object.class_id);
    v[COL_RUSTYDB_EXTENSION_DEPEND_OBJID] = value_oid(object.id);
    v[COL_RUSTYDB_EXTENSION_DEPEND_REFCLASSID] = value_oid(needed.class_id);
    v[COL_RUSTYDB_EXTENSION_DEPEND_REFOBJID] = value_oid(needed.id);
    v[COL_RUSTYDB_EXTENSION_DEPEND_DEPTYPE] = value_char(kind);
}

static enum status
add_members(struct sql_context *cx, struct view_rows *rows,
            const struct installed_extension *of)
{
    const struct extension *code = extension_by_name(of->name);
    const struct address self = {COMMENT_ON_EXTENSION, of->id};
    for (unsigned i = 0; i < of->member_count; i++) {
        struct user_function *one;
        TRY(catalog_find_functions(cx, &(struct function_search){.oid = of->members[i]}, &one));
        uint32_t class_id = one == NULL                     ? COMMENT_ON_TYPE
                            : one->kind == ROUTINE_OPERATOR ? COMMENT_ON_OPERATOR
                                                            : COMMENT_ON_FUNCTION;
        add_dependency(rows, (struct address){class_id, of->members[i]}, 'e', self);
    }
    for (unsigned i = 0; i < of->added_count; i++) {
        add_dependency(rows, (struct address){of->added[i].class_id, of->added[i].id}, 'e',
                       self);
    }
    struct foreign_object *wrapper;
    TRY(catalog_foreign_children(cx, of->id, &wrapper));
    if (wrapper != NULL) {
        add_dependency(rows, (struct address){CLASS_WRAPPER, wrapper->id}, 'e', self);
    }
    if (code != NULL && code->method != NULL) {
        add_dependency(rows, (struct address){PG_AM_OID, code->method->oid}, 'e', self);
    }
    for (unsigned i = 0; code != NULL && i < code->class_count; i++) {
        const struct operator_class *class = &code->classes[i];
        add_dependency(rows, (struct address){PG_OPCLASS_OID, class->oid}, 'e', self);
        add_dependency(rows, (struct address){PG_OPFAMILY_OID, class->family}, 'e', self);
    }
    return STATUS_OK;
}

enum status
view_extension_dependencies(const struct table_def *table, struct sql_context *cx,
                            struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    struct installed_extension *one;
    view_rows_init(&rows, table, cx);
    TRY(catalog_extensions(cx, &one));
    for (; one != NULL; one = one->next) {
        const struct extension *code = extension_by_name(one->name);
        const struct address self = {COMMENT_ON_EXTENSION, one->id};
        if (one->schema != SCHEMA_PG_CATALOG) {
            add_dependency(&rows, self, 'n', (struct address){PG_NAMESPACE_OID, one->schema});
        }
        struct installed_extension *required = NULL;
        if (code != NULL && code->required != NULL) {
            TRY(catalog_extension_by_name(cx, code->required, &required));
        }
        if (required != NULL) {
            add_dependency(&rows, self, 'n',
                           (struct address){COMMENT_ON_EXTENSION, required->id});
        }
        if (code != NULL && code->language != NULL) {
            struct address language = {.class_id = PG_LANGUAGE_OID};
            TRY(securable_find(cx, ACL_LANGUAGE, code->language, &language.id));
            add_dependency(&rows, language, 'e', self);
        }
        TRY(add_members(cx, &rows, one));
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
