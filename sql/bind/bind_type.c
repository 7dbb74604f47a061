/* bind_type.c: type names, conversions, literals and parameters that get their types.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/written.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/base_type.h"
#include "sql/func/value_text.h"
#include "sql/types/postgres_names.h"

#include <stdlib.h>

enum status
bind__fail_at(struct binder *b, int position, enum status status)
{
    if (!b->no_positions && position > 0) {
        diag_position(b->cx->diag, position);
    }
    return status;
}

const char *
bind__type_text(struct binder *b, const struct type *type)
{
    struct buf text = BUF_EMPTY;
    struct diag ignored;
    struct sql_context quiet = *b->cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    if (type_show(&quiet, type, -1, &text) != STATUS_OK) {
        buf_clear(&text);
        type_format(type, -1, &text);
    }
    const char *copy = arena_strndup(b->arena, text.data, text.size);
    buf_deinit(&text);
    return copy;
}

struct expr *
bind__new(struct binder *b, enum expr_kind kind, const struct type *type, int position)
{
    struct expr *expr = arena_new(b->arena, struct expr);
    expr->kind = kind;
    expr->type = type;
    expr->typmod = -1;
    expr->position = b->no_positions ? 0 : position;
    expr->is_written = expr->position > 0 && b->params != NULL && b->params->matches != NULL;
    return expr;
}

int
bind__leftmost(int position, unsigned count, struct expr *const *args)
{
    for (unsigned i = 0; i < count; i++) {
        int at = args[i]->position;
        position = at > 0 && (position == 0 || at < position) ? at : position;
    }
    return position;
}

struct expr *
bind__null(struct binder *b, const struct type *type)
{
    struct expr *expr = bind__new(b, EXPR_CONST, type, 0);
    expr->constant.is_null = true;
    return expr;
}

struct expr *
bind__bool(struct binder *b, bool value)
{
    struct expr *expr = bind__new(b, EXPR_CONST, TYPE_BOOL, 0);
    expr->constant.b = value;
    return expr;
}

struct expr *
bind__int(struct binder *b, unsigned value)
{
    struct expr *expr = bind__new(b, EXPR_CONST, TYPE_INT4, 0);
    expr->constant.u32 = value;
    return expr;
}

struct expr *
bind__syntax_call(struct binder *b, const char *name, const struct type *result, unsigned count,
                  struct expr *const *args)
{
    struct expr *expr = bind__new(b, EXPR_FUNC, result, args[0]->position);
    expr->op.func = func_behind_syntax(name);
    expr->arg_count = count;
    expr->args = arena_array(b->arena, struct expr *, count);
    memcpy(expr->args, args, count * sizeof(*args));
    return expr;
}

/* ---- conversions ---- */

struct expr *
bind__convert(struct binder *b, struct expr *arg, const struct type *type, int32_t typmod,
              struct cast cast, bool is_explicit)
{
    struct expr *expr = bind__new(b, EXPR_CAST, type, arg->position);
    expr->typmod = typmod;
    expr->op.cast = cast;
    expr->op.cast_explicit = is_explicit;
    expr->arg_count = 1;
    expr->args = arena_array(b->arena, struct expr *, 1);
    expr->args[0] = arg;
    return expr;
}

static enum status
literal_to(struct binder *b, const struct expr *literal, const struct type *type,
           int32_t typmod, bool is_explicit, struct expr **expr_out)
{
    struct expr *expr = bind__new(b, EXPR_CONST, type, literal->position);
    expr->typmod = typmod;
    expr->is_written = literal->is_written;
    expr->collation = type_collation(type) != 0 ? literal->collation : NULL;
    expr->written_collation = type_collation(type) != 0 ? literal->written_collation : NULL;
    *expr_out = expr;
    if (literal->constant.is_null) {
        expr->constant.is_null = true;
        return STATUS_OK;
    }
    /* INTERVAL '1' DAY: the fields tell what the text means; a length is applied below */
    int32_t meaning = type == TYPE_INTERVAL ? typmod : -1;
    struct value_source source = {type, meaning, literal->constant.bytes};
    enum status status = value_read(b->cx, &source, b->arena, &expr->constant, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, literal->position, status);
    }
    /* PostgreSQL applies lengths when the statement runs: without a place in the text. */
    return value_apply_typmod(type, typmod, is_explicit, &expr->constant, b->arena,
                              b->cx->diag);
}

