/* typed.c: see typed.h. pg_class.reloftype is the only link; the type does not list its tables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/table/typed.h"
#include "base/release.h"
#include "sql/bind/bind.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/rows/change.h"
#include "sql/define/common.h"
#include "sql/define/define.h"
#include "sql/session/session.h"

#define TYPED_TABLES_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases let them drift apart */

static enum status
lock_type(struct sql_session *session, const struct ast_type_name *name,
          const struct table_def **relation_out)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
    int32_t typmod;
    TRY(catalog_require_release(cx, TYPED_TABLES_SINCE, "a table OF a type"));
    enum status status = bind_type_name(cx, name, &type, &typmod);
    cx->diag->position = 0; /* PostgreSQL shows no place here */
    TRY(status);
    TRY(access_require_type(cx, type, RIGHT_USAGE));
    TRY(catalog_find_table_by_id(cx, (struct object_id){type->oid}, relation_out));
    if (*relation_out == NULL || (*relation_out)->kind != RELATION_COMPOSITE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "type %s is not a composite type", type->sql_name);
    }
    const struct object_id id = (*relation_out)->id;
    TRY(ddl_lock(session, id, TABLE_LOCK_ACCESS_SHARE));
    return catalog_table_by_id(cx, id, relation_out);
}

enum status
typed__begin_create(struct sql_session *session, const struct ast_create_table *statement,
                    struct ast_create_table *out)
{
    const struct table_def *type;
    struct ast_create_table copy;
    TRY(lock_type(session, statement->of_type, &type));
    struct ast_like like = {.table = {.schema = type->schema_name, .name = type->name}};
    TRY(ddl__add_likes(session, &(struct ast_create_table){.like_count = 1, .likes = &like},
                       &copy));
    *out = *statement;
    out->column_count = copy.column_count;
    out->columns = copy.columns;
    for (unsigned i = 0; i < statement->column_count; i++) {
        TRY(ddl__add_column_options(session_context(session), &statement->columns[i], out));
    }
    return STATUS_OK;
}

/* NULL at the end. */
static const struct column_def *
next_column(const struct table_def *table, unsigned *no_io)
{
    while (*no_io < table->column_count && table->columns[*no_io].dropped) {
        ++*no_io;
    }
    return *no_io < table->column_count ? &table->columns[(*no_io)++] : NULL;
}

static enum status
check_columns(struct sql_context *cx, const struct table_def *table,
              const struct table_def *type)
{
    const char *fault = NULL;
    for (unsigned at = 0, type_at = 0; fault == NULL;) {
        const struct column_def *has = next_column(table, &at);
        const struct column_def *wanted = next_column(type, &type_at);
        if (wanted == NULL && has == NULL) {
            return STATUS_OK;
        }
        if (wanted == NULL) {
            fault = arena_printf(cx->arena, "has extra column \"%s\"", has->name);
        } else if (has == NULL) {
            fault = arena_printf(cx->arena, "is missing column \"%s\"", wanted->name);
        } else if (strcmp(has->name, wanted->name) != 0) {
            fault = arena_printf(cx->arena, "has column \"%s\" where type requires \"%s\"",
                                 has->name, wanted->name);
        } else if (has->type->oid != wanted->type->oid || has->typmod != wanted->typmod ||
                   has->collation != wanted->collation) {
            fault = arena_printf(cx->arena, "\"%s\" has different type for column \"%s\"",
                                 table->name, has->name);
        }
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH, "table %s", fault);
}

enum status
typed__attach(struct sql_session *session, struct object_id id,
              const struct ast_type_name *name)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *type;
    TRY(lock_type(session, name, &type));
    TRY(catalog_table_by_id(cx, id, &table));
    if (table->parent_count > 0 || table->parent.v != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "typed tables cannot inherit");
    }
    /* Sessions do not see each other's temporary tables, so ALTER TYPE would miss one. */
    if (object_is_temporary(id) != object_is_temporary(type->id)) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "a table OF a type is not supported if only one of them is temporary");
        diag_hint(cx->diag, "Copy the columns with LIKE.");
        return STATUS_UNSUPPORTED;
    }
    TRY(check_columns(cx, table, type));
    return catalog_set_of_type(cx, id, type->id);
}

enum status
typed__alter(struct sql_session *session, struct object_id relation,
             const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    UNUSED(sink);
    if (command->kind == AST_ALTER_OF) {
        return typed__attach(session, relation, &command->column.type);
    }
    TRY(catalog_table_by_id(cx, relation, &table));
    return table->of_type.v != 0
               ? catalog_set_of_type(cx, relation, (struct object_id){0})
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "\"%s\" is not a typed table", table->name);
}

enum status
typed__refuse(struct sql_context *cx, const struct table_def *table, const char *action)
{
    return table->of_type.v == 0 ? STATUS_OK
                                 : diag_fail(cx->diag, STATUS_INVALID,
                                             SQLSTATE_WRONG_OBJECT_TYPE, "cannot %s", action);
}

enum status
typed__check_alter(struct sql_context *cx, const struct table_def *table,
                   const struct ast_alter_table *statement)
{
    for (unsigned i = 0; i < statement->command_count; i++) {
        const enum ast_alter_kind kind = statement->commands[i].kind;
        const char *action = kind == AST_ALTER_ADD_COLUMN    ? "add column to typed table"
                             : kind == AST_ALTER_DROP_COLUMN ? "drop column from typed table"
                             : kind == AST_ALTER_COLUMN_TYPE
                                 ? "alter column type of typed table"
                             : kind == AST_ALTER_INHERIT ? "change inheritance of typed table"
                                                         : NULL;
        TRY(action == NULL ? STATUS_OK : typed__refuse(cx, table, action));
    }
    return STATUS_OK;
}

struct table_search {
    struct object_id type;
    struct buf ids;
};

/* catalog_each_fn */
static enum status
note_typed(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct table_search *search = arg;
    UNUSED(cx);
    if (table->of_type.v == search->type.v) {
        buf_append(&search->ids, &table->id, sizeof(table->id));
    }
    return STATUS_OK;
}

enum status
typed__lock_tables(struct sql_session *session, struct object_id type, bool cascade,
                   struct typed_tables *tables_out)
{
    struct sql_context *cx = session_context(session);
    struct table_search search = {.type = type};
    const struct table_def *table;
    const enum status status =
        mentions_each_table(cx, (struct sought){.ids = {type.v}}, note_typed, &search);
    const size_t count = search.ids.size / sizeof(struct object_id);
    *tables_out =
        (struct typed_tables){.ids = arena_array(cx->arena, struct object_id, count + 1)};
    if (count > 0) {
        memcpy(tables_out->ids, search.ids.data, search.ids.size);
    }
    buf_deinit(&search.ids);
    TRY(status);
    if (count > 0 && !cascade) {
        TRY(catalog_table_by_id(cx, type, &table));
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                  "cannot alter type \"%s\" because it is the type of a typed table",
                  table->name);
        diag_hint(cx->diag, "Use ALTER ... CASCADE to alter the typed tables too.");
        return STATUS_INVALID;
    }
    for (size_t i = 0; i < count; i++) {
        const struct object_id id = tables_out->ids[i];
        TRY(ddl_lock_object(session, id.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(catalog_find_table_by_id(cx, id, &table));
        if (table != NULL && table->of_type.v == type.v) { /* else it left during the wait */
            TRY(access_require(cx, ACL_RELATION, id.v, RIGHT_OWNER));
            tables_out->ids[tables_out->count++] = id;
        }
    }
    return STATUS_OK;
}
