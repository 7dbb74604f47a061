/* tree.h: a statement with all names and types resolved: the binder's result, the planner's
 * input.
 *
 * Owns:   all nodes lie in one arena, immutable after binding; a prepared statement keeps it.
 *         Table definitions are borrowed from the catalog while catalog_version() stands.
 * Thread: read by any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/func.h"

/* EXPR_COLUMN of a table: its row id, an int8. */
#define COLUMN_NO_ROW_ID 0xfffffff0U
/* The oid of the table that stores the row, which may be a partition or a child. */
#define COLUMN_NO_PARTITION 0xfffffff2U
/* The other system columns follow it. Only RETURNING of an INSERT has xmax. */
#define COLUMN_NO_CTID 0xfffffff3U
#define COLUMN_NO_XMIN 0xfffffff4U
#define COLUMN_NO_XMAX 0xfffffff5U
#define SYSTEM_COLUMN_COUNT (COLUMN_NO_XMAX - COLUMN_NO_PARTITION + 1)

static inline bool
column_is_system(unsigned column_no)
{
    return column_no >= COLUMN_NO_PARTITION && column_no <= COLUMN_NO_XMAX;
}

enum expr_kind {
    EXPR_CONST,
    EXPR_PARAM,  /* $n */
    EXPR_COLUMN, /* of a range of this query or, level > 0, of an outer one */
    EXPR_FUNC,   /* functions and operators */
    EXPR_AGGREGATE,
    EXPR_WINDOW,   /* `window_no` says over which rows */
    EXPR_GROUPING, /* GROUPING(args): which of them the row is not grouped by */
    EXPR_SET_CALL, /* a column of the rows that `set_func` gives: in targets and FROM only */
    EXPR_AND,      /* args */
    EXPR_OR,
    EXPR_NOT,
    EXPR_IS_NULL, /* args[0] */
    EXPR_IS_NOT_NULL,
    EXPR_IS_TRUE, /* test: IS [NOT] TRUE/FALSE/UNKNOWN */
    EXPR_IS_NOT_TRUE,
    EXPR_IS_FALSE,
    EXPR_IS_NOT_FALSE,
    EXPR_DISTINCT, /* args[0] IS DISTINCT FROM args[1]; `func` is the "=" of their type */
    EXPR_CASE,     /* args: when1, then1, when2, then2 ..., else last (always there) */
    EXPR_COALESCE,
    EXPR_NULLIF, /* `func` is the "=" */
    EXPR_GREATEST,
    EXPR_LEAST,
    EXPR_CAST,      /* args[0] to `type` by `cast` */
    EXPR_IN_LIST,   /* args[0] IN (args[1] ...); all of one type; `func` is the "=" ; negated */
    EXPR_ANY_ARRAY, /* args[0] = ANY (args[1], an array): `func` the operator; `negated`: ALL */
    EXPR_SUBQUERY,  /* scalar */
    EXPR_EXISTS,
    EXPR_IN_SUBQUERY,    /* args[0] IN (subquery's only column); `func` is the "="; negated */
    EXPR_ARRAY_SUBQUERY, /* ARRAY(SELECT ..) */
    EXPR_ARRAY,          /* ARRAY[..] */
};

struct query;
struct changed_view;

/* How a call of a built-in function with parameters.def was written, so that it is shown so. */
struct written_args {
    bool are_rearranged; /* some have names or are left out; else the rest is not set */
    uint8_t count, positional_count;
    uint8_t places[FUNC_ARGS_DECLARED_MAX]; /* of each one among the parameters */
};

