/* catalogs.c: generations of definitions, and look-ups along the search path.
 *
 * A shared generation belongs to one catalog CSN C. Sessions put into it what they read with a
 * snapshot that shows the catalogs of C and no other (the session makes sure), so that one
 * entry is right for all. Definitions are read without the mutex: reading may wait for a page.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/memory.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/facts.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/cache/replaced_rows.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/host.h"
#include "sql/types/postgres_names.h"
#include "storage/store.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

#define FIRST_BUCKETS 16U

enum status
catalogs_open(const struct sql_host *host, void *host_arg, struct catalogs **catalogs_out,
              struct diag *diag)
{
    *catalogs_out = NULL;
    struct catalogs *catalogs = calloc(1, sizeof(*catalogs));
    if (catalogs == NULL) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
    }
    arena_init(&catalogs->arena);
    arena_init(&catalogs->types.arena);
    list_init(&catalogs->referring);
    mutex_init(&catalogs->mu, LOCK_RANK_LEAF);
    atomic_init(&catalogs->next_version, 1);
    catalogs->mentions = mentions_new();
    catalog__build_builtins(catalogs, host, host_arg);
    *catalogs_out = catalogs;
    return STATUS_OK;
}

void
catalogs_set_settings(struct catalogs *catalogs, catalog_settings_fn settings)
{
    catalogs->settings = settings;
}

void
catalogs_set_cursors(struct catalogs *catalogs, catalog_settings_fn cursors)
{
    catalogs->cursors = cursors;
}

void
catalogs_set_prepared_statements(struct catalogs *catalogs, catalog_settings_fn statements)
{
    catalogs->prepared_statements = statements;
}

void
catalogs_set_keys(struct catalogs *catalogs, catalog_key_fn show)
{
    catalogs->show_key = show;
}

void
catalogs_set_index_keys(struct catalogs *catalogs, catalog_index_key_fn show)
{
    catalogs->show_index_key = show;
}

void
catalogs_set_expressions(struct catalogs *catalogs, catalog_expression_fn show)
{
    catalogs->show_expression = show;
}

void
catalogs_set_views(struct catalogs *catalogs, catalog_view_fn show,
                   catalog_updatable_fn is_updatable)
{
    catalogs->view_is_updatable = is_updatable;
    catalogs->show_view = show;
}

static void
release_current(struct catalog *list)
{
    while (list != NULL) {
        struct catalog *next = list->next_current;
        catalog_unref(list);
        list = next;
    }
}

void
catalogs_close(struct catalogs *catalogs)
{
    if (catalogs == NULL) {
        return;
    }
    release_current(catalogs->current);
    mentions_free(catalogs->mentions);
    mutex_deinit(&catalogs->mu);
    arena_deinit(&catalogs->arena);
    arena_deinit(&catalogs->types.arena);
    free(catalogs);
}

static void
make_buckets(struct catalog *catalog, size_t count)
{
    catalog->bucket_count = count;
    catalog->by_name = memory_zalloc_anyway(2 * count * sizeof(struct cached_table *));
    catalog->by_id = catalog->by_name + count;
}

static struct catalog *
catalog_new(struct catalogs *catalogs)
{
    struct catalog *catalog = memory_zalloc_anyway(sizeof(*catalog));
    catalog->catalogs = catalogs;
    atomic_init(&catalog->reference_count, 1);
    catalog->version = atomic_fetch_add(&catalogs->next_version, 1);
    mutex_init(&catalog->mu, LOCK_RANK_CATALOG);
    make_buckets(catalog, FIRST_BUCKETS);
    return catalog;
}

struct catalog *
catalogs_at(struct catalogs *catalogs, uint32_t database, struct csn csn)
{
    struct catalog *replaced = NULL;
    mutex_lock(&catalogs->mu);
    if (catalogs->current != NULL && catalogs->current->csn.v < csn.v) {
        replaced = catalogs->current;
        catalogs->current = NULL;
    }
    /* A session that looked earlier must not bring an older generation back. */
    bool is_current = catalogs->current == NULL || catalogs->current->csn.v == csn.v;
    struct catalog *catalog = is_current ? catalogs->current : NULL;
    while (catalog != NULL && catalog->database != database) {
        catalog = catalog->next_current;
    }
    if (catalog == NULL) {
        catalog = catalog_new(catalogs);
        catalog->csn = csn;
        catalog->database = database;
        if (is_current) {
            catalog->next_current = catalogs->current;
            catalogs->current = catalog_ref(catalog);
        }
    } else {
        catalog_ref(catalog);
    }
    mutex_unlock(&catalogs->mu);
    release_current(replaced);
    return catalog;
}

