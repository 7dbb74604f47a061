/* exec_internal.h: operators being run, scalars over batches, rows kept in memory (sql/exec
 * only).
 *
 * Picture:  execution -- node (one a plan_node) -- scratch (memory of the batch it gave last)
 *           \- subplan_state (a query inside a scalar: nodes of its own)
 * Promises: a node gives batches of at least one row, NULL at the end; a batch lies in the
 *           node's scratch or is borrowed from below, and holds until the node's next call.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/memory.h"
#include "base/thread.h"
#include "base/wait.h"
#include "base/word_sort.h"
#include "sql/exec/exec.h"
#include "sql/func/value_text.h"
#include "sql/plan/operators.h"

#define ROWS_UNBOUNDED UINT64_MAX
#define LONG_BYTES_MAX ((size_t)1 << 20) /* of a batch's long values, but for one row */

/* An arena that is emptied for each batch and keeps its memory. */
struct scratch {
    struct arena arena;
    struct arena_mark mark;
    bool has_mark;
};
void scratch__reset(struct scratch *scratch);
void scratch__deinit(struct scratch *scratch);

struct node;

struct node_ops {
    size_t size; /* of the operator's struct, which begins with a node */
    MUST_CHECK enum status (*open)(struct node *node); /* once; NULL: nothing to do */
    void (*restart)(struct node *node); /* from the first row again; children too */
    MUST_CHECK enum status (*next)(struct node *node, struct batch **batch_out);
    void (*stop)(struct node *node);  /* gives pins and scans back; NULL: has none */
    void (*close)(struct node *node); /* frees what it allocated; NULL: nothing */
    /* For joins in a pipeline (gather.h); NULL in other operators. */
    bool (*is_built)(const struct node *node); /* what it keeps of `right` is all in memory */
    void (*borrow)(struct node *node, const struct node *model); /* that, in a clone */
    void (*resume)(struct node *node); /* `left` has ended, and now has more rows */
};

/* A batch with references to long values, which is given out a few rows at a time. */
struct late_rows {
    struct batch *from; /* NULL: ask for the next */
    unsigned next;      /* row of it */
    struct batch out;
    struct scratch scratch;
};

struct node {
    const struct node_ops *ops;
    const struct plan_node *plan;
    struct execution *ex;
    struct node *left, *right;
    struct node *older; /* all nodes of the execution */
    struct scratch scratch;
    struct batch out;
    uint64_t bound;    /* nobody will ask for more rows; ROWS_UNBOUNDED */
    unsigned expected; /* rows that the next batch of an index scan should have; 0: any */
    bool has_begun;    /* since it was started; only kept while the run is measured */
    bool has_failed;   /* at a row behind its last batch: the next call reports `failure` */
    bool is_cut;       /* a join's left input ends with `failure` behind the rows in hand */
    bool is_shared;    /* clones read what it has built, so that stays when `left` ends */
    struct diag *failure;
    struct late_rows *late; /* for plan->late; else NULL */
};

struct subplan_state;
struct with_state;

struct execution {
    struct sql_context *cx;
    const struct plan *plan;
    struct arena arena;       /* of the operators */
    struct arena run_arena;   /* what functions keep until the run ends */
    struct value *params;     /* set by loops and subqueries */
    uint64_t *param_set_at;   /* by parameter: `moment` when it was set */
    uint64_t moment;          /* counts parameters set and WITH queries begun */
    struct with_state **with; /* WITH queries whose rows are kept */
    void **func_states;
    struct rows **work; /* of recursive WITH queries: what the last round gave */
    struct subplan_state **subplans;
    struct node *root, *newest;
    struct call_chain *chain; /* of a direct plan, once `has_tried_chain`; NULL: it has none */
    bool has_tried_chain;
    uint64_t begun_run_no;      /* the last run that was asked for rows */
    struct spool **answers;     /* for each of plan->steps; NULL: no row of it is kept */
    struct plan_counts *counts; /* by operator; NULL: nobody measures */
    struct clock *clock;
    bool done;
    uint64_t changed;
    struct object_id awaited;  /* the first table during whose locking definitions changed */
    uint64_t run_no;           /* what was kept from an older run is void */
    uint64_t memory_used;      /* by rows kept, of all operators */
    bool has_spilled;          /* an operator has made a temporary file */
    bool may_keep_definitions; /* an operator may hold some that the plan lacks */
    bool is_clone;             /* of a pipeline, for a parallel worker */
    enum constancy failed;     /* the highest among the scalars that have failed in this run */
};

