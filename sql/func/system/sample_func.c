/* sample_func.c: the draw of TABLESAMPLE. It is a hash of the row's ctid, or of its block, so a
 * row that is read twice gets the same answer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/context.h"
#include "sql/func/implement.h"
#include "sql/func/system/sample.h"
#include "sql/types/tid.h"

/* Without REPEATABLE, one seed serves all batches of an execution. */
static uint64_t
seed_of(struct func_call *call, const struct value *v)
{
    if (v[SAMPLE_IS_REPEATABLE].b) {
        const double seed = v[SAMPLE_SEED].f64 + 0.0; /* -0 becomes 0 */
        return hash64(slice_make(&seed, sizeof(seed)), 0);
    }
    if (call->state == NULL) {
        call->state = arena_new(call->state_arena, uint64_t);
        *(uint64_t *)call->state = rng_next(call->cx->rng);
    }
    return *(const uint64_t *)call->state;
}

DEFINE_ROWS(is_in_sample, SAMPLE_ARGUMENT_COUNT)
{
    const struct value *percent = &v[SAMPLE_PERCENT];
    if (percent->is_null) {
        return diag_fail(call->diag, STATUS_INVALID, INVALID_TABLESAMPLE_ARGUMENT,
                         "TABLESAMPLE parameter cannot be null");
    }
    if (v[SAMPLE_SEED].is_null) {
        return diag_fail(call->diag, STATUS_INVALID, INVALID_TABLESAMPLE_REPEAT,
                         "TABLESAMPLE REPEATABLE parameter cannot be null");
    }
    if (!(percent->f32 >= 0 && percent->f32 <= 100)) {
        return diag_fail(call->diag, STATUS_INVALID, INVALID_TABLESAMPLE_ARGUMENT,
                         "sample percentage must be between 0 and 100");
    }
    const int64_t ctid = v[SAMPLE_CTID].i64,
                  unit = v[SAMPLE_BY_BLOCKS].b ? tid_block(ctid) : ctid;
    const uint32_t draw = (uint32_t)hash64(slice_make(&unit, sizeof(unit)), seed_of(call, v));
    out->b = draw < (double)percent->f32 / 100 * 0x1p32;
    return STATUS_OK;
}
