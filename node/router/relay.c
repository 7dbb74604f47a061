/* relay.c: the connection to the primary: made, primed, read, written, lost.
 *
 * The stream lives on the client's lane; the runner, who has given the lane away before it
 * first sleeps, talks to it by posted calls (connect, write, hang up) and through `in` and
 * `out`.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "base/tls.h"
#include "cluster/transport/proof.h"
#include "node/router/relay_internal.h"
#include "node/router/relay_stream.h"
#include "node/security/certificate.h"
#include "sql/sql_move.h"

#include <stdio.h>
#include <stdlib.h>

#define MS ((int64_t)1000 * 1000)
#define RETRY_NS (10 * MS)
#define ATTEMPT_NS (2000 * MS) /* of a link that is being made, for each of its answers */
#define CANCEL_NS (5000 * MS)  /* of passing a cancel request on */
#define LOOK_NS (40 * MS)      /* who waits looks that often who the primary is */
#define IDLE_BYTES_MAX ((size_t)64 << 10) /* of `in` and of `out`, kept between units */

/* ---- lane ---- */

static void
report_link(struct relay *relay, enum relay_link_event event)
{
    mutex_lock(&relay->mu);
    relay__move_link(relay, event);
    mutex_unlock(&relay->mu);
    waiter_wake(&relay->client->waiter);
}

/* If the node has TLS, the router asks for it as any client does. Takes stream. */
static struct stream *
with_tls(const struct relay *relay, struct stream *stream)
{
    uint8_t request[8];
    put_be32(request, sizeof(request));
    put_be32(request + 4, WIRE_SSL);
    struct tls_start start = {.callee = relay->callee.name,
                              .greeting = slice_make(request, sizeof(request)),
                              .consent = 'S'};
    return tls_wrap(relay->client->services->env.tls, stream, &start);
}

/* net_connect_fn. */
static void
relay_connected(void *arg, struct stream *stream, const struct diag *diag)
{
    struct relay *relay = arg;
    UNUSED(diag);
    mutex_lock(&relay->mu);
    relay->connect_pending = false;
    mutex_unlock(&relay->mu);
    if (relay->closed) {
        stream_close(stream);
        if (relay->released) {
            relay_delete(relay);
        }
        return;
    }
    if (relay->drop_wanted) {
        stream_close(stream);
        relay->drop_wanted = false;
        report_link(relay, LINK_ON_CLOSE);
        return;
    }
    if (stream == NULL) {
        report_link(relay, LINK_ON_FAILURE);
        return;
    }
    relay__attach(relay, with_tls(relay, stream));
}

void
relay__attach(struct relay *relay, struct stream *stream)
{
    relay->stream = stream;
    stream_attach(stream, relay->client->lane->loop, relay__stream_ready, relay);
    stream_ping(stream);
    report_link(relay, LINK_ON_CONNECTED);
    relay__write(relay);
}

static void
relay_connect(void *arg)
{
    struct relay *relay = arg;
    struct client *client = relay->client;
    if (relay->closed) {
        return;
    }
    mutex_lock(&relay->mu);
    relay->connect_pending = true;
    mutex_unlock(&relay->mu);
    enum status status =
        net_connect(client->services->env.net, client->lane->loop, relay->callee.host,
                    relay->callee.sql_port, relay_connected, relay, NULL);
    if (status != STATUS_OK) {
        mutex_lock(&relay->mu);
        relay->connect_pending = false;
        mutex_unlock(&relay->mu);
        report_link(relay, LINK_ON_FAILURE);
    }
}

static void
relay_drop_stream(void *arg)
{
    struct relay *relay = arg;
    mutex_lock(&relay->mu);
    relay->drop_wanted = relay->connect_pending; /* then relay_connected() drops it */
    mutex_unlock(&relay->mu);
    if (!relay->drop_wanted) {
        stream_close(relay->stream);
        relay->stream = NULL;
        report_link(relay, LINK_ON_CLOSE);
    }
}

