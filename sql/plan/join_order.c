/* join_order.c: in which order the parts of a group are joined.
 *
 * Up to PARTS_SEARCHED parts: for each set of parts, from the small to the large, the best way
 * to get it by one part more than a smaller set (dynamic programming). Beyond: the cheapest
 * part first, then always the one that costs least now. Parts that share a condition come
 * before others.
 *
 * A set keeps two paths: the cheapest for all rows, and the one with the lowest price in the
 * end, which may be dearer but come in ORDER BY's order, or give its first rows early. Below a
 * LIMIT it also keeps the best one in that order, which may only pay by the later joins.
 *
 * Up to PARTS_FEW parts, such an ordered path may also take several parts at once, if no hash
 * key links it to them: their join is the kept side of a loop.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/path.h"

#define PARTS_FEW 6U
/* The partners of a kept row may lie together, far from the start of the other side. So the
 * loop pays for the way to the first kept row's, and at least this share of its whole cost. */
#define KEPT_SHARE_LEAST 0.05

struct best {
    bool found;
    struct path whole, priced;
    struct path ordered;       /* its field `ordered` is 0 if there is none */
    const struct rel *as_kept; /* the estimates of `whole`; NULL: no loop is to keep it */
};

/* Of conditions that make columns of one set equal the first is enough: on each side they are
 * equal already. */
static bool
says_the_same(const struct conjunct *cond, const struct conjunct *list, unsigned count)
{
    bool found = false;
    for (unsigned i = 0; cond->set_no != 0 && i < count && !found; i++) {
        found = list[i].set_no == cond->set_no;
    }
    return found;
}

struct join_sides
path__sides(struct planner *pl, const struct conjuncts *conds, const struct path *left,
            const struct rel *right, struct conjunct *room, unsigned *later_count_out)
{
    const uint64_t shown = left->mask & ~left->hidden;
    struct join_sides sides = {.pl = pl, .left = left, .right = right, .conds = room};
    for (unsigned i = 0; i < conds->count; i++) {
        const struct conjunct *cond = &conds->list[i];
        if (!cond->placed && (cond->mask & ~(shown | right->mask)) == 0 &&
            (cond->mask & right->mask) != 0 &&
            (right->option != NULL ||
             ((cond->mask & shown) != 0 && !says_the_same(cond, room, sides.count)))) {
            room[sides.count++] = *cond;
        }
    }
    sides.kind = right->test != NULL ? right->test->kind : JOIN_INNER;
    *later_count_out = 0;
    if (right->option != NULL) {
        *later_count_out = sides.count;
        sides.kind = JOIN_LEFT;
        sides.conds = right->option->on;
        sides.count = right->option->count;
    }
    return sides;
}

/* The share of a path that a LIMIT reads depends on the rows that all joins make of it. */
static double
price(const struct join_search *search, const struct path *path)
{
    return path__price_in(search->pl, path,
                          search->result_rows > 0 ? search->result_rows : path->rows);
}

static void
keep_better(const struct join_search *search, const struct path *path, struct best *best)
{
    if (!best->found || path->cost < best->whole.cost) {
        best->whole = *path;
    }
    if (!best->found || price(search, path) < price(search, &best->priced)) {
        best->priced = *path;
    }
    if (search->result_rows > 0 && path->ordered > 0 &&
        (best->ordered.ordered == 0 || price(search, path) < price(search, &best->ordered))) {
        best->ordered = *path;
    }
    best->found = true;
}

static uint64_t
mask_of_all(const struct join_search *search)
{
    uint64_t mask = 0;
    for (unsigned i = 0; i < search->count; i++) {
        mask |= search->parts[i].mask;
    }
    return mask;
}

/* What LATERAL or the ON of an outer join reads, and what a test asks about, comes before. */
static bool
may_follow(const struct join_search *search, uint64_t joined, unsigned part)
{
    const struct rel *rel = &search->parts[part];
    uint64_t before = rel->depends | (rel->test != NULL ? rel->test->needs : 0) |
                      (rel->option != NULL ? rel->option->needs : 0);
    return (before & mask_of_all(search) & ~joined) == 0;
}

/* A test has no rows of its own, but in the form in which it is joined like others. */
static const struct rel *
first_form(const struct join_search *search, unsigned part)
{
    const struct rel *rel = &search->parts[part];
    if (rel->test != NULL) {
        return rel->test->distinct;
    }
    return rel->option == NULL && may_follow(search, 0, part) ? rel : NULL;
}

enum link { LINK_NONE, LINK_LATER, LINK_NOW, LINK_COUNT };

