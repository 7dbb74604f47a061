/* inline_calls.c: see inline_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/bind/show.h"
#include "sql/func/func_catalog.h"
#include "sql/parse/parse_limits.h"

#include <strings.h>

/* More operations than a key program has room for. Nested calls can multiply their number. */
#define OPERATIONS_MAX 30000U

struct totals {
    unsigned size; /* operations of the result so far */
    unsigned work; /* operations that were looked at, also in arguments that no body reads */
    enum status status;
};

/* The body that is being copied, or the expression of the index. */
struct frame {
    struct sql_context *cx;
    struct totals *totals;
    const struct frame *outer;
    const struct user_function *function; /* NULL: the expression of the index */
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
expr_calls_user_function(const struct expr *expr)
{
    bool found = false;
    if (expr != NULL) {
        expr_walk(expr, 0, note_user_call, &found);
    }
    return found;
}

static enum status
refuse(const struct frame *frame, const char *why)
{
    struct diag *diag = frame->cx->diag;
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "function %s in an index is not supported", frame->function->func.name);
    diag_detail(diag, "%s", why);
    diag_hint(diag, "Index a generated column that calls the function.");
    return STATUS_UNSUPPORTED;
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
    if (function->func.volatility != VOLATILITY_IMMUTABLE &&
        (function->is_plpgsql || function->setting_count > 0)) {
        return refuse(frame, "It is not IMMUTABLE.");
    }
    if (function->security_definer || user_function_has_other_settings(function)) {
        return refuse(frame, "It is SECURITY DEFINER, or sets more than search_path.");
    }
    return type_is_row(type_without_domain(function->func.result))
               ? refuse(frame, "It returns a row.")
               : STATUS_OK;
}

static bool
is_one_expression(const struct query *query)
{
    return query->target_count == 1 && query->range_count == 0 && query->left == NULL &&
           query->with_count == 0 && query->where == NULL && query->having == NULL &&
           query->limit == NULL && query->offset == NULL && query->group_count == 0 &&
           query->grouping_count == 0 && query->window_count == 0 && !query->has_aggregates &&
           !query->has_set_calls && !expr__has_query_inside(query->targets[0].expr);
}

static bool
is_word(struct slice text, const char *word)
{
    return text.size == strlen(word) &&
           strncasecmp((const char *)text.data, word, text.size) == 0;
}

static bool
ends_statement(struct slice token)
{
    return token.size == 0 || is_word(token, ";");
}

static bool
take_word(struct slice *text_io, const char *word)
{
    return is_word(parse_next_token(text_io), word);
}

/* "SELECT x" for a body in PL/pgSQL that is BEGIN RETURN x; END. NULL for any other. */
static const char *
select_of_return(const struct user_function *function, struct arena *arena)
{
    struct slice rest = slice_from_text(function->body);
    if (function->output_count > 0 ||
        parse_limits_check(rest, NULL, &(struct diag){0}) != STATUS_OK ||
        !take_word(&rest, "begin") || !take_word(&rest, "return")) {
        return NULL;
    }
    const struct slice value = rest;
    while (!ends_statement(parse_next_token(&rest))) {
    }
    int size = (int)(value.size - rest.size);
    return take_word(&rest, "end") && ends_statement(parse_next_token(&rest)) &&
                   parse_next_token(&rest).size == 0
               ? arena_printf(arena, "SELECT %.*s", size, (const char *)value.data)
               : NULL;
}

