/* bind_modify.c: INSERT, UPDATE, DELETE. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/value_row.h"
#include "sql/bind/written.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/func/func_catalog.h"
#include "sql/func/system/acl.h"

#include <stdlib.h>

/* ---- the table changed ---- */

enum status
bind__changed_table(struct binder *b, struct query *query, const struct ast_relation *relation)
{
    const struct table_def *table = NULL;
    TRY(bind__table_to_change(b, relation, &table));
    if (table->kind == RELATION_SEQUENCE) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot change sequence \"%s\"", table->name);
    }
    if (table->kind == RELATION_MATERIALIZED && !relation->is_refreshed) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot change materialized view \"%s\"", table->name);
    }
    if (relation_is_user_view(table)) {
        TRY(bind__open_changed_view(b, query, table));
        table = query->view != NULL ? query->view->table : table;
    }
    if (table->kind == RELATION_FOREIGN) {
        return catalog_refuse_foreign_change(b->cx, table,
                                             query->kind == QUERY_INSERT   ? "insert into"
                                             : query->kind == QUERY_UPDATE ? "update"
                                                                           : "delete from");
    }
    if (table->schema == SCHEMA_PG_CATALOG || table->view_rows != NULL) {
        TRY(sql_role(b->cx) == BOOTSTRAP_ROLE
                ? STATUS_OK
                : b->cx->catalog_hooks->require(b->cx, ACL_RELATION, table->id.v,
                                                RIGHT_INSERT | RIGHT_UPDATE | RIGHT_DELETE));
        return bind__fail_at(
            b, relation->position,
            diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "changing the rows of system catalog \"%s\" is not supported",
                      table->name));
    }
    unsigned range_no;
    TRY(bind__table_range(b, query, relation, table, &range_no));
    ASSERT(range_no == 0);
    for (const struct changed_view *view = query->view; view != NULL; view = view->below) {
        query->ranges[0].is_only = view->query->ranges[0].is_only; /* the lowest view says it */
    }
    if (table->kind == RELATION_VIEW && query->kind != QUERY_INSERT) { /* for its triggers */
        struct query *rows;
        TRY(bind__view(b, NULL, table, &rows));
        query->ranges[0].kind = RANGE_SUBQUERY;
        query->ranges[0].subquery = rows;
    }
    query->table = table;
    b->effect_count++;
    return STATUS_OK;
}

unsigned
bind__changed_column_no(const struct table_def *table, const char *name, bool is_stored)
{
    unsigned no = is_stored ? (unsigned)strtoul(name + 1, NULL, 10) - 1 : 0;
    while (!is_stored && no < table->column_count &&
           (table->columns[no].dropped || strcmp(table->columns[no].name, name) != 0)) {
        no++;
    }
    return MIN(no, table->column_count);
}

static enum status
find_changed_column(struct binder *b, const struct table_def *table, const char *name,
                    int position, unsigned *column_no_out)
{
    *column_no_out = bind__changed_column_no(bound_names__of(b, table), name, b->stored_query);
    if (*column_no_out < table->column_count) {
        return STATUS_OK;
    }
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                                   "column \"%s\" of relation \"%s\" does not exist", name,
                                   table->name));
}

/* A column's default as it is now in the catalog; NULL constant if it has none. */
static enum status
bind_default(struct binder *b, const struct query *query, unsigned column_no,
             struct expr **expr_out)
{
    const struct column_def *column = bind__column_with_default(query, column_no);
    if (!column_has_default(column) || column->generated) { /* that is computed last */
        *expr_out = bind__null(b, column->type);
        return STATUS_OK;
    }
    return stored_bind_default(b->cx, column, expr_out);
}

static enum status
assigned_twice(struct binder *b, const struct query *query, unsigned column_no)
{
    return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                     "multiple assignments to same column \"%s\"",
                     query->table->columns[column_no].name);
}

static enum status
bind_returning(struct binder *b, struct scope *scope, const struct ast_target_list *list)
{
    struct query *query = scope->query;
    scope->clause = CLAUSE_RETURNING;
    TRY(bind__targets(b, scope, list, &query->returning, &query->returning_count));
    for (unsigned i = 0; i < query->returning_count; i++) {
        TRY(bind__resolve_unknown(b, &query->returning[i].expr));
    }
    return STATUS_OK;
}

/* ---- INSERT ---- */

