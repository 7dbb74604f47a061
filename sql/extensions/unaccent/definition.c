/* definition.c: unaccent, which takes the accents off letters.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/unicode.h"
#include "sql/extensions/extension.h"
#include "sql/func/implement.h"
#include "storage/store.h"

#include <stdlib.h>

static const struct replacement {
    uint32_t code;
    char text[8];
} replacements[] = {
#include "sql/extensions/unaccent/replacements.def"
};

static int
compare_codes(const void *a, const void *b)
{
    const struct replacement *x = a, *y = b;
    return (x->code > y->code) - (x->code < y->code);
}

static enum status
replace_accents(struct func_call *call, struct slice text, struct value *out)
{
    struct buf plain = BUF_EMPTY;
    for (size_t at = 0; at < text.size && !waiter_work(1); at += utf8_size(text.data[at])) {
        const struct replacement wanted = {.code = utf8_decode(text.data + at)};
        const struct replacement *found =
            wanted.code < replacements[0].code
                ? NULL
                : bsearch(&wanted, replacements, ARRAY_SIZE(replacements), sizeof(wanted),
                          compare_codes);
        if (found != NULL) {
            buf_append_text(&plain, found->text);
        } else {
            buf_append(&plain, text.data + at, utf8_size(text.data[at]));
        }
    }
    return func__take_text(call, STATUS_OK, &plain, out);
}

EXTENSION_ROWS(unaccent)
{
    return replace_accents(call, v[0].bytes, out);
}

/* No other dictionary has a name. The catalog is not asked, because an index may call this. */
EXTENSION_ROWS(unaccent_by_dictionary)
{
    if (v[0].u32 < CATALOG_OBJECT_ID_END) {
        return diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "text search dictionary %u is not supported", v[0].u32);
    }
    return replace_accents(call, v[1].bytes, out);
}

static const struct extension_function functions[] = {
    {EXTENSION_FUNCTION("unaccent", "unaccent", NULL, STABLE, TYPE_TEXT, TYPE_TEXT),
     .batch = unaccent, .is_pure = true},
    {EXTENSION_FUNCTION("unaccent", "unaccent_dict", NULL, STABLE, TYPE_TEXT,
                        TYPE_REGDICTIONARY, TYPE_TEXT),
     .batch = unaccent_by_dictionary, .is_pure = true},
};

const struct extension extension_unaccent = {
    .name = "unaccent",
    .version = "1.1",
    .comment = "text search dictionary that removes accents",
    .is_trusted = true,
    .dictionary = "unaccent_dict",
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .unbuilt_functions = EXTENSION_NAMES("unaccent_init", "unaccent_lexize"),
};
