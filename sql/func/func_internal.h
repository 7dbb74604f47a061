/* func_internal.h: what the function table and name resolution share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

/* ---- series.c ---- */
const struct set_func *func__set_funcs(unsigned *count_out);

/* ---- table.c ---- */
/* The first row of func_table() or operator_table() from `no` on whose function may have this
 * name; else the count of rows. */
unsigned func__next_function_like(const char *name, unsigned no);
unsigned func__next_operator_like(const char *name, unsigned no);
/* The function of the first operator whose function has this oid; NULL: there is none. */
const struct func *func__of_operator_by_oid(uint32_t oid);

/* ---- resolve.c ---- */
/* Would the value go there without being asked to? */
bool func__can_coerce(const struct type *from, const struct type *to);
