/* relay_internal.h: the connection to the primary, for relay*.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/names.h"
#include "base/net.h"
#include "cluster/cluster.h"
#include "node/client/client.h"
#include "node/router/relay.h"
#include "node/router/relay_state.h"

#define LAST_ANSWERS "123TnCIs"       /* one of them ends each extended message that succeeds */
#define REST_PARAMETER "rustydb.rest" /* relay_unit_rest.c */
#define SENT_AS_PLACEHOLDER UINT64_MAX
#define RECORD_CLAIM 'A'       /* with a stamp of 8 bytes and a list: relay_locks.c */
#define RECORD_UNLOCK 'W'      /* the unit may release locks: relay_locks.c */
#define RECORD_BLOCK_CHECK 'B' /* it fails outside a block: relay_begin.c */
#define RECORD_CANCEL 'X'      /* the client has cancelled the unit: hold.h */
#define RECORD_PARTS 'H'       /* the unit comes in parts: replay.h */
#define RECORD_IMAGE 'I'       /* with an image: relay_image.c */
#define RECORD_LEAVE 'E'       /* the unit goes on behind its block: relay_stay.c */
#define MESSAGE_IMAGE 'k'      /* the same, from a former primary to a router */

/* A statement that the client has made with Parse: relay_statements.c. */
struct relay_statement {
    struct named named;
    struct list link;       /* in relay->unlisted, or alone */
    struct buf message;     /* its whole Parse message */
    const char *text;       /* in `message` */
    struct buf signature;   /* sql_prepared_signature() of the first Parse; "": not known */
    uint64_t made_no;       /* relay->made_count with it */
    uint64_t classified_at; /* sql_routing_version() of `needs_primary`; 0: not yet */
    bool needs_primary, known_here, known_there;
    bool listed_there;  /* the session there has got it for pg_prepared_statements */
    bool may_use_names; /* its text may have PREPARE, EXECUTE or DEALLOCATE */
    uint64_t sent_in;   /* unit_no of its last Parse there; 0: the name is free there */
    char name[];
};

/* The modes that the block behind AND CHAIN gets. */
struct block_modes {
    uint8_t after_loss; /* sql_modes_after_loss() */
    uint8_t chained;    /* sql_block_modes() */
};

struct relay {
    struct client *client;

