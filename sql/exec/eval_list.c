/* eval_list.c: IN (..), op ANY/ALL (array), ARRAY[..]. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"
#include "sql/types/array.h"

enum status
array__values(struct execution *ex, const struct type *type, struct slice bytes,
              struct arena *arena, struct value **values_out, unsigned *count_out)
{
    struct array array = array_open(type, bytes);
    *count_out = 0;
    *values_out = arena_array(arena, struct value, MAX(array.count, 1U));
    while (array_next(&array, &(*values_out)[*count_out])) {
        (*count_out)++;
    }
    (void)waiter_work(*count_out); /* not the transaction: keys of indexes have none */
    return waiter_report_work(ex->cx->diag);
}

/* What is known of "some element fits" (or, for ALL, "one does not"). */
struct found {
    uint8_t *hit, *unknown;
};

static struct found
start_found(unsigned count, struct arena *arena)
{
    return (struct found){arena_zalloc(arena, MAX(count, 1U)),
                          arena_zalloc(arena, MAX(count, 1U))};
}

static void
add_answers(struct found found, struct vector answers, unsigned count, bool sought)
{
    if (answers.nulls == NULL && !answers.is_constant) {
        const uint8_t *restrict data = answers.data;
        for (unsigned i = 0; i < count; i++) {
            found.hit[i] |= (data[i] != 0) == sought;
        }
        return;
    }
    for (unsigned i = 0; i < count; i++) {
        bool is_null = vector_is_null(&answers, i);
        found.unknown[i] |= is_null;
        found.hit[i] |= !is_null && (VECTOR_AT(&answers, uint8_t, i) != 0) == sought;
    }
}

/* Compares all rows with one element. `sought`: the answer that decides. */
static enum status
compare_element(struct execution *ex, const struct px *px, const struct vector *left,
                const struct vector *element, unsigned count, bool sought, struct arena *arena,
                struct found *found)
{
    struct vector args[2] = {*left, *element}, result;
    if (UNLIKELY(waiter_work(1 + count))) { /* a list may have many thousand elements */
        return waiter_report_work(ex->cx->diag);
    }
    struct arena_mark mark = arena_mark(arena);
    TRY(px__call(ex, px, px->func, TYPE_BOOL, args, 2, count, arena, &result));
    add_answers(*found, result, count, sought);
    arena_rewind(arena, mark);
    return STATUS_OK;
}

/* A hit answers `if_hit`; else an unknown is NULL; else the opposite. */
static void
answer(const struct found *found, unsigned count, bool if_hit, struct arena *arena,
       struct vector *out)
{
    vector_init(out, TYPE_BOOL, count, arena);
    uint8_t *restrict data = out->data;
    const uint8_t *hit = found->hit, *unknown = found->unknown;
    for (unsigned i = 0; i < count; i++) {
        data[i] = (hit[i] != 0) == if_hit;
    }
    if (memchr(unknown, 1, count) == NULL) {
        return;
    }
    for (unsigned i = 0; i < count; i++) {
        if (!hit[i] && unknown[i]) {
            vector_nulls(out, count, arena)[i] = true;
        }
    }
}

/* *is_done_out: a hashed list has filled in `found`. */
static enum status
eval_left(struct execution *ex, const struct px *px, const struct batch *in,
          struct arena *arena, struct vector *left_out, struct found *found, bool *is_done_out)
{
    *is_done_out = false;
    TRY(px__eval(ex, px->args[0], in, arena, left_out));
    return px->list_no == 0 ? STATUS_OK
                            : hashed_list__find(ex, px, left_out, in->row_count, found->hit,
                                                found->unknown, is_done_out);
}

