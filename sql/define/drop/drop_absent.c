/* drop_absent.c: see drop_absent.h. Scripts of pg_dump --clean and of migrations drop what may
 * not exist, also of kinds that are not built.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/drop/drop_absent.h"
#include "sql/bind/bind.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/define/routine/function.h"
#include "sql/func/builtin_proc.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

/* ---- objects with a name ---- */
bool
ddl__is_builtin_function(const char *name)
{
    unsigned count = 0;
    const struct func *funcs = func_table(&count);
    bool found = false;
    for (unsigned i = 0; i < count && !found; i++) {
        found = strcmp(funcs[i].name, name) == 0;
    }
    const struct aggregate *aggregates = aggregate_table(&count);
    for (unsigned i = 0; i < count && !found; i++) {
        found = strcmp(aggregates[i].name, name) == 0;
    }
    return found;
}

static enum status
securable_exists(struct sql_context *cx, enum acl_kind kind, const char *name, bool *exists_out)
{
    uint32_t id;
    enum status status = securable_find(cx, kind, name, &id);
    *exists_out = status == STATUS_OK;
    if (status != STATUS_NOT_FOUND) {
        return status;
    }
    diag_clear(cx->diag);
    return STATUS_OK;
}

static enum status
method_exists(struct sql_context *cx, const char *name, bool *exists_out)
{
    const struct index_method **one;
    TRY(index_method_list(cx, &one));
    for (*exists_out = strcmp(name, "heap") == 0; *one != NULL; one++) {
        *exists_out |= strcmp((*one)->name, name) == 0;
    }
    return STATUS_OK;
}

/* *exists_out: there is one, which came with the cluster and cannot be dropped. */
static enum status
other_exists(struct sql_context *cx, const struct ast_drop_kind *kind,
             const struct ast_relation *name, bool *exists_out)
{
    switch (kind->form) {
    case AST_DROP_TYPE:
        *exists_out = type_by_name(name->name) != NULL;
        return STATUS_OK;
    case AST_DROP_FUNCTION:
        *exists_out = ddl__is_builtin_function(name->name);
        return STATUS_OK;
    case AST_DROP_LANGUAGE:
        return securable_exists(cx, ACL_LANGUAGE, name->name, exists_out);
    case AST_DROP_METHOD:
        return method_exists(cx, name->name, exists_out);
    default:
        *exists_out = false;
        return STATUS_OK;
    }
}

static const char *
written(struct sql_context *cx, const char *schema, const char *name)
{
    return schema == NULL ? name : arena_printf(cx->arena, "%s.%s", schema, name);
}

/* What is not there, in the words of PostgreSQL's notice. */
static enum status
describe_absent(struct sql_context *cx, const struct ast_drop_kind *kind,
                const struct ast_relation *name, const char *detail, const char **text_out)
{
    const struct table_def *table = NULL;
    if (kind->form == AST_DROP_FUNCTION) {
        *text_out = arena_printf(cx->arena, "%s %s%s", kind->what,
                                 written(cx, name->schema, name->name), detail);
        return STATUS_OK;
    }
    if (kind->form != AST_DROP_OF_TABLE) {
        *text_out = arena_printf(cx->arena, "%s \"%s\"", kind->what,
                                 written(cx, name->schema, name->name));
        return STATUS_OK;
    }
    TRY(catalog_find_table(cx, name->schema, name->name, &table));
    *text_out = table != NULL ? arena_printf(cx->arena, "%s \"%s\" for relation \"%s\"",
                                             kind->what, detail, name->name)
                              : arena_printf(cx->arena, "relation \"%s\"", name->name);
    return STATUS_OK;
}

/* ---- objects that types or an access method identify ---- */

/* The functions below leave *notice_out NULL if what they look for exists. */
static enum status
find_schema(struct sql_context *cx, const char *name, const char **notice_out)
{
    uint32_t schema = SCHEMA_PUBLIC; /* any but none */
    TRY(name == NULL ? STATUS_OK : catalog_schema_id(cx, name, &schema));
    if (schema == 0) {
        *notice_out = arena_printf(cx->arena, "schema \"%s\" does not exist", name);
    }
    return STATUS_OK;
}

static const char *
written_type(struct sql_context *cx, const struct ast_type_name *name)
{
    return arena_printf(cx->arena, "%s%s", written(cx, name->schema, name->name),
                        name->is_array ? "[]" : "");
}

static enum status
find_type(struct sql_context *cx, const struct ast_type_name *name,
          const struct type **type_out, const char **notice_out)
{
    int32_t typmod;
    TRY(find_schema(cx, name->schema, notice_out));
    enum status status =
        *notice_out != NULL ? STATUS_OK : bind_type_name(cx, name, type_out, &typmod);
    if (status == STATUS_OK || (status != STATUS_UNSUPPORTED &&
                                strcmp(cx->diag->sqlstate, SQLSTATE_UNDEFINED_OBJECT) != 0)) {
        return status;
    }
    diag_clear(cx->diag);
    *notice_out = arena_printf(cx->arena, "type \"%s\" does not exist", written_type(cx, name));
    return STATUS_OK;
}

