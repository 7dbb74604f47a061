/* domain_rules.h: which rules of domains the temporary rows of a session were held to.
 *
 * Promises: while a session's references are published (references.h), no other session gives
 *           its domains a rule that holds for existing rows. On the way to the next primary
 *           they are not published. So the session keeps a list of the rules that it knows,
 *           and looks for others when it has arrived.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* `condition` is a validated CHECK as it is stored, or NULL for NOT NULL. */
typedef enum status (*domain_rule_fn)(void *arg, uint32_t domain, const char *condition);

/* Makes that list anew. */
MUST_CHECK enum status domain_rules_note(struct sql_context *cx);
/* Waits for each ALTER DOMAIN that checks rows of these domains. */
MUST_CHECK enum status domain_rules_await(struct sql_context *cx);
/* Visits the rules that the list lacks. */
MUST_CHECK enum status domain_rules_each_new(struct sql_context *cx, domain_rule_fn visit,
                                             void *arg);
