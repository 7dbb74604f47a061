/* row_list.h: the row ids of one key, packed as an item of a leaf has them.
 *
 * Layout:   the highest row, and then the gap down to each next lower row, as LEB128. A new row
 *           is mostly the highest, so adding it reads no gap. See docs/format/btree.md.
 * Promises: a removal never makes the gaps longer, and an addition at most by one gap's bytes.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "proto/ids.h"

#define ROW_GAPS_MAX 255U /* bytes, of a list that is stored */
#define ROW_LIST_MAX (ROW_GAPS_MAX + 1)
#define ROW_GAP_BYTES_MAX 10U

/* A copy that can be changed. */
struct row_list {
    struct row_id last;
    size_t size;
    uint8_t gaps[ROW_GAPS_MAX + ROW_GAP_BYTES_MAX];
};

/* ---- stored lists ---- */
/* Writes the rows in rising order, and returns their number. */
unsigned row_list_read(struct row_id last, struct slice gaps,
                       struct row_id rows_out[ROW_LIST_MAX]);
unsigned row_list_count(struct slice gaps);
struct row_id row_list_first(struct row_id last, struct slice gaps);
bool row_list_has(struct row_id last, struct slice gaps, struct row_id row);
/* Are all gaps whole, above zero, and together at most `last`? */
bool row_list_is_valid(struct row_id last, struct slice gaps);

/* ---- changes ---- */
void row_list_load(struct row_list *list, struct row_id last, struct slice gaps);
/* Adds a row that the list lacks, once after a load. Returns whether it lies between two. */
bool row_list_add(struct row_list *list, struct row_id row);
/* Removes one of at least two rows. */
void row_list_remove(struct row_list *list, struct row_id row);
/* Moves the lower rows, of at least two, away. Each part has half of the bytes at most. */
void row_list_cut(struct row_list *list, struct row_list *lower_out);
