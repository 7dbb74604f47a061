/* rule_bind.c: binds the condition and the actions of a rule, and checks a new rule.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/rules_internal.h"

static const char *const row_aliases[] = {"old", "new"}, *const row_words[] = {"OLD", "NEW"};

static bool
has_row(char event, unsigned range_no)
{
    return event != (range_no == RULE_RANGE_OLD ? RULE_INSERT : RULE_DELETE);
}

static enum status
bind_notify(struct binder *b, const struct ast_notify *ast, struct query **query_out)
{
    struct parsed_script script;
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "SELECT pg_catalog.pg_notify(");
    func_quote_literal(slice_from_text(ast->channel), &text);
    buf_append_text(&text, ", ");
    func_quote_literal(slice_from_text(ast->payload != NULL ? ast->payload : ""), &text);
    buf_append_text(&text, ")");
    const char *call = arena_strndup(b->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(parse_script(call, b->arena, &script, b->cx->diag));
    return bind__statement(b, NULL, script.statements[0], query_out);
}

/* The condition may name a column by itself. An action has to say OLD or NEW. */
enum status
rule__bind(struct binder *b, const struct table_def *table, const struct ast_rule *ast,
           struct bound_rule *rule_out)
{
    struct query *frame = bind__new_query(b, QUERY_SELECT);
    struct scope scope = {.query = frame, .clause = CLAUSE_WHERE};
    struct name_space *of_actions = NULL;
    *rule_out = (struct bound_rule){
        *ast, frame, arena_array(b->arena, struct query *, ast->action_count + 1)};
    for (unsigned i = 0, no; i < RULE_RANGE_COUNT; i++) {
        TRY(bind__table_range(b, frame, &(struct ast_relation){.alias = row_aliases[i]}, table,
                              &no));
        bind__add_from(b, frame, bind__leaf(b, no));
        const struct name_space *names = bind__range_names(b, frame, no, NULL);
        of_actions = bind__join_names(b, of_actions, names);
        scope.names = bind__join_names(b, scope.names, has_row(ast->event, no) ? names : NULL);
    }
    TRY(bind__condition(b, &scope, ast->condition, "WHERE", &frame->where));
    of_actions->column_count = 0;
    scope.names = of_actions;
    scope.clause = CLAUSE_TARGETS;
    b->is_rule_action = true;
    for (unsigned i = 0; i < ast->action_count; i++) {
        const struct ast_statement *action = ast->actions[i];
        if (action->kind == AST_CREATE_AS) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "SELECT ... INTO is not allowed here");
        }
        TRY(bind__open_query(b));
        TRY(action->kind == AST_NOTIFY
                ? bind_notify(b, &action->notify, &rule_out->actions[i])
                : bind__statement(b, &scope, action, &rule_out->actions[i]));
    }
    return STATUS_OK;
}

enum status
rule__bind_stored(struct binder *b, const struct table_def *table, const struct rule_def *rule,
                  struct bound_rule *rule_out)
{
    struct sql_context stored = sql_context_of_stored_text(b->cx);
    struct binder inner = {.cx = &stored,
                           .arena = b->arena,
                           .params = b->params,
                           .query_count = b->query_count,
                           .no_positions = true,
                           .stored_query = true,
                           .view_owner = table->owner};
    struct ast_rule ast = {.event = (char)rule->event, .is_instead = rule->is_instead};
    struct parsed_script script;
    if (rule->condition != NULL) {
        TRY(parse_script(rule->condition, b->arena, &script, stored.diag));
        ast.condition = script.statements[0]->select.targets.items[0].expr;
    }
    TRY(parse_script(rule->actions, b->arena, &script, stored.diag));
    ast.action_count = script.count;
    ast.actions = script.statements;
    TRY(rule__bind(&inner, table, &ast, rule_out));
    b->query_count = inner.query_count;
    return STATUS_OK;
}

/* ---- the checks of a new rule ---- */

/* expr_visit_fn; `arg` has a bit for OLD and for NEW. */
static void
note_row(void *arg, struct expr *expr, unsigned depth)
{
    if (expr->kind == EXPR_COLUMN && expr->column.level > depth) {
        *(unsigned *)arg |= 1U << expr->column.range_no;
    }
}

/* Returns those bits for parts of a query that lies `depth` levels inside an action. */
static unsigned
rows_named(const struct query *parts, unsigned depth)
{
    unsigned rows = 0;
    query_walk(parts, depth, note_row, &rows);
    return rows;
}

