/* relay.h: a replica's clients reach the primary: the router's half of a session.
 *
 * Promises: on a replica, a statement that only reads runs here, and the node knows what its
 *           sessions have written or seen on the primary (docs/ops/reads.md);
 *           everything else, and every block not READ ONLY, runs in a session of the same
 *           user, database, settings and prepared statements on the
 *           primary, whose answers are passed on byte by byte. Before a transaction has begun,
 *           a change of primary is masked: the statement goes to the new one. So it is in a
 *           block that sql_describe_block() describes. Otherwise it is 40001, unless
 *           replay.h takes that back, and the session here has the block, failed. The log
 *           tells what became of a commit in flight.
 *           A primary that hangs is left as soon as another one leads.
 * Picture:  client <-> client.c <-> relay_route.c (what goes where)
 *                      <-> relay_there.c (a unit's fate) <-> relay.c (the connection)
 * Owns:     the connection to the primary; texts of prepared statements and SETs.
 * Thread:   "runner" functions by the client's runner; the connection itself by its lane.
 * Fails:    57P03 when there is no primary in PRIMARY_TIMEOUT_NS.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/client/wire.h"

/* Options of a router's StartupMessage, in the order in which it sends them before its client's
 * settings. With the second one it promises that the bytes behind the name in a Close are its
 * own. A router of 0.6.0 passes on those of its client. */
#define ROUTER_OPTION "rustydb.relay"
#define ROUTER_REPEATS_OPTION "_pq_.rustydb.repeats"
#define ROUTER_ADMITTED "admitted" /* as its value: sql_is_login_confirmed() */
#define ROUTER_DATABASE_OPTION "_pq_.rustydb.database"   /* sql_database_id() */
#define ROUTER_SUPERUSER_OPTION "_pq_.rustydb.superuser" /* sql_logged_in_as_superuser() */
#define ROUTER_TLS_OPTION "_pq_.rustydb.tls"
bool relay_is_option(const char *name);

struct client;
struct relay;
struct sql_prepared;
struct stream;

/* A session for another node's router found itself on a replica: "ask the new primary". Goes
 * between nodes only. */
#define SQLSTATE_NOT_PRIMARY "RN001"

/* Runner: is this message the router's business? False: it runs here. */
bool relay_takes(struct client *client, const struct wire_message *message);
/* Runner, before a message runs here: a statement that it names and that only the primary has
 * parsed is parsed here. False: that has failed, and a Query has its whole answer. */
bool relay_parse_named(struct client *client, const struct wire_message *message);
/* Runner, after an extended message: fills client->repeated if it is the Close that another
 * node's router sends before a Parse of its own, and empties it otherwise. */
void relay_note_announcement(struct client *client, const struct wire_message *message);
/* Before the answer to an Execute, or an error: the router learns what routines have done to
 * the prepared statements. */
void relay_pass_routines(struct client *client);
/* True: it is the router's copy of a statement that is outdated, and has got its answer. */
bool relay_skips_supply(struct client *client, const struct wire_message *message);
/* Runner: the Close of a portal, with the `rest` of the message behind the name. A router's
 * Close spares a portal that has the snapshot which it names, or brings a record of a
 * transaction instead. */
MUST_CHECK enum status relay_close_portal(struct client *client, const char *name,
                                          struct reader *rest, struct diag *diag);
/* Runner, before ParseComplete: a router learns the signature of its client's statement. */
void relay_tell_signature(struct client *client, const char *name);
/* Runner, before any message. On a replica, a block that needs the primary and has only read
 * moves there; it stays here if there is no primary. On the primary, the session claims its
 * advisory locks. False: they are lost, and the session has ended. */
bool relay_follow_primary(struct client *client);
/* Lane or runner: the client is at rest, and the present primary has no session with its
 * advisory locks. False if it has temporary objects or held cursors, which must move first. */
bool relay_has_unclaimed_locks(const struct client *client);
/* Lane or runner: the term from which the client would take its session's locks again, or else
 * those of its block; 0: it has none. */
uint64_t relay_lock_term(const struct client *client);
/* Runner: claims them, as the client's next statement would. False: they are lost, and the
 * session has ended. */
bool relay_claim_locks(struct client *client);
/* Runner, between two messages: the open transaction would not be harmed if this node ceased
 * to be the primary. */
bool relay_may_pause(struct client *client);
/* The block of the session here would read on after a change of the primary (relay_stay.c). */
bool relay_block_stays(struct client *client);
/* So would the transaction of its unit, whose client waits behind a Flush. */
bool relay_part_stays(struct client *client);
/* On the primary, before ReadyForQuery: tells a router whether the block stays. */
void relay_tell_stay(struct client *client);
/* On the primary, before the tag COMMIT: the values of sequences and the random series. No
 * replay draws them again, because the unit never runs again. */
void relay_tell_drawn(struct client *client);
/* On the primary, before the answer to a message that may be the last before a Flush. */
void relay_tell_part_end(struct client *client);
/* Tells a router that the advisory locks of its session have changed. False: it would not
 * understand that. */
bool relay_tell_locks(struct client *client);
/* Before the answer that ends a statement: tells a router of the roles, settings and channels
 * that were committed, and warns it if the commit of the open block will change them. */
