/* routine_model.c: a switchover passes over a routine that has only read. It stands for drain()
 * in node/client/hold.c, and for sql/session/reads.c and handover.c.
 *
 * A client sends two units, each a routine or a Query of several statements. Their reads are
 * strong, but the primary asks the voters only at the end of a unit. A former primary cannot do
 * that, so the drain asks for the unit before it passes over it. The primary may be deposed
 * without knowing it. Its successor has no faults, and runs a refused unit in one step.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/models.h"

#define SWITCHOVERS 2U /* at depth 0; all but the last are given up */

enum primary_stage {
    PRIMARY_SERVES,
    PRIMARY_DRAINS,
    PRIMARY_DRAINED, /* it still admits writers while it offers the advisory locks */
    PRIMARY_FORMER,
};

enum confirmation { ROUTINE_UNCONFIRMED, ROUTINE_ASKED_FOR, ROUTINE_CONFIRMED };
enum question { QUESTION_NONE, QUESTION_OPEN, QUESTION_YES, QUESTION_NO };

struct routine {
    bool is_running;
    uint8_t statement_no;
    uint8_t confirmation;
    uint8_t effects; /* of its open transaction */
    bool has_part;   /* it counts as partly committed */
    bool has_rest;   /* only what follows its last 'C' would run anew */
    bool must_ask;   /* it has read from a snapshot that is not confirmed */
    /* Only the checks read these. */
    uint8_t committed; /* its effects in the log that a second run would repeat */
    bool is_stale;     /* a commit that it does not see was acknowledged before its start */
    bool has_committed_nothing, is_passed_over;
};

struct routine_state {
    uint8_t stage, question, switchover_count;
    bool is_deposed; /* and another primary has acknowledged a commit */
    bool has_timed_out;
    uint8_t unit_no;
    struct routine routine;
};

static void
begin(struct step *step)
{
    ((struct routine_state *)step->state)->stage = PRIMARY_SERVES;
}

static bool
is_finished(const void *state)
{
    return ((const struct routine_state *)state)->unit_no == ROUTINE_UNIT_COUNT;
}

static const char *
unit_at_hand(const struct step *step)
{
    const struct routine_setup *setup = step->setup;
    return setup->units[((const struct routine_state *)step->state)->unit_no];
}

static uint8_t
effect_of(char statement)
{
    return statement == 'X' ? 1 : statement == 'Y' ? 2 : statement == 'n' ? 4 : 0;
}

/* The voters would confirm the primary, and agree on its commits. */
static bool
leads(const struct routine_state *state)
{
    return state->stage != PRIMARY_FORMER && !state->is_deposed;
}

/* ---- the client's units ---- */

static void
end_unit(struct step *step)
{
    struct routine_state *state = step->state;
    const uint8_t kept =
        step->flaw == FLAW_KEEPS_CONFIRMATION ? state->routine.confirmation : 0;
    state->routine = (struct routine){.confirmation = kept};
    state->unit_no++;
}

/* A drain holds new units, but not those of a block that it gives time to go on. */
static bool
start_unit(struct step *step)
{
    struct routine_state *state = step->state;
    if (is_finished(state) || state->routine.is_running) {
        return false;
    }
    if (state->stage >= PRIMARY_DRAINED) {
        if (state->stage == PRIMARY_DRAINED) {
            return false;
        }
        end_unit(step);
        return step_say(step, "unit %u runs on the next primary", state->unit_no);
    }
    state->routine.is_running = true;
    state->routine.is_stale = state->is_deposed;
    return step_say(step, "the client sends \"%s\"", unit_at_hand(step));
}

/* A drain that has ended in time costs no error, and no reader a second run. */
static bool
refuse(struct step *step, bool is_reader)
{
    struct routine_state *state = step->state;
    const struct routine routine = state->routine;
    step_require(step, INVARIANT_DRAINED,
                 state->is_deposed || state->has_timed_out || !(routine.has_part || is_reader));
    end_unit(step);
    if (routine.has_part) {
        step->goals |= GOAL_PARTLY;
        return step_say(step, "  it is refused behind a part that is committed");
    }
    step_require(step, INVARIANT_ONCE, routine.committed == 0);
    step->goals |= routine.is_passed_over && routine.has_committed_nothing ? GOAL_REPEAT : 0;
    step->goals |= routine.is_passed_over && routine.has_rest ? GOAL_REST : 0;
    return step_say(step, "  it is refused, and runs anew on the next primary");
}

