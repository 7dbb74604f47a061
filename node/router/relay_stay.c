/* relay_stay.c: a block that has only read, and cannot move, stays on a former primary.
 *
 * Its snapshot, savepoints, settings and cursors are there, so it reads on as on a replica. A
 * session that serves a router says so as rustydb.stays, and the router then keeps its link
 * although another node leads. The first write or row lock is refused like any other on a
 * replica, which is a loss of the block: replay.c runs it again on the primary.
 *
 * The session sends its temporary objects and held cursors only when the block has ended or is
 * lost, or when its node waits for it no longer (relay_image.c).
 *
 * The former primary runs nothing behind the end of the block, and a unit cannot run again once
 * it has committed. So the router marks a unit that goes on behind that end, and it is refused
 * as a whole.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"

/* ---- on the primary ---- */

void
relay__tell_stays(struct client *client, bool stays)
{
    if (stays != client->stays_told) {
        client->stays_told = stays;
        wire_parameter(&client->out, STAYS_PARAMETER, stays ? "on" : "off");
    }
}

void
relay_tell_stay(struct client *client)
{
    if (client->router_repeats) {
        relay__tell_stays(client, sql_block_stays(client->session) &&
                                      sessions_may_move(client->services));
    }
}

/* Within a unit the block may have become one that could move, but its router does not know. */
bool
relay__serves_stay(struct client *client)
{
    return client->stays_told && !client->has_refused && sql_block_may_read_on(client->session);
}

bool
relay_block_stays(struct client *client)
{
    return (!client->is_relayed || client->stays_told) && sql_block_stays(client->session);
}

/* ---- on the client's node ---- */

struct block_end {
    bool is_seen, has_work_behind;
};

/* sql_part_fn */
static void
look_behind_end(void *end_io, const struct sql_part *part)
{
    struct block_end *end = end_io;
    end->has_work_behind |= end->is_seen && part->says != SQL_SAYS_BEGIN;
    end->is_seen |= (part->says & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0;
}

static bool
query_outlasts_block(struct client *client)
{
    struct block_end end = {0};
    struct part_expansion expansion = {client->relay, .each = look_behind_end, .arg = &end};
    waiter_set_current(NULL); /* as in relay__unit_says() */
    sql_text_each_part(&client->query, relay__expand_part, &expansion);
    waiter_set_current(&client->waiter);
    return end.has_work_behind;
}

/* relay_commit.c answers a BEGIN that is refused behind a lone COMMIT. */
static bool
messages_outlast_block(struct client *client, struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    size_t executed = 0, followed = 0; /* the end of an Execute; of one that work follows */
    while (relay__next_message(&reader, &message, &whole)) {
        followed = memchr("PBE", message.type, 3) != NULL ? executed : followed;
        executed = message.type == 'E' ? unit.size - reader.rest.size : executed;
    }
    return followed > 0 &&
           (relay__unit_says(client, slice_make(unit.data, followed)) &
            (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0 &&
           relay__commit_form(client, unit) != COMMIT_FORM_OPENING;
}

bool
relay__write_leave(struct relay *relay, struct slice unit, struct buf *out)
{
    struct client *client = relay->client;
    const bool leaves =
        relay->stays && (unit.data[0] != 'Q' ? messages_outlast_block(client, unit)
                                             : client->query.chars != NULL &&
                                                   relay__may_have_several(relay, unit) &&
                                                   query_outlasts_block(client));
    if (leaves) {
        relay__write_record(out, slice_make(&(uint8_t){RECORD_LEAVE}, 1));
    }
    return leaves;
}
