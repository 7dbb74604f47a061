/* reservation_model.c: a session's two advisory locks follow it through switchovers, while it
 * unlocks them or its block stays behind (ADR 0039). It stands for sql/session/advisory.c,
 * advisory_move.c, node/client/lock_moves.c and node/router/relay_stay.c.
 *
 * An offer always arrives and is confirmed, because lock_model.c covers the rest. A stamp that
 * a router does not know keeps its reservation only if the router's node has applied the new
 * term. The server waits half a second for that, and the model assumes that this is enough.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/models.h"

#include <string.h>

#define KEY_COUNT 2U
#define TERMS 3U /* at depth 0 */

enum client_stage {
    CLIENT_READY,
    CLIENT_WAITS,    /* its session runs the unit */
    CLIENT_ANSWERED, /* the answer is on its way */
    CLIENT_REFUSED,  /* so is a refusal */
    CLIENT_GONE,
};

/* The client's session at the other end of its router's link. */
struct lock_session {
    uint8_t link_term; /* 0: there is none */
    uint8_t keys, stamp, discarded_stamp;
    uint8_t lock_term; /* in which it has got its locks */
    uint8_t statement_no;
    bool is_away, is_in_block, unit_has_changed;
};

struct reservation_state {
    uint8_t term, stamp_count;
    bool is_frozen, has_failed_over;
    /* For each key, the stamp that it is reserved for; 0: none. */
    uint8_t reserved[KEY_COUNT], offer[KEY_COUNT];
    struct lock_session session;
    /* The client and its router. */
    uint8_t stage, unit_no, stamp;
    uint8_t applied_term, relayed_term;
    bool stays; /* its block is open at the other end */
    /* The rival is always on the newest primary, and keeps its locks. */
    uint8_t rival_keys, rival_statement_no;
    /* Only the checks read these. */
    uint8_t owned_keys; /* that the client has taken and not released */
    bool is_overtaken;
};

static const struct reservation_setup *
setup_of(const struct step *step)
{
    return step->setup;
}

static void
begin(struct step *step)
{
    struct reservation_state *state = step->state;
    state->term = state->applied_term = 1;
}

static bool
is_finished(const void *state)
{
    return ((const struct reservation_state *)state)->stage == CLIENT_GONE;
}

static unsigned
key_no_of(char statement)
{
    return statement == 'b' || statement == 'B';
}

static uint8_t
key_of(char statement)
{
    return (uint8_t)(1U << key_no_of(statement));
}

/* The node at the other end of the link leads the newest term. */
static bool
link_leads(const struct step *step)
{
    const struct reservation_state *state = step->state;
    const unsigned term_count = (unsigned)(state->term - state->session.link_term);
    return term_count == 0 || (setup_of(step)->goes_back && term_count % 2 == 0);
}

/* Returns the keys that were reserved under that stamp. */
static uint8_t
drop_reservation(struct reservation_state *state, uint8_t stamp)
{
    uint8_t keys = 0;
    for (unsigned i = 0; i < KEY_COUNT && stamp != 0; i++) {
        if (state->reserved[i] == stamp) {
            state->reserved[i] = 0;
            keys |= (uint8_t)(1U << i);
        }
    }
    return keys;
}

/* ---- the router ---- */

static void
leave(struct reservation_state *state)
{
    state->stage = CLIENT_GONE;
    state->session = (struct lock_session){0};
    state->stamp = state->owned_keys = 0;
}

static bool
end_with_loss(struct step *step, const char *reason)
{
    struct reservation_state *state = step->state;
    step_require(step, INVARIANT_LOCKS_KEPT, state->has_failed_over);
    leave(state);
    return step_say(step, "the client gets an error: %s", reason);
}

/* False: the locks are lost. A block that has stayed is replayed behind the claim. */
static bool
make_link(struct step *step)
{
    struct reservation_state *state = step->state;
    state->session = (struct lock_session){.link_term = state->term,
                                           .keys = drop_reservation(state, state->stamp),
                                           .stamp = state->stamp,
                                           .lock_term = state->term,
                                           .is_in_block = state->stays};
    step->goals |= state->stamp == 0 ? 0 : state->stays ? GOAL_REPEAT : GOAL_RESERVED;
    step_say(step, "the router makes a link in term %u, and claims stamp %u", state->term,
             state->stamp);
    return state->stamp == 0 || state->session.keys != 0;
}

