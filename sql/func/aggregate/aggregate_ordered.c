/* aggregate_ordered.c: aggregates with WITHIN GROUP (ORDER BY ..): percentiles, the most
 * frequent value, and the place that a row would have. Values come in order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/aggregate/aggregate_states.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

#include <math.h>
#include <stdlib.h>

#define PLACES_A_FRACTION 3

/* ---- percentiles ---- */

/* args: the fraction, or an array of them, then the values. */
void
percentile_preview(void **states, const struct vector *args, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        ((struct percentile_state *)states[i])->total += !vector_is_null(&args[1], i);
    }
}

/* Of the first value whose place among all is at least the fraction. */
static double
discrete_place(const struct percentile_state *s, double fraction)
{
    return fmax(ceil(fraction * (double)s->total) - 1, 0);
}

static double
continuous_place(const struct percentile_state *s, double fraction)
{
    return fraction * (double)(s->total - 1);
}

/* A wrong fraction is reported at the end. */
static void
add_places(struct percentile_state *s, const struct value *fraction)
{
    if (!fraction->is_null && fraction->f64 >= 0 && fraction->f64 <= 1) {
        s->places[s->place_count++] = (int64_t)discrete_place(s, fraction->f64);
        s->places[s->place_count++] = (int64_t)floor(continuous_place(s, fraction->f64));
        s->places[s->place_count++] = (int64_t)ceil(continuous_place(s, fraction->f64));
    }
}

static int
compare_places(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

static enum status
choose_places(struct func_call *call, struct percentile_state *s)
{
    bool is_array = s->fraction_type != TYPE_FLOAT8 && !s->fraction.is_null;
    struct array fractions =
        is_array ? array_open(s->fraction_type, s->fraction.bytes) : (struct array){0};
    size_t capacity = PLACES_A_FRACTION * MAX((size_t)fractions.count, (size_t)1);
    TRY(func__check_room(call, call->state_arena,
                         capacity * (sizeof(int64_t) + sizeof(struct value))));
    s->places = arena_array(call->state_arena, int64_t, capacity);
    s->values = arena_array(call->state_arena, struct value, capacity);
    if (!is_array) {
        add_places(s, &s->fraction);
    }
    for (struct value fraction; is_array && array_next(&fractions, &fraction);) {
        add_places(s, &fraction);
    }
    qsort(s->places, s->place_count, sizeof(*s->places), compare_places);
    return STATUS_OK;
}

enum status
percentile_update(UPDATE_PARAMETERS)
{
    for (unsigned i = 0; i < count; i++) {
        struct percentile_state *s = states[i];
        if (s->fraction_type == NULL) {
            s->fraction_type = args[0].type;
            s->type = args[1].type;
            TRY(func__keep_value(call, &args[0], i, &s->fraction));
            TRY(choose_places(call, s));
        }
        if (vector_is_null(&args[1], i)) {
            continue;
        }
        while (s->found_count < s->place_count && s->places[s->found_count] == s->seen) {
            TRY(func__keep_value(call, &args[1], i, &s->values[s->found_count++]));
        }
        s->seen++;
    }
    return STATUS_OK;
}

static const struct value *
value_at(const struct percentile_state *s, double place)
{
    int64_t wanted = (int64_t)place;
    const int64_t *found =
        bsearch(&wanted, s->places, s->found_count, sizeof(wanted), compare_places);
    ASSERT(found != NULL);
    return &s->values[found - s->places];
}

static enum status
check_fraction(struct func_call *call, double fraction)
{
    if (fraction >= 0 && fraction <= 1) {
        return STATUS_OK;
    }
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                     "percentile value %g is not between 0 and 1", fraction);
}

typedef enum status (*percentile_fn)(struct func_call *call, const struct percentile_state *s,
                                     double fraction, struct value *out);

static enum status
discrete(struct func_call *call, const struct percentile_state *s, double fraction,
         struct value *out)
{
    UNUSED(call);
    *out = *value_at(s, discrete_place(s, fraction));
    return STATUS_OK;
}

/* An operator that makes an interval of an interval and something else. */
static enum status
apply(struct func_call *call, const char *sign, const struct interval *left,
      const struct type *right_type, const struct value *right, struct interval *out)
{
    const struct value first = {.interval = *left};
    struct vector args[2], result;
    vector_set_constant(&args[0], TYPE_INTERVAL, &first, call->arena);
    vector_set_constant(&args[1], right_type, right, call->arena);
    vector_init(&result, TYPE_INTERVAL, 1, call->arena);
    TRY(operator_func(sign, TYPE_INTERVAL, right_type)->run(call, args, 1, &result));
    *out = ((const struct interval *)result.data)[0];
    return STATUS_OK;
}

/* lower + (upper - lower) * part */
static enum status
between_intervals(struct func_call *call, const struct value *lower, const struct value *upper,
                  double part, struct value *out)
{
    struct value step = {0};
    const struct value factor = {.f64 = part};
    TRY(apply(call, "-", &upper->interval, TYPE_INTERVAL, lower, &step.interval));
    TRY(apply(call, "*", &step.interval, TYPE_FLOAT8, &factor, &step.interval));
    return apply(call, "+", &lower->interval, TYPE_INTERVAL, &step, &out->interval);
}

static enum status
continuous(struct func_call *call, const struct percentile_state *s, double fraction,
           struct value *out)
{
    double place = continuous_place(s, fraction), first = floor(place), second = ceil(place);
    const struct value *lower = value_at(s, first), *upper = value_at(s, second);
    *out = *lower;
    if (first == second) {
        return STATUS_OK;
    }
    if (s->type == TYPE_INTERVAL) {
        return between_intervals(call, lower, upper, place - first, out);
    }
    out->f64 = lower->f64 + (place - first) * (upper->f64 - lower->f64);
    return STATUS_OK;
}

