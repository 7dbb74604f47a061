/* own_grant.c: the options of a membership, which pg_dumpall 16 and later write for each one.
 * They are found and blanked as the forms of own_forms.c are:
 *
 *   GRANT r TO u WITH ADMIN OPTION, INHERIT TRUE, SET TRUE GRANTED BY g
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/own_forms.h"

#include <string.h>

struct grant_form {
    const uint8_t *from, *to; /* from WITH to the last option */
    enum ast_member_option admin, inherit, set;
};

static bool
read_option(struct slice *text, struct grant_form *form)
{
    const struct slice name = parse_next_token(text), value = parse_next_token(text);
    enum ast_member_option *option = parse__is_word(name, "admin")     ? &form->admin
                                     : parse__is_word(name, "inherit") ? &form->inherit
                                     : parse__is_word(name, "set")     ? &form->set
                                                                       : NULL;
    const bool is_true = parse__is_word(value, "option") || parse__is_word(value, "true");
    if (option == NULL ||
        !(is_true || (option != &form->admin && parse__is_word(value, "false")))) {
        return false;
    }
    *option = is_true ? AST_MEMBER_TRUE : AST_MEMBER_FALSE;
    form->to = value.data + value.size;
    return true;
}

/* A GRANT of privileges has ON. */
static bool
read_form(struct slice text, struct grant_form *form)
{
    struct slice token = parse_next_token(&text);
    if (!parse__is_word(token, "grant")) {
        return false;
    }
    while (!parse__is_word(token, "with")) {
        token = parse_next_token(&text);
        if (parse__is_end(token) || parse__is_word(token, "on")) {
            return false;
        }
    }
    *form = (struct grant_form){.from = token.data};
    do {
        if (!read_option(&text, form)) {
            return false;
        }
        token = parse_next_token(&text);
    } while (parse__is_word(token, ","));
    return parse__is_end(token) || parse__is_word(token, "granted");
}

bool
parse__blank_member_options(struct slice statement, char *copy)
{
    struct grant_form form;
    const bool found = read_form(statement, &form);
    if (found) {
        memset(copy + (form.from - statement.data), ' ', (size_t)(form.to - form.from));
    }
    return found;
}

void
parse__add_member_options(struct slice text, struct ast_statement *statement)
{
    struct grant_form form;
    if (statement->kind == AST_GRANT_ROLE && read_form(text, &form)) {
        statement->grant_role.admin_option = form.admin == AST_MEMBER_TRUE;
        statement->grant_role.inherit = form.inherit;
        statement->grant_role.set = form.set;
    }
}
