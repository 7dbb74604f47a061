/* freshness.c: see freshness.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/reads/freshness.h"

#include <string.h>

static void
remove_marks(struct freshness *freshness, unsigned from, unsigned count)
{
    freshness->count -= count;
    memmove(freshness->marks + from, freshness->marks + from + count,
            (freshness->count - from) * sizeof(freshness->marks[0]));
}

static unsigned
count_applied(const struct freshness *freshness, uint64_t applied_index)
{
    unsigned count = 0;
    while (count < freshness->count && freshness->marks[count].index <= applied_index) {
        count++;
    }
    return count;
}

/* The inner mark whose neighbours are closest in time: without it the marks stay most even. */
static unsigned
least_useful(const struct freshness *freshness)
{
    const struct freshness_mark *marks = freshness->marks;
    unsigned best = 1;
    for (unsigned i = 2; i + 1 < freshness->count; i++) {
        if (marks[i + 1].asked_ns - marks[i - 1].asked_ns <
            marks[best + 1].asked_ns - marks[best - 1].asked_ns) {
            best = i;
        }
    }
    return best;
}

void
freshness_add(struct freshness *freshness, struct freshness_mark mark, uint64_t applied_index)
{
    while (freshness->count > 0 && freshness->marks[freshness->count - 1].index >= mark.index) {
        freshness->count--; /* the new mark says more */
    }
    unsigned applied = count_applied(freshness, applied_index);
    if (applied > 1) {
        remove_marks(freshness, 0, applied - 1); /* the newest applied mark says more */
    }
    if (freshness->count == FRESHNESS_MARKS_MAX) {
        remove_marks(freshness, least_useful(freshness), 1);
    }
    freshness->marks[freshness->count++] = mark;
}

bool
freshness_index_since(const struct freshness *freshness, int64_t since_ns, uint64_t *index_out)
{
    for (unsigned i = 0; i < freshness->count; i++) {
        if (freshness->marks[i].asked_ns > since_ns) {
            *index_out = freshness->marks[i].index;
            return true;
        }
    }
    return false;
}

bool
freshness_complete_until(const struct freshness *freshness, uint64_t applied_index,
                         int64_t *until_ns_out)
{
    unsigned applied = count_applied(freshness, applied_index);
    if (applied > 0) {
        *until_ns_out = freshness->marks[applied - 1].asked_ns;
    }
    return applied > 0;
}
