/* premises.c: see premises.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/premises.h"
#include "sql/bind/implied.h"
#include "sql/plan/rewrite.h"
#include "sql/types/array.h"

#define PREMISES_MAX 256U /* more of them take longer to check than a plan takes to make */
/* The factors by which the estimates differ from those of the plan may multiply to this. */
#define DRIFT_MAX 3.0
#define ELEMENTS_MAX 32 /* of an array whose elements become parameters */
#define ROWS_MAX 1e9    /* for a share of rows whose number is not known */

struct noted {
    struct noted *next;
    struct inquiry inquiry;
    struct premise premise;
    const struct query *query; /* with the ranges as they were */
    double *total_rows;
    const struct bound_index *bound_indexes;
    uint64_t mask; /* the ranges that the expressions read */
};

struct premises {
    struct noted *first, **end; /* a parameter is noted before the inquiries that read it */
    unsigned count;
    unsigned given_count, param_count; /* parameters without and with those of findings */
    bool is_given_up, is_full;
    struct value *values;  /* while the plan is made */
    struct arena *scratch; /* the same */
};

static struct value *
copy_params(const struct sql_context *cx, unsigned count, unsigned room, struct arena *arena)
{
    struct value *values = arena_alloc(arena, room * sizeof(*values));
    return memcpy(values, cx->params, count * sizeof(*values));
}

struct premises *
premises__new(struct sql_context *cx, struct arena *scratch)
{
    struct premises *premises = arena_new(cx->arena, struct premises);
    premises->end = &premises->first;
    premises->given_count = premises->param_count = cx->param_count;
    premises->scratch = scratch;
    cx->params = premises->values =
        copy_params(cx, cx->param_count, cx->param_count + PREMISES_MAX, scratch);
    return premises;
}

/* ---- expressions. Sub-queries are not entered, because no inquiry looks into them ---- */

static bool
has_param(const struct expr *expr)
{
    bool has = expr__is_client_param(expr);
    for (unsigned i = 0; !has && i < expr->arg_count; i++) {
        has = has_param(expr->args[i]);
    }
    return has;
}

/* `values` NULL: a whole copy. Else the parameters become constants, and leaves are shared. */
static struct expr *
copy_expr(struct arena *arena, const struct expr *expr, const struct value *values)
{
    const bool is_replaced = values != NULL && expr__is_client_param(expr);
    if (values != NULL && !is_replaced && expr->arg_count == 0) {
        return (struct expr *)expr;
    }
    struct expr *copy = arena_alloc(arena, sizeof(*copy));
    *copy = *expr;
    if (is_replaced) {
        copy->kind = EXPR_CONST;
        copy->constant = values[expr->param_no - 1];
    } else if (expr->arg_count > 0) {
        copy->args = arena_alloc(arena, expr->arg_count * sizeof(struct expr *));
        for (unsigned i = 0; i < expr->arg_count; i++) {
            copy->args[i] = copy_expr(arena, expr->args[i], values);
        }
    }
    return copy;
}

static struct inquiry
copy_inquiry(struct arena *arena, const struct inquiry *inquiry, const struct value *values)
{
    struct inquiry copy = *inquiry;
    const struct expr **exprs = arena_array(arena, const struct expr *, inquiry->count + 1);
    for (unsigned i = 0; i < inquiry->count; i++) {
        exprs[i] = copy_expr(arena, inquiry->exprs[i], values);
    }
    copy.exprs = exprs;
    return copy;
}

/* 1.0 and 1.00 are equal, but not the same. */
static bool
is_same_value(const struct type *type, const struct value *a, const struct value *b)
{
    if (a->is_null || b->is_null) {
        return a->is_null == b->is_null;
    }
    return type->physical == PHYSICAL_BYTES
               ? slice_equal(a->bytes, b->bytes)
               : memcmp(a->wide, b->wide, physical_size(type->physical)) == 0;
}

static bool
has_same_leaves(const struct expr *a, const struct expr *b)
{
    bool has = a->kind == b->kind && a->type == b->type && a->arg_count == b->arg_count &&
               (a->kind != EXPR_CONST || is_same_value(a->type, &a->constant, &b->constant));
    for (unsigned i = 0; has && i < a->arg_count; i++) {
        has = has_same_leaves(a->args[i], b->args[i]);
    }
    return has;
}

static bool
is_same_expr(const struct expr *a, const struct expr *b)
{
    return has_same_leaves(a, b) && expr_equal(a, b);
}

/* ---- findings ---- */

