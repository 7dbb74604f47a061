/* names.c: look-ups by name beside tables: schemas, indexes, roles, databases; and
 * lists.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/error_routines.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/types/byte_text.h"

#include <stdlib.h>

/* The first column (an oid) of the row that the key finds, 0: none. */
static enum status
find_oid(struct sql_context *cx, uint32_t index_id, const struct value *keys,
         unsigned key_count, uint32_t *oid_out)
{
    *oid_out = 0;
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index_id, keys, key_count, &scan));
    scan.column_count = 1;
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        *oid_out = scan.values[0].u32;
    }
    catalog__scan_close(&scan);
    return status;
}

/* catalog_ask_fn */
static enum status
ask_schema(struct sql_context *cx, const struct catalog_question *question,
           uint64_t *answer_out)
{
    uint32_t id = 0;
    TRY(catalog_schema_id(cx, catalog__asked_name(question), &id));
    *answer_out = id;
    return STATUS_OK;
}

/* A plan depends only on the id, so that it outlives a GRANT on the schema. */
static void
note_schema(const struct sql_context *cx, const char *name, uint32_t id)
{
    struct catalog_reads *reads = catalog__reads_of(cx);
    if (reads != NULL) {
        const struct catalog_question question = {.ask = ask_schema,
                                                  .key = catalog__name_key(name)};
        catalog__note_answer(reads, &question, id);
    }
}

static enum status
find_schema(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    const struct value keys[] = {value_text(name), value_oid(cx->database_id)};
    struct sql_context unnoted = *cx;
    unnoted.reads = NULL;
    return find_oid(&unnoted, NAMESPACE_NAME_INDEX, keys, 2, id_out);
}

/* Nearly every statement asks for it: a generation of the catalog looks it up once. */
static enum status
find_public(struct sql_context *cx, uint32_t *id_out)
{
    *id_out = atomic_load(&cx->catalog->public_schema);
    if (*id_out == 0) {
        TRY(find_schema(cx, "public", id_out));
        atomic_store(&cx->catalog->public_schema, *id_out);
    }
    note_schema(cx, "public", *id_out);
    return STATUS_OK;
}

enum status
catalog_schema_id(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    if (strcmp(name, "public") == 0) {
        return find_public(cx, id_out);
    }
    if (strcmp(name, "pg_catalog") == 0) {
        *id_out = SCHEMA_PG_CATALOG;
        return STATUS_OK;
    }
    if (strcmp(name, "information_schema") == 0) {
        *id_out = SCHEMA_INFORMATION;
        return STATUS_OK;
    }
    if (strcmp(name, "pg_temp") == 0 && cx->temporary != NULL) {
        *id_out = temporary_schema(cx);
        return STATUS_OK;
    }
    TRY(find_schema(cx, name, id_out));
    note_schema(cx, name, *id_out);
    return STATUS_OK;
}

enum status
catalog__usable_schema(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    TRY(catalog_schema_id(cx, name, id_out));
    return *id_out == 0 || cx->acting.exempt[0] != 0 || cx->acting.is_copying
               ? STATUS_OK
               : access_require(cx, ACL_SCHEMA, *id_out, RIGHT_USAGE);
}

enum status
catalog_role_id(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    struct value key = value_text(byte_text_to_shared(cx->encoding, name, cx->arena));
    return find_oid(cx, AUTHID_NAME_INDEX, &key, 1, id_out);
}

static enum status
check_connect(struct sql_context *cx, uint32_t role, const struct database *database)
{
    uint32_t rights;
    TRY(access_rights(cx, role, (struct object_ref){ACL_DATABASE, database->id, 0}, &rights));
    if ((rights & RIGHT_CONNECT) != 0) {
        return STATUS_OK;
    }
    access_deny(cx, "permission denied for database \"%s\"", database->name);
    diag_detail(cx->diag, "User does not have CONNECT privilege.");
    return STATUS_INVALID;
}

