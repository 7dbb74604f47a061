/* client.c: a connection's life on its lane: bytes in, bytes out, and who runs it.
 *
 * Happy path: readable -> client_readable reads into `in` -> ready -> client_run -> client_step
 * as long as there is something -> the lane writes `out`. When a step blocked, the thread came
 * out of it without the lane: finished_call brings the client back (client_finished). A pending
 * commit: `committed` (apply thread) posts answered_call; the client is made ready and
 * client_step goes on with the answer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "base/crash_context.h"
#include "base/errors.h"
#include "base/fault.h"
#include "base/long_texts.h"
#include "node/client/client_login.h"
#include "node/client/frontend_internal.h"
#include "node/client/lingering_close.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "sql/sql_trace.h"

#include <stdio.h>
#include <stdlib.h>

#define PUSH_POLL_NS (INT64_C(1000) * 1000)
#define SEND_PATIENCE_NS (INT64_C(1000) * 1000 * 1000) /* before a commit */
#define LATE_RETURN_US 50000                           /* of FAULT_CLIENT_RETURNS_LATE */
#define READ_BYTES ((size_t)16 << 10)
#define READ_TURN_BYTES (16 * READ_BYTES)      /* then others have their turn */
#define HELD_BYTES_MAX 8192                    /* of answers that wait for a Sync or Flush */
#define IDLE_BYTES_MAX (4 * READ_BYTES)        /* of each buffer, kept while it is empty */
#define INPUT_SURE_BYTES (2 * READ_TURN_BYTES) /* the memory for more may be refused */

static void client_ready(void *arg, struct stream *stream, unsigned ready);

/* ---- out: the lane's side ---- */

/* Writes what the stream takes. */
static void
flush_locked(struct client *client)
{
    if (!crash_witness_begin_write(&client->witness)) {
        return;
    }
    while (client->flushing.size > 0 && !client->out_broken) {
        size_t wrote = 0;
        enum status status = stream_write(client->stream, client->flushing.data,
                                          client->flushing.size, &wrote, NULL);
        if (status == STATUS_AGAIN) {
            return;
        }
        client->out_broken = status != STATUS_OK;
        buf_consume(&client->flushing, wrote);
    }
    atomic_store_explicit(&client->witness, client->fd, memory_order_release);
    buf_clear(&client->flushing);
    buf_trim(&client->flushing, IDLE_BYTES_MAX);
}

/* Bytes that wait for the client to read. */
static size_t
unsent_bytes(struct client *client)
{
    mutex_lock(&client->mu);
    size_t size = client->flushing.size;
    mutex_unlock(&client->mu);
    return size;
}

/* Messages lie in `in` that nobody can take now; more of them may stay in the kernel. */
static bool
has_enough_input(const struct client *client)
{
    struct wire_message message;
    size_t size = client->in.size - client->in_used, whole = 0;
    return size > READ_TURN_BYTES &&
           wire_read(slice_make(client->in.data + client->in_used, size),
                     client->state == CLIENT_STARTUP, &message, &whole, NULL) != STATUS_AGAIN;
}

/* A client that sends and does not read is not listened to until it reads. */
static void
watch(struct client *client)
{
    size_t unsent = unsent_bytes(client);
    bool listens = !client->disconnected && unsent <= CLIENT_OUT_BYTES_MAX &&
                   !(client->busy ? client->input_waits : has_enough_input(client));
    stream_watch(client->stream,
                 (listens ? STREAM_READABLE : 0) | (unsent > 0 ? STREAM_WRITABLE : 0));
}

/* Lane: sends, and wakes a runner that waits for room. */
static void
client_flush(void *arg)
{
    struct client *client = arg;
    if (client->stream == NULL) {
        return; /* deleted meanwhile; client_free comes next */
    }
    mutex_lock(&client->mu);
    flush_locked(client);
    bool wake = client->runner_waits &&
                (client->out_broken || client->flushing.size < CLIENT_OUT_BYTES_MAX / 4);
    client->runner_waits = client->runner_waits && !wake;
    bool goes_on = client->reads_late && client->flushing.size < CLIENT_OUT_BYTES_MAX / 4;
    mutex_unlock(&client->mu);
    if (wake) {
        waiter_wake(&client->waiter);
    }
    if (goes_on) {
        client->reads_late = false;
        lane_make_ready(client->lane, client);
    }
    watch(client);
}

