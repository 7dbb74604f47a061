/* func.h: functions, operators, casts and aggregates: one table, found by name and types.
 *
 * Promises: names, argument types, strictness and results are PostgreSQL 15's; a name that is
 *           not here is 42883, or 0A000 if PostgreSQL has it. Functions work on vectors.
 * Thread:   constant tables; a call's state is its caller's.
 * See:      functions.def, operators.def, casts.def, aggregates.def.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/rng.h"
#include "sql/types/vector.h"

#define FUNC_ARGS_MAX 100        /* of a call, and of a user's function */
#define FUNC_ARGS_DECLARED_MAX 8 /* of a built-in function, and of an aggregate's step */
/* The value of `func.args`; it lives as long as the block in which it stands. */
#define FUNC_TYPES(...) ((const struct type *const[FUNC_ARGS_DECLARED_MAX]){__VA_ARGS__})
#define SET_FUNC_COLUMNS_MAX 12

struct sql_context; /* sql/context.h: session, transaction, settings, clock */

/* ORDER BY inside the call of an aggregate. */
struct arg_order {
    unsigned arg_no;
    bool descending, nulls_first;
};

struct func_call {
    struct sql_context *cx;
    struct arena *arena; /* of the batch: results that need memory */
    struct diag *diag;
    const struct type *result_type;
    unsigned arg_count;
    int32_t typmod; /* of a cast's target, else -1 */
    bool uses_zone; /* set by the _tz functions of jsonpath for the function that they share */
    bool is_ascii;  /* the collation of its arguments knows only ASCII letters: ascii_calls.h */
    void *state;    /* the node's memory between batches (a compiled pattern); starts NULL */
    struct arena *state_arena; /* of the statement: lives as long as `state` */
    const struct arg_order
        *order; /* of an aggregate with WITHIN GROUP: of its sorted arguments */
    const struct aggregate *aggregate;  /* whose update or finish is called; else NULL */
    const struct user_function *callee; /* of a user's routine, as the binder has chosen it */
};

/* Fills `result` (initialised to `count` rows; if the function is strict, rows with a NULL
 * argument are marked NULL already and are to be skipped). */
typedef enum status (*func_fn)(struct func_call *call, const struct vector *args,
                               unsigned count, struct vector *result);

enum volatility { VOLATILITY_IMMUTABLE, VOLATILITY_STABLE, VOLATILITY_VOLATILE };

/* All flags but the last are for volatile functions. One without any is restricted and
 * ordered. */
enum func_flag {
    FUNC_WRITES = 1 << 0,
    FUNC_READS_SEQUENCE = 1 << 1, /* the value that the session has drawn last */
    /* It needs what only the primary has: advisory locks, the session's settings there, or the
     * fate of a transaction, because a rollback writes no log entry. Unlocking needs no flag:
     * a session that holds a lock is served by the primary. lo_open() has it because its
     * descriptor could not follow a pipeline there. */
    FUNC_ON_PRIMARY = 1 << 2,
    FUNC_SETS_CONFIG = 1 << 3, /* it acts as SET; its arguments are name, value and is_local */
    /* It knows nothing of other rows, so its statement keeps its batches (plan/call_order.c).
     * Calls that use one sequence are still ordered, by plan/sequence_order.c. */
    FUNC_UNORDERED = 1 << 4,
    FUNC_ANY_ROLE = 1 << 5, /* it is harmless, or checks privileges itself */
    /* A block that calls it may be replayed: a rollback leaves nothing of it that could harm,
     * or its session notes the call in the trace (sql/sql_trace.h). */
    FUNC_REPEATS = 1 << 6,
    /* It is stable, and reads only the text style and the start times of its context. So it may
     * run in a parallel worker, as immutable functions may. */
    FUNC_ANY_THREAD = 1 << 7,
    /* Its second argument is an assigned value, which is computed after the subscripts. */
    FUNC_VALUE_LAST = 1 << 8,
    /* It ends with pairs of a lower and an upper bound. All upper bounds are computed first. */
    FUNC_UPPER_FIRST = 1 << 9,
};
/* A statement that calls a function with one of these runs on the primary. */
#define FUNC_NEEDS_PRIMARY (FUNC_WRITES | FUNC_READS_SEQUENCE | FUNC_ON_PRIMARY)

