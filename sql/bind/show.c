/* show.c: see show.h; the rules are those of PostgreSQL's ruleutils.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/collate.h"
#include "sql/bind/show_internal.h"
#include "sql/bind/tree_walk.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func_catalog.h"
#include "sql/func/instance.h"
#include "sql/func/user_function.h"
#include "sql/types/identifier.h"

#define CASE_INDENT 4

static const struct text_style *
style_of(const struct shower *s)
{
    return s->form == EXPR_TEXT_STORED ? NULL : s->cx->style;
}

void
show__name(const struct shower *s, const char *name)
{
    identifier_show(style_of(s), slice_from_text(name), s->out);
}

void
show__literal(const struct shower *s, struct slice text)
{
    const struct text_style *style = style_of(s);
    struct buf *out = s->out;
    buf_append_text(out, "'");
    for (size_t i = 0; i < text.size; i++) {
        if (text_style_doubles(style, text.data[i])) {
            buf_u8(out, text.data[i]);
        }
        buf_u8(out, text.data[i]);
    }
    buf_u8(out, '\'');
}

/* Would the scanner read this number as the constant's own type? */
static bool
reads_as_number(const struct type *type, struct slice text)
{
    bool has_digit_first = text.size > 0 && text.data[0] >= '0' && text.data[0] <= '9';
    if (type == TYPE_INT4) {
        return has_digit_first;
    }
    bool looks_real = false;
    for (size_t i = 0; i < text.size; i++) {
        looks_real |= text.data[i] == '.' || text.data[i] == 'e' || text.data[i] == 'E';
    }
    return type == TYPE_NUMERIC && has_digit_first && looks_real;
}

/* Types of users may get other names and labels, and search_path may not lead to them: stored
 * texts have their numbers, and the bytes of their values. */
static bool
is_by_number(const struct shower *s, const struct type *type)
{
    return s->form == EXPR_TEXT_STORED && type->oid >= CATALOG_OBJECT_ID_END;
}

