/* replay_digest.c: the digest of what a client is told, for the record of replay.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "node/router/replay_internal.h"
#include "sql/catalog/catalog.h"
#include "sql/sql_move.h"

#define COLUMN_BYTES 18U /* in a RowDescription, behind the name; the table's id comes first */
#define TYPE_OFFSET 6U   /* of the type's oid in those bytes */

struct hash128
replay__digest_with(struct hash128 digest, struct slice bytes)
{
    struct hash128 next = hash128(bytes, digest.low);
    return (struct hash128){next.low, next.high + digest.high};
}

/* ParameterStatus, a notification and the end of the session answer no message. */
static bool
is_news(struct slice message)
{
    struct slice body = slice_make(message.data + 5, message.size - 5);
    return message.data[0] == 'S' || message.data[0] == 'A' ||
           (message.data[0] == 'E' && strcmp(wire_report_field(body, 'S'), "FATAL") == 0);
}

/* An error of the statement, of its data or of a limit may come again. A statement that was
 * cancelled might run without end, and a fault of the node must not reach the next one. */
static bool
is_mishap_error(const char *code, const char *text)
{
    static const char *const prefixes[] = {"08", "40001", "57", "58", "RN", "XX"};
    for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++) {
        if (strncmp(code, prefixes[i], strlen(prefixes[i])) == 0) {
            return strcmp(text, WAITER_TIMEOUT_TEXT) != 0;
        }
    }
    return false;
}

static bool
is_mishap(struct slice message)
{
    const struct slice body = slice_make(message.data + 5, message.size - 5);
    return message.data[0] == 'E' &&
           is_mishap_error(wire_report_field(body, 'C'), wire_report_field(body, 'M'));
}

static bool
is_call(struct slice message)
{
    const char *tag = (const char *)message.data + 5;
    return message.data[0] == 'C' && (strcmp(tag, "CALL") == 0 || strcmp(tag, "DO") == 0);
}

/* A temporary table that a replay makes again has another id, and so has its row type. The
 * digest leaves both out. */
static struct hash128
digest_answer(struct hash128 digest, struct slice message)
{
    const uint8_t *rest = message.data, *end = message.data + message.size;
    if (message.data[0] == 'T') {
        struct reader body = reader_make(slice_make(message.data + 5, message.size - 5));
        for (unsigned left = read_be16(&body); left > 0 && read_cstring(&body) != NULL;
             left--) {
            const struct slice column = read_slice(&body, COLUMN_BYTES);
            for (size_t at = 0; !body.failed && at <= TYPE_OFFSET; at += TYPE_OFFSET) {
                const uint8_t *id = column.data + at;
                if (oid_is_temporary(get_be32(id))) {
                    digest = replay__digest_with(digest, slice_make(rest, (size_t)(id - rest)));
                    rest = id + sizeof(uint32_t);
                }
            }
        }
    }
    return replay__digest_with(digest, slice_make(rest, (size_t)(end - rest)));
}

void
replay__digest_answers(struct client *client, bool takes_out)
{
    struct replay *replay = client->replay;
    struct buf *out = &client->out;
    size_t kept = replay->out_at;
    for (size_t at = replay->out_at; at < out->size;) {
        struct slice message =
            slice_make(out->data + at, 1 + (size_t)get_be32(out->data + at + 1));
        bool is_answer = !is_news(message);
        if (is_answer) {
            replay->digest = digest_answer(replay->digest, message);
        }
        replay->has_call |= is_call(message);
        replay->has_mishap |= is_answer && is_mishap(message);
        if (takes_out && !is_answer) {
            memmove(out->data + kept, message.data, message.size);
        }
        kept += takes_out && is_answer ? 0 : message.size;
        at += message.size;
        replay->has_sent |= is_answer;
    }
    out->size = replay->out_at = kept;
}

void
replay_before_sending(struct client *client)
{
    struct replay *replay = client->replay;
    if (replay != NULL && replay->stage != STAGE_BETWEEN && replay->stage != STAGE_UNRECORDED) {
        replay__digest_answers(client, replay->stage != STAGE_RECORDING);
        replay->out_at = 0;
    }
}

bool
replay_keeps_answers(struct client *client)
{
    struct replay *replay = client->replay;
    if (!replay_is_recording(client) || replay->has_sent || replay->is_unrepeatable ||
        client->out.size == replay->out_at) {
        return false;
    }
    replay->has_long_answer =
        client->out.size >= replay->out_at + replay->limit_bytes || !memory_is_plentiful();
    return !replay->has_long_answer;
}

/* A statement that only reads runs to its end on a deposed primary, so its client need
 * not wait for the first rows. In a pipeline it then becomes an answered part, but not in a
 * Query of several statements. */
bool
replay_keeps_answers_here(struct client *client)
{
    return replay_is_recording(client) && client->replay->term != 0 &&
           (!sql_will_only_read(client->session) ||
            (client->script != NULL && sql_script_count(client->script) > 1)) &&
           replay_keeps_answers(client);
}

void
replay_note_error(struct client *client, const struct diag *error)
{
    if (client->is_relayed && client->replay != NULL) {
        client->replay->is_lost_to_router |= is_mishap_error(error->sqlstate, error->message);
    }
}

size_t
replay_answers_at(const struct client *client)
{
    return replay_is_recording(client) || replay_runs(client) ? client->replay->out_at : 0;
}

void
replay_digest_answers(struct client *client)
{
    if (replay_is_recording(client)) {
        replay__digest_answers(client, false);
    }
}

void
replay_pass_answers(struct client *client)
{
    if (replay_is_recording(client)) {
        client->replay->out_at = client->out.size;
    }
}
