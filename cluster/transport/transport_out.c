/* transport_out.c: the connections to members, on which we send.
 *
 *   [waiting] --timer--> [connecting] --> [calling] --its number came, hello sent--> [proving]
 *        ^                                                            its proof holds |
 *        `------------------- broken or silent, from any ---------- [open] <----------'
 *
 * Afterwards the other side answers with signs of life only. Their end shows a dead peer before
 * a vote is lost in a broken pipe; their absence shows a link that loses everything, on which
 * TCP would wait for as long again after it is mended.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/fault.h"
#include "base/log.h"
#include "base/tls.h"
#include "cluster/transport/transport_internal.h"

#include <stdlib.h>

#define RETRY_MS 50
#define RETRY_SOON_MS 2                    /* its process may just have ended: then we know */
#define QUEUE_BYTES_MAX ((size_t)16 << 20) /* of what is not sent yet */
#define QUEUE_BYTES_KEPT ((size_t)1 << 20) /* of memory, while nothing waits */

static struct peer *
find_peer(const struct transport *transport, uint64_t id)
{
    for (unsigned i = 0; i < transport->peer_count; i++) {
        if (transport->peers[i]->member.id == id) {
            return transport->peers[i];
        }
    }
    return NULL;
}

static void
peer_wait(struct peer *peer)
{
    stream_close(peer->stream);
    peer->stream = NULL;
    peer->state = PEER_WAITING;
    buf_clear(&peer->queue);
    peer->sent = 0;
    peer->empty_append = SIZE_MAX;
    if (peer->member.id == PEER_NOTIFIED) {
        peer->member.id = PEER_UNUSED;
    }
    if (!peer->transport->closed && peer->member.id != PEER_UNUSED) {
        int64_t delay_ms = RETRY_MS + (int64_t)rng_below(&peer->transport->rng, RETRY_MS);
        loop_timer_start(peer->retry, (peer->answered ? RETRY_SOON_MS : delay_ms) * NS_PER_MS);
    }
    peer->answered = false;
}

/* Sent bytes leave the queue once they are as many as those that wait: a byte is moved once on
 * average, and a queue that is never empty takes twice its bound at most. */
static void
drop_sent(struct peer *peer)
{
    if (peer->sent < peer->queue.size - peer->sent) {
        return;
    }
    buf_consume(&peer->queue, peer->sent);
    if (peer->empty_append != SIZE_MAX) {
        peer->empty_append -= peer->sent;
    }
    peer->sent = 0;
    if (peer->queue.size == 0 && peer->queue.capacity > QUEUE_BYTES_KEPT) {
        buf_deinit(&peer->queue);
    }
}

static void
peer_flush(struct peer *peer)
{
    while (peer->sent < peer->queue.size) {
        size_t count = 0;
        enum status status = stream_write(peer->stream, peer->queue.data + peer->sent,
                                          peer->queue.size - peer->sent, &count, NULL);
        if (status == STATUS_AGAIN) {
            if (tls_encrypts(peer->stream)) {
                peer->empty_append = SIZE_MAX; /* it may be encrypted already, and must stay */
            }
            stream_watch(peer->stream, STREAM_READABLE | STREAM_WRITABLE);
            return;
        }
        if (status != STATUS_OK) {
            peer_wait(peer);
            return;
        }
        peer->sent += count;
        if (peer->empty_append != SIZE_MAX && peer->sent > peer->empty_append) {
            peer->empty_append = SIZE_MAX; /* it is on its way */
        }
        drop_sent(peer);
    }
    stream_watch(peer->stream, STREAM_READABLE);
}

static void
say_hello(struct peer *peer)
{
    struct transport *transport = peer->transport;
    uint8_t proof[2 * PROOF_BYTES];
    struct peer_message hello = {.kind = PEER_HELLO,
                                 .hello = transport->options.self,
                                 .payload = slice_make(proof, sizeof(proof))};
    transport__number(transport, peer->talk.counter);
    memcpy(proof, peer->talk.counter, PROOF_BYTES);
    proof_make(&peer->talk, PROOF_CALLER, proof + PROOF_BYTES);
    peer_message_encode(&peer->queue, &hello);
    peer_flush(peer);
}