static enum status
param_to(struct binder *b, struct expr *param, const struct type *type)
{
    const struct type **known = &b->params->types[param->param_no - 1];
    if (*known == TYPE_INVALID || *known == TYPE_UNKNOWN) {
        *known = type;
        bind__note_acl_param(b, param->param_no, type);
    }
    if (*known != type) {
        enum status status =
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_PARAMETER,
                      "inconsistent types deduced for parameter $%u", param->param_no);
        diag_detail(b->cx->diag, "%s versus %s", bind__type_text(b, *known),
                    bind__type_text(b, type));
        return bind__fail_at(b, param->position, status);
    }
    param->type = type;
    return STATUS_OK;
}

static enum status
apply_typmod(struct binder *b, struct expr *expr, int32_t typmod, bool is_explicit,
             struct expr **expr_out)
{
    *expr_out = expr;
    if (typmod < 0 || expr->typmod == typmod) {
        return STATUS_OK;
    }
    struct cast same = {.method = CAST_RELABEL};
    *expr_out = bind__convert(b, expr, expr->type, typmod, same, is_explicit);
    return STATUS_OK;
}

/* CASE WHEN .. THEN ROW() END stands for a row without columns that an outer join may lack. */
static bool
is_empty_row_or_null(const struct expr *expr)
{
    return expr->type == TYPE_RECORD && expr->kind == EXPR_CASE && expr->arg_count == 3 &&
           expr->args[0]->kind == EXPR_COLUMN && expr_makes_row(expr->args[1]) &&
           expr->args[1]->arg_count == 1 && expr->args[2]->kind == EXPR_CONST &&
           expr->args[2]->constant.is_null;
}

enum status
bind__try_coerce(struct binder *b, struct expr *expr, const struct type *type, int32_t typmod,
                 enum cast_context context, struct expr **expr_out)
{
    bool is_explicit = context == CAST_EXPLICIT;
    *expr_out = NULL;
    if (type == TYPE_ANY || type == TYPE_UNKNOWN) {
        *expr_out = expr;
        return type == TYPE_ANY ? bind__resolve_unknown(b, expr_out) : STATUS_OK;
    }
    if (expr->type != type && type_without_domain(type) != type) {
        return bind__to_domain(b, expr, type, context, expr_out);
    }
    if (expr->type == TYPE_UNKNOWN && expr->kind == EXPR_CONST) {
        TRY(literal_to(b, expr, type, typmod, is_explicit, expr_out));
        return bind__check_fields(b, expr_out);
    }
    if (type_is_composite(type) && expr->type == TYPE_RECORD && expr_makes_row(expr)) {
        return bind__row_to_composite(b, expr, type, context, expr_out);
    }
    if (type_is_composite(type) && is_empty_row_or_null(expr)) {
        /* As in PostgreSQL, the cast builds a new row, also of a missing one. */
        return bind__row_to_composite(b, expr->args[1], type, context, expr_out);
    }
    if (expr->type == TYPE_UNKNOWN && expr->kind == EXPR_PARAM) {
        TRY(param_to(b, expr, type));
        TRY(bind__check_fields(b, &expr));
    }
    if (expr->type == type) {
        return apply_typmod(b, expr, typmod, is_explicit, expr_out);
    }
    struct cast cast = cast_find(expr->type, type, context);
    const struct user_function *own;
    TRY(bind__find_user_cast(b, expr->type, type, cast, &own));
    if (own != NULL && own->cast_context > context) {
        return STATUS_OK;
    }
    if (own != NULL) {
        TRY(bind__apply_user_cast(b, own, expr, typmod, is_explicit, &expr));
        return apply_typmod(b, expr, typmod, is_explicit, expr_out);
    }
    if (cast.method == CAST_NONE) {
        /* A stored cast to a parent's type outlives DETACH PARTITION and NO INHERIT. */
        const bool was_below = b->no_positions && is_explicit && type_is_composite(type) &&
                               type_is_composite(expr->type);
        return was_below || bind__is_row_below(b, expr->type, type)
                   ? bind__row_to_above(b, expr, type, expr_out)
                   : STATUS_OK;
    }
    *expr_out = bind__convert(b, expr, type, typmod, cast, is_explicit);
    return cast.method == CAST_TEXT ? bind__check_fields(b, expr_out) : STATUS_OK;
}