struct catalog *
catalogs_private(struct catalogs *catalogs, struct catalog *previous)
{
    struct catalog *catalog = catalog_new(catalogs);
    catalog->is_private = true;
    catalog->previous = previous;
    catalog->has_changes = previous != NULL;
    catalog->ahead_csn = previous != NULL ? previous->ahead_csn : (struct csn){0};
    return catalog;
}

struct catalog *
catalogs_ahead(struct catalogs *catalogs, struct catalog *previous, struct csn csn)
{
    struct catalog *catalog = catalogs_private(catalogs, previous);
    catalog->ahead_csn = csn;
    return catalog;
}

struct catalog *
catalogs_present(struct catalogs *catalogs, const struct txn *txn, bool has_own_changes,
                 const struct long_default *long_defaults)
{
    const struct snapshot now = txn_newest_snapshot(txn);
    struct catalog *catalog = catalogs_ahead(catalogs, NULL, now.csn);
    catalog->ahead_command = now.command;
    catalog->is_present = true;
    catalog->has_own_present = catalog->shows_types = catalog->is_heard = has_own_changes;
    catalog->long_defaults = long_defaults;
    return catalog;
}

void
catalog_show_types(struct catalog *present)
{
    if (!present->shows_types) {
        present->shows_types = true;
        memset(present->renewed, 0, sizeof(present->renewed));
    }
}

void
catalog_hear(struct catalog *present)
{
    catalog_show_types(present);
    present->is_heard = true;
}

bool
catalog_is_heard(const struct catalog *present)
{
    return present->is_heard;
}

bool
catalog_is_own_present(const struct catalog *catalog)
{
    return catalog != NULL && catalog->has_own_present;
}

struct csn
catalog_ahead_csn(const struct catalog *catalog)
{
    return catalog->ahead_csn;
}

struct csn
catalog_seen_csn(const struct sql_context *cx)
{
    return (struct csn){MAX(cx->catalog->ahead_csn.v, txn_snapshot_csn(cx->txn).v)};
}

bool
catalog_has_changes(const struct catalog *catalog)
{
    return catalog->has_changes;
}

struct sql_context
catalog__behind(const struct sql_context *cx)
{
    struct catalog *ahead = cx->catalog;
    if (ahead->behind == NULL) {
        ahead->behind = catalogs_private(ahead->catalogs, NULL);
    }
    struct sql_context behind = *cx;
    behind.catalog = ahead->behind;
    return behind;
}

bool
catalog__keeps_names(const struct sql_context *cx)
{
    return catalog__keeps_tables(cx) && txn_isolation(cx->txn) != ISOLATION_READ_COMMITTED;
}

bool
catalog__keeps_tables(const struct sql_context *cx)
{
    if (cx->catalog->ahead_csn.v == 0 || cx->catalog->has_own_present ||
        txn_looks_at_newest(cx->txn)) {
        return false;
    }
    return cx->host != NULL && cx->host->is_primary != NULL &&
           !cx->host->is_primary(cx->host_arg);
}

struct catalog *
catalogs_with_temporary(struct catalogs *catalogs, uint32_t database, struct csn csn)
{
    struct catalog *catalog = catalog_new(catalogs);
    catalog->csn = csn;
    catalog->shared = catalogs_at(catalogs, database, csn);
    return catalog;
}

struct catalog *
catalog_ref(struct catalog *catalog)
{
    atomic_fetch_add(&catalog->reference_count, 1);
    return catalog;
}

void
catalog_unref(struct catalog *catalog)
{
    while (catalog != NULL && atomic_fetch_sub(&catalog->reference_count, 1) == 1) {
        for (size_t i = 0; i < catalog->bucket_count; i++) {
            for (struct cached_table *table = catalog->by_name[i]; table != NULL;) {
                struct cached_table *next = table->next_by_name;
                catalog__cached_free(table);
                table = next;
            }
        }
        struct catalog *previous = catalog->previous;
        catalog__free_facts(catalog);
        kept_free_all(catalog);
        catalog_unref(catalog->shared);
        catalog_unref(catalog->behind);
        mutex_deinit(&catalog->mu);
        memory_free((void *)catalog->by_name);
        memory_free(catalog);
        catalog = previous;
    }
}

bool
catalog_is_private(const struct catalog *catalog)
{
    return catalog->is_private;
}

