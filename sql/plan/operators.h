/* operators.h: the operator tree of a plan, which sql/plan builds and sql/exec runs.
 *
 * Each operator (`struct plan_node`) returns batches of rows, whose columns are numbered slots.
 * Callers that only plan, explain or run a query need plan.h and not this header.
 *
 * Promises: a plan is immutable once plan_query() has returned. All state of a run belongs to
 *           the executor, so several runs may share one plan.
 * Owns:     nothing. The whole plan lies in one arena.
 * Thread:   any thread may read a finished plan.
 * See:      scalar.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/thread.h"
#include "sql/plan/scalar.h"
#include "sql/types/text_style.h"
#include "storage/btree/terms.h"

/* Slots of a table scan that are no columns. */
#define COLUMN_NO_TUPLE 0xfffffff1U /* bytea: the stored row */

/* The sequences that some calls use and advance, as sets: see sequence_order.c. */
struct sequence_use {
    uint64_t used, moved;
    bool calls_meet; /* two of the calls that were added */
};

/* A WITH query whose rows are kept while the statement runs, for all its scans. */
struct plan_with {
    struct plan_with *next; /* of the plan */
    unsigned no;            /* of its state in an execution */
    const char *name;
    struct plan_node *root;
    const struct plan_node *owner; /* of the query that has the WITH */
    unsigned param_count; /* values of outer rows that it reads: a new one voids the rows */
    unsigned *params;
    bool is_passed_on; /* one scan reads it, once: its rows are not kept */
    unsigned
        round_of;    /* work_no + 1 of the recursion it is in: void with each round; 0: none */
    bool changes;    /* it runs to its end, whatever is read of it */
    bool is_paced;   /* by pace.c */
    bool is_ordered; /* it has an ordered call: call_order.c */
    struct sequence_use sequences;
};

enum join_side { JOIN_SIDE_NONE, JOIN_SIDE_LEFT, JOIN_SIDE_RIGHT };

/* Slots whose row depends on a locked one: the nullable side of an outer join, or a LATERAL
 * sub-query. They get their new values if the condition holds, else NULL. */
struct recheck_step {
    struct px *condition; /* NULL: always */
    unsigned slot_count;
    unsigned *slots;
    struct px **values; /* by entry of `slots`; NULL: it stays */
};

/* How a joined row is judged again when locked rows in it have newer versions (recheck.c). Its
 * scalars read the n slots of that row, and as slots n to 2n - 1 the row as it was read. */
struct plan_recheck {
    /* What the scans of the locked tables have asked, their policies first. Nothing else may
     * see a version that fails it. NULL: always */
    struct px *of_scans;
    unsigned step_count;
    struct recheck_step *steps;
    struct px *condition; /* NULL: always */
};

enum plan_kind {
    PLAN_RESULT, /* one row without columns */
    PLAN_SEQ_SCAN,
    PLAN_INDEX_SCAN,
    PLAN_GIN_SEARCH, /* ids of the rows that a GIN index has for some conditions */
    PLAN_GIN_FETCH,  /* these rows; its filter rechecks the conditions. Or those of ID_UNION */
    PLAN_ID_UNION,   /* the ids that any of several index scans finds, each once and in order */
    PLAN_TID_SCAN,   /* the rows whose ctid is in `bounds` */
    PLAN_CURSOR_ROW, /* the row where a cursor stands */
    PLAN_APPEND,     /* the scans of a partitioned table */
    PLAN_VIEW_SCAN,
    PLAN_FUNCTION_SCAN,
    PLAN_VALUES_SCAN,
    PLAN_WITH_SCAN,
    PLAN_FILTER, /* without a condition it passes rows on one at a time (pace.c) */
    PLAN_PROJECT,
    PLAN_PROJECT_SET, /* a row of its input once for each row of its calls */
    PLAN_NEST_LOOP,
    PLAN_HASH_JOIN,
    PLAN_AGGREGATE,
    PLAN_WINDOW,
    PLAN_SORT,
    PLAN_SEGMENT,     /* its ordered input, up to a change of the keys: segments.c */
    PLAN_INCREMENTAL, /* runs its input again for each segment */
    PLAN_LIMIT,
    PLAN_DISTINCT,
    PLAN_SET_OPERATION,
    PLAN_MERGE_APPEND, /* the UNION ALL of two ordered inputs, in that order */
    PLAN_RECURSIVE,    /* left once, then right as long as it gives rows */
    PLAN_WORKING_SCAN, /* what the last round of a RECURSIVE gave */
    PLAN_LOCK_ROWS,
    PLAN_INSERT, /* this and all that follow change rows */
    PLAN_UPDATE,
    PLAN_DELETE,
    PLAN_MERGE,
};

