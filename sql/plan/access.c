/* access.c: how the rows of one range are reached: which index, if any.
 *
 * Costs count rows touched; a look-up by a whole unique key always wins, for statistics may be
 * old and dead versions are not counted.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/bind/barrier.h"
#include "sql/bind/stored.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"

#define KEY_COST 2.0     /* of a row that is made from its key, in the place of FETCH_COST */
#define TID_COST 1.5     /* of a row in a range of ctids */
#define FLAG_UNKNOWN 0.5 /* IS NULL or a boolean, without statistics */

/* One way to scan: conditions by their number in the list, -1 none. */
struct scan_path {
    const struct index_def *index;
    const struct index_keys *keys; /* of it */
    unsigned equal_count;
    int equal[INDEX_COLUMNS_MAX];
    uint32_t lists;     /* a bit for each column whose condition in `equal` is a list */
    bool has_open_list; /* the length of one of them is not known */
    bool skips;         /* as of index_bounds; equal[0] is -1 */
    int low, high;
    const struct key_arms *arms; /* further bounds of the same column; or NULL */
    unsigned ordered;            /* as of a rel */
    bool single, backward;
    const struct conjunct *either; /* an OR whose arms have an index each; it has none itself */
    bool is_gin;                   /* it searches for terms, and has no bounds */
    bool is_tid;                   /* it has no index, and `keys` has ctid as the only column */
    bool is_binding;               /* only a look-up of one row may displace it */
    bool is_of_view;               /* it has no index, and equal[0] names the keys of a view */
    bool has_null;                 /* a condition in `equal` is IS NULL */
    double look_ups, rows, cost;
};

static bool
is_fixed(const struct scan_path *path, unsigned column_no)
{
    return column_no < path->equal_count && !lists_have_column(path->lists, column_no) &&
           path->equal[column_no] >= 0;
}

static bool
has_one_value(const struct scan_path *path, unsigned range_no, const struct expr *expr)
{
    for (unsigned i = 0; i < path->equal_count; i++) {
        if (is_fixed(path, i) &&
            plan__find_key(expr, range_no, &path->keys->columns[i]) == expr) {
            return true;
        }
    }
    return false;
}

/* By how many leading keys of ORDER BY do the rows come, forward or backward? */
static unsigned
serves_order(const struct scan_request *request, struct scan_path *path)
{
    const struct query *query = request->pl->query;
    const struct index_definition *index = &path->index->storage;
    unsigned next = 0, served = 0;
    bool decided = false;
    if (request->pl->wants_order == ORDER_ANY) {
        return 0;
    }
    for (; served < request->pl->order_keys; served++) {
        const struct sort_key *key = &query->sort_keys[served];
        const struct expr *expr = query->targets[key->target_no].expr;
        if (has_one_value(path, request->range_no, expr)) {
            continue;
        }
        while (is_fixed(path, next)) {
            next++;
        }
        if (next == index->column_count ||
            plan__find_key(expr, request->range_no, &path->keys->columns[next]) != expr) {
            break;
        }
        bool not_null = path->keys->columns[next].not_null;
        const struct index_column *column = &index->columns[next++];
        bool backward = column->descending != key->descending;
        bool nulls_fit = (column->nulls_first != backward) == key->nulls_first || not_null;
        if (!nulls_fit || (decided && backward != path->backward)) {
            break;
        }
        path->backward = backward;
        decided = true;
    }
    bool is_useful =
        plan__is_final_order(request->pl, served) || (decided && request->pl->may_segment);
    return is_useful ? served : 0;
}

/* By its number; NULL for -1. */
static const struct expr *
condition_of(const struct scan_request *request, int condition)
{
    return condition < 0 ? NULL : request->conjuncts[condition].expr;
}

static double
share_of(const struct scan_request *request, int condition)
{
    return plan__selectivity(request->pl, request->conjuncts[condition].expr);
}

static double
share_in_turn(const struct scan_request *request, unsigned condition)
{
    const struct conjunct *cond = &request->conjuncts[condition];
    return plan__share_after(request->pl, condition > 0 ? cond[-1].expr : NULL, cond->expr);
}

static bool
reads_outer(const struct scan_request *request, int condition)
{
    return condition >= 0 && (request->conjuncts[condition].mask & request->outer_mask) != 0;
}

/* "deleted_at IS NULL" and "active" are as often true of all rows as of few. Without statistics
 * their index must not displace another one. */
static double
equal_share(const struct scan_request *request, int condition, const struct index_key *key)
{
    bool is_flag = request->conjuncts[condition].expr->kind != EXPR_FUNC;
    bool has_stats = key->expr == NULL && request->table->columns[key->column_no].stats != NULL;
    return is_flag && !has_stats ? FLAG_UNKNOWN : share_of(request, condition);
}

