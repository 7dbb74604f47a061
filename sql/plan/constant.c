/* constant.c: the value of an expression that only constants decide, for the choices of the
 * planner. The expression itself stays as it is, because an index may have it in that form.
 *
 *   name LIKE 'abc' || '%'      nullif('', '') IS NULL OR guest = 77      n <= 2 * 10
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/dead_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"

#define NODES_MAX 64U /* bounds the depth of the recursion, and the work */

static bool find_value(struct planner *pl, const struct expr *expr, struct value *value_out);

static struct expr *
new_constant(struct arena *arena, const struct expr *like, struct value value)
{
    struct expr *constant = arena_new(arena, struct expr);
    *constant = (struct expr){
        .kind = EXPR_CONST, .type = like->type, .typmod = like->typmod, .constant = value};
    return constant;
}

/* Of a call, a cast or an ARRAY, which is folded as it would be for the executor. */
static bool
find_result(struct planner *pl, const struct expr *expr, struct value *value_out)
{
    static const struct layout no_columns = {0};
    struct arena *arena = pl->cx->arena;
    struct expr *folded = (struct expr *)expr;
    if (expr->kind == EXPR_FUNC && (expr->op.user_call != NULL || expr->op.place_no != 0)) {
        return false;
    }
    if (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_DOMAIN) {
        return false;
    }
    bool has_unknown = false;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        struct value value;
        if (!find_value(pl, expr->args[i], &value)) {
            has_unknown = true;
        } else if (value.is_null && i < expr_strict_arg_count(expr)) {
            *value_out = value;
            return true;
        } else if (expr->args[i]->kind != EXPR_CONST) {
            folded = expr__with_arg(arena, expr, folded, i,
                                    new_constant(arena, expr->args[i], value));
        }
    }
    if (has_unknown) {
        return false;
    }
    struct diag *diag = pl->cx->diag, ignored;
    struct px *px;
    diag_clear(&ignored);
    pl->cx->diag = &ignored; /* an error shows again when the expression is compiled */
    const bool is_known = !expr__is_volatile(folded) &&
                          plan__scalar(pl, folded, &no_columns, &px) == STATUS_OK &&
                          px->kind == EXPR_CONST;
    pl->cx->diag = diag;
    *value_out = is_known ? px->constant : (struct value){0};
    return is_known;
}

/* Compares values of the first operand and of operand `no`, by the "=" of the expression. */
static bool
find_equality(struct planner *pl, const struct expr *expr, unsigned no,
              const struct value values[2], struct value *value_out)
{
    struct expr *args[] = {new_constant(pl->cx->arena, expr->args[0], values[0]),
                           new_constant(pl->cx->arena, expr->args[no], values[1])};
    struct expr equal = {
        .kind = EXPR_FUNC, .type = TYPE_BOOL, .typmod = -1, .arg_count = 2, .args = args};
    equal.op.func = expr->op.func;
    return expr->op.func != NULL && expr->op.func->origin == NULL &&
           func_operator_name(expr->op.func) != NULL && !type_is_row(args[0]->type) &&
           find_result(pl, &equal, value_out);
}

static bool
find_membership(struct planner *pl, const struct expr *list, struct value *value_out)
{
    bool is_member = false, is_unknown = false;
    struct value values[2], equal;
    if (!find_value(pl, list->args[0], &values[0])) {
        return false;
    }
    for (unsigned i = 1; i < list->arg_count; i++) {
        if (!find_value(pl, list->args[i], &values[1]) ||
            !find_equality(pl, list, i, values, &equal)) {
            return false;
        }
        is_member |= !equal.is_null && equal.b;
        is_unknown |= equal.is_null;
    }
    *value_out = (struct value){.is_null = !is_member && is_unknown};
    value_out->b = is_member != list->op.negated;
    return true;
}

/* Of NULLIF and IS DISTINCT FROM. */
static bool
find_difference(struct planner *pl, const struct expr *expr, struct value *value_out)
{
    struct value values[2], equal;
    if (!find_value(pl, expr->args[0], &values[0]) ||
        !find_value(pl, expr->args[1], &values[1]) ||
        !find_equality(pl, expr, 1, values, &equal)) {
        return false;
    }
    const bool is_equal = !equal.is_null && equal.b;
    if (expr->kind == EXPR_NULLIF) {
        *value_out = is_equal ? (struct value){.is_null = true} : values[0];
        return expr->type == expr->args[0]->type;
    }
    const bool is_same = is_equal || (values[0].is_null && values[1].is_null);
    *value_out = (struct value){.b = is_same == expr->op.negated};
    return true;
}

