/* roles.c: reads and writes the rows of roles and memberships.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/roles.h"

#include "sql/catalog/catalog_internal.h"

enum {
    AUTHID_OID,
    AUTHID_NAME,
    AUTHID_FLAGS,
    AUTHID_LIMIT = AUTHID_FLAGS + ROLE_FLAG_COUNT,
    AUTHID_PASSWORD,
    AUTHID_VALID_UNTIL
};
enum { MEMBER_ROLE, MEMBER_MEMBER, MEMBER_GRANTOR, MEMBER_ADMIN };

static const char *
copy_text(struct sql_context *cx, const struct value *value)
{
    return value->is_null ? NULL
                          : arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

static enum status
find_role(struct sql_context *cx, uint32_t index, struct value key, struct role *role_out)
{
    *role_out = (struct role){.connection_limit = -1, .valid_until.is_null = true};
    struct catalog_scan scan;
    bool found = false;
    TRY(catalog__scan(cx, index, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        const struct value *v = scan.values;
        role_out->id = v[AUTHID_OID].u32;
        role_out->name = copy_text(cx, &v[AUTHID_NAME]);
        for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
            role_out->flags[i] = v[AUTHID_FLAGS + i].b != 0;
        }
        role_out->connection_limit = v[AUTHID_LIMIT].i32;
        role_out->verifier = copy_text(cx, &v[AUTHID_PASSWORD]);
        role_out->valid_until = v[AUTHID_VALID_UNTIL];
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_role_by_name(struct sql_context *cx, const char *name, struct role *role_out)
{
    return find_role(cx, AUTHID_NAME_INDEX, value_text(name), role_out);
}

enum status
catalog_role_by_id(struct sql_context *cx, uint32_t id, struct role *role_out)
{
    return find_role(cx, AUTHID_OID_INDEX, value_oid(id), role_out);
}

enum status
catalog_require_role(struct sql_context *cx, const char *name, struct role *role_out)
{
    TRY(catalog_role_by_name(cx, name, role_out));
    return role_out->id != 0 ? STATUS_OK
                             : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                         "role \"%s\" does not exist", name);
}

/* catalog_edit_fn */
static void
fill_row(struct value *v, const void *arg)
{
    const struct role *role = arg;
    v[AUTHID_OID] = value_oid(role->id);
    v[AUTHID_NAME] = value_text(role->name);
    for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
        v[AUTHID_FLAGS + i] = value_bool(role->flags[i]);
    }
    v[AUTHID_LIMIT] = value_i32(role->connection_limit);
    v[AUTHID_PASSWORD] = value_text(role->verifier);
    v[AUTHID_VALID_UNTIL] = role->valid_until;
}

enum status
catalog_add_role(struct sql_context *cx, struct role *role)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    role->id = id.v;
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_AUTHID_OID);
    fill_row(row.values, role);
    TRY(catalog__insert(cx, PG_AUTHID_OID, row.values));
    return catalog__finish_change(cx);
}

enum status
catalog_update_role(struct sql_context *cx, const struct role *role)
{
    struct value key = value_oid(role->id);
    TRY(catalog__edit_row(cx, AUTHID_OID_INDEX, &key, 1, fill_row, role));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_role(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, MEMBERS_OF_ROLE_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ROLES_OF_MEMBER_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, AUTHID_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

/* ---- memberships: no cached definition depends on them ---- */
enum status
catalog_find_membership(struct sql_context *cx, uint32_t role, uint32_t member,
                        struct role_member *found_out)
{
    *found_out = (struct role_member){0};
    struct value keys[] = {value_oid(role), value_oid(member)};
    struct catalog_scan scan;
    bool found = false;
    TRY(catalog__scan(cx, MEMBERS_OF_ROLE_INDEX, keys, 2, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        *found_out = (struct role_member){role, member, scan.values[MEMBER_GRANTOR].u32,
                                          scan.values[MEMBER_ADMIN].b != 0};
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_drop_membership(struct sql_context *cx, uint32_t role, uint32_t member)
{
    struct value keys[] = {value_oid(role), value_oid(member)};
    TRY(catalog__delete_where(cx, MEMBERS_OF_ROLE_INDEX, keys, 2));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

enum status
catalog_set_membership(struct sql_context *cx, const struct role_member *membership)
{
    TRY(catalog_drop_membership(cx, membership->role, membership->member));
    struct value values[] = {value_oid(membership->role), value_oid(membership->member),
                             value_oid(membership->grantor), value_bool(membership->is_admin)};
    TRY(catalog__insert(cx, ROLE_MEMBER_OID, values));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

static bool
contains(const struct buf *ids, uint32_t id)
{
    for (size_t i = 0; i < ids->size / sizeof(id); i++) {
        if (catalog__id_at(ids, i).v == id) {
            return true;
        }
    }
    return false;
}

enum status
catalog_is_member(struct sql_context *cx, uint32_t role, uint32_t member, bool *is_member_out)
{
    struct buf reached = BUF_EMPTY, direct = BUF_EMPTY;
    enum status status = STATUS_OK;
    buf_append(&reached, &member, sizeof(member));
    for (size_t i = 0; status == STATUS_OK && i < reached.size / sizeof(member); i++) {
        direct.size = 0;
        status = catalog__collect_ids(cx, ROLES_OF_MEMBER_INDEX, catalog__id_at(&reached, i),
                                      MEMBER_ROLE, 0, &direct);
        for (size_t k = 0; status == STATUS_OK && k < direct.size / sizeof(member); k++) {
            status = txn_check(cx->txn, cx->diag);
            uint32_t id = catalog__id_at(&direct, k).v;
            if (!contains(&reached, id)) {
                buf_append(&reached, &id, sizeof(id));
            }
        }
    }
    *is_member_out = status == STATUS_OK && contains(&reached, role);
    buf_deinit(&reached);
    buf_deinit(&direct);
    return status;
}

enum status
catalog_database_access(struct sql_context *cx, const char *name,
                        struct database_access *access_out)
{
    *access_out = (struct database_access){.connection_limit = -1};
    struct value key = value_text(name);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, DATABASE_NAME_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &access_out->exists);
    if (status == STATUS_OK && access_out->exists) {
        access_out->allows_connections = scan.values[DATABASE_ALLOWS].b != 0;
        access_out->connection_limit = scan.values[DATABASE_CONNECTION_LIMIT].i32;
    }
    catalog__scan_close(&scan);
    return status;
}
