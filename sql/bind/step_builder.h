/* step_builder.h: the steps and variables of one function in an index, while they are made.
 *
 * Owns:     nothing; all lies in cx->arena.
 * Thread:   the session's.
 * See:      sql/func/key_step.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/func/key_step.h"

/* More operations than a key program has room for. Nested calls can multiply their number. */
#define KEY_OPERATIONS_MAX 30000U
#define STEP_NO_LABEL 0U

struct step_builder {
    struct sql_context *cx;
    const struct user_function *function;
    struct expr *call; /* the STEP_CALL; the variable that is added last is its result */
    struct expr *body; /* its STEP_LIST */
    unsigned label_count, operation_count;
};

void step_builder_init(struct step_builder *b, struct sql_context *cx,
                       const struct user_function *function);
/* Takes the error out of cx->diag, and returns a whole call that raises it for every row. */
struct expr *step_failing_call(struct sql_context *cx, const struct type *result,
                               const char *hint);
/* 0A000: "Its body has `what`." */
enum status step_refuse(const struct step_builder *b, const char *what);

/* ---- expressions ---- */
struct expr *step_expr(struct step_builder *b, enum expr_kind kind, const struct type *type);
struct expr *step_constant(struct step_builder *b, const struct type *type, struct value value);
struct expr *step_null(struct step_builder *b, const struct type *type);
struct expr *step_bool(struct step_builder *b, bool value);
struct expr *step_int(struct step_builder *b, unsigned value);
struct expr *step_text(struct step_builder *b, const char *text);
/* IS NULL and the other tests of one operand. */
struct expr *step_test(struct step_builder *b, enum expr_kind kind, struct expr *operand);
/* A built-in operator over two integers. */
struct expr *step_operator(struct step_builder *b, struct expr *left, const char *sign,
                           struct expr *right);
/* Appends an argument to an expression or step that this module has made, and returns `to`. */
struct expr *step_add(struct step_builder *b, struct expr *to, struct expr *arg);

/* ---- variables: each is NULL when the call begins ---- */
unsigned step_variable(struct step_builder *b, const struct type *type);
/* Gives a variable another first value, and the type of that value. */
void step_begin_with(struct step_builder *b, unsigned no, struct expr *value);
/* The same for an input of the function, counted from 0. */
void step_begin_with_input(struct step_builder *b, unsigned no, unsigned input_no);
struct expr *step_get(struct step_builder *b, unsigned no);

/* ---- statements ---- */
struct expr *step_new(struct step_builder *b, enum key_step_kind kind, unsigned no);
struct expr *step_failure(struct step_builder *b, const char *sqlstate, const char *hint,
                          const char *message);
/* Appends a new step to `to`, and returns the new one. */
struct expr *step_into(struct step_builder *b, struct expr *to, enum key_step_kind kind,
                       unsigned no);
void step_set(struct step_builder *b, struct expr *list, unsigned no, struct expr *value);
/* Stores the value in a new variable, and returns its number. */
unsigned step_keep(struct step_builder *b, struct expr *list, struct expr *value);
/* Returns the list that runs if the condition is true. */
struct expr *step_if(struct step_builder *b, struct expr *list, struct expr *condition);
/* Returns the list that runs while variable `no` counts from `first` to `last`. */
struct expr *step_for(struct step_builder *b, struct expr *list, unsigned no,
                      struct expr *first, struct expr *last);
