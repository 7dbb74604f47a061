/* key_program.h: expressions of indexes as programs that storage runs.
 *
 * Promises: a program needs no catalog, no session and no setting: storage runs it on every
 *           node, also while the log is applied. What key_program_make() gives can be opened.
 * Thread:   making: the session's. The operations: any.
 * Fails:    0A000 for what cannot be kept (ranges of users, domains with constraints).
 * See:      storage/heap/index/key_program.h, docs/format/key_program.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "storage/heap/index/key_program.h"

struct key_program_source {
    const struct table_def *table; /* columns are those of range 0 */
    unsigned expr_count;           /* the computed columns, in order */
    struct expr *const *exprs;
    struct expr *condition; /* NULL: all rows */
    unsigned read_count;    /* columns that they read, from 0 */
    const uint16_t *reads;
    bool may_omit_keys; /* as in struct index_exprs */
};
/* The bytes lie in cx->arena. */
MUST_CHECK enum status key_program_make(struct sql_context *cx,
                                        const struct key_program_source *source,
                                        struct slice *bytes_out);

/* For store_options.key_programs. */
extern const struct key_program_ops sql_key_programs;
