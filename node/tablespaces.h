/* tablespaces.h: this node follows the catalog's tablespaces, and tells sessions how far it is.
 *
 *   CREATE TABLESPACE --- check location ---> every node, before the commit
 *   the log ---> catalogs and definitions ---> each node's duty: folders; in its turn the moves
 *   the session's job, after the commit ---> one node after the other: tablespaces_await()
 *
 * Promises: apply never waits for a tablespace and never fails for one. A node that cannot make
 *           a folder keeps the pages in its data directory, says so, and tries again each turn.
 * Thread:   see each function.
 * See:      storage/page/tablespaces.h, docs/adr/0071-tablespaces.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "node/peer_calls.h"
#include "sql/host.h"
#include "storage/page/tablespaces.h"

/* Why a tablespace is not as the catalog says on this node. */
struct tablespace_problem {
    uint32_t tablespace;
    char text[DIAG_TEXT_MAX];
};

struct tablespaces {
    /* The cluster loop fills the next two while this is false; upkeep reads them while true. */
    atomic_bool has_check;
    struct peer_caller checker;
    struct folder_path location;
    struct mutex mu;           /* LEAF; guards all below */
    uint64_t asked_position;   /* a session waits for the log up to here to be carried out */
    uint64_t settled_position; /* it is, but for the problems */
    struct buf problems;       /* struct tablespace_problem each */
    char move_problem[DIAG_TEXT_MAX]; /* "": no move is stuck */
};

void tablespaces_init(struct tablespaces *tablespaces);
void tablespaces_deinit(struct tablespaces *tablespaces);
/* The duty UPKEEP_TABLESPACES; arg is the node. */
void tablespaces_run(void *arg);
/* False: the tablespace has no problem here. Any thread. */
bool tablespaces_problem(struct node *node, uint32_t tablespace, char text_out[DIAG_TEXT_MAX]);
/* Waits until this node has made the folders and moved the pages that the applied log asks for.
 * Fails with a sentence that has no subject if `tablespace` is not as the catalog says. */
MUST_CHECK enum status tablespaces_await(struct node *node, uint32_t tablespace,
                                         struct waiter *waiter, struct diag *diag);

/* ---- tablespace_calls.c ---- */
/* sql_host.check_location; a session's thread. */
MUST_CHECK enum status tablespaces_check_location(void *host_arg, struct waiter *waiter,
                                                  const char *location, struct diag *diag);
/* Answers these checks; arg is the node. It has its own thread, because a location may hang. */
void tablespaces_check_run(void *arg);
