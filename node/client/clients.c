/* clients.c: see clients.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/clients.h"
#include "base/error_routines.h"
#include "base/errors.h"
#include "cluster/cluster.h"
#include "node/client/client.h"

#include <stdlib.h>

/* A pid is number * CLUSTER_MEMBERS_MAX + rank + 1, positive as an int4. */
#define NUMBER_MAX ((uint32_t)INT32_MAX / CLUSTER_MEMBERS_MAX - 1)

void
clients_init(struct clients *clients, unsigned count_max, uint64_t seed)
{
    mutex_init(&clients->mu, LOCK_RANK_NODE);
    rng_seed(&clients->rng, seed ^ 0x636c69656e747321ULL);
    clients->is_seeded = seed != 0;
    clients->slot_count = count_max;
    clients->count = 0;
    memset(clients->place_count, 0, sizeof(clients->place_count));
    clients->rank = 0;
    clients->number = 0;
    clients->slots = calloc(count_max, sizeof(*clients->slots));
    ASSERT(clients->slots != NULL);
}

void
clients_deinit(struct clients *clients)
{
    ASSERT(clients->count == 0);
    free(clients->slots);
    mutex_deinit(&clients->mu);
}

void
clients_set_rank(struct clients *clients, unsigned rank)
{
    ASSERT(rank < CLUSTER_MEMBERS_MAX);
    mutex_lock(&clients->mu);
    clients->rank = rank;
    mutex_unlock(&clients->mu);
}

uint32_t
clients_newest_number(struct clients *clients)
{
    mutex_lock(&clients->mu);
    uint32_t number = clients->number;
    mutex_unlock(&clients->mu);
    return number;
}

void
clients_continue_numbers(struct clients *clients, uint32_t newest)
{
    mutex_lock(&clients->mu);
    clients->number = MIN(newest, NUMBER_MAX);
    mutex_unlock(&clients->mu);
}

/* The slot of the client with that pid, or the slot count. Under mu. */
static unsigned
slot_of(const struct clients *clients, uint32_t pid)
{
    unsigned slot = 0;
    while (slot < clients->slot_count &&
           (clients->slots[slot] == NULL || clients->slots[slot]->pid != pid)) {
        slot++;
    }
    return slot;
}

/* Numbers come again late: a pid that somebody wrote down names nobody else soon after. */
static uint32_t
next_pid(struct clients *clients)
{
    uint32_t pid;
    do {
        clients->number = clients->number == NUMBER_MAX ? 0 : clients->number + 1;
        pid = clients->number * CLUSTER_MEMBERS_MAX + clients->rank + 1;
    } while (slot_of(clients, pid) < clients->slot_count);
    return pid;
}

static unsigned
free_slot(const struct clients *clients)
{
    unsigned slot = 0;
    while (slot < clients->slot_count && clients->slots[slot] != NULL) {
        slot++;
    }
    ASSERT(slot < clients->slot_count); /* clients_have_room() was asked */
    return slot;
}

void
clients_add(struct clients *clients, struct client *client)
{
    mutex_lock(&clients->mu);
    unsigned slot = free_slot(clients);
    if (client->pid == 0) {
        client->pid = next_pid(clients);
        if (clients->is_seeded) {
            client->secret = (uint32_t)rng_next(&clients->rng);
        } else {
            rng_system_bytes(&client->secret, sizeof(client->secret));
        }
    }
    clients->slots[slot] = client;
    clients->count++;
    clients->place_count[client->place]++;
    mutex_unlock(&clients->mu);
}

void
clients_remove(struct clients *clients, struct client *client)
{
    mutex_lock(&clients->mu);
    unsigned slot = slot_of(clients, client->pid);
    ASSERT(slot < clients->slot_count && clients->slots[slot] == client);
    clients->slots[slot] = NULL;
    clients->count--;
    clients->place_count[client->place]--;
    mutex_unlock(&clients->mu);
}

unsigned
clients_count_in(struct clients *clients, enum client_place place)
{
    mutex_lock(&clients->mu);
    unsigned count = clients->place_count[place];
    mutex_unlock(&clients->mu);
    return count;
}

unsigned
clients_count_if(struct clients *clients, bool (*counts)(const struct client *))
{
    unsigned count = 0;
    mutex_lock(&clients->mu);
    for (unsigned i = 0; i < clients->slot_count; i++) {
        count += clients->slots[i] != NULL && counts(clients->slots[i]);
    }
    mutex_unlock(&clients->mu);
    return count;
}

void
clients_each(struct clients *clients, void (*each)(void *, const struct client *), void *arg)
{
    mutex_lock(&clients->mu);
    for (unsigned i = 0; i < clients->slot_count; i++) {
        if (clients->slots[i] != NULL) {
            each(arg, clients->slots[i]);
        }
    }
    mutex_unlock(&clients->mu);
}

