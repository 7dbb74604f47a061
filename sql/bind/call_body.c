/* call_body.c: see call_body.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/call_body.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/byte_source.h"
#include "sql/bind/collate.h"
#include "sql/bind/inline_calls.h"

static bool
is_plain_sql(const struct user_function *function)
{
    return function->kind == ROUTINE_FUNCTION && !function->is_plpgsql &&
           function->library == NULL && !function->security_definer &&
           function->setting_count == 0;
}

static bool
runs_as_its_caller(const struct sql_context *cx, const struct user_function *function)
{
    return is_plain_sql(function) && cx->acting.exempt[0] == 0 && cx->trigger == NULL;
}

bool
call_body_is_locked_early(const struct user_function *function)
{
    const struct func *func = &function->func;
    return is_plain_sql(function) &&
           (function->returns_set ? func->volatility != VOLATILITY_VOLATILE
                                  : func->result != TYPE_RECORD);
}

bool
call_body_may_be_inlined(const struct user_function *function)
{
    return call_body_is_locked_early(function) &&
           !(function->returns_set && function->func.strict);
}

/* NULL: the body is not one SELECT. */
static const struct ast_statement *
parse_body(struct sql_context *quiet, const struct user_function *function)
{
    struct parsed_script script;
    return parse_script(byte_source_spelled(quiet->encoding, function->body, quiet->arena),
                        quiet->arena, &script, quiet->diag) == STATUS_OK &&
                   script.count == 1 && script.statements[0]->kind == AST_SELECT
               ? script.statements[0]
               : NULL;
}

/* query_visit_fn. Grouping sets tell their keys from other values by the form of expressions,
 * and an argument may give two of them the same form. */
static void
note_grouping_sets(void *found, struct query *query)
{
    *(bool *)found |= query->grouping_set_count > 0;
    query_each_child(query, note_grouping_sets, found);
}

/* `quiet` has a diag of its own. A plan is kept beyond the moment and the settings that
 * literals such as 'today' are read by, so a body must have none. */
static struct query *
bind_body(struct sql_context *quiet, const struct expr *call, bool may_have_from)
{
    const struct user_function *function = call->op.user_call->function;
    struct query *query = NULL;
    if (quiet->txn == NULL || call->op.user_call->form != CALL_PLAIN ||
        !runs_as_its_caller(quiet, function) ||
        (quiet->style != NULL && quiet->style->escapes_strings)) {
        return NULL;
    }
    const struct ast_statement *body = parse_body(quiet, function);
    if (body == NULL || (!may_have_from && body->select.from.count > 0)) {
        return NULL;
    }
    struct bind_params params = bind_params_of_routine(function, quiet->arena);
    params.is_ascii = call_is_ascii(quiet, call);
    quiet->now_was_read = quiet->style_was_read = false;
    const bool is_bound = bind_query(quiet, body, &params, &query) == STATUS_OK &&
                          params.hidden_column == NULL && /* only a call gives the warning */
                          query_authorize(quiet, query) == STATUS_OK && query->refusal == NULL;
    return is_bound && !quiet->now_was_read && !quiet->style_was_read ? query : NULL;
}

struct query *
call_body(struct sql_context *cx, const struct expr *call)
{
    struct sql_context quiet = *cx;
    quiet.diag = &(struct diag){0};
    struct query *query = bind_body(&quiet, call, true);
    bool has_grouping_sets = false;
    if (query != NULL) {
        note_grouping_sets(&has_grouping_sets, query);
    }
    return query == NULL || has_grouping_sets || query_has_effects(query) ? NULL : query;
}

/* A body that fails to bind waits for those who are changing its tables. */
static bool
has_wait_failed(enum status status, const struct diag *diag)
{
    return status == STATUS_CANCELLED ||
           strcmp(diag->sqlstate, SQLSTATE_LOCK_NOT_AVAILABLE) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_DEADLOCK_DETECTED) == 0;
}

