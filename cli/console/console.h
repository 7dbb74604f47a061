/* console.h: a session of rusty-db-cli: statements and backslash commands.
 *
 * Promises: results go to standard output and reasons to standard error. Statements are sent
 *           one by one, and the first that fails ends the text in which it stands.
 * Borrows:  the connection.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "cli/console/output.h"

#include <stdio.h>

struct console {
    PGconn *connection;
    struct output_style style;
    bool shows_timing;
    bool has_quit;
    bool has_unreadable_file;
    int interrupt_fd;    /* readable after Ctrl-C; -1: Ctrl-C ends the program */
    bool is_interrupted; /* by Ctrl-C, since the last prompt */
    struct slice pasted; /* what is left of pasted text; it comes before the terminal's input */
    unsigned include_depth; /* of \i */
    char restrict_key[128]; /* not empty: between \restrict and \unrestrict */
};

/* ---- script.c ---- */
/* False: a statement or command failed or was interrupted. */
bool console_run(struct console *console, const char *text);
/* Does the text end with a whole statement or command, or with nothing but comments? */
bool console_text_is_complete(const char *text);
/* Standard input for "-". NULL after a message. */
FILE *console_open_file(const char *path);
/* As console_run(), but the rows of a COPY FROM STDIN follow their statement, as in a dump.
 * Borrows `file`; `path` names it in messages. */
bool console_run_file(struct console *console, FILE *file, const char *path);

/* ---- commands.c ---- */
void console_show_connection(const struct console *console, FILE *to);

/* ---- prompt.c ---- */
/* Talks to the terminal until \q or the end of input. False: it could not be set up. */
bool console_prompt(struct console *console);
