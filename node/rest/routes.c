/* routes.c: calls.def as a table: look-up, validation of fields, the OpenAPI description.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/spelling.h"
#include "node/rest/rest_internal.h"

#include <ctype.h>

#define MISSPELLING_EDITS_MAX 2

enum field_type {
    FIELD_STRING,
    FIELD_INTEGER,
    FIELD_NUMBER,
    FIELD_BOOLEAN,
    FIELD_ARRAY,
    FIELD_VALUES,
    FIELD_OBJECT
};
static const char *const type_names[] = {"string", "integer", "number", "boolean",
                                         "array",  "array",   "object"};

struct rest_field {
    const char *name, *meaning; /* NULL ends a list */
    enum field_type type;
    bool required;
};

#define REQUIRED(name, type, meaning) {name, meaning, FIELD_##type, true},
#define OPTIONAL(name, type, meaning) {name, meaning, FIELD_##type, false},
#define CALL(method, path, access, handler, summary, fields)                                   \
    {#method, path, summary, REST_##access, handler, (const struct rest_field[]){fields{0}},   \
     NULL},
#define QUERY(method, path, access, handler, summary, sql)                                     \
    {#method, path, summary, REST_##access, handler, (const struct rest_field[]){{0}}, sql},
static const struct rest_route routes[] = {
#include "node/rest/calls.def"
};

/* A pattern that ends with "{field}" matches any last segment that is not empty. */
static bool
matches(const char *pattern, const char *path)
{
    size_t fixed = strcspn(pattern, "{");
    if (pattern[fixed] == '\0') {
        return strcmp(pattern, path) == 0;
    }
    return strncmp(pattern, path, fixed) == 0 && path[fixed] != '\0' &&
           strchr(path + fixed, '/') == NULL;
}

const struct rest_route *
rest__route(const char *method, const char *path)
{
    for (size_t i = 0; i < ARRAY_SIZE(routes); i++) {
        if (matches(routes[i].path, path) && strcmp(routes[i].method, method) == 0) {
            return &routes[i];
        }
    }
    return NULL;
}

bool
rest__has_body(const struct rest_route *route)
{
    return strcmp(route->method, "POST") == 0 || strcmp(route->method, "PUT") == 0;
}

/* Scripts called the switchover before requests were validated. */
bool
rest__is_lenient(const struct rest_route *route)
{
    return route->handler == rest__switchover;
}

const char *
rest__path_field(const struct rest_route *route)
{
    return strchr(route->path, '{') != NULL ? route->fields[0].name : NULL;
}

/* ---- validation ---- */

static const struct rest_field *
find_field(const struct rest_route *route, const char *name)
{
    for (const struct rest_field *field = route->fields; field->name != NULL; field++) {
        if (strcmp(field->name, name) == 0) {
            return field;
        }
    }
    return NULL;
}

/* Required fields are left out, because a request that misspells one is refused anyway. */
static bool
resembles_optional_field(const struct rest_route *route, const char *name)
{
    char lower[64] = "";
    for (size_t i = 0; name[i] != '\0' && i + 1 < sizeof(lower); i++) {
        lower[i] = (char)tolower((unsigned char)name[i]);
    }
    for (const struct rest_field *field = route->fields; field->name != NULL; field++) {
        if (!field->required &&
            spelling_distance(field->name, lower) <= MISSPELLING_EDITS_MAX) {
            return true;
        }
    }
    return false;
}

/* Load balancers and caches add parameters of their own to probes and pages. A lenient call
 * changes the cluster, so it still refuses a misspelled `dry_run`. */
bool
rest__ignores_field(const struct rest_route *route, const char *name)
{
    return find_field(route, name) == NULL &&
           (route->access == REST_ANYBODY ||
            (rest__is_lenient(route) && !resembles_optional_field(route, name)));
}

static bool
has_type(const json_t *value, enum field_type type)
{
    for (size_t i = 0; type == FIELD_ARRAY && i < json_array_size(value); i++) {
        if (!json_is_string(json_array_get(value, i))) {
            return false;
        }
    }
    const bool types[] = {json_is_string(value),  json_is_integer(value), json_is_number(value),
                          json_is_boolean(value), json_is_array(value),   json_is_array(value),
                          json_is_object(value)};
    return types[type];
}

/* JSON has one type of number, so 60.0 is an integer, too. */
static void
make_integer(json_t *fields, const char *name)
{
    const json_t *value = json_object_get(fields, name);
    double real = json_real_value(value);
    if (json_is_real(value) && real > -0x1p53 && real < 0x1p53 &&
        (double)(json_int_t)real == real) {
        json_object_set_new(fields, name, json_integer((json_int_t)real));
    }
}

json_t *
rest__query_value(const struct rest_route *route, const char *name, const char *text)
{
    const struct rest_field *field = find_field(route, name);
    json_t *value = field != NULL && field->type != FIELD_STRING
                        ? json_loads(text, JSON_DECODE_ANY, NULL)
                        : json_string(text);
    return value != NULL ? value : json_null();
}

static void
hint_at_fields(const struct rest_route *route, struct diag *diag)
{
    struct buf names = BUF_EMPTY;
    for (const struct rest_field *field = route->fields; field->name != NULL; field++) {
        buf_printf(&names, "%s%s", names.size > 0 ? ", " : "Its fields are: ", field->name);
    }
    buf_append_text(&names, names.size > 0 ? "." : "It takes no fields.");
    diag_hint(diag, "%.*s " REST_HINT, (int)names.size, (const char *)names.data);
    buf_deinit(&names);
}

enum status
rest__check_fields(const struct rest_route *route, json_t *fields, struct diag *diag)
{
    if (!json_is_object(fields)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "the body is not a JSON object");
        diag_hint(diag, REST_HINT);
        return STATUS_INVALID;
    }
    for (void *at = json_object_iter(fields); at != NULL;
         at = json_object_iter_next(fields, at)) {
        const char *name = json_object_iter_key(at);
        if (find_field(route, name) == NULL && !rest__ignores_field(route, name)) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "%s has no field \"%s\"", route->path, name);
            hint_at_fields(route, diag);
            return STATUS_INVALID;
        }
    }
    for (const struct rest_field *field = route->fields; field->name != NULL; field++) {
        if (field->type == FIELD_INTEGER) {
            make_integer(fields, field->name);
        }
        const json_t *value = json_object_get(fields, field->name);
        if (value == NULL ? field->required : !has_type(value, field->type)) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "field \"%s\" %s",
                      field->name, value == NULL ? "is missing" : "has the wrong type");
            diag_hint(diag, "Give it as a JSON %s%s: %s.", type_names[field->type],
                      field->type == FIELD_ARRAY ? " of strings" : "", field->meaning);
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

