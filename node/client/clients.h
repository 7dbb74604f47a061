/* clients.h: all connections of a node by number: for the limit and for cancel requests.
 * Owns:   nothing; a client is in it from accept to delete.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/address.h"
#include "base/lock.h"
#include "base/rng.h"
#include "base/status.h"
#include "base/wait.h"

struct client;

/* Who has a connection: they do not take each other's places. */
enum client_place {
    PLACE_UNNAMED, /* has not said yet */
    PLACE_PROGRAM, /* up to max_connections, and a few more for the programs of this project */
    PLACE_ROUTER,  /* of another node */
    CLIENT_PLACES,
};

struct clients {
    bool is_seeded;
    struct mutex mu;
    struct rng rng;        /* guarded by mu, as all below */
    struct client **slots; /* NULL: free */
    unsigned slot_count, count;
    unsigned place_count[CLIENT_PLACES]; /* connections by their place */
    unsigned rank;                       /* of this node among the members */
    uint32_t number;                     /* of the newest connection */
};

/* Room for `count_max` connections. Secrets come from `seed`; if it is 0, from the system. */
void clients_init(struct clients *clients, unsigned count_max, uint64_t seed);
void clients_deinit(struct clients *clients);
/* Before the first client: the node's place among the members, which makes pids of theirs
 * differ from its own. */
void clients_set_rank(struct clients *clients, unsigned rank);
/* The numbers in pids go on in the binary that takes the clients over. */
uint32_t clients_newest_number(struct clients *clients);
void clients_continue_numbers(struct clients *clients, uint32_t newest);
/* Gives the client its pid, which no other session of the cluster has now, and its secret,
 * unless it has brought them along. */
void clients_add(struct clients *clients, struct client *client);
void clients_remove(struct clients *clients, struct client *client);
unsigned clients_count_in(struct clients *clients, enum client_place place);
/* `counts` may read only what is atomic or fixed in a client. */
unsigned clients_count_if(struct clients *clients, bool (*counts)(const struct client *));
/* So may `each`, which must not block. */
void clients_each(struct clients *clients, void (*each)(void *, const struct client *),
                  void *arg);
/* Ends the client with this pid; nothing if there is none. */
void clients_end(struct clients *clients, uint32_t pid);
/* The same if it also has this secret. False: there is no such client any more. */
bool clients_end_by_key(struct clients *clients, uint32_t pid, uint32_t secret);
/* Ends the sessions that serve clients of that node; how many they are. `spares_keepers`:
 * but not those that hold_keeps_for_router(). */
unsigned clients_end_of(struct clients *clients, uint64_t router_id, bool spares_keepers);
struct admission {
    enum client_place place;
    unsigned count_max, reserved_count; /* of such places; the client must leave the latter */
    unsigned sessions_max;              /* of programs and routers together */
    int32_t role_count_max, database_count_max; /* -1: no limit */
};
/* The client has proven who it is, and gets a place within these limits. Fails: 53300. */
MUST_CHECK enum status clients_admit(struct clients *clients, struct client *client,
                                     const struct admission *admission, struct diag *diag);
/* Many have not said who they are: they get less time for it. */
bool clients_crowded(struct clients *clients);
/* May a connection from this address_machine() be added? In a crowd, a machine must have fewer
 * connections without a login than there are free slots, so it cannot keep others out. */
bool clients_have_room(struct clients *clients, struct address machine);
/* Cancels what the client with this pid and secret runs; nothing if there is none. */
void clients_cancel(struct clients *clients, uint32_t pid, uint32_t secret,
                    enum cancel_reason reason);
