/* key_program_steps.h: a running call of steps (key_program_steps.c, key_program_buffers.c).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/key_program_internal.h"

#define STEPS_OF_OPERATION 8U
#define BYTES_OF_STEP 8U

struct key_frame {
    struct execution *ex;
    struct arena arena;      /* of the last expression */
    struct arena_mark empty; /* of that arena, which keeps its first chunk */
    struct diag *diag;
    struct batch variables;
    struct buf *bytes;           /* of each variable */
    struct key_buffer **buffers; /* by the variable that counts the rows; else NULL */
    struct arena *call_arena;    /* lasts as long as the call */
    unsigned leaving;            /* the label of the list that is being left; 0: none */
};

/* A statement. `args` are those behind the head. */
struct key_statement {
    unsigned no, count;
    struct px *const *args;
};

/* The value lasts until f->arena is rewound, which each statement may do. */
MUST_CHECK enum status key_frame__evaluate(struct key_frame *f, const struct px *px,
                                           struct vector *result_out);
/* Copies the value, which may lie in the bytes of the variable itself. */
void key_frame__set(struct key_frame *f, unsigned no, struct value value);
/* XX000, for a step that no translation writes. */
enum status key_frame__malformed(struct diag *diag);

/* ---- key_program_buffers.c ---- */
typedef enum status key_statement_fn(struct key_frame *f, struct key_statement step);
key_statement_fn key_buffer__clear, key_buffer__append, key_buffer__find, key_buffer__fetch,
    key_buffer__sort, key_buffer__expand, key_buffer__aggregate;
/* These look up the function that the constant `oid` names, and note it there. False: this
 * version has none. */
bool key_buffer__link_expand(struct px *oid);
bool key_buffer__link_aggregate(struct px *oid);
void key_buffer__deinit(struct key_buffer *buffer); /* NULL is fine */
