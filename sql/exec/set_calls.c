/* set_calls.c: functions that give rows, in FROM and in the select list.
 *
 * Each row of the input is given out once for each row of the calls, which go on side by side:
 * what has no more rows gives NULL until the longest one ends. A function in FROM has an input
 * of one row without columns.
 *
 * A call gives its rows in chunks. A full chunk of a lone call is passed on as it is; smaller
 * ones are put together, for most calls give a few rows for each of many.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"
#include "sql/exec/user_rows.h"
#include "sql/func/user_function.h"
#include "sql/types/record.h"

struct call_state {
    const struct plan_set_call *plan;
    struct set_func_call call;
    struct scratch memory; /* arguments, and what the function keeps between chunks */
    struct scratch rows;   /* of the chunk */
    struct vector *chunk;
    unsigned count, at; /* rows of the chunk, and how many of them are given out */
    bool ended;
    struct user_rows of_user; /* if the function is a user's */
    struct {                  /* plan->keeps_rows */
        struct row_store rows;
        struct store_reader reader;
        uint64_t next;            /* row to give */
        uint64_t run_no, made_at; /* the execution's run and moment; 0: there are no rows */
    } kept;
};

struct set_calls_node {
    struct node node;
    struct call_state *calls;
    unsigned first;   /* column of the calls */
    struct batch one; /* the input of a function in FROM */
    struct batch *in; /* NULL: the next one is wanted */
    unsigned row;     /* of the input */
    bool is_row_open; /* the calls have been started for it */
    bool is_at_end;
    unsigned rows_max; /* of a batch */
    int64_t ordinal;
};

static enum status
set_calls_open(struct node *node)
{
    struct set_calls_node *sets = (struct set_calls_node *)node;
    const struct plan_node *plan = node->plan;
    sets->one.row_count = 1;
    sets->rows_max = BATCH_ROWS_MAX;
    sets->first = node->left != NULL ? node->left->plan->column_count : 0;
    sets->calls = arena_array(&node->ex->arena, struct call_state, plan->sets.call_count);
    for (unsigned i = 0, column = sets->first; i < plan->sets.call_count; i++) {
        struct call_state *state = &sets->calls[i];
        state->plan = &plan->sets.calls[i];
        state->chunk =
            arena_array(&node->ex->arena, struct vector, state->plan->column_count + 1);
        if (state->plan->is_beside && plan->sets.is_paced) {
            sets->rows_max = 1;
        }
        if (state->plan->function == &user_function_rows) {
            user_rows__init(&state->of_user, node->ex,
                            state->plan->row != NULL ? &state->plan->row
                                                     : &plan->types[column]);
        }
        if (state->plan->keeps_rows) {
            row_store__init(&state->kept.rows, node->ex, &plan->types[column],
                            state->plan->column_count);
        }
        column += state->plan->column_count;
    }
    return STATUS_OK;
}

static void
set_calls_restart(struct node *node)
{
    struct set_calls_node *sets = (struct set_calls_node *)node;
    sets->in = NULL;
    sets->row = 0;
    sets->ordinal = 0;
    sets->is_row_open = sets->is_at_end = false;
    if (node->left != NULL) {
        exec__restart(node->left);
    }
}

static void
set_calls_close(struct node *node)
{
    struct set_calls_node *sets = (struct set_calls_node *)node;
    for (unsigned i = 0; sets->calls != NULL && i < node->plan->sets.call_count; i++) {
        scratch__deinit(&sets->calls[i].memory);
        scratch__deinit(&sets->calls[i].rows);
        user_rows__deinit(&sets->calls[i].of_user);
        if (sets->calls[i].plan->keeps_rows) {
            store_reader__deinit(&sets->calls[i].kept.reader);
            row_store__deinit(&sets->calls[i].kept.rows);
        }
    }
}

/* ---- one call ---- */

