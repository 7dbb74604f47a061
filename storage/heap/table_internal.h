/* table_internal.h: what the files of heap, vacuum and verify share.
 *
 * Picture:  row map [row id] -> head -> previous -> .. (older versions). Undone versions
 *           (aborted, or VERSION_DEAD) may stand at the head, never behind a live one; those
 *           linked over are orphans: on a page, in no chain.
 * Claim:    who sets xmax on the newest version that is not undone, under its page's latch, has
 *           the row; linking the successor comes after and may cross several holds of the gate.
 * Latches:  index leaf, then row map page, then heap page; one heap page at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree.h"
#include "storage/btree/key.h"
#include "storage/btree/terms.h"
#include "storage/heap/heap_page.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/table_apply.h"
#include "storage/store_internal.h"
#include "storage/txn/usage.h"

/* ---- one generation of a table, as the heap needs it; a value ---- */
struct heap {
    struct store *store;
    struct pages *pages;
    uint32_t page_size;
    struct object_id table;
    struct space_id space, row_map, free_map;
    struct body *body;
    struct table_memory *memory;
    struct free_space *free_space; /* free_space.h */
    struct page_watch *watch;
    const struct table_definition *definition;
};
struct heap heap_of(struct store *store, struct generation *table);
/* Of the table, or of its long values: the rest stays. */
void heap_set_body(struct heap *heap, struct body *body);
struct btree btree_of(struct store *store, const struct generation *index);

/* ---- heap_memory.c: what is kept in memory beside a table's pages ---- */
struct page_no heap_memory_target(const struct heap *heap); /* of this thread */
void heap_memory_set_target(struct table_memory *memory, struct page_no no);
struct key_claims *heap_memory_claims(const struct heap *heap); /* key_claims.h */
/* False: another vacuum of this table is under way. */
bool heap_memory_begin_vacuum(struct table_memory *memory);
void heap_memory_end_vacuum(struct table_memory *memory);
/* An index of the table is to be filled, which keeps vacuum out. False: one is still under way;
 * no other begins until heap_memory_end_fill(), which is due in any case. */
bool heap_memory_begin_fill(struct table_memory *memory);
void heap_memory_end_fill(struct table_memory *memory, bool begun);
/* No version moves to another page between these two. Whoever reads the heap in the order of
 * its pages, beside other threads, calls them without holding a latch. */
void heap_memory_begin_scan(struct table_memory *memory);
void heap_memory_end_scan(struct table_memory *memory);
/* Around the move of one version (vacuum/compact.c). False: a scan is open. */
bool heap_memory_begin_move(struct table_memory *memory);
void heap_memory_end_move(struct table_memory *memory);

/* ---- row_map.c ---- */
/* `warm` NULL: outside the gate; else inside it. */
MUST_CHECK enum status row_map_read(const struct heap *heap, struct row_id row,
                                    struct warm *warm, struct version_at *at_out,
                                    struct diag *diag);
void row_map_read_ahead(const struct heap *heap, struct row_id row); /* as page_read_ahead() */
/* Pins the page of the row's entry, making it if need be. Outside the gate. */
MUST_CHECK enum status row_map_pin(const struct heap *heap, struct row_id row,
                                   struct warm *warm, struct page **page_out,
                                   struct diag *diag);
struct version_at row_map_get(const struct heap *heap, struct page *page, struct row_id row);
/* Under the exclusive latch, dirty. */
void row_map_put(const struct heap *heap, struct page *page, struct row_id row,
                 struct version_at at);
/* Inside the gate; latches. */
void row_map_set(const struct heap *heap, struct page *page, struct row_id row,
                 struct version_at at);
uint64_t row_map_rows_per_page(const struct heap *heap);

/* ---- walk.c: along a row's versions, newest first ---- */
struct walk {
    const struct heap *heap;
    struct warm *warm; /* NULL: outside the gate */
    struct row_id row;
    struct version_at head; /* what the row map said */
    struct version_at at;   /* of the version */
    struct page *page;      /* pinned while `version` is used */
    struct version version; /* as of one look; the tuple is borrowed from the page */
    unsigned restarts, pages_visited;
};
/* A walk inside the gate starts over after each miss, so it is certain to end only while its
 * pages fit `warm`. True: the caller must walk this chain outside the gate. */
static inline bool
walk_is_too_long(const struct walk *walk)
{
    return walk->warm != NULL && walk->pages_visited > WARM_PAGES_MAX / 2;
}
void walk_init(struct walk *walk, const struct heap *heap, struct row_id row,
               struct warm *warm);
/* The head, or the next older version. After a restart newer ones may come again.
 * *there_out false: the end. */
MUST_CHECK enum status walk_step(struct walk *walk, bool *there_out, struct diag *diag);
void walk_end(struct walk *walk);
/* Steps to the newest version that is not undone. */
MUST_CHECK enum status walk_newest(struct walk *walk, bool *there_out, struct diag *diag);
/* Steps to the version that the snapshot sees. */
MUST_CHECK enum status walk_visible(struct walk *walk, const struct txn *txn, bool *there_out,
                                    struct diag *diag);