/* With `mu` held. Changing the buffers spares a copy, but `out` must then grow anew. */
static void
move_out(struct client *client, bool may_change_buffers)
{
    if (may_change_buffers && client->flushing.size == 0) {
        struct buf empty = client->flushing;
        client->flushing = client->out;
        client->out = empty;
    } else {
        buf_append(&client->flushing, client->out.data, client->out.size);
        buf_clear(&client->out);
    }
}

/* Lane, client not busy: all of `out` goes to the stream. */
static void
send_out(struct client *client)
{
    if (client->out.size == 0) {
        buf_trim(&client->out, IDLE_BYTES_MAX);
        return;
    }
    client->answers_sent = client->named.has_sent = true;
    replay_before_sending(client);
    mutex_lock(&client->mu);
    move_out(client, true);
    flush_locked(client);
    mutex_unlock(&client->mu);
}

/* ---- out: the runner's side ---- */

/* Gives `out` to the lane. *is_full_out: the waiter is armed, and woken when there is room. */
static enum status
queue_out(struct client *client, bool *is_full_out)
{
    client->answers_sent = client->named.has_sent = true;
    replay_before_sending(client);
    mutex_lock(&client->mu);
    move_out(client, client->out.size > 2 * WIRE_PART_BYTES);
    *is_full_out = client->flushing.size > CLIENT_OUT_BYTES_MAX;
    if (*is_full_out) {
        waiter_arm(&client->waiter);
        client->runner_waits = true;
    }
    bool broken = client->out_broken;
    mutex_unlock(&client->mu);
    loop_post(client->lane->loop, &client->flush_call);
    if (broken) {
        return diag_fail(&client->diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE,
                         "connection to client lost");
    }
    return STATUS_OK;
}

enum status
client_push(struct client *client)
{
    bool is_full = false;
    TRY(queue_out(client, &is_full));
    return is_full ? waiter_wait(&client->waiter, WAIT_FOREVER) : STATUS_OK;
}

void
client_push_all(struct client *client, int64_t deadline_ns)
{
    bool is_full = false;
    enum status status = queue_out(client, &is_full);
    while (status != STATUS_CANCELLED && status != STATUS_IO) {
        const int64_t now_ns = clock_monotonic_ns(client->services->env.clock);
        waiter_arm(&client->waiter);
        mutex_lock(&client->mu);
        bool is_over =
            client->flushing.size == 0 || client->out_broken || now_ns >= deadline_ns;
        client->runner_waits = !is_over;
        mutex_unlock(&client->mu);
        if (is_over) {
            return;
        }
        status = waiter_wait(&client->waiter, now_ns + PUSH_POLL_NS);
    }
}

/* The kernel has what `out` holds before the statement goes on. So a router gets the rows of a
 * statement that commits, even if this process is killed right behind the commit. The wait is
 * short, because the statement holds its locks and statement_timeout has stopped counting. */
static void
send_now(struct client *client)
{
    if (lane_hold(client->driver)) {
        send_out(client);
        lane_lend(client->driver);
    } else {
        client_push_all(client,
                        clock_monotonic_ns(client->services->env.clock) + SEND_PATIENCE_NS);
    }
}

/* ---- running ---- */

/* waiter.about_to_block: the lane goes to another thread before this one sleeps. */
static enum status
before_blocking(struct waiter *waiter)
{
    struct client *client = waiter->owner;
    return lane_give_away(client->driver);
}

/* waiter.about_to_sleep */
static void
before_sleeping(struct waiter *waiter)
{
    hold_pay_cancel(waiter->owner);
}

static void
end_shut_down(struct client *client)
{
    struct diag diag = {0};
    STATUS_IGNORED(waiter_report_cancel(&client->waiter, &diag));
    client_end(client, &diag);
}

/* A driver in pipeline mode counts on getting no answers before its Sync or Flush, as from
 * PostgreSQL. Errors, notices and long answers do not wait. A router's unit is whole, but may
 * arrive in pieces. If it is named or in a block, its answers wait, too: a router that has
 * heard some can neither repeat the unit nor rebuild its answers when this node is lost. */
