/* gin_scan.c: rows by an index of terms. The search gives ids of candidates; the fetch above it
 * reads their visible versions and rechecks the conditions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"
#include "storage/heap/index/term_scan.h"
#include "storage/txn/usage.h"

/* ---- search ---- */

struct search_node {
    struct node node;
    struct term_scan *scan; /* NULL before the first row and after the last */
    struct term_query queries[GIN_CONDITIONS_MAX];
    bool ended;
};

static void
search_stop(struct node *node)
{
    struct search_node *search = (struct search_node *)node;
    term_scan_close(search->scan);
    search->scan = NULL;
    for (unsigned i = 0; i < GIN_CONDITIONS_MAX; i++) {
        term_set_deinit(&search->queries[i].terms);
    }
}

static void
search_restart(struct node *node)
{
    search_stop(node);
    ((struct search_node *)node)->ended = false;
}

/* A row needs the term of one value. A list with too many of them admits all rows. */
static enum status
make_list_query(struct node *node, const struct gin_condition *condition,
                struct term_query *query)
{
    const struct type *type;
    struct value *values = NULL;
    unsigned count;
    struct term_query one = {0};
    TRY(scan__list_values(node, condition->operand, &type, &values, &count));
    query->terms.count = 0;
    query->needs_all = count > TERMS_MAX;
    for (unsigned i = 0; i < count && !query->needs_all; i++) {
        gin_condition_query(condition, node->ex->cx, type, values[i], &one);
        if (one.terms.count > 0) {
            term_set_add(&query->terms, term_set_at(&one.terms, 0));
        }
    }
    term_set_sort(&query->terms);
    term_set_deinit(&one.terms);
    return STATUS_OK;
}

static enum status
search_start(struct search_node *search)
{
    struct node *node = &search->node;
    struct sql_context *cx = node->ex->cx;
    const struct gin_search *plan = node->plan->scan.search;
    for (unsigned i = 0; i < plan->count; i++) {
        const struct gin_condition *condition = &plan->conditions[i];
        struct value value;
        if (condition->is_list) {
            TRY(make_list_query(node, condition, &search->queries[i]));
            continue;
        }
        TRY(px__value(node->ex, condition->operand, &node->scratch.arena, &value));
        gin_condition_query(condition, cx, condition->operand->type, value,
                            &search->queries[i]);
    }
    return term_scan_open(cx->txn, node->plan->scan.index->id, search->queries, plan->count,
                          &search->scan, cx->diag);
}

static enum status
search_next(struct node *node, struct batch **batch_out)
{
    struct search_node *search = (struct search_node *)node;
    struct batch *out = &node->out;
    scratch__reset(&node->scratch);
    if (search->scan == NULL && !search->ended) {
        TRY(search_start(search));
    }
    vector_init(&out->columns[0], TYPE_INT8, SEARCH_ROWS_MAX, &node->scratch.arena);
    out->row_count = 0;
    while (!search->ended && out->row_count < SEARCH_ROWS_MAX) {
        struct row_id row;
        TRY(term_scan_next(search->scan, &row, node->ex->cx->diag));
        search->ended = row.v == 0;
        if (search->ended) {
            search_stop(node);
        } else {
            vector_set(&out->columns[0], out->row_count++,
                       &(struct value){.i64 = (int64_t)row.v});
        }
    }
    *batch_out = out->row_count > 0 ? out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__gin_search_ops = {.size = sizeof(struct search_node),
                                              .restart = search_restart,
                                              .next = search_next,
                                              .stop = search_stop};

/* ---- fetch ---- */

struct fetch_node {
    struct node node;
    struct decoder decoder;
    struct row_view views[SEARCH_ROWS_MAX];
    unsigned view_count, next_view;
    struct scratch tuples; /* of the views */
    struct buf tuple;
};

static enum status
fetch_open(struct node *node)
{
    decoder__init(&((struct fetch_node *)node)->decoder, node->plan, &node->ex->arena);
    return STATUS_OK;
}

static void
fetch_close(struct node *node)
{
    struct fetch_node *fetch = (struct fetch_node *)node;
    scratch__deinit(&fetch->tuples);
    buf_deinit(&fetch->tuple);
}

static void
fetch_restart(struct node *node)
{
    struct fetch_node *fetch = (struct fetch_node *)node;
    fetch->view_count = fetch->next_view = 0;
    exec__restart(node->left);
}

static enum status
fetch_views(struct fetch_node *fetch, const struct batch *ids)
{
    struct sql_context *cx = fetch->node.ex->cx;
    scratch__reset(&fetch->tuples);
    fetch->view_count = fetch->next_view = 0;
    for (unsigned i = 0; i < ids->row_count; i++) {
        struct row_view view = {.row = {(uint64_t)VECTOR_AT(&ids->columns[0], int64_t, i)}};
        bool found = false;
        TRY(table_fetch_view(cx->txn, fetch->node.plan->scan.table->id, &view, &fetch->tuple,
                             &found, cx->diag));
        if (found) {
            view.tuple = arena_copy(&fetch->tuples.arena, view.tuple);
            fetch->views[fetch->view_count++] = view;
        }
    }
    if (fetch->node.plan->scan.index != NULL) { /* else the scans of an ID_UNION have counted */
        usage_add(cx->txn, fetch->node.plan->scan.index->id, USAGE_TUPLES_FETCHED,
                  fetch->view_count);
    }
    return STATUS_OK;
}

static enum status
fetch_next(struct node *node, struct batch **batch_out)
{
    struct fetch_node *fetch = (struct fetch_node *)node;
    struct arena *arena = &node->scratch.arena;
    for (bool any = false; !any;) {
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        unsigned count = fetch->view_count - fetch->next_view;
        if (count == 0) {
            struct batch *ids;
            TRY(exec__next(node->left, &ids));
            if (ids == NULL) {
                return STATUS_OK;
            }
            TRY(fetch_views(fetch, ids));
            continue;
        }
        scratch__reset(&node->scratch);
        decoder__begin(&fetch->decoder, node->plan, count, node->out.columns, arena);
        node->out.row_count = decoder__add(&fetch->decoder, fetch->views + fetch->next_view,
                                           count, 0, count, node->out.columns, arena);
        fetch->next_view += node->out.row_count;
        TRY(decoder__filter(&fetch->decoder, node, &any));
    }
    *batch_out = &node->out;
    return STATUS_OK;
}

const struct node_ops exec__gin_fetch_ops = {.size = sizeof(struct fetch_node),
                                             .open = fetch_open,
                                             .restart = fetch_restart,
                                             .next = fetch_next,
                                             .close = fetch_close};
