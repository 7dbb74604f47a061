/* relay_carry.c: what follows a client's statements from node to node, whatever becomes of
 * their transactions. It goes to the primary as a record before the statement:
 *
 *   'U'  the name of the unit that begins, and its term (8 bytes each): receipts.h
 *   'D'  the trace that the unit is to follow, because it is replayed: replay.h
 *   '2'  the unit may have run on a lost primary: sql_trace_set_second_run()
 *   'R'  the place in the series of setseed() (16 bytes), which comes back as rustydb.random
 *   'S'  the statement_timestamp() of the next Query, which is the rest of a text (8 bytes)
 *   'L'  the channels of LISTEN (sql_describe_channels()), which come back as rustydb.channels
 *   'N'  values of currval() (sql_describe_sequences()), which come back as rustydb.sequences
 *   'P'  the name, text and signature of a statement, for pg_prepared_statements
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define OWN_NOTIFICATIONS_WAIT_NS (INT64_C(1000) * 1000 * 1000)

/* True: the other session lacks client->series_there, and the caller must tell it. */
static bool
note_series(struct client *client)
{
    struct sql_series series = sql_series(client->session);
    bool differs = memcmp(&series, &client->series_there, sizeof(series)) != 0;
    client->series_there = series;
    return differs;
}

static void
write_words(struct buf *out, char kind, const uint64_t *words, size_t count)
{
    struct buf record = BUF_EMPTY;
    buf_u8(&record, (uint8_t)kind);
    for (size_t i = 0; i < count; i++) {
        buf_be64(&record, words[i]);
    }
    relay__write_record(out, buf_slice(&record));
    buf_deinit(&record);
}

bool
relay__write_name(struct relay *relay, struct buf *out)
{
    if (relay->named_term == 0) {
        return false;
    }
    write_words(out, 'U', (const uint64_t[]){relay->awaited.name, relay->named_term}, 2);
    return true;
}

bool
relay__write_trace(struct relay *relay, struct buf *out)
{
    struct slice trace = replay_trace_to_follow(relay->client);
    if (trace.size == 0 || relay->there != THERE_NOTHING) {
        return false;
    }
    struct buf record = BUF_EMPTY;
    buf_u8(&record, 'D');
    buf_append(&record, trace.data, trace.size);
    relay__write_record(out, buf_slice(&record));
    buf_deinit(&record);
    return true;
}

bool
relay__write_parts(struct relay *relay, struct slice unit, struct buf *out)
{
    if (!(replay_is_recording(relay->client) || replay_runs(relay->client)) ||
        !relay__is_part(unit)) {
        return false;
    }
    write_words(out, RECORD_PARTS, NULL, 0);
    return true;
}

bool
relay__write_second_run(struct relay *relay, struct buf *out)
{
    if (!sql_trace_is_second_run(relay->client->session) || relay->there != THERE_NOTHING ||
        !sessions_may_move(relay->client->services)) {
        return false;
    }
    write_words(out, '2', NULL, 0);
    return true;
}

bool
relay__write_series(struct relay *relay, struct buf *out)
{
    if (relay->primary_release <= RELEASE_FIRST || !note_series(relay->client)) {
        return false;
    }
    write_words(out, 'R', relay->client->series_there.words, 2);
    return true;
}

bool
relay__write_rest_start(struct relay *relay, struct buf *out)
{
    uint64_t start_us = (uint64_t)relay->client->rest_start_us;
    if (relay->primary_release <= RELEASE_FIRST || start_us == 0) {
        return false;
    }
    write_words(out, 'S', &start_us, 1);
    return true;
}

/* True: the other session lacks the channels, and the caller must tell it. */
static bool
note_channels(struct client *client)
{
    uint64_t version = sql_channels_version(client->session);
    bool differs = version != client->channels_there;
    client->channels_there = version;
    return differs;
}

bool
relay__write_channels(struct relay *relay, struct buf *out)
{
    if (!note_channels(relay->client)) {
        return false;
    }
    struct buf record = BUF_EMPTY;
    buf_u8(&record, 'L');
    sql_describe_channels(relay->client->session, &record);
    relay__write_record(out, buf_slice(&record));
    buf_deinit(&record);
    return true;
}

static void
adopt_channels(struct client *client, const char *text)
{
    sql_adopt_channels(client->session, text);
    client->channels_there = sql_channels_version(client->session);
}

void
relay__write_listing(const struct relay_statement *statement, struct buf *out)
{
    struct buf record = BUF_EMPTY;
    buf_u8(&record, 'P');
    wire_cstring(&record, statement->name);
    wire_cstring(&record, statement->text);
    wire_cstring(&record, (const char *)statement->signature.data);
    relay__write_record(out, buf_slice(&record));
    buf_deinit(&record);
}

static bool
take_listing(struct client *client, struct reader *reader)
{
    const char *name = read_cstring(reader), *text = read_cstring(reader);
    const char *signature = read_cstring(reader);
    if (reader_done(reader)) {
        sql_prepared_list(client->session, name, text, signature);
    }
    return reader_done(reader);
}

