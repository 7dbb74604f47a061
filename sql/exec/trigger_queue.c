/* trigger_queue.c: see trigger_queue.h.
 *
 * An entry is a struct queued_call, then OLD and NEW as tuples with plain values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/trigger_queue.h"
#include "sql/exec/key_events.h"
#include "sql/func/func_session.h"

#include <stdlib.h>

struct queued_call {
    struct object_id table, trigger;
    struct object_id constraint; /* of a deferrable trigger; else 0 */
    uint16_t event, is_initially_deferred;
    uint32_t change_no; /* from 1; 0: the statement changes a table above this partition */
    uint32_t turn; /* of a statement trigger: it is cancelled if the change has a later one */
    uint64_t keys_size;
    uint64_t old_size, new_size; /* 0: there is no such row */
    int64_t old_ctid, new_ctid;
    uint32_t old_xmin, new_xmin;
};

struct begun_change {
    struct object_id table;
    enum trigger_type event; /* TRIGGER_ROW: rows of this partition wait */
    uint32_t turn;
    bool is_begun; /* else it has only rows that MERGE has moved */
    /* A trigger has seen its transition tables. What actions of foreign keys do from then on is
     * another change, with statement triggers of its own. */
    bool is_closed;
    struct record_log transitions[TRANSITION_SIDES];
};

struct trigger_queue {
    struct buf changes; /* struct begun_change */
    struct record_log calls;
    struct record_reader next;          /* of `calls` */
    struct record_reader sorted;        /* looks for the deferrable calls of the round */
    uint64_t round_end, deferrable_end; /* in `calls` */
    struct buf entry;                   /* that is being made */
};

static struct trigger_queue *
queue_of(struct sql_context *cx)
{
    if (cx->key_events->triggers == NULL) {
        cx->key_events->triggers = calloc(1, sizeof(struct trigger_queue));
        ASSERT(cx->key_events->triggers != NULL);
    }
    return cx->key_events->triggers;
}

static struct begun_change *
change_at(const struct trigger_queue *queue, uint32_t no)
{
    return (struct begun_change *)(void *)queue->changes.data + (no - 1);
}

static uint32_t
change_count(const struct trigger_queue *queue)
{
    return (uint32_t)(queue->changes.size / sizeof(struct begun_change));
}

void
trigger_queue_delete(struct trigger_queue *queue)
{
    if (queue == NULL) {
        return;
    }
    for (uint32_t no = change_count(queue); no > 0; no--) {
        record_log_deinit(&change_at(queue, no)->transitions[TRANSITION_OLD]);
        record_log_deinit(&change_at(queue, no)->transitions[TRANSITION_NEW]);
    }
    buf_deinit(&queue->changes);
    record_log_deinit(&queue->calls);
    record_reader_deinit(&queue->next);
    record_reader_deinit(&queue->sorted);
    buf_deinit(&queue->entry);
    free(queue);
}

/* ---- the changes of the statement ---- */

/* Returns the number of the last change with one of the bits of `events`, or 0. */
static uint32_t
find_change(const struct trigger_queue *queue, struct object_id table, unsigned events)
{
    uint32_t no = change_count(queue);
    while (no > 0 && (change_at(queue, no)->table.v != table.v ||
                      (change_at(queue, no)->event & events) == 0)) {
        no--;
    }
    return no;
}

bool
trigger_queue_has_table(const struct trigger_queue *queue, struct object_id table)
{
    return queue != NULL && find_change(queue, table, ~0U) != 0;
}

static struct begun_change *
open_change(struct sql_context *cx, struct object_id table, enum trigger_type event)
{
    struct trigger_queue *queue = queue_of(cx);
    uint32_t no = find_change(queue, table, event);
    if (no == 0 || change_at(queue, no)->is_closed) {
        const struct begun_change change = {.table = table, .event = event};
        buf_append(&queue->changes, &change, sizeof(change));
        no = change_count(queue);
    }
    return change_at(queue, no);
}

bool
trigger_queue_begin(struct sql_context *cx, struct object_id table, enum trigger_type event)
{
    struct begun_change *change = open_change(cx, table, event);
    bool is_first = !change->is_begun;
    change->is_begun = true;
    return is_first;
}

void
trigger_queue_cancel_statement(struct sql_context *cx, struct object_id table,
                               enum trigger_type event)
{
    open_change(cx, table, event)->turn++;
}

enum status
trigger_queue_add_transition(struct sql_context *cx, struct object_id table,
                             enum trigger_type event, enum transition_side side,
                             struct slice tuple)
{
    return record_log_add(&open_change(cx, table, event)->transitions[side], cx, tuple);
}

/* ---- adding ---- */

/* Returns the size of the tuple. */
static size_t
append_row(const struct trigger_call *call, const struct value *row, struct buf *out)
{
    size_t before = out->size;
    if (row != NULL) {
        record_encode_row(call->table, row, call->arena, out);
    }
    return out->size - before;
}

