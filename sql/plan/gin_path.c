/* gin_path.c: which conditions an index of terms answers, what that costs, and its operators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/statistics.h"
#include "sql/func/operator_class.h"
#include "sql/plan/access.h"
#include "sql/plan/premises.h"
#include "sql/types/cross_type.h"
#include "sql/types/jsonpath.h"
#include "sql/types/record.h"

#define TERM_SELECTIVITY 0.005      /* of one term, where nothing is known */
#define GUESSED_SELECTIVITY_MAX 0.2 /* of any of many terms */

static const struct gin_operator {
    enum term_kind kind;
    enum term_test test;
    const char *sign, *commuted; /* with the key on the left; on the right, or "" */
    const struct type *operand;  /* NULL: the type of the key */
} operators[] = {
#define GIN_OPERATOR(kind, strategy, sign, operand, test, commuted)                            \
    {TERMS_##kind, TERM_##test, sign, commuted, TYPE_##operand},
#define GIN_UNSERVED(...)
#include "sql/func/gin_operators.def"
#undef GIN_OPERATOR
#undef GIN_UNSERVED
};

struct match {
    unsigned conjunct, operand_side;
    struct gin_condition condition; /* without its scalars */
};

/* ---- matching ---- */

static bool
match_class_operator(const struct operator_class *class, const char *sign,
                     const struct type *operand, struct match *match)
{
    bool is_text = type_is_text(operand) && operand != TYPE_BPCHAR;
    for (unsigned i = 0; i < class->operator_count; i++) {
        const struct class_operator *op = &class->operators[i];
        if (op->search != NULL &&
            strcmp(sign, match->operand_side == 1 ? op->sign : op->commuted) == 0 &&
            (op->operand == (is_text ? TYPE_TEXT : type_model(operand)) ||
             op->operand == operand->acts_as)) {
            match->condition.terms.test = TERM_SEARCHED;
            match->condition.terms.split = class->split;
            match->condition.terms.search = op->search;
            match->condition.sign = op->sign;
            return true;
        }
    }
    return false;
}

/* An index over an extension's text also serves its cast to text, which has the same bytes. */
static bool
is_key(const struct expr *expr, unsigned range_no, const struct index_key *key)
{
    bool is_cast = expr->kind == EXPR_CAST && expr->type == TYPE_TEXT &&
                   key->type->extras != NULL && type_is_text(key->type);
    return plan__find_key(is_cast ? expr->args[0] : expr, range_no, key) != NULL;
}

/* Can the operand be brought into the form of the key? */
static bool
fits_key(const struct type *key, const struct type *operand)
{
    const struct type *common = cross_type_common(key, operand);
    return key == operand || common == TYPE_INT8 || common == TYPE_FLOAT8 ||
           (type_is_text(key) && key != TYPE_BPCHAR && operand == TYPE_TEXT) ||
           (type_compares_bytes(key) && type_compares_bytes(operand) &&
            key->acts_as == operand->acts_as);
}

/* Fills in the operator for the conjunct, side and column that `match` names, if there is
 * one. */
static bool
match_operator(const struct scan_request *request, const struct index_keys *keys,
               struct match *match)
{
    struct term_condition *terms = &match->condition.terms;
    const struct index_key *key = &keys->columns[terms->column];
    const struct expr *expr = request->conjuncts[match->conjunct].expr;
    const struct expr *operand = expr->args[match->operand_side];
    if (!is_key(expr->args[1 - match->operand_side], request->range_no, key) ||
        (expr__mask(operand) & ~request->outer_mask) != 0 || expr__is_volatile(operand)) {
        return false;
    }
    const char *sign = func_operator_sign(expr->op.func);
    const struct type *type = type_without_domain(operand->type);
    terms->kind = keys->index->storage.columns[terms->column].terms;
    match->condition.key_type = type_without_domain(key->type);
    terms->value_kind = key->type->column_kind;
    if (sign != NULL && terms->kind >= TERMS_SPLIT_FIRST) {
        return match_class_operator(keys->index->classes[terms->column], sign, type, match);
    }
    for (unsigned i = 0; sign != NULL && i < ARRAY_SIZE(operators); i++) {
        const struct gin_operator *op = &operators[i];
        if (op->kind == terms->kind &&
            strcmp(sign, match->operand_side == 1 ? op->sign : op->commuted) == 0 &&
            (op->operand == NULL ? fits_key(match->condition.key_type, type)
                                 : type->acts_as == op->operand->acts_as)) {
            terms->test = op->test;
            match->condition.sign = op->sign;
            return true;
        }
    }
    return false;
}

/* Is it "key IN (..)" or "key = ANY (..)" for a column whose term is its whole value? */
static bool
match_list(const struct scan_request *request, const struct index_keys *keys, unsigned no,
           struct match *match_out)
{
    const struct expr *expr = request->conjuncts[no].expr;
    for (unsigned column = 0; column < keys->index->storage.column_count; column++) {
        const struct index_key *key = &keys->columns[column];
        if (keys->index->storage.columns[column].terms != TERMS_VALUE ||
            !key_match__list(request, expr, key)) {
            continue;
        }
        const struct type *type = type_without_domain(expr->args[1]->type);
        *match_out =
            (struct match){.conjunct = no,
                           .condition = {.terms = {column, TERMS_VALUE, TERM_EQUALS,
                                                   .value_kind = key->type->column_kind},
                                         .key_type = type_without_domain(key->type),
                                         .is_list = true}};
        return fits_key(match_out->condition.key_type,
                        expr->kind == EXPR_ANY_ARRAY ? type_without_domain(type->element_type)
                                                     : type);
    }
    return false;
}

static bool
match_conjunct(const struct scan_request *request, const struct index_keys *keys, unsigned no,
               struct match *match_out)
{
    const struct expr *expr = request->conjuncts[no].expr;
    if (expr->kind != EXPR_FUNC || expr->arg_count != 2) {
        return match_list(request, keys, no, match_out);
    }
    for (unsigned column = 0; column < keys->index->storage.column_count; column++) {
        for (unsigned side = 0; side < 2; side++) {
            *match_out = (struct match){
                .conjunct = no, .operand_side = side, .condition.terms.column = column};
            if (match_operator(request, keys, match_out)) {
                return true;
            }
        }
    }
    return false;
}

static unsigned
find_matches(const struct scan_request *request, const struct index_keys *keys,
             struct match matches_out[GIN_CONDITIONS_MAX])
{
    unsigned count = 0;
    for (unsigned i = 0; i < request->count && count < GIN_CONDITIONS_MAX; i++) {
        count += match_conjunct(request, keys, i, &matches_out[count]);
    }
    return count;
}

void
gin_condition_query(const struct gin_condition *condition, struct sql_context *cx,
                    const struct type *type, struct value value, struct term_query *query)
{
    struct term_condition terms = condition->terms;
    terms.context = cx;
    uint8_t fixed[16];
    struct column_value operand = {.is_null = value.is_null, .bytes = value.bytes};
    if (terms.kind == TERMS_VALUE && !value.is_null) {
        const struct type *key = condition->key_type;
        value = cross_type_place(type_without_domain(type), &value, key, NULL).low;
        value_to_column(key, &value, fixed, &operand);
    }
    struct arena arena;
    arena_init(&arena);
    if (type_without_domain(type) == TYPE_JSONPATH && !value.is_null) {
        operand.bytes = path_sample(value.bytes, strcmp(condition->sign, "@@") == 0, &arena);
    }
    record_remove_strays(type, &operand, &arena);
    term_query_make(query, &terms, &operand);
    arena_deinit(&arena);
}

/* ---- estimating ---- */

static void
note_variable(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)arg |= expr->kind != EXPR_CONST && expr->kind != EXPR_CAST &&
                    expr->kind != EXPR_ARRAY && expr->kind != EXPR_FUNC;
}