enum status
call_body_for_locks(struct sql_context *cx, const struct expr *call, struct query **body_out)
{
    const struct user_function *function = call->op.user_call->function;
    struct sql_context quiet = *cx;
    quiet.diag = &(struct diag){0};
    quiet.trigger = NULL;
    memset(quiet.acting.exempt, 0, sizeof(quiet.acting.exempt));
    *body_out = NULL;
    const struct ast_statement *body = cx->txn != NULL ? parse_body(&quiet, function) : NULL;
    if (body == NULL) {
        return STATUS_OK;
    }
    struct bind_params params = bind_params_of_routine(function, quiet.arena);
    params.is_ascii = call_is_ascii(&quiet, call);
    enum status status = bind_query(&quiet, body, &params, body_out);
    if (status == STATUS_OK && function->returns_set) {
        status = query_authorize(&quiet, *body_out);
    }
    if (!has_wait_failed(status, quiet.diag)) {
        return STATUS_OK;
    }
    *cx->diag = *quiet.diag;
    return status;
}

struct expr *
call_body_value(struct sql_context *cx, const struct expr *call)
{
    struct sql_context quiet = *cx;
    quiet.diag = &(struct diag){0};
    const struct type *result = call->op.user_call->function->func.result;
    const bool is_plain =
        result == type_without_domain(result) && !type_is_row(result) && result != TYPE_VOID;
    const struct query *query = is_plain ? bind_body(&quiet, call, false) : NULL;
    struct binder b = {.cx = &quiet, .arena = quiet.arena};
    struct expr *value = NULL;
    return query != NULL && query_is_one_expression(query) && query->where == NULL &&
                   !query_has_effects(query) &&
                   bind__coerce(&b, query->targets[0].expr, result, -1, CAST_ASSIGNMENT, 0,
                                &value) == STATUS_OK &&
                   value->type == call->type
               ? value
               : NULL;
}

/* expr_visit_fn */
static void
count_read(void *counts, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr->kind == EXPR_PARAM) {
        ((unsigned *)counts)[expr->param_no]++;
    }
}

/* expr_visit_fn */
static void
note_mutable(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind != EXPR_PARAM && !expr__operation_is_immutable(expr);
}

/* Is the one column of the body the result itself, and not a field of it or thrown away? */
static bool
is_whole_result(const struct expr *column, const struct type *result)
{
    if (result == TYPE_VOID) {
        return column->type == TYPE_VOID;
    }
    return result != TYPE_RECORD && (!type_is_row(type_without_domain(result)) ||
                                     type_is_row(type_without_domain(column->type)));
}

/* Does PostgreSQL put this body in the place of a call that is not strict? */
static bool
replaces_call(const struct query *body, const struct func *func)
{
    if (!query_is_one_expression(body) || body->where != NULL || body->distinct ||
        body->sort_count > 0 || !is_whole_result(body->targets[0].expr, func->result)) {
        return false;
    }
    bool is_mismarked = func->volatility == VOLATILITY_STABLE && query__is_volatile(body);
    if (func->volatility == VOLATILITY_IMMUTABLE) {
        query_walk(body, 0, note_mutable, &is_mismarked);
    }
    return !is_mismarked;
}

/* The call stays if its body would compute a volatile or costly argument more than once. */
static bool
repeats_work(const struct expr *call, const unsigned *read_counts)
{
    bool repeats = false;
    for (unsigned i = 1; !repeats && i < call->arg_count; i++) {
        const struct expr *arg = call->args[i];
        repeats =
            read_counts[i] > 1 && (expr__is_volatile(arg) || expr__has_query_inside(arg) ||
                                   expr_calls_user_function(arg));
    }
    return repeats;
}

const bool *
call_body_ignored_args(struct sql_context *cx, const struct expr *call)
{
    struct sql_context quiet = *cx;
    quiet.diag = &(struct diag){0};
    quiet.trigger = NULL; /* a body without FROM reads nothing of it */
    const struct func *func = &call->op.user_call->function->func;
    const struct query *query = func->strict ? NULL : bind_body(&quiet, call, false);
    bool *is_ignored = arena_array(cx->arena, bool, FUNC_ARGS_MAX + 1);
    if (query == NULL || !replaces_call(query, func)) {
        return is_ignored;
    }
    unsigned *read_counts = arena_array(cx->arena, unsigned, FUNC_ARGS_MAX + 1);
    query_walk(query, 0, count_read, read_counts);
    const bool stays = repeats_work(call, read_counts);
    for (unsigned i = 1; !stays && i < call->arg_count; i++) {
        is_ignored[i] = read_counts[i] == 0;
    }
    return is_ignored;
}
