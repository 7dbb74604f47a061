/* lease_model.c: three voters, their promises, and the lease of a leader (rule 17). It stands
 * for cluster/reads and core_promise() in cluster/consensus.
 *
 * Time passes in ticks of the fastest clock, by which promises end. A leader's clock may miss
 * one tick in PROMISE_TICKS, and its lease is one tick shorter than the promise. The product
 * has a tenth in place of this third. Messages take any time, and may be lost. An election has
 * no timeout, so only the promises hold it back. A term goes on by any number (rule 5).
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/models.h"

#define VOTER_COUNT 3U
#define PROMISE_TICKS 3U /* the last voter is set to one less */
#define TERMS 3U         /* at depth 0 */
#define TERMS_MAX 5U

enum voter_role { VOTER_FOLLOWS, VOTER_STANDS, VOTER_TAKES_OVER, VOTER_LEADS };

struct voter {
    uint8_t role, term;
    uint8_t log_term;     /* of its last entry */
    uint8_t promise_left; /* ticks */
    /* Of a leader. Its log_term is its term once the first entry of that is agreed. */
    struct leading {
        uint8_t lease_left;
        bool has_round, has_handed_over;
        uint8_t round_age;
        uint8_t pong_ticks; /* the promise in a pong that is on its way; 0: none */
    } leading;
};

struct lease_state {
    struct voter voters[VOTER_COUNT];
    uint8_t agreed_term;          /* of the newest acknowledged commit */
    uint8_t used_terms;           /* a bit for each: no two candidates draw the same one */
    uint8_t order_to, order_term; /* an order to take over that is on its way; term 0: none */
    uint8_t exact_ticks;          /* until a leader's clock may miss one again */
};

/* The two voters of a move. A choice below VOTER_COUNT names only the first one. */
struct pair {
    struct lease_state *state;
    struct voter *own, *other;
    unsigned own_no, other_no; /* from 1 */
};

#define PAIR_COUNT (VOTER_COUNT * (VOTER_COUNT - 1))

static struct pair
pair_of(const struct step *step)
{
    struct lease_state *state = step->state;
    const unsigned own = step->choice % VOTER_COUNT;
    const unsigned other = (own + 1 + step->choice / VOTER_COUNT) % VOTER_COUNT;
    return (struct pair){state, &state->voters[own], &state->voters[other], own + 1, other + 1};
}

static uint8_t
promise_ticks(unsigned voter_no)
{
    return voter_no == VOTER_COUNT ? PROMISE_TICKS - 1 : PROMISE_TICKS;
}

static void
follow(struct voter *voter, uint8_t term)
{
    voter->role = VOTER_FOLLOWS;
    voter->term = term;
    voter->leading = (struct leading){0};
}

static void
begin(struct step *step)
{
    struct lease_state *state = step->state;
    for (unsigned i = 0; i < VOTER_COUNT; i++) {
        state->voters[i].term = state->voters[i].log_term = 1;
    }
    state->voters[0].role = VOTER_LEADS;
    state->agreed_term = 1;
}

static uint8_t
one_less(uint8_t ticks)
{
    return ticks == 0 ? 0 : (uint8_t)(ticks - 1);
}

/* With the choice 1 the clocks of the leaders miss the tick. */
static bool
tick(struct step *step)
{
    struct lease_state *state = step->state;
    const bool misses = step->choice == 1;
    if (misses && state->exact_ticks > 0 && step->flaw != FLAW_SLOW_CLOCK) {
        return false;
    }
    state->exact_ticks = misses ? PROMISE_TICKS - 1 : one_less(state->exact_ticks);
    for (unsigned i = 0; i < VOTER_COUNT; i++) {
        struct leading *leading = &state->voters[i].leading;
        state->voters[i].promise_left = one_less(state->voters[i].promise_left);
        if (!misses) {
            leading->lease_left = one_less(leading->lease_left);
        }
        if (!misses && leading->has_round && leading->round_age < PROMISE_TICKS) {
            leading->round_age++;
        }
    }
    return step_say(step, "a tick passes%s", misses ? ", which a leader's clock misses" : "");
}

static bool
restart(struct step *step)
{
    const struct pair pair = pair_of(step);
    follow(pair.own, pair.own->term);
    pair.own->promise_left = step->flaw == FLAW_START_FORGETS ? 0 : promise_ticks(pair.own_no);
    return step_say(step, "node %u restarts", pair.own_no);
}

/* ---- elections ---- */

/* The choice names a voter and its new term. A candidate may try again in a later term. */
static bool
stand(struct step *step)
{
    struct lease_state *state = step->state;
    const uint8_t no = step->choice % VOTER_COUNT, term = step->choice / VOTER_COUNT + 1;
    struct voter *voter = &state->voters[no];
    const bool is_ordered = voter->role == VOTER_TAKES_OVER ||
                            (state->order_to == no && state->order_term == voter->term);
    if (voter->role == VOTER_LEADS || term <= voter->term || term > TERMS + step->depth ||
        (state->used_terms & 1U << term) != 0 ||
        (voter->promise_left > 0 && !is_ordered && step->flaw != FLAW_STANDS_ANYWAY)) {
        return false;
    }
    state->used_terms |= (uint8_t)(1U << term);
    voter->role = is_ordered ? VOTER_TAKES_OVER : VOTER_STANDS;
    voter->term = term;
    return step_say(step, "node %u stands in term %u%s", no + 1U, term,
                    is_ordered ? ", by order" : "");
}