enum status
catalog_check_login(struct sql_context *cx, const char *name, const char *database,
                    bool is_admitted, struct role *role_out)
{
    struct role role;
    TRY(catalog_role_by_name(cx, byte_text_shared_name(cx->encoding, name, cx->arena), &role));
    if (role.id == 0 || !(role.flags[ROLE_LOGIN] || is_admitted)) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                  role.id == 0 ? "role \"%s\" does not exist"
                               : "role \"%s\" is not permitted to log in",
                  name);
        diag_routine(cx->diag, ERROR_ROUTINE_ROLE_LOGIN);
        return STATUS_NOT_FOUND;
    }
    *role_out = role;
    struct database access;
    TRY(catalog_database_by_name(cx, database, &access));
    /* A session has chosen its database by the name, which may mean another one now. */
    if (access.id == 0 || (cx->database_id != DATABASE_ALL && access.id != cx->database_id)) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_CATALOG_NAME,
                         "database \"%s\" does not exist", database);
    }
    if (is_admitted) {
        return STATUS_OK;
    }
    if (!access.allows_connections) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "database \"%s\" is not currently accepting connections", database);
    }
    return check_connect(cx, role.id, &access);
}

enum status
catalog_name_taken(struct sql_context *cx, uint32_t schema, const char *name, bool *taken_out)
{
    uint32_t id;
    struct value keys[] = {value_text(name), value_oid(schema)};
    TRY(find_oid(cx, CLASS_NAME_INDEX, keys, 2, &id));
    *taken_out = id != 0;
    return STATUS_OK;
}

/* The row of pg_class; without a schema, the first one along the search path. 0: none. */
static enum status
find_class(struct sql_context *cx, const char *schema, const char *name, uint32_t *oid_out)
{
    struct value keys[] = {value_text(name), value_oid(0)};
    *oid_out = 0;
    if (schema != NULL) {
        TRY(catalog__usable_schema(cx, schema, &keys[1].u32));
        return find_oid(cx, CLASS_NAME_INDEX, keys, 2, oid_out);
    }
    struct search_path_walk walk;
    TRY(search_path_first_for(cx, name, &walk));
    while (walk.schema != 0 && *oid_out == 0) {
        keys[1].u32 = walk.schema;
        TRY(find_oid(cx, CLASS_NAME_INDEX, keys, 2, oid_out));
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

enum status
catalog_find_index(struct sql_context *cx, const char *schema, const char *name,
                   const struct table_def **table_out, const struct index_def **index_out)
{
    *table_out = NULL;
    *index_out = NULL;
    uint32_t index_id, table_id = 0;
    TRY(find_class(cx, schema, name, &index_id));
    if (index_id == 0) {
        return STATUS_OK;
    }
    struct value key = value_oid(index_id);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, INDEX_ID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        table_id = scan.values[COL_PG_INDEX_INDRELID].u32;
    }
    catalog__scan_close(&scan);
    TRY(status);
    if (table_id == 0) {
        return STATUS_OK;
    }
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, (struct object_id){table_id}, &table));
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == index_id) {
            *table_out = table;
            *index_out = &table->indexes[i];
        }
    }
    return STATUS_OK;
}

enum status
catalog_relation_name(struct sql_context *cx, uint32_t id, const char **schema_out,
                      const char **name_out)
{
    *schema_out = NULL;
    *name_out = NULL;
    const struct table_def *known = id < CATALOG_OBJECT_ID_END
                                        ? catalog__builtin_by_id(cx->catalog->catalogs, id)
                                        : catalog__loaded_table(cx, id);
    if (known != NULL) {
        const bool lasts = id < CATALOG_OBJECT_ID_END; /* else as long as the generation */
        *schema_out = lasts ? known->schema_name : arena_strdup(cx->arena, known->schema_name);
        *name_out = lasts ? known->name : arena_strdup(cx->arena, known->name);
        return STATUS_OK;
    }
    struct value key = value_oid(id);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
    scan.column_count = COL_PG_CLASS_RELNAMESPACE + 1;
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    uint32_t schema = 0;
    if (status == STATUS_OK && found) {
        schema = scan.values[COL_PG_CLASS_RELNAMESPACE].u32;
        *name_out = arena_strndup(cx->arena, scan.values[COL_PG_CLASS_RELNAME].bytes.data,
                                  scan.values[COL_PG_CLASS_RELNAME].bytes.size);
    }
    catalog__scan_close(&scan);
    *schema_out = schema == SCHEMA_TOAST ? "pg_toast" : NULL;
    if (status != STATUS_OK || schema == 0 || schema == SCHEMA_TOAST) {
        return status;
    }
    return catalog__find_schema_name(cx, schema, cx->arena, schema_out);
}

