/* parse.h: SQL text to our own tree, by PostgreSQL's grammar.
 *
 * Promises: texts that PostgreSQL 15 parses are parsed; a syntax error has PostgreSQL's message
 *           and position. No text harms the node: nesting and operator chains are bounded
 *           before the grammar sees them (54001). What the tree cannot express is a statement
 *           of its own (AST_UNSUPPORTED) that answers 0A000 when it is run.
 * Does not: look at names or types (sql/bind).
 * Owns:     the tree lies in `arena`, whose budget it keeps to (53200).
 * Thread:   any with a stack of THREAD_STACK_BYTES.
 * See:      ast.h for the tree; README.md for who may include pg_query.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/status.h"
#include "sql/parse/ast.h"

/* All statements of a text; an empty one has none. Each knows where its text lies. */
struct parsed_script {
    unsigned count;
    struct ast_statement **statements;
};

MUST_CHECK enum status parse_script(const char *text, struct arena *arena,
                                    struct parsed_script *script_out, struct diag *diag);
/* Expressions with commas between, as definitions keep them in the catalog. */
MUST_CHECK enum status parse_expressions(const char *text, struct arena *arena,
                                         struct ast_expr ***exprs_out, unsigned *count_out,
                                         struct diag *diag);
/* Just one. */
MUST_CHECK enum status parse_expression(const char *text, struct arena *arena,
                                        struct ast_expr **expr_out, struct diag *diag);
/* A CREATE TABLE, CREATE INDEX or ALTER TABLE .. ADD CONSTRAINT that was written from another
 * table's definition. Its expressions and the types of its columns get `is_copied`: the user
 * has not named their objects, and so needs no USAGE on the schemas of those. */
MUST_CHECK enum status parse_copied_statement(const char *text, struct arena *arena,
                                              struct ast_statement **statement_out,
                                              struct diag *diag);
