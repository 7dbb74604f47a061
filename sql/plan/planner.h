/* planner.h: what the planner knows while it plans one query (this folder only).
 * Owns:   nothing beyond cx->arena; a planner lives on the stack of plan_query().
 * Thread: one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree_walk.h"
#include "sql/plan/operators.h"

#define RANGES_MAX 64               /* in one FROM, because a set of ranges is a 64-bit mask */
#define RANGE_NO_EXPR UINT32_MAX    /* a slot that holds an expression: of an aggregate */
#define NODES_BEFORE_TRIAL_MAX 2000 /* bounds the work of planning parts twice at each level */
#define PLAN_NODES_MAX 30000 /* bounds the depth for passes that do not check the stack */
#define HAVING_SHARE 0.1     /* of the groups that a HAVING keeps */
/* An EXPR_PARAM from this number on is a parameter of the executor, which a loop sets. Its
 * outer_ref starts at this level, which is beyond that of any query. */
#define LOOP_PARAM_FIRST (1U << 30)

struct slot_ref {
    unsigned level; /* of the query whose range it is; 0: the one being planned */
    unsigned range_no, column_no;
    bool is_second; /* a key of grouping sets that equals the key of an earlier target */
    const struct expr *expr;
};

/* What the slots of a batch mean in the query. */
struct layout {
    unsigned count, capacity;
    struct slot_ref *slots;
};

/* A column outside of what is being planned, and the executor's parameter that brings it. */
struct outer_ref {
    unsigned level, range_no, column_no; /* level 0: of this query, the left side of a loop */
    const struct type *type;
    int32_t typmod;
    unsigned param_no;
};
struct outer_refs {
    unsigned count, capacity;
    struct outer_ref *refs;
};

struct conjunct {
    const struct expr *expr;
    uint64_t mask; /* ranges of this query that must be at hand */
    /* The right side of an anti join, if this is a condition of it: then it says which rows go.
     * 0: it is true of all rows of the result. */
    uint64_t inside;
    unsigned set_no; /* from 1: it says that two columns of a set are equal (equal.c) */
    bool placed;
    bool is_implied; /* by the values of both sides, so it is expected to drop no pair */
    bool is_carried; /* by carried.c: the result is the same without it */
    /* Of "column = column", by argument: what bounds that column before the join; or NULL. */
    const struct expr *bounds[2];
};
struct conjuncts {
    unsigned count, capacity;
    struct conjunct *list;
};

/* A part of FROM that only says which rows of the others stay: test_part.c. */
struct part_test {
    enum join_kind kind;      /* SEMI, ANTI */
    uint64_t needs;           /* ranges that it asks about */
    const struct expr *asked; /* the same as a condition on them */
    bool can_ask;
    double once_cost, row_cost; /* of that condition */
    const struct rel *distinct; /* its rows, each once: may be joined like others; NULL: no */
    bool may_pass_none; /* nothing tells how many rows pass, so a LIMIT may not end it early */
    const struct part_test *look_up; /* an IN as an EXISTS that an index serves; or NULL */
};

/* The side of a LEFT JOIN that may have no row. What it adds to a row depends only on the
 * ranges that ON reads, so it may be joined at any time after these. */
struct part_option {
    uint64_t needs;
    const struct conjunct *on; /* without those on the side alone */
    unsigned count;
    bool drops_pairs, trusts_catalogs; /* as of a plan_node */
};

/* A part of FROM that is planned: its operator, and what its slots mean. */
struct rel {
    uint64_t mask;
    uint64_t depends; /* ranges that must be on the left of a loop around it */
    struct plan_node *node;
    struct layout layout;
    struct outer_refs loop; /* parameters that the loop sets */
    bool is_leaf;
    unsigned range_no;
    struct conjuncts own;             /* leaf: conditions on it alone */
    struct conjuncts with_carried;    /* those and the carried ones, which no look-up needs */
    unsigned ordered;                 /* by how many leading keys of ORDER BY its rows come */
    double start;                     /* of a join: its cost until the first row */
    const struct part_test *test;     /* NULL: its rows are part of the result */
    const struct part_option *option; /* NULL: a row that finds none of it is dropped */
    struct part_source *source;       /* to plan it again for a loop (loop_part.c); or NULL */
};

/* A WITH query of the query being planned, once a range has named it. */
struct with_plan {
    struct plan_with *plan;  /* NULL: not planned yet */
    struct outer_refs outer; /* what it reads; levels are counted from the query itself */
};

/* May a scan serve ORDER BY? */
enum wanted_order {
    ORDER_ANY,     /* nobody asks */
    ORDER_WELCOME, /* else a sort follows */
    ORDER_NEEDED
};