static inline enum status
px__note_outcome(struct execution *ex, const struct px *px, enum status status)
{
    if (UNLIKELY(status != STATUS_OK)) {
        ex->failed = MAX(ex->failed, px->constancy);
    }
    return status;
}

/* ---- index_scan.c ---- */
void index_scan__add_working_set(const struct node *node, struct working_set *set);

/* ---- failing_row.c ---- */
/* These apply the node's filter, or put its targets into node->out, in its scratch. If a row
 * fails they may give the rows before it, at least one: the node must return those at once. */
MUST_CHECK enum status exec__filter_rows_by(struct node *node, struct px *filter,
                                            const struct batch *in, uint16_t *rows_out,
                                            unsigned *count_out);
MUST_CHECK enum status exec__filter_rows(struct node *node, const struct batch *in,
                                         uint16_t *rows_out, unsigned *count_out);
MUST_CHECK enum status exec__project_rows(struct node *node, const struct batch *in,
                                          unsigned row_count);
/* As px__eval() and px__select(). If a row fails, they may postpone its error and shorten `in`
 * to the rows before it. The first leaves at least one row. */
MUST_CHECK enum status exec__eval_good_rows(struct node *node, struct px *px, struct batch *in,
                                            struct arena *arena, struct vector *out);
MUST_CHECK enum status exec__select_good_rows(struct node *node, struct px *px,
                                              struct batch *in, struct arena *arena,
                                              uint16_t *rows_out, unsigned *count_out);
/* Moves the current error into the node, which must report it after the rows that it has.
 * Returns `status` if the error cannot wait. */
MUST_CHECK enum status exec__postpone_failure(struct node *node, enum status status);
/* Returns `status`. If that is an error that can wait, the node goes on reporting it. */
MUST_CHECK enum status exec__remember_failure(struct node *node, enum status status);
MUST_CHECK enum status exec__report_failure(struct node *node);
/* One of the scalars has just failed. True: the caller may clear the error, and go on. */
bool exec__may_repeat(const struct execution *ex, struct px *const *exprs, unsigned count);

/* ---- rule_steps.c: execution_next() of a plan with steps ---- */
MUST_CHECK enum status rule_steps__next(struct execution *ex, struct batch **batch_out);

/* ---- exec.c ---- */
MUST_CHECK enum status exec__open_node(struct execution *ex, const struct plan_node *plan,
                                       struct node **node_out);
struct pipeline;
/* The same for a plan that is the upper end of that pipeline. */
MUST_CHECK enum status exec__open_in_pipeline(struct execution *ex,
                                              const struct plan_node *plan,
                                              const struct pipeline *pipeline,
                                              struct node **node_out);
/* Only the struct: the caller gives it its inputs, and calls ops->open. */
struct node *exec__make_node(struct execution *ex, const struct plan_node *plan,
                             const struct node_ops *ops);
/* The same for a node that is no operator of the plan, and passes the rows of `input` on. */
struct node *exec__make_passage(struct execution *ex, const struct plan_node *input,
                                const struct node_ops *ops);
static inline void
exec__restart(struct node *node)
{
    node->bound = ROWS_UNBOUNDED;
    node->expected = 0;
    node->has_begun = node->has_failed = node->is_cut = node->is_shared = false;
    if (node->late != NULL) {
        node->late->from = NULL;
    }
    node->ops->restart(node);
}
/* Must the operator do without what it trusts the catalogs for? */
static inline bool
exec__doubts_catalogs(const struct node *node)
{
    const struct sql_context *cx = node->ex->cx;
    return node->plan->trusts_catalogs &&
           txn_snapshot_csn(cx->txn).v < store_catalog_csn(cx->store);
}

