/* unit_session.c: a router's session on a node that leads, believes that it does, or has led.
 * It stands for sql/session and node/client/receipts.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/unit_state.h"

/* The session that a move has chosen. */
struct run {
    struct step *step;
    struct unit_state *state;
    struct session *session;
    uint8_t no;       /* from 1 */
    uint8_t led_term; /* of its node */
    uint8_t visible;  /* the entries that its node has applied */
    const char *rest; /* of its unit */
};

static struct run
run_of(struct step *step)
{
    const struct unit_setup *setup = step->setup;
    struct unit_state *state = step->state;
    struct session *session = &state->sessions[step->choice];
    const uint8_t led_term = state->led_terms[session->node];
    return (struct run){.step = step,
                        .state = state,
                        .session = session,
                        .no = (uint8_t)(step->choice + 1),
                        .led_term = led_term,
                        .visible = led_term == 0 ? state->log.agreed
                                                 : model_log_end_of(&state->log, led_term),
                        .rest = setup->units[session->request.unit_no] + session->statement_no};
}

void
sessions_end_with_node(struct unit_state *state, uint8_t node)
{
    state->led_terms[node] = 0;
    for (unsigned i = 0; i < SESSIONS_MAX; i++) {
        if (state->sessions[i].stage != SESSION_GONE && state->sessions[i].node == node) {
            state->sessions[i] = (struct session){0};
        }
    }
}

bool
sessions_hold_rows(const struct unit_state *state, const struct session *own, uint8_t node,
                   uint8_t rows)
{
    const uint8_t term = state->led_terms[node];
    bool is_held = term == state->log.term &&
                   model_log_version(&state->log, rows, state->log.count) > state->log.agreed;
    for (unsigned i = 0; i < SESSIONS_MAX; i++) {
        const struct session *other = &state->sessions[i];
        is_held |= other != own && other->txn.term == term && (other->txn.rows & rows) != 0;
    }
    return is_held;
}

/* ---- the end of a unit ---- */

static void
reply(struct session *session, enum reply kind)
{
    session->stage = SESSION_IDLE;
    session->reply = (uint8_t)kind;
    session->request = (struct request){0};
    session->statement_no = 0;
    if (kind != REPLY_DONE) {
        session->txn = (struct open_txn){0};
    }
}

static void
go_on(const struct run *run)
{
    run->session->stage = SESSION_RUNS;
    run->session->statement_no++;
    if (run->rest[1] == '\0') {
        reply(run->session, REPLY_DONE);
    }
}

/* Only a READ COMMITTED block that has only read can move. */
static bool
refuse(const struct run *run)
{
    struct session *session = run->session;
    const enum flaw flaw = run->step->flaw;
    const bool is_first = session->request.unit_no == 0;
    const bool moves = !is_first && flaw != FLAW_NEVER_MOVES &&
                       (session->txn.snapshot == 0 || flaw == FLAW_MOVES_SNAPSHOT) &&
                       (session->txn.rows == 0 || flaw == FLAW_MOVES_WRITER) &&
                       session->txn.drawn == 0 && !session->has_committed;
    if (is_first && (session->statement_no > 0 || session->stage == SESSION_AWAITS_LOG)) {
        run->state->run_count--;
    }
    reply(session, moves ? REPLY_MOVES : REPLY_REFUSED);
    return step_say(run->step, "session %u refuses '%c'", run->no, run->rest[0]);
}

/* ---- statements ---- */

static uint8_t
take_snapshot(const struct run *run)
{
    const struct unit_setup *setup = run->step->setup;
    if (setup->is_read_committed) {
        return run->visible;
    }
    if (run->session->txn.snapshot == 0) {
        run->session->txn.snapshot = (uint8_t)(run->visible + 1);
    }
    return (uint8_t)(run->session->txn.snapshot - 1);
}

static void
write_row(const struct run *run, uint8_t row)
{
    if (model_log_version(&run->state->log, row, run->visible) > take_snapshot(run)) {
        reply(run->session, REPLY_ERROR);
        return;
    }
    run->session->txn.term = run->led_term;
    run->session->txn.rows |= row;
    go_on(run);
}

/* A replay gets its value again, unless the sequence has been altered. */
static void
draw_value(const struct run *run)
{
    struct session *session = run->session;
    const struct model_entry alter = {.kind = MODEL_ALTER_SEQUENCE};
    const bool repeats = session->request.is_replayed && run->step->flaw != FLAW_DRAWS_ANEW &&
                         model_log_count(&run->state->log, alter, run->visible) == 0;
    session->txn.drawn = repeats ? session->request.traced_value : run->no;
    session->answer.drawn = session->txn.drawn;
    go_on(run);
}

static void
submit(const struct run *run, struct model_entry entry)
{
    entry.term = run->session->txn.term = run->led_term;
    entry.owner = run->no;
    run->session->awaited = model_log_submit(&run->state->log, entry);
    run->session->stage = SESSION_AWAITS_LOG;
}

static void
set_value(const struct run *run)
{
    const struct request *request = &run->session->request;
    const enum flaw flaw = run->step->flaw;
    if (request->is_replayed && flaw != FLAW_REPLAYS_SETVAL) {
        go_on(run);
    } else if (!request->is_replayed && request->is_second_run && flaw != FLAW_SECOND_SETVAL) {
        reply(run->session, REPLY_ERROR);
    } else {
        submit(run, (struct model_entry){.kind = MODEL_SETVAL});
    }
}