/* A column of an index, as the query may name it. */
struct index_key {
    uint16_t column_no;      /* COLUMN_COMPUTED: `expr` */
    const struct expr *expr; /* over the range that is scanned */
    const struct type *type;
    bool not_null;
};
struct index_keys {
    const struct index_def *index;
    struct index_key *columns;
    const struct expr *condition; /* of a partial index */
    bool is_known;                /* else the index is of no use here */
};

struct planner {
    struct sql_context *cx;
    struct plan *plan;
    struct planner *parent;
    const struct query *query;
    struct outer_refs outer;  /* columns of queries around this one */
    struct outer_refs *loop;  /* while the inner side of a loop is compiled; NULL: none */
    bool **used;              /* [range][column] */
    bool *needs_id;           /* [range]: row id is wanted */
    bool *needs_row;          /* [range]: and the stored row, too */
    bool *needs_tuple;        /* [range]: the stored row is wanted, only to be measured */
    unsigned *system_columns; /* [range]: system_column_bit() of those that are wanted */
    double *total_rows;       /* [range]: before any condition; once its leaf is planned */
    struct index_keys ***index_keys; /* [range][index]; made when they are asked for */
    enum wanted_order wants_order;
    double rows_wanted; /* by LIMIT; 0: all, < 0: some, it is not known yet */
    double rows_asked;  /* the same, as the query around it guesses */
    /* The windows stream, and the rows are in the order of this query. NULL: they do not. */
    const struct query *window_order;
    unsigned order_keys;    /* the leading keys of ORDER BY that a scan may serve */
    bool may_segment;       /* an order by some of them is of use, too: segments.c */
    bool has_segments;      /* a SEGMENT waits for its INCREMENTAL */
    bool streams_sets;      /* FROM gives its rows in the order of the grouping sets */
    bool has_params;        /* of the client, in its conditions or its LIMIT */
    bool has_switch;        /* a condition asks whether one of them is NULL */
    bool runs_once;         /* in an execution; else it may be started again */
    struct with_plan *with; /* [query->with_count] */
    unsigned round_of;      /* as that of a plan_with */
    struct planned_subquery *subqueries; /* that are compiled more than once: scalar.c */
    struct split_in *split_ins;          /* the same, of test_part.c */
    bool shares_subqueries;
    /* A plain LATERAL sub-query, whose ranges count as those of a query that runs once. */
    bool is_joined;
    const struct query *joined_child;  /* such a sub-query of this one, while it is planned */
    struct lateral_recheck **laterals; /* [range], or NULL: recheck.c */
};

/* ---- walk.c ---- */
uint64_t expr__mask(const struct expr *expr);       /* ranges at its own level */
uint64_t expr__outer_mask(const struct expr *expr); /* ranges of the query around its own */
uint64_t query__mask(const struct query *query);    /* ranges of the query around it */
bool expr__has_set_call(const struct expr *expr);
/* Does it build a tid from its block and offset, or take one apart? */
bool query__computes_with_tids(const struct query *query);
/* Is it CASE WHEN a = c THEN .. ELSE a < c END, the bound form of (a, ..) < (c, ..)? Or ">". */
bool expr__is_row_order(const struct expr *expr);
/* Reads x, NOT x, x IS TRUE and x IS FALSE as "x = *constant_out", and returns x. */
const struct expr *expr__truth_test(const struct expr *expr, const struct expr **constant_out);

void conjuncts__add(struct planner *pl, struct conjuncts *list, const struct expr *expr);
/* `inside`: as of a conjunct. */
void conjuncts__add_inside(struct planner *pl, struct conjuncts *list, const struct expr *expr,
                           uint64_t inside);
/* Adds the term of a conjunct of another list. */
void conjuncts__add_again(struct planner *pl, struct conjuncts *list,
                          const struct conjunct *cond);
/* x IN (a, b) as x = a OR x = b. The arms share the node of x. */
const struct expr *expr__list_as_or(struct arena *arena, const struct expr *list);
uint64_t conjunct__mask(const struct expr *expr, uint64_t inside);

/* ---- column_size.c ---- */
/* The column of varying size that a call of pg_column_size() takes as it is; else NULL. */
const struct expr *expr__measured_column(const struct expr *expr);
/* Makes the scan of that range give what the measuring of a column needs. */
void plan__note_measured(struct planner *pl, unsigned range_no);
/* Makes sub-queries of FROM measure the columns that they pass on, where the row is at hand. */
const struct query *query__measure_below(struct arena *arena, const struct query *query);
/* What computes such a call for the column of a table. Others are returned as they are. */
const struct expr *plan__measure_in_row(struct planner *pl, const struct expr *call,
                                        const struct layout *layout);

/* ---- dead_arms.c ---- */
void plan__drop_dead_aggregates(struct planner *pl);

/* ---- dead_operands.c ---- */
MUST_CHECK enum status plan__drop_dead_operands(struct planner *pl);

