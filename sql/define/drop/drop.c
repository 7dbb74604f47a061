/* drop.c: DROP TABLE, SEQUENCE, INDEX, and the dispatch of other kinds.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/drop/drop.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/define/collation.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/drop/drop_absent.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/routine/function.h"
#include "sql/define/type/user_type.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"

/* "table "t" does not exist", or a notice with IF EXISTS. */
static enum status
report_missing(struct sql_session *session, const struct ast_drop *statement,
               const struct ast_relation *relation, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const char *what = relation_words_of_object(statement->object)->name;
    uint32_t schema = SCHEMA_PUBLIC; /* any but none */
    if (relation->schema != NULL) {
        TRY(catalog_schema_id(cx, relation->schema, &schema));
    }
    if (schema == 0 && statement->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "schema \"%s\" does not exist, skipping", relation->schema);
        return STATUS_OK;
    }
    if (schema == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                         "schema \"%s\" does not exist", relation->schema);
    }
    if (statement->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "%s \"%s\" does not exist, skipping", what, relation->name);
        return STATUS_OK;
    }
    enum status status = statement->object == AST_OBJECT_INDEX
                             ? diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                         "index \"%s\" does not exist", relation->name)
                             : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                                         "%s \"%s\" does not exist", what, relation->name);
    return status;
}

static enum status
wrong_kind(struct sql_session *session, const char *name, enum ast_object_kind wanted,
           enum relation_kind kind)
{
    struct sql_context *cx = session_context(session);
    const struct relation_words *words = relation_words_of(kind);
    enum status status = relation_check_kind(cx, name, kind, wanted);
    diag_hint(cx->diag, "Use DROP %s to remove %s.", words->keyword, words->with_article);
    return status;
}

static enum status
check_concurrently(struct sql_session *session, const struct ast_drop *statement)
{
    struct diag *diag = session_context(session)->diag;
    TRY(session_forbid_block(session, "DROP INDEX CONCURRENTLY", diag));
    if (statement->names.count == 1 && !statement->cascade) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "DROP INDEX CONCURRENTLY does not support %s",
                     statement->names.count > 1 ? "dropping multiple objects" : "CASCADE");
}

/* Readers keep the index of their snapshot, so CONCURRENTLY needs only an instant without
 * writers. */
static enum status
lock_for_drop(struct sql_session *session, const struct ast_drop *statement,
              struct object_id table)
{
    struct sql_context *cx = session_context(session);
    if (!statement->concurrently) {
        return ddl_lock(session, table, TABLE_LOCK_ACCESS_EXCLUSIVE);
    }
    TRY(ddl_lock(session, table, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    TRY(table_lock_gently(session_txn(session), table, NULL, NULL, cx->diag));
    return session_refresh_latest(session, cx->diag);
}

/* *table_out is the index's table, and stays as it is if IF EXISTS finds no index. */
/* The indexes of one statement may name each other in constants. */
static enum status
forget_named(struct dependents *d, const struct ast_drop *statement)
{
    for (unsigned i = 0; d->count > 0 && i < statement->names.count; i++) {
        const struct ast_relation *name = &statement->names.items[i];
        const struct table_def *table;
        const struct index_def *index;
        TRY(catalog_find_index(session_context(d->session), name->schema, name->name, &table,
                               &index));
        if (index != NULL) {
            dependents__forget_index(d, index->id);
        }
    }
    return STATUS_OK;
}

static enum status
drop_index(struct sql_session *session, const struct ast_drop *statement,
           const struct ast_relation *relation, struct object_id *table_out)
{
    struct sql_sink *sink = session_sink(session);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index;
    TRY(catalog_find_index(cx, relation->schema, relation->name, &table, &index));
    if (index == NULL) {
        TRY(catalog_find_table(cx, relation->schema, relation->name, &table));
        if (table == NULL) {
            return report_missing(session, statement, relation, sink);
        }
        return wrong_kind(session, relation->name, AST_OBJECT_INDEX, table->kind);
    }
    TRY(access_require_drop(cx, ACL_RELATION, index->id.v, table->schema));
    if (statement->concurrently && table->partitioning != NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot drop partitioned index \"%s\" concurrently", index->name);
    }
    TRY(lock_for_drop(session, statement, table->id));
    bool moved;
    TRY(ddl_name_moved(cx, relation, table->id, &moved));
    TRY(catalog_find_index(cx, relation->schema, relation->name, &table, &index));
    if (moved || index == NULL) {
        return drop_index(session, statement, relation, table_out);
    }
    TRY(access_require_drop(cx, ACL_RELATION, index->id.v, table->schema));
    if (table->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", index->name);
    }
    TRY(partition__check_drop_index(cx, index));
    if (index->constraint != CONSTRAINT_NONE) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                  "cannot drop index %s because constraint %s on table %s requires it",
                  index->name, index->constraint_name, table->name);
        diag_hint(cx->diag, "You can drop constraint %s on table %s instead.",
                  index->constraint_name, table->name);
        return STATUS_INVALID;
    }
    struct dependents dependents = {.session = session, .cascade = statement->cascade};
    TRY(dependents__add_index(&dependents, table, index));
    TRY(forget_named(&dependents, statement));
    TRY(dependents__add_attached_keys(&dependents, table, index));
    TRY(dependents__release(&dependents, arena_printf(cx->arena, "index %s", index->name),
                            sink));
    *table_out = table->id;
    return catalog_drop_index(cx, table, index);
}

