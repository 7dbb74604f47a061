/* control_group.h: the limits that a container or a systemd unit puts on this process.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stddef.h>

/* The least limit of memory, in bytes, of the process's control group and the groups above it;
 * SIZE_MAX: none. It reads /proc and /sys below `root`, which is "" but in tests. */
size_t control_group_memory_limit(const char *root);
/* The same for the quota of processor time, in processors and rounded up. */
size_t control_group_processor_limit(const char *root);
