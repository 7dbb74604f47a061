/* core_receive.c: messages of other members become events, once they make sense.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/log.h"
#include "cluster/consensus/core_internal.h"

#include <inttypes.h>
#include <stdlib.h>

#define RAFT_VERSION_APPEND_RESULT 1
#define RAFT_VERSION_VOTE 2
#define RAFT_VERSION_VOTE_RESULT 2
#define SILENT_HEARTBEATS_MAX 2 /* of a follower whose disk is slow */

static bool
append_is_sound(const struct core *core, const struct peer_message *m)
{
    if ((m->prev_index == 0) != (m->prev_term == 0) || m->prev_term > m->term ||
        (core->raft.state == RAFT_LEADER && m->term == raft_current_term(&core->raft))) {
        return false;
    }
    uint64_t term = m->prev_term;
    for (unsigned i = 0; i < m->entry_count; i++) {
        if (m->entries[i].term == 0 || m->entries[i].term < term ||
            m->entries[i].term > m->term || m->entries[i].type < CORE_COMMAND ||
            m->entries[i].type > CORE_CHANGE) {
            return false;
        }
        term = m->entries[i].term;
    }
    return true;
}

/* One piece: a CHANGE is at its front or it holds none. */
static void
receive_piece(struct core *core, struct raft_message *message, const struct peer_message *m,
              unsigned first, unsigned count)
{
    struct raft_append_entries *args = &message->append_entries;
    struct raft_entry entries[MESSAGE_ENTRIES_MAX];
    uint64_t end = m->prev_index + first + count;
    *args = (struct raft_append_entries){
        .term = m->term,
        .prev_log_index = m->prev_index + first,
        .prev_log_term = first == 0 ? m->prev_term : m->entries[first - 1].term,
        /* Clipped to the piece; libraft, which clips it too, would else let the commit index
         * fall back when an old append comes late. */
        .leader_commit = MIN(m->commit_index, end),
        .entries = count > 0 ? entries : NULL,
        .n_entries = count};
    void *batch = NULL;
    if (count > 0) {
        batch = raft_malloc(1); /* libraft frees it where it wants no entry */
        ASSERT(batch != NULL);
    }
    for (unsigned i = 0; i < count; i++) {
        const struct peer_entry *entry = &m->entries[first + i];
        entries[i] = (struct raft_entry){
            .term = entry->term,
            .type = (enum raft_entry_type)entry->type,
            .buf = {.base = (void *)(uintptr_t)entry->bytes.data, .len = entry->bytes.size},
            .batch = batch};
    }
    struct raft_event event = {.type = RAFT_RECEIVE, .receive = {.message = message}};
    struct raft_update update = {0};
    /* libraft remembers one change that is not agreed. The one before it must be confirmed now,
     * or a later truncation would bring back a list that is two changes old. */
    bool brings_change = count > 0 && entries[0].type == RAFT_CHANGE;
    if (brings_change && m->term >= core->term &&
        wal_term_of(core->options.wal, args->prev_log_index) == args->prev_log_term) {
        core__confirm_change(core, MIN(m->commit_index, (uint64_t)args->prev_log_index));
    }
    uint64_t change_index = core->raft.configuration_uncommitted_index;
    event.time = (raft_time)core__now_ms(core);
    int rc = raft_step(&core->raft, &event, &update);
    if (rc == 0) {
        bool ours = (update.flags & (RAFT_UPDATE_ENTRIES)) != 0;
        /* A change came, or one that was not agreed went with the end of the log. */
        bool change =
            brings_change || change_index != core->raft.configuration_uncommitted_index;
        core__act(core, &update);
        if (ours) {
            raft_free(batch);
        }
        if (change) {
            core__reread_members(core);
        }
        return;
    }
    if (rc == RAFT_SHUTDOWN) {
        struct diag diag = {0};
        (void)diag_fail(&diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                        "the log of this member contradicts what the cluster has agreed");
        core__fail(core, &diag);
    }
}

/* The first agreed entry that the leader has in another form, or not at all; 0: none.
 * Whoever leads has all that is agreed, unless members elected it that had lost some: then
 * this member may be the last one that has it. A leader that lacks an entry has its own
 * TERM_START in that place. */
