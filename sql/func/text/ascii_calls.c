/* ascii_calls.c: see ascii_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/text/ascii_calls.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"

#include <string.h>

bool
func_follows_collation(const struct func *func)
{
    static const func_fn others[] = {
        text_lower,        text_upper,     text_initcap,    text_ilike,      text_not_ilike,
        text_regex,        text_not_regex, text_iregex,     text_not_iregex, regexp_substring,
        similar_substring, user_call,      user_quantifier, user_distinct,   user_nullif};
    bool follows = strncmp(func->name, "regexp_", strlen("regexp_")) == 0;
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        follows |= func->run == others[i];
    }
    return follows;
}

bool
func_knows_ascii_only(const struct func_call *call)
{
    return call->is_ascii && func_follows_release(call, ASCII_CALLS_SINCE);
}
