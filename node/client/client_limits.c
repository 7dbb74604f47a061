/* client_limits.c: what the clock ends: statements, idle blocks, waiting for a commit's fate.
 *
 * A statement looks at the clock itself, between batches (client_breathe). For clients that
 * nobody runs, their lane looks every LOOK_NS, and only while one of them has a deadline.
 *
 * A pending commit: the log decides, and as long as this node leads it soon will. Once it does
 * not lead any more, or the disks of a majority hang, and COMMIT_PATIENCE_NS have passed
 * without a word, the client gets 08007 and its session goes on.
 *
 * A node whose cluster loop hangs answers neither commits nor strong reads. Commits get 08007
 * as above. Readers are disconnected, because the loop still refers to their sessions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/client/client_login.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"

#include <stdatomic.h>

#define MS INT64_C(1000000)
#define LOOK_NS (50 * MS)
#define STARTUP_CROWDED_NS (1000 * MS)
#define COMMIT_PATIENCE_NS (7500 * MS) /* 10 s with the two election timeouts before it */
#define COMMIT_PATIENCE_AT_STOP_NS (5000 * MS)
#define CARRIED_IDLE_NS (1000 * MS) /* a client that pauses for less is about to go on */
#define DROPPED_OUT_LOOKS 20        /* not one, for a lane may be first to wake from a pause */

/* ---- of a running statement ---- */

void
client_breathe(struct waiter *waiter)
{
    struct client *client = waiter->owner;
    hold_pay_cancel(client);
    if (clock_monotonic_ns(client->services->env.clock) >= waiter->limit_ns) {
        waiter_cancel_for(waiter, CANCEL_TIMEOUT);
    }
}

/* ---- of a client that nobody runs ---- */

static int64_t
now(const struct client *client)
{
    return clock_monotonic_ns(client->services->env.clock);
}

static bool
awaits_fate(const struct client *client)
{
    return client_is(client, CLIENT_COMMITTING) && !client->answered;
}

static bool
awaits_voters(const struct client *client)
{
    return client_is(client, CLIENT_READING) && !client->answered && !client->out_broken;
}

/* Such a client is not idle: it waits for the node. */
static bool
has_held_message(const struct client *client)
{
    return client->is_held && client->in.size > client->in_used;
}

static int64_t
idle_timeout_ns(const struct client *client)
{
    if (client->session == NULL || client->is_relayed ||
        !client_is(client, CLIENT_BETWEEN_MESSAGES)) {
        return 0; /* a relayed session is as idle as its client: that is its router's to see */
    }
    return relay_idle_timeout_ns(client);
}

/* When a client ends because the former binary still does its TLS; 0: not as it is now. */
static int64_t
carrier_end_ns(const struct client *client)
{
    return client->carried_since_ns == 0 || !client_is_at_rest(client)
               ? 0
               : client->carried_since_ns +
                     client->services->settings.server_tls_handover_timeout_s * 1000 * MS;
}

void
client_limit(struct client *client)
{
    struct lane *lane = client->lane;
    client->deadline_ns = 0;
    if (client->state == CLIENT_STARTUP) {
        client->deadline_ns = client->accepted_ns +
                              client->services->settings.server_authentication_timeout_ms * MS;
    } else if (awaits_fate(client)) {
        client->deadline_ns = loop_now_ns(lane->loop) + COMMIT_PATIENCE_NS;
        if (lane->stopping) {
            client->deadline_ns = now(client) + COMMIT_PATIENCE_AT_STOP_NS;
        }
    } else if (awaits_voters(client)) {
        client->deadline_ns = INT64_MAX; /* it is looked at, but no clock ends its wait */
    } else if (!client_in_work(client) && !has_held_message(client)) {
        int64_t timeout_ns = idle_timeout_ns(client);
        if (timeout_ns != 0 && client->idle_since_ns == 0) {
            client->idle_since_ns = now(client);
        }
        client->deadline_ns = timeout_ns == 0 ? 0 : client->idle_since_ns + timeout_ns;
        if (UNLIKELY(carrier_end_ns(client) != 0)) {
            int64_t end_ns = MAX(carrier_end_ns(client), now(client) + CARRIED_IDLE_NS);
            client->deadline_ns = timeout_ns == 0 ? end_ns : MIN(end_ns, client->deadline_ns);
        }
    }
    if (client->deadline_ns != 0 && !lane->looks) {
        lane->looks = true;
        loop_timer_start(lane->look_timer, LOOK_NS);
    }
}

