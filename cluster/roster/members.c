/* members.c: the members as this node knows them: who they are, how they come to be one
 * cluster, and how a node with a new data directory gets back into it.
 *
 *   new directory --founding--> voter                               (membership/formation.h)
 *                 --joining--> a checkpoint comes, if there is much log  (fetch.c)
 *                          --> the primary admits it                     (changes.c)
 *
 * `members` and `contacts` have a row for each node of the agreed list (lists.c), in
 * the same places.
 * Thread: the cluster loop, and whoever opens and starts before it turns.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "cluster/cluster_internal.h"

#include <inttypes.h>
#include <stdio.h>

#define ANSWERS_NS ((int64_t)250 * NS_PER_MS) /* all members have answered by then */
#define EXPLAIN_TICKS 256U /* a new directory says so often what it waits for */

/* ---- rows ---- */

static unsigned
place_of_name(const struct cluster *cluster, const char *name)
{
    unsigned i = 0;
    while (i < cluster->member_count && strcmp(cluster->members[i].member.name, name) != 0) {
        i++;
    }
    return i;
}

/* mu held. */
static void
add_row(struct cluster *cluster, const struct member *member)
{
    ASSERT(cluster->member_count < CLUSTER_MEMBERS_MAX);
    unsigned i = cluster->member_count++;
    cluster->members[i] = (struct member_state){.member = *member};
    cluster->members[i].self = strcmp(member->name, cluster->options.node_name) == 0;
    cluster->contacts[i] = (struct contact){.address = *member};
    cluster->contacts[i].address.id = member_key(cluster->options.cluster_name, member->name);
    if (cluster->members[i].self) {
        cluster->members[i].member.id = cluster->contacts[i].told_id = cluster->identity.id;
    }
}

void
cluster__call_members(struct cluster *cluster)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (!cluster->members[i].self && !member_is_invited(&cluster->members[i].member)) {
            transport_add(cluster->transport, &cluster->contacts[i].address);
        }
    }
}

/* mu held. What was known of a directory says nothing about the next one. */
static void
show_member(struct cluster *cluster, unsigned i, const struct member *member)
{
    struct member_state *state = &cluster->members[i];
    const struct contact *contact = &cluster->contacts[i];
    uint64_t id = member->id == 0 || member_is_vacant(member) ? contact->told_id : member->id;
    if (state->member.id != id) {
        state->first_index = state->log_index = state->applied_index = 0;
        state->applied_commit_time_us = 0;
        state->expelled = state->dropped_commits = false;
    }
    state->has_last_copy = cluster__has_last_copy(cluster, id);
    struct member shown = *member;
    shown.id = id;
    shown.voter = member->voter && member->id != 0;
    shown.sql_port = state->member.sql_port;
    shown.api_port = state->member.api_port;
    state->member = shown;
    state->connected = contact->linked && contact->told_id == id;
}

/* Is it the same node at the same address? */
static bool
row_fits(const struct member *row, const struct member *member)
{
    return member != NULL && row->peer_port == member->peer_port &&
           strcmp(row->host, member->host) == 0 &&
           strcmp(row->invitation.key, member->invitation.key) == 0;
}

static void
remove_row(struct cluster *cluster, unsigned i)
{
    if (cluster->transport != NULL) {
        transport_drop(cluster->transport, cluster->contacts[i].address.id);
    }
    mutex_lock(&cluster->mu);
    size_t behind = --cluster->member_count - i;
    memmove(&cluster->members[i], &cluster->members[i + 1],
            behind * sizeof(cluster->members[0]));
    memmove(&cluster->contacts[i], &cluster->contacts[i + 1],
            behind * sizeof(cluster->contacts[0]));
    mutex_unlock(&cluster->mu);
}

void
cluster__list_members(struct cluster *cluster, const struct members *members)
{
    for (unsigned i = cluster->member_count; i-- > 0;) {
        const struct member *row = &cluster->members[i].member;
        if (!row_fits(row, members_find_name(members, row->name))) {
            remove_row(cluster, i);
        }
    }
    mutex_lock(&cluster->mu);
    for (unsigned k = 0; k < members->count; k++) {
        unsigned i = place_of_name(cluster, members->list[k].name);
        if (i == cluster->member_count) {
            add_row(cluster, &members->list[k]);
        }
        show_member(cluster, i, &members->list[k]);
    }
    mutex_unlock(&cluster->mu);
}

