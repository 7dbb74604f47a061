/* rules_internal.h: what the files about rules share. rule_bind.c binds a rule, rule_rows.c
 * joins its actions to the rows of a statement, and rules.c decides what runs in which order.
 *
 * Thread: the session's.
 * See:    docs/adr/0123-rules.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind_internal.h"
#include "sql/catalog/objects/rule.h"

enum { RULE_RANGE_OLD, RULE_RANGE_NEW, RULE_RANGE_COUNT };

struct bound_rule {
    struct ast_rule ast;
    struct query *frame; /* has the ranges OLD and NEW, and the condition as its WHERE */
    /* One level further in than `frame`. A NOTIFY has become a call of pg_notify(). */
    struct query **actions;
};

/* ---- rule_bind.c ---- */
MUST_CHECK enum status rule__bind(struct binder *b, const struct table_def *table,
                                  const struct ast_rule *ast, struct bound_rule *rule_out);
/* Its relations are used with the privileges of the table's owner. */
MUST_CHECK enum status rule__bind_stored(struct binder *b, const struct table_def *table,
                                         const struct rule_def *rule,
                                         struct bound_rule *rule_out);
/* Refuses OLD and NEW where they cannot stand, and a RETURNING that does not fit the table. */
MUST_CHECK enum status rule__check(struct binder *b, const struct table_def *table,
                                   const struct bound_rule *rule);

/* ---- rule_rows.c ---- */
/* Makes a statement of an action. It runs for the rows of `change` that meet the condition. */
MUST_CHECK enum status rule__join_action(struct binder *b, const struct query *change,
                                         const struct bound_rule *rule, unsigned action_no,
                                         struct query **statement_out);
/* Makes the change pass by the rows that meet the condition of a rule. */
void rule__leave_out_rows(struct binder *b, struct query *change, const struct expr *condition);

/* ---- rules.c ---- */
/* Applies the rules of the relations that the statement changes: see `struct rule_steps`. */
MUST_CHECK enum status rules__apply(struct sql_context *cx, struct query *statement);
/* Returns `rule` or the first one behind it that fires for such a statement, or NULL. */
const struct rule_def *rules__next(const struct sql_context *cx, const struct rule_def *rule,
                                   enum query_kind kind);
/* Fails with 0A000. */
MUST_CHECK enum status rules__refuse(struct binder *b, const char *message);