struct scan_column {
    unsigned column_no; /* or COLUMN_NO_* */
    const struct type *type;
    bool late;        /* long values are given out as references: struct plan_late */
    struct px *check; /* of a foreign table: fails if slot 0 breaks a domain; or NULL */
};

/* One side of a range: values for the columns behind the equal ones, compared as a row. */
struct index_side {
    unsigned count; /* 0: the side is open */
    struct px **values;
    bool inclusive;
};

/* What an arm of an OR says about the column behind the equal ones. */
struct index_arm {
    struct px *list; /* a whole IN or = ANY condition; NULL: the arm is a range */
    struct index_side low, high;
};

/* The bounds of an index scan: equality on the first columns, then a range. The scan may give
 * rows beyond the range, so the conditions of the range are in its filter, too. */
struct index_bounds {
    unsigned equal_count;
    struct px *equal[INDEX_COLUMNS_MAX]; /* NULL: IS NULL */
    uint32_t lists; /* a bit for each of them that is a whole IN or = ANY condition */
    bool skips; /* the first column has no condition, and takes each of its values in turn */
    struct index_side low, high;
    unsigned arm_count; /* if not 0, it reads only their parts of the range, and has no lists */
    struct index_arm *arms;
    bool backward;
    bool
        is_single; /* all columns of a unique index: one row, but see txn_may_see_key_twice() */
};

static inline bool
lists_have_column(uint32_t lists, unsigned column_no)
{
    return (lists >> column_no & 1) != 0;
}

static inline bool
bounds_have_one_range(const struct index_bounds *bounds)
{
    return bounds->lists == 0 && !bounds->skips && bounds->arm_count == 0;
}

/* What a GIN index is asked. Further conditions are left to a filter. */
#define GIN_CONDITIONS_MAX 8
struct gin_search {
    unsigned count;
    struct gin_condition {
        struct term_condition terms;
        const struct type *key_type;  /* without domains */
        const char *sign;             /* of the operator, with the key on its left */
        struct px *recheck, *operand; /* the whole condition; its side that is not the key */
        bool is_list;                 /* `operand` is the whole of an IN or = ANY */
    } conditions[GIN_CONDITIONS_MAX];
    struct px *predicate; /* conditions that the WHERE of a partial index repeats; or NULL */
};

/* The terms to look for, if the operand has this type and value. */
void gin_condition_query(const struct gin_condition *condition, struct sql_context *cx,
                         const struct type *type, struct value value, struct term_query *query);

struct plan_aggregate {
    const struct aggregate *aggregate; /* NULL: GROUPING(), of `groupings` */
    unsigned grouping_count;
    unsigned *groupings; /* numbers of groups */
    const struct type *type;
    unsigned arg_count, order_only_count; /* the last ones only order */
    struct px **args;
    struct px *filter;
    bool distinct;
    unsigned order_count;
    const struct arg_order *order;
    unsigned state_offset; /* in a group's states */
    unsigned state_no;
};

/* One call over a window. Columns are those of the kept rows: the input's, then
 * plan_window.values. */
struct plan_window_call {
    const struct window_func *func; /* or: */
    const struct aggregate *aggregate;
    const struct type *type;
    unsigned arg_count;
    unsigned *args;
    int filter; /* column; -1: none */
    unsigned state_no;
    bool is_volatile; /* an aggregate whose arguments and filter run as it takes each row */
};
struct plan_frame_edge {
    enum frame_bound bound;
    struct px *offset; /* NULL: none */
    unsigned limit;    /* RANGE with an offset: column to compare `range_key` with */
};
struct plan_window {
    unsigned value_count;
    struct px **values; /* over the input */
    /* The first values are computed for all rows and kept with them. The others are arguments
     * of lag() and its like, computed only for the rows that a call takes them from, and
     * those of volatile aggregates. */
    unsigned kept_count;
    unsigned partition_count, order_count;
    struct arg_order *keys; /* columns of the partition, then of ORDER BY */
    enum frame_mode mode;
    struct plan_frame_edge start, end;
    enum frame_exclusion exclusion;
    unsigned range_key;
    unsigned call_count; /* the last columns of the node */
    struct plan_window_call *calls;
    bool is_sorted; /* the input comes in the order of `keys` */
    bool is_paced;  /* only if sorted: the input is read as the calls need it */
};

