/* bind_internal.h: insides of the binder.
 *
 * Picture:  each query being bound has a scope; scopes point outwards:
 *
 *             scope (level 0) -> parent (level 1) -> parent (level 2) ...
 *               names: what FROM made visible so far, ctes: WITH entries, innermost first
 *
 * Invariants: expressions in `names` are at level 0 of their scope and are copied when used; a
 *             type TYPE_UNKNOWN is only carried by constants and by parameters.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/thread.h"
#include "base/wait.h"
#include "sql/bind/bind.h"
#include "sql/bind/tree_walk.h"
#include "sql/func/user_function.h"
#include "sql/parse/parse.h"

/* Sub-queries bound for one statement; and how often one expression may be repeated by BETWEEN
 * and CASE inside each other. */
#define BIND_QUERIES_MAX 20000
#define EXPR_STEPS 64 /* of waiter_work(), for one expression */
#define BIND_COPIES_MAX 4096

enum clause {
    CLAUSE_TARGETS,
    CLAUSE_WHERE,
    CLAUSE_ON,
    CLAUSE_FROM,
    CLAUSE_GROUP_BY,
    CLAUSE_HAVING,
    CLAUSE_ORDER_BY,
    CLAUSE_LIMIT,
    CLAUSE_OFFSET,
    CLAUSE_VALUES,
    CLAUSE_SET,
    CLAUSE_RETURNING,
    CLAUSE_DEFAULT,
    CLAUSE_TABLE_EXPR,
    CLAUSE_INDEX_WHERE,
    CLAUSE_CHECK,
    CLAUSE_GENERATED,   /* GENERATED ALWAYS AS (..) */
    CLAUSE_TRANSFORM,   /* ALTER COLUMN TYPE .. USING */
    CLAUSE_AGGREGATE,   /* inside an aggregate's arguments */
    CLAUSE_WINDOW,      /* PARTITION BY and ORDER BY of a window */
    CLAUSE_WINDOW_CALL, /* arguments of a call with OVER */
    CLAUSE_FRAME,       /* ROWS 1 PRECEDING */
    CLAUSE_FILTER,
    CLAUSE_COPY_WHERE,
    CLAUSE_MERGE_WHEN,
    CLAUSE_PARTITION_KEY,
    CLAUSE_PARTITION_BOUND,
    CLAUSE_CALL,
    CLAUSE_EXECUTE,
    CLAUSE_COUNT
};

struct visible_column {
    const char *name;
    struct expr *expr; /* at level 0; copied when used */
    bool *is_read;     /* set when a column of a changed view is used; else NULL */
    /* SEARCH or CYCLE adds it, and this is the recursive term. A star leaves it out. Another
     * column of its name hides it, because release 0.6.0 accepts such a query. */
    bool is_of_search;
};

struct visible_table {
    const char *alias;
    const char *schema; /* of a table without an alias; else NULL */
    unsigned column_count;
    const struct visible_column *columns;
    bool is_range; /* else a join with an alias */
    unsigned range_no;
};

/* What FROM makes visible. `columns` is what an unqualified name and `*` see: a column merged
 * by USING is there once. */
struct name_space {
    unsigned table_count, column_count;
    struct visible_table *tables;
    struct visible_column *columns;
};

struct scope;

/* What a WITH query does beside reading counts for a statement only if the query is used. */
struct with_entry {
    struct with_query *with;
    const struct ast_cte *cte;
    const struct recursion_fault *refused; /* 42P19: the name must not stand here */
    bool is_complete;                      /* its query is bound */
    bool is_recursion;                     /* what names it is inside of it */
    bool is_later;                         /* in its WITH list, and not bound yet */
    bool hides_tables;  /* of its name, though it comes later: WITH RECURSIVE */
    struct scope *home; /* of a later one: whose list has it */
    struct with_entry
        *bound;         /* of a later one: what stands for it once its binding has begun */
    unsigned use_count; /* of a recursion */
    unsigned effect_count;
    const char *effect;
    struct with_entry *outer;
};

/* A WITH query that may name itself, while it is bound. */
struct recursion {
    const struct ast_cte *cte;
    struct with_entry entry;
};

/* What PostgreSQL advises where a set-returning function cannot stand. */
#define SET_FUNCTION_HINT                                                                      \
    "You might be able to move the set-returning function into a LATERAL FROM item."

struct scope {
    struct scope *parent;
    struct query *query;
    const struct name_space *names; /* NULL: nothing */
    struct with_entry *with;
    enum clause clause;
    const struct ast_select *select; /* whose WINDOW clause names windows; NULL: none */
    bool is_over_row;         /* of a constraint or its like: the row may not be stored */
    unsigned set_call_count;  /* of functions that give rows, met so far */
    int set_call_position;    /* of the last one */
    uint64_t optional_ranges; /* that the outer joins bound so far may leave out */
};

struct param_use { /* a $n whose type was not known when it was met */
    struct expr *expr;
    struct param_use *next;
    bool may_be_text; /* if nothing else gives it a type */
};

struct bound_table {
    struct bound_table *next;
    struct object_id id;
};

/* Views whose queries are being bound, the innermost first. */
struct open_view {
    const struct open_view *outer;
    struct object_id id;
};

enum reading { READING_NOT_CHOSEN, READING_AS_POSTGRES, READING_AS_0_6_0 };

struct binder {
    struct sql_context *cx;
    struct arena *arena;
    struct bind_params *params; /* NULL: none allowed */
    struct param_use *open_params;
    bool has_guessed_param;      /* bind_any_params.c */
    struct bound_table *tables;  /* those of users that were found by name */
    struct recursion *recursion; /* for the next query that is bound, a UNION */
    unsigned query_count, copies;
    unsigned depth;                      /* of the expression that is being bound */
    uint64_t repeated_nodes;             /* see bind__repeat() */
    unsigned effect_count;               /* changes, locks, functions with effects */
    const char *effect;                  /* the first: "nextval()", "SELECT FOR UPDATE" */
    bool no_positions;                   /* the text is not the client's: a column's default */
    const struct table_def *stored_over; /* $n is this table's column n: stored.h */
    bool shows_stored; /* it binds a stored expression, with or without a table, to show it */
    bool stored_query; /* of a view: names are numbers, as query_show() writes */
    const struct open_view *views;
    bool allows_view_cycles;              /* the query will not run */
    uint32_t view_owner;                  /* for struct query */
    const struct user_function *function; /* whose body this is; else NULL */
    enum reading reading;                 /* see bind_reading.c */
    const struct lacking_column *lacking; /* see bind__stand_in() */
    bool has_second_reading;              /* inside of bind__either_reading() */
    bool seeks_0_6_0_index;               /* see infer_any_arbiters() */
    bool is_rule_action;                  /* any of its expressions may read OLD and NEW */
    bool keeps_bare_casts;                /* in every clause: see bind__bare_cast() */
    bool is_default;                      /* of a column: a wrong type has another message */
};

