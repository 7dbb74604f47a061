/* anti_join.c: a LEFT JOIN of which WHERE keeps only the rows without a partner is an anti
 * join, whose look-up ends at the first partner.
 *
 *   SELECT shop.id FROM shop LEFT JOIN sale ON sale.shop = shop.id WHERE sale.id IS NULL
 *   SELECT shop.id FROM shop ANTI JOIN sale ON sale.shop = shop.id
 *
 * This gains only where an index finds several partners. Other joins stay, because a LEFT JOIN
 * may keep the smaller of its sides in memory, and an anti join always keeps the right one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* The table on the right side of a LEFT JOIN. */
struct partners {
    struct arena *arena;
    const struct range *range;
    unsigned range_no;
    const struct expr *on; /* a flat AND */
    unsigned use_count;    /* of its columns, in what has been walked */
};

static bool
is_own_column(const struct partners *partners, const struct expr *expr, unsigned depth)
{
    return expr->kind == EXPR_COLUMN && expr->column.level == depth &&
           expr->column.range_no == partners->range_no;
}

/* expr_visit_fn */
static void
count_use(void *arg, struct expr *expr, unsigned depth)
{
    struct partners *partners = arg;
    partners->use_count += is_own_column(partners, expr, depth);
}

/* Returns a term of ON that compares the column with the left side, or NULL. */
static const struct expr *
find_link(const struct partners *partners, unsigned column_no)
{
    const struct index_key key = {.column_no = (uint16_t)column_no};
    for (unsigned i = 0; i < partners->on->arg_count; i++) {
        const struct expr *term = partners->on->args[i];
        const bool compares = term->kind == EXPR_FUNC && term->arg_count == 2 &&
                              term->op.func->strict &&
                              func_comparison_name(term->op.func) != NULL;
        for (unsigned k = 0; compares && k < 2; k++) {
            const uint64_t others = expr__mask(term->args[1 - k]);
            if (others != 0 && (others >> partners->range_no & 1) == 0 &&
                plan__find_key(term->args[k], partners->range_no, &key) != NULL) {
                return term;
            }
        }
    }
    return NULL;
}

static bool
index_finds_several(const struct partners *partners)
{
    const struct table_def *table = partners->range->table;
    bool finds = false;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_definition *index = &table->indexes[i].storage;
        if (!index_is_plain(&table->indexes[i]) || index_is_inverted(index)) {
            continue;
        }
        bool finds_one = index->unique;
        for (unsigned k = 0; k < index->column_count; k++) {
            const struct expr *link = find_link(partners, index->columns[k].column_no);
            finds |= k == 0 && link != NULL;
            finds_one &= link != NULL && plan__is_hashable(link);
        }
        if (finds_one) {
            return false;
        }
    }
    return finds;
}

/* Does ON link the sides by a key and by something else? A LEFT JOIN then looks each key up
 * once, where an anti join would look it up for each row. */
static bool
has_key_and_more(const struct partners *partners)
{
    const uint64_t own = UINT64_C(1) << partners->range_no;
    bool has_key = false, has_more = false;
    for (unsigned i = 0; i < partners->on->arg_count; i++) {
        const struct expr *term = partners->on->args[i];
        const bool links = (expr__mask(term) & own) != 0 && (expr__mask(term) & ~own) != 0;
        has_key |= links && plan__is_hashable(term);
        has_more |= links && !plan__is_hashable(term);
    }
    return has_key && has_more;
}

/* Is it an IS NULL that no partner fits? A child table may have dropped NOT NULL. */
static bool
refuses_partners(const struct partners *partners, const struct expr *term)
{
    if (term->kind != EXPR_IS_NULL || !is_own_column(partners, term->args[0], 0) ||
        type_is_row(term->args[0]->type)) {
        return false;
    }
    const struct table_def *table = partners->range->table;
    const unsigned no = term->args[0]->column.column_no;
    return no < COLUMN_NO_ROW_ID && ((table->columns[no].not_null && table->child_count == 0) ||
                                     find_link(partners, no) != NULL);
}