    /* runner */
    struct names statements;
    uint64_t made_count;       /* of them, ever */
    bool lists_anew;           /* the session here may lose their listings at the block's end */
    struct list unlisted;      /* those that the session there has yet to get a listing of */
    struct names portals;      /* bound by the parts here and not executed: relay_move.c */
    struct list bound_portals; /* the same, the newest first */
    struct list steps;   /* rebuild there the transaction that the unit under way began here */
    struct buf closes;   /* Close messages that the session there has yet to get */
    struct buf sent_own; /* a byte for each message of the unit there; 1: we added it */
    struct buf signatures;       /* of the named Parse messages of the unit there, in order */
    size_t signatures_noted;     /* bytes of them that statements have taken */
    uint64_t unit_no;            /* counts the units and parts sent */
    bool shows_activity;         /* sql_activity_begin() was called for a unit there */
    bool copy_unchecked;         /* COPY data was sent, and may have failed there */
    struct buf batch;            /* extended messages up to Sync or Flush */
    bool runs_batch;             /* here, so its next messages are not in the input */
    struct sql_text bound;       /* of the Bind that relay_there.c asks about */
    struct list notes;           /* SET statements and their like: relay_session.c */
    struct list configured;      /* notes of what set_config() left there: after block_notes */
    struct list block_notes;     /* notes of the transaction under way */
    struct list suspended_notes; /* its notes, while relay->steps exist */
    struct list bound_texts;     /* of the portals there that may need a note when they run */
    struct relay_note *executed; /* what EXECUTE has left for relay_unit_ended() */
    size_t customs_told;         /* how many of the custom settings here exist there, too */
    bool commits_part;           /* a statement of the unit there commits and goes on */
    bool has_committed_part;     /* it is certain that the unit has */
    bool has_told_error;         /* to the client, since relay_stay.c has cleared this */
    bool part_is_settled;        /* the last answer to its parts is that of a COMMIT */
    char gtid[GTID_TEXT_MAX];    /* of the transaction there; "": it has written nothing */
    enum relay_there there;      /* changed by relay__move_there() alone */
    enum relay_here here;        /* changed by relay__move_here() alone */
    char txn_status;             /* of the session there: I, T or E */
    char part_status; /* the same, if parts of the unit at hand have changed it; else 0 */
    struct parameters parameters;  /* the settings that it has reported */
    char roles[SQL_ROLE_TEXT_MAX]; /* sql_role_statements() of it; "": not known */
    bool has_new_roles;            /* they were told, and are not adopted yet */
    char own_error[6];         /* the SQLSTATE of the last error that the client does not see */
    bool lacks_role;           /* the session here could not take the role that is set there */
    bool keeps;                /* it has what lives only there: everything goes there */
    bool lost_kept;            /* that is gone: the client's session ends, too */
    struct buf image;          /* temporary objects and held cursors that no session has now */
    bool has_heard_image;      /* from the session there, which runs nothing any more */
    bool has_fetched;          /* with that: sql_has_used_held_cursor() */
    uint64_t lock_stamp_there; /* sql_lock_stamp() of the session there */
    struct buf lock_list;      /* sql_locks_describe() of it, kept after its loss; or empty */
    bool may_unlock;           /* the unit under way was announced to release locks */
    bool repeats_unlock;       /* the unit at hand is an unlock whose first run was lost */
    bool is_in_doubt;          /* a commit of the lost link may still come, with new locks */
    bool has_changed_locks;    /* that stamp is not adopted yet */
    struct buf block; /* the record that continues the block there; empty: it cannot move */
    struct block_modes modes;       /* of the block there */
    struct block_modes heard_modes; /* since the end of the last statement; else 0 */
    bool stays;                     /* the block there reads on if its node ceases to lead */
    bool moves_block;               /* `steps` continue the client's block */
    struct buf early_begin; /* the text of a BEGIN that only the router has answered so far */
    struct buf sequences;   /* the values of rustydb.sequences, until they are adopted */
    bool changes_session;   /* the commit of the block there will, and no note has that */
    struct buf channels;    /* the value of rustydb.channels, until it is adopted */
    struct buf literals;    /* the values of rustydb.literals in the answers to the unit */
    struct buf prepared;    /* the values of rustydb.prepared in the answers to the unit */
    struct buf routine_effects; /* the same of rustydb.routine, each behind a u32 */
    struct buf copy_query;      /* the text of that unit, if it is a Query */
    unsigned copy_done_count;   /* its statements that have succeeded so far */
    unsigned copy_says;         /* of the unit that the COPY is of: enum sql_says */
    unsigned lost_count;        /* links that were lost under the unit under way */
    uint64_t primary_id;        /* whom the link goes to */
    uint64_t primary_term;      /* which it led when the link was made */
    uint64_t named_term; /* the last in which the unit under way may commit; 0: no name */
    struct awaited_receipt awaited; /* of that unit */
    uint32_t primary_release;       /* of its binary; 0: unknown */
    int64_t attempt_end_ns;         /* of making a link */
    int64_t sent_ns;                /* when the unit under way, or its first part, was sent */
    int64_t deposed_ns;        /* since when the primary of a unit under way leads no more; 0 */
    int64_t patience_end_ns;   /* when the client of the unit under way must hear of a loss */
    int64_t idle_timeout_ns;   /* of the block there, as told */
    uint8_t cancel_key[8];     /* BackendKeyData of the session there */
    struct relay *cancel_link; /* a second connection, for cancel requests; NULL: none yet */

    /* lane */
    struct stream *stream;
    struct loop_call connect_call, write_call, read_call, hang_up_call;
    bool closed;      /* the client is gone */
    bool released;    /* relay_delete() was called */
    bool drop_wanted; /* hang-up while a connect was under way */

    /* guarded by mu */
    struct mutex mu;
    enum relay_link link_state;
    bool connect_pending; /* net_connect's callback is to come */
    struct member callee;
    struct buf in, out;
    size_t in_used;          /* of `in`: taken out */
    bool in_full;            /* the rest of the answers stays in the kernel for now */
    bool runner_waits;       /* for room in `out` */
    bool ends_in_record;     /* only a part of the last TLS record has come */
    const char *tls_failure; /* static; why TLS failed on the last link; NULL: it did not */
};

