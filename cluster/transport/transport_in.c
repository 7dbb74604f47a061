/* transport_in.c: the connections of members to us, from which we read.
 *
 *   [fresh] --valid hello--> [known] --broken, senseless or silent--> closed
 *      |-- hello of one who fetches a checkpoint --> handed over, with its stream
 *      `-- no hello in time, or too many like it --> closed
 *
 * A member pings with each heartbeat, so that silence means a dead link or a member that hangs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/log.h"
#include "base/tls.h"
#include "cluster/transport/transport_internal.h"

#include <stdio.h>
#include <stdlib.h>

#define READ_BYTES ((size_t)64 << 10)
#define TURN_BYTES ((size_t)4 << 20) /* of one caller: more than the largest append */
#define HELLO_BYTES_MAX ((size_t)12 << 10)
#define COMPLAINTS_MAX 20U      /* a minute */
#define FRESH_MAX 32U           /* callers without a hello */
#define FAILURES_MAX 8U         /* of one machine between two looks */
#define LEFTOVER_LOOKS_MIN 2U   /* so silent, a connection may be replaced by a newer one */
#define COPY_CALLS_UNLOGGED 20U /* a caller tries 10 to 20 times a second */
#define COPY_CALLS_PER_LINE 1000U
#define UNREACHED_LOOKS_UNLOGGED 20U

static void
caller_free(struct caller *caller)
{
    list_remove(&caller->link);
    buf_deinit(&caller->input);
    free(caller);
}

void
transport__caller_close(struct caller *caller)
{
    if (caller->closed) {
        return;
    }
    struct transport *transport = caller->transport;
    uint64_t id = caller->id;
    caller->closed = true;
    if (caller->is_stranger) {
        transport->strangers[transport->stranger_count++ % STRANGERS_MAX] = caller->machine;
    }
    stream_close(caller->stream);
    if (!caller->busy) {
        caller_free(caller);
    }
    if (id != 0 && !transport->closed) {
        transport->options.ops->heard(transport->options.arg, id, NULL);
    }
}

/* The reason to turn a caller away; NULL: none. */
static const char *
objection(const struct transport *transport, const struct peer_hello *hello)
{
    const struct peer_hello *self = &transport->options.self;
    if (strcmp(hello->cluster_name, self->cluster_name) != 0) {
        return "it belongs to another cluster";
    }
    if (hello->min_reader > PEER_PROTOCOL || self->min_reader > hello->protocol) {
        return "its version does not talk to ours";
    }
    if (hello->page_size != 0 && self->page_size != 0 && hello->page_size != self->page_size) {
        return "its [storage] page_size is not ours: it could not hold the same rows";
    }
    if (hello->cluster_id != 0 && self->cluster_id != 0 &&
        hello->cluster_id != self->cluster_id) {
        return "it belongs to another cluster of the same name";
    }
    return NULL;
}

/* A copy is named by its machine and the port on which it listens. Calls within one machine all
 * come from the same address, so there the address on which it listens says more. */
static void
report_copy(const struct caller *copy, const struct peer_hello *hello)
{
    const struct transport_options *options = &copy->transport->options;
    struct address address = address_of_peer(stream_peer_name(copy->stream)), listened;
    char host[INET6_ADDRSTRLEN], text[COPY_ADDRESS_SIZE];
    if (address_is_loopback(address) && address_parse(hello->listen_host, &listened) &&
        address_is_loopback(listened)) {
        address = listened;
    }
    address_format(address, host);
    snprintf(text, sizeof(text), address_is_v4(address) ? "%s:%u" : "[%s]:%u", host,
             hello->peer_port);
    if (options->ops->copied != NULL) {
        options->ops->copied(options->arg, hello->node_id, text);
    }
}

/* As objection(), by the list of members. */
static const char *
objection_of_list(const struct caller *caller, const struct peer_hello *hello)
{
    const struct transport *transport = caller->transport;
    const struct member *member =
        transport->options.ops->member(transport->options.arg, hello->node_id);
    if (member == NULL) {
        return "it is no member";
    }
    if (strcmp(member->name, hello->node_name) != 0) {
        return "its id belongs to another name";
    }
    if (member->peer_port != hello->peer_port) {
        report_copy(caller, hello);
        return "the member of this name listens elsewhere";
    }
    return NULL;
}

