/* query_call.c: a statement of the caller's own. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"

#include <stdlib.h>

/* Each option is a setting of the session, such as statement_timeout. */
static enum status
apply_options(struct rest_call *call, struct diag *diag)
{
    json_t *options = json_object_get(call->fields, "options");
    for (void *at = json_object_iter(options); at != NULL;
         at = json_object_iter_next(options, at)) {
        json_t *params =
            json_pack("[s, O]", json_object_iter_key(at), json_object_iter_value(at));
        json_t *result = NULL;
        enum status status = rest_sql(call, "SELECT pg_catalog.set_config($1, $2, false)",
                                      params, &result, diag);
        json_decref(params);
        json_decref(result);
        if (status != STATUS_OK) {
            call->code = MHD_HTTP_BAD_REQUEST;
            diag_hint(diag, "Options are settings, as in {\"statement_timeout\": \"5s\"}.");
            return status;
        }
    }
    return STATUS_OK;
}

/* The number at the end of a command tag: 3 for "INSERT 0 3", and 0 for "CREATE TABLE". */
static json_int_t
rows_affected(const char *tag)
{
    const char *blank = strrchr(tag, ' ');
    return blank != NULL ? strtoll(blank, NULL, 10) : 0;
}

enum status
rest__query(struct rest_call *call, struct diag *diag)
{
    struct clock *clock = call->node->env.clock;
    json_t *data = NULL;
    TRY(apply_options(call, diag));
    int64_t began_ns = clock_monotonic_ns(clock);
    TRY(rest_sql(call, rest_text(call, "sql", ""), json_object_get(call->fields, "params"),
                 &data, diag));
    const char *tag = json_string_value(json_object_get(data, "command"));
    json_object_set_new(data, "rows_affected", json_integer(rows_affected(tag)));
    json_object_set_new(data, "execution_time_ms",
                        json_real((double)(clock_monotonic_ns(clock) - began_ns) / 1e6));
    call->answer = json_pack("{s:b, s:o}", "success", true, "data", data);
    if (rest_sql_in_block(call)) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "transaction blocks are not supported in a REST call");
        diag_hint(diag, "Each call is one transaction. For longer ones use the SQL port.");
        return STATUS_UNSUPPORTED;
    }
    return STATUS_OK;
}
