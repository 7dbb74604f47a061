/* usage.h: what is counted of each table and index; usage_key() gives the key of a tally.
 *
 * Promises: scans and changes of a transaction are counted in txn_options.usage, whether it
 *           commits or not. A scan is counted when it is closed. What apply and vacuum read and
 *           write is not counted.
 * Thread:   the session's.
 * See:      sql/accounting/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tally_book.h"
#include "storage/page/pages.h"
#include "storage/txn/txn.h"

/* Numbers are stored. Times are microseconds since 1970. */
enum usage_counter {
    USAGE_SCANS,          /* of a table: sequential ones */
    USAGE_TUPLES_READ,    /* rows of sequential scans, or entries of an index */
    USAGE_TUPLES_FETCHED, /* rows that an index led to */
    USAGE_LAST_SCAN_US,   /* the start of that scan's transaction */
    USAGE_PAGES_HIT,      /* by scans */
    USAGE_PAGES_READ,
    USAGE_COUNTED_SINCE_US, /* of an index: its creation, or the later start of counting */
    USAGE_INSERTED,
    USAGE_UPDATED,
    USAGE_HOT_UPDATED, /* no index needed a new entry */
    USAGE_DELETED,
    USAGE_VACUUMS,
    USAGE_LAST_VACUUM_US,
    USAGE_AUTOVACUUMS,
    USAGE_LAST_AUTOVACUUM_US,
    USAGE_INSERTED_AT_VACUUM, /* USAGE_INSERTED of all nodes at the last vacuum */
    USAGE_ANALYZES,
    USAGE_LAST_ANALYZE_US,
    USAGE_AUTOANALYZES,
    USAGE_LAST_AUTOANALYZE_US,
    USAGE_CHANGED_AT_ANALYZE, /* usage_changed() of all nodes at the last ANALYZE */
    USAGE_OWNER,              /* of the sessions that use the object */
};
extern const struct tally_layout usage_layout;

/* The object's id. All owners use the catalog tables, and each counts for itself. */
uint64_t usage_key(uint32_t owner, struct object_id object);

static inline uint64_t
usage_changed(const struct tally *table)
{
    return table->values[USAGE_INSERTED] + table->values[USAGE_UPDATED] +
           table->values[USAGE_DELETED];
}

/* Where the transactions of one session count: in the node's book, and each for itself. */
struct usage {
    struct tally_writer *writer;
    int64_t start_us; /* of the newest transaction, whose counts are below */
    /* Its first scan stays out of the set, so that a single look-up needs no memory. */
    struct counted_scan {
        struct object_id object; /* 0: there was none */
        uint64_t scans, read, fetched;
    } first_scan;
    struct tally_set rest;
};
void usage_init(struct usage *usage, struct tally_writer *writer);
void usage_deinit(struct usage *usage);

static inline void
usage_begin_transaction(struct usage *usage, int64_t start_us)
{
    usage->start_us = start_us;
    usage->first_scan.object.v = 0;
    if (UNLIKELY(usage->rest.count != 0)) {
        tally_set_clear(&usage->rest);
    }
}
/* The scans and changed rows of the transaction so far. The caller clears the set. */
struct tally_set usage_of_transaction(const struct txn *txn);

/* What a scan has done so far. */
struct scan_usage {
    struct usage *sink; /* NULL: the transaction counts nothing */
    uint64_t scans, read, fetched;
    struct page_counts pages;
};
struct scan_usage usage_begin_scan(const struct txn *txn);
void usage_end_scan(const struct scan_usage *scan, struct object_id object);
/* Pages of its table that the scan of an index has read. */
void usage_add_pages(const struct scan_usage *scan, struct object_id table,
                     struct page_counts pages);

/* Adds the pages that this thread has pinned since it took `before`. */
static inline void
page_counts_add_since(struct page_counts *sum, struct page_counts before)
{
    struct page_counts now = pages_counts_of_thread();
    sum->hits += now.hits - before.hits;
    sum->reads += now.reads - before.reads;
}

void usage_add(const struct txn *txn, struct object_id object, enum usage_counter counter,
               uint64_t amount);
/* The transaction counts nothing until usage_resume() gets the result back. */
struct usage *usage_suspend(struct txn *txn);
void usage_resume(struct txn *txn, struct usage *usage);
void usage_note_new_index(const struct txn *txn, struct object_id index);

/* Removes the tallies of objects that the store has no more, adding them to the tally `heir`,
 * and notes `now_us`, unless 0, as USAGE_COUNTED_SINCE_US of each index that has no earlier
 * one. */
void usage_follow_objects(struct store *store, struct tally_book *book, uint64_t heir,
                          int64_t now_us);
