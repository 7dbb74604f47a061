/* bind_collate.c: COLLATE. All known collations order by code point, but some know
 * the case of ASCII letters only.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/types/collation.h"
#include "sql/types/postgres_names.h"

enum status
bind_check_collation(const char *schema, const char *name, struct diag *diag)
{
    if ((schema == NULL || strcmp(schema, "pg_catalog") == 0) &&
        collation_by_name(name) != NULL) {
        return STATUS_OK;
    }
    if (postgres_has(POSTGRES_COLLATION, schema, name)) {
        return postgres_refuse("collation", name, diag);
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
    /* A literal gets its type from where it stands, and takes the collation along. */
    TRY((*expr_out)->kind == EXPR_CONST ? STATUS_OK : bind__resolve_unknown(b, expr_out));
    const struct type *type = (*expr_out)->type == TYPE_UNKNOWN ? TYPE_TEXT : (*expr_out)->type;
    (*expr_out)->collation = ast->op.name;
    enum status status =
        bind_check_collation_of(type, ast->op.schema, ast->op.name, b->cx->diag);
    return status == STATUS_OK ? status : bind__fail_at(b, ast->position, status);
}

enum { LOWER_OID = 870, UPPER_OID = 871, TRANSLATE_OID = 878 };
static const char *const letters[] = {"abcdefghijklmnopqrstuvwxyz",
                                      "ABCDEFGHIJKLMNOPQRSTUVWXYZ"};

/* A collation that a column was declared with takes precedence over the default one. */
static uint32_t
operands_collation(const struct expr *expr)
{
    unsigned count =
        expr->arg_count - (expr->kind == EXPR_AGGREGATE ? expr->op.order_only_count : 0);
    uint32_t found = 0;
    for (unsigned i = 0; found == 0 && i < count; i++) {
        found = expr_collation(expr->args[i]);
    }
    return found;
}

uint32_t
expr_collation(const struct expr *expr)
{
    uint32_t usual = type_collation(expr->type), found;
    if (usual == 0) {
        return 0;
    }
    if (expr->collation != NULL) {
        found = collation_by_name(expr->collation)->oid;
    } else if (expr->kind == EXPR_COLUMN) {
        found = expr->column.collation;
    } else if (expr->kind == EXPR_SUBQUERY || expr->kind == EXPR_ARRAY_SUBQUERY) {
        found = query_column_collation(expr->op.subquery, 0);
    } else {
        found = operands_collation(expr);
    }
    return found == usual ? 0 : found;
}

uint32_t
query_column_collation(const struct query *query, unsigned column_no)
{
    if (query->left != NULL) {
        uint32_t left = query_column_collation(query->left, column_no);
        return left != 0 ? left : query_column_collation(query->right, column_no);
    }
    const struct target *targets = query->table != NULL ? query->returning : query->targets;
    unsigned count = query->table != NULL ? query->returning_count : query->target_count;
    return column_no < count ? expr_collation(targets[column_no].expr) : 0;
}

uint32_t
range_column_collation(const struct range *range, unsigned column_no)
{
    if (type_collation(range->columns[column_no].type) == 0) {
        return 0;
    }
    if (range->table != NULL && column_no < range->table->column_count) { /* or a view */
        return range->table->columns[column_no].collation;
    }
    const struct query *query = range->kind == RANGE_SUBQUERY ? range->subquery
                                : range->kind == RANGE_WITH   ? range->with->query
                                                              : NULL;
    return query != NULL ? query_column_collation(query, column_no) : 0;
}

static bool
knows_ascii_only(uint32_t oid)
{
    const struct collation *collation = collation_by_oid(oid);
    return collation != NULL && collation->locale != NULL &&
           (strcmp(collation->locale, "C") == 0 || strcmp(collation->locale, "POSIX") == 0);
}

static bool
depends_on_case(const struct expr *call)
{
    const struct func *func = call->kind == EXPR_FUNC ? call->op.func : NULL;
    if (func == NULL || call->arg_count == 0 || call->args[0]->type != TYPE_TEXT) {
        return false;
    }
    return func->oid == LOWER_OID || func->oid == UPPER_OID ||
           strcmp(func->name, "texticlike") == 0 || strcmp(func->name, "texticnlike") == 0;
}

bool
call_overrides_collation(const struct expr *call)
{
    return depends_on_case(call) && knows_ascii_only(operands_collation(call));
}

static bool
is_text_constant(const struct expr *expr, const char *text)
{
    return expr->kind == EXPR_CONST && !expr->constant.is_null &&
           slice_equal(expr->constant.bytes, slice_from_text(text));
}

const struct func *
call_ascii_case_func(const struct expr *call)
{
    for (unsigned from = 0; call->op.func->oid == TRANSLATE_OID && from < 2; from++) {
        if (is_text_constant(call->args[1], letters[from]) &&
            is_text_constant(call->args[2], letters[1 - from]) &&
            knows_ascii_only(expr_collation(call->args[0]))) {
            return func_by_oid(from == 0 ? UPPER_OID : LOWER_OID);
        }
    }
    return NULL;
}

/* translate(text, 'abc..', 'ABC..'), or the reverse. Stored texts need no COLLATE then. */
static struct expr *
change_ascii_case(struct binder *b, struct expr *text, bool to_upper)
{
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
restrict_to_ascii(struct binder *b, struct expr *call)
{
    const struct func *func = call->op.func;
    if (func->oid == LOWER_OID || func->oid == UPPER_OID) {
        *call = *change_ascii_case(b, call->args[0], func->oid == UPPER_OID);
        return;
    }
    bool is_ilike = func == operator_func("~~*", TYPE_TEXT, TYPE_TEXT);
    call->op.func = operator_func(is_ilike ? "~~" : "!~~", TYPE_TEXT, TYPE_TEXT);
    call->args[0] = change_ascii_case(b, call->args[0], false);
    call->args[1] = change_ascii_case(b, call->args[1], false);
}

/* `named` is the collation that COLLATE gave an operand, or NULL. A stored text has had the
 * collations of its columns applied before it was stored. */
static void
apply_collation(struct binder *b, const char *named, struct expr *call)
{
    bool is_stored = b->stored_query || b->stored_over != NULL;
    if (depends_on_case(call) && knows_ascii_only(named != NULL ? collation_by_name(named)->oid
                                                  : is_stored   ? 0
                                                                : operands_collation(call))) {
        restrict_to_ascii(b, call);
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
    apply_collation(b, found, expr);
    expr->collation = found != NULL && type_collation(expr->type) != 0 ? found : NULL;
    return STATUS_OK;
}
