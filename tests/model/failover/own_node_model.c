/* own_node_model.c: a client whose own node may be the primary (rule 16). It stands for
 * report_failure() in node/client/client_message.c, for client_anew.c and client_rest.c there,
 * and for node/router/replay.c and weigh() in relay_there.c.
 *
 * Each run of a unit begins on the own node or on another one. Both can be deposed, and the
 * other one can die. The router learns from the log what a dead primary has committed, which
 * unit_model.c checks. It has heard no answer of that run, since one would prevent a repeat.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/models.h"

#include <string.h>

#define FAULTS 5U /* at depth 0 */
#define STRETCHES_MAX 3U
#define SEVERAL_REFUSALS 3U

enum place { PLACE_NONE, PLACE_HERE, PLACE_THERE };
enum record_stage { RECORD_KEPT, RECORD_DROPPED, RECORD_COMPARED };
enum commit_stage { COMMIT_NONE, COMMIT_SUBMITTED, COMMIT_TOO_LATE };

enum told {
    TOLD_NOTHING,
    TOLD_COMMITTED,
    TOLD_FAILED,  /* 40001, or 08006 for a statement by itself */
    TOLD_PARTLY,  /* 08007: a part has committed */
    TOLD_UNKNOWN, /* 08007, or the client's node is gone */
};

/* The session that runs the client's units. Positions are offsets in the script. */
struct run {
    uint8_t place, at;
    uint8_t rest_at; /* behind its last 'C', or 0 */
    uint8_t commit, rows, version;
    bool is_deposed, is_second, has_setval;
    bool is_plain;           /* its unit has no statement that begins or ends a block */
    bool has_announced_part; /* client->has_committed_part */
    bool has_front_effects;  /* that was so at its last 'C' */
    bool has_committed, has_rest_committed;
};

struct own_state {
    struct run run;
    /* The client's node. Its record has answered units if record_at < unit_at. */
    uint8_t stage, record_at, unit_at;
    uint8_t lost_count;
    bool is_second_run, has_committed_front;
    uint8_t told, told_version;
    /* The agreed log. Only the rival changes the row that the client reads. */
    uint8_t rows, version, setval_count;
    /* Only the bounds and the checks read these. */
    uint8_t fault_count, replay_count;
    uint8_t free_count, loss_count;     /* refusals that must cost nothing, and other losses */
    uint8_t dead_counts[STRETCHES_MAX]; /* primaries, for each stretch between two 'C' */
    bool has_crashed;
};

static const char *
script_of(const struct step *step)
{
    return ((const struct own_node_setup *)step->setup)->script;
}

static uint8_t
row_of(char statement)
{
    return statement == 'X' ? 1 : statement == 'Y' ? 2 : 0;
}

/* The unit at hand has one of these statements. */
static bool
unit_has(const struct step *step, const char *statements)
{
    const char *unit = script_of(step) + ((const struct own_state *)step->state)->unit_at;
    return strcspn(unit, statements) < strcspn(unit, "|");
}

static bool
has_answers(const struct own_state *state)
{
    return state->record_at < state->unit_at;
}

static uint8_t *
dead_count_at_hand(const struct step *step)
{
    struct own_state *state = step->state;
    unsigned stretch_no = 0;
    for (unsigned i = 0; i < state->run.at; i++) {
        stretch_no += script_of(step)[i] == 'C';
    }
    ASSERT(stretch_no < STRETCHES_MAX);
    return &state->dead_counts[stretch_no];
}

static void
begin(struct step *step)
{
    ((struct own_state *)step->state)->stage = RECORD_KEPT;
}

static bool
is_finished(const void *state)
{
    return ((const struct own_state *)state)->told != TOLD_NOTHING;
}

/* ---- the client's node ---- */

static bool
tell(struct step *step, enum told told)
{
    static const char *const texts[] = {"", "that all has committed", "40001 or 08006",
                                        "that a part has committed", "no outcome"};
    struct own_state *state = step->state;
    state->told = (uint8_t)told;
    state->run = (struct run){0};
    return step_say(step, "  the client hears %s", texts[told]);
}

/* The error that a loss has caused. Another primary does not know of an earlier front. */
static bool
fail(struct step *step, bool knows_front)
{
    const struct own_state *state = step->state;
    const bool is_partly =
        state->run.has_committed || (state->has_committed_front && knows_front);
    return tell(step, is_partly ? TOLD_PARTLY : TOLD_FAILED);
}

static bool
run_again(struct step *step)
{
    ((struct own_state *)step->state)->run = (struct run){0};
    return step_say(step, "  the unit is to run again");
}

