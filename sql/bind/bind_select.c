/* bind_select.c: SELECT, VALUES and set operations. SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/bind/value_row.h"

struct query *
bind__new_query(struct binder *b, enum query_kind kind)
{
    struct query *query = arena_new(b->arena, struct query);
    query->kind = kind;
    query->view_owner = b->view_owner;
    return query;
}

/* Release 0.6.0 takes no more than these, so it could not read a longer definition. */
#define LONG_STATEMENTS_SINCE RELEASE_NUMBER(0, 6, 1)
#define EARLIER_QUERIES_MAX 2000
#define EARLIER_SET_OPERATIONS_MAX 596 /* in one chain */

enum status
bind__open_query(struct binder *b)
{
    if (++b->query_count == EARLIER_QUERIES_MAX + 1) {
        return catalog_require_release(b->cx, LONG_STATEMENTS_SINCE,
                                       "a statement of so many queries");
    }
    if (b->query_count <= BIND_QUERIES_MAX) {
        return STATUS_OK;
    }
    return diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                     "a statement may have at most %d queries", BIND_QUERIES_MAX);
}

/* ---- targets ---- */

struct target_builder {
    struct target *targets;
    unsigned count, capacity;
};

static void
add_target(struct binder *b, struct target_builder *builder, struct target target)
{
    if (builder->count == builder->capacity) {
        builder->capacity = MAX(8U, builder->capacity * 2);
        struct target *grown = arena_array(b->arena, struct target, builder->capacity);
        if (builder->count > 0) {
            memcpy(grown, builder->targets, builder->count * sizeof(*grown));
        }
        builder->targets = grown;
    }
    builder->targets[builder->count++] = target;
}

/* The table column that a target plainly is, for clients. */
static void
note_origin(const struct query *query, struct target *target)
{
    const struct expr *expr = target->expr;
    if (expr->kind != EXPR_COLUMN || expr->column.level != 0 ||
        expr->column.range_no >= query->range_count ||
        column_is_system(expr->column.column_no)) {
        return;
    }
    const struct range *range = &query->ranges[expr->column.range_no];
    if (range->table != NULL) {
        target->table_id = (uint32_t)range->table->id.v;
        target->attribute_no = range->table->columns[expr->column.column_no].attribute_no;
    }
}

static enum status
add_star(struct binder *b, struct scope *scope, const struct ast_expr *ast,
         struct target_builder *builder)
{
    const struct visible_column *columns = NULL;
    unsigned count = 0, level = 0;
    TRY(bind__star(b, scope, ast, &columns, &count, &level));
    for (unsigned i = 0; i < count; i++) {
        struct target target = {.name = columns[i].name,
                                .expr = bind__copy(b, columns[i].expr, level)};
        target.expr->position = ast->position;
        note_origin(scope->query, &target);
        add_target(b, builder, target);
    }
    return STATUS_OK;
}

/* More would not fit the count in a row's description either. */
static enum status
check_target_count(struct binder *b, unsigned count)
{
    return count <= TARGETS_MAX
               ? STATUS_OK
               : diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                           "target lists can have at most %u entries", TARGETS_MAX);
}

/* (row).* */
static enum status
add_fields(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct target_builder *builder)
{
    struct row_fields fields;
    TRY(bind__fields(b, scope, ast, &fields));
    for (unsigned i = 0; i < fields.count; i++) {
        add_target(b, builder,
                   (struct target){.name = fields.names[i], .expr = fields.exprs[i]});
    }
    return STATUS_OK;
}

enum status
bind__targets(struct binder *b, struct scope *scope, const struct ast_target_list *list,
              struct target **targets_out, unsigned *count_out)
{
    struct target_builder builder = {0};
    for (unsigned i = 0; i < list->count && builder.count <= TARGETS_MAX; i++) {
        const struct ast_target *ast = &list->items[i];
        const struct ast_expr *expr = bind__star_of_variable(b, scope, ast->expr);
        if (expr->kind == AST_COLUMN && expr->column.star) {
            TRY(add_star(b, scope, expr, &builder));
            continue;
        }
        if (expr->kind == AST_FIELD && expr->op.star) {
            TRY(add_fields(b, scope, expr, &builder));
            continue;
        }
        struct target target = {.name = ast->name};
        TRY(ast->place != NULL ? bind__set_variable_part(b, scope, ast, &target.expr)
                               : bind__expr(b, scope, expr, &target.expr));
        if (target.name == NULL) {
            target.name = bind__column_name(ast->expr);
        }
        note_origin(scope->query, &target);
        add_target(b, &builder, target);
    }
    *targets_out = builder.targets;
    *count_out = builder.count;
    return check_target_count(b, builder.count);
}