/* LINK_LATER: the conditions that they share need a third part, so their join is a product. */
static enum link
link_of(const struct join_search *search, uint64_t joined, unsigned part)
{
    const struct rel *rel = &search->parts[part];
    const uint64_t absent = mask_of_all(search) & ~(joined | rel->mask);
    const uint64_t read = rel->depends | (rel->test != NULL ? rel->test->needs : 0);
    enum link link = (read & joined) != 0 ? LINK_NOW : LINK_NONE;
    for (unsigned i = 0; link != LINK_NOW && i < search->conds->count; i++) {
        uint64_t mask = search->conds->list[i].mask;
        if ((mask & joined) != 0 && (mask & rel->mask) != 0) {
            link = (mask & absent) == 0 ? LINK_NOW : LINK_LATER;
        }
    }
    return link;
}

/* Which parts may be joined next: those with the closest link that any has. Among many parts
 * only the first side of an outer join is tried: it drops no rows, so its place is minor. */
static uint64_t
next_parts(const struct join_search *search, uint64_t joined)
{
    uint64_t by_link[LINK_COUNT] = {0}, optional = 0;
    for (unsigned i = 0; i < search->count; i++) {
        if ((search->parts[i].mask & joined) == 0 && may_follow(search, joined, i)) {
            *(search->parts[i].option != NULL ? &optional
                                              : &by_link[link_of(search, joined, i)]) |=
                UINT64_C(1) << i;
        }
    }
    optional &= search->count > PARTS_FEW ? -optional : optional;
    const enum link closest = by_link[LINK_NOW] != 0     ? LINK_NOW
                              : by_link[LINK_LATER] != 0 ? LINK_LATER
                                                         : LINK_NONE;
    return by_link[closest] | optional;
}

/* What the conditions keep that path__sides() has left to a filter. */
static double
share_later(const struct join_search *search, const struct join_sides *sides, unsigned count)
{
    double share = 1;
    for (unsigned i = 0; i < count; i++) {
        share *= path__share_after_outer(sides, search->between[i].expr);
    }
    return share;
}

static void
join_part(const struct join_search *search, const struct path *left, unsigned part,
          struct best *best)
{
    struct path ways[JOIN_WAYS_MAX];
    unsigned later_count;
    const struct join_sides sides = path__sides(
        search->pl, search->conds, left, &search->parts[part], search->between, &later_count);
    unsigned count = path__join(&sides, ways);
    const double share = share_later(search, &sides, later_count);
    for (unsigned i = 0; i < count; i++) {
        ways[i].rows = MAX(ways[i].rows * share, 1);
        keep_better(search, &ways[i], best);
    }
}

static void
extend(const struct join_search *search, const struct best *from, unsigned part,
       struct best *best)
{
    join_part(search, &from->whole, part, best);
    if (from->priced.ordered != from->whole.ordered ||
        from->priced.start != from->whole.start || from->priced.cost != from->whole.cost) {
        join_part(search, &from->priced, part, best);
    }
    if (from->ordered.ordered > 0 && from->priced.ordered == 0) {
        join_part(search, &from->ordered, part, best);
    }
}

static void
begin(const struct join_search *search, unsigned part, struct best *best)
{
    struct path path = path__of_rel(first_form(search, part));
    keep_better(search, &path, best);
    for (unsigned i = 0; search->ordered != NULL && i < ORDERED_WAYS; i++) {
        if (search->ordered[part].ways[i].ordered > 0) {
            keep_better(search, &search->ordered[part].ways[i], best);
        }
    }
}

/* By joining the parts in the first order that is allowed. 0: there is none. */
static double
count_result(const struct join_search *search)
{
    struct path path = {0};
    for (unsigned i = 0; path.mask == 0 && i < search->count; i++) {
        if (search->parts[i].test == NULL && first_form(search, i) != NULL) {
            path = path__of_rel(&search->parts[i]);
        }
    }
    for (unsigned n = 1; n < search->count; n++) {
        const uint64_t next = path.mask != 0 ? next_parts(search, path.mask) : 0;
        if (next == 0) {
            return 0;
        }
        const struct rel *part = &search->parts[__builtin_ctzll(next)];
        unsigned later_count;
        const struct join_sides sides =
            path__sides(search->pl, search->conds, &path, part, search->between, &later_count);
        path.rows = MAX(path__rows(&sides) * share_later(search, &sides, later_count), 1);
        path.mask |= part->mask;
        path.hidden |= part->test != NULL ? part->mask : 0;
    }
    return path.rows;
}

/* Without a LIMIT, the small join can as well come first. With effects, another order would
 * change for which rows they take place. */
static bool
may_keep_joins(const struct join_search *search)
{
    const struct query *query = search->pl->query;
    bool is_keyless = false;
    if (search->result_rows == 0 || search->count > PARTS_FEW || query->kind != QUERY_SELECT) {
        return false;
    }
    for (unsigned i = 0; i < search->conds->count && !is_keyless; i++) {
        const struct conjunct *cond = &search->conds->list[i];
        is_keyless = !cond->placed && !plan__is_hashable(cond->expr) &&
                     __builtin_popcountll(cond->mask) > 1;
    }
    return is_keyless && !query_rows_have_effects(query);
}