static enum status
list_insert_columns(struct binder *b, const struct ast_insert *ast, struct query *query)
{
    const struct table_def *table = bind__named_relation(query);
    query->insert_columns =
        arena_array(b->arena, unsigned, MAX(table->column_count, ast->columns.count));
    if (ast->columns.count == 0) {
        for (unsigned i = 0; i < table->column_count; i++) {
            if (!table->columns[i].dropped) {
                query->insert_columns[query->insert_column_count++] = i;
            }
        }
        return STATUS_OK;
    }
    for (unsigned i = 0; i < ast->columns.count; i++) {
        const struct ast_name *name = &ast->columns.items[i];
        unsigned column_no;
        TRY(find_changed_column(b, table, name->name, name->position, &column_no));
        for (unsigned j = 0; j < i; j++) {
            if (query->insert_columns[j] == column_no &&
                (name->place == NULL || ast->columns.items[j].place == NULL)) {
                return bind__fail_at(
                    b, name->position,
                    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                              "column \"%s\" specified more than once", name->name));
            }
        }
        query->insert_columns[query->insert_column_count++] = column_no;
    }
    return STATUS_OK;
}

/* GENERATED ALWAYS AS IDENTITY: values come from its sequence only. */
static enum status
refuse_identity(struct binder *b, const struct column_def *column, const char *before,
                const char *after)
{
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_GENERATED_ALWAYS, "%scolumn \"%s\"%s",
              before, column->name, after);
    diag_detail(b->cx->diag, "Column \"%s\" is an identity column defined as GENERATED ALWAYS.",
                column->name);
    return STATUS_INVALID;
}

static enum status
refuse_generated(struct binder *b, const struct column_def *column, const char *before,
                 const char *after)
{
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_GENERATED_ALWAYS, "%scolumn \"%s\"%s",
              before, column->name, after);
    diag_detail(b->cx->diag, "Column \"%s\" is a generated column.", column->name);
    return STATUS_INVALID;
}

/* `row` NULL: the values come from a query. */
static bool
is_default(const struct value_row *row, unsigned no)
{
    return row != NULL && row->items[no]->kind == AST_DEFAULT;
}

static enum status
check_identity(struct binder *b, const struct ast_insert *ast, const struct query *query,
               const struct value_row *row)
{
    for (unsigned i = 0; i < query->insert_column_count; i++) {
        const struct column_def *column = &query->table->columns[query->insert_columns[i]];
        if (column->generated && !is_default(row, i)) {
            return refuse_generated(b, column, "cannot insert a non-DEFAULT value into ", "");
        }
    }
    for (unsigned i = 0;
         i < query->insert_column_count && !ast->overriding_system && !ast->overriding_user;
         i++) {
        const struct column_def *column = &query->table->columns[query->insert_columns[i]];
        if (column->identity == 'a' && !is_default(row, i)) {
            enum status status =
                refuse_identity(b, column, "cannot insert a non-DEFAULT value into ", "");
            diag_hint(b->cx->diag, "Use OVERRIDING SYSTEM VALUE to override.");
            return status;
        }
    }
    return STATUS_OK;
}

static bool
names_part(const struct ast_insert *ast, unsigned no)
{
    return no < ast->columns.count && ast->columns.items[no].place != NULL;
}

enum status
bind__insert_table_columns(struct binder *b, const struct ast_insert *ast, struct query *insert)
{
    for (unsigned i = 0; insert->view != NULL && i < insert->insert_column_count; i++) {
        TRY(bind__table_column(b, insert, &insert->insert_columns[i]));
        for (unsigned k = 0; k < i; k++) {
            if (insert->insert_columns[k] == insert->insert_columns[i] &&
                !(names_part(ast, k) && names_part(ast, i))) {
                return assigned_twice(b, insert, insert->insert_columns[i]);
            }
        }
    }
    return STATUS_OK;
}

/* `count` values are given; `extra` is the first beyond the columns. From here on the columns
 * are those of the table, also if the statement names a view. */
static enum status
match_value_count(struct binder *b, const struct ast_insert *ast, struct query *query,
                  unsigned count, int extra_position)
{
    if (count > query->insert_column_count) {
        return bind__fail_at(b, extra_position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "INSERT has more expressions than target columns"));
    }
    if (count < query->insert_column_count && ast->columns.count > 0) {
        return bind__fail_at(b, ast->columns.items[count].position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "INSERT has more target columns than expressions"));
    }
    query->insert_column_count = count; /* without a list the last columns get their defaults */
    return bind__insert_table_columns(b, ast, query);
}

