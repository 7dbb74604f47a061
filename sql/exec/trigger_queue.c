/* trigger_queue.c: see trigger_queue.h.
 *
 *   add --> tail --- too large ---> file, in blocks ---> head --> fire
 *             +------------- the file is read -----------^
 *
 * An entry is a struct queued_call, then OLD and NEW as tuples with plain values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/trigger_queue.h"
#include "sql/exec/key_events.h"
#include "sql/func/func_session.h"

#include <stdlib.h>

#define BLOCK_BYTES_MAX ((size_t)1 << 20)

struct queued_call {
    struct object_id table, trigger;
    uint32_t event;
    uint32_t round; /* of a statement trigger: it is cancelled if the change has a later one */
    uint64_t keys_size;
    uint64_t old_size, new_size; /* 0: there is no such row */
};

struct begun_change {
    struct object_id table;
    enum trigger_type event; /* TRIGGER_ROW: rows of this partition wait */
    uint32_t round;
};

struct trigger_queue {
    struct buf changes; /* struct begun_change */
    struct buf head, tail;
    size_t head_at;
    struct temp_file *file; /* each block begins with its size */
    uint64_t file_at;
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

void
trigger_queue_delete(struct trigger_queue *queue)
{
    if (queue != NULL) {
        buf_deinit(&queue->changes);
        buf_deinit(&queue->head);
        buf_deinit(&queue->tail);
        temp_file_unref(queue->file);
        free(queue);
    }
}

/* ---- the changes of the statement ---- */

/* `events` has one or more bits. Returns NULL if the statement has begun none of them. */
static struct begun_change *
find_change(const struct trigger_queue *queue, struct object_id table, unsigned events)
{
    struct begun_change *all = (void *)queue->changes.data;
    for (size_t i = 0; i < queue->changes.size / sizeof(*all); i++) {
        if (all[i].table.v == table.v && (all[i].event & events) != 0) {
            return &all[i];
        }
    }
    return NULL;
}

bool
trigger_queue_has_table(const struct trigger_queue *queue, struct object_id table)
{
    return queue != NULL && find_change(queue, table, ~0U) != NULL;
}

bool
trigger_queue_begin(struct sql_context *cx, struct object_id table, enum trigger_type event)
{
    struct trigger_queue *queue = queue_of(cx);
    const struct begun_change change = {table, event, 0};
    bool is_first = find_change(queue, table, event) == NULL;
    if (is_first) {
        buf_append(&queue->changes, &change, sizeof(change));
    }
    return is_first;
}

void
trigger_queue_cancel_statement(struct sql_context *cx, struct object_id table,
                               enum trigger_type event)
{
    trigger_queue_begin(cx, table, event);
    find_change(queue_of(cx), table, event)->round++;
}

static uint32_t
round_of(const struct trigger_queue *queue, struct object_id table, enum trigger_type event)
{
    const struct begun_change *change = find_change(queue, table, event);
    return change != NULL ? change->round : 0;
}

/* ---- adding ---- */

/* Returns the size of the tuple. */
static size_t
append_row(const struct trigger_call *call, const struct value *row, struct buf *out)
{
    const struct table_def *table = call->table;
    size_t before = out->size;
    if (row == NULL) {
        return 0;
    }
    struct column_value *columns =
        arena_array(call->arena, struct column_value, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        columns[i].is_null = row[i].is_null;
        if (!row[i].is_null) {
            value_to_column(table->columns[i].type, &row[i],
                            arena_alloc(call->arena, sizeof(struct value)), &columns[i]);
        }
    }
    tuple_encode_whole(out, table->storage.kinds, columns, table->column_count);
    return out->size - before;
}

static enum status
spill_tail(struct sql_context *cx, struct trigger_queue *queue)
{
    const uint64_t size = queue->tail.size;
    if (queue->file == NULL) {
        TRY(temp_file_open(store_temp_files(cx->store), cx->temp_use, &queue->file, cx->diag));
    }
    TRY(temp_file_append(queue->file, slice_make(&size, sizeof(size)), NULL, cx->diag));
    TRY(temp_file_append(queue->file, buf_slice(&queue->tail), NULL, cx->diag));
    buf_clear(&queue->tail);
    return STATUS_OK;
}

enum status
trigger_queue_add(struct sql_context *cx, const struct trigger_call *call, size_t keys_size)
{
    struct trigger_queue *queue = queue_of(cx);
    struct queued_call entry = {.table = call->table->id,
                                .trigger = call->trigger->id,
                                .event = call->event,
                                .round = round_of(queue, call->table->id, call->event),
                                .keys_size = keys_size};
    size_t at = queue->tail.size;
    if (!trigger_queue_has_table(queue, entry.table)) {
        trigger_queue_begin(cx, entry.table, TRIGGER_ROW);
    }
    buf_append(&queue->tail, &entry, sizeof(entry));
    entry.old_size = append_row(call, call->old, &queue->tail);
    entry.new_size = append_row(call, call->new, &queue->tail);
    memcpy(queue->tail.data + at, &entry, sizeof(entry));
    size_t limit = queue->file != NULL ? MIN(cx->work_bytes, BLOCK_BYTES_MAX) : cx->work_bytes;
    return limit != 0 && queue->tail.size > limit ? spill_tail(cx, queue) : STATUS_OK;
}

/* ---- firing ---- */

static enum status
fill_head(struct sql_context *cx, struct trigger_queue *queue)
{
    buf_clear(&queue->head);
    queue->head_at = 0;
    if (queue->file == NULL || queue->file_at == temp_file_bytes(queue->file)) {
        const struct buf empty = queue->head;
        queue->head = queue->tail;
        queue->tail = empty;
        return STATUS_OK;
    }
    uint64_t size;
    TRY(temp_file_read(queue->file, queue->file_at, &size, sizeof(size), cx->diag));
    if (!buf_try_reserve(&queue->head, size)) {
        return sql_out_of_memory(cx);
    }
    TRY(temp_file_read(queue->file, queue->file_at + sizeof(size), queue->head.data, size,
                       cx->diag));
    queue->head.size = size;
    queue->file_at += sizeof(size) + size;
    return STATUS_OK;
}

enum status
trigger_queue_peek(struct sql_context *cx, size_t *keys_size_out)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    struct queued_call entry;
    *keys_size_out = TRIGGER_QUEUE_EMPTY;
    if (queue == NULL) {
        return STATUS_OK;
    }
    TRY(queue->head_at == queue->head.size ? fill_head(cx, queue) : STATUS_OK);
    if (queue->head_at < queue->head.size) {
        memcpy(&entry, queue->head.data + queue->head_at, sizeof(entry));
        *keys_size_out = entry.keys_size;
    }
    return STATUS_OK;
}

