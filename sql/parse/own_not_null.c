/* own_not_null.c: the forms of NOT NULL that pg_dump 18 writes. They are found and blanked as
 * those of own_forms.c are:
 *
 *   [CONSTRAINT name] NOT NULL column [NOT VALID] [NO INHERIT]   in CREATE TABLE and after ADD
 *   column type NOT NULL NO INHERIT
 *
 * The grammar sees the first as CHECK(column). The mark of a column holds for all rows and all
 * children, so NOT VALID and NO INHERIT make a CHECK (column IS NOT NULL) instead.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/own_forms.h"

#include <string.h>

/* Takes "[CONSTRAINT name] NOT NULL". *start_out is the word NOT. */
static bool
take_not_null(struct slice *text_io, const uint8_t **start_out)
{
    struct slice text = *text_io;
    if (parse__take(&text, "constraint") && !parse_is_name(parse_next_token(&text))) {
        return false;
    }
    *start_out = parse__peek(text).data;
    if (!parse__take(&text, "not") || !parse__take(&text, "null")) {
        return false;
    }
    *text_io = text;
    return true;
}

static bool
take_no_inherit(struct slice *text)
{
    return parse__take(text, "no") && parse__take(text, "inherit");
}

/* `copy` is that of `text`. */
static bool
blank_of_table(struct slice text, char *copy)
{
    static const char opening[] = "CHECK(";
    const uint8_t *const first = text.data, *start;
    const struct slice name =
        take_not_null(&text, &start) ? parse_next_token(&text) : (struct slice){0};
    if (!parse_is_name(name)) {
        return false;
    }
    char *to = copy + (start - first);
    memset(to, ' ', (size_t)(text.data - start));
    to = mempcpy(mempcpy(to, opening, sizeof(opening) - 1), name.data, name.size);
    *to = ')';
    return true;
}

static bool
blank_of_column(struct slice text, char *copy)
{
    const uint8_t *const first = text.data, *start;
    const uint8_t *const from = take_not_null(&text, &start) ? text.data : NULL;
    const bool found = from != NULL && take_no_inherit(&text);
    if (found) {
        memset(copy + (from - first), ' ', (size_t)(text.data - from));
    }
    return found;
}

/* Takes all up to the word TABLE of a statement that begins with `verb`. */
static bool
take_head(struct slice *text, const char *verb)
{
    if (!parse__take(text, verb)) {
        return false;
    }
    (void)(parse__take(text, "global") || parse__take(text, "local"));
    (void)(parse__take(text, "temporary") || parse__take(text, "temp") ||
           parse__take(text, "unlogged") || parse__take(text, "foreign"));
    return parse__take(text, "table");
}

bool
parse__blank_not_nulls(struct slice statement, char *copy)
{
    struct slice text = statement;
    const bool creates = take_head(&text, "create");
    bool found = false, begins_element = false;
    if (!creates && !take_head(&text, "alter")) {
        return false;
    }
    for (int depth = 0; !parse__is_end(parse__peek(text));) {
        char *const at = copy + (text.data - statement.data);
        if (depth == (int)creates) {
            found |= (begins_element ? blank_of_table : blank_of_column)(text, at);
        }
        const struct slice token = parse_next_token(&text);
        depth += parse__is_word(token, "(") - parse__is_word(token, ")");
        if (creates && depth == 0 &&
            (parse__is_word(token, ")") || parse__is_word(token, "as") ||
             parse__is_word(token, "for"))) {
            break; /* no element follows */
        }
        begins_element = creates ? parse__is_word(token, "(") || parse__is_word(token, ",")
                                 : parse__is_word(token, "add");
    }
    return found;
}

/* Gives what was written behind the NOT NULL of the constraint at `location`, if it is one. */
static bool
read_written(const struct reader *reader, int location, struct slice *rest_out)
{
    const uint8_t *start;
    if (reader->written == NULL || location < 0) {
        return false;
    }
    *rest_out = slice_from_text(reader->written + location);
    return take_not_null(rest_out, &start);
}

static void
make_check(struct arena *arena, const char *column, struct ast_constraint *check)
{
    struct ast_expr *operand = arena_new(arena, struct ast_expr);
    *operand = (struct ast_expr){.kind = AST_COLUMN, .position = check->position};
    operand->column.names[operand->column.name_count++] = column;
    check->kind = AST_CONSTRAINT_CHECK;
    check->check = arena_new(arena, struct ast_expr);
    *check->check = (struct ast_expr){.kind = AST_IS_NOT_NULL, .position = check->position};
    check->check->args.count = 1;
    check->check->args.items = arena_array(arena, struct ast_expr *, 1);
    check->check->args.items[0] = operand;
}

void
parse__finish_not_null(struct reader *reader, int location, struct ast_constraint *check)
{
    struct slice rest;
    if (!read_written(reader, location, &rest)) {
        return;
    }
    const char *column = check->check->kind == AST_COLUMN
                             ? check->check->column.names[0]
                             : parse_name_of(parse__peek(rest), reader->arena);
    if (check->not_valid || check->no_inherit) {
        make_check(reader->arena, column, check);
        return;
    }
    check->kind = AST_CONSTRAINT_NOT_NULL;
    check->columns.count = 1;
    check->columns.items = arena_new(reader->arena, struct ast_name);
    check->columns.items[0] = (struct ast_name){.name = column, .position = check->position};
}

bool
parse__local_not_null(struct reader *reader, const PgQuery__Constraint *node,
                      const char *column, struct ast_constraint *check_out)
{
    struct slice rest;
    if (!read_written(reader, node->location, &rest) || !take_no_inherit(&rest)) {
        return false;
    }
    *check_out = (struct ast_constraint){.name = parse__text(reader, node->conname),
                                         .position = parse__position(reader, node->location),
                                         .no_inherit = true};
    make_check(reader->arena, column, check_out);
    return true;
}
