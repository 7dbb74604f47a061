/* core.c: raft_step() with what it expects, and its updates carried out.
 *
 *   event -> [preconditions, election shim] -> raft_step() -> core__act():
 *      1. term, vote  durable before anything else (synchronous: it happens at elections only)
 *      2. entries     truncate and append to the log; its writer starts at once
 *      3. messages    filled from the log
 *      4. role        callback, 5. commit index callback, 6. timer
 *
 * The shim (see README.md) makes a failover take about one election timeout instead of the
 * slowest timer of a majority: timers are staggered by rank, and a voter forgets a leader that
 * has been silent for nearly as long.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/log.h"
#include "base/rng.h"
#include "cluster/consensus/core_internal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#if RAFT_VERSION_NUMBER != 2201
#error "exactly libraft 0.22.1 is needed"
#endif

#define INFLIGHT_ENTRIES_MIN 4
#define INFLIGHT_ENTRIES_MAX 512
#define INFLIGHT_BYTES ((size_t)8 << 20)
#define TELL_COMMIT_MS 1
#define ORPHAN_MS 10
#define LATE_MS 20                        /* a timer: this thread was held up */
#define ORPHAN_DOUBLINGS_MAX 12U          /* of ORPHAN_MS, from one try to the next */
#define LATE_DOUBLINGS_MAX 4U             /* of the election timeout */
#define TERM_STEP_MAX ((uint64_t)1 << 20) /* from one election to the next */

static_assert((int)CORE_COMMAND == (int)RAFT_COMMAND &&
                  (int)CORE_BARRIER == (int)RAFT_BARRIER &&
                  (int)CORE_CHANGE == (int)RAFT_CHANGE,
              "stored entry types are those of libraft");

/* ---- configuration entries ---- */

/* A libraft leader rebuilds what it knows of its followers' logs only when the number of
 * servers changes. A new data directory in an old seat would inherit the position of the old
 * one, and never get the entries before it. So a vacant seat counts twice: a spare server with
 * this bit in its id stands behind the members for each. */
#define FILLER_ID (MEMBER_VACANT | MEMBER_VACANT >> 1)

static void
add_fillers(struct raft_configuration *conf, const struct members *members)
{
    for (unsigned i = 0; i < members->count; i++) {
        char address[24];
        snprintf(address, sizeof(address), "filler %u", i);
        if (member_is_vacant(&members->list[i])) {
            ASSERT(raft_configuration_add(conf, FILLER_ID | i, address, RAFT_SPARE) == 0);
        }
    }
}

void
core_encode_members(const struct members *members, struct buf *bytes_out)
{
    struct raft_configuration conf;
    struct raft_buffer bytes;
    raft_configuration_init(&conf);
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *member = &members->list[i];
        char address[MEMBER_ADDRESS_MAX];
        member_address_format(members, i, address);
        ASSERT(raft_configuration_add(&conf, member->id, address,
                                      member->voter              ? RAFT_VOTER
                                      : member_is_vacant(member) ? RAFT_SPARE
                                                                 : RAFT_STANDBY) == 0);
    }
    add_fillers(&conf, members);
    ASSERT(raft_configuration_encode(&conf, &bytes) == 0);
    buf_clear(bytes_out);
    buf_append(bytes_out, bytes.base, bytes.len);
    raft_free(bytes.base);
    raft_configuration_close(&conf);
}

enum status
core__members_of(const struct raft_configuration *conf, struct members *out, struct diag *diag)
{
    *out = (struct members){0};
    unsigned count = conf->n;
    while (count > 0 && conf->servers[count - 1].id >= FILLER_ID) {
        count--;
    }
    if (count == 0 || count > CLUSTER_MEMBERS_MAX) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "a configuration names %u members", count);
    }
    for (unsigned i = 0; i < count; i++) {
        struct member *member = &out->list[out->count++];
        member->id = conf->servers[i].id;
        member->voter = conf->servers[i].role == RAFT_VOTER;
        TRY(member_address_parse(conf->servers[i].address, out, i, diag));
    }
    return STATUS_OK;
}

