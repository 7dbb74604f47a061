/* integrity.h: page repair, the scrubber, and the comparison of state hashes.
 *
 * Thread: each *_run() is a duty of upkeep, and returns when the node stops. The rest is said.
 * See:    node/integrity/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "cluster/cluster.h"

struct node;

/* Stored, and sent to other nodes. */
enum scrub_result {
    SCRUB_NONE,
    SCRUB_CLEAN,
    SCRUB_REWRITTEN,  /* every bad page had a good copy in memory, or a newer one */
    SCRUB_REPAIR,     /* the node began a repair */
    SCRUB_UNREPAIRED, /* bad pages are left */
    SCRUB_FAILED,     /* the pass did not reach its end */
    SCRUB_RESULTS
};

/* A pass of the scrubber: the running one, or else the last. */
struct scrub_pass {
    bool runs;
    enum scrub_result result;
    int64_t started_us, finished_us; /* wall clock; 0: not yet */
    uint64_t pages_read, bad_pages;
    char detail[DIAG_TEXT_MAX];
};

/* data/raft/repair. */
struct repair_note {
    bool pending;
    bool gives_first;            /* the pending repair is put off for one run: see repair.c */
    uint32_t recent_count;       /* repairs that began since recent_us */
    int64_t recent_us, noted_us; /* wall clock */
    char reason[DIAG_TEXT_MAX];
};

/* Does this run open its store for a repair? */
static inline bool
repair_is_due(const struct repair_note *note)
{
    return note->pending && !note->gives_first;
}

struct rows_request {
    uint64_t member_id, request_no;
    struct buf body;
};

struct integrity {
    const char *dir;         /* data/raft */
    struct repair_note note; /* as the node found it when it was opened */
    atomic_bool noted;       /* this run has asked for a repair */
    /* While a repair is due: how far apply may go, and how far it has come. */
    _Atomic(uint64_t) apply_limit, applied;
    atomic_bool hash_differs; /* written by the thread that compares hashes */
    bool hash_disputed;       /* that thread */

    struct mutex mu;         /* LEAF */
    struct scrub_pass scrub; /* guarded by mu, as all below */
    struct rows_request requests[CLUSTER_MEMBERS_MAX];
    unsigned request_count;
};

/* ---- integrity.c: the thread that opens and closes the node ---- */
void integrity_init(struct integrity *integrity);
void integrity_deinit(struct integrity *integrity);
/* Reads what earlier runs have noted. Before the store is opened. */
MUST_CHECK enum status integrity_load(struct node *node, struct diag *diag);
/* Keeps the node from leading if that is due. Before the cluster is started. */
void integrity_announce(struct node *node);
/* Any thread. What v$cluster_nodes.alarm says of a member's trouble; NULL: nothing. */
const char *integrity_alarm(unsigned trouble);

/* ---- repair.c ---- */
MUST_CHECK enum status repair_load(struct node *node, struct diag *diag);
/* Makes the next run of this node a repair, durably. False: this run repairs, there were too
 * many lately, or the note cannot be written. Any thread, also under latches. */
bool repair_request(struct node *node, const char *reason);
/* Apply thread, around each entry of a run that is a repair. */
MUST_CHECK enum status repair_admit_entry(struct node *node, uint64_t index, struct diag *diag);
void repair_run(void *node);

/* ---- peer_rows.c ---- */
/* A member whose rows a repair reads. */
struct rows_peer {
    struct node *node;
    struct waiter *waiter;
    struct member member; /* id 0 at first; then the one that was tried last */
    uint64_t position;
    struct hash128 hash;
};
/* The best member to ask, if possible another than `avoided_id`; NULL: there is none now. */
const struct member_state *
rows_peer_choose(struct node *node, const struct cluster_state *state, uint64_t avoided_id);
/* Chooses a member, which keeps its rows of one position from here on. */
MUST_CHECK enum status rows_peer_open(struct rows_peer *peer, struct diag *diag);
/* An ask_rows_fn. An empty question only keeps the member from giving up. */
MUST_CHECK enum status rows_peer_ask(void *peer, struct slice question, struct buf *answer_out,
                                     struct diag *diag);
void rows_peer_close(struct rows_peer *peer);
void rows_serve_run(void *node);

/* ---- scrub.c ---- */
void scrub_load(struct node *node);
void scrub_run(void *node);
/* Any thread. A pass that runs already goes on. */
void scrub_request(struct node *node);
void scrub_pass_encode(const struct scrub_pass *pass, struct buf *out);
bool scrub_pass_decode(struct slice bytes, struct scrub_pass *pass_out);

/* ---- scrub_calls.c; may block ---- */
/* Starts a pass on the member `name`, or with NULL on all. *started_out has a bit for each
 * member of `state` that has answered. */
MUST_CHECK enum status scrub_start(struct node *node, const struct cluster_state *state,
                                   const char *name, struct waiter *waiter,
                                   unsigned *started_out, struct diag *diag);

/* ---- hash_watch.c ---- */
void hash_watch_load(struct node *node);
/* sql_host.check_rows: 57P03 while this node is marked. */
MUST_CHECK enum status hash_watch_check_rows(void *node, struct diag *diag);
void hash_watch_run(void *node);