static enum status
resolve_targets(struct binder *b, struct query *query)
{
    for (unsigned i = 0; i < query->target_count; i++) {
        TRY(bind__resolve_unknown(b, &query->targets[i].expr));
    }
    return STATUS_OK;
}

/* ---- casts of a whole query's columns ---- */

enum status
bind__adopt_param_type(struct binder *b, struct query *query, unsigned target_no)
{
    struct expr **expr = &query->targets[target_no].expr;
    if ((*expr)->kind != EXPR_PARAM || bind__targets_are_free(query)) {
        return STATUS_OK;
    }
    const struct type *known = b->params->types[(*expr)->param_no - 1];
    return known == TYPE_INVALID
               ? STATUS_OK
               : bind__coerce(b, *expr, known, -1, CAST_IMPLICIT, (*expr)->position, expr);
}

bool
bind__targets_are_free(const struct query *query)
{
    return query->set_operation == SET_NONE && query->group_count == 0 &&
           query->sort_count == 0 && !query->distinct;
}

/* Levels that point outside of the query are marked first and raised then: a node that is used
 * twice (BETWEEN) is met twice. */
#define LEVEL_MARK (1U << 31)

static void
mark_outer(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(arg);
    if (expr->kind == EXPR_COLUMN && expr->column.level > depth) {
        expr->column.level |= LEVEL_MARK;
    }
}

static void
raise_marked(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(arg);
    UNUSED(depth);
    if (expr->kind == EXPR_COLUMN && (expr->column.level & LEVEL_MARK) != 0) {
        expr->column.level = (expr->column.level & ~LEVEL_MARK) + 1;
    }
}

struct query *
bind__wrap(struct binder *b, struct query *query)
{
    query_walk(query, 0, mark_outer, NULL);
    query_walk(query, 0, raise_marked, NULL);
    struct query *outer = bind__new_query(b, QUERY_SELECT);
    outer->is_wrapper = true;
    outer->reads_only = query->reads_only;
    outer->effect = query->effect;
    struct range range = {
        .kind = RANGE_SUBQUERY,
        .alias = "query",
        .subquery = query,
        .columns = arena_array(b->arena, struct range_column, query->target_count),
    };
    outer->targets = arena_array(b->arena, struct target, query->target_count);
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct target *target = &query->targets[i];
        if (!target->junk) {
            range.columns[range.column_count++] = (struct range_column){
                .name = target->name,
                .type = target->expr->type,
                .typmod = target->expr->typmod,
            };
            outer->targets[outer->target_count] = *target;
            struct expr *column =
                bind__new(b, EXPR_COLUMN, target->expr->type, target->expr->position);
            column->typmod = target->expr->typmod;
            column->column.column_no = outer->target_count;
            column->column.collation = query_column_collation(query, i);
            outer->targets[outer->target_count++].expr = column;
        }
    }
    unsigned range_no = bind__add_range(b, outer, &range);
    bind__add_from(b, outer, bind__leaf(b, range_no));
    return outer;
}

/* ---- set operations ---- */

static const char *
set_operation_name(enum ast_set_operation operation)
{
    return operation == AST_SET_UNION       ? "UNION"
           : operation == AST_SET_INTERSECT ? "INTERSECT"
                                            : "EXCEPT";
}

/* A target without a type is no key of its query, so it gets its type in place. */
static enum status
close_literal(struct binder *b, struct query *branch, unsigned i, const struct type *type)
{
    struct expr **expr = &branch->targets[i].expr;
    TRY((*expr)->type != TYPE_UNKNOWN ? STATUS_OK : bind__adopt_param_type(b, branch, i));
    return (*expr)->type != TYPE_UNKNOWN
               ? STATUS_OK
               : bind__coerce(b, *expr, type, -1, CAST_IMPLICIT, (*expr)->position, expr);
}

/* Casts column `i` of a branch; *query may become a query around it. */
static enum status
cast_branch(struct binder *b, struct query **query, unsigned i, const struct type *type,
            const char *what)
{
    if ((*query)->targets[i].expr->type == type) {
        return STATUS_OK;
    }
    if (!bind__targets_are_free(*query)) {
        *query = bind__wrap(b, *query);
    }
    struct expr *as_type = NULL;
    struct expr *expr = (*query)->targets[i].expr;
    TRY(bind__try_coerce(b, expr, type, -1, CAST_IMPLICIT, &as_type));
    if (as_type == NULL) {
        return bind__fail_at(b, expr->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
                                       "%s could not convert type %s to %s", what,
                                       bind__type_text(b, expr->type),
                                       bind__type_text(b, type)));
    }
    (*query)->targets[i].expr = as_type;
    (*query)->targets[i].is_converted = as_type->kind == EXPR_CAST && as_type->args[0] == expr;
    return STATUS_OK;
}

