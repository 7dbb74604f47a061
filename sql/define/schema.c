/* schema.c: CREATE SCHEMA, DROP SCHEMA. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/session/statements.h"
#include "sql/types/byte_text.h"

#include <stdlib.h>

/* The elements are made kind by kind, with the new schema first in the search path. */
static enum status
create_elements(struct sql_session *session, struct run *run, struct sql_sink *sink,
                struct sql_result *result)
{
    static const struct {
        enum ast_statement_kind kind;
        statement_fn *create;
    } order[] = {
        {AST_CREATE_SEQUENCE, statement_create_sequence},
        {AST_CREATE_TABLE, statement_create_table},
        {AST_CREATE_VIEW, statement_create_view},
        {AST_CREATE_INDEX, statement_create_index},
    };
    const struct ast_create_schema *ast = &run->compiled->ast->create_schema;
    struct sql_context *cx = session_context(session);
    const char *const *setting = cx->search_path;
    struct buf text = BUF_EMPTY;
    catalog_quote_identifier(ast->name, &text);
    bool is_empty = (*setting)[strspn(*setting, " \t\r\n\f")] == '\0';
    buf_printf(&text, "%s%s", is_empty ? "" : ", ", *setting);
    const char *path = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    enum status status = STATUS_OK;
    cx->search_path = &path;
    for (unsigned k = 0; k < ARRAY_SIZE(order); k++) {
        for (unsigned i = 0; status == STATUS_OK && i < ast->element_count; i++) {
            if (ast->elements[i].kind == order[k].kind) {
                struct compiled compiled = {.ast = &ast->elements[i]};
                struct run element;
                run_init(&element, session, run->prepared, &compiled, cx->arena);
                status = order[k].create(session, &element, sink, result);
                run_close(&element);
            }
        }
    }
    cx->search_path = setting;
    return status;
}

enum status
statement_create_schema(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    const struct ast_create_schema *ast = &run->compiled->ast->create_schema;
    struct sql_context *cx = session_context(session);
    uint32_t id = 0;
    struct role owner;
    TRY(catalog_named_role(cx, ast->owner, &owner));
    TRY(access_require(cx, ACL_DATABASE, cx->database_id, RIGHT_CREATE));
    TRY(access_require_member(cx, &owner));
    const char *name = ast->name != NULL ? ast->name : owner.name;
    TRY(byte_text_check_name(cx->encoding, slice_from_text(name), cx->diag));
    if (strncmp(name, "pg_", 3) == 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_RESERVED_NAME,
                  "unacceptable schema name \"%s\"", name);
        diag_detail(cx->diag, "The prefix \"pg_\" is reserved for system schemas.");
        return STATUS_INVALID;
    }
    TRY(catalog_schema_id(cx, name, &id));
    if (id == 0) {
        struct acting before = cx->acting;
        cx->acting.role = owner.id;
        cx->acting.is_definer = false;
        enum status status = catalog_add_schema(cx, name);
        if (status == STATUS_OK && ast->element_count > 0) {
            status = create_elements(session, run, sink, result);
        }
        cx->acting = before;
        return status;
    }
    if (!ast->if_not_exists) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_SCHEMA,
                         "schema \"%s\" already exists", name);
    }
    session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_SCHEMA,
                   "schema \"%s\" already exists, skipping", name);
    return STATUS_OK;
}

/* ---- DROP SCHEMA ---- */
struct members {
    uint32_t schema;
    struct buf ids; /* struct object_id */
};

/* catalog_each_fn */
static enum status
note_member(void *arg, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    struct members *members = arg;
    if (table->schema == members->schema) {
        buf_append(&members->ids, &table->id, sizeof(table->id));
    }
    return STATUS_OK;
}

static int
compare_ids(const void *a, const void *b)
{
    uint32_t x = ((const struct object_id *)a)->v, y = ((const struct object_id *)b)->v;
    return x < y ? -1 : x > y;
}

