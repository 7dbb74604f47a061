/* kept_rows.h: what a key has found in an index of a catalog, kept by the generation.
 *
 * Promises: the rows are those that the index would give now, in its order. They are kept and
 *           used only while the context reads exactly the generation's catalogs. A scan reads
 *           no more than it would without this.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/rows.h"

/* Begins a scan of `index`. True: scan->kept has the rows of the key, so it opens no index. */
bool kept_rows_find(struct sql_context *cx, uint32_t index, struct slice key,
                    struct catalog_scan *scan);
/* Moves the next of them into scan->rows. */
void kept_rows_fetch(struct catalog_scan *scan);
/* The index has given scan->rows. `are_last`: it has no more. */
void kept_rows_note(struct sql_context *cx, struct catalog_scan *scan, bool are_last);
void kept_rows_close(struct catalog_scan *scan);
