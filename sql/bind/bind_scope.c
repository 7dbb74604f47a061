/* bind_scope.c: names of columns, from the innermost query outwards.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/objects/inheritance.h"
#include "storage/page/pages_versions.h"
#include "storage/store.h"

#include <stdlib.h>

static void
raise_level(void *arg, struct expr *expr, unsigned depth)
{
    const unsigned *level = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        expr->column.level += *level;
    }
}

/* The expression reads no query around its own. */
struct expr *
bind__copy(struct binder *b, const struct expr *expr, unsigned level)
{
    struct expr *copy = expr_copy(&(struct tree_copy){.arena = b->arena}, expr, 0);
    expr_walk(copy, 0, raise_level, &level);
    return copy;
}

static const struct visible_column *
find_among(const struct visible_column *columns, unsigned count, const char *name,
           unsigned *count_out)
{
    const struct visible_column *found = NULL;
    *count_out = 0;
    for (unsigned i = 0; i < count; i++) {
        const struct visible_column *column = &columns[i];
        if (strcmp(column->name, name) == 0 && (found == NULL || !column->is_of_search)) {
            *count_out += found == NULL || !found->is_of_search;
            found = column;
        }
    }
    return found;
}

const struct visible_column *
bind__find_visible(const struct name_space *names, const char *name, unsigned *count_out)
{
    return find_among(names->columns, names->column_count, name, count_out);
}

struct name_space *
bind__join_names(struct binder *b, const struct name_space *left,
                 const struct name_space *right)
{
    static const struct name_space none = {0};
    left = left == NULL ? &none : left;
    right = right == NULL ? &none : right;
    struct name_space *both = arena_new(b->arena, struct name_space);
    both->table_count = left->table_count + right->table_count;
    both->column_count = left->column_count + right->column_count;
    both->tables = arena_array(b->arena, struct visible_table, both->table_count);
    both->columns = arena_array(b->arena, struct visible_column, both->column_count);
    for (unsigned i = 0; i < both->table_count; i++) {
        both->tables[i] =
            i < left->table_count ? left->tables[i] : right->tables[i - left->table_count];
    }
    for (unsigned i = 0; i < both->column_count; i++) {
        both->columns[i] =
            i < left->column_count ? left->columns[i] : right->columns[i - left->column_count];
    }
    return both;
}

static enum status
ambiguous(struct binder *b, const char *name, int position)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_COLUMN,
                                   "column reference \"%s\" is ambiguous", name));
}

static void
note_read(const struct visible_column *columns, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (columns[i].is_read != NULL) {
            *columns[i].is_read = true;
        }
    }
}

static struct expr *
use_column(struct binder *b, const struct visible_column *column, unsigned level, int position)
{
    note_read(column, 1);
    struct expr *expr = bind__copy(b, column->expr, level);
    expr->position = b->no_positions ? 0 : position;
    return expr;
}

static const struct visible_table *
find_table(const struct name_space *names, const char *schema, const char *alias,
           unsigned *count_out)
{
    const struct visible_table *found = NULL;
    *count_out = 0;
    for (unsigned i = 0; i < names->table_count; i++) {
        const struct visible_table *table = &names->tables[i];
        bool same_schema =
            schema == NULL || (table->schema != NULL && strcmp(table->schema, schema) == 0);
        if (same_schema && table->alias != NULL && strcmp(table->alias, alias) == 0) {
            found = table;
            (*count_out)++;
        }
    }
    return found;
}

/* A range that is there, but under another name or out of reach from here. */
static const struct range *
find_hidden_range(const struct scope *scope, const char *alias)
{
    for (const struct scope *at = scope; at != NULL; at = at->parent) {
        for (unsigned i = 0; at->query != NULL && i < at->query->range_count; i++) {
            const struct range *range = &at->query->ranges[i];
            bool is_named = range->alias != NULL && strcmp(range->alias, alias) == 0;
            bool is_of_name = range->table != NULL && strcmp(range->table->name, alias) == 0;
            if (is_named || is_of_name) {
                return range;
            }
        }
    }
    return NULL;
}

