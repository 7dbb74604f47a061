/* answer.c: results and errors as HTTP responses. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "node/security/certificate.h"
#include "sql/types/utf8.h"

#include <stdio.h>
#include <stdlib.h>

static const struct error_kind {
    const char *sqlstate;
    unsigned http;
    const char *code, *hint;
} kinds[] = {
#define ERROR(sqlstate, http, code, hint) {sqlstate, http, code, hint},
#include "node/rest/errors.def"
#undef ERROR
};

json_t *
rest__string(const char *text)
{
    json_t *string = json_string(text);
    if (string == NULL) {
        char *copy = strdup(text);
        ASSERT(copy != NULL);
        string = json_string(utf8_mend(copy));
        free(copy);
    }
    return string;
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
    const struct diag_texts texts = diag_texts(diag);
    json_decref(call->answer);
    call->answer =
        json_pack("{s:s, s:s, s:o, s:o?, s:o, s:o*, s:I}", "code",
                  call->error_code != NULL ? call->error_code : kind->code, "sqlstate",
                  diag->sqlstate, "message", rest__string(texts.message), "details",
                  diag->detail[0] != '\0' ? rest__string(texts.detail) : NULL, "hint",
                  rest__string(diag->hint[0] != '\0' ? texts.hint : kind->hint), "position",
                  diag->position > 0 ? json_integer(diag->position) : NULL, "timestamp",
                  (json_int_t)(clock_wall_us(call->services->env.clock) / 1000000));
}

/* The console's pages run and load nothing but this node's files, cannot turn a text into
 * markup, and cannot be framed. No other site may embed an answer. */
static void
add_browser_headers(struct MHD_Response *response)
{
    static const char *const headers[][2] = {
        {"Content-Security-Policy",
         "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
         "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
         "require-trusted-types-for 'script'; trusted-types 'none'"},
        {"X-Content-Type-Options", "nosniff"},
        {"Cross-Origin-Resource-Policy", "same-origin"},
        {"Referrer-Policy", "same-origin"},
        {"Cache-Control", "no-store"}};
    for (size_t i = 0; i < ARRAY_SIZE(headers); i++) {
        MHD_add_response_header(response, headers[i][0], headers[i][1]);
    }
}

/* The text leaves the role's name out, because a header cannot carry every name. */
static void
warn_of_certificate(const struct rest_call *call, struct MHD_Response *response)
{
    char text[128];
    if (call->certificate_expiry_s != 0 &&
        certificate_expires_soon(call->services, call->certificate_expiry_s)) {
        snprintf(text, sizeof(text), "299 rustydb \"the client certificate expires at %s\"",
                 wall_time_text(call->certificate_expiry_s * 1000000).text);
        MHD_add_response_header(response, "Warning", text);
    }
}

enum MHD_Result
rest__send(struct rest_call *call, struct MHD_Connection *connection)
{
    if (call->answer != NULL) {
        free(call->text);
        call->text =
            json_dumps(call->answer, JSON_COMPACT | JSON_REAL_PRECISION(REST_REAL_DIGITS));
        call->type = "application/json";
        json_decref(call->answer); /* the caller may read slowly */
        call->answer = NULL;
    }
    /* Text and bytes are freed when the request has ended, so they need no copy. */
    struct MHD_Response *response =
        call->text != NULL ? MHD_create_response_from_buffer(strlen(call->text), call->text,
                                                             MHD_RESPMEM_PERSISTENT)
                           : MHD_create_response_from_buffer(call->bytes.size, call->bytes.data,
                                                             MHD_RESPMEM_PERSISTENT);
    if (response == NULL) {
        return MHD_NO;
    }
    if (call->text != NULL || call->bytes.size > 0) {
        MHD_add_response_header(response, "Content-Type",
                                call->type != NULL ? call->type : "application/octet-stream");
    }
    if (call->allowed_methods[0] != '\0') {
        MHD_add_response_header(response, "Allow", call->allowed_methods);
    }
    add_browser_headers(response);
    warn_of_certificate(call, response);
    /* The console has its own form. The challenge would open the browser's dialog over it. */
    if (call->code == MHD_HTTP_UNAUTHORIZED &&
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "X-Requested-With") == NULL) {
        MHD_add_response_header(response, "WWW-Authenticate", "Basic realm=\"RustyDB\"");
    }
    enum MHD_Result result = MHD_queue_response(connection, call->code, response);
    MHD_destroy_response(response);
    return result;
}
