/* exec.c: the life of an execution: open, next, restart, close. See exec.h.
 *
 * Picture:  open or restart --> RUNNING --next() gives NULL--> DONE --restart--> RUNNING ...
 *           Pins and scans are given back when DONE, by restart and by close; memory and
 *           files are kept until close, so that a prepared statement runs again without
 *           allocating.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/inheritance.h"
#include "sql/exec/aggregate.h"
#include "sql/exec/gather.h"
#include "sql/exec/pipeline.h"
#include "sql/exec/row_feed.h"
#include "sql/exec/spool.h"
#include "sql/exec/tid_range.h"
#include "sql/exec/view_look_up.h"
#include "sql/host.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

/* Of kept rows and of last batches, in an execution that waits for a next run. */
#define IDLE_BYTES_MAX ((uint64_t)1 << 20)

const struct node_ops *
exec__ops_of(enum plan_kind kind)
{
    static const struct node_ops *const ops[] = {
        [PLAN_RESULT] = &exec__result_ops,
        [PLAN_SEQ_SCAN] = &exec__seq_scan_ops,
        [PLAN_INDEX_SCAN] = &exec__index_scan_ops,
        [PLAN_GIN_SEARCH] = &exec__gin_search_ops,
        [PLAN_GIN_FETCH] = &exec__gin_fetch_ops,
        [PLAN_ID_UNION] = &exec__id_union_ops,
        [PLAN_TID_SCAN] = &exec__tid_scan_ops,
        [PLAN_CURSOR_ROW] = &exec__cursor_row_ops,
        [PLAN_APPEND] = &exec__append_ops,
        [PLAN_VIEW_SCAN] = &exec__view_scan_ops,
        [PLAN_FUNCTION_SCAN] = &exec__set_calls_ops,
        [PLAN_VALUES_SCAN] = &exec__values_ops,
        [PLAN_WITH_SCAN] = &exec__with_scan_ops,
        [PLAN_FILTER] = &exec__filter_ops,
        [PLAN_PROJECT] = &exec__project_ops,
        [PLAN_PROJECT_SET] = &exec__set_calls_ops,
        [PLAN_NEST_LOOP] = &exec__nest_loop_ops,
        [PLAN_HASH_JOIN] = &exec__hash_join_ops,
        [PLAN_AGGREGATE] = &exec__aggregate_ops,
        [PLAN_WINDOW] = &exec__window_ops,
        [PLAN_SORT] = &exec__sort_ops,
        [PLAN_SEGMENT] = &exec__segment_ops,
        [PLAN_INCREMENTAL] = &exec__incremental_ops,
        [PLAN_LIMIT] = &exec__limit_ops,
        [PLAN_DISTINCT] = &exec__distinct_ops,
        [PLAN_SET_OPERATION] = &exec__set_operation_ops,
        [PLAN_MERGE_APPEND] = &exec__merge_append_ops,
        [PLAN_RECURSIVE] = &exec__recursive_ops,
        [PLAN_WORKING_SCAN] = &exec__working_scan_ops,
        [PLAN_LOCK_ROWS] = &exec__lock_rows_ops,
        [PLAN_INSERT] = &exec__insert_ops,
        [PLAN_UPDATE] = &exec__update_ops,
        [PLAN_DELETE] = &exec__delete_ops,
        [PLAN_MERGE] = &exec__merge_ops,
    };
    ASSERT((unsigned)kind < ARRAY_SIZE(ops) && ops[kind] != NULL);
    return ops[kind];
}

/* Between runs, a writer keeps the conditions of its triggers and the routes to partitions, and
 * the scan of a catalog or a foreign table keeps what it has looked up. What a function or a
 * parallel worker keeps ends with the run. */
static bool
may_keep_definitions(const struct plan_node *plan, const struct node_ops *ops)
{
    if (plan->kind == PLAN_INSERT || plan->kind == PLAN_UPDATE || plan->kind == PLAN_DELETE ||
        plan->kind == PLAN_MERGE) {
        const struct table_def *table = plan->modify.table;
        return table->triggers != NULL || table_has_tables_below(table) || table->parent.v != 0;
    }
    return plan->kind == PLAN_VIEW_SCAN || ops == &exec__view_look_up_ops;
}

struct node *
exec__make_node(struct execution *ex, const struct plan_node *plan, const struct node_ops *ops)
{
    struct node *node = arena_zalloc(&ex->arena, ops->size);
    node->ops = ops;
    node->plan = plan;
    node->ex = ex;
    node->bound = ROWS_UNBOUNDED;
    node->out.column_count = plan->column_count;
    node->out.columns = arena_array(&ex->arena, struct vector, MAX(plan->column_count, 1U));
    node->late = plan->late != NULL ? arena_new(&ex->arena, struct late_rows) : NULL;
    node->older = ex->newest;
    ex->newest = node;
    ex->may_keep_definitions |= may_keep_definitions(plan, ops);
    return node;
}

