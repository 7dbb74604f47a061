/* simple.c: operators of few lines: one row, filter, projection, limit, VALUES.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

/* ---- RESULT: one row without columns ---- */

struct result_node {
    struct node node;
    bool given;
};

static void
result_restart(struct node *node)
{
    ((struct result_node *)node)->given = false;
}

static enum status
result_next(struct node *node, struct batch **batch_out)
{
    struct result_node *result = (struct result_node *)node;
    if (result->given) {
        return STATUS_OK;
    }
    result->given = true;
    node->out.row_count = 1;
    if (node->plan->filter != NULL) {
        uint16_t row;
        unsigned count;
        scratch__reset(&node->scratch);
        TRY(px__select(node->ex, node->plan->filter, &node->out, &node->scratch.arena, &row,
                       &count));
        if (count == 0) {
            return STATUS_OK;
        }
    }
    *batch_out = &node->out;
    return STATUS_OK;
}

const struct node_ops exec__result_ops = {
    .size = sizeof(struct result_node), .restart = result_restart, .next = result_next};

/* ---- FILTER ---- */

struct filter_node {
    struct node node;
    struct batch *in; /* whose rows are passed on one at a time */
    uint16_t next_row;
    bool was_asked, holds; /* filters_once */
    /* filters_at_fetch: `matches` are those that pass of the first `tested_count` rows. */
    uint16_t *matches;
    unsigned tested_count, match_count, next_match;
};

static void
filter_restart(struct node *node)
{
    struct filter_node *filter = (struct filter_node *)node;
    filter->in = NULL;
    filter->was_asked = false;
    exec__restart(node->left);
}

static enum status
pass_one_row(struct filter_node *filter, struct batch **batch_out)
{
    struct node *node = &filter->node;
    if (filter->in == NULL || filter->next_row == filter->in->row_count) {
        filter->next_row = 0;
        TRY(exec__next(node->left, &filter->in));
    }
    if (filter->in != NULL) {
        scratch__reset(&node->scratch);
        batch__gather(&node->out, filter->in, &filter->next_row, 1, NULL, 0,
                      &node->scratch.arena);
        filter->next_row++;
        *batch_out = &node->out;
    }
    return STATUS_OK;
}

/* While no definition has changed under the query, a whole batch can be tested ahead. */
static enum status
take_and_test_batch(struct filter_node *filter)
{
    struct node *node = &filter->node;
    filter->next_row = 0;
    filter->tested_count = filter->match_count = filter->next_match = 0;
    TRY(exec__next(node->left, &filter->in));
    TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
    scratch__reset(&node->scratch);
    if (filter->in == NULL || node->ex->cx->present != NULL) {
        return STATUS_OK;
    }
    struct batch good = *filter->in;
    filter->matches = arena_array(&node->scratch.arena, uint16_t, good.row_count);
    TRY(exec__select_good_rows(node, node->plan->filter, &good, &node->scratch.arena,
                               filter->matches, &filter->match_count));
    filter->tested_count = good.row_count; /* a row that fails is tested again in its turn */
    return STATUS_OK;
}

static enum status
pass_next_match(struct filter_node *filter, struct batch **batch_out)
{
    struct node *node = &filter->node;
    struct arena *arena = &node->scratch.arena;
    for (bool holds = false; !holds;) {
        if (filter->in == NULL || filter->next_row == filter->in->row_count) {
            TRY(take_and_test_batch(filter));
        }
        if (filter->in == NULL) {
            return STATUS_OK;
        }
        if (node->ex->cx->present == NULL && filter->next_row < filter->tested_count) {
            holds = filter->next_match < filter->match_count;
            filter->next_row =
                holds ? filter->matches[filter->next_match++] : (uint16_t)filter->tested_count;
            if (!holds) {
                continue;
            }
        }
        batch__gather(&node->out, filter->in, &filter->next_row, 1, NULL, 0, arena);
        filter->next_row++;
        TRY(holds ? STATUS_OK
                  : px__holds(node->ex, node->plan->filter, &node->out, arena, &holds));
    }
    *batch_out = &node->out;
    return STATUS_OK;
}

