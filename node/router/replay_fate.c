/* replay_fate.c: counts what has become of transactions that lost their primary.
 *
 * A unit can meet several losses, and each of them can be followed by another try. So a fate is
 * only noted at first, and counted once, when the client has heard the end of the unit.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/replay_internal.h"

void
replay_note_fate(struct client *client, enum replay_fate fate)
{
    struct replay *replay = client->replay;
    if (replay != NULL && (!replay->has_unit_fate || replay->unit_fate == REPLAY_CARRIED)) {
        replay->has_unit_fate = true;
        replay->unit_fate = fate;
    }
}

void
replay_note_move(struct client *client, bool had_link)
{
    if (client->replay != NULL && (had_link || client->replay->term != 0)) {
        replay_note_fate(client, REPLAY_CARRIED);
    }
}

void
replay_count_fate(struct client *client)
{
    struct replay *replay = client->replay;
    if (replay != NULL && replay->has_unit_fate) {
        replay->has_unit_fate = false;
        frontend_count_replay(client->frontend, replay->unit_fate);
    }
}
