/* relay_attempt.h: one try of a unit on the primary, for the files that send or judge it.
 * Thread:   the client's runner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/router/relay_internal.h"

/* A unit up to its last COMMIT behind which the primary has announced a rest. */
struct unit_front {
    unsigned succeeded, completed, commit_count; /* as in the attempt; 0: there is no front */
    size_t out_size;                             /* of client->out, behind its answers */
    size_t sequences_size;                       /* of relay->sequences */
    bool is_announced;                           /* the next command tag ends a new one */
    bool has_effects;     /* rustydb.commits_part has come before its end */
    bool is_chained;      /* its COMMIT has opened a block */
    bool has_pushed_rest; /* answers behind it have left `out` */
};

/* A unit on its way, and what its answers have shown so far. */
struct attempt {
    struct slice unit;
    enum sql_txn_status block; /* the client's, before the unit */
    bool is_part;              /* its Sync is to come */
    bool goes_on;              /* a part of it was sent and answered before */
    bool is_fresh;             /* that part has ended with COMMIT, and left nothing open */
    bool follows_commit;       /* a procedure of an earlier part has committed */
    bool is_late;              /* the term of the link was over before it began */
    size_t out_size;           /* of client->out, before the first answer */
    struct slice own;          /* of relay->sent_own: the messages that are not answered yet */
    unsigned succeeded;        /* how many of the client's extended messages have */
    unsigned completed;        /* how many statements have */
    bool is_stopped;           /* the primary has ended it with 57P01, wherever it was */
    char last_control;         /* B, C or R: the last tag that was BEGIN, COMMIT or ROLLBACK */
    bool is_skipped;           /* an earlier part has failed */
    bool checks_copy;          /* CopyInResponse only says that the COPY goes on */
    bool ends_copy;            /* it is the end of a COPY's data, and has no `unit` */
    unsigned due;              /* of a part: answers still to come before it has ended */
    bool pushed;              /* answers are on their way to the client: not to be taken back */
    bool committed;           /* a COMMIT of it has ended well */
    bool ends_with_commit;    /* its newest answer says so */
    bool failed;              /* it was answered with an error */
    bool ended;               /* ReadyForQuery, CopyInResponse, or all answers up to a Flush */
    bool not_primary;         /* the other side is a replica by now, or stops */
    bool rolled_back;         /* the newest command tag is ROLLBACK */
    bool keeps_changes;       /* rustydb.changes_session has come since that tag */
    bool has_heard;           /* any message has come */
    bool has_heard_gtid;      /* as it does before a commit */
    bool has_heard_fate;      /* as it does before an error that a loss has caused */
    bool has_tag_behind_gtid; /* a command tag has followed the newest one */
    bool has_run;             /* one has come before the session there sent its image */
    bool suspects_crash;      /* while the data of a COPY was sent */
    bool is_cancelled;        /* the client's cancel request was passed on */
    bool is_looked_up;        /* it has a name, and the log was asked about it */
    enum txn_outcome outcome; /* what the log has said then */
    unsigned commit_count;    /* of the tags that have said COMMIT */
    struct unit_front front;
    unsigned first_no; /* of `unit` among the messages sent; it is a rest if this is not 0 */
};

/* Takes one message of the primary, and adds it to client->out if it is for the client. */
void relay__take_answer(struct relay *relay, const struct buf *message,
                        struct attempt *attempt);
/* Passes answers on until the unit has ended. STATUS_IO: the link is lost. */
MUST_CHECK enum status relay__pass_answers(struct relay *relay, struct attempt *attempt,
                                           struct diag *diag);
/* ---- relay_unit_rest.c ---- */
/* Behind a command tag that has gone to client->out. */
void relay__note_front(struct relay *relay, struct attempt *attempt);
/* Behind the exchange. If the unit has a front and has ended or was refused, the front is noted
 * as done, and the attempt becomes that of the rest. `query` keeps the rest of a Query. */
void relay__pass_front(struct client *client, struct attempt *attempt, enum status status,
                       struct buf *query);
/* ---- relay_there.c ---- */
/* Notes the first `count` messages of the unit as done. */
void relay__note_done(struct client *client, const struct attempt *attempt, unsigned count);

/* Appends the answers that a committed unit lacks. False: they cannot be rebuilt. */
bool relay__rebuild_answers(const struct attempt *attempt, const struct receipt *receipt,
                            struct buf *out);
