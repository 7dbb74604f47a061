/* window_call.c: what one call with OVER gives for a row.
 *
 * An aggregate keeps its state while the frame only grows at its end, as the default frame
 * does; rows that leave the frame are subtracted where that is exact, or go to the inverse
 * function of a user's aggregate. Otherwise the aggregate starts again.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/window.h"
#include "sql/func/aggregate/user_aggregate.h"

void
window_call__begin_partition(struct window_call *call)
{
    call->is_fed = call->has_value = false;
    call->null_count = 0;
}

void
window_call__begin_batch(struct window_call *call)
{
    call->has_value = false; /* it lay in the last batch */
    buf_clear(&call->taken);
}

void
window_call__deinit(struct window_call *call)
{
    buf_deinit(&call->taken);
    arena_deinit(&call->arena);
    scratch__deinit(&call->feed);
}

/* ---- aggregates ---- */

static struct func_call
call_of(struct window_call *call, struct arena *arena)
{
    return (struct func_call){
        .cx = call->ex->cx,
        .arena = arena,
        .diag = call->ex->cx->diag,
        .result_type = call->plan->type,
        .arg_count = call->plan->arg_count,
        .typmod = -1,
        .state = call->func_state,
        .state_arena = &call->arena,
        .aggregate = call->plan->aggregate,
    };
}

static void
start_state(struct window_call *call, uint32_t first)
{
    const struct aggregate *aggregate = call->plan->aggregate;
    arena_reset(&call->arena);
    call->func_state = NULL;
    call->state = arena_zalloc(&call->arena, MAX(aggregate->state_size, 1U));
    call->leaving = arena_alloc(&call->arena, MAX(aggregate->state_size, 1U));
    aggregate->init(call->state);
    call->fed_first = call->fed_end = first;
    call->is_fed = true;
    call->has_value = false;
}

/* Some of the kept rows that lie together. */
struct picked_rows {
    const struct rows *rows;
    unsigned count;
    uint32_t numbers[BATCH_ROWS_MAX];
};

/* Can the column be read from the rows? Otherwise it is computed. */
static bool
is_at_hand(const struct window_rows *in, unsigned column)
{
    return column < in->input_count + (in->has_bad_argument ? 0 : in->plan->kept_count);
}

/* Gathers a column of the rows, or computes it if it is not kept. */
static enum status
read_column(struct window_call *call, const struct window_rows *in,
            const struct picked_rows *picked, unsigned column, struct vector *vector_out)
{
    struct arena *arena = &call->feed.arena;
    if (is_at_hand(in, column)) {
        rows__gather(picked->rows, column, picked->numbers, picked->count, vector_out, arena);
        return STATUS_OK;
    }
    const struct px *px = in->plan->values[column - in->input_count];
    struct batch batch = {.row_count = picked->count,
                          .column_count = in->input_count,
                          .columns = arena_array(arena, struct vector, in->input_count + 1)};
    for (unsigned i = 0; i < px->slot_count; i++) {
        rows__gather(picked->rows, px->slots[i], picked->numbers, picked->count,
                     &batch.columns[px->slots[i]], arena);
    }
    return px__eval(call->ex, px, &batch, arena, vector_out);
}

/* Takes rows from the start of a part that is not empty, and gives those that FILTER leaves. */
static enum status
pick_rows(struct window_call *call, struct window_rows *in, struct frame_part *part,
          struct picked_rows *out)
{
    uint32_t number, together;
    out->count = 0;
    out->rows = window_rows__find(in, part->first, &number, &together);
    if (out->rows == NULL) {
        return in->status;
    }
    const unsigned count = MIN(MIN(part->end - part->first, together), BATCH_ROWS_MAX);
    while (out->count < count) {
        (void)window_rows__find(in, part->first++, &out->numbers[out->count++], &together);
    }
    if (call->plan->filter < 0) {
        return STATUS_OK;
    }
    struct vector passes;
    TRY(read_column(call, in, out, (unsigned)call->plan->filter, &passes));
    out->count = 0;
    for (unsigned i = 0; i < count; i++) {
        if (!vector_is_null(&passes, i) && VECTOR_AT(&passes, uint8_t, i) != 0) {
            out->numbers[out->count++] = out->numbers[i];
        }
    }
    return STATUS_OK;
}

