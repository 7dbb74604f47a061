/* routine_behind.c: the calls of an open query after definitions have changed.
 *
 * A call goes by the newest definitions, as in PostgreSQL. Release 0.6.0 gave a non-volatile
 * function those of the query's snapshot, so a call that fails is made again with these. The
 * whole call is repeated, because its variables and statements must agree about types.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"

/* Might other definitions cure it? A value may be bad because it came from another column, and
 * a conflict says that a table's newest definition does not fit the snapshot's rows. */
static bool
is_of_definitions(enum status status, const struct diag *diag)
{
    return bound_names_may_help(status, diag) ||
           (status != STATUS_OK &&
            (strncmp(diag->sqlstate, "22", 2) == 0 ||
             strcmp(diag->sqlstate, SQLSTATE_INVALID_SCHEMA_NAME) == 0 ||
             strcmp(diag->sqlstate, SQLSTATE_SERIALIZATION_FAILURE) == 0));
}

/* The plans that the sites keep may be of the newest definitions. */
static enum status
visit_behind(struct sql_context *caller, struct routine_call *call,
             enum status (*body)(struct routine_call *call))
{
    call->is_behind = true;
    call->sites = NULL;
    call->site = NULL;
    return routine__visit(caller, call, body);
}

/* Only the outermost call is repeated. Else each level of calls would double the work. */
static bool
is_inside_attempt(const struct routine_call *outer)
{
    while (outer != NULL && !outer->may_repeat && !outer->is_behind) {
        outer = outer->outer;
    }
    return outer != NULL;
}

enum status
routine__visit_under_query(struct sql_context *caller, struct routine_call *call,
                           enum status (*body)(struct routine_call *call))
{
    const struct session_routines *routines = &caller->session->routines;
    const uint64_t effect_count = routines->effect_count;
    const struct routine_call unused = *call;
    if (call->routine->function->func.volatility == VOLATILITY_VOLATILE ||
        is_inside_attempt(routines->call)) {
        return routine__visit(caller, call, body);
    }
    if (call_site_is_behind(call->site, caller)) {
        return visit_behind(caller, call, body);
    }
    call->may_repeat = true;
    const enum status status = routine__visit(caller, call, body);
    if (!is_of_definitions(status, caller->diag) || call->has_given ||
        routines->effect_count != effect_count) {
        return status;
    }
    struct diag other = {0};
    struct sql_context again = *caller;
    again.diag = &other;
    *call = unused;
    const enum status second = visit_behind(&again, call, body);
    if (second == STATUS_OK) {
        call_site_go_behind(unused.site, caller);
    } else if (is_of_definitions(second, &other)) {
        return status;
    }
    *caller->diag = other;
    return second;
}