/* A member that has just restarted looks like a copy for a moment, so the first calls are not
 * logged. */
static void
log_copy(struct caller *original, const struct caller *copy, const char *name)
{
    if (++original->copy_count % COPY_CALLS_PER_LINE == COPY_CALLS_UNLOGGED) {
        log_warning(original->transport->options.env->log, "cluster",
                    "turned away node=%s at=%s: it is a copy, for the member runs at its own "
                    "address; stop the copy",
                    name, stream_peer_name(copy->stream));
    }
}

/* A member has one connection in. An older one that is still heard is no leftover: whoever says
 * hello now may be another process with the same name. Of two such processes, the one that
 * answers at the member's address stays. False: the newer connection has to wait. */
static bool
replace_leftover(struct transport *transport, const struct caller *caller,
                 const struct peer_hello *hello)
{
    uint64_t id = hello->node_id;
    LIST_EACH(it, &transport->callers)
    {
        struct caller *other = LIST_ITEM(it, struct caller, link);
        if (other == caller || other->id != id) {
            continue;
        }
        bool differ = other->process != caller->process;
        bool is_original = differ && transport__reaches_process(transport, id, caller->process);
        if (other->silent_looks < LEFTOVER_LOOKS_MIN && !is_original) {
            if (differ && transport__reaches_process(transport, id, other->process)) {
                log_copy(other, caller, hello->node_name);
                report_copy(caller, hello);
            }
            return false;
        }
        other->id = 0;
        transport__caller_close(other);
    }
    return true;
}

/* Strangers must not fill the log. */
static bool
may_complain(struct transport *transport)
{
    return transport->complaint_count++ < COMPLAINTS_MAX;
}

/* A stranger's name must not forge other fields of the line, or make grep take the log for a
 * binary file. */
static const char *
as_word(const char *name, char word_out[DIAG_NAME_MAX])
{
    size_t size = strnlen(name, DIAG_NAME_MAX - 1);
    for (size_t i = 0; i < size; i++) {
        word_out[i] = name[i] > ' ' && name[i] < '\x7f' ? name[i] : '?';
    }
    word_out[size] = '\0';
    return word_out;
}

/* A few bytes on a connection that has nothing else to say: they fit, or it is broken. */
static bool
answer(struct caller *caller, const uint8_t *bytes, size_t size, struct diag *diag)
{
    for (size_t sent = 0; sent < size;) {
        size_t count = 0;
        if (stream_write(caller->stream, bytes + sent, size - sent, &count, diag) !=
            STATUS_OK) {
            return false;
        }
        sent += count;
    }
    return true;
}

/* The payload of a hello is the caller's number and its proof. */
static bool
knows_secret(const struct caller *caller, const struct peer_message *hello,
             struct proof_talk *talk)
{
    const struct transport_options *options = &caller->transport->options;
    struct slice payload = hello->payload;
    *talk = (struct proof_talk){.secret = options->secret,
                                .caller = hello->hello.node_name,
                                .listener = options->self.node_name};
    if (payload.size != 2 * PROOF_BYTES) {
        return false;
    }
    memcpy(talk->challenge, caller->challenge, PROOF_BYTES);
    memcpy(talk->counter, payload.data, PROOF_BYTES);
    return proof_holds(talk, PROOF_CALLER, slice_make(payload.data + PROOF_BYTES, PROOF_BYTES));
}

/* The connection goes on without us. */
static void
hand_over(struct caller *caller)
{
    struct stream *stream = caller->stream;
    caller->stream = NULL;
    stream_attach(stream, NULL, NULL, NULL);
    caller->transport->options.ops->fetcher(caller->transport->options.arg, stream);
}