/* Parts of columns go by the places of the written values. */
static enum status
expand_row(struct binder *b, struct scope *scope, const struct ast_insert *insert, unsigned no,
           struct value_row *row)
{
    TRY(bind__expand_row(b, scope, &insert->source->rows[no], row));
    for (unsigned i = 0; row->fields != NULL && i < row->count; i++) {
        if (names_part(insert, i)) {
            return diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             ".* in VALUES beside a part of a column is not supported");
        }
    }
    return STATUS_OK;
}

static enum status
bind_insert_value(struct binder *b, struct scope *scope, const struct query *insert,
                  const struct value_row *row, unsigned no, struct expr **value_out)
{
    const struct ast_expr *ast = row->items[no];
    unsigned column_no = insert->insert_columns[no];
    const struct column_def *column = &insert->table->columns[column_no];
    if (ast->kind == AST_DEFAULT) {
        TRY(bind_default(b, insert, column_no, value_out));
    } else {
        TRY(bind__row_value(b, scope, row, no, value_out));
        TRY(bind__assign(b, *value_out, column, value_out));
    }
    if (insert->overriding_user && column->identity != 0) {
        *value_out = bind__null(b, column->type);
    }
    return STATUS_OK;
}

static enum status
match_row(struct binder *b, const struct ast_insert *ast, struct query *insert,
          const struct value_row *row)
{
    unsigned wanted = insert->insert_column_count;
    return match_value_count(b, ast, insert, row->count,
                             row->count > wanted ? row->items[wanted]->position : 0);
}

static void
set_insert_targets(struct binder *b, const struct query *insert, struct query *source,
                   struct expr **values)
{
    source->target_count = insert->insert_column_count;
    source->targets = arena_array(b->arena, struct target, source->target_count);
    for (unsigned i = 0; i < source->target_count; i++) {
        source->targets[i] = (struct target){
            .name = insert->table->columns[insert->insert_columns[i]].name,
            .expr = values != NULL ? values[i] : bind__range_column(b, source, 0, i),
        };
    }
}

/* One row is a SELECT without FROM; several are a list in FROM, of the columns' types already.
 */
static enum status
bind_insert_values(struct binder *b, struct scope *outer, const struct ast_insert *ast,
                   struct query *insert)
{
    const struct ast_select *select = ast->source;
    TRY(bind__open_query(b));
    bool is_single = select->row_count == 1;
    struct query *source = bind__new_query(b, is_single ? QUERY_SELECT : QUERY_VALUES);
    struct scope scope = {
        .parent = outer, .query = source, .with = outer->with, .clause = CLAUSE_VALUES};
    struct expr ***rows = arena_array(b->arena, struct expr **, select->row_count);
    unsigned count = 0;
    for (unsigned r = 0; r < select->row_count; r++) {
        struct value_row row;
        TRY(expand_row(b, &scope, ast, r, &row));
        if (r == 0) {
            count = row.count;
            TRY(match_row(b, ast, insert, &row));
        } else if (row.count != count) {
            return bind__fail_at(b, select->rows[r].items[0]->position,
                                 diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                           "VALUES lists must all be the same length"));
        }
        rows[r] = arena_array(b->arena, struct expr *, count);
        for (unsigned i = 0; i < count; i++) {
            TRY(bind_insert_value(b, &scope, insert, &row, i, &rows[r][i]));
        }
        TRY(check_identity(b, ast, insert, &row));
    }
    insert->source = source;
    if (is_single) {
        insert->has_values_row = true;
        set_insert_targets(b, insert, source, rows[0]);
        return STATUS_OK;
    }
    struct range range = {
        .kind = RANGE_VALUES,
        .alias = "*VALUES*",
        .column_count = count,
        .columns = arena_array(b->arena, struct range_column, count),
        .rows = rows,
        .row_count = select->row_count,
    };
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &insert->table->columns[insert->insert_columns[i]];
        range.columns[i] = (struct range_column){
            .name = column->name, .type = column->type, .typmod = column->typmod};
    }
    (void)bind__add_range(b, source, &range);
    bind__add_from(b, source, bind__leaf(b, 0));
    set_insert_targets(b, insert, source, NULL);
    return STATUS_OK;
}

static bool
needs_assignment(const struct expr *expr, const struct column_def *column)
{
    return expr->type != column->type ||
           (column->typmod >= 0 && expr->typmod != column->typmod);
}

