/* keys.h: maintains the index entries of a changed row.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"
#include "proto/ids.h"

struct change_result;
struct generation;
struct heap;
struct index_definition;
struct txn;
struct warm;

/* A buf on the stack while it is small. */
#define SCRATCH_BYTES ((size_t)512)

struct scratch {
    struct buf buf;
    uint8_t space[SCRATCH_BYTES];
};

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

/* ---- index_scan.c ---- */
/* Fails unless index_usable(). The caller unpins it. */
MUST_CHECK enum status index_pin_usable(struct txn *txn, struct object_id index,
                                        struct generation **index_out, struct diag *diag);

/* ---- keys.c ---- */
void scratch_init(struct scratch *scratch, size_t bound);
void scratch_deinit(struct scratch *scratch);
size_t key_bound(const struct heap *heap, const struct index_definition *definition,
                 struct slice tuple);
/* Inserts the row's entry; waits for writers whose fate decides a unique conflict. Outside the
 * gate. */
MUST_CHECK enum status key_insert(const struct key_writer *writer, struct generation *index,
                                  struct diag *diag);
/* Looks without inserting: STATUS_CONFLICT as key_insert() would, with writer->result filled.
 * What it does not find may be there a moment later: key_insert() decides. */
MUST_CHECK enum status key_find(const struct key_writer *writer, struct generation *index,
                                struct diag *diag);

/* ---- index_fill.c ---- */
/* Until the index is no longer being built; a session's, outside the gate. */
MUST_CHECK enum status index_wait_filled(struct txn *txn, const struct generation *index,
                                         struct diag *diag);

/* ---- table_objects.c ---- */
/* 53100 while the disk is nearly full, or the tablespace of the table or of an index of it. */
MUST_CHECK enum status table__check_growth(struct txn *txn, struct object_id table,
                                           struct diag *diag);
