/* partition_attach.c: tables become partitions: PARTITION OF, ATTACH and ADD PARTITION. DROP
 * PARTITION is here, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/stored.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/drop/drop.h"
#include "sql/define/foreign.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/define/table/trigger.h"
#include "sql/define/table/typed.h"
#include "sql/define/tablespace.h"
#include "sql/exec/exec.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"
#include "storage/page/pages_versions.h"

/* ---- what all share ---- */
static enum status
check_rows(struct sql_context *cx, struct object_id id, bool is_default)
{
    const struct table_def *table;
    struct partition_tree tree;
    bool all_fit = true;
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(catalog_partition_tree(cx, table, &tree));
    for (unsigned i = 0; all_fit && i < tree.count; i++) {
        table = tree.tables[i];
        TRY(table->partitioning != NULL ? STATUS_OK : partition_rows_fit(cx, table, &all_fit));
    }
    if (all_fit) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
              is_default ? "updated partition constraint for default partition \"%s\" would be "
                           "violated by some row"
                         : "partition constraint of relation \"%s\" is violated by some row",
              table->name);
    catalog_name_table(cx->diag, table);
    return STATUS_INVALID;
}

static struct object_id
default_of(const struct table_def *parent)
{
    const struct partitioning *p = parent->partitioning;
    return p->default_no == PARTITION_NONE ? (struct object_id){0}
                                           : p->partitions[p->default_no].table;
}

/* The new partition takes keys from the default one, which must have no rows with them. */
static enum status
attach(struct sql_session *session, const struct table_def *parent,
       const struct table_def *table, const struct partition_bound *bound)
{
    struct sql_context *cx = session_context(session);
    struct object_id others = default_of(parent);
    struct partition partition = {.table = table->id, .bound = *bound};
    TRY(partition_key_basis(cx, parent, &partition.basis));
    partition.basis =
        key_basis_at(partition.basis, pages_versions(store_pages(cx->store)).cluster);
    TRY(catalog_attach_partition(cx, parent, table, &partition));
    TRY(partition__inherit(session, parent, table->id));
    TRY(ddl__inherit_triggers(cx, parent->id, table->id));
    TRY(check_rows(cx, table->id, false));
    return others.v == 0 ? STATUS_OK : check_rows(cx, others, true);
}

/* Keeps rows out of a default partition. Writers lock the tables that have bounds at their
 * start, also if no row goes there, so only the tables with rows are closed to them. */
static enum status
lock_default(struct sql_session *session, const struct partition *partition)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(thread_check_stack(cx->diag));
    TRY(ddl__lock_alone(session, partition->table,
                        partition->is_partitioned ? TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE
                                                  : TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_table_by_id(cx, partition->table, &table));
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        TRY(lock_default(session, &table->partitioning->partitions[i]));
    }
    return STATUS_OK;
}

/* `mode` may let writers go on: those that do not know a new partition yet are refused its
 * rows (sql/exec/partition_route.c). */
enum status
partition__lock_parent(struct sql_session *session, struct object_id id,
                       enum table_lock_mode mode, const struct table_def **parent_out)
{
    struct sql_context *cx = session_context(session);
    TRY(ddl__lock_alone(session, id, mode));
    TRY(references_check_seen(cx, id));
    TRY(catalog_table_by_id(cx, id, parent_out));
    TRY(access_require(cx, ACL_RELATION, id.v, RIGHT_OWNER));
    const struct partitioning *p = (*parent_out)->partitioning;
    TRY(partition__lock_referring(session, *parent_out));
    if (p->default_no != PARTITION_NONE) {
        TRY(lock_default(session, &p->partitions[p->default_no]));
    }
    return catalog_table_by_id(cx, id, parent_out);
}

static enum status
check_same_persistence(struct sql_context *cx, const char *verb, bool is_temporary,
                       const struct table_def *parent)
{
    if (is_temporary == object_is_temporary(parent->id)) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                     "cannot %s a %s relation as partition of %s relation \"%s\"", verb,
                     is_temporary ? "temporary" : "permanent",
                     is_temporary ? "permanent" : "temporary", parent->name);
}

/* ---- CREATE TABLE ---- */
enum status
partition__columns_of(struct sql_session *session, const struct table_def *parent,
                      struct ast_create_table *out)
{
    struct ast_like like = {.table = {.schema = parent->schema_name, .name = parent->name},
                            .defaults = true,
                            .generated = true};
    return ddl__add_likes(session, &(struct ast_create_table){.like_count = 1, .likes = &like},
                          out);
}

