/* pace.c: volatile calls below a LIMIT get their rows one at a time, so that they run for no
 * row after the last one that is wanted: WHERE pg_try_advisory_lock(id) LIMIT 1 takes one lock.
 * The same holds in EXISTS and in cursors.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

static bool
has_volatile_target(const struct plan_node *project)
{
    bool found = false;
    for (unsigned i = 0; i < project->column_count; i++) {
        found |= project->project.targets[i]->is_volatile;
    }
    return found;
}

/* Does it give rows before it has read all of its left input? */
static bool
streams(const struct plan_node *node)
{
    switch (node->kind) {
    case PLAN_FILTER:
    case PLAN_PROJECT:
    case PLAN_PROJECT_SET:
    case PLAN_LOCK_ROWS:
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
    case PLAN_SET_OPERATION:
        return true;
    default:
        return node->kind == PLAN_LIMIT && node->limit.limit == NULL;
    }
}

void
plan__pace(struct planner *pl, struct plan_node **link)
{
    while (*link != NULL) {
        struct plan_node *node = *link;
        if (node->filter != NULL && node->filter->is_volatile) {
            *link = plan__filter_above(pl, plan__filter_above(pl, node, NULL), node->filter);
            node->filter = NULL;
        } else if (node->kind == PLAN_PROJECT && has_volatile_target(node)) {
            node->left = plan__filter_above(pl, node->left, NULL);
        } else if (node->kind == PLAN_SET_OPERATION) {
            plan__pace(pl, &node->right);
        } else if (node->kind == PLAN_VALUES_SCAN) {
            node->values.is_paced = true;
        }
        if (node->kind == PLAN_WITH_SCAN && !node->with.query->is_paced) {
            struct plan_with *with = (struct plan_with *)node->with.query;
            with->is_paced = true;
            plan__pace(pl, &with->root);
        }
        if (!streams(node)) {
            return;
        }
        link = &node->left;
    }
}

void
plan__pace_volatile(struct planner *pl, struct plan_node *limit)
{
    struct plan_node **link = &limit->left;
    while ((*link)->kind == PLAN_PROJECT) { /* these learn the limit: exec__set_bound() */
        link = &(*link)->left;
    }
    plan__pace(pl, link);
}
