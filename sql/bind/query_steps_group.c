/* query_steps_group.c: GROUP BY and aggregates as steps.
 *
 * Groups are numbered as they first appear, which is the order that the executor gives them in.
 * Each aggregate buffers its arguments behind the number of the group, and one step then turns
 * that buffer into one with a row for each group.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/query_steps_internal.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/types/array.h"

#define ARRAY_AGG_OID 2335U
#define TO_JSON_OID 3176U

struct groups {
    struct step_rows input;
    struct expr *no; /* of the group of a row of the input, from 1 */
    unsigned count;  /* a variable */
};

/* The aggregates that make JSON write their arguments as to_json() does. */
static bool
is_immutable(const struct expr *call)
{
    struct expr as_json = {.kind = EXPR_FUNC,
                           .arg_count = call->arg_count - call->op.order_only_count,
                           .args = call->args};
    as_json.op.func = func_by_oid(TO_JSON_OID);
    return (call->type != TYPE_JSON && call->type != TYPE_JSONB) ||
           expr__writes_fixed_texts(&as_json);
}

static void
check_aggregate(struct step_scope *s, const struct expr *call, const struct step_rows *input)
{
    const struct aggregate *aggregate = call->op.aggregate;
    if (aggregate_is_of_user(aggregate) || aggregate->kind != AGGREGATE_PLAIN ||
        !is_immutable(call)) {
        steps__refuse(
            s, "an aggregate that is not built in, is not immutable, or has WITHIN GROUP");
    }
    const bool rounds = call->type == TYPE_FLOAT4 || call->type == TYPE_FLOAT8;
    if ((aggregate->grows || rounds) && call->op.order_count == 0 && !call->op.distinct) {
        steps__require_order(s, input);
    }
}

/* Returns the buffer of the results. */
static struct step_buffer
aggregate_buffer(struct step_scope *s, const struct groups *groups, struct step_buffer args,
                 uint32_t oid, const struct type *type)
{
    struct step_builder *b = s->b;
    struct expr *result = step_null(b, type);
    const struct step_buffer results =
        steps__buffer(s, s->list, &(struct step_rows){.width = 1, .columns = &result});
    struct expr *step = step_into(b, s->list, STEP_AGGREGATE, results.no);
    step_add(b, step, step_int(b, oid));
    step_add(b, step, step_int(b, args.no));
    step_add(b, step, step_int(b, groups->count));
    return results;
}

/* DISTINCT also sorts the arguments. */
static struct step_buffer
compute_aggregate(struct step_scope *s, const struct groups *groups, const struct expr *call)
{
    check_aggregate(s, call, &groups->input);
    struct step_rows rows = steps__with_width(s, groups->input, 1 + call->arg_count);
    if (call->op.filter != NULL) {
        rows.each = step_if(s->b, rows.each, steps__value(s, call->op.filter));
    }
    rows.columns[0] = groups->no;
    for (unsigned i = 0; i < call->arg_count; i++) {
        rows.columns[1 + i] = steps__value(s, call->args[i]);
    }
    const struct step_buffer args = steps__buffer(s, s->setup, &rows);
    if (call->op.distinct) {
        steps__find(s, args, &rows);
    } else {
        steps__append(s, args, &rows);
    }
    if (call->op.distinct || call->op.order_count > 0) {
        struct expr *sort = step_into(s->b, s->list, STEP_SORT, args.no);
        for (unsigned i = 0; i < call->op.order_count; i++) {
            struct arg_order key = call->op.order[i];
            key.arg_no++;
            steps__add_sort_key(s, sort, key);
        }
        for (unsigned i = 0; call->op.distinct && i < call->arg_count; i++) {
            steps__add_sort_key(s, sort, (struct arg_order){.arg_no = 1 + i});
        }
    }
    return aggregate_buffer(s, groups, args, call->op.aggregate->oid, call->type);
}

static struct groups
one_group(struct step_scope *s, const struct step_rows *input)
{
    struct expr *one = step_int(s->b, 1);
    return (struct groups){*input, one, step_keep(s->b, s->setup, one)};
}

