/* key_events.h: changed rows whose foreign keys or deferrable keys are still to be checked.
 *
 * Promises: who changes a row notes here which constraints are concerned; what it costs them is
 *           left to the end of the statement, or of the transaction, as in PostgreSQL
 *           (sql/foreign_key/foreign_key.h).
 * Owns:     the events; beyond work_mem they are in a temporary file.
 * Thread:   the session's.
 * Fails:    53100 and 53400 of the file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/record_log.h"

enum key_event_kind {
    KEY_ADDED,     /* a row refers to a key: is that there? */
    KEY_DELETED,   /* a key that may be referred to has gone */
    KEY_CHANGED,   /* or has become another one */
    KEY_REPEATED,  /* another row may have the same deferrable unique key */
    KEY_TRIGGERED, /* only among deferred events: a constraint trigger is to be called */
};

/* Bytes follow it in a log. DELETED, CHANGED: the old key and the new one, as tuples.
 * TRIGGERED: the record of the call (trigger_queue.h). */
struct key_event {
    struct object_id constraint, table; /* and the table whose row changed */
    struct object_id
        timed_by; /* the constraint that SET CONSTRAINTS names; 0: never deferred */
    uint16_t kind, is_initially_deferred;
    union {
        struct row_id row; /* ADDED, REPEATED */
        uint64_t old_size; /* DELETED, CHANGED: of the old key */
    };
};

/* Of one statement. All zeros is the empty state. */
struct key_events {
    struct record_log pending;      /* in the order of the changes */
    struct buf keys;                /* of the event that is being made */
    struct trigger_queue *triggers; /* trigger_queue.h; or NULL */
};

/* The position of the next event. */
static inline uint64_t
key_events_end(const struct key_events *events)
{
    return record_log_end(&events->pending);
}

static inline bool
key_events_are_pending(const struct key_events *events)
{
    return key_events_end(events) > 0 || events->triggers != NULL;
}
/* Forgets the events and the AFTER triggers of the statement. */
void key_events_forget_pending(struct key_events *events);
void key_events_deinit(struct key_events *events);

MUST_CHECK enum status key_event_write(struct record_log *log, struct sql_context *cx,
                                       const struct key_event *event, struct slice bytes);
/* *bytes_out is lent as by record_log_read(). It fails, too, if the statement is to end. */
MUST_CHECK enum status key_event_read(const struct record_log *log, struct sql_context *cx,
                                      struct record_reader *reader, struct key_event *event_out,
                                      struct slice *bytes_out);
/* What the foreign key does about an event of this kind. */
enum key_action key_event_action(const struct constraint_def *key, enum key_event_kind kind);

/* All do nothing at once where the table has no such constraint, or cx->key_events is NULL. */
MUST_CHECK enum status key_events__inserted(struct sql_context *cx,
                                            const struct table_def *table, struct row_id row,
                                            struct slice tuple);
MUST_CHECK enum status key_events__updated(struct sql_context *cx,
                                           const struct table_def *table, struct row_id row,
                                           struct slice old, struct slice tuple,
                                           const struct change_result *result);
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
