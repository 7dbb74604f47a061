/* exec_working_set.c: the memory that the next run of a kept execution will read first.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/working_set.h"
#include "sql/exec/exec_internal.h"

#define SCRATCH_BYTES 192U   /* the vectors of one short row */
#define PLAN_NODE_BYTES 160U /* the fields that all kinds have, and the first of its own */
#define DEPTH_MAX 3U

static void
add_scalars(struct working_set *set, struct px *const *scalars, unsigned count, unsigned depth)
{
    for (unsigned i = 0; i < count && depth < DEPTH_MAX && !working_set_is_full(set); i++) {
        const struct px *px = scalars[i];
        working_set_add(set, &scalars[i], sizeof(struct px *));
        if (px != NULL) {
            working_set_add(set, px, px->arg_count > 0 ? sizeof(*px) : sizeof(*px) / 2);
            add_scalars(set, px->args, px->arg_count, depth + 1);
        }
    }
}

static void
add_scalars_of(struct working_set *set, const struct plan_node *plan)
{
    add_scalars(set, &plan->filter, 1, 0);
    if (plan->kind == PLAN_INDEX_SCAN) {
        add_scalars(set, plan->scan.bounds->equal, plan->scan.bounds->equal_count, 0);
    } else if (plan->kind == PLAN_PROJECT) {
        add_scalars(set, plan->project.targets, plan->column_count, 0);
    } else if (plan->kind == PLAN_INSERT || plan->kind == PLAN_UPDATE) {
        add_scalars(set, plan->modify.values, plan->modify.value_count, 0);
    }
}

void
execution_add_working_set(const struct execution *ex, struct working_set *set)
{
    working_set_add(set, ex, sizeof(*ex));
    working_set_add(set, ex->plan, sizeof(*ex->plan));
    working_set_add(set, ex->plan->locks, sizeof(*ex->plan->locks));
    for (const struct node *node = ex->newest; node != NULL; node = node->older) {
        working_set_add(set, node, node->ops->size);
        working_set_add(set, node->plan, PLAN_NODE_BYTES);
        working_set_add(set, node->plan->types, sizeof(struct type *));
        working_set_add(set, node->scratch.arena.chunk, SCRATCH_BYTES);
        if (node->ops == &exec__index_scan_ops) {
            index_scan__add_working_set(node, set);
        }
    }
    for (const struct node *node = ex->newest; node != NULL; node = node->older) {
        add_scalars_of(set, node->plan);
    }
}
