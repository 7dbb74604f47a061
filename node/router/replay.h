/* replay.h: a block outlives its primary, because its client's node runs it again (rule 16).
 *
 * Promises: the client sees nothing of a replay whose answers and traces are all as they were.
 *           Any other is rolled back, and the client gets 40001. A block is replayed only when
 *           it can never commit where it was, at most once, and not after a crash in it.
 *           So is a unit outside a block whose first messages have been answered.
 * Picture:  RECORDING --loss--> COMPARING --all the same--> UNRECORDED, with the unit at hand
 *               |                   +--else--> UNDOING --> UNRECORDED, with 40001
 *               +--what cannot be replayed--> UNRECORDED       all --block ends--> BETWEEN
 *           RECORDING, UNRECORDED --the block ends, and its unit goes on--> RECORDING
 * Owns:     client->replay, in the client's memory account.
 * Thread:   the client's runner, or its lane while it has none.
 * See:      docs/adr/0104-replay.md, sql/sql_trace.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/client/frontend.h"
#include "node/client/wire.h"

struct client;
struct replay;

/* Before a message is handled for the first time. */
void replay_note_message(struct client *client, const struct wire_message *message);
/* A Query has ended a block of the session here, and its rest is put back as this message. */
void replay_note_rest(struct client *client, const struct wire_message *message);
/* A later COMMIT of the unit at hand could be followed by replay_begin_rest(). */
bool replay_takes_rests(const struct client *client);
/* Behind the answer to a COMMIT in the middle of a unit: the record begins anew, with what is
 * left of the unit. `is_chained`: the COMMIT has opened a block. False: there is no record. */
bool replay_begin_rest(struct client *client, bool is_chained);
/* Adds what is left of a Query, or of messages that have gone to the primary. `start_us`: of
 * that Query, or 0. The record is dropped instead if the rest is not known. */
void replay_record_rest(struct client *client, struct slice messages, int64_t start_us);
void replay_drop_rest(struct client *client);
/* Before a ReadyForQuery is added to `out`. */
void replay_note_ready(struct client *client, enum sql_txn_status txn_status);
/* The client gets the answers so far although it has sent no Flush: it has no more input, or a
 * long answer is complete whose beginning has left already. */
void replay_note_pause(struct client *client);
/* True: a long answer of the primary is to stay in `out` for now, because a unit cannot run
 * again once its client has had a part of an answer. That ends at rustydb.replay_limit, or when
 * the memory for clients is not plentiful. */
bool replay_keeps_answers(struct client *client);
/* The same for the session here, if a change of the primary can still fail what it runs. */
bool replay_keeps_answers_here(struct client *client);
/* Before `out` is handed over: digests it, and takes out what the client has had before. */
void replay_before_sending(struct client *client);
/* After each step: begins a replay that is due, or goes on with one. */
void replay_after_step(struct client *client);
void replay_delete(struct replay *replay); /* takes replay; NULL is fine */

enum replay_loss {
    LOSS_HERE,    /* this node has refused the unit at hand */
    LOSS_THERE,   /* another one has, or is gone, and the unit has committed nothing */
    LOSS_MIDWAY,  /* the same, but a part of the unit cannot be taken back */
    LOSS_SUSPECT, /* the unit may have crashed its primary */
};
/* The client is being told 40001 for a change of the primary. If its transaction can be
 * replayed, replay_after_step() takes that error back. */
void replay_note_loss(struct client *client, enum replay_loss loss);
bool replay_is_recording(const struct client *client);
/* The first unit of a record is sent to a second primary, which is the replay of its block. */
void replay_note_repeat(struct client *client);
/* The router has answered a COMMIT. `opens_block`: the unit ends in the new block that the
 * session here has opened. */
void replay_note_commit(struct client *client, bool opens_block);
/* The router answers a BEGIN before the primary has; and that one's answers have come. */
void replay_note_early_begin(struct client *client);
void replay_complete_begin(struct client *client);
/* The term in which the recorded block has got its first advisory lock; 0: there is none. */
uint64_t replay_lock_term(const struct client *client);
/* The open block of the session here has met no primary, so a refusal is no loss, and no replay
 * could take the block to the primary. */
bool replay_block_must_stay(struct client *client);
/* Recorded units are being run again. */
bool replay_runs(const struct client *client);
/* The same, and they have not differed. They all go to the primary: only one session can follow
 * a trace, and a READ ONLY block that a replica has refused would be refused again. */
bool replay_compares(const struct client *client);

/* ---- the counts for operators ---- */
/* Notes what a loss has done to the unit at hand. The first failure stands, and replaces
 * REPLAY_CARRIED. */
void replay_note_fate(struct client *client, enum replay_fate fate);
/* The unit at hand is tried again, with its block if it has one. That counts as carried if it
 * leaves a primary: the one of a link, or this node. */
void replay_note_move(struct client *client, bool had_link);
/* The same for what the session of this node has met. A router's session tells its router. */
void replay_note_own_fate(struct client *client, enum replay_fate fate);
#define FATE_PARAMETER "rustydb.fate"
void replay_hear_fate(struct client *client, const char *value);
/* A commit goes to the log. It counts as carried if its unit ends in another term. */
void replay_note_submission(struct client *client);
/* The open block has read on at a node that does not lead: that of a link, or this one. If it
 * began on a primary, it counts as carried when it commits there. */
void replay_note_stay(struct client *client, bool has_link);
void replay_note_block_end(struct client *client, bool committed);
/* Counts the noted fate, if any, because the unit or the session has ended. */
void replay_count_fate(struct client *client);

/* ---- in a handover, between two units; the router's turn comes first ---- */
/* The open block of the session here is recorded, by this node or by its client's router. */
bool replay_may_save(const struct client *client);
/* For a router's session on the primary: it gets this error; its block is being replayed. */
void replay_note_error(struct client *client, const struct diag *error);
void replay_note_second_primary(struct client *client);
/* Before the error of a cancel. If the unit has left nothing, it may run again after an
 * interruption (node/client/interrupt.h): replay_after_step() takes its answers back, and puts
 * its messages into the input again. Its block is then one whose primary is lost. */
void replay_note_cancel(struct client *client);
/* The answers in `out` from here on are not digested yet, and may be changed. */
size_t replay_answers_at(const struct client *client);
void replay_digest_answers(struct client *client); /* those, before one is withheld */
void replay_pass_answers(struct client *client);   /* they are no part of a recorded unit */
void replay_describe(const struct client *client, struct buf *out);
void replay_resume(struct client *client, struct slice description);

/* ---- between a router and its primary ---- */
#define REPLAY_PARAMETER "rustydb.trace"
/* On the primary: the router sends this unit in parts. */
void replay_expect_parts(struct client *client);
/* Before an answer that may be the last of a part. The record gets the trace up to there, or
 * learns that the unit must not run again. */
void replay_note_answer(struct client *client, bool starts_copy);
/* On the primary: the trace begins anew, as the router's record will. False: it cannot. */
bool replay_tell_rest(struct client *client);
/* The primary has just told that a COMMIT has opened a block. */
bool replay_has_heard_opening(const struct client *client);
/* On the primary, before it refuses a unit. True: the router may replay the block. */
bool replay_tell_refusal(struct client *client);
void replay_hear_trace(struct client *client, const char *value);
/* The trace that the unit at hand is to follow on the primary; empty: none. */
struct slice replay_trace_to_follow(const struct client *client);
