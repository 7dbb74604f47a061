/* rewrite.h: a bound query becomes one that is easier to plan and gives the same rows (this
 * folder only).
 *
 *   SELECT z.a FROM (SELECT * FROM t WHERE b > 1) z LEFT JOIN u ON u.id = z.a WHERE u.c = 5
 *   SELECT t.a FROM t JOIN u ON u.id = t.a WHERE u.c = 5 AND t.b > 1
 *
 * Promises: the query given is not changed: a new one is made where there is something to do.
 * Owns:     what it makes lies in the arena.
 * Thread:   one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree_walk.h"

/* The steps, in order. */
const struct query *query__rewrite(struct arena *arena, const struct query *query);

/* ---- long_union.c ---- */
/* A long chain of UNIONs becomes a balanced tree with the same arms in the same order. */
const struct query *query__balance_union(struct arena *arena, const struct query *query);

/* ---- place_with.c ---- */
/* May the query be planned anew for each range that names it? */
bool with__may_inline(const struct with_query *with);
/* Such queries of the own WITH list become sub-queries. Changes `query` at any depth. */
void query__place_with(struct arena *arena, struct query *query);

/* ---- pull_up.c ---- */
/* Sub-queries of FROM that only filter, join and compute become part of `query`, which is
 * changed. */
void query__pull_up(struct arena *arena, struct query *query);
/* One of them; false: it stays what it is. */
bool query__pull_up_range(struct arena *arena, struct query *query, unsigned range_no);
/* Would PostgreSQL make the sub-query a part of the join around it? */
bool query__is_merged_in_postgres(const struct query *query);

/* ---- one_row.c ---- */
/* Conditions get the values of sub-queries that have one row. Changes WHERE and FROM.
 * Volatile LATERAL ranges get them, too. */
void query__give_values(struct arena *arena, struct query *query);

/* ---- row_test.c ---- */
static inline bool
from__is_test(const struct from_item *item)
{
    return item->join == JOIN_SEMI || item->join == JOIN_ANTI;
}
/* EXISTS, IN and their opposites: `query` is NULL if the condition is none of them. */
struct row_test {
    struct query *query;
    const struct expr *in; /* NULL: EXISTS */
    bool negated;
};
struct row_test expr__row_test(const struct expr *expr);
/* The "=" of an IN, with `value` on its right. */
struct expr *row_test__compare(struct arena *arena, const struct row_test *test,
                               struct expr *value);
/* Are the query's rows just those of its FROM that pass its WHERE, in whatever order and
 * number? */
bool row_test__is_plain(const struct row_test *test);
/* Has the WHERE of a test an "=" between the two sides, by which a hash join can be made? */
bool row_test__has_link(const struct expr *expr);
bool query__has_row_tests(const struct query *query); /* in WHERE, or an inner join's ON */
/* EXISTS (.. WHERE x = outer.y) as (outer.y IN (SELECT x ..)) IS TRUE, whose query runs once.
 * NULL if it reads the outer row in another way, or has sub-queries. */
struct expr *expr__exists_as_in(struct arena *arena, const struct expr *exists);
/* x IN (SELECT y ..) as EXISTS (SELECT .. WHERE y = outer.x), which is true for the same rows.
 * NULL if the condition has another form, or the query cannot take the comparison. */
struct expr *expr__in_as_exists(struct arena *arena, const struct expr *condition);
/* They become semi and anti joins of FROM. */
void query__join_row_tests(struct arena *arena, struct query *query);

/* (a, b) IN (SELECT x, y ..) is bound as true IN (SELECT a = x AND b = y ..), which runs for
 * each row. This gives an IN with the arguments a, b and the columns x, y, which the executor
 * takes only if the query reads no outer row. NULL: `in` has another form. */
struct expr *expr__in_by_fields(struct arena *arena, const struct expr *in);

struct planner;

/* ---- common_terms.c ---- */
/* The condition (or NULL) with the terms that all arms of an OR share in front of that OR,
 * and with no NOT over an AND, an OR or a test that has an opposite. */
const struct expr *expr__factor(const struct planner *pl, const struct expr *expr);

/* ---- compared_row.c ---- */
/* In WHERE and ON, (a, b) < (SELECT x, y ..) reads the fields from a new WITH query. */
const struct query *query__keep_compared_rows(struct arena *arena, const struct query *query);

/* ---- having.c ---- */
const struct query *query__move_having(struct arena *arena, const struct query *query);

/* ---- outer_join.c ---- */
static inline bool
from__is_one_sided(const struct from_item *item)
{
    return item->is_join && (item->join == JOIN_LEFT || item->join == JOIN_RIGHT);
}
static inline struct from_item *
from__kept_side(const struct from_item *outer)
{
    return outer->join == JOIN_RIGHT ? outer->right : outer->left;
}
static inline struct from_item *
from__optional_side(const struct from_item *outer)
{
    return outer->join == JOIN_RIGHT ? outer->left : outer->right;
}
/* Returns a copy of a join with other sides. */
struct from_item *from__join_like(struct arena *arena, const struct from_item *like,
                                  struct from_item *kept, struct from_item *optional);
/* Returns "(a LEFT JOIN b) LEFT JOIN c" for each "a LEFT JOIN (b LEFT JOIN c)" that gives the
 * same rows, if a term of `where` can then drop rows before c is joined. It is the same node if
 * there is none. */
