/* formats.h: the test releases and their formats. The product has no code that reads those.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"

#include <xxhash.h>

static uint32_t
second_checksum(const void *data, size_t size)
{
    return (uint32_t)XXH3_64bits(data, size);
}

/* As format 1, with XXH3 in the place of CRC-32C. */
#define SECOND_FORMAT(version)                                                                 \
    (&(const struct release_format){.number = 2,                                               \
                                    .since = (version),                                        \
                                    .checksum = second_checksum,                               \
                                    .before = &first_format})

/* Initializers of struct release, for the programs and for the simulator. */
#define RELEASE_0_6_2                                                                          \
    {                                                                                          \
        .version = RELEASE_NUMBER(0, 6, 2), .upgrades_from = RELEASE_FIRST,                    \
        .entry_formats = SECOND_FORMAT(RELEASE_NUMBER(0, 6, 2)), .page_formats = &first_format \
    }
#define RELEASE_1_0_0                                                                          \
    {                                                                                          \
        .version = RELEASE_NUMBER(1, 0, 0), .upgrades_from = RELEASE_FIRST,                    \
        .entry_formats = SECOND_FORMAT(RELEASE_NUMBER(0, 6, 2)),                               \
        .page_formats = SECOND_FORMAT(RELEASE_NUMBER(1, 0, 0))                                 \
    }
