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
    char *arguments[ARRAY_SIZE(wishes) + 1] = {0};
    for (size_t i = 0, count = 0; i < ARRAY_SIZE(wishes); i++) {
        if (wishes[i][1] != NULL) {
            arguments[count++] = arena_printf(&tool->arena, "%s%s", wishes[i][0], wishes[i][1]);
        }
    }
    return run_pg_dump(arguments, diag);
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
