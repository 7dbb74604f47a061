/* access.c: see access.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "base/hash.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/func/builtin_proc.h"

#define ALL_RIGHTS UINT32_MAX
/* The rights on an ACL_ROLE are the asking role's attributes, followed by its memberships. */
#define MEMBERSHIP_BIT(how) (1U << (ROLE_FLAG_COUNT + (unsigned)(how)))

uint32_t
access_granted(const struct securable *object, const struct role_set *roles)
{
    uint32_t rights =
        role_set_has(roles, object->owner) ? RIGHT_OWNER | GRANT_OPTIONS(ALL_PRIVILEGES) : 0;
    for (unsigned i = 0; i < object->acl.count; i++) {
        const struct acl_item *item = &object->acl.items[i];
        if (item->grantee == ROLE_PUBLIC || role_set_has(roles, item->grantee)) {
            rights |= item->rights;
        }
    }
    return rights;
}

static uint32_t
predefined_rights(const struct role_set *roles, struct object_ref ref)
{
    bool reads = role_set_has(roles, ROLE_READ_ALL_DATA_OID),
         writes = role_set_has(roles, ROLE_WRITE_ALL_DATA_OID);
    if (ref.kind == ACL_SCHEMA) {
        return schema_is_temporary(ref.id) ? RIGHT_USAGE | RIGHT_CREATE
               : reads || writes           ? RIGHT_USAGE
                                           : 0;
    }
    if ((ref.kind != ACL_RELATION && ref.kind != ACL_SEQUENCE) || ref.id == NODE_SETTING_OID) {
        return 0;
    }
    return (reads ? RIGHT_SELECT : 0) | (writes && ref.id >= CATALOG_OBJECT_ID_END
                                             ? RIGHT_INSERT | RIGHT_UPDATE | RIGHT_DELETE
                                             : 0);
}

static enum status
add_role_rights(struct sql_context *cx, const struct role *member, uint32_t role,
                uint32_t *rights_io)
{
    struct role_set all;
    for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
        *rights_io |= (uint32_t)member->flags[i] << i;
    }
    TRY(catalog_roles_of(cx, member->id, false, &all));
    *rights_io |= role_set_has(&all, role) ? MEMBERSHIP_BIT(MEMBERSHIP_ANY) : 0;
    for (unsigned i = 0; i < all.count; i++) {
        struct role_member membership;
        TRY(catalog_find_membership(cx, role, all.ids[i], &membership));
        *rights_io |= membership.is_admin ? MEMBERSHIP_BIT(MEMBERSHIP_ADMIN) : 0;
    }
    return STATUS_OK;
}

/* A GRANT on a table is not meant for a column that was dropped before it. So a reader that
 * still sees such a column needs the privilege in its snapshot, too. */
static enum status
guard_dropped_columns(struct sql_context *cx, uint32_t role, struct object_ref table,
                      uint32_t *rights_io)
{
    if ((*rights_io & RIGHT_SELECT) == 0 || !catalog__shows_dropped_column(cx, table.id)) {
        return STATUS_OK;
    }
    struct sql_context behind = catalog__behind(cx);
    uint32_t before;
    TRY(access_rights(&behind, role, table, &before));
    *rights_io &= before | ~(uint32_t)RIGHT_SELECT;
    return STATUS_OK;
}

/* As in PostgreSQL, only a superuser may change or strongly lock a table of the catalogs,
 * whatever was granted. */
static uint32_t
rights_never_held(const struct sql_context *cx, struct object_ref ref)
{
    const struct table_def *builtin =
        ref.kind == ACL_RELATION && ref.id < CATALOG_OBJECT_ID_END
            ? catalog__builtin_by_id(cx->catalog->catalogs, ref.id)
            : NULL;
    return builtin != NULL && builtin->schema == SCHEMA_PG_CATALOG &&
                   (builtin->kind == RELATION_TABLE || relation_is_computed_catalog(builtin))
               ? RIGHT_INSERT | RIGHT_UPDATE | RIGHT_DELETE | RIGHT_TRUNCATE
               : 0;
}

/* What the privileges of a role on any object follow from. */
struct standing {
    bool is_superuser;
    unsigned count;
    uint32_t inherited[]; /* the role itself, and those whose privileges it has */
};

static enum status
find_standing(struct sql_context *cx, uint32_t id, struct standing **standing_out)
{
    struct catalog *settled = catalog__settled(cx);
    const struct kept_key key = {PG_AUTHID_OID, slice_make(&id, sizeof(id))};
    *standing_out = settled == NULL ? NULL : kept_find(settled, key);
    if (*standing_out != NULL) {
        return STATUS_OK;
    }
    struct role role;
    struct role_set set = {0};
    TRY(catalog_role_by_id(cx, id, &role));
    TRY(role.flags[ROLE_SUPERUSER] ? STATUS_OK : catalog_roles_of(cx, id, true, &set));
    const size_t size = sizeof(struct standing) + set.count * sizeof(id);
    struct standing *standing = *standing_out = arena_alloc(cx->arena, size);
    *standing = (struct standing){role.flags[ROLE_SUPERUSER], set.count};
    for (unsigned i = 0; i < set.count; i++) {
        standing->inherited[i] = set.ids[i];
    }
    if (settled != NULL) {
        kept_add(settled, KEPT_RIGHTS, key, slice_make(standing, size));
    }
    return STATUS_OK;
}

