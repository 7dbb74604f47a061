/* options.h: lists of options in parentheses: VACUUM (..), EXPLAIN (..), COPY .. WITH (..).
 *
 * Promises: PostgreSQL's reading of values, and its errors: 42601 for an option that there is
 *           not, with its place, and for a value that is none; 0A000 for what is not built.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/operator_class.h"
#include "sql/context.h"
#include "sql/parse/ast.h"

/* true, false, on, off, 1, 0 without case; no value means true. */
MUST_CHECK enum status option_bool(struct sql_context *cx, const struct ast_option *option,
                                   bool *value_out);
/* "unrecognized VACUUM option "x"" */
MUST_CHECK enum status option_unknown(struct sql_context *cx, const struct ast_option *option,
                                      const char *statement);
/* "VACUUM option "full" is not supported" */
MUST_CHECK enum status option_unsupported(struct sql_context *cx,
                                          const struct ast_option *option,
                                          const char *statement);

enum options_owner { OPTIONS_OF_TABLE, OPTIONS_OF_COLUMN };
/* Storage parameters of a table or column, as text for pg_class.reloptions: "{fillfactor=70}";
 * NULL: none. */
MUST_CHECK enum status storage_options(struct sql_context *cx,
                                       const struct ast_option_list *options,
                                       enum options_owner owner, const char **text_out);
/* The same of an index. */
MUST_CHECK enum status index_options(struct sql_context *cx,
                                     const struct ast_option_list *options,
                                     const struct index_method *method, const char **text_out);
#define TOAST_PREFIX "toast."
/* Those of a table that begin with TOAST_PREFIX, without it, as the same kind of text.
 * storage_options() has checked them, and leaves them out of its own text. */
const char *toast_options(struct arena *arena, const struct ast_option_list *options);
/* As storage_options(), of a view. */
MUST_CHECK enum status view_options(struct sql_context *cx,
                                    const struct ast_option_list *options,
                                    const char **text_out);