enum status
bind__coerce(struct binder *b, struct expr *expr, const struct type *type, int32_t typmod,
             enum cast_context context, int position, struct expr **expr_out)
{
    enum status status = bind__try_coerce(b, expr, type, typmod, context, expr_out);
    if (status != STATUS_OK && strcmp(b->cx->diag->sqlstate, SQLSTATE_CANNOT_COERCE) == 0) {
        return bind__fail_at(b, position, status); /* a field of a row */
    }
    if (status != STATUS_OK || *expr_out != NULL) {
        return status;
    }
    status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
                       "cannot cast type %s to %s", bind__type_text(b, expr->type),
                       bind__type_text(b, type));
    return bind__fail_at(b, position, status);
}

enum status
bind__require(struct binder *b, struct expr *expr, const struct type *type, const char *what,
              struct expr **expr_out)
{
    TRY(bind__try_coerce(b, expr, type, -1, CAST_ASSIGNMENT, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    enum status status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                   "argument of %s must be type %s, not type %s", what,
                                   bind__type_text(b, type), bind__type_text(b, expr->type));
    return bind__fail_at(b, expr->position, status);
}

enum status
bind__resolve_unknown(struct binder *b, struct expr **expr)
{
    if ((*expr)->type != TYPE_UNKNOWN) {
        return STATUS_OK;
    }
    return bind__try_coerce(b, *expr, TYPE_TEXT, -1, CAST_IMPLICIT, expr);
}

enum status
bind__common(struct binder *b, unsigned count, struct expr **exprs, const char *what,
             int position, const struct type **type_out)
{
    const struct type **types = arena_array(b->arena, const struct type *, count);
    for (unsigned i = 0; i < count; i++) {
        types[i] = exprs[i]->type;
    }
    enum status status = bind__common_type(b, types, count, what, type_out);
    if (status != STATUS_OK) { /* PostgreSQL points at the first that does not fit */
        unsigned fitting = 1;
        while (fitting < count &&
               type_common(types, fitting + 1, what, type_out, NULL) == STATUS_OK) {
            fitting++;
        }
        return bind__fail_at(b, fitting < count ? exprs[fitting]->position : position, status);
    }
    *type_out = bind__keep_common_domain(b, exprs, count, *type_out);
    for (unsigned i = 0; i < count; i++) {
        struct expr *as_common = NULL;
        TRY(bind__try_coerce(b, exprs[i], *type_out, -1, CAST_IMPLICIT, &as_common));
        if (as_common == NULL) {
            status =
                diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
                          "%s could not convert type %s to %s", what,
                          bind__type_text(b, exprs[i]->type), bind__type_text(b, *type_out));
            return bind__fail_at(b, exprs[i]->position, status);
        }
        exprs[i] = as_common;
    }
    return STATUS_OK;
}

int32_t
bind__common_typmod(unsigned count, struct expr *const *exprs)
{
    for (unsigned i = 1; i < count; i++) {
        if (exprs[i]->typmod != exprs[0]->typmod) {
            return -1;
        }
    }
    return exprs[0]->typmod;
}

struct expr *
bind__forget_typmod(struct binder *b, struct expr *expr)
{
    struct cast same = {.method = CAST_RELABEL};
    return expr->typmod < 0 ? expr : bind__convert(b, expr, expr->type, -1, same, false);
}

/* Can a type modifier in this clause become that of a column, or must the clause match the
 * select list? Elsewhere a bare cast has no effect, and stays only in a tree that is stored or
 * shown. So the planner and the programs of indexes never meet it there. */
