/* written.c: see written.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/written.h"

void
written__add(struct binder *b, struct written_note note)
{
    if (bind__is_only_shown(b)) {
        struct written_note *kept = arena_new(b->arena, struct written_note);
        *kept = note;
        kept->next = b->params->notes;
        b->params->notes = kept;
    }
}

const struct written_note *
written__find(const struct written_note *notes, const void *key)
{
    while (notes != NULL && notes->key != key) {
        notes = notes->next;
    }
    ASSERT(notes != NULL);
    return notes;
}