static enum status
start_call(struct set_calls_node *sets, struct call_state *state,
           const struct type *const *types_of_columns)
{
    struct execution *ex = sets->node.ex;
    const struct plan_set_call *plan = state->plan;
    const uint16_t row = (uint16_t)sets->row;
    state->count = state->at = 0;
    state->ended = false;
    scratch__reset(&state->memory);
    struct arena *arena = &state->memory.arena;
    if (plan->function == &user_function_rows) {
        return user_rows__call(&state->of_user, plan->args[0], sets->in, row, arena);
    }
    struct value *args = arena_array(arena, struct value, MAX(plan->arg_count, 1U));
    const struct type **types =
        arena_array(arena, const struct type *, MAX(plan->arg_count, 1U));
    for (unsigned i = 0; i < plan->arg_count; i++) {
        struct vector arg;
        types[i] = plan->args[i]->type;
        TRY(px__eval_rows(ex, plan->args[i], sets->in, &row, 1, arena, &arg));
        args[i].is_null = vector_is_null(&arg, 0);
        if (!args[i].is_null) {
            vector_get(&arg, 0, &args[i]);
            args[i] = value__copy(types[i], &args[i], arena);
        }
        state->ended = state->ended || (args[i].is_null && plan->function->func.strict);
    }
    state->call = (struct set_func_call){
        .call = {.cx = ex->cx,
                 .diag = ex->cx->diag,
                 .result_type = plan->row != NULL ? plan->row : types_of_columns[0],
                 .arg_count = plan->arg_count,
                 .typmod = -1,
                 .is_ascii = plan->is_ascii,
                 .state_arena = arena},
        .args = args,
        .arg_types = types,
    };
    return STATUS_OK;
}

static enum status
run_call(struct set_calls_node *sets, struct call_state *state, const struct type *const *types)
{
    const struct plan_set_call *plan = state->plan;
    const uint16_t row = (uint16_t)sets->row;
    struct arena *arena = &state->rows.arena;
    scratch__reset(&state->rows);
    state->at = 0;
    state->count = 1;
    if (plan->function == NULL) {
        state->ended = !plan->is_beside;
        return px__eval_rows(sets->node.ex, plan->scalar, sets->in, &row, 1, arena,
                             &state->chunk[0]);
    }
    TRY(txn_check(sets->node.ex->cx->txn, sets->node.ex->cx->diag));
    if (plan->function == &user_function_rows) {
        TRY(user_rows__next(&state->of_user, state->chunk, &state->count));
    } else {
        for (unsigned c = 0; c < MAX(plan->function->column_count, 1U); c++) {
            vector_init(&state->chunk[c], types[c], BATCH_ROWS_MAX, arena);
        }
        state->call.call.arena = arena;
        TRY(plan->function->next(&state->call, state->chunk, &state->count));
    }
    state->ended = state->count == 0;
    return plan->check == NULL || state->ended
               ? STATUS_OK
               : px__check_domain(sets->node.ex, plan->check, state->chunk, state->count,
                                  arena);
}

/* A `record` has to be what the column definition list says. */
static enum status
check_record(struct record record, const struct type *const *types, unsigned count,
             struct diag *diag)
{
    struct record_field field;
    unsigned no = 0, given = record.left;
    while (given == count && record_next(&record, &field) && field.type == types[no]) {
        no++;
    }
    if (given == count && no == count) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
              "function return row and query-specified return row do not match");
    if (given != count) {
        diag_detail(diag, "Returned row contains %u attribute%s, but query expects %u.", given,
                    given == 1 ? "" : "s", count);
    } else {
        diag_detail(diag, "Returned type %s at ordinal position %u, but query expects %s.",
                    field.type->sql_name, no + 1, types[no]->sql_name);
    }
    return STATUS_INVALID;
}

/* Rows that come as values are taken apart into columns. */
static enum status
next_chunk(struct set_calls_node *sets, struct call_state *state,
           const struct type *const *types)
{
    const struct plan_set_call *plan = state->plan;
    struct arena *arena = &state->rows.arena;
    TRY(run_call(sets, state, plan->row != NULL ? &plan->row : types));
    if (plan->row == NULL || state->count == 0) {
        return STATUS_OK;
    }
    const struct vector rows = state->chunk[0];
    for (unsigned c = 0; c < plan->column_count; c++) {
        vector_init(&state->chunk[c], types[c], state->count, arena);
    }
    for (unsigned i = 0; i < state->count; i++) {
        struct value row;
        struct record_field field = {.value = {.is_null = true}};
        vector_get(&rows, i, &row);
        struct record record =
            row.is_null ? (struct record){0} : record_open(plan->row, row.bytes);
        if (!row.is_null && plan->row == TYPE_RECORD) {
            TRY(check_record(record, types, plan->column_count, sets->node.ex->cx->diag));
        }
        for (unsigned c = 0; c < plan->column_count; c++) {
            if (plan->is_dropped != NULL && plan->is_dropped[c]) {
                field.value.is_null = true;
            } else {
                (void)record_next(&record, &field);
            }
            vector__set_any(&state->chunk[c], i, &field.value, state->count, arena);
        }
    }
    return STATUS_OK;
}

