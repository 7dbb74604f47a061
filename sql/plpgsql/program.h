/* program.h: a body in PL/pgSQL as a tree. Only plans and limits change after parsing.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/variables.h"
#include "sql/func/value_text.h"
#include "sql/plpgsql/plpgsql.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

/* An expression or an SQL statement. An expression is parsed as "SELECT expression". */
struct pl_sql {
    struct pl_sql *next; /* in a list of expressions */
    struct sql_prepared *prepared;
    struct ast_statement *tree;
    const char *text;                /* as errors show it; it ends like the parsed text */
    const char *noun;                /* "SQL statement", "SQL expression" .. */
    struct ast_expr *limit;          /* that INTO has added; NULL: none */
    struct bind_variables variables; /* the arrays are made when it first runs */
    uint64_t direct_in;              /* the stretch in which its plan was last found direct */
    bool gives_value;                /* if so: its row is no list of operands */
};

/* What the declaration of a bound cursor gives. */
struct pl_bound_cursor {
    struct pl_sql *query;
    enum ast_choice scroll;
    const struct pl_variable *arguments; /* the first of them in the program's list */
    unsigned argument_count;
};

struct pl_variable {
    struct pl_variable *next;
    unsigned no;
    struct type_field declared;
    bool is_dynamic; /* it takes the type of each value: a record, the operand of CASE */
    bool is_constant, not_null;
    /* Of a record that is declared as %ROWTYPE of a relation without a row type; else NULL. */
    const struct row_shape *columns;
    uint32_t relation;                   /* that has those columns; else 0 */
    struct pl_sql *initial;              /* NULL: it starts as NULL */
    const struct pl_bound_cursor *bound; /* NULL: it is no bound cursor */
    int line;
};

/* The place that a value is stored in. */
struct pl_target {
    struct pl_target *next;
    const struct pl_variable *variable;
    const char *field; /* NULL: the whole variable */
};

enum pl_kind {
#define PL_STATEMENT(kind, name, run) PL_##kind,
#include "sql/plpgsql/statements.def"
#undef PL_STATEMENT
};

/* A branch of IF or CASE. */
struct pl_branch {
    struct pl_branch *next;
    struct pl_sql *condition; /* NULL: ELSE */
    struct pl_statement *body;
};

struct pl_condition {
    struct pl_condition *next;
    const char *sqlstate; /* NULL: OTHERS */
};

struct pl_handler {
    struct pl_handler *next;
    struct pl_condition *conditions;
    struct pl_statement *body;
};

struct pl_block {
    struct pl_variable *variables; /* the first of `variable_count` in the program's list */
    unsigned variable_count;
    struct pl_handler *handlers;
    const struct pl_variable *sqlstate, *sqlerrm; /* if there are handlers */
};

/* The options of RAISE .. USING, and the items of GET DIAGNOSTICS. */
enum pl_item_kind {
    ITEM_SQLSTATE,
    ITEM_MESSAGE,
    ITEM_DETAIL,
    ITEM_HINT,
    ITEM_COLUMN,
    ITEM_CONSTRAINT,
    ITEM_DATATYPE,
    ITEM_TABLE,
    ITEM_SCHEMA,
    ITEM_CONTEXT,
    ITEM_CALL_STACK,
    ITEM_ROW_COUNT,
};
struct pl_item_name {
    const char *option;  /* of RAISE; NULL: it is none */
    const char *item;    /* of GET DIAGNOSTICS */
    size_t offset, size; /* of its text in struct diag */
};
extern const struct pl_item_name pl__item_names[ITEM_ROW_COUNT + 1];

struct pl_item {
    struct pl_item *next;
    enum pl_item_kind kind;
    struct pl_sql *value;     /* RAISE */
    struct pl_target *target; /* GET DIAGNOSTICS */
};

struct pl_raise {
    const char *severity;
    const char *condition, *sqlstate; /* as written, and its code; NULL: none */
    const char *format;               /* NULL: none */
};

/* Of OPEN, FETCH, MOVE, CLOSE and FOR over a cursor. */
struct pl_cursor_use {
    const struct pl_variable *variable;
    enum ast_choice scroll;
    enum ast_fetch_direction direction;
    int64_t count; /* unless pl_statement.sql gives it */
};

struct pl_statement {
    struct pl_statement *next;
    enum pl_kind kind;
    int line;
    struct pl_sql *sql; /* its expression, condition or query; NULL: none */
    /* USING; the values of RAISE or of a bound cursor; the rest of FOR; ASSERT's message */
    struct pl_sql *arguments;
    struct pl_target *targets; /* of :=, INTO and loops; the operand of CASE */
    struct pl_statement *body;
    bool is_dynamic; /* `sql` gives the text of the statement */
    bool is_strict, is_reverse;
    struct pl_item *items;
    union {
        struct pl_block block;
        struct pl_branch *branches;
        struct pl_raise raise;
        struct pl_cursor_use cursor;
        bool chains;                     /* COMMIT or ROLLBACK AND CHAIN */
        unsigned slice_dimensions;       /* of FOREACH; 0: it takes elements */
        const struct pl_statement *left; /* the loop or block of EXIT and CONTINUE */
    };
};

/* The variables of a trigger function, which follow FOUND. */
enum pl_trigger_variable {
    TG_NEW,
    TG_OLD,
    TG_NAME,
    TG_WHEN,
    TG_LEVEL,
    TG_OP,
    TG_RELID,
    TG_RELNAME,
    TG_TABLE_NAME,
    TG_TABLE_SCHEMA,
    TG_NARGS,
    TG_ARGV,
};

static inline bool
pl__returns_nothing(const struct user_function *function)
{
    return function->func.result == TYPE_VOID || function->func.result == TYPE_EVENT_TRIGGER;
}

struct pl_program {
    const char *signature; /* "f(integer)" */
    /* The parameters come first, so that $n is variable n - 1. */
    struct pl_variable *variables;
    unsigned variable_count;
    const struct pl_variable *found;
    unsigned *system_nos; /* as in struct bind_variables; NULL: the body names no such column */
    struct pl_statement *block;
    struct row_shape *shapes;    /* all that its records have had, each once */
    const struct type *row_type; /* of NEW and OLD, from the first call on */
    uint64_t stretch_no;         /* see pl__end_stretch(); all its calls count it up */
    const char **row_fields;     /* plpgsql_row_fields() */
    bool has_dynamic_sql;
    bool prints_strict_params;
    struct variable_field *fields; /* if so: those that it names, each once, in that order */
};

/* ---- parse_declare.c ---- */
const struct pl_variable *pl__variable(const struct pl_program *program, unsigned no);
/* 22005 if the variable is CONSTANT. */
MUST_CHECK enum status pl__check_assignable(struct diag *diag,
                                            const struct pl_variable *variable);

/* ---- conditions.c ---- */
/* The code after `previous` (NULL: the first) that has this name; NULL: there is no more. */
const char *pl__condition_code(const char *name, const char *previous);
bool pl__is_sqlstate(const char *text);
bool pl__condition_matches(const struct pl_condition *conditions, const char *sqlstate);
enum status pl__report_unknown_condition(struct diag *diag, const char *name);
