/* repair.h: a store whose newest checkpoint has bad pages becomes whole again.
 *
 * Promises: a store that was opened for a repair begins no transaction, and writes no
 *           checkpoint but that of store_repair_finish(). So no row is served before it is
 *           proven, and a crash leaves the old checkpoint for the next try.
 * Steps:    store_repair_locally(); if rows are lacking, store_apply() up to the position of
 *           another member's row_source, and store_repair_fetch(); store_repair_finish();
 *           store_close().
 * Does not: send. Questions and answers are bytes that the caller carries.
 * Thread:   one, and never beside store_apply(). A row_source has one thread, too.
 * Fails:    STATUS_CORRUPT for what cannot be repaired; STATUS_LIMIT for a full disk;
 *           STATUS_CANCELLED by the waiter.
 * See:      storage/repair/README.md, docs/adr/0058-page-repair.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/store.h"

struct repair {
    struct store *store;
    struct waiter *waiter;
    /* What was found and done so far. */
    uint64_t bad_pages, tables_rewritten, indexes_rebuilt, rows_fetched;
    char first_bad[DIAG_TEXT_MAX / 2]; /* bad_page_describe(); "": none */
    /* The first table that lacks rows at the checkpoint; id 0: none. */
    struct object_id lacking_table;
    uint64_t lacking_rows; /* and pieces of long values, of all tables */
};

/* Reads every page of the checkpoint, and rewrites each table that has a bad one from the rows
 * that can be read. A table whose rows add up to its stored hash is whole. */
MUST_CHECK enum status store_repair_locally(struct repair *repair, struct diag *diag);

/* Carries a question to row_source_answer() of another member, and replaces *answer_out. */
typedef enum status (*ask_rows_fn)(void *arg, struct slice question, struct buf *answer_out,
                                   struct diag *diag);
/* Fetches the lacking rows from a source at this store's applied position, whose state hash is
 * `proof`. STATUS_CORRUPT: the rows do not add up to it. After a failure of `ask` it may be
 * called again, also at a later position. */
MUST_CHECK enum status store_repair_fetch(struct repair *repair, struct hash128 proof,
                                          ask_rows_fn ask, void *arg, struct diag *diag);

/* Builds the indexes that are missing, and writes a checkpoint. No table may lack rows. */
MUST_CHECK enum status store_repair_finish(struct repair *repair, struct diag *diag);

/* ---- on the other member: its rows as of one position ---- */
struct row_source {
    struct txn *txn; /* keeps vacuum from these rows; NULL: closed */
    uint64_t position;
    struct hash128 hash; /* of the store at that position */
};
/* At the applied position. The waiter is borrowed until the source is closed. */
MUST_CHECK enum status row_source_open(struct row_source *source, struct store *store,
                                       struct waiter *waiter, struct diag *diag);
void row_source_close(struct row_source *source); /* fine if it is closed */
/* Appends the answer, a few hundred KiB at most. STATUS_INVALID: a senseless question. */
MUST_CHECK enum status row_source_answer(struct row_source *source, struct slice question,
                                         struct buf *answer_out, struct diag *diag);
