/* array_search.c: finding elements in arrays.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

static bool
same(const struct type *type, const struct value *a, const struct value *b)
{
    return a->is_null || b->is_null ? a->is_null && b->is_null : value_compare(type, a, b) == 0;
}

/* ---- @>, <@, &&: the elements of one array by their hashes ---- */

struct element_set {
    const struct type *type;
    unsigned mask; /* of `heads` */
    struct element {
        struct value value;
        uint64_t hash;
        struct element *next;
    } * *heads;
};

static enum status
make_set(struct func_call *call, const struct type *type, struct slice bytes,
         struct element_set *set)
{
    struct array array = array_open(type, bytes);
    unsigned head_count = 16;
    while (head_count < array.count) {
        head_count *= 2;
    }
    TRY(func__check_room(call, call->arena, array.count * 2 * sizeof(struct element)));
    *set = (struct element_set){.type = array.element, .mask = head_count - 1};
    set->heads = arena_array(call->arena, struct element *, head_count);
    struct value value;
    while (array_next(&array, &value) && !waiter_work(ROW_STEPS)) {
        if (!value.is_null) {
            struct element *element = arena_alloc(call->arena, sizeof(*element));
            element->value = value;
            element->hash = value_hash(set->type, &value);
            element->next = set->heads[element->hash & set->mask];
            set->heads[element->hash & set->mask] = element;
        }
    }
    return STATUS_OK;
}

static bool
has_element(const struct element_set *set, const struct value *value)
{
    uint64_t hash = value_hash(set->type, value);
    const struct element *element = set->heads[hash & set->mask];
    while (element != NULL && !waiter_work(1) &&
           (element->hash != hash || value_compare(set->type, &element->value, value) != 0)) {
        element = element->next;
    }
    return element != NULL;
}

/* Are all (or any) elements of `some` in `whole`? */
static enum status
search(struct func_call *call, const struct type *type, struct slice whole, struct slice some,
       bool all, struct value *out)
{
    struct arena_mark mark = arena_mark(call->arena);
    struct element_set set;
    TRY(make_set(call, type, whole, &set));
    struct array array = array_open(type, some);
    struct value value;
    bool answer = all;
    while (answer == all && array_next(&array, &value) && !waiter_work(ROW_STEPS)) {
        answer = !value.is_null && has_element(&set, &value);
    }
    arena_rewind(call->arena, mark);
    out->b = answer;
    return STATUS_OK;
}
DEFINE_ROWS_OF(array_contains, 2)
{
    return search(call, types[0], v[0].bytes, v[1].bytes, true, out);
}
DEFINE_ROWS_OF(array_contained, 2)
{
    return search(call, types[0], v[1].bytes, v[0].bytes, true, out);
}
DEFINE_ROWS_OF(array_overlaps, 2)
{
    return search(call, types[0], v[0].bytes, v[1].bytes, false, out);
}

/* ---- places ---- */

static enum status
refuse_dimensions(struct func_call *call, const struct array *array, const char *what)
{
    return array->shape.dimensions <= 1
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "%s multidimensional arrays is not supported", what);
}

DEFINE_ROWS_OF(array_position, call->arg_count)
{
    out->is_null = true;
    if (v[0].is_null) {
        return STATUS_OK;
    }
    struct array array = array_open(types[0], v[0].bytes);
    TRY(refuse_dimensions(call, &array, "searching for elements in"));
    bool has_start = call->arg_count == 3;
    struct value value;
    while (out->is_null && array_next(&array, &value) && !waiter_work(ROW_STEPS)) {
        if (v[1].is_null && !value.is_null) {
            continue; /* PostgreSQL checks the start only if the array can have a match. */
        }
        if (has_start && v[2].is_null) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                             "initial position must not be null");
        }
        int32_t at = array.shape.lower[0] + (int32_t)array.position - 1;
        if ((!has_start || at >= v[2].i32) && same(array.element, &value, &v[1])) {
            *out = (struct value){.i32 = at};
        }
    }
    return STATUS_OK;
}
DEFINE_ROWS_OF(array_positions, 2)
{
    out->is_null = v[0].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct array array = array_open(types[0], v[0].bytes);
    TRY(refuse_dimensions(call, &array, "searching for elements in"));
    struct array_builder places;
    struct value value;
    array_begin(&places, TYPE_INT4);
    while (array_next(&array, &value) && !waiter_work(ROW_STEPS)) {
        if (same(array.element, &value, &v[1])) {
            array_add(&places, &(struct value){.i32 = array.shape.lower[0] +
                                                      (int32_t)array.position - 1});
        }
    }
    out->bytes = array_finish(&places, call->arena);
    return STATUS_OK;
}

/* All elements but those equal to v[1], or v[2] in their place (`replaces`). */
static enum status
change_elements(struct func_call *call, const struct type *type, const struct value *v,
                bool replaces, struct value *out)
{
    out->is_null = v[0].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct array array = array_open(type, v[0].bytes);
    TRY(replaces ? STATUS_OK : refuse_dimensions(call, &array, "removing elements from"));
    struct array_builder kept;
    struct value value;
    array_begin(&kept, array.element);
    while (array_next(&array, &value) && !waiter_work(ROW_STEPS)) {
        bool hit = same(array.element, &value, &v[1]);
        if (!hit || replaces) {
            array_add(&kept, hit ? &v[2] : &value);
        }
    }
    struct array_shape shape = array.shape;
    shape.sizes[0] = replaces ? shape.sizes[0] : (int32_t)kept.count;
    out->bytes = array_finish_shaped(&kept, &shape, call->arena);
    return STATUS_OK;
}
DEFINE_ROWS_OF(array_remove, 2)
{
    return change_elements(call, types[0], v, false, out);
}
DEFINE_ROWS_OF(array_replace, 3)
{
    return change_elements(call, types[0], v, true, out);
}
