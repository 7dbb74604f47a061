/* plan_unit.c: references to plans, and when a run gets a plan of its own, which sees the
 * values of the parameters.
 *
 * A prepared statement whose plan costs less than planning always keeps that plan. Any other is
 * planned for each run. While the values lead to the same plan, that is tried less and less
 * often, so that it takes at most a thirty-second of the time. Lifted literals never get a
 * plan that is worse for not seeing them, so nothing is saved that way for them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/catalog/cache/reads.h"
#include "sql/exec/exec.h"
#include "sql/session/prepared.h"
#include "sql/session/session_state.h"

#define VAIN_COUNT_MAX 5U

struct plan_unit *
plan_unit_ref(struct plan_unit *unit)
{
    unit->reference_count++;
    return unit;
}

void
plan_unit_unref(struct plan_unit *unit)
{
    if (unit == NULL || --unit->reference_count > 0) {
        return;
    }
    execution_close(unit->idle);
    catalog_unref(unit->catalog);
    catalog_unref(unit->first_catalog);
    plan_unit_unref(unit->base);
    struct arena arena = unit->arena; /* the unit lies in it */
    arena_deinit(&arena);
}

/* literals.c decides at each new plan whether dates and times are read anew. */
bool
plan_unit_may_outlive(const struct plan_unit *unit, const struct sql_session *session)
{
    return !unit->style_was_read && !unit->now_was_read && memory_is_plentiful() &&
           catalog_reads_may_stand(unit->reads, unit->catalog, session->cx.store);
}

void
plan_unit_outlive(struct plan_unit *unit, struct sql_session *session)
{
    if (unit->catalog == session->cx.catalog || !plan_unit_may_outlive(unit, session)) {
        return;
    }
    /* An open run looks at unit->catalog with its own snapshot. */
    for (const struct run *run = NULL; (run = run_next_open(session, run)) != NULL;) {
        if (run->unit == unit) {
            return;
        }
    }
    if (!catalog_reads_stand(unit->reads, unit->catalog, &session->cx)) {
        return;
    }
    execution_close(unit->idle); /* it may have looked up definitions, too */
    unit->idle = NULL;
    if (unit->first_catalog == NULL) {
        unit->first_catalog = unit->catalog;
    } else {
        catalog_unref(unit->catalog);
    }
    unit->catalog = catalog_ref(session->cx.catalog);
}

static bool
is_due(struct plan_unit *unit, const struct sql_context *cx)
{
    if (unit->lifted != NULL) {
        return plan_needs_values(unit->plan);
    }
    const double worth = cx->param_count > 0 ? plan_worth_of_values(unit->plan) : 0;
    const struct settings *settings = &cx->session->settings;
    if (worth < 1 || settings->plans_generic || settings->plans_custom) {
        return worth > 0 && settings->plans_custom;
    }
    unit->unplanned_worth += worth;
    return unit->unplanned_worth >= (double)(1U << unit->vain_count);
}

enum status
plan_unit_for_run(struct plan_unit *unit, const struct sql_context *cx,
                  struct plan_unit **unit_out)
{
    *unit_out = NULL;
    if (!is_due(unit, cx)) {
        *unit_out = plan_unit_ref(unit);
        return STATUS_OK;
    }
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = cx->memory_limit_bytes;
    struct plan_unit *custom = arena_new(&arena, struct plan_unit);
    *custom = *unit;
    custom->arena = arena;
    custom->reference_count = 1;
    custom->catalog = catalog_ref(unit->catalog);
    custom->first_catalog = NULL;
    custom->base = plan_unit_ref(unit);
    custom->paced = NULL;
    custom->idle = NULL;
    struct sql_context planning = *cx;
    planning.arena = &custom->arena;
    planning.acting = unit->acting;
    const enum status status =
        plan_query_for_values(&planning, unit->query, unit->plan, &custom->plan);
    if (status != STATUS_OK) {
        plan_unit_unref(custom);
        return status;
    }
    unit->unplanned_worth = 0;
    unit->vain_count = plans_are_alike(unit->plan, custom->plan)
                           ? MIN(unit->vain_count + 1, VAIN_COUNT_MAX)
                           : 0;
    *unit_out = custom;
    return STATUS_OK;
}
