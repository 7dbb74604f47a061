/* reindex.c: REINDEX. An index gets a new generation under its old id, as from CREATE INDEX;
 * the log makes every other node build its own. Older snapshots keep the old generation. The
 * key program is compiled anew, so that its constants are today's results, too.
 * CONCURRENTLY waits for no lock and logs only counts: each node in turn replaces its own tree.
 * That is also the only way for catalogs, which sessions read without a lock, and the way for
 * a database, whose tables one transaction would all keep from their writers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/bind/stored_index.h"
#include "sql/define/common.h"
#include "sql/define/define.h"
#include "sql/define/index/index.h"
#include "sql/define/partition/partition.h"
#include "sql/define/tablespace.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"
#include "sql/settings/options.h"
#include "storage/store.h"

struct reindexing {
    struct sql_session *session;
    const struct ast_reindex *ast;
    bool verbose, concurrently;
    const char *target; /* of the job */
    struct maintenance maintenance;
    uint32_t schema;        /* of REINDEX SCHEMA; else 0 */
    struct buf tables;      /* struct object_id: those of the schema or database */
    size_t index_count;     /* of these tables */
    const char *tablespace; /* NULL: each index stays where it is */
};

static enum status
read_options(struct reindexing *r)
{
    struct sql_context *cx = session_context(r->session);
    for (unsigned i = 0; i < r->ast->options.count; i++) {
        const struct ast_option *option = &r->ast->options.items[i];
        if (strcmp(option->name, "verbose") == 0) {
            TRY(option_bool(cx, option, &r->verbose));
        } else if (strcmp(option->name, "concurrently") == 0) {
            TRY(option_bool(cx, option, &r->concurrently));
        } else if (strcmp(option->name, "tablespace") == 0) {
            r->tablespace = option->value;
            TRY(r->tablespace != NULL
                    ? STATUS_OK
                    : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                "tablespace requires a parameter"));
            uint32_t id; /* a wrong name is refused also where there is no index */
            TRY(securable_find(cx, ACL_TABLESPACE, r->tablespace, &id));
        } else {
            return option_unknown(cx, option, "REINDEX");
        }
    }
    return r->concurrently ? session_forbid_block(r->session, "REINDEX CONCURRENTLY", cx->diag)
                           : STATUS_OK;
}

/* The table's SHARE lock admits a second REINDEX, but an index can have only one uncommitted
 * successor. Reads the table's definition again, because the other one may have changed it. */
static enum status
lock_indexes(struct sql_session *session, const struct table_def **table_io,
             const struct index_def *only)
{
    const struct table_def *table = *table_io;
    for (unsigned i = 0; i < table->index_count; i++) {
        struct object_id id = table->indexes[i].id;
        if (only == NULL || only->id.v == id.v) {
            TRY(ddl_lock_object(session, id.v, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
        }
    }
    TRY(catalog_table_by_id(session_context(session), table->id, table_io));
    bool has_more = (*table_io)->index_count > table->index_count; /* by a CREATE INDEX */
    return has_more ? lock_indexes(session, table_io, only) : STATUS_OK;
}

static bool
has_declared_types(const struct index_def *index, const struct index_exprs *exprs)
{
    unsigned next = 0;
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        if (index->storage.columns[i].column_no == COLUMN_COMPUTED &&
            (next == exprs->count ||
             exprs->exprs[next++]->type->column_kind != index->computed[i]->column_kind)) {
            return false;
        }
    }
    return next == exprs->count;
}

static enum status
compile_definition(struct sql_context *cx, const struct table_def *table,
                   const struct index_def *index, struct index_computation *computation_out)
{
    struct index_exprs exprs;
    *computation_out = (struct index_computation){0};
    if (index_is_plain(index)) {
        return STATUS_OK;
    }
    TRY(stored_bind_index(cx, table, index, &exprs));
    if (!has_declared_types(index, &exprs)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "the expressions of index \"%s\" no longer have the types of its columns",
                  index->name);
        diag_hint(cx->diag, "Drop the index and create it again.");
        return STATUS_INVALID;
    }
    struct sql_context of_owner;
    TRY(ddl_index_context(cx, table, index->parent.v != 0, &of_owner));
    computation_out->read_count = exprs.read_count;
    computation_out->reads = exprs.reads;
    return ddl__compile_index(&of_owner, table, &exprs, &computation_out->program);
}

static enum status
rebuild_from_definition(struct sql_context *cx, const struct table_def *table,
                        const struct index_def *index)
{
    struct index_computation computation;
    TRY(compile_definition(cx, table, index, &computation));
    return catalog_rebuild_index(cx, table, index, &computation);
}

