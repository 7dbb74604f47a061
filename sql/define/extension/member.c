/* member.c: ALTER EXTENSION .. ADD and DROP. drop/dependents_extension.c sees to it that a
 * member goes only with its extension.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/define/common.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/extensions/extension.h"
#include "sql/session/session.h"

static enum status
refuse(struct sql_context *cx, const char *what)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "ALTER EXTENSION with ADD or DROP is not supported for %s", what);
}

/* Also checks that the current role owns it. */
static enum status
find_member(struct sql_session *session, const struct ast_member *ast,
            struct object_address *member_out)
{
    struct user_function *routine;
    struct comment_place place = {0};
    if (ast->routine.name.name != NULL) {
        *member_out = (struct object_address){
            .class_id = ast->routine.kind == ROUTINE_OPERATOR ? CLASS_OPERATOR : CLASS_ROUTINE};
        TRY(ddl__find_builtin_routine(session_context(session), &ast->routine,
                                      &member_out->id));
        if (member_out->id == 0) {
            TRY(ddl__lock_routine(session, &ast->routine, ROUTINE_ALTER, &routine));
            member_out->id = routine->func.oid;
        }
        return STATUS_OK;
    }
    if (ast->event_trigger != NULL) {
        *member_out = (struct object_address){.class_id = CLASS_EVENT_TRIGGER};
        return ddl__lock_event_trigger(session, ast->event_trigger, &member_out->id);
    }
    TRY(ddl__lock_named_object(session, &ast->object, &place));
    *member_out = (struct object_address){place.class_id, place.object, 0};
    return STATUS_OK;
}

/* The lock keeps out DROP and other extensions. The name may move during the wait for it. */
static enum status
lock_member(struct sql_session *session, const struct ast_member *ast,
            struct object_address *member_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = member_out->id) {
        TRY(find_member(session, ast, member_out));
        if (member_out->id == locked) {
            return references_hold_commented(cx, member_out->class_id, locked);
        }
        if (member_out->id < CATALOG_OBJECT_ID_END || oid_is_temporary(member_out->id)) {
            return refuse(cx, "a temporary or built-in object");
        }
        TRY(ddl_lock_object(session, member_out->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    }
}

static enum status
check_type(struct sql_context *cx, const struct ast_member *ast, uint32_t id)
{
    const struct type *type;
    const struct table_def *relation = NULL;
    TRY(catalog_type_by_oid(cx, id, &type));
    if (ast->is_domain && type->base == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a domain", ast->object.relation.name);
    }
    TRY(type_is_of_relation(type) ? catalog_table_by_id(cx, (struct object_id){id}, &relation)
                                  : STATUS_OK);
    return type_named(type) != type || type_owner(type) != type ||
                   (relation != NULL && relation->kind != RELATION_COMPOSITE)
               ? refuse(cx, "an array type, a multirange type or the row type of a relation")
               : STATUS_OK;
}

static enum status
check_relation(struct sql_context *cx, struct object_id id)
{
    const struct table_def *table;
    struct object_id owner = {0};
    unsigned no;
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(table->kind == RELATION_SEQUENCE ? catalog_sequence_owner(cx, id, &owner, &no)
                                         : STATUS_OK);
    TRY(owner.v != 0 ? catalog_table_by_id(cx, owner, &table) : STATUS_OK);
    return owner.v != 0 && table->columns[no - 1].identity_sequence.v == id.v
               ? refuse(cx, "the sequence of an identity column")
               : STATUS_OK;
}

static enum status
add(struct sql_context *cx, struct installed_extension *extension, struct object_address member)
{
    if (member.id == extension->schema) {
        const char *name;
        TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, member.id, 0}, &name));
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "cannot add schema \"%s\" to extension \"%s\" because the schema "
                         "contains the extension",
                         name, extension->name);
    }
    struct object_address *all =
        arena_array(cx->arena, struct object_address, extension->added_count + 1);
    memcpy(all, extension->added, extension->added_count * sizeof(*all));
    all[extension->added_count++] = member;
    extension->added = all;
    return catalog_put_extension(cx, extension);
}

static bool
serves_type(struct arena *arena, const struct type_extras *extras, const char *symbol)
{
    bool serves = false;
    for (enum type_io no = 0; no < IO_COUNT; no++) {
        serves |= strcmp(symbol, arena_printf(arena, "%s%s", extras->io_symbol,
                                              extension_io_suffix(no))) == 0;
    }
    for (unsigned i = 0; i < extras->cast_count; i++) {
        const struct cast_entry *cast = &extras->casts[i];
        serves |= cast->method == CAST_FUNC && strcmp(symbol, cast->func.origin->symbol) == 0;
    }
    return serves;
}

/* Casts and operator classes have no rows that could keep what they use from being dropped. So
 * of the compiled members, only a routine that they do not use can leave. */
static enum status
check_separable(struct sql_context *cx, const struct installed_extension *extension,
                uint32_t id)
{
    const struct extension *code = extension_by_name(extension->name);
    struct user_function *routine;
    TRY(catalog_find_functions(cx, &(struct function_search){.oid = id}, &routine));
    bool stays = routine == NULL || code == NULL ||
                 (routine->kind == ROUTINE_OPERATOR && code->class_count > 0);
    for (unsigned i = 0; !stays && i < code->type_count; i++) {
        const struct type_extras *extras = code->types[i].extras;
        stays = extras != NULL && serves_type(cx->arena, extras, routine->body);
    }
    return stays ? refuse(cx, "a compiled type or wrapper, or what a type or an index needs")
                 : STATUS_OK;
}

static enum status
take_out(struct sql_context *cx, struct installed_extension *extension, uint32_t id)
{
    unsigned added_count = 0, member_count = 0;
    for (unsigned i = 0; i < extension->added_count; i++) {
        if (extension->added[i].id != id) {
            extension->added[added_count++] = extension->added[i];
        }
    }
    TRY(added_count == extension->added_count ? check_separable(cx, extension, id) : STATUS_OK);
    for (unsigned i = 0; i < extension->member_count; i++) {
        if (extension->members[i] != id) {
            extension->members[member_count++] = extension->members[i];
        }
    }
    extension->added_count = added_count;
    extension->member_count = member_count;
    return catalog_put_extension(cx, extension);
}

enum status
ddl__alter_membership(struct sql_session *session, struct installed_extension *extension,
                      const struct ast_member *ast)
{
    struct sql_context *cx = session_context(session);
    struct installed_extension *holder;
    struct object_identity identity;
    struct object_address member;
    if (extension->id < CATALOG_OBJECT_ID_END) {
        return refuse(cx, arena_printf(cx->arena, "extension \"%s\"", extension->name));
    }
    TRY(lock_member(session, ast, &member));
    TRY(member.class_id == CLASS_TYPE       ? check_type(cx, ast, member.id)
        : member.class_id == CLASS_RELATION ? check_relation(cx, (struct object_id){member.id})
                                            : STATUS_OK);
    TRY(catalog_newest_extension_of(cx, member.id, &holder));
    TRY(catalog_identify(cx, member, &identity));
    if (ast->leaves && (holder == NULL || holder->id != extension->id)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "%s is not a member of extension \"%s\"", identity.description,
                         extension->name);
    }
    if (!ast->leaves && holder != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "%s is already a member of extension \"%s\"", identity.description,
                         holder->name);
    }
    return ast->leaves ? take_out(cx, extension, member.id) : add(cx, extension, member);
}
