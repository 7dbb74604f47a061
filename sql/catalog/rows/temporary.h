/* temporary.h: the temporary objects of one session.
 *
 * Promises: their definitions are rows like all others, but in copies of the catalog tables
 *           that are temporary themselves: no other session sees them, the log does not have
 *           them, and a rollback takes them back. Who reads a catalog table in this session
 *           finds the rows of both.
 * Owns:     the numbers of what storage keeps for the session, until temporary_close().
 * Thread:   the session's; `used` may be read by any.
 * See:      docs/adr/0019-temporary-tables.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "sql/catalog/catalog.h"

#include <stdatomic.h>

#define TEMPORARY_COPIES_MAX 32u /* catalog tables */
#define TEMPORARY_INDEXES_MAX 4u /* of one of them */

struct temporary_copy {
    struct object_id of, table;                      /* the catalog table, and its copy */
    struct object_id indexes[TEMPORARY_INDEXES_MAX]; /* in the order of the table's */
};

struct temporary {
    atomic_bool used;    /* the session may have temporary objects */
    bool discarded;      /* this transaction left none: not used once it is committed */
    bool may_be_empty;   /* this transaction dropped one, or made the first */
    bool was_unused;     /* when this transaction began, and has become used in it */
    bool others_changed; /* this transaction changed definitions that others see, too */
    /* One of its tables may inherit from a permanent one. The definitions that sessions share
     * lack that child, so this session loads its own. */
    bool has_permanent_parent;
    uint32_t schema; /* 0: it has no number yet */
    char schema_name[32];
    unsigned copy_count;
    struct temporary_copy copies[TEMPORARY_COPIES_MAX];
    struct buf objects;        /* struct object_id: what storage may have of it */
    struct buf domain_rules;   /* see domain_rules.h */
    struct known_types *types; /* NULL: none; guarded by catalogs->mu */
    /* references.c; the last two are guarded by catalogs->mu */
    bool may_refer;       /* to permanent objects of users */
    uint64_t checked_csn; /* at this catalog CSN, all that their constants name was there */
    struct buf references;
    struct list link;
};

/* The number of pg_temp in this session; there need not be anything in it. */
uint32_t temporary_schema(struct sql_context *cx);
static inline bool
schema_is_temporary(uint32_t schema)
{
    return object_is_temporary((struct object_id){schema});
}
static inline bool
temporary_used(const struct sql_context *cx)
{
    return cx->temporary != NULL &&
           atomic_load_explicit(&cx->temporary->used, memory_order_relaxed);
}
/* The session's rows of a catalog table; 0: it has none. */
struct object_id temporary_copy_of(const struct sql_context *cx, struct object_id table);
/* Has the session nothing left but its schema? */
MUST_CHECK enum status temporary_is_empty(struct sql_context *cx, bool *is_empty_out);
void temporary_committed(struct temporary *temporary); /* after each commit */
void temporary_aborted(struct temporary *temporary);
/* The schema, the domain rules and the ids of the copies, for the next primary (sql_move.h). */
void temporary_pack(const struct temporary *temporary, struct buf *image);
void temporary_unpack(struct temporary *temporary, struct reader *image);
/* Storage forgets it all. No transaction of the session is open any more. */
void temporary_close(struct temporary *temporary, struct store *store);
/* At the end of the session. Its plans and values may point to its temporary types until
 * then, so temporary_close() leaves those. */
void temporary_free_types(struct temporary *temporary);
/* 0A000 for a temporary function or type: a permanent object that uses it would outlive the
 * session. */
MUST_CHECK enum status temporary_refuse_use(struct sql_context *cx, uint32_t oid);
