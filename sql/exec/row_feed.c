/* row_feed.c: see row_feed.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/row_feed.h"
#include "sql/exec/gather.h"

struct feed_node {
    struct node node;
    struct node *gather;           /* NULL in a clone */
    const struct feed_node *model; /* of a clone, which reads its batch; else NULL */
    struct batch *in;
    struct page_range rows; /* of `in`, that are not given out yet */
};

void
row_feed__set_gather(struct node *node, struct node *gather)
{
    ((struct feed_node *)node)->gather = gather;
}

void
row_feed__open_beside(struct node *node, const struct node *model)
{
    ((struct feed_node *)node)->model = (const struct feed_node *)model;
}

void
row_feed__resume(struct node *node, struct page_range rows)
{
    struct feed_node *feed = (struct feed_node *)node;
    if (feed->model != NULL) {
        feed->in = feed->model->in;
    }
    feed->rows = rows;
}

static void
feed_restart(struct node *node)
{
    ((struct feed_node *)node)->rows = (struct page_range){0};
    exec__restart(node->left);
}

/* Lends the rows up to `end`. */
static struct batch *
take_rows(struct feed_node *feed, uint32_t end)
{
    struct batch *out = &feed->node.out;
    const size_t first = feed->rows.first;
    out->row_count = end - feed->rows.first;
    feed->rows.first = end;
    if (out->row_count == feed->in->row_count) {
        return feed->in;
    }
    for (unsigned c = 0; c < out->column_count; c++) {
        struct vector *column = &out->columns[c];
        *column = feed->in->columns[c];
        if (!column->is_constant) {
            column->data =
                (uint8_t *)column->data + first * physical_size(column->type->physical);
            column->nulls = column->nulls == NULL ? NULL : column->nulls + first;
        }
    }
    return out;
}

static enum status
feed_next(struct node *node, struct batch **batch_out)
{
    struct feed_node *feed = (struct feed_node *)node;
    uint32_t end = node->is_shared ? UINT32_MAX : gather__offer(feed->gather, feed->rows);
    if (feed->rows.first == feed->rows.end && !node->is_shared) {
        TRY(exec__next(node->left, &feed->in));
        if (feed->in == NULL) {
            return STATUS_OK;
        }
        feed->rows = (struct page_range){0, feed->in->row_count};
        gather__begin_batch(feed->gather);
        end = gather__offer(feed->gather, feed->rows);
    }
    if (feed->rows.first < feed->rows.end) { /* a cut leaves none */
        *batch_out = take_rows(feed, MIN(end, feed->rows.end));
    }
    return STATUS_OK;
}

const struct node_ops exec__row_feed_ops = {
    .size = sizeof(struct feed_node), .restart = feed_restart, .next = feed_next};