/* Adds the rows to `state`, or takes them out if there is a `has_given_up`. */
static enum status
pass_rows(struct window_call *call, struct window_rows *in, void *state, struct frame_part part,
          bool *has_given_up)
{
    struct picked_rows picked;
    void *states[BATCH_ROWS_MAX];
    while (part.first < part.end && (has_given_up == NULL || !*has_given_up)) {
        scratch__reset(&call->feed);
        TRY(pick_rows(call, in, &part, &picked));
        const unsigned count = picked.count;
        struct arena *arena = &call->feed.arena;
        struct vector *args = arena_array(arena, struct vector, call->plan->arg_count + 1);
        for (unsigned i = 0; count > 0 && i < call->plan->arg_count; i++) {
            TRY(read_column(call, in, &picked, call->plan->args[i], &args[i]));
        }
        for (unsigned i = 0; i < count; i++) {
            states[i] = state;
        }
        struct func_call update = call_of(call, arena);
        if (count > 0) {
            TRY(has_given_up == NULL
                    ? call->plan->aggregate->update(&update, states, args, count)
                    : user_aggregate_remove(&update, states, args, count, has_given_up));
        }
        call->func_state = update.state;
        (void)waiter_work(1 + count);
        TRY(waiter_report_work(call->ex->cx->diag));
    }
    return STATUS_OK;
}

static enum status
feed(struct window_call *call, struct window_rows *in, void *state, uint32_t first,
     uint32_t end)
{
    return pass_rows(call, in, state, (struct frame_part){first, end}, NULL);
}

static enum status
check_memory(const struct window_call *call)
{
    const struct execution *ex = call->ex;
    uint64_t limit = ex->cx->memory_limit_bytes;
    return limit == 0 || ex->memory_used + call->arena.used_bytes <= limit
               ? STATUS_OK
               : sql_out_of_memory(ex->cx);
}

/* Moves the start of the state's rows to `first`. A built-in aggregate does so only if that is
 * less work than to start again. */
static enum status
drop_rows(struct window_call *call, struct window_rows *in, uint32_t first)
{
    const struct aggregate *aggregate = call->plan->aggregate;
    if (!call->is_fed || first <= call->fed_first || first >= call->fed_end) {
        return STATUS_OK;
    }
    if (aggregate_is_moving(aggregate)) {
        bool has_given_up = false;
        TRY(pass_rows(call, in, call->state, (struct frame_part){call->fed_first, first},
                      &has_given_up));
        call->is_fed = !has_given_up;
        call->fed_first = first;
        call->has_value = false;
        return STATUS_OK;
    }
    if (aggregate->subtract == NULL || first - call->fed_first > call->fed_end - first) {
        return STATUS_OK;
    }
    memset(call->leaving, 0, aggregate->state_size);
    aggregate->init(call->leaving);
    TRY(feed(call, in, call->leaving, call->fed_first, first));
    call->is_fed = aggregate->subtract(call->state, call->leaving);
    call->fed_first = first;
    call->has_value = false;
    return STATUS_OK;
}

static enum status
feed_frame(struct window_call *call, struct window_rows *in, const struct frame *frame)
{
    const struct frame_part *whole = &frame->parts[0];
    if (in->plan->exclusion != EXCLUDE_NOTHING) {
        start_state(call, in->first);
        for (unsigned i = 0; i < frame->part_count; i++) {
            TRY(feed(call, in, call->state, frame->parts[i].first, frame->parts[i].end));
        }
        return STATUS_OK;
    }
    TRY(drop_rows(call, in, whole->first));
    if (!call->is_fed || call->fed_first != whole->first || call->fed_end > whole->end) {
        start_state(call, whole->first);
    }
    if (call->fed_end < whole->end) {
        TRY(feed(call, in, call->state, call->fed_end, whole->end));
        call->fed_end = whole->end;
        call->has_value = false;
    }
    return STATUS_OK;
}

