/* hashed_list.c: IN (..), = ANY and <> ALL by a hash table, for a long list that is the same
 * during a whole run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

#define ROWS_BEFORE_HASHING 8U

/* It lies in the arena of the run. */
struct hashed_list {
    unsigned rows_asked;
    const struct type *type; /* of `values`: all integers are bigint */
    struct value *values;
    unsigned count;
    uint32_t *places; /* numbers in `values`, from 1; NULL: there is no table yet */
    uint64_t place_mask;
    bool has_null; /* or the array itself is NULL */
};

static struct value
as_key(const struct type *type, struct value value)
{
    return type_is_integer(type) && !value.is_null
               ? (struct value){.i64 = value_integer(type, &value)}
               : value;
}

/* The place that has the key, or else the empty one where it belongs. */
static uint32_t *
find_place(const struct hashed_list *list, const struct value *key)
{
    uint64_t at = value_hash(list->type, key) & list->place_mask;
    while (list->places[at] != 0 &&
           value_compare(list->type, &list->values[list->places[at] - 1], key) != 0) {
        at = (at + 1) & list->place_mask;
    }
    return &list->places[at];
}

static enum status
read_values(struct execution *ex, const struct px *px, struct hashed_list *list)
{
    struct arena *arena = &ex->run_arena;
    const struct type *type = px->args[1]->type;
    if (px->kind == EXPR_ANY_ARRAY) {
        struct value array;
        TRY(px__value(ex, px->args[1], arena, &array));
        list->has_null = array.is_null;
        TRY(array.is_null ? STATUS_OK
                          : array__values(ex, type, arena_copy(arena, array.bytes), arena,
                                          &list->values, &list->count));
        for (unsigned i = 0; i < list->count; i++) {
            list->values[i] = as_key(type->element_type, list->values[i]);
        }
        return STATUS_OK;
    }
    list->values = arena_array(arena, struct value, px->arg_count);
    for (unsigned i = 1; i < px->arg_count; i++) {
        struct value value;
        TRY(px__value(ex, px->args[i], arena, &value));
        list->values[i - 1] =
            as_key(px->args[i]->type, value__copy(px->args[i]->type, &value, arena));
    }
    list->count = px->arg_count - 1;
    return STATUS_OK;
}

static enum status
build(struct execution *ex, const struct px *px, struct hashed_list *list)
{
    list->type = type_is_integer(px->args[0]->type) ? TYPE_INT8 : px->args[0]->type;
    TRY(read_values(ex, px, list));
    size_t size = 4;
    while (size < 2 * (size_t)list->count) {
        size *= 2;
    }
    list->places = arena_array(&ex->run_arena, uint32_t, size);
    list->place_mask = size - 1;
    for (unsigned i = 0; i < list->count; i++) {
        if (list->values[i].is_null) {
            list->has_null = true;
        } else {
            *find_place(list, &list->values[i]) = i + 1;
        }
    }
    return STATUS_OK;
}

enum status
hashed_list__find(struct execution *ex, const struct px *px, const struct vector *left,
                  unsigned count, uint8_t *hit, uint8_t *unknown, bool *is_done_out)
{
    void **state = &ex->func_states[px->list_no - 1];
    *state = *state != NULL ? *state : arena_new(&ex->run_arena, struct hashed_list);
    struct hashed_list *list = *state;
    list->rows_asked = MIN(list->rows_asked + count, ROWS_BEFORE_HASHING);
    *is_done_out = list->rows_asked == ROWS_BEFORE_HASHING;
    if (!*is_done_out) {
        return STATUS_OK;
    }
    TRY(list->places == NULL ? build(ex, px, list) : STATUS_OK);
    for (unsigned i = 0; i < count; i++) {
        struct value key;
        vector_get(left, i, &key);
        key = as_key(px->args[0]->type, key);
        hit[i] = !key.is_null && *find_place(list, &key) != 0;
        unknown[i] = list->has_null || (key.is_null && list->count > 0);
    }
    return waiter_report_work(ex->cx->diag);
}