struct expr {
    enum expr_kind kind;
    bool is_constant_key; /* of a grouping set: see bind__mark_constant_keys() */
    const struct type *type;
    int32_t typmod;
    int position;                      /* in the text, 1-based; 0: none */
    const struct collation *collation; /* named by COLLATE, here or in an operand; or NULL */
    const struct collation *written_collation; /* of a COLLATE right here, to be shown */
    union {
        struct value constant;
        struct {
            unsigned param_no;        /* from 1 */
            uint32_t param_collation; /* the binder's: its oid; 0: that of the type */
        };
        struct {
            unsigned level, range_no, column_no; /* column_no from 0 */
            uint32_t collation; /* the binder's: its oid; 0: that of the type */
            bool is_assigned;   /* the `a` of SET a[1] = ..: that needs no SELECT */
        } column;
        struct {
            const struct func *func;
            const struct aggregate *aggregate; /* FUNC: see expr_ends_aggregate() */
            struct cast cast;
            bool cast_explicit;
            const struct domain_check *domain; /* of CAST_DOMAIN; of a SET_CALL or NULL */
            bool distinct;                     /* aggregate: count(DISTINCT x) */
            bool negated;
            bool is_ascii;         /* FUNC, ANY_ARRAY, SET_CALL: see collate.h */
            bool sql_syntax;       /* written as EXTRACT(a FROM b), or as ANY or ALL (query) */
            struct expr **untyped; /* FUNC: the fields of ROW(..) before literals became text */
            bool is_whole_row;     /* FUNC: a row of all columns of one range, t.* */
            bool is_of_child;      /* FUNC, CASE: a cast to a parent's row (bind_partition.c) */
            unsigned added_count;  /* FUNC: last fields of a stored row that its text lacks */
            /* FUNC: from 1 in a volatile assignment to a part, and in the read of that part in
             * its value. The two must share their operands (plan/old_part.c). */
            unsigned place_no;
            uint32_t field_collation; /* FUNC: that of the field that record_field selects */
            bool via_scalar;  /* FUNC: a scalar sub-query has made the row of record_field */
            bool has_operand; /* CASE x WHEN: each condition is x = args[1] */
            bool is_merged;   /* COALESCE: a column of FULL JOIN .. USING (show_join.c) */
            bool is_tableoid; /* CASE: its condition is `column IS NULL` (bind_scope.c) */
            bool
                orders_rows; /* CASE with operand: its conditions are =, < and > (bind_row.c) */
            const char *words; /* FUNC, CAST: CURRENT_DATE and its like; else NULL */
            const struct type
                *list_type;      /* IN_LIST: of the list before it was converted for `func` */
            struct expr *filter; /* aggregate: FILTER (WHERE ..); NULL: none */
            /* aggregate: ORDER BY, and how many of the last arguments only that reads */
            unsigned order_count, order_only_count;
            struct arg_order *order;
            const struct window_func *window_func; /* WINDOW; or `aggregate` */
            unsigned window_no;                    /* in the query's list */
            const struct user_call *user_call;     /* FUNC, SET_CALL; NULL: it is built in */
            struct written_args written;           /* FUNC, SET_CALL */
            const struct user_function *user_cast; /* FUNC, CAST: that it carries out */
            /* FUNC, ANY_ARRAY, DISTINCT, NULLIF: that stood for the built-in `func` */
            const struct user_function *user_operator;
            const struct set_func *set_func;
            unsigned set_column; /* SET_CALL: which column of its rows */
            struct query *subquery;
            const char *subquery_text; /* tells equal sub-queries; NULL: not needed */
        } op;
    };
    bool is_bare_literal; /* CONST: text only because a parameter of type "any" took it */
    bool is_own_tableoid; /* CONST: stands for tableoid in a CHECK or a generated column */
    bool is_written;      /* CONST: `position` is in the text of bind_params.matches */
    unsigned arg_count;
    struct expr **args;
};

/* What a call does with the function of a user. Its first argument is the function's oid. */
enum call_form {
    CALL_PLAIN,
    CALL_QUANTIFIED, /* the left operand, the array, and whether it is ALL follow */
    CALL_DISTINCT,   /* IS DISTINCT FROM: the two operands follow */
    CALL_NULLIF,
};

/* How the call of a user's function was written. The values for a VARIADIC parameter count as
 * one argument. */
struct user_call {
    const struct user_function *function;
    const struct user_function *by_operator; /* that stood for the function; else NULL */
    unsigned count, positional_count;        /* the other arguments are named */
    uint8_t places[FUNC_ARGS_MAX];           /* the input parameter of each argument */
    enum call_form form;
};
/* Is it built in, or defined as an extension defines one of that name? Only then does the name
 * tell what it computes: a user's max() need not follow the order of its type. */
bool aggregate_is_as_named(const struct aggregate *aggregate);
/* The user's function that `expr` calls, if that has output parameters; else NULL. */
const struct user_function *expr_function_with_outputs(const struct expr *expr);

/* The "=" in a condition of CASE x WHEN, below the conversion of its result to boolean. */
const struct expr *case_comparison(const struct expr *condition);
/* The two operands of that "="; NULL: the planner has replaced it. */
struct expr *const *case_operands(const struct expr *condition);
/* Is it a CASE x WHEN that compares by the operator of a user? */
bool case_has_user_operator(const struct expr *expr);