/* 42883, with the names and types of the arguments. */
MUST_CHECK enum status bind__no_such_function(struct binder *b, struct scope *scope,
                                              const struct ast_expr *ast);
/* 42601 if a name is repeated, or a positional argument follows a named one. */
MUST_CHECK enum status bind__check_arg_names(struct binder *b, const struct ast_expr_list *args,
                                             bool *named_out);

/* ---- bind_any_params.c ---- */
/* Returns what stands for an argument of the type "any" in this binding. */
struct expr *bind__any_argument(struct binder *b, struct expr *arg);

/* ---- bind.c ---- */
MUST_CHECK enum status bind__statement(struct binder *b, struct scope *parent,
                                       const struct ast_statement *statement,
                                       struct query **query_out);
/* Locks the relations that it has found by name, and may wait. */
MUST_CHECK enum status bind__lock_tables(const struct binder *b);

/* ---- bind_sample.c ---- */
MUST_CHECK enum status bind__sample(struct binder *b, struct scope *scope,
                                    const struct ast_from *ast, unsigned range_no);

/* ---- bind_clause_order.c ---- */
typedef enum status bind_clauses_fn(struct binder *b, struct scope *scope, const void *ast);
/* Binds both groups of clauses. Release 0.6.0 took a parameter's type from `bind_first`, and
 * PostgreSQL takes it from `bind_others`. */
MUST_CHECK enum status bind__clauses(struct binder *b, struct scope *scope, const void *ast,
                                     bind_clauses_fn *bind_first, bind_clauses_fn *bind_others);

/* ---- bind_frozen_ids.c ---- */
/* A copy of pg_class or pg_database with columns of type xid, or `table` itself. */
const struct table_def *bind__with_frozen_xids(struct binder *b, const struct table_def *table);

/* ---- bind_reading.c ---- */
typedef enum status bind_attempt_fn(struct binder *b, const void *arg,
                                    struct query **query_out);
/* If both attempts fail, the error is that of the first. */
MUST_CHECK enum status bind__either_reading(struct binder *b, bind_attempt_fn *attempt,
                                            const void *arg, struct query **query_out);
/* Is it a parameter whose type is still to be inferred? */
bool bind__is_open_param(const struct binder *b, const struct expr *expr);
/* The parameter has got another type than `former`, which release 0.6.0 gave it. */
void bind__note_former_type(struct binder *b, unsigned param_no, const struct type *former);
/* For a system column that is not built, as cx->diag says, and has the name of a parameter.
 * Returns an expression of its type, which only serves to learn whether PostgreSQL would accept
 * the statement. It never leaves bind__either_reading(). */
struct expr *bind__stand_in(struct binder *b, const struct query *query, unsigned range_no,
                            const char *name);

/* ---- bind_variable.c ---- */
struct row_shape;
/* The parameter that $0 is in a polymorphic function in PL/pgSQL; 0: there is none. */
unsigned bind__result_variable(const struct binder *b);
/* For a CALL in PL/pgSQL: the variables or fields that are the arguments of its outputs. */
MUST_CHECK enum status bind__call_targets(struct binder *b, const struct ast_expr *ast,
                                          const struct expr *call,
                                          struct variable_field **list_out);
/* WHERE CURRENT OF `name`, which may be a variable or a parameter; NULL: there is none. */
MUST_CHECK enum status bind__current_of(struct binder *b, struct scope *scope,
                                        const char *name);
/* An AST_COLUMN, with or without a star. */
MUST_CHECK enum status bind__column_or_variable(struct binder *b, struct scope *scope,
                                                const struct ast_expr *ast,
                                                struct expr **expr_out);
/* `variable.*` or `parameter.*` as an AST_FIELD; anything else as it is. */
const struct ast_expr *bind__star_of_variable(struct binder *b, struct scope *scope,
                                              const struct ast_expr *ast);
/* NULL unless `expr` is a record variable that has a value. */
const struct row_shape *bind__shape_of_variable(const struct binder *b,
                                                const struct expr *expr);
/* The whole variable after `ast->place := ast->expr`. */
MUST_CHECK enum status bind__set_variable_part(struct binder *b, struct scope *scope,
                                               const struct ast_target *ast,
                                               struct expr **expr_out);
bool bind__names_a_table(const struct scope *scope, const char *name);

/* ---- bind_user_call.c: functions of users ---- */
/* The last statement of a body in SQL is bound inside this SELECT, which asks for one row
 * unless the function returns a set. */
MUST_CHECK enum status bind__result_frame(struct binder *b,
                                          const struct ast_statement **statement_io);
/* Gives the query one column of the result's type; 42P13 if it gives something else. */
MUST_CHECK enum status bind__cast_result(struct binder *b, struct query *query);
/* Those that the name of a call may mean. */
MUST_CHECK enum status bind__user_functions(struct binder *b, const struct ast_expr *ast,
                                            struct user_function **list_out);
/* Binds the arguments into `args` and chooses. *expr_out NULL: a built-in function is meant. */
MUST_CHECK enum status bind__user_call(struct binder *b, struct scope *scope,
                                       const struct ast_expr *ast,
                                       const struct user_function *list, struct expr **args,
                                       struct expr **expr_out);
/* Tells the call of a user's function that returns `record` its column definition list. */
void bind__expect_columns(struct binder *b, struct expr *call, const struct type *row);
/* The array of the values that a polymorphic VARIADIC parameter collects. */
MUST_CHECK enum status bind__collected_type(struct binder *b, const struct type *declared,
                                            struct expr *const *args, unsigned count,
                                            const struct type **type_out);
/* The operator of a user that `ast` names for two operands, unless it is bound as a built-in
 * one. NULL: none. */
MUST_CHECK enum status bind__find_user_operator(struct binder *b, const struct scope *scope,
                                                const struct ast_expr *ast,
                                                struct expr *const *args,
                                                const struct user_function **operator_out);
/* bind_user_operator.c */
/* The call of the function of an operator or a cast, with as many of `given` as it takes. */
MUST_CHECK enum status bind__call_for(struct binder *b, const struct user_function *made,
                                      struct expr *const *given, struct expr **expr_out);
MUST_CHECK enum status bind__apply_user_operator(struct binder *b,
                                                 const struct user_function *own, int position,
                                                 struct expr *const *args,
                                                 struct expr **expr_out);
/* left op ANY (array), or ALL. */
MUST_CHECK enum status bind__quantify_user_operator(struct binder *b,
                                                    const struct user_function *own,
                                                    const struct ast_expr *ast,
                                                    struct expr *left, struct expr *array,
                                                    struct expr **expr_out);