/* A join is worth keeping if it drops rows: else its parts can as well be joined one by one. */
static const struct rel *
as_kept_side(const struct join_search *search, unsigned set, const struct path *path)
{
    double most_rows = 0;
    for (; set != 0; set &= set - 1) {
        const struct rel *part = &search->parts[__builtin_ctz(set)];
        if (part->test != NULL || part->depends != 0) {
            return NULL;
        }
        most_rows = MAX(most_rows, part->node->rows);
    }
    if (path->left == NULL || path->rows >= most_rows) {
        return NULL;
    }
    struct rel *rel = arena_new(search->pl->cx->arena, struct rel);
    rel->mask = path->mask;
    rel->node = arena_new(search->pl->cx->arena, struct plan_node);
    *rel->node =
        (struct plan_node){.kind = PLAN_NEST_LOOP, .rows = path->rows, .cost = path->cost};
    return rel;
}

static void
join_kept(const struct join_search *search, const struct path *left, const struct best *kept,
          struct best *best)
{
    unsigned later_count;
    const struct join_sides sides = path__sides(search->pl, search->conds, left, kept->as_kept,
                                                search->between, &later_count);
    if (sides.count > 0 && !path__has_hash_key(&sides)) {
        struct path path = path__loop(&sides);
        path.kept = &kept->whole;
        path.start = MAX(path.start, path.cost * MAX(1 / kept->whole.rows, KEPT_SHARE_LEAST));
        keep_better(search, &path, best);
    }
}

/* All subsets of `set` have their paths by now. */
static void
join_subsets(const struct join_search *search, struct best *sets, unsigned set)
{
    for (unsigned kept = (set - 1) & set; kept != 0; kept = (kept - 1) & set) {
        const struct path *left = &sets[set & ~kept].ordered;
        if (sets[kept].as_kept != NULL && left->ordered > 0) {
            join_kept(search, left, &sets[kept], &sets[set]);
        }
    }
    sets[set].as_kept = sets[set].found ? as_kept_side(search, set, &sets[set].whole) : NULL;
}

/* Sets of parts are numbers: a larger set has a larger number than its subsets. */
static const struct path *
search_all(const struct join_search *search)
{
    unsigned set_count = 1U << search->count;
    struct best *sets = arena_array(search->pl->cx->arena, struct best, set_count);
    for (unsigned i = 0; i < search->count; i++) {
        if (first_form(search, i) != NULL) {
            begin(search, i, &sets[1U << i]);
        }
    }
    const bool keeps_joins = may_keep_joins(search);
    for (unsigned set = 1; set < set_count; set++) {
        if (keeps_joins) {
            join_subsets(search, sets, set);
        }
        uint64_t next = sets[set].found ? next_parts(search, sets[set].whole.mask) : 0;
        for (unsigned i = 0; i < search->count; i++) {
            if ((next >> i & 1) != 0) {
                extend(search, &sets[set], i, &sets[set | 1U << i]);
            }
        }
    }
    return sets[set_count - 1].found ? &sets[set_count - 1].priced : NULL;
}

static const struct path *
search_greedily(const struct join_search *search)
{
    struct best *joined = arena_new(search->pl->cx->arena, struct best);
    for (unsigned i = 0; i < search->count; i++) {
        const struct rel *part = first_form(search, i);
        if (part != NULL && (!joined->found || part->node->rows < joined->whole.rows)) {
            *joined = (struct best){0};
            begin(search, i, joined);
        }
    }
    for (unsigned n = 1; n < search->count && joined->found; n++) {
        struct best *best = arena_new(search->pl->cx->arena, struct best);
        uint64_t next = next_parts(search, joined->whole.mask);
        for (unsigned i = 0; i < search->count; i++) {
            struct best way = {0};
            if ((next >> i & 1) == 0) {
                continue;
            }
            extend(search, joined, i, &way);
            if (!best->found ||
                way.whole.cost + way.whole.rows < best->whole.cost + best->whole.rows) {
                *best = way;
            }
        }
        joined = best;
    }
    return joined->found ? &joined->priced : NULL;
}

enum status
path__search(struct join_search *search, const struct path **path_out)
{
    search->result_rows = search->pl->rows_wanted != 0 ? count_result(search) : 0;
    *path_out = search->count <= PARTS_SEARCHED ? search_all(search) : search_greedily(search);
    return *path_out != NULL
               ? STATUS_OK
               : diag_fail(search->pl->cx->diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                           "lateral references of FROM go round in a circle");
}