/* False: the value is not known while planning. */
static bool
fold_operand(struct planner *pl, struct expr *operand, struct value *value_out)
{
    static const struct layout none = {0};
    bool is_variable = false;
    struct px *px = NULL;
    expr_walk(operand, 0, note_variable, &is_variable);
    if (is_variable) {
        return false;
    }
    if (plan__scalar(pl, operand, &none, &px) != STATUS_OK) {
        diag_clear(pl->cx->diag); /* it fails again when the condition is compiled */
        return false;
    }
    *value_out = px->constant;
    return px->kind == EXPR_CONST;
}

/* The common values and the bounds of the histogram serve as a sample of the column. */
static double
sampled_share(const struct column_stats *stats, const struct term_query *query,
              const struct term_condition *terms)
{
    double share = 0, rest = 1 - stats->null_share;
    for (unsigned i = 0; i < stats->common_count; i++) {
        rest -= (double)stats->common_shares[i];
        if (term_query_admits(query, terms, stats->common[i].bytes)) {
            share += (double)stats->common_shares[i];
        }
    }
    for (unsigned i = 0; i < stats->bound_count; i++) {
        if (term_query_admits(query, terms, stats->bounds[i].bytes)) {
            share += rest / stats->bound_count;
        }
    }
    return share;
}

/* inquiry_fn. The share of the rows that the index gives for a match, and its descents. */
static struct finding
find_terms(struct planner *pl, const struct inquiry *inquiry)
{
    const struct match *match = inquiry->detail;
    const struct expr *expr = inquiry->exprs[0];
    struct value operand;
    struct term_query query = {0};
    if (!fold_operand(pl, expr->args[match->operand_side], &operand)) {
        return (struct finding){.is_known = true, .share = TERM_SELECTIVITY, .count = 1};
    }
    gin_condition_query(&match->condition, pl->cx, expr->args[match->operand_side]->type,
                        operand, &query);
    double count = (double)query.terms.count;
    double share = term_query_admits_all(&query) ? 1 : TERM_SELECTIVITY;
    const struct column_stats *stats =
        plan__column_stats(pl, expr->args[1 - match->operand_side]);
    if (stats != NULL && stats->common_count + stats->bound_count > 0) {
        double sampled = sampled_share(stats, &query, &match->condition.terms);
        share = MAX(share, sampled);
    } else if (!query.needs_all) {
        share = MIN(share * count, GUESSED_SELECTIVITY_MAX);
    }
    term_set_deinit(&query.terms);
    return (struct finding){.is_known = true, .share = share, .count = count};
}

