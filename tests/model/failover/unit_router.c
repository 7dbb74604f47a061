/* unit_router.c: the router of the client. It stands for weigh() in node/router/relay_there.c,
 * for relay_doubt.c and for replay.c.
 *
 *     READY --send--> WAITS --a reply, or the loss of a unit that cannot commit--+
 *       ^               +--any other loss--> DOUBTS --the log decides------------+
 *       +--the next unit, or a second run----------------------------------------+--> told
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/unit_state.h"

#include <string.h>

static struct router *
router_of(const struct step *step)
{
    return &((struct unit_state *)step->state)->router;
}

static struct session *
linked_session(const struct step *step)
{
    struct unit_state *state = step->state;
    return &state->sessions[state->router.link - 1];
}

static const char *
unit_under_way(const struct step *step)
{
    return ((const struct unit_setup *)step->setup)->units[router_of(step)->unit_no];
}

static bool
is_lone_commit(const struct step *step)
{
    return strcmp(unit_under_way(step), "c") == 0;
}

/* Every unit outside a block is named, and so is one that has a COMMIT among other work. */
static bool
needs_name(const struct step *step)
{
    const struct unit_setup *setup = step->setup;
    return router_of(step)->unit_no == 0 || setup->is_in_parts ||
           (strchr(unit_under_way(step), 'c') != NULL && !is_lone_commit(step));
}

static uint8_t
applied_term(const struct step *step)
{
    const struct unit_state *state = step->state;
    return model_log_term_at(&state->log, state->router.applied);
}

/* The router's node knows that another one leads than that of the link. */
static bool
has_primary_moved(const struct step *step)
{
    const struct unit_state *state = step->state;
    return applied_term(step) > state->router.term && state->primary != state->router.node;
}

/* The primary may have won another term since the link was made. A block that stays on a former
 * primary keeps the link's term, because no entry need ever follow that of the present one. */
static uint8_t
term_of_name(const struct step *step)
{
    return has_primary_moved(step) && step->flaw != FLAW_FOREIGN_TERM
               ? router_of(step)->term
               : MAX(router_of(step)->term, applied_term(step));
}

static void
hang_up(const struct step *step)
{
    struct router *router = router_of(step);
    struct session *session = linked_session(step);
    if (session->stage == SESSION_GONE || session->stage == SESSION_IDLE) {
        *session = (struct session){0};
    } else {
        session->is_cut = true;
    }
    router->link = router->node = router->term = router->named_term = 0;
    router->is_warned = router->has_asked_fence = false;
    router->stage = ROUTER_READY;
}

static bool
tell(struct step *step, enum router_stage outcome)
{
    struct router *router = router_of(step);
    outcome = router->has_differed ? ROUTER_FAILED : outcome;
    step->goals |= outcome == ROUTER_PARTLY                               ? GOAL_PARTLY
                   : outcome == ROUTER_COMMITTED && router->has_run_again ? GOAL_REPEAT
                                                                          : 0;
    hang_up(step);
    router->stage = (uint8_t)outcome;
    return step_say(step, "  the client is told: %s",
                    outcome == ROUTER_COMMITTED ? "committed"
                    : outcome == ROUTER_FAILED  ? "not committed"
                                                : "partly committed");
}

/* ---- running again ---- */

/* A first unit that was refused has not run, so it is sent again any number of times. */
static bool
may_run_again(const struct step *step, bool is_refused)
{
    const struct router *router = router_of(step);
    const bool is_block = router->hand_no > 0;
    if (is_refused && router->unit_no == 0) {
        return true;
    }
    if (router->is_warned &&
        step->flaw != (is_block ? FLAW_REPLAYS_CRASH : FLAW_REPEATS_CRASH)) {
        return false;
    }
    if (!is_refused && setup_count(step->setup, 'h') > 0) {
        return false; /* a held cursor is lost with its link */
    }
    return !router->has_run_again ||
           step->flaw == (is_block ? FLAW_REPLAYS_TWICE : FLAW_REPEATS_TWICE);
}

/* The unit under way has committed nothing, and never will. */
static bool
run_again(struct step *step, bool is_refused)
{
    struct router *router = router_of(step);
    if (!may_run_again(step, is_refused)) {
        return tell(step, ROUTER_FAILED);
    }
    router->has_run_again |= !is_refused || router->unit_no > 0;
    router->is_second_run |= !is_refused;
    router->unit_no = step->flaw == FLAW_SKIPS_PARTS ? router->hand_no : 0;
    hang_up(step);
    return step_say(step, "  the router will run it again");
}

