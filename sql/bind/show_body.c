/* show_body.c: the statements of a routine with RETURN or BEGIN ATOMIC as SQL text.
 *
 * A bound INSERT or UPDATE no longer tells where DEFAULT stood, or in which order columns were
 * set. So each is shown from its bound form, its written one and the notes of written.h. A
 * stored text names a changed column or field by its number, as "$3".
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"
#include "sql/bind/written.h"
#include "sql/func/func_catalog.h"

static const struct expr *
bound_of(const struct shower *s, const struct ast_expr *ast)
{
    return written__find(s->notes, ast)->expr;
}

static void
show_changed_column(struct shower *s, unsigned no)
{
    const struct table_def *table = s->frames->query->table;
    if (s->form == EXPR_TEXT_STORED) {
        show__note_need(s, table->id, no + 1);
        buf_printf(s->out, "\"$%u\"", no + 1);
    } else {
        show__name(s, table->columns[no].name);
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

/* In a stored text, a comment tells DROP ATTRIBUTE that the field is needed. */
static enum status
show_changed_field(struct shower *s, const struct ast_expr *ast)
{
    const struct type *type = bound_of(s, ast)->type;
    const struct type_field *field = type->fields;
    while (!bind__names_field(field, ast->op.name, s->form != EXPR_TEXT_STORED)) {
        field++;
    }
    buf_append_text(s->out, ".");
    if (s->form != EXPR_TEXT_STORED) {
        show__name(s, field->name);
        return STATUS_OK;
    }
    type = type_without_domain(type);
    buf_printf(s->out, "\"$%u\" /* " STORED_FIELD_FORMAT " */", field->attribute_no, type->oid,
               field->attribute_no);
    return s->cx->catalog_hooks->hold_type(s->cx, type, field->attribute_no);
}

/* The subscripts and fields behind a changed column; NULL: there are none. */
static enum status
show_place(struct shower *s, const struct ast_expr *place)
{
    if (place == NULL || place->kind == AST_COLUMN) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(s->cx->diag));
    TRY(show_place(s, place->args.items[0]));
    if (place->kind == AST_FIELD) {
        return show_changed_field(s, place);
    }
    const bool is_slice = place->kind == AST_SLICE;
    for (unsigned i = 1; i < place->args.count; i++) {
        const struct ast_expr *subscript = place->args.items[i];
        const bool opens = !is_slice || i % 2 == 1;
        buf_append_text(s->out, opens ? "[" : ":");
        if (subscript->kind != AST_DEFAULT) {
            TRY(show__expr(s, show__without_implicit_casts(bound_of(s, subscript)), false));
        }
        buf_append_text(s->out, opens && is_slice ? "" : "]");
    }
    return STATUS_OK;
}

/* The items of SET (a, b) = (query). */
static enum status
show_multiple_assignment(struct shower *s, const struct ast_target *items)
{
    for (unsigned i = 0; i < items->column_count; i++) {
        buf_append_text(s->out, i == 0 ? "(" : ", ");
        show_changed_column(s, changed_column_no(s, items[i].name));
    }
    buf_append_text(s->out, ") = ");
    return show__subquery(s, bound_of(s, items->expr)->op.subquery);
}

