/* index_keys.c: the keys of a range's indexes as expressions over that range: a condition on
 * lower(name) finds the index on it, and a partial index serves only those who ask for no more
 * rows than it has.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_partition.h"
#include "sql/bind/stored_index.h"
#include "sql/bind/tree_walk.h"
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"

/* The indexes of `table`, whose column n is column map[n] of the range; NULL: column n. */
struct key_source {
    const struct table_def *table;
    const uint16_t *map;
    unsigned range_no;
    bool is_partition;
};

/* To bind the text of an index costs as much as to plan a scan. So it is done once for all
 * ranges of a statement, and for the plans that are made later for its values. */
struct bound_index {
    const struct index_def *index;
    struct index_exprs exprs;
    const struct bound_index *next;
};

/* Partitions are not listed, because there may be thousands. */
static bool
bind_once(struct sql_context *cx, struct plan *plan, const struct key_source *source,
          const struct index_def *index, struct index_exprs *exprs_out)
{
    for (const struct bound_index *at = plan->bound_indexes; at != NULL; at = at->next) {
        if (at->index == index) {
            *exprs_out = at->exprs;
            return true;
        }
    }
    if (stored_bind_index(cx, source->table, index, exprs_out) != STATUS_OK) {
        return false;
    }
    if (!source->is_partition) {
        struct bound_index *bound = arena_new(cx->arena, struct bound_index);
        *bound = (struct bound_index){index, *exprs_out, plan->bound_indexes};
        plan->bound_indexes = bound;
    }
    return true;
}

/* False: its text cannot be bound or means other keys than it has, and no query uses it. */
static bool
load_computed(struct planner *pl, const struct key_source *source, struct index_keys *keys)
{
    const struct index_def *index = keys->index;
    struct arena *arena = pl->cx->arena;
    struct index_exprs exprs;
    struct diag ignored;
    struct sql_context quiet = *pl->cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    if (!bind_once(&quiet, pl->plan, source, index, &exprs) ||
        stored_index_staleness(&quiet, source->table, index, &exprs) != STALE_NOT ||
        exprs.omitted != NULL) {
        return false;
    }
    unsigned next = 0;
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        if (index->storage.columns[i].column_no == COLUMN_COMPUTED) {
            keys->columns[i].expr =
                plan__inline_calls(pl, expr_map_columns(arena, exprs.exprs[next++], source->map,
                                                        source->range_no));
        }
    }
    if (exprs.condition != NULL) {
        keys->condition = expr__factor(
            pl, plan__inline_calls(pl, expr_map_columns(arena, exprs.condition, source->map,
                                                        source->range_no)));
    }
    return true;
}

static struct index_keys *
make_keys(struct planner *pl, const struct key_source *source, unsigned index_no)
{
    const struct table_def *table = source->table;
    const struct index_def *index = &table->indexes[index_no];
    struct index_keys *keys = arena_new(pl->cx->arena, struct index_keys);
    keys->index = index;
    keys->columns =
        arena_array(pl->cx->arena, struct index_key, MAX(index->storage.column_count, 1U));
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        uint16_t no = index->storage.columns[i].column_no;
        bool is_column = no != COLUMN_COMPUTED;
        keys->columns[i] = (struct index_key){
            .column_no = is_column && source->map != NULL ? source->map[no] : no,
            .type = index_key_type(table, index, i),
            .not_null = is_column && column_is_never_null(&table->columns[no])};
    }
    keys->is_known = index_is_plain(index) || load_computed(pl, source, keys);
    return keys;
}

const struct index_keys *
plan__index_keys(struct planner *pl, unsigned range_no, unsigned index_no)
{
    const struct key_source source = {pl->query->ranges[range_no].table, NULL, range_no, false};
    if (pl->index_keys[range_no] == NULL) {
        pl->index_keys[range_no] =
            arena_array(pl->cx->arena, struct index_keys *, source.table->index_count);
    }
    struct index_keys **keys = &pl->index_keys[range_no][index_no];
    *keys = *keys != NULL ? *keys : make_keys(pl, &source, index_no);
    return *keys;
}