static bool
shapes_result(enum clause clause)
{
    return clause == CLAUSE_TARGETS || clause == CLAUSE_VALUES || clause == CLAUSE_RETURNING ||
           clause == CLAUSE_FROM || clause == CLAUSE_GROUP_BY || clause == CLAUSE_ORDER_BY;
}

struct expr *
bind__bare_cast(struct binder *b, const struct scope *scope, struct expr *expr)
{
    const bool is_kept =
        b->keeps_bare_casts || bind__is_only_shown(b) || shapes_result(scope->clause);
    if (expr->typmod < 0 || !is_kept || b->reading == READING_AS_0_6_0) {
        return expr;
    }
    b->reading = READING_AS_POSTGRES;
    return bind__convert(b, expr, expr->type, -1, (struct cast){.method = CAST_RELABEL}, true);
}

enum status
bind__assign(struct binder *b, struct expr *expr, const struct column_def *column,
             struct expr **expr_out)
{
    TRY(bind__try_coerce(b, expr, column->type, column->typmod, CAST_ASSIGNMENT, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    enum status status =
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "column \"%s\" is of type %s but %sexpression is of type %s", column->name,
                  bind__type_text(b, column->type), b->is_default ? "default " : "",
                  bind__type_text(b, expr->type));
    diag_hint(b->cx->diag, "You will need to rewrite or cast the expression.");
    return b->is_default ? status : bind__fail_at(b, expr->position, status);
}

/* ---- type names ---- */

static const struct table_def *
relation_without_type(const struct sql_context *cx, const struct ast_type_name *name)
{
    const struct table_def *table = NULL;
    struct diag ignored = {0};
    struct sql_context quiet = *cx;
    quiet.diag = &ignored;
    const bool found =
        catalog_get_table(&quiet, name->schema, name->name, &table) == STATUS_OK &&
        !relation_has_row_type(table->id) && table->kind != RELATION_INDEX &&
        table->kind != RELATION_SEQUENCE;
    return found ? table : NULL;
}

const struct table_def *
bind_relation_as_type(const struct sql_context *cx, const struct ast_type_name *name)
{
    return ast_type_is_bare(name) ? relation_without_type(cx, name) : NULL;
}

static enum status
no_such_type(struct binder *b, const struct ast_type_name *name)
{
    const char *schema = name->schema == NULL ? "" : name->schema;
    TRY(catalog_refuse_unbuilt_type(b->cx, name->schema, name->name));
    bool is_refused = postgres_has_type(name->schema, name->name);
    struct search_path_walk walk = {0};
    TRY(name->schema == NULL ? search_path_first(b->cx, &walk) : STATUS_OK);
    while (walk.schema != 0 && !is_refused) {
        is_refused = walk.schema == SCHEMA_INFORMATION &&
                     postgres_has_type("information_schema", name->name);
        TRY(search_path_next(b->cx, &walk));
    }
    if (is_refused) {
        enum status status = postgres_refuse("type", name->name, b->cx->diag);
        return bind__fail_at(b, name->position, status);
    }
    if (relation_without_type(b->cx, name) != NULL) {
        return bind__fail_at(b, name->position,
                             postgres_refuse("type", name->name, b->cx->diag));
    }
    enum status status =
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                  "type \"%s%s%s%s\" does not exist", schema, schema[0] == '\0' ? "" : ".",
                  name->name, name->is_array ? "[]" : "");
    return bind__fail_at(b, name->position, status);
}

bool
bind__is_stored_type(const struct binder *b, const struct ast_type_name *name)
{
    return b->no_positions && name->schema != NULL && strcmp(name->schema, "$") == 0;
}

enum status
bind__stored_value(struct binder *b, const struct ast_expr *ast, const struct type *type,
                   struct expr **expr_out)
{
    *expr_out = bind__new(b, EXPR_CONST, type, 0);
    struct slice digits = slice_from_text(ast->text);
    uint8_t *bytes = arena_alloc(b->arena, digits.size / 2 + 1);
    for (size_t i = 0; i + 1 < digits.size; i += 2) {
        bytes[i / 2] =
            (uint8_t)(hex_digit(digits.data[i]) * 16 + hex_digit(digits.data[i + 1]));
    }
    const struct column_value column = {.bytes = slice_make(bytes, digits.size / 2)};
    value_from_column(type, &column, &(*expr_out)->constant);
    return STATUS_OK;
}

