/* formats.h: the formats that the test releases add. The product has no code that reads them.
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
