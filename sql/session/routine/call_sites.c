/* call_sites.c: see call_sites.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/call_sites.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"

#define FIRST_BUCKETS 4U

/* What must stay the same for the site of an expression of PL/pgSQL. PostgreSQL plans the
 * expression anew, and so forgets its sites, if the function or the search path changes. */
struct expression_basis {
    uint64_t meaning_changes;
    uint32_t role;
};

struct call_site {
    struct call_site *next; /* in its bucket */
    uint64_t place;         /* an address in the plan, or place_of_expression() */
    uint32_t oid;
    uint64_t compared_with; /* the number of the catalog that the function was looked up in */
    bool has_newest;
    struct routine *holder; /* reference: the body that has the expression; else NULL */
    struct expression_basis basis;
    struct routine *routine;     /* reference; or NULL */
    struct compiled *statements; /* one for each of its body; without a unit: not kept */
    uint64_t subtransaction;     /* of the first call */
};

static struct sql_prepared *
body_of(const struct routine *routine)
{
    return *(struct sql_prepared **)routine->texts.data;
}

static void
forget_routine(struct call_site *site)
{
    for (unsigned i = 0; site->routine != NULL && i < body_of(site->routine)->count; i++) {
        plan_unit_unref(site->statements[i].unit);
    }
    memory_free(site->statements);
    routine__unref(site->routine);
    site->statements = NULL;
    site->routine = NULL;
}

void
call_sites_clear(struct call_sites *sites)
{
    if (sites->buckets == NULL) {
        return;
    }
    for (size_t i = 0; i < sites->bucket_count; i++) {
        while (sites->buckets[i] != NULL) {
            struct call_site *site = sites->buckets[i];
            sites->buckets[i] = site->next;
            forget_routine(site);
            routine__unref(site->holder);
            memory_free(site);
        }
    }
    memory_free((void *)sites->buckets);
    *sites = (struct call_sites){0};
}

/* ---- replaced functions ---- */

/* A value stays readable under other changes of its type. */
static bool
type_fits(const struct type *old, const struct type *now)
{
    return old->oid == now->oid && !type_has_retyped_field(old, now);
}

static bool
has_fitting_types(const struct user_function *old, const struct user_function *now)
{
    const struct func *a = &old->func, *b = &now->func;
    bool fits = type_fits(a->result, b->result) && a->arg_count == b->arg_count;
    for (unsigned i = 0; fits && i < a->arg_count; i++) {
        fits = type_fits(a->args[i], b->args[i]);
    }
    return fits;
}

static bool
runs_alike(const struct user_function *a, const struct user_function *b)
{
    bool same = a->is_plpgsql == b->is_plpgsql && strcmp(a->body, b->body) == 0 &&
                a->func.volatility == b->func.volatility && a->func.strict == b->func.strict &&
                a->security_definer == b->security_definer &&
                a->setting_count == b->setting_count;
    for (unsigned i = 0; same && i < a->setting_count; i++) {
        same = strcmp(a->settings[i].name, b->settings[i].name) == 0 &&
               strcmp(a->settings[i].value, b->settings[i].value) == 0;
    }
    return same;
}

/* Has a function that a site keeps been replaced in cx->catalog? A dropped one has not. */
static enum status
is_replaced(const struct sql_context *cx, const struct user_function *kept, bool *is_out)
{
    struct sql_context own = *cx;
    struct user_function *now = NULL;
    struct arena arena;
    arena_init(&arena);
    own.arena = &arena;
    const enum status status =
        user_functions_find(&own, &(struct function_search){.oid = kept->func.oid}, &now);
    *is_out = now != NULL && !runs_alike(kept, now);
    arena_deinit(&arena);
    return status;
}

static enum status
find_newest(const struct sql_context *cx, uint32_t oid, bool *has_out)
{
    struct sql_context own = *cx;
    struct user_function *old, *now = NULL;
    struct arena arena;
    arena_init(&arena);
    own.arena = &arena;
    enum status status = user_function_get(&own, oid, &old);
    own.catalog = cx->present;
    if (status == STATUS_OK) {
        status = user_functions_find(&own, &(struct function_search){.oid = oid}, &now);
    }
    *has_out = now != NULL && has_fitting_types(old, now);
    arena_deinit(&arena);
    return status;
}

enum status
call_site_has_newest(struct call_site *site, struct sql_context *cx, uint32_t oid,
                     bool *has_out)
{
    *has_out = false;
    if (cx->present == NULL) {
        return STATUS_OK;
    }
    if (site == NULL) {
        return find_newest(cx, oid, has_out);
    }
    if (site->compared_with != catalog_number(cx->present)) {
        TRY(find_newest(cx, oid, &site->has_newest));
        site->compared_with = catalog_number(cx->present);
    }
    *has_out = site->has_newest;
    return STATUS_OK;
}

/* ---- sites ---- */

static struct call_site **
bucket_of(const struct call_sites *sites, uint64_t place)
{
    return &sites->buckets[hash_word(place) & (sites->bucket_count - 1)];
}

static void
link_site(struct call_sites *sites, struct call_site *site)
{
    struct call_site **bucket = bucket_of(sites, site->place);
    site->next = *bucket;
    *bucket = site;
}