/* ---- a call whose rows are kept ---- */

static bool
reads_newer_row(const struct execution *ex, const struct px *px, uint64_t moment)
{
    bool found = px->kind == EXPR_PARAM && px->of_executor && ex->param_set_at[px->no] > moment;
    for (unsigned i = 0; !found && px->subplan != NULL && i < px->subplan->param_count; i++) {
        found = ex->param_set_at[px->subplan->params[i]] > moment;
    }
    for (unsigned i = 0; !found && i < px->arg_count; i++) {
        found = reads_newer_row(ex, px->args[i], moment);
    }
    return found;
}

static bool
has_kept_rows(const struct execution *ex, const struct call_state *state)
{
    const struct plan_set_call *plan = state->plan;
    bool has =
        state->kept.run_no == ex->run_no &&
        (plan->scalar == NULL || !reads_newer_row(ex, plan->scalar, state->kept.made_at));
    for (unsigned i = 0; has && i < plan->arg_count; i++) {
        has = !reads_newer_row(ex, plan->args[i], state->kept.made_at);
    }
    return has;
}

static enum status
start_kept_call(struct set_calls_node *sets, struct call_state *state,
                const struct type *const *types)
{
    struct execution *ex = sets->node.ex;
    if (!has_kept_rows(ex, state)) {
        state->kept.run_no = 0;
        store_reader__deinit(&state->kept.reader);
        row_store__reset(&state->kept.rows);
        TRY(start_call(sets, state, types));
        while (!state->ended) {
            TRY(next_chunk(sets, state, types));
            TRY(state->count == 0
                    ? STATUS_OK
                    : row_store__add(&state->kept.rows, state->chunk, state->count));
        }
        state->kept.run_no = ex->run_no;
        state->kept.made_at = ex->moment;
    }
    state->kept.next = state->count = state->at = 0;
    state->ended = row_store__count(&state->kept.rows) == 0;
    return STATUS_OK;
}

static enum status
next_kept_chunk(struct call_state *state)
{
    state->at = 0;
    TRY(row_store__lend(&state->kept.rows, &state->kept.reader, state->kept.next, state->chunk,
                        &state->count));
    state->kept.next += state->count;
    state->ended = state->kept.next == row_store__count(&state->kept.rows);
    return STATUS_OK;
}

/* ---- all of them ---- */

static enum status
next_input(struct set_calls_node *sets)
{
    struct node *node = &sets->node;
    sets->row = 0;
    sets->in = NULL;
    if (sets->is_at_end) {
        return STATUS_OK;
    }
    if (node->left == NULL) {
        sets->in = &sets->one;
        sets->is_at_end = true;
        return STATUS_OK;
    }
    TRY(exec__next(node->left, &sets->in));
    sets->is_at_end = sets->in == NULL;
    return STATUS_OK;
}

/* How many rows the calls have at hand side by side; 0: all have ended. */
static enum status
rows_at_hand(struct set_calls_node *sets, unsigned *count_out)
{
    const struct plan_node *plan = sets->node.plan;
    bool has_rows = false;
    *count_out = 0;
    for (unsigned i = 0, column = sets->first; i < plan->sets.call_count; i++) {
        struct call_state *state = &sets->calls[i];
        if (!sets->is_row_open) {
            TRY(state->plan->keeps_rows ? start_kept_call(sets, state, &plan->types[column])
                                        : start_call(sets, state, &plan->types[column]));
        }
        if (state->at == state->count && !state->ended) {
            TRY(state->plan->keeps_rows ? next_kept_chunk(state)
                                        : next_chunk(sets, state, &plan->types[column]));
        }
        unsigned left = state->count - state->at;
        *count_out =
            left == 0 || *count_out == 0 ? MAX(left, *count_out) : MIN(left, *count_out);
        has_rows |= left > 0 && !state->plan->is_beside;
        column += state->plan->column_count;
    }
    sets->is_row_open = true;
    *count_out = has_rows ? *count_out : 0;
    return STATUS_OK;
}

/* Rows `at` to `at + count` of the result get what the call has next, or NULL. */
static void
take_rows(struct set_calls_node *sets, struct call_state *state, struct vector *columns,
          unsigned at, unsigned count)
{
    struct arena *arena = &sets->node.scratch.arena;
    bool has_rows = state->at < state->count;
    for (unsigned c = 0; c < state->plan->column_count; c++) {
        for (unsigned i = 0; i < count; i++) {
            struct value value = {.is_null = !has_rows ||
                                             vector_is_null(&state->chunk[c], state->at + i)};
            if (!value.is_null) {
                vector_get(&state->chunk[c], state->at + i, &value);
                value = value__copy(columns[c].type, &value, arena);
            }
            vector__set_any(&columns[c], at + i, &value, sets->rows_max, arena);
        }
    }
    state->at += has_rows ? count : 0;
}

