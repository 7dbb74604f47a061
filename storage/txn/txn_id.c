/* txn_id.c: see txn_id.h. An id is the transaction's rank, spread over the allowed values.
 *
 * No counter is stored. A term begins at a rank of its log index times RANKS_PER_ENTRY, which
 * is above the ranks of earlier terms unless one of them has used more than that for each of
 * its log entries.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/txn_id.h"
#include "storage/page/pages_versions.h"
#include "storage/store_shared.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"

uint64_t
txn_id_of_rank(uint64_t rank)
{
    return (rank / RANKS_PER_EPOCH) << 32 | (TXN_ID_FIRST + rank % RANKS_PER_EPOCH);
}

uint64_t
txn_rank_of_id(uint64_t id)
{
    const uint32_t offset = (uint32_t)id - TXN_ID_FIRST;
    return offset < RANKS_PER_EPOCH ? (id >> 32) * RANKS_PER_EPOCH + offset : 0;
}

uint64_t
txn_id(const struct txn *txn)
{
    const uint64_t rank = atomic_load(&txn->rank);
    return rank == 0 ? 0 : txn_id_of_rank(rank);
}

enum status
txn_assign_id(struct txn *txn, struct diag *diag)
{
    gate_enter(txn->store->pages);
    enum status status = txn_claim_term(txn, diag);
    gate_leave(txn->store->pages);
    return status;
}

/* txn.id_use is twice a rank, plus 1 if that was shown. The first use of a rank decides, and is
 * returned. Ranks rise, so the word needs no reset when the transaction's memory is reused. */
static bool
settle_use(struct txn *txn, uint64_t rank, bool shows)
{
    uint64_t use = atomic_load(&txn->id_use);
    while (use / 2 < rank) {
        if (atomic_compare_exchange_weak(&txn->id_use, &use, 2 * rank + shows)) {
            return shows;
        }
    }
    return use == 2 * rank + 1;
}

bool
txn_show_id(struct txn *txn, uint64_t rank)
{
    return rank != 0 && settle_use(txn, rank, true);
}

bool
txn_hide_id(struct txn *txn)
{
    const uint64_t rank = atomic_load(&txn->rank);
    return rank != 0 && settle_use(txn, rank, false);
}

uint32_t
txn_writer(const struct txn *txn)
{
    const uint32_t innermost = txn->levels[txn->depth].writer;
    return LIKELY(innermost != 0) ? innermost : txn->levels[0].writer;
}

void
txn_ids_begin_term(struct store *store, uint64_t applied_index)
{
    const uint64_t first = applied_index * RANKS_PER_ENTRY;
    uint64_t last = atomic_load(&store->txns.last_rank);
    while (last < first &&
           !atomic_compare_exchange_weak(&store->txns.last_rank, &last, first)) {
    }
    atomic_store(&store->txns.term_rank, MAX(first, last));
}

void
txn_take_rank(struct txn *txn)
{
    /* The addition publishes the flag, for which running_rank() in outcomes.c waits. */
    atomic_store_explicit(&txn->is_taking_rank, true, memory_order_relaxed);
    atomic_store_explicit(&txn->rank, atomic_fetch_add(&txn->store->txns.last_rank, 1) + 1,
                          memory_order_relaxed);
    atomic_store_explicit(&txn->is_taking_rank, false, memory_order_release);
}

void
txn_choose_writer(struct txn *txn)
{
    if (pages_versions(txn->store->pages).cluster >= WRITERS_SINCE) {
        txn->levels[0].writer = (uint32_t)txn_id(txn);
    }
}

void
txn_number_savepoints(struct txn *txn)
{
    if (txn->levels[0].writer == 0) {
        return;
    }
    unsigned depth = txn->depth;
    while (txn->levels[depth].writer == 0) {
        depth--;
    }
    while (++depth <= txn->depth) {
        struct txn_level *level = &txn->levels[depth];
        level->outer_rank_count = txn->savepoint_ranks.size / sizeof(uint64_t);
        level->writer = txn->levels[depth - 1].writer;
        if (txn->savepoint_id_count < SAVEPOINT_IDS_MAX) {
            const uint64_t rank = atomic_fetch_add(&txn->store->txns.last_rank, 1) + 1;
            buf_append(&txn->savepoint_ranks, &rank, sizeof(rank));
            txn->savepoint_id_count++;
            level->writer = (uint32_t)txn_id_of_rank(rank);
        }
    }
}

void
txn_drop_savepoint_ids(struct txn *txn, unsigned depth)
{
    struct txn_level *level = &txn->levels[depth];
    if (level->writer != 0) {
        txn->savepoint_ranks.size = level->outer_rank_count * sizeof(uint64_t);
        level->writer = 0;
    }
}

const uint64_t *
txn_savepoint_ranks(const struct txn *txn, size_t *count_out)
{
    *count_out = txn->savepoint_ranks.size / sizeof(uint64_t);
    return (const void *)txn->savepoint_ranks.data;
}

void
txn_encode_savepoint_ranks(const struct txn *txn, struct buf *out)
{
    size_t count;
    const uint64_t *ranks = txn_savepoint_ranks(txn, &count);
    for (size_t i = 0; i < count; i++) {
        buf_varint(out, ranks[i] - (i == 0 ? txn->gtid.number : ranks[i - 1]));
    }
}
