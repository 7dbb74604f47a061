/* console_internal.h: what the files of the console share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cli/console/console.h"

#include <histedit.h>

/* ---- script.c ---- */
struct script;
/* Sends the lines that follow a COPY statement, up to the line \. or the end of the script.
 * Returns why the COPY must fail, or NULL. */
const char *console__copy_from_script(struct console *console, struct script *script);

/* ---- execute.c ---- */
/* Runs one statement and prints its results. COPY FROM STDIN reads `script`, or standard input
 * if that is NULL. */
bool console__execute(struct console *console, const char *statement, struct script *script);
/* The rows of a query whose $1 is `parameter`; PQclear() them. NULL after a message. */
PGresult *console__query(struct console *console, const char *query, const char *parameter);
/* Waits until `fd` is readable. False: Ctrl-C came first, and is_interrupted is set. */
bool console__wait(struct console *console, int fd);
/* As read() of one byte, from pasted text or else from the terminal. 0 also after Ctrl-C. */
ssize_t console__read_typed(struct console *console, uint8_t *byte_out);

/* ---- commands.c ---- */
struct command {
    const char *name, *argument, *help;
    /* `argument` is what follows the name on its line, without blanks around it. */
    bool (*run)(struct console *console, const struct command *command, const char *argument);
    const char *query; /* of a command that lists objects: $1 is a LIKE pattern, or NULL */
};
/* The rows of commands.def, then one whose name is NULL. */
extern const struct command console__commands[];
/* Runs the command that begins at the backslash and ends with its line. */
bool console__run_command(struct console *console, const char *line);

/* ---- describe.c ---- */
bool console__list(struct console *console, const struct command *command, const char *pattern);
bool console__describe(struct console *console, const struct command *command,
                       const char *pattern);

/* ---- complete.c ---- */
/* Completes the word before the cursor. Returns one of libedit's CC_ codes. */
unsigned char console__complete(struct console *console, EditLine *editor);
