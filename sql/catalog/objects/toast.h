/* toast.h: the `toast.*` storage parameters of a table.
 *
 * Promises: they are the reloptions of a row of pg_class with relkind 't', which the table's
 *           reltoastrelid names. pg_dump and psql look for them there. A table gets that row
 *           with its first such parameter, if PostgreSQL would give it a TOAST table.
 * Does not: store anything: long values lie in the table itself (docs/adr/0015-long-values.md).
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "sql/catalog/catalog.h"

#define TOAST_ROWS_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases take the row for a table */

/* The id of that row; 0: the relation has none. */
MUST_CHECK enum status catalog_toast_of(struct sql_context *cx, struct object_id relation,
                                        struct object_id *toast_out);
/* `options` is "{name=value,..}" or NULL. Before TOAST_ROWS_SINCE they are not kept. */
MUST_CHECK enum status catalog_set_toast_options(struct sql_context *cx, struct object_id table,
                                                 const char *options);
