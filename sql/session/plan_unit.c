/* plan_unit.c: references to plans, and when a run gets a plan of its own, which sees the
 * values of the parameters.
 *
 * A prepared statement whose plan costs less than planning always keeps that plan. Any other is
 * planned for each run. While the values lead to the same plan, that is tried less and less
 * often, so that it takes at most a thirty-second of the time. Lifted literals never get a
 * plan that is worse for not seeing them, so nothing is saved that way for them. Instead, the
 * unit keeps a variant of its plan for each class of values, and each choice of partitions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/bind/plan_needs.h"
#include "sql/catalog/cache/reads.h"
#include "sql/exec/exec.h"
#include "sql/session/literals.h"
#include "sql/session/routine/first_readings.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

#define VAIN_COUNT_MAX 5U
#define CLASSES_MAX 24U /* for one choice of partitions; a run may check them all */
#define VARIANTS_BYTES_MAX ((size_t)1 << 20) /* of a unit that may get one more */

struct plan_unit *
plan_unit_ref(struct plan_unit *unit)
{
    unit->reference_count++;
    return unit;
}

/* The next run of the variant gets the execution of this one. */
static void
pass_idle_on(struct plan_unit *copy)
{
    struct plan_unit *base = copy->base;
    if (base != NULL && copy->variant != NULL && copy->idle != NULL &&
        copy->catalog == base->catalog) {
        execution_close(base->idle);
        base->idle = copy->idle;
        base->variant = copy->variant;
        copy->idle = NULL;
    }
}

void
plan_unit_unref(struct plan_unit *unit)
{
    if (unit == NULL || --unit->reference_count > 0) {
        return;
    }
    pass_idle_on(unit);
    execution_close(unit->idle);
    catalog_unref(unit->catalog);
    catalog_unref(unit->first_catalog);
    for (const struct plan_variant *one = unit->variants; one != NULL; one = one->next) {
        catalog_unref(one->catalog);
    }
    first_reading_unref(unit->reading);
    plan_unit_unref(unit->base);
    struct arena arena = unit->arena; /* the unit lies in it */
    arena_deinit(&arena);
}

void
plan_unit_describe(struct plan_unit *unit)
{
    const struct query *query = unit->query;
    const struct rule_steps *steps = query->steps;
    const bool has_uncounted = steps != NULL && steps->answering != steps->counted;
    unit->has_result = query->table == NULL || (query->returning_count > 0 && !has_uncounted);
    unit->has_rule_rows = !unit->has_result && steps != NULL && steps->answering != NULL;
    query = unit->has_rule_rows ? steps->answering : query;
    unit->columns = prepared__columns_of(
        &unit->arena, query, unit->has_result ? &unit->column_count : &unit->rule_column_count);
}

bool
plan_unit_may_outlive(const struct plan_unit *unit, const struct sql_session *session)
{
    return !unit->now_was_read && !unit->is_carried && memory_is_plentiful() &&
           catalog_reads_may_stand(unit->reads, unit->catalog, session->cx.store);
}

static bool
reads_stand(const struct plan_unit *unit, const struct sql_context *cx)
{
    bool stands = catalog_reads_stand(unit->reads, unit->catalog, cx);
    for (const struct plan_variant *one = unit->variants; stands && one != NULL;
         one = one->next) {
        stands = catalog_reads_stand(one->reads, unit->catalog, cx);
    }
    return stands;
}

void
plan_unit_outlive(struct plan_unit *unit, struct sql_session *session)
{
    const bool is_older = unit->catalog != session->cx.catalog;
    if ((!is_older && literals_stand(&session->cx, unit)) ||
        !plan_unit_may_outlive(unit, session) || !literals_confirm(&session->cx, unit) ||
        !is_older) {
        return;
    }
    /* An open run looks at unit->catalog with its own snapshot. */
    for (const struct run *run = NULL; (run = run_next_open(session, run)) != NULL;) {
        if (run->unit == unit) {
            return;
        }
    }
    if (!reads_stand(unit, &session->cx)) {
        return;
    }
    if (unit->idle != NULL && !execution_needs_only_its_plan(unit->idle)) {
        execution_close(unit->idle);
        unit->idle = NULL;
    }
    if (unit->first_catalog == NULL) {
        unit->first_catalog = unit->catalog;
    } else {
        catalog_unref(unit->catalog);
    }
    unit->catalog = catalog_ref(session->cx.catalog);
}

