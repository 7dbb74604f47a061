/* stored_rule.c: see stored_rule.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored_rule.h"
#include "sql/bind/rules_internal.h"
#include "sql/bind/show_internal.h"

/* Puts the shower inside the query of OLD and NEW. */
static void
enter_rule(struct shower *s, const struct bound_rule *rule, const struct bind_params *params)
{
    struct show_frame *frame = arena_new(s->cx->arena, struct show_frame);
    frame->query = rule->frame;
    show__name_ranges(s, frame);
    s->frames = frame;
    s->notes = params->notes;
    s->shown = true;
}

static enum status
show_action(struct shower *s, const struct bound_rule *rule, unsigned no)
{
    const struct ast_statement *ast = rule->ast.actions[no];
    if (ast->kind != AST_NOTIFY) {
        return rule->actions[no]->table == NULL ? show__named_query(s, rule->actions[no])
                                                : show__statement(s, ast, rule->actions[no]);
    }
    show__new_line(s, QUERY_INDENT + 1, "NOTIFY ");
    show__name(s, ast->notify.channel);
    if (ast->notify.payload != NULL) {
        buf_append_text(s->out, ", ");
        show__literal(s, slice_from_text(ast->notify.payload));
    }
    return STATUS_OK;
}

static const char *
take_text(struct shower *s)
{
    const char *text = arena_strndup(s->cx->arena, s->out->data, s->out->size);
    buf_clear(s->out);
    return text;
}

static enum status
write_texts(struct shower *s, const struct bound_rule *rule, struct rule_def *def)
{
    def->condition = NULL;
    def->actions = "";
    if (rule->frame->where != NULL) {
        buf_append_text(s->out, "SELECT ");
        TRY(show__expr(s, rule->frame->where, false));
        def->condition = take_text(s);
    }
    for (unsigned i = 0; i < rule->ast.action_count; i++) {
        TRY(show_action(s, rule, i));
        buf_append_text(s->out, ";");
    }
    if (rule->ast.action_count > 0) {
        def->actions = take_text(s);
    }
    show__note_need(s, def->table, 0);
    return STATUS_OK;
}

enum status
stored_rule_make(struct sql_context *cx, const struct table_def *table,
                 const struct ast_rule *ast, struct rule_def *rule_io, struct buf *needs)
{
    struct bind_params params = {.is_closed = true, .is_only_shown = true};
    struct binder b = {.cx = cx, .arena = cx->arena, .params = &params};
    struct bound_rule rule;
    TRY(rule__bind(&b, table, ast, &rule));
    TRY(rule__check(&b, table, &rule));
    TRY(bind__lock_tables(&b));
    struct sql_context stored = sql_context_of_stored_text(cx);
    struct buf text = BUF_EMPTY;
    struct shower s = {.cx = &stored, .out = &text, .form = EXPR_TEXT_STORED, .needs = needs};
    enter_rule(&s, &rule, &params);
    const enum status status = write_texts(&s, &rule, rule_io);
    buf_deinit(&text);
    return status != STATUS_OK || s.shown
               ? status
               : rules__refuse(&b, "this query is not supported in a rule");
}

enum status
stored_rule_show(struct sql_context *cx, const struct table_def *table,
                 const struct rule_def *rule, bool pretty, struct buf *out)
{
    struct bind_params params = {.is_closed = true, .is_only_shown = true};
    struct binder b = {.cx = cx, .arena = cx->arena, .params = &params};
    struct shower s = {
        .cx = cx, .out = out, .form = pretty ? EXPR_TEXT_PRETTY : EXPR_TEXT_PLAIN};
    struct bound_rule bound;
    TRY(rule__bind_stored(&b, table, rule, &bound));
    enter_rule(&s, &bound, &params);
    if (bound.frame->where != NULL) {
        buf_append_text(out, "\n   WHERE ");
        s.indent = QUERY_INDENT;
        TRY(show__expr(&s, bound.frame->where, false));
        s.indent = 0;
    }
    const unsigned count = bound.ast.action_count;
    buf_printf(out, " DO %s%s", rule->is_instead ? "INSTEAD " : "",
               count == 0  ? "NOTHING"
               : count > 1 ? "("
                           : "");
    for (unsigned i = 0; i < count; i++) {
        TRY(show_action(&s, &bound, i));
        buf_append_text(out, count > 1 ? ";\n" : "");
    }
    buf_append_text(out, count > 1 ? ");" : ";");
    return STATUS_OK;
}