static bool
awaits_flush(const struct client *client)
{
    return client->holds_answers && client->state == CLIENT_IDLE &&
           (!client->is_relayed || client->named.is_open ||
            (client->router_repeats && sql_txn_status(client->session) == SQL_TXN_BLOCK)) &&
           client->out.size > 0 && client->out.size < HELD_BYTES_MAX &&
           !relay_copies_in(client);
}

/* The notices of a COPY FROM are one answer, also if its data comes with pauses. The client has
 * had all answers before them. */
static bool
keeps_notices(struct client *client)
{
    if (!client_is(client, CLIENT_COPYING) || client->out.size == 0 ||
        replay_answers_at(client) > 0) {
        return false;
    }
    struct memory_account *before = memory_swap_account(client->memory);
    const bool keeps = replay_keeps_answers_here(client);
    UNUSED(memory_swap_account(before));
    return keeps;
}

/* Lane: the client is nobody's now; what came meanwhile is dealt with. */
static void
after_run(struct client *client)
{
    client->busy = false;
    client->driver = NULL;
    buf_consume(&client->in, client->in_used);
    client->in_used = 0;
    buf_trim(&client->in, IDLE_BYTES_MAX);
    if (client->shut_down && !client_is(client, CLIENT_CLOSING) && !client_in_work(client)) {
        end_shut_down(client); /* in one write: after ReadyForQuery a client reads no more */
        return;
    }
    if (client_awaits_notifications(client) && unsent_bytes(client) <= CLIENT_OUT_BYTES_MAX) {
        client_pass_notifications(client);
    }
    if (!client_is(client, CLIENT_WAITING) && !awaits_flush(client) && !keeps_notices(client)) {
        send_out(client); /* else one write for all, with what is awaited */
    }
    if (UNLIKELY(client->wants_tls)) {
        client_tls_start(client, client_ready);
    }
    bool closing =
        client->disconnected || client_is(client, CLIENT_CLOSING) || client->out_broken;
    if (closing && !client_in_work(client)) {
        client_delete(client);
        return;
    }
    if (client->is_relayed) {
        stream_ping(client->stream);
    } else if (client->session != NULL) {
        stream_keep_alive(client->stream, sql_keepalive(client->session));
    }
    client_limit(client);
    client->has_more = client->has_more || client_awaits_notifications(client) ||
                       relay_must_pack(client) || (client->is_held && client->missed_release);
    client->missed_release = false;
    client->reads_late = client->has_more && unsent_bytes(client) > CLIENT_OUT_BYTES_MAX;
    if (client->answered || (client->has_more && !client->reads_late)) {
        lane_make_ready(client->lane, client);
    }
    if (client->input_waits) {
        client_ready(client, client->stream, STREAM_READABLE);
        return;
    }
    watch(client);
}

static void
client_finished(void *arg)
{
    after_run(arg);
}

void
client_run(struct client *client, struct driver *driver)
{
    ASSERT(!client->busy);
    if (client_is(client, CLIENT_WAITING) && !client->answered) {
        return; /* input that came early waits in `in` */
    }
    client->busy = true;
    client->reads_late = false;
    client->deadline_ns = 0;
    client->driver = driver;
    waiter_set_current(&client->waiter); /* a page read from disk gives the lane away, too */
    UNUSED(memory_swap_account(client->memory));
    crash_set_witness(client->is_relayed ? &client->witness : NULL);
    lane_lend(driver);
    struct long_texts texts;
    long_texts_begin(&texts);
    do {
        client->has_more = client_step(client);
    } while (client->has_more &&
             (client->out.size <= CLIENT_OUT_BYTES_MAX || replay_keeps_answers_here(client)));
    if (!awaits_flush(client)) {
        replay_note_pause(client);
    }
    long_texts_end(&texts);
    crash_set_witness(NULL);
    waiter_set_current(NULL);
    UNUSED(memory_swap_account(NULL));
    if (lane_hold(driver)) {
        after_run(client);
        return;
    }
    if (fault_fires(client->services->env.faults, FAULT_CLIENT_RETURNS_LATE)) {
        thread_sleep_us(LATE_RETURN_US);
    }
    loop_post(client->lane->loop, &client->finished_call);
}

bool
client_in_work(const struct client *client)
{
    return client->busy || client_is(client, CLIENT_WAITING);
}

/* ---- in ---- */

/* Makes room for the next read. If there is no memory for it, the message that grows gives its
 * own back, and the rest of it will be dropped. False: a whole message waits to be taken. */
