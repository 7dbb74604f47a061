/* selectivity.c: the part of the rows for which a condition is true, by what ANALYZE has found
 * out (sql/catalog/objects/statistics.h), else by constants that have proved themselves.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/statistics.h"
#include "sql/plan/planner.h"
#include "sql/types/array.h"
#include "sql/types/cross_type.h"

#define EQUAL_SELECTIVITY 0.005
#define RANGE_SELECTIVITY 0.33
#define OTHER_SELECTIVITY 0.33
#define PREFIX_SELECTIVITY 0.02
#define ARRAY_LENGTH_UNKNOWN 5
#define SMALLEST 1e-7
#define SCATTER_COST 15.0   /* in rows of a sequential scan: measured, see ADR 0041 */
#define CACHED_ROWS 50000.0 /* of a table fit into the processor's caches */

static double
clamp(double share)
{
    return MIN(MAX(share, SMALLEST), 1.0);
}

const struct column_stats *
plan__column_stats(const struct planner *pl, const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL) {
        expr = expr->args[0];
    }
    if (expr->kind != EXPR_COLUMN || expr->column.level != 0 ||
        expr->column.column_no >= COLUMN_NO_ROW_ID) {
        return NULL;
    }
    const struct range *range = &pl->query->ranges[expr->column.range_no];
    return range->kind == RANGE_TABLE ? range->table->columns[expr->column.column_no].stats
                                      : NULL;
}

static const struct type *
column_type(const struct planner *pl, const struct expr *expr)
{
    while (expr->kind == EXPR_CAST) {
        expr = expr->args[0];
    }
    return pl->query->ranges[expr->column.range_no].table->columns[expr->column.column_no].type;
}

double
plan__distinct_values(const struct planner *pl, const struct expr *expr)
{
    const struct column_stats *stats = plan__column_stats(pl, expr);
    if (expr->kind == EXPR_COLUMN && expr->column.level == 0 &&
        expr->column.column_no == COLUMN_NO_CTID) {
        return pl->total_rows[expr->column.range_no];
    }
    if (stats == NULL || stats->distinct == 0) {
        return 0;
    }
    double rows = pl->total_rows[expr__mask(expr) == 0 ? 0 : __builtin_ctzll(expr__mask(expr))];
    return MAX(stats->distinct < 0 ? -stats->distinct * rows : stats->distinct, 1);
}

double
plan__scatter_cost(const struct table_def *table, double table_rows,
                   const struct index_key *first)
{
    const struct column_stats *stats =
        first->column_no == COLUMN_COMPUTED ? NULL : table->columns[first->column_no].stats;
    if (stats == NULL || !stats->has_correlation || table_rows <= CACHED_ROWS) {
        return 0;
    }
    return SCATTER_COST * (1 - stats->correlation * stats->correlation) *
           (1 - CACHED_ROWS / table_rows);
}

/* ---- column and value ---- */
/* The constant as a value of the column's type; false: it is none. */
static bool
constant_of(const struct planner *pl, const struct type *type, const struct expr *expr,
            struct value *out)
{
    while (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL) {
        expr = expr->args[0];
    }
    bool fits = cross_type_common(type, expr->type) != NULL ||
                (type_is_text(type) && type_is_text(expr->type));
    if (!fits || !plan__present_value(pl->cx, expr, out)) {
        return false;
    }
    *out = cross_type_place(expr->type, out, type, plan_zone(pl->cx)).low;
    return true;
}

static double
equal_share(const struct planner *pl, const struct expr *column, const struct expr *value)
{
    const struct column_stats *stats = plan__column_stats(pl, column);
    double distinct = plan__distinct_values(pl, column), common = 0;
    struct value constant;
    if (stats == NULL || distinct == 0) {
        return EQUAL_SELECTIVITY;
    }
    const struct type *type = column_type(pl, column);
    if (!constant_of(pl, type, value, &constant)) {
        return clamp((1 - stats->null_share) / distinct);
    }
    for (unsigned i = 0; i < stats->common_count; i++) {
        if (value_compare(type, &stats->common[i], &constant) == 0) {
            return clamp((double)stats->common_shares[i]);
        }
        common += (double)stats->common_shares[i];
    }
    double others = MAX(distinct - stats->common_count, 1);
    return clamp((1 - stats->null_share - common) / others);
}

/* Numbers lie evenly between two bounds; of other types half of the part counts. */
static double
place_between(const struct type *type, const struct value *low, const struct value *high,
              const struct value *value)
{
    if (type->physical == PHYSICAL_F64) {
        return high->f64 > low->f64 ? (value->f64 - low->f64) / (high->f64 - low->f64) : 0.5;
    }
    if (type->physical == PHYSICAL_I16 || type->physical == PHYSICAL_I32 ||
        type->physical == PHYSICAL_I64) {
        double from = (double)value_integer(type, low), to = (double)value_integer(type, high);
        return to > from ? ((double)value_integer(type, value) - from) / (to - from) : 0.5;
    }
    return 0.5;
}