static enum status
compute_rights(struct sql_context *cx, uint32_t id, struct object_ref ref, uint32_t *rights_out)
{
    struct standing *standing;
    struct securable object;
    TRY(find_standing(cx, id, &standing));
    if (standing->is_superuser) {
        *rights_out = ALL_RIGHTS;
        return STATUS_OK;
    }
    const struct role_set inherited = {.count = standing->count, .ids = standing->inherited};
    if (ref.kind == ACL_ROLE) {
        struct role role;
        TRY(catalog_role_by_id(cx, id, &role));
        *rights_out =
            role_set_has(&inherited, ref.id) ? MEMBERSHIP_BIT(MEMBERSHIP_INHERITED) : 0;
        return add_role_rights(cx, &role, ref.id, rights_out);
    }
    if (ref.kind == ACL_COLUMN) {
        TRY(access_rights(cx, id, (struct object_ref){ACL_RELATION, ref.id, 0}, rights_out));
    }
    TRY(securable_load(cx, ref, &object));
    *rights_out |= access_granted(&object, &inherited) | predefined_rights(&inherited, ref);
    *rights_out &= ~rights_never_held(cx, ref);
    return ref.kind == ACL_RELATION ? guard_dropped_columns(cx, id, ref, rights_out)
                                    : STATUS_OK;
}

/* catalog_ask_fn */
static enum status
ask_rights(struct sql_context *cx, const struct catalog_question *question,
           uint64_t *answer_out)
{
    const uint32_t *numbers = question->numbers;
    const struct object_ref ref = {(enum acl_kind)numbers[1], numbers[2], numbers[3]};
    uint32_t rights = 0;
    TRY(access_rights(cx, numbers[0], ref, &rights));
    *answer_out = rights;
    return STATUS_OK;
}

enum status
access_rights(struct sql_context *cx, uint32_t role, struct object_ref ref,
              uint32_t *rights_out)
{
    *rights_out = role == BOOTSTRAP_ROLE ? ALL_RIGHTS : 0;
    if (role == BOOTSTRAP_ROLE) {
        return STATUS_OK;
    }
    if (cx->present != NULL) {
        struct sql_context now = *cx;
        now.catalog = cx->present;
        now.present = NULL;
        return access_rights(&now, role, ref, rights_out);
    }
    struct access_answer answer = {catalog_version(cx), ref, role, 0}, unkept = {0};
    uint64_t hash = hash_word((uint64_t)role << 32 | ref.id) + ref.attribute_no;
    /* Large objects come and go without a new version of the catalog. */
    struct access_answer *kept = cx->access_cache == NULL || ref.kind == ACL_LARGE_OBJECT
                                     ? &unkept
                                     : &cx->access_cache->answers[hash % ACCESS_CACHE_SIZE];
    if (kept->catalog_version != answer.catalog_version || kept->role != role ||
        memcmp(&kept->ref, &ref, sizeof(ref)) != 0) {
        struct arena arena;
        struct sql_context inner = *cx;
        arena_init(&arena);
        inner.arena = &arena;
        inner.reads = NULL;
        enum status status = compute_rights(&inner, role, ref, &answer.rights);
        arena_deinit(&arena);
        TRY(status);
        *kept = answer;
    }
    *rights_out = kept->rights;
    const struct catalog_question question = {
        .ask = ask_rights, .numbers = {role, (uint32_t)ref.kind, ref.id, ref.attribute_no}};
    catalog__note_answer(catalog__reads_of(cx), &question, *rights_out);
    return STATUS_OK;
}

enum status
access_any_column(struct sql_context *cx, uint32_t role, const struct table_def *table,
                  uint32_t *rights_out)
{
    TRY(access_rights(cx, role, (struct object_ref){ACL_RELATION, table->id.v, 0}, rights_out));
    for (unsigned i = 0; i < table->column_count; i++) {
        uint32_t rights = 0;
        if (table->columns[i].has_acl) {
            TRY(access_rights(cx, role, (struct object_ref){ACL_COLUMN, table->id.v, i + 1},
                              &rights));
        }
        *rights_out |= rights;
    }
    return STATUS_OK;
}

static enum status
has_any(struct sql_context *cx, uint32_t role, struct object_ref ref, uint32_t wanted,
        bool *has_out)
{
    uint32_t rights;
    enum status status = access_rights(cx, role, ref, &rights);
    *has_out = (rights & wanted) != 0;
    return status;
}

