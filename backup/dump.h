/* dump.h: SQL text of a running node, written by PostgreSQL's pg_dump and pg_dumpall.
 *
 * Promises: definitions and rows are those of one snapshot. rusty-db-cli loads the text as well
 *           as psql does. A file appears only when it is whole.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/tool.h"

struct dump_options {
    const char *host, *port, *user;
    struct text_list tables; /* patterns as for psql's \d; none: all */
    const char *output;      /* NULL: standard output */
    bool schema_only, data_only;
    bool with_roles, with_passwords; /* the roles come first, but for postgres */
    bool with_tablespaces;           /* the text then loads only where they exist */
};

MUST_CHECK enum status dump(struct tool *tool, const struct dump_options *options,
                            struct diag *diag);
