/* engine.h: what sql/ may read of the engine without a session, as a login does.
 *
 * Promises: both pointers are valid and unchanged until sql_engine_close().
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

struct catalogs;

const struct sql_options *engine_options(const struct sql_engine *engine);
struct catalogs *engine_catalogs(const struct sql_engine *engine);
