/* dump.h: SQL text of a running node, written by PostgreSQL's pg_dump.
 *
 * Promises: the text shows one snapshot. Rows are INSERT statements, so rusty-db-cli loads it
 *           as well as psql does. A file appears only when it is whole.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/tool.h"

struct dump_options {
    const char *host, *port, *user;
    const char *table;  /* a pattern as for psql's \d; NULL: all */
    const char *output; /* NULL: standard output */
    bool schema_only, data_only;
    bool with_tablespaces; /* the text then loads only where they exist */
};

MUST_CHECK enum status dump(struct tool *tool, const struct dump_options *options,
                            struct diag *diag);