/* An operator that a form such as BETWEEN or CASE finds by its name. */
struct comparison {
    const struct scope *scope; /* may be NULL */
    const char *schema, *name;
    int position;
    const char *form; /* that needs a boolean, for the message; NULL: any result will do */
};
/* *operator_out NULL: the operator is built in, or is bound as a built-in one. */
MUST_CHECK enum status bind__comparing_operator(struct binder *b, const struct comparison *how,
                                                struct expr *left, struct expr *right,
                                                const struct user_function **operator_out);
/* By any operator, also that of a user. */
MUST_CHECK enum status bind__compare(struct binder *b, const struct comparison *how,
                                     struct expr *left, struct expr *right,
                                     struct expr **expr_out);
/* `kind` is EXPR_DISTINCT or EXPR_NULLIF. *expr_out NULL: "=" is not that of a user. */
MUST_CHECK enum status bind__equate_by_user(struct binder *b, const struct comparison *how,
                                            enum expr_kind kind, struct expr *left,
                                            struct expr *right, struct expr **expr_out);
/* Both rows, column by column. */
struct row_pair {
    unsigned count;
    struct expr **left, **right;
};
/* Compares rows by an operator that belongs to no B-tree family, so they must have one field.
 * With the name of an order or an equality, *expr_out is NULL unless a user's is meant. */
MUST_CHECK enum status bind__compare_without_family(struct binder *b,
                                                    const struct comparison *how,
                                                    const struct row_pair *rows,
                                                    bool has_family_name,
                                                    struct expr **expr_out);
/* The right operand of CASE, NULLIF or IS DISTINCT FROM. If it has the mark that
 * show__compared_with() writes, how_io->schema leads to the operator that the mark names. */
const struct ast_expr *bind__compared_with(const struct binder *b,
                                           const struct ast_expr *operand,
                                           struct comparison *how_io);
/* bind_user_cast.c */
/* The cast that takes the place of `built_in`, whatever its context; NULL: none does. */
MUST_CHECK enum status bind__find_user_cast(struct binder *b, const struct type *from,
                                            const struct type *to, struct cast built_in,
                                            const struct user_function **cast_out);
MUST_CHECK enum status bind__apply_user_cast(struct binder *b, const struct user_function *cast,
                                             struct expr *operand, int32_t typmod,
                                             bool is_explicit, struct expr **expr_out);
/* The same from the arguments that a stored text has. */
MUST_CHECK enum status bind__stored_user_cast(struct binder *b,
                                              const struct user_function *cast,
                                              struct expr *const *args, unsigned count,
                                              struct expr **expr_out);
/* Is it a user's cast whose function takes the type modifier? `cast_explicit` is then set. */
bool expr_is_cast_with_typmod(const struct expr *expr);
/* `||` and quote_literal() of any type cast it to text, and so use such a cast of a user. */
MUST_CHECK enum status bind__cast_to_own_text(struct binder *b, const struct func *func,
                                              struct expr **args, unsigned count);
/* func_resolve_among() and type_common() with the casts of users. */
MUST_CHECK enum status bind__choose(struct binder *b, struct func_choices choices,
                                    struct expr *const *args, unsigned count,
                                    struct func_match *match_out, struct diag *diag);
MUST_CHECK enum status bind__common_type(struct binder *b, const struct type *const *types,
                                         unsigned count, const char *what,
                                         const struct type **type_out);
/* The same for an operator, whose operands are bound already. */
MUST_CHECK enum status bind__user_operator(struct binder *b, struct scope *scope,
                                           const struct ast_expr *ast, struct expr **args,
                                           struct expr **expr_out);
/* For comparisons that rely on what the operator means. match_out->func
 * is the operator of an extension, or NULL if a built-in one is meant. 0A000 for a user's. */
MUST_CHECK enum status bind__member_operator(struct binder *b, const char *schema,
                                             const char *name, struct expr *const *args,
                                             int position, struct func_match *match_out);
/* The call that follows the word CALL. */
MUST_CHECK enum status bind__procedure_call(struct binder *b, struct scope *scope,
                                            const struct ast_expr *ast, struct expr **expr_out);
/* The $n that "a" or "f.a" means in the body of f; NULL: none. */
const struct ast_expr *bind__named_parameter(struct binder *b, const struct ast_expr *column);

/* ---- bind_user_aggregate.c ---- */
/* Notes if release 0.6.0 may have chosen another of these routines (bind_reading.c). */
void bind__note_namesakes(struct binder *b, const struct user_function *list);
/* An aggregate that the call may mean, or NULL. `list`: from bind__user_functions(). */
const struct user_function *bind__user_aggregate(const struct binder *b,
                                                 const struct user_function *list,
                                                 const struct ast_expr *ast);
/* May the call mean a function as well? `aggregate` NULL: a built-in one. */
bool bind__has_rival(const struct binder *b, const struct user_function *list,
                     const struct user_function *aggregate, const struct ast_expr *ast);
/* bind__resolve_call() where the call may mean an aggregate of a user. */
MUST_CHECK enum status bind__resolve_aggregate(struct binder *b, const struct ast_expr *ast,
                                               struct expr **args, unsigned count,
                                               struct func_match *match_out);

/* ---- bind_type.c: types and conversions ---- */
MUST_CHECK enum status bind__fail_at(struct binder *b, int position, enum status status);
const char *bind__type_text(struct binder *b, const struct type *type);
struct expr *bind__new(struct binder *b, enum expr_kind kind, const struct type *type,
                       int position);
/* The leftmost of an operator's place and its arguments': where PostgreSQL points. */
int bind__leftmost(int position, unsigned count, struct expr *const *args);
struct expr *bind__null(struct binder *b, const struct type *type);
struct expr *bind__bool(struct binder *b, bool value);
struct expr *bind__int(struct binder *b, unsigned value);
/* A call of func_behind_syntax(name). The list of arguments, one at least, is copied. */
struct expr *bind__syntax_call(struct binder *b, const char *name, const struct type *result,
                               unsigned count, struct expr *const *args);
/* To `type`, if `context` allows; NULL in *expr_out when there is no such conversion. */
MUST_CHECK enum status bind__try_coerce(struct binder *b, struct expr *expr,
                                        const struct type *type, int32_t typmod,
                                        enum cast_context context, struct expr **expr_out);
/* As above, with 42846 at `position`. */
MUST_CHECK enum status bind__coerce(struct binder *b, struct expr *expr,
                                    const struct type *type, int32_t typmod,
                                    enum cast_context context, int position,
                                    struct expr **expr_out);
/* "argument of WHERE must be type boolean, not type integer". */
MUST_CHECK enum status bind__require(struct binder *b, struct expr *expr,
                                     const struct type *type, const char *what,
                                     struct expr **expr_out);
/* An unknown literal that nobody gave a type is text. */
MUST_CHECK enum status bind__resolve_unknown(struct binder *b, struct expr **expr);
/* Casts all to their common type. */
MUST_CHECK enum status bind__common(struct binder *b, unsigned count, struct expr **exprs,
                                    const char *what, int position,
                                    const struct type **type_out);