/* Where a function comes from that an extension computes. */
struct func_origin {
    const char *extension, *symbol;
    uint32_t member;  /* the id of the function or operator; 0 in a cast or a subscript */
    const char *sign; /* of an operator; else NULL */
};
/* OPERATOR("$".=) means a built-in operator, or that of an extension in any schema. */
#define MEMBER_OPERATORS_SCHEMA "$"
static inline bool
names_member_operators(const char *schema)
{
    return schema != NULL && strcmp(schema, MEMBER_OPERATORS_SCHEMA) == 0;
}

struct func {
    uint32_t
        oid; /* PostgreSQL's where it has one; 0: behind syntax, not to be called by name */
    const char *name;
    const struct type *result;
    unsigned arg_count;
    const struct type *const *args;
    bool strict, variadic; /* variadic: the last type repeats */
    enum volatility volatility;
    unsigned flags;                   /* enum func_flag */
    func_fn run;                      /* NULL for a set-returning one */
    const struct func_origin *origin; /* NULL: it is built in, or has a body */
};

/* A former primary could not carry a call out. */
static inline bool
func_needs_primary(const struct func *func)
{
    return (func->flags & (FUNC_WRITES | FUNC_ON_PRIMARY)) != 0 &&
           (func->flags & FUNC_SETS_CONFIG) == 0;
}

/* Returns the number of the argument that is computed as the nth of `count`, from 0. */
static inline unsigned
func_nth_argument(const struct func *func, unsigned count, unsigned n)
{
    if ((func->flags & (FUNC_VALUE_LAST | FUNC_UPPER_FIRST)) == 0 || n == 0) {
        return n;
    }
    const unsigned value_count = (func->flags & FUNC_VALUE_LAST) != 0, no = n + value_count;
    const unsigned first_bound = 2 + value_count; /* behind the bits of the given bounds */
    if (no == count) {
        return 1;
    }
    if ((func->flags & FUNC_UPPER_FIRST) == 0 || no < first_bound) {
        return no;
    }
    const unsigned pair_count = (count - first_bound) / 2, nth = no - first_bound;
    return first_bound + (nth < pair_count ? 2 * nth + 1 : 2 * (nth - pair_count));
}

/* Each call of an extension's function has an object of its own. NULL is fine. */
static inline bool
func_is_same(const struct func *a, const struct func *b)
{
    return a == b || (a != NULL && b != NULL && a->origin != NULL && b->origin != NULL &&
                      a->origin->member != 0 && a->origin->member == b->origin->member);
}

/* A function in FROM: generate_series. Rows come in batches. */
struct set_func_call {
    struct func_call call;
    const struct value *args;
    const struct type *const *arg_types;
    void *state;
};
struct set_func {
    struct func func;
    bool is_scalar; /* it gives exactly one row, and SQL knows it as returning a record */
    unsigned column_count; /* 0: one, of the type func.result */
    struct {
        const char *name;
        const struct type *type;
    } columns[SET_FUNC_COLUMNS_MAX];
    /* Up to BATCH_ROWS_MAX rows into `result`, a vector a column; *count_out 0 at the end. */
    enum status (*next)(struct set_func_call *call, struct vector *result, unsigned *count_out);
};

enum aggregate_kind {
    AGGREGATE_PLAIN,
    /* called WITHIN GROUP (ORDER BY ..): arguments that hold for the whole group come first,
     * then the sorted ones; rows come in order */
    AGGREGATE_ORDERED_SET,
    AGGREGATE_HYPOTHETICAL, /* the same, over pairs: a row and where it would be */
};

