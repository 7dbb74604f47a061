/* window_frame.c: which rows a frame holds. Its edges only move forward while the rows of a
 * partition are gone through, so that finding all frames of a partition takes one pass.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/window.h"
#include "sql/types/numeric.h"

#include <math.h>

static bool
is_nan(const struct type *type, const struct value *value)
{
    if (value->is_null) {
        return false;
    }
    return (type == TYPE_FLOAT8 && isnan(value->f64)) ||
           (type == TYPE_NUMERIC && value->bytes.data[0] == NUMERIC_NAN);
}

/* ---- offsets ---- */

static enum status
refuse_offset(struct execution *ex, const char *which, bool is_null)
{
    return is_null ? diag_fail(ex->cx->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                               "frame %s offset must not be null", which)
                   : diag_fail(ex->cx->diag, STATUS_INVALID,
                               SQLSTATE_INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                               "frame %s offset must not be negative", which);
}

static enum status
read_offset(struct execution *ex, const struct plan_window *plan, const struct px *px,
            const char *which, struct arena *arena, int64_t *offset_out)
{
    struct value value, zero;
    *offset_out = 0;
    if (px == NULL) {
        return STATUS_OK;
    }
    TRY(px__value(ex, px, arena, &value));
    if (value.is_null) {
        return refuse_offset(ex, which, true);
    }
    if (plan->mode != FRAME_RANGE) {
        *offset_out = value.i64;
        return value.i64 < 0 ? refuse_offset(ex, which, false) : STATUS_OK;
    }
    TRY(value_from_text(px->type, -1, slice_from_text("0"), arena, &zero, ex->cx->diag));
    return value_compare(px->type, &value, &zero) >= 0 && !is_nan(px->type, &value)
               ? STATUS_OK
               : diag_fail(ex->cx->diag, STATUS_INVALID,
                           SQLSTATE_INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                           "invalid preceding or following size in window function");
}

enum status
frame_finder__init(struct frame_finder *finder, struct execution *ex,
                   const struct plan_window *plan, struct arena *arena)
{
    TRY(read_offset(ex, plan, plan->start.offset, "starting", arena, &finder->start_offset));
    return read_offset(ex, plan, plan->end.offset, "ending", arena, &finder->end_offset);
}

void
frame_finder__begin_partition(struct frame_finder *finder, struct window_rows *in)
{
    finder->start = finder->end = (struct frame_cursor){.place = in->first};
}

/* ---- edges ---- */

static uint32_t
row_edge(struct window_rows *in, int64_t distance)
{
    int64_t place;
    if (__builtin_add_overflow((int64_t)in->place, distance, &place)) {
        return distance < 0 ? in->first : in->end;
    }
    return (uint32_t)MIN(MAX(place, (int64_t)in->first), (int64_t)in->end);
}

/* Where the group of peers with this number begins. */
static uint32_t
group_edge(struct window_rows *in, struct frame_cursor *cursor, int64_t peers_no)
{
    for (; cursor->place < in->end; cursor->place++) {
        bool begins_group = (in->marks[cursor->place] & MARK_PEERS) != 0;
        if (begins_group && cursor->groups_passed >= peers_no) {
            break;
        }
        cursor->groups_passed += begins_group;
    }
    return cursor->place;
}

/* Does the row at `place` come before the limit that the row in hand sets? */
static bool
is_before(struct window_rows *in, uint32_t place, unsigned limit_column, bool or_at,
          bool is_from_nan)
{
    const struct arg_order *key = &in->plan->keys[in->plan->partition_count];
    struct value value, limit;
    window_rows__value(in, in->plan->range_key, place, &value);
    if (value.is_null) {
        return key->nulls_first;
    }
    window_rows__value(in, limit_column, in->place, &limit);
    const struct type *type = in->sorter.types[limit_column];
    int sign = value_compare(type, &value, &limit);
    if (is_nan(type, &limit) && !is_from_nan) {
        sign = is_nan(type, &value); /* infinity less infinity: every number is in range */
    }
    sign = key->descending ? -sign : sign;
    return or_at ? sign <= 0 : sign < 0;
}