/* Compares the rows that no member has matched yet with one more. */
static enum status
compare_open_rows(struct execution *ex, const struct px *px, const struct px *member,
                  const struct batch *in, const struct vector *left, struct arena *arena,
                  struct found *found)
{
    uint16_t *open = arena_array(arena, uint16_t, in->row_count + 1);
    unsigned count = 0;
    for (unsigned i = 0; i < in->row_count; i++) {
        open[count] = (uint16_t)i;
        count += !found->hit[i];
    }
    if (count == 0) {
        return STATUS_OK;
    }
    struct vector some, element;
    struct found part = start_found(count, arena);
    vector__gather(&some, left, open, count, arena);
    TRY(px__eval_rows(ex, member, in, open, count, arena, &element));
    TRY(compare_element(ex, px, &some, &element, count, true, arena, &part));
    for (unsigned i = 0; i < count; i++) {
        found->hit[open[i]] = part.hit[i];
        found->unknown[open[i]] |= part.unknown[i];
    }
    return STATUS_OK;
}

/* As in PostgreSQL, several members without columns are an array, which is searched first. The
 * others are the arms of an OR, in which a comparison of constants comes first. */
static enum status
eval_in_list(struct execution *ex, const struct px *px, const struct batch *in,
             struct arena *arena, struct vector *out)
{
    struct vector left;
    struct found found = start_found(in->row_count, arena);
    bool is_done;
    TRY(eval_left(ex, px, in, arena, &left, &found, &is_done));
    unsigned in_array = 0;
    for (unsigned a = 1; !is_done && a < px->arg_count; a++) {
        in_array += px->args[a]->slot_count == 0;
    }
    for (unsigned pass = 0; !is_done && pass < 2; pass++) {
        for (unsigned a = 1; a < px->arg_count; a++) {
            const struct px *member = px->args[a];
            const bool is_folded = px->args[0]->slot_count == 0 && !px->args[0]->is_volatile &&
                                   !member->is_volatile;
            const bool is_arm = member->slot_count > 0 || (in_array == 1 && !is_folded);
            struct vector element;
            if (is_arm != (pass == 1)) {
                continue;
            }
            if (is_arm && px->stops_at_match && !member->is_safe) {
                TRY(compare_open_rows(ex, px, member, in, &left, arena, &found));
                continue;
            }
            TRY(px__eval(ex, member, in, arena, &element));
            TRY(compare_element(ex, px, &left, &element, in->row_count, true, arena, &found));
        }
    }
    answer(&found, in->row_count, !px->negated, arena, out);
    return STATUS_OK;
}

/* Rows whose array is the same: all of them, or the one given. */
static enum status
compare_array(struct execution *ex, const struct px *px, const struct vector *left,
              const struct vector *array, unsigned row, unsigned count, struct arena *arena,
              struct found *found)
{
    if (vector_is_null(array, row)) {
        memset(found->unknown, 1, count);
        return STATUS_OK;
    }
    const struct type *type = px->args[1]->type;
    struct value *values;
    unsigned value_count;
    TRY(array__values(ex, type, VECTOR_AT(array, struct slice, row), arena, &values,
                      &value_count));
    for (unsigned i = 0; i < value_count; i++) {
        struct vector element = vector__borrow(type->element_type, &values[i]);
        TRY(compare_element(ex, px, left, &element, count, !px->negated, arena, found));
    }
    return STATUS_OK;
}

static enum status
eval_any_array(struct execution *ex, const struct px *px, const struct batch *in,
               struct arena *arena, struct vector *out)
{
    struct vector left, array;
    struct found found = start_found(in->row_count, arena);
    bool is_done;
    TRY(eval_left(ex, px, in, arena, &left, &found, &is_done));
    if (is_done) {
        answer(&found, in->row_count, !px->negated, arena, out);
        return STATUS_OK;
    }
    TRY(px__eval(ex, px->args[1], in, arena, &array));
    if (array.is_constant) {
        TRY(compare_array(ex, px, &left, &array, 0, in->row_count, arena, &found));
    }
    for (unsigned i = 0; !array.is_constant && i < in->row_count; i++) {
        struct vector one;
        struct found at = {found.hit + i, found.unknown + i};
        uint16_t row = (uint16_t)i;
        vector__gather(&one, &left, &row, 1, arena);
        TRY(compare_array(ex, px, &one, &array, i, 1, arena, &at));
    }
    answer(&found, in->row_count, !px->negated, arena, out); /* ALL: a miss decides: false */
    return STATUS_OK;
}

