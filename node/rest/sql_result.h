/* sql_result.h: the messages that answer a statement, as the JSON object of rest_sql().
 *
 * Booleans, numbers, json and jsonb become JSON's own values. All else is the text that psql
 * shows, and so are NaN, Infinity and a numeric with more digits than a double holds.
 * Thread: the handler's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/client/wire.h"

#include <jansson.h>

struct result_builder {
    json_t *object;
    struct buf rows;      /* JSON arrays, with commas between them */
    struct buf type_oids; /* a uint32_t for each column */
    struct buf text;      /* of the value at hand, with a final zero */
    size_t size_bytes;    /* as REST_SQL_RESULT_BYTES_MAX counts */
};

void rest__result_init(struct result_builder *result);
void rest__result_deinit(struct result_builder *result);
/* Adds what the message says. An ErrorResponse becomes `diag`. */
MUST_CHECK enum status rest__result_take(struct result_builder *result,
                                         const struct wire_message *message, struct diag *diag);
/* Reports that the limit is exceeded: 54000. */
MUST_CHECK enum status rest__result_too_large(struct diag *diag);
/* The object, as a new reference. Its "rows" is a string with the JSON text of the rows. */
json_t *rest__result_finish(struct result_builder *result);
/* A new array with the rows of a finished result as objects, keyed by the column names. */
json_t *rest__result_objects(const json_t *result);
