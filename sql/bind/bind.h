/* bind.h: names to tables and columns, literals to types, operators to functions.
 *
 * Promises: a tree of tree.h that the planner can run, or PostgreSQL's error with its position:
 *           42P01, 42703, 42702, 42883, 42804, 42803, 42846, 42P18 ...
 * Owns:     the tree lies in cx->arena.
 * Borrows:  names and texts of the statement's tree, which must live as long as the query.
 * Thread:   the session's. Needs a transaction in cx->txn for catalog look-ups.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/parse/ast.h"

struct bind_variables;
struct bound_names;
struct literal_matches;
struct user_function;

/* A second type of $no, beside the one in bind_params.types. */
struct param_note {
    const struct param_note *next;
    unsigned no;
    const struct type *type;
};

/* Types of $1 ..: given ones (TYPE_INVALID: not given) are kept, the others inferred; all are
 * known afterwards, or 42P18. */
struct bind_params {
    unsigned count, capacity;
    const struct type **types;           /* in cx->arena; grows */
    const struct user_function *routine; /* whose parameters these are, by name too; or NULL */
    bool is_closed;                      /* there are no more than `count` */
    bool is_ascii;                       /* texts among them have the collation "C" */
    bool gives_result;   /* the statement gets one column, of the result type of `routine` */
    bool is_only_shown;  /* it will not run, and is bound as it was written: see written.h */
    bool is_definition;  /* its text is stored as it is, so added.h applies to every part */
    bool reads_as_0_6_0; /* for bind_locked_query(); see bind_reading.c */
    bool is_stored;      /* the tree is for stored_make_query(), and keeps all its casts */
    /* NULL, or the constants of this text get expr.is_written: see free_literals.h. */
    struct literal_matches *matches;
    struct bind_variables *variables;   /* their names in PL/pgSQL (variables.h); or NULL */
    const struct trigger_call *trigger; /* whose transition tables it may read; or NULL */
    /* The types that release 0.6.0 inferred, where PostgreSQL infers others. The list lies in
     * cx->arena, and the binder adds to it. */
    const struct param_note *former;
    const struct param_note *domains; /* likewise: see bind_described_param() */
    const struct written_note *notes; /* likewise, if it `is_only_shown` */
    struct bound_names *names;        /* bound_names.h; or NULL */
    /* Set by the binder: a parameter that PostgreSQL takes for a system column; or NULL. */
    const char *hidden_column;
};

/* An expression of an index or a partition key. */
struct bound_key {
    struct expr *computed; /* as its stored text is bound for use */
    struct expr *written;  /* for that text: with casts that only drop a length or precision */
};

/* May a new key cast a constant to a domain, or show a lone cast of a column to its own type?
 * Release 0.6.0 cannot read such keys. */
bool bind_keys_keep_casts(const struct sql_context *cx);

/* Fails if a domain in `type` refuses the value of a parameter. */
MUST_CHECK enum status bind_check_param(struct sql_context *cx, const struct type *type,
                                        struct value value);

/* Returns the type with which $no is described. A parameter that is converted to a domain runs
 * as the base type, and the conversion checks its value. Clients are told the domain. */
const struct type *bind_described_param(const struct bind_params *params, unsigned no);

/* For a statement of a body in SQL. */
struct bind_params bind_params_of_routine(const struct user_function *routine,
                                          struct arena *arena);

/* SELECT, INSERT, UPDATE, DELETE, VALUES. Fails only after those have ended who are changing
 * the definition of a table that it names: the caller looks whether to bind again. */
MUST_CHECK enum status bind_query(struct sql_context *cx, const struct ast_statement *statement,
                                  struct bind_params *params, struct query **query_out);
/* The same; `params` may be NULL. It then locks the relations that it found, and may wait. */
MUST_CHECK enum status bind_locked_query(struct sql_context *cx,
                                         const struct ast_statement *statement,
                                         struct bind_params *params, struct query **query_out);
/* Sends a warning if the statement that was bound with `params` has a `hidden_column`. */
void bind_warn_of_hidden_column(struct sql_context *cx, const struct bind_params *params);
/* The error of an ON CONFLICT whose target fits no index. */
MUST_CHECK enum status conflict_lacks_arbiter(struct diag *diag);
/* Applies rules, checks the current role's privileges and adds its policies, which the planner
 * insists on. A missing privilege is no failure here, because PREPARE succeeds without it:
 * it becomes query->refusal. */
MUST_CHECK enum status query_authorize(struct sql_context *cx, struct query *query);
/* Moves the error of cx->diag into cx->arena if it is 42501; else gives NULL. */
const struct diag *query_take_refusal(struct sql_context *cx);
/* policies_apply(), and 42501 if they do while row_security is off. */
MUST_CHECK enum status row_security_applies(struct sql_context *cx, uint32_t role,
                                            const struct table_def *table, bool *applies_out);
/* For a cursor: rows of tables that are given out as they are carry their row ids, as hidden
 * targets behind all others, so that WHERE CURRENT OF finds them. A scan of partitions or
 * children adds its tableoid behind the row id. */
