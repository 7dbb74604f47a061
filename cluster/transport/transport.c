/* transport.c: see transport.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/transport/transport_internal.h"

#include <stdlib.h>

#define COMPLAINT_LOOKS 240U /* a minute */
#define LATE_MS 20

void
transport__number(struct transport *transport, uint8_t out[PROOF_BYTES])
{
    uint64_t seed = transport->options.env->seed ^ transport->options.self.node_id;
    uint8_t process[PROOF_BYTES];
    proof_number(transport->options.secret, seed, 0, process);
    proof_number(transport->options.secret, seed, ++transport->number_count, out);
    memcpy(out, process, sizeof(uint64_t));
}

static void
look_in_ms(struct transport *transport, int64_t delay_ms)
{
    transport->look_due_ns = loop_now_ns(transport->options.loop) + delay_ms * NS_PER_MS;
    loop_timer_start(transport->look, delay_ms * (int64_t)NS_PER_MS);
}

static void
look(void *arg)
{
    struct transport *transport = arg;
    int64_t late_ns = loop_now_ns(transport->options.loop) - transport->look_due_ns;
    transport->let_others = !transport->let_others && late_ns >= LATE_MS * (int64_t)NS_PER_MS;
    if (transport->let_others) { /* timers run before streams are read: see core.c */
        look_in_ms(transport, 1);
        return;
    }
    if (++transport->look_count % COMPLAINT_LOOKS == 0) {
        transport->complaint_count = 0;
    }
    transport->stranger_count = 0;
    look_in_ms(transport, LOOK_MS);
    for (unsigned i = 0; i < transport->peer_count; i++) {
        transport__peer_look(transport->peers[i]);
    }
    LIST_EACH(it, &transport->callers)
    {
        transport__caller_look(LIST_ITEM(it, struct caller, link));
    }
}

enum status
transport_new(const struct transport_options *options, struct transport **transport_out,
              struct diag *diag)
{
    *transport_out = NULL;
    struct transport *transport = calloc(1, sizeof(*transport));
    ASSERT(transport != NULL);
    transport->options = *options;
    list_init(&transport->callers);
    arena_init(&transport->arena);
    rng_seed(&transport->rng, options->env->seed ^ options->self.node_id ^ 0x7472616eULL);
    enum status status =
        net_listen(options->env->net, options->loop, options->listen_host, options->port,
                   transport__accepted, transport, &transport->listener, diag);
    if (status != STATUS_OK) {
        diag_hint(diag, "Stop what has the port, or change [server] listen_host or "
                        "[clustering] listen_port.");
        transport_delete(transport);
        return status;
    }
    transport->look = loop_timer_new(options->loop, look, transport);
    look_in_ms(transport, LOOK_MS);
    *transport_out = transport;
    return STATUS_OK;
}

uint16_t
transport_port(const struct transport *transport)
{
    return listener_port(transport->listener);
}

void
transport_set_cluster(struct transport *transport, uint64_t cluster_id)
{
    transport->options.self.cluster_id = cluster_id;
}

void
transport_set_membership(struct transport *transport, struct slice membership)
{
    transport->options.self.membership = membership;
}

void
transport_drop(struct transport *transport, uint64_t id)
{
    transport__peer_drop(transport, id);
    LIST_EACH(it, &transport->callers)
    {
        struct caller *caller = LIST_ITEM(it, struct caller, link);
        if (caller->id == id) {
            caller->id = 0;
            transport__caller_close(caller);
        }
    }
}

void
transport_close(struct transport *transport)
{
    transport->closed = true;
    listener_close(transport->listener);
    transport->listener = NULL;
    loop_timer_delete(transport->look);
    transport->look = NULL;
    for (unsigned i = 0; i < transport->peer_count; i++) {
        transport__peer_deinit(transport->peers[i]);
    }
    while (!list_empty(&transport->callers)) {
        transport__caller_close(LIST_FIRST(&transport->callers, struct caller, link));
    }
}

void
transport_delete(struct transport *transport)
{
    if (transport == NULL) {
        return;
    }
    for (unsigned i = 0; i < transport->peer_count; i++) {
        buf_deinit(&transport->peers[i]->queue);
        free(transport->peers[i]);
    }
    arena_deinit(&transport->arena);
    free(transport);
}