enum status
access_has_attribute(struct sql_context *cx, uint32_t role, enum role_flag flag, bool *has_out)
{
    return has_any(cx, role, (struct object_ref){ACL_ROLE, role, 0}, 1U << flag, has_out);
}

enum status
access_is_member(struct sql_context *cx, uint32_t member, enum membership how, uint32_t role,
                 bool *is_out)
{
    return has_any(cx, member, (struct object_ref){ACL_ROLE, role, 0}, MEMBERSHIP_BIT(how),
                   is_out);
}

/* In PostgreSQL 15, maintenance is for the owner, and its errors say so. */
static bool
is_for_owners(uint32_t rights)
{
    return rights == RIGHT_OWNER || rights == MAY_MAINTAIN;
}

enum status
access_refuse(struct sql_context *cx, struct object_ref ref, uint32_t rights)
{
    struct securable object;
    const char *name;
    TRY(securable_load(cx, ref, &object));
    struct user_function *routine = NULL;
    struct builtin_proc builtin;
    TRY(securable_name(cx, ref, &name));
    if (ref.kind == ACL_FUNCTION && builtin_proc_find(ref.id, &builtin)) {
        routine = builtin_proc_describe(&builtin, cx->arena);
    } else if (ref.kind == ACL_FUNCTION) {
        TRY(catalog_find_functions(cx, &(struct function_search){.oid = ref.id}, &routine));
    }
    return access_deny(
        cx, "%s %s %s", is_for_owners(rights) ? "must be owner of" : "permission denied for",
        routine != NULL ? routine_kind_name((int)routine->kind) : securable_noun(&object),
        name != NULL ? name : arena_printf(cx->arena, "%u", ref.id));
}

static enum status
require(struct sql_context *cx, struct object_ref ref, uint32_t rights)
{
    bool has;
    if (is_for_owners(rights)) {
        ddl_log_target(cx, ref);
    }
    TRY(has_any(cx, sql_role(cx), ref, rights, &has));
    return has ? STATUS_OK : access_refuse(cx, ref, rights);
}

enum status
access_require(struct sql_context *cx, enum acl_kind kind, uint32_t id, uint32_t rights)
{
    return require(cx, (struct object_ref){kind, id, 0}, rights);
}

enum status
access_require_column(struct sql_context *cx, const struct table_def *table,
                      unsigned attribute_no, uint32_t rights)
{
    return require(cx, (struct object_ref){ACL_COLUMN, table->id.v, attribute_no}, rights);
}

enum status
access_require_type(struct sql_context *cx, const struct type *type, uint32_t rights)
{
    uint32_t id;
    TRY(securable_type_id(cx, type, &id));
    return access_require(cx, ACL_TYPE, id, rights);
}

enum status
access_require_step(struct sql_context *cx, uint32_t aggregate, uint32_t step)
{
    struct securable object;
    struct sql_context of_owner = *cx;
    TRY(securable_load(cx, (struct object_ref){ACL_FUNCTION, aggregate, 0}, &object));
    of_owner.acting.role = object.owner;
    return access_require(&of_owner, ACL_FUNCTION, step, RIGHT_EXECUTE);
}

enum status
access_require_drop(struct sql_context *cx, enum acl_kind kind, uint32_t id, uint32_t schema)
{
    bool owns_schema;
    TRY(has_any(cx, sql_role(cx), (struct object_ref){ACL_SCHEMA, schema, 0}, RIGHT_OWNER,
                &owns_schema));
    return owns_schema ? STATUS_OK : access_require(cx, kind, id, RIGHT_OWNER);
}

enum status
access_require_attribute(struct sql_context *cx, enum role_flag flag, const char *message)
{
    bool has;
    TRY(access_has_attribute(cx, sql_role(cx), flag, &has));
    return has ? STATUS_OK : access_deny(cx, "%s", message);
}

enum status
access_require_member(struct sql_context *cx, const struct role *role)
{
    bool is_member;
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_ANY, role->id, &is_member));
    return is_member ? STATUS_OK : access_deny(cx, "must be member of role \"%s\"", role->name);
}

bool
access_may_show(const struct sql_context *cx, const struct table_def *table,
                unsigned attribute_no)
{
    struct diag ignored;
    struct sql_context quiet = *cx;
    bool may, hides_rows;
    struct object_ref ref = {attribute_no == 0 ? ACL_RELATION : ACL_COLUMN, table->id.v,
                             attribute_no};
    diag_clear(&ignored);
    quiet.diag = &ignored;
    return has_any(&quiet, sql_role(cx), ref, RIGHT_SELECT, &may) == STATUS_OK && may &&
           policies_apply(&quiet, sql_role(cx), table, &hides_rows) == STATUS_OK && !hides_rows;
}
