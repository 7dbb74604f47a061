/* diverged.c: members that know different entries as agreed.
 *
 * That takes a loss that Raft rules out: data directories of a majority were put back to older
 * copies, and these members went on without what was acknowledged since. None of them can know.
 * A member that still has it must not take over their state without a word, nor overthrow their
 * primary, if the terms of its log are higher.
 *
 *   ping, pong: "I know the log as agreed up to entry 70, of term 9"
 *     a receiver that knows as much or more looks up entry 70 of its own log
 *       term 9: both logs are the same up to there, for no two leaders share a term
 *       another term: they have diverged. It tells the sender, and each ignores the other
 *
 * If one of two diverged members leads, it has a majority with it. The other member then keeps
 * its data and stops. Consensus exchanges no message with a member before the two have compared
 * their logs.
 * Thread: the cluster loop.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "cluster/recovery/recovery_internal.h"

#include <inttypes.h>

#define LAST_COPIES_NAME "last-copies"
#define LAST_COPIES_MAGIC "RDBLAST1"

uint64_t
log_recovery_agreed_index(const struct log_recovery *recovery)
{
    return MAX(core_commit_index(recovery->core), wal_agreed_index(recovery->wal));
}

void
recovery__tell_agreed(struct log_recovery *recovery, struct peer_message *state)
{
    state->commit_index = log_recovery_agreed_index(recovery);
    state->last_term = wal_past_term_of(recovery->wal, state->commit_index);
    state->granted = recovery->options.role->led_term != 0;
    for (unsigned i = 0; i < roster_count(recovery->options.roster); i++) {
        if (roster_member(recovery->options.roster, i)->has_last_copy) {
            state->last_copy_id = roster_member(recovery->options.roster, i)->member.id;
        }
    }
}

/* ---- who has the last copy ---- */

/* The member with the last copy stops and can then tell nobody. So the other members keep the
 * fact in a file, and tell each other. */
static void
note_last_copy(struct log_recovery *recovery, unsigned row)
{
    const struct member_state *holder = roster_member(recovery->options.roster, row);
    struct diag diag = {0};
    if (holder->has_last_copy) {
        return;
    }
    roster_note_last_copy(recovery->options.roster, row);
    buf_clear(&recovery->last_copies);
    buf_u64(&recovery->last_copies, recovery->options.id);
    for (unsigned i = 0; i < roster_count(recovery->options.roster); i++) {
        if (roster_member(recovery->options.roster, i)->has_last_copy) {
            buf_u64(&recovery->last_copies,
                    roster_member(recovery->options.roster, i)->member.id);
        }
    }
    if (durable_file_write(recovery->options.env->vfs, recovery->options.raft_dir,
                           LAST_COPIES_NAME, LAST_COPIES_MAGIC,
                           buf_slice(&recovery->last_copies), &diag) != STATUS_OK) {
        log_warning(recovery->options.env->log, "cluster",
                    "a restart will forget that member=%s has the last copy: %s",
                    holder->member.name, diag.message);
    }
}

/* The file only raises an alarm, so it keeps no member from starting. */
void
log_recovery_load_last_copies(struct log_recovery *recovery)
{
    if (durable_file_read(recovery->options.env->vfs, recovery->options.raft_dir,
                          LAST_COPIES_NAME, LAST_COPIES_MAGIC, &recovery->last_copies,
                          NULL) != STATUS_OK) {
        buf_clear(&recovery->last_copies);
    }
}

bool
log_recovery_has_last_copy(const struct log_recovery *recovery, uint64_t id)
{
    struct reader reader = reader_make(buf_slice(&recovery->last_copies));
    bool is_own =
        read_u64(&reader) == recovery->options.id; /* else the log is another one now */
    while (is_own && reader_left(&reader) >= sizeof(id)) {
        if (read_u64(&reader) == id) {
            return true;
        }
    }
    return false;
}

/* ---- comparing ---- */

static void
note_diverged(struct log_recovery *recovery, unsigned row, uint64_t index, bool other_leads)
{
    const struct contact *contact = roster_contact(recovery->options.roster, row);
    if (!contact->diverged) {
        log_warning(recovery->options.env->log, "cluster",
                    "member=%s knows another entry %" PRIu64
                    " as agreed: one of us has lost log, and we do not listen to each other",
                    contact->address.name, index);
    }
    roster_note_diverged(recovery->options.roster, row);
    if (other_leads && recovery->options.role->led_term == 0) {
        /* The primary must learn why this member stops. Its next ping leads here again. */
        if (roster_can_send(recovery->options.roster, contact->told_id)) {
            core_keep_last_copy(recovery->core, index);
        }
    } else if (!other_leads && core_leader_id(recovery->core) != 0 &&
               core_leader_id(recovery->core) != contact->told_id) {
        note_last_copy(recovery, row);
    }
}

void
log_recovery_tell_last_copy(struct log_recovery *recovery, uint64_t index)
{
    struct peer_message message = {.kind = PEER_PARTED, .number = index};
    for (unsigned i = 0; i < roster_count(recovery->options.roster); i++) {
        if (!roster_member(recovery->options.roster, i)->self) {
            roster_send(recovery->options.roster,
                        roster_contact(recovery->options.roster, i)->told_id, &message);
        }
    }
}

bool
log_recovery_compare(struct log_recovery *recovery, uint64_t key,
                     const struct peer_message *message)
{
    unsigned row = roster_row_of_key(recovery->options.roster, key);
    if (row == roster_count(recovery->options.roster)) {
        return false;
    }
    const struct contact *contact = roster_contact(recovery->options.roster, row);
    roster_note_compared(recovery->options.roster, row);
    uint64_t term = message->commit_index <= log_recovery_agreed_index(recovery)
                        ? wal_past_term_of(recovery->wal, message->commit_index)
                        : 0;
    if (term != 0 && message->last_term != 0 && term != message->last_term) {
        struct peer_message answer = {.kind = PEER_PARTED,
                                      .number = message->commit_index,
                                      .granted = recovery->options.role->led_term != 0};
        roster_send(recovery->options.roster, contact->told_id, &answer);
        note_diverged(recovery, row, message->commit_index, message->granted);
    }
    for (unsigned i = 0; i < roster_count(recovery->options.roster) && !contact->diverged;
         i++) {
        const struct member_state *state = roster_member(recovery->options.roster, i);
        if (message->last_copy_id != 0 && state->member.id == message->last_copy_id &&
            !state->self) {
            note_last_copy(recovery, i);
        }
    }
    return !contact->diverged;
}

void
log_recovery_handle_diverged(struct log_recovery *recovery, uint64_t key,
                             const struct peer_message *message)
{
    unsigned row = roster_row_of_key(recovery->options.roster, key);
    if (row < roster_count(recovery->options.roster)) {
        note_diverged(recovery, row, message->number, message->granted);
    }
}

/* A primary of the old timeline would overwrite a forced list that is not agreed yet. */
bool
log_recovery_shares_log(const struct log_recovery *recovery, uint64_t id)
{
    if (recovery__is_forcing(recovery)) {
        return false;
    }
    for (unsigned i = 0; i < roster_count(recovery->options.roster); i++) {
        const struct contact *contact = roster_contact(recovery->options.roster, i);
        if (contact->told_id == id) {
            return contact->compared && !contact->diverged;
        }
    }
    return false;
}
