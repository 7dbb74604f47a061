/* analyze_due.h: whether a table has changed enough for an automatic ANALYZE.
 *
 * Promises: PostgreSQL's rule, with the table's autovacuum_enabled,
 *           autovacuum_analyze_threshold and autovacuum_analyze_scale_factor.
 * Thread:   the context's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/sql.h"

MUST_CHECK enum status analyze_is_due(struct sql_context *cx, const struct table_def *table,
                                      const struct table_changes *changes, bool *is_due_out);
