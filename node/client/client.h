/* client.h: one client connection: its bytes, its place in the protocol, its session.
 *
 * Promises: messages are answered in order; after an error of the extended protocol everything
 *           up to Sync is skipped; a broken message ends this connection and no other. A result
 *           larger than memory waits for the client to read (CLIENT_OUT_BYTES_MAX).
 * Owns:     stream, buffers, sql session.
 * Thread:   "lane" fields by the thread that drives the lane; "runner" fields by whoever runs
 *           the client: the same thread, or alone after the lane was given away.
 * See:      client_state.h, README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"
#include "base/wait.h"
#include "node/client/client_state.h"
#include "node/client/clients.h"
#include "node/client/hold.h"
#include "node/client/interrupt.h"
#include "node/client/lane.h"
#include "node/client/parameters.h"
#include "node/client/receipts.h"
#include "node/client/wire.h"
#include "node/services/services.h"
#include "sql/monitor.h"
#include "sql/sql_notify.h"
#include "sql/sql_text.h"

#define CLIENT_OUT_BYTES_MAX ((size_t)1 << 20)

struct relay;
struct replay;
struct memory_account;

/* How far the unit at hand has come, if it may run anew on the next primary. */
enum kept_stage { KEPT_NOT, KEPT_BEGUN, KEPT_BOUND, KEPT_EXECUTED, KEPT_REFUSED };

/* What follows a COMMIT in the middle of the unit at hand: client_rest.c. */
struct unit_rest {
    bool is_at_start;  /* nothing of it has run */
    bool has_copied;   /* the script has begun a COPY FROM STDIN, so no further one begins */
    unsigned first_no; /* of its statements in the script; 0: that has no rest */
    uint64_t commit_count; /* sql_commit_count() before it */
    bool follows_writes;   /* the script's statement at hand does, in its transaction */
};

struct client {
    /* lane */
    struct list link, ready_link;
    struct lane *lane;
    struct stream *stream;
    bool queued;             /* in lane->ready */
    bool busy;               /* a thread is in client_run, perhaps alone */
    bool disconnected;       /* the other side is gone: delete when not busy */
    bool answered;           /* what CLIENT_WAITING waits for has come */
    bool missed_release;     /* the hold was released while it was busy */
    bool is_due_to_claim;    /* its next step without input claims its advisory locks */
    atomic_bool input_waits; /* bytes came while busy; the runner may look */
    uint8_t early_byte;      /* of that input: read to see whether the connection has ended */
    bool shut_down;          /* 57P01 is due before it goes */
    bool reads_late;         /* its messages wait until it has read answers */
    int64_t deadline_ns;     /* client_limits.c looks then; 0: none */
    int64_t idle_since_ns;   /* for an idle timeout; 0: not noted since its last message */
    _Atomic(int64_t) accepted_ns; /* 0 until its lane has it; a stop reads it */
    int64_t carried_since_ns;     /* by tls_carrier.h; 0: it is not. Fixed */
    struct address machine;       /* of the other end; fixed */
    enum client_place place;      /* guarded by the mutex of struct clients */
    struct loop_call start_call, finished_call, answered_call, flush_call, terminate_call,
        notified_call, free_call;

    /* A message that there was no memory for: the rest of it is dropped as it comes. */
    struct {
        char type; /* 0: there is none */
        size_t left_bytes;
    } refused;

