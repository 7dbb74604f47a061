/* sample.h: the arguments of tablesample(), which tells whether a row is in a sample.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#define INVALID_TABLESAMPLE_REPEAT "2202G"
#define INVALID_TABLESAMPLE_ARGUMENT "2202H"

enum sample_argument {
    SAMPLE_CTID,
    SAMPLE_BY_BLOCKS, /* SYSTEM; else BERNOULLI */
    SAMPLE_PERCENT,
    SAMPLE_IS_REPEATABLE,
    SAMPLE_SEED, /* of REPEATABLE */
    SAMPLE_ARGUMENT_COUNT
};
