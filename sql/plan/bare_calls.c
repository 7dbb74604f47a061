/* bare_calls.c: see bare_calls.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/bare_calls.h"
#include "sql/plan/rewrite.h"

/* expr_visit_fn */
static void
note_counted_call(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_FUNC &&
                      (expr->op.user_call != NULL || plan__uses_sequence(expr->op.func));
}

bool
expr__is_bare_call(const struct expr *term)
{
    bool is_counted = false;
    if (expr__mask(term) == 0 && expr__calls_volatile(term)) {
        expr_walk(term, 0, note_counted_call, &is_counted);
    }
    return is_counted;
}

static bool
has_bare_call(const struct expr *condition)
{
    if (condition == NULL || condition->kind != EXPR_AND) {
        return condition != NULL && expr__is_bare_call(condition);
    }
    bool found = false;
    for (unsigned i = 0; !found && i < condition->arg_count; i++) {
        found = has_bare_call(condition->args[i]);
    }
    return found;
}

bool
expr__is_joined_in_postgres(const struct expr *term)
{
    const struct row_test test = expr__row_test(term);
    if (test.query == NULL || expr__mask(term) == 0) {
        return false;
    }
    if (test.in != NULL) {
        return !test.negated && query__mask(test.query) == 0;
    }
    return test.query->where != NULL && expr__outer_mask(test.query->where) != 0 &&
           row_test__is_plain(&test) && !query__reads_outer_in_from(test.query) &&
           !query_has_effects(test.query);
}

/* The terms of a query that are joins in PostgreSQL, whether or not they are here. */
struct tests {
    unsigned count;
    const struct expr *last;
};

static void
find_in_condition(const struct expr *condition, struct tests *tests)
{
    if (condition != NULL && condition->kind == EXPR_AND) {
        for (unsigned i = 0; i < condition->arg_count; i++) {
            find_in_condition(condition->args[i], tests);
        }
    } else if (condition != NULL && expr__is_joined_in_postgres(condition)) {
        tests->count++;
        tests->last = condition;
    }
}

static void
find_in_from(const struct from_item *item, struct tests *tests)
{
    if (item->is_join) {
        find_in_from(item->left, tests);
        if (item->asked == NULL) {
            find_in_from(item->right, tests);
        }
        find_in_condition(item->asked, tests);
    }
}

static struct tests
joined_tests(const struct query *query)
{
    struct tests tests = {0};
    for (unsigned i = 0; i < query->from_count; i++) {
        find_in_from(query->from[i], &tests);
    }
    find_in_condition(query->where, &tests);
    return tests;
}

bool
query__tests_before_calls(const struct query *query, const struct expr *condition)
{
    return has_bare_call(condition) && query__is_merged_in_postgres(query) &&
           joined_tests(query).count > 0;
}

/* Otherwise PostgreSQL may make the rows of the test distinct, so that a row has one pair. */
static bool
has_several_pairs(struct arena *arena, const struct row_test *test)
{
    if (test->in != NULL || test->negated) {
        return false;
    }
    const struct expr *terms = expr__flatten(arena, test->query->where, EXPR_AND);
    bool has = !row_test__has_link(terms);
    for (unsigned i = 0; !has && i < terms->arg_count; i++) {
        const struct expr *term = terms->args[i];
        has = expr__mask(term) != 0 && expr__outer_mask(term) != 0 && !row_test__has_link(term);
    }
    return has;
}

/* A copy of the query without this test. NULL: the test need not be its last join. */
static struct query *
without_last_test(struct arena *arena, const struct query *query, const struct expr *test)
{
    struct query *rest = memcpy(arena_new(arena, struct query), query, sizeof(*query));
    if (query->from_count == 1 && query->from[0]->asked == test) {
        rest->from = &query->from[0]->left;
    } else if (joined_tests(&(struct query){.where = query->where}).count == 0) {
        return NULL;
    } else {
        const struct expr *terms = expr__flatten(arena, query->where, EXPR_AND);
        rest->where = NULL;
        for (unsigned i = 0; i < terms->arg_count; i++) {
            if (terms->args[i] != test) {
                rest->where = expr__both(arena, rest->where, terms->args[i]);
            }
        }
    }
    uint64_t others = 0;
    for (unsigned i = 0; i < rest->from_count; i++) {
        others |= from__mask(rest->from[i]);
    }
    return others == expr__mask(test) ? rest : NULL;
}

const struct query *
query__call_for_pairs(struct arena *arena, const struct query *query, const struct expr *term)
{
    const struct tests tests = joined_tests(query);
    const struct row_test test = expr__row_test(tests.last);
    struct query *rest = tests.count == 1 && has_several_pairs(arena, &test)
                             ? without_last_test(arena, query, tests.last)
                             : NULL;
    if (rest != NULL) {
        struct expr *exists = expr__duplicate(arena, tests.last);
        struct query *pairs = expr__row_test(exists).query;
        pairs->where = expr__both(arena, pairs->where, expr_move(arena, term, 2));
        rest->where = expr__both(arena, rest->where, exists);
    }
    return rest;
}
