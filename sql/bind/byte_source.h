/* byte_source.h: SQL texts in a database whose characters are bytes.
 *
 * The grammar takes every text for UTF-8. So a text is rewritten once, where it comes in, and
 * checked when it is parsed.
 * Thread:   pure functions.
 * See:      sql/types/database_encoding.h, sql/parse/escape_strings.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/status.h"
#include "sql/parse/parse.h"
#include "sql/types/database_encoding.h"

struct buf;

/* Appends `text` with the character itself for each escape such as E'\xe9' and E'\351'. Blanks
 * behind the literal keep the positions of what follows. */
void byte_source_spell(struct slice text, struct buf *text_out);
/* The same into an arena. In UTF8 it returns `text`. */
const char *byte_source_spelled(enum database_encoding encoding, const char *text,
                                struct arena *arena);
/* Fails for a Unicode escape that the encoding lacks, and for a name that would be cut
 * wrongly. */
MUST_CHECK enum status byte_source_check(enum database_encoding encoding, const char *text,
                                         struct arena *arena, struct diag *diag);
/* parse_script() with that check. It also refuses a text beyond ASCII in a statement about
 * roles, databases or tablespaces: the other databases would not read the same bytes. */
MUST_CHECK enum status byte_source_parse(enum database_encoding encoding, const char *text,
                                         struct arena *arena, struct parsed_script *script_out,
                                         struct diag *diag);