/* One vote makes a majority. A voter whose log is newer only takes the term. */
static bool
ask_for_vote(struct step *step)
{
    const struct pair pair = pair_of(step);
    const bool overrides = pair.own->role == VOTER_TAKES_OVER;
    if ((pair.own->role != VOTER_STANDS && !overrides) || pair.other->term >= pair.own->term ||
        (pair.other->promise_left > 0 && !overrides && step->flaw != FLAW_VOTES_ANYWAY)) {
        return false;
    }
    follow(pair.other, pair.own->term);
    if (pair.other->log_term > pair.own->log_term) {
        return step_say(step, "node %u refuses node %u its vote", pair.other_no, pair.own_no);
    }
    step->goals |= pair.other->promise_left > 0 ? GOAL_HANDOVER : 0;
    pair.own->role = VOTER_LEADS;
    return step_say(step, "node %u elects node %u", pair.other_no, pair.own_no);
}

static bool
replicate(struct step *step)
{
    const struct pair pair = pair_of(step);
    if (pair.own->role != VOTER_LEADS || pair.other->term > pair.own->term) {
        return false;
    }
    follow(pair.other, pair.own->term);
    pair.state->agreed_term = pair.own->log_term = pair.other->log_term = pair.own->term;
    return step_say(step, "node %u commits in term %u with node %u", pair.own_no,
                    pair.own->term, pair.other_no);
}

static bool
hand_over(struct step *step)
{
    const struct pair pair = pair_of(step);
    if (pair.own->role != VOTER_LEADS || pair.other->log_term != pair.own->term ||
        pair.state->order_term >= pair.own->term) {
        return false;
    }
    pair.state->order_to = (uint8_t)(pair.other_no - 1);
    pair.state->order_term = pair.own->term;
    pair.own->leading.has_handed_over = step->flaw != FLAW_RENEWS_LEASE;
    if (step->flaw != FLAW_KEEPS_LEASE) {
        pair.own->leading.lease_left = 0;
    }
    return step_say(step, "node %u orders node %u to take over", pair.own_no, pair.other_no);
}

/* ---- the lease ---- */

static bool
begin_round(struct step *step)
{
    const struct pair pair = pair_of(step);
    struct leading *leading = &pair.own->leading;
    if (pair.own->role != VOTER_LEADS ||
        (pair.own->log_term != pair.own->term && step->flaw != FLAW_EARLY_ROUND)) {
        return false;
    }
    leading->has_round = true;
    leading->round_age = 0;
    leading->pong_ticks = step->flaw == FLAW_LEASE_ALONE ? PROMISE_TICKS : 0;
    return step_say(step, "node %u sends pings", pair.own_no);
}

/* One pong makes a majority, so the leader keeps only the last one. */
static bool
answer_ping(struct step *step)
{
    const struct pair pair = pair_of(step);
    if (!pair.own->leading.has_round || pair.other->role != VOTER_FOLLOWS ||
        (pair.other->term != pair.own->term && step->flaw != FLAW_OLD_TERM_PROMISE)) {
        return false;
    }
    pair.other->promise_left = promise_ticks(pair.other_no);
    pair.own->leading.pong_ticks =
        promise_ticks(step->flaw == FLAW_OWN_PROMISE ? pair.own_no : pair.other_no);
    return step_say(step, "node %u promises node %u %u ticks", pair.other_no, pair.own_no,
                    pair.other->promise_left);
}

static bool
hear_pong(struct step *step)
{
    const struct pair pair = pair_of(step);
    struct leading *leading = &pair.own->leading;
    if (leading->pong_ticks == 0) {
        return false;
    }
    const int left = leading->pong_ticks - (step->flaw == FLAW_NO_MARGIN ? 0 : 1) -
                     (step->flaw == FLAW_COUNTS_FROM_PONG ? 0 : leading->round_age);
    if (!leading->has_handed_over && left > leading->lease_left) {
        leading->lease_left = (uint8_t)left;
    }
    leading->has_round = false;
    leading->round_age = leading->pong_ticks = 0;
    return step_say(step, "node %u ends its round; its lease has %u ticks", pair.own_no,
                    leading->lease_left);
}

static bool
read_strongly(struct step *step)
{
    const struct pair pair = pair_of(step);
    if (pair.own->leading.lease_left == 0) {
        return false;
    }
    step_require(step, INVARIANT_FRESH, pair.own->log_term == pair.state->agreed_term);
    step->goals |= pair.own->term > 1 ? GOAL_LEASE : 0;
    return step_say(step, "node %u reads under its lease", pair.own_no);
}

static const struct move moves[] = {
    {read_strongly, VOTER_COUNT, true},
    {begin_round, VOTER_COUNT, true},
    {answer_ping, PAIR_COUNT, true},
    {hear_pong, VOTER_COUNT, true},
    {tick, 2, true},
    {stand, (VOTER_COUNT * TERMS_MAX), true},
    {ask_for_vote, PAIR_COUNT, true},
    {replicate, PAIR_COUNT, true},
    {hand_over, PAIR_COUNT, true},
    {restart, VOTER_COUNT, true},
};

const struct model lease_model = {.state_bytes = sizeof(struct lease_state),
                                  .begin = begin,
                                  .moves = moves,
                                  .move_count = ARRAY_SIZE(moves)};