enum status
partition__begin_create(struct sql_session *session, const struct ast_create_table *statement,
                        uint32_t schema, struct ast_create_table *out)
{
    struct sql_context *cx = session_context(session);
    const struct ast_relation *name = &statement->partition_of->table;
    const struct table_def *parent;
    struct ast_create_table inherited;
    for (bool moved = true; moved;) {
        TRY(ddl__get_owned(cx, name, &parent));
        if (parent->partitioning == NULL) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                             "\"%s\" is not partitioned", parent->name);
        }
        TRY(partition__lock_parent(session, parent->id, TABLE_LOCK_ACCESS_EXCLUSIVE, &parent));
        TRY(ddl_name_moved(cx, name, parent->id, &moved));
    }
    bool is_held;
    TRY(runs_hold_table(session, parent, &is_held));
    TRY(is_held ? ddl__check_idle(session, parent, "CREATE TABLE .. PARTITION OF") : STATUS_OK);
    TRY(check_same_persistence(cx, "create", schema_is_temporary(schema), parent));
    *out = *statement;
    TRY(ddl__inherit_tablespace(cx, parent->storage.tablespace, &out->tablespace));
    out->partition_of = arena_new(cx->arena, struct ast_partition);
    *out->partition_of = (struct ast_partition){
        {.schema = arena_strdup(cx->arena, parent->schema_name), .name = name->name},
        statement->partition_of->bound,
        false,
        false};
    TRY(partition__columns_of(session, parent, &inherited));
    out->column_count = inherited.column_count;
    out->columns = inherited.columns;
    for (unsigned i = 0; i < statement->column_count; i++) {
        TRY(ddl__add_column_options(cx, &statement->columns[i], out));
    }
    return STATUS_OK;
}

enum status
partition__create(struct sql_session *session, const struct ast_create_table *statement,
                  struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct ast_partition *of = statement->partition_of;
    const struct table_def *parent, *table;
    struct partition_bound bound;
    TRY(statement->partition_by == NULL ? STATUS_OK : partition__set_key(cx, id, statement));
    if (of == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_get_table(cx, of->table.schema, of->table.name, &parent));
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(partition__make_bound(cx, parent, table->name, &of->bound, &bound));
    TRY(catalog_inherit_storage(cx, parent, table));
    return attach(session, parent, table, &bound);
}

enum status
partition__add(struct sql_session *session, struct object_id id,
               const struct ast_partition *partitions, unsigned count)
{
    struct sql_context *cx = session_context(session);
    for (unsigned i = 0; i < count; i++) {
        const struct table_def *parent;
        TRY(catalog_table_by_id(cx, id, &parent));
        const char *schema = arena_strdup(cx->arena, parent->schema_name);
        struct ast_partition of = {
            {.schema = schema, .name = arena_strdup(cx->arena, parent->name)},
            partitions[i].bound,
            false,
            false};
        const struct ast_create_table create = {
            .table = {.schema = schema, .name = partitions[i].table.name}, .partition_of = &of};
        TRY(ddl__create_table(session, &create, NULL));
    }
    return STATUS_OK;
}

/* ---- ATTACH ---- */
static enum status
mismatch(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH, "%s", message);
}

/* The parent computes generated columns for all partitions. */
static enum status
compare_generated(struct sql_context *cx, const struct table_def *parent,
                  const struct table_def *table, unsigned parent_no, const uint16_t *map)
{
    const struct column_def *wanted = &parent->columns[parent_no],
                            *own = &table->columns[map[parent_no]];
    struct expr *wanted_expr, *own_expr;
    if (!wanted->generated) {
        return !own->generated || parent->partitioning == NULL
                   ? STATUS_OK
                   : diag_fail(
                         cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a partition with a generated column \"%s\" that is not generated "
                         "in its parent is not supported",
                         own->name);
    }
    if (own->generated) {
        TRY(stored_bind(cx, wanted->default_sql, parent, &wanted_expr));
        TRY(stored_bind(cx, own->default_sql, table, &own_expr));
        const char *wanted_text, *own_text;
        TRY(stored_plain_text(cx, parent, wanted->default_sql, &wanted_text));
        TRY(stored_plain_text(cx, table, own->default_sql, &own_text));
        if (strcmp(wanted_text, own_text) == 0 ||
            expr_same_values(expr_map_columns(cx->arena, wanted_expr, map, 0), own_expr)) {
            return STATUS_OK;
        }
    }
    return mismatch(cx, arena_printf(cx->arena, "column \"%s\" in child table %s", own->name,
                                     own->generated ? "has a conflicting generation expression"
                                                    : "must be a generated column"));
}

