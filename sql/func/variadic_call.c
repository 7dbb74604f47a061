/* variadic_call.c: f(a, VARIADIC array): a call whose number of arguments differs by row.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

/* Arguments: the oid of the function, its leading arguments, the array. */
DEFINE_ROWS_OF(variadic_call, call->arg_count)
{
    const struct func *func = func_by_oid(v[0].u32);
    unsigned last = call->arg_count - 1;
    if (func == NULL || !func->variadic) {
        return func__unsupported(call, "VARIADIC");
    }
    struct array array =
        v[last].is_null ? (struct array){0} : array_open(types[last], v[last].bytes);
    struct func_call inner = *call;
    inner.arg_count = last - 1 + array.count;
    inner.state = NULL;
    inner.state_arena = call->arena;
    TRY(func__check_room(call, call->arena,
                         inner.arg_count * (sizeof(struct vector) + 2 * sizeof(struct value))));
    struct vector *args = arena_array(call->arena, struct vector, inner.arg_count + 1), result;
    out->is_null =
        v[last].is_null && func->run != format_any; /* to format() NULL is an empty array */
    for (unsigned i = 0; i < inner.arg_count; i++) {
        struct value value = v[MIN(i + 1, last)];
        bool is_element = i + 1 >= last && array_next(&array, &value);
        vector_set_constant(&args[i], is_element ? array.element : types[i + 1], &value,
                            call->arena);
        out->is_null |= func->strict && value.is_null;
    }
    if (!out->is_null) {
        vector_init(&result, call->result_type, 1, call->arena);
        TRY(func->run(&inner, args, 1, &result));
        vector_get(&result, 0, out);
    }
    return STATUS_OK;
}
