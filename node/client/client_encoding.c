/* client_encoding.c: the messages of a client whose encoding is not UTF8, or whose string
 * literals are not standard.
 *
 * The node that the client is connected to converts SQL texts and names as they come, so that
 * sessions and routers see only UTF8 and standard literals. It also converts ParameterStatus
 * and notifications.
 * Parameters, rows, COPY data and reports are converted by the session that runs the statement,
 * which knows their types and can fail; a router passes them on as they are.
 *
 * A SQL text that cannot be converted must fail where it would have run, perhaps in a block on
 * the primary. So it goes on as it is, behind a mark, and client_check_text() finds the error.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "node/router/relay.h"
#include "sql/bind/byte_source.h"
#include "sql/types/utf8.h"

#define UNCONVERTED_MARK 0xffU /* no text in UTF8 has this byte */
#define HEADER_BYTES 5U

/* Where a message of a client has its strings. */
static const struct layout {
    char type;
    uint8_t offset, count;
} layouts[] = {{'Q', 0, 1}, {'P', 0, 2}, {'B', 0, 2}, {'E', 0, 1},
               {'D', 1, 1}, {'C', 1, 1}, {'f', 0, 1}};

static void
append_decoded(const struct encoding_map *map, struct slice text, struct buf *out)
{
    const size_t start = out->size;
    struct diag ignored;
    diag_clear(&ignored);
    if (encoding_to_utf8(map, text, out, &ignored) != STATUS_OK ||
        out->size > WIRE_MESSAGE_BYTES_MAX) {
        out->size = start;
        buf_u8(out, UNCONVERTED_MARK);
        buf_append(out, text.data, text.size);
    }
    buf_u8(out, 0);
}

/* Returns the bytes of the message's strings. There are none if the message is malformed. */
static struct slice
find_strings(const struct wire_message *message)
{
    for (size_t i = 0; i < ARRAY_SIZE(layouts); i++) {
        if (layouts[i].type == message->type) {
            struct reader body = reader_make(message->body);
            UNUSED(read_slice(&body, layouts[i].offset));
            const uint8_t *start = body.next;
            bool is_whole = !body.failed;
            for (unsigned k = 0; is_whole && k < layouts[i].count; k++) {
                is_whole = read_cstring(&body) != NULL;
            }
            return slice_make(start, is_whole ? (size_t)(body.next - start) : 0);
        }
    }
    return slice_make("", 0);
}

static void
decode_strings(const struct encoding_map *map, struct wire_message *message, struct buf *copy)
{
    const struct slice strings = find_strings(message), body = message->body;
    if (utf8_is_ascii(strings)) {
        return;
    }
    const size_t start = wire_begin(copy, message->type),
                 offset = (size_t)(strings.data - body.data);
    buf_append(copy, body.data, offset);
    for (struct reader reader = reader_make(strings); reader_left(&reader) > 0;) {
        append_decoded(map, slice_from_text(read_cstring(&reader)), copy);
    }
    buf_append(copy, strings.data + strings.size, body.size - offset - strings.size);
    wire_end(copy, start);
    message->body = slice_make(copy->data + HEADER_BYTES, copy->size - HEADER_BYTES);
}

typedef void rewrite_fn(struct client *client, struct slice text, struct buf *text_out);

static void
mark_escape_strings(struct client *client, struct slice text, struct buf *text_out)
{
    sql_mark_escape_strings(client->session, text, client->comes_again ? NULL : &client->sink,
                            text_out);
}

static void
spell_bytes(struct client *client, struct slice text, struct buf *text_out)
{
    UNUSED(client);
    byte_source_spell(text, text_out);
}

/* The SQL text is the last string of a Query or Parse. */
static void
rewrite_escapes(struct client *client, rewrite_fn *rewrite, struct wire_message *message,
                struct buf *copy)
{
    const struct slice strings = find_strings(message), body = message->body;
    if ((message->type != 'Q' && message->type != 'P') || strings.size == 0 ||
        memchr(strings.data, '\\', strings.size) == NULL) {
        return;
    }
    const size_t offset = message->type == 'P' ? strlen((const char *)body.data) + 1 : 0;
    const struct slice text = slice_from_text((const char *)body.data + offset);
    struct buf marked = BUF_EMPTY;
    const size_t start = wire_begin(&marked, message->type);
    buf_append(&marked, body.data, offset);
    rewrite(client, text, &marked);
    buf_append(&marked, text.data + text.size, body.size - offset - text.size);
    wire_end(&marked, start);
    buf_deinit(copy);
    *copy = marked;
    message->body = slice_make(copy->data + HEADER_BYTES, copy->size - HEADER_BYTES);
}