enum status
rest__check_range(const struct rest_call *call, const char *field, int min, int max,
                  struct diag *diag)
{
    double value = rest_number(call, field, min);
    return value >= min && value <= max
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "%s takes %d to %d", field, min, max);
}

/* ---- values as they were written ---- */

/* In valid JSON: moves to the next name or value, or to the end of an array or object. */
static void
skip_separators(struct slice *rest)
{
    while (strchr(" \t\r\n,:", rest->data[0]) != NULL) {
        *rest = slice_make(rest->data + 1, rest->size - 1);
    }
}

/* In valid JSON: takes the name or value with which `rest` begins. */
static json_t *
take_json(struct slice *rest)
{
    json_error_t end;
    json_t *value = json_loadb((const char *)rest->data, rest->size,
                               JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK, &end);
    ASSERT(value != NULL);
    *rest = slice_make(rest->data + end.position, rest->size - (size_t)end.position);
    return value;
}

static struct slice
past_bracket(struct slice text)
{
    skip_separators(&text);
    return slice_make(text.data + 1, text.size - 1);
}

/* `text` begins with the text of `array`. */
static void
keep_elements(json_t *array, struct slice text)
{
    struct slice rest = past_bracket(text);
    for (size_t i = 0; i < json_array_size(array); i++) {
        skip_separators(&rest);
        const uint8_t *start = rest.data;
        json_t *value = take_json(&rest);
        if (!json_is_string(value) && !json_is_null(value)) {
            json_array_set_new(array, i,
                               json_stringn((const char *)start, (size_t)(rest.data - start)));
        }
        json_decref(value);
    }
}