/* False: close it. */
static bool
caller_hello(struct caller *caller, const struct peer_message *message)
{
    struct transport *transport = caller->transport;
    const struct peer_hello *hello = &message->hello;
    const char *why = objection(transport, hello);
    struct proof_talk talk;
    if (why == NULL && tls_encrypts(caller->stream) &&
        !tls_peer_is_member(caller->stream, hello->node_name)) {
        why = "it has not shown the certificate of this member";
    }
    if (why == NULL && !knows_secret(caller, message, &talk)) {
        why = "it does not know the secret of the cluster";
    }
    if (why == NULL && transport->options.ops->introduced != NULL) {
        why = transport->options.ops->introduced(transport->options.arg, hello);
    }
    why = why != NULL ? why : objection_of_list(caller, hello);
    if (why != NULL) {
        if (may_complain(transport)) {
            char node[DIAG_NAME_MAX], cluster[DIAG_NAME_MAX];
            log_warning(transport->options.env->log, "cluster",
                        "turned away node=%s cluster=%s at=%s: %s",
                        as_word(hello->node_name, node), as_word(hello->cluster_name, cluster),
                        stream_peer_name(caller->stream), why);
        }
        return false;
    }
    caller->is_stranger = false;
    caller->process = get_u64(talk.counter);
    uint8_t proof[PROOF_BYTES];
    proof_make(&talk, PROOF_LISTENER, proof);
    if ((!hello->fetches && !replace_leftover(transport, caller, hello)) ||
        !answer(caller, proof, PROOF_BYTES, NULL)) {
        return false; /* not logged: it tries again at once */
    }
    if (hello->fetches) {
        hand_over(caller);
        return false;
    }
    caller->id = hello->node_id;
    caller->silent_looks = 0;
    transport->options.ops->heard(transport->options.arg, caller->id, hello);
    return true;
}

/* False: close it. */
static bool
caller_handle(struct caller *caller, struct slice frame)
{
    struct transport *transport = caller->transport;
    struct peer_message message;
    struct diag diag = {0};
    arena_reset(&transport->arena);
    if (peer_message_decode(frame, &transport->arena, &message, &diag) != STATUS_OK) {
        if (may_complain(transport)) {
            log_warning(transport->options.env->log, "cluster", "from=%s: %s",
                        stream_peer_name(caller->stream), diag.message);
        }
        return false;
    }
    if (message.kind == PEER_HELLO) {
        return caller->id == 0 && caller_hello(caller, &message);
    }
    if (caller->id == 0) {
        return false;
    }
    transport->options.ops->received(transport->options.arg, caller->id, &message);
    return true;
}

/* Handles whole frames; false: close it. */
static bool
caller_drain(struct caller *caller)
{
    for (;;) {
        struct slice rest =
            slice_make(caller->input.data + caller->used, caller->input.size - caller->used);
        size_t size = 0;
        if (peer_frame_size(rest, &size, NULL) != STATUS_OK) {
            return false;
        }
        if (size == 0) {
            break;
        }
        caller->used += size;
        if (!caller_handle(caller, slice_make(rest.data, size)) || caller->closed) {
            return false;
        }
    }
    buf_consume(&caller->input, caller->used);
    caller->used = 0;
    const struct transport_options *options = &caller->transport->options;
    if (caller->id != 0 && caller->input.size > 0 && options->ops->receiving != NULL) {
        options->ops->receiving(options->arg, caller->id);
    }
    return !caller->closed && (caller->id != 0 || caller->input.size <= HELLO_BYTES_MAX);
}

static void
send_challenge(struct caller *caller)
{
    struct diag diag = {0};
    stream_watch(caller->stream, STREAM_READABLE);
    if (answer(caller, caller->challenge, PROOF_BYTES, &diag)) {
        return;
    }
    if (tls_encrypts(caller->stream) && may_complain(caller->transport)) {
        log_warning(caller->transport->options.env->log, "cluster", "%s", diag.message);
    }
    transport__caller_close(caller);
}

