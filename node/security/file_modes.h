/* file_modes.h: a warning when other users can get at a node's data or logs.
 *
 * The node makes its files for their owner only, but a copy or a chmod may have opened them.
 * Does not: change a mode, or look at every file: a few stand for all.
 * Thread:   any that may block. It looks at the machine's file system.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/log.h"
#include "node/config/settings.h"

void file_modes_check(const struct settings *settings, struct logger *log);
