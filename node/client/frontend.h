/* frontend.h: the SQL port: its connections, and the lanes and threads that serve them.
 *
 * Thread: open, start, shut and delete on the thread that opens the node; the others on any.
 * See:    README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"
#include "base/status.h"
#include "base/wait.h"

struct frontend;
struct integrity;
struct jobs;
struct logins;
struct services;
struct session_signal;

struct frontend *frontend_new(struct services *services, struct logins *logins,
                              struct integrity *integrity, struct jobs *jobs);
/* Ends all lanes and their threads, and closes the connections. Before the engine is closed. */
void frontend_stop(struct frontend *frontend);
void frontend_delete(struct frontend *frontend);
/* Sets the limits of connections and memory. Before the cluster is opened. */
void frontend_open(struct frontend *frontend);
/* After the SQL engine is opened, and before entries are applied. */
void frontend_hear_receipts(struct frontend *frontend);
/* Listens. `lane_count` 0: as the settings say. */
MUST_CHECK enum status lanes_start(struct frontend *frontend, unsigned lane_count,
                                   struct diag *diag);
/* Tells all clients 57P01 and returns when none is in work; who still comes is told 57P03.
 * False: a statement has not ended for so long. */
MUST_CHECK bool lanes_shut_clients(struct frontend *frontend, int64_t timeout_ns);
/* Closes the port, and waits for those who are logging in to get their 57P03. Each has
 * `patience_ns` from its connection on, but not beyond `end_ns`; and a second in any case. */
void lanes_close_port(struct frontend *frontend, int64_t patience_ns, int64_t end_ns);

/* The node's place among the members, which makes its pids differ from theirs. */
void frontend_set_rank(struct frontend *frontend, unsigned rank);

/* What became of a transaction that has lost its primary (node/router/replay.h). */
enum replay_fate {
    REPLAY_CARRIED,
    REPLAY_DIFFERED,
    REPLAY_UNREPEATABLE,
    REPLAY_OVER_LIMIT,
    REPLAY_CRASHED,
    REPLAY_LOST_AGAIN,
    REPLAY_NO_PRIMARY,
    REPLAY_SESSION_ENDED,
    REPLAY_FATES
};
void frontend_count_replay(struct frontend *frontend, enum replay_fate fate); /* any thread */

struct frontend_usage {
    unsigned client_count, relayed_count, logging_in_count;
    unsigned client_count_max; /* max_connections, or what the limit of open files allows */
    uint64_t memory_bytes, memory_limit_bytes;
    uint64_t replays[REPLAY_FATES];
};
struct frontend_usage frontend_usage(struct frontend *frontend);

/* Takes `stream` as the session of a REST call, whose caller has logged in as `role_id`.
 * Returns when a lane has it. */
void frontend_adopt(struct frontend *frontend, struct stream *stream, uint32_t role_id,
                    struct waiter *waiter);
/* Cancels what the client with this pid and secret runs; nothing if there is none. */
void frontend_cancel(struct frontend *frontend, uint32_t pid, uint32_t secret);

/* sql_host.terminate_relayed */
void relayed_terminate(struct frontend *frontend, uint64_t router_id, uint64_t session_no);
/* sql_host.signal_elsewhere */
MUST_CHECK enum status signals_send(struct frontend *frontend, struct waiter *waiter,
                                    struct session_signal *signal_io, struct diag *diag);
/* sql_host.clients_elsewhere */
MUST_CHECK enum status signals_list_clients(struct frontend *frontend, struct waiter *waiter,
                                            uint32_t database, struct buf *clients,
                                            struct diag *diag);

/* ---- keeping new transactions back while the primary changes ---- */
/* Until hold_release(), a session outside a transaction starts no statement. */
void hold_close(struct frontend *frontend);
/* Every session looks at its input again. */
void hold_release(struct frontend *frontend);
/* Waits until a change of the primary would harm no session, for `seconds` at most; false: it
 * still would. The sessions of jobs_count_waiting_sessions() are not waited for. They may still
 * begin to write. Nor are writers that wait for a reader's lock, unless it `spares_writers`. */
bool hold_drain(struct frontend *frontend, double seconds, bool spares_writers);
/* Waits briefly for a reader that has taken or released an advisory lock between the drain and
 * the freeze of the locks. It could not run anew. */
void hold_await_late_writers(struct frontend *frontend);
/* Waits for the units that have committed a part, for `seconds` at most. */
void hold_await_partial_commits(struct frontend *frontend, double seconds);
bool hold_has_active_sessions(struct frontend *frontend);
/* From now on logins get 57P03, and sessions 57P01 in place of their next transaction. Waits
 * for the open ones, for `seconds` at most. True: all have ended. */
bool hold_drain_for_stop(struct frontend *frontend, double seconds);

/* ---- a restart that keeps connections: restart_drain.c ---- */
/* Serves clients until none has long work. False: the time is over, or the node is to stop. */
bool restart_await_long_work(struct frontend *frontend, int64_t end_ns);
/* Logins get 57P03, and sessions wait in place of their next unit. False: some work has become
 * long meanwhile, and the restart would harm it. */
bool restart_freeze(struct frontend *frontend);
/* Freezes, and ends the units that are left (interrupt.h). Sessions that are between two units
 * then are not shut. False: some are not. */
bool restart_interrupt(struct frontend *frontend);

/* ---- connections outlast an upgrade: handover.h ---- */
/* When all of the node is closed but its TLS: leaves the connections to the program that this
 * process executes next. False: errno says why some are lost. */
bool handover_bequeath(struct frontend *frontend);
struct handover_counts {
    unsigned connections;
    unsigned rerun, cancelled; /* statements that the drain timeout has interrupted */
};
/* After frontend_open(): what the former binary has left to this one. */
struct handover_counts handover_inherited(const struct frontend *frontend);
/* After lanes_start(), and before the log is applied: inherited clients get their sessions. */
void handover_await_sessions(struct frontend *frontend);
/* The cluster runs: they go on. */
void handover_thaw(struct frontend *frontend);

/* ---- the advisory locks of sessions follow a switchover ---- */
struct lock_move {
    uint64_t term, target_id;
    uint64_t number; /* of the offer; 0: there are no locks */
};
/* Before the transfer: freezes them, and gives them to the target. False: it has not taken
 * them, and nothing has changed. */
MUST_CHECK bool lock_moves_begin(struct frontend *frontend, struct lock_move *move);
/* After it, whether it has succeeded or not. */
void lock_moves_end(struct frontend *frontend, const struct lock_move *move);
/* A client's runner: has the primary end the session with that BackendKeyData. Returns a log
 * position behind which no commit of the session lies, or 0: the caller may ask again. */
uint64_t relayed_ask_fence(struct services *services, uint64_t primary_id, struct slice key,
                           struct waiter *waiter);
