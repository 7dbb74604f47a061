/* key_step.h: the statements of a function of a user as parts of an index expression.
 *
 * A step is a call of `key_step` whose first two arguments are integer constants: its kind and
 * a number. So steps are copied, shown, compiled and stored as other expressions are. Only a
 * key program can run them (sql/exec/key_program_steps.c).
 * See: docs/format/key_program.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

/* These numbers are stored. Each comment lists the further arguments. */
enum key_step_kind {
    /* A statement, then the first value of each variable. It gives the last variable. */
    STEP_CALL,
    STEP_GET,   /* None. It gives the variable with the number. */
    STEP_SET,   /* The value for the variable with the number. */
    STEP_LIST,  /* Statements. The number is its label, or 0. */
    STEP_LEAVE, /* None. It ends the list with that label. */
    STEP_IF,    /* Pairs of a condition and a statement, of which the first true one runs. */
    STEP_LOOP,  /* A statement. */
    STEP_FOR,   /* A statement, and the first value, last value and increment of a variable. */
    STEP_REVERSE, /* The same, counting down. */
    STEP_FOREACH, /* A statement, and the array whose elements the variable takes. */
    /* A statement, then pairs of a text and a handler. The text lists beginnings of SQLSTATEs,
     * each before a comma. Unless the number is 0, that variable gets the code. */
    STEP_TRY,
    STEP_FAIL,  /* SQLSTATE, detail, hint, and the parts of the message. */
    STEP_VALUE, /* A statement. As an expression, it then gives the variable. */
    /* The others work on a buffer of rows. The variable with the number counts its rows, and
     * the variables behind that one have the types of its columns. Rows are counted from 1. */
    STEP_CLEAR,  /* The number of columns. It makes the buffer, or empties it. */
    STEP_APPEND, /* The values of a row. */
    STEP_FIND,   /* A variable for the row's number, and its values. A new row is appended. */
    STEP_FETCH,  /* A variable with a number. The columns' variables get that row, or NULLs. */
    STEP_SORT,   /* Of each key: the column, and 1 or 0 for DESC and for NULLS FIRST. */
    /* The oid of a set-returning function, 1 or 0 for func_call.is_ascii, and the arguments. It
     * appends the rows of the call. */
    STEP_EXPAND,
    /* The oid of an aggregate, a buffer whose rows are the number of a group and the arguments,
     * and a variable that counts the groups. It appends the result of each group. */
    STEP_AGGREGATE,
    STEP_KIND_COUNT,
};
#define STEP_HEAD_COUNT 2U /* arguments before those */

extern const struct func key_step;
