/* split.h: where the statements of a text begin and end, as a client sees them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Past white space and whole comments. */
const char *split_skip_blanks(const char *text);
/* The first semicolon outside of quotes, dollar quotes, comments and parentheses, or else the
 * zero byte that ends the text. */
const char *split_statement_end(const char *start);
