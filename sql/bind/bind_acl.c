/* bind_acl.c: operators between aclitem and what stands in for it. The catalogs keep ACLs as
 * text[], and makeaclitem() gives text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

static bool
is_made_item(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.user_call == NULL &&
           strcmp(expr->op.func->name, "makeaclitem") == 0;
}

static bool
has_acl_type(const struct expr *expr)
{
    return expr->type == TYPE_ACLITEM || expr->type == TYPE_ACLITEM_ARRAY;
}

enum status
bind__acl_operands(struct binder *b, const char *name, struct expr **args)
{
    const bool contains = strcmp(name, "@>") == 0;
    const bool is_about_acls =
        has_acl_type(args[0]) || has_acl_type(args[1]) || (contains && is_made_item(args[1]));
    if (!is_about_acls || !(contains || strcmp(name, "<@") == 0 || strcmp(name, "||") == 0)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < 2; i++) {
        if (args[i]->type == TYPE_TEXT_ARRAY || is_made_item(args[i])) {
            const struct type *type = is_made_item(args[i]) ? TYPE_ACLITEM : TYPE_ACLITEM_ARRAY;
            TRY(bind__coerce(b, args[i], type, -1, CAST_EXPLICIT, args[i]->position, &args[i]));
        }
    }
    return STATUS_OK;
}