static bool
make_input_room(struct client *client)
{
    if (client->in.size < INPUT_SURE_BYTES || buf_try_reserve(&client->in, READ_BYTES)) {
        UNUSED(buf_reserve(&client->in, READ_BYTES));
        return true;
    }
    struct wire_message message;
    size_t whole = 0;
    if (wire_read(buf_slice(&client->in), false, &message, &whole, NULL) != STATUS_AGAIN) {
        return false;
    }
    client->refused.type = (char)client->in.data[0];
    client->refused.left_bytes = get_be32(client->in.data + 1) + (size_t)1 - client->in.size;
    buf_deinit(&client->in);
    UNUSED(buf_reserve(&client->in, READ_BYTES));
    return true;
}

static void
drop_refused(struct client *client)
{
    size_t size = MIN(client->refused.left_bytes, client->in.size);
    client->refused.left_bytes -= size;
    buf_consume(&client->in, size);
}

/* False: the connection is over. */
static bool
read_input(struct client *client)
{
    buf_consume(&client->in, client->in_used);
    client->in_used = 0;
    if (client->input_waits) {
        client->input_waits = false;
        buf_u8(&client->in, client->early_byte);
        drop_refused(client);
    }
    for (size_t read = 0, got = READ_BYTES;
         got == READ_BYTES && read < READ_TURN_BYTES && make_input_room(client); read += got) {
        enum status status = stream_read(client->stream, client->in.data + client->in.size,
                                         READ_BYTES, &got, NULL);
        if (status != STATUS_OK) {
            return status == STATUS_AGAIN;
        }
        client->in.size += got;
        drop_refused(client);
    }
    return true;
}

static void
client_gone(struct client *client)
{
    client->disconnected = true;
    if (client->session != NULL) {
        sql_session_cancel(client->session);
    } else {
        client_startup_broken(client);
    }
    if (client_in_work(client)) {
        watch(client);
    } else {
        client_delete(client);
    }
}

/* The runner owns `in`, so input stays in the kernel. But if the connection has ended, the
 * statement must not go on and hold its locks for nobody. */
static void
note_early_input(struct client *client)
{
    if (!client->input_waits) {
        size_t got = 0;
        enum status status = stream_read(client->stream, &client->early_byte, 1, &got, NULL);
        client->input_waits = status == STATUS_OK;
        if (status != STATUS_OK && status != STATUS_AGAIN) {
            client_shut_down(client);
        }
    }
    watch(client);
}

/* stream_ready_fn. */
static void
client_ready(void *arg, struct stream *stream, unsigned ready)
{
    struct client *client = arg;
    UNUSED(stream);
    if ((ready & STREAM_WRITABLE) != 0) {
        client_flush(client);
    }
    if ((ready & STREAM_READABLE) == 0) {
        return;
    }
    if (client->busy) {
        note_early_input(client);
        return;
    }
    struct memory_account *before = memory_swap_account(client->memory);
    bool is_open = read_input(client);
    UNUSED(memory_swap_account(before));
    if (is_open) {
        lane_make_ready(client->lane, client);
    } else {
        client_gone(client);
    }
}

/* ---- commits ---- */

/* sql_session_options.committed: apply thread. */
void
client_committed(void *arg)
{
    struct client *client = arg;
    loop_post(client->lane->loop, &client->answered_call);
}

/* Lane: the outcome of a commit, or the answer of the voters, has come. */
static void
client_answered(void *arg)
{
    struct client *client = arg;
    client->answered = true;
    if (!client->busy) {
        lane_make_ready(client->lane, client);
    }
}

/* The router hears of it before the commit is submitted, together with the gtid. */
static void
note_part(struct client *client)
{
    if (client->is_relayed && !client->has_committed_part) {
        wire_parameter(&client->out, "rustydb.commits_part", "on");
    }
    if (!client->has_committed_part) {
        client->commits_before_part = sql_commit_count(client->session);
    }
    client->has_committed_part = true;
    atomic_store_explicit(&client->is_behind_commit, true, memory_order_relaxed);
}

bool
client_commits_part(void *arg)
{
    const bool is_admitted = hold_admits_part(arg);
    if (is_admitted) {
        note_part(arg);
    }
    return is_admitted;
}

