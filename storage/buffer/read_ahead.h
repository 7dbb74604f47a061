/* read_ahead.h: reading a page from its slot, and asking the disk for those that follow.
 *
 * Promises: a thread that reads the pages of a space in order waits for the disk once for many
 *           of them. The kernel cannot see to that: after some checkpoints neighbouring pages
 *           lie in slots far apart. Pages in the kernel's cache cost nothing extra.
 * Thread:   any, outside the gate. Each thread remembers a few runs of its own.
 * Fails:    as slots_read().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/buffer/pages_state.h"

/* `key` is the page's in the pool. */
MUST_CHECK enum status pages__read_page(struct pages *pages, uint64_t key, uint32_t slot,
                                        void *data, struct diag *diag);
