/* range_type.c: CREATE TYPE .. AS RANGE, which also makes a multirange type.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "sql/bind/added.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/type/user_type.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/types/byte_text.h"
#include "sql/types/name_list.h"
#include "sql/types/utf8.h"

static enum status
find_subtype(struct sql_context *cx, const struct ast_type_name *name,
             const struct type **type_out)
{
    int32_t typmod;
    if (name->name == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "type attribute \"subtype\" is required");
    }
    TRY(bind_type_name(cx, name, type_out, &typmod));
    TRY(access_require_type(cx, *type_out, RIGHT_USAGE));
    TRY(added_check_type(cx, *type_out));
    const struct type *type = *type_out, *named = type_named(type);
    if (type->column_kind == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "range subtype cannot be %s", type->sql_name);
    }
    if (named->base != NULL || type_is_composite(named) || named->category == 'R') {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a range over a domain, a composite type or a range is not supported");
    }
    if (!type_sorts_as_key(type)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a range over tsvector or tsquery is not supported");
    }
    return operator_func("<", type, type) != NULL
               ? STATUS_OK
               : diag_fail(
                     cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                     "data type %s has no default operator class for access method \"btree\"",
                     type->sql_name);
}

static enum status
find_difference(struct sql_context *cx, const struct ast_create_range *ast,
                const struct type *subtype, uint32_t *oid_out)
{
    const struct function_search search = {.schema = ast->difference.schema,
                                           .name = ast->difference.name};
    const struct func wanted = {.arg_count = 2, .args = FUNC_TYPES(subtype, subtype)};
    struct user_function *of_users;
    struct func_match match;
    TRY(catalog_find_functions(cx, &search, &of_users));
    if (user_function_like(of_users, &wanted) != NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a user-defined function as SUBTYPE_DIFF is not supported");
    }
    if (func_resolve(search.name, wanted.args, 2, &match, &(struct diag){0}) != STATUS_OK ||
        match.func == NULL || match.func->args[0] != subtype ||
        match.func->args[1] != subtype) {
        enum status status = func_is_missing(search.name, wanted.args, 2, cx->diag);
        func_error_add_schema(search.schema, cx->diag);
        cx->diag->hint[0] = '\0'; /* casts do not help here */
        return status;
    }
    *oid_out = match.func->oid;
    return match.result == TYPE_FLOAT8
               ? STATUS_OK
               : diag_fail(
                     cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                     "range subtype diff function %s(%s, %s) must return type double precision",
                     search.name, subtype->sql_name, subtype->sql_name);
}

/* The options are kept for pg_range. Neither changes an answer: there is one order of texts,
 * and differences only guide GiST. */
static enum status
read_options(struct sql_context *cx, const struct ast_create_range *ast,
             struct new_range *range)
{
    if (ast->collation.name != NULL && type_collation(range->subtype) == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "range collation specified but subtype does not support collation");
    }
    if (ast->collation.name != NULL) {
        const struct collation *collation;
        TRY(catalog_get_collation(cx, ast->collation.schema, ast->collation.name, &collation));
        range->options.collation = collation->oid;
    }
    return ast->difference.name == NULL
               ? STATUS_OK
               : find_difference(cx, ast, range->subtype, &range->options.difference);
}

/* timerange gives timemultirange, and span gives span_multirange. */
static enum status
multirange_name(struct sql_context *cx, const struct ast_create_range *ast,
                const char **name_out)
{
    struct arena *arena = cx->arena;
    const char *range = ast->name.name, *word = strstr(range, "range");
    char *name = ast->multirange.name != NULL ? arena_strdup(arena, ast->multirange.name)
                 : word != NULL
                     ? arena_printf(arena, "%.*smulti%s", (int)(word - range), range, word)
                     : arena_printf(arena, "%.52s_multirange", range);
    const bool appends = ast->multirange.name == NULL && word == NULL;
    TRY(byte_text_check_name(
        cx->encoding,
        slice_from_text(appends ? arena_printf(arena, "%s_multirange", range) : name),
        cx->diag));
    name[utf8_valid_prefix(slice_make(name, strnlen(name, NAME_TEXT_MAX - 1)))] = '\0';
    *name_out = name;
    return STATUS_OK;
}

enum status
statement_create_range(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_range *ast = &run->compiled->ast->create_range;
    struct sql_context *cx = session_context(session);
    struct new_range range = {.name = ast->name.name};
    TRY(multirange_name(cx, ast, &range.multirange_name));
    const struct ast_relation multirange = {
        .schema = ast->multirange.name != NULL ? ast->multirange.schema : ast->name.schema,
        .name = range.multirange_name};
    TRY(ddl__schema(session, &ast->name, &range.schema));
    TRY(ddl__check_free_or_shell(cx, range.schema, range.name));
    TRY(find_subtype(cx, &ast->subtype, &range.subtype));
    TRY(read_options(cx, ast, &range));
    TRY(ddl__schema(session, &multirange, &range.multirange_schema));
    if (schema_is_temporary(range.schema) != schema_is_temporary(range.multirange_schema)) {
        return diag_fail(
            cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "a range and a multirange of which only one is temporary are not supported");
    }
    TRY(ddl__check_free_or_shell(cx, range.multirange_schema, range.multirange_name));
    return catalog_add_range(cx, &range);
}