struct relay *relay_new(struct client *client);
struct relay *relay_of(struct client *client);                  /* made if need be */
void relay__attach(struct relay *relay, struct stream *stream); /* lane: the link is made */
/* And goes to the primary, as far as is known, or to a block that stays on a former one. */
bool relay_is_up(struct relay *relay);
bool relay_is_down(struct relay *relay); /* there is no session there, nor will be soon */
/* Runner: a session on the primary that is ready for a query, primed with settings.
 * STATUS_AGAIN: this node is the primary now. STATUS_CONFLICT: the link is gone, and with it
 * the block that was open there or the session's advisory locks; the caller hangs up.
 * 57P03 when no primary can be had by `deadline_ns`. */
MUST_CHECK enum status relay_ready_link(struct relay *relay, int64_t deadline_ns,
                                        struct diag *diag);
/* Runner: opens or ends a block there with a text that the client does not see, if another node
 * is the primary and can be reached. relay->txn_status shows the result. */
void relay__query_there(struct relay *relay, const char *text);
/* Runner: runs extended messages of the router there, outside a block. Their transaction stays
 * open. STATUS_INVALID: one of them has failed with that error, which ends the transaction. */
MUST_CHECK enum status relay__run_own_part(struct relay *relay, struct slice messages,
                                           unsigned *succeeded_out, struct diag *diag);
/* Runner: the same with a Sync behind them. An error is left in relay->own_error. */
MUST_CHECK enum status relay__run_own_unit(struct relay *relay, struct slice messages,
                                           struct diag *diag);
/* Runner: a pause before another try; 57P03 at the deadline. */
MUST_CHECK enum status relay_rest(struct relay *relay, int64_t deadline_ns, struct diag *diag);
/* Runner: gives the link up (broken, or to a node that is not the primary). */
void relay_hang_up(struct relay *relay);
/* Runner: asks the primary to cancel what the session runs there. When this returns, the
 * request has had its effect and cannot hit a later statement. False: the primary was not
 * reached. */
bool relay_send_cancel(struct relay *relay, enum cancel_reason reason);
void relay_send(struct relay *relay, struct slice bytes);
/* Runner: until not too much of what was sent lies here. STATUS_IO as relay_receive(). */
MUST_CHECK enum status relay_wait_for_room(struct relay *relay, struct diag *diag);
/* Until when a wait for the other side goes on, its link being up. */
enum relay_wait {
    RELAY_WAIT_LINK,   /* nothing is lost by another try: end of the attempt or of its lead */
    RELAY_WAIT_ANSWER, /* a unit was sent: it does not lead any more, and is silent */
    RELAY_WAIT_IMAGE,  /* the same, or the end of the attempt */
};
/* Runner: the next whole message from there, in `message_out` (copied); STATUS_IO: the link is
 * lost, or it is not worth waiting any longer. */
MUST_CHECK enum status relay_receive(struct relay *relay, enum relay_wait wait,
                                     struct buf *message_out, struct diag *diag);

/* ---- relay_state.c: each transition must be legal ---- */
void relay__move_link(struct relay *relay, enum relay_link_event event); /* mu is held */
void relay__move_there(struct relay *relay, enum relay_there_event event);
void relay__move_here(struct relay *relay, enum relay_here_event event);
/* `states`: a set of relay_state.h. False for a client without a relay (NULL). */
bool relay__there_is(const struct relay *relay, uint32_t states);

/* ---- relay_route.c ---- */
/* `text` stands for `chars` from now on; NULL: for nothing. Returns `text`. */
struct sql_text *relay__set_text(struct client *client, struct sql_text *text,
                                 const char *chars);

/* ---- relay_unit.c ---- */
/* The messages of a unit, one by one. */
struct unit_reader {
    struct slice rest;
};
bool relay__next_message(struct unit_reader *reader, struct wire_message *message,
                         struct slice *whole);
/* The signature in a router's Close that announces a Parse; else NULL. */
const char *relay__announcement(const struct client *client,
                                const struct wire_message *message);
/* The prepared statement that a Parse, Bind, Describe or Close names; else NULL. */
const char *relay__statement_named(const struct wire_message *message);
/* The portal that a Bind, Execute, Describe or Close names; else NULL. */
const char *relay__portal_named(const struct wire_message *message);
/* How many of these extended messages get an answer. */
unsigned relay__answers_due(struct slice unit);
/* It ends with a Flush, and goes on after it. */
bool relay__is_part(struct slice unit);
/* The SQL text of a Query or Parse; else NULL. */
const char *relay__text_in(const struct wire_message *message);
/* The messages of a unit that has not been noted yet, each with the statement that it names if
 * all messages before it succeed. */