/* The typmod that all have, else -1. */
int32_t bind__common_typmod(unsigned count, struct expr *const *exprs);
struct expr *bind__forget_typmod(struct binder *b, struct expr *expr);
/* Ends a written cast to a type without a length or precision; `expr` has that type. */
struct expr *bind__bare_cast(struct binder *b, const struct scope *scope, struct expr *expr);
/* Value for a column, 42804 with the column's name. */
MUST_CHECK enum status bind__assign(struct binder *b, struct expr *expr,
                                    const struct column_def *column, struct expr **expr_out);
MUST_CHECK enum status bind__type_name(struct binder *b, const struct ast_type_name *name,
                                       const struct type **type_out, int32_t *typmod_out);
/* A cast that is known to be right. */
struct expr *bind__convert(struct binder *b, struct expr *arg, const struct type *type,
                           int32_t typmod, struct cast cast, bool is_explicit);
/* The resolver sees no domains. A polymorphic result gets that of its arguments, which then
 * need no cast. Definitions of release 0.6.0 have that cast in their text, and so keep their
 * types. */
void bind__keep_domains(struct binder *b, struct expr *const *args,
                        const struct type *const *types, unsigned count,
                        struct func_match *match);
/* The parameter is about to get the base type of `type`: see bind_described_param(). */
void bind__note_domain(struct binder *b, unsigned param_no, const struct type *type);
/* Returns the type of COALESCE(a, '{}') and its like. That is the array of a domain which `a`
 * has, unless the domain may refuse a literal. Then it is `plain`, as in release 0.6.0. */
const struct type *bind__keep_common_domain(struct binder *b, struct expr *const *exprs,
                                            unsigned count, const struct type *plain);
/* `expr` passes on a value of the type `given`, as NULLIF does. If that is an array of a
 * domain, returns `expr` with that type. */
struct expr *bind__restore_array_of_domain(struct binder *b, struct expr *expr,
                                           const struct type *given);
/* A parameter that is described with a domain gets that type for its further uses. */
void bind__reuse_param(struct binder *b, unsigned param_no);
/* Gives `type` to a value that was read without regard to domains, and checks all of them. */
MUST_CHECK enum status bind__check_read(struct binder *b, const struct type *type,
                                        struct expr **expr_io);
/* Is it certain that an explicit cast of the constant to `type` fails? */
bool bind__refuses_constant(const struct binder *b, const struct expr *constant,
                            const struct type *type);
/* Is it certain that the cast of a constant succeeds, now and with the same domains later? */
bool bind__cast_succeeds(const struct sql_context *cx, const struct expr *cast);
/* bind_domain.c: as bind__try_coerce(), to a domain or an array of one. */
MUST_CHECK enum status bind__to_domain(struct binder *b, struct expr *expr,
                                       const struct type *type, enum cast_context context,
                                       struct expr **expr_out);
/* A composite value, or an array of them, came from outside: adds the checks of the domains
 * among its fields. Other values stay as they are. */
MUST_CHECK enum status bind__check_fields(struct binder *b, struct expr **expr_io);
/* The same for a call that fills rows like `row`, whose type may be a domain itself. */
MUST_CHECK enum status bind__check_filled_row(struct binder *b, struct expr *row,
                                              struct expr **call_io);
bool bind__is_stored_text(const struct binder *b); /* of an expression or a query */
/* Types of users in stored texts, and their values: EXPR_TEXT_STORED (show.h). */
bool bind__is_stored_type(const struct binder *b, const struct ast_type_name *name);
MUST_CHECK enum status bind__stored_value(struct binder *b, const struct ast_expr *ast,
                                          const struct type *type, struct expr **expr_out);

/* ---- bind_scope.c: names ---- */
MUST_CHECK enum status bind__column(struct binder *b, struct scope *scope,
                                    const struct ast_expr *ast, struct expr **expr_out);
/* The table that `t` or `t.*` names. */
MUST_CHECK enum status bind__named_table(struct binder *b, struct scope *scope,
                                         const struct ast_expr *ast,
                                         const struct visible_table **table_out,
                                         unsigned *level_out);
/* Tables that `*` (no names) or `t.*` stands for. */
MUST_CHECK enum status bind__star(struct binder *b, struct scope *scope,
                                  const struct ast_expr *ast,
                                  const struct visible_column **columns_out,
                                  unsigned *count_out, unsigned *level_out);
const struct query *bind__query_at(const struct scope *scope, unsigned level);
/* With levels of level-0 columns raised. */
struct expr *bind__copy(struct binder *b, const struct expr *expr, unsigned level);
const struct visible_column *bind__find_visible(const struct name_space *names,
                                                const char *name, unsigned *count_out);
struct name_space *bind__join_names(struct binder *b, const struct name_space *left,
                                    const struct name_space *right);

/* ---- bind_expr.c, bind_func.c, bind_subquery.c ---- */
/* An expression, or a condition, over a row of the table (range 0). */
MUST_CHECK enum status bind__over_row(struct sql_context *cx, const struct ast_expr *ast,
                                      const struct table_def *table, enum clause clause,
                                      struct bound_key *key_out);
MUST_CHECK enum status bind__copied_expr(struct binder *b, struct scope *scope,
                                         const struct ast_expr *ast, struct expr **expr_out);
MUST_CHECK enum status bind__expr(struct binder *b, struct scope *scope,
                                  const struct ast_expr *ast, struct expr **expr_out);
/* And to boolean: `what` is "WHERE", "AND", ... */
MUST_CHECK enum status bind__condition(struct binder *b, struct scope *scope,
                                       const struct ast_expr *ast, const char *what,
                                       struct expr **expr_out);
/* AND, NOT, IS NULL and their like; `second` NULL: it has one operand. */
/* Checks depth, cancel and memory; `steps` as for waiter_work(). */
MUST_CHECK enum status bind__proceed(struct binder *b, uint64_t steps);
/* `expr` is going to stand in more places of the tree; 54001 if that makes it too large. */
MUST_CHECK enum status bind__repeat(struct binder *b, const struct expr *expr,
                                    unsigned more_times);
/* The same for a window, which shares keys with its base window and with its frame. */
MUST_CHECK enum status bind__repeat_window(struct binder *b, const struct window *window);
struct expr *bind__logic(struct binder *b, enum expr_kind kind, struct expr *first,
                         struct expr *second);
MUST_CHECK enum status bind__in_values(struct binder *b, struct scope *scope,
                                       const struct ast_expr *ast, struct expr **expr_out);
/* Fails unless the operator of ANY or ALL gives a boolean, and `without_array` is NULL. */
MUST_CHECK enum status bind__check_quantified(struct binder *b, const struct ast_expr *ast,
                                              const struct type *result,
                                              const struct type *without_array);
/* An operator over bound operands; `left` NULL: prefix. */
MUST_CHECK enum status bind__operator(struct binder *b, const char *schema, const char *name,
                                      struct expr *left, struct expr *right, int position,
                                      struct expr **expr_out);
