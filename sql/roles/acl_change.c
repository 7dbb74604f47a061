/* acl_change.c: what GRANT and REVOKE do to one ACL. Every item stays connected to the owner by
 * a chain of grant options.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/roles/roles_internal.h"

static enum status
grantable_by(struct sql_context *cx, const struct securable *object, uint32_t role,
             uint32_t *privileges_out)
{
    struct role_set roles;
    struct arena_mark mark = arena_mark(cx->arena);
    TRY(catalog_roles_of(cx, role, true, &roles));
    *privileges_out = GRANTABLE(access_granted(object, &roles));
    arena_rewind(cx->arena, mark);
    return STATUS_OK;
}

/* Also revokes what the grantee has passed on with grant options that it loses. */
static enum status
revoke_item(struct sql_context *cx, struct securable *object, struct acl_item item,
            bool cascade)
{
    uint32_t lost = GRANTABLE(acl_remove(&object->acl, item)), kept = 0;
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(lost == 0 ? STATUS_OK : grantable_by(cx, object, item.grantee, &kept));
    lost &= ~kept;
    for (unsigned i = 0; i < object->acl.count;) {
        struct acl_item passed = object->acl.items[i++];
        if (passed.grantor != item.grantee || (passed.rights & lost) == 0) {
            continue;
        }
        if (!cascade) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                      "dependent privileges exist");
            diag_hint(cx->diag, "Use CASCADE to revoke them too.");
            return STATUS_INVALID;
        }
        passed.rights = lost | GRANT_OPTIONS(lost);
        TRY(revoke_item(cx, object, passed, true));
        i = 0; /* items have moved */
    }
    return STATUS_OK;
}

/* The grantor must hold the options also without those of the grantee. An option on the
 * relation does not count for a column, because REVOKE would not follow it there. */
static enum status
check_grant_option(struct sql_context *cx, const struct securable *object, struct acl_item item)
{
    if (item.grantee == ROLE_PUBLIC) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                         "grant options can only be granted to roles");
    }
    if (item.grantor == object->owner) {
        return STATUS_OK;
    }
    struct securable without = {.owner = object->owner};
    uint32_t after;
    acl_add_all(cx->arena, &without.acl, &object->acl);
    for (unsigned i = 0; i < object->acl.count; i++) {
        if (object->acl.items[i].grantee == item.grantee) {
            TRY(revoke_item(cx, &without, object->acl.items[i], true));
        }
    }
    TRY(grantable_by(cx, &without, item.grantor, &after));
    return (GRANTABLE(item.rights) & ~after) == 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                           "grant options cannot be granted back to your own grantor");
}

enum status
roles__change_acl(struct sql_context *cx, const struct acl_change *change,
                  struct securable *object)
{
    uint32_t privileges = change->privileges, options = GRANT_OPTIONS(privileges);
    object->has_acl = true;
    for (unsigned i = 0; i < change->grantees.count; i++) {
        struct acl_item item = {change->grantees.ids[i], change->grantor, privileges | options};
        if (change->revokes) {
            item.rights = change->grant_option ? options : item.rights;
            TRY(revoke_item(cx, object, item, change->cascade));
        } else {
            item.rights = change->grant_option ? item.rights : privileges;
            TRY(change->grant_option ? check_grant_option(cx, object, item) : STATUS_OK);
            acl_add(cx->arena, &object->acl, item);
        }
    }
    return STATUS_OK;
}

enum status
roles__choose_grantor(struct sql_context *cx, const struct securable *object,
                      struct acl_change *change)
{
    struct role_set roles;
    struct securable relation = {0};
    bool is_superuser;
    uint32_t best = 0;
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &is_superuser));
    change->grantor = is_superuser ? object->owner : sql_role(cx);
    if (change->grantor == object->owner) {
        return STATUS_OK;
    }
    if (object->ref.kind == ACL_COLUMN) {
        TRY(securable_load(cx, (struct object_ref){ACL_RELATION, object->ref.id, 0},
                           &relation));
    }
    TRY(catalog_roles_of(cx, sql_role(cx), true, &roles));
    for (unsigned i = 0; i < roles.count; i++) {
        const struct role_set one = {.count = 1, .ids = &roles.ids[i]};
        uint32_t grantable = change->privileges & GRANTABLE(access_granted(object, &one) |
                                                            access_granted(&relation, &one));
        if (__builtin_popcount(grantable) > __builtin_popcount(best)) {
            best = grantable;
            change->grantor = roles.ids[i];
        }
    }
    change->privileges = best;
    return STATUS_OK;
}