static uint64_t
first_contradiction(struct core *core, const struct peer_message *m)
{
    struct wal *wal = core->options.wal;
    uint64_t agreed = MAX((uint64_t)raft_commit_index(&core->raft), wal_agreed_index(wal));
    if (m->term < raft_current_term(&core->raft)) {
        return 0; /* it leads no more */
    }
    for (unsigned i = 0; i <= m->entry_count && m->prev_index + i <= agreed; i++) {
        uint64_t own_term = wal_past_term_of(wal, m->prev_index + i);
        uint64_t term = i == 0 ? m->prev_term : m->entries[i - 1].term;
        if (own_term != 0 && own_term != term) {
            return m->prev_index + i;
        }
    }
    return 0;
}

void
core_keep_last_copy(struct core *core, uint64_t index)
{
    struct diag diag = {0};
    (void)diag_fail(&diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                    "the other members have lost log that was agreed: this data directory "
                    "has it, from entry %" PRIu64 " or an earlier one on; keep it",
                    index);
    if (!core->halted) {
        core->options.ops->has_last_copy(core->options.arg, index);
    }
    core__fail(core, &diag);
}

/* All that this member's checkpoint contains is agreed, and so the leader has it, too, whoever
 * leads in this term. Its log may not reach back to where the leader looks for a common entry:
 * what lies in the checkpoint is passed over, and the answer tells the leader how far it goes.
 * */
static struct peer_message
skip_known(struct core *core, const struct peer_message *m)
{
    struct peer_message rest = *m;
    uint64_t known = core->raft.trail.snapshot.index;
    if (m->prev_index < known) {
        unsigned skipped = (unsigned)MIN(known - m->prev_index, (uint64_t)m->entry_count);
        rest.prev_index = known;
        rest.prev_term = core->raft.trail.snapshot.term;
        rest.entries += skipped;
        rest.entry_count -= skipped;
    }
    return rest;
}

static void
receive_append(struct core *core, struct raft_message *message, const struct peer_message *m)
{
    if (!append_is_sound(core, m)) {
        log_warning(core->options.env->log, "cluster",
                    "ignored a senseless append from=%" PRIu64, (uint64_t)message->server_id);
        return;
    }
    uint64_t contradiction = first_contradiction(core, m);
    if (contradiction != 0) {
        core_keep_last_copy(core, contradiction);
        return;
    }
    struct peer_message rest = skip_known(core, m);
    m = &rest;
    unsigned first = 0;
    do {
        unsigned count = MIN(m->entry_count - first, MESSAGE_ENTRIES_MAX);
        for (unsigned i = 1; i < count; i++) {
            if (m->entries[first + i].type == CORE_CHANGE) {
                count = i;
            }
        }
        receive_piece(core, message, m, first, count);
        first += count;
    } while (first < m->entry_count && !core->halted);
    /* libraft answers new entries when they are durable, and a leader that has entries to send
     * sends no heartbeats. A slow disk would make this member seem dead; an empty piece is
     * answered at once. */
    int64_t silent_ms = core__now_ms(core) - core->answered_ms;
    if (!core->halted && silent_ms > SILENT_HEARTBEATS_MAX * core->options.heartbeat_ms) {
        receive_piece(core, message, m, m->entry_count, 0);
    }
}

static struct raft_server *
own_place(struct core *core)
{
    struct raft_configuration *list = &core->raft.configuration;
    for (unsigned i = 0; i < list->n; i++) {
        if (list->servers[i].id == core->options.id) {
            return &list->servers[i];
        }
    }
    return NULL;
}

/* Who asks for a vote has a list on which this member has one. On its own it may still be a
 * learner, because the entry that gave it the vote has not come, or was lost with the power:
 * libraft would refuse, and with another member gone nobody could be elected. */
static void
answer_vote(struct core *core, struct raft_event *event)
{
    struct raft_server *self = own_place(core);
    int role = self == NULL ? RAFT_STANDBY : self->role;
    if (self != NULL) {
        self->role = RAFT_VOTER;
    }
    (void)core__step(core, event);
    self = own_place(core);
    if (self != NULL) {
        self->role = role;
    }
}

/* A member whose disk has lost the end of the log judges candidates by the log that it had.
 * Else it could elect one that lacks entries which this member has acknowledged. */