struct unit_walk {
    struct wire_message message;
    struct slice whole;
    const char *name, *text;         /* of the statement; NULL: none, or not known */
    bool is_changed;                 /* the unit has parsed or closed the name before */
    struct relay_statement *earlier; /* if not: what an earlier unit made, or NULL */

    /* private */
    struct relay *relay;
    struct unit_reader reader;
    struct list changes;
    struct names changes_by_name;
};
void relay__walk_init(struct unit_walk *walk, struct relay *relay, struct slice unit);
bool relay__walk_next(struct unit_walk *walk);
/* The statement of that name which an earlier unit made; NULL if this unit has changed it. */
struct relay_statement *relay__walk_earlier(struct unit_walk *walk, const char *name);
void relay__walk_deinit(struct unit_walk *walk);
/* Follows each EXECUTE into the statement of Parse that it names. */
struct part_expansion {
    struct relay *relay;    /* NULL: the client has no statements */
    struct unit_walk *walk; /* whose Parse and Close messages count, too; or NULL */
    sql_part_fn each;
    void *arg;
    unsigned depth; /* private */
};
/* sql_part_fn, with a struct part_expansion: `each` gets the part, then those it executes. */
void relay__expand_part(void *arg, const struct sql_part *part);

/* ---- relay_says.c ---- */
/* Behind the last COMMIT or ROLLBACK a block begins, by BEGIN or AND CHAIN. */
#define SAYS_REOPENS (SQL_SAYS_OTHER * 2U)
/* enum sql_says of all its statements, and SAYS_REOPENS. */
unsigned relay__unit_says(struct client *client, struct slice unit);
/* sql_text_isolation() of all its texts. */
uint8_t relay__unit_isolation(struct client *client, struct slice unit);
/* False also if a text is not known here. */
bool relay__holds_for_all_texts(struct client *client, struct slice unit,
                                bool (*holds)(struct sql_text *));
bool relay__only_begins_or_ends(struct sql_text *text);  /* blocks, also by AND CHAIN */
bool relay__begins_with_rollback(struct sql_text *text); /* of a block, without AND CHAIN */
/* Does it bind a CALL or DO? That may commit without a Sync, and the word of it may be lost. */
bool relay__unit_binds_call(struct client *client, struct slice unit);
/* False: it runs one statement at most, and that has no AND CHAIN. This parses nothing. */
bool relay__may_have_several(struct relay *relay, struct slice unit);
/* Its last Execute is a plain COMMIT, and no other one ends a block. */
bool relay__ends_with_only_commit(struct client *client, struct slice unit);

/* ---- relay_statements.c ---- */
/* NULL: there is none, or `name` is NULL. */
struct relay_statement *relay__find_statement(struct relay *relay, const char *name);
/* With a `signature`, the Close announces the router's Parse or PREPARE of a statement. */
void relay__write_close(struct buf *out, const char *name, const struct buf *signature);
bool relay__may_use_names(const char *text); /* by PREPARE, EXECUTE or DEALLOCATE */
void relay__drop_statement(struct relay *relay, struct relay_statement *statement);
/* Frees the name in both sessions, whether Parse or PREPARE has given it. */
void relay__close_statement(struct relay *relay, const char *name);
/* Adds the statement of a whole Parse message under a free name. Each session parses it when it
 * first needs it. */
struct relay_statement *relay__put_statement(struct relay *relay, struct slice whole,
                                             struct slice signature);
/* Adds a message of the client to relay->batch. */
void relay__add_to_batch(struct relay *relay, const struct wire_message *message,
                         struct slice whole);
/* Notes what a message that was not skipped has done to the client's statements. */
void relay__note_message(struct relay *relay, const struct wire_message *message,
                         bool ran_there, bool succeeded);
/* Notes the unnamed statement that was parsed here while this node was the primary. */
void relay__note_unnamed(struct client *client);
/* As relay__note_message(), for DEALLOCATE and DISCARD ALL. True: `part` needs no other
 * note. */
