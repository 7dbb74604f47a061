/* advisory_func.c: pg_advisory_lock() and its family; the session keeps the locks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"

static enum status
run(struct func_call *call, const struct advisory_request *request, struct value *out)
{
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    bool done;
    if (hooks == NULL || hooks->advisory == NULL) {
        return func__unsupported(call, "an advisory lock");
    }
    TRY(hooks->advisory(call->cx, request, &done));
    if (request->verb == ADVISORY_TRY || request->verb == ADVISORY_UNLOCK) {
        out->b = done;
    } else {
        out->bytes = slice_make(NULL, 0); /* void */
    }
    return STATUS_OK;
}

/* One function for a bigint as the key, and one for two integers. */
#define DEFINE_ADVISORY(name, ...)                                                             \
    DEFINE_ROWS(name, 1)                                                                       \
    {                                                                                          \
        return run(call, &(struct advisory_request){__VA_ARGS__, .key = (uint64_t)v[0].i64},   \
                   out);                                                                       \
    }                                                                                          \
    DEFINE_ROWS(name##_pair, 2)                                                                \
    {                                                                                          \
        uint64_t key = (uint64_t)v[0].u32 << 32 | v[1].u32;                                    \
        return run(call, &(struct advisory_request){__VA_ARGS__, .key = key, .is_pair = true}, \
                   out);                                                                       \
    }

DEFINE_ADVISORY(advisory_lock, .verb = ADVISORY_LOCK)
DEFINE_ADVISORY(advisory_lock_shared, .verb = ADVISORY_LOCK, .shared = true)
DEFINE_ADVISORY(advisory_xact_lock, .verb = ADVISORY_LOCK, .of_transaction = true)
DEFINE_ADVISORY(advisory_xact_lock_shared, .verb = ADVISORY_LOCK, .of_transaction = true,
                .shared = true)
DEFINE_ADVISORY(try_advisory_lock, .verb = ADVISORY_TRY)
DEFINE_ADVISORY(try_advisory_lock_shared, .verb = ADVISORY_TRY, .shared = true)
DEFINE_ADVISORY(try_advisory_xact_lock, .verb = ADVISORY_TRY, .of_transaction = true)
DEFINE_ADVISORY(try_advisory_xact_lock_shared, .verb = ADVISORY_TRY, .of_transaction = true,
                .shared = true)
DEFINE_ADVISORY(advisory_unlock, .verb = ADVISORY_UNLOCK)
DEFINE_ADVISORY(advisory_unlock_shared, .verb = ADVISORY_UNLOCK, .shared = true)

DEFINE_ROWS(advisory_unlock_all, 0)
{
    UNUSED(v);
    return run(call, &(struct advisory_request){.verb = ADVISORY_UNLOCK_ALL}, out);
}
