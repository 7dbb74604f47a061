/* sql_move.h: what lets a session outlast a planned change of the primary.
 *
 * Promises: a session that has advisory locks has a stamp, which changes whenever they do. It
 *           gets them back on the next primary only with the stamp that they had when the
 *           former one froze them, and nobody else has had them in between.
 * Picture:  former primary   freeze --> offer --> (transfer) --> end of term --> confirm
 *           next primary                  +--> begin of term --> reserved --claim--> held
 * Thread:   functions of the engine on any, and they never block; those of a session on the one
 *           that runs it.
 * See:      docs/adr/0039-advisory-locks.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

/* ---- advisory locks of sessions ---- */
/* Appends what the next primary needs, if anything: the locks that sessions hold or have
 * reserved, and the keys granted since a failover whose locks are still awaited. None is
 * granted or unlocked until sql_locks_thaw() or the end of the term. It does nothing if this
 * node does not lead `term`. */
void sql_locks_freeze(struct sql_engine *engine, uint64_t term, struct buf *locks_out);
void sql_locks_thaw(struct sql_engine *engine);
/* The same for a primary that is about to restart, and offers the locks to its next process.
 * This engine never grants one again. */
void sql_locks_freeze_for_good(struct sql_engine *engine, uint64_t term, struct buf *locks_out);

/* A piece of what sql_locks_freeze() has written. */
struct lock_offer {
    uint64_t number; /* of this try to hand over; never 0 */
    uint64_t term, size, offset;
    struct slice bytes;
};
/* Keeps it in case this node leads the next term. False: an earlier piece is missing. */
bool sql_locks_take_offer(struct sql_engine *engine, const struct lock_offer *offer);
/* The locks of that offer have stayed frozen to the end of their term. */
void sql_locks_confirm(struct sql_engine *engine, uint64_t number);

/* Before this node serves as the primary: reserves the locks that were offered in
 * `term_before`, the term of the entries before its own. */
void sql_locks_begin_term(struct sql_engine *engine, uint64_t term, uint64_t term_before);
/* After it has ceased to serve. Frozen locks of this node's clients are away from now on. */
void sql_locks_end_term(struct sql_engine *engine);

/* Appends the u64 id of each node whose clients have not claimed their locks yet, and returns
 * the number of their offer. Locks of an offer that stays unconfirmed are dropped. */
uint64_t sql_locks_awaited_nodes(struct sql_engine *engine, struct buf *ids_out);
/* In the router's session: its next unit goes to the primary of that term. */
void sql_locks_note_relayed(struct sql_session *session, uint64_t term);
/* Appends the u64 stamps of this node's clients. A client whose unit runs at a former primary
 * may have a stamp that is not known here yet, so its session's number is appended, too. */
void sql_locks_list_stamps(struct sql_engine *engine, struct buf *stamps_out);
/* Drops what is reserved for clients of that node, except for those in that list. It also drops
 * what a session here has discarded, because that session may wait for a rival by now. */
void sql_locks_keep_only(struct sql_engine *engine, uint64_t number, uint64_t node_id,
                         struct slice stamps);

uint64_t sql_lock_stamp(const struct sql_session *session); /* 0: it has no such locks */
/* It has a stamp, but the locks are on another node, or are reserved here. */
bool sql_locks_are_away(const struct sql_session *session);
/* The client's session on the primary has this stamp. */
void sql_set_lock_stamp(struct sql_session *session, uint64_t stamp);
/* Takes the locks that are reserved under the stamp, or else those of `list`, which may be
 * empty. STATUS_NOT_LEADER: the caller may try again, here or on the primary. STATUS_CONFLICT
 * (55P03): they are lost. */
MUST_CHECK enum status sql_claim_locks(struct sql_session *session, uint64_t stamp,
                                       struct slice list, struct diag *diag);

/* ---- the same after a failover: sql/session/advisory_retake.c ---- */
/* On the primary: appends a list of the session's locks for its router, or nothing if they are
 * too many. Needs cluster version 0.6.1. */