static inline bool
exec__drops_pairs(const struct node *join)
{
    return join->plan->join.drops_pairs && !exec__doubts_catalogs(join);
}

/* The reader will probably stop after so many rows, so the first batches should be small. */
void exec__expect_rows(struct node *node, uint64_t rows);
/* exec__next(), counted. */
MUST_CHECK enum status exec__next_measured(struct node *node, struct batch **batch_out);
/* exec__next(), without regard to plan->late. */
static inline enum status
exec__next_whole(struct node *node, struct batch **batch_out)
{
    *batch_out = NULL;
    TRY(thread_check_stack(node->ex->cx->diag));
    if (UNLIKELY(node->has_failed)) {
        return exec__report_failure(node);
    }
    if (node->ex->counts != NULL) {
        return exec__next_measured(node, batch_out);
    }
    return node->ops->next(node, batch_out);
}
/* long_cells.c */
MUST_CHECK enum status late__next(struct node *node, struct batch **batch_out);
static inline enum status
exec__next(struct node *node, struct batch **batch_out)
{
    return LIKELY(node->late == NULL) ? exec__next_whole(node, batch_out)
                                      : late__next(node, batch_out);
}
/* Nobody will read more than `rows`: sorts keep no more, locks take no more. */
void exec__set_bound(struct node *node, uint64_t rows);
const struct node_ops *exec__ops_of(enum plan_kind kind);
/* Borrows the value. */
static inline void
exec__set_param(struct execution *ex, unsigned param_no, const struct vector *vector,
                unsigned row)
{
    vector_get(vector, row, &ex->params[param_no]);
    ex->param_set_at[param_no] = ++ex->moment;
}
/* An execution of a scalar's subqueries and functions only. */
struct execution *execution__make(struct sql_context *cx, const struct plan *plan);
/* Begins its next run: it forgets what functions and subqueries have kept. */
void execution__renew(struct execution *ex, struct sql_context *cx);

/* ---- long_cells.c ---- */
/* Both replace a vector that has references with another. After the second, only the sizes of
 * the values may be read. */
MUST_CHECK enum status late__load(struct execution *ex, struct object_id table,
                                  unsigned row_count, struct arena *arena,
                                  struct vector *column);
void late__keep_sizes(unsigned row_count, struct arena *arena, struct vector *column);
/* For a test of equality: loads the values that are as long as those of `other` in their rows.
 * The rest keep only their sizes. */
MUST_CHECK enum status late__load_equally_long(struct execution *ex, struct object_id table,
                                               const struct vector *other, unsigned row_count,
                                               struct arena *arena, struct vector *column);

/* ---- vectors.c ---- */
void vector__gather(struct vector *out, const struct vector *from, const uint16_t *rows,
                    unsigned count, struct arena *arena);
/* Row i of `from` becomes row rows[i] of `to`, which has room for `capacity` rows. */
void vector__scatter(struct vector *to, const struct vector *from, const uint16_t *rows,
                     unsigned count, unsigned capacity, struct arena *arena);
void vector__set_any(struct vector *vector, unsigned row, const struct value *value,
                     unsigned capacity, struct arena *arena); /* NULLs, constants too */
struct value value__copy(const struct type *type, const struct value *value,
                         struct arena *arena);
/* A constant that borrows `value`. */
struct vector vector__borrow(const struct type *type, struct value *value);
/* All columns of `in` at `rows`; those not in `slots` stay empty. slots NULL: all. */
void batch__gather(struct batch *out, const struct batch *in, const uint16_t *rows,
                   unsigned count, const unsigned *slots, unsigned slot_count,
                   struct arena *arena);
