/* bound_names.h: the relations and columns that the names of a statement mean, so that a
 * routine's statement can be bound by earlier names under the newest definitions.
 *
 * Promises: only the statement's own text is read by the earlier names. Types, privileges,
 *           policies, constraints and triggers are the newest. By `earlier`, the name of a
 *           relation that is gone is looked up as usual.
 * Owns:     all lies in the arena of the binder.  Borrows: the definitions that it has found.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct ast_relation;
struct binder;
struct bound_name;
struct function_search;
struct user_function;

/* bind_params.names points to it. */
struct bound_names {
    const struct bound_names *earlier; /* names mean what they meant there; or NULL */
    bool is_of_snapshot;               /* or what they meant in the snapshot: former_names.h */
    bool lacks_relation; /* by the newest names; only then may a name in use go back */
    const struct bound_name *first; /* the binder adds to it */
};

/* Might a text that has failed in this way be valid if its names meant something else? */
bool bound_names_may_help(enum status status, const struct diag *diag);
/* Has the statement reached the table by names that are not its newest? */
bool bound_names_are_former(const struct bound_names *names, const struct table_def *table);

/* catalog_get_table() for a name in the statement. */
MUST_CHECK enum status bound_names__find(struct binder *b, const struct ast_relation *relation,
                                         const struct table_def **table_out);
/* Returns `table` with the names that the statement has for it, its schema and its columns. Use
 * the result for nothing but names. */
const struct table_def *bound_names__of(const struct binder *b, const struct table_def *table);
/* Gives the name that the statement's field of `type` has now. */
MUST_CHECK enum status bound_names__field(struct binder *b, const struct type *type,
                                          const char **name_io);
/* user_functions_find() for a name in the statement. */
MUST_CHECK enum status bound_names__functions(struct binder *b,
                                              const struct function_search *search,
                                              struct user_function **list_out);
