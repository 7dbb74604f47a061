/* query_steps.c: expressions with sub-queries as steps, and the entry points of query_steps.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/query_steps_internal.h"

void
steps__refuse(struct step_scope *s, const char *what)
{
    if (*s->status == STATUS_OK) {
        *s->status = step_refuse(s->b, what);
    }
}

void
steps__require_order(struct step_scope *s, const struct step_rows *rows)
{
    if (rows->is_unordered && !rows->is_single) {
        steps__refuse(s, "a result that depends on the order of a join, but no ORDER BY");
    }
}

bool
steps__proceed(struct step_scope *s)
{
    if (s->b->operation_count > KEY_OPERATIONS_MAX) {
        steps__refuse(s, "more operations than an index can store");
    }
    if (*s->status == STATUS_OK) {
        *s->status = thread_check_stack(s->b->cx->diag);
    }
    return *s->status == STATUS_OK;
}

void
steps__know(struct step_scope *s, const struct expr *expr, struct expr *value)
{
    struct known_value *known = arena_new(s->b->cx->arena, struct known_value);
    *known = (struct known_value){s->known, expr, value};
    s->known = known;
}

/* ---- sub-queries ---- */

struct subquery {
    const struct expr *expr;
    struct expr *setup, *list; /* `list` has `setup` and then the loop */
    unsigned label;            /* of `list` */
    unsigned result;
    struct step_rows rows;
};

static void
take_scalar(struct step_builder *b, const struct subquery *q)
{
    step_set(b, q->setup, q->result, step_null(b, q->expr->type));
    if (!q->rows.is_single) {
        const unsigned has_row = step_keep(b, q->setup, step_bool(b, false));
        step_add(
            b, step_if(b, q->rows.each, step_get(b, has_row)),
            step_failure(b, SQLSTATE_CARDINALITY_VIOLATION, "",
                         "more than one row returned by a subquery used as an expression"));
        step_set(b, q->rows.each, has_row, step_bool(b, true));
    }
    step_set(b, q->rows.each, q->result, q->rows.columns[0]);
}

/* The test holds as soon as the list `found` runs. */
static void
take_test(struct step_builder *b, const struct subquery *q, struct expr *found)
{
    step_set(b, q->setup, q->result, step_bool(b, q->expr->op.negated));
    step_set(b, found, q->result, step_bool(b, !q->expr->op.negated));
    step_into(b, found, STEP_LEAVE, q->label);
}

static void
take_in(struct step_builder *b, const struct subquery *q, struct expr *left)
{
    struct expr *comparison = step_expr(b, EXPR_FUNC, TYPE_BOOL);
    comparison->op.func = q->expr->op.func;
    step_add(b, comparison, step_get(b, step_keep(b, q->setup, left)));
    step_add(b, comparison, q->rows.columns[0]);
    struct expr *is_equal = step_get(b, step_keep(b, q->rows.each, comparison));
    step_set(b, step_if(b, q->rows.each, step_test(b, EXPR_IS_NULL, is_equal)), q->result,
             is_equal);
    take_test(b, q, step_if(b, q->rows.each, is_equal));
}

/* Returns the outermost query around, during which all that was translated after operation
 * `start` keeps its value. NULL: it reads the rows of `s`. */
static const struct step_scope *
constant_during(const struct step_scope *s, unsigned start)
{
    const struct step_scope *found = NULL;
    for (; s->query != NULL && s->read_at <= start; s = s->outer) {
        found = s;
    }
    return found;
}

/* The sub-query runs at most once in each run of `during`, unless that is NULL. */
static struct expr *
result_of(struct step_builder *b, const struct subquery *q, const struct step_scope *during)
{
    struct expr *value = step_new(b, STEP_VALUE, q->result);
    value->type = step_get(b, q->result)->type;
    if (during == NULL) {
        return step_add(b, value, q->list);
    }
    const unsigned is_due = step_keep(b, during->setup, step_bool(b, true));
    struct expr *once = step_add(b, step_if(b, value, step_get(b, is_due)), q->list);
    step_set(b, once, is_due, step_bool(b, false));
    return value;
}

static void
take_array(const struct step_scope *s, const struct subquery *q, const struct type *type)
{
    struct step_scope around = {
        .b = s->b, .status = s->status, .setup = q->setup, .list = q->list};
    step_set(s->b, q->list, q->result, steps__array(&around, &q->rows, type));
}

/* Rows that stay the same are kept as an array, which is searched much faster than they are
 * made. */
