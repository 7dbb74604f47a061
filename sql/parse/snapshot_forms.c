/* snapshot_forms.c: the syntax of named snapshots, which PostgreSQL's grammar does not have.
 *
 *   CREATE SNAPSHOT [IF NOT EXISTS] name     DROP SNAPSHOT [IF EXISTS] name
 *   RESTORE SNAPSHOT name                    FROM table AS OF SNAPSHOT name [[AS] alias]
 *
 * As in own_forms.c, they are looked for only in a text that the grammar has refused. It then
 * reads a copy in which each such statement is a plain ANALYZE and each such clause is blank.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse_limits.h"
#include "sql/parse/pg_query_adapter.h"

#include <stdlib.h>
#include <string.h>

#define STAND_IN "ANALYZE" /* shorter than the first two words of any form */

struct as_of_clause {
    size_t offset; /* of AS */
    struct slice name;
    bool is_used; /* a table in FROM stands before it */
};

struct snapshot_forms {
    struct slice text;            /* the original */
    struct as_of_clause *clauses; /* in the order of the text */
    size_t clause_count, checked_count;
};

static const struct statement_form {
    const char *verb;
    enum ast_statement_kind kind;
    const char *condition[4], *usage;
} statement_forms[] = {
    {"create", AST_CREATE_SNAPSHOT, {"if", "not", "exists"}, " [IF NOT EXISTS]"},
    {"drop", AST_DROP_SNAPSHOT, {"if", "exists"}, " [IF EXISTS]"},
    {"restore", AST_RESTORE_SNAPSHOT, {NULL}, ""},
};

/* Takes the words, which end with NULL, if the text begins with all of them. */
static bool
take_words(struct slice *text_io, const char *const *words)
{
    struct slice rest = *text_io;
    for (unsigned i = 0; words[i] != NULL; i++) {
        if (!parse__is_word(parse_next_token(&rest), words[i])) {
            return false;
        }
    }
    *text_io = rest;
    return words[0] != NULL;
}

/* Takes the first two words of a statement of these forms. NULL: it is another statement. */
static const struct statement_form *
take_verb(struct slice *text_io)
{
    for (unsigned i = 0; i < ARRAY_SIZE(statement_forms); i++) {
        if (take_words(text_io, (const char *[]){statement_forms[i].verb, "snapshot", NULL})) {
            return &statement_forms[i];
        }
    }
    return NULL;
}

static size_t
offset_of(const struct snapshot_forms *forms, struct slice token)
{
    return (size_t)(token.data - forms->text.data);
}

/* ---- the copy for the grammar ---- */

/* `token` is the one before `*rest_io`. */
static void
blank_clause(struct snapshot_forms *forms, struct slice token, struct slice *rest_io,
             char *plain, struct buf *clauses)
{
    struct slice rest = *rest_io;
    if (!parse__is_word(token, "as") ||
        !take_words(&rest, (const char *[]){"of", "snapshot", NULL})) {
        return;
    }
    struct as_of_clause clause = {offset_of(forms, token), parse_next_token(&rest), false};
    if (parse_is_name(clause.name)) {
        memset(plain + clause.offset, ' ', offset_of(forms, rest) - clause.offset);
        buf_append(clauses, &clause, sizeof(clause));
        *rest_io = rest;
    }
}

/* Takes one statement from the text. True: all of it was replaced. */
static bool
blank_statement(struct snapshot_forms *forms, struct slice *rest_io, char *plain,
                struct buf *clauses)
{
    bool is_own = take_verb(&(struct slice){rest_io->data, rest_io->size}) != NULL;
    struct slice token = parse_next_token(rest_io);
    size_t start = offset_of(forms, token);
    for (; !parse__is_end(token); token = parse_next_token(rest_io)) {
        if (!is_own) {
            blank_clause(forms, token, rest_io, plain, clauses);
        }
    }
    if (is_own) {
        memset(plain + start, ' ', offset_of(forms, token) - start);
        memcpy(plain + start, STAND_IN, sizeof(STAND_IN) - 1);
    }
    return is_own;
}

