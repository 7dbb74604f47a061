/* owned.c: the objects that name a role: REASSIGN OWNED, DROP OWNED, and what keeps a role from
 * being dropped.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/large_object.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/foreign.h"
#include "sql/roles/roles_internal.h"

#define DETAIL_BYTES_MAX 8192U /* about the hundred lines that PostgreSQL shows */

/* Those of the session's database, and databases and tablespaces. */
static enum status
list_objects(struct sql_session *session, uint32_t role, struct securable_list *list_out)
{
    struct sql_context *cx = session_context(session);
    *list_out = (struct securable_list){0};
    TRY(session_refresh_latest(session, cx->diag));
    return securables_of_role(cx, role, list_out);
}

static enum status
find_use(struct sql_context *cx, uint32_t role, bool with_shared, struct role_use *use)
{
    struct securable_list *list = &use->objects;
    size_t kept = 0;
    TRY(securables_of_role(cx, role, list));
    for (size_t i = 0; i < list->count; i++) {
        if (with_shared || !securable_is_shared(list->items[i].ref)) {
            list->items[kept++] = list->items[i];
        }
    }
    list->count = kept;
    return catalog_policies_of_role(cx, role, &use->policies);
}

enum status
roles__lock_uses(struct sql_session *session, uint32_t role, enum table_lock_mode mode,
                 struct role_uses *uses_out)
{
    struct sql_context *cx = session_context(session);
    struct database_list all;
    *uses_out = (struct role_uses){0};
    TRY(ddl_lock_object(session, role, mode));
    TRY(ddl_require_newest_catalog(session));
    TRY(catalog_databases(cx, &all));
    *uses_out =
        (struct role_uses){all.count, arena_array(cx->arena, struct role_use, all.count)};
    for (unsigned i = 0; i < all.count; i++) {
        struct sql_context other = catalog_context_in(cx, all.items[i].id);
        bool is_own = all.items[i].id == cx->database_id;
        uses_out->items[i].database = all.items[i];
        enum status status = find_use(is_own ? cx : &other, role, is_own, &uses_out->items[i]);
        catalog_unref(other.catalog);
        TRY(status);
    }
    return STATUS_OK;
}

/* Columns and the row type of a relation are owned through it. */
static bool
is_owned(const struct securable *object, uint32_t role)
{
    bool is_part = object->ref.kind == ACL_COLUMN ||
                   (object->ref.kind == ACL_TYPE && object->relation_kind != 0);
    return object->owner == role && !is_part;
}

static bool
is_reported(const struct securable *object, uint32_t role)
{
    return object->owner != role || is_owned(object, role);
}

static enum status
describe_use(struct sql_context *cx, const struct role_use *use, uint32_t role,
             const char **lines_io)
{
    const char *text;
    for (size_t i = 0; i < use->objects.count && strlen(*lines_io) < DETAIL_BYTES_MAX; i++) {
        const struct securable *object = &use->objects.items[i];
        if (is_reported(object, role)) {
            TRY(securable_describe(cx, object, &text));
            *lines_io =
                arena_printf(cx->arena, "%s\n%s %s", *lines_io,
                             object->owner == role ? "owner of" : "privileges for", text);
        }
    }
    for (struct policy_def *policy = use->policies;
         policy != NULL && strlen(*lines_io) < DETAIL_BYTES_MAX; policy = policy->next) {
        TRY(dependents__policy_name(cx, policy, &text));
        *lines_io = arena_printf(cx->arena, "%s\ntarget of %s", *lines_io, text);
    }
    return STATUS_OK;
}

static size_t
count_use(const struct role_use *use, uint32_t role)
{
    size_t count = 0;
    for (size_t i = 0; i < use->objects.count; i++) {
        count += is_reported(&use->objects.items[i], role);
    }
    for (const struct policy_def *policy = use->policies; policy != NULL;
         policy = policy->next) {
        count++;
    }
    return count;
}

