/* window.c: calls with OVER: all rows are kept and sorted by partition and ORDER BY; then each
 * gets a column a call. See window.h for the picture. Beyond the operator's memory the sorted
 * rows lie in a file and are read by their place.
 *
 * A paced window sorts nothing. It reads its input only as far ahead as the calls look from the
 * row in hand, which is as far as PostgreSQL reads. Until then the last partition is open: its
 * end, and that of its last peers, move on with each batch that is read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/window.h"

#include <stdlib.h>

struct window_node {
    struct node node;
    bool has_all;      /* the input has ended */
    bool has_volatile; /* argument that is not kept: rows are given one at a time */
    bool has_volatile_aggregate;
    struct frame frame; /* of the row in hand */
    size_t mark_capacity;
    struct window_rows in;
    struct frame_finder finder;
    struct window_call *calls;
    uint32_t next;    /* place to give */
    uint32_t reached; /* places that have been in hand */
    struct store_reader giving;
    struct scratch input;
};

static enum status
window_open(struct node *node)
{
    struct window_node *window = (struct window_node *)node;
    const struct plan_window *plan = node->plan->window;
    const struct plan_node *input = node->plan->left;
    struct arena *arena = &node->ex->arena;
    unsigned key_count = plan->partition_count + plan->order_count;
    unsigned column_count = input->column_count + plan->kept_count;
    const struct type **types = arena_array(arena, const struct type *, column_count + 1);
    struct row_order_key *keys = arena_array(arena, struct row_order_key, key_count + 1);
    memcpy(types, input->types, input->column_count * sizeof(*types));
    for (unsigned i = 0; i < plan->kept_count; i++) {
        types[input->column_count + i] = plan->values[i]->type;
    }
    for (unsigned i = 0; i < key_count; i++) {
        keys[i] = (struct row_order_key){.column = plan->keys[i].arg_no,
                                         .descending = plan->keys[i].descending,
                                         .nulls_first = plan->keys[i].nulls_first};
    }
    window->in.plan = plan;
    window->in.input_count = input->column_count;
    row_sorter__init(&window->in.sorter, node->ex, types, column_count, keys, key_count);
    row_store__init(&window->in.store, node->ex, types, column_count);
    window->calls = arena_array(arena, struct window_call, plan->call_count);
    for (unsigned i = 0; i < plan->call_count; i++) {
        window->calls[i].plan = &plan->calls[i];
        window->calls[i].ex = node->ex;
        window->has_volatile_aggregate |= plan->calls[i].is_volatile;
    }
    window->has_volatile = window->has_volatile_aggregate;
    for (unsigned i = plan->kept_count; i < plan->value_count; i++) {
        window->has_volatile |= plan->values[i]->is_volatile;
    }
    return STATUS_OK;
}

static void
forget(struct window_node *window)
{
    for (unsigned i = 0; i < WINDOW_READERS; i++) {
        store_reader__deinit(&window->in.readers[i]);
    }
    store_reader__deinit(&window->giving);
    memory_free(window->in.marks);
    window->in.marks = NULL;
    window->mark_capacity = 0;
}

static void
window_close(struct node *node)
{
    struct window_node *window = (struct window_node *)node;
    forget(window);
    row_sorter__deinit(&window->in.sorter);
    row_store__deinit(&window->in.store);
    for (unsigned i = 0; i < node->plan->window->call_count; i++) {
        window_call__deinit(&window->calls[i]);
    }
    scratch__deinit(&window->input);
}

static void
window_restart(struct node *node)
{
    struct window_node *window = (struct window_node *)node;
    exec__restart(node->left);
    forget(window);
    row_sorter__reset(&window->in.sorter);
    row_store__reset(&window->in.store);
    window->in.status = STATUS_OK;
    window->has_all = window->in.is_stored = window->in.has_bad_argument = false;
    window->in.count = 0;
    window->next = window->reached = window->in.first = window->in.end = 0;
}

/* ---- keeping and sorting ---- */

static bool
feeds_call(const struct plan_window *plan, unsigned column)
{
    bool feeds = false;
    for (const struct plan_window_call *call = plan->calls;
         call < plan->calls + plan->call_count; call++) {
        feeds |= call->filter == (int)column;
        for (unsigned i = 0; i < call->arg_count; i++) {
            feeds |= call->args[i] == column;
        }
    }
    return feeds;
}