void
rest__keep_values(const struct rest_route *route, json_t *fields, struct slice body)
{
    struct slice rest = body.size > 0 ? past_bracket(body) : body;
    for (size_t i = 0; body.size > 0 && i < json_object_size(fields); i++) {
        skip_separators(&rest);
        json_t *name = take_json(&rest);
        skip_separators(&rest);
        const struct rest_field *field = find_field(route, json_string_value(name));
        if (field != NULL && field->type == FIELD_VALUES) {
            keep_elements(json_object_get(fields, field->name), rest);
        }
        json_decref(take_json(&rest));
        json_decref(name);
    }
}

/* ---- OpenAPI ---- */

static json_t *
describe_field(const struct rest_field *field)
{
    return json_pack("{s:s, s:s, s:o*}", "type", type_names[field->type], "description",
                     field->meaning, "items",
                     field->type == FIELD_ARRAY    ? json_pack("{s:s}", "type", "string")
                     : field->type == FIELD_VALUES ? json_object()
                                                   : NULL);
}

static json_t *
describe_query(const struct rest_route *route)
{
    json_t *parameters = json_array();
    for (const struct rest_field *field = route->fields; field->name != NULL; field++) {
        json_array_append_new(
            parameters,
            json_pack("{s:s, s:s, s:b, s:o}", "name", field->name, "in",
                      field->name == rest__path_field(route) ? "path" : "query", "required",
                      field->required, "schema", describe_field(field)));
    }
    return parameters;
}

static json_t *
describe_body(const struct rest_route *route)
{
    json_t *properties = json_object(), *required = NULL;
    for (const struct rest_field *field = route->fields; field->name != NULL; field++) {
        json_object_set_new(properties, field->name, describe_field(field));
        if (field->required) {
            required = required != NULL ? required : json_array();
            json_array_append_new(required, json_string(field->name));
        }
    }
    return json_pack("{s:b, s:{s:{s:{s:s, s:o, s:o*}}}}", "required", required != NULL,
                     "content", "application/json", "schema", "type", "object", "properties",
                     properties, "required", required);
}

static json_t *
describe_route(const struct rest_route *route)
{
    bool has_body = rest__has_body(route);
    return json_pack("{s:s, s:o, s:o, s:o}", "summary", route->summary,
                     has_body ? "requestBody" : "parameters",
                     has_body ? describe_body(route) : describe_query(route), "security",
                     rest__needs_login(route->access) ? json_pack("[{s:[]}]", "role")
                                                      : json_array(),
                     "responses", rest__describe_answers(route));
}

enum status
rest__openapi(struct rest_call *call, struct diag *diag)
{
    json_t *paths = json_object();
    UNUSED(diag);
    for (size_t i = 0; i < ARRAY_SIZE(routes); i++) {
        char method[8] = "";
        for (size_t k = 0; routes[i].method[k] != '\0'; k++) {
            method[k] = (char)tolower(routes[i].method[k]);
        }
        if (json_object_get(paths, routes[i].path) == NULL) {
            json_object_set_new(paths, routes[i].path, json_object());
        }
        json_object_set_new(json_object_get(paths, routes[i].path), method,
                            describe_route(&routes[i]));
    }
    call->answer = json_pack(
        "{s:s, s:{s:s, s:s}, s:o, s:{s:{s:o}, s:{s:{s:s, s:s}}}}", "openapi", "3.0.3", "info",
        "title", "RustyDB", "version", "1", "paths", paths, "components", "responses", "error",
        rest__describe_error(), "securitySchemes", "role", "type", "http", "scheme", "basic");
    return STATUS_OK;
}