static void
caller_ready(void *arg, struct stream *stream, unsigned ready)
{
    struct caller *caller = arg;
    if ((ready & STREAM_WRITABLE) != 0 && tls_encrypts(stream)) {
        send_challenge(caller);
        return;
    }
    bool good = true;
    caller->busy = true;
    /* A member that sends faster than this one reads must not keep the loop from its timers. */
    for (size_t taken = 0; good && taken < TURN_BYTES; taken += READ_BYTES) {
        size_t count = 0;
        uint8_t *at = buf_reserve(&caller->input, READ_BYTES);
        enum status status = stream_read(stream, at, READ_BYTES, &count, NULL);
        if (status == STATUS_AGAIN) {
            break;
        }
        good = status == STATUS_OK;
        if (good) {
            caller->silent_looks = caller->id == 0 ? caller->silent_looks : 0;
            caller->input.size += count;
            good = caller_drain(caller);
        }
        if (good && count < READ_BYTES) {
            break; /* most likely all there is; if not we are called again */
        }
    }
    caller->busy = false;
    if (caller->closed) {
        caller_free(caller);
    } else if (!good) {
        transport__caller_close(caller);
    }
}

/* Such a caller stays, because it may be the member itself behind a firewall or on its way to a
 * new address. */
static void
log_unreached(struct caller *caller)
{
    const struct transport_options *options = &caller->transport->options;
    if (caller->id == 0 || transport_connected(caller->transport, caller->id)) {
        caller->unreached_looks = 0;
    } else if (++caller->unreached_looks == UNREACHED_LOOKS_UNLOGGED) {
        const struct member *member = options->ops->member(options->arg, caller->id);
        if (member != NULL) {
            log_warning(
                options->env->log, "cluster",
                "node=%s calls from=%s, but is not reached at its address %s:%u: it has "
                "moved, or it is a copy, or the link is cut",
                member->name, stream_peer_name(caller->stream), member->host,
                member->peer_port);
        }
    }
}

void
transport__caller_look(struct caller *caller)
{
    static const uint8_t sign_of_life = 0;
    log_unreached(caller);
    bool silent = ++caller->silent_looks > SILENT_LOOKS_MAX;
    if (silent || (caller->id != 0 && !answer(caller, &sign_of_life, 1, NULL))) {
        transport__caller_close(caller);
    }
}

/* Callers that never say hello must not keep members out. A member's handshake takes several
 * round trips, so the machine with the most such callers loses one. */
static void
make_room(struct transport *transport)
{
    struct caller *fresh[FRESH_MAX];
    struct address machines[FRESH_MAX];
    unsigned count = 0;
    LIST_EACH(it, &transport->callers)
    {
        struct caller *caller = LIST_ITEM(it, struct caller, link);
        if (caller->id == 0 && !caller->busy && count < FRESH_MAX) {
            machines[count] = caller->machine;
            fresh[count++] = caller;
        }
    }
    if (count == FRESH_MAX) {
        transport__caller_close(fresh[address_most_frequent(machines, count)]);
    }
}

/* Several members may share loopback, or 0.0.0.0, which stands for a simulated host. */
static bool
is_other_machine(struct address address)
{
    return !address_is_loopback(address) &&
           !address_equal(address, address_prefix(address, ADDRESS_V4_PREFIX_BITS));
}

/* A TLS handshake takes a millisecond of the thread of consensus, so no machine may have many
 * that lead to nothing. */
static bool
has_failed_often(const struct transport *transport, struct address machine)
{
    unsigned count = 0;
    for (unsigned i = 0; i < MIN(transport->stranger_count, STRANGERS_MAX); i++) {
        count += address_equal(transport->strangers[i], machine);
    }
    return count >= FAILURES_MAX;
}

void
transport__accepted(void *arg, struct stream *stream)
{
    struct transport *transport = arg;
    struct address address = address_of_peer(stream_peer_name(stream));
    if (has_failed_often(transport, address_machine(address))) {
        stream_close(stream);
        return;
    }
    make_room(transport);
    stream = tls_wrap(transport->options.env->tls, stream, &(struct tls_start){0});
    struct caller *caller = calloc(1, sizeof(*caller));
    ASSERT(caller != NULL);
    caller->transport = transport;
    caller->stream = stream;
    caller->machine = address_machine(address);
    caller->is_stranger = is_other_machine(address);
    transport__number(transport, caller->challenge);
    list_push_back(&transport->callers, &caller->link);
    stream_attach(stream, transport->options.loop, caller_ready, caller);
    if (tls_encrypts(stream)) {
        stream_watch(stream, STREAM_WRITABLE); /* which it is when the handshake has ended */
    } else {
        send_challenge(caller);
    }
}