static enum status
compute_kept(struct window_node *window, unsigned no, const struct batch *in,
             struct vector *out)
{
    const struct plan_window *plan = window->in.plan;
    struct execution *ex = window->node.ex;
    struct arena *arena = &window->input.arena;
    const enum status status = px__eval(ex, plan->values[no], in, arena, out);
    if (status == STATUS_OK || !feeds_call(plan, window->in.input_count + no) ||
        !exec__may_repeat(ex, plan->values, plan->kept_count)) {
        return status;
    }
    diag_clear(ex->cx->diag);
    window->in.has_bad_argument = true;
    vector_set_constant(out, plan->values[no]->type, &(struct value){.is_null = true}, arena);
    return STATUS_OK;
}

static enum status
take_batch(struct window_node *window, const struct batch *in)
{
    const struct plan_window *plan = window->in.plan;
    unsigned input_count = window->node.plan->left->column_count;
    scratch__reset(&window->input);
    struct arena *arena = &window->input.arena;
    struct vector *columns = arena_array(arena, struct vector, input_count + plan->kept_count);
    memcpy(columns, in->columns, input_count * sizeof(*columns));
    for (unsigned i = 0; i < plan->kept_count; i++) {
        TRY(compute_kept(window, i, in, &columns[input_count + i]));
    }
    return plan->is_paced ? row_store__add(&window->in.store, columns, in->row_count)
                          : row_sorter__add(&window->in.sorter, columns, in->row_count);
}

static enum status
read_batch(struct window_node *window)
{
    struct node *node = &window->node;
    struct batch *in;
    TRY(exec__next(node->left, &in));
    window->has_all = in == NULL;
    TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
    return in == NULL ? STATUS_OK : take_batch(window, in);
}

/* The sorted runs as one, so that rows can be found by their place. */
static enum status
store_sorted(struct window_node *window)
{
    struct window_rows *in = &window->in;
    const struct sql_context *cx = window->node.ex->cx;
    for (unsigned count = 1; count > 0;) {
        scratch__reset(&window->input);
        struct arena *arena = &window->input.arena;
        struct vector *columns = arena_array(arena, struct vector, in->sorter.column_count + 1);
        TRY(txn_check(cx->txn, cx->diag));
        TRY(row_sorter__next(&in->sorter, columns, &count, arena));
        if (count > 0) {
            TRY(row_store__add(&in->store, columns, count));
        }
    }
    row_sorter__reset(&in->sorter);
    in->is_stored = true;
    return STATUS_OK;
}

/* One that has the row in hand, or else the one that was not used for longest. Readers stay
 * where they are: rows that were found are borrowed from them. */
static struct store_reader *
choose_reader(struct window_rows *in, uint32_t place)
{
    unsigned chosen = 0;
    for (unsigned i = 0; i < WINDOW_READERS; i++) {
        if (store_reader__holds(&in->readers[i], place)) {
            chosen = i;
            break;
        }
        chosen = in->used_at[i] < in->used_at[chosen] ? i : chosen;
    }
    in->used_at[chosen] = ++in->find_count;
    return &in->readers[chosen];
}

const struct rows *
window_rows__find(struct window_rows *in, uint32_t place, uint32_t *number_out,
                  uint32_t *together_out)
{
    const struct rows *rows;
    if (!in->is_stored) {
        *number_out = row_order__row(&in->sorter.order, place);
        *together_out = in->count - place;
        return &in->sorter.rows;
    }
    enum status status =
        row_store__find(&in->store, choose_reader(in, place), place, &rows, number_out);
    if (status != STATUS_OK) {
        in->status = in->status == STATUS_OK ? status : in->status;
        return NULL;
    }
    *together_out = rows->count - *number_out;
    return rows;
}

/* Counts the rows that were added, and marks where partitions and groups of peers begin. */
static enum status
mark_places(struct window_node *window)
{
    struct window_rows *in = &window->in;
    const struct row_sorter *sorter = &in->sorter;
    const uint64_t count = in->is_stored ? row_store__count(&in->store) : sorter->rows.count;
    uint32_t place = in->count;
    if (count > window->mark_capacity) {
        size_t capacity = MAX((size_t)count, 2 * window->mark_capacity);
        uint8_t *grown = count > UINT32_MAX / 2 ? NULL : memory_resize(in->marks, capacity);
        if (grown == NULL) {
            return sql_out_of_memory(window->node.ex->cx);
        }
        in->marks = grown;
        window->mark_capacity = capacity;
    }
    for (in->count = (uint32_t)count; place < in->count; place++) {
        unsigned key = 0, key_count = sorter->order.key_count;
        uint32_t before, here, together;
        if (place > 0) {
            const struct rows *x = window_rows__find(in, place - 1, &before, &together);
            const struct rows *y = window_rows__find(in, place, &here, &together);
            while (x != NULL && y != NULL && key < key_count &&
                   row_order__compare_key(&sorter->order.keys[key], x, before, y, here) == 0) {
                key++;
            }
        }
        bool begins_partition = place == 0 || key < in->plan->partition_count;
        bool begins_peers = begins_partition || key < key_count;
        in->marks[place] = (uint8_t)((begins_partition ? MARK_PARTITION : 0) |
                                     (begins_peers ? MARK_PEERS : 0));
    }
    return in->status;
}

