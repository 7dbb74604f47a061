/* rule_steps.c: the plan of a statement that rules have turned into others.
 *
 * It has no operators of its own. It has the locks, the indexes and the costs of all steps, so
 * that no step runs before all may.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

void
plan__lock_fired(struct planner *pl)
{
    for (const struct fired_change *at = pl->query->fired; at != NULL; at = at->next) {
        const struct query *change = at->change;
        for (const struct changed_view *view = change->view; view != NULL; view = view->below) {
            plan__lock_table(pl, view->def, TABLE_LOCK_ROW_EXCLUSIVE);
        }
        plan__lock_table(pl, change->table, TABLE_LOCK_ROW_EXCLUSIVE);
    }
}

static void
add_step(struct planner *pl, const struct plan *step)
{
    struct plan *plan = pl->plan;
    for (unsigned i = 0; i < step->lock_count; i++) {
        plan__lock(pl, step->locks[i]);
    }
    for (unsigned i = 0; i < step->call_locks.count; i++) {
        plan__add_call_lock(pl, step->call_locks.ids[i]);
    }
    for (const struct scanned_index *at = step->indexes; at != NULL; at = at->next) {
        struct scanned_index *own = arena_new(pl->cx->arena, struct scanned_index);
        *own = (struct scanned_index){at->id, plan->indexes};
        plan->indexes = own;
    }
    plan->refusal = plan->refusal != NULL ? plan->refusal : step->refusal;
    plan->node_count += step->node_count;
    plan->claims_permanent |= step->claims_permanent;
    plan->ignores_seed |= step->ignores_seed;
    plan->has_zoned_constant |= step->has_zoned_constant;
    plan->guesses |= step->guesses;
    plan->blind_cost += step->blind_cost;
    plan->prunable_count += step->prunable_count;
}

enum status
plan__rule_steps(struct planner *pl, const struct plan *general)
{
    struct plan *plan = pl->plan;
    const struct rule_steps *steps = plan->steps = pl->query->steps;
    plan->step_plans = arena_array(pl->cx->arena, struct plan *, steps->count + 1);
    plan->changes = true;
    plan__lock_fired(pl);
    for (unsigned i = 0; i < steps->count; i++) {
        struct plan **step = &plan->step_plans[i];
        TRY(general == NULL ? plan_query(pl->cx, steps->queries[i], step)
                            : plan_query_for_values(pl->cx, steps->queries[i],
                                                    general->step_plans[i], step));
        add_step(pl, *step);
    }
    return STATUS_OK;
}
