/* relay_there.c: one unit on the primary: sent, answered, or lost with its primary.
 *
 *   ready link --> sent --> answers passed on --> ended
 *       |           |  RN001, the link broken, or the primary deposed and silent
 *       | block     v
 *       +------> judged --> again: nothing of it was done, and nothing said; a block that
 *         lost      |              has only read comes along (relay_move.c)
 *                   |-----> again: once, if the log has no commit of it and it caused no crash
 *                   |-----> told:  the commit of a lost primary went through (relay_commit.c)
 *                   |-----> here:  it gives up a block that is lost, or that is
 *                   |              failed: the session here takes it over as failed, and what
 *                   |              follows the ROLLBACK of a Query is routed anew
 *                   +-----> told:  40001, or 08007 where a commit may have gone through;
 *                                  replay.c may take the 40001 of a block back
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/router/relay_attempt.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

#include <limits.h>

/* ---- what a unit may commit ---- */

/* Sent outside a block it has changed nothing by itself. */
static bool
is_harmless(unsigned said)
{
    return (said & SQL_SAYS_OTHER) == 0 ||
           ((said & SQL_SAYS_BEGIN) != 0 &&
            (said & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) == 0);
}

/* Had it been run to its end, something might be committed now. */
static bool
may_commit(const struct attempt *attempt, unsigned said)
{
    const unsigned ends = SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK;
    bool goes_on_after = (said & ends) != 0 && (said & SQL_SAYS_OTHER) != 0;
    if (attempt->is_skipped) {
        return false;
    }
    switch (attempt->block) {
    case SQL_TXN_BLOCK:
        return goes_on_after || (said & SQL_SAYS_COMMIT) != 0;
    case SQL_TXN_FAILED:
        return goes_on_after;
    default:
        if (attempt->is_part) {
            return (said & SQL_SAYS_COMMIT) != 0; /* its Sync was not sent */
        }
        return attempt->goes_on || !is_harmless(said);
    }
}

/* The same, by a closer look at its texts. */
static bool
may_have_committed(struct client *client, const struct attempt *attempt, unsigned said)
{
    bool is_outside = attempt->block == SQL_TXN_IDLE;
    if (!may_commit(attempt, said)) {
        return is_outside && attempt->is_part && (said & SQL_SAYS_BEGIN) == 0 &&
               relay__unit_binds_call(client, attempt->unit);
    }
    return attempt->goes_on || !is_outside ||
           !relay__holds_for_all_texts(client, attempt->unit, sql_text_only_reads);
}

/* It only ends the block that the client is in. Behind a failed one it may open the next. */
static bool
gives_up_block(struct client *client, const struct attempt *attempt, unsigned said)
{
    if (attempt->pushed || attempt->goes_on) {
        return false;
    }
    if (attempt->block != SQL_TXN_FAILED) {
        return said == SQL_SAYS_ROLLBACK;
    }
    return !may_commit(attempt, said) ||
           relay__holds_for_all_texts(client, attempt->unit, relay__only_begins_or_ends);
}

/* A Query such as "ROLLBACK; RESET ALL" needs nothing of its block. If it ends a failed one
 * here instead, relay_cuts_query() routes the rest as a Query outside a block. */
static bool
works_behind_rollback(struct client *client, const struct attempt *attempt, unsigned said)
{
    return !attempt->goes_on && attempt->unit.data[0] == 'Q' && (said & SQL_SAYS_OTHER) != 0 &&
           relay__holds_for_all_texts(client, attempt->unit, relay__begins_with_rollback);
}

/* A failed block that is recorded may have a savepoint, to which the unit may go back. It is
 * also replayed for a unit that ends it and goes on. */
static bool
block_goes_on(struct client *client, const struct attempt *attempt, unsigned said)
{
    return attempt->block == SQL_TXN_BLOCK
               ? !gives_up_block(client, attempt, said)
               : attempt->block == SQL_TXN_FAILED && replay_is_recording(client) &&
                     ((said & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) == 0 ||
                      !gives_up_block(client, attempt, said));
}

/* ---- to and fro ---- */

/* The gtid of a block tells only the outcome of a COMMIT that is a unit by itself. Outside a
 * block a part may commit, too: a CALL does, and so does a statement like VACUUM. A block
 * without a gtid may write at its COMMIT if it has a new cursor WITH HOLD. */
static bool
needs_name(struct relay *relay, const struct attempt *attempt)
{
    if (attempt->is_skipped) {
        return false;
    }
    return attempt->block == SQL_TXN_IDLE ||
           ((attempt->goes_on || attempt->is_part ||
             (relay->changes_session && strcmp(relay->gtid, GTID_UNCHECKED) == 0) ||
             relay__may_have_several(relay, attempt->unit)) &&
            may_commit(attempt, relay__unit_says(relay->client, attempt->unit)));
}