/* A transaction without effects commits nothing, so it needs no primary. What it has read is
 * still to be confirmed. An agreed commit confirms all that. */
static void
commit(struct step *step)
{
    struct routine_state *state = step->state;
    struct routine *routine = &state->routine;
    if (routine->effects == 0) {
        routine->has_committed_nothing = true;
        routine->has_part = step->flaw == FLAW_EMPTY_IS_PART ||
                            (routine->has_part && step->flaw != FLAW_EMPTY_ENDS_PART);
        routine->must_ask &= step->flaw != FLAW_EMPTY_CONFIRMS;
        return;
    }
    routine->has_part |=
        (routine->effects != effect_of('n') || step->flaw != FLAW_ONLY_ROWS_COUNT) &&
        !(routine->has_rest && step->flaw == FLAW_REST_HIDES_PART);
    routine->committed |= routine->effects;
    routine->effects = 0;
    routine->must_ask = false;
}

/* As session__confirm_snapshot(). */
static bool
answer(struct step *step)
{
    struct routine_state *state = step->state;
    const struct routine *routine = &state->routine;
    const bool is_former = state->stage == PRIMARY_FORMER;
    if (routine->must_ask && routine->confirmation != ROUTINE_CONFIRMED && !leads(state) &&
        !(is_former && step->flaw == FLAW_FORMER_ANSWERS)) {
        return refuse(step, true);
    }
    step_require(step, INVARIANT_FRESH, !routine->is_stale);
    step->goals |= is_former && routine->must_ask ? GOAL_STAY : 0;
    end_unit(step);
    return step_say(step, "  the client gets its answer");
}

/* As client_complete_statement(). The statements before the COMMIT have their answers. */
static bool
begin_rest(struct step *step)
{
    struct routine_state *state = step->state;
    struct routine *routine = &state->routine;
    if (routine->must_ask && routine->confirmation != ROUTINE_CONFIRMED && !leads(state)) {
        return refuse(step, true);
    }
    step_require(step, INVARIANT_FRESH, !routine->is_stale);
    routine->has_rest = true;
    routine->has_part = false;
    routine->committed = step->flaw == FLAW_FRONT_RUNS_ANEW ? routine->committed : 0;
    return true;
}

/* As hold_admits_part(): behind the drain, a unit waits while it can still run anew. */
static bool
is_sealed(const struct step *step)
{
    const struct routine_state *state = step->state;
    return state->stage == PRIMARY_DRAINED && !state->has_timed_out &&
           !state->routine.has_part && step->flaw != FLAW_NO_SEAL;
}

/* The last transaction of a unit commits behind its last statement. */
static bool
run_statement(struct step *step)
{
    struct routine_state *state = step->state;
    struct routine *routine = &state->routine;
    if (!routine->is_running || (unit_at_hand(step)[routine->statement_no] == 'c' &&
                                 routine->effects != 0 && is_sealed(step))) {
        return false;
    }
    const char statement = unit_at_hand(step)[routine->statement_no++];
    const bool commits = statement == 'c' || statement == 'C' || statement == '\0';
    step_say(step, "the unit runs '%c'", statement == '\0' ? '.' : statement);
    if (effect_of(statement) != 0 ? state->stage == PRIMARY_FORMER
                                  : commits && routine->effects != 0 && !leads(state)) {
        return refuse(step, false);
    }
    routine->effects |= effect_of(statement);
    routine->must_ask |= statement == 'r';
    if (statement == 'c' || (commits && routine->effects != 0)) {
        commit(step);
    }
    return statement == 'C' ? begin_rest(step) : statement != '\0' || answer(step);
}

/* ---- the switchover ---- */

/* As sql/session/reading_rest.c. */
static bool
has_only_reads_left(const struct step *step)
{
    const struct routine *routine = &((const struct routine_state *)step->state)->routine;
    const char *rest = unit_at_hand(step) + routine->statement_no;
    if (step->flaw == FLAW_NEXT_READ_COUNTS) {
        return rest[0] == 'r';
    }
    while (*rest != '\0' && effect_of(*rest) == 0) {
        rest++;
    }
    return *rest == '\0' || step->flaw == FLAW_PASSES_PART;
}

