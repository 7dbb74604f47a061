/* pages_versions.h: the versions that a root records, and the format of pages that follows.
 *
 * Promises: versions only rise. No root leads to a page that a binary of the root's reader
 *           version cannot read, and pages_open() refuses a root that needs a newer binary.
 * See:      docs/format/pages.md, docs/ops/upgrade.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/pages.h"

struct pages_versions {
    uint32_t cluster; /* replicated: the newest ENTRY_UPGRADE that was applied */
    uint32_t reader;  /* local: the oldest binary that reads the pages; at least `cluster` */
    uint16_t page_format; /* the newest format that `reader` knows */
};

/* What the next root will record. Any thread. */
struct pages_versions pages_versions(struct pages *pages);
/* Inside the gate, by one thread at a time. A lower version changes nothing. */
void pages_raise_cluster_version(struct pages *pages, uint32_t version);
/* Rewrites the pages of the newest root in this binary's newest format, while nothing else uses
 * them. A checkpoint follows each `step_pages`, so a crash loses one step at most and the call
 * can be repeated. *count_out: pages that were rewritten. */
MUST_CHECK enum status pages_convert(struct pages *pages, uint32_t step_pages,
                                     uint64_t *count_out, struct diag *diag);