static enum status
exchange(struct relay *relay, struct attempt *attempt, struct diag *diag)
{
    attempt->due = attempt->is_part ? relay__answers_due(attempt->unit) : 0;
    if (attempt->block == SQL_TXN_IDLE && !attempt->goes_on) {
        relay->gtid[0] = '\0';
    }
    if (needs_name(relay, attempt)) {
        relay__name_unit(relay);
    }
    if (!attempt->goes_on) {
        sql_locks_forget_logged(relay->client->session);
        relay->sent_ns = clock_monotonic_ns(relay->client->services->env.clock);
    }
    sql_locks_note_relayed(relay->client->session, relay__term_there(relay));
    attempt->is_cancelled = hold_hands_cancel_on(relay->client);
    relay__send_unit(relay, attempt->unit, attempt->is_cancelled);
    attempt->own = buf_slice(&relay->sent_own);
    bool is_query = attempt->unit.data[0] == 'Q' || attempt->unit.data[0] == 'F';
    relay__move_there(relay, is_query           ? THERE_ON_QUERY
                             : attempt->is_part ? THERE_ON_PART
                                                : THERE_ON_SYNC);
    const bool stays = relay->stays;
    atomic_store_explicit(&relay->client->runs_elsewhere, true, memory_order_relaxed);
    const enum status status = relay__pass_answers(relay, attempt, diag);
    atomic_store_explicit(&relay->client->runs_elsewhere, false, memory_order_relaxed);
    if (stays && relay__primary_moved(relay)) {
        replay_note_stay(relay->client, true);
    }
    return status;
}

/* Notes the `succeeded` first messages of a unit and the next one, which has failed; the rest
 * was skipped. `with_texts`: also what their SQL did to the session. */
static void
note_messages(struct client *client, const struct attempt *attempt, unsigned succeeded,
              bool with_texts)
{
    struct relay *relay = client->relay;
    struct unit_reader reader = {attempt->is_skipped ? slice_make("", 0) : attempt->unit};
    struct wire_message message;
    struct slice whole;
    bool failed = attempt->block == SQL_TXN_FAILED;
    for (unsigned i = 0; i <= succeeded && relay__next_message(&reader, &message, &whole);
         i++) {
        relay__note_message(relay, &message, true, i < succeeded);
        if (with_texts && message.type == 'Q' && client->query.chars != NULL) {
            bool is_whole = client->relay->there == THERE_NOTHING && !attempt->failed &&
                            !attempt->not_primary;
            relay_note_there(client, &client->query, failed, 0,
                             is_whole ? UINT_MAX : attempt->completed);
        } else if (with_texts && i < succeeded) {
            struct relay_statement *bound =
                message.type == 'B'
                    ? relay__find_statement(relay, relay__statement_named(&message))
                    : NULL;
            relay__note_portal(client, &message, bound == NULL ? NULL : bound->text, failed);
            failed =
                failed && message.type != 'E'; /* only the end of a failed block succeeds */
        }
        if (with_texts) {
            relay__adopt_routines(relay,
                                  message.type == 'Q' ? UINT_MAX : attempt->first_no + i);
        }
    }
}

void
relay__note_done(struct client *client, const struct attempt *attempt, unsigned count)
{
    note_messages(client, attempt, count, true);
}

/* No ReadyForQuery tells that a part has begun or ended a block. ROLLBACK TO has the tag of
 * ROLLBACK. */
