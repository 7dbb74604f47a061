/* carry_sql.h: copies the database of a server of format 1 into an empty one of today, by SQL.
 *
 * Promises: all that such a server stores is copied: tables with their rows, defaults, storage
 *           parameters, keys and indexes, and sequences with their owners and positions. Other
 *           objects, a statement that fails, and rows that read back differently are errors.
 * Does not: keep object ids. Values of regclass follow the names.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <libpq-fe.h>
#include <stdint.h>

/* A session of the role postgres. NULL: the server does not serve yet. */
PGconn *carry_connect(const char *host, unsigned port);

struct carry_transfer {
    PGconn *old, *new;
    uint64_t table_count, row_count; /* that were copied */
};
/* Draws from the old server's sequences, and ends with a checkpoint of the new one. */
MUST_CHECK enum status carry_database(struct carry_transfer *transfer, struct diag *diag);