static enum status
bind_insert_select(struct binder *b, struct scope *outer, const struct ast_insert *ast,
                   struct query *insert)
{
    struct query *source = NULL;
    TRY(bind__select(b, outer, outer->with, ast->source, true, &source));
    unsigned count = bind__visible_count(source);
    int extra = count > insert->insert_column_count
                    ? source->targets[insert->insert_column_count].expr->position
                    : 0;
    TRY(match_value_count(b, ast, insert, count, extra));
    for (unsigned i = 0; i < count; i++) { /* before a query is wrapped around them */
        if (source->targets[i].expr->type == TYPE_UNKNOWN) {
            const struct column_def *column =
                &insert->table->columns[insert->insert_columns[i]];
            TRY(bind__adopt_param_type(b, source, i));
            TRY(bind__assign(b, source->targets[i].expr, column, &source->targets[i].expr));
        }
    }
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &insert->table->columns[insert->insert_columns[i]];
        if (!needs_assignment(source->targets[i].expr, column)) {
            continue;
        }
        if (!bind__targets_are_free(source)) {
            source = bind__wrap(b, source);
        }
        TRY(bind__assign(b, source->targets[i].expr, column, &source->targets[i].expr));
    }
    insert->source = source;
    return STATUS_OK;
}

static enum status
bind_other_defaults(struct binder *b, struct query *query)
{
    const struct table_def *table = query->table;
    bool *given = arena_array(b->arena, bool, table->column_count);
    query->defaults = arena_array(b->arena, struct expr *, table->column_count);
    for (unsigned i = 0; i < query->insert_column_count; i++) {
        unsigned no = query->insert_columns[i];
        given[no] = !query->overriding_user || table->columns[no].identity == 0;
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = bind__column_with_default(query, i);
        if (!given[i] && !column->dropped && column_has_default(column)) {
            TRY(bind_default(b, query, i, &query->defaults[i]));
        }
    }
    return STATUS_OK;
}

/* One row of VALUES and the defaults are computed together, in the order of the table's
 * columns: VALUES (currval('t_id_seq')) sees the id of its own row. So volatile values join the
 * defaults, which the operator computes in that order. A default cannot hold a sub-query: if
 * a volatile value has one, all keep the order in which they were written. */
static void
order_volatile_values(struct binder *b, struct query *insert)
{
    struct query *source = insert->source;
    bool moves = source->range_count == 0 && !source->has_set_calls && !b->is_rule_action;
    for (unsigned i = 0; moves && i < insert->insert_column_count; i++) {
        const struct expr *value = source->targets[i].expr;
        moves = !expr__is_volatile(value) || !expr__has_query_inside(value);
    }
    for (unsigned i = 0; moves && i < insert->insert_column_count; i++) {
        struct expr *value = source->targets[i].expr;
        if (expr__is_volatile(value)) {
            insert->defaults[insert->insert_columns[i]] = value;
            source->targets[i].expr = bind__null(b, value->type);
        }
    }
}

bool
bind__is_plain_values(const struct ast_select *select)
{
    return select->row_count > 0 && select->order_by.count == 0 && select->limit == NULL &&
           select->offset == NULL && select->with.count == 0;
}

enum status
bind__insert(struct binder *b, struct scope *parent, const struct ast_insert *ast,
             struct query **query_out)
{
    struct query *query = *query_out = bind__new_query(b, QUERY_INSERT);
    struct scope scope = {
        .parent = parent, .query = query, .with = parent == NULL ? NULL : parent->with};
    TRY(bind__push_with(b, &scope, &ast->with));
    TRY(bind__changed_table(b, query, &ast->table));
    query->overriding_user = ast->overriding_user && !bind__is_only_shown(b);
    TRY(list_insert_columns(b, ast, query));
    const struct changed_view *view = query->view;
    TRY(bind__split_insert(b, ast, query));
    if (ast->table.is_refreshed && query->table->kind == RELATION_MATERIALIZED &&
        ast->columns.count == 0) { /* a list of columns comes with a source of its own */
        TRY(bind__view(b, &scope, query->table, &query->source));
    } else if (ast->source == NULL) {
        query->insert_column_count = 0;
    } else if (bind__is_plain_values(ast->source)) {
        TRY(bind_insert_values(b, &scope, ast, query));
    } else {
        TRY(bind_insert_select(b, &scope, ast, query));
        TRY(check_identity(b, ast, query, NULL));
    }
    TRY(bind__join_insert(b, &scope, ast));
    query->view = view;
    TRY(bind_other_defaults(b, query));
    if (ast->source != NULL && bind__is_plain_values(ast->source) && !bind__is_only_shown(b)) {
        order_volatile_values(b, query);
    }
    TRY(stored_bind_checks(b->cx, query->table, &query->checks, &query->check_count));
    TRY(bind__view_conditions(b, query));
    const struct name_space *names = bind__changed_names(b, query, 0);
    if (ast->conflict.action != AST_CONFLICT_ERROR) {
        TRY(bind__conflict(b, &scope, &ast->conflict, names));
    }
    scope.names = names;
    return bind_returning(b, &scope, &ast->returning);
}

