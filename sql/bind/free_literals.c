/* free_literals.c: see free_literals.h. Each constant is free unless a rule here says more.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/free_literals.h"
#include "sql/bind/literals_internal.h"
#include "sql/func/value_text.h"

/* ---- matches ---- */

static int
written_position(const struct expr *constant)
{
    return constant->is_written ? constant->position : 0;
}

/* Lists of different lengths cannot be paired, so their constants match no written one. */
static void
add_matches(struct literal_matches *matches, const struct buf *own, const struct buf *other)
{
    for (size_t i = 0; i < node_count(own); i++) {
        const int position = written_position(node_at(own, i));
        const int twin = own->size == other->size ? written_position(node_at(other, i)) : 0;
        if (position > twin) {
            struct literal_match *match = arena_new(matches->arena, struct literal_match);
            *match = (struct literal_match){matches->first, {position, twin}};
            matches->first = match;
        }
    }
}

/* Frees both lists. */
static void
match_lists(struct literal_matches *matches, struct buf *of_a, struct buf *of_b)
{
    add_matches(matches, of_a, of_b);
    add_matches(matches, of_b, of_a);
    buf_deinit(of_a);
    buf_deinit(of_b);
}

bool
literal_matches_compare(struct literal_matches *matches, const struct expr *a,
                        const struct expr *b)
{
    const bool is_equal = expr_equal(a, b);
    if (is_equal && matches != NULL && a != b) {
        struct buf of_a = BUF_EMPTY, of_b = BUF_EMPTY;
        expr_walk(a, 0, list_constant, &of_a);
        expr_walk(b, 0, list_constant, &of_b);
        match_lists(matches, &of_a, &of_b);
    }
    return is_equal;
}

/* Sub-queries with one text must stay equal even if their operands differ, as in a IN (..) and
 * b IN (..). The planner may make the operands equal, and then relies on that text. */
static bool
match_repeat(struct literal_matches *matches, const struct expr *a, const struct expr *b)
{
    if (!expr_has_query(a) || !expr_has_query(b)) {
        return literal_matches_compare(matches, a, b);
    }
    const bool is_equal = strcmp(a->op.subquery_text, b->op.subquery_text) == 0;
    if (is_equal) {
        struct buf of_a = BUF_EMPTY, of_b = BUF_EMPTY;
        query_walk(a->op.subquery, 0, list_constant, &of_a);
        query_walk(b->op.subquery, 0, list_constant, &of_b);
        match_lists(matches, &of_a, &of_b);
    }
    return is_equal;
}

/* expr_visit_fn */
static void
list_repeatable(void *nodes, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW ||
        expr->kind == EXPR_SET_CALL ||
        (expr_has_query(expr) && expr->op.subquery_text != NULL)) {
        add_node(nodes, expr);
    }
}

void
literal_matches_add_repeats(struct literal_matches *matches, const struct query *query)
{
    struct buf nodes = BUF_EMPTY;
    query_walk(query, 0, list_repeatable, &nodes);
    for (size_t i = 1; i < node_count(&nodes); i++) {
        bool is_repeat = false;
        for (size_t k = 0; !is_repeat && k < i; k++) {
            is_repeat = match_repeat(matches, node_at(&nodes, k), node_at(&nodes, i));
        }
    }
    buf_deinit(&nodes);
}

/* ---- questions ---- */

bool
literal_has_names(const struct type *type)
{
    type = type_without_domain(type);
    return type_is_named(type_is_array(type) ? type->element_type : type);
}

/* Its input function needs no catalog. value_gives_notice() sees no tsquery inside a value. */
static bool
is_plain_type(const struct type *type, bool is_inside)
{
    type = type_without_domain(type);
    bool is = !type_is_named(type) && type != TYPE_ACLITEM &&
              !(is_inside && type == TYPE_TSQUERY) && type != TYPE_UNKNOWN &&
              type->category != 'P' &&
              (type->element_type == NULL || is_plain_type(type->element_type, true));
    for (unsigned i = 0; is && i < type->field_count; i++) {
        is = is_plain_type(type->fields[i].type, true);
    }
    return is;
}

/* expr_visit_fn */
static void
note_volatile_set(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_SET_CALL &&
                      expr->op.set_func->func.volatility == VOLATILITY_VOLATILE;
}

/* Does it matter whether it is computed once or twice? */
static bool
has_effects(const struct expr *expr)
{
    bool has = expr__is_volatile(expr) || expr__locks_rows(expr);
    expr_walk(expr, 0, note_volatile_set, &has);
    return has;
}