bool
catalog_has_temporary(const struct catalog *catalog)
{
    return catalog->shared != NULL;
}

struct csn
catalog_csn(const struct catalog *catalog)
{
    return catalog->csn;
}

uint64_t
catalog_number(const struct catalog *catalog)
{
    return catalog->version;
}

uint64_t
catalog_version(struct sql_context *cx)
{
    return cx->catalog->version;
}

void
catalog_touch(struct sql_context *cx)
{
    cx->catalog = catalogs_private(cx->catalog->catalogs, cx->catalog);
}

void
catalog_release_previous(struct catalog *catalog)
{
    if (catalog != NULL && catalog->is_private) {
        catalog_unref(catalog->previous);
        catalog->previous = NULL;
    }
}

void
catalog__renew(struct sql_context *cx)
{
    struct catalog *before = cx->catalog;
    catalog_touch(cx);
    if (cx->temporary != NULL && !cx->temporary->others_changed) {
        struct catalog *shared =
            before->shared != NULL || before->is_private ? before->shared : before;
        cx->catalog->shared = shared == NULL ? NULL : catalog_ref(shared);
    }
}

/* The generation that has the definition, or will have it. */
static struct catalog *
holder_of(const struct sql_context *cx, struct object_id relation_or_schema)
{
    struct catalog *catalog = cx->catalog;
    const bool elsewhere = catalog->shared != NULL &&
                           !object_is_temporary(relation_or_schema) &&
                           (cx->temporary == NULL || !cx->temporary->has_permanent_parent);
    return elsewhere ? catalog->shared : catalog;
}

void
catalog__cached_free(struct cached_table *table)
{
    arena_deinit(&table->arena);
    memory_free(table);
}

static struct cached_table **
bucket_of_name(const struct catalog *catalog, uint32_t schema, const char *name)
{
    return &catalog
                ->by_name[hash64(slice_from_text(name), schema) & (catalog->bucket_count - 1)];
}

static struct cached_table **
bucket_of_id(const struct catalog *catalog, uint32_t id)
{
    return &catalog->by_id[hash_word(id) & (catalog->bucket_count - 1)];
}

/* Under catalog->mu. */
static struct cached_table *
find_cached_name(struct catalog *catalog, uint32_t schema, const char *name)
{
    struct cached_table *table = *bucket_of_name(catalog, schema, name);
    while (table != NULL && (table->is_nameless || table->def.schema != schema ||
                             strcmp(table->def.name, name) != 0)) {
        table = table->next_by_name;
    }
    return table;
}

static struct cached_table *
find_cached_id(struct catalog *catalog, uint32_t id)
{
    struct cached_table *table = *bucket_of_id(catalog, id);
    while (table != NULL && table->def.id.v != id) {
        table = table->next_by_id;
    }
    return table;
}

static void
link_cached(struct catalog *catalog, struct cached_table *table)
{
    struct cached_table **by_name = bucket_of_name(catalog, table->def.schema, table->def.name);
    struct cached_table **by_id = bucket_of_id(catalog, table->def.id.v);
    table->next_by_name = *by_name;
    table->next_by_id = *by_id;
    *by_name = *by_id = table;
}

static void
grow_buckets(struct catalog *catalog)
{
    struct cached_table **old = catalog->by_name;
    const size_t old_count = catalog->bucket_count;
    make_buckets(catalog, 4 * old_count);
    for (size_t i = 0; i < old_count; i++) {
        struct cached_table *oldest = NULL; /* of two with one name, the newer stays in front */
        while (old[i] != NULL) {
            struct cached_table *table = old[i];
            old[i] = table->next_by_name;
            table->next_by_name = oldest;
            oldest = table;
        }
        while (oldest != NULL) {
            struct cached_table *table = oldest;
            oldest = table->next_by_name;
            link_cached(catalog, table);
        }
    }
    memory_free((void *)old);
}

/* Two sessions may have read the same table: the first one's stays. Takes `table`. */
static struct cached_table *
add_cached(struct catalog *catalog, struct cached_table *table)
{
    mutex_lock(&catalog->mu);
    struct cached_table *there = find_cached_id(catalog, table->def.id.v);
    if (there == NULL) {
        if (++catalog->table_count > catalog->bucket_count) {
            grow_buckets(catalog);
        }
        link_cached(catalog, table);
    }
    mutex_unlock(&catalog->mu);
    if (there != NULL) {
        catalog__cached_free(table);
        return there;
    }
    return table;
}

