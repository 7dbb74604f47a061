/* identifier.c: see identifier.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/identifier.h"
#include "base/codec.h"
#include "sql/types/text_style.h"

#include <stdlib.h>

static const struct keyword keywords[] = {
#define KEYWORD(word, category, is_bare_label) {word, category, is_bare_label},
#include "sql/types/keywords.def"
#undef KEYWORD
};

const struct keyword *
keyword_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(keywords);
    return keywords;
}

static int
compare_to_keyword(const void *name, const void *keyword)
{
    return slice_compare(*(const struct slice *)name,
                         slice_from_text(((const struct keyword *)keyword)->word));
}

static bool
is_plain(struct slice name)
{
    bool plain = name.size > 0;
    for (size_t i = 0; plain && i < name.size; i++) {
        uint8_t c = name.data[i];
        plain = (c >= 'a' && c <= 'z') || c == '_' || (i > 0 && c >= '0' && c <= '9');
    }
    const struct keyword *keyword = plain ? bsearch(&name, keywords, ARRAY_SIZE(keywords),
                                                    sizeof(keywords[0]), compare_to_keyword)
                                          : NULL;
    return plain && (keyword == NULL || keyword->category == 'U');
}

void
identifier_quote_always(struct slice name, struct buf *out)
{
    buf_u8(out, '"');
    for (size_t i = 0; i < name.size; i++) {
        if (name.data[i] == '"') {
            buf_u8(out, '"');
        }
        buf_u8(out, name.data[i]);
    }
    buf_u8(out, '"');
}

void
identifier_quote(struct slice name, struct buf *out)
{
    identifier_show(NULL, name, out);
}

void
identifier_show(const struct text_style *style, struct slice name, struct buf *out)
{
    if ((style == NULL || !style->quotes_all_names) && is_plain(name)) {
        buf_append(out, name.data, name.size);
    } else {
        identifier_quote_always(name, out);
    }
}
