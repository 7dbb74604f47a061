/* literals_internal.h: lists of nodes, and a question that both searches for literals ask.
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree_walk.h"

/* A buffer holds these lists of nodes. */
static inline void
add_node(struct buf *nodes, const struct expr *expr)
{
    buf_append(nodes, (const void *)&expr, sizeof(const struct expr *));
}

static inline size_t
node_count(const struct buf *nodes)
{
    return nodes->size / sizeof(const struct expr *);
}

static inline const struct expr *
node_at(const struct buf *nodes, size_t no)
{
    return ((const struct expr *const *)(const void *)nodes->data)[no];
}

/* expr_visit_fn */
static inline void
list_constant(void *nodes, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr->kind == EXPR_CONST) {
        add_node(nodes, expr);
    }
}

static inline bool
reads_rows(const struct expr *expr)
{
    bool reads = expr->kind == EXPR_COLUMN || expr->kind == EXPR_AGGREGATE ||
                 expr->kind == EXPR_WINDOW || expr_has_query(expr);
    for (unsigned i = 0; !reads && i < expr->arg_count; i++) {
        reads = reads_rows(expr->args[i]);
    }
    return reads;
}