/* As begin_replay() and run_next_unit(). */
static bool
replay(struct step *step, bool is_refused_here)
{
    struct own_state *state = step->state;
    if (state->stage != RECORD_KEPT) {
        return fail(step, true);
    }
    if (!has_answers(state)) {
        const bool is_anew = is_refused_here && step->flaw != FLAW_REFUSAL_COUNTS;
        state->stage = is_anew ? RECORD_KEPT : RECORD_DROPPED;
        return run_again(step);
    }
    const bool is_blind = is_refused_here && step->flaw == FLAW_ANSWERED_ANEW;
    state->stage = is_blind ? RECORD_KEPT : RECORD_COMPARED;
    state->unit_at = state->record_at;
    state->replay_count++;
    state->run = (struct run){0};
    return step_say(step, "  the block is to be replayed");
}

/* As replay_begin_rest(). */
static void
record_rest(struct step *step, bool has_front_committed)
{
    struct own_state *state = step->state;
    state->stage = RECORD_KEPT;
    state->record_at = state->unit_at =
        step->flaw == FLAW_FRONT_ANEW ? state->record_at : state->run.rest_at;
    state->is_second_run = state->run.is_second;
    state->has_committed_front |= has_front_committed && step->flaw != FLAW_FORGETS_FRONT;
}

/* With the choice 0 the own node is the primary. */
static bool
route(struct step *step)
{
    struct own_state *state = step->state;
    if (is_finished(state) || state->run.place != PLACE_NONE) {
        return false;
    }
    const bool is_here = step->choice == 0;
    if (step->flaw != FLAW_REFUSAL_FORGETS) {
        state->lost_count = state->is_second_run; /* as in relay__run_there() */
    } else if (is_here) {
        state->lost_count = 0;
    }
    state->run = (struct run){.place = is_here ? PLACE_HERE : PLACE_THERE,
                              .at = state->unit_at,
                              .is_second = state->is_second_run,
                              .is_plain = !unit_has(step, "bC")};
    return step_say(step, "\"%s\" begins on %s", script_of(step) + state->unit_at,
                    is_here ? "the client's own node" : "another node");
}

/* The end of a unit that leaves the client in its block. */
static bool
end_unit(struct step *step)
{
    struct own_state *state = step->state;
    if (state->stage == RECORD_COMPARED) {
        if (state->run.version != state->told_version) {
            step->goals |= GOAL_DIFFERS;
            return fail(step, true);
        }
        const bool is_free = step->flaw == FLAW_OWN_REPLAY_FREE && !state->is_second_run;
        state->stage = is_free ? RECORD_KEPT : RECORD_DROPPED;
    } else if (state->replay_count == 0) { /* else the client has had these answers */
        state->told_version = state->run.version;
        state->is_second_run = false;
    }
    state->unit_at = state->run.at;
    state->run.is_second = state->is_second_run;
    state->run.is_plain = false;
    state->lost_count = state->is_second_run;
    return true;
}

/* ---- losses ---- */

/* Nothing that the session has committed or set would be done again. */
static bool
may_go_on(const struct step *step)
{
    const struct run *run = &((const struct own_state *)step->state)->run;
    const bool is_rest_clean =
        run->rest_at > 0 && (!run->has_rest_committed || step->flaw == FLAW_REST_PART_ANEW);
    return (!run->has_committed || is_rest_clean) &&
           (!run->has_setval || step->flaw == FLAW_SETVAL_ANEW);
}

static bool
refuse_here(struct step *step)
{
    struct own_state *state = step->state;
    const struct run *run = &state->run;
    const bool is_free = !has_answers(state) && state->loss_count == 0;
    state->free_count += is_free;
    state->loss_count += !is_free;
    state->is_second_run &= step->flaw != FLAW_REFUSAL_ENDS_RUN;
    step_say(step, "the own node refuses the unit");
    if (run->is_plain && !run->has_setval &&
        (!run->has_announced_part || step->flaw == FLAW_PART_ANEW)) {
        return run_again(step); /* as client_may_run_anew(), which needs no record */
    }
    if (step->flaw == FLAW_REFUSAL_RECORDS && !has_answers(state)) {
        state->stage = RECORD_KEPT;
    }
    return may_go_on(step) ? replay(step, true) : fail(step, true);
}

