/* array_copy.h: the short way of the functions that change a small part of an array.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/implement.h"
#include "sql/types/array_expanded.h"

/* *is_done_out false: the caller must build the array element by element. A handle gives a
 * proposal, or else *whole_io becomes its stored form. */
static inline enum status
func__edit_array(struct func_call *call, const struct array_edit *edit, struct value *whole_io,
                 struct value *out, bool *is_done_out)
{
    if (!whole_io->is_null && array_is_handle(whole_io->bytes)) {
        *is_done_out = array_handle_propose(edit, whole_io->bytes, call->arena, &out->bytes);
        if (*is_done_out) {
            return STATUS_OK;
        }
        whole_io->bytes = array_handle_store(whole_io->bytes, call->arena);
    }
    TRY(func__check_room(call, call->arena, whole_io->is_null ? 0 : whole_io->bytes.size));
    *is_done_out = array_edit_copy(edit, whole_io, call->arena, &out->bytes);
    TRY(func__check_room(call, call->arena, 0));
    return *is_done_out ? func__row_done(call, ROW_STEPS + out->bytes.size / 64) : STATUS_OK;
}
