/* role.c: see role.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/role.h"
#include "node/services/services.h"

#include <stdatomic.h>

struct node_role {
    struct services *services;
    struct mutex mu; /* `term` and the store's admission of writers change together under it */
    _Atomic(uint64_t) term;
    _Atomic(uint64_t) elections_won;
};

struct node_role *
role_new(struct services *services)
{
    struct node_role *role = arena_new(&services->arena, struct node_role);
    role->services = services;
    mutex_init(&role->mu, LOCK_RANK_NODE);
    return role;
}

void
role_delete(struct node_role *role)
{
    mutex_deinit(&role->mu);
}

void
role_change(struct node_role *role, uint64_t term, bool is_leader)
{
    mutex_lock(&role->mu);
    if (is_leader) {
        store_admit_writers(role->services->store, term);
    } else {
        store_refuse_writers(role->services->store);
    }
    atomic_store(&role->term, is_leader ? term : 0);
    mutex_unlock(&role->mu);
    atomic_fetch_add(&role->elections_won, is_leader);
    log_info(&role->services->log, "node", "%s in term %llu", is_leader ? "primary" : "standby",
             (unsigned long long)term);
}

void
role_admit_writers_again(struct node_role *role, uint64_t term)
{
    mutex_lock(&role->mu);
    if (atomic_load(&role->term) == term) {
        store_admit_writers(role->services->store, term);
    }
    mutex_unlock(&role->mu);
}

bool
role_is_primary(const struct node_role *role)
{
    return atomic_load_explicit(&role->term, memory_order_relaxed) != 0;
}

uint64_t
role_term(const struct node_role *role)
{
    return atomic_load(&role->term);
}

uint64_t
role_elections_won(const struct node_role *role)
{
    return atomic_load(&role->elections_won);
}
