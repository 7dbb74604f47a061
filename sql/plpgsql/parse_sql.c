/* parse_sql.c: expressions, SQL statements, and the variables that take their results.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse_limits.h"
#include "sql/plpgsql/parser.h"

#include <stdlib.h>

/* The binder takes any variable for a parameter, but only the routine's own have numbers. */
static enum status
check_parameters(struct pl_parser *p, const struct pl_token *first, const struct pl_token *end)
{
    for (const struct pl_token *token = first; token < end; token++) {
        const char *text = (const char *)token->text.data;
        if (text[0] == '$' && pl__is_name(token) &&
            strtoul(text + 1, NULL, 10) > p->routine->function->parameter_count) {
            return pl__fail_at(p, token, SQLSTATE_UNDEFINED_PARAMETER,
                               "there is no parameter %s", pl__text(p, token, token + 1));
        }
    }
    return STATUS_OK;
}

static void
add_field(struct pl_parser *p, struct variable_field **list, unsigned no, const char *name)
{
    if (variable_find_field(*list, no, name) == NULL) {
        while (*list != NULL) {
            list = &(*list)->next;
        }
        *list = arena_new(p->arena, struct variable_field);
        **list = (struct variable_field){
            .no = no, .name = name, .place = p->program->variable_count};
    }
}

/* Notes the fields of variables that the tokens from `first` up to the next one may name, for
 * the routine and in `list`, unless that is NULL. */
static enum status
note_fields(struct pl_parser *p, const struct pl_token *first, struct variable_field **list)
{
    for (const struct pl_token *at = first; p->program->prints_strict_params && at < p->at;
         at++) {
        const char *names[3];
        unsigned count = 0, taken = 0;
        for (; count < ARRAY_SIZE(names) && pl__is_name(at); at += 2) {
            names[count++] = parse_name_of(at->text, p->arena);
            if (!pl__is(at + 1, ".")) {
                break;
            }
        }
        const struct variable_name *found =
            count > 1 ? variable_find(p->names, names, count, &taken) : NULL;
        if (found != NULL && count > taken) {
            TRY(waiter_progress(50, p->diag));
            add_field(p, &p->program->fields, found->no, names[taken]);
            add_field(p, list != NULL ? list : &p->program->fields, found->no, names[taken]);
        }
    }
    return STATUS_OK;
}

static enum status
parse_one(struct pl_parser *p, struct pl_sql *sql)
{
    const struct ast_statement *tree;
    if (p->session != NULL) {
        TRY(routine__add_text(p->session, p->routine, sql->text, &sql->prepared));
        tree = sql->prepared->count == 1 ? sql->prepared->statements[0].ast : NULL;
    } else {
        struct parsed_script script;
        TRY(parse_script(sql->text, p->arena, &script, p->diag));
        tree = script.count == 1 ? script.statements[0] : NULL;
    }
    sql->tree = (struct ast_statement *)(uintptr_t)tree;
    return STATUS_OK;
}

/* Behind `added_size` bytes, `text` stands for the tokens from `first` up to the next one. */
static enum status
add_sql(struct pl_parser *p, const struct pl_token *first, const char *text, size_t added_size,
        struct pl_sql **sql_out)
{
    struct pl_sql *sql = *sql_out = arena_new(p->arena, struct pl_sql);
    *sql = (struct pl_sql){.text = text,
                           .noun = "SQL statement",
                           .variables = {.names = p->names, .conflict = p->conflict}};
    TRY(pl__point_into(p, first, text, added_size, parse_one(p, sql)));
    if (sql->tree == NULL) {
        return pl__syntax_error(p, "syntax error");
    }
    TRY(note_fields(p, first, &sql->variables.fields));
    struct ast_statement *tree = sql->tree;
    return statement_planned_query(tree) != NULL ? check_parameters(p, first, p->at)
                                                 : STATUS_OK;
}