static struct expr *
in_value(struct step_scope *s, struct subquery *q, const struct step_scope *during)
{
    struct step_builder *b = s->b;
    struct expr *left = steps__value(s, q->expr->args[0]);
    const struct type *array = type_without_domain(q->rows.columns[0]->type)->array_type;
    if (during == NULL || array == TYPE_INVALID || array->column_kind == 0) {
        take_in(b, q, left);
        return result_of(b, q, NULL);
    }
    step_begin_with(b, q->result, step_null(b, array));
    q->rows.is_unordered = false;
    take_array(s, q, array);
    struct expr *any = step_add(b, step_test(b, EXPR_ANY_ARRAY, left), result_of(b, q, during));
    any->op.func = q->expr->op.func;
    return q->expr->op.negated ? step_test(b, EXPR_NOT, any) : any;
}

static struct expr *
subquery_value(struct step_scope *s, const struct expr *expr)
{
    struct step_builder *b = s->b;
    const unsigned start = b->operation_count;
    struct subquery q = {
        .expr = expr, .label = ++b->label_count, .result = step_variable(b, expr->type)};
    q.list = step_new(b, STEP_LIST, q.label);
    q.setup = step_into(b, q.list, STEP_LIST, STEP_NO_LABEL);
    q.rows = steps__query(s, q.list, expr->op.subquery);
    const struct step_scope *during = constant_during(s, start);
    if (expr->kind == EXPR_IN_SUBQUERY) {
        return in_value(s, &q, during);
    }
    if (expr->kind == EXPR_SUBQUERY) {
        take_scalar(b, &q);
    } else if (expr->kind == EXPR_EXISTS) {
        take_test(b, &q, q.rows.each);
    } else {
        take_array(s, &q, expr->type);
    }
    return result_of(b, &q, during);
}

/* ---- expressions ---- */

static struct expr *
column_value(struct step_scope *s, const struct expr *column)
{
    bool is_in_set_call = s->is_in_set_call;
    for (unsigned i = 0; i < column->column.level; i++) {
        s = s->outer;
        is_in_set_call |= s->is_in_set_call;
    }
    if (s->columns[column->column.range_no] == NULL) {
        steps__refuse(s, "an aggregate of an outer query");
        return step_null(s->b, column->type);
    }
    s->read_at = s->b->operation_count;
    s->feeds_set_call[column->column.range_no] |= is_in_set_call;
    return s->columns[column->column.range_no][column->column.column_no];
}

/* The binder gives a column or parameter of a domain the type of its place. */
static struct expr *
with_type(struct step_builder *b, struct expr *value, const struct type *type)
{
    if (value->type == type) {
        return value;
    }
    struct expr *cast = step_expr(b, EXPR_CAST, type);
    cast->op.cast.method = CAST_RELABEL;
    return step_add(b, cast, value);
}

/* expr_replace_fn */
static struct expr *
translate(void *scope, const struct expr *expr, unsigned depth)
{
    struct step_scope *s = scope;
    UNUSED(depth);
    s->b->operation_count++;
    if (!steps__proceed(s)) {
        return step_null(s->b, expr->type);
    }
    for (const struct known_value *at = s->known; at != NULL && expr->kind != EXPR_CONST;
         at = at->next) {
        if (expr_equal(at->expr, expr)) {
            return at->value;
        }
    }
    switch (expr->kind) {
    case EXPR_PARAM:
        return with_type(s->b, step_get(s->b, expr->param_no - 1), expr->type);
    case EXPR_COLUMN:
        return with_type(s->b, column_value(s, expr), expr->type);
    case EXPR_AGGREGATE:
    case EXPR_SET_CALL:
    case EXPR_WINDOW:
    case EXPR_GROUPING:
        steps__refuse(s, "a window function or GROUPING()");
        return step_null(s->b, expr->type);
    default:
        return expr_has_query(expr) ? subquery_value(s, expr) : NULL;
    }
}

struct expr *
steps__value(struct step_scope *s, const struct expr *expr)
{
    return expr_copy(&(struct tree_copy){s->b->cx->arena, translate, s}, expr, 0);
}

/* ---- handlers around queries ---- */

static bool
is_step(const struct expr *expr, enum key_step_kind kind)
{
    return expr->kind == EXPR_FUNC && expr->op.func == &key_step &&
           expr->args[0]->constant.i32 == (int32_t)kind;
}