/* ---- scalar.c ---- */
MUST_CHECK enum status plan__scalar(struct planner *pl, const struct expr *expr,
                                    const struct layout *layout, struct px **px_out);
/* 42501 unless the role has EXECUTE on what the node itself calls. */
MUST_CHECK enum status plan__require_call(struct planner *pl, const struct expr *expr);
/* `in` (EXPR_IN_SUBQUERY) asked of one row: left = right; `unknown`: what NULL counts as. */
struct px *plan__in_row(struct planner *pl, const struct expr *in, struct px *left,
                        struct px *right, bool unknown);
/* All of them, joined by AND; *px_out NULL for none. */
MUST_CHECK enum status plan__conjunction(struct planner *pl, const struct expr *const *exprs,
                                         unsigned count, const struct layout *layout,
                                         struct px **px_out);
/* Slot n is column n of range 0, a table. */
struct layout plan__row_layout(struct planner *pl, const struct table_def *table);
/* Adds the columns of a table that is range `range_no`. */
void layout__add_table(struct planner *pl, struct layout *layout, unsigned range_no,
                       const struct table_def *table);
struct px *plan__slot(struct planner *pl, unsigned slot, const struct type *type,
                      int32_t typmod);
struct px *plan__and(struct planner *pl, struct px *a, struct px *b); /* either may be NULL */
/* The AND of the terms, which it borrows; NULL if there are none. */
struct px *plan__all_of(struct planner *pl, struct px **terms, unsigned count);
void layout__add(struct planner *pl, struct layout *layout, struct slot_ref slot);
/* -1: not there. */
int layout__find(const struct layout *layout, unsigned range_no, unsigned column_no);
int layout__find_expr(const struct layout *layout, const struct expr *expr);
void outer_refs__add(struct planner *pl, struct outer_refs *refs, struct outer_ref ref);
/* What an inner query reads further out becomes what `pl` reads of the queries around it; what
 * it reads of `pl`'s own ranges goes to `beside`, if given. Parameters keep their numbers. */
void plan__inherit(struct planner *pl, const struct outer_refs *refs,
                   struct outer_refs *beside);
/* Turns parameters (levels 0 and 1) into assignments over `layout`. */
MUST_CHECK enum status plan__param_sets(struct planner *pl, const struct outer_refs *refs,
                                        const struct layout *layout, unsigned *count_out,
                                        struct param_set **sets_out);

/* ---- aggregate.c ---- */
/* All but its place among the states of a group. */
MUST_CHECK enum status plan__aggregate(struct planner *pl, const struct expr *expr,
                                       const struct layout *input, struct plan_aggregate *out);

/* GROUPING(..) over the groups of `layout`; and which groups each grouping set has. */
void plan__grouping(struct planner *pl, const struct expr *expr, const struct layout *layout,
                    struct plan_aggregate *out);
void plan__grouping_sets(struct planner *pl, unsigned group_count, struct plan_node *node);
/* Is key `no` of the grouping sets equal to a key that stands before it among the targets? */
bool query__is_second_key(const struct query *query, unsigned no);
/* Plans FROM if only the first groups of nested grouping sets may be read. */
MUST_CHECK enum status plan__from_for_rollup(struct planner *pl, struct rel *rel_out,
                                             bool *is_planned_out);

/* ---- window.c ---- */
/* The expressions of a window, which may be NULL. */
void window__each(const struct window *window,
                  void (*visit)(void *arg, const struct expr *expr), void *arg);
/* Of the windows that are used, finds the one that runs first, or NULL. */
MUST_CHECK enum status plan__first_window(struct planner *pl, const bool *is_used,
                                          const struct window **window_out);
/* Calls over windows join the columns of `rel`. */
MUST_CHECK enum status plan__windows(struct planner *pl, struct rel *rel);

/* ---- window_order.c ---- */
/* Returns a copy of the query whose ORDER BY has the keys of the window. */
const struct query *query__ordered_by_window(struct arena *arena, const struct query *query,
                                             const struct window *window);
/* Do rows in the order of the query's first window satisfy its ORDER BY? */
bool query__is_ordered_by_window(struct arena *arena, const struct query *query);
/* Plans FROM, after plan__want_order(), if the windows can use its order. */
MUST_CHECK enum status plan__from_for_window(struct planner *pl, struct rel *rel_out,
                                             bool *is_planned_out);
/* Gives the rows the order of the next window, if the windows stream. */
MUST_CHECK enum status plan__sort_for_window(struct planner *pl, const struct window *window,
                                             struct rel *rel);
/* Lets ORDER BY use the order that the windows leave. `sorted_by` is the last window that has
 * sorted its input, or NULL. */
MUST_CHECK enum status
plan__order_after_windows(struct planner *pl, const struct window *sorted_by, struct rel *rel);