enum status
show__type(struct shower *s, const struct type *type, int32_t typmod)
{
    if (s->form == EXPR_TEXT_STORED && type_is_system_row(type_named(type))) {
        return diag_fail(s->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a cast to type %s is not supported", type->sql_name);
    }
    if (is_by_number(s, type)) {
        buf_printf(s->out, STORED_TYPE_FORMAT, type->oid);
        return s->cx->catalog_hooks->hold_type(s->cx, type, 0);
    }
    struct sql_context styled = *s->cx;
    styled.style = style_of(s);
    return type_show(&styled, type, typmod, s->out);
}

static enum status
append_type(struct shower *s, const struct type *type, int32_t typmod)
{
    buf_append_text(s->out, "::");
    return show__type(s, type, typmod);
}

static enum status
constant_text(struct shower *s, const struct expr *expr, struct buf *text)
{
    if (s->form == EXPR_TEXT_STORED && type_is_named(expr->type)) {
        struct column_need need = {{expr->constant.u32}, 0};
        if (expr->type == TYPE_REGCLASS && s->needs != NULL &&
            need.relation.v >= CATALOG_OBJECT_ID_END) {
            buf_append(s->needs, &need, sizeof(need));
        }
        buf_printf(text, "%u", expr->constant.u32);
        return STATUS_OK;
    }
    if (s->form == EXPR_TEXT_STORED && !is_by_number(s, expr->type) &&
        type_is_array(expr->type) && type_is_named(expr->type->element_type)) {
        return value_show(s->cx, TYPE_OID_ARRAY, &expr->constant, text);
    }
    if (s->form == EXPR_TEXT_STORED &&
        (expr->type == TYPE_ACLITEM || expr->type == TYPE_ACLITEM_ARRAY)) {
        return value_show(NULL, expr->type, &expr->constant, text); /* roles as numbers */
    }
    if (is_by_number(s, expr->type)) {
        uint8_t scratch[16];
        struct column_value column;
        value_to_column(expr->type, &expr->constant, scratch, &column);
        for (size_t i = 0; i < column.bytes.size; i++) {
            buf_printf(text, "%02x", column.bytes.data[i]);
        }
        return STATUS_OK;
    }
    return value_show(s->cx, expr->type, &expr->constant, text);
}

/* Dependencies on types and functions are found in stored texts, here by a comment. A
 * dictionary has the oid of a function. */
static void
mention_named(struct shower *s, const struct expr *constant)
{
    enum type_names names = constant->type->ops->names;
    uint32_t oid = names == NAMES_NONE ? 0 : constant->constant.u32;
    if (s->form != EXPR_TEXT_STORED || oid < CATALOG_OBJECT_ID_END) {
        return;
    }
    if (names == NAMES_TYPE) {
        buf_printf(s->out, "/* ::" STORED_TYPE_FORMAT " */", oid);
    } else if (names == NAMES_FUNCTION || names == NAMES_SIGNATURE || names == NAMES_OPERATOR ||
               names == NAMES_DICTIONARY) {
        buf_printf(s->out, "/* " STORED_FUNCTION_FORMAT " */", oid);
    }
}

enum status
show__constant(struct shower *s, const struct expr *expr, const struct type *label)
{
    if (expr->is_own_tableoid) {
        buf_append_text(s->out, "tableoid");
        return STATUS_OK;
    }
    if (expr->constant.is_null) {
        buf_append_text(s->out, "NULL");
        if (label != TYPE_INVALID && label != TYPE_UNKNOWN) {
            TRY(append_type(s, label, expr->typmod));
        }
        return STATUS_OK;
    }
    if (expr->type == TYPE_BOOL) {
        buf_append_text(s->out, expr->constant.b != 0 ? "true" : "false");
        return STATUS_OK;
    }
    mention_named(s, expr);
    struct buf text = BUF_EMPTY;
    enum status status = constant_text(s, expr, &text);
    bool is_plain = reads_as_number(expr->type, buf_slice(&text));
    if (is_plain) {
        buf_append(s->out, text.data, text.size);
    } else {
        show__literal(s, buf_slice(&text));
    }
    buf_deinit(&text);
    bool labelled = !is_plain || (expr->type == TYPE_NUMERIC && expr->typmod >= 0);
    if (labelled && label != TYPE_INVALID && label != TYPE_UNKNOWN) {
        TRY(append_type(s, label, expr->typmod));
    }
    return status;
}

/* Stored texts over a table are compared with those of earlier releases, which label every
 * literal. */
static const struct type *
label_of(const struct shower *s, const struct expr *constant)
{
    bool is_compared = s->form == EXPR_TEXT_STORED && s->table != NULL;
    return constant->is_bare_literal && !is_compared ? TYPE_INVALID : constant->type;
}

enum status
show__typed_constant(struct shower *s, const struct expr *expr)
{
    TRY(show__constant(s, expr, TYPE_INVALID));
    TRY(append_type(s, expr->type, expr->typmod));
    return STATUS_OK;
}

enum status
constant_show_bare(struct sql_context *cx, const struct expr *constant, struct buf *out)
{
    struct shower s = {.cx = cx, .form = EXPR_TEXT_PLAIN, .out = out};
    return show__constant(&s, constant, TYPE_INVALID);
}

/* ---- parentheses ---- */
static const char *
sign_of(const struct expr *expr)
{
    if (expr->kind == EXPR_FUNC && show__user_operator_of(expr) != NULL) {
        return show__user_operator_of(expr)->func.name;
    }
    return expr->kind == EXPR_FUNC && !expr->op.sql_syntax ? func_operator_sign(expr->op.func)
                                                           : NULL;
}

static unsigned
rank_of(const char *sign)
{
    return strcmp(sign, "+") == 0 || strcmp(sign, "-") == 0                             ? 1
           : strcmp(sign, "*") == 0 || strcmp(sign, "/") == 0 || strcmp(sign, "%") == 0 ? 2
                                                                                        : 0;
}

/* Does what stands around it keep it apart, with a comma or parentheses of its own? */
static bool
is_kept_apart(const struct expr *parent)
{
    switch (parent->kind) {
    case EXPR_FUNC:
        return !parent->op.sql_syntax && sign_of(parent) == NULL;
    case EXPR_ARRAY:
    case EXPR_COALESCE:
    case EXPR_GREATEST:
    case EXPR_LEAST:
    case EXPR_NULLIF:
    case EXPR_CASE:
        return true;
    default:
        return false;
    }
}

static bool
is_clear_operator(const struct expr *expr, const struct expr *parent)
{
    const char *above = sign_of(parent);
    if (above == NULL) {
        return is_kept_apart(parent) || parent->kind == EXPR_AND || parent->kind == EXPR_OR ||
               parent->kind == EXPR_NOT;
    }
    if (show__user_operator_of(expr) != NULL || show__user_operator_of(parent) != NULL) {
        return false;
    }
    unsigned rank = expr->arg_count == 2 ? rank_of(sign_of(expr)) : 0;
    unsigned rank_above = parent->arg_count == 2 ? rank_of(above) : 0;
    return rank != 0 && rank_above != 0 &&
           (rank > rank_above || (rank == rank_above && expr == parent->args[0]));
}

/* Is it clear without parentheses inside `parent`? PostgreSQL's isSimpleNode(). */
static bool
is_clear(const struct expr *expr, const struct expr *parent)
{
    switch (expr->kind) {
    case EXPR_FUNC:
        return sign_of(expr) == NULL ||
               ((expr->op.user_call == NULL || expr->op.user_call->form != CALL_QUANTIFIED) &&
                is_clear_operator(expr, parent));
    case EXPR_CAST:
        return expr->op.words != NULL || expr->op.cast.method == CAST_FUNC ||
               expr->typmod >= 0 || is_clear(expr->args[0], expr);
    case EXPR_IS_NULL:
    case EXPR_IS_NOT_NULL:
    case EXPR_IS_TRUE:
    case EXPR_IS_NOT_TRUE:
    case EXPR_IS_FALSE:
    case EXPR_IS_NOT_FALSE:
    case EXPR_DISTINCT:
        return is_kept_apart(parent) || parent->kind == EXPR_AND || parent->kind == EXPR_OR ||
               parent->kind == EXPR_NOT;
    case EXPR_OR:
        return is_kept_apart(parent) || parent->kind == EXPR_OR;
    case EXPR_AND:
    case EXPR_NOT:
        return is_kept_apart(parent) || parent->kind == EXPR_OR || parent->kind == EXPR_AND;
    case EXPR_IN_LIST:
        return false;
    case EXPR_ANY_ARRAY:
        return show__quantified_query(expr) != NULL &&
               (parent->kind == EXPR_AND || parent->kind == EXPR_OR ||
                parent->kind == EXPR_NOT);
    default:
        return true;
    }
}

/* A plan has no collations. The other text in one line is the RETURN of a routine. */
bool
show__is_of_plan(const struct shower *s)
{
    return s->form == EXPR_TEXT_LINE && s->routine == NULL;
}

/* The COLLATE that is shown right behind `expr`; NULL: none. As in PostgreSQL, one below a cast
 * moves above it. A tree that no stored text has given gets its COLLATE from its calls. */
static const struct collation *
written_collation(const struct shower *s, const struct expr *expr)
{
    if (s->form == EXPR_TEXT_STORED) {
        return expr->written_collation != NULL && show__is_finalized(s)
                   ? expr->written_collation
                   : NULL;
    }
    if (show__is_of_plan(s) || expr->collation != NULL) {
        return NULL;
    }
    return expr->written_collation == NULL && expr->kind == EXPR_CAST && expr->arg_count > 0 &&
                   type_collation(expr->type) != 0
               ? written_collation(s, expr->args[0])
               : expr->written_collation;
}

enum status
show__inside(struct shower *s, const struct expr *expr, bool implicit_too,
             const struct expr *parent)
{
    bool clear = s->form != EXPR_TEXT_PRETTY || (written_collation(s, expr) == NULL &&
                                                 is_clear(show__as_form(s, expr), parent));
    buf_append_text(s->out, clear ? "" : "(");
    TRY(show__expr(s, expr, implicit_too));
    buf_append_text(s->out, clear ? "" : ")");
    return STATUS_OK;
}

/* Forms that stand in parentheses of their own unless the text is to be pretty. */
void
show__open(struct shower *s)
{
    buf_append_text(s->out, s->form == EXPR_TEXT_PRETTY ? "" : "(");
}
void
show__close(struct shower *s)
{
    buf_append_text(s->out, s->form == EXPR_TEXT_PRETTY ? "" : ")");
}

enum status
show__list(struct shower *s, struct expr *const *args, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(s->out, i == 0 ? "" : ", ");
        TRY(show__expr(s, args[i], true));
    }
    return STATUS_OK;
}