static void
number_rows(struct set_calls_node *sets, struct vector *column, unsigned count)
{
    vector_init(column, TYPE_INT8, count, &sets->node.scratch.arena);
    for (unsigned i = 0; i < count; i++) {
        ((int64_t *)column->data)[i] = ++sets->ordinal;
    }
}

/* Rows for the batch that is being made, which ends with the input it was made of; 0: it ends.
 */
static enum status
find_rows(struct set_calls_node *sets, bool has_some, unsigned *count_out)
{
    *count_out = 0;
    while (*count_out == 0) {
        if (sets->in == NULL) {
            if (has_some) {
                return STATUS_OK;
            }
            TRY(next_input(sets));
            if (sets->in == NULL) {
                return STATUS_OK;
            }
        }
        TRY(rows_at_hand(sets, count_out));
        if (*count_out == 0) {
            sets->is_row_open = false;
            sets->in = ++sets->row == sets->in->row_count ? NULL : sets->in;
        }
    }
    return STATUS_OK;
}

/* A lone call's rows are the batch as they are. */
static void
pass_on(struct set_calls_node *sets)
{
    struct call_state *state = &sets->calls[0];
    memcpy(&sets->node.out.columns[sets->first], state->chunk,
           state->plan->column_count * sizeof(*state->chunk));
    state->at = state->count;
}

static void
add_rows(struct set_calls_node *sets, unsigned at, unsigned count)
{
    for (unsigned i = 0, column = sets->first; i < sets->node.plan->sets.call_count; i++) {
        take_rows(sets, &sets->calls[i], &sets->node.out.columns[column], at, count);
        column += sets->calls[i].plan->column_count;
    }
}

/* The input's columns beside those of the calls. */
static void
finish_batch(struct set_calls_node *sets, const struct batch *in, const uint16_t *rows,
             unsigned count)
{
    struct node *node = &sets->node;
    for (unsigned c = 0; c < sets->first; c++) {
        vector__gather(&node->out.columns[c], &in->columns[c], rows, count,
                       &node->scratch.arena);
    }
    if (node->plan->sets.with_ordinality) {
        number_rows(sets, &node->out.columns[node->plan->column_count - 1], count);
    }
    node->out.row_count = count;
}

static enum status
set_calls_next(struct node *node, struct batch **batch_out)
{
    struct set_calls_node *sets = (struct set_calls_node *)node;
    const struct plan_node *plan = node->plan;
    const struct batch *in = NULL;
    unsigned count = 0, more;
    scratch__reset(&node->scratch);
    uint16_t *rows = arena_alloc(&node->scratch.arena, BATCH_ROWS_MAX * sizeof(*rows));
    TRY(find_rows(sets, false, &more));
    bool is_whole = plan->sets.call_count == 1 && sets->calls[0].at == 0 &&
                    (more == BATCH_ROWS_MAX || node->left == NULL);
    for (unsigned c = sets->first; !is_whole && c < plan->column_count; c++) {
        vector_init(&node->out.columns[c], plan->types[c], sets->rows_max,
                    &node->scratch.arena);
    }
    while (more > 0) {
        in = sets->in;
        more = MIN(more, sets->rows_max - count);
        for (unsigned i = 0; i < more; i++) {
            rows[count + i] = (uint16_t)sets->row;
        }
        if (is_whole) {
            pass_on(sets);
        } else {
            add_rows(sets, count, more);
        }
        count += more;
        more = 0;
        const enum status status =
            !is_whole && count < sets->rows_max ? find_rows(sets, true, &more) : STATUS_OK;
        if (UNLIKELY(status != STATUS_OK)) {
            TRY(exec__postpone_failure(node, status));
            node->has_failed = true;
            break;
        }
    }
    if (count > 0) {
        finish_batch(sets, in, rows, count);
        *batch_out = &node->out;
    }
    return STATUS_OK;
}

const struct node_ops exec__set_calls_ops = {.size = sizeof(struct set_calls_node),
                                             .open = set_calls_open,
                                             .restart = set_calls_restart,
                                             .next = set_calls_next,
                                             .close = set_calls_close};
