/* own_forms.h: tokens, for the readers of statements that PostgreSQL's grammar does not have.
 * Thread: that of the parse.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/parse/parse_limits.h"
#include "sql/parse/pg_query_adapter.h"

/* Of a token that parse_next_token() gave. `word` is in lower case. */
bool parse__is_word(struct slice token, const char *word);
bool parse__is_end(struct slice token); /* of the statement */
/* The next token, which stays in the text. */
struct slice parse__peek(struct slice text);
/* Takes the next token if it is that word. */
bool parse__take(struct slice *text, const char *word);

/* ---- own_partitions.c ---- */
/* If `statement` begins with one of these forms, makes `copy`, which holds the same text, one
 * that the grammar reads. */
bool parse__blank_partitions(struct slice statement, char *copy);
/* Completes what the grammar made of the copy by the original `text`. */
MUST_CHECK enum status parse__add_partitions(struct reader *reader, struct slice text,
                                             struct ast_statement *statement);

/* ---- own_grant.c: as the two above ---- */
bool parse__blank_member_options(struct slice statement, char *copy);
void parse__add_member_options(struct slice text, struct ast_statement *statement);

/* ---- own_not_null.c ---- */
bool parse__blank_not_nulls(struct slice statement, char *copy);
/* Completes a CHECK that stands for a table's NOT NULL. Other checks stay as they are. */
void parse__finish_not_null(struct reader *reader, int location, struct ast_constraint *check);
/* Was the NOT NULL of the column written with NO INHERIT? Then *check_out stands for it. */
bool parse__local_not_null(struct reader *reader, const PgQuery__Constraint *node,
                           const char *column, struct ast_constraint *check_out);