/* ---- case_operand.c ---- */
/* CASE x WHEN .. with an x that differs each time it is computed. */
bool plan__case_is_volatile(const struct expr *expr);
/* Its arguments, and x behind them. */
MUST_CHECK enum status plan__case_parts(struct planner *pl, const struct expr *expr,
                                        const struct layout *layout, struct px *px);

/* ---- old_part.c ---- */
/* Is it an assignment whose value reads the old part from a slot? */
bool plan__keeps_old_part(const struct expr *expr);
/* Its arguments, and px->old_part. */
MUST_CHECK enum status plan__assignment_parts(struct planner *pl, const struct expr *expr,
                                              const struct layout *layout, struct px *px);
/* For a call with a `place_no`: what reads that slot in its place, or else the call itself. */
const struct expr *plan__read_old_part(struct planner *pl, const struct expr *expr,
                                       const struct layout *layout);

/* ---- set_calls.c ---- */
/* Functions of the select list that give rows are called for each row of `rel`, and join its
 * columns. `is_wanted`, by target: only those in these targets; NULL: in all. */
MUST_CHECK enum status plan__set_calls(struct planner *pl, const bool *is_wanted,
                                       struct rel *rel);
/* Those of FROM, without the types of its columns. */
MUST_CHECK enum status plan__function_scan(struct planner *pl, const struct range *range,
                                           struct plan_node **node_out);

/* ---- fold.c ---- */
/* Constants in, a constant out, where that cannot fail. */
void plan__fold(struct sql_context *cx, struct px *px);
/* The same for `px`, the operation `expr`, over parameters that stand for literals. */
void plan__fold_params(struct planner *pl, const struct expr *expr, struct px *px);
/* A strict call or a cast of a constant NULL becomes NULL, whatever else it would compute. */
void plan__fold_null(struct planner *pl, const struct expr *expr, struct px *px);
/* The present value of a constant, of arithmetic on integers or of a time such as
 * now() - '1 day'. It is for estimates only. False: it is unknown or NULL. */
bool plan__present_value(struct sql_context *cx, const struct expr *expr,
                         struct value *value_out);

/* ---- constant.c ---- */
/* Returns a constant with the value of the expression, or NULL if that is not known yet. */
const struct expr *plan__as_constant(struct planner *pl, const struct expr *expr);
/* Do constants alone make `test`, such as EXPR_IS_NULL, true for the operand? */
bool plan__always_passes(struct planner *pl, const struct expr *operand, enum expr_kind test);

/* ---- plan.c ---- */
/* What the query being planned reads of its ranges, and the locks it needs: comes first. */
MUST_CHECK enum status plan__note_ranges(struct planner *pl);
struct plan_node *plan__node(struct planner *pl, enum plan_kind kind);
void plan__set_types(struct planner *pl, struct plan_node *node, unsigned count);
struct plan_node *plan__filter_above(struct planner *pl, struct plan_node *input,
                                     struct px *condition);
/* `query` inside `pl`'s; what it reads of outer queries is in child_out->outer. `runs_once`: it
 * does if `pl`'s does. */
MUST_CHECK enum status plan__child(struct planner *pl, const struct query *query,
                                   bool runs_once, struct planner *child_out,
                                   struct plan_node **node_out);
/* The same for a query of which about `rows` first rows will be read; < 0: some. */
MUST_CHECK enum status plan__child_for_rows(struct planner *pl, const struct query *query,
                                            bool runs_once, double rows,
                                            struct planner *child_out,
                                            struct plan_node **node_out);
/* A SORT of the columns of `input` by the ORDER BY of the set operation being planned. */
struct plan_node *plan__sort_columns(struct planner *pl, struct plan_node *input);
/* Sorts by ORDER BY before the targets are computed, unless the rows are in order. */
MUST_CHECK enum status plan__sort_rows(struct planner *pl, struct rel *rel);
/* Checks stack, cancel and memory; `steps` as for waiter_work(). */
MUST_CHECK enum status plan__proceed(struct planner *pl, uint64_t steps);
void plan__lock(struct planner *pl, struct plan_lock lock);
void plan__lock_table(struct planner *pl, const struct table_def *table,
                      enum table_lock_mode mode);

/* Of the table of a range, and of its partitions. */
enum table_lock_mode plan__lock_mode(const struct planner *pl, unsigned range_no);

/* ---- order.c: what ORDER BY and LIMIT want of FROM ---- */
/* Has a key of ORDER BY a set-returning call? Else the calls are made behind the sort. */
bool query__sorts_by_sets(const struct query *query);
/* As the field rows_wanted. */
double plan__rows_wanted(const struct planner *pl);
/* Sets the planner's wants_order, rows_wanted, order_keys and may_segment. */
void plan__want_order(struct planner *pl);
/* Makes the planner want the first rows of a part in the order of one column, as if the query
 * had no other clauses. The second function undoes that. */
