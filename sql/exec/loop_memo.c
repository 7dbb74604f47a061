/* loop_memo.c: see loop_memo.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/loop_memo.h"
#include "base/hash.h"

#define WORK_BEFORE_USE 32U /* runs, and the rows that they gave */
#define ENTRIES_MAX 8192U
#define SLOT_COUNT (2 * ENTRIES_MAX)
#define PAUSE_FACTOR 8U /* runs without the memo, for each entry that was made in vain */

struct memo_entry {
    size_t key_at, key_size;
    struct kept_span span;
};

static size_t
entry_count(const struct loop_memo *memo)
{
    return memo->entries.size / sizeof(struct memo_entry);
}

static uint16_t *
slots_of(const struct loop_memo *memo)
{
    return (uint16_t *)(void *)memo->slots.data;
}

static void
forget(struct loop_memo *memo)
{
    buf_clear(&memo->keys);
    buf_clear(&memo->entries);
    buf_clear(&memo->slots);
    memo->hit_count = 0;
}

void
loop_memo__deinit(struct loop_memo *memo)
{
    buf_deinit(&memo->key);
    buf_deinit(&memo->keys);
    buf_deinit(&memo->entries);
    buf_deinit(&memo->slots);
}

void
loop_memo__restart(struct loop_memo *memo)
{
    forget(memo);
    memo->run_count = memo->paused_until = memo->row_count = 0;
}

static bool
is_full(const struct loop_memo *memo, const struct rows *rows)
{
    const struct sql_context *cx = rows->ex->cx;
    const size_t bytes = rows->accounted + memo->keys.size + memo->entries.size;
    const bool has_work_mem = !rows->ex->is_clone; /* a clone has a memory limit instead */
    return entry_count(memo) == ENTRIES_MAX || (has_work_mem && bytes > cx->work_bytes / 4) ||
           (cx->memory_limit_bytes != 0 && bytes > cx->memory_limit_bytes / 32);
}

bool
loop_memo__serves(struct loop_memo *memo, struct rows *rows)
{
    if (memo->slots.size > 0 && is_full(memo, rows)) {
        if (memo->hit_count < entry_count(memo) / 4 + 1) {
            memo->paused_until = memo->run_count + PAUSE_FACTOR * (entry_count(memo) + 1);
        }
        forget(memo);
    }
    const uint64_t run_no = memo->run_count++;
    if (run_no < memo->paused_until || run_no + memo->row_count < WORK_BEFORE_USE) {
        return false;
    }
    if (memo->slots.size == 0) {
        rows__reset(rows);
        memset(buf_extend(&memo->slots, SLOT_COUNT * sizeof(uint16_t)), 0,
               SLOT_COUNT * sizeof(uint16_t));
    }
    return true;
}

static void
put_value(struct buf *key, const struct vector *vector, unsigned row)
{
    const bool is_null = vector_is_null(vector, row);
    buf_u8(key, is_null);
    if (!is_null && vector->type->physical == PHYSICAL_BYTES) {
        const struct slice bytes = VECTOR_AT(vector, struct slice, row);
        buf_u64(key, bytes.size);
        buf_append(key, bytes.data, bytes.size);
    } else if (!is_null) {
        const size_t size = physical_size(vector->type->physical);
        buf_append(key, (const uint8_t *)vector->data + (vector->is_constant ? 0 : row) * size,
                   size);
    }
}

bool
loop_memo__find(struct loop_memo *memo, const struct vector *values, unsigned count,
                unsigned row, struct kept_span *span_out)
{
    buf_clear(&memo->key);
    for (unsigned i = 0; i < count; i++) {
        put_value(&memo->key, &values[i], row);
    }
    const struct memo_entry *entries = (const void *)memo->entries.data;
    const struct slice key = buf_slice(&memo->key);
    unsigned slot = (unsigned)(hash64(key, 0) % SLOT_COUNT);
    for (; slots_of(memo)[slot] != 0; slot = (slot + 1) % SLOT_COUNT) {
        const struct memo_entry *entry = &entries[slots_of(memo)[slot] - 1];
        if (slice_equal(key, slice_make(memo->keys.data + entry->key_at, entry->key_size))) {
            memo->hit_count++;
            *span_out = entry->span;
            return true;
        }
    }
    memo->free_slot = slot;
    return false;
}

void
loop_memo__add(struct loop_memo *memo, struct kept_span span)
{
    const struct memo_entry entry = {memo->keys.size, memo->key.size, span};
    buf_append(&memo->keys, memo->key.data, memo->key.size);
    buf_append(&memo->entries, &entry, sizeof(entry));
    slots_of(memo)[memo->free_slot] = (uint16_t)entry_count(memo);
}