static enum status
join_branches(struct binder *b, const struct ast_select *ast, struct query *query)
{
    const char *what = set_operation_name(ast->set_operation);
    unsigned count = bind__visible_count(query->left);
    if (count != bind__visible_count(query->right)) {
        return bind__fail_at(b, ast->right->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "each %s query must have the same number of columns",
                                       what));
    }
    query->target_count = count;
    query->targets = arena_array(b->arena, struct target, count);
    for (unsigned i = 0; i < count; i++) {
        const struct target *left = &query->left->targets[i];
        const struct target *right = &query->right->targets[i];
        const struct type *types[2] = {left->expr->type, right->expr->type};
        int32_t typmod = left->expr->typmod == right->expr->typmod ? left->expr->typmod : -1;
        const struct type *type = TYPE_INVALID;
        const char *whose = arena_printf(b->arena, "%s types", what);
        enum status status = bind__common_type(b, types, 2, whose, &type);
        if (status != STATUS_OK) {
            return bind__fail_at(b, right->expr->position, status);
        }
        type = bind__keep_common_domain(b, (struct expr *[]){left->expr, right->expr}, 2, type);
        typmod = types[0] == types[1] ? typmod : -1;
        query->targets[i].name = left->name;
        query->targets[i].expr = bind__null(b, type);
        query->targets[i].expr->typmod = typmod;
        if (query->set_operation != SET_UNION_ALL) {
            TRY(bind__check_comparable(b, query->targets[i].expr, false, left->expr->position));
        }
        TRY(close_literal(b, query->left, i, type));
        TRY(close_literal(b, query->right, i, type));
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(cast_branch(b, &query->left, i, query->targets[i].expr->type, what));
        TRY(cast_branch(b, &query->right, i, query->targets[i].expr->type, what));
    }
    return STATUS_OK;
}

static enum status
check_chain_length(struct binder *b, const struct ast_select *ast)
{
    for (unsigned count = 1; ast->set_operation != AST_SET_NONE; ast = ast->left, count++) {
        if (count > EARLIER_SET_OPERATIONS_MAX) {
            return catalog_require_release(b->cx, LONG_STATEMENTS_SINCE,
                                           "so long a chain of UNIONs");
        }
    }
    return STATUS_OK;
}

static enum status
bind_set_operation(struct binder *b, struct scope *scope, const struct ast_select *ast,
                   struct recursion *recursion)
{
    struct query *query = scope->query;
    static const enum set_operation operations[][2] = {
        [AST_SET_UNION] = {SET_UNION, SET_UNION_ALL},
        [AST_SET_INTERSECT] = {SET_INTERSECT, SET_INTERSECT_ALL},
        [AST_SET_EXCEPT] = {SET_EXCEPT, SET_EXCEPT_ALL},
    };
    query->set_operation = operations[ast->set_operation][ast->set_all];
    TRY(check_chain_length(b, ast));
    TRY(bind__select(b, scope, scope->with, ast->left, true, &query->left));
    if (recursion != NULL) {
        TRY(bind__begin_right_side(b, recursion, query->left));
    }
    TRY(bind__select(b, scope, scope->with, ast->right, true, &query->right));
    TRY(join_branches(b, ast, query));
    TRY(bind__set_order_by(b, ast, query));
    return bind__limit(b, scope, ast);
}

/* ---- VALUES ---- */

static enum status
bind_value_rows(struct binder *b, struct scope *scope, const struct ast_select *ast,
                struct range *range)
{
    range->row_count = ast->row_count;
    range->rows = arena_array(b->arena, struct expr **, ast->row_count);
    for (unsigned r = 0; r < ast->row_count; r++) {
        struct value_row expanded, *row = &expanded;
        TRY(bind__expand_row(b, scope, &ast->rows[r], row));
        TRY(check_target_count(b, row->count));
        range->column_count = r == 0 ? row->count : range->column_count;
        if (row->count != range->column_count) {
            int position = row->count > 0 ? row->items[0]->position : 0;
            return bind__fail_at(b, position,
                                 diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                           "VALUES lists must all be the same length"));
        }
        range->rows[r] = arena_array(b->arena, struct expr *, row->count);
        for (unsigned c = 0; c < row->count; c++) {
            TRY(bind__row_value(b, scope, row, c, &range->rows[r][c]));
        }
    }
    return STATUS_OK;
}