/* Its parameters are those of the function, and its type is that of the result. */
static enum status
bind_body(const struct frame *frame, bool is_ascii, struct expr **body_out)
{
    const char *const other_form = "Its body is not one SELECT of an expression.";
    const struct func *func = &frame->function->func;
    struct sql_context *cx = frame->cx;
    struct parsed_script script;
    const char *text = frame->function->is_plpgsql
                           ? select_of_return(frame->function, cx->arena)
                           : frame->function->body;
    if (text == NULL) {
        return refuse(frame, "Its body is not one RETURN of an expression.");
    }
    TRY(parse_script(text, cx->arena, &script, cx->diag));
    if (script.count != 1 || script.statements[0]->kind != AST_SELECT ||
        script.statements[0]->select.from.count > 0) {
        return refuse(frame, other_form);
    }
    struct bind_params params = bind_params_of_routine(frame->function, cx->arena);
    params.is_ascii = is_ascii;
    struct query *query;
    TRY(bind_query(cx, script.statements[0], &params, &query));
    if (!is_one_expression(query)) {
        return refuse(frame, other_form);
    }
    struct binder b = {.cx = cx, .arena = cx->arena};
    return bind__coerce(&b, query->targets[0].expr, func->result, -1, CAST_ASSIGNMENT, 0,
                        body_out);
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

static struct expr *replace(void *arg, const struct expr *expr, unsigned depth);

static enum status
copy_in(struct frame *frame, const struct expr *expr, struct expr **copy_out)
{
    *copy_out = expr_copy(&(struct tree_copy){frame->cx->arena, replace, frame}, expr, 0);
    return frame->totals->status;
}

static enum status
expand_call(struct frame *caller, const struct expr *call, struct expr **expr_out)
{
    const struct user_function *function = call->op.user_call->function;
    struct totals *totals = caller->totals;
    struct sql_context cx = *caller->cx;
    struct frame frame = {.cx = &cx,
                          .totals = totals,
                          .outer = caller,
                          .function = function,
                          .args = arena_array(cx.arena, struct expr *, call->arg_count),
                          .arg_sizes = arena_array(cx.arena, unsigned, call->arg_count)};
    cx.search_path = function->search_path != NULL ? &function->search_path : cx.search_path;
    TRY(cx.catalog_hooks->require(&cx, ACL_FUNCTION, function->func.oid, RIGHT_EXECUTE));
    TRY(check_function(&frame));
    for (unsigned i = 0; i + 1 < call->arg_count; i++) { /* the first is the function's oid */
        unsigned before = totals->size;
        TRY(copy_in(caller, call->args[i + 1], &frame.args[i]));
        frame.arg_sizes[i] = totals->size - before;
        totals->size = before;
    }
    struct expr *body = NULL;
    TRY(bind_body(&frame, call_is_ascii(&cx, call), &body));
    TRY(copy_in(&frame, body, &body));
    if (totals->size <= OPERATIONS_MAX && !expr_is_immutable(body)) {
        return refuse(&frame, "Its body has an operation that is not immutable.");
    }
    bool is_strict = function->func.strict && function->func.arg_count > 0;
    *expr_out = is_strict ? make_strict(&frame, body) : body;
    return STATUS_OK;
}

/* EXTRACT(EPOCH FROM timestamptz) is marked STABLE for the sake of the other fields. A function
 * that is IMMUTABLE may use it. */
static bool
is_epoch_of_moment(const struct frame *frame, const struct expr *expr)
{
    return frame->function != NULL &&
           frame->function->func.volatility == VOLATILITY_IMMUTABLE &&
           expr->kind == EXPR_FUNC &&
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
    if (is_user_call(expr)) {
        TRY(expand_call(frame, expr, expr_out));
    } else if (is_epoch_of_moment(frame, expr)) {
        TRY(epoch_in_utc(frame, expr, expr_out));
    } else if (expr->kind == EXPR_PARAM && frame->function != NULL) {
        *expr_out = frame->args[expr->param_no - 1];
        totals->size += frame->arg_sizes[expr->param_no - 1];
    } else {
        totals->size++;
    }
    return MAX(totals->size, totals->work) <= OPERATIONS_MAX
               ? STATUS_OK
               : diag_fail(frame->cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                           "the functions of an index expression have more than %u operations",
                           OPERATIONS_MAX);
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

enum status
inline_calls(struct sql_context *cx, const struct table_def *table, struct expr *expr,
             struct buf *text, struct expr **expr_out)
{
    *expr_out = expr;
    if (!expr_calls_user_function(expr)) {
        return STATUS_OK;
    }
    struct totals totals = {.status = STATUS_OK};
    if (copy_in(&(struct frame){.cx = cx, .totals = &totals}, expr, expr_out) != STATUS_OK) {
        cx->diag->position = 0; /* it would be one in a body */
        return totals.status;
    }
    struct sql_context stored = sql_context_of_stored_text(cx);
    bool shown = false;
    TRY(expr_show(&stored, *expr_out, EXPR_TEXT_STORED, table, text, &shown));
    buf_append_text(text, ";");
    return shown ? STATUS_OK
                 : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "this expression in an index is not supported");
}
