/* term_scan.h: searches an inverted index.
 *
 * Promises: gives, once each, the ids of all rows whose visible version satisfies all queries.
 *           It may give others, also of rows that the snapshot does not see.
 *           It removes dead entries where it meets many (dead_entries.h).
 * Owns:     pins on the index and its table.  Borrows: txn and the queries.
 * Thread:   a session's.
 * Fails:    as index_scan_open(); 57014.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/terms.h"

struct term_scan;
MUST_CHECK enum status term_scan_open(struct txn *txn, struct object_id index,
                                      const struct term_query *queries, unsigned query_count,
                                      struct term_scan **scan_out, struct diag *diag);
/* Row 0 means the end. */
MUST_CHECK enum status term_scan_next(struct term_scan *scan, struct row_id *row_out,
                                      struct diag *diag);
void term_scan_close(struct term_scan *scan); /* takes scan; NULL is fine */