bool relay__note_deallocate(struct relay *relay, const struct sql_part *part, bool ran_there);
/* A Query of the router has dropped the unnamed statement of one session. */
void relay__note_own_query(struct relay *relay, bool ran_there);
/* DISCARD PLANS also holds for the statements that a session has yet to repeat. */
void relay__discard_plans(struct relay *relay);
/* The session there is gone, and its statements with it. */
void relay__unsend_statements(struct relay *relay);
/* Sends a unit with the statements that the session there lacks, and fills relay->sent_own. */
void relay__send_unit(struct relay *relay, struct slice unit, bool is_cancelled);
/* For relay_handover.c. The session here parses each statement when it first needs it. */
void relay__describe_statements(struct relay *relay, struct buf *out);
void relay__resume_statements(struct relay *relay, struct reader *in);

/* ---- relay_move.c ---- */
/* A message of a part has succeeded here, outside a block. */
void relay__note_portal_here(struct relay *relay, const struct wire_message *message);
/* The rest of the unit needs the primary: ends the transaction here and fills relay->steps. */
void relay__leave_here(struct relay *relay);
/* Takes the steps on a ready link. A portal whose Bind fails is left out. After an error the
 * caller hangs up, and the portals are forgotten. Statuses as of relay_ready_link(), and
 * STATUS_IO if the link is lost. */
MUST_CHECK enum status relay__resume_there(struct relay *relay, struct diag *diag);
/* Takes them in the session here, without the portals: this node has become the primary. */
MUST_CHECK enum status relay__resume_here(struct relay *relay, struct diag *diag);
/* A ParameterStatus for a router, with bytes in hexadecimal; and these bytes again. */
void relay__tell_bytes(struct client *client, const char *name, struct slice bytes);
void relay__hear_bytes(const char *value, struct buf *bytes_out);
/* On the primary, before ReadyForQuery: tells a router whether the block could move. */
void relay__tell_block(struct client *client);
struct block_modes relay__modes_here(const struct client *client);
/* Ends the block of the session here. Its modes stay, and its record if it can move. */
void relay__leave_block(struct relay *relay);
/* The block of the session here becomes one whose link is lost, if it can move. */
void relay__release_block(struct client *client);
/* Before the hang-up: fills relay->steps with the block there. False: it cannot move. */
bool relay__take_block(struct relay *relay);
/* The unit has been answered: forgets the steps. */
void relay__end_move(struct relay *relay);
void relay__forget_portals(struct relay *relay);
/* A record travels behind the snapshot in the Close of a portal. */
void relay__write_record(struct buf *out, struct slice record);
/* A unit that gives the session there the roles of this one, whatever their names are by
 * now. */
void relay__write_roles(struct relay *relay, struct buf *out);
/* With a `snapshot`, the Close spares a portal that has this snapshot. */
void relay__write_portal_close(struct buf *out, const char *name, const uint64_t *snapshot);

/* ---- relay_stay.c ---- */
#define STAYS_PARAMETER "rustydb.stays"
void relay__tell_stays(struct client *client, bool stays); /* to a router, if that is news */
void relay__tell_stay_in_unit(struct client *client);
/* A router's session on a former primary may run the next message. */
bool relay__serves_stay(struct client *client);
/* Appends the record that goes before a unit which must not stay, or returns false. */
bool relay__write_leave(struct relay *relay, struct slice unit, struct buf *out);
/* relay__run_there(). If the unit begins with the end of a block that stays, only that end
 * runs, and the rest becomes the client's next input. */
bool relay__run_or_end_stay(struct client *client, struct slice unit);
/* relay_route.c: the rest of a text as a Query, with blanks before it to keep its place. */
void relay__make_rest(const char *text, size_t rest_at, struct buf *rest);

/* ---- relay_there.c ---- */
void relay__send_empty(struct relay *relay, char type);
/* One unit on the primary, whoever that is by then. False: it is to run here: this node is the
 * primary now, or the unit ends a block that is lost (a failed one in the session here). */
bool relay__run_there(struct client *client, struct slice unit);
/* The next message of a COPY may be sent, now that there is room. False: it is lost. */
bool relay__may_copy(struct client *client);
/* Ends the client's session, because what it kept on the primary is lost. */
void relay__end_session(struct client *client);
/* Finds out whether the COPY has failed on the data sent so far, and passes the error on. */
void relay__check_copy(struct client *client);
/* CopyDone or CopyFail was sent: passes on the answers, to the end of the Query or Execute. */
void relay__end_copy(struct client *client);

