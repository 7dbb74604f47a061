/* large_object_func.c: lo_open() and its like. The session runs them, for it has the
 * descriptors (sql/session/large_objects.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"

static enum status
ask_session(struct func_call *call, struct large_request request, struct value *out)
{
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    return hooks != NULL && hooks->large_object != NULL
               ? hooks->large_object(call, &request, out)
               : func__unsupported(call, "a large object without a session");
}

/* The functions with 64 in their names differ from the others in their types only. */
static int64_t
integer_of(const struct type *type, const struct value *value)
{
    return type == TYPE_INT8 ? value->i64 : value->i32;
}

#define DEFINE_LARGE(name, ...)                                                                \
    DEFINE_ROWS_OF(name, call->arg_count)                                                      \
    {                                                                                          \
        UNUSED(types);                                                                         \
        UNUSED(v);                                                                             \
        return ask_session(call, (struct large_request){__VA_ARGS__}, out);                    \
    }

DEFINE_LARGE(large_create, .verb = LARGE_CREATE, .object = v[0].u32)
DEFINE_LARGE(large_create_any, .verb = LARGE_CREATE)
DEFINE_LARGE(large_from_bytes, .verb = LARGE_CREATE, .object = v[0].u32, .bytes = v[1].bytes)
DEFINE_LARGE(large_unlink, .verb = LARGE_UNLINK, .object = v[0].u32)
DEFINE_LARGE(large_get, .verb = LARGE_GET, .object = v[0].u32, .size = LARGE_OBJECT_WHOLE)
DEFINE_LARGE(large_get_part, .verb = LARGE_GET, .object = v[0].u32, .offset = v[1].i64,
             .size = v[2].i32)
DEFINE_LARGE(large_put, .verb = LARGE_PUT, .object = v[0].u32, .offset = v[1].i64,
             .bytes = v[2].bytes)
DEFINE_LARGE(large_open, .verb = LARGE_OPEN, .object = v[0].u32, .mode = v[1].i32)
DEFINE_LARGE(large_close, .verb = LARGE_CLOSE, .descriptor = v[0].i32)
DEFINE_LARGE(large_read, .verb = LARGE_READ, .descriptor = v[0].i32, .size = MAX(v[1].i32, 0))
DEFINE_LARGE(large_write, .verb = LARGE_WRITE, .descriptor = v[0].i32, .bytes = v[1].bytes)
DEFINE_LARGE(large_tell, .verb = LARGE_SEEK, .descriptor = v[0].i32, .mode = LARGE_FROM_HERE)
DEFINE_LARGE(large_seek, .verb = LARGE_SEEK, .descriptor = v[0].i32,
             .offset = integer_of(types[1], &v[1]), .mode = v[2].i32)
DEFINE_LARGE(large_truncate, .verb = LARGE_TRUNCATE, .descriptor = v[0].i32,
             .size = integer_of(types[1], &v[1]))
