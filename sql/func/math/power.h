/* power.h: exponentiation of double precision values, with PostgreSQL's errors.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct func_call;

MUST_CHECK enum status func__power(struct func_call *call, double base, double exponent,
                                   double *out);
