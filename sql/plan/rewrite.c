/* rewrite.c: the steps of rewriting, and what they share.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/rewrite.h"
#include "sql/plan/planner.h"

struct expr *
expr__both(struct arena *arena, struct expr *a, struct expr *b)
{
    if (a == NULL || b == NULL) {
        return a == NULL ? b : a;
    }
    struct expr *both = arena_new(arena, struct expr);
    *both = (struct expr){.kind = EXPR_AND, .type = TYPE_BOOL, .typmod = -1, .arg_count = 2};
    both->args = arena_array(arena, struct expr *, 2);
    both->args[0] = a;
    both->args[1] = b;
    return both;
}

/* Only counts them while flat->args is NULL. */
static void
add_operands(struct expr *flat, const struct expr *expr)
{
    if (expr->kind == flat->kind) {
        for (unsigned i = 0; i < expr->arg_count; i++) {
            add_operands(flat, expr->args[i]);
        }
        return;
    }
    if (flat->args != NULL) {
        flat->args[flat->arg_count] = (struct expr *)expr;
    }
    flat->arg_count++;
}

struct expr *
expr__flatten(struct arena *arena, const struct expr *expr, enum expr_kind kind)
{
    struct expr *flat = arena_new(arena, struct expr);
    *flat = (struct expr){.kind = kind, .type = TYPE_BOOL, .typmod = -1};
    add_operands(flat, expr);
    flat->args = arena_array(arena, struct expr *, flat->arg_count);
    flat->arg_count = 0;
    add_operands(flat, expr);
    return flat;
}

struct expr *
expr__null_like(struct arena *arena, const struct expr *expr)
{
    struct expr *null = arena_new(arena, struct expr);
    *null = (struct expr){.kind = EXPR_CONST, .type = expr->type, .typmod = expr->typmod};
    null->constant.is_null = true;
    return null;
}

struct expr *
expr__is_not_null(struct arena *arena, struct expr *value)
{
    struct expr *test = arena_new(arena, struct expr);
    *test = (struct expr){
        .kind = EXPR_IS_NOT_NULL, .type = TYPE_BOOL, .typmod = -1, .arg_count = 1};
    test->args = arena_array(arena, struct expr *, 1);
    test->args[0] = value;
    return test;
}

bool
query__is_flat(const struct query *query)
{
    return query->kind == QUERY_SELECT && query->set_operation == SET_NONE &&
           !query->has_aggregates && !query->has_set_calls && query->group_count == 0 &&
           query->having == NULL && query->window_count == 0 && !query->distinct &&
           query->limit == NULL && query->offset == NULL && query->lock.mode == 0;
}

bool
query__reads_outer_in_from(const struct query *query)
{
    struct query rest = *query;
    rest.where = NULL;
    rest.target_count = 0;
    return query__mask(&rest) != 0;
}

bool
range__is_stored_table(const struct range *range)
{
    return range->kind == RANGE_TABLE && range->table->view_rows == NULL &&
           range->policy == NULL && range->sample == NULL;
}

bool
range__is_plain_table(const struct range *range)
{
    return range->kind == RANGE_TABLE && !range_has_partitions(range) &&
           range->table->as_of == NULL && range->table->id.v >= CATALOG_OBJECT_ID_END;
}

uint64_t
from__mask(const struct from_item *item)
{
    return item->is_join ? from__mask(item->left) | from__mask(item->right)
                         : UINT64_C(1) << item->range_no;
}

static struct expr *
conditions_of(struct arena *arena, const struct from_item *item)
{
    if (item->is_join && item->asked != NULL) {
        return expr__both(arena, conditions_of(arena, item->left), item->asked);
    }
    if (item->is_join && (item->join == JOIN_LEFT || item->join == JOIN_RIGHT)) {
        return conditions_of(arena, item->join == JOIN_LEFT ? item->left : item->right);
    }
    if (!item->is_join || (item->join != JOIN_INNER && item->join != JOIN_CROSS)) {
        return NULL;
    }
    struct expr *below =
        expr__both(arena, conditions_of(arena, item->left), conditions_of(arena, item->right));
    return expr__both(arena, below, item->on);
}

struct expr *
query__conditions(struct arena *arena, const struct query *query)
{
    struct expr *all = query->where;
    for (unsigned i = 0; i < query->from_count; i++) {
        all = expr__both(arena, all, conditions_of(arena, query->from[i]));
    }
    return all;
}

bool
from__has_outer_join(const struct from_item *item)
{
    return item->is_join &&
           (item->join == JOIN_LEFT || item->join == JOIN_RIGHT || item->join == JOIN_FULL ||
            from__has_outer_join(item->left) || from__has_outer_join(item->right));
}

static bool
has_something_to_do(const struct query *query)
{
    bool found = query->with_count > 0 || query__has_row_tests(query);
    for (unsigned i = 0; i < query->range_count; i++) {
        enum range_kind kind = query->ranges[i].kind;
        found = found || kind == RANGE_SUBQUERY || kind == RANGE_WITH;
    }
    for (unsigned i = 0; i < query->from_count; i++) {
        found = found || from__has_outer_join(query->from[i]);
    }
    return found;
}

static void
count_node(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(expr);
    UNUSED(depth);
    ++*(unsigned *)arg;
}

unsigned
expr__node_count(const struct expr *expr)
{
    unsigned count = 0;
    expr_walk(expr, 0, count_node, &count);
    return count;
}

static struct expr *
replace_nothing(void *arg, const struct expr *expr, unsigned depth)
{
    UNUSED(arg);
    UNUSED(expr);
    UNUSED(depth);
    return NULL;
}

struct expr *
expr__with_arg(struct arena *arena, const struct expr *original, struct expr *current,
               unsigned no, struct expr *arg)
{
    if (arg == current->args[no]) {
        return current;
    }
    if (current == original) {
        const size_t size = original->arg_count * sizeof(struct expr *);
        current = arena_new(arena, struct expr);
        *current = *original;
        current->args = memcpy(arena_alloc(arena, size), (void *)original->args, size);
    }
    current->args[no] = arg;
    return current;
}

struct expr *
expr__duplicate(struct arena *arena, const struct expr *expr)
{
    const struct tree_copy copy = {.arena = arena, .replace = replace_nothing};
    return expr_copy(&copy, expr, 0);
}

/* Inner queries first: what they become may then be pulled up whole. `query` is ours. */
static void
rewrite(struct arena *arena, struct query *query)
{
    query__place_with(arena, query);
    for (unsigned i = 0; i < query->range_count; i++) {
        if (query->ranges[i].kind == RANGE_SUBQUERY) {
            rewrite(arena, query->ranges[i].subquery);
        }
    }
    query__test_whole_rows(arena, query, false);
    query__pull_up(arena, query);
    query__give_values(arena, query);
    query__test_whole_rows(arena, query, true);
    query__pass_locks(query);
    query__join_row_tests(arena, query);
    query__reduce_outer_joins(query);
}

const struct query *
query__rewrite(struct arena *arena, const struct query *query)
{
    query = query__move_having(arena, query__balance_union(arena, query));
    if (!has_something_to_do(query)) {
        return query;
    }
    const struct tree_copy copy = {.arena = arena, .replace = replace_nothing};
    struct query *ours = query_copy(&copy, query, 0);
    rewrite(arena, ours);
    return ours;
}