enum status
core_decode_members(struct slice bytes, struct members *members_out, struct diag *diag)
{
    struct raft_configuration conf;
    struct raft_buffer buffer = {.base = (void *)(uintptr_t)bytes.data, .len = bytes.size};
    *members_out = (struct members){0};
    if (raft_configuration_decode(&buffer, &conf) != 0) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "a configuration cannot be read");
    }
    enum status status = core__members_of(&conf, members_out, diag);
    raft_configuration_close(&conf);
    return status;
}

/* ---- time ---- */

int64_t
core__now_ms(struct core *core)
{
    int64_t now = clock_monotonic_ns(core->options.env->clock) / NS_PER_MS;
    core->last_ms = MAX(core->last_ms, now); /* raft_step() must not see time go back */
    return core->last_ms;
}

/* Every step ends here. A timer that is due already is left alone: a new start would put it
 * behind the next messages, and a slow leader that always has some would send no heartbeat. */
static void
arm_timer(struct core *core)
{
    if (core->halted) {
        loop_timer_stop(core->timer);
        return;
    }
    /* A member without a vote leaves a time in the past: one more turn, never a spin. */
    int64_t now_ms = core__now_ms(core);
    int64_t most_ms = core->options.election_timeout_ms * 4;
    int64_t delay_ms = MIN(MAX((int64_t)raft_timeout(&core->raft) - now_ms, 1), most_ms);
    if (core->timer_state != TIMER_IDLE && delay_ms == 1 && core->due_ms <= now_ms + 1) {
        return;
    }
    core->timer_state = TIMER_SET;
    core->due_ms = now_ms + delay_ms;
    loop_timer_start(core->timer, delay_ms * NS_PER_MS);
}

/* ---- the election shim ---- */

static int64_t
stagger_ms(int64_t timeout_ms)
{
    return MAX(timeout_ms / 6, 10);
}

/* A timer of its own for each rank, with a little chance so that no two can stay in step. While
 * the leader is known to be gone, the election timeout is not waited for. Where votes come too
 * late for the candidate, each try waits twice as long as the last one: with a disk that takes
 * longer than the timeout to keep a vote, no other would ever succeed. */
void
core__stagger_timer(struct core *core)
{
    unsigned rank = members_voter_rank(&core->members, core->options.id);
    int64_t base_ms = core->options.election_timeout_ms
                      << MIN(core->late_votes, LATE_DOUBLINGS_MAX);
    if (core->orphan_tries > 0) {
        base_ms = MIN(base_ms, ORPHAN_MS << MIN(core->orphan_tries, ORPHAN_DOUBLINGS_MAX));
    }
    int64_t step_ms = MAX(stagger_ms(base_ms), ORPHAN_MS * 2);
    int64_t chance_ms = (int64_t)rng_below(&core->rng, (uint64_t)(step_ms / 2));
    base_ms = MAX(base_ms, core->promise_end_ms - (int64_t)core->raft.election_timer_start);
    unsigned timeout = (unsigned)(base_ms + (int64_t)rank * step_ms + chance_ms);
    if (core->raft.state == RAFT_FOLLOWER) {
        core->raft.follower_state.randomized_election_timeout = timeout;
    } else if (core->raft.state == RAFT_CANDIDATE) {
        core->raft.candidate_state.randomized_election_timeout = timeout;
    }
}

/* The clock is cut to whole milliseconds, which the last one makes up for. */
void
core__begin_promise(struct core *core)
{
    if (core->options.promise_ms > 0) {
        core->promise_end_ms = core__now_ms(core) + core->options.promise_ms + 1;
    }
}

bool
core__has_promised(struct core *core)
{
    return core->promise_end_ms != 0 && core__now_ms(core) < core->promise_end_ms;
}

/* A leader that has stepped down still pings in its term, but sends no more heartbeats. */
uint32_t
core_promise(struct core *core, uint64_t leader_id, uint64_t term)
{
    if (core->halted || !core->started || core->raft.state != RAFT_FOLLOWER || leader_id == 0 ||
        core->raft.follower_state.current_leader.id != leader_id ||
        term != raft_current_term(&core->raft) ||
        core__now_ms(core) - (int64_t)core->raft.election_timer_start >
            core->options.election_timeout_ms / 2) {
        return 0;
    }
    core__begin_promise(core);
    return (uint32_t)core->options.promise_ms;
}

