/* bind_row.c: rows as values: ROW(a, b), and t or t.* where a value stands.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/variables.h"
#include "sql/bind/written.h"
#include "sql/types/array.h"
#include <stdlib.h>

/* A call of row_make() or row_of_join(): the names of the fields, then the fields. If any field
 * has a length or precision, the typmods of all follow the names in their array. */
enum status
bind__make_row(struct binder *b, bool or_null, const char *const *names, unsigned count,
               struct expr **fields, int position, struct expr **expr_out)
{
    struct expr *expr = bind__new(b, EXPR_FUNC, TYPE_RECORD, position);
    struct array_builder builder;
    expr->op.func = func_behind_syntax(or_null ? "row_of_join" : "row_make");
    expr->arg_count = count + 1;
    expr->args = arena_array(b->arena, struct expr *, expr->arg_count);
    expr->args[0] = bind__new(b, EXPR_CONST, TYPE_TEXT_ARRAY, 0);
    array_begin(&builder, TYPE_TEXT);
    bool has_typmod = false;
    for (unsigned i = 0; i < count; i++) {
        const struct value name = {.bytes = slice_from_text(names[i])};
        array_add(&builder, &name);
        expr->args[i + 1] = fields[i];
        has_typmod |= fields[i]->typmod >= 0;
    }
    for (unsigned i = 0; has_typmod && i < count; i++) {
        const char *digits =
            fields[i]->typmod < 0 ? "" : arena_printf(b->arena, "%d", fields[i]->typmod);
        array_add(&builder, &(struct value){.bytes = slice_from_text(digits)});
    }
    expr->args[0]->constant.bytes = array_finish(&builder, b->arena);
    *expr_out = expr;
    return STATUS_OK;
}

struct fields {
    unsigned count, capacity;
    struct expr **items;
};

static void
add_field(struct binder *b, struct fields *fields, struct expr *expr)
{
    if (fields->count == fields->capacity) {
        fields->capacity = MAX(8U, 2 * fields->capacity);
        struct expr **grown = arena_array(b->arena, struct expr *, fields->capacity);
        if (fields->count > 0) {
            memcpy(grown, fields->items, fields->count * sizeof(*grown));
        }
        fields->items = grown;
    }
    fields->items[fields->count++] = expr;
}

/* A cast of the row may still give the parameter a type. */
static void
note_field_param(struct binder *b, const struct expr *param)
{
    struct param_use *use = param->type == TYPE_UNKNOWN ? b->open_params : NULL;
    while (use != NULL && use->expr != param) {
        use = use->next;
    }
    if (use != NULL) {
        use->may_be_text = true;
    }
}

enum status
bind__row(struct binder *b, struct scope *scope, const struct ast_expr *ast,
          struct expr **expr_out)
{
    struct fields fields = {0};
    for (unsigned i = 0; i < ast->args.count && fields.count <= TARGETS_MAX; i++) {
        const struct ast_expr *item = bind__star_of_variable(b, scope, ast->args.items[i]);
        struct expr *expr = NULL;
        if (item->kind == AST_FIELD && item->op.star) {
            struct row_fields inner;
            TRY(bind__fields(b, scope, item, &inner));
            for (unsigned c = 0; c < inner.count; c++) {
                add_field(b, &fields, inner.exprs[c]);
            }
            continue;
        }
        if (item->kind != AST_COLUMN || !item->column.star) {
            TRY(bind__expr(b, scope, item, &expr));
            add_field(b, &fields, expr);
            continue;
        }
        const struct visible_column *columns;
        unsigned count, level;
        TRY(bind__star(b, scope, item, &columns, &count, &level));
        for (unsigned c = 0; c < count; c++) {
            add_field(b, &fields, bind__copy(b, columns[c].expr, level));
        }
    }
    if (fields.count > TARGETS_MAX) {
        return diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "ROW expressions can have at most %u entries", TARGETS_MAX);
    }
    const char **names = arena_array(b->arena, const char *, fields.count + 1);
    for (unsigned i = 0; i < fields.count; i++) {
        names[i] = arena_printf(b->arena, "f%u", i + 1);
    }
    TRY(bind__make_row(b, false, names, fields.count, fields.items, ast->position, expr_out));
    (*expr_out)->op.untyped = fields.items;
    for (unsigned i = 0; i < fields.count; i++) {
        if (fields.items[i]->kind == EXPR_PARAM) {
            note_field_param(b, fields.items[i]);
        } else if (fields.items[i]->collation != NULL) { /* other literals keep no type */
            TRY(bind__resolve_unknown(b, &(*expr_out)->args[i + 1]));
        }
    }
    return STATUS_OK;
}