    /* runner */
    struct driver *driver;
    struct frontend *frontend;
    struct services *services;
    struct memory_account *memory; /* all that is below, and its session */
    struct waiter waiter;
    enum client_state state; /* changed by client_move() alone */
    struct buf in;           /* lane reads into it, and only while not busy */
    size_t in_used;          /* of `in`: taken in this run */
    size_t in_decoded;       /* of the rest: put back, and so past client_decode_message() */
    size_t in_rewound;       /* of what follows: decoded too, but to be recorded again */
    bool is_held;            /* hold_admits() has kept its next message back */
    bool was_interrupted;    /* interrupt.h has failed a statement */
    bool skips_to_sync;      /* the unit at hand was ended by interrupt.h */
    bool owes_error;         /* and the client is yet to be told so */
    bool owes_part;          /* with 08007, because its unit has committed a part */
    bool restart_took_block; /* the open block did not go on in this binary */
    bool has_more;           /* it may go on as soon as there is room for answers */
    bool wants_tls;          /* the lane answers its SSLRequest after this run */
    uint8_t encryption_request_count; /* SSLRequest and GSSENCRequest */
    struct buf out;
    struct client_login *login; /* from its start-up packet to its session; else NULL */
    struct buf inherited;       /* the description of its session, until client_resume() */
    struct sql_session *session;
    struct sql_text query; /* of the Query that the router has at hand; else no chars */
    struct sql_script *script;
    unsigned script_left;
    /* The cluster loop's from client_ask_read() until answered_call is posted. In words of its
     * own: a compiler may read neighbouring flags by one load. */
    struct {
        struct applied_wait wait;
        bool admitted; /* what the voters said */
    } read;
    bool unit_failed;             /* what Sync ends did not end well */
    bool at_unit_end;             /* ReadyForQuery was the last thing said */
    bool at_flush;                /* Flush was the last message that has run here */
    bool holds_answers;           /* `out` has only answers that may wait for a Sync or Flush */
    bool has_bound;               /* a Bind of the unit at hand has run without the router */
    bool rolled_back;             /* the newest command tag is ROLLBACK */
    enum sql_txn_status began_in; /* when the script was opened */
    bool may_cut_script;          /* it is routed, and still in the block in which it began */
    bool calls_function;          /* the script stands for a FunctionCall message */
    struct buf call;              /* its body, outside a block: it may have to run anew */
    bool answers_sent;            /* answers have left `out`, or COPY data was consumed */
    size_t script_out;            /* of `out`, before its first answer */
    int64_t waits_since_ns; /* the text at hand, for a primary that serves it; 0: it does not */
    struct buf repeated;    /* a signature, for a router's next Parse or PREPARE; else empty */
    enum kept_stage kept_stage;
    struct buf kept;          /* the messages of that unit, from its Bind on */
    struct buf unnamed_parse; /* the message of that statement, if the router has no note */
    struct parameters told;   /* by ParameterStatus */
    uint64_t told_version;    /* sql_settings_version() that `told` agrees with; 0: none */
    const struct encoding_map *told_map; /* of the client_encoding in `told` */
    bool told_escapes;                   /* standard_conforming_strings is off in `told` */
    char unsent_reason[160]; /* why a notification could not be converted; "": none */
    bool comes_again;        /* the message at hand was read before, and had to wait */
    bool lacks_name; /* `diag` says which column of the running statement cannot be named */
    struct sql_sink sink;
    struct diag diag;
    struct sql_result result;
    uint16_t row_formats[TARGETS_MAX]; /* of the portal that runs */
    unsigned row_format_count;
    struct arena message_arena; /* what one message needs while it is read */
    uint32_t pid, secret;
    char user[64], database[64];
    uint32_t role_id;      /* that logged in; fixed, as `database` is, once it has a place */
    uint32_t rest_role_id; /* as which a REST call has logged in; 0: not such a client */
    _Atomic(enum hold_state) hold_state;     /* any thread reads it */
    _Atomic(enum unit_state) unit_state;     /* the same */
    _Atomic(enum interruption) interruption; /* the lane begins one */
    _Atomic(int64_t)
        work_since_ns;           /* of what a restart would harm; 0: none. Any thread reads */
    _Atomic(uint32_t) shown_pid; /* that of its router's client, or `pid` */
    _Atomic(bool) keeps_here;    /* sql_session_keeps() between two units; a drain reads it */
    _Atomic(int64_t) stays_since_ns; /* of a block that stays, and may yet write; 0: none */
    int64_t pause_end_ns;            /* for a restart that has waited for it */
    bool is_relayed;                 /* the other end is a replica's router */
    bool
        router_repeats; /* it announces a repeated Parse and takes signatures; 0.6.0 does not */
    bool has_committed_part;      /* a statement of the running unit has, or is about to */
    uint64_t commits_before_part; /* sql_commit_count() before that */
    /* The client's Query has committed writes, even if only its rest runs now. A driver shows
     * only the error of a Query, so a loss must not ask for a retry. */
    bool has_committed_front;
    struct unit_rest rest;
    struct named_unit named;       /* by it */
    char gtid_told[GTID_TEXT_MAX]; /* to it, last; "": none */
    int64_t idle_timeout_told_ns;  /* to it: idle_in_transaction_session_timeout */
    uint64_t role_changes_told;
    size_t customs_told;            /* how many of the custom settings the router knows */
    _Atomic(bool) keeps_told;       /* to it: sql_session_keeps(); a drain reads it */
    _Atomic(bool) stays_told;       /* to it: sql_block_stays(); a drain reads it */
    _Atomic(bool) is_behind_commit; /* of its unit, which cannot run anew; a drain reads it */
    _Atomic(bool) runs_elsewhere;   /* its unit is at another node; a drain reads it */
    bool has_refused;               /* it with SQLSTATE_NOT_PRIMARY, so it will hang up */
    bool has_sent_image;            /* to it: relay_image.c */
    _Atomic(uint64_t) lock_stamp_told; /* to it: sql_lock_stamp(); any thread reads */
    struct buf block_told;           /* to it: the record of sql_describe_block(), or nothing */
    struct sql_series series_there;  /* what the other session of this client has */
    uint64_t channels_there;         /* the sql_channels_version() that it agrees with */
    struct sql_series query_series;  /* before the latest Query that ran here */
    uint64_t query_lock_stamp;       /* the same */
    size_t query_custom_count;       /* the same */
    int64_t rest_start_us;           /* of the text whose rest the next Query is; 0: none */
    _Atomic(uint64_t) router_id;     /* whose; any thread reads it */
    char peer[80];                   /* stream_peer_name(), for the runner */
    char tls[TLS_DESCRIPTION_BYTES]; /* of this stream, or of that of the router's client */
    char own_host[INET6_ADDRSTRLEN]; /* the address that it has called; "": not known */
    struct relay *relay;   /* to the primary, when this node is a replica; NULL: none yet */
    struct replay *replay; /* NULL before its first message */

