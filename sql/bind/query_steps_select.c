/* query_steps_select.c: a query as steps: its select list or set operation, DISTINCT, ORDER BY
 * and LIMIT. As in the executor, equal rows keep the order in which they came, and DISTINCT
 * keeps the first of them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/dead_calls.h"
#include "sql/bind/query_steps_internal.h"

/* A column is an expression, so it is computed only where it is read. */
static struct step_rows
select_rows(struct step_scope *s)
{
    const struct query *query = s->query;
    struct step_rows rows = steps__from(s);
    if (query->has_aggregates || query->group_count > 0 || query->having != NULL) {
        rows = steps__group(s, rows);
    }
    if (query->having != NULL) {
        rows.each = step_if(s->b, rows.each, steps__value(s, query->having));
    }
    const struct expr **targets =
        arena_array(s->b->cx->arena, const struct expr *, query->target_count + 1);
    for (unsigned i = 0; i < query->target_count; i++) {
        targets[i] = query->targets[i].expr;
    }
    steps__expand(s, targets, query->target_count, &rows);
    rows = steps__with_width(s, rows, query->target_count);
    for (unsigned i = 0; i < rows.width; i++) {
        rows.columns[i] = steps__value(s, targets[i]);
    }
    return rows;
}

/* Returns the list that runs for the rows that differ from all earlier ones. */
static struct expr *
if_new(struct step_scope *s, const struct step_rows *keys)
{
    struct step_builder *b = s->b;
    const struct step_buffer seen = steps__buffer(s, s->setup, keys);
    struct expr *before = step_get(b, step_keep(b, keys->each, step_get(b, seen.no)));
    return step_if(b, keys->each, step_operator(b, steps__find(s, seen, keys), ">", before));
}

/* ---- set operations ---- */

static void
unite(struct step_scope *s, struct step_buffer all, const struct step_rows *arm)
{
    if (s->query->set_operation == SET_UNION) {
        steps__find(s, all, arm);
    } else {
        steps__append(s, all, arm);
    }
}

/* The rows of a round are given out before the next one runs, so a LIMIT ends the recursion.
 * Returns the list to which the recursive arm belongs. */
static struct expr *
loop_over_rounds(struct step_scope *s, struct step_buffer all, struct step_rows *rows_out)
{
    struct step_builder *b = s->b;
    const unsigned label = ++b->label_count;
    s->working.buffer = all;
    s->working.last = step_keep(b, s->list, step_int(b, 0));
    struct expr *last = step_get(b, s->working.last);
    struct expr *loop = step_into(b, step_into(b, s->list, STEP_LIST, label), STEP_LOOP, 0);
    struct expr *round = step_into(b, loop, STEP_LIST, STEP_NO_LABEL);
    s->working.first = step_keep(b, round, step_operator(b, last, "+", step_int(b, 1)));
    struct expr *first = step_get(b, s->working.first);
    step_set(b, round, s->working.last, step_get(b, all.no));
    step_into(b, step_if(b, round, step_operator(b, first, ">", last)), STEP_LEAVE, label);
    *rows_out = steps__scan_part(s, round, all, first, last);
    return round;
}

static struct step_rows
union_rows(struct step_scope *s)
{
    const struct step_rows left = steps__query(s, s->list, s->query->left);
    const struct step_buffer all = steps__buffer(s, s->setup, &left);
    struct step_rows rows;
    struct expr *list;
    unite(s, all, &left);
    if (s->query->recursion != NULL) {
        list = loop_over_rounds(s, all, &rows);
    } else {
        list = step_into(s->b, s->list, STEP_LIST, STEP_NO_LABEL);
        rows = steps__scan(s, s->list, all);
    }
    const struct step_rows right = steps__query(s, list, s->query->right);
    unite(s, all, &right);
    rows.is_unordered = left.is_unordered || right.is_unordered;
    return rows;
}

/* INTERSECT and EXCEPT. The rows of the right side get the first numbers in a buffer. */
static struct step_rows
compared_rows(struct step_scope *s)
{
    struct step_builder *b = s->b;
    const struct step_rows right = steps__query(s, s->list, s->query->right);
    const struct step_buffer both = steps__buffer(s, s->setup, &right);
    steps__find(s, both, &right);
    struct expr *right_count = step_get(b, step_keep(b, s->list, step_get(b, both.no)));
    struct step_rows rows = steps__query(s, s->list, s->query->left);
    const char *sign = s->query->set_operation == SET_INTERSECT ? "<=" : ">";
    rows.each =
        step_if(b, rows.each, step_operator(b, steps__find(s, both, &rows), sign, right_count));
    rows.each = if_new(s, &rows);
    return rows;
}

/* ---- the last clauses ---- */

static struct step_rows
sorted_rows(struct step_scope *s, const struct step_rows *rows)
{
    const struct step_buffer buffer = steps__buffer(s, s->setup, rows);
    steps__append(s, buffer, rows);
    struct expr *sort = step_into(s->b, s->list, STEP_SORT, buffer.no);
    for (unsigned i = 0; i < s->query->sort_count; i++) {
        const struct sort_key *key = &s->query->sort_keys[i];
        steps__add_sort_key(
            s, sort, (struct arg_order){key->target_no, key->descending, key->nulls_first});
    }
    return steps__scan(s, s->list, buffer);
}

