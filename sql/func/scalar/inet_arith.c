/* inet_arith.c: addresses as numbers: bit operators, sums and differences.
 * SPDX-License-Identifier: Apache-2.0 */

#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/inet.h"

static unsigned __int128
number_of(const struct inet *inet)
{
    unsigned __int128 number = 0;
    for (unsigned i = 0; i < inet->size; i++) {
        number = number << 8 | inet->address[i];
    }
    return number;
}

static enum status
give(struct func_call *call, struct inet inet, unsigned __int128 number, struct value *out)
{
    for (unsigned i = inet.size; i-- > 0; number >>= 8) {
        inet.address[i] = (uint8_t)number;
    }
    out->bytes = inet_encode(&inet, call->arena);
    return STATUS_OK;
}

/* Both get the longer of the two prefixes. */
static enum status
open_pair(struct func_call *call, const struct value *v, const char *verb, struct inet pair[2])
{
    pair[0] = inet_open(v[0].bytes);
    pair[1] = inet_open(v[1].bytes);
    pair[0].bits = pair[1].bits = MAX(pair[0].bits, pair[1].bits);
    return pair[0].size == pair[1].size
               ? STATUS_OK
               : func__invalid(call,
                               arena_printf(call->arena,
                                            "cannot %s inet values of different sizes", verb));
}

DEFINE_ROWS(inetnot, 1)
{
    struct inet inet = inet_open(v[0].bytes);
    return give(call, inet, ~number_of(&inet), out);
}

DEFINE_ROWS(inetand, 2)
{
    struct inet pair[2];
    TRY(open_pair(call, v, "AND", pair));
    return give(call, pair[0], number_of(&pair[0]) & number_of(&pair[1]), out);
}

DEFINE_ROWS(inetor, 2)
{
    struct inet pair[2];
    TRY(open_pair(call, v, "OR", pair));
    return give(call, pair[0], number_of(&pair[0]) | number_of(&pair[1]), out);
}

DEFINE_ROWS(inetmi, 2)
{
    struct inet pair[2];
    TRY(open_pair(call, v, "subtract", pair));
    return __builtin_sub_overflow(number_of(&pair[0]), number_of(&pair[1]), &out->i64)
               ? func__out_of_range(call, "result is")
               : STATUS_OK;
}

static enum status
move(struct func_call *call, struct slice bytes, __int128 distance, struct value *out)
{
    struct inet inet = inet_open(bytes);
    unsigned __int128 sum;
    return __builtin_add_overflow(number_of(&inet), distance, &sum) ||
                   (inet.size == 4 && sum > UINT32_MAX)
               ? func__out_of_range(call, "result is")
               : give(call, inet, sum, out);
}

DEFINE_ROWS(inetpl, 2)
{
    return move(call, v[0].bytes, v[1].i64, out);
}

DEFINE_ROWS(int8pl_inet, 2)
{
    return move(call, v[1].bytes, v[0].i64, out);
}

DEFINE_ROWS(inetmi_int8, 2)
{
    return move(call, v[0].bytes, -(__int128)v[1].i64, out);
}