    /* guarded by mu */
    struct mutex mu;
    struct buf flushing; /* bytes on their way to the stream */
    bool runner_waits;   /* for room in flushing */
    bool out_broken;     /* the stream takes no more */
    int fd;              /* of the stream; -1: it has none. Fixed */
    atomic_int witness;  /* `fd` as a witness of crashes (base/crash_context.h) */
};

/* net_accept_fn of the SQL listener, lane 0; arg is the frontend. */
void client_accept(void *arg, struct stream *stream);
/* The same for the session of a REST call, whose caller has logged in as the role `role_id`. */
void client_accept_logged_in(struct frontend *frontend, struct stream *stream,
                             uint32_t role_id);
/* The two halves of those. Takes stream. NULL: it has been turned away. */
struct client *client_new(struct frontend *frontend, struct stream *stream);
void client_launch(struct client *client);
/* Lane: does what can be done now. May return without the lane (driver->lane). */
void client_run(struct client *client, struct driver *driver);
/* Lane: it may not be deleted now: busy, or its commit is pending. */
bool client_in_work(const struct client *client);
/* Lane: the node stops: tells the client 57P01 and lets go of it as soon as it may. */
void client_shut_down(struct client *client);
/* Lane: not in work. Says FATAL, closes. Takes client. */
void client_end(struct client *client, const struct diag *diag);
/* Lane: the same for a client that waits. Its connection ends now, and its session when the
 * awaited answer has come. */
void client_hang_up(struct client *client, const struct diag *diag);
/* Lane (or after the lanes ended): not in work. Takes client. */
void client_delete(struct client *client);

