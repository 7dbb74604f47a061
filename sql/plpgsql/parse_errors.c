/* parse_errors.c: RAISE, ASSERT, EXCEPTION and GET DIAGNOSTICS.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/parser.h"

static enum status
read_sqlstate(struct pl_parser *p, const char **sqlstate_out)
{
    TRY(pl__string(p, sqlstate_out));
    if (!pl__is_sqlstate(*sqlstate_out)) {
        p->at--;
        return pl__syntax_error(p, "invalid SQLSTATE code");
    }
    return STATUS_OK;
}

/* ---- RAISE ---- */

static const char *
read_severity(struct pl_parser *p)
{
    static const char *const severities[] = {"DEBUG", "LOG", "INFO", "NOTICE", "WARNING"};
    for (size_t i = 0; i < ARRAY_SIZE(severities); i++) {
        if (pl__take(p, severities[i])) {
            return severities[i];
        }
    }
    pl__take(p, "EXCEPTION");
    return NULL;
}

static enum status
read_format(struct pl_parser *p, struct pl_statement *s)
{
    int missing = 0;
    TRY(pl__string(p, &s->raise.format));
    TRY(pl__take(p, ",") ? pl__expressions(p, "; USING ,", &s->arguments) : STATUS_OK);
    for (const char *at = s->raise.format; *at != '\0'; at++) {
        if (at[0] == '%' && at[1] == '%') {
            at++;
        } else {
            missing += *at == '%';
        }
    }
    for (const struct pl_sql *one = s->arguments; one != NULL; one = one->next) {
        missing--;
    }
    return missing == 0
               ? STATUS_OK
               : pl__fail(p, SQLSTATE_SYNTAX_ERROR, "too %s parameters specified for RAISE",
                          missing > 0 ? "few" : "many");
}

static enum status
read_options(struct pl_parser *p, struct pl_item **list_out)
{
    do {
        struct pl_item *item = *list_out = arena_new(p->arena, struct pl_item);
        while (item->kind < ITEM_CONTEXT && !pl__take(p, pl__item_names[item->kind].option)) {
            item->kind++;
        }
        if (item->kind == ITEM_CONTEXT) {
            return pl__syntax_error(p, "unrecognized RAISE statement option");
        }
        TRY(pl__expect(p, ":= ="));
        TRY(pl__expression(p, "; ,", &item->value));
        list_out = &item->next;
    } while (pl__take(p, ","));
    return STATUS_OK;
}

enum status
pl__read_raise(struct pl_parser *p, struct pl_statement *s)
{
    struct pl_raise *raise = &s->raise;
    p->at++;
    s->kind = PL_RAISE;
    if (pl__is(p->at, ";")) {
        return STATUS_OK;
    }
    raise->severity = read_severity(p);
    if (pl__is_string(p->at)) {
        TRY(read_format(p, s));
    } else if (pl__take(p, "SQLSTATE")) {
        TRY(read_sqlstate(p, &raise->sqlstate));
        raise->condition = raise->sqlstate;
    } else if (!pl__is(p->at, "USING")) {
        TRY(pl__name(p, &raise->condition));
        raise->sqlstate = pl__condition_code(raise->condition, NULL);
        if (raise->sqlstate == NULL) {
            return pl__report_unknown_condition(p->diag, raise->condition);
        }
    }
    return pl__take(p, "USING") ? read_options(p, &s->items) : STATUS_OK;
}

enum status
pl__read_assert(struct pl_parser *p, struct pl_statement *s)
{
    p->at++;
    s->kind = PL_ASSERT;
    TRY(pl__expression(p, "; ,", &s->sql));
    return pl__take(p, ",") ? pl__expression(p, ";", &s->arguments) : STATUS_OK;
}

/* ---- GET DIAGNOSTICS ---- */

static enum status
read_item(struct pl_parser *p, const struct pl_token *get, bool is_stacked,
          struct pl_item *item)
{
    TRY(pl__target(p, &item->target));
    TRY(pl__expect(p, ":= ="));
    while (!pl__take(p, pl__item_names[item->kind].item)) {
        if (item->kind++ == ITEM_ROW_COUNT) {
            return pl__syntax_error(p, "unrecognized GET DIAGNOSTICS item");
        }
    }
    return item->kind == ITEM_CALL_STACK || is_stacked != (item->kind == ITEM_ROW_COUNT)
               ? STATUS_OK
               : pl__fail_at(p, get, SQLSTATE_SYNTAX_ERROR,
                             "diagnostics item %s is not allowed in GET %s DIAGNOSTICS",
                             pl__item_names[item->kind].item,
                             is_stacked ? "STACKED" : "CURRENT");
}

enum status
pl__read_diagnostics(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_token *get = p->at++;
    bool is_stacked = !pl__take(p, "CURRENT") && pl__take(p, "STACKED");
    s->kind = is_stacked ? PL_GET_STACKED : PL_GET_DIAGNOSTICS;
    TRY(pl__expect(p, "DIAGNOSTICS"));
    struct pl_item **end = &s->items;
    do {
        *end = arena_new(p->arena, struct pl_item);
        TRY(read_item(p, get, is_stacked, *end));
        end = &(*end)->next;
    } while (pl__take(p, ","));
    return STATUS_OK;
}

/* ---- EXCEPTION ---- */

static void
add_condition(struct pl_parser *p, struct pl_handler *handler, const char *sqlstate)
{
    struct pl_condition *condition = arena_new(p->arena, struct pl_condition);
    *condition = (struct pl_condition){handler->conditions, sqlstate};
    handler->conditions = condition;
}

static enum status
read_condition(struct pl_parser *p, struct pl_handler *handler)
{
    const char *name, *code = NULL;
    if (pl__take(p, "OTHERS SQLSTATE")) {
        TRY(pl__is(p->at - 1, "OTHERS") ? STATUS_OK : read_sqlstate(p, &code));
        add_condition(p, handler, code);
        return STATUS_OK;
    }
    TRY(pl__name(p, &name));
    code = pl__condition_code(name, NULL);
    if (code == NULL) {
        return pl__report_unknown_condition(p->diag, name);
    }
    for (; code != NULL; code = pl__condition_code(name, code)) {
        add_condition(p, handler, code);
    }
    return STATUS_OK;
}

static const struct pl_variable *
add_constant(struct pl_parser *p, const char *name)
{
    struct pl_variable *variable = pl__add_variable(p, name, TYPE_TEXT);
    variable->is_constant = true;
    return variable;
}

enum status
pl__handlers(struct pl_parser *p, struct pl_block *block)
{
    struct pl_handler **end = &block->handlers;
    block->sqlstate = add_constant(p, "sqlstate");
    block->sqlerrm = add_constant(p, "sqlerrm");
    TRY(pl__expect(p, "WHEN"));
    do {
        struct pl_handler *handler = *end = arena_new(p->arena, struct pl_handler);
        do {
            TRY(read_condition(p, handler));
        } while (pl__take(p, "OR"));
        TRY(pl__expect(p, "THEN"));
        TRY(pl__statements(p, &handler->body));
        end = &handler->next;
    } while (pl__take(p, "WHEN"));
    return STATUS_OK;
}
