/* engine.c: what sessions share, and the cluster's first transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/engine.h"
#include "base/env.h"
#include "base/lock.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/stored.h"
#include "sql/bind/stored_index.h"
#include "sql/bind/stored_rule.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/change.h"
#include "sql/cursor/cursor.h"
#include "sql/define/define.h"
#include "sql/exec/key_text.h"
#include "sql/plpgsql/as_steps.h"
#include "sql/session/commit.h"
#include "sql/session/maintenance/analyze_due.h"
#include "sql/session/notify/commit_messages.h"
#include "sql/session/plan_shelf.h"
#include "sql/session/prepared_view.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/settings/extension_list.h"
#include "sql/types/identifier.h"
#include "sql/types/zone.h"

#include <stdio.h>
#include <stdlib.h>

#define PG_CLASS_ID 1259 /* builtin.def */

#define ZONE_DIRECTORY "/usr/share/zoneinfo" /* of Debian's tzdata */

static enum status
settings_rows(struct sql_context *cx, struct view_rows *rows)
{
    bool reads_all;
    TRY(session__reads_all_settings(cx, &reads_all));
    settings_view(session__current_settings(cx->session), reads_all, rows);
    return settings_view_of_extensions(cx, session__current_settings(cx->session), rows);
}

enum status
sql_engine_open(const struct sql_options *options, struct sql_engine **engine_out,
                struct diag *diag)
{
    *engine_out = NULL;
    struct sql_engine *engine = calloc(1, sizeof(*engine));
    if (engine == NULL) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
    }
    engine->options = *options;
    catalog_watch_definitions(options->store);
    enum status status =
        catalogs_open(options->host, options->host_arg, &engine->catalogs, diag);
    if (status != STATUS_OK) {
        free(engine);
        return status;
    }
    catalogs_set_settings(engine->catalogs, settings_rows);
    catalogs_set_cursors(engine->catalogs, cursors_list);
    catalogs_set_prepared_statements(engine->catalogs, prepared_view_rows);
    catalogs_set_expressions(engine->catalogs, stored_show);
    catalogs_set_index_keys(engine->catalogs, stored_show_index_key);
    catalogs_set_partitions(engine->catalogs, stored_show_partition);
    catalogs_set_rules(engine->catalogs, stored_rule_show);
    catalogs_set_keys(engine->catalogs, index_key_text);
    catalogs_set_views(engine->catalogs, stored_show_view, bind_view_changes);
    engine->accounting = accounting_new(options->env->clock, options->origin);
    engine->plan_shelf = plan_shelf_new();
    engine->zones = zones_open(vfs_system(), ZONE_DIRECTORY);
    mutex_init(&engine->sessions_mu, LOCK_RANK_SESSIONS);
    list_init(&engine->sessions);
    list_init(&engine->left);
    advisory_locks_init(&engine->advisory, options->env->seed ^ hash_word(options->origin) ^
                                               (uint64_t)clock_wall_us(options->env->clock));
    channels_init(&engine->channels, (struct csn){store_visible_csn(options->store)});
    store_set_receiver(options->store, commit_messages_receive, engine);
    *engine_out = engine;
    return STATUS_OK;
}

void
sql_engine_close(struct sql_engine *engine)
{
    if (engine == NULL) {
        return;
    }
    ASSERT(list_empty(&engine->sessions));
    LIST_EACH(it, &engine->left)
    {
        commit_delete(LIST_ITEM(it, struct pending_commit, link));
    }
    plan_shelf_delete(engine->plan_shelf);
    catalogs_close(engine->catalogs);
    zones_close(engine->zones);
    accounting_delete(engine->accounting);
    advisory_locks_deinit(&engine->advisory);
    store_set_receiver(engine->options.store, NULL, NULL);
    channels_deinit(&engine->channels);
    mutex_deinit(&engine->sessions_mu);
    free(engine);
}

const struct sql_options *
engine_options(const struct sql_engine *engine)
{
    return &engine->options;
}

struct catalogs *
engine_catalogs(const struct sql_engine *engine)
{
    return engine->catalogs;
}

