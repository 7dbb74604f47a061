/* aggregate_bits.c: bit_and(), bit_or() and bit_xor() of integers and bit strings.
 * SPDX-License-Identifier: Apache-2.0 */

#include "sql/func/aggregate/aggregate_states.h"

#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/bits.h"

enum bit_operation { BIT_AND, BIT_OR, BIT_XOR };

static int64_t
combine(enum bit_operation operation, int64_t a, int64_t b)
{
    return operation == BIT_AND ? a & b : operation == BIT_OR ? a | b : a ^ b;
}

static enum status
add_string(struct func_call *call, enum bit_operation operation, struct bitwise_state *s,
           struct slice string)
{
    static const char *const names[] = {"AND", "OR", "XOR"};
    if (!s->has_value) {
        TRY(func__check_room(call, call->state_arena, string.size));
        func__keep(&s->string, call->state_arena, string);
        return STATUS_OK;
    }
    if (memcmp(s->string.data, string.data, BITS_HEADER) != 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_STRING_DATA_LENGTH_MISMATCH,
                         "cannot %s bit strings of different sizes", names[operation]);
    }
    for (size_t i = BITS_HEADER; i < string.size; i++) {
        s->string.data[i] = (uint8_t)combine(operation, s->string.data[i], string.data[i]);
    }
    return func__row_done(call, string.size);
}

static enum status
update(UPDATE_PARAMETERS, enum bit_operation operation)
{
    EACH_VALUE(i)
    {
        struct bitwise_state *s = states[i];
        struct value value;
        vector_get(&args[0], i, &value);
        if (args[0].type->physical == PHYSICAL_BYTES) {
            TRY(add_string(call, operation, s, value.bytes));
        } else {
            int64_t bits = value_integer(args[0].type, &value);
            s->bits = s->has_value ? combine(operation, s->bits, bits) : bits;
        }
        s->has_value = true;
    }
    return STATUS_OK;
}

enum status
bit_and_update(UPDATE_PARAMETERS)
{
    return update(call, states, args, count, BIT_AND);
}

enum status
bit_or_update(UPDATE_PARAMETERS)
{
    return update(call, states, args, count, BIT_OR);
}

enum status
bit_xor_update(UPDATE_PARAMETERS)
{
    return update(call, states, args, count, BIT_XOR);
}

enum status
bitwise_finish(FINISH_PARAMETERS)
{
    const struct bitwise_state *s = state;
    *out = call->result_type == TYPE_BIT
               ? (struct value){.bytes = arena_copy(call->arena,
                                                    slice_make(s->string.data, s->string.size))}
               : value_of_integer(call->result_type, s->bits);
    out->is_null = !s->has_value;
    return STATUS_OK;
}
