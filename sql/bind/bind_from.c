/* bind_from.c: FROM: tables, sub-queries, functions, joins, and what they make
 * visible.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/collate.h"
#include "sql/catalog/cache/as_of.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/views/shown_columns.h"

#include <stdlib.h>

/* ---- ranges ---- */

unsigned
bind__add_range(struct binder *b, struct query *query, const struct range *range)
{
    struct range *grown = arena_array(b->arena, struct range, query->range_count + 1);
    if (query->range_count > 0) {
        memcpy(grown, query->ranges, query->range_count * sizeof(*grown));
    }
    grown[query->range_count] = *range;
    query->ranges = grown;
    return query->range_count++;
}

struct from_item *
bind__leaf(struct binder *b, unsigned range_no)
{
    struct from_item *item = arena_new(b->arena, struct from_item);
    item->range_no = range_no;
    return item;
}

void
bind__add_from(struct binder *b, struct query *query, struct from_item *item)
{
    struct from_item **grown = arena_array(b->arena, struct from_item *, query->from_count + 1);
    if (query->from_count > 0) {
        memcpy(grown, query->from, query->from_count * sizeof(*grown));
    }
    grown[query->from_count++] = item;
    query->from = grown;
}

struct expr *
bind__range_column(struct binder *b, const struct query *query, unsigned range_no,
                   unsigned column_no)
{
    const struct range_column *column = range_column(&query->ranges[range_no], column_no);
    struct expr *expr = bind__new(b, EXPR_COLUMN, column->type, 0);
    expr->typmod = column->typmod;
    expr->column.range_no = range_no;
    expr->column.column_no = column_no;
    expr->column.collation = range_column_collation(&query->ranges[range_no], column_no);
    return expr;
}

static bool
is_dropped(const struct range *range, unsigned column_no)
{
    return range->kind == RANGE_TABLE && range->table->columns[column_no].dropped;
}

struct expr *
bind__shown_column(struct binder *b, const struct query *query, unsigned range_no, unsigned no)
{
    const struct range *range = &query->ranges[range_no];
    struct expr *args[2 + SHOWN_INPUT_COUNT] = {bind__range_column(b, query, range_no, no)};
    unsigned rule_no;
    const unsigned *inputs = no == COLUMN_NO_XMIN ? shown_xmin_find(range->table, &rule_no)
                             : range->kind == RANGE_TABLE
                                 ? shown_column_find(b->cx, range->table->id.v, no, &rule_no)
                                 : NULL;
    if (inputs == NULL) {
        return bind__acl_column(b, range->table, args[0]);
    }
    args[0] = no == COLUMN_NO_XMIN ? bind__null(b, TYPE_XID) : args[0];
    args[1] = bind__int(b, rule_no);
    for (unsigned i = 0; i < SHOWN_INPUT_COUNT; i++) {
        args[2 + i] = bind__range_column(b, query, range_no, inputs[i]);
    }
    return bind__acl_column(
        b, range->table,
        bind__syntax_call(b, "shown_column", args[0]->type, ARRAY_SIZE(args), args));
}

struct name_space *
bind__range_names(struct binder *b, const struct query *query, unsigned range_no,
                  const char *schema)
{
    const struct range *range = &query->ranges[range_no];
    struct name_space *names = arena_new(b->arena, struct name_space);
    names->columns = arena_array(b->arena, struct visible_column, range->column_count);
    for (unsigned i = 0; i < range->column_count; i++) {
        if (!is_dropped(range, i)) {
            names->columns[names->column_count++] = (struct visible_column){
                .name = range->columns[i].name,
                .expr = bind__shown_column(b, query, range_no, i),
                .is_of_search = range->kind == RANGE_WORKING && i >= range->with->column_count,
            };
        }
    }
    names->table_count = 1;
    names->tables = arena_array(b->arena, struct visible_table, 1);
    names->tables[0] = (struct visible_table){
        .alias = range->alias,
        .schema = schema,
        .column_count = names->column_count,
        .columns = names->columns,
        .is_range = true,
        .range_no = range_no,
    };
    return names;
}

