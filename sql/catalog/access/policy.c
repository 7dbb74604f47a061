/* policy.c: see policy.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/policy.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"

#define PG_POLICY_OID 3256u /* the view, which dependencies name */

const struct policy_def *
policy_by_name(const struct table_def *table, const char *name)
{
    const struct policy_def *policy = table->policies;
    while (policy != NULL && strcmp(policy->name, name) != 0) {
        policy = policy->next;
    }
    return policy;
}

enum status
policy_refuse_name(struct sql_context *cx, const char *name, const struct table_def *table)
{
    bool exists = policy_by_name(table, name) != NULL;
    return diag_fail(cx->diag, STATUS_INVALID,
                     exists ? SQLSTATE_DUPLICATE_OBJECT : SQLSTATE_UNDEFINED_OBJECT,
                     "policy \"%s\" for table \"%s\" %s", name, table->name,
                     exists ? "already exists" : "does not exist");
}

enum status
policies_apply(struct sql_context *cx, uint32_t role, const struct table_def *table,
               bool *apply_out)
{
    bool is_exempt = !table->row_security;
    *apply_out = true;
    TRY(is_exempt ? STATUS_OK : access_has_attribute(cx, role, ROLE_BYPASSRLS, &is_exempt));
    if (!is_exempt && !table->forces_row_security) {
        TRY(access_is_member(cx, role, MEMBERSHIP_INHERITED, table->owner, &is_exempt));
    }
    *apply_out = !is_exempt;
    return STATUS_OK;
}

enum status
catalog__row_security_active(struct sql_context *cx, uint32_t relation, bool *active_out)
{
    struct value key = value_oid(relation), *row;
    const struct table_def *table;
    *active_out = false;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    if (row == NULL || !row[COL_PG_CLASS_RELROWSECURITY].b) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, (struct object_id){relation}, &table));
    return policies_apply(cx, sql_role(cx), table, active_out);
}

static struct policy_def *
read_policy(struct arena *arena, const struct value *v)
{
    struct policy_def *policy = arena_new(arena, struct policy_def);
    struct array roles = array_open(TYPE_OID_ARRAY, v[COL_RUSTYDB_POLICY_POLROLES].bytes);
    *policy = (struct policy_def){
        .id = {v[COL_RUSTYDB_POLICY_OID].u32},
        .table = {v[COL_RUSTYDB_POLICY_POLRELID].u32},
        .name = arena_strndup(arena, v[COL_RUSTYDB_POLICY_POLNAME].bytes.data,
                              v[COL_RUSTYDB_POLICY_POLNAME].bytes.size),
        .command = v[COL_RUSTYDB_POLICY_POLCMD].b,
        .is_permissive = v[COL_RUSTYDB_POLICY_POLPERMISSIVE].b,
        .roles.ids = arena_array(arena, uint32_t, roles.count + 1),
    };
    for (struct value role; array_next(&roles, &role);) {
        policy->roles.ids[policy->roles.count++] = role.u32;
    }
    for (unsigned i = 0; i < POLICY_CLAUSE_COUNT; i++) {
        const struct value *text = &v[COL_RUSTYDB_POLICY_POLQUAL + i];
        policy->conditions[i] =
            text->is_null ? NULL : arena_strndup(arena, text->bytes.data, text->bytes.size);
    }
    return policy;
}

