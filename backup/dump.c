/* dump.c: see dump.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/dump.h"
#include "base/errors.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define EXIT_NOT_STARTED 127

/* ---- PostgreSQL's programs ---- */

struct command_line {
    struct arena *arena;
    struct buf words;     /* of char *; the first is the program */
    const char *left_out; /* a statement of its output, as a line; NULL: none */
    /* Called when the output begins, and before any of it is written. NULL: none. */
    enum status (*check)(void *arg, struct diag *diag);
    void *check_arg;
};

/* Adds nothing if `value` is NULL. */
static void
add_word(struct command_line *line, const char *start, const char *value)
{
    if (value != NULL) {
        char *word = arena_printf(line->arena, "%s%s", start, value);
        buf_append(&line->words, &word, sizeof(word));
    }
}

static void
add_flag(struct command_line *line, const char *flag, bool is_wanted)
{
    add_word(line, flag, is_wanted ? "" : NULL);
}

static struct command_line
command_line_of(struct tool *tool, const char *program, const struct dump_options *options)
{
    struct command_line line = {.arena = &tool->arena};
    add_word(&line, program, "");
    add_word(&line, "--no-password", "");
    add_word(&line, "--host=", options->host);
    add_word(&line, "--port=", options->port);
    add_word(&line, "--username=", options->user);
    return line;
}

/* The program ends with this one. Returns its process id, or -1 with errno. */
static pid_t
start_program(char **words, FILE **text_out)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return -1;
    }
    pid_t pid = fork();
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        cleanup_unblock_signals();
        dup2(ends[1], STDOUT_FILENO);
        execvp(words[0], words);
        _exit(EXIT_NOT_STARTED);
    }
    *text_out = fdopen(ends[0], "r");
    ASSERT(*text_out != NULL);
    close(ends[1]);
    return pid;
}

/* The quote that is open behind a line of SQL, if `quote` was before it; 0: none. */
static char
quote_behind(const char *line, char quote)
{
    for (const char *at = line; *at != '\0' && (quote != 0 || strncmp(at, "--", 2) != 0);
         at++) {
        if (*at == quote) {
            quote = 0;
        } else if (quote == 0 && (*at == '\'' || *at == '"')) {
            quote = *at;
        }
    }
    return quote;
}

static enum status
copy_lines(FILE *from, const char *left_out, FILE *to, struct diag *diag)
{
    char *line = NULL;
    size_t capacity = 0;
    char quote = 0;
    while (!ferror(to) && getline(&line, &capacity, from) > 0) {
        if (left_out == NULL || quote != 0 || strcmp(line, left_out) != 0) {
            fputs(line, to);
        }
        if (left_out != NULL) {
            quote = quote_behind(line, quote);
        }
    }
    enum status status = STATUS_OK;
    if (ferror(to) || !feof(from) || fflush(to) != 0) {
        status = diag_errno(diag, errno, "write the SQL text");
        diag_hint(diag, "Make room for it, or choose another --output.");
    }
    free(line);
    return status;
}

static enum status
pass_text(const struct command_line *line, FILE *text, FILE *output, struct diag *diag)
{
    if (line->check != NULL && ungetc(fgetc(text), text) != EOF) {
        TRY(line->check(line->check_arg, diag));
    }
    return copy_lines(text, line->left_out, output, diag);
}

/* The text passes through this process, because pg_dump ends with status 0 if the last write to
 * its standard output fails. */
static enum status
run_program(struct command_line *line, FILE *output, struct diag *diag)
{
    char *end = NULL;
    FILE *text = NULL;
    int exit_status = -1;
    buf_append(&line->words, &end, sizeof(end));
    char **words = (void *)line->words.data;
    pid_t pid = start_program(words, &text);
    enum status status = pid < 0 ? diag_errno(diag, errno, "run %s", words[0])
                                 : pass_text(line, text, output, diag);
    if (text != NULL) {
        fclose(text); /* this ends a program that still writes */
    }
    if (pid > 0) {
        waitpid(pid, &exit_status, 0);
    }
    TRY(status);
    if (exit_status == 0) {
        return STATUS_OK;
    }
    bool is_missing = WIFEXITED(exit_status) && WEXITSTATUS(exit_status) == EXIT_NOT_STARTED;
    diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "%s %s", words[0],
              is_missing ? "was not found" : "failed");
    diag_hint(diag, "%s",
              is_missing ? "Install the package postgresql-client-15, or add it to PATH."
                         : "Its message is above. Each --table must match a table, the "
                           "role must be allowed to read all rows, and an export from a "
                           "cluster without a primary needs --local.");
    return STATUS_IO;
}

