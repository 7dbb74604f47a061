/* root_format.h: whether this release reads a data directory, found out without a write.
 *
 * Thread:   any; it needs no lock of the directory.
 * Fails:    as root_open() would. A root that is missing or damaged passes, because
 *           root_open() judges those.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/vfs.h"

/* `path` names the file data/pages/root. Fails with STATUS_UNSUPPORTED. */
MUST_CHECK enum status root_check_format(struct vfs *vfs, const char *path, struct diag *diag);
MUST_CHECK enum status root_check_page_size(struct vfs *vfs, const char *path,
                                            uint32_t page_size, struct diag *diag);
