/* sql_result.c: see sql_result.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/sql_result.h"
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"

#include <ctype.h>
#include <float.h>
#include <stdlib.h>

void
rest__result_init(struct result_builder *result)
{
    *result = (struct result_builder){
        .object = json_pack("{s:[], s:s, s:[]}", "columns", "command", "", "notices")};
}

void
rest__result_deinit(struct result_builder *result)
{
    json_decref(result->object);
    buf_deinit(&result->rows);
    buf_deinit(&result->type_oids);
    buf_deinit(&result->text);
}

enum status
rest__result_too_large(struct diag *diag)
{
    diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
              "the result is larger than %zu MiB", REST_SQL_RESULT_BYTES_MAX >> 20);
    diag_detail(diag, "Each value counts with its text and %zu bytes. Nothing was committed.",
                REST_SQL_VALUE_BYTES);
    diag_hint(diag, "Add a LIMIT, or use rusty-db-cli or another client of the SQL port.");
    return STATUS_LIMIT;
}

static void
append(struct result_builder *result, const char *list, json_t *item)
{
    json_array_append_new(json_object_get(result->object, list), item);
}

/* ---- values ---- */

/* Does a double keep every digit of this numeric? */
static bool
fits_double(const char *text)
{
    const char *first = text + strcspn(text, "123456789");
    size_t count = 0, significant = 0;
    for (const char *at = first; *at != '\0'; at++) {
        count += *at != '.';
        significant = *at == '0' || *at == '.' ? significant : count;
    }
    return significant <= REST_REAL_DIGITS && strlen(text) < DBL_MAX_10_EXP;
}

/* NaN and the infinities are no numbers of JSON. */
static bool
is_json_text(const struct type *type, const char *text)
{
    if (type == TYPE_JSON || type == TYPE_JSONB) {
        return true;
    }
    bool is_number = type_is_integer(type) || type == TYPE_OID || type == TYPE_FLOAT4 ||
                     type == TYPE_FLOAT8 || (type == TYPE_NUMERIC && fits_double(text));
    return is_number && isdigit((unsigned char)text[text[0] == '-']);
}

static int
append_dump(const char *bytes, size_t size, void *out)
{
    buf_append(out, bytes, size);
    return 0;
}

/* A text that is JSON already is copied unparsed: jansson would round its numbers, and refuses
 * large ones and \u0000. */
static void
write_value(struct buf *out, const struct type *type, const char *text)
{
    if (is_json_text(type, text)) {
        buf_append_text(out, text);
        return;
    }
    json_t *value = type == TYPE_BOOL ? json_boolean(text[0] == 't') : rest__string(text);
    json_dump_callback(value, append_dump, out, JSON_ENCODE_ANY);
    json_decref(value);
}

/* At least the number of values that `text` becomes. */
static size_t
count_values(const struct type *type, const char *text)
{
    size_t count = 1;
    if (type == TYPE_JSON || type == TYPE_JSONB) {
        for (; *text != '\0'; text++) {
            count += *text == ',' || *text == '[' || *text == '{';
        }
    }
    return count;
}

/* JSON writes a control character as \u0001. Tabs and line ends take only a byte more. */
static size_t
count_escape_bytes(struct slice text)
{
    size_t count = 0;
    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte = text.data[i];
        count += byte < ' ' && byte != '\t' && byte != '\n' && byte != '\r' ? 5 : 0;
    }
    return count;
}

static enum status
count_bytes(struct result_builder *result, size_t size, struct diag *diag)
{
    result->size_bytes += size;
    return result->size_bytes <= REST_SQL_RESULT_BYTES_MAX ? STATUS_OK
                                                           : rest__result_too_large(diag);
}

/* ---- messages ---- */

