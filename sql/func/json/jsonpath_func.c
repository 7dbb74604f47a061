/* jsonpath_func.c: jsonb_path_query() and its like, and the operators @? and @@.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/json/json_search.h"
#include "sql/func/json/jsonpath_internal.h"
#include "storage/value/jsonb_layout.h"

/* A path that does not change from row to row is parsed once. */
struct parsed {
    struct slice text;
    struct path path;
};

static enum status
get_path(struct func_call *call, struct slice text, const struct path **out)
{
    struct json_searches *searches = call->state;
    struct parsed *parsed = searches->state;
    *out = parsed == NULL ? NULL : &parsed->path;
    if (parsed != NULL && slice_equal(parsed->text, text)) {
        return STATUS_OK;
    }
    bool keep = parsed == NULL && call->state_arena != NULL;
    struct arena *arena = keep ? call->state_arena : call->arena;
    parsed = arena_new(arena, struct parsed);
    parsed->text = arena_copy(arena, text);
    TRY(path_parse(parsed->text, arena, &parsed->path, call->diag));
    searches->state = keep ? parsed : searches->state;
    *out = &parsed->path;
    return STATUS_OK;
}

/* The arguments: document, path, variables, is it silent? */
static enum status
run_path(struct func_call *call, const struct value *v, unsigned arg_count, bool is_silent,
         struct path_items *found, enum path_outcome *outcome_out)
{
    struct path_query query = {
        .document = json_open(true, v[0].bytes),
        .uses_zone = call->uses_zone,
        .has_variables = !is_silent,
        .is_silent = is_silent || (arg_count > 3 && v[3].b != 0),
    };
    struct json_node *none = json_node_new(call->arena, JSON_OBJECT, slice_make("", 0));
    query.variables =
        json_open(true, arg_count > 2 ? v[2].bytes : json_encode(none, call->arena));
    if (query.variables.kind != JSON_OBJECT) {
        enum status status = func__invalid(call, "\"vars\" argument is not an object");
        diag_detail(call->diag,
                    "Jsonpath parameters should be encoded as key-value pairs of \"vars\" "
                    "object.");
        return status;
    }
    TRY(get_path(call, v[1].bytes, &query.path));
    if (query.path->has_keyvalue) { /* its ids are places in the document, in either form */
        query.document = json_open(true, jsonb_without_offsets(v[0].bytes, call->arena));
    }
    return path_run(call, &query, found, outcome_out);
}

static enum status
path_exists(struct func_call *call, const struct value *v, bool is_silent, struct value *out)
{
    enum path_outcome outcome;
    TRY(run_path(call, v, call->arg_count, is_silent, NULL, &outcome));
    out->is_null = outcome == PATH_FAILED;
    out->b = outcome == PATH_FOUND;
    return func__row_done(call, ROW_STEPS);
}

static enum status
path_match(struct func_call *call, const struct value *v, bool is_silent, struct value *out)
{
    struct path_items found = {0};
    enum path_outcome outcome;
    TRY(run_path(call, v, call->arg_count, is_silent, &found, &outcome));
    enum json_kind kind =
        found.count == 1 && outcome != PATH_FAILED ? found.items[0].kind : JSON_ARRAY;
    out->is_null = kind != JSON_TRUE && kind != JSON_FALSE;
    out->b = kind == JSON_TRUE;
    is_silent |= call->arg_count > 3 && v[3].b != 0;
    return kind <= JSON_TRUE && kind != JSON_STRING && kind != JSON_NUMBER
               ? func__row_done(call, ROW_STEPS)
           : is_silent
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SINGLE_JSON_ITEM_REQUIRED,
                           "single boolean result is expected");
}

DEFINE_SEARCH(jsonb_path_exists)
{
    UNUSED(types);
    return path_exists(call, v, false, out);
}
DEFINE_SEARCH(jsonb_path_exists_silent)
{
    UNUSED(types);
    return path_exists(call, v, true, out);
}
DEFINE_SEARCH(jsonb_path_match)
{
    UNUSED(types);
    return path_match(call, v, false, out);
}
DEFINE_SEARCH(jsonb_path_match_silent)
{
    UNUSED(types);
    return path_match(call, v, true, out);
}

DEFINE_SEARCH(jsonb_path_query_first)
{
    UNUSED(types);
    struct path_items found = {0};
    enum path_outcome outcome;
    TRY(run_path(call, v, call->arg_count, false, &found, &outcome));
    out->is_null = found.count == 0;
    out->bytes = found.count == 0 ? slice_make("", 0) : found.items[0].raw;
    return func__row_done(call, ROW_STEPS);
}

DEFINE_SEARCH(jsonb_path_query_array)
{
    UNUSED(types);
    struct path_items found = {0};
    enum path_outcome outcome;
    TRY(run_path(call, v, call->arg_count, false, &found, &outcome));
    struct json_node *array = json_node_new(call->arena, JSON_ARRAY, slice_make("", 0));
    for (unsigned i = 0; i < found.count; i++) {
        json_node_add(array, slice_make("", 0), json_node_of(call->arena, &found.items[i]));
    }
    out->bytes = json_encode(array, call->arena);
    TRY(json_check_depth(out->bytes, call->diag));
    return func__row_done(call, ROW_STEPS);
}

/* ---- jsonb_path_query(): a row for each result ---- */

struct results {
    struct path_items found;
    unsigned next;
};

enum status
jsonb_path_query(SET_PARAMETERS)
{
    struct results *results = call->state;
    *count_out = 0;
    if (results == NULL) {
        struct func_call lasting = call->call; /* the results outlive the batch */
        enum path_outcome outcome;
        lasting.arena = call->call.state_arena;
        lasting.state = NULL;
        results = arena_new(lasting.arena, struct results);
        struct json_searches searches;
        func__begin_searches(&lasting, &searches);
        enum status status = run_path(&lasting, call->args, call->call.arg_count, false,
                                      &results->found, &outcome);
        func__end_searches(&lasting);
        TRY(status);
        call->state = results;
    }
    for (; *count_out < BATCH_ROWS_MAX && results->next < results->found.count;
         results->next++) {
        const struct value value = {.bytes = results->found.items[results->next].raw};
        vector_set(result, (*count_out)++, &value);
    }
    return STATUS_OK;
}

/* ---- the same, where times without a zone may be compared with times that have one ---- */

#define DEFINE_IN_ZONE(name)                                                                   \
    enum status name##_tz(FUNC_PARAMETERS)                                                     \
    {                                                                                          \
        call->uses_zone = true;                                                                \
        return name(call, args, count, result);                                                \
    }
DEFINE_IN_ZONE(jsonb_path_exists)
DEFINE_IN_ZONE(jsonb_path_match)
DEFINE_IN_ZONE(jsonb_path_query_first)
DEFINE_IN_ZONE(jsonb_path_query_array)

enum status
jsonb_path_query_tz(SET_PARAMETERS)
{
    call->call.uses_zone = true;
    return jsonb_path_query(call, result, count_out);
}