/* Gives the next column of the path one value, if a condition does. */
static bool
take_equal(const struct scan_request *request, struct scan_path *path)
{
    const struct index_key *key = &path->keys->columns[path->equal_count];
    for (unsigned i = 0; i < request->count; i++) {
        const struct expr *value;
        if (key_match__equal(request, request->conjuncts[i].expr, key, &value)) {
            path->equal[path->equal_count++] = (int)i;
            path->rows *= equal_share(request, (int)i, key);
            path->has_null |= value == NULL;
            return true;
        }
    }
    return false;
}

static bool
has_known_length(const struct planner *pl, const struct expr *list)
{
    return list->kind == EXPR_IN_LIST || premises__see(pl, list->args[1]) ||
           list->args[1]->kind == EXPR_ARRAY;
}

/* Each run of the scan looks all values of a list up, which does not pay in a loop whose
 * earlier columns leave fewer rows than that. */
static bool
look_ups_pay(const struct scan_request *request, const struct scan_path *path, double count)
{
    const bool is_repeated = request->outer_mask != 0 || !request->pl->runs_once;
    return path->equal_count == 0 || !is_repeated || count < path->rows;
}

/* Of several lists the scan looks up all combinations. */
static bool
list_pays(const struct scan_request *request, const struct scan_path *path,
          const struct expr *list)
{
    const double length = plan__list_length(request->pl, list);
    if (path->lists != 0) {
        return !path->has_open_list && has_known_length(request->pl, list) &&
               path->look_ups * length * LOOP_LOOK_UP_COST < path->rows * FETCH_COST;
    }
    return look_ups_pay(request, path, length);
}

/* The same as take_equal(), with a list of values. */
static bool
take_list(const struct scan_request *request, struct scan_path *path)
{
    const struct index_key *key = &path->keys->columns[path->equal_count];
    for (unsigned i = 0; i < request->count; i++) {
        const struct expr *expr = key_match__as_list(request, request->conjuncts[i].expr, key);
        if (expr != NULL && list_pays(request, path, expr)) {
            path->lists |= 1U << path->equal_count;
            path->has_open_list = !has_known_length(request->pl, expr);
            path->equal[path->equal_count++] = (int)i;
            path->rows *= share_of(request, (int)i);
            path->look_ups *= MAX(plan__list_length(request->pl, expr), 1);
            return true;
        }
    }
    return false;
}

/* The condition that leaves the fewest rows on one side; in a loop, one on the outer row. */
static int
find_side(const struct scan_request *request, const struct scan_path *path, char side)
{
    int best = -1;
    double best_share = 0;
    for (int i = 0; i < (int)request->count; i++) {
        struct key_side found;
        if (!key_match__side(request, request->conjuncts[i].expr, path->keys, path->equal_count,
                             side, &found)) {
            continue;
        }
        double share = reads_outer(request, i) ? 0 : share_of(request, i);
        if (best < 0 || share < best_share || (share <= best_share && found.count > 1)) {
            best = i;
            best_share = share;
        }
    }
    return best;
}

/* Bounds the column behind the equal ones. */
static void
take_range(const struct scan_request *request, struct scan_path *path)
{
    path->low = find_side(request, path, '>');
    path->high = find_side(request, path, '<');
    path->rows *= key_match__range_share(request, condition_of(request, path->low),
                                         condition_of(request, path->high));
    const struct key_arms *arms = path->lists == 0 && !path->skips
                                      ? key_arms__find(request, path->keys, path->equal_count)
                                      : NULL;
    if (arms != NULL && look_ups_pay(request, path, arms->look_ups)) {
        path->arms = arms;
        path->rows *= arms->share;
        path->look_ups = arms->look_ups;
    }
}

/* `skipped`: how many values the first column has, if the scan is to skip over them; else 0. */
static struct scan_path
bounded_path(const struct scan_request *request, const struct index_keys *keys, double skipped)
{
    struct scan_path path = {.index = keys->index,
                             .keys = keys,
                             .skips = skipped > 0,
                             .equal_count = skipped > 0,
                             .equal = {-1},
                             .low = -1,
                             .high = -1,
                             .look_ups = 1};
    const struct index_definition *storage = &keys->index->storage;
    if (index_is_inverted(storage)) {
        path.is_gin = gin_path__estimate(request, keys, &path.rows, &path.cost);
        return path;
    }
    path.rows = request->table_rows;
    if (keys->condition != NULL) {
        path.rows *= plan__selectivity(request->pl, keys->condition);
    }
    while (path.equal_count < storage->column_count) {
        if (!take_equal(request, &path) && !take_list(request, &path)) {
            take_range(request, &path);
            break;
        }
    }
    bool is_unique = storage->unique && path.equal_count == storage->column_count &&
                     !path.has_null && !path.skips;
    path.single = is_unique && path.lists == 0;
    path.rows = MAX(is_unique ? MIN(path.rows, path.look_ups) : path.rows, 1);
    const bool is_covered = index_only__covers(request, keys);
    const double fetch = is_covered ? KEY_COST : FETCH_COST;
    path.cost = path.single ? 0.5 : LOOK_UP_COST + path.rows * fetch;
    if (request->outer_mask != 0) { /* against a hash join, which touches each row twice */
        path.cost = LOOP_LOOK_UP_COST * path.look_ups + path.rows * fetch;
    }
    if (!is_covered) {
        path.cost += (path.rows - 1) *
                     plan__scatter_cost(request->table, request->table_rows, &keys->columns[0]);
    }
    path.cost += skipped * (path.look_ups + 1) * LOOP_LOOK_UP_COST;
    path.ordered = serves_order(request, &path);
    return path;
}