/* FROM t AS a (x, y): the first columns get new names. */
enum status
bind__alias_columns(struct binder *b, struct range *range, const struct ast_name_list *aliases)
{
    unsigned at = 0;
    for (unsigned i = 0; i < range->column_count && at < aliases->count; i++) {
        /* a stored text counts all columns: one may be dropped after it was written */
        if (!is_dropped(range, i) || b->stored_query) {
            range->columns[i].name = aliases->items[at++].name;
        }
    }
    if (at == aliases->count) {
        return STATUS_OK;
    }
    return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                     "table \"%s\" has %u columns available but %u columns specified",
                     range->alias, at, aliases->count);
}

/* ---- tables ---- */

static void
note_table(struct binder *b, const struct table_def *table)
{
    if (table->id.v >= CATALOG_OBJECT_ID_END) {
        struct bound_table *bound = arena_new(b->arena, struct bound_table);
        *bound = (struct bound_table){.next = b->tables, .id = table->id};
        b->tables = bound;
    }
}

enum status
bind__table_to_change(struct binder *b, const struct ast_relation *relation,
                      const struct table_def **table_out)
{
    *table_out = NULL;
    if (bind__names_transition(b, relation)) {
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "relation \"%s\" cannot be the target of a modifying statement",
                  relation->name);
        return STATUS_INVALID;
    }
    return bind__table(b, relation, table_out);
}

enum status
bind__table(struct binder *b, const struct ast_relation *relation,
            const struct table_def **table_out)
{
    *table_out = NULL;
    if (b->stored_query) {
        struct object_id id = {(uint32_t)strtoul(relation->name, NULL, 10)};
        TRY(catalog_table_by_id(b->cx, id, table_out));
        note_table(b, *table_out);
        return STATUS_OK;
    }
    if (bind__names_transition(b, relation)) {
        return bind__transition_table(b, relation, table_out);
    }
    if (relation->database != NULL && strcmp(relation->database, b->cx->database) != 0) {
        return bind__fail_at(
            b, relation->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "cross-database references are not implemented: \"%s.%s.%s\"",
                      relation->database, relation->schema, relation->name));
    }
    if (relation->snapshot != NULL) {
        const struct as_of_name name = {relation->snapshot, relation->schema, relation->name};
        enum status status = as_of_get_table(b->cx, &name, table_out);
        return status == STATUS_OK ? status : bind__fail_at(b, relation->position, status);
    }
    enum status status = bound_names__find(b, relation, table_out);
    if (status != STATUS_OK) {
        return bind__fail_at(b, relation->position, status);
    }
    if ((*table_out)->kind == RELATION_COMPOSITE) {
        return bind__fail_at(b, relation->position,
                             relation_refuse_composite(*table_out, b->cx->diag));
    }
    if ((*table_out)->kind == RELATION_INDEX) {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "cannot open relation \"%s\"", relation->name);
        diag_detail(b->cx->diag, "This operation is not supported for indexes.");
        return bind__fail_at(b, relation->position, status);
    }
    note_table(b, *table_out);
    return STATUS_OK;
}

enum status
bind__table_range(struct binder *b, struct query *query, const struct ast_relation *relation,
                  const struct table_def *table, unsigned *range_no_out)
{
    TRY(catalog_with_listed_children(b->cx, &table));
    table = bind__with_frozen_xids(b, table);
    const struct table_def *named = bound_names__of(b, table);
    struct range range = {
        .kind = RANGE_TABLE,
        .alias = relation->alias != NULL ? relation->alias : named->name,
        .is_only = relation->only && table->kind == RELATION_TABLE,
        .has_alias = relation->alias != NULL,
        .table = table,
        .column_count = table->column_count,
        .columns = arena_array(b->arena, struct range_column, table->column_count),
    };
    for (unsigned i = 0; i < table->column_count; i++) {
        range.columns[i] = (struct range_column){
            .name = named->columns[i].name,
            .type = table->columns[i].type,
            .typmod = table->columns[i].typmod,
        };
    }
    TRY(bind__alias_columns(b, &range, &relation->column_aliases));
    *range_no_out = bind__add_range(b, query, &range);
    return STATUS_OK;
}

/* ---- sub-queries ---- */

