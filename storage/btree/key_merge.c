/* key_merge.c: see key_merge.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key_merge.h"

#include <string.h>

/* The first input goes on to its next entry and to its place in the order, or leaves. */
static enum status
advance(struct key_merge *merge, struct diag *diag)
{
    struct key_input *inputs = merge->inputs;
    enum status status =
        key_sorter_next(inputs[0].sorter, &inputs[0].entry, &inputs[0].has_null, diag);
    if (status == STATUS_NOT_FOUND) {
        memmove(inputs, inputs + 1, --merge->count * sizeof(*inputs));
        return STATUS_OK;
    }
    TRY(status);
    for (unsigned i = 1;
         i < merge->count && btree_compare(inputs[i - 1].entry, inputs[i].entry) > 0; i++) {
        const struct key_input later = inputs[i - 1];
        inputs[i - 1] = inputs[i];
        inputs[i] = later;
    }
    return STATUS_OK;
}

enum status
key_merge_add(struct key_merge *merge, struct key_sorter *sorter, struct diag *diag)
{
    ASSERT(merge->count < KEY_MERGE_MAX && !merge->has_begun);
    memmove(merge->inputs + 1, merge->inputs, merge->count++ * sizeof(*merge->inputs));
    merge->inputs[0].sorter = sorter;
    return advance(merge, diag);
}

enum status
key_merge_next(struct key_merge *merge, struct btree_entry *entry_out, bool *has_null_out,
               struct diag *diag)
{
    TRY(merge->has_begun && merge->count > 0 ? advance(merge, diag) : STATUS_OK);
    merge->has_begun = true;
    *entry_out = merge->inputs[0].entry;
    *has_null_out = merge->inputs[0].has_null;
    return merge->count > 0 ? STATUS_OK : STATUS_NOT_FOUND;
}