static bool
only_reads(const struct step *step)
{
    const struct routine *routine = &((const struct routine_state *)step->state)->routine;
    return routine->is_running && routine->effects == 0 &&
           (!routine->has_part || has_only_reads_left(step));
}

static bool
begin_drain(struct step *step)
{
    struct routine_state *state = step->state;
    if (state->stage != PRIMARY_SERVES ||
        state->switchover_count == SWITCHOVERS + step->depth) {
        return false;
    }
    state->switchover_count++;
    state->stage = PRIMARY_DRAINS;
    return step_say(step, "a switchover begins to drain");
}

/* As sql_ask_for_routines(). */
static bool
ask_voters(struct step *step)
{
    struct routine_state *state = step->state;
    if (state->stage != PRIMARY_DRAINS || state->question != QUESTION_NONE ||
        !only_reads(step) || state->routine.confirmation != ROUTINE_UNCONFIRMED) {
        return false;
    }
    state->routine.confirmation = ROUTINE_ASKED_FOR;
    state->question = QUESTION_OPEN;
    return step_say(step, "the drain asks the voters for the routine");
}

static bool
vote(struct step *step)
{
    struct routine_state *state = step->state;
    if (state->question != QUESTION_OPEN) {
        return false;
    }
    state->question = leads(state) ? QUESTION_YES : QUESTION_NO;
    return step_say(step, "the voters %s the primary", leads(state) ? "confirm" : "deny");
}

/* As sql_answer_routines(). The answer counts only for a routine that was asked for. */
static bool
pass_answer_on(struct step *step)
{
    struct routine_state *state = step->state;
    struct routine *routine = &state->routine;
    if (state->question < QUESTION_YES) {
        return false;
    }
    if (routine->confirmation == ROUTINE_ASKED_FOR ||
        (routine->is_running && step->flaw == FLAW_LATE_ROUTINE)) {
        routine->confirmation = state->question == QUESTION_YES || step->flaw == FLAW_ANY_ANSWER
                                    ? ROUTINE_CONFIRMED
                                    : ROUTINE_UNCONFIRMED;
    }
    state->question = QUESTION_NONE;
    return step_say(step, "the drain passes their answer on");
}

/* With the choice 1 the drain times out. */
static bool
end_drain(struct step *step)
{
    struct routine_state *state = step->state;
    struct routine *routine = &state->routine;
    const bool passes = only_reads(step) && (routine->confirmation == ROUTINE_CONFIRMED ||
                                             step->flaw == FLAW_PASSES_UNCONFIRMED);
    const bool is_drained = passes || !routine->is_running;
    if (state->stage != PRIMARY_DRAINS || state->question != QUESTION_NONE ||
        is_drained == (step->choice == 1)) {
        return false;
    }
    state->stage = PRIMARY_DRAINED;
    state->has_timed_out = !is_drained;
    routine->is_passed_over = passes;
    return step_say(step, "the drain %s",
                    passes       ? "passes over the unit"
                    : is_drained ? "ends"
                                 : "times out");
}

/* With the choice 1 the target does not take over. */
static bool
hand_over(struct step *step)
{
    struct routine_state *state = step->state;
    if (state->stage != PRIMARY_DRAINED) {
        return false;
    }
    state->stage = step->choice == 0 ? PRIMARY_FORMER : PRIMARY_SERVES;
    return step_say(step, "the primary %s", step->choice == 0 ? "hands over" : "goes on");
}

static bool
depose(struct step *step)
{
    struct routine_state *state = step->state;
    if (!leads(state)) {
        return false;
    }
    state->is_deposed = true;
    return step_say(step, "another node is elected, and acknowledges a commit");
}

static const struct move moves[] = {
    {start_unit, 1, false}, {run_statement, 1, false},  {ask_voters, 1, false},
    {vote, 1, false},       {pass_answer_on, 1, false}, {end_drain, 2, false},
    {hand_over, 2, false},  {begin_drain, 1, true},     {depose, 1, true},
};

const struct model routine_model = {.state_bytes = sizeof(struct routine_state),
                                    .begin = begin,
                                    .moves = moves,
                                    .move_count = ARRAY_SIZE(moves),
                                    .is_finished = is_finished};