/* ---- relay_begin.c ---- */
/* On a ready link. True: the unit is a BEGIN, and has been sent and answered. */
bool relay__begins_early(struct client *client, struct slice unit);
/* Appends the message that goes before the unit behind such a BEGIN, or returns false. */
bool relay__write_block_check(struct relay *relay, struct buf *out);
/* Its link is lost before the primary's answer: fills relay->block with a block like it. */
void relay__replace_early_begin(struct relay *relay);

/* ---- relay_doubt.c ---- */
/* Names the next unit that is sent, if all nodes can read its receipts. */
void relay__name_unit(struct relay *relay);
void relay__forget_name(struct relay *relay); /* fine if it has none */
/* Waits until the log has said all about the named unit. COMMITTED: it has run to its end.
 * ABORTED: it has committed nothing, and never will. UNKNOWN: a part, or it cannot be told. */
enum txn_outcome relay__await_receipt(struct relay *relay, struct receipt *receipt_out);
/* Before the hang-up: the lost primary has told that the unit has crashed it, or may have been
 * unable to. Such a unit must not be sent to the next one. */
bool relay__suspects_crash(struct relay *relay);
/* BEGIN and its like without anything else to them: they cannot have ended the server that ran
 * them. Of everything else that is not certain. */
bool relay__is_plain(struct slice unit, unsigned said);
/* The term in which the node at the other end leads, or has led. */
uint64_t relay__term_there(const struct relay *relay);
/* As rustydb.gtid: the block has written nothing, but its COMMIT has to run. */
#define GTID_UNCHECKED "?"
/* Waits until it is known here what became of the commit that was under way there; UNKNOWN or
 * IN_PROGRESS when that cannot be told, or not soon. */
enum txn_outcome relay__outcome(struct relay *relay, enum sql_txn_status block);
/* Before a new link: waits until the log has all that the lost one will ever commit.
 * STATUS_CONFLICT: that has taken advisory locks of the session, which are gone. */
MUST_CHECK enum status relay__end_doubt(struct relay *relay, int64_t deadline_ns,
                                        struct diag *diag);
/* 40001 of a transaction; 08007 of a commit, with the transaction's name where the primary has
 * told it; 08006 of what stood alone and changed nothing. */
void relay__describe_loss(const struct relay *relay, bool in_doubt, bool alone,
                          struct diag *diag);
void relay__describe_change(const struct client *client, struct diag *diag); /* that 40001 */
void relay__describe_lost_answer(struct diag *diag); /* 08007 of what was committed */

/* ---- relay_commit.c ---- */
enum commit_form {
    COMMIT_FORM_OTHER,
    COMMIT_FORM_LONE,    /* the unit's only statement is a COMMIT */
    COMMIT_FORM_OPENING, /* it has AND CHAIN, or only a BEGIN follows it */
};
enum commit_form relay__commit_form(struct client *client, struct slice unit);
/* That message of the unit is the Execute of a COMMIT, with or without AND CHAIN. */
bool relay__executes_commit(struct client *client, struct slice unit, unsigned message_no);
/* The unit up to the last Execute among its first `count` messages. */
struct slice relay__executed_front(struct slice unit, unsigned count);
/* After the hang-up. The commit went through: answers as the primary would have. False: an
 * answer is not known here, or the next block could not move. */
bool relay__answer_commit(struct client *client, struct slice unit);

/* ---- relay_session.c ---- */
/* Runs a text here without an answer to the client. False: it failed. */
bool relay__run_quietly(struct client *client, const char *text);
void relay__run_for_result(struct client *client, const char *text,
                           struct sql_result *result_out);
bool relay_is_session_text(struct client *client, const char *text);
/* Of a text, `done_count` statements behind the first `noted_count` have succeeded there;
 * `failed`: they began in a block that was failed. */
void relay_note_there(struct client *client, struct sql_text *text, bool failed,
                      unsigned noted_count, unsigned done_count);
/* A message of the extended protocol has succeeded there. `text` is that of a Bind's statement,
 * or NULL. A statement is noted as by relay_note_there() when its portal is executed. */
void relay__note_portal(struct client *client, const struct wire_message *message,
                        const char *text, bool failed);