/* What was called has said all of its number, or of its proof. False: it is not who it should
 * be. */
static bool
peer_answered(struct peer *peer)
{
    peer->answer_size = 0;
    if (peer->state == PEER_CALLING) {
        memcpy(peer->talk.challenge, peer->answer, PROOF_BYTES);
        peer->state = PEER_PROVING;
        say_hello(peer);
        return true;
    }
    if (!proof_holds(&peer->talk, PROOF_LISTENER, slice_make(peer->answer, PROOF_BYTES))) {
        log_warning(peer->transport->options.env->log, "cluster",
                    "who answers for member=%s does not know the secret of the cluster",
                    peer->member.name);
        return false;
    }
    peer->state = PEER_OPEN;
    peer->answered = true;
    peer->failure_count = 0;
    peer->has_failed_tls = false;
    return peer->member.id != PEER_NOTIFIED;
}

/* False: close it. */
static bool
peer_read(struct peer *peer)
{
    uint8_t signs_of_life[64];
    size_t count = 0;
    bool open = peer->state == PEER_OPEN;
    enum status status =
        open ? stream_read(peer->stream, signs_of_life, sizeof(signs_of_life), &count, NULL)
             : stream_read(peer->stream, peer->answer + peer->answer_size,
                           PROOF_BYTES - peer->answer_size, &count, NULL);
    if (status != STATUS_OK) {
        return status == STATUS_AGAIN;
    }
    peer->silent_looks = 0;
    peer->answer_size += open ? 0 : count;
    return peer->answer_size < PROOF_BYTES || peer_answered(peer);
}

static void
peer_ready(void *arg, struct stream *stream, unsigned ready)
{
    struct peer *peer = arg;
    if ((ready & STREAM_READABLE) != 0 && !peer_read(peer)) {
        if (tls_refusal(stream) != NULL && !peer->has_failed_tls) {
            peer->has_failed_tls = true;
            log_warning(peer->transport->options.env->log, "cluster",
                        "TLS with member=%s failed: %s", peer->member.name,
                        tls_refusal(stream));
        }
        peer_wait(peer);
        return;
    }
    if ((ready & STREAM_WRITABLE) != 0 && peer->stream != NULL) {
        peer_flush(peer);
    }
}

static void
peer_connected(void *arg, struct stream *stream, const struct diag *diag)
{
    struct peer *peer = arg;
    struct transport *transport = peer->transport;
    if (transport->closed || peer->is_stale) {
        stream_close(stream);
        peer->is_stale = false;
        peer_wait(peer);
        return;
    }
    if (stream == NULL) {
        if (peer->failure_count++ == 0) {
            log_info(transport->options.env->log, "cluster", "member=%s is not reachable: %s",
                     peer->member.name, diag->message);
        }
        peer_wait(peer);
        if (diag->status == STATUS_NOT_FOUND) {
            transport->options.ops->gone(transport->options.arg, peer->member.id);
        }
        return;
    }
    peer->silent_looks = 0;
    peer->state = PEER_CALLING;
    stream = tls_wrap(transport->options.env->tls, stream,
                      &(struct tls_start){.callee = peer->member.name});
    peer->stream = stream;
    peer->answer_size = 0;
    stream_attach(stream, transport->options.loop, peer_ready, peer);
    stream_watch(stream, STREAM_READABLE);
}

static void
peer_retry(void *arg)
{
    struct peer *peer = arg;
    struct transport *transport = peer->transport;
    struct diag diag = {0};
    ASSERT(peer->state == PEER_WAITING);
    peer->state = PEER_CONNECTING;
    if (net_connect(transport->options.env->net, transport->options.loop, peer->member.host,
                    peer->member.peer_port, peer_connected, peer, &diag) != STATUS_OK) {
        peer_wait(peer);
    }
}