static enum status
aggregate_value(struct window_call *call, struct window_rows *in, const struct frame *frame,
                struct arena *arena, struct value *value_out)
{
    TRY(call->plan->is_volatile ? STATUS_OK : feed_frame(call, in, frame));
    if (!call->has_value) {
        struct func_call finish = call_of(call, arena);
        struct value value;
        TRY(call->plan->aggregate->finish(&finish, call->state, &value));
        call->func_state = finish.state;
        TRY(check_memory(call));
        call->value = value__copy(call->plan->type, &value, arena); /* the state moves on */
        call->has_value = true;
    }
    *value_out = call->value;
    return STATUS_OK;
}

/* ---- arguments that are taken from one row: they may fail for the others ---- */

/* NULL: the argument is a column of the kept rows. */
static struct px *
unkept_argument(const struct window_call *call, const struct window_rows *in, unsigned arg_no)
{
    unsigned column = call->plan->args[arg_no];
    return column < in->input_count + in->plan->kept_count
               ? NULL
               : in->plan->values[column - in->input_count];
}

static void
take_argument(struct window_call *call, struct window_rows *in, uint16_t arg_no, uint32_t place,
              struct value *value_out)
{
    if (unkept_argument(call, in, arg_no) == NULL) {
        window_rows__value(in, call->plan->args[arg_no], place, value_out);
        return;
    }
    const struct taken_value taken = {place, call->row, arg_no};
    memcpy(buf_extend(&call->taken, sizeof(taken)), &taken, sizeof(taken));
}

/* The columns that `px` reads, of the rows at the places. */
static struct batch
gather_places(struct window_rows *in, const struct px *px, const struct taken_value *taken,
              unsigned count, struct arena *arena)
{
    struct batch batch = {.row_count = count,
                          .column_count = in->input_count,
                          .columns = arena_array(arena, struct vector, in->input_count + 1)};
    uint32_t numbers[BATCH_ROWS_MAX];
    for (unsigned i = 0; !in->is_stored && i < count; i++) {
        numbers[i] = row_order__row(&in->sorter.order, taken[i].place);
    }
    for (unsigned s = 0; s < px->slot_count; s++) {
        struct vector *column = &batch.columns[px->slots[s]];
        if (!in->is_stored) {
            rows__gather(&in->sorter.rows, px->slots[s], numbers, count, column, arena);
            continue;
        }
        vector_init(column, in->sorter.rows.columns[px->slots[s]].type, count, arena);
        for (unsigned i = 0; i < count; i++) {
            struct value value;
            window_rows__value(in, px->slots[s], taken[i].place, &value);
            value = value__copy(column->type, &value, arena); /* its block may go */
            vector__set_any(column, i, &value, count, arena);
        }
    }
    return batch;
}

enum status
window_call__end_batch(struct window_call *call, struct window_rows *in, struct node *node,
                       unsigned capacity, struct vector *result)
{
    struct arena *arena = &node->scratch.arena;
    const struct taken_value *all = (const void *)call->taken.data;
    size_t all_count = call->taken.size / sizeof(*all);
    for (unsigned arg_no = 0; all_count > 0 && arg_no < call->plan->arg_count; arg_no++) {
        struct taken_value taken[BATCH_ROWS_MAX];
        unsigned count = 0;
        for (size_t i = 0; i < all_count; i++) {
            if (all[i].arg_no == arg_no && all[i].row < node->out.row_count) {
                taken[count++] = all[i];
            }
        }
        if (count == 0) {
            continue;
        }
        struct px *px = unkept_argument(call, in, arg_no);
        struct batch rows = gather_places(in, px, taken, count, arena);
        struct vector values;
        TRY(in->status);
        const enum status status = exec__eval_good_rows(node, px, &rows, arena, &values);
        if (status != STATUS_OK) {
            TRY(rows.row_count == 0 && taken[0].row > 0 ? exec__postpone_failure(node, status)
                                                        : status);
        }
        if (rows.row_count < count) {
            node->out.row_count = taken[rows.row_count].row;
            node->has_failed = true;
        }
        for (unsigned i = 0; i < rows.row_count; i++) {
            struct value value;
            vector_get(&values, i, &value);
            vector__set_any(result, taken[i].row, &value, capacity, arena);
        }
    }
    return STATUS_OK;
}

