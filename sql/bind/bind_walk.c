/* bind_walk.c: questions about bound expressions; whether two are the same.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/free_literals.h"
#include "sql/func/aggregate/user_aggregate.h"

unsigned
bind__visible_count(const struct query *query)
{
    unsigned count = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        count += !query->targets[i].junk;
    }
    return count;
}

bool
expr_calls(const struct expr *expr, const char *name)
{
    return expr->kind == EXPR_FUNC && expr->op.func != NULL && expr->op.func->oid == 0 &&
           strcmp(expr->op.func->name, name) == 0;
}

bool
expr_makes_row(const struct expr *expr)
{
    return expr_calls(expr, "row_make") || expr_calls(expr, "row_of_join");
}

struct expr *
row_field_as_typed(struct arena *arena, const struct expr *row, unsigned no)
{
    struct expr *field = row->args[no + 1];
    if (field->type != TYPE_UNKNOWN || field->kind != EXPR_CONST) {
        return field;
    }
    struct expr *text = arena_new(arena, struct expr);
    *text = *field;
    text->type = TYPE_TEXT;
    return text;
}

struct expr *
query_lifted_aggregate(const struct query *query, const struct expr *expr, unsigned depth)
{
    if (query == NULL || !query->has_aggregates || expr->kind != EXPR_COLUMN ||
        expr->column.level != depth || expr->column.range_no >= query->range_count) {
        return NULL;
    }
    const struct range *range = &query->ranges[expr->column.range_no];
    return range->kind == RANGE_AGGREGATES ? range->calls[expr->column.column_no] : NULL;
}

struct expr *
set_call_column(struct arena *arena, const struct expr *call, unsigned no)
{
    const struct set_func *function = call->op.set_func;
    struct expr *column = arena_new(arena, struct expr);
    *column = *call;
    column->op.set_column = no;
    if (function->column_count > 0) {
        const struct type *type = function->columns[no].type;
        column->type = type == TYPE_ANYELEMENT ? call->args[0]->type->element_type : type;
    }
    return column;
}

void
logic_list_add(struct logic_list *list, struct arena *arena, struct expr *operand)
{
    if (operand == NULL) {
        return;
    }
    unsigned no = list->count++;
    if (no == 0) {
        list->expr = operand;
        return;
    }
    if ((no & (no - 1)) == 0) { /* the capacity doubles at each power of two */
        struct expr *grown = arena_new(arena, struct expr);
        *grown = (struct expr){.kind = list->kind,
                               .type = TYPE_BOOL,
                               .typmod = -1,
                               .position = list->expr->position,
                               .args = arena_array(arena, struct expr *, 2 * no)};
        memcpy(grown->args, no == 1 ? &list->expr : list->expr->args,
               no * sizeof(*grown->args));
        list->expr = grown;
    }
    list->expr->args[list->count - 1] = operand;
    list->expr->arg_count = list->count;
}

/* ---- relations named ---- */
struct named_relations {
    struct object_id *ids;
    unsigned count, capacity;
};

static void
note_relation(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct named_relations *named = arg;
    if (expr->kind != EXPR_CONST || expr->type != TYPE_REGCLASS || expr->constant.is_null) {
        return;
    }
    for (unsigned i = 0; i < MIN(named->count, named->capacity); i++) {
        if (named->ids[i].v == expr->constant.u32) {
            return;
        }
    }
    if (named->count < named->capacity) {
        named->ids[named->count].v = expr->constant.u32;
    }
    named->count++;
}

const struct object_id *
bind_named_relations(struct expr *expr, struct arena *arena, unsigned *count_out)
{
    struct named_relations all = {0}; /* counts first, each time it is named */
    expr_walk(expr, 0, note_relation, &all);
    struct named_relations named = {.capacity = all.count};
    if (all.count > 0) {
        named.ids = arena_array(arena, struct object_id, all.count);
        expr_walk(expr, 0, note_relation, &named);
    }
    *count_out = named.count;
    return named.ids;
}

/* ---- equality ---- */
static bool
value_equal(const struct type *type, const struct value *a, const struct value *b)
{
    if (a->is_null || b->is_null) {
        return a->is_null == b->is_null;
    }
    if (type->physical == PHYSICAL_BYTES) {
        return slice_equal(a->bytes, b->bytes);
    }
    return memcmp(&a->b, &b->b, physical_size(type->physical)) == 0;
}

static bool
order_equal(const struct expr *a, const struct expr *b)
{
    if (a->op.order_count != b->op.order_count ||
        a->op.order_only_count != b->op.order_only_count) {
        return false;
    }
    for (unsigned i = 0; i < a->op.order_count; i++) {
        const struct arg_order *one = &a->op.order[i], *other = &b->op.order[i];
        if (one->arg_no != other->arg_no || one->descending != other->descending ||
            one->nulls_first != other->nulls_first) {
            return false;
        }
    }
    return true;
}