/* The sum of the lengths of the values of variable length. */
size_t vectors__bytes(const struct vector *vectors, unsigned vector_count, unsigned row_count);
/* Copies the bytes that rows from `first` on borrow into `arena`; gives their number. */
size_t batch__own_bytes(struct batch *batch, unsigned first, struct arena *arena);
/* Converts to `common`, which cross_type_common() gave for the vector's type and another. */
void vector__to_common(const struct execution *ex, struct vector *vector,
                       const struct type *common, unsigned count, struct arena *arena);
/* Gives up on long values after a cancel: waiter_report_work() must follow. */
void vector__hash_all(const struct vector *vectors, unsigned column_count, unsigned row_count,
                      uint64_t *hashes_out);

/* ---- eval.c, eval_logic.c, eval_list.c, subplan.c ---- */
MUST_CHECK enum status px__eval(struct execution *ex, const struct px *px,
                                const struct batch *in, struct arena *arena,
                                struct vector *out);
/* Only for the rows listed: result row i is of row rows[i]. */
MUST_CHECK enum status px__eval_rows(struct execution *ex, const struct px *px,
                                     const struct batch *in, const uint16_t *rows,
                                     unsigned count, struct arena *arena, struct vector *out);
/* The input with room for the slot px->operand_slot. Columns of `in` from there on are left
 * out: the layout of `px` lacks them, as that of a default does. */
struct batch px__widen_input(const struct px *px, const struct batch *in, struct arena *arena);
/* Each into its vector; those that are NULL are left out. */
MUST_CHECK enum status px__eval_all(struct execution *ex, struct px *const *exprs,
                                    unsigned count, bool by_row, const struct batch *in,
                                    struct arena *arena, struct vector *out);
/* selection.c: the rows for which it is true, ascending. */
MUST_CHECK enum status px__select(struct execution *ex, const struct px *px,
                                  const struct batch *in, struct arena *arena,
                                  uint16_t *rows_out, unsigned *count_out);
/* Is it true of the only row of `row`? A condition that is NULL is. */
static inline MUST_CHECK enum status
px__holds(struct execution *ex, const struct px *condition, const struct batch *row,
          struct arena *arena, bool *holds_out)
{
    uint16_t kept;
    unsigned count = 1;
    enum status status =
        condition == NULL ? STATUS_OK : px__select(ex, condition, row, arena, &kept, &count);
    *holds_out = count > 0;
    return status;
}
/* One that reads no slot. */
MUST_CHECK enum status px__value(struct execution *ex, const struct px *px, struct arena *arena,
                                 struct value *value_out);
MUST_CHECK enum status px__call(struct execution *ex, const struct px *px,
                                const struct func *func, const struct type *type,
                                const struct vector *args, unsigned arg_count, unsigned count,
                                struct arena *arena, struct vector *out);
/* The call itself. `out` has its type, room for `rows`, and the NULLs of a strict function. */
MUST_CHECK enum status px__run(struct execution *ex, const struct px *px,
                               const struct func *func, const struct vector *args,
                               unsigned arg_count, unsigned rows, struct arena *arena,
                               struct vector *out);
MUST_CHECK enum status px__eval_logic(struct execution *ex, const struct px *px,
                                      const struct batch *in, struct arena *arena,
                                      struct vector *out);
/* 23502, 23514: one of the values is none of the domain that `px` casts to. */
MUST_CHECK enum status px__check_domain(struct execution *ex, const struct px *px,
                                        struct vector *values, unsigned row_count,
                                        struct arena *arena);
MUST_CHECK enum status px__eval_list(struct execution *ex, const struct px *px,
                                     const struct batch *in, struct arena *arena,
                                     struct vector *out);
MUST_CHECK enum status px__eval_subplan(struct execution *ex, const struct px *px,
                                        const struct batch *in, struct arena *arena,
                                        struct vector *out);
void subplan__forget(struct subplan_state *state); /* results of an older run */
void subplan__close(struct subplan_state *state);
/* Lets a clone read the answers that the uncorrelated sub-queries of `model` have by now. */
void subplan__borrow_answers(struct execution *clone, const struct execution *model);
/* Elements of an array's text form as values of `type`, in `arena`. */
MUST_CHECK enum status array__values(struct execution *ex, const struct type *type,
                                     struct slice text, struct arena *arena,
                                     struct value **values_out, unsigned *count_out);

