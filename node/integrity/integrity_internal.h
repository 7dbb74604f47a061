/* integrity_internal.h: what the files of this folder share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/integrity/integrity.h"
#include "node/services/services.h"
#include "storage/repair/repair.h"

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

/* The rows of one position, which this node keeps for the repair of another member. */
struct rows_lease {
    struct row_source source;
    uint64_t member_id;
    _Atomic(int64_t) ends_ns; /* 0: there is no lease; the watch task reads it */
};

struct integrity {
    struct services *services;
    struct checkpointer *checkpointer;
    struct history *history;
    struct state_hashes *state_hashes;
    struct held_files *held_files;
    const char *dir;         /* data/raft */
    struct repair_note note; /* as the node found it when it was opened */
    atomic_bool noted;       /* this run has asked for a repair */
    /* While a repair is due: how far apply may go, and how far it has come. */
    _Atomic(uint64_t) apply_limit, applied;
    atomic_bool hash_differs; /* written by the thread that compares hashes */
    bool hash_disputed;       /* that thread */

    struct mutex mu;         /* LEAF */
    struct scrub_pass scrub; /* guarded by mu */
    struct rows_lease lease; /* of the thread that answers PEER_CALL_ROWS */
};

/* ---- repair.c ---- */
MUST_CHECK enum status repair_load(struct integrity *integrity, struct diag *diag);

/* ---- peer_rows.c ---- */
/* A member whose rows a repair reads. */
struct rows_peer {
    struct integrity *integrity;
    struct waiter *waiter;
    struct member member; /* id 0 at first; then the one that was tried last */
    uint64_t position;
    struct hash128 hash;
};
/* The best member to ask, if possible another than `avoided_id`; NULL: there is none now. */
const struct member_state *rows_peer_choose(struct integrity *integrity,
                                            const struct cluster_state *state,
                                            uint64_t avoided_id);
/* Chooses a member, which keeps its rows of one position from here on. */
MUST_CHECK enum status rows_peer_open(struct rows_peer *peer, struct diag *diag);
/* An ask_rows_fn. An empty question only keeps the member from giving up. */
MUST_CHECK enum status rows_peer_ask(void *peer, struct slice question, struct buf *answer_out,
                                     struct diag *diag);
void rows_peer_close(struct rows_peer *peer);

/* ---- scrub.c ---- */
void scrub_load(struct integrity *integrity);
void scrub_pass_encode(const struct scrub_pass *pass, struct buf *out);
bool scrub_pass_decode(struct slice bytes, struct scrub_pass *pass_out);

/* ---- hash_watch.c ---- */
void hash_watch_load(struct integrity *integrity);
