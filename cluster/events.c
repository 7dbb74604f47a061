/* events.c: what happens to a member: roles, messages, durable entries, damage, ticks.
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/net.h"
#include "base/release.h"
#include "cluster/cluster_internal.h"

#include <inttypes.h>
#include <stdio.h>

#define RETAIN_TICKS 16U
#define TERM_JUMP_MAX ((uint64_t)1 << 32) /* ages of elections: terms must not run out */
#define SEGMENTS_KEPT 2U                  /* though nobody is known to need them */

/* ---- from the consensus core ---- */

static void
core_send(void *arg, uint64_t to_id, const struct peer_message *message)
{
    struct cluster *cluster = arg;
    if (message->kind == PEER_TIMEOUT_NOW ||
        (message->kind == PEER_VOTE_RESULT && message->granted)) {
        read_index_end_lease(cluster->read_index, true); /* another member may lead soon */
    }
    if (log_recovery_shares_log(cluster->recovery, to_id)) {
        roster_send(cluster->roster, to_id, message);
    }
}

static bool
core_reaches(void *arg, uint64_t id)
{
    const struct cluster *cluster = arg;
    return log_recovery_shares_log(cluster->recovery, id) &&
           roster_can_send(cluster->roster, id);
}

static bool
core_is_crowded(void *arg, uint64_t id)
{
    const struct cluster *cluster = arg;
    return roster_is_crowded(cluster->roster, id);
}

static void
show(struct cluster *cluster)
{
    mutex_lock(&cluster->mu);
    cluster->role.term = core_term(cluster->core);
    roster_publish_cluster_id(cluster->roster);
    cluster->role.leader_id = core_leader_id(cluster->core);
    cluster->role.commit_index = core_commit_index(cluster->core);
    mutex_unlock(&cluster->mu);
}

/* Returns the wall time since which a majority of the voters has been heard. */
static int64_t
majority_heard_us(const struct cluster *cluster, int64_t now_us)
{
    int64_t times[CLUSTER_MEMBERS_MAX];
    unsigned count = 0;
    for (unsigned row = 0; row < roster_count(cluster->roster); row++) {
        const struct member_state *member = roster_member(cluster->roster, row);
        const int64_t heard_us = member->self ? now_us : member->last_heard_us;
        if (!member->member.voter) {
            continue;
        }
        unsigned at = count++; /* the newest time comes first */
        for (; at > 0 && times[at - 1] < heard_us; at--) {
            times[at] = times[at - 1];
        }
        times[at] = heard_us;
    }
    return count > 0 && times[count / 2] != 0 ? times[count / 2] : now_us;
}

static void
note_primary(struct cluster *cluster, const char *name, bool handed_over)
{
    const int64_t now_us = clock_wall_us(cluster->env->clock);
    const bool is_self = cluster->role.led_term != 0;
    struct last_primary primary = {
        .heard_us = now_us,
        .served_us = is_self ? majority_heard_us(cluster, now_us) : now_us,
        .term = is_self ? cluster->role.led_term : core_term(cluster->core),
        .handed_over = handed_over,
        .met_later_term = is_self && core_term(cluster->core) != cluster->role.led_term};
    snprintf(primary.name, sizeof(primary.name), "%s", name);
    mutex_lock(&cluster->mu);
    if (cluster->shown.last_primary.term != primary.term) {
        cluster->shown.former_primary = cluster->shown.last_primary;
    }
    cluster->shown.last_primary = primary;
    mutex_unlock(&cluster->mu);
}

static void
lose_leadership(struct cluster *cluster)
{
    log_info(cluster->env->log, "cluster", "no longer primary term=%" PRIu64,
             cluster->role.led_term);
    atomic_store(&cluster->sole_leader, false);
    note_primary(cluster, cluster->options.node_name, false);
    cluster->role.led_term = 0;
    roster_abandon_change(cluster->roster);
    apply_lost(cluster->apply);
    read_index_fail_rounds(cluster->read_index, STATUS_NOT_LEADER);
}

static void
core_changed(void *arg)
{
    struct cluster *cluster = arg;
    bool leader = core_role(cluster->core) == CORE_LEADER;
    uint64_t term = core_term(cluster->core);
    bool has_leader = core_leader_id(cluster->core) != 0;
    if (has_leader || cluster->role.leader_id != 0) { /* else the last run's term stands */
        wal_note_served_term(cluster->wal, has_leader ? term : 0);
    }
    show(cluster);
    if (cluster->role.led_term != 0 && (!leader || term != cluster->role.led_term)) {
        lose_leadership(cluster);
    }
    if (leader && cluster->role.led_term == 0) {
        log_info(cluster->env->log, "cluster", "won the election term=%" PRIu64, term);
        cluster__submit_term_start(cluster);
    }
    cluster__watch_transfer(cluster);
}

