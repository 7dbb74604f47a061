/* subplan.c: queries inside scalars. One that reads no outer row runs once and its answer is
 * kept; the others run again for each row, with the row's values as parameters, unless an
 * earlier row had the same values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/loop_memo.h"
#include "sql/exec/next_runs.h"
#include "sql/exec/row_set.h"
#include "sql/exec/same_rows.h"
#include "sql/exec/tid_range.h"
#include "sql/types/array.h"
#include "sql/types/cross_type.h"

#define MEMO_VALUE_BYTES_MAX ((size_t)4 << 10) /* of an answer that later batches may use */

struct subplan_state {
    struct node *root;
    bool is_constant;       /* as the subplan */
    bool ran;               /* the answer below is of this run */
    uint64_t failed_run_no; /* the run in which an uncorrelated query has failed */
    struct arena arena;     /* of kept answers */
    struct value answer;
    struct row_set rows;   /* IN */
    uint64_t kept_at;      /* execution.moment when they were complete */
    struct loop_memo memo; /* of a correlated query: finds the rows of `answers` */
    struct rows answers;
};

void
subplan__close(struct subplan_state *state)
{
    if (state != NULL && state->root != NULL) { /* else its answer is borrowed */
        arena_deinit(&state->arena);
        row_set__deinit(&state->rows);
        loop_memo__deinit(&state->memo);
        rows__deinit(&state->answers);
    }
}

void
subplan__forget(struct subplan_state *state)
{
    if (state != NULL) {
        state->ran = false;
        loop_memo__restart(&state->memo);
    }
}

void
subplan__borrow_answers(struct execution *clone, const struct execution *model)
{
    for (unsigned no = 0; no < model->plan->subplan_count; no++) {
        const struct subplan_state *from = model->subplans[no];
        if (clone->subplans[no] == NULL && from != NULL && from->is_constant && from->ran &&
            !from->rows.is_spilled) {
            struct subplan_state *state = arena_new(&clone->arena, struct subplan_state);
            *state = (struct subplan_state){
                .ran = true, .answer = from->answer, .rows = from->rows, .kept_at = UINT64_MAX};
            state->rows.ex = state->rows.rows.ex = clone;
            clone->subplans[no] = state;
        }
    }
}

static enum status
state_of(struct execution *ex, const struct px *px, struct subplan_state **state_out)
{
    const struct subplan *subplan = px->subplan;
    struct subplan_state **state = &ex->subplans[subplan->no];
    if (*state == NULL) {
        if (ex->is_clone && subplan->is_constant) {
            return STATUS_UNSUPPORTED; /* the model has no answer yet, and runs it itself */
        }
        const struct node *checked = ex->newest;
        struct node *root;
        TRY(exec__open_node(ex, subplan->root, &root));
        *state = arena_new(&ex->arena, struct subplan_state);
        **state = (struct subplan_state){.root = root, .is_constant = subplan->is_constant};
        rows__init(&(*state)->answers, ex, &px->type, 1);
        TRY(ex->is_clone ? STATUS_OK : tid_range__warn_of_filters(ex, checked));
    }
    *state_out = *state;
    return STATUS_OK;
}

/* Columns of the outer row become the query's parameters. */
static enum status
set_params(struct execution *ex, const struct subplan *subplan, const struct batch *in,
           unsigned row, struct arena *arena)
{
    uint16_t number = (uint16_t)row;
    for (unsigned i = 0; i < subplan->set_count; i++) {
        const struct px *px = subplan->sets[i].px;
        struct vector vector;
        if (px->kind == EXPR_COLUMN) { /* a batch of one row would be as wide as `in` */
            exec__set_param(ex, subplan->sets[i].param_no, &in->columns[px->no], row);
            continue;
        }
        TRY(px__eval_rows(ex, px, in, &number, 1, arena, &vector));
        exec__set_param(ex, subplan->sets[i].param_no, &vector, 0);
    }
    return STATUS_OK;
}

