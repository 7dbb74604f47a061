/* dependents_walk.h: the steps that dependents.c and dependents_mentions.c share. Each is
 * described where it is defined.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/drop/dependents.h"

#include <limits.h>

#define ANY_COLUMN UINT_MAX

void dependents__note_start(struct dependents *d);
bool dependents__is_going(const struct dependents *d, struct object_id table);
const char *dependents__with_kind(struct sql_context *cx, const struct table_def *table);
MUST_CHECK enum status dependents__add_policy(struct dependents *d,
                                              const struct policy_def *policy,
                                              const char *needs);
MUST_CHECK enum status dependents__walk_views(struct dependents *d, struct object_id relation,
                                              unsigned attribute_no, const char *needs);
MUST_CHECK enum status dependents__add_row_users(struct dependents *d,
                                                 const struct table_def *table,
                                                 unsigned column_no, const char *needs);