/* ---- aggregates with a volatile argument or filter ---- */

static enum status
compute_at(struct window_call *call, struct window_rows *in, unsigned column, uint32_t place,
           struct vector *vector_out)
{
    struct arena *arena = &call->feed.arena;
    if (!is_at_hand(in, column)) {
        const struct px *px = in->plan->values[column - in->input_count];
        struct batch row =
            gather_places(in, px, &(struct taken_value){.place = place}, 1, arena);
        TRY(in->status);
        return px__eval(call->ex, px, &row, arena, vector_out);
    }
    uint32_t number, together;
    const struct rows *rows = window_rows__find(in, place, &number, &together);
    if (rows == NULL) {
        return in->status;
    }
    rows__gather(rows, column, &number, 1, vector_out, arena);
    return STATUS_OK;
}

static enum status
feed_row(struct window_call *call, struct window_rows *in, uint32_t place)
{
    const struct plan_window_call *plan = call->plan;
    scratch__reset(&call->feed);
    struct vector *args = arena_array(&call->feed.arena, struct vector, plan->arg_count + 1);
    struct value passes = {.b = true};
    if (plan->filter >= 0) {
        TRY(compute_at(call, in, (unsigned)plan->filter, place, args));
        vector_get(args, 0, &passes);
    }
    call->fed_end = place + 1;
    if (passes.is_null || !passes.b) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < plan->arg_count; i++) {
        TRY(compute_at(call, in, plan->args[i], place, &args[i]));
    }
    struct func_call update = call_of(call, &call->feed.arena);
    TRY(plan->aggregate->update(&update, &call->state, args, 1));
    call->func_state = update.state;
    call->has_value = false;
    return STATUS_OK;
}

enum status
window_calls__feed_volatile(struct window_call *calls, struct window_rows *in,
                            const struct frame *frame)
{
    struct window_call *end = calls + in->plan->call_count;
    uint32_t place = 0, first = frame->parts[0].first;
    for (struct window_call *call = calls; call < end; call++) {
        if (!call->plan->is_volatile) {
            continue;
        }
        if (in->plan->exclusion != EXCLUDE_NOTHING) {
            if (!call->is_fed || call->fed_for != in->place) {
                start_state(call, in->first);
            }
            call->fed_for = in->place;
        } else if (!call->is_fed || call->fed_first != first ||
                   call->fed_end > frame->parts[0].end) {
            start_state(call, first);
        }
        place = call->fed_end; /* the same for all */
    }
    for (unsigned i = 0; i < frame->part_count; i++) {
        for (place = MAX(place, frame->parts[i].first); place < frame->parts[i].end; place++) {
            for (struct window_call *call = calls; call < end; call++) {
                TRY(call->plan->is_volatile ? feed_row(call, in, place) : STATUS_OK);
            }
            (void)waiter_work(1);
            TRY(waiter_report_work(calls->ex->cx->diag));
        }
    }
    return STATUS_OK;
}

/* ---- functions of the row's place ---- */

static enum status
refuse(const struct window_call *call, const char *sqlstate, const char *name)
{
    return diag_fail(call->ex->cx->diag, STATUS_INVALID, sqlstate,
                     "argument of %s must be greater than zero", name);
}