/* The fields have the types that `type` declares. */
static enum status
make_composite(struct binder *b, const struct type *type, bool or_null, struct expr **fields,
               int position, struct expr **expr_out)
{
    const char **names = arena_array(b->arena, const char *, type->field_count + 1);
    for (unsigned i = 0; i < type->field_count; i++) {
        names[i] = type->fields[i].name;
    }
    TRY(bind__make_row(b, or_null, names, type->field_count, fields, position, expr_out));
    (*expr_out)->type = type;
    return STATUS_OK;
}

enum status
bind__row_to_composite(struct binder *b, const struct expr *row, const struct type *type,
                       enum cast_context context, struct expr **expr_out)
{
    unsigned count = row->arg_count - 1;
    int position = row->position;
    struct expr *const *given = row->op.untyped != NULL ? row->op.untyped : row->args + 1;
    struct expr **fields = arena_array(b->arena, struct expr *, count + 1);
    const char *fault = count < type->field_count   ? "Input has too few columns."
                        : count > type->field_count ? "Input has too many columns."
                                                    : NULL;
    TRY(thread_check_stack(b->cx->diag));
    for (unsigned i = 0; fault == NULL && i < count; i++) {
        const struct type_field *field = &type->fields[i];
        TRY(bind__try_coerce(b, given[i], field->type, field->typmod, context, &fields[i]));
        if (fields[i] == NULL) {
            position = given[i]->position;
            fault = arena_printf(b->arena, "Cannot cast type %s to %s in column %u.",
                                 bind__type_text(b, given[i]->type),
                                 bind__type_text(b, field->type), i + 1);
        }
    }
    if (fault == NULL) {
        return make_composite(b, type, expr_calls(row, "row_of_join"), fields, position,
                              expr_out);
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
              "cannot cast type record to %s", bind__type_text(b, type));
    diag_detail(b->cx->diag, "%s", fault);
    return bind__fail_at(b, context == CAST_EXPLICIT ? 0 : position, STATUS_INVALID);
}

static bool
may_lack(const struct from_item *item, unsigned range_no, bool lacks)
{
    return !item->is_join
               ? lacks && item->range_no == range_no
               : may_lack(item->left, range_no,
                          lacks || item->join == JOIN_RIGHT || item->join == JOIN_FULL) ||
                     may_lack(item->right, range_no,
                              lacks || item->join == JOIN_LEFT || item->join == JOIN_FULL);
}

bool
query_may_lack_range(const struct query *query, unsigned range_no)
{
    bool lacks = false;
    for (unsigned i = 0; i < query->from_count; i++) {
        lacks |= may_lack(query->from[i], range_no, false);
    }
    return lacks;
}

static bool
may_be_left_out(const struct scope *scope, unsigned level, unsigned range_no)
{
    for (; level > 0; level--) {
        scope = scope->parent;
    }
    return (range_no < 64 && (scope->optional_ranges >> range_no & 1) != 0) ||
           query_may_lack_range(scope->query, range_no);
}

/* Release 0.6.0 took the row of a temporary relation for a `record`, which converts to any
 * composite type with such fields. *type_out NULL: the row is a `record`. */
static enum status
find_row_type(struct binder *b, const struct table_def *table, const struct type **type_out)
{
    *type_out = NULL;
    if (object_is_temporary(table->id)) {
        if (b->reading == READING_AS_0_6_0) {
            return STATUS_OK;
        }
        b->reading = READING_AS_POSTGRES;
    }
    return relation_has_row_type(table->id) ? catalog_type_by_oid(b->cx, table->id.v, type_out)
                                            : STATUS_OK;
}