/* Returns the buffer of the keys. */
static struct step_buffer
number_groups(struct step_scope *s, struct groups *groups_io)
{
    const struct query *query = s->query;
    const struct expr **exprs =
        arena_array(s->b->cx->arena, const struct expr *, query->group_count);
    for (unsigned i = 0; i < query->group_count; i++) {
        exprs[i] = query->targets[query->group_targets[i]].expr;
    }
    steps__expand(s, exprs, query->group_count, &groups_io->input);
    struct step_rows rows = steps__with_width(s, groups_io->input, query->group_count);
    for (unsigned i = 0; i < rows.width; i++) {
        rows.columns[i] = steps__value(s, exprs[i]);
    }
    const struct step_buffer keys = steps__buffer(s, s->setup, &rows);
    groups_io->no = steps__find(s, keys, &rows);
    groups_io->count = keys.no;
    return keys;
}

/* A sub-query reads a grouped column by its range. */
static void
know_keys(struct step_scope *s, struct step_buffer keys)
{
    for (unsigned i = 0; i < keys.width && steps__proceed(s); i++) {
        const struct expr *key = s->query->targets[s->query->group_targets[i]].expr;
        struct expr *value = steps__column(s, keys, i);
        steps__know(s, key, value);
        if (key->kind == EXPR_COLUMN && key->column.level == 0) {
            s->columns[key->column.range_no][key->column.column_no] = value;
        }
    }
}

struct aggregate_search {
    struct step_builder *b;
    struct expr found; /* has them as its arguments */
};

/* expr_visit_fn */
static void
note_aggregate(void *arg, struct expr *expr, unsigned depth)
{
    struct aggregate_search *search = arg;
    if (expr->kind == EXPR_AGGREGATE && depth == 0) {
        step_add(search->b, &search->found, expr);
    }
}

struct step_rows
steps__group(struct step_scope *s, struct step_rows input)
{
    struct step_builder *b = s->b;
    const bool has_keys = s->query->group_count > 0;
    struct groups groups = one_group(s, &input);
    const struct step_buffer keys =
        has_keys ? number_groups(s, &groups) : (struct step_buffer){0};
    struct aggregate_search search = {.b = b};
    query_walk(s->query, 0, note_aggregate, &search);
    const unsigned count = search.found.arg_count, position = step_variable(b, TYPE_INT4);
    struct step_buffer *results = arena_array(b->cx->arena, struct step_buffer, count + 1);
    for (unsigned i = 0; i < count; i++) {
        results[i] = compute_aggregate(s, &groups, search.found.args[i]);
    }
    struct expr *each =
        step_for(b, s->list, position, step_int(b, 1), step_get(b, groups.count));
    s->known = NULL;
    if (has_keys) {
        steps__fetch(s, each, keys, position);
        know_keys(s, keys);
    }
    for (unsigned i = 0; i < count; i++) {
        steps__fetch(s, each, results[i], position);
        steps__know(s, search.found.args[i], steps__column(s, results[i], 0));
    }
    return (struct step_rows){
        .each = each, .is_single = !has_keys, .is_unordered = has_keys && input.is_unordered};
}

struct expr *
steps__array(struct step_scope *s, const struct step_rows *rows, const struct type *type)
{
    struct step_builder *b = s->b;
    const struct groups all = one_group(s, rows);
    const struct step_rows numbered = {
        .each = rows->each, .width = 2, .columns = (struct expr *[]){all.no, rows->columns[0]}};
    steps__require_order(s, rows);
    const struct step_buffer args = steps__buffer(s, s->setup, &numbered);
    steps__append(s, args, &numbered);
    const struct step_buffer result = aggregate_buffer(s, &all, args, ARRAY_AGG_OID, type);
    steps__fetch(s, s->list, result, all.count);
    const struct value empty = {.bytes = array_empty(type->element_type, b->cx->arena)};
    struct expr *array =
        step_add(b, step_expr(b, EXPR_COALESCE, type), steps__column(s, result, 0));
    return step_add(b, array, step_constant(b, type, empty));
}