enum status
trigger_queue_add(struct sql_context *cx, const struct trigger_call *call, size_t keys_size)
{
    struct trigger_queue *queue = queue_of(cx);
    struct queued_call entry = {
        .table = call->table->id,
        .trigger = call->trigger->id,
        .constraint = {call->trigger->deferrable ? call->trigger->constraint.v : 0},
        .event = (uint16_t)call->event,
        .is_initially_deferred = call->trigger->deferred,
        .change_no = find_change(queue, call->table->id, call->event),
        .keys_size = keys_size,
        .old_ctid = call->old_identity.ctid,
        .new_ctid = call->new_identity.ctid,
        .old_xmin = call->old_identity.xmin,
        .new_xmin = call->new_identity.xmin};
    if (entry.change_no != 0) {
        entry.turn = change_at(queue, entry.change_no)->turn;
    } else {
        trigger_queue_begin(cx, entry.table, TRIGGER_ROW);
    }
    buf_clear(&queue->entry);
    buf_append(&queue->entry, &entry, sizeof(entry));
    entry.old_size = append_row(call, call->old, &queue->entry);
    entry.new_size = append_row(call, call->new, &queue->entry);
    memcpy(queue->entry.data, &entry, sizeof(entry));
    TRY(record_log_add(&queue->calls, cx, buf_slice(&queue->entry)));
    if (entry.constraint.v != 0) {
        queue->deferrable_end = record_log_end(&queue->calls);
    }
    return STATUS_OK;
}

/* ---- firing ---- */

static struct queued_call
head_of(struct slice record)
{
    struct queued_call entry;
    memcpy(&entry, record.data, sizeof(entry));
    return entry;
}

static struct waiting_call
describe_call(struct slice record)
{
    const struct queued_call entry = head_of(record);
    return (struct waiting_call){.keys_size = entry.keys_size,
                                 .table = entry.table,
                                 .constraint = entry.constraint,
                                 .is_initially_deferred = entry.is_initially_deferred != 0};
}

enum status
trigger_queue_peek(struct sql_context *cx, struct waiting_call *call_out)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    struct slice record;
    *call_out = (struct waiting_call){.keys_size = TRIGGER_QUEUE_EMPTY};
    if (queue == NULL || queue->next.at == record_log_end(&queue->calls)) {
        return STATUS_OK;
    }
    const uint64_t at = queue->next.at;
    TRY(record_log_read(&queue->calls, cx, &queue->next, &record));
    queue->next.at = at;
    *call_out = describe_call(record);
    return STATUS_OK;
}

enum status
trigger_queue_skip(struct sql_context *cx)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    struct slice record;
    return record_log_read(&queue->calls, cx, &queue->next, &record);
}

/* call_out->trigger is NULL if the trigger has been dropped. */
static enum status
read_call(struct sql_context *cx, struct slice record, const struct snapshot *snapshot,
          struct trigger_call *call_out)
{
    const struct queued_call entry = head_of(record);
    const uint8_t *rows = arena_copy(cx->arena, record).data + sizeof(entry);
    const struct table_def *table;
    *call_out = (struct trigger_call){.event = entry.event,
                                      .old_identity = {entry.old_ctid, entry.old_xmin},
                                      .new_identity = {entry.new_ctid, entry.new_xmin},
                                      .snapshot = snapshot,
                                      .was_queued = true,
                                      .arena = cx->arena};
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_find_table_by_id(cx, entry.table, &table));
    if (table == NULL) {
        return STATUS_OK;
    }
    call_out->table = table;
    call_out->trigger = trigger_by_id(table, entry.trigger);
    if (entry.old_size > 0) {
        call_out->old = record_decode_row(table, slice_make(rows, entry.old_size), cx->arena);
    }
    if (entry.new_size > 0) {
        call_out->new = record_decode_row(
            table, slice_make(rows + entry.old_size, entry.new_size), cx->arena);
    }
    return STATUS_OK;
}

enum status
trigger_queue_fire(struct sql_context *cx, const struct snapshot *snapshot)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    struct trigger_call call;
    struct slice record;
    TRY(record_log_read(&queue->calls, cx, &queue->next, &record));
    const struct queued_call entry = head_of(record);
    struct begun_change *change =
        entry.change_no != 0 ? change_at(queue, entry.change_no) : NULL;
    TRY(read_call(cx, record, snapshot, &call));
    if (call.trigger == NULL || (change != NULL && (call.trigger->type & TRIGGER_ROW) == 0 &&
                                 entry.turn != change->turn)) {
        return STATUS_OK;
    }
    for (unsigned side = 0; change != NULL && side < TRANSITION_SIDES; side++) {
        change->is_closed |= call.trigger->transitions[side] != NULL;
        call.transitions[side].rows = &change->transitions[side];
        call.transitions[side].count = change->transitions[side].count;
    }
    return cx->session_hooks->call_trigger(cx, &call);
}

/* ---- deferring ---- */

bool
trigger_queue_begin_round(struct sql_context *cx)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    if (queue == NULL || queue->next.at < queue->round_end) {
        return false;
    }
    queue->sorted.at = queue->next.at;
    queue->round_end = record_log_end(&queue->calls);
    return true;
}

enum status
trigger_queue_next_deferrable(struct sql_context *cx, struct waiting_call *call_out,
                              struct slice *record_out)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    while (queue->sorted.at < queue->deferrable_end) {
        TRY(txn_check(cx->txn, cx->diag));
        TRY(record_log_read(&queue->calls, cx, &queue->sorted, record_out));
        *call_out = describe_call(*record_out);
        if (call_out->constraint.v != 0) {
            return STATUS_OK;
        }
    }
    *call_out = (struct waiting_call){.keys_size = TRIGGER_QUEUE_EMPTY};
    return STATUS_OK;
}

enum status
trigger_record_fire(struct sql_context *cx, struct slice record,
                    const struct snapshot *snapshot)
{
    struct trigger_call call;
    TRY(read_call(cx, record, snapshot, &call));
    return call.trigger == NULL ? STATUS_OK : cx->session_hooks->call_trigger(cx, &call);
}
