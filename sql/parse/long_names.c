/* long_names.c: see long_names.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/long_names.h"
#include "sql/parse/parse_limits.h"

#include <strings.h>

#define NAME_BYTES_MAX 63

/* The size of U&".." is not that of its name. */
static bool
has_unicode_escapes(struct slice text, struct slice token)
{
    return token.data[0] == '"' && token.data - text.data >= 2 &&
           strncasecmp((const char *)token.data - 2, "u&", 2) == 0;
}

/* A name without quotes has no space, comma or parenthesis. This spares the tokens of a long
 * list of values. */
static bool
may_have_long_name(struct slice text)
{
    size_t run = 0;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        run = byte == ' ' || byte == ',' || byte == '(' || byte == ')' ? 0 : run + 1;
        if (run > NAME_BYTES_MAX || byte == '"') {
            return true;
        }
    }
    return false;
}

const struct long_name *
parse_long_names(struct slice text, struct arena *arena)
{
    const struct long_name *first = NULL, **last = &first;
    if (!may_have_long_name(text)) {
        return NULL;
    }
    for (struct slice rest = text; rest.size > NAME_BYTES_MAX;) {
        struct slice token = parse_next_token(&rest);
        if (token.size <= NAME_BYTES_MAX || !parse_is_name(token) ||
            has_unicode_escapes(text, token)) {
            continue;
        }
        const char *name = parse_name_of(token, arena);
        if (strlen(name) > NAME_BYTES_MAX) {
            struct long_name *found = arena_new(arena, struct long_name);
            *found = (struct long_name){.name = name, .kept_bytes = NAME_BYTES_MAX};
            while (((uint8_t)name[found->kept_bytes] & 0xc0) == 0x80) {
                found->kept_bytes--; /* not inside a character */
            }
            *last = found;
            last = &found->next;
        }
    }
    return first;
}
