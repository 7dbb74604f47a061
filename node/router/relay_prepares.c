/* relay_prepares.c: those notes of relay_session.c that are a PREPARE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_note.h"
#include "node/router/replay_statements.h"

bool
relay_note__prepares(const struct relay_note *note, struct slice name)
{
    return note->own == SQL_OWN_PREPARED && !note->undoes &&
           (name.size == 0 || slice_equal(slice_make(note->name, note->name_size), name));
}

static bool
prepares(const struct relay_note *note, const char *name)
{
    return name[0] != '\0' && relay_note__prepares(note, slice_from_text(name));
}

static bool
forget_prepare_in(struct list *notes, const char *name)
{
    bool was_told = false;
    LIST_EACH(link, notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (prepares(note, name)) {
            was_told = was_told || note->told;
            relay_note__delete(note);
        }
    }
    return was_told;
}

void
relay__untell_prepare(struct relay *relay, const char *name)
{
    LIST_EACH(link, &relay->notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (prepares(note, name) && note->told) {
            note->told = false;
            relay__write_close(&relay->closes, name, NULL);
        }
    }
}

void
relay__set_literals_of_prepare(struct relay *relay, const char *name, const char *literals)
{
    LIST_EACH(link, &relay->block_notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (prepares(note, name)) {
            sql_signature_set_literals(&note->signature, literals);
        }
    }
}

static void
drop_prepares_in(struct relay *relay, struct list *notes, struct slice name)
{
    LIST_EACH(link, notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (!note->is_dropped && relay_note__prepares(note, name)) {
            note->is_dropped = true;
            replay_statements__note_unprepare(relay->client,
                                              slice_make(note->name, note->name_size),
                                              slice_from_text(note->text));
        }
    }
}

void
relay__drop_prepares(struct relay *relay, struct slice name)
{
    drop_prepares_in(relay, &relay->notes, name);
    drop_prepares_in(relay, &relay->block_notes, name);
}

bool
relay__forget_prepare(struct relay *relay, const char *name)
{
    if (name[0] != '\0') {
        relay__drop_prepares(relay, slice_from_text(name));
    }
    bool was_told = forget_prepare_in(&relay->notes, name);
    return forget_prepare_in(&relay->block_notes, name) || was_told;
}

/* The router repeats the PREPARE when the block has ended, which may have changed the
 * statement's tables. */
void
relay__tell_prepared(struct client *client, struct slice name)
{
    struct buf copy = BUF_EMPTY, value = BUF_EMPTY;
    buf_append(&copy, name.data, name.size);
    buf_u8(&copy, 0);
    sql_prepared_signature(client->session, (const char *)copy.data, &value);
    value.data[value.size - 1] = ':';
    buf_append(&value, copy.data, copy.size);
    wire_parameter(&client->out, "rustydb.prepared", (const char *)value.data);
    buf_deinit(&copy);
    buf_deinit(&value);
}

/* A unit may prepare one name several times, so each value is used once, in order. */
void
relay_note__take_signature(struct relay *relay, struct relay_note *note)
{
    struct reader told = reader_make(buf_slice(&relay->prepared));
    for (const char *value; (value = read_cstring(&told)) != NULL;) {
        const char *colon = strchr(value, ':');
        if (colon != NULL && strcmp(colon + 1, note->name) == 0) {
            buf_append(&note->signature, value, (size_t)(colon - value));
            buf_u8(&note->signature, 0);
            buf_consume(&relay->prepared, relay->prepared.size - reader_left(&told));
            return;
        }
    }
}