void
client_note_unlogged_part(struct client *client)
{
    if (!client->has_committed_part && (!client->is_relayed || client->router_repeats)) {
        note_part(client);
        client->commits_before_part--; /* this commit is counted already */
    }
}

void
client_describe_part(bool is_certain, struct diag *diag)
{
    UNUSED(diag_fail(diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                     "the statement was interrupted, and %s committed a part of its work",
                     is_certain ? "has" : "may have"));
    if (!is_certain) {
        diag_detail(diag, "No majority has answered for its first commit.");
    }
    diag_hint(diag, "Check what it has done before you run it again.");
}

void
client_submitting(void *arg)
{
    struct client *client = arg;
    replay_note_submission(client);
    /* A driver shows only the error of a Query, and not the COMMIT before it. */
    if (client->script != NULL && client->script_left > 0 &&
        (!client->is_relayed || client->router_repeats)) {
        note_part(client);
    }
    if (!client->is_relayed) {
        return;
    }
    char gtid[GTID_TEXT_MAX];
    sql_gtid(client->session, gtid);
    relay_tell_gtid(client, gtid);
    send_now(client);
}

/* ---- reads ---- */

static void
read_answered(struct client *client, bool admitted)
{
    client->read.admitted = admitted;
    loop_post(client->lane->loop, &client->answered_call);
}

static void
read_admitted(void *arg)
{
    read_answered(arg, true);
}

/* read_index_fn: cluster loop. */
static void
read_position(void *arg, enum status status, uint64_t index)
{
    struct client *client = arg;
    if (status != STATUS_OK) {
        read_answered(client, false);
        return;
    }
    client->read.wait =
        (struct applied_wait){.index = index, .reached = read_admitted, .arg = client};
    log_waits_add(client->services->log_waits, &client->read.wait);
}

void
client_ask_read(struct client *client)
{
    cluster_read_index(client->services->cluster, read_position, client);
}

/* ---- life ---- */

static void client_free(void *arg);
static void client_end_asked(void *arg);

static void
client_start(void *arg)
{
    struct client *client = arg;
    list_push_back(&client->lane->clients, &client->link);
    stream_attach(client->stream, client->lane->loop, client_ready, client);
    client->accepted_ns = loop_now_ns(client->lane->loop);
    client_limit(client);
    watch(client);
}

/* Lane 0. Takes stream. The answer is read where the client looks for that to its first packet.
 */
static void
turn_away(struct frontend *frontend, struct stream *stream, const char *sqlstate,
          const char *reason)
{
    struct diag diag = {0};
    struct buf out = BUF_EMPTY;
    size_t wrote = 0;
    logins_count_refused_connection(frontend->logins);
    UNUSED(diag_fail(&diag, STATUS_LIMIT, sqlstate, "%s", reason));
    wire_report(&out, 'E', "FATAL", &diag);
    STATUS_IGNORED(
        stream_write(stream, out.data, out.size, &wrote, NULL)); /* or it hears nothing */
    buf_deinit(&out);
    lingering_close(&frontend->lanes[0], stream);
}

void
client_accept(void *arg, struct stream *stream)
{
    client_accept_logged_in(arg, stream, 0);
}

void
client_accept_logged_in(struct frontend *frontend, struct stream *stream, uint32_t role_id)
{
    struct client *client = client_new(frontend, stream);
    if (client != NULL) {
        client->rest_role_id = role_id;
        client_launch(client);
    }
}