/* ---- uses ---- */

struct search {
    literal_visit_fn visit;
    void *arg;
    struct buf *compared;
    struct query *statement;
    bool is_volatile;
};

struct marking {
    const struct search *search;
    enum literal_use use;
};

/* expr_visit_fn */
static void
mark_constant(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    const struct marking *marking = arg;
    if (expr->kind == EXPR_CONST && expr->position > 0) {
        const bool may_vary =
            expr->is_written && !expr->constant.is_null &&
            (is_plain_type(expr->type, false) || literal_has_names(expr->type));
        marking->search->visit(marking->search->arg, expr,
                               may_vary ? marking->use : LITERAL_FIXED);
    }
}

static void
mark_all(const struct search *s, const struct expr *expr, enum literal_use use)
{
    expr_walk(expr, 0, mark_constant, &(struct marking){s, use});
}

/* For an expression that is computed once if it is equal to another one, and else twice. */
static void
mark_compared(const struct search *s, const struct expr *expr)
{
    mark_all(s, expr, LITERAL_STEERS);
    expr_walk(expr, 0, list_constant, s->compared);
}

/* For an expression whose form the planner looks at. Sub-queries have their own turn. */
static void
mark_form(const struct search *s, struct expr *expr)
{
    mark_constant(&(struct marking){s, LITERAL_STEERS}, expr, 0);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        mark_form(s, expr->args[i]);
    }
}

/* The planner asks premises about a value that is compared with something of a row. */
static void
mark_condition(const struct search *s, struct expr *expr)
{
    if (expr == NULL) {
        return;
    }
    const bool is_logic =
        expr->kind == EXPR_AND || expr->kind == EXPR_OR || expr->kind == EXPR_NOT;
    const bool compares = expr->kind == EXPR_IN_LIST || expr->kind == EXPR_ANY_ARRAY ||
                          (expr->kind == EXPR_FUNC && expr->op.user_call == NULL &&
                           func_operator_sign(expr->op.func) != NULL);
    if (!is_logic && !(compares && reads_rows(expr))) {
        mark_form(s, expr);
        return;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (is_logic) {
            mark_condition(s, expr->args[i]);
        } else if (reads_rows(expr->args[i])) {
            mark_form(s, expr->args[i]);
        }
    }
}

/* expr_visit_fn, in a volatile statement. A constant that rules other operands out decides how
 * often a sub-query or a function of FROM runs (sql/plan/dead_operands.c). */
static void
fix_deciding(void *search, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    const bool chooses = expr->kind == EXPR_CASE || expr->kind == EXPR_COALESCE;
    if (!(chooses || expr->kind == EXPR_AND || expr->kind == EXPR_OR) || !reads_rows(expr)) {
        return;
    }
    for (unsigned i = 0; i + chooses < expr->arg_count; i += expr->kind == EXPR_CASE ? 2 : 1) {
        if (!reads_rows(expr->args[i])) {
            mark_all(search, expr->args[i], LITERAL_FIXED);
        }
    }
}

/* expr_visit_fn: the rules that hold wherever the expression stands. */
static void
mark_operation(void *search, struct expr *expr, unsigned depth)
{
    const struct search *s = search;
    bool is_compared = false;
    mark_constant(&(struct marking){s, LITERAL_FREE}, expr, depth);
    if (expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW) {
        mark_form(s, expr);
        mark_condition(s, expr->op.filter);
        is_compared = expr->op.order_count > 0 && has_effects(expr);
    } else if (expr->kind == EXPR_FUNC || expr->kind == EXPR_CAST) {
        if (expr->op.words != NULL || (expr->kind == EXPR_FUNC && expr->op.place_no != 0)) {
            mark_all(s, expr, LITERAL_FIXED);
        }
    } else if (expr_has_query(expr)) {
        is_compared = expr->op.subquery_text != NULL && has_effects(expr);
    }
    if (is_compared) {
        mark_compared(s, expr);
    }
    if (s->is_volatile && depth > 0) {
        fix_deciding(search, expr, depth);
    }
}

static bool
is_key(const struct query *query, unsigned target_no)
{
    bool is = query->distinct || query->targets[target_no].junk;
    for (unsigned i = 0; !is && i < query->sort_count; i++) {
        is = query->sort_keys[i].target_no == target_no;
    }
    for (unsigned i = 0; !is && i < query->group_count; i++) {
        is = query->group_targets[i] == target_no;
    }
    return is;
}

