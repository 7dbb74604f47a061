/* parse_cursor.c: bound cursors, OPEN, FETCH, MOVE, CLOSE and FOR over a cursor.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse_limits.h"
#include "sql/plpgsql/parser.h"

static enum status
read_scroll(struct pl_parser *p, enum ast_choice *scroll_out)
{
    if (pl__take(p, "NO")) {
        *scroll_out = AST_CHOICE_NO;
        return pl__expect(p, "SCROLL");
    }
    *scroll_out = pl__take(p, "SCROLL") ? AST_CHOICE_YES : AST_CHOICE_DEFAULT;
    return STATUS_OK;
}

/* The argument that has this name, from 0; argument_count: none has. */
static unsigned
argument_no(const struct pl_bound_cursor *bound, const char *name)
{
    const struct pl_variable *one = bound->arguments;
    unsigned no = 0;
    for (; no < bound->argument_count && strcmp(one->declared.name, name) != 0; no++) {
        one = one->next;
    }
    return no;
}

static enum status
declare_arguments(struct pl_parser *p, struct pl_bound_cursor *bound)
{
    const struct variable_name *outer = p->names;
    do {
        const char *name;
        struct pl_variable read = {0};
        TRY(pl__new_name(p, outer, &name));
        TRY(pl__type(p, name, &read));
        struct pl_variable *variable = pl__add_variable(p, name, read.declared.type);
        variable->declared = read.declared;
        variable->columns = read.columns;
        variable->relation = read.relation;
        bound->arguments = bound->argument_count++ == 0 ? variable : bound->arguments;
        TRY(pl__check_size(p));
    } while (pl__take(p, ","));
    return pl__expect(p, ")");
}

static enum status
read_bound_cursor(struct pl_parser *p, struct pl_bound_cursor *bound)
{
    TRY(read_scroll(p, &bound->scroll));
    TRY(pl__expect(p, "CURSOR"));
    TRY(pl__take(p, "(") ? declare_arguments(p, bound) : STATUS_OK);
    TRY(pl__expect(p, "FOR IS"));
    return pl__query(p, ";", &bound->query);
}

/* Only the query sees the arguments. The name of the cursor is their label. */
enum status
pl__declare_cursor(struct pl_parser *p, const char *name)
{
    struct pl_bound_cursor *bound = arena_new(p->arena, struct pl_bound_cursor);
    const struct pl_enclosing enclosing = {.outer = p->enclosing, .label = name};
    const struct variable_name *names = p->names;
    p->enclosing = &enclosing;
    enum status status = read_bound_cursor(p, bound);
    p->enclosing = enclosing.outer;
    p->names = names;
    pl__add_variable(p, name, TYPE_REFCURSOR)->bound = bound;
    return status;
}

/* The variable that the names from `at` on begin with, or NULL. *end_out is the token after. */
static const struct pl_variable *
variable_at(struct pl_parser *p, const struct pl_token *at, const struct pl_token **end_out)
{
    const char *names[2];
    unsigned count = 0, taken = 0;
    *end_out = at;
    if (!pl__is_name(at)) {
        return NULL;
    }
    names[count++] = parse_name_of(at->text, p->arena);
    if (pl__is(at + 1, ".") && pl__is_name(at + 2)) {
        names[count++] = parse_name_of(at[2].text, p->arena);
    }
    const struct variable_name *found = variable_find(p->names, names, count, &taken);
    *end_out = at + (taken == 2 ? 3 : 1);
    return found != NULL ? pl__variable(p->program, found->no) : NULL;
}

