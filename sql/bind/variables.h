/* variables.h: the variables of a PL/pgSQL routine, as the binder sees them.
 *
 * Variable n, counted from 0, is the parameter $n+1 of every statement of the routine.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

struct expr;
struct query;
struct sql_context;

/* The names that are visible at one place, the innermost first. */
struct variable_name {
    const struct variable_name *outer;
    const char *name;
    const char *label; /* of its block; NULL: none */
    unsigned no;
};

/* The fields that a variable of type `record` has at the moment. */
struct row_shape {
    struct row_shape *next;
    unsigned count;
    struct type_field *fields;
};

/* A field of a variable that the text names as `variable.field`. */
struct variable_field {
    struct variable_field *next;
    unsigned no; /* of the variable */
    const char *name;
    unsigned place; /* the number of variables where the routine first names it */
    bool is_used;   /* the binder sets it */
};

/* The system columns of a row variable are hidden variables, in this order. They have the type
 * void while the row is not that of a trigger. */
enum variable_system_column {
    VARIABLE_CTID,
    VARIABLE_XMIN,
    VARIABLE_TABLEOID,
    VARIABLE_SYSTEM_COUNT
};
/* The names of those, then of PostgreSQL's other system columns, then NULL. */
extern const char *const variable_system_names[];
/* Returns the place in that list, or -1. */
int variable_system_column_named(const char *name);

/* Which one counts where a name is both a column and a variable. */
enum variable_conflict { CONFLICT_IS_ERROR, CONFLICT_USES_VARIABLE, CONFLICT_USES_COLUMN };

struct bind_variables {
    const struct variable_name *names;
    enum variable_conflict conflict;
    const struct row_shape **shapes; /* by number; NULL: no record, or it has no value yet */
    uint32_t *collations;            /* by number, as %TYPE gave them; 0: none */
    uint32_t *relations; /* by number: whose row it is, without a row type; NULL: all 0 */
    const unsigned *system_nos;    /* by number: its first system column, or 0; NULL: all 0 */
    bool *used;                    /* by number; the binder sets them */
    bool *used_whole;              /* the same, without the uses of `fields` */
    struct variable_field *fields; /* only for print_strict_params */
    bool is_expression;      /* the text is no SQL statement, such as SELECT INTO or PERFORM */
    unsigned assigned_param; /* that gets the value: see bind_as_change(); 0: none */
};

struct variable_field *variable_find_field(struct variable_field *list, unsigned no,
                                           const char *name);

/* "name" or "label.name" at the front of `names`; *taken_out says which. NULL: neither. */
const struct variable_name *variable_find(const struct variable_name *visible,
                                          const char *const *names, unsigned count,
                                          unsigned *taken_out);
/* 55000: a field of a record is used before the record has a value. */
enum status variable_report_unassigned(struct diag *diag, const char *name);
/* 42703 */
enum status variable_report_no_field(struct diag *diag, const char *name, const char *field);
/* Converts a value as PL/pgSQL does: by an assignment cast, or else through its text. It checks
 * domains and lengths. Memory comes from cx->arena. */
MUST_CHECK enum status bind_variable_cast(struct sql_context *cx, const struct type *from,
                                          const struct value *value,
                                          const struct type_field *to, struct expr **expr_out);
/* The same for an expression. NULL: it would be a conversion between two row types. */
MUST_CHECK enum status bind_variable_conversion(struct sql_context *cx, struct expr *value,
                                                const struct type *type, int32_t typmod,
                                                struct expr **expr_out);

/* Is it a list of expressions without a sub-query and without any other clause? */
bool query_is_simple(const struct query *query);

/* An assignment that changes a small part of its own variable. */
enum variable_change {
    CHANGE_NONE,
    CHANGE_APPENDS_TEXT,     /* s := s || text */
    CHANGE_APPENDS_ELEMENT,  /* a := a || element, or array_append() */
    CHANGE_PREPENDS_ELEMENT, /* a := element || a, or array_prepend() */
    CHANGE_APPENDS_ARRAY,    /* a := a || array, or array_cat() */
    CHANGE_SETS_ELEMENT,     /* a[subscript].. := element */
};
/* If `query` computes such a value for parameter `param_no`, it gets the cast to the domain of
 * that parameter. The constraints are thus bound once, and again whenever the plan is. */
MUST_CHECK enum status bind_domain_of_change(struct sql_context *cx, struct query *query,
                                             unsigned param_no);
/* If `query` computes such a value for parameter `param_no`, which is of no domain with a
 * constraint, its columns become the other arguments, and the call becomes a last target that
 * is not computed. Its value may still need the cast to the variable's type. */
void bind_as_change(struct sql_context *cx, struct query *query, unsigned param_no);
/* The place in the call of the variable (`n` 0), or of column `n` - 1. */
unsigned variable_change_argument(enum variable_change change, const struct expr *call,
                                  unsigned n);
/* What bind_as_change() has found. *call_out is that call. */
enum variable_change query_variable_change(const struct query *query,
                                           const struct expr **call_out);