/* The values of the parameters for all rows. NULL: one has to be computed row by row. */
static struct vector *
params_ahead(struct execution *ex, const struct subplan *subplan, const struct batch *in,
             struct arena *arena)
{
    struct vector *values = arena_array(arena, struct vector, MAX(subplan->set_count, 1U));
    for (unsigned i = 0; i < subplan->set_count; i++) {
        const struct px *px = subplan->sets[i].px;
        if (px->kind == EXPR_COLUMN) {
            values[i] = in->columns[px->no];
        } else if (px->kind == EXPR_PARAM && px->of_executor) {
            values[i] = vector__borrow(px->type, &ex->params[px->no]);
        } else {
            return NULL;
        }
    }
    return values;
}

/* ---- scalar, EXISTS, ARRAY ---- */

static enum status
run_scalar(struct execution *ex, struct node *root, const struct type *type,
           struct arena *arena, struct value *value_out)
{
    struct batch *batch;
    *value_out = (struct value){.is_null = true};
    TRY(exec__next(root, &batch));
    if (batch == NULL) {
        return STATUS_OK;
    }
    bool several = batch->row_count > 1;
    struct value value;
    vector_get(&batch->columns[0], 0, &value);
    *value_out = value__copy(type, &value, arena);
    if (!several) {
        TRY(exec__next(root, &batch));
        several = batch != NULL;
    }
    if (several) {
        return diag_fail(ex->cx->diag, STATUS_INVALID, SQLSTATE_CARDINALITY_VIOLATION,
                         "more than one row returned by a subquery used as an expression");
    }
    return STATUS_OK;
}

static enum status
run_exists(struct node *root, struct value *value_out)
{
    struct batch *batch;
    exec__set_bound(root, 1);
    TRY(exec__next(root, &batch));
    *value_out = (struct value){.b = batch != NULL};
    return STATUS_OK;
}

/* The elements lie twice in memory at the end: as they were collected, and as a value. */
static enum status
check_elements(const struct execution *ex, const struct array_builder *builder,
               const struct arena *arena)
{
    uint64_t limit = ex->cx->memory_limit_bytes;
    uint64_t bytes = arena->used_bytes + 2 * (builder->bytes.size + builder->nulls.size);
    return limit != 0 && bytes > limit ? sql_out_of_memory(ex->cx)
                                       : txn_check(ex->cx->txn, ex->cx->diag);
}

