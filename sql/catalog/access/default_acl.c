/* default_acl.c: the privileges that new objects get. An entry for all schemas replaces the
 * built-in default, and an entry for one schema adds to that.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/rows.h"

#include <stdlib.h>

/* What holds while no entry is stored. */
static struct acl
implied_acl(struct sql_context *cx, const struct default_acl *entry)
{
    return entry->schema == 0 ? acl_default(cx->arena, (int)entry->kind, entry->role)
                              : (struct acl){0};
}

static int
compare_items(const void *a, const void *b)
{
    const struct acl_item *x = a, *y = b;
    return (x->grantee > y->grantee) - (x->grantee < y->grantee);
}

/* Sorts the items. *value_out is NULL if they are the implied ones. */
static enum status
make_value(struct sql_context *cx, struct default_acl *entry, struct value *value_out)
{
    struct acl implied = implied_acl(cx, entry), *acl = &entry->acl;
    if (acl->count > 0) {
        qsort(acl->items, acl->count, sizeof(*acl->items), compare_items);
    }
    value_out->is_null = acl->count == implied.count &&
                         (implied.count == 0 || memcmp(acl->items, implied.items,
                                                       acl->count * sizeof(*acl->items)) == 0);
    TRY(catalog_hold_role_name(cx, entry->role));
    return value_out->is_null ? STATUS_OK : catalog__acl_value(cx, acl, value_out);
}

enum status
default_acl_load(struct sql_context *cx, struct default_acl *entry)
{
    struct value keys[] = {value_oid(entry->schema), value_oid(entry->role),
                           value_char((char)entry->kind)};
    struct value *row = NULL;
    bool exists;
    TRY(catalog__has_table(cx, DEFAULT_ACL_OID, &exists));
    TRY(exists ? catalog__read_row(cx, DEFAULT_ACL_KEY_INDEX, keys, 3, &row) : STATUS_OK);
    entry->id = row == NULL ? 0 : row[COL_RUSTYDB_DEFAULT_ACL_OID].u32;
    entry->acl = implied_acl(cx, entry);
    return row == NULL
               ? STATUS_OK
               : acl_read(cx, row[COL_RUSTYDB_DEFAULT_ACL_DEFACLACL].bytes, &entry->acl);
}

enum status
default_acl_drop(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, DEFAULT_ACL_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

enum status
default_acl_store(struct sql_context *cx, struct default_acl *entry)
{
    struct object_id id = {entry->id};
    struct value acl = {0};
    TRY(make_value(cx, entry, &acl));
    TRY(id.v == 0 ? object_id_next(cx->txn, &id, cx->diag) : default_acl_drop(cx, id.v));
    TRY(catalog__hold_roles(cx, entry->role, &entry->acl));
    const struct value row[] = {value_oid(id.v), value_oid(entry->role),
                                value_oid(entry->schema), value_char((char)entry->kind), acl};
    TRY(acl.is_null ? STATUS_OK : catalog__insert(cx, DEFAULT_ACL_OID, row));
    return catalog__finish_change(cx);
}

enum status
catalog__new_acl(struct sql_context *cx, enum acl_kind kind, uint32_t schema,
                 struct value *value_out)
{
    struct default_acl all = {.role = sql_role(cx), .kind = kind}, one = all;
    one.schema = schema;
    TRY(default_acl_load(cx, &all));
    TRY(default_acl_load(cx, &one));
    acl_add_all(cx->arena, &all.acl, &one.acl);
    TRY(catalog__hold_roles(cx, all.role, &all.acl));
    return make_value(cx, &all, value_out);
}

enum status
default_acl_replace(struct sql_context *cx, uint32_t id, struct acl acl)
{
    struct value key = value_oid(id), *row;
    TRY(catalog__read_row(cx, DEFAULT_ACL_OID_INDEX, &key, 1, &row));
    return row == NULL
               ? STATUS_OK
               : default_acl_store(
                     cx, &(struct default_acl){row[COL_RUSTYDB_DEFAULT_ACL_DEFACLROLE].u32,
                                               row[COL_RUSTYDB_DEFAULT_ACL_DEFACLNAMESPACE].u32,
                                               row[COL_RUSTYDB_DEFAULT_ACL_DEFACLOBJTYPE].b, id,
                                               acl});
}