void bind_as_cursor(struct sql_context *cx, struct query *query);
/* For the query of a CALL: its targets become the oid of the procedure and its inputs. */
void bind_as_call(struct sql_context *cx, struct query *query);
/* The default of the column `default_of`: no columns, no parameters, cast to `type` by
 * assignment. */
MUST_CHECK enum status bind_scalar(struct sql_context *cx, const struct ast_expr *ast,
                                   const struct type *type, const char *default_of,
                                   struct expr **expr_out);
/* An argument of EXECUTE, and its cast to the type of parameter `no`, which counts from 0. */
MUST_CHECK enum status bind_execute_argument(struct sql_context *cx, const struct ast_expr *ast,
                                             struct expr **expr_out);
MUST_CHECK enum status bind_execute_cast(struct sql_context *cx, struct expr *expr, unsigned no,
                                         const struct type *type, struct expr **expr_out);
/* The relations that constants of type regclass name, each once, in the arena; NULL: none. What
 * such a constant names must stay as long as the expression is used. */
const struct object_id *bind_named_relations(struct expr *expr, struct arena *arena,
                                             unsigned *count_out);
/* The condition of a CHECK over one table's columns (range 0). */
MUST_CHECK enum status bind_check(struct sql_context *cx, const struct ast_expr *ast,
                                  const struct table_def *table, struct expr **expr_out);
/* What a generated column is computed by, over the other columns of its row (range 0). */
MUST_CHECK enum status bind_generated(struct sql_context *cx, const struct ast_expr *ast,
                                      const struct table_def *table,
                                      const struct column_def *column, struct expr **expr_out);
/* What a column (its number, and its type to be) gets out of the row that is there: its own
 * value, or what `using_expr` says, cast by assignment. */
MUST_CHECK enum status bind_conversion(struct sql_context *cx,
                                       const struct ast_expr *using_expr,
                                       const struct table_def *table,
                                       const struct column_def *column, struct expr **expr_out);
/* The same for the same row, at any time and whatever a session has set? */
bool expr_is_immutable(const struct expr *expr);
/* What a column that an expression becomes is called; "?column?": nothing suggests a name. */
const char *bind_column_name(const struct ast_expr *ast);
/* Type of a type name with its modifiers; 42704. */
MUST_CHECK enum status bind_type_name(struct sql_context *cx, const struct ast_type_name *name,
                                      const struct type **type_out, int32_t *typmod_out);
/* The same for a variable or a parameter, where a temporary type hides a permanent one. */
MUST_CHECK enum status bind_variable_type_name(struct sql_context *cx,
                                               const struct ast_type_name *name,
                                               const struct type **type_out,
                                               int32_t *typmod_out);
/* The system relation whose name these functions refuse (0A000); or NULL. */
const struct table_def *bind_relation_as_type(const struct sql_context *cx,
                                              const struct ast_type_name *name);
/* Why rows cannot be changed through a view with this query, as words for VIEW_FAULT_FORMAT;
 * NULL: they can. Views below it are not looked at. */
const char *bind_view_fault(const struct query *query, bool needs_column);
#define VIEW_FAULT_FORMAT "Views %s are not automatically updatable."
/* catalog_updatable_fn */
unsigned bind_view_changes(struct sql_context *cx, const struct table_def *view,
                           unsigned attribute_no, bool with_triggers);
/* COPY .. FROM .. WHERE, over a row of the table (range 0). */
MUST_CHECK enum status bind_copy_condition(struct sql_context *cx, const struct ast_expr *ast,
                                           const struct table_def *table,
                                           struct expr **expr_out);
/* The present form of a parameter's type, which ALTER TYPE may have changed. */
MUST_CHECK enum status bind_renew_type(struct sql_context *cx, const struct type **type_io);
/* The DEFAULT of a function's parameter; 42804 if it cannot be assigned to `type`. */
MUST_CHECK enum status bind_parameter_default(struct sql_context *cx,
                                              const struct ast_expr *ast,
                                              const struct type *type, struct expr **expr_out);
/* The oid of the collation that COLLATE gives a column, a key, a domain or a variable of the
 * type; 0 if `name` is empty. 42804 if the type has no collations. */
MUST_CHECK enum status bind_collation_of(struct sql_context *cx, const struct type *type,
                                         const struct ast_relation *name, uint32_t *oid_out);
/* "FOR UPDATE", "FOR SHARE" .. */
const char *bind_lock_name(enum row_lock_mode mode);
/* Of two requests for one row: the stronger mode, and NOWAIT before SKIP LOCKED. */
struct row_lock_request bind_join_locks(struct row_lock_request a, struct row_lock_request b);
/* How the query locks a range, if it locks that range at all. */
struct row_lock_request bind_range_lock(const struct query *query, const struct range *range);
/* The numbers of all ranges, in the order in which FOR UPDATE takes them. */
const unsigned *bind_lock_order(struct arena *arena, const struct query *query);