/* A function that gives rows, or one that gives a value: then it has one row. */
struct plan_set_call {
    const struct set_func *function; /* NULL: `scalar` */
    struct px *scalar;
    unsigned column_count, arg_count;
    struct px **args;
    const struct type *
        row; /* the call gives values of this type, and their fields are the columns; or NULL */
    const bool *is_dropped;       /* with `row`, by column: it has no such field any more */
    struct px *check;             /* of the domains in what `function` gives; or NULL */
    bool is_volatile, is_ordered; /* as of a px, with the arguments */
    bool is_ascii;                /* for struct func_call */
    /* In FROM: it runs to its end at once, and again only for another row in its arguments. */
    bool keeps_rows;
    /* In the select list: `scalar` is computed for each row of the other calls, and once more
     * when they have ended. */
    bool is_beside;
};

struct plan_sort_key {
    struct px *px;
    bool descending, nulls_first;
};

/* A row of a table range among the slots: for locking and for the newest version of a row. */
struct row_slots {
    const struct table_def *table;
    unsigned row_slot, tuple_slot;
    unsigned partition_slot;  /* if `table` has tables below it */
    int ctid_slot, xmin_slot; /* -1: the statement does not read it */
    unsigned column_count;    /* its columns among the slots */
    struct {
        unsigned slot, column_no;
    } * columns;
};

/* A CHECK constraint over a table's new row: slot n is its column n (from 0). */
struct plan_check { /* as struct row_check */
    const struct constraint_def *constraint;
    unsigned column_no;
    struct px *condition;
};

/* ON CONFLICT. Slot n is column n of the row that is there, and with the table's column count
 * added that of the new row. */
struct plan_conflict {
    unsigned arbiter_count; /* 0: all unique indexes */
    const struct object_id *arbiters;
    /* As in struct conflict_clause. Parameter n of `predicate` stands for inputs[n - 1]. */
    const struct expr *predicate;
    const struct expr *const *conditions;
    unsigned input_count;
    struct px **inputs;
    bool updates;
    unsigned value_count;
    unsigned *column_nos;
    struct px **values;
    struct px *where; /* NULL: always */
};

/* WHEN [NOT] MATCHED of MERGE, over a row of its input. */
struct plan_action {
    bool matched;
    struct px *condition;     /* NULL: always */
    struct plan_node *change; /* INSERT, UPDATE or DELETE without an input; NULL: DO NOTHING */
};

/* A column of an operator in which long values are still references: slices with SLICE_LATE in
 * their size, which point to their place in the stored row. The operator gives its rows in
 * batches whose long values fit into memory. A reference is of `table` unless it names one. */
#define SLICE_LATE ((size_t)1 << 63)
enum late_action {
    LATE_KEEP, /* the scalars above load what they need */
    LATE_LOAD, /* into those batches */
    LATE_NAME, /* each reference gets its table, because it will meet those of others */
};
struct plan_late {
    unsigned slot;
    struct object_id table;
    enum late_action action;
    const struct plan_late *next;
};