void plan__want_order_of(struct planner *pl, struct expr *column, bool descends);
void plan__want_order_as(struct planner *pl, const struct planner *before);
/* Are rows of FROM with this rel.ordered the result's, in its order? */
bool plan__is_final_order(const struct planner *pl, unsigned ordered);
/* The share of these rows of FROM that is read, if they need no sort as a whole. They are
 * made of `leaders` rows of the part that gives the order. */
double plan__share_read(const struct planner *pl, double rows, double leaders,
                        unsigned ordered);
/* How many rows of a result of `rows` its LIMIT counts as one. */
double plan__rows_counted_once(const struct planner *pl, double rows);
/* How many of the first rows of its only range the query can use; 0: that is not known. */
double plan__first_rows(const struct planner *pl);
/* A constant for a LIMIT. */
struct expr *plan__row_count(struct arena *arena, double rows);
/* Ends a scan that is ordered by `rel->ordered` keys after `rows` rows and their ties. */
MUST_CHECK enum status plan__limit_scan(struct planner *pl, double rows, struct rel *rel);

/* ---- ordered_query.c ---- */
/* Plans the query of a range in the order that ORDER BY wants of it, if its first rows come
 * early that way. Then rel_io->ordered is above 0, and the node and *child_out are set. */
MUST_CHECK enum status plan__ordered_subquery(struct planner *pl, const struct query *query,
                                              struct planner *child_out, struct rel *rel_io);
/* pl->query is a set operation. *node_out: its arms merged in the order of ORDER BY, without
 * its LIMIT; NULL if that is impossible or of no use. */
MUST_CHECK enum status plan__merge_arms(struct planner *pl, struct plan_node **node_out);

/* ---- min_max.c ---- */
bool expr__is_min_or_max(const struct expr *call); /* of an aggregate */
/* Returns pl->query with min() and max() by an index, if all of its aggregates are such. */
const struct query *plan__find_ends(const struct planner *pl);

/* ---- segments.c ---- */
/* Cuts the rows of FROM into segments if they are ordered in part. rel->ordered is then 0. */
MUST_CHECK enum status plan__begin_segments(struct planner *pl, struct rel *rel);
/* Returns the operator that gives the rows of `sort` for all segments. */
struct plan_node *plan__end_segments(struct planner *pl, struct plan_node *sort);

/* ---- values.c ---- */
/* A WHERE or ON (or NULL) in the form that the planner uses. NULL stands for true. */
MUST_CHECK enum status plan__condition(struct planner *pl, const struct expr *expr,
                                       const struct expr **expr_out);
/* Replaces pl->query by one whose WHERE, LIMIT and OFFSET have the values that are known. */
MUST_CHECK enum status plan__give_values(struct planner *pl);
/* `rel` is the FROM of the query being planned. */
void plan__note_blind_cost(struct planner *pl, const struct rel *rel);

/* ---- inline.c: each returns its argument if no call is replaced ---- */
const struct expr *plan__inline_calls(struct planner *pl, const struct expr *expr);
const struct expr *plan__inline_call(struct planner *pl,
                                     const struct expr *expr); /* at its top */
const struct query *plan__inline_functions(struct planner *pl, const struct query *query);

/* ---- call_locks.c ---- */
/* For any expression that stays in the plan; only the call of a function in SQL counts. */
MUST_CHECK enum status plan__lock_for_call(struct planner *pl, const struct expr *expr);
void plan__add_call_lock(struct planner *pl, struct object_id table);

/* ---- unused_join.c ---- */
/* Replaces pl->query by one without the outer joins that change nothing in its result. */
void plan__drop_unused_joins(struct planner *pl);
/* Does `on` give a value to each column of a unique key of the table? */
bool plan__finds_one_row(struct planner *pl, unsigned range_no, const struct expr *on);

/* ---- self_join.c ---- */
/* Replaces pl->query by one that reads a table once where it is joined to itself by a key. */
void plan__merge_self_joins(struct planner *pl);

/* ---- loop_part.c ---- */
/* Plans a part that has a source again, in the order of ORDER BY if it can be had early. */
MUST_CHECK enum status loop_part__in_order(struct planner *pl, const struct rel *part,
                                           struct rel *rel_out);
/* Are they all tables, or sub-queries that have no effects and read no other range? */
bool loop_part__may_plan_again(const struct planner *pl, uint64_t ranges);
/* Call it before `item` is planned with `conds`. NULL: the part must run only once. */
struct part_source *loop_part__source(struct planner *pl, struct from_item *item,
                                      const struct conjuncts *conds);

/* ---- prefix.c ---- */
struct prefix_range {
    const struct expr *low, *high; /* with the first, without the second */
};
/* False: the condition is no match with a pattern whose beginning is known. */
bool plan__prefix_range(struct planner *pl, const struct expr *expr, struct prefix_range *out);

