/* index_keys.c: the keys of a range's indexes as expressions over that range: a condition on
 * lower(name) finds the index on it, and a partial index serves only those who ask for no more
 * rows than it has.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/bind/stored_index.h"
#include "sql/bind/tree_walk.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct moved {
    struct arena *arena;
    unsigned range_no;
};

/* Stored expressions are over range 0. */
static struct expr *
move_column(void *arg, const struct expr *expr, unsigned depth)
{
    const struct moved *moved = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return NULL;
    }
    struct expr *column = arena_new(moved->arena, struct expr);
    *column = *expr;
    column->column.range_no = moved->range_no;
    return column;
}

/* False: its text cannot be bound, and nobody uses it. */
static bool
load_computed(struct planner *pl, unsigned range_no, const struct index_def *index,
              struct index_keys *keys)
{
    struct index_exprs exprs;
    struct diag ignored;
    struct sql_context quiet = *pl->cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    const struct table_def *table = pl->query->ranges[range_no].table;
    if (stored_bind_index(&quiet, table, index, &exprs) != STATUS_OK) {
        return false;
    }
    struct moved moved = {pl->cx->arena, range_no};
    const struct tree_copy copy = {pl->cx->arena, move_column, &moved};
    unsigned next = 0;
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        if (index->storage.columns[i].column_no == COLUMN_COMPUTED) {
            keys->columns[i].expr = expr_copy(&copy, exprs.exprs[next++], 0);
        }
    }
    if (exprs.condition != NULL) {
        keys->condition = expr__factor(pl->cx->arena, expr_copy(&copy, exprs.condition, 0));
    }
    return true;
}

const struct index_keys *
plan__index_keys(struct planner *pl, unsigned range_no, unsigned index_no)
{
    const struct table_def *table = pl->query->ranges[range_no].table;
    if (pl->index_keys[range_no] == NULL) {
        pl->index_keys[range_no] =
            arena_array(pl->cx->arena, struct index_keys *, table->index_count);
    }
    struct index_keys *keys = pl->index_keys[range_no][index_no];
    if (keys != NULL) {
        return keys;
    }
    const struct index_def *index = &table->indexes[index_no];
    keys = arena_new(pl->cx->arena, struct index_keys);
    pl->index_keys[range_no][index_no] = keys;
    keys->index = index;
    keys->columns =
        arena_array(pl->cx->arena, struct index_key, MAX(index->storage.column_count, 1U));
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        uint16_t no = index->storage.columns[i].column_no;
        keys->columns[i] = (struct index_key){.column_no = no,
                                              .type = index_key_type(table, index, i),
                                              .not_null = no != COLUMN_COMPUTED &&
                                                          table->columns[no].not_null};
    }
    keys->is_known = index_is_plain(index) || load_computed(pl, range_no, index, keys);
    return keys;
}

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
    return expr_is_implied(keys->condition, given, count);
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
        return expr_equal(expr, key->expr) ? expr : expr_equal(bare, key->expr) ? bare : NULL;
    }
    return bare->kind == EXPR_COLUMN && bare->column.level == 0 &&
                   bare->column.range_no == range_no && bare->column.column_no == key->column_no
               ? bare
               : NULL;
}