static void
core_committed(void *arg, uint64_t index)
{
    struct cluster *cluster = arg;
    mutex_lock(&cluster->mu);
    cluster->role.commit_index = index;
    mutex_unlock(&cluster->mu);
    atomic_store(&cluster->agreed_index, index);
    atomic_store(&cluster->sole_leader,
                 cluster->role.led_term != 0 && index >= cluster->role.term_start_index &&
                     members_voter_count(core_members(cluster->core)) == 1);
    apply_committed(cluster->apply, index);
    read_index_pump(cluster->read_index);
}

static void
core_left_behind(void *arg, uint64_t id)
{
    struct cluster *cluster = arg;
    roster_note_left_behind(cluster->roster, id);
}

static void
core_members_in_force(void *arg)
{
    struct cluster *cluster = arg;
    read_index_end_lease(cluster->read_index, false);
    if (members_voter_count(core_members(cluster->core)) != 1) {
        atomic_store(&cluster->sole_leader, false);
    }
}

static enum status
core_members_agreed(void *arg, uint64_t index, struct diag *diag)
{
    struct cluster *cluster = arg;
    return roster_members_agreed(cluster->roster, index, diag);
}

static void
core_has_last_copy(void *arg, uint64_t index)
{
    struct cluster *cluster = arg;
    log_recovery_tell_last_copy(cluster->recovery, index);
}

static void
core_failed(void *arg, const struct diag *diag)
{
    struct cluster *cluster = arg;
    cluster__on_damage(cluster, diag);
}

const struct core_ops cluster__core_ops = {.send = core_send,
                                           .reaches = core_reaches,
                                           .is_crowded = core_is_crowded,
                                           .changed = core_changed,
                                           .members = core_members_in_force,
                                           .members_agreed = core_members_agreed,
                                           .committed = core_committed,
                                           .left_behind = core_left_behind,
                                           .has_last_copy = core_has_last_copy,
                                           .failed = core_failed};

/* ---- from the log ---- */

void
cluster__on_dropped(void *arg, struct wal_item *const *items, size_t count)
{
    struct cluster *cluster = arg;
    log_recovery_keep_dropped(cluster->recovery, items, count);
}

void
cluster__on_durable(void *arg)
{
    struct cluster *cluster = arg;
    loop_post(cluster->loop, &cluster->durable_call);
}

void
cluster__durable(void *arg)
{
    struct cluster *cluster = arg;
    if (!wal_damaged(cluster->wal)) {
        core_persisted(cluster->core);
    }
}

void
cluster_mark_damaged(struct env *env, const char *raft_dir, const struct diag *diag)
{
    struct diag quiet = {0};
    if (durable_file_write(env->vfs, raft_dir, "damaged", "RDBDAMG1",
                           slice_from_text(diag->message), &quiet) != STATUS_OK) {
        log_warning(env->log, "cluster", "the damage mark could not be written: %s",
                    quiet.message);
    }
}

/* Any thread. Where bytes or a sync are bad the latch is a file, so that a restart does not
 * forget it; what a restart may cure (a full disk) only stops this run. */
void
cluster__on_damage(void *arg, const struct diag *diag)
{
    struct cluster *cluster = arg;
    const struct apply_ops *ops = cluster->options.apply;
    mutex_lock(&cluster->mu);
    bool first = !cluster->shown.damaged;
    cluster->shown.damaged = true;
    mutex_unlock(&cluster->mu);
    if (!first) {
        return;
    }
    bool lasting = diag->status == STATUS_IO || diag->status == STATUS_CORRUPT;
    if (lasting &&
        (ops->will_repair == NULL || !ops->will_repair(cluster->options.arg, diag))) {
        cluster_mark_damaged(cluster->env, cluster->raft_dir, diag);
    }
    loop_post(cluster->loop, &cluster->damage_call);
    ops->damaged(cluster->options.arg, diag);
}

void
cluster_report_damage(struct cluster *cluster, const struct diag *diag)
{
    cluster__on_damage(cluster, diag);
}