void
bind__describe(struct binder *b, const struct query *subquery, struct range *range)
{
    bool changes = subquery->table != NULL;
    unsigned count = changes ? subquery->returning_count : subquery->target_count;
    const struct target *targets = changes ? subquery->returning : subquery->targets;
    range->columns = arena_array(b->arena, struct range_column, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        const struct target *target = &targets[i];
        if (!target->junk) {
            range->columns[range->column_count++] = (struct range_column){
                .name = target->name,
                .type = target->expr->type,
                .typmod = target->expr->typmod,
            };
        }
    }
}

static enum status
add_subquery(struct binder *b, struct scope *scope, struct query *subquery,
             const struct ast_from *ast, const char *alias, bool lateral,
             unsigned *range_no_out)
{
    struct range range = {
        .kind = RANGE_SUBQUERY, .alias = alias, .subquery = subquery, .lateral = lateral};
    bind__describe(b, subquery, &range);
    TRY(bind__alias_columns(b, &range, &ast->column_aliases));
    *range_no_out = bind__add_range(b, scope->query, &range);
    return STATUS_OK;
}

static enum status
bind_from_subquery(struct binder *b, struct scope *scope, const struct ast_from *ast,
                   unsigned *range_no_out)
{
    if (ast->alias == NULL) {
        enum status status =
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      ast->subquery->row_count > 0 ? "VALUES in FROM must have an alias"
                                                   : "subquery in FROM must have an alias");
        diag_hint(b->cx->diag, ast->subquery->row_count > 0
                                   ? "For example, FROM (VALUES ...) [AS] foo."
                                   : "For example, FROM (SELECT ...) [AS] foo.");
        return bind__fail_at(b, ast->position, status);
    }
    /* Without LATERAL the tables beside it are not visible, those around us are. */
    const struct name_space *names = scope->names;
    scope->names = ast->lateral ? names : NULL;
    struct query *subquery = NULL;
    enum status status = bind__select(b, scope, scope->with, ast->subquery, false, &subquery);
    scope->names = names;
    TRY(status);
    return add_subquery(b, scope, subquery, ast, ast->alias, ast->lateral, range_no_out);
}

/* ---- views ---- */

/* The targets of a UNION are not computed, so a cast of one needs a query around it. */
static enum status
cast_to_columns(struct binder *b, const struct table_def *view, struct query **query_io)
{
    ASSERT((*query_io)->target_count == view->column_count);
    for (unsigned i = 0; i < view->column_count; i++) {
        if ((*query_io)->targets[i].expr->type != view->columns[i].type &&
            !bind__targets_are_free(*query_io)) {
            *query_io = bind__wrap(b, *query_io);
        }
        struct expr **expr = &(*query_io)->targets[i].expr;
        TRY(bind__coerce(b, *expr, view->columns[i].type, -1, CAST_EXPLICIT, 0, expr));
    }
    return STATUS_OK;
}

struct view_text {
    const struct table_def *view;
    struct scope *parent;
    const struct ast_select *select;
};

/* bind_attempt_fn. A view keeps the column types with which it was made. */
static enum status
bind_view_text(struct binder *b, const void *arg, struct query **query_out)
{
    const struct view_text *text = arg;
    TRY(bind__select(b, text->parent, NULL, text->select, false, query_out));
    if (text->view->system_query != NULL) {
        return cast_to_columns(b, text->view, query_out);
    }
    for (unsigned i = 0; b->reading == READING_AS_POSTGRES && i < text->view->column_count;
         i++) {
        if ((*query_out)->targets[i].expr->type->oid != text->view->columns[i].type->oid) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "column \"%s\" of view \"%s\" has changed its type",
                             text->view->columns[i].name, text->view->name);
        }
    }
    return STATUS_OK;
}

/* Stands for a view inside itself: a row of NULLs with its types. */
static enum status
bind_view_columns(struct binder *b, struct scope *parent, const struct table_def *view,
                  struct query **query_out)
{
    struct ast_expr null = {.kind = AST_NULL};
    struct ast_select select = {.targets.count = view->column_count};
    select.targets.items = arena_array(b->arena, struct ast_target, view->column_count + 1);
    for (unsigned i = 0; i < view->column_count; i++) {
        select.targets.items[i].expr = &null;
    }
    TRY(bind__select(b, parent, NULL, &select, true, query_out));
    for (unsigned i = 0; i < view->column_count; i++) {
        (*query_out)->targets[i].expr = bind__null(b, view->columns[i].type);
        (*query_out)->targets[i].expr->typmod = view->columns[i].typmod;
    }
    return STATUS_OK;
}