static struct plan_unit *
copy_unit(struct plan_unit *unit, struct catalog *catalog, uint64_t budget_bytes)
{
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = budget_bytes;
    struct plan_unit *copy = arena_new(&arena, struct plan_unit);
    *copy = *unit;
    copy->arena = arena;
    copy->reference_count = 1;
    copy->catalog = catalog_ref(catalog);
    copy->first_catalog = NULL;
    copy->base = plan_unit_ref(unit);
    copy->reading = first_reading_ref(unit->reading);
    copy->variants = NULL;
    copy->variant = NULL;
    copy->paced = NULL;
    copy->idle = NULL;
    return copy;
}

/* A new plan is better if it would be bound in the same way. On a replica, no lock of the query
 * has kept the primary from changing the policies. */
static bool
wants_new_plan(const struct plan_unit *unit, struct sql_session *session)
{
    if (session->rng_is_seeded && plan_ignores_seed(unit->plan)) {
        return true;
    }
    if (catalog_number(unit->catalog) != catalog_number(session->cx.catalog)) {
        return session__in_recovery(&session->cx);
    }
    return !unit->is_carried && unit->acting.role == sql_role(&session->cx) &&
           unit->meaning_changes == session->settings.meaning_changes;
}

enum status
plan_unit_carry(struct plan_unit *unit, struct sql_session *session,
                struct plan_unit **unit_out, struct diag *diag)
{
    struct sql_context cx = session->cx;
    bool fits = false;
    cx.diag = diag;
    *unit_out = NULL;
    const uint64_t index_changes = store_index_changes(cx.store); /* before it looks at them */
    if (unit->needs != NULL && !wants_new_plan(unit, session)) {
        TRY(plan_fits(&cx, unit->plan, unit->needs, &fits));
    }
    if (!fits) {
        return STATUS_OK;
    }
    TRY(plan_needs_require(&cx, unit->needs));
    struct plan_unit *copy = *unit_out =
        copy_unit(unit->is_carried ? unit->base : unit, cx.catalog,
                  session->settings.statement_memory_bytes);
    copy->is_carried = true;
    copy->is_discarded = false;
    copy->index_changes = index_changes;
    copy->directory_version = store_directory_version(cx.store);
    copy->meaning_changes = session->settings.meaning_changes;
    copy->style_changes = session->settings.style_changes;
    copy->acting = cx.acting;
    copy->acting.role = sql_role(&cx);
    return STATUS_OK;
}

static bool
is_due(struct plan_unit *unit, const struct sql_context *cx)
{
    if (unit->is_carried) { /* its query belongs to other definitions */
        return false;
    }
    if (unit->lifted != NULL) {
        return plan_needs_values(unit->plan);
    }
    const double worth = cx->param_count > 0 ? plan_worth_of_values(unit->plan, cx) : 0;
    const struct settings *settings = &cx->session->settings;
    if (worth < 1 || settings->plans_generic || settings->plans_custom) {
        return worth > 0 && settings->plans_custom;
    }
    unit->unplanned_worth += worth;
    return unit->unplanned_worth >= (double)(1U << unit->vain_count);
}

static bool
has_room_for_variant(const struct plan_unit *unit)
{
    const struct arena *arena = &unit->arena;
    return arena->used_bytes < VARIANTS_BYTES_MAX && memory_is_plentiful() &&
           (arena->budget_bytes == 0 || arena->used_bytes < arena->budget_bytes / 2);
}