static bool
end_with_part(struct step *step, bool is_refused)
{
    return step->flaw == (router_of(step)->hand_no > 0 ? FLAW_REPLAYS_PART : FLAW_REPEATS_PART)
               ? run_again(step, is_refused)
               : tell(step, ROUTER_PARTLY);
}

/* ---- to and fro ---- */

bool
router_apply(struct step *step)
{
    struct unit_state *state = step->state;
    if (state->router.applied == state->log.agreed || state->router.stage >= ROUTER_COMMITTED) {
        return false;
    }
    return step_say(step, "the router's node applies entry %u", ++state->router.applied);
}

/* The router may pick a deposed primary, unless its own node has applied a later term. */
static bool
make_link(struct step *step)
{
    struct unit_state *state = step->state;
    struct router *router = &state->router;
    if (state->led_terms[step->choice] < applied_term(step)) {
        return false;
    }
    ASSERT(state->session_count < SESSIONS_MAX);
    router->link = ++state->session_count;
    router->node = step->choice;
    router->term = state->led_terms[step->choice];
    *linked_session(step) =
        (struct session){.stage = SESSION_IDLE, .node = router->node, .kept = router->kept};
    return true;
}

bool
router_send(struct step *step)
{
    struct router *router = router_of(step);
    if (router->stage != ROUTER_READY ||
        !(router->link == 0 ? make_link(step) : router->node == step->choice)) {
        return false;
    }
    struct session *session = linked_session(step);
    if (session->stage == SESSION_GONE || session->is_cut ||
        (has_primary_moved(step) && session->txn.rows != 0)) {
        step_say(step, "the router gives up its link before unit %u", router->unit_no + 1U);
        return run_again(step, setup_count(step->setup, 'h') == 0);
    }
    router->stage = ROUTER_WAITS;
    router->named_term = needs_name(step)       ? term_of_name(step)
                         : is_lone_commit(step) ? session->txn.term
                                                : 0;
    session->stage = SESSION_RUNS;
    session->request = (struct request){
        .unit_no = router->unit_no,
        .named_term = needs_name(step) && step->flaw != FLAW_UNNAMED ? router->named_term : 0,
        .traced_value = router->record[router->unit_no].drawn,
        .is_replayed = router->unit_no < router->hand_no,
        .is_second_run = router->is_second_run};
    return step_say(step, "the router sends \"%s\" to session %u on node %u, named for term %u",
                    unit_under_way(step), router->link, router->node + 1U,
                    session->request.named_term);
}

static bool
compare(struct step *step, struct answer answer)
{
    struct router *router = router_of(step);
    const struct answer recorded = router->record[router->unit_no++];
    if ((answer.version == recorded.version || step->flaw == FLAW_BLIND_ANSWERS) &&
        (answer.drawn == recorded.drawn || step->flaw == FLAW_BLIND_DRAWS)) {
        return true;
    }
    step->goals |= GOAL_DIFFERS;
    router->has_differed = true;
    step_say(step, "  it differs from the record");
    return step->flaw == FLAW_LATE_PROOF || step->flaw == FLAW_EARLY_REST ||
           tell(step, ROUTER_FAILED);
}

static bool
take_answer(struct step *step, struct answer answer)
{
    const struct unit_setup *setup = step->setup;
    struct router *router = router_of(step);
    router->stage = ROUTER_READY;
    router->named_term = 0;
    if (router->unit_no < router->hand_no) {
        return compare(step, answer);
    }
    router->record[router->hand_no++] = answer;
    router->unit_no = router->hand_no;
    router->is_second_run = false;
    return (router->hand_no < UNITS_MAX && setup->units[router->hand_no] != NULL) ||
           tell(step, ROUTER_COMMITTED);
}

bool
router_take_reply(struct step *step)
{
    struct router *router = router_of(step);
    if (router->stage != ROUTER_WAITS) {
        return false;
    }
    struct session *session = linked_session(step);
    const struct session heard = *session;
    if (heard.stage != SESSION_IDLE || heard.is_cut) {
        return false;
    }
    session->reply = REPLY_NONE;
    session->answer = (struct answer){0};
    session->has_committed = session->has_set_value = false;
    step_say(step, "the router hears session %u", router->link);
    if (heard.reply == REPLY_DONE) {
        router->kept = heard.kept;
        return take_answer(step, heard.answer);
    }
    if (heard.has_committed) {
        return end_with_part(step, heard.reply != REPLY_ERROR);
    }
    if (heard.reply == REPLY_ERROR || heard.has_set_value) {
        return tell(step, ROUTER_FAILED);
    }
    if (heard.reply == REPLY_REFUSED) {
        return run_again(step, true);
    }
    step->goals |= GOAL_MOVE;
    hang_up(step);
    return step_say(step, "  the block moves");
}

