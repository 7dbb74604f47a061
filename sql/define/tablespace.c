/* tablespace.c: CREATE, ALTER and DROP TABLESPACE; see also tablespace.h.
 *
 * The statements change catalogs and definitions only. Each node then makes folders and moves
 * pages by itself, and the session waits for that after its commit, holding no lock.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/tablespace.h"
#include "base/volume.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/define.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"
#include "storage/page/tablespaces.h"

#include <inttypes.h>
#include <strings.h>

/* ---- the clauses ---- */

/* That of the database needs no privilege. */
static enum status
find_usable(struct sql_context *cx, const char *name, uint32_t *tablespace_out)
{
    uint32_t id, of_database;
    TRY(securable_find(cx, ACL_TABLESPACE, name, &id));
    TRY(catalog_database_tablespace(cx, &of_database));
    *tablespace_out = id == TABLESPACE_DEFAULT_OID ? 0 : id;
    TRY(*tablespace_out == of_database ? STATUS_OK
                                       : access_require(cx, ACL_TABLESPACE, id, RIGHT_CREATE));
    return id != TABLESPACE_GLOBAL_OID
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "only shared relations can be placed in pg_global tablespace");
}

/* As in PostgreSQL, a default that was dropped meanwhile counts as none, and temporary
 * relations ignore it. */
enum status
ddl__choose_tablespace(struct sql_session *session, const char *name, uint32_t schema,
                       uint32_t *tablespace_out)
{
    struct sql_context *cx = session_context(session);
    const char *preferred = settings_get(session_settings(session), "default_tablespace");
    *tablespace_out = 0;
    if (name == NULL && preferred[0] != '\0' && !schema_is_temporary(schema)) {
        const struct tablespace_def *found;
        TRY(catalog_find_tablespace(cx, preferred, 0, &found));
        name = found != NULL ? found->name : NULL;
    }
    return name != NULL ? find_usable(cx, name, tablespace_out)
                        : catalog_database_tablespace(cx, tablespace_out);
}

enum status
ddl__name_tablespace(struct sql_context *cx, uint32_t tablespace, const char **name_out)
{
    const struct tablespace_def *found;
    TRY(catalog_find_tablespace(cx, NULL, tablespace, &found));
    *name_out = found != NULL ? found->name : "pg_default";
    return STATUS_OK;
}

enum status
ddl__inherit_tablespace(struct sql_context *cx, uint32_t of_parent, const char **name_io)
{
    uint32_t of_database;
    TRY(catalog_database_tablespace(cx, &of_database));
    return *name_io == NULL && of_parent != of_database
               ? ddl__name_tablespace(cx, of_parent, name_io)
               : STATUS_OK;
}

enum status
ddl__check_default_tablespace(struct sql_session *session, const char *setting,
                              const char *value)
{
    struct sql_context *cx = session_context(session);
    if (strcasecmp(setting, "default_tablespace") != 0 || value == NULL || value[0] == '\0') {
        return STATUS_OK;
    }
    const struct tablespace_def *found;
    bool is_first;
    TRY(session_begin_lookup(session, &is_first));
    TRY(catalog_find_tablespace(cx, value, 0, &found));
    session_end_lookup(session, is_first);
    if (found != NULL) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "invalid value for parameter \"default_tablespace\": \"%s\"", value);
    diag_detail(cx->diag, "Tablespace \"%s\" does not exist.", value);
    return STATUS_INVALID;
}

/* Only this node's volume is asked. Another node that lacks the room says so after the commit,
 * and moves the rest when it has. */
static enum status
check_fits(struct sql_context *cx, uint32_t tablespace, const char *name, uint64_t bytes)
{
    struct tablespace_info info;
    struct volume volume;
    volume_init_for_tablespace(&volume); /* the data directory, too, needs no more to begin */
    uint64_t wanted = bytes + volume_floor(&volume, USE_MOVE);
    if (!pages_tablespace(store_pages(cx->store), tablespace, &info) ||
        info.free_bytes >= wanted) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
              "tablespace \"%s\" has no room for the relation", name);
    diag_detail(cx->diag, "It takes %" PRIu64 " MiB, and \"%s\" has %" PRIu64 " MiB left.",
                wanted >> 20, info.folder.text, info.free_bytes >> 20);
    diag_hint(cx->diag, "Free space on that volume, or choose another tablespace.");
    return STATUS_LIMIT;
}