/* expr_replace_fn: the table becomes the only range of a sub-query. */
static struct expr *
move_inside(void *arg, const struct expr *expr, unsigned depth)
{
    const struct partners *partners = arg;
    if (expr->kind != EXPR_COLUMN) {
        return NULL;
    }
    struct expr *column = expr__duplicate(partners->arena, expr);
    if (is_own_column(partners, expr, depth)) {
        column->column.range_no = 0;
    } else {
        column->column.level++;
    }
    return column;
}

static struct expr *
not_exists(struct partners *partners, const struct expr *on)
{
    struct arena *arena = partners->arena;
    struct query *query = arena_new(arena, struct query);
    *query = (struct query){
        .kind = QUERY_SELECT,
        .range_count = 1,
        .ranges = arena_new(arena, struct range),
        .from_count = 1,
        .from = arena_new(arena, struct from_item *),
        .where = expr_copy(&(struct tree_copy){arena, move_inside, partners}, on, 0),
        .targets = arena_new(arena, struct target),
        .reads_only = true,
    };
    query->ranges[0] = *partners->range;
    query->from[0] = arena_new(arena, struct from_item);
    struct expr *exists = arena_new(arena, struct expr), *none = arena_new(arena, struct expr);
    *exists = (struct expr){.kind = EXPR_EXISTS, .type = TYPE_BOOL, .typmod = -1};
    exists->op.subquery = query;
    *none = (struct expr){.kind = EXPR_NOT, .type = TYPE_BOOL, .typmod = -1, .arg_count = 1};
    none->args = arena_new(arena, struct expr *);
    none->args[0] = exists;
    return none;
}

/* An anti join gives no columns of the table, so only ON and one IS NULL may read them. */
static void
try_join(struct arena *arena, struct query *query, struct from_item *join)
{
    struct range *range = &query->ranges[join->right->range_no];
    if (!range__is_stored_table(range) || query->where == NULL || join->on == NULL) {
        return;
    }
    struct partners partners = {arena, range, join->right->range_no,
                                expr__flatten(arena, join->on, EXPR_AND), 0};
    const struct expr *terms = expr__flatten(arena, query->where, EXPR_AND);
    unsigned no = 0;
    while (no < terms->arg_count && !refuses_partners(&partners, terms->args[no])) {
        no++;
    }
    if (no == terms->arg_count || !index_finds_several(&partners) ||
        has_key_and_more(&partners) || expr__has_query_inside(join->on) ||
        (expr__mask(join->on) & ~from__mask(join)) != 0 || query_rows_have_effects(query)) {
        return;
    }
    struct partners in_on = partners;
    expr_walk(join->on, 0, count_use, &in_on);
    query_walk(query, 0, count_use, &partners);
    if (partners.use_count != in_on.use_count + 1) {
        return;
    }
    struct logic_list rest = {.kind = EXPR_AND};
    for (unsigned i = 0; i < terms->arg_count; i++) {
        logic_list_add(&rest, arena, i == no ? NULL : terms->args[i]);
    }
    query->where = rest.expr;
    join->join = JOIN_ANTI;
    join->asked = not_exists(&partners, join->on);
    range->is_tested = true;
}

/* Only those sides are entered of which each row of the result has a row. */
static void
try_joins(struct arena *arena, struct query *query, struct from_item *item)
{
    if (!item->is_join || item->join == JOIN_FULL) {
        return;
    }
    if (item->join != JOIN_RIGHT) {
        try_joins(arena, query, item->left);
    }
    if (item->join != JOIN_LEFT && !from__is_test(item)) {
        try_joins(arena, query, item->right);
    } else if (item->join == JOIN_LEFT && !item->right->is_join) {
        try_join(arena, query, item);
    }
}

void
query__make_anti_joins(struct arena *arena, struct query *query)
{
    if (query->kind != QUERY_SELECT || query->lock.mode != 0 ||
        query->range_count > RANGES_MAX) {
        return;
    }
    for (unsigned i = 0; i < query->from_count; i++) {
        try_joins(arena, query, query->from[i]);
    }
}