struct relay *
relay_new(struct client *client)
{
    struct relay *relay = calloc(1, sizeof(*relay));
    ASSERT(relay != NULL);
    relay->client = client;
    relay->txn_status = SQL_TXN_IDLE;
    names_init(&relay->statements);
    list_init(&relay->unlisted);
    names_init(&relay->portals);
    list_init(&relay->bound_portals);
    list_init(&relay->steps);
    list_init(&relay->suspended_notes);
    list_init(&relay->notes);
    list_init(&relay->block_notes);
    list_init(&relay->bound_texts);
    list_init(&relay->configured);
    mutex_init(&relay->mu, LOCK_RANK_CONNECTION);
    loop_call_init(&relay->connect_call, relay_connect, relay);
    loop_call_init(&relay->write_call, relay__write, relay);
    loop_call_init(&relay->read_call, relay__read, relay);
    loop_call_init(&relay->hang_up_call, relay_drop_stream, relay);
    return relay;
}

struct relay *
relay_of(struct client *client)
{
    if (client->relay == NULL) {
        client->relay = relay_new(client);
    }
    return client->relay;
}

void
relay_close(struct relay *relay)
{
    if (relay != NULL) {
        relay_close(relay->cancel_link);
        relay__forget_name(relay);
        relay->closed = true;
        stream_close(relay->stream);
        relay->stream = NULL;
    }
}

void
relay_delete(struct relay *relay)
{
    if (relay == NULL) {
        return;
    }
    mutex_lock(&relay->mu);
    bool pending = relay->connect_pending;
    mutex_unlock(&relay->mu);
    relay->released = true;
    if (pending) {
        return; /* relay_connected() comes once more and deletes it */
    }
    for (struct named *named; (named = names_next(&relay->statements, NULL)) != NULL;) {
        relay__drop_statement(relay, CONTAINER_OF(named, struct relay_statement, named));
    }
    names_deinit(&relay->statements);
    relay__forget_portals(relay);
    names_deinit(&relay->portals);
    relay_delete(relay->cancel_link);
    buf_deinit(&relay->batch);
    buf_deinit(&relay->closes);
    buf_deinit(&relay->sent_own);
    buf_deinit(&relay->copy_query);
    buf_deinit(&relay->prepared);
    buf_deinit(&relay->routine_effects);
    buf_deinit(&relay->literals);
    buf_deinit(&relay->channels);
    buf_deinit(&relay->block);
    buf_deinit(&relay->image);
    buf_deinit(&relay->lock_list);
    buf_deinit(&relay->sequences);
    buf_deinit(&relay->signatures);
    relay__forget_session(relay);
    buf_deinit(&relay->in);
    buf_deinit(&relay->out);
    mutex_deinit(&relay->mu);
    free(relay);
}

/* ---- runner ---- */

static enum relay_link
link_of(struct relay *relay)
{
    mutex_lock(&relay->mu);
    enum relay_link link = relay->link_state;
    mutex_unlock(&relay->mu);
    return link;
}

static enum status
patience_ended(struct relay *relay, enum status status, struct diag *diag)
{
    if (status == STATUS_CANCELLED) {
        return waiter_report_cancel(&relay->client->waiter, diag);
    }
    enum status reported =
        diag_fail(diag, status, SQLSTATE_CANNOT_CONNECT_NOW, "no primary could be reached");
    client_explain_no_primary(relay->client, diag);
    mutex_lock(&relay->mu);
    if (relay->tls_failure != NULL) {
        diag_detail(diag, "TLS with node \"%s\" failed: %s.", relay->callee.name,
                    relay->tls_failure);
    }
    mutex_unlock(&relay->mu);
    diag_hint(diag, "A majority of the voters must be up; see v_cluster_nodes.");
    return reported;
}

void
relay_send(struct relay *relay, struct slice bytes)
{
    relay->deposed_ns = 0;
    mutex_lock(&relay->mu);
    buf_append(&relay->out, bytes.data, bytes.size);
    mutex_unlock(&relay->mu);
    loop_post(relay->client->lane->loop, &relay->write_call);
}

/* mu held. An idle session must not keep the memory of its longest message. */
static void
trim_buffers(struct relay *relay)
{
    buf_trim(&relay->in, IDLE_BYTES_MAX);
    buf_trim(&relay->out, IDLE_BYTES_MAX);
}