static void
forget_leader(struct raft *raft)
{
    raft->follower_state.current_leader.id = 0;
    raft_free(raft->follower_state.current_leader.address);
    raft->follower_state.current_leader.address = NULL;
}

void
core__forget_silent_leader(struct core *core)
{
    struct raft *raft = &core->raft;
    int64_t silent_ms = core__now_ms(core) - (int64_t)raft->election_timer_start;
    if (raft->state == RAFT_FOLLOWER && raft->follower_state.current_leader.id != 0 &&
        silent_ms >=
            core->options.election_timeout_ms - stagger_ms(core->options.election_timeout_ms)) {
        forget_leader(raft);
    }
}

/* ---- telling what is agreed ---- */

/* The next entry carries the commit index. If none has followed soon, this does, so that
 * readers of the others need not wait for a heartbeat; each is told as far as it surely has the
 * log. */
static void
tell_commit(void *arg)
{
    struct core *core = arg;
    struct wal *wal = core->options.wal;
    bool idle = core->raft.state == RAFT_LEADER && core->commit_index == wal_last_index(wal);
    for (unsigned i = 0; idle && !core->halted && i < core->members.count; i++) {
        uint64_t id = core->members.list[i].id;
        raft_index has = 0;
        if (id == core->options.id || raft_match_index(&core->raft, id, &has) != 0 ||
            has < wal_first_index(wal)) {
            continue;
        }
        uint64_t index = MIN((uint64_t)has, core->commit_index);
        struct peer_message message = {.kind = PEER_APPEND,
                                       .term = core->term,
                                       .prev_index = index,
                                       .prev_term = wal_term_of(wal, index),
                                       .commit_index = index};
        core->options.ops->send(core->options.arg, id, &message);
    }
}

/* ---- acting on an update ---- */

void
core__fail(struct core *core, const struct diag *diag)
{
    if (!core->halted) {
        core_halt(core);
        core->options.ops->failed(core->options.arg, diag);
    }
}

static void
send_to(void *arg, uint64_t to_id, const struct peer_message *message)
{
    struct core *core = arg;
    core->options.ops->send(core->options.arg, to_id, message);
}

static bool
reaches(void *arg, uint64_t to_id)
{
    const struct core *core = arg;
    return core->options.ops->reaches(core->options.arg, to_id);
}

static bool
is_crowded(void *arg, uint64_t to_id)
{
    const struct core *core = arg;
    return core->options.ops->is_crowded(core->options.arg, to_id);
}

static enum status
save_term(struct core *core, struct diag *diag)
{
    struct hard_state state = {.term = raft_current_term(&core->raft),
                               .vote = raft_voted_for(&core->raft)};
    return hard_state_write(core->options.env->vfs, core->options.state_dir, &state, diag);
}

/* libraft bounds what a follower has not acknowledged by entries; we mean bytes. The size
 * of the newest entries is only a guess for a member that is far behind: see sender.h. */
static void
bound_inflight(struct core *core, size_t entry_bytes)
{
    core->usual_bytes = (core->usual_bytes * 7 + entry_bytes) / 8;
    size_t fit = INFLIGHT_BYTES / (core->usual_bytes + 1);
    fit = MIN(MAX(fit, (size_t)INFLIGHT_ENTRIES_MIN), (size_t)INFLIGHT_ENTRIES_MAX);
    raft_set_max_inflight_entries(&core->raft, (unsigned)fit);
}

static void
log_entries(struct core *core, const struct raft_update *update)
{
    struct wal *wal = core->options.wal;
    uint64_t last = wal_last_index(wal);
    ASSERT(update->entries.index >= 1);
    ASSERT(update->entries.index <= last + 1);
    if (update->entries.index <= last) {
        wal_truncate(wal, update->entries.index);
    }
    for (unsigned i = 0; i < update->entries.n; i++) {
        const struct raft_entry *entry = &update->entries.batch[i];
        struct wal_item *item = NULL;
        if (core->submitted != NULL) {
            ASSERT(update->entries.n == core->submitted_count);
            item = core->submitted[i];
            core->submitted[i] = NULL;
        } else {
            item = wal_item_copy((uint8_t)entry->type, entry->term,
                                 slice_make(entry->buf.base, entry->buf.len));
        }
        bound_inflight(core, item->bytes.size);
        wal_append(wal, item);
    }
}