static void
keep_distinct(struct step_scope *s, struct step_rows *rows_io)
{
    struct step_rows keys = steps__with_width(s, *rows_io, s->query->distinct_on_count);
    for (unsigned i = 0; i < keys.width; i++) {
        keys.columns[i] = rows_io->columns[s->query->distinct_on[i]];
    }
    rows_io->each = if_new(s, keys.width > 0 ? &keys : rows_io);
}

static struct expr *
bigint(struct step_builder *b, int64_t value)
{
    return step_constant(b, TYPE_INT8, (struct value){.i64 = value});
}

/* Returns a variable with the number of LIMIT or OFFSET. */
static unsigned
keep_count(struct step_scope *s, const struct expr *count, struct expr *if_negative)
{
    struct step_builder *b = s->b;
    const unsigned no = step_variable(b, TYPE_INT8);
    step_set(b, s->setup, no, steps__value(s, count));
    step_add(b, step_if(b, s->setup, step_operator(b, step_get(b, no), "<", bigint(b, 0))),
             if_negative);
    return no;
}

static void
count_down(struct step_builder *b, struct expr *list, unsigned no)
{
    step_set(b, list, no, step_operator(b, step_get(b, no), "-", bigint(b, 1)));
}

static void
skip_offset(struct step_scope *s, struct step_rows *rows_io)
{
    struct step_builder *b = s->b;
    const unsigned left = keep_count(s, s->query->offset,
                                     step_failure(b, SQLSTATE_INVALID_ROW_COUNT_IN_OFFSET, "",
                                                  "OFFSET must not be negative"));
    steps__require_order(s, rows_io);
    count_down(b, rows_io->each, left);
    struct expr *is_skipped = step_operator(b, step_get(b, left), ">=", bigint(b, 0));
    rows_io->each = step_if(b, rows_io->each, step_test(b, EXPR_IS_NOT_TRUE, is_skipped));
}

/* `label` is that of s->list. */
static void
stop_at_limit(struct step_scope *s, unsigned label, struct step_rows *rows_io)
{
    struct step_builder *b = s->b;
    const unsigned left = keep_count(
        s, s->query->limit,
        step_failure(b, SQLSTATE_INVALID_ROW_COUNT_IN_LIMIT, "", "LIMIT must not be negative"));
    struct expr *is_done = step_operator(b, step_get(b, left), "=", bigint(b, 0));
    struct expr *each = rows_io->each;
    steps__require_order(s, rows_io);
    step_into(b, step_if(b, s->setup, is_done), STEP_LEAVE, label);
    rows_io->each = step_into(b, each, STEP_LIST, STEP_NO_LABEL);
    count_down(b, each, left);
    step_into(b, step_if(b, each, is_done), STEP_LEAVE, label);
}

static void
check_clauses(struct step_scope *s)
{
    const struct query *query = s->query;
    bool changes = query->kind != QUERY_SELECT && query->kind != QUERY_VALUES;
    for (unsigned i = 0; i < query->with_count; i++) {
        changes |= query->with[i]->changes;
    }
    if (changes) {
        steps__refuse(s, "a statement that changes a table");
    } else if (query->grouping_count > 0 || query->grouping_set_count > 0 || query->with_ties) {
        steps__refuse(s, "grouping sets or WITH TIES");
    } else if (query->set_operation == SET_INTERSECT_ALL ||
               query->set_operation == SET_EXCEPT_ALL) {
        steps__refuse(s, "INTERSECT ALL or EXCEPT ALL");
    }
}

struct step_rows
steps__query(struct step_scope *outer, struct expr *list, const struct query *query)
{
    struct step_builder *b = outer->b;
    const unsigned label = ++b->label_count;
    query = query_without_dead_sets(b->cx, query);
    struct step_scope s = {
        .b = b,
        .status = outer->status,
        .outer = outer,
        .query = query,
        .list = step_into(b, list, STEP_LIST, label),
        .columns = arena_array(b->cx->arena, struct expr **, query->range_count + 1),
        .feeds_set_call = arena_array(b->cx->arena, bool, query->range_count + 1)};
    s.setup = step_into(b, s.list, STEP_LIST, STEP_NO_LABEL);
    check_clauses(&s);
    const enum set_operation operation = steps__proceed(&s) ? query->set_operation : SET_NONE;
    struct step_rows rows = operation == SET_NONE ? select_rows(&s)
                            : operation == SET_UNION || operation == SET_UNION_ALL
                                ? union_rows(&s)
                                : compared_rows(&s);
    if (query->distinct_on_count > 0 && query->sort_count <= query->distinct_on_count) {
        steps__require_order(&s, &rows); /* no sort key chooses the row that is kept */
    }
    if (query->sort_count > 0 && !rows.is_single) {
        rows = sorted_rows(&s, &rows);
    }
    if (query->distinct) {
        keep_distinct(&s, &rows);
    }
    s.known = NULL; /* OFFSET and LIMIT are computed before the groups */
    if (query->offset != NULL) {
        skip_offset(&s, &rows);
    }
    if (query->limit != NULL) {
        stop_at_limit(&s, label, &rows);
    }
    rows.width = bind__visible_count(query);
    return rows;
}