static bool
lacks_lost_entries(struct core *core, const struct peer_message *vote)
{
    struct wal_end lost, offered = {.term = vote->last_term, .index = vote->last_index};
    return wal_is_short(core->options.wal, &lost) && wal_end_precedes(offered, lost);
}

/* libraft orders the target of a transfer to take over at the target's first confirmation of
 * any entry, and only once. The target ignores that order until the last entry is on its disk.
 * So the order is repeated when the target confirms the whole log. */
static void
renew_transfer(struct core *core, uint64_t from_id, const struct peer_message *result)
{
    if (core->raft.state == RAFT_LEADER && raft_transferee(&core->raft) == from_id &&
        result->rejected == 0 && result->last_index == wal_last_index(core->options.wal)) {
        core->raft.leader_state.transferring = false;
    }
}

/* The answer confirms no entry. It only keeps the leader from stepping down. The timer needs no
 * arming, because it looks at its start when it runs. */
void
core_receiving(struct core *core, uint64_t from_id)
{
    struct raft *raft = &core->raft;
    if (core->halted || !core->started || raft->state != RAFT_FOLLOWER || from_id == 0 ||
        raft->follower_state.current_leader.id != from_id) {
        return;
    }
    int64_t now_ms = core__now_ms(core);
    raft->election_timer_start = (raft_time)now_ms;
    if (now_ms - core->answered_ms > SILENT_HEARTBEATS_MAX * core->options.heartbeat_ms) {
        const struct peer_message answer = {.kind = PEER_APPEND_RESULT,
                                            .term = raft_current_term(raft)};
        core->answered_ms = now_ms;
        core->options.ops->send(core->options.arg, from_id, &answer);
    }
}

void
core_receive(struct core *core, uint64_t from_id, const struct peer_message *m)
{
    static char no_address[] = "-";
    if (core->halted || !core->started || m->term == 0) {
        return;
    }
    struct raft_message message = {.server_id = from_id, .server_address = no_address};
    switch (m->kind) {
    case PEER_APPEND:
        message.type = RAFT_APPEND_ENTRIES;
        receive_append(core, &message, m);
        return;
    case PEER_APPEND_RESULT:
        message.type = RAFT_APPEND_ENTRIES_RESULT;
        message.append_entries_result =
            (struct raft_append_entries_result){.version = RAFT_VERSION_APPEND_RESULT,
                                                .term = m->term,
                                                .rejected = m->rejected,
                                                .last_log_index = m->last_index};
        renew_transfer(core, from_id, m);
        if (m->rejected != 0) {
            core__note_refusal(core, from_id);
        }
        break;
    case PEER_VOTE:
        if (lacks_lost_entries(core, m) || (!m->disrupt && core__has_promised(core))) {
            return;
        }
        message.type = RAFT_REQUEST_VOTE;
        message.request_vote = (struct raft_request_vote){.version = RAFT_VERSION_VOTE,
                                                          .term = m->term,
                                                          .candidate_id = from_id,
                                                          .last_log_index = m->last_index,
                                                          .last_log_term = m->last_term,
                                                          .disrupt_leader = m->disrupt,
                                                          .pre_vote = m->pre_vote};
        core__forget_silent_leader(core);
        break;
    case PEER_VOTE_RESULT:
        message.type = RAFT_REQUEST_VOTE_RESULT;
        message.request_vote_result =
            (struct raft_request_vote_result){.version = RAFT_VERSION_VOTE_RESULT,
                                              .term = m->term,
                                              .vote_granted = m->granted,
                                              .pre_vote = m->pre_vote};
        break;
    case PEER_TIMEOUT_NOW:
        message.type = RAFT_TIMEOUT_NOW;
        message.timeout_now = (struct raft_timeout_now){
            .term = m->term, .last_log_index = m->last_index, .last_log_term = m->last_term};
        break;
    default:
        return;
    }
    struct raft_event event = {.type = RAFT_RECEIVE, .receive = {.message = &message}};
    if (m->kind == PEER_VOTE) {
        answer_vote(core, &event);
    } else {
        (void)core__step(core, &event);
    }
    sender_resume(core->sender); /* an answer shows that the way has become freer */
}