/* The text that an earlier unit has bound to the portal, if it may need a note; else NULL. */
const char *relay__bound_text(struct relay *relay, const char *portal);
/* Close has dropped a statement that PREPARE has made. True: the session there has it. */
bool relay__forget_prepare(struct relay *relay, const char *name);
/* What the end of the unit will do for an earlier EXECUTE: enum sql_says, or 0. */
unsigned relay__executed_says(const struct relay *relay);
/* On the primary, in the middle of a unit: as relay_pass_configured(). */
void relay__tell_configured(struct client *client);
/* Keeps a statement of rustydb.configured until relay__adopt_session(). */
void relay__note_configured(struct client *client, const char *text);
/* After the notes of the statements that were answered: the session here takes the roles,
 * settings and channels that the session there has reported as committed. */
void relay__adopt_session(struct relay *relay);
/* The next text that the session there is to run before any other, which counts as told then;
 * NULL: it knows all. The text is lent until the next note. What must be sent before it is
 * appended to `before`. */
const char *relay__untold(struct relay *relay, struct buf *before);
/* For the statement that PREPARE has given this name: it is told again; it will be repeated
 * here with these literals. */
/* The statement that PREPARE has given this name is gone; empty: all of them. */
void relay__drop_prepares(struct relay *relay, struct slice name);
void relay__untell_prepare(struct relay *relay, const char *name);
void relay__set_literals_of_prepare(struct relay *relay, const char *name,
                                    const char *literals);
/* Notes a statement of the session that no text of the client shows. */
void relay__note_statement(struct client *client, const char *text, bool there);
/* On the primary: tells the signature of what PREPARE has given this name. */
void relay__tell_prepared(struct client *client, struct slice name);
/* Notes miss what set_config() sets, which must not happen to a role.
 * So both sessions compare their roles between transactions. This gives the statements that the
 * session there needs, or NULL. */
const char *relay__untold_roles(struct relay *relay);
/* The notes of a transaction are put aside while it moves. When they are resumed, they count as
 * having run where it goes on. */
void relay__suspend_notes(struct relay *relay);
void relay__resume_notes(struct relay *relay, bool there);
/* PREPARE and DEALLOCATE do not depend on the transaction's outcome. True: there was one. */
bool relay__keep_suspended_prepares(struct relay *relay);
void relay__forget_suspended_notes(struct relay *relay);
/* For relay_handover.c. What is committed of the notes is run in the session here. */
void relay__describe_notes(struct relay *relay, struct buf *out);
void relay__resume_described_notes(struct relay *relay, struct reader *in);
/* The session there is gone, and its block. */
void relay__untell(struct relay *relay);
void relay__forget_session(struct relay *relay);
/* Takes the body of a ParameterStatus about a setting of the session on the primary. */
void relay__note_parameter(struct relay *relay, struct slice body);
/* Returns false for a setting that is neither sent at start-up nor taken from the primary. */
bool relay__shares_setting(const struct relay *relay, const char *name);

/* ---- relay_wait.c ---- */
bool relay__primary_moved(const struct relay *relay); /* as far as this node knows */
/* It has, but the block there stays, and its node is heard. */
bool relay__stays_behind(const struct relay *relay);
int64_t relay__primary_heard_ns(const struct relay *relay); /* last; 0: it is no member */
void relay__extend_attempt(struct relay *relay, int64_t duration_ns); /* from now, at least */
bool relay__is_given_up(struct relay *relay, enum relay_wait wait);
/* waiter_wait(), which defers a cancel where that would cost the session too much. */
MUST_CHECK enum status relay__wait(struct relay *relay, enum relay_wait wait, int64_t until_ns);

/* ---- relay_carry.c ---- */
/* Each appends one message for the session there, or returns false: none is needed. */
bool relay__write_name(struct relay *relay, struct buf *out);
bool relay__write_trace(struct relay *relay, struct buf *out);
bool relay__write_parts(struct relay *relay, struct slice unit, struct buf *out);
bool relay__write_second_run(struct relay *relay, struct buf *out);
bool relay__write_series(struct relay *relay, struct buf *out);
bool relay__write_rest_start(struct relay *relay, struct buf *out);
void relay__write_listing(const struct relay_statement *statement, struct buf *out);
/* On the primary. False: the record is of another kind. */
bool relay__take_carried(struct client *client, struct slice record);
/* The channels of LISTEN: to the primary (false: it has them), and back. What the router has
 * heard is adopted after the statements that it runs here again. */
