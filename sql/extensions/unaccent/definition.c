/* definition.c: unaccent, which takes the accents off letters.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/unicode.h"
#include "sql/extensions/extension.h"
#include "sql/func/implement.h"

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

/* There is no type regdictionary, and only one dictionary, which may be named with a schema. */
EXTENSION_ROWS(unaccent_by_dictionary)
{
    const char *name = arena_strndup(call->arena, v[0].bytes.data, v[0].bytes.size);
    const char *dot = strrchr(name, '.');
    if (strcmp(dot != NULL ? dot + 1 : name, "unaccent") != 0) {
        return diag_fail(call->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "text search dictionary \"%s\" does not exist", name);
    }
    return replace_accents(call, v[1].bytes, out);
}

static const struct extension_function functions[] = {
    {EXTENSION_FUNCTION("unaccent", "unaccent", NULL, STABLE, TYPE_TEXT, TYPE_TEXT),
     .batch = unaccent, .is_pure = true},
    {EXTENSION_FUNCTION("unaccent", "unaccent_dict", NULL, STABLE, TYPE_TEXT, TYPE_TEXT,
                        TYPE_TEXT),
     .batch = unaccent_by_dictionary, .is_pure = true},
};

const struct extension extension_unaccent = {
    .name = "unaccent",
    .version = "1.1",
    .comment = "text search dictionary that removes accents",
    .is_trusted = true,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
};