enum status
roles__check_unused(struct sql_session *session, const struct role *role)
{
    struct sql_context *cx = session_context(session);
    struct role_uses uses;
    const char *lines = "", *elsewhere = "";
    TRY(roles__lock_uses(session, role->id, ROLE_LOCK_DROP, &uses));
    for (const struct role_use *use = uses.items; use < uses.items + uses.count; use++) {
        size_t count = count_use(use, role->id);
        if (use->database.id == cx->database_id) {
            TRY(describe_use(cx, use, role->id, &lines));
        } else if (count > 0 && strlen(elsewhere) < DETAIL_BYTES_MAX) {
            elsewhere = arena_printf(cx->arena, "%s\n%zu object%s in database %s", elsewhere,
                                     count, count == 1 ? "" : "s", use->database.name);
        }
    }
    lines = arena_printf(cx->arena, "%s%s", lines, elsewhere);
    if (lines[0] == '\0') {
        return references_check_role(cx, role->id, role->name);
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "role \"%s\" cannot be dropped because some objects depend on it", role->name);
    diag_detail(cx->diag, "%s", lines + 1);
    return STATUS_INVALID;
}

static enum status
require_privileges_of(struct sql_context *cx, uint32_t role, const char *verb)
{
    bool has;
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, role, &has));
    return has ? STATUS_OK : access_deny(cx, "permission denied to %s objects", verb);
}

static enum status
find_roles(struct sql_context *cx, const struct ast_role_list *names, bool drops,
           struct role_set *roles_out)
{
    TRY(roles__find_all(cx, names, false, roles_out));
    for (unsigned i = 0; i < roles_out->count; i++) {
        struct role role;
        TRY(catalog_role_by_id(cx, roles_out->ids[i], &role));
        TRY(require_privileges_of(cx, role.id, drops ? "drop" : "reassign"));
        if (role.id < CATALOG_OBJECT_ID_END) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                             "cannot %s objects owned by role %s because they are required by "
                             "the database system",
                             drops ? "drop" : "reassign ownership of", role.name);
        }
    }
    return STATUS_OK;
}

static enum status
lock_object(struct sql_session *session, struct object_ref ref)
{
    struct sql_context *cx = session_context(session);
    struct large_object large;
    if (acl_kind_is_foreign(ref.kind)) {
        return foreign__lock(session);
    }
    if (ref.kind != ACL_LARGE_OBJECT) {
        return ddl_lock_object(session, ref.id, TABLE_LOCK_ACCESS_EXCLUSIVE);
    }
    enum status status = large_object_lock(cx, ref.id, &large);
    TRY(status == STATUS_NOT_FOUND ? STATUS_OK : status); /* it may have been unlinked */
    diag_clear(cx->diag);
    return session_refresh_latest(session, cx->diag);
}

/* Locks a listed object and reads it again. Its owner becomes 0 if it has been dropped. */
static enum status
lock_listed(struct sql_session *session, struct securable *object)
{
    struct sql_context *cx = session_context(session);
    const char *name;
    TRY(lock_object(session, object->ref));
    TRY(securable_load(cx, object->ref, object));
    TRY(securable_name(cx, object->ref, &name));
    object->owner = name == NULL ? 0 : object->owner;
    return STATUS_OK;
}

/* The lock of a large object is a write, and has to follow later. */
static enum status
add_object_locks(struct sql_session *session, uint32_t role, struct buf *locks)
{
    struct securable_list list;
    TRY(list_objects(session, role, &list));
    for (size_t i = 0; i < list.count; i++) {
        const struct object_ref ref = list.items[i].ref;
        if (is_owned(&list.items[i], role) && ref.kind != ACL_LARGE_OBJECT) {
            const struct gentle_lock lock = {
                {catalog_cluster_wide_id(session_context(session), ref.id)},
                TABLE_LOCK_ACCESS_EXCLUSIVE};
            buf_append(locks, &lock, sizeof(lock));
        }
    }
    return STATUS_OK;
}

/* Locks the roles' objects before anything is written. First it waits for all who would hold up
 * a following DROP ROLE, since they may go on to those objects. As in PostgreSQL, the roles are
 * not locked: what they get from now on stays theirs, and fails the DROP ROLE. */