struct named_index {
    const struct table_def *table;
    const struct index_def *index; /* NULL: there is none */
    bool goes_with_other;
};

/* Makes it the index to which it is attached. */
static enum status
find_parent_index(struct sql_context *cx, struct named_index *one)
{
    const struct object_id parent = one->index->parent;
    one->index = NULL;
    if (parent.v != 0) {
        TRY(catalog_table_by_id(cx, one->table->parent, &one->table));
        for (unsigned i = 0; i < one->table->index_count; i++) {
            if (one->table->indexes[i].id.v == parent.v) {
                one->index = &one->table->indexes[i];
            }
        }
    }
    return STATUS_OK;
}

static bool
has_index(const struct named_index *list, unsigned count, const struct index_def *index)
{
    for (unsigned i = 0; index != NULL && i < count; i++) {
        if (list[i].index != NULL && list[i].index->id.v == index->id.v) {
            return true;
        }
    }
    return false;
}

/* All names are looked up first: an index may be named twice, or go with its parent. */
static enum status
drop_indexes(struct sql_session *session, const struct ast_drop *statement)
{
    struct sql_context *cx = session_context(session);
    const struct ast_relation *names = statement->names.items;
    const unsigned count = statement->names.count;
    struct named_index *all = arena_array(cx->arena, struct named_index, count);
    for (unsigned i = 0; i < count; i++) {
        TRY(catalog_find_index(cx, names[i].schema, names[i].name, &all[i].table,
                               &all[i].index));
        TRY(all[i].index == NULL ? STATUS_OK
                                 : access_require_drop(cx, ACL_RELATION, all[i].index->id.v,
                                                       all[i].table->schema));
    }
    for (unsigned i = 0; i < count; i++) {
        all[i].goes_with_other = has_index(all, i, all[i].index);
        for (struct named_index above = all[i]; above.index != NULL;) {
            TRY(find_parent_index(cx, &above));
            all[i].goes_with_other |= has_index(all, count, above.index);
        }
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(all[i].goes_with_other
                ? STATUS_OK
                : drop_index(session, statement, &names[i], &(struct object_id){0}));
    }
    return STATUS_OK;
}