struct from_item *from__lift_joins(struct arena *arena, struct from_item *item,
                                   const struct expr *where);
/* Outer joins whose additional rows WHERE drops become inner ones. Changes FROM. */
void query__reduce_outer_joins(struct query *query);
/* Ranges of this query: if all columns of one of them are NULL, so is `expr`. */
uint64_t expr__null_with(const struct expr *expr);

/* ---- row_locks.c ---- */
/* Does the query's FOR UPDATE apply to this range? */
bool query__locks_range(const struct query *query, const struct range *range);
/* Does a locking clause reach a relation of FROM that is not temporary? Views count, so ask
 * before they are pulled up. */
bool query__locks_permanent(const struct query *query);
/* Sub-queries of FROM that were not pulled up lock their rows themselves. */
void query__pass_locks(struct query *query);

/* ---- push_down.c ---- */
unsigned query__target_of_column(const struct query *query, unsigned column_no);
bool query__is_grouped_by(const struct query *query, unsigned target_no);
bool query__partitions_all_windows(const struct query *query, const struct expr *expr);
/* `query`, a range of FROM, with `condition` of the query around it inside: NULL if it has to
 * stay outside. Columns of other ranges become those of an outer row. A volatile condition goes
 * where PostgreSQL tests it, so the caller must not test it again. */
const struct query *query__push_down(struct arena *arena, const struct query *query,
                                     unsigned range_no, const struct expr *condition);
/* `query` without the values that nobody reads: their targets are NULL. `wanted` is by the
 * number among the columns of the result; NULL: none is. */
const struct query *query__drop_targets(struct arena *arena, const struct query *query,
                                        const bool *wanted);

/* An expression that takes the place of a column which is named twice doubles at each level of
 * sub-queries. So a rewrite is left out if it would make more nodes than this. */
#define NODES_ADDED_MAX 2000
/* Rewrites add up over the levels, so these two bound the depth of their result. A tree with
 * more operations than this gets no further ones; each pushed condition adds an AND. */
#define GROWING_OPERATIONS_MAX 10000
#define PUSHED_CONDITIONS_MAX 1000
static inline bool
rewrite__may_grow(unsigned operation_count, unsigned nodes_added)
{
    return nodes_added <= (operation_count <= GROWING_OPERATIONS_MAX ? NODES_ADDED_MAX : 0);
}
unsigned expr__node_count(const struct expr *expr);
/* Sets argument `no` of `current`, which is `original` or a copy that this function has made.
 * Returns it; the original is copied when its first argument changes. */
struct expr *expr__with_arg(struct arena *arena, const struct expr *original,
                            struct expr *current, unsigned no, struct expr *arg);
struct expr *expr__duplicate(struct arena *arena, const struct expr *expr);
struct expr *expr__null_like(struct arena *arena, const struct expr *expr);   /* of its type */
struct expr *expr__both(struct arena *arena, struct expr *a, struct expr *b); /* a AND b */
struct expr *expr__is_not_null(struct arena *arena, struct expr *value);
/* A new AND or OR (`kind`) of one or more operands, none of which is of that kind. */
struct expr *expr__flatten(struct arena *arena, const struct expr *expr, enum expr_kind kind);
/* Is a row of FROM that passes WHERE a row of the result, and the other way round? */
bool query__is_flat(const struct query *query);
/* Does its FROM read rows of the query around it? A join with that query has no place for
 * them. */
bool query__reads_outer_in_from(const struct query *query);
/* Does the range give all rows of a stored table? */
bool range__is_stored_table(const struct range *range);
/* Is it a user's table as it is now, without partitions or children? */
bool range__is_plain_table(const struct range *range);
uint64_t from__mask(const struct from_item *item);
bool from__has_outer_join(const struct from_item *item);
/* What every row of the result fits: WHERE, and ON of inner joins. */
struct expr *query__conditions(struct arena *arena, const struct query *query);
/* ---- whole_row.c ---- */
/* Runs before and after sub-queries are pulled up. Before, it leaves alone those whose place a
 * table will take. */
void query__test_whole_rows(struct arena *arena, struct query *query, bool is_pulled_up);

/* ---- opposite.c ---- */
/* Takes a condition whose NOTs are lowered. Returns the same node if no NOT can be removed. */
struct expr *expr__turn_nots(struct arena *arena, const struct expr *condition);

/* ---- shifted.c ---- */
/* An integer plus or minus a constant. `operand` is NULL for any other expression, and for
 * "x + 0", which is written to keep an index out. */
struct shifted {
    const struct expr *operand;
    int64_t offset;
};
struct shifted expr__as_shifted(const struct expr *expr);
/* Argument `no` of the "=" is shifted. Returns the value of its operand as an int8, or NULL.
 * That never overflows: where there is no such number, it is arbitrary, so the equation must
 * still be tested. Only the value of another row is solved for. With a constant the client can
 * do it, and gets the overflow of any row. */
struct expr *expr__solve(struct arena *arena, const struct expr *equation, unsigned no);
/* Returns a condition that follows from this one, in which the equations with an outer row are
 * solved. It is the same node if there are none. */
struct expr *expr__with_solutions(struct arena *arena, const struct expr *condition);
