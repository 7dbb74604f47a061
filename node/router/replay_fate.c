/* replay_fate.c: counts what has become of transactions that lost their primary.
 *
 * A unit can meet several losses, and each of them can be followed by another try. So a fate is
 * only noted at first, and counted once, when the client has heard the end of the unit.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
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
replay__note_end(struct client *client, enum replay_fate fate)
{
    if (!client->replay->leaves_replica) {
        replay_note_fate(client, fate);
    }
}

void
replay__describe_failure(struct client *client, struct diag *diag)
{
    struct replay *replay = client->replay;
    replay__note_end(client, replay->fate);
    if (replay->leaves_replica) {
        UNUSED(diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                         "could not move the transaction to the primary"));
        diag_hint(diag, "Retry the transaction. Without READ ONLY, it begins on the primary.");
    } else {
        relay__describe_change(client, diag);
    }
    diag_detail(diag, "Its statements could not be run again%s.",
                replay->has_unit_fate && replay->unit_fate == REPLAY_NO_PRIMARY
                    ? ", because no primary was found"
                    : " with the same results");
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

bool
replay_block_must_stay(struct client *client)
{
    const struct replay *replay = client->replay;
    if (replay == NULL || replay->term != 0 ||
        sql_txn_status(client->session) == SQL_TXN_IDLE) {
        return false;
    }
    return replay->stage == STAGE_UNRECORDED
               ? replay->is_local || replay->reads_here
               : replay->is_local && !replay__may_take_back(client, LOSS_HERE);
}
