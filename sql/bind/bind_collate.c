/* bind_collate.c: COLLATE. All known collations order by code point, but some know
 * the case of ASCII letters only.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/catalog/objects/database.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/text/ascii_calls.h"

static enum status
check_collatable(struct sql_context *cx, const struct type *type)
{
    return type_named(type)->category == 'S' || type_collation(type) != 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                           "collations are not supported by type %s", type->sql_name);
}

/* Release 0.6.0 ignores the schema before the collation of a column or a key. So in its
 * database, a built-in collation is found under any schema that has none of that name. */
enum status
bind_collation_of(struct sql_context *cx, const struct type *type,
                  const struct ast_relation *name, uint32_t *oid_out)
{
    const struct collation *collation;
    *oid_out = 0;
    if (name->name == NULL) {
        return STATUS_OK;
    }
    TRY(check_collatable(cx, type));
    TRY(catalog_find_collation(cx, name->schema, name->name, &collation));
    if (collation == NULL && cx->database_id == DATABASE_POSTGRES_OID) {
        TRY(catalog_collation_in(cx, SCHEMA_PG_CATALOG, name->name, &collation));
    }
    TRY(collation == NULL ? catalog_get_collation(cx, name->schema, name->name, &collation)
                          : STATUS_OK);
    *oid_out = collation->oid;
    return STATUS_OK;
}

bool
bind__is_stored_text(const struct binder *b)
{
    return b->stored_query || b->stored_over != NULL || b->shows_stored;
}

enum status
bind__collate(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              struct expr **expr_out)
{
    TRY(bind__expr(b, scope, ast->args.items[0], expr_out));
    /* A literal gets its type from where it stands, and takes the collation along. */
    TRY((*expr_out)->kind == EXPR_CONST ? STATUS_OK : bind__resolve_unknown(b, expr_out));
    const struct type *type = (*expr_out)->type == TYPE_UNKNOWN ? TYPE_TEXT : (*expr_out)->type;
    const struct collation *collation = NULL;
    enum status status = check_collatable(b->cx, type);
    if (status == STATUS_OK) {
        /* The mark of a stored text means a built-in collation, whatever the search path. */
        const bool is_mark = bind__is_stored_text(b) && ast->op.schema == NULL;
        status = catalog_get_collation(b->cx, is_mark ? "pg_catalog" : ast->op.schema,
                                       ast->op.name, &collation);
    }
    if (!bind__is_stored_text(b) || ast->op.schema == NULL) {
        (*expr_out)->collation = collation;
    }
    if (!bind__is_stored_text(b) || ast->op.schema != NULL) {
        (*expr_out)->written_collation = collation;
    }
    return status == STATUS_OK ? status : bind__fail_at(b, ast->position, status);
}

void
bind__hide_collation(struct expr *expr)
{
    expr->collation = NULL;
    expr->written_collation =
        type_collation(expr->type) != 0 ? collation_builtin(COLLATION_DEFAULT) : NULL;
}

enum { LOWER_OID = 870, UPPER_OID = 871, TRANSLATE_OID = 878 };
static const char *const letters[] = {"abcdefghijklmnopqrstuvwxyz",
                                      "ABCDEFGHIJKLMNOPQRSTUVWXYZ"};

static enum status
knows_ascii_only(struct sql_context *cx, uint32_t oid, bool *knows_out)
{
    const struct collation *collation;
    TRY(catalog_collation_by_oid(cx, oid, &collation));
    *knows_out = collation_knows_ascii_only(collation);
    return STATUS_OK;
}

/* Would `call` get the flag `is_ascii` from operands of this collation? A stored text loses no
 * collation of a user, so for such a one the flag that the call has is the answer. */
static bool
implies_ascii(const struct expr *call, uint32_t oid)
{
    return collation_is_of_user(oid) ? call->op.is_ascii
                                     : collation_knows_ascii_only(collation_builtin(oid));
}

/* A literal with COLLATE counts as text until it gets a type. */
static uint32_t
usual_collation(const struct expr *expr)
{
    bool is_text = expr->type == TYPE_UNKNOWN && expr->collation != NULL;
    return type_collation(is_text ? TYPE_TEXT : expr->type);
}