/* ---- table_read.c ---- */
/* heap_page_collect() of a pinned page, under its latch, for a reader that goes through the
 * pages in order. The tuples are lent while the page is pinned. */
unsigned heap_collect(const struct heap *heap, struct page *page, struct version_test test,
                      struct row_view *rows_out);

/* ---- index_scan.c ---- */
/* Fails unless index_usable(). The caller unpins it. */
MUST_CHECK enum status index_pin_usable(struct txn *txn, struct object_id index,
                                        struct generation **index_out, struct diag *diag);

/* ---- version.c: who sees what ---- */
bool version_undone(struct store *store, const struct version *version);
bool version_visible(const struct txn *txn, const struct version *version);
/* What a writer makes of the xid in xmin or xmax; `is_csn`: of the flags. */
enum xid_state version_writer_state(struct store *store, uint64_t value, bool is_csn,
                                    struct csn *csn_out);
/* Superseded or deleted at or below the horizon: nobody can see it. */
bool version_expired(struct store *store, const struct version *version, struct csn horizon);
/* Its writer has committed, and it was not superseded or deleted at or below `moment`. */
bool version_outlives(struct store *store, const struct version *version, struct csn moment);
/* Does a snapshot at `moment` see it, leaving aside the snapshot's own writes? */
bool version_lives_at(struct store *store, const struct version *version, struct csn moment);
/* Was it written, or ended, by a transaction that runs or has committed after `moment`? */
bool version_begins_after(struct store *store, const struct version *version,
                          struct csn moment);
bool version_ends_after(struct store *store, const struct version *version, struct csn moment);
/* Live for a builder: not undone, not superseded by what committed or is the builder's own. */
typedef bool (*version_own_fn)(const void *arg, struct xid xid);
bool version_live(struct store *store, const struct version *version, version_own_fn own,
                  const void *arg);

/* ---- place.c: putting versions on pages, inside the gate ---- */
/* Makes room on the page (latched exclusive) for a tuple of `need` bytes if that is possible:
 * prunes, compacts. Slices into the page are void after it. */
bool place_make_room(const struct heap *heap, struct page *page, size_t need);
bool place_stamp(const struct heap *heap, struct version *version, struct csn horizon);
void place_prune(const struct heap *heap, struct page *page, struct csn horizon);
/* Puts the version on *target (pinned, or NULL) or another page that takes its place: this
 * thread's, one with room, a new one. */
MUST_CHECK enum status place_version(const struct heap *heap, struct warm *warm,
                                     const struct version *version, struct page **target,
                                     struct version_at *at_out, struct diag *diag);
MUST_CHECK enum status place_check_size(const struct heap *heap, struct slice tuple,
                                        struct diag *diag);

/* ---- keys.c: the indexes of a changed row ---- */
/* A buf on the stack while it is small. */
#define SCRATCH_BYTES ((size_t)512)
struct scratch {
    struct buf buf;
    uint8_t space[SCRATCH_BYTES];
};
void scratch_init(struct scratch *scratch, size_t bound);
void scratch_deinit(struct scratch *scratch);
size_t key_bound(const struct heap *heap, const struct index_definition *definition,
                 struct slice tuple);

/* Do both tuples have the same key in the index? */
bool keys_equal(const struct heap *heap, const struct index_definition *definition,
                struct slice a, struct slice b);

/* The terms of a stored version; it has none if its program fails, because then its writer
 * failed. Reads long values, so the caller holds no latch. */
MUST_CHECK enum status terms_of_version(struct term_set *out, const struct heap *heap,
                                        const struct index_definition *definition,
                                        struct slice tuple, struct diag *diag);

/* Until the index is no longer being built; a session's, outside the gate. */
MUST_CHECK enum status index_wait_filled(struct txn *txn, const struct generation *index,
                                         struct diag *diag);

struct key_writer {
    const struct heap *heap;
    struct txn *txn; /* NULL at apply: no admission, no unique check */
    struct warm *warm;
    struct row_id row;
    struct slice tuple;
    bool is_update;               /* the row may have had this key before */
    bool never_waits;             /* key_find(): an undecided conflict counts as one */
    struct change_result *result; /* 23505: who is in the way */
};
/* Inserts the row's entry; waits for writers whose fate decides a unique conflict. Outside the
 * gate. */
MUST_CHECK enum status key_insert(const struct key_writer *writer, struct generation *index,
                                  struct diag *diag);
/* Looks without inserting: STATUS_CONFLICT as key_insert() would, with writer->result filled.
 * What it does not find may be there a moment later: key_insert() decides. */
MUST_CHECK enum status key_find(const struct key_writer *writer, struct generation *index,
                                struct diag *diag);

/* 53100 while the disk is nearly full, or the tablespace of the table or of an index of it. */
MUST_CHECK enum status table__check_growth(struct txn *txn, struct object_id table,
                                           struct diag *diag);