/* An index whose first column has few values, and at most a range as its condition, serves the
 * conditions on the next ones. */
static struct scan_path
index_path(const struct scan_request *request, const struct index_keys *keys)
{
    const struct scan_path plain = bounded_path(request, keys, 0);
    const struct table_def *table = request->table;
    if (plain.equal_count > 0 || request->count == 0 || keys->index->storage.column_count < 2 ||
        index_is_inverted(&keys->index->storage) ||
        keys->columns[0].column_no == COLUMN_COMPUTED || table->as_of != NULL ||
        table->id.v < CATALOG_OBJECT_ID_END) {
        return plain;
    }
    const double values = plan__values_in_rows(table->columns[keys->columns[0].column_no].stats,
                                               request->table_rows);
    const struct scan_path skipping = values > 0 ? bounded_path(request, keys, values) : plain;
    const bool is_bounded = skipping.equal_count > 1 || skipping.low >= 0 || skipping.high >= 0;
    return is_bounded && skipping.cost < plain.cost ? skipping : plain;
}

/* Sorting what a sequential scan gives is counted as a few more rows each. */
static double
sort_cost(const struct planner *pl, double rows)
{
    return pl->wants_order != ORDER_ANY ? rows * 2 : 0;
}

/* A catalog table of which the session has a copy is read from end to end: no index has the
 * rows of both. */
bool
access__is_usable(const struct planner *pl, const struct index_def *index)
{
    return pl->cx->store == NULL || (temporary_copy_of(pl->cx, index->storage.table).v == 0 &&
                                     index_usable(pl->cx->txn, index->id));
}

struct disabled_methods
access__disabled(const struct planner *pl)
{
    return pl->cx->disabled != NULL ? *pl->cx->disabled : (struct disabled_methods){0};
}

static bool
is_disabled(const struct planner *pl, const struct scan_path *path)
{
    struct disabled_methods disabled = access__disabled(pl);
    return path->is_tid           ? false
           : path->either != NULL ? disabled.bitmap_scan
           : path->index == NULL  ? disabled.seq_scan
           : path->is_gin
               ? disabled.bitmap_scan &&
                     (disabled.index_scan ||
                      !index_method_has(index_method_of(path->index), METHOD_INDEX_SCAN))
               : disabled.index_scan;
}

static bool
is_partial(const struct scan_path *path)
{
    return path->index != NULL && path->keys != NULL && path->keys->condition != NULL;
}

/* As in PostgreSQL, a disabled method still serves a scan that no enabled one can do. Of
 * ordered paths of equal cost a partial index wins: the other may begin with the rows that have
 * left it since the last ANALYZE. */
static bool
is_better(const struct planner *pl, const struct scan_path *path, const struct scan_path *best)
{
    bool best_is_disabled = is_disabled(pl, best);
    return is_disabled(pl, path) != best_is_disabled ? best_is_disabled
           : path->cost != best->cost
               ? path->cost < best->cost
               : path->ordered > 0 && is_partial(path) && !is_partial(best);
}

static bool
needs_row_column(const struct planner *pl, unsigned range_no, unsigned column_no)
{
    return column_is_system(column_no)
               ? (pl->system_columns[range_no] & system_column_bit(column_no)) != 0
               : pl->needs_row[range_no] ||
                     (column_no == COLUMN_NO_ROW_ID ? pl->needs_id : pl->needs_tuple)[range_no];
}

static const struct index_keys *
ctid_as_key(struct arena *arena, unsigned range_no)
{
    struct expr *ctid = arena_new(arena, struct expr);
    struct index_keys *keys = arena_new(arena, struct index_keys);
    struct index_def *index = arena_new(arena, struct index_def);
    index->storage.column_count = 1;
    keys->index = index;
    *ctid = (struct expr){.kind = EXPR_COLUMN, .type = TYPE_TID, .typmod = -1};
    ctid->column.range_no = range_no;
    ctid->column.column_no = COLUMN_NO_CTID;
    keys->columns = arena_new(arena, struct index_key);
    keys->columns[0] = (struct index_key){COLUMN_COMPUTED, ctid, TYPE_TID, true};
    return keys;
}

