/* selectivity.c: the part of the rows for which a condition is true, by what ANALYZE has found
 * out (sql/catalog/objects/statistics.h), else by constants that have proved themselves.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/statistics.h"
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"
#include "sql/types/array.h"
#include "sql/types/cross_type.h"

#define ROWS_UNKNOWN 1000.0
#define EQUAL_SELECTIVITY 0.005
#define CODE_SELECTIVITY 0.1 /* a "char", such as relkind, names one of a few kinds */
#define RANGE_SELECTIVITY 0.33
#define OTHER_SELECTIVITY 0.33
#define PREFIX_SELECTIVITY 0.02
#define BETWEEN_SELECTIVITY 0.05
#define GROUP_ROWS_UNKNOWN 10
#define QUERY_DEPTH_MAX 6 /* of the sub-queries through which statistics are looked for */
#define ORIGINS_MAX 16
#define TEXT_DIGITS 4
#define SMALLEST 1e-7
#define SCATTER_COST 15.0   /* in rows of a sequential scan: measured, see ADR 0041 */
#define CACHED_ROWS 50000.0 /* of a table fit into the processor's caches */

static double
clamp(double share)
{
    return MIN(MAX(share, SMALLEST), 1.0);
}

static bool
has_statistics(const struct table_def *table)
{
    bool has = false;
    for (unsigned i = 0; !has && i < table->column_count; i++) {
        has = table->columns[i].stats != NULL;
    }
    return has;
}

/* With those of open transactions; negative if storage does not know. */
static double
live_rows(const struct planner *pl, const struct table_def *table)
{
    struct object_size size = {0};
    const bool is_counted = table->view_rows == NULL && pl->cx->store != NULL &&
                            object_size(pl->cx->store, table->id, &size, NULL) == STATUS_OK;
    return is_counted ? (double)size.live_rows + (double)MAX(size.pending_rows, 0) : -1;
}

/* inquiry_fn */
static struct finding
find_live_rows(struct planner *pl, const struct inquiry *inquiry)
{
    const double rows = live_rows(pl, inquiry->table);
    const double least = rows >= 0 && inquiry->table->row_count == 0 ? 1.0 : ROWS_UNKNOWN;
    return (struct finding){.is_known = true, .count = MAX(rows, least)};
}

/* A count without statistics is from VACUUM or CREATE INDEX, or of a table that was empty. Such
 * a table may be filled since. */
double
access__table_rows(struct planner *pl, const struct table_def *table)
{
    if (table->row_count >= 0 &&
        (table->partitioning != NULL || table->as_of != NULL || has_statistics(table))) {
        return MAX(table->row_count, 1.0);
    }
    const struct inquiry inquiry = {.find = find_live_rows, .table = table};
    const struct premise *premise = premises__ask(pl, &inquiry);
    return premise != NULL ? premise->finding.count : find_live_rows(pl, &inquiry).count;
}

/* A table of a few rows is never analyzed by itself. It keeps its assumed size, because a plan
 * must still serve when it has grown. Without this bound, a condition on it would seem to drop
 * nearly all rows of the analyzed tables that refer to it. */
double
access__least_rows(const struct planner *pl, unsigned range_no)
{
    const struct query *query = pl->query;
    const struct table_def *table = query->ranges[range_no].table;
    if (has_statistics(table)) {
        return 0;
    }
    bool is_beside_statistics = false;
    for (unsigned i = 0; !is_beside_statistics && i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        is_beside_statistics = range->kind == RANGE_TABLE && has_statistics(range->table);
    }
    const double rows = is_beside_statistics ? live_rows(pl, table) : 0;
    return rows >= 1 ? pl->total_rows[range_no] / rows : 0;
}

static const struct expr *
without_relabels(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL) {
        expr = expr->args[0];
    }
    return expr;
}