/* An explicit cast differs from an implicit one only in cutting a value to a length. The stored
 * text of an index on lower(varchar_column) spells out a cast that queries leave implicit. */
static bool
may_cut(const struct expr *expr)
{
    return expr->op.cast_explicit &&
           (expr->typmod >= 0 || type_named(expr->type)->base != NULL);
}

static bool
op_equal(const struct expr *a, const struct expr *b)
{
    bool same_filter =
        a->op.filter == b->op.filter || (a->op.filter != NULL && b->op.filter != NULL &&
                                         expr_equal(a->op.filter, b->op.filter));
    bool same_query = a->op.subquery == b->op.subquery ||
                      (a->op.subquery_text != NULL && b->op.subquery_text != NULL &&
                       strcmp(a->op.subquery_text, b->op.subquery_text) == 0);
    bool same_aggregate = a->op.aggregate == b->op.aggregate ||
                          (aggregate_is_of_user(a->op.aggregate) && b->op.aggregate != NULL &&
                           a->op.aggregate->oid == b->op.aggregate->oid);
    return same_filter && order_equal(a, b) && func_is_same(a->op.func, b->op.func) &&
           same_aggregate && a->op.window_no == b->op.window_no &&
           a->op.window_func == b->op.window_func && a->op.set_func == b->op.set_func &&
           a->op.set_column == b->op.set_column && a->op.negated == b->op.negated &&
           a->op.distinct == b->op.distinct && same_query && a->op.is_ascii == b->op.is_ascii &&
           may_cut(a) == may_cut(b);
}

const struct value *
expr_constant(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL &&
           expr->typmod < 0) {
        expr = expr->args[0];
    }
    return expr->kind == EXPR_CONST ? &expr->constant : NULL;
}

bool
expr_is_bare_cast(const struct expr *expr)
{
    return expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL &&
           expr->op.cast_explicit && expr->typmod < 0 && expr->args[0]->type == expr->type;
}

const struct expr *
expr_without_bare_casts(const struct expr *expr)
{
    while (expr_is_bare_cast(expr)) {
        expr = expr->args[0];
    }
    return expr;
}

/* Does its type modifier only follow from its operands, where a bare cast may change it? */
static bool
inherits_typmod(const struct expr *expr)
{
    switch (expr->kind) {
    case EXPR_CASE:
    case EXPR_COALESCE:
    case EXPR_NULLIF:
    case EXPR_GREATEST:
    case EXPR_LEAST:
    case EXPR_ARRAY:
        return true;
    case EXPR_FUNC:
        return expr->op.user_cast == NULL;
    default:
        return false;
    }
}

bool
expr_equal(const struct expr *a, const struct expr *b)
{
    a = expr_without_bare_casts(a);
    b = expr_without_bare_casts(b);
    if (a == b) {
        return true;
    }
    if (a->type != b->type || (a->typmod != b->typmod && !inherits_typmod(a))) {
        return false;
    }
    if (a->kind != b->kind) { /* the stored text of IN over varchar has casts of its literals */
        const struct value *of_a = expr_constant(a), *of_b = expr_constant(b);
        return of_a != NULL && of_b != NULL && value_equal(a->type, of_a, of_b);
    }
    if (a->arg_count != b->arg_count) {
        return false;
    }
    bool same;
    switch (a->kind) {
    case EXPR_CONST:
        same = value_equal(a->type, &a->constant, &b->constant);
        break;
    case EXPR_PARAM:
        same = a->param_no == b->param_no;
        break;
    case EXPR_COLUMN:
        same = a->column.level == b->column.level && a->column.range_no == b->column.range_no &&
               a->column.column_no == b->column.column_no;
        break;
    default:
        same = op_equal(a, b);
        break;
    }
    for (unsigned i = 0; same && i < a->arg_count; i++) {
        same = expr_equal(a->args[i], b->args[i]);
    }
    return same;
}

bool
bind__are_equal(const struct binder *b, const struct expr *one, const struct expr *other)
{
    return literal_matches_compare(b->params != NULL ? b->params->matches : NULL, one, other);
}

/* The operand of a cast that only applies a length or precision; else `expr`. */
static const struct expr *
below_length(const struct expr *expr)
{
    return expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL &&
                   expr->args[0]->type == expr->type
               ? expr->args[0]
               : expr;
}

bool
expr_checks_constant(const struct expr *expr)
{
    return expr->kind == EXPR_CAST && expr->op.cast.method == CAST_DOMAIN &&
           expr_constant(below_length(expr->args[0])) != NULL;
}