/* Peers are used again and never freed, for a connect under way cannot be called off. */
static struct peer *
unused_peer(struct transport *transport)
{
    struct peer *peer = find_peer(transport, PEER_UNUSED);
    if (peer != NULL || transport->peer_count == PEERS_MAX) {
        return peer;
    }
    peer = transport->peers[transport->peer_count++] = calloc(1, sizeof(*peer));
    ASSERT(peer != NULL);
    peer->transport = transport;
    peer->talk = (struct proof_talk){.secret = transport->options.secret,
                                     .caller = transport->options.self.node_name,
                                     .listener = peer->member.name};
    peer->state = PEER_WAITING;
    peer->empty_append = SIZE_MAX;
    peer->retry = loop_timer_new(transport->options.loop, peer_retry, peer);
    return peer;
}

void
transport_add(struct transport *transport, const struct member *member)
{
    struct peer *peer =
        find_peer(transport, member->id) == NULL ? unused_peer(transport) : NULL;
    if (peer == NULL) {
        return;
    }
    peer->member = *member;
    peer->failure_count = 0;
    peer->has_failed_tls = false;
    if (peer->state == PEER_WAITING) {
        loop_timer_start(peer->retry, 0);
    }
}

void
transport_notify(struct transport *transport, const struct member *former)
{
    struct member once = *former;
    once.id = PEER_NOTIFIED;
    transport_add(transport, &once);
}

void
transport__peer_drop(struct transport *transport, uint64_t id)
{
    struct peer *peer = find_peer(transport, id);
    if (peer == NULL) {
        return;
    }
    peer->member.id = PEER_UNUSED;
    peer->is_stale = peer->state == PEER_CONNECTING;
    loop_timer_stop(peer->retry);
    if (!peer->is_stale) {
        peer_wait(peer);
    }
}

void
transport_send(struct transport *transport, uint64_t to_id, const struct peer_message *message)
{
    struct peer *peer = find_peer(transport, to_id);
    if (peer == NULL || peer->state != PEER_OPEN || transport->closed ||
        fault_fires(transport->options.env->faults, FAULT_MESSAGE_DROPPED)) {
        return;
    }
    bool empty_append = message->kind == PEER_APPEND && message->entry_count == 0;
    if (empty_append && peer->empty_append != SIZE_MAX) {
        peer->queue.size = peer->empty_append; /* what waits is superseded */
    } else if (peer->queue.size - peer->sent > QUEUE_BYTES_MAX) {
        return;
    }
    bool idle = peer->queue.size == 0;
    peer->empty_append = empty_append ? peer->queue.size : SIZE_MAX;
    peer_message_encode(&peer->queue, message);
    if (idle) {
        peer_flush(peer);
    }
}

bool
transport_connected(const struct transport *transport, uint64_t id)
{
    const struct peer *peer = find_peer(transport, id);
    return peer != NULL && peer->state == PEER_OPEN;
}

bool
transport__reaches_process(const struct transport *transport, uint64_t id, uint64_t process)
{
    return transport_connected(transport, id) &&
           get_u64(find_peer(transport, id)->talk.challenge) == process;
}

bool
transport_crowded(const struct transport *transport, uint64_t id)
{
    const struct peer *peer = find_peer(transport, id);
    return peer != NULL && peer->queue.size - peer->sent > QUEUE_BYTES_MAX / 2;
}

void
transport__peer_look(struct peer *peer)
{
    if (peer->stream == NULL || ++peer->silent_looks <= SILENT_LOOKS_MAX) {
        return;
    }
    if (peer->failure_count++ == 0) {
        log_info(peer->transport->options.env->log, "cluster",
                 "member=%s does not answer: its connection is made anew", peer->member.name);
    }
    peer_wait(peer);
}

void
transport__peer_deinit(struct peer *peer)
{
    stream_close(peer->stream);
    peer->stream = NULL;
    loop_timer_delete(peer->retry);
    peer->retry = NULL;
}
