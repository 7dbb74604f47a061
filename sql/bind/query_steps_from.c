/* query_steps_from.c: where the rows of a query come from, as steps: set-returning calls, the
 * other items of FROM, and their joins, which are nested loops in the written order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/bind/query_steps_internal.h"
#include "sql/func/builtin_proc.h"

/* ---- calls ---- */

static bool
is_immutable_builtin(const struct expr *call)
{
    struct builtin_proc proc;
    return call->op.user_call == NULL && call->op.domain == NULL &&
           builtin_proc_find(call->op.set_func->func.oid, &proc) &&
           proc.func.volatility == VOLATILITY_IMMUTABLE;
}

/* Returns a buffer with the rows of a call. A call that returns no set gives one row. */
static struct step_buffer
buffer_call(struct step_scope *s, struct expr *list, const struct expr *call)
{
    struct step_builder *b = s->b;
    const bool is_set = call->kind == EXPR_SET_CALL;
    struct step_rows rows =
        steps__with_width(s, (struct step_rows){.each = list},
                          is_set ? MAX(call->op.set_func->column_count, 1U) : 1);
    for (unsigned i = 0; i < rows.width; i++) {
        rows.columns[i] =
            is_set ? set_call_column(b->cx->arena, call, i) : steps__value(s, call);
    }
    const struct step_buffer buffer = steps__buffer(s, list, &rows);
    if (!is_set) {
        steps__append(s, buffer, &rows);
        return buffer;
    }
    if (!is_immutable_builtin(call)) {
        steps__refuse(s, "a set-returning function that is not built in, or not immutable");
    }
    struct expr *step = step_into(b, list, STEP_EXPAND, buffer.no);
    step_add(b, step, step_int(b, call->op.set_func->func.oid));
    step_add(b, step, step_int(b, call_is_ascii(b->cx, call)));
    s->is_in_set_call = true;
    for (unsigned i = 0; i < call->arg_count; i++) {
        step_add(b, step, steps__value(s, call->args[i]));
    }
    s->is_in_set_call = false;
    return buffer;
}

/* A loop over the rows of several calls side by side, until the longest one ends. */
struct zipped_calls {
    struct expr *each;
    unsigned position;
    struct step_buffer *buffers;
};

static struct zipped_calls
zip_calls(struct step_scope *s, struct expr *list, struct expr *const *calls, unsigned count)
{
    struct step_builder *b = s->b;
    struct zipped_calls zip = {.position = step_variable(b, TYPE_INT4),
                               .buffers = arena_array(b->cx->arena, struct step_buffer, count)};
    struct expr *longest = step_expr(b, EXPR_GREATEST, TYPE_INT4);
    for (unsigned i = 0; i < count; i++) {
        zip.buffers[i] = buffer_call(s, list, calls[i]);
        step_add(b, longest, step_get(b, zip.buffers[i].no));
    }
    zip.each = step_for(b, list, zip.position, step_int(b, 1), longest);
    for (unsigned i = 0; i < count; i++) {
        steps__fetch(s, zip.each, zip.buffers[i], zip.position);
    }
    return zip;
}

/* Adds to the arguments of `ready` the calls that wait for no other one. Returns whether `expr`
 * needs a call that has not been made. */
static bool
collect_ready_calls(struct step_scope *s, const struct expr *expr, struct expr *ready)
{
    for (const struct known_value *at = s->known; at != NULL; at = at->next) {
        if (expr_equal(at->expr, expr)) {
            return false;
        }
    }
    bool waits = false;
    for (unsigned i = 0; i < expr->arg_count && steps__proceed(s); i++) {
        waits |= collect_ready_calls(s, expr->args[i], ready);
    }
    if (expr->kind == EXPR_SET_CALL && !waits) {
        step_add(s->b, ready, (struct expr *)expr);
    }
    return waits || expr->kind == EXPR_SET_CALL;
}

void
steps__expand(struct step_scope *s, const struct expr *const *exprs, unsigned count,
              struct step_rows *rows_io)
{
    while (s->query->has_set_calls && steps__proceed(s)) {
        struct expr ready = {0};
        for (unsigned i = 0; i < count; i++) {
            collect_ready_calls(s, exprs[i], &ready);
        }
        if (ready.arg_count == 0) {
            return;
        }
        const struct zipped_calls zip =
            zip_calls(s, rows_io->each, ready.args, ready.arg_count);
        for (unsigned i = 0; i < ready.arg_count; i++) {
            steps__know(s, ready.args[i],
                        steps__column(s, zip.buffers[i], ready.args[i]->op.set_column));
        }
        rows_io->each = zip.each;
        rows_io->is_single = false;
    }
}

/* ---- ranges ---- */

