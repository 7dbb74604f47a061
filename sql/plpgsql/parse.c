/* parse.c: the body, blocks, and the statements that direct the flow.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/parse/parse_limits.h"
#include "sql/plpgsql/parser.h"

#include <strings.h>

#define VARIABLE_USE_BYTES 24U /* each variable is a parameter of every statement */

enum status
pl__check_size(struct pl_parser *p)
{
    const size_t text_count = p->routine->texts.size / sizeof(struct sql_prepared *);
    const size_t limit_bytes = p->arena->budget_bytes;
    return arena_is_spent(p->arena) ||
                   (limit_bytes != 0 &&
                    text_count * p->program->variable_count * VARIABLE_USE_BYTES > limit_bytes)
               ? sql_out_of_memory(p->cx)
               : waiter_progress(1000, p->diag);
}

/* ---- branches ---- */

static enum status
read_branches(struct pl_parser *p, struct pl_statement *s, const char *again, const char *last)
{
    struct pl_branch **end = &s->branches;
    do {
        struct pl_branch *branch = *end = arena_new(p->arena, struct pl_branch);
        TRY(s->targets != NULL ? pl__case_test(p, s->targets->variable, &branch->condition)
                               : pl__expression(p, "THEN", &branch->condition));
        p->at++;
        TRY(pl__statements(p, &branch->body));
        end = &branch->next;
    } while (pl__take(p, again));
    if (pl__take(p, "ELSE")) {
        *end = arena_new(p->arena, struct pl_branch);
        TRY(pl__statements(p, &(*end)->body));
    }
    TRY(pl__expect(p, "END"));
    return pl__expect(p, last);
}

static enum status
read_if(struct pl_parser *p, struct pl_statement *s)
{
    p->at++;
    s->kind = PL_IF;
    return read_branches(p, s, "ELSIF ELSEIF", "IF");
}

static enum status
read_case(struct pl_parser *p, struct pl_statement *s)
{
    p->at++;
    s->kind = PL_CASE;
    if (!pl__is(p->at, "WHEN")) {
        TRY(pl__expression(p, "WHEN", &s->sql));
        s->targets = arena_new(p->arena, struct pl_target);
        s->targets->variable = pl__add_variable(p, "", TYPE_RECORD);
    }
    p->at++;
    return read_branches(p, s, "WHEN", "CASE");
}

/* ---- blocks and loops ---- */

static enum status
read_block(struct pl_parser *p, struct pl_statement *s)
{
    s->kind = PL_BLOCK;
    TRY(pl__declarations(p, &s->block));
    s->line = p->at->line;
    TRY(pl__expect(p, "BEGIN"));
    TRY(pl__statements(p, &s->body));
    TRY(pl__take(p, "EXCEPTION") ? pl__handlers(p, &s->block) : STATUS_OK);
    return pl__expect(p, "END");
}

/* After "FOR name IN". The bounds cannot see the new variable. */
static enum status
read_integer_range(struct pl_parser *p, const char *name, struct pl_statement *s)
{
    s->kind = PL_FOR_INTEGERS;
    s->is_reverse = pl__take(p, "REVERSE");
    TRY(pl__expression(p, "..", &s->sql));
    p->at++;
    TRY(pl__expression(p, "LOOP BY", &s->arguments));
    TRY(pl__take(p, "BY") ? pl__expression(p, "LOOP", &s->arguments->next) : STATUS_OK);
    s->targets = arena_new(p->arena, struct pl_target);
    s->targets->variable = pl__add_variable(p, name, TYPE_INT4);
    return STATUS_OK;
}

static enum status
read_for(struct pl_parser *p, struct pl_statement *s)
{
    if (pl__is_cursor_loop(p)) {
        return pl__read_cursor_loop(p, s);
    }
    if (pl__is(pl__find(p->at, ".. LOOP"), "..")) {
        const char *name;
        TRY(pl__name(p, &name));
        TRY(pl__expect(p, "IN"));
        return read_integer_range(p, name, s);
    }
    const struct pl_token *first = p->at;
    if (pl__targets(p, &s->targets) != STATUS_OK) {
        diag_clear(p->diag);
        return pl__fail_at(
            p, first, SQLSTATE_SYNTAX_ERROR,
            "loop variable of loop over rows must be a record variable or list of "
            "scalar variables");
    }
    TRY(pl__expect(p, "IN"));
    s->kind = pl__is(p->at, "EXECUTE") ? PL_FOR_EXECUTE : PL_FOR_QUERY;
    return pl__rows(p, "LOOP", s);
}