/* ---- hashed_list.c ---- */
/* Looks the rows of `left` up in the list of `px`, which has a list_no. *is_done_out false: too
 * few rows have asked so far to make the hash table pay. */
MUST_CHECK enum status hashed_list__find(struct execution *ex, const struct px *px,
                                         const struct vector *left, unsigned count,
                                         uint8_t *hit, uint8_t *unknown, bool *is_done_out);

/* ---- with_scan.c ---- */
/* Changes of a WITH list are made to their end, whatever was read of them. */
MUST_CHECK enum status with__finish_changes(struct execution *ex);
bool with__has_failed_change(const struct execution *ex);
void with__forget(struct with_state *state); /* rows of an older run */
void with__close(struct with_state *state);

/* ---- rows.c: rows kept in memory, by column ---- */
struct row_hash;
struct rows_column {
    const struct type *type;
    enum type_order order; /* the type's */
    unsigned size;
    bool is_bytes;
    uint8_t *data;
    bool *nulls; /* NULL: none so far */
};
struct rows {
    struct execution *ex;
    unsigned column_count;
    struct rows_column *columns;
    uint32_t count, capacity;
    struct arena bytes;
    const struct row_hash *hash; /* over them, counted with them; NULL: none */
    size_t accounted;
};
void rows__init(struct rows *rows, struct execution *ex, const struct type *const *types,
                unsigned column_count);
void rows__reset(struct rows *rows);
void rows__deinit(struct rows *rows);
/* For rows that end before the execution does: their columns are no part of its arena. */
void rows__init_own(struct rows *rows, struct execution *ex, const struct type *const *types,
                    unsigned column_count);
void rows__deinit_own(struct rows *rows);
/* Columns without data, for rows that lie elsewhere; rows->columns is the caller's to free. */
void rows__init_view(struct rows *rows, const struct rows *like);
/* LIMIT (53200) above the query's memory. */
MUST_CHECK enum status rows__append(struct rows *rows, const struct vector *vectors,
                                    unsigned count);
MUST_CHECK enum status rows__append_row(struct rows *rows, const struct vector *vectors,
                                        unsigned row);
/* One value, borrowed. */
void rows__value(const struct rows *rows, unsigned column, uint32_t number,
                 struct value *value_out);
/* Row numbers to vectors; ROW_NONE: NULLs. */
#define ROW_NONE UINT32_MAX
void rows__gather(const struct rows *rows, unsigned column, const uint32_t *numbers,
                  unsigned count, struct vector *out, struct arena *arena);
/* Borrows rows first .. first + count. */
void rows__window(const struct rows *rows, unsigned column, uint32_t first, struct vector *out);
/* NULL equals NULL. So do long values after a cancel: waiter_report_work() must follow. */
bool rows__equal(const struct rows *rows, uint32_t number, unsigned first_column,
                 const struct vector *vectors, unsigned vector_count, unsigned row);
/* Row a of x with row b of y, neither NULL. */
int rows__compare_columns(const struct rows_column *x, uint32_t a, const struct rows_column *y,
                          uint32_t b);

/* ---- row_hash.c: from the hash of a key to the kept rows that have the key ---- */
struct row_hash {
    uint32_t *heads, *next;
    uint64_t *hashes;
    uint32_t head_count, count, capacity;
};
void row_hash__reset(struct row_hash *hash);
void row_hash__deinit(struct row_hash *hash);
/* The row number is the count so far. false: no memory. */
MUST_CHECK bool row_hash__add(struct row_hash *hash, uint64_t value);
/* After the last row: rows with equal keys are found from the oldest to the newest instead. */
void row_hash__put_oldest_first(struct row_hash *hash);
/* The rows that have a hash, whatever their keys are; ROW_NONE ends them. */
uint32_t row_hash__first_alike(const struct row_hash *hash, uint64_t value);
uint32_t row_hash__next_alike(const struct row_hash *hash, uint32_t number);
/* The keys of a batch, with their hashes by vector__hash_all(). NULL equals NULL. */
struct hashed_keys {
    const struct vector *columns;
    unsigned column_count, row_count;
    const uint64_t *hashes;
    unsigned first_column; /* where the kept rows have their key */
};
/* For each key the newest row that has it, or ROW_NONE. */
MUST_CHECK enum status row_hash__find(const struct row_hash *hash, const struct rows *rows,
                                      const struct hashed_keys *keys, uint32_t *numbers_out);
