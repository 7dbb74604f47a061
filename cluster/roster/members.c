/* members.c: the rows of the members, and messages to them.
 *
 * `members` and `contacts` have a row for each node of the newest agreed list (lists.c), in the
 * same order.
 *
 * A member's lag is measured as a time. Its `due_index` was agreed at `due_ns`, and the member
 * lags since then until it has applied that entry. Then the current commit index becomes due.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/roster/roster_internal.h"

#include <stdio.h>

/* ---- looking rows up ---- */

unsigned
roster_count(const struct roster *roster)
{
    return roster->member_count;
}

const struct member_state *
roster_member(const struct roster *roster, unsigned row)
{
    ASSERT(row < roster->member_count);
    return &roster->members[row];
}

const struct contact *
roster_contact(const struct roster *roster, unsigned row)
{
    ASSERT(row < roster->member_count);
    return &roster->contacts[row];
}

unsigned
roster_row_of_key(const struct roster *roster, uint64_t key)
{
    unsigned i = 0;
    while (i < roster->member_count && roster->contacts[i].address.id != key) {
        i++;
    }
    return i;
}

/* Returns member_count if no row shows directory `id`. */
static unsigned
row_of_id(const struct roster *roster, uint64_t id)
{
    unsigned i = 0;
    while (i < roster->member_count && (id == 0 || roster->members[i].member.id != id)) {
        i++;
    }
    return i;
}

static unsigned
row_of_name(const struct roster *roster, const char *name)
{
    unsigned i = 0;
    while (i < roster->member_count && strcmp(roster->members[i].member.name, name) != 0) {
        i++;
    }
    return i;
}

const struct member_state *
roster_member_of_id(const struct roster *roster, uint64_t id)
{
    unsigned i = row_of_id(roster, id);
    return i < roster->member_count ? &roster->members[i] : NULL;
}

const struct contact *
roster_contact_of_key(const struct roster *roster, uint64_t key)
{
    unsigned i = roster_row_of_key(roster, key);
    return i < roster->member_count ? &roster->contacts[i] : NULL;
}

void
roster_copy_state(const struct roster *roster, struct cluster_state *state)
{
    state->cluster_id = roster->shown.cluster_id;
    state->members_index = roster->shown.members_index;
    state->timeline = roster->shown.timeline;
    state->member_count = roster->member_count;
    memcpy(state->members, roster->members, roster->member_count * sizeof(struct member_state));
}

/* ---- rows follow the list ---- */

/* mu held. */
static void
add_row(struct roster *roster, const struct member *member)
{
    ASSERT(roster->member_count < CLUSTER_MEMBERS_MAX);
    unsigned i = roster->member_count++;
    roster->members[i] = (struct member_state){.member = *member};
    roster->members[i].self = strcmp(member->name, roster->options.node_name) == 0;
    roster->contacts[i] = (struct contact){
        .address = *member, .listed_ns = clock_monotonic_ns(roster->options.env->clock)};
    roster->contacts[i].address.id = member_key(roster->options.cluster_name, member->name);
    for (unsigned k = 0; k < CLUSTER_MEMBERS_MAX; k++) {
        if (roster->hung_up[k].key == roster->contacts[i].address.id) {
            roster->members[i].absent_ns =
                MAX(roster->members[i].absent_ns, roster->hung_up[k].heard_ns);
        }
    }
    if (roster->members[i].self) {
        roster->members[i].member.id = roster->contacts[i].told_id = roster->options.id;
    }
}

void
roster_connect(struct roster *roster)
{
    for (unsigned i = 0; i < roster->member_count; i++) {
        if (!roster->members[i].self && !member_is_invited(&roster->members[i].member)) {
            transport_add(roster->parts.transport, &roster->contacts[i].address);
        }
    }
}

