/* json_search.h: how functions find a field or an element. Their searches in one large jsonb
 * share offsets: those of a batch of rows, or those of the PL/pgSQL variable that holds it.
 *
 * Thread:   a call's.
 * See:      sql/types/json_offsets.h
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/implement.h"
#include "sql/types/json_offsets.h"

/* It is the `state` of a call between begin and end. No document that is searched may change
 * or go meanwhile. */
struct json_searches {
    struct json_offsets offsets;
    void *state; /* the function's own */
};
void func__begin_searches(struct func_call *call, struct json_searches *searches);
void func__end_searches(struct func_call *call);

/* As DEFINE_ROWS_OF, for a function that searches. */
#define DEFINE_SEARCH(name)                                                                    \
    static enum status name##_row(struct func_call *call, const struct type *const *types,     \
                                  const struct value *v, struct value *out);                   \
    enum status name(FUNC_PARAMETERS)                                                          \
    {                                                                                          \
        return func__run_searches(call, args, count, result, name##_row);                      \
    }                                                                                          \
    static enum status name##_row(struct func_call *call, const struct type *const *types,     \
                                  const struct value *v, struct value *out)
MUST_CHECK enum status func__run_searches(FUNC_PARAMETERS, func_typed_row_fn row);

/* As json_field(), json_element() and json_seek_field(). */
bool func__find_field(struct func_call *call, const struct json *object, struct slice key,
                      struct json *value_out);
bool func__find_element(struct func_call *call, const struct json *array, int32_t number,
                        struct json *value_out);
bool func__seek_field(struct func_call *call, struct json_items *fields, struct slice key,
                      struct json *value_out);
/* The elements of a jsonb array from that one on, which must be there. */
struct json_items func__elements_from(struct func_call *call, const struct json *array,
                                      uint32_t number);
