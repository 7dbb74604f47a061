/* reads.c: see reads.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/reads.h"
#include "base/hash.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "storage/heap/table.h"
#include "storage/store.h"

#define LOOKUPS_MAX 256U /* they are searched one by one; a plan with more is made anew */

struct noted_lookup {
    struct noted_lookup *next;
    uint32_t key;
    const char *name;
    uint32_t found; /* its id; 0: nothing */
    uint64_t stamp;
};

/* A plan sees their rows through the definitions of relations, or it is incomplete. */
static const uint32_t of_relations[] = {
    PG_CLASS_OID,        PG_ATTRIBUTE_OID,    PG_ATTRDEF_OID,
    PG_CONSTRAINT_OID,   PG_INDEX_OID,        PG_DEPEND_OID,
    PG_SEQUENCE_OID,     PG_STATISTIC_OID,    PG_REWRITE_OID,
    INHERIT_OID,         PARTITION_KEY_OID,   RUSTYDB_POLICY_OID,
    RUSTYDB_TRIGGER_OID, RUSTYDB_COMMENT_OID, 0};

void
catalog_watch_common(struct store *store)
{
    store_set_relation_catalogs(store, of_relations);
}

struct catalog_reads *
catalog_reads_new(const struct sql_context *cx)
{
    struct catalog_reads *reads = arena_new(cx->arena, struct catalog_reads);
    reads->arena = cx->arena;
    reads->catalog = cx->catalog;
    return reads;
}

/* ---- noting ---- */

/* TRUNCATE and REINDEX change no row of a catalog. */
static uint64_t
stamp_with_storage(struct sql_context *cx, const struct cached_table *table)
{
    if (table == NULL) {
        return 0;
    }
    uint64_t stamp = hash_word(table->stamp ^ table_generation_no(cx->txn, table->def.id));
    for (unsigned i = 0; i < table->def.index_count; i++) {
        const struct object_id index = table->def.indexes[i].id;
        stamp = hash_word(stamp ^ table_generation_no(cx->txn, index));
        stamp = hash_word(stamp ^ index_usable(cx->txn, index));
        stamp = hash64(index_program_bytes(cx->txn, index), stamp);
    }
    return stamp;
}

void
catalog__note_lookup(struct sql_context *cx, uint32_t key, const char *name,
                     const struct cached_table *found)
{
    struct catalog_reads *reads = cx->reads;
    if (reads == NULL) {
        return;
    }
    if (reads->arena == NULL) {
        reads->stamp = hash_word(reads->stamp ^ (found == NULL ? 0 : found->stamp));
        return;
    }
    reads->is_incomplete |=
        cx->catalog != reads->catalog || cx->txn == NULL || reads->count == LOOKUPS_MAX;
    if (reads->is_incomplete) {
        return;
    }
    for (const struct noted_lookup *one = reads->lookups; one != NULL; one = one->next) {
        if (name == NULL
                ? one->found == key
                : one->key == key && one->name != NULL && strcmp(one->name, name) == 0) {
            return;
        }
    }
    struct noted_lookup *lookup = arena_new(reads->arena, struct noted_lookup);
    *lookup = (struct noted_lookup){.next = reads->lookups,
                                    .key = key,
                                    .name = arena_strdup(reads->arena, name),
                                    .found = found == NULL ? 0 : found->def.id.v,
                                    .stamp = stamp_with_storage(cx, found)};
    reads->lookups = lookup;
    reads->count++;
}

void
catalog__note_scan(const struct sql_context *cx, uint32_t catalog, uint32_t relation)
{
    struct catalog_reads *reads = cx->reads;
    if (reads == NULL) {
        return;
    }
    for (const struct noted_lookup *one = reads->lookups; one != NULL; one = one->next) {
        if (relation != 0 && one->found == relation) {
            return;
        }
    }
    for (const uint32_t *id = of_relations; *id != 0; id++) {
        reads->is_incomplete |= *id == catalog;
    }
}

void
catalog__note_bytes(const struct sql_context *cx, struct slice bytes)
{
    struct catalog_reads *reads = cx->reads;
    if (reads != NULL && reads->arena == NULL) {
        reads->stamp = hash64(bytes, reads->stamp);
    }
}

/* ---- asking ---- */

static bool
is_shared(const struct catalog *catalog)
{
    return !catalog_is_private(catalog) && !catalog_has_temporary(catalog);
}

bool
catalog_reads_may_stand(const struct catalog_reads *reads, const struct catalog *before,
                        struct store *store)
{
    return !reads->is_incomplete && is_shared(before) &&
           store_common_catalog_csn(store) <= before->csn.v;
}

bool
catalog_reads_stand(const struct catalog_reads *reads, const struct catalog *before,
                    const struct sql_context *cx)
{
    if (!is_shared(cx->catalog) || cx->catalog->csn.v <= before->csn.v ||
        !catalog_reads_may_stand(reads, before, cx->store)) {
        return false;
    }
    struct arena arena;
    struct diag ignored;
    struct sql_context asking = *cx;
    arena_init(&arena);
    diag_clear(&ignored);
    asking.arena = &arena;
    asking.diag = &ignored;
    asking.reads = NULL;
    bool stands = true;
    for (const struct noted_lookup *one = reads->lookups; stands && one != NULL;
         one = one->next) {
        struct cached_table *table = NULL;
        stands = catalog__find_cached(&asking, one->key, one->name, &table) == STATUS_OK &&
                 stamp_with_storage(&asking, table) == one->stamp;
    }
    arena_deinit(&arena);
    return stands;
}
