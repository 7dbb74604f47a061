/* frame.h: one call of a program: what the files of the interpreter share.
 *
 * Memory: a variable owns the bytes of its value. All else lies in `scratch`, which is rewound
 * after each statement and each round of a loop.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plpgsql/program.h"
#include "sql/types/array_expanded.h"
#include "sql/types/variable_bytes.h"

struct typed_value {
    const struct type *type;
    struct value value;
    /* Of a `record`: the collations of its fields, which its bytes lack. NULL: none. */
    const struct row_shape *collated;
};

#define PL_CASTING_RESULT "while casting return value to function's return type"

/* The SQL that a frame waits for, as CONTEXT names it. */
struct pl_asked {
    const char *noun, *text;         /* no text: CONTEXT has no line for the statement */
    const struct pl_sql *expression; /* NULL: it is a statement */
};

struct pl_frame {
    struct routine_call *call;
    struct sql_context *cx; /* the session's */
    struct pl_program *program;
    struct arena scratch;
    /* of each variable, by its number */
    struct value *values;
    const struct type **types;
    const struct row_shape **shapes;
    struct buf *bytes;
    struct expanded_array **expanded; /* NULL: the value is not a handle */
    bool has_expanded;                /* at any time so far */
    struct variable_bytes searched;   /* the same bytes, with offsets into them */
    size_t byte_count;                /* of all variables */
    uint64_t catalog_no;              /* when the call began */
    /* The EXIT, CONTINUE or RETURN that statements are being left for; NULL: none. */
    const struct pl_statement *leaving;
    uint64_t row_count;
    unsigned round_count;               /* of all its loops */
    const struct diag *caught;          /* in a handler; else NULL */
    const struct pl_statement *running; /* the innermost; for the CONTEXT of warnings */
    const struct pl_variable *starting; /* whose default is being computed; else NULL */
    bool casts_result;                  /* of RETURN */
    struct pl_asked asked;
    bool has_context; /* the error on its way out names this call already */
};

#define pl__error(frame, condition, ...)                                                       \
    diag_fail((frame)->cx->diag, STATUS_INVALID, pl__condition_code((condition), NULL),        \
              __VA_ARGS__)

/* In a stretch, a call only computes direct expressions and assigns them. Nothing that a plan
 * stands on changes meanwhile, so each plan is checked once. All else ends the stretch: a
 * query, a cast, another type of a variable, and the check of a loop for a cancel. */
static inline void
pl__end_stretch(struct pl_frame *f)
{
    f->program->stretch_no++;
}

/* ---- variables.c ---- */
void pl__open_variables(struct pl_frame *f);
void pl__close_variables(struct pl_frame *f);
/* Converts *value_io to the type and the length of `to`. */
MUST_CHECK enum status pl__cast(struct pl_frame *f, struct typed_value *value_io,
                                const struct type_field *to);
/* These convert the value, and copy it. */
MUST_CHECK enum status pl__set(struct pl_frame *f, const struct pl_variable *variable,
                               struct typed_value value);
MUST_CHECK enum status pl__store(struct pl_frame *f, const struct pl_target *target,
                                 struct typed_value value);
/* The system columns of a variable, in the order of enum variable_system_column. */
struct pl_system_columns {
    bool are_known;
    struct value values[VARIABLE_SYSTEM_COUNT];
};
/* pl__set() of what `sql` has just given; `sql` may be NULL. If it only names a variable, the
 * system columns of that one come along. */
MUST_CHECK enum status pl__assign(struct pl_frame *f, const struct pl_variable *variable,
                                  const struct pl_sql *sql, struct typed_value value);
/* After pl__set(), which leaves them unknown. */
void pl__set_system_columns(struct pl_frame *f, unsigned no,
                            const struct pl_system_columns *columns);
/* A row goes into one target of a row type, or field by field into a list of targets. */
MUST_CHECK enum status pl__store_row(struct pl_frame *f, const struct pl_target *targets,
                                     struct typed_value row);
