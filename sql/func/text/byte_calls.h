/* byte_calls.h: calls of functions in a database whose characters are bytes.
 *
 * Most functions see only characters, and need nothing. byte_calls.c lists those that see the
 * bytes of an argument. The few that make a character out of a number or of bytes look at
 * func_encoding() themselves.
 * Thread:   pure functions.
 * See:      sql/types/database_encoding.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/func/func.h"

static inline enum database_encoding
func_encoding(const struct func_call *call)
{
    return call->cx == NULL ? DATABASE_UTF8 : call->cx->encoding;
}

MUST_CHECK enum status func_run_on_bytes(const struct func *func, struct func_call *call,
                                         const struct vector *args, unsigned count,
                                         struct vector *result);

/* Calls `func->run` with the meaning that it has in the database of the call. */
static inline MUST_CHECK enum status
func_run(const struct func *func, struct func_call *call, const struct vector *args,
         unsigned count, struct vector *result)
{
    return LIKELY(func_encoding(call) == DATABASE_UTF8)
               ? func->run(call, args, count, result)
               : func_run_on_bytes(func, call, args, count, result);
}

/* For an extension's function that takes values in place of vectors: gives the arguments as it
 * must see them. A copy lies in call->arena. */
MUST_CHECK enum status func_adapt_values(const struct func *func, struct func_call *call,
                                         const struct value **args_io);
