/* lifted.h: literals that have become parameters of a plan, so that it serves other texts.
 *
 * Promises: a text of the same shape that lifted_fits() and whose values can be read gets from
 *           that plan the answer that it would get from its own.
 * Owns:     all lies in the arena of the plan.
 * Thread:   the session's.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/free_literals.h"
#include "sql/parse/shape.h"

struct lifted {
    unsigned count;                  /* of parameters */
    struct lifted_param *params;     /* $1 first */
    struct value *values;            /* in the text that was bound */
    struct lifted_literal *literals; /* in the order of the text */
    struct lifted_node *nodes;       /* the constants that have become parameters */
    bool has_open_counts;            /* the literals of LIMIT and OFFSET are parameters, too */
};

struct lift_request {
    const char *text;
    struct query *query; /* it was just bound from `text`, with `matches` */
    struct literal_matches *matches;
    const bool *varied; /* by literal: lift it even if it steers the plan; or NULL */
    bool opens_counts;
};

/* Makes parameters of the free literals of the query. Matched ones share a parameter. */
struct lifted *lifted_make(struct sql_context *cx, const struct lift_request *request);
/* Makes constants of them again. */
void lifted_undo(const struct lifted *lifted);

/* `shape` is that of `text`, and has the key of the text that was bound. */
bool lifted_fits(const struct lifted *lifted, const char *text, const struct shape *shape);
/* Would a plan for both texts be possible, but only with parameters in LIMIT and OFFSET? */
bool lifted_counts_keep_out(const struct lifted *lifted, const char *text,
                            const struct shape *shape);
/* Returns a hash of the literals that are fixed in any plan, and of LIMIT and OFFSET. */
uint64_t lifted_hash_fixed(const struct lifted *lifted, const char *text,
                           const struct shape *shape);
/* Sets the flags of the literals that are parameters, or have other spellings in `text`. */
void lifted_note_varied(const struct lifted *lifted, const char *text,
                        const struct shape *shape, bool *varied_io);
/* Returns the values of the parameters in cx->arena, or NULL if one is not valid. As in the
 * binder, cx->now_was_read and cx->style_was_read may be set. */
struct value *lifted_read(struct sql_context *cx, const struct lifted *lifted, const char *text,
                          const struct shape *shape);