/* Gives the version that the type has now, which may be later than that of the body. */
MUST_CHECK enum status pl__renew_type(struct pl_frame *f, const struct type **type_io);
/* After such a change, these convert the variable to `type`, or to its type as that is now. */
MUST_CHECK enum status pl__convert_variable(struct pl_frame *f, unsigned no,
                                            const struct type *type);
MUST_CHECK enum status pl__renew_variable(struct pl_frame *f, unsigned no);
void pl__set_found(struct pl_frame *f, bool found);

/* ---- in_place.c ---- */
#define PL_OPERANDS_MAX (ARRAY_DIMENSIONS_MAX + 1)
/* `operands` are copies of the row of a query that bind_as_change() has rewritten. It changes
 * the variable in place if it can, and then sets value_out->type to NULL. Else that is its new
 * value. */
MUST_CHECK enum status pl__change_in_place(struct pl_frame *f,
                                           const struct pl_variable *variable,
                                           const struct query *query,
                                           const struct value *operands,
                                           struct typed_value *value_out);
/* The same for the result of `query`, an assignment, if that is a proposal. */
MUST_CHECK enum status pl__take_proposal(struct pl_frame *f, const struct pl_variable *variable,
                                         const struct query *query,
                                         struct typed_value *value_io);

/* ---- expanded.c ---- */
/* After an edit of an array that is not expanded. */
void pl__expand_if_due(struct pl_frame *f, unsigned no);
/* After an assignment that has replaced the whole variable. */
void pl__note_assignment(struct pl_frame *f, const struct pl_statement *s);
/* The call by which an assignment can make a proposal for its variable, or NULL. */
const struct expr *pl__proposing_call(const struct pl_frame *f, const struct query *query,
                                      unsigned no);
size_t pl__expanded_memory_max(const struct pl_frame *f, unsigned no);
/* One of these is due before a value is read other than by a plan. */
void pl__flatten(const struct pl_frame *f, unsigned no);
void pl__flatten_all(const struct pl_frame *f);
void pl__forget_expanded(const struct pl_frame *f, unsigned no); /* the value is lost */

/* ---- run_sql.c ---- */
/* The value lies in `scratch`. */
MUST_CHECK enum status pl__evaluate(struct pl_frame *f, struct pl_sql *sql,
                                    struct typed_value *value_out);
MUST_CHECK enum status pl__evaluate_as(struct pl_frame *f, struct pl_sql *sql,
                                       const struct type *type, struct value *value_out);
/* NULL counts as false. */
MUST_CHECK enum status pl__test(struct pl_frame *f, struct pl_sql *sql, bool *holds_out);
/* The output text of the value; NULL for NULL. */
MUST_CHECK enum status pl__evaluate_text(struct pl_frame *f, struct pl_sql *sql,
                                         const char **text_out);
/* Runs the static or dynamic SQL of `s`, and calls `take` with each row as a record, until it
 * says that it wants no more. */
struct pl_rows {
    const struct pl_statement *statement;
    enum status (*take)(struct pl_frame *f, struct pl_rows *rows, struct typed_value row);
    const struct plan_unit *unit; /* while `take` runs; NULL: the statement has no plan */
    bool is_done;                 /* set by `take` */
    bool has_result, changes;     /* set before the first row */
    uint64_t taken_count;         /* before this row */
    uint64_t row_count;           /* at the end: ROW_COUNT */
    struct bind_params arguments; /* of EXECUTE .. USING; set before the first row */
    struct value *argument_values;
    struct typed_value no_row;        /* at the end, if none was taken: NULL in each column */
    const struct row_shape *collated; /* of its rows: see struct typed_value */
};
MUST_CHECK enum status pl__each_row(struct pl_frame *f, struct pl_rows *rows);

