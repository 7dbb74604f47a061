/* inline_calls.c: see inline_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/byte_source.h"
#include "sql/bind/collate.h"
#include "sql/bind/operator_steps.h"
#include "sql/bind/query_steps.h"
#include "sql/bind/show.h"
#include "sql/bind/step_builder.h"
#include "sql/catalog/access/securable.h"
#include "sql/extensions/extension.h"
#include "sql/func/func_catalog.h"
#include "sql/func/key_step.h"
#include "sql/parse/escape_strings.h"

#include <strings.h>

struct totals {
    unsigned size; /* operations of the result so far */
    unsigned work; /* operations that were looked at, also in arguments that no body reads */
    enum volatility outside;    /* of the operations outside the bodies */
    const struct diag *refusal; /* of the first IMMUTABLE function that gives no key */
    enum status status;
};

/* The body that is being copied, or the expression of the index. */
struct frame {
    struct sql_context *cx;
    struct totals *totals;
    const struct frame *outer;
    const struct user_function *function; /* NULL: the expression of the index */
    const struct user_function *marked;   /* the nearest IMMUTABLE one around; NULL: none */
    struct expr **args;
    unsigned *arg_sizes;
};

static bool
is_user_call(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.user_call != NULL;
}

/* expr_visit_fn */
static void
note_user_call(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= is_user_call(expr);
}

bool
query_calls_user_function(const struct query *query)
{
    bool found = false;
    query_walk(query, 0, note_user_call, &found);
    return found;
}

bool
expr_calls_user_function(const struct expr *expr)
{
    bool found = false;
    if (expr != NULL) {
        expr_walk(expr, 0, note_user_call, &found);
    }
    return found;
}

enum status
inline_refuse(struct sql_context *cx, const struct user_function *function, const char *why)
{
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "function %s in an index is not supported", function->func.name);
    diag_detail(cx->diag, "%s", why);
    diag_hint(cx->diag, "Index a generated column that calls the function.");
    return STATUS_UNSUPPORTED;
}

const char *
inline_refusal_text(struct arena *arena, const struct diag *refusal)
{
    return arena_printf(arena, "Its keys cannot be computed: %s.%s%s", refusal->message,
                        refusal->detail[0] != '\0' ? " " : "", refusal->detail);
}

static enum status
refuse(const struct frame *frame, const char *why)
{
    return inline_refuse(frame->cx, frame->function, why);
}

static enum status
check_function(const struct frame *frame)
{
    const struct user_function *function = frame->function;
    for (const struct frame *at = frame->outer; at->function != NULL; at = at->outer) {
        if (at->function->func.oid == function->func.oid) {
            return refuse(frame, "It calls itself.");
        }
    }
    if (function->library != NULL) {
        return refuse(frame, "Its language is neither SQL nor PL/pgSQL.");
    }
    if (frame->marked == NULL &&
        (function->is_plpgsql || function->security_definer || function->setting_count > 0)) {
        return refuse(frame, "It is not IMMUTABLE.");
    }
    if (user_function_has_other_settings(function)) {
        return refuse(frame, "It sets more than search_path.");
    }
    return type_named(function->func.result)->category == 'P'
               ? refuse(frame, "It returns a pseudo-type.")
               : STATUS_OK;
}

bool
query_is_one_expression(const struct query *query)
{
    return query->target_count == 1 && query->range_count == 0 && query->left == NULL &&
           query->with_count == 0 && !expr__has_query_inside(query->where) &&
           query->having == NULL && query->limit == NULL && query->offset == NULL &&
           query->group_count == 0 && query->grouping_count == 0 && query->window_count == 0 &&
           !query->has_aggregates && !query->has_set_calls &&
           !expr__has_query_inside(query->targets[0].expr);
}

static bool
is_word(struct slice text, const char *word)
{
    return text.size == strlen(word) &&
           strncasecmp((const char *)text.data, word, text.size) == 0;
}

