/* functions.h: the functions of users: rows of rustydb_function, in the caller's transaction.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/user_function.h"

MUST_CHECK enum status catalog_find_functions(struct sql_context *cx,
                                              const struct function_search *search,
                                              struct user_function **list_out);
/* Those of all schemas and kinds, also operators and casts. */
MUST_CHECK enum status catalog_functions_named(struct sql_context *cx, const char *name,
                                               struct user_function **list_out);
/* Adds a function and gives it an oid, or replaces the one whose oid it has. */
MUST_CHECK enum status catalog_put_function(struct sql_context *cx,
                                            struct user_function *function);
/* Replaces what its body needs of relations: struct column_need. */
MUST_CHECK enum status catalog_set_function_needs(struct sql_context *cx, uint32_t oid,
                                                  const struct buf *needs);
/* Those that need the relation, or (`attribute_no` not 0) that column of it. */
MUST_CHECK enum status catalog_functions_over(struct sql_context *cx, struct object_id relation,
                                              unsigned attribute_no,
                                              struct user_function **list_out);
/* The body if it is a stored text; else NULL. */
static inline const char *
function_stored_body(const struct user_function *function)
{
    return function->body_form != BODY_QUOTED ? function->body : NULL;
}
MUST_CHECK enum status catalog_drop_function(struct sql_context *cx, uint32_t oid);
/* 0A000 while a node of release 0.6.0 may come back, which would not know of `what`. */
MUST_CHECK enum status catalog_require_routines(struct sql_context *cx, const char *what);
/* pg_proc.proconfig */
struct value catalog_setting_array(struct arena *arena, const struct user_function *function);
/* pg_proc.prolang */
uint32_t catalog_language_of(const struct user_function *function);
/* pg_proc.proargdefaults: a list of stored expressions; NULL: there is none. */
const char *catalog_default_list(struct arena *arena, const struct user_function *function);
/* Arrays with an element for each parameter. As in pg_proc, `names` and `defaults` are NULL if
 * no parameter has one, and `types` and `modes` if all are IN. */
struct parameter_arrays {
    struct value types, modes, names, defaults;
};
struct parameter_arrays catalog_parameter_arrays(struct arena *arena,
                                                 const struct user_function *function);