/* Only a sequential scan reads tables of the past and catalog tables completely. */
static bool
begin_tid_path(const struct scan_request *request, struct scan_path *path_out)
{
    if (!needs_row_column(request->pl, request->range_no, COLUMN_NO_CTID) ||
        request->table->as_of != NULL || request->table->id.v < CATALOG_OBJECT_ID_END) {
        return false;
    }
    *path_out =
        (struct scan_path){.keys = ctid_as_key(request->pl->cx->arena, request->range_no),
                           .is_tid = true,
                           .low = -1,
                           .high = -1,
                           .look_ups = 1};
    return true;
}

/* No index displaces a closed range of a statement that runs once, because this scan can check
 * any bounds for the warnings of sql/exec/tid_range.h. A scan that is repeated needs both
 * bounds: an open range would pass the ids of all deleted rows each time. */
static void
take_tid_range(const struct scan_request *request, struct scan_path path,
               struct scan_path *path_io)
{
    const bool is_repeated = request->outer_mask != 0 || !request->pl->runs_once;
    path.equal_count = 0;
    path.single = false;
    path.low = find_side(request, &path, '>');
    path.high = find_side(request, &path, '<');
    const bool is_closed = path.low >= 0 && path.high >= 0;
    if (is_closed || (!is_repeated && (path.low >= 0 || path.high >= 0))) {
        const double share = key_match__range_share(request, condition_of(request, path.low),
                                                    condition_of(request, path.high));
        path.rows = MAX(request->table_rows * share, 1);
        path.cost = LOOK_UP_COST + path.rows * TID_COST + sort_cost(request->pl, path.rows);
        path.is_binding = is_closed && !is_repeated;
        *path_io = path;
    }
}

/* Replaces *path_io if conditions name or bound the ctid. */
static void
take_tid_path(const struct scan_request *request, struct scan_path *path_io)
{
    struct scan_path path;
    if (!begin_tid_path(request, &path)) {
        return;
    }
    path.single = take_equal(request, &path);
    if (path.single ? !path.has_null : take_list(request, &path)) {
        path.rows = path.look_ups;
        path.cost = path.look_ups + sort_cost(request->pl, path.rows);
        *path_io = path;
    } else {
        take_tid_range(request, path, path_io);
    }
}

static void
take_view_path(const struct scan_request *request, struct scan_path *path_io)
{
    struct scan_path path = {.is_of_view = true, .equal_count = 1, .low = -1, .high = -1};
    path_io->cost += view_look_up__whole_cost(request);
    path.equal[0] = view_look_up__estimate(request, &path.rows, &path.cost);
    if (path.equal[0] >= 0 && path.cost < path_io->cost) {
        *path_io = path;
    }
}

static bool
is_bounded(const struct scan_path *path)
{
    return path->equal_count > 0 || path->low >= 0 || path->high >= 0 || path->arms != NULL ||
           path->is_gin ||
           (path->keys->condition != NULL && !index_is_inverted(&path->index->storage));
}

static bool
uses_outer_row(const struct scan_request *request, const struct scan_path *path)
{
    bool uses = path->is_gin || path->either != NULL || path->arms != NULL ||
                reads_outer(request, path->low) || reads_outer(request, path->high);
    for (unsigned i = 0; i < path->equal_count; i++) {
        uses = uses || reads_outer(request, path->equal[i]);
    }
    return uses;
}

/* With its sort, and for the rows that LIMIT lets the query read. */
static double
cost_with_order(const struct scan_request *request, const struct scan_path *path)
{
    const struct planner *pl = request->pl;
    const double stops_early = MIN(path->cost, LOOK_UP_COST + path->rows * 0.1);
    if (path->ordered == 0) {
        return path->cost + sort_cost(pl, path->rows);
    }
    double rows = request->table_rows;
    for (unsigned i = 0; i < request->count; i++) {
        rows *= share_in_turn(request, i);
    }
    rows = MAX(MIN(rows, path->rows), 1);
    const double sort = plan__is_final_order(pl, path->ordered) ? 0 : sort_cost(pl, rows);
    return MAX(stops_early,
               (path->cost + sort) * plan__share_read(pl, rows, rows, path->ordered));
}

/* Replaces *path_io if several indexes together are better. The other path would ask each of
 * its rows all arms of the OR. */
static void
take_union_path(const struct scan_request *request, struct scan_path *path_io)
{
    for (unsigned i = 0; i < request->count && !path_io->single && !path_io->is_tid; i++) {
        struct scan_path path = {.either = &request->conjuncts[i], .low = -1, .high = -1};
        struct union_estimate estimate;
        if (!index_union__estimate(request, path.either, &estimate)) {
            continue;
        }
        struct scan_path rival = *path_io;
        path.rows = estimate.rows;
        path.cost = estimate.cost + sort_cost(request->pl, path.rows);
        rival.cost += rival.ordered == 0 ? rival.rows * estimate.filter_cost : 0;
        *path_io = is_better(request->pl, &path, &rival) ? path : *path_io;
    }
}

