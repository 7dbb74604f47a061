/* prune.c: see prune.h. A step yields a set of the key's segments
 * (sql/catalog/partition/partition.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/prune.h"
#include "sql/types/array.h"

#define SEARCH_STEPS 50U /* of one search among the bounds, as waiter_work() counts */

static enum status mark(const struct pruner *pruner, const struct prune_step *step,
                        bool *segments);

/* A comparison with NULL is true of no row. */
static enum status
mark_compared(const struct pruner *pruner, const struct prune_step *step, bool *segments)
{
    struct key_condition condition = {.count = step->count,
                                      .sign = step->sign,
                                      .inclusive = step->inclusive,
                                      .zone = pruner->zone};
    for (unsigned i = 0; i < step->count; i++) {
        const struct px *px = step->values[i];
        condition.types[i] = type_without_domain(px->type);
        condition.values[i] = px->constant;
        if (px->kind != EXPR_CONST) {
            TRY(pruner->evaluate(pruner->arg, px, &condition.values[i]));
        }
        if (condition.values[i].is_null) {
            return STATUS_OK;
        }
    }
    if (step->kind == PRUNE_COMPARE) {
        partition_mark_segments(pruner->partitioning, &condition, segments);
        return STATUS_OK;
    }
    unsigned last = step->count - 1;
    struct array array = array_open(condition.types[last], condition.values[last].bytes);
    condition.types[last] = condition.types[last]->element_type;
    while (array_next(&array, &condition.values[last])) {
        TRY(waiter_progress(SEARCH_STEPS, pruner->diag));
        if (!condition.values[last].is_null) {
            partition_mark_segments(pruner->partitioning, &condition, segments);
        }
    }
    return STATUS_OK;
}

/* `common` has room for two sets. */
static enum status
intersect(const struct pruner *pruner, const struct prune_step *step, bool *common)
{
    unsigned count = pruner->partitioning->segment_count;
    bool *one = common + count;
    TRY(mark(pruner, step->steps[0], common));
    for (unsigned i = 1; i < step->count; i++) {
        memset(one, false, count);
        TRY(mark(pruner, step->steps[i], one));
        for (unsigned k = 0; k < count; k++) {
            common[k] &= one[k];
        }
    }
    return STATUS_OK;
}

/* The sets are freed at once: an OR may have thousands of such arms. */
static enum status
mark_common(const struct pruner *pruner, const struct prune_step *step, bool *segments)
{
    unsigned count = pruner->partitioning->segment_count;
    bool *common = memory_zalloc_anyway(2 * (size_t)count);
    enum status status = intersect(pruner, step, common);
    for (unsigned k = 0; k < count; k++) {
        segments[k] |= common[k];
    }
    memory_free(common);
    return status;
}

/* Adds the segments in which the step may be true. */
static enum status
mark(const struct pruner *pruner, const struct prune_step *step, bool *segments)
{
    const struct partitioning *p = pruner->partitioning;
    TRY(waiter_progress(SEARCH_STEPS + p->segment_count, pruner->diag));
    if (step == NULL || (step->values != NULL && step->varies && pruner->evaluate == NULL)) {
        memset(segments, true, p->segment_count);
        return STATUS_OK;
    }
    switch (step->kind) {
    case PRUNE_AND:
        return mark_common(pruner, step, segments);
    case PRUNE_OR:
        for (unsigned i = 0; i < step->count; i++) {
            TRY(mark(pruner, step->steps[i], segments));
        }
        return STATUS_OK;
    case PRUNE_NULL:
        segments[partition_null_segment(p)] = true;
        return STATUS_OK;
    case PRUNE_NOT_NULL:
        memset(segments, true, p->segment_count - 1);
        return STATUS_OK;
    default:
        return mark_compared(pruner, step, segments);
    }
}

enum status
prune_partitions(const struct pruner *pruner, const struct prune_step *step, bool **kept_out)
{
    const struct partitioning *p = pruner->partitioning;
    bool *segments = arena_array(pruner->arena, bool, p->segment_count);
    *kept_out = arena_array(pruner->arena, bool, p->count + 1);
    TRY(mark(pruner, step, segments));
    for (unsigned i = 0; i < p->segment_count; i++) {
        int owner = p->owners[i] != PARTITION_NONE ? p->owners[i] : p->default_no;
        if (segments[i] && owner != PARTITION_NONE) {
            (*kept_out)[owner] = true;
        }
    }
    for (unsigned i = 0; p->expressions != NULL && i < p->count; i++) {
        (*kept_out)[i] |= !key_basis_equal(&p->partitions[i].basis, &pruner->basis);
    }
    return STATUS_OK;
}
