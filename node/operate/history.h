/* history.h: changes of primary, members and version, as all members remember them.
 *
 * Promises: an event reaches the connected members at once, and others when they connect. The
 *           newest HISTORY_EVENTS_MAX are kept, and are in data/raft/history within a second.
 * Thread:   any unless said; nothing blocks but history_watch() and history_delete().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

#define HISTORY_EVENTS_MAX 1000U /* all fit into one request between nodes */

/* The kind of a failed switchover. One such event stands for a series of attempts, so that a
 * node that keeps trying pushes no other event out. Its position is no part of its name, but
 * counts the attempts, and the report with more of them stays. Its pause is their sum. */
#define HISTORY_KIND_ATTEMPTS "switchover"

struct handover_counts;
struct history;
struct services;

/* Of the reports about a change of the primary. That of the new primary has none. */
enum {
    HISTORY_WEIGHT_WITNESS =
        1, /* plus the member's rank by id, so that all keep the same one */
    HISTORY_WEIGHT_DEPOSED = HISTORY_WEIGHT_WITNESS + CLUSTER_MEMBERS_MAX,
    HISTORY_WEIGHT_COMMAND /* of a switchover or a forced recovery */
};

/* Kind, subject, term and position name an event. Of two reports the one with more weight
 * stays: the old primary knows more of a switchover than the new one. Texts are cut to 200
 * bytes. */
struct history_event {
    const char *kind, *subject;
    uint64_t term, position;
    uint8_t weight;
    const char *what, *reason, *cost; /* cost NULL: none */
    int64_t pause_ms;                 /* without writes; -1: unknown */
};

struct history *history_new(struct services *services);
void history_delete(struct history *history);
void history_open(struct history *history, const struct handover_counts *inherited);
void history_note(struct history *history, const struct history_event *event);
void history_note_primary(struct history *history,
                          uint64_t term); /* this node has begun to serve */
void history_watch(struct history *history, const struct cluster_state *state); /* watch task */

/* Tells the members that this primary begins or ceases to hold new transactions back. If its
 * term ends in between, the pause before the next primary counts from that beginning. */
void history_note_hold(struct history *history, uint64_t term, bool holds);

/* The pauses of writes in the events since this node was opened. Count and sum only rise. */
struct write_pauses {
    uint64_t count;
    int64_t sum_ms, last_ms; /* the last one is 0 before the first */
};
struct write_pauses history_pauses(struct history *history);
