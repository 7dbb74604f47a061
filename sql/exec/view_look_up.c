/* view_look_up.c: see view_look_up.h.
 *
 * The catalog makes the rows of each key. But a query that joins a view to itself has often
 * made all of them already. After many look-ups, those are sorted by the key and searched.
 * A view of the host may ask other nodes in each look-up, so it is made whole after a few.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/view_look_up.h"
#include "sql/catalog/views/view_keys.h"
#include "sql/types/array.h"

#define SORTED_ROWS_PER_LOOK_UP 64U /* that cost about the same */
#define HOST_LOOK_UPS_MAX 3U

struct view_look_up_node {
    struct node node;
    const struct view_key *key;
    struct scratch found_memory; /* of `found`, and of the arguments */
    struct view_rows found;
    bool has_found;
    unsigned next_row;
    uint64_t run_no; /* of all that follows */
    unsigned look_up_count;
    bool is_sorted;
    struct sorted_view sorted;
};

static enum status
view_look_up_open(struct node *node)
{
    unsigned count;
    ((struct view_look_up_node *)node)->key =
        &view_keys(&count)[node->plan->sets.calls->args[0]->constant.i64];
    return STATUS_OK;
}

static void
view_look_up_restart(struct node *node)
{
    ((struct view_look_up_node *)node)->has_found = false;
}

static void
view_look_up_close(struct node *node)
{
    scratch__deinit(&((struct view_look_up_node *)node)->found_memory);
}

static void
list_values(const struct type *type, const struct value *value, struct buf *list)
{
    if (value->is_null) {
        return;
    }
    if (!type_is_array(type)) {
        buf_append(list, value, sizeof(*value));
        return;
    }
    struct array array = array_open(type, value->bytes);
    for (struct value one; array_next(&array, &one);) {
        list_values(type->element_type, &one, list);
    }
}

static enum status
list_keys(struct view_look_up_node *look_up, struct buf *list)
{
    const struct plan_set_call *call = look_up->node.plan->sets.calls;
    struct arena *arena = &look_up->found_memory.arena;
    const struct batch one = {.row_count = 1};
    for (unsigned i = 1; i < call->arg_count; i++) {
        struct vector arg;
        struct value value;
        TRY(px__eval(look_up->node.ex, call->args[i], &one, arena, &arg));
        vector_get(&arg, 0, &value);
        list_values(call->args[i]->type, &value, list);
    }
    return STATUS_OK;
}

/* Does nothing as long as look-ups have cost less than sorting would. */
static enum status
sort_if_due(struct view_look_up_node *look_up)
{
    struct execution *ex = look_up->node.ex;
    if (look_up->run_no != ex->run_no) {
        look_up->run_no = ex->run_no;
        look_up->look_up_count = 0;
        look_up->is_sorted = false;
    }
    if (look_up->is_sorted) {
        return STATUS_OK;
    }
    const struct table_def *view = view_keys_view(ex->cx, look_up->key);
    struct value *values = NULL;
    unsigned count = 0;
    look_up->look_up_count++;
    if (look_up->key->add_rows == NULL && look_up->look_up_count > HOST_LOOK_UPS_MAX) {
        TRY(catalog_view_rows(ex->cx, view, &values, &count));
    } else if (look_up->look_up_count % SORTED_ROWS_PER_LOOK_UP != 0 ||
               !view_scan__made_rows(ex, view, &values, &count) ||
               count / SORTED_ROWS_PER_LOOK_UP > look_up->look_up_count) {
        return STATUS_OK;
    }
    look_up->sorted = view_keys_sort(ex->cx, look_up->key, values, count, &ex->run_arena);
    look_up->is_sorted = true;
    return STATUS_OK;
}

static enum status
find_rows(struct view_look_up_node *look_up)
{
    struct sql_context cx = *look_up->node.ex->cx;
    struct buf list = BUF_EMPTY;
    scratch__reset(&look_up->found_memory);
    cx.arena = &look_up->found_memory.arena;
    look_up->found.count = look_up->next_row = 0;
    enum status status = list_keys(look_up, &list);
    status = status == STATUS_OK && list.size > 0 ? sort_if_due(look_up) : status;
    if (status == STATUS_OK && list.size > 0) {
        status =
            view_keys_look_up(&cx, look_up->key, look_up->is_sorted ? &look_up->sorted : NULL,
                              (struct value *)(void *)list.data,
                              list.size / sizeof(struct value), &look_up->found);
    }
    buf_deinit(&list);
    look_up->has_found = status == STATUS_OK;
    return status;
}

static enum status
view_look_up_next(struct node *node, struct batch **batch_out)
{
    struct view_look_up_node *look_up = (struct view_look_up_node *)node;
    const struct view_rows *found = &look_up->found;
    TRY(look_up->has_found ? STATUS_OK : find_rows(look_up));
    const unsigned count = MIN(found->count - look_up->next_row, BATCH_ROWS_MAX);
    *batch_out = count > 0 ? &node->out : NULL;
    scratch__reset(&node->scratch);
    for (unsigned slot = 0; count > 0 && slot < node->plan->column_count; slot++) {
        const struct value *values = &found->values[node->plan->sets.of_view[slot].column_no];
        struct vector *column = &node->out.columns[slot];
        vector_init(column, node->plan->types[slot], count, &node->scratch.arena);
        for (unsigned i = 0; i < count; i++) {
            const size_t at = (size_t)(look_up->next_row + i) * found->column_count;
            vector__set_any(column, i, &values[at], count, &node->scratch.arena);
        }
    }
    node->out.row_count = count;
    look_up->next_row += count;
    return STATUS_OK;
}

const struct node_ops exec__view_look_up_ops = {.size = sizeof(struct view_look_up_node),
                                                .open = view_look_up_open,
                                                .restart = view_look_up_restart,
                                                .next = view_look_up_next,
                                                .close = view_look_up_close};