/* Makes a record of one row. `batch` NULL: it has NULL in each column. */
struct pl_columns {
    const struct sql_column *items;
    unsigned count;
};
MUST_CHECK enum status pl__make_row(struct pl_frame *f, struct pl_columns columns,
                                    const struct batch *batch, unsigned row,
                                    struct typed_value *row_out);
/* typed_value.collated of the rows of a plan, if the target of `s` is a `record` variable. */
const struct row_shape *pl__collations_of_rows(struct pl_frame *f, const struct pl_statement *s,
                                               const struct plan_unit *unit);
/* Makes the variables the parameters of a statement that another module plans. */
MUST_CHECK enum status pl__describe_static(struct pl_frame *f, struct pl_sql *sql);
/* Opens the query of a static statement, with copies of the variables if `copies`. After a
 * failure there is nothing to close. */
MUST_CHECK enum status pl__open_static(struct pl_frame *f, struct pl_sql *sql, bool copies,
                                       struct routine_query *query);
/* Parses the text of an EXECUTE, with a reference, and computes its USING into `rows`. */
MUST_CHECK enum status pl__read_dynamic(struct pl_frame *f, struct pl_rows *rows,
                                        struct sql_prepared **prepared_out);
/* The statement becomes the internal query of an error with a position, or else CONTEXT. */
enum status pl__name_statement(struct pl_frame *f, enum status status, const char *noun,
                               const char *text);
/* Has the expression a sub-query or a clause? Before its first plan, only FROM tells. */
bool pl__is_query(const struct pl_sql *expression);

/* ---- run_loops.c ---- */
/* One round of a loop. *is_over_out: the loop is being left. */
MUST_CHECK enum status pl__run_round(struct pl_frame *f, const struct pl_statement *loop,
                                     bool *is_over_out);

/* ---- run.c ---- */
MUST_CHECK enum status pl__run_list(struct pl_frame *f, const struct pl_statement *list);
/* Gives an error its line of CONTEXT, once. `where` is "at RAISE" or the like. */
enum status pl__locate(struct pl_frame *f, enum status status, int line, const char *where);
/* PG_CONTEXT: where this call and those around it stand. The text lies in `scratch`. */
MUST_CHECK enum status pl__call_stack(struct pl_frame *f, const char **text_out);
/* Sends the failure in cx->diag as a warning, and clears it. */
void pl__warn(struct pl_frame *f);

/* ---- run_return.c ---- */
/* 42804 with `message` unless the fields of the row have the wanted types. */
MUST_CHECK enum status pl__check_columns(struct pl_frame *f, struct typed_value row,
                                         const struct type_field *wanted, unsigned count,
                                         const char *message);

/* ---- run_trigger.c ---- */
MUST_CHECK enum status pl__set_trigger_variables(struct pl_frame *f);
void pl__set_event_variables(struct pl_frame *f); /* TG_EVENT and TG_TAG, which follow FOUND */
/* RETURN of a row or of NULL. */
MUST_CHECK enum status pl__give_trigger_row(struct pl_frame *f, struct typed_value row);

/* ---- extra_checks.c ---- */
bool pl__checks(const struct pl_frame *f, enum extra_check check); /* as error or as warning */
/* strict_multi_assignment, where a row goes into `target_count` variables or fields. */
MUST_CHECK enum status pl__check_width(struct pl_frame *f, unsigned field_count,
                                       unsigned target_count);
/* Fails because INTO has got no row, or a second one. That may be only a warning. */
MUST_CHECK enum status pl__report_row_count(struct pl_frame *f, const struct pl_rows *rows);

/* ---- run_errors.c ---- */
/* The body of a block that has handlers. */
MUST_CHECK enum status pl__run_guarded(struct pl_frame *f, const struct pl_statement *s);

typedef enum status pl_run_fn(struct pl_frame *f, const struct pl_statement *s);
#define PL_STATEMENT(kind, name, run) pl_run_fn pl__run_##run;
#include "sql/plpgsql/statements.def"
#undef PL_STATEMENT