/* Under mu. */
static enum status
check_limits(const struct clients *clients, const struct client *client,
             const struct admission *admission, struct diag *diag)
{
    const char *sqlstate = SQLSTATE_TOO_MANY_CONNECTIONS;
    unsigned count = clients->place_count[admission->place];
    unsigned sessions =
        clients->place_count[PLACE_PROGRAM] + clients->place_count[PLACE_ROUTER];
    bool is_full = count >= admission->count_max || sessions >= admission->sessions_max;
    if (is_full || count + admission->reserved_count >= admission->count_max) {
        return diag_fail(diag, STATUS_LIMIT, sqlstate,
                         is_full
                             ? "sorry, too many clients already"
                             : "remaining connection slots are reserved for non-replication "
                               "superuser connections");
    }
    int32_t of_role = 0, of_database = 0;
    bool has_limit = admission->role_count_max >= 0 || admission->database_count_max >= 0;
    for (unsigned i = 0; has_limit && i < clients->slot_count; i++) {
        const struct client *other = clients->slots[i];
        if (other != NULL && other->place == admission->place) {
            of_role += other->role_id == client->role_id;
            of_database += strcmp(other->database, client->database) == 0;
        }
    }
    if (admission->role_count_max >= 0 && of_role >= admission->role_count_max) {
        diag_fail(diag, STATUS_LIMIT, sqlstate, "too many connections for role \"%s\"",
                  client->user);
        diag_routine(diag, ERROR_ROUTINE_ROLE_LOGIN);
        return STATUS_LIMIT;
    }
    if (admission->database_count_max >= 0 && of_database >= admission->database_count_max) {
        diag_fail(diag, STATUS_LIMIT, sqlstate, "too many connections for database \"%s\"",
                  client->database);
        diag_routine(diag, ERROR_ROUTINE_DATABASE_LOGIN);
        return STATUS_LIMIT;
    }
    return STATUS_OK;
}

enum status
clients_admit(struct clients *clients, struct client *client, const struct admission *admission,
              struct diag *diag)
{
    mutex_lock(&clients->mu);
    enum status status = check_limits(clients, client, admission, diag);
    if (status == STATUS_OK) {
        clients->place_count[client->place]--;
        clients->place_count[admission->place]++;
        client->place = admission->place;
    }
    mutex_unlock(&clients->mu);
    return status;
}

/* Under mu. */
static bool
is_crowded(const struct clients *clients)
{
    return clients->place_count[PLACE_UNNAMED] > clients->slot_count / 4;
}

bool
clients_crowded(struct clients *clients)
{
    mutex_lock(&clients->mu);
    bool crowded = is_crowded(clients);
    mutex_unlock(&clients->mu);
    return crowded;
}

bool
clients_have_room(struct clients *clients, struct address machine)
{
    mutex_lock(&clients->mu);
    unsigned free_count = clients->slot_count - clients->count, own_count = 0;
    for (unsigned i = 0; is_crowded(clients) && i < clients->slot_count; i++) {
        const struct client *other = clients->slots[i];
        own_count += other != NULL && other->place == PLACE_UNNAMED &&
                     address_equal(other->machine, machine);
    }
    mutex_unlock(&clients->mu);
    return own_count < free_count;
}

void
clients_cancel(struct clients *clients, uint32_t pid, uint32_t secret,
               enum cancel_reason reason)
{
    mutex_lock(&clients->mu);
    unsigned slot = slot_of(clients, pid);
    if (slot < clients->slot_count && clients->slots[slot]->secret == secret) {
        waiter_cancel_for(&clients->slots[slot]->waiter, reason);
    }
    mutex_unlock(&clients->mu);
}

void
clients_end(struct clients *clients, uint32_t pid)
{
    mutex_lock(&clients->mu);
    unsigned slot = slot_of(clients, pid);
    if (slot < clients->slot_count) {
        client_terminate(clients->slots[slot]);
    }
    mutex_unlock(&clients->mu);
}

bool
clients_end_by_key(struct clients *clients, uint32_t pid, uint32_t secret)
{
    mutex_lock(&clients->mu);
    unsigned slot = slot_of(clients, pid);
    const bool exists = slot < clients->slot_count && clients->slots[slot]->secret == secret;
    if (exists) {
        client_terminate(clients->slots[slot]);
    }
    mutex_unlock(&clients->mu);
    return exists;
}

unsigned
clients_end_of(struct clients *clients, uint64_t router_id, bool spares_keepers)
{
    unsigned count = 0;
    mutex_lock(&clients->mu);
    for (unsigned i = 0; i < clients->slot_count; i++) {
        struct client *client = clients->slots[i];
        if (client != NULL && atomic_load(&client->router_id) == router_id &&
            !(spares_keepers && hold_keeps_for_router(client))) {
            client_terminate(client); /* it is in its slot until its lane deletes it */
            count++;
        }
    }
    mutex_unlock(&clients->mu);
    return count;
}
