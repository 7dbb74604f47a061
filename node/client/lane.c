/* lane.c: see lane.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/lane.h"
#include "base/errors.h"
#include "base/process.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/client/lingering_close.h"
#include "node/router/relay.h"

#include <stdlib.h>
#include <unistd.h>

#define SHUT_POLL_US 1000
#define WATCH_US 20000 /* a client that runs longer goes on alone */

/* A thread that drives a lane, or waits to. */
struct driver {
    struct frontend *frontend;
    struct thread thread;
    struct cond assigned;
    struct lane *lane; /* guarded by drivers.mu while idle, else the thread's own */
    uint64_t turn;     /* of the lane, when it was lent */
    struct list link;
};

/* ---- lending ---- */

void
lane_lend(struct driver *driver)
{
    struct drivers *drivers = &driver->frontend->drivers;
    driver->turn = atomic_load(&driver->lane->turn) + 1;
    atomic_store(&driver->lane->turn,
                 driver->turn); /* gives all that was written of the lane */
    if (UNLIKELY(atomic_load(&drivers->watch_rests)) &&
        atomic_exchange(&drivers->watch_rests, false)) {
        mutex_lock(&drivers->mu);
        cond_signal(&drivers->watch_wanted);
        mutex_unlock(&drivers->mu);
    }
}

bool
lane_hold(struct driver *driver)
{
    uint64_t mine = driver->turn;
    if (driver->lane != NULL &&
        !atomic_compare_exchange_strong(&driver->lane->turn, &mine, mine + 1)) {
        driver->lane = NULL;
    }
    return driver->lane != NULL;
}

/* ---- driving ---- */

void
lane_make_ready(struct lane *lane, struct client *client)
{
    if (!client->queued) {
        client->queued = true;
        list_push_back(&lane->ready, &client->ready_link);
        lane->ready_count++;
    }
}

/* Runs each client that is ready now, once. False when the lane went to another thread, which
 * then also has the clients that are still in the list. */
static bool
run_ready(struct driver *driver, struct lane *lane)
{
    const unsigned count = lane->ready_count;
    for (unsigned left = count; left > 0 && lane->ready_count > 0; left--) {
        struct client *client = LIST_ITEM(lane->ready.next, struct client, ready_link);
        list_remove(&client->ready_link);
        client->queued = false;
        lane->ready_count--;
        if (client_is(client, CLIENT_COMMITTING)) {
            busy_poll_committed(&lane->loop->poll, count);
        }
        client_run(client, driver);
        if (driver->lane == NULL) {
            return false;
        }
    }
    return true;
}

static bool
is_quiet(struct lane *lane)
{
    LIST_EACH(link, &lane->clients)
    {
        if (client_in_work(LIST_ITEM(link, struct client, link))) {
            return false;
        }
    }
    return true;
}

/* A stopping lane ends when no client of it is in the middle of something. */
static bool
lane_ended(struct lane *lane)
{
    if (!lane->stopping) {
        return false;
    }
    bool quiet = is_quiet(lane);
    atomic_store(&lane->quiet, quiet); /* lanes_shut_clients() waits for it */
    return lane->ending && quiet;
}

/* The kernel resets connections that it has completed and nobody has accepted. So the loop
 * takes one more turn, just before the port is closed. */
static void
close_port(struct lane *lane)
{
    loop_run_once(lane->loop, false);
    listener_close(lane->listener);
    lane->listener = NULL;
    atomic_store(&lane->closes_port, false);
}

static void
drive(struct driver *driver)
{
    struct lane *lane = driver->lane;
    while (!lane_ended(lane)) {
        loop_run_once(lane->loop, list_empty(&lane->ready));
        if (UNLIKELY(atomic_load(&lane->closes_port))) {
            close_port(lane);
        }
        if (!run_ready(driver, lane)) {
            return;
        }
    }
    driver->lane = NULL;
}

static void
driver_main(void *arg)
{
    struct driver *driver = arg;
    struct drivers *drivers = &driver->frontend->drivers;
    for (;;) {
        if (driver->lane != NULL) {
            drive(driver);
        }
        mutex_lock(&drivers->mu);
        list_push_front(&drivers->idle, &driver->link);
        while (driver->lane == NULL && !drivers->stopping) {
            cond_wait(&driver->assigned, &drivers->mu);
        }
        bool assigned = driver->lane != NULL;
        if (!assigned) {
            list_remove(&driver->link);
            drivers->count--;
            cond_broadcast(&drivers->ended);
        }
        mutex_unlock(&drivers->mu);
        if (!assigned) {
            break;
        }
    }
    pthread_detach(pthread_self());
    cond_deinit(&driver->assigned);
    free(driver);
}

