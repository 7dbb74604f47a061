/* unread.c: finds the columns of hash joins that no operator above reads, such as the keys of
 * earlier joins and the unused columns of views. A join does not copy those for each pair.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

/* Returns a flag for each slot. */
static bool *
new_flags(struct arena *arena, unsigned count)
{
    return arena_array(arena, bool, MAX(count, 1U));
}

static void
note_reads(bool *is_read, const struct px *px)
{
    for (unsigned i = 0; px != NULL && i < px->slot_count; i++) {
        is_read[px->slots[i]] = true;
    }
}

static void descend(struct arena *arena, struct plan_node *node, bool *is_read);

static void
descend_project(struct arena *arena, struct plan_node *node, const bool *is_read)
{
    bool *below = new_flags(arena, node->left->column_count);
    for (unsigned i = 0; i < node->column_count; i++) {
        const struct px *target = node->project.targets[i];
        note_reads(below, is_read[i] || target->kind != EXPR_COLUMN ? target : NULL);
    }
    descend(arena, node->left, below);
}

static void
descend_aggregate(struct arena *arena, struct plan_node *node)
{
    bool *below = new_flags(arena, node->left->column_count);
    for (unsigned i = 0; i < node->aggregate.group_count; i++) {
        note_reads(below, node->aggregate.groups[i]);
    }
    for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *call = &node->aggregate.aggregates[i];
        note_reads(below, call->filter);
        for (unsigned k = 0; k < call->arg_count; k++) {
            note_reads(below, call->args[k]);
        }
    }
    descend(arena, node->left, below);
}

static void
descend_join(struct arena *arena, struct plan_node *node, const bool *is_read)
{
    const unsigned left_count = node->left->column_count;
    const unsigned count = left_count + node->right->column_count;
    bool *of_pairs = new_flags(arena, count), *of_inputs = new_flags(arena, count);
    memcpy(of_pairs, is_read, node->column_count * sizeof(*is_read));
    note_reads(of_pairs, node->join.on);
    node->join.is_read = of_pairs;
    memcpy(of_inputs, of_pairs, count * sizeof(*of_pairs));
    for (unsigned i = 0; i < node->join.key_count; i++) {
        note_reads(of_inputs, node->join.left_keys[i]);
        note_reads(of_inputs + left_count, node->join.right_keys[i]);
    }
    for (unsigned i = 0; i < node->join.set_count; i++) {
        note_reads(of_inputs, node->join.sets[i].px);
    }
    descend(arena, node->left, of_inputs);
    descend(arena, node->right, of_inputs + left_count);
}

/* `is_read` tells what the operators above read of the node's columns, and may be changed. An
 * operator that is not listed counts as reading all columns of its inputs. */
static void
descend(struct arena *arena, struct plan_node *node, bool *is_read)
{
    if (node->left == NULL) {
        return;
    }
    note_reads(is_read, node->filter);
    switch (node->kind) {
    case PLAN_PROJECT:
        descend_project(arena, node, is_read);
        return;
    case PLAN_AGGREGATE:
        descend_aggregate(arena, node);
        return;
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        descend_join(arena, node, is_read);
        return;
    case PLAN_SORT:
    case PLAN_SEGMENT:
        for (unsigned i = 0; i < node->sort.key_count; i++) {
            note_reads(is_read, node->sort.keys[i].px);
        }
        descend(arena, node->left, is_read);
        return;
    case PLAN_FILTER:
    case PLAN_INCREMENTAL:
        descend(arena, node->left, is_read);
        return;
    default:
        plan__find_unread(arena, node->left);
        plan__find_unread(arena, node->right);
    }
}

void
plan__find_unread(struct arena *arena, struct plan_node *root)
{
    if (root != NULL && root->left != NULL) {
        bool *all = new_flags(arena, root->column_count);
        memset(all, true, root->column_count * sizeof(*all));
        descend(arena, root, all);
    }
}
