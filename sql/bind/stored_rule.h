/* stored_rule.h: the condition and the actions of a rule as stored texts (stored.h).
 *
 * The condition is kept as "SELECT condition", and the actions with a semicolon behind each.
 * OLD and NEW are the ranges 0 and 1 of the condition, and of a query around each action.
 * Owns:   results lie in cx->arena.
 * Thread: the session's; needs a transaction in cx->txn.
 * Fails:  as the binder does; 42P17 or 0A000 for what a rule must not have.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/rule.h"
#include "sql/parse/ast.h"

/* Sets the texts of `rule_io`. Appends to `needs`: struct column_need. */
MUST_CHECK enum status stored_rule_make(struct sql_context *cx, const struct table_def *table,
                                        const struct ast_rule *ast, struct rule_def *rule_io,
                                        struct buf *needs);
/* catalog_rule_fn */
MUST_CHECK enum status stored_rule_show(struct sql_context *cx, const struct table_def *table,
                                        const struct rule_def *rule, bool pretty,
                                        struct buf *out);
