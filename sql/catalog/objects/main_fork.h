/* main_fork.h: the length of a table as PostgreSQL's tools understand it.
 *
 * Those tools read a table in ranges of ctids up to relpages or pg_relation_size(). A ctid is
 * made from the row id, and ids are not used again. So after many deletions a table is like a
 * sparse file: longer than the bytes that it stores.
 * Promises: each row that the transaction can see has its ctid in a block within that length.
 * Thread:   the session's.
 * See:      sql/types/tid.h, docs/sql/system-columns.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* The blocks that the table's ctids span; 0 for any other kind of object. */
uint64_t main_fork_blocks(const struct sql_context *cx, struct object_id table);
/* Their bytes, whether a tool divides them by block_size or by 8192. */
uint64_t main_fork_bytes(const struct sql_context *cx, struct object_id table);
/* Is the table longer than what it stores, and would new ids for its rows shorten it? */
bool main_fork_is_sparse(const struct sql_context *cx, struct object_id table);
