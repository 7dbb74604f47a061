/* user_function.h: a routine or an operator of a user, as the catalog gives it out.
 * Owns: nothing; definitions lie in the arena of the look-up.
 * See:  ADR 0043.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/base_type.h"
#include "sql/func/func.h"
#include "sql/types/routine_setting.h"

enum parameter_mode { /* pg_proc.proargmodes */
                      PARAMETER_IN = 'i',
                      PARAMETER_OUT = 'o',
                      PARAMETER_INOUT = 'b',
                      PARAMETER_VARIADIC = 'v',
                      PARAMETER_TABLE = 't',
};

struct user_parameter {
    const char *name; /* "": none */
    const struct type *type;
    enum parameter_mode mode;
    const char *default_sql; /* a stored expression; NULL: none */
};

static inline bool
parameter_is_input(enum parameter_mode mode)
{
    return mode != PARAMETER_OUT && mode != PARAMETER_TABLE;
}

static inline bool
parameter_is_output(enum parameter_mode mode)
{
    return mode != PARAMETER_IN && mode != PARAMETER_VARIADIC;
}

enum routine_kind { /* pg_proc.prokind */
                    ROUTINE_FUNCTION = 'f',
                    ROUTINE_AGGREGATE = 'a',
                    ROUTINE_PROCEDURE = 'p',
                    ROUTINE_OPERATOR = 'o', /* listed in pg_operator, not in pg_proc */
                    ROUTINE_CAST = 'c',     /* listed in pg_cast */
};

/* "function", "aggregate", "procedure", "operator"; for 0 "routine". */
const char *routine_kind_name(int kind);

/* How an aggregate of a user is computed (user_aggregate.h). */
struct aggregate_steps {
    uint32_t transition, final; /* functions; `final` may be 0 */
    const struct type *state_type;
    const char *initial; /* the text of the first state; NULL: it is NULL */
};

/* The attributes that only tell a planner of other ways to the same result. They are checked,
 * kept and shown. Each is 0 if it was left out. */
struct aggregate_hints {
    uint32_t combine, sort_operator;
    struct aggregate_steps moving;
    uint32_t inverse;
    int32_t space, moving_space;
    char final_modify, moving_final_modify; /* as in pg_aggregate; 0: READ_ONLY */
};

static inline bool
aggregate_has_hints(const struct aggregate_hints *hints)
{
    return hints->combine != 0 || hints->sort_operator != 0 || hints->inverse != 0 ||
           hints->space != 0 || hints->final_modify != 0 || hints->moving_final_modify != 0;
}

/* An operator has its sign as its name and its operands as parameters (ADR 0078). */
struct operator_parts {
    uint32_t function;          /* it has the same parameters and result */
    uint32_t restriction, join; /* estimators, kept and shown; 0: none */
    /* Kept and shown, too. The two operators may have been dropped since. */
    uint32_t commutator, negator;
    bool merges, hashes;
};

enum body_form {
    BODY_QUOTED,
    BODY_RETURN, /* the body is a stored text (bind/stored_body.h), as with the next */
    BODY_ATOMIC,
};

/* A cast has its source and its target as parameters, and a name that no routine can have. Its
 * function is among the operator_parts; 0: it converts through text, or is WITHOUT FUNCTION. */
#define USER_CAST_NAME ""
#define BINARY_CAST_BODY "binary" /* marks the latter */

#define USER_FUNCTION_COST 100 /* without a COST clause */

