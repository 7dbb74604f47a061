/* relay_handover.c: a session's router follows its client into the next binary.
 *
 * The router knows all that another session needs to stand in for the one here. So the new
 * binary rebuilds its own session from that, much as a primary does. The link comes along only
 * if its session has something that would be lost: a block, locks or temporary tables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "sql/sql_move.h"

#include <stdio.h>

bool
relay_is_between_units(const struct client *client)
{
    const struct relay *relay = client->relay;
    return relay_in_block(client) ? relay->batch.size == 0 && relay->there == THERE_NOTHING &&
                                        relay->here == HERE_NOTHING
                                  : client->at_unit_end;
}

bool
relay_has_batch(const struct client *client)
{
    return client->relay != NULL && client->relay->batch.size > 0;
}

void
relay_give_up_block(struct client *client)
{
    enum sql_txn_status status = sql_txn_status(client->session);
    if (status == SQL_TXN_IDLE) {
        return;
    }
    struct relay *relay = relay_of(client);
    relay__leave_block(relay);
    relay_block_ended(client, false);
    relay->txn_status = (char)status;
    relay->idle_timeout_ns = sql_idle_in_transaction_timeout_ns(client->session);
    relay->primary_id = 0; /* a link from earlier has no such block */
}

/* A primary says nothing between two units, unless it sends an image or ends the session. */
struct stream *
relay_take_link(struct client *client)
{
    struct relay *relay = client->relay;
    struct wire_message next;
    size_t size = 0;
    if (relay != NULL && relay->in.size > relay->in_used &&
        wire_read(slice_make(relay->in.data + relay->in_used, relay->in.size - relay->in_used),
                  false, &next, &size, NULL) == STATUS_OK &&
        next.type == MESSAGE_IMAGE) {
        relay__hear_image(relay, next.body);
    }
    if (relay == NULL || relay->link_state != RELAY_UP || relay->primary_id == 0 ||
        relay->early_begin.size > 0 || relay->in.size > relay->in_used || relay->out.size > 0 ||
        (relay->txn_status == SQL_TXN_IDLE && !relay->keeps && relay->lock_stamp_there == 0)) {
        return NULL;
    }
    struct stream *link = relay->stream;
    relay->stream = NULL;
    return link;
}

void
relay_adopt_link(struct client *client, struct stream *link)
{
    struct relay *relay = relay_of(client);
    mutex_lock(&relay->mu);
    relay__move_link(relay, LINK_ON_CONNECT);
    mutex_unlock(&relay->mu);
    relay__attach(relay, link);
}

/* ---- what the session there has ---- */

static void
describe_there(const struct relay *relay, struct buf *out)
{
    const struct client *client = relay->client;
    buf_u64(out, relay->primary_id);
    buf_u64(out, relay->primary_term);
    buf_u32(out, relay->primary_release);
    wire_cstring(out, relay->callee.name);
    wire_cstring(out, relay->callee.host);
    buf_u16(out, relay->callee.sql_port);
    buf_u64(out, get_u64(relay->cancel_key));
    buf_u64(out, relay->unit_no);
    buf_u8(out, (uint8_t)relay->txn_status);
    wire_cstring(out, relay->gtid);
    buf_u64(out, (uint64_t)relay->idle_timeout_ns);
    buf_bytes(out, buf_slice(&relay->block));
    buf_bytes(out, buf_slice(&relay->closes));
    parameters_write(&relay->parameters, out);
    wire_cstring(out, relay->roles);
    buf_u64(out, relay->customs_told);
    buf_u8(out, relay->lacks_role);
    buf_u8(out, relay->keeps);
    buf_u8(out, relay->lost_kept);
    buf_bytes(out, buf_slice(&relay->image));
    buf_u8(out, relay->has_heard_image);
    buf_u8(out, relay->has_fetched);
    buf_u8(out, relay->changes_session);
    buf_u8(out, relay->modes.after_loss);
    buf_u8(out, relay->modes.chained);
    buf_u64(out, relay->lock_stamp_there);
    buf_u64(out, client->series_there.words[0]);
    buf_u64(out, client->series_there.words[1]);
}

static const char *
text_in(struct reader *in)
{
    const char *text = read_cstring(in);
    return text == NULL ? "" : text;
}

