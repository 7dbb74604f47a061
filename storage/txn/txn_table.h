/* txn_table.h: the table of a store's transactions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/lock.h"

struct outcomes;
struct serial_set;
struct txn;

#define TXN_NUMBER_PARTS 64u
#define TXN_NUMBER_BUCKETS 16u /* of a part */
#define TXN_SHELVES 67u        /* a prime, because the numbers of sessions rise in steps */

/* The transactions of the sessions whose numbers lead here. A struct txn stays with its shelf,
 * and each of its lives begins and ends under the shelf's mutex. See README.md. */
struct txn_shelf {
    char apart[64];  /* from the cache line of its neighbour */
    struct mutex mu; /* TXN; after txns.mu */
    struct txn *free;
    struct list writers;            /* those with an xid, until they are released */
    _Atomic(unsigned) writer_count; /* read without the mutex */
};

/* A part of the transactions that have a gtid, by its number. */
struct txn_numbers {
    struct mutex mu; /* TXN; after a shelf's */
    struct txn *buckets[TXN_NUMBER_BUCKETS];
};

struct txns {
    struct mutex mu;         /* TXN: waits for the end of a transaction, and exports */
    uint64_t last_export_no; /* guarded by mu */
    /* written under mu */
    _Atomic(struct txn *) only_writer;  /* txn_shut_out_writers(); or NULL */
    _Atomic(uint64_t) writers_from_csn; /* the commit of the last such transaction */
    /* every txn struct ever made; pushed and walked by anyone (rule 7) */
    _Atomic(struct txn *) all;
    _Atomic(uint64_t) last_rank;    /* see txn_rank_of() */
    _Atomic(uint64_t) term_rank;    /* last_rank when this node last became the primary */
    _Atomic(uint64_t) import_count; /* see txn_import_snapshot() */
    struct serial_set *serial;      /* has its own mutex */
    struct outcomes *outcomes;
    /* store_recent_horizon(): a horizon, and the visible CSN before it was found */
    _Atomic(uint64_t) recent_horizon, recent_horizon_at;
    struct txn_shelf shelves[TXN_SHELVES];
    struct txn_numbers numbers[TXN_NUMBER_PARTS];
};