struct snapshot_forms *
parse__without_snapshot_forms(const char *text, struct arena *arena, const char **plain_io)
{
    struct slice rest = slice_from_text(text);
    if (strcasestr(text, "snapshot") == NULL ||
        parse_limits_check(rest, NULL, &(struct diag){0}) != STATUS_OK) {
        return NULL;
    }
    struct snapshot_forms *forms = arena_new(arena, struct snapshot_forms);
    char *plain = arena_strdup(arena, *plain_io != NULL ? *plain_io : text);
    struct buf clauses = BUF_EMPTY;
    bool has_statement = false;
    forms->text = rest;
    while (rest.size > 0) {
        has_statement |= blank_statement(forms, &rest, plain, &clauses);
    }
    forms->clause_count = clauses.size / sizeof(struct as_of_clause);
    forms->clauses = arena_array(arena, struct as_of_clause, forms->clause_count + 1);
    if (clauses.size > 0) {
        memcpy(forms->clauses, clauses.data, clauses.size);
    }
    buf_deinit(&clauses);
    if (!has_statement && forms->clause_count == 0) {
        return NULL;
    }
    *plain_io = plain;
    return forms;
}

/* ---- completing the tree ---- */

static int
compare_offset(const void *key, const void *clause)
{
    size_t a = *(const size_t *)key, b = ((const struct as_of_clause *)clause)->offset;
    return (a > b) - (a < b);
}

const char *
parse__snapshot_of_table(struct reader *reader, int location)
{
    struct snapshot_forms *forms = reader->snapshot_forms;
    if (forms == NULL || location < 0) {
        return NULL;
    }
    struct slice rest =
        slice_make(forms->text.data + location, forms->text.size - (size_t)location);
    struct slice behind;
    do { /* a name, and the dot behind it */
        (void)parse_next_token(&rest);
        behind = parse_next_token(&rest);
    } while (parse__is_word(behind, "."));
    size_t offset = offset_of(forms, behind);
    struct as_of_clause *clause =
        bsearch(&offset, forms->clauses, forms->clause_count, sizeof(*clause), compare_offset);
    if (clause == NULL) {
        return NULL;
    }
    clause->is_used = true;
    return parse_name_of(clause->name, reader->arena);
}

static enum status
check_clauses_used(struct reader *reader, const struct ast_statement *statement)
{
    struct snapshot_forms *forms = reader->snapshot_forms;
    for (; forms->checked_count < forms->clause_count; forms->checked_count++) {
        const struct as_of_clause *clause = &forms->clauses[forms->checked_count];
        if (clause->offset >= statement->text_offset + statement->text_size) {
            break;
        }
        if (!clause->is_used && statement->kind != AST_UNSUPPORTED) {
            diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "AS OF SNAPSHOT must follow the name of a table that is only read");
            diag_hint(reader->diag, "For example, FROM orders AS OF SNAPSHOT monday AS o.");
            diag_position(reader->diag, parse__position(reader, (int)clause->offset));
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

static enum status
refuse_token(struct reader *reader, const struct statement_form *form, struct slice token)
{
    if (token.size == 0) {
        diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  "syntax error at end of input");
    } else {
        diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  "syntax error at or near \"%.*s\"", (int)token.size,
                  (const char *)token.data);
    }
    diag_hint(reader->diag,
              "Write %s%s name. A name that begins with a digit, or has other characters than "
              "letters, digits and underscores, needs double quotes.",
              statement_kind(form->kind)->tag, form->usage);
    diag_position(reader->diag,
                  parse__position(reader, (int)offset_of(reader->snapshot_forms, token)));
    return STATUS_INVALID;
}

enum status
parse__add_snapshot_form(struct reader *reader, struct ast_statement *statement)
{
    const struct snapshot_forms *forms = reader->snapshot_forms;
    if (forms == NULL) {
        return STATUS_OK;
    }
    struct slice rest = slice_make(forms->text.data + statement->text_offset,
                                   forms->text.size - statement->text_offset);
    const struct statement_form *form = take_verb(&rest);
    if (form == NULL) {
        return check_clauses_used(reader, statement);
    }
    bool is_conditional = take_words(&rest, form->condition);
    struct slice name = parse_next_token(&rest), end = parse_next_token(&rest);
    if (!parse_is_name(name) || !parse__is_end(end)) {
        return refuse_token(reader, form, parse_is_name(name) ? end : name);
    }
    statement->kind = form->kind;
    statement->tag = statement_kind(form->kind)->tag;
    statement->snapshot = (struct ast_snapshot){.name = parse_name_of(name, reader->arena),
                                                .is_conditional = is_conditional};
    return STATUS_OK;
}
