/* own_forms.c: statements that PostgreSQL's grammar does not have: ANALYZE ALL, ANALYZE SCHEMA
 * name, both also with VERBOSE behind. They are looked for only in a text that the grammar has
 * refused, so that no statement of PostgreSQL's changes its meaning. The grammar then reads the
 * text again with each of them blanked to a plain ANALYZE, which keeps all positions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/own_forms.h"
#include "sql/parse/parse_limits.h"

#include <string.h>
#include <strings.h>

struct own_form {
    const uint8_t *from, *to; /* the words behind ANALYZE */
    struct slice schema;      /* as it was written; empty: ALL */
    bool is_verbose;
};

bool
parse__is_word(struct slice token, const char *word)
{
    return token.size == strlen(word) &&
           strncasecmp((const char *)token.data, word, token.size) == 0;
}

bool
parse__is_end(struct slice token)
{
    return token.size == 0 || token.data[0] == ';';
}

struct slice
parse__peek(struct slice text)
{
    return parse_next_token(&text);
}

bool
parse__take(struct slice *text, const char *word)
{
    bool found = parse__is_word(parse__peek(*text), word);
    if (found) {
        (void)parse_next_token(text);
    }
    return found;
}

bool
parse_is_name(struct slice token)
{
    if (token.size > 0 && token.data[0] == '"') {
        return token.size > 2 && token.data[token.size - 1] == '"';
    }
    uint8_t first = token.size > 0 ? token.data[0] : 0, lower = first | 0x20;
    return (first >= 0x80 || first == '_' || (lower >= 'a' && lower <= 'z')) &&
           token.data[token.size - 1] != '\'';
}

/* Does `text` begin with a statement of these forms? */
static bool
read_form(struct slice text, struct own_form *form)
{
    struct slice token = parse_next_token(&text);
    if (!parse__is_word(token, "analyze") && !parse__is_word(token, "analyse")) {
        return false;
    }
    *form = (struct own_form){.from = text.data};
    token = parse_next_token(&text);
    if (parse__is_word(token, "schema")) {
        form->schema = parse_next_token(&text);
    }
    if (!parse__is_word(token, "all") && !parse_is_name(form->schema)) {
        return false;
    }
    token = parse_next_token(&text);
    form->is_verbose = parse__is_word(token, "verbose");
    token = form->is_verbose ? parse_next_token(&text) : token;
    form->to = token.data;
    return parse__is_end(token);
}

const char *
parse__without_own_forms(const char *text, struct arena *arena)
{
    struct slice rest = slice_from_text(text);
    bool may_have =
        (strcasestr(text, "analy") != NULL || strcasestr(text, "partition") != NULL ||
         strcasestr(text, "grant") != NULL || strcasestr(text, "null") != NULL) &&
        parse_limits_check(rest, NULL, &(struct diag){0}) == STATUS_OK;
    char *plain = may_have ? arena_strdup(arena, text) : NULL;
    bool found = false;
    while (may_have && rest.size > 0) {
        found |= parse__blank_partitions(rest, plain + ((const char *)rest.data - text));
        found |= parse__blank_member_options(rest, plain + ((const char *)rest.data - text));
        found |= parse__blank_not_nulls(rest, plain + ((const char *)rest.data - text));
        struct own_form form;
        if (read_form(rest, &form)) {
            found = true;
            memset(plain + ((const char *)form.from - text), ' ',
                   (size_t)(form.to - form.from));
        }
        while (!parse__is_end(parse_next_token(&rest))) {
            continue;
        }
    }
    return found ? plain : NULL;
}

const char *
parse_name_of(struct slice token, struct arena *arena)
{
    char *name = arena_zalloc(arena, token.size + 1), *to = name;
    size_t quotes = token.data[0] == '"';
    for (size_t i = quotes; i < token.size - quotes; i++) {
        uint8_t byte = token.data[i];
        *to++ = (char)(quotes == 0 && byte >= 'A' && byte <= 'Z' ? byte | 0x20 : byte);
        i += byte == '"';
    }
    return name;
}

void
parse__add_own_form(const char *text, struct arena *arena, struct ast_statement *statement)
{
    struct own_form form;
    if (!read_form(slice_make(text + statement->text_offset, statement->text_size), &form)) {
        return;
    }
    statement->vacuum.schema = form.schema.size > 0 ? parse_name_of(form.schema, arena) : NULL;
    if (form.is_verbose) {
        statement->vacuum.options.count = 1;
        statement->vacuum.options.items = arena_new(arena, struct ast_option);
        statement->vacuum.options.items[0].name = "verbose";
    }
}
