/* stored_keys.h: the key columns that an index really has. There may be more than SQL shows.
 *
 * Thread: the transaction's.
 * See:    sql/catalog/objects/covering.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

/* As the snapshot sees it; NULL if it sees no such index. */
const struct index_definition *index_stored_definition(struct txn *txn, struct object_id index);
/* Of the tree that the scan reads. It is lent until the scan is stopped. */
const struct index_definition *index_scan_definition(const struct index_scan *scan);
/* As index_rebuild() of the index that `keys` names. It keeps its first `kept_count` columns,
 * and gets the others from `keys`. Without a computation, it keeps the one that it has. */
MUST_CHECK enum status
index_rebuild_with_keys(struct txn *txn, const struct index_definition *keys,
                        unsigned kept_count, const struct index_computation *computation,
                        struct change_result *result_out, struct diag *diag);