void relay_tell_session(struct client *client);
/* In the middle of a statement, before an answer from which the client may learn of a lock. */
void relay_warn_of_locks(struct client *client);
/* Runner, between two statements of a script: true if the script has ended a block here and its
 * rest is for the primary. That rest is the next Query of the input then. */
bool relay_cuts_query(struct client *client);
/* Runner: deals with a message that relay_takes() took. True: go on with the next. */
bool relay_step(struct client *client, const struct wire_message *message);
/* Runner: the session has a block on the primary, or a COPY or half a unit under way. */
bool relay_in_block(const struct client *client);
/* Runner: that of the block there, or else of the session here. */
enum sql_txn_status relay_client_txn_status(const struct client *client);
/* Runner, after each step: ends the session's activity if the primary has answered it. */
void relay_note_activity(struct client *client);
/* Lane, client not busy: how long the session may be idle in its block, by the setting on the
 * node that has the block; 0: for ever, or there is no block. */
int64_t relay_idle_timeout_ns(const struct client *client);
bool relay_idles_in_block(const struct client *client); /* on either node */
/* Runner: a COPY FROM STDIN there takes the client's data. */
bool relay_copies_in(const struct client *client);
/* Runner, of what runs here: notes what the session must take along to a primary elsewhere. The
 * first `done_count` statements of the script have succeeded. */
void relay_note_message(struct client *client, const struct wire_message *message);
void relay_note_script(struct client *client, unsigned done_count);
/* Runner, between a COMMIT that has run here and its answer, if the unit goes on. True: the
 * rest of the unit can be replayed by itself, and a router is told so. */
bool relay_announce_rest(struct client *client);
/* Runner, before the script is closed: adds it to the record from this offset on. */
void relay_record_script(struct client *client, size_t rest_at);
/* Between units: passes on what set_config() has committed here, to the router of a relayed
 * session or else to a later session on the primary. It waits while a change is uncommitted. */
void relay_pass_configured(struct client *client);
/* The first Execute of a portal with this statement has succeeded. */
void relay_note_execute(struct client *client, bool failed,
                        const struct sql_prepared *prepared);
/* Runner: a Query or a Sync has ended, which completes a transaction statement that EXECUTE has
 * run. */
void relay_unit_ended(struct client *client, bool failed);
/* Runner: the session's transaction is over, and with it what was noted in it counts, or not.
 * False: a statement that had run on the primary has failed here. */
bool relay_block_ended(struct client *client, bool committed);
/* Runner: before a statement that this node has refused runs anew. It takes back what
 * no rollback does, and ends the notes of the transaction. Fails: 57014, 53200. */
MUST_CHECK enum status relay_before_anew(struct client *client, struct diag *diag);
bool relay_script_begins_with_rollback(const struct sql_script *script); /* no AND CHAIN */
/* Runner: a Query or FunctionCall that this node refused because it did not lead any more, of
 * which nothing was done or said, runs on the primary: another node, or this one again.
 * If it began in a block, it first ends a failed one here, which stands for that block.
 * Fails: 57014 when it is cancelled before. */
MUST_CHECK enum status relay_run_refused(struct client *client, struct slice whole,
                                         struct diag *diag);
/* Runner, within a statement that runs here: sql_session_options.ask_primary, with the client
 * as `arg`. It tries only once to make a new link. */
bool relay_ask_primary(void *arg, const char *query, bool is_shared, int64_t *number_out);
/* Runner, before ReadyForQuery: tells a router the position of the log that covers all that the
 * session has read or written. */
void relay_tell_position(struct client *client);
/* Tells a router which transaction its client's next commit is about; "": one without
 * changes. */
void relay_tell_gtid(struct client *client, const char *gtid);
/* Tells a router the values of currval() and lastval() that it lacks. */
void relay_tell_sequences(struct client *client);
/* The same for the names of new custom settings, which outlast even a SET LOCAL. */
void relay_tell_custom_settings(struct client *client);
/* Lane: ends the connection; relay_delete() comes later, from the loop. NULL is fine. */
void relay_close(struct relay *relay);
void relay_delete(struct relay *relay); /* takes relay; NULL is fine */

/* ---- relay_handover.c, for node/client/handover.h ---- */
/* Runner, between two messages: no unit is under way, here or on the primary. */
bool relay_is_between_units(const struct client *client);
/* Runner: messages of the client wait for a Flush or a Sync before they run. */
bool relay_has_batch(const struct client *client);
/* Lane or runner: a block of the session here becomes one whose link is lost. It then moves, is
 * replayed or fails, as after a change of the primary. */
void relay_give_up_block(struct client *client);
/* Lane: the link, which is the caller's from now on; NULL if it is not worth keeping. */
struct stream *relay_take_link(struct client *client);
void relay_adopt_link(struct client *client, struct stream *link); /* lane; takes link */
void relay_describe(struct client *client, struct buf *out);       /* lane */
/* Runner, with a new session that has the settings and roles of the former one. */
void relay_resume(struct client *client, struct slice description);

/* The session has temporary objects or held cursors of a term that has ended, and is at a point
 * where relay_pack() can take them out. That returns false if it has ended the session. */
bool relay_must_pack(struct client *client);
bool relay_pack(struct client *client);
bool relay_note_term_end(void *client); /* sql_session_options.term_ended */
