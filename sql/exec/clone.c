/* clone.c: see clone.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/clone.h"
#include "sql/exec/gather.h"
#include "sql/exec/pipeline.h"
#include "sql/exec/row_feed.h"
#include "sql/exec/scan.h"
#include "storage/txn/reader.h"

#define MORSEL_BYTES_MIN ((uint64_t)2 << 20)
#define MORSEL_SHARE 4U /* of work_mem */

struct clone {
    struct node *model, *top;
    struct node *aggregate; /* above `top`; NULL: none */
    struct execution *ex;
    struct sql_context cx;
    struct txn *reader;
    struct text_style style;
    struct diag diag;
    struct arena arena;
    uint64_t bytes_max;
};

void
morsel__clear(struct morsel *morsel)
{
    arena_reset(&morsel->arena);
    arena_deinit(&morsel->states);
    arena_init(&morsel->states);
    morsel->first = NULL;
    morsel->row_count = morsel->group_count = 0;
}

uint64_t
morsel__bytes_max(const struct sql_context *cx)
{
    return MAX(cx->work_bytes / MORSEL_SHARE, MORSEL_BYTES_MIN);
}

struct node *
pipeline__below(const struct node *node)
{
    return node->ops == &exec__row_feed_ops ? NULL : node->left;
}

struct node *
pipeline__bottom(struct node *top)
{
    while (pipeline__below(top) != NULL) {
        top = top->left;
    }
    return top;
}

void
pipeline__resume(struct node *top, struct page_range pages)
{
    for (; pipeline__below(top) != NULL; top = top->left) {
        if (top->ops->resume != NULL) {
            top->ops->resume(top);
        }
    }
    (top->ops == &exec__row_feed_ops ? row_feed__resume : seq_scan__resume)(top, pages);
}

/* The context has nothing of the session that belongs to one thread. */
void
clone__refresh(struct clone *clone)
{
    const struct execution *model = clone->model->ex;
    const struct sql_context *cx = model->cx;
    clone->style = cx->style != NULL ? *cx->style : (struct text_style){0};
    clone->style.now_was_read =
        clone->style.now_was_read != NULL ? &clone->cx.now_was_read : NULL;
    clone->style.was_read = NULL;
    clone->bytes_max = morsel__bytes_max(cx);
    const uint64_t limit = clone->bytes_max * MORSEL_SHARE;
    clone->cx = (struct sql_context){
        .store = cx->store,
        .txn = clone->reader,
        .arena = &clone->arena,
        .diag = &clone->diag,
        .txn_start_us = cx->txn_start_us,
        .statement_start_us = cx->statement_start_us,
        .params = cx->params,
        .param_types = cx->param_types,
        .param_count = cx->param_count,
        .database_id = cx->database_id,
        .encoding = cx->encoding,
        .knows_ascii_only = cx->knows_ascii_only,
        .style = cx->style != NULL ? &clone->style : NULL,
        .memory_limit_bytes =
            cx->memory_limit_bytes == 0 ? limit : MIN(limit, cx->memory_limit_bytes),
    };
    subplan__borrow_answers(clone->ex, model);
}

static enum status
open_like(struct execution *ex, struct node *model, struct node **node_out)
{
    const struct plan_node *plan = model->plan;
    TRY(thread_check_stack(ex->cx->diag));
    struct node *node = *node_out = exec__make_node(ex, plan, model->ops);
    const bool borrows = model->right != NULL && pipeline__keeps_right(plan);
    node->is_shared = node->has_begun = true;
    if (pipeline__below(model) != NULL) {
        TRY(open_like(ex, model->left, &node->left));
    }
    if (model->right != NULL && !borrows) {
        TRY(exec__open_node(ex, plan->right, &node->right));
    }
    TRY(node->ops->open == NULL ? STATUS_OK : node->ops->open(node));
    if (borrows) {
        node->ops->borrow(node, model);
    }
    if (model->ops == &exec__row_feed_ops) {
        row_feed__open_beside(node, model);
    } else if (model->left == NULL) {
        seq_scan__open_beside(node, model);
    }
    return STATUS_OK;
}