void
relay_hang_up(struct relay *relay)
{
    waiter_arm(&relay->client->waiter);
    if (link_of(relay) != RELAY_DOWN) { /* a call that is not awaited would hit the next link */
        loop_post(relay->client->lane->loop, &relay->hang_up_call);
    }
    while (link_of(relay) != RELAY_DOWN) {
        STATUS_IGNORED(
            waiter_wait_woken(&relay->client->waiter)); /* the loop answers at once */
    }
    mutex_lock(&relay->mu);
    buf_clear(&relay->in);
    relay->in_used = 0;
    relay->in_full = false;
    buf_clear(&relay->out);
    trim_buffers(relay);
    mutex_unlock(&relay->mu);
    relay->txn_status = SQL_TXN_IDLE;
    relay->lost_kept = relay->lost_kept || relay->keeps;
    relay->keeps = relay->has_heard_image = relay->has_fetched = relay->stays = false;
    relay->idle_timeout_ns = 0;
    relay__move_there(relay, THERE_ON_HANG_UP);
    relay__forget_name(relay);
    relay__untell(relay);
    relay__unsend_statements(relay);
    relay->copy_unchecked = false;
}

/* The first whole message of `in`, taken out. What is taken leaves the buffer when it is as
 * much as is left: a byte is moved once on average. */
static bool
take_message(struct relay *relay, struct buf *message_out)
{
    struct wire_message message;
    size_t size = 0;
    mutex_lock(&relay->mu);
    size_t left = relay->in.size - relay->in_used;
    const uint8_t *next = relay->in.data + relay->in_used;
    bool whole = left > 0 &&
                 wire_read(slice_make(next, left), false, &message, &size, NULL) == STATUS_OK;
    if (whole) {
        buf_clear(message_out);
        buf_append(message_out, next, size);
        relay->in_used += size;
        left -= size;
        if (relay->in_used >= left) {
            buf_consume(&relay->in, relay->in_used);
            relay->in_used = 0;
        }
        if (message_out->data[0] == 'Z') {
            trim_buffers(relay);
        }
    }
    bool read_on = relay->in_full && (!whole || left < IN_BYTES_MAX / 4);
    mutex_unlock(&relay->mu);
    if (read_on) {
        loop_post(relay->client->lane->loop, &relay->read_call);
    }
    return whole;
}

/* ---- waiting for the other side ---- */

static int64_t
now(const struct relay *relay)
{
    return clock_monotonic_ns(relay->client->services->env.clock);
}

/* After waiter_arm(). STATUS_IO: it is not worth waiting any longer. */
static enum status
wait_a_turn(struct relay *relay, enum relay_wait wait, struct diag *diag)
{
    enum status status = relay__wait(relay, wait, now(relay) + LOOK_NS);
    if (status == STATUS_TIMEOUT) {
        return relay__is_given_up(relay, wait) ? STATUS_IO : STATUS_OK;
    }
    return status == STATUS_OK ? STATUS_OK : patience_ended(relay, status, diag);
}

enum status
relay_receive(struct relay *relay, enum relay_wait wait, struct buf *message_out,
              struct diag *diag)
{
    for (;;) {
        waiter_arm(&relay->client->waiter);
        const bool is_up = link_of(relay) == RELAY_UP; /* first: messages come with the end */
        while (take_message(relay, message_out)) {
            if (message_out->data[0] != MESSAGE_IMAGE) {
                return STATUS_OK;
            }
            relay__hear_image(relay, slice_make(message_out->data + HEADER_BYTES,
                                                message_out->size - HEADER_BYTES));
            if (wait == RELAY_WAIT_IMAGE) {
                return STATUS_OK;
            }
        }
        if (!is_up) {
            return STATUS_IO;
        }
        TRY(wait_a_turn(relay, wait, diag));
    }
}

/* ---- making a link ---- */

struct startup_packet {
    const struct relay *relay;
    struct buf *bytes;
};