/* The next older row that has key `key_no` as row `number` does, or ROW_NONE. After a cancel as
 * rows__equal(). */
uint32_t row_hash__find_next(const struct row_hash *hash, const struct rows *rows,
                             const struct hashed_keys *keys, unsigned key_no, uint32_t number);
/* For rows that consist of their key: as row_hash__find(), but a key that is missing becomes
 * the next row. `added_out` (may be NULL) lists these keys; rows->count tells how many they
 * are. */
MUST_CHECK enum status row_hash__find_or_add(struct row_hash *hash, struct rows *rows,
                                             const struct hashed_keys *keys,
                                             uint32_t *numbers_out, uint16_t *added_out);
/* Computes `hashes`, which has room for `row_count`. */
struct hashed_keys hashed_keys__make(const struct vector *columns, unsigned column_count,
                                     unsigned row_count, uint64_t *hashes);

/* ---- row_order.c: kept rows in the order of some of their columns ---- */
struct row_order_key {
    unsigned column; /* of the rows */
    bool descending, nulls_first;
};
struct row_order {
    struct rows *rows;
    unsigned key_count;
    const struct row_order_key *keys;
    struct sort_item *items; /* by place in the order */
};
/* Holds until the rows change; rows that are equal stay as they came. 53200, 57014. */
MUST_CHECK enum status row_order__sort(struct row_order *order);
void row_order__forget(struct row_order *order);
uint32_t row_order__row(const struct row_order *order, uint32_t place);
/* By one key, row a of x with row b of y: < 0, 0, > 0. */
int row_order__compare_key(const struct row_order_key *key, const struct rows *x, uint32_t a,
                           const struct rows *y, uint32_t b);
/* Rows that are in order already; `items` has room for them. */
void row_order__note(struct row_order *order, struct sort_item *items);
/* Places of two orders by the same keys, both made by row_order__note(). */
int row_order__compare_places(const struct row_order *x, uint32_t x_place,
                              const struct row_order *y, uint32_t y_place);
/* Columns of the rows at places first .. first + count. */
void row_order__gather(const struct row_order *order, uint32_t first, unsigned count,
                       unsigned first_column, unsigned column_count, struct vector *out,
                       struct arena *arena);

/* ---- write.c: rows to tuples, and what a refusal says ---- */
/* CHECK constraints, asked of one row at a time: only then do errors come in the order of
 * rows. */
struct row_checks {
    struct execution *ex;
    unsigned count;
    const struct plan_check *checks;
    struct batch row;     /* one row; columns that no condition reads are not set */
    struct value *values; /* what its columns borrow */
    struct scratch scratch;
};
struct row_writer {
    const struct table_def *table;
    bool updates; /* its rows replace others */
    /* The table whose stored row it has loaded, and where its long values lie. */
    const struct table_def *source;
    int64_t ctid; /* of the last row that was written alone, for RETURNING and triggers */
    struct row_writer *target;       /* it has encoded the last row: itself, or a partition's */
    struct partition_router *router; /* NULL: its rows stay in it, and it has no bounds */
    const struct row_writer
        *routed_from;            /* of a partition: the statement's writer; else NULL */
    bool is_upsert;              /* it updates for ON CONFLICT, and must not move a row */
    const bool *is_given;        /* by column_no: errors may show it; NULL: none */
    struct column_value *values; /* by column_no */
    /* The loaded row lacks a column that was added since, or has a value in a dropped one. */
    bool is_of_older_form;
    bool has_composites; /* a column can hold composite values */
    struct slice loaded; /* the stored row of `source`; borrowed */
    bool proposes;       /* it inserts for ON CONFLICT, so its row may never be stored */
    struct buf tuple;
    struct scratch fitted; /* what `tuple` borrows of stored_value_fit() */
    struct row_checks checks;
    struct triggers *triggers;        /* triggers.h; NULL: the table has none */
    struct triggers *source_triggers; /* those of `source` */
    const bool *is_assigned;          /* by column_no: an UPDATE sets it; NULL: none is set */
    const uint8_t *sources;           /* by column_no: enum update_source; NULL as above */
    bool is_routed;                   /* `target` is chosen for the row that is encoded next */
};
void row_writer__init(struct row_writer *writer, const struct table_def *table,
                      struct arena *arena);