/* An AND or OR that grows by one operand at a time. It stays flat: a chain of pairs would be as
 * deep as the list is long. */
struct logic_list {
    enum expr_kind kind;
    unsigned count;
    struct expr *expr; /* NULL without operands; a single operand stands for itself */
};
/* NULL adds nothing. */
void logic_list_add(struct logic_list *list, struct arena *arena, struct expr *operand);

/* ---- windows ---- */
enum frame_mode { FRAME_RANGE, FRAME_ROWS, FRAME_GROUPS };
enum frame_bound {
    BOUND_FIRST, /* UNBOUNDED PRECEDING: of the partition */
    BOUND_PRECEDING,
    BOUND_CURRENT,
    BOUND_FOLLOWING,
    BOUND_LAST
};
enum frame_exclusion { EXCLUDE_NOTHING, EXCLUDE_CURRENT, EXCLUDE_GROUP, EXCLUDE_TIES };
struct frame_edge {
    enum frame_bound bound;
    struct expr *offset; /* PRECEDING, FOLLOWING; ROWS and GROUPS: int8 */
    struct expr *limit;  /* RANGE: the sort key with the offset, comparable with `range_key` */
};
/* What OVER says. Its expressions are the query's, as those of targets. */
struct window {
    const char *name;    /* NULL: none */
    const char *base;    /* OVER (base ..): it partitions; NULL: none */
    bool has_base_order; /* and it orders */
    unsigned partition_count, order_count;
    struct expr **partition, **order_by;
    struct arg_order *directions; /* of order_by */
    bool has_frame;
    bool has_end; /* BETWEEN .. AND */
    enum frame_mode mode;
    struct frame_edge start, end;
    enum frame_exclusion exclusion;
    struct expr *range_key; /* RANGE with an offset */
};

/* Something with columns in FROM. WORKING: the rows that the last round of a recursive WITH
 * query gave, seen inside of it. AGGREGATES is not in FROM: its `calls` are the aggregates of
 * the query that were written in sub-queries, which read them as its columns. */
enum range_kind {
    RANGE_TABLE,
    RANGE_SUBQUERY,
    RANGE_FUNCTION,
    RANGE_VALUES,
    RANGE_WITH,
    RANGE_WORKING,
    RANGE_AGGREGATES
};

struct range_column {
    const char *name;
    const struct type *type;
    int32_t typmod;
};

/* Are the rows of a WITH query kept while the statement runs? */
enum with_rows {
    WITH_ROWS_BY_USE,
    WITH_ROWS_KEPT,    /* MATERIALIZED */
    WITH_ROWS_NOT_KEPT /* NOT MATERIALIZED */
};

/* A query of a WITH list. It belongs to the query that has the list, sees nothing of that
 * query's own FROM, and is one level further in. Ranges of that query, and of all queries
 * inside of it, name it. */
struct with_query {
    const char *name;
    struct query *query;
    unsigned column_count;
    struct range_column *columns;
    enum with_rows rows;
    bool is_recursive;  /* a UNION whose right side reads what the last round gave */
    bool changes;       /* INSERT, UPDATE, DELETE: runs once and to its end, also unread */
    unsigned use_count; /* ranges that name it; 0: it is not run */
};

struct row_lock_request {
    enum row_lock_mode mode; /* 0: none */
    enum lock_wait wait;
};

struct range {
    enum range_kind kind;
    const char *alias;
    unsigned column_count;
    struct range_column *columns;  /* for a table: all its attributes in order, dropped too */
    const struct table_def *table; /* TABLE; SUBQUERY: the view that it is, or NULL */
    struct query *subquery;        /* SUBQUERY; `lateral` may see earlier ranges (level 1) */
    struct expr *policy; /* TABLE: only rows that fit exist for the query; NULL: all */
    struct expr
        *sample; /* TABLE: the condition of TABLESAMPLE, see bind_sample.c; NULL: none */
    bool lateral;
    bool has_alias; /* TABLE: `alias` was written */
    bool is_only;   /* TABLE: ONLY was written */
    bool by_key;    /* TABLE: columns are read beside GROUP BY, as its primary key is grouped */
    bool is_exempt; /* TABLE: from privileges and policies, see `struct acting` */
    bool is_unlocked;    /* FOR UPDATE OF names others */
    bool is_tested;      /* the planner's: of EXISTS or IN; FOR UPDATE does not lock its rows */
    unsigned lock_order; /* FOR UPDATE locks the ranges in this order, then by their numbers */
    struct row_lock_request lock;  /* of the clauses that reach it: see bind_range_lock() */
    const struct with_query *with; /* WITH */
    /* FUNCTION: the columns of all calls stand beside each other; one that has no more rows
     * gives NULL. A SET_CALL gives many rows, any other expression gives one. */
    unsigned call_count;
    struct expr **calls;
    const struct type **call_rows; /* of each call: its fields are the columns; or NULL */
    bool with_ordinality;          /* the last column counts the rows */
    struct expr ***rows;           /* VALUES: row_count rows of column_count */
    unsigned row_count;
};

