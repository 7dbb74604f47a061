/* key_program_internal.h: a program in memory (key_program*.c only).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "sql/exec/key_program.h"
#include "sql/func/key_basis.h"

#define KEY_PROGRAM_DEPTH_MAX 100U /* no thread's stack is too small for it */

/* What a program consists of; px lie in somebody's arena. */
struct key_program_parts {
    unsigned read_count, expr_count, state_count;
    const struct type **read_types;
    struct px **exprs;
    struct px *condition; /* NULL: all rows */
    struct key_basis basis;
};
/* False: there is something that cannot be written. */
bool key_program__encode(const struct key_program_parts *parts, struct buf *out);
/* False: these bytes are no program of this version. */
bool key_program__decode(struct slice bytes, struct arena *arena,
                         struct key_program_parts *parts_out);