static const struct expr *
below_domains(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && expr->typmod < 0 &&
           (expr->op.cast.method == CAST_RELABEL || expr_checks_constant(expr)) &&
           type_without_domain(expr->type) == type_without_domain(expr->args[0]->type)) {
        expr = expr->args[0];
    }
    return expr;
}

/* A user's function can tell a domain from its base type, and so can pg_typeof(). */
static bool
ignores_domains(const struct expr *expr)
{
    return expr->arg_count > 0 && expr->op.user_call == NULL &&
           expr__operation_is_immutable(expr);
}

/* False unless it is a constant, which a cast may give a length or precision. */
static bool
read_constant(struct arena *arena, const struct expr *expr, struct value *value_out)
{
    const struct expr *literal = below_length(expr);
    if (literal->kind != EXPR_CONST) {
        return false;
    }
    *value_out = literal->constant;
    return literal == expr || expr->typmod < 0 || value_out->is_null ||
           value_apply_typmod(expr->type, expr->typmod, expr->op.cast_explicit, value_out,
                              arena, &(struct diag){0}) == STATUS_OK;
}

/* A stored constant with a precision, as in 1.50::numeric(5,2), is read back as a cast. */
static bool
are_same_constants(const struct expr *a, const struct expr *b)
{
    struct arena arena;
    struct value x, y;
    arena_init(&arena);
    const bool same = a->type == b->type && read_constant(&arena, a, &x) &&
                      read_constant(&arena, b, &y) && value_equal(a->type, &x, &y);
    arena_deinit(&arena);
    return same;
}

bool
expr_same_values(const struct expr *a, const struct expr *b)
{
    a = below_domains(a);
    b = below_domains(b);
    if (below_length(a)->kind == EXPR_CONST && below_length(b)->kind == EXPR_CONST) {
        return are_same_constants(a, b) || expr_equal(a, b);
    }
    if (a->kind != b->kind || a->arg_count != b->arg_count || !ignores_domains(a) ||
        (a->kind == EXPR_CAST && a->type != b->type)) {
        return expr_equal(a, b);
    }
    bool same = type_without_domain(a->type) == type_without_domain(b->type) &&
                (a->typmod == b->typmod || inherits_typmod(a)) && op_equal(a, b);
    for (unsigned i = 0; same && i < a->arg_count; i++) {
        same = expr_same_values(a->args[i], b->args[i]);
    }
    return same;
}

/* Release 0.6.0 did not give the literal of array_append(a, '1.234') the type modifier of
 * a's domain. It gets them here. `call` returns an array. */
static struct expr *
fit_literals(struct arena *arena, const struct expr *call)
{
    struct expr *copy = arena_new(arena, struct expr);
    int32_t typmod = -1;
    *copy = *call;
    copy->args = arena_array(arena, struct expr *, call->arg_count);
    for (unsigned i = 0; typmod < 0 && i < call->arg_count; i++) {
        const struct expr *arg = call->args[i];
        const struct type *type = arg->kind == EXPR_CAST ? arg->args[0]->type : arg->type;
        if (type_named(type_without_domain(type)) == type_named(call->type)) {
            typmod = type_base_typmod(type_named(type), -1);
        }
    }
    for (unsigned i = 0; i < call->arg_count; i++) {
        struct expr *arg = copy->args[i] = expr_without_round_trips(arena, call->args[i]);
        struct value value;
        if (typmod >= 0 && type_named(arg->type) == type_named(call->type) &&
            read_constant(arena, arg, &value) &&
            (value.is_null || value_apply_typmod(arg->type, typmod, false, &value, arena,
                                                 &(struct diag){0}) == STATUS_OK)) {
            copy->args[i] = arena_new(arena, struct expr);
            *copy->args[i] = (struct expr){
                .kind = EXPR_CONST, .type = arg->type, .typmod = -1, .constant = value};
        }
    }
    return copy;
}

/* expr_replace_fn */
static struct expr *
drop_round_trip(void *arena, const struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    const struct expr *below = below_domains(expr);
    if (below != expr && below->type == expr->type) {
        return expr_without_round_trips(arena, below);
    }
    if (ignores_domains(expr)) {
        return expr->kind == EXPR_FUNC && expr->type->element_type != NULL
                   ? fit_literals(arena, expr)
                   : NULL;
    }
    struct expr *copy = arena_new(arena, struct expr);
    *copy = *expr;
    copy->typmod = expr->kind == EXPR_CONST ? -1 : expr->typmod;
    return copy;
}

struct expr *
expr_without_round_trips(struct arena *arena, const struct expr *expr)
{
    return expr_copy(&(struct tree_copy){arena, drop_round_trip, arena}, expr, 0);
}
