/* lookup3.h: Bob Jenkins's hash of bytes, bit for bit as PostgreSQL computes it on a
 * little-endian machine.
 *
 * Promises: it never changes: it decides in which partition a row lies, and clients keep what
 *           hashtext() gives. With seed 0, the low half is PostgreSQL's hash of 32 bits.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

uint64_t lookup3(struct slice bytes, uint64_t seed);