static enum status
no_such_table(struct binder *b, const struct scope *scope, const char *alias, int position)
{
    const struct range *hidden = find_hidden_range(scope, alias);
    enum status status;
    if (hidden == NULL) {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_TABLE,
                           "missing FROM-clause entry for table \"%s\"", alias);
        return bind__fail_at(b, position, status);
    }
    status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_TABLE,
                       "invalid reference to FROM-clause entry for table \"%s\"", alias);
    if (strcmp(hidden->alias, alias) != 0) {
        diag_hint(b->cx->diag, "Perhaps you meant to reference the table alias \"%s\".",
                  hidden->alias);
    } else {
        diag_hint(b->cx->diag,
                  "There is an entry for table \"%s\", but it cannot be referenced from this "
                  "part of the query.",
                  alias);
    }
    return bind__fail_at(b, position, status);
}

static enum status
search_table(struct binder *b, struct scope *scope, const char *schema, const char *alias,
             int position, const struct visible_table **table_out, unsigned *level_out)
{
    *table_out = NULL;
    *level_out = 0;
    for (struct scope *at = scope; at != NULL; at = at->parent, (*level_out)++) {
        if (at->names == NULL) {
            continue;
        }
        unsigned count = 0;
        *table_out = find_table(at->names, schema, alias, &count);
        if (count > 1) {
            return bind__fail_at(b, position,
                                 diag_fail(b->cx->diag, STATUS_INVALID,
                                           SQLSTATE_AMBIGUOUS_ALIAS,
                                           "table reference \"%s\" is ambiguous", alias));
        }
        if (count == 1) {
            return STATUS_OK;
        }
    }
    return no_such_table(b, scope, alias, position);
}

static enum status
no_such_column(struct binder *b, const char *table, const char *name, int position)
{
    enum status status;
    if (strcmp(name, "tableoid") == 0) {
        return bind__fail_at(b, position,
                             diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "system column \"%s\" is not supported", name));
    }
    if (table != NULL) {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                           "column %s.%s does not exist", table, name);
    } else {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                           "column \"%s\" does not exist", name);
    }
    return bind__fail_at(b, position, status);
}

/* Is the column NULL only where there is no row? Built-in views do not say so of theirs. */
static bool
tells_rows_apart(const struct table_def *table, unsigned column_no)
{
    return table != NULL && !table->is_transition &&
           (table->columns[column_no].not_null ||
            (table->id.v < CATALOG_OBJECT_ID_END &&
             strcmp(table->columns[column_no].name, "oid") == 0));
}

/* Only the rows that a statement scans or changes know their partition. */
static enum status
bind_partition_oid(struct binder *b, const struct query *query, unsigned range_no,
                   unsigned level, int position, struct expr **expr_out)
{
    if (query->from_count == 0 && query->table == NULL && level == 0) {
        return bind__fail_at(
            b, position,
            diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "tableoid of a table with partitions or children is not supported here"));
    }
    *expr_out = bind__new(b, EXPR_COLUMN, TYPE_OID, position);
    (*expr_out)->column.level = level;
    (*expr_out)->column.range_no = range_no;
    (*expr_out)->column.column_no = COLUMN_NO_PARTITION;
    return STATUS_OK;
}

/* In a CHECK or a generated column. Its text has the name, so that a copy in a child, another
 * table or another database gives the number of the table that has it. */
static struct expr *
own_tableoid(struct binder *b, const struct table_def *table, int position)
{
    struct expr *number = bind__new(b, EXPR_CONST, TYPE_OID, position);
    number->constant.u32 = table->id.v;
    number->is_own_tableoid = true;
    return number;
}

/* Release 0.6.0 cannot read the name in such a text. */
static bool
stores_own_tableoid(const struct binder *b, const struct scope *scope)
{
    struct sql_context quiet = *b->cx;
    quiet.diag = &(struct diag){0};
    return scope->is_over_row && scope->query->ranges[0].table->kind != RELATION_DOMAIN &&
           (scope->clause == CLAUSE_CHECK || scope->clause == CLAUSE_GENERATED) &&
           catalog_require_release(&quiet, INHERITANCE_SINCE, "tableoid") == STATUS_OK;
}

/* t.tableoid: the table's number, NULL where an outer join has no row of it. A column that is
 * never NULL in a row tells. */
