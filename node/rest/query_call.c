/* query_call.c: calls that are one statement: of a QUERY row, or the caller's own.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"

#include <stdio.h>
#include <stdlib.h>

/* A strong read would fail on a primary without a majority, when these calls matter most. */
enum status
rest__rows(struct rest_call *call, struct diag *diag)
{
    call->settings =
        json_pack("{s:s, s:s, s:s, s:s}", "rustydb.read_consistency", "session", "DateStyle",
                  "ISO", "TimeZone", "UTC", "search_path", "pg_catalog");
    enum status status = rest_sql_rows(call, call->route->sql, NULL, &call->answer, diag);
    json_decref(call->settings);
    call->settings = NULL;
    return status;
}

enum status
rest__row(struct rest_call *call, struct diag *diag)
{
    TRY(rest__rows(call, diag));
    json_t *rows = call->answer;
    call->answer =
        json_array_size(rows) > 0 ? json_incref(json_array_get(rows, 0)) : json_object();
    json_decref(rows);
    return STATUS_OK;
}

/* The number at the end of a command tag: 3 for "INSERT 0 3", and 0 for "CREATE TABLE". */
static json_int_t
rows_affected(const char *tag)
{
    const char *blank = strrchr(tag, ' ');
    return blank != NULL ? strtoll(blank, NULL, 10) : 0;
}

/* Takes `data`. Its rows are JSON text already, and go into the answer as they are. */
static void
answer_with(struct rest_call *call, json_t *data)
{
    json_t *rows = json_incref(json_object_get(data, "rows"));
    json_object_del(data, "rows");
    char *others =
        json_dumps(data, JSON_COMPACT | JSON_EMBED | JSON_REAL_PRECISION(REST_REAL_DIGITS));
    ASSERT(others != NULL);
    int size = asprintf(&call->text, "{\"success\":true,\"data\":{%s,\"rows\":%s}}", others,
                        json_string_value(rows));
    ASSERT(size > 0);
    call->type = "application/json";
    free(others);
    json_decref(rows);
    json_decref(data);
}

enum status
rest__query(struct rest_call *call, struct diag *diag)
{
    struct clock *clock = call->services->env.clock;
    json_t *data = NULL;
    call->settings = json_object_get(call->fields, "options");
    int64_t began_ns = clock_monotonic_ns(clock);
    TRY(rest_sql(call, rest_text(call, "sql", ""), json_object_get(call->fields, "params"),
                 &data, diag));
    const char *tag = json_string_value(json_object_get(data, "command"));
    json_object_set_new(data, "rows_affected", json_integer(rows_affected(tag)));
    json_object_set_new(data, "execution_time_ms",
                        json_real((double)(clock_monotonic_ns(clock) - began_ns) / 1e6));
    answer_with(call, data);
    if (rest_sql_in_block(call)) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "transaction blocks are not supported in a REST call");
        diag_hint(diag, "Each call is one transaction. For longer ones use the SQL port.");
        return STATUS_UNSUPPORTED;
    }
    return STATUS_OK;
}