static struct finding
find(const struct sql_context *cx, const struct noted *noted, const struct value *values,
     struct arena *arena)
{
    struct diag ignored;
    struct sql_context quiet = *cx;
    struct plan plan = {.has_call_locks = true, .bound_indexes = noted->bound_indexes};
    struct planner pl = {
        .cx = &quiet, .plan = &plan, .query = noted->query, .total_rows = noted->total_rows};
    const struct inquiry inquiry = copy_inquiry(arena, &noted->inquiry, values);
    diag_clear(&ignored);
    quiet.diag = &ignored;
    quiet.arena = arena;
    return inquiry.find(&pl, &inquiry);
}

static bool
gives_param(const struct noted *noted)
{
    return noted->premise.expr != NULL && noted->premise.expr->kind == EXPR_PARAM;
}

/* Less than one counts as one. */
static double
factor_between(double a, double b)
{
    return MAX(MAX(a, b), 1) / MAX(MIN(a, b), 1);
}

/* Returns a factor of at least 1, which is above DRIFT_MAX if a decision differs. */
static double
drift_of(const struct noted *noted, const struct finding *now)
{
    const struct finding *then = &noted->premise.finding;
    if (!then->is_known || !now->is_known) {
        return then->is_known == now->is_known ? 1 : 2 * DRIFT_MAX;
    }
    if (noted->inquiry.use != FINDING_ESTIMATE) {
        const bool is_same =
            gives_param(noted) ? !now->value.is_null
                               : is_same_value(noted->inquiry.type, &then->value, &now->value);
        return is_same ? 1 : 2 * DRIFT_MAX;
    }
    double rows = 1;
    for (uint64_t rest = noted->mask; rest != 0; rest &= rest - 1) {
        const double of_range = noted->total_rows[__builtin_ctzll(rest)];
        rows = MIN(rows * (of_range > 0 ? of_range : ROWS_MAX), ROWS_MAX);
    }
    return MAX(factor_between(then->share * rows, now->share * rows),
               factor_between(then->count, now->count));
}

bool
premises_hold(const struct premises *premises, struct sql_context *cx)
{
    const struct arena_mark start = arena_mark(cx->arena);
    unsigned count = premises->given_count;
    struct value *more = premises->param_count > count
                             ? copy_params(cx, count, premises->param_count, cx->arena)
                             : NULL;
    const struct value *values = more != NULL ? more : cx->params;
    double drift = 1;
    for (const struct noted *one = premises->first; one != NULL; one = one->next) {
        const struct arena_mark mark = arena_mark(cx->arena);
        const struct finding finding = find(cx, one, values, cx->arena);
        drift *= drift_of(one, &finding);
        if (drift > DRIFT_MAX) {
            arena_rewind(cx->arena, start);
            return false;
        }
        if (more != NULL && gives_param(one)) {
            more[count++] = finding.value;
        } else {
            arena_rewind(cx->arena, mark);
        }
    }
    cx->params = values;
    cx->param_count = count;
    return true;
}

/* ---- noting ---- */

static double
rows_of_range(const struct planner *pl, unsigned range_no)
{
    return pl->total_rows != NULL ? pl->total_rows[range_no] : 0;
}

/* A condition may be pushed into several sub-queries, which have other tables. */
static bool
is_noted(const struct noted *noted, const struct planner *pl, const struct inquiry *inquiry)
{
    const struct inquiry *old = &noted->inquiry;
    bool is = old->find == inquiry->find && old->use == inquiry->use &&
              old->table == inquiry->table && old->count == inquiry->count;
    for (unsigned i = 0; is && i < old->count; i++) {
        is = is_same_expr(old->exprs[i], inquiry->exprs[i]);
    }
    for (uint64_t rest = noted->mask; is && rest != 0; rest &= rest - 1) {
        const unsigned no = (unsigned)__builtin_ctzll(rest);
        is = noted->query->ranges[no].table == pl->query->ranges[no].table &&
             (uint64_t)noted->total_rows[no] == (uint64_t)rows_of_range(pl, no);
    }
    return is;
}