static enum status
sort_input(struct window_node *window)
{
    while (!window->has_all) {
        TRY(read_batch(window));
    }
    TRY(row_sorter__finish(&window->in.sorter));
    if (window->in.sorter.merge != NULL) {
        TRY(store_sorted(window));
    }
    return mark_places(window);
}

static uint32_t
end_of(const struct window_rows *in, uint32_t place, enum place_mark mark)
{
    do {
        place++;
    } while (place < in->count && (in->marks[place] & mark) == 0);
    return place;
}

/* Of a paced window. Rows and values that were borrowed before are gone. */
static enum status
read_more(struct window_node *window)
{
    struct window_rows *in = &window->in;
    TRY(read_batch(window));
    TRY(mark_places(window));
    if (window->reached > 0) {
        in->end = end_of(in, in->end - 1, MARK_PARTITION);
        in->peers_end = end_of(in, in->peers_end - 1, MARK_PEERS);
    }
    return STATUS_OK;
}

/* Makes sure that the row at `next` has been read, if there is one. */
static enum status
read_next_row(struct window_node *window)
{
    struct window_rows *in = &window->in;
    in->is_stored |= in->plan->is_paced;
    while (window->next == in->count && !window->has_all) {
        TRY(in->plan->is_paced ? read_more(window) : sort_input(window));
    }
    if (window->reached > 0 || in->count == 0) {
        return STATUS_OK;
    }
    scratch__reset(&window->input);
    return frame_finder__init(&window->finder, window->node.ex, in->plan, &window->input.arena);
}

/* ---- giving ---- */

static void
move_to(struct window_node *window, uint32_t place)
{
    struct window_rows *in = &window->in;
    in->place = place;
    if ((in->marks[place] & MARK_PARTITION) != 0) {
        in->first = place;
        in->end = end_of(in, place, MARK_PARTITION);
        frame_finder__begin_partition(&window->finder, in);
        for (unsigned i = 0; i < in->plan->call_count; i++) {
            window_call__begin_partition(&window->calls[i]);
        }
    }
    if ((in->marks[place] & MARK_PEERS) != 0) {
        in->peers_no = place == in->first ? 0 : in->peers_no + 1;
        in->peers_first = place;
        in->peers_end = end_of(in, place, MARK_PEERS);
    }
}

/* Takes the row at `next` in hand, or finds its frame again among more rows. */
static void
find_frame(struct window_node *window)
{
    if (window->reached == window->next) {
        move_to(window, window->reached++);
    }
    frame_finder__find(&window->finder, &window->in, &window->frame);
}

/* Calls are chosen by one of these, or a single function by its number. */
enum { AGGREGATES = -1, ALL_CALLS = -2 };

static bool
is_chosen(const struct window_rows *in, unsigned no, int choice)
{
    return choice == ALL_CALLS ||
           choice == (in->plan->calls[no].aggregate != NULL ? AGGREGATES : (int)no);
}

/* Does a call for the row in hand look at a row that has not been read? */
static bool
lacks_rows(struct window_node *window, int choice)
{
    struct window_rows *in = &window->in;
    if (window->has_all || in->end < in->count) {
        return false;
    }
    for (unsigned i = 0; i < in->plan->call_count; i++) {
        if (is_chosen(in, i, choice) &&
            window_call__looks_further(&window->calls[i], in, &window->finder,
                                       &window->frame)) {
            return true;
        }
    }
    return choice < 0 && frame__has_open_edge(&window->frame, in);
}

static enum status
read_ahead(struct window_node *window, int choice)
{
    for (find_frame(window); lacks_rows(window, choice); find_frame(window)) {
        /* A volatile aggregate takes each row before the next is read. */
        if (choice == AGGREGATES && window->has_volatile_aggregate) {
            TRY(window_calls__feed_volatile(window->calls, &window->in, &window->frame));
        }
        TRY(read_more(window));
    }
    return window->in.status;
}

static struct vector *
results(struct window_node *window)
{
    return &window->node.out.columns[window->in.input_count];
}

static void
begin_results(struct window_node *window, unsigned count)
{
    const struct plan_window *plan = window->in.plan;
    for (unsigned i = 0; i < plan->call_count; i++) {
        window_call__begin_batch(&window->calls[i]);
        vector_init(&results(window)[i], plan->calls[i].type, count,
                    &window->node.scratch.arena);
    }
}