/* ---- selectivity.c ---- */
/* The part of the rows, above 0 and up to 1. */
double plan__selectivity(struct planner *pl, const struct expr *expr);
/* The same of the rows that have passed `before`, the term in front of it or NULL. */
double plan__share_after(struct planner *pl, const struct expr *before,
                         const struct expr *expr);
/* The same for two bounds on opposite sides of one key. */
double plan__share_between(struct planner *pl, const struct expr *a, const struct expr *b);
/* The part of the rows that come, in the order of `column`, before the first one that `other`
 * may equal. Both are columns of the query. */
double plan__share_before(const struct planner *pl, const struct expr *column,
                          const struct expr *other, const struct sort_key *order);
/* How many values an IN list or the array of an ANY has; a guess for an unknown array.
 * `pl` may be NULL if the array is no parameter. */
double plan__list_length(const struct planner *pl, const struct expr *expr);
#define ARRAY_LENGTH_UNKNOWN 5.0 /* what it says of a parameter or a computed array */
double access__table_rows(struct planner *pl, const struct table_def *table);
/* How many of those stand for one row that the range's table really has; 0: no bound. */
double access__least_rows(const struct planner *pl, unsigned range_no);
/* What a row that an index finds costs more because it is not on the page of the row before. */
double plan__scatter_cost(const struct table_def *table, double table_rows,
                          const struct index_key *first);
/* Of a column of a table or sub-query, in its whole; 0: not known. */
double plan__distinct_values(const struct planner *pl, const struct expr *expr);
/* The same by the statistics, which may be NULL, of a table of so many rows. */
double plan__values_in_rows(const struct column_stats *stats, double rows);
/* Is it a call without statistics that may have far fewer values than its arguments? */
bool plan__may_merge_values(const struct planner *pl, const struct expr *expr);
/* Into how many groups these targets divide the rows. */
double plan__group_count(const struct planner *pl, const unsigned *targets, unsigned count,
                         double rows);
const struct column_stats *plan__column_stats(const struct planner *pl,
                                              const struct expr *expr); /* NULL: none */

/* ---- index_keys.c ---- */
const struct index_keys *plan__index_keys(struct planner *pl, unsigned range_no,
                                          unsigned index_no);
/* The statistics of the computed key of an index that `expr` equals; or NULL. */
const struct column_stats *plan__key_stats(const struct planner *pl, const struct expr *expr);
/* Adds what plan__key_stats() needs for the range to plan->bound_indexes. */
void plan__bind_analyzed_indexes(const struct planner *pl, unsigned range_no);
/* From now on the range has the indexes of `partition`, whose column n is its column map[n]. */
void plan__take_index_keys(struct planner *pl, unsigned range_no,
                           const struct table_def *partition, const uint16_t *map);
/* The part of `expr` that is the key; NULL: it is none. */
const struct expr *plan__find_key(const struct expr *expr, unsigned range_no,
                                  const struct index_key *key);
/* Has the index all rows for which the conditions are true? */
bool index_keys__serve(struct planner *pl, const struct index_keys *keys,
                       const struct conjunct *conds, unsigned count);

/* ---- access.c ---- */
/* Scans of a table: the best of all, knowing that `outer_mask` is on the left of a loop. */
/* Is there an index of `right` for conditions of a join? What one look-up costs. */
bool plan__look_up_cost(struct planner *pl, const struct rel *right,
                        const struct conjunct *conds, unsigned count, uint64_t outer_mask,
                        double *cost_out);
/* That scan. taken_out: which conditions its bounds say, those of `right` alone first. */
MUST_CHECK enum status plan__look_up(struct planner *pl, const struct rel *right,
                                     const struct conjunct *conds, unsigned count,
                                     uint64_t outer_mask, bool **taken_out,
                                     struct rel *rel_out);
/* The rows of a leaf by an index that serves ORDER BY; rel_out->ordered: is there one? */
MUST_CHECK enum status plan__scan_in_order(struct planner *pl, const struct rel *part,
                                           struct rel *rel_out);
MUST_CHECK enum status plan__scan_table(struct planner *pl, unsigned range_no,
                                        const struct conjunct *conjuncts, unsigned count,
                                        uint64_t outer_mask, bool *taken, struct rel *rel_out);

/* ---- leaf.c ---- */
/* `conjuncts`: conditions on it alone; all are applied. */
MUST_CHECK enum status plan__leaf(struct planner *pl, unsigned range_no,
                                  struct conjuncts *conjuncts, struct rel *rel_out);
/* Ranges beside it that a range reads (LATERAL). */
uint64_t range__depends(const struct range *range);

/* ---- with.c ---- */
/* A range that names a WITH query. */
MUST_CHECK enum status plan__with(struct planner *pl, const struct range *range,
                                  struct plan_node **node_out);
