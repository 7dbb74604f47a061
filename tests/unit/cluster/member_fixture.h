/* member_fixture.h: members of a group in this process, on the real disk, clock and loopback,
 * behind them a list of what was applied.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"
#include "base/env.h"
#include "base/fault.h"
#include "base/lock.h"
#include "base/loop.h"
#include "base/net.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/cluster.h"

#define FIXTURE_NODES_MAX 3
#define FIXTURE_WAIT_MS 30000 /* elections with slow disks take 5 s, more under a sanitizer */
/* An election timeout that outlasts a disk or a machine that stands still. */
#define FIXTURE_STEADY_MS 5000

struct fixture_node {
    struct env env;
    struct faults faults;
    char dir[128];
    struct cluster *cluster;
    uint32_t page_size; /* of its storage, as it tells; 0: it does not */
    /* Where its store stands at the next start (0: empty), and what checkpoints cover. */
    uint64_t store_index, store_term;
    _Atomic(uint64_t) checkpoint_index;
    _Atomic(bool) full;       /* its disk: apply finds no room */
    _Atomic(bool) slow;       /* the answer of apply_ops.is_slow() */
    _Atomic(int) loop_thread; /* that has asked it; 0: none yet */
    struct mutex mu;
    struct cond changed;
    /* guarded by mu */
    uint64_t applied_index, applied_term;
    uint64_t leading_term, applied_on_loop_count;
    bool damaged;
    struct buf content; /* payloads of TXNS entries, one after the other */
};

struct fixture {
    char dir[64];
    uint64_t keep_bytes;
    int64_t election_timeout_ms;
    unsigned count;
    struct member founders[FIXTURE_NODES_MAX];
    struct fixture_node nodes[FIXTURE_NODES_MAX];
};

struct fixture *fixture_new(unsigned count);
void fixture_delete(struct fixture *fixture); /* removes its files */
void fixture_start(struct fixture *fixture, unsigned node);
void fixture_start_all(struct fixture *fixture);
void fixture_stop(struct fixture *fixture,
                  unsigned node); /* content is forgotten: replayed at start */
/* A stopped node loses its data directory, or a part of it ("wal"). */
void fixture_lose(struct fixture *fixture, unsigned node, const char *part);
/* Keeps a copy of a stopped node's data directory, or puts it back. */
void fixture_save(struct fixture *fixture, unsigned node);
void fixture_restore(struct fixture *fixture, unsigned node);
/* The status that opening the stopped node ends with; it stays stopped. */
enum status fixture_open(struct fixture *fixture, unsigned node, struct diag *diag);
/* Index of the node that leads and has applied its TERM_START; waits for that. */
unsigned fixture_leader(struct fixture *fixture);
/* Submits on the leader, again where it is refused, and waits until it is applied there; the
 * index of its entry is at most what it returns. */
uint64_t fixture_write(struct fixture *fixture, const char *text);
/* Waits until node has applied index. */
bool fixture_wait_applied(struct fixture *fixture, unsigned node, uint64_t index);
bool fixture_holds(struct fixture *fixture, unsigned node, const char *text);
/* What node has applied is in its checkpoint at the next start. */
void fixture_remember(struct fixture_node *node);
/* The names of voters and learners as the leader has them: "n0 n1 (n2) ". */
void fixture_members(struct fixture *fixture, char *text, size_t size);
/* Waits until `holds` is true of the state that the node has, which it returns. */
struct cluster_state fixture_wait_state(struct fixture *fixture, unsigned node,
                                        bool (*holds)(const struct cluster_state *state,
                                                      uint64_t value),
                                        uint64_t value);
/* Conditions for it. */
bool fixture_is_damaged(const struct cluster_state *state, uint64_t unused);
bool fixture_log_begins_behind(const struct cluster_state *state, uint64_t index);
bool fixture_all_have_told(const struct cluster_state *state, uint64_t index);
/* Waits until all three vote. */
void fixture_wait_voters(struct fixture *fixture);