static bool
refuse_there(struct step *step)
{
    struct own_state *state = step->state;
    state->loss_count++;
    step_say(step, "the other node refuses the unit");
    if (!may_go_on(step)) {
        return fail(step, step->flaw != FLAW_PASSES_40001);
    }
    if (state->run.rest_at > state->unit_at) { /* as relay__pass_front() */
        record_rest(step, step->flaw == FLAW_REST_AS_FRONT ? state->run.has_announced_part
                                                           : state->run.has_front_effects);
        return state->lost_count == 0 ? replay(step, false) : fail(step, true);
    }
    return has_answers(state) ? replay(step, false) : run_again(step);
}

/* The other node has died, and the log has told what the run has committed. */
static bool
lose_link(struct step *step, bool is_warned)
{
    struct own_state *state = step->state;
    if (script_of(step)[state->run.at] == '\0') {
        step->goals |= GOAL_RECEIPT;
        return tell(step, TOLD_COMMITTED);
    }
    ++*dead_count_at_hand(step);
    state->loss_count++;
    state->is_second_run = true;
    const bool is_suspect =
        is_warned && !(step->flaw == FLAW_ANEW_UNWARNED && state->free_count > 0);
    if (state->run.has_committed || is_suspect || state->stage == RECORD_COMPARED) {
        return fail(step, true);
    }
    if (has_answers(state)) {
        return replay(step, false);
    }
    if (state->lost_count++ > 0) {
        return fail(step, true);
    }
    if (!unit_has(step, "cC")) {
        state->stage = RECORD_DROPPED; /* as replay_note_repeat() */
    }
    return run_again(step);
}

/* ---- the session ---- */

static void
agree(struct step *step)
{
    struct own_state *state = step->state;
    step_require(step, INVARIANT_ONCE, (state->rows & state->run.rows) == 0);
    step_require(step, INVARIANT_TRUTH,
                 !has_answers(state) || state->run.version == state->told_version);
    state->rows |= state->run.rows;
    step_say(step, "the log agrees on the commit");
}

/* As client_complete_statement(). A second run has no rests, because the lost run may have got
 * beyond a COMMIT that had no effects then. */
static void
pass_commit(struct step *step)
{
    struct own_state *state = step->state;
    struct run *run = &state->run;
    const bool has_written = run->rows != 0;
    run->has_committed |= has_written;
    run->has_rest_committed |= has_written;
    run->commit = run->rows = 0;
    if (script_of(step)[run->at++] != 'C' ||
        (run->is_second && step->flaw != FLAW_EMPTY_ENDS_RUN)) {
        return;
    }
    run->rest_at = run->at;
    run->has_rest_committed = run->has_setval = run->is_second = false;
    run->has_front_effects = run->has_announced_part;
    if (run->place == PLACE_HERE) {
        record_rest(step, run->has_announced_part);
    }
}

static bool
call_setval(struct step *step)
{
    struct own_state *state = step->state;
    if (state->run.is_second) {
        return step->flaw == FLAW_SETVAL_40001 ? tell(step, TOLD_FAILED) : fail(step, true);
    }
    state->setval_count++;
    state->run.has_setval = true;
    return !state->run.is_deposed; /* it returns only when it is in the log */
}

static bool
crash(struct step *step)
{
    struct own_state *state = step->state;
    step_require(step, INVARIANT_NO_SECOND_CRASH, !state->has_crashed);
    state->has_crashed = true;
    if (state->run.place == PLACE_HERE) {
        return tell(step, TOLD_UNKNOWN);
    }
    step->goals |= GOAL_CRASH;
    return lose_link(step, true);
}

/* A deposed primary may go on without knowing it. */
static bool
run_statement(struct step *step)
{
    struct own_state *state = step->state;
    struct run *run = &state->run;
    const char statement = script_of(step)[run->at];
    if (run->place == PLACE_NONE || run->commit != COMMIT_NONE) {
        return false;
    }
    if (statement == '\0') {
        return tell(step, TOLD_COMMITTED);
    }
    step_say(step, "the session runs '%c'", statement);
    step_require(step, INVARIANT_ONE_DEATH, *dead_count_at_hand(step) <= 1);
    if (statement == 'c' || statement == 'C') {
        if (run->rows == 0) {
            pass_commit(step);
        } else {
            run->has_announced_part |= script_of(step)[run->at + 1] != '\0';
            run->commit = run->is_deposed ? COMMIT_TOO_LATE : COMMIT_SUBMITTED;
        }
        return true;
    }
    run->at++;
    run->rows |= row_of(statement);
    run->version = statement == 'x' ? state->version : run->version;
    return statement == '|'   ? end_unit(step)
           : statement == 's' ? call_setval(step)
                              : statement != '!' || crash(step);
}