static enum status
run_array(struct execution *ex, struct node *root, const struct type *type, struct arena *arena,
          struct value *value_out)
{
    struct array_builder builder;
    struct batch *batch;
    array_begin(&builder, type->element_type);
    enum status status = exec__next(root, &batch);
    while (status == STATUS_OK && batch != NULL) {
        for (unsigned i = 0; i < batch->row_count; i++) {
            struct value value;
            vector_get(&batch->columns[0], i, &value);
            array_add(&builder, &value);
        }
        status = check_elements(ex, &builder, arena);
        if (status == STATUS_OK) {
            status = exec__next(root, &batch);
        }
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    *value_out = (struct value){.bytes = array_finish(&builder, arena)};
    return STATUS_OK;
}

static enum status
run_once(struct execution *ex, const struct px *px, struct node *root, struct arena *arena,
         struct value *value_out)
{
    exec__restart(root);
    switch (px->kind) {
    case EXPR_SUBQUERY:
        return run_scalar(ex, root, px->type, arena, value_out);
    case EXPR_EXISTS:
        TRY(run_exists(root, value_out));
        value_out->b = value_out->b != px->negated;
        return STATUS_OK;
    default:
        return run_array(ex, root, px->type, arena, value_out);
    }
}

static struct value
recall(const struct subplan_state *state, struct kept_span span, struct arena *arena)
{
    struct vector answer;
    struct value value;
    rows__window(&state->answers, 0, span.first, &answer);
    vector_get(&answer, 0, &value);
    return value__copy(answer.type, &value, arena);
}

static enum status
remember(struct subplan_state *state, const struct type *type, struct value *value)
{
    const struct vector answer = vector__borrow(type, value);
    const uint32_t row = state->answers.count;
    if (vectors__bytes(&answer, 1, 1) <= MEMO_VALUE_BYTES_MAX) {
        TRY(rows__append_row(&state->answers, &answer, 0));
        loop_memo__add(&state->memo, (struct kept_span){row, row + 1});
    }
    return STATUS_OK;
}

/* Rows with the same parameters share one run, unless the query has effects. An answer outlives
 * its batch unless it may depend on a row further out, or on the round of a recursion. */
static enum status
eval_correlated(struct execution *ex, const struct px *px, struct subplan_state *state,
                const struct batch *in, struct arena *arena, struct vector *out)
{
    const struct subplan *subplan = px->subplan;
    const struct vector *params =
        in->row_count > 1 ? params_ahead(ex, subplan, in, arena) : NULL;
    const uint16_t *same =
        params != NULL && !px->is_volatile
            ? vectors__find_same(params, subplan->set_count, in->row_count, arena)
            : NULL;
    const bool outlives_batch =
        same != NULL && subplan->set_count == subplan->param_count && ex->plan->work_count == 0;
    struct next_runs runs = {.sets = subplan->sets,
                             .values = params,
                             .set_count = subplan->set_count,
                             .row_count = params != NULL ? in->row_count : 0};
    vector_init(out, px->type, in->row_count, arena);
    for (unsigned i = 0; i < in->row_count; i++) {
        struct value value;
        struct kept_span span;
        const bool repeats = same != NULL && same[i] != i;
        const bool uses_memo =
            !repeats && outlives_batch && loop_memo__serves(&state->memo, &state->answers);
        if (repeats) {
            vector_get(out, same[i], &value);
        } else if (uses_memo &&
                   loop_memo__find(&state->memo, params, subplan->set_count, i, &span)) {
            value = recall(state, span, arena);
        } else {
            TRY(txn_check(ex->cx->txn, ex->cx->diag));
            TRY(next_runs__tell(&runs, state->root, i));
            TRY(set_params(ex, subplan, in, i, arena));
            TRY(run_once(ex, px, state->root, arena, &value));
            TRY(uses_memo ? remember(state, px->type, &value) : STATUS_OK);
        }
        vector__set_any(out, i, &value, in->row_count, arena);
    }
    return STATUS_OK;
}

/* An uncorrelated query that has failed does not run again when its scalar is repeated. */
static enum status
note_outcome(struct subplan_state *state, enum status status)
{
    if (status == STATUS_OK || !state->is_constant) {
        return status;
    }
    state->failed_run_no = state->root->ex->run_no;
    return exec__remember_failure(state->root, status);
}

static enum status
eval_plain(struct execution *ex, const struct px *px, struct subplan_state *state,
           const struct batch *in, struct arena *arena, struct vector *out)
{
    if (!px->subplan->is_constant) {
        return eval_correlated(ex, px, state, in, arena, out);
    }
    if (!state->ran) {
        arena_reset(&state->arena);
        TRY(note_outcome(state, run_once(ex, px, state->root, &state->arena, &state->answer)));
        state->ran = true;
    }
    *out = vector__borrow(px->type, &state->answer);
    return STATUS_OK;
}

/* ---- IN ---- */

/* The type in which a field is hashed; NULL: there is none. */
static const struct type *
key_type(const struct px *px, unsigned no)
{
    return cross_type_common(px->args[no]->type, px->subplan->root->types[no]);
}

static struct hashed_keys
hash_fields(struct execution *ex, const struct px *px, const struct vector *fields,
            unsigned row_count, struct arena *arena)
{
    struct vector *keys = arena_array(arena, struct vector, px->arg_count);
    for (unsigned i = 0; i < px->arg_count; i++) {
        keys[i] = fields[i];
        vector__to_common(ex, &keys[i], key_type(px, i), row_count, arena);
    }
    return hashed_keys__make(keys, px->arg_count, row_count,
                             arena_array(arena, uint64_t, MAX(row_count, 1U)));
}

static enum status
keep_rows(struct execution *ex, const struct px *px, struct subplan_state *state)
{
    if (state->rows.ex == NULL) {
        const struct type **types = arena_array(&ex->arena, const struct type *, px->arg_count);
        for (unsigned i = 0; i < px->arg_count; i++) {
            types[i] = key_type(px, i);
        }
        row_set__init(&state->rows, ex, types, px->arg_count);
    }
    state->ran = false;
    row_set__reset(&state->rows);
    exec__restart(state->root);
    for (;;) {
        struct batch *batch;
        arena_reset(&state->arena);
        TRY(exec__next(state->root, &batch));
        if (batch == NULL) {
            break;
        }
        TRY(txn_check(ex->cx->txn, ex->cx->diag));
        struct hashed_keys keys =
            hash_fields(ex, px, batch->columns, batch->row_count, &state->arena);
        TRY(row_set__add(&state->rows, &keys, &state->arena));
    }
    TRY(row_set__finish(&state->rows));
    state->kept_at = ++ex->moment;
    state->ran = true;
    return STATUS_OK;
}

static bool
has_rows(const struct execution *ex, const struct subplan *subplan,
         const struct subplan_state *state)
{
    bool valid = state->ran;
    for (unsigned i = 0; valid && i < subplan->param_count; i++) {
        valid = ex->param_set_at[subplan->params[i]] < state->kept_at;
    }
    return valid;
}

/* The arguments are the fields of a row (expr__in_by_fields()), or one value. */
static enum status
eval_in_hashed(struct execution *ex, const struct px *px, struct subplan_state *state,
               const struct batch *in, struct arena *arena, struct vector *out)
{
    if (!has_rows(ex, px->subplan, state)) {
        TRY(note_outcome(state, keep_rows(ex, px, state)));
    }
    struct vector *fields = arena_array(arena, struct vector, px->arg_count);
    TRY(px__eval_all(ex, px->args, px->arg_count, false, in, arena, fields));
    struct hashed_keys keys = hash_fields(ex, px, fields, in->row_count, arena);
    struct value *answers = arena_array(arena, struct value, MAX(in->row_count, 1U));
    TRY(row_set__contains(&state->rows, &keys, answers));
    vector_init(out, TYPE_BOOL, in->row_count, arena);
    for (unsigned i = 0; i < in->row_count; i++) {
        answers[i].b = answers[i].b != px->negated;
        vector__set_any(out, i, &answers[i], in->row_count, arena);
    }
    return STATUS_OK;
}

/* Is `left` (one row) among the rows that the query gives? */
static enum status
search_rows(struct execution *ex, const struct px *px, struct node *root,
            const struct vector *left, struct arena *arena, struct value *value_out)
{
    bool unknown = false;
    *value_out = (struct value){.b = px->negated};
    exec__restart(root);
    for (;;) {
        struct batch *batch;
        TRY(exec__next(root, &batch));
        if (batch == NULL) {
            value_out->is_null = unknown;
            return STATUS_OK;
        }
        struct vector args[2] = {*left, batch->columns[0]}, equal;
        args[0].is_constant = true;
        TRY(px__call(ex, px, px->func, TYPE_BOOL, args, 2, batch->row_count, arena, &equal));
        for (unsigned i = 0; i < batch->row_count; i++) {
            if (vector_is_null(&equal, i)) {
                unknown = true;
            } else if (VECTOR_AT(&equal, uint8_t, i) != 0) {
                value_out->b = !px->negated;
                return STATUS_OK;
            }
        }
    }
}

static enum status
eval_in_searched(struct execution *ex, const struct px *px, struct subplan_state *state,
                 const struct batch *in, struct arena *arena, struct vector *out)
{
    struct vector left;
    TRY(px__eval(ex, px->args[0], in, arena, &left));
    vector_init(out, TYPE_BOOL, in->row_count, arena);
    for (unsigned i = 0; i < in->row_count; i++) {
        uint16_t number = (uint16_t)i;
        struct vector one;
        struct value value;
        TRY(txn_check(ex->cx->txn, ex->cx->diag));
        TRY(set_params(ex, px->subplan, in, i, arena));
        vector__gather(&one, &left, &number, 1, arena);
        TRY(search_rows(ex, px, state->root, &one, arena, &value));
        vector__set_any(out, i, &value, in->row_count, arena);
    }
    return STATUS_OK;
}

enum status
px__eval_subplan(struct execution *ex, const struct px *px, const struct batch *in,
                 struct arena *arena, struct vector *out)
{
    struct subplan_state *state;
    TRY(state_of(ex, px, &state));
    if (state->failed_run_no == ex->run_no && state->root->has_failed) {
        return exec__report_failure(state->root);
    }
    if (px->kind != EXPR_IN_SUBQUERY) {
        return eval_plain(ex, px, state, in, arena, out);
    }
    return px->subplan->is_reusable && key_type(px, 0) != NULL
               ? eval_in_hashed(ex, px, state, in, arena, out)
               : eval_in_searched(ex, px, state, in, arena, out);
}