/* CASE WHEN condition THEN value END */
static struct expr *
only_where(struct binder *b, struct expr *condition, struct expr *value)
{
    struct expr *choice = bind__new(b, EXPR_CASE, value->type, 0);
    choice->arg_count = 3;
    choice->args = arena_array(b->arena, struct expr *, 3);
    choice->args[0] = condition;
    choice->args[1] = value;
    choice->args[2] = bind__null(b, value->type);
    return choice;
}

/* Its parameters are those of the function, and its type is that of the result. */
static enum status
bind_body(const struct frame *frame, bool is_ascii, struct expr **body_out)
{
    const char *const other_form =
        frame->marked != NULL ? "Its body is not one SELECT." : "It is not IMMUTABLE.";
    const struct func *func = &frame->function->func;
    struct sql_context *cx = frame->cx;
    struct parsed_script script;
    struct user_function function = *frame->function;
    if (function.body_form == BODY_QUOTED && cx->style != NULL && cx->style->escapes_strings) {
        function.body = parse_marked_text(function.body, cx->arena);
    }
    function.body = byte_source_spelled(cx->encoding, function.body, cx->arena);
    TRY(byte_source_check(cx->encoding, function.body, cx->arena, cx->diag));
    if (function.is_plpgsql) {
        return cx->as_steps(cx, &function, is_ascii, body_out);
    }
    TRY(parse_script(function.body, cx->arena, &script, cx->diag));
    if (script.count != 1 || script.statements[0]->kind != AST_SELECT ||
        (frame->marked == NULL && script.statements[0]->select.from.count > 0)) {
        return refuse(frame, other_form);
    }
    struct bind_params params = bind_params_of_routine(frame->function, cx->arena);
    params.is_ascii = is_ascii;
    struct query *query;
    TRY(bind_query(cx, script.statements[0], &params, &query));
    if (!query_is_one_expression(query) ||
        (type_is_row(type_without_domain(func->result)) &&
         !type_is_row(type_without_domain(query->targets[0].expr->type)))) {
        return frame->marked != NULL ? query_steps_call(cx, frame->function, query, body_out)
                                     : refuse(frame, other_form);
    }
    struct binder b = {.cx = cx, .arena = cx->arena};
    TRY(bind__coerce(&b, query->targets[0].expr, func->result, -1, CAST_ASSIGNMENT, 0,
                     body_out));
    *body_out = query->where != NULL ? only_where(&b, query->where, *body_out) : *body_out;
    return STATUS_OK;
}

/* CASE WHEN an argument IS NULL THEN NULL .. ELSE body END */
static struct expr *
make_strict(const struct frame *frame, struct expr *body)
{
    struct binder b = {.cx = frame->cx, .arena = frame->cx->arena};
    unsigned count = frame->function->func.arg_count;
    struct expr *choice = bind__new(&b, EXPR_CASE, body->type, 0);
    choice->args = arena_array(b.arena, struct expr *, 2 * count + 1);
    for (unsigned i = 0; i < count; i++) {
        struct expr *test = bind__new(&b, EXPR_IS_NULL, TYPE_BOOL, 0);
        test->arg_count = 1;
        test->args = &frame->args[i];
        choice->args[choice->arg_count++] = test;
        choice->args[choice->arg_count++] = bind__null(&b, body->type);
        frame->totals->size += frame->arg_sizes[i] + 2;
    }
    choice->args[choice->arg_count++] = body;
    return choice;
}

/* For an operation whose result depends on more than its arguments. */
static enum status
note_mutable(const struct frame *frame, enum volatility volatility)
{
    struct totals *totals = frame->totals;
    if (frame->function == NULL) {
        totals->outside = MAX(totals->outside, volatility);
        return STATUS_OK;
    }
    return refuse(frame, "Its body has an operation that is not immutable.");
}