static enum status
show_assignments(struct shower *s, const struct ast_target_list *set,
                 const struct assignment *assignments)
{
    for (unsigned i = 0; i < set->count; i++) {
        const struct ast_target *item = &set->items[i];
        const struct assignment *one = assignments;
        buf_append_text(s->out, i == 0 ? " SET " : ", ");
        if (item->column_count > 0 && item->expr->kind != AST_ROW) {
            TRY(show_multiple_assignment(s, item));
            i += item->column_count - 1;
            continue;
        }
        while (one->column_no != changed_column_no(s, item->name)) {
            one++;
        }
        show_changed_column(s, one->column_no);
        TRY(show_place(s, item->place));
        buf_append_text(s->out, " = ");
        TRY(show_value(s, item->expr,
                       item->place != NULL ? bound_of(s, item->expr) : one->expr));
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
    if (query->current_of != NULL) {
        show__new_line(s, 2, "WHERE CURRENT OF ");
        show__name(s, query->current_of);
    }
    return show_where(s, query->where);
}

static const struct expr *
inserted_value(const struct query *insert, unsigned row, unsigned no)
{
    return insert->has_values_row ? insert->source->targets[no].expr
                                  : insert->source->ranges[0].rows[row][no];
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
        struct ast_expr *const *items = written__find(s->notes, &ast->rows[row])->items;
        buf_append_text(s->out, row == 0 ? "(" : ", (");
        for (unsigned i = 0; i < count; i++) {
            buf_append_text(s->out, i == 0 ? "" : insert->has_values_row ? ", " : ",");
            TRY(show_value(s, items[i], inserted_value(insert, row, i)));
        }
        buf_append_text(s->out, ")");
    }
    return STATUS_OK;
}

/* A constant without a name was a literal that took the type of its column. A cast would name
 * it. */
static enum status
show_as_literal(struct shower *s, struct target *target)
{
    const struct expr *expr = target->expr;
    if (s->form == EXPR_TEXT_STORED || expr->kind != EXPR_CONST || expr->constant.is_null ||
        expr->type->category == 'N' || expr->type == TYPE_BOOL ||
        strcmp(target->name, "?column?") != 0) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    const enum status status = value_show(s->cx, expr->type, &expr->constant, &text);
    target->expr = arena_new(s->cx->arena, struct expr);
    *target->expr = (struct expr){.kind = EXPR_CONST,
                                  .type = TYPE_UNKNOWN,
                                  .typmod = -1,
                                  .constant.bytes = arena_copy(s->cx->arena, buf_slice(&text))};
    buf_deinit(&text);
    return status;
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
        if (source.targets[i].expr->type == insert->source->targets[i].expr->type &&
            bind__targets_are_free(&source)) {
            TRY(show_as_literal(s, &source.targets[i]));
        }
    }
    buf_append_text(s->out, " ");
    return show__query(s, &source);
}

static void
show_constraint(struct shower *s, struct object_id id)
{
    const struct index_def *index = s->frames->query->table->indexes;
    while (index->id.v != id.v) {
        index++;
    }
    if (s->form == EXPR_TEXT_STORED) {
        show__note_need(s, id, 0);
        buf_printf(s->out, "((\"$\".\"%u\"))", id.v);
    } else {
        buf_append_text(s->out, " ON CONSTRAINT ");
        show__name(s, index->constraint_name);
    }
}

/* Columns have no prefix in the target of ON CONFLICT. */
static enum status
show_unqualified(struct shower *s, const struct expr *expr)
{
    s->is_unqualified = true;
    const enum status status = show__expr(s, expr, false);
    s->is_unqualified = false;
    return status;
}

static enum status
show_conflict_key(struct shower *s, const struct ast_index_column *key)
{
    const struct expr *expr = key->name == NULL ? bound_of(s, key->expr) : NULL;
    if (expr == NULL) {
        show_changed_column(s, changed_column_no(s, key->name));
    } else {
        const bool is_bare = s->form != EXPR_TEXT_STORED &&
                             (expr->kind == EXPR_COLUMN ||
                              (key->expr->kind == AST_FUNC && expr->kind == EXPR_FUNC &&
                               !expr->op.sql_syntax && !expr_calls(expr, "record_field")));
        buf_append_text(s->out, is_bare ? "" : "(");
        TRY(show_unqualified(s, expr));
        buf_append_text(s->out, is_bare ? "" : ")");
    }
    if (key->collation.name != NULL) {
        TRY(show__collate_clause(s, written__find(s->notes, &key->collation)->collation));
    }
    if (key->operator_class != NULL) {
        buf_append_text(s->out, " ");
        show__name(s, key->operator_class);
    }
    return STATUS_OK;
}

