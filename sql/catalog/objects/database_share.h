/* database_share.h: how much of a catalog table, which all databases share, counts to one.
 *
 * Promises: reading a table for this counts as no use of it. A session's own share is read
 *           once for all sessions of its database, until a catalog changes.
 * Thread:   the session's.
 * See:      docs/adr/0092-databases.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* From 0 to 1, and 1 for all databases together. Large objects go by their pages, and all other
 * tables by the number of relations. */
struct catalog_shares {
    double definitions, large_objects;
};
MUST_CHECK enum status catalog_shares_of(struct sql_context *cx, uint32_t database,
                                         struct catalog_shares *shares_out);

/* Takes the size of `table` or of one of its indexes, and leaves the part of the rows that the
 * context's database sees. Only a catalog table has others. */
MUST_CHECK enum status catalog_keep_own_size(struct sql_context *cx, struct object_id table,
                                             struct object_size *size_io);