static void
sender_failed(void *arg, const struct diag *diag)
{
    core__fail(arg, diag);
}

/* No other member is to be heard or told of anything. */
static bool
is_alone(const struct core *core)
{
    return core->members.count == 1;
}

/* A member alone has nothing to do until its entries are durable. So the calling thread writes
 * and syncs them: waking the writer, and being woken by it, would take about as long as a
 * sync. */
static void
write_alone(struct core *core)
{
    if (wal_write_here(core->options.wal)) {
        core_persisted(core);
    }
}

/* Somebody leads. The timer of a follower was set for a try to elect, which may be a hundredth
 * of the election timeout, and libraft keeps its length for as long as the member follows: two
 * followers in such a haste would replace a leader whose heartbeat comes a moment late. */
static void
calm_down(struct core *core)
{
    core->orphan_tries = core->late_votes = 0;
    core__stagger_timer(core);
    arm_timer(core);
}

static void
tell_changes(struct core *core)
{
    static const enum core_role roles[] = {[RAFT_FOLLOWER] = CORE_FOLLOWER,
                                           [RAFT_CANDIDATE] = CORE_CANDIDATE,
                                           [RAFT_LEADER] = CORE_LEADER};
    raft_id leader_id = 0;
    const char *address = NULL;
    raft_leader(&core->raft, &leader_id, &address);
    enum core_role role = roles[raft_state(&core->raft)];
    uint64_t term = raft_current_term(&core->raft);
    bool is_news = role != core->role || term != core->term || leader_id != core->leader_id;
    if (role != CORE_LEADER || term != core->term) {
        sender_forget(core->sender);
    }
    if (is_news && leader_id != 0) {
        calm_down(core);
    }
    if (is_news) {
        core->role = role;
        core->term = term;
        core->leader_id = leader_id;
        core->options.ops->changed(core->options.arg);
    }
}

uint64_t
core__term_step(struct core *core)
{
    return rng_below(&core->rng, TERM_STEP_MAX);
}

/* A candidate asks for votes in a term that nobody else asks for: libraft takes the next one,
 * and the step that is added here is drawn. One vote a term keeps two leaders from sharing it
 * only as long as no voter has forgotten its vote; a data directory that was put back from an
 * older copy has. Two logs that part would then have entries of one term in the same places,
 * and nobody could tell them apart. */
static void
draw_term(struct core *core, const struct raft_update *update)
{
    struct raft *raft = &core->raft;
    if ((update->flags & (RAFT_UPDATE_CURRENT_TERM)) == 0 || raft->state != RAFT_CANDIDATE ||
        raft->candidate_state.in_pre_vote) {
        return;
    }
    raft->current_term += core__term_step(core);
    for (unsigned i = 0;
         (update->flags & (RAFT_UPDATE_MESSAGES)) != 0 && i < update->messages.n; i++) {
        struct raft_message *message = &update->messages.batch[i];
        if (message->type == RAFT_REQUEST_VOTE && !message->request_vote.pre_vote) {
            message->request_vote.term = raft->current_term;
        }
    }
}