/* `key` 0: all. */
static enum status
read_policies(struct sql_context *cx, uint32_t index, uint32_t key, struct arena *arena,
              struct policy_def **list_out)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    *list_out = NULL;
    TRY(catalog__scan(cx, index, &(struct value){.u32 = key}, key != 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *list_out = read_policy(arena, scan.values);
        list_out = &(*list_out)->next;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__load_policies(struct sql_context *cx, struct cached_table *table)
{
    bool exists;
    TRY(catalog__has_table(cx, RUSTYDB_POLICY_OID, &exists));
    return exists ? read_policies(cx, POLICY_TABLE_INDEX, table->def.id.v, &table->arena,
                                  &table->def.policies)
                  : STATUS_OK;
}

enum status
catalog_policies_of_role(struct sql_context *cx, uint32_t role, struct policy_def **list_out)
{
    struct mention_users users;
    struct policy_def **end = list_out;
    *list_out = NULL;
    TRY(mentions_role_users(cx, role, &users));
    TRY(users.are_all ? read_policies(cx, POLICY_OID_INDEX, 0, cx->arena, list_out)
                      : STATUS_OK);
    for (size_t i = 0; i < users.ids.size / sizeof(uint32_t); i++) {
        const uint32_t id = catalog__id_at(&users.ids, i).v;
        TRY(read_policies(cx, POLICY_OID_INDEX, id, cx->arena, end));
        end = *end != NULL ? &(*end)->next : end;
    }
    while (*list_out != NULL) {
        if (role_set_has(&(*list_out)->roles, role)) {
            list_out = &(*list_out)->next;
        } else {
            *list_out = (*list_out)->next;
        }
    }
    return STATUS_OK;
}

enum status
catalog_policies_over(struct sql_context *cx, struct object_id relation, unsigned attribute_no,
                      struct policy_def **list_out)
{
    struct buf ids = BUF_EMPTY;
    uint32_t last = 0;
    *list_out = NULL;
    enum status status = catalog__readers_of(cx, PG_POLICY_OID, relation, attribute_no, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        if (catalog__id_at(&ids, i).v != last) {
            last = catalog__id_at(&ids, i).v;
            status = read_policies(cx, POLICY_OID_INDEX, last, cx->arena, list_out);
            list_out = *list_out != NULL ? &(*list_out)->next : list_out;
        }
    }
    buf_deinit(&ids);
    return status;
}

static enum status
delete_rows(struct sql_context *cx, struct object_id id, bool with_needs)
{
    struct value key = value_oid(id.v);
    TRY(catalog__delete_where(cx, POLICY_OID_INDEX, &key, 1));
    TRY(with_needs ? catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1) : STATUS_OK);
    return catalog__finish_change(cx);
}

enum status
catalog_drop_policy(struct sql_context *cx, struct object_id id)
{
    /* DROP OWNED shares the table's lock with a COMMENT, and must not pass it. */
    TRY(table_lock(cx->txn, id, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
    TRY(catalog__drop_comments(cx, id.v));
    return delete_rows(cx, id, true);
}

enum status
catalog_put_policy(struct sql_context *cx, const struct policy_def *policy,
                   const struct buf *needs)
{
    struct object_id id = policy->id;
    struct array_builder roles;
    TRY(id.v == 0 ? catalog__part_id(cx, policy->table, &id)
                  : delete_rows(cx, id, needs != NULL));
    for (unsigned i = 0; i < policy->roles.count; i++) {
        TRY(catalog_hold_role(cx, policy->roles.ids[i]));
    }
    array_begin(&roles, TYPE_OID);
    for (unsigned i = 0; i < policy->roles.count; i++) {
        array_add(&roles, &(struct value){.u32 = policy->roles.ids[i]});
    }
    const struct value row[] = {value_oid(id.v),
                                value_text(policy->name),
                                value_oid(policy->table.v),
                                value_char((char)policy->command),
                                value_bool(policy->is_permissive),
                                {.bytes = array_finish(&roles, cx->arena)},
                                value_text(policy->conditions[POLICY_USING]),
                                value_text(policy->conditions[POLICY_WITH_CHECK])};
    TRY(catalog__insert(cx, RUSTYDB_POLICY_OID, row));
    TRY(needs == NULL ? STATUS_OK : catalog__add_needs(cx, PG_POLICY_OID, id.v, needs));
    return catalog__finish_change(cx);
}

enum status
catalog_set_row_security(struct sql_context *cx, struct object_id table, bool enabled,
                         bool forced)
{
    struct value key = value_oid(table.v);
    TRY(catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELROWSECURITY,
                           value_bool(enabled)));
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELFORCEROWSECURITY,
                              value_bool(forced));
}
