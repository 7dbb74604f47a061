/* facts.c: see facts.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/facts.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/catalog/cache/generation.h"

struct known_fact {
    struct known_fact *next;
    fact_fn *find;
    uint32_t key;
    size_t size;
    uint8_t bytes[];
};

static struct known_fact **
bucket_of(struct catalog *catalog, uint32_t key)
{
    return &catalog->facts[hash_word(key) % CATALOG_FACT_BUCKETS];
}

static const struct known_fact *
recall(struct catalog *catalog, fact_fn *find, uint32_t key)
{
    mutex_lock(&catalog->mu);
    const struct known_fact *known = *bucket_of(catalog, key);
    while (known != NULL && (known->key != key || known->find != find)) {
        known = known->next;
    }
    mutex_unlock(&catalog->mu);
    return known;
}

/* Two sessions may add the same fact, which does no harm. */
static void
remember(struct catalog *catalog, fact_fn *find, uint32_t key, struct slice fact)
{
    struct known_fact *known = memory_alloc_anyway(sizeof(*known) + fact.size);
    *known = (struct known_fact){.find = find, .key = key, .size = fact.size};
    memcpy(known->bytes, fact.data, fact.size);
    mutex_lock(&catalog->mu);
    known->next = *bucket_of(catalog, key);
    *bucket_of(catalog, key) = known;
    mutex_unlock(&catalog->mu);
}

enum status
catalog__fact(struct sql_context *cx, fact_fn *find, uint32_t key, struct arena *arena,
              const char **fact_out)
{
    struct catalog *catalog =
        object_is_temporary((struct object_id){key}) ? NULL : catalog__settled(cx);
    const struct known_fact *known = catalog == NULL ? NULL : recall(catalog, find, key);
    if (known != NULL) {
        *fact_out = arena_strndup(arena, known->bytes, known->size);
        return STATUS_OK;
    }
    struct catalog_reads *reads = cx->reads;
    struct buf fact = BUF_EMPTY;
    cx->reads = NULL;
    const enum status status = find(cx, key, &fact);
    cx->reads = reads;
    *fact_out = fact.size == 0 ? "" : arena_strndup(arena, fact.data, fact.size);
    if (status == STATUS_OK && catalog != NULL && fact.size > 0) {
        remember(catalog, find, key, buf_slice(&fact));
    }
    buf_deinit(&fact);
    return status;
}

void
catalog__free_facts(struct catalog *catalog)
{
    for (unsigned i = 0; i < CATALOG_FACT_BUCKETS; i++) {
        while (catalog->facts[i] != NULL) {
            struct known_fact *known = catalog->facts[i];
            catalog->facts[i] = known->next;
            memory_free(known);
        }
    }
}