enum status
bind__view(struct binder *b, struct scope *parent, const struct table_def *view,
           struct query **query_out)
{
    for (const struct open_view *at = b->views; at != NULL; at = at->outer) {
        if (at->id.v == view->id.v && b->allows_view_cycles) {
            return bind_view_columns(b, parent, view, query_out);
        }
        if (at->id.v == view->id.v) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                             "infinite recursion detected in rules for relation \"%s\"",
                             view->name);
        }
    }
    struct sql_context stored = sql_context_of_stored_text(b->cx);
    struct open_view open = {.outer = b->views, .id = view->id};
    struct parsed_script script;
    static const char *const system_path = "pg_catalog, pg_temp";
    bool is_system = view->system_query != NULL;
    stored.search_path = is_system ? &system_path : NULL;
    TRY(parse_script(is_system ? view->system_query : view->view_query, b->arena, &script,
                     b->cx->diag));
    struct binder outer = *b;
    b->cx = &stored;
    b->params = NULL;
    b->no_positions = true;
    b->stored_query = !is_system;
    b->stored_over = NULL;
    b->views = &open;
    b->view_owner = is_system ? BOOTSTRAP_ROLE : view->security_invoker ? 0 : view->owner;
    const struct view_text text = {view, parent, &script.statements[0]->select};
    enum status status = bind__either_reading(b, bind_view_text, &text, query_out);
    b->cx = outer.cx;
    b->params = outer.params;
    b->no_positions = outer.no_positions;
    b->stored_query = outer.stored_query;
    b->stored_over = outer.stored_over;
    b->views = outer.views;
    b->view_owner = outer.view_owner;
    return status;
}

static enum status
bind_from_view(struct binder *b, struct scope *scope, const struct ast_relation *relation,
               const struct table_def *view, unsigned *range_no_out)
{
    const struct table_def *named = bound_names__of(b, view);
    struct range range = {
        .kind = RANGE_SUBQUERY,
        .alias = relation->alias != NULL ? relation->alias : named->name,
        .has_alias = relation->alias != NULL,
        .table = view,
    };
    TRY(bind__view(b, scope, view, &range.subquery));
    bind__describe(b, range.subquery, &range);
    ASSERT(range.column_count == view->column_count);
    for (unsigned i = 0; i < range.column_count; i++) {
        range.columns[i].name = named->columns[i].name;
    }
    TRY(bind__alias_columns(b, &range, &relation->column_aliases));
    *range_no_out = bind__add_range(b, scope->query, &range);
    return STATUS_OK;
}

/* ---- joins ---- */

struct joined {
    struct from_item *item;
    struct name_space *names;
};

static enum status bind_item(struct binder *b, struct scope *scope, const struct ast_from *ast,
                             struct joined *out);

static enum status
find_using_column(struct binder *b, const struct name_space *names, const char *name,
                  const char *side, const struct visible_column **column_out)
{
    unsigned count;
    *column_out = bind__find_visible(names, name, &count);
    if (count > 1) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_COLUMN,
                         "common column name \"%s\" appears more than once in %s table", name,
                         side);
    }
    if (count == 0) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                         "column \"%s\" specified in USING clause does not exist in %s table",
                         name, side);
    }
    return STATUS_OK;
}

/* What the merged column of a USING is: the side that has no NULLs made by the join. */
static enum status
merge_column(struct binder *b, enum ast_join_kind kind, struct expr *left, struct expr *right,
             struct expr **expr_out)
{
    struct expr *sides[2] = {left, right};
    const struct type *type;
    TRY(bind__common(b, 2, sides, "JOIN/USING types", 0, &type));
    if (bind__common_typmod(2, sides) < 0) {
        sides[0] = bind__forget_typmod(b, sides[0]);
        sides[1] = bind__forget_typmod(b, sides[1]);
    }
    if (kind == AST_JOIN_FULL) {
        struct expr *expr = bind__new(b, EXPR_COALESCE, type, 0);
        expr->op.is_merged = true;
        expr->arg_count = 2;
        expr->args = arena_array(b->arena, struct expr *, 2);
        memcpy(expr->args, sides, sizeof(sides));
        *expr_out = expr;
    } else {
        *expr_out = kind == AST_JOIN_RIGHT ? sides[1] : sides[0];
    }
    return STATUS_OK;
}

