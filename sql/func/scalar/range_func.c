/* range_func.c: functions and operators of ranges and multiranges. A range counts as a
 * multirange of one, or of none if it is empty: so each is written once, over lists of spans.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/aggregate/aggregate_states.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"
#include "sql/types/span.h"

static const struct type *
range_of(const struct type *type)
{
    return type_is_multirange(type) ? type->element_type : type;
}

/* The result, of the type that the call has. */
static enum status
give(struct func_call *call, const struct type *type, struct spans *spans, const char *split,
     struct value *out)
{
    const struct type *range = range_of(type);
    TRY(func__row_done(call, ROW_STEPS));
    if (type_is_multirange(type)) {
        return spans_encode(range, spans, call->arena, &out->bytes, call->diag);
    }
    if (spans->count > 1) {
        return func__data_exception(call, split);
    }
    return span_encode(range, spans->count == 0 ? NULL : spans->items, call->arena, &out->bytes,
                       call->diag);
}

/* ---- making them ---- */

/* int4range(1, 5, '[]'): NULL for no bound. */
DEFINE_ROWS_OF(range_make, call->arg_count)
{
    bool has_bounds = call->arg_count == 3;
    struct slice bounds = has_bounds ? v[2].bytes : slice_from_text("[)");
    UNUSED(types);
    if (has_bounds && v[2].is_null) {
        return func__data_exception(call, "range constructor flags argument must not be null");
    }
    if (bounds.size != 2 || (bounds.data[0] != '[' && bounds.data[0] != '(') ||
        (bounds.data[1] != ']' && bounds.data[1] != ')')) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                        "invalid range bound flags");
        diag_hint(call->diag, "Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
        return STATUS_INVALID;
    }
    const struct span span = {
        .lower = {.is_lower = true,
                  .infinite = v[0].is_null,
                  .inclusive = bounds.data[0] == '[',
                  .value = v[0]},
        .upper = {.infinite = v[1].is_null, .inclusive = bounds.data[1] == ']', .value = v[1]}};
    return span_encode(call->result_type, &span, call->arena, &out->bytes, call->diag);
}

/* int4multirange(range, ..), multirange(range), and the cast. */
DEFINE_ROWS_OF(multirange_make, call->arg_count)
{
    struct spans all = {.items = arena_array(call->arena, struct span, call->arg_count + 1)};
    for (unsigned i = 0; i < call->arg_count; i++) {
        all.count += span_open(types[i], v[i].bytes, &all.items[all.count]);
    }
    return spans_encode(call->result_type->element_type, &all, call->arena, &out->bytes,
                        call->diag);
}

/* ---- what a range is ---- */

DEFINE_ROWS_OF(range_is_empty, 1)
{
    out->b = spans_open(types[0], v[0].bytes, call->arena).count == 0;
    return STATUS_OK;
}

