/* shown_columns.h: columns of catalog tables that a query sees otherwise than they are stored.
 *
 * Promises: the rules read the rows of every release, so a corrected value needs no migration.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct table_def;

#define SHOWN_INPUT_COUNT 3

/* Returns the columns of the same row that the rule for a column reads; NULL: it has none. */
const unsigned *shown_column_find(const struct sql_context *cx, uint32_t relation,
                                  unsigned column_no, unsigned *rule_no_out);
/* The same for xmin of a computed catalog (catalog_xmin.h), whose stored value is NULL. */
const unsigned *shown_xmin_find(const struct table_def *relation, unsigned *rule_no_out);
/* ACLs are stored as text[], and are of the type aclitem[] after finalize. */
bool shown_acls_are_typed(const struct sql_context *cx);
bool shown_column_is_acl(const struct table_def *table, unsigned column_no);
/* Returns the rule that turns a text or text[] with the names of roles into `type`, which is
 * aclitem, its array, or text[] with the names as the database sees them. It reads no
 * input, but the first must not be NULL. */
unsigned shown_acl_rule(const struct type *type);
/* Replaces the stored value by the shown one, whose bytes lie in `arena`. */
MUST_CHECK enum status shown_column_compute(struct sql_context *cx, unsigned rule_no,
                                            const struct value *inputs, struct arena *arena,
                                            struct value *value_io);
