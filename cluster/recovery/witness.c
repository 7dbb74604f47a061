/* witness.c: the proof that the end of a term was never agreed.
 *
 * A member that went down while a primary served does not know whether its last entries were
 * agreed. They were not, if a majority of the voters never had them. A disk may have forgotten
 * entries, but a process that has run ever since has not. So each member tells the oldest term
 * that it is a witness of:
 *
 *   - In this run it has led that term, or has caught up with the leader of that term. So it
 *     has again whatever an earlier run had acknowledged in that term.
 *   - In this run it has dropped no entry of that term or of a later one.
 *
 * Once a witness knows an entry of a later term as agreed, all entries of that term that it
 * ever acknowledged are in the agreed log. In an ordinary failover, the members that elect the
 * new primary are such witnesses. Any majority meets those of the lists before and after it, so
 * a change of members does no harm.
 * Thread: the cluster loop.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/recovery/recovery_internal.h"

#define CONNECT_TIMEOUT_MS 3000 /* from the start on, for the other members to connect */

void
log_recovery_call_witnesses(struct log_recovery *recovery)
{
    struct witness *witness = &recovery->witness;
    const struct members *members = core_members(recovery->core);
    for (unsigned i = 0; i < members->count; i++) {
        witness->unheard_ids[i] = members->list[i].voter ? members->list[i].id : 0;
    }
    witness->lacking_count = members_voter_count(members) / 2 + 1;
}

bool
log_recovery_awaits_witnesses(const struct log_recovery *recovery, unsigned tick_count)
{
    uint64_t term = wal_last_served(recovery->wal).term;
    bool is_one_unheard = false;
    for (unsigned i = 0; i < roster_count(recovery->options.roster); i++) {
        is_one_unheard |= !roster_member(recovery->options.roster, i)->self &&
                          !roster_contact(recovery->options.roster, i)->compared;
    }
    return is_one_unheard && recovery->witness.lacking_count > 0 && term != 0 &&
           term < core_term(recovery->core) &&
           tick_count < CONNECT_TIMEOUT_MS / recovery->options.heartbeat_ms;
}

void
recovery__testify(struct log_recovery *recovery, struct peer_message *state)
{
    struct witness *witness = &recovery->witness;
    if (witness->since_term == 0) {
        witness->since_term = recovery->options.role->led_term;
    }
    state->last_index = wal_last_index(recovery->wal);
    if (witness->since_term != 0) {
        state->witness_term = MAX(witness->since_term, wal_dropped_term(recovery->wal) + 1);
    }
}

/* The goal stays where the leader first put it, for under load the leader is always ahead. */
static void
follow_leader(struct log_recovery *recovery, const struct peer_message *state)
{
    struct witness *witness = &recovery->witness;
    uint64_t last_index = wal_last_index(recovery->wal);
    if (witness->goal.term != state->term) {
        witness->goal = (struct wal_end){.term = state->term, .index = state->last_index};
    }
    if (last_index >= witness->goal.index &&
        wal_term_of(recovery->wal, last_index) == witness->goal.term) {
        witness->since_term = witness->goal.term;
    }
}

void
log_recovery_hear_witness(struct log_recovery *recovery, uint64_t from_id,
                          const struct peer_message *state)
{
    struct witness *witness = &recovery->witness;
    uint64_t term = wal_last_served(recovery->wal).term;
    /* A leader of release 0.6.0 does not tell where its log ends. */
    if (witness->since_term == 0 && state->granted && state->last_index != 0 &&
        state->term == core_term(recovery->core)) {
        follow_leader(recovery, state);
    }
    if (from_id == 0 || state->witness_term == 0 || state->witness_term > term ||
        state->last_term <= term) {
        return;
    }
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX && witness->lacking_count > 0; i++) {
        if (witness->unheard_ids[i] == from_id) {
            witness->unheard_ids[i] = 0;
            witness->lacking_count--;
            atomic_store(&recovery->doubt.is_refuted, witness->lacking_count == 0);
        }
    }
}