/* The first operand of CASE, NULLIF or IS DISTINCT FROM, without the mark of show__compared().
 * *schema_out is that of their "="; NULL: the search path leads to it. */
const struct ast_expr *bind__compared(const struct ast_expr *operand, const char **schema_out);
/* The function of operator `name` over two types; both casted to its arguments. */
MUST_CHECK enum status bind__operator_of(struct binder *b, const char *schema, const char *name,
                                         struct expr **left, struct expr **right, int position,
                                         const struct func **func_out);
/* A statement that calls a function with effects, such as nextval(), does not only read. */
void bind__note_call(struct binder *b, const struct func *func);
/* The same for all calls in a stored expression, which another binder has bound. */
void bind__note_effects(struct binder *b, const struct expr *stored);
MUST_CHECK enum status bind__function(struct binder *b, struct scope *scope,
                                      const struct ast_expr *ast, struct expr **expr_out);
/* Finds what a call of `ast` with these arguments means, and casts them; where there is no
 * function but a cast of the name, *cast_out is that. */
MUST_CHECK enum status bind__resolve_call(struct binder *b, const struct ast_expr *ast,
                                          struct expr **args, unsigned count,
                                          struct func_match *match_out, struct expr **cast_out);
/* A call by a type's name that no function fits exactly is a cast, if that needs no function
 * and the argument is no constant that the type refuses. Otherwise *cast_out is NULL. */
MUST_CHECK enum status bind__cast_before_call(struct binder *b, const struct ast_expr *ast,
                                              struct expr *arg, struct expr **cast_out);
/* The same for a call that no function takes, whatever the argument's value is. */
MUST_CHECK enum status bind__cast_for_call(struct binder *b, const struct ast_expr *ast,
                                           struct expr *arg, struct expr **cast_out);
MUST_CHECK enum status bind__args(struct binder *b, struct scope *scope,
                                  const struct ast_expr *ast, struct expr **args);
/* bind_constructor.c: the type that the call is named after, and the call. NULL: there is none
 * that fits. */
MUST_CHECK enum status bind__constructed_type(struct binder *b, const struct ast_expr *ast,
                                              const struct type **type_out);
MUST_CHECK enum status bind__constructor(struct binder *b, const struct ast_expr *ast,
                                         struct expr *const *args, unsigned count,
                                         struct expr **expr_out);
/* bind_args.c: the call with its arguments in order, and those that were left out. */
MUST_CHECK enum status bind__order_args(struct binder *b, struct scope *scope,
                                        const struct ast_expr *ast,
                                        const struct ast_expr **out);
/* The same for the arguments that bind__user_call() has bound for a built-in function. */
MUST_CHECK enum status bind__order_bound_args(struct binder *b, struct scope *scope,
                                              const struct ast_expr **ast_io,
                                              struct expr ***args_io);
/* Would a built-in function take the call by its names or defaults? */
bool bind__rearranges_args(struct binder *b, const struct ast_expr *ast);
struct written_args bind__written_args(struct binder *b, const struct ast_expr *ast);
/* Adds the built-in functions of that name to `rest`, where the search path has them. */
const struct user_function *bind__described_builtins(struct binder *b, const char *name,
                                                     const struct user_function *rest);
/* f(a, VARIADIC array). *expr_out NULL: no variadic function fits, so it is a plain call. */
MUST_CHECK enum status bind__variadic_call(struct binder *b, const struct ast_expr *ast,
                                           struct expr **args, struct expr **expr_out);
/* bind_aggregate.c: `ast` calls by a name that aggregates have. */
MUST_CHECK enum status bind__aggregate(struct binder *b, struct scope *scope,
                                       const struct ast_expr *ast, struct expr **expr_out);
/* Gives an aggregate or GROUPING() to the innermost query whose columns it reads. If that is an
 * outer one, *call_io becomes a column of its RANGE_AGGREGATES. */
MUST_CHECK enum status bind__place_aggregate(struct binder *b, struct scope *scope,
                                             const struct ast_expr *ast, struct expr **call_io);
/* May aggregates stand in this clause? */
bool bind__may_aggregate(enum clause clause);
/* bind_window.c: a call with OVER. */
MUST_CHECK enum status bind__window_call(struct binder *b, struct scope *scope,
                                         const struct ast_expr *ast, struct expr **expr_out);
/* Those of the WINDOW clause are right, also when no call names them. */
MUST_CHECK enum status bind__named_windows(struct binder *b, struct scope *scope);
/* A key with a set-returning call becomes a hidden target, because targets decide the number of
 * rows. So does a volatile one, which is computed once. As in PostgreSQL, that also holds for a
 * window that no call uses. */
void bind__window_set_keys(struct binder *b, struct query *query);
/* 42803 where no aggregate may stand. */
MUST_CHECK enum status bind__check_aggregate_place(struct binder *b, const struct scope *scope,
                                                   const struct ast_expr *ast);
MUST_CHECK enum status bind__value_function(struct binder *b, const struct ast_expr *ast,
                                            struct expr **expr_out);
/* Once all keys have found their targets, equal sub-queries with effects run each by itself. */
void bind__keep_subqueries_apart(struct binder *b, const struct query *query);
MUST_CHECK enum status bind__sublink(struct binder *b, struct scope *scope,
                                     const struct ast_expr *ast, struct expr **expr_out);
/* (a, b) < (SELECT ..): `ast` is the operator. */
MUST_CHECK enum status bind__row_with_query(struct binder *b, struct scope *scope,
                                            const struct ast_expr *ast, struct expr **expr_out);
/* One column of SET (a, b) = (SELECT ..). */
MUST_CHECK enum status bind__assigned_column(struct binder *b, struct scope *scope,
                                             const struct ast_target *ast,
                                             struct expr **expr_out);
/* left op ANY (array), or ALL, as `ast` says. */
MUST_CHECK enum status bind__any_of_array(struct binder *b, const struct scope *scope,
                                          const struct ast_expr *ast, struct expr *left,
                                          struct expr *array, struct expr **expr_out);
/* show_query.c: equal sub-queries of one scope have equal texts. NULL: it cannot be shown. */
MUST_CHECK enum status bind__subquery_text(struct binder *b, const struct scope *scope,
                                           const struct query *query, const char **text_out);
/* SELECT * FROM (query); the columns of its range are named "*1", "*2" .. */
struct query *bind__select_from(struct binder *b, struct query *query);
/* Binds an expression that the binder has written over those columns. */
MUST_CHECK enum status bind__text_over(struct binder *b, struct query *query, const char *text,
                                       struct expr **expr_out);
/* In WHERE, unknown is false: (a, b) IN (SELECT ..) becomes an EXISTS, which can be a join. */
void bind__simplify_row_tests(struct expr *where);
MUST_CHECK enum status bind__array(struct binder *b, struct scope *scope,
                                   const struct ast_expr *ast, const struct type *element,
                                   int32_t typmod, struct expr **expr_out);