/* ARRAY[ARRAY[1,2], ARRAY[3,4]]: the elements are arrays of one shape. */
static enum status
add_inner_array(struct execution *ex, const struct type *type, const struct value *value,
                unsigned no, struct array_shape *shape, struct array_builder *builder)
{
    struct array_shape inner = {0};
    struct array array = {0};
    if (!value->is_null) {
        array = array_open(type, value->bytes);
        inner = array.shape;
    }
    size_t size = inner.dimensions * sizeof(int32_t);
    if (no > 0 && (inner.dimensions + 1 != shape->dimensions ||
                   memcmp(inner.sizes, shape->sizes + 1, size) != 0 ||
                   memcmp(inner.lower, shape->lower + 1, size) != 0)) {
        return diag_fail(ex->cx->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "multidimensional arrays must have array expressions with matching "
                         "dimensions");
    }
    if (inner.dimensions == ARRAY_DIMENSIONS_MAX) {
        return diag_fail(ex->cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "number of array dimensions (%u) exceeds the maximum allowed (%d)",
                         inner.dimensions + 1, ARRAY_DIMENSIONS_MAX);
    }
    shape->dimensions = inner.dimensions + 1;
    memcpy(shape->sizes + 1, inner.sizes, size);
    for (unsigned i = 0; i < inner.dimensions; i++) {
        shape->lower[i + 1] = no == 0 ? inner.lower[i] : shape->lower[i + 1];
    }
    struct value element;
    while (array_next(&array, &element)) {
        array_add(builder, &element);
    }
    return STATUS_OK;
}

static enum status
make_array(struct execution *ex, const struct px *px, const struct vector *args, unsigned row,
           struct arena *arena, struct value *out)
{
    struct array_builder builder;
    struct array_shape shape = {
        .dimensions = 1, .sizes = {(int32_t)px->arg_count}, .lower = {1}};
    enum status status = STATUS_OK;
    array_begin(&builder, px->type->element_type);
    for (unsigned a = 0; a < px->arg_count && status == STATUS_OK; a++) {
        struct value value;
        vector_get(&args[a], row, &value);
        if (args[a].type == px->type) {
            status = add_inner_array(ex, px->type, &value, a, &shape, &builder);
        } else {
            array_add(&builder, &value);
        }
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    *out = (struct value){.bytes = array_finish_shaped(&builder, &shape, arena)};
    return STATUS_OK;
}

static enum status
eval_array(struct execution *ex, const struct px *px, const struct batch *in,
           struct arena *arena, struct vector *out)
{
    struct vector *args = arena_array(arena, struct vector, MAX(px->arg_count, 1U));
    for (unsigned a = 0; a < px->arg_count; a++) {
        TRY(px__eval(ex, px->args[a], in, arena, &args[a]));
    }
    vector_init(out, px->type, in->row_count, arena);
    for (unsigned i = 0; i < in->row_count; i++) {
        struct value value;
        TRY(make_array(ex, px, args, i, arena, &value));
        vector_set(out, i, &value);
    }
    return STATUS_OK;
}

enum status
px__eval_list(struct execution *ex, const struct px *px, const struct batch *in,
              struct arena *arena, struct vector *out)
{
    switch (px->kind) {
    case EXPR_IN_LIST:
        return eval_in_list(ex, px, in, arena, out);
    case EXPR_ANY_ARRAY:
        return eval_any_array(ex, px, in, arena, out);
    default:
        return eval_array(ex, px, in, arena, out);
    }
}