/* The call that has the arguments: a user's function that returns a set is one level down. */
static const struct expr *
call_in(const struct expr *expr)
{
    return expr->kind == EXPR_SET_CALL && expr->op.user_call != NULL ? expr->args[0] : expr;
}

static bool
follows_collation(const struct expr *call)
{
    if (call->kind == EXPR_AGGREGATE || call->kind == EXPR_WINDOW) {
        return aggregate_is_of_user(call->op.aggregate);
    }
    const struct func *func = call->kind == EXPR_SET_CALL ? &call->op.set_func->func
                              : call->kind == EXPR_FUNC || call->kind == EXPR_ANY_ARRAY
                                  ? call->op.func
                                  : NULL;
    return func != NULL && func_follows_collation(func);
}

/* Without those that only the ORDER BY of an aggregate reads. */
static unsigned
operand_count(const struct expr *expr)
{
    return expr->arg_count - (expr->kind == EXPR_AGGREGATE ? expr->op.order_only_count : 0);
}

/* Any other collation takes precedence over the default one. 0: no operand has one. */
static uint32_t
operands_collation(const struct expr *expr)
{
    unsigned count = operand_count(expr);
    uint32_t found = 0;
    for (unsigned i = 0; (found == 0 || found == COLLATION_DEFAULT) && i < count; i++) {
        uint32_t own = expr_collation(expr->args[i]);
        own = own != 0 ? own : usual_collation(expr->args[i]);
        found = own != 0 ? own : found;
    }
    return found;
}

uint32_t
expr_collation(const struct expr *expr)
{
    uint32_t usual = usual_collation(expr), found;
    if (usual == 0) {
        return 0;
    }
    const struct expr *call = call_in(expr);
    const struct collation *named =
        expr->collation != NULL ? expr->collation : expr->written_collation;
    if (named != NULL) {
        found = named->oid;
    } else if (expr->kind == EXPR_COLUMN) {
        found = expr->column.collation;
    } else if (expr->kind == EXPR_CAST && type_named(expr->type)->collation != 0 &&
               usual != COLLATION_DEFAULT) {
        found = usual; /* a cast to a domain with COLLATE */
    } else if (expr_calls(expr, "record_field")) {
        found = expr->op.field_collation;
    } else if (expr->kind == EXPR_PARAM) {
        found = expr->param_collation;
    } else if (expr->kind == EXPR_SUBQUERY || expr->kind == EXPR_ARRAY_SUBQUERY) {
        found = query_column_collation(expr->op.subquery, 0);
    } else {
        found = operands_collation(call);
        if (follows_collation(call) && call->op.is_ascii && !implies_ascii(call, found)) {
            found = COLLATION_C; /* as its stored text said */
        }
    }
    return found == usual ? 0 : found;
}

