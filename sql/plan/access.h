/* access.h: what the ways to scan a table share (access.c, key_match.c, gin_path.c).
 * Thread: one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/planner.h"

#define LOOK_UP_COST 4.0
#define LOOP_LOOK_UP_COST                                                                      \
    25.0               /* of each row of a loop, in rows of a sequential scan: measured */
#define FETCH_COST 3.0 /* a row through an index, in rows of a sequential scan */

struct scan_request {
    struct planner *pl;
    unsigned range_no;
    const struct table_def *table;
    const struct conjunct *conjuncts;
    unsigned count;
    uint64_t outer_mask;
    double table_rows;
    bool gives_ids; /* of rows, in the place of the columns that the query reads */
    const struct index_def *unwanted; /* that no search is to use; or NULL */
};

/* ---- access.c ---- */
struct disabled_methods access__disabled(const struct planner *pl);
/* These two fill in all of *rel_io but its `loop`, to which the second adds. The first gives a
 * node with its columns; the second the best scan, and in `taken` what its bounds say. */
struct plan_node *access__begin_scan(const struct scan_request *request, enum plan_kind kind,
                                     struct rel *rel_io);
MUST_CHECK enum status access__scan(const struct scan_request *request, bool *taken,
                                    struct rel *rel_io);
bool access__is_usable(const struct planner *pl, const struct index_def *index);
/* The cheapest index that the conditions bound; false: there is none. The second function gives
 * its scan as access__scan() does, but without a filter. */
bool access__estimate_search(const struct scan_request *request, double *rows_out,
                             double *cost_out);
MUST_CHECK enum status access__search(const struct scan_request *request, bool *taken,
                                      struct rel *rel_io);
/* As plan__look_up_cost(). */
bool access__look_up_cost(const struct scan_request *request, double *cost_out);

/* ---- append.c: the same for a partitioned table ---- */
/* Conditions on the range alone are applied. A join must ask its own ones again. */
MUST_CHECK enum status append__plan(struct scan_request request, struct rel *rel_io);
/* `planned`: its scan without the join's conditions. */
bool append__look_up_cost(const struct scan_request *request, const struct plan_node *planned,
                          double *cost_out);

/* ---- prune_steps.c ---- */
/* `table` is the request's, or a partition below it. */
struct prune_step;
MUST_CHECK enum status prune_steps__make(const struct scan_request *request,
                                         const struct table_def *table,
                                         struct prune_step **step_out);

/* ---- key_match.c: all values are known before the scan starts ---- */
/* Is the condition true for exactly one value of the key? *value_out NULL: it is IS NULL. */
bool key_match__equal(const struct scan_request *request, const struct expr *expr,
                      const struct index_key *key, const struct expr **value_out);
/* Is it "key IN (..)" or "key = ANY (..)"? */
bool key_match__list(const struct scan_request *request, const struct expr *expr,
                     const struct index_key *key);
/* The condition if it is such a list, or the list that "key = a OR key = b" amounts to; else
 * NULL. An OR on outer rows stays an OR among the conditions, because the other table may have
 * an index for each arm. */
const struct expr *key_match__as_list(const struct scan_request *request,
                                      const struct expr *expr, const struct index_key *key);
/* Does it bound the key from below or from above? */
bool key_match__bound(const struct scan_request *request, const struct expr *expr,
                      const struct index_key *key);
/* A value that the condition keeps the key from being below; NULL: it gives none. */
const struct expr *key_match__low_bound(const struct scan_request *request,
                                        const struct expr *expr, const struct index_key *key);
struct key_side {
    unsigned count;
    const struct expr *values[INDEX_COLUMNS_MAX];
    bool inclusive;
};
/* Does it bound the columns from `first` on from below (side '>') or from above ('<')? */
bool key_match__side(const struct scan_request *request, const struct expr *expr,
                     const struct index_keys *keys, unsigned first, char side,
                     struct key_side *out);