/* ARRAY[..]::type, where the type is an array, oidvector or int2vector. */
MUST_CHECK enum status bind__array_as(struct binder *b, struct scope *scope,
                                      const struct ast_expr *ast, const struct type *type,
                                      int32_t typmod, struct expr **expr_out);
const char *bind__column_name(const struct ast_expr *ast); /* "?column?" if nothing better */
const char *bind__clause_name(enum clause clause);

/* ---- bind_set.c: functions that give rows ---- */
MUST_CHECK enum status bind__set_call(struct binder *b, struct scope *scope,
                                      const struct ast_expr *ast,
                                      const struct func_match *match, struct expr **args,
                                      struct expr **expr_out);
/* As an item of FROM. */
MUST_CHECK enum status bind__from_function(struct binder *b, struct scope *scope,
                                           const struct ast_from *ast, unsigned *range_no_out);
/* 0A000 if one was called since `before` were. */
MUST_CHECK enum status bind__refuse_set_calls(struct binder *b, const struct scope *scope,
                                              unsigned before, const char *what);

/* ---- bind_part.c: a[1] ---- */
MUST_CHECK enum status bind__part(struct binder *b, struct scope *scope,
                                  const struct ast_expr *ast, struct expr **expr_out);
/* The part of `whole` that the subscripts of `ast` name; with a `value`, `whole` with that part
 * replaced. */
MUST_CHECK enum status bind__subscripts(struct binder *b, struct scope *scope,
                                        const struct ast_expr *ast, struct expr *whole,
                                        struct expr *value, struct expr **expr_out);
MUST_CHECK enum status bind__check_subscripts(struct binder *b, const struct type *type,
                                              const struct ast_expr *ast);

/* ---- bind_place.c: parts of columns as targets ---- */

/* INSERT INTO t (a[1], c.f): lets the query insert into a table with a column for each part. */
MUST_CHECK enum status bind__split_insert(struct binder *b, const struct ast_insert *ast,
                                          struct query *insert);
/* When the source is bound: puts the parts together to columns of the real table. */
MUST_CHECK enum status bind__join_insert(struct binder *b, struct scope *scope,
                                         const struct ast_insert *ast);
/* SET a[1] = ..: what the column becomes; `whole` is what it is. */
MUST_CHECK enum status bind__set_part(struct binder *b, struct scope *scope,
                                      const struct ast_target *ast,
                                      const struct column_def *column, struct expr *whole,
                                      struct expr **expr_out);

/* ---- bind_row.c: rows as values ---- */
/* Of named fields; `or_null`: if all of them are NULL, so is the row. */
MUST_CHECK enum status bind__make_row(struct binder *b, bool or_null, const char *const *names,
                                      unsigned count, struct expr **fields, int position,
                                      struct expr **expr_out);
/* Field `no`, from 0, of a composite value. */
struct expr *bind__composite_field(struct binder *b, struct expr *row, unsigned no);
/* Orders two rows by a pair of fields of which one is volatile. If they are equal,
 * *expr_io decides. */
MUST_CHECK enum status bind__order_once(struct binder *b, const char *schema, struct expr *left,
                                        struct expr *right, bool is_less, int position,
                                        struct expr **expr_io);
/* As bind__try_coerce(), of ROW(..) or a whole row to a composite type. */
MUST_CHECK enum status bind__row_to_composite(struct binder *b, const struct expr *row,
                                              const struct type *type,
                                              enum cast_context context,
                                              struct expr **expr_out);
/* A row as show_row.c writes it into a stored text. */
MUST_CHECK enum status bind__stored_row(struct binder *b, struct scope *scope,
                                        const struct ast_expr *ast, struct expr **expr_out);
/* (row).name */
MUST_CHECK enum status bind__field(struct binder *b, struct scope *scope,
                                   const struct ast_expr *ast, struct expr **expr_out);
/* (row).*: each field, under its name. */
struct row_fields {
    unsigned count;
    const char **names;
    struct expr **exprs;
};
MUST_CHECK enum status bind__fields(struct binder *b, struct scope *scope,
                                    const struct ast_expr *ast, struct row_fields *fields_out);
MUST_CHECK enum status bind__row(struct binder *b, struct scope *scope,
                                 const struct ast_expr *ast, struct expr **expr_out);
/* `ast` names a table, with or without `*`. */
MUST_CHECK enum status bind__whole_row(struct binder *b, struct scope *scope,
                                       const struct ast_expr *ast, struct expr **expr_out);
/* The row of a temporary or system relation is a record. Makes pg_typeof() of it give the
 * relation's oid, which regtype shows as its name, and returns any other call as it is. */
struct expr *bind__name_row_type(struct binder *b, const struct scope *scope,
                                 struct expr *call);
/* Binds an argument for a function of `list`. Such a record gets the row type of its system
 * relation if one of them takes that, so that it chooses among overloads. */
MUST_CHECK enum status bind__argument_of(struct binder *b, struct scope *scope,
                                         const struct user_function *list,
                                         const struct ast_expr *ast, struct expr **arg_out);

/* ---- bind_from.c ---- */
MUST_CHECK enum status bind__from(struct binder *b, struct scope *scope,
                                  const struct ast_from_list *list);
/* 42P10 if a range from `later` on reads one of those from `first` up to it by LATERAL. */
MUST_CHECK enum status bind__refuse_lateral(struct binder *b, const struct query *query,
                                            unsigned first, unsigned later);
/* Adds a range and returns its number; the array may move. */
unsigned bind__add_range(struct binder *b, struct query *query, const struct range *range);
struct from_item *bind__leaf(struct binder *b, unsigned range_no);
void bind__add_from(struct binder *b, struct query *query, struct from_item *item);
struct expr *bind__range_column(struct binder *b, const struct query *query, unsigned range_no,
                                unsigned column_no);
/* The same as its name stands for it: see sql/catalog/views/shown_columns.h. */
struct expr *bind__shown_column(struct binder *b, const struct query *query, unsigned range_no,
                                unsigned no);
/* Everything a range shows, under `alias`. */
struct name_space *bind__range_names(struct binder *b, const struct query *query,
                                     unsigned range_no, const char *schema);
MUST_CHECK enum status bind__table(struct binder *b, const struct ast_relation *relation,
                                   const struct table_def **table_out);
/* bind_transition.c: the transition tables of the trigger whose function has the statement. */
bool bind__names_transition(const struct binder *b, const struct ast_relation *relation);
MUST_CHECK enum status bind__transition_table(struct binder *b,
                                              const struct ast_relation *relation,
                                              const struct table_def **table_out);
MUST_CHECK enum status bind__table_to_change(struct binder *b,
                                             const struct ast_relation *relation,
                                             const struct table_def **table_out);
