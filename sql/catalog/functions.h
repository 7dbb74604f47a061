/* functions.h: the functions of users: rows of rustydb_function, in the caller's transaction.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/user_function.h"

MUST_CHECK enum status catalog_find_functions(struct sql_context *cx,
                                              const struct function_search *search,
                                              struct user_function **list_out);
/* Adds a function and gives it an oid, or replaces the one whose oid it has. */
MUST_CHECK enum status catalog_put_function(struct sql_context *cx,
                                            struct user_function *function);
MUST_CHECK enum status catalog_drop_function(struct sql_context *cx, uint32_t oid);
/* As a text[]; NULL if no parameter has a name. */
struct value catalog_argument_names(struct arena *arena, const struct user_function *function);