static enum status
bind_tableoid(struct binder *b, const struct scope *scope, const struct visible_table *table,
              unsigned level, int position, struct expr **expr_out)
{
    const struct query *query = scope->query;
    if (stores_own_tableoid(b, scope)) {
        *expr_out = own_tableoid(b, query->ranges[0].table, position);
        return STATUS_OK;
    }
    const bool is_over_row = query->from_count == 0 && query->table == NULL && level == 0;
    const struct range *scanned = NULL;
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct expr *column = table->columns[i].expr;
        const struct range *range =
            column->kind == EXPR_COLUMN ? &query->ranges[column->column.range_no] : NULL;
        if (range != NULL && range->kind == RANGE_TABLE &&
            (range->table->partitioning != NULL || range->table->child_count > 0)) {
            return bind_partition_oid(b, query, column->column.range_no, level, position,
                                      expr_out);
        }
        scanned = range != NULL && range->kind == RANGE_TABLE ? range : scanned;
        if (range == NULL || !tells_rows_apart(range->table, column->column.column_no) ||
            (range->table->columns[column->column.column_no].had_nulls && !is_over_row &&
             pages_versions(store_pages(b->cx->store)).cluster >= INHERITANCE_SINCE)) {
            continue;
        }
        struct expr *is_null = bind__new(b, EXPR_IS_NULL, TYPE_BOOL, position);
        is_null->arg_count = 1;
        is_null->args = arena_array(b->arena, struct expr *, 1);
        is_null->args[0] = use_column(b, &table->columns[i], level, position);
        struct expr *number = bind__new(b, EXPR_CONST, TYPE_OID, position);
        number->constant.u32 = range->table->id.v;
        struct expr *expr = bind__new(b, EXPR_CASE, TYPE_OID, position);
        expr->arg_count = 3;
        expr->args = arena_array(b->arena, struct expr *, 3);
        expr->args[0] = is_null;
        expr->args[1] = bind__null(b, TYPE_OID);
        expr->args[2] = number;
        expr->op.is_tableoid = true;
        *expr_out = expr;
        return STATUS_OK;
    }
    if (scanned != NULL && scanned->table->kind == RELATION_TABLE && !is_over_row) {
        TRY(catalog_require_release(b->cx, INHERITANCE_SINCE,
                                    "tableoid of a table without a NOT NULL column"));
        return bind_partition_oid(b, query, (unsigned)(scanned - query->ranges), level,
                                  position, expr_out);
    }
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                   SQLSTATE_FEATURE_NOT_SUPPORTED,
                                   "tableoid of a table without a NOT NULL column is not "
                                   "supported"));
}

static const struct scope *
scope_at(const struct scope *scope, unsigned level)
{
    for (; level > 0; level--) {
        scope = scope->parent;
    }
    return scope;
}

const struct query *
bind__query_at(const struct scope *scope, unsigned level)
{
    return scope_at(scope, level)->query;
}

/* The scope whose only table a bare tableoid means, or NULL. Sub-queries in FROM have none. */
static const struct scope *
scope_of_tableoid(const struct scope *scope, unsigned *level_out)
{
    for (*level_out = 0; scope != NULL; scope = scope->parent, ++*level_out) {
        const unsigned count = scope->names == NULL ? 0 : scope->names->table_count;
        const struct visible_table *table = count == 1 ? scope->names->tables : NULL;
        if (count > 1) {
            return NULL;
        }
        if (table != NULL &&
            (!table->is_range || scope->query->ranges[table->range_no].table != NULL)) {
            return scope;
        }
    }
    return NULL;
}

/* *expr_out NULL: no table of that scope has such a system column. In release 0.6.0 a parameter
 * of that name hid it. */
static enum status
bare_system_column(struct binder *b, const struct scope *scope, const struct ast_expr *ast,
                   bool is_parameter, struct expr **expr_out)
{
    const struct visible_table *found = NULL;
    *expr_out = NULL;
    if (is_parameter && b->reading == READING_AS_0_6_0) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < scope->names->table_count; i++) {
        const struct visible_table *table = &scope->names->tables[i];
        if (bind__has_system_column(scope, table, ast->column.names[0])) {
            b->reading = is_parameter ? READING_AS_POSTGRES : b->reading;
            if (found != NULL) {
                return ambiguous(b, ast->column.names[0], ast->position);
            }
            found = table;
        }
    }
    const enum status status =
        found == NULL ? STATUS_OK : bind__system_column(b, scope, found, ast, expr_out);
    if (status == STATUS_UNSUPPORTED && is_parameter && b->has_second_reading) {
        *expr_out = bind__stand_in(b, scope->query, found->range_no, ast->column.names[0]);
        return STATUS_OK;
    }
    return status;
}