static enum status
add_using_condition(struct binder *b, struct expr *left, struct expr *right,
                    struct logic_list *on)
{
    struct expr *equal = NULL;
    const struct comparison how = {.name = "=", .form = "JOIN/USING"};
    TRY(bind__compare(b, &how, bind__copy(b, left, 0), bind__copy(b, right, 0), &equal));
    logic_list_add(on, b->arena, equal);
    return STATUS_OK;
}

static bool
is_merged(const struct ast_name_list *names, const char *name)
{
    for (unsigned i = 0; i < names->count; i++) {
        if (strcmp(names->items[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Merged columns first, then the others of the left, then of the right. */
static enum status
join_using(struct binder *b, const struct ast_from *ast, const struct ast_name_list *columns,
           const struct joined *left, const struct joined *right, struct joined *out)
{
    struct name_space *names = bind__join_names(b, left->names, right->names);
    struct logic_list on = {.kind = EXPR_AND};
    unsigned at = 0;
    for (unsigned i = 0; i < columns->count; i++) {
        const char *name = columns->items[i].name;
        const struct visible_column *from_left, *from_right;
        if (is_merged(&(struct ast_name_list){.count = i, .items = columns->items}, name)) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                             "column name \"%s\" appears more than once in USING clause", name);
        }
        TRY(find_using_column(b, left->names, name, "left", &from_left));
        TRY(find_using_column(b, right->names, name, "right", &from_right));
        TRY(add_using_condition(b, from_left->expr, from_right->expr, &on));
        TRY(bind__proceed(b, names->column_count));
        names->columns[at].name = name;
        TRY(merge_column(b, ast->join.kind, from_left->expr, from_right->expr,
                         &names->columns[at++].expr));
    }
    const struct name_space *sides[2] = {left->names, right->names};
    for (unsigned side = 0; side < 2; side++) {
        for (unsigned i = 0; i < sides[side]->column_count; i++) {
            if (!is_merged(columns, sides[side]->columns[i].name)) {
                names->columns[at++] = sides[side]->columns[i];
            }
        }
    }
    names->column_count = at;
    out->item->on = on.expr;
    out->item->is_using = columns->count > 0;
    out->names = names;
    return STATUS_OK;
}

static struct ast_name_list
common_names(struct binder *b, const struct name_space *left, const struct name_space *right)
{
    struct ast_name_list list = {
        .items = arena_array(b->arena, struct ast_name, left->column_count)};
    for (unsigned i = 0; i < left->column_count; i++) {
        unsigned count;
        const char *name = left->columns[i].name;
        if (bind__find_visible(right, name, &count) != NULL && !is_merged(&list, name)) {
            list.items[list.count++].name = name;
        }
    }
    return list;
}

static enum status
check_aliases(struct binder *b, const struct name_space *left, const struct name_space *right)
{
    /* A stored query goes by numbers, and has lost the aliases of its joins. */
    for (unsigned i = 0; !b->stored_query && i < left->table_count; i++) {
        for (unsigned j = 0; j < right->table_count; j++) {
            const struct visible_table *one = &left->tables[i], *other = &right->tables[j];
            /* s1.t and s2.t may stand beside each other, unless they are called by alias. */
            bool both_plain = one->schema != NULL && other->schema != NULL &&
                              strcmp(one->schema, other->schema) != 0;
            if (one->alias != NULL && other->alias != NULL && !both_plain &&
                strcmp(one->alias, other->alias) == 0) {
                return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_ALIAS,
                                 "table name \"%s\" specified more than once", other->alias);
            }
        }
    }
    return STATUS_OK;
}

static enum join_kind
join_kind_of(enum ast_join_kind kind)
{
    switch (kind) {
    case AST_JOIN_LEFT:
        return JOIN_LEFT;
    case AST_JOIN_RIGHT:
        return JOIN_RIGHT;
    case AST_JOIN_FULL:
        return JOIN_FULL;
    case AST_JOIN_CROSS:
        return JOIN_CROSS;
    default:
        return JOIN_INNER;
    }
}

/* (a JOIN b ..) AS j (x, y) */
static enum status
alias_join(struct binder *b, const struct ast_from *ast, struct name_space *names)
{
    if (ast->alias == NULL) {
        return STATUS_OK;
    }
    if (ast->column_aliases.count > names->column_count) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                         "column alias list for \"%s\" has too many entries", ast->alias);
    }
    for (unsigned i = 0; i < ast->column_aliases.count; i++) {
        names->columns[i].name = ast->column_aliases.items[i].name;
    }
    names->table_count = 1;
    names->tables = arena_array(b->arena, struct visible_table, 1);
    names->tables[0] = (struct visible_table){
        .alias = ast->alias, .column_count = names->column_count, .columns = names->columns};
    return STATUS_OK;
}

