/* dump.c: see dump.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/dump.h"
#include "base/errors.h"

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define EXIT_NOT_STARTED 127

/* pg_dump ends with this program, so that it never writes into the file of the next one. */
static enum status
run_pg_dump(char **arguments, struct diag *diag)
{
    int exit_status = -1;
    pid_t pid = fork();
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        execvp(arguments[0], arguments);
        _exit(EXIT_NOT_STARTED);
    }
    if (pid < 0 || waitpid(pid, &exit_status, 0) != pid) {
        return diag_errno(diag, errno, "run pg_dump");
    }
    if (exit_status == 0) {
        return STATUS_OK;
    }
    bool is_missing = WIFEXITED(exit_status) && WEXITSTATUS(exit_status) == EXIT_NOT_STARTED;
    diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "pg_dump %s",
              is_missing ? "was not found" : "failed");
    if (is_missing) {
        diag_hint(diag, "Install the package postgresql-client-15, or add pg_dump to PATH.");
    }
    return STATUS_IO;
}

#define PARTITIONS_QUERY                                                                       \
    "SELECT relid FROM pg_catalog.pg_partition_tree(pg_catalog.to_regclass($1)) WHERE level "  \
    "> 0"

/* pg_dump takes a partitioned table without its partitions, and so without its rows. The caller
 * clears the result. It has no rows for a pattern that is not the name of one table. */
static enum status
find_partitions(struct tool *tool, const struct dump_options *options, PGresult **names_out,
                struct diag *diag)
{
    const char *const keys[] = {"host", "port", "user", "dbname", NULL};
    const char *const values[] = {options->host, options->port, options->user,
                                  tool->connect.database, NULL};
    PGconn *node = PQconnectdbParams(keys, values, 1);
    *names_out = PQexecParams(node, PARTITIONS_QUERY, 1, NULL, &options->table, NULL, NULL, 0);
    const char *sqlstate = PQresultErrorField(*names_out, PG_DIAG_SQLSTATE);
    enum status status = STATUS_OK;
    if (PQresultStatus(*names_out) != PGRES_TUPLES_OK &&
        (sqlstate == NULL || strncmp(sqlstate, "42", 2) != 0)) { /* 42: not a name */
        status = diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR,
                           "could not look for partitions of \"%s\"", options->table);
        diag_detail(diag, "%s", PQerrorMessage(node));
    }
    PQfinish(node);
    return status;
}

static enum status
dump_to(struct tool *tool, const struct dump_options *options, const char *path,
        struct diag *diag)
{
    const char *const wishes[][2] = {
        {"pg_dump", ""},
        {"--no-password", ""},
        {"--rows-per-insert=", "100"},
        {"--host=", options->host},
        {"--port=", options->port},
        {"--username=", options->user},
        {"--dbname=", tool->connect.database},
        {"--table=", options->table},
        {"--file=", path},
        {"--no-tablespaces", options->with_tablespaces ? NULL : ""},
        {"--schema-only", options->schema_only ? "" : NULL},
        {"--data-only", options->data_only ? "" : NULL}};
    PGresult *partitions = NULL;
    enum status status =
        options->table == NULL ? STATUS_OK : find_partitions(tool, options, &partitions, diag);
    size_t count = 0, room = ARRAY_SIZE(wishes) + (size_t)PQntuples(partitions) + 1;
    char **arguments = arena_array(&tool->arena, char *, room);
    for (size_t i = 0; i < ARRAY_SIZE(wishes); i++) {
        if (wishes[i][1] != NULL) {
            arguments[count++] = arena_printf(&tool->arena, "%s%s", wishes[i][0], wishes[i][1]);
        }
    }
    for (int i = 0; i < PQntuples(partitions); i++) {
        arguments[count++] =
            arena_printf(&tool->arena, "--table=%s", PQgetvalue(partitions, i, 0));
    }
    PQclear(partitions);
    return status == STATUS_OK ? run_pg_dump(arguments, diag) : status;
}

enum status
dump(struct tool *tool, const struct dump_options *options, struct diag *diag)
{
    struct new_file output;
    if (options->output == NULL) {
        return dump_to(tool, options, NULL, diag);
    }
    enum status status = new_file_open(tool, options->output, &output, diag);
    status = status == STATUS_OK ? dump_to(tool, options, output.partial_path, diag) : status;
    status = status == STATUS_OK ? new_file_publish(tool, &output, diag) : status;
    new_file_close(&output);
    return status;
}
