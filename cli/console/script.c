/* script.c: a text as a sequence of statements and backslash commands.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "cli/console/console_internal.h"
#include "cli/split.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* A command ends with its line, and a statement at its semicolon. */
static const char *
end_of_piece(const char *start)
{
    return *start == '\\' ? start + strcspn(start, "\n") : split_statement_end(start);
}

static const char *
next_piece(const char *end)
{
    return split_skip_blanks(*end == '\0' ? end : end + 1);
}

bool
console_text_is_complete(const char *text)
{
    for (const char *at = split_skip_blanks(text); *at != '\0';) {
        const char *end = end_of_piece(at);
        if (*end == '\0') {
            return *at == '\\';
        }
        at = next_piece(end);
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

bool
console_run(struct console *console, const char *text)
{
    bool good = true;
    for (const char *at = split_skip_blanks(text); good && *at != '\0' && !console->has_quit;) {
        const char *end = end_of_piece(at);
        char *piece = strndup(at, (size_t)(end - at));
        ASSERT(piece != NULL);
        good = *at == '\\' ? console__run_command(console, piece)
                           : end == at || console__execute(console, piece);
        good = flush_output() && good && !console->is_interrupted;
        free(piece);
        at = next_piece(end);
    }
    return good;
}

char *
console_read_file(const char *path)
{
    FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
    if (file == NULL) {
        fprintf(stderr, "rusty-db-cli: could not open \"%s\": %s\n", path, strerror(errno));
        return NULL;
    }
    char *text = NULL;
    size_t capacity = 0;
    ssize_t size = getdelim(&text, &capacity, '\0', file);
    if (size < 0 || !feof(file)) {
        free(text);
        text = feof(file) ? strdup("") : NULL;
    }
    if (text == NULL) {
        fprintf(stderr, "rusty-db-cli: could not read \"%s\": %s\n", path,
                size < 0 ? strerror(errno) : "it has a zero byte, so it is no text");
    }
    if (file != stdin) {
        fclose(file);
    }
    return text;
}
