/* call.h: what the handler of a row in calls.def gets and gives.
 *
 * Promises: a handler runs only after the login, and when the fields are as its row says.
 * Thread:   an ANYBODY handler runs on one of the two HTTP threads and must not block. Any
 *           other has a thread of its own, and after a login it may run SQL (sql_session.h).
 * Fails:    a handler's status and diag become an HTTP status and a JSON error with code,
 *           message, details and hint. The SQLSTATE decides, by errors.def.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/wait.h"

#include <jansson.h>
#include <sys/socket.h>

struct rest;

struct rest_call {
    struct rest *rest;
    struct services *services;
    const struct rest_route *route;
    char database[DIAG_NAME_MAX]; /* of the login */
    char user[DIAG_NAME_MAX];     /* empty without a login */
    uint32_t role_id;             /* 0 without a login */
    int64_t certificate_expiry_s; /* of the one that the caller has shown; 0: none */
    json_t *fields;               /* an object; borrowed */
    struct waiter waiter;         /* cancelled when the node stops */
    int caller_fd;                /* only to see that the caller hangs up */
    struct sockaddr_storage caller_address;
    json_t *settings; /* for the next session, names and values; borrowed; NULL: none */
    struct rest_session *session; /* sql_session.c; NULL: none is open */
    /* Set by the handler, freed by the server. */
    const char *error_code;   /* a literal; NULL: that of errors.def */
    unsigned code;            /* HTTP status, 200 at first */
    json_t *answer;           /* NULL: `text` */
    char *text;               /* from malloc(); NULL: `bytes` */
    const char *type;         /* Content-Type of `text` or `bytes` */
    struct buf bytes;         /* may be empty */
    char allowed_methods[32]; /* of a 405, else empty */
};

static inline const char *
rest_text(const struct rest_call *call, const char *field, const char *otherwise)
{
    const char *text = json_string_value(json_object_get(call->fields, field));
    return text != NULL ? text : otherwise;
}

static inline double
rest_number(const struct rest_call *call, const char *field, double otherwise)
{
    json_t *value = json_object_get(call->fields, field);
    return value != NULL ? json_number_value(value) : otherwise;
}

static inline bool
rest_flag(const struct rest_call *call, const char *field)
{
    return json_is_true(json_object_get(call->fields, field));
}

#define CALL(method, path, access, handler, summary, fields)                                   \
    enum status handler(struct rest_call *call, struct diag *diag);
#define QUERY(...)
#include "node/rest/calls.def"
#undef CALL
#undef QUERY

/* The handlers of QUERY rows. They answer an array of all rows, or the first row. */
enum status rest__rows(struct rest_call *call, struct diag *diag);
enum status rest__row(struct rest_call *call, struct diag *diag);
