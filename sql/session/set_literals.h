/* set_literals.h: the literals that are read from a statement's tree, and not from a plan.
 *
 * They are the values of a SET, and the name and value of a set_config() that a router repeats.
 *
 * Promises: set_literals_replace() gives the tree that the parser makes of the other text,
 *           except for positions.
 * Thread:   pure functions.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/parse/shape.h"

struct ast_statement;

enum set_literals {
    SET_LITERALS_NONE, /* only its plan has literals */
    SET_LITERALS_FREE, /* set_literals_replace() can put in those of another text */
    SET_LITERALS_FIXED /* another text must spell the statement in the same way */
};

/* `ast` is a statement of `text`, and `shape` is that of `text`. */
enum set_literals set_literals_find(const struct ast_statement *ast, const char *text,
                                    const struct shape *shape, struct arena *arena);
/* `ast_io` is a shallow copy of a statement with free literals, and has its place in `text`. */
void set_literals_replace(struct ast_statement *ast_io, const char *text,
                          const struct shape *shape, struct arena *arena);
