/* builtin_object.c: languages, collations and their like; see named_object.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/define/collation.h"
#include "sql/define/common.h"
#include "sql/define/named_object.h"
#include "sql/extensions/extension.h"
#include "sql/session/session.h"

/* *schema_out is 0 if the name has none. */
static enum status
written_schema(struct sql_context *cx, const struct ast_relation *name, uint32_t *schema_out)
{
    *schema_out = 0;
    return name->schema == NULL ? STATUS_OK
                                : securable_find(cx, ACL_SCHEMA, name->schema, schema_out);
}

static const char *
written_name(struct sql_context *cx, const struct ast_relation *name)
{
    return name->schema == NULL ? name->name
                                : arena_printf(cx->arena, "%s.%s", name->schema, name->name);
}

static enum status
find_collation(struct sql_context *cx, const struct ast_relation *name, uint32_t *id_out)
{
    const struct collation *collation;
    TRY(catalog_get_collation(cx, name->schema, name->name, &collation));
    *id_out = collation->oid;
    return STATUS_OK;
}

/* `name` NULL: the object is built in. */
static enum status
hold_extension(struct sql_session *session, const char *name)
{
    struct sql_context *cx = session_context(session);
    struct installed_extension *installed = NULL;
    TRY(name == NULL ? STATUS_OK : catalog_extension_by_name(cx, name, &installed));
    return installed == NULL ? STATUS_OK : ddl__hold_extension(session, name, &installed);
}

static enum status
find_method(struct sql_session *session, const char *name, uint32_t *id_out)
{
    const struct index_method *method;
    const struct extension *code;
    if (strcmp(name, HEAP_METHOD_NAME) == 0) {
        *id_out = HEAP_METHOD_OID;
        return STATUS_OK;
    }
    TRY(index_method_find(session_context(session), name, &method));
    *id_out = method->oid;
    for (unsigned no = 0; (code = extension_at(no)) != NULL; no++) {
        TRY(code->method == method ? hold_extension(session, code->name) : STATUS_OK);
    }
    return STATUS_OK;
}

struct class_search {
    const struct index_method *method;
    const char *name;
    uint32_t schema; /* 0: by the search path */
    bool is_family;
    const struct operator_class *found;
};

static enum status
search_classes(struct sql_context *cx, const struct operator_class *classes, unsigned count,
               struct class_search *search)
{
    for (const struct operator_class *one = classes;
         search->found == NULL && one < classes + count; one++) {
        uint32_t schema;
        bool is_visible;
        if (one->method != search->method ||
            strcmp(search->is_family ? one->family_name : one->name, search->name) != 0) {
            continue;
        }
        TRY(operator_class_schema(cx, one, &schema));
        TRY(operator_class_is_visible(cx, one, &is_visible));
        if (search->schema != 0 ? schema == search->schema : is_visible) {
            search->found = one;
        }
    }
    return STATUS_OK;
}

static enum status
find_class(struct sql_session *session, const struct ast_comment *name, uint32_t *id_out)
{
    struct sql_context *cx = session_context(session);
    struct class_search search = {.name = name->relation.name,
                                  .is_family = name->kind == AST_COMMENT_OPERATOR_FAMILY};
    struct installed_extension *installed;
    unsigned count;
    const struct operator_class *classes = operator_class_table(&count);
    TRY(index_method_find(cx, name->name, &search.method));
    TRY(written_schema(cx, &name->relation, &search.schema));
    TRY(search_classes(cx, classes, count, &search));
    TRY(catalog_extensions(cx, &installed));
    for (; installed != NULL; installed = installed->next) {
        TRY(operator_classes_of(cx, installed, &classes, &count));
        TRY(search_classes(cx, classes, count, &search));
    }
    if (search.found == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "operator %s \"%s\" does not exist for access method \"%s\"",
                         search.is_family ? "family" : "class",
                         written_name(cx, &name->relation), name->name);
    }
    *id_out = search.is_family ? search.found->family : search.found->oid;
    return hold_extension(session, search.found->extension);
}

enum status
ddl__find_builtin_object(struct sql_session *session, const struct ast_comment *name,
                         struct comment_place *place_out)
{
    struct sql_context *cx = session_context(session);
    *place_out = (struct comment_place){0};
    switch (name->kind) {
    case AST_COMMENT_LANGUAGE:
        place_out->class_id = CLASS_LANGUAGE;
        return securable_find(cx, ACL_LANGUAGE, name->name, &place_out->object);
    case AST_COMMENT_COLLATION:
        place_out->class_id = CLASS_COLLATION;
        return find_collation(cx, &name->relation, &place_out->object);
    case AST_COMMENT_ACCESS_METHOD:
        place_out->class_id = CLASS_ACCESS_METHOD;
        return find_method(session, name->name, &place_out->object);
    default:
        place_out->class_id = name->kind == AST_COMMENT_OPERATOR_FAMILY ? CLASS_OPERATOR_FAMILY
                                                                        : CLASS_OPERATOR_CLASS;
        return find_class(session, name, &place_out->object);
    }
}

enum status
ddl__require_builtin_owner(struct sql_context *cx, const struct comment_place *place,
                           const char *name)
{
    struct object_identity identity;
    bool is_owner;
    if (place->class_id == CLASS_LANGUAGE) {
        return access_require(cx, ACL_LANGUAGE, place->object, RIGHT_OWNER);
    }
    if (place->class_id == CLASS_COLLATION) {
        return access_require(cx, ACL_COLLATION, place->object, RIGHT_OWNER);
    }
    if (place->class_id == CLASS_ACCESS_METHOD) {
        return access_require_attribute(cx, ROLE_SUPERUSER, "must be superuser");
    }
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, BOOTSTRAP_ROLE, &is_owner));
    TRY(catalog_identify(cx, (struct object_address){place->class_id, place->object, 0},
                         &identity));
    return is_owner ? STATUS_OK
                    : access_deny(cx, "must be owner of %s %s", identity.type, name);
}

enum status
ddl__change_builtin_owner(struct sql_session *session, const struct ast_comment *name,
                          const char *role)
{
    struct sql_context *cx = session_context(session);
    struct comment_place place;
    struct role owner;
    if (name->kind == AST_COMMENT_COLLATION) {
        return ddl__change_collation_owner(session, &name->relation, role);
    }
    TRY(catalog_named_role(cx, role, &owner));
    TRY(ddl__find_builtin_object(session, name, &place));
    if (place.class_id == CLASS_LANGUAGE) {
        TRY(ddl_lock_object(session, place.object, TABLE_LOCK_ACCESS_EXCLUSIVE));
        return ddl_change_owner(cx, (struct object_ref){ACL_LANGUAGE, place.object, 0}, 0,
                                role);
    }
    if (cx->ddl_log != NULL) {
        cx->ddl_log->target = (struct object_address){place.class_id, place.object, 0};
    }
    if (owner.id == BOOTSTRAP_ROLE) {
        return STATUS_OK;
    }
    TRY(ddl__require_builtin_owner(cx, &place, name->relation.name));
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "another owner for a built-in object is not supported");
}
