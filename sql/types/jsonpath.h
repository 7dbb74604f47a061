/* jsonpath.h: paths into JSON documents, as a tree.
 *
 * Promises: a path's normal text is PostgreSQL 15's. A value of type jsonpath is that text: who
 *           runs it parses it once.
 * Owns:     a tree lies in the arena given, with its strings.
 * Thread:   pure functions.
 * Fails:    42601 for what is no path, 54001 where it is nested too deeply.
 * See:      sql/func/json/jsonpath_run.c, which computes them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

enum path_kind {
    /* values */
    PATH_NULL,
    PATH_TRUE,
    PATH_FALSE,
    PATH_STRING,   /* text */
    PATH_NUMBER,   /* text: a numeral */
    PATH_VARIABLE, /* text: its name */
    PATH_ROOT,     /* $ */
    PATH_CURRENT,  /* @ */
    PATH_LAST,
    /* steps from a value to others */
    PATH_KEY, /* text */
    PATH_ANY_KEY,
    PATH_ELEMENTS, /* [0, 2 to 5] */
    PATH_ANY_ELEMENT,
    PATH_DESCENDANTS, /* .**{first to last} */
    PATH_FILTER,      /* left */
    PATH_METHOD,      /* text: "size" */
    /* computed of `left` and `right` */
    PATH_PLUS, /* unary */
    PATH_MINUS,
    PATH_ADD,
    PATH_SUBTRACT,
    PATH_MULTIPLY,
    PATH_DIVIDE,
    PATH_MODULO,
    /* conditions */
    PATH_OR,
    PATH_AND,
    PATH_NOT,
    PATH_IS_UNKNOWN,
    PATH_EXISTS,
    PATH_EQUAL,
    PATH_NOT_EQUAL,
    PATH_LESS,
    PATH_LESS_EQUAL,
    PATH_GREATER,
    PATH_GREATER_EQUAL,
    PATH_STARTS_WITH,
    PATH_LIKE_REGEX, /* text: the pattern, `flags` */
};
#define PATH_LEVEL_LAST UINT32_MAX /* of PATH_DESCENDANTS */

struct path_subscript {
    struct path_item *from, *to; /* to NULL: one element */
};

struct path_item {
    enum path_kind kind;
    struct slice text, flags;
    uint32_t first, last; /* DESCENDANTS */
    struct path_item *left, *right;
    unsigned subscript_count;
    struct path_subscript *subscripts;
    struct path_item *next; /* the step that comes after it; NULL: none */
    void *state;            /* who runs it keeps a compiled pattern here */
};

struct path {
    bool is_strict;
    bool has_keyvalue; /* that method is called somewhere */
    struct path_item *root;
};

static inline bool
path_is_condition(const struct path_item *item)
{
    return item->kind >= PATH_OR && item->next == NULL;
}
/* The sign of an operator, "<" or "+". */
const char *path_sign(enum path_kind kind);
MUST_CHECK enum status path_parse(struct slice text, struct arena *arena, struct path *out,
                                  struct diag *diag);
/* Appends its normal text. */
void path_show(const struct path *path, struct buf *out);
/* A jsonb with scalars that each document has under the same keys if the path finds something
 * in it, or with `must_be_true` if the path is true of it. Levels of arrays do not count. */
struct slice path_sample(struct slice text, bool must_be_true, struct arena *arena);
