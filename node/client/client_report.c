/* client_report.c: ParameterStatus for each setting that differs from what the client was told.
 *
 * Values are compared before ReadyForQuery, so it does not matter what has changed them: SET,
 * set_config(), a rollback, the end of a SET LOCAL, or the loss of a session on the primary.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "node/router/replay.h"

static bool
report(struct client *client, const char *name, const char *value)
{
    bool is_new = parameters_put(&client->told, name, value);
    if (!is_new) {
        return false;
    }
    if (strcmp(name, "client_encoding") == 0) {
        const struct encoding *encoding = encoding_find(slice_from_text(value));
        client->told_map =
            encoding == NULL ? NULL : sql_encoding_map(client->session, encoding);
    }
    if (strcmp(name, "standard_conforming_strings") == 0) {
        client->told_escapes = strcmp(value, "off") == 0;
    }
    const size_t start = client->out.size;
    wire_parameter(&client->out, name, value);
    const struct encoding_map *map = client->is_relayed ? NULL : client->told_map;
    struct diag diag;
    diag_clear(&diag);
    if (client_encode_exactly(client, map, start, 0, &diag) != STATUS_OK) {
        /* The setting has changed anyway. PostgreSQL repeats this error without end. */
        client_encode_message(client, map, start, 0);
        wire_report(&client->out, 'N', "WARNING", &diag);
    }
    return true;
}

static void
report_own(void *arg, const char *name, const char *value)
{
    UNUSED(report(arg, name, value));
}

void
client_report_settings(struct client *client)
{
    uint64_t version = sql_settings_version(client->session);
    if (version != client->told_version) {
        client->told_version = version;
        sql_each_reported_setting(client->session, report_own, client);
    }
}

void
client_report_parameters(struct client *client, const struct parameters *of_primary)
{
    for (unsigned i = 0; i < of_primary->count; i++) {
        if (report(client, of_primary->items[i].name, of_primary->items[i].value)) {
            client->told_version = 0;
        }
    }
}

bool
client_take_back_ready(struct client *client, enum sql_txn_status txn_status)
{
    const uint8_t ready[] = {'Z', 0, 0, 0, 5, (uint8_t)txn_status};
    struct buf *out = &client->out;
    if (out->size < sizeof(ready) ||
        memcmp(out->data + out->size - sizeof(ready), ready, sizeof(ready)) != 0) {
        return false;
    }
    out->size -= sizeof(ready);
    return true;
}

void
client_say_ready(struct client *client, enum sql_txn_status txn_status)
{
    receipts_end_unit(client);
    replay_note_ready(client, txn_status);
    client_report_settings(client);
    wire_ready(&client->out, txn_status);
    client_notify_before_ready(client);
}
