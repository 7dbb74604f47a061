/* same_bytes.h: can a column get another type while its stored values stay as they are?
 *
 * Promises: the answer is yes wherever PostgreSQL leaves the rows in place and both types are
 *           stored alike here. That matters beyond speed, because an older snapshot finds a
 *           rewritten table empty.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/catalog/catalog.h"

/* Is `value` the column with the number `no`, perhaps behind casts that change no bytes and
 * cannot fail? */
bool same_bytes_as_column(const struct sql_context *cx, const struct expr *value, unsigned no);
/* Do the same bytes compare alike in both types? */
bool same_bytes_compare_alike(const struct type *a, const struct type *b);
