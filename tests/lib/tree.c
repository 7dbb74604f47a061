/* tree.c: see tree.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/tree.h"
#include "base/release.h"
#include "storage/page/pages_versions.h"

void
tree_allow_lists(struct pages *pages)
{
    gate_enter(pages);
    pages_raise_cluster_version(pages, release_running()->version);
    gate_leave(pages);
}

static enum status
let_it_go(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    UNUSED(arg);
    UNUSED(entry);
    UNUSED(diag);
    *keep_out = false;
    return STATUS_OK;
}

enum status
tree_remove_all(const struct btree *tree, struct key_list *list, struct warm *warm,
                size_t *removed_out, struct diag *diag)
{
    *removed_out = 0;
    key_list_sort(list);
    for (size_t at = 0; at < list->count;) {
        size_t removed = 0;
        TRY(btree_remove_run(tree, list, &at, warm, let_it_go, NULL, &removed, diag));
        *removed_out += removed;
    }
    return STATUS_OK;
}

enum status
tree_remove(const struct btree *tree, struct btree_entry entry, struct warm *warm,
            bool *removed_out, struct diag *diag)
{
    struct key_list list = {0};
    size_t removed = 0;
    key_list_add(&list, entry, false);
    enum status status = tree_remove_all(tree, &list, warm, &removed, diag);
    key_list_deinit(&list);
    *removed_out = removed == 1;
    return status;
}
