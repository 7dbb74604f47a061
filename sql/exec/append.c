/* append.c: the scans of a partitioned table, one after the other. At each start the values of
 * parameters and outer rows prune them (sql/plan/prune.h). A scan is opened when it is first
 * needed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"
#include "sql/plan/prune.h"

struct append_node {
    struct node node;
    struct node **scans; /* NULL: not opened yet */
    bool *is_pruned;
    bool has_pruned;
    unsigned done_count;
    struct node *running;
};

static enum status
append_open(struct node *node)
{
    struct append_node *append = (struct append_node *)node;
    unsigned count = node->plan->scan.append->count;
    append->scans = arena_array(&node->ex->arena, struct node *, count + 1);
    append->is_pruned = arena_array(&node->ex->arena, bool, count + 1);
    return STATUS_OK;
}

static void
leave_scan(struct append_node *append)
{
    if (append->running != NULL) {
        exec__restart(append->running); /* gives its pages back */
        append->running = NULL;
    }
}

static void
append_restart(struct node *node)
{
    struct append_node *append = (struct append_node *)node;
    leave_scan(append);
    append->has_pruned = false;
    append->done_count = 0;
}

static enum status
evaluate(void *arg, const struct px *px, struct value *value_out)
{
    struct node *node = arg;
    return px__value(node->ex, px, &node->scratch.arena, value_out);
}

static enum status
prune(struct append_node *append)
{
    struct node *node = &append->node;
    const struct plan_append *plan = node->plan->scan.append;
    append->has_pruned = true;
    memset(append->is_pruned, false, plan->count);
    for (const struct prune_level *level = plan->levels; level != NULL; level = level->next) {
        const struct pruner pruner = {.partitioning = level->partitioning,
                                      .basis = level->basis,
                                      .arena = &node->scratch.arena,
                                      .diag = node->ex->cx->diag,
                                      .zone = plan_zone(node->ex->cx),
                                      .evaluate = evaluate,
                                      .arg = node};
        const unsigned *first = level->first_scans;
        bool *kept;
        scratch__reset(&node->scratch);
        TRY(prune_partitions(&pruner, level->step, &kept));
        for (unsigned i = 0; i < level->partitioning->count; i++) {
            for (unsigned scan = first[i]; !kept[i] && scan < first[i + 1]; scan++) {
                append->is_pruned[scan] = true;
            }
        }
    }
    return STATUS_OK;
}

/* `running` stays NULL at the end. */
static enum status
start_next_scan(struct append_node *append)
{
    struct node *node = &append->node;
    const struct plan_append *plan = node->plan->scan.append;
    TRY(append->has_pruned ? STATUS_OK : prune(append));
    while (append->running == NULL && append->done_count < plan->count) {
        unsigned no =
            plan->backward ? plan->count - ++append->done_count : append->done_count++;
        if (append->is_pruned[no]) {
            continue;
        }
        if (append->scans[no] == NULL) {
            TRY(exec__open_node(node->ex, plan->scans[no], &append->scans[no]));
        }
        append->running = append->scans[no];
        exec__restart(append->running);
        exec__set_bound(append->running, node->bound);
        exec__expect_rows(append->running, node->expected);
    }
    return STATUS_OK;
}

static enum status
append_next(struct node *node, struct batch **batch_out)
{
    struct append_node *append = (struct append_node *)node;
    for (;;) {
        TRY(start_next_scan(append));
        if (append->running == NULL) {
            return STATUS_OK;
        }
        TRY(exec__next(append->running, batch_out));
        if (*batch_out != NULL) {
            return STATUS_OK;
        }
        leave_scan(append);
    }
}

const struct node_ops exec__append_ops = {.size = sizeof(struct append_node),
                                          .open = append_open,
                                          .restart = append_restart,
                                          .next = append_next};