/* Also of a system column. */
static inline const struct range_column *
range_column(const struct range *range, unsigned no)
{
    static const struct range_column system[] = {{"tableoid", TYPE_OID, -1},
                                                 {"ctid", TYPE_TID, -1},
                                                 {"xmin", TYPE_XID, -1},
                                                 {"xmax", TYPE_XID, -1}};
    return column_is_system(no) ? &system[no - COLUMN_NO_PARTITION] : &range->columns[no];
}

static inline bool
range_has_partitions(const struct range *range)
{
    return range->kind == RANGE_TABLE && table_has_tables_below(range->table) &&
           !range->is_only;
}

enum join_kind {
    JOIN_INNER,
    JOIN_LEFT,
    JOIN_RIGHT,
    JOIN_FULL,
    JOIN_CROSS,
    JOIN_SEMI, /* the planner's: rows of the left side that fit one of the right, once each */
    JOIN_ANTI, /* and those that fit none */
};

/* FROM as a tree; leaves are ranges. */
struct from_item {
    bool is_join;
    unsigned range_no; /* leaf */
    enum join_kind join;
    struct from_item *left, *right;
    bool is_using;      /* USING or NATURAL has made `on` */
    struct expr *on;    /* NULL for CROSS */
    struct expr *asked; /* SEMI, ANTI: the condition of WHERE that this join stands for */
};

struct target {
    struct expr *expr;
    const char *name;
    bool junk;         /* only for ORDER BY or GROUP BY: not in the result */
    bool hidden;       /* for WHERE CURRENT OF: see bind_as_cursor() */
    bool is_converted; /* to the type of the set operation that its query is an arm of */
    uint32_t table_id; /* of a plain column, for RowDescription; 0 */
    uint16_t attribute_no;
    const struct collation *collation; /* that the text of a view shows for it; NULL: none */
};

struct sort_key {
    unsigned target_no; /* index into targets */
    bool descending, nulls_first;
};

/* An item of GROUP BY with GROUPING SETS, ROLLUP or CUBE. SET: expressions, in parentheses if
 * they are several. */
enum grouping_kind { GROUPING_SET, GROUPING_ROLLUP, GROUPING_CUBE, GROUPING_SETS };
struct grouping {
    enum grouping_kind kind;
    unsigned count;
    unsigned *targets;      /* SET: indexes into targets */
    struct grouping *items; /* the others */
};

enum query_kind {
    QUERY_SELECT,
    QUERY_INSERT,
    QUERY_UPDATE,
    QUERY_DELETE,
    QUERY_VALUES,
    QUERY_MERGE
};
enum set_operation {
    SET_NONE,
    SET_UNION,
    SET_UNION_ALL,
    SET_INTERSECT,
    SET_INTERSECT_ALL,
    SET_EXCEPT,
    SET_EXCEPT_ALL
};

struct assignment {     /* UPDATE SET, one a changed column */
    unsigned column_no; /* from 0 */
    bool is_part;       /* SET a[1] = .. */
    struct expr *expr;
    bool is_implied; /* a default that the INSERT of a MERGE does not name */
};

/* Of a function in FROM: the column at which those of one of its calls begin. */
unsigned range_first_column(const struct range *range, unsigned call_no);
/* Does the column only keep the place of a field that was dropped below a view? It is NULL. */
bool range_field_is_dropped(const struct range *range, unsigned column_no);

struct changed_view {
    const struct table_def *def;
    const struct query *query;
    const struct changed_view *below; /* the view that it reads; NULL: it reads the table */
    const struct table_def *table;
    struct expr **columns, *where; /* over the table, as range 0 */
    bool *is_read;                 /* by column: the statement uses its value */
};

/* Over range 0, a new row: a generated column (`constraint` NULL) gets the value of the
 * expression; all of those come first. Then a CHECK constraint has to be met. */
struct row_check {
    const struct constraint_def *constraint;
    unsigned column_no;
    struct expr *condition;
};

