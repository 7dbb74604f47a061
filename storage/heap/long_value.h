/* long_value.h: values that do not lie in their rows, and those that lie there compressed.
 *
 * Promises: a row takes about a third of a small page at most: of a longer one the longest
 *           values are compressed, and if that is not enough they go out, into pieces in a heap
 *           beside the table's. The row refers to them. Rows of a table never share a value;
 *           the versions of one row do, until an update gives the column another value or the
 *           row is deleted: that transaction ends the pieces, as it ends the version. So a
 *           piece can go when the last version that refers to it can (vacuum, rule 7).
 * Layout:   docs/format/tuple.md (references), docs/format/heap.md (pieces).
 * Thread:   a session's, apply, vacuum; never inside the gate.
 * Fails:    as table.h; STATUS_CORRUPT for a value without its pieces, STATUS_NOT_FOUND where
 *           they may have gone with the version (`txn` NULL).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "storage/heap/pack.h"
#include "storage/heap/walk.h"

/* The same for all page sizes, for the log carries rows and pieces as they are. */
#define ROW_BYTES_GOAL ((size_t)1300)     /* three rows a page of 4 KiB */
#define ROW_BYTES_SMALLEST ((size_t)4004) /* what such a page can take at all */
#define PIECE_BYTES ((size_t)3996)        /* one a page of 4 KiB, eight one of 32 KiB */

/* A value's pieces are one run of blocks, each behind a u32: its size, and whether it lies
 * there as it is or packed. */
#define BLOCK_HEAD_BYTES 4
#define BLOCK_PLAIN (UINT32_C(1) << 31)

/* The heap of the pieces of the table's values. False: none was ever written. */
bool heap_of_pieces(const struct heap *table, struct heap *pieces_out);

/* A reference taken apart. */
struct long_value {
    size_t size;         /* of the value */
    uint64_t stored;     /* bytes of all its pieces */
    struct row_id first; /* piece; the others follow it */
};
struct long_value long_value_of(const struct column_value *value);
uint64_t long_value_pieces(const struct long_value *value);

/* A lent value becomes the plain one that it stands for; others stay. */
static inline void
column_value_take_lent(struct column_value *value)
{
    if (value->form == COLUMN_LENT) {
        struct slice lent;
        ASSERT(value->bytes.size == sizeof(lent));
        memcpy(&lent, value->bytes.data, sizeof(lent));
        *value = (struct column_value){.bytes = lent};
    }
}

/* ---- reading ---- */
/* The first `size` bytes of a value of any form. `txn`: the row is one that its snapshot sees,
 * or NULL: of any version that is not undone. */
MUST_CHECK enum status heap_value_read(const struct heap *table, const struct txn *txn,
                                       const struct column_value *value, uint8_t *to,
                                       size_t size, struct diag *diag);
/* Is the value the same as `bytes`? Reads no further than to the first difference. */
MUST_CHECK enum status heap_value_equals(const struct heap *table, const struct txn *txn,
                                         const struct column_value *value, struct slice bytes,
                                         bool *equal_out, struct diag *diag);

/* ---- writing ---- */
static inline bool
row_is_small(struct slice tuple)
{
    return tuple.size <= ROW_BYTES_GOAL && tuple_is_plain(tuple);
}
/* Of a row that is not small: would row_shrink() change it? */
bool row_can_shrink(struct txn *txn, const struct table_view *view, struct slice tuple);
/* Makes of `tuple` the one that is stored, in `out`: its long values are written. Values that
 * `old`, the version to be superseded, has too are shared; empty: there is none. */
MUST_CHECK enum status row_shrink(struct txn *txn, const struct table_view *view,
                                  struct slice tuple, struct slice old, struct buf *out,
                                  struct diag *diag);
/* Writes the value; *value becomes a reference of `reference`'s bytes. */
#define REFERENCE_BYTES_MAX 30
MUST_CHECK enum status heap_value_write(struct txn *txn, const struct heap *table,
                                        struct column_value *value, bool packs,
                                        uint8_t *reference, struct diag *diag);
/* Ends the long values of `tuple` that `kept` does not refer to, and the whole tuple of a
 * stand-in. */
MUST_CHECK enum status heap_values_end(struct txn *txn, const struct heap *table,
                                       struct slice tuple, struct slice kept,
                                       struct diag *diag);
/* Inside the gate: sets xmax and cmax of the piece that the walk is at. */
void piece_mark_ended(const struct heap *heap, const struct walk *walk,
                      const struct version *ended);
/* Does `tuple` refer to a value that `old` does not refer to? */
bool heap_values_are_foreign(const struct heap *table, struct slice tuple, struct slice old);

/* ---- keys of rows whose key columns are not plain (key_source.c) ---- */
struct known_value;
struct key_source {
    struct arena arena;
    struct known_value *known;  /* read before */
    struct known_value *wanted; /* missed by the last look */
    struct buf tuple;
};
void key_source_deinit(struct key_source *source);
/* Frees the values of one version before the next one is looked at. */
static inline void
key_source_forget(struct key_source *source)
{
    if (UNLIKELY(source->arena.used_bytes > 0)) {
        key_source_deinit(source);
    }
}
bool key_source__tuple(struct key_source *source, const struct heap *heap,
                       const struct index_definition *definition, struct slice *tuple);
/* *tuple becomes one with the same values in the index's columns, all plain; mostly it is that
 * already. False: long values must be read first (key_source_read). Under latches, too. */
static inline bool
key_source_tuple(struct key_source *source, const struct heap *heap,
                 const struct index_definition *definition, struct slice *tuple)
{
    return LIKELY(tuple_is_plain(*tuple)) || key_source__tuple(source, heap, definition, tuple);
}
/* Outside the gate, no latch held. */
MUST_CHECK enum status key_source_read(struct key_source *source, const struct heap *heap,
                                       struct diag *diag);
/* Both, for those who hold no latch. */
MUST_CHECK enum status key_source_plain(struct key_source *source, const struct heap *heap,
                                        const struct index_definition *definition,
                                        struct slice *tuple, struct diag *diag);