static bool
find_first(struct planner *pl, const struct expr *coalesce, struct value *value_out)
{
    *value_out = (struct value){.is_null = true};
    for (unsigned i = 0; value_out->is_null && i < coalesce->arg_count; i++) {
        if (coalesce->args[i]->type != coalesce->type ||
            !find_value(pl, coalesce->args[i], value_out)) {
            return false;
        }
    }
    return true;
}

/* Of GREATEST and LEAST. */
static bool
find_extreme(struct planner *pl, const struct expr *list, struct value *value_out)
{
    *value_out = (struct value){.is_null = true};
    for (unsigned i = 0; i < list->arg_count; i++) {
        struct value value;
        if (list->args[i]->type != list->type || !find_value(pl, list->args[i], &value)) {
            return false;
        }
        if (value.is_null) {
            continue;
        }
        const int order = value_out->is_null ? 0 : value_compare(list->type, &value, value_out);
        if (value_out->is_null || (list->kind == EXPR_GREATEST ? order > 0 : order < 0)) {
            *value_out = value;
        }
    }
    return true;
}

/* An arm that is not reached may be anything. */
static bool
find_arm(struct planner *pl, const struct expr *choice, struct value *value_out)
{
    unsigned no = 0;
    for (struct value holds; no + 1 < choice->arg_count; no += 2) {
        if (!find_value(pl, choice->args[no], &holds)) {
            return false;
        }
        if (!holds.is_null && holds.b) {
            no++;
            break;
        }
    }
    return choice->args[no]->type == choice->type &&
           find_value(pl, choice->args[no], value_out);
}

/* Of AND and OR. */
static bool
find_truth(struct planner *pl, const struct expr *expr, struct value *value_out)
{
    const bool deciding = expr->kind == EXPR_OR;
    bool is_decided = false, is_unknown = false;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        struct value term;
        if (!find_value(pl, expr->args[i], &term)) {
            return false;
        }
        is_decided |= !term.is_null && (term.b != 0) == deciding;
        is_unknown |= term.is_null;
    }
    *value_out = (struct value){.is_null = !is_decided && is_unknown};
    value_out->b = is_decided == deciding;
    return true;
}

/* IS NULL of a row would test its fields. */
static bool
find_test(struct planner *pl, const struct expr *test, struct value *value_out)
{
    struct value tested;
    if (type_is_row(test->args[0]->type) || !find_value(pl, test->args[0], &tested)) {
        return false;
    }
    const enum expr_kind kind = test->kind;
    const bool negates =
        kind == EXPR_IS_NOT_NULL || kind == EXPR_IS_NOT_TRUE || kind == EXPR_IS_NOT_FALSE;
    const bool holds =
        kind == EXPR_IS_NULL || kind == EXPR_IS_NOT_NULL
            ? tested.is_null
            : !tested.is_null && tested.b == (kind == EXPR_IS_TRUE || kind == EXPR_IS_NOT_TRUE);
    *value_out = (struct value){.is_null = kind == EXPR_NOT && tested.is_null};
    value_out->b = holds != negates;
    return true;
}

static bool
find_value(struct planner *pl, const struct expr *expr, struct value *value_out)
{
    switch (expr->kind) {
    case EXPR_CONST:
        *value_out = expr->constant;
        return true;
    case EXPR_PARAM:
        if (!pl->plan->has_literals || !expr__is_client_param(expr)) {
            return false;
        }
        *value_out = pl->cx->params[expr->param_no - 1];
        return true;
    case EXPR_FUNC:
    case EXPR_CAST:
    case EXPR_ARRAY:
        return find_result(pl, expr, value_out);
    case EXPR_COALESCE:
        return find_first(pl, expr, value_out);
    case EXPR_GREATEST:
    case EXPR_LEAST:
        return find_extreme(pl, expr, value_out);
    case EXPR_CASE:
        return find_arm(pl, expr, value_out);
    case EXPR_AND:
    case EXPR_OR:
        return find_truth(pl, expr, value_out);
    case EXPR_IN_LIST:
        return find_membership(pl, expr, value_out);
    case EXPR_NULLIF:
    case EXPR_DISTINCT:
        return find_difference(pl, expr, value_out);
    case EXPR_NOT:
    case EXPR_IS_NULL:
    case EXPR_IS_NOT_NULL:
    case EXPR_IS_TRUE:
    case EXPR_IS_NOT_TRUE:
    case EXPR_IS_FALSE:
    case EXPR_IS_NOT_FALSE:
        return find_test(pl, expr, value_out);
    default:
        return false;
    }
}

