/* node_keys.h: what ALTER SYSTEM has stored for the configuration of the nodes.
 *
 * The table has the archive command and the login rules. PostgreSQL keeps these in files, so
 * pg_read_all_data does not cover the table, and ANALYZE copies none of its values.
 *
 * Thread: the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/host.h"

#define NODE_SETTING_OID 9043u

MUST_CHECK enum status catalog_node_keys(struct sql_context *cx, struct node_key **rows_out);
/* Adds or replaces rows, except those that `unless` has with the same value. */
MUST_CHECK enum status catalog_put_node_keys(struct sql_context *cx,
                                             const struct node_key *rows,
                                             const struct node_key *unless);