static enum status
read_cursor_variable(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_token *first = p->at, *end;
    const struct pl_variable *variable = s->cursor.variable = variable_at(p, p->at, &end);
    if (variable == NULL) {
        return end == p->at ? pl__syntax_error(p, "syntax error")
                            : pl__fail_at(p, first, SQLSTATE_SYNTAX_ERROR,
                                          "\"%s\" is not a known variable",
                                          parse_name_of(p->at->text, p->arena));
    }
    p->at = end;
    if (pl__is(end, ". [") || type_is_row(variable->declared.type)) {
        return pl__fail_at(p, first, SQLSTATE_DATATYPE_MISMATCH,
                           "cursor variable must be a simple variable");
    }
    return variable->declared.type == TYPE_REFCURSOR
               ? STATUS_OK
               : pl__fail_at(p, first, SQLSTATE_DATATYPE_MISMATCH,
                             "variable \"%s\" must be of type cursor or refcursor",
                             variable->declared.name);
}

/* `no` is the place of the value, unless it has a name. */
static enum status
read_argument(struct pl_parser *p, const struct pl_variable *cursor, unsigned no,
              struct pl_sql **values)
{
    const struct pl_token *first = p->at;
    const char *name;
    if (pl__is_name(p->at) && pl__is(p->at + 1, ":=")) {
        TRY(pl__name(p, &name));
        p->at++;
        no = argument_no(cursor->bound, name);
        if (no == cursor->bound->argument_count) {
            return pl__fail_at(p, first, SQLSTATE_SYNTAX_ERROR,
                               "cursor \"%s\" has no argument named \"%s\"",
                               cursor->declared.name, name);
        }
    }
    if (values[no] != NULL) {
        return pl__fail_at(
            p, first, SQLSTATE_SYNTAX_ERROR,
            "value for parameter \"%s\" of cursor \"%s\" specified more than once",
            pl__variable(p->program, cursor->bound->arguments->no + no)->declared.name,
            cursor->declared.name);
    }
    return pl__expression(p, ", )", &values[no]);
}

/* s->arguments get the order of the declaration. */
static enum status
read_arguments(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_variable *cursor = s->cursor.variable;
    const unsigned count = cursor->bound->argument_count;
    s->sql = cursor->bound->query;
    s->cursor.scroll = cursor->bound->scroll;
    const struct pl_token *first = p->at;
    if (pl__take(p, "(") != (count > 0)) {
        return pl__fail_at(p, first, SQLSTATE_SYNTAX_ERROR, "cursor \"%s\" has %sarguments",
                           cursor->declared.name, count > 0 ? "" : "no ");
    }
    struct pl_sql **values = arena_array(p->arena, struct pl_sql *, count + 1);
    for (unsigned no = 0; no < count; no++) {
        TRY(read_argument(p, cursor, no, values));
        if (!pl__take(p, no + 1 < count ? "," : ")")) {
            return pl__fail_at(
                p, p->at, SQLSTATE_SYNTAX_ERROR, "%s arguments for cursor \"%s\"",
                no + 1 < count ? "not enough" : "too many", cursor->declared.name);
        }
    }
    for (unsigned no = 0; no < count; no++) {
        values[no]->next = values[no + 1];
    }
    s->arguments = values[0];
    return STATUS_OK;
}

bool
pl__is_cursor_loop(struct pl_parser *p)
{
    const struct pl_token *in = pl__find(p->at, "IN LOOP"), *end;
    const struct pl_variable *variable = pl__is(in, "IN") ? variable_at(p, in + 1, &end) : NULL;
    return variable != NULL && variable->declared.type == TYPE_REFCURSOR;
}

enum status
pl__read_cursor_loop(struct pl_parser *p, struct pl_statement *s)
{
    const char *name;
    s->kind = PL_FOR_CURSOR;
    TRY(pl__name(p, &name));
    if (!pl__take(p, "IN")) {
        return pl__fail_at(p, p->at - 1, SQLSTATE_SYNTAX_ERROR,
                           "cursor FOR loop must have only one target variable");
    }
    const struct pl_token *cursor = p->at;
    TRY(read_cursor_variable(p, s));
    if (s->cursor.variable->bound == NULL) {
        return pl__fail_at(p, cursor, SQLSTATE_SYNTAX_ERROR,
                           "cursor FOR loop must use a bound cursor variable");
    }
    TRY(read_arguments(p, s));
    s->targets = arena_new(p->arena, struct pl_target);
    s->targets->variable = pl__add_variable(p, name, TYPE_RECORD);
    return STATUS_OK;
}