static void
startup_setting(void *arg, const char *name, const char *value)
{
    const struct startup_packet *packet = arg;
    if (packet->relay->primary_release > RELEASE_FIRST && strcmp(name, "role") == 0) {
        return; /* see tell_startup_role() */
    }
    if (relay__shares_setting(packet->relay, name) && !relay_is_option(name)) {
        wire_cstring(packet->bytes, name);
        wire_cstring(packet->bytes, value);
    }
}

static void
send_startup(struct relay *relay)
{
    struct client *client = relay->client;
    struct buf packet = BUF_EMPTY;
    char id[sizeof(client->peer) + 48];
    buf_be32(&packet, 0);
    buf_be32(&packet, WIRE_PROTOCOL_3);
    wire_cstring(&packet, "user");
    wire_cstring(&packet, client->user);
    wire_cstring(&packet, "database");
    wire_cstring(&packet, client->database);
    wire_cstring(&packet, ROUTER_OPTION);
    snprintf(id, sizeof(id), "%llu %u %u %s", (unsigned long long)client->services->identity.id,
             client->role_id, client->pid, client->peer);
    wire_cstring(&packet, id);
    wire_cstring(&packet, ROUTER_REPEATS_OPTION); /* an older node ignores names with _pq_. */
    wire_cstring(&packet, sql_is_login_confirmed(client->session) ? ROUTER_ADMITTED : "on");
    wire_cstring(&packet, ROUTER_DATABASE_OPTION);
    snprintf(id, sizeof(id), "%u", sql_database_id(client->session));
    wire_cstring(&packet, id);
    wire_cstring(&packet, ROUTER_SUPERUSER_OPTION);
    wire_cstring(&packet, sql_logged_in_as_superuser(client->session) ? "on" : "off");
    wire_cstring(&packet, ROUTER_TLS_OPTION);
    wire_cstring(&packet, client->tls);
    sql_each_startup_setting(client->session, startup_setting,
                             &(struct startup_packet){relay, &packet});
    buf_u8(&packet, 0);
    put_be32(packet.data, (uint32_t)packet.size);
    relay_send(relay, buf_slice(&packet));
    buf_deinit(&packet);
}

static void
send_query(struct relay *relay, const char *text)
{
    struct buf message = BUF_EMPTY;
    size_t start = wire_begin(&message, 'Q');
    wire_cstring(&message, text);
    wire_end(&message, start);
    relay_send(relay, buf_slice(&message));
    buf_deinit(&message);
}

static void
send_proof(struct relay *relay, const uint8_t *challenge)
{
    struct client *client = relay->client;
    struct proof_talk talk = {.secret = client->services->secret,
                              .caller = client->user,
                              .listener = relay->callee.name};
    uint8_t message[HEADER_BYTES + PROOF_BYTES] = {'p'};
    put_be32(message + 1, sizeof(message) - 1);
    memcpy(talk.challenge, challenge, PROOF_BYTES);
    proof_make(&talk, PROOF_ROUTER, message + HEADER_BYTES);
    relay_send(relay, slice_make(message, sizeof(message)));
}

/* STATUS_INVALID: the primary refuses the role or a setting; another attempt would not help. */
static enum status
note_login_message(struct relay *relay, const struct buf *message, struct diag *diag)
{
    char type = (char)message->data[0];
    struct slice body = slice_make(message->data + HEADER_BYTES, message->size - HEADER_BYTES);
    if (type == 'K' && body.size == sizeof(relay->cancel_key)) {
        memcpy(relay->cancel_key, body.data, body.size);
    } else if (type == 'S') {
        relay__note_parameter(relay, body);
    } else if (type == 'R' && body.size == 4 + PROOF_BYTES &&
               get_be32(body.data) == WIRE_AUTH_ROUTER) {
        send_proof(relay, body.data + 4);
    } else if (type == 'E' && strcmp(wire_report_field(body, 'S'), "FATAL") == 0) {
        const char *sqlstate = wire_report_field(body, 'C');
        if (strcmp(sqlstate, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION) == 0 ||
            strcmp(sqlstate, SQLSTATE_INSUFFICIENT_PRIVILEGE) == 0 ||
            strcmp(sqlstate, SQLSTATE_UNDEFINED_OBJECT) == 0 ||
            strcmp(sqlstate, SQLSTATE_DATABASE_DROPPED) == 0 ||
            strcmp(sqlstate, SQLSTATE_INVALID_PARAMETER_VALUE) == 0) {
            return diag_fail(diag, STATUS_INVALID, sqlstate, "%s",
                             wire_report_field(body, 'M'));
        }
    } else if (type == 'E') {
        snprintf(relay->own_error, sizeof(relay->own_error), "%s",
                 wire_report_field(body, 'C'));
    }
    return STATUS_OK;
}