void sql_locks_describe(struct sql_session *session, struct buf *list_out);
/* While it is set, the router knows that locks may be released, and will not use its list. */
void sql_locks_expect_release(struct sql_session *session, bool expects);
uint64_t sql_locks_term_of(struct slice list);
/* On the primary: a client has yet to take its locks of that term again. */
void sql_locks_note_awaited(struct sql_engine *engine, uint64_t term);
/* In the router's session: `term` is over, and nobody else has got a listed lock in it. Only
 * then may the list be claimed. With a `start_us`, the same for the locks of the transaction
 * that began then. */
bool sql_locks_outlasted_term(const struct sql_session *session, uint64_t term,
                              int64_t start_us);
/* On the primary, before each unit of a router; needs cluster version 0.6.1. A commit of the
 * unit carries the session's stamp if that has changed, as it may in a deferred trigger. The
 * commit of a block carries a stamp that no session has if the unit has made
 * sql_block_configures() true. So does any commit that leaves the first temporary object. */
void sql_locks_begin_unit(struct sql_session *session);
/* In the router's session: before a unit is sent; and after its loss, whether one of its
 * commits has carried another stamp than the router knows. */
void sql_locks_forget_logged(struct sql_session *session);
bool sql_locks_were_missed(const struct sql_session *session);

/* The open transaction has advisory locks that end with it. */
bool sql_block_has_locks(const struct sql_session *session);

/* ---- settings ---- */
/* Rises when a statement changes what the settings or the roles will be after a commit. SET
 * LOCAL and the SET clause of a routine do not. */
uint64_t sql_lasting_changes(const struct sql_session *session);
/* The commit of the open transaction will leave another role, or a setting that only
 * sql_each_configured() tells of. */
bool sql_block_configures(const struct sql_session *session);
/* Such a transaction has committed since the last report. */
bool sql_has_configured(const struct sql_session *session);
/* As sql_each_configured(), in the middle of a unit; sql_setting_changes() must be 0. Until
 * that function is called, it repeats its statements after each change of a setting, because a
 * router runs them behind all SET statements of the unit. */
void sql_report_configured(struct sql_session *session,
                           void (*each)(void *arg, const char *text), void *arg);

/* ---- PREPARE, DEALLOCATE and DISCARD in routines ---- */
/* The letters are part of the protocol between nodes. */
enum sql_routine_effect {
    SQL_NAME_IS_CLOSED = 'C',   /* what it stood for is gone */
    SQL_NAME_IS_PREPARED = 'P', /* follows the former: PREPARE has given it anew */
    SQL_NAME_IS_PARSED = 'N',   /* it stands for the client's last Parse, and for no PREPARE */
    SQL_DISCARDED_PLANS = 'L',
    SQL_DISCARDED_SEQUENCES = 'S',
};
typedef void (*sql_routine_effect_fn)(void *arg, enum sql_routine_effect effect,
                                      const char *name);
bool sql_has_routine_effects(const struct sql_session *session);
bool sql_routine_has_touched(struct sql_session *session, const char *name);
/* Tells the present state of what routines have touched since it was last told. */
void sql_tell_routine_effects(struct sql_session *session, sql_routine_effect_fn each,
                              void *arg);
/* The same; afterwards routines have touched nothing. */
void sql_take_routine_effects(struct sql_session *session, sql_routine_effect_fn each,
                              void *arg);
void sql_discard_sequences(struct sql_session *session);

/* ---- temporary objects and held cursors ---- */
#define SQL_IMAGE_BYTES_MAX ((size_t)128 << 20)
/* This primary is about to restart: for sql_must_pack() its term is over. */
void sql_engine_leave_term(struct sql_engine *engine);
/* The session has some from a term that has ended. */
bool sql_must_pack(struct sql_session *session);
/* The session has had no temporary object before the open transaction, which has made one. A
 * replay makes it again, so sql_session_keeps() counts it only behind the commit. Within the
 * commit this is false if ON COMMIT DROP has left none. */
bool sql_makes_first_temporary(const struct sql_session *session);
/* Takes them out of the session, and appends them to `image`. An open transaction fails. After
 * an error they are lost: 54000 beyond the bound, 0A000 for the child of a permanent table. */
MUST_CHECK enum status sql_pack(struct sql_session *session, struct buf *image,
                                struct diag *diag);
/* Gives them to a session between two transactions, all or none. STATUS_NOT_LEADER: the caller
 * may try again, here or on the primary. */
MUST_CHECK enum status sql_unpack(struct sql_session *session, struct slice image,
                                  struct diag *diag);