static void
take_columns(struct result_builder *result, struct reader *body)
{
    for (unsigned left = read_be16(body); left > 0; left--) {
        const char *name = read_cstring(body);
        UNUSED(read_slice(body, 6)); /* table and column */
        uint32_t oid = read_be32(body);
        UNUSED(read_slice(body, 8)); /* length, modifier and format */
        const struct type *type = type_by_oid(oid);
        buf_u32(&result->type_oids, oid);
        append(result, "columns",
               json_pack("{s:o, s:s?}", "name", rest__string(name != NULL ? name : ""), "type",
                         type != NULL ? type->name : NULL));
    }
}

static enum status
take_row(struct result_builder *result, struct reader *body, struct diag *diag)
{
    struct reader oids = reader_make(buf_slice(&result->type_oids));
    buf_printf(&result->rows, "%s[", result->rows.size > 0 ? "," : "");
    for (unsigned left = read_be16(body); left > 0; left--) {
        const struct type *type = type_by_oid(read_u32(&oids));
        uint32_t size = read_be32(body);
        bool is_null = size == UINT32_MAX;
        struct slice bytes = read_slice(body, is_null ? 0 : size);
        buf_clear(&result->text);
        buf_append(&result->text, bytes.data, bytes.size);
        buf_u8(&result->text, 0);
        const char *text = (const char *)result->text.data;
        TRY(count_bytes(result, count_values(type, text) * REST_SQL_VALUE_BYTES, diag));
        TRY(count_bytes(result, count_escape_bytes(bytes), diag));
        write_value(&result->rows, is_null ? TYPE_JSON : type, is_null ? "null" : text);
        buf_append(&result->rows, ",", left > 1 ? 1 : 0);
    }
    buf_u8(&result->rows, ']');
    return STATUS_OK;
}

static enum status
take_error(struct slice body, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, wire_report_field(body, 'C'), "%s",
              wire_report_field(body, 'M'));
    diag_detail(diag, "%s", wire_report_field(body, 'D'));
    diag_hint(diag, "%s", wire_report_field(body, 'H'));
    diag_position(diag, (int)strtol(wire_report_field(body, 'P'), NULL, 10));
    return STATUS_INVALID;
}

enum status
rest__result_take(struct result_builder *result, const struct wire_message *message,
                  struct diag *diag)
{
    struct reader body = reader_make(message->body);
    if (message->type == 'D' || message->type == 'N') {
        TRY(count_bytes(result, REST_SQL_VALUE_BYTES + message->body.size, diag));
    }
    switch (message->type) {
    case 'T':
        take_columns(result, &body);
        break;
    case 'D':
        return take_row(result, &body, diag);
    case 'C':
        json_object_set_new(result->object, "command", json_string(read_cstring(&body)));
        break;
    case 'N':
        append(result, "notices",
               json_pack("{s:s, s:o}", "severity", wire_report_field(message->body, 'S'),
                         "message", rest__string(wire_report_field(message->body, 'M'))));
        break;
    case 'E':
        return take_error(message->body, diag);
    case 'G':
    case 'H':
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "COPY is not supported in a REST call");
        diag_hint(diag, "Use SELECT or INSERT, or \\copy in psql.");
        return STATUS_UNSUPPORTED;
    default:
        break;
    }
    return STATUS_OK;
}

json_t *
rest__result_finish(struct result_builder *result)
{
    buf_u8(&result->rows, 0);
    json_object_set_new(result->object, "rows",
                        json_sprintf("[%s]", (char *)result->rows.data));
    return json_incref(result->object);
}

json_t *
rest__result_objects(const json_t *result)
{
    const json_t *columns = json_object_get(result, "columns");
    json_t *rows = json_loads(json_string_value(json_object_get(result, "rows")), 0, NULL);
    json_t *objects = json_array();
    for (size_t r = 0; r < json_array_size(rows); r++) {
        json_t *object = json_object();
        for (size_t c = 0; c < json_array_size(columns); c++) {
            const json_t *name = json_object_get(json_array_get(columns, c), "name");
            json_object_set(object, json_string_value(name),
                            json_array_get(json_array_get(rows, r), c));
        }
        json_array_append_new(objects, object);
    }
    json_decref(rows);
    return objects;
}
