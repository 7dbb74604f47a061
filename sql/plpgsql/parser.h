/* parser.h: what the files of the parser share. It descends recursively over an array of
 * tokens, and hands each expression and SQL statement to sql/parse as text. The position of an
 * error counts in the body, until pl__read() returns.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plpgsql/program.h"

struct pl_token {
    struct slice text; /* empty: the end of the body */
    int line;
};

/* A block or loop around the statement that is being read. */
struct pl_enclosing {
    const struct pl_enclosing *outer;
    const char *label; /* NULL: none */
    const struct pl_statement *statement;
};

struct pl_parser {
    struct sql_context *cx;
    struct sql_session *session; /* NULL: the program is only read, and will not run */
    struct routine *routine;
    struct pl_program *program;
    struct arena *arena;
    struct diag *diag;
    const struct pl_token *at; /* the next token */
    const struct variable_name *names;
    const struct pl_enclosing *enclosing;
    struct pl_variable **variables_end;
    enum variable_conflict conflict;
};

/* ---- parse_tokens.c ---- */
/* Appends the tokens, the last of which is empty. */
MUST_CHECK enum status pl__tokenize(struct sql_context *cx, const char *body,
                                    struct buf *tokens_out);
/* Is the token one of `words`, which are separated by spaces? Case does not count. */
bool pl__is(const struct pl_token *token, const char *words);
bool pl__is_name(const struct pl_token *token);
bool pl__is_string(const struct pl_token *token);
bool pl__take(struct pl_parser *p, const char *words); /* skips the next token if it fits */
MUST_CHECK enum status pl__expect(struct pl_parser *p, const char *word);
MUST_CHECK enum status pl__name(struct pl_parser *p, const char **name_out);
/* a.b.c: at most `count_max` names. */
MUST_CHECK enum status pl__names(struct pl_parser *p, const char **names_out,
                                 unsigned count_max, unsigned *count_out);
MUST_CHECK enum status pl__string(struct pl_parser *p, const char **text_out);
/* The first of `words` outside parentheses; else the next semicolon, or the end. */
const struct pl_token *pl__find(const struct pl_token *from, const char *words);
/* The text of the tokens from `first` up to, but without, `end`. */
char *pl__text(struct pl_parser *p, const struct pl_token *first, const struct pl_token *end);
/* 42601: "<message> at or near <the next token>". */
enum status pl__syntax_error(struct pl_parser *p, const char *message);
#define pl__fail(p, sqlstate, ...) diag_fail((p)->diag, STATUS_INVALID, (sqlstate), __VA_ARGS__)
/* As pl__fail(), for an error that has the position of `token`. */
enum status pl__fail_at(struct pl_parser *p, const struct pl_token *token, const char *sqlstate,
                        const char *format, ...) PRINTF_LIKE(4, 5);
/* Returns `status`. If that is a failure, its position becomes that of `token`. */
enum status pl__point_at(struct pl_parser *p, const struct pl_token *token, enum status status);
/* The same for a failure in `text`, which repeats the body from `token` on behind `added_size`
 * bytes. The position keeps its distance from the token. */
enum status pl__point_into(struct pl_parser *p, const struct pl_token *token, const char *text,
                           size_t added_size, enum status status);
/* Parses the tokens from `first` up to the next one, with `before` and `after` around them. */
MUST_CHECK enum status pl__parse_expression(struct pl_parser *p, const struct pl_token *first,
                                            const char *before, const char *after,
                                            struct ast_expr **expr_out);

/* ---- parse_sql.c ---- */
/* An expression before one of `ends`, which is not taken. */
MUST_CHECK enum status pl__expression(struct pl_parser *p, const char *ends,
                                      struct pl_sql **sql_out);
/* Expressions with commas between them; `ends` includes the comma. */
MUST_CHECK enum status pl__expressions(struct pl_parser *p, const char *ends,
                                       struct pl_sql **list_out);
/* `operand` IN (the expressions before THEN) */
MUST_CHECK enum status pl__case_test(struct pl_parser *p, const struct pl_variable *operand,
                                     struct pl_sql **sql_out);
MUST_CHECK enum status pl__query(struct pl_parser *p, const char *end, struct pl_sql **sql_out);
/* A query, or EXECUTE with its USING, before `end`. */
MUST_CHECK enum status pl__rows(struct pl_parser *p, const char *end, struct pl_statement *s);
MUST_CHECK enum status pl__target(struct pl_parser *p, struct pl_target **target_out);
MUST_CHECK enum status pl__targets(struct pl_parser *p, struct pl_target **list_out);
/* Each reads one statement without its semicolon; the first word is not taken yet. */
typedef enum status pl_read_fn(struct pl_parser *p, struct pl_statement *s);
pl_read_fn pl__read_assignment, pl__read_sql, pl__read_perform, pl__read_execute;

/* ---- parse_declare.c ---- */
/* A variable that is visible from here on. */
struct pl_variable *pl__add_variable(struct pl_parser *p, const char *name,
                                     const struct type *type);
/* Last of all, for a trigger function whose tokens from `first` on name a system column. */
void pl__add_system_columns(struct pl_parser *p, const struct pl_token *first);
void pl__add_parameters(struct pl_parser *p);
/* The name in a declaration. It may repeat only those from `outer` on. */
MUST_CHECK enum status pl__new_name(struct pl_parser *p, const struct variable_name *outer,
                                    const char **name_out);
/* Sets `declared` and `columns`. */
MUST_CHECK enum status pl__type(struct pl_parser *p, const char *name, struct pl_variable *out);
/* All up to BEGIN. */
MUST_CHECK enum status pl__declarations(struct pl_parser *p, struct pl_block *block);

/* ---- parse_cursor.c ---- */
/* The declaration of a bound cursor, after its name. */
MUST_CHECK enum status pl__declare_cursor(struct pl_parser *p, const char *name);
/* After FOR: does it loop over a cursor variable? */
bool pl__is_cursor_loop(struct pl_parser *p);
pl_read_fn pl__read_cursor_loop, pl__read_open, pl__read_fetch, pl__read_close;

/* ---- parse_errors.c ---- */
pl_read_fn pl__read_raise, pl__read_assert, pl__read_diagnostics;
MUST_CHECK enum status pl__handlers(struct pl_parser *p, struct pl_block *block);

/* ---- parse.c ---- */
/* As plpgsql_read(), for a parser that has `cx`, `session`, `routine` and `arena`. */
MUST_CHECK enum status pl__read(struct pl_parser *p);
/* Up to the word that ends them: END, ELSE, WHEN .. */
MUST_CHECK enum status pl__statements(struct pl_parser *p, struct pl_statement **list_out);
/* After each statement and declaration: 53200, or a cancel. */
MUST_CHECK enum status pl__check_size(struct pl_parser *p);
