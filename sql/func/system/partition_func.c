/* partition_func.c: pg_partition_tree(), pg_partition_ancestors() and pg_partition_root(), of
 * tables and of indexes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_catalog.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"

struct tree_row {
    uint32_t relation;
    struct partition_member member;
    int32_t level;
};

struct tree_rows {
    struct slice rows; /* struct tree_row */
    size_t given_bytes;
};

static enum status
read_member(struct func_call *call, struct tree_row *row, struct buf *children)
{
    const struct func_catalog_hooks *hooks = call->cx->catalog_hooks;
    return hooks == NULL || hooks->partition_member == NULL
               ? func__unsupported(call, "a function about partitions")
               : hooks->partition_member(call->cx, row->relation, &row->member, children);
}

static bool
is_in_tree(const struct tree_row *row)
{
    return row->member.is_partitioned || row->member.parent != 0 || row->member.is_detaching;
}

/* Appends the relation and those above it; nothing for a relation outside of any tree. */
static enum status
collect_ancestors(struct func_call *call, uint32_t relation, struct buf *rows)
{
    for (struct tree_row row = {.relation = relation}; row.relation != 0;
         row.relation = row.member.parent) {
        TRY(read_member(call, &row, NULL));
        buf_append(rows, &row, is_in_tree(&row) ? sizeof(row) : 0);
    }
    return STATUS_OK;
}

/* The same with those below it, level by level. */
static enum status
collect_tree(struct func_call *call, uint32_t relation, struct buf *rows)
{
    struct buf queue = BUF_EMPTY;
    enum status status = STATUS_OK;
    struct tree_row row = {0};
    buf_u32(&queue, relation);
    for (size_t at = 0, level_end = queue.size; status == STATUS_OK && at < queue.size;
         at += sizeof(relation)) {
        if (at == level_end) {
            level_end = queue.size;
            row.level++;
        }
        row.relation = get_u32(queue.data + at);
        size_t queued = queue.size;
        status = read_member(call, &row, &queue);
        if (row.level > 0 && row.member.is_detaching) {
            queue.size = queued;
        } else if (is_in_tree(&row)) {
            buf_append(rows, &row, sizeof(row));
        }
    }
    buf_deinit(&queue);
    return status;
}

static enum status
next_rows(SET_PARAMETERS, bool of_tree)
{
    struct tree_rows *state = call->state;
    if (state == NULL) {
        struct buf rows = BUF_EMPTY;
        enum status status =
            (of_tree ? collect_tree : collect_ancestors)(&call->call, call->args[0].u32, &rows);
        state = call->state = arena_new(call->call.state_arena, struct tree_rows);
        state->rows = arena_copy(call->call.state_arena, buf_slice(&rows));
        buf_deinit(&rows);
        TRY(status);
    }
    struct tree_row row;
    unsigned count = 0;
    for (; count < BATCH_ROWS_MAX && state->given_bytes < state->rows.size; count++) {
        memcpy(&row, state->rows.data + state->given_bytes, sizeof(row));
        state->given_bytes += sizeof(row);
        vector_set(&result[0], count, &(struct value){.u32 = row.relation});
        if (of_tree) {
            (void)vector_nulls(&result[1], BATCH_ROWS_MAX, call->call.arena);
            vector_set(
                &result[1], count,
                &(struct value){.is_null = row.member.parent == 0, .u32 = row.member.parent});
            vector_set(&result[2], count, &(struct value){.b = !row.member.is_partitioned});
            vector_set(&result[3], count, &(struct value){.i32 = row.level});
        }
    }
    *count_out = count;
    return STATUS_OK;
}

enum status
partition_tree(SET_PARAMETERS)
{
    return next_rows(call, result, count_out, true);
}

enum status
partition_ancestors(SET_PARAMETERS)
{
    return next_rows(call, result, count_out, false);
}

DEFINE_ROWS(partition_root, 1)
{
    struct tree_row row = {.relation = v[0].u32};
    TRY(read_member(call, &row, NULL));
    while (row.member.parent != 0) {
        row.relation = row.member.parent;
        TRY(read_member(call, &row, NULL));
    }
    out->is_null = !is_in_tree(&row);
    out->u32 = row.relation;
    return STATUS_OK;
}