const struct column_stats *
plan__column_stats(const struct planner *pl, const struct expr *expr)
{
    expr = without_relabels(expr);
    if (expr->kind != EXPR_COLUMN) {
        return plan__key_stats(pl, expr);
    }
    if (expr->column.level != 0 || expr->column.column_no >= COLUMN_NO_ROW_ID) {
        return NULL;
    }
    const struct range *range = &pl->query->ranges[expr->column.range_no];
    return range->kind == RANGE_TABLE ? range->table->columns[expr->column.column_no].stats
                                      : NULL;
}

static const struct type *
column_type(const struct planner *pl, const struct expr *expr)
{
    expr = without_relabels(expr);
    return expr->kind == EXPR_COLUMN ? pl->query->ranges[expr->column.range_no]
                                           .table->columns[expr->column.column_no]
                                           .type
                                     : expr->type;
}

double
plan__values_in_rows(const struct column_stats *stats, double rows)
{
    return stats == NULL || stats->distinct == 0
               ? 0
               : MAX(stats->distinct < 0 ? -stats->distinct * rows : stats->distinct, 1);
}

/* At most so many values has a column of the query's result; 0: that is not known. */
static double
values_of_result(const struct query *query, unsigned column_no, unsigned depth)
{
    if (depth == QUERY_DEPTH_MAX || query->kind != QUERY_SELECT || query->recursion != NULL) {
        return 0;
    }
    if (query->set_operation != SET_NONE) {
        const double left = values_of_result(query->left, column_no, depth + 1);
        const double right = values_of_result(query->right, column_no, depth + 1);
        return left > 0 && right > 0 ? left + right : 0;
    }
    const struct expr *expr = query->targets[query__target_of_column(query, column_no)].expr;
    if (expr->kind != EXPR_COLUMN || expr->column.level != 0 ||
        expr->column.column_no >= COLUMN_NO_ROW_ID) {
        return 0;
    }
    const struct range *range = &query->ranges[expr->column.range_no];
    return range->kind == RANGE_SUBQUERY
               ? values_of_result(range->subquery, expr->column.column_no, depth + 1)
           : range->kind == RANGE_TABLE
               ? plan__values_in_rows(range->table->columns[expr->column.column_no].stats,
                                      range->table->row_count)
               : 0;
}

double
plan__distinct_values(const struct planner *pl, const struct expr *expr)
{
    const struct column_stats *stats = plan__column_stats(pl, expr);
    if (stats != NULL) {
        return plan__values_in_rows(stats, pl->total_rows[__builtin_ctzll(expr__mask(expr))]);
    }
    if (expr->kind != EXPR_COLUMN || expr->column.level != 0) {
        return 0;
    }
    const struct range *range = &pl->query->ranges[expr->column.range_no];
    const double rows = pl->total_rows[expr->column.range_no];
    if (expr->column.column_no >= COLUMN_NO_ROW_ID) {
        return expr->column.column_no == COLUMN_NO_CTID ? rows : 0;
    }
    return range->kind == RANGE_SUBQUERY
               ? MIN(values_of_result(range->subquery, expr->column.column_no, 0), rows)
               : 0;
}

/* Several keys often depend on each other, so their product only bounds the estimate. */
double
plan__group_count(const struct planner *pl, const unsigned *targets, unsigned count,
                  double rows)
{
    double most = 0, product = 1;
    for (unsigned i = 0; i < count; i++) {
        const double values = plan__distinct_values(pl, pl->query->targets[targets[i]].expr);
        most = MAX(most, values);
        product = MIN(product * (values > 0 ? values : rows), rows);
    }
    return MAX(MIN(MAX(most, rows / GROUP_ROWS_UNKNOWN), product), 1);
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
    expr = without_relabels(expr);
    bool fits = cross_type_common(type, expr->type) != NULL ||
                (type_is_text(type) && type_is_text(expr->type));
    if (!fits || !plan__present_value(pl->cx, expr, out)) {
        return false;
    }
    *out = cross_type_place(expr->type, out, type, plan_zone(pl->cx)).low;
    return true;
}

