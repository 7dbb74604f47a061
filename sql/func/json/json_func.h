/* json_func.h: what the functions of json and jsonb share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/key_basis.h"
#include "sql/func/set_func.h"
#include "sql/func/text/byte_calls.h"
#include "sql/types/byte_text.h"
#include "sql/types/json.h"

/* A document of type json or jsonb. */
static inline struct json
func__json(const struct type *type, const struct value *value)
{
    return json_open(type == TYPE_JSONB, value->bytes);
}
/* Must come before the strings or keys of the document are read. An index must go on computing
 * the keys of rows that release 0.6.0 has stored. No key changes, so none is rebuilt for
 * this. */
static inline MUST_CHECK enum status
func__json_check(const struct func_call *call, const struct json *document)
{
    if (document->is_binary) {
        return STATUS_OK;
    }
    TRY(func_follows_release(call, RELEASE_NUMBER(0, 6, 1))
            ? json_check_escapes(document->raw, call->diag)
            : STATUS_OK);
    return byte_text_check_json(func_encoding(call), document->raw, call->diag);
}
/* As ->> gives it: a string without quotes; JSON's null is NULL. */
MUST_CHECK enum status func__json_text(struct func_call *call, const struct json *json,
                                       struct value *out);
/* Is the text a whole number as PostgreSQL reads those of paths? */
bool func__json_index(struct slice text, int32_t *out);

/* Functions in FROM (json_set.c). */
enum status json_each(SET_PARAMETERS);
enum status json_each_text(SET_PARAMETERS);
enum status jsonb_each(SET_PARAMETERS);
enum status jsonb_each_text(SET_PARAMETERS);
enum status json_array_elements(SET_PARAMETERS);
enum status json_array_elements_text(SET_PARAMETERS);
enum status jsonb_array_elements(SET_PARAMETERS);
enum status jsonb_array_elements_text(SET_PARAMETERS);
enum status json_object_keys(SET_PARAMETERS);
enum status jsonb_object_keys(SET_PARAMETERS);
enum status jsonb_path_query(SET_PARAMETERS); /* jsonpath_func.c */
enum status jsonb_path_query_tz(SET_PARAMETERS);
enum status json_populate_recordset(SET_PARAMETERS); /* json_populate.c */

/* Appends a value of any type as JSON text. */
MUST_CHECK enum status func__json_append(struct func_call *call, const struct type *type,
                                         const struct value *value, struct buf *out);
/* The same as a part of a jsonb. */
MUST_CHECK enum status func__json_node(struct func_call *call, const struct type *type,
                                       const struct value *value, struct json_node **out);
/* A value as the name of a field; 22023 for what is no scalar. */
MUST_CHECK enum status func__json_key(struct func_call *call, const struct type *type,
                                      const struct value *value, struct slice *out);