/* ---- a loss ---- */

/* A lone COMMIT of a block that has written nothing has nothing to lose. */
static bool
lose_link(struct step *step)
{
    struct router *router = router_of(step);
    if (router->named_term == 0) {
        return is_lone_commit(step) ? tell(step, ROUTER_COMMITTED) : run_again(step, false);
    }
    if (is_lone_commit(step) && step->flaw == FLAW_REPLAYS_IN_DOUBT) {
        return run_again(step, false);
    }
    router->stage = ROUTER_DOUBTS;
    return true;
}

bool
router_notice_loss(struct step *step)
{
    struct router *router = router_of(step);
    if (router->stage != ROUTER_WAITS) {
        return false;
    }
    struct session *session = linked_session(step);
    if (session->stage != SESSION_GONE && !session->is_cut) {
        return false;
    }
    router->is_warned = session->reply == REPLY_CRASH_WARNING;
    step->goals |= router->is_warned ? GOAL_CRASH : 0;
    step_say(step, "the router loses session %u", router->link);
    return lose_link(step);
}

/* A primary that hangs or is cut off does not end its link. */
bool
router_leave_silent(struct step *step)
{
    const struct unit_state *state = step->state;
    const struct router *router = &state->router;
    const uint8_t led_term = state->led_terms[router->node];
    if (router->stage != ROUTER_WAITS || led_term == 0 || led_term >= applied_term(step) ||
        linked_session(step)->stage == SESSION_GONE) {
        return false;
    }
    linked_session(step)->is_cut = true;
    step_say(step, "the router gives up session %u on a deposed primary", router->link);
    return lose_link(step);
}

bool
router_ask_fence(struct step *step)
{
    struct unit_state *state = step->state;
    struct router *router = &state->router;
    if (router->stage != ROUTER_DOUBTS || router->has_asked_fence ||
        state->led_terms[router->node] != state->log.term ||
        (linked_session(step)->stage != SESSION_GONE && step->flaw != FLAW_EARLY_BARRIER)) {
        return false;
    }
    router->has_asked_fence = true;
    model_log_submit(&state->log, (struct model_entry){.kind = MODEL_BARRIER,
                                                       .term = state->log.term,
                                                       .owner = router->link});
    return step_say(step, "node %u submits a barrier for session %u", router->node + 1U,
                    router->link);
}

/* The newest commit of the unit that the router's node has applied; NULL: there is none. */
static const struct model_entry *
find_receipt(const struct step *step)
{
    const struct unit_state *state = step->state;
    for (uint8_t at = state->router.applied; at > 0; at--) {
        const struct model_entry *entry = &state->log.entries[at - 1];
        if (entry->kind == MODEL_COMMIT && (entry->has_receipt || is_lone_commit(step)) &&
            (entry->owner == state->router.link || step->flaw == FLAW_SHARED_NAME)) {
            return entry;
        }
    }
    return NULL;
}

bool
router_end_doubt(struct step *step)
{
    const struct unit_state *state = step->state;
    const struct router *router = &state->router;
    if (router->stage != ROUTER_DOUBTS) {
        return false;
    }
    const struct model_entry *receipt = find_receipt(step);
    if (receipt != NULL && receipt->ends_unit) {
        step->goals |= GOAL_RECEIPT;
        step_say(step, "the router finds the commit in the log");
        return tell(step, ROUTER_COMMITTED);
    }
    const struct model_entry barrier = {.kind = MODEL_BARRIER, .owner = router->link};
    const bool is_fenced = step->flaw == FLAW_NO_BARRIER
                               ? router->has_asked_fence
                               : model_log_count(&state->log, barrier, router->applied) > 0;
    const uint8_t term =
        step->flaw == FLAW_UNAPPLIED_TERM ? state->log.term : applied_term(step);
    if (term <= router->named_term && !is_fenced) {
        return false;
    }
    step->goals |= is_fenced ? GOAL_BARRIER : 0;
    step_say(step, "the router expects no more commits of session %u", router->link);
    return receipt != NULL ? end_with_part(step, false) : run_again(step, false);
}