/* t.f is f(t.*) if t has no such column. */
static enum status
call_on_row(struct binder *b, struct scope *scope, const struct ast_expr *ast,
            struct expr **expr_out)
{
    struct ast_expr row = *ast, *args[] = {&row};
    const char *name = row.column.names[--row.column.name_count];
    const struct ast_expr call = {
        .kind = AST_FUNC, .position = ast->position, .op = {.name = name}, .args = {1, args}};
    row.column.star = true;
    enum status status = bind__function(b, scope, &call, expr_out);
    if (status != STATUS_INVALID && status != STATUS_NOT_FOUND &&
        status != STATUS_UNSUPPORTED) {
        return status;
    }
    diag_clear(b->cx->diag);
    return no_such_column(b, row.column.names[row.column.name_count - 1], name, ast->position);
}

static enum status
qualified_column(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 struct expr **expr_out)
{
    unsigned count = ast->column.name_count;
    const char *schema = count >= 3 ? ast->column.names[count - 3] : NULL;
    const char *alias = ast->column.names[count - 2];
    const char *name = ast->column.names[count - 1];
    const struct visible_table *table;
    unsigned level;
    TRY(search_table(b, scope, schema, alias, ast->position, &table, &level));
    unsigned found_count;
    const struct visible_column *found =
        find_among(table->columns, table->column_count, name, &found_count);
    if (found_count > 1) {
        return ambiguous(b, name, ast->position);
    }
    if (found == NULL && strcmp(name, "tableoid") == 0) {
        return bind_tableoid(b, scope_at(scope, level), table, level, ast->position, expr_out);
    }
    if (found == NULL && bind__has_system_column(scope_at(scope, level), table, name)) {
        TRY(bind__system_column(b, scope_at(scope, level), table, ast, expr_out));
        *expr_out = expr_move(b->arena, *expr_out, (int)level);
        return STATUS_OK;
    }
    if (found == NULL) {
        return call_on_row(b, scope, ast, expr_out);
    }
    *expr_out = use_column(b, found, level, ast->position);
    return STATUS_OK;
}

/* A bare name that is that of a function in FROM with one column means its value, whatever the
 * column is called: SELECT e ->> 'id' FROM jsonb_array_elements(..) e. */
static const struct visible_column *
column_of_function(const struct scope *scope, const char *name, unsigned *level_out)
{
    *level_out = 0;
    for (const struct scope *at = scope; at != NULL; at = at->parent, (*level_out)++) {
        unsigned count = 0;
        const struct visible_table *table =
            at->names == NULL ? NULL : find_table(at->names, NULL, name, &count);
        if (table == NULL) {
            continue;
        }
        const struct expr *expr = table->column_count == 1 ? table->columns[0].expr : NULL;
        bool is_function = expr != NULL && expr->kind == EXPR_COLUMN && at->query != NULL &&
                           at->query->ranges[expr->column.range_no].kind == RANGE_FUNCTION &&
                           at->query->ranges[expr->column.range_no].call_rows[0] == NULL;
        return is_function ? &table->columns[0] : NULL;
    }
    return NULL;
}

/* Is a bare name that is no column a table's: a whole row? */
bool
bind__names_a_table(const struct scope *scope, const char *name)
{
    for (const struct scope *at = scope; at != NULL; at = at->parent) {
        unsigned count = 0;
        if (at->names != NULL && find_table(at->names, NULL, name, &count) != NULL) {
            return true;
        }
    }
    return false;
}

struct stored_column
bind__read_stored_column(const char *name)
{
    unsigned numbers[3];
    for (unsigned i = 0; i < ARRAY_SIZE(numbers); i++) {
        char *end;
        numbers[i] = (unsigned)strtoul(name + 1, &end, 10);
        name = end;
    }
    return (struct stored_column){numbers[0], numbers[1], numbers[2]};
}

static enum status
stored_column(struct binder *b, struct scope *scope, const char *name, struct expr **expr_out)
{
    const struct stored_column at = bind__read_stored_column(name);
    for (unsigned i = 0; i < at.level && scope != NULL; i++) {
        scope = scope->parent;
    }
    const struct query *query = scope == NULL ? NULL : scope->query;
    const bool is_of_view = query != NULL && bind__is_changed_view(query, at.range_no);
    if (query == NULL || at.range_no >= query->range_count ||
        (is_of_view ? at.column_no >= query->view->def->column_count
                    : at.column_no >= query->ranges[at.range_no].column_count &&
                          !column_is_system(at.column_no))) {
        return diag_fail(b->cx->diag, STATUS_CORRUPT, SQLSTATE_INTERNAL_ERROR,
                         "the stored text of a view does not fit what it reads");
    }
    if (is_of_view) {
        query->view->is_read[at.column_no] = true;
    }
    *expr_out =
        bind__copy(b,
                   is_of_view ? bind__changed_view_column(b, query, at.range_no, at.column_no)
                              : bind__shown_column(b, query, at.range_no, at.column_no),
                   at.level);
    return STATUS_OK;
}

