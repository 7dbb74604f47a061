/* view_look_up.c: a computed catalog, such as pg_type, is asked for the rows of some keys.
 *
 * The scan is the call of a function. Its arguments are the number of the key in view_keys(), a
 * bit for each column that is wanted, and then values or an array of them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/view_keys.h"
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"
#include "sql/types/array.h"

#define MAKE_ROW_COST 20.0 /* in rows of a sequential scan */
#define ROWS_OF_FALSE 100.0

enum { ARG_KEY_NO, ARG_COLUMNS, ARG_FIRST_VALUE };

/* ---- the function ---- */

struct found_rows {
    struct view_rows rows;
    unsigned next;
};

static void
list_values(const struct type *type, const struct value *value, struct buf *list)
{
    if (value->is_null) {
        return;
    }
    if (!type_is_array(type)) {
        buf_append(list, value, sizeof(*value));
        return;
    }
    struct array array = array_open(type, value->bytes);
    for (struct value one; array_next(&array, &one);) {
        list_values(type->element_type, &one, list);
    }
}

static enum status
find_rows(struct set_func_call *call, struct view_rows *rows_out)
{
    unsigned key_count;
    const struct view_key *key = &view_keys(&key_count)[call->args[ARG_KEY_NO].i64];
    struct sql_context cx = *call->call.cx;
    struct buf list = BUF_EMPTY;
    cx.arena = call->call.state_arena;
    for (unsigned i = ARG_FIRST_VALUE; i < call->call.arg_count; i++) {
        list_values(call->arg_types[i], &call->args[i], &list);
    }
    const enum status status =
        list.size == 0 ? STATUS_OK
                       : view_keys_look_up(&cx, key, (struct value *)(void *)list.data,
                                           list.size / sizeof(struct value), rows_out);
    buf_deinit(&list);
    return status;
}

static enum status
next_rows(struct set_func_call *call, struct vector *result, unsigned *count_out)
{
    struct found_rows *found = call->state;
    if (found == NULL) {
        call->state = found = arena_new(call->call.state_arena, struct found_rows);
        TRY(find_rows(call, &found->rows));
    }
    const unsigned count = MIN(found->rows.count - found->next, BATCH_ROWS_MAX);
    for (unsigned no = 0; no < found->rows.column_count; no++) {
        if (((uint64_t)call->args[ARG_COLUMNS].i64 >> no & 1) == 0) {
            continue;
        }
        for (unsigned i = 0; i < count; i++) {
            const struct value *value =
                &found->rows.values[(size_t)(found->next + i) * found->rows.column_count + no];
            if (value->is_null) {
                vector_nulls(result, BATCH_ROWS_MAX, call->call.arena);
            }
            vector_set(result, i, value);
        }
        result++;
    }
    found->next += count;
    *count_out = count;
    return STATUS_OK;
}

/* ---- planning ---- */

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
                   unsigned column_no)
{
    const struct index_key key = {.column_no = (uint16_t)column_no,
                                  .type = request->table->columns[column_no].type};
    const struct expr *value = NULL;
    struct key_condition found = {0};
    const bool is_equal = key_match__equal(request, expr, &key, &value) && value != NULL;
    /* False may give many rows, which a whole view would keep for its later runs. */
    if (key.type == TYPE_BOOL && (!is_equal || !request->pl->runs_once ||
                                  value->kind != EXPR_CONST || value->constant.b != 0)) {
        return found;
    }
    if (is_equal) {
        const struct expr **one = arena_new(request->pl->cx->arena, const struct expr *);
        *one = value;
        found = (struct key_condition){
            .count = 1, .values = one, .look_ups = key.type == TYPE_BOOL ? ROWS_OF_FALSE : 1};
    } else if (key_match__list(request, expr, &key)) {
        found = (struct key_condition){.count = expr->arg_count - 1,
                                       .values = (const struct expr *const *)&expr->args[1],
                                       .look_ups = MAX(plan__list_length(expr), 1)};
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
            found = read_key_condition(request, expr, keys[i].column_no);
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
    struct set_func *function = arena_new(arena, struct set_func);
    struct plan_set_call *call = arena_new(arena, struct plan_set_call);
    uint64_t wanted = 0;
    for (unsigned i = 0; i < node->column_count; i++) {
        wanted |= UINT64_C(1) << columns[i].column_no;
    }
    *function = (struct set_func){.column_count = node->column_count, .next = next_rows};
    *call = (struct plan_set_call){.function = function,
                                   .column_count = node->column_count,
                                   .arg_count = ARG_FIRST_VALUE + found.count};
    call->args = arena_array(arena, struct px *, call->arg_count);
    call->args[ARG_KEY_NO] = constant(arena, found.key_no);
    call->args[ARG_COLUMNS] = constant(arena, wanted);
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