static enum status
lock_owned(struct sql_session *session, const struct role_set *roles)
{
    struct sql_context *cx = session_context(session);
    TRY(roles__await_lock(cx));
    for (unsigned i = 0; i < roles->count; i++) {
        TRY(table_lock_await(cx->txn, (struct gentle_lock){{roles->ids[i]}, ROLE_LOCK_DROP},
                             cx->diag));
    }
    struct buf locks = BUF_EMPTY;
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < roles->count; i++) {
        status = add_object_locks(session, roles->ids[i], &locks);
    }
    if (status == STATUS_OK) {
        status = tables_lock_together(cx->txn, (struct gentle_lock *)(void *)locks.data,
                                      locks.size / sizeof(struct gentle_lock), cx->diag);
    }
    buf_deinit(&locks);
    return status;
}

/* ---- REASSIGN OWNED ---- */

static enum status
reassign(struct sql_context *cx, const struct securable *object, const char *owner)
{
    uint32_t schema = 0, id = object->ref.id;
    if (acl_kind_is_foreign(object->ref.kind)) { /* a mapping stays with its role */
        return object->ref.kind == ACL_USER_MAPPING ? STATUS_OK
                                                    : foreign__change_owner(cx, id, owner);
    }
    if (object->relation_kind != 0) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, (struct object_id){id}, &table));
        schema = table->schema;
    } else if (object->ref.kind == ACL_FUNCTION) {
        struct user_function *function;
        TRY(user_function_get(cx, id, &function));
        schema = function->schema;
    } else if (object->ref.kind == ACL_TYPE) {
        const struct type *type;
        TRY(catalog_type_by_oid(cx, id, &type));
        TRY(catalog_type_schema(cx, type, &schema));
    } else if (object->ref.kind == ACL_COLLATION) {
        const struct collation *collation;
        TRY(catalog_collation_by_oid(cx, id, &collation));
        schema = collation != NULL ? collation->schema : 0;
    }
    return object->ref.kind == ACL_DEFAULTS ? STATUS_OK
                                            : ddl_change_owner(cx, object->ref, schema, owner);
}

enum status
statement_reassign_owned(struct sql_session *session, struct run *run, struct sql_sink *sink,
                         struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_owned_by *ast = &run->compiled->ast->owned_by;
    struct sql_context *cx = session_context(session);
    struct role_set roles;
    struct role owner;
    TRY(find_roles(cx, &ast->roles, false, &roles));
    TRY(catalog_named_role(cx, ast->new_owner, &owner));
    TRY(require_privileges_of(cx, owner.id, "reassign"));
    TRY(lock_owned(session, &roles));
    for (unsigned i = 0; i < roles.count; i++) {
        struct securable_list list;
        TRY(list_objects(session, roles.ids[i], &list));
        for (size_t k = 0; k < list.count; k++) {
            struct securable *object = &list.items[k];
            TRY(is_owned(object, roles.ids[i]) ? lock_listed(session, object) : STATUS_OK);
            TRY(is_owned(object, roles.ids[i]) ? reassign(cx, object, ast->new_owner)
                                               : STATUS_OK);
        }
    }
    return STATUS_OK;
}

/* ---- DROP OWNED ---- */

/* Revokes what the current role can revoke. The owner and superusers revoke for every
 * grantor. */
static enum status
revoke_all(struct sql_context *cx, struct object_ref ref, uint32_t role)
{
    struct securable object;
    struct acl before = {0};
    struct acl_change change = {.grantees = {.count = 1, .ids = &role},
                                .privileges = ALL_PRIVILEGES,
                                .revokes = true,
                                .cascade = true};
    TRY(securable_load(cx, ref, &object));
    TRY(roles__choose_grantor(cx, &object, &change));
    if (change.privileges == 0) {
        return STATUS_OK;
    }
    if (change.grantor == object.owner) {
        acl_add_all(cx->arena, &before, &object.acl);
    }
    TRY(roles__change_acl(cx, &change, &object));
    for (unsigned i = 0; i < before.count; i++) {
        struct acl_item *item = &before.items[i];
        if (item->grantee == role || item->grantor == role) {
            change.grantor = item->grantor;
            change.grantees.ids = &item->grantee;
            TRY(roles__change_acl(cx, &change, &object));
        }
    }
    const enum status status = ref.kind == ACL_DEFAULTS
                                   ? default_acl_replace(cx, ref.id, object.acl)
                                   : securable_store(cx, &object);
    cx->diag->is_stale |= status == STATUS_NOT_FOUND; /* it was dropped during a wait */
    return status;
}