void row_writer__deinit(struct row_writer *writer);
/* Rows are checked and routed to partitions from now on. Borrows `checks`. */
void row_writer__set_checks(struct row_writer *writer, struct execution *ex,
                            const struct plan_check *checks, unsigned count);
void row_writer__set(struct row_writer *writer, unsigned column_no, const struct vector *vector,
                     unsigned row);
void row_writer__set_value(struct row_writer *writer, unsigned column_no,
                           const struct value *value);
/* Has the table generated columns? */
bool row_writer__generates(const struct row_writer *writer);
/* Computes them ahead of row_writer__encode(), which does so again. */
MUST_CHECK enum status row_writer__generate(struct row_writer *writer, struct sql_context *cx);
/* The row as a batch of one, by column_no, that borrows from the writer. It has room for one
 * more column. */
void row_writer__lend(const struct row_writer *writer, struct arena *arena,
                      struct batch *row_out);
/* One column; a long value is loaded into `arena`. */
MUST_CHECK enum status row_writer__value(const struct row_writer *writer,
                                         struct sql_context *cx, unsigned column_no,
                                         struct arena *arena, struct value *value_out);
/* All columns from a stored row; those it does not hold are NULL. */
void row_writer__load(struct row_writer *writer, struct slice tuple);
/* The same of a row of `source`, which is the writer's table or one of its partitions. */
MUST_CHECK enum status row_writer__load_from(struct row_writer *writer, struct object_id source,
                                             struct slice tuple);
/* Chooses writer->target, whose triggers may still change the row. 23514 if there is none. */
MUST_CHECK enum status row_writer__route(struct row_writer *writer, struct sql_context *cx);
/* Generated columns are computed, NOT NULL is checked (23502), then CHECK (23514). The tuple is
 * one of writer->target, which is where it must be stored. */
MUST_CHECK enum status row_writer__encode(struct row_writer *writer, struct sql_context *cx,
                                          struct slice *tuple_out);
/* Calls the functions that the programs of its indexes lack, for the row that was encoded last.
 * row_writer__encode() does so itself, unless the writer only proposes the row. */
MUST_CHECK enum status row_writer__try_indexes(struct row_writer *writer,
                                               struct sql_context *cx);
/* WITH CHECK OPTION (44000), of the row that was encoded last, once it is written. */
MUST_CHECK enum status row_writer__check_views(struct row_writer *writer,
                                               struct sql_context *cx);
/* After table_insert() or table_update() refused: 23505 as PostgreSQL words it. */
enum status row_writer__refused(const struct row_writer *writer, struct sql_context *cx,
                                const struct change_result *result, enum status status);

/* ---- row_batch.c: new rows on their way to the table, inserted together ---- */
struct batched_row {
    size_t at, size; /* in row_batch.tuples */
};
struct row_batch {
    struct row_writer *writer; /* borrowed: has the names for errors */
    struct buf tuples;
    struct batched_row *rows; /* NULL until the first one */
    unsigned count;
    unsigned failed; /* after a failure: which row, counted from the last flush */
};
void row_batch__init(struct row_batch *batch, struct row_writer *writer);
void row_batch__deinit(struct row_batch *batch);
static inline bool
row_batch__is_full(const struct row_batch *batch)
{
    return batch->count == TABLE_ROWS_MAX || batch->tuples.size >= TABLE_ROWS_BYTES_MAX / 2;
}
/* A row that row_writer__encode() made; the batch is not full. One with long values goes to the
 * table at once, behind all others. */