/* ---- roles ---- */

static enum status
dump_roles(struct tool *tool, const struct dump_options *options, FILE *output,
           struct diag *diag)
{
    struct command_line line = command_line_of(tool, "pg_dumpall", options);
    line.left_out = "CREATE ROLE postgres;\n"; /* every server has that role */
    add_word(&line, "--database=", tool->connect.database);
    add_word(&line, "--roles-only", "");
    add_flag(&line, "--no-role-passwords", !options->with_passwords);
    enum status status = run_program(&line, output, diag);
    buf_deinit(&line.words);
    return status;
}

/* ---- definitions and rows ---- */

/* $1 and $2 are regular expressions for schema and name; $1 may be NULL. */
static const char partitions_query[] =
    "SELECT relid FROM pg_catalog.pg_class c"
    " JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace,"
    " pg_catalog.pg_partition_tree(c.oid) WHERE relkind = 'p' AND level > 0"
    " AND relname::text OPERATOR(pg_catalog.~) $2"
    " AND coalesce(nspname::text OPERATOR(pg_catalog.~) $1, "
    "pg_catalog.pg_table_is_visible(c.oid)) ORDER BY 1";

/* Reads one name of a pattern, up to a dot, by the rules of psql's \d. */
static const char *
read_name_pattern(const char **at_io, struct arena *arena)
{
    struct buf regex = BUF_EMPTY;
    const char *at = *at_io;
    for (bool is_quoted = false; *at != '\0' && (is_quoted || *at != '.'); at++) {
        if (*at == '"' && !(is_quoted && at[1] == '"')) {
            is_quoted = !is_quoted;
        } else if (is_quoted || *at == '$') {
            at += *at == '"';
            buf_append_text(&regex, ispunct((unsigned char)*at) ? "\\" : "");
            buf_append(&regex, at, 1);
        } else if (*at == '*' || *at == '?') {
            buf_append_text(&regex, *at == '*' ? ".*" : ".");
        } else {
            buf_printf(&regex, "%c", tolower((unsigned char)*at));
        }
    }
    buf_append(&regex, "", 1);
    const char *whole = arena_printf(arena, "^(%s)$", (const char *)regex.data);
    buf_deinit(&regex);
    *at_io = at;
    return whole;
}

/* pg_dump takes a partitioned table without its partitions, and so without its rows. */
struct partitions {
    struct tool *tool;
    const struct dump_options *options;
    struct buf names; /* each with a zero byte behind it */
};

static enum status
find_partitions_of(struct partitions *found, PGconn *node, const char *table, struct diag *diag)
{
    const char *at = table;
    const char *parts[2] = {NULL, read_name_pattern(&at, &found->tool->arena)};
    while (*at++ == '.') {
        parts[0] = parts[1];
        parts[1] = read_name_pattern(&at, &found->tool->arena);
    }
    PGresult *names = PQexecParams(node, partitions_query, 2, NULL, parts, NULL, NULL, 0);
    enum status status = STATUS_OK;
    if (PQresultStatus(names) != PGRES_TUPLES_OK) {
        status = diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR,
                           "could not look for partitions of \"%s\"", table);
        diag_detail(diag, "%s", PQerrorMessage(node));
        diag_hint(diag, "Give --table as NAME or SCHEMA.NAME, with * for any text.");
    }
    for (int i = 0; i < PQntuples(names); i++) {
        buf_append(&found->names, PQgetvalue(names, i, 0), strlen(PQgetvalue(names, i, 0)) + 1);
    }
    PQclear(names);
    return status;
}

