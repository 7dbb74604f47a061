/* lifted.h: literals that have become parameters of a plan, so that it serves other texts.
 *
 * Promises: a text of the same shape that has no lifted_misfit() and whose values can be read
 *           gets from that plan the answer that it would get from its own.
 * Owns:     all lies in the arena of the plan.
 * Thread:   the session's.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/free_literals.h"
#include "sql/parse/shape.h"

struct lifted {
    unsigned count;                   /* of parameters */
    struct lifted_param *params;      /* $1 first */
    struct value *values;             /* in the text that was bound */
    unsigned first_no, literal_count; /* the literals of the text that its statement has */
    struct lifted_literal *literals;  /* one for each of those */
    struct lifted_node *nodes;        /* the constants that have become parameters */
    struct lifted_key *keys;          /* values that parameters must not take */
    bool has_names;                   /* some parameters need lifted_find_names() */
    unsigned apart_count;             /* 0: no parameter is among them */
    struct lifted_apart *apart;       /* parameters and constants that must all differ */
};

struct lift_request {
    const char *text;
    unsigned offset, size; /* of the statement in the text */
    struct query *query;   /* it was just bound from `text`, with `matches` */
    struct literal_matches *matches;
    const bool *varied; /* by literal of the text: it has had other values; or NULL */
    bool opens_counts;  /* lift those of LIMIT and OFFSET that have varied */
};

/* Makes parameters of the free literals of the query. Matched ones share a parameter. */
struct lifted *lifted_make(struct sql_context *cx, const struct lift_request *request);
/* Makes constants of them again. */
void lifted_undo(const struct lifted *lifted);

/* Returns the highest use of a literal that `text` spells in a way that the plan cannot take,
 * or LITERAL_UNUSED if it fits. `shape` is that of `text`, with the key of the bound text. */
enum literal_use lifted_misfit(const struct sql_context *cx, const struct lifted *lifted,
                               const char *text, const struct shape *shape);
/* Returns a hash of the literals that are fixed in any plan, and of LIMIT and OFFSET. */
uint64_t lifted_hash_fixed(const struct lifted *lifted, const char *text,
                           const struct shape *shape);
/* Sets the flags of the literals that are parameters, or have other spellings in `text`. */
void lifted_note_varied(const struct lifted *lifted, const char *text,
                        const struct shape *shape, bool *varied_io);
/* Returns the values of the parameters in cx->arena, or NULL if one is not valid. As in the
 * binder, cx->now_was_read and cx->style_was_read may be set. Those with names are NULL. */
struct value *lifted_read(struct sql_context *cx, const struct lifted *lifted, const char *text,
                          const struct shape *shape);
/* Looks up the names in cx->catalog. Changed values are given as a copy in cx->arena.
 * Returns false if the text has to be bound itself. `literals` are all those of `text`. */
bool lifted_find_names(struct sql_context *cx, const struct lifted *lifted, const char *text,
                       const struct shape_literal *literals, const struct value **values_io);