/* To exec__set_bound() and its like, it is a FILTER without a condition. */
struct node *
exec__make_passage(struct execution *ex, const struct plan_node *input,
                   const struct node_ops *ops)
{
    struct plan_node *plan = arena_new(&ex->arena, struct plan_node);
    *plan = (struct plan_node){
        .kind = PLAN_FILTER, .column_count = input->column_count, .types = input->types};
    return exec__make_node(ex, plan, ops);
}

/* `pipeline` is NULL outside of one. */
static enum status
open_operator(struct execution *ex, const struct plan_node *plan,
              const struct pipeline *pipeline, struct node **node_out)
{
    TRY(thread_check_stack(ex->cx->diag));
    bool changes =
        plan->kind == PLAN_INSERT || plan->kind == PLAN_UPDATE || plan->kind == PLAN_DELETE;
    const struct node_ops *ops =
        changes && plan->modify.table->kind == RELATION_VIEW ? &exec__instead_ops
        : plan->kind == PLAN_VIEW_SCAN && plan->scan.table->is_transition
            ? &exec__transition_scan_ops
        : plan->kind == PLAN_FUNCTION_SCAN && plan->sets.of_view != NULL
            ? &exec__view_look_up_ops
        : plan->kind == PLAN_AGGREGATE && plan->aggregate.is_ordered ? &exec__rollup_ops
        : plan_node_is_foreign(plan)                                 ? &exec__foreign_scan_ops
                                                                     : exec__ops_of(plan->kind);
    struct node *node = exec__make_node(ex, plan, ops);
    *node_out = node;
    if (plan->left != NULL) {
        TRY(pipeline != NULL ? exec__open_in_pipeline(ex, plan->left, pipeline, &node->left)
                             : exec__open_node(ex, plan->left, &node->left));
    }
    if (plan->right != NULL) {
        TRY(exec__open_node(ex, plan->right, &node->right));
    }
    return ops->open == NULL ? STATUS_OK : ops->open(node);
}

enum status
exec__open_in_pipeline(struct execution *ex, const struct plan_node *plan,
                       const struct pipeline *pipeline, struct node **node_out)
{
    if (!pipeline->is_fed || plan != pipeline->source) {
        return open_operator(ex, plan, pipeline, node_out);
    }
    *node_out = exec__make_passage(ex, plan, &exec__row_feed_ops);
    return exec__open_node(ex, plan, &(*node_out)->left);
}

enum status
exec__open_node(struct execution *ex, const struct plan_node *plan, struct node **node_out)
{
    struct node *node; /* a repeated scalar must not find one that is half open */
    struct pipeline pipeline;
    TRY(pipeline__find(ex, plan, &pipeline) ? gather__open(ex, plan, &pipeline, &node)
                                            : open_operator(ex, plan, NULL, &node));
    *node_out = node;
    return STATUS_OK;
}

void
exec__set_bound(struct node *node, uint64_t rows)
{
    node->bound = MIN(node->bound, rows);
    switch (node->plan->kind) {
    case PLAN_PROJECT:
        exec__set_bound(node->left, rows);
        return;
    case PLAN_FILTER:
        if (node->plan->filter == NULL ||
            node->plan->filters_once) { /* it only passes rows on */
            exec__set_bound(node->left, rows);
        } else {
            exec__expect_rows(node->left, rows);
        }
        return;
    case PLAN_NEST_LOOP:
    case PLAN_DISTINCT:
        exec__expect_rows(node->left, rows);
        return;
    case PLAN_SEQ_SCAN:
        if (node->plan->filter != NULL) {
            node->bound = ROWS_UNBOUNDED; /* rows scanned are more than rows given */
        }
        return;
    default:
        return;
    }
}

void
exec__expect_rows(struct node *node, uint64_t rows)
{
    const unsigned expected = (unsigned)MIN(rows, (uint64_t)BATCH_ROWS_MAX);
    while (node->plan->kind == PLAN_FILTER || node->plan->kind == PLAN_PROJECT ||
           node->plan->kind == PLAN_NEST_LOOP || node->plan->kind == PLAN_DISTINCT) {
        node->expected = expected;
        node = node->left;
    }
    node->expected = expected;
}

struct execution *
execution__make(struct sql_context *cx, const struct plan *plan)
{
    struct execution *ex = calloc(1, sizeof(*ex));
    ASSERT(ex != NULL);
    ex->cx = cx;
    ex->plan = plan;
    ex->run_no = 1;
    arena_init(&ex->arena);
    arena_init(&ex->run_arena);
    ex->params = arena_array(&ex->arena, struct value, MAX(plan->param_count, 1U));
    ex->param_set_at = arena_array(&ex->arena, uint64_t, MAX(plan->param_count, 1U));
    ex->work = arena_array(&ex->arena, struct rows *, MAX(plan->work_count, 1U));
    ex->with = arena_array(&ex->arena, struct with_state *, MAX(plan->with_count, 1U));
    ex->func_states = arena_array(&ex->arena, void *, MAX(plan->state_count, 1U));
    ex->subplans =
        arena_array(&ex->arena, struct subplan_state *, MAX(plan->subplan_count, 1U));
    return ex;
}