static enum status
show_conflict_keys(struct shower *s, const struct ast_conflict *ast)
{
    for (unsigned i = 0; i < ast->column_count; i++) {
        buf_append_text(s->out, i == 0 ? "(" : ", ");
        TRY(show_conflict_key(s, &ast->columns[i]));
    }
    buf_append_text(s->out, ast->column_count > 0 ? ")" : "");
    if (ast->predicate == NULL) {
        return STATUS_OK;
    }
    show__new_line(s, 2, "WHERE ");
    return show_unqualified(s, bound_of(s, ast->predicate));
}

static enum status
show_conflict(struct shower *s, const struct ast_conflict *ast,
              const struct conflict_clause *clause)
{
    buf_append_text(s->out, " ON CONFLICT");
    if (bind__names_constraint(ast, s->form != EXPR_TEXT_STORED)) {
        show_constraint(s, clause->arbiters[0]);
    } else {
        TRY(show_conflict_keys(s, ast));
    }
    buf_append_text(s->out, clause->updates ? " DO UPDATE" : " DO NOTHING");
    TRY(show_assignments(s, &ast->set, clause->assignments));
    return show_where(s, clause->where);
}

static const struct ast_expr *
inserted_place(const struct ast_insert *ast, unsigned no)
{
    return no < ast->columns.count ? ast->columns.items[no].place : NULL;
}

/* The list of columns, and OVERRIDING. */
static enum status
show_insert_columns(struct shower *s, const struct ast_insert *ast, const unsigned *columns,
                    unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(s->out, i == 0 ? " (" : ", ");
        show_changed_column(s, columns[i]);
        TRY(show_place(s, inserted_place(ast, i)));
    }
    buf_append_text(s->out, count > 0 ? ")" : "");
    buf_append_text(s->out, ast->overriding_system ? " OVERRIDING SYSTEM VALUE"
                            : ast->overriding_user ? " OVERRIDING USER VALUE"
                                                   : "");
    return STATUS_OK;
}

static enum status
show_insert(struct shower *s, const struct ast_insert *ast, const struct query *insert)
{
    buf_append_text(s->out, " INSERT INTO ");
    TRY(show__table(s, &insert->ranges[0]));
    const char *name =
        s->form == EXPR_TEXT_STORED ? insert->ranges[0].alias : s->frames->names[0];
    if (insert->ranges[0].has_alias || strcmp(name, insert->ranges[0].alias) != 0) {
        buf_append_text(s->out, " AS ");
        show__name(s, name);
    }
    TRY(show_insert_columns(s, ast, insert->insert_columns, insert->insert_column_count));
    buf_append_text(s->out, ast->source == NULL ? " DEFAULT VALUES" : "");
    TRY(ast->source == NULL ? STATUS_OK : show_source(s, ast->source, insert));
    return insert->conflict == NULL ? STATUS_OK
                                    : show_conflict(s, &ast->conflict, insert->conflict);
}