static enum status
percentile_array(struct func_call *call, const struct percentile_state *s, percentile_fn find,
                 struct value *out)
{
    struct array fractions = array_open(s->fraction_type, s->fraction.bytes);
    struct array_shape shape = fractions.shape;
    struct array_builder builder;
    struct value fraction;
    array_begin(&builder, s->type);
    while (array_next(&fractions, &fraction)) {
        struct value one = {.is_null = true};
        enum status status = fraction.is_null ? STATUS_OK : check_fraction(call, fraction.f64);
        if (status == STATUS_OK && !fraction.is_null) {
            status = find(call, s, fraction.f64, &one);
        }
        if (status != STATUS_OK) {
            array_abandon(&builder);
            return status;
        }
        array_add(&builder, &one);
    }
    out->is_null = false;
    out->bytes = shape.dimensions == 0 ? array_finish(&builder, call->arena)
                                       : array_finish_shaped(&builder, &shape, call->arena);
    return STATUS_OK;
}

static enum status
percentile(struct func_call *call, const struct percentile_state *s, percentile_fn find,
           struct value *out)
{
    *out = (struct value){.is_null = true};
    if (s->fraction_type == NULL || s->fraction.is_null) {
        return STATUS_OK;
    }
    bool is_array = s->fraction_type != TYPE_FLOAT8;
    if (!is_array) {
        TRY(check_fraction(call, s->fraction.f64));
    }
    if (s->total == 0) {
        return STATUS_OK;
    }
    return is_array ? percentile_array(call, s, find, out)
                    : find(call, s, s->fraction.f64, out);
}

enum status
percentile_disc_finish(FINISH_PARAMETERS)
{
    return percentile(call, state, discrete, out);
}
enum status
percentile_cont_finish(FINISH_PARAMETERS)
{
    return percentile(call, state, continuous, out);
}

/* ---- mode() ---- */

static enum status
hold(struct func_call *call, const struct type *type, const struct value *value,
     struct held_value *held)
{
    held->value = *value;
    if (!held->value.is_null && type->physical == PHYSICAL_BYTES) {
        TRY(func__check_room(call, call->state_arena, held->value.bytes.size));
        held->bytes.size = 0;
        func__keep(&held->bytes, call->state_arena, held->value.bytes);
        held->value.bytes = slice_make(held->bytes.data, held->bytes.size);
    }
    return STATUS_OK;
}

/* Equal values stand side by side. */
enum status
mode_update(UPDATE_PARAMETERS)
{
    EACH_VALUE(i)
    {
        struct mode_state *s = states[i];
        struct value value;
        vector_get(&args[0], i, &value);
        if (s->count == 0 || value_compare(args[0].type, &value, &s->last.value) != 0) {
            TRY(hold(call, args[0].type, &value, &s->last));
            s->count = 0;
        }
        if (++s->count > s->best_count) {
            s->best_count = s->count;
            TRY(hold(call, args[0].type, &s->last.value, &s->best));
        }
    }
    return STATUS_OK;
}
enum status
mode_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct mode_state *s = state;
    *out = s->best.value;
    out->is_null = s->best_count == 0;
    return STATUS_OK;
}

/* ---- the place that a row would have ---- */

static int
compare_in_order(const struct type *type, const struct arg_order *order, const struct value *a,
                 const struct value *b)
{
    if (a->is_null || b->is_null) {
        return a->is_null == b->is_null ? 0 : (a->is_null == order->nulls_first ? -1 : 1);
    }
    int sign = value_compare(type, a, b);
    return order->descending ? -sign : sign;
}

/* args: the row that is not there, then those that are. */
enum status
place_update(UPDATE_PARAMETERS)
{
    unsigned width = call->arg_count / 2;
    for (unsigned i = 0; i < count; i++) {
        struct place_state *s = states[i];
        bool is_new = s->total == 0;
        int sign = 0;
        if (is_new) {
            s->last = arena_array(call->state_arena, struct held_value, width);
        }
        for (unsigned a = 0; a < width; a++) {
            const struct vector *column = &args[width + a];
            struct value here, wanted;
            vector_get(column, i, &here);
            vector_get(&args[a], i, &wanted);
            sign = sign != 0 ? sign
                             : compare_in_order(column->type, &call->order[a], &here, &wanted);
            is_new = is_new || compare_in_order(column->type, &call->order[a], &here,
                                                &s->last[a].value) != 0;
            TRY(hold(call, column->type, &here, &s->last[a]));
        }
        s->total++;
        s->before += sign < 0;
        s->equal += sign == 0;
        s->distinct_before += sign < 0 && is_new;
    }
    return STATUS_OK;
}

enum status
place_rank_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    *out = (struct value){.i64 = ((const struct place_state *)state)->before + 1};
    return STATUS_OK;
}
enum status
place_dense_rank_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    *out = (struct value){.i64 = ((const struct place_state *)state)->distinct_before + 1};
    return STATUS_OK;
}
enum status
place_percent_rank_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct place_state *s = state;
    *out = (struct value){.f64 = s->total == 0 ? 0 : (double)s->before / (double)s->total};
    return STATUS_OK;
}
enum status
place_cume_dist_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct place_state *s = state;
    *out = (struct value){.f64 = (double)(s->before + s->equal + 1) / (double)(s->total + 1)};
    return STATUS_OK;
}