/* Takes those out that were dropped or moved to another schema during the wait. */
static enum status
lock_members(struct dependents *d, uint32_t schema)
{
    struct sql_context *cx = session_context(d->session);
    unsigned count = 0;
    for (unsigned i = 0; i < d->going_count; i++) {
        const struct table_def *table = NULL;
        const char *schema_name, *name;
        TRY(ddl_lock(d->session, d->going[i], TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(catalog_relation_name(cx, d->going[i].v, &schema_name, &name));
        TRY(name == NULL ? STATUS_OK : catalog_table_by_id(cx, d->going[i], &table));
        if (table != NULL && table->schema == schema) {
            d->going[count++] = table->id;
        }
    }
    d->going_count = count;
    return STATUS_OK;
}

static enum status
drop_members(struct sql_session *session, uint32_t schema, const char *what, bool cascade,
             struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    TRY(dependents__refuse_member(&(struct dependents){.session = session}, schema, what));
    struct members members = {.schema = schema, .ids = BUF_EMPTY};
    enum status status =
        mentions_each_table(cx, (struct sought){.ids = {schema}}, note_member, &members);
    struct dependents dependents = {
        .session = session, .cascade = cascade, .schema = schema, .schema_text = what};
    dependents.going_count = (unsigned)(members.ids.size / sizeof(struct object_id));
    dependents.going = arena_array(cx->arena, struct object_id, dependents.going_count + 1);
    if (members.ids.size > 0) {
        memcpy(dependents.going, members.ids.data, members.ids.size);
        qsort(dependents.going, dependents.going_count, sizeof(struct object_id), compare_ids);
    }
    buf_deinit(&members.ids);
    TRY(status);
    TRY(lock_members(&dependents, schema));
    TRY(dependents__add_types_of(&dependents, schema, what));
    for (unsigned i = 0; i < dependents.going_count; i++) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, dependents.going[i], &table));
        TRY(ddl__check_idle(session, table, "DROP TABLE"));
        TRY(dependents__add_member(&dependents, table, what));
    }
    return dependents__release(&dependents, what, sink);
}

/* Waits for what is being made in it, and looks again. pg_temp is no schema that could be
 * dropped. */
static enum status
lock_schema(struct sql_session *session, const char *name, uint32_t *id_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = *id_out) {
        TRY(catalog_schema_id(cx, name, id_out));
        *id_out = schema_is_temporary(*id_out) ? 0 : *id_out;
        TRY(*id_out == 0 ? STATUS_OK : access_require(cx, ACL_SCHEMA, *id_out, RIGHT_OWNER));
        if ((*id_out < CATALOG_OBJECT_ID_END && *id_out != SCHEMA_PUBLIC) ||
            *id_out == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, *id_out, TABLE_LOCK_ACCESS_EXCLUSIVE));
    }
}

/* All names are looked up first: a schema may be named twice, or go with another. */
enum status
ddl_drop_schemas(struct sql_session *session, const struct ast_drop *statement,
                 struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    uint32_t *ids = arena_array(cx->arena, uint32_t, statement->names.count);
    for (unsigned i = 0; i < statement->names.count; i++) {
        const char *name = statement->names.items[i].name;
        TRY(lock_schema(session, name, &ids[i]));
        const uint32_t id = ids[i];
        if (id == 0 && statement->if_exists) {
            session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                           "schema \"%s\" does not exist, skipping", name);
            continue;
        }
        if (id == 0) {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                             "schema \"%s\" does not exist", name);
        }
        if (id < CATALOG_OBJECT_ID_END && id != SCHEMA_PUBLIC) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                             "cannot drop schema %s because it is required by the database "
                             "system",
                             name);
        }
    }
    for (unsigned i = 0; i < statement->names.count; i++) {
        const char *name = statement->names.items[i].name;
        uint32_t id;
        TRY(catalog_schema_id(cx, name, &id));
        if (id == 0 || id != ids[i]) {
            continue;
        }
        TRY(drop_members(session, id, arena_printf(cx->arena, "schema %s", name),
                         statement->cascade, sink));
        TRY(catalog_drop_schema(cx, id));
    }
    return STATUS_OK;
}