static enum status
pass_all_or_none(struct filter_node *filter, struct batch **batch_out)
{
    struct node *node = &filter->node;
    if (!filter->was_asked) {
        scratch__reset(&node->scratch);
        TRY(px__holds(node->ex, node->plan->filter, &(struct batch){.row_count = 1},
                      &node->scratch.arena, &filter->holds));
        filter->holds |= exec__doubts_catalogs(node);
        filter->was_asked = true;
    }
    return filter->holds ? exec__next(node->left, batch_out) : STATUS_OK;
}

static enum status
filter_next(struct node *node, struct batch **batch_out)
{
    if (node->plan->filters_once) {
        return pass_all_or_none((struct filter_node *)node, batch_out);
    }
    if (node->plan->filters_at_fetch) {
        return pass_next_match((struct filter_node *)node, batch_out);
    }
    if (node->plan->filter == NULL) {
        return pass_one_row((struct filter_node *)node, batch_out);
    }
    for (;;) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            return STATUS_OK;
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        scratch__reset(&node->scratch);
        struct arena *arena = &node->scratch.arena;
        uint16_t *rows = arena_alloc(arena, in->row_count * sizeof(*rows));
        unsigned count;
        TRY(exec__filter_rows(node, in, rows, &count));
        if (count == in->row_count) {
            *batch_out = in;
            return STATUS_OK;
        }
        if (count > 0) {
            batch__gather(&node->out, in, rows, count, NULL, 0, arena);
            *batch_out = &node->out;
            return STATUS_OK;
        }
    }
}

const struct node_ops exec__filter_ops = {
    .size = sizeof(struct filter_node), .restart = filter_restart, .next = filter_next};

/* ---- PROJECT ---- */

#define SLICE_ROWS_FIRST 16U

struct project_node {
    struct node node;
    uint64_t given;         /* rows, since it was started */
    const struct batch *in; /* a batch whose rows from `next` on are still to do, or NULL */
    unsigned next, slice_rows;
};

static void
project_restart(struct node *node)
{
    struct project_node *project = (struct project_node *)node;
    project->given = 0;
    project->in = NULL;
    exec__restart(node->left);
}

static bool
may_compute_long_values(const struct node *node)
{
    for (unsigned i = 0; i < node->out.column_count; i++) {
        const struct px *target = node->plan->project.targets[i];
        if (target->kind != EXPR_COLUMN && target->kind != EXPR_CONST &&
            target->type->physical == PHYSICAL_BYTES) {
            return true;
        }
    }
    return false;
}

/* 1,024 values of repeat(a, 1000) may be many times work_mem. Such targets are computed for
 * slices of the input; the bytes of each slice decide the length of the next. */
static enum status
project_slice(struct project_node *project)
{
    struct node *node = &project->node;
    struct batch slice = *project->in;
    unsigned count = MIN(slice.row_count - project->next, project->slice_rows);
    count = (unsigned)MIN(count, node->bound - project->given);
    if (count < slice.row_count) {
        uint16_t rows[BATCH_ROWS_MAX];
        for (unsigned i = 0; i < count; i++) {
            rows[i] = (uint16_t)(project->next + i);
        }
        batch__gather(&slice, project->in, rows, count, NULL, 0, &node->scratch.arena);
    }
    project->given += count;
    project->next += count;
    if (project->next == project->in->row_count) {
        project->in = NULL;
    }
    TRY(exec__project_rows(node, &slice, count));
    size_t fitting =
        count * LONG_BYTES_MAX /
        (vectors__bytes(node->out.columns, node->out.column_count, node->out.row_count) + 1);
    project->slice_rows = (unsigned)MIN(fitting + 1, (size_t)BATCH_ROWS_MAX);
    return STATUS_OK;
}

/* Not for rows that nobody asks for: they would move sequences, and may fail. */
static enum status
project_next(struct node *node, struct batch **batch_out)
{
    struct project_node *project = (struct project_node *)node;
    struct batch *in = NULL;
    if (project->given >= node->bound) {
        return STATUS_OK;
    }
    if (project->in == NULL) {
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            return STATUS_OK;
        }
    }
    scratch__reset(&node->scratch);
    *batch_out = &node->out;
    if (in == NULL) {
        return project_slice(project);
    }
    if (in->row_count > SLICE_ROWS_FIRST && may_compute_long_values(node)) {
        project->in = in;
        project->next = 0;
        project->slice_rows = project->slice_rows == 0 ? SLICE_ROWS_FIRST : project->slice_rows;
        return project_slice(project);
    }
    unsigned wanted = (unsigned)MIN(in->row_count, node->bound - project->given);
    project->given += wanted;
    return exec__project_rows(node, in, wanted);
}

