/* prune_steps.c: the conditions of a scan become steps over the key of a partitioned table
 * (prune.h). A condition counts if it could bound an index over that key (key_match.c); AND and
 * OR of such conditions count, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/bind_partition.h"
#include "sql/plan/access.h"
#include "sql/plan/prune.h"

struct step_maker {
    const struct scan_request *request;
    const struct partitioning *p;
    struct index_key keys[PARTITION_KEYS_MAX];
};

/* The values that the conditions around a step give to the first columns of the key. */
struct fixed_columns {
    unsigned count;
    const struct expr *values[PARTITION_KEYS_MAX];
};

static struct prune_step *
new_list(const struct step_maker *m, bool is_and, unsigned room)
{
    struct arena *arena = m->request->pl->cx->arena;
    struct prune_step *list = arena_new(arena, struct prune_step);
    list->kind = is_and ? PRUNE_AND : PRUNE_OR;
    list->steps = arena_array(arena, struct prune_step *, room + 1);
    return list;
}

static void
add_step(struct prune_step *list, struct prune_step *step)
{
    if (step != NULL) {
        list->steps[list->count++] = step;
        list->varies |= step->varies;
        list->is_late |= step->is_late;
    }
}

/* The session's time zone decides how the two compare, and a plan may outlive it. */
static bool
needs_zone(const struct type *key, const struct type *value)
{
    return (key == TYPE_TIMESTAMPTZ) != (type_named(value) == TYPE_TIMESTAMPTZ);
}

/* `form` has kind, sign, and in `count` the number of the column that `value` is for. */
static enum status
add_comparison(const struct step_maker *m, const struct fixed_columns *fixed,
               struct prune_step form, const struct expr *value, struct prune_step *list)
{
    static const struct layout no_columns = {0};
    struct planner *pl = m->request->pl;
    struct prune_step *step = arena_new(pl->cx->arena, struct prune_step);
    *step = form;
    step->values = arena_array(pl->cx->arena, struct px *, ++step->count);
    for (unsigned i = 0; i < step->count; i++) {
        struct px **px = &step->values[i];
        TRY(plan__scalar(pl, i < form.count ? fixed->values[i] : value, &no_columns, px));
        const bool is_param = (*px)->kind == EXPR_PARAM && !(*px)->of_executor;
        step->is_late |= ((*px)->kind != EXPR_CONST && !is_param) ||
                         needs_zone(m->keys[i].type, (*px)->type);
        step->varies |= is_param || step->is_late;
    }
    add_step(list, step);
    return STATUS_OK;
}

static enum status
add_list(const struct step_maker *m, const struct fixed_columns *fixed, unsigned no,
         const struct expr *expr, struct prune_step *all)
{
    struct prune_step *any = new_list(m, false, expr->arg_count);
    const struct prune_step form = {.kind = expr->kind == EXPR_ANY_ARRAY ? PRUNE_ANY
                                                                         : PRUNE_COMPARE,
                                    .count = no,
                                    .sign = '='};
    for (unsigned i = 1; i < expr->arg_count; i++) {
        TRY(add_comparison(m, fixed, form, expr->args[i], any));
    }
    add_step(all, any);
    return STATUS_OK;
}

static void
add_null_test(const struct step_maker *m, const struct expr *expr, struct prune_step *all)
{
    bool is_test = expr->kind == EXPR_IS_NULL ||
                   (expr->kind == EXPR_IS_NOT_NULL && m->p->strategy != PARTITION_BY_HASH);
    if (is_test && m->p->key_count == 1 &&
        plan__find_key(expr->args[0], m->request->range_no, &m->keys[0]) != NULL) {
        struct prune_step *step = arena_new(m->request->pl->cx->arena, struct prune_step);
        step->kind = expr->kind == EXPR_IS_NULL ? PRUNE_NULL : PRUNE_NOT_NULL;
        add_step(all, step);
    }
}