/* The lowest or the highest bound; false: there is nothing. */
static bool
open_bound(struct func_call *call, const struct type *type, const struct value *v, bool lower,
           struct span_bound *out)
{
    struct spans spans = spans_open(type, v->bytes, call->arena);
    *out = (struct span_bound){0};
    if (spans.count > 0) {
        *out = lower ? spans.items[0].lower : spans.items[spans.count - 1].upper;
    }
    return spans.count > 0;
}
#define DEFINE_BOUND(name, lower)                                                              \
    DEFINE_ROWS_OF(name, 1)                                                                    \
    {                                                                                          \
        struct span_bound bound;                                                               \
        if (open_bound(call, types[0], v, lower, &bound) && !bound.infinite) {                 \
            *out = bound.value;                                                                \
        } else {                                                                               \
            out->is_null = true;                                                               \
        }                                                                                      \
        return STATUS_OK;                                                                      \
    }                                                                                          \
    DEFINE_ROWS_OF(name##_inclusive, 1)                                                        \
    {                                                                                          \
        struct span_bound bound;                                                               \
        out->b = open_bound(call, types[0], v, lower, &bound) && bound.inclusive;              \
        return STATUS_OK;                                                                      \
    }                                                                                          \
    DEFINE_ROWS_OF(name##_infinite, 1)                                                         \
    {                                                                                          \
        struct span_bound bound;                                                               \
        out->b = open_bound(call, types[0], v, lower, &bound) && bound.infinite;               \
        return STATUS_OK;                                                                      \
    }
DEFINE_BOUND(range_lower, true)
DEFINE_BOUND(range_upper, false)

/* ---- how two lie to each other ---- */

/* A single value is a range of its own. */
static struct spans
open_operand(struct func_call *call, const struct type *type, const struct value *v)
{
    if (type_is_range(type) || type_is_multirange(type)) {
        return spans_open(type, v->bytes, call->arena);
    }
    struct span *one = arena_new(call->arena, struct span);
    *one = (struct span){.lower = {.is_lower = true, .inclusive = true, .value = *v},
                         .upper = {.inclusive = true, .value = *v}};
    return (struct spans){1, one};
}

static const struct span_bound *
last_upper(const struct spans *spans)
{
    return &spans->items[spans->count - 1].upper;
}

typedef bool (*relation_fn)(const struct type *range, const struct spans *a,
                            const struct spans *b);

/* `swapped`: the operator is the mirror of the relation. */
static enum status
relate(struct func_call *call, const struct type *const *types, const struct value *v,
       relation_fn relation, bool swapped, struct value *out)
{
    bool second = type_is_range(types[1]) || type_is_multirange(types[1]);
    struct spans a = open_operand(call, types[swapped], &v[swapped]);
    struct spans b = open_operand(call, types[!swapped], &v[!swapped]);
    out->b = relation(range_of(types[second]), &a, &b);
    return func__row_done(call, ROW_STEPS + a.count + b.count);
}
#define DEFINE_RELATION(name, relation, swapped)                                               \
    DEFINE_ROWS_OF(name, 2)                                                                    \
    {                                                                                          \
        return relate(call, types, v, relation, swapped, out);                                 \
    }

/* Both lists are in order: one pass does. */
static bool
contains(const struct type *range, const struct spans *a, const struct spans *b)
{
    const struct type *subtype = range->element_type;
    unsigned i = 0;
    for (unsigned k = 0; k < b->count; k++) {
        while (i < a->count &&
               span_compare_bounds(subtype, &a->items[i].upper, &b->items[k].lower) < 0) {
            i++;
        }
        if (i == a->count ||
            span_compare_bounds(subtype, &a->items[i].lower, &b->items[k].lower) > 0 ||
            span_compare_bounds(subtype, &a->items[i].upper, &b->items[k].upper) < 0) {
            return false;
        }
    }
    return true;
}

static bool
overlaps(const struct type *range, const struct spans *a, const struct spans *b)
{
    const struct type *subtype = range->element_type;
    unsigned i = 0, k = 0;
    while (i < a->count && k < b->count) {
        if (span_compare_bounds(subtype, &a->items[i].upper, &b->items[k].lower) < 0) {
            i++;
        } else if (span_compare_bounds(subtype, &b->items[k].upper, &a->items[i].lower) < 0) {
            k++;
        } else {
            return true;
        }
    }
    return false;
}

static bool
is_before(const struct type *range, const struct spans *a, const struct spans *b)
{
    return a->count > 0 && b->count > 0 &&
           span_compare_bounds(range->element_type, last_upper(a), &b->items[0].lower) < 0;
}

static bool
ends_no_later(const struct type *range, const struct spans *a, const struct spans *b)
{
    return a->count > 0 && b->count > 0 &&
           span_compare_bounds(range->element_type, last_upper(a), last_upper(b)) <= 0;
}

static bool
begins_no_earlier(const struct type *range, const struct spans *a, const struct spans *b)
{
    return a->count > 0 && b->count > 0 &&
           span_compare_bounds(range->element_type, &a->items[0].lower, &b->items[0].lower) >=
               0;
}

static bool
is_adjacent(const struct type *range, const struct spans *a, const struct spans *b)
{
    return a->count > 0 && b->count > 0 &&
           (span_touches(range, last_upper(a), &b->items[0].lower) ||
            span_touches(range, last_upper(b), &a->items[0].lower));
}

DEFINE_RELATION(range_contains, contains, false)
DEFINE_RELATION(range_contained, contains, true)
DEFINE_RELATION(range_overlaps, overlaps, false)
DEFINE_RELATION(range_before, is_before, false)
DEFINE_RELATION(range_after, is_before, true)
DEFINE_RELATION(range_over_left, ends_no_later, false)
DEFINE_RELATION(range_over_right, begins_no_earlier, false)
DEFINE_RELATION(range_adjacent, is_adjacent, false)

/* ---- sums, products and differences ---- */

static struct spans
join_spans(struct func_call *call, const struct spans *a, const struct spans *b)
{
    struct spans all = {a->count + b->count,
                        arena_array(call->arena, struct span, a->count + b->count + 1)};
    for (unsigned i = 0; i < all.count; i++) {
        all.items[i] = i < a->count ? a->items[i] : b->items[i - a->count];
    }
    return all;
}

/* Equal bounds may look different, as 1 and 1.0 do. PostgreSQL shows those of `operand`. */
static void
prefer_bounds(const struct type *type, const struct spans *operand, struct spans *result)
{
    if (!type_is_range(type) || operand->count == 0 || result->count == 0) {
        return;
    }
    const struct span *own = &operand->items[0];
    struct span *span = &result->items[0];
    if (span_compare_bounds(type->element_type, &own->lower, &span->lower) == 0) {
        span->lower = own->lower;
    }
    if (span_compare_bounds(type->element_type, &own->upper, &span->upper) == 0) {
        span->upper = own->upper;
    }
}

DEFINE_ROWS_OF(range_union, 2)
{
    struct spans a = spans_open(types[0], v[0].bytes, call->arena);
    struct spans b = spans_open(types[1], v[1].bytes, call->arena);
    struct spans all = join_spans(call, &a, &b);
    spans_normalize(range_of(types[0]), &all);
    prefer_bounds(types[0], &b, &all);
    return give(call, types[0], &all, "result of range union would not be contiguous", out);
}

/* The smallest range that holds all. */
DEFINE_ROWS_OF(range_merge, call->arg_count)
{
    const struct type *range = range_of(types[0]);
    struct spans all = spans_open(types[0], v[0].bytes, call->arena);
    if (call->arg_count == 2) {
        struct spans other = spans_open(types[1], v[1].bytes, call->arena);
        all = join_spans(call, &all, &other);
        spans_normalize(range, &all);
        prefer_bounds(range, &other, &all);
    }
    if (all.count > 0) {
        all.items[0].upper = *last_upper(&all);
        all.count = 1;
    }
    return give(call, range, &all, "", out);
}

static struct spans
intersect(const struct type *range, struct arena *arena, const struct spans *a,
          const struct spans *b)
{
    const struct type *subtype = range->element_type;
    struct spans both = {.items = arena_array(arena, struct span, a->count + b->count + 1)};
    for (unsigned i = 0, k = 0; i < a->count && k < b->count;) {
        const struct span *x = &a->items[i], *y = &b->items[k];
        bool x_first = span_compare_bounds(subtype, &x->upper, &y->upper) < 0;
        struct span common = {.lower = span_compare_bounds(subtype, &x->lower, &y->lower) > 0
                                           ? x->lower
                                           : y->lower,
                              .upper = x_first ? x->upper : y->upper};
        if (span_compare_bounds(subtype, &common.lower, &common.upper) <= 0) {
            both.items[both.count++] = common;
        }
        i += x_first;
        k += !x_first;
    }
    return both;
}

DEFINE_ROWS_OF(range_intersect, 2)
{
    struct spans a = spans_open(types[0], v[0].bytes, call->arena);
    struct spans b = spans_open(types[1], v[1].bytes, call->arena);
    struct spans both = intersect(range_of(types[0]), call->arena, &a, &b);
    prefer_bounds(types[0], &a, &both);
    return give(call, types[0], &both, "", out);
}

/* What lies beside a bound begins or ends there without it, or with it. */
static struct span_bound
other_side(const struct span_bound *bound)
{
    struct span_bound other = *bound;
    other.is_lower = !bound->is_lower;
    other.inclusive = !bound->inclusive;
    return other;
}

DEFINE_ROWS_OF(range_minus, 2)
{
    const struct type *range = range_of(types[0]), *subtype = range->element_type;
    struct spans a = spans_open(types[0], v[0].bytes, call->arena);
    struct spans b = spans_open(types[1], v[1].bytes, call->arena);
    struct spans rest = {.items = arena_array(call->arena, struct span, a.count + b.count + 1)};
    unsigned k = 0;
    for (unsigned i = 0; i < a.count; i++) {
        struct span left = a.items[i];
        bool any = true;
        while (k < b.count &&
               span_compare_bounds(subtype, &b.items[k].upper, &left.lower) < 0) {
            k++;
        }
        for (unsigned n = k; n < b.count && any; n++) {
            const struct span *cut = &b.items[n];
            if (span_compare_bounds(subtype, &cut->lower, &left.upper) > 0) {
                break;
            }
            if (span_compare_bounds(subtype, &left.lower, &cut->lower) < 0) {
                rest.items[rest.count++] =
                    (struct span){.lower = left.lower, .upper = other_side(&cut->lower)};
            }
            any = span_compare_bounds(subtype, &cut->upper, &left.upper) < 0;
            k = any ? n + 1 : n;
            left.lower = any ? other_side(&cut->upper) : left.lower;
        }
        if (any) {
            rest.items[rest.count++] = left;
        }
    }
    return give(call, types[0], &rest, "result of range difference would not be contiguous",
                out);
}

/* ---- aggregates: range_agg(), range_intersect_agg() ---- */

enum status
range_agg_finish(FINISH_PARAMETERS)
{
    const struct collected_state *s = state;
    struct spans all = {0};
    unsigned capacity = 0;
    *out = (struct value){.is_null = true};
    for (uint32_t i = 0; i < s->count; i++) {
        if (s->values[i].is_null) {
            continue;
        }
        struct spans more = spans_open(s->type, s->values[i].bytes, call->arena);
        out->is_null = false;
        if (all.count + more.count > capacity) {
            capacity = 2 * (all.count + more.count);
            TRY(func__check_room(call, call->arena, capacity * sizeof(struct span)));
            struct span *grown = arena_array(call->arena, struct span, capacity);
            if (all.count > 0) {
                memcpy(grown, all.items, all.count * sizeof(*grown));
            }
            all.items = grown;
        }
        for (unsigned k = 0; k < more.count; k++) {
            all.items[all.count++] = more.items[k];
        }
        TRY(func__row_done(call, ROW_STEPS));
    }
    return out->is_null
               ? STATUS_OK
               : spans_encode(range_of(s->type), &all, call->arena, &out->bytes, call->diag);
}

enum status
range_intersect_agg_finish(FINISH_PARAMETERS)
{
    const struct collected_state *s = state;
    struct spans common = {0};
    *out = (struct value){.is_null = true};
    for (uint32_t i = 0; i < s->count; i++) {
        if (!s->values[i].is_null) {
            struct spans next = spans_open(s->type, s->values[i].bytes, call->arena);
            common =
                out->is_null ? next : intersect(range_of(s->type), call->arena, &common, &next);
            out->is_null = false;
        }
        TRY(func__row_done(call, ROW_STEPS));
    }
    return out->is_null ? STATUS_OK : give(call, s->type, &common, "", out);
}
