/* visitors.c: see visitors.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/visitors.h"
#include "node/rest/rest_internal.h"

#include <assert.h>
#include <stdlib.h>

#define LOOK_NS INT64_C(250000000)
#define STOP_POLL_US 1000
#define KEY_HOLDER_PLACES 8U
#define LOGIN_PLACES 24U /* for any role, and as many for the calls that need a superuser */

static_assert(KEY_HOLDER_PLACES + 2 * LOGIN_PLACES < VISITORS_MAX, "probes need connections");

static int64_t
now_ns(const struct visitors *visitors)
{
    return clock_monotonic_ns(visitors->services->env.clock);
}

static int64_t
next_deadline_ns(const struct visitors *visitors)
{
    return now_ns(visitors) +
           visitors->services->settings.server_authentication_timeout_ms * 1000000;
}

/* MHD notices, and closes the connection. */
static void
turn_out(struct visitor *visitor)
{
    shutdown(visitor->fd, SHUT_RDWR);
    visitor->is_turned_out = true;
}

/* ---- deadlines ---- */

/* MHD's own timeout counts from the last byte, so a byte now and then would defeat it. */
static void
watch_deadlines(void *arg)
{
    struct visitors *visitors = arg;
    mutex_lock(&visitors->mu);
    while (!visitors->stopping) {
        int64_t look_ns = now_ns(visitors);
        LIST_EACH(link, &visitors->list)
        {
            struct visitor *visitor = LIST_ITEM(link, struct visitor, link);
            if (look_ns >= visitor->deadline_ns) {
                turn_out(visitor);
            }
        }
        UNUSED(cond_wait_until(&visitors->stops, &visitors->mu, look_ns + LOOK_NS));
    }
    mutex_unlock(&visitors->mu);
}

void
visitors_await(struct visitors *visitors, struct visitor *visitor)
{
    mutex_lock(&visitors->mu);
    visitor->deadline_ns = next_deadline_ns(visitors);
    visitor->place = REST_ANYBODY;
    mutex_unlock(&visitors->mu);
}

/* ---- connections ---- */

/* Under mu. */
static void
make_room(struct visitors *visitors)
{
    struct visitor *idle[VISITORS_MAX];
    struct address machines[VISITORS_MAX];
    unsigned count = 0, idle_count = 0;
    LIST_EACH(link, &visitors->list)
    {
        struct visitor *visitor = LIST_ITEM(link, struct visitor, link);
        count += !visitor->is_turned_out;
        if (!visitor->is_turned_out && visitor->place == REST_ANYBODY) {
            ASSERT(idle_count < VISITORS_MAX);
            machines[idle_count] = visitor->machine;
            idle[idle_count++] = visitor;
        }
    }
    if (count == VISITORS_MAX) {
        turn_out(idle[address_most_frequent(machines, idle_count)]);
    }
}

struct visitor *
visitors_add(struct visitors *visitors, int fd, struct address address)
{
    struct visitor *visitor = malloc(sizeof(*visitor));
    ASSERT(visitor != NULL);
    *visitor = (struct visitor){.services = visitors->services,
                                .fd = fd,
                                .machine = address_machine(address),
                                .deadline_ns = next_deadline_ns(visitors)};
    mutex_lock(&visitors->mu);
    make_room(visitors);
    list_push_back(&visitors->list, &visitor->link);
    mutex_unlock(&visitors->mu);
    return visitor;
}

void
visitors_remove(struct visitors *visitors, struct visitor *visitor)
{
    mutex_lock(&visitors->mu);
    list_remove(&visitor->link);
    mutex_unlock(&visitors->mu);
    free(visitor);
}

/* ---- places ---- */

/* One role gets half of the places at most, the next one half of the rest. So does a machine,
 * for its calls that have no role yet. Under mu. */
static bool
has_place(struct visitors *visitors, const struct visitor *asking, const struct rest_call *call,
          enum rest_access access)
{
    unsigned free_count = access == REST_KEY_HOLDER ? KEY_HOLDER_PLACES : LOGIN_PLACES;
    unsigned own_count = 0;
    LIST_EACH(link, &visitors->list)
    {
        const struct visitor *other = LIST_ITEM(link, struct visitor, link);
        if (other->place == access && other != asking) {
            free_count--;
            own_count += other->role_id == call->role_id &&
                         (call->role_id != 0 || address_equal(other->machine, asking->machine));
        }
    }
    return own_count < free_count;
}

bool
visitors_begin_call(struct visitors *visitors, struct visitor *visitor, struct rest_call *call,
                    enum rest_access place)
{
    mutex_lock(&visitors->mu);
    bool begins = !visitors->stopping && has_place(visitors, visitor, call, place);
    if (begins) {
        atomic_fetch_add(&visitors->running_count, 1);
        visitor->running = call;
        visitor->place = place;
        visitor->role_id = call->role_id;
        visitor->deadline_ns = INT64_MAX;
    }
    mutex_unlock(&visitors->mu);
    return begins;
}

bool
visitors_note_login(struct visitors *visitors, struct visitor *visitor)
{
    mutex_lock(&visitors->mu);
    const struct rest_call *call = visitor->running;
    const bool goes_on =
        call->role_id == visitor->role_id || has_place(visitors, visitor, call, visitor->place);
    visitor->role_id = goes_on ? call->role_id : visitor->role_id;
    mutex_unlock(&visitors->mu);
    return goes_on;
}

void
visitors_end_call(struct visitors *visitors, struct visitor *visitor)
{
    mutex_lock(&visitors->mu);
    visitor->running = NULL;
    if (visitor->place != REST_SUPERUSER) { /* a backup may go over a slow link */
        visitor->deadline_ns = next_deadline_ns(visitors);
    }
    mutex_unlock(&visitors->mu);
}

/* ---- life ---- */

enum status
visitors_start(struct visitors *visitors, struct services *services, struct diag *diag)
{
    *visitors = (struct visitors){.services = services};
    mutex_init(&visitors->mu, LOCK_RANK_NODE);
    cond_init(&visitors->stops);
    list_init(&visitors->list);
    enum status status = thread_start(&visitors->watch, THREAD_HTTP, "rest watch",
                                      watch_deadlines, visitors, diag);
    if (status != STATUS_OK) {
        visitors_deinit(visitors);
    }
    return status;
}

void
visitors_stop(struct visitors *visitors)
{
    mutex_lock(&visitors->mu);
    visitors->stopping = true;
    cond_signal(&visitors->stops);
    LIST_EACH(link, &visitors->list)
    {
        struct visitor *visitor = LIST_ITEM(link, struct visitor, link);
        if (visitor->running != NULL) {
            waiter_cancel_for(&visitor->running->waiter, CANCEL_SHUTDOWN);
        }
    }
    mutex_unlock(&visitors->mu);
    thread_join(&visitors->watch);
    while (atomic_load(&visitors->running_count) > 0) {
        thread_sleep_us(STOP_POLL_US);
    }
}

void
visitors_deinit(struct visitors *visitors)
{
    cond_deinit(&visitors->stops);
    mutex_deinit(&visitors->mu);
}
