/* client_sink.c: rows, COPY lines and notices of a running statement, as messages.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "node/router/relay.h"
#include "node/router/replay.h"

#include <stdlib.h>

static struct client *
of(struct sql_sink *sink)
{
    return CONTAINER_OF(sink, struct client, sink);
}

static enum status
push_if_large(struct client *client)
{
    return client->out.size < WIRE_PART_BYTES || replay_keeps_answers_here(client)
               ? STATUS_OK
               : client_push(client);
}

/* The extended protocol describes on Describe, the simple one with the rows. */
static void
sink_columns(struct sql_sink *sink, const struct sql_column *columns, unsigned count)
{
    struct client *client = of(sink);
    if (client->state == CLIENT_SCRIPT && !client->calls_function) {
        static const uint16_t binary = 1;
        diag_clear(&client->diag);
        client->lacks_name =
            client_encode_columns(client, &columns, count, &client->diag) != STATUS_OK;
        wire_row_description(&client->out, columns, count, &binary, sink->binary);
        arena_reset(&client->message_arena);
    }
}

static enum status
sink_rows(struct sql_sink *sink, const struct batch *batch, struct diag *diag)
{
    struct client *client = of(sink);
    static const uint16_t binary = 1;
    struct wire_cells cells = {client->row_formats, client->row_format_count, client->session,
                               sql_client_map(client->session)};
    if (sink->drops_rows) {
        return STATUS_OK;
    }
    if (UNLIKELY(client->lacks_name)) {
        *diag = client->diag;
        return diag->status;
    }
    relay_warn_of_locks(client);
    if (client->calls_function) {
        return wire_function_result(&client->out, batch, &cells, diag);
    }
    if (sink->binary && client->state == CLIENT_SCRIPT) {
        cells.formats = &binary;
        cells.format_count = 1;
    }
    for (unsigned row = 0; row < batch->row_count;) {
        TRY(wire_rows(&client->out, batch, &row, &cells, diag));
        TRY(push_if_large(client));
    }
    return STATUS_OK;
}

static void
sink_copy_out_begin(struct sql_sink *sink, unsigned column_count)
{
    wire_copy_response(&of(sink)->out, 'H', column_count, sink->binary);
}

static enum status
sink_copy_out(struct sql_sink *sink, struct slice line)
{
    struct client *client = of(sink);
    relay_warn_of_locks(client);
    size_t start = wire_begin(&client->out, 'd');
    buf_append(&client->out, line.data, line.size);
    wire_end(&client->out, start);
    return push_if_large(client);
}

static void
sink_copy_out_end(struct sql_sink *sink)
{
    wire_empty(&of(sink)->out, 'c');
}

static void
sink_copy_in_begin(struct sql_sink *sink, unsigned column_count)
{
    relay_warn_of_locks(of(sink));
    replay_note_answer(of(sink), true);
    wire_copy_response(&of(sink)->out, 'G', column_count, sink->binary);
}

static void
sink_notice(struct sql_sink *sink, const char *severity, const struct diag *diag)
{
    struct client *client = of(sink);
    relay_warn_of_locks(client);
    client_say_notice(client, severity, diag);
    enum status status = push_if_large(client); /* a loop may raise notices without end */
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        waiter_cancel_for(&client->waiter,
                          status == STATUS_LIMIT ? CANCEL_MEMORY : CANCEL_SHUTDOWN);
    }
}

void
client_sink_init(struct client *client)
{
    client->sink = (struct sql_sink){.columns = sink_columns,
                                     .rows = sink_rows,
                                     .copy_out_begin = sink_copy_out_begin,
                                     .copy_out = sink_copy_out,
                                     .copy_out_end = sink_copy_out_end,
                                     .copy_in_begin = sink_copy_in_begin,
                                     .notice = sink_notice};
}