/* Adds at most two steps for what `expr` says about column `no` of the key. */
static enum status
add_condition(const struct step_maker *m, const struct fixed_columns *fixed, unsigned no,
              const struct expr *expr, struct prune_step *all)
{
    struct prune_step form = {.kind = PRUNE_COMPARE, .count = no, .sign = '='};
    struct index_key key = m->keys[no];
    bool is_hash = m->p->strategy == PARTITION_BY_HASH;
    const struct expr *value;
    if (is_hash && no + 1 < m->p->key_count) {
        return STATUS_OK;
    }
    if (key_match__equal(m->request, expr, &key, &value) && value != NULL) {
        return add_comparison(m, fixed, form, value, all);
    }
    if (key_match__list(m->request, expr, &key)) {
        return add_list(m, fixed, no, expr, all);
    }
    static const struct index_def one_column = {.storage.column_count = 1};
    const struct index_keys keys = {.index = &one_column, .columns = &key};
    for (const char *sign = "<>"; !is_hash && *sign != 0; sign++) {
        struct key_side side;
        if (key_match__side(m->request, expr, &keys, 0, *sign, &side)) {
            form.sign = *sign;
            form.inclusive = side.inclusive;
            TRY(add_comparison(m, fixed, form, side.values[0], all));
        }
    }
    return STATUS_OK;
}

static void
fix_columns(const struct step_maker *m, const struct expr *const *exprs, unsigned count,
            struct fixed_columns *fixed)
{
    for (unsigned i = 0; i < count && fixed->count + 1 < m->p->key_count;) {
        const struct expr *value;
        if (key_match__equal(m->request, exprs[i++], &m->keys[fixed->count], &value) &&
            value != NULL) {
            fixed->values[fixed->count++] = value;
            i = 0;
        }
    }
}

static enum status make_and(const struct step_maker *m, struct fixed_columns fixed,
                            const struct expr *const *exprs, unsigned count,
                            struct prune_step **step_out);

/* An OR says nothing if one of its arms does not. */
static enum status
add_or(const struct step_maker *m, const struct fixed_columns *fixed, const struct expr *expr,
       struct prune_step *all)
{
    struct prune_step *any = new_list(m, false, expr->arg_count), *arm;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        TRY(make_and(m, *fixed, (const struct expr *const *)&expr->args[i], 1, &arm));
        if (arm == NULL) {
            return STATUS_OK;
        }
        add_step(any, arm);
    }
    add_step(all, any);
    return STATUS_OK;
}

static enum status
make_and(const struct step_maker *m, struct fixed_columns fixed,
         const struct expr *const *exprs, unsigned count, struct prune_step **step_out)
{
    TRY(plan__proceed(m->request->pl, count));
    fix_columns(m, exprs, count, &fixed);
    struct prune_step *all = new_list(m, true, count * (2 * fixed.count + 3)), *inner;
    for (unsigned i = 0; i < count; i++) {
        const struct expr *expr = exprs[i];
        if (expr->kind == EXPR_AND) {
            TRY(make_and(m, fixed, (const struct expr *const *)expr->args, expr->arg_count,
                         &inner));
            add_step(all, inner);
        } else if (expr->kind == EXPR_OR) {
            TRY(add_or(m, &fixed, expr, all));
        }
        add_null_test(m, expr, all);
        for (unsigned no = 0; no <= fixed.count; no++) {
            TRY(add_condition(m, &fixed, no, expr, all));
        }
    }
    *step_out = all->count > 1 ? all : all->steps[0];
    return STATUS_OK;
}

/* Conditions have the bodies of simple functions in place of their calls. A body that is not
 * immutable, whatever its function says, may have had another value when a row was routed. */
static const struct expr *
compared_key(struct planner *pl, const struct expr *key)
{
    const struct expr *inlined = plan__inline_calls(pl, key);
    return expr_is_immutable(inlined) ? inlined : key;
}

enum status
prune_steps__make(const struct scan_request *request, const struct table_def *table,
                  struct prune_step **step_out)
{
    struct sql_context *cx = request->pl->cx;
    struct step_maker m = {.request = request, .p = table->partitioning};
    const uint16_t *map = partition_column_map(table, request->table, cx->arena);
    const struct expr **exprs = arena_array(cx->arena, const struct expr *, request->count + 1);
    struct expr **keys;
    TRY(stored_bind_partition_key(cx, table, &keys));
    for (unsigned i = 0; i < m.p->key_count; i++) {
        uint16_t no = m.p->keys[i].column_no;
        m.keys[i] = (struct index_key){.column_no = no, .type = m.p->keys[i].type};
        if (no == COLUMN_COMPUTED) {
            m.keys[i].expr = compared_key(
                request->pl, expr_map_columns(cx->arena, keys[i], map, request->range_no));
        } else {
            m.keys[i].column_no = map[no];
        }
    }
    for (unsigned i = 0; i < request->count; i++) {
        exprs[i] = request->conjuncts[i].expr;
    }
    return make_and(&m, (struct fixed_columns){0}, exprs, request->count, step_out);
}