bool relay__write_channels(struct relay *relay, struct buf *out);
void relay__tell_channels(struct client *client);
void relay__hear_channels(struct relay *relay, const char *value);
void relay__adopt_channels(struct relay *relay);
/* A listener gets its own notifications before ReadyForQuery, if this node has them soon. */
void relay__notify_before_ready(struct client *client);
void relay__tell_series(struct client *client); /* on the primary, before ReadyForQuery */
void relay__adopt_series(struct client *client, const char *value);
/* The values of currval() and lastval(), as the channels. */
bool relay__write_sequences(struct relay *relay, struct buf *out);
void relay__adopt_sequences(struct relay *relay);
void relay__adopt_first_sequences(struct relay *relay, size_t size); /* of relay->sequences */

/* ---- relay_locks.c ---- */
void relay__hear_locks(struct relay *relay, const char *value);
void relay__hear_lock_list(struct relay *relay, const char *value);
/* Appends the record that goes before a text which may release a lock, or returns false. */
bool relay__write_unlock(struct relay *relay, const char *text, struct buf *out);
/* The link is lost under a whole unit outside a block, of which nothing was heard. True: it
 * only releases locks, so all may be taken again for its second run. */
bool relay__repeats_unlock(struct relay *relay, struct slice unit);
/* The unit has ended. If that second run has failed, the client's session must end. */
void relay__end_unlock(struct relay *relay, bool failed);
/* The link is lost, and the client's locks may be taken again. */
bool relay__may_retake_locks(const struct relay *relay);
/* Before the replay of a block that has got locks in `term`, unless that is 0: waits until the
 * log has all forfeits of that term. False: another session may have had such a lock then. */
bool relay__await_end_of_locks(struct client *client, uint64_t term, int64_t start_us);
void relay__adopt_locks(struct relay *relay); /* after the statements that run here again */
/* The session is outside a block here, and has advisory locks or other state that it cannot use
 * here. A failed block here goes first, because the session there knows nothing of it. */
bool relay__state_is_elsewhere(const struct client *client);
/* Gives the session there the values of currval() and the locks. This comes last on a new link,
 * because the locks end with the link from then on. STATUS_CONFLICT: they are lost. */
MUST_CHECK enum status relay__tell_sequences_and_locks(struct relay *relay, struct diag *diag);
/* On the primary, for that claim or for a client of its own. As sql_claim_locks(). */
MUST_CHECK enum status relay__take_claim(struct client *client, struct reader *record,
                                         struct diag *diag);
MUST_CHECK enum status relay__claim_here(struct client *client);

/* ---- relay_image.c ---- */
/* The client has temporary objects or held cursors that the session here has not. The session
 * there has them, or they lie in the image, or they are lost. */
bool relay__lacks_kept(const struct client *client);
/* The session on the present primary has such objects or advisory locks, which end with it. */
bool relay__needs_link(struct relay *relay);
/* Packs what the session here must, unless it is in a block. Sets lost_kept if that fails. */
void relay__pack_here(struct client *client);
void relay__hear_image(struct relay *relay, struct slice body); /* of a MESSAGE_IMAGE */
/* Before the hang-up of a link to a former primary. Other answers are dropped. */
void relay__await_image(struct relay *relay);
/* Gives the session there the image. STATUS_CONFLICT: it is refused for good. The router keeps
 * its copy until the link is ready. */
MUST_CHECK enum status relay__tell_image(struct relay *relay, struct diag *diag);
void relay__note_image_taken(struct relay *relay);
MUST_CHECK enum status relay__unpack_here(struct client *client); /* as sql_unpack() */

/* ---- relay_routines.c ---- */
void relay__tell_routines(struct client *client); /* on the primary, before ReadyForQuery */
/* What a routine has done there under that message of the unit, from 0; and when the messages
 * up to that one are noted. */
void relay__hear_routine(struct relay *relay, unsigned message_no, const char *value);
void relay__adopt_routines(struct relay *relay, unsigned message_no);
void relay__note_routines(struct client *client); /* when a unit or a block ends here */

/* ---- relay_literals.c ---- */
void relay__tell_literals(struct client *client); /* on the primary, before ReadyForQuery */
void relay__adopt_literals(struct relay *relay);  /* when a unit that ran there is noted */
void relay__note_literals(struct relay *relay);   /* before a unit is sent there */
