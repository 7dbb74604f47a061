/* pg_query_error.c: linked into libpg_query in place of its calls of CopyErrorData().
 *
 * The library's result leaves out the SQLSTATE and the hint of an error, but has its place in
 * PostgreSQL's source, which nobody needs. So `lineno` carries the SQLSTATE, in PostgreSQL's
 * packed form, and `filename` carries the hint. sql/parse/parse_pg_query.c reads them.
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdbool.h>
#include <stddef.h>

/* The beginning of ErrorData in PostgreSQL 15, whose headers the library does not install. */
struct error_data {
    int elevel;
    bool output_to_server, output_to_client, hide_stmt, hide_ctx;
    const char *filename;
    int lineno;
    const char *funcname, *domain, *context_domain;
    int sqlerrcode;
    char *message, *detail, *detail_log, *hint;
};

/* The linker chooses these names. */
/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
struct error_data *__real_CopyErrorData(void);
struct error_data *__wrap_CopyErrorData(void);

struct error_data *
__wrap_CopyErrorData(void)
{
    struct error_data *error = __real_CopyErrorData();
    error->lineno = error->sqlerrcode;
    error->filename = error->hint != NULL ? error->hint : "";
    return error;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
