/* former_names.h: what a name meant in the snapshot. Release 0.6.0 read REPEATABLE READ and the
 * STABLE functions of an open query by these names, so they count where the newest ones fail.
 *
 * Promises: only the name goes back. What is found is the newest form of that object, if it
 *           still exists and the role has USAGE on its former and its newest schema. Nothing is
 *           found unless catalog_has_former_names().
 * Owns:     nothing. Results live as long as those of other lookups in the context.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct function_search;
struct user_function;

/* Has the context newer definitions than its snapshot? */
bool catalog_has_former_names(const struct sql_context *cx);

struct former_table {
    const struct table_def *then; /* use it for nothing but names; NULL: the name was unused */
    const struct table_def *now;  /* NULL: it is gone, or out of the role's reach */
};
MUST_CHECK enum status catalog_former_table(struct sql_context *cx, const char *schema,
                                            const char *name, struct former_table *out);
/* catalog_get_table(), which takes the former meaning of a name that has none now. */
MUST_CHECK enum status catalog_get_table_or_former(struct sql_context *cx, const char *schema,
                                                   const char *name,
                                                   const struct table_def **table_out);
/* NULL in the results of these two: there is none. */
MUST_CHECK enum status catalog_former_type(struct sql_context *cx, const char *schema,
                                           const char *name, const struct type **type_out);
MUST_CHECK enum status catalog_former_functions(struct sql_context *cx,
                                                const struct function_search *search,
                                                struct user_function **list_out);
/* Replaces the former name of a field of `type` by its newest one. That of a dropped field
 * becomes empty, and any other name stays. */
MUST_CHECK enum status catalog_follow_field(struct sql_context *cx, const struct type *type,
                                            const char **name_io);
/* The same, only if no field has the name now. */
MUST_CHECK enum status catalog_follow_missing_field(struct sql_context *cx,
                                                    const struct type *type,
                                                    const char **name_io);
