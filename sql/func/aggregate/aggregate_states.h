/* aggregate_states.h: what the aggregates share. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"
#include "sql/types/vector.h"

/* rows that count: the first argument is not NULL */
#define EACH_VALUE(i)                                                                          \
    for (unsigned i = 0; i < count; i++)                                                       \
        if (!vector_is_null(&args[0], i))
#define UPDATE_PARAMETERS                                                                      \
    struct func_call *call, void **states, const struct vector *args, unsigned count
#define FINISH_PARAMETERS struct func_call *call, const void *state, struct value *out

/* Bytes that a state keeps, in memory of the statement that grows by doubling. */
struct kept {
    uint8_t *data;
    size_t size, capacity;
};
void func__keep(struct kept *kept, struct arena *arena, struct slice bytes);

/* All values of a group, for array_agg() and its like (aggregate_collect.c). */
struct collected_state {
    const struct type *type,
        *key_type; /* key_type: of the first argument, where there are two */
    uint32_t count, capacity;
    struct value *values, *keys;
};
/* A value in memory that the states keep. */
MUST_CHECK enum status func__keep_value(struct func_call *call, const struct vector *arg,
                                        unsigned row, struct value *out);
enum status collect_update(UPDATE_PARAMETERS);
enum status collect_pairs_update(UPDATE_PARAMETERS);
enum status array_agg_finish(FINISH_PARAMETERS);
enum status array_agg_arrays_finish(FINISH_PARAMETERS);
enum status range_agg_finish(FINISH_PARAMETERS); /* range_func.c */
enum status range_intersect_agg_finish(FINISH_PARAMETERS);
enum status json_agg_finish(FINISH_PARAMETERS);
enum status jsonb_agg_finish(FINISH_PARAMETERS);
enum status json_object_agg_finish(FINISH_PARAMETERS);
enum status jsonb_object_agg_finish(FINISH_PARAMETERS);

/* ---- aggregate_ordered.c: WITHIN GROUP ---- */
struct percentile_state {
    const struct type *fraction_type; /* double precision or an array of it; NULL: no row yet */
    struct value fraction;
    int64_t total, seen; /* values that are not NULL */
    /* Only the values at the places that the fractions may need are kept. */
    const struct type *type;
    int64_t *places; /* ascending, from 0 */
    struct value *values;
    size_t place_count, found_count;
};
/* A value whose memory the next one uses again. */
struct held_value {
    struct value value;
    struct kept bytes;
};
struct mode_state {
    struct held_value last, best;
    int64_t count, best_count;
};
/* Where a row would stand among those that are there. */
struct place_state {
    int64_t total, before, equal, distinct_before;
    struct held_value *last; /* the row before */
};
void percentile_preview(void **states, const struct vector *args, unsigned count);
enum status percentile_update(UPDATE_PARAMETERS);
enum status percentile_disc_finish(FINISH_PARAMETERS);
enum status percentile_cont_finish(FINISH_PARAMETERS);
enum status mode_update(UPDATE_PARAMETERS);
enum status mode_finish(FINISH_PARAMETERS);
enum status place_update(UPDATE_PARAMETERS);
enum status place_rank_finish(FINISH_PARAMETERS);
enum status place_dense_rank_finish(FINISH_PARAMETERS);
enum status place_percent_rank_finish(FINISH_PARAMETERS);
enum status place_cume_dist_finish(FINISH_PARAMETERS);

/* Count, sum and sum of squares. */
struct moments_state {
    int64_t count;
    __int128 sum, squares; /* of int2 and int4 */
    double float_sum, float_squares;
    bool is_nan;                              /* a NaN or infinity was among them */
    struct kept numeric_sum, numeric_squares; /* of int8 and numeric; see add_kept() */
};
enum status func__moments_int_update(UPDATE_PARAMETERS);
enum status func__moments_numeric_update(UPDATE_PARAMETERS);
enum status func__moments_float_update(UPDATE_PARAMETERS);
enum status func__var_samp_finish(FINISH_PARAMETERS);
enum status func__var_pop_finish(FINISH_PARAMETERS);
enum status func__stddev_samp_finish(FINISH_PARAMETERS);
enum status func__stddev_pop_finish(FINISH_PARAMETERS);

/* regression.c: sums, and sums of the products of the distances from the means. */
struct regression_state {
    double count, x, y, xx, yy, xy;
};
enum status regression_update(UPDATE_PARAMETERS);
enum status regr_sxx_finish(FINISH_PARAMETERS);
enum status regr_syy_finish(FINISH_PARAMETERS);
enum status regr_sxy_finish(FINISH_PARAMETERS);
enum status regr_avgx_finish(FINISH_PARAMETERS);
enum status regr_avgy_finish(FINISH_PARAMETERS);
enum status covar_pop_finish(FINISH_PARAMETERS);
enum status covar_samp_finish(FINISH_PARAMETERS);
enum status corr_finish(FINISH_PARAMETERS);
enum status regr_r2_finish(FINISH_PARAMETERS);
enum status regr_slope_finish(FINISH_PARAMETERS);
enum status regr_intercept_finish(FINISH_PARAMETERS);
enum status regr_count_update(UPDATE_PARAMETERS);
enum status regr_count_finish(FINISH_PARAMETERS);

/* aggregate_bits.c */
struct bitwise_state {
    bool has_value;
    int64_t bits;
    struct kept string; /* of type bit */
};
enum status bit_and_update(UPDATE_PARAMETERS);
enum status bit_or_update(UPDATE_PARAMETERS);
enum status bit_xor_update(UPDATE_PARAMETERS);
enum status bitwise_finish(FINISH_PARAMETERS);
