/* execute.c: one statement on its way to the server and back; Ctrl-C cancels it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/codec.h"
#include "cli/console/console_internal.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

#define TERMINAL_LINE_BYTES 4096 /* the kernel cuts a longer line, without telling */

bool
console__wait(struct console *console, int fd)
{
    struct pollfd fds[] = {{.fd = fd, .events = POLLIN},
                           {.fd = console->interrupt_fd, .events = POLLIN}};
    struct signalfd_siginfo taken;
    while (poll(fds, 2, -1) < 0 && errno == EINTR) {
    }
    if (fds[1].revents != 0 && read(console->interrupt_fd, &taken, sizeof(taken)) > 0) {
        console->is_interrupted = true;
        return false;
    }
    return true;
}

static void
cancel(PGconn *connection)
{
    char why[256] = "";
    PGcancel *request = PQgetCancel(connection);
    if (PQcancel(request, why, sizeof(why)) == 1) {
        fprintf(stderr, "Cancel request sent\n");
    } else {
        fprintf(stderr, "Could not send the cancel request: %s\n", why);
    }
    PQfreeCancel(request);
}

/* Takes more of the server's answer. False: the connection is lost. */
static bool
receive(struct console *console)
{
    if (PQsocket(console->connection) < 0) {
        return false;
    }
    while (!console__wait(console, PQsocket(console->connection))) {
        cancel(console->connection);
    }
    return PQconsumeInput(console->connection) == 1;
}

static PGresult *
next_result(struct console *console)
{
    while (PQisBusy(console->connection) && receive(console)) {
    }
    return PQgetResult(console->connection);
}

ssize_t
console__read_typed(struct console *console, uint8_t *byte_out)
{
    struct slice *pasted = &console->pasted;
    if (pasted->size == 0) {
        return console__wait(console, STDIN_FILENO) ? read(STDIN_FILENO, byte_out, 1) : 0;
    }
    *byte_out = pasted->data[0];
    *pasted = slice_make(pasted->data + 1, pasted->size - 1);
    return 1;
}

/* Reads up to the end of a line and no further, because statements may follow the rows.
 * Returns what the last read() did. */
static ssize_t
read_typed_line(struct console *console, struct buf *line)
{
    ssize_t got = 0;
    uint8_t byte = 0;
    buf_clear(line);
    while (byte != '\n' && (got = console__read_typed(console, &byte)) == 1) {
        buf_u8(line, byte);
    }
    return got;
}

/* The line \. ends the data. Returns why the COPY must fail, or NULL. */
static const char *
copy_from_terminal(struct console *console)
{
    const char *failure = NULL;
    struct buf line = BUF_EMPTY;
    ssize_t got;
    fprintf(stderr, "Enter the rows, then \\. on a line of its own.\n");
    do {
        size_t pasted_size = console->pasted.size;
        got = read_typed_line(console, &line);
        if (got < 0) {
            failure = strerror(errno);
        } else if (line.size >= pasted_size + TERMINAL_LINE_BYTES) {
            failure = "a row is too long for the terminal; put the statement and its rows into "
                      "a file";
        }
    } while (
        !console->is_interrupted && !(line.size == 3 && memcmp(line.data, "\\.\n", 3) == 0) &&
        PQputCopyData(console->connection, (char *)line.data, (int)line.size) == 1 && got > 0);
    buf_deinit(&line);
    return failure;
}

static const char *
copy_from_pipe(struct console *console)
{
    char chunk[65536];
    ssize_t got = 0;
    while (console__wait(console, STDIN_FILENO) &&
           (got = read(STDIN_FILENO, chunk, sizeof(chunk))) > 0 &&
           PQputCopyData(console->connection, chunk, (int)got) == 1) {
    }
    return got < 0 ? strerror(errno) : NULL;
}

/* Returns why the COPY must fail, or NULL. */
static const char *
copy_from_stdin(struct console *console)
{
    const char *failure =
        isatty(STDIN_FILENO) ? copy_from_terminal(console) : copy_from_pipe(console);
    return console->is_interrupted ? "canceled by user" : failure;
}

static void
copy_to_stdout(struct console *console)
{
    char *line = NULL;
    int size;
    while ((size = PQgetCopyData(console->connection, &line, 1)) > 0 ||
           (size == 0 && receive(console))) {
        if (size > 0) {
            fwrite(line, 1, (size_t)size, stdout);
            PQfreemem(line);
        }
    }
}

static bool
take_result(struct console *console, PGresult *result, struct script *script)
{
    switch (PQresultStatus(result)) {
    case PGRES_TUPLES_OK:
        output_rows(result, &console->style);
        return true;
    case PGRES_COMMAND_OK:
        if (console->style.format == OUTPUT_TABLE && !console->style.tuples_only) {
            printf("%s\n", PQcmdStatus(result));
        }
        return true;
    case PGRES_EMPTY_QUERY:
        return true;
    case PGRES_COPY_IN:
        return PQputCopyEnd(console->connection,
                            script != NULL ? console__copy_from_script(console, script)
                                           : copy_from_stdin(console)) == 1;
    case PGRES_COPY_OUT:
        copy_to_stdout(console);
        return true;
    default:
        fputs(PQresultErrorMessage(result), stderr);
        return false;
    }
}

bool
console__execute(struct console *console, const char *statement, struct script *script)
{
    PGconn *connection = console->connection;
    int64_t began_ns = clock_monotonic_ns(clock_system()), answered_ns = -1;
    bool good = PQsendQuery(connection, statement) == 1;
    for (PGresult *result; (result = next_result(console)) != NULL;) {
        answered_ns = clock_monotonic_ns(clock_system());
        good = take_result(console, result, script) && good;
        PQclear(result);
        if (PQstatus(connection) != CONNECTION_OK) { /* libpq would stay in a COPY for ever */
            good = false;
            break;
        }
    }
    if (answered_ns < 0) {
        fputs(PQerrorMessage(connection), stderr);
    } else if (console->shows_timing) {
        fflush(stdout);
        fprintf(stderr, "Time: %.3f ms\n", (double)(answered_ns - began_ns) / 1e6);
    }
    return good;
}

PGresult *
console__query(struct console *console, const char *query, const char *parameter)
{
    static const Oid text_type = 25;
    PGresult *rows = NULL;
    if (PQsendQueryParams(console->connection, query, 1, &text_type, &parameter, NULL, NULL,
                          0)) {
        rows = next_result(console);
        for (PGresult *more; (more = next_result(console)) != NULL;) {
            PQclear(more);
        }
    }
    if (PQresultStatus(rows) == PGRES_TUPLES_OK) {
        return rows;
    }
    fputs(PQerrorMessage(console->connection), stderr);
    PQclear(rows);
    return NULL;
}
