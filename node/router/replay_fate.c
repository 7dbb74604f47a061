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

/* A replay that runs into an error has a verdict of its own. */
void
replay_note_own_fate(struct client *client, enum replay_fate fate)
{
    if (client->is_relayed && client->router_repeats) {
        wire_parameter(&client->out, FATE_PARAMETER, (char[]){(char)('0' + fate), '\0'});
    } else if (!client->is_relayed && !replay_runs(client)) {
        replay_note_fate(client, fate);
    }
}

void
replay_hear_fate(struct client *client, const char *value)
{
    if (value[0] >= '0' && value[0] < '0' + REPLAY_FATES) {
        replay_note_own_fate(client, (enum replay_fate)(value[0] - '0'));
    }
}

void
replay_note_submission(struct client *client)
{
    if (client->replay != NULL) {
        client->replay->submitted_term = role_term(client->services->role);
    }
}

void
replay__note_late_commit(struct client *client)
{
    const uint64_t term = client->replay->submitted_term;
    client->replay->submitted_term = 0;
    if (term != 0 && term != role_term(client->services->role)) {
        replay_note_own_fate(client, REPLAY_CARRIED);
    }
}

void
replay_note_stay(struct client *client, bool has_link)
{
    struct replay *replay = client->replay;
    if (replay != NULL && (has_link || replay->term != 0)) {
        replay->has_stayed = true;
    }
}

/* Its fate is open until then, because it may still write. */
void
replay_note_block_end(struct client *client, bool committed)
{
    struct replay *replay = client->replay;
    if (replay != NULL && replay->has_stayed) {
        replay->has_stayed = false;
        if (committed) {
            replay_note_fate(client, REPLAY_CARRIED);
        }
    }
}

void
replay_count_fate(struct client *client)
{
    struct replay *replay = client->replay;
    if (replay != NULL && replay->has_unit_fate) {
        replay->has_unit_fate = replay->has_stayed = false;
        frontend_count_replay(client->frontend, replay->unit_fate);
    }
}

/* A block that is recorded is replayed on the primary instead. */
bool
replay_block_is_local(const struct client *client)
{
    const struct replay *replay = client->replay;
    return replay != NULL && replay->stage == STAGE_UNRECORDED && replay->term == 0 &&
           (replay->is_local || replay->reads_here) &&
           sql_txn_status(client->session) != SQL_TXN_IDLE;
}