/* The next primary may still agree on what a deposed one has submitted in time. */
static bool
finish_commit(struct step *step)
{
    struct own_state *state = step->state;
    if (state->run.commit != COMMIT_SUBMITTED) {
        return false;
    }
    step->goals |= state->run.is_deposed && state->run.place == PLACE_HERE ? GOAL_OWN_DOUBT : 0;
    agree(step);
    pass_commit(step);
    return true;
}

/* A submitted commit is refused only when a later term has dropped it from the log. */
static bool
refuse(struct step *step)
{
    const struct run *run = &((const struct own_state *)step->state)->run;
    if (!run->is_deposed || script_of(step)[run->at] == '\0') {
        return false;
    }
    return run->place == PLACE_HERE ? refuse_here(step) : refuse_there(step);
}

/* With the choice 1 the log agrees on the commit all the same. */
static bool
give_up_commit(struct step *step)
{
    const struct own_state *state = step->state;
    const struct run *run = &state->run;
    if (run->place != PLACE_HERE || !run->is_deposed || run->commit != COMMIT_SUBMITTED) {
        return false;
    }
    step_say(step, "the own node finds no majority, and gives up waiting for its commit");
    if (step->choice == 1) {
        agree(step);
    }
    if (step->flaw == FLAW_DOUBT_ANEW) {
        return refuse_here(step);
    }
    return tell(step, TOLD_UNKNOWN);
}

/* ---- faults ---- */

static bool
take_fault(struct step *step)
{
    struct own_state *state = step->state;
    return state->run.place != PLACE_NONE && state->fault_count++ < FAULTS + step->depth;
}

static bool
depose(struct step *step)
{
    struct run *run = &((struct own_state *)step->state)->run;
    if (run->is_deposed || !take_fault(step)) {
        return false;
    }
    run->is_deposed = true;
    return step_say(step, "that node is deposed");
}

/* No warning comes, although the statement may be the cause. A commit that survives the kill
 * is one that finish_commit() has passed. */
static bool
kill_primary(struct step *step)
{
    if (((const struct own_state *)step->state)->run.place != PLACE_THERE ||
        !take_fault(step)) {
        return false;
    }
    step_say(step, "that node is killed");
    return lose_link(step, false);
}

static bool
commit_rival(struct step *step)
{
    struct own_state *state = step->state;
    if (state->version != 0 || is_finished(state) || strchr(script_of(step), 'x') == NULL) {
        return false;
    }
    state->version = 1;
    return step_say(step, "a rival changes the row that the client reads");
}

/* ---- the invariants ---- */

static void
check(struct step *step)
{
    const struct own_node_setup *setup = step->setup;
    const struct own_state *state = step->state;
    step_require(step, INVARIANT_ONCE, state->setval_count <= 1);
    step_require(step, INVARIANT_ONE_REPEAT, state->replay_count <= 1);
    if (state->told == TOLD_COMMITTED) {
        uint8_t all_rows = 0;
        for (const char *at = setup->script; *at != '\0'; at++) {
            all_rows |= row_of(*at);
        }
        step_require(step, INVARIANT_TRUTH, state->rows == all_rows);
        if (state->free_count >= SEVERAL_REFUSALS) {
            step->goals |= GOAL_ANEW | (state->loss_count > 0 ? GOAL_REPEAT : 0);
            step->goals |= state->has_committed_front ? GOAL_REST : 0;
        }
    } else if (state->told == TOLD_FAILED || state->told == TOLD_PARTLY) {
        const bool is_partly = state->told == TOLD_PARTLY;
        const bool may_differ =
            state->replay_count > 0 && state->version != state->told_version;
        step_require(step, INVARIANT_NO_RETRY, is_partly || state->rows == 0);
        step_require(step, INVARIANT_TRUTH, !is_partly || state->rows != 0);
        step_require(step, INVARIANT_ANEW,
                     state->loss_count >= setup->losses_to_fail || may_differ);
        step->goals |= is_partly ? GOAL_PARTLY : 0;
    }
}

static const struct move moves[] = {
    {route, 2, false},       {run_statement, 1, false}, {finish_commit, 1, false},
    {refuse, 1, false},      {give_up_commit, 2, true}, {depose, 1, true},
    {kill_primary, 1, true}, {commit_rival, 1, true},
};

const struct model own_node_model = {.state_bytes = sizeof(struct own_state),
                                     .begin = begin,
                                     .moves = moves,
                                     .move_count = ARRAY_SIZE(moves),
                                     .check = check,
                                     .is_finished = is_finished};