static enum status
drop_concurrently(struct maintenance *job, const struct ast_drop *statement)
{
    struct sql_session *session = job->session;
    const struct ast_relation *name = &statement->names.items[0];
    struct work work = {.kind = WORK_AWAIT_DROP};
    TRY(check_concurrently(session, statement));
    TRY(maintenance_begin(job, "DROP INDEX CONCURRENTLY",
                          maintenance_name(session_context(session)->arena, name), 1));
    TRY(drop_index(session, statement, name, &work.table));
    if (work.table.v != 0) {
        maintenance_add(job, work);
    }
    TRY(maintenance_commit(job));
    return maintenance_await_nodes(job);
}

/* ---- what holds them ---- */
/* A relation that the default of a column needs, or a foreign key, stays with it, unless the
 * other table goes, too. */
static enum status
release(struct sql_session *session, const struct ast_drop *statement,
        const struct table_def *const *relations, unsigned count, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct dependents dependents = {.session = session, .cascade = statement->cascade};
    dependents.going = arena_array(cx->arena, struct object_id, count + 1);
    dependents.going_count = count;
    const char *name = NULL;
    for (unsigned i = 0; i < count; i++) {
        dependents.going[i] = relations[i]->id;
        name = arena_printf(cx->arena, "%s %s", relation_words_of(relations[i]->kind)->name,
                            dependents__name(cx, relations[i]));
        TRY(dependents__refuse_member(&dependents, relations[i]->id.v, name));
        TRY(dependents__spare_partitions(&dependents, relations[i]));
    }
    for (unsigned i = count; i > 0; i--) { /* in PostgreSQL's order */
        TRY(dependents__add_relation(&dependents, relations[i - 1]));
    }
    TRY(dependents__add_views(&dependents, relations, count));
    return dependents__release(&dependents, count == 1 ? name : NULL, sink);
}

