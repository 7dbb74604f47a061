/* identifier.h: a name as SQL text.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

/* Appends the name, in double quotes where PostgreSQL's quote_ident() would write them. */
void identifier_quote(struct slice name, struct buf *out);
void identifier_quote_always(struct slice name, struct buf *out);
/* For a client, which may have set quote_all_identifiers. `style` may be NULL. */
struct text_style;
void identifier_show(const struct text_style *style, struct slice name, struct buf *out);

struct keyword {
    const char *word;
    char category; /* pg_get_keywords().catcode; 'U': unreserved */
    bool is_bare_label;
};
const struct keyword *keyword_table(unsigned *count_out);