/* Is it an operation that is STABLE by its mark alone? */
static bool
is_stable_in_name(const struct expr *expr)
{
    const struct func_origin *origin = expr->kind == EXPR_FUNC ? expr->op.func->origin : NULL;
    const struct extension_function *member =
        origin != NULL ? extension_function(origin->extension, origin->symbol) : NULL;
    return member != NULL ? member->is_pure
                          : expr__writes_fixed_texts(expr) || expr__is_stable_for_locale(expr);
}

static enum status
check_operation(const struct frame *frame, const struct expr *expr)
{
    bool is_call = expr->kind == EXPR_FUNC;
    if (expr__operation_is_immutable(expr) || (is_call && expr->op.func == &key_step) ||
        (frame->marked != NULL && is_stable_in_name(expr))) {
        return STATUS_OK;
    }
    bool is_volatile =
        expr_has_query(expr) || (is_call && expr->op.func->volatility == VOLATILITY_VOLATILE);
    return note_mutable(frame, is_volatile ? VOLATILITY_VOLATILE : VOLATILITY_STABLE);
}

/* Errors of names and types, which a call reports only if it reaches the statement. A schema
 * may also create an index before the objects that its function names. */
static bool
is_unresolved(const struct diag *diag)
{
    const char *code = diag->sqlstate;
    return (strncmp(code, "42", 2) == 0 &&
            strcmp(code, SQLSTATE_INSUFFICIENT_PRIVILEGE) != 0) ||
           strcmp(code, SQLSTATE_INVALID_SCHEMA_NAME) == 0 ||
           strcmp(code, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE) == 0;
}

static struct expr *replace(void *arg, const struct expr *expr, unsigned depth);

static enum status
copy_in(struct frame *frame, const struct expr *expr, struct expr **copy_out)
{
    *copy_out = expr_copy(&(struct tree_copy){frame->cx->arena, replace, frame}, expr, 0);
    return frame->totals->status;
}

static enum status
expand_body(struct frame *frame, const struct expr *call, struct expr **expr_out)
{
    struct sql_context *cx = frame->cx;
    const struct func *func = &frame->function->func;
    struct expr *body = NULL;
    TRY(check_function(frame));
    if (frame->function
            ->security_definer) { /* its owner's role finds and calls what it names */
        struct securable object;
        TRY(securable_load(cx, (struct object_ref){ACL_FUNCTION, func->oid, 0}, &object));
        cx->acting = (struct acting){.role = object.owner, .is_definer = true};
    }
    cx->now_was_read = false;
    const enum status status = bind_body(frame, call_is_ascii(cx, call), &body);
    if (status != STATUS_OK && is_unresolved(cx->diag)) {
        const char *why = arena_printf(cx->arena, "In its body, %s.", cx->diag->message);
        diag_clear(cx->diag);
        return refuse(frame, why);
    }
    TRY(status);
    TRY(cx->now_was_read ? note_mutable(frame, VOLATILITY_STABLE) : STATUS_OK);
    TRY(copy_in(frame, body, &body));
    if (frame->function->is_plpgsql && query_steps_catch_row_errors(body)) {
        return refuse(frame, "It handles the errors of a query, which depend on the plan.");
    }
    *expr_out = func->strict && func->arg_count > 0 ? make_strict(frame, body) : body;
    return STATUS_OK;
}

/* Takes the error out of cx->diag. */
static void
note_refusal(struct sql_context *cx, struct totals *totals)
{
    if (totals->refusal == NULL) {
        totals->refusal =
            memcpy(arena_new(cx->arena, struct diag), cx->diag, sizeof(*cx->diag));
    }
    diag_clear(cx->diag);
}

/* The refusal of an IMMUTABLE function is only noted, because the rest of the expression still
 * decides whether an index may have it. */