static enum status
refuse_other_columns(struct sql_context *cx, const struct table_def *parent,
                     const struct table_def *table)
{
    struct arena *arena = cx->arena;
    const uint16_t *map = partition_column_map(table, parent, arena);
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped && map[i] == COLUMN_ABSENT) {
            (void)mismatch(
                cx, arena_printf(
                        arena, "table \"%s\" contains column \"%s\" not found in parent \"%s\"",
                        table->name, table->columns[i].name, parent->name));
            diag_detail(cx->diag,
                        "The new partition may contain only the columns present in parent.");
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

enum status
partition__require_type(struct sql_context *cx, const struct column_def *wanted,
                        const struct table_def *table, const struct column_def *own)
{
    if (own->type != wanted->type || own->typmod != wanted->typmod) {
        return mismatch(cx,
                        arena_printf(cx->arena,
                                     "child table \"%s\" has different type for column \"%s\"",
                                     table->name, own->name));
    }
    if (own->collation != wanted->collation) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_COLLATION_MISMATCH,
                         "child table \"%s\" has different collation for column \"%s\"",
                         table->name, own->name);
    }
    return STATUS_OK;
}

enum status
partition__require_columns(struct sql_context *cx, const struct table_def *parent,
                           const struct table_def *table)
{
    struct arena *arena = cx->arena;
    const uint16_t *map = partition_column_map(parent, table, arena);
    for (unsigned i = 0; i < parent->column_count; i++) {
        const struct column_def *wanted = &parent->columns[i];
        if (wanted->dropped) {
            continue;
        }
        if (map[i] == COLUMN_ABSENT) {
            return mismatch(
                cx, arena_printf(arena, "child table is missing column \"%s\"", wanted->name));
        }
        const struct column_def *own = &table->columns[map[i]];
        TRY(partition__require_type(cx, wanted, table, own));
        if (wanted->not_null && !own->not_null) {
            return mismatch(
                cx, arena_printf(arena, "column \"%s\" in child table must be marked NOT NULL",
                                 own->name));
        }
    }
    for (unsigned i = 0; i < parent->column_count; i++) {
        TRY(parent->columns[i].dropped ? STATUS_OK
                                       : compare_generated(cx, parent, table, i, map));
    }
    return STATUS_OK;
}

static enum status
check_attachable(struct sql_context *cx, const struct table_def *parent,
                 const struct table_def *table)
{
    if (table->parent.v != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is already a partition", table->name);
    }
    TRY(typed__refuse(cx, table, "attach a typed table as partition"));
    if (table->parent_count > 0 || table->child_count > 0 ||
        references_has_hidden_child(cx, table->id)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot attach inheritance %s as partition",
                         table->parent_count > 0 ? "child" : "parent");
    }
    const struct table_def *root = parent;
    while (root->parent.v != 0) {
        TRY(catalog_table_by_id(cx, root->parent, &root));
    }
    if (root->id.v == table->id.v) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_TABLE,
                  "circular inheritance not allowed");
        diag_detail(cx->diag, "\"%s\" is already a child of \"%s\".", parent->name,
                    table->name);
        return STATUS_INVALID;
    }
    TRY(check_same_persistence(cx, "attach", object_is_temporary(table->id), parent));
    TRY(refuse_other_columns(cx, parent, table));
    TRY(partition__require_columns(cx, parent, table));
    TRY(ddl__check_triggers_attachable(cx, table, true));
    return partition__require_checks(cx, parent, table);
}