enum status
pl__read_open(struct pl_parser *p, struct pl_statement *s)
{
    p->at++;
    s->kind = PL_OPEN;
    TRY(read_cursor_variable(p, s));
    if (s->cursor.variable->bound != NULL) {
        return read_arguments(p, s);
    }
    TRY(read_scroll(p, &s->cursor.scroll));
    TRY(pl__take(p, "FOR") ? STATUS_OK : pl__syntax_error(p, "syntax error, expected \"FOR\""));
    return pl__rows(p, ";", s);
}

/* False: the next word is none of those that give the direction and the count by themselves. */
static bool
take_step(struct pl_parser *p, struct pl_cursor_use *use)
{
    static const struct {
        const char *word;
        enum ast_fetch_direction direction;
        int64_t count;
    } steps[] = {{"NEXT", AST_FETCH_FORWARD, 1},
                 {"PRIOR", AST_FETCH_BACKWARD, 1},
                 {"FIRST", AST_FETCH_ABSOLUTE, 1},
                 {"LAST", AST_FETCH_ABSOLUTE, -1}};
    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        if (pl__take(p, steps[i].word)) {
            use->direction = steps[i].direction;
            use->count = steps[i].count;
            return true;
        }
    }
    return false;
}

/* Up to FROM or IN. *is_many_out: it may pass more than one row. */
static enum status
read_direction(struct pl_parser *p, struct pl_statement *s, bool *is_many_out)
{
    *is_many_out = false;
    if (take_step(p, &s->cursor)) {
        return STATUS_OK;
    }
    if (pl__is(p->at, "ABSOLUTE RELATIVE")) {
        s->cursor.direction =
            pl__is(p->at++, "ABSOLUTE") ? AST_FETCH_ABSOLUTE : AST_FETCH_RELATIVE;
        return pl__expression(p, "FROM IN", &s->sql);
    }
    s->cursor.direction = pl__is(p->at, "BACKWARD") ? AST_FETCH_BACKWARD : AST_FETCH_FORWARD;
    pl__take(p, "FORWARD BACKWARD");
    *is_many_out = !pl__is(p->at, "FROM IN");
    if (pl__take(p, "ALL")) {
        s->cursor.count = INT64_MAX;
        return STATUS_OK;
    }
    return *is_many_out ? pl__expression(p, "FROM IN", &s->sql) : STATUS_OK;
}

enum status
pl__read_fetch(struct pl_parser *p, struct pl_statement *s)
{
    const struct pl_token *first = p->at, *end;
    bool is_many = false;
    s->kind = pl__is(p->at++, "FETCH") ? PL_FETCH : PL_MOVE;
    s->cursor = (struct pl_cursor_use){.direction = AST_FETCH_FORWARD, .count = 1};
    if (variable_at(p, p->at, &end) == NULL) {
        TRY(read_direction(p, s, &is_many));
        TRY(pl__take(p, "FROM IN") ? STATUS_OK : pl__syntax_error(p, "expected FROM or IN"));
    }
    TRY(read_cursor_variable(p, s));
    if (s->kind == PL_MOVE) {
        return STATUS_OK;
    }
    TRY(pl__expect(p, "INTO"));
    TRY(pl__targets(p, &s->targets));
    return is_many ? pl__fail_at(p, first, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                 "FETCH statement cannot return multiple rows")
                   : STATUS_OK;
}

enum status
pl__read_close(struct pl_parser *p, struct pl_statement *s)
{
    p->at++;
    s->kind = PL_CLOSE;
    return read_cursor_variable(p, s);
}
