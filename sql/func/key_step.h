/* key_step.h: the statements of a function in PL/pgSQL as parts of an index expression.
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
     * each before a comma. */
    STEP_TRY,
    STEP_FAIL, /* SQLSTATE, detail, hint, and the parts of the message. */
    STEP_KIND_COUNT,
};
#define STEP_HEAD_COUNT 2U /* arguments before those */

extern const struct func key_step;