static struct scan_path
best_path(const struct scan_request *request)
{
    const struct planner *pl = request->pl;
    struct scan_path best = {.low = -1, .high = -1, .rows = request->table_rows};
    best.cost = best.rows + sort_cost(pl, best.rows);
    if (request->table->view_rows != NULL) {
        take_view_path(request, &best);
        return best;
    }
    take_tid_path(request, &best);
    for (unsigned i = 0; i < request->table->index_count; i++) {
        if (best.single && pl->wants_order != ORDER_NEEDED &&
            !request->table->indexes[i].storage.unique && !is_disabled(pl, &best)) {
            continue; /* it cannot win, and the texts of its keys need not be bound */
        }
        const struct index_keys *keys = plan__index_keys(request->pl, request->range_no, i);
        if (!index_keys__serve(request->pl, keys, request->conjuncts, request->count)) {
            continue;
        }
        struct scan_path path = index_path(request, keys);
        if ((!is_bounded(&path) && !path.ordered) || !access__is_usable(pl, path.index) ||
            !attribute_rows__fit_index(request, path.equal_count)) {
            continue;
        }
        if (pl->wants_order == ORDER_NEEDED) {
            if (path.ordered && !is_disabled(pl, &path) &&
                (path.ordered > best.ordered ||
                 (path.ordered == best.ordered && path.cost < best.cost))) {
                best = path;
            }
            continue;
        }
        path.cost = cost_with_order(request, &path);
        if ((path.single || !best.is_binding) && is_better(pl, &path, &best)) {
            best = path;
        }
    }
    if (pl->wants_order != ORDER_NEEDED) {
        take_union_path(request, &best);
    }
    return best;
}

static const struct layout no_columns = {0};

static enum status
make_side(const struct scan_request *request, const struct scan_path *path, char side,
          struct index_side *out)
{
    const struct expr *bound = condition_of(request, side == '>' ? path->low : path->high);
    return key_match__side_scalars(request, bound, path->keys, path->equal_count, side, out);
}

static enum status
make_bounds(const struct scan_request *request, const struct scan_path *path, bool *taken,
            struct index_bounds *bounds)
{
    const struct index_key *keys = path->keys->columns;
    bounds->equal_count = path->equal_count;
    bounds->backward = path->ordered && path->backward;
    bounds->is_single = path->single;
    bounds->lists = path->lists;
    bounds->skips = path->skips;
    for (unsigned i = path->skips ? 1 : 0; i < path->equal_count; i++) {
        const struct expr *expr = request->conjuncts[path->equal[i]].expr, *value;
        if (lists_have_column(path->lists, i)) {
            TRY(key_match__list_scalar(request, expr, &keys[i], &bounds->equal[i]));
        } else if (key_match__equal(request, expr, &keys[i], &value) && value != NULL) {
            TRY(plan__scalar(request->pl, value, &no_columns, &bounds->equal[i]));
        }
        taken[path->equal[i]] = true;
    }
    TRY(path->arms != NULL ? key_arms__plan(request, path->arms, bounds) : STATUS_OK);
    TRY(make_side(request, path, '>', &bounds->low));
    return make_side(request, path, '<', &bounds->high);
}

static const struct scan_column row_columns[] = {
    {.column_no = COLUMN_NO_ROW_ID, .type = TYPE_INT8},
    {.column_no = COLUMN_NO_TUPLE, .type = TYPE_BYTEA},
    {.column_no = COLUMN_NO_PARTITION, .type = TYPE_OID},
    {.column_no = COLUMN_NO_CTID, .type = TYPE_TID},
    {.column_no = COLUMN_NO_XMIN, .type = TYPE_XID}};

static void
scan_columns(struct planner *pl, unsigned range_no, struct plan_node *node,
             struct layout *layout)
{
    const struct range *range = &pl->query->ranges[range_no];
    node->scan.columns = arena_array(pl->cx->arena, struct scan_column,
                                     range->column_count + ARRAY_SIZE(row_columns));
    /* As in PostgreSQL, count(*) of a foreign table checks all values of its file. */
    const bool reads_all = plan_node_is_foreign(node) &&
                           memchr(pl->used[range_no], true, range->column_count) == NULL;
    for (unsigned i = 0; i < range->column_count; i++) {
        if (pl->used[range_no][i] || (reads_all && !range->table->columns[i].dropped)) {
            node->scan.columns[layout->count] =
                (struct scan_column){.column_no = i, .type = range->columns[i].type};
            layout__add(pl, layout, (struct slot_ref){.range_no = range_no, .column_no = i});
        }
    }
    for (unsigned i = 0; i < ARRAY_SIZE(row_columns); i++) {
        if (!needs_row_column(pl, range_no, row_columns[i].column_no)) {
            continue;
        }
        node->scan.columns[layout->count] = row_columns[i];
        layout__add(
            pl, layout,
            (struct slot_ref){.range_no = range_no, .column_no = row_columns[i].column_no});
    }
    plan__set_types(pl, node, layout->count);
    for (unsigned i = 0; i < layout->count; i++) {
        node->types[i] = node->scan.columns[i].type;
    }
}

