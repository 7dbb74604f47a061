/* relay_literals.c: keeps both copies of a prepared statement at the same values of their
 * literals. sql/session/literals.h says when a session reads them anew.
 *
 * The session there reports the objects that it has changed and its new readings before
 * ReadyForQuery. After a new reading here, the statement is repeated there.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"

/* sql_literals_fn */
static void
tell_literals(void *arg, const char *name, const char *literals)
{
    struct client *client = arg;
    struct buf value = BUF_EMPTY;
    buf_printf(&value, "%s:", literals);
    wire_cstring(&value, name);
    wire_parameter(&client->out, "rustydb.literals", (const char *)value.data);
    buf_deinit(&value);
}

void
relay__tell_literals(struct client *client)
{
    struct buf changed = BUF_EMPTY;
    if (sql_take_changed_objects(client->session, &changed)) {
        wire_parameter(&client->out, "rustydb.changed", (const char *)changed.data);
        buf_deinit(&changed);
    }
    sql_each_changed_literals(client->session, tell_literals, client);
}

void
relay__adopt_literals(struct relay *relay)
{
    for (size_t at = 0; at < relay->literals.size;) {
        char *literals = (char *)relay->literals.data + at, *colon = strchr(literals, ':');
        at += strlen(literals) + 1;
        if (colon == NULL) {
            continue;
        }
        *colon = '\0';
        struct relay_statement *statement = relay__find_statement(relay, colon + 1);
        if (statement != NULL) {
            sql_signature_set_literals(&statement->signature, literals);
        }
        relay__set_literals_of_prepare(relay, colon + 1, literals);
        sql_hear_literals(relay->client->session, colon + 1, literals);
    }
    buf_clear(&relay->literals);
}

/* sql_literals_fn. The session there learns of a discarded plan by itself. */
static void
note_literals(void *arg, const char *name, const char *literals)
{
    struct relay *relay = arg;
    struct relay_statement *statement = relay__find_statement(relay, name);
    bool is_read_anew = literals[0] != '\0';
    if (statement != NULL) {
        sql_signature_set_literals(&statement->signature, literals);
        statement->known_there &= !is_read_anew;
    } else if (is_read_anew) {
        relay__untell_prepare(relay, name);
    }
}

void
relay__note_literals(struct relay *relay)
{
    sql_each_changed_literals(relay->client->session, note_literals, relay);
}
