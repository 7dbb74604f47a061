/* pinning.c: how a node keeps the pages of a named snapshot.
 *
 *   commit at P --snapshots_commit()--> awaits a pin --checkpoint at K >= P--> pinned
 *                                        vacuum stops at P   snapshots_pin()     | DROP
 *                                                               released <--------+
 *                                                                     named_snapshots_tidy()
 *
 * The root of K has every row version that a reader at P sees, because the horizon stayed at or
 * below P until its cut. The root also records that the snapshot awaited a pin. So a node that
 * starts from this root holds the horizon again, and its next checkpoint is as good.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/snapshot/snapshot_internal.h"
#include "storage/store_shared.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define PIN_NAME "snapshot %" PRIu32

/* ---- pins ---- */

struct snapshot_pin {
    struct object_id snapshot;
    uint64_t id, slot_count;
};

/* The caller frees the list. */
static struct snapshot_pin *
list_pins(struct pages *pages, unsigned *count_out)
{
    struct pin_info *pins = NULL;
    unsigned count = 0, room = 0;
    while ((count = pages_pins(pages, pins, room)) > room) {
        room = count;
        free(pins);
        pins = calloc(room, sizeof(*pins));
        ASSERT(pins != NULL);
    }
    struct snapshot_pin *list = calloc(count + 1, sizeof(*list));
    ASSERT(list != NULL);
    *count_out = 0;
    for (unsigned i = 0; pins != NULL && i < count; i++) {
        struct snapshot_pin pin = {.id = pins[i].id, .slot_count = pins[i].slot_count};
        if (sscanf(pins[i].name, PIN_NAME, &pin.snapshot.v) == 1) {
            list[(*count_out)++] = pin;
        }
    }
    free(pins);
    return list;
}

uint64_t
snapshots__pin_id(struct store *store, struct object_id id)
{
    unsigned count = 0, at = 0;
    struct snapshot_pin *pins = list_pins(store->pages, &count);
    while (at < count && pins[at].snapshot.v != id.v) {
        at++;
    }
    uint64_t pin_id = pins[at].id; /* zero behind the last one */
    free(pins);
    return pin_id;
}

/* ---- holding the horizon ---- */

static bool
awaits_pin(const struct generation *g)
{
    return g->kind == OBJECT_SNAPSHOT && g->body->snapshot.awaits_pin && g->dropped_csn.v == 0;
}

static void
find_oldest_unpinned(void *arg, struct generation *g)
{
    struct generation **oldest = arg;
    if (awaits_pin(g) && (*oldest == NULL || g->created_csn.v < (*oldest)->created_csn.v)) {
        *oldest = g;
    }
}

/* Sets the hold for the oldest snapshot that awaits a pin. Returns it, or NULL. */
static struct generation *
renew_hold(struct store *store)
{
    struct generation *oldest = NULL;
    objects_foreach(store, find_oldest_unpinned, &oldest);
    atomic_store(&store->snapshots.hold_csn, oldest == NULL ? 0 : oldest->created_csn.v);
    return oldest;
}

struct committed {
    struct store *store;
    struct csn csn;
};

/* Under repair the tables may lack rows, so the node neither has the snapshot nor its hash. */
static void
take_if_new(void *arg, struct generation *g)
{
    const struct committed *committed = arg;
    if (g->kind == OBJECT_SNAPSHOT && g->created_csn.v == committed->csn.v &&
        !store_is_under_repair(committed->store)) {
        g->body->snapshot.hash = committed->store->hash;
        g->body->snapshot.awaits_pin = true;
    }
}

void
snapshots_commit(struct store *store, struct csn csn)
{
    objects_foreach(store, take_if_new, &(struct committed){store, csn});
    (void)renew_hold(store);
}

static void
give_up(void *arg, struct generation *g)
{
    UNUSED(arg);
    g->body->snapshot.awaits_pin = false;
}

void
snapshots_open(struct store *store)
{
    mutex_lock(&store->objects.mu);
    if (store_is_under_repair(store)) { /* a repair keeps only the newest versions */
        objects_foreach(store, give_up, NULL);
    }
    (void)renew_hold(store);
    mutex_unlock(&store->objects.mu);
}

bool
named_snapshots_await_checkpoint(struct store *store)
{
    return atomic_load(&store->snapshots.hold_csn) != 0;
}

/* ---- at a checkpoint ---- */

/* Pins the generation. `done`: what the last call returned, which has its root now; or NULL. */
static struct generation *
next_to_pin(struct store *store, uint64_t index, struct generation *done)
{
    mutex_lock(&store->objects.mu);
    if (done != NULL) {
        done->body->snapshot.awaits_pin = false;
        generation_unpin(done);
    }
    struct generation *next = renew_hold(store);
    next = next != NULL && next->created_csn.v <= index ? next : NULL;
    if (next != NULL) {
        generation_pin(next);
    }
    mutex_unlock(&store->objects.mu);
    return next;
}

enum status
snapshots_pin(struct store *store, uint64_t index, struct diag *diag)
{
    struct generation *g = NULL;
    while (named_snapshots_await_checkpoint(store) &&
           (g = next_to_pin(store, index, g)) != NULL) {
        char name[PIN_NAME_BYTES];
        struct pin_info pin;
        snprintf(name, sizeof(name), PIN_NAME, g->id.v);
        enum status status = snapshots__pin_id(store, g->id) != 0 /* from before a restart */
                                 ? STATUS_OK
                                 : pages_pin(store->pages, name, true, &pin, diag);
        if (status != STATUS_OK) {
            generation_unpin(g);
            diag_while(diag, "pinning the checkpoint for a snapshot");
            return status;
        }
    }
    return STATUS_OK;
}

/* ---- later ---- */

static void
add_if_unpinned(void *held_out, struct generation *g)
{
    if (awaits_pin(g)) {
        buf_append(held_out, &(struct held_snapshot){.id = g->id},
                   sizeof(struct held_snapshot));
    }
}

/* In this order, for a snapshot moves from the first group to the second between the looks,
 * never back. It may then be listed twice. */
void
named_snapshots_held(struct store *store, struct buf *held_out)
{
    mutex_lock(&store->objects.mu);
    objects_foreach(store, add_if_unpinned, held_out);
    mutex_unlock(&store->objects.mu);
    unsigned count = 0;
    struct snapshot_pin *pins = list_pins(store->pages, &count);
    for (unsigned i = 0; i < count; i++) {
        struct held_snapshot held = {.id = pins[i].snapshot,
                                     .bytes =
                                         pins[i].slot_count * pages_page_size(store->pages)};
        buf_append(held_out, &held, sizeof(held));
    }
    free(pins);
}

/* A reader registers and then asks whether the snapshot exists. Here the order is the reverse,
 * so a reader that is missed finds the snapshot gone. */
void
named_snapshots_tidy(struct store *store)
{
    unsigned count = 0;
    struct snapshot_pin *pins = list_pins(store->pages, &count);
    snapshots__close_unused(store);
    for (unsigned i = 0; i < count; i++) {
        if (!named_snapshot_exists(store, pins[i].snapshot) &&
            !snapshots__is_open(store, pins[i].snapshot)) {
            STATUS_IGNORED(pages_unpin(store->pages, pins[i].id, NULL)); /* else next time */
        }
    }
    free(pins);
}
