/* links.c: what the members know of the links among them, and of copies that call.
 *
 * Each ping tells whom its sender hears, and whose pongs it gets. From that, every member
 * concludes which links are cut, also those that are not its own. A link from A to B is cut if
 * both members run, and either B does not hear A, or A hears B but gets no pongs. A member of
 * release 0.6.0 tells nothing, so a cut between two of them stays unknown.
 *
 * A member that turns a copy of another one away tells that, too, because the copy never calls
 * its original.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/roster/roster_internal.h"

#include <stdio.h>

/* The members notice a start or an end at different times, which looks like a cut until all
 * have. A member that has just restarted looks like its own copy for a moment, too. */
#define LASTING_NS ((int64_t)2000 * NS_PER_MS)

static bool
has_seat(uint32_t seats, const struct member_state *state)
{
    return (seats & member_seat_bit(&state->member)) != 0;
}

/* Does this node know whom that member hears? */
static bool
tells_links(const struct member_state *state, int64_t now_ns)
{
    return state->heard_seats != 0 && member_is_reached(state, now_ns);
}

static bool
is_cut(const struct member_state *from, const struct member_state *to, int64_t now_ns)
{
    return (tells_links(to, now_ns) && !has_seat(to->heard_seats, from)) ||
           (tells_links(from, now_ns) && has_seat(from->heard_seats, to) &&
            !has_seat(from->answered_seats, to));
}

/* Returns the seats of the members that this one hears, or one of those. */
static uint32_t
note_own_links(struct roster *roster, int64_t now_ns)
{
    uint32_t heard = 0, answered = 0, running = 0;
    struct member_state *self = NULL;
    for (unsigned i = 0; i < roster->member_count; i++) {
        struct member_state *state = &roster->members[i];
        uint32_t bit = member_seat_bit(&state->member);
        self = state->self ? state : self;
        if (member_is_reached(state, now_ns)) {
            heard |= bit;
            answered |= now_ns - roster->contacts[i].answered_ns < UNHEARD_NS ? bit : 0;
            running |= state->self ? 0 : state->heard_seats;
        }
    }
    if (self != NULL) {
        self->heard_seats = heard;
        self->answered_seats = answered;
    }
    return running | heard;
}

static void
note_cuts(struct roster *roster, unsigned row, uint32_t running, int64_t now_ns)
{
    struct member_state *from = &roster->members[row];
    from->cut_seats = 0;
    for (unsigned i = 0; i < roster->member_count; i++) {
        const struct member_state *to = &roster->members[i];
        int64_t *since_ns = &roster->contacts[row].cut_ns[to->member.seat];
        if (i == row || !has_seat(running, from) || !has_seat(running, to) ||
            !is_cut(from, to, now_ns)) {
            *since_ns = 0;
        } else if (*since_ns == 0) {
            *since_ns = now_ns;
        } else if (now_ns - *since_ns >= LASTING_NS) {
            from->cut_seats |= member_seat_bit(&to->member);
        }
    }
}

void
roster_review_links(struct roster *roster)
{
    int64_t now_ns = clock_monotonic_ns(roster->options.env->clock);
    mutex_lock(roster->options.mu);
    uint32_t running = note_own_links(roster, now_ns);
    for (unsigned i = 0; i < roster->member_count; i++) {
        note_cuts(roster, i, running, now_ns);
        if (now_ns - roster->contacts[i].copy_told_ns >= LASTING_NS) {
            roster->members[i].copy_address[0] = '\0';
        }
    }
    mutex_unlock(roster->options.mu);
    roster->review_count++;
}

/* mu held. */
static void
show_copy(struct roster *roster, unsigned row, const char *address, int64_t now_ns)
{
    snprintf(roster->members[row].copy_address, COPY_ADDRESS_SIZE, "%s", address);
    roster->contacts[row].copy_told_ns = now_ns;
}

void
roster_note_copy(struct roster *roster, uint64_t key, const char *address)
{
    int64_t now_ns = clock_monotonic_ns(roster->options.env->clock);
    unsigned row = roster_row_of_key(roster, key);
    if (row == roster->member_count || !member_is_reached(&roster->members[row], now_ns)) {
        return;
    }
    struct contact *contact = &roster->contacts[row];
    if (contact->copy_last_ns == 0 || now_ns - contact->copy_last_ns >= LASTING_NS) {
        contact->copy_first_ns = now_ns;
    }
    contact->copy_last_ns = now_ns;
    if (now_ns - contact->copy_first_ns >= LASTING_NS) {
        mutex_lock(roster->options.mu);
        show_copy(roster, row, address, now_ns);
        mutex_unlock(roster->options.mu);
    }
}

/* A member tells only of copies that have called it, so that no rumour keeps itself alive. Of
 * several copies, it tells of another one at each tick. */
void
roster_describe_links(const struct roster *roster, struct peer_message *state)
{
    int64_t now_ns = clock_monotonic_ns(roster->options.env->clock);
    for (unsigned k = 0; k < roster->member_count; k++) {
        unsigned i = (k + roster->review_count) % roster->member_count;
        const struct member_state *row = &roster->members[i];
        if (row->self) {
            state->heard_seats = row->heard_seats;
            state->answered_seats = row->answered_seats;
        }
        if (row->copy_address[0] != '\0' &&
            now_ns - roster->contacts[i].copy_last_ns < LASTING_NS) {
            state->copy_key = roster->contacts[i].address.id;
            state->copy_address = row->copy_address;
        }
    }
}

void
roster__note_links(struct roster *roster, unsigned row, const struct peer_message *message)
{
    struct member_state *state = &roster->members[row];
    state->heard_seats = message->heard_seats;
    state->answered_seats = message->answered_seats;
    if (message->kind == PEER_PONG) {
        roster->contacts[row].answered_ns = state->heard_ns;
    }
    unsigned copied = roster_row_of_key(roster, message->copy_key);
    if (message->copy_address != NULL && copied < roster->member_count) {
        show_copy(roster, copied, message->copy_address, state->heard_ns);
    }
}
