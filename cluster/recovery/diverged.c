/* diverged.c: members that know different entries as agreed.
 *
 * That takes a loss that Raft rules out: data directories of a majority were put back to older
 * copies, and these members went on without what was acknowledged since. None of them can know.
 * A member that still has it must not take over their state without a word, nor overthrow their
 * primary, if the terms of its log are higher.
 *
 *   ping, pong: "I know the log as agreed up to entry 70, of term 9"
 *     who knows as much or more looks up entry 70 of its own log
 *       term 9: both logs are the same up to there, for no two leaders share a term
 *       another term: they part. It tells the other one, and neither listens to the other
 *
 * Where they part and one of the two leads, it has a majority with it: the other one keeps what
 * it has, and stops. Consensus hears nobody, and is heard by nobody, before the two have
 * compared.
 * Thread: the cluster loop.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <inttypes.h>

#define LAST_COPIES_NAME "last-copies"
#define LAST_COPIES_MAGIC "RDBLAST1"

uint64_t
cluster__agreed_index(struct cluster *cluster)
{
    return MAX(core_commit_index(cluster->core), wal_agreed_index(cluster->wal));
}

void
cluster__tell_agreed(struct cluster *cluster, struct peer_message *state)
{
    state->commit_index = cluster__agreed_index(cluster);
    state->last_term = wal_past_term_of(cluster->wal, state->commit_index);
    state->granted = cluster->role.led_term != 0;
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        if (roster_member(cluster->roster, i)->has_last_copy) {
            state->last_copy_id = roster_member(cluster->roster, i)->member.id;
        }
    }
}

/* ---- who has the last copy ---- */

/* That member stops and then tells nobody any more, so the others keep it in a file,
 * and tell each other. */
static void
note_last_copy(struct cluster *cluster, unsigned row)
{
    const struct member_state *holder = roster_member(cluster->roster, row);
    struct diag diag = {0};
    if (holder->has_last_copy) {
        return;
    }
    roster_note_last_copy(cluster->roster, row);
    buf_clear(&cluster->last_copies);
    buf_u64(&cluster->last_copies, cluster->identity.id);
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        if (roster_member(cluster->roster, i)->has_last_copy) {
            buf_u64(&cluster->last_copies, roster_member(cluster->roster, i)->member.id);
        }
    }
    if (durable_file_write(cluster->env->vfs, cluster->raft_dir, LAST_COPIES_NAME,
                           LAST_COPIES_MAGIC, buf_slice(&cluster->last_copies),
                           &diag) != STATUS_OK) {
        log_warning(cluster->env->log, "cluster",
                    "a restart will forget that member=%s has the last copy: %s",
                    holder->member.name, diag.message);
    }
}

/* The file only raises an alarm, so it keeps no member from starting. */
void
cluster__recall_last_copies(struct cluster *cluster)
{
    if (durable_file_read(cluster->env->vfs, cluster->raft_dir, LAST_COPIES_NAME,
                          LAST_COPIES_MAGIC, &cluster->last_copies, NULL) != STATUS_OK) {
        buf_clear(&cluster->last_copies);
    }
}

bool
cluster__has_last_copy(const struct cluster *cluster, uint64_t id)
{
    struct reader reader = reader_make(buf_slice(&cluster->last_copies));
    bool is_own =
        read_u64(&reader) == cluster->identity.id; /* else the log is another one now */
    while (is_own && reader_left(&reader) >= sizeof(id)) {
        if (read_u64(&reader) == id) {
            return true;
        }
    }
    return false;
}

/* ---- comparing ---- */

static void
note_diverged(struct cluster *cluster, unsigned row, uint64_t index, bool other_leads)
{
    const struct contact *contact = roster_contact(cluster->roster, row);
    if (!contact->diverged) {
        log_warning(cluster->env->log, "cluster",
                    "member=%s knows another entry %" PRIu64
                    " as agreed: one of us has lost log, and we do not listen to each other",
                    contact->address.name, index);
    }
    roster_note_diverged(cluster->roster, row);
    if (other_leads && cluster->role.led_term == 0) {
        /* The primary must learn why this member stops. Its next ping leads here again. */
        if (roster_can_send(cluster->roster, contact->told_id)) {
            core_keep_last_copy(cluster->core, index);
        }
    } else if (!other_leads && core_leader_id(cluster->core) != 0 &&
               core_leader_id(cluster->core) != contact->told_id) {
        note_last_copy(cluster, row);
    }
}

void
cluster__tell_last_copy(void *arg, uint64_t index)
{
    struct cluster *cluster = arg;
    struct peer_message message = {.kind = PEER_PARTED, .number = index};
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        if (!roster_member(cluster->roster, i)->self) {
            roster_send(cluster->roster, roster_contact(cluster->roster, i)->told_id, &message);
        }
    }
}

bool
cluster__compare_logs(struct cluster *cluster, uint64_t key, const struct peer_message *message)
{
    unsigned row = roster_row_of_key(cluster->roster, key);
    bool is_member = row < roster_count(cluster->roster);
    if (!is_member || !cluster->begun) {
        return is_member;
    }
    const struct contact *contact = roster_contact(cluster->roster, row);
    roster_note_compared(cluster->roster, row);
    uint64_t term = message->commit_index <= cluster__agreed_index(cluster)
                        ? wal_past_term_of(cluster->wal, message->commit_index)
                        : 0;
    if (term != 0 && message->last_term != 0 && term != message->last_term) {
        struct peer_message answer = {.kind = PEER_PARTED,
                                      .number = message->commit_index,
                                      .granted = cluster->role.led_term != 0};
        roster_send(cluster->roster, contact->told_id, &answer);
        note_diverged(cluster, row, message->commit_index, message->granted);
    }
    for (unsigned i = 0; i < roster_count(cluster->roster) && !contact->diverged; i++) {
        const struct member_state *state = roster_member(cluster->roster, i);
        if (message->last_copy_id != 0 && state->member.id == message->last_copy_id &&
            !state->self) {
            note_last_copy(cluster, i);
        }
    }
    return !contact->diverged;
}

void
cluster__handle_parted(struct cluster *cluster, uint64_t key,
                       const struct peer_message *message)
{
    unsigned row = roster_row_of_key(cluster->roster, key);
    if (row < roster_count(cluster->roster) && cluster->begun) {
        note_diverged(cluster, row, message->number, message->granted);
    }
}

/* A primary of the old timeline would overwrite a forced list that is not agreed yet. */
bool
cluster__shares_log(const struct cluster *cluster, uint64_t id)
{
    if (cluster__is_forcing(cluster)) {
        return false;
    }
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        const struct contact *contact = roster_contact(cluster->roster, i);
        if (contact->told_id == id) {
            return contact->compared && !contact->diverged;
        }
    }
    return false;
}
