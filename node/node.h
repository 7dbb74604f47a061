/* node.h: one RustyDB server: storage, consensus member, SQL engine, listeners. A value: a
 * process may hold several.
 *
 * Promises: node_open() either gives a node that answers on its ports (SQL clients get 57P03
 *           until a primary has written the catalogs) or says why not. node_stop() checkpoints.
 * Owns:     everything under the instance's home, its data directory locked against other
 *           processes.
 * Thread:   open, stop, close from one thread; the rest any.
 * Fails:    F0000 configuration, F0001 another server on the home, 53100, XX001 damage.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "node/services/lifecycle.h"
#include <stdbool.h>
#include <stdint.h>

struct env;
struct buf;
struct node;

/* Starts serving. `home` is the instance's directory with conf/rustydb.toml. */
MUST_CHECK enum status node_open(const char *home, struct node **node_out, struct diag *diag);

/* A node in another world than the machine's, for the simulator. */
struct node_world {
    const struct env *env; /* copied; its log stays unused */
    unsigned lane_count;
    int log_fd; /* -1: silent */
    bool without_rest;
    uint64_t segment_bytes, keep_bytes; /* of the log, below what settings allow; 0: as set */
};
MUST_CHECK enum status node_open_in(const struct node_world *world, const char *home,
                                    struct node **node_out, struct diag *diag);
/* Lets transactions in progress go, checkpoints, closes. Takes node. False: a statement did not
 * end in time, its thread still uses the node, and the process must end without freeing it. */
MUST_CHECK bool node_close(struct node *node);
/* The two halves of node_close(), for a caller that watches the node: until node_stop()
 * returns, the node may still win an election and commit. node_free() takes node. */
MUST_CHECK bool node_stop(struct node *node);
void node_free(struct node *node);
/* Opens the log files anew, and takes over what of the configuration may change meanwhile. A
 * configuration that is refused changes nothing, and is logged. Any thread that may block.
 * `waiting_out`, unless NULL, gets "section.key" and a zero byte for each change that needs a
 * restart. */
MUST_CHECK enum status node_reload(struct node *node, struct buf *waiting_out,
                                   struct diag *diag);
/* Sleeps until the node is to be closed, and says why. */
enum node_end node_wait(struct node *node);
/* After NODE_RESTARTS: serves until the restart would harm no client's work, its drain time is
 * over, or there is another reason to end. Then node_wait() has the last word. */
void node_await_clients(struct node *node);
const struct diag *node_fault(const struct node *node); /* why it was NODE_DAMAGED */
/* After NODE_DAMAGED: it is a bad page, which the node repairs when it is opened anew. */
bool node_wants_repair(struct node *node);
/* Before the process of a damaged node ends: statements in work get their answer (the one that
 * met the damage says which), all clients 57P01. Takes a fifth of a second at most. */
void node_leave_clients(struct node *node);
void node_request_stop(struct node *node); /* also from a signal handler's thread */
/* False: the node is damaged. Without a primary it is alive, for a restart would not help. */
bool node_is_alive(struct node *node);
bool node_is_primary(struct node *node);
