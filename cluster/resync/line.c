/* line.c: see line.h. Each call turns the loop until it has what it waits for.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/resync/line.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/tls.h"

#define NS_PER_MS 1000000
#define READ_BYTES ((size_t)256 << 10)
#define PATIENCE_MS 10000

static void
time_is_up(void *arg)
{
    struct line *line = arg;
    line->timed_out = true;
}

enum status
line_open(struct line *line, struct env *env, struct loops *loops, struct diag *diag)
{
    *line = (struct line){.env = env};
    TRY(loops_create(loops, &line->loop, diag));
    line->timer = loop_timer_new(line->loop, time_is_up, line);
    arena_init(&line->arena);
    return STATUS_OK;
}

void
line_close(struct line *line)
{
    if (line->loop != NULL) {
        stream_close(line->stream);
        loop_timer_delete(line->timer);
        loop_delete(line->loop);
        buf_deinit(&line->input);
        buf_deinit(&line->output);
        arena_deinit(&line->arena);
        *line = (struct line){0};
    }
}

void
line_hang_up(struct line *line)
{
    stream_close(line->stream);
    line->stream = NULL;
    loop_run_once(line->loop, false);
}

void
line_stop(struct line *line)
{
    loop_stop(line->loop);
}

/* ---- waiting ---- */

static enum status
wait_woken(struct line *line, int64_t patience_ms, struct diag *diag)
{
    line->timed_out = false;
    loop_timer_start(line->timer, patience_ms * NS_PER_MS);
    while (!line->woken && !line->timed_out && !loop_stopping(line->loop)) {
        loop_run_once(line->loop, true);
    }
    loop_timer_stop(line->timer);
    if (loop_stopping(line->loop)) {
        return diag_fail(diag, STATUS_CANCELLED, SQLSTATE_ADMIN_SHUTDOWN,
                         "this node is stopping");
    }
    return line->woken ? STATUS_OK
                       : diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_CONNECTION_FAILURE,
                                   "the other member is silent");
}

static void
wake(void *arg, struct stream *stream, unsigned ready)
{
    struct line *line = arg;
    UNUSED(ready);
    line->woken = true;
    stream_watch(stream, 0);
}

static enum status
wait_ready(struct line *line, unsigned wanted, int64_t patience_ms, struct diag *diag)
{
    line->woken = false;
    stream_watch(line->stream, wanted);
    return wait_woken(line, patience_ms, diag);
}

static enum status
lost(enum status status, struct diag *diag)
{
    return status == STATUS_NOT_FOUND ? diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE,
                                                  "the other member has closed the connection")
                                      : status;
}

static enum status
send_bytes(struct line *line, const uint8_t *bytes, size_t size, struct diag *diag)
{
    for (size_t sent = 0; sent < size;) {
        size_t count = 0;
        enum status status =
            stream_write(line->stream, bytes + sent, size - sent, &count, diag);
        if (status == STATUS_AGAIN) {
            status = wait_ready(line, STREAM_WRITABLE, PATIENCE_MS, diag);
        }
        if (status != STATUS_OK) {
            return lost(status, diag);
        }
        sent += count;
    }
    return loop_stopping(line->loop)
               ? diag_fail(diag, STATUS_CANCELLED, SQLSTATE_ADMIN_SHUTDOWN,
                           "this node is stopping")
               : STATUS_OK;
}

/* Waits until more has come. */
static enum status
read_more(struct line *line, int64_t patience_ms, struct diag *diag)
{
    for (;;) {
        size_t count = 0;
        uint8_t *at = buf_reserve(&line->input, READ_BYTES);
        enum status status = stream_read(line->stream, at, READ_BYTES, &count, diag);
        if (status == STATUS_OK) {
            line->input.size += count;
            return STATUS_OK;
        }
        if (status != STATUS_AGAIN) {
            return lost(status, diag);
        }
        TRY(wait_ready(line, STREAM_READABLE, patience_ms, diag));
    }
}

/* ---- frames ---- */

enum status
line_send(struct line *line, const struct peer_message *message, struct diag *diag)
{
    buf_clear(&line->output);
    peer_message_encode(&line->output, message);
    return send_bytes(line, line->output.data, line->output.size, diag);
}

enum status
line_receive(struct line *line, int64_t patience_ms, struct peer_message *message_out,
             struct diag *diag)
{
    buf_consume(&line->input, line->used);
    line->used = 0;
    size_t size = 0;
    for (;;) {
        TRY(peer_frame_size(buf_slice(&line->input), &size, diag));
        if (size > 0) {
            break;
        }
        TRY(read_more(line, patience_ms, diag));
    }
    arena_reset(&line->arena);
    line->used = size;
    return peer_message_decode(slice_make(line->input.data, size), &line->arena, message_out,
                               diag);
}

/* ---- beginning ---- */

void
line_take(struct line *line, struct stream *stream)
{
    line->stream = stream;
    stream_attach(stream, line->loop, wake, line);
    stream_ping(stream);
}

static void
connected(void *arg, struct stream *stream, const struct diag *diag)
{
    struct line *line = arg;
    line->woken = true;
    if (stream != NULL) {
        line_take(line, stream);
    } else {
        line->refusal = *diag;
    }
}

/* What was called says its number, later its proof, before any frame. */
static enum status
read_answer(struct line *line, uint8_t out[PROOF_BYTES], struct diag *diag)
{
    while (line->input.size < PROOF_BYTES) {
        TRY(read_more(line, PATIENCE_MS, diag));
    }
    memcpy(out, line->input.data, PROOF_BYTES);
    buf_consume(&line->input, PROOF_BYTES);
    return STATUS_OK;
}

static enum status
say_hello(struct line *line, const struct line_target *target, const struct peer_hello *self,
          struct slice secret, struct diag *diag)
{
    struct proof_talk talk = {
        .secret = secret, .caller = self->node_name, .listener = target->name};
    uint8_t proof[2 * PROOF_BYTES], answer[PROOF_BYTES];
    struct peer_message hello = {
        .kind = PEER_HELLO, .hello = *self, .payload = slice_make(proof, sizeof(proof))};
    TRY(read_answer(line, talk.challenge, diag));
    proof_number(secret, line->env->seed ^ self->node_id,
                 (uint64_t)clock_monotonic_ns(line->env->clock), talk.counter);
    memcpy(proof, talk.counter, PROOF_BYTES);
    proof_make(&talk, PROOF_CALLER, proof + PROOF_BYTES);
    TRY(line_send(line, &hello, diag));
    TRY(read_answer(line, answer, diag));
    return proof_holds(&talk, PROOF_LISTENER, slice_make(answer, PROOF_BYTES))
               ? STATUS_OK
               : diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE,
                           "who answers for member \"%s\" does not know the secret of the "
                           "cluster",
                           target->name);
}

enum status
line_call(struct line *line, const struct line_target *target, const struct peer_hello *self,
          struct slice secret, struct diag *diag)
{
    line->woken = false;
    TRY(net_connect(line->env->net, line->loop, target->host, target->port, connected, line,
                    diag));
    TRY(wait_woken(line, PATIENCE_MS, diag));
    if (line->stream == NULL) {
        *diag = line->refusal;
        return diag->status != STATUS_OK ? diag->status : STATUS_IO;
    }
    if (line->env->tls != NULL) {
        line_take(line, tls_wrap(line->env->tls, line->stream,
                                 &(struct tls_start){.callee = target->name}));
    }
    return say_hello(line, target, self, secret, diag);
}
