/* in_place.c: assignments that append to a text or an array, or replace one element. They
 * change the bytes of the variable, so that a loop which fills it takes linear time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/frame.h"
#include "sql/types/array.h"

#define GROWTH_SLACK 32U /* bytes that an element takes beside its own */

/* Limits are left to the ordinary assignment, which reports them. */
static bool
may_change(struct pl_frame *f, const struct pl_variable *variable, const struct expr *call,
           const struct value *operands)
{
    const struct value *value = &f->values[variable->no],
                       *part = &operands[call->arg_count - 2];
    struct buf *bytes = &f->bytes[variable->no];
    if (value->is_null || value->bytes.data != bytes->data || variable->declared.typmod >= 0 ||
        variable->declared.type != call->type || f->types[variable->no] != call->type ||
        operands[0].is_null || part->is_null) {
        return false;
    }
    const size_t growth =
        GROWTH_SLACK + (call->args[1]->type->physical == PHYSICAL_BYTES ? part->bytes.size : 0);
    const uint64_t limit = f->cx->memory_limit_bytes;
    return bytes->size + growth <= TUPLE_VALUE_MAX &&
           (limit == 0 || f->byte_count + growth <= limit) && buf_try_reserve(bytes, growth);
}

static bool
change(struct pl_frame *f, unsigned no, enum variable_change kind, const struct value *operands)
{
    struct buf *bytes = &f->bytes[no];
    const size_t size_before = bytes->size;
    bool is_done = true;
    if (kind == CHANGE_APPENDS_TEXT) {
        buf_append(bytes, operands[0].bytes.data, operands[0].bytes.size);
    } else if (kind == CHANGE_APPENDS_ELEMENT) {
        is_done = array_put_in_place(f->types[no], bytes, NULL, &operands[0]);
    } else {
        is_done = array_put_in_place(f->types[no], bytes, &operands[0].i32, &operands[1]);
    }
    f->byte_count = f->byte_count - size_before + bytes->size;
    f->values[no].bytes = buf_slice(bytes);
    return is_done;
}

static enum status
compute_whole(struct pl_frame *f, unsigned no, const struct expr *call,
              const struct value *operands, struct value *value_out)
{
    struct expr constants[PL_OPERANDS_MAX + 1], *args[PL_OPERANDS_MAX + 1], whole = *call;
    for (unsigned n = 0; n < call->arg_count; n++) {
        const unsigned i = func_nth_argument(call->op.func, call->arg_count, n);
        constants[i] = (struct expr){.kind = EXPR_CONST,
                                     .type = call->args[i]->type,
                                     .typmod = -1,
                                     .constant = n == 0 ? f->values[no] : operands[n - 1]};
        args[i] = &constants[i];
    }
    whole.args = args;
    struct sql_context cx = *f->cx;
    cx.arena = &f->scratch;
    return expr_evaluate(&cx, &whole, value_out);
}

enum status
pl__change_in_place(struct pl_frame *f, const struct pl_variable *variable,
                    const struct query *query, const struct value *operands,
                    struct typed_value *value_out)
{
    const struct expr *call = NULL;
    const enum variable_change kind = query_variable_change(query, &call);
    json_offsets_forget(&f->documents.offsets, buf_slice(&f->bytes[variable->no]));
    if (may_change(f, variable, call, operands) && change(f, variable->no, kind, operands)) {
        value_out->type = NULL;
        return STATUS_OK;
    }
    value_out->type = call->type;
    return compute_whole(f, variable->no, call, operands, &value_out->value);
}
