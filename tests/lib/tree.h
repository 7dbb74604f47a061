/* tree.h: changes of an index tree that tests make, whatever the rows say.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree.h"
#include "storage/btree/key_list.h"

/* Raises the cluster version, so that leaves get lists of rows. */
void tree_allow_lists(struct pages *pages);
/* Removes all entries of the list, which gets sorted. *removed_out: so many were there. */
MUST_CHECK enum status tree_remove_all(const struct btree *tree, struct key_list *list,
                                       struct warm *warm, size_t *removed_out,
                                       struct diag *diag);
/* One of them. */
MUST_CHECK enum status tree_remove(const struct btree *tree, struct btree_entry entry,
                                   struct warm *warm, bool *removed_out, struct diag *diag);