struct aggregate {
    enum aggregate_kind kind;
    uint32_t oid;
    const char *name;
    const struct type *result;
    unsigned arg_count;
    const struct type *args[2]; /* of a HYPOTHETICAL one the last repeats */
    bool counts_nulls;          /* count(*) only: rows with a NULL argument are fed, too */
    size_t state_size;          /* zeroed before init */
    void (*init)(void *state);
    /* `states[i]` is the group of row i. Rows with NULL arguments are skipped by it unless
     * counts_nulls. Memory that a state keeps comes from call->state_arena. */
    enum status (*update)(struct func_call *call, void **states, const struct vector *args,
                          unsigned count);
    enum status (*finish)(struct func_call *call, const void *state, struct value *value_out);
    bool grows; /* the state keeps every value */
    /* Sees all rows, unsorted, before `update` sees the first one. May be NULL. */
    void (*preview)(void **states, const struct vector *args, unsigned count);
    /* Takes out of `state` the rows that `part` was fed with. False: the result would not be
     * exact, and `state` is of no more use. May be NULL. */
    bool (*subtract)(void *state, const void *part);
    /* Makes `state` exactly what it would be after the rows that `part` was fed with. May be
     * NULL, as it is for sums of floats, which depend on the order of their additions. */
    enum status (*combine)(struct func_call *call, void *state, const void *part);
};

/* A function that looks at the rows around: OVER (..). sql/exec computes them. */
enum window_kind {
    WINDOW_ROW_NUMBER,
    WINDOW_RANK,
    WINDOW_DENSE_RANK,
    WINDOW_PERCENT_RANK,
    WINDOW_CUME_DIST,
    WINDOW_NTILE,
    WINDOW_LAG,
    WINDOW_LEAD,
    WINDOW_FIRST_VALUE,
    WINDOW_LAST_VALUE,
    WINDOW_NTH_VALUE,
};
struct window_func {
    enum window_kind kind;
    uint32_t oid;
    const char *name;
    const struct type *result;
    unsigned arg_count;
    const struct type *args[3];
};

enum cast_context { CAST_IMPLICIT, CAST_ASSIGNMENT, CAST_EXPLICIT };

/* How to turn one type into another. */
enum cast_method {
    CAST_NONE,    /* there is no such cast (42846) */
    CAST_RELABEL, /* same bytes */
    CAST_FUNC,
    CAST_TEXT,   /* through the text form: value_to_text, value_from_text */
    CAST_DOMAIN, /* same bytes, if they fulfil what the domain asks: the binder's */
};
struct cast {
    enum cast_method method;
    const struct func *func;
};
struct cast cast_find(const struct type *from, const struct type *to,
                      enum cast_context context);
/* Is it built in or an extension's, and no cast through text or by elements? */
bool cast_is_listed(const struct type *from, const struct type *to);
/* Is it such a cast, and is a value stored in the same bytes before and after it? */
bool cast_keeps_bytes(const struct type *from, const struct type *to);

enum func_kind {
    FUNC_KIND_PLAIN,
    FUNC_KIND_OPERATOR,
    FUNC_KIND_AGGREGATE,
    FUNC_KIND_SET,
    FUNC_KIND_WINDOW
};

struct func_match {
    enum func_kind kind;
    const struct func *func;           /* PLAIN, OPERATOR */
    const struct set_func *set_func;   /* SET */
    const struct aggregate *aggregate; /* AGGREGATE */
    const struct window_func *window;  /* WINDOW */
    /* the caller casts its arguments to these, implicitly */
    const struct type *arg_types[FUNC_ARGS_MAX];
    const struct type *result;
};

/* PostgreSQL's rules (exact, then fewest conversions, preferred types, unknown literals as the
 * other side's type). 42883 none, 42725 ambiguous. `name` of an operator: "+", "~~", "||"; a
 * prefix operator has one argument. */
MUST_CHECK enum status operator_resolve(const char *name, const struct type *const *args,
                                        unsigned arg_count, struct func_match *match_out,
                                        struct diag *diag);
#define FUNC_MISSING_HINT                                                                      \
    "No function matches the given name and argument types. You might need to add explicit "   \
    "type casts."
/* 42883, with the types: there is no such function. */
enum status func_is_missing(const char *name, const struct type *const *args,
                            unsigned arg_count, struct diag *diag);
/* The same for an operator with two operands. */
enum status func_lacks_operator(const char *name, const struct type *const args[2],
                                struct diag *diag);
/* Plain functions, aggregates and set functions; count(*) is "count" with no argument. */
MUST_CHECK enum status func_resolve(const char *name, const struct type *const *args,
                                    unsigned arg_count, struct func_match *match_out,
                                    struct diag *diag);
