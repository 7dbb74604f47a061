/* lifecycle.c: see lifecycle.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/lifecycle.h"
#include "node/services/services.h"

#include <stdatomic.h>

struct lifecycle {
    struct services *services;
    struct mutex mu;
    struct cond changed;
    atomic_uint reasons; /* a bit for each enum node_end; written under mu */
    struct diag fault;   /* set once, before the bit of NODE_DAMAGED */
};

struct lifecycle *
lifecycle_new(struct services *services)
{
    struct lifecycle *lifecycle = arena_new(&services->arena, struct lifecycle);
    lifecycle->services = services;
    mutex_init(&lifecycle->mu, LOCK_RANK_LEAF);
    cond_init(&lifecycle->changed);
    return lifecycle;
}

void
lifecycle_delete(struct lifecycle *lifecycle)
{
    cond_deinit(&lifecycle->changed);
    mutex_deinit(&lifecycle->mu);
}

static void
add_reason(struct lifecycle *lifecycle, enum node_end reason, const struct diag *fault)
{
    mutex_lock(&lifecycle->mu);
    if (fault != NULL && !lifecycle_has_reason(lifecycle, NODE_DAMAGED)) {
        lifecycle->fault = *fault;
    }
    atomic_fetch_or(&lifecycle->reasons, 1U << reason);
    cond_broadcast(&lifecycle->changed);
    mutex_unlock(&lifecycle->mu);
}

void
lifecycle_request_stop(struct lifecycle *lifecycle)
{
    add_reason(lifecycle, NODE_STOPS, NULL);
}

void
lifecycle_request_restart(struct lifecycle *lifecycle)
{
    cluster_note_trouble(lifecycle->services->cluster, TROUBLE_STOPPING, true);
    add_reason(lifecycle, NODE_RESTARTS, NULL);
}

void
lifecycle_request_renewal(struct lifecycle *lifecycle, const char *reason)
{
    log_info(&lifecycle->services->log, "node", "%s: this node begins anew", reason);
    add_reason(lifecycle, NODE_RENEWED, NULL);
}

void
lifecycle_report_damage(struct lifecycle *lifecycle, const struct diag *fault)
{
    add_reason(lifecycle, NODE_DAMAGED, fault);
}

enum node_end
lifecycle_wait(struct lifecycle *lifecycle)
{
    mutex_lock(&lifecycle->mu);
    while (atomic_load(&lifecycle->reasons) == 0) {
        cond_wait(&lifecycle->changed, &lifecycle->mu);
    }
    enum node_end end = (enum node_end)__builtin_ctz(atomic_load(&lifecycle->reasons));
    mutex_unlock(&lifecycle->mu);
    return end;
}

bool
lifecycle_has_reason(const struct lifecycle *lifecycle, enum node_end reason)
{
    return (atomic_load(&lifecycle->reasons) & (1U << reason)) != 0;
}

const struct diag *
lifecycle_fault(const struct lifecycle *lifecycle)
{
    return &lifecycle->fault;
}