/* `own` is the plan for the values of cx->params. Without a variant, they get one again. */
static void
add_variant(struct plan_unit *unit, const struct sql_context *cx, const struct plan *own,
            uint64_t hash)
{
    struct plan_variant *variant = arena_new(&unit->arena, struct plan_variant);
    struct diag ignored;
    struct sql_context planning = *cx;
    diag_clear(&ignored);
    planning.arena = &unit->arena;
    planning.diag = &ignored;
    planning.now_was_read = planning.style_was_read = false;
    variant->reads = planning.reads = catalog_reads_new(&planning);
    const enum status status =
        plan_query_for_class(&planning, unit->query, own, cx->arena, &variant->class);
    catalog_reads_finish(planning.reads);
    if (status == STATUS_OK) {
        variant->catalog = catalog_ref(cx->catalog);
        variant->hash = hash;
        variant->class.is_shared &= !planning.now_was_read;
        variant->next = unit->variants;
        unit->variants = variant;
    }
}

/* Moves the variant for the values to the front. *count_out: how many others it has tried. */
static enum status
find_variant(struct plan_unit *unit, struct sql_context *cx, uint64_t hash,
             const struct plan_variant **variant_out, unsigned *count_out)
{
    const struct value *params = cx->params;
    const unsigned param_count = cx->param_count;
    *variant_out = NULL;
    *count_out = 0;
    for (struct plan_variant **link = &unit->variants; *link != NULL; link = &(*link)->next) {
        struct plan_variant *variant = *link;
        bool fits = variant->hash == hash && premises_hold(variant->class.premises, cx);
        if (fits && variant->class.is_shared) {
            TRY(plan_has_partitions_of(cx, variant->class.plan, &fits));
        }
        if (fits) {
            *link = variant->next;
            variant->next = unit->variants;
            *variant_out = unit->variants = variant;
            break;
        }
        *count_out += variant->hash == hash;
        cx->params = params;
        cx->param_count = param_count;
    }
    return STATUS_OK;
}

/* Gives `copy` the plan of a variant, or else one of its own. */
static enum status
plan_for_literals(struct plan_unit *unit, struct sql_context *cx, struct plan_unit *copy)
{
    const struct plan_variant *variant;
    unsigned tried_count;
    uint64_t hash;
    TRY(plan_hash_partitions(cx, unit->plan, &hash));
    TRY(find_variant(unit, cx, hash, &variant, &tried_count));
    if (variant != NULL && variant->class.is_shared &&
        !(cx->session->rng_is_seeded && plan_ignores_seed(variant->class.plan))) {
        copy->plan = variant->class.plan;
        copy->variant = variant;
        if (unit->variant == variant) {
            copy->idle = unit->idle;
            unit->idle = NULL;
        }
        unit->miss_count = 0;
        return STATUS_OK;
    }
    unit->miss_count++;
    TRY(plan_query_for_values(cx, unit->query, unit->plan, &copy->plan));
    if (variant == NULL && tried_count < CLASSES_MAX && has_room_for_variant(unit)) {
        add_variant(unit, cx, copy->plan, hash);
    }
    return STATUS_OK;
}

static enum status
plan_for_params(struct plan_unit *unit, struct sql_context *cx, struct plan_unit *copy)
{
    TRY(plan_query_for_values(cx, unit->query, unit->plan, &copy->plan));
    unit->unplanned_worth = 0;
    unit->vain_count =
        plans_are_alike(unit->plan, copy->plan) ? MIN(unit->vain_count + 1, VAIN_COUNT_MAX) : 0;
    return STATUS_OK;
}

enum status
plan_unit_for_run(struct plan_unit *unit, struct sql_context *cx, struct plan_unit **unit_out)
{
    *unit_out = NULL;
    if (!is_due(unit, cx)) {
        *unit_out = plan_unit_ref(unit);
        return STATUS_OK;
    }
    struct plan_unit *custom = copy_unit(unit, unit->catalog, cx->memory_limit_bytes);
    struct sql_context planning = *cx;
    planning.arena = &custom->arena;
    planning.acting = unit->acting;
    const enum status status = unit->lifted != NULL ? plan_for_literals(unit, &planning, custom)
                                                    : plan_for_params(unit, &planning, custom);
    if (status != STATUS_OK) {
        plan_unit_unref(custom);
        return status;
    }
    cx->params = planning.params;
    cx->param_count = planning.param_count;
    *unit_out = custom;
    return STATUS_OK;
}
