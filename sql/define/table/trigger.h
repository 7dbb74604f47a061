/* trigger.h: what other definitions need of CREATE TRIGGER.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* Copies the row triggers of `parent` to a new partition, and to the partitions of that. */
MUST_CHECK enum status ddl__inherit_triggers(struct sql_context *cx, struct object_id parent,
                                             struct object_id partition);
/* 0A000 if the table has a row trigger with a transition table. */
MUST_CHECK enum status ddl__check_triggers_attachable(struct sql_context *cx,
                                                      const struct table_def *table,
                                                      bool as_partition);
/* Gives the trigger that has a constraint of this name, or NULL. */
MUST_CHECK enum status ddl__find_constraint_trigger(struct sql_context *cx,
                                                    const struct table_def *table,
                                                    const char *name,
                                                    const struct trigger_def **trigger_out);
/* 2BP01 if a trigger has a constraint of this name. */
MUST_CHECK enum status ddl__keep_trigger_constraint(struct sql_context *cx,
                                                    const struct table_def *table,
                                                    const char *name);
