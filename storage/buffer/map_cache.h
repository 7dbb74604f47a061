/* map_cache.h: map pages of the newest root, in the buffer pool.
 *
 * Promises: what a reference names, or an error. A map page in the pool is a clean frame under
 *           the key of its slot, which any page may push out.
 * Thread:   any, outside the gate; pages__map_written(): the checkpoint.
 *
 * A slot may be given to another map page when no root needs it any more. Then the checkpoint
 * writes the new page to disk first and into the frame after that, if there is one. Whoever
 * still has the older reference sees that the page is another one, and looks anew.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/buffer/pages_state.h"

/* Where page `no` lies, current view; it must not be written meanwhile, or the answer may be
 * old. STATUS_NOT_FOUND: there is no such page on disk. */
MUST_CHECK enum status pages__find(struct pages *pages, uint32_t space, uint32_t no,
                                   struct page_ref *ref_out, struct diag *diag);
/* A whole map page, from the pool or from disk. Does not bring it to the pool. */
MUST_CHECK enum status pages__read_map(struct pages *pages, struct page_identity identity,
                                       struct page_ref ref, uint8_t *image, struct diag *diag);
/* What a repair has put in the place of a bad map page; NULL: nothing. */
const uint8_t *pages__rebuilt_map(const struct pages *pages, struct page_ref ref);
void pages__map_written(struct pages *pages, uint32_t slot, const uint8_t *image);
