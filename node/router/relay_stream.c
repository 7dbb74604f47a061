/* relay_stream.c: see relay_stream.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_stream.h"
#include "base/tls.h"

#define READ_BYTES ((size_t)16 << 10)

/* Of the message that comes next, as far as its length is known. */
static size_t
next_size(const struct relay *relay)
{
    return relay->in.size - relay->in_used < HEADER_BYTES
               ? HEADER_BYTES
               : (size_t)get_be32(relay->in.data + relay->in_used + 1) + 1;
}

/* Lane, mu held. */
static void
watch(struct relay *relay)
{
    bool broken = relay->link_state == RELAY_BROKEN;
    stream_watch(relay->stream, (relay->in_full || broken ? 0 : STREAM_READABLE) |
                                    (relay->out.size == 0 || broken ? 0 : STREAM_WRITABLE));
}

/* Lane, mu held. */
static void
note_broken(struct relay *relay)
{
    relay->tls_failure = tls_refusal(relay->stream);
    relay__move_link(relay, LINK_ON_FAILURE);
}

/* Lane, mu held. Reads until the stream has no more, or `in` has `limit_bytes` and a whole
 * message. */
static enum status
fill_in(struct relay *relay, size_t limit_bytes)
{
    enum status status = STATUS_OK;
    struct memory_account *before = memory_swap_account(relay->client->memory);
    for (;;) {
        size_t left = relay->in.size - relay->in_used;
        relay->in_full = left >= MAX(limit_bytes, next_size(relay));
        if (relay->in_full || status != STATUS_OK) {
            break;
        }
        size_t got = 0;
        uint8_t *at = buf_reserve(&relay->in, READ_BYTES);
        status = stream_read(relay->stream, at, READ_BYTES, &got, NULL);
        relay->in.size += got;
    }
    UNUSED(memory_swap_account(before));
    relay->ends_in_record = tls_ends_in_record(relay->stream);
    return status;
}

/* Writes what the stream takes. */
static void
write_out(struct relay *relay)
{
    mutex_lock(&relay->mu);
    enum status status = STATUS_OK;
    while (relay->out.size > 0 && status == STATUS_OK) {
        size_t wrote = 0;
        status = stream_write(relay->stream, relay->out.data, relay->out.size, &wrote, NULL);
        buf_consume(&relay->out, wrote);
    }
    bool wake = relay->runner_waits && relay->out.size < OUT_BYTES_MAX / 4;
    relay->runner_waits = relay->runner_waits && !wake;
    bool broken = status != STATUS_OK && status != STATUS_AGAIN;
    if (broken) {
        STATUS_IGNORED(fill_in(relay, SIZE_MAX)); /* its last bytes may warn of a crash */
        note_broken(relay);
    }
    watch(relay);
    mutex_unlock(&relay->mu);
    if (wake || broken) {
        waiter_wake(&relay->client->waiter);
    }
}

void
relay__write(void *arg)
{
    struct relay *relay = arg;
    if (relay->stream != NULL) {
        write_out(relay);
    }
}

static void
read_in(struct relay *relay)
{
    mutex_lock(&relay->mu);
    const enum status status = fill_in(relay, IN_BYTES_MAX);
    if (status != STATUS_OK && status != STATUS_AGAIN) {
        note_broken(relay);
    }
    watch(relay);
    mutex_unlock(&relay->mu);
    waiter_wake(&relay->client->waiter);
}

void
relay__read(void *arg)
{
    struct relay *relay = arg;
    if (relay->stream != NULL) {
        read_in(relay);
    }
}

void
relay__stream_ready(void *arg, struct stream *stream, unsigned ready)
{
    struct relay *relay = arg;
    UNUSED(stream);
    if ((ready & STREAM_WRITABLE) != 0) {
        relay__write(relay);
    }
    if ((ready & STREAM_READABLE) != 0) {
        read_in(relay);
    }
}
