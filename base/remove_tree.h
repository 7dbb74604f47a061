/* remove_tree.h: empties a folder of the real file system, with its sub-folders.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

/* Durably removes all in `dir` but the entry `keep`, which may be NULL, and lost+found. Follows
 * a link only if `dir` itself is one. Fine if `dir` is missing. */
MUST_CHECK enum status remove_contents(const char *dir, const char *keep, struct diag *diag);