struct client *
client_new(struct frontend *frontend, struct stream *stream)
{
    struct address machine = address_machine(address_of_peer(stream_peer_name(stream)));
    if (!clients_have_room(&frontend->clients, machine)) {
        turn_away(frontend, stream, SQLSTATE_TOO_MANY_CONNECTIONS,
                  "sorry, too many clients already");
        return NULL;
    }
    struct memory_account *memory = memory_account_open(&frontend->client_memory);
    if (memory == NULL) {
        turn_away(frontend, stream, SQLSTATE_OUT_OF_MEMORY, "out of memory for another client");
        return NULL;
    }
    struct client *client = calloc(1, sizeof(*client));
    ASSERT(client != NULL);
    client->frontend = frontend;
    client->services = frontend->services;
    client->memory = memory;
    client->stream = stream;
    client->fd = net_system_descriptor(stream);
    client->machine = machine;
    snprintf(client->peer, sizeof(client->peer), "%s", stream_peer_name(stream));
    struct address own;
    if (net_system_own_address(stream, &own)) {
        address_format(own, client->own_host);
    }
    client->lane = &frontend->lanes[frontend->next_lane++ % frontend->lane_count];
    list_init(&client->link);
    list_init(&client->ready_link);
    mutex_init(&client->mu, LOCK_RANK_CONNECTION);
    waiter_init(&client->waiter);
    arena_init(&client->message_arena);
    client->waiter.about_to_block = before_blocking;
    client->waiter.about_to_sleep = before_sleeping;
    client->waiter.breathe = client_breathe;
    client->waiter.owner = client;
    client->waiter.side_calls = frontend->side_calls;
    client->waiter.core_pool = frontend->services->core_pool;
    client_sink_init(client);
    loop_call_init(&client->start_call, client_start, client);
    loop_call_init(&client->finished_call, client_finished, client);
    loop_call_init(&client->answered_call, client_answered, client);
    loop_call_init(&client->flush_call, client_flush, client);
    loop_call_init(&client->terminate_call, client_end_asked, client);
    loop_call_init(&client->notified_call, client_heed_notifications, client);
    loop_call_init(&client->free_call, client_free, client);
    return client;
}

void
client_launch(struct client *client)
{
    clients_add(&client->frontend->clients, client);
    loop_post(client->lane->loop, &client->start_call);
}

void
client_shut_down(struct client *client)
{
    if (!client->busy && client->state == CLIENT_STARTUP) {
        return; /* it will be told 57P03 when it has said who it is */
    }
    client->disconnected = client->shut_down = true;
    waiter_cancel_for(&client->waiter, CANCEL_SHUTDOWN);
    if (client->busy) {
        return; /* after_run() sees to it */
    }
    if (client_in_work(client)) {
        client_limit(client);
    } else {
        end_shut_down(client);
    }
}

void
client_terminate(void *arg)
{
    struct client *client = arg;
    loop_post(client->lane->loop, &client->terminate_call);
}

/* Lane. */
static void
client_end_asked(void *arg)
{
    struct client *client = arg;
    if (client->stream != NULL && !client->shut_down) { /* else it is on its way out */
        client_shut_down(client);
    }
}

void
client_end(struct client *client, const struct diag *diag)
{
    client_fail(client, "FATAL", diag);
    send_out(client);
    client_delete(client);
}

void
client_hang_up(struct client *client, const struct diag *diag)
{
    ASSERT(!client->busy && client_is(client, CLIENT_WAITING));
    wire_report(&client->out, 'E', "FATAL", diag);
    send_out(client);
    stream_finish(client->stream);
    mutex_lock(&client->mu);
    client->out_broken = true;
    flush_locked(client);
    mutex_unlock(&client->mu);
    client_shut_down(client);
    watch(client);
}

void
client_delete(struct client *client)
{
    ASSERT(!client_in_work(client));
    client_login_abandon(client);
    clients_remove(&client->frontend->clients, client);
    relay_close(client->relay);
    replay_count_fate(client);
    parameters_deinit(&client->told);
    if (client->script != NULL) {
        sql_script_close(client->script);
    }
    if (client->session != NULL) {
        sql_session_close(client->session);
    }
    if (client->queued) {
        client->lane->ready_count--;
    }
    list_remove(&client->ready_link);
    list_remove(&client->link);
    if (client->state == CLIENT_DISMISSED &&
        client->stream != NULL) { /* or it is handed over */
        lingering_close(client->lane, client->stream);
    } else {
        stream_close(client->stream);
    }
    client->stream = NULL;
    loop_post(client->lane->loop, &client->free_call); /* behind a flush that may be queued */
}

static void
client_free(void *arg)
{
    struct client *client = arg;
    relay_delete(client->relay);
    replay_delete(client->replay);
    arena_deinit(&client->message_arena);
    buf_deinit(&client->in);
    buf_deinit(&client->out);
    buf_deinit(&client->flushing);
    buf_deinit(&client->inherited);
    buf_deinit(&client->repeated);
    buf_deinit(&client->kept);
    buf_deinit(&client->call);
    buf_deinit(&client->block_told);
    buf_deinit(&client->unnamed_parse);
    waiter_deinit(&client->waiter);
    mutex_deinit(&client->mu);
    memory_account_close(client->memory);
    free(client);
}
