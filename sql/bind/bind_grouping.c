/* bind_grouping.c: GROUP BY: its expressions, and GROUPING SETS, ROLLUP and CUBE over them.
 *
 * A grouping set is a word with a bit for each group that it has. Every item of GROUP BY stands
 * for a list of sets; the query groups by each way to take one set of every item.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

#define GROUPING_SETS_MAX 4096U
#define TOO_MANY_SETS "too many grouping sets present (maximum 4096)"
#define CUBE_ARGS_MAX 12U
#define GROUPS_IN_SETS_MAX 64U

struct set_list {
    unsigned count;
    uint64_t *sets;
};

static bool
is_set_item(const struct ast_expr *ast)
{
    return ast->kind == AST_GROUPING_SETS || ast->kind == AST_ROLLUP || ast->kind == AST_CUBE;
}

static enum status
too_complex(struct binder *b, int position, const char *message)
{
    return bind__fail_at(
        b, position,
        diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX, "%s", message));
}

static enum status sets_of(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                           struct grouping *written, struct set_list *list_out);

/* The groups of one item that is no list of sets: an expression, or several in parentheses. */
static enum status
plain_set(struct binder *b, struct scope *scope, const struct ast_expr *ast,
          struct grouping *written, uint64_t *set_out)
{
    unsigned count = ast->kind == AST_ROW ? ast->args.count : 1;
    written->targets = arena_array(b->arena, unsigned, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        unsigned group_no;
        TRY(bind__group(b, scope, ast->kind == AST_ROW ? ast->args.items[i] : ast, &group_no));
        if (group_no >= GROUPS_IN_SETS_MAX) {
            return too_complex(b, ast->position,
                               "more than 64 expressions in GROUPING SETS are not supported");
        }
        *set_out |= UINT64_C(1) << group_no;
        written->targets[written->count++] = scope->query->group_targets[group_no];
    }
    return STATUS_OK;
}

/* ROLLUP (a, b): (a, b), (a), (). CUBE (a, b): every choice of them. */
static enum status
combine_args(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct grouping *written, struct set_list *list_out)
{
    unsigned count = ast->args.count;
    bool is_cube = ast->kind == AST_CUBE;
    if (is_cube && count > CUBE_ARGS_MAX) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                                       "CUBE is limited to %u elements", CUBE_ARGS_MAX));
    }
    TRY(count < GROUPING_SETS_MAX ? STATUS_OK : too_complex(b, ast->position, TOO_MANY_SETS));
    uint64_t *args = arena_array(b->arena, uint64_t, count);
    for (unsigned i = 0; i < count; i++) {
        TRY(plain_set(b, scope, ast->args.items[i], &written->items[i], &args[i]));
    }
    list_out->count = is_cube ? 1U << count : count + 1;
    list_out->sets = arena_array(b->arena, uint64_t, list_out->count);
    for (unsigned s = 0; s < list_out->count; s++) {
        for (unsigned i = 0; i < count; i++) {
            bool is_in = is_cube ? (s >> i & 1) == 0 : i < count - s;
            list_out->sets[s] |= is_in ? args[i] : 0;
        }
    }
    return STATUS_OK;
}

static enum status
append_sets(struct binder *b, struct set_list *list, const struct set_list *more, int position)
{
    if (list->count + more->count > GROUPING_SETS_MAX) {
        return too_complex(b, position, TOO_MANY_SETS);
    }
    uint64_t *grown = arena_array(b->arena, uint64_t, list->count + more->count);
    if (list->count > 0) {
        memcpy(grown, list->sets, list->count * sizeof(*grown));
    }
    memcpy(grown + list->count, more->sets, more->count * sizeof(*grown));
    list->count += more->count;
    list->sets = grown;
    return STATUS_OK;
}

static enum status
sets_of(struct binder *b, struct scope *scope, const struct ast_expr *ast,
        struct grouping *written, struct set_list *list_out)
{
    TRY(bind__proceed(b, GROUPING_SETS_MAX));
    *list_out = (struct set_list){0};
    if (is_set_item(ast)) {
        written->kind = ast->kind == AST_ROLLUP ? GROUPING_ROLLUP
                        : ast->kind == AST_CUBE ? GROUPING_CUBE
                                                : GROUPING_SETS;
        written->count = ast->args.count;
        written->items = arena_array(b->arena, struct grouping, MAX(ast->args.count, 1U));
    }
    if (ast->kind == AST_ROLLUP || ast->kind == AST_CUBE) {
        return combine_args(b, scope, ast, written, list_out);
    }
    if (ast->kind == AST_GROUPING_SETS) {
        for (unsigned i = 0; i < ast->args.count; i++) {
            struct set_list one;
            TRY(sets_of(b, scope, ast->args.items[i], &written->items[i], &one));
            TRY(append_sets(b, list_out, &one, ast->position));
        }
        return STATUS_OK;
    }
    list_out->count = 1;
    list_out->sets = arena_array(b->arena, uint64_t, 1);
    return plain_set(b, scope, ast, written, &list_out->sets[0]);
}