/* What the values of a domain have to fulfil, those of the domains that it is made of first. */
struct domain_check {
    const struct type *domain;
    const struct table_def *row; /* its only column is the value */
    bool not_null;
    unsigned check_count;
    struct row_check *checks; /* over `row` */
};

/* INSERT .. ON CONFLICT: a row whose key is taken is left out, or updates the one that has it.
 * */
struct conflict_clause {
    unsigned arbiter_count; /* unique indexes of the table that are asked; 0: all */
    struct object_id *arbiters;
    /* Parameters in the target's WHERE decide in each run which partial indexes count. Then
     * `predicate` is that WHERE, and each arbiter has the condition that it must imply,
     * or NULL. */
    struct expr *predicate;
    const struct expr **conditions;
    bool updates;
    unsigned
        assignment_count; /* over range 0, the row that is there, and range 1, the new one */
    struct assignment *assignments;
    struct expr *where;
};

/* WHEN [NOT] MATCHED of MERGE. */
struct merge_action {
    bool matched;
    enum query_kind kind;      /* INSERT, UPDATE or DELETE; SELECT: DO NOTHING */
    struct expr *condition;    /* NULL: always */
    unsigned assignment_count; /* INSERT: defaults, too */
    struct assignment *assignments;
};

struct variable_field;

/* The statements that run, in this order, for a change of a relation with rules. What is left
 * of that change is one of them. */
struct rule_steps {
    unsigned count;
    struct query **queries;
    const struct query *counted; /* gives the number in the command tag; NULL: that is 0 */
    /* Gives the rows of RETURNING. Without that clause it is the last SELECT, or NULL. */
    const struct query *answering;
};

/* A change that has fired rules, even if they have left nothing of it. */
struct fired_change {
    const struct fired_change *next;
    const struct query *change;
};

/* show_query.c writes each field of a SELECT, for views are kept as text. */
struct query {
    enum query_kind kind;
    bool is_wrapper; /* the binder's: SELECT * FROM (query), to hang casts on */
    bool
        /* the binder's: its target compares an outer row with each of its rows */
        compares_rows;
    const struct with_query *recursion; /* the recursive WITH query whose UNION this is */
    unsigned with_count;
    struct with_query **with;
    bool may_recurse;                      /* WITH RECURSIVE */
    bool is_cursor;                        /* its last rows may never be fetched */
    const struct user_function *procedure; /* that a CALL runs; else NULL */
    struct variable_field *call_targets; /* in PL/pgSQL: the variables that take its outputs */
    uint32_t view_owner; /* whose privileges count for its tables; 0: the current role's */
    bool is_authorized;  /* query_authorize() has seen it */
    const struct diag
        *refusal; /* of the whole statement: why the role may not run it; or NULL */
    unsigned range_count;
    struct range *ranges;
    unsigned from_count; /* comma list: cross joined */
    struct from_item **from;
    struct expr *where;
    unsigned target_count;
    struct target *targets;
    bool has_aggregates;
    bool has_set_calls; /* in its targets: a row of FROM may become any number of rows */
    bool has_set_keys;  /* some of these targets are keys of windows */
    bool may_lack_only; /* its text has LOST_ONLY_MARK */
    unsigned group_count;
    unsigned *group_targets; /* indexes into targets */
    /* GROUPING SETS: of each a bit for every group that it has; 0: one set, of all */
    unsigned grouping_set_count;
    uint64_t *grouping_sets;
    unsigned grouping_count; /* what they were written as */
    struct grouping *groupings;
    bool group_distinct; /* GROUP BY DISTINCT */
    struct expr *having;
    unsigned window_count;
    struct window **windows;
    bool distinct;
    unsigned distinct_on_count; /* 0: all targets */
    unsigned *distinct_on;      /* indexes into targets */
    unsigned sort_count;
    struct sort_key *sort_keys;
    unsigned implied_sort_count; /* of them the last ones: only DISTINCT ON asks for them */
    struct expr *limit, *offset; /* int8; NULL: none */
    bool with_ties;              /* rows that order like the last one come, too */
    bool counts_ties_once; /* the planner's: with_ties, and LIMIT counts them as one row */
    struct row_lock_request
        lock;               /* SELECT .. FOR UPDATE: what each locked range gets at least */
    bool has_several_locks; /* it was written with more than one locking clause */
    /* set operation of two queries with the same column types; ORDER BY and LIMIT are ours. Its
     * targets only tell names and types (their expressions are NULL constants). The two queries
     * are one level further in than this one. */
    enum set_operation set_operation;
    struct query *left, *right;
    /* INSERT, UPDATE, DELETE: range 0 is the table changed */
    const struct table_def *table;
    const struct changed_view
        *view;            /* the binder's: what the statement names instead; or NULL */
    bool overriding_user; /* INSERT: values for identity columns are ignored */
    struct query *source; /* INSERT: one target for each column of the table that gets a
                             value, in `insert_columns` order */
    unsigned insert_column_count;
    unsigned *insert_columns; /* column_no from 0 */
    bool has_values_row;      /* `source` is one row of VALUES */
    struct expr **defaults;   /* INSERT: by column_no; NULL: the source's value, or NULL */
    unsigned assignment_count;
    struct assignment *assignments;
    const char *current_of;   /* UPDATE, DELETE: of range 0 the row where this cursor stands */
    unsigned cursor_param_no; /* that has the name of that cursor; 0: it is `current_of` */
    struct conflict_clause *conflict; /* INSERT; NULL: 23505 */
    unsigned check_count;             /* INSERT, UPDATE */
    struct row_check *checks;
    struct expr *merge_on; /* MERGE: FROM joins the source and range 0 by it */
    unsigned action_count;
    struct merge_action *actions;
    unsigned returning_count;
    struct target *returning; /* over range 0 (new row; DELETE: old row) and FROM */
    /* Rules, which query_authorize() applies. No walk enters these. */
    const struct fired_change *fired; /* of a whole statement, its WITH and its actions */
    const struct rule_steps *steps;   /* they run in place of this statement; or NULL */
    struct query *fired_by;           /* of an action: the change whose rule it belongs to */
    const struct query *rows_of;      /* of a SELECT: range 0 is the target of that change */
    bool reads_only;    /* no change, no lock, no function with effects: may run on a replica */
    const char *effect; /* of a SELECT that is not: "nextval()", "SELECT FOR UPDATE" */
};