/* ---- tables and sequences ---- */
/* Finds and locks one; *table_out NULL: it is not there, and need not be. */
static enum status
find_relation(struct sql_session *session, const struct ast_drop *statement,
              const struct ast_relation *relation, struct sql_sink *sink,
              const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    *table_out = NULL;
    TRY(catalog_find_table(cx, relation->schema, relation->name, &table));
    if (table != NULL && table->schema == SCHEMA_PG_CATALOG && relation->schema == NULL &&
        search_path_is_alias(relation->name)) {
        return report_missing(session, statement, relation, sink); /* it means a user's own */
    }
    if (table == NULL) {
        const struct index_def *index;
        TRY(catalog_find_index(cx, relation->schema, relation->name, &table, &index));
        return index != NULL
                   ? wrong_kind(session, relation->name, statement->object, RELATION_INDEX)
                   : report_missing(session, statement, relation, sink);
    }
    if (table->kind != relation_words_of_object(statement->object)->kind) {
        return wrong_kind(session, relation->name, statement->object, table->kind);
    }
    if (table->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", table->name);
    }
    TRY(access_require_drop(cx, ACL_RELATION, table->id.v, table->schema));
    struct object_id id = table->id;
    TRY(table->parent.v == 0
            ? STATUS_OK
            : ddl_lock_object(session, table->parent.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(ddl_lock(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    bool moved;
    TRY(ddl_name_moved(cx, relation, id, &moved));
    if (moved) {
        return find_relation(session, statement, relation, sink, table_out);
    }
    TRY(catalog_find_table(cx, relation->schema, relation->name, table_out));
    return *table_out != NULL
               ? access_require_drop(cx, ACL_RELATION, (*table_out)->id.v, (*table_out)->schema)
               : report_missing(session, statement, relation, sink);
}

/* The sequence of an identity column is a part of it. */
static enum status
check_not_identity(struct sql_context *cx, const struct table_def *sequence)
{
    struct object_id owner;
    unsigned no = 0;
    const struct table_def *table;
    TRY(catalog_sequence_owner(cx, sequence->id, &owner, &no));
    if (owner.v == 0) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, owner, &table));
    const struct column_def *column = &table->columns[no - 1];
    if (column->identity_sequence.v != sequence->id.v) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop sequence %s because column %s of table %s requires it",
              sequence->name, column->name, table->name);
    diag_hint(cx->diag, "You can drop column %s of table %s instead.", column->name,
              table->name);
    return STATUS_INVALID;
}

/* All are found before the first one goes: each may need another one. */
enum status
ddl__drop_relations(struct sql_session *session, const struct ast_drop *statement,
                    struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    unsigned count = 0;
    const struct table_def **found =
        arena_array(cx->arena, const struct table_def *, statement->names.count + 1);
    for (unsigned i = 0; i < statement->names.count; i++) {
        const struct table_def *table;
        TRY(find_relation(session, statement, &statement->names.items[i], sink, &table));
        bool again = false; /* named twice, it goes once */
        for (unsigned k = 0; table != NULL && k < count; k++) {
            again |= found[k]->id.v == table->id.v;
        }
        if (table != NULL && !again) {
            found[count++] = table;
        }
    }
    for (unsigned i = 0; i < count; i++) { /* while it waited for a lock, it may have changed */
        TRY(catalog_table_by_id(cx, found[i]->id, &found[i]));
        TRY(ddl__check_idle(session, found[i], "DROP TABLE"));
        if (found[i]->kind == RELATION_SEQUENCE) {
            TRY(check_not_identity(cx, found[i]));
        }
    }
    TRY(release(session, statement, found, count, sink));
    for (unsigned i = 0; i < count; i++) {
        const char *schema, *name; /* NULL: it went with its parent */
        TRY(catalog_relation_name(cx, found[i]->id.v, &schema, &name));
        TRY(name == NULL ? STATUS_OK : catalog_drop_relation(cx, found[i]));
    }
    return STATUS_OK;
}

/* All names are looked up first: an object may be named twice, or go with another. */
static enum status
drop_others(struct sql_session *session, const struct ast_drop *statement,
            struct sql_sink *sink)
{
    const bool is_type = statement->other->form == AST_DROP_TYPE;
    const bool is_collation = statement->other->form == AST_DROP_COLLATION;
    uint32_t *oids =
        arena_array(session_context(session)->arena, uint32_t, statement->names.count);
    for (unsigned i = 0; i < statement->names.count; i++) {
        bool was_cast = false;
        if (is_type) {
            TRY(ddl__claim_type(session, statement, i, &oids[i]));
        } else if (statement->other->form == AST_DROP_CAST) {
            TRY(ddl__drop_cast(session, statement, sink, &was_cast));
        } else if (is_collation) {
            TRY(ddl__claim_collation(session, statement, i, &oids[i]));
        } else if (statement->signatures != NULL) {
            TRY(ddl__claim_function(session, statement, i, &oids[i]));
        }
        TRY(was_cast || oids[i] != 0 ? STATUS_OK
                                     : ddl__drop_absent(session, statement, i, sink));
    }
    const struct drop_list list = {statement->cascade, statement->names.count, oids};
    for (unsigned i = 0; i < statement->names.count; i++) {
        if (oids[i] != 0) {
            TRY((is_type        ? ddl__drop_type
                 : is_collation ? ddl__drop_collation
                                : ddl__drop_function)(session, oids[i], &list, sink));
        }
    }
    return STATUS_OK;
}

enum status
statement_drop(struct sql_session *session, struct run *run, struct sql_sink *sink,
               struct sql_result *result)
{
    UNUSED(result);
    const struct ast_drop *statement = &run->compiled->ast->drop;
    txn_grant_reserve(session_context(session)->txn);
    if (statement->object == AST_OBJECT_OTHER) {
        return drop_others(session, statement, sink);
    }
    if (statement->object == AST_OBJECT_SCHEMA) {
        return ddl_drop_schemas(session, statement, sink);
    }
    if (statement->object != AST_OBJECT_INDEX) {
        return ddl__drop_relations(session, statement, sink);
    }
    if (statement->concurrently) {
        struct maintenance job = {.session = session};
        return maintenance_end(&job, drop_concurrently(&job, statement));
    }
    return drop_indexes(session, statement);
}