/* Is the condition true of all rows of the path's partial index? */
static bool
holds_in_index(const struct planner *pl, const struct scan_path *path,
               const struct expr *condition)
{
    return is_partial(path) && !index_is_inverted(&path->index->storage) &&
           plan__is_implied(pl, condition, &path->keys->condition, 1);
}

/* The share of the path's rows that a condition keeps which no bound takes. The bounds of the
 * path are counted already, but the arms of an OR may have further terms. */
static double
share_in_path(const struct scan_request *request, const struct scan_path *path, unsigned no)
{
    const struct conjunct *cond = &request->conjuncts[no];
    if ((int)no == path->low || (int)no == path->high ||
        holds_in_index(request->pl, path, cond->expr)) {
        return 1;
    }
    const double counted = cond == path->either ? path->rows / request->table_rows
                           : path->arms != NULL && path->arms->either == cond
                               ? path->arms->share
                               : 1;
    return MIN(share_in_turn(request, no) / counted, 1);
}

/* Conditions on this range alone that no bound takes. */
static enum status
scan_filter(const struct scan_request *request, const struct scan_path *path, const bool *taken,
            const struct layout *layout, double *rows, struct px **filter_out)
{
    const struct expr **exprs =
        arena_array(request->pl->cx->arena, const struct expr *, MAX(request->count, 1U));
    unsigned count = 0;
    for (unsigned i = 0; i < request->count; i++) {
        uint64_t own = UINT64_C(1) << request->range_no;
        if (!taken[i] && (request->conjuncts[i].mask & ~own) == 0) {
            exprs[count++] = request->conjuncts[i].expr;
            *rows = MAX(*rows * share_in_path(request, path, i), 1);
        }
    }
    struct outer_refs *loop = request->pl->loop;
    request->pl->loop = NULL; /* everything it reads is in its own row */
    enum status status = plan__conjunction(request->pl, exprs, count, layout, filter_out);
    request->pl->loop = loop;
    return status;
}

struct plan_node *
access__begin_scan(const struct scan_request *request, enum plan_kind kind, struct rel *rel)
{
    struct plan_node *node = plan__node(request->pl, kind);
    node->scan.table = request->table;
    node->range = &request->pl->query->ranges[request->range_no];
    *rel = (struct rel){
        .mask = UINT64_C(1) << request->range_no,
        .node = node,
        .loop = rel->loop,
        .is_leaf = true,
        .range_no = request->range_no,
    };
    scan_columns(request->pl, request->range_no, node, &rel->layout);
    return node;
}

static void
note_index(struct planner *pl, const struct index_def *index)
{
    struct scanned_index *scanned = arena_new(pl->cx->arena, struct scanned_index);
    *scanned = (struct scanned_index){index->id, pl->plan->indexes};
    pl->plan->indexes = scanned;
}

/* Gives the scan its bounds, its search, or the scans of its arms. */
static enum status
plan_search(const struct scan_request *request, const struct scan_path *path, bool *taken,
            struct rel *rel)
{
    struct planner *pl = request->pl;
    struct outer_refs *loop = pl->loop;
    enum status status;
    if (path->index != NULL) {
        note_index(pl, path->index);
    }
    pl->loop = &rel->loop;
    if (path->is_of_view) {
        status = view_look_up__plan(request, path->equal[0], rel);
    } else if (path->either != NULL) {
        status = index_union__plan(request, path->either,
                                   &taken[path->either - request->conjuncts], rel);
    } else if (path->is_gin) {
        status = gin_path__plan(request, path->keys, taken, rel);
    } else {
        rel->node->scan.bounds = arena_new(pl->cx->arena, struct index_bounds);
        status = make_bounds(request, path, taken, rel->node->scan.bounds);
    }
    pl->loop = loop;
    return status;
}

/* The cheapest index that the conditions bound. Its `index` is NULL if there is none. */
static struct scan_path
best_search(const struct scan_request *request)
{
    struct scan_path best = {0};
    for (unsigned i = 0; i < request->table->index_count; i++) {
        const struct index_keys *keys = plan__index_keys(request->pl, request->range_no, i);
        if (index_keys__serve(request->pl, keys, request->conjuncts, request->count)) {
            const struct scan_path path = index_path(request, keys);
            if (is_bounded(&path) && (best.index == NULL || path.cost < best.cost) &&
                path.index != request->unwanted && access__is_usable(request->pl, path.index)) {
                best = path;
            }
        }
    }
    best.ordered = 0;
    return best;
}