static enum status
skip_to(struct pl_parser *p, const char *ends, const char *noun)
{
    const struct pl_token *first = p->at;
    p->at = pl__find(first, ends);
    if (!pl__is(p->at, ends)) {
        return pl__is(p->at, ";")
                   ? pl__fail_at(p, p->at, SQLSTATE_SYNTAX_ERROR,
                                 "missing \"%.*s\" at end of SQL %s", (int)strcspn(ends, " "),
                                 ends, noun)
                   : pl__syntax_error(p, "unexpected end of function definition");
    }
    return p->at > first ? STATUS_OK
                         : pl__syntax_error(p, arena_printf(p->arena, "missing %s", noun));
}

/* The query is SELECT, `before`, the expression, and `after`. */
static enum status
read_expression(struct pl_parser *p, const char *ends, const char *before, const char *after,
                struct pl_sql **sql_out)
{
    const struct pl_token *first = p->at;
    TRY(skip_to(p, ends, "expression"));
    const char *text = pl__text(p, first, p->at);
    TRY(add_sql(p, first, arena_printf(p->arena, "SELECT %s%s%s", before, text, after),
                strlen("SELECT ") + strlen(before), sql_out));
    (*sql_out)->text = text;
    (*sql_out)->noun = "SQL expression";
    enum ast_statement_kind kind = (*sql_out)->tree->kind;
    return kind == AST_SELECT || kind == AST_UNSUPPORTED
               ? STATUS_OK
               : pl__fail_at(p, pl__find(first, "INTO"), SQLSTATE_SYNTAX_ERROR,
                             "syntax error at or near \"INTO\"");
}

enum status
pl__expression(struct pl_parser *p, const char *ends, struct pl_sql **sql_out)
{
    return read_expression(p, ends, "", "", sql_out);
}

enum status
pl__expressions(struct pl_parser *p, const char *ends, struct pl_sql **list_out)
{
    do {
        TRY(pl__expression(p, ends, list_out));
        list_out = &(*list_out)->next;
    } while (pl__take(p, ","));
    return STATUS_OK;
}

enum status
pl__case_test(struct pl_parser *p, const struct pl_variable *operand, struct pl_sql **sql_out)
{
    TRY(read_expression(p, "THEN", arena_printf(p->arena, "$%u IN (", operand->no + 1), ")",
                        sql_out));
    (*sql_out)->text = arena_printf(p->arena, "\"__Case__Variable_%u__\" IN (%s)", operand->no,
                                    (*sql_out)->text);
    return STATUS_OK;
}

/* ---- targets ---- */

/* A variable or one of its fields. Further names are not taken. */
static enum status
read_target(struct pl_parser *p, struct pl_target **target_out)
{
    const struct pl_token *first = p->at;
    const char *names[3];
    unsigned count, taken = 0;
    struct pl_target *target = *target_out = arena_new(p->arena, struct pl_target);
    TRY(pl__names(p, names, ARRAY_SIZE(names), &count));
    const struct variable_name *found = variable_find(p->names, names, count, &taken);
    target->variable = found != NULL ? pl__variable(p->program, found->no) : NULL;
    target->field = count > taken ? names[taken] : NULL;
    if (found == NULL || (target->field != NULL &&
                          !type_is_row(type_without_domain(target->variable->declared.type)))) {
        return pl__fail_at(p, first, SQLSTATE_SYNTAX_ERROR, "\"%s\" is not a known variable",
                           pl__text(p, first, p->at));
    }
    if (count > taken + 1) {
        p->at -= 2; /* the dot and the third name */
    }
    TRY(note_fields(p, first, NULL));
    return pl__point_at(p, first, pl__check_assignable(p->diag, target->variable));
}

enum status
pl__target(struct pl_parser *p, struct pl_target **target_out)
{
    const struct pl_token *first = p->at;
    TRY(read_target(p, target_out));
    /* PostgreSQL reads up to three names, and ignores the last of `variable.field.field`. */
    if (p->at == first + 3 && pl__is(p->at, ".")) {
        p->at += 2;
    }
    return STATUS_OK;
}

