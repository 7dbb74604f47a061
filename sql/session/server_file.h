/* server_file.h: a file of this node's machine that a statement reads from start to end.
 *
 * Promises: no call waits for a writer, so a pipe is refused and a device without data fails.
 *           Sessions together hold too few files to leave the node without descriptors.
 * Does not: check privileges.
 * Thread:   the session's.
 * Fails:    in cx->diag, with PostgreSQL's errors. No failure is damage of the node.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct server_file;

/* A relative path starts at the data directory. */
MUST_CHECK enum status server_file_open(struct sql_context *cx, const char *path,
                                        struct server_file **file_out);
/* Lends the next bytes, up to `size_max`, until the next call. There are none at the end. */
MUST_CHECK enum status server_file_read(struct server_file *file, struct sql_context *cx,
                                        size_t size_max, struct slice *bytes_out);
void server_file_close(struct server_file *file); /* takes file; NULL is fine */