/* The share of the rows that the index gives for one condition. Adds its descents to *cost. */
static double
estimate_match(const struct scan_request *request, const struct match *match, double *cost)
{
    const struct expr *expr = request->conjuncts[match->conjunct].expr;
    if (match->condition.terms.kind == TERMS_VALUE) {
        *cost += LOOK_UP_COST *
                 (match->condition.is_list ? MAX(plan__list_length(request->pl, expr), 1) : 1);
        return plan__selectivity(request->pl, expr);
    }
    const struct inquiry inquiry = {.find = find_terms,
                                    .count = 1,
                                    .exprs = &expr,
                                    .detail = match,
                                    .detail_size = sizeof(*match)};
    const struct premise *premise = premises__ask(request->pl, &inquiry);
    const struct finding found =
        premise != NULL ? premise->finding : find_terms(request->pl, &inquiry);
    *cost += LOOK_UP_COST * found.count;
    return found.share;
}

bool
gin_path__estimate(const struct scan_request *request, const struct index_keys *keys,
                   double *rows_out, double *cost_out)
{
    struct match matches[GIN_CONDITIONS_MAX];
    unsigned count = find_matches(request, keys, matches);
    uint64_t reads = 0;
    for (unsigned i = 0; i < count; i++) {
        reads |= request->conjuncts[matches[i].conjunct].mask;
    }
    if (count == 0 || (request->outer_mask != 0 && (reads & request->outer_mask) == 0)) {
        return false;
    }
    double share = 1, cost = request->outer_mask != 0 ? LOOP_LOOK_UP_COST : LOOK_UP_COST;
    for (unsigned i = 0; i < count; i++) {
        share *= estimate_match(request, &matches[i], &cost);
    }
    if (keys->condition != NULL && share < 1) { /* a search without terms reads the table */
        share *= plan__selectivity(request->pl, keys->condition);
    }
    *rows_out = MAX(request->table_rows * share, 1);
    *cost_out = cost + *rows_out * FETCH_COST;
    return true;
}

/* ---- operators ---- */

static enum status
plan_predicate(const struct scan_request *request, const struct index_keys *keys, bool *taken,
               const struct layout *layout, struct px **px_out)
{
    const struct expr **exprs =
        arena_array(request->pl->cx->arena, const struct expr *, request->count);
    unsigned count = 0;
    for (unsigned i = 0; keys->condition != NULL && i < request->count; i++) {
        if (!taken[i] &&
            plan__is_implied(request->pl, request->conjuncts[i].expr, &keys->condition, 1)) {
            exprs[count++] = request->conjuncts[i].expr;
            taken[i] = true;
        }
    }
    return plan__conjunction(request->pl, exprs, count, layout, px_out);
}

enum status
gin_path__plan(const struct scan_request *request, const struct index_keys *keys, bool *taken,
               struct rel *rel)
{
    struct planner *pl = request->pl;
    struct plan_node *fetch = rel->node;
    struct gin_search *search = arena_new(pl->cx->arena, struct gin_search);
    struct match matches[GIN_CONDITIONS_MAX];
    unsigned count = find_matches(request, keys, matches);
    for (unsigned i = 0; i < count; i++) {
        struct gin_condition condition = matches[i].condition;
        TRY(plan__scalar(pl, request->conjuncts[matches[i].conjunct].expr, &rel->layout,
                         &condition.recheck));
        fetch->filter = plan__and(pl, fetch->filter, condition.recheck);
        taken[matches[i].conjunct] = true;
        if (condition.is_list) {
            TRY(key_match__list_scalar(request, request->conjuncts[matches[i].conjunct].expr,
                                       &keys->columns[condition.terms.column],
                                       &condition.operand));
            search->conditions[search->count++] = condition;
        } else if (condition.recheck->kind == EXPR_FUNC) { /* else it was folded */
            condition.operand = condition.recheck->args[matches[i].operand_side];
            search->conditions[search->count++] = condition;
        }
    }
    /* The predicate comes first: an indexed expression may fail on rows outside of it. */
    TRY(plan_predicate(request, keys, taken, &rel->layout, &search->predicate));
    fetch->filter = plan__and(pl, search->predicate, fetch->filter);
    fetch->scan.search = search;

    struct plan_node *ids = fetch->left = plan__node(pl, PLAN_GIN_SEARCH);
    ids->scan = fetch->scan;
    ids->range = fetch->range;
    ids->rows = fetch->rows;
    ids->cost = fetch->cost - fetch->rows * FETCH_COST;
    plan__set_types(pl, ids, 1);
    ids->types[0] = TYPE_INT8;
    return STATUS_OK;
}
