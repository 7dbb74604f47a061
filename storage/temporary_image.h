/* temporary_image.h: the temporary objects of a session as bytes, for the next primary.
 *
 * Promises: tables, indexes and sequences keep their ids and what was committed to them. Rows
 *           keep their order, but get new row ids. Only the definitions that storage has are
 *           read, so a node that is a replica by now can pack whatever the catalog says.
 * Thread:   the session's, between two of its transactions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/store.h"

struct waiter;

/* Appends those of the `ids` (struct object_id) that exist. STATUS_LIMIT if `image` would grow
 * beyond `limit_bytes`. */
MUST_CHECK enum status store_pack_temporary(struct store *store, struct waiter *waiter,
                                            struct slice ids, size_t limit_bytes,
                                            struct buf *image, struct diag *diag);
/* Makes all objects or none, and appends their ids to `ids_out`. STATUS_NOT_LEADER on a node
 * that takes no writes; STATUS_CONFLICT if one of the ids is in use. It waits while another
 * session unpacks one of the ids. */
MUST_CHECK enum status store_unpack_temporary(struct store *store, struct waiter *waiter,
                                              struct slice image, struct buf *ids_out,
                                              struct diag *diag);