/* Reads up to ReadyForQuery; STATUS_IO also when the other side answered FATAL. */
static enum status
skip_to_ready(struct relay *relay, struct diag *diag)
{
    struct buf message = BUF_EMPTY;
    enum status status = STATUS_OK;
    do {
        status = relay_receive(relay, RELAY_WAIT_LINK, &message, diag);
        if (status == STATUS_OK) {
            status = note_login_message(relay, &message, diag);
        }
    } while (status == STATUS_OK && message.data[0] != 'Z');
    if (status == STATUS_OK && message.size > 5) {
        relay->txn_status = (char)message.data[5];
        relay__extend_attempt(relay, ATTEMPT_NS);
    }
    buf_deinit(&message);
    return status;
}

/* The primary has written the error in the client's encoding. */
static enum status
repeat_error(struct client *client, const struct buf *message, struct diag *diag)
{
    struct slice body = slice_make(message->data + HEADER_BYTES, message->size - HEADER_BYTES);
    struct slice text = slice_from_text(wire_report_field(body, 'M')),
                 hint = slice_from_text(wire_report_field(body, 'H'));
    TRY(encoding_decode(sql_client_map(client->session), &text, &client->message_arena, diag));
    TRY(encoding_decode(sql_client_map(client->session), &hint, &client->message_arena, diag));
    UNUSED(diag_fail(diag, STATUS_INVALID, wire_report_field(body, 'C'), "%.*s", (int)text.size,
                     (const char *)text.data));
    diag_hint(diag, "%.*s", (int)hint.size, (const char *)hint.data);
    arena_reset(&client->message_arena);
    return STATUS_INVALID;
}

enum status
relay__run_own_part(struct relay *relay, struct slice messages, unsigned *succeeded_out,
                    struct diag *diag)
{
    struct buf message = BUF_EMPTY;
    enum status status = STATUS_OK;
    bool failed = false;
    *succeeded_out = 0;
    relay_send(relay, messages);
    relay__send_empty(relay, 'H');
    for (unsigned due = relay__answers_due(messages); *succeeded_out < due && !failed;) {
        status = relay_receive(relay, RELAY_WAIT_ANSWER, &message, diag);
        if (status != STATUS_OK) {
            break;
        }
        failed = message.data[0] == 'E';
        *succeeded_out += strchr(LAST_ANSWERS, message.data[0]) != NULL;
    }
    if (failed) {
        relay__send_empty(relay, 'S');
        status = skip_to_ready(relay, diag);
        status = status == STATUS_OK ? repeat_error(relay->client, &message, diag) : status;
    }
    buf_deinit(&message);
    return status;
}

enum status
relay__run_own_unit(struct relay *relay, struct slice messages, struct diag *diag)
{
    relay->own_error[0] = '\0';
    relay_send(relay, messages);
    relay__send_empty(relay, 'S');
    return skip_to_ready(relay, diag);
}

/* Nothing may run there under another role. 42501: the primary refuses the session's. */
static enum status
tell_roles(struct relay *relay, struct diag *diag)
{
    const char *text = relay__untold_roles(relay);
    if (text == NULL) {
        return STATUS_OK;
    }
    relay->own_error[0] = '\0';
    if (relay->primary_release > RELEASE_FIRST) {
        struct buf unit = BUF_EMPTY;
        relay__write_roles(relay, &unit);
        relay_send(relay, buf_slice(&unit));
        buf_deinit(&unit);
    } else {
        relay__note_own_query(relay, true);
        send_query(relay, text);
    }
    TRY(skip_to_ready(relay, diag));
    if (strcmp(relay->own_error, SQLSTATE_INSUFFICIENT_PRIVILEGE) == 0 ||
        strcmp(relay->own_error, SQLSTATE_INVALID_PARAMETER_VALUE) == 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied to set the session's role on the primary");
    }
    if (relay->own_error[0] != '\0') {
        return STATUS_IO;
    }
    sql_confirm_roles(relay->client->session);
    return STATUS_OK;
}

