/* lock_model.c: two clients take one advisory lock while the primary changes (ADR 0039). It
 * stands for sql/session/advisory_move.c, advisory_retake.c and node/router/relay_locks.c.
 *
 * Each term has a primary of its own, which serves until it steps down, also if it is deposed.
 * A deposed primary may grant the lock, so two clients may believe that they hold it. But a
 * client must not commit if the other one has had the lock since its own grant.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/model_log.h"
#include "tests/model/failover/models.h"

#define CLIENT_COUNT 2U
#define TERMS 3U /* at depth 0 */
#define TERMS_MAX 5U
#define OFFERS 2U /* at depth 0 */

enum holder_stage { HOLDER_NOT_YET, HOLDER_BELIEVES, HOLDER_DONE };

/* A client and its router. */
struct holder {
    uint8_t stage;
    uint8_t link;      /* the term of its session's primary; 0: it has no session */
    uint8_t list_term; /* in which it has last got the lock */
    bool has_replayed;
    bool is_overtaken; /* only the check reads it */
};

struct offer {
    uint8_t number; /* 0: there is none */
    uint8_t term, holder, vouched_term;
    bool has_granted, is_confirmed;
};

struct lock_primary {
    bool serves;
    uint8_t frozen_for;       /* the number of its offer; 0: it is not frozen */
    uint8_t holder, reserved; /* a client, from 1 */
    uint8_t owed_forfeit;     /* the same */
    bool has_granted;         /* the filter of its own term */
    struct offer taken;       /* from the term before */
};

struct lock_state {
    struct model_log log;
    struct holder holders[CLIENT_COUNT];
    struct lock_primary primaries[TERMS_MAX];
    struct offer offer; /* as a replica keeps it */
    uint8_t offer_count;
};

/* The primary and the client of a move. A choice below TERMS_MAX names only a primary. */
struct party {
    struct lock_state *state;
    struct lock_primary *primary;
    struct holder *holder;
    uint8_t term, no; /* both from 1 */
};

static struct party
party_of(const struct step *step)
{
    struct lock_state *state = step->state;
    const uint8_t term_index = step->choice % TERMS_MAX, index = step->choice / TERMS_MAX;
    return (struct party){state, &state->primaries[term_index], &state->holders[index],
                          (uint8_t)(term_index + 1), (uint8_t)(index + 1)};
}

static bool
is_of_transaction(const struct step *step)
{
    return ((const struct lock_setup *)step->setup)->is_of_transaction;
}

static void
begin(struct step *step)
{
    struct lock_state *state = step->state;
    state->log.term = 1;
    state->primaries[0].serves = true;
}

/* ---- clients ---- */

static void
overtake_others(const struct party *party)
{
    for (unsigned i = 0; i < CLIENT_COUNT; i++) {
        struct holder *other = &party->state->holders[i];
        other->is_overtaken |= other != party->holder && other->stage == HOLDER_BELIEVES;
    }
}

static void
grant(const struct party *party)
{
    party->primary->holder = party->no;
    party->primary->has_granted = true;
    party->holder->stage = HOLDER_BELIEVES;
    party->holder->link = party->holder->list_term = party->term;
    if (party->term == party->state->log.term) {
        overtake_others(party);
    }
}

static bool
is_free(const struct lock_primary *primary)
{
    return primary->holder == 0 && primary->reserved == 0;
}

/* The clients are alike, so the first one begins. */
static bool
take_lock(struct step *step)
{
    const struct party party = party_of(step);
    const struct lock_primary *primary = party.primary;
    if (party.holder->stage != HOLDER_NOT_YET || !primary->serves || !is_free(primary) ||
        (party.no > 1 && party.holder[-1].stage == HOLDER_NOT_YET) ||
        (primary->frozen_for != 0 && step->flaw != FLAW_NO_FREEZE) ||
        (primary->owed_forfeit != 0 && step->flaw != FLAW_NO_FORFEIT)) {
        return false;
    }
    grant(&party);
    return step_say(step, "client %u takes the lock in term %u", party.no, party.term);
}

/* A commit that has written nothing asks a majority, too. */
static bool
commit_work(struct step *step)
{
    const struct party party = party_of(step);
    if (party.holder->link != party.term || !party.primary->serves ||
        (party.term != party.state->log.term && step->flaw != FLAW_NO_MAJORITY)) {
        return false;
    }
    step_require(step, INVARIANT_ONE_HOLDER, !party.holder->is_overtaken);
    overtake_others(&party);
    return step_say(step, "client %u commits in term %u", party.no, party.term);
}