/* `only` NULL: all indexes. The table is locked, unless it is done CONCURRENTLY. */
static enum status
rebuild(struct reindexing *r, const struct table_def *table, const struct index_def *only)
{
    struct sql_session *session = r->session;
    struct sql_context *cx = session_context(session);
    struct maintenance *m = &r->maintenance;
    TRY(ddl__check_unwritten(session, table, "REINDEX"));
    TRY(r->concurrently ? STATUS_OK : lock_indexes(session, &table, only));
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        if (only != NULL && only->id.v != index->id.v) {
            continue;
        }
        TRY(ddl__check_index_idle(session, index, "REINDEX INDEX"));
        if (r->tablespace != NULL && r->concurrently) {
            diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "REINDEX CONCURRENTLY with TABLESPACE is not supported");
            diag_hint(cx->diag, "Use ALTER INDEX ... SET TABLESPACE.");
            return STATUS_UNSUPPORTED;
        }
        if (r->tablespace != NULL) {
            TRY(ddl__set_tablespace(session, table, index, r->tablespace));
        }
        if (r->concurrently) {
            maintenance_add(m, (struct work){WORK_REBUILD_INDEX, table->id, index->id});
            continue;
        }
        maintenance_follow_commit(session, "REINDEX", r->target,
                                  (struct work){WORK_AWAIT_INDEX, table->id, index->id});
        maintenance_begin_work(m, (struct work){WORK_BUILD_INDEX, table->id, index->id});
        TRY(rebuild_from_definition(cx, table, index));
        TRY(maintenance_count_rebuilt(session, table, index->id));
        if (r->verbose) {
            session_notice(session, session_sink(session), "INFO", SQLSTATE_SUCCESS,
                           "index \"%s\" was reindexed", index->name);
        }
    }
    return STATUS_OK;
}

static enum status
choose_catalogs(struct reindexing *r)
{
    struct diag *diag = session_context(r->session)->diag;
    if (r->tablespace != NULL) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot move system relations");
    }
    r->concurrently = true;
    return session_forbid_block(r->session, "REINDEX of a system catalog", diag);
}

/* ---- after a GRANT ---- */

static bool
lacks_privilege(struct slice program)
{
    return program.size > 0 &&
           memmem(program.data, program.size, PRIVILEGE_HINT, strlen(PRIVILEGE_HINT)) != NULL;
}

/* Does the index refuse all rows for want of a privilege that its owner has by now? Another
 * fault of its function must not fail the GRANT; the background rebuild reports that. */
static bool
has_got_privilege(struct sql_context *cx, const struct table_def *table,
                  const struct index_def *index)
{
    struct sql_context quiet = sql_context_of_stored_text(cx);
    struct index_computation computation;
    quiet.diag = &(struct diag){0};
    return lacks_privilege(index_program_bytes(cx->txn, index->id)) &&
           compile_definition(&quiet, table, index, &computation) == STATUS_OK &&
           !lacks_privilege(computation.program);
}

/* Such an index has no entries, so no duplicate can fail its rebuild. */
static enum status
unblock_indexes_of(struct sql_session *session, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    bool has_any = false;
    TRY(catalog_find_table_by_id(cx, id, &table));
    for (unsigned i = 0; table != NULL && !has_any && i < table->index_count; i++) {
        has_any = has_got_privilege(cx, table, &table->indexes[i]);
    }
    if (!has_any) {
        return STATUS_OK;
    }
    TRY(ddl_lock_object(session, id.v, TABLE_LOCK_SHARE));
    TRY(catalog_find_table_by_id(cx, id, &table));
    if (table == NULL) {
        return STATUS_OK;
    }
    TRY(ddl__check_idle(session, table, "REINDEX"));
    TRY(lock_indexes(session, &table, NULL));
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        TRY(has_got_privilege(cx, table, index) ? rebuild_from_definition(cx, table, index)
                                                : STATUS_OK);
    }
    return STATUS_OK;
}

/* The index of a partition may have the privileges of its parent's owner. */
static bool
changes_index_role(const struct ast_alter_table *alter)
{
    bool does = false;
    for (unsigned i = 0; !does && i < alter->command_count; i++) {
        const enum ast_alter_kind kind = alter->commands[i].kind;
        does = kind == AST_ALTER_OWNER || kind == AST_ALTER_ATTACH || kind == AST_ALTER_DETACH;
    }
    return does;
}

static bool
may_give_privileges(const struct ast_statement *ast)
{
    switch (ast->kind) {
    case AST_GRANT:
        return !ast->grant.revokes && ast->grant.kind != ACL_RELATION;
    case AST_ALTER_TABLE:
        return changes_index_role(&ast->alter_table);
    case AST_GRANT_ROLE:
    case AST_ALTER_ROLE:
    case AST_SET_OWNER:
    case AST_REASSIGN_OWNED:
    case AST_ALTER_ROUTINE:
    case AST_CREATE_FUNCTION:
        return true;
    default:
        return false;
    }
}

