/* triggers.h: the triggers of a table, as one operator that changes it fires them.
 *
 * Promises: they fire by name. BEFORE triggers run at once, and AFTER triggers go to the
 *           statement's queue (trigger_queue.h) if their WHEN holds. A table without triggers
 *           has NULL for its `struct triggers`, which the calls for rows do not take.
 * Owns:     the rows `old` and `new`, until the next call of triggers__next_row().
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"
#include "sql/exec/exec_internal.h"

struct armed_trigger;

struct triggers {
    const struct table_def *table;
    const uint16_t *columns; /* of a partition: the writer's, by its own; NULL: the same */
    struct row_writer *own;  /* with `columns`: it has those that the writer's table lacks */
    struct arena arena;
    unsigned count;
    struct armed_trigger *armed;
    struct scratch scratch;
    struct value *old, *new; /* by column_no, with plain values; NULL: there is no such row */
    /* By column_no: the long values that `old` and `new` share, and that nobody has needed yet.
     * Both rows have NULL in their place. Other columns are plain here. NULL: there is none. */
    struct column_value *unloaded;
    struct row_identity old_identity, new_identity;
    bool is_of_older_form;               /* of `old`, as in struct row_writer */
    size_t keys_size;                    /* of key_events.pending before the row was changed */
    unsigned captured[TRANSITION_SIDES]; /* the events that have such a transition table */
    struct buf held[TRANSITION_SIDES];   /* tuples on their way there */
    struct scratch held_scratch;
};

/* `is_assigned` says by column_no what an UPDATE sets, and may be NULL for other changes.
 * *triggers_out must be closed after a failure, too. */
MUST_CHECK enum status triggers__open(struct sql_context *cx, const struct table_def *table,
                                      const bool *is_assigned, struct triggers **triggers_out);
/* Opens below->triggers for a partition or child whose rows pass through below->routed_from.
 * The calls for rows take that writer. */
MUST_CHECK enum status triggers__open_below(struct sql_context *cx, struct row_writer *below);
void triggers__close(struct triggers *triggers);

/* `events` has a bit of enum trigger_type for each kind of change that the statement makes.
 * Only the first triggers__begin() of a statement fires triggers. */
MUST_CHECK enum status triggers__begin(struct triggers *triggers, struct sql_context *cx,
                                       unsigned events);
MUST_CHECK enum status triggers__end(struct triggers *triggers, struct sql_context *cx,
                                     unsigned events);

/* Is a trigger of exactly this level and timing enabled for the event in `type`? */
bool triggers__fire(const struct triggers *triggers, const struct sql_context *cx,
                    unsigned type);
/* Begins a row. `old` holds the row that is updated or deleted, and is NULL for a new one. */
MUST_CHECK enum status triggers__next_row(struct triggers *triggers, struct sql_context *cx,
                                          enum trigger_type event,
                                          const struct row_writer *old);
/* Tells which stored version `old` is, by the result of locking or changing it. */
void triggers__identify_old(struct triggers *triggers, const struct change_result *result);
/* `new` holds the new row, which the triggers may change; NULL for DELETE. *goes_on_out false:
 * one of them wants the row to be left alone. For a view these are its INSTEAD OF triggers. */
MUST_CHECK enum status triggers__before_row(struct triggers *triggers, struct sql_context *cx,
                                            enum trigger_type event, struct row_writer *new,
                                            bool *goes_on_out);
/* Once the row is written, its key events are noted, and new->target has its ctid. */
MUST_CHECK enum status triggers__after_row(struct triggers *triggers, struct sql_context *cx,
                                           enum trigger_type event,
                                           const struct row_writer *new);

/* Transition tables take the rows of the statement's table and of all its partitions. These
 * two take the statement's writer, whose `triggers` may be NULL. */
/* The writer holds the row that may be updated or deleted. */
MUST_CHECK enum status triggers__hold_old(const struct row_writer *writer,
                                          struct sql_context *cx, enum trigger_type event);
/* That row has been changed, or a new one inserted. `has_new`: the writer holds the result. */
MUST_CHECK enum status triggers__capture(const struct row_writer *writer,
                                         struct sql_context *cx, enum trigger_type event,
                                         bool has_new);