MUST_CHECK enum status bind__table_range(struct binder *b, struct query *query,
                                         const struct ast_relation *relation,
                                         const struct table_def *table, unsigned *range_no_out);
/* The query of a view, or of what is to be one. */
MUST_CHECK enum status bind__view(struct binder *b, struct scope *parent,
                                  const struct table_def *view, struct query **query_out);
/* A stored condition of a policy, as a query. Its tables are read as `role`. */
MUST_CHECK enum status bind__policy(struct binder *b, const char *text, uint32_t role,
                                    struct query **query_out);
/* The columns of a query, as those of a range. */
void bind__describe(struct binder *b, const struct query *subquery, struct range *range);
/* FROM t AS a (x, y): the first columns get new names. */
MUST_CHECK enum status bind__alias_columns(struct binder *b, struct range *range,
                                           const struct ast_name_list *aliases);

/* ---- bind_with.c ---- */
struct with_entry *bind__find_with(const struct scope *scope,
                                   const struct ast_relation *relation);
/* No relation has this name: adds to the error that a later WITH query has, if so. */
void bind__explain_later_with(struct binder *b, const struct scope *scope,
                              const struct ast_relation *relation);
MUST_CHECK enum status bind__from_with(struct binder *b, struct scope *scope,
                                       const struct ast_from *ast, struct with_entry *entry,
                                       unsigned *range_no_out);
/* 42P19 for aggregates over what the last round of a recursion gave. */
MUST_CHECK enum status bind__check_round(struct binder *b, const struct query *query);
/* The left side of a UNION is bound: the right one may name the whole. */
MUST_CHECK enum status bind__begin_right_side(struct binder *b, struct recursion *recursion,
                                              const struct query *left);
/* Binds the queries of `list`, and lets `scope` and all inside of it name them. */
MUST_CHECK enum status bind__push_with(struct binder *b, struct scope *scope,
                                       const struct ast_cte_list *list);

/* 42P19 if one of the ranges, which an outer join may leave out, is a recursive reference. */
MUST_CHECK enum status bind__refuse_optional_round(struct binder *b, const struct range *ranges,
                                                   unsigned count);

/* ---- bind_search.c: adds the columns of SEARCH and CYCLE to a bound WITH query ---- */
MUST_CHECK enum status bind__search_and_cycle(struct binder *b, const struct ast_cte *cte,
                                              struct with_query *with);
/* Adds the columns of SEARCH and CYCLE to the range that reads the last round. */
MUST_CHECK enum status bind__add_search_columns(struct binder *b, const struct ast_cte *cte,
                                                struct range *working);

/* ---- bind_lock.c ---- */
MUST_CHECK enum status bind__locks(struct binder *b, const struct ast_select *ast,
                                   struct query *query);

/* ---- bind_collate.c ---- */
MUST_CHECK enum status bind__collate(struct binder *b, struct scope *scope,
                                     const struct ast_expr *ast, struct expr **expr_out);
/* The operation that gets it as an operand takes no collation from it. */
void bind__hide_collation(struct expr *expr);
/* An operation takes the explicit collation of its operands; 42P21 if they differ. */
MUST_CHECK enum status bind__merge_collations(struct binder *b, struct expr *expr);
/* Passes the collation of the arguments to the steps of a user's aggregate. */
MUST_CHECK enum status bind__collate_aggregate(struct binder *b, struct expr *call);

/* ---- bind_partition.c ---- */
/* Is `type` the row type of a partition or child, at any depth, of the table of row type
 * `above`, or that of a table OF `above`? */
bool bind__is_row_below(struct binder *b, const struct type *type, const struct type *above);
/* Converts such a row. Fields go by their names. */
MUST_CHECK enum status bind__row_to_above(struct binder *b, struct expr *row,
                                          const struct type *above, struct expr **expr_out);

/* ---- bind_select.c ---- */
/* `keep_unknown`: literals without a type stay so (INSERT, UNION give them one). */
MUST_CHECK enum status bind__select(struct binder *b, struct scope *parent,
                                    struct with_entry *with, const struct ast_select *ast,
                                    bool keep_unknown, struct query **query_out);
MUST_CHECK enum status bind__targets(struct binder *b, struct scope *scope,
                                     const struct ast_target_list *list,
                                     struct target **targets_out, unsigned *count_out);
struct query *bind__new_query(struct binder *b, enum query_kind kind);
MUST_CHECK enum status bind__open_query(struct binder *b);
/* Appends a target and returns its number. */
unsigned bind__add_target(struct binder *b, struct query *query, struct target target);
/* Is it sure that a target may be replaced by a cast of it? Not where it orders, groups or is
 * made distinct, nor of a set operation. */
bool bind__targets_are_free(const struct query *query);
/* A target that is a parameter without a type takes the type that another use has given it.
 * PostgreSQL may answer 42P08 instead, but release 0.6.0 accepted this in a query that sorts or
 * groups. */
MUST_CHECK enum status bind__adopt_param_type(struct binder *b, struct query *query,
                                              unsigned target_no);
/* A query around it: SELECT * FROM (query), to hang casts on. */
struct query *bind__wrap(struct binder *b, struct query *query);

/* ---- bind_grouping.c: GROUP BY ---- */
MUST_CHECK enum status bind__group_by(struct binder *b, struct scope *scope,
                                      const struct ast_select *ast);
/* A key is NULL in the grouping sets that lack it. A constant or a parameter that only equals a
 * key is not, so this marks the places that mean the key. Windows must have been bound. */
void bind__mark_constant_keys(struct binder *b, const struct query *query);
MUST_CHECK enum status bind__grouping(struct binder *b, struct scope *scope,
                                      const struct ast_expr *ast, struct expr **expr_out);

/* ---- bind_order.c: ORDER BY, DISTINCT, LIMIT ---- */
/* An expression of GROUP BY joins the groups, unless it is one of them. */
MUST_CHECK enum status bind__group(struct binder *b, struct scope *scope,
                                   const struct ast_expr *ast, unsigned *group_no_out);
MUST_CHECK enum status bind__order_by(struct binder *b, struct scope *scope,
                                      const struct ast_select *ast);
MUST_CHECK enum status bind__set_order_by(struct binder *b, const struct ast_select *ast,
                                          struct query *query);
MUST_CHECK enum status bind__limit(struct binder *b, struct scope *scope,
                                   const struct ast_select *ast);
/* 42883 for types such as json and point, which can be neither sorted nor grouped. */
MUST_CHECK enum status bind__check_comparable(struct binder *b, const struct expr *expr,
                                              bool orders, int position);
/* 42883 if the function would compare boxes or users' base types in its first argument. */
MUST_CHECK enum status bind__check_inner_comparison(struct binder *b, const char *name,
                                                    const struct expr *first);
