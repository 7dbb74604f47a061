/* bind_system_column.c: ctid, xmin and xmax. bind_scope.c has tableoid.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/stored.h"
#include "sql/catalog/views/shown_columns.h"
#include "storage/txn/txn_id.h"

bool
bind__has_system_column(const struct scope *scope, const struct visible_table *table,
                        const char *name)
{
    static const char *const names[] = {"ctid", "xmin", "xmax", "cmin", "cmax"};
    bool is_system = false;
    for (unsigned i = 0; i < ARRAY_SIZE(names); i++) {
        is_system |= strcmp(name, names[i]) == 0;
    }
    if (!is_system || !table->is_range || scope->query == NULL) {
        return false;
    }
    const struct query *query = scope->query;
    const struct range *range = &query->ranges[table->range_no];
    const bool is_changed = query->table != NULL && table->range_no == 0;
    const bool is_excluded = query->kind == QUERY_INSERT && !is_changed;
    if (range->table != NULL && range->table->id.v < CATALOG_OBJECT_ID_END &&
        !range->table->is_transition) {
        return true; /* many of PostgreSQL's catalog tables are views here */
    }
    return range->kind == RANGE_TABLE && range->table->kind != RELATION_VIEW &&
           !range->table->is_transition && !is_excluded && !(is_changed && query->view != NULL);
}

static bool
is_at_hand(const struct scope *scope, const struct range *range, unsigned column_no)
{
    const struct query *query = scope->query;
    unsigned rule_no;
    if (column_no == COLUMN_NO_XMIN && shown_xmin_find(range->table, &rule_no) != NULL) {
        return !scope->is_over_row;
    }
    if (range->kind != RANGE_TABLE || range->table->view_rows != NULL || scope->is_over_row) {
        return false;
    }
    return query->kind == QUERY_INSERT ? scope->clause == CLAUSE_RETURNING
                                       : column_no != COLUMN_NO_XMAX;
}

enum status
bind__system_column(struct binder *b, const struct scope *scope,
                    const struct visible_table *table, const struct ast_expr *ast,
                    struct expr **expr_out)
{
    const char *name = ast->column.names[ast->column.name_count - 1];
    const struct range *range = &scope->query->ranges[table->range_no];
    unsigned no = COLUMN_NO_CTID;
    while (column_is_system(no) && strcmp(name, range_column(range, no)->name) != 0) {
        no++;
    }
    if (!column_is_system(no) || !is_at_hand(scope, range, no)) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "system column \"%s\" is not supported%s", name,
                                       column_is_system(no) ? " here" : ""));
    }
    if (no == COLUMN_NO_XMIN && b->cx->store != NULL) {
        TRY(catalog_require_release(b->cx, WRITERS_SINCE, "the system column xmin"));
    }
    *expr_out = bind__shown_column(b, scope->query, table->range_no, no);
    (*expr_out)->position = b->no_positions ? 0 : ast->position;
    return STATUS_OK;
}

/* expr_visit_fn */
static void
note_system_column(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= expr->kind == EXPR_COLUMN && expr->column.level == depth &&
                      column_is_system(expr->column.column_no);
}

struct row_condition {
    struct binder b;
    const struct table_def *table;
};

/* expr_visit_fn. A policy is asked only of rows that exist, so its tableoid needs no column,
 * which might be dropped or come to be NULL. It stays a CASE for STORED_TABLEOID_FORMAT. */
static void
fix_tableoid(void *arg, struct expr *expr, unsigned depth)
{
    struct row_condition *c = arg;
    const bool is_choice = expr->kind == EXPR_CASE && expr->op.is_tableoid;
    const struct expr *read = is_choice ? expr->args[0]->args[0] : expr;
    if (read->kind != EXPR_COLUMN || read->column.level != depth ||
        (!is_choice && read->column.column_no != COLUMN_NO_PARTITION)) {
        return;
    }
    struct expr *choice = bind__new(&c->b, EXPR_CASE, TYPE_OID, expr->position);
    choice->arg_count = 3;
    choice->args = arena_array(c->b.arena, struct expr *, 3);
    choice->args[0] = bind__new(&c->b, EXPR_CONST, TYPE_BOOL, 0);
    choice->args[1] = bind__null(&c->b, TYPE_OID);
    choice->args[2] = bind__new(&c->b, EXPR_CONST, TYPE_OID, 0);
    choice->args[2]->constant.u32 = c->table->id.v;
    *expr = *choice;
}

enum status
stored_prepare_row_condition(struct sql_context *cx, struct query *query)
{
    struct row_condition c = {{.cx = cx, .arena = cx->arena}, query->ranges[0].table};
    bool found = false;
    if (c.table != NULL && c.table->partitioning == NULL && c.table->child_count == 0) {
        expr_walk(query->where, 0, fix_tableoid, &c);
    }
    expr_walk(query->where, 0, note_system_column, &found);
    return found ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "this system column is not supported in a policy")
                 : STATUS_OK;
}
