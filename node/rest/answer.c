/* answer.c: results and errors as HTTP responses. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "sql/types/utf8.h"

#include <stdio.h>
#include <stdlib.h>

/* The first row fits whose SQLSTATE begins the error's. */
static const struct error_kind {
    const char *sqlstate;
    unsigned http;
    const char *code;
} kinds[] = {
    {"22", MHD_HTTP_BAD_REQUEST, "INVALID_INPUT"},
    {SQLSTATE_UNDEFINED_TABLE, MHD_HTTP_NOT_FOUND, "DB_TABLE_NOT_FOUND"},
    {SQLSTATE_UNDEFINED_OBJECT, MHD_HTTP_NOT_FOUND, "NOT_FOUND"},
    {SQLSTATE_INSUFFICIENT_PRIVILEGE, MHD_HTTP_FORBIDDEN, "FORBIDDEN"},
    {"28", MHD_HTTP_UNAUTHORIZED, "UNAUTHORIZED"},
    {"42", MHD_HTTP_BAD_REQUEST, "INVALID_INPUT"},
    {"0A", MHD_HTTP_NOT_IMPLEMENTED, "NOT_SUPPORTED"},
    {"53", MHD_HTTP_SERVICE_UNAVAILABLE, "LIMIT_REACHED"},
    {"57", MHD_HTTP_SERVICE_UNAVAILABLE, "UNAVAILABLE"},
    {"58", MHD_HTTP_INTERNAL_SERVER_ERROR, "INTERNAL"},
    {"XX", MHD_HTTP_INTERNAL_SERVER_ERROR, "INTERNAL"},
    {"", MHD_HTTP_CONFLICT, "CONFLICT"},
};

/* NULL for an empty text. */
static json_t *
optional_text(const char *text)
{
    char copy[DIAG_TEXT_MAX];
    snprintf(copy, sizeof(copy), "%s", text);
    return copy[0] == '\0' ? NULL : json_string(utf8_mend(copy));
}

void
rest__set_error(struct rest_call *call, const struct diag *diag)
{
    const struct error_kind *kind = kinds;
    while (strncmp(diag->sqlstate, kind->sqlstate, strlen(kind->sqlstate)) != 0) {
        kind++;
    }
    if (call->code < MHD_HTTP_BAD_REQUEST) {
        call->code = kind->http;
    }
    json_decref(call->answer);
    call->answer =
        json_pack("{s:s, s:s, s:o?, s:o?, s:o?, s:I}", "code", kind->code, "sqlstate",
                  diag->sqlstate, "message", optional_text(diag->message), "details",
                  optional_text(diag->detail), "hint", optional_text(diag->hint), "timestamp",
                  (json_int_t)(clock_wall_us(call->node->env.clock) / 1000000));
}

enum MHD_Result
rest__send(struct rest_call *call, struct MHD_Connection *connection)
{
    if (call->answer != NULL) {
        free(call->text);
        call->text = json_dumps(call->answer, JSON_COMPACT | JSON_REAL_PRECISION(15));
        call->type = "application/json";
    }
    /* The bytes are freed when the request has ended, so they need no copy. */
    struct MHD_Response *response =
        call->text != NULL ? MHD_create_response_from_buffer(strlen(call->text), call->text,
                                                             MHD_RESPMEM_MUST_COPY)
                           : MHD_create_response_from_buffer(call->bytes.size, call->bytes.data,
                                                             MHD_RESPMEM_PERSISTENT);
    if (response == NULL) {
        return MHD_NO;
    }
    if (call->text != NULL || call->bytes.size > 0) {
        MHD_add_response_header(response, "Content-Type",
                                call->text != NULL ? call->type : "application/octet-stream");
    }
    if (call->code == MHD_HTTP_UNAUTHORIZED) {
        MHD_add_response_header(response, "WWW-Authenticate", "Basic realm=\"RustyDB\"");
    }
    enum MHD_Result result = MHD_queue_response(connection, call->code, response);
    MHD_destroy_response(response);
    return result;
}
