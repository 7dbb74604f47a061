/* trigger_queue.h: the AFTER triggers that a statement has still to fire, with their rows.
 *
 * Promises: they fire in the order in which they were added. Each knows its place among the
 *           statement's key events, because PostgreSQL has both in one queue. The actions of
 *           foreign keys belong to the statement: they add to its queue, and do not repeat its
 *           statement triggers unless a trigger has seen the transition tables since.
 * Owns:     copies of the rows, and the transition tables; beyond work_mem each is in a
 *           temporary file. The queue is cx->key_events->triggers, which is NULL until a
 *           statement changes a table that has triggers.
 * Thread:   the session's.
 * Fails:    53100 and 53400 of the file, and what the functions run into.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"
#include "sql/exec/record_log.h"

struct trigger_queue;

#define TRIGGER_QUEUE_EMPTY SIZE_MAX

/* What decides when a call is made. */
struct waiting_call {
    size_t keys_size; /* see trigger_queue_add(); TRIGGER_QUEUE_EMPTY: there is no call */
    struct object_id table;
    struct object_id constraint; /* 0: the trigger is not deferrable */
    bool is_initially_deferred;
};

/* Notes that the statement changes the table in this way. Returns false if it did so before. */
bool trigger_queue_begin(struct sql_context *cx, struct object_id table,
                         enum trigger_type event);
/* Cancels the AFTER STATEMENT triggers of this change that wait, so that they can come last. */
void trigger_queue_cancel_statement(struct sql_context *cx, struct object_id table,
                                    enum trigger_type event);
/* `tuple` is by record_encode_row(). */
MUST_CHECK enum status trigger_queue_add_transition(struct sql_context *cx,
                                                    struct object_id table,
                                                    enum trigger_type event,
                                                    enum transition_side side,
                                                    struct slice tuple);
/* The call comes after the first `keys_size` bytes of key_events.pending. */
MUST_CHECK enum status trigger_queue_add(struct sql_context *cx,
                                         const struct trigger_call *call, size_t keys_size);
/* Describes the first call. */
MUST_CHECK enum status trigger_queue_peek(struct sql_context *cx,
                                          struct waiting_call *call_out);
/* These remove the call that trigger_queue_peek() saw. The first makes it in cx->arena. */
MUST_CHECK enum status trigger_queue_fire(struct sql_context *cx,
                                          const struct snapshot *snapshot);
MUST_CHECK enum status trigger_queue_skip(struct sql_context *cx);

/* A round is what waits at one moment. Its deferred calls are copied to the transaction before
 * any other fires. Returns false without a queue, or while the last round has calls left. */
bool trigger_queue_begin_round(struct sql_context *cx);
/* Describes the round's next call of a deferrable trigger, and lends its record. */
MUST_CHECK enum status trigger_queue_next_deferrable(struct sql_context *cx,
                                                     struct waiting_call *call_out,
                                                     struct slice *record_out);
MUST_CHECK enum status trigger_record_fire(struct sql_context *cx, struct slice record,
                                           const struct snapshot *snapshot);

/* Does the statement change the table? `queue` may be NULL. */
bool trigger_queue_has_table(const struct trigger_queue *queue, struct object_id table);
void trigger_queue_delete(struct trigger_queue *queue); /* NULL is fine */
