/* bloat.h: the room that a rebuild of a table or an index would return, from a sample of its
 * pages on this node.
 *
 * Promises: it reads about 64 pages of an object, takes no lock, and does not push pages that
 *           are in use out of the buffer pool. It is not counted as a scan.
 * Thread:   any, outside the gate. The caller has a snapshot, which keeps a tree that a rebuild
 *           replaces meanwhile.
 * Fails:    as pages.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

/* A figure that is not known is NAN: the object is not committed or is being built, or the
 * sample met no row. */
struct bloat {
    uint64_t bytes; /* of the index, or of the table's heap and row map */
    double fill;    /* the share of a leaf or page that entries or row versions take, 0 to 1 */
    double share;   /* of `bytes` that REINDEX or VACUUM FULL would return, 0 to 1 */
};
MUST_CHECK enum status object_bloat(struct store *store, struct object_id object,
                                    struct bloat *bloat_out, struct diag *diag);