void
cluster__hang_up(struct cluster *cluster)
{
    for (unsigned i = cluster->member_count; i-- > 0;) {
        if (!cluster->members[i].self) {
            remove_row(cluster, i);
        }
    }
}

/* ---- who is at the other end ---- */

const struct member *
cluster__address(void *arg, uint64_t key)
{
    struct cluster *cluster = arg;
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (cluster->contacts[i].address.id == key) {
            return &cluster->contacts[i].address;
        }
    }
    return NULL;
}

uint64_t
cluster__directory_of(struct cluster *cluster, uint64_t key)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (cluster->contacts[i].address.id == key) {
            return cluster->contacts[i].told_id;
        }
    }
    return 0;
}

bool
cluster__linked(const struct cluster *cluster, uint64_t key)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (cluster->contacts[i].address.id == key) {
            return cluster->contacts[i].linked;
        }
    }
    return false;
}

/* Of the member that has the data directory `id`; NULL: none has. */
static const struct contact *
contact_of_directory(const struct cluster *cluster, uint64_t id)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        const struct contact *contact = &cluster->contacts[i];
        if (id == (contact->told_id != 0 ? contact->told_id : cluster->members[i].member.id)) {
            return contact;
        }
    }
    return NULL;
}

bool
cluster__can_send(const struct cluster *cluster, uint64_t to_id)
{
    const struct contact *contact = contact_of_directory(cluster, to_id);
    return contact != NULL && transport_connected(cluster->transport, contact->address.id);
}

bool
cluster__is_crowded(void *arg, uint64_t to_id)
{
    const struct cluster *cluster = arg;
    const struct contact *contact = contact_of_directory(cluster, to_id);
    return contact != NULL && transport_crowded(cluster->transport, contact->address.id);
}

void
cluster__send(struct cluster *cluster, uint64_t to_id, const struct peer_message *message)
{
    const struct contact *contact = contact_of_directory(cluster, to_id);
    struct peer_message addressed = *message;
    addressed.to_id = to_id;
    if (contact != NULL) {
        transport_send(cluster->transport, contact->address.id, &addressed);
    }
}

void
cluster__heard(void *arg, uint64_t key, const struct peer_hello *hello)
{
    struct cluster *cluster = arg;
    const struct member *address = cluster__address(cluster, key);
    if (address == NULL) {
        return;
    }
    unsigned i = place_of_name(cluster, address->name);
    struct member_state *state = &cluster->members[i];
    struct contact *contact = &cluster->contacts[i];
    const struct member *member =
        members_find_name(cluster__agreed_list(cluster), address->name);
    contact->linked = hello != NULL;
    contact->linked_ns = loop_now_ns(cluster->loop);
    mutex_lock(&cluster->mu);
    if (hello != NULL) {
        contact->told_id = hello->raft_id;
        contact->cluster_id = hello->cluster_id;
        snprintf(state->version, sizeof(state->version), "%s", hello->version);
        state->member.sql_port = hello->sql_port;
        state->member.api_port = hello->api_port;
    }
    show_member(cluster, i, member);
    if (state->connected) {
        state->connected_ns = contact->linked_ns;
        state->has_answered = false;
        state->due_ns = 0;        /* it may have been started anew */
        state->applied_index = 0; /* and tells soon */
        cluster__note_heard(cluster, state);
    }
    mutex_unlock(&cluster->mu);
    contact->compared = contact->parted = false;
    if (hello != NULL && cluster->begun) { /* the answer lets it be heard */
        struct peer_message ping = cluster__my_state(cluster, PEER_PING, 0);
        cluster__send(cluster, contact->told_id, &ping);
    }
    if (hello != NULL && !cluster->begun) {
        formation_met(&cluster->formation, address->name, hello->raft_id);
    }
}

/* ---- what a directory must not forget ---- */