static unsigned
first_row(unsigned rows)
{
    return (rows & 1U << RULE_RANGE_OLD) != 0 ? RULE_RANGE_OLD : RULE_RANGE_NEW;
}

/* OLD and NEW become an item of this query's FROM, so not all of its clauses see them. */
static enum status
check_places(struct binder *b, const struct query *query, unsigned depth)
{
    struct query hidden = {.from_count = query->from_count, .from = query->from};
    if (query->kind == QUERY_INSERT) {
        hidden.conflict = query->conflict;
        hidden.returning_count = query->returning_count;
        hidden.returning = query->returning;
    }
    unsigned rows = rows_named(&hidden, depth);
    if (rows != 0) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_TABLE,
                         "invalid reference to FROM-clause entry for table \"%s\"",
                         row_aliases[first_row(rows)]);
    }
    for (unsigned i = 0; i < query->with_count; i++) {
        rows |= rows_named(query->with[i]->query, depth + 1);
    }
    if (rows != 0) {
        return rules__refuse(b, arena_printf(b->arena, "cannot refer to %s within WITH query",
                                             row_words[first_row(rows)]));
    }
    if (rows_named(&(struct query){.limit = query->limit, .offset = query->offset}, depth)) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                         "argument of LIMIT must not contain variables");
    }
    const struct query *inner = query->is_wrapper ? query->ranges[0].subquery : query->source;
    return inner == NULL ? STATUS_OK : check_places(b, inner, depth + 1);
}

static enum status
check_returning(struct binder *b, const struct table_def *table, const struct query *action)
{
    struct diag *diag = b->cx->diag;
    for (unsigned i = 0; i < MIN(action->returning_count, table->column_count); i++) {
        const struct column_def *column = &table->columns[i];
        const struct expr *expr = action->returning[i].expr;
        if (column->dropped) {
            return rules__refuse(
                b, "cannot create a RETURNING list for a relation containing dropped columns");
        }
        const bool has_type = expr->type->oid == column->type->oid;
        if (!has_type ||
            (expr->typmod != column->typmod && expr->typmod >= 0 && column->typmod >= 0)) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                             "RETURNING list's entry %u has different %s from column \"%s\"",
                             i + 1, has_type ? "size" : "type", column->name);
        }
    }
    return action->returning_count == table->column_count
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "RETURNING list has too %s entries",
                           action->returning_count < table->column_count ? "few" : "many");
}

static enum status
check_action(struct binder *b, const struct bound_rule *rule, unsigned no)
{
    const struct query *action = rule->actions[no];
    if (rule->ast.actions[no]->kind == AST_NOTIFY && rule->ast.condition != NULL) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "rules with WHERE conditions can only have SELECT, INSERT, UPDATE, or "
                         "DELETE actions");
    }
    TRY(check_places(b, action, 0));
    for (unsigned i = 0; i < RULE_RANGE_COUNT; i++) {
        if (!has_row(rule->ast.event, i) && (rows_named(action, 0) & 1U << i) != 0) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                             "ON %s rule cannot use %s",
                             rule_event_name((enum rule_event)rule->ast.event), row_words[i]);
        }
    }
    /* What can fail at a use of the rule, such as its grouping, fails now. */
    struct query sample = *rule->frame, *statement;
    sample.kind = QUERY_UPDATE;
    sample.table = sample.ranges[0].table;
    sample.where = NULL;
    return rule__join_action(b, &sample, rule, no, &statement);
}

enum status
rule__check(struct binder *b, const struct table_def *table, const struct bound_rule *rule)
{
    bool returns = false;
    if (rule->frame->range_count > RULE_RANGE_COUNT || rule->frame->has_aggregates) {
        return rules__refuse(b, "an aggregate of only OLD or NEW is not supported in a rule");
    }
    for (unsigned i = 0; i < rule->ast.action_count; i++) {
        TRY(check_action(b, rule, i));
        if (rule->actions[i]->returning_count == 0) {
            continue;
        }
        if (returns) {
            return rules__refuse(b, "cannot have multiple RETURNING lists in a rule");
        }
        if (rule->ast.condition != NULL || !rule->ast.is_instead) {
            return rules__refuse(
                b, arena_printf(b->arena, "RETURNING lists are not supported in %s rules",
                                rule->ast.condition != NULL ? "conditional" : "non-INSTEAD"));
        }
        returns = true;
        TRY(check_returning(b, table, rule->actions[i]));
    }
    return STATUS_OK;
}