/* NULLs are a group of their own, which no offset leaves. */
static uint32_t
range_edge(struct window_rows *in, struct frame_cursor *cursor, unsigned limit_column,
           bool is_end)
{
    struct value value;
    window_rows__value(in, in->plan->range_key, in->place, &value);
    if (value.is_null) {
        return is_end ? in->peers_end : in->peers_first;
    }
    bool is_from_nan = is_nan(in->sorter.types[limit_column], &value);
    while (cursor->place < in->end &&
           is_before(in, cursor->place, limit_column, is_end, is_from_nan)) {
        cursor->place++;
    }
    return cursor->place;
}

/* The place where the frame begins, or the one behind its last row. */
static uint32_t
find_edge(struct window_rows *in, const struct plan_frame_edge *edge, int64_t offset,
          struct frame_cursor *cursor, bool is_end)
{
    const struct plan_window *plan = in->plan;
    switch (edge->bound) {
    case BOUND_FIRST:
        return in->first;
    case BOUND_LAST:
        return in->end;
    case BOUND_CURRENT:
        return plan->mode == FRAME_ROWS ? in->place + is_end
               : is_end                 ? in->peers_end
                                        : in->peers_first;
    default:
        break;
    }
    int64_t distance = edge->bound == BOUND_PRECEDING ? -offset : offset;
    if (plan->mode == FRAME_ROWS) {
        return row_edge(in, distance == INT64_MAX ? distance : distance + is_end);
    }
    if (plan->mode == FRAME_RANGE) {
        return range_edge(in, cursor, edge->limit, is_end);
    }
    int64_t wanted = distance > UINT32_MAX ? UINT32_MAX : distance + in->peers_no + is_end;
    return group_edge(in, cursor, wanted);
}

/* ---- EXCLUDE ---- */

static void
add_part(struct frame *frame, uint32_t first, uint32_t end)
{
    if (first < end) {
        frame->parts[frame->part_count++] = (struct frame_part){first, end};
    }
}

void
frame_finder__find(struct frame_finder *finder, struct window_rows *in, struct frame *frame_out)
{
    const struct plan_window *plan = in->plan;
    uint32_t first = find_edge(in, &plan->start, finder->start_offset, &finder->start, false);
    uint32_t end = find_edge(in, &plan->end, finder->end_offset, &finder->end, true);
    end = MAX(end, first);
    if (plan->exclusion == EXCLUDE_NOTHING) {
        *frame_out =
            (struct frame){.whole = {first, end}, .part_count = 1, .parts = {{first, end}}};
        return;
    }
    bool only_row = plan->exclusion == EXCLUDE_CURRENT;
    uint32_t gap_first = only_row ? in->place : in->peers_first;
    uint32_t gap_end = only_row ? in->place + 1 : in->peers_end;
    frame_out->whole = (struct frame_part){first, end};
    frame_out->part_count = 0;
    add_part(frame_out, first, MIN(end, gap_first));
    if (plan->exclusion == EXCLUDE_TIES && in->place >= first && in->place < end) {
        add_part(frame_out, in->place, in->place + 1);
    }
    add_part(frame_out, MAX(first, gap_end), end);
}

bool
frame__has_open_edge(const struct frame *frame, const struct window_rows *in)
{
    const struct plan_window *plan = in->plan;
    const uint32_t last_edge =
        plan->end.bound == BOUND_LAST ? frame->whole.first : frame->whole.end;
    const bool excludes_peers =
        plan->exclusion != EXCLUDE_NOTHING && plan->exclusion != EXCLUDE_CURRENT;
    return plan->order_count > 0 && ((plan->mode != FRAME_ROWS && last_edge == in->end) ||
                                     (excludes_peers && in->peers_end == in->end));
}

bool
frame_finder__may_grow(const struct frame_finder *finder, const struct window_rows *in,
                       const struct frame *frame)
{
    const enum frame_bound bound = in->plan->end.bound;
    if (in->plan->mode != FRAME_ROWS || bound == BOUND_LAST) {
        return frame->whole.end == in->end;
    }
    return bound == BOUND_FOLLOWING && finder->end_offset >= in->end - in->place;
}