enum status
clone__open(struct node *model, const struct plan_node *aggregate, struct waiter *waiter,
            struct clone **clone_out)
{
    const struct execution *from = model->ex;
    struct clone *clone = *clone_out = memory_zalloc_anyway(sizeof(*clone));
    struct execution *ex = execution__make(&clone->cx, from->plan);
    clone->model = model;
    clone->ex = ex;
    clone->reader = txn_reader_open(from->cx->txn, waiter);
    arena_init(&clone->arena);
    ex->is_clone = true;
    memcpy(ex->params, from->params, from->plan->param_count * sizeof(*ex->params));
    if (from->counts != NULL) {
        execution_measure(ex, from->clock,
                          arena_array(&ex->arena, struct plan_counts, from->plan->node_count));
    }
    clone__refresh(clone);
    TRY(open_like(ex, model, &clone->top));
    if (aggregate == NULL) {
        return STATUS_OK;
    }
    clone->aggregate = exec__make_node(ex, aggregate, &exec__aggregate_ops);
    clone->aggregate->left = clone->top;
    return exec__aggregate_ops.open(clone->aggregate);
}

/* The times of the pipeline's own operators stay those of the session's thread, because the
 * workers have run at the same time. */
static void
add_counts(const struct clone *clone)
{
    const struct execution *ex = clone->ex;
    for (unsigned no = 0; ex->counts != NULL && no < ex->plan->node_count; no++) {
        const struct plan_counts *own = &ex->counts[no];
        struct plan_counts *sum = &clone->model->ex->counts[no];
        sum->loops += own->loops;
        sum->rows += own->rows;
        sum->rows_read += own->rows_read;
        sum->heap_fetches += own->heap_fetches;
        sum->pages.hits += own->pages.hits;
        sum->pages.reads += own->pages.reads;
        sum->start_ns += own->start_ns;
        sum->total_ns += own->loops > 0 ? own->total_ns : 0;
    }
}

void
clone__close(struct clone *clone)
{
    if (clone == NULL) {
        return;
    }
    add_counts(clone);
    execution_close(clone->ex);
    txn_reader_close(clone->reader);
    arena_deinit(&clone->arena);
    memory_free(clone);
}

static void
copy_vector(struct vector *to, const struct vector *from, unsigned count, struct arena *arena)
{
    const unsigned rows = from->is_constant ? 1 : count;
    const size_t size = (size_t)rows * physical_size(from->type->physical);
    *to = *from;
    to->data = memcpy(arena_alloc(arena, size), from->data, size);
    to->nulls =
        from->nulls == NULL ? NULL : memcpy(arena_alloc(arena, rows), from->nulls, rows);
    if (from->type->physical == PHYSICAL_BYTES) {
        for (unsigned i = 0; to->nulls != NULL && i < rows; i++) {
            if (to->nulls[i]) {
                ((struct slice *)to->data)[i] = slice_make("", 0);
            }
        }
        batch__own_bytes(&(struct batch){.row_count = rows, .column_count = 1, .columns = to},
                         0, arena);
    }
}

static struct morsel_batch *
copy_batch(const struct batch *from, struct arena *arena)
{
    struct morsel_batch *copy = arena_new(arena, struct morsel_batch);
    copy->batch = *from;
    copy->batch.columns = arena_array(arena, struct vector, MAX(from->column_count, 1U));
    for (unsigned c = 0; c < from->column_count; c++) {
        copy_vector(&copy->batch.columns[c], &from->columns[c], from->row_count, arena);
    }
    return copy;
}

static enum status
fill(struct clone *clone, struct morsel *morsel)
{
    struct morsel_batch **end = &morsel->first;
    if (morsel->has_states) {
        TRY(aggregate__take_part(clone->aggregate, &morsel->row_count, &morsel->states));
    }
    for (;;) {
        struct batch *batch;
        if (morsel->has_states) {
            batch = aggregate__states(clone->aggregate);
        } else {
            TRY(exec__next(clone->top, &batch));
        }
        if (batch == NULL) {
            return STATUS_OK;
        }
        *end = copy_batch(batch, &morsel->arena);
        end = &(*end)->next;
        *(morsel->has_states ? &morsel->group_count : &morsel->row_count) += batch->row_count;
        if (morsel->arena.used_bytes > clone->bytes_max) {
            return STATUS_LIMIT;
        }
    }
}

bool
clone__run(struct clone *clone, struct morsel *morsel)
{
    pipeline__resume(clone->top, morsel->pages);
    return fill(clone, morsel) == STATUS_OK && !waiter_cancelled(txn_waiter(clone->reader));
}
