/* bind_limits.c: bounds on a tree that is deeper or larger than the text of its statement.
 *
 * Views make a tree deeper. Shared nodes make it larger: a walk visits them once for each place
 * that holds them, and it looks neither at the stack nor for a cancel.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

#define DEPTH_MAX 5000
#define REPEATED_NODES_MAX 1000000

enum status
bind__proceed(struct binder *b, uint64_t steps)
{
    struct diag *diag = b->cx->diag;
    TRY(b->depth > DEPTH_MAX ? thread_too_deep(diag) : thread_check_stack(diag));
    TRY(waiter_progress(steps, diag));
    return UNLIKELY(arena_is_spent(b->arena)) ? sql_out_of_memory(b->cx) : STATUS_OK;
}

static void
count_operands(void *count, struct expr *expr, unsigned depth)
{
    *(uint64_t *)count += expr->arg_count + (depth > 0);
}

static enum status
add_repeated(struct binder *b, uint64_t node_count)
{
    b->repeated_nodes += node_count;
    return b->repeated_nodes <= REPEATED_NODES_MAX
               ? STATUS_OK
               : diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                           "the statement repeats too many expressions");
}

enum status
bind__repeat(struct binder *b, const struct expr *expr, unsigned more_times)
{
    uint64_t count = 0;
    expr_walk(expr, 0, count_operands, &count);
    return add_repeated(b, count * more_times);
}

enum status
bind__repeat_window(struct binder *b, const struct window *window)
{
    uint64_t count = 0;
    window_walk(window, 0, count_operands, &count);
    return add_repeated(b, count);
}
