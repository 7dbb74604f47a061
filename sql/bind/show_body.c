/* show_body.c: the statements of a routine with RETURN or BEGIN ATOMIC as SQL text.
 *
 * A bound INSERT or UPDATE no longer tells where DEFAULT stood, or in which order columns were
 * set. So each is shown from its bound form and its written one together. A stored text names
 * a changed column by its number, as "$3".
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/show_internal.h"

static enum status
refuse(struct shower *s, const char *what)
{
    return diag_fail(s->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s is not supported in an unquoted SQL function body", what);
}

static void
show_changed_column(struct shower *s, unsigned no)
{
    const struct table_def *table = s->frames->query->table;
    if (s->form == EXPR_TEXT_STORED) {
        show__note_need(s, table->id, no + 1);
        buf_printf(s->out, "\"$%u\"", no + 1);
    } else {
        catalog_quote_identifier(table->columns[no].name, s->out);
    }
}

static unsigned
changed_column_no(const struct shower *s, const char *name)
{
    return bind__changed_column_no(s->frames->query->table, name, s->form != EXPR_TEXT_STORED);
}

/* The cast to the column's type is left out, because a written one would cut long values. */
static enum status
show_value(struct shower *s, const struct ast_expr *ast, const struct expr *value)
{
    if (ast != NULL && ast->kind == AST_DEFAULT) {
        buf_append_text(s->out, "DEFAULT");
        return STATUS_OK;
    }
    return show__item(s, show__without_implicit_casts(value), false);
}

static enum status
show_where(struct shower *s, const struct expr *where)
{
    if (where != NULL) {
        show__new_line(s, 2, "WHERE ");
        TRY(show__expr(s, where, false));
    }
    return STATUS_OK;
}

static enum status
show_assignments(struct shower *s, const struct ast_target_list *set,
                 const struct assignment *assignments)
{
    for (unsigned i = 0; i < set->count; i++) {
        const struct ast_target *item = &set->items[i];
        const struct assignment *one = assignments;
        if (item->place != NULL || item->column_count > 0) {
            return refuse(s, "SET of a part of a column, or of several from a sub-query,");
        }
        while (one->column_no != changed_column_no(s, item->name)) {
            one++;
        }
        buf_append_text(s->out, i == 0 ? " SET " : ", ");
        show_changed_column(s, one->column_no);
        buf_append_text(s->out, " = ");
        TRY(show_value(s, item->expr, one->expr));
    }
    return STATUS_OK;
}

/* The items of FROM besides the changed table. */
static enum status
show_others(struct shower *s, const struct query *query, const char *word)
{
    for (unsigned i = 1; i < query->from_count; i++) {
        buf_append_text(s->out, i == 1 ? "" : ",");
        show__new_line(s, i == 1 ? 3 : 4, i == 1 ? word : "");
        TRY(show__from_item(s, query->from[i], false));
    }
    return show_where(s, query->where);
}

/* The binder has put the volatile values of a single row among the defaults. */
static const struct expr *
inserted_value(const struct query *insert, unsigned row, unsigned no)
{
    const struct expr *moved = insert->defaults[insert->insert_columns[no]];
    return !insert->has_values_row ? insert->source->ranges[0].rows[row][no]
           : moved != NULL         ? moved
                                   : insert->source->targets[no].expr;
}

static enum status
show_rows(struct shower *s, const struct ast_select *ast, const struct query *insert)
{
    const unsigned count = insert->insert_column_count;
    if (insert->has_values_row) {
        show__new_line(s, 2, "VALUES ");
    } else {
        buf_append_text(s->out, " VALUES ");
    }
    for (unsigned row = 0; row < ast->row_count; row++) {
        const struct ast_expr_list *written = &ast->rows[row];
        buf_append_text(s->out, row == 0 ? "(" : ", (");
        for (unsigned i = 0; i < count; i++) {
            buf_append_text(s->out, i == 0 ? "" : insert->has_values_row ? ", " : ",");
            TRY(show_value(s, written->count == count ? written->items[i] : NULL,
                           inserted_value(insert, row, i)));
        }
        buf_append_text(s->out, ")");
    }
    return STATUS_OK;
}

static enum status
show_source(struct shower *s, const struct ast_select *ast, const struct query *insert)
{
    struct query source = *insert->source;
    if (bind__is_plain_values(ast)) {
        struct show_frame frame = {.outer = s->frames, .query = &source};
        show__name_ranges(s, &frame);
        s->frames = &frame;
        enum status status = show_rows(s, ast, insert);
        s->frames = frame.outer;
        return status;
    }
    source.targets = arena_array(s->cx->arena, struct target, source.target_count + 1);
    for (unsigned i = 0; i < source.target_count; i++) {
        source.targets[i] = insert->source->targets[i];
        source.targets[i].expr =
            (struct expr *)show__without_implicit_casts(source.targets[i].expr);
    }
    buf_append_text(s->out, " ");
    return show__query(s, &source);
}

