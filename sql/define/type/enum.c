/* enum.c: CREATE TYPE .. AS ENUM, ALTER TYPE .. ADD and RENAME VALUE; DROP, RENAME and
 * SET SCHEMA of all types.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/type/user_type.h"
#include "sql/func/base_type.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/types/postgres_names.h"

#define TEMPORARY_TYPES_SINCE RELEASE_NUMBER(0, 6, 1) /* 0.6.0 could become the primary */

static enum status
check_name(struct sql_context *cx, uint32_t schema, const char *name, bool fills_shell)
{
    TRY(schema_is_temporary(schema)
            ? catalog_require_release(cx, TEMPORARY_TYPES_SINCE, "a temporary type")
            : STATUS_OK);
    const struct type *type;
    TRY(catalog_type_in_schema(cx, schema, name, &type));
    return type == NULL || (fills_shell && type_is_shell(type))
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                           "type \"%s\" already exists", name);
}

enum status
ddl__check_free_type(struct sql_context *cx, uint32_t schema, const char *name)
{
    return check_name(cx, schema, name, false);
}

enum status
ddl__check_free_or_shell(struct sql_context *cx, uint32_t schema, const char *name)
{
    return check_name(cx, schema, name, true);
}

enum status
ddl_find_type(struct sql_context *cx, const struct ast_relation *name,
              const struct type **type_out)
{
    TRY(catalog_find_defining_type(cx, name->schema, name->name, type_out));
    if (*type_out == NULL && postgres_has_type(name->schema, name->name)) {
        return postgres_refuse("type", name->name, cx->diag);
    }
    return *type_out != NULL ? access_require_type(cx, *type_out, RIGHT_OWNER)
                             : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                         "type \"%s%s%s\" does not exist",
                                         name->schema != NULL ? name->schema : "",
                                         name->schema != NULL ? "." : "", name->name);
}

enum status
statement_create_enum(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_enum *statement = &run->compiled->ast->create_enum;
    struct sql_context *cx = session_context(session);
    uint32_t schema;
    TRY(ddl__schema(session, &statement->name, &schema));
    TRY(ddl__check_free_or_shell(cx, schema, statement->name.name));
    for (unsigned i = 0; i < statement->labels.count; i++) {
        TRY(waiter_progress(i, cx->diag));
        for (unsigned k = 0; k < i; k++) {
            if (strcmp(statement->labels.items[i].name, statement->labels.items[k].name) == 0) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNIQUE_VIOLATION,
                                 "duplicate key value violates unique constraint "
                                 "\"pg_enum_typid_label_index\"");
            }
        }
    }
    const char **labels = arena_array(cx->arena, const char *, statement->labels.count + 1);
    for (unsigned i = 0; i < statement->labels.count; i++) {
        labels[i] = statement->labels.items[i].name;
    }
    return catalog_add_enum(cx, schema, statement->name.name, statement->labels.count, labels);
}

static enum status
find_enum(struct sql_context *cx, const struct ast_relation *name, const struct type **type_out)
{
    TRY(ddl_find_type(cx, name, type_out));
    return (*type_out)->labels != NULL && (*type_out)->base == NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "%s is not an enum", (*type_out)->sql_name);
}

/* Its number; `count`: there is none. */
static unsigned
find_label(const struct enum_labels *labels, const char *name)
{
    unsigned i = 0;
    while (i < labels->count && strcmp(labels->items[i].name, name) != 0) {
        i++;
    }
    return i;
}

static enum status
no_label(struct sql_context *cx, const char *name)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "\"%s\" is not an existing enum label", name);
}

enum status
statement_alter_enum(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(result);
    const struct ast_alter_enum *statement = &run->compiled->ast->alter_enum;
    struct sql_context *cx = session_context(session);
    const struct type *type = NULL;
    TRY(ddl__lock_type(session, &statement->name, TABLE_LOCK_EXCLUSIVE, &type));
    TRY(find_enum(cx, &statement->name, &type));
    const struct enum_labels *labels = type_labels(type);
    if (find_label(labels, statement->label) < labels->count) {
        if (statement->if_not_exists) {
            session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_OBJECT,
                           "enum label \"%s\" already exists, skipping", statement->label);
            return STATUS_OK;
        }
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "enum label \"%s\" already exists", statement->label);
    }
    if (statement->renamed != NULL) {
        unsigned place = find_label(labels, statement->renamed);
        return place == labels->count
                   ? no_label(cx, statement->renamed)
                   : catalog_rename_enum_label(cx, type, place, statement->label);
    }
    unsigned place = labels->count;
    if (statement->neighbor != NULL) {
        place = find_label(labels, statement->neighbor);
        if (place == labels->count) {
            return no_label(cx, statement->neighbor);
        }
        place += statement->is_after;
    }
    *cx->has_added_label = true;
    return catalog_add_enum_label(cx, type, place, statement->label);
}

enum status
ddl__lock_type(struct sql_session *session, const struct ast_relation *name,
               enum table_lock_mode mode, const struct type **type_out)
{
    struct sql_context *cx = session_context(session);
    for (const struct type *locked = NULL;;
         locked = *type_out) { /* the name may be another type's by then */
        TRY(catalog_find_defining_type(cx, name->schema, name->name, type_out));
        if (*type_out != NULL) {
            uint32_t schema, id;
            TRY(catalog_type_schema(cx, *type_out, &schema));
            TRY(securable_type_id(cx, *type_out, &id));
            TRY(access_require_drop(cx, ACL_TYPE, id, schema));
        }
        if (*type_out == NULL || *type_out == locked ||
            (*type_out)->oid < CATALOG_OBJECT_ID_END) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, (*type_out)->oid, mode));
    }
}

