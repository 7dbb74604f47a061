/* written.h: what the binder notes of a statement that is only shown.
 *
 * Such a statement is bound as it was written: a view that it changes is not opened, and the
 * values of an INSERT stay apart and in their places. Parts that a bound tree merges or drops,
 * such as the subscripts of SET a[1], are noted under their nodes of the parse tree.
 * Owns:   notes lie in the binder's arena.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind_internal.h"

struct written_note {
    const struct written_note *next;
    const void *key;
    const struct expr *expr;               /* the key is a struct ast_expr */
    const struct collation *collation;     /* the key is its name in a conflict target */
    struct ast_expr *const *items;         /* the key is a row of VALUES: see value_row.h */
    const struct ast_statement *statement; /* the key is a struct with_query that writes */
};

static inline bool
bind__is_only_shown(const struct binder *b)
{
    return b->params != NULL && b->params->is_only_shown;
}

/* Does nothing for a statement that will run. */
void written__add(struct binder *b, struct written_note note);
/* The newest note with that key, which must be there. */
const struct written_note *written__find(const struct written_note *notes, const void *key);
