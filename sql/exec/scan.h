/* scan.h: stored rows to vectors (sql/exec only).
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "storage/heap/scan_pages.h"

#define PAGE_ROWS_MAX 512U   /* that a scan takes from a page at a time */
#define SEARCH_ROWS_MAX 128U /* ids in a batch for a GIN_FETCH */

struct decode_step {
    int slot;         /* -1: stepped over */
    unsigned size;    /* 0: varying */
    bool late;        /* long values stay references */
    bool is_filtered; /* the scan's filter reads it */
};

/* A value of the batch that does not lie in its row as it is. */
struct long_cell {
    unsigned slot, row;
    bool loaded; /* or it stays a reference */
    struct column_value value;
};

struct decoder {
    unsigned count; /* leading columns that are looked at */
    struct decode_step *steps;
    struct value *missing; /* by column: its value in rows that are older than it */
    int row_slot, tuple_slot, partition_slot, ctid_slot, xmin_slot; /* -1: not wanted */
    struct object_id source; /* whose rows they are: the table's, or a session's copy of it */
    struct txn *past;        /* reads a table AS OF SNAPSHOT; else NULL */
    struct prefetch *next_page; /* of a sequential scan; else NULL */
    /* of the batch in hand; in its arena */
    struct long_cell *cells;
    unsigned cell_count, cell_capacity;
    size_t cell_bytes; /* that their values will take */
};

void decoder__init(struct decoder *decoder, const struct plan_node *plan, struct arena *arena);
/* Vectors of `capacity` rows. */
void decoder__begin(struct decoder *decoder, const struct plan_node *plan, unsigned capacity,
                    struct vector *columns, struct arena *arena);
/* Puts up to `count` rows at `first`; answers how many: few of them when they are large. */
unsigned decoder__add(struct decoder *decoder, const struct row_view *views, unsigned count,
                      unsigned first, unsigned capacity, struct vector *columns,
                      struct arena *arena);
/* Applies the node's filter to its own batch, in place. */
MUST_CHECK enum status scan__filter_batch(struct node *node, bool *any_out);
/* The same for a batch of the decoder, whose long values are loaded: those that the filter
 * needs, and the others for rows that it leaves. */
MUST_CHECK enum status decoder__filter(struct decoder *decoder, struct node *node,
                                       bool *any_out);
/* scan_columns.c: the columns of decoder__add(), one at a time for all rows. False, with
 * nothing done: the rows are not alike enough for that. */
bool decoder__add_by_column(const struct decoder *decoder, const struct row_view *views,
                            unsigned count, unsigned first, unsigned capacity,
                            struct vector *columns, struct arena *arena);
/* long_cells.c */
void decoder__note_long(struct decoder *decoder, const struct long_cell *cell,
                        struct arena *arena);
MUST_CHECK enum status decoder__filter_long(struct decoder *decoder, struct node *node,
                                            bool *any_out);

/* The values of `any`, which is an IN or = ANY, in the node's scratch. */
MUST_CHECK enum status scan__list_values(struct node *node, const struct px *any,
                                         const struct type **type_out,
                                         struct value **values_out, unsigned *count_out);

/* ---- a sequential scan at the bottom of a pipeline (gather.h) ---- */
void seq_scan__set_gather(struct node *node, struct node *gather);
struct table_scan *seq_scan__table_scan(const struct node *node); /* NULL unless it runs */
uint64_t seq_scan__rows_read(const struct node *node);            /* before its filter */
/* The scan of a clone, while that of its model runs. */
void seq_scan__open_beside(struct node *node, struct node *model);
void seq_scan__resume(struct node *node, struct page_range pages);