static bool
may_be_builtin(const struct ast_relation *name)
{
    return name->schema == NULL || strcmp(name->schema, "pg_catalog") == 0;
}

static bool
is_operator(const struct ast_relation *name, const struct type *left, const struct type *right)
{
    const struct func signature = {.name = name->name,
                                   .arg_count = left != NULL ? 2 : 1,
                                   .args = FUNC_TYPES(left != NULL ? left : right, right)};
    return builtin_operator_like(&signature) != NULL && may_be_builtin(name);
}

static enum status
find_by_types(struct sql_context *cx, enum ast_drop_form form, const struct ast_relation *name,
              const struct ast_type_name *names, const char **notice_out)
{
    const struct type *types[2] = {NULL, NULL};
    for (unsigned i = 0; i < ARRAY_SIZE(types); i++) {
        TRY(names[i].name == NULL ? STATUS_OK
                                  : find_type(cx, &names[i], &types[i], notice_out));
        if (*notice_out != NULL) {
            return STATUS_OK;
        }
    }
    if (form == AST_DROP_TRANSFORM) {
        *notice_out =
            arena_printf(cx->arena, "transform for type %s language \"%s\" does not exist",
                         written_type(cx, &names[0]), name->name);
    } else if (form == AST_DROP_CAST && !cast_is_listed(types[0], types[1])) {
        *notice_out = arena_printf(cx->arena, "cast from type %s to type %s does not exist",
                                   written_type(cx, &names[0]), written_type(cx, &names[1]));
    } else if (form == AST_DROP_OPERATOR && !is_operator(name, types[0], types[1])) {
        *notice_out = arena_printf(cx->arena, "operator %s does not exist",
                                   written(cx, name->schema, name->name));
    }
    return STATUS_OK;
}

/* An access method that is not built has no classes. */
static enum status
find_of_method(struct sql_context *cx, const struct ast_drop_kind *kind,
               const struct ast_relation *name, const char *method_name,
               const char **notice_out)
{
    const struct index_method *method = NULL;
    enum status status = index_method_find(cx, method_name, &method);
    if (status != STATUS_OK && status != STATUS_UNSUPPORTED) {
        return status;
    }
    diag_clear(cx->diag);
    unsigned count;
    for (const struct operator_class *one = operator_class_table(&count); count > 0;
         count--, one++) {
        const char *own = kind->form == AST_DROP_CLASS ? one->name : one->family_name;
        if (one->method == method && strcmp(own, name->name) == 0 && may_be_builtin(name)) {
            return STATUS_OK;
        }
    }
    *notice_out = arena_printf(cx->arena, "%s \"%s\" does not exist for access method \"%s\"",
                               kind->what, written(cx, name->schema, name->name), method_name);
    return STATUS_OK;
}

/* ---- all kinds ---- */

static enum status
find_object(struct sql_context *cx, const struct ast_drop *statement, unsigned no,
            const char **notice_out)
{
    const struct ast_drop_kind *kind = statement->other;
    const struct ast_relation *name = &statement->names.items[no];
    const char *detail = statement->details[no], *what;
    bool exists = false;
    TRY(find_schema(cx, name->schema, notice_out));
    if (*notice_out != NULL) {
        return STATUS_OK;
    }
    switch (kind->form) {
    case AST_DROP_CAST:
    case AST_DROP_OPERATOR:
    case AST_DROP_TRANSFORM:
        return find_by_types(cx, kind->form, name, statement->types[no], notice_out);
    case AST_DROP_CLASS:
    case AST_DROP_FAMILY:
        return find_of_method(cx, kind, name, detail, notice_out);
    case AST_DROP_TYPE:
        if (statement->types[no][0].is_array) {
            *notice_out = arena_printf(cx->arena, "type \"%s[]\" does not exist",
                                       written(cx, name->schema, name->name));
            return STATUS_OK;
        }
        /* fall through */
    default:
        TRY(other_exists(cx, kind, name, &exists));
        if (!exists) {
            TRY(describe_absent(cx, kind, name, detail, &what));
            *notice_out = arena_printf(cx->arena, "%s does not exist", what);
        }
        return STATUS_OK;
    }
}

enum status
ddl__drop_absent(struct sql_session *session, const struct ast_drop *statement, unsigned no,
                 struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const char *notice = NULL;
    TRY(find_object(cx, statement, no, &notice));
    if (notice == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s is not supported", statement->other->tag);
    }
    if (!statement->if_exists) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "type \"%s%s\" does not exist", statement->names.items[no].name,
                         statement->types[no][0].is_array ? "[]" : "");
    }
    session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS, "%s, skipping", notice);
    return STATUS_OK;
}
