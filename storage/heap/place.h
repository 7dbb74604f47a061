/* place.h: puts row versions on heap pages, and makes room there.
 *
 * Thread:   any, inside the gate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

/* Makes room on the page (latched exclusive) for a tuple of `need` bytes if that is possible:
 * prunes, compacts. Slices into the page are void after it. */
bool place_make_room(const struct heap *heap, struct page *page, size_t need);
bool place_stamp(const struct heap *heap, struct version *version, struct csn horizon);
/* True: a later horizon may free more. */
bool place_prune(const struct heap *heap, struct page *page, struct csn horizon);
/* Puts the version on *target (pinned, or NULL) or another page that takes its place: this
 * thread's, one with room, a new one. */
MUST_CHECK enum status place_version(const struct heap *heap, struct warm *warm,
                                     const struct version *version, struct page **target,
                                     struct version_at *at_out, struct diag *diag);
MUST_CHECK enum status place_check_size(const struct heap *heap, struct slice tuple,
                                        struct diag *diag);