enum status
bind__column(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct expr **expr_out)
{
    if (b->stored_query && ast->column.names[0][0] == '$') {
        return stored_column(b, scope, ast->column.names[0], expr_out);
    }
    if (b->stored_over != NULL && strcmp(ast->column.names[0], "tableoid") == 0) {
        *expr_out = own_tableoid(b, b->stored_over, 0);
        return STATUS_OK;
    }
    if (scope != NULL && scope->clause == CLAUSE_PARTITION_BOUND) {
        return bind__fail_at(
            b, ast->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "cannot use column reference in partition bound expression"));
    }
    if (scope != NULL && scope->clause == CLAUSE_DEFAULT) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "cannot use column reference in DEFAULT expression"));
    }
    const struct ast_expr *param = bind__named_parameter(b, ast); /* columns come first */
    if (ast->column.name_count > 1) {
        return param != NULL && !bind__names_a_table(scope, ast->column.names[0])
                   ? bind__expr(b, scope, param, expr_out)
                   : qualified_column(b, scope, ast, expr_out);
    }
    const char *name = ast->column.names[0];
    unsigned level = 0;
    for (struct scope *at = scope; at != NULL; at = at->parent, level++) {
        if (at->names == NULL) {
            continue;
        }
        unsigned count;
        const struct visible_column *found = bind__find_visible(at->names, name, &count);
        if (count > 1) {
            return ambiguous(b, name, ast->position);
        }
        if (found != NULL) {
            *expr_out = use_column(b, found, level, ast->position);
            return STATUS_OK;
        }
        struct expr *system = NULL;
        TRY(bare_system_column(b, at, ast, param != NULL, &system));
        if (system != NULL) {
            *expr_out = expr_move(b->arena, system, (int)level);
            return STATUS_OK;
        }
    }
    const struct scope *owner =
        strcmp(name, "tableoid") == 0 ? scope_of_tableoid(scope, &level) : NULL;
    if (owner != NULL) {
        return bind_tableoid(b, owner, owner->names->tables, level, ast->position, expr_out);
    }
    const struct visible_column *only = column_of_function(scope, name, &level);
    if (only != NULL) {
        *expr_out = use_column(b, only, level, ast->position);
        return STATUS_OK;
    }
    if (param != NULL && !bind__names_a_table(scope, name)) {
        return bind__expr(b, scope, param, expr_out);
    }
    return bind__names_a_table(scope, name) ? bind__whole_row(b, scope, ast, expr_out)
                                            : no_such_column(b, NULL, name, ast->position);
}

enum status
bind__named_table(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                  const struct visible_table **table_out, unsigned *level_out)
{
    unsigned count = ast->column.name_count;
    const char *schema = count >= 2 ? ast->column.names[count - 2] : NULL;
    return search_table(b, scope, schema, ast->column.names[count - 1], ast->position,
                        table_out, level_out);
}

static const struct visible_column *
expand_star(struct binder *b, const struct visible_column *columns, unsigned count,
            unsigned *count_out)
{
    struct visible_column *kept = arena_array(b->arena, struct visible_column, count + 1);
    *count_out = 0;
    for (unsigned i = 0; i < count; i++) {
        if (!columns[i].is_of_search) {
            kept[(*count_out)++] = columns[i];
        }
    }
    note_read(kept, *count_out);
    return kept;
}

enum status
bind__star(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           const struct visible_column **columns_out, unsigned *count_out, unsigned *level_out)
{
    *level_out = 0;
    unsigned name_count = ast->column.name_count;
    if (name_count == 0) {
        if (scope->names == NULL || scope->names->table_count == 0) {
            return bind__fail_at(b, ast->position,
                                 diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                           "SELECT * with no tables specified is not valid"));
        }
        *columns_out =
            expand_star(b, scope->names->columns, scope->names->column_count, count_out);
        return STATUS_OK;
    }
    const struct visible_table *table;
    TRY(bind__named_table(b, scope, ast, &table, level_out));
    *columns_out = expand_star(b, table->columns, table->column_count, count_out);
    return STATUS_OK;
}