/* Compiles the values of that side. It stays open if `expr` is NULL or no such bound. */
MUST_CHECK enum status key_match__side_scalars(const struct scan_request *request,
                                               const struct expr *expr,
                                               const struct index_keys *keys, unsigned first,
                                               char side, struct index_side *out);
/* Compiles what key_match__as_list() accepts, for the sake of its list. */
MUST_CHECK enum status key_match__list_scalar(const struct scan_request *request,
                                              const struct expr *expr,
                                              const struct index_key *key, struct px **px_out);
/* The share of the rows between two bounds, of which either may be NULL. */
double key_match__range_share(const struct scan_request *request, const struct expr *low,
                              const struct expr *high);

/* ---- key_arms.c ---- */
struct key_arms {
    const struct conjunct *either;
    const struct index_keys *keys;
    unsigned no; /* of the column that each arm bounds */
    unsigned count;
    struct arm_terms *terms;
    double share, look_ups;
};
/* The OR that leaves the fewest rows, in a loop one on the outer row; NULL: there is none. */
const struct key_arms *key_arms__find(const struct scan_request *request,
                                      const struct index_keys *keys, unsigned no);
MUST_CHECK enum status key_arms__plan(const struct scan_request *request,
                                      const struct key_arms *arms, struct index_bounds *bounds);

/* ---- attribute_rows.c: the rows of pg_attribute about system columns are not stored ---- */
/* Is it a scan of pg_attribute whose conditions may admit such rows? */
bool attribute_rows__has_system(const struct scan_request *request);
/* Does a scan of an index with so many fixed columns find all rows of the request? */
bool attribute_rows__fit_index(const struct scan_request *request, unsigned equal_count);

/* ---- index_only.c ---- */
/* Do the keys of the index have all that the query reads of the table? */
bool index_only__covers(const struct scan_request *request, const struct index_keys *keys);
/* False if a setting forbids it, or the scan reads a column of INCLUDE that is not stored. */
bool index_only__is_allowed(const struct scan_request *request, const struct index_keys *keys);

/* ---- index_sieve.c ---- */
/* Gives the scan in `rel`, which has its bounds but no filter yet, a sieve if that pays. */
MUST_CHECK enum status index_sieve__plan(const struct scan_request *request, const bool *taken,
                                         struct rel *rel);

/* ---- index_union.c ---- */
struct union_estimate {
    double rows, cost;
    double filter_cost; /* of asking one row all arms instead */
};
/* False unless `either` is an OR with an index for each arm, in a loop one on the outer row. */
bool index_union__estimate(const struct scan_request *request, const struct conjunct *either,
                           struct union_estimate *out);
/* Gives rel->node, a GIN_FETCH, its input. *is_exact_out: all rows that it finds fit the OR. */
MUST_CHECK enum status index_union__plan(const struct scan_request *request,
                                         const struct conjunct *either, bool *is_exact_out,
                                         struct rel *rel);

/* ---- view_look_up.c: computed catalogs that give the rows of a key ---- */
/* Of making all rows; 0: the view has no key. */
double view_look_up__whole_cost(const struct scan_request *request);
/* The condition that names keys, or -1; in a loop, one on the outer row if there is one. */
int view_look_up__estimate(const struct scan_request *request, double *rows_out,
                           double *cost_out);
/* Makes rel->node, which has its columns, look those keys up. It takes no condition. */
MUST_CHECK enum status view_look_up__plan(const struct scan_request *request, int condition,
                                          struct rel *rel);

/* ---- wanted_index.c ---- */
struct wanted_index plan__wanted_index(const struct scan_request *request);

/* ---- gin_path.c ---- */
/* False: the GIN index answers none of the conditions; in a loop, none on the outer row. */
bool gin_path__estimate(const struct scan_request *request, const struct index_keys *keys,
                        double *rows_out, double *cost_out);
/* Gives rel->node, a GIN_FETCH, its search and its recheck. Marks their conditions in
 * `taken`. */
MUST_CHECK enum status gin_path__plan(const struct scan_request *request,
                                      const struct index_keys *keys, bool *taken,
                                      struct rel *rel);
