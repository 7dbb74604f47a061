/* partition_detach.c: DETACH PARTITION. With CONCURRENTLY it is two transactions:
 *
 *   attached --begin_detach()--> detaching --finish_detach()--> a table of its own
 *
 * Between the two it waits for the transactions that use the parent. Snapshots that show the
 * first commit do not read the partition (partition_is_read()). A cancel or a failover leaves
 * it detaching, and FINALIZE does the second half. Changes of the parent pass it by meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "sql/define/common.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"
#include "storage/page/pages_versions.h"

enum status
partition__hint_finalize(struct sql_context *cx)
{
    diag_hint(cx->diag, "Use ALTER TABLE ... DETACH PARTITION ... FINALIZE to complete the "
                        "pending detach operation.");
    return STATUS_INVALID;
}

/* A writer of a referenced table checks an inherited foreign key through the parent, perhaps
 * only at its commit. It would miss the rows of a partition that was detached meanwhile. */
static bool
is_inherited_key(const struct constraint_def *constraint)
{
    return constraint->kind == CONSTRAINT_FOREIGN && constraint->is_inherited;
}

/* Inherited foreign keys become the table's own, with derived keys of their own. */
static enum status
detach(struct sql_session *session, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    txn_grant_reserve(cx->txn); /* a partition that keys refer to cannot be dropped before */
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(partition__release_keys(session, table));
    TRY(catalog_detach_partition(cx, table));
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        TRY(one->parent.v != 0 ? catalog_drop_trigger(cx, one->id) : STATUS_OK);
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *key = &table->constraints[i];
        if (is_inherited_key(key)) {
            TRY(partition__check_key_idle(session, key));
            TRY(partition__derive_keys(session, key->referenced));
        }
    }
    return STATUS_OK;
}

static enum status
detach_table(struct sql_session *session, struct object_id id, const struct ast_relation *name)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *parent;
    TRY(partition__lock_named(session, name, false, &table));
    TRY(catalog_table_by_id(cx, id, &parent));
    if (table->parent.v != id.v) {
        return partition__refuse_stranger(cx, table->name, parent);
    }
    if (table_is_detaching(table)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "cannot detach partition \"%s\"", table->name);
        diag_detail(
            cx->diag,
            "The partition is being detached concurrently or has an unfinished detach.");
        return partition__hint_finalize(cx);
    }
    struct object_id detached = table->id;
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (is_inherited_key(&table->constraints[i])) {
            TRY(ddl_lock(session, table->constraints[i].referenced,
                         TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
            TRY(catalog_table_by_id(cx, detached, &table));
        }
    }
    return detach(session, detached);
}

/* ---- the parent changes before the detach is complete ---- */
/* Takes the steps of finish_detach() that need the parent's definition as it still is. */
static enum status
part(struct sql_session *session, const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *key = &table->constraints[i];
        if (is_inherited_key(key)) {
            TRY(ddl_lock(session, key->referenced, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
            TRY(partition__check_key_idle(session, key));
            TRY(catalog_set_constraint_parent(cx, key->id, NULL));
            TRY(partition__derive_keys(session, key->referenced));
        }
    }
    TRY(catalog_table_by_id(cx, table->id, &table));
    return catalog_set_parted(cx, table);
}

static enum status
leave_behind(struct sql_session *session, struct object_id id, bool parts)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, id, &table));
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *check = &table->constraints[i];
        TRY(check->kind == CONSTRAINT_CHECK && check->is_inherited
                ? catalog_set_constraint_parent(cx, check->id, NULL)
                : STATUS_OK);
    }
    return parts && !table_is_parted(table) ? part(session, table) : STATUS_OK;
}

