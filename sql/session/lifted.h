/* lifted.h: literals that have become parameters of a plan, so that it serves other texts.
 *
 * Promises: a text of the same shape that lifted_fits() and whose values can be read gets from
 *           that plan the answer that it would get from its own.
 * Owns:     all lies in the arena of the plan.
 * Thread:   the session's.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/parse/shape.h"

struct lifted {
    unsigned count;              /* of parameters */
    struct lifted_param *params; /* $1 first */
    struct value *values;        /* in the text that was bound */
    struct slice *fixed;         /* by literal: the spelling that it must have; or empty */
    bool *is_count;              /* by literal: it stands in LIMIT or OFFSET */
    bool has_open_counts;        /* those are parameters, too */
};

/* Makes parameters of the free literals of `query`, which was just bound from `text`. */
struct lifted *lifted_make(struct sql_context *cx, const char *text, struct query *query,
                           bool opens_counts);
/* Makes constants of them again. */
void lifted_undo(const struct lifted *lifted);

/* `shape` is that of `text`, and has the key of the text that was bound. */
bool lifted_fits(const struct lifted *lifted, const char *text, const struct shape *shape);
/* Would it fit if LIMIT and OFFSET were parameters? */
bool lifted_fits_but_counts(const struct lifted *lifted, const char *text,
                            const struct shape *shape);
/* Returns a hash of the literals that lifted_fits() compares, and of LIMIT and OFFSET. */
uint64_t lifted_hash_fixed(const struct lifted *lifted, const char *text,
                           const struct shape *shape);
/* Returns the values of the parameters in cx->arena, or NULL if one is not valid. As in the
 * binder, cx->now_was_read and cx->style_was_read may be set. */
struct value *lifted_read(struct sql_context *cx, const struct lifted *lifted, const char *text,
                          const struct shape *shape);
