/* regex_added.c: see regex_added.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/text/regex_added.h"
#include "sql/func/implement.h"
#include "sql/func/text/regex.h"
#include "sql/func/text/regex_pcre2.h"
#include "sql/types/jsonpath.h"

#include <string.h>

bool
regex_is_taken_by(const struct func *func)
{
    static const func_fn others[] = {text_regex, text_not_regex, text_iregex, text_not_iregex,
                                     regexp_substring};
    bool takes = strncmp(func->name, "regexp_", strlen("regexp_")) == 0;
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        takes |= func->run == others[i];
    }
    return takes;
}

unsigned
regex_flags_no(const struct func *func)
{
    unsigned no = strcmp(func->name, "regexp_replace") == 0 ? 3 : 2;
    while (no < func->arg_count && func->args[no] != TYPE_TEXT) {
        no++;
    }
    return no;
}

bool
regex_is_added(struct slice pattern, struct slice flags)
{
    struct arena arena;
    struct diag ignored;
    arena_init(&arena);
    diag_clear(&ignored);
    struct func_call call = {.arena = &arena, .diag = &ignored};
    struct regex_options options;
    struct pcre2_regex *earlier;
    struct pattern *own;
    bool global;
    bool is_added =
        regex__flags(&call, flags, &options, &global) == STATUS_OK &&
        pattern_compile(&arena, pattern, options, &own, &ignored) == STATUS_OK &&
        regex_pcre2__compile(&call, &arena, pattern, &options, &earlier) != STATUS_OK;
    arena_deinit(&arena);
    return is_added;
}

/* Of the flags of XQuery, only q decides whether a pattern is accepted. */
static bool
has_added(const struct path_item *item)
{
    bool has = false;
    for (; item != NULL && !has; item = item->next) {
        has = has_added(item->left) || has_added(item->right);
        for (unsigned i = 0; i < item->subscript_count; i++) {
            has |= has_added(item->subscripts[i].from) || has_added(item->subscripts[i].to);
        }
        if (item->kind == PATH_LIKE_REGEX &&
            (item->flags.size == 0 ||
             memchr(item->flags.data, 'q', item->flags.size) == NULL)) {
            has |= regex_is_added(item->text, slice_make(NULL, 0));
        }
    }
    return has;
}

bool
regex_is_added_in_path(struct slice path)
{
    struct arena arena;
    struct diag ignored;
    struct path parsed;
    arena_init(&arena);
    diag_clear(&ignored);
    bool has =
        path_parse(path, &arena, &parsed, &ignored) == STATUS_OK && has_added(parsed.root);
    arena_deinit(&arena);
    return has;
}