enum status
pl__targets(struct pl_parser *p, struct pl_target **list_out)
{
    do {
        TRY(pl__target(p, list_out));
        list_out = &(*list_out)->next;
    } while (pl__take(p, ","));
    return STATUS_OK;
}

/* `a[1] := x` is parsed as "SELECT a[1], x", and `a.b.c := x` as "SELECT (a.b).c, x". The first
 * column becomes the place of the second. Blanks keep their distance, for error positions. */
static enum status
read_assignment_to_part(struct pl_parser *p, const struct pl_token *first,
                        struct pl_statement *s)
{
    const struct pl_token *part = p->at;
    p->at = pl__find(part, ":= =");
    const char *whole = pl__text(p, first, part);
    const bool is_numbered = *whole == '$'; /* in quotes, $1 is a name of its variable */
    if (is_numbered) {
        const char *number = pl__text(p, first, first + 1);
        whole = arena_printf(p->arena, "\"%s\"%s", number, whole + strlen(number));
    }
    const char *place =
        pl__is(part, ".") ? arena_printf(p->arena, "(%s)%s", whole, pl__text(p, part, p->at))
        : is_numbered     ? arena_printf(p->arena, "%s%s", whole, pl__text(p, part, p->at))
                          : pl__text(p, first, p->at);
    const struct slice last = p->at[-1].text;
    TRY(pl__expect(p, ":= ="));
    const int gap_size = (int)(p->at->text.data - (last.data + last.size));
    TRY(read_expression(p, ";", arena_printf(p->arena, "%s%-*s", place, gap_size, ","), "",
                        &s->sql));
    struct ast_target_list *columns = &s->sql->tree->select.targets;
    if (s->sql->tree->kind == AST_UNSUPPORTED) {
        return STATUS_OK;
    }
    const struct ast_expr *root = columns->count == 2 ? columns->items[0].expr : NULL;
    while (root != NULL && (root->kind == AST_SUBSCRIPT || root->kind == AST_SLICE ||
                            root->kind == AST_FIELD)) {
        root = root->args.items[0];
    }
    if (root == NULL || root->kind != AST_COLUMN) {
        return pl__syntax_error(p, "syntax error");
    }
    columns->items[1].place = columns->items[0].expr;
    *columns = (struct ast_target_list){1, &columns->items[1]};
    return STATUS_OK;
}

enum status
pl__read_assignment(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_token *first = p->at;
    s->kind = PL_ASSIGN;
    TRY(read_target(p, &s->targets));
    TRY(pl__take(p, ":= =") ? pl__expression(p, ";", &s->sql)
                            : read_assignment_to_part(p, first, s));
    s->sql->text = pl__text(p, first, p->at);
    s->sql->noun = "PL/pgSQL assignment";
    if (s->targets->field == NULL && !s->targets->variable->is_dynamic) {
        s->sql->variables.assigned_param = s->targets->variable->no + 1;
    }
    return STATUS_OK;
}

/* ---- statements ---- */

static enum status
read_into(struct pl_parser *p, struct pl_statement *s)
{
    if (s->targets != NULL) {
        return pl__syntax_error(p, "INTO specified more than once");
    }
    p->at++;
    s->is_strict = pl__take(p, "STRICT");
    return pl__targets(p, &s->targets);
}

/* Only the rows that INTO looks at are computed and locked. */
static void
limit_rows(struct pl_parser *p, const struct pl_statement *s)
{
    struct ast_statement *tree = s->sql->tree;
    if (s->targets != NULL && tree->kind == AST_SELECT && tree->select.limit == NULL) {
        tree->select.limit = s->sql->limit = arena_new(p->arena, struct ast_expr);
        *tree->select.limit =
            (struct ast_expr){.kind = AST_INTEGER, .integer = 1 + s->is_strict};
    }
}