static enum status
expand_call(struct frame *caller, const struct expr *call, struct expr **expr_out)
{
    const struct user_function *function = call->op.user_call->function;
    struct totals *totals = caller->totals;
    struct sql_context cx = *caller->cx;
    struct frame frame = {
        .cx = &cx,
        .totals = totals,
        .outer = caller,
        .function = function,
        .marked = function->func.volatility == VOLATILITY_IMMUTABLE ? function : caller->marked,
        .args = arena_array(cx.arena, struct expr *, call->arg_count),
        .arg_sizes = arena_array(cx.arena, unsigned, call->arg_count)};
    cx.search_path = function->search_path != NULL ? &function->search_path : cx.search_path;
    TRY(cx.catalog_hooks->require(&cx, ACL_FUNCTION, function->func.oid, RIGHT_EXECUTE));
    for (unsigned i = 0; i + 1 < call->arg_count; i++) { /* the first is the function's oid */
        unsigned before = totals->size;
        TRY(copy_in(caller, call->args[i + 1], &frame.args[i]));
        frame.arg_sizes[i] = totals->size - before;
        totals->size = before;
    }
    const enum status status = expand_body(&frame, call, expr_out);
    if (status != STATUS_UNSUPPORTED || frame.marked == NULL || caller->marked != NULL) {
        return status;
    }
    note_refusal(&cx, totals);
    *expr_out = bind__null(&(struct binder){.cx = &cx, .arena = cx.arena}, call->type);
    return STATUS_OK;
}

/* EXTRACT(EPOCH FROM timestamptz) is marked STABLE for the sake of the other fields. A function
 * that is IMMUTABLE may use it. */
static bool
is_epoch_of_moment(const struct frame *frame, const struct expr *expr)
{
    return frame->marked != NULL && expr->kind == EXPR_FUNC &&
           (strcmp(expr->op.func->name, "extract") == 0 ||
            strcmp(expr->op.func->name, "date_part") == 0) &&
           expr->args[1]->type == TYPE_TIMESTAMPTZ && expr->args[0]->kind == EXPR_CONST &&
           !expr->args[0]->constant.is_null && is_word(expr->args[0]->constant.bytes, "epoch");
}

static enum status
call_of_two(struct binder *b, const char *name, struct expr *first, struct expr *second,
            struct expr **call_out)
{
    struct func_match match = {0};
    TRY(func_resolve(name, (const struct type *[]){first->type, second->type}, 2, &match,
                     b->cx->diag));
    struct expr *call = bind__new(b, EXPR_FUNC, match.result, 0);
    call->op.func = match.func;
    call->arg_count = 2;
    call->args = arena_array(b->arena, struct expr *, 2);
    call->args[0] = first;
    call->args[1] = second;
    *call_out = call;
    return STATUS_OK;
}

/* The same number by immutable calls: EXTRACT(EPOCH FROM moment AT TIME ZONE 'UTC'). */
static enum status
epoch_in_utc(struct frame *frame, const struct expr *expr, struct expr **expr_out)
{
    struct binder b = {.cx = frame->cx, .arena = frame->cx->arena};
    struct expr *zone = bind__new(&b, EXPR_CONST, TYPE_TEXT, 0), *moment;
    zone->constant.bytes = slice_from_text("UTC");
    frame->totals->size += 4;
    TRY(copy_in(frame, expr->args[1], &moment));
    TRY(call_of_two(&b, "timezone", zone, moment, &moment));
    return call_of_two(&b, expr->op.func->name, expr->args[0], moment, expr_out);
}

