/* func_internal.h: what the function table and name resolution share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

/* ---- series.c ---- */
const struct set_func *func__set_funcs(unsigned *count_out);

/* ---- resolve.c ---- */
/* Would the value go there without being asked to? */
bool func__can_coerce(const struct type *from, const struct type *to);
