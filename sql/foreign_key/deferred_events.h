/* deferred_events.h: the checks of keys and the calls of constraint triggers that wait for
 * COMMIT or SET CONSTRAINTS.
 *
 * The events lie in a log that is never changed in place. Memory only has their groups: a group
 * is all events of one constraint and one table that no round has taken yet. A round takes
 * whole groups, and a rollback gives them back.
 *
 * Promises: a round gives its events in the order in which they were added. Rounds may nest,
 *           and no two have the same event.
 * Owns:     the events; beyond work_mem they are in a temporary file.
 * Thread:   the session's.
 * Fails:    53100 and 53400 of the file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/key_events.h"

/* All zeros is the empty state. */
struct deferred_events {
    struct record_log log;
    struct buf waiting; /* groups */
    struct buf taken;   /* groups, round after round */
};

/* All zeros stands for the start of the transaction. */
struct deferred_mark {
    uint64_t log_end;
    size_t taken_count;
};

/* It begins as all zeros, and its owner frees the reader. */
struct deferred_round {
    size_t first, count; /* of its groups among the taken ones */
    uint64_t current,
        end; /* in the log: the event that it gave last, and behind its last one */
    struct record_reader reader;
};

static inline bool
deferred_events_wait(const struct deferred_events *events)
{
    return events->waiting.size > 0;
}
MUST_CHECK enum status deferred_events_add(struct deferred_events *events,
                                           struct sql_context *cx,
                                           const struct key_event *event, struct slice bytes);
/* Does an event of the table wait? */
bool deferred_events_have_table(const struct deferred_events *events, struct object_id table);

/* Takes the groups whose first event is due, or all if `is_due` is NULL. Returns false if there
 * are none. */
bool deferred_round_begin(struct deferred_events *events,
                          bool (*is_due)(const void *arg, const struct key_event *event),
                          const void *arg, struct deferred_round *round);
/* *bytes_out is lent until the next call, or until an event is added. */
MUST_CHECK enum status deferred_round_next(const struct deferred_events *events,
                                           struct sql_context *cx, struct deferred_round *round,
                                           struct key_event *event_out, struct slice *bytes_out,
                                           bool *found_out);
/* Is its current event or a later one of the table? */
bool deferred_round_has_table(const struct deferred_events *events,
                              const struct deferred_round *round, struct object_id table);

struct deferred_mark deferred_events_mark(const struct deferred_events *events);
/* Forgets the events after the mark. Earlier ones that were taken since wait again. */
void deferred_events_rollback_to(struct deferred_events *events, struct deferred_mark mark);
void deferred_events_deinit(struct deferred_events *events);