/* mu held. A member's positions are forgotten when it gets another data directory. */
static void
show_member(struct roster *roster, unsigned i, const struct member *member)
{
    struct member_state *state = &roster->members[i];
    const struct contact *contact = &roster->contacts[i];
    uint64_t id = member->id == 0 || member_is_vacant(member) ? contact->told_id : member->id;
    if (state->member.id != id) {
        state->first_index = state->log_index = state->applied_index = 0;
        state->applied_commit_time_us = 0;
        state->expelled = state->dropped_commits = false;
    }
    state->has_last_copy = roster->options.ops->has_last_copy(roster->options.arg, id);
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
remove_row(struct roster *roster, unsigned i)
{
    if (roster->parts.transport != NULL) {
        transport_drop(roster->parts.transport, roster->contacts[i].address.id);
    }
    mutex_lock(roster->options.mu);
    size_t behind = --roster->member_count - i;
    memmove(&roster->members[i], &roster->members[i + 1], behind * sizeof(roster->members[0]));
    memmove(&roster->contacts[i], &roster->contacts[i + 1],
            behind * sizeof(roster->contacts[0]));
    mutex_unlock(roster->options.mu);
}

void
roster__list_members(struct roster *roster, const struct members *members)
{
    for (unsigned i = roster->member_count; i-- > 0;) {
        const struct member *row = &roster->members[i].member;
        if (!row_fits(row, members_find_name(members, row->name))) {
            remove_row(roster, i);
        }
    }
    mutex_lock(roster->options.mu);
    for (unsigned k = 0; k < members->count; k++) {
        unsigned i = row_of_name(roster, members->list[k].name);
        if (i == roster->member_count) {
            add_row(roster, &members->list[k]);
        }
        show_member(roster, i, &members->list[k]);
    }
    mutex_unlock(roster->options.mu);
}

void
roster__hang_up(struct roster *roster)
{
    for (unsigned i = roster->member_count; i-- > 0;) {
        if (!roster->members[i].self) {
            roster->hung_up[i].key = roster->contacts[i].address.id;
            roster->hung_up[i].heard_ns =
                MAX(roster->members[i].heard_ns, roster->members[i].absent_ns);
            remove_row(roster, i);
        }
    }
}

/* ---- sending ---- */

/* Returns the contact of the member that has data directory `id`, or NULL. */
static const struct contact *
contact_of_directory(const struct roster *roster, uint64_t id)
{
    for (unsigned i = 0; i < roster->member_count; i++) {
        const struct contact *contact = &roster->contacts[i];
        if (id == (contact->told_id != 0 ? contact->told_id : roster->members[i].member.id)) {
            return contact;
        }
    }
    return NULL;
}

bool
roster_can_send(const struct roster *roster, uint64_t to_id)
{
    const struct contact *contact = contact_of_directory(roster, to_id);
    return contact != NULL && transport_connected(roster->parts.transport, contact->address.id);
}

bool
roster_is_crowded(const struct roster *roster, uint64_t to_id)
{
    const struct contact *contact = contact_of_directory(roster, to_id);
    return contact != NULL && transport_crowded(roster->parts.transport, contact->address.id);
}

void
roster_send(struct roster *roster, uint64_t to_id, const struct peer_message *message)
{
    const struct contact *contact = contact_of_directory(roster, to_id);
    struct peer_message addressed = *message;
    addressed.to_id = to_id;
    if (contact != NULL) {
        transport_send(roster->parts.transport, contact->address.id, &addressed);
    }
}

void
roster_broadcast(struct roster *roster, const struct peer_message *message)
{
    for (unsigned i = 0; i < roster->member_count; i++) {
        if (!roster->members[i].self) {
            transport_send(roster->parts.transport, roster->contacts[i].address.id, message);
        }
    }
}

/* ---- news of members ---- */

static void
note_heard(struct roster *roster, struct member_state *state)
{
    state->last_heard_us = clock_wall_us(roster->options.env->clock);
    state->heard_ns = clock_monotonic_ns(roster->options.env->clock);
}

static void
note_needs(struct roster *roster, unsigned i, const struct peer_message *message)
{
    struct contact *contact = &roster->contacts[i];
    contact->needs_index =
        message->needs_index != 0 ? message->needs_index : message->log_index + 1;
    contact->needs_ns = loop_now_ns(roster->parts.loop);
    contact->sending = message->sending;
}

static void
note_applied(struct roster *roster, struct member_state *state, uint64_t applied)
{
    ASSERT(mutex_held(roster->options.mu));
    state->applied_index = applied;
    /* A member that has started must catch up once, because its data may be old until then. */
    bool has_it = state->due_ns != 0 ? applied >= state->due_index
                                     : roster->options.role->leader_id != 0 &&
                                           applied >= roster->options.role->commit_index;
    if (has_it) {
        state->due_index = roster->options.role->commit_index;
        state->due_ns = clock_monotonic_ns(roster->options.env->clock);
    }
}

const struct contact *
roster_note_hello(struct roster *roster, uint64_t key, const struct peer_hello *hello)
{
    unsigned i = roster_row_of_key(roster, key);
    if (i == roster->member_count) {
        return NULL;
    }
    struct member_state *state = &roster->members[i];
    struct contact *contact = &roster->contacts[i];
    const struct member *member =
        members_find_name(roster__agreed_list(roster), contact->address.name);
    contact->linked = hello != NULL;
    contact->linked_ns = loop_now_ns(roster->parts.loop);
    mutex_lock(roster->options.mu);
    if (hello != NULL) {
        contact->told_id = hello->raft_id;
        contact->cluster_id = hello->cluster_id;
        snprintf(state->version, sizeof(state->version), "%s", hello->version);
        state->member.sql_port = hello->sql_port;
        state->member.api_port = hello->api_port;
    }
    show_member(roster, i, member);
    if (state->connected) {
        state->connected_ns = contact->linked_ns;
        state->has_answered = state->tells_time = false;
        state->heard_seats = 0;
        state->due_ns = 0;        /* it may have been started anew */
        state->applied_index = 0; /* its next ping tells the index */
        note_heard(roster, state);
    }
    mutex_unlock(roster->options.mu);
    contact->compared = contact->diverged = false;
    return contact;
}

void
roster_note_bytes(struct roster *roster, uint64_t id)
{
    mutex_lock(roster->options.mu);
    unsigned i = row_of_id(roster, id);
    if (i < roster->member_count && roster->members[i].connected) {
        note_heard(roster, &roster->members[i]);
    }
    mutex_unlock(roster->options.mu);
}

void
roster_note_state(struct roster *roster, uint64_t id, const struct peer_message *message)
{
    mutex_lock(roster->options.mu);
    unsigned i = row_of_id(roster, id);
    if (i < roster->member_count) {
        struct member_state *state = &roster->members[i];
        note_needs(roster, i, message);
        state->first_index = message->first_index;
        state->log_index = message->log_index;
        note_applied(roster, state, message->applied_index);
        state->has_answered = state->has_answered || message->kind == PEER_PONG;
        /* A mild trouble of a later release must not hamper the member here. */
        state->trouble = message->trouble |
                         (message->mild_trouble & ~troubles_hampering(message->mild_trouble));
        state->dropped_commits = message->dropped_commits;
        state->cluster_version = message->cluster_version;
        state->page_format = message->page_format;
        state->applied_commit_time_us = message->commit_time_us;
        note_heard(roster, state);
        roster__note_links(roster, i, message);
        state->tells_time = message->wall_us > 0;
        state->clock_ahead_us =
            state->tells_time ? MIN(message->wall_us, INT64_MAX / 4) - state->last_heard_us : 0;
        state->expelled = state->expelled && !log_leads_on(wal_first_index(roster->parts.wal),
                                                           message->applied_index);
    }
    mutex_unlock(roster->options.mu);
}

void
roster_note_waiting(struct roster *roster, uint64_t key, const struct peer_message *message)
{
    unsigned i = roster_row_of_key(roster, key);
    ASSERT(i < roster->member_count);
    roster->contacts[i].waits_ns = loop_now_ns(roster->parts.loop);
    note_needs(roster, i, message);
}

void
roster_note_applied(struct roster *roster, uint64_t id, uint64_t applied_index)
{
    unsigned i = row_of_id(roster, id);
    ASSERT(i < roster->member_count);
    note_applied(roster, &roster->members[i], applied_index);
}

void
roster_note_trouble(struct roster *roster, uint64_t id, unsigned trouble)
{
    unsigned i = row_of_id(roster, id);
    ASSERT(i < roster->member_count);
    roster->members[i].trouble = trouble;
}

void
roster_note_left_behind(struct roster *roster, uint64_t id)
{
    mutex_lock(roster->options.mu);
    unsigned i = row_of_id(roster, id);
    bool is_news = i < roster->member_count && !roster->members[i].expelled;
    if (is_news) {
        roster->members[i].expelled = true;
    }
    mutex_unlock(roster->options.mu);
    if (is_news) {
        log_warning(roster->options.env->log, "cluster",
                    "member=%s is left behind: it needs log that is gone, and so a checkpoint",
                    roster->members[i].member.name);
    }
}

void
roster_note_compared(struct roster *roster, unsigned row)
{
    roster->contacts[row].compared = true;
}

void
roster_note_diverged(struct roster *roster, unsigned row)
{
    roster->contacts[row].diverged = true;
}

void
roster_note_last_copy(struct roster *roster, unsigned row)
{
    mutex_lock(roster->options.mu);
    roster->members[row].has_last_copy = true;
    mutex_unlock(roster->options.mu);
}

/* A directory that was put back from an older copy, or has lost log unnoticed, has forgotten
 * what it acknowledged and would vote without it. So the other members remember how much log it
 * had. */
void
roster_check_memory(struct roster *roster, uint64_t key, const struct peer_message *message)
{
    unsigned i = roster_row_of_key(roster, key);
    if (i == roster->member_count) {
        return;
    }
    struct contact *contact = &roster->contacts[i];
    if (contact->known_id != contact->told_id) {
        contact->known_id = contact->told_id;
        contact->known_index = 0;
    }
    if (message->log_index < contact->known_index) {
        struct peer_message forgot = {.kind = PEER_FORGOT, .number = contact->known_index};
        roster_send(roster, contact->told_id, &forgot);
        return;
    }
    contact->known_index =
        MAX(contact->known_index, MIN(message->log_index, message->applied_index));
}

/* ---- copies of rows; any thread ---- */

int64_t
member_behind_ns(const struct cluster_state *cluster, const struct member_state *member,
                 int64_t now_ns)
{
    return member->applied_index >= cluster->commit_index ? 0 : MAX(now_ns - member->due_ns, 0);
}

bool
member_is_reached(const struct member_state *member, int64_t now_ns)
{
    return member->self || (member->connected && now_ns - member->heard_ns < UNHEARD_NS);
}
