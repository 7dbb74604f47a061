/* accounting.h: what a node counts of tables, indexes, statements and functions, and what it
 * has heard of the counts of other nodes.
 *
 * Promises: a node counts only what its own sessions do. It keeps the newest known share of
 *           each other Raft id, so a sum does not shrink when a member is away or replaced.
 *           A reset reaches every node that exchanges shares later. No call asks another node:
 *           node/accounting/ carries the bytes.
 * Thread:   any.
 * See:      README.md, docs/adr/0060-accounting.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tally_book.h"
#include "sql/context.h"

/* Numbers are stored, and sent to other nodes. */
enum book {
    BOOK_RELATIONS,  /* storage/txn/usage.h */
    BOOK_STATEMENTS, /* counters.h */
    BOOK_ADVICE,     /* sql/exec/advice.h */
    BOOK_DATABASE,   /* counters.h */
    BOOK_FUNCTIONS,  /* counters.h */
    BOOK_COUNT
};
/* The tally in BOOK_RELATIONS that has the counters of the dropped relations of `postgres`. */
#define RELATIONS_DROPPED_KEY (UINT64_C(1) << 32)

struct accounting;
/* `origin` names this data directory: its Raft id. */
struct accounting *accounting_new(struct clock *clock, uint64_t origin);
void accounting_delete(struct accounting *accounting); /* no session is left */
struct accounting *sql_engine_accounting(struct sql_engine *engine);
struct tally_book *accounting_book(struct accounting *accounting, enum book book);

/* ---- maintenance of tables ---- */
/* This node has vacuumed the table just now. */
void accounting_note_vacuum(struct accounting *accounting, uint32_t database,
                            struct object_id table, bool is_automatic);
/* The table was analyzed just now; for the one node that did it. */
void accounting_note_analyze(struct accounting *accounting, uint32_t database,
                             struct object_id table, bool is_automatic);
/* Live and dead rows are the storage layer's: object_size(). */
struct analyze_state {
    int64_t last_us;        /* since 1970, by any node; 0: not since the last reset */
    uint64_t changed_since; /* rows inserted, updated and deleted */
};
struct analyze_state analyze_state_of(const struct tally *table);

/* ---- reading ---- */
enum accounting_scope { ACCOUNTING_OF_NODE, ACCOUNTING_OF_CLUSTER };
/* The caller clears the set. */
struct tally_set accounting_read(struct accounting *accounting, enum book book,
                                 enum accounting_scope scope);
/* The same for some keys of BOOK_RELATIONS, which do not repeat. */
struct tally_set accounting_read_relations(struct accounting *accounting,
                                           enum accounting_scope scope, const uint64_t *keys,
                                           size_t count);
/* Of the cluster. */
struct tally accounting_read_table(struct accounting *accounting, uint32_t database,
                                   struct object_id table);
int64_t accounting_reset_us(struct accounting *accounting, enum book book); /* 0: never */
/* Of that database alone, or of all. */
int64_t accounting_database_reset_us(struct accounting *accounting, uint32_t database);

void accounting_reset(struct accounting *accounting, enum book book);
/* Only the tallies of one database. Release 0.6.0 cannot read what is exchanged afterwards. */
void accounting_reset_database(struct accounting *accounting, enum book book,
                               uint32_t database);
/* Forgets this node's counts of the relations of each database for which `is_gone` is true. */
void accounting_forget_databases(struct accounting *accounting,
                                 bool (*is_gone)(void *arg, uint32_t database), void *arg);

/* ---- as bytes: docs/format/records.md ---- */
/* Says which shares this node has. */
void accounting_ask(struct accounting *accounting, enum book book, struct buf *question_out);
/* Appends this node's share, and the others that the asking node lacks. */
void accounting_answer(struct accounting *accounting, enum book book, struct slice question,
                       struct buf *answer_out);
/* Takes an answer in. Bytes that make no sense are ignored. */
void accounting_hear(struct accounting *accounting, enum book book, struct slice answer);
/* All shares, for accounting_load() after a restart. Returns a hash of their counters. */
uint64_t accounting_save(struct accounting *accounting, enum book book, struct buf *out);
void accounting_load(struct accounting *accounting, enum book book, struct slice saved);