/* Is it the second part of a user's ordered-set aggregate (user_aggregate.h)? args[0] is the
 * first part, and the direct arguments follow. It keeps the ORDER BY for its text. */
static inline bool
expr_ends_aggregate(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.aggregate != NULL;
}
/* Is it a call of that function behind syntax (func_behind_syntax())? */
bool expr_calls(const struct expr *expr, const char *name);
/* ROW(..) or a whole row: args[0] holds the names of the fields, and the fields follow. */
bool expr_makes_row(const struct expr *expr);
/* Field `no`, from 0, of such a call. A literal is text here, and has no type in the call. */
struct expr *row_field_as_typed(struct arena *arena, const struct expr *row, unsigned no);
/* A SET_CALL of its own for column `no` of the rows that `call` gives. */
struct expr *set_call_column(struct arena *arena, const struct expr *call, unsigned no);
/* Do they mean the same, for one row? Sub-queries are compared by `subquery_text`. */
bool expr_equal(const struct expr *a, const struct expr *b);
/* The same, apart from domains: array_append(a, 'x') has the same values whether it gives the
 * domain of `a` or the base type, as it does in the definitions of release 0.6.0. */
bool expr_same_values(const struct expr *a, const struct expr *b);
/* A copy without casts to a domain and back, and with no length in constants. It is only for
 * being shown. */
struct expr *expr_without_round_trips(struct arena *arena, const struct expr *expr);
/* Does it only check that a constant is a value of a domain? */
bool expr_checks_constant(const struct expr *expr);
/* Does it only take the length or precision from its operand's type, as price::numeric does?
 * expr_equal() looks through such a cast, because the value stays the same. */
bool expr_is_bare_cast(const struct expr *expr);
const struct expr *expr_without_bare_casts(const struct expr *expr);
/* The value of a constant, also behind casts that keep its bytes; NULL: it is none. */
const struct value *expr_constant(const struct expr *expr);
/* The aggregate of `query` that `expr`, `depth` queries further in, stands for; or NULL. */
struct expr *query_lifted_aggregate(const struct query *query, const struct expr *expr,
                                    unsigned depth);

/* Is it t.* as a row of a table above t? */
static inline bool
expr_is_row_for_parent(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.is_of_child;
}

/* Is it t.* with the row type of `table`? */
static inline bool
expr_is_row_of(const struct expr *expr, const struct table_def *table)
{
    return expr->kind == EXPR_FUNC && expr->op.is_whole_row && expr->type->oid == table->id.v;
}