/* ---- for client_*.c and the router ---- */
/* Runner: makes the transition, which must be legal. */
void client_move(struct client *client, enum client_event event);

/* `states`: a set of client_state.h. */
static inline bool
client_is(const struct client *client, uint32_t states)
{
    return (FROM(client->state) & states) != 0;
}

/* Of the message behind the one at hand; '\0': none has come. */
static inline char
client_next_type(const struct client *client)
{
    return (char)(client->in_used < client->in.size ? client->in.data[client->in_used] : 0);
}

/* Nothing of the session is under way, here or on the primary. */
bool client_is_at_rest(const struct client *client);
/* Runner: processes one step; false when nothing can go on now. What it awaits is known. */
bool client_step(struct client *client);
bool client_step_startup(struct client *client);
struct sql_session_options client_session_options(struct client *client);
/* The connection has ended before it had a session. Records a failed TLS handshake. */
void client_startup_broken(struct client *client);
/* For an error that says that no primary is reached. If the cause lies with this node, detail
 * and hint of `diag` name it, unless they are set already. */
void client_explain_no_primary(const struct client *client, struct diag *diag);
bool client_step_message(struct client *client, const struct wire_message *message);
/* Answers the message that was refused, at its place among the others: 53200. */
void client_step_refused(struct client *client);
/* Runner: the answer to what just ended (a statement, a commit, a COPY). */
void client_statement_ended(struct client *client);
/* Runner: ends the COPY FROM under way with that error, without waiting for more data. */
void client_fail_copy(struct client *client, const struct diag *diag);
/* 57P01 is FATAL whoever reports it. */
void client_fail(struct client *client, const char *severity, const struct diag *diag);
/* An ERROR of the extended protocol: all before the next Sync is skipped. */
void client_fail_extended(struct client *client, const struct diag *diag);
/* Runner: `out` has grown: hands it to the lane and waits for room if need be. */
MUST_CHECK enum status client_push(struct client *client);
/* The same, until the kernel has the last byte or the deadline has passed. */
void client_push_all(struct client *client, int64_t deadline_ns);
void client_sink_init(struct client *client);
/* sql_session_options.committed; apply thread. */
void client_committed(void *arg);
/* sql_session_options.submitting: a router is told the gtid before the log is. */
void client_submitting(void *arg);
/* sql_session_options.commits_part: neither this node nor a router runs the unit again. */
bool client_commits_part(void *arg);
/* A script goes on behind a COMMIT that has needed no log, but has changed the session. */
void client_note_unlogged_part(struct client *client);
/* 08007 for such a unit, which has lost its primary or the outcome of a commit. */
void client_describe_part(bool is_certain, struct diag *diag);
/* sql_session_options.terminate; any thread, while the session is open. */
void client_terminate(void *arg);
/* Runner: until when the statement at hand may wait for a primary: however it waits, the client
 * hears something PRIMARY_TIMEOUT_NS after it began to. */
int64_t client_patience_end(const struct client *client);
/* Runner: asks the voters for a read position. The client is run again when that is applied
 * here, or when they have refused. */
void client_ask_read(struct client *client);

/* ---- client_anew.c; runner ---- */
/* Before a Query or a Bind runs: remembers where it began. */
void client_mark_start(struct client *client);
/* Before a message of the client runs here. */
void client_keep_message(struct client *client, const struct wire_message *message);
/* True: the failure is not to be reported, because the statement runs anew. The caller sees to
 * that for a Query. Extended messages need client_take_unit_back() after the step. */
bool client_may_run_anew(struct client *client, const struct diag *diag);
void client_take_unit_back(struct client *client);
/* The statement at hand waits for a primary from now on, unless it has begun to. */
void client_note_wait(struct client *client);
/* These decoded messages are the next of the input again. */
void client_put_back(struct client *client, struct slice bytes);