enum status
ddl_unblock_indexes(struct sql_session *session, const struct ast_statement *ast)
{
    struct buf tables = BUF_EMPTY;
    enum status status = STATUS_OK;
    if (may_give_privileges(ast)) {
        store_find_key_programs(session_context(session)->store,
                                slice_from_text(PRIVILEGE_HINT), &tables);
    }
    for (size_t at = 0; status == STATUS_OK && at < tables.size;
         at += sizeof(struct object_id)) {
        struct object_id id;
        memcpy(&id, tables.data + at, sizeof(id));
        status = unblock_indexes_of(session, id);
    }
    buf_deinit(&tables);
    return status;
}

/* ---- INDEX and TABLE ---- */

static enum status
find_target(const struct reindexing *r, const struct table_def **table_out,
            const struct index_def **index_out)
{
    struct sql_context *cx = session_context(r->session);
    const struct ast_relation *name = &r->ast->relation;
    bool wants_index = r->ast->kind == AST_REINDEX_INDEX;
    *index_out = NULL;
    TRY(catalog_find_table(cx, name->schema, name->name, table_out));
    if (*table_out == NULL) {
        TRY(catalog_find_index(cx, name->schema, name->name, table_out, index_out));
    }
    if (*table_out == NULL) { /* for its error */
        TRY(catalog_get_table(cx, name->schema, name->name, table_out));
    }
    if (wants_index != (*index_out != NULL) ||
        !(relation_stores_rows(*table_out) || relation_is_computed_catalog(*table_out))) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not %s", name->name,
                         wants_index ? "an index" : "a table or materialized view");
    }
    return access_require(cx, ACL_RELATION, (*table_out)->id.v, MAY_MAINTAIN);
}

/* With the partitions' indexes: all, or those that are attached to `only`. */
static enum status
rebuild_tree(struct reindexing *r, const struct table_def *table, const struct index_def *only)
{
    const struct partitioning *p = table->partitioning;
    TRY(rebuild(r, table, only));
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        const struct table_def *partition;
        TRY(catalog_table_by_id(session_context(r->session), p->partitions[i].table,
                                &partition));
        const struct index_def *attached =
            only == NULL ? NULL : partition_index(partition, only->id);
        TRY(only != NULL && attached == NULL ? STATUS_OK
                                             : rebuild_tree(r, partition, attached));
    }
    return STATUS_OK;
}

static enum status
reindex_relation(struct reindexing *r)
{
    const struct table_def *table;
    const struct index_def *index;
    struct object_id locked = {0};
    TRY(find_target(r, &table, &index));
    while (!r->concurrently && table->id.v != locked.v) { /* the name may have moved */
        locked = table->id;
        TRY(ddl_lock(r->session, locked, TABLE_LOCK_SHARE));
        TRY(find_target(r, &table, &index));
        TRY(table->id.v < CATALOG_OBJECT_ID_END ? choose_catalogs(r) : STATUS_OK);
    }
    if (table->index_count == 0 && !relation_is_computed_catalog(table)) {
        session_notice(r->session, session_sink(r->session), "NOTICE", SQLSTATE_SUCCESS,
                       "table \"%s\" has no indexes to reindex", table->name);
    }
    maintenance_begin_stage(&r->maintenance, index != NULL ? 1 : table->index_count);
    return rebuild_tree(r, table, index);
}

/* ---- SCHEMA, SYSTEM and DATABASE ---- */

/* catalog_each_fn */
static enum status
collect_table(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct reindexing *r = arg;
    UNUSED(cx);
    if ((r->schema == 0 || table->schema == r->schema) && table->index_count > 0) {
        buf_append(&r->tables, &table->id, sizeof(table->id));
        r->index_count += table->index_count;
    }
    return STATUS_OK;
}

static enum status
find_schema(struct reindexing *r)
{
    struct sql_context *cx = session_context(r->session);
    TRY(session_forbid_block(r->session, "REINDEX SCHEMA", cx->diag));
    TRY(catalog_schema_id(cx, r->ast->name, &r->schema));
    if (r->schema == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                         "schema \"%s\" does not exist", r->ast->name);
    }
    return access_require(cx, ACL_SCHEMA, r->schema, RIGHT_OWNER);
}

static enum status
check_database(struct reindexing *r, const char *command)
{
    struct sql_context *cx = session_context(r->session);
    TRY(session_forbid_block(r->session, command, cx->diag));
    if (strcmp(r->ast->name, cx->database) != 0) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "can only reindex the currently open database");
    }
    return access_require(cx, ACL_DATABASE, cx->database_id, RIGHT_OWNER);
}

