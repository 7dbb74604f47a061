/* uuid.h: the bits that RFC 4122 fixes in a UUID.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/rng.h"

#define UUID_BYTES 16U

/* Sets the variant, too. */
static inline void
uuid_set_version(uint8_t uuid[UUID_BYTES], unsigned version)
{
    uuid[6] = (uint8_t)((uuid[6] & 0x0fU) | version << 4);
    uuid[8] = (uint8_t)((uuid[8] & 0x3fU) | 0x80U);
}

static inline void
uuid_make_random(uint8_t uuid[UUID_BYTES])
{
    rng_system_bytes(uuid, UUID_BYTES);
    uuid_set_version(uuid, 4);
}