/* Parameters of a function that may be named or left out (parameters.def); NULL: none of its
 * name has such. The list ends with a name that is NULL. */
struct func_parameters {
    const char *function;
    struct {
        const char *name, *default_text; /* default_text NULL: it has to be given */
    } items[FUNC_ARGS_DECLARED_MAX + 1];
};
const struct func_parameters *func_parameters(const char *name);
/* The common type of CASE, COALESCE, VALUES, UNION, IN; `what` for the message ("CASE types").
 */
MUST_CHECK enum status type_common(const struct type *const *types, unsigned count,
                                   const char *what, const struct type **type_out,
                                   struct diag *diag);
/* The comparison function of "=" or "<" for sorting, hashing and index look-ups; NULL: none. */
const struct func *operator_func(const char *name, const struct type *left,
                                 const struct type *right);

/* One operator: a func with the name that people write. */
struct operator_entry {
    uint32_t oid;
    const char *name;
    struct func func;
};
/* One cast between two types. */
struct cast_entry {
    const struct type *from, *to;
    enum cast_context context;
    enum cast_method method;
    struct func func; /* of CAST_FUNC */
};
/* What comes with the type of an extension. Its types are models (type_model()). */
struct type_extras {
    const struct cast_entry *casts;
    unsigned cast_count;
    /* The names and the symbols of its functions begin so, and end with "in", "out", "recv" and
     * "send". The extension lists the last one, unless the type has no binary form. */
    const char *io_name, *io_symbol;
    /* x[key] and its assignment, both over texts: (x, key) and (x, key, value). NULL: none. */
    const struct func *subscript, *assignment;
    /* Appends what to_json() gives. NULL: that is a string. */
    void (*append_json)(struct slice value, struct buf *out);
    /* Appends what PostgreSQL stores behind the length. NULL: the same bytes. */
    void (*append_form)(struct slice value, struct buf *out);
    /* Takes the model's place in a database with LC_CTYPE "C", and acts as that model. It has
     * another name and column kind. NULL: the type does not depend on letters. */
    const struct type *ascii_model;
};
/* The model of which a type with extras is a copy. Its name is stored. */
static inline const struct type *
type_stored_model(const struct type *type)
{
    const struct type *model = type_model(type);
    return type->column_kind == model->column_kind ? model : type->extras->ascii_model;
}
/* Has PUBLIC no EXECUTE on this built-in function until it is granted? pg_init_privs
 * (system_views.def) names the restricted ones for pg_dump. */
bool func_is_restricted(const struct func *func);
/* A function behind syntax, which has the oid 0. It must exist. */
const struct func *func_behind_syntax(const char *name);
/* If the error is about a missing or ambiguous function, puts the schema before its name.
 * `schema` NULL: the call named none. */
void func_error_add_schema(const char *schema, struct diag *diag);
/* Has a built-in function of this name one of the flags? For texts that are not bound yet. */
bool func_name_has_flag(const char *name, unsigned flags);
const struct func *func_by_oid(uint32_t oid); /* of functions.def; NULL: none */

/* All of them, for pg_proc and friends. */
const struct func *func_table(unsigned *count_out);
const struct aggregate *aggregate_table(unsigned *count_out);
/* Gives its argument in the first row that it is fed, also NULL. No statement can name it. */
const struct aggregate *aggregate_of_first_row(void);
const struct window_func *window_func_table(unsigned *count_out);
bool func_is_aggregate(const char *name); /* or one of that name is */
const struct operator_entry *operator_table(unsigned *count_out);
const struct cast_entry *cast_table(unsigned *count_out);
/* The operator ("=", "<", "<=", ">", ">=") that a function computes, else NULL: for the
 * planner. */
const char *func_operator_name(const struct func *func);
/* The same, and "<>". */
const char *func_comparison_name(const struct func *func);
/* The sign of the operator that a function is ("+", "||"), else NULL. */
const char *func_operator_sign(const struct func *func);

/* Appends the text as a string literal, as quote_literal() does. */
void func_quote_literal(struct slice text, struct buf *out);
