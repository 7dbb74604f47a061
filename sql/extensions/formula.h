/* formula.h: operands joined by !, & and |, with parentheses: the query types of extensions.
 *
 * Layout:   the text that PostgreSQL shows, such as "a & !( b | c )".
 * Promises: time and memory are linear in the text, and nothing recurses.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

/* Takes an operand from the start of `text`, which may be empty, and gives its stored form,
 * which has no space or sign of a formula. It takes white space alone by leaving that empty. */
typedef enum status formula_operand_fn(struct slice *text, struct arena *arena,
                                       struct slice *operand_out, struct diag *diag);
MUST_CHECK enum status formula_read(struct slice text, formula_operand_fn *take,
                                    struct arena *arena, struct slice *formula_out,
                                    struct diag *diag);
/* 42601 */
MUST_CHECK enum status formula_refuse(struct diag *diag);

typedef enum status formula_test_fn(void *arg, struct slice operand, bool *holds_out,
                                    struct diag *diag);
/* Tests each operand once. */
MUST_CHECK enum status formula_holds(struct slice formula, formula_test_fn *test, void *arg,
                                     bool *holds_out, struct diag *diag);
