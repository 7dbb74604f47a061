/* prune_guards.c: plans for the partitions that the values of their parameters choose.
 *
 * Such a plan keeps its parameters, but scans and locks only those partitions. Each choice
 * leaves a guard, and the plan serves all values for which its guards choose the same.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/plan/prune.h"

struct prune_guard {
    const struct prune_guard *next;
    const struct partitioning *partitioning;
    struct key_basis basis;
    const struct prune_step *step;
    const bool *kept; /* NULL in a plan without partitions */
};

/* pruner.evaluate, for a step that is not late. */
static enum status
read_param(void *params, const struct px *px, struct value *value_out)
{
    *value_out = ((const struct value *)params)[px->no];
    return STATUS_OK;
}

static enum status
choose(const struct sql_context *cx, const struct prune_guard *guard, bool **kept_out)
{
    const struct pruner pruner = {.partitioning = guard->partitioning,
                                  .basis = guard->basis,
                                  .arena = cx->arena,
                                  .diag = cx->diag,
                                  .evaluate = read_param,
                                  .arg = (void *)cx->params};
    return prune_partitions(&pruner, guard->step, kept_out);
}

enum status
prune_guards__choose(struct planner *pl, const struct pruner *pruner,
                     struct prune_step **step_io, bool **kept_out)
{
    struct plan *plan = pl->plan;
    const struct prune_step *step = *step_io;
    const bool varies = step != NULL && step->varies;
    struct prune_guard *guard = NULL;
    if (plan->partitions != PARTITIONS_BY_CONSTANTS && varies && !step->is_late) {
        guard = arena_new(pl->cx->arena, struct prune_guard);
        *guard =
            (struct prune_guard){plan->guards, pruner->partitioning, pruner->basis, step, NULL};
        plan->guards = guard;
    }
    if (plan->partitions == PARTITIONS_NONE) {
        plan->lacks_partitions = plan->guesses = true;
        *kept_out = arena_array(pl->cx->arena, bool, pruner->partitioning->count + 1);
        *step_io = NULL;
        return STATUS_OK;
    }
    if (guard == NULL) {
        if (varies) { /* constants in the place of parameters may leave fewer to lock */
            premises__give_up(pl);
        }
        return prune_partitions(pruner, step, kept_out);
    }
    TRY(choose(pl->cx, guard, kept_out));
    guard->kept = *kept_out;
    *step_io = NULL;
    return STATUS_OK;
}

bool
plan_lacks_partitions(const struct plan *plan)
{
    return plan->lacks_partitions;
}

enum status
plan_hash_partitions(const struct sql_context *cx, const struct plan *general,
                     uint64_t *hash_out)
{
    *hash_out = 0;
    for (const struct prune_guard *one = general->guards; one != NULL; one = one->next) {
        bool *kept;
        TRY(choose(cx, one, &kept));
        *hash_out = hash64(slice_make(kept, one->partitioning->count), *hash_out);
    }
    return STATUS_OK;
}

enum status
plan_has_partitions_of(const struct sql_context *cx, const struct plan *plan, bool *has_out)
{
    *has_out = true;
    for (const struct prune_guard *one = plan->guards; *has_out && one != NULL;
         one = one->next) {
        bool *kept;
        TRY(choose(cx, one, &kept));
        *has_out = memcmp(kept, one->kept, one->partitioning->count) == 0;
    }
    return STATUS_OK;
}
