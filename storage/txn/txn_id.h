/* txn_id.h: the number by which SQL knows a transaction, as txid_current() and xmin show it.
 *
 * Promises: a transaction gets its id with its first write or row lock. Ids rise, also across
 *           restarts and changes of the primary, where they jump. The low 32 bits of an id lie
 *           between 3 and 2^31 - 1, because applications cast them to integer. Unlike xids,
 *           ids mean the same on all nodes. A savepoint gets an id with the first write in it.
 * Thread:   the transaction's session, unless a function says otherwise.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "storage/txn/txn.h"

#define TXN_ID_FIRST 3U /* lower numbers have meanings of their own in PostgreSQL */

uint64_t txn_id(const struct txn *txn); /* 0: none yet. Any thread */
/* Gives the transaction an id unless it has one, also if it is read-only. Fails as
 * txn_claim_term() does. */
MUST_CHECK enum status txn_assign_id(struct txn *txn, struct diag *diag);
/* To be called before a commit without redo. True: a snapshot or a list of locks has shown its
 * id, so the commit has to be logged. False: none shows it from now on. */
bool txn_hide_id(struct txn *txn);
/* What its row versions carry: the low 32 bits of its id, or of its innermost savepoint's.
 * It is 0 before its first write, and while the cluster version is below WRITERS_SINCE. */
uint32_t txn_writer(const struct txn *txn);
#define WRITERS_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases misread such versions */

/* ---- for storage/ ---- */
#define RANKS_PER_ENTRY (UINT64_C(1) << 20)
/* Of one transaction. Later savepoints share the id of what encloses them, so that the ranks
 * fit the commit's record and stay far below RANKS_PER_ENTRY. */
#define SAVEPOINT_IDS_MAX 65536U
#define RANKS_PER_EPOCH ((UINT64_C(1) << 31) - TXN_ID_FIRST) /* ids with the same high bits */
uint64_t txn_id_of_rank(uint64_t rank);
uint64_t txn_rank_of_id(uint64_t id); /* 0: no transaction has that id */
/* Before a term admits writers. `applied_index` includes the first entry of that term. */
void txn_ids_begin_term(struct store *store, uint64_t applied_index);
/* Any thread, before it gives out the id of that rank. False: the transaction is ending. */
bool txn_show_id(struct txn *txn, uint64_t rank);
void txn_take_rank(struct txn *txn);
void txn_choose_writer(struct txn *txn); /* with its first xid */
/* With each xid, under the shelf's mutex: gives ids to the open savepoints, outermost first. */
void txn_number_savepoints(struct txn *txn);
/* Under that mutex, when the savepoint at `depth` is rolled back. */
void txn_drop_savepoint_ids(struct txn *txn, unsigned depth);
/* The rising ranks of its savepoints that were not rolled back. Others need that mutex. */
const uint64_t *txn_savepoint_ranks(const struct txn *txn, size_t *count_out);
void txn_encode_savepoint_ranks(const struct txn *txn, struct buf *out); /* for its record */