const struct node_ops exec__project_ops = {
    .size = sizeof(struct project_node), .restart = project_restart, .next = project_next};

/* ---- LIMIT ---- */

struct limit_node {
    struct node node;
    bool started;
    uint64_t skip, left; /* rows */
    struct rows last;    /* WITH TIES: what the last row is ordered by */
};

static enum status
limit_open(struct node *node)
{
    const struct plan_node *plan = node->plan;
    unsigned count = plan->limit.tie_count;
    const struct type **types = arena_array(&node->ex->arena, const struct type *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        types[i] = plan->types[plan->limit.ties[i]];
    }
    rows__init(&((struct limit_node *)node)->last, node->ex, types, count);
    return STATUS_OK;
}

static void
limit_close(struct node *node)
{
    rows__deinit(&((struct limit_node *)node)->last);
}

/* How many rows from `first` on are ordered like the one before; `last` keeps that one. */
static enum status
count_ties(struct limit_node *limit, const struct batch *in, unsigned first, unsigned *end_out)
{
    const struct plan_node *plan = limit->node.plan;
    struct vector *keys =
        arena_array(&limit->node.scratch.arena, struct vector, plan->limit.tie_count + 1);
    for (unsigned i = 0; i < plan->limit.tie_count; i++) {
        keys[i] = in->columns[plan->limit.ties[i]];
    }
    if (first > 0) {
        rows__reset(&limit->last);
        TRY(rows__append_row(&limit->last, keys, first - 1));
    }
    for (*end_out = first; *end_out < in->row_count; ++*end_out) {
        if (!rows__equal(&limit->last, 0, 0, keys, plan->limit.tie_count, *end_out)) {
            break;
        }
    }
    return waiter_report_work(limit->node.ex->cx->diag);
}

/* Takes the rows from `first` on that the limit leaves, and their ties. *end_out: their end. */
static enum status
take_rows(struct limit_node *limit, const struct batch *in, unsigned first, unsigned *end_out)
{
    const struct plan_node *plan = limit->node.plan;
    if (plan->limit.counts_ties_once) {
        *end_out = 0;
        TRY(limit->last.count > 0 ? count_ties(limit, in, 0, end_out) : STATUS_OK);
        for (; limit->left > 0 && *end_out < in->row_count; limit->left--) {
            TRY(count_ties(limit, in, *end_out + 1, end_out));
        }
        return STATUS_OK;
    }
    *end_out = first + (unsigned)MIN(limit->left, in->row_count - first);
    limit->left -= *end_out - first;
    return limit->left == 0 && plan->limit.tie_count > 0
               ? count_ties(limit, in, *end_out, end_out)
               : STATUS_OK;
}

static void
limit_restart(struct node *node)
{
    ((struct limit_node *)node)->started = false;
    rows__reset(&((struct limit_node *)node)->last);
    exec__restart(node->left);
}

static enum status
limit_value(struct node *node, const struct px *px, const char *name, const char *sqlstate,
            uint64_t if_null, uint64_t *rows_out)
{
    *rows_out = if_null;
    if (px == NULL) {
        return STATUS_OK;
    }
    struct value value;
    TRY(px__value(node->ex, px, &node->scratch.arena, &value));
    if (value.is_null && node->plan->limit.tie_count > 0 && px == node->plan->limit.limit) {
        return diag_fail(node->ex->cx->diag, STATUS_INVALID, sqlstate,
                         "row count cannot be null in FETCH FIRST ... WITH TIES clause");
    }
    if (value.is_null) {
        return STATUS_OK;
    }
    int64_t rows = px->physical == PHYSICAL_I32   ? value.i32
                   : px->physical == PHYSICAL_I16 ? value.i16
                                                  : value.i64;
    if (rows < 0) {
        return diag_fail(node->ex->cx->diag, STATUS_INVALID, sqlstate,
                         "%s must not be negative", name);
    }
    *rows_out = (uint64_t)rows;
    return STATUS_OK;
}