struct accounting *
sql_engine_accounting(struct sql_engine *engine)
{
    return engine->accounting;
}

bool
sql_engine_ready(struct sql_engine *engine)
{
    if (atomic_load_explicit(&engine->ready, memory_order_acquire)) {
        return true;
    }
    if (store_is_under_repair(engine->options.store)) {
        return false;
    }
    /* The bootstrap makes all catalogs in one transaction: one of them tells for all. */
    struct object_size size;
    struct diag ignored;
    diag_clear(&ignored);
    struct object_id pg_class = {PG_CLASS_ID};
    bool ready = store_catalog_csn(engine->options.store) != 0 &&
                 object_size(engine->options.store, pg_class, &size, &ignored) == STATUS_OK;
    if (ready) {
        atomic_store_explicit(&engine->ready, true, memory_order_release);
    }
    return ready;
}

static void
wake_waiter(void *arg)
{
    waiter_wake(arg);
}

/* Submits and waits on this thread; the only commit of sql that does. Takes txn. */
static enum status
commit_and_wait(struct sql_engine *engine, struct txn *txn, struct waiter *waiter,
                struct diag *diag)
{
    struct pending_commit *commit = commit_new();
    waiter_arm(waiter);
    enum status status = commit_start(commit, engine, txn, wake_waiter, waiter, diag);
    if (status != STATUS_OK) {
        commit_delete(commit);
        txn_abort(txn);
        return status;
    }
    struct csn csn;
    enum commit_fate fate;
    while ((fate = commit_fate(commit, &csn)) == COMMIT_PENDING) {
        if (waiter_wait(waiter, WAIT_FOREVER) != STATUS_OK) {
            waiter_reset_cancel(waiter); /* the log alone decides now */
        }
    }
    if (commit_finish(commit, engine)) {
        commit_delete(commit);
    }
    return fate == COMMIT_COMMITTED
               ? STATUS_OK
               : diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                           "the transaction was not committed: the primary changed");
}

enum status
sql_engine_commit_empty(struct sql_engine *engine, struct waiter *waiter, struct diag *diag)
{
    struct txn *txn = NULL;
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED, .waiter = waiter};
    TRY(txn_begin(engine->options.store, &options, &txn, diag));
    enum status status = txn_write_nothing(txn, diag);
    if (status != STATUS_OK) {
        txn_abort(txn);
        return status;
    }
    return commit_and_wait(engine, txn, waiter, diag);
}

/* A transaction and a catalog without a session. The caller ends the one and lets the other
 * go. */
static enum status
open_context(struct sql_engine *engine, struct waiter *waiter, struct arena *arena,
             struct sql_context *cx_out, struct diag *diag)
{
    struct txn *txn = NULL;
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED, .waiter = waiter};
    TRY(txn_begin(engine->options.store, &options, &txn, diag));
    txn_take_snapshot(txn);
    *cx_out = (struct sql_context){
        .engine = engine,
        .store = engine->options.store,
        .host = engine->options.host,
        .host_arg = engine->options.host_arg,
        .catalog = catalogs_private(engine->catalogs, NULL),
        .txn = txn,
        .arena = arena,
        .diag = diag,
        .database = DATABASE_POSTGRES_NAME,
        .database_id = DATABASE_POSTGRES_OID,
    };
    return STATUS_OK;
}

enum status
sql_engine_tablespaces(struct sql_engine *engine, struct waiter *waiter, struct arena *arena,
                       struct tablespace_list *list_out, struct diag *diag)
{
    struct sql_context cx;
    TRY(open_context(engine, waiter, arena, &cx, diag));
    enum status status = catalog_tablespaces(&cx, list_out);
    catalog_unref(cx.catalog);
    txn_abort(cx.txn);
    return status;
}

enum status
sql_engine_databases(struct sql_engine *engine, struct waiter *waiter, struct arena *arena,
                     struct database_list *list_out, struct diag *diag)
{
    struct sql_context cx;
    TRY(open_context(engine, waiter, arena, &cx, diag));
    enum status status = catalog_used_databases(&cx, list_out);
    catalog_unref(cx.catalog);
    txn_abort(cx.txn);
    return status;
}