/* Takes `record`. 42501: the primary refuses what that sets. */
static enum status
tell_record(struct relay *relay, struct buf *record, const char *what, struct diag *diag)
{
    struct buf unit = BUF_EMPTY;
    relay__write_record(&unit, buf_slice(record));
    const enum status status = relay__run_own_unit(relay, buf_slice(&unit), diag);
    buf_deinit(record);
    buf_deinit(&unit);
    TRY(status);
    if (strcmp(relay->own_error, SQLSTATE_INSUFFICIENT_PRIVILEGE) == 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied to set the session's %s on the primary", what);
    }
    return relay->own_error[0] == '\0' ? STATUS_OK : STATUS_IO;
}

/* By its id, because another role may have got its name since the login. */
static enum status
tell_startup_role(struct relay *relay, struct diag *diag)
{
    struct buf record = BUF_EMPTY;
    return relay->primary_release > RELEASE_FIRST &&
                   sql_describe_startup_role(relay->client->session, &record)
               ? tell_record(relay, &record, "role", diag)
               : STATUS_OK;
}

/* After the notes, which have run under other roles than at first. */
static enum status
tell_superuser_settings(struct relay *relay, struct diag *diag)
{
    struct buf record = BUF_EMPTY;
    if (relay->primary_release <= RELEASE_FIRST || relay->txn_status != SQL_TXN_IDLE) {
        return STATUS_OK;
    }
    if (sql_share_superuser_settings(relay->client->session, &record)) {
        TRY(tell_record(relay, &record, "superuser parameters", diag));
    }
    sql_follow_superuser_settings(relay->client->session);
    return STATUS_OK;
}

static enum status
tell_custom_settings(struct relay *relay, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    while (relay->txn_status == SQL_TXN_IDLE &&
           sql_custom_setting_statement(relay->client->session, relay->customs_told, &text)) {
        relay->customs_told++;
        relay__note_own_query(relay, true);
        send_query(relay, (const char *)text.data);
        buf_deinit(&text);
        TRY(skip_to_ready(relay, diag));
    }
    return STATUS_OK;
}

/* Settings that were SET here since. */
static enum status
prime(struct relay *relay, struct diag *diag)
{
    relay__note_literals(relay);
    if (relay->closes.size > 0) {
        wire_empty(&relay->closes, 'S');
        relay_send(relay, buf_slice(&relay->closes));
        buf_clear(&relay->closes);
        TRY(skip_to_ready(relay, diag));
    }
    TRY(relay__tell_image(relay, diag)); /* a PREPARE may name a temporary table */
    TRY(tell_custom_settings(relay, diag));
    for (const char *text; (text = relay__untold(relay, &relay->closes)) != NULL;) {
        if (relay->closes.size > 0) {
            relay_send(relay, buf_slice(&relay->closes));
            buf_clear(&relay->closes);
        }
        relay__note_own_query(relay, true);
        send_query(relay, text);
        TRY(skip_to_ready(relay, diag)); /* failing, the link is given up */
    }
    TRY(tell_roles(relay, diag));
    TRY(tell_superuser_settings(relay, diag));
    TRY(relay__tell_sequences_and_locks(relay, diag));
    relay__note_image_taken(relay);
    return STATUS_OK;
}

/* The value of a DataRow that has one column, a number. */
static int64_t
number_in_row(struct buf *message)
{
    const size_t value_at = HEADER_BYTES + 2 + 4;
    buf_u8(message, 0);
    return message->size > value_at ? strtoll((const char *)message->data + value_at, NULL, 10)
                                    : 0;
}