enum status
bind__merge_insert(struct binder *b, struct scope *scope, const struct ast_insert *ast,
                   struct merge_action *action)
{
    const struct table_def *table = scope->query->table;
    struct value_row expanded, *row = &expanded;
    struct query insert = {.kind = QUERY_INSERT,
                           .table = table,
                           .overriding_user = ast->overriding_user && !bind__is_only_shown(b)};
    struct expr **values = arena_array(b->arena, struct expr *, table->column_count + 1);
    TRY(list_insert_columns(b, ast, &insert));
    unsigned set_calls = scope->set_call_count;
    scope->clause = CLAUSE_VALUES;
    TRY(expand_row(b, scope, ast, 0, row));
    TRY(match_row(b, ast, &insert, row));
    for (unsigned i = 0; i < row->count; i++) {
        unsigned no = insert.insert_columns[i];
        if (!names_part(ast, i)) {
            TRY(bind_insert_value(b, scope, &insert, row, i, &values[no]));
            continue;
        }
        const struct ast_name *name = &ast->columns.items[i];
        const struct ast_target part = {
            .place = name->place, .expr = row->items[i], .position = name->position};
        struct expr *whole =
            values[no] != NULL ? values[no] : bind__null(b, table->columns[no].type);
        TRY(bind__set_part(b, scope, &part, &table->columns[no], whole, &values[no]));
    }
    TRY(bind__refuse_set_calls(b, scope, set_calls, "MERGE"));
    TRY(check_identity(b, ast, &insert, row));
    if (bind__is_only_shown(b)) {
        action->assignments = arena_array(b->arena, struct assignment, row->count + 1);
        for (unsigned i = 0; i < row->count; i++) {
            const unsigned no = insert.insert_columns[i];
            action->assignments[action->assignment_count++] =
                (struct assignment){.column_no = no, .expr = values[no]};
        }
        return STATUS_OK;
    }
    TRY(bind_other_defaults(b, &insert));
    for (unsigned i = 0; i < row->count; i++) {
        struct expr **value = &insert.defaults[insert.insert_columns[i]];
        *value = *value != NULL ? *value : values[insert.insert_columns[i]];
    }
    action->assignments = arena_array(b->arena, struct assignment, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        if (insert.defaults[i] != NULL) {
            action->assignments[action->assignment_count++] = (struct assignment){
                .column_no = i, .expr = insert.defaults[i], .is_implied = values[i] == NULL};
        }
    }
    return STATUS_OK;
}

/* ---- UPDATE, DELETE ---- */

/* The table changed is range 0 and the first of FROM; the others are joined to it. */
static enum status
bind_changed_from(struct binder *b, struct scope *scope, const struct ast_relation *table,
                  const struct ast_from_list *others)
{
    struct query *query = scope->query;
    TRY(bind__changed_table(b, query, table));
    bind__add_from(b, query, bind__leaf(b, 0));
    scope->names = bind__changed_names(b, query, 0);
    scope->clause = CLAUSE_FROM;
    TRY(bind__from(b, scope, others));
    return bind__refuse_lateral(b, query, 0, 1);
}

/* The assignment to the column that is there already; NULL: none. */
static struct assignment *
find_assignment(struct assignment *assignments, unsigned count, unsigned column_no)
{
    for (unsigned i = 0; i < count; i++) {
        if (assignments[i].column_no == column_no) {
            return &assignments[i];
        }
    }
    return NULL;
}

