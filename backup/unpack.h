/* unpack.h: the pages of one backup file, written into a directory by several threads.
 *
 * Promises: the order of frames does not matter, because a file has each slot once.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/backup/file.h"
#include "storage/page/pages_stream.h"

/* Reads the rest of `file`. With `import` NULL its frames are only checked. The caller's thread
 * is one of `thread_count`. */
MUST_CHECK enum status unpack_file(struct backup_reader *file, struct pages_import *import,
                                   unsigned thread_count, struct diag *diag);