/* With the choice 1 the router has not heard of the new primary, or its block stays. */
static bool
send_unit(struct step *step)
{
    struct reservation_state *state = step->state;
    const bool has_link = state->session.link_term != 0;
    const bool has_moved = has_link && !link_leads(step);
    if (state->stage != CLIENT_READY ||
        (step->choice == 1 ? !has_moved : has_moved && state->stays)) {
        return false;
    }
    if ((!has_link || (has_moved && step->choice == 0)) && !make_link(step)) {
        return end_with_loss(step, "its locks are lost");
    }
    state->stage = CLIENT_WAITS;
    state->relayed_term = has_moved ? state->session.link_term
                                    : MAX(state->session.link_term, state->applied_term);
    return step_say(step, "the router sends \"%s\" on its link of term %u",
                    setup_of(step)->units[state->unit_no], state->session.link_term);
}

static bool
take_reply(struct step *step)
{
    struct reservation_state *state = step->state;
    if (state->stage == CLIENT_REFUSED) {
        if (state->session.unit_has_changed) {
            return end_with_loss(step, "a unit that has changed its locks cannot run anew");
        }
        state->session = (struct lock_session){0};
        state->stage = CLIENT_READY;
        return step_say(step, "the router hears the refusal");
    }
    if (state->stage != CLIENT_ANSWERED) {
        return false;
    }
    state->stamp = state->session.stamp;
    state->stays = state->session.is_in_block;
    state->stage = CLIENT_READY;
    step_say(step, "the router hears the answer, with stamp %u", state->stamp);
    if (++state->unit_no == RESERVATION_UNITS_MAX ||
        setup_of(step)->units[state->unit_no] == NULL) {
        leave(state);
    }
    return true;
}

static bool
apply_term(struct step *step)
{
    struct reservation_state *state = step->state;
    return state->applied_term < state->term &&
           step_say(step, "the router's node applies term %u", ++state->applied_term);
}

/* As sql_locks_list_stamps(). */
static bool
is_wanted(const struct step *step, uint8_t stamp)
{
    const struct reservation_state *state = step->state;
    const bool is_under_way = state->stage != CLIENT_READY && state->stage != CLIENT_GONE;
    if (stamp == state->stamp && !(state->stays && step->flaw == FLAW_STAY_UNRESERVED)) {
        return true;
    }
    return is_under_way && step->flaw != FLAW_KNOWN_STAMPS_ONLY &&
           (state->relayed_term < state->applied_term || step->flaw == FLAW_ANY_UNIT_RESERVES);
}

/* The primary asks the client's node about the reservation of one key. */
static bool
drop_unwanted(struct step *step)
{
    struct reservation_state *state = step->state;
    const uint8_t stamp = state->reserved[step->choice];
    const bool is_discarded = link_leads(step) && stamp == state->session.discarded_stamp &&
                              step->flaw != FLAW_DISCARD_FORGOTTEN;
    if (stamp == 0 || state->applied_term < state->term ||
        (is_wanted(step, stamp) && !is_discarded)) {
        return false;
    }
    step->goals |= GOAL_UNWANTED;
    drop_reservation(state, stamp);
    return step_say(step, "the primary drops the reservation for stamp %u", stamp);
}

/* ---- the session ---- */

static void
set_keys(struct reservation_state *state, unsigned keys)
{
    struct lock_session *session = &state->session;
    session->lock_term = state->term;
    session->keys = state->owned_keys = (uint8_t)keys;
    session->stamp = keys == 0 ? 0 : ++state->stamp_count;
    session->unit_has_changed = true;
}

/* False, here and below: the statement waits. */
static bool
lock(struct step *step, char statement)
{
    struct reservation_state *state = step->state;
    const uint8_t own_stamp = state->reserved[key_no_of(statement)];
    if (state->is_frozen || (state->rival_keys & key_of(statement)) != 0) {
        return false;
    }
    step->goals |= drop_reservation(state, own_stamp) != 0 ? GOAL_OWN_DROPPED : 0;
    set_keys(state, state->session.keys | key_of(statement));
    return true;
}

static bool
unlock(struct step *step, char statement)
{
    struct reservation_state *state = step->state;
    if (state->is_frozen && step->flaw != FLAW_UNLOCKS_FROZEN) {
        return false;
    }
    step_require(step, INVARIANT_LOCKS_KEPT, (state->session.keys & key_of(statement)) != 0);
    set_keys(state, state->session.keys & ~(unsigned)key_of(statement));
    return true;
}

static bool
execute(struct step *step, char statement)
{
    struct reservation_state *state = step->state;
    if (statement == 'a' || statement == 'b') {
        return lock(step, statement);
    }
    if (statement == 'A' || statement == 'B') {
        return unlock(step, statement);
    }
    if (statement == 'D') {
        state->session.discarded_stamp = state->session.stamp;
        set_keys(state, 0);
        return true;
    }
    step_require(step, INVARIANT_ONE_HOLDER, !state->is_overtaken);
    step->goals |= state->session.is_away ? GOAL_STAY : 0;
    state->session.is_in_block = statement == 'r';
    return true;
}