static void
change_kept(const struct run *run, uint8_t *count_io, enum flaw repeating_flaw)
{
    if (!run->session->request.is_replayed || run->step->flaw == repeating_flaw) {
        ++*count_io;
    }
    go_on(run);
}

static void
commit(const struct run *run)
{
    struct session *session = run->session;
    const bool ends_unit = run->rest[1] == '\0';
    if (session->txn.rows == 0 || run->led_term == 0) {
        session->txn = (struct open_txn){0};
        go_on(run);
        return;
    }
    const bool has_receipt = session->request.named_term != 0 &&
                             (ends_unit || run->step->flaw != FLAW_LAST_RECEIPT_ONLY);
    submit(run, (struct model_entry){.kind = MODEL_COMMIT,
                                     .rows = session->txn.rows,
                                     .drawn = session->txn.drawn,
                                     .has_receipt = has_receipt,
                                     .ends_unit = ends_unit});
}

/* A router that has given up the link misses the warning. */
static void
crash(const struct run *run)
{
    struct unit_state *state = run->state;
    const bool warns = !run->session->is_cut;
    step_require(run->step, INVARIANT_NO_SECOND_CRASH,
                 state->crashed_link == 0 || run->no < state->crashed_link);
    sessions_end_with_node(state, run->session->node);
    if (warns) {
        run->session->reply = REPLY_CRASH_WARNING;
        state->crashed_link = run->no;
    }
}

static void
execute(const struct run *run)
{
    struct session *session = run->session;
    const char statement = run->rest[0];
    if (row_written_by(statement) != 0) {
        write_row(run, row_written_by(statement));
    } else if (statement == 'n') {
        draw_value(run);
    } else if (statement == 's') {
        set_value(run);
    } else if (statement == 'c') {
        commit(run);
    } else if (statement == '!') {
        crash(run);
    } else if (statement == 'l') {
        change_kept(run, &session->kept.lock_count, FLAW_REPLAYS_LOCK);
    } else if (statement == 'h') {
        change_kept(run, &session->kept.fetch_count, FLAW_REPLAYS_FETCH);
    } else {
        session->answer.version =
            model_log_version(&run->state->log, row_read_by(statement), take_snapshot(run));
        go_on(run);
    }
}

/* A block with a snapshot that has only read stays, as in node/router/relay_stay.c. */
static bool
may_stay(const struct run *run)
{
    const struct session *session = run->session;
    const bool only_reads = row_read_by(run->rest[0]) != 0 || run->rest[0] == 'c';
    return session->request.unit_no > 0 && session->txn.snapshot != 0 &&
           (only_reads || run->step->flaw == FLAW_STAYS_TO_WRITE) &&
           run->step->flaw != FLAW_NEVER_STAYS && run->step->flaw != FLAW_MOVES_SNAPSHOT;
}

static bool
is_refused(const struct run *run)
{
    const struct session *session = run->session;
    if (session->txn.term != 0 && session->txn.term != run->led_term) {
        return true; /* rule 4 */
    }
    if (run->led_term == 0) {
        return !may_stay(run);
    }
    return run->rest[0] == 'c' && session->txn.rows != 0 && session->request.named_term != 0 &&
           run->led_term > session->request.named_term && run->step->flaw != FLAW_LATER_TERM;
}

bool
session_run_statement(struct step *step)
{
    struct unit_state *state = step->state;
    if (state->sessions[step->choice].stage != SESSION_RUNS) {
        return false;
    }
    const struct run run = run_of(step);
    if (is_refused(&run)) {
        return refuse(&run);
    }
    if (run.led_term == 0) {
        step->goals |= GOAL_STAY;
    } else if (sessions_hold_rows(state, run.session, run.session->node,
                                  row_written_by(run.rest[0]))) {
        return false;
    }
    if (run.session->request.unit_no == 0 && run.session->statement_no == 0) {
        state->run_count++;
    }
    execute(&run);
    return step_say(step, "session %u runs '%c'", run.no, run.rest[0]);
}

/* Rule 2: only the log decides. The node knows of a refusal when it has left the term. */
bool
session_hear_log(struct step *step)
{
    const struct unit_state *state = step->state;
    if (state->sessions[step->choice].stage != SESSION_AWAITS_LOG) {
        return false;
    }
    const struct run run = run_of(step);
    struct session *session = run.session;
    const uint8_t position = session->awaited;
    session->awaited = 0;
    if (position >= run.visible || state->log.entries[position].term != session->txn.term) {
        return run.led_term != session->txn.term && refuse(&run);
    }
    if (run.rest[0] == 'c') {
        session->has_committed = true;
        session->txn = (struct open_txn){0};
    } else {
        session->has_set_value = true;
    }
    go_on(&run);
    return step_say(step, "session %u sees its entry applied", run.no);
}

bool
session_notice_cut(struct step *step)
{
    struct unit_state *state = step->state;
    if (!state->sessions[step->choice].is_cut) {
        return false;
    }
    state->sessions[step->choice] = (struct session){0};
    return step_say(step, "session %u ends", step->choice + 1U);
}