struct place {
    const struct search *search;
    const struct query *query;
};

/* Could other values of the literals make `expr` the same as this key? */
static bool
may_become(const struct expr *expr, const struct expr *key)
{
    key = expr_without_bare_casts(key);
    return !reads_rows(key) ||
           (expr->kind == key->kind && expr->type == key->type &&
            (expr->kind != EXPR_FUNC || func_is_same(expr->op.func, key->op.func)));
}

/* expr_visit_fn. A key is NULL in the rows of the grouping sets that lack it. A condition
 * passes a window if it is about a key of the PARTITION BY. */
static void
mark_like_keys(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    const struct place *place = arg;
    const struct query *query = place->query;
    bool is_like = false;
    for (unsigned i = 0; query->grouping_set_count > 0 && i < query->group_count; i++) {
        is_like |= may_become(expr, query->targets[query->group_targets[i]].expr);
    }
    for (unsigned i = 0; query->window_count > 0 && i < query->windows[0]->partition_count;
         i++) {
        is_like |= may_become(expr, query->windows[0]->partition[i]);
    }
    if (is_like) {
        mark_compared(place->search, expr);
    }
}

/* Windows with equal keys see one order of peers. */
static void
mark_window(const struct search *s, const struct query *query, const struct window *window)
{
    bool is_compared = query->window_count > 1;
    for (unsigned i = 0; !is_compared && i < window->order_count; i++) {
        is_compared = has_effects(window->order_by[i]);
    }
    if (is_compared) {
        window_walk(window, 0, list_constant, s->compared);
    }
    window_walk(window, 0, mark_constant, &(struct marking){s, LITERAL_STEERS});
    window_walk(window, 0, mark_like_keys, &(struct place){s, query});
}

/* Other values may make two expressions equal that are not equal now. The binder would then
 * take them for one, which changes the answer only with effects or with grouping sets. */
static void
mark_results(const struct search *s, const struct query *query, bool is_shown)
{
    const bool compares =
        query->sort_count + query->group_count + query->window_count > 0 || query->distinct ||
        (query->has_set_calls &&
         (query->target_count > 1 || query->targets[0].expr->kind != EXPR_SET_CALL));
    for (unsigned i = 0; i <= query->target_count; i++) {
        struct expr *expr = i < query->target_count ? query->targets[i].expr : query->having;
        expr_walk(expr, 0, mark_like_keys, &(struct place){s, query});
        if (expr != NULL && compares && has_effects(expr)) {
            mark_compared(s, expr);
        } else if (i < query->target_count && (!is_shown || is_key(query, i))) {
            mark_form(s, expr);
        }
    }
    mark_condition(s, query->having);
    for (unsigned i = 0; i < query->window_count; i++) {
        mark_window(s, query, query->windows[i]);
    }
}

static void
mark_joins(const struct search *s, const struct from_item *item)
{
    if (item->is_join) {
        mark_joins(s, item->left);
        mark_joins(s, item->right);
        mark_condition(s, item->on);
    }
}

static void
mark_range(const struct search *s, const struct range *range)
{
    mark_all(s, range->sample, LITERAL_STEERS);
    for (unsigned i = 0; range->kind == RANGE_FUNCTION && i < range->call_count; i++) {
        expr_walk(s->is_volatile ? range->calls[i] : NULL, 0, fix_deciding, (void *)s);
    }
}

/* query_visit_fn */
static void
mark_query(void *search, struct query *query)
{
    const struct search *s = search;
    for (unsigned i = 0; i < query->range_count; i++) {
        mark_range(s, &query->ranges[i]);
    }
    for (unsigned i = 0; i < query->from_count; i++) {
        mark_joins(s, query->from[i]);
    }
    mark_condition(s, query->where);
    mark_condition(s, query->merge_on);
    mark_results(s, query, query == s->statement || query == s->statement->source);
    mark_all(s, query->limit, LITERAL_COUNTS);
    mark_all(s, query->offset, LITERAL_COUNTS);
    mark_all(s, query->conflict != NULL ? query->conflict->predicate : NULL, LITERAL_FIXED);
    query_each_child(query, mark_query, search);
}

void
query_each_literal(struct query *query, literal_visit_fn visit, void *arg, struct buf *compared)
{
    struct search search = {.visit = visit,
                            .arg = arg,
                            .compared = compared,
                            .statement = query,
                            .is_volatile = query__is_volatile(query)};
    query_walk(query, 0, mark_operation, &search);
    mark_query(&search, query);
}