static void
grow_buckets(struct call_sites *sites)
{
    const struct call_sites old = *sites;
    sites->bucket_count = MAX(2 * old.bucket_count, FIRST_BUCKETS);
    sites->buckets = memory_zalloc_anyway(sites->bucket_count * sizeof(struct call_site *));
    for (size_t i = 0; i < old.bucket_count; i++) {
        while (old.buckets[i] != NULL) {
            struct call_site *site = old.buckets[i];
            old.buckets[i] = site->next;
            link_site(sites, site);
        }
    }
    memory_free((void *)old.buckets);
}

static struct call_site *
find_or_add(struct call_sites *sites, uint64_t place, uint32_t oid)
{
    struct call_site *site = sites->count > 0 ? *bucket_of(sites, place) : NULL;
    while (site != NULL && (site->place != place || site->oid != oid)) {
        site = site->next;
    }
    if (site == NULL) {
        if (sites->count++ == sites->bucket_count) {
            grow_buckets(sites);
        }
        site = memory_zalloc_anyway(sizeof(*site));
        *site = (struct call_site){.place = place, .oid = oid};
        link_site(sites, site);
    }
    return site;
}

/* A body in PL/pgSQL may be read anew for each call, so no address stands for its expression:
 * the sites would grow with the rows. */
static uint64_t
place_of_expression(const struct routine_call *outer)
{
    const struct user_function *function = outer->routine->function;
    uint64_t place = hash_word((uint64_t)function->func.oid << 32 | outer->expression_no);
    for (unsigned i = 0; function->declared != NULL && i < function->func.arg_count; i++) {
        place = hash_word(place + function->func.args[i]->oid);
    }
    return place;
}

/* A recursion comes back to a site while an outer call runs one of the site's statements. */
static bool
is_running(const struct sql_session *session, const struct call_site *site)
{
    const struct routine_call *call = session->routines.call;
    while (call != NULL && call->site != site) {
        call = call->outer;
    }
    return call != NULL;
}

static enum status
follow_expression(struct call_site *site, const struct sql_context *cx)
{
    struct sql_session *session = cx->session;
    const struct expression_basis now = {session->settings.meaning_changes, sql_role(cx)};
    bool is_stale =
        site->basis.meaning_changes != now.meaning_changes || site->basis.role != now.role;
    const struct routine *running = session->routines.call->routine;
    if (site->holder != running) {
        is_stale |=
            site->holder != NULL && !runs_alike(site->holder->function, running->function);
        routine__unref(site->holder);
        site->holder = routine_ref_running(session);
    }
    if (!is_stale && site->routine != NULL &&
        site->compared_with != catalog_number(cx->catalog)) {
        TRY(is_replaced(cx, site->routine->function, &is_stale));
    }
    if (is_stale) {
        forget_routine(site);
    }
    site->basis = now;
    site->compared_with = catalog_number(cx->catalog);
    return STATUS_OK;
}

enum status
call_site_find(const struct func_call *call, uint32_t oid, struct call_site **site_out)
{
    const struct sql_context *cx = call->cx;
    const struct routine_call *outer = cx->session->routines.call;
    const bool is_of_expression =
        outer != NULL && cx->sites != NULL && outer->sites == cx->sites;
    const uint64_t place = is_of_expression          ? place_of_expression(outer)
                           : call->aggregate != NULL ? (uintptr_t)call->aggregate
                                                     : (uintptr_t)call->callee;
    struct call_site *site = cx->sites != NULL ? find_or_add(cx->sites, place, oid) : NULL;
    *site_out = NULL;
    if (site == NULL || (site->routine != NULL && is_running(cx->session, site))) {
        return STATUS_OK;
    }
    TRY(is_of_expression ? follow_expression(site, cx) : STATUS_OK);
    if (site->routine != NULL && !txn_subtransaction_lasts(cx->txn, site->subtransaction)) {
        forget_routine(site);
    }
    if (site->routine == NULL) {
        site->subtransaction = txn_subtransaction(cx->txn);
    }
    *site_out = site;
    return STATUS_OK;
}

void
call_site_keep_routine(struct call_site *site, struct routine *routine)
{
    if (site != NULL && site->routine == NULL && !routine->function->is_plpgsql &&
        routine->function->library == NULL) {
        routine->reference_count++;
        site->routine = routine;
        site->statements =
            memory_zalloc_anyway(MAX(body_of(routine)->count, 1U) * sizeof(struct compiled));
    }
}

struct routine *
call_site_routine(const struct call_site *site)
{
    return site != NULL ? site->routine : NULL;
}

struct compiled *
call_site_statement(struct call_site *site, struct routine *routine, unsigned no)
{
    return call_site_routine(site) == routine && site->statements[no].unit != NULL
               ? &site->statements[no]
               : &body_of(routine)->statements[no];
}

void
call_site_keep_plan(struct call_site *site, struct routine *routine, unsigned no)
{
    const struct compiled *shared = &body_of(routine)->statements[no];
    if (call_site_routine(site) == routine && site->statements[no].unit == NULL &&
        shared->unit != NULL && statement_is_query(shared->ast)) {
        site->statements[no] = *shared;
        site->statements[no].keeps_plan = true;
        plan_unit_ref(shared->unit);
    }
}