bool
access__estimate_search(const struct scan_request *request, double *rows_out, double *cost_out)
{
    const struct scan_path path = best_search(request);
    *rows_out = path.rows;
    *cost_out = MAX(path.cost, LOOK_UP_COST);
    return path.index != NULL;
}

enum status
access__search(const struct scan_request *request, bool *taken, struct rel *rel_io)
{
    const struct scan_path path = best_search(request);
    struct plan_node *node =
        access__begin_scan(request, path.is_gin ? PLAN_GIN_FETCH : PLAN_INDEX_SCAN, rel_io);
    node->scan.index = path.index;
    node->rows = path.rows;
    node->cost = path.cost;
    return plan_search(request, &path, taken, rel_io);
}

/* The scan does not check a range of ctids itself. Bounds that are known at the start of the
 * statement are kept, so that the statement gets the same warnings. */
static enum status
note_filtered_ctids(const struct scan_request *request, struct plan_node *node)
{
    struct scan_path path;
    if (!begin_tid_path(request, &path)) {
        return STATUS_OK;
    }
    path.low = find_side(request, &path, '>');
    path.high = find_side(request, &path, '<');
    const bool is_fixed =
        path.high >= 0 && !reads_outer(request, path.high) &&
        (request->pl->runs_once || expr__outer_mask(request->conjuncts[path.high].expr) == 0);
    if (!is_fixed && !query__computes_with_tids(request->pl->query)) {
        return STATUS_OK;
    }
    node->filtered_ctids = arena_new(request->pl->cx->arena, struct index_bounds);
    if (!is_fixed || !request->pl->runs_once || reads_outer(request, path.low)) {
        return STATUS_OK;
    }
    TRY(make_side(request, &path, '>', &node->filtered_ctids->low));
    return make_side(request, &path, '<', &node->filtered_ctids->high);
}

/* The values of a foreign table were never stored, so nothing has checked their domains. */
static enum status
add_domain_checks(struct planner *pl, struct plan_node *node)
{
    const struct table_def *table = node->scan.table;
    bool *is_read = arena_array(pl->cx->arena, bool, table->column_count + 1);
    for (unsigned slot = 0; slot < node->column_count; slot++) {
        struct scan_column *column = &node->scan.columns[slot];
        struct row_check check;
        struct layout value = {0};
        unsigned count = 0;
        is_read[column->column_no] = true;
        TRY(stored_bind_domains(pl->cx, table, is_read, &check, &count));
        is_read[column->column_no] = false;
        if (count > 0) {
            layout__add(pl, &value, (struct slot_ref){.column_no = column->column_no});
            TRY(plan__scalar(pl, check.condition, &value, &column->check));
        }
    }
    return STATUS_OK;
}

enum status
access__scan(const struct scan_request *request, bool *taken, struct rel *rel_out)
{
    struct planner *pl = request->pl;
    memset(taken, 0, request->count * sizeof(*taken));
    const char *cursor = request->range_no == 0 ? pl->query->current_of : NULL;
    struct scan_path path =
        cursor != NULL ? (struct scan_path){.low = -1, .high = -1, .rows = 1, .cost = 1}
                       : best_path(request);
    enum plan_kind kind = request->table->view_rows != NULL    ? PLAN_VIEW_SCAN
                          : cursor != NULL                     ? PLAN_CURSOR_ROW
                          : path.is_tid                        ? PLAN_TID_SCAN
                          : path.is_gin || path.either != NULL ? PLAN_GIN_FETCH
                          : path.index != NULL                 ? PLAN_INDEX_SCAN
                                                               : PLAN_SEQ_SCAN;
    struct plan_node *node = access__begin_scan(request, kind, rel_out);
    TRY(plan_node_is_foreign(node) ? add_domain_checks(pl, node) : STATUS_OK);
    node->scan.cursor = cursor;
    node->scan.cursor_param_no = pl->query->cursor_param_no;
    node->scan.index = path.index;
    node->scan.has_system_attributes = attribute_rows__has_system(request);
    node->scan.may_skip_heap = index_only__is_allowed(request, path.keys);
    if (kind == PLAN_SEQ_SCAN && request->table->id.v >= CATALOG_OBJECT_ID_END &&
        !object_is_temporary(request->table->id)) {
        node->scan.wanted = plan__wanted_index(request);
    }
    rel_out->ordered = path.ordered;
    node->rows = path.rows;
    node->cost = path.cost;
    if (path.index != NULL || path.is_tid || path.is_of_view || path.either != NULL) {
        TRY(plan_search(request, &path, taken, rel_out));
    }
    if (rel_out->loop.count > 0) {
        rel_out->depends = request->outer_mask;
    }
    const bool checks_ctids = path.is_tid && (path.high >= 0 || rel_out->loop.count == 0);
    TRY(checks_ctids || kind == PLAN_VIEW_SCAN ? STATUS_OK
                                               : note_filtered_ctids(request, node));
    TRY(index_sieve__plan(request, taken, rel_out));
    struct px *filter = NULL;
    TRY(scan_filter(request, &path, taken, &rel_out->layout, &node->rows, &filter));
    if (request->outer_mask == 0 && !path.single && request->table == node->range->table) {
        node->rows = MAX(node->rows, access__least_rows(pl, request->range_no));
    }
    if (kind != PLAN_GIN_FETCH && !path.is_of_view) {
        node->filter = filter;
    } else if (filter != NULL) { /* it must follow the recheck, or a function */
        rel_out->node = plan__filter_above(pl, node, filter);
    }
    return STATUS_OK;
}

