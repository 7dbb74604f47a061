/* key_program_internal.h: a program in memory (key_program*.c only).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "sql/exec/key_program.h"
#include "sql/func/key_basis.h"

#define KEY_PROGRAM_BYTES_MAX ((size_t)256 << 10) /* it goes into the log in one piece */
#define KEY_PROGRAM_DEPTH_MAX 100U                /* no thread's stack is too small for it */

/* What a program consists of; px lie in somebody's arena. */
struct key_program_parts {
    unsigned read_count, expr_count, state_count;
    const struct type **read_types;
    struct px **exprs;
    struct px *condition; /* NULL: all rows */
    struct key_basis basis;
    enum database_encoding encoding;
};
/* What one run needs. */
struct key_machine {
    struct sql_context cx;
    struct execution *ex;
    struct scratch scratch;
    struct vector *columns;
    struct key_frame *frame; /* of the innermost call of steps; NULL: none */
};

/* Makes a call of `key_step` that has just been read ready to run. False: it is malformed. */
bool key_program__read_step(struct arena *arena, struct px *px);
/* False: there is something that cannot be written. */
bool key_program__encode(const struct key_program_parts *parts, struct buf *out);
/* False: these bytes are no program of this version. */
bool key_program__decode(struct slice bytes, struct arena *arena,
                         struct key_program_parts *parts_out);
/* The rules of the zones that `source` names, for key_basis.zones, in cx->arena. `parts` has
 * the compiled expressions. 0A000 if they compute a zone's name, or need rules before finalize;
 * 22023 if this node does not know a zone. */
MUST_CHECK enum status key_program__find_zones(struct sql_context *cx,
                                               const struct key_program_source *source,
                                               const struct key_program_parts *parts,
                                               struct slice *zones_out);