static enum status
refuse_language(struct sql_context *cx, const struct securable *language)
{
    const char *name;
    TRY(securable_describe(cx, language, &name));
    if (language->ref.id != LANGUAGE_PLPGSQL_OID) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                         "cannot drop %s because it is required by the database system", name);
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop %s because extension plpgsql requires it", name);
    diag_hint(cx->diag, "You can drop extension plpgsql instead.");
    return STATUS_INVALID;
}

/* Revokes the role's privileges, and appends a struct securable for each object to drop. */
static enum status
collect_owned(struct sql_session *session, uint32_t role, struct buf *owned)
{
    struct sql_context *cx = session_context(session);
    struct securable_list list;
    TRY(list_objects(session, role, &list));
    TRY(roles__leave_policies(cx, role));
    for (size_t i = 0; i < list.count; i++) {
        TRY(list.items[i].owner == role ? STATUS_OK : revoke_all(cx, list.items[i].ref, role));
    }
    for (size_t i = 0; i < list.count; i++) {
        struct securable *object = &list.items[i];
        TRY(is_owned(object, role) ? lock_listed(session, object) : STATUS_OK);
        if (is_owned(object, role) && object->ref.kind == ACL_DEFAULTS) {
            TRY(default_acl_drop(cx, object->ref.id));
        } else if (is_owned(object, role) && object->ref.kind == ACL_LARGE_OBJECT) {
            TRY(large_object_drop(cx, &(struct large_object){.id = object->ref.id}));
        } else if (is_owned(object, role) && object->ref.kind == ACL_LANGUAGE) {
            return refuse_language(cx, object);
        } else if (is_owned(object, role) && object->ref.kind != ACL_DATABASE &&
                   object->ref.kind != ACL_TABLESPACE) {
            buf_append(owned, object, sizeof(*object));
        }
    }
    return STATUS_OK;
}

/* Schemas go last, when they hold only objects of others. */
static enum status
drop_objects(struct sql_session *session, const struct securable_list *list, bool cascade,
             struct sql_sink *sink)
{
    struct dependents dependents = {.session = session, .cascade = cascade};
    TRY(dependents__drop_together(&dependents, list, sink));
    for (size_t i = 0; i < list->count; i++) {
        struct ast_relation name = {0};
        const struct ast_drop drop = {.names = {.count = 1, .items = &name},
                                      .cascade = cascade};
        TRY(list->items[i].ref.kind == ACL_SCHEMA
                ? securable_name(session_context(session), list->items[i].ref, &name.name)
                : STATUS_OK);
        TRY(name.name == NULL ? STATUS_OK : ddl_drop_schemas(session, &drop, sink));
    }
    return STATUS_OK;
}

enum status
statement_drop_owned(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(result);
    const struct ast_owned_by *ast = &run->compiled->ast->owned_by;
    struct role_set roles;
    struct buf owned = BUF_EMPTY;
    TRY(find_roles(session_context(session), &ast->roles, true, &roles));
    enum status status = lock_owned(session, &roles);
    for (unsigned i = 0; status == STATUS_OK && i < roles.count; i++) {
        status = collect_owned(session, roles.ids[i], &owned);
    }
    const struct securable_list list = {owned.size / sizeof(struct securable),
                                        (struct securable *)(void *)owned.data};
    status = status == STATUS_OK ? drop_objects(session, &list, ast->cascade, sink) : status;
    buf_deinit(&owned);
    return status;
}
