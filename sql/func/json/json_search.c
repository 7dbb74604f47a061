/* json_search.c: see json_search.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/json/json_search.h"
#include "sql/context.h"
#include "sql/types/variable_bytes.h"

void
func__begin_searches(struct func_call *call, struct json_searches *searches)
{
    searches->offsets.count = 0;
    searches->state = call->state;
    call->state = searches;
}

void
func__end_searches(struct func_call *call)
{
    struct json_searches *searches = call->state;
    json_offsets_deinit(&searches->offsets);
    call->state = searches->state;
}

/* The rows of a batch may share a document, and its bytes stay while the batch is computed. */
enum status
func__run_searches(FUNC_PARAMETERS, func_typed_row_fn row)
{
    struct json_searches of_batch;
    func__begin_searches(call, &of_batch);
    enum status status = func__run_typed_rows(call, args, count, result, call->arg_count, row);
    func__end_searches(call);
    return status;
}

/* Those of a variable last from one statement to the next. */
static struct json_offsets *
offsets_for(const struct func_call *call, const struct json *container)
{
    struct variable_bytes *variables = call->cx != NULL ? call->cx->variables : NULL;
    struct json_searches *searches = call->state;
    return variables != NULL && json_buffers_hold(&variables->documents, container)
               ? &variables->documents.offsets
               : &searches->offsets;
}

bool
func__seek_field(struct func_call *call, struct json_items *fields, struct slice key,
                 struct json *value_out)
{
    return json_is_worth_offsets(&fields->of)
               ? json_offsets_seek(offsets_for(call, &fields->of), fields, key, value_out)
               : json_seek_field(fields, key, value_out);
}

bool
func__find_field(struct func_call *call, const struct json *object, struct slice key,
                 struct json *value_out)
{
    if (!object->is_binary) {
        return json_field(object, key, call->arena, value_out);
    }
    struct json_items fields = json_items(object);
    return func__seek_field(call, &fields, key, value_out);
}

struct json_items
func__elements_from(struct func_call *call, const struct json *array, uint32_t number)
{
    struct json_items elements = json_items(array);
    if (json_is_worth_offsets(array)) {
        json_offsets_skip(offsets_for(call, array), &elements, number);
    } else {
        json_skip_elements(&elements, number);
    }
    return elements;
}

bool
func__find_element(struct func_call *call, const struct json *array, int32_t number,
                   struct json *value_out)
{
    if (!json_is_worth_offsets(array)) {
        return json_element(array, number, call->arena, value_out);
    }
    const int64_t count = json_count(array), place = number < 0 ? count + number : number;
    if (place < 0 || place >= count) {
        return false;
    }
    struct json_items elements = func__elements_from(call, array, (uint32_t)place);
    struct slice key;
    return json_next(&elements, NULL, &key, value_out);
}