static struct noted *
new_noted(const struct planner *pl, const struct inquiry *inquiry)
{
    struct arena *arena = pl->cx->arena;
    struct noted *noted = arena_new(arena, struct noted);
    struct query *query = memcpy(arena_new(arena, struct query), pl->query, sizeof(*query));
    noted->query = query;
    noted->inquiry = copy_inquiry(arena, inquiry, NULL);
    if (inquiry->detail != NULL) {
        noted->inquiry.detail = memcpy(arena_alloc(arena, inquiry->detail_size),
                                       inquiry->detail, inquiry->detail_size);
    }
    for (unsigned i = 0; inquiry->use == FINDING_ESTIMATE && i < inquiry->count; i++) {
        noted->mask |= expr__mask(inquiry->exprs[i]);
    }
    query->ranges = arena_array(arena, struct range, query->range_count + 1);
    noted->total_rows = arena_array(arena, double, query->range_count + 1);
    for (uint64_t rest = noted->mask; rest != 0; rest &= rest - 1) {
        const unsigned no = (unsigned)__builtin_ctzll(rest);
        query->ranges[no] = pl->query->ranges[no];
        noted->total_rows[no] = rows_of_range(pl, no);
        plan__bind_analyzed_indexes(pl, no);
    }
    noted->bound_indexes = pl->plan->bound_indexes;
    return noted;
}

static const struct expr *
expr_of_finding(struct premises *premises, struct arena *arena, const struct inquiry *inquiry,
                struct value *value_io)
{
    struct expr *expr = arena_new(arena, struct expr);
    *expr = (struct expr){.kind = EXPR_CONST, .type = inquiry->type, .typmod = -1};
    if (inquiry->use == FINDING_PARAM && !value_io->is_null) {
        premises->values[premises->param_count++] = *value_io;
        expr->kind = EXPR_PARAM;
        expr->param_no = premises->param_count;
        *value_io = (struct value){0}; /* it lies in the scratch arena */
        return expr;
    }
    if (!value_io->is_null && inquiry->type->physical == PHYSICAL_BYTES) {
        value_io->bytes = arena_copy(arena, value_io->bytes);
    }
    expr->constant = *value_io;
    return expr;
}

const struct premise *
premises__ask(const struct planner *pl, const struct inquiry *inquiry)
{
    struct premises *premises = pl->plan->premises;
    bool varies = inquiry->table != NULL;
    for (unsigned i = 0; premises != NULL && !varies && i < inquiry->count; i++) {
        varies = has_param(inquiry->exprs[i]);
    }
    if (premises == NULL || !varies || premises->is_full) {
        return NULL;
    }
    for (const struct noted *one = premises->first; one != NULL; one = one->next) {
        if (is_noted(one, pl, inquiry)) {
            return &one->premise;
        }
    }
    premises->is_full = premises->count++ == PREMISES_MAX;
    if (premises->is_full) {
        return NULL;
    }
    struct noted *noted = new_noted(pl, inquiry);
    struct premise *premise = &noted->premise;
    premise->finding = find(pl->cx, noted, premises->values, premises->scratch);
    if (premise->finding.is_known && inquiry->use != FINDING_ESTIMATE) {
        premise->expr =
            expr_of_finding(premises, pl->cx->arena, inquiry, &premise->finding.value);
    }
    *premises->end = noted;
    premises->end = &noted->next;
    return premise;
}

void
premises__give_up(const struct planner *pl)
{
    if (pl->plan->premises != NULL) {
        pl->plan->premises->is_given_up = true;
    }
}

/* The rows between two bounds are what counts, and not those beside each of them. */
static bool
is_part_of_other(const struct premises *premises, const struct noted *part)
{
    if (part->inquiry.use != FINDING_ESTIMATE || part->inquiry.count != 1) {
        return false;
    }
    for (const struct noted *one = premises->first; one != NULL; one = one->next) {
        const struct inquiry *whole = &one->inquiry;
        if (whole->use == FINDING_ESTIMATE && whole->count == 2 &&
            (is_same_expr(whole->exprs[0], part->inquiry.exprs[0]) ||
             is_same_expr(whole->exprs[1], part->inquiry.exprs[0]))) {
            return true;
        }
    }
    return false;
}

bool
premises__finish(struct premises *premises)
{
    if (premises->is_full) {
        premises->first = NULL;
        premises->param_count = premises->given_count;
    }
    for (struct noted **link = &premises->first; *link != NULL;) {
        if (is_part_of_other(premises, *link)) {
            *link = (*link)->next;
        } else {
            link = &(*link)->next;
        }
    }
    premises->values = NULL;
    premises->scratch = NULL;
    return !premises->is_given_up && !premises->is_full;
}

/* ---- arrays ---- */

