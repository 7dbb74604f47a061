/* script.c: a text or a file as a sequence of statements and backslash commands.
 *
 * A file is read while it runs, so a dump of any size needs only the memory of its longest
 * statement or row.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/byte_order_mark.h"
#include "base/macros.h"
#include "base/slice.h"
#include "cli/console/console_internal.h"
#include "cli/split.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define READ_BYTES_MIN ((size_t)64 << 10)
#define PAUSE_MS 50 /* of a pipe's writer, after which a long statement is scanned again */

struct script {
    FILE *file;       /* NULL: the script is a text */
    const char *name; /* of the file */
    struct buf read;  /* what was read of the file; a zero byte follows its size */
    const char *rest; /* what has not run yet */
    uint64_t line_no; /* on which `rest` begins */
    bool is_unreadable, has_ended;
};

/* ---- reading ---- */

/* Waits for one byte, and takes up to `wanted` until the writer pauses: a statement from a pipe
 * or a terminal must run before more is written. Returns -1 and errno after a failure. */
static ssize_t
read_until_pause(struct script *script, uint8_t *to, size_t wanted)
{
    struct pollfd input = {.fd = fileno(script->file), .events = POLLIN};
    size_t size = 0;
    do {
        ssize_t got = read(input.fd, to + size, wanted - size);
        if (got < 0) {
            return -1;
        }
        script->has_ended = got == 0;
        size += (size_t)got;
    } while (!script->has_ended && size < wanted &&
             poll(&input, 1, wanted > READ_BYTES_MIN ? PAUSE_MS : 0) > 0);
    return (ssize_t)size;
}

/* Moves `rest` to the front and appends to it. As much is asked for as there is, so that a long
 * statement is scanned only a few times. False: nothing follows. */
static bool
read_more(struct script *script)
{
    struct buf *read = &script->read;
    if (script->file == NULL || script->has_ended || script->is_unreadable) {
        return false;
    }
    buf_consume(read, read->size - strlen(script->rest));
    size_t wanted = MAX(read->size, READ_BYTES_MIN);
    uint8_t *fresh = buf_reserve(read, wanted + 1);
    ssize_t got = read_until_pause(script, fresh, wanted);
    size_t size = (size_t)MAX(got, 0);
    script->is_unreadable = got < 0 || memchr(fresh, 0, size) != NULL;
    if (script->is_unreadable) {
        fprintf(stderr, "rusty-db-cli: could not read \"%s\": %s\n", script->name,
                got < 0 ? strerror(errno) : "it has a zero byte, so it is no text");
        size = 0;
    }
    fresh[size] = '\0';
    read->size += size;
    script->rest = (const char *)read->data;
    return true;
}

static void
advance(struct script *script, const char *to)
{
    for (; script->rest < to; script->rest++) {
        script->line_no += *script->rest == '\n';
    }
}

/* A command ends with its line, and a statement at its semicolon. */
static const char *
end_of_piece(const char *start)
{
    return *start == '\\' ? start + strcspn(start, "\n") : split_statement_end(start);
}

static const char *
past(const char *end)
{
    return *end == '\0' ? end : end + 1;
}

/* The next statement or command, and its first line; free() it. NULL: there is none. */
static char *
take_piece(struct script *script, uint64_t *line_no_out)
{
    const char *start, *end;
    do {
        start = split_skip_blanks(script->rest);
        end = end_of_piece(start);
    } while (*end == '\0' && read_more(script));
    if (*start == '\0' || script->is_unreadable) {
        return NULL;
    }
    char *piece = strndup(start, (size_t)(end - start));
    ASSERT(piece != NULL);
    advance(script, start);
    *line_no_out = script->line_no;
    advance(script, past(end));
    return piece;
}

/* With its line feed; valid until the next call. It is empty at the end of the script. */
static struct slice
take_line(struct script *script)
{
    const char *end;
    do {
        end = strchrnul(script->rest, '\n');
    } while (*end == '\0' && read_more(script));
    const char *start = script->rest;
    advance(script, past(end));
    return slice_make(start, (size_t)(script->rest - start));
}

static bool
is_line_end(const char *from, const char *to)
{
    return from + strspn(from, "\r\n") >= to;
}

const char *
console__copy_from_script(struct console *console, struct script *script)
{
    struct slice line = take_line(script);
    if (split_skip_blanks((const char *)line.data) < script->rest) {
        return "the rows must begin on the line after the COPY statement";
    }
    while ((line = take_line(script)).size > 0 && !script->is_unreadable) {
        const char *text = (const char *)line.data;
        if (strncmp(text, "\\.", 2) == 0 && is_line_end(text + 2, script->rest)) {
            break;
        }
        if (line.size > INT32_MAX ||
            PQputCopyData(console->connection, text, (int)line.size) != 1) {
            return "a row could not be sent";
        }
    }
    return script->is_unreadable ? "the script could not be read" : NULL;
}

/* ---- running ---- */

bool
console_text_is_complete(const char *text)
{
    for (const char *at = split_skip_blanks(text); *at != '\0';) {
        const char *end = end_of_piece(at);
        if (*end == '\0') {
            return *at == '\\';
        }
        at = split_skip_blanks(past(end));
    }
    return true;
}

static bool
flush_output(void)
{
    if (fflush(stdout) == 0 && !ferror(stdout)) {
        return true;
    }
    perror("rusty-db-cli: could not write the output");
    clearerr(stdout);
    return false;
}

static bool
run(struct console *console, struct script *script)
{
    bool good = true;
    uint64_t line_no = 0;
    for (char *piece;
         good && !console->has_quit && (piece = take_piece(script, &line_no)) != NULL;) {
        if (piece[0] == '\\') {
            good = console__run_command(console, piece);
        } else if (piece[0] != '\0') {
            good = console__execute(console, piece, script->file != NULL ? script : NULL);
        }
        good = flush_output() && good && !console->is_interrupted;
        free(piece);
    }
    if (!good && script->file != NULL) {
        fprintf(stderr, "rusty-db-cli: stopped at line %" PRIu64 " of \"%s\"\n", line_no,
                script->name);
    }
    return good && !script->is_unreadable;
}

bool
console_run(struct console *console, const char *text)
{
    return run(console, &(struct script){.rest = text});
}

FILE *
console_open_file(const char *path)
{
    FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
    if (file == NULL) {
        fprintf(stderr, "rusty-db-cli: could not open \"%s\": %s\n", path, strerror(errno));
    }
    return file;
}

bool
console_run_file(struct console *console, FILE *file, const char *path)
{
    struct script script = {.file = file, .name = path, .rest = "", .line_no = 1};
    if (read_more(&script)) {
        script.rest += byte_order_mark_size(slice_from_text(script.rest));
    }
    bool good = run(console, &script);
    console->has_unreadable_file |= script.is_unreadable;
    buf_deinit(&script.read);
    return good;
}