static enum status
read_slice_dimensions(struct pl_parser *p, unsigned *count_out)
{
    const struct slice digits = p->at->text;
    uint64_t count = 0;
    size_t at = 0;
    while (at < digits.size && digits.data[at] >= '0' && digits.data[at] <= '9' &&
           count <= INT32_MAX) {
        count = count * 10 + (unsigned)(digits.data[at++] - '0');
    }
    if (at == 0 || at < digits.size || count > INT32_MAX) {
        return pl__syntax_error(p, "syntax error");
    }
    p->at++;
    *count_out = (unsigned)count;
    return STATUS_OK;
}

static enum status
read_foreach(struct pl_parser *p, struct pl_statement *s)
{
    s->kind = PL_FOREACH;
    TRY(pl__targets(p, &s->targets));
    TRY(pl__take(p, "SLICE") ? read_slice_dimensions(p, &s->slice_dimensions) : STATUS_OK);
    TRY(pl__expect(p, "IN"));
    TRY(pl__expect(p, "ARRAY"));
    return pl__expression(p, "LOOP", &s->sql);
}

static enum status
read_loop(struct pl_parser *p, struct pl_statement *s)
{
    s->kind = PL_LOOP;
    if (pl__take(p, "WHILE")) {
        s->kind = PL_WHILE;
        TRY(pl__expression(p, "LOOP", &s->sql));
    } else if (pl__take(p, "FOR")) {
        TRY(read_for(p, s));
    } else if (pl__take(p, "FOREACH")) {
        TRY(read_foreach(p, s));
    }
    TRY(pl__expect(p, "LOOP"));
    TRY(pl__statements(p, &s->body));
    TRY(pl__expect(p, "END"));
    return pl__expect(p, "LOOP");
}

static enum status
read_end_label(struct pl_parser *p, const char *label)
{
    const char *written;
    if (!pl__is_name(p->at)) {
        return STATUS_OK;
    }
    TRY(pl__name(p, &written));
    if (label == NULL) {
        return pl__fail_at(p, p->at - 1, SQLSTATE_SYNTAX_ERROR,
                           "end label \"%s\" specified for unlabeled block", written);
    }
    return strcmp(written, label) == 0
               ? STATUS_OK
               : pl__fail_at(p, p->at - 1, SQLSTATE_SYNTAX_ERROR,
                             "end label \"%s\" differs from block's label \"%s\"", written,
                             label);
}

/* A block or a loop: it may have a label, and its names end with it. */
static enum status
read_scope(struct pl_parser *p, struct pl_statement *s)
{
    struct pl_enclosing enclosing = {.outer = p->enclosing, .statement = s};
    const struct variable_name *names = p->names;
    if (pl__take(p, "<")) {
        TRY(pl__expect(p, "<"));
        TRY(pl__name(p, &enclosing.label));
        TRY(pl__expect(p, ">"));
        TRY(pl__expect(p, ">"));
    }
    bool is_outermost = p->enclosing->statement == NULL;
    s->line = p->at->line;
    p->enclosing = &enclosing;
    enum status status =
        is_outermost || pl__is(p->at, "DECLARE BEGIN") ? read_block(p, s) : read_loop(p, s);
    p->enclosing = enclosing.outer;
    p->names = names;
    return status == STATUS_OK ? read_end_label(p, enclosing.label) : status;
}

static enum status
read_exit(struct pl_parser *p, struct pl_statement *s)
{
    const char *label = NULL;
    const struct pl_enclosing *left = p->enclosing;
    s->kind = pl__is(p->at++, "EXIT") ? PL_EXIT : PL_CONTINUE;
    TRY(pl__is(p->at, "; WHEN") ? STATUS_OK : pl__name(p, &label));
    while (left->statement != NULL &&
           (label == NULL ? left->statement->kind == PL_BLOCK
                          : left->label == NULL || strcmp(left->label, label) != 0)) {
        left = left->outer;
    }
    s->left = left->statement;
    if (s->left == NULL && label != NULL) {
        return pl__fail_at(
            p, p->at - 1, SQLSTATE_SYNTAX_ERROR,
            "there is no label \"%s\" attached to any block or loop enclosing this "
            "statement",
            label);
    }
    if (s->left == NULL) {
        return pl__fail_at(p, p->at - 1, SQLSTATE_SYNTAX_ERROR, "%s",
                           s->kind == PL_EXIT
                               ? "EXIT cannot be used outside a loop, unless it has a label"
                               : "CONTINUE cannot be used outside a loop");
    }
    if (s->kind == PL_CONTINUE && s->left->kind == PL_BLOCK) {
        return pl__fail_at(p, p->at - 1, SQLSTATE_SYNTAX_ERROR,
                           "block label \"%s\" cannot be used in CONTINUE", label);
    }
    return pl__take(p, "WHEN") ? pl__expression(p, ";", &s->sql) : STATUS_OK;
}

/* ---- RETURN ---- */