void
core__act(struct core *core, const struct raft_update *update)
{
    const unsigned durable = RAFT_UPDATE_CURRENT_TERM | RAFT_UPDATE_VOTED_FOR;
    struct diag diag = {0};
    draw_term(core, update);
    if ((update->flags & durable) != 0 && save_term(core, &diag) != STATUS_OK) {
        core__fail(core, &diag);
        return;
    }
    if ((update->flags & (RAFT_UPDATE_ENTRIES)) != 0) {
        log_entries(core, update);
        wal_flush(core->options.wal);
    }
    if ((update->flags & (RAFT_UPDATE_STATE)) != 0) {
        core__stagger_timer(core);
    }
    if ((update->flags & (RAFT_UPDATE_MESSAGES)) != 0) {
        for (unsigned i = 0; i < update->messages.n && !core->halted; i++) {
            core__send(core, &update->messages.batch[i]);
        }
    }
    if (core->halted) {
        return;
    }
    uint64_t commit_index = raft_commit_index(&core->raft);
    arm_timer(core);
    if (commit_index != core->commit_index) {
        ASSERT(commit_index > core->commit_index);
        core->commit_index = commit_index;
        if (!is_alone(core)) {
            loop_timer_start(core->tell_timer, TELL_COMMIT_MS * NS_PER_MS);
        }
        core__confirm_change(core, commit_index);
        core->options.ops->committed(core->options.arg, commit_index);
    }
    tell_changes(core); /* last: it may submit, which is another step */
}

int
core__step(struct core *core, struct raft_event *event)
{
    struct raft_update update = {0};
    ASSERT(core->started || event->type == RAFT_START);
    event->time = (raft_time)core__now_ms(core);
    int rc = raft_step(&core->raft, event, &update);
    ASSERT(rc != RAFT_NOMEM);
    if (rc == RAFT_SHUTDOWN || rc == RAFT_CORRUPT) {
        struct diag diag = {0};
        (void)diag_fail(&diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                        "the log of this member contradicts what the cluster has agreed");
        core__fail(core, &diag);
    }
    if (rc == 0) {
        /* Only libraft's own barrier comes along this way; its memory is ours now. */
        void *barrier =
            (update.flags & (RAFT_UPDATE_ENTRIES)) != 0 ? update.entries.batch[0].batch : NULL;
        core__act(core, &update);
        raft_free(barrier);
    }
    return rc;
}

/* A turn of the loop runs timers before it reads. After this thread was held up, signs of life
 * may wait to be read: whoever judged before that would take sound members for silent. Once, so
 * that a thread that is always late judges, too. */
static bool
reads_first(struct core *core)
{
    if (core->timer_state == TIMER_SET && core__now_ms(core) >= core->due_ms + LATE_MS) {
        core->timer_state = TIMER_DEFERRED;
        loop_timer_start(core->timer, NS_PER_MS);
        return true;
    }
    core->timer_state = TIMER_IDLE;
    return false;
}

/* A follower's election timer has run out. libraft would let a learner believe in its leader
 * for ever, and a sole voter lead in a term that it has only heard of (rule 5). */
static void
prepare_election(struct core *core)
{
    struct raft *raft = &core->raft;
    forget_leader(raft);
    if (core__abstains(core)) {
        raft->election_timer_start = (raft_time)core__now_ms(core);
    } else if (core__is_sole_voter(core)) {
        raft_time start = raft->election_timer_start;
        core__follow_in(core, core->term + 1 + core__term_step(core));
        raft->election_timer_start = start;
    }
}

/* A leader's timer has run. libraft has looked who answered since `since_ms`. It takes the
 * other members for unreachable, and holds their new entries back until the next heartbeat. If
 * a majority has answered, libraft begins the next period now, so that a member that is one
 * heartbeat late would count as unreachable. The period begins half an election timeout earlier
 * instead, less the `late_ms` in which the leader has itself stood still and asked nobody. A
 * leader without a majority still steps down one timeout after the last answer. */
static void
review_contact(struct core *core, int64_t since_ms, int64_t late_ms)
{
    struct raft *raft = &core->raft;
    if (raft->state == RAFT_LEADER) {
        int64_t earlier_ms = core__now_ms(core) - core->options.election_timeout_ms / 2;
        earlier_ms = MIN(earlier_ms + late_ms, (int64_t)raft->election_timer_start);
        raft->election_timer_start = (raft_time)MAX(earlier_ms, since_ms);
        return;
    }
    log_warning(core->options.env->log, "cluster",
                "this member has stepped down: no majority of the voters answered for %" PRId64
                " ms",
                core__now_ms(core) - since_ms);
}