/* The row of `table`, which is visible `level` queries further out. */
static enum status
row_of_table(struct binder *b, const struct scope *scope, const struct visible_table *table,
             unsigned level, int position, struct expr **expr_out)
{
    const struct query *query = bind__query_at(scope, level);
    unsigned count = table->column_count;
    const struct expr *first = count > 0 ? table->columns[0].expr : NULL;
    const struct range *range = NULL;
    const struct type *type = NULL;
    bool lacks = false;
    const struct changed_view *view = query != NULL ? query->view : NULL;
    if (view != NULL && count > 0 && table->columns[0].is_read == view->is_read) {
        TRY(find_row_type(b, view->def, &type));
    } else if (query != NULL && first != NULL && first->kind == EXPR_COLUMN) {
        range = &query->ranges[first->column.range_no];
        range = range->alias != NULL && strcmp(range->alias, table->alias) == 0
                    ? range
                    : NULL; /* else a join */
        /* As in PostgreSQL 15, a join that was left out gives a row of NULLs. */
        lacks = range != NULL && may_be_left_out(scope, level, first->column.range_no);
    }
    if (range != NULL && range->table != NULL && range->table->as_of == NULL) {
        TRY(find_row_type(b, range->table, &type));
    } else if (range != NULL && range->call_count == 1 &&
               type_oid(range->call_rows[0]) != TYPE_RECORD->oid) {
        type = range->call_rows[0];
    }
    const char **names = arena_array(b->arena, const char *, count + 1);
    struct expr **fields = arena_array(b->arena, struct expr *, count + 1);
    bool is_typed = type != NULL && type->field_count == count;
    for (unsigned i = 0; i < count; i++) {
        names[i] = table->columns[i].name;
        fields[i] = bind__copy(b, table->columns[i].expr, level);
        is_typed = is_typed && fields[i]->type == type->fields[i].type;
    }
    TRY(is_typed ? make_composite(b, type, lacks, fields, position, expr_out)
                 : bind__make_row(b, lacks, names, count, fields, position, expr_out));
    (*expr_out)->op.is_whole_row = range != NULL;
    return STATUS_OK;
}

/* Returns the relation without a row type whose row this record is, or 0. */
static uint32_t
relation_of_record(const struct binder *b, const struct scope *scope, const struct expr *row)
{
    if (row->kind == EXPR_PARAM) {
        const struct bind_variables *variables = b->params->variables;
        return variables != NULL && variables->relations != NULL
                   ? variables->relations[row->param_no - 1]
                   : 0;
    }
    if (!expr_makes_row(row) || !row->op.is_whole_row || row->args[1]->kind != EXPR_COLUMN) {
        return 0;
    }
    const struct expr *first = row->args[1];
    const struct table_def *table =
        bind__query_at(scope, first->column.level)->ranges[first->column.range_no].table;
    return table != NULL && !relation_has_row_type(table->id) ? table->id.v : 0;
}

/* A variable of PL/pgSQL becomes ROW(variable.*), unless it is NULL. */
static enum status
convert_variable(struct binder *b, struct scope *scope, const struct ast_expr *name,
                 const struct type *type, struct expr **arg_io)
{
    struct ast_expr fields = *name, *items[] = {&fields};
    const struct ast_expr ast = {
        .kind = AST_ROW, .position = name->position, .args = {1, items}};
    struct expr *row, *test = bind__new(b, EXPR_IS_NULL, TYPE_BOOL, name->position);
    struct expr *choice = bind__new(b, EXPR_CASE, type, name->position);
    fields.column.star = true;
    TRY(bind__expr(b, scope, &ast, &row));
    test->arg_count = 1;
    test->args = arena_new(b->arena, struct expr *);
    test->args[0] = *arg_io;
    choice->arg_count = 3;
    choice->args = arena_array(b->arena, struct expr *, 3);
    choice->args[0] = test;
    choice->args[1] = bind__null(b, type);
    *arg_io = choice;
    return bind__coerce(b, row, type, -1, CAST_IMPLICIT, name->position, &choice->args[2]);
}

enum status
bind__argument_of(struct binder *b, struct scope *scope, const struct user_function *list,
                  const struct ast_expr *ast, struct expr **arg_out)
{
    ast = ast->kind == AST_NAMED ? ast->args.items[0] : ast;
    TRY(bind__expr(b, scope, ast, arg_out));
    const uint32_t relation =
        (*arg_out)->type == TYPE_RECORD ? relation_of_record(b, scope, *arg_out) : 0;
    for (; relation != 0 && list != NULL; list = list->next) {
        for (unsigned i = 0; i < list->func.arg_count; i++) {
            const struct type *type = list->func.args[i];
            if (type->oid == relation && type_is_system_row(type)) {
                return (*arg_out)->kind == EXPR_PARAM && ast->kind == AST_COLUMN
                           ? convert_variable(b, scope, ast, type, arg_out)
                           : bind__coerce(b, *arg_out, type, -1, CAST_IMPLICIT, ast->position,
                                          arg_out);
            }
        }
    }
    return STATUS_OK;
}

struct expr *
bind__name_row_type(struct binder *b, const struct scope *scope, struct expr *call)
{
    const bool is_text_kept = b->keeps_bare_casts || bind__is_only_shown(b);
    const uint32_t relation = strcmp(call->op.func->name, "pg_typeof") == 0 &&
                                      call->args[0]->type == TYPE_RECORD && !is_text_kept
                                  ? relation_of_record(b, scope, call->args[0])
                                  : 0;
    if (relation == 0) {
        return call;
    }
    struct expr *type = bind__new(b, EXPR_CONST, TYPE_REGTYPE, call->position);
    type->constant.u32 = relation;
    /* The call is never computed. It stays so that GROUP BY and aggregates see its columns. */
    struct expr *first = bind__new(b, EXPR_COALESCE, TYPE_REGTYPE, call->position);
    first->arg_count = 2;
    first->args = arena_array(b->arena, struct expr *, 2);
    first->args[0] = type;
    first->args[1] = call;
    return first;
}