static enum status
find_value_types(struct binder *b, struct range *range)
{
    struct expr **column = arena_array(b->arena, struct expr *, range->row_count);
    for (unsigned c = 0; c < range->column_count; c++) {
        for (unsigned r = 0; r < range->row_count; r++) {
            column[r] = range->rows[r][c];
        }
        const struct type *type;
        TRY(bind__common(b, range->row_count, column, "VALUES types", column[0]->position,
                         &type));
        int32_t typmod = bind__common_typmod(range->row_count, column);
        for (unsigned r = 0; r < range->row_count; r++) {
            range->rows[r][c] = column[r];
        }
        range->columns[c] = (struct range_column){
            .name = arena_printf(b->arena, "column%u", c + 1), .type = type, .typmod = typmod};
    }
    return STATUS_OK;
}

static enum status
bind_values(struct binder *b, struct scope *scope, const struct ast_select *ast)
{
    struct query *query = scope->query;
    query->kind = QUERY_VALUES;
    struct range range = {.kind = RANGE_VALUES, .alias = "*VALUES*"};
    scope->clause = CLAUSE_VALUES;
    TRY(bind_value_rows(b, scope, ast, &range));
    range.columns = arena_array(b->arena, struct range_column, range.column_count);
    TRY(find_value_types(b, &range));
    unsigned range_no = bind__add_range(b, query, &range);
    bind__add_from(b, query, bind__leaf(b, range_no));
    struct name_space *names = bind__range_names(b, query, range_no, NULL);
    scope->names = names;
    query->target_count = range.column_count;
    query->targets = arena_array(b->arena, struct target, range.column_count);
    for (unsigned i = 0; i < range.column_count; i++) {
        query->targets[i] =
            (struct target){.name = range.columns[i].name, .expr = names->columns[i].expr};
    }
    TRY(bind__order_by(b, scope, ast));
    return bind__limit(b, scope, ast);
}

/* ---- SELECT ---- */

static enum status
bind_core(struct binder *b, struct scope *scope, const struct ast_select *ast,
          bool keep_unknown)
{
    struct query *query = scope->query;
    scope->clause = CLAUSE_FROM;
    TRY(bind__from(b, scope, &ast->from));
    TRY(bind__named_windows(b, scope));
    scope->clause = CLAUSE_TARGETS;
    TRY(bind__targets(b, scope, &ast->targets, &query->targets, &query->target_count));
    scope->clause = CLAUSE_WHERE;
    TRY(bind__condition(b, scope, ast->where, "WHERE", &query->where));
    scope->clause = CLAUSE_HAVING;
    TRY(bind__condition(b, scope, ast->having, "HAVING", &query->having));
    if (!keep_unknown || (ast->distinct && ast->distinct_on.count == 0)) {
        TRY(resolve_targets(b, query));
    }
    query->distinct = ast->distinct;
    TRY(bind__order_by(b, scope, ast));
    TRY(bind__group_by(b, scope, ast));
    bind__keep_subqueries_apart(b, query);
    bind__window_set_keys(b, query);
    bind__mark_constant_keys(b, query);
    TRY(bind__limit(b, scope, ast));
    TRY(bind__check_round(b, query));
    return bind__check_groups(b, query);
}

enum status
bind__select(struct binder *b, struct scope *parent, struct with_entry *with,
             const struct ast_select *ast, bool keep_unknown, struct query **query_out)
{
    TRY(thread_check_stack(b->cx->diag));
    TRY(bind__open_query(b));
    unsigned effects = b->effect_count;
    struct recursion *recursion = b->recursion; /* of this query, and of none inside */
    b->recursion = NULL;
    struct query *query = bind__new_query(b, QUERY_SELECT);
    struct scope scope = {.parent = parent, .query = query, .with = with, .select = ast};
    TRY(bind__push_with(b, &scope, &ast->with));
    if (ast->set_operation != AST_SET_NONE) {
        TRY(bind_set_operation(b, &scope, ast, recursion));
    } else if (ast->row_count > 0) {
        TRY(bind_values(b, &scope, ast));
    } else {
        TRY(bind_core(b, &scope, ast, keep_unknown));
    }
    TRY(bind__locks(b, ast, query));
    query->reads_only = effects == b->effect_count;
    query->effect = query->reads_only ? NULL : b->effect;
    *query_out = query;
    return STATUS_OK;
}