/* The part of the values between the bounds that is below. */
static double
part_below(const struct column_stats *stats, const struct type *type, const struct value *value)
{
    unsigned low = 0, high = stats->bound_count;
    while (low < high) {
        unsigned middle = (low + high) / 2;
        if (value_compare(type, &stats->bounds[middle], value) <= 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == 0 || low == stats->bound_count) {
        return low == 0 ? 0 : 1;
    }
    double inside = place_between(type, &stats->bounds[low - 1], &stats->bounds[low], value);
    return (low - 1 + MIN(MAX(inside, 0.0), 1.0)) / (stats->bound_count - 1);
}

static double
range_share(const struct planner *pl, const struct expr *column, const struct expr *value,
            bool is_below, bool inclusive)
{
    const struct column_stats *stats = plan__column_stats(pl, column);
    struct value constant;
    if (stats == NULL || stats->distinct == 0 ||
        !constant_of(pl, column_type(pl, column), value, &constant)) {
        return RANGE_SELECTIVITY;
    }
    const struct type *type = column_type(pl, column);
    double common = 0, fits = 0;
    for (unsigned i = 0; i < stats->common_count; i++) {
        int order = value_compare(type, &stats->common[i], &constant);
        bool fit = order == 0 ? inclusive : (order < 0) == is_below;
        common += (double)stats->common_shares[i];
        fits += fit ? (double)stats->common_shares[i] : 0;
    }
    if (stats->bound_count > 1) {
        double below = part_below(stats, type, &constant);
        fits += (1 - stats->null_share - common) * (is_below ? below : 1 - below);
    }
    /* The statistics do not know the rows that came after ANALYZE, which now() asks for. */
    return clamp(value->kind == EXPR_FUNC ? MAX(fits, EQUAL_SELECTIVITY) : fits);
}

static double
comparison_share(const struct planner *pl, const struct expr *expr, const char *name)
{
    bool flipped = plan__column_stats(pl, expr->args[0]) == NULL;
    const struct expr *column = expr->args[flipped ? 1 : 0],
                      *value = expr->args[flipped ? 0 : 1];
    if (strcmp(name, "=") == 0) {
        return equal_share(pl, column, value);
    }
    if (strcmp(name, "<>") == 0) {
        return plan__column_stats(pl, column) == NULL
                   ? RANGE_SELECTIVITY
                   : clamp(1 - equal_share(pl, column, value));
    }
    return range_share(pl, column, value, (name[0] == '<') != flipped, name[1] == '=');
}

/* A few percent, unless the bounds say more: most such conditions look for something rare. */
static double
prefix_share(struct planner *pl, const struct expr *expr)
{
    struct prefix_range range;
    if (!plan__prefix_range(pl, expr, &range)) {
        return OTHER_SELECTIVITY;
    }
    if (plan__column_stats(pl, expr->args[0]) == NULL) {
        return PREFIX_SELECTIVITY;
    }
    double above = range_share(pl, expr->args[0], range.low, false, true);
    double below = range_share(pl, expr->args[0], range.high, true, false);
    return clamp(MAX(above + below - 1, EQUAL_SELECTIVITY));
}

/* ---- all ---- */
static double
list_share(const struct planner *pl, const struct expr *expr)
{
    double share = 0;
    for (unsigned i = 1; i < expr->arg_count; i++) {
        share += equal_share(pl, expr->args[0], expr->args[i]);
    }
    return clamp(expr->op.negated ? 1 - share : share);
}

double
plan__list_length(const struct expr *expr)
{
    const struct expr *array = expr->args[1];
    if (expr->kind == EXPR_IN_LIST) {
        return expr->arg_count - 1;
    }
    if (array->kind == EXPR_CONST && !array->constant.is_null) {
        return array_open(array->type, array->constant.bytes).count;
    }
    return array->kind == EXPR_ARRAY ? array->arg_count : ARRAY_LENGTH_UNKNOWN;
}

static double
any_share(const struct planner *pl, const struct expr *expr)
{
    const char *name = func_operator_name(expr->op.func);
    if (expr->op.negated || name == NULL || name[0] != '=') {
        return OTHER_SELECTIVITY;
    }
    double one = equal_share(pl, expr->args[0], expr->args[1]);
    return clamp(MIN(one * plan__list_length(expr), OTHER_SELECTIVITY));
}

static double
truth_share(struct planner *pl, const struct expr *expr)
{
    const struct expr *constant, *tested = expr__truth_test(expr, &constant);
    if (plan__column_stats(pl, tested) != NULL) {
        return equal_share(pl, tested, constant);
    }
    return expr->kind == EXPR_NOT ? clamp(1 - plan__selectivity(pl, tested))
                                  : OTHER_SELECTIVITY;
}

static double
null_share(const struct planner *pl, const struct expr *expr)
{
    const struct column_stats *stats = plan__column_stats(pl, expr->args[0]);
    double share = stats == NULL ? EQUAL_SELECTIVITY : stats->null_share;
    return clamp(expr->kind == EXPR_IS_NULL ? share : 1 - share);
}

double
plan__selectivity(struct planner *pl, const struct expr *expr)
{
    const char *name = NULL;
    double share = 1;
    switch (expr->kind) {
    case EXPR_AND:
    case EXPR_OR: /* as if they had nothing to do with each other */
        for (unsigned i = 0; i < expr->arg_count; i++) {
            double one = plan__selectivity(pl, expr->args[i]);
            share *= expr->kind == EXPR_AND ? one : 1 - one;
        }
        return clamp(expr->kind == EXPR_AND ? share : 1 - share);
    case EXPR_CASE:
        return expr__is_row_order(expr) ? plan__selectivity(pl, expr->args[2])
                                        : OTHER_SELECTIVITY;
    case EXPR_ANY_ARRAY:
        return any_share(pl, expr);
    case EXPR_IS_NULL:
    case EXPR_IS_NOT_NULL:
        return null_share(pl, expr);
    case EXPR_IN_LIST:
        return list_share(pl, expr);
    case EXPR_FUNC:
        name = expr->arg_count == 2 ? func_comparison_name(expr->op.func) : NULL;
        return name == NULL ? prefix_share(pl, expr) : comparison_share(pl, expr, name);
    default:
        return truth_share(pl, expr);
    }
}
