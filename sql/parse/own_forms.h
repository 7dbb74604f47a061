/* own_forms.h: tokens, for the readers of statements that PostgreSQL's grammar does not have.
 * Thread: that of the parse.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/parse/parse_limits.h"
#include "sql/parse/pg_query_adapter.h"

/* Of a token that parse_next_token() gave. `word` is in lower case. */
bool parse__is_word(struct slice token, const char *word);
bool parse__is_end(struct slice token); /* of the statement */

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
