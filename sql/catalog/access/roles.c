/* roles.c: reads and writes the rows of roles and memberships.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/roles.h"

#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/byte_text.h"
#include "storage/txn/snapshot.h"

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
        role_out->id = v[COL_PG_AUTHID_OID].u32;
        role_out->name = byte_text_shared_name(
            cx->encoding, copy_text(cx, &v[COL_PG_AUTHID_ROLNAME]), cx->arena);
        for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
            role_out->flags[i] = v[COL_PG_AUTHID_ROLSUPER + i].b != 0;
        }
        role_out->connection_limit = v[COL_PG_AUTHID_ROLCONNLIMIT].i32;
        role_out->verifier = copy_text(cx, &v[COL_PG_AUTHID_ROLPASSWORD]);
        role_out->valid_until = v[COL_PG_AUTHID_ROLVALIDUNTIL];
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_role_by_name(struct sql_context *cx, const char *name, struct role *role_out)
{
    return find_role(cx, AUTHID_NAME_INDEX,
                     value_text(byte_text_to_shared(cx->encoding, name, cx->arena)), role_out);
}

enum status
catalog_role_by_id(struct sql_context *cx, uint32_t id, struct role *role_out)
{
    return find_role(cx, AUTHID_OID_INDEX, value_oid(id), role_out);
}

const char *
catalog_stored_role_name(struct sql_context *cx, const struct role *role)
{
    return byte_text_to_shared(cx->encoding, role->name, cx->arena);
}

enum status
catalog_require_role(struct sql_context *cx, const char *name, struct role *role_out)
{
    TRY(catalog_role_by_name(cx, name, role_out));
    return role_out->id != 0 ? STATUS_OK
                             : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                         "role \"%s\" does not exist", name);
}

enum status
catalog_named_role(struct sql_context *cx, const char *name, struct role *role_out)
{
    if (name != NULL && name[0] != '\0') {
        return catalog_require_role(cx, name, role_out);
    }
    uint32_t id = name == NULL ? sql_role(cx) : sql_session_role(cx);
    TRY(catalog_role_by_id(cx, id, role_out));
    return role_out->id != 0 ? STATUS_OK
                             : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                                         "invalid role OID: %u", id);
}

static enum status
hold_role(struct sql_context *cx, uint32_t id, enum table_lock_mode mode)
{
    if (id < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    struct role seen, now;
    struct snapshot own = txn_snapshot(cx->txn);
    TRY(table_lock(cx->txn, (struct object_id){id}, mode, LOCK_WAIT, cx->diag));
    TRY(catalog_role_by_id(cx, id, &seen));
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    enum status status = catalog_role_by_id(cx, id, &now);
    txn_look_through(cx->txn, own);
    TRY(status);
    const bool is_dropped = seen.name == NULL || now.name == NULL;
    if (!is_dropped && strcmp(seen.name, now.name) == 0) {
        return STATUS_OK;
    }
    status = is_dropped ? diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                                    "role %u was concurrently dropped", id)
                        : diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                                    "role %u was concurrently renamed", id);
    cx->diag->is_stale = true;
    return status;
}

enum status
catalog_hold_role(struct sql_context *cx, uint32_t id)
{
    return hold_role(cx, id, ROLE_LOCK_USE);
}

enum status
catalog_hold_role_name(struct sql_context *cx, uint32_t id)
{
    return hold_role(cx, id, ROLE_LOCK_NAME);
}

/* catalog_edit_fn */
static void
fill_row(struct value *v, const void *arg)
{
    const struct role *role = arg;
    v[COL_PG_AUTHID_OID] = value_oid(role->id);
    v[COL_PG_AUTHID_ROLNAME] = value_text(role->name);
    for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
        v[COL_PG_AUTHID_ROLSUPER + i] = value_bool(role->flags[i]);
    }
    v[COL_PG_AUTHID_ROLCONNLIMIT] = value_i32(role->connection_limit);
    v[COL_PG_AUTHID_ROLPASSWORD] = value_text(role->verifier);
    v[COL_PG_AUTHID_ROLVALIDUNTIL] = role->valid_until;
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
    struct role stored = *role;
    stored.name = catalog_stored_role_name(cx, role);
    TRY(catalog__edit_row(cx, AUTHID_OID_INDEX, &key, 1, fill_row, &stored));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_role(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, MEMBERS_OF_ROLE_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ROLES_OF_MEMBER_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ROLE_SETTING_INDEX, &key, 1));
    TRY(catalog__drop_comments(cx, id));
    TRY(catalog__delete_where(cx, AUTHID_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

/* ---- memberships ---- */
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
        *found_out =
            (struct role_member){role, member, scan.values[COL_RUSTYDB_ROLE_MEMBER_GRANTOR].u32,
                                 scan.values[COL_RUSTYDB_ROLE_MEMBER_ADMIN_OPTION].b != 0};
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_drop_membership(struct sql_context *cx, uint32_t role, uint32_t member)
{
    struct value keys[] = {value_oid(role), value_oid(member)};
    TRY(catalog__delete_where(cx, MEMBERS_OF_ROLE_INDEX, keys, 2));
    return catalog__finish_change(cx);
}

enum status
catalog_set_membership(struct sql_context *cx, const struct role_member *membership)
{
    TRY(catalog_hold_role(cx, membership->role));
    TRY(catalog_hold_role(cx, membership->member));
    TRY(catalog_drop_membership(cx, membership->role, membership->member));
    struct value values[] = {value_oid(membership->role), value_oid(membership->member),
                             value_oid(membership->grantor), value_bool(membership->is_admin)};
    TRY(catalog__insert(cx, ROLE_MEMBER_OID, values));
    return catalog__finish_change(cx);
}

bool
role_set_has(const struct role_set *set, uint32_t role)
{
    for (unsigned i = 0; i < set->count; i++) {
        if (set->ids[i] == role) {
            return true;
        }
    }
    return false;
}

static void
add_to_set(struct arena *arena, struct role_set *set, uint32_t role)
{
    if (role_set_has(set, role)) {
        return;
    }
    if (set->count == set->capacity) {
        set->capacity = 2 * set->count + 8;
        uint32_t *grown = arena_array(arena, uint32_t, set->capacity);
        set->ids = set->count == 0 ? grown : memcpy(grown, set->ids, set->count * sizeof(role));
    }
    set->ids[set->count++] = role;
}

static enum status
add_direct_roles(struct sql_context *cx, uint32_t member, struct role_set *set)
{
    struct buf direct = BUF_EMPTY;
    enum status status =
        catalog__collect_ids(cx, ROLES_OF_MEMBER_INDEX, (struct object_id){member},
                             COL_RUSTYDB_ROLE_MEMBER_ROLEID, 0, &direct);
    for (size_t i = 0; status == STATUS_OK && i < direct.size / sizeof(member); i++) {
        add_to_set(cx->arena, set, catalog__id_at(&direct, i).v);
        status = txn_check(cx->txn, cx->diag);
    }
    buf_deinit(&direct);
    return status;
}

enum status
catalog_roles_of(struct sql_context *cx, uint32_t member, bool inherited,
                 struct role_set *set_out)
{
    struct value key = value_oid(cx->database_id), *database;
    bool has_members;
    *set_out = (struct role_set){0};
    add_to_set(cx->arena, set_out, member);
    TRY(catalog__has_table(cx, ROLE_MEMBER_OID, &has_members));
    TRY(catalog__read_row(cx, DATABASE_OID_INDEX, &key, 1, &database));
    for (unsigned i = 0; has_members && i < set_out->count; i++) {
        struct role role;
        TRY(catalog_role_by_id(cx, set_out->ids[i], &role));
        if (inherited && !role.flags[ROLE_INHERIT]) {
            continue;
        }
        TRY(add_direct_roles(cx, role.id, set_out));
        if (database != NULL && database[COL_PG_DATABASE_DATDBA].u32 == role.id) {
            add_to_set(cx->arena, set_out, ROLE_DATABASE_OWNER_OID);
        }
    }
    return STATUS_OK;
}

enum status
catalog_is_member(struct sql_context *cx, uint32_t role, uint32_t member, bool *is_member_out)
{
    struct role_set roles;
    enum status status = catalog_roles_of(cx, member, false, &roles);
    *is_member_out = status == STATUS_OK && role_set_has(&roles, role);
    return status;
}

enum status
catalog_role_settings(struct sql_context *cx, uint32_t role, uint32_t database,
                      struct role_setting **list_out)
{
    const struct value keys[] = {value_oid(role), value_oid(database)};
    struct catalog_scan scan;
    bool found;
    enum status status;
    *list_out = NULL;
    TRY(catalog__has_table(cx, ROLE_SETTING_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, ROLE_SETTING_INDEX, keys, 2, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        struct role_setting *setting = arena_new(cx->arena, struct role_setting);
        struct value value = scan.values[COL_RUSTYDB_ROLE_SETTING_VALUE];
        value.bytes = byte_text_from_shared(cx->encoding, value.bytes, cx->arena);
        *setting = (struct role_setting){
            *list_out, role, database,
            copy_text(cx, &scan.values[COL_RUSTYDB_ROLE_SETTING_NAME]), copy_text(cx, &value)};
        *list_out = setting;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_put_role_setting(struct sql_context *cx, const struct role_setting *setting)
{
    const char *value = setting->value;
    TRY(value == NULL ? STATUS_OK : byte_text_share(cx->encoding, &value, cx->arena, cx->diag));
    const struct value row[] = {value_oid(setting->role), value_oid(setting->database),
                                value_text(setting->name), value_text(value)};
    TRY(catalog_hold_role(cx, setting->role));
    TRY(catalog__delete_where(cx, ROLE_SETTING_INDEX, row, 3));
    txn_next_command(cx->txn);
    TRY(setting->value == NULL ? STATUS_OK : catalog__insert(cx, ROLE_SETTING_OID, row));
    return catalog__finish_change(cx);
}