static uint32_t
tablespace_of(const struct table_def *table, const struct index_def *index)
{
    return index != NULL ? index->storage.tablespace : table->storage.tablespace;
}

enum status
ddl__set_tablespace(struct sql_session *session, const struct table_def *table,
                    const struct index_def *index, const char *name)
{
    struct sql_context *cx = session_context(session);
    struct object_id relation = index != NULL ? index->id : table->id;
    uint32_t tablespace, before = tablespace_of(table, index);
    TRY(find_usable(cx, name, &tablespace));
    if (tablespace == before) {
        return STATUS_OK;
    }
    TRY(check_fits(cx, tablespace, name, catalog_relation_bytes(cx, relation, index != NULL)));
    if (!object_is_temporary(relation)) {
        const struct relation_move move = {
            .table = table->id, .relation = relation, .from = before, .to = tablespace};
        maintenance_follow_move(session, index != NULL ? index->name : table->name, move);
    }
    return catalog_set_tablespace(cx, relation, tablespace);
}

/* Like a rollback, this needs no right to create in the old tablespace. Nor does it ask for
 * room there: most pages have not left. */
enum status
ddl__move_back(struct sql_session *session, const struct relation_move *move)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index = NULL;
    TRY(ddl_lock(session, move->table, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(move->relation.v != move->table.v
            ? catalog_index_by_id(cx, move->relation.v, &table, &index)
            : catalog_table_by_id(cx, move->table, &table));
    TRY(access_require(cx, ACL_RELATION, table->id.v, RIGHT_OWNER));
    return tablespace_of(table, index) == move->to
               ? catalog_set_tablespace(cx, move->relation, move->from)
               : diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                           "another statement has moved the relation since");
}

/* ---- CREATE ---- */

static enum status
check_name(struct sql_context *cx, const char *name)
{
    const struct tablespace_def *other;
    if (strncmp(name, "pg_", 3) == 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_RESERVED_NAME,
                  "unacceptable tablespace name \"%s\"", name);
        diag_detail(cx->diag, "The prefix \"pg_\" is reserved for system tablespaces.");
        return STATUS_INVALID;
    }
    TRY(catalog_find_tablespace(cx, name, 0, &other));
    return other == NULL ? STATUS_OK
                         : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                                     "tablespace \"%s\" already exists", name);
}

/* Drops slashes that are doubled or at the end. */
static enum status
read_location(struct sql_context *cx, const char *written, const char **location_out)
{
    char *location = arena_zalloc(cx->arena, strlen(written) + 1), *to = location;
    for (const char *at = written; *at != '\0'; at++) {
        if (*at != '/' || (at[1] != '/' && (at[1] != '\0' || to == location))) {
            *to++ = *at;
        }
    }
    *location_out = location;
    if (strpbrk(location, "'\n") != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_NAME,
                         "tablespace location cannot contain %s",
                         strchr(location, '\'') != NULL ? "single quotes" : "line breaks");
    }
    if (location[0] != '/') {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "tablespace location must be an absolute path");
    }
    return strlen(location) <= FOLDER_LOCATION_MAX
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "tablespace location \"%s\" is too long", location);
}

static enum status
check_beside_others(struct sql_context *cx, const char *location)
{
    struct tablespace_list list;
    TRY(catalog_tablespaces(cx, &list));
    for (unsigned i = 0; i < list.count; i++) {
        if (strcmp(list.items[i].location, location) == 0) {
            return diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                             "directory \"%s\" already in use as a tablespace", location);
        }
    }
    if (list.count < TABLESPACES_BUILTIN + TABLESPACES_MAX) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
              "a cluster can have at most %u tablespaces", TABLESPACES_MAX);
    diag_hint(cx->diag, "Drop one, or enlarge the volume of one.");
    return STATUS_LIMIT;
}