static enum status
replace_node(struct frame *frame, const struct expr *expr, struct expr **expr_out)
{
    struct totals *totals = frame->totals;
    TRY(thread_check_stack(frame->cx->diag));
    totals->work++;
    if (is_user_call(expr) && expr->op.user_call->form != CALL_PLAIN) {
        TRY(copy_in(frame, operator_steps(frame->cx, expr), expr_out));
    } else if (is_user_call(expr)) {
        TRY(expand_call(frame, expr, expr_out));
    } else if (case_has_user_operator(expr)) { /* a body need not be a comparison */
        struct expr *searched = arena_new(frame->cx->arena, struct expr);
        *searched = *expr;
        searched->op.has_operand = false;
        TRY(copy_in(frame, searched, expr_out));
    } else if (expr->kind == EXPR_FUNC && expr->op.place_no != 0) {
        struct expr *unshared = arena_new(frame->cx->arena, struct expr);
        *unshared = *expr;
        unshared->op.place_no = 0; /* no volatile call is left, so operands may be repeated */
        TRY(copy_in(frame, unshared, expr_out));
    } else if (is_epoch_of_moment(frame, expr)) {
        TRY(epoch_in_utc(frame, expr, expr_out));
    } else if (expr->kind == EXPR_PARAM && frame->function != NULL) {
        *expr_out = frame->args[expr->param_no - 1];
        totals->size += frame->arg_sizes[expr->param_no - 1];
    } else {
        TRY(check_operation(frame, expr));
        totals->size++;
    }
    return MAX(totals->size, totals->work) <= KEY_OPERATIONS_MAX
               ? STATUS_OK
               : diag_fail(frame->cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                           "the functions of an index expression have more than %u operations",
                           KEY_OPERATIONS_MAX);
}

/* expr_replace_fn. After a failure it enters nothing more. */
static struct expr *
replace(void *arg, const struct expr *expr, unsigned depth)
{
    struct frame *frame = arg;
    struct expr *other = NULL;
    UNUSED(depth);
    if (frame->totals->status == STATUS_OK) {
        frame->totals->status = replace_node(frame, expr, &other);
    }
    return frame->totals->status == STATUS_OK ? other : (struct expr *)expr;
}

enum volatility
inlined_volatility(struct sql_context *cx, const struct expr *expr)
{
    struct sql_context quiet = *cx;
    struct totals totals = {.status = STATUS_OK};
    struct expr *copy;
    quiet.diag = &(struct diag){0};
    return copy_in(&(struct frame){.cx = &quiet, .totals = &totals}, expr, &copy) == STATUS_OK
               ? totals.outside
               : VOLATILITY_VOLATILE;
}

enum status
inline_calls(struct sql_context *cx, const struct table_def *table, struct expr *expr,
             struct buf *text, const char **omitted_out, struct expr **expr_out)
{
    *expr_out = expr;
    if (!expr_calls_user_function(expr)) {
        return STATUS_OK;
    }
    struct totals totals = {.status = STATUS_OK};
    if (copy_in(&(struct frame){.cx = cx, .totals = &totals}, expr, expr_out) != STATUS_OK) {
        cx->diag->position = 0; /* it would be one in a body */
        if (strcmp(cx->diag->sqlstate, SQLSTATE_INSUFFICIENT_PRIVILEGE) != 0) {
            return totals.status;
        }
        if (omitted_out != NULL) {
            note_refusal(cx, &totals);
        } else { /* only a row fails, because a restore grants privileges after its indexes */
            *expr_out = step_failing_call(cx, expr->type, PRIVILEGE_HINT);
        }
    }
    if (totals.refusal != NULL && omitted_out == NULL) {
        *cx->diag = *totals.refusal;
        cx->diag->position = 0;
        return STATUS_UNSUPPORTED;
    }
    if (totals.refusal != NULL) {
        *omitted_out = inline_refusal_text(cx->arena, totals.refusal);
        *expr_out = bind__null(&(struct binder){.cx = cx, .arena = cx->arena}, expr->type);
    }
    struct sql_context stored = sql_context_of_stored_text(cx);
    stored.shows_as_0_6_0 = true; /* the text is compared with that of an earlier build */
    bool shown = false;
    TRY(expr_show(&stored, *expr_out, EXPR_TEXT_STORED, table, text, &shown));
    buf_append_text(text, ";");
    return shown ? STATUS_OK
                 : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "this expression in an index is not supported");
}

bool
expr_counts_as_immutable(struct sql_context *cx, const struct expr *expr)
{
    return expr_is_immutable(expr) || inlined_volatility(cx, expr) == VOLATILITY_IMMUTABLE;
}
