/* bind_collate.c: COLLATE. All known collations order by code point, but some know
 * the case of ASCII letters only.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/types/collation.h"

enum status
bind_check_collation(const char *schema, const char *name, struct diag *diag)
{
    if ((schema == NULL || strcmp(schema, "pg_catalog") == 0) &&
        collation_by_name(name) != NULL) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                     "collation \"%s\" for encoding \"UTF8\" does not exist", name);
}

enum status
bind_check_collation_of(const struct type *type, const char *schema, const char *name,
                        struct diag *diag)
{
    if (name == NULL) {
        return STATUS_OK;
    }
    if (type_named(type)->category != 'S' && type_collation(type) == 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "collations are not supported by type %s", type->sql_name);
    }
    return bind_check_collation(schema, name, diag);
}

enum status
bind__collate(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              struct expr **expr_out)
{
    TRY(bind__expr(b, scope, ast->args.items[0], expr_out));
    TRY(bind__resolve_unknown(b, expr_out));
    (*expr_out)->collation = ast->op.name;
    enum status status =
        bind_check_collation_of((*expr_out)->type, ast->op.schema, ast->op.name, b->cx->diag);
    return status == STATUS_OK ? status : bind__fail_at(b, ast->position, status);
}

enum { LOWER_OID = 870, UPPER_OID = 871, TRANSLATE_OID = 878 };

/* translate(text, 'abc..', 'ABC..'), or the reverse. Stored texts need no COLLATE then. */
static struct expr *
change_ascii_case(struct binder *b, struct expr *text, bool to_upper)
{
    static const char *const letters[] = {"abcdefghijklmnopqrstuvwxyz",
                                          "ABCDEFGHIJKLMNOPQRSTUVWXYZ"};
    struct expr *call = bind__new(b, EXPR_FUNC, TYPE_TEXT, text->position);
    call->op.func = func_by_oid(TRANSLATE_OID);
    call->arg_count = 3;
    call->args = arena_array(b->arena, struct expr *, 3);
    call->args[0] = text;
    for (unsigned i = 0; i < 2; i++) {
        call->args[i + 1] = bind__new(b, EXPR_CONST, TYPE_TEXT, 0);
        call->args[i + 1]->constant.bytes = slice_from_text(letters[to_upper ? i : 1 - i]);
    }
    return call;
}

static void
apply_collation(struct binder *b, const char *name, struct expr *call)
{
    const struct func *func = call->op.func;
    if (strcmp(name, "C") != 0 && strcmp(name, "POSIX") != 0 &&
        strcmp(name, "ucs_basic") != 0) {
        return;
    }
    bool is_ilike = func == operator_func("~~*", TYPE_TEXT, TYPE_TEXT);
    if (func == func_by_oid(LOWER_OID) || func == func_by_oid(UPPER_OID)) {
        *call = *change_ascii_case(b, call->args[0], func->oid == UPPER_OID);
    } else if (is_ilike || func == operator_func("!~~*", TYPE_TEXT, TYPE_TEXT)) {
        call->op.func = operator_func(is_ilike ? "~~" : "!~~", TYPE_TEXT, TYPE_TEXT);
        call->args[0] = change_ascii_case(b, call->args[0], false);
        call->args[1] = change_ascii_case(b, call->args[1], false);
    }
}

enum status
bind__merge_collations(struct binder *b, struct expr *expr)
{
    const char *found = NULL;
    if (expr->collation != NULL || expr->kind == EXPR_AGGREGATE || expr_makes_row(expr)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        const struct expr *arg = expr->args[i];
        if (arg->kind == EXPR_CAST && !arg->op.cast_explicit && arg->collation == NULL) {
            arg = arg->args[0];
        }
        if (found != NULL && arg->collation != NULL && strcmp(found, arg->collation) != 0) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_COLLATION_MISMATCH,
                             "collation mismatch between explicit collations \"%s\" and \"%s\"",
                             found, arg->collation);
        }
        found = found != NULL ? found : arg->collation;
    }
    if (found != NULL && expr->kind == EXPR_FUNC) {
        apply_collation(b, found, expr);
    }
    expr->collation = found != NULL && type_collation(expr->type) != 0 ? found : NULL;
    return STATUS_OK;
}