static bool
defines_routine(const struct pl_token *first)
{
    return pl__is(first, "CREATE") &&
           pl__is(pl__is(first + 1, "OR") && pl__is(first + 2, "REPLACE") ? first + 3
                                                                          : first + 1,
                  "FUNCTION PROCEDURE");
}

/* The END of BEGIN ATOMIC follows ATOMIC or a semicolon, which that of a CASE never does. */
static const struct pl_token *
skip_atomic_body(const struct pl_token *first)
{
    const struct pl_token *at = pl__find(first, "BEGIN");
    while (pl__is(at, "BEGIN") && !pl__is(at + 1, "ATOMIC")) {
        at = pl__find(at + 1, "BEGIN");
    }
    if (!pl__is(at, "BEGIN")) {
        return first;
    }
    for (at += 2; at->text.size > 0 && !pl__is(at, "END");) {
        at = pl__find(at, "");
        at += at->text.size > 0;
    }
    return at;
}

enum status
pl__read_sql(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_token *first = p->at;
    const bool defines = defines_routine(first);
    s->kind = pl__is(first, "CALL") ? PL_CALL : pl__is(first, "DO") ? PL_DO : PL_SQL;
    p->at = defines ? skip_atomic_body(first) : first;
    TRY(skip_to(p, ";", "statement"));
    const struct pl_token *end = p->at;
    char *text = pl__text(p, first, end);
    for (p->at = s->kind == PL_CALL || defines ? end : first + 1; p->at < end;) {
        const struct pl_token *into = p->at;
        if (!pl__is(into, "INTO") || pl__is(into - 1, "INSERT MERGE . AS")) {
            p->at++;
            continue;
        }
        TRY(read_into(p, s));
        memset(text + (into->text.data - first->text.data), ' ',
               strlen(pl__text(p, into, p->at)));
    }
    for (size_t size = strlen(text); size > 0 && text[size - 1] == ' ';) {
        text[--size] = '\0';
    }
    TRY(add_sql(p, first, text, 0, &s->sql));
    limit_rows(p, s);
    return STATUS_OK;
}

enum status
pl__read_perform(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_token *first = ++p->at;
    s->kind = PL_PERFORM;
    p->at = pl__find(first, "");
    return add_sql(p, first, arena_printf(p->arena, "SELECT %s", pl__text(p, first, p->at)),
                   strlen("SELECT "), &s->sql);
}

static enum status
read_dynamic_text(struct pl_parser *p, const char *ends, struct pl_statement *s)
{
    p->at++;
    s->is_dynamic = p->program->has_dynamic_sql = true;
    return pl__expression(p, ends, &s->sql);
}

enum status
pl__read_execute(struct pl_parser *p, struct pl_statement *s)
{
    s->kind = PL_EXECUTE;
    TRY(read_dynamic_text(p, "; INTO USING", s));
    for (;;) {
        if (pl__is(p->at, "INTO")) {
            TRY(read_into(p, s));
        } else if (s->arguments == NULL && pl__take(p, "USING")) {
            TRY(pl__expressions(p, "; INTO ,", &s->arguments));
        } else {
            return STATUS_OK;
        }
    }
}

enum status
pl__query(struct pl_parser *p, const char *end, struct pl_sql **sql_out)
{
    const struct pl_token *first = p->at;
    TRY(skip_to(p, end, "statement"));
    return add_sql(p, first, pl__text(p, first, p->at), 0, sql_out);
}

enum status
pl__rows(struct pl_parser *p, const char *end, struct pl_statement *s)
{
    if (!pl__is(p->at, "EXECUTE")) {
        return pl__query(p, end, &s->sql);
    }
    TRY(read_dynamic_text(p, arena_printf(p->arena, "%s USING", end), s));
    return pl__take(p, "USING")
               ? pl__expressions(p, arena_printf(p->arena, "%s ,", end), &s->arguments)
               : STATUS_OK;
}