bool
expr_collated_alike(const struct expr *a, const struct expr *b)
{
    const struct collation *one = a->written_collation, *other = b->written_collation;
    return one == NULL || other == NULL ? one == other : one->oid == other->oid;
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

enum status
query_has_ascii_column(struct sql_context *cx, const struct query *query, unsigned count,
                       bool *has_out)
{
    *has_out = false;
    for (unsigned i = 0; !*has_out && i < count; i++) {
        const uint32_t own = query_column_collation(query, i);
        TRY(knows_ascii_only(cx, own != 0 ? own : usual_collation(query->targets[i].expr),
                             has_out));
    }
    return STATUS_OK;
}

/* The body of a user's function is planned in the same database, and needs no flag. */
bool
call_is_ascii(const struct sql_context *cx, const struct expr *call)
{
    return call->op.is_ascii || (cx->knows_ascii_only && call->op.user_call == NULL);
}

static uint32_t
values_collation(const struct range *range, unsigned column_no)
{
    uint32_t found = 0;
    for (unsigned i = 0; found == 0 && i < range->row_count; i++) {
        found = expr_collation(range->rows[i][column_no]);
    }
    return found;
}

/* A call that gives several columns passes no collation of its arguments on. */
static uint32_t
calls_collation(const struct range *range, unsigned column_no)
{
    for (unsigned i = 0; i < range->call_count; i++) {
        const struct expr *call = range->calls[i];
        const struct type *row = range->call_rows[i];
        unsigned count = row != NULL ? row->field_count
                         : call->kind == EXPR_SET_CALL
                             ? MAX(call->op.set_func->column_count, 1U)
                             : 1;
        if (column_no < count) {
            return row != NULL  ? row->fields[column_no].collation
                   : count == 1 ? expr_collation(call)
                                : 0;
        }
        column_no -= count;
    }
    return 0;
}

uint32_t
range_column_collation(const struct range *range, unsigned column_no)
{
    if (type_collation(range_column(range, column_no)->type) == 0) {
        return 0;
    }
    if (range->table != NULL && column_no < range->table->column_count) { /* or a view */
        return range->table->columns[column_no].collation;
    }
    switch (range->kind) {
    case RANGE_SUBQUERY:
        return query_column_collation(range->subquery, column_no);
    case RANGE_WITH:
    case RANGE_WORKING:
        return query_column_collation(range->with->query, column_no);
    case RANGE_VALUES:
        return values_collation(range, column_no);
    case RANGE_FUNCTION:
        return calls_collation(range, column_no);
    default:
        return 0;
    }
}

/* upper(), lower() and ILIKE of text. */
static bool
becomes_translate(const struct expr *call)
{
    if (call->op.user_operator != NULL ||
        call->op.user_cast != NULL) { /* it is shown as that */
        return false;
    }
    const struct func *func = call->kind == EXPR_FUNC ? call->op.func : NULL;
    if (func == NULL || call->arg_count == 0 || call->args[0]->type != TYPE_TEXT) {
        return false;
    }
    return func->oid == LOWER_OID || func->oid == UPPER_OID ||
           strcmp(func->name, "texticlike") == 0 || strcmp(func->name, "texticnlike") == 0;
}

/* arg_count: there is none. */
static unsigned
first_collatable(const struct expr *call)
{
    unsigned no = 0;
    while (no < call->arg_count && type_collation(call->args[no]->type) == 0) {
        no++;
    }
    return no;
}

const struct collation *
call_written_collation(const struct expr *expr, bool is_stored, unsigned *arg_no_out)
{
    *arg_no_out = 0;
    if (!follows_collation(expr)) {
        return NULL;
    }
    *arg_no_out = first_collatable(expr);
    bool is_implied = !is_stored && implies_ascii(expr, operands_collation(expr));
    /* The text leaves out a COLLATE that the statement had. */
    bool is_named = false;
    for (unsigned i = 0; i < operand_count(expr); i++) {
        is_named |= expr->args[i]->collation != NULL;
    }
    if (*arg_no_out >= operand_count(expr) ||
        (expr->op.is_ascii == is_implied && (is_stored || !is_named))) {
        return NULL;
    }
    return collation_builtin(expr->op.is_ascii ? COLLATION_C : COLLATION_DEFAULT);
}

static bool
is_text_constant(const struct expr *expr, const char *text)
{
    return expr->kind == EXPR_CONST && !expr->constant.is_null &&
           slice_equal(expr->constant.bytes, slice_from_text(text));
}

enum status
call_ascii_case_func(struct sql_context *cx, const struct expr *call,
                     const struct func **func_out)
{
    *func_out = NULL;
    for (unsigned from = 0; call->op.func->oid == TRANSLATE_OID && from < 2; from++) {
        if (is_text_constant(call->args[1], letters[from]) &&
            is_text_constant(call->args[2], letters[1 - from])) {
            bool is_ascii;
            TRY(knows_ascii_only(cx, operands_collation(call), &is_ascii));
            *func_out = is_ascii ? func_by_oid(from == 0 ? UPPER_OID : LOWER_OID) : NULL;
        }
    }
    return STATUS_OK;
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
make_translate(struct binder *b, struct expr *call)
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

/* Does a column that was declared with such a built-in collation reach `expr`? */
static bool
has_ascii_column(const struct expr *expr)
{
    bool has = expr->kind == EXPR_COLUMN &&
               collation_knows_ascii_only(collation_builtin(expr->column.collation));
    for (unsigned i = 0; !has && i < expr->arg_count; i++) {
        has = type_collation(expr->args[i]->type) != 0 && has_ascii_column(expr->args[i]);
    }
    return has;
}

/* `named` is the collation that COLLATE gave an operand, or NULL. ILIKE becomes translate()
 * only where it did in release 0.6.0, so that queries match the indexes of that release. */
static enum status
apply_collation(struct binder *b, const struct collation *named, struct expr *call)
{
    uint32_t oid = named != NULL             ? named->oid
                   : bind__is_stored_text(b) ? 0
                                             : operands_collation(call);
    bool is_ascii;
    TRY(knows_ascii_only(b->cx, oid, &is_ascii));
    if (!is_ascii) {
        return STATUS_OK;
    }
    bool is_of_0_6_0 = becomes_translate(call) && !bind__is_stored_text(b) &&
                       !collation_is_of_user(oid) && (named != NULL || has_ascii_column(call));
    if (b->seeks_0_6_0_index && !is_of_0_6_0) {
        return STATUS_OK;
    }
    if (is_of_0_6_0 || (becomes_translate(call) && call->arg_count == 1)) {
        make_translate(b, call);
    } else {
        call->op.is_ascii = true;
    }
    if (call->kind == EXPR_AGGREGATE || call->kind == EXPR_WINDOW) {
        call->op.aggregate = user_aggregate_under_ascii(b->arena, call->op.aggregate);
    }
    return STATUS_OK;
}

enum status
bind__collate_aggregate(struct binder *b, struct expr *call)
{
    const struct collation *named = NULL;
    if (!follows_collation(call)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < operand_count(call); i++) {
        named = named != NULL ? named : call->args[i]->collation;
        call->args[i]->collation = bind__is_stored_text(b) ? NULL : call->args[i]->collation;
    }
    return apply_collation(b, named, call);
}

/* The collation that COLLATE gave an operand of `call`; NULL: none. */
static enum status
find_named(struct binder *b, const struct expr *call, const struct collation **named_out)
{
    const struct collation *found = *named_out = NULL;
    for (unsigned i = 0; i < call->arg_count; i++) {
        const struct expr *arg = call->args[i];
        if (arg->kind == EXPR_CAST && !arg->op.cast_explicit && arg->collation == NULL) {
            arg = arg->args[0];
        }
        if (found != NULL && arg->collation != NULL && found->oid != arg->collation->oid) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_COLLATION_MISMATCH,
                             "collation mismatch between explicit collations \"%s\" and \"%s\"",
                             found->name, arg->collation->name);
        }
        found = found != NULL ? found : arg->collation;
    }
    *named_out = found;
    return STATUS_OK;
}