/* As advisory_locks_are_safe(): a later change of the primary may have lost the reservation. */
static bool
may_read_on(const struct step *step, char statement)
{
    const struct reservation_state *state = step->state;
    const struct lock_session *session = &state->session;
    return session->is_in_block && (statement == 'r' || statement == 'c') &&
           (session->stamp == 0 || state->term <= session->lock_term + 1 ||
            step->flaw == FLAW_STAYS_FOR_EVER);
}

static bool
run_statement(struct step *step)
{
    struct reservation_state *state = step->state;
    struct lock_session *session = &state->session;
    if (state->stage != CLIENT_WAITS) {
        return false;
    }
    const char *rest = setup_of(step)->units[state->unit_no] + session->statement_no;
    const bool serves =
        link_leads(step) && (!session->is_away || step->flaw == FLAW_LOCKS_COME_BACK);
    if (!serves && !may_read_on(step, rest[0])) {
        step->goals |=
            rest[0] == 'A' && state->relayed_term < state->term ? GOAL_UNLOCK_MOVES : 0;
        state->stage = CLIENT_REFUSED;
        return step_say(step, "the session refuses '%c'", rest[0]);
    }
    if (!execute(step, rest[0])) {
        return false;
    }
    session->statement_no++;
    if (rest[1] == '\0') {
        session->statement_no = 0;
        session->unit_has_changed = false;
        state->stage = CLIENT_ANSWERED;
    }
    return step_say(step, "the session runs '%c'", rest[0]);
}

static bool
run_rival(struct step *step)
{
    struct reservation_state *state = step->state;
    const char statement = setup_of(step)->rival[state->rival_statement_no];
    const uint8_t key = key_of(statement);
    if (statement == '\0' || state->is_frozen || (state->session.keys & key) != 0 ||
        (state->reserved[key_no_of(statement)] != 0 && (state->rival_keys & key) == 0)) {
        return false;
    }
    state->rival_statement_no++;
    state->rival_keys ^= key;
    state->is_overtaken |= (state->owned_keys & key) != 0;
    step_require(step, INVARIANT_LOCKS_KEPT, !state->is_overtaken || state->has_failed_over);
    return step_say(step, "the rival runs '%c'", statement);
}

/* ---- changes of the primary ---- */

/* The drain waits for a unit that has changed its session's locks. */
static bool
freeze(struct step *step)
{
    struct reservation_state *state = step->state;
    const struct lock_session *session = &state->session;
    if (state->is_frozen || state->term == TERMS + step->depth ||
        (session->unit_has_changed && step->flaw != FLAW_PASSES_LOCKER)) {
        return false;
    }
    state->is_frozen = true;
    for (unsigned i = 0; i < KEY_COUNT; i++) {
        state->offer[i] = (session->keys >> i & 1) != 0          ? session->stamp
                          : step->flaw == FLAW_RESERVATION_STAYS ? 0
                                                                 : state->reserved[i];
    }
    return step_say(step, "the primary of term %u freezes the locks", state->term);
}

static void
end_freeze(struct reservation_state *state)
{
    state->is_frozen = false;
    memset(state->offer, 0, sizeof(state->offer));
}

/* The choice 1 gives the switchover up. One of the two must happen. */
static bool
hand_over(struct step *step)
{
    struct reservation_state *state = step->state;
    if (!state->is_frozen) {
        return false;
    }
    if (step->choice == 0) {
        memcpy(state->reserved, state->offer, sizeof(state->reserved));
        state->session.is_away |= state->session.keys != 0;
        state->session.keys = 0;
        state->term++;
    }
    end_freeze(state);
    return step_say(step, step->choice == 0 ? "term %u begins" : "term %u goes on",
                    state->term);
}

/* The primary is lost with what it has reserved, while the client's link goes elsewhere. */
static bool
fail_over(struct step *step)
{
    struct reservation_state *state = step->state;
    if (state->term == TERMS + step->depth || link_leads(step)) {
        return false;
    }
    end_freeze(state);
    memset(state->reserved, 0, sizeof(state->reserved));
    state->has_failed_over = true;
    return step_say(step, "the primary is lost, and term %u begins", ++state->term);
}

static const struct move moves[] = {
    {send_unit, 2, false},     {take_reply, 1, false},
    {apply_term, 1, false},    {drop_unwanted, KEY_COUNT, false},
    {run_statement, 1, false}, {run_rival, 1, false},
    {hand_over, 2, false},     {freeze, 1, true},
    {fail_over, 1, true},
};

const struct model reservation_model = {.state_bytes = sizeof(struct reservation_state),
                                        .begin = begin,
                                        .moves = moves,
                                        .move_count = ARRAY_SIZE(moves),
                                        .is_finished = is_finished};