static void
on_timer(void *arg)
{
    struct core *core = arg;
    if (core->halted || reads_first(core)) {
        return;
    }
    if (core->raft.state == RAFT_FOLLOWER && core__has_promised(core)) {
        core__stagger_timer(core);
        arm_timer(core);
        return;
    }
    struct raft_event event = {.type = RAFT_TIMEOUT};
    /* A majority was willing, in the pre-vote; an earlier call by the timer does not count. */
    bool is_late = core->raft.state == RAFT_CANDIDATE &&
                   !core->raft.candidate_state.in_pre_vote &&
                   core__now_ms(core) >= (int64_t)raft_timeout(&core->raft);
    if (core->raft.state == RAFT_FOLLOWER &&
        core__now_ms(core) >= (int64_t)raft_timeout(&core->raft)) {
        prepare_election(core);
    }
    bool leads = core->raft.state == RAFT_LEADER;
    int64_t since_ms = (int64_t)core->raft.election_timer_start;
    int64_t late_ms = MAX(core__now_ms(core) - core->due_ms, 0);
    if (!core->halted) {
        (void)core__step(core, &event);
    }
    if (!core->halted && leads) {
        review_contact(core, since_ms, late_ms);
    }
    if (!core->halted && core->raft.state == RAFT_CANDIDATE) {
        core->late_votes += is_late ? 1 : 0;
        core->orphan_tries += core->orphan_tries > 0 ? 1 : 0;
        core__stagger_timer(core);
    }
    if (!core->halted) {
        arm_timer(core);
    }
}

/* ---- configuration ---- */

/* The configuration as of now, committed or not: Raft uses it from the moment it is logged. */
void
core__reread_members(struct core *core)
{
    struct diag diag = {0};
    struct members members = {0};
    if (core->raft.configuration.n > 0 &&
        core__members_of(&core->raft.configuration, &members, &diag) != STATUS_OK) {
        core__fail(core, &diag);
        return;
    }
    core->members = members;
    core->options.ops->members(core->options.arg);
}

void
core__confirm_change(struct core *core, uint64_t agreed_index)
{
    uint64_t index = core->raft.configuration_uncommitted_index;
    if (index == 0 || index > agreed_index) {
        return;
    }
    struct raft_event event = {.type = RAFT_CONFIGURATION};
    event.configuration.index = index;
    struct buf bytes = BUF_EMPTY;
    struct diag diag = {0};
    core__reread_members(core);
    if (core->halted ||
        core->options.ops->members_agreed(core->options.arg, index, &diag) != STATUS_OK) {
        core__fail(core, &diag);
        return;
    }
    core_encode_members(&core->members, &bytes);
    struct raft_buffer buffer = {.base = bytes.data, .len = bytes.size};
    /* raft_step() takes the decoded configuration. */
    ASSERT(raft_configuration_decode(&buffer, &event.configuration.conf) == 0);
    buf_deinit(&bytes);
    (void)core__step(core, &event);
}

/* ---- events of our own ---- */

enum status
core_submit(struct core *core, struct wal_item **items, unsigned count,
            uint64_t *first_index_out)
{
    struct raft_entry entries[MESSAGE_ENTRIES_MAX];
    ASSERT(count > 0);
    ASSERT(count <= MESSAGE_ENTRIES_MAX);
    *first_index_out = 0;
    int rc = RAFT_NOTLEADER;
    if (!core->halted && core->raft.state == RAFT_LEADER) {
        *first_index_out = wal_last_index(core->options.wal) + 1;
        for (unsigned i = 0; i < count; i++) {
            ASSERT(items[i]->term == raft_current_term(&core->raft));
            entries[i] = (struct raft_entry){
                .term = items[i]->term,
                .type = (enum raft_entry_type)items[i]->type,
                .buf = {.base = (void *)(uintptr_t)items[i]->bytes.data,
                        .len = items[i]->bytes.size},
                .batch = items[i]}; /* never freed by libraft: see log_entries() */
        }
        core->submitted = items;
        core->submitted_count = count;
        struct raft_event event = {.type = RAFT_SUBMIT,
                                   .submit = {.entries = entries, .n = count}};
        struct raft_update update = {0};
        event.time = (raft_time)core__now_ms(core);
        rc = raft_step(&core->raft, &event, &update);
        if (rc == 0) {
            ASSERT(update.entries.index == *first_index_out);
            log_entries(core, &update);
            core->submitted = NULL;
            if (!is_alone(core)) {
                wal_flush(core->options.wal); /* it writes while we send */
            }
            update.flags &= ~(unsigned)(RAFT_UPDATE_ENTRIES);
            core__act(core, &update);
        }
        core->submitted = NULL;
    }
    for (unsigned i = 0; i < count; i++) {
        if (items[i] != NULL) {
            wal_item_unref(items[i]);
        }
    }
    if (rc == 0 && is_alone(core)) {
        write_alone(core);
    }
    return rc == 0 ? STATUS_OK : STATUS_NOT_LEADER;
}