bool
relay__take_carried(struct client *client, struct slice record)
{
    struct reader reader = reader_make(record);
    char kind = (char)read_u8(&reader);
    if (kind == 'P') {
        return take_listing(client, &reader);
    }
    if (kind == RECORD_UNLOCK) {
        sql_locks_expect_release(client->session, true);
        return reader_done(&reader);
    }
    if (kind == RECORD_CANCEL) {
        waiter_owe_cancel(&client->waiter, CANCEL_USER);
        return reader_done(&reader);
    }
    if (kind == RECORD_LEAVE) {
        relay__tell_stays(client, false);
        return reader_done(&reader);
    }
    if (kind == RECORD_PARTS) {
        replay_expect_parts(client);
        return reader_done(&reader);
    }
    if (kind == '2') {
        sql_trace_set_second_run(client->session, true);
        return reader_done(&reader);
    }
    if (kind == 'D') {
        replay_note_second_primary(client);
        sql_trace_begin(client->session, sql_replay_limit_bytes(client->session),
                        read_slice(&reader, reader_left(&reader)));
        return true;
    }
    if (kind == 'L' || kind == 'N') {
        const char *text = read_cstring(&reader);
        if (reader_done(&reader) && kind == 'L') {
            adopt_channels(client, text);
        } else if (reader_done(&reader)) {
            sql_adopt_sequences(client->session, text);
        }
        return reader_done(&reader);
    }
    uint64_t first = read_be64(&reader), second = kind == 'S' ? 0 : read_be64(&reader);
    if ((kind != 'R' && kind != 'S' && kind != 'U') || !reader_done(&reader)) {
        return false;
    }
    if (kind == 'U') {
        receipts_name_unit(client, first, second);
    } else if (kind == 'S') {
        client->rest_start_us = (int64_t)first;
    } else {
        client->series_there = (struct sql_series){{first, second}};
        sql_set_series(client->session, client->series_there);
    }
    return true;
}

void
relay__tell_series(struct client *client)
{
    if (note_series(client)) {
        char value[2 * 16 + 2];
        const uint64_t *words = client->series_there.words;
        snprintf(value, sizeof(value), "%" PRIx64 " %" PRIx64, words[0], words[1]);
        wire_parameter(&client->out, "rustydb.random", value);
    }
}

void
relay__adopt_series(struct client *client, const char *value)
{
    char *second = NULL;
    client->series_there.words[0] = strtoull(value, &second, 16);
    client->series_there.words[1] = strtoull(second, NULL, 16);
    sql_set_series(client->session, client->series_there);
}

void
relay__tell_channels(struct client *client)
{
    if (note_channels(client)) {
        struct buf text = BUF_EMPTY;
        sql_describe_channels(client->session, &text);
        wire_parameter(&client->out, "rustydb.channels", (const char *)text.data);
        buf_deinit(&text);
    }
}

void
relay__hear_channels(struct relay *relay, const char *value)
{
    buf_clear(&relay->channels);
    wire_cstring(&relay->channels, value);
}

void
relay__adopt_channels(struct relay *relay)
{
    if (relay->channels.size > 0) {
        adopt_channels(relay->client, (const char *)relay->channels.data);
        buf_deinit(&relay->channels);
    }
}

void
relay__notify_before_ready(struct client *client)
{
    if (!sql_listens(client->session)) {
        return;
    }
    struct log_waits *waits = client->services->log_waits;
    struct diag ignored = {0}; /* they come later, then */
    int64_t now_ns = clock_monotonic_ns(client->services->env.clock);
    STATUS_IGNORED(log_waits_await(waits, log_waits_seen_index(waits), &client->waiter,
                                   now_ns + OWN_NOTIFICATIONS_WAIT_NS, &ignored));
    client_notify_before_ready(client);
}

bool
relay__write_sequences(struct relay *relay, struct buf *out)
{
    struct buf text = BUF_EMPTY, record = BUF_EMPTY;
    if (relay->primary_release <= RELEASE_FIRST ||
        !sql_describe_sequences(relay->client->session, &text)) {
        return false;
    }
    buf_u8(&record, 'N');
    buf_append(&record, text.data, text.size);
    relay__write_record(out, buf_slice(&record));
    buf_deinit(&record);
    buf_deinit(&text);
    return true;
}

void
relay_tell_sequences(struct client *client)
{
    struct buf text = BUF_EMPTY;
    if (client->router_repeats && sql_take_sequence_discard(client->session)) {
        wire_parameter(&client->out, "rustydb.sequences", "");
    }
    if (client->router_repeats && sql_describe_sequences(client->session, &text)) {
        wire_parameter(&client->out, "rustydb.sequences", (const char *)text.data);
        buf_deinit(&text);
    }
}

void
relay__adopt_first_sequences(struct relay *relay, size_t size)
{
    if (size == 0) {
        return;
    }
    struct reader in = reader_make(slice_make(relay->sequences.data, size));
    while (reader_left(&in) > 0) {
        sql_adopt_sequences(relay->client->session, read_cstring(&in));
    }
    buf_consume(&relay->sequences, size);
}

void
relay__adopt_sequences(struct relay *relay)
{
    relay__adopt_first_sequences(relay, relay->sequences.size);
}
