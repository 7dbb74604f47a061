/* unit_model.c: the cluster around a client: its log, its faults, and a rival.
 *
 * A node that hangs needs no move, because the search delays every move in every way. It is
 * deposed while it lives, and steps down at any later moment.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/unit_state.h"

#define FAULTS_MAX 2U

static void
begin(struct step *step)
{
    struct unit_state *state = step->state;
    state->log.term = state->led_terms[0] = 1;
}

static bool
is_finished(const void *state)
{
    return ((const struct unit_state *)state)->router.stage >= ROUTER_COMMITTED;
}

static bool
has_primary(const struct unit_state *state)
{
    return state->led_terms[state->primary] != 0;
}

/* ---- the log ---- */

static bool
agree(struct step *step)
{
    struct model_log *log = &((struct unit_state *)step->state)->log;
    return log->agreed < log->count && step_say(step, "entry %u is agreed", ++log->agreed);
}

static bool
elect(struct step *step, uint8_t node)
{
    struct unit_state *state = step->state;
    model_log_elect(&state->log);
    state->primary = node;
    state->led_terms[node] = state->log.term;
    return step_say(step, "node %u leads term %u from entry %u", node + 1U, state->log.term,
                    state->log.agreed);
}

static bool
replace_primary(struct step *step)
{
    const struct unit_state *state = step->state;
    return !has_primary(state) && elect(step, !state->primary);
}

static bool
step_down(struct step *step)
{
    struct unit_state *state = step->state;
    const uint8_t node = !state->primary;
    if (state->led_terms[node] == 0) {
        return false;
    }
    state->led_terms[node] = 0;
    return step_say(step, "node %u steps down", node + 1U);
}

/* The choice is the set of rows that the rival writes. With none it alters the sequence. */
static bool
commit_rival(struct step *step)
{
    const struct unit_setup *setup = step->setup;
    struct unit_state *state = step->state;
    const uint8_t rows = step->choice;
    if (!setup->has_rival || state->has_rival_committed || is_finished(state) ||
        (rows == 0) != (setup_count(setup, 'n') > 0) || !has_primary(state) ||
        state->log.agreed < state->log.count ||
        sessions_hold_rows(state, NULL, state->primary, rows)) {
        return false;
    }
    state->has_rival_committed = true;
    model_log_commit(&state->log, (struct model_entry){.kind = rows == 0 ? MODEL_ALTER_SEQUENCE
                                                                         : MODEL_COMMIT,
                                                       .term = state->log.term,
                                                       .rows = rows,
                                                       .has_receipt = true,
                                                       .ends_unit = true});
    return step_say(step, "a rival commits entry %u:%s%s%s", state->log.agreed,
                    rows == 0 ? " ALTER SEQUENCE" : "", (rows & ROW_X) != 0 ? " X" : "",
                    (rows & ROW_Y) != 0 ? " Y" : "");
}

/* ---- faults ---- */

static bool
spend_fault(struct step *step, bool is_planned)
{
    struct unit_state *state = step->state;
    state->has_unplanned_fault |= !is_planned;
    return state->fault_count++ < FAULTS_MAX + step->depth && !is_finished(state);
}

static bool
kill_node(struct step *step)
{
    if (!spend_fault(step, false)) {
        return false;
    }
    sessions_end_with_node(step->state, step->choice);
    return step_say(step, "node %u is killed", step->choice + 1U);
}

/* The primary itself may win, and its links then outlast their term. */
static bool
depose(struct step *step)
{
    return has_primary(step->state) && spend_fault(step, false) && elect(step, step->choice);
}

/* It may come at any moment, as it does after the drain timeout. */
static bool
switch_over(struct step *step)
{
    struct unit_state *state = step->state;
    if (!has_primary(state) || state->log.agreed < state->log.count ||
        !spend_fault(step, true)) {
        return false;
    }
    state->led_terms[state->primary] = 0;
    step_say(step, "node %u hands over", state->primary + 1U);
    return elect(step, !state->primary);
}

static bool
cut_link(struct step *step)
{
    struct unit_state *state = step->state;
    if (state->router.link == 0 || !spend_fault(step, false)) {
        return false;
    }
    struct session *session = &state->sessions[state->router.link - 1];
    if (session->stage == SESSION_GONE || session->is_cut) {
        return false;
    }
    session->is_cut = true;
    return step_say(step, "the link of session %u breaks", state->router.link);
}

static const struct move moves[] = {
    {router_send, NODE_COUNT, false},
    {router_take_reply, 1, false},
    {router_notice_loss, 1, false},
    {router_leave_silent, 1, false},
    {router_ask_fence, 1, false},
    {router_end_doubt, 1, false},
    {router_apply, 1, false},
    {session_run_statement, SESSIONS_MAX, false},
    {session_hear_log, SESSIONS_MAX, false},
    {session_notice_cut, SESSIONS_MAX, false},
    {agree, 1, false},
    {replace_primary, 1, false},
    {step_down, 1, true},
    {commit_rival, (ROW_X | ROW_Y) + 1, true},
    {kill_node, NODE_COUNT, true},
    {depose, NODE_COUNT, true},
    {switch_over, 1, true},
    {cut_link, 1, true},
};

const struct model unit_model = {.state_bytes = sizeof(struct unit_state),
                                 .begin = begin,
                                 .moves = moves,
                                 .move_count = ARRAY_SIZE(moves),
                                 .check = unit_check,
                                 .is_finished = is_finished};