/* Why the statement takes no expression; NULL: it needs one. */
static const char *
without_value(const struct user_function *function, const struct pl_statement *s)
{
    return s->kind == PL_RETURN && function->returns_set ? "function returning set"
           : function->output_count > 0                  ? "function with OUT parameters"
           : function->kind == ROUTINE_PROCEDURE         ? "a procedure"
           : s->kind == PL_RETURN && pl__returns_nothing(function) ? "function returning void"
                                                                   : NULL;
}

static enum status
read_return(struct pl_parser *p, struct pl_statement *s)
{
    const struct user_function *function = p->routine->function;
    p->at++;
    s->kind = pl__take(p, "NEXT")    ? PL_RETURN_NEXT
              : pl__take(p, "QUERY") ? PL_RETURN_QUERY
                                     : PL_RETURN;
    if (s->kind != PL_RETURN && !function->returns_set) {
        return pl__fail_at(p, p->at - 2, SQLSTATE_DATATYPE_MISMATCH,
                           "cannot use RETURN %s in a non-SETOF function",
                           s->kind == PL_RETURN_NEXT ? "NEXT" : "QUERY");
    }
    if (s->kind == PL_RETURN_QUERY) {
        return pl__rows(p, ";", s);
    }
    const char *reason = without_value(function, s);
    if (reason == NULL) {
        return pl__expression(p, ";", &s->sql);
    }
    if (pl__is(p->at, ";")) {
        return STATUS_OK;
    }
    pl__fail_at(p, p->at,
                function->kind == ROUTINE_PROCEDURE && function->output_count == 0
                    ? SQLSTATE_SYNTAX_ERROR
                    : SQLSTATE_DATATYPE_MISMATCH,
                "RETURN%s cannot have a parameter in %s", s->kind == PL_RETURN ? "" : " NEXT",
                reason);
    if (s->kind == PL_RETURN && function->returns_set) {
        diag_hint(p->diag, "Use RETURN NEXT or RETURN QUERY.");
    }
    return STATUS_INVALID;
}

/* ---- all statements ---- */

static enum status
read_commit(struct pl_parser *p, struct pl_statement *s)
{
    s->kind = pl__is(p->at++, "COMMIT") ? PL_COMMIT : PL_ROLLBACK;
    if (pl__take(p, "AND")) {
        s->chains = !pl__take(p, "NO");
        TRY(pl__expect(p, "CHAIN"));
    }
    return p->routine->is_checked ? routine_require_commits(p->cx) : STATUS_OK;
}

static bool
is_assignment(const struct pl_token *token)
{
    while (pl__is_name(token) && pl__is(token + 1, ".")) {
        token += 2;
    }
    return pl__is_name(token) && pl__is(token + 1, ":= = [");
}

static pl_read_fn *
reader_of(const struct pl_token *token)
{
    static const struct {
        const char *words;
        pl_read_fn *read;
    } readers[] = {
        {"< DECLARE BEGIN LOOP WHILE FOR FOREACH", read_scope},
        {"IF", read_if},
        {"CASE", read_case},
        {"EXIT CONTINUE", read_exit},
        {"RETURN", read_return},
        {"RAISE", pl__read_raise},
        {"ASSERT", pl__read_assert},
        {"GET", pl__read_diagnostics},
        {"PERFORM", pl__read_perform},
        {"EXECUTE", pl__read_execute},
        {"OPEN", pl__read_open},
        {"FETCH MOVE", pl__read_fetch},
        {"CLOSE", pl__read_close},
        {"COMMIT ROLLBACK", read_commit},
    };
    if (is_assignment(token)) {
        return pl__read_assignment;
    }
    for (size_t i = 0; i < ARRAY_SIZE(readers); i++) {
        if (pl__is(token, readers[i].words)) {
            return readers[i].read;
        }
    }
    return pl__read_sql;
}

enum status
pl__statements(struct pl_parser *p, struct pl_statement **list_out)
{
    TRY(thread_check_stack(p->diag));
    while (p->at->text.size > 0 && !pl__is(p->at, "END ELSE ELSIF ELSEIF WHEN EXCEPTION")) {
        if (!pl__take(p, "NULL")) {
            struct pl_statement *s = *list_out = arena_new(p->arena, struct pl_statement);
            s->line = p->at->line;
            TRY(reader_of(p->at)(p, s));
            list_out = &s->next;
        }
        TRY(pl__expect(p, ";"));
        TRY(pl__check_size(p));
    }
    return STATUS_OK;
}

/* The directives of a body take precedence. */
static void
read_settings(struct pl_parser *p)
{
    const struct settings *settings = session_settings(p->session);
    const char *conflict = settings_get(settings, "plpgsql.variable_conflict");
    p->conflict = strcmp(conflict, "use_variable") == 0 ? CONFLICT_USES_VARIABLE
                  : strcmp(conflict, "use_column") == 0 ? CONFLICT_USES_COLUMN
                                                        : CONFLICT_IS_ERROR;
    p->program->prints_strict_params =
        strcmp(settings_get(settings, "plpgsql.print_strict_params"), "on") == 0;
}