static enum status
load(struct sql_context *cx, uint32_t key, const char *name, struct cached_table **table_out)
{
    struct catalog_reads *outer = cx->reads;
    struct catalog_reads rows = catalog__begin_load(holder_of(cx, (struct object_id){key}));
    cx->reads = &rows;
    const enum status status = name != NULL ? catalog__load_by_name(cx, key, name, table_out)
                                            : catalog__load_by_id(cx, key, table_out);
    cx->reads = outer;
    catalog__finish_load(&rows, status == STATUS_OK ? *table_out : NULL);
    return status;
}

enum status
catalog__find_cached(struct sql_context *cx, uint32_t key, const char *name,
                     struct cached_table **table_out)
{
    struct catalog *catalog = holder_of(cx, (struct object_id){key});
    *table_out = NULL;
    mutex_lock(&catalog->mu);
    struct cached_table *table =
        name != NULL ? find_cached_name(catalog, key, name) : find_cached_id(catalog, key);
    mutex_unlock(&catalog->mu);
    if (table == NULL) {
        TRY(load(cx, key, name, &table));
        table = table == NULL ? NULL : add_cached(catalog, table);
    }
    catalog__note_lookup(cx, key, name, table);
    *table_out = table;
    return STATUS_OK;
}

/* A table that cannot be loaded shows nothing. */
bool
catalog__shows_dropped_column(const struct sql_context *cx, uint32_t table)
{
    if (cx->catalog->ahead_csn.v == 0 || table < CATALOG_OBJECT_ID_END) {
        return false;
    }
    struct diag ignored = {0};
    struct sql_context quiet = *cx;
    struct cached_table *found;
    quiet.diag = &ignored;
    return catalog__find_cached(&quiet, table, NULL, &found) == STATUS_OK && found != NULL &&
           found->has_dropped_column;
}

struct catalog *
catalog__settled(const struct sql_context *cx)
{
    struct catalog *catalog = cx->catalog->shared != NULL ? cx->catalog->shared : cx->catalog;
    const bool is_settled = !cx->catalog->is_private && catalog->database == cx->database_id &&
                            !txn_has_writes(cx->txn) &&
                            catalog->csn.v <= txn_snapshot_csn(cx->txn).v &&
                            catalog->csn.v == store_catalog_csn(txn_store(cx->txn));
    return is_settled ? catalog : NULL;
}

/* What a plan or a load reads must not depend on what others have loaded. */
const struct table_def *
catalog__loaded_table(const struct sql_context *cx, uint32_t id)
{
    struct catalog *catalog = cx->reads == NULL ? catalog__settled(cx) : NULL;
    if (catalog == NULL) {
        return NULL;
    }
    mutex_lock(&catalog->mu);
    const struct cached_table *table = find_cached_id(catalog, id);
    mutex_unlock(&catalog->mu);
    return table == NULL ? NULL : &table->def;
}

static enum status
find_stored(struct sql_context *cx, uint32_t key, const char *name,
            const struct table_def **table_out)
{
    struct cached_table *table;
    TRY(catalog__find_cached(cx, key, name, &table));
    *table_out = table == NULL ? NULL : &table->def;
    return STATUS_OK;
}

enum status
catalog_find_table_in(struct sql_context *cx, uint32_t schema, const char *name,
                      const struct table_def **table_out)
{
    if (schema == SCHEMA_PG_CATALOG || schema == SCHEMA_INFORMATION) {
        *table_out = catalog__builtin_by_name(cx->catalog->catalogs, schema, name);
        return STATUS_OK;
    }
    return find_stored(cx, schema, name, table_out);
}

static enum status
find_by_name(struct sql_context *cx, const char *schema, const char *name,
             const struct table_def **table_out)
{
    *table_out = NULL;
    if (schema != NULL) {
        uint32_t schema_id = 0;
        TRY(catalog__usable_schema(cx, schema, &schema_id));
        if (schema_id == 0) {
            return STATUS_OK;
        }
        bool is_shown = false;
        TRY(catalog_find_table_in(cx, schema_id, name, table_out));
        TRY(*table_out == NULL ? catalog_shows_built_in(cx, schema_id, name, &is_shown)
                               : STATUS_OK);
        return is_shown ? catalog_find_table_in(cx, SCHEMA_PG_CATALOG, name, table_out)
                        : STATUS_OK;
    }
    struct search_path_walk walk;
    TRY(search_path_first_for(cx, name, &walk));
    while (walk.schema != 0 && *table_out == NULL) {
        TRY(catalog_find_table_in(cx, walk.schema, name, table_out));
        if (*table_out != NULL && (*table_out)->id.v == cx->off_path.v) {
            *table_out = NULL;
        }
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

/* A schema that was dropped keeps the privileges of the snapshot, which have been checked. */
static enum status
may_use_former_schema(struct sql_context *cx, uint32_t schema, bool *may_out)
{
    const char *name_now;
    uint32_t rights = RIGHT_USAGE;
    TRY(catalog__find_schema_name(cx, schema, cx->arena, &name_now));
    if (name_now != NULL) {
        TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_SCHEMA, schema, 0},
                          &rights));
    }
    *may_out = (rights & RIGHT_USAGE) != 0;
    return STATUS_OK;
}

