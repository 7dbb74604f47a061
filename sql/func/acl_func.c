/* acl_func.c: lists of privileges. text[] stands in for aclitem[], as in the catalogs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_internal.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"

/* What everybody and the owner may do with a new object, by the letter of its kind. */
static const struct default_rights {
    uint8_t kind;
    const char *of_public, *of_owner;
} defaults[] = {
    {'F', "", "U"},       {'L', "", "rw"},  {'S', "", "U"},  {'T', "U", "U"}, {'c', "", ""},
    {'d', "Tc", "CTc"},   {'f', "X", "X"},  {'l', "U", "U"}, {'n', "", "UC"}, {'p', "", "sA"},
    {'r', "", "arwdDxt"}, {'s', "", "rwU"}, {'t', "", "C"},
};

static struct slice
list_rights(struct arena *arena, const struct default_rights *rights, const char *owner)
{
    const char *grantees[] = {"", owner}, *granted[] = {rights->of_public, rights->of_owner};
    struct array_builder items;
    array_begin(&items, TYPE_TEXT);
    for (unsigned i = 0; i < ARRAY_SIZE(granted); i++) {
        if (granted[i][0] != '\0') {
            const char *item = arena_printf(arena, "%s=%s/%s", grantees[i], granted[i], owner);
            array_add(&items, &(struct value){.bytes = slice_from_text(item)});
        }
    }
    return array_finish(&items, arena);
}

DEFINE_ROWS(default_privileges, 2)
{
    struct buf text = BUF_EMPTY;
    enum status status = value_show(call->cx, TYPE_REGROLE, &v[1], &text);
    const char *owner = arena_strndup(call->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(status);
    for (unsigned i = 0; i < ARRAY_SIZE(defaults); i++) {
        if (defaults[i].kind == v[0].b) {
            out->bytes = list_rights(call->arena, &defaults[i], owner);
            return STATUS_OK;
        }
    }
    return func__invalid(call, "unrecognized objtype abbreviation");
}