static enum status
lock_tables(struct execution *ex)
{
    const struct sql_host *host = ex->cx->host;
    const bool has_several = ex->plan->lock_count > 1;
    const uint64_t catalog_csn = has_several ? store_catalog_csn(ex->cx->store) : 0;
    ex->awaited.v = 0;
    for (unsigned i = 0; i < ex->plan->lock_count; i++) {
        const struct plan_lock *lock = &ex->plan->locks[i];
        if (lock->table.v >= CATALOG_OBJECT_ID_END && host != NULL &&
            host->check_rows != NULL) {
            TRY(host->check_rows(ex->cx->host_arg, ex->cx->diag));
        }
        TRY(table_lock(ex->cx->txn, lock->table, lock->mode, LOCK_WAIT, ex->cx->diag));
        if (has_several && ex->awaited.v == 0 &&
            store_catalog_csn(ex->cx->store) != catalog_csn) {
            ex->awaited = lock->table;
        }
    }
    for (unsigned i = 0; i < ex->plan->call_locks.count; i++) {
        TRY(table_lock(ex->cx->txn, ex->plan->call_locks.ids[i], TABLE_LOCK_ACCESS_SHARE,
                       LOCK_WAIT, ex->cx->diag));
    }
    return STATUS_OK;
}

enum status
execution_list_if_child_left(struct execution *ex, const struct listed_table **list_out)
{
    const struct plan *plan = ex->plan;
    bool has_left = ex->awaited.v != 0 && ex->awaited.v != plan->locks[0].table.v;
    *list_out = NULL;
    TRY(has_left ? catalog_has_left_parent(ex->cx, ex->awaited, &has_left) : STATUS_OK);
    for (unsigned i = 0; has_left && i < plan->lock_count; i++) {
        const struct table_def *table;
        TRY(catalog_find_table_by_id(ex->cx, plan->locks[i].table, &table));
        if (table == NULL) {
            continue;
        }
        struct listed_table *one = arena_new(ex->cx->arena, struct listed_table);
        struct object_id *ids =
            arena_array(ex->cx->arena, struct object_id, table->child_count + 1);
        bool is_parent = false;
        for (unsigned k = 0; k < table->child_count; k++) {
            ids[k] = table->children[k];
            is_parent |= ids[k].v == ex->awaited.v;
        }
        *one = (struct listed_table){*list_out, table->id, table->child_count, ids};
        *list_out = one;
        if (is_parent) { /* PostgreSQL lists the children of later tables after the wait */
            break;
        }
    }
    return STATUS_OK;
}

enum status
execution_open(struct sql_context *cx, const struct plan *plan,
               struct execution **execution_out)
{
    *execution_out = NULL;
    TRY(plan_check_allowed(plan, cx->diag));
    struct execution *ex = execution__make(cx, plan);
    enum status status = lock_tables(ex);
    if (status == STATUS_OK && plan->steps == NULL) {
        status = exec__open_node(ex, plan->root, &ex->root);
    }
    if (status != STATUS_OK) {
        execution_close(ex);
        return status;
    }
    if (ex->root != NULL) {
        exec__restart(ex->root);
    }
    *execution_out = ex;
    return STATUS_OK;
}

enum status
execution_next(struct execution *ex, struct batch **batch_out)
{
    *batch_out = NULL;
    if (ex->done) {
        return STATUS_OK;
    }
    TRY(txn_check(ex->cx->txn, ex->cx->diag));
    if (ex->plan->steps != NULL) {
        return rule_steps__next(ex, batch_out);
    }
    if (ex->begun_run_no != ex->run_no) {
        ex->begun_run_no = ex->run_no;
        TRY(tid_range__warn_of_filters(ex, NULL));
    }
    TRY(exec__next(ex->root, batch_out));
    if (*batch_out == NULL) {
        TRY(with__finish_changes(ex));
        execution_stop(ex);
    }
    return STATUS_OK;
}