/* inquiry_fn */
static struct finding
find_constant(struct planner *pl, const struct inquiry *inquiry)
{
    const struct expr *constant = plan__as_constant(pl, inquiry->exprs[0]);
    return constant != NULL ? (struct finding){.is_known = true, .value = constant->constant}
                            : (struct finding){0};
}

const struct expr *
plan__as_constant(struct planner *pl, const struct expr *expr)
{
    struct value value;
    if (expr->kind == EXPR_CONST) {
        return expr;
    }
    if (expr__node_count(expr) > NODES_MAX) {
        return NULL;
    }
    const struct premise *premise = premises__ask(pl, &(struct inquiry){.find = find_constant,
                                                                        .use = FINDING_DECISION,
                                                                        .type = expr->type,
                                                                        .count = 1,
                                                                        .exprs = &expr});
    if (premise != NULL) {
        return premise->finding.is_known
                   ? new_constant(pl->cx->arena, expr, premise->finding.value)
                   : NULL;
    }
    return find_value(pl, expr, &value) ? new_constant(pl->cx->arena, expr, value) : NULL;
}

/* What is seen of an expression without computing anything. */
enum prospect { NEEDS_A_ROW, MAY_BE_CONSTANT, MAY_BE_NULL };

/* It looks at no more than *budget_io nodes. */
static enum prospect
prospect_of(const struct expr *expr, unsigned *budget_io)
{
    if (*budget_io == 0) {
        return NEEDS_A_ROW;
    }
    --*budget_io;
    if (expr->kind == EXPR_CONST || expr__is_client_param(expr)) {
        return expr->kind == EXPR_CONST && expr->constant.is_null ? MAY_BE_NULL
                                                                  : MAY_BE_CONSTANT;
    }
    if (expr->arg_count == 0 || expr_has_query(expr) || expr->kind == EXPR_AGGREGATE ||
        expr->kind == EXPR_WINDOW) {
        return NEEDS_A_ROW;
    }
    const bool is_lazy = expr->kind == EXPR_CASE || expr->kind == EXPR_COALESCE;
    enum prospect least = MAY_BE_CONSTANT;
    for (unsigned i = 0; i < (is_lazy ? 1 : MIN(expr->arg_count, NODES_MAX)); i++) {
        const enum prospect of_arg = prospect_of(expr->args[i], budget_io);
        if (of_arg == MAY_BE_NULL && i < expr_strict_arg_count(expr)) {
            return MAY_BE_NULL;
        }
        least = MIN(least, of_arg);
    }
    /* A NULL from a call such as lower() of a range is not looked for beside a column. */
    const bool is_call = expr->kind == EXPR_FUNC || expr->kind == EXPR_CAST;
    return least == MAY_BE_CONSTANT && !is_call ? MAY_BE_NULL : least;
}

/* expr_visit_fn */
static void
note_param(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr__is_client_param(expr);
}

/* A premise about the test holds for more values than one about the operand. */
bool
plan__always_passes(struct planner *pl, const struct expr *operand, enum expr_kind test)
{
    const bool is_param = expr__is_client_param(operand); /* no literal is NULL */
    unsigned budget = NODES_MAX;
    if ((is_param && test == EXPR_IS_NULL) || prospect_of(operand, &budget) == NEEDS_A_ROW ||
        expr__node_count(operand) > NODES_MAX) {
        return false;
    }
    if (pl->plan->partitions == PARTITIONS_NONE) { /* the plan of all literals cannot tell */
        expr_walk(operand, 0, note_param, &pl->plan->guesses);
    }
    struct expr *asked = arena_new(pl->cx->arena, struct expr);
    *asked = (struct expr){.kind = test, .type = TYPE_BOOL, .typmod = -1, .arg_count = 1};
    asked->args = arena_array(pl->cx->arena, struct expr *, 1);
    asked->args[0] = (struct expr *)operand;
    const struct expr *answer = plan__as_constant(pl, asked);
    return answer != NULL && answer->constant.b;
}
