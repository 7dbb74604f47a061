/* call.h: what the handler of a row in calls.def gets and gives.
 *
 * Promises: a handler runs only after the login, and when the fields are as its row says.
 * Thread:   a SUPERUSER handler has a thread of its own and may block. An ANYBODY handler runs
 *           on one of the two HTTP threads and must not block.
 * Fails:    a handler's status and diag become an HTTP status and a JSON error with code,
 *           message, details and hint. The SQLSTATE decides: class 22 is 400, an undefined
 *           object 404.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/wait.h"

#include <jansson.h>

struct node;

struct rest_call {
    struct node *node;
    char user[DIAG_NAME_MAX]; /* empty for ANYBODY */
    json_t *fields;           /* an object; borrowed */
    struct waiter waiter;     /* cancelled when the node stops */
    /* Set by the handler, freed by the server. */
    unsigned code;    /* HTTP status, 200 at first */
    json_t *answer;   /* NULL: `text` */
    char *text;       /* from malloc(); NULL: `bytes` */
    const char *type; /* Content-Type of `text` */
    struct buf bytes; /* may be empty */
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
#include "node/rest/calls.def"
#undef CALL