static struct step_rows
function_rows(struct step_scope *s, struct expr *list, const struct range *range)
{
    struct step_builder *b = s->b;
    struct binder binder = {.cx = b->cx, .arena = b->cx->arena};
    const struct zipped_calls zip = zip_calls(s, list, range->calls, range->call_count);
    struct step_rows rows = steps__with_width(
        s, (struct step_rows){.each = zip.each, .is_single = true}, range->column_count);
    struct expr **next = rows.columns;
    for (unsigned i = 0; i < range->call_count; i++) {
        const struct type *row = range->call_rows[i];
        if (row != NULL && !type_is_composite(range->calls[i]->type)) {
            steps__refuse(s, "a function in FROM that returns a record");
            return rows;
        }
        for (unsigned c = 0; c < (row != NULL ? row->field_count : zip.buffers[i].width); c++) {
            *next++ =
                row != NULL
                    ? bind__composite_field(&binder, steps__column(s, zip.buffers[i], 0), c)
                    : steps__column(s, zip.buffers[i], c);
        }
        rows.is_single &= range->calls[i]->kind != EXPR_SET_CALL;
    }
    if (range->with_ordinality) {
        *next = step_add(b, step_expr(b, EXPR_CAST, TYPE_INT8), step_get(b, zip.position));
        (*next)->op.cast = cast_find(TYPE_INT4, TYPE_INT8, CAST_IMPLICIT);
    }
    return rows;
}

static struct step_rows
values_rows(struct step_scope *s, struct expr *list, const struct range *range)
{
    struct step_rows row =
        steps__with_width(s, (struct step_rows){.each = list}, range->column_count);
    for (unsigned c = 0; c < row.width; c++) {
        row.columns[c] = step_null(s->b, range->columns[c].type);
    }
    const struct step_buffer buffer = steps__buffer(s, list, &row);
    for (unsigned i = 0; i < range->row_count; i++) {
        for (unsigned c = 0; c < row.width; c++) {
            row.columns[c] = steps__value(s, range->rows[i][c]);
        }
        steps__append(s, buffer, &row);
    }
    struct step_rows rows = steps__scan(s, list, buffer);
    rows.is_single = range->row_count == 1;
    return rows;
}

/* A WITH query has no effects here, so each range that names it computes it again. */
static struct step_rows
with_rows(struct step_scope *s, struct expr *list, const struct with_query *with)
{
    for (;; s = s->outer) {
        for (unsigned i = 0; i < s->query->with_count; i++) {
            if (s->query->with[i] == with) {
                return steps__query(s, list, with->query);
            }
        }
    }
}

static struct step_rows
working_rows(struct step_scope *s, struct expr *list, const struct with_query *with)
{
    while (s->query->recursion != with) {
        s = s->outer;
    }
    s->read_at = s->b->operation_count;
    return steps__scan_part(s, list, s->working.buffer, step_get(s->b, s->working.first),
                            step_get(s->b, s->working.last));
}

static struct step_rows
range_rows(struct step_scope *s, struct expr *list, const struct range *range)
{
    switch (range->table != NULL ? RANGE_TABLE : range->kind) {
    case RANGE_FUNCTION:
        return function_rows(s, list, range);
    case RANGE_VALUES:
        return values_rows(s, list, range);
    case RANGE_SUBQUERY:
        return steps__query(s, list, range->subquery);
    case RANGE_WITH:
        return with_rows(s, list, range->with);
    case RANGE_WORKING:
        return working_rows(s, list, range->with);
    default:
        steps__refuse(s, "a query that reads a table or view");
        return (struct step_rows){.each = list};
    }
}

/* ---- joins ---- */

struct joined {
    struct step_rows rows;
    unsigned last_range; /* the innermost that may have several rows, unless rows.is_single */
    struct expr terms;   /* its arguments are the conditions that have not been tested yet */
};

/* The planner must keep the order of two loops only if the inner one calls a set-returning
 * function with a column of the outer one. */
static void
join_range(struct step_scope *s, unsigned no, struct joined *joined)
{
    s->feeds_set_call[joined->last_range] = false;
    const struct step_rows rows = range_rows(s, joined->rows.each, &s->query->ranges[no]);
    s->columns[no] = rows.columns;
    joined->rows.each = rows.each;
    if (!rows.is_single) {
        joined->rows.is_unordered |=
            rows.is_unordered ||
            (!joined->rows.is_single && !s->feeds_set_call[joined->last_range]);
        joined->rows.is_single = false;
        joined->last_range = no;
    }
}

static bool
may_become_join(const struct expr *condition)
{
    return (condition->kind == EXPR_EXISTS || condition->kind == EXPR_IN_SUBQUERY) &&
           !condition->op.negated;
}

static void
add_terms(struct step_scope *s, struct expr *condition, struct joined *joined)
{
    if (condition != NULL && condition->kind != EXPR_AND) {
        step_add(s->b, &joined->terms, condition);
        return;
    }
    for (unsigned i = 0; condition != NULL && i < condition->arg_count; i++) {
        add_terms(s, condition->args[i], joined);
    }
}

struct column_search {
    const struct step_scope *scope;
    bool lacks_range;
};

