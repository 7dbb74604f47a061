/* relay_image.c: a client's temporary objects and held cursors follow it to the next primary.
 *
 * When its term has ended, the session that has them packs them into an image (sql/sql_move.h).
 * A session that serves a router sends the image unasked, so that its node may stop, and
 * refuses all statements from then on. It does so wherever it may wait for the client: between
 * two units, behind a Flush and in a COPY. The router keeps the image until the client's next
 * statement, and gives it to the session on the present primary first.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "sql/sql_move.h"

/* The first byte of a MESSAGE_IMAGE. The image or the reason of the loss follows. */
enum { IMAGE_LOST, IMAGE_WHOLE, IMAGE_AFTER_FETCH };

/* A large image takes longer than a link that is being made is given. */
#define IMAGE_PATIENCE_NS (INT64_C(10) * 1000 * 1000 * 1000)

static void
note_loss(struct relay *relay, const char *reason)
{
    log_warning(&relay->client->services->log, "router",
                "session %u loses its temporary tables and held cursors: %s",
                relay->client->pid, reason);
    buf_deinit(&relay->image);
    relay->lost_kept = true;
}

/* ---- on the former primary ---- */

bool
relay_note_term_end(void *client)
{
    client_notified(client);
    return ((struct client *)client)->keeps_told;
}

bool
relay_must_pack(struct client *client)
{
    if (client->session == NULL || !sql_must_pack(client->session) ||
        !sessions_may_move(client->services)) {
        return false;
    }
    if (!client->is_relayed) {
        return client_is_at_rest(client) || hold_ends_block(client);
    }
    if (relay__serves_stay(client) && !hold_waits_no_longer(client)) {
        return false;
    }
    return client->state == CLIENT_IDLE
               ? client->at_unit_end || client->at_flush
               : client->state == CLIENT_SKIPPING || client_is(client, CLIENT_COPYING);
}

void
relay__pack_here(struct client *client)
{
    struct diag diag = {0};
    if (sql_must_pack(client->session) && sql_txn_status(client->session) == SQL_TXN_IDLE &&
        sessions_may_move(client->services) &&
        sql_pack(client->session, &relay_of(client)->image, &diag) != STATUS_OK) {
        note_loss(client->relay, diag.message);
    }
    client->keeps_here = sql_session_keeps(client->session);
}

static void
send_image(struct client *client)
{
    struct diag diag = {0};
    const size_t start = wire_begin(&client->out, MESSAGE_IMAGE), kind_at = client->out.size;
    buf_u8(&client->out,
           sql_has_used_held_cursor(client->session) ? IMAGE_AFTER_FETCH : IMAGE_WHOLE);
    if (sql_pack(client->session, &client->out, &diag) != STATUS_OK) {
        client->out.size = kind_at;
        buf_u8(&client->out, IMAGE_LOST);
        wire_cstring(&client->out, diag.message);
    }
    wire_end(&client->out, start);
    client->has_sent_image = true;
    sql_set_lock_stamp(client->session, sql_lock_stamp(client->session)); /* they are away */
    client_push_all(client, WAIT_FOREVER);
    client->keeps_told = false;
}

bool
relay_pack(struct client *client)
{
    if (client_is(client, CLIENT_COPYING) && client->is_relayed) {
        struct diag diag = {0};
        relay__describe_change(client, &diag);
        client_fail_copy(client, &diag);
        return true; /* the next step packs */
    }
    if (client->is_relayed) {
        send_image(client);
        return true;
    }
    if (sql_txn_status(client->session) != SQL_TXN_IDLE) {
        relay_of(client)->has_fetched = sql_has_used_held_cursor(client->session);
        relay_give_up_block(client);
    }
    relay__pack_here(client);
    if (client->relay != NULL && client->relay->lost_kept) {
        relay__end_session(client);
        return false;
    }
    return true;
}

/* ---- on the client's node ---- */

bool
relay__lacks_kept(const struct client *client)
{
    const struct relay *relay = client->relay;
    return relay != NULL && (relay->keeps || relay->image.size > 0 || relay->lost_kept);
}

bool
relay__needs_link(struct relay *relay)
{
    return (relay->keeps || relay->lock_stamp_there != 0) && relay_is_up(relay);
}

void
relay__hear_image(struct relay *relay, struct slice body)
{
    struct reader reader = reader_make(body);
    const unsigned kind = read_u8(&reader);
    relay->has_heard_image = true;
    relay->has_fetched = kind == IMAGE_AFTER_FETCH;
    relay->keeps = relay->lacks_role;
    buf_clear(&relay->image);
    if (kind == IMAGE_LOST) {
        const char *reason = read_cstring(&reader);
        note_loss(relay, reason != NULL ? reason : "");
    } else {
        buf_append(&relay->image, reader.next, reader_left(&reader));
    }
}

void
relay__await_image(struct relay *relay)
{
    struct buf message = BUF_EMPTY;
    struct diag ignored = {0};
    if (!relay->keeps || relay->lacks_role || !sessions_may_move(relay->client->services)) {
        return;
    }
    relay__extend_attempt(relay, IMAGE_PATIENCE_NS);
    while (!relay->has_heard_image &&
           relay_receive(relay, RELAY_WAIT_IMAGE, &message, &ignored) == STATUS_OK) {
    }
    buf_deinit(&message);
}

enum status
relay__tell_image(struct relay *relay, struct diag *diag)
{
    if (relay->image.size == 0) {
        return STATUS_OK;
    }
    struct buf record = BUF_EMPTY, unit = BUF_EMPTY;
    buf_u8(&record, RECORD_IMAGE);
    buf_append(&record, relay->image.data, relay->image.size);
    relay__write_record(&unit, buf_slice(&record));
    buf_deinit(&record);
    unsigned succeeded = 0;
    struct diag refusal = {0};
    enum status status = relay__run_own_part(relay, buf_slice(&unit), &succeeded, &refusal);
    buf_deinit(&unit);
    if (status == STATUS_OK) {
        relay__extend_attempt(relay, IMAGE_PATIENCE_NS);
        return relay__run_own_unit(relay, slice_make("", 0), diag);
    }
    if (status != STATUS_INVALID) {
        return status;
    }
    if (strcmp(refusal.sqlstate, SQLSTATE_NOT_PRIMARY) == 0 ||
        strcmp(refusal.sqlstate, SQLSTATE_QUERY_CANCELED) == 0 ||
        strcmp(refusal.sqlstate, SQLSTATE_ADMIN_SHUTDOWN) == 0) {
        return STATUS_IO;
    }
    note_loss(relay, refusal.message);
    return STATUS_CONFLICT;
}

void
relay__note_image_taken(struct relay *relay)
{
    if (relay->image.size > 0 && !relay->has_heard_image) {
        buf_deinit(&relay->image);
        relay->keeps = true;
    }
}

enum status
relay__unpack_here(struct client *client)
{
    struct relay *relay = client->relay;
    struct diag diag = {0};
    if (relay->image.size == 0) {
        return relay->lost_kept ? STATUS_CONFLICT : STATUS_OK;
    }
    const enum status status = sql_unpack(client->session, buf_slice(&relay->image), &diag);
    if (status == STATUS_OK) {
        buf_deinit(&relay->image);
    } else if (status != STATUS_NOT_LEADER && status != STATUS_CANCELLED) {
        note_loss(relay, diag.message);
    }
    return status;
}