/* A call can be marked as knowing fewer letters than its database, but not more. */
static enum status
check_against_database(struct binder *b, const struct collation *named, const struct expr *call)
{
    if (!b->cx->knows_ascii_only) {
        return STATUS_OK;
    }
    const struct collation *collation = named;
    TRY(named == NULL ? catalog_collation_by_oid(b->cx, operands_collation(call), &collation)
                      : STATUS_OK);
    if (collation == NULL || collation->ctype == NULL ||
        collation_knows_ascii_only(collation)) {
        return STATUS_OK;
    }
    return diag_fail(
        b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
        "a call under the collation \"%s\" is not supported in a database with LC_CTYPE \"C\"",
        collation->name);
}

enum status
bind__merge_collations(struct binder *b, struct expr *expr)
{
    const struct collation *named;
    if (expr->collation != NULL || expr->kind == EXPR_AGGREGATE || expr_makes_row(expr)) {
        return STATUS_OK;
    }
    struct expr *call = call_in(expr) == expr ? expr : expr->args[0];
    TRY(find_named(b, call, &named));
    if (follows_collation(call)) {
        TRY(check_against_database(b, named, call));
        TRY(apply_collation(b, named, call));
    }
    /* In a stored text, COLLATE is a mark of one call. */
    for (unsigned i = 0; named != NULL && bind__is_stored_text(b) && i < call->arg_count; i++) {
        call->args[i]->collation = NULL;
    }
    expr->collation =
        !bind__is_stored_text(b) && type_collation(expr->type) != 0 ? named : NULL;
    return STATUS_OK;
}
