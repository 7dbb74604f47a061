/* export_main.c: rusty-db-export: definitions and rows of a database as SQL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/dump.h"

#include <stdlib.h>

static const char usage[] =
    "Usage: rusty-db-export [--all | --schema-only | --data-only] [--table T] [--output "
    "FILE]\n\n"
    "Writes one database as SQL that RustyDB and PostgreSQL load. It needs pg_dump.\n"
    "The SQL contains the passwords of user mappings.\n"
    "      --all                   roles, definitions and rows (the default)\n"
    "      --table T               only the tables that match, as in psql's \\d; may be "
    "repeated\n"
    "      --no-roles              for a server that has the roles already\n"
    "      --role-passwords        with the verifiers of the passwords; superusers only\n"
    "      --tablespaces           put relations into their tablespaces, which must exist\n"
    "      --local                 the data that this node has applied; needs no primary\n"
    "      --output FILE           (standard output)\n";

/* With both local settings a replica runs all that pg_dump sends by itself (docs/ops/reads.md).
 * A role may have these as its defaults, so the other level is named, too. pg_dumpall sets no
 * DateStyle, and another server could read the day of VALID UNTIL as its month. */
static void
choose_settings(struct tool *tool, bool is_local)
{
    const char *given = getenv("PGOPTIONS");
    setenv("PGOPTIONS",
           arena_printf(&tool->arena, "%s -c DateStyle=ISO -c rustydb.read_consistency=%s",
                        given != NULL ? given : "",
                        is_local ? "local -c default_transaction_read_only=on" : "strong"),
           1);
}

/* An export has one database. That of the default one may be taken for the whole cluster. */
static void
warn_of_others(PGconn *node)
{
    PGresult *others = PQexec(node, "SELECT datname FROM pg_catalog.pg_database WHERE oid "
                                    "OPERATOR(pg_catalog.>=) 16384::pg_catalog.oid ORDER BY 1");
    for (int i = 0; i < PQntuples(others); i++) {
        fprintf(stderr, "warning: database \"%s\" is left out; export it with --database\n",
                PQgetvalue(others, i, 0));
    }
    PQclear(others);
}

int
main(int argc, char **argv)
{
    struct tool tool = {.name = "rusty-db-export", .usage = usage, .connects = true};
    struct dump_options o = {0};
    struct diag diag = {0};
    bool all = false, no_roles = false, is_local = false;
    const struct tool_option options[] = {
        {"all", .flag = &all},
        {"schema-only", .flag = &o.schema_only},
        {"data-only", .flag = &o.data_only},
        {"table", .list = &o.tables},
        {"no-roles", .flag = &no_roles},
        {"role-passwords", .flag = &o.with_passwords},
        {"tablespaces", .flag = &o.with_tablespaces},
        {"local", .flag = &is_local},
        {"output", .text = &o.output},
        {"input-dir", .refusal = "`rusty-db-restore --table T` exports from a backup"},
        {0}};
    tool_start(&tool, argc, argv, options);
    if (tool.argument != NULL) {
        tool_misused(&tool, "unexpected argument \"%s\"", tool.argument);
    }
    if (all + o.schema_only + o.data_only > 1) {
        tool_misused(&tool, "give only one of --all, --schema-only and --data-only");
    }
    o.with_roles = !no_roles && !o.data_only && o.tables.count == 0;
    if (o.with_passwords && !o.with_roles) {
        tool_misused(&tool,
                     "--role-passwords goes with none of --no-roles, --data-only and --table");
    }
    choose_settings(&tool, is_local);
    setenv("PGAPPNAME", "pg_dump", 1); /* else it skips unlogged rows on a replica */
    PGconn *node = NULL;               /* it resolves --dir and the names of nodes */
    enum status status = tool_connect(&tool, &node, &diag);
    if (status == STATUS_OK) {
        if (o.tables.count == 0 && strcmp(PQdb(node), "postgres") == 0) {
            warn_of_others(node);
        }
        o.host = PQhost(node);
        o.port = PQport(node);
        o.user = PQuser(node);
        status = dump(&tool, &o, &diag);
    }
    PQfinish(node);
    return tool_end(&tool, status, &diag);
}