/* Parts of one column are set one after the other: SET a[1] = 5, a[2] = 7. */
static enum status
bind_assignment(struct binder *b, struct scope *scope, const struct ast_target_list *set,
                unsigned no, struct assignment *assignments, unsigned *count)
{
    struct query *query = scope->query;
    const struct ast_target *ast = &set->items[no];
    unsigned column_no;
    TRY(find_changed_column(b, bind__named_relation(query), ast->name, ast->position,
                            &column_no));
    TRY(bind__table_column(b, query, &column_no));
    struct assignment *before = find_assignment(assignments, *count, column_no);
    if (before != NULL && (ast->place == NULL || !before->is_part)) {
        return assigned_twice(b, query, column_no);
    }
    const struct column_def *column = &query->table->columns[column_no];
    struct expr *expr = NULL;
    if (ast->expr->kind == AST_DEFAULT && ast->place == NULL) {
        TRY(bind_default(b, query, column_no, &expr));
    } else if (column->generated) {
        return refuse_generated(b, column, "", " can only be updated to DEFAULT");
    } else if (column->identity == 'a') {
        return refuse_identity(b, column, "", " can only be updated to DEFAULT");
    } else if (ast->place != NULL) {
        expr = before != NULL ? before->expr : bind__range_column(b, query, 0, column_no);
        if (before == NULL) {
            expr->column.is_assigned = true;
        }
        TRY(bind__set_part(b, scope, ast, column, expr, &expr));
    } else {
        TRY(ast->column_count > 0 ? bind__assigned_column(b, scope, ast, &expr)
                                  : bind__expr(b, scope, ast->expr, &expr));
        TRY(bind__assign(b, expr, column, &expr));
    }
    struct assignment *to = before != NULL ? before : &assignments[(*count)++];
    *to = (struct assignment){column_no, ast->place != NULL, expr, false};
    return STATUS_OK;
}

static int
compare_assignments(const void *a, const void *b)
{
    const struct assignment *x = a, *y = b;
    return (int)x->column_no - (int)y->column_no;
}

/* The result is in the order of the table's columns, in which PostgreSQL computes it. */
enum status
bind__assignments(struct binder *b, struct scope *scope, const struct ast_target_list *set,
                  struct assignment **assignments_out, unsigned *count_out)
{
    struct assignment *assignments = arena_array(b->arena, struct assignment, set->count);
    scope->clause = CLAUSE_SET;
    *count_out = 0;
    for (unsigned i = 0; i < set->count; i++) {
        TRY(bind_assignment(b, scope, set, i, assignments, count_out));
    }
    qsort(assignments, *count_out, sizeof(*assignments), compare_assignments);
    *assignments_out = assignments;
    return STATUS_OK;
}

/* bind_clauses_fn */
static enum status
bind_set(struct binder *b, struct scope *scope, const void *update)
{
    const struct ast_update *ast = update;
    struct query *query = scope->query;
    return bind__assignments(b, scope, &ast->set, &query->assignments,
                             &query->assignment_count);
}

/* bind_clauses_fn */
static enum status
bind_rest_of_update(struct binder *b, struct scope *scope, const void *update)
{
    const struct ast_update *ast = update;
    struct query *query = scope->query;
    TRY(stored_bind_checks(b->cx, query->table, &query->checks, &query->check_count));
    scope->clause = CLAUSE_WHERE;
    TRY(bind__current_of(b, scope, ast->current_of));
    TRY(bind__condition(b, scope, ast->where, "WHERE", &query->where));
    TRY(bind__view_conditions(b, query));
    return bind_returning(b, scope, &ast->returning);
}

enum status
bind__update(struct binder *b, struct scope *parent, const struct ast_update *ast,
             struct query **query_out)
{
    struct query *query = *query_out = bind__new_query(b, QUERY_UPDATE);
    struct scope scope = {
        .parent = parent, .query = query, .with = parent == NULL ? NULL : parent->with};
    TRY(bind__push_with(b, &scope, &ast->with));
    TRY(bind_changed_from(b, &scope, &ast->table, &ast->from));
    return bind__clauses(b, &scope, ast, bind_set, bind_rest_of_update);
}

enum status
bind__delete(struct binder *b, struct scope *parent, const struct ast_delete *ast,
             struct query **query_out)
{
    struct query *query = *query_out = bind__new_query(b, QUERY_DELETE);
    struct scope scope = {
        .parent = parent, .query = query, .with = parent == NULL ? NULL : parent->with};
    TRY(bind__push_with(b, &scope, &ast->with));
    TRY(bind_changed_from(b, &scope, &ast->table, &ast->using_from));
    scope.clause = CLAUSE_WHERE;
    TRY(bind__current_of(b, &scope, ast->current_of));
    TRY(bind__condition(b, &scope, ast->where, "WHERE", &query->where));
    TRY(bind__view_conditions(b, query));
    return bind_returning(b, &scope, &ast->returning);
}