/* Statements about tablespaces take turns, so that each sees all names and locations. */
static enum status
lock_list(struct sql_session *session)
{
    return ddl_lock_object(session, TABLESPACE_DEFAULT_OID, TABLE_LOCK_EXCLUSIVE);
}

enum status
statement_create_tablespace(struct sql_session *session, struct run *run, struct sql_sink *sink,
                            struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_tablespace *ast = &run->compiled->ast->tablespace;
    struct sql_context *cx = session_context(session);
    struct role owner = {.id = sql_role(cx)};
    const char *location;
    bool is_superuser;
    TRY(session_forbid_block(session, "CREATE TABLESPACE", cx->diag));
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &is_superuser));
    if (!is_superuser) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "permission denied to create tablespace \"%s\"", ast->name);
        diag_hint(cx->diag, "Must be superuser to create a tablespace.");
        return STATUS_INVALID;
    }
    TRY(ast->has_owner ? catalog_named_role(cx, ast->owner, &owner) : STATUS_OK);
    TRY(read_location(cx, ast->location, &location));
    TRY(lock_list(session));
    TRY(check_name(cx, ast->name));
    TRY(check_beside_others(cx, location));
    if (cx->host->check_location != NULL) {
        TRY(cx->host->check_location(cx->host_arg, session_waiter(session), location,
                                     cx->diag));
    }
    struct work work = {.kind = WORK_AWAIT_NEW_FOLDER};
    txn_grant_reserve(cx->txn);
    TRY(catalog_add_tablespace(cx, ast->name, location, owner.id, &work.table.v));
    maintenance_follow_commit(session, "CREATE TABLESPACE", ast->name, work);
    return STATUS_OK;
}

/* ---- ALTER and DROP ---- */

enum status
statement_alter_tablespace(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_tablespace *ast = &run->compiled->ast->tablespace;
    struct sql_context *cx = session_context(session);
    struct object_ref ref = {.kind = ACL_TABLESPACE};
    TRY(lock_list(session));
    TRY(securable_find(cx, ACL_TABLESPACE, ast->name, &ref.id));
    if (ast->has_owner) {
        return ddl_change_owner(cx, ref, 0, ast->owner);
    }
    uint32_t rights;
    TRY(access_rights(cx, sql_role(cx), ref, &rights));
    TRY((rights & RIGHT_OWNER) != 0 ? STATUS_OK : access_refuse(cx, ref, RIGHT_CREATE));
    TRY(check_name(cx, ast->new_name));
    return ref.id >= CATALOG_OBJECT_ID_END
               ? catalog_rename_tablespace(cx, ref.id, ast->new_name)
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "another name for a built-in tablespace is not supported");
}

enum status
statement_drop_tablespace(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(result);
    const struct ast_tablespace *ast = &run->compiled->ast->tablespace;
    struct sql_context *cx = session_context(session);
    const struct tablespace_def *tablespace;
    uint32_t id;
    TRY(session_forbid_block(session, "DROP TABLESPACE", cx->diag));
    TRY(lock_list(session));
    TRY(catalog_find_tablespace(cx, ast->name, 0, &tablespace));
    if (tablespace == NULL && ast->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "tablespace \"%s\" does not exist, skipping", ast->name);
        return STATUS_OK;
    }
    TRY(securable_find(cx, ACL_TABLESPACE, ast->name, &id));
    TRY(access_require(cx, ACL_TABLESPACE, id, RIGHT_OWNER));
    if (id < CATALOG_OBJECT_ID_END) {
        return access_refuse(cx, (struct object_ref){ACL_TABLESPACE, id, 0}, RIGHT_CREATE);
    }
    TRY(ddl_lock_object(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    maintenance_follow_commit(session, "DROP TABLESPACE", ast->name,
                              (struct work){.kind = WORK_AWAIT_NO_FOLDER, .table = {id}});
    return catalog_drop_tablespace(cx, tablespace);
}
