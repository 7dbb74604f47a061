/* aggregate_bits.c: bit_and(), bit_or() and bit_xor() of integers.
 * SPDX-License-Identifier: Apache-2.0 */

#include "sql/func/aggregate_internal.h"

#define DEFINE_UPDATE(name, OPERATOR)                                                          \
    enum status name##_update(UPDATE_PARAMETERS)                                               \
    {                                                                                          \
        UNUSED(call);                                                                          \
        EACH_VALUE(i)                                                                          \
        {                                                                                      \
            struct bitwise_state *s = states[i];                                               \
            struct value value;                                                                \
            vector_get(&args[0], i, &value);                                                   \
            int64_t bits = value_integer(args[0].type, &value);                                \
            s->bits = s->has_value ? s->bits OPERATOR bits : bits;                             \
            s->has_value = true;                                                               \
        }                                                                                      \
        return STATUS_OK;                                                                      \
    }
DEFINE_UPDATE(bit_and, &)
DEFINE_UPDATE(bit_or, |)
DEFINE_UPDATE(bit_xor, ^)

enum status
bitwise_finish(FINISH_PARAMETERS)
{
    const struct bitwise_state *s = state;
    *out = value_of_integer(call->result_type, s->bits);
    out->is_null = !s->has_value;
    return STATUS_OK;
}