static struct expr *
move_inwards(void *arena, const struct expr *expr, unsigned depth)
{
    return expr->kind == EXPR_COLUMN && expr->column.level >= depth ? expr_move(arena, expr, 1)
                                                                    : NULL;
}

/* Replaces a range r without columns by (SELECT true AS present FROM r). No name of the query
 * leads to the new column. */
static void
add_presence_column(struct binder *b, const struct query *query, struct range *range)
{
    struct query *inner = bind__new_query(b, QUERY_SELECT);
    inner->view_owner = query->view_owner;
    bind__add_range(b, inner, range);
    inner->ranges[0].lateral = false;
    inner->from_count = 1;
    inner->from = arena_array(b->arena, struct from_item *, 1);
    inner->from[0] = arena_new(b->arena, struct from_item);
    query_edit(&(struct tree_copy){b->arena, move_inwards, b->arena}, inner, 0);
    inner->target_count = 1;
    inner->targets = arena_new(b->arena, struct target);
    inner->targets[0] = (struct target){.expr = bind__bool(b, true), .name = "present"};
    inner->reads_only = range->subquery == NULL || range->subquery->reads_only;
    *range = (struct range){.kind = RANGE_SUBQUERY,
                            .alias = range->alias,
                            .subquery = inner,
                            .lateral = range->lateral || range->kind == RANGE_FUNCTION};
    bind__describe(b, inner, range);
}

/* A row without fields cannot show that an outer join left it out, so it becomes
 * CASE WHEN present THEN ROW() END. */
static enum status
empty_row_of_join(struct binder *b, const struct query *query, unsigned range_no,
                  unsigned level, int position, struct expr **expr_out)
{
    struct range *range = &query->ranges[range_no];
    if (range->kind != RANGE_SUBQUERY ||
        range->column_count == 0) { /* else it has the column */
        add_presence_column(b, query, range);
    }
    const struct table_def *table = range->subquery->ranges[0].table;
    const struct type *type = NULL;
    if (table != NULL && table->as_of == NULL) {
        TRY(find_row_type(b, table, &type));
    }
    struct expr **args = arena_array(b->arena, struct expr *, 3);
    args[0] = bind__copy(b, bind__range_column(b, query, range_no, 0), level);
    args[0]->position = position;
    TRY(bind__make_row(b, false, NULL, 0, NULL, position, &args[1]));
    args[1]->type = type != NULL && type->field_count == 0 ? type : TYPE_RECORD;
    args[2] = bind__null(b, args[1]->type);
    *expr_out = bind__new(b, EXPR_CASE, args[1]->type, position);
    (*expr_out)->arg_count = 3;
    (*expr_out)->args = args;
    return STATUS_OK;
}

enum status
bind__whole_row(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct expr **expr_out)
{
    const struct visible_column *columns;
    unsigned count, level, name_count = ast->column.name_count;
    TRY(bind__star(b, scope, ast, &columns, &count, &level));
    if (count == 0 && name_count > 0) {
        const struct visible_table *named;
        TRY(bind__named_table(b, scope, ast, &named, &level));
        const struct query *query = bind__query_at(scope, level);
        /* No expression of MERGE reads a missing row of its target. */
        if (named->is_range && query != NULL &&
            (query->kind != QUERY_MERGE || named->range_no > 0) &&
            may_be_left_out(scope, level, named->range_no)) {
            return empty_row_of_join(b, query, named->range_no, level, ast->position, expr_out);
        }
    }
    const struct visible_table table = {
        .alias = name_count > 0 ? ast->column.names[name_count - 1] : "",
        .column_count = count,
        .columns = columns};
    return row_of_table(b, scope, &table, level, ast->position, expr_out);
}

