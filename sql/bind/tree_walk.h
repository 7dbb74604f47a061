/* tree_walk.h: walks over bound trees, and copies of them with changes.
 *
 * Promises: both go by one list of the places that hold expressions and queries (tree_walk.c).
 *           A new field of tree.h that holds one is added there, and nowhere else.
 * Does not: enter WITH queries that nobody names, CHECK conditions and column defaults: these
 *           are not over the rows of the query.
 * Thread:   any; a walk changes nothing itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* `depth` counts the queries between the root of the walk and `expr`. Like strchr(), a walk
 * passes the const of its root by: only the binder may change what it meets. */
typedef void (*expr_visit_fn)(void *arg, struct expr *expr, unsigned depth);
void expr_walk(const struct expr *expr, unsigned depth, expr_visit_fn visit, void *arg);
void query_walk(const struct query *query, unsigned depth, expr_visit_fn visit, void *arg);
void window_walk(const struct window *window, unsigned depth, expr_visit_fn visit, void *arg);

/* Visits the queries directly inside, and does not enter them. */
typedef void (*query_visit_fn)(void *arg, struct query *query);
void query_each_child(struct query *query, query_visit_fn visit, void *arg);
void expr_each_query(struct expr *expr, query_visit_fn visit, void *arg);

bool expr_has_query(const struct expr *expr); /* itself: EXISTS (..), IN (SELECT ..) .. */
bool expr__has_query_inside(const struct expr *expr);
/* Is a volatile function called anywhere inside? */
bool expr__is_volatile(const struct expr *expr);
/* The same question, without its sub-queries. */
bool expr__calls_volatile(const struct expr *expr);
/* Is it volatile only in sub-queries, and free of tables and of functions of users? */
bool expr__hides_cheap_calls(const struct expr *expr);
bool expr__operation_is_immutable(const struct expr *expr); /* whatever its arguments are */
/* Is it a call such as concat() that is STABLE only for the sake of other argument types? */
bool expr__writes_fixed_texts(const struct expr *expr);
/* Is it a call such as to_date() that is STABLE only for the sake of lc_time and its kin? All
 * values that these settings take give the same results. */
bool expr__is_stable_for_locale(const struct expr *expr);
bool query__is_volatile(const struct query *query);
bool window_has_key(const struct window *window, const struct expr *expr);
/* Is the target volatile, and the first that equals a key of a window, used or not? */
bool query_is_volatile_window_key(const struct query *query, unsigned target_no);
/* Does a sub-query inside lock or change rows? */
bool expr__locks_rows(const struct expr *expr);
/* Does it run a sub-query, or a function of a user? */
bool expr__is_costly(const struct expr *expr);
/* Would a second run lock, change or give something else? */
static inline bool
query_has_effects(const struct query *query)
{
    return !query->reads_only || query__is_volatile(query);
}
/* The same two questions, without the select list of a SELECT. That list is computed for the
 * rows that FROM and WHERE give, in whichever way they are found. */
bool query_has_volatile_rows(const struct query *query);
bool query_rows_have_effects(const struct query *query);
/* Is the range on a side of an outer join that may have no row? */
bool query_may_lack_range(const struct query *query, unsigned range_no);

/* What stands in the copy for `expr` and all below it; NULL: a copy of it. */
typedef struct expr *(*expr_replace_fn)(void *arg, const struct expr *expr, unsigned depth);
struct tree_copy {
    struct arena *arena;
    expr_replace_fn replace; /* NULL: nothing is replaced */
    void *arg;
};
struct expr *expr_copy(const struct tree_copy *copy, const struct expr *expr, unsigned depth);
struct query *query_copy(const struct tree_copy *copy, const struct query *query,
                         unsigned depth);
/* A copy for a place that is `levels` queries further in; below 0: further out. */
struct expr *expr_move(struct arena *arena, const struct expr *expr, int levels);
/* query_copy() in place: `query` is a copy that nobody else reads, NULL keeps what is there. */
void query_edit(const struct tree_copy *edit, struct query *query, unsigned depth);