/* Afterwards the link is up or broken, unless the wait failed. */
static enum status
connect_to(struct relay *relay, const struct member *callee, struct diag *diag)
{
    mutex_lock(&relay->mu);
    relay->callee = *callee;
    relay__move_link(relay, LINK_ON_CONNECT);
    mutex_unlock(&relay->mu);
    waiter_arm(&relay->client->waiter);
    loop_post(relay->client->lane->loop, &relay->connect_call);
    while (link_of(relay) == RELAY_CONNECTING) {
        TRY(wait_a_turn(relay, RELAY_WAIT_LINK, diag));
    }
    return STATUS_OK;
}

/* One attempt with the primary known now. STATUS_AGAIN: it is this node. */
static enum status
try_link(struct relay *relay, struct diag *diag)
{
    struct cluster_state state;
    const struct member_state *primary = NULL;
    cluster_state(relay->client->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.leader_id != 0 && state.members[i].member.id == state.leader_id) {
            primary = &state.members[i];
        }
    }
    if (primary == NULL || primary->member.sql_port == 0) {
        return STATUS_NOT_FOUND;
    }
    if (primary->self) {
        return role_is_primary(relay->client->services->role) ? STATUS_AGAIN : STATUS_NOT_FOUND;
    }
    relay->primary_id = state.leader_id;
    relay->primary_term = state.term;
    relay->primary_release = release_parse(primary->version);
    send_startup(relay);
    TRY(connect_to(relay, &primary->member, diag));
    TRY(skip_to_ready(relay, diag));
    TRY(tell_startup_role(relay, diag));
    sql_confirm_login(relay->client->session);
    return prime(relay, diag);
}

/* A link that is broken is left to the next statement that needs the primary. */
static bool
link_once(struct relay *relay)
{
    struct diag ignored = {0};
    if (!relay_is_down(relay) || relay->keeps || relay->image.size > 0 ||
        sql_lock_stamp(relay->client->session) != 0) {
        return false;
    }
    relay->attempt_end_ns = now(relay) + ATTEMPT_NS;
    bool is_up = try_link(relay, &ignored) == STATUS_OK;
    if (!is_up && !relay_is_down(relay)) {
        relay_hang_up(relay);
    }
    return is_up;
}

bool
relay_ask_primary(void *arg, const char *query, bool is_shared, int64_t *number_out)
{
    struct relay *relay = is_shared ? relay_of(arg) : ((struct client *)arg)->relay;
    if (relay == NULL || relay->there != THERE_NOTHING || relay->txn_status != SQL_TXN_IDLE) {
        return false;
    }
    if (!is_shared && relay->primary_release > RELEASE_FIRST) {
        return false; /* the session here has been told, and may have changed since */
    }
    if (!relay_is_up(relay) && !(is_shared && link_once(relay))) {
        return false;
    }
    struct buf message = BUF_EMPTY;
    struct diag diag = {0};
    bool has_number = false;
    relay->attempt_end_ns = now(relay) + PRIMARY_TIMEOUT_NS;
    enum status status = prime(relay, &diag);
    if (status == STATUS_OK) {
        relay__note_own_query(relay, true);
        send_query(relay, query);
    }
    while (status == STATUS_OK && (message.size == 0 || message.data[0] != 'Z')) {
        status = relay_receive(relay, RELAY_WAIT_LINK, &message, &diag);
        if (status == STATUS_OK && message.data[0] == 'D') {
            *number_out = number_in_row(&message);
            has_number = true;
        }
    }
    buf_deinit(&message);
    if (status != STATUS_OK) {
        relay_hang_up(relay);
    }
    return has_number;
}

bool
relay_send_cancel(struct relay *relay, enum cancel_reason reason)
{
    if (relay->cancel_link == NULL) {
        relay->cancel_link = relay_new(relay->client);
    }
    struct relay *link = relay->cancel_link;
    link->primary_id = relay->primary_id;
    link->attempt_end_ns = now(relay) + CANCEL_NS;
    bool sent =
        connect_to(link, &relay->callee, NULL) == STATUS_OK && link_of(link) == RELAY_UP;
    if (sent) {
        struct buf packet = BUF_EMPTY;
        wire_cancel(&packet, slice_make(relay->cancel_key, sizeof(relay->cancel_key)),
                    reason == CANCEL_NODE);
        relay_send(link, buf_slice(&packet));
        /* The end of the connection is the only answer. */
        sent = relay_receive(link, RELAY_WAIT_LINK, &packet, NULL) == STATUS_IO &&
               link_of(link) == RELAY_BROKEN;
        buf_deinit(&packet);
    }
    relay_hang_up(link);
    return sent;
}

