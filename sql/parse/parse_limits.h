/* parse_limits.h: what is refused before the grammar reads a text.
 *
 * Promises: a text that passes makes no tree deeper than PARSE_DEPTH_MAX, whatever recursion
 * later walks it (libpg_query has none of PostgreSQL's stack checks: 10,000 terms of `1+1+..`
 *           kill it). 54001 otherwise. Bytes that are not UTF-8 are 22021. Linear in the text.
 * Thread:   pure function.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/slice.h"
#include "base/status.h"

/* Levels of a tree: an operator counts one, a parenthesis one, a nested SELECT eight. A level
 * such as f(1 ORDER BY a OR b AND ..) takes up to 10 KiB of stack in libpg_query. All of them
 * must fit beyond STACK_CHECKED_BYTES (base/thread.h). */
#define PARSE_DEPTH_MAX 1200

/* *token_count_out: about how many tokens the grammar will see; NULL is fine. */
MUST_CHECK enum status parse_limits_check(struct slice text, size_t *token_count_out,
                                          struct diag *diag);

/* Takes the next token from a text that has passed the check; comments are skipped. The token
 * is empty at the end of the text. */
struct slice parse_next_token(struct slice *text_io);
/* A string goes on in a quoted part on a later line. Replaces the comments between such parts
 * by blanks in `copy`, which holds the same text. False: there are none. */
bool parse_blank_comments_in_strings(struct slice text, char *copy);
bool parse_is_name(struct slice token);
/* A name without its quotes, or in lower case. */
const char *parse_name_of(struct slice token, struct arena *arena);

/* For logs: appends a text that has passed the check, with '...' for each string literal and
 * one blank for each run of comments and white space. It stops at about `size_max` bytes. */
void parse_redact(struct slice text, size_t size_max, struct buf *text_out);
