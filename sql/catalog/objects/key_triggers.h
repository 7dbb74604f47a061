/* key_triggers.h: the internal triggers that pg_trigger shows for foreign and deferrable keys.
 *
 * Promises: they are computed from pg_constraint, and have PostgreSQL's names and functions.
 * Does not: fire them. Keys are enforced without triggers (ADR 0048).
 * Thread:   the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"

/* Those of all keys of the database. */
MUST_CHECK enum status catalog__key_triggers(struct sql_context *cx,
                                             struct trigger_def **list_out);
/* Those on one table. */
MUST_CHECK enum status catalog__key_triggers_of(struct sql_context *cx, struct object_id table,
                                                struct trigger_def **list_out);
/* Those of one constraint, on both of its tables. */
MUST_CHECK enum status catalog__triggers_of_key(struct sql_context *cx, uint32_t constraint,
                                                struct trigger_def **list_out);
/* *trigger_out is NULL if no key has a trigger with that oid. */
MUST_CHECK enum status catalog__find_key_trigger(struct sql_context *cx, uint32_t oid,
                                                 struct trigger_def **trigger_out);
bool catalog__names_key_trigger(const char *name);