struct plan_node {
    enum plan_kind kind;
    unsigned no; /* in the plan, from 0 */
    double rows, cost;
    const struct range *range; /* that it reads or changes, for EXPLAIN; NULL: none */
    unsigned column_count;
    const struct type **types;
    struct plan_node *left, *right; /* outer and inner; the only input is `left` */
    struct px *filter;              /* on the rows given out */
    bool filters_once; /* FILTER: its condition reads no slot, and is asked before any row */
    /* filters_once or join.drops_pairs follows from a constraint. A snapshot from before the
     * last change of the catalogs may not meet it, so nothing is left out for such a one. */
    bool trusts_catalogs;
    bool filters_at_fetch; /* FILTER: gives single rows, each tested by the newest types */
    /* Of a scan whose filter has a range of ctids: its bounds, for sql/exec/tid_range.h. If
     * both are open, the query picks rows by their position in a way that cannot be checked. */
    struct index_bounds *filtered_ctids;
    const struct plan_late *late; /* a list; mostly NULL */
    union {
        struct { /* scans */
            const struct table_def *table;
            const char *cursor;       /* CURSOR_ROW */
            unsigned cursor_param_no; /* that has its name instead; 0: none */
            const struct index_def *index;
            struct index_bounds *bounds;
            bool has_system_attributes; /* see attribute_rows__has_system() */
            bool may_skip_heap;         /* INDEX_SCAN: see plan_node_is_index_only() */
            /* INDEX_SCAN: a scan of another index, which has entries for all rows that pass the
             * filter; or NULL. It is no input: only its row ids are read. */
            const struct plan_node *sieve;
            const struct gin_search *search; /* GIN_SEARCH, GIN_FETCH */
            struct scan_column *columns;     /* column_count */
            struct wanted_index wanted;      /* SEQ_SCAN */
            struct plan_append *append;      /* APPEND, ID_UNION: sql/plan/prune.h */
        } scan;
        /* FUNCTION_SCAN, PROJECT_SET: columns are those of the input, then of each call. */
        struct {
            unsigned call_count;
            struct plan_set_call *calls;
            bool with_ordinality; /* and the number of the row */
            bool is_paced;        /* one row a batch, if a call is beside the others */
            const struct scan_column *of_view; /* view_look_up.c: its columns; else NULL */
        } sets;
        struct {
            unsigned row_count;
            struct px ***rows;
            bool is_paced; /* one row a batch */
        } values;
        struct {
            const struct plan_with *query;
        } with;
        struct {
            struct px **targets; /* column_count */
            bool by_row;         /* their effects are seen in the order of rows */
        } project;
        /* NEST_LOOP, HASH_JOIN: columns are left's, then right's; SEMI and ANTI give left's. */
        struct {
            enum join_kind kind;
            unsigned set_count;
            struct param_set *sets; /* over left's row, before right is run again */
            bool depends;           /* right depends on parameters: no keeping of its rows */
            bool repeats;           /* the same parameters give the same rows, and no effects */
            bool memoizes;          /* and they are likely to return: exec/loop_memo.h */
            struct px *on;          /* what the keys do not say */
            bool is_paced;          /* one pair of rows at a time */
            bool drops_pairs;       /* LEFT, RIGHT: it gives only the rows without a partner */
            enum join_side waiting; /* it runs only if the other side has a row */
            bool descends;          /* the key of a merge join */
            unsigned key_count;
            struct px **left_keys, **right_keys;
            /* Of a loop whose `on` has an OR with keys in each arm: exec/loop_arms.h. The keys
             * of arm i are those from arm_starts[i] to before arm_starts[i + 1]. */
            unsigned arm_count;
            unsigned *arm_starts;
            /* By column of a pair: `on`, the filter or an operator above reads it. The others
             * may be given as NULL. A null pointer stands for all. */
            const bool *is_read;
        } join;
        struct {
            unsigned group_count;
            struct px **groups;
            unsigned aggregate_count;
            struct plan_aggregate *aggregates;
            unsigned states_size;
            unsigned set_count; /* GROUPING SETS; 0: one set, of all groups */
            const uint64_t *sets;
            /* Each set is within the one before, and the rows of its groups lie together. */
            bool is_ordered;
        } aggregate;
        const struct plan_window *window;
        struct { /* SORT, SEGMENT, MERGE_APPEND */
            unsigned key_count;
            struct plan_sort_key *keys;
            bool imitates_ties; /* of a SORT: see sql/exec/tie_order.h; else it is stable */
        } sort;
        struct {
            struct px *limit, *offset;
            unsigned tie_count; /* WITH TIES: columns that are ordered by */
            unsigned *ties;
            bool counts_ties_once; /* as of a query; there is no offset then */
        } limit;
        struct { /* DISTINCT: the first row of those that are equal in these columns */
            unsigned key_count; /* 0: in all */
            unsigned *keys;
        } distinct;
        struct {
            bool distinct;    /* UNION */
            unsigned work_no; /* of the rows in an execution */
        } recursive;
        struct {
            unsigned work_no;
        } working;
        struct {
            enum set_operation operation;
        } set;
        struct {
            unsigned range_count;
            struct row_slots *ranges;
            struct row_lock_request *requests; /* one for each of them */
            struct plan_recheck recheck;
            struct px **targets; /* the columns behind those of the input; over the input */
        } lock;
        struct {
            const struct table_def *table;
            struct row_slots slots;
            /* INSERT: system_column_bit() of those that RETURNING reads. Unless it is 0, all
             * system columns follow the columns of the new row. */
            unsigned system_columns;
            struct plan_recheck recheck;
            /* The lock of a row before its action is chosen, or a trigger sees it. */
            enum row_lock_mode row_lock;
            unsigned value_count; /* UPDATE: assigned columns; INSERT: all columns */
            unsigned *column_nos;
            struct px **values;    /* over the input; NULL: NULL */
            bool by_row;           /* as of PROJECT */
            bool is_paced;         /* gives a row of RETURNING before it changes the next row */
            struct px **returning; /* column_count; over the input and, INSERT: the new row */
            int *new_value_of_slot; /* UPDATE RETURNING: index into values, or -1 */
            const struct plan_conflict *conflict; /* INSERT; NULL: 23505 */
            unsigned check_count;
            struct plan_check *checks;
            bool *is_given;    /* by column_no: the statement names a value for it */
            bool *is_assigned; /* by column_no: an UPDATE sets it; NULL if no trigger can ask */
            uint8_t *sources;  /* UPDATE, by column_no: enum update_source */
            unsigned action_count; /* MERGE */
            struct plan_action *actions;
        } modify;
    };
};