static enum status
find_partitions(struct partitions *found, struct diag *diag)
{
    const struct dump_options *options = found->options;
    const char *const keys[] = {"host", "port", "user", "dbname", NULL};
    const char *const values[] = {options->host, options->port, options->user,
                                  found->tool->connect.database, NULL};
    PGconn *node = PQconnectdbParams(keys, values, 1);
    enum status status = STATUS_OK;
    if (PQstatus(node) != CONNECTION_OK) {
        status = diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "role \"%s\" could not log in",
                           options->user);
        diag_detail(diag, "%s", PQerrorMessage(node));
        diag_hint(diag, "Name a role of this database that may log in and read the tables.");
    } else {
        PQclear(PQexec(node, "BEGIN")); /* so that a replica reads where it does for pg_dump */
    }
    for (unsigned i = 0; status == STATUS_OK && i < options->tables.count; i++) {
        status = find_partitions_of(found, node, options->tables.texts[i], diag);
    }
    PQfinish(node);
    return status;
}

/* command_line.check. pg_dump has its snapshot now, which may show a newer partition. */
static enum status
check_partitions(void *arg, struct diag *diag)
{
    const struct partitions *before = arg;
    struct partitions now = {.tool = before->tool, .options = before->options};
    enum status status = find_partitions(&now, diag);
    if (status == STATUS_OK && !slice_equal(buf_slice(&now.names), buf_slice(&before->names))) {
        status = diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                           "the partitions of a --table changed while the export began");
        diag_hint(diag, "Repeat the command.");
    }
    buf_deinit(&now.names);
    return status;
}

static enum status
add_tables(struct command_line *line, struct partitions *partitions, struct diag *diag)
{
    const struct buf *names = &partitions->names;
    TRY(find_partitions(partitions, diag));
    for (unsigned i = 0; i < partitions->options->tables.count; i++) {
        add_word(line, "--table=", partitions->options->tables.texts[i]);
    }
    for (size_t at = 0; at < names->size; at += strlen((const char *)names->data + at) + 1) {
        add_word(line, "--table=", (const char *)names->data + at);
    }
    line->check = check_partitions;
    line->check_arg = partitions;
    return STATUS_OK;
}

static enum status
dump_to(struct tool *tool, const struct dump_options *options, FILE *output, struct diag *diag)
{
    struct partitions partitions = {.tool = tool, .options = options};
    TRY(options->with_roles ? dump_roles(tool, options, output, diag) : STATUS_OK);
    struct command_line line = command_line_of(tool, "pg_dump", options);
    add_word(&line, "--dbname=", tool->connect.database);
    add_word(&line, "--strict-names", "");
    add_flag(&line, "--no-tablespaces", !options->with_tablespaces);
    add_flag(&line, "--schema-only", options->schema_only);
    add_flag(&line, "--data-only", options->data_only);
    enum status status =
        options->tables.count > 0 ? add_tables(&line, &partitions, diag) : STATUS_OK;
    status = status == STATUS_OK ? run_program(&line, output, diag) : status;
    buf_deinit(&partitions.names);
    buf_deinit(&line.words);
    return status;
}

static enum status
dump_to_file(struct tool *tool, const struct dump_options *options, struct new_file *file,
             struct diag *diag)
{
    TRY(new_file_open(tool, options->output, NEW_TEXT, file, diag));
    FILE *output = fopen(file->partial_path, "r+e");
    if (output == NULL) {
        return diag_errno(diag, errno, "open \"%s\"", file->partial_path);
    }
    enum status status = dump_to(tool, options, output, diag);
    fclose(output); /* it is flushed, and the sync reports other failures */
    return status == STATUS_OK ? new_file_publish(tool, file, diag) : status;
}

enum status
dump(struct tool *tool, const struct dump_options *options, struct diag *diag)
{
    struct new_file file;
    if (options->output == NULL) {
        return dump_to(tool, options, stdout, diag);
    }
    enum status status = dump_to_file(tool, options, &file, diag);
    new_file_close(&file);
    return status;
}