/* One that was put back from an older copy, or lost a part that it did not notice, has
 * forgotten what it acknowledged, and would vote without it. The others remember. */
void
cluster__check_memory(struct cluster *cluster, uint64_t key, const struct peer_message *message)
{
    struct contact *contact = NULL;
    for (unsigned i = 0; i < cluster->member_count && contact == NULL; i++) {
        contact = cluster->contacts[i].address.id == key ? &cluster->contacts[i] : NULL;
    }
    if (contact == NULL) {
        return;
    }
    if (contact->known_id != contact->told_id) {
        contact->known_id = contact->told_id;
        contact->known_index = 0;
    }
    if (message->log_index < contact->known_index) {
        struct peer_message forgot = {.kind = PEER_FORGOT, .number = contact->known_index};
        cluster__send(cluster, contact->told_id, &forgot);
        return;
    }
    contact->known_index =
        MAX(contact->known_index, MIN(message->log_index, message->applied_index));
}

void
cluster__handle_forgot(struct cluster *cluster, uint64_t index)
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

/* ---- becoming a member ---- */

/* The list is durable first: if the rest does not get done, it is done at the next start. */
enum status
cluster__complete_founding(struct cluster *cluster, struct diag *diag)
{
    struct vfs *vfs = cluster->env->vfs;
    struct hard_state state = {0};
    enum status status = hard_state_read(vfs, cluster->raft_dir, &state, diag);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        return status;
    }
    state.term = MAX(state.term, 1u);
    TRY(hard_state_write(vfs, cluster->raft_dir, &state, diag));
    struct buf bytes = BUF_EMPTY;
    core_encode_members(&cluster->membership.members, &bytes);
    wal_append(cluster->wal, wal_item_take(CORE_CHANGE, 1, &bytes));
    return wal_write_now(cluster->wal, diag);
}

uint64_t
cluster__new_cluster_id(const struct cluster *cluster, const struct members *founders)
{
    uint64_t id = membership_cluster_id(founders);
    if (cluster->env->tls != NULL) { /* see membership_public_id() */
        id = (uint64_t)tls_cluster_id(cluster->env->tls) << 32 | (uint32_t)id | 1;
    }
    return id;
}

static enum status
found(struct cluster *cluster, const struct members *members, struct diag *diag)
{
    uint64_t id = cluster__new_cluster_id(cluster, members);
    cluster->membership =
        (struct membership){.cluster_id = id, .index = 1, .members = *members};
    TRY(membership_write(cluster->env->vfs, cluster->raft_dir, &cluster->membership, diag));
    transport_set_cluster(cluster->transport, cluster->membership.cluster_id);
    cluster__set_newest(cluster, &cluster->membership);
    log_info(cluster->env->log, "cluster", "the cluster is founded members=%u", members->count);
    return cluster__complete_founding(cluster, diag);
}

/* From here on consensus runs. */
static enum status
begin(struct cluster *cluster, struct diag *diag)
{
    TRY(cluster__found_restored(cluster, diag));
    cluster->begun = true;
    TRY(wal_start(cluster->wal, diag));
    TRY(core_start(cluster->core, diag));
    cluster__call_witnesses(cluster);
    return STATUS_OK;
}

enum status
cluster__begin_or_form(struct cluster *cluster, struct diag *diag)
{
    struct members members;
    formation_init(&cluster->formation, &cluster->founders, cluster->options.node_name,
                   cluster->identity.id);
    if (cluster->is_restored && !cluster__restored_may_begin(cluster)) {
        return STATUS_OK;
    }
    if (wal_last_index(cluster->wal) > 0 || cluster->options.applied_index > 0) {
        return begin(cluster, diag);
    }
    if (!formation_decide(&cluster->formation, &members)) {
        return STATUS_OK; /* others have a say */
    }
    TRY(found(cluster, &members, diag));
    return begin(cluster, diag);
}

/* The loop has no caller to tell: what fails here is the end of this run. */
static void
begin_now(struct cluster *cluster, const struct members *founding)
{
    struct diag diag = {0};
    enum status status = founding == NULL ? STATUS_OK : found(cluster, founding, &diag);
    if (status == STATUS_OK) {
        status = begin(cluster, &diag);
    }
    if (status != STATUS_OK) {
        cluster__on_damage(cluster, &diag);
    }
}

