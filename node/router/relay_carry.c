/* relay_carry.c: what follows a client's statements from node to node, whatever becomes of
 * their transactions. It goes to the primary as a record before the statement:
 *
 *   'R'  the place in the series of setseed() (16 bytes), which comes back as rustydb.random
 *   'S'  the statement_timestamp() of the next Query, which is the rest of a text (8 bytes)
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "node/router/relay_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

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

bool
relay__take_carried(struct client *client, struct slice record)
{
    struct reader reader = reader_make(record);
    char kind = (char)read_u8(&reader);
    uint64_t first = read_be64(&reader), second = kind == 'R' ? read_be64(&reader) : 0;
    if ((kind != 'R' && kind != 'S') || !reader_done(&reader)) {
        return false;
    }
    if (kind == 'S') {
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