static enum status
read_directive(struct pl_parser *p)
{
    if (pl__take(p, "print_strict_params")) {
        p->program->prints_strict_params = pl__is(p->at, "on");
        return pl__expect(p, "on off");
    }
    if (pl__take(p, "option")) { /* PostgreSQL prints its tree to the server's stdout */
        return pl__expect(p, "dump");
    }
    TRY(pl__expect(p, "variable_conflict"));
    p->conflict = pl__is(p->at, "use_variable") ? CONFLICT_USES_VARIABLE
                  : pl__is(p->at, "use_column") ? CONFLICT_USES_COLUMN
                                                : CONFLICT_IS_ERROR;
    return pl__expect(p, "error use_variable use_column");
}

/* May the token lead to more of NEW or OLD than a field that is named behind it? A name with
 * Unicode escapes might be theirs. */
static bool
may_use_whole_row(const struct pl_token *token)
{
    const char *text = (const char *)token->text.data;
    if (pl__is(token, "return")) {
        return !pl__is(token + 1, "new old null") || !pl__is(token + 2, ";");
    }
    return (text[0] == '$' && pl__is_name(token)) || strncasecmp(text, "u&", 2) == 0;
}

/* It goes by tokens, so a column or a variable that is called "new" only adds to the loads. */
static const char **
find_row_fields(struct pl_parser *p, const struct pl_token *first)
{
    unsigned count = 0;
    for (const struct pl_token *token = first; token < p->at; token++) {
        count += pl__is(token, ".");
    }
    const char **fields = arena_array(p->arena, const char *, count + 1), **next = fields;
    for (const struct pl_token *token = first; token < p->at; token++) {
        if (may_use_whole_row(token)) {
            return NULL;
        }
        if (!pl__is(token, "new old \"new\" \"old\"") ||
            (token > first && pl__is(token - 1, "return"))) {
            continue;
        }
        if (!pl__is(token + 1, ".") || !parse_is_name(token[2].text)) {
            return NULL;
        }
        *next++ = parse_name_of(token[2].text, p->arena);
    }
    return fields;
}

static enum status
read_program(struct pl_parser *p)
{
    const struct user_function *function = p->routine->function;
    function = function->declared != NULL ? function->declared : function;
    struct buf signature = BUF_EMPTY;
    enum status status = function->schema_name == NULL
                             ? STATUS_OK
                             : user_function_show(p->cx, function, true, &signature);
    p->program->signature = signature.size == 0
                                ? function->func.name
                                : arena_strndup(p->arena, signature.data, signature.size);
    buf_deinit(&signature);
    TRY(status);
    if (p->session != NULL) {
        read_settings(p);
    }
    while (pl__take(p, "#")) {
        TRY(read_directive(p));
    }
    const struct pl_token *first = p->at;
    pl__add_parameters(p);
    p->program->block = arena_new(p->arena, struct pl_statement);
    TRY(read_scope(p, p->program->block));
    pl__take(p, ";");
    pl__add_system_columns(p, first);
    if (function->func.result == TYPE_TRIGGER && !p->program->prints_strict_params) {
        p->program->row_fields = find_row_fields(p, first);
    }
    return p->at->text.size == 0 ? STATUS_OK : pl__syntax_error(p, "syntax error");
}

enum status
pl__read(struct pl_parser *p)
{
    struct routine *routine = p->routine;
    const struct pl_enclosing function = {.label = routine->function->func.name};
    struct buf tokens = BUF_EMPTY;
    enum status status = pl__tokenize(p->cx, routine->function->body, &tokens);
    p->program = routine->program = arena_new(p->arena, struct pl_program);
    p->diag = p->cx->diag;
    p->at = (const struct pl_token *)tokens.data;
    p->enclosing = &function;
    p->variables_end = &p->program->variables;
    if (status == STATUS_OK) {
        status = read_program(p);
    }
    if (status != STATUS_OK && !routine__place_error(routine, p->diag)) {
        routine__add_context(p->diag, "compilation of PL/pgSQL function \"%s\" near line %d",
                             function.label, p->at->line);
    }
    p->enclosing = NULL;
    buf_deinit(&tokens);
    return status;
}

enum status
plpgsql_read(struct sql_session *session, struct routine *routine)
{
    return pl__read(&(struct pl_parser){.cx = session_context(session),
                                        .session = session,
                                        .routine = routine,
                                        .arena = &routine->arena});
}

bool
plpgsql_has_dynamic_sql(const struct pl_program *program)
{
    return program->has_dynamic_sql;
}

const char *const *
plpgsql_row_fields(const struct pl_program *program)
{
    return program->row_fields;
}
