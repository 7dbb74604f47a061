/* views_role_uses.c: pg_shdepend, the roles that the objects of all databases name: as owner
 * ('o'), in an ACL ('a') or in a policy ('r'). As in PostgreSQL, predefined roles are left out,
 * and databases and tablespaces belong to no database.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "sql/func/system/acl.h"
#include "sql/func/user_function.h"
#include "sql/types/array.h"

#include <stdlib.h>

struct use {
    uint32_t database, class_id, object, attribute_no, role, kind;
};

struct listing {
    struct sql_context *cx, all;
    struct buf uses;
    struct use object; /* of the row that is being read */
};

static void
add_use(struct listing *l, uint32_t role, char kind)
{
    l->object.role = role;
    l->object.kind = (uint32_t)kind;
    buf_append(&l->uses, &l->object, role >= CATALOG_OBJECT_ID_END ? sizeof(l->object) : 0);
}

static enum status
add_object(struct listing *l, uint32_t owner, struct value stored_acl)
{
    struct acl acl = {0};
    TRY(stored_acl.is_null ? STATUS_OK : acl_read(l->cx, stored_acl.bytes, &acl));
    add_use(l, l->object.attribute_no == 0 ? owner : 0, 'o');
    for (const struct acl_item *item = acl.items; acl.count > 0; item++, acl.count--) {
        add_use(l, item->grantee != owner ? item->grantee : 0, 'a');
        add_use(l, item->grantor != owner ? item->grantor : 0, 'a');
    }
    return STATUS_OK;
}

static enum status
add_relation(struct listing *l, const struct value *v)
{
    const enum relation_kind kind = catalog__kind_of(v);
    if (kind == RELATION_COMPOSITE) {
        l->object.class_id = PG_TYPE_OID;
        l->object.object = v[COL_PG_CLASS_RELTYPE].u32;
    }
    return kind == RELATION_INDEX
               ? STATUS_OK
               : add_object(l, v[COL_PG_CLASS_RELOWNER].u32, v[COL_PG_CLASS_RELACL]);
}

static enum status
add_column(struct listing *l, const struct value *v)
{
    struct value *relation = NULL;
    if (!v[COL_PG_ATTRIBUTE_ATTACL].is_null && !v[COL_PG_ATTRIBUTE_ATTISDROPPED].b) {
        TRY(catalog__read_row(&l->all, CLASS_OID_INDEX, v, 1, &relation));
    }
    l->object.class_id = PG_CLASS_OID;
    l->object.attribute_no = (uint32_t)v[COL_PG_ATTRIBUTE_ATTNUM].i16;
    return relation == NULL
               ? STATUS_OK
               : add_object(l, relation[COL_PG_CLASS_RELOWNER].u32, v[COL_PG_ATTRIBUTE_ATTACL]);
}

static uint32_t
catalog_id(const struct listing *l, const char *name)
{
    const struct catalogs *catalogs = l->cx->catalog->catalogs;
    const struct table_def *table = catalogs->builtins;
    while (strcmp(table->name, name) != 0) {
        table++;
    }
    return table->id.v;
}

/* A row of rustydb_acl. */
static enum status
add_other(struct listing *l, const struct value *v)
{
    static const char *const catalogs[UINT8_MAX + 1] = {
        [ACL_RELATION] = "pg_class",
        [ACL_SCHEMA] = "pg_namespace",
        [ACL_FUNCTION] = "pg_proc",
        [ACL_TYPE] = "pg_type",
        [ACL_LANGUAGE] = "pg_language",
        [ACL_EXTENSION] = "pg_extension",
        [ACL_EVENT_TRIGGER] = "pg_event_trigger",
        [ACL_COLLATION] = "pg_collation",
        [ACL_TABLESPACE] = "pg_tablespace",
        [ACL_USER_MAPPING] = "pg_user_mapping",
        [ACL_WRAPPER] = "pg_foreign_data_wrapper",
        [ACL_SERVER] = "pg_foreign_server"};
    const uint8_t kind = (uint8_t)v[COL_RUSTYDB_ACL_KIND].b;
    struct value *routine = NULL;
    if (catalogs[kind] == NULL) {
        return STATUS_OK;
    }
    TRY(kind == ACL_FUNCTION ? catalog__read_row(&l->all, FUNCTION_OID_INDEX, v, 1, &routine)
                             : STATUS_OK);
    const bool is_operator = routine != NULL &&
                             !routine[COL_RUSTYDB_FUNCTION_PROKIND].is_null &&
                             routine[COL_RUSTYDB_FUNCTION_PROKIND].b == ROUTINE_OPERATOR;
    l->object.class_id = catalog_id(l, is_operator ? "pg_operator" : catalogs[kind]);
    l->object.database = kind == ACL_TABLESPACE ? 0 : l->object.database;
    return add_object(l, v[COL_RUSTYDB_ACL_OWNER].u32, v[COL_RUSTYDB_ACL_ACL]);
}