/* expr_visit_fn */
static void
note_lacking_range(void *arg, struct expr *expr, unsigned depth)
{
    struct column_search *search = arg;
    search->lacks_range |= expr->kind == EXPR_COLUMN && expr->column.level == depth &&
                           search->scope->columns[expr->column.range_no] == NULL;
}

/* Tests each condition as soon as its ranges are there, as a plan does. Functions rely on that:
 * WHERE jsonb_typeof($1) = 'array' keeps jsonb_array_elements($1) from failing. */
static void
filter_early(struct step_scope *s, struct joined *joined)
{
    struct expr *all = step_expr(s->b, EXPR_AND, TYPE_BOOL);
    struct expr later = {0};
    for (unsigned i = 0; i < joined->terms.arg_count; i++) {
        struct expr *term = joined->terms.args[i];
        struct column_search search = {.scope = s};
        expr_walk(term, 0, note_lacking_range, &search);
        if (search.lacks_range) {
            step_add(s->b, &later, term);
        } else {
            step_add(s->b, all, steps__value(s, term));
            joined->rows.is_unordered |= !joined->rows.is_single && may_become_join(term);
        }
    }
    joined->terms = later;
    if (all->arg_count > 0) {
        joined->rows.each =
            step_if(s->b, joined->rows.each, all->arg_count > 1 ? all : all->args[0]);
    }
}

/* The loop over the rows that fit, and the loop that reads them again or gives NULLs. */
struct optional_side {
    struct expr *setup, *fitting, *each;
    struct expr *row_count;
    unsigned position;
};

static void
buffer_side(struct step_scope *s, const struct from_item *item,
            const struct optional_side *side)
{
    if (item->is_join) {
        buffer_side(s, item->left, side);
        buffer_side(s, item->right, side);
        return;
    }
    const struct step_rows rows = {.each = side->fitting,
                                   .width = s->query->ranges[item->range_no].column_count,
                                   .columns = s->columns[item->range_no]};
    const struct step_buffer buffer = steps__buffer(s, side->setup, &rows);
    steps__append(s, buffer, &rows);
    step_add(s->b, side->row_count, step_get(s->b, buffer.no));
    steps__fetch(s, side->each, buffer, side->position);
    for (unsigned i = 0; i < rows.width; i++) {
        rows.columns[i] = steps__column(s, buffer, i);
    }
}

static void join_item(struct step_scope *s, const struct from_item *item,
                      struct joined *joined);

static void
join_optional(struct step_scope *s, const struct from_item *item, struct expr *on,
              struct joined *joined)
{
    struct step_builder *b = s->b;
    struct expr *list = joined->rows.each;
    struct optional_side side = {
        .setup = step_into(b, list, STEP_LIST, STEP_NO_LABEL),
        .row_count = step_add(b, step_expr(b, EXPR_GREATEST, TYPE_INT4), step_int(b, 1)),
        .position = step_variable(b, TYPE_INT4)};
    const struct expr outer_terms = joined->terms; /* they have to see the NULLs */
    joined->terms = (struct expr){0};
    add_terms(s, on, joined);
    filter_early(s, joined);
    join_item(s, item, joined);
    joined->terms = outer_terms;
    side.fitting = joined->rows.each;
    side.each = joined->rows.each =
        step_for(b, list, side.position, step_int(b, 1), side.row_count);
    if (steps__proceed(s)) {
        buffer_side(s, item, &side);
    }
}

static void
join_item(struct step_scope *s, const struct from_item *item, struct joined *joined)
{
    if (!steps__proceed(s)) {
        return;
    }
    if (!item->is_join) {
        join_range(s, item->range_no, joined);
    } else if (item->join == JOIN_FULL) {
        steps__refuse(s, "a FULL JOIN");
    } else if (item->join == JOIN_LEFT || item->join == JOIN_RIGHT) {
        join_item(s, item->join == JOIN_LEFT ? item->left : item->right, joined);
        join_optional(s, item->join == JOIN_LEFT ? item->right : item->left, item->on, joined);
    } else {
        add_terms(s, item->on, joined);
        join_item(s, item->left, joined);
        join_item(s, item->right, joined);
    }
    filter_early(s, joined);
}

/* Only of such a query does every plan compute every expression. */
static bool
is_select_list(const struct query *query)
{
    return query->from_count == 0 && query->where == NULL && !query->has_aggregates &&
           query->group_count == 0 && query->having == NULL && query->sort_count == 0 &&
           !query->distinct && query->offset == NULL && query->limit == NULL;
}

struct step_rows
steps__from(struct step_scope *s)
{
    const unsigned label = is_select_list(s->query) ? STEP_NO_LABEL : STEP_FROM_LABEL;
    struct joined joined = {
        .rows = {.each = step_into(s->b, s->list, STEP_LIST, label), .is_single = true}};
    add_terms(s, s->query->where, &joined);
    filter_early(s, &joined);
    for (unsigned i = 0; i < s->query->from_count; i++) {
        join_item(s, s->query->from[i], &joined);
    }
    return joined.rows;
}