void
cluster__damaged(void *arg)
{
    struct cluster *cluster = arg;
    core_halt(cluster->core);
    if (cluster->role.led_term != 0) {
        lose_leadership(cluster);
    }
    read_index_fail_rounds(cluster->read_index, STATUS_NOT_LEADER);
    show(cluster);
    cluster__end_transfer(cluster, STATUS_IO, "this node cannot go on; its log says why");
}

/* ---- from other members ---- */

struct peer_message
cluster__my_state(struct cluster *cluster, enum peer_kind kind, uint64_t number)
{
    unsigned trouble = watchdog_trouble(cluster->watchdog);
    struct peer_message state = {.kind = kind,
                                 .term = core_term(cluster->core),
                                 .number = number,
                                 .first_index = wal_first_index(cluster->wal),
                                 .log_bytes = wal_bytes(cluster->wal),
                                 .log_index = wal_durable_index(cluster->wal),
                                 .applied_index = apply_index(cluster->apply),
                                 .commit_time_us = atomic_load(&cluster->commit_time_us),
                                 .trouble = troubles_hampering(trouble),
                                 .mild_trouble = trouble & ~troubles_hampering(trouble),
                                 .dropped_commits = log_recovery_has_alarm(cluster->recovery),
                                 .cluster_version = atomic_load(&cluster->cluster_version),
                                 .page_format = atomic_load(&cluster->page_format),
                                 .needs_index = resync_incoming_index(cluster->resync),
                                 .sending = resync_sending_count(cluster->resync),
                                 .wall_us = clock_wall_us(cluster->env->clock)};
    roster_describe_links(cluster->roster, &state);
    log_recovery_describe(cluster->recovery, &state);
    return state;
}

void
cluster__note_state(struct cluster *cluster, uint64_t from_id,
                    const struct peer_message *message)
{
    if (message->cluster_version > release_running()->version) {
        struct diag diag = {0};
        STATUS_IGNORED(release_check_cluster(message->cluster_version, &diag)); /* fills diag */
        cluster__on_damage(cluster, &diag);
    }
    log_recovery_note_told(cluster->recovery, message->commit_index);
    roster_note_state(cluster->roster, from_id, message);
}

/* Another member remembers that this directory had the log up to `index`. */
static void
handle_forgot(struct cluster *cluster, uint64_t index)
{
    struct diag diag = {0};
    uint64_t last = wal_last_index(cluster->wal);
    struct wal_end lost;
    /* A member that knows what its log has lost votes accordingly, and can catch up. */
    bool is_known = wal_is_short(cluster->wal, &lost) && index <= lost.index;
    if (!cluster->begun || index <= last || is_known) {
        return;
    }
    diag_fail(
        &diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
        "this data directory is older than what it has told the other members: it had the "
        "log up to entry %" PRIu64 ", and has it up to %" PRIu64,
        index, last);
    log_error(cluster->env->log, "cluster", "%s", diag.message);
    cluster__on_damage(cluster, &diag);
}

/* Messages that count only from a member whose log is this member's. */
static void
received_from_fellow(struct cluster *cluster, uint64_t from_id,
                     const struct peer_message *message)
{
    if (message->kind == PEER_READ) {
        read_index_handle_question(cluster->read_index, from_id, message->number);
    } else if (message->kind == PEER_APPEND && log_recovery_is_listing(cluster->recovery)) {
        return; /* it would overwrite the commits that are being listed */
    } else if (message->kind == PEER_READ_INDEX) {
        read_index_handle_answer(cluster->read_index, from_id, message);
    } else if (message->term <= MAX(core_term(cluster->core),
                                    roster_newest(cluster->roster)->members.timeline.term) +
                                    TERM_JUMP_MAX) {
        core_receive(cluster->core, from_id, message);
    }
}

/* Returns the Raft id in the last hello of the member with this key, or 0. */
static uint64_t
directory_of(const struct cluster *cluster, uint64_t key)
{
    const struct contact *contact = roster_contact_of_key(cluster->roster, key);
    return contact != NULL ? contact->told_id : 0;
}

/* Returns false if a ping or pong is to be ignored. Before consensus has begun, this member has
 * no log to compare. */
static bool
admit_sender(struct cluster *cluster, uint64_t key, const struct peer_message *message)
{
    return cluster->begun ? log_recovery_compare(cluster->recovery, key, message)
                          : roster_contact_of_key(cluster->roster, key) != NULL;
}

