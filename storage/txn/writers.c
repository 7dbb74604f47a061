/* writers.c: see writers.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/writers.h"
#include "storage/store_shared.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"

/* ---- the lists of the shelves ---- */

/* The count is sequentially consistent. So a transaction that joins and then looks for the only
 * writer either finds it, or is met by that one's search (only_writer.c). */
void
writers_join(struct txn *txn)
{
    ASSERT(mutex_held(&txn->shelf->mu) && !txn->in_running);
    txn->in_running = true;
    list_push_back(&txn->shelf->writers, &txn->running_link);
    atomic_fetch_add(&txn->shelf->writer_count, 1);
}

void
writers_leave(struct txn *txn)
{
    ASSERT(mutex_held(&txn->shelf->mu));
    if (txn->in_running) {
        txn->in_running = false;
        list_remove(&txn->running_link);
        atomic_fetch_sub(&txn->shelf->writer_count, 1);
    }
}

static struct txn *
search_shelf(struct txn_shelf *shelf, writer_test_fn matches, void *arg)
{
    LIST_EACH(it, &shelf->writers)
    {
        struct txn *writer = LIST_ITEM(it, struct txn, running_link);
        if (matches(writer, arg)) {
            return writer;
        }
    }
    return NULL;
}

struct txn *
writers_search(struct txns *txns, writer_test_fn matches, void *arg)
{
    struct txn *found = NULL;
    for (unsigned i = 0; i < TXN_SHELVES && found == NULL; i++) {
        struct txn_shelf *shelf = &txns->shelves[i];
        if (atomic_load(&shelf->writer_count) != 0) {
            mutex_lock(&shelf->mu);
            found = search_shelf(shelf, matches, arg);
            mutex_unlock(&shelf->mu);
        }
    }
    return found;
}

/* ---- numbers ---- */

struct mutex *
writers_number_mutex(struct txns *txns, uint64_t number)
{
    return &txns->numbers[number % TXN_NUMBER_PARTS].mu;
}

/* The link that leads to the transaction with this number, or the end of its bucket. */
static struct txn **
link_of(struct txns *txns, uint64_t number)
{
    struct txn_numbers *part = &txns->numbers[number % TXN_NUMBER_PARTS];
    ASSERT(mutex_held(&part->mu));
    struct txn **link = &part->buckets[number / TXN_NUMBER_PARTS % TXN_NUMBER_BUCKETS];
    while (*link != NULL && (*link)->gtid.number != number) {
        link = &(*link)->number_next;
    }
    return link;
}

struct txn *
writers_by_number(struct txns *txns, uint64_t number)
{
    return *link_of(txns, number);
}

void
writers_assign_gtid(struct txn *txn)
{
    struct store *store = txn->store;
    const uint64_t number = atomic_load(&txn->rank);
    struct mutex *mutex = writers_number_mutex(&store->txns, number);
    ASSERT(mutex_held(&txn->shelf->mu));
    mutex_lock(mutex);
    txn->gtid = (struct gtid){.origin = store->options.origin,
                              .incarnation = store->options.incarnation,
                              .term = atomic_load(&txn->term),
                              .number = number};
    txn->number_next = NULL;
    *link_of(&store->txns, number) = txn;
    mutex_unlock(mutex);
}

void
writers_forget(struct txn *txn)
{
    const uint64_t number = txn->gtid.number;
    if (txn->in_running) {
        mutex_lock(&txn->shelf->mu);
        writers_leave(txn);
        mutex_unlock(&txn->shelf->mu);
    }
    if (number != 0) {
        struct mutex *mutex = writers_number_mutex(&txn->store->txns, number);
        mutex_lock(mutex);
        struct txn **link = link_of(&txn->store->txns, number);
        ASSERT(*link == txn);
        *link = txn->number_next;
        txn->gtid.number = 0;
        mutex_unlock(mutex);
    }
}