/* The argument of a function that keeps most values apart, such as lower(mail); else NULL. */
static const struct expr *
normalized_text(const struct expr *expr)
{
    static const char *const names[] = {"lower", "upper", "btrim", "ltrim", "rtrim", "md5"};
    const bool is_call =
        expr->kind == EXPR_FUNC && expr->arg_count == 1 && expr->op.user_call == NULL;
    for (size_t i = 0; is_call && i < ARRAY_SIZE(names); i++) {
        if (strcmp(expr->op.func->name, names[i]) == 0 && type_is_text(expr->args[0]->type)) {
            const struct expr *inner = normalized_text(expr->args[0]);
            return inner != NULL ? inner : expr->args[0];
        }
    }
    return NULL;
}

bool
plan__may_merge_values(const struct planner *pl, const struct expr *expr)
{
    const struct expr *operand =
        expr->kind == EXPR_CAST ? expr->args[0] : expr__as_shifted(expr).operand;
    operand = operand != NULL ? operand : normalized_text(expr);
    return plan__column_stats(pl, expr) == NULL &&
           (operand != NULL ? plan__may_merge_values(pl, operand) : expr->kind == EXPR_FUNC);
}

/* Of one value that is not known. */
static double
usual_share(const struct planner *pl, const struct expr *column)
{
    const struct column_stats *stats = plan__column_stats(pl, column);
    const double distinct = plan__distinct_values(pl, column);
    return stats == NULL || distinct == 0 ? EQUAL_SELECTIVITY
                                          : clamp((1 - stats->null_share) / distinct);
}