static void
received(void *arg, uint64_t key, const struct peer_message *message)
{
    struct cluster *cluster = arg;
    struct peer_message answer;
    uint64_t from_id = directory_of(cluster, key);
    if (message->to_id != 0 && message->to_id != cluster->identity.id) {
        return; /* for the directory that this node had before */
    }
    if (message->kind == PEER_PING || message->kind == PEER_PONG) {
        roster_check_memory(cluster->roster, key, message);
        if (!admit_sender(cluster, key, message)) {
            return;
        }
        log_recovery_hear_witness(cluster->recovery, from_id, message);
    }
    if (from_id == core_leader_id(cluster->core) &&
        (message->kind == PEER_PING || message->kind == PEER_TIMEOUT_NOW)) {
        note_primary(cluster, roster_contact_of_key(cluster->roster, key)->address.name,
                     message->kind == PEER_TIMEOUT_NOW);
    }
    switch (message->kind) {
    case PEER_PARTED:
        if (cluster->begun) {
            log_recovery_handle_diverged(cluster->recovery, key, message);
        }
        return;
    case PEER_FORGOT:
        handle_forgot(cluster, message->number);
        return;
    case PEER_PROMISE:
        cluster__handle_promise(cluster, key, message);
        return;
    case PEER_FOUNDING:
        cluster__handle_founding(cluster, from_id, message);
        return;
    case PEER_PING:
        cluster__note_state(cluster, from_id, message);
        if (from_id == core_leader_id(cluster->core)) {
            resync_watch_leader(cluster->resync, message, atomic_load(&cluster->agreed_index));
        }
        if (!wal_damaged(cluster->wal)) {
            answer = cluster__my_state(cluster, PEER_PONG, message->number);
            answer.promise_ms = core_promise(cluster->core, from_id, message->term);
            roster_send(cluster->roster, from_id, &answer);
        }
        return;
    case PEER_PONG:
        cluster__note_state(cluster, from_id, message);
        read_index_handle_pong(cluster->read_index, from_id, message);
        return;
    case PEER_REQUEST:
        cluster__handle_request(cluster, from_id, message->number, message->payload);
        return;
    case PEER_REPLY:
        asks_replied(&cluster->asks, from_id, message->number, message->payload);
        return;
    default:
        if (log_recovery_shares_log(cluster->recovery, from_id)) {
            received_from_fellow(cluster, from_id, message);
        }
    }
}

/* On a slow link one message can take longer than an election timeout, and all others wait
 * behind it. Its bytes are the signs of life then. */
static void
receiving(void *arg, uint64_t key)
{
    struct cluster *cluster = arg;
    uint64_t from_id = directory_of(cluster, key);
    roster_note_bytes(cluster->roster, from_id);
    if (cluster->begun && log_recovery_shares_log(cluster->recovery, from_id) &&
        !log_recovery_is_listing(cluster->recovery)) {
        core_receiving(cluster->core, from_id);
    }
}

/* Nobody seems to listen there. A firewall says so, too, when it refuses our way to a member
 * that lives: its own connection to us stands then. */
static void
gone(void *arg, uint64_t key)
{
    struct cluster *cluster = arg;
    uint64_t id = directory_of(cluster, key);
    if (id != 0 && id == core_leader_id(cluster->core) &&
        !roster_contact_of_key(cluster->roster, key)->linked) {
        log_info(cluster->env->log, "cluster", "the primary's process has ended");
        mutex_lock(&cluster->mu);
        cluster->shown.last_primary.has_ended = true;
        mutex_unlock(&cluster->mu);
        core_member_gone(cluster->core, id);
    }
}

static const struct member *
address_of(void *arg, uint64_t key)
{
    struct cluster *cluster = arg;
    const struct contact *contact = roster_contact_of_key(cluster->roster, key);
    return contact != NULL ? &contact->address : NULL;
}

static const char *
introduced(void *arg, const struct peer_hello *hello)
{
    struct cluster *cluster = arg;
    return roster_introduce(cluster->roster, hello);
}

static void
heard(void *arg, uint64_t key, const struct peer_hello *hello)
{
    struct cluster *cluster = arg;
    const struct contact *contact = roster_note_hello(cluster->roster, key, hello);
    if (contact == NULL || hello == NULL) {
        return;
    }
    if (cluster->begun) { /* consensus hears the member once its pong has been compared */
        struct peer_message ping = cluster__my_state(cluster, PEER_PING, 0);
        roster_send(cluster->roster, contact->told_id, &ping);
    } else {
        formation_met(&cluster->formation, contact->address.name, hello->raft_id);
    }
}