static void
note_part_status(struct client *client, const struct attempt *attempt)
{
    client->relay->part_is_settled =
        attempt->first_no > 0 && attempt->unit.data[0] == 'H' && attempt->block == SQL_TXN_IDLE;
    if (attempt->is_part && attempt->last_control != 0) {
        const unsigned said = relay__unit_says(
            client, attempt->failed ? relay__executed_front(attempt->unit, attempt->succeeded)
                                    : attempt->unit);
        bool ends = attempt->last_control != 'B' &&
                    (said & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0 &&
                    (said & SAYS_REOPENS) == 0;
        client->relay->part_is_settled = attempt->ends_with_commit &&
                                         !client->relay->commits_part &&
                                         relay__ends_with_only_commit(client, attempt->unit);
        client->relay->part_status = ends ? SQL_TXN_IDLE : SQL_TXN_BLOCK;
    }
    if (attempt->is_part && attempt->failed &&
        relay__executes_commit(client, attempt->unit, attempt->succeeded)) {
        client->relay->part_status = SQL_TXN_IDLE; /* a COMMIT that fails ends its block, too */
    }
}

/* What a unit did there to the session itself. */
static void
note_unit(struct client *client, const struct attempt *attempt)
{
    note_messages(client, attempt, attempt->succeeded, true);
    if (client->relay->there != THERE_NOTHING) {
        client->relay->may_unlock &= !attempt->is_part || attempt->failed;
        note_part_status(client, attempt);
        relay__adopt_sequences(client->relay);
        relay__adopt_session(client->relay);
        relay__adopt_locks(client->relay);
        return;
    }
    client->relay->may_unlock = false;
    client->relay->has_told_error |= attempt->failed;
    relay__adopt_routines(client->relay, UINT_MAX);
    relay_unit_ended(client, attempt->failed || attempt->is_skipped);
    if (client->relay->txn_status == SQL_TXN_IDLE) {
        bool undone = attempt->failed || attempt->is_skipped || attempt->rolled_back;
        relay_block_ended(client, (attempt->committed && !attempt->failed) || !undone);
    }
    relay__adopt_session(client->relay);
    relay__adopt_literals(client->relay);
    relay__adopt_sequences(client->relay);
    relay__adopt_locks(client->relay);
    if (client->relay->txn_status == SQL_TXN_IDLE) {
        client->relay->changes_session = false;
        relay__notify_before_ready(client);
    }
}

/* The statements of a Query from its COPY on have run only now. */
static void
note_rest_of_query(struct client *client, unsigned done_count)
{
    struct relay *relay = client->relay;
    struct sql_text text = {.session = client->session,
                            .chars = (const char *)relay->copy_query.data};
    if (relay->copy_query.size > 0 && done_count > 0) {
        relay_note_there(client, &text, false, relay->copy_done_count, done_count);
        relay->copy_done_count += done_count;
    }
    sql_text_deinit(&text);
}

/* The client relies on the answers that it gets, although the session there is gone. */
static void
note_lost_unit(struct client *client, const struct attempt *attempt, unsigned succeeded)
{
    note_messages(client, attempt, succeeded, false);
    relay__unsend_statements(client->relay);
}

/* Before the hang-up: the client is about to hear a COMMIT, from the primary or, if the answers
 * are taken back, from the router. So the session keeps what that has committed. */
static void
note_lost_commit(struct client *client, const struct attempt *attempt, bool takes_back)
{
    struct relay *relay = client->relay;
    if (takes_back) {
        relay->lost_kept |= !relay_block_ended(client, true);
    } else {
        relay__resume_notes(relay, true);
        note_messages(client, attempt, attempt->succeeded, true);
    }
    if (attempt->committed) {
        relay__adopt_session(relay);
        relay__adopt_sequences(relay);
    }
}

/* A unit that Flush ended has its ReadyForQuery after its Sync only, and what comes before is
 * skipped as after any error. */
static void
end_unit(struct relay *relay, bool is_part, enum sql_txn_status txn_status)
{
    if (is_part) {
        relay__move_there(relay, THERE_ON_PART_LOSS);
    } else {
        client_say_ready(relay->client, txn_status);
    }
}

/* ---- losses ---- */

/* Had it failed where it ran, the client would be in a failed block now: its own, or one that
 * the unit begins and does something in ("BEGIN; INSERT .."). */
static bool
leaves_failed_block(const struct attempt *attempt, unsigned said)
{
    if ((said & SQL_SAYS_COMMIT) != 0) {
        return false;
    }
    return attempt->block != SQL_TXN_IDLE || said == (SQL_SAYS_BEGIN | SQL_SAYS_OTHER);
}

/* pg_terminate_backend() or DROP DATABASE has ended the session, and its link with it. */
static bool
tells_termination(struct client *client, const struct diag *loss)
{
    struct diag end = {0};
    if (atomic_load(&client->waiter.cancelled) != CANCEL_SHUTDOWN ||
        atomic_load(&client->lane->stopping)) {
        return false;
    }
    STATUS_IGNORED(waiter_report_cancel(&client->waiter, &end));
    if (loss->status == STATUS_OUTCOME_UNKNOWN) {
        diag_detail(&end, "The statement may have been committed before that.");
    }
    client_fail(client, "FATAL", &end);
    return true;
}

/* The client hears of it, and of its block that is failed now. So is one whose BEGIN alone has
 * failed, if the client has sent more without waiting: that must not commit by itself. The same
 * holds for the block that "COMMIT; BEGIN" was to begin, whatever became of that COMMIT.
 * A chain behind it gets the strongest isolation level that the client has asked for. A unit
 * that was to end its block, and to begin no other, leaves none. A unit that was being skipped
 * has had its one error. */
static void
tell_loss(struct client *client, const struct attempt *attempt, unsigned said,
          const struct diag *diag)
{
    struct diag part = {0};
    client->relay->has_told_error = true;
    if (tells_termination(client, diag)) {
        return;
    }
    if (diag->status == STATUS_TIMEOUT &&
        strcmp(diag->sqlstate, SQLSTATE_CANNOT_CONNECT_NOW) == 0) {
        replay_note_fate(client, REPLAY_NO_PRIMARY);
        if (client->has_committed_front) {
            client_describe_part(true, &part);
            diag = &part;
        }
    }
    said = attempt->is_skipped ? SQL_SAYS_OTHER : said;
    bool in_block =
        (leaves_failed_block(attempt, said) && (said & SQL_SAYS_ROLLBACK) == 0) ||
        (said & SAYS_REOPENS) != 0 ||
        (said == SQL_SAYS_BEGIN && (client->in.size > client->in_used || client->input_waits));
    if (in_block) {
        sql_enter_failed_block(client->session,
                               client->relay->modes.after_loss |
                                   relay__unit_isolation(client, attempt->unit));
    }
    relay__end_unlock(client->relay, true);
    if (!attempt->is_skipped) {
        client_fail(client, "ERROR", diag);
    }
    end_unit(client->relay, attempt->is_part, in_block ? SQL_TXN_FAILED : SQL_TXN_IDLE);
}

enum verdict { UNIT_AGAIN, UNIT_HERE, UNIT_TOLD }; /* see above */

/* What a unit without an end has left, as far as the lost link tells. */
struct loss {
    bool cancelled, refused;
    bool in_doubt;       /* it may have committed */
    bool leaves_nothing; /* but for that, and for answers that the client has got */
    bool is_undone;      /* nor has it got any */
    bool moves_block, in_block;
    bool has_heard_all; /* that its commit has left, because the session's image has followed */
    bool only_unlocks;
    bool had_link;
    enum replay_loss kind;
};

static struct loss
assess(struct client *client, const struct attempt *attempt, unsigned said, enum status status)
{
    struct relay *relay = client->relay;
    struct loss loss = {.cancelled = status == STATUS_CANCELLED || status == STATUS_LIMIT};
    loss.had_link =
        !relay_is_down(relay) && !(attempt->is_late && attempt->block == SQL_TXN_IDLE);
    loss.refused = attempt->not_primary && !loss.cancelled;
    loss.in_doubt = relay->commits_part || relay->has_committed_part ||
                    attempt->outcome == OUTCOME_COMMITTED ||
                    (!loss.refused && may_have_committed(client, attempt, said));
    if (loss.refused) {
        relay__await_image(relay);
    }
    loss.has_heard_all =
        loss.refused && attempt->committed && relay->has_heard_image && !relay->commits_part;
    loss.leaves_nothing = !attempt->pushed && !loss.cancelled && !attempt->committed &&
                          !relay->has_changed_locks &&
                          !(attempt->has_run && relay->has_fetched);
    loss.is_undone = loss.leaves_nothing && (!attempt->goes_on || attempt->is_fresh);
    relay__adopt_channels(relay);
    relay__adopt_locks(relay);
    loss.only_unlocks = attempt->block == SQL_TXN_IDLE && !attempt->is_part &&
                        !attempt->goes_on && !loss.refused && loss.is_undone &&
                        !relay__suspects_crash(relay) &&
                        relay__repeats_unlock(relay, attempt->unit);
    relay->lost_kept |= !loss.refused && sql_lock_stamp(client->session) != 0 &&
                        (loss.cancelled || !relay__may_retake_locks(relay));
    loss.moves_block = attempt->block == SQL_TXN_BLOCK && loss.refused && loss.is_undone &&
                       !loss.in_doubt && !gives_up_block(client, attempt, said) &&
                       relay__take_block(relay);
    loss.in_block = block_goes_on(client, attempt, said);
    bool resumes = attempt->goes_on && attempt->block == SQL_TXN_IDLE &&
                   relay->lost_count == 0 &&
                   (loss.refused || attempt->outcome == OUTCOME_ABORTED);
    bool may_replay = loss.leaves_nothing && (loss.in_block || resumes);
    bool may_have_crashed =
        loss.refused ? attempt->suspects_crash : relay__suspects_crash(relay);
    loss.kind = may_have_crashed ? LOSS_SUSPECT : may_replay ? LOSS_THERE : LOSS_MIDWAY;
    return loss;
}

/* Only one transaction can have been committed by the unit, and its outcome is all that the
 * router needs. That is the one of relay->gtid, unless the unit has opened the next block. */
static bool
has_one_commit(struct client *client, const struct attempt *attempt, unsigned said)
{
    const enum commit_form form = relay__commit_form(client, attempt->unit);
    if (form == COMMIT_FORM_OPENING) {
        return attempt->block == SQL_TXN_BLOCK && !attempt->goes_on &&
               attempt->outcome == OUTCOME_COMMITTED;
    }
    return !client->relay->commits_part &&
           (form == COMMIT_FORM_LONE ||
            (attempt->block == SQL_TXN_IDLE && said == SQL_SAYS_OTHER));
}

/* Why a transaction that no replay takes up ends with an error. */
static enum replay_fate
fate_of(const struct relay *relay, const struct attempt *attempt, const struct loss *loss)
{
    if (loss->kind == LOSS_SUSPECT) {
        return REPLAY_CRASHED;
    }
    if (clock_monotonic_ns(relay->client->services->env.clock) >= relay->patience_end_ns) {
        return REPLAY_NO_PRIMARY;
    }
    return attempt->pushed         ? REPLAY_OVER_LIMIT
           : relay->lost_count > 1 ? REPLAY_LOST_AGAIN
                                   : REPLAY_UNREPEATABLE;
}

/* The unit ends with an error, which a replay may still take back. */
static void
describe_failure(struct client *client, const struct attempt *attempt, unsigned said,
                 const struct loss *loss, enum txn_outcome outcome, struct diag *diag)
{
    struct relay *relay = client->relay;
    const bool in_doubt = loss->in_doubt && outcome != OUTCOME_ABORTED,
               is_outside = attempt->block == SQL_TXN_IDLE;
    if (!loss->cancelled && !in_doubt &&
        (loss->in_block ||
         (is_outside && (attempt->goes_on || leaves_failed_block(attempt, said))))) {
        replay_note_loss(client, loss->kind);
    } else if ((!loss->cancelled || in_doubt) && attempt->block != SQL_TXN_FAILED) {
        replay_note_fate(client, fate_of(relay, attempt, loss));
    }
    if ((is_outside ? attempt->outcome : outcome) == OUTCOME_COMMITTED) {
        relay__describe_lost_answer(diag);
    } else if (!loss->cancelled || in_doubt) { /* a cancel does not tell the outcome */
        diag_clear(diag);
        bool alone =
            !loss->refused && outcome != OUTCOME_ABORTED && !leaves_failed_block(attempt, said);
        relay__describe_loss(relay, in_doubt, alone, diag);
    }
}

/* A unit that was not answered to its end, for the reason `status`; or was not sent, and is as
 * if the other side had refused it. */
static enum verdict
weigh(struct client *client, const struct attempt *attempt, unsigned said, enum status status,
      struct diag *diag)
{
    struct relay *relay = client->relay;
    const struct loss loss = assess(client, attempt, said, status);
    const bool changes_session = relay->changes_session,
               is_outside = attempt->block == SQL_TXN_IDLE;
    bool is_innocent = relay__is_plain(attempt->unit, said) || loss.only_unlocks ||
                       (attempt->outcome == OUTCOME_ABORTED && loss.kind != LOSS_SUSPECT);
    bool repeats = loss.refused || (is_innocent && relay->lost_count++ == 0);
    const bool one_commit = has_one_commit(client, attempt, said);
    /* The client must see which part was committed. */
    bool takes_back = !attempt->pushed && (one_commit || !attempt->committed);
    if (takes_back) {
        client->out.size = attempt->out_size;
    }
    enum txn_outcome outcome = attempt->outcome;
    if (loss.in_doubt && !loss.cancelled && !attempt->pushed && !attempt->goes_on &&
        !attempt->is_part && one_commit && !attempt->is_looked_up) {
        outcome = relay__outcome(relay, attempt->block);
    }
    const bool shows_commit = attempt->committed && !takes_back;
    if (shows_commit ||
        (outcome == OUTCOME_COMMITTED && attempt->block == SQL_TXN_BLOCK && one_commit)) {
        note_lost_commit(client, attempt, !shows_commit);
    } else if (!takes_back) {
        relay__adopt_sequences(relay);
    }
    relay_hang_up(relay);
    const bool in_doubt = loss.in_doubt && outcome != OUTCOME_ABORTED;
    relay->is_in_doubt |=
        in_doubt && outcome != OUTCOME_COMMITTED && sessions_may_move(client->services);
    relay->lost_kept |=
        (changes_session && in_doubt) ||
        (loss.in_doubt && !loss.has_heard_all && sql_locks_were_missed(client->session));
    if (outcome == OUTCOME_COMMITTED && one_commit &&
        relay__answer_commit(client, attempt->unit)) {
        note_lost_unit(client, attempt, UINT_MAX);
        replay_note_fate(client, REPLAY_CARRIED);
        return UNIT_TOLD;
    }
    /* What has committed may have taken more locks than the list has. */
    relay->lost_kept |= in_doubt && !loss.refused && sql_lock_stamp(client->session) != 0;
    /* A unit that a replay has lost fails that replay, which happens only once. */
    const bool may_run_again = loss.is_undone && !in_doubt && repeats &&
                               !(attempt->is_looked_up && replay_runs(client));
    if (!is_outside && !loss.moves_block &&
        ((!loss.in_block && gives_up_block(client, attempt, said)) ||
         (may_run_again && works_behind_rollback(client, attempt, said)))) {
        if (works_behind_rollback(client, attempt, said)) {
            replay_note_move(client, loss.had_link);
        }
        sql_enter_failed_block(client->session, relay->modes.after_loss);
        return UNIT_HERE;
    }
    if (loss.moves_block || (is_outside && may_run_again)) {
        if (attempt->is_looked_up && (attempt->is_part || leaves_failed_block(attempt, said))) {
            replay_note_repeat(client);
        }
        replay_note_move(client, loss.had_link);
        return UNIT_AGAIN;
    }
    describe_failure(client, attempt, said, &loss, outcome, diag);
    if (!shows_commit) {
        note_lost_unit(client, attempt, takes_back ? 0 : attempt->succeeded);
    }
    if (diag->status == STATUS_OUTCOME_UNKNOWN && !attempt->is_skipped) {
        sql_discard_sequences(client->session); /* it may have drawn newer values */
    }
    tell_loss(client, attempt, said, diag);
    return UNIT_TOLD;
}

/* The client must not go on as if it were there: a table of the same name may be another one.
 * It connects anew, as after the end of a server. */
void
relay__end_session(struct client *client)
{
    struct diag end = {0};
    UNUSED(diag_fail(&end, STATUS_IO, SQLSTATE_ADMIN_SHUTDOWN,
                     "terminating connection because the primary has changed"));
    diag_detail(&end,
                "The session's held cursors, temporary tables and advisory locks are gone, "
                "and so are the role, settings and LISTEN of its last transaction.");
    replay_note_fate(client, REPLAY_SESSION_ENDED);
    client_fail(client, "FATAL", &end);
}

/* What the session had there and nowhere else is lost with the link. */
static enum verdict
judge(struct client *client, const struct attempt *attempt, unsigned said, enum status status,
      struct diag *diag)
{
    relay__replace_early_begin(client->relay);
    if (!attempt->not_primary || attempt->is_stopped) {
        sql_trace_set_second_run(client->session, true);
    }
    enum verdict verdict = weigh(client, attempt, said, status, diag);
    if (attempt->is_cancelled) { /* it holds for the next try, too */
        waiter_owe_cancel(&client->waiter, CANCEL_USER);
    }
    if (!client->relay->lost_kept || client_is(client, CLIENT_CLOSING)) {
        return verdict;
    }
    relay__end_session(client);
    return UNIT_TOLD;
}

/* The router has all that the session needs behind the unit, which ends outside a block.
 * relay_commit.c answers a COMMIT that is a unit by itself. */
static bool
may_rebuild(struct client *client, const struct attempt *attempt, unsigned said)
{
    const struct relay *relay = client->relay;
    if (relay->keeps || relay->changes_session || relay->early_begin.size > 0 ||
        attempt->follows_commit || attempt->is_part || attempt->not_primary ||
        (said & SAYS_REOPENS) != 0) {
        return false;
    }
    return attempt->block == SQL_TXN_IDLE ||
           (attempt->block == SQL_TXN_BLOCK &&
            (attempt->goes_on ||
             relay__commit_form(client, attempt->unit) == COMMIT_FORM_OTHER));
}

/* Asks the log about a named unit whose link is lost. True: it has committed, and the client
 * has its answers. A read is looked up, too, because it runs again only if the log has no
 * commit of it (rule 15). */
static bool
look_up(struct client *client, struct attempt *attempt, unsigned said)
{
    struct relay *relay = client->relay;
    struct receipt receipt;
    if (attempt->committed &&
        relay__commit_form(client, attempt->unit) == COMMIT_FORM_OPENING) {
        attempt->outcome = OUTCOME_COMMITTED; /* the primary has said so */
        return false;
    }
    if (relay->named_term == 0 || (attempt->not_primary && !relay->commits_part)) {
        return false;
    }
    bool opens_record = leaves_failed_block(attempt, said) && replay_is_recording(client);
    bool works_alone = attempt->block == SQL_TXN_IDLE && said == SQL_SAYS_OTHER;
    if (!(opens_record || works_alone || attempt->is_part || relay->commits_part ||
          may_have_committed(client, attempt, said))) {
        return false;
    }
    attempt->is_looked_up = true;
    attempt->outcome = relay__await_receipt(relay, &receipt);
    if (receipt.commit_count == 1 && attempt->block == SQL_TXN_BLOCK &&
        (relay__ends_with_only_commit(client, attempt->unit) ||
         (!attempt->goes_on &&
          relay__holds_for_all_texts(client, attempt->unit, relay__only_begins_or_ends)))) {
        attempt->outcome = OUTCOME_COMMITTED; /* only its Sync or a BEGIN was left */
    }
    if (attempt->outcome == OUTCOME_ABORTED && attempt->follows_commit) {
        attempt->outcome = OUTCOME_UNKNOWN;
    }
    relay->commits_part &= attempt->outcome != OUTCOME_ABORTED;
    relay->has_committed_part |=
        attempt->outcome == OUTCOME_UNKNOWN && receipt.commit_count > 0;
    if (attempt->outcome != OUTCOME_COMMITTED) {
        return false;
    }
    log_waits_note_seen(client->services->log_waits, receipt.index);
    struct buf answers = BUF_EMPTY, message = BUF_EMPTY;
    if (!may_rebuild(client, attempt, said) ||
        !relay__rebuild_answers(attempt, &receipt, &answers)) {
        return false;
    }
    for (size_t at = 0; at < answers.size; at += message.size) {
        buf_clear(&message);
        buf_append(&message, answers.data + at, 1 + (size_t)get_be32(answers.data + at + 1));
        relay__take_answer(relay, &message, attempt);
    }
    buf_deinit(&message);
    buf_deinit(&answers);
    relay__resume_notes(relay, true);
    if (attempt->ends_copy) {
        note_rest_of_query(client, attempt->completed);
    }
    note_unit(client, attempt);
    relay_hang_up(relay);
    if (client_take_back_ready(
            client, SQL_TXN_IDLE)) { /* the client may have been told of local settings */
        client_report_settings(client);
        wire_ready(&client->out, SQL_TXN_IDLE);
    }
    replay_note_fate(client, REPLAY_CARRIED);
    return true;
}

/* A unit was sent, and has no end: for the reason `status`, or because it was refused. A cancel
 * must not leave its outcome open, so it waits for the log. One that has cost the link counts
 * as a loss of the primary if the unit may have committed, or if its block can be replayed.
 * A lack of memory here is reported as such, unless the unit has or may have committed. */
static enum verdict
settle(struct client *client, struct attempt *attempt, unsigned said, enum status status,
       struct diag *diag)
{
    struct relay *relay = client->relay;
    const struct diag cause = *diag;
    const bool lacks_memory =
        status == STATUS_CANCELLED && atomic_load(&client->waiter.cancelled) == CANCEL_MEMORY;
    const bool deferred = waiter_defer_cancels(&client->waiter, true);
    if (status == STATUS_CANCELLED && !waiter_cancelled(&client->waiter) &&
        (relay->commits_part || may_have_committed(client, attempt, said) ||
         (attempt->block != SQL_TXN_IDLE && replay_is_recording(client)))) {
        status = STATUS_IO;
    }
    const bool is_answered =
        (status == STATUS_IO || attempt->not_primary) && look_up(client, attempt, said);
    relay__forget_name(relay);
    if (lacks_memory && !is_answered &&
        (attempt->is_looked_up ? attempt->outcome == OUTCOME_ABORTED
                               : !may_have_committed(client, attempt, said))) {
        status = STATUS_CANCELLED;
        *diag = cause;
    }
    const enum verdict verdict =
        is_answered ? UNIT_TOLD : judge(client, attempt, said, status, diag);
    UNUSED(waiter_defer_cancels(&client->waiter, deferred));
    return verdict;
}

/* The primary ends its session if a message of the unit is behind the Execute of a COPY FROM.
 * The client's session ends in the same way. */
static void
refuse_stray_message(struct client *client, const struct attempt *attempt)
{
    struct unit_reader reader = {attempt->unit};
    struct wire_message message;
    struct slice whole;
    for (unsigned i = 0; relay__next_message(&reader, &message, &whole); i++) {
        if (i > attempt->succeeded) {
            UNUSED(client_step_message(client, &message));
        }
    }
}

static enum sql_txn_status
block_of_client(const struct relay *relay)
{
    if (relay->part_status != 0 && relay->there != THERE_NOTHING) {
        return (enum sql_txn_status)relay->part_status;
    }
    return relay->moves_block ? SQL_TXN_BLOCK : (enum sql_txn_status)relay->txn_status;
}

/* A block that could not move may still be replayed. */
static void
tell_refused_move(struct client *client, const struct attempt *attempt, const struct diag *diag)
{
    if (attempt->block == SQL_TXN_BLOCK && !relay_in_block(client) &&
        strcmp(diag->sqlstate, SQLSTATE_SERIALIZATION_FAILURE) == 0) {
        replay_note_loss(client, LOSS_HERE);
    }
    tell_loss(client, attempt, relay__unit_says(client, attempt->unit), diag);
}

/* This node has become the primary. */
static enum verdict
come_here(struct client *client, const struct attempt *attempt)
{
    struct diag diag = {0};
    enum status status = relay__claim_here(client);
    status = status == STATUS_OK ? relay__unpack_here(client) : status;
    if (status == STATUS_NOT_LEADER || status == STATUS_CANCELLED) {
        return UNIT_AGAIN;
    }
    if (status != STATUS_OK) {
        relay__end_session(client);
    } else if (relay__resume_here(client->relay, &diag) == STATUS_OK) {
        return UNIT_HERE;
    } else {
        sql_leave_block(client->session); /* which the refused record may have opened */
        tell_refused_move(client, attempt, &diag);
    }
    return UNIT_TOLD;
}

static struct attempt
begin_attempt(struct client *client, struct slice unit)
{
    struct relay *relay = client->relay;
    const bool goes_on = relay__there_is(relay, THERE_IN_PART);
    relay->has_committed_part = goes_on && relay->commits_part;
    return (struct attempt){.unit = unit,
                            .block = block_of_client(relay),
                            .is_part = relay__is_part(unit),
                            .goes_on = goes_on,
                            .is_fresh = relay->there == THERE_PART && relay->part_is_settled,
                            .follows_commit = relay->has_committed_part,
                            .is_skipped = relay->there == THERE_PART_FAILED,
                            .out_size = client->out.size};
}

/* Behind the exchange, which has ended with `status`. */
static enum verdict
conclude(struct client *client, struct attempt *attempt, enum status status, struct diag *diag)
{
    struct relay *relay = client->relay;
    const struct slice unit = attempt->unit;
    if (status != STATUS_OK || attempt->not_primary) {
        return settle(client, attempt, relay__unit_says(client, unit), status, diag);
    }
    if (!relay_copies_in(client)) { /* else it goes on behind its data */
        relay__forget_name(relay);
    }
    relay__resume_notes(relay, true);
    if (relay_copies_in(client)) {
        relay->has_committed_part = relay->commits_part;
        relay->copy_says = relay__unit_says(client, unit);
        relay->modes.after_loss |= relay__unit_isolation(client, unit);
        relay->copy_done_count = attempt->completed;
        buf_clear(&relay->copy_query);
        if (client->query.chars != NULL && unit.data[0] == 'Q') {
            wire_cstring(&relay->copy_query, client->query.chars);
        }
        refuse_stray_message(client, attempt);
    }
    note_unit(client, attempt);
    return UNIT_TOLD;
}

/* One try. UNIT_TOLD: the client has its answer. */
static enum verdict
try_unit(struct client *client, struct slice unit)
{
    struct relay *relay = client->relay;
    struct diag diag = {0};
    struct attempt attempt = begin_attempt(client, unit);
    enum status status = STATUS_OK;
    if (!attempt.goes_on && relay->early_begin.size == 0) {
        relay->commits_part = false;
        relay->part_status = 0;
        relay->modes = attempt.block == SQL_TXN_IDLE ? (struct block_modes){0} : relay->modes;
        status = relay_ready_link(relay, relay->patience_end_ns, &diag);
    } else if (!relay_is_up(relay)) {
        status = STATUS_CONFLICT; /* and with it what it had begun */
    }
    attempt.is_late =
        !attempt.goes_on && store_applied_term(client->services->store) > relay->primary_term;
    if (status == STATUS_OK && (status = relay__resume_there(relay, &diag)) != STATUS_OK) {
        if (status == STATUS_IO || strcmp(diag.sqlstate, SQLSTATE_NOT_PRIMARY) == 0) {
            relay__await_image(relay);
            relay_hang_up(relay);
            return UNIT_AGAIN; /* it was not sent yet */
        }
        if (status != STATUS_INVALID || !relay__needs_link(relay)) {
            relay_hang_up(relay);
        } else if (relay->txn_status != SQL_TXN_IDLE) {
            relay__query_there(relay, "ROLLBACK");
        }
        if (status == STATUS_INVALID) {
            tell_refused_move(client, &attempt, &diag);
            return UNIT_TOLD;
        }
    }
    if (status == STATUS_AGAIN) {
        return come_here(client, &attempt);
    }
    if (status == STATUS_CONFLICT) {
        attempt.not_primary = true;
        return judge(client, &attempt, relay__unit_says(client, unit), status, &diag);
    }
    if (status != STATUS_OK) {
        tell_loss(client, &attempt, relay__unit_says(client, unit), &diag);
        return UNIT_TOLD;
    }
    if (relay__begins_early(client, unit)) {
        return UNIT_TOLD;
    }
    status = exchange(relay, &attempt, &diag);
    struct buf rest = BUF_EMPTY;
    const char *text = client->query.chars;
    relay__pass_front(client, &attempt, status, &rest);
    const enum verdict verdict = conclude(client, &attempt, status, &diag);
    if (rest.size > 0) {
        relay__set_text(client, &client->query, text);
        buf_deinit(&rest);
    }
    return verdict;
}

/* Shows the unit's first text as what the session works on. */
static void
show_activity(struct client *client, struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    const char *text = NULL;
    while (text == NULL && relay__next_message(&reader, &message, &whole)) {
        const struct relay_statement *bound =
            message.type == 'B'
                ? relay__find_statement(client->relay, relay__statement_named(&message))
                : NULL;
        text = bound != NULL ? bound->text : relay__text_in(&message);
    }
    sql_activity_begin(client->session, text, ACTIVITY_RELAYS);
    client->relay->shows_activity = true;
}

bool
relay__run_there(struct client *client, struct slice unit)
{
    enum verdict verdict;
    waiter_reset_cancel(&client->waiter); /* a cancel that came too late hits nothing */
    client->relay->patience_end_ns = client_patience_end(client);
    /* The unit may have been lost once before this node ran and refused it, or cut it. */
    client->relay->lost_count = sql_trace_is_second_run(client->session);
    relay_pass_configured(client); /* a block may have left this node before its unit ended */
    show_activity(client, unit);
    while ((verdict = try_unit(client, unit)) == UNIT_AGAIN) {
        struct diag diag = {0};
        if (relay_rest(client->relay, client->relay->patience_end_ns, &diag) != STATUS_OK) {
            struct attempt attempt = {.unit = unit,
                                      .block = block_of_client(client->relay),
                                      .is_part = relay__is_part(unit)};
            tell_loss(client, &attempt, relay__unit_says(client, unit), &diag);
            break;
        }
    }
    relay__set_text(client, &client->relay->bound, NULL);
    relay__end_move(client->relay);
    if (verdict == UNIT_HERE) {
        client->relay->shows_activity = false; /* ReadyForQuery of this node ends it */
    } else {
        client->waits_since_ns = client->rest_start_us = 0;
    }
    return verdict != UNIT_HERE;
}

/* Lost before its end was sent, a COPY has left nothing. Unless it is replayed, the client
 * hears of it at once, and what it still sends is dropped. */
bool
relay__may_copy(struct client *client)
{
    struct relay *relay = client->relay;
    struct diag diag = {0};
    enum status status = relay_wait_for_room(relay, &diag);
    if (status != STATUS_OK) {
        struct attempt attempt = {.block = block_of_client(relay),
                                  .is_part = relay->there == THERE_PART_COPY,
                                  .goes_on = true,
                                  .out_size = client->out.size,
                                  .suspects_crash = relay__suspects_crash(relay),
                                  .not_primary = true};
        UNUSED(judge(client, &attempt, relay->copy_says, status, &diag));
    }
    return status == STATUS_OK;
}

/* Reads the answer to a COPY at once: it decides whether the next messages are skipped. */
static void
await_copy(struct client *client, bool checks)
{
    struct relay *relay = client->relay;
    struct diag diag = {0};
    bool is_part = relay->there == THERE_PART_COPY;
    struct attempt attempt = {.block = block_of_client(relay),
                              .is_part = is_part,
                              .due = is_part ? 1 : 0,
                              .goes_on = true,
                              .follows_commit = relay->has_committed_part,
                              .checks_copy = checks,
                              .ends_copy = !checks,
                              .out_size = client->out.size};
    if (is_part) {
        relay__send_empty(relay, 'H');
    }
    relay__move_there(relay, THERE_ON_COPY_END);
    enum status status = relay__pass_answers(relay, &attempt, &diag);
    if (status != STATUS_OK || attempt.not_primary) {
        UNUSED(settle(client, &attempt, relay->copy_says, status, &diag));
        return;
    }
    if (!relay_copies_in(client)) {
        relay__forget_name(relay);
    }
    note_rest_of_query(client, attempt.completed);
    note_unit(client, &attempt);
}

/* The primary answers a router's empty CopyData with CopyInResponse. If the COPY has failed, it
 * ignores the message, and its error is the answer. */
void
relay__check_copy(struct client *client)
{
    client->relay->copy_unchecked = false;
    if (relay__may_copy(client)) {
        relay__send_empty(client->relay, 'd');
        await_copy(client, true);
    }
}

void
relay__end_copy(struct client *client)
{
    await_copy(client, false);
}