static enum status
end_results(struct window_node *window, unsigned count)
{
    for (unsigned i = 0; i < window->in.plan->call_count; i++) {
        TRY(window_call__end_batch(&window->calls[i], &window->in, &window->node, count,
                                   &results(window)[i]));
    }
    return STATUS_OK;
}

static enum status
give_values(struct window_node *window, int choice, unsigned row, unsigned count)
{
    struct vector *columns = results(window);
    struct arena *arena = &window->node.scratch.arena;
    struct window_rows *in = &window->in;
    for (unsigned i = 0; i < in->plan->call_count; i++) {
        struct value value;
        if (!is_chosen(in, i, choice)) {
            continue;
        }
        window->calls[i].row = (uint16_t)row;
        TRY(window_call__value(&window->calls[i], in, &window->frame, arena, &value));
        TRY(in->status);
        if (in->is_stored) { /* its block may go before the batch does */
            value = value__copy(columns[i].type, &value, arena);
        }
        vector__set_any(&columns[i], row, &value, count, arena);
    }
    return in->status;
}

/* The input's columns of the next rows. */
static enum status
give_input(struct window_node *window, unsigned *count_out)
{
    struct node *node = &window->node;
    struct window_rows *in = &window->in;
    unsigned column_count = node->plan->left->column_count;
    *count_out =
        (unsigned)MIN(in->count - window->next, window->has_volatile ? 1 : BATCH_ROWS_MAX);
    if (!in->is_stored) {
        row_order__gather(&in->sorter.order, window->next, *count_out, 0, column_count,
                          node->out.columns, &node->scratch.arena);
        return STATUS_OK;
    }
    const struct rows *rows;
    uint32_t at;
    TRY(row_store__find(&in->store, &window->giving, window->next, &rows, &at));
    *count_out = MIN(*count_out, rows->count - at);
    for (unsigned c = 0; c < column_count; c++) {
        rows__window(rows, c, at, &node->out.columns[c]);
    }
    return STATUS_OK;
}

/* The batch ends before a row for which more input has to be read. */
static enum status
give_batch(struct window_node *window)
{
    unsigned count, row = 0;
    TRY(read_ahead(window, ALL_CALLS));
    TRY(give_input(window, &count));
    begin_results(window, count);
    do {
        const enum status status = give_values(window, ALL_CALLS, row, count);
        if (UNLIKELY(status != STATUS_OK)) {
            TRY(row > 0 ? exec__postpone_failure(&window->node, status) : status);
            window->node.has_failed = true;
            break;
        }
        window->next++;
        if (++row < count) {
            find_frame(window);
        }
    } while (row < count && !lacks_rows(window, ALL_CALLS));
    window->node.out.row_count = row;
    return end_results(window, count);
}

/* A function reads the input as far as it looks, before the next function is called. */
static enum status
give_function(struct window_node *window, unsigned no)
{
    struct window_call *call = &window->calls[no];
    find_frame(window);
    TRY(window_call__compute_offset(call, &window->in));
    TRY(read_ahead(window, (int)no));
    TRY(give_values(window, (int)no, 0, 1));
    return window_call__end_batch(call, &window->in, &window->node, 1, &results(window)[no]);
}

/* As in PostgreSQL, the functions come before the aggregates. */
static enum status
give_single_row(struct window_node *window)
{
    unsigned count;
    begin_results(window, 1);
    window->node.out.row_count = 1;
    for (unsigned i = 0; i < window->in.plan->call_count; i++) {
        TRY(window->calls[i].plan->aggregate == NULL ? give_function(window, i) : STATUS_OK);
    }
    TRY(read_ahead(window, AGGREGATES));
    if (window->has_volatile_aggregate) {
        TRY(window_calls__feed_volatile(window->calls, &window->in, &window->frame));
    }
    TRY(give_values(window, AGGREGATES, 0, 1));
    TRY(give_input(window, &count));
    window->next++;
    return STATUS_OK;
}

static enum status
window_next(struct node *node, struct batch **batch_out)
{
    struct window_node *window = (struct window_node *)node;
    TRY(read_next_row(window));
    TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
    if (window->next == window->in.count) {
        return STATUS_OK;
    }
    scratch__reset(&node->scratch);
    TRY(window->has_volatile ? give_single_row(window) : give_batch(window));
    *batch_out = &node->out;
    return STATUS_OK;
}

const struct node_ops exec__window_ops = {.size = sizeof(struct window_node),
                                          .open = window_open,
                                          .restart = window_restart,
                                          .next = window_next,
                                          .close = window_close};