/* A new thread that starts with `lane`, or idle. */
static enum status
driver_start(struct frontend *frontend, struct lane *lane, struct diag *diag)
{
    struct drivers *drivers = &frontend->drivers;
    mutex_lock(&drivers->mu);
    bool room = drivers->count < drivers->count_max;
    drivers->count += room;
    mutex_unlock(&drivers->mu);
    if (!room) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                         "no thread is left to wait on");
    }
    struct driver *driver = calloc(1, sizeof(*driver));
    ASSERT(driver != NULL);
    driver->frontend = frontend;
    driver->lane = lane;
    cond_init(&driver->assigned);
    list_init(&driver->link);
    enum status status =
        thread_start(&driver->thread, THREAD_LANE, "lane", driver_main, driver, diag);
    if (status != STATUS_OK) {
        cond_deinit(&driver->assigned);
        free(driver);
        mutex_lock(&drivers->mu);
        drivers->count--;
        mutex_unlock(&drivers->mu);
    }
    return status;
}

/* An idle thread gets the lane. Under mu. */
static void
hand_over(struct driver *spare, struct lane *lane)
{
    list_remove(&spare->link);
    spare->lane = lane;
    cond_signal(&spare->assigned);
}

/* Hands `lane` to an idle thread or a new one. */
static enum status
assign(struct frontend *frontend, struct lane *lane, struct diag *diag)
{
    struct drivers *drivers = &frontend->drivers;
    mutex_lock(&drivers->mu);
    struct driver *spare = LIST_FIRST(&drivers->idle, struct driver, link);
    if (spare != NULL) {
        hand_over(spare, lane);
    }
    mutex_unlock(&drivers->mu);
    return spare != NULL ? STATUS_OK : driver_start(frontend, lane, diag);
}

enum status
lane_give_away(struct driver *driver)
{
    if (!lane_hold(driver)) {
        return STATUS_OK;
    }
    struct lane *lane = driver->lane;
    driver->lane = NULL; /* before the other thread can see the lane */
    enum status status = assign(driver->frontend, lane, NULL);
    if (status != STATUS_OK) {
        driver->lane = lane;
        lane_lend(driver);
    }
    return status;
}

/* ---- the watch ---- */

/* The lane's client has run since the last look: another thread drives the lane from now on. */
static void
take_over(struct frontend *frontend, struct lane *lane, uint64_t turn)
{
    struct drivers *drivers = &frontend->drivers;
    mutex_lock(&drivers->mu);
    struct driver *spare = LIST_FIRST(&drivers->idle, struct driver, link);
    if (spare != NULL && atomic_compare_exchange_strong(&lane->turn, &turn, turn + 1)) {
        hand_over(spare, lane);
    }
    mutex_unlock(&drivers->mu);
    if (spare == NULL) {
        STATUS_IGNORED(
            driver_start(frontend, NULL, NULL)); /* the next look finds it, or tries again */
    }
}

/* True when clients have run since the last look. */
static bool
look_at_lanes(struct frontend *frontend)
{
    bool busy = false;
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        struct lane *lane = &frontend->lanes[i];
        uint64_t turn = atomic_load(&lane->turn);
        bool lent = turn % 2 == 1, same = turn == lane->watched_turn;
        lane->watched_turn = turn;
        busy = busy || lent || !same;
        if (lent && same) {
            take_over(frontend, lane, turn);
        }
    }
    return busy;
}

/* Until a client runs: lane_lend() ends the rest. */
static void
rest(struct drivers *drivers)
{
    mutex_lock(&drivers->mu);
    while (atomic_load(&drivers->watch_rests) && !drivers->stopping) {
        cond_wait(&drivers->watch_wanted, &drivers->mu);
    }
    mutex_unlock(&drivers->mu);
}

static void
watch_lanes(void *arg)
{
    struct frontend *frontend = arg;
    struct drivers *drivers = &frontend->drivers;
    while (!atomic_load(&drivers->stopping)) {
        if (look_at_lanes(frontend)) {
            thread_sleep_us(WATCH_US);
            continue;
        }
        /* Said before the second look: who lends a lane after that look ends the rest. */
        atomic_store(&drivers->watch_rests, true);
        if (look_at_lanes(frontend)) {
            atomic_store(&drivers->watch_rests, false);
        } else {
            rest(drivers);
        }
    }
}

/* ---- starting and stopping ---- */

static void
lane_shut(void *arg)
{
    struct lane *lane = arg;
    lane->stopping = true;
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        if (!client_is_handed_over(client)) {
            client_shut_down(client);
        } else if (!client->busy) {
            relay_give_up_block(client); /* its locks must not hold the stop up */
        }
    }
}

static void
lane_stop(void *arg)
{
    struct lane *lane = arg;
    listener_close(lane->listener);
    lane->listener = NULL;
    lane->ending = true;
    lane_shut(lane);
}

