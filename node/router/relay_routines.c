/* relay_routines.c: PREPARE, DEALLOCATE and DISCARD within routines, which no text of the
 * client shows.
 *
 * The session that has run them tells what each name stands for behind the Execute or the
 * Query. That is noted behind the statements of this message, so their order does not matter.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "sql/sql_move.h"

/* For SQL_NAME_IS_PREPARED the router needs the text of the PREPARE. `out` gets a zero byte. */
static void
write_subject(struct sql_session *session, enum sql_routine_effect effect, const char *name,
              struct buf *out)
{
    struct slice subject = slice_from_text(name);
    if (effect == SQL_NAME_IS_PREPARED) {
        struct buf signature = BUF_EMPTY;
        UNUSED(sql_prepared_as_parse(session, name, &subject, &signature));
        buf_deinit(&signature);
    }
    buf_append(out, subject.data, subject.size);
    buf_u8(out, 0);
}

/* The router may know the name twice: from a Parse, and from a PREPARE that the Query has run
 * after its routine had dropped that statement. A Close takes one of them. */
static void
note_close(struct relay *relay, const char *name, bool there)
{
    struct buf close = BUF_EMPTY;
    relay__write_close(&close, name, NULL);
    const struct wire_message message = {'C', slice_make(close.data + 5, close.size - 5)};
    if (relay__find_statement(relay, name) != NULL) {
        relay__note_message(relay, &message, there, true);
    }
    relay__note_message(relay, &message, there, true);
    buf_deinit(&close);
}

static void
note(struct client *client, enum sql_routine_effect effect, const char *subject, bool there)
{
    switch (effect) {
    case SQL_NAME_IS_CLOSED:
        note_close(relay_of(client), subject, there);
        break;
    case SQL_NAME_IS_PARSED:
        UNUSED(relay__forget_prepare(relay_of(client), subject));
        break;
    case SQL_NAME_IS_PREPARED:
        relay__note_statement(client, subject, there);
        break;
    case SQL_DISCARDED_PLANS:
        relay__note_statement(client, "DISCARD PLANS", there);
        break;
    case SQL_DISCARDED_SEQUENCES:
        relay__note_statement(client, "DISCARD SEQUENCES", there);
        break;
    }
}

/* sql_routine_effect_fn */
static void
note_here(void *arg, enum sql_routine_effect effect, const char *name)
{
    struct client *client = arg;
    struct buf subject = BUF_EMPTY;
    write_subject(client->session, effect, name, &subject);
    note(client, effect, (const char *)subject.data, false);
    buf_deinit(&subject);
}

void
relay__note_routines(struct client *client)
{
    if (!client->is_relayed && sql_has_routine_effects(client->session)) {
        sql_take_routine_effects(client->session, note_here, client);
    }
}

/* sql_routine_effect_fn */
static void
tell(void *arg, enum sql_routine_effect effect, const char *name)
{
    struct client *client = arg;
    struct buf value = BUF_EMPTY;
    if (effect == SQL_NAME_IS_PREPARED) {
        relay__tell_prepared(client, slice_from_text(name));
    }
    buf_u8(&value, (uint8_t)effect);
    write_subject(client->session, effect, name, &value);
    wire_parameter(&client->out, "rustydb.routine", (const char *)value.data);
    buf_deinit(&value);
}

void
relay__tell_routines(struct client *client)
{
    sql_take_routine_effects(client->session, tell, client);
}

void
relay_pass_routines(struct client *client)
{
    if (!client->is_relayed) {
        relay__note_routines(client);
    } else if (client->router_repeats && sql_has_routine_effects(client->session)) {
        sql_tell_routine_effects(client->session, tell, client);
    }
}

/* The router supplies a statement just before the message that uses it, and did not know what a
 * routine would do to that name earlier in the unit. */
bool
relay_skips_supply(struct client *client, const struct wire_message *message)
{
    if (!client->is_relayed || !sql_has_routine_effects(client->session) ||
        (message->type != 'P' && message->type != 'C')) {
        return false;
    }
    const char *name = relay__statement_named(message);
    if (name == NULL || !sql_routine_has_touched(client->session, name) ||
        (message->type == 'P' ? client->repeated.size == 0
                              : relay__announcement(client, message) == NULL)) {
        return false;
    }
    wire_empty(&client->out, message->type == 'P' ? '1' : '3');
    return true;
}

void
relay__hear_routine(struct relay *relay, unsigned message_no, const char *value)
{
    buf_u32(&relay->routine_effects, message_no);
    wire_cstring(&relay->routine_effects, value);
}

void
relay__adopt_routines(struct relay *relay, unsigned message_no)
{
    struct buf *told = &relay->routine_effects;
    size_t at = 0;
    while (at < told->size && get_u32(told->data + at) <= message_no) {
        const char *value = (const char *)told->data + at + sizeof(uint32_t);
        at += sizeof(uint32_t) + strlen(value) + 1;
        if (value[0] != '\0') {
            note(relay->client, (enum sql_routine_effect)value[0], value + 1, true);
        }
    }
    if (at == told->size) {
        buf_deinit(told);
    } else if (at > 0) {
        buf_consume(told, at);
    }
}