void
plan__take_index_keys(struct planner *pl, unsigned range_no, const struct table_def *partition,
                      const uint16_t *map)
{
    const struct key_source source = {partition, map, range_no, true};
    pl->index_keys[range_no] =
        arena_array(pl->cx->arena, struct index_keys *, partition->index_count + 1);
    for (unsigned i = 0; i < partition->index_count; i++) {
        pl->index_keys[range_no][i] = make_keys(pl, &source, i);
    }
}

/* ---- statistics of computed keys ---- */

static bool
bind_analyzed(const struct planner *pl, const struct table_def *table,
              const struct index_def *index, struct index_exprs *exprs_out)
{
    if (index->stats == NULL) {
        return false;
    }
    struct diag ignored;
    struct sql_context quiet = *pl->cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    return bind_once(&quiet, pl->plan, &(struct key_source){.table = table}, index, exprs_out);
}

void
plan__bind_analyzed_indexes(const struct planner *pl, unsigned range_no)
{
    const struct range *range = &pl->query->ranges[range_no];
    for (unsigned i = 0; range->kind == RANGE_TABLE && i < range->table->index_count; i++) {
        struct index_exprs exprs;
        UNUSED(bind_analyzed(pl, range->table, &range->table->indexes[i], &exprs));
    }
}

static const struct column_stats *
stats_in_index(const struct planner *pl, const struct expr *expr, unsigned range_no,
               const struct index_def *index)
{
    struct index_exprs exprs;
    if (!bind_analyzed(pl, pl->query->ranges[range_no].table, index, &exprs)) {
        return NULL;
    }
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        if (index->stats[i] == NULL || index->computed[i] != expr->type) {
            continue;
        }
        const struct expr *key = exprs.exprs[index_computed_no(index, i)];
        if (expr_same_values(expr, expr_map_columns(pl->cx->arena, key, NULL, range_no))) {
            return index->stats[i];
        }
    }
    return NULL;
}

const struct column_stats *
plan__key_stats(const struct planner *pl, const struct expr *expr)
{
    const uint64_t mask = expr->arg_count > 0 ? expr__mask(expr) : 0;
    if (__builtin_popcountll(mask) != 1) {
        return NULL;
    }
    const unsigned range_no = (unsigned)__builtin_ctzll(mask);
    const struct range *range = &pl->query->ranges[range_no];
    const struct column_stats *stats = NULL;
    for (unsigned i = 0;
         stats == NULL && range->kind == RANGE_TABLE && i < range->table->index_count; i++) {
        stats = stats_in_index(pl, expr, range_no, &range->table->indexes[i]);
    }
    return stats;
}

/* ---- conditions and keys ---- */

bool
index_keys__serve(struct planner *pl, const struct index_keys *keys,
                  const struct conjunct *conds, unsigned count)
{
    if (!keys->is_known || keys->condition == NULL) {
        return keys->is_known;
    }
    const struct expr **given = arena_array(pl->cx->arena, const struct expr *, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        given[i] = conds[i].expr;
    }
    return plan__is_implied(pl, keys->condition, given, count);
}

/* Casts that keep equality and order: to a type of the same form, to a wider integer. */
static bool
keeps_order(const struct expr *cast)
{
    const struct type *to = cast->type, *from = cast->args[0]->type;
    bool widens = type_is_integer(to) && type_is_integer(from) &&
                  physical_size(to->physical) >= physical_size(from->physical);
    return cast->typmod < 0 && (cast->op.cast.method == CAST_RELABEL || widens);
}

static const struct expr *
without_casts(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && keeps_order(expr)) {
        expr = expr->args[0];
    }
    return expr;
}

const struct expr *
plan__find_key(const struct expr *expr, unsigned range_no, const struct index_key *key)
{
    const struct expr *bare = without_casts(expr);
    if (key->expr != NULL) {
        return expr_same_values(expr, key->expr)   ? expr
               : expr_same_values(bare, key->expr) ? bare
                                                   : NULL;
    }
    return bare->kind == EXPR_COLUMN && bare->column.level == 0 &&
                   bare->column.range_no == range_no && bare->column.column_no == key->column_no
               ? bare
               : NULL;
}