enum status
exec__next_measured(struct node *node, struct batch **batch_out)
{
    if (node->ops == &exec__gather_ops || node->ops == &exec__row_feed_ops) {
        return node->ops->next(node, batch_out); /* it is no operator of the plan */
    }
    struct plan_counts *counts = &node->ex->counts[node->plan->no];
    struct page_counts before = pages_counts_of_thread();
    int64_t begin_ns = clock_monotonic_ns(node->ex->clock);
    enum status status = node->ops->next(node, batch_out);
    int64_t taken_ns = clock_monotonic_ns(node->ex->clock) - begin_ns;
    counts->total_ns += taken_ns;
    struct page_counts after = pages_counts_of_thread();
    counts->pages.hits += after.hits - before.hits;
    counts->pages.reads += after.reads - before.reads;
    if (!node->has_begun) {
        node->has_begun = true;
        counts->loops++;
        counts->start_ns += taken_ns;
    }
    counts->rows += status == STATUS_OK && *batch_out != NULL ? (*batch_out)->row_count : 0;
    return status;
}

void
execution_measure(struct execution *ex, struct clock *clock, struct plan_counts *counts)
{
    ex->clock = clock;
    ex->counts = counts;
}

uint64_t
execution_changed_count(const struct execution *ex)
{
    return ex->changed;
}

static uint64_t
bytes_of_runs(const struct execution *ex)
{
    uint64_t bytes = ex->memory_used + ex->run_arena.used_bytes;
    for (const struct node *node = ex->newest; node != NULL; node = node->older) {
        bytes += node->scratch.arena.used_bytes;
        bytes += node->late != NULL ? node->late->scratch.arena.used_bytes : 0;
    }
    return bytes;
}

uint64_t
execution_bytes(const struct execution *ex)
{
    return ex->arena.used_bytes + bytes_of_runs(ex);
}

bool
execution_is_worth_keeping(const struct execution *ex)
{
    return !ex->has_spilled && bytes_of_runs(ex) <= IDLE_BYTES_MAX;
}

bool
execution_needs_only_its_plan(const struct execution *ex)
{
    return !ex->may_keep_definitions && ex->plan->steps == NULL;
}

void
execution_stop(struct execution *ex)
{
    for (struct node *node = ex->newest; node != NULL; node = node->older) {
        if (node->ops->stop != NULL) {
            node->ops->stop(node);
        }
    }
    for (unsigned i = 0; ex->answers != NULL && i < ex->plan->steps->count; i++) {
        spool_delete(ex->answers[i]);
        ex->answers[i] = NULL;
    }
    ex->done = true;
}

void
execution_close(struct execution *ex)
{
    if (ex == NULL) {
        return;
    }
    execution_stop(ex);
    for (struct node *node = ex->newest; node != NULL; node = node->older) {
        if (node->ops->close != NULL) {
            node->ops->close(node);
        }
        scratch__deinit(&node->scratch);
        if (node->late != NULL) {
            scratch__deinit(&node->late->scratch);
        }
    }
    for (unsigned i = 0; i < ex->plan->subplan_count; i++) {
        subplan__close(ex->subplans[i]);
    }
    for (unsigned i = 0; i < ex->plan->with_count; i++) {
        with__close(ex->with[i]);
    }
    arena_deinit(&ex->run_arena);
    arena_deinit(&ex->arena);
    free(ex);
}

void
execution__renew(struct execution *ex, struct sql_context *cx)
{
    ex->cx = cx;
    ex->failed = CONSTANCY_NONE;
    ex->changed = 0;
    ex->run_no++;
    for (unsigned i = 0; i < ex->plan->subplan_count; i++) {
        subplan__forget(ex->subplans[i]);
    }
    for (unsigned i = 0; i < ex->plan->with_count; i++) {
        with__forget(ex->with[i]);
    }
    if (ex->plan->state_count > 0) {
        memset(ex->func_states, 0, sizeof(void *) * ex->plan->state_count);
    }
    arena_reset(&ex->run_arena);
}

enum status
execution_restart(struct execution *ex, struct sql_context *cx)
{
    execution_stop(ex);
    execution__renew(ex, cx);
    TRY(lock_tables(ex));
    if (ex->root != NULL) {
        exec__restart(ex->root);
    }
    ex->done = false;
    return STATUS_OK;
}

enum constancy
execution_failed_constancy(const struct execution *ex)
{
    return ex != NULL ? ex->failed : CONSTANCY_NONE;
}

enum status
expr_require_calls(struct sql_context *cx, const struct expr *expr)
{
    struct px_scope scope;
    return plan_scalar(cx, expr, &scope);
}

enum status
expr_evaluate(struct sql_context *cx, const struct expr *expr, struct value *value_out)
{
    struct px_scope scope;
    *value_out = (struct value){.is_null = true};
    TRY(plan_scalar(cx, expr, &scope));
    struct execution *ex = execution__make(cx, scope.plan);
    struct value value;
    enum status status = lock_tables(ex);
    if (status == STATUS_OK) {
        status = px__value(ex, scope.px, cx->arena, &value);
    }
    if (status == STATUS_OK) {
        *value_out = value__copy(expr->type, &value, cx->arena);
    }
    execution_close(ex);
    return status;
}
