/* owner.h: tools that root runs on a data directory act as the directory's owner.
 *
 * The files that they make must belong to the server's user, and a command from that user's
 * configuration must not run as root.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

/* If the process is root, it becomes the owner of `path` for good. Otherwise, and if there is
 * no such path, nothing changes. */
MUST_CHECK enum status owner_become(const char *path, struct diag *diag);