/* The relation whose row type it is, or NULL. */
static enum status
find_relation(struct sql_context *cx, const struct type *type,
              const struct table_def **relation_out)
{
    *relation_out = NULL;
    return type_is_of_relation(type)
               ? catalog_table_by_id(cx, (struct object_id){type->oid}, relation_out)
               : STATUS_OK;
}

enum status
ddl__claim_type(struct sql_session *session, const struct ast_drop *statement, unsigned no,
                uint32_t *oid_out)
{
    struct sql_context *cx = session_context(session);
    const struct type *type = NULL;
    TRY(ddl__lock_type(session, &statement->names.items[no], TABLE_LOCK_ACCESS_EXCLUSIVE,
                       &type));
    type = type != NULL && statement->types[no][0].is_array ? type->array_type : type;
    *oid_out = type != NULL ? type->oid : 0;
    if (type == NULL) {
        return STATUS_OK;
    }
    if (type->oid < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                         "cannot drop type %s because it is required by the database system",
                         type->sql_name);
    }
    if (type->base == NULL && strcmp(statement->other->tag, "DROP DOMAIN") == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a domain",
                         statement->types[no][0].is_array ? type->sql_name : type->name);
    }
    return STATUS_OK;
}

/* An array type and a multirange are parts of another type. Others stand for themselves. */
static const struct type *
whole_of(const struct type *type)
{
    return type_named(type) != type ? type_named(type) : type_owner(type);
}

static bool
goes_with_whole(const struct type *type, const struct drop_list *list)
{
    for (unsigned i = 0; whole_of(type) != type && i < list->count; i++) {
        if (list->oids[i] == whole_of(type)->oid) {
            return true;
        }
    }
    return false;
}

enum status
ddl__drop_type(struct sql_session *session, uint32_t oid, const struct drop_list *list,
               struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
    TRY(catalog_type_by_oid(cx, oid, &type));
    if (type == NULL || goes_with_whole(type, list)) {
        return STATUS_OK;
    }
    const struct type *whole = whole_of(type);
    const struct table_def *relation;
    TRY(find_relation(cx, type, &relation));
    if (whole != type || (relation != NULL && relation->kind != RELATION_COMPOSITE)) {
        return dependents__refuse_part(
            cx, type, relation == NULL ? "type" : relation_words_of(relation->kind)->name,
            whole);
    }
    struct dependents dependents = {
        .session = session, .cascade = list->cascade, .named = list, .dropped = oid};
    TRY(dependents__refuse_member(&dependents, oid, dependents__type_name(cx, type)));
    TRY(dependents__add_type(&dependents, type));
    TRY(dependents__release(&dependents, dependents__type_name(cx, type), sink));
    return catalog_drop_type(cx, type);
}

static enum status
move_composite(struct sql_session *session, const struct table_def *relation, uint32_t schema,
               const char *name)
{
    struct sql_context *cx = session_context(session);
    bool taken;
    if (relation->kind != RELATION_COMPOSITE) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "%s is a table's row type", dependents__name(cx, relation));
        diag_hint(cx->diag, "Use ALTER TABLE instead.");
        return STATUS_INVALID;
    }
    TRY(ddl__check_free_name(session, schema, name, false, NULL, &taken));
    return schema != relation->schema ? catalog_move_relation(cx, relation, schema)
                                      : catalog_rename_relation(cx, relation->id, name);
}

enum status
ddl__check_no_array(struct sql_context *cx, const struct type *type)
{
    if (type_named(type) == type) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
              "cannot alter array type %s", type->sql_name);
    diag_hint(cx->diag, "You can alter type %s, which will alter the array type as well.",
              type_named(type)->sql_name);
    return STATUS_INVALID;
}

enum status
ddl__move_type(struct sql_session *session, const struct type *type, uint32_t schema,
               const char *name)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *relation;
    uint32_t before;
    TRY(catalog_type_schema(cx, type, &before));
    if (schema_is_temporary(schema) != schema_is_temporary(before)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot move objects into or out of temporary schemas");
    }
    TRY(ddl__check_free_type(cx, schema, name));
    TRY(find_relation(cx, type, &relation));
    return relation != NULL ? move_composite(session, relation, schema, name)
                            : catalog_move_type(cx, type, schema, name);
}

enum status
statement_move_type(struct sql_session *session, struct run *run, struct sql_sink *sink,
                    struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_move_type *ast = &run->compiled->ast->move_type;
    struct sql_context *cx = session_context(session);
    const char *name = ast->new_name != NULL ? ast->new_name : ast->type.name;
    const struct type *type;
    uint32_t schema;
    TRY(ddl_find_type(cx, &ast->type, &type));
    if (ast->is_domain && type->base == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "%s is not a domain", type->sql_name);
    }
    if (type->oid < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "ALTER of a built-in type is not supported");
    }
    TRY(ddl__lock_type(session, &ast->type, TABLE_LOCK_ACCESS_EXCLUSIVE, &type));
    TRY(ddl_find_type(cx, &ast->type, &type));
    TRY(ddl__check_no_array(cx, type));
    TRY(catalog_type_schema(cx, type, &schema));
    if (ast->new_schema != NULL) {
        uint32_t before = schema;
        TRY(ddl__schema(
            session, &(struct ast_relation){.schema = ast->new_schema, .name = name}, &schema));
        if (schema == before) {
            return STATUS_OK;
        }
    }
    return ddl__move_type(session, type, schema, name);
}