MUST_CHECK enum status row_batch__add(struct row_batch *batch, struct sql_context *cx,
                                      struct slice tuple);
/* The next rows are those of another writer: rows that wait are inserted first. */
MUST_CHECK enum status row_batch__switch(struct row_batch *batch, struct sql_context *cx,
                                         struct row_writer *writer);
MUST_CHECK enum status row_batch__flush(struct row_batch *batch, struct sql_context *cx);

/* ---- upsert.c: INSERT .. ON CONFLICT ---- */
struct upsert {
    const struct plan_conflict *plan;
    struct row_writer writer; /* of the row that is there */
    struct buf existing;      /* its newest version */
};
MUST_CHECK enum status upsert__init(struct upsert *upsert, struct node *node);
void upsert__deinit(struct upsert *upsert);
/* `row` begins with the columns that the writer has lent. It gets the long values that `px`
 * reads, which may be NULL. The writer keeps their references, so they are not stored again. */
MUST_CHECK enum status upsert__load_read(const struct row_writer *writer, struct node *node,
                                         const struct px *px, struct batch *row);
/* Inserts the row that `writer` holds, or updates the one in its way. *row_out: what holds the
 * row as it is now, for RETURNING; NULL: nothing was changed. */
MUST_CHECK enum status upsert__row(struct upsert *upsert, struct node *node,
                                   struct row_writer *writer, struct row_writer **row_out);

/* ---- insert.c, update.c: the operators as actions of MERGE, for a batch of one row ---- */
MUST_CHECK enum status insert__row(struct node *node, const struct batch *row);
/* `row` holds the version `read`. With ROW_CHANGED, *newest_out is lent until the next call. */
MUST_CHECK enum status change__try_row(struct node *node, const struct batch *row,
                                       struct row_version read,
                                       struct change_result *result_out,
                                       struct slice *newest_out);

/* ---- the stored row behind a row of a batch ---- */
static inline struct row_version
row_slots__version(const struct row_slots *slots, const struct batch *in, unsigned row)
{
    return row_in_snapshot(
        (struct row_id){(uint64_t)VECTOR_AT(&in->columns[slots->row_slot], int64_t, row)});
}
/* The table that stores a row: it may be a partition or a child. */
static inline struct object_id
row_slots__table(const struct row_slots *slots, const struct batch *in, unsigned row)
{
    return !table_has_tables_below(slots->table)
               ? slots->table->id
               : (struct object_id){
                     VECTOR_AT(&in->columns[slots->partition_slot], uint32_t, row)};
}

extern const struct node_ops exec__result_ops, exec__filter_ops, exec__project_ops,
    exec__limit_ops, exec__values_ops, exec__set_calls_ops, exec__view_scan_ops,
    exec__transition_scan_ops, exec__with_scan_ops, exec__seq_scan_ops, exec__index_scan_ops,
    exec__nest_loop_ops, exec__hash_join_ops, exec__aggregate_ops, exec__sort_ops,
    exec__distinct_ops, exec__set_operation_ops, exec__lock_rows_ops, exec__insert_ops,
    exec__update_ops, exec__delete_ops, exec__merge_ops, exec__cursor_row_ops,
    exec__tid_scan_ops, exec__window_ops, exec__recursive_ops, exec__working_scan_ops;
extern const struct node_ops exec__gin_search_ops, exec__gin_fetch_ops, exec__append_ops;
extern const struct node_ops exec__instead_ops, exec__id_union_ops, exec__segment_ops,
    exec__incremental_ops, exec__merge_append_ops, exec__foreign_scan_ops;