enum status
partition__leave_detaching(struct sql_session *session, const struct table_def *table,
                           bool parts)
{
    struct partition_tree tree;
    TRY(catalog_staying_tree(session_context(session), table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        const struct partitioning *p = tree.tables[i]->partitioning;
        for (unsigned k = 0; p != NULL && k < p->count; k++) {
            TRY(p->partitions[k].is_detaching
                    ? leave_behind(session, p->partitions[k].table, parts)
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}

/* ---- locks that nobody waits long behind ---- */
static bool
holds(const struct sql_context *cx, struct gentle_lock lock)
{
    return table_lock_held(cx->txn, lock.table, lock.mode) ||
           table_lock_held(cx->txn, lock.table, TABLE_LOCK_ACCESS_EXCLUSIVE);
}

/* Appends a struct gentle_lock for each table of a tree that is not locked so yet. */
static enum status
list_locks(struct sql_context *cx, struct gentle_lock top, struct buf *locks)
{
    const struct table_def *table;
    struct partition_tree tree;
    TRY(catalog_table_by_id(cx, top.table, &table));
    TRY(catalog_partition_tree(cx, table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        const struct gentle_lock lock = {tree.tables[i]->id, top.mode};
        if (!holds(cx, lock)) {
            buf_append(locks, &lock, sizeof(lock));
        }
    }
    return STATUS_OK;
}

/* The tables that get the CHECK, and those whose writers could make a row refer to them. */
static enum status
list_marked(struct sql_context *cx, const struct table_def *table, struct buf *locks)
{
    TRY(list_locks(cx, (struct gentle_lock){table->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE},
                   locks));
    for (unsigned i = 0; i < table->reference_count; i++) {
        const struct constraint_def *key = &table->references[i];
        const struct gentle_lock referring = {key->table, TABLE_LOCK_SHARE};
        TRY(key->derived_from.v != 0 ? list_locks(cx, referring, locks) : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
list_referenced(struct sql_context *cx, const struct table_def *table, struct buf *locks)
{
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *key = &table->constraints[i];
        const struct gentle_lock referenced = {key->referenced, TABLE_LOCK_SHARE};
        TRY(is_inherited_key(key) ? list_locks(cx, referenced, locks) : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
list_users(struct sql_context *cx, const struct table_def *table, struct buf *locks)
{
    TRY(list_locks(cx, (struct gentle_lock){table->id, TABLE_LOCK_ACCESS_EXCLUSIVE}, locks));
    return list_referenced(cx, table, locks);
}

/* A running statement keeps its partitions, so an instant without writers is enough. The lock
 * also awaits readers in REPEATABLE READ, whose next statement would miss rows. FOR
 * UPDATE and its kin count as writers: they follow a row to its newest version, which may have
 * been written when the table was no partition any more. */
static enum status
list_writers(struct sql_context *cx, const struct table_def *table, struct buf *locks)
{
    const struct gentle_lock of_parent = {table->parent, TABLE_LOCK_EXCLUSIVE};
    if (!holds(cx, of_parent)) {
        buf_append(locks, &of_parent, sizeof(of_parent));
    }
    TRY(list_locks(cx, (struct gentle_lock){table->id, TABLE_LOCK_EXCLUSIVE}, locks));
    return list_referenced(cx, table, locks);
}

/* Partitions may be added while it waits, so it goes on until `list` finds no lock missing. */
static enum status
lock_gently(struct sql_session *session, const struct table_def *table,
            enum status (*list)(struct sql_context *, const struct table_def *, struct buf *))
{
    struct sql_context *cx = session_context(session);
    struct buf locks = BUF_EMPTY;
    enum status status;
    while ((status = list(cx, table, &locks)) == STATUS_OK && locks.size > 0) {
        status = tables_lock_gently(cx->txn, (void *)locks.data,
                                    locks.size / sizeof(struct gentle_lock), cx->diag);
        status = status == STATUS_OK ? session_refresh_latest(session, cx->diag) : status;
        if (status != STATUS_OK) {
            break;
        }
        buf_clear(&locks);
    }
    buf_deinit(&locks);
    return status;
}

/* ---- CONCURRENTLY, FINALIZE ---- */
static enum status
find_partition(struct sql_session *session, const struct table_def *parent,
               const struct ast_relation *name, const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    struct object_id locked = {0};
    TRY(catalog_get_table(cx, name->schema, name->name, &table));
    while (table->parent.v == parent->id.v && table->id.v != locked.v) { /* the name may move */
        locked = table->id;
        TRY(ddl_lock(session, locked, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
        TRY(catalog_get_table(cx, name->schema, name->name, &table));
    }
    *table_out = table;
    return table->parent.v != parent->id.v
               ? partition__refuse_stranger(cx, table->name, parent)
               : ddl__check_unwritten(session, table, "ALTER TABLE");
}

static enum status
refuse_second(struct sql_context *cx, const struct table_def *parent)
{
    const struct partitioning *p = parent->partitioning;
    for (unsigned i = 0; i < p->count; i++) {
        const char *schema, *name;
        if (p->partitions[i].is_detaching) {
            TRY(catalog_relation_name(cx, p->partitions[i].table.v, &schema, &name));
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                      "partition \"%s\" already pending detach in partitioned table \"%s.%s\"",
                      name, parent->schema_name, parent->name);
            return partition__hint_finalize(cx);
        }
    }
    return STATUS_OK;
}

/* Writers that come after the commit do not find their keys in the partition. The CHECK says
 * what the bound says, so those that do not know it yet need no lock. */
static enum status
begin_detach(struct sql_session *session, const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    struct maintenance m = {.session = session};
    txn_grant_reserve(cx->txn);
    TRY(lock_gently(session, table, list_marked));
    for (unsigned i = 0; i < table->reference_count; i++) {
        const struct constraint_def *key = &table->references[i];
        TRY(key->derived_from.v != 0 ? ddl__check_unreferenced(session, key) : STATUS_OK);
    }
    TRY(catalog_table_by_id(cx, table->id, &table));
    TRY(partition__keep_bound(session, table));
    TRY(catalog_table_by_id(cx, table->id, &table));
    TRY(catalog_begin_detach(cx, table));
    TRY(maintenance_forbid_rerun(session));
    return maintenance_end(&m, maintenance_commit(&m));
}

static enum status
finish_detach(struct sql_session *session, const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    if (!table_is_detaching(table)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "cannot complete detaching partition \"%s\"", table->name);
        diag_detail(cx->diag, "There's no pending concurrent detach.");
        return STATUS_INVALID;
    }
    TRY(lock_gently(session, table, list_users));
    return detach(session, table->id);
}

/* An older snapshot may show rows that refer to the partition. */
static enum status
await_users(struct sql_context *cx, const struct table_def *parent)
{
    TRY(table_await_users(cx->txn, parent->id, false, cx->diag));
    for (unsigned i = 0; i < parent->reference_count; i++) {
        TRY(table_await_users(cx->txn, parent->references[i].table, false, cx->diag));
    }
    return STATUS_OK;
}

/* No lock was held since `before` was read. */
static enum status
lock_again(struct sql_session *session, const struct table_def *before, const char *kind,
           const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    TRY(ddl__lock_alone(session, before->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    TRY(catalog_find_table_by_id(cx, before->id, table_out));
    return *table_out != NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "%s \"%s\" was removed concurrently", kind, before->name);
}

static enum status
detach_in_two_commits(struct sql_session *session, const struct table_def *parent,
                      const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    TRY(refuse_second(cx, parent));
    TRY(begin_detach(session, table));
    TRY(await_users(cx, parent));
    TRY(session_snapshot(session, cx->diag));
    TRY(lock_again(session, parent, "partitioned table", &parent));
    TRY(partition__lock_parent(session, parent->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE,
                               &parent));
    TRY(lock_again(session, table, "partition", &table));
    return table->parent.v != parent->id.v ? partition__refuse_stranger(cx, table->name, parent)
                                           : finish_detach(session, table);
}

enum status
partition__detach(struct sql_session *session, const struct table_def *parent,
                  const struct ast_partition *command)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    if (!command->concurrently && !command->finalize) {
        return detach_table(session, parent->id, &command->table);
    }
    TRY(find_partition(session, parent, &command->table, &table));
    if (command->finalize) { /* other levels read the newest partitions at each statement */
        TRY(table_is_detaching(table) ? table_await_users(cx->txn, parent->id, true, cx->diag)
                                      : STATUS_OK);
        return finish_detach(session, table);
    }
    if (pages_versions(store_pages(cx->store)).cluster >= PARTITION_MARKS_SINCE) {
        return detach_in_two_commits(session, parent, table);
    }
    TRY(lock_gently(session, table, list_writers));
    return detach(session, table->id);
}