void
core_member_gone(struct core *core, uint64_t id)
{
    struct raft *raft = &core->raft;
    if (core->halted || !core->started || id == 0 || raft->state != RAFT_FOLLOWER ||
        raft->follower_state.current_leader.id != id) {
        return;
    }
    forget_leader(raft);
    raft->election_timer_start = (raft_time)core__now_ms(core);
    core->orphan_tries = 1;
    core__stagger_timer(core);
    arm_timer(core);
    tell_changes(core);
}

void
core_was_held_up(struct core *core)
{
    struct raft *raft = &core->raft;
    int64_t start_ms = core__now_ms(core) - core->options.election_timeout_ms / 2;
    if (core->halted || !core->started || raft->state != RAFT_FOLLOWER ||
        raft->follower_state.current_leader.id == 0 ||
        raft->election_timer_start == core->excused_start ||
        (int64_t)raft->election_timer_start >= start_ms) {
        return;
    }
    raft->election_timer_start = core->excused_start = (raft_time)start_ms;
    arm_timer(core);
}

void
core_persisted(struct core *core)
{
    uint64_t index = wal_durable_index(core->options.wal);
    /* A candidate has no write under way; what truncation left behind is counted already. */
    if (core->halted || index <= core->raft.last_stored || core->raft.state == RAFT_CANDIDATE) {
        return;
    }
    struct raft_event event = {.type = RAFT_PERSISTED_ENTRIES,
                               .persisted_entries = {.index = index}};
    (void)core__step(core, &event);
}

enum status
core_change(struct core *core, const struct members *members)
{
    struct buf bytes = BUF_EMPTY;
    if (core->halted || core->raft.state != RAFT_LEADER) {
        return STATUS_NOT_LEADER;
    }
    if (core->raft.configuration_uncommitted_index != 0 || raft_transferee(&core->raft) != 0) {
        return STATUS_CONFLICT;
    }
    core->demoted_id = 0;
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *before = members_find(&core->members, members->list[i].id);
        if (before != NULL && before->voter && !members->list[i].voter) {
            core->demoted_id = before->id;
        }
    }
    core_encode_members(members, &bytes);
    struct wal_item *item = wal_item_take(CORE_CHANGE, raft_current_term(&core->raft), &bytes);
    uint64_t index = 0;
    enum status status = core_submit(core, &item, 1, &index);
    if (status == STATUS_OK) {
        core__reread_members(core);
    }
    return status;
}

enum status
core_transfer(struct core *core, uint64_t id, struct diag *diag)
{
    const struct member *member = id == 0 ? NULL : members_find(&core->members, id);
    if (core->halted || core->raft.state != RAFT_LEADER) {
        return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "this node is not the primary");
    }
    if (id == core->options.id || (id != 0 && (member == NULL || !member->voter)) ||
        members_voter_count(&core->members) < 2) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "there is no such other voting member to take over");
    }
    if (raft_transferee(&core->raft) != 0) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                         "a switchover is under way already");
    }
    struct raft_event event = {.type = RAFT_TRANSFER, .transfer = {.server_id = id}};
    int rc = core__step(core, &event);
    return rc == 0
               ? STATUS_OK
               : diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "cannot hand leadership over: %s", raft_strerror(rc));
}

/* libraft must not believe in entries that are gone: it would send them for ever. So it is told
 * also where the checkpoint has not moved since; it minds that in its debug builds only. */
