/* ascii_calls.h: functions under a collation that knows only ASCII letters, such as "C".
 * Thread: pure functions.
 * See:    sql/bind/collate.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "sql/func/func.h"

#define ASCII_CALLS_SINCE RELEASE_NUMBER(0, 6, 1) /* for key_basis.h */

/* Does its result depend on which characters the collation takes for letters? */
bool func_follows_collation(const struct func *func);
/* Are characters beyond ASCII without case and class in this call? */
bool func_knows_ascii_only(const struct func_call *call);