static enum status
bind_join_condition(struct binder *b, struct scope *scope, const struct ast_from *ast,
                    const struct joined *left, const struct joined *right, struct joined *out)
{
    if (ast->join.natural || ast->join.using_columns.count > 0) {
        struct ast_name_list columns = ast->join.natural
                                           ? common_names(b, left->names, right->names)
                                           : ast->join.using_columns;
        TRY(join_using(b, ast, &columns, left, right, out));
        if (columns.count == 0) {
            out->item->on = bind__bool(b, true);
        }
        return STATUS_OK;
    }
    out->names = bind__join_names(b, left->names, right->names);
    if (ast->join.on == NULL) {
        return STATUS_OK;
    }
    const struct ast_expr *on = ast->join.on;
    out->item->is_using = b->stored_query && on->kind == AST_FUNC && on->op.schema != NULL &&
                          strcmp(on->op.schema, "$") == 0 && strcmp(on->op.name, "using") == 0;
    on = out->item->is_using ? on->args.items[0] : on; /* see show_join.c */
    const struct name_space *names = scope->names;
    enum clause outer = scope->clause;
    scope->names = out->names;
    scope->clause = CLAUSE_ON;
    enum status status = bind__condition(b, scope, on, "JOIN/ON", &out->item->on);
    scope->names = names;
    scope->clause = outer;
    return status;
}

struct lateral_search {
    unsigned first, end;
    const struct expr *found;
};

static void
find_lateral(void *arg, struct expr *expr, unsigned depth)
{
    struct lateral_search *search = arg;
    if (search->found == NULL && expr->kind == EXPR_COLUMN && expr->column.level == depth &&
        expr->column.range_no >= search->first && expr->column.range_no < search->end) {
        search->found = expr;
    }
}

enum status
bind__refuse_lateral(struct binder *b, const struct query *query, unsigned first,
                     unsigned later)
{
    struct query readers = {.range_count = query->range_count - later,
                            .ranges = query->ranges + later};
    struct lateral_search search = {.first = first, .end = later};
    struct diag *diag = b->cx->diag;
    query_walk(&readers, 0, find_lateral, &search);
    if (search.found == NULL) {
        return STATUS_OK;
    }
    const char *alias = query->ranges[search.found->column.range_no].alias;
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
              "invalid reference to FROM-clause entry for table \"%s\"", alias);
    if (query->table != NULL && first == 0) {
        diag_hint(diag,
                  "There is an entry for table \"%s\", but it cannot be referenced from this "
                  "part of the query.",
                  alias);
    } else {
        diag_detail(diag,
                    "The combining JOIN type must be INNER or LEFT for a LATERAL reference.");
    }
    return bind__fail_at(b, search.found->position, STATUS_INVALID);
}

/* USING (a, b) AS j: a name for the merged columns alone, which come first. */
static enum status
alias_using(struct binder *b, const struct ast_from *ast, struct joined *out)
{
    struct visible_table table = {.alias = ast->join.using_alias,
                                  .column_count = ast->join.using_columns.count,
                                  .columns = out->names->columns};
    const struct name_space merged = {.table_count = 1, .tables = &table};
    TRY(check_aliases(b, out->names, &merged));
    out->names = bind__join_names(b, out->names, &merged);
    return STATUS_OK;
}

/* For what is bound later in FROM: ON of joins further out, and LATERAL. */
static void
note_optional(struct scope *scope, enum join_kind kind, unsigned first_left,
              unsigned first_right)
{
    unsigned first = kind == JOIN_RIGHT || kind == JOIN_FULL ? first_left : first_right;
    unsigned end =
        kind == JOIN_LEFT || kind == JOIN_FULL ? scope->query->range_count : first_right;
    for (unsigned no = first; no < MIN(end, 64U); no++) {
        scope->optional_ranges |= UINT64_C(1) << no;
    }
}