/* A catalog table is vacuumed for all databases, and that is counted to `postgres`. The tally
 * of a temporary one has its owner from its session. */
void
sql_engine_note_vacuum(struct sql_engine *engine, struct waiter *waiter, struct object_id table,
                       bool is_automatic)
{
    struct arena arena;
    struct sql_context cx;
    struct diag diag = {0};
    uint32_t database = DATABASE_ALL;
    arena_init(&arena);
    if (sql_engine_ready(engine) &&
        open_context(engine, waiter, &arena, &cx, &diag) == STATUS_OK) {
        STATUS_IGNORED(catalog_database_of_relation(&cx, table, &database));
        catalog_unref(cx.catalog);
        txn_abort(cx.txn);
    }
    arena_deinit(&arena);
    accounting_note_vacuum(engine->accounting,
                           database != DATABASE_ALL ? database : DATABASE_POSTGRES_OID, table,
                           is_automatic);
}

/* One that is newer than all of the list may have been made since. */
static bool
is_dropped(void *arg, uint32_t database)
{
    const struct database_list *list = arg;
    unsigned no = 0;
    while (no < list->count && list->items[no].id < database) {
        no++;
    }
    return no < list->count && list->items[no].id != database;
}

void
sql_engine_forget_dropped(struct sql_engine *engine, struct waiter *waiter)
{
    struct arena arena;
    struct sql_context cx;
    struct database_list list;
    struct diag diag = {0};
    arena_init(&arena);
    if (sql_engine_ready(engine) &&
        open_context(engine, waiter, &arena, &cx, &diag) == STATUS_OK) {
        if (catalog_databases(&cx, &list) == STATUS_OK) {
            accounting_forget_databases(engine->accounting, is_dropped, &list);
        }
        catalog_unref(cx.catalog);
        txn_abort(cx.txn);
    }
    arena_deinit(&arena);
}

enum status
sql_engine_node_keys(struct sql_engine *engine, struct waiter *waiter, struct arena *arena,
                     struct node_key **rows_out, struct diag *diag)
{
    struct sql_context cx;
    *rows_out = NULL;
    TRY(open_context(engine, waiter, arena, &cx, diag));
    enum status status = catalog_node_keys(&cx, rows_out);
    catalog_unref(cx.catalog);
    txn_abort(cx.txn);
    return status;
}

enum status
sql_engine_put_node_keys(struct sql_engine *engine, const struct node_key_change *change,
                         const struct node_key *rows, struct diag *diag)
{
    struct waiter *waiter = change->session->waiter;
    struct arena arena;
    struct sql_context cx;
    arena_init(&arena); /* it takes no memory before its first use */
    TRY(open_context(engine, waiter, &arena, &cx, diag));
    txn_grant_reserve(cx.txn);
    enum status status = catalog_put_node_keys(&cx, rows, NULL);
    if (status == STATUS_OK) { /* RESET ALL has more to commit */
        status = commit_messages_add_receipt(
            change->session, cx.txn, change->name == NULL ? NULL : "ALTER SYSTEM", diag);
    }
    catalog_unref(cx.catalog);
    arena_deinit(&arena);
    if (status != STATUS_OK) {
        txn_abort(cx.txn);
        return status;
    }
    return commit_and_wait(engine, cx.txn, waiter, diag);
}

/* Enters the database of a table, and names it. *table_out NULL: either has been dropped. */
static enum status
enter_table(struct sql_context *cx, struct object_id id, char database_out[DIAG_NAME_MAX],
            const struct table_def **table_out)
{
    struct database database;
    *table_out = NULL;
    TRY(catalog_database_of_relation(cx, id, &cx->database_id));
    TRY(catalog_database_by_id(cx, cx->database_id, &database));
    if (database.id == 0) {
        return STATUS_OK;
    }
    snprintf(database_out, DIAG_NAME_MAX, "%s", database.name);
    return catalog_find_table_by_id(cx, id, table_out);
}

