/* path.h: ways to join parts of FROM, compared before any operator is made (this folder only).
 *
 * Picture:  parts (ranges, sides of outer joins: planned already)
 *           -- join_order.c: for each set of parts its best paths, by what join_cost.c says
 *           -- join.c: the operators of the winner
 * Owns:     paths lie in cx->arena.
 * Thread:   one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/planner.h"

#define SORT_COST 2.0 /* of a row, in rows of a sequential scan */

enum join_method {
    JOIN_BY_HASH,         /* the right side is kept in memory */
    JOIN_BY_HASH_OF_LEFT, /* inner and left joins only: the left side is */
    JOIN_BY_LOOP,
    JOIN_BY_INDEX, /* a loop: each row of the left side is looked up in an index of the right */
    JOIN_BY_PART,  /* a loop whose right side is planned with the left row: loop_part.c */
    JOIN_BY_ASKING, /* semi and anti: the sub-query is run for each row of the left side */
};

struct path {
    uint64_t mask;      /* ranges whose rows are joined */
    uint64_t hidden;    /* of them those that were only asked: their columns are gone */
    double rows;        /* a guess that depends on `mask` only */
    double start, cost; /* until the first row; until the last */
    unsigned ordered;   /* as of a rel */
    double leaders;     /* how many rows of the first part are still among its rows */
    uint64_t single; /* ranges of which a row of the first part finds at most about one row */
    enum join_method method;
    bool is_keyless;         /* JOIN_BY_LOOP: it has conditions, but no hash key */
    const struct path *left; /* NULL: `right` by itself */
    const struct rel *right;
    const struct path *kept; /* a join of parts, of which `right` has only the estimates */
    const struct rel *inner; /* JOIN_BY_PART: what runs in the place of `right` */
    double look_up; /* JOIN_BY_INDEX, JOIN_BY_PART: the cost of one run of the right side */
    const struct expr *asked; /* JOIN_BY_ASKING: the condition */
};

/* A join to be estimated. */
struct join_sides {
    struct planner *pl;
    const struct path *left;
    const struct rel *right;
    enum join_kind kind;          /* INNER, LEFT, FULL, SEMI, ANTI */
    const struct conjunct *conds; /* all that both sides are needed for */
    unsigned count;
};

/* Is it the right side of a LEFT JOIN that gives only the rows without a partner? */
static inline bool
rel__drops_pairs(const struct rel *right)
{
    return right->option != NULL && right->option->drops_pairs;
}

/* ---- join_cost.c ---- */
struct path path__of_rel(const struct rel *rel);
/* All ways that there are; at least one. */
#define JOIN_WAYS_MAX 4
unsigned path__join(const struct join_sides *sides, struct path ways_out[JOIN_WAYS_MAX]);
/* The way by a plain loop. */
struct path path__loop(const struct join_sides *sides);
/* What the query pays in the end: with the sort that is still to do, and only for the rows that
 * LIMIT lets it read. */
double path__price(const struct planner *pl, const struct path *path);
/* The same for the first joins of a FROM that gives `result_rows` in the end. */
double path__price_in(const struct planner *pl, const struct path *path, double result_rows);
double path__rows(const struct join_sides *sides);
/* The share of the rows of a LEFT JOIN that a condition above it keeps. */
double path__share_after_outer(const struct join_sides *sides, const struct expr *condition);
/* Is it an "=" between the two sets of ranges that a hash join can use? *flipped_out: its first
 * argument is of `right`. */
bool path__is_hash_key(uint64_t left, uint64_t right, const struct expr *expr,
                       bool *flipped_out);
bool path__has_hash_key(const struct join_sides *sides);

/* ---- loop_part.c ---- */
/* The right side for one row of the left, with the conditions of the join that it takes. NULL:
 * no index makes that much cheaper than all of its rows. */
const struct rel *loop_part__plan(const struct join_sides *sides);
bool loop_part__takes(uint64_t left, uint64_t right, const struct expr *condition);
/* A table or a part that has a source, planned again with further conditions, in which the
 * columns of `left` are parameters. NULL: that failed. */
struct rel *loop_part__with(struct planner *pl, uint64_t left, const struct rel *part,
                            const struct expr *const *conditions, unsigned count);

/* ---- merge_join.c ---- */
struct merge_way {
    const struct rel *inner; /* runs in the place of the right side; NULL: there is no merge */
    unsigned condition_no;   /* which has the key */
    bool descends;
};
/* A better way to run the loop that `path` ends with. `conds` are those of that join. */
struct merge_way merge_join__plan(struct planner *pl, const struct path *path,
                                  const struct conjunct *conds, unsigned count);

/* ---- join_order.c ---- */
#define PARTS_SEARCHED 10U /* in all orders */
enum { ORDERED_BY_INDEX, ORDERED_BY_SORT, ORDERED_WAYS };
struct ordered_ways {
    struct path ways[ORDERED_WAYS];
};
struct join_search {
    struct planner *pl;
    unsigned count;
    const struct rel *parts;
    /* By part: other ways to have its rows, in ORDER BY's order, unless `ordered` is 0. */
    struct ordered_ways *ordered;
    const struct conjuncts *conds;
    struct conjunct *between; /* room for all of them */
    double result_rows;       /* of all parts, if a LIMIT asks; path__search() finds it out */
};
/* Fails where LATERAL references go round in a circle. */
MUST_CHECK enum status path__search(struct join_search *search, const struct path **path_out);
/* The join of a path and a part. `room` holds all of `conds`. The conditions that an outer join
 * leaves to a filter above it are the first *later_count_out there. */
struct join_sides path__sides(struct planner *pl, const struct conjuncts *conds,
                              const struct path *left, const struct rel *right,
                              struct conjunct *room, unsigned *later_count_out);

/* ---- ordered_part.c ---- */
/* Fills in search->ordered. */
MUST_CHECK enum status ordered_part__find(struct join_search *search);