/* inquiry_fn. It finds nothing for an array that is empty or too long. */
static struct finding
find_element_count(struct planner *pl, const struct inquiry *inquiry)
{
    UNUSED(pl);
    const struct expr *array = inquiry->exprs[0];
    const unsigned count = array_open(array->type, array->constant.bytes).count;
    return count > 0 && count <= ELEMENTS_MAX
               ? (struct finding){.is_known = true, .value.u32 = count}
               : (struct finding){0};
}

/* inquiry_fn. The second expression tells which element, from 0. */
static struct finding
find_element(struct planner *pl, const struct inquiry *inquiry)
{
    UNUSED(pl);
    struct array array = array_open(inquiry->exprs[0]->type, inquiry->exprs[0]->constant.bytes);
    struct finding finding = {0};
    for (unsigned i = 0; i <= inquiry->exprs[1]->constant.u32; i++) {
        finding.is_known = array_next(&array, &finding.value);
    }
    return finding;
}

struct expr *
premises__list_elements(const struct planner *pl, struct expr *array)
{
    struct expr no = {.kind = EXPR_CONST, .type = TYPE_INT4, .typmod = -1};
    const struct expr *exprs[] = {array, &no};
    const struct premise *length =
        premises__ask(pl, &(struct inquiry){.find = find_element_count,
                                            .use = FINDING_DECISION,
                                            .type = TYPE_INT4,
                                            .count = 1,
                                            .exprs = exprs});
    if (length == NULL || !length->finding.is_known) {
        premises__give_up(pl);
        return array;
    }
    struct expr *list = arena_new(pl->cx->arena, struct expr);
    *list = (struct expr){.kind = EXPR_ARRAY, .type = array->type, .typmod = -1};
    list->arg_count = length->finding.value.u32;
    list->args = arena_array(pl->cx->arena, struct expr *, list->arg_count);
    for (; no.constant.u32 < list->arg_count; no.constant.u32++) {
        const struct premise *element =
            premises__ask(pl, &(struct inquiry){.find = find_element,
                                                .use = FINDING_PARAM,
                                                .type = array->type->element_type,
                                                .count = 2,
                                                .exprs = exprs});
        if (element == NULL) { /* there are too many premises */
            return array;
        }
        list->args[no.constant.u32] = (struct expr *)element->expr;
    }
    return list;
}

/* ---- implications ---- */

/* The constant of `price > 490` lies below a cast to numeric. Returns `expr` itself if it has
 * no such cast. */
static const struct expr *
with_cast_constants(const struct planner *pl, const struct expr *expr)
{
    if (expr->kind == EXPR_CAST && expr->op.cast.method != CAST_RELABEL &&
        expr_constant(expr->args[0]) != NULL && expr__operation_is_immutable(expr)) {
        struct planner folder = *pl;
        const struct expr *constant = plan__as_constant(&folder, expr);
        return constant != NULL ? constant : expr;
    }
    struct expr *changed = (struct expr *)expr;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        changed = expr__with_arg(pl->cx->arena, expr, changed, i,
                                 (struct expr *)with_cast_constants(pl, expr->args[i]));
    }
    return changed;
}

static bool
is_implied(const struct planner *pl, const struct expr *wanted, const struct expr *const *given,
           unsigned count)
{
    const struct expr **folded = arena_array(pl->cx->arena, const struct expr *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        folded[i] = with_cast_constants(pl, given[i]);
    }
    return expr_is_implied(with_cast_constants(pl, wanted), folded, count);
}

/* inquiry_fn. The first expression is the wanted one. */
static struct finding
find_implication(struct planner *pl, const struct inquiry *inquiry)
{
    const bool holds =
        is_implied(pl, inquiry->exprs[0], inquiry->exprs + 1, inquiry->count - 1);
    return (struct finding){.is_known = true, .value.b = holds};
}

bool
plan__is_implied(const struct planner *pl, const struct expr *wanted,
                 const struct expr *const *given, unsigned count)
{
    const struct premise *premise = NULL;
    if (pl->plan->premises != NULL) {
        const struct expr **exprs =
            arena_array(pl->plan->premises->scratch, const struct expr *, count + 1);
        exprs[0] = wanted;
        memcpy(exprs + 1, given, count * sizeof(*given));
        premise = premises__ask(pl, &(struct inquiry){.find = find_implication,
                                                      .use = FINDING_DECISION,
                                                      .type = TYPE_BOOL,
                                                      .count = count + 1,
                                                      .exprs = exprs});
    }
    return premise != NULL ? premise->finding.value.b != 0
                           : is_implied(pl, wanted, given, count);
}