struct user_function {
    struct user_function *next; /* of the same look-up */
    struct func func;           /* without `run` */
    enum routine_kind kind;
    struct aggregate_steps steps; /* zero unless it is an aggregate of a user */
    struct aggregate_hints hints; /* the same */
    struct operator_parts parts;  /* zero unless it is an operator or a cast */
    enum cast_context cast_context;
    uint32_t schema;
    const char *schema_name;
    unsigned parameter_count;
    struct user_parameter *parameters; /* as declared */
    /* user_function_set_parameters() derives these four lines, and the arguments of `func`. */
    const struct user_parameter **inputs;
    unsigned default_count, output_count;
    struct type_field *outputs;          /* the name of a single one may be "" */
    const struct type *variadic_element; /* NULL: the last input is not VARIADIC */
    bool returns_set;
    enum aggregate_kind aggregate_kind;
    unsigned direct_count; /* of an ordered-set aggregate: the parameters before ORDER BY */
    const char *body;
    enum body_form body_form;
    /* The extension with the code that `body` names; "" in the language internal; or NULL. */
    const char *library;
    bool is_plpgsql;
    float cost, rows; /* 0: the default */
    char parallel;    /* pg_proc.proparallel: kept and shown */
    bool security_definer;
    bool is_leakproof; /* bind/barrier.h trusts it; of a built-in function it is only shown */
    unsigned setting_count;
    const struct routine_setting *settings; /* see user_function_set_settings() */
    const char *search_path;                /* the value of that setting; NULL: the caller's */
    bool hides_builtin; /* the search path has its schema before pg_catalog */
    /* Of a candidate for a call, whose func.args have no domains: the types with them. */
    const struct type *const *args_with_domains;
    /* of an instance (instance.h); else zero */
    const struct user_function *declared;
    unsigned column_count; /* of the column definition list of the call */
    const struct type_field *columns;
};

static inline bool
routine_is_in_pg_proc(const struct user_function *function)
{
    return function->kind != ROUTINE_OPERATOR && function->kind != ROUTINE_CAST;
}

static inline bool
user_cast_is_binary(const struct user_function *cast)
{
    return strcmp(cast->body, BINARY_CAST_BODY) == 0;
}

/* Has it only been named as the commutator or the negator of another? Its result is void. */
static inline bool
operator_is_shell(const struct user_function *function)
{
    return function->kind == ROUTINE_OPERATOR && function->parts.function == 0;
}

/* Does a statement's word fit? FUNCTION names aggregates, too, and ROUTINE (0) all routines. */
static inline bool
routine_is_called(const struct user_function *function, char kind)
{
    return (kind == 0 && routine_is_in_pg_proc(function)) || kind == (char)function->kind ||
           (kind == ROUTINE_FUNCTION && function->kind == ROUTINE_AGGREGATE);
}

/* Is the result a record of the output parameters? A procedure gives one even for a single. */
static inline bool
user_function_has_output_row(const struct user_function *function)
{
    return function->output_count > (function->kind == ROUTINE_PROCEDURE ? 0U : 1U);
}

/* May a call have another number of arguments than the function has parameters? */
static inline bool
user_function_varies_in_count(const struct user_function *function)
{
    return function->default_count > 0 || function->variadic_element != NULL;
}

/* Is that function or operator a part of this aggregate, operator or cast? */
bool user_function_has_part(const struct user_function *function, uint32_t oid);

/* Once for each function, after its kind is set. */
void user_function_set_parameters(struct user_function *function,
                                  struct user_parameter *parameters, unsigned count,
                                  struct arena *arena);

/* Makes all parameters of a procedure its arguments, as a CALL has them. */
void user_function_pass_outputs(struct user_function *procedure, struct arena *arena);
/* The type of the values that a VARIADIC parameter collects; NULL: it cannot have that type. */
const struct type *variadic_element_of(const struct type *type);

/* Borrows the list, and derives `search_path`. */
void user_function_set_settings(struct user_function *function,
                                const struct routine_setting *settings, unsigned count);
/* Has it a SET clause for anything but the search path? */
static inline bool
user_function_has_other_settings(const struct user_function *function)
{
    return function->setting_count > (function->search_path != NULL ? 1U : 0U);
}

/* Marks its argument as the call of a set-returning function. It has no `next`, because the
 * executor runs that call itself (sql/exec/user_rows.h). */
