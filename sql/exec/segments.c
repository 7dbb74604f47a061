/* segments.c: SEGMENT and INCREMENTAL, which sql/plan/segments.c explains.
 *
 * A segment ends at the last change of the keys in a batch of the input. The rest of that batch
 * begins the next segment.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

struct segment_node {
    struct node node;
    struct rows last; /* the keys of the last row that was read, once there is one */
    struct batch *in; /* its rows from `rest` on are still to give; NULL: there are none */
    unsigned rest;
    uint64_t read_count; /* rows of the input */
    bool has_ended;      /* the segment */
    bool is_exhausted;   /* the input */
    bool goes_on;        /* the next restart only begins the next segment */
};

static enum status
segment_open(struct node *node)
{
    const struct plan_node *plan = node->plan;
    const struct type **types =
        arena_array(&node->ex->arena, const struct type *, plan->sort.key_count);
    for (unsigned i = 0; i < plan->sort.key_count; i++) {
        types[i] = plan->sort.keys[i].px->type;
    }
    rows__init(&((struct segment_node *)node)->last, node->ex, types, plan->sort.key_count);
    return STATUS_OK;
}

static void
segment_close(struct node *node)
{
    rows__deinit(&((struct segment_node *)node)->last);
}

static void
segment_restart(struct node *node)
{
    struct segment_node *segment = (struct segment_node *)node;
    if (!segment->goes_on) {
        exec__restart(node->left);
        rows__reset(&segment->last);
        segment->in = NULL;
        segment->read_count = 0;
        segment->is_exhausted = false;
    }
    segment->has_ended = segment->goes_on = false;
}

static struct batch *
cut(struct node *node, struct batch *in, unsigned first, unsigned end)
{
    uint16_t rows[BATCH_ROWS_MAX];
    if (end - first == in->row_count) {
        return in;
    }
    for (unsigned i = first; i < end; i++) {
        rows[i - first] = (uint16_t)i;
    }
    batch__gather(&node->out, in, rows, end - first, NULL, 0, &node->scratch.arena);
    return &node->out;
}

/* Sets `rest` to the first row that has the keys of the last one, and ends the segment if those
 * keys are new. */
static enum status
find_end(struct segment_node *segment, const struct batch *in)
{
    struct node *node = &segment->node;
    const unsigned count = node->plan->sort.key_count, last_row = in->row_count - 1;
    struct vector *keys = arena_array(&node->scratch.arena, struct vector, count);
    for (unsigned i = 0; i < count; i++) {
        TRY(px__eval(node->ex, node->plan->sort.keys[i].px, in, &node->scratch.arena,
                     &keys[i]));
    }
    const bool is_first = segment->last.count == 0;
    if (is_first || !rows__equal(&segment->last, 0, 0, keys, count, last_row)) {
        rows__reset(&segment->last);
        TRY(rows__append_row(&segment->last, keys, last_row));
        segment->rest = last_row;
        while (segment->rest > 0 &&
               rows__equal(&segment->last, 0, 0, keys, count, segment->rest - 1)) {
            segment->rest--;
        }
        segment->has_ended = !is_first || segment->rest > 0;
    }
    return waiter_report_work(node->ex->cx->diag);
}

static enum status
segment_next(struct node *node, struct batch **batch_out)
{
    struct segment_node *segment = (struct segment_node *)node;
    struct batch *in = segment->in;
    if (segment->has_ended) {
        return STATUS_OK;
    }
    scratch__reset(&node->scratch);
    if (in != NULL) {
        segment->in = NULL;
        *batch_out = cut(node, in, segment->rest, in->row_count);
        return STATUS_OK;
    }
    TRY(exec__next(node->left, &in));
    if (in == NULL) {
        segment->has_ended = segment->is_exhausted = true;
        return STATUS_OK;
    }
    segment->read_count += in->row_count;
    TRY(find_end(segment, in));
    segment->in = segment->has_ended ? in : NULL;
    const unsigned end = segment->has_ended ? segment->rest : in->row_count;
    *batch_out = end > 0 ? cut(node, in, 0, end) : NULL;
    return STATUS_OK;
}

const struct node_ops exec__segment_ops = {.size = sizeof(struct segment_node),
                                           .open = segment_open,
                                           .restart = segment_restart,
                                           .next = segment_next,
                                           .close = segment_close};

struct incremental_node {
    struct node node;
    struct segment_node *segment;
    bool has_started;
    uint64_t given; /* rows */
};

static enum status
incremental_open(struct node *node)
{
    struct node *below = node->left;
    while (below->plan->kind != PLAN_SEGMENT) {
        below = below->left;
    }
    ((struct incremental_node *)node)->segment = (struct segment_node *)below;
    return STATUS_OK;
}

static void
incremental_restart(struct node *node)
{
    struct incremental_node *incremental = (struct incremental_node *)node;
    incremental->has_started = false;
    incremental->given = 0;
    exec__restart(node->left);
}

static void
bound_segment(struct incremental_node *incremental)
{
    struct node *node = &incremental->node;
    if (node->bound != ROWS_UNBOUNDED) {
        exec__set_bound(node->left, node->bound - incremental->given);
    }
}

/* Left alone, the input would double its batches, though often only ties of the last row are
 * missing. It is asked for the missing rows at the rate seen so far, and for a quarter more at
 * least, which keeps the number of segments small. */
static void
expect_rest(const struct incremental_node *incremental)
{
    const uint64_t bound = incremental->node.bound, given = incremental->given;
    const struct segment_node *segment = incremental->segment;
    if (bound != ROWS_UNBOUNDED && given > 0 && given < bound) {
        const double read = (double)segment->read_count;
        const double missing = (double)(bound - given + 1) * read / (double)given;
        exec__expect_rows(segment->node.left,
                          (uint64_t)MIN(MAX(missing, read / 4), 2 * read) + 1);
    }
}

static enum status
incremental_next(struct node *node, struct batch **batch_out)
{
    struct incremental_node *incremental = (struct incremental_node *)node;
    struct segment_node *segment = incremental->segment;
    if (!incremental->has_started) {
        bound_segment(incremental);
        exec__expect_rows(segment->node.left,
                          node->bound != ROWS_UNBOUNDED ? node->bound + 1 : node->expected);
    }
    incremental->has_started = true;
    while (incremental->given < node->bound) {
        TRY(exec__next(node->left, batch_out));
        if (*batch_out != NULL || segment->is_exhausted) {
            incremental->given += *batch_out != NULL ? (*batch_out)->row_count : 0;
            return STATUS_OK;
        }
        segment->goes_on = true;
        exec__restart(node->left);
        bound_segment(incremental);
        expect_rest(incremental);
    }
    return STATUS_OK;
}

const struct node_ops exec__incremental_ops = {.size = sizeof(struct incremental_node),
                                               .open = incremental_open,
                                               .restart = incremental_restart,
                                               .next = incremental_next};