/* Every set of one list with every set of the other. */
static enum status
multiply(struct binder *b, struct set_list *list, const struct set_list *by, int position)
{
    if ((uint64_t)list->count * by->count > GROUPING_SETS_MAX) {
        return too_complex(b, position, TOO_MANY_SETS);
    }
    uint64_t *product = arena_array(b->arena, uint64_t, list->count * by->count);
    for (unsigned i = 0; i < list->count * by->count; i++) {
        product[i] = list->sets[i / by->count] | by->sets[i % by->count];
    }
    list->count *= by->count;
    list->sets = product;
    return STATUS_OK;
}

static void
drop_repeated(struct set_list *list)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < list->count; i++) {
        unsigned at = 0;
        while (at < kept && list->sets[at] != list->sets[i]) {
            at++;
        }
        if (at == kept) {
            list->sets[kept++] = list->sets[i];
        }
    }
    list->count = kept;
}

enum status
bind__group_by(struct binder *b, struct scope *scope, const struct ast_select *ast)
{
    bool has_sets = false;
    scope->clause = CLAUSE_GROUP_BY;
    for (unsigned i = 0; i < ast->group_by.count; i++) {
        const struct ast_expr *item = ast->group_by.items[i];
        has_sets = has_sets || is_set_item(item) ||
                   (item->kind == AST_ROW && item->args.count == 0); /* GROUP BY () */
    }
    struct grouping *groupings =
        arena_array(b->arena, struct grouping, MAX(ast->group_by.count, 1U));
    uint64_t nothing = 0;
    struct set_list all = {.count = 1, .sets = &nothing};
    for (unsigned i = 0; i < ast->group_by.count; i++) {
        const struct ast_expr *item = ast->group_by.items[i];
        if (has_sets) {
            struct set_list one;
            TRY(sets_of(b, scope, item, &groupings[i], &one));
            TRY(multiply(b, &all, &one, item->position));
            continue;
        }
        unsigned group_no, count = item->kind == AST_ROW ? item->args.count : 1;
        for (unsigned a = 0; a < count; a++) {
            TRY(bind__group(b, scope, item->kind == AST_ROW ? item->args.items[a] : item,
                            &group_no));
        }
    }
    scope->query->group_distinct = ast->group_distinct;
    if (!has_sets) {
        return STATUS_OK;
    }
    if (ast->group_distinct) {
        drop_repeated(&all);
    }
    scope->query->grouping_set_count = all.count;
    scope->query->grouping_sets = all.sets;
    scope->query->grouping_count = ast->group_by.count;
    scope->query->groupings = groupings;
    scope->query->has_aggregates = true; /* an empty set gives a row for no rows */
    return STATUS_OK;
}

/* Would PostgreSQL fold it before it looks for the keys of groups? */
static bool
is_made_of_constants(const struct expr *expr)
{
    bool is =
        expr->kind == EXPR_PARAM || (expr->kind != EXPR_COLUMN && expr->kind != EXPR_SET_CALL &&
                                     expr__operation_is_immutable(expr));
    for (unsigned i = 0; is && i < expr->arg_count; i++) {
        is = is_made_of_constants(expr->args[i]);
    }
    return is;
}

static struct expr *
bare(struct expr *expr)
{
    return (struct expr *)expr_without_bare_casts(expr);
}

/* A key of a window stands for the first target that equals it. */
static void
mark_window_keys(struct binder *b, const struct query *query, struct expr **keys,
                 unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        unsigned t = 0;
        while (t < query->target_count &&
               !bind__are_equal(b, query->targets[t].expr, keys[i])) {
            t++;
        }
        bare(keys[i])->is_constant_key =
            t < query->target_count && bare(query->targets[t].expr)->is_constant_key;
    }
}

void
bind__mark_constant_keys(struct binder *b, const struct query *query)
{
    bool has_any = false;
    for (unsigned i = 0; query->grouping_set_count > 0 && i < query->group_count; i++) {
        struct expr *key = bare(query->targets[query->group_targets[i]].expr);
        key->is_constant_key = is_made_of_constants(key);
        has_any |= key->is_constant_key;
    }
    for (unsigned i = 0; has_any && i < query->window_count; i++) {
        const struct window *window = query->windows[i];
        mark_window_keys(b, query, window->partition, window->partition_count);
        mark_window_keys(b, query, window->order_by, window->order_count);
    }
}

/* Whether its arguments are groups is known once all is bound: bind__check_groups(). */
enum status
bind__grouping(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               struct expr **expr_out)
{
    if (ast->args.count > 31) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_ARGUMENTS,
                                       "GROUPING must have fewer than 32 arguments"));
    }
    struct expr *expr = bind__new(b, EXPR_GROUPING, TYPE_INT4, ast->position);
    expr->arg_count = ast->args.count;
    expr->args = arena_array(b->arena, struct expr *, ast->args.count);
    TRY(bind__args(b, scope, ast, expr->args));
    *expr_out = expr;
    return bind__place_aggregate(b, scope, ast, expr_out);
}