static enum status
show_conflict(struct shower *s, const struct ast_conflict *ast,
              const struct conflict_clause *clause)
{
    bool is_plain = ast->predicate == NULL && ast->constraint == NULL;
    buf_append_text(s->out, " ON CONFLICT");
    for (unsigned i = 0; is_plain && i < ast->column_count; i++) {
        const struct ast_index_column *key = &ast->columns[i];
        is_plain = key->name != NULL && key->collation == NULL && key->operator_class == NULL &&
                   changed_column_no(s, key->name) < s->frames->query->table->column_count;
        buf_append_text(s->out, i == 0 ? "(" : ", ");
        if (is_plain) {
            show_changed_column(s, changed_column_no(s, key->name));
        }
    }
    if (!is_plain) {
        return refuse(s, "a target of ON CONFLICT other than a list of columns");
    }
    buf_append_text(s->out, ast->column_count > 0 ? ")" : "");
    buf_append_text(s->out, clause->updates ? " DO UPDATE" : " DO NOTHING");
    TRY(show_assignments(s, &ast->set, clause->assignments));
    return show_where(s, clause->where);
}

static enum status
show_insert(struct shower *s, const struct ast_insert *ast, const struct query *insert)
{
    for (unsigned i = 0; i < ast->columns.count; i++) {
        if (ast->columns.items[i].place != NULL) {
            return refuse(s, "INSERT into a part of a column");
        }
    }
    if (ast->overriding_user) {
        return refuse(s, "OVERRIDING USER VALUE");
    }
    buf_append_text(s->out, " INSERT INTO ");
    TRY(show__table(s, &insert->ranges[0]));
    if (insert->ranges[0].has_alias) {
        buf_append_text(s->out, " AS ");
        catalog_quote_identifier(insert->ranges[0].alias, s->out);
    }
    for (unsigned i = 0; i < insert->insert_column_count; i++) {
        buf_append_text(s->out, i == 0 ? " (" : ", ");
        show_changed_column(s, insert->insert_columns[i]);
    }
    buf_append_text(s->out, insert->insert_column_count > 0 ? ")" : "");
    buf_append_text(s->out, ast->overriding_system ? " OVERRIDING SYSTEM VALUE" : "");
    buf_append_text(s->out, ast->source == NULL ? " DEFAULT VALUES" : "");
    TRY(ast->source == NULL ? STATUS_OK : show_source(s, ast->source, insert));
    return insert->conflict == NULL ? STATUS_OK
                                    : show_conflict(s, &ast->conflict, insert->conflict);
}

static enum status
show_change(struct shower *s, const struct ast_statement *ast, const struct query *query)
{
    if (query->view != NULL || query->current_of != NULL) {
        return refuse(s, query->view != NULL ? "a change through a view" : "WHERE CURRENT OF");
    }
    TRY(show__with(s, query));
    if (ast->kind == AST_INSERT) {
        TRY(show_insert(s, &ast->insert, query));
    } else {
        bool updates = ast->kind == AST_UPDATE;
        buf_append_text(s->out, updates ? " UPDATE " : " DELETE FROM ");
        TRY(show__from_item(s, query->from[0], false));
        TRY(updates ? show_assignments(s, &ast->update.set, query->assignments) : STATUS_OK);
        TRY(show_others(s, query, updates ? "FROM " : "USING "));
    }
    if (query->returning_count > 0) {
        show__new_line(s, 2, "RETURNING");
        TRY(show__targets(s, query->returning, query->returning_count));
    }
    return STATUS_OK;
}

static enum status
show_statement(struct shower *s, const struct ast_statement *ast, const struct query *query)
{
    bool is_return = s->form == EXPR_TEXT_LINE;
    if (query->table == NULL && !is_return) {
        return show__query(s, query);
    }
    struct show_frame frame = {.query = query};
    show__name_ranges(s, &frame);
    s->frames = &frame;
    s->indent += QUERY_INDENT;
    buf_append_text(s->out, is_return ? "RETURN " : "");
    enum status status =
        is_return ? show__item(s, query->targets[0].expr, true) : show_change(s, ast, query);
    s->frames = NULL;
    return status;
}

enum status
body_statement_show(struct sql_context *cx, const struct body_statement *statement,
                    enum expr_text form, struct buf *needs, struct buf *out)
{
    struct shower s = {.cx = cx,
                       .out = out,
                       .form = form,
                       .needs = needs,
                       .routine = statement->routine,
                       .indent = 1,
                       .shown = true};
    for (unsigned i = 0; i < statement->query->with_count; i++) {
        if (statement->query->with[i]->changes) {
            return refuse(&s, "a WITH query that writes");
        }
    }
    TRY(show_statement(&s, statement->ast, statement->query));
    return s.shown ? STATUS_OK : refuse(&s, "this query");
}

/* Beside tables, the name of the routine keeps a column from taking the parameter's place. */
void
show__parameter(struct shower *s, const struct expr *expr)
{
    bool is_known = s->routine != NULL && expr->kind == EXPR_PARAM;
    const char *name = is_known ? s->routine->inputs[expr->param_no - 1]->name : "";
    s->shown &= is_known || (s->takes_params && expr->kind == EXPR_PARAM);
    if (name[0] == '\0' || s->form == EXPR_TEXT_STORED) {
        buf_printf(s->out, "$%u", expr->param_no);
        return;
    }
    const struct show_frame *frame = s->frames;
    while (frame != NULL && frame->query->range_count == 0) {
        frame = frame->outer;
    }
    if (frame != NULL) {
        catalog_quote_identifier(s->routine->func.name, s->out);
        buf_append_text(s->out, ".");
    }
    catalog_quote_identifier(name, s->out);
}