static void
copied(void *arg, uint64_t key, const char *address)
{
    struct cluster *cluster = arg;
    roster_note_copy(cluster->roster, key, address);
}

static void
fetcher(void *arg, struct stream *stream)
{
    struct cluster *cluster = arg;
    if (cluster->begun) {
        resync_accept(cluster->resync, stream);
    } else {
        stream_close(stream);
    }
}

const struct transport_ops cluster__transport_ops = {.received = received,
                                                     .receiving = receiving,
                                                     .member = address_of,
                                                     .introduced = introduced,
                                                     .gone = gone,
                                                     .heard = heard,
                                                     .copied = copied,
                                                     .fetcher = fetcher};

/* ---- from the roster ---- */

static bool
has_last_copy(void *arg, uint64_t id)
{
    const struct cluster *cluster = arg;
    return log_recovery_has_last_copy(cluster->recovery, id);
}

static bool
enter_timeline(void *arg, const struct membership *membership)
{
    struct cluster *cluster = arg;
    return log_recovery_enter_timeline(cluster->recovery, membership);
}

static void
forked(void *arg)
{
    struct cluster *cluster = arg;
    log_recovery_forget_told(cluster->recovery);
    if (cluster->resync != NULL) { /* it is made when the cluster starts */
        resync_forget_leader(cluster->resync);
    }
}

static void
left(void *arg)
{
    cluster__end_transfer(arg, STATUS_CANCELLED, "this node has left the cluster");
}

static void
observe(void *arg, struct cluster_state *state_out)
{
    cluster_state(arg, state_out);
}

const struct roster_ops cluster__roster_ops = {.has_last_copy = has_last_copy,
                                               .enter_timeline = enter_timeline,
                                               .forked = forked,
                                               .left = left,
                                               .observe = observe,
                                               .post_change = cluster__post_change};

/* ---- the tick ---- */

static void
note_own_state(struct cluster *cluster)
{
    uint64_t id = cluster->identity.id;
    mutex_lock(&cluster->mu);
    if (roster_member_of_id(cluster->roster, id) != NULL) {
        roster_note_applied(cluster->roster, id, apply_index(cluster->apply));
        roster_note_trouble(cluster->roster, id, watchdog_trouble(cluster->watchdog));
    }
    mutex_unlock(&cluster->mu);
}

/* What a replay needs stays, what members need that catch up, and `keep_bytes` of log for those
 * that are away. */
static void
retain(struct cluster *cluster)
{
    const struct checkpoint_ops *checkpoint = cluster->options.checkpoint;
    const struct cluster_options *options = &cluster->options;
    if (checkpoint == NULL || checkpoint->durable_index == NULL) {
        return;
    }
    uint64_t durable = checkpoint->durable_index(options->checkpoint_arg);
    uint64_t bytes = MAX(SEGMENTS_KEPT * options->segment_bytes, options->keep_bytes);
    wal_retain(cluster->wal, MIN(durable, resync_needed_index(cluster->resync) - 1),
               bytes - options->segment_bytes);
    core_compacted(cluster->core, durable);
}

void
cluster__tick(void *arg)
{
    struct cluster *cluster = arg;
    loop_timer_start(cluster->tick, cluster->options.heartbeat_ms * NS_PER_MS);
    cluster->tick_count++;
    asks_expire(&cluster->asks, loop_now_ns(cluster->loop));
    read_index_tick(cluster->read_index, cluster->tick_count);
    if (roster_has_left(cluster->roster)) {
        watchdog_disarm(cluster->watchdog);
        return;
    }
    watchdog_probe_loop(cluster->watchdog);
    resync_tick(cluster->resync, cluster->tick_count, cluster->begun);
    if (!cluster->begun) {
        cluster__form(cluster);
        return;
    }
    roster_review_links(cluster->roster);
    read_index_ping_all(cluster->read_index);
    roster_admit(cluster->roster);
    note_own_state(cluster);
    watchdog_probe_disks(cluster->watchdog);
    cluster__watch_transfer(cluster);
    watchdog_check_leader(cluster->watchdog);
    if (apply_index(cluster->apply) < core_commit_index(cluster->core)) {
        apply_kick(cluster->apply); /* it may wait for room on the disk */
    }
    if (cluster->tick_count % RETAIN_TICKS == 0) {
        wal_note_agreed(cluster->wal, core_commit_index(cluster->core));
        retain(cluster);
        log_recovery_review_dropped(cluster->recovery);
    }
}