static enum status
reindex_tables(struct reindexing *r)
{
    struct sql_context *cx = session_context(r->session);
    TRY(r->concurrently ? catalog_each_builtin(cx, collect_table, r) : STATUS_OK);
    TRY(r->ast->kind == AST_REINDEX_SYSTEM ? STATUS_OK
                                           : catalog_each_table(cx, collect_table, r));
    maintenance_begin_stage(&r->maintenance, r->index_count);
    for (size_t at = 0; at < r->tables.size; at += sizeof(struct object_id)) {
        struct object_id id;
        const struct table_def *table;
        memcpy(&id, r->tables.data + at, sizeof(id));
        TRY(r->concurrently ? STATUS_OK : ddl_lock_object(r->session, id.v, TABLE_LOCK_SHARE));
        TRY(catalog_find_table_by_id(cx, id, &table));
        TRY(table == NULL ? STATUS_OK : rebuild(r, table, NULL)); /* NULL: dropped meanwhile */
    }
    return STATUS_OK;
}

/* ---- the statement ---- */

/* Checks what the statement names, and decides whether it works CONCURRENTLY. */
static enum status
choose_target(struct reindexing *r)
{
    struct sql_session *session = r->session;
    struct arena *arena = session_context(session)->arena;
    const struct table_def *table;
    const struct index_def *index;
    switch (r->ast->kind) {
    case AST_REINDEX_SCHEMA:
        r->target = arena_printf(arena, "schema %s", r->ast->name);
        TRY(find_schema(r));
        return r->schema == SCHEMA_PG_CATALOG ? choose_catalogs(r) : STATUS_OK;
    case AST_REINDEX_SYSTEM:
        r->target = "system catalogs";
        TRY(check_database(r, "REINDEX SYSTEM"));
        return choose_catalogs(r);
    case AST_REINDEX_DATABASE:
        r->target = arena_printf(arena, "database %s", r->ast->name);
        TRY(check_database(r, "REINDEX DATABASE"));
        r->concurrently |= r->tablespace == NULL;
        if (!r->concurrently) {
            session_notice(session, session_sink(session), "WARNING",
                           SQLSTATE_INSUFFICIENT_PRIVILEGE,
                           "cannot move system relations, skipping all");
        }
        return STATUS_OK;
    default:
        r->target = maintenance_name(arena, &r->ast->relation);
        TRY(find_target(r, &table, &index));
        return table->id.v < CATALOG_OBJECT_ID_END ? choose_catalogs(r) : STATUS_OK;
    }
}

/* Each node replaces its trees. The counts of a table's indexes then take one scan. */
static enum status
replace_trees(struct reindexing *r, bool says_concurrently)
{
    const struct slice works = buf_slice(&r->maintenance.works);
    const bool of_index = r->ast->kind == AST_REINDEX_INDEX;
    struct buf done = BUF_EMPTY;
    struct object_id counted = {0};
    buf_append(&done, works.data, works.size);
    enum status status = maintenance_on_each_node(&r->maintenance);
    for (size_t at = 0; status == STATUS_OK && at < done.size; at += sizeof(struct work)) {
        struct work work;
        memcpy(&work, done.data + at, sizeof(work));
        if (work.table.v != counted.v) {
            counted = work.table;
            status = maintenance_count_replaced(r->session, counted,
                                                of_index ? work.index : (struct object_id){0},
                                                says_concurrently);
        }
    }
    buf_deinit(&done);
    return status;
}

static enum status
reindex(struct reindexing *r)
{
    struct sql_session *session = r->session;
    struct maintenance *m = &r->maintenance;
    bool of_relation = r->ast->kind == AST_REINDEX_INDEX || r->ast->kind == AST_REINDEX_TABLE;
    bool is_alone = maintenance_is_alone(session);
    TRY(read_options(r));
    const bool says_concurrently = r->concurrently;
    TRY(choose_target(r));
    m->verbose = r->verbose && r->concurrently;
    TRY(maintenance_begin(m, r->concurrently ? "REINDEX CONCURRENTLY" : "REINDEX", r->target,
                          1U + (is_alone && !r->concurrently)));
    TRY(of_relation ? reindex_relation(r) : reindex_tables(r));
    if (!r->concurrently && !is_alone) {
        return STATUS_OK;
    }
    TRY(maintenance_commit(m)); /* for CONCURRENTLY it only lets the snapshot go */
    return r->concurrently ? replace_trees(r, says_concurrently) : maintenance_await_nodes(m);
}

enum status
statement_reindex(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    struct reindexing r = {.session = session,
                           .ast = &run->compiled->ast->reindex,
                           .maintenance.session = session};
    enum status status = reindex(&r);
    buf_deinit(&r.tables);
    return maintenance_end(&r.maintenance, status);
}