static enum status
lane_open(struct frontend *frontend, unsigned number, struct diag *diag)
{
    struct lane *lane = &frontend->lanes[number];
    lane->frontend = frontend;
    lane->number = number;
    list_init(&lane->clients);
    list_init(&lane->ready);
    list_init(&lane->lingering);
    loop_call_init(&lane->shut_call, lane_shut, lane);
    loop_call_init(&lane->stop_call, lane_stop, lane);
    hold_lane_init(lane);
    restart_lane_init(lane);
    lock_moves_lane_init(lane);
    TRY(loops_create(frontend->services->env.loops, &lane->loop, diag));
    lane->loop->poll.limit_ns = frontend->services->settings.server_busy_poll_us * 1000;
    client_limits_open(lane);
    return STATUS_OK;
}

unsigned
lanes_wanted(const struct settings *settings)
{
    return settings->server_lanes != 0 ? (unsigned)settings->server_lanes
                                       : MAX(process_cpu_count(), 1U);
}

enum status
lanes_start(struct frontend *frontend, unsigned lane_count, struct diag *diag)
{
    frontend->lane_count =
        lane_count != 0 ? lane_count : lanes_wanted(&frontend->services->settings);
    frontend->lanes = calloc(frontend->lane_count, sizeof(*frontend->lanes));
    ASSERT(frontend->lanes != NULL);
    struct drivers *drivers = &frontend->drivers;
    mutex_init(&drivers->mu, LOCK_RANK_LANE);
    cond_init(&drivers->ended);
    cond_init(&drivers->watch_wanted);
    list_init(&drivers->idle);
    drivers->count_max = frontend->lane_count + frontend->clients.slot_count;
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        TRY(lane_open(frontend, i, diag));
    }
    enum status status =
        net_listen(frontend->services->env.net, frontend->lanes[0].loop,
                   frontend->services->settings.server_listen_host,
                   (uint16_t)frontend->services->settings.server_listen_port, client_accept,
                   frontend, &frontend->lanes[0].listener, diag);
    if (status != STATUS_OK) {
        diag_hint(diag,
                  "Stop what has the port, or change [server] listen_host or listen_port.");
        return status;
    }
    handover_adopt(frontend);
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        TRY(assign(frontend, &frontend->lanes[i], diag));
    }
    if (frontend->services->is_simulated) {
        return STATUS_OK; /* its time stands still while a statement runs */
    }
    status = thread_start(&drivers->watch, THREAD_BACKGROUND, "lane-watch", watch_lanes,
                          frontend, diag);
    drivers->watched = status == STATUS_OK;
    return status;
}

static void
lane_close(struct lane *lane)
{
    if (lane->loop == NULL) {
        return;
    }
    listener_close(lane->listener); /* still open only when lanes_start() failed half-way */
    /* The first lane may have handed this lane connections after its driver had ended. */
    loop_run_once(lane->loop, false);
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        if (client_is_handed_over(client)) {
            handover_add(client);
        }
        client_delete(client);
    }
    lingering_close_all(lane);
    client_limits_close(lane);
    loop_run_once(lane->loop, false);
    loop_delete(lane->loop);
}

bool
lanes_shut_clients(struct frontend *frontend, int64_t timeout_ns)
{
    int64_t end_ns = clock_monotonic_ns(frontend->services->env.clock) + timeout_ns;
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        loop_post(frontend->lanes[i].loop, &frontend->lanes[i].shut_call);
    }
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        while (!atomic_load(&frontend->lanes[i].quiet)) {
            if (clock_monotonic_ns(frontend->services->env.clock) >= end_ns) {
                return false;
            }
            thread_sleep_us(SHUT_POLL_US);
        }
    }
    return true;
}

void
lanes_stop(struct frontend *frontend)
{
    if (frontend->lanes == NULL) {
        return;
    }
    struct drivers *drivers = &frontend->drivers;
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        if (frontend->lanes[i].loop != NULL) {
            loop_post(frontend->lanes[i].loop, &frontend->lanes[i].stop_call);
        }
    }
    mutex_lock(&drivers->mu);
    atomic_store(&drivers->stopping, true);
    cond_signal(&drivers->watch_wanted);
    LIST_EACH(link, &drivers->idle)
    {
        cond_signal(&LIST_ITEM(link, struct driver, link)->assigned);
    }
    mutex_unlock(&drivers->mu);
    if (drivers->watched) {
        thread_join(&drivers->watch); /* from now on it starts no more threads */
    }
    mutex_lock(&drivers->mu);
    while (drivers->count > 0) {
        cond_wait(&drivers->ended, &drivers->mu);
    }
    mutex_unlock(&drivers->mu);
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        lane_close(&frontend->lanes[i]);
    }
    cond_deinit(&drivers->watch_wanted);
    cond_deinit(&drivers->ended);
    mutex_deinit(&drivers->mu);
    free(frontend->lanes);
    frontend->lanes = NULL;
}
