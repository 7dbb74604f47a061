/* window.h: rows that calls with OVER look at (sql/exec only).
 *
 * Picture:  places   0 1 2 | 3 4 5 6 7 | 8 ..   all rows, by partition, then by ORDER BY
 *                          ^first      ^end       the partition of the row in hand
 *                            [4 5] 6              peers: rows that ORDER BY does not tell apart
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/spill.h"

enum place_mark { MARK_PARTITION = 1, MARK_PEERS = 2 }; /* one begins here */

#define WINDOW_READERS 8U /* ends of frames, neighbours .. each goes forward by itself */

struct window_rows {
    const struct plan_window *plan;
    struct row_sorter sorter; /* of the input's columns, then the kept plan->values */
    unsigned input_count;     /* columns */
    uint32_t count;
    /* An argument of a call has failed for some row, which may never be wanted. So the calls
     * ignore their kept values, and compute them as they take the rows. */
    bool has_bad_argument;
    /* Beyond the operator's memory, or if it is paced: the sorted rows, by place. */
    bool is_stored;
    struct row_store store;
    struct store_reader readers[WINDOW_READERS];
    uint64_t used_at[WINDOW_READERS], find_count; /* by find_count */
    enum status status; /* of reading them; looked at after each row */
    uint8_t *marks;     /* by place */
    uint32_t first, end;
    /* of the row in hand */
    uint32_t place, peers_first, peers_end;
    uint32_t peers_no; /* in the partition, from 0 */
};
/* The rows among which the row at a place lies, and its number there. *together_out: so many
 * places from this one on are found there, too. Borrowed until as many others were looked for
 * as there are readers. NULL: in->status says why. */
const struct rows *window_rows__find(struct window_rows *in, uint32_t place,
                                     uint32_t *number_out, uint32_t *together_out);
/* The column's value in that row; borrowed likewise. */
static inline void
window_rows__value(struct window_rows *in, unsigned column, uint32_t place,
                   struct value *value_out)
{
    uint32_t number, together;
    const struct rows *rows = window_rows__find(in, place, &number, &together);
    if (rows == NULL) {
        *value_out = (struct value){.is_null = true};
        return;
    }
    rows__value(rows, column, number, value_out);
}

/* ---- window_frame.c ---- */
/* Places of the rows in a frame, in order. Without EXCLUDE one part, which may be empty. */
struct frame {
    struct frame_part {
        uint32_t first, end;
    } whole; /* whatever EXCLUDE takes out */
    unsigned part_count;
    struct frame_part parts[3];
};
struct frame_cursor { /* where an edge of the last frame was: edges never go back */
    uint32_t place;
    int64_t groups_passed; /* of peers: those that begin before `place` */
};
struct frame_finder {
    int64_t start_offset, end_offset; /* ROWS, GROUPS */
    struct frame_cursor start, end;
};
/* Computes the offsets: 22004, 22013. */
MUST_CHECK enum status frame_finder__init(struct frame_finder *finder, struct execution *ex,
                                          const struct plan_window *plan, struct arena *arena);
void frame_finder__begin_partition(struct frame_finder *finder, struct window_rows *in);
/* It may be called again for the same row when the partition has grown. */
void frame_finder__find(struct frame_finder *finder, struct window_rows *in,
                        struct frame *frame_out);
/* Has an edge that goes by ORDER BY reached in->end? PostgreSQL finds those edges for each row,
 * whether a call needs them or not. */
bool frame__has_open_edge(const struct frame *frame, const struct window_rows *in);
/* Would the frame that was found last get more rows if the partition had more? */
bool frame_finder__may_grow(const struct frame_finder *finder, const struct window_rows *in,
                            const struct frame *frame);

/* ---- window_call.c ---- */
struct taken_value { /* row `row` of the batch gets an argument as of the row at `place` */
    uint32_t place;
    uint16_t row, arg_no;
};
struct window_call {
    const struct plan_window_call *plan;
    struct execution *ex;
    /* an aggregate, fed with places fed_first .. fed_end */
    struct arena arena;
    void *state, *func_state;
    void *leaving;          /* a state for the rows that leave the frame */
    bool is_fed, has_value; /* has_value: `value` is that of the rows fed */
    uint32_t fed_first, fed_end;
    uint32_t fed_for; /* a volatile one with EXCLUDE: the place of the row in hand */
    struct value value;
    struct scratch feed;
    struct value number; /* the buckets of ntile(), or a volatile offset */
    uint32_t null_count; /* ntile(): first rows of the partition whose argument is NULL */
    uint16_t row;        /* of the batch: the row in hand */
    struct buf taken;    /* struct taken_value: those that are still to be computed */
};
void window_call__begin_batch(struct window_call *call);
void window_call__begin_partition(struct window_call *call);
/* Computes a function's offset or row number for the row in hand, if that argument is
 * volatile. Call it once for each row, before the next two. */
MUST_CHECK enum status window_call__compute_offset(struct window_call *call,
                                                   struct window_rows *in);
/* Would the call, for the row in hand, look at a row behind in->end if there were one? */
bool window_call__looks_further(struct window_call *call, struct window_rows *in,
                                const struct frame_finder *finder, const struct frame *frame);
/* Of the row in hand; it lives in `arena` or in the rows. It is NULL if it is an argument that
 * is not kept: window_call__end_batch() computes those, and puts them into `result`. */
MUST_CHECK enum status window_call__value(struct window_call *call, struct window_rows *in,
                                          const struct frame *frame, struct arena *arena,
                                          struct value *value_out);
/* `result` has room for `capacity` rows. If one of them fails, node->out may end before it. */
MUST_CHECK enum status window_call__end_batch(struct window_call *call, struct window_rows *in,
                                              struct node *node, unsigned capacity,
                                              struct vector *result);
void window_call__deinit(struct window_call *call);
/* Brings the volatile aggregates among all `calls` of the window to the frame, in PostgreSQL's
 * order: each row goes to all of them before the next, and again if the frame's start moves. */
MUST_CHECK enum status window_calls__feed_volatile(struct window_call *calls,
                                                   struct window_rows *in,
                                                   const struct frame *frame);