/* The router knows that it has sent an unlock, so that release needs no forfeit. */
static bool
unlock(struct step *step)
{
    const struct party party = party_of(step);
    if (party.holder->link != party.term || !party.primary->serves ||
        party.primary->frozen_for != 0) {
        return false;
    }
    party.primary->holder = party.holder->link = 0;
    if (step->flaw != FLAW_CLAIMS_UNLOCKED) {
        *party.holder = (struct holder){.stage = HOLDER_DONE};
    }
    return step_say(step, "client %u unlocks; the answer may be lost", party.no);
}

static bool
lose_link(struct step *step)
{
    const struct party party = party_of(step);
    if (party.holder->link != party.term) {
        return false;
    }
    party.holder->link = 0;
    return step_say(step, "client %u loses its link of term %u", party.no, party.term);
}

/* ---- claims ---- */

static bool
needs_inherited(const struct party *party)
{
    return party->holder->list_term == party->primary->taken.vouched_term;
}

/* The router's node lags as far as it may: it has just applied the end of the list's term. */
static bool
has_heard_forfeit(const struct step *step, const struct party *party)
{
    const struct model_log *log = &party->state->log;
    const struct model_entry forfeit = {.kind = MODEL_FORFEIT, .owner = party->no};
    const uint8_t end = model_log_end_of(log, party->holder->list_term);
    return model_log_count(log, forfeit, step->flaw == FLAW_EARLY_CLAIM ? 0 : end) > 0;
}

static bool
may_retake(const struct step *step, const struct party *party)
{
    const struct lock_primary *primary = party->primary;
    const struct holder *holder = party->holder;
    if (holder->has_replayed || !is_free(primary)) {
        return false;
    }
    if (step->flaw == FLAW_BLIND_RETAKE) {
        return true;
    }
    const bool vouches = holder->list_term + 1 == party->term || needs_inherited(party) ||
                         (step->flaw == FLAW_ANY_TERM && holder->list_term < party->term);
    return vouches && !has_heard_forfeit(step, party) &&
           (!primary->has_granted || step->flaw == FLAW_NO_FILTER) &&
           !(needs_inherited(party) && primary->taken.has_granted);
}

static bool
must_wait(const struct step *step, const struct party *party)
{
    const struct lock_primary *primary = party->primary;
    const bool is_reserved = primary->reserved == party->no;
    return ((is_reserved || needs_inherited(party)) && !primary->taken.is_confirmed &&
            step->flaw != FLAW_UNCONFIRMED) ||
           (!is_reserved && primary->frozen_for != 0);
}

static bool
claim(struct step *step)
{
    const struct party party = party_of(step);
    struct holder *holder = party.holder;
    if (holder->stage != HOLDER_BELIEVES || holder->link != 0 || !party.primary->serves ||
        must_wait(step, &party)) {
        return false;
    }
    if (party.primary->reserved == party.no) {
        step->goals |= GOAL_RESERVED;
        party.primary->reserved = 0;
    } else if (may_retake(step, &party)) {
        step->goals |= needs_inherited(&party) ? GOAL_INHERIT : GOAL_RETAKE;
    } else {
        *holder = (struct holder){.stage = HOLDER_DONE};
        return step_say(step, "client %u is told that its lock is lost", party.no);
    }
    holder->has_replayed = is_of_transaction(step);
    grant(&party);
    return step_say(step, "client %u gets its lock again in term %u", party.no, party.term);
}

/* ---- primaries ---- */

static bool
end_lost_session(struct step *step)
{
    const struct party party = party_of(step);
    if (party.primary->holder != party.no || party.holder->link == party.term) {
        return false;
    }
    party.primary->holder = 0;
    party.primary->owed_forfeit = party.no;
    return step_say(step, "the primary of term %u frees the lock of client %u", party.term,
                    party.no);
}

static bool
log_forfeit(struct step *step)
{
    struct lock_state *state = step->state;
    struct lock_primary *primary = &state->primaries[state->log.term - 1];
    if (primary->owed_forfeit == 0 || primary->frozen_for != 0) {
        return false;
    }
    model_log_commit(&state->log, (struct model_entry){.kind = MODEL_FORFEIT,
                                                       .term = state->log.term,
                                                       .owner = primary->owed_forfeit});
    primary->owed_forfeit = 0;
    return step_say(step, "entry %u is agreed: a forfeit", state->log.agreed);
}

/* The holder's node is silent, or the confirmation has not come in time. */
static void
drop_offer(struct lock_primary *primary)
{
    primary->reserved = 0;
    if (!primary->taken.is_confirmed) {
        primary->taken = (struct offer){0};
    }
}