static inline bool
plan_node_changes(const struct plan_node *node)
{
    return node->kind >= PLAN_INSERT;
}

/* A loop with a key, a column on each side, is a merge join: merge_join.c. */
static inline bool
plan_node_merges(const struct plan_node *node)
{
    return node->kind == PLAN_NEST_LOOP && node->join.key_count > 0 &&
           node->join.arm_count == 0;
}

/* Does a hash join also give the right rows that match nothing? They come last. */
static inline bool
plan_node_gives_all_right(const struct plan_node *join)
{
    return join->join.kind == JOIN_RIGHT || join->join.kind == JOIN_FULL;
}

/* The time zone in which values of two types are compared (sql/types/cross_type.h). */
static inline const struct zone *
plan_zone(const struct sql_context *cx)
{
    return cx->style != NULL ? cx->style->zone : NULL;
}

struct plan_lock {
    struct object_id table;
    enum table_lock_mode mode;
    const struct table_def *def; /* as it was planned; NULL for a domain */
};

struct plan_ids {
    unsigned count;
    struct object_id *ids;
};

struct scanned_index {
    struct object_id id;
    const struct scanned_index *next;
};

/* Which partitions a plan scans: prune_guards.c. */
enum partition_choice {
    PARTITIONS_BY_CONSTANTS, /* the executor chooses among the rest */
    PARTITIONS_BY_VALUES,    /* the values of the parameters count, too */
    PARTITIONS_NONE
};

/* A parameter that is the array of an ANY or ALL. */
struct array_param {
    unsigned param_no;
    const struct type *type;
    const struct array_param *next;
};

struct plan {
    const struct diag *refusal; /* of query_authorize(); then there are no operators */
    struct plan_node *root;
    const struct rule_steps *steps; /* of its query; then it has no root, but a plan for each */
    struct plan **step_plans;
    unsigned node_count, param_count, state_count, subplan_count, with_count, work_count;
    struct plan_with *with;    /* the newest first */
    unsigned inlined_count;    /* WITH queries that were planned where they are named */
    unsigned round_scan_count; /* scans whose rows change with each round of a recursion */
    unsigned tested_count;     /* sub-queries that were planned as a join, too */
    unsigned range_count;      /* of all its queries */
    unsigned row_lock_count;   /* operators PLAN_LOCK_ROWS */
    unsigned ordered_count;    /* calls that must run row by row */
    unsigned sequence_count;   /* calls that use a sequence */
    unsigned body_count;       /* of functions that were read to be inlined */
    unsigned lock_count;
    struct plan_lock *locks;
    /* call_locks.c: tables that only its functions read, and the functions that were read for
     * that. They get ACCESS SHARE, but the plan's own session may alter them while it runs. */
    struct plan_ids call_locks, called;
    const struct scanned_index *indexes;
    const struct bound_index *bound_indexes; /* index_keys.c */
    bool changes;                            /* INSERT, UPDATE, DELETE */
    bool prunes_late;                        /* it chooses among partitions while it runs */
    bool claims_permanent;                   /* see plan_claims_permanent() */
    bool sets_seed, ignores_seed;            /* it calls setseed(); see plan_ignores_seed() */
    bool has_zoned_constant;                 /* see plan_has_zoned_constant() */
    bool has_values;   /* its conditions have the values of the parameters: values.c */
    bool guesses;      /* other values in those conditions may call for other scans or joins */
    double blind_cost; /* of the queries whose conditions have parameters instead */
    const struct array_param *arrays; /* of those conditions */
    unsigned prunable_count; /* operators of partitions among which a parameter chooses one */
    enum partition_choice partitions;
    bool lacks_partitions; /* see plan_lacks_partitions() */
    bool has_call_locks;   /* `call_locks` are those of the general plan, and complete */
    const struct prune_guard *guards;
    struct premises *premises; /* of plan_query_for_class(); else NULL */
    bool has_literals;         /* each parameter stands for a literal, and becomes a constant */
};

static inline unsigned
system_column_bit(unsigned column_no)
{
    return 1U << (column_no - COLUMN_NO_PARTITION);
}

/* Is it an index scan that needs only the first *key_count_out columns of its keys? */
bool plan_node_is_index_only(const struct plan_node *node, unsigned *key_count_out);

static inline bool
plan_node_is_foreign(const struct plan_node *node)
{
    return node->kind == PLAN_VIEW_SCAN && node->scan.table->kind == RELATION_FOREIGN;
}
