/* reads.h: what a plan has read of the definitions, to tell whether it outlives a DDL.
 *
 * Promises: while the reads stand, each look-up that they have noted gives an equal definition,
 *           and no catalog has changed that holds anything but relations: functions, types,
 *           schemas, roles and so on. So binding and planning again would give the same plan.
 *           Whatever reads the rows of relations in another way never stands.
 * Owns:     all lies in the arena of catalog_reads_new().
 * Thread:   the session's.
 * See:      docs/adr/0103-plans-outlive-ddl.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct cached_table;
struct noted_lookup;

/* sql_context.reads points to it while a plan is made or a definition is loaded. */
struct catalog_reads {
    struct arena *arena;           /* NULL: it is of a load, and only has `stamp` */
    const struct catalog *catalog; /* only compared */
    uint64_t stamp;                /* a hash of all rows that were read */
    bool is_incomplete;
    unsigned count;
    struct noted_lookup *lookups;
};

/* For look-ups in cx->catalog. */
struct catalog_reads *catalog_reads_new(const struct sql_context *cx);
/* They stood in `before`. Is it worth asking catalog_reads_stand()? It needs no transaction. */
bool catalog_reads_may_stand(const struct catalog_reads *reads, const struct catalog *before,
                             struct store *store);
/* They stood in `before`. Do they in cx->catalog? */
bool catalog_reads_stand(const struct catalog_reads *reads, const struct catalog *before,
                         const struct sql_context *cx);
/* Tells the store which catalogs hold nothing but parts of relations. */
void catalog_watch_common(struct store *store);

/* ---- for the catalog; they do nothing without cx->reads ---- */
/* `key` is a schema, or without a `name` the id of the relation. `found` may be NULL. */
void catalog__note_lookup(struct sql_context *cx, uint32_t key, const char *name,
                          const struct cached_table *found);
/* `relation`: the scan finds only the rows of that one in pg_class or pg_attribute; or 0. */
void catalog__note_scan(const struct sql_context *cx, uint32_t catalog, uint32_t relation);
/* A row that was read, or one of its long values. */
void catalog__note_bytes(const struct sql_context *cx, struct slice bytes);