static enum status
show_merge_insert(struct shower *s, const struct ast_insert *ast,
                  const struct merge_action *action)
{
    struct ast_expr *const *items = written__find(s->notes, ast->source->rows)->items;
    const unsigned count = action->assignment_count;
    unsigned *columns = arena_array(s->cx->arena, unsigned, count + 1);
    for (unsigned i = 0; i < count; i++) {
        columns[i] = action->assignments[i].column_no;
    }
    buf_append_text(s->out, "INSERT");
    TRY(show_insert_columns(s, ast, columns, count));
    if (count == 0) {
        buf_append_text(s->out, " DEFAULT VALUES");
        return STATUS_OK;
    }
    show__new_line(s, 5, "VALUES (");
    for (unsigned i = 0; i < count; i++) {
        const struct ast_expr *item = items[i];
        buf_append_text(s->out, i == 0 ? "" : ", ");
        TRY(show_value(s, item,
                       inserted_place(ast, i) != NULL ? bound_of(s, item)
                                                      : action->assignments[i].expr));
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

static enum status
show_merge_action(struct shower *s, const struct ast_merge_action *ast,
                  const struct merge_action *action)
{
    show__new_line(s, 3, action->matched ? "WHEN MATCHED" : "WHEN NOT MATCHED");
    if (action->condition != NULL) {
        show__new_line(s, 4, "AND ");
        TRY(show__expr(s, action->condition, false));
    }
    show__new_line(s, 4, "THEN ");
    if (ast->verb == AST_MERGE_INSERT) {
        return show_merge_insert(s, &ast->insert, action);
    }
    buf_append_text(s->out, ast->verb == AST_MERGE_UPDATE   ? "UPDATE"
                            : ast->verb == AST_MERGE_DELETE ? "DELETE"
                                                            : "DO NOTHING");
    return show_assignments(s, &ast->set, action->assignments);
}

static enum status
show_merge(struct shower *s, const struct ast_merge *ast, const struct query *merge)
{
    buf_append_text(s->out, " MERGE INTO ");
    TRY(show__from_item(s, merge->from[0]->right, false));
    show__new_line(s, 3, "USING ");
    TRY(show__from_item(s, merge->from[0]->left, false));
    show__new_line(s, 3, "ON ");
    TRY(show__expr(s, merge->merge_on, false));
    for (unsigned i = 0; i < merge->action_count; i++) {
        TRY(show_merge_action(s, &ast->actions[i], &merge->actions[i]));
    }
    return STATUS_OK;
}

static enum status
show_change(struct shower *s, const struct ast_statement *ast, const struct query *query)
{
    TRY(show__with(s, query));
    if (ast->kind == AST_MERGE) {
        TRY(show_merge(s, &ast->merge, query));
    } else if (ast->kind == AST_INSERT) {
        TRY(show_insert(s, &ast->insert, query));
    } else {
        bool updates = ast->kind == AST_UPDATE;
        buf_append_text(s->out, updates ? " UPDATE " : " DELETE FROM ");
        TRY(show__from_item(s, query->from[0], false));
        TRY(updates ? show_assignments(s, &ast->update.set, query->assignments) : STATUS_OK);
        TRY(show_others(s, query, updates ? "FROM " : "USING "));
    }
    return show__returning(s, query, s->frames->outer != NULL);
}

enum status
show__statement(struct shower *s, const struct ast_statement *ast, const struct query *query)
{
    bool is_return = s->form == EXPR_TEXT_LINE;
    if (query->table == NULL && !is_return) {
        return show__query(s, query);
    }
    struct show_frame frame = {.outer = s->frames, .query = query};
    show__name_ranges(s, &frame);
    s->frames = &frame;
    s->indent += QUERY_INDENT;
    buf_append_text(s->out, is_return ? "RETURN " : "");
    enum status status =
        is_return ? show__item(s, query->targets[0].expr, true) : show_change(s, ast, query);
    s->indent -= QUERY_INDENT;
    s->frames = frame.outer;
    return status;
}

enum status
show__with_change(struct shower *s, const struct with_query *with)
{
    return show__statement(s, written__find(s->notes, with)->statement, with->query);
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
                       .notes = statement->notes,
                       .indent = 1,
                       .shown = true};
    TRY(show__statement(&s, statement->ast, statement->query));
    return s.shown ? STATUS_OK
                   : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                               "this query is not supported in an unquoted SQL function body");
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
    while (frame != NULL && (frame->query->range_count == 0 || frame->query->compares_rows)) {
        frame = frame->outer;
    }
    if (frame != NULL) {
        show__name(s, s->routine->func.name);
        buf_append_text(s->out, ".");
    }
    show__name(s, name);
}