/* The table that the name meant in the snapshot, if its schema has lost its name since. */
static enum status
find_in_former_schema(struct sql_context *cx, const char *schema, const char *name,
                      const struct table_def **table_out)
{
    struct diag ignored = {0};
    struct sql_context behind = catalog__behind(cx);
    const struct table_def *former = NULL;
    uint32_t schema_now = 0;
    behind.diag = &ignored;
    *table_out = NULL;
    if (find_by_name(&behind, schema, name, &former) != STATUS_OK || former == NULL ||
        former->id.v < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    TRY(catalog_schema_id(cx, former->schema_name, &schema_now));
    bool keeps = false;
    TRY(schema_now == former->schema ? STATUS_OK : catalog__keeps_name(cx, former->id, &keeps));
    TRY(keeps ? may_use_former_schema(cx, former->schema, &keeps) : STATUS_OK);
    return keeps ? catalog_find_table_by_id(cx, former->id, table_out) : STATUS_OK;
}

enum status
catalog_find_table(struct sql_context *cx, const char *schema, const char *name,
                   const struct table_def **table_out)
{
    *table_out = NULL;
    TRY(catalog__keeps_names(cx) ? find_in_former_schema(cx, schema, name, table_out)
                                 : STATUS_OK);
    return *table_out != NULL ? STATUS_OK : find_by_name(cx, schema, name, table_out);
}

/* v$ views that are not built. */
static bool
is_absent_view(const char *name)
{
    static const char *const names[] = {"v$memory_leaks", "v$split_brain_detection",
                                        "v$suspicious_queries", "v$transaction_log"};
    bool found = false;
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        found |= strcmp(name, names[i]) == 0;
    }
    return found;
}

static enum status
report_missing(struct sql_context *cx, const char *schema, const char *name)
{
    bool is_system = schema == NULL || strcmp(schema, "pg_catalog") == 0;
    if (postgres_has(POSTGRES_RELATION, schema, name) || (is_system && is_absent_view(name))) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "system relation \"%s\" is not supported", name);
    }
    diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
              "relation \"%s%s%s\" does not exist", schema != NULL ? schema : "",
              schema != NULL ? "." : "", name);
    if (is_system && strcmp(name, "v") == 0) {
        diag_detail(cx->diag, "A shell turns v$name into v inside double quotes.");
        diag_hint(cx->diag, "Write v_name or v\\$name, or run "
                            "\". /etc/profile.d/rustydb.sh\" in that shell first.");
    } else if (is_system && strncmp(name, "v$", 2) == 0) {
        diag_hint(cx->diag, "SELECT relname FROM pg_class WHERE relname LIKE 'v$%%' lists "
                            "the views of the node.");
    }
    return STATUS_NOT_FOUND;
}

enum status
catalog_get_table(struct sql_context *cx, const char *schema, const char *name,
                  const struct table_def **table_out)
{
    TRY(catalog_find_table(cx, schema, name, table_out));
    return *table_out != NULL ? STATUS_OK : report_missing(cx, schema, name);
}

enum status
catalog_find_table_by_id(struct sql_context *cx, struct object_id id,
                         const struct table_def **table_out)
{
    *table_out = NULL;
    if (id.v >= CATALOG_OBJECT_ID_END) {
        return find_stored(cx, id.v, NULL, table_out);
    }
    *table_out = catalog__builtin_by_id(cx->catalog->catalogs, id.v);
    return STATUS_OK;
}

enum status
catalog_table_by_id(struct sql_context *cx, struct object_id id,
                    const struct table_def **table_out)
{
    TRY(catalog_find_table_by_id(cx, id, table_out));
    return *table_out != NULL ? STATUS_OK
                              : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                                          "relation with OID %u does not exist", id.v);
}