enum status
partition__lock_named(struct sql_session *session, const struct ast_relation *name,
                      bool must_own, const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    struct object_id id = {0};
    for (bool moved = true; moved;) {
        TRY(catalog_find_table(cx, name->schema, name->name, table_out));
        TRY(*table_out == NULL ? STATUS_OK : foreign__refuse(cx, *table_out, "partitioning"));
        TRY(must_own ? ddl_find_table(session, name, "ALTER TABLE", table_out)
                     : catalog_get_table(cx, name->schema, name->name, table_out));
        id = (*table_out)->id;
        if (!must_own && (*table_out)->parent.v == 0) {
            return STATUS_OK; /* the caller refuses it */
        }
        TRY(ddl_lock(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(ddl_name_moved(cx, name, id, &moved));
    }
    TRY(must_own ? ddl_find_table(session, name, "ALTER TABLE", table_out)
                 : catalog_table_by_id(cx, id, table_out));
    return ddl__check_unwritten(session, *table_out, "ALTER TABLE");
}

static enum status
attach_table(struct sql_session *session, const struct table_def *parent,
             const struct ast_partition *ast)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    struct partition_bound bound;
    struct object_id id = parent->id;
    TRY(partition__lock_named(session, &ast->table, true, &table));
    TRY(catalog_table_by_id(cx, id, &parent));
    TRY(check_attachable(cx, parent, table));
    TRY(partition__make_bound(cx, parent, table->name, &ast->bound, &bound));
    cx->refilled = id; /* the function of a CHECK must not write before all keys are there */
    enum status status = attach(session, parent, table, &bound);
    cx->refilled.v = 0;
    return status;
}

/* ---- DROP PARTITION ---- */
enum status
partition__refuse_stranger(struct sql_context *cx, const char *name,
                           const struct table_def *parent)
{
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                     "relation \"%s\" is not a partition of relation \"%s\"", name,
                     parent->name);
}

static enum status
drop_partition(struct sql_session *session, const struct table_def *parent, const char *name,
               struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    for (unsigned i = 0; i < parent->partitioning->count; i++) {
        struct ast_relation found = {0};
        TRY(catalog_relation_name(cx, parent->partitioning->partitions[i].table.v,
                                  &found.schema, &found.name));
        if (strcmp(found.name, name) == 0) {
            const struct ast_drop drop = {.object = AST_OBJECT_TABLE, .names = {1, &found}};
            return ddl__drop_relations(session, &drop, sink);
        }
    }
    return partition__refuse_stranger(cx, name, parent);
}

/* ---- ALTER TABLE ---- */
static enum status
check_concurrently(struct sql_session *session, const struct table_def *parent)
{
    struct diag *diag = session_context(session)->diag;
    TRY(session_forbid_block(session, "ALTER TABLE ... DETACH CONCURRENTLY", diag));
    return default_of(parent).v == 0
               ? STATUS_OK
               : diag_fail(
                     diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                     "cannot detach partitions concurrently when a default partition exists");
}

bool
partition__is_command(const struct ast_alter_table *statement)
{
    enum ast_alter_kind kind = statement->commands[0].kind;
    return kind == AST_ALTER_ATTACH || kind == AST_ALTER_DETACH ||
           kind == AST_ALTER_ADD_PARTITION || kind == AST_ALTER_DROP_PARTITION;
}

enum status
partition__run_command(struct sql_session *session, const struct ast_alter_table *statement,
                       const struct table_def *parent, struct object_id altered,
                       struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct ast_alter_command *command = statement->commands;
    bool is_index = altered.v != parent->id.v, attaches = command->kind == AST_ALTER_ATTACH,
         moved;
    if (parent->partitioning == NULL || is_index != (statement->object == AST_OBJECT_INDEX)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "%s \"%s\" is not partitioned", is_index ? "index" : "table",
                         statement->table.name);
    }
    if (is_index) {
        return partition__attach_index(session, altered, &command->partition.table);
    }
    bool concurrently = command->partition.concurrently || command->partition.finalize;
    TRY(command->partition.concurrently ? check_concurrently(session, parent) : STATUS_OK);
    TRY(partition__lock_parent(session, altered,
                               attaches || concurrently ? TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE
                                                        : TABLE_LOCK_ACCESS_EXCLUSIVE,
                               &parent));
    TRY(ddl_name_moved(cx, &statement->table, altered, &moved));
    if (moved) {
        return ddl__alter_table(session, statement, sink);
    }
    TRY(ddl__check_unwritten(session, parent, "ALTER TABLE"));
    TRY(command->partition.concurrently ? check_concurrently(session, parent) : STATUS_OK);
    switch (command->kind) {
    case AST_ALTER_ATTACH:
        return attach_table(session, parent, &command->partition);
    case AST_ALTER_DETACH:
        return partition__detach(session, parent, &command->partition);
    case AST_ALTER_ADD_PARTITION:
        return partition__add(session, altered, &command->partition, 1);
    default:
        return drop_partition(session, parent, command->name, sink);
    }
}