/* ---- operators and calls ---- */

/* (f(x)).a: a column of the rows, which in FROM are whole. */
static enum status
show_set_call(struct shower *s, const struct expr *expr)
{
    const struct set_func *function = expr->op.set_func;
    if (function == &user_function_rows) {
        return show__expr(s, expr->args[0], true);
    }
    bool is_column = function->column_count > 1 && expr->type != TYPE_RECORD;
    buf_append_text(s->out, is_column ? "(" : "");
    TRY(show__builtin_call(s, &function->func, expr));
    if (is_column) {
        buf_append_text(s->out, ").");
        show__name(s, function->columns[expr->op.set_column].name);
    }
    return STATUS_OK;
}

static enum status
show_variadic(struct shower *s, const struct expr *expr)
{
    unsigned last = expr->arg_count - 1;
    TRY(show__builtin_name(s, func_by_oid(expr->args[0]->constant.u32), NULL, 0));
    buf_append_text(s->out, "(");
    TRY(show__list(s, expr->args + 1, last - 1));
    buf_append_text(s->out, last > 1 ? ", VARIADIC " : "VARIADIC ");
    TRY(show__expr(s, expr->args[last], true));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

/* A context in which users' objects are shown with their schemas. */
static struct sql_context
without_path(const struct sql_context *cx)
{
    static const char *const path = "pg_catalog";
    struct sql_context bare = *cx;
    bare.search_path = &path;
    return bare;
}

/* With its schema if a built-in function or one of another schema could take the call: by
 * defaults, by named arguments, or by types that fit better. See show__builtin_name(). */
static enum status
show_user_name(struct shower *s, const struct user_function *function,
               const struct user_call *call)
{
    struct sql_context bare = without_path(s->cx);
    struct user_function *rival;
    const char *name = function->func.name;
    const bool is_aggregate = function->kind == ROUTINE_AGGREGATE;
    const bool is_inexact = user_function_is_polymorphic(function) ||
                            (is_aggregate && function->variadic_element != NULL);
    bool is_hidden =
        func_parameters(name) != NULL || (is_inexact && builtin_proc_has_name(name));
    TRY(user_functions_find(s->cx, &(struct function_search){.name = name}, &rival));
    for (; (call != NULL || is_aggregate) && rival != NULL; rival = rival->next) {
        is_hidden |= rival->schema != function->schema &&
                     (is_inexact || user_function_varies_in_count(rival) ||
                      (rival->kind == ROUTINE_AGGREGATE) != is_aggregate ||
                      (call != NULL && call->positional_count < function->func.arg_count));
    }
    return user_function_show(is_hidden ? &bare : s->cx, function, false, s->out);
}

/* With its schema if the search path has a function of that name, which would be preferred. */
static enum status
show_constructor_name(struct shower *s, const struct type *type)
{
    struct sql_context bare = without_path(s->cx);
    struct user_function *rivals = NULL;
    if (s->form != EXPR_TEXT_STORED) {
        TRY(user_functions_find(s->cx, &(struct function_search){.name = type->name}, &rivals));
    }
    return rivals != NULL ? type_show(&bare, type, -1, s->out) : show__type(s, type, -1);
}

enum status
show__routine(struct shower *s, uint32_t oid, const struct user_call *call)
{
    if (s->form == EXPR_TEXT_STORED) {
        TRY(s->cx->catalog_hooks->hold_function(s->cx, oid));
        buf_printf(s->out, STORED_FUNCTION_FORMAT, oid);
    } else {
        struct user_function *function;
        TRY(user_function_get(s->cx, oid, &function));
        TRY(show_user_name(s, function, call));
    }
    return STATUS_OK;
}

static enum status
show_user_call(struct shower *s, const struct expr *expr)
{
    const struct user_function *own =
        show__user_operator_of(expr); /* stored as a call of its own oid */
    TRY(show__routine(s, own != NULL ? own->func.oid : expr->args[0]->constant.u32,
                      expr->op.user_call));
    buf_append_text(s->out, "(");
    const struct user_call *call = s->cx->shows_all_args ? NULL : expr->op.user_call;
    if (call == NULL) { /* EXPLAIN shows all arguments by position */
        TRY(show__list(s, expr->args + 1, expr->arg_count - 1));
    }
    /* Defaults are left out, because they may be replaced. */
    for (unsigned i = 0; call != NULL && i < call->count; i++) {
        const struct user_parameter *parameter = call->function->inputs[call->places[i]];
        bool is_variadic =
            own == NULL && i + 1 == call->count && call->function->variadic_element != NULL &&
            (parameter->mode == PARAMETER_VARIADIC || i >= call->positional_count);
        buf_append_text(s->out, i == 0 ? "" : ", ");
        buf_append_text(s->out, is_variadic ? "VARIADIC " : "");
        if (i >= call->positional_count) {
            show__name(s, parameter->name);
            buf_append_text(s->out, " => ");
        }
        TRY(show__list(s, &expr->args[call->places[i] + 1], 1));
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

static enum status
show_call(struct shower *s, const struct expr *expr)
{
    const struct expr *form = show__as_form(s, expr);
    if (form != expr) {
        return show__expr(s, form, true);
    }
    const char *sign = sign_of(expr);
    struct expr written;
    const struct func *case_func = NULL;
    TRY(s->form != EXPR_TEXT_STORED ? call_ascii_case_func(s->cx, expr, &case_func)
                                    : STATUS_OK);
    if (case_func != NULL) {
        written = *expr;
        written.op.func = case_func;
        written.arg_count = 1;
        expr = &written;
    }
    if (expr->op.sql_syntax) {
        return show__sql_form(s, expr);
    }
    if (expr->op.func->origin != NULL && expr->op.func->origin->member == 0) {
        return show__subscript(s, expr, false); /* casts do not come here */
    }
    if (expr->op.func->origin != NULL && (sign == NULL || s->form == EXPR_TEXT_STORED)) {
        TRY(show__routine(s, expr->op.func->origin->member, NULL));
        return show__arguments(s, expr);
    }
    if (expr_calls(expr, "user_quantifier_stable") ||
        expr_calls(expr, "user_quantifier_volatile")) {
        return show__any_array(s, expr);
    }
    if (sign != NULL && (s->form != EXPR_TEXT_STORED || expr->op.user_call == NULL)) {
        return show__operator(s, expr, sign);
    }
    if (expr_makes_row(expr)) {
        return show__casts_to_parent(s, expr) ? show__row_for_parent(s, expr)
                                              : show__row(s, expr);
    }
    if (expr_calls(expr, "shown_column")) {
        return show__expr(s, show__as_written(s, expr), false);
    }
    if (expr_calls(expr, "record_field")) {
        return show__field(s, expr);
    }
    if (expr_calls(expr, "record_null_test")) {
        const struct expr test = {.kind = expr->args[1]->constant.b ? EXPR_IS_NULL
                                                                    : EXPR_IS_NOT_NULL,
                                  .arg_count = 1,
                                  .args = expr->args};
        return show__expr(s, &test, true);
    }
    if (expr_calls(expr, "user_call_stable") || expr_calls(expr, "user_call_volatile")) {
        return show_user_call(s, expr);
    }
    if (expr_calls(expr, "variadic_call") || expr_calls(expr, "variadic_call_stable")) {
        return show_variadic(s, expr);
    }
    bool is_slice = strcmp(expr->op.func->name, "array_slice") == 0;
    if (is_slice || expr_calls(expr, "point_subscript") || expr_calls(expr, "name_subscript") ||
        strcmp(expr->op.func->name, "array_subscript") == 0) {
        return show__subscript(s, expr, is_slice);
    }
    if (expr_calls(expr, "range_of_user") || expr_calls(expr, "multirange_of_user")) {
        TRY(show_constructor_name(s, expr->type));
        return show__arguments(s, expr);
    }
    return show__builtin_call(s, expr->op.func, expr);
}

static enum status
show_cast(struct shower *s, const struct expr *expr, bool implicit_too)
{
    const struct expr *arg = expr->args[0];
    bool checks_fields = expr->op.cast.method == CAST_DOMAIN && arg->type == expr->type;
    const bool ends_user_cast = arg->kind == EXPR_FUNC && arg->op.user_cast != NULL &&
                                arg->op.user_cast->func.result == expr->type &&
                                expr->typmod < 0;
    if (checks_fields || ends_user_cast ||
        (expr->type == TYPE_RECORD && !expr->op.cast_explicit)) {
        return show__expr(s, arg, implicit_too);
    }
    if (!expr->op.cast_explicit && !implicit_too) {
        return show__inside(s, arg, false, expr);
    }
    if (arg->kind == EXPR_CONST && arg->type == expr->type && arg->typmod < 0) {
        TRY(show__constant(s, arg, TYPE_INVALID));
    } else {
        show__open(s);
        TRY(show__inside(s, arg, false, expr));
        show__close(s);
    }
    TRY(append_type(s, expr->type, expr->typmod));
    return STATUS_OK;
}

/* ---- conditions ---- */
static enum status
show_logic(struct shower *s, const struct expr *expr)
{
    show__open(s);
    buf_append_text(s->out, expr->kind == EXPR_NOT ? "NOT " : "");
    for (unsigned i = 0; i < expr->arg_count; i++) {
        buf_append_text(s->out, i == 0 ? "" : expr->kind == EXPR_AND ? " AND " : " OR ");
        TRY(show__inside(s, expr->args[i], false, expr));
    }
    show__close(s);
    return STATUS_OK;
}

static enum status
show_test(struct shower *s, const struct expr *expr)
{
    static const char *const words[] = {
        [EXPR_IS_NULL] = " IS NULL",
        [EXPR_IS_NOT_NULL] = " IS NOT NULL",
        [EXPR_IS_TRUE] = " IS TRUE",
        [EXPR_IS_NOT_TRUE] = " IS NOT TRUE",
        [EXPR_IS_FALSE] = " IS FALSE",
        [EXPR_IS_NOT_FALSE] = " IS NOT FALSE",
        [EXPR_DISTINCT] = " IS DISTINCT FROM ",
    };
    bool of_null = expr->kind != EXPR_IS_TRUE && expr->kind != EXPR_IS_NOT_TRUE &&
                   expr->kind != EXPR_IS_FALSE && expr->kind != EXPR_IS_NOT_FALSE;
    bool is_marked = false;
    show__open(s);
    TRY(expr->kind == EXPR_DISTINCT ? show__compared(s, expr, expr->args[0], &is_marked)
                                    : STATUS_OK);
    TRY(is_marked ? STATUS_OK : show__inside(s, expr->args[0], of_null, expr));
    buf_append_text(s->out, words[expr->kind]);
    if (expr->kind == EXPR_DISTINCT) {
        TRY(show__compared_with(s, expr->op.user_operator, expr->args[1], &is_marked));
        TRY(is_marked ? STATUS_OK : show__inside(s, expr->args[1], true, expr));
    }
    show__close(s);
    return STATUS_OK;
}

/* An element of an IN list, in the type that the list has. */
static enum status
show_element(struct shower *s, const struct expr *element, const struct type *type)
{
    if (element->kind == EXPR_CAST && !element->op.cast_explicit &&
        element->args[0]->type == type) {
        element = element->args[0];
    }
    if (element->kind == EXPR_CONST) {
        return show__constant(s, element, type);
    }
    if (element->type == type) {
        return show__expr(s, element, true);
    }
    buf_append_text(s->out, "(");
    TRY(show__expr(s, element, false));
    buf_append_text(s->out, ")");
    TRY(append_type(s, type, -1));
    return STATUS_OK;
}

/* PostgreSQL makes an array of the list. What is stored stays a list, and so do arrays. */
static enum status
show_in_list(struct shower *s, const struct expr *expr)
{
    bool is_array = s->form != EXPR_TEXT_STORED && !type_is_array(expr->op.list_type);
    bool negated = expr->op.negated;
    const struct type *type = expr->op.list_type, *wanted = expr->op.func->args[1];
    bool converts = is_array && wanted != type && wanted->category != 'P';
    /* PostgreSQL has an operator for each pair of integer types, and needs no cast. */
    const struct expr *left = expr->args[0];
    const bool widens = left->kind == EXPR_CAST && type_is_integer(type) &&
                        left->arg_count == 1 && left->args[0]->type->base == NULL &&
                        type_is_integer(left->args[0]->type);
    show__open(s);
    TRY(show__inside(s, left, is_array && !widens, expr));
    const char *sign = negated ? "<>" : "=";
    TRY(expr->op.func->origin != NULL ? show__qualify_sign(s, expr, &sign) : STATUS_OK);
    buf_printf(s->out, " %s %s(",
               is_array  ? sign
               : negated ? "NOT IN"
                         : "IN",
               !is_array ? ""
               : negated ? "ALL "
                         : "ANY ");
    buf_append_text(s->out, converts && s->form == EXPR_TEXT_PLAIN ? "(" : "");
    buf_append_text(s->out, is_array ? "ARRAY[" : "");
    for (unsigned i = 1; i < expr->arg_count; i++) {
        buf_append_text(s->out, i == 1 ? "" : ", ");
        TRY(show_element(s, expr->args[i], type));
    }
    buf_append_text(s->out, is_array ? "]" : "");
    buf_append_text(s->out, converts && s->form == EXPR_TEXT_PLAIN ? ")" : "");
    if (converts) {
        TRY(append_type(s, wanted->array_type, -1));
    }
    buf_append_text(s->out, ")");
    show__close(s);
    return STATUS_OK;
}

/* ---- CASE and lists ---- */
static void
new_line(struct shower *s, const char *word)
{
    if (s->form == EXPR_TEXT_STORED) {
        buf_append_text(s->out, " ");
    } else if (s->form == EXPR_TEXT_LINE) {
        buf_append_text(s->out, strcmp(word, "CASE") == 0 ? "" : " ");
    } else {
        while (s->out->size > 0 && s->out->data[s->out->size - 1] == ' ') {
            s->out->size--;
        }
        bool is_new = s->out->size > 0 && s->out->data[s->out->size - 1] == '\n';
        buf_printf(s->out, "%s%*s", is_new ? "" : "\n", (int)s->indent, "");
    }
    buf_append_text(s->out, word);
}

const struct expr *
show__without_implicit_casts(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && !expr->op.cast_explicit) {
        expr = expr->args[0];
    }
    return expr;
}

/* A stored text marks the collation in each call, and CASE x WHEN has no place for that. */
static bool
has_collated_comparison(const struct expr *expr)
{
    bool has = false;
    for (unsigned i = 0, no; i + 1 < expr->arg_count; i += 2) {
        has |= call_written_collation(case_comparison(expr->args[i]), true, &no) != NULL;
    }
    return has;
}

static enum status
show_case(struct shower *s, const struct expr *expr)
{
    const struct expr *tableoid = show__tableoid_column(s, expr);
    if (tableoid != NULL) {
        return show__expr(s, tableoid, true);
    }
    bool is_shown;
    TRY(show__ordered_rows(s, expr, &is_shown));
    if (is_shown) {
        return STATUS_OK;
    }
    const bool repeats_operand = s->form == EXPR_TEXT_STORED && case_has_user_operator(expr) &&
                                 has_collated_comparison(expr);
    if (repeats_operand && expr__is_volatile(case_operands(expr->args[0])[0])) {
        return diag_fail(
            s->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "a volatile operand of CASE under the collation \"C\" with a user-defined "
            "operator is not supported in a definition");
    }
    const bool has_operand = expr->op.has_operand && !repeats_operand;
    new_line(s, "CASE");
    s->indent += CASE_INDENT;
    if (has_operand) {
        buf_append_text(s->out, " ");
        const struct expr *operand =
            show__without_implicit_casts(case_operands(expr->args[0])[0]);
        bool is_marked;
        TRY(show__compared(s, expr, operand, &is_marked));
        TRY(is_marked ? STATUS_OK : show__expr(s, operand, true));
    }
    for (unsigned i = 0; i + 1 < expr->arg_count; i += 2) {
        new_line(s, "WHEN ");
        TRY(has_operand ? show__case_value(s, expr->args[i])
                        : show__expr(s, expr->args[i], false));
        buf_append_text(s->out, " THEN ");
        TRY(show__expr(s, expr->args[i + 1], true));
    }
    new_line(s, "ELSE ");
    TRY(show__expr(s, expr->args[expr->arg_count - 1], true));
    s->indent -= CASE_INDENT;
    new_line(s, "END");
    return STATUS_OK;
}

static enum status
show_listed(struct shower *s, const struct expr *expr, const char *begin, const char *end)
{
    buf_append_text(s->out, begin);
    TRY(show__list(s, expr->args, expr->arg_count));
    buf_append_text(s->out, end);
    if (expr->kind == EXPR_ARRAY && expr->arg_count == 0) {
        TRY(append_type(s, expr->type, -1));
    }
    return STATUS_OK;
}

static enum status
show_coalesce(struct shower *s, const struct expr *expr)
{
    const char *name = show__merged_name(s, expr);
    if (name != NULL) {
        show__name(s, name);
        return STATUS_OK;
    }
    return expr->op.is_merged && s->form == EXPR_TEXT_STORED && show__is_finalized(s)
               ? show_listed(s, expr, "\"$\".\"using\"(COALESCE(", "))")
               : show_listed(s, expr, "COALESCE(", ")");
}

static enum status
show_column(struct shower *s, const struct expr *expr)
{
    unsigned no = expr->column.column_no;
    if (s->frames != NULL) {
        return show__range_column(s, expr);
    }
    if (s->table == NULL || expr->column.level > 0 || no >= s->table->column_count) {
        s->shown = false;
    } else if (s->form == EXPR_TEXT_STORED) {
        buf_printf(s->out, "$%u", no + 1);
    } else if (s->table->kind == RELATION_DOMAIN) {
        buf_append_text(s->out, "VALUE");
    } else {
        show__name(s, s->table->columns[no].name);
    }
    return STATUS_OK;
}

enum status
show__collate_clause(struct shower *s, const struct collation *collation)
{
    buf_append_text(s->out, " COLLATE ");
    return s->form == EXPR_TEXT_STORED ? catalog_store_collation_name(s->cx, collation, s->out)
                                       : catalog_show_collation(s->cx, collation, s->out);
}

enum status
show__collated(struct shower *s, const struct expr *expr, const struct collation *collation)
{
    static const struct expr postfix = {.kind = EXPR_CAST};
    show__open(s);
    TRY(show__inside(s, expr, true, &postfix));
    if (s->form == EXPR_TEXT_STORED) { /* the mark of a call, which has no schema */
        buf_printf(s->out, " COLLATE \"%s\"", collation->name);
    } else {
        TRY(show__collate_clause(s, collation));
    }
    show__close(s);
    return STATUS_OK;
}

static struct expr *
without_collation(struct shower *s, const struct expr *expr)
{
    struct expr *copy = arena_new(s->cx->arena, struct expr);
    *copy = *expr;
    copy->written_collation = NULL;
    if (written_collation(s, copy) != NULL) {
        copy->args = arena_new(s->cx->arena, struct expr *);
        copy->args[0] = without_collation(s, expr->args[0]);
    }
    return copy;
}

static enum status
show_written_collation(struct shower *s, const struct expr *expr, bool implicit_too)
{
    static const struct expr postfix = {.kind = EXPR_CAST};
    show__open(s);
    TRY(show__inside(s, without_collation(s, expr), implicit_too, &postfix));
    TRY(show__collate_clause(s, written_collation(s, expr)));
    show__close(s);
    return STATUS_OK;
}

/* Replaces a call by a copy in which one argument has the COLLATE that the call needs. */
static enum status
write_collation(struct shower *s, const struct expr **call_io)
{
    const struct expr *call = *call_io;
    unsigned no = 0;
    const struct collation *mark =
        show__is_of_plan(s) ? NULL
                            : call_written_collation(call, s->form == EXPR_TEXT_STORED, &no);
    if (mark == NULL) {
        return STATUS_OK;
    }
    struct arena *arena = s->cx->arena;
    struct buf text = BUF_EMPTY, *out = s->out;
    s->out = &text;
    enum status status = show__collated(s, call->args[no], mark);
    s->out = out;
    struct expr *copy = arena_new(arena, struct expr), *arg = arena_new(arena, struct expr);
    *arg = (struct expr){.kind = EXPR_CAST, .type = call->args[no]->type, .typmod = -1};
    arg->op.words = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    *copy = *call;
    copy->args = arena_array(arena, struct expr *, call->arg_count);
    memcpy(copy->args, call->args, call->arg_count * sizeof(struct expr *));
    copy->args[no] = arg;
    *call_io = copy;
    return status;
}

enum status
show__expr(struct shower *s, const struct expr *expr, bool implicit_too)
{
    TRY(thread_check_stack(s->cx->diag));
    if (written_collation(s, expr) != NULL) {
        return show_written_collation(s, expr, implicit_too);
    }
    TRY(write_collation(s, &expr));
    if ((expr->kind == EXPR_FUNC || expr->kind == EXPR_CAST) && expr->op.words != NULL) {
        buf_append_text(s->out, expr->op.words);
        return STATUS_OK;
    }
    if ((expr->kind == EXPR_FUNC || expr->kind == EXPR_CAST) && expr->op.user_cast != NULL) {
        return show__user_cast(s, expr, implicit_too);
    }
    switch (expr->kind) {
    case EXPR_CONST:
        return show__constant(s, expr, label_of(s, expr));
    case EXPR_COLUMN:
        return show_column(s, expr);
    case EXPR_FUNC:
        return show_call(s, expr);
    case EXPR_SET_CALL:
        return show_set_call(s, expr);
    case EXPR_CAST:
        return show_cast(s, expr, implicit_too);
    case EXPR_AND:
    case EXPR_OR:
    case EXPR_NOT:
        return show_logic(s, expr);
    case EXPR_IS_NULL:
    case EXPR_IS_NOT_NULL:
    case EXPR_IS_TRUE:
    case EXPR_IS_NOT_TRUE:
    case EXPR_IS_FALSE:
    case EXPR_IS_NOT_FALSE:
    case EXPR_DISTINCT:
        return show_test(s, expr);
    case EXPR_IN_LIST:
        return show_in_list(s, expr);
    case EXPR_ANY_ARRAY:
        return show__quantified(s, expr);
    case EXPR_CASE:
        return show__casts_to_parent(s, expr) ? show__row_for_parent(s, expr)
               : expr->op.orders_rows         ? show__row_order(s, expr)
                                              : show_case(s, expr);
    case EXPR_COALESCE:
        return show_coalesce(s, expr);
    case EXPR_GREATEST:
        return show_listed(s, expr, "GREATEST(", ")");
    case EXPR_LEAST:
        return show_listed(s, expr, "LEAST(", ")");
    case EXPR_NULLIF:
        return show__nullif(s, expr);
    case EXPR_ARRAY:
        return show_listed(s, expr, "ARRAY[", "]");
    case EXPR_AGGREGATE:
        return show__aggregate(s, expr);
    case EXPR_WINDOW:
        return show__window_call(s, expr);
    case EXPR_GROUPING:
        return show_listed(s, expr, "GROUPING(", ")");
    case EXPR_SUBQUERY:
    case EXPR_EXISTS:
    case EXPR_IN_SUBQUERY:
    case EXPR_ARRAY_SUBQUERY:
        return show__sublink(s, expr);
    default: /* parameters */
        show__parameter(s, expr);
        return STATUS_OK;
    }
}

enum status
expr_show(struct sql_context *cx, const struct expr *expr, enum expr_text form,
          const struct table_def *table, struct buf *out, bool *shown_out)
{
    struct shower shower = {.cx = cx, .out = out, .form = form, .table = table, .shown = true};
    TRY(show__expr(&shower, expr, false));
    *shown_out = shower.shown;
    return STATUS_OK;
}