void
client_decode_message(struct client *client, struct wire_message *message, struct buf *copy)
{
    if (client->is_relayed) {
        return;
    }
    /* This session hears of a SET on the primary only when the block has ended. */
    const bool is_there = relay_in_block(client);
    const struct encoding_map *map =
        is_there ? client->told_map : sql_client_map(client->session);
    if (UNLIKELY(map != NULL)) {
        decode_strings(map, message, copy);
    }
    if (UNLIKELY(is_there ? client->told_escapes : sql_escapes_strings(client->session))) {
        rewrite_escapes(client, mark_escape_strings, message, copy);
    }
    if (UNLIKELY(map != NULL) && encoding_map_database(map) != DATABASE_UTF8) {
        rewrite_escapes(client, spell_bytes, message, copy);
    }
}

/* A router converts the texts of a unit before any of them runs, by the settings that the
 * client was told. It has misread this text if an earlier one of the unit has changed them. */
static enum status
check_not_misread(const struct client *client, const char *text, struct diag *diag)
{
    const char *setting = sql_client_map(client->session) != client->told_map &&
                                  !utf8_is_ascii(slice_from_text(text))
                              ? "client_encoding"
                          : sql_escapes_strings(client->session) != client->told_escapes &&
                                  strchr(text, '\\') != NULL
                              ? "standard_conforming_strings"
                              : NULL;
    if (setting == NULL) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a change of %s within a pipeline is not supported through a replica", setting);
    diag_hint(diag, "Send Sync behind the statement that changes the setting.");
    return STATUS_UNSUPPORTED;
}

enum status
client_check_text(struct client *client, const char *text, struct diag *diag)
{
    const struct encoding_map *map = sql_client_map(client->session);
    if (client->repeated.size > 0) {
        return STATUS_OK; /* a text that a router repeats was checked when it came */
    }
    if (client->is_relayed || client->relay != NULL) {
        TRY(check_not_misread(client, text, diag));
    }
    if (LIKELY(map == NULL) || (uint8_t)text[0] != UNCONVERTED_MARK) {
        return sql_check_quotes(client->session, text, diag);
    }
    struct buf utf8 = BUF_EMPTY;
    enum status status = encoding_to_utf8(map, slice_from_text(text + 1), &utf8, diag);
    buf_deinit(&utf8);
    return status; /* if it is fine now, the parser refuses the mark */
}

enum status
client_encode_exactly(struct client *client, const struct encoding_map *map, size_t start,
                      size_t offset, struct diag *diag)
{
    if (map != NULL) {
        TRY(encoding_encode_tail(map, &client->out, start + HEADER_BYTES + offset, diag));
        wire_end(&client->out, start + 1);
    }
    return STATUS_OK;
}

void
client_encode_message(struct client *client, const struct encoding_map *map, size_t start,
                      size_t offset)
{
    STATUS_IGNORED(client_encode_exactly(client, map, start, offset, NULL));
}

void
client_say_notice(struct client *client, const char *severity, const struct diag *diag)
{
    const size_t start = client->out.size;
    client->holds_answers = false;
    wire_report(&client->out, 'N', severity, diag);
    client_encode_message(client, sql_client_map(client->session), start, 0);
}

void
client_say_error(struct client *client, const char *severity, const struct diag *diag)
{
    const struct encoding_map *map = sql_client_map(client->session);
    struct buf *out = &client->out;
    const size_t start = out->size;
    wire_report(out, 'E', severity, diag);
    if (map == NULL) {
        return;
    }
    struct diag failure = {0};
    if (encoding_encode_tail(map, out, start + HEADER_BYTES, &failure) == STATUS_OK) {
        wire_end(out, start + 1);
    } else if (diag->status == STATUS_NOT_LEADER || diag->status == STATUS_OUTCOME_UNKNOWN) {
        client_encode_message(client, map, start, 0); /* its SQLSTATE decides about a retry */
    } else {
        out->size = start;
        wire_report(out, 'E', severity, &failure);
    }
}

enum status
client_encode_columns(struct client *client, const struct sql_column **columns_io,
                      unsigned count, struct diag *diag)
{
    const struct encoding_map *map = sql_client_map(client->session);
    if (LIKELY(map == NULL)) {
        return STATUS_OK;
    }
    struct sql_column *copy = arena_array(&client->message_arena, struct sql_column, count + 1);
    struct buf name = BUF_EMPTY;
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < count; i++) {
        copy[i] = (*columns_io)[i];
        const struct slice text = slice_from_text(copy[i].name);
        status = status == STATUS_OK ? encoding_from_utf8(map, text, &name, diag) : status;
        if (status != STATUS_OK) {
            buf_clear(&name);
            STATUS_IGNORED(encoding_from_utf8(map, text, &name, NULL));
        }
        buf_u8(&name, 0);
        copy[i].name = arena_strdup(&client->message_arena, (const char *)name.data);
        buf_clear(&name);
    }
    buf_deinit(&name);
    *columns_io = copy;
    return status;
}
