/* table_internal.h: what the files that change tables and indexes share; for storage/heap only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/table_apply.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_internal.h"
#include "storage/txn/usage.h"

/* ---- index_scan.c ---- */
/* Fails unless index_usable(). The caller unpins it. */
MUST_CHECK enum status index_pin_usable(struct txn *txn, struct object_id index,
                                        struct generation **index_out, struct diag *diag);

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