/* The open transaction, or else the last one, has fetched from a held cursor or closed one. No
 * rollback takes that back, so its statements must not run anew. Earlier units do not count if
 * the one at hand has a trace (sql/sql_trace.h). */
bool sql_has_used_held_cursor(const struct sql_session *session);
/* The commit of the open transaction will leave a new cursor WITH HOLD. */
bool sql_block_holds_cursor(struct sql_session *session);

/* ---- currval() and lastval() ---- */
/* Appends a text, with its zero byte, of the values that the client's other session lacks.
 * False: it lacks none. */
bool sql_describe_sequences(struct sql_session *session, struct buf *text_out);
void sql_adopt_sequences(struct sql_session *session, const char *text); /* empty: discards */
/* True once after a discard. All values that the session has are then described anew. */
bool sql_take_sequence_discard(struct sql_session *session);
void sql_untell_sequences(struct sql_session *session); /* the other session is gone */

/* What runs again must find the values that its first run has found, not those that it has
 * left. So the session can go back to the last mark of either of two points. */
enum currvals_point { CURRVALS_OF_UNIT, CURRVALS_OF_STATEMENT, CURRVALS_POINT_COUNT };
void sql_mark_currvals(struct sql_session *session, enum currvals_point point);
void sql_restore_currvals(struct sql_session *session, enum currvals_point point);

/* ---- PREPARE and DEALLOCATE ---- */
/* No rollback takes them back, but a statement that runs anew must find the names that its
 * first run has found. The session keeps what they have dropped until the next mark. */
void sql_mark_prepared(struct sql_session *session);
/* Goes back to the mark. Fails with 53200 if the node has no memory for a name. */
MUST_CHECK enum status sql_restore_prepared(struct sql_session *session, struct diag *diag);

/* ---- roles, whose names may have gone to others ---- */
/* A login that has taken place on another node or in a former process. */
struct earlier_login {
    uint32_t role_id;                    /* 0: it is not known, and the name counts */
    bool tells_superuser, was_superuser; /* only for the setting is_superuser */
};
/* As sql_session_open(), for a session that stands in for that login. Its role may have been
 * renamed since, and also dropped if the login `is_admitted`. */
MUST_CHECK enum status sql_session_reopen(struct sql_engine *engine,
                                          const struct sql_session_options *options,
                                          const struct earlier_login *earlier,
                                          struct sql_session **session_out, struct diag *diag);
/* The id of the role that has logged in, whatever roles the session has taken since. */
uint32_t sql_login_role(const struct sql_session *session);
bool sql_logged_in_as_superuser(const struct sql_session *session);
/* Appends their ids as a comment to the text of sql_role_statements(). */
void sql_append_role_ids(const struct sql_session *session, char text_io[SQL_ROLE_TEXT_MAX]);
/* Appends a record for sql_apply_record() with the role that a start-up option or a stored
 * setting has given. False: there is none. */
bool sql_describe_startup_role(const struct sql_session *session, struct buf *record);

/* ---- rights that are checked once, by a node that has seen every REVOKE ---- */
uint32_t sql_database_id(const struct sql_session *session);
/* 57P04: another database has got the name of the one to which the client logged in. */
MUST_CHECK enum status sql_require_database(const struct sql_session *session, uint32_t id,
                                            struct diag *diag);
bool sql_is_login_confirmed(const struct sql_session *session);
void sql_confirm_login(struct sql_session *session); /* a primary has accepted it */
/* This node is a replica, or a primary that may have been deposed without knowing it. So its
 * catalogs may lack a change of a role that has been acknowledged. Never blocks. */
bool sql_may_miss_revokes(const struct sql_engine *engine);
void
sql_confirm_roles(struct sql_session *session); /* a primary has those that are in effect */

/* ---- settings that only a superuser may change ---- */
bool sql_is_superuser_setting(const char *name);
/* On the primary: fills an empty buffer with the committed values. False: they were told. */
bool sql_tell_superuser_settings(struct sql_session *session, struct buf *values_out);
/* In the router's session, as the rest: notes those values. */
void sql_hear_superuser_settings(struct sql_session *session, struct slice values);
/* Appends a record for sql_apply_record(). False: the session on the primary needs none. */
bool sql_share_superuser_settings(struct sql_session *session, struct buf *record_out);
/* The session on the primary has taken them or run a unit. Its values now hold here. */
void sql_follow_superuser_settings(struct sql_session *session);
void sql_untell_superuser_settings(struct sql_session *session); /* that session is gone */