static double
equal_share(const struct planner *pl, const struct expr *column, const struct expr *value)
{
    const struct column_stats *stats = plan__column_stats(pl, column);
    double distinct = plan__distinct_values(pl, column), common = 0;
    struct value constant;
    if (stats == NULL || distinct == 0) {
        const struct expr *text = normalized_text(column);
        return text != NULL                ? usual_share(pl, text)
               : column->type == TYPE_CHAR ? CODE_SELECTIVITY
                                           : EQUAL_SELECTIVITY;
    }
    const struct type *type = column_type(pl, column);
    if (!constant_of(pl, type, value, &constant)) {
        return usual_share(pl, column);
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

/* The first bytes behind `skipped` ones, as the digits of a number. */
static double
text_as_number(struct slice text, size_t skipped)
{
    double number = 0;
    for (size_t i = skipped; i < skipped + TEXT_DIGITS; i++) {
        number = number * 256 + (i < text.size ? text.data[i] : 0);
    }
    return number;
}

static double
place_of_text(struct slice low, struct slice high, struct slice text)
{
    size_t same = 0;
    while (same < MIN(low.size, high.size) && low.data[same] == high.data[same]) {
        same++;
    }
    const double from = text_as_number(low, same), to = text_as_number(high, same);
    return to > from ? (text_as_number(text, same) - from) / (to - from) : 0.5;
}

/* Numbers, and texts in the order of bytes, lie evenly between two bounds. Of other types half
 * of the part counts. */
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
    return type_is_text(type) && type_compares_bytes(type)
               ? place_of_text(low->bytes, high->bytes, value->bytes)
               : 0.5;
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
share_beside(const struct column_stats *stats, const struct type *type,
             const struct value *value, bool is_below, bool inclusive)
{
    double common = 0, fits = 0;
    for (unsigned i = 0; i < stats->common_count; i++) {
        int order = value_compare(type, &stats->common[i], value);
        bool fit = order == 0 ? inclusive : (order < 0) == is_below;
        common += (double)stats->common_shares[i];
        fits += fit ? (double)stats->common_shares[i] : 0;
    }
    if (stats->bound_count > 1) {
        double below = part_below(stats, type, value);
        fits += (1 - stats->null_share - common) * (is_below ? below : 1 - below);
    }
    return fits;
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
    const double fits =
        share_beside(stats, column_type(pl, column), &constant, is_below, inclusive);
    /* The statistics do not know the rows that came after ANALYZE, which now() asks for. */
    const bool is_time = value->kind == EXPR_FUNC && !type_is_integer(value->type);
    return clamp(is_time ? MAX(fits, EQUAL_SELECTIVITY) : fits);
}

/* The columns of tables from which a column of a query has its values. */
struct origins {
    const struct type *type; /* of all of them */
    unsigned count;
    const struct column_stats *stats[ORIGINS_MAX];
    double rows[ORIGINS_MAX];
};

static bool add_origins(const struct query *query, const struct expr *expr, unsigned depth,
                        struct origins *origins);

static bool
add_origins_of_result(const struct query *query, unsigned column_no, unsigned depth,
                      struct origins *origins)
{
    if (depth == QUERY_DEPTH_MAX || query->kind != QUERY_SELECT || query->recursion != NULL) {
        return false;
    }
    if (query->set_operation == SET_NONE) {
        return add_origins(query,
                           query->targets[query__target_of_column(query, column_no)].expr,
                           depth + 1, origins);
    }
    return (query->set_operation == SET_UNION || query->set_operation == SET_UNION_ALL) &&
           add_origins_of_result(query->left, column_no, depth + 1, origins) &&
           add_origins_of_result(query->right, column_no, depth + 1, origins);
}

/* False: some values are computed, or have no statistics. */
static bool
add_origins(const struct query *query, const struct expr *expr, unsigned depth,
            struct origins *origins)
{
    if (expr->kind != EXPR_COLUMN || expr->column.level != 0 ||
        expr->column.column_no >= COLUMN_NO_ROW_ID || expr->type != origins->type) {
        return false;
    }
    const struct range *range = &query->ranges[expr->column.range_no];
    if (range->kind != RANGE_TABLE) {
        return range->kind == RANGE_SUBQUERY &&
               add_origins_of_result(range->subquery, expr->column.column_no, depth, origins);
    }
    const struct column_def *column = &range->table->columns[expr->column.column_no];
    if (column->type != expr->type || column->stats == NULL || origins->count == ORIGINS_MAX) {
        return false;
    }
    origins->stats[origins->count] = column->stats;
    origins->rows[origins->count++] = MAX(range->table->row_count, 1);
    return true;
}

/* There are none unless all are known. */
static struct origins
origins_of(const struct planner *pl, const struct expr *column)
{
    struct origins origins = {.type = column->type};
    return add_origins(pl->query, column, 0, &origins) ? origins : (struct origins){0};
}

static const struct value *
earlier(const struct type *type, const struct value *a, const struct value *b, bool descends)
{
    return a == NULL || (value_compare(type, b, a) > 0) == descends ? b : a;
}

/* The least or greatest value that ANALYZE has seen; NULL: there is none. */
static const struct value *
first_value(const struct origins *origins, bool descends)
{
    const struct value *first = NULL;
    for (unsigned no = 0; no < origins->count; no++) {
        const struct column_stats *stats = origins->stats[no];
        if (stats->bound_count > 0) {
            first = earlier(origins->type, first,
                            &stats->bounds[descends ? stats->bound_count - 1 : 0], descends);
        }
        for (unsigned i = 0; i < stats->common_count; i++) {
            first = earlier(origins->type, first, &stats->common[i], descends);
        }
    }
    return first;
}

double
plan__share_before(const struct planner *pl, const struct expr *column,
                   const struct expr *other, const struct sort_key *order)
{
    const struct origins own = origins_of(pl, column), others = origins_of(pl, other);
    const struct value *first = first_value(&others, order->descending);
    struct value placed;
    if (first != NULL && column->type != other->type) {
        placed = cross_type_place(other->type, first, column->type, plan_zone(pl->cx)).low;
        first = &placed;
    }
    double before = 0, all = 0;
    for (unsigned i = 0; i < own.count; i++) {
        double share = order->nulls_first ? own.stats[i]->null_share : 0;
        if (first != NULL) {
            share += share_beside(own.stats[i], column->type, first, !order->descending, false);
        }
        before += share * own.rows[i];
        all += own.rows[i];
    }
    return before / MAX(all, 1);
}

/* "column sign value", whichever way round it was written. */
struct comparison {
    const struct expr *column, *value;
    char side; /* '<' or '>'; 0: it is no bound */
};

static struct comparison
read_comparison(const struct planner *pl, const struct expr *expr)
{
    const char *name = expr->kind == EXPR_FUNC && expr->arg_count == 2
                           ? func_comparison_name(expr->op.func)
                           : NULL;
    if (name == NULL) {
        return (struct comparison){0};
    }
    const bool flipped =
        plan__column_stats(pl, expr->args[0]) == NULL &&
        (expr__mask(expr->args[0]) == 0 || plan__column_stats(pl, expr->args[1]) != NULL);
    struct comparison read = {expr->args[flipped ? 1 : 0], expr->args[flipped ? 0 : 1], 0};
    if (name[0] != '=' && name[1] != '>') {
        read.side = (name[0] == '<') != flipped ? '<' : '>';
    }
    return read;
}

/* "id + 1" has as many values as "id". Returns 1 if that tells nothing. */
static double
shifted_share(const struct planner *pl, const struct expr *expr)
{
    const struct expr *operand = expr__as_shifted(expr).operand;
    return operand != NULL && plan__column_stats(pl, operand) != NULL ? usual_share(pl, operand)
                                                                      : 1;
}

static double
comparison_share(const struct planner *pl, const struct expr *expr, const char *name)
{
    const struct comparison read = read_comparison(pl, expr);
    const struct expr *column = read.column, *value = read.value;
    if (strcmp(name, "=") == 0) {
        /* A value that the row itself gives, such as the last day of its account, is no random
         * one of the column's values. */
        const bool is_of_row = (expr__mask(column) & expr__mask(value)) != 0;
        const double most = MIN(shifted_share(pl, column), shifted_share(pl, value));
        return MAX(MIN(equal_share(pl, column, value), most),
                   is_of_row ? EQUAL_SELECTIVITY : 0);
    }
    if (strcmp(name, "<>") == 0) {
        return plan__column_stats(pl, column) == NULL
                   ? RANGE_SELECTIVITY
                   : clamp(1 - equal_share(pl, column, value));
    }
    return range_share(pl, column, value, read.side == '<', name[1] == '=');
}

static bool
is_known_bound(const struct planner *pl, const struct comparison *bound)
{
    struct value constant;
    return bound->side != 0 && plan__column_stats(pl, bound->column) != NULL &&
           constant_of(pl, column_type(pl, bound->column), bound->value, &constant);
}

/* ANALYZE has seen no row between two known bounds: its sample missed them, or they are newer.
 * Between two integers there is only room for so many values. */
static double
unseen_share(const struct planner *pl, const struct comparison *a, const struct comparison *b)
{
    const struct type *type = column_type(pl, a->column);
    struct value of_a, of_b;
    if (!type_is_integer(type) || !constant_of(pl, type, a->value, &of_a) ||
        !constant_of(pl, type, b->value, &of_b)) {
        return EQUAL_SELECTIVITY;
    }
    const double width =
        (double)value_integer(type, &of_a) - (double)value_integer(type, &of_b);
    return MIN((MAX(width, -width) + 1) * usual_share(pl, a->column), EQUAL_SELECTIVITY);
}

/* inquiry_fn, about one condition or two bounds. */
static struct finding
find_share(struct planner *pl, const struct inquiry *inquiry)
{
    const struct expr *const *exprs = inquiry->exprs;
    return (struct finding){.is_known = true,
                            .share = inquiry->count == 1
                                         ? plan__selectivity(pl, exprs[0])
                                         : plan__share_between(pl, exprs[0], exprs[1])};
}

/* What is above one bound and below the other is in both: the rest is counted once. */
double
plan__share_between(struct planner *pl, const struct expr *a, const struct expr *b)
{
    const struct expr *const bounds[] = {a, b};
    const struct premise *premise =
        premises__ask(pl, &(struct inquiry){.find = find_share, .count = 2, .exprs = bounds});
    if (premise != NULL) {
        return premise->finding.share;
    }
    const struct comparison of_a = read_comparison(pl, a), of_b = read_comparison(pl, b);
    double share = plan__selectivity(pl, a) + plan__selectivity(pl, b) - 1;
    if (!is_known_bound(pl, &of_a) || !is_known_bound(pl, &of_b)) {
        return share > 0 ? share : BETWEEN_SELECTIVITY;
    }
    share += plan__column_stats(pl, of_a.column)->null_share;
    /* Few of all bytes occur in texts, so a narrow range of them may have many more rows. */
    const double least =
        type_is_text(column_type(pl, of_a.column)) ? EQUAL_SELECTIVITY : SMALLEST;
    return share > least ? clamp(share) : unseen_share(pl, &of_a, &of_b);
}

double
plan__share_after(struct planner *pl, const struct expr *before, const struct expr *expr)
{
    const struct comparison own = read_comparison(pl, expr);
    const struct comparison other =
        before != NULL && own.side != 0 ? read_comparison(pl, before) : (struct comparison){0};
    return other.side != 0 && other.side != own.side && expr_equal(own.column, other.column)
               ? clamp(plan__share_between(pl, before, expr) / plan__selectivity(pl, before))
               : plan__selectivity(pl, expr);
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

/* inquiry_fn */
static struct finding
find_length(struct planner *pl, const struct inquiry *inquiry)
{
    return (struct finding){.is_known = true,
                            .count = plan__list_length(pl, inquiry->exprs[0])};
}

double
plan__list_length(const struct planner *pl, const struct expr *expr)
{
    const struct expr *array = expr->args[1];
    if (expr->kind == EXPR_IN_LIST) {
        return expr->arg_count - 1;
    }
    if (array->kind == EXPR_CONST && !array->constant.is_null) {
        return array_open(array->type, array->constant.bytes).count;
    }
    if (array->kind == EXPR_ARRAY) {
        return array->arg_count;
    }
    const struct premise *premise =
        premises__ask(pl, &(struct inquiry){.find = find_length, .count = 1, .exprs = &expr});
    return premise != NULL ? premise->finding.count : ARRAY_LENGTH_UNKNOWN;
}

static double
any_share(const struct planner *pl, const struct expr *expr)
{
    const char *name = func_operator_name(expr->op.func);
    if (expr->op.negated || name == NULL || name[0] != '=') {
        return OTHER_SELECTIVITY;
    }
    double one = equal_share(pl, expr->args[0], expr->args[1]);
    return clamp(MIN(one * plan__list_length(pl, expr), OTHER_SELECTIVITY));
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
    const struct premise *premise =
        premises__ask(pl, &(struct inquiry){.find = find_share, .count = 1, .exprs = &expr});
    if (premise != NULL) {
        return premise->finding.share;
    }
    const char *name = NULL;
    double share = 1;
    switch (expr->kind) {
    case EXPR_AND:
    case EXPR_OR: /* as if they had nothing to do with each other */
        for (unsigned i = 0; i < expr->arg_count; i++) {
            share *=
                expr->kind == EXPR_OR
                    ? 1 - plan__selectivity(pl, expr->args[i])
                    : plan__share_after(pl, i > 0 ? expr->args[i - 1] : NULL, expr->args[i]);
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
