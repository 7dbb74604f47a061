/* array_copy.h: the short way of the functions that change a small part of an array.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/implement.h"
#include "sql/types/array_edit.h"

/* *is_done_out false: the caller must build the array element by element. */
static inline enum status
func__edit_array(struct func_call *call, const struct array_edit *edit,
                 const struct value *whole, struct value *out, bool *is_done_out)
{
    TRY(func__check_room(call, call->arena, whole->is_null ? 0 : whole->bytes.size));
    *is_done_out = array_edit_copy(edit, whole, call->arena, &out->bytes);
    TRY(func__check_room(call, call->arena, 0));
    return *is_done_out ? func__row_done(call, ROW_STEPS + out->bytes.size / 64) : STATUS_OK;
}
