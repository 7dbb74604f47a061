/* terms.h: the keys of an inverted index, for rows and for the conditions that search them.
 *
 * Promises: if a condition is true of a row, then the row has the terms that the condition's
 *           query asks for, or it has TERM_OVERFLOW. The reverse does not hold.
 * Thread:   pure functions.
 * See:      docs/adr/0040-gin-indexes.md, docs/format/btree.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/term_set.h"
#include "storage/heap/table.h"

#define TERMS_MAX 100000U /* of a row or a query, repeated ones included */
#define TERM_OVERFLOW 0U  /* the only term of a row that is too large or too deep */

/* Replaces `out` by the sorted terms of a row whose indexed columns are plain. Fails, with
 * `out` empty, where the index's program fails. */
MUST_CHECK enum status terms_from_tuple(struct term_set *out,
                                        const struct index_definition *definition,
                                        const struct table_definition *table,
                                        struct slice tuple, struct diag *diag);

enum term_test {
    TERM_CONTAINS,  /* the operand has the type of the column */
    TERM_CONTAINED, /* this and the next: arrays only */
    TERM_OVERLAPS,
    TERM_EQUALS,       /* arrays, and TERMS_VALUE */
    TERM_HAS_NAME,     /* the operand is a text */
    TERM_HAS_ANY_NAME, /* this and the next: an array of texts */
    TERM_HAS_ALL_NAMES,
    TERM_MATCHES,  /* the operand is a tsquery */
    TERM_SEARCHED, /* as the condition's `search` says */
};

/* Returns false if the sink takes no more. */
bool term_sink_add(struct term_sink *sink, struct slice part);
/* Gives the sink the parts to look for. Returns whether a row needs all of them, or one. */
typedef bool term_search_fn(void *context, struct slice operand, struct term_sink *sink);

struct term_condition {
    unsigned column; /* of the index */
    enum term_kind kind;
    enum term_test test;
    enum column_kind value_kind; /* of the column */
    /* From TERMS_SPLIT_FIRST on: */
    term_split_fn *split;
    term_search_fn *search;
    void *context; /* of `search` */
};

struct term_query {
    struct term_set terms;
    bool needs_all; /* else one of the terms is enough */
};

/* Replaces `query`, which is zeroed or was made before. The caller frees its terms. */
void term_query_make(struct term_query *query, const struct term_condition *condition,
                     const struct column_value *operand);
/* Would a search return a row with this value in the condition's column? */
bool term_query_admits(const struct term_query *query, const struct term_condition *condition,
                       struct slice value);

static inline bool
term_query_admits_all(const struct term_query *query)
{
    return query->needs_all && query->terms.count == 0;
}