static void
resume_there(struct relay *relay, struct reader *in)
{
    struct client *client = relay->client;
    relay->primary_id = read_u64(in);
    relay->primary_term = read_u64(in);
    relay->primary_release = read_u32(in);
    snprintf(relay->callee.name, sizeof(relay->callee.name), "%s", text_in(in));
    snprintf(relay->callee.host, sizeof(relay->callee.host), "%s", text_in(in));
    relay->callee.sql_port = read_u16(in);
    put_u64(relay->cancel_key, read_u64(in));
    relay->unit_no = read_u64(in);
    relay->txn_status = (char)read_u8(in);
    snprintf(relay->gtid, sizeof(relay->gtid), "%s", text_in(in));
    relay->idle_timeout_ns = (int64_t)read_u64(in);
    struct slice block = read_bytes(in), closes = read_bytes(in);
    buf_append(&relay->block, block.data, block.size);
    buf_append(&relay->closes, closes.data, closes.size);
    parameters_read(&relay->parameters, in);
    snprintf(relay->roles, sizeof(relay->roles), "%s", text_in(in));
    relay->customs_told = read_u64(in);
    relay->lacks_role = read_u8(in) != 0;
    relay->keeps = read_u8(in) != 0;
    relay->lost_kept = read_u8(in) != 0;
    struct slice image = read_bytes(in);
    buf_append(&relay->image, image.data, image.size);
    relay->has_heard_image = read_u8(in) != 0;
    relay->has_fetched = read_u8(in) != 0;
    relay->changes_session = read_u8(in) != 0;
    relay->modes.after_loss = read_u8(in);
    relay->modes.chained = read_u8(in);
    relay->lock_stamp_there = read_u64(in);
    client->series_there.words[0] = read_u64(in);
    client->series_there.words[1] = read_u64(in);
}

/* ---- what the session here has beside its settings and statements ---- */

static void
describe_values(struct client *client, struct buf *out)
{
    struct sql_session *session = client->session;
    sql_describe_channels(session, out);
    buf_u8(out, client->channels_there == sql_channels_version(session));
    sql_untell_sequences(session);
    if (!sql_describe_sequences(session, out)) {
        wire_cstring(out, "");
    }
    buf_u64(out, sql_series(session).words[0]);
    buf_u64(out, sql_series(session).words[1]);
    buf_u64(out, sql_lock_stamp(session));
}

static void
resume_values(struct client *client, struct reader *in)
{
    struct sql_session *session = client->session;
    sql_adopt_channels(session, text_in(in));
    client->channels_there = read_u8(in) != 0 ? sql_channels_version(session) : UINT64_MAX;
    sql_adopt_sequences(session, text_in(in));
    struct sql_series series;
    series.words[0] = read_u64(in);
    series.words[1] = read_u64(in);
    sql_set_series(session, series);
    sql_set_lock_stamp(session, read_u64(in));
}

/* ---- the whole ---- */

void
relay_describe(struct client *client, struct buf *out)
{
    struct relay *relay = relay_of(client);
    relay__note_unnamed(client);
    relay__note_literals(relay);
    describe_there(relay, out);
    relay__describe_notes(relay, out);
    describe_values(client, out);
    relay__describe_statements(relay, out);
    buf_bytes(out, buf_slice(&relay->early_begin));
    buf_u8(out, relay->stays);
}

void
relay_resume(struct client *client, struct slice description)
{
    struct relay *relay = relay_of(client);
    struct reader in = reader_make(description);
    resume_there(relay, &in);
    relay__resume_described_notes(relay, &in);
    resume_values(client, &in);
    relay__resume_statements(relay, &in);
    struct slice early_begin = read_bytes(&in);
    buf_append(&relay->early_begin, early_begin.data, early_begin.size);
    relay->stays = read_u8(&in) != 0 && !relay_is_down(relay);
    client->restart_took_block = relay_is_down(relay) && relay->txn_status != SQL_TXN_IDLE;
    if (relay_is_down(relay) && relay->txn_status == SQL_TXN_IDLE && !relay->keeps) {
        relay_hang_up(relay); /* else the next unit finds the link lost */
    }
    sql_activity_end(client->session, (enum sql_txn_status)relay->txn_status);
}
