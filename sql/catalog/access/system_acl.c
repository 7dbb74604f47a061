/* system_acl.c: the privileges on system relations and schemas, which each database has for
 * itself although their rows of pg_class and pg_namespace are common to all.
 *
 * An ACL that was changed is a row of rustydb_acl in its database. The common rows have the
 * ACLs of `postgres`, where release 0.6.0 reads them: relacl is a copy, because an upgrade
 * rewrites these rows, and nspacl is the only place. A query in another database is shown its
 * own ACLs instead (shown_columns.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"

static const uint32_t schemas[] = {SCHEMA_PG_CATALOG, SCHEMA_INFORMATION};

bool
catalog__is_system_schema(struct object_ref ref)
{
    return ref.kind == ACL_SCHEMA && (ref.id == schemas[0] || ref.id == schemas[1]);
}

bool
catalog__is_confidential(uint32_t relation)
{
    return relation == PG_AUTHID_OID || relation == PG_SHADOW_OID ||
           relation == PG_STATISTIC_OID || relation == RUSTYDB_FOREIGN_OID ||
           relation == PG_USER_MAPPING_OID || relation == PG_LARGEOBJECT_OID ||
           relation == NODE_SETTING_OID;
}

struct value
catalog__system_relation_acl(struct arena *arena, uint32_t relation)
{
    return value_array(arena, TYPE_TEXT_ARRAY,
                       catalog__is_confidential(relation) ? CONFIDENTIAL_ACL
                                                          : SYSTEM_RELATION_ACL);
}

static struct value
first_schema_acl(struct arena *arena)
{
    return value_array(arena, TYPE_TEXT_ARRAY, SYSTEM_SCHEMA_ACL);
}

enum status
catalog__system_acl(struct sql_context *cx, struct object_ref ref, struct value *acl_out)
{
    const struct value keys[] = {value_oid(ref.id), value_char((char)ref.kind)};
    struct value *row = NULL;
    unsigned no = COL_RUSTYDB_ACL_ACL;
    if (ref.kind == ACL_SCHEMA && !catalog_is_beside_postgres(cx)) {
        no = COL_PG_NAMESPACE_NSPACL;
        TRY(catalog__read_row(cx, NAMESPACE_OID_INDEX, keys, 1, &row));
    } else {
        bool exists;
        TRY(catalog__has_table(cx, RUSTYDB_ACL_OID, &exists));
        TRY(exists ? catalog__read_row(cx, ACL_INDEX, keys, 2, &row) : STATUS_OK);
    }
    *acl_out = row != NULL && !row[no].is_null ? row[no]
               : ref.kind == ACL_SCHEMA        ? first_schema_acl(cx->arena)
                                        : catalog__system_relation_acl(cx->arena, ref.id);
    return STATUS_OK;
}

enum status
catalog__mirror_acl(struct sql_context *cx, uint32_t relation, unsigned *changed_io)
{
    struct value key = value_oid(relation), acl, *row;
    txn_next_command(cx->txn);
    TRY(catalog__system_acl(cx, (struct object_ref){ACL_RELATION, relation, 0}, &acl));
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    const struct value *shown = row != NULL ? &row[COL_PG_CLASS_RELACL] : &acl;
    if (!shown->is_null && slice_equal(shown->bytes, acl.bytes)) {
        return STATUS_OK;
    }
    (*changed_io)++;
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELACL, acl);
}

/* Outside `postgres`, the schema has no row of rustydb_acl yet. */
static enum status
set_schema_acl(struct sql_context *cx, uint32_t schema, struct value acl)
{
    const struct value row[] = {value_oid(schema), value_char(ACL_SCHEMA),
                                value_oid(BOOTSTRAP_ROLE), acl};
    return catalog_is_beside_postgres(cx) ? catalog__insert(cx, RUSTYDB_ACL_OID, row)
                                          : catalog__set_field(cx, NAMESPACE_OID_INDEX, row, 1,
                                                               COL_PG_NAMESPACE_NSPACL, acl);
}

enum status
catalog__reset_system_schemas(struct sql_context *cx)
{
    for (size_t i = 0; i < ARRAY_SIZE(schemas); i++) {
        TRY(set_schema_acl(cx, schemas[i], first_schema_acl(cx->arena)));
    }
    return STATUS_OK;
}

/* catalog_each_fn */
static enum status
mirror_one(void *arg, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(arg);
    return catalog__mirror_acl(cx, table->id.v, &(unsigned){0});
}

enum status
catalog__copy_system_acls(struct sql_context *from, struct sql_context *to)
{
    const struct value first = first_schema_acl(to->arena);
    for (size_t i = 0; i < ARRAY_SIZE(schemas); i++) {
        struct value acl;
        TRY(catalog__system_acl(from, (struct object_ref){ACL_SCHEMA, schemas[i], 0}, &acl));
        TRY(slice_equal(acl.bytes, first.bytes) ? STATUS_OK
                                                : set_schema_acl(to, schemas[i], acl));
    }
    return catalog_is_beside_postgres(to) ? STATUS_OK
                                          : catalog_each_builtin(to, mirror_one, NULL);
}
