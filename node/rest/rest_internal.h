/* rest_internal.h: the HTTP server, for this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/auth/throttle.h"
#include "node/backup/local_backup.h"
#include "node/rest/call.h"
#include "node/rest/rest.h"
#include "node/rest/visitors.h"
#include "node/services/services.h"

#include <microhttpd.h>

/* ---- routes.c ---- */
#define REST_HINT "GET /api/v1/openapi.json lists the calls and their fields."

static inline bool
rest__needs_login(enum rest_access access)
{
    return access == REST_ROLE || access == REST_SUPERUSER;
}

struct rest_route {
    const char *method, *path, *summary;
    enum rest_access access;
    enum status (*handler)(struct rest_call *call, struct diag *diag);
    const struct rest_field *fields;
    const char *sql; /* of a QUERY row, else NULL */
};

/* NULL if there is none. */
const struct rest_route *rest__route(const char *method, const char *path);
/* For OpenAPI: the `responses` of a call, and the response of an error. New references. */
json_t *rest__describe_answers(const struct rest_route *route);
json_t *rest__describe_error(void);
bool rest__has_body(const struct rest_route *route);
/* Whether the call takes a body without its content type, and ignores foreign fields. */
bool rest__is_lenient(const struct rest_route *route);
/* Whether a field of this name is accepted in a request, and has no effect. */
bool rest__ignores_field(const struct rest_route *route, const char *name);
/* The field that is the last segment of the path; NULL: there is none. */
const char *rest__path_field(const struct rest_route *route);
/* 22023 if the number is given and is not within these bounds. */
MUST_CHECK enum status rest__check_range(const struct rest_call *call, const char *field,
                                         int min, int max, struct diag *diag);
/* A value of the query string in the type of its field; JSON's null if it is malformed. */
json_t *rest__query_value(const struct rest_route *route, const char *name, const char *text);
MUST_CHECK enum status rest__check_fields(const struct rest_route *route, json_t *fields,
                                          struct diag *diag);
/* For checked `fields` that were read from `body`, which may be empty. Each parameter becomes
 * the text that the caller wrote, because a double would round long numbers. */
void rest__keep_values(const struct rest_route *route, json_t *fields, struct slice body);

/* ---- rest.c ---- */
struct rest_port {
    struct rest *rest;
    int waiting_fd;               /* listens, and is not served yet; else -1 */
    struct MHD_Daemon *daemon;    /* NULL: not served */
    struct rest_route only_route; /* without a path: the port serves all of calls.def */
};

struct rest {
    struct services *services;
    struct rest_modules of;
    struct rest_port api_port, metrics_port;
    struct visitors visitors;
    struct throttle requests;
    struct local_backup backup;
    char operator_digest[INVITATION_TEXT_SIZE]; /* of the key in run/operator.json */
    struct mutex mu;
    struct rest_certificate *certificate; /* guarded by mu; NULL without TLS */
};

/* ---- request.c: MHD's callbacks ---- */
void *rest__note_target(void *arg, const char *target, struct MHD_Connection *connection);
enum MHD_Result rest__handle(void *port, struct MHD_Connection *connection, const char *url,
                             const char *method, const char *version, const char *upload,
                             size_t *upload_size, void **state);
void rest__request_ended(void *arg, struct MHD_Connection *connection, void **state,
                         enum MHD_RequestTerminationCode code);

/* ---- recovery_calls.c ---- */
void rest__write_operator_key(struct rest *rest); /* a failure is logged */

/* ---- answer.c ---- */
#define REST_REAL_DIGITS 15 /* significant digits of a JSON number that is not an integer */
/* A JSON string, also if `text` is not valid UTF-8. */
json_t *rest__string(const char *text);
/* Makes the error the call's answer. A `code` that is an error already stays. */
void rest__set_error(struct rest_call *call, const struct diag *diag);
enum MHD_Result rest__send(struct rest_call *call, struct MHD_Connection *connection);

/* ---- rest_tls.c ---- */
struct rest_certificate; /* counts references: a connection keeps the one it began with */

MUST_CHECK enum status rest__certificate_load(const struct settings *settings, struct tls *tls,
                                              struct rest_certificate **certificate_out,
                                              struct diag *diag);
void rest__certificate_unref(struct rest_certificate *certificate); /* NULL is fine */
/* Before the handshake. Adds a reference to the visitor's certificate, which the caller drops
 * when the connection ends. */
void rest__certificate_use(struct visitor *visitor, struct MHD_Connection *connection);
/* The daemon's options for TLS, for MHD_OPTION_ARRAY. */
#define REST_TLS_OPTIONS 3
void rest__tls_options(const struct settings *settings,
                       struct MHD_OptionItem options_out[REST_TLS_OPTIONS]);
/* True: the caller has shown a certificate of `user`, which is valid until `expiry_s_out`. */
bool rest__has_certificate_of(struct tls *tls, struct MHD_Connection *connection,
                              const char *user, int64_t *expiry_s_out);

/* ---- rest_plain.c: a request without TLS on a port that has it ---- */
/* Reads the request's head, and answers with the call that works. */
void rest__refuse_plain(const struct visitor *visitor);
/* Reads and drops what follows. Returns as recv() does, but never a count of bytes. */
ssize_t rest__discard_plain(const struct visitor *visitor);

/* ---- rest_login.c ---- */
#define REST_DATABASE_HEADER "RustyDB-Database" /* for the rules, and of the session */
struct address rest__address(struct MHD_Connection *connection);
/* Logs in, and sets the user, database and role_id of the call. MHD_HTTP_OK if the role has
 * this access; else the status to answer, and `diag`.
 * An HTTP thread passes `place_out`. It gets MHD_HTTP_CONTINUE if the check would be slow:
 * then a thread with that kind of place must call again, without `place_out`. */
unsigned rest__log_in(struct rest_call *call, struct MHD_Connection *connection,
                      enum rest_access *place_out, struct diag *diag);

/* ---- origin.c ---- */
/* Why a foreign web page may have made this request, as a hint; NULL: it cannot have. */
const char *rest__foreign_page_hint(const struct services *services,
                                    struct MHD_Connection *connection,
                                    const struct rest_route *route);