static bool
stop_waiting(struct step *step)
{
    const struct party party = party_of(step);
    if (party.primary->taken.number == 0) {
        return false;
    }
    drop_offer(party.primary);
    return step_say(step, "the primary of term %u drops what is reserved", party.term);
}

/* The second half of the choices sends the offer to a node that will not be elected. */
static bool
freeze(struct step *step)
{
    const struct party party = party_of(step);
    struct lock_state *state = party.state;
    struct lock_primary *primary = party.primary;
    if (!primary->serves || primary->frozen_for != 0 ||
        state->offer_count == OFFERS + step->depth) {
        return false;
    }
    if (!primary->taken.is_confirmed) {
        drop_offer(primary);
    }
    primary->frozen_for = ++state->offer_count;
    const bool has_granted = primary->has_granted || primary->taken.has_granted;
    if (step->choice < TERMS_MAX && party.term == state->log.term) {
        state->offer = (struct offer){
            .number = primary->frozen_for,
            .term = party.term,
            .holder = is_of_transaction(step) ? 0 : MAX(primary->holder, primary->reserved),
            .vouched_term = primary->taken.vouched_term != 0 ? primary->taken.vouched_term
                                                             : (uint8_t)(party.term - 1),
            .has_granted = has_granted && step->flaw != FLAW_FILTER_STAYS};
    }
    return step_say(step, "the primary of term %u makes offer %u%s", party.term,
                    primary->frozen_for, step->choice < TERMS_MAX ? "" : " to another node");
}

static bool
thaw(struct step *step)
{
    const struct party party = party_of(step);
    if (!party.primary->serves || party.primary->frozen_for == 0) {
        return false;
    }
    party.primary->frozen_for = 0;
    return step_say(step, "the primary of term %u gives up its switchover", party.term);
}

/* A primary that is killed does the same, and never confirms. */
static bool
step_down(struct step *step)
{
    const struct party party = party_of(step);
    if (!party.primary->serves) {
        return false;
    }
    *party.primary = (struct lock_primary){.frozen_for = party.primary->frozen_for};
    return step_say(step, "the primary of term %u stops serving", party.term);
}

static bool
confirm(struct step *step)
{
    const struct party party = party_of(step);
    if (party.primary->serves || party.primary->frozen_for == 0) {
        return false;
    }
    struct offer *offer =
        party.term == party.state->log.term ? &party.state->offer : &party.primary[1].taken;
    if (offer->number == 0 ||
        (offer->number != party.primary->frozen_for && step->flaw != FLAW_ANY_OFFER)) {
        return false;
    }
    offer->is_confirmed = true;
    return step_say(step, "the primary of term %u confirms offer %u", party.term,
                    party.primary->frozen_for);
}

/* With the choice 1, the node that has the offer wins. */
static bool
elect(struct step *step)
{
    struct lock_state *state = step->state;
    if (state->log.term == MIN(TERMS + step->depth, TERMS_MAX) ||
        (step->choice == 1 && state->offer.number == 0)) {
        return false;
    }
    struct lock_primary *primary = &state->primaries[state->log.term];
    model_log_elect(&state->log);
    primary->serves = true;
    if (step->choice == 1) {
        primary->taken = state->offer;
        primary->reserved = state->offer.holder;
        primary->has_granted = primary->reserved != 0;
    }
    state->offer = (struct offer){0};
    return step_say(step, "term %u begins with entry %u%s", state->log.term, state->log.agreed,
                    step->choice == 1 ? ", on the node that has the offer" : "");
}

#define PARTY_COUNT (CLIENT_COUNT * TERMS_MAX)

static const struct move moves[] = {
    {take_lock, PARTY_COUNT, true},
    {commit_work, PARTY_COUNT, true},
    {unlock, PARTY_COUNT, true},
    {lose_link, PARTY_COUNT, true},
    {claim, PARTY_COUNT, true},
    {end_lost_session, PARTY_COUNT, true},
    {log_forfeit, 1, true},
    {stop_waiting, TERMS_MAX, true},
    {freeze, 2 * TERMS_MAX, true},
    {thaw, TERMS_MAX, true},
    {step_down, TERMS_MAX, true},
    {confirm, TERMS_MAX, true},
    {elect, 2, true},
};

const struct model lock_model = {.state_bytes = sizeof(struct lock_state),
                                 .begin = begin,
                                 .moves = moves,
                                 .move_count = ARRAY_SIZE(moves)};