/* expr_visit_fn. Rows come from the clauses of a query, or from a buffer. */
static void
note_rows(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |=
        is_step(expr, STEP_CLEAR) ||
        (is_step(expr, STEP_LIST) && expr->args[1]->constant.i32 == (int32_t)STEP_FROM_LABEL);
}

/* The two errors of INTO STRICT follow from the number of rows, on which all plans agree. */
static bool
lists_only_strict_errors(struct slice codes)
{
    const size_t size = strlen("P0002,");
    bool fits = codes.size % size == 0;
    for (size_t at = 0; fits && at < codes.size; at += size) {
        fits = memcmp(codes.data + at, "P0002,", size) == 0 ||
               memcmp(codes.data + at, "P0003,", size) == 0;
    }
    return fits;
}

/* expr_visit_fn */
static void
note_handled_rows(void *found, struct expr *expr, unsigned depth)
{
    for (unsigned i = STEP_HEAD_COUNT + 1; is_step(expr, STEP_TRY) && i < expr->arg_count;
         i += 2) {
        if (!lists_only_strict_errors(expr->args[i]->constant.bytes)) {
            expr_walk(expr->args[STEP_HEAD_COUNT], depth, note_rows, found);
            return;
        }
    }
}

/* ---- entry points ---- */

bool
query_steps_catch_row_errors(const struct expr *steps)
{
    bool found = false;
    expr_walk(steps, 0, note_handled_rows, &found);
    return found;
}

enum status
query_steps_value(struct step_builder *b, const struct expr *expr, struct expr **value_out)
{
    enum status status = STATUS_OK;
    *value_out = steps__value(&(struct step_scope){.b = b, .status = &status}, expr);
    return status;
}

enum status
query_steps_loop(struct step_builder *b, struct expr *list, const struct query *query,
                 struct step_rows *rows_out)
{
    enum status status = STATUS_OK;
    struct step_scope s = {.b = b, .status = &status};
    *rows_out = steps__query(&s, list, query);
    steps__require_order(&s, rows_out);
    return status;
}

enum status
query_steps_buffered(struct step_builder *b, struct expr *list, const struct query *query,
                     struct step_rows *rows_out)
{
    struct expr *setup = step_into(b, list, STEP_LIST, STEP_NO_LABEL);
    enum status status = query_steps_loop(b, list, query, rows_out);
    struct step_scope s = {.b = b, .status = &status};
    const struct step_buffer buffer = steps__buffer(&s, setup, rows_out);
    steps__append(&s, buffer, rows_out);
    *rows_out = steps__scan(&s, list, buffer);
    return status;
}

enum status
query_steps_record(struct step_builder *b, const struct query *query,
                   const struct step_rows *rows, struct expr **record_out)
{
    struct binder binder = {.cx = b->cx, .arena = b->cx->arena};
    const char **names = arena_array(binder.arena, const char *, rows->width + 1);
    for (unsigned i = 0; i < rows->width; i++) {
        names[i] = query->targets[i].name;
    }
    TRY(bind__make_row(&binder, false, names, rows->width, rows->columns, 0, record_out));
    (*record_out)->op.untyped = rows->columns;
    return STATUS_OK;
}

enum status
query_steps_call(struct sql_context *cx, const struct user_function *function,
                 const struct query *body, struct expr **call_out)
{
    const struct func *func = &function->func;
    struct step_builder b;
    struct step_rows rows;
    step_builder_init(&b, cx, function);
    for (unsigned i = 0; i < func->arg_count; i++) {
        step_begin_with_input(&b, step_variable(&b, func->args[i]), i);
    }
    const unsigned label = ++b.label_count;
    TRY(query_steps_loop(&b, step_into(&b, b.body, STEP_LIST, label), body, &rows));
    for (unsigned i = 0; i < rows.width; i++) {
        rows.columns[i] = step_get(&b, step_keep(&b, rows.each, rows.columns[i]));
    }
    struct expr *value = rows.columns[0];
    if (rows.width != 1 || (type_is_row(type_without_domain(func->result)) &&
                            !type_is_row(type_without_domain(value->type)))) {
        TRY(query_steps_record(&b, body, &rows, &value));
    }
    TRY(bind__coerce(&(struct binder){.cx = cx, .arena = cx->arena}, value, func->result, -1,
                     CAST_ASSIGNMENT, 0, &value));
    step_set(&b, rows.each, step_variable(&b, func->result), value);
    step_into(&b, rows.each, STEP_LEAVE, label);
    *call_out = b.call;
    return STATUS_OK;
}
