/* in_place.c: assignments that append to a text, add to an array or replace one element. They
 * change the bytes of the variable, so that a loop which fills it does not copy it each time.
 * Errors and limits are left to the ordinary assignment, which reports them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/frame.h"

/* The bytes by which the variables may grow. */
static size_t
room(const struct pl_frame *f)
{
    const uint64_t limit = f->cx->memory_limit_bytes;
    return limit == 0 ? SIZE_MAX : limit - MIN(limit, f->byte_count);
}

static bool
append_text(struct pl_frame *f, struct buf *bytes, const struct value *text)
{
    if (text->is_null || text->bytes.size > room(f) ||
        bytes->size + text->bytes.size > TUPLE_VALUE_MAX ||
        !buf_try_reserve(bytes, text->bytes.size)) {
        return false;
    }
    buf_append(bytes, text->bytes.data, text->bytes.size);
    return true;
}

/* The old elements have the length or precision of the variable already. */
static bool
apply_typmod(struct pl_frame *f, const struct type_field *declared, struct array_edit *edit)
{
    const int32_t typmod = declared->type == edit->type
                               ? declared->typmod
                               : type_base_typmod(type_named(declared->type), -1);
    if (typmod < 0) {
        return true;
    }
    struct diag ignored;
    diag_clear(&ignored);
    return value_apply_typmod(edit->kind == ARRAY_APPEND_ARRAY ? edit->type
                                                               : edit->type->element_type,
                              typmod, false, &edit->value, &f->scratch, &ignored) == STATUS_OK;
}

static bool
edit_array(struct pl_frame *f, const struct pl_variable *variable, enum variable_change change,
           const struct expr *call, const struct value *operands)
{
    static const enum array_edit_kind kinds[] = {
        [CHANGE_SETS_ELEMENT] = ARRAY_SET_ELEMENT,
        [CHANGE_APPENDS_ELEMENT] = ARRAY_APPEND_ELEMENT,
        [CHANGE_PREPENDS_ELEMENT] = ARRAY_PREPEND_ELEMENT,
        [CHANGE_APPENDS_ARRAY] = ARRAY_APPEND_ARRAY};
    struct array_edit edit = {.kind = kinds[change],
                              .type = call->type,
                              .value = operands[call->arg_count - 2],
                              .subscripts = operands,
                              .subscript_count = call->arg_count - 2};
    const unsigned no = variable->no;
    if (!apply_typmod(f, &variable->declared, &edit)) {
        return false;
    }
    if (f->expanded[no] != NULL) {
        if (expanded_array_edit(f->expanded[no], &edit, &f->bytes[no], room(f),
                                pl__expanded_memory_max(f, no))) {
            return true;
        }
        pl__flatten(f, no);
    }
    struct array_offsets *offsets = variable_array_offsets(&f->searched, no, 0);
    const bool is_done = array_edit_in_place(&edit, &f->bytes[no], offsets, room(f));
    if (offsets->moved_bytes > 0) {
        pl__expand_if_due(f, no);
    }
    return is_done;
}

static bool
change_bytes(struct pl_frame *f, const struct pl_variable *variable,
             enum variable_change change, const struct expr *call, const struct value *operands)
{
    struct value *value = &f->values[variable->no];
    struct buf *bytes = &f->bytes[variable->no];
    const struct type *type = variable->declared.type;
    const size_t size_before = bytes->size;
    if (value->is_null ||
        (value->bytes.data != bytes->data && f->expanded[variable->no] == NULL) ||
        f->types[variable->no] != type ||
        (type != call->type && type_without_domain(type) != call->type)) {
        return false;
    }
    json_offsets_forget(&f->searched.documents.offsets, buf_slice(bytes));
    const bool is_done = change == CHANGE_APPENDS_TEXT
                             ? append_text(f, bytes, &operands[0])
                             : edit_array(f, variable, change, call, operands);
    f->byte_count = f->byte_count - size_before + bytes->size;
    value->bytes = f->expanded[variable->no] == NULL
                       ? buf_slice(bytes)
                       : expanded_array_handle(f->expanded[variable->no]);
    return is_done;
}

static enum status
compute_whole(struct pl_frame *f, unsigned no, enum variable_change change,
              const struct expr *call, const struct value *operands, struct value *value_out)
{
    struct expr constants[PL_OPERANDS_MAX + 1], *args[PL_OPERANDS_MAX + 1], whole = *call;
    pl__flatten(f, no);
    for (unsigned n = 0; n < call->arg_count; n++) {
        const unsigned i = variable_change_argument(change, call, n);
        constants[i] = (struct expr){.kind = EXPR_CONST,
                                     .type = call->args[i]->type,
                                     .typmod = -1,
                                     .constant = n == 0 ? f->values[no] : operands[n - 1]};
        args[i] = &constants[i];
    }
    whole.args = args;
    whole.op.place_no = 0;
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
    const enum variable_change change = query_variable_change(query, &call);
    if (change_bytes(f, variable, change, call, operands)) {
        value_out->type = NULL;
        return STATUS_OK;
    }
    value_out->type = call->type;
    return compute_whole(f, variable->no, change, call, operands, &value_out->value);
}

enum status
pl__take_proposal(struct pl_frame *f, const struct pl_variable *variable,
                  const struct query *query, struct typed_value *value_io)
{
    if (value_io->value.is_null || !type_is_array(value_io->type) ||
        !array_is_handle(value_io->value.bytes)) {
        return STATUS_OK;
    }
    const struct expr *call = pl__proposing_call(f, query, variable->no);
    const enum variable_change change =
        call->arg_count > 2 ? CHANGE_SETS_ELEMENT : CHANGE_APPENDS_ELEMENT;
    struct value operands[PL_OPERANDS_MAX];
    const bool is_checked = value_io->type == variable->declared.type;
    array_handle_operands(value_io->value.bytes, operands);
    if (is_checked && change_bytes(f, variable, change, call, operands)) {
        value_io->type = NULL;
        return STATUS_OK;
    }
    return compute_whole(f, variable->no, change, call, operands, &value_io->value);
}