extern const struct set_func user_function_rows;

/* pg_proc.provolatile */
static inline enum volatility
volatility_of_letter(char letter)
{
    return letter == 'i'   ? VOLATILITY_IMMUTABLE
           : letter == 's' ? VOLATILITY_STABLE
                           : VOLATILITY_VOLATILE;
}

/* By `oid` if that is not 0; else by `name`, in `schema` or, if that is NULL, along the search
 * path without those that an earlier schema hides; else all. Only a search by name
 * tells operators from routines. */
struct function_search {
    uint32_t oid;
    const char *schema, *name;
    bool of_operators;
    bool of_casts;      /* all casts, and nothing else */
    bool of_extensions; /* by name: their members in any schema, and nothing else */
    bool of_call;       /* also those that an earlier schema hides from only some calls */
    bool has_names;     /* that call has named arguments */
};
/* *list_out NULL: there is none, or no catalog. */
MUST_CHECK enum status user_functions_find(struct sql_context *cx,
                                           const struct function_search *search,
                                           struct user_function **list_out);
/* The function that a stored text means by this name; 0: it is no such name. */
uint32_t stored_function_oid(const char *schema, const char *name);
/* 42883 if it was dropped. */
MUST_CHECK enum status user_function_get(struct sql_context *cx, uint32_t oid,
                                         struct user_function **function_out);
MUST_CHECK enum status user_casts_list(struct sql_context *cx, struct user_function **list_out);
/* The one of `casts` between exactly these types; NULL: none. */
const struct user_function *user_cast_among(const struct user_function *casts,
                                            const struct type *from, const struct type *to);
MUST_CHECK enum status user_cast_find(struct sql_context *cx, const struct type *from,
                                      const struct type *to,
                                      const struct user_function **cast_out);
/* Would to_json() and its like call the function of a cast from this type to json? */
bool type_may_have_json_cast(const struct type *type);
/* The one of `list` whose parameters have exactly the types of `signature`; NULL: none. */
struct user_function *user_function_like(struct user_function *list,
                                         const struct func *signature);
MUST_CHECK enum status user_function_is_visible(struct sql_context *cx,
                                                const struct user_function *function,
                                                bool *visible_out);
/* Appends "f", "s.f" if it is not visible, and `with_args` "(integer,text)". */
MUST_CHECK enum status user_function_show(struct sql_context *cx,
                                          const struct user_function *function, bool with_args,
                                          struct buf *out);

/* Has the candidate for a call a parameter that is a domain? */
bool user_function_wants_domain(const struct user_function *function);

/* func_resolve() or operator_resolve() over built-in candidates and those of users together. */
struct func_choices {
    const char *name;
    bool with_builtins, of_operators;
    bool ignores_domains;                 /* of parameters, as release 0.6.0 did */
    const struct user_function *of_users; /* without domains as parameters */
    const struct user_function *casts;    /* of users; the implicit ones count */
};
MUST_CHECK enum status func_resolve_among(const struct func_choices *choices,
                                          const struct type *const *args, unsigned arg_count,
                                          struct func_match *match_out, struct diag *diag);
/* type_common() with the implicit ones of `casts`. */
MUST_CHECK enum status type_common_by(const struct user_function *casts,
                                      const struct type *const *types, unsigned count,
                                      const char *what, const struct type **type_out,
                                      struct diag *diag);

/* Is it the input or the output of a base type (base_type.h)? No statement can call it. */
static inline bool
user_function_is_internal(const struct user_function *function)
{
    return function->library != NULL && function->library[0] == '\0';
}

/* Is it that, or the input, output or receive function of an extension's type? */
static inline bool
user_function_is_io(const struct user_function *function)
{
    const struct func *func = &function->func;
    return user_function_is_internal(function) || type_is_of_io(type_oid(func->result)) ||
           (func->arg_count > 0 && type_is_of_io(type_oid(func->args[0])));
}
