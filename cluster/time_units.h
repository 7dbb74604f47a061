/* time_units.h: factors between the units of time that cluster/ uses.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#define NS_PER_MS 1000000