static enum status
bind_join(struct binder *b, struct scope *scope, const struct ast_from *ast, struct joined *out)
{
    struct joined left = {0}, right = {0};
    unsigned first_left = scope->query->range_count;
    TRY(bind_item(b, scope, ast->join.left, &left));
    unsigned first_right = scope->query->range_count;
    const struct name_space *before = scope->names;
    scope->names = bind__join_names(b, before, left.names); /* for LATERAL on the right */
    enum status status = bind_item(b, scope, ast->join.right, &right);
    scope->names = before;
    TRY(status);
    if (ast->join.kind == AST_JOIN_RIGHT || ast->join.kind == AST_JOIN_FULL) {
        TRY(bind__refuse_lateral(b, scope->query, first_left, first_right));
        TRY(bind__refuse_optional_round(b, scope->query->ranges + first_left,
                                        first_right - first_left));
    }
    if (ast->join.kind == AST_JOIN_LEFT || ast->join.kind == AST_JOIN_FULL) {
        TRY(bind__refuse_optional_round(b, scope->query->ranges + first_right,
                                        scope->query->range_count - first_right));
    }
    TRY(check_aliases(b, left.names, right.names));
    out->item = arena_new(b->arena, struct from_item);
    out->item->is_join = true;
    out->item->join = join_kind_of(ast->join.kind);
    out->item->left = left.item;
    out->item->right = right.item;
    TRY(bind_join_condition(b, scope, ast, &left, &right, out));
    note_optional(scope, out->item->join, first_left, first_right);
    if (ast->join.using_alias != NULL) {
        TRY(alias_using(b, ast, out));
    }
    return alias_join(b, ast, out->names);
}

static enum status
bind_item(struct binder *b, struct scope *scope, const struct ast_from *ast, struct joined *out)
{
    unsigned range_no = 0;
    const char *schema = NULL;
    TRY(bind__proceed(b, (uint64_t)EXPR_STEPS * scope->query->range_count));
    switch (ast->kind) {
    case AST_FROM_JOIN:
        return bind_join(b, scope, ast, out);
    case AST_FROM_SUBQUERY:
        TRY(bind_from_subquery(b, scope, ast, &range_no));
        break;
    case AST_FROM_FUNCTION:
        TRY(bind__from_function(b, scope, ast, &range_no));
        break;
    case AST_FROM_TABLE: {
        struct with_entry *entry =
            ast->table.snapshot == NULL ? bind__find_with(scope, &ast->table) : NULL;
        if (entry != NULL) {
            TRY(bind__from_with(b, scope, ast, entry, &range_no));
            break;
        }
        const struct table_def *table;
        enum status status = bind__table(b, &ast->table, &table);
        if (status != STATUS_OK) {
            bind__explain_later_with(b, scope, &ast->table);
            return status;
        }
        TRY(relation_is_user_view(table) || table->system_query != NULL ||
                    ast->table.is_refreshed
                ? bind_from_view(b, scope, &ast->table, table, &range_no)
                : bind__table_range(b, scope->query, &ast->table, table, &range_no));
        schema = ast->alias == NULL ? bound_names__of(b, table)->schema_name : NULL;
        break;
    }
    }
    TRY(ast->sample == NULL ? STATUS_OK : bind__sample(b, scope, ast, range_no));
    out->item = bind__leaf(b, range_no);
    out->names = bind__range_names(b, scope->query, range_no, schema);
    return STATUS_OK;
}

enum status
bind__from(struct binder *b, struct scope *scope, const struct ast_from_list *list)
{
    for (unsigned i = 0; i < list->count; i++) {
        struct joined joined = {0};
        TRY(bind_item(b, scope, list->items[i], &joined));
        if (scope->names != NULL) {
            TRY(check_aliases(b, scope->names, joined.names));
        }
        scope->names = scope->names == NULL ? joined.names
                                            : bind__join_names(b, scope->names, joined.names);
        bind__add_from(b, scope->query, joined.item);
    }
    return STATUS_OK;
}