/* Puts a scan above *node_io that runs it only once in an execution and keeps its rows. It must
 * read no outer row. `round_of`: as that of a plan_with. */
void plan__keep_rows(struct planner *pl, const struct range *range, unsigned round_of,
                     struct plan_node **node_io);
/* A range that names the recursive query around it. */
void plan__working(struct planner *pl, const struct range *range, struct plan_node **node_out);
/* Changes of the WITH list run though nothing names them. */
MUST_CHECK enum status plan__changes(struct planner *pl);
/* Every range of the query being planned is started once in an execution. */
bool plan__starts_once(const struct planner *pl);

/* ---- join.c ---- */
/* FROM and WHERE. */
MUST_CHECK enum status plan__from(struct planner *pl, struct rel *rel_out);
/* Items that are joined without an outer join between them. Applies all of `conds`. */
MUST_CHECK enum status plan__group(struct planner *pl, struct from_item *const *items,
                                   unsigned item_count, struct conjuncts *conds,
                                   struct rel *rel_out);
MUST_CHECK enum status plan__filter(struct planner *pl, const struct conjunct *conds,
                                    unsigned count, struct rel *rel);
/* "=" of two types whose values are equal if, and only if, a hash join finds them so. */
/* The value of LIMIT or OFFSET if it is a plain number; else -1. */
double plan__constant_rows(const struct expr *limit);
/* An estimate of a LIMIT that is a parameter with premises; else -1. */
double plan__expected_limit(const struct planner *pl);
bool plan__is_hashable(const struct expr *expr);
bool plan__types_hash(const struct type *a, const struct type *b);

/* ---- equal.c ---- */
/* Does the condition say that two columns are equal which sort alike? */
bool plan__equates_columns(const struct expr *condition);
/* The other column, if the condition is such a one about `column`; else NULL. */
struct expr *plan__equated_column(const struct expr *condition, const struct expr *column);
/* The value that a condition gives the column in all rows of the result, or NULL. */
const struct expr *plan__known_value(const struct conjuncts *conds, const struct expr *column);
/* A column that equals one whose value is known gets a condition of its own, in the place of
 * the one that links the two. */
void plan__spread_values(struct planner *pl, struct conjuncts *conds);
/* a.x = b.y AND b.y = c.z: adds a.x = c.z. To join two sides, one condition of a set is
 * enough. */
void plan__link_equals(struct planner *pl, struct conjuncts *conds);
/* ON of a LEFT JOIN: what is known of the left side holds for the rows of the right side that
 * can match. */
void plan__carry_values(struct planner *pl, const struct conjuncts *left,
                        const struct conjuncts *on, uint64_t right_mask,
                        struct conjuncts *right);
/* `conds` are true of the rows of a FULL JOIN. Those that compare a column of its USING with a
 * value also hold for that column of each side, and are added to `side` in that form. */
void plan__split_merged(struct planner *pl, const struct conjuncts *conds,
                        const struct expr *on, uint64_t side_mask, struct conjuncts *side);

/* A DISTINCT ON becomes a LIMIT 1 if WHERE leaves one value to each of its keys. */
void plan__limit_distinct_on(struct planner *pl);
/* Drops the keys of ORDER BY that have one value, so that an index may serve the others. */
void plan__drop_fixed_keys(struct planner *pl);

/* ---- carried.c ---- */
/* Adds to `own`, the conditions of the part `mask`, what `known` says about the columns of
 * other parts that one of `links` makes equal to its own. That link gets its `bounds`. */
void plan__carry_bounds(struct planner *pl, const struct conjuncts *known,
                        const struct conjuncts *links, uint64_t mask, struct conjuncts *own);
/* The copy is not placed yet. */
struct conjuncts conjuncts__copy(struct planner *pl, const struct conjuncts *conds,
                                 bool with_carried);

/* ---- not_null.c ---- */
/* Keeps the scan of a table from running if NOT NULL rules one of its conditions out. */
MUST_CHECK enum status plan__spare_scan(struct planner *pl, const struct conjuncts *conds,
                                        struct rel *rel);
/* Tells the option of a LEFT JOIN whether the conditions above drop all rows that have a
 * partner in `side`. */
void plan__find_anti_join(const struct planner *pl, const struct from_item *side,
                          const struct conjuncts *on, const struct conjuncts *above,
                          struct part_option *option);

/* ---- arms.c ---- */
/* Adds what an OR over several ranges says about each of them. */
void plan__split_arms(struct planner *pl, struct conjuncts *conds);
/* `condition` is a term of a plain loop's ON. If it is an OR whose arms all compare the two
 * sides by "=", the loop gets their keys. */
