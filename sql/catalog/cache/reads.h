/* reads.h: what a plan has read of the definitions, to tell whether it outlives a DDL.
 *
 * Promises: while the reads stand, each question that they have noted gets the same answer: a
 *           look-up of a relation, the rows of a key in a catalog, the privileges of a role. So
 *           binding and planning again would give the same plan. A cache that answers without
 *           reading rows must note its answer, or the reads as incomplete.
 * Owns:     after catalog_reads_finish(), all lies in the arena of catalog_reads_new().
 * Thread:   the session's.
 * See:      docs/adr/0103-plans-outlive-ddl.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct cached_table;
struct catalog_question;

/* sql_context.reads points to it while a plan is made or a definition is loaded. */
struct catalog_reads {
    struct arena *arena;           /* NULL while a definition is being loaded */
    const struct catalog *catalog; /* where they are noted; not read once they are finished */
    uint32_t database;
    uint64_t stamp; /* a hash of all answers */
    uint64_t
        temporary; /* where the session kept temporary definitions, as a hash; 0: nowhere */
    bool is_incomplete, is_finished;
    struct buf notes, keys; /* not in the arena at first, because its users rewind it */
    struct buf
        slots; /* of a load: uint16_t, in place of the notes about rows (catalog_keys.h) */
};

/* Asks the question again, in a newer generation. */
typedef enum status catalog_ask_fn(struct sql_context *cx,
                                   const struct catalog_question *question,
                                   uint64_t *answer_out);

struct catalog_question {
    catalog_ask_fn *ask;
    uint32_t numbers[4];
    struct slice key;
};

/* For look-ups in cx->catalog. The caller must call catalog_reads_finish(). */
struct catalog_reads *catalog_reads_new(const struct sql_context *cx);
void catalog_reads_finish(struct catalog_reads *reads);
/* They stood in `before`. Is it worth asking catalog_reads_stand()? It needs no transaction. */
bool catalog_reads_may_stand(const struct catalog_reads *reads, const struct catalog *before,
                             struct store *store);
/* They stood in `before`. Do they in cx->catalog? The generation in which they were noted must
 * still be alive, because a definition whose rows nobody has written is not loaded again. */
bool catalog_reads_stand(const struct catalog_reads *reads, const struct catalog *before,
                         const struct sql_context *cx);
/* Does cx->catalog give the same answers? Unlike catalog_reads_stand(), it asks any catalog,
 * and does not look for changes of databases and tablespaces. */
bool catalog_answers_alike(const struct catalog_reads *reads, const struct sql_context *cx);
/* Tells the store which catalogs do not void all plans when they change. */
void catalog_watch_common(struct store *store);
/* The plan depends on definitions that it cannot note, so it outlives no DDL. */
void catalog_note_unknown_reads(const struct sql_context *cx);

/* ---- for the catalog ---- */
/* Returns where the reads of `cx` are noted, or NULL if they are not. */
struct catalog_reads *catalog__reads_of(const struct sql_context *cx);
/* The key is copied. `reads` may be NULL. */
void catalog__note_answer(struct catalog_reads *reads, const struct catalog_question *question,
                          uint64_t answer);
/* The same for a scan. `slot` is that of its key, or NO_KEY_SLOT. */
#define NO_KEY_SLOT UINT16_MAX
void catalog__note_rows(struct catalog_reads *reads, const struct catalog_question *question,
                        uint64_t answer, uint16_t slot);
/* `key` is a schema, or without a `name` the id of the relation. `found` may be NULL. */
void catalog__note_lookup(struct sql_context *cx, uint32_t key, const char *name,
                          struct cached_table *found);
/* The reads of a definition that is loaded for the generation `holder`. */
struct catalog_reads catalog__begin_load(const struct catalog *holder);
/* Must follow. It moves the reads into the arena of `table`, or frees them if that is NULL. */
void catalog__finish_load(struct catalog_reads *reads, struct cached_table *table);
/* A scan without an index begins. */
void catalog__note_whole_scan(const struct sql_context *cx, uint32_t catalog);

/* A name as the key of a question, with its zero byte. NULL gives an empty key. */
static inline struct slice
catalog__name_key(const char *name)
{
    return slice_make(name, name == NULL ? 0 : strlen(name) + 1);
}

static inline const char *
catalog__asked_name(const struct catalog_question *question)
{
    return question->key.size == 0 ? NULL : (const char *)question->key.data;
}