static void
explain_waiting(const struct cluster *cluster)
{
    char missing[CLUSTER_MEMBERS_MAX * (NODE_NAME_MAX + 1)] = "";
    size_t used = 0;
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (!cluster->members[i].self && !cluster->contacts[i].linked) {
            used += (size_t)snprintf(missing + used, sizeof(missing) - used, " %s",
                                     cluster->members[i].member.name);
        }
    }
    if (used > 0) {
        log_warning(cluster->env->log, "cluster",
                    "the data directory is new: a cluster is founded when all its founding "
                    "members are there, and joined when it has a primary; not reached:%s",
                    missing);
    } else {
        log_warning(
            cluster->env->log, "cluster",
            "the data directory is new, and its cluster has no primary: the directories "
            "of too few members are left for a majority");
    }
}

/* As long as it says so, this directory does not take the log. */
void
cluster__form(struct cluster *cluster)
{
    if (cluster->is_restored) {
        if (cluster__restored_may_begin(cluster)) {
            begin_now(cluster, NULL);
        }
        return;
    }
    struct members members;
    struct peer_message promise = {
        .kind = PEER_PROMISE,
        .number = formation_promise(&cluster->formation),
        .needs_index = cluster->taker == NULL ? 0 : taker_index(cluster->taker)};
    if (cluster->newest.index == 0 && formation_decide(&cluster->formation, &members)) {
        begin_now(cluster, &members);
        return;
    }
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (!cluster->members[i].self) {
            transport_send(cluster->transport, cluster->contacts[i].address.id, &promise);
        }
    }
    if (cluster->tick_count % EXPLAIN_TICKS == EXPLAIN_TICKS - 1 && !cluster->fetch.joins) {
        explain_waiting(cluster);
    }
}

void
cluster__handle_promise(struct cluster *cluster, uint64_t key,
                        const struct peer_message *message)
{
    const char *name = cluster__address(cluster, key)->name;
    if (!cluster->begun) {
        formation_promised(&cluster->formation, name, message->number);
        return;
    }
    unsigned i = place_of_name(cluster, name);
    cluster->contacts[i].waits_ns = loop_now_ns(cluster->loop);
    cluster__note_needs(cluster, i, message);
    struct buf founding = BUF_EMPTY;
    if (cluster->membership.index == 1) {
        members_encode(&cluster->membership.members, &founding);
    }
    struct peer_message answer =
        cluster__my_state(cluster, PEER_FOUNDING, core_leader_id(cluster->core));
    answer.granted = answer.number != 0;
    answer.payload = buf_slice(&founding);
    transport_send(cluster->transport, key, &answer);
    buf_deinit(&founding);
}

void
cluster__join(struct cluster *cluster)
{
    log_info(cluster->env->log, "cluster",
             "the data directory is new: this node joins its cluster as a learner");
    cluster->fetch.joins = false;
    begin_now(cluster, NULL);
}

void
cluster__handle_founding(struct cluster *cluster, uint64_t from_id,
                         const struct peer_message *message)
{
    struct members founding;
    if (cluster->begun || members_decode(message->payload, &founding, NULL) != STATUS_OK) {
        return;
    }
    cluster__note_state(cluster, from_id, message);
    if (message->granted) {
        cluster->fetch.leader_id = message->number;
        cluster->fetch.log_is_whole = message->first_index == 1;
    }
    if (cluster->fetch.joins) {
        return;
    }
    formation_answered(&cluster->formation, &founding, message->granted);
    if (cluster->formation.state == FORMATION_FOUNDED) {
        begin_now(cluster, &founding);
    } else if (cluster->formation.state == FORMATION_JOINING) {
        cluster->fetch.joins = cluster__prefers_checkpoint(cluster, message);
        cluster->fetch.next_ns = loop_now_ns(cluster->loop) + ANSWERS_NS;
        if (!cluster->fetch.joins) {
            cluster__join(cluster);
        }
    }
}