MUST_CHECK enum status plan__key_arms(struct planner *pl, const struct rel *left,
                                      const struct rel *right, const struct expr *condition,
                                      struct plan_node *loop);

/* ---- test_part.c ---- */
/* `part`, planned by itself, is the right side of the semi or anti join `item`. */
MUST_CHECK enum status plan__test(struct planner *pl, const struct from_item *item,
                                  const struct conjuncts *conds, struct rel *part);

/* ---- unread.c ---- */
/* The operators from `root` down are complete. NULL is allowed. */
void plan__find_unread(struct arena *arena, struct plan_node *root);

/* ---- late.c ---- */
/* The operators from `root` down are complete. It then gives no references. */
void plan__load_late(struct sql_context *cx, struct plan_node *root);

/* The last steps for the operators of a statement, a WITH query or a sub-query. */
static inline void
plan__finish_tree(struct sql_context *cx, struct plan_node *root)
{
    plan__find_unread(cx->arena, root);
    plan__load_late(cx, root);
}

/* ---- modify.c ---- */
MUST_CHECK enum status plan__modify(struct planner *pl, struct plan_node **node_out);
MUST_CHECK enum status plan__row_slots(struct planner *pl, unsigned range_no,
                                       const struct layout *layout,
                                       struct row_slots *slots_out);

/* scalar.c: compiles the conditions into px->domain. */
MUST_CHECK enum status plan__domain(struct planner *pl, const struct domain_check *check,
                                    struct px *px);

/* test_part.c: replaces an EXISTS by expr__exists_as_in() if that is cheaper. */
MUST_CHECK enum status plan__choose_exists(struct planner *pl, const struct expr **exists_io);
/* test_part.c: compiles expr__in_by_fields(). *px_out NULL: its rows cannot be hashed. */
MUST_CHECK enum status plan__hash_row_in(struct planner *pl, const struct expr *in,
                                         const struct layout *layout, struct px **px_out);

/* ---- row_locks.c: fills in rel->node, a PLAN_LOCK_ROWS ---- */
MUST_CHECK enum status plan__row_locks(struct planner *pl, struct rel *rel);

/* ---- recheck.c ---- */
/* After plan__note_ranges() and before FROM is planned. It may replace pl->query. */
void plan__prepare_recheck(struct planner *pl);
/* `row`: what FROM gives. */
MUST_CHECK enum status plan__recheck(struct planner *pl, const struct layout *row,
                                     struct plan_recheck *recheck_out);

/* ---- pace.c ---- */
void plan__pace(struct planner *pl, struct plan_node **root);
void plan__pace_volatile(struct planner *pl, struct plan_node *limit);
/* As plan__pace(), and changes in WITH go only as far as their rows are read. */
void plan__pace_calls(struct planner *pl, struct plan_node **root);
/* Sorts the terms of a condition into the order in which they are tested. */
void plan__order_terms(struct planner *pl, struct px **terms, unsigned count);
/* In an AND or OR, constants and parameters come first: they may decide it. */
void plan__order_operands(struct px *px);
bool plan__locks_rows(const struct plan_node *node); /* it or an operator below it */
/* The side of a join that locks rows, if the join has no rows without some of the other side,
 * and that side has no effects. */
enum join_side plan__waiting_side(const struct plan_node *join);
/* The same, and *root gives single rows. */
void plan__pace_rows(struct planner *pl, struct plan_node **root);

/* ---- call_order.c ---- */
bool expr__has_effects(const struct expr *expr); /* an ordered call, or one on a sequence */
/* Counts a call of `func`, which may be NULL. Returns whether the call is ordered. */
bool plan__note_call(struct planner *pl, const struct func *func);
/* For the finished operators of a statement, a WITH query or a sub-query in a scalar. Returns
 * whether they have an ordered call. */
bool plan__order_calls(struct planner *pl, struct plan_node **root);

/* ---- sequence_order.c: of a projection, aggregate, row lock or change with its input ---- */
void plan__order_sequences(struct planner *pl, struct plan_node *node);
bool plan__uses_sequence(const struct func *func);
/* Gives px.is_seeded for a call of `func`, which may be NULL. */
bool plan__note_random(struct planner *pl, const struct func *func);
struct sequence_use plan__sequence_use(const struct plan_node *root); /* of all its operators */
/* May a call in the operator's conditions, window or set-returning calls meet another one
 * there, or one in its input? */
bool plan__own_calls_need_order(const struct plan_node *node);

/* Returns whether one call in the scalars may advance a sequence that another call uses.
 * Elements of `exprs` may be NULL. */
bool px__needs_order(struct px *const *exprs, unsigned count);

/* ---- rule_steps.c ---- */
/* Locks the relations whose rules have fired, so that those rules cannot change. */
void plan__lock_fired(struct planner *pl);
MUST_CHECK enum status plan__rule_steps(struct planner *pl, const struct plan *general);
