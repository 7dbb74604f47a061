/* key_events.h: changed rows whose foreign keys or deferrable keys are still to be checked.
 *
 * Promises: who changes a row notes here which constraints are concerned; what it costs them is
 *           left to the end of the statement, or of the transaction, as in PostgreSQL
 *           (sql/foreign_key/foreign_key.h).
 * Owns:     its buffers.
 * Thread:   the session's.
 * Fails:    53200 when a statement notes more than its memory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/record_log.h"

enum key_event_kind {
    KEY_ADDED,     /* a row refers to a key: is that there? */
    KEY_DELETED,   /* a key that may be referred to has gone */
    KEY_CHANGED,   /* or has become another one */
    KEY_REPEATED,  /* another row may have the same deferrable unique key */
    KEY_TRIGGERED, /* only in `deferred`: calls of a constraint trigger wait */
};

struct key_event {
    struct object_id constraint, table; /* and the table whose row changed */
    uint32_t kind;
    uint32_t old_size, new_size; /* DELETED, CHANGED: of the key, before and after, as tuples */
    bool is_initially_deferred;  /* TRIGGERED */
    /* In `keys`: the old one, then the new one. TRIGGERED: where a run of calls begins in
     * `calls`; the events of all triggers with calls in that run stand side by side. */
    size_t keys_at;
    union {
        struct row_id row;  /* ADDED, REPEATED */
        uint64_t calls_end; /* TRIGGERED: behind the trigger's last call of the run */
    };
    uint64_t done; /* deferred: savepoint + 1 in which it was dealt with; 0: not yet */
};

struct key_events {
    struct buf pending;  /* struct key_event, in the order of the changes: of this statement */
    struct buf deferred; /* struct key_event: of the transaction */
    struct buf keys;
    struct record_log calls;        /* of deferred triggers (trigger_queue.h) */
    struct trigger_queue *triggers; /* of this statement (trigger_queue.h), or NULL */
};

static inline bool
key_events_are_pending(const struct key_events *events)
{
    return events->pending.size > 0 || events->triggers != NULL;
}
/* Forgets the events and the AFTER triggers of the statement. */
void key_events_forget_pending(struct key_events *events);

/* All do nothing at once where the table has no such constraint, or cx->key_events is NULL. */
MUST_CHECK enum status key_events__inserted(struct sql_context *cx,
                                            const struct table_def *table, struct row_id row,
                                            struct slice tuple);
MUST_CHECK enum status key_events__updated(struct sql_context *cx,
                                           const struct table_def *table, struct row_id row,
                                           struct slice old, struct slice tuple);
MUST_CHECK enum status key_events__deleted(struct sql_context *cx,
                                           const struct table_def *table, struct slice old);
/* An UPDATE has moved a row to another partition. That is a change for the keys that refer to
 * `table`, and a deletion for those that refer to `source` itself. 0A000 if one refers to a
 * table between the two. */
struct row_move {
    const struct table_def *table; /* of the statement */
    const struct table_def *source, *target;
    struct slice old, tuple;
    struct row_id row; /* in `target` */
};
MUST_CHECK enum status key_events__moved(struct sql_context *cx, const struct row_move *move);

/* Decides a KEY_REPEATED event: waits for other writers of the key, and fails with 23505. */
MUST_CHECK enum status key_events__check_unique(struct sql_context *cx,
                                                const struct table_def *table,
                                                const struct index_def *index,
                                                struct row_id row, struct slice tuple);