/* Sets call->number to an argument as of the row in hand. */
static enum status
read_number(struct window_call *call, struct window_rows *in, unsigned arg_no)
{
    const unsigned column = call->plan->args[arg_no];
    struct vector number;
    if (is_at_hand(in, column)) {
        window_rows__value(in, column, in->place, &call->number);
        return STATUS_OK;
    }
    scratch__reset(&call->feed);
    TRY(compute_at(call, in, column, in->place, &number));
    vector_get(&number, 0, &call->number);
    return STATUS_OK;
}

enum status
window_call__compute_offset(struct window_call *call, struct window_rows *in)
{
    return call->plan->arg_count > 1 && unkept_argument(call, in, 1) != NULL
               ? read_number(call, in, 1)
               : STATUS_OK;
}

/* Sets call->number to the second argument of lag(), lead() or nth_value(), or to 1 if the call
 * has none. A volatile one is there already. */
static enum status
read_offset(struct window_call *call, struct window_rows *in)
{
    if (call->plan->arg_count < 2) {
        call->number = (struct value){.i32 = 1};
        return STATUS_OK;
    }
    return unkept_argument(call, in, 1) == NULL ? read_number(call, in, 1) : STATUS_OK;
}

/* The first rows go to the first buckets, which are one larger where it does not come out. */
static enum status
ntile(struct window_call *call, struct window_rows *in, struct value *value_out)
{
    TRY(in->place == in->first + call->null_count ? read_number(call, in, 0) : STATUS_OK);
    const struct value buckets = call->number;
    *value_out = buckets;
    if (buckets.is_null) {
        call->null_count++;
        return STATUS_OK;
    }
    if (buckets.i32 <= 0) {
        return refuse(call, SQLSTATE_INVALID_ARGUMENT_FOR_NTILE, "ntile");
    }
    uint32_t count = in->end - in->first, at = in->place - in->first - call->null_count;
    uint32_t size = count / (uint32_t)buckets.i32, larger = count % (uint32_t)buckets.i32;
    uint32_t in_larger = larger * (size + 1);
    value_out->i32 =
        (int32_t)(at < in_larger ? at / (size + 1) + 1 : larger + (at - in_larger) / size + 1);
    return STATUS_OK;
}

/* The place that lag() or lead() looks at. Returns false if the offset is NULL. */
static bool
find_neighbour(const struct window_call *call, struct window_rows *in, int64_t *place_out)
{
    const struct value offset = call->number;
    const int64_t sign = call->plan->func->kind == WINDOW_LEAD ? 1 : -1;
    *place_out = offset.is_null ? 0 : in->place + sign * offset.i32;
    return !offset.is_null;
}

static enum status
neighbour(struct window_call *call, struct window_rows *in, struct value *value_out)
{
    int64_t place;
    *value_out = (struct value){.is_null = true};
    TRY(read_offset(call, in));
    if (!find_neighbour(call, in, &place)) {
        return STATUS_OK;
    }
    if (place >= in->first && place < in->end) {
        take_argument(call, in, 0, (uint32_t)place, value_out);
    } else if (call->plan->arg_count > 2) {
        take_argument(call, in, 2, in->place, value_out);
    }
    return STATUS_OK;
}

/* The nth row of the frame, from 0; counted from its end when `from_end`. */
static void
value_in_frame(struct window_call *call, struct window_rows *in, const struct frame *frame,
               uint32_t n, bool from_end, struct value *value_out)
{
    *value_out = (struct value){.is_null = true};
    for (unsigned i = 0; i < frame->part_count; i++) {
        const struct frame_part *part = &frame->parts[from_end ? frame->part_count - 1 - i : i];
        uint32_t size = part->end - part->first;
        if (n < size) {
            take_argument(call, in, 0, from_end ? part->end - 1 - n : part->first + n,
                          value_out);
            return;
        }
        n -= size;
    }
}