static enum status
type_of_column(struct sql_context *cx, const struct ast_type_name *name,
               const struct type **type_out)
{
    const struct table_def *table;
    uint32_t schema = SCHEMA_PUBLIC; /* any but none */
    TRY(name->schema == NULL ? STATUS_OK : catalog_schema_id(cx, name->schema, &schema));
    if (schema == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_SCHEMA_NAME,
                         "schema \"%s\" does not exist", name->schema);
    }
    TRY(catalog_get_table(cx, name->schema, name->name, &table));
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped && strcmp(table->columns[i].name, name->column) == 0) {
            *type_out = table->columns[i].type;
            return STATUS_OK;
        }
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                     "column \"%s\" of relation \"%s\" does not exist", name->column,
                     name->name);
}

/* In release 0.6.0, a temporary relation hid no type of its name. What has no second reading
 * belongs to a definition, which could not depend on the temporary type if it is permanent. */
static enum status
find_type(struct binder *b, const struct ast_type_name *name, const struct type **type_out)
{
    const struct type *hidden = NULL;
    if (!b->has_second_reading) {
        return catalog_find_defining_type(b->cx, name->schema, name->name, type_out);
    }
    TRY(catalog_find_type(b->cx, name->schema, name->name, type_out));
    if (name->schema == NULL && oid_is_temporary(type_oid(*type_out))) {
        TRY(catalog_find_defining_type(b->cx, NULL, name->name, &hidden));
        hidden = hidden == *type_out ? NULL : hidden;
    }
    if (hidden != NULL && b->reading == READING_AS_0_6_0) {
        *type_out = hidden;
    } else if (hidden != NULL) {
        b->reading = READING_AS_POSTGRES;
    }
    return STATUS_OK;
}

enum status
bind__type_name(struct binder *b, const struct ast_type_name *name,
                const struct type **type_out, int32_t *typmod_out)
{
    *typmod_out = -1;
    *type_out = TYPE_INVALID;
    if (bind__is_stored_type(b, name)) {
        TRY(catalog_type_by_oid(b->cx, (uint32_t)strtoul(name->name, NULL, 10), type_out));
        return *type_out == TYPE_INVALID ? no_such_type(b, name) : STATUS_OK;
    }
    if (name->column != NULL) {
        return name->is_setof ? no_such_type(b, name) : type_of_column(b->cx, name, type_out);
    }
    const struct type *info = NULL;
    TRY(find_type(b, name, &info));
    bool is_spelling = info != NULL && strcmp(info->name, name->name) != 0; /* "integer" */
    TRY(info == NULL ? catalog_former_type(b->cx, name->schema, name->name, &info) : STATUS_OK);
    if (info == NULL || is_spelling || name->is_setof) {
        return no_such_type(b, name);
    }
    if (type_is_shell(type_named(info))) {
        return bind__fail_at(b, name->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                                       "type \"%s\" is only a shell", name->name));
    }
    if (name->modifier_count > 0) {
        enum status status = type_read_typmod(info, name->modifiers, name->modifier_count,
                                              typmod_out, b->cx->diag);
        if (status != STATUS_OK) {
            return bind__fail_at(b, name->position, status);
        }
    }
    *type_out = name->is_array ? info->array_type : info;
    return *type_out == TYPE_INVALID ? no_such_type(b, name) : STATUS_OK;
}

enum status
bind_renew_type(struct sql_context *cx, const struct type **type_io)
{
    const struct type *now = NULL;
    if (type_oid(*type_io) >= CATALOG_OBJECT_ID_END && cx->txn != NULL) {
        TRY(catalog_type_by_oid(cx, (*type_io)->oid, &now));
    }
    *type_io = now != NULL && now->ops == (*type_io)->ops ? now : *type_io;
    return STATUS_OK;
}