/* ---- transactions that have only read ---- */
/* Appends the record by which sql_apply_record() continues the open block in another session.
 * False: the block has something that could not follow, or there is none. */
bool sql_describe_block(struct sql_session *session, struct buf *record);
bool sql_block_may_move(struct sql_session *session); /* it could be described */
/* The open transaction is READ ONLY, and keeps one snapshot for all its statements. */
bool sql_has_read_only_snapshot(const struct sql_session *session);
/* The modes that COMMIT AND CHAIN would pass on, in the flags of sql_modes_after_loss(). */
uint8_t sql_block_modes(const struct sql_session *session);
/* The idle session opens a block with these modes. False: it cannot begin a transaction. */
bool sql_enter_empty_block(struct sql_session *session, uint8_t modes);
/* The last error was a change of the primary. If it has failed a block, a chain goes on with
 * the modes of sql_modes_after_loss() from before it. */
void sql_fail_by_loss(struct sql_session *session);
/* Ends the block here. */
void sql_leave_block(struct sql_session *session);
/* The transaction is READ ONLY, and may go on here when this node is a replica. */
bool sql_block_may_stay(const struct sql_session *session);
/* The open block has only read, and can go on reading here when this node is a replica. */
bool sql_block_may_read_on(struct sql_session *session);
/* The same of any open transaction, also of that of a pipeline before its Sync. */
bool sql_may_read_on(struct sql_session *session);
/* The same, and it cannot move. So it stays on a former primary until it writes or ends. */
bool sql_block_stays(struct sql_session *session);
/* The open transaction has run a statement with a snapshot. */
bool sql_has_read(const struct sql_session *session);
/* The commit of the open transaction may fail even if that has written nothing. */
bool sql_commit_checks_reads(const struct sql_session *session);
/* Between two messages: a change of the primary would not harm the open transaction. */
bool sql_transaction_outlasts_primary(struct sql_session *session);
/* On a former primary, which cannot confirm a snapshot that only a Parse has taken. */
void sql_drop_snapshot_of_parse(struct sql_session *session);
/* An implicit transaction is open, and has neither written nor locked anything. */
bool sql_has_read_in_pipeline(const struct sql_session *session);
/* After a statement: it has done so, as DISCARD ALL does, or counts as such, like VACUUM. */
bool sql_has_ended_transaction(const struct sql_session *session);
/* One is open that has written or locked something, so it can go on nowhere else. */
bool sql_has_written_in_pipeline(const struct sql_session *session);
/* The session is outside a block, and has a portal that an Execute may still run or an open
 * large object, or has read under REPEATABLE READ. */
bool sql_has_snapshot_in_pipeline(struct sql_session *session);
/* Any thread: the running statement only reads and would outlast a change of the primary, or it
 * waits for an advisory lock. */
bool sql_only_reads_or_waits(const struct sql_session *session);
/* Where a statement of the client stands in its unit. */
struct sql_place {
    bool follows_commit; /* so it could not run anew */
    bool is_unit_whole;  /* no message of the unit is still to come */
    bool has_rests;      /* what follows a later COMMIT could run anew by itself */
};
void sql_note_place(struct sql_session *session, struct sql_place place); /* before it runs */
/* At ReadyForQuery, and where the rest of a unit begins. Until then a unit that has changed the
 * session's locks, or has used a held cursor, cannot run anew. */
void sql_end_unit(struct sql_session *session);
/* Any thread: the unit could not run anew, but neither the running statement nor any behind it
 * needs the primary. */
bool sql_reads_to_end(const struct sql_session *session);
/* Any thread: a CALL or DO counts as such only when the voters have confirmed, after its start,
 * that this node leads `term`. True: one waits for that. The caller then asks the voters, and
 * passes their answer on. */
bool sql_ask_for_routines(struct sql_engine *engine, uint64_t term);
void sql_answer_routines(struct sql_engine *engine, uint64_t term, bool is_confirmed);
/* The running statement only reads, and names no function of a user that could change that. */
bool sql_will_only_read(const struct sql_session *session);