static enum status
limit_start(struct limit_node *limit)
{
    struct node *node = &limit->node;
    TRY(limit_value(node, node->plan->limit.offset, "OFFSET",
                    SQLSTATE_INVALID_ROW_COUNT_IN_OFFSET, 0, &limit->skip));
    TRY(limit_value(node, node->plan->limit.limit, "LIMIT", SQLSTATE_INVALID_ROW_COUNT_IN_LIMIT,
                    ROWS_UNBOUNDED, &limit->left));
    if (limit->left < ROWS_UNBOUNDED - limit->skip && node->plan->limit.tie_count == 0) {
        exec__set_bound(node->left, limit->left + limit->skip);
    } else if (limit->left < ROWS_UNBOUNDED - limit->skip) {
        exec__expect_rows(node->left, limit->left + limit->skip + 1);
    }
    limit->started = true;
    return STATUS_OK;
}

static enum status
limit_next(struct node *node, struct batch **batch_out)
{
    struct limit_node *limit = (struct limit_node *)node;
    scratch__reset(&node->scratch);
    if (!limit->started) {
        TRY(limit_start(limit));
    }
    while (limit->left > 0 || limit->last.count > 0) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            return STATUS_OK;
        }
        if (limit->skip >= in->row_count) {
            limit->skip -= in->row_count;
            continue;
        }
        unsigned first = (unsigned)limit->skip, end;
        limit->skip = 0;
        TRY(take_rows(limit, in, first, &end));
        if (end < in->row_count && limit->last.count > 0) {
            rows__reset(&limit->last); /* the next one differs */
        }
        const unsigned count = end - first;
        if (count == 0) {
            return STATUS_OK;
        }
        *batch_out = in;
        if (count < in->row_count) {
            struct arena *arena = &node->scratch.arena;
            uint16_t *rows = arena_alloc(arena, count * sizeof(*rows));
            for (unsigned i = 0; i < count; i++) {
                rows[i] = (uint16_t)(first + i);
            }
            batch__gather(&node->out, in, rows, count, NULL, 0, arena);
            *batch_out = &node->out;
        }
        return STATUS_OK;
    }
    return STATUS_OK;
}

const struct node_ops exec__limit_ops = {.size = sizeof(struct limit_node),
                                         .open = limit_open,
                                         .restart = limit_restart,
                                         .next = limit_next,
                                         .close = limit_close};

/* ---- VALUES ---- */

struct values_node {
    struct node node;
    unsigned next_row;
};

static void
values_restart(struct node *node)
{
    ((struct values_node *)node)->next_row = 0;
}

static enum status
values_next(struct node *node, struct batch **batch_out)
{
    struct values_node *values = (struct values_node *)node;
    const struct plan_node *plan = node->plan;
    unsigned count = MIN(plan->values.row_count - values->next_row,
                         plan->values.is_paced ? 1U : BATCH_ROWS_MAX);
    if (count == 0) {
        return STATUS_OK;
    }
    scratch__reset(&node->scratch);
    struct arena *arena = &node->scratch.arena;
    struct batch one = {.row_count = 1};
    node->out.row_count = count;
    for (unsigned c = 0; c < plan->column_count; c++) {
        struct vector *column = &node->out.columns[c];
        if (count == 1) {
            const struct px *px = plan->values.rows[values->next_row][c];
            TRY(px__eval(node->ex, px, &one, arena, column));
            column->type = plan->types[c];
        } else {
            vector_init(column, plan->types[c], count, arena);
        }
    }
    for (unsigned i = 0; count > 1 && i < count; i++) {
        for (unsigned c = 0; c < plan->column_count; c++) {
            struct value value;
            TRY(px__value(node->ex, plan->values.rows[values->next_row + i][c], arena, &value));
            vector__set_any(&node->out.columns[c], i, &value, count, arena);
        }
    }
    values->next_row += count;
    *batch_out = &node->out;
    return STATUS_OK;
}

const struct node_ops exec__values_ops = {
    .size = sizeof(struct values_node), .restart = values_restart, .next = values_next};
