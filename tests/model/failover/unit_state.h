/* unit_state.h: a client behind a router, its sessions on two nodes, and the log.
 *
 * The router is on a third node. Each of its links has a session of its own, which may run on
 * after the router has given the link up. The number of a session serves as the name of its
 * units and as its gtid, because the client sends only one unit that commits.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "tests/model/failover/model_log.h"
#include "tests/model/failover/models.h"

#define NODE_COUNT 2U
#define SESSIONS_MAX 6U
#define ROW_X 1U
#define ROW_Y 2U

enum session_stage {
    SESSION_GONE, /* or not yet made */
    SESSION_IDLE,
    SESSION_RUNS,
    SESSION_AWAITS_LOG,
};

enum reply {
    REPLY_NONE,
    REPLY_DONE,
    REPLY_ERROR,         /* the transaction is rolled back */
    REPLY_REFUSED,       /* the node does not lead the term of the transaction */
    REPLY_MOVES,         /* the same, and the block may go on at the next primary */
    REPLY_CRASH_WARNING, /* the link ends behind it */
};

/* What a session has that no rollback undoes, and that follows it to the next primary. */
struct kept {
    uint8_t lock_count, fetch_count;
};

/* What a unit has shown its client, and its trace. */
struct answer {
    uint8_t version; /* of the row that it has read */
    uint8_t drawn;
};

struct request {
    uint8_t unit_no;
    uint8_t named_term;   /* 0: it has no name */
    uint8_t traced_value; /* what nextval() is to return again */
    bool is_replayed, is_second_run;
};

struct session {
    uint8_t stage, node;
    bool is_cut; /* its router has left, which it may not know yet */
    struct request request;
    uint8_t statement_no;
    uint8_t awaited; /* the position of its entry */
    struct open_txn {
        uint8_t term;     /* in which it has first written; 0: it has not */
        uint8_t snapshot; /* one more than the entries that it sees; 0: none yet */
        uint8_t rows, drawn;
    } txn;
    struct kept kept;
    /* On their way to the router. */
    uint8_t reply;
    struct answer answer;
    bool has_committed, has_set_value;
};

enum router_stage {
    ROUTER_READY,
    ROUTER_WAITS,
    ROUTER_DOUBTS,
    /* The client has been told: */
    ROUTER_COMMITTED,
    ROUTER_FAILED, /* 40001, or another error that says that nothing is committed */
    ROUTER_PARTLY, /* 08007, which says that a part is committed */
};

struct router {
    uint8_t stage;
    uint8_t applied;          /* by its node */
    uint8_t link, node, term; /* the session, from 1, and its primary; link 0: none */
    uint8_t named_term;       /* of the unit under way, or of the gtid for a lone COMMIT */
    uint8_t unit_no, hand_no; /* it sends the first; a replay runs while that is smaller */
    struct answer record[UNITS_MAX]; /* of the units before hand_no */
    struct kept kept;
    bool has_run_again, is_second_run, is_warned, has_asked_fence;
    bool has_differed; /* only a flaw goes on after that */
};

struct unit_state {
    struct model_log log;
    uint8_t led_terms[NODE_COUNT]; /* what each node believes to lead; 0: nothing */
    uint8_t primary;               /* the node that was elected last */
    struct session sessions[SESSIONS_MAX];
    uint8_t session_count;
    struct router router;
    uint8_t fault_count; /* switchovers included */
    bool has_rival_committed;
    /* Only the checks read these. */
    bool has_unplanned_fault;
    uint8_t run_count;    /* of the first unit, without the runs that were refused in it */
    uint8_t crashed_link; /* the first session that has crashed and warned its router */
};

/* ---- moves of the sessions, whose choice is the session: unit_session.c ---- */
bool session_run_statement(struct step *step);
bool session_hear_log(struct step *step);
bool session_notice_cut(struct step *step);
/* The node ends and starts again as a replica. */
void sessions_end_with_node(struct unit_state *state, uint8_t node);
/* Another transaction than `own`, which may be NULL, holds one of these rows on that node. */
bool sessions_hold_rows(const struct unit_state *state, const struct session *own, uint8_t node,
                        uint8_t rows);

/* ---- moves of the router: unit_router.c ---- */
bool router_apply(struct step *step);
bool router_send(struct step *step); /* the choice is the node */
bool router_take_reply(struct step *step);
bool router_notice_loss(struct step *step);
bool router_leave_silent(struct step *step);
bool router_ask_fence(struct step *step);
bool router_end_doubt(struct step *step);

/* ---- unit_checks.c ---- */
void unit_check(struct step *step);
/* The row that a statement reads or writes; 0: none. */
uint8_t row_read_by(char statement);
uint8_t row_written_by(char statement);
/* How often the client sends that statement. */
unsigned setup_count(const struct unit_setup *setup, char statement);