/* Fields that were added since the text was written are NULL, and dropped ones are left out. */
static enum status
restore_composite(struct binder *b, const struct type *type, bool or_null,
                  const struct row_fields *given, struct expr **expr_out)
{
    struct expr **fields = arena_array(b->arena, struct expr *, type->field_count + 1);
    unsigned added_count = 0;
    for (unsigned i = 0, at = 0; i < type->field_count; i++) {
        const struct type_field *field = &type->fields[i];
        while (at < given->count &&
               strtoul(given->names[at], NULL, 10) != field->attribute_no) {
            at++;
        }
        added_count += at == given->count;
        TRY(bind__coerce(b, at < given->count ? given->exprs[at] : bind__null(b, field->type),
                         field->type, field->typmod, CAST_ASSIGNMENT, 0, &fields[i]));
    }
    TRY(make_composite(b, type, or_null, fields, 0, expr_out));
    (*expr_out)->op.added_count = added_count;
    return STATUS_OK;
}

/* The row that a CHECK is about, with the columns that its table has now. */
static enum status
checked_row(struct binder *b, struct expr **expr_out)
{
    const struct table_def *table = b->stored_over;
    struct query *query = bind__new_query(b, QUERY_SELECT);
    unsigned range_no;
    TRY(bind__table_range(b, query, &(struct ast_relation){0}, table, &range_no));
    return row_of_table(b, &(struct scope){.query = query},
                        bind__range_names(b, query, range_no, NULL)->tables, 0, 0, expr_out);
}

/* The row of the view that a statement changes, if the stored column is one of its; else NULL.
 */
static enum status
changed_view_row(struct binder *b, struct scope *scope, const char *first,
                 struct expr **expr_out)
{
    const struct stored_column at = bind__read_stored_column(first);
    const struct query *query = bind__query_at(scope, at.level);
    *expr_out = NULL;
    if (query == NULL || !bind__is_changed_view(query, at.range_no)) {
        return STATUS_OK;
    }
    memset(query->view->is_read, true, query->view->def->column_count);
    return row_of_table(b, scope, bind__changed_names(b, query, at.range_no)->tables, at.level,
                        0, expr_out);
}

enum status
bind__stored_row(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 struct expr **expr_out)
{
    if (ast->args.count == 0) {
        return b->stored_over != NULL ? checked_row(b, expr_out)
                                      : bind__make_row(b, false, NULL, 0, NULL, 0, expr_out);
    }
    struct expr *first;
    if (b->stored_query && ast->args.items[0]->kind == AST_COLUMN) {
        TRY(changed_view_row(b, scope, ast->args.items[0]->column.names[0], expr_out));
        if (*expr_out != NULL) {
            return STATUS_OK;
        }
    }
    TRY(bind__expr(b, scope, ast->args.items[0], &first));
    if (first->kind == EXPR_COLUMN) {
        unsigned level = first->column.level;
        return row_of_table(
            b, scope,
            bind__range_names(b, bind__query_at(scope, level), first->column.range_no, NULL)
                ->tables,
            level, 0, expr_out);
    }
    struct row_fields given = {ast->args.count - 1,
                               arena_array(b->arena, const char *, ast->args.count),
                               arena_array(b->arena, struct expr *, ast->args.count)};
    for (unsigned i = 0; i < given.count; i++) {
        given.names[i] = ast->args.items[i + 1]->text;
        TRY(bind__expr(b, scope, ast->args.items[i + 1]->args.items[0], &given.exprs[i]));
    }
    bool or_null = strcmp(ast->op.name, "row_of_join") == 0;
    return type_is_composite(first->type)
               ? restore_composite(b, first->type, or_null, &given, expr_out)
               : bind__make_row(b, or_null, given.names, given.count, given.exprs, 0, expr_out);
}

/* The volatile field becomes the operand of a CASE, which is computed once. */
enum status
bind__order_once(struct binder *b, const char *schema, struct expr *left, struct expr *right,
                 bool is_less, int position, struct expr **expr_io)
{
    static const char *const operators[] = {"=", "<", ">"};
    bool swaps = expr__is_volatile(right);
    if (swaps && expr__is_volatile(left)) {
        return bind__fail_at(b, position,
                             diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "volatile functions in the same field of both rows of a "
                                       "comparison are not supported"));
    }
    struct expr *decide = bind__new(b, EXPR_CASE, TYPE_BOOL, position);
    decide->op.has_operand = decide->op.orders_rows = true;
    decide->arg_count = 7;
    decide->args = arena_array(b->arena, struct expr *, decide->arg_count);
    for (size_t i = 0; i < ARRAY_SIZE(operators); i++) {
        TRY(bind__operator(b, schema, operators[i], swaps ? right : left, swaps ? left : right,
                           position, &decide->args[2 * i]));
    }
    decide->args[1] = *expr_io;
    decide->args[3] = bind__bool(b, is_less != swaps);
    decide->args[5] = bind__bool(b, is_less == swaps);
    decide->args[6] = bind__null(b, TYPE_BOOL);
    *expr_io = decide;
    return STATUS_OK;
}
