/* replay_internal.h: the state of replay.h, for replay*.c.
 * Thread:   the client's runner, or its lane while it has none; never both, so it has no lock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/hash.h"
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "node/router/replay_statements.h"

/* Values of REPLAY_PARAMETER that are no trace. */
#define TOLD_UNREPEATABLE "-"
#define TOLD_PARTIAL "+"
#define TOLD_NEEDED "!"  /* sql_trace_is_needed() */
#define TOLD_UNDONE "="  /* by a cancel; the trace of a block follows */
#define TOLD_PIECE "*"   /* the trace of sql_trace_answer() follows */
#define TOLD_OPENING "^" /* the trace of sql_trace_opening() follows */

enum stage { STAGE_BETWEEN, STAGE_RECORDING, STAGE_UNRECORDED, STAGE_COMPARING, STAGE_UNDOING };

/* In `units`, each before its trace. A handover passes these bytes to another release. */
struct unit_head {
    size_t message_bytes, trace_bytes;
    struct hash128 digest; /* of its answers and its trace */
};

struct replay {
    enum stage stage;
    enum replay_fate fate; /* of a loss while it is UNRECORDED; or why it is UNDOING */
    bool is_local;         /* its block has begun on this node as a replica, and is here */
    bool reads_here;       /* the message at hand has found a READ ONLY block on this replica */

    /* the record */
    struct buf messages, units;
    struct statement_record statements;
    size_t answered_bytes;    /* of `messages`: all but the unit at hand */
    size_t limit_bytes;       /* of both buffers and statements.changes */
    uint64_t term;            /* that this node led at its start, or since if local; or 0 */
    struct sql_series series; /* at the block's start */
    size_t custom_count;      /* of the session's custom settings at that time */
    uint64_t lock_term;       /* in which the block has got its first advisory lock; 0: none */
    int64_t start_us;         /* of the block, if it has one */
    bool lacks_first_trace;   /* its BEGIN has had no answer from the primary */
    bool begins_with_rest;    /* of a Query, whose first statements are yet to be noted */
    bool lacks_rest;          /* replay_record_rest() is due */
    int64_t rest_start_us;    /* of the Query with whose rest it begins; 0: there is none */
    bool has_failed;          /* a unit of it has, within a savepoint */
    bool has_stayed;          /* on a former primary, and is not counted yet */
    bool is_lost_to_router; /* of a router's session: its block would not outlast a handover */
    size_t router_bytes;    /* about the size of that record, without dropped statements */

    /* the unit at hand */
    struct hash128 digest;
    size_t part_bytes;     /* of its messages: those whose answers are all in `digest` */
    bool needs_trace;      /* by the primary's word */
    char last_type;        /* of its messages */
    bool has_call;         /* its answers have the tag of a CALL or DO */
    size_t out_at;         /* where its answers begin in client->out that are not digested */
    bool has_sent;         /* some behind `part_bytes` cannot be taken back */
    bool has_long_answer;  /* they were too many to be kept */
    char ready_status;     /* of its ReadyForQuery; 0: that is to come */
    struct buf told;       /* its trace on the primary; empty: there is none */
    struct buf opening;    /* the trace of a block that it has opened behind another one */
    char announced;        /* the last value that the primary has told, if that was no trace */
    struct buf part_trace; /* of `part_bytes` */
    struct buf piece;      /* the trace of the answers behind them */
    bool lacks_piece;      /* so its parts have no trace */
    bool tells_pieces;     /* of a router's session: replay_expect_parts() */
    bool is_unrepeatable;  /* by the primary's word */
    bool is_undone;        /* it was cancelled, and has left nothing */
    bool has_query;        /* as its last message */
    bool has_mishap;       /* an error that would not come again */
    bool is_due;           /* it is lost, and a replay may begin */
    enum replay_loss loss; /* how */
    bool has_unit_fate;    /* it has met a loss that is not counted yet */
    enum replay_fate unit_fate;
    uint64_t submitted_term; /* of its last commit; 0: none */

    /* a replay */
    size_t unit_at, message_at;           /* of the unit that it runs */
    bool leaves_replica;                  /* its block was local, and has lost no primary */
    bool ends_in_part;                    /* the last of `units` has no end */
    bool was_unit_over, was_block_failed; /* behind the error that it has taken back */
    struct buf currvals;                  /* sql_describe_sequences() at its start */
    unsigned cancel_count;                /* the waiter's request_count at its start */
    uint8_t block_modes;                  /* sql_modes_after_loss() at that time */
};

/* Reserves `size` bytes in a buffer of the record. False: the record is dropped instead. */
bool replay__make_room(struct client *client, struct buf *buf, size_t size);

/* May the error of the unit at hand be taken back, if there is a record? */
bool replay__may_take_back(struct client *client, enum replay_loss loss);

/* ---- replay_digest.c ---- */
struct hash128 replay__digest_with(struct hash128 digest, struct slice bytes);
/* Adds the answers from `out_at` on to the digest at hand, and may take them out of `out`. */
void replay__digest_answers(struct client *client, bool takes_out);

/* ---- replay_fate.c ---- */
/* The unit has ended. See replay_note_submission(). */
void replay__note_late_commit(struct client *client);
/* Notes how a replay has ended, unless its block has only left a replica. */
void replay__note_end(struct client *client, enum replay_fate fate);
/* The same for a replay that has failed, whose error it puts into `diag`. */
void replay__describe_failure(struct client *client, struct diag *diag);