static enum status
add_row(struct listing *l, const struct catalog_scan *scan)
{
    const struct value *v = scan->values;
    l->object = (struct use){.class_id = scan->table->id.v, .object = v[0].u32};
    if (catalog_table_has_databases(scan->table->id)) {
        uint32_t database = scan->in_copy ? l->cx->database_id : catalog__scan_database(scan);
        l->object.database = database != DATABASE_ALL ? database : DATABASE_POSTGRES_OID;
    }
    switch (scan->table->id.v) {
    case PG_CLASS_OID:
        return add_relation(l, v);
    case PG_ATTRIBUTE_OID:
        return add_column(l, v);
    case PG_NAMESPACE_OID:
        return add_object(l, v[COL_PG_NAMESPACE_NSPOWNER].u32, v[COL_PG_NAMESPACE_NSPACL]);
    case PG_DATABASE_OID:
        return add_object(l, v[COL_PG_DATABASE_DATDBA].u32, v[COL_PG_DATABASE_DATACL]);
    case DEFAULT_ACL_OID:
        l->object.class_id = catalog_id(l, "pg_default_acl");
        return add_object(l, v[COL_RUSTYDB_DEFAULT_ACL_DEFACLROLE].u32,
                          v[COL_RUSTYDB_DEFAULT_ACL_DEFACLACL]);
    case LARGE_OBJECT_OID:
        l->object.class_id = PG_LARGEOBJECT_OID;
        return add_object(l, v[COL_RUSTYDB_LARGE_OBJECT_LOMOWNER].u32,
                          v[COL_RUSTYDB_LARGE_OBJECT_LOMACL]);
    case RUSTYDB_ACL_OID:
        return add_other(l, v);
    default:
        break;
    }
    struct array roles = array_open(TYPE_OID_ARRAY, v[COL_RUSTYDB_POLICY_POLROLES].bytes);
    l->object.class_id = catalog_id(l, "pg_policy");
    for (struct value role; array_next(&roles, &role);) {
        add_use(l, role.u32, 'r');
    }
    return STATUS_OK;
}

static enum status
add_table(struct listing *l, uint32_t table)
{
    struct catalog_scan scan;
    bool found;
    enum status status = catalog__has_table(l->cx, table, &found);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(catalog__scan_all(&l->all, table, &scan));
    do {
        status = catalog__scan_next(&l->all, &scan, &found);
        status = status == STATUS_OK && found ? add_row(l, &scan) : status;
    } while (status == STATUS_OK && found);
    catalog__scan_close(&scan);
    return status;
}

static int
compare_uses(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct use));
}

static void
put_use(struct view_rows *rows, const struct use *use)
{
    struct value *v = view_rows_add(rows);
    v[COL_PG_SHDEPEND_DBID] = value_oid(use->database);
    v[COL_PG_SHDEPEND_CLASSID] = value_oid(use->class_id);
    v[COL_PG_SHDEPEND_OBJID] = value_oid(use->object);
    v[COL_PG_SHDEPEND_OBJSUBID] = value_i32((int32_t)use->attribute_no);
    v[COL_PG_SHDEPEND_REFCLASSID] = value_oid(PG_AUTHID_OID);
    v[COL_PG_SHDEPEND_REFOBJID] = value_oid(use->role);
    v[COL_PG_SHDEPEND_DEPTYPE] = value_char((char)use->kind);
}

enum status
view_role_uses(const struct table_def *table, struct sql_context *cx, struct value **values_out,
               unsigned *row_count_out)
{
    static const uint32_t tables[] = {PG_CLASS_OID,    PG_ATTRIBUTE_OID,  PG_NAMESPACE_OID,
                                      PG_DATABASE_OID, DEFAULT_ACL_OID,   LARGE_OBJECT_OID,
                                      RUSTYDB_ACL_OID, RUSTYDB_POLICY_OID};
    struct listing l = {.cx = cx, .all = *cx};
    struct view_rows rows;
    enum status status = STATUS_OK;
    l.all.database_id = DATABASE_ALL;
    view_rows_init(&rows, table, cx);
    for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(tables); i++) {
        status = add_table(&l, tables[i]);
    }
    struct use *uses = (void *)l.uses.data;
    const size_t count = l.uses.size / sizeof(*uses);
    if (count > 0) {
        qsort(uses, count, sizeof(*uses), compare_uses);
    }
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || compare_uses(&uses[i - 1], &uses[i]) != 0) {
            put_use(&rows, &uses[i]);
        }
    }
    buf_deinit(&l.uses);
    TRY(status);
    return view_rows_give(&rows, values_out, row_count_out);
}