/* 42803 for columns neither grouped nor aggregated. */
MUST_CHECK enum status bind__check_groups(struct binder *b, struct query *query);
/* For a query that is to run. The planner groups by the columns that depend on a primary key,
 * too. Where children may repeat that key, they come from one row of the group instead. */
MUST_CHECK enum status bind__pick_group_rows(struct binder *b, struct query *query);
/* The column by which a sub-query, `level` below `owner`, reads an aggregate of that query. */
struct expr *bind__lift_aggregate(struct binder *b, struct query *owner, unsigned level,
                                  const struct expr *call);

/* ---- bind_walk.c ---- */
/* Targets that are in the result. */
/* expr_equal(), for a decision of the binder: see free_literals.h. */
bool bind__are_equal(const struct binder *b, const struct expr *one, const struct expr *other);
unsigned bind__visible_count(const struct query *query);

/* ---- bind_conflict.c: INSERT .. ON CONFLICT ---- */
/* `names`: what the table of the INSERT makes visible. */
MUST_CHECK enum status bind__conflict(struct binder *b, struct scope *scope,
                                      const struct ast_conflict *ast,
                                      const struct name_space *names);

/* ---- bind_view_change.c ---- */
/* The table or view that the change names. */
static inline const struct table_def *
bind__named_relation(const struct query *change)
{
    return change->view != NULL ? change->view->def : change->table;
}
/* Sets change->view; 55000 if the view is not simple enough. */
MUST_CHECK enum status bind__open_changed_view(struct binder *b, struct query *change,
                                               const struct table_def *view);
/* Makes an expression over range 0 one over another range. */
void bind__move_to_range(struct expr *expr, unsigned range_no);
/* Appends a check of new rows. */
void bind__add_check(struct binder *b, struct query *change, struct constraint_def constraint,
                     struct expr *condition);
/* Does the range stand for the view that the statement changes, or for its `excluded`? */
static inline bool
bind__is_changed_view(const struct query *query, unsigned range_no)
{
    return query->view != NULL && (range_no == 0 || query->kind == QUERY_INSERT);
}
/* A column of that view, over such a range. */
struct expr *bind__changed_view_column(struct binder *b, const struct query *change,
                                       unsigned range_no, unsigned no);
/* The columns of the named relation, over a range of the changed table. */
struct name_space *bind__changed_names(struct binder *b, const struct query *change,
                                       unsigned range_no);
/* From a column of the named relation to that of the table. */
MUST_CHECK enum status bind__table_column(struct binder *b, const struct query *change,
                                          unsigned *column_no);
/* The column whose default counts for a column of the table: that of the uppermost view that
 * has one. UPDATE goes by the named relation alone. */
const struct column_def *bind__column_with_default(const struct query *change,
                                                   unsigned column_no);
/* Adds the conditions of the views to WHERE and to the checks, which are bound already. */
MUST_CHECK enum status bind__view_conditions(struct binder *b, struct query *change);

/* ---- bind_modify.c ---- */
/* `parent`: the query that has the change in its WITH list; NULL: it is the statement. */
MUST_CHECK enum status bind__insert(struct binder *b, struct scope *parent,
                                    const struct ast_insert *ast, struct query **query_out);
MUST_CHECK enum status bind__update(struct binder *b, struct scope *parent,
                                    const struct ast_update *ast, struct query **query_out);
/* SET: assignments to columns of the table changed. */
MUST_CHECK enum status bind__assignments(struct binder *b, struct scope *scope,
                                         const struct ast_target_list *set,
                                         struct assignment **assignments_out,
                                         unsigned *count_out);
MUST_CHECK enum status bind__delete(struct binder *b, struct scope *parent,
                                    const struct ast_delete *ast, struct query **query_out);
/* The relation becomes range 0 of the change. */
MUST_CHECK enum status bind__changed_table(struct binder *b, struct query *query,
                                           const struct ast_relation *relation);
/* From 0; column_count: there is none. A stored text names the third column "$3". */
unsigned bind__changed_column_no(const struct table_def *table, const char *name,
                                 bool is_stored);
/* The same for the field of a column that is assigned to (bind_place.c). */
bool bind__names_field(const struct type_field *field, const char *name, bool is_stored);
/* Is the target ON CONSTRAINT? A stored text names its index: ON CONFLICT (("$"."16400")). */
bool bind__names_constraint(const struct ast_conflict *ast, bool is_stored);
/* Is it VALUES without any further clause? */
bool bind__is_plain_values(const struct ast_select *select);
/* The INSERT of a MERGE: an assignment for each column that gets a value. */
MUST_CHECK enum status bind__merge_insert(struct binder *b, struct scope *scope,
                                          const struct ast_insert *ast,
                                          struct merge_action *action);
/* Turns the insert_columns of a view into those of its table. */
MUST_CHECK enum status bind__insert_table_columns(struct binder *b,
                                                  const struct ast_insert *ast,
                                                  struct query *insert);

/* ---- bind_scope.c, for stored queries ---- */
struct stored_column {
    unsigned level, range_no, column_no;
};
/* Reads a name such as "$0.1.3". */
struct stored_column bind__read_stored_column(const char *name);

/* ---- bind_merge.c ---- */
MUST_CHECK enum status bind__merge(struct binder *b, const struct ast_merge *ast,
                                   struct query **query_out);

/* ---- bind_system_column.c: `table` is one of the names of `scope` itself ---- */
bool bind__has_system_column(const struct scope *scope, const struct visible_table *table,
                             const char *name);
/* The column that `ast` names, at level 0. */
MUST_CHECK enum status bind__system_column(struct binder *b, const struct scope *scope,
                                           const struct visible_table *table,
                                           const struct ast_expr *ast, struct expr **expr_out);

/* ---- bind_acl.c ---- */
/* These two return an ACL with the type aclitem or aclitem[], and anything else as it is.
 * `table` is that of the column's range, or NULL. */
struct expr *bind__acl_column(struct binder *b, const struct table_def *table,
                              struct expr *column);
struct expr *bind__acl_call(struct binder *b, struct expr *call);
/* For a column, parameter or field. The second reading converts an ACL to texts. */
MUST_CHECK enum status bind__held_acl(struct binder *b, struct expr **expr_io);
/* 42883 for an ACL, as in PostgreSQL. The second reading then sorts the texts. */
MUST_CHECK enum status bind__check_acl_order(struct binder *b, const struct expr *expr);
/* The parameter gets `type`. Release 0.6.0 took any text where that is aclitem. */
void bind__note_acl_param(struct binder *b, unsigned param_no, const struct type *type);
/* 42883 outside `postgres` if the chosen operator takes an aclitem as a text. */
MUST_CHECK enum status bind__check_acl_operator(struct binder *b, const char *name,
                                                struct expr *const args[2],
                                                const struct func_match *match);
/* Converts those of an operator's two operands in which text stands in for aclitem. */
MUST_CHECK enum status bind__acl_operands(struct binder *b, const char *name,
                                          struct expr **args);