static const struct value *
read_row(const struct trigger_call *call, struct slice tuple)
{
    const struct table_def *table = call->table;
    if (tuple.size == 0) {
        return NULL;
    }
    struct column_value *columns =
        arena_array(call->arena, struct column_value, table->column_count + 1);
    struct value *row = arena_array(call->arena, struct value, table->column_count + 1);
    tuple_decode(tuple, table->storage.kinds, table->column_count, columns);
    for (unsigned i = 0; i < table->column_count; i++) {
        row[i].is_null = columns[i].is_null;
        if (!row[i].is_null) {
            value_from_column(table->columns[i].type, &columns[i], &row[i]);
        }
    }
    return row;
}

enum status
trigger_queue_fire(struct sql_context *cx, const struct snapshot *snapshot)
{
    struct trigger_queue *queue = cx->key_events->triggers;
    struct queued_call entry;
    const uint8_t *at = queue->head.data + queue->head_at;
    memcpy(&entry, at, sizeof(entry));
    at += sizeof(entry);
    queue->head_at += sizeof(entry) + entry.old_size + entry.new_size;
    struct trigger_call call = {
        .event = entry.event, .snapshot = snapshot, .was_queued = true, .arena = cx->arena};
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_table_by_id(cx, entry.table, &call.table));
    call.trigger = trigger_by_id(call.table, entry.trigger);
    if (call.trigger == NULL || ((call.trigger->type & TRIGGER_ROW) == 0 &&
                                 entry.round != round_of(queue, entry.table, entry.event))) {
        return STATUS_OK;
    }
    call.old = read_row(&call, slice_make(at, entry.old_size));
    call.new = read_row(&call, slice_make(at + entry.old_size, entry.new_size));
    return cx->session_hooks->call_trigger(cx, &call);
}