void
core_compacted(struct core *core, uint64_t index)
{
    uint64_t first_index = wal_first_index(core->options.wal);
    if (core->halted || !core->started || core->raft.trail.offset + 1 >= first_index ||
        index < core->raft.trail.snapshot.index || index + 1 < first_index) {
        return;
    }
    struct raft_event event = {.type = RAFT_SNAPSHOT};
    struct buf bytes = BUF_EMPTY;
    core_encode_members(&core->members, &bytes);
    struct raft_buffer buffer = {.base = bytes.data, .len = bytes.size};
    event.snapshot.metadata.index = index;
    event.snapshot.metadata.term = wal_term_of(core->options.wal, index);
    event.snapshot.metadata.configuration_index = core->raft.configuration_committed_index;
    ASSERT(raft_configuration_decode(&buffer, &event.snapshot.metadata.configuration) == 0);
    event.snapshot.trailing = (unsigned)(index - (first_index - 1));
    buf_deinit(&bytes);
    (void)core__step(core, &event);
}

void
core_halt(struct core *core)
{
    core->halted = true;
    core->role = CORE_FOLLOWER;
    core->leader_id = 0;
    loop_timer_stop(core->timer);
    loop_timer_stop(core->tell_timer);
    sender_forget(core->sender);
}

/* ---- lifecycle ---- */

enum status
core_new(const struct core_options *options, struct core **core_out, struct diag *diag)
{
    *core_out = NULL;
    struct core *core = calloc(1, sizeof(*core));
    ASSERT(core != NULL);
    core->options = *options;
    rng_seed(&core->rng, options->env->seed ^ options->id ^ 0x636f7265ULL);
    int rc = raft_init(&core->raft, NULL, NULL, options->id, "-");
    if (rc != 0) {
        free(core);
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                         "cannot start consensus: %s", raft_strerror(rc));
    }
    if (getenv("LIBRAFT_TRACE") == NULL) {
        /* Its default tracer formats every step's text, into a buffer that all cores of a
         * process share, and then throws it away. */
        core->raft.tracer = NULL;
    }
    raft_seed(&core->raft, (unsigned)rng_next(&core->rng));
    raft_set_election_timeout(&core->raft, (unsigned)options->election_timeout_ms);
    raft_set_heartbeat_timeout(&core->raft, (unsigned)options->heartbeat_ms);
    /* A member that gets a checkpoint (not from libraft) is looked at so often. */
    raft_set_install_snapshot_timeout(&core->raft, (unsigned)options->election_timeout_ms);
    raft_set_pre_vote(&core->raft, true);
    raft_set_max_inflight_entries(&core->raft, INFLIGHT_ENTRIES_MAX);
    core->timer = loop_timer_new(options->loop, on_timer, core);
    core->tell_timer = loop_timer_new(options->loop, tell_commit, core);
    core->sender = sender_new(&(struct sender_options){.env = options->env,
                                                       .loop = options->loop,
                                                       .wal = options->wal,
                                                       .send = send_to,
                                                       .reaches = reaches,
                                                       .is_crowded = is_crowded,
                                                       .failed = sender_failed,
                                                       .arg = core});
    *core_out = core;
    return STATUS_OK;
}

void
core_delete(struct core *core)
{
    if (core != NULL) {
        loop_timer_delete(core->timer);
        loop_timer_delete(core->tell_timer);
        sender_delete(core->sender);
        raft_close(&core->raft, NULL);
        free(core);
    }
}

/* ---- observers ---- */

enum core_role
core_role(const struct core *core)
{
    return core->role;
}

uint64_t
core_term(const struct core *core)
{
    return core->term;
}

uint64_t
core_leader_id(const struct core *core)
{
    return core->leader_id;
}

uint64_t
core_commit_index(const struct core *core)
{
    return core->commit_index;
}

uint64_t
core_transferee(const struct core *core)
{
    return core->halted ? 0 : raft_transferee(&core->raft);
}

const struct members *
core_members(const struct core *core)
{
    return &core->members;
}

uint64_t
core_members_index(const struct core *core)
{
    const struct raft *raft = &core->raft;
    return raft->configuration_uncommitted_index != 0 ? raft->configuration_uncommitted_index
                                                      : raft->configuration_committed_index;
}