/* ---- client_rest.c; runner ---- */
/* Adds the answer of a statement that has ended well to `out`. */
void client_complete_statement(struct client *client);
/* Before a statement runs. `is_unit_whole`: no message of its unit is still to come. */
void client_note_place(struct client *client, bool is_unit_whole);
void client_note_copy(struct client *client); /* a COPY FROM STDIN waits for its data */
/* Before the script is closed: its first `done_count` statements have succeeded. */
void client_note_script(struct client *client, unsigned done_count);
/* The script has a rest, which has committed nothing. */
bool client_rest_is_uncommitted(const struct client *client);

/* ---- client_report.c; runner ---- */
/* ReadyForQuery of this node's session, behind the settings that have changed. */
void client_say_ready(struct client *client, enum sql_txn_status txn_status);
void client_report_settings(struct client *client);
/* The same before a ReadyForQuery that the router passes on. */
void client_report_parameters(struct client *client, const struct parameters *of_primary);
/* Removes a ReadyForQuery with that status from the end of `out`, so that messages can go
 * before it. True: there was one, and the client is still owed one. */
bool client_take_back_ready(struct client *client, enum sql_txn_status txn_status);

/* ---- client_encoding.c; runner ---- */
/* Converts the SQL text and the names of a message to UTF8, and its string literals to the
 * standard form. It may then lie in `copy`. */
void client_decode_message(struct client *client, struct wire_message *message,
                           struct buf *copy);
/* Fails with 22021 or 22P05 for a SQL text that could not be converted, and as
 * sql_check_quotes() does. */
MUST_CHECK enum status client_check_text(struct client *client, const char *text,
                                         struct diag *diag);
/* Converts the last message of `out`, which begins at `start`, from byte `offset` of its body
 * on. A character that the encoding lacks becomes "?". `map` may be NULL. */
void client_encode_message(struct client *client, const struct encoding_map *map, size_t start,
                           size_t offset);
/* The same, but a character that the encoding lacks is 22P05, and nothing is converted. */
MUST_CHECK enum status client_encode_exactly(struct client *client,
                                             const struct encoding_map *map, size_t start,
                                             size_t offset, struct diag *diag);
void client_say_notice(struct client *client, const char *severity, const struct diag *diag);
/* As in PostgreSQL, an error that cannot be converted is replaced by 22P05. */
void client_say_error(struct client *client, const char *severity, const struct diag *diag);
/* Converts the names, in message_arena. After 22P05 they have "?" for what cannot be said. */
MUST_CHECK enum status client_encode_columns(struct client *client,
                                             const struct sql_column **columns_io,
                                             unsigned count, struct diag *diag);

/* ---- notifications.c ---- */
/* Runner: if `out` ends with ReadyForQuery outside a block, notifications go before that. */
void client_notify_before_ready(struct client *client);
/* Lane, client not busy: is it at rest, and has notifications to come? */
bool client_awaits_notifications(const struct client *client);
bool client_has_notifications(const struct client *client); /* whether at rest or not */
/* Lane, if so: adds some of them to `out`, or a FATAL error if it has missed one. */
void client_pass_notifications(struct client *client);
/* sql_session_options.notified, which posts client_heed_notifications() to the lane. */
void client_notified(void *arg);
void client_heed_notifications(void *arg);

/* ---- hold.c ---- */
/* Do all nodes know how advisory locks and blocks follow a change of the primary? */
bool sessions_may_move(const struct services *services);

/* ---- client_tls.c ---- */
/* Runner: an SSLRequest has come, and the node has TLS. */
void client_tls_request(struct client *client);
/* Lane, after the run that set `wants_tls`: replaces the stream. */
void client_tls_start(struct client *client, stream_ready_fn on_ready);

/* ---- client_limits.c ---- */
/* waiter.breathe: runner. */
void client_breathe(struct waiter *waiter);
/* Lane, the client is nobody's now: notes until when it may stay as it is. */
void client_limit(struct client *client);
/* The lane has its loop, and nobody drives it. */
void client_limits_open(struct lane *lane);
void client_limits_close(struct lane *lane);