static enum status
table_to_analyze(struct sql_context *cx, const struct table_changes *changes,
                 struct table_name *name_out)
{
    const struct table_def *table;
    bool is_due = false;
    TRY(enter_table(cx, changes->table, name_out->database, &table));
    TRY(table != NULL ? analyze_is_due(cx, table, changes, &is_due) : STATUS_OK);
    if (is_due) {
        identifier_quote(slice_from_text(table->schema_name), &name_out->text);
        buf_append_text(&name_out->text, ".");
        identifier_quote(slice_from_text(table->name), &name_out->text);
        buf_u8(&name_out->text, 0);
    }
    return STATUS_OK;
}

enum status
sql_engine_table_to_analyze(struct sql_engine *engine, struct waiter *waiter,
                            const struct table_changes *changes, struct table_name *name_out,
                            struct diag *diag)
{
    struct arena arena;
    struct sql_context cx;
    if (changes->table.v < CATALOG_OBJECT_ID_END || object_is_temporary(changes->table)) {
        return STATUS_OK;
    }
    arena_init(&arena);
    TRY(open_context(engine, waiter, &arena, &cx, diag));
    enum status status = table_to_analyze(&cx, changes, name_out);
    catalog_unref(cx.catalog);
    txn_abort(cx.txn);
    arena_deinit(&arena);
    return status;
}

static enum status
examine_index(struct sql_context *cx, struct computed_index *computed,
              struct index_name *name_out)
{
    const struct table_def *table;
    TRY(enter_table(cx, computed->table, name_out->database, &table));
    for (unsigned i = 0; table != NULL && i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        struct index_exprs exprs;
        if (index->id.v != computed->index.v) {
            continue;
        }
        if (computed->staleness == STALE_NOT) {
            TRY(stored_bind_index(cx, table, index, &exprs));
            computed->staleness = stored_index_staleness(cx, table, index, &exprs);
            if (computed->staleness == STALE_OUTDATED) { /* unless a rebuild gives the same */
                struct sql_context of_owner;
                TRY(ddl_index_context(cx, table, index->parent.v != 0, &of_owner));
                computed->staleness = stored_index_staleness(&of_owner, table, index, &exprs);
            }
            name_out->calls_user_function = index_exprs_may_outdate(cx, &exprs);
        }
        identifier_quote(slice_from_text(table->schema_name), &name_out->text);
        buf_append_text(&name_out->text, ".");
        identifier_quote(slice_from_text(index->name), &name_out->text);
        return STATUS_OK;
    }
    return STATUS_NOT_FOUND;
}

enum status
sql_engine_examine_index(struct sql_engine *engine, struct waiter *waiter,
                         struct computed_index *index_io, struct index_name *name_out,
                         struct diag *diag)
{
    struct arena arena;
    struct sql_context cx;
    arena_init(&arena);
    TRY(open_context(engine, waiter, &arena, &cx, diag));
    const struct text_style style = {.zones = zones_open_own(engine->zones)};
    cx.style = &style;
    cx.catalog_hooks = catalog_func_hooks();
    cx.as_steps = plpgsql_as_steps;
    cx.evaluate = expr_evaluate;
    enum status status = examine_index(&cx, index_io, name_out);
    zones_close(style.zones);
    catalog_unref(cx.catalog);
    txn_abort(cx.txn);
    arena_deinit(&arena);
    return status;
}

enum status
sql_engine_bootstrap(struct sql_engine *engine, struct waiter *waiter, struct diag *diag)
{
    bool exist = sql_engine_ready(engine);
    struct arena arena;
    struct sql_context cx;
    arena_init(&arena); /* it takes no memory before its first use */
    TRY(open_context(engine, waiter, &arena, &cx, diag));
    struct txn *txn = cx.txn;
    unsigned changed = 1;
    enum status status = exist ? catalog_upgrade(&cx, &changed) : catalog_bootstrap(&cx);
    catalog_unref(cx.catalog);
    arena_deinit(&arena);
    if (status != STATUS_OK) {
        diag_while(diag, exist ? "bringing the catalogs up to date" : "creating the catalogs");
    }
    if (status != STATUS_OK || changed == 0) {
        txn_abort(txn);
        return status;
    }
    return commit_and_wait(engine, txn, waiter, diag);
}
