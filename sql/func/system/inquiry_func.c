/* inquiry_func.c: what tools ask about the server: keywords, extensions, properties of indexes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/index_method.h"
#include "sql/func/set_func.h"
#include "sql/types/identifier.h"

#include <strings.h>

static const char *
describe_category(char category)
{
    return category == 'U'   ? "unreserved"
           : category == 'C' ? "unreserved (cannot be function or type name)"
           : category == 'T' ? "reserved (can be function or type name)"
                             : "reserved";
}

enum status
list_keywords(SET_PARAMETERS)
{
    const struct keyword *keywords = keyword_table(count_out);
    ASSERT(*count_out <= BATCH_ROWS_MAX);
    *count_out = call->state == NULL ? *count_out : 0;
    call->state = call;
    for (unsigned i = 0; i < *count_out; i++) {
        const struct keyword *one = &keywords[i];
        const struct value row[] = {
            {.bytes = slice_from_text(one->word)},
            {.b = (uint8_t)one->category},
            {.b = one->is_bare_label},
            {.bytes = slice_from_text(describe_category(one->category))},
            {.bytes =
                 slice_from_text(one->is_bare_label ? "can be bare label" : "requires AS")}};
        for (unsigned c = 0; c < ARRAY_SIZE(row); c++) {
            vector_set(&result[c], i, &row[c]);
        }
    }
    return STATUS_OK;
}

enum status
list_extensions(SET_PARAMETERS)
{
    const struct func_catalog_hooks *hooks = call->call.cx->catalog_hooks;
    const char *row[3];
    *count_out = 0;
    for (; call->state == NULL && hooks != NULL && hooks->extension(*count_out, row);
         ++*count_out) {
        for (unsigned c = 0; c < ARRAY_SIZE(row); c++) {
            vector_set(&result[c], *count_out,
                       &(struct value){.bytes = slice_from_text(row[c])});
        }
    }
    call->state = call;
    return STATUS_OK;
}

/* ---- properties of indexes ---- */

struct property {
    const char *name;
    bool value, is_null;
};

/* NULL for a name that is not in the list. */
static void
answer(struct slice name, const struct property *list, size_t count, struct value *out)
{
    out->is_null = true;
    for (size_t i = 0; i < count; i++) {
        if (name.size == strlen(list[i].name) &&
            strncasecmp((const char *)name.data, list[i].name, name.size) == 0) {
            *out = (struct value){.is_null = list[i].is_null, .b = list[i].value};
        }
    }
}

static enum status
find_traits(struct func_call *call, uint32_t oid, int column, struct index_traits *out)
{
    const struct func_catalog_hooks *hooks = call->cx->catalog_hooks;
    *out = (struct index_traits){0};
    return hooks == NULL || hooks->index_traits == NULL
               ? func__unsupported(call, "a property of an index")
               : hooks->index_traits(call->cx, oid, column, out);
}

static bool
has(const struct index_method *method, enum method_property property)
{
    return method != NULL && index_method_has(method, property);
}

DEFINE_ROWS(index_column_has_property, 3)
{
    struct index_traits is;
    TRY(find_traits(call, v[0].u32, v[1].i32, &is));
    const bool is_ordered = has(is.method, METHOD_CAN_ORDER);
    const struct property list[] = {
        {"asc", is_ordered && !is.descending, !is.is_key},
        {"desc", is_ordered && is.descending, !is.is_key},
        {"nulls_first", is_ordered && is.nulls_first, !is.is_key},
        {"nulls_last", is_ordered && !is.nulls_first, !is.is_key},
        {"orderable", is_ordered && is.is_key, false},
        {"distance_orderable", false, false},
        {"returnable", has(is.method, METHOD_RETURNS_KEYS), false},
        {"search_array", has(is.method, METHOD_SEARCHES_ARRAYS), !is.is_key},
        {"search_nulls", has(is.method, METHOD_SEARCHES_NULLS), !is.is_key}};
    answer(v[2].bytes, list, is.has_column ? ARRAY_SIZE(list) : 0, out);
    return STATUS_OK;
}

DEFINE_ROWS(index_has_property, 2)
{
    struct index_traits is;
    TRY(find_traits(call, v[0].u32, 0, &is));
    const struct property list[] = {
        {"clusterable", has(is.method, METHOD_CAN_ORDER), false},
        {"index_scan", has(is.method, METHOD_INDEX_SCAN), false},
        {"bitmap_scan", true, false},
        {"backward_scan", has(is.method, METHOD_BACKWARD_SCAN), false}};
    answer(v[1].bytes, list, is.method != NULL ? ARRAY_SIZE(list) : 0, out);
    return STATUS_OK;
}

DEFINE_ROWS(index_method_has_property, 2)
{
    const struct func_catalog_hooks *hooks = call->cx->catalog_hooks;
    const struct index_method *method = NULL;
    TRY(hooks == NULL || hooks->index_method == NULL
            ? func__unsupported(call, "a property of an index method")
            : hooks->index_method(call->cx, v[0].u32, &method));
    const struct property list[] = {
        {"can_order", has(method, METHOD_CAN_ORDER), false},
        {"can_unique", has(method, METHOD_CAN_UNIQUE), false},
        {"can_multi_col", has(method, METHOD_CAN_MULTI_COLUMN), false},
        {"can_exclude", has(method, METHOD_CAN_EXCLUDE), false},
        {"can_include", has(method, METHOD_CAN_INCLUDE), false}};
    answer(v[1].bytes, list, method != NULL ? ARRAY_SIZE(list) : 0, out);
    return STATUS_OK;
}

/* ---- others ---- */

DEFINE_ROWS(current_query, 0)
{
    UNUSED(v);
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    const char *text = hooks == NULL || hooks->query == NULL ? NULL : hooks->query(call->cx);
    out->is_null = text == NULL;
    if (text != NULL) {
        out->bytes = func__text(call, text);
    }
    return STATUS_OK;
}
