/* usage.c: see usage.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/usage.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/txn_objects.h"
#include "storage/txn/txn_state.h"

#include <stdlib.h>

/* Each node vacuums for itself, so those counters are not added up over a cluster. */
const struct tally_layout usage_layout = {
    .rules = {[USAGE_LAST_SCAN_US] = TALLY_MAX | TALLY_TIME,
              [USAGE_COUNTED_SINCE_US] = TALLY_MIN,
              [USAGE_VACUUMS] = TALLY_SUM | TALLY_LOCAL,
              [USAGE_LAST_VACUUM_US] = TALLY_MAX | TALLY_TIME | TALLY_LOCAL,
              [USAGE_AUTOVACUUMS] = TALLY_SUM | TALLY_LOCAL,
              [USAGE_LAST_AUTOVACUUM_US] = TALLY_MAX | TALLY_TIME | TALLY_LOCAL,
              [USAGE_INSERTED_AT_VACUUM] = TALLY_MAX | TALLY_LOCAL,
              [USAGE_LAST_ANALYZE_US] = TALLY_MAX | TALLY_TIME,
              [USAGE_LAST_AUTOANALYZE_US] = TALLY_MAX | TALLY_TIME,
              [USAGE_CHANGED_AT_ANALYZE] = TALLY_MAX,
              [USAGE_OWNER] = TALLY_MAX},
    .slot_count = 64,
    .owner_no = USAGE_OWNER,
};

uint64_t
usage_key(uint32_t owner, struct object_id object)
{
    return object.v < CATALOG_OBJECT_ID_END ? (uint64_t)owner << 32 | object.v : object.v;
}

void
usage_init(struct usage *usage, struct tally_writer *writer)
{
    *usage = (struct usage){.writer = writer, .rest.layout = &usage_layout};
}

void
usage_deinit(struct usage *usage)
{
    tally_set_clear(&usage->rest);
}

static NOINLINE void
add_scan(struct tally_set *set, const struct counted_scan *scan)
{
    tally_set_add(set, scan->object.v, USAGE_SCANS, scan->scans);
    tally_set_add(set, scan->object.v, USAGE_TUPLES_READ, scan->read);
    tally_set_add(set, scan->object.v, USAGE_TUPLES_FETCHED, scan->fetched);
}

struct tally_set
usage_of_transaction(const struct txn *txn)
{
    const struct usage *usage = txn->usage;
    struct tally_set all = {.layout = &usage_layout};
    for (unsigned i = 0; usage != NULL && i < usage->rest.count; i++) {
        tally_set_merge(&all, &usage->rest.items[i]);
    }
    if (usage != NULL && usage->first_scan.object.v != 0) {
        add_scan(&all, &usage->first_scan);
    }
    return all;
}

struct scan_usage
usage_begin_scan(const struct txn *txn)
{
    return (struct scan_usage){.sink = txn->usage, .scans = 1};
}

static inline struct tally_slot *
slot_of(const struct usage *usage, struct object_id object)
{
    return tally_slot(usage->writer, usage_key(usage->writer->owner, object));
}

static void
add_pages(struct tally_slot *slot, struct page_counts pages)
{
    tally_add(slot, USAGE_PAGES_HIT, pages.hits);
    if (UNLIKELY(pages.reads != 0)) {
        tally_add(slot, USAGE_PAGES_READ, pages.reads);
    }
}

void
usage_end_scan(const struct scan_usage *scan, struct object_id object)
{
    struct usage *usage = scan->sink;
    if (usage == NULL) {
        return;
    }
    struct tally_slot *slot = slot_of(usage, object);
    uint64_t scans = scan->scans, read = scan->read, fetched = scan->fetched;
    tally_add(slot, USAGE_SCANS, scans);
    tally_add(slot, USAGE_TUPLES_READ, read);
    tally_add(slot, USAGE_TUPLES_FETCHED, fetched);
    tally_put(slot, USAGE_LAST_SCAN_US, (uint64_t)usage->start_us);
    add_pages(slot, scan->pages);
    if (usage->first_scan.object.v == 0) {
        usage->first_scan = (struct counted_scan){object, scans, read, fetched};
    } else {
        add_scan(&usage->rest, &(struct counted_scan){object, scans, read, fetched});
    }
}

void
usage_add_pages(const struct scan_usage *scan, struct object_id table, struct page_counts pages)
{
    if (scan->sink != NULL) {
        add_pages(slot_of(scan->sink, table), pages);
    }
}

void
usage_add(const struct txn *txn, struct object_id object, enum usage_counter counter,
          uint64_t amount)
{
    if (txn->usage != NULL) {
        tally_add(slot_of(txn->usage, object), counter, amount);
        tally_set_add(&txn->usage->rest, object.v, counter, amount);
    }
}

struct usage *
usage_suspend(struct txn *txn)
{
    struct usage *usage = txn->usage;
    txn->usage = NULL;
    return usage;
}

void
usage_resume(struct txn *txn, struct usage *usage)
{
    txn->usage = usage;
}

static void
note_counted_since(struct tally_book *book, struct object_id index, int64_t now_us)
{
    tally_book_merge(book, &(struct tally){.key = index.v,
                                           .values[USAGE_COUNTED_SINCE_US] = (uint64_t)now_us});
}

void
usage_note_new_index(const struct txn *txn, struct object_id index)
{
    if (txn->usage != NULL) {
        note_counted_since(txn->usage->writer->book, index, txn->usage->start_us);
    }
}

/* An object that a running transaction has made is there, too. */
static bool
is_gone(void *arg, const struct tally *tally)
{
    struct store *store = arg;
    if (tally->key > UINT32_MAX) {
        return false;
    }
    mutex_lock(&store->objects.mu);
    bool gone = objects__newest(store, (struct object_id){(uint32_t)tally->key}) == NULL;
    mutex_unlock(&store->objects.mu);
    return gone;
}

void
usage_follow_objects(struct store *store, struct tally_book *book, uint64_t heir,
                     int64_t now_us)
{
    ASSERT(heir > UINT32_MAX);
    tally_book_remove(book, is_gone, store, heir);
    unsigned table_count;
    struct object_id *tables = objects_tables(store, &table_count);
    for (unsigned t = 0; t < table_count; t++) {
        unsigned count;
        struct generation **indexes = objects_pin_indexes(store, tables[t], &count);
        for (unsigned i = 0; i < count; i++) {
            note_counted_since(book, indexes[i]->id, now_us);
            generation_unpin(indexes[i]);
        }
        free((void *)indexes);
    }
    free(tables);
}
