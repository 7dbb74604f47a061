/* core_send.c: libraft's messages become ours, without copies of entries that are on their way.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/consensus/core_internal.h"

/* NULL: it is no member. */
static struct sent_log *
sent_log_of(struct core *core, uint64_t id)
{
    const struct member *member = members_find(&core->members, id);
    if (member == NULL) {
        return NULL;
    }
    struct sent_log *sent = &core->sent[member - core->members.list];
    uint64_t term = raft_current_term(&core->raft);
    if (sent->to_id != id || sent->term != term) {
        *sent = (struct sent_log){.to_id = id, .term = term};
    }
    return sent;
}

void
core__note_refusal(struct core *core, uint64_t from_id)
{
    struct sent_log *sent = sent_log_of(core, from_id);
    if (sent != NULL) {
        sent->index = 0;
    }
}

/* Until a member confirms something, libraft repeats all unconfirmed entries with each
 * heartbeat; on a slow link the copies would crowd out everything else. A connection loses
 * nothing unnoticed: the member refuses the append behind a gap. So the append begins behind
 * what was sent already. Returns the entries that are left of `count`. */
static unsigned
skip_sent(struct core *core, uint64_t to_id, struct peer_message *append, unsigned count)
{
    struct sent_log *sent = sent_log_of(core, to_id);
    if (sent == NULL || count == 0) {
        return count;
    }
    uint64_t end = append->prev_index + count;
    uint64_t index = MIN(sent->index, end);
    uint64_t term = index > append->prev_index ? wal_term_of(core->options.wal, index) : 0;
    if (term != 0) {
        append->prev_index = index;
        append->prev_term = term;
    }
    sent->index = MAX(sent->index, end);
    return (unsigned)(end - append->prev_index);
}

/* A member must not have its own demotion before the leader's disk has it. After a power loss
 * it would not stand for election, and its longer log would keep it from voting for the leader,
 * who would still need that vote. */
static bool
is_demotion_unwritten(const struct core *core, uint64_t to_id)
{
    return to_id == core->demoted_id &&
           core->raft.last_stored < core->raft.configuration_uncommitted_index;
}

static void
send_append(struct core *core, const struct raft_message *raft)
{
    if (!core->options.ops->reaches(core->options.arg, raft->server_id)) {
        return; /* else the log that a dead member lacks is read again with each heartbeat */
    }
    if (is_demotion_unwritten(core, raft->server_id)) {
        return; /* the member refuses a later heartbeat, and gets the entries then */
    }
    const struct raft_append_entries *args = &raft->append_entries;
    struct peer_message message = {.kind = PEER_APPEND,
                                   .term = args->term,
                                   .prev_index = args->prev_log_index,
                                   .prev_term = args->prev_log_term,
                                   .commit_index = args->leader_commit};
    unsigned count = skip_sent(core, raft->server_id, &message, args->n_entries);
    sender_append(core->sender, raft->server_id, &message, count);
}

/* Before a refusal, a member confirms what it has on its disk and knows as agreed, because the
 * leader has that, too. A leader that has once found this member left behind would else go on
 * from what it had then, and find it left behind again. */
static void
tell_known(struct core *core, uint64_t leader_id)
{
    const struct raft *raft = &core->raft;
    struct peer_message message = {.kind = PEER_APPEND_RESULT,
                                   .term = raft_current_term(raft),
                                   .last_index =
                                       MIN(raft_commit_index(raft), raft->last_stored)};
    if (raft->state == RAFT_FOLLOWER && raft->follower_state.current_leader.id == leader_id &&
        message.last_index > 0 && message.last_index <= wal_last_index(core->options.wal)) {
        core->options.ops->send(core->options.arg, leader_id, &message);
    }
}

void
core__send(struct core *core, const struct raft_message *raft)
{
    struct peer_message message = {0};
    switch (raft->type) {
    case RAFT_APPEND_ENTRIES:
        send_append(core, raft);
        return;
    case RAFT_INSTALL_SNAPSHOT:
        core->options.ops->left_behind(core->options.arg, raft->server_id);
        return;
    case RAFT_APPEND_ENTRIES_RESULT:
        core->answered_ms = core__now_ms(core);
        message.kind = PEER_APPEND_RESULT;
        message.term = raft->append_entries_result.term;
        message.rejected = raft->append_entries_result.rejected;
        message.last_index = raft->append_entries_result.last_log_index;
        if (message.term > 0 && message.rejected > 0 &&
            message.last_index >= message.rejected) {
            message.last_index = message.rejected - 1; /* a field that libraft left unset */
        }
        if (message.rejected > 0) {
            tell_known(core, raft->server_id);
        }
        break;
    case RAFT_REQUEST_VOTE:
        message.kind = PEER_VOTE;
        message.term = raft->request_vote.term;
        message.last_index = raft->request_vote.last_log_index;
        message.last_term = raft->request_vote.last_log_term;
        message.disrupt = raft->request_vote.disrupt_leader;
        message.pre_vote = raft->request_vote.pre_vote;
        break;
    case RAFT_REQUEST_VOTE_RESULT:
        message.kind = PEER_VOTE_RESULT;
        message.term = raft->request_vote_result.term;
        if (raft->request_vote_result.pre_vote && !raft->request_vote_result.vote_granted) {
            /* libraft repeats the term that was asked for. A candidate with more of the log and
             * a lower term would never hear of ours, and would be refused for it for ever. */
            message.term = MAX(message.term, raft_current_term(&core->raft));
        }
        message.granted = raft->request_vote_result.vote_granted;
        message.pre_vote = raft->request_vote_result.pre_vote;
        break;
    case RAFT_TIMEOUT_NOW:
        message.kind = PEER_TIMEOUT_NOW;
        message.term = raft->timeout_now.term;
        message.last_index = raft->timeout_now.last_log_index;
        message.last_term = raft->timeout_now.last_log_term;
        break;
    default:
        break;
    }
    ASSERT(message.kind != 0); /* libraft sends no others */
    core->options.ops->send(core->options.arg, raft->server_id, &message);
}
