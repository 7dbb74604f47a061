/* outdated.h: the rule for definitions that a REPEATABLE READ transaction changes or builds on.
 *
 * Promises: a statement does not build on a definition that others have changed since the
 *           statement began. The catalog rows themselves are compared, so the rule needs
 *           no list of the changes that matter. What ANALYZE notes is no part of a definition.
 * Does not: look for new dependents (references.h), or decide whether rows may still be
 *           written (unchanged.c, which lets harmless changes pass).
 * Fails:    with 40001 and diag.is_stale. In READ COMMITTED, a statement that has not written
 *           yet then begins anew, so call these functions before the first write.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* Is this REPEATABLE READ, and has any catalog table changed since the statement began? */
bool catalog_may_be_outdated(struct sql_context *cx);

/* To be called with a lock on the relation, type or function. 40001 if others have changed or
 * dropped it during a REPEATABLE READ statement, or one of its indexes, or a type inside it. */
MUST_CHECK enum status catalog_refuse_outdated(struct sql_context *cx, uint32_t object);
/* The same in READ COMMITTED, too, for a statement that cannot look again after its wait.
 * `since` is the CSN of a snapshot that the transaction still keeps. */
MUST_CHECK enum status catalog_refuse_changed(struct sql_context *cx, uint32_t object,
                                              struct csn since);
/* For a new column of a table, whose values must meet the newest conditions: keeps ALTER DOMAIN
 * away from each domain inside the type. 40001 as by catalog_refuse_changed(). */
MUST_CHECK enum status catalog_hold_domains(struct sql_context *cx, const struct type *type);
