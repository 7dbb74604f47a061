/* with_scan.c: scans of a WITH query. Its rows are computed once, as far as the scan that is
 * furthest has asked, and kept for all scans; those of a query that reads outer rows are void
 * once such a row is another one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

struct with_state {
    struct node *root;
    struct row_store rows;
    uint64_t begun_at; /* execution's moment; 0: not in this run */
    bool is_complete;
};

struct with_scan_node {
    struct node node;
    uint64_t next; /* row to give */
    struct store_reader reader;
};

void
with__close(struct with_state *state)
{
    if (state != NULL) {
        row_store__deinit(&state->rows);
    }
}

void
with__forget(struct with_state *state)
{
    if (state != NULL) {
        row_store__reset(&state->rows);
        state->begun_at = 0;
    }
}

static enum status
state_of(struct execution *ex, const struct plan_with *with, struct with_state **state_out)
{
    struct with_state **state = &ex->with[with->no];
    if (*state == NULL) {
        struct node *root;
        TRY(exec__open_node(ex, with->root, &root));
        *state = arena_new(&ex->arena, struct with_state);
        (*state)->root = root;
        row_store__init(&(*state)->rows, ex, with->root->types, with->root->column_count);
    }
    *state_out = *state;
    return STATUS_OK;
}

static bool
is_valid(const struct execution *ex, const struct plan_with *with,
         const struct with_state *state)
{
    bool valid = state->begun_at != 0;
    for (unsigned i = 0; valid && i < with->param_count; i++) {
        valid = ex->param_set_at[with->params[i]] < state->begun_at;
    }
    return valid;
}

static void
begin(struct execution *ex, struct with_state *state)
{
    row_store__reset(&state->rows);
    exec__restart(state->root);
    state->is_complete = false;
    state->begun_at = ++ex->moment;
}

static void
with_scan_restart(struct node *node)
{
    ((struct with_scan_node *)node)->next = 0;
}

/* Rows that a change of a WITH list touches are not in the count of the statement. */
static enum status
keep_more(struct with_state *state)
{
    struct batch *batch;
    uint64_t changed = state->root->ex->changed;
    TRY(exec__remember_failure(state->root, exec__next(state->root, &batch)));
    state->root->ex->changed = changed;
    state->is_complete = batch == NULL;
    return batch == NULL ? STATUS_OK
                         : row_store__add(&state->rows, batch->columns, batch->row_count);
}

/* Texts of a vector that must outlive the rows it was made from. */
static void
own_texts(struct vector *vector, unsigned count, struct arena *arena)
{
    for (unsigned i = 0; i < count; i++) {
        struct value value;
        vector_get(vector, i, &value);
        if (!vector_is_null(vector, i)) {
            value = value__copy(vector->type, &value, arena);
            vector_set(vector, i, &value);
        }
    }
}

/* While rows are added they may move in memory or leave it, and another scan may add them. */
static enum status
give_rows(struct with_scan_node *scan, const struct with_state *state)
{
    struct node *node = &scan->node;
    const struct rows *rows;
    uint32_t numbers[BATCH_ROWS_MAX], at;
    TRY(row_store__find(&state->rows, &scan->reader, scan->next, &rows, &at));
    unsigned count = (unsigned)MIN(rows->count - at, (uint32_t)BATCH_ROWS_MAX);
    bool stays = state->is_complete || rows != &state->rows.newest;
    scratch__reset(&node->scratch);
    for (unsigned i = 0; i < count; i++) {
        numbers[i] = at + i;
    }
    for (unsigned c = 0; c < node->plan->column_count; c++) {
        if (stays) {
            rows__window(rows, c, at, &node->out.columns[c]);
        } else {
            rows__gather(rows, c, numbers, count, &node->out.columns[c], &node->scratch.arena);
            if (rows->columns[c].is_bytes) {
                own_texts(&node->out.columns[c], count, &node->scratch.arena);
            }
        }
    }
    node->out.row_count = count;
    scan->next += count;
    return STATUS_OK;
}

static enum status
finish(struct execution *ex, const struct plan_with *with)
{
    if (with == NULL) {
        return STATUS_OK;
    }
    TRY(finish(ex, with->next)); /* in the order of the list */
    if (!with->changes) {
        return STATUS_OK;
    }
    struct with_state *state;
    TRY(state_of(ex, with, &state));
    if (state->begun_at == 0) {
        begin(ex, state);
    }
    while (!state->is_complete) {
        TRY(txn_check(ex->cx->txn, ex->cx->diag));
        TRY(keep_more(state));
    }
    return STATUS_OK;
}

enum status
with__finish_changes(struct execution *ex)
{
    return finish(ex, ex->plan->with);
}

bool
with__has_failed_change(const struct execution *ex)
{
    bool has = false;
    for (const struct plan_with *with = ex->plan->with; with != NULL; with = with->next) {
        const struct with_state *state = ex->with[with->no];
        has |=
            with->changes && state != NULL && state->begun_at != 0 && state->root->has_failed;
    }
    return has;
}

bool
execution_has_changes_left(const struct execution *ex)
{
    bool has = false;
    for (const struct plan_with *with = ex->plan->with; with != NULL; with = with->next) {
        const struct with_state *state = ex->with[with->no];
        has |= with->changes && (state == NULL || state->begun_at == 0 || !state->is_complete);
    }
    return has;
}

static enum status
with_scan_next(struct node *node, struct batch **batch_out)
{
    struct with_scan_node *scan = (struct with_scan_node *)node;
    const struct plan_with *with = node->plan->with.query;
    struct with_state *state;
    TRY(state_of(node->ex, with, &state));
    if (!is_valid(node->ex, with, state)) {
        begin(node->ex, state);
    }
    if (with->is_passed_on) {
        return exec__next(state->root, batch_out);
    }
    while (scan->next == row_store__count(&state->rows) && !state->is_complete) {
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        TRY(keep_more(state));
    }
    if (scan->next < row_store__count(&state->rows)) {
        TRY(give_rows(scan, state));
        *batch_out = &node->out;
    }
    return STATUS_OK;
}

static void
with_scan_close(struct node *node)
{
    store_reader__deinit(&((struct with_scan_node *)node)->reader);
}

const struct node_ops exec__with_scan_ops = {.size = sizeof(struct with_scan_node),
                                             .restart = with_scan_restart,
                                             .next = with_scan_next,
                                             .close = with_scan_close};