enum status
plan__scan_table(struct planner *pl, unsigned range_no, const struct conjunct *conjuncts,
                 unsigned count, uint64_t outer_mask, bool *taken, struct rel *rel_out)
{
    const struct range *range = &pl->query->ranges[range_no];
    const struct scan_request request = {
        .pl = pl,
        .range_no = range_no,
        .table = range->table,
        .conjuncts = conjuncts,
        .count = count,
        .outer_mask = outer_mask,
        .table_rows = access__table_rows(pl, range->table),
    };
    pl->total_rows[range_no] = request.table_rows;
    rel_out->loop = (struct outer_refs){0};
    if (!range_has_partitions(range)) {
        return access__scan(&request, taken, rel_out);
    }
    memset(taken, 0, count * sizeof(*taken));
    return append__plan(request, rel_out);
}

/* ---- a scan for each row of a loop ---- */

/* The conditions on `right` alone, then those of the join. The join tests all of its own that
 * are no bounds. So a volatile one counts as naming the outer row, which keeps the scan from
 * running it a second time. */
static struct conjunct *
all_conditions(struct planner *pl, const struct rel *right, const struct conjunct *conds,
               unsigned count, uint64_t outer_mask)
{
    unsigned own = right->own.count;
    struct conjunct *all = arena_array(pl->cx->arena, struct conjunct, MAX(own + count, 1U));
    if (own > 0) {
        memcpy(all, right->own.list, own * sizeof(*all));
    }
    if (count > 0) {
        memcpy(all + own, conds, count * sizeof(*all));
    }
    for (unsigned i = own; i < own + count; i++) {
        all[i].mask |= expr__is_volatile(all[i].expr) ? outer_mask : 0;
        all[i].expr =
            expr_behind_barrier(pl->cx->arena, pl->query->ranges[right->range_no].policy,
                                (struct expr *)all[i].expr);
    }
    return all;
}

bool
access__look_up_cost(const struct scan_request *request, double *cost_out)
{
    struct scan_path path = best_path(request);
    *cost_out = path.cost;
    return uses_outer_row(request, &path);
}

bool
plan__look_up_cost(struct planner *pl, const struct rel *right, const struct conjunct *conds,
                   unsigned count, uint64_t outer_mask, double *cost_out)
{
    if (!right->is_leaf) {
        return false;
    }
    enum wanted_order order = pl->wants_order;
    const struct range *range = &pl->query->ranges[right->range_no];
    struct scan_request request = {
        .pl = pl,
        .range_no = right->range_no,
        .table = range->table,
        .conjuncts = all_conditions(pl, right, conds, count, outer_mask),
        .count = right->own.count + count,
        .outer_mask = outer_mask,
        .table_rows = pl->total_rows[right->range_no],
    };
    pl->wants_order = ORDER_ANY;
    bool has_index = range_has_partitions(range)
                         ? append__look_up_cost(&request, right->node, cost_out)
                         : access__look_up_cost(&request, cost_out);
    pl->wants_order = order;
    return has_index;
}

enum status
plan__look_up(struct planner *pl, const struct rel *right, const struct conjunct *conds,
              unsigned count, uint64_t outer_mask, bool **taken_out, struct rel *rel_out)
{
    unsigned all = right->own.count + count;
    enum wanted_order order = pl->wants_order;
    *taken_out = arena_array(pl->cx->arena, bool, MAX(all, 1U));
    pl->wants_order = ORDER_ANY;
    enum status status = plan__scan_table(pl, right->range_no,
                                          all_conditions(pl, right, conds, count, outer_mask),
                                          all, outer_mask, *taken_out, rel_out);
    pl->wants_order = order;
    return status;
}

/* ---- a scan in ORDER BY's order ---- */

enum status
plan__scan_in_order(struct planner *pl, const struct rel *part, struct rel *rel_out)
{
    enum wanted_order order = pl->wants_order;
    const struct conjuncts *conds = &part->with_carried;
    bool *taken = arena_array(pl->cx->arena, bool, MAX(conds->count, 1U));
    pl->wants_order = ORDER_NEEDED;
    enum status status =
        plan__scan_table(pl, part->range_no, conds->list, conds->count, 0, taken, rel_out);
    pl->wants_order = order;
    rel_out->own = part->own;
    rel_out->with_carried = *conds;
    return status;
}