enum status
catalog__relation_brief(struct sql_context *cx, uint32_t id, struct relation_brief *brief_out)
{
    const struct table_def *known = catalog__loaded_table(cx, id);
    if (known != NULL) {
        *brief_out =
            (struct relation_brief){true, known->kind, known->owner, known->disabled_keys};
        return STATUS_OK;
    }
    const struct value key = value_oid(id);
    struct catalog_scan scan;
    *brief_out = (struct relation_brief){0};
    TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
    const enum status status = catalog__scan_next(cx, &scan, &brief_out->exists);
    if (brief_out->exists) {
        const struct value *keys = &scan.values[COL_PG_CLASS_RELDISABLEDKEYS];
        brief_out->kind = catalog__kind_of(scan.values);
        brief_out->owner = scan.values[COL_PG_CLASS_RELOWNER].u32;
        brief_out->disabled_keys = keys->is_null ? 0 : keys->u32;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_each_builtin(struct sql_context *cx, catalog_each_fn each, void *arg)
{
    const struct catalogs *catalogs = cx->catalog->catalogs;
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        TRY(each(arg, cx, &catalogs->builtins[i]));
    }
    return STATUS_OK;
}

enum status
catalog_each_table_of(struct sql_context *cx, const struct buf *ids, catalog_each_fn each,
                      void *arg)
{
    for (size_t i = 0; i < ids->size / sizeof(struct object_id); i++) {
        const struct table_def *table;
        TRY(catalog_find_table_by_id(cx, catalog__id_at(ids, i), &table));
        TRY(table != NULL ? each(arg, cx, table) : STATUS_OK);
    }
    return STATUS_OK;
}

enum which_tables { ALL_TABLES, TEMPORARY_TABLES, STORED_TABLES };

static bool
is_listed(enum which_tables which, enum relation_kind kind)
{
    return which == STORED_TABLES ? kind == RELATION_TABLE || kind == RELATION_MATERIALIZED
                                  : kind != RELATION_INDEX;
}

static enum status
each_table(struct sql_context *cx, enum which_tables which, catalog_each_fn each, void *arg)
{
    /* Ids first: reading a definition would scan the same pages again under the scan's pins. */
    struct catalog_scan scan;
    TRY(catalog__scan_all(cx, PG_CLASS_OID, &scan));
    scan.in_copy = which == TEMPORARY_TABLES;
    struct buf ids = BUF_EMPTY;
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found && is_listed(which, catalog__kind_of(scan.values)) &&
            scan.values[COL_PG_CLASS_OID].u32 >= CATALOG_OBJECT_ID_END) {
            buf_append(&ids, &scan.values[COL_PG_CLASS_OID].u32, sizeof(uint32_t));
        }
    }
    catalog__scan_close(&scan);
    if (ids.size > 0) { /* the oldest first, wherever its row lies */
        qsort(ids.data, ids.size / sizeof(uint32_t), sizeof(uint32_t), catalog__compare_ids);
    }
    status = status == STATUS_OK ? catalog_each_table_of(cx, &ids, each, arg) : status;
    buf_deinit(&ids);
    return status;
}

enum status
catalog_each_table(struct sql_context *cx, catalog_each_fn each, void *arg)
{
    return each_table(cx, ALL_TABLES, each, arg);
}

enum status
catalog_each_temporary_table(struct sql_context *cx, catalog_each_fn each, void *arg)
{
    return each_table(cx, TEMPORARY_TABLES, each, arg);
}

enum status
catalog_each_stored_table(struct sql_context *cx, catalog_each_fn each, void *arg)
{
    return each_table(cx, STORED_TABLES, each, arg);
}

enum status
catalog_each_owned_sequence(struct sql_context *cx, struct object_id table,
                            catalog_each_fn each, void *arg)
{
    struct buf ids = BUF_EMPTY;
    enum status status = catalog_owned_sequences(cx, table, &ids);
    status = status == STATUS_OK ? catalog_each_table_of(cx, &ids, each, arg) : status;
    buf_deinit(&ids);
    return status;
}
