/* txn_table.h: the table of a store's transactions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/lock.h"

struct outcomes;
struct serial_set;
struct txn;

#define TXN_BUCKETS 1024u

struct txns {
    struct mutex mu; /* TXN */
    /* guarded by mu */
    struct txn *by_number[TXN_BUCKETS]; /* those with a gtid */
    struct txn *free;
    struct list writers;       /* transactions with an xid, until they are released */
    struct txn *only_writer;   /* txn_shut_out_writers(); or NULL */
    uint64_t writers_from_csn; /* the commit of the last such transaction */
    uint64_t last_export_no;
    /* every txn struct ever made; pushed under mu, walked by anyone (rule 7) */
    _Atomic(struct txn *) all;
    _Atomic(uint64_t) last_rank;    /* see txn_rank_of() */
    _Atomic(uint64_t) term_rank;    /* last_rank when this node last became the primary */
    _Atomic(uint64_t) import_count; /* see txn_import_snapshot() */
    struct serial_set *serial;      /* has its own mutex */
    struct outcomes *outcomes;
};