#define IDLE_SESSION_TIMEOUT "57P05"

static void
end_idle(struct client *client)
{
    struct diag diag = {0};
    if (carrier_end_ns(client) != 0 && now(client) >= carrier_end_ns(client)) {
        UNUSED(
            diag_fail(&diag, STATUS_TIMEOUT, SQLSTATE_ADMIN_SHUTDOWN,
                      "terminating connection because its TLS dates from before an upgrade"));
        diag_hint(&diag, "Connect again. [server] tls_handover_timeout_s sets the time.");
        client_end(client, &diag);
        return;
    }
    const bool in_block = relay_idles_in_block(client);
    UNUSED(diag_fail(&diag, STATUS_TIMEOUT,
                     in_block ? SQLSTATE_IDLE_IN_TRANSACTION_SESSION_TIMEOUT
                              : IDLE_SESSION_TIMEOUT,
                     "terminating connection due to %s timeout",
                     in_block ? "idle-in-transaction" : "idle-session"));
    client_end(client, &diag);
}

static void
give_up_commit(struct client *client)
{
    client->deadline_ns = 0;
    if (sql_commit_give_up(client->session)) {
        client->answered = true; /* as far as it ever will be for this session */
        lane_make_ready(client->lane, client);
    }
}

static void
give_up_read(struct client *client)
{
    struct diag diag = {0};
    diag_fail(&diag, STATUS_TIMEOUT, SQLSTATE_CANNOT_CONNECT_NOW,
              "terminating connection because this node has lost contact with the cluster");
    diag_hint(&diag, "Connect to another node. A disk of this one may hang.");
    client_hang_up(client, &diag);
}

static void
look_at(struct client *client, int64_t now_ns)
{
    if (client->busy) {
        return;
    }
    if (client->state == CLIENT_STARTUP) {
        bool crowded = now_ns >= client->accepted_ns + STARTUP_CROWDED_NS &&
                       clients_crowded(&client->frontend->clients);
        if (crowded || now_ns >= client->deadline_ns) {
            client_delete(client);
        } else if (client->login != NULL && client->login->is_delayed) {
            lane_make_ready(client->lane, client);
        }
        return;
    }
    bool has_dropped_out = client->lane->dropped_out_looks >= DROPPED_OUT_LOOKS;
    if (has_dropped_out && awaits_voters(client)) {
        give_up_read(client);
    } else if (awaits_fate(client) && role_is_primary(client->services->role) &&
               !client->lane->stopping && !has_dropped_out &&
               !cluster_is_stalled(client->services->cluster)) {
        client->deadline_ns = now_ns + COMMIT_PATIENCE_NS;
    } else if (now_ns >= client->deadline_ns) {
        if (awaits_fate(client)) {
            give_up_commit(client);
        } else if (!client_in_work(client)) { /* else the outcome came in this very turn */
            end_idle(client);
        }
    }
}

static void
look(void *arg)
{
    struct lane *lane = arg;
    int64_t now_ns = loop_now_ns(lane->loop);
    bool more = false;
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        if (client->deadline_ns != 0) {
            more = true;
            look_at(client, now_ns); /* may delete it */
        }
    }
    lane->looks = more;
    lane->dropped_out_looks = more && cluster_has_dropped_out(lane->frontend->services->cluster)
                                  ? lane->dropped_out_looks + 1
                                  : 0;
    if (more) {
        loop_timer_start(lane->look_timer, LOOK_NS);
    }
}

void
client_limits_open(struct lane *lane)
{
    lane->look_timer = loop_timer_new(lane->loop, look, lane);
}

void
client_limits_close(struct lane *lane)
{
    loop_timer_delete(lane->look_timer);
    lane->look_timer = NULL;
}
