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
#include <stdlib.h>
#include <string.h>

#define READ_BYTES_MIN ((size_t)64 << 10)

struct script {
    FILE *file;       /* NULL: the script is a text */
    const char *name; /* of the file */
    struct buf read;  /* what was read of the file; a zero byte follows its size */
    const char *rest; /* what has not run yet */
    uint64_t line_no; /* on which `rest` begins */
    bool is_unreadable;
};

/* ---- reading ---- */

/* Moves `rest` to the front and appends to it. At least as much is read as there is, so that a
 * long statement is scanned only a few times. False: nothing follows. */
static bool
read_more(struct script *script)
{
    struct buf *read = &script->read;
    if (script->file == NULL || feof(script->file) || script->is_unreadable) {
        return false;
    }
    buf_consume(read, read->size - strlen(script->rest));
    size_t wanted = MAX(read->size, READ_BYTES_MIN);
    uint8_t *fresh = buf_reserve(read, wanted + 1);
    size_t size = fread(fresh, 1, wanted, script->file);
    script->is_unreadable = ferror(script->file) || memchr(fresh, 0, size) != NULL;
    if (script->is_unreadable) {
        fprintf(stderr, "rusty-db-cli: could not read \"%s\": %s\n", script->name,
                ferror(script->file) ? strerror(errno)
                                     : "it has a zero byte, so it is no text");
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
has_only_blanks(const char *from, const char *to)
{
    return from + strspn(from, " \t\r\n") >= to;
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
        if (strncmp(text, "\\.", 2) == 0 && has_only_blanks(text + 2, script->rest)) {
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
