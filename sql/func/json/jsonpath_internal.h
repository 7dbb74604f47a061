/* jsonpath_internal.h: running a path over a document.
 *
 * Promises: results, and which errors are told, are PostgreSQL 15's: a lax path takes an array
 *           for its elements and misses nothing that is not there.
 * Thread:   a call's.
 * Fails:    22xxx of SQL/JSON.
 * See:      sql/types/jsonpath.h
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/datetime/to_date.h"
#include "sql/func/json/json_func.h"
#include "sql/types/jsonpath.h"

enum path_outcome { PATH_NOTHING, PATH_FOUND, PATH_FAILED };

struct path_items {
    unsigned count, capacity;
    struct json *items;
};

struct path_query {
    const struct path *path;
    struct json document, variables;
    bool has_variables; /* the operators have none: each variable is null there */
    bool uses_zone;     /* the _tz functions: times without a zone are in the session's */
    bool is_silent;     /* a failure of the path is PATH_FAILED and no error */
};

/* `found` NULL: only whether there is anything, for which a lax path stops at the first. The
 * call must have begun its searches (json_search.h). */
MUST_CHECK enum status path_run(struct func_call *call, const struct path_query *query,
                                struct path_items *found, enum path_outcome *outcome_out);

/* ---- jsonpath_datetime.c ---- */

/* .datetime(format) of a text; `format` NULL: any of ISO 8601. The result is a string with a
 * `moment`. */
MUST_CHECK enum status path__datetime(struct func_call *call, struct slice text,
                                      const struct slice *format, struct json *out);
const struct type *path__moment_type(const struct formatted_moment *moment);
/* Both have a date, or neither has. 0A000 if only one has a zone, unless `uses_zone`. */
MUST_CHECK enum status path__compare_moments(struct func_call *call, bool uses_zone,
                                             const struct formatted_moment *a,
                                             const struct formatted_moment *b, int *order_out);
