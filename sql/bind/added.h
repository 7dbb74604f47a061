/* added.h: keeps out of definitions what a release after the cluster version has added.
 *
 * Until finalize the cluster can go back to an earlier binary, which must be able to bind all
 * definitions. The additions are the functions and system relations of sql/func/added.def,
 * several types, casts of void, and fields of a record that a scalar sub-query gives. What
 * that binary accepts in a definition is no addition, even if it cannot run it, as with some
 * regular expressions.
 *
 * Thread: the session's.
 * Fails:  0A000, with a hint that names finalize.
 * See:    docs/adr/0057-versions.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

MUST_CHECK enum status added_check_expr(struct sql_context *cx, const struct expr *expr);
MUST_CHECK enum status added_check_query(struct sql_context *cx, const struct query *query);
/* For a definition that keeps the function's number. */
MUST_CHECK enum status added_check_function(struct sql_context *cx, const struct func *func);
MUST_CHECK enum status added_check_type(struct sql_context *cx, const struct type *type);
/* For the call of a user's function in `place`, such as "a generated column". */
MUST_CHECK enum status added_check_call(struct sql_context *cx, const char *place);