enum status
relay_rest(struct relay *relay, int64_t deadline_ns, struct diag *diag)
{
    waiter_arm(&relay->client->waiter);
    int64_t now_ns = now(relay);
    if (now_ns >= deadline_ns) {
        return patience_ended(relay, STATUS_TIMEOUT, diag);
    }
    enum status status = waiter_wait(&relay->client->waiter, now_ns + RETRY_NS);
    return status == STATUS_CANCELLED ? patience_ended(relay, status, diag) : STATUS_OK;
}

bool
relay_is_up(struct relay *relay)
{
    return link_of(relay) == RELAY_UP && !relay->has_heard_image &&
           (!relay__primary_moved(relay) || relay__stays_behind(relay));
}

bool
relay_is_down(struct relay *relay)
{
    return link_of(relay) == RELAY_DOWN;
}

enum status
relay_wait_for_room(struct relay *relay, struct diag *diag)
{
    for (;;) {
        waiter_arm(&relay->client->waiter);
        mutex_lock(&relay->mu);
        bool full = relay->out.size > OUT_BYTES_MAX;
        relay->runner_waits = full;
        mutex_unlock(&relay->mu);
        if (!relay_is_up(relay)) {
            return STATUS_IO;
        }
        if (!full) {
            return STATUS_OK;
        }
        TRY(wait_a_turn(relay, RELAY_WAIT_ANSWER, diag));
    }
}

enum status
relay_ready_link(struct relay *relay, int64_t deadline_ns, struct diag *diag)
{
    relay->attempt_end_ns = deadline_ns;
    relay__pack_here(relay->client);
    if (!relay->lost_kept && relay_is_up(relay) && prime(relay, NULL) == STATUS_OK) {
        return STATUS_OK;
    }
    if (relay->txn_status != SQL_TXN_IDLE || relay->keeps || relay->lost_kept) {
        return STATUS_CONFLICT;
    }
    if (link_of(relay) != RELAY_DOWN) {
        relay_hang_up(relay);
    }
    TRY(relay__end_doubt(relay, deadline_ns, diag));
    for (bool is_first = true;; is_first = false) {
        struct diag reason = {0};
        relay->attempt_end_ns = MIN(deadline_ns, now(relay) + ATTEMPT_NS);
        enum status status = try_link(relay, &reason);
        if (status == STATUS_OK || status == STATUS_AGAIN) {
            mutex_lock(&relay->mu);
            relay->tls_failure = NULL;
            mutex_unlock(&relay->mu);
            return status;
        }
        if (link_of(relay) != RELAY_DOWN) {
            relay_hang_up(relay);
        }
        if (status == STATUS_CANCELLED) {
            return patience_ended(relay, status, diag);
        }
        if (relay->lost_kept) {
            return STATUS_CONFLICT;
        }
        if (status == STATUS_INVALID) {
            return diag_fail(diag, status, reason.sqlstate, "%s", reason.message);
        }
        if (is_first && certificate_objection(relay->client->services) != NULL) {
            return patience_ended(relay, STATUS_TIMEOUT, diag); /* waiting would not help */
        }
        TRY(relay_rest(relay, deadline_ns, diag));
    }
}

void
relay__query_there(struct relay *relay, const char *text)
{
    struct diag diag = {0};
    if (relay_ready_link(relay, client_patience_end(relay->client), &diag) != STATUS_OK) {
        return;
    }
    relay->gtid[0] = '\0';
    relay__note_own_query(relay, true);
    struct buf start = BUF_EMPTY;
    if (relay__write_rest_start(relay, &start)) {
        relay_send(relay, buf_slice(&start));
    }
    buf_deinit(&start);
    send_query(relay, text);
    if (skip_to_ready(relay, &diag) != STATUS_OK) {
        relay_hang_up(relay);
    }
}