static enum status
nth_value(struct window_call *call, struct window_rows *in, const struct frame *frame,
          struct value *value_out)
{
    TRY(read_offset(call, in));
    const struct value n = call->number;
    *value_out = (struct value){.is_null = true};
    if (n.is_null) {
        return STATUS_OK;
    }
    if (n.i32 <= 0) {
        return refuse(call, SQLSTATE_INVALID_ARGUMENT_FOR_NTH_VALUE, "nth_value");
    }
    value_in_frame(call, in, frame, (uint32_t)n.i32 - 1, false, value_out);
    return STATUS_OK;
}

enum status
window_call__value(struct window_call *call, struct window_rows *in, const struct frame *frame,
                   struct arena *arena, struct value *value_out)
{
    if (call->plan->aggregate != NULL) {
        return aggregate_value(call, in, frame, arena, value_out);
    }
    uint32_t count = in->end - in->first, before_peers = in->peers_first - in->first;
    *value_out = (struct value){0};
    switch (call->plan->func->kind) {
    case WINDOW_ROW_NUMBER:
        value_out->i64 = (int64_t)in->place - in->first + 1;
        break;
    case WINDOW_RANK:
        value_out->i64 = (int64_t)before_peers + 1;
        break;
    case WINDOW_DENSE_RANK:
        value_out->i64 = (int64_t)in->peers_no + 1;
        break;
    case WINDOW_PERCENT_RANK:
        value_out->f64 = count > 1 ? (double)before_peers / (double)(count - 1) : 0;
        break;
    case WINDOW_CUME_DIST:
        value_out->f64 = (double)(in->peers_end - in->first) / (double)count;
        break;
    case WINDOW_NTILE:
        return ntile(call, in, value_out);
    case WINDOW_LAG:
    case WINDOW_LEAD:
        return neighbour(call, in, value_out);
    case WINDOW_FIRST_VALUE:
    case WINDOW_LAST_VALUE:
        value_in_frame(call, in, frame, 0, call->plan->func->kind == WINDOW_LAST_VALUE,
                       value_out);
        break;
    case WINDOW_NTH_VALUE:
        return nth_value(call, in, frame, value_out);
    }
    return STATUS_OK;
}

/* An offset that fails needs no further rows. It fails again when the value is asked for. */
static bool
knows_offset(struct window_call *call, struct window_rows *in)
{
    const bool knows = read_offset(call, in) == STATUS_OK;
    if (!knows && in->status == STATUS_OK) {
        diag_clear(call->ex->cx->diag);
    }
    return knows;
}

static bool
lacks_nth_row(const struct window_call *call, const struct frame *frame)
{
    const struct value n = call->number;
    int64_t row_count = 0;
    for (unsigned i = 0; i < frame->part_count; i++) {
        row_count += frame->parts[i].end - frame->parts[i].first;
    }
    return !n.is_null && row_count < n.i32;
}

bool
window_call__looks_further(struct window_call *call, struct window_rows *in,
                           const struct frame_finder *finder, const struct frame *frame)
{
    int64_t place;
    if (call->plan->aggregate != NULL) { /* PostgreSQL reads the row behind the frame, too */
        return frame->whole.end == in->end;
    }
    switch (call->plan->func->kind) {
    case WINDOW_ROW_NUMBER:
    case WINDOW_RANK:
    case WINDOW_DENSE_RANK:
        return false;
    case WINDOW_PERCENT_RANK:
    case WINDOW_CUME_DIST:
    case WINDOW_NTILE:
        break;
    case WINDOW_LAG:
    case WINDOW_LEAD:
        return knows_offset(call, in) && find_neighbour(call, in, &place) && place >= in->end;
    case WINDOW_FIRST_VALUE:
    case WINDOW_NTH_VALUE:
        return frame_finder__may_grow(finder, in, frame) && knows_offset(call, in) &&
               lacks_nth_row(call, frame);
    case WINDOW_LAST_VALUE:
        return frame_finder__may_grow(finder, in, frame);
    }
    return true;
}
