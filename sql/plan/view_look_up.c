/* view_look_up.c: a computed catalog, such as pg_type, is asked for the rows of some keys.
 *
 * The plan is that of a call in FROM, whose arguments are the number of the key in view_keys(),
 * and then values or an array of them. exec/view_look_up.c runs it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/view_keys.h"
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"

#define MAKE_ROW_COST 20.0 /* in rows of a sequential scan */
#define ROWS_OF_COARSE_KEY 100.0

enum { ARG_KEY_NO, ARG_FIRST_VALUE };

struct key_condition {
    unsigned key_no, count; /* count 0: the condition names no keys */
    const struct expr *const *values;
    double look_ups;
};

static bool
has_form_of(const struct type *key, const struct type *value)
{
    return value->physical == key->physical && value->base == NULL;
}

static struct key_condition
read_key_condition(const struct scan_request *request, const struct expr *expr,
                   const struct view_key *of)
{
    const unsigned column_no = of->column_no;
    const struct index_key key = {.column_no = (uint16_t)column_no,
                                  .type = request->table->columns[column_no].type};
    const struct expr *value = NULL;
    struct key_condition found = {0};
    const bool is_equal = key_match__equal(request, expr, &key, &value) && value != NULL;
    /* A coarse key gives many rows, which a whole view would keep for its later runs. */
    const struct expr *known =
        of->is_coarse && is_equal ? plan__as_constant(request->pl, value) : NULL;
    if (of->is_coarse && (known == NULL || !request->pl->runs_once ||
                          (key.type == TYPE_BOOL && known->constant.b != 0))) {
        return found;
    }
    if (is_equal) {
        const struct expr **one = arena_new(request->pl->cx->arena, const struct expr *);
        *one = value;
        found = (struct key_condition){
            .count = 1, .values = one, .look_ups = of->is_coarse ? ROWS_OF_COARSE_KEY : 1};
    } else if (key_match__list(request, expr, &key)) {
        found =
            (struct key_condition){.count = expr->arg_count - 1,
                                   .values = (const struct expr *const *)&expr->args[1],
                                   .look_ups = MAX(plan__list_length(request->pl, expr), 1)};
    }
    for (unsigned i = 0; i < found.count; i++) {
        const struct type *type = found.values[i]->type;
        if (!has_form_of(key.type, expr->kind == EXPR_ANY_ARRAY ? type->element_type : type) ||
            (expr->kind == EXPR_ANY_ARRAY && type->base != NULL)) {
            return (struct key_condition){0};
        }
    }
    return found;
}

static struct key_condition
read_condition(const struct scan_request *request, const struct expr *expr)
{
    unsigned count;
    const struct view_key *keys = view_keys(&count);
    struct key_condition found = {0};
    for (unsigned i = 0; i < count && found.count == 0; i++) {
        if (keys[i].view == request->table->id.v) {
            found = read_key_condition(request, expr, &keys[i]);
            found.key_no = i;
        }
    }
    return found;
}

double
view_look_up__whole_cost(const struct scan_request *request)
{
    unsigned count;
    const struct view_key *keys = view_keys(&count);
    for (unsigned i = 0; i < count && request->pl->cx->store != NULL; i++) {
        if (keys[i].view == request->table->id.v) {
            return MAKE_ROW_COST *
                   (request->table_rows + view_keys_row_count(request->pl->cx->store));
        }
    }
    return 0;
}

int
view_look_up__estimate(const struct scan_request *request, double *rows_out, double *cost_out)
{
    int best = -1;
    double best_rank = 0;
    for (unsigned i = 0; i < request->count; i++) {
        const struct conjunct *conjunct = &request->conjuncts[i];
        const struct key_condition found = read_condition(request, conjunct->expr);
        const double rank = (conjunct->mask & request->outer_mask) != 0 ? 0 : found.look_ups;
        if (found.count > 0 && (best < 0 || rank < best_rank)) {
            best = (int)i;
            best_rank = rank;
            *rows_out = found.look_ups;
            *cost_out = found.look_ups * (LOOP_LOOK_UP_COST + MAKE_ROW_COST);
        }
    }
    return best;
}

static struct px *
constant(struct arena *arena, uint64_t number)
{
    struct px *px = arena_new(arena, struct px);
    *px = (struct px){
        .kind = EXPR_CONST, .type = TYPE_INT8, .typmod = -1, .physical = TYPE_INT8->physical};
    px->constant.i64 = (int64_t)number;
    return px;
}

enum status
view_look_up__plan(const struct scan_request *request, int condition, struct rel *rel)
{
    static const struct layout no_columns = {0};
    struct arena *arena = request->pl->cx->arena;
    const struct key_condition found =
        read_condition(request, request->conjuncts[condition].expr);
    struct plan_node *node = rel->node;
    const struct scan_column *columns = node->scan.columns;
    struct plan_set_call *call = arena_new(arena, struct plan_set_call);
    *call = (struct plan_set_call){.column_count = node->column_count,
                                   .arg_count = ARG_FIRST_VALUE + found.count};
    call->args = arena_array(arena, struct px *, call->arg_count);
    call->args[ARG_KEY_NO] = constant(arena, found.key_no);
    for (unsigned i = 0; i < found.count; i++) {
        TRY(plan__scalar(request->pl, found.values[i], &no_columns,
                         &call->args[ARG_FIRST_VALUE + i]));
    }
    node->kind = PLAN_FUNCTION_SCAN;
    memset(&node->sets, 0, sizeof(node->sets));
    node->sets.call_count = 1;
    node->sets.calls = call;
    node->sets.of_view = columns;
    return STATUS_OK;
}
